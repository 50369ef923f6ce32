"""Second-order wave forces of a hull from its members, where no file has them."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

import numpy as np

from fowtio.formats.hydro.wamit_qtf import write_wamit_second_order
from fowtio.study.load_cases import LoadCase
from model.conventions import platform_indices
from model.dynamics.excitation import Excitation, wave_headings
from model.environment.sea import directional_spectrum
from model.hydro.coefficients import HydroCoefficients
from model.hydro.member_qtf import DriftMembers, member_drift, scattered_drift
from model.hydro.qtf import QTF, RELATIVE_STEP, newman_transfer
from model.system.response import solve

if TYPE_CHECKING:
    from fowtio.analysis.assembly import OperatingPoint

_OMEGA = np.arange(0.1, 2.0, 0.02)  # rad/s: waves shorter than 30 m drive no slow drift
_HORIZONTAL = np.array([0, 1, 5])


def drift_of_members(
    members: DriftMembers,
    point: OperatingPoint,
    states: Sequence[LoadCase],
    mean: QTF | None = None,
) -> QTF | None:
    """Return the forces at difference frequencies that the members of a hull give.

    The motions are those at an operating point in the highest sea of the states.

    Parameters
    ----------
    mean : QTF, optional
        Mean horizontal forces, as of `fowtio bem`. Without them the columns scatter waves one by
        one.

    Returns
    -------
    QTF or None
        None in still water.
    """
    waves = max((_waves(state) for state in states), key=np.sum)
    if not waves.any():
        return None
    headings = np.array(sorted({h for s in states for h in wave_headings(s.seas)}))
    transfer = []
    for heading, motion in zip(headings, _motions(point, waves, headings), strict=True):
        forces = member_drift(members, _OMEGA, heading, motion)
        known = np.einsum("kkd->kd", forces).real
        wanted = known.copy()
        if mean is None:
            wanted[:, :2] = scattered_drift(members, _OMEGA, heading, motion)
        else:
            _take_horizontal(wanted, mean, heading)
        transfer.append(forces + newman_transfer(wanted - known))
    of_file = "waves scattered by columns" if mean is None else f"the mean forces of {mean.source}"
    return QTF(
        step=RELATIVE_STEP * point.system.hydro.frequency_scale,
        omega=_OMEGA,
        heading=headings,
        mean=np.einsum("pnnk->pnk", transfer).real,
        transfer=np.array(transfer),
        band=(0.0, np.inf),
        source=f"the members of the hull, with {of_file}",
    )


def write_member_drift(drift: QTF, hydro: HydroCoefficients, path: Path) -> None:
    """Write the forces that `drift_of_members` returns as a WAMIT .12d file, at every second
    frequency.
    """
    transfer = drift.transfer[:, ::2, ::2] / (hydro.density * hydro.gravity)
    write_wamit_second_order(path, drift.omega[::2], drift.heading, transfer)


def _take_horizontal(forces: np.ndarray, mean: QTF, heading: float) -> None:
    """Replace mean forces (n, 6) in surge, sway and yaw by those that a file has."""
    known = np.einsum("kkd->kd", mean.on_grid(heading)).real
    for d in _HORIZONTAL:
        if known[:, d].any():
            forces[:, d] = np.interp(_OMEGA, mean.grid, known[:, d])


def _waves(state: LoadCase) -> np.ndarray:
    """Return the wave spectrum (n,) of all headings."""
    return directional_spectrum(state.seas, _OMEGA, np.array(wave_headings(state.seas))).sum(axis=0)


def _motions(point: OperatingPoint, waves: np.ndarray, headings: np.ndarray) -> np.ndarray:
    """Return the platform motions (m, n, 6) per metre of waves of each heading, in seas of one
    spectrum (n,).
    """
    count, calm = len(headings), np.zeros((len(headings), len(_OMEGA)))
    spectra = Excitation(
        omega=_OMEGA,
        heading=headings,
        wave_spectrum=np.eye(count)[:, :, None] * waves,
        wind_spectrum=calm,
        lateral_spectrum=calm,
        gradient_spectrum=calm,
    )
    response = solve(point.system, point.mean, spectra)
    places, rows = platform_indices(response.dofs)
    out = np.zeros((count, len(_OMEGA), 6), dtype=complex)
    for k in range(count):
        out[k][:, rows] = response.motion[k, places, k].T
    return out
