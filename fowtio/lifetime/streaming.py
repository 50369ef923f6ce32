"""Load cases solved in separate tasks: in bounded memory, in parallel, and resumably."""

from __future__ import annotations

import json
import math
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, fields, is_dataclass, replace
from functools import partial, reduce
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np

from fowtio.alerts import ERROR, Alert, has_errors, require_plausible
from fowtio.analysis.analyse import iter_results
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints, assemble_model
from fowtio.analysis.members import member_stresses
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import check_headings
from fowtio.analysis.results import LoadCaseResult
from fowtio.atomic import path_inside
from fowtio.cache import input_key
from fowtio.errors import FowtioError
from fowtio.lifetime.load_cases import is_extrapolated, within_turbine_data
from fowtio.lifetime.moorings.line_loads import (
    MooringExtremes,
    MooringLoads,
    TensionCycles,
    mooring_loads,
)
from fowtio.lifetime.response_to_seas import Gains, gains
from fowtio.lifetime.sections import contemporaneous_loads, of_any_blade
from fowtio.parallel import run_tasks
from fowtio.results.checks import loads_alerts, point_alerts
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.contemporaneous import Contemporaneous
from fowtio_model.loads.statistics import Statistics

# The tasks do not depend on the number of workers, so any number can resume a run.
MAX_CASES = 256  # of one operating point in a task; each task repeats the closed-loop simulation
MAX_POINTS = 16  # in a task; the model is sent to a worker with every task
MIN_TASKS = 64  # if there are as many operating points, so that the workers finish together
_FAILURES = (FowtioError, ValueError, ArithmeticError)


@dataclass(frozen=True)
class Work:
    """Where load cases are solved.

    Attributes
    ----------
    run : callable
        The parallel map that `fowtio.parallel.workers` yields.
    folder : Path or None
        Keeps every finished task, so that an interrupted run continues. The name of a file is a
        checksum of code, model, settings and load cases, so other input never reuses it. Nothing
        is kept for a model with code of the user.
    """

    run: Callable[..., list] = run_tasks
    folder: Path | None = None

    def files(self, tasks: Sequence, model: Model, *inputs: object) -> list[Path] | None:
        """Return the file of each task, named after all its inputs; None if nothing is kept."""
        key = self.folder and input_key(replace(model, source=None), *inputs)
        if not (self.folder and key):
            return None
        return [path_inside(self.folder, f"{input_key(key, task)}.npz") for task in tasks]


@dataclass(frozen=True, eq=False)
class Row:
    """What is kept of one load case: its results, or else the reason of its `failure`."""

    statistics: Statistics | None = None
    moorings: MooringLoads | None = None
    alerts: tuple[Alert, ...] = ()
    failure: str = ""
    gains: Gains | None = None
    members: Statistics | None = None
    contemporaneous: Contemporaneous | None = None


class _Extras(NamedTuple):
    """What a row has beside statistics and alerts; see `solve_rows`."""

    ropes: Sequence[int] | None
    gains: bool


def solve_rows(
    model: Model,
    cases: Sequence[LoadCase],
    settings: Settings,
    ropes: Sequence[int] | None = None,
    work: Work | None = None,
    *,
    with_gains: bool = False,
) -> list[Row]:
    """Solve load cases, and return for each a `Row` with its statistics or its failure.

    Wind speeds are limited to the range of the turbine data. `ropes` are the indices of the fibre
    ropes, or None to omit the mooring loads. `work` runs the tasks and may store their results.
    `with_gains` keeps the `Gains` for interpolation, about 0.3 MB or twenty times the rest of a
    row.

    Raises
    ------
    CheckError
        An error concerns the model as a whole.
    """
    work = work or Work()
    cases, _ = within_turbine_data(model, cases)
    extras = _Extras(ropes, with_gains)

    # A task of a worker is a list of groups, and a group has load cases at one operating point.
    # `indices[task][group]` lists their indices in `cases`. The tasks ascend in wind speed.
    indices = list(_tasks(cases))
    tasks = []
    for task in indices:
        groups = [[cases[k] for k in group] for group in task]
        has_lowest_wind = task is indices[0]
        tasks.append((groups, has_lowest_wind))

    files = work.files(tasks, model, settings, *extras)
    solve = partial(_solve_task, model, settings, extras)
    case_counts = [sum(map(len, task)) for task in indices]
    packed = work.run(solve, tasks, files, "%d of %d load cases", case_counts)

    rows = {}
    distinct_alerts: dict[Alert, Alert] = {}  # equal alerts of many rows share one object
    for task, arrays in zip(indices, packed, strict=True):
        case_indices = [k for group in task for k in group]
        for k, row in zip(case_indices, _unpack(arrays), strict=True):
            alerts = tuple(distinct_alerts.setdefault(alert, alert) for alert in row.alerts)
            rows[k] = replace(row, alerts=alerts)
    # An alert that names no load cases (`states`) concerns the whole model.
    require_plausible(alert for alert in distinct_alerts if not alert.states)
    return [rows[k] for k in range(len(cases))]


def _tasks(cases: Sequence[LoadCase]) -> Iterator[list[list[int]]]:
    """Yield the tasks of the workers, in ascending order of wind speed, and then the shutdowns.

    A task is a list of groups, and a group holds the indices of load cases at one operating point.
    """
    by_operation = defaultdict(list)
    for k, case in sorted(enumerate(cases), key=lambda item: item[1].wind_speed):
        # Shutdowns are simulated with an FMU, which they can share only if they have the same sea.
        # So the sea is part of the key for a shutdown, and for no other load case.
        by_operation[case.operation, case.shutdown and input_key(case.seas)].append(k)
    groups = [
        group[start : start + MAX_CASES]
        for group in by_operation.values()
        for start in range(0, len(group), MAX_CASES)
    ]
    # Shutdowns have tasks of their own, so that adding them keeps the stored results of the others.
    stationary = [group for group in groups if not cases[group[0]].shutdown]
    groups_per_task = int(np.clip(len(stationary) // MIN_TASKS, 1, MAX_POINTS))
    for start in range(0, len(stationary), groups_per_task):
        yield stationary[start : start + groups_per_task]
    yield from ([group] for group in groups if cases[group[0]].shutdown)


def _solve_task(
    model: Model, settings: Settings, extras: _Extras, task: tuple[list[list[LoadCase]], bool]
) -> dict[str, np.ndarray]:
    """Solve the groups of load cases of a task, and return their rows packed into arrays.

    The flag of the task says whether its first group has the lowest wind speed of all tasks.
    """
    groups, lowest = task
    rows = []
    for group in groups:
        if group[0].shutdown:
            rows += _solve_shutdowns(model, group, settings, extras)
        else:
            by_case = _solve_point(model, group, settings, extras, lowest and group is groups[0])
            rows += [by_case[case] for case in group]
    return _pack(rows)


def _solve_shutdowns(
    model: Model, cases: list[LoadCase], settings: Settings, extras: _Extras
) -> list[Row]:
    """Return the rows of shutdowns in one wind and sea. After a failure, the rest fail too."""
    from fowtio.lifetime.shutdowns import shutdown_loads, with_excursion  # loads the FMU export

    rows = []
    try:
        for result, contemporaneous, alerts in shutdown_loads(model, cases, settings):
            row = _row(result, alerts, extras)
            # `contemporaneous` has all channels at the extremes of each during the shutdown. Its
            # extreme positions give the envelope of the platform's excursion.
            moorings = row.moorings and with_excursion(row.moorings, contemporaneous)
            rows.append(replace(row, moorings=moorings, contemporaneous=contemporaneous))
    except _FAILURES as error:
        rows += [Row(failure=str(error))] * (len(cases) - len(rows))
    return rows


def _solve_point(
    model: Model, cases: list[LoadCase], settings: Settings, extras: _Extras, lowest: bool
) -> dict[LoadCase, Row]:
    """Solve the load cases of one operating point; one that fails does not affect the others.

    `lowest` says whether this point has the lowest wind speed of all, which `point_alerts` needs.

    A `Row` keeps the statistics of a load case or the reason for its failure. `extras` selects its
    optional results, such as the mooring loads.
    """
    rows = {}
    for case in cases:
        try:
            check_headings(model, [case])
        except FowtioError as error:
            rows[case] = Row(failure=str(error))
    valid = [case for case in cases if case not in rows]
    if not valid:
        return rows

    try:
        operating_points = assemble_model(model, valid, settings)
        alerts_of_point = point_alerts(
            model, valid, operating_points.points, settings, lowest_wind=lowest
        )
    except _FAILURES as error:
        return rows | dict.fromkeys(valid, Row(failure=str(error)))
    for case in valid:
        errors = [str(alert) for alert in alerts_of_point if has_errors([alert], case.name)]
        if errors:
            rows[case] = Row(failure=" ".join(errors))

    # Solve the remaining load cases together. If that fails, solve them one by one.
    with suppress(*_FAILURES):
        rows.update(_rows(operating_points.with_cases([c for c in valid if c not in rows]), extras))
    for case in (case for case in valid if case not in rows):
        try:
            rows.update(_rows(operating_points.with_cases([case]), extras))
        except _FAILURES as error:
            rows[case] = Row(failure=str(error))

    # The first row carries the alerts of the point, except errors that have failed a load case.
    alerts = [alert for alert in alerts_of_point if not (alert.states and has_errors([alert]))]
    rows[valid[0]] = replace(rows[valid[0]], alerts=(*alerts, *rows[valid[0]].alerts))
    return rows


def _rows(operating_points: OperatingPoints, extras: _Extras) -> Iterator[tuple[LoadCase, Row]]:
    """Solve load cases, and yield each with a `Row` of its results or the reason of its failure."""
    locked_loads: dict[LoadCase, list[Contemporaneous]] = defaultdict(list)

    def observe(case: LoadCase, locked: LoadCaseResult) -> None:
        """Collect the section loads of a parked rotor in each of its locked positions."""
        if case.safety:
            locked_loads[case].append(of_any_blade(locked))

    for result in iter_results(operating_points, observe):
        alerts = loads_alerts(operating_points.model, [result])
        errors = [alert.message for alert in alerts if alert.severity == ERROR]
        if errors:
            # As in `run`, such a load case has no statistics, so no table can contain it.
            yield result.case, Row(failure=" ".join(errors), alerts=alerts)
            continue

        row = _row(result, alerts, extras)
        # Load cases for ultimate loads also keep the values of all channels at the extremes of
        # each, as an envelope over the positions of a locked rotor.
        if result.case.safety or is_extrapolated(result.case):
            candidates = locked_loads.pop(result.case, [])
            if result.correction or not candidates:  # the locked rotors are linear
                candidates = [contemporaneous_loads(result)]
            row = replace(row, contemporaneous=reduce(Contemporaneous.envelope_with, candidates))
        yield result.case, row


def _row(result: LoadCaseResult, alerts: tuple[Alert, ...], extras: _Extras) -> Row:
    """Reduce a result to its statistics, its member stresses and the requested `extras`."""
    moored = extras.ropes is not None and result.model.mooring is not None
    return Row(
        statistics=result.all_statistics,
        moorings=mooring_loads(result, extras.ropes or ()) if moored else None,
        alerts=alerts,
        gains=gains(result) if extras.gains else None,
        members=member_stresses(result),
    )


_STORED = Row, Statistics, Alert, Gains, ConstantMatrices, Contemporaneous
_OF_MOORINGS = MooringLoads, MooringExtremes, TensionCycles


def _pack(rows: list[Row]) -> dict[str, np.ndarray]:
    """Convert the results of load cases to flat arrays, which can be stored without pickle.

    "tree" is the structure of the rows as JSON, in which each array is replaced by its shape and
    type. The other entries join the numbers of all arrays of one type, in the order of the tree.
    """
    numbers: dict[str, list[np.ndarray]] = defaultdict(list)

    def tree(value: Any) -> Any:
        if isinstance(value, np.ndarray):
            numbers[value.dtype.name].append(value.ravel())
            return {"shape": value.shape, "type": value.dtype.name}
        if is_dataclass(value):
            parts = {item.name: getattr(value, item.name) for item in fields(value)}
            return {"class": type(value).__name__} | tree(parts)
        if isinstance(value, dict):
            return {"items": {key: tree(item) for key, item in value.items()}}
        return list(map(tree, value)) if isinstance(value, tuple | list) else value

    text = json.dumps(tree(rows)).encode()
    arrays = {name: np.concatenate(parts) for name, parts in numbers.items()}
    return arrays | {"tree": np.frombuffer(text, np.uint8)}


def _unpack(arrays: dict[str, np.ndarray]) -> tuple[Row, ...]:
    """Rebuild the rows from the JSON "tree" and the joined numbers that `_pack` has returned."""
    classes: dict[str, Callable] = {kind.__name__: kind for kind in _STORED + _OF_MOORINGS}
    texts: dict[str, str] = {}  # equal texts share one object, to save memory
    used = dict.fromkeys(arrays, 0)  # how many numbers of each type have been read

    def value(tree: Any) -> Any:
        if isinstance(tree, list):
            return tuple(map(value, tree))
        if not isinstance(tree, dict):
            return texts.setdefault(tree, tree) if isinstance(tree, str) else tree
        if "shape" in tree:  # an array takes the next numbers of its type
            kind = tree["type"]
            first = used[kind]
            used[kind] += math.prod(tree["shape"])
            return arrays[kind][first : used[kind]].reshape(tree["shape"])
        items = {key: value(item) for key, item in tree["items"].items()}
        return classes[tree["class"]](**items) if "class" in tree else items

    return value(json.loads(arrays["tree"].tobytes()))
