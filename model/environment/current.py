"""Steady current over depth, as OpenFAST's SeaState defines it."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray


@dataclass(frozen=True, kw_only=True)
class Current:
    """Sub-surface, near-surface and depth-independent parts of a steady current.

    Attributes
    ----------
    sub_surface, near_surface, depth_independent : float
        Speeds at still water [m/s]. The first follows the 1/7 power law, the second falls linearly
        to zero at `near_surface_depth`.
    sub_surface_heading, near_surface_heading, depth_independent_heading : float
        Directions of propagation [rad].
    near_surface_depth : float
        [m]
    depth : float
        Water depth [m].
    """

    sub_surface: float = 0.0
    sub_surface_heading: float = 0.0
    near_surface: float = 0.0
    near_surface_depth: float = 20.0
    near_surface_heading: float = 0.0
    depth_independent: float = 0.0
    depth_independent_heading: float = 0.0
    depth: float = np.inf

    @property
    def still(self) -> bool:
        """Whether there is no current."""
        return self.sub_surface == self.near_surface == self.depth_independent == 0.0


def current_velocity(current: Current, z: ArrayLike) -> NDArray:
    """Return the velocity of a current.

    Parameters
    ----------
    z : (...) array
        Heights [m]. The velocity is zero above still water.

    Returns
    -------
    (..., 3) array
        [m/s]

    References
    ----------
    OpenFAST, SeaState theory manual, section on currents.
    """
    z = np.asarray(z, dtype=float)
    wet = z <= 0
    fraction = (
        np.ones_like(z)
        if np.isinf(current.depth)
        else np.clip((z + current.depth) / current.depth, 0.0, 1.0)
    )
    parts = (
        (current.sub_surface * fraction ** (1 / 7), current.sub_surface_heading),
        (
            current.near_surface
            * np.clip((z + current.near_surface_depth) / current.near_surface_depth, 0.0, 1.0),
            current.near_surface_heading,
        ),
        (current.depth_independent * np.ones_like(z), current.depth_independent_heading),
    )
    out = np.zeros((*z.shape, 3))
    for speed, heading in parts:
        out[..., 0] += wet * speed * np.cos(heading)
        out[..., 1] += wet * speed * np.sin(heading)
    return out
