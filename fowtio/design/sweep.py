"""Statistics over a grid of design variants, which reuse the work of a reference design.

A change of the floater hardly changes the linearised turbine and the simulated rotor. The error of
reusing them is nearly linear in the parameters, so its magnitude is largest at a corner of the
grid. The corners are therefore solved both ways, and the grid shrinks until they all agree.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, field
from functools import partial
from itertools import permutations, product
from typing import Any, Literal, NamedTuple
from uuid import uuid4

import numpy as np
from numpy.typing import ArrayLike

from fowtio.alerts import ERROR, FAILED, WARNING, Alert, by_cause
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.locked_rotors import locked_rotors
from fowtio.analysis.model import TUBE_VALUES, Model
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.variants import analyse_variant
from fowtio.cache import forget, memory_cached
from fowtio.design.floater.variants import HullVariants
from fowtio.errors import CaseError, CheckError, ModelError, require_type
from fowtio.formats.results import variable
from fowtio.lazy import xr
from fowtio.lifetime.fatigue.basis import basis_alerts
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.verdict.bounds import TOWER_STRESS
from fowtio.lifetime.verdict.study import fatigue_study
from fowtio.parallel import workers
from fowtio.progress import Progress, entry_point, log, silenced
from fowtio.report.quantities import compared_channels
from fowtio.report.serialise import plain
from fowtio.report.terminal import progress_line
from fowtio.results.analysis import analyse
from fowtio.results.case_result import CaseResult
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.channels import ROTOR_CHANNELS
from fowtio_model.loads.statistics import ESTIMATES, STATISTIC_KEYS, Statistics, stack
from fowtio_model.turbine.structure.tube import TowerTube

FLOATER = ("platform", "hydro", "drag", "quadratic_damping", "additional", "mooring", "forces")
"""The parts of a model whose variants can reuse the turbine of the reference design."""
_NO_SOLUTION = (CaseError, CheckError, ModelError)
_REFERENCES = "reference design"  # the name of the cache of its results
_NEARLY_CONSTANT = 0.02  # σ over the mean of a rotor signal that mostly rests at a limit
_NEAR = 0.1  # of the largest offsets; a corner this near the reference design needs no check
_NEAR_MISS = 1.25  # of the tolerance; up to this error, interpolation may replace a second check
_WHOLE_YEAR = 0.95  # of its hours; the rest may be calm air or standstill
_VERDICT = {
    "tower_mass": "kg",
    "tower_life": "years",
    "weakest_height": "m",
    "tower_utilisation": "-",
    "frequency_margin": "-",
}

_Method = Literal["reuse", "full", "both"]
_Variant = tuple[int, ...]  # the index of the value of each parameter
_Axis = dict[int, float]  # by the index of a value, its offset from the reference design


class _Parameter(NamedTuple):
    """A dimension of the grid. `apply` returns a model with one of the values."""

    name: str
    values: list[Any]
    reference: Any  # the value that leaves the model unchanged
    apply: Callable[[Model, Any], Model] | None  # None for a number of the hull file


class _Task(NamedTuple):
    case: int
    variant: _Variant
    method: _Method

    @property
    def position(self) -> tuple[int, ...]:
        """The index of the result in the dataset."""
        return (*self.variant, self.case)


@dataclass(frozen=True)
class _Outcome:
    """The statistics of a task or the reason why there are none, and the error of the reuse."""

    statistics: Statistics | None = None
    reason: str = ""
    reused: bool = False
    error: float = np.nan
    periods: Mapping[str, float] = field(default_factory=dict)
    warnings: tuple[Alert, ...] = ()


@dataclass(frozen=True, eq=False)
class _Solver:
    """Solves tasks, in this process or on a worker."""

    model: Model
    cases: Sequence[LoadCase]
    settings: Settings
    parameters: Sequence[_Parameter]
    fatigue: FatigueSettings | None  # None if the variants are not judged
    hull: HullVariants | None = None
    token: str = field(default_factory=lambda: uuid4().hex)

    def variant(self, indices: _Variant) -> Model:
        """Return the model with one value of each parameter."""
        model = self.hull.model(self._dimensions(indices)) if self.hull else self.model
        for parameter, index in zip(self.parameters, indices, strict=True):
            if parameter.apply:
                model = parameter.apply(model, parameter.values[index])
        return model

    def judged(self, indices: _Variant) -> dict[str, Any]:
        """Return the verdict of a variant by the names of `_VERDICT`, and its utilisations."""
        try:
            model = self.variant(indices)
            inputs = OperatingPoints(
                model=model, settings=self.settings, cases=tuple(self.cases), points=()
            )
            with silenced():
                loads = fatigue_study(inputs, settings=self.fatigue)
        except _NO_SOLUTION as error:
            return {"verdict": FAILED, "verdict_reason": str(error), "utilisation": {}}
        rows = loads.criteria
        life, per_cent = rows["Tower fatigue life"].value, rows["Frequency margin"].value
        return {
            "verdict": loads.verdict.result,
            "verdict_reason": loads.verdict.reason,
            "utilisation": {name: row.utilisation for name, row in rows.items()},
            "tower_mass": model.tower.mass,
            "tower_life": life,
            "weakest_height": life and loads.weakest_station.height,
            "tower_utilisation": rows[TOWER_STRESS].utilisation if TOWER_STRESS in rows else None,
            "frequency_margin": per_cent and per_cent / 100,
            "cost": self.hull and self.hull.cost(self._dimensions(indices), loads.anchor_capacity),
        }

    def _dimensions(self, indices: _Variant) -> dict[str, float]:
        pairs = zip(self.parameters, indices, strict=True)
        return {p.name: p.values[index] for p, index in pairs if p.apply is None}

    def __call__(self, task: _Task) -> _Outcome:
        """Solve one variant in one load case: by reuse, in full, or both ways to find the error.

        Reuse takes the linearised turbine and the rotor simulation from the reference design. A
        variant for which that fails is solved in full.
        """
        try:
            model = self.variant(task.variant)
            reused = None if task.method == "full" else self._reused(model, task.case)
            if task.method == "reuse" and reused is not None:
                return _Outcome(reused.statistics, reused=True, periods=_periods(reused))
            full = self._in_full(model, task.case)
        except _NO_SOLUTION as error:
            return _Outcome(reason=str(error))
        error_of_reuse = reuse_error(reused.statistics, full.statistics) if reused else np.nan
        warnings = tuple(alert for alert in full.alerts if alert.severity == WARNING)
        periods = _periods(full.solution)
        return _Outcome(full.statistics, error=error_of_reuse, periods=periods, warnings=warnings)

    def _in_full(self, model: Model, case: int) -> CaseResult:
        results = analyse(model, [self.cases[case]], self.settings)
        if errors := [alert.message for alert in results.alerts if alert.severity == ERROR]:
            raise ModelError(" ".join(errors))
        return results[0]

    def _reused(self, model: Model, case: int) -> CaseSolution | None:
        """Return the result with the turbine of the reference design; None if that fails."""

        def reference() -> list[CaseSolution]:
            """Return the reference result if it is reusable; a list, because None is not cached."""
            try:
                result = self._in_full(self.model, case).solution
            except _NO_SOLUTION:
                return []
            # The extremes of a parked rotor at an unknown azimuth need further rotor positions.
            return [] if locked_rotors(result.point) else [result]

        references = memory_cached(_REFERENCES, f"{self.token} {case}", reference, count=2)
        try:
            return analyse_variant(model, references[0]) if references else None
        except _NO_SOLUTION:
            return None


def _periods(result: CaseSolution) -> dict[str, float]:
    """Return the natural periods [s] about the mean position, by the name of the mode."""
    try:
        modes = result.point.modes
    except ValueError as error:  # statically unstable
        raise ModelError(str(error)) from None
    return dict(zip(modes.names, (2 * np.pi / modes.frequency).tolist(), strict=True))


@entry_point
def sweep(
    model: Model,
    cases: Iterable[LoadCase],
    parameters: Mapping[str, Iterable[Any]] | None = None,
    settings: Settings | None = None,
    *,
    hull: Mapping[str, Iterable[float]] | None = None,
    factors: Mapping[str, Iterable[Any]] | None = None,
    ballast: Iterable[float] | None = None,
    ballast_position: ArrayLike | None = None,
    fatigue: FatigueSettings | None = None,
    tolerance: float = 0.02,
    jobs: int = 1,
    cluster: str | None = None,
    progress: Progress | None = None,
) -> xr.Dataset:
    """Return statistics and natural periods of all combinations of parameters, in load cases.

    Variants of platform, hydrodynamics, drag and moorings reuse the linearised turbine, the
    frequency grid and the rotor simulation of `model`. The corners of the grid are also solved in
    full and checked for error alerts. Where the reuse errs by more than the tolerance, variants are
    solved in full, as are all those of the turbine.

    Parameters
    ----------
    model : Model
        The reference design.
    cases : iterable of LoadCase
        The load cases in which every variant is analysed.
    parameters : mapping of str to values, optional
        The values in SI units, by the names that `Model.with_value` takes.
    settings : Settings, optional
        The default is that of the model's study.
    hull : mapping of str to values, optional
        Further parameters: numbers of the study's hull file in its units, such as a named parameter
        or "mooring.line_diameter". Each variant gets new ballast, moorings and coefficients.
    factors : mapping of str to values, optional
        Further parameters, as factors on the model's values; see `Model.scaled`.
    ballast : iterable of float, optional
        A further parameter: masses [kg] that `Model.with_ballast` adds, after the other changes.
    ballast_position : (3,) array, optional
        Where the ballast is added [m]; required with `ballast`.
    fatigue : FatigueSettings, optional
        The settings with which each variant is judged. That is also done, with the defaults, if the
        hull or the tower's tube is varied. All variants are then solved in full.
    tolerance : float
        Relative error that the reuse may have at the corners. With 0, nothing is reused.
    jobs : int
        Number of processes.
    cluster : str, optional
        Address of a Dask scheduler whose workers are used instead, host:port.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    xarray.Dataset
        `mean`, `std`, `equivalent_range` (the DEL), `expected_maximum` and `expected_minimum` over
        each parameter, `case` and `channel`, in SI units. A variant without a solution has NaN and
        a `reason`. `reused` tells which variants were not solved in full, and `reuse_error` holds
        the errors of those that were solved both ways. `natural_period` [s] has the dimension
        `mode` in place of `channel`. Judged variants have the `verdict` of `fatigue_study` with
        its `verdict_reason`, the `utilisation` of each `criterion`, `tower_mass` [kg], `tower_life`
        [years] with its `weakest_height` [m], `tower_utilisation` and `frequency_margin`. Variants
        of the `hull` alone also have their `cost` [EUR]. The attribute `alerts` holds the warnings
        of the variants that were solved in full, as JSON.

    Raises
    ------
    ModelError
        The model has no such parameter, there are no values or load cases, or no variant has a
        solution.

    Examples
    --------
    >>> model = fowtio.build("my_study/oc4.fowt")
    >>> grid = fowtio.sweep(model, model.cases[2:], {"mooring.length": [830.0, 835.0, 840.0]})
    >>> grid["expected_maximum"].sel(channel="PtfmSurge")
    """
    require_type("model", model, Model, "the Model that fowtio.build(study) returns")
    cases = (cases,) if isinstance(cases, LoadCase) else tuple(cases)
    require_type("hull", hull, Mapping | None, 'a dictionary, {"draft": values}')
    hulls = HullVariants.of(model, hull) if hull else None
    varied = [_Parameter(n, _listed(n, values), None, None) for n, values in (hull or {}).items()]
    varied += [*_by_value(model, parameters), *_by_factor(model, factors)]
    if ballast is not None or ballast_position is not None:
        varied.append(_by_ballast(model, ballast, ballast_position))
    names = [parameter.name for parameter in varied]
    _check_arguments(cases, names, tolerance)

    axes = [_axes(parameter.reference, parameter.values) for parameter in varied]
    require_type("fatigue", fatigue, FatigueSettings | None, "fowtio.FatigueSettings")
    if hulls or any(map(_is_tube, varied)):
        if fatigue and fatigue.section:
            raise ModelError("the sweep can vary the tower, so fatigue must not give its section")
        fatigue = fatigue or FatigueSettings()
    if fatigue:
        _warn_of_doubtful_life(cases)
    if fatigue or any(name.partition(".")[0] not in (*FLOATER, "ballast") for name in names):
        tolerance = 0.0  # the turbine may vary, so nothing is reused
    settings = settings or model.settings
    solver = _Solver(model, cases, settings, varied, fatigue, hulls)
    with (
        workers(jobs, cluster) as mapper,
        progress_line() if sys.stderr.isatty() else nullcontext(),
    ):
        outcomes = _solve(solver, axes, tolerance, mapper)
        verdicts = _verdicts(solver, mapper) if fatigue else {}
    forget(_REFERENCES)  # they are large, and no later sweep can use them

    dataset = _dataset({parameter.name: parameter.values for parameter in varied}, cases, outcomes)
    if failed := [outcome.reason for outcome in outcomes.values() if outcome.reason]:
        log.warning(f"{len(failed)} of {len(outcomes)} results are NaN. The first: {failed[0]}")
    alerts = by_cause(alert for outcome in outcomes.values() for alert in outcome.warnings)
    for alert in alerts:
        log.warning(f"In the variants that were solved in full: {alert.message}")
    listed = json.dumps(plain(alerts))
    return dataset.assign(verdicts).assign_attrs(reuse_tolerance=tolerance, alerts=listed)


def _is_tube(parameter: _Parameter) -> bool:
    """Return whether a parameter varies the diameter or the wall of the tower."""
    has_tubes = any(isinstance(value, TowerTube) for value in parameter.values)
    return has_tubes or parameter.name.startswith(TUBE_VALUES)


def _verdicts(solver: _Solver, mapper: Callable[..., list]) -> xr.Dataset:
    """Return the variables of the dataset that hold the design verdict of each variant."""
    shape = tuple(len(parameter.values) for parameter in solver.parameters)
    dims = " ".join(parameter.name for parameter in solver.parameters)
    rows = mapper(solver.judged, list(np.ndindex(shape)), message="verdict %d of %d")
    variables = {
        name: variable(dims, np.reshape([row[name] for row in rows], shape))
        for name in ("verdict", "verdict_reason")
    }
    is_priced = all(parameter.apply is None for parameter in solver.parameters)
    for name, unit in (_VERDICT | ({"cost": "EUR"} if is_priced else {})).items():
        values = np.array([row.get(name) for row in rows], dtype=float)  # None becomes NaN
        variables[name] = variable(dims, values.reshape(shape), units=unit)
    criteria = list(dict.fromkeys(name for row in rows for name in row["utilisation"]))
    table = np.array([[*map(row["utilisation"].get, criteria)] for row in rows], dtype=float)
    table = table.reshape(*shape, len(criteria))
    variables["utilisation"] = variable(f"{dims} criterion", table, units="-")
    return xr.Dataset(variables, {"criterion": criteria})


def _warn_of_doubtful_life(cases: Sequence[LoadCase]) -> None:
    """Log a warning if the load cases give no life, or do not make up a year."""
    hours = sum(case.hours for case in cases)
    if not hours:
        log.warning("No load case has hours, so the fatigue lives are NaN.")
    elif objections := basis_alerts(cases):
        log.warning(f"The fatigue lives are NaN. {objections[0].message}")
    elif hours < _WHOLE_YEAR * HOURS_PER_YEAR:
        log.warning(
            f"The load cases have {hours:g} of the {HOURS_PER_YEAR:g} hours of a year. The fatigue"
            " lives lack the damage of the others."
        )


def reuse_error(reused: Statistics, full: Statistics) -> float:
    """Return the largest relative error of σ, DEL, mean and extremes, without negligible channels.

    `reused` was solved with the turbine of the reference design, and `full` without approximation.
    Mean and extremes are relative to the extreme that is farthest from zero.
    """
    of_rotor = np.isin(full.names, ROTOR_CHANNELS)
    largest = np.abs(full.largest)
    # σ and DEL are compared in the `varying` channels, and mean and extremes in the `loaded` ones.
    varying = of_rotor & (full.std > 0)
    varying[compared_channels(full.names, full.units, full.std)] = True
    # In still water nothing varies, but the means are still compared.
    loaded = varying.copy()
    loaded[compared_channels(full.names, full.units, largest)] = True

    # The σ and DEL of a nearly constant rotor signal are compared with a fraction of its mean.
    floor = _NEARLY_CONSTANT * np.abs(full.mean) * of_rotor
    reused = reused.select(full.names)
    errors = []
    for name in ESTIMATES:
        exact = getattr(full, name)
        is_range = name in ("std", "equivalent_range")
        size = np.maximum(exact, floor) if is_range else largest
        is_compared = varying if is_range else loaded
        errors.extend(np.abs(getattr(reused, name) - exact)[is_compared] / size[is_compared])
    return float(np.max(errors, initial=0.0))


def _by_value(model: Model, values: Mapping[str, Iterable[Any]] | None) -> Iterator[_Parameter]:
    """Yield a checked parameter for each named value of the model that is to be replaced."""
    if values is None:
        return
    require_type("parameters", values, Mapping, 'a dictionary, {"mooring.length": values}')
    for path, path_values in values.items():
        reference = model.value(path)
        model.with_value(path, reference)  # raises ModelError for a value that cannot be changed
        yield _Parameter(path, _listed(path, path_values), reference, partial(_with_value, path))


def _by_factor(model: Model, factors: Mapping[str, Iterable[Any]] | None) -> Iterator[_Parameter]:
    """Yield a checked parameter for each named value of the model that is to be scaled."""
    if factors is None:
        return
    require_type("factors", factors, Mapping, 'a dictionary, {"tower.stiffness_fa": factors}')
    for path, path_factors in factors.items():
        model.scaled(path, 1.0)  # raises ModelError unless the path names numbers
        yield _Parameter(
            path, _listed(path, path_factors), reference=1.0, apply=partial(_scaled, path)
        )


def _by_ballast(
    model: Model, masses: Iterable[float] | None, position: ArrayLike | None
) -> _Parameter:
    """Return the parameter that adds each of the masses [kg] at a position (3,) [m]."""
    if position is None:
        raise ModelError("ballast needs its position; give ballast_position=(x, y, z) in m")
    apply = partial(Model.with_ballast, position=position)
    apply(model, 0.0)  # raises ModelError for a wrong position
    return _Parameter("ballast", _listed("ballast", masses), reference=0.0, apply=apply)


def _with_value(path: str, model: Model, value: Any) -> Model:
    return model.with_value(path, value)


def _scaled(path: str, model: Model, factor: Any) -> Model:
    return model.scaled(path, factor)


def _listed(path: str, values: Iterable[Any] | None) -> list[Any]:
    if not isinstance(values, Iterable) or isinstance(values, str) or not (listed := list(values)):
        raise ModelError(f"the values of {path!r} are {values!r}; expected a list of one or more")
    return listed


def _check_arguments(cases: Sequence[LoadCase], paths: Sequence[str], tolerance: float) -> None:
    """Check the load cases and the tolerance, and that no two parameters overlap."""
    for case in cases:
        require_type("a load case", case, LoadCase, "fowtio.LoadCase")
    if not (cases and paths) or len({case.name for case in cases}) < len(cases):
        raise ModelError("a sweep needs at least one parameter, and load cases with unique names")
    if not 0 <= tolerance < 1:
        raise ModelError(f"the tolerance is {tolerance}; expected a fraction from 0 to below 1")
    for part, whole in permutations(paths, 2):
        if part == whole:
            raise ModelError(f"{part!r} has both values and factors; give only one of them")
        if part.startswith(f"{whole}."):
            raise ModelError(f"{part!r} is a part of {whole!r}; vary only one of them")


def _axes(reference: Any, values: Sequence[Any]) -> list[_Axis]:
    """Arrange the values of one parameter along axes that begin at its value in the model.

    Numbers, and arrays on one line through the `reference`, share an axis, on which the farthest
    has the offset 1. Otherwise every value has an axis of its own. An axis is a dictionary from the
    index of a value to its offset from the `reference`.
    """
    separate_axes = [{index: 1.0} for index in range(len(values))]
    try:
        origin = np.asarray(reference, dtype=float)
        changes = np.array([np.ravel(np.asarray(value, dtype=float) - origin) for value in values])
    except TypeError, ValueError:  # no numbers, or different shapes
        return separate_axes
    if not np.isfinite(changes).all():
        return separate_axes

    farthest = changes[np.linalg.norm(changes, axis=1).argmax()]
    # Each change is projected onto the line through the farthest one.
    offsets = changes @ farthest / max(farthest @ farthest, 1e-300)
    distance_from_line = np.abs(changes - np.outer(offsets, farthest)).max()
    if distance_from_line > 0.01 * np.abs(farthest).max():
        return separate_axes
    return [dict(enumerate(offsets))]


def _shortened(axis: _Axis, end: int, fraction: float) -> _Axis:
    """Return an axis, which maps indices to offsets, without the values at and near index `end`.

    The cut covers a fraction of the way from that end to the value nearest the reference design.
    """
    nearest = min(axis.values(), key=abs)
    cut = fraction * abs(axis[end] - nearest)
    return {k: offset for k, offset in axis.items() if k != end and abs(offset - axis[end]) >= cut}


@dataclass(frozen=True, eq=False)
class _Box:
    """The variants of one load case that combine the values of one axis of each parameter.

    `interpolated` holds the errors of the corners that need no check of their own.
    """

    case: int
    axes: tuple[_Axis, ...]
    interpolated: Mapping[_Variant, float] = field(default_factory=dict)

    def tasks(self, method: _Method) -> list[_Task]:
        """Return a task for every variant."""
        return [_Task(self.case, variant, method) for variant in product(*self.axes)]

    def ends(self) -> list[set[int]]:
        """Return the indices of the lowest and the highest value of each axis."""
        return [
            {extreme(axis, key=axis.__getitem__) for extreme in (min, max)} for axis in self.axes
        ]

    @property
    def has_interior(self) -> bool:
        """Whether some variant is not a checked corner, and so could gain from the reuse."""
        return all(self.axes) and len(self.checks()) < len(self.tasks("reuse"))

    def checks(self) -> list[_Task]:
        """Return the tasks that find the error of reusing the reference turbine at the corners.

        A corner combines the lowest or highest values of all parameters. It is solved both by reuse
        and in full, unless it is near the reference design or has an interpolated error.
        """

        def is_distant(corner: _Variant) -> bool:
            """Return whether any parameter of a corner is far from the reference design."""
            return any(
                abs(axis[index]) > _NEAR * max(map(abs, axis.values()))
                for axis, index in zip(self.axes, corner, strict=True)
            )

        corners = filter(is_distant, product(*self.ends()))
        return [_Task(self.case, c, "both") for c in corners if c not in self.interpolated]

    def shrunk(self, errors: Mapping[_Variant, float], tolerance: float) -> _Box:
        """Return a smaller box, because reusing the reference turbine errs too much in this one.

        `errors` are the relative errors of the reuse at the corners. The worst side moves inwards.
        If no parameter has two values left, the box becomes empty.
        """
        side = self._worst_side(errors)
        if side is None:
            return _Box(self.case, ({}, *self.axes[1:]))
        dimension, end = side
        axis = self.axes[dimension]
        largest_error = max(errors.values())

        # A linear error would then meet the tolerance. The limits bound the number of checks.
        fraction = np.clip(1 - tolerance / largest_error, 0.2, 0.5)
        remaining = _shortened(axis, end, fraction)
        axes = (*self.axes[:dimension], remaining, *self.axes[dimension + 1 :])
        if not remaining or largest_error > _NEAR_MISS * tolerance:
            return _Box(self.case, axes)

        # After a near miss, interpolated errors can spare the new corners their checks.
        new_end = min(remaining, key=lambda index: abs(axis[index] - axis[end]))
        bounds = self._bounds(errors, dimension, end, new_end)
        return _Box(self.case, axes, {c: bound for c, bound in bounds if bound <= tolerance})

    def _worst_side(self, errors: Mapping[_Variant, float]) -> tuple[int, int] | None:
        """Return the side with the largest mean error times offset from the reference design.

        A side is the number of a parameter with the index of its lowest or highest value. `errors`
        are those at the corners. The result is None if no parameter has two values.
        """

        def badness(side: tuple[int, int]) -> float:
            dimension, end = side
            offset = self.axes[dimension][end]
            on_side = [error for corner, error in errors.items() if corner[dimension] == end]
            return abs(offset) * sum(on_side) / max(len(on_side), 1)

        sides = [(k, end) for k, ends in enumerate(self.ends()) if len(ends) > 1 for end in ends]
        return max(sides, key=badness, default=None)

    def _bounds(
        self, errors: Mapping[_Variant, float], dimension: int, end: int, inner: int
    ) -> Iterator[tuple[_Variant, float]]:
        """Yield the new corners of a shrunk box, each with an upper bound of its reuse error.

        A box is a range of each swept parameter, and `errors` are those of reusing the reference
        turbine at its corners. One limit of parameter `dimension` has moved from the value with
        the index `end` to that with the index `inner`.

        The largest magnitude of linear errors is convex, so linear interpolation overestimates it.
        """
        axis = self.axes[dimension]
        (opposite,) = self.ends()[dimension] - {end}
        share = (axis[inner] - axis[opposite]) / (axis[end] - axis[opposite])
        for corner, error in errors.items():
            if corner[dimension] == end:
                before, after = corner[:dimension], corner[dimension + 1 :]
                # An opposite corner without a check lies near the reference design.
                opposite_error = errors.get((*before, opposite, *after), _NEAR * error)
                yield (*before, inner, *after), opposite_error + share * (error - opposite_error)


def _solve(
    solver: _Solver, axes: Sequence[list[_Axis]], tolerance: float, mapper: Callable[..., list]
) -> dict[tuple[int, ...], _Outcome]:
    """Solve all variants, and return their outcomes by the indices of values and load case.

    `axes` holds the axes of each parameter, and `mapper` runs tasks on the workers. Each box of
    variants shrinks until the reuse error at its corners meets the tolerance. Variants inside it
    then reuse the reference design, and all others are solved in full.
    """
    outcomes: dict[tuple[int, ...], _Outcome] = {}

    def run(tasks: Iterable[_Task], message: str) -> None:
        """Solve the tasks that have no outcome yet, and add them to `outcomes`."""
        if tasks := [task for task in tasks if task.position not in outcomes]:
            done = mapper(solver, tasks, message=f"{message} %d of %d", sizes=[1] * len(tasks))
            outcomes.update(zip((task.position for task in tasks), done, strict=True))

    all_boxes = [_Box(case, box) for case in range(len(solver.cases)) for box in product(*axes)]
    undecided = all_boxes if tolerance else []
    passed = []
    while undecided := [box for box in undecided if box.has_interior]:
        run((task for box in undecided for task in box.checks()), "checking variant")
        smaller = []
        for box in undecided:
            errors = {task.variant: outcomes[task.position].error for task in box.checks()}
            errors |= box.interpolated
            # A corner without a solution, or without an approximate one, counts as 100 %.
            errors = {corner: np.fmin(error, 1.0) for corner, error in errors.items()}
            if all(error <= tolerance for error in errors.values()):
                passed.append(box)
            else:
                smaller.append(box.shrunk(errors, tolerance))
        undecided = smaller

    # Every variant is solved in full, unless it lies in a box that has passed.
    tasks = {task.position: task for box in all_boxes for task in box.tasks("full")}
    tasks |= {task.position: task for box in passed for task in box.tasks("reuse")}
    # In the order of the load cases, so that each reference design is solved once.
    run(tasks.values(), "variant")
    return outcomes


def _dataset(
    values: Mapping[str, Sequence[Any]],
    cases: Sequence[LoadCase],
    by_index: Mapping[tuple[int, ...], _Outcome],
) -> xr.Dataset:
    """Return the dataset of `sweep`, with a dimension for each parameter and for the load case.

    `values` holds the values of each parameter. The keys of `by_index` are the indices of these
    values, followed by that of the load case.
    """
    # Arrays and other objects cannot be labels, so they are numbered.
    coordinates: dict[str, Any] = {
        path: listed if all(map(np.isscalar, listed)) else range(len(listed))
        for path, listed in values.items()
    }
    coordinates["case"] = [case.name for case in cases]
    dims = " ".join(coordinates)
    shape = tuple(map(len, coordinates.values()))
    outcomes = [by_index[index] for index in np.ndindex(shape)]
    solved = [k for k, outcome in enumerate(outcomes) if outcome.statistics is not None]
    if not solved:
        raise ModelError(f"no variant has a solution. The first: {outcomes[0].reason}")

    statistics = stack([outcome.statistics for outcome in outcomes if outcome.statistics])
    variables = {}
    for name in ESTIMATES:
        table = np.full((len(outcomes), len(statistics.names)), np.nan)
        table[solved] = getattr(statistics, name)
        table = table.reshape(*shape, -1)
        variables[STATISTIC_KEYS[name]] = variable(f"{dims} channel", table, units="SI")
    for key, name in (("reason", "reason"), ("reused", "reused"), ("reuse_error", "error")):
        by_outcome = [getattr(outcome, name) for outcome in outcomes]
        variables[key] = variable(dims, np.reshape(by_outcome, shape))

    modes = list(dict.fromkeys(mode for outcome in outcomes for mode in outcome.periods))
    periods = [[outcome.periods.get(mode, np.nan) for mode in modes] for outcome in outcomes]
    table = np.reshape(periods, (*shape, len(modes)))
    variables["natural_period"] = variable(f"{dims} mode", table, units="s")

    coordinates["mode"] = modes
    coordinates["channel"] = statistics.names
    coordinates = {name: variable(name, labels) for name, labels in coordinates.items()}
    coordinates["unit"] = variable("channel", statistics.units)
    coordinates["wohler_exponent"] = variable("channel", statistics.exponent)
    return xr.Dataset(variables, coordinates)
