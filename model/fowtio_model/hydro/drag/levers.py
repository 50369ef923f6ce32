"""What the finite rotations of the platform add to the velocities and moments of drag elements.

As in HydroDyn, the elements move with the rotated hull, but resist the same directions as at rest.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

import numpy as np

from fowtio_model.conventions import attitude, skew
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.hydro.drag.elements import DragMembers, resisted_directions


class RotatedLevers:
    """The drag elements of a platform in a record of its roll, pitch and yaw (times, 3) [rad]."""

    def __init__(self, members: DragMembers, record: PeriodicRecord, angles: np.ndarray) -> None:
        """Prepare the rotation of the drag elements by roll, pitch and yaw (times, 3) [rad].

        The lever r of an element is its position from the platform's origin. It has drag in two
        directions d, so `products` (each d rᵀ, flattened) and the drag `factors` K have two rows
        for each element. `displacement` is R - I, with the rotation matrix R.
        """
        self.record = record
        self.angles = angles
        self.displacement = attitude(angles) - np.eye(3)  # (times, 3, 3), per metre of a lever
        # With the products of direction and lever, the sums over the elements are matrix products.
        products = resisted_directions(members)[..., None] * members.position[:, None, None]
        self.products = products.reshape(-1, 9).astype(np.float32)
        self.factors = members.factors.reshape(-1, 1).astype(np.float32)

    def added_velocity(self, transfer: np.ndarray) -> np.ndarray:
        """Return the velocity (times, 2 × elements) of the elements beyond the linear one [m/s].

        It is d/dt (R r - r - θ × r) along the resisted directions, for the rotation matrix R of
        the angles θ and the lever r. It passes a filter with the `transfer` (frequencies, 1).
        """
        record = self.record
        # `displacement` is R - I, and `products` holds each drag direction times rᵀ, flattened.
        beyond_linear = record.amplitudes((self.displacement - skew(self.angles)).reshape(-1, 9))
        rate = record.series(transfer * record.rate(beyond_linear))
        return rate.astype(np.float32) @ self.products.T

    def added_moment(self, squares: np.ndarray) -> np.ndarray:
        """Return the moment Σ (R r - r) × F (times, 3) due to the rotation R of the levers r [N m].

        The drag F is K times the `squares` |u| u (times, 2 × elements) [m²/s²].
        """
        # With Σ F rᵀ over the elements, the moment is a sum of cross products of matrix columns.
        # `products` holds each drag direction times rᵀ, and `displacement` is R - I.
        force_by_lever = (squares @ (self.factors * self.products)).reshape(-1, 3, 3)
        return np.cross(self.displacement, force_by_lever, axis=1).sum(axis=2)
