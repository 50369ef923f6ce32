"""Platform motions that are switched off. ElastoDyn holds them at its reference point."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np
from numpy.typing import NDArray

from model.conventions import PLATFORM_DOFS, move_matrix
from model.dynamics.force import ConstantMatrices
from model.structure.frame import Frame

PENALTY_FREQUENCY = 300.0  # rad/s; the compliance changes a mode at 3 Hz by less than 0.2 %


def constrained_dofs(free: Sequence[str], point: NDArray, offset: NDArray) -> tuple[str, ...]:
    """Return the locked motions that are not zero at the origin, and so cannot be eliminated.

    The motions other than `free` are held at the values `offset` (6,) at a `point` (3,).
    """
    if not free:  # a floater that is held altogether still needs equations for its loads
        return PLATFORM_DOFS
    locked = ~np.isin(PLATFORM_DOFS, free)
    moves = Frame(tuple(point)).motion(PLATFORM_DOFS)[:, ~locked | (offset != 0)].any(axis=1)
    return tuple(PLATFORM_DOFS[k] for k in np.flatnonzero(locked & moves))


def constraint_contribution(
    dofs: Sequence[str], point: NDArray, offset: NDArray, mass: NDArray
) -> ConstantMatrices:
    """Return penalty springs for `constrained_dofs`, scaled with the rigid-body mass (6, 6)."""
    inertia = np.diag(np.diag(move_matrix(mass, point)) * np.isin(PLATFORM_DOFS, dofs))
    springs = ConstantMatrices(
        "locked platform motions",
        PLATFORM_DOFS,
        stiffness=PENALTY_FREQUENCY**2 * inertia,
        point=offset,
    )
    return replace(springs, source="penalty springs", **Frame(tuple(point)).equations(springs))
