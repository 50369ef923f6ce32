"""Rigid bodies and their sums.

Theory: docs/reference/channels.md#conventions
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import freeze


@dataclass(frozen=True, eq=False, kw_only=True)
class RigidBody:
    """A rigid body.

    Attributes
    ----------
    mass : float
        Total mass [kg].
    centre : (3,) array
        Centre of mass [m].
    inertia : (3, 3) array
        Inertia tensor about the centre of mass [kg m²].
    """

    mass: float
    centre: np.ndarray
    inertia: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, centre=(3,), inertia=(3, 3))


def joined(bodies: Sequence[RigidBody]) -> RigidBody:
    """Return several rigid bodies as one, with the inertia by the parallel-axis theorem."""
    mass = sum(body.mass for body in bodies)
    if mass == 0:
        return bodies[0]
    centre = np.sum([body.mass * body.centre for body in bodies], axis=0) / mass
    inertia = np.zeros((3, 3))
    for body in bodies:
        arm = body.centre - centre
        inertia += body.inertia + body.mass * ((arm @ arm) * np.eye(3) - np.outer(arm, arm))
    return RigidBody(mass=mass, centre=centre, inertia=inertia)
