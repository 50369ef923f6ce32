"""Plausibility checks of a study: after reading, after assembly and after solving.

Each module holds the checks of one subject, with the source or reason of each threshold beside it.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from fowtio.alerts import INFO, Alert, by_severity, first_few, note, require_plausible
from fowtio.analysis.load_case import LoadCase, Operation, water_labels
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.results.checks import (
    conditions,
    equilibrium,
    forces,
    frequencies,
    hull,
    linear_range,
    missing_data,
    missing_modes,
    moorings,
    results,
    rotor,
    turbine,
)
from fowtio.results.checks.inputs import input_alerts
from fowtio.results.checks.registry import run_checks
from fowtio.results.checks.results import require_stable
from fowtio.study.building.source import source_of
from fowtio_model.dynamics.settings import Settings
from fowtio_model.reuse import shared_results

__all__ = [
    "all_alerts",
    "case_alerts",
    "combined_alerts",
    "merged",
    "note_alerts",
    "operating_point_alerts",
    "input_alerts",
    "loads_alerts",
    "model_alerts",
    "point_alerts",
    "require_stable",
    "table_alerts",
    "first_few",
    "require_plausible",
]
SUBJECTS = (
    turbine,
    rotor,
    hull,
    moorings,
    forces,
    equilibrium,
    conditions,
    missing_data,
    missing_modes,
    frequencies,
    results,
    linear_range,
)
"""Modules whose import registers their checks."""


def model_alerts(
    model: Model, cases: Sequence[LoadCase], points: Iterable[OperatingPoint], settings: Settings
) -> tuple[Alert, ...]:
    """Return the alerts that are known before the load cases are solved, errors first."""
    points = sorted(dict.fromkeys(points), key=lambda point: point.wind_speed)
    found = point_alerts(model, cases, points, settings)
    found += (alert for case in cases for alert in case_alerts(model, case, settings))
    return combined_alerts(model, cases, found, [text for point in points for text in point.notes])


def combined_alerts(
    model: Model, cases: Sequence[LoadCase], found: Iterable[Alert], notes: Iterable[str | Alert]
) -> tuple[Alert, ...]:
    """Return the `model_alerts` from those that were `found` at points and in load cases.

    `notes` are those of the operating points.
    """
    alerts = [*table_alerts(model, cases), *merged(found), *note_alerts(model, cases, notes)]
    return tuple(by_severity([*alerts, *input_alerts(model, cases)]))


def table_alerts(model: Model, cases: Sequence[LoadCase]) -> list[Alert]:
    """Return the `model_alerts` about the model and the names of all load cases."""
    of_floater, of_rotor = _alerts_of_model_alone(model)
    # Without air loads a rotor is only a mass, which basin models lump or replace by a dummy.
    has_rotor_data = model.aerodynamics or model.turbines or model.thrust_table
    if not (has_rotor_data and any(case.wind_speed for case in cases)):
        of_rotor = tuple(replace(alert, severity=INFO) for alert in of_rotor)
    return merged([*of_floater, *of_rotor, *run_checks("cases", (model, cases), ())])


@shared_results(4)
def _alerts_of_model_alone(model: Model) -> tuple[tuple[Alert, ...], tuple[Alert, ...]]:
    """Run the checks of floater and rotor that need no load case, once for each model."""
    alerts = run_checks("input", (model,), ())
    source = source_of(model)
    if source and source.hydrodyn:
        alerts += run_checks("hydrodyn", (model, source.hydrodyn), ())
    return tuple(alerts), tuple(run_checks("rotor", (model,), ()))


def point_alerts(
    model: Model, cases: Sequence[LoadCase], points: Sequence[OperatingPoint], settings: Settings
) -> list[Alert]:
    """Run the checks of the operating points of load cases."""
    alerts = run_checks("settings", (settings, points), cases=())
    case_names: dict[Operation, list[str]] = {}
    for case in cases:
        case_names.setdefault(case.operation, []).append(case.name)
    for point in points:
        if not (point.wind_speed or water_labels(point.operation, model.current)):
            alerts += run_checks("calm", (model, point), cases=())
        alerts += run_checks(
            "point", (model, point), case_names.get(point.operation, [point.label])
        )
    return alerts


def case_alerts(model: Model, case: LoadCase, settings: Settings) -> list[Alert]:
    """Run the checks of a load case before it is solved."""
    alerts = run_checks("case", (model, case), [case.name])
    return alerts + run_checks("case_settings", (model, case, settings), [case.name])


def loads_alerts(model: Model, loads: Iterable[CaseSolution]) -> tuple[Alert, ...]:
    """Return what is wrong or doubtful in the results of load cases.

    Returns
    -------
    tuple of Alert
        Errors first. A model on a moving base has none, because its floater does not respond.
    """
    if model.moving_base:
        return ()
    found = (a for item in loads for a in run_checks("loads", (model, item), [item.case.name]))
    return tuple(by_severity(merged(found)))


def operating_point_alerts(operating_points: OperatingPoints) -> tuple[Alert, ...]:
    """Return the `model_alerts` of operating points."""
    return model_alerts(
        operating_points.model,
        operating_points.cases,
        operating_points.points,
        operating_points.settings,
    )


def all_alerts(model: Model, loads: Iterable[CaseSolution]) -> tuple[Alert, ...]:
    """Return the alerts of a model and of the results of its load cases, errors first."""
    items = list(loads)
    cases, points = [item.case for item in items], [item.point for item in items]
    before = model_alerts(model, cases, points, items[0].settings if items else Settings())
    return tuple(by_severity([*before, *loads_alerts(model, items)]))


def merged(alerts: Iterable[Alert]) -> list[Alert]:
    """Return alerts of one text as one, with all its load cases."""
    out: dict[Alert, list[str]] = {}
    for alert in alerts:
        out.setdefault(replace(alert, states=()), []).extend(alert.states)
    return [replace(alert, states=tuple(dict.fromkeys(cases))) for alert, cases in out.items()]


def note_alerts(
    model: Model, cases: Sequence[LoadCase], of_points: Iterable[str | Alert]
) -> list[Alert]:
    """Return the assumptions that were made in reading, and at the points of some load cases."""
    source = source_of(model)
    from_reading = source.notes if source else ()
    texts = [*from_reading, *of_points]
    texts += [
        f"the second-order wave forces come from {text}" for text in second_order_sources(model)
    ]
    notes = _merged_over_files(n if isinstance(n, Alert) else note(n) for n in texts)
    if changes := model.physical_changes:
        forces = f"forces ({', '.join(force.name for force in model.forces)})"
        names = ", ".join(forces if name == "forces" else name for name in changes)
        notes.insert(0, note(f"The model differs from its files in {names}", code="changed_model"))
    if source and source.modules:
        notes += [note(str(text), code="deck") for text in source.modules.notes]
    # A note on other load cases, such as the deck's own one, does not concern these.
    case_names = {case.name for case in cases}
    return [alert for alert in notes if case_names.issuperset(alert.states)]


def second_order_sources(model: Model) -> Iterator[str]:
    """Yield a description of each source of second-order wave forces."""
    if model.drift_members is not None:
        mean_source = (
            f"the mean forces of {model.drift.source}"
            if model.drift
            else "waves scattered by columns"
        )
        yield f"the members of the hull, with {mean_source}"
    elif model.drift is not None:
        yield model.drift.source
    if model.surface_drag is not None and model.options.drag_model == "third_order":
        members = f"{len(model.surface_drag.members)} members, in waves of one direction"
        yield f"drag between still water and the waves at {members}"
    if model.sum_forces is not None:
        yield model.sum_forces.source


def _merged_over_files(notes: Iterable[Alert]) -> list[Alert]:
    """Return alerts that differ only in their files as one, with all its files."""
    files: dict[Alert, list[str]] = {}
    for alert in notes:
        files.setdefault(replace(alert, files=()), []).extend(alert.files)
    return [replace(alert, files=tuple(dict.fromkeys(names))) for alert, names in files.items()]
