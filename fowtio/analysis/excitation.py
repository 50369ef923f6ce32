"""Wave and wind spectra of load cases, with their second-order wave forces."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio.analysis.member_qtf import drift_of_members
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.deck.qtf import with_surface_drag
from fowtio.study.load_cases import LoadCase
from model.dynamics.excitation import Excitation, input_spectra
from model.environment.sea import directional_spectrum
from model.hydro.qtf import QTF
from model.hydro.slow_drift import waves_on_grid, with_drift_of


def wave_drifts(model: Model, point: OperatingPoint, cases: Sequence[LoadCase]) -> list[QTF | None]:
    """Return the difference-frequency QTF of each load case of an operating point."""
    surface = model.surface_drag if model.options.drag_model == "third_order" else None
    if model.drift_members is None:
        return [with_surface_drag(model.drift, surface, model.hydro)] * len(cases)
    found = [drift_of_members(model.drift_members, point, [case], model.drift) for case in cases]
    return [with_surface_drag(drift, surface, model.hydro) for drift in found]


def batch_excitation(
    point: OperatingPoint, cases: Sequence[LoadCase], omega: np.ndarray, qtfs: Sequence[QTF | None]
) -> Excitation:
    """Return the spectra (s, ..., n) of load cases with the same operating point and headings."""
    first = input_spectra(omega, cases[0].seas, point.wind, rotor=point.rotor)
    shape = (len(cases), len(omega))
    batch = replace(
        first,
        wave_spectrum=np.array([directional_spectrum(c.seas, omega, first.heading) for c in cases]),
        wind_spectrum=np.broadcast_to(first.wind_spectrum, shape),
        lateral_spectrum=np.broadcast_to(first.lateral_spectrum, shape),
        gradient_spectrum=np.broadcast_to(first.gradient_spectrum, shape),
    )
    for qtf in filter(None, qtfs):
        waves = np.array([waves_on_grid(qtf, case.seas, first.heading) for case in cases])
        batch = with_drift_of(batch, qtf, waves)
    return batch


def case_excitation(
    model: Model, point: OperatingPoint, case: LoadCase, omega: np.ndarray
) -> Excitation:
    """Return the spectra of one load case at the frequencies omega (n,) [rad/s]."""
    qtfs = [*wave_drifts(model, point, [case]), model.sum_forces]
    return batch_excitation(point, [case], omega, qtfs).take(0)
