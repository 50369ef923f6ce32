"""Searches of the design grid: genetic algorithm, NSGA-II, exhaustive search and local descent."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.design.optimisation.archive import Archive
from fowtio.errors import ModelError, install_hint
from fowtio.progress import log

_GRID_PART = 500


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

    The genetic algorithms have the design `start` (v) in their first generation, if there is one.

    Raises ModelError when the library of the genetic algorithms is not installed.
    """
    if method == "grid":
        every_design(archive)
        return
    try:
        from fowtio.design.optimisation.genetic import algorithm_of, evolve
    except ImportError as error:
        raise ModelError(f"the search needs pymoo ({error}): {install_hint('design')}") from None

    def evaluate(indices):
        rows = archive.rows(indices)
        return np.stack([archive.value(n, rows) for n in objectives], axis=1), archive.violation[
            rows
        ]

    def closed(indices):
        members = archive.rows(indices)
        archive.close_generation(members)
        log.info(
            _progress_text(archive, len(archive.generations), generations, objectives, members)
        )

    evolve(
        algorithm_of(method, population, crossover, elite),
        archive.space.counts,
        len(objectives),
        generations,
        seed,
        evaluate,
        closed,
        start,
    )


def _progress_text(archive: Archive, number: int, total: int, objectives, members) -> str:
    feasible = members[archive.feasible[members]]
    best = (
        ", ".join(f"{n} {archive.value(n, feasible).min():.4g}" for n in objectives)
        if len(feasible)
        else "none feasible yet"
    )
    return (
        f"generation {number} of {total}: {len(feasible)} of {len(members)} feasible, best {best}"
    )


def every_design(archive: Archive) -> None:
    """Evaluate every design of the space."""
    indices = archive.space.every()
    for k in range(0, len(indices), _GRID_PART):
        rows = archive.rows(indices[k : k + _GRID_PART])
        archive.close_generation(rows)
        log.info(f"{min(k + _GRID_PART, len(indices))} of {len(indices)} designs")


def polish(archive: Archive, objective: str, row: int, changed: int = 2) -> int:
    """Return the row of the design that no neighbour on the grid betters, downhill from a row.

    Neighbours differ by one step in at most `changed` variables.
    """
    space, here = archive.space, row
    moves = _moves(len(space.variables), changed)
    while True:
        indices = archive.indices[here] + moves
        indices = indices[np.all((indices >= 0) & (indices < space.counts), axis=1)]
        best = archive.best(objective, archive.rows(indices))
        if best is None or not archive.value(objective, best) < archive.value(objective, here):
            archive.save()
            return here
        here = best
        log.info(f"local search: {objective} {archive.value(objective, here):.5g}")


def polish_front(archive: Archive, objectives: Sequence[str], rows, rounds: int = 6) -> np.ndarray:
    """Return the rows of the Pareto front after a local search around its members.

    Neighbours differ by one step in one variable; at most so many rounds.
    """
    space, front, tried = archive.space, pareto_front(archive, objectives, rows), set()
    moves = np.concatenate(
        [np.eye(len(space.variables), dtype=int), -np.eye(len(space.variables), dtype=int)]
    )
    for _ in range(rounds):
        new = [r for r in front.tolist() if r not in tried]
        if not new:
            break
        tried.update(new)
        indices = (archive.indices[new][:, None] + moves).reshape(-1, len(space.variables))
        indices = indices[np.all((indices >= 0) & (indices < space.counts), axis=1)]
        front = pareto_front(archive, objectives, np.concatenate([front, archive.rows(indices)]))
        log.info(f"front of {len(front)} designs after the neighbours of {len(tried)}")
    archive.save()
    return front


def _moves(v: int, maximum: int) -> np.ndarray:
    steps = np.stack(np.meshgrid(*[[-1, 0, 1]] * v, indexing="ij"), axis=-1).reshape(-1, v)
    changed = np.abs(steps).sum(axis=1)
    return steps[(changed > 0) & (changed <= maximum)]


def pareto_front(archive: Archive, objectives: Sequence[str], rows=None) -> np.ndarray:
    """Return the rows of the feasible non-dominated designs, sorted by the first objective."""
    rows = np.arange(len(archive.violation)) if rows is None else np.unique(rows)
    rows = rows[archive.feasible[rows]]
    values = np.stack([archive.value(n, rows) for n in objectives], axis=1)
    better = np.all(values[:, None] <= values[None], axis=2) & np.any(
        values[:, None] < values[None], axis=2
    )
    front = rows[~better.any(axis=0)]
    return front[np.argsort(archive.value(objectives[0], front), kind="stable")]
