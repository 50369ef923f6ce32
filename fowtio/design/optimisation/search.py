"""Searches of the design grid: genetic algorithms, COBYLA, exhaustive search and local descent."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cache
from itertools import product

import numpy as np
import scipy

from fowtio.design.optimisation.archive import Archive
from fowtio.errors import ModelError, install_hint
from fowtio.progress import ProgressBar, log, silenced
from model.sizing.quantities import Constraint
from model.sizing.space import DesignSpace

_GRID_PART = 500
_LAST_STEP, _NOISY_STEP = 0.02, 0.05  # of the range of each variable
_RETREATS = (0.6, 0.25, -0.5)  # fractions of the way to a design that cannot be built
_DETOUR = 0.3  # rise of the relative objective per distance behind an obstacle
_PENALTY = 1.0  # about the relative rise of the objective per violation that is removed
_RESTORATIONS = 3
_INSIDE = 0.002  # slack at which COBYLA aims, because it approaches a limit from both sides


def search(
    archive: Archive,
    method: str,
    objectives: Sequence[str],
    *,
    population: int,
    generations: int,
    crossover: float,
    elite: int,
    seed: int,
    start: np.ndarray | None = None,
) -> None:
    """Run a search by the method "ga", "nsga2" or "grid", and archive every generation.

    `archive` evaluates and stores the designs, each given by its indices on the grid of variables.
    The keywords are as in `Stage`. The first generation includes the grid indices `start`, if any.

    Raises ModelError when the library of the genetic algorithms is not installed.
    """
    if method == "grid":
        every_design(archive)
        return
    try:
        from fowtio.design.optimisation.genetic import algorithm_of, evolve
    except ImportError as error:
        raise ModelError(f"the search needs pymoo ({error}): {install_hint('design')}") from None

    def evaluate(indices: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        rows = archive.rows(indices)
        return archive.values_of(objectives, rows), archive.violation[rows]

    def close_generation(indices: np.ndarray) -> None:
        members = archive.rows(indices)
        archive.close_generation(members)
        log.info(_progress_text(archive, generations, objectives, members))

    evolve(
        algorithm_of(method, population, crossover, elite),
        archive.space.counts,
        len(objectives),
        generations,
        seed,
        evaluate,
        close_generation,
        start,
    )


def _progress_text(
    archive: Archive, total: int, objectives: Sequence[str], members: np.ndarray
) -> str:
    """Return a line on the latest of `total` generations, whose archive rows are `members`."""
    feasible = members[archive.feasible[members]]
    best = (
        ", ".join(f"{n} {archive.value(n, feasible).min():.4g}" for n in objectives)
        if len(feasible)
        else "none feasible yet"
    )
    return (
        f"generation {len(archive.generations)} of {total}:"
        f" {len(feasible)} of {len(members)} feasible, best {best}"
    )


def descend(
    archive: Archive,
    objective: str,
    constraints: Sequence[Constraint],
    start: np.ndarray,
    first_step: float,
    budget: int,
) -> None:
    """Minimise an objective by linear approximations, in about `budget` designs.

    The search begins at the grid indices `start`, with a step that is a fraction of the ranges.

    References
    ----------
    M. J. D. Powell, Advances in Optimization and Numerical Analysis, Kluwer, 1994, 51-67 (COBYLA).
    """
    last = archive.space.counts - 1
    # A unit is the range of a variable, or more if the first step would not leave its grid point.
    scale = np.maximum(last, 0.6 / first_step)
    # That step goes upwards, so the variables near their upper bounds are reversed.
    scale[(start + first_step * scale > last) & (start > 0)] *= -1
    lower, upper = np.sort([-start / scale, (last - start) / scale], axis=0)
    budget = max(budget, len(start) + 2)  # what the method needs for its first step
    bar = ProgressBar("%d of about %d designs", 0, budget)
    trials = _Trials(archive, objective, constraints, start, scale, bar)
    outcome = cache(trials.outcome)
    scipy.optimize.minimize(
        lambda x: outcome(*x)[0],
        np.zeros(len(start)),
        method="COBYLA",
        constraints={
            "type": "ineq",
            "fun": lambda x: np.hstack([outcome(*x)[1:], x - lower, upper - x]),
        },
        tol=_LAST_STEP,
        options={"rhobeg": first_step, "maxiter": budget},
    )
    trials.restore(lower, upper)


@dataclass(frozen=True, eq=False)
class _Trials:
    """The designs of a descent. A point is the change of the grid indices over their `scale`.

    `solved` holds, by point, the relative objective followed by the slack of each constraint.
    """

    archive: Archive
    objective: str
    constraints: Sequence[Constraint]
    start: np.ndarray
    scale: np.ndarray
    bar: ProgressBar
    rows: list[int] = field(default_factory=list)
    solved: dict[tuple[float, ...], np.ndarray] = field(default_factory=dict)

    def outcome(self, *coordinates: float) -> np.ndarray:
        """Return objective and slacks at any point, also off the grid or without a design.

        A penalty for a design that cannot be built would spoil the linear approximations. Its
        values are extrapolated instead, from a design on the way to it.
        """
        point = np.array(coordinates)
        known = self._solve(point)
        is_impossible = known is None
        if not self.solved:
            return np.append(2.0, -np.ones(len(self.constraints)))
        nearest = min(map(np.array, self.solved), key=lambda x: float(np.linalg.norm(x - point)))
        for fraction in _RETREATS:
            if known is None:
                known = self._solve(nearest + fraction * (point - nearest))
        known = nearest if known is None else known
        values = self.solved[tuple(known)] + (point - known) @ self._slopes(known)
        if is_impossible and values[1:].min(initial=0.0) >= 0:  # no constraint knows the obstacle
            values = self.solved[tuple(known)].copy()
            values[0] += _DETOUR * np.linalg.norm(point - known)
        return values

    def restore(self, lower: np.ndarray, upper: np.ndarray) -> None:
        """Make the most promising design feasible; COBYLA approaches its limits from outside."""

        def merit(point: tuple[float, ...]) -> float:
            objective, *slacks = self.solved[point]
            return objective + _PENALTY * max(-min(slacks, default=0.0) - _INSIDE, 0.0)

        point = np.array(min(self.solved, key=merit)) if self.solved else None
        for attempt in range(_RESTORATIONS):
            if (
                point is None
                or (slacks := self.solved[tuple(point)][1:]).min(initial=0) >= -_INSIDE
            ):
                return
            # The shortest step that meets the linearised constraints, with a growing reserve
            step = scipy.optimize.minimize(
                lambda x: x @ x,
                0 * point,
                bounds=scipy.optimize.Bounds(lower - point, upper - point),
                constraints=scipy.optimize.LinearConstraint(
                    self._slopes(point)[:, 1:].T, attempt * _INSIDE - slacks
                ),
            )
            point = self._solve(point + step.x) if step.success else None

    def _solve(self, point: np.ndarray) -> np.ndarray | None:
        """Evaluate the nearest point of the grid, and return it; None if it has no values."""
        archive, objective = self.archive, self.objective
        index = np.round(self.start + self.scale * point).clip(0, archive.space.counts - 1)
        known = archive.evaluated
        with silenced():
            (row,) = archive.rows([index])
        self.rows.append(row)
        objectives = archive.value(objective, self.rows)
        unit = next((abs(value) for value in objectives if abs(value) > 0), 1.0)
        slacks = [c.slack(archive.value(c.quantity, row)) - _INSIDE for c in self.constraints]
        values = np.array([objectives[-1] / unit, *slacks])
        archive.close_generation(np.unique(self.rows))
        if not np.isfinite(values).all():
            return None

        self.bar.advance(int(self.bar.done < self.bar.total), effort=archive.evaluated - known)
        best = archive.best(objective, np.array(self.rows))
        lowest = "none yet" if best is None else f"{archive.value(objective, best):.4g}"
        state = archive.reason[row].partition(" is not")[0] or "feasible"
        log.info(f"{self.bar}; best {objective} {lowest}; last {objectives[-1]:.4g}, {state}")
        on_grid = (index - self.start) / self.scale
        self.solved[tuple(on_grid)] = values
        return on_grid

    def _slopes(self, point: np.ndarray) -> np.ndarray:
        """Return the gradients (variables, values) at a solved point, mainly from those near it."""
        offsets = np.array(list(self.solved)) - point
        changes = np.array(list(self.solved.values())) - self.solved[tuple(point)]
        weights = 1 / (np.square(offsets).sum(axis=1, keepdims=True) + _NOISY_STEP**2)
        return np.linalg.lstsq(weights * offsets, weights * changes)[0]


def every_design(archive: Archive) -> None:
    """Evaluate every design of the space."""
    indices = archive.space.every()
    for k in range(0, len(indices), _GRID_PART):
        rows = archive.rows(indices[k : k + _GRID_PART])
        archive.close_generation(rows)
        log.info(f"{min(k + _GRID_PART, len(indices))} of {len(indices)} designs")


def polish(archive: Archive, objective: str, row: int, changed: int = 2) -> int:
    """Move from a design to its best feasible neighbour until the objective no longer falls.

    `row` and the result are indices into the archive of evaluated designs.

    Neighbours differ by one step in at most `changed` variables, but in no continuous one.
    """
    moves = _moves(archive.space, changed)
    while len(moves):
        best = archive.best(objective, _neighbours(archive, [row], moves))
        if best is None or not archive.value(objective, best) < archive.value(objective, row):
            break
        row = best
        log.info(f"local search: {objective} {archive.value(objective, row):.5g}")
    return row


def polish_front(
    archive: Archive, objectives: Sequence[str], rows: np.ndarray, rounds: int = 6
) -> np.ndarray:
    """Return the rows of the Pareto front after a local search around its members.

    Neighbours differ by one step in one variable. The search ends after `rounds` rounds, or
    when the neighbours of all members have been tried.
    """
    front = pareto_front(archive, objectives, rows)
    tried = set()
    forward = np.eye(len(archive.space.variables), dtype=int)
    moves = np.concatenate([forward, -forward])
    for _ in range(rounds):
        new = [r for r in front.tolist() if r not in tried]
        if not new:
            break
        tried.update(new)
        front = pareto_front(
            archive, objectives, np.append(front, _neighbours(archive, new, moves))
        )
        log.info(f"front of {len(front)} designs after the neighbours of {len(tried)}")
    return front


def _neighbours(archive: Archive, rows: list[int], moves: np.ndarray) -> np.ndarray:
    """Return the rows of the designs on the grid that moves (m, v) reach, evaluating new ones."""
    indices = np.concatenate(archive.indices[rows, None] + moves)
    return archive.rows(indices[np.all((indices >= 0) & (indices < archive.space.counts), axis=1)])


def _moves(space: DesignSpace, maximum: int) -> np.ndarray:
    choices = [(0,) if variable.is_continuous else (-1, 0, 1) for variable in space.variables]
    steps = np.array(list(product(*choices)))
    changed = np.abs(steps).sum(axis=1)
    return steps[(changed > 0) & (changed <= maximum)]


def pareto_front(
    archive: Archive, objectives: Sequence[str], rows: Sequence[int] | np.ndarray
) -> np.ndarray:
    """Return the rows of the feasible non-dominated designs, sorted by the first objective."""
    rows = np.unique(rows)
    rows = rows[archive.feasible[rows]]
    values = archive.values_of(objectives, rows)
    # Entry [i, j] compares design i with design j in all objectives.
    no_worse = np.all(values[:, None] <= values, axis=2)
    dominates = no_worse & ~no_worse.T
    front = rows[~dominates.any(axis=0)]
    return front[np.argsort(archive.value(objectives[0], front), kind="stable")]
