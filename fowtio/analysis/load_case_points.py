"""A model at the operating points of load cases, before their responses are solved."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Self

from fowtio.analysis.load_case import SAME_SPEED, LoadCase, point_label
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint, solve_operating_points
from fowtio.errors import ModelError, require_type
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import SeaState
from fowtio_model.reuse import cached_property


@dataclass(frozen=True, eq=False, kw_only=True)
class OperatingPoints:
    """A model at the operating points of load cases: what `check` and `modes` report.

    Attributes
    ----------
    points : tuple of OperatingPoint
        One for each operating condition among the load cases, in ascending order of wind speed.
    tangent_rotor : bool
        Whether a rotor in steady wind keeps its tangent even near a switch of the controller, as
        a state space with control inputs needs.
    """

    model: Model
    settings: Settings
    cases: tuple[LoadCase, ...]
    points: tuple[OperatingPoint, ...]
    tangent_rotor: bool = False

    __repr__ = brief_repr

    @cached_property
    def cases_by_point(self) -> dict[OperatingPoint, list[LoadCase]]:
        """The load cases of each operating point."""
        points = {point.operation: point for point in self.points}
        groups: dict[OperatingPoint, list[LoadCase]] = {}
        for case in self.cases:
            groups.setdefault(points[case.operation], []).append(case)
        return groups

    @property
    def linear(self) -> Self:
        """The same points, whose load cases are not corrected by nonlinear records."""
        return replace(self, settings=self.settings.linear)

    def label(self, point: OperatingPoint) -> str:
        """Return the label of an operating point, with its first load case if it is ambiguous."""
        ambiguous = sum(other.label == point.label for other in self.points) > 1
        cases = self.cases_by_point.get(point)
        return f"{point.label} ({cases[0].name})" if ambiguous and cases else point.label

    def with_cases(self, cases: Sequence[LoadCase]) -> OperatingPoints:
        """Return the model at other load cases; only new operating points are computed."""
        for case in cases:
            require_type("a load case", case, LoadCase, "fowtio.LoadCase")
        known = {point.operation: point for point in self.points}
        # Load cases share operating points; the dictionary holds each point once.
        points = dict.fromkeys(solve_operating_points(self.model, cases, self.settings, known))
        return OperatingPoints(
            model=self.model,
            settings=self.settings,
            cases=tuple(cases),
            points=tuple(sorted(points, key=lambda point: point.wind_speed)),
            tangent_rotor=self.tangent_rotor,
        )

    def named_case(self, name: str) -> LoadCase:
        """Return a load case by its name; raise ModelError with the known names."""
        return named_case(self.cases, name)

    def point_of(self, case: LoadCase) -> OperatingPoint:
        """Return the operating point of any load case."""
        return self.with_cases([case]).points[0]

    def at(self, wind_speed: float) -> OperatingPoint:
        """Return the first operating point at a wind speed [m/s]; raise ModelError without one."""
        for point in self.points:
            if abs(point.wind_speed - wind_speed) < SAME_SPEED:
                return point
        speeds = [point.wind_speed for point in self.points]
        raise ModelError(f"no operating point at {wind_speed:g} m/s; there are {speeds}")


def named_case(cases: Sequence[LoadCase], name: str) -> LoadCase:
    """Return the first load case of a name; raise ModelError with the known names."""
    for case in cases:
        if case.name == name:
            return case
    names = ", ".join(case.name for case in cases)
    raise ModelError(f"no load case is named {name!r}; there are {names}")


def assemble_model(model: Model, cases: Sequence[LoadCase], settings: Settings) -> OperatingPoints:
    """Compute the operating points of load cases; see `solve_operating_points` for the errors."""
    return OperatingPoints(model=model, settings=settings, cases=(), points=()).with_cases(cases)


class Analysis:
    """The results of load cases, which other jobs take in place of a model."""

    @property
    def analysed(self) -> OperatingPoints:
        """The model with the load cases, the settings and the operating points that are at hand."""
        raise NotImplementedError


def as_operating_points(model: Model | OperatingPoints | Analysis) -> OperatingPoints:
    """Return a model with the load cases and settings of its study; results keep their own.

    Raises
    ------
    ModelError
        The model was not built from a study.
    """
    if isinstance(model, OperatingPoints):
        return model
    if isinstance(model, Analysis):
        return model.analysed.with_cases(model.analysed.cases)
    return assemble_model(model, study_cases(model), model.settings)


def study_cases(model: Model) -> tuple[LoadCase, ...]:
    """Return the load cases of a model's study; raise ModelError if it has no study."""
    require_type("model", model, Model, "the result of fowtio.build or fowtio.analyse")
    if model.source is None:
        raise ModelError(
            "the model has no study and therefore no load cases; pass"
            " fowtio.analyse(model, cases, settings) in its place"
        )
    return model.source.load_cases


def steady_case(wind_speed: float) -> LoadCase:
    """Return operation in steady wind [m/s] and still water; the turbine is parked at 0 m/s."""
    name, sea = point_label(wind_speed), SeaState(kind="still")
    return LoadCase(name=name, wind_speed=wind_speed, turbulence=None, sea=sea)


def modal_points(model: Model, speeds: Sequence[float] = ()) -> OperatingPoints:
    """Return the operating points for natural modes, at wind speeds [m/s] or in all load cases.

    If the study has an operating load case at one of the `speeds`, that load case is used, with
    its current. In closed loop the turbulence is removed, because only in steady wind is the
    controlled turbine linear, so that it has poles.
    """
    cases = model.source.load_cases if model.source else ()
    operating = [case for case in cases if case.wind_speed and case.parked is None]
    by_speed = {case.wind_speed: case for case in operating}
    at_speeds = [by_speed.get(speed) or steady_case(float(speed)) for speed in speeds]
    chosen = at_speeds if at_speeds else list(cases)
    if not chosen:
        raise ModelError("the model has no study and therefore no load cases; give wind speeds")
    for k, case in enumerate(chosen):
        if model.closed_loop and case.parked is None:
            chosen[k] = replace(case, turbulence=None)
    return assemble_model(model, chosen, model.settings)
