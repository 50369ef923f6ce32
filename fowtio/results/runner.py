"""The loop that solves lists of load cases: with checks, in parallel, and resumably.

A load case that fails does not affect the others. A `Reducer` says what is kept of a solution.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any, ClassVar, NamedTuple

import numpy as np

from fowtio.alerts import ERROR, Alert, by_severity, has_errors
from fowtio.analysis.analyse import iter_results
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints, assemble_model
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint, check_cases
from fowtio.analysis.results import CaseSolution
from fowtio.atomic import path_inside
from fowtio.cache import input_key
from fowtio.errors import FowtioError, ModelError
from fowtio.packing import NOT_STORED, by_name, pack, unpack
from fowtio.parallel import run_here, run_tasks
from fowtio.progress import prefixed
from fowtio.results.checks import case_alerts, combined_alerts, loads_alerts, merged, point_alerts
from fowtio_model.dynamics.settings import Settings

# The tasks do not depend on the number of workers, so any number can resume a run.
MAX_POINTS = 16  # in a task; the model is sent to a worker with every task
MIN_TASKS = 64  # if there are as many operating points, so that the workers finish together
FAILURES = (FowtioError, ValueError, ArithmeticError)
FAILED = "failed_load_case"  # the code of the alert
# Rough processor times [s], which decide whether workers are worth starting
_PER_CASE, _PER_POINT, _PER_TURBULENT_POINT = 0.03, 0.03, 1.0


class CaseJob(NamedTuple):
    """Load cases of one model. The `label` begins the messages of their progress.

    Those that one of the `errors` concerns are not solved, unless the reducer asks for them.
    """

    model: Model
    cases: Sequence[LoadCase]
    settings: Settings
    label: str = ""
    errors: tuple[Alert, ...] = ()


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

    def files(self, tasks: Sequence, model: Model, *inputs: object) -> list[Path | None]:
        """Return the file of each task, named after all its inputs; None if nothing is kept."""
        key = self.folder and input_key(replace(model, source=None), *inputs)
        if not (self.folder and key):
            return [None] * len(tasks)
        return [path_inside(self.folder, f"{input_key(key, task)}.npz") for task in tasks]


@dataclass(frozen=True, eq=False)
class CaseOutcome:
    """What became of one load case.

    Attributes
    ----------
    kept : object
        What the reducer returned. It is None after a `failure`, or an error among the alerts.
    before, after : tuple of Alert
        What the checks found in the load case, and in its solution.
    failure : str
        Why there is no solution. The `error` itself is not kept in files.
    """

    kept: Any = None
    before: tuple[Alert, ...] = ()
    after: tuple[Alert, ...] = ()
    failure: str = ""
    error: Exception | None = field(default=None, metadata=NOT_STORED)

    @classmethod
    def failed(cls, error: Exception) -> CaseOutcome:
        """Return the outcome of a load case that has no solution."""
        return cls(failure=str(error), error=error)


@dataclass(frozen=True, eq=False)
class SolvedPoint:
    """The outcomes of load cases that share an operating point.

    Attributes
    ----------
    kept : object
        What the reducer returned for the point; None if there is no such point.
    alerts, notes : tuple
        What the checks found at the point, and the assumptions that were made there.
    """

    outcomes: tuple[CaseOutcome, ...]
    kept: Any = None
    alerts: tuple[Alert, ...] = ()
    notes: tuple[str | Alert, ...] = ()


@dataclass(frozen=True, kw_only=True)
class Reducer:
    """What is kept of solutions; this class keeps them whole. Its methods run on the workers.

    Attributes
    ----------
    implausible : bool
        Whether a load case with an error among its alerts has a result too.
    """

    implausible: bool = False
    classes: ClassVar[Mapping[str, type]] = {}  # of which the kept values consist, for files

    @property
    def max_cases(self) -> int:
        """The load cases of one operating point in a task; each task finds the point again."""
        return 256

    def of_point(self, model: Model, point: OperatingPoint) -> Any:
        """Return what is kept of an operating point, after its load cases are solved."""
        return point

    def of_case(self, solution: CaseSolution, locked: Sequence[Any]) -> Any:
        """Return what is kept of a load case; `locked` has what `of_locked` returned for it."""
        return solution

    def of_locked(self, case: LoadCase, solution: CaseSolution) -> Any:
        """Return what is kept of one locked position of the parked rotor of a load case."""
        return None

    def of_shutdowns(self, job: CaseJob) -> Iterator[CaseOutcome]:
        """Yield the outcomes of shutdowns in one wind and sea, which only design loads take."""
        check_cases(job.model, job.cases)
        yield from ()


@dataclass(frozen=True, eq=False)
class Solved:
    """What became of a job. Each of its `points` comes with the indices of its load cases."""

    job: CaseJob
    points: list[tuple[list[int], SolvedPoint]]

    @property
    def outcomes(self) -> list[CaseOutcome]:
        """In the order of the load cases."""
        by_index = {
            k: outcome
            for indices, point in self.points
            for k, outcome in zip(indices, point.outcomes, strict=True)
        }
        return [by_index[k] for k in range(len(self.job.cases))]

    @property
    def alerts(self) -> tuple[Alert, ...]:
        """Those of the model, its operating points and its load cases, errors first."""
        model, cases, outcomes = self.job.model, self.job.cases, self.outcomes
        found = [alert for _, point in self.points for alert in point.alerts]
        found += [alert for outcome in outcomes for alert in outcome.before]
        notes = [note for _, point in self.points for note in point.notes]
        after = by_severity(merged(alert for outcome in outcomes for alert in outcome.after))
        failures = [
            Alert(
                severity=ERROR,
                code=FAILED,
                kind=outcome.failure,
                message=f"Load case {case.name!r} has no result: {outcome.failure.rstrip('.')}.",
                states=(case.name,),
            )
            for case, outcome in zip(cases, outcomes, strict=True)
            if outcome.failure
        ]
        return tuple(by_severity([*failures, *combined_alerts(model, cases, found, notes), *after]))

    def require_solution(self) -> None:
        """Raise the error of the first load case if all have failed."""
        first, *_ = outcomes = self.outcomes
        if all(outcome.failure for outcome in outcomes):
            check_cases(self.job.model, self.job.cases)  # its error names all that it concerns
            raise first.error or ModelError(first.failure)


def solve_jobs(
    jobs: Sequence[CaseJob],
    reducer: Reducer,
    work: Work = Work(run_here),
    receive: Callable[[Any], Any] = lambda kept: kept,
) -> list[Solved]:
    """Solve the load cases of each job, and return what the `reducer` keeps of them.

    `receive` replaces what is kept of a load case as soon as it arrives, in this process.
    """
    tasks: list[_CaseTask] = []
    files: list[Path | None] = []
    places = []  # of each task: the number of its job, and the indices of the cases of each group
    for number, job in enumerate(jobs):
        of_job = []
        for indices in _grouped(job.cases, reducer.max_cases):
            groups = [[job.cases[index] for index in group] for group in indices]
            of_job.append(groups)
            places.append((number, indices))
        files += work.files(of_job, job.model, job.settings, job.errors, reducer)
        tasks += (_CaseTask(job._replace(cases=()), groups) for groups in of_job)

    classes = {**reducer.classes, **by_name(SolvedPoint, CaseOutcome, Alert)}

    def received(result: Any) -> list[SolvedPoint]:
        points = unpack(result, classes) if any(files) else result
        return [
            replace(point, outcomes=tuple(map(with_received, point.outcomes))) for point in points
        ]

    def with_received(outcome: CaseOutcome) -> CaseOutcome:
        return outcome if outcome.kept is None else replace(outcome, kept=receive(outcome.kept))

    results = work.run(
        partial(_solve_task, reducer, any(files)),
        tasks,
        files,
        "%d of %d load cases" if len(tasks) > 1 else "",
        sizes=[sum(map(len, task.groups)) for task in tasks] if len(tasks) > 1 else None,
        efforts=[task.effort for task in tasks],
        receive=received,
    )
    solved = [Solved(job, []) for job in jobs]
    for (number, indices), points in zip(places, results, strict=True):
        solved[number].points.extend(zip(indices, points, strict=True))
    return solved


class _CaseTask(NamedTuple):
    """Groups of load cases, each at one operating point."""

    job: CaseJob
    groups: list[list[LoadCase]]

    @property
    def effort(self) -> float:
        """The expected processor time [s]."""
        model = self.job.model
        is_slow = bool(model.closed_loop or model.aerodynamics)
        return sum(
            (_PER_TURBULENT_POINT if is_slow and group[0].turbulence else _PER_POINT)
            + _PER_CASE * len(group)
            for group in self.groups
        )


def _grouped(cases: Sequence[LoadCase], max_cases: int) -> Iterator[list[list[int]]]:
    """Yield the tasks of the workers, in ascending order of wind speed, and then the shutdowns.

    A task is a list of groups, and a group holds the indices of load cases at one operating point.
    """
    by_operation = defaultdict(list)
    for k, case in sorted(enumerate(cases), key=lambda item: item[1].wind_speed):
        # Shutdowns are simulated with an FMU, which they can share only if they have the same sea.
        by_operation[case.operation, case.shutdown and input_key(case.seas)].append(k)
    groups = [
        group[start : start + max_cases]
        for group in by_operation.values()
        for start in range(0, len(group), max_cases)
    ]
    # Shutdowns have tasks of their own, so that adding them keeps the stored results of the others.
    stationary = [group for group in groups if not cases[group[0]].shutdown]
    groups_per_task = int(np.clip(len(stationary) // MIN_TASKS, 1, MAX_POINTS))
    for start in range(0, len(stationary), groups_per_task):
        yield stationary[start : start + groups_per_task]
    yield from ([group] for group in groups if cases[group[0]].shutdown)


def _solve_task(reducer: Reducer, for_file: bool, task: _CaseTask) -> Any:
    """Return a `SolvedPoint` for each group of a task, packed if they go into a file."""
    points = []
    with prefixed(task.job.label):
        for group in task.groups:
            job = task.job._replace(cases=group)
            if group[0].shutdown:
                points.append(_solve_shutdowns(job, reducer))
            else:
                points.append(_solve_point(job, reducer))
    return pack(points) if for_file else points


def _solve_shutdowns(job: CaseJob, reducer: Reducer) -> SolvedPoint:
    """Solve shutdowns in one wind and sea. After a failure, the rest fail too."""
    outcomes = []
    try:
        for outcome in reducer.of_shutdowns(job):
            outcomes.append(outcome)
    except FAILURES as error:
        outcomes += [CaseOutcome.failed(error)] * (len(job.cases) - len(outcomes))
    return SolvedPoint(tuple(outcomes))


def _solve_point(job: CaseJob, reducer: Reducer) -> SolvedPoint:
    """Check and solve the load cases of one operating point."""
    model, cases, settings = job.model, job.cases, job.settings
    outcomes: dict[LoadCase, CaseOutcome] = {}
    for case in cases:
        try:
            check_cases(model, [case])
        except FowtioError as error:
            outcomes[case] = CaseOutcome.failed(error)
    valid = [case for case in cases if case not in outcomes]
    if not valid:
        return SolvedPoint(tuple(outcomes[case] for case in cases))

    try:
        at_point = assemble_model(model, valid, settings)
        alerts = point_alerts(model, valid, at_point.points, settings)
        before = {case: tuple(case_alerts(model, case, settings)) for case in valid}
    except FAILURES as error:
        return SolvedPoint(tuple(outcomes.get(case, CaseOutcome.failed(error)) for case in cases))
    for case in () if reducer.implausible else valid:
        if has_errors([*job.errors, *alerts, *before[case]], case.name):
            outcomes[case] = CaseOutcome()

    # Solve the remaining load cases together. If that fails, solve them one by one.
    if len(remaining := [case for case in valid if case not in outcomes]) > 1:
        with suppress(*FAILURES):
            outcomes.update(_outcomes(at_point.with_cases(remaining), reducer))
    for case in (case for case in valid if case not in outcomes):
        try:
            outcomes.update(_outcomes(at_point.with_cases([case]), reducer))
        except FAILURES as error:
            outcomes[case] = CaseOutcome.failed(error)

    (point,) = at_point.points
    return SolvedPoint(
        outcomes=tuple(replace(outcomes[case], before=before.get(case, ())) for case in cases),
        kept=reducer.of_point(model, point),
        alerts=tuple(alerts),
        notes=point.notes,
    )


def _outcomes(points: OperatingPoints, reducer: Reducer) -> Iterator[tuple[LoadCase, CaseOutcome]]:
    """Solve load cases, check their solutions, and yield each with what is kept of it."""
    locked = defaultdict(list)

    def observe(case: LoadCase, solution: CaseSolution) -> None:
        locked[case].append(reducer.of_locked(case, solution))

    for solution in iter_results(points, observe):
        alerts = loads_alerts(points.model, [solution])
        is_kept = reducer.implausible or not has_errors(alerts)
        kept = reducer.of_case(solution, locked.pop(solution.case, [])) if is_kept else None
        yield solution.case, CaseOutcome(kept, after=alerts)
