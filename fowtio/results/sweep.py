"""Statistics over a grid of design variants, which reuse the work of a reference design.

A change of the floater hardly changes the linearised turbine and the simulated rotor. The error of
reusing them grows with the distance from the reference design, so the most distant variants are
solved both ways, and they vouch for those within.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, field
from itertools import product
from typing import Any, Literal, NamedTuple
from uuid import uuid4

import numpy as np
import xarray as xr

from fowtio.alerts import ERROR
from fowtio.analysis.analyse import analyse_variant, locked_rotors
from fowtio.analysis.model import Model
from fowtio.analysis.results import LoadCaseResult
from fowtio.cache import kept
from fowtio.errors import CaseError, CheckError, ModelError, require_type
from fowtio.parallel import workers
from fowtio.progress import entry_point
from fowtio.report.quantities import compared_channels
from fowtio.report.terminal import progress_line
from fowtio.results.labelled import STATISTIC_KEYS
from fowtio.results.study_results import analyse
from fowtio.study.load_cases import LoadCase
from model.dynamics.settings import Settings
from model.loads.channels import ROTOR_CHANNELS
from model.loads.statistics import ESTIMATES, Statistics, stack
from model.values import element

FLOATER = ("platform", "hydro", "drag", "quadratic_damping", "additional", "mooring", "forces")
"""The parts of a model whose variants can reuse the turbine of the reference design."""
_NO_SOLUTION = (CaseError, CheckError, ModelError)
_NEARLY_CONSTANT = 0.02  # σ over the mean of a rotor signal that mostly rests at a limit

_Method = Literal["reuse", "full", "both"]


class _Task(NamedTuple):
    case: int
    variant: int
    method: _Method


@dataclass(frozen=True)
class _Outcome:
    """The statistics of a task or the reason why there are none, and the error of the reuse."""

    statistics: Statistics | None = None
    reason: str = ""
    reused: bool = False
    error: float = np.nan


@dataclass(frozen=True, eq=False)
class _Solver:
    """Solves tasks, in this process or on a worker. Each variant is a dictionary of changes."""

    model: Model
    cases: Sequence[LoadCase]
    settings: Settings
    variants: Sequence[Mapping[str, Any]]
    token: str = field(default_factory=lambda: uuid4().hex)

    def __call__(self, task: _Task) -> _Outcome:
        model = self.model
        try:
            for path, value in self.variants[task.variant].items():
                model = model.with_value(path, value)
            reused = None if task.method == "full" else self._reused(model, task.case)
            if task.method == "reuse" and reused is not None:
                return _Outcome(reused, reused=True)
            full = self._in_full(model, task.case).statistics
        except _NO_SOLUTION as error:
            return _Outcome(reason=str(error))
        return _Outcome(full, error=np.nan if reused is None else reuse_error(reused, full))

    def _in_full(self, model: Model, case: int) -> LoadCaseResult:
        results = analyse(model, [self.cases[case]], self.settings)
        if errors := [alert.message for alert in results.alerts if alert.severity == ERROR]:
            raise ModelError(" ".join(errors))
        return results.loads[0]

    def _reused(self, model: Model, case: int) -> Statistics | None:
        """Return the statistics with the turbine of the reference design; None if that fails."""

        def reference() -> list[LoadCaseResult]:
            try:
                result = self._in_full(self.model, case)
            except _NO_SOLUTION:
                return []
            return [] if locked_rotors(result.point) else [result]

        known = kept("reference design", f"{self.token} {case}", reference, 2)
        try:
            return analyse_variant(model, known[0]).statistics if known else None
        except _NO_SOLUTION:
            return None


@entry_point
def sweep(
    model: Model,
    cases: Iterable[LoadCase],
    parameters: Mapping[str, Iterable[Any]],
    settings: Settings | None = None,
    *,
    tolerance: float = 0.02,
    jobs: int = 1,
    cluster: str | None = None,
) -> xr.Dataset:
    """Return the statistics of all combinations of some parameters, in some load cases.

    Variants of platform, hydrodynamics, drag and moorings reuse the linearised turbine, the
    frequency grid and the rotor simulation of `model`. The most distant ones are also solved in
    full and checked for error alerts. Where the reuse errs by more than the tolerance, variants are
    solved in full, as are all those of the turbine.

    Parameters
    ----------
    model : Model
        The reference design.
    parameters : mapping of str to values
        The values in SI units, by the names that `Model.with_value` takes.
    settings : Settings, optional
        The default is that of the model's study.
    tolerance : float
        Largest relative error of the reuse; see `reuse_error`. With 0, nothing is reused.
    jobs : int
        Number of processes.
    cluster : str, optional
        Address of a Dask scheduler whose workers are used instead, host:port.

    Returns
    -------
    xarray.Dataset
        `mean`, `std`, `equivalent_range` (the DEL), `expected_maximum` and `expected_minimum` over
        each parameter, `case` and `channel`, in SI units. A variant without a solution has NaN and
        a `reason`. `reused` tells which variants were not solved in full, and `reuse_error` holds
        the errors of those that were solved both ways.

    Raises
    ------
    ModelError
        The model has no such parameter, or there are no values or load cases.

    Examples
    --------
    >>> model = fowtio.build("my_study/oc4.fowt")
    >>> found = fowtio.sweep(model, model.states[2:], {"mooring.length": [830.0, 835.0, 840.0]})
    >>> found["expected_maximum"].sel(channel="PtfmSurge")
    """
    require_type("model", model, Model, "the Model that fowtio.build(study) returns")
    require_type("parameters", parameters, Mapping, 'a dictionary, {"mooring.length": values}')
    cases = tuple(cases)
    values = {path: _listed(path, each) for path, each in parameters.items()}
    if not (cases and values) or len({case.name for case in cases}) < len(cases):
        raise ModelError("a sweep needs at least one parameter, and load cases with unique names")
    offsets = [_offsets(model, path, each) for path, each in values.items()]
    variants = [dict(zip(values, each, strict=True)) for each in product(*values.values())]
    settings = settings or (model.source.study.settings if model.source else Settings())
    solver = _Solver(model, cases, settings, variants)
    position = np.array([np.concatenate(each) for each in product(*offsets)])
    if any(path.partition(".")[0] not in FLOATER for path in values):
        tolerance = 0.0
    with (
        workers(jobs, cluster) as mapper,
        progress_line() if sys.stderr.isatty() else nullcontext(),
    ):
        outcomes = _solve(solver, position, tolerance, mapper)
    return _dataset(values, cases, [outcomes[k] for k in np.ndindex(len(variants), len(cases))])


def reuse_error(reused: Statistics, full: Statistics) -> float:
    """Return the largest relative error of σ, DEL, mean and extremes, without negligible channels.

    Mean and extremes are relative to the extreme that is farthest from zero.
    """
    compared = [full.names[k] for k in compared_channels(full.names, full.units, full.std)]
    reused, full = reused.select(compared), full.select(compared)
    floor = _NEARLY_CONSTANT * np.abs(full.mean) * np.isin(compared, ROTOR_CHANNELS)
    sizes = dict.fromkeys(ESTIMATES, np.abs(full.largest))
    sizes |= {name: np.maximum(getattr(full, name), floor) for name in ("std", "equivalent")}
    errors = [(getattr(reused, name) - getattr(full, name)) / sizes[name] for name in ESTIMATES]
    return float(np.abs(errors).max(initial=0.0))


def _listed(path: str, values: Iterable[Any]) -> list[Any]:
    if not isinstance(values, Iterable) or isinstance(values, str) or not (listed := list(values)):
        raise ModelError(f"the values of {path!r} are {values!r}; expected a list of one or more")
    return listed


def _offsets(model: Model, path: str, values: Sequence[Any]) -> np.ndarray:
    """Return the distances (v, e) of values from the model's, by element and at most 1."""
    model.with_value(path, element(model, path))  # raises ModelError for an unknown path
    try:
        old = np.asarray(element(model, path), dtype=float)
        offsets = np.array([np.ravel(np.asarray(value, dtype=float) - old) for value in values])
    except (TypeError, ValueError):  # each of these values lies in a direction of its own
        return np.eye(len(values))
    if not np.isfinite(offsets).all():
        return np.eye(len(values))
    return offsets / np.maximum(np.abs(offsets).max(axis=0), 1e-300)


def _lie_within(position: np.ndarray, outer: np.ndarray) -> np.ndarray:
    """Return which variants (v, e) are nowhere farther from the reference than another (e,).

    To first order, the error is the same on the opposite side. Distances there count twice.
    """
    distance = np.abs(position) * np.where(position * outer < 0, 2.0, 1.0)
    return (distance <= np.abs(outer)).all(axis=1)


def _outermost(position: np.ndarray, among: np.ndarray) -> list[int]:
    """Return those of the variants (v, e) in a mask (v,) that lie within no other of them."""
    left, outermost = among.copy(), []
    while left.any():
        outermost.append(int(np.argmax(np.where(left, np.abs(position).sum(axis=1), -1.0))))
        left &= ~_lie_within(position, position[outermost[-1]])
    return outermost


def _solve(
    solver: _Solver, position: np.ndarray, tolerance: float, mapper: Callable[..., list]
) -> dict[tuple[int, ...], _Outcome]:
    """Return the outcomes by variant and load case, checking the reuse from the outside inwards."""
    outcomes: dict[tuple[int, ...], _Outcome] = {}

    def run(tasks: list[_Task], message: str) -> None:
        done = mapper(solver, tasks, message=f"{message} %d of %d", sizes=[1] * len(tasks))
        outcomes.update({(t.variant, t.case): each for t, each in zip(tasks, done, strict=True)})

    shape = len(solver.cases), len(position)
    undecided, reusable = np.full(shape, tolerance > 0), np.zeros(shape, dtype=bool)
    while undecided.any():
        checks = [
            _Task(case, variant, "both")
            for case, among in enumerate(undecided)
            for variant in _outermost(position, among)
        ]
        run(checks, "checking variant")
        # The failures come first, because they overrule a neighbour that has passed.
        errors = {
            task: np.nan_to_num(outcomes[task.variant, task.case].error, nan=np.inf)
            for task in checks
        }
        for task in sorted(checks, key=lambda task: -errors[task]):
            outer = position[task.variant]
            within = undecided[task.case] & _lie_within(position, outer)
            if errors[task] <= tolerance:
                reusable[task.case] |= within
            else:  # the outer half at most is solved in full before the next check
                reach = max(tolerance / errors[task], 0.5) * np.abs(outer).sum()
                within &= position @ np.sign(outer) > reach
            undecided[task.case] &= ~within
            undecided[task.case, task.variant] = False
    left = [
        _Task(case, variant, "reuse" if reusable[case, variant] else "full")
        for case, variant in np.ndindex(shape)
        if (variant, case) not in outcomes
    ]
    run(left, "variant")
    return outcomes


def _dataset(
    values: Mapping[str, Sequence[Any]], cases: Sequence[LoadCase], outcomes: Sequence[_Outcome]
) -> xr.Dataset:
    """Return outcomes, which are in the order of the dimensions, as labelled arrays."""
    # Arrays and other objects cannot be labels, so they are numbered.
    coordinates: dict[str, Any] = {
        path: each if all(map(np.isscalar, each)) else range(len(each))
        for path, each in values.items()
    }
    coordinates["case"] = [case.name for case in cases]
    dims, shape = tuple(coordinates), tuple(map(len, coordinates.values()))
    solved = [k for k, outcome in enumerate(outcomes) if outcome.statistics is not None]
    if not solved:
        raise ModelError(f"no variant has a solution. The first: {outcomes[0].reason}")
    statistics = stack([outcome.statistics for outcome in outcomes if outcome.statistics])
    variables = {}
    for name in ESTIMATES:
        table = np.full((len(outcomes), len(statistics.names)), np.nan)
        table[solved] = getattr(statistics, name)
        variables[STATISTIC_KEYS[name]] = (*dims, "channel"), table.reshape(*shape, -1)
    for key, name in (("reason", "reason"), ("reused", "reused"), ("reuse_error", "error")):
        variables[key] = dims, np.reshape([getattr(outcome, name) for outcome in outcomes], shape)
    coordinates["channel"] = list(statistics.names)
    coordinates["unit"] = "channel", list(statistics.units)
    coordinates["wohler_exponent"] = "channel", statistics.exponent
    return xr.Dataset(variables, coordinates)
