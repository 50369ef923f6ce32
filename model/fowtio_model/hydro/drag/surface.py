"""Drag on the members that pierce the surface, between still water and the wave elevation.

Theory: docs/theory/floater.md#waves
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import point_motion
from fowtio_model.environment.airy import doppler_shifted, wave_kinematics, wavenumber
from fowtio_model.hydro.drag.elements import (
    DragMembers,
    element_motion,
    mean_drag_increase,
    mean_flow_coefficients,
    resisted_directions,
)
from fowtio_model.reuse import cached_property


@dataclass(frozen=True, eq=False, kw_only=True)
class SurfaceDrag:
    """Drag between still water and the waves, at the members that pierce the surface.

    Attributes
    ----------
    members : DragMembers
        At still water, with the drag factor K per metre of rise of the water [kg/m²].
    depth, gravity : float
        Water depth [m] and acceleration of gravity [m/s²].
    current : (float, float, float)
        Velocity of the current at still water [m/s].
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
        """Motion (2 × elements, 6) along the resisted directions per unit of platform motion."""
        return element_motion(self.members, resisted_directions(self.members)).reshape(-1, 6)

    @cached_property
    def rise(self) -> np.ndarray:
        """Upward motion (elements, 6) per unit of platform motion."""
        return point_motion(self.members.position)[:, 2]

    @cached_property
    def flow(self) -> np.ndarray:
        """Current (elements, 2) along the resisted directions [m/s]."""
        return resisted_directions(self.members) @ self.current

    @cached_property
    def force(self) -> np.ndarray:
        """Force (elements, 6, 2) on the platform per unit of |u| u η."""
        return (self.members.factors[..., None] * self.motion.reshape(-1, 2, 6)).mT

    def slope(self, covariance: np.ndarray, shift: np.ndarray | float = 0.0) -> np.ndarray:
        """Return E[∂f/∂u] (cases, elements, 6, 2) of the platform force f per metre of immersion.

        The relative velocity u has a `covariance` (cases, elements, 2, 2) [m²/s²]. Its mean is the
        current plus a `shift` (2,) [m/s].
        """
        flow = self.flow + shift
        linear = mean_flow_coefficients(covariance, flow)
        linear[..., 0, 0] += 2 * self.members.one_sided * flow[:, 0]  # derivative of u²
        return self.force @ linear

    def mean_force(self, velocity: np.ndarray, elevation: np.ndarray) -> np.ndarray:
        """Return the mean force (cases, 6) of the drag f(u) per metre on the wetted length η.

        By Stein's lemma, E[f(u) η] = E[f'(u)] cov(u, η). The relative `velocity` u
        (cases, 2 × elements, bands) and `elevation` η (cases, elements, bands) are complex
        amplitudes whose squared moduli add up to the variance.
        """
        covariance, cross_covariance = _covariances(velocity, elevation)
        return (self.slope(covariance) @ cross_covariance).sum(axis=(1, 3))  # over the elements

    def linear_force(self, velocity: np.ndarray, elevation: np.ndarray) -> np.ndarray:
        """Return the statistical linearisation of the drag f(u) per metre on the wetted length η.

        The force f(u) η acts between still water and the waves. The relative `velocity` u
        (cases, 2 × elements, bands) and `elevation` η (cases, elements, bands) are complex
        amplitudes whose squared moduli add up to the variance.

        Returns
        -------
        (cases, 6, 3 × elements) array
            The platform force E[f''] cov(u, η) per unit of the two velocities of every element,
            followed by E[f] per unit of every elevation. Both vanish without a current.
        """
        covariance, cross_covariance = _covariances(velocity, elevation)

        # E[f''] follows from central differences of E[f'] in the two components of the mean flow.
        step = 1e-3 * np.linalg.norm(self.current)
        changes = [
            (self.slope(covariance, shift) - self.slope(covariance, -shift)) @ cross_covariance
            for shift in step * np.eye(2)
        ]
        per_velocity = np.concatenate(changes, axis=3) / (2 * step)

        # E[|u| u] has parts due to the current, the oscillation, and u² on one-sided plates.
        mean_square = np.linalg.norm(self.flow, axis=1, keepdims=True) * self.flow
        mean_square = mean_square + mean_drag_increase(covariance, self.flow)
        mean_square += self.members.one_sided[:, None] * (covariance[..., 0] + self.flow**2)
        per_elevation = self.force @ mean_square[..., None]

        # Put the six platform DOFs before the elements, and list both kinds of term in one row.
        blocks = [
            part.swapaxes(1, 2).reshape(len(part), 6, -1) for part in (per_velocity, per_elevation)
        ]
        return np.concatenate(blocks, axis=2)

    def in_waves(self, omega: np.ndarray, heading: float) -> tuple[np.ndarray, np.ndarray]:
        """Return the kinematics of unit waves of frequencies [rad/s] and one heading [rad].

        Returns
        -------
        velocity : (2 × elements, frequencies) complex array
            Water velocity along the resisted directions [m/s per m].
        elevation : (elements, frequencies) complex array
            Wave elevation, which equals the pressure head at still water [m per m].
        """
        omega = doppler_shifted(omega, heading, self.doppler, self.depth, self.gravity)
        k = wavenumber(omega, self.depth, self.gravity)
        waves = wave_kinematics(omega, k, self.depth, self.members.position, heading)
        velocity = np.einsum("eac,ekc->eak", resisted_directions(self.members), waves.velocity)
        return velocity.reshape(-1, len(omega)), waves.pressure_head


def _covariances(velocity: np.ndarray, elevation: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return cov(u, u) (cases, elements, 2, 2) and cov(u, η) (cases, elements, 2, 1)."""
    pairs = velocity.reshape(len(velocity), -1, 2, velocity.shape[-1])
    return (pairs @ pairs.conj().mT).real, (pairs @ elevation.conj()[..., None]).real
