"""The derivatives of the accelerations and outputs of a linearisation.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from dataclasses import dataclass, field

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.linearisation.turbine import (
    PITCH_INPUT,
    TORQUE_INPUT,
    WIND_INPUT,
    input_columns,
    mechanical_dofs,
    output_index,
)
from fowtio_model.turbine.structure.frame import with_platform
from fowtio_model.turbine.structure.tower import TOWER_MODES

INPUTS = (WIND_INPUT, PITCH_INPUT, TORQUE_INPUT)
WIND, PITCH, TORQUE = -3, -2, -1  # their columns
SLOWEST_SUPPORT = 0.01  # rad/s; moorings give 0.02 and more


@dataclass(frozen=True, eq=False)
class Derivatives:
    """A record in the fixed frame, extended to all six platform motions.

    Its degrees of freedom begin with the platform motions and tower modes. The columns of its
    derivatives are the displacements, the velocities and the `INPUTS`. What it lacks is zero.

    Attributes
    ----------
    rounding : float
        Relative rounding error of the accelerations as they were written.
    locked_offset : (6,) array
        The values of the locked platform motions [m, rad]; zero for the free ones.
    """

    record: Linearisation
    wind_speed: float
    rounding: float = 0.0
    locked_offset: np.ndarray = field(default_factory=lambda: np.zeros(6))

    @cached_property
    def free_dofs(self) -> Dofs:
        """The degrees of freedom that were linearised."""
        return mechanical_dofs(self.record)[0]

    @cached_property
    def dofs(self) -> Dofs:
        """All degrees of freedom, with the locked platform motions."""
        return with_platform(self.free_dofs)

    @cached_property
    def rigid_dofs(self) -> Dofs:
        """The platform motions and tower modes, which are the DOFs with a rigid rotor."""
        return PLATFORM_DOFS + tuple(dof for dof in self.dofs if dof in TOWER_MODES)

    @cached_property
    def free(self) -> np.ndarray:
        """Whether each degree of freedom was linearised."""
        return np.isin(self.dofs, self.free_dofs)

    @property
    def velocities(self) -> slice:
        """The columns of the velocities."""
        return slice(len(self.dofs), 2 * len(self.dofs))

    @cached_property
    def point(self) -> np.ndarray:
        """The displacements (dofs,) at the operating point."""
        of_states = self.record.state_point[mechanical_dofs(self.record)[1]]
        locked = reindex(self.locked_offset, PLATFORM_DOFS, self.dofs)
        return self.padded_with_locked(of_states) + locked

    @cached_property
    def velocity(self) -> np.ndarray:
        """The velocities (dofs,) at the operating point, of platform and tower only."""
        rates = self.padded_with_locked(self.record.state_point[self._rates])
        return rates * np.isin(self.dofs, self.rigid_dofs)

    @cached_property
    def mean_acceleration(self) -> np.ndarray | None:
        """The accelerations (dofs,) at the operating point; None if the record lacks them."""
        derivative = self.record.state_derivative
        return None if derivative is None else self.padded_with_locked(derivative[self._rates])

    @cached_property
    def accelerations(self) -> np.ndarray:
        """The derivatives (dofs, columns) of the accelerations."""
        rows = self._columns(self.record.A[self._rates], self.record.B[self._rates])
        return self.padded_with_locked(rows, 0)

    @property
    def is_supported(self) -> bool:
        """Whether water, moorings, springs or a lock hold the platform, which otherwise falls."""
        # Wind shear makes the load on a free turbine depend on heave, but less than buoyancy does.
        surge, _, heave = -np.diag(self.accelerations)[:3]
        return bool(not self.free[2] or max(surge, heave / 10) > SLOWEST_SUPPORT**2)

    @property
    def has_line_states(self) -> bool:
        """Whether the nodes of MoorDyn's lines are states of the record."""
        return any(name.startswith("MD") for name in self.record.state_names)

    def padded_with_locked(self, values: np.ndarray, *axes: int) -> np.ndarray:
        """Return values of the `free_dofs` over all `dofs`, by default along the last axis."""
        return reindex(values, self.free_dofs, self.dofs, *axes)

    def input_point(self, column: int) -> float | None:
        """Return the operating point of `WIND`, `PITCH` or `TORQUE`; None without this input."""
        columns = input_columns(self.record, INPUTS[column])
        return float(self.record.input_point[columns[0]]) if columns else None

    def output(self, channel: str) -> tuple[float, np.ndarray]:
        """Return mean and derivatives (columns,) of an output in its unit; NaN without it."""
        index = output_index(self.record, channel)
        if index is None:
            return np.nan, np.full(self.accelerations.shape[1], np.nan)
        derivatives = self._columns(self.record.C[[index]], self.record.D[[index]])
        return self.record.output_point[index], derivatives[0]

    @cached_property
    def _rates(self) -> list[int]:
        return mechanical_dofs(self.record)[2]

    def _columns(self, d_state: np.ndarray, d_input: np.ndarray) -> np.ndarray:
        """Arrange rows of A and B, or of C and D, as displacements, velocities and `INPUTS`."""
        _, positions, rates = mechanical_dofs(self.record)
        inputs = [d_input[:, input_columns(self.record, name)[:1]].sum(axis=1) for name in INPUTS]
        d_motion = [self.padded_with_locked(d_state[:, states]) for states in (positions, rates)]
        return np.column_stack([*d_motion, *inputs])
