"""Wave and wind spectra of load cases, with their second-order wave forces."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.member_qtf import drift_of_members
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.environment.sea import directional_spectrum
from fowtio_model.hydro.qtf import QTF, RELATIVE_STEP
from fowtio_model.hydro.slow_drift import waves_on_grid, with_drift_of


def wave_drift(model: Model, point: OperatingPoint, case: LoadCase) -> QTF | None:
    """Return the difference-frequency QTF of a load case.

    The drag between still water and the wave surface is evaluated on the frequencies of this QTF. A
    model with that drag but without drift forces therefore gets a QTF of zeros.
    """
    if model.drift_members is not None:
        return drift_of_members(model.drift_members, point, case.seas, model.drift)
    if model.drift or model.surface_drag is None or model.options.drag_model != "third_order":
        return model.drift

    # Only the third-order drag model with surface drag gets here. Its QTF of zeros is given at the
    # ends of the ranges: two headings, and two wave frequencies (0.1 and 3 rad/s for OC4).
    step = RELATIVE_STEP * model.hydro.frequency_scale
    return QTF(
        omega=step * np.array([10, 300]),
        step=step,
        heading=np.array([-np.pi, np.pi]),
        mean=np.zeros((2, 2, 6)),
        transfer=None,
        band=(0.0, np.inf),
        source="drag between still water and the waves",
    )


def batch_excitation(
    point: OperatingPoint,
    cases: Sequence[LoadCase],
    omega: np.ndarray,
    qtfs: Sequence[QTF | None],
    headings: Sequence[float] | None = None,
) -> Excitation:
    """Return the wave and wind spectra of load cases that share operating point and headings.

    The first axis of each spectrum is the load case, and `omega` holds the frequencies [rad/s].
    Each of the `qtfs` that is not None adds its second-order wave forces. The wave `headings` [rad]
    are by default those of the first load case.
    """
    # The wind is that of the first load case; only the waves differ.
    first = point.excitation(omega, cases[0].seas, headings)
    shape = (len(cases), len(omega))
    batch = replace(
        first,
        wave_spectrum=np.array([directional_spectrum(c.seas, omega, first.heading) for c in cases]),
        wind_spectrum=np.broadcast_to(first.wind_spectrum, shape),
        turbulence_spectra=np.broadcast_to(
            first.turbulence_spectra, (len(cases), *first.turbulence_spectra.shape)
        ),
    )
    for qtf in filter(None, qtfs):
        waves = np.array([waves_on_grid(qtf, case.seas, first.heading) for case in cases])
        batch = with_drift_of(batch, qtf, waves)
    return batch


def case_excitation(
    model: Model, point: OperatingPoint, case: LoadCase, omega: np.ndarray
) -> Excitation:
    """Return the spectra of one load case at the frequencies omega (n,) [rad/s]."""
    qtfs = [wave_drift(model, point, case), model.sum_forces]
    return batch_excitation(point, [case], omega, qtfs).take(0)
