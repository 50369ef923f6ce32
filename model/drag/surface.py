"""Drag on the members that pierce the surface, between still water and the wave elevation."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

import numpy as np

from model.drag.elements import DragMembers, element_motion, resisted_directions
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
    """

    members: DragMembers
    depth: float
    gravity: float

    @cached_property
    def motion(self) -> np.ndarray:
        """Motion (2 e, 6) along the resisted directions per unit of platform motion."""
        return element_motion(self.members, resisted_directions(self.members)).reshape(-1, 6)

    @cached_property
    def rise(self) -> np.ndarray:
        """Upward motion (e, 6) per unit of platform motion."""
        x, y, _ = self.members.position.T
        return np.stack([0 * x, 0 * x, 0 * x + 1, y, -x, 0 * x], axis=1)

    def in_waves(self, omega: np.ndarray, heading: float) -> tuple[np.ndarray, np.ndarray]:
        """Return water velocities (2 e, k) along the resisted directions and elevations (e, k).

        Per metre of the amplitude of waves of frequencies (k,) [rad/s] and one heading [rad].
        """
        k = wavenumber(omega, self.depth, self.gravity)
        waves = wave_kinematics(omega, k, self.depth, self.members.position, heading)
        velocity = np.einsum("eac,ekc->eak", resisted_directions(self.members), waves.velocity)
        return velocity.reshape(-1, len(omega)), waves.pressure_head
