"""The floating turbine assembled at its operating points: deck, coefficients, mean offsets, natural
modes.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.build import build as build_model
from fowtio.analysis.member_qtf import drift_of_members
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint, operating_points
from fowtio.analysis.turbine.controlled import ClosedLoopRotor
from fowtio.deck.deck import Deck
from fowtio.deck.qtf import with_surface_drag
from fowtio.errors import ModelError
from fowtio.progress import accepts_progress
from fowtio.study.case import Study
from fowtio.study.load_cases import SAME_SPEED, LoadCase, Operation
from model.describe import brief_repr
from model.environment.sea import SeaState
from model.frequencies import frequency_grid
from model.hydro.coefficients import HydroCoefficients
from model.hydro.qtf import QTF

_SLOW = 0.1  # rad/s, below which spectra of the wind change slowly
_STIFF = 1.0  # rad/s, natural frequency of motions held by tendons, which drag damps little


@dataclass(frozen=True, eq=False, kw_only=True)
class Assembly:
    """A study read and assembled: deck, coefficients, states, the operating points they need, the
    frequency grid omega (n) [rad/s], second-order wave forces at difference and at sum frequencies
    (None without), and notes on what was assumed.
    """

    model: Model
    case: Study
    deck: Deck
    hydro: HydroCoefficients
    states: tuple[LoadCase, ...]
    points: tuple[OperatingPoint, ...]
    omega: np.ndarray
    drift: QTF | None
    sum_forces: QTF | None
    notes: tuple[str, ...]

    __repr__ = brief_repr

    def _repr_html_(self) -> str:
        """Return the natural periods as HTML, for notebooks."""
        from fowtio.results.tables import natural_periods

        return natural_periods(self)._repr_html_()

    @cached_property
    def alerts(self) -> tuple[Alert, ...]:
        """What is wrong, doubtful or left out in the study, errors first."""
        from fowtio.checks import model_alerts

        return model_alerts(self.model, self.states, self.points, self.case.settings)

    @cached_property
    def rotors(self) -> tuple[ClosedLoopRotor | None, ...]:
        """Rotor with its controller on the moving floater at each operating point, None without."""
        from fowtio.analysis.analyse import simulated_rotors

        return simulated_rotors(self)

    @cached_property
    def _by_operation(self) -> dict[Operation, OperatingPoint]:
        return {point.operation: point for point in self.points}

    def at(self, wind_speed: float) -> OperatingPoint:
        """Return the operating point of a wind speed [m/s]; raise ModelError when the study has
        none.
        """
        for point in self.points:
            if abs(point.wind_speed - wind_speed) < SAME_SPEED:
                return point
        raise ModelError(
            f"no operating point at {wind_speed:g} m/s; there are"
            f" {[p.wind_speed for p in self.points]}"
        )

    def at_state(self, state: LoadCase) -> OperatingPoint:
        """Return the operating point of a state, if need be in another turbulence; raise ModelError
        when there is none.
        """
        wanted = state.operation
        if wanted in self._by_operation:
            return self._by_operation[wanted]
        near = [
            p
            for p in self.points
            if abs(p.wind_speed - state.wind_speed) < SAME_SPEED
            and p.operation._replace(wind_speed=0, turbulence=None)
            == wanted._replace(wind_speed=0, turbulence=None)
        ]
        if not near:
            return self.at(state.wind_speed)
        return next((p for p in near if p.operation.turbulence == wanted.turbulence), near[0])


@accepts_progress
def build(
    case: Study,
    *,
    speeds: Sequence[float] | None = None,
    states: Sequence[LoadCase] | None = None,
    controlled: bool = True,
) -> Assembly:
    """Return the assembled model of a study at the operating points that its states need.

    Parameters
    ----------
    speeds : sequence of float, optional
        Wind speeds [m/s] in place of those of the states. The wind is steady where no state in
        operation has this speed.
    states : sequence of LoadCase, optional
        In place of those of the study.
    controlled : bool
        False leaves the deck's controller out.

    Raises
    ------
    FormatError, CaseError or ModelError
    """
    case = case if states is None else replace(case, states=tuple(states))
    model = build_model(case)
    if not controlled and model.closed_loop:
        model = replace(model, controller=None, flap_mode=None, turbines=model.turbines[:-1])
    return assemble_model(model, speeds=speeds)


def assemble_model(
    model: Model, states: Sequence[LoadCase] | None = None, speeds: Sequence[float] | None = None
) -> Assembly:
    """Return a model that was read from a study at the operating points of load cases."""
    assert model.source is not None
    study, deck = model.source.study, replace(model.source.deck, mooring=model.mooring)
    cases = states = model.source.load_cases if states is None else states
    if speeds is not None:
        known = {s.wind_speed: s for s in states if s.parked is None}
        calm = LoadCase(name="steady", wind_speed=0.0, turbulence=None, sea=SeaState(kind="still"))
        cases = [known.get(speed, replace(calm, wind_speed=speed)) for speed in speeds]
    points = sorted(
        dict.fromkeys(operating_points(model, cases, study.settings)), key=lambda p: p.wind_speed
    )
    drift = model.drift
    if model.drift_members is not None:
        drift = drift_of_members(model.drift_members, points[0], states, drift)
    if model.options.drag_model == "third_order":
        drift = with_surface_drag(drift, model.surface_drag, model.hydro)
    notes = [*model.source.notes, *(note for point in points for note in point.notes)]
    notes += [f"second-order wave forces of {f.source}" for f in (drift, model.sum_forces) if f]
    return Assembly(
        model=model,
        case=study,
        deck=deck,
        hydro=model.hydro,
        states=tuple(states),
        points=tuple(points),
        omega=_omega(study, states, points),
        drift=drift,
        sum_forces=model.sum_forces,
        notes=tuple(dict.fromkeys(notes)),
    )


def _omega(case: Study, states: Sequence[LoadCase], points: Sequence[OperatingPoint]) -> np.ndarray:
    """Return one frequency grid for all states: the study's own, or dense around the natural
    frequencies of all operating points.
    """
    if case.settings.frequencies:
        return 2 * np.pi * np.array(case.settings.frequencies)
    natural = np.concatenate([p.modes.frequency for p in points])
    by_drag = np.where(natural > _STIFF, 1.5e-3, 0.02)
    on_tower = [n == "tower_fa1" for p in points for n in p.modes.names]
    damping = np.maximum(
        np.concatenate([p.modes.damping_ratio for p in points]), np.where(on_tower, 0.004, by_drag)
    )
    order = np.argsort(natural)
    natural, damping = natural[order], damping[order]
    apart = np.concatenate([[True], np.diff(np.log(natural)) > 0.02])
    edges = sorted({2 * np.pi * f for s in states if s.sea.band is not None for f in s.sea.band})
    settings = case.settings
    return frequency_grid(
        2 * np.pi * settings.frequency_low,
        2 * np.pi * settings.frequency_high,
        settings.frequency_count,
        natural[apart],
        damping[apart],
        edges=edges,
        share=0.4,
        slow=_SLOW,
    )
