"""Second-order wave forces of a hull from its members, where no file has them."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.analysis.operating_point import OperatingPoint
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.excitation import WIND_INPUTS, Excitation, wave_headings
from fowtio_model.environment.sea import SeaState, moments, wave_spectrum
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.member_qtf import DriftMembers, member_drift, scattered_drift
from fowtio_model.hydro.qtf import QTF, RELATIVE_STEP, newman_transfer
from fowtio_model.system.response import solve

# Over the frequency scale of the hull; 0.1 to 2 rad/s for OC4. Waves shorter than 0.65 times its
# length scale drive no slow drift.
_FREQUENCIES = np.arange(10, 200, 2) * RELATIVE_STEP
_REFERENCE_RATIOS = np.array([2**0.5, 2**0.25])  # between reference seas, in Hs and in Tp
_MEAN_OVER_PEAK = 1.25  # frequency, of a JONSWAP spectrum with γ = 2
_HORIZONTAL = np.array([0, 1, 5])


def reference_sea(seas: Sequence[SeaState], hydro: HydroCoefficients) -> tuple[float, ...]:
    """Return Hs [m] and Tp [s] of the nearest sea of a fixed grid; empty in still water.

    The QTF depends on the sea only through the drag in the first-order motions, so load cases with
    the same reference sea share it.
    """
    omega = np.geomspace(0.05, 10, 1200) * hydro.frequency_scale  # resolves a regular wave
    m0, m1 = moments(sum(wave_spectrum(sea, omega) for sea in seas), omega, [0, 1])
    if not m0 > 0:
        return ()
    height = 4 * np.sqrt(m0)
    peak_period = 2 * np.pi * _MEAN_OVER_PEAK * m0 / m1

    # Both are rounded to geometric progressions that start at the scales of the hull.
    scale = np.array([hydro.length_scale, 1 / hydro.frequency_scale])
    steps = np.rint(np.log(np.array([height, peak_period]) / scale) / np.log(_REFERENCE_RATIOS))
    return tuple(scale * _REFERENCE_RATIOS**steps)


def drift_of_members(
    members: DriftMembers, point: OperatingPoint, seas: Sequence[SeaState], mean: QTF | None = None
) -> QTF | None:
    """Return the forces at difference frequencies that the members of a hull give.

    The motions are those at an operating point in the `reference_sea` of a load case.

    Parameters
    ----------
    mean : QTF, optional
        Mean drift forces from a panel method, such as `fowtio bem`. Without them, the mean drift is
        estimated from the waves that each column scatters alone.

    Returns
    -------
    QTF or None
        None in still water.
    """
    hydro = point.system.hydro
    if not (reference := reference_sea(seas, hydro)):
        return None
    omega = _FREQUENCIES * hydro.frequency_scale
    headings = np.array(wave_headings(seas))
    height, period = reference
    sea = SeaState(significant_height=height, peak_period=period, gamma=2.0)

    transfer = []
    for heading, motion in zip(headings, _motions(point, sea, omega, headings), strict=True):
        forces = member_drift(members, omega, heading, motion)
        # The diagonal of the QTF, the mean drift, is corrected for diffraction. Newman's
        # approximation extends this correction to the difference frequencies.
        member_mean = np.einsum("kkd->kd", forces).real
        better_mean = member_mean.copy()
        if mean is None:
            # Scattering gives the forces in surge and sway.
            better_mean[:, :2] = scattered_drift(members, omega, heading, motion)
        else:
            _take_horizontal(better_mean, omega, mean, heading)
        transfer.append(forces + newman_transfer(better_mean - member_mean))

    mean_source = (
        "waves scattered by columns" if mean is None else f"the mean forces of {mean.source}"
    )
    return QTF(
        step=RELATIVE_STEP * hydro.frequency_scale,
        omega=omega,
        heading=headings,
        mean=np.einsum("pnnk->pnk", transfer).real,  # the diagonal in the two frequencies
        transfer=np.array(transfer),
        band=(0.0, np.inf),
        source=f"the members of the hull, with {mean_source}",
    )


def _take_horizontal(forces: np.ndarray, omega: np.ndarray, mean: QTF, heading: float) -> None:
    """Overwrite surge, sway and yaw of mean forces (frequencies, 6) where a QTF has them."""
    qtf_diagonal = np.einsum("kkd->kd", mean.on_grid(heading)).real
    for dof in _HORIZONTAL:
        if qtf_diagonal[:, dof].any():
            forces[:, dof] = np.interp(omega, mean.grid, qtf_diagonal[:, dof])


def _motions(
    point: OperatingPoint, sea: SeaState, omega: np.ndarray, headings: np.ndarray
) -> np.ndarray:
    """Return the platform RAOs (headings, frequencies, 6) per metre of wave amplitude.

    The drag is linearised in the given `sea`, which comes from each of the `headings` in turn.
    """
    # Load case k of the batch has all its waves at heading k, and so its own linearised drag.
    count = len(headings)
    calm = np.zeros((count, len(omega)))
    spectra = Excitation(
        omega=omega,
        heading=headings,
        wave_spectrum=np.eye(count)[:, :, None] * wave_spectrum(sea, omega),
        wind_spectrum=calm,
        turbulence_spectra=np.stack([calm] * (WIND_INPUTS - 1), axis=1),
    )
    response = solve(point.system, point.mean, spectra)
    # The motion has the axes (load cases, dofs, inputs, frequencies); input k is wave heading k.
    motions = np.stack([response.motion[k, :, k].T for k in range(count)], dtype=complex)
    return reindex(motions, response.dofs, PLATFORM_DOFS)
