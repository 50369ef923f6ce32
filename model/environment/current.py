"""Steady current over depth, as OpenFAST's SeaState defines it."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.conventions import unit_vector
from model.environment.airy import intrinsic_frequency, wavenumber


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
        out[..., :2] += np.multiply.outer(wet * speed, unit_vector(heading))
    return out


@dataclass(frozen=True)
class WavesOnCurrent:
    """The effect of a current on a wave spectrum: it removes the waves that it blocks.

    Attributes
    ----------
    speed : float
        Of the surface current along the waves [m/s].
    depth, gravity : float
        [m], [m/s²]
    scaled : bool
        Whether the spectrum is that outside the current. The flux of wave action S (c_g + U) / σ
        is then conserved (Bretherton and Garrett, Proc. R. Soc. A 302, 1968).
    """

    speed: float
    depth: float
    gravity: float
    scaled: bool

    def factor(self, omega: NDArray) -> NDArray:
        """Return the factor on the spectrum at frequencies [rad/s]."""
        omega = np.maximum(omega, 1e-6)
        intrinsic = intrinsic_frequency(omega, self.speed, self.depth, self.gravity)
        passes = np.isfinite(intrinsic)
        if not self.scaled:
            return passes * 1.0
        both = np.array([omega, np.where(passes, intrinsic, omega)])
        low, high = (wavenumber(f * both, self.depth, self.gravity) for f in (1 - 1e-6, 1 + 1e-6))
        outside, inside = 2e-6 * both / (high - low)  # group velocities
        # The factor is singular at the blocking frequency, where the waves would break.
        return passes * outside / np.maximum(inside + self.speed, 0.05 * inside) * both[1] / omega
