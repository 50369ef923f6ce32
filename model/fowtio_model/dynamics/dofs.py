"""Bodies and their named degrees of freedom (DOFs).

A DOF is identified by its name. Those of the floating turbine have plain names ("surge",
"tower_fa1"); those of further bodies begin with the name of the body ("buoy.heave").

Theory: docs/reference/channels.md#conventions
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import groupby, product
from typing import Protocol

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import PLATFORM_DOFS, point_motion
from fowtio_model.reuse import shared_results

Dofs = tuple[str, ...]


class Body(Protocol):
    """Kinematics of a rigid or flexible body."""

    @property
    def dofs(self) -> Dofs:
        """Names of the d degrees of freedom."""

    def displacement(self, points: ArrayLike) -> np.ndarray:
        """Return the displacement (..., 3, dofs) of points (..., 3) [m] per unit of each DOF."""


@dataclass(frozen=True)
class RigidMotion:
    """A `Body` that translates and rotates about a reference point.

    Attributes
    ----------
    name : str
        Prefix of its degrees of freedom: "buoy" has "buoy.surge" to "buoy.yaw".
    origin : (3,) tuple of float
        Reference point in the global frame [m].
    motions : tuple of str
        The rigid-body motions that are free; all six by default.

    Raises
    ------
    ValueError
        A motion is unknown.
    """

    name: str
    origin: tuple[float, float, float] = (0.0, 0.0, 0.0)
    motions: tuple[str, ...] = PLATFORM_DOFS

    def __post_init__(self) -> None:
        if not set(self.motions) <= set(PLATFORM_DOFS):
            raise ValueError(f"motions are {self.motions!r}, expected some of {PLATFORM_DOFS}")

    @property
    def dofs(self) -> Dofs:
        """Names of the free motions."""
        return tuple(f"{self.name}.{motion}".lstrip(".") for motion in self.motions)

    def displacement(self, points: ArrayLike) -> np.ndarray:
        """Return the displacement (..., 3, dofs) of global points (..., 3) per unit of each DOF."""
        columns = [PLATFORM_DOFS.index(motion) for motion in self.motions]
        return point_motion(np.subtract(points, self.origin))[..., columns]


PLATFORM = RigidMotion("")
"""The platform of the floating turbine, with the reference point at the global origin."""


def reindex(values: np.ndarray, source: Dofs, target: Dofs, *axes: int) -> np.ndarray:
    """Rearrange values from the `source` DOFs to the `target` DOFs along axes, by default the last.

    DOFs that the source lacks are zero. Those that the target lacks are locked and left out.
    """
    if source == target:
        return values
    values = np.asarray(values)
    axes = axes or (-1,)
    shape = list(values.shape)
    for axis in axes:
        shape[axis] = len(target)
    out = np.zeros(shape, dtype=values.dtype)

    # Copying runs of consecutive DOFs as slices is faster than indexing with arrays.
    source_index = [slice(None)] * values.ndim
    target_index = [slice(None)] * values.ndim
    for block in product(_runs(source, target), repeat=len(axes)):  # one run along each axis
        for axis, run in zip(axes, block, strict=True):
            source_index[axis], target_index[axis] = run
        out[tuple(target_index)] = values[tuple(source_index)]
    return out


def of_platform(dofs: Sequence[str], rows: np.ndarray) -> np.ndarray:
    """Return rows (..., 6) on the platform motions as rows (..., dofs) on degrees of freedom."""
    return reindex(np.array(rows, dtype=float), PLATFORM_DOFS, tuple(dofs))


def platform_matrix(dofs: Sequence[str], matrix: ArrayLike) -> np.ndarray:
    """Return matrices (..., 6, 6) of the platform as (..., dofs, dofs), zero for the other DOFs."""
    return reindex(np.array(matrix), PLATFORM_DOFS, tuple(dofs), -2, -1)


def platform_rotation(dofs: Sequence[str], rotation: np.ndarray) -> np.ndarray:
    """Return the matrix (dofs, dofs) that applies a rotation (3, 3) to the platform DOFs only."""
    others = np.diag([dof not in PLATFORM_DOFS for dof in dofs])
    return platform_matrix(dofs, np.kron(np.eye(2), rotation)) + others


def unit_platform_forces(dofs: Sequence[str]) -> np.ndarray:
    """Return unit forces and moments (q, 6) on the platform; locked motions have zero columns."""
    return reindex(np.eye(len(PLATFORM_DOFS)), PLATFORM_DOFS, tuple(dofs), 0)


@shared_results(256)
def _runs(source: Dofs, target: Dofs) -> list[tuple[slice, slice]]:
    """Return pairs of slices (of the source, of the target) that select the same DOFs.

    Each pair is a run of DOFs that are consecutive in both, and can thus be copied at once.
    """
    # Within a run, the index in the source differs from that in the target by a constant shift.
    shifts = [source.index(dof) - k if dof in source else None for k, dof in enumerate(target)]
    runs = []
    stop = 0
    for shift, group in groupby(shifts):
        start, stop = stop, stop + len(list(group))
        if shift is not None:
            runs.append((slice(start + shift, stop + shift), slice(start, stop)))
    return runs
