"""Searches of the design grid: genetic algorithms, COBYLA, exhaustive search and local descent."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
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
_LAST_STEP = 0.01  # of the range of each variable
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
    """Minimise an objective by linear approximations, in at most `budget` designs.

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
    rows: list[int] = []
    solved: dict[tuple[float, ...], np.ndarray] = {}
    budget = max(budget, len(start) + 2)  # what the method needs for its first step
    bar = ProgressBar("design %d of at most %d", 0, budget)

    @cache
    def outcome(*point: float) -> np.ndarray:
        """Return the relative objective, followed by the slack of each constraint."""
        index = np.round(start + scale * point).clip(0, last)
        with bar.step(), silenced():
            (row,) = archive.rows([index])
        rows.append(row)
        archive.close_generation(np.unique(rows))
        best = archive.best(objective, np.array(rows))
        lowest = "none feasible yet" if best is None else f"{archive.value(objective, best):.4g}"
        log.info(f"{bar}; best {objective}: {lowest}")

        objectives = archive.value(objective, rows)
        unit = next((abs(value) for value in objectives if abs(value) > 0), 1.0)
        slacks = [c.slack(archive.value(c.quantity, row)) - _INSIDE for c in constraints]
        values = np.array([objectives[-1] / unit, *slacks])
        if not np.isfinite(values).all():
            return _of_impossible(solved, np.array(point), len(values))
        on_grid = (index - start) / scale
        solved[tuple(on_grid)] = values
        # The method must see the values at its own point, which may lie off the grid.
        return values + (point - on_grid) @ _linear_fit(solved, on_grid)[1:]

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


def _linear_fit(solved: Mapping[tuple[float, ...], np.ndarray], point: np.ndarray) -> np.ndarray:
    """Return value and slopes (1 + variables, outputs) at a point, mainly from designs near it."""
    offsets = np.array(list(solved)) - point
    weights = 1 / (np.square(offsets).sum(axis=1, keepdims=True) + _LAST_STEP**2)
    values = np.array(list(solved.values()))
    nearest = values[weights.argmax()]
    terms = np.column_stack([np.ones(len(offsets)), offsets])
    fit = np.linalg.lstsq(weights * terms, weights * (values - nearest))[0]
    fit[0] += nearest
    return fit


def _of_impossible(
    solved: Mapping[tuple[float, ...], np.ndarray], point: np.ndarray, count: int
) -> np.ndarray:
    """Return objective and slacks (count,) for a design that cannot be built or solved.

    A large penalty would spoil the linear approximations, so they are extrapolated. Unless that
    violates a constraint, the design is made to look a little worse than its nearest neighbour.
    """
    if not solved:
        return np.append(2.0, -np.ones(count - 1))
    values = _linear_fit(solved, point)[0]
    if values[1:].min(initial=0.0) > -_INSIDE:
        nearest = solved[min(solved, key=lambda other: float(np.linalg.norm(other - point)))]
        values[0] = nearest[0] + abs(values[0] - nearest[0]) + _INSIDE
        values[1:] = np.minimum(values[1:], nearest[1:])
    return values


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
    archive.save()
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
    archive.save()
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
