"""Searches of the design grid: genetic algorithms, every design, and the neighbours of a design."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import product

import numpy as np

from fowtio.design.optimisation.archive import Archive
from fowtio.design.optimisation.labels import name_in_sentence
from fowtio.errors import ModelError, install_hint
from fowtio.progress import log
from fowtio_model.sizing.space import DesignSpace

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
        ", ".join(
            f"{name_in_sentence(n)} {archive.value(n, feasible).min():.4g}" for n in objectives
        )
        if len(feasible)
        else "none feasible yet"
    )
    return (
        f"generation {len(archive.generations)} of {total}:"
        f" {len(feasible)} of {len(members)} feasible, best {best}"
    )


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
        log.info(f"local search: {name_in_sentence(objective)} {archive.value(objective, row):.5g}")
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
