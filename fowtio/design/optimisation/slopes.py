"""The local search: a sequence of linear programmes in the logarithms of the variables.

Costs and utilisations are nearly powers of the dimensions, so their logarithms are nearly linear
and long steps are accurate. The first slopes are differences, whose designs are evaluated in
parallel. Each further design corrects them by Broyden's rule.

References
----------
C. G. Broyden, A class of methods for solving nonlinear simultaneous equations, Mathematics of
Computation 19, 1965, 577-593.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from itertools import product

import numpy as np
import scipy

from fowtio.design.optimisation.archive import Archive
from fowtio.design.optimisation.labels import name_in_sentence, violated_limit
from fowtio.progress import log, silenced
from fowtio_model.sizing.quantities import Constraint
from fowtio_model.sizing.space import DesignSpace

Slopes = Mapping[str, np.ndarray]
"""By quantity, the slopes (variables,) of the objective and of the slack of each constraint.

They are taken over the points of the `LogScale`; see also `objective_unit` and `slope_name`.
"""

_DIFFERENCE = 0.12  # of the range of a variable; a smaller step would measure the noise
_SMALLEST_RADIUS = 0.01  # of the ranges
_LEAST_GAIN, _ROUGH_GAIN = 0.002, 0.01  # relative falls of the objective that are worth a design
ROUGH_VIOLATION = 0.1  # less than the error of criteria that are still to be corrected
_INSIDE = 0.003  # slack at which a step aims, so that small errors leave the design feasible
_PENALTY = 20.0  # on a violation in a plan, so that feasibility comes first
_USUAL_PRICE = 1.5  # about the relative rise of the objective per violation that is removed
_MOST_CORNERS = 10  # variables for which all roundings to the grid are compared


def descend(
    archive: Archive,
    objective: str,
    constraints: Sequence[Constraint],
    start: np.ndarray,
    radius: float,
    budget: int,
    known: Slopes | None = None,
    *,
    repairs: bool = False,
    rough: bool = False,
) -> Slopes:
    """Minimise an objective in about `budget` designs, and return the last slopes.

    Parameters
    ----------
    start : (variables,) array
        Grid indices of the first design.
    radius : float
        The longest step, as a fraction of the ranges.
    known : mapping, optional
        The slopes of an earlier search, which save the differences.
    repairs : bool
        Whether to end at the first feasible design, which is then near the start.
    rough : bool
        Whether the criteria are still to be corrected, so that neither a small gain nor a small
        violation is worth another design.
    """
    trials = _Trials(archive, objective, constraints, LogScale.of(archive.space), budget)
    index, values, slopes = trials.begin(start, known or {})
    longest, setbacks = radius, 0
    least_gain = _ROUGH_GAIN if rough else _LEAST_GAIN
    radius = _SMALLEST_RADIUS if repairs else longest
    measured_at = index  # where the slopes were last taken from differences
    while np.isfinite(values).all() and len(trials.rows) < budget:
        if repairs and not _violation(values):
            break
        planner = _Planner(trials.scale, index, values, slopes)
        target = planner.target(radius)
        # A short step may be unable to remove a violation, where a longer one can.
        while not setbacks and radius < longest and _violation(planner.predicted(target)) > 0:
            radius = min(2 * radius, longest)
            target = planner.target(radius)
        gain = _merit(values, _PENALTY) - _merit(planner.predicted(target), _PENALTY)
        if gain < (0.0 if _violation(values) else least_gain) or np.array_equal(target, index):
            # Slopes that were measured far away can hide a gain, so they are measured once more.
            distance = np.abs(trials.scale.point(index) - trials.scale.point(measured_at)).max()
            if rough or distance < _DIFFERENCE or not trials.can_renew:
                break
            slopes = trials.renewed(
                index, values, slopes, trials.differences(index, _DIFFERENCE / 3)
            )
            measured_at, radius = index, longest / 2
            continue

        (found,) = trials.solve(target[None])
        step = trials.scale.point(target) - trials.scale.point(index)
        is_better = False
        if np.isfinite(found).all():
            slopes = slopes + np.outer(step, found - planner.predicted(target)) / (step @ step)
            is_better = _merit(found, _USUAL_PRICE) < _merit(values, _USUAL_PRICE)
            is_better |= _violation(found) < _violation(values) / 2
        if not is_better or _violation(found):
            radius = max(np.abs(step).max() / 2, _SMALLEST_RADIUS)
        setbacks = 0 if is_better else setbacks + 1
        if is_better:
            index, values = target, found
        elif rough and _violation(values) < ROUGH_VIOLATION:
            break
        elif setbacks % 2 == 0 and trials.can_renew:
            slopes, measured_at = trials.renewed(index, values, slopes, target - index), index
        elif setbacks > 2 and radius == _SMALLEST_RADIUS:
            break
    return dict(zip(trials.names, slopes.T, strict=True))


def slope_name(constraint: Constraint) -> str:
    """Return the key of a constraint in `Slopes`."""
    return f"{constraint.quantity} {constraint.relation}"


def objective_unit(archive: Archive, objective: str) -> float:
    """Return a tenth of the first value of an objective that is not zero.

    The slopes are those of asinh(objective / unit). Like the logarithm, its differences are
    relative changes, but it also takes negative values.
    """
    sizes = np.abs(archive.value(objective))
    return 0.1 * next((size for size in sizes if size > 0), 1.0)


def _violation(values: np.ndarray) -> float:
    """Return the sum of the negative slacks, which follow the objective in the `values`."""
    return float(np.maximum(-values[1:], 0.0).sum())


def _merit(values: np.ndarray, penalty: float) -> float:
    return float(values[0] + penalty * _violation(values))


@dataclass(frozen=True, eq=False, kw_only=True)
class LogScale:
    """Converts grid indices to points whose coordinates run logarithmically from 0 to 1.

    Attributes
    ----------
    growth : (variables,) array
        One step of the grid, over the lower bound.
    bounds : (2, variables) array
        The least and the largest indices. They move inwards where designs cannot be built.
    """

    growth: np.ndarray
    span: np.ndarray
    is_continuous: np.ndarray
    bounds: np.ndarray

    @classmethod
    def of(cls, space: DesignSpace) -> LogScale:
        """Return the scale of a space. A range that is not positive counts as that from 1 to 2."""
        last = space.counts - 1
        steps = np.maximum(last, 1)
        lower, spacing = np.transpose([(v.lower, v.spacing) for v in space.variables])
        growth = spacing / np.where(lower > 0, lower, steps * spacing)
        return cls(
            growth=growth,
            span=np.log1p(growth * steps),
            is_continuous=np.array([variable.is_continuous for variable in space.variables]),
            bounds=np.array([np.zeros_like(last), last]),
        )

    def point(self, index: np.ndarray) -> np.ndarray:
        """Return the points (..., variables) of grid indices."""
        return np.log1p(self.growth * index) / self.span

    def index(self, point: np.ndarray) -> np.ndarray:
        """Return the indices (variables,) of a point, which may lie between those of the grid."""
        return np.clip(np.expm1(point * self.span) / self.growth, *self.bounds)


@dataclass(frozen=True, eq=False)
class _Planner:
    """The linear model about a design; `slopes` is (variables, values)."""

    scale: LogScale
    index: np.ndarray
    values: np.ndarray
    slopes: np.ndarray

    def predicted(self, index: np.ndarray) -> np.ndarray:
        """Return the objective and the slacks at grid indices."""
        return self.values + (self.scale.point(index) - self.scale.point(self.index)) @ self.slopes

    def target(self, radius: float) -> np.ndarray:
        """Return the grid indices of the best design within a radius, as the slopes predict."""
        scale, here = self.scale, self.scale.point(self.index)
        # The neighbours on a coarse grid are always within reach.
        lowest = np.minimum(here - radius, scale.point(np.maximum(self.index - 1, 0)))
        highest = np.maximum(here + radius, scale.point(self.index + 1))
        bounds = np.clip([lowest, highest], *scale.point(scale.bounds))
        target = self._on_grid(self._optimum(bounds))
        # The continuous variables then make up for the rounding of the others.
        return self._on_grid(
            self._optimum(np.where(scale.is_continuous, bounds, scale.point(target)))
        )

    def _optimum(self, bounds: np.ndarray) -> np.ndarray:
        """Return the best point within bounds (2, variables)."""
        here, count = self.scale.point(self.index), len(self.values) - 1
        # The unknowns are the step, and the violation of each constraint that remains.
        plan = scipy.optimize.linprog(
            np.append(self.slopes[:, 0], np.full(count, _PENALTY)),
            A_ub=-np.hstack([self.slopes[:, 1:].T, np.eye(count)]),
            b_ub=self.values[1:] - _INSIDE,
            bounds=[*(bounds - here).T, *[(0.0, None)] * count],
        )
        has_effect = self.slopes.any(axis=1)
        return here + has_effect * plan.x[: len(here)]

    def _on_grid(self, point: np.ndarray) -> np.ndarray:
        """Return the indices of the best among the designs of the grid that surround a point."""
        index = self.scale.index(point).round(6)
        if len(index) > _MOST_CORNERS:
            return index.round().astype(int)
        choices = ({int(np.floor(k)), int(np.ceil(k))} for k in index)
        corners = map(np.array, product(*map(sorted, choices)))
        return min(corners, key=lambda corner: _merit(self.predicted(corner), _PENALTY))


@dataclass(frozen=True, eq=False)
class _Trials:
    """The designs of a descent, as `rows` of the archive.

    The values of a design are its scaled objective, followed by the slack of each constraint.
    """

    archive: Archive
    objective: str
    constraints: Sequence[Constraint]
    scale: LogScale
    budget: int
    rows: list[int] = field(default_factory=list)

    @property
    def names(self) -> list[str]:
        """The names of the values."""
        return [self.objective, *map(slope_name, self.constraints)]

    @property
    def can_renew(self) -> bool:
        """Whether the budget allows new differences, and a step after them."""
        return len(self.rows) + len(self.scale.span) < self.budget

    def differences(self, index: np.ndarray, fraction: float) -> np.ndarray:
        """Return steps (variables,) of the grid towards the middle, of a fraction of the ranges."""
        first, last = self.scale.bounds
        inwards = np.where(2 * index > first + last, -1, 1)
        return inwards * np.maximum(np.round(fraction * (last - first)), 1).astype(int)

    def begin(self, start: np.ndarray, known: Slopes) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        """Return the grid indices of the first design, its values, and the slopes there."""
        if known:
            (values,) = self.solve(start[None])
            # A new constraint that holds begins without slopes, and gets them from Broyden's rule.
            violated = {name for name, slack in zip(self.names, values, strict=True) if slack < 0}
            if np.isfinite(values).all() and violated <= known.keys():
                rows = [known.get(name, np.zeros(len(start))) for name in self.names]
                return start, values, np.transpose(rows)

        steps = self.differences(start, _DIFFERENCE)
        neighbours = np.clip(start + np.diag(steps), *self.scale.bounds)
        log.info("the starting design, and one step in each variable")
        values, *_ = self.solve(np.vstack([start, neighbours]))
        if not np.isfinite(values).all():  # the search begins at the best design that has values
            others = np.vstack([neighbours, np.clip(start - np.diag(steps), *self.scale.bounds)])
            others = np.vstack([others, self.scale.bounds.sum(axis=0) // 2])
            found = self.solve(others)
            best = np.argmin([np.nan_to_num(_merit(v, _USUAL_PRICE), nan=np.inf) for v in found])
            start, values = others[best], found[best]
        slopes = np.zeros((len(start), len(values)))
        if np.isfinite(values).all():
            slopes = self.renewed(start, values, slopes, steps)
        return start, values, slopes

    def renewed(
        self, index: np.ndarray, values: np.ndarray, slopes: np.ndarray, steps: np.ndarray
    ) -> np.ndarray:
        """Return the slopes from moving each variable alone by its `steps` (variables,).

        Where that gives no design, the variable is bounded halfway, and moved the other way.
        """
        slopes = slopes.copy()
        for direction in (1, -1):
            neighbours = np.clip(index + np.diag(direction * steps), *self.scale.bounds)
            moved = np.flatnonzero(np.diag(neighbours) != index)
            steps = steps.copy()
            for k, found in zip(moved, self.solve(neighbours[moved]), strict=True):
                if np.isfinite(found).all():
                    distance = (self.scale.point(neighbours[k]) - self.scale.point(index))[k]
                    slopes[k], steps[k] = (found - values) / distance, 0
                else:
                    change = neighbours[k, k] - index[k]
                    self.scale.bounds[int(change > 0), k] = index[k] + int(change / 2)
        return slopes

    def solve(self, indices: np.ndarray) -> np.ndarray:
        """Return the values (designs, values) of grid indices; NaN where there is no design."""
        if not len(indices):
            return np.zeros((0, len(self.names)))
        archive = self.archive
        with silenced():
            rows = archive.rows(indices)
        for row in dict.fromkeys(rows.tolist()):
            if row not in self.rows or len(rows) == 1:  # a repeated step also uses the budget
                self.rows.append(row)
                archive.close_generation(np.unique(self.rows))
                self._report(row)
        slacks = [c.slack(archive.value(c.quantity, rows)) for c in self.constraints]
        objective = archive.value(self.objective, rows) / objective_unit(archive, self.objective)
        return np.column_stack([np.arcsinh(objective), *slacks])

    def _report(self, row: int) -> None:
        archive, objective = self.archive, self.objective
        best = archive.best(objective, np.array(self.rows))
        lowest = "none yet" if best is None else f"{archive.value(objective, best):.4g}"
        state = violated_limit(archive.reason[row]) or archive.reason[row] or "feasible"
        log.info(
            f"design {len(self.rows)} of at most about {self.budget};"
            f" best {name_in_sentence(objective)} {lowest};"
            f" last {archive.value(objective, row):.4g}, {state}"
        )
