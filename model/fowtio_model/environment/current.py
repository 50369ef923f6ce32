"""Steady current over depth, as OpenFAST's SeaState defines it.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import unit_vector
from fowtio_model.environment.airy import intrinsic_frequency, wavenumber
from fowtio_model.names import explains_mistakes


@explains_mistakes()
@dataclass(frozen=True, kw_only=True)
class Current:
    """Sub-surface, near-surface, depth-independent and tabulated parts of a steady current.

    Attributes
    ----------
    sub_surface, near_surface, depth_independent : float
        Speeds at still water [m/s]. The first follows the 1/7 power law, the second falls linearly
        to zero at `near_surface_depth`.
    sub_surface_heading, near_surface_heading, depth_independent_heading : float
        Directions of propagation [rad].
    near_surface_depth : float
        Depth at which the near-surface part ends [m].
    depth : float
        Water depth [m].
    table : tuple of (z, u, v)
        Velocities [m/s] at descending heights [m]. They are linear in between, and constant beyond.
    table_heading : float
        Direction of the velocity u of the table [rad].
    """

    sub_surface: float = 0.0
    sub_surface_heading: float = 0.0
    near_surface: float = 0.0
    near_surface_depth: float = 20.0
    near_surface_heading: float = 0.0
    depth_independent: float = 0.0
    depth_independent_heading: float = 0.0
    depth: float = np.inf
    # The text of a current identifies stored runs of OpenFAST, which take no table from fowtio.
    table: tuple[tuple[float, float, float], ...] = field(default=(), repr=False)
    table_heading: float = field(default=0.0, repr=False)

    @property
    def still(self) -> bool:
        """Whether there is no current."""
        speeds = self.sub_surface, self.near_surface, self.depth_independent
        return not any(speeds) and not any(u or v for _, u, v in self.table)

    @property
    def surface_speed(self) -> float:
        """The speed of all parts together at still water [m/s]."""
        return float(np.linalg.norm(current_velocity(self, 0.0)))

    def turned(self, new_heading: Callable[[float], float]) -> Current:
        """Return the current with a function applied to the direction [rad] of each part."""
        return replace(
            self,
            sub_surface_heading=new_heading(self.sub_surface_heading),
            near_surface_heading=new_heading(self.near_surface_heading),
            depth_independent_heading=new_heading(self.depth_independent_heading),
            table_heading=new_heading(self.table_heading) if self.table else 0.0,
        )


def current_velocity(current: Current, z: ArrayLike) -> np.ndarray:
    """Return the velocity of a current.

    Source: SeaState manual, section on currents.

    Parameters
    ----------
    current : Current
        The speeds and headings of its parts.
    z : (...) array
        Heights [m]. The velocity is zero above still water.

    Returns
    -------
    (..., 3) array
        Sum of the parts [m/s].
    """
    z = np.asarray(z, dtype=float)

    def ramp(depth: float) -> np.ndarray:
        """Return a profile that falls linearly from 1 at still water to 0 at a depth [m]."""
        return np.clip((z + depth) / depth, 0.0, 1.0)

    uniform = np.ones_like(z)
    power_law = uniform if np.isinf(current.depth) else ramp(current.depth) ** (1 / 7)
    linear = ramp(current.near_surface_depth) if current.near_surface_depth > 0 else 0.0 * z
    parts = [
        (current.sub_surface * power_law, current.sub_surface_heading),
        (current.near_surface * linear, current.near_surface_heading),
        (current.depth_independent * uniform, current.depth_independent_heading),
    ]
    if current.table:
        heights, along, across = np.transpose(current.table[::-1])
        parts.append((np.interp(z, heights, along), current.table_heading))
        parts.append((np.interp(z, heights, across), current.table_heading + np.pi / 2))
    wet = z <= 0
    velocity = np.zeros((*z.shape, 3))
    for speed, heading in parts:
        velocity[..., :2] += np.multiply.outer(wet * speed, unit_vector(heading))
    return velocity


@dataclass(frozen=True)
class WavesOnCurrent:
    """The effect of a current on a wave spectrum: it removes the waves that it blocks.

    Source: Bretherton and Garrett (1968), for the conservation of wave action.

    Attributes
    ----------
    speed : float
        Component U of the surface current along the waves [m/s].
    depth, gravity : float
        Water depth [m] and acceleration of gravity [m/s²].
    scaled : bool
        Whether the spectrum is that outside the current. The flux of wave action S (c_g + U) / σ
        is then conserved.
    """

    speed: float
    depth: float
    gravity: float
    scaled: bool

    def factor(self, omega: np.ndarray) -> np.ndarray:
        """Return the factor on the wave spectrum at frequencies ω [rad/s]; zero for blocked waves.

        Other waves have 1 or, if `scaled`, c_g(ω) / (c_g(σ) + U) · σ / ω, with the group velocity
        c_g and the intrinsic frequency σ.
        """
        omega = np.maximum(omega, 1e-6)
        intrinsic = intrinsic_frequency(omega, self.speed, self.depth, self.gravity)
        passes = np.isfinite(intrinsic)
        if not self.scaled:
            return passes * 1.0

        # c_g = dω/dk outside and inside the current, by central differences.
        intrinsic = np.where(passes, intrinsic, omega)
        frequencies = np.array([omega, intrinsic])
        k_below = wavenumber((1 - 1e-6) * frequencies, self.depth, self.gravity)
        k_above = wavenumber((1 + 1e-6) * frequencies, self.depth, self.gravity)
        cg_outside, cg_inside = 2e-6 * frequencies / (k_above - k_below)

        # The factor is singular at the blocking frequency, where the waves would break.
        transport_speed = np.maximum(cg_inside + self.speed, 0.05 * cg_inside)
        return passes * cg_outside / transport_speed * intrinsic / omega
