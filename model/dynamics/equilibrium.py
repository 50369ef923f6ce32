"""Mean position of one floating turbine or of many."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from model.conventions import PLATFORM_DOFS, platform_indices
from model.describe import brief_repr
from model.mooring.system import MooringState, MooringSystem, mooring_state
from model.rotor.response import ROTOR_DOFS

_LARGEST_STEP = (10.0, 0.2)  # m, rad


@dataclass(frozen=True, eq=False, kw_only=True)
class MeanPosition:
    """Mean position of one floater, or of many with a leading axis.

    Attributes
    ----------
    offset : (..., q) array
        Offset of the degrees of freedom [m, rad].
    mooring : MooringState or None
        The moorings there; None without moorings.
    stiffness : (..., q, q) array
        Total stiffness, moorings included.
    iterations : int
        Newton steps.
    converged : (...) bool array
    """

    offset: np.ndarray
    mooring: MooringState | None
    stiffness: np.ndarray
    iterations: int
    converged: np.ndarray

    __repr__ = brief_repr


def balance(
    dofs: Sequence[str],
    force: np.ndarray,
    stiffness: np.ndarray,
    mooring: MooringSystem,
    *,
    tolerance: float = 1e-10,
    limit: int = 50,
) -> MeanPosition:
    """Return the position where constant forces, linear stiffness and moorings balance.

    Newton iteration with steps of at most 10 m and 0.2 rad.

    Parameters
    ----------
    dofs : sequence of str
        The q degrees of freedom.
    force : (..., q) array
        Constant force at zero offset.
    stiffness : (..., q, q) array
        Linear stiffness without moorings.
    mooring : MooringSystem
        Of one floater, or of many with the same leading axis.
    tolerance : float
        Largest next step, over the largest step allowed, of a position that has converged.
    limit : int
        Largest number of steps.

    Raises
    ------
    ValueError
        When a line cannot reach its anchor on the way.
    """
    force, stiffness = np.asarray(force, dtype=float), np.asarray(stiffness, dtype=float)
    places, rows = platform_indices(tuple(dofs))
    largest = np.array([_LARGEST_STEP[d in PLATFORM_DOFS[3:]] for d in dofs])
    largest[[d in ROTOR_DOFS for d in dofs]] = np.inf
    offset, state = np.zeros(force.shape), None
    for step in range(1, limit + 1):
        platform = np.zeros((*force.shape[:-1], 6))
        platform[..., rows] = offset[..., places]
        state = mooring_state(mooring, platform, near=state)
        residual = force - (stiffness @ offset[..., None])[..., 0]
        residual[..., places] += state.force[..., rows]
        total = stiffness.copy()
        total[..., places[:, None], places] += state.stiffness[..., rows[:, None], rows]
        change = np.linalg.solve(total, residual[..., None])[..., 0]
        size = np.max(np.abs(change) / largest, axis=-1)
        if np.all(size < tolerance) or step == limit:
            break
        offset = offset + change / np.maximum(1.0, size)[..., None]
    return MeanPosition(
        offset=offset, mooring=state, stiffness=total, iterations=step, converged=size < tolerance
    )
