"""Drag on the members that pierce the surface, between still water and the wave elevation."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

import numpy as np

from model.drag.elements import (
    DragMembers,
    element_motion,
    mean_flow_coefficients,
    resisted_directions,
)
from model.environment.airy import wave_kinematics, wavenumber


@dataclass(frozen=True, eq=False, kw_only=True)
class SurfaceDrag:
    """Drag between still water and the waves, at the members that pierce the surface.

    Attributes
    ----------
    members : DragMembers
        At still water, with the drag factor K per metre of rise of the water [kg/m²].
    depth, gravity : float
        [m], [m/s²]
    current : (float, float, float)
        At still water [m/s].
    """

    members: DragMembers
    depth: float
    gravity: float
    current: tuple[float, ...] = (0.0, 0.0, 0.0)

    @cached_property
    def motion(self) -> np.ndarray:
        """Motion (2 e, 6) along the resisted directions per unit of platform motion."""
        return element_motion(self.members, resisted_directions(self.members)).reshape(-1, 6)

    @cached_property
    def rise(self) -> np.ndarray:
        """Upward motion (e, 6) per unit of platform motion."""
        x, y, _ = self.members.position.T
        return np.stack([0 * x, 0 * x, 0 * x + 1, y, -x, 0 * x], axis=1)

    def slope(self, covariance: np.ndarray) -> np.ndarray:
        """Return the mean derivative (s, e, 6, 2) of the force by the velocity, per metre of rise.

        The relative velocity has the covariance (s, e, 2, 2) about the current.
        """
        flow = resisted_directions(self.members) @ self.current
        linear = mean_flow_coefficients(covariance, flow)
        linear[..., 0, 0] += 2 * self.members.one_sided * flow[:, 0]
        force = self.members.factors[..., None] * self.motion.reshape(-1, 2, 6)
        return force.swapaxes(1, 2) @ linear

    def mean_force(self, velocity: np.ndarray, elevation: np.ndarray) -> np.ndarray:
        """Return the mean (s, 6) of f(u) η, which is E[f'(u)] cov(u, η) by Stein's lemma.

        The relative velocity u (s, 2 e, k) and elevation η (s, e, k) are complex amplitudes whose
        squared moduli add up to the variance.
        """
        pairs = velocity.reshape(len(velocity), -1, 2, velocity.shape[-1])
        slope = self.slope((pairs @ pairs.conj().swapaxes(2, 3)).real)
        return (slope @ (pairs @ elevation.conj()[..., None]).real).sum(axis=(1, 3))

    def in_waves(self, omega: np.ndarray, heading: float) -> tuple[np.ndarray, np.ndarray]:
        """Return water velocities (2 e, k) along the resisted directions and elevations (e, k).

        Per metre of the amplitude of waves of frequencies (k,) [rad/s] and one heading [rad].
        """
        k = wavenumber(omega, self.depth, self.gravity)
        waves = wave_kinematics(omega, k, self.depth, self.members.position, heading)
        velocity = np.einsum("eac,ekc->eak", resisted_directions(self.members), waves.velocity)
        return velocity.reshape(-1, len(omega)), waves.pressure_head
