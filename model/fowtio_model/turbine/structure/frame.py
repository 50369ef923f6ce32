"""Rigid transformations between the frame of the platform and frames that are fixed to it.

The platform's degrees of freedom (DOFs) are those of the origin. The turbine's equations are
derived in their own frame, on the tower axis at still water with x along the wind.

Theory: docs/theory/floater.md#equation-of-motion
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import (
    PLATFORM_DOFS,
    attitude,
    attitude_rate,
    point_motion,
    skew,
    turn_about_z,
)
from fowtio_model.dynamics.dofs import Dofs, reindex


@dataclass(frozen=True)
class Frame:
    """A frame that is fixed to the platform, with a vertical z axis.

    Attributes
    ----------
    position : (3,) tuple of float
        Its origin in the platform's frame [m].
    heading : float
        Direction of its x axis [rad].
    """

    position: tuple[float, ...] = (0.0, 0.0, 0.0)
    heading: float = 0.0

    @property
    def axes(self) -> np.ndarray:
        """Its axes as columns (3, 3)."""
        return turn_about_z(self.heading)[:3, :3]

    @property
    def inverse(self) -> Frame:
        """The platform's frame as seen from this one."""
        return Frame(tuple(self.local(np.zeros(3))), -self.heading)

    def local(self, point: ArrayLike) -> np.ndarray:
        """Return the coordinates (..., 3) in this frame of points in the platform's frame."""
        return np.subtract(point, self.position) @ self.axes

    def motion(self, local_dofs: Sequence[str], dofs: Sequence[str] | None = None) -> np.ndarray:
        """Return the motion (local_dofs, dofs) of this frame per unit motion of the platform.

        DOFs other than the six rigid-body motions are the same in both. The platform's `dofs`
        default to the `local_dofs`.
        """
        all_dofs = with_platform(local_dofs)
        motion = np.eye(len(all_dofs))
        motion[:3, :6] = self.axes.T @ point_motion(self.position)
        motion[3:6, 3:6] = self.axes.T
        selected = reindex(motion, all_dofs, tuple(local_dofs), 0)
        return reindex(selected, all_dofs, tuple(dofs or local_dofs))

    def equations(self, local: Any) -> dict[str, Any]:
        """Transform linear equations of motion from this frame to that of the platform.

        `local` has the attributes `dofs`, `mass`, `damping`, `stiffness`, `force` and `point` (the
        operating point). The result holds the last five. The lever arm r of the mean force F
        rotates with the platform by θ, which adds the moment (θ × r) × F.
        """
        dofs = local.dofs
        motion = self.motion(dofs)
        force = local.force @ motion
        point = self.inverse.motion(dofs) @ local.point
        translations, rotations = PLATFORM_DOFS[:3], PLATFORM_DOFS[3:]
        moment_per_rotation = skew(reindex(force, dofs, translations)) @ skew(self.position)
        geometric = reindex(moment_per_rotation, rotations, dofs, 0, 1)
        return {
            "mass": motion.T @ local.mass @ motion,
            "damping": motion.T @ local.damping @ motion,
            "stiffness": motion.T @ local.stiffness @ motion - geometric,
            "force": force + geometric @ point,
            "point": point,
        }


def with_platform(dofs: Sequence[str]) -> Dofs:
    """Return all six platform motions, followed by the other DOFs."""
    return tuple(dict.fromkeys((*PLATFORM_DOFS, *dofs)))


def displaced_point(position: np.ndarray, offset: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the six motions of a point (3,) at a finite offset (6,), and their Jacobian (6, 6)."""
    arm = attitude(offset[3:]) @ position
    jacobian = np.eye(6)
    jacobian[:3, 3:] = -skew(arm) @ attitude_rate(offset[3:])
    return offset + np.pad(arm - position, (0, 3)), jacobian
