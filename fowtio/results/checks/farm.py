"""Checks of a farm: those of each floater, those of the shared moorings, and what is left out."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from fowtio.alerts import INFO, WARNING, Alert, by_severity, note
from fowtio.analysis.farm.analyse import FarmCaseResult, FarmPoint
from fowtio.analysis.farm.model import Farm
from fowtio.analysis.load_case import LoadCase
from fowtio.results.checks import loads_alerts, model_alerts
from fowtio.results.checks.inputs import entry_alerts
from fowtio.results.checks.registry import run_checks
from fowtio.results.checks.results import slack_lines
from fowtio.study.building.source import source_of_farm
from fowtio_model.dynamics.settings import Settings

_OF_MOORINGS = ("anchors", "mooring_depth", "constants", "fairleads", "line_properties")
_AT_POINT = ("mooring_lines", "mooring_buoy", "line_current", "bathymetry")


def farm_alerts(
    farm: Farm, cases: Sequence[LoadCase], points: Sequence[FarmPoint], settings: Settings
) -> tuple[Alert, ...]:
    """Return the alerts of a farm at the operating points of load cases, errors first."""
    by_floater = {}
    for k, floater in enumerate(farm.floaters):
        floater_cases = [floater.own_case(case) for case in cases]
        floater_alerts = model_alerts(
            floater.model, floater_cases, [point.points[k] for point in points], settings
        )
        # A floater needs no moorings of its own, because the shared ones can hold it.
        by_floater[floater.name] = [
            alert for alert in floater_alerts if alert.code != "no_moorings"
        ]

    shared_alerts = [*_omissions(farm, cases, points), *_mooring_input_alerts(farm)]
    for point in dict.fromkeys(points):  # load cases share points; check each point once
        names = [case.name for case, other in zip(cases, points, strict=True) if other is point]
        shared_alerts += _mooring_state_alerts(farm, point, names)
    return tuple(by_severity([*shared_alerts, *_named(by_floater)]))


def farm_loads_alerts(farm: Farm, loads: Sequence[FarmCaseResult]) -> list[Alert]:
    """Return what is wrong or doubtful in the results of a farm."""
    by_floater = {
        floater.name: loads_alerts(floater.model, [item.floaters[floater.name] for item in loads])
        for floater in farm.floaters
    }
    slack = (
        Alert(
            severity=WARNING,
            code="slack_line",
            kind="shared",
            message=f"Shared moorings: {finding.message}",
            remedy="To find the snap loads, simulate the farm in the time domain.",
            states=(item.case.name,),
            size=finding.size,
        )
        for item in loads
        if item.tensions is not None and farm.mooring is not None
        for finding in slack_lines(item.tensions, farm.mooring, item.case.name)
    )
    return [*slack, *_named(by_floater)]


def _of_shared_moorings(alert: Alert) -> Alert:
    return replace(alert, kind=f"shared_{alert.kind}", message=f"Shared moorings: {alert.message}")


def _named(alerts_by_floater: Mapping[str, Iterable[Alert]]) -> Iterator[Alert]:
    """Yield each alert of the floaters once, prefixed with their names unless all have it."""
    floaters: dict[Alert, list[str]] = {}
    for name, floater_alerts in alerts_by_floater.items():
        for alert in floater_alerts:
            floaters.setdefault(alert, []).append(name)
    for alert, names in floaters.items():
        prefix = f"{', '.join(names)}: " if len(names) < len(alerts_by_floater) else ""
        yield replace(alert, message=prefix + alert.message)


def _mooring_input_alerts(farm: Farm) -> Iterator[Alert]:
    """Yield the notes from reading a farm, and the alerts on the input of its shared moorings."""
    source = source_of_farm(farm)
    for text in source.notes if source else ():
        yield text if isinstance(text, Alert) else note(text)
    if farm.mooring is None:
        return

    # The checks take a single model, so the first floater is given the shared moorings.
    stand_in = replace(farm.floaters[0].model, mooring=farm.mooring)
    for alert in run_checks("input", (stand_in,), cases=(), codes=_OF_MOORINGS):
        yield _of_shared_moorings(alert)

    # Report the inputs that are not modelled, if they belong to a part of the model that is in use
    # (see `PARTS` of the coverage rules). Each part maps to its load cases, where () means all.
    parts = ["always", "mooring"]
    if farm.mooring.dynamics:
        parts.append("line dynamics")
    yield from entry_alerts(source.inputs if source else (), dict.fromkeys(parts, ()))


def _mooring_state_alerts(farm: Farm, point: FarmPoint, cases: Sequence[str]) -> Iterator[Alert]:
    """Yield the checks of the shared moorings in the equilibrium of named load cases."""
    for group, state in zip(point.position.groups, point.position.states, strict=True):
        # The checks take a single floater, so the first of the group is given the shared lines.
        first = group.floaters[0]
        model = farm.floaters[first].model
        floater_point = point.points[first]
        system = replace(floater_point.system, mooring=group.system)
        stand_in = replace(
            floater_point, system=system, mean=replace(floater_point.mean, mooring=state)
        )
        for alert in run_checks("point", (model, stand_in), cases, _AT_POINT):
            yield _of_shared_moorings(alert)


def _omissions(
    farm: Farm, cases: Sequence[LoadCase], points: Sequence[FarmPoint]
) -> Iterator[Alert]:
    """Yield the interactions between floaters that are not modelled."""
    if len(farm.floaters) < 2:
        return
    local_cases = [(case.name, f.own_case(case)) for case in cases for f in farm.floaters]
    operating = [
        name
        for name, local_case in local_cases
        if local_case.wind_speed and local_case.parked is None
    ]
    yield Alert(
        severity=WARNING if operating else INFO,
        code="wakes",
        message="The loads of a turbine in a wake are wrong, because wakes are not modelled. Each"
        " turbine has the wind that is given for it, with its own independent turbulence.",
        remedy="Give turbines in a wake their wind speed and turbulence in table WINDS.",
        states=tuple(dict.fromkeys(operating)),
    )
    yield Alert(
        severity=INFO,
        code="hydrodynamic_interaction",
        message="The floaters do not interact hydrodynamically: each is in the undisturbed waves,"
        " with the phase of its position. Their second-order wave forces are independent.",
    )
    # All operating points have the same groups of lines.
    groups = (group for point in points[:1] for group in point.position.groups)
    for group in groups:
        if len(group.floaters) > 1 and group.system.dynamics and group.system.dynamics.in_waves:
            yield Alert(
                severity=WARNING,
                code="shared_line_waves",
                message="The tensions of the lines between floaters lack the wave loads on these"
                " lines, although the mooring file asks for them (WaterKin). The effect grows as"
                " a line nears the surface.",
            )
