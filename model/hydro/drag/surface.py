"""Drag on the members that pierce the surface, between still water and the wave elevation."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from model.conventions import point_motion
from model.environment.airy import doppler_shifted, wave_kinematics, wavenumber
from model.hydro.drag.elements import (
    DragMembers,
    element_motion,
    mean_drag_increase,
    mean_flow_coefficients,
    resisted_directions,
)
from model.reuse import cached_property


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
    doppler : tuple of float
        Surface current (x, y) [m/s] that shifts the wave kinematics; empty for none.
    """

    members: DragMembers
    depth: float
    gravity: float
    current: tuple[float, ...] = (0.0, 0.0, 0.0)
    doppler: tuple[float, ...] = ()

    @cached_property
    def motion(self) -> np.ndarray:
        """Motion (2 e, 6) along the resisted directions per unit of platform motion."""
        return element_motion(self.members, resisted_directions(self.members)).reshape(-1, 6)

    @cached_property
    def rise(self) -> np.ndarray:
        """Upward motion (e, 6) per unit of platform motion."""
        return point_motion(self.members.position)[:, 2]

    @cached_property
    def flow(self) -> np.ndarray:
        """Current (e, 2) along the resisted directions [m/s]."""
        return resisted_directions(self.members) @ self.current

    @cached_property
    def force(self) -> np.ndarray:
        """Force (e, 6, 2) on the platform per unit of |u| u η."""
        return (self.members.factors[..., None] * self.motion.reshape(-1, 2, 6)).mT

    def slope(self, covariance: np.ndarray, shift: np.ndarray | float = 0.0) -> np.ndarray:
        """Return the mean derivative (s, e, 6, 2) of the force by the velocity, per metre of rise.

        The relative velocity has the covariance (s, e, 2, 2) about the current plus a shift (2,).
        """
        flow = self.flow + shift
        linear = mean_flow_coefficients(covariance, flow)
        linear[..., 0, 0] += 2 * self.members.one_sided * flow[:, 0]
        return self.force @ linear

    def mean_force(self, velocity: np.ndarray, elevation: np.ndarray) -> np.ndarray:
        """Return the mean (s, 6) of f(u) η, which is E[f'(u)] cov(u, η) by Stein's lemma.

        The relative velocity u (s, 2 e, k) and elevation η (s, e, k) are complex amplitudes whose
        squared moduli add up to the variance.
        """
        covariance, common = _covariances(velocity, elevation)
        return (self.slope(covariance) @ common).sum(axis=(1, 3))

    def linear_force(self, velocity: np.ndarray, elevation: np.ndarray) -> np.ndarray:
        """Return the mean derivatives (s, 6, 3 e) of f(u) η by u, then by η; see `mean_force`.

        They are E[f''] cov(u, η) and E[f], and both vanish without a current.
        """
        covariance, common = _covariances(velocity, elevation)
        step = 1e-3 * np.linalg.norm(self.current)
        changes = [self.slope(covariance, d) - self.slope(covariance, -d) for d in step * np.eye(2)]
        by_velocity = np.concatenate([change @ common for change in changes], axis=3) / (2 * step)
        square = np.linalg.norm(self.flow, axis=1, keepdims=True) * self.flow
        square = square + mean_drag_increase(covariance, self.flow)
        square += self.members.one_sided[:, None] * (covariance[..., 0] + self.flow**2)
        parts = (by_velocity, self.force @ square[..., None])
        return np.concatenate([a.swapaxes(1, 2).reshape(len(a), 6, -1) for a in parts], axis=2)

    def in_waves(self, omega: np.ndarray, heading: float) -> tuple[np.ndarray, np.ndarray]:
        """Return water velocities (2 e, k) along the resisted directions and elevations (e, k).

        Per metre of the amplitude of waves of frequencies (k,) [rad/s] and one heading [rad].
        """
        omega = doppler_shifted(omega, heading, self.doppler, self.depth, self.gravity)
        k = wavenumber(omega, self.depth, self.gravity)
        waves = wave_kinematics(omega, k, self.depth, self.members.position, heading)
        velocity = np.einsum("eac,ekc->eak", resisted_directions(self.members), waves.velocity)
        return velocity.reshape(-1, len(omega)), waves.pressure_head


def _covariances(velocity: np.ndarray, elevation: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return cov(u, u) (s, e, 2, 2) and cov(u, η) (s, e, 2, 1)."""
    pairs = velocity.reshape(len(velocity), -1, 2, velocity.shape[-1])
    return (pairs @ pairs.conj().mT).real, (pairs @ elevation.conj()[..., None]).real
