"""The loads of a wind field on the turning blades and on the tower, in a periodic record.

Theory: docs/theory/turbine.md#blade-loads-in-time
"""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from model.dynamics.excitation import WIND_INPUTS
from model.dynamics.periodic_record import PeriodicRecord
from model.environment.wind_field import WindField
from model.reuse import cached_property
from model.turbine.aeroelastic.turbine import AeroelasticTurbine
from model.turbine.control.in_record import RecordedWind


class WindOfField(RecordedWind):
    """A wind field, which the blade elements and the tower sample where they are.

    Attributes
    ----------
    start : float
        The time of the field that is at the origin at time zero [s].
    offset : (dofs,) array
        The static equilibrium less the state at which the turbine was linearised.
    """

    turbine: AeroelasticTurbine

    def __init__(
        self,
        turbine: AeroelasticTurbine,
        record: PeriodicRecord,
        azimuth: NDArray | float,
        field: WindField,
        start: float,
        offset: NDArray,
    ) -> None:
        """Place a turbine in a wind field, whose time `start` [s] is at the origin at time zero.

        `offset` (dofs,) is the static equilibrium less the state of the turbine's linearisation.
        """
        super().__init__(turbine, record, azimuth)
        self.field = field
        self.start = start
        self.offset = offset

    def at(self, time: NDArray, position: NDArray) -> NDArray:
        """Return the turbulence in wind axes at global positions, both (instants, ..., 3)."""
        axes = self.turbine.aerodynamic.air.wind.axes
        return self.field.turbulence(time + self.start, position @ axes)

    def turbulent(self, motion: NDArray) -> NDArray:
        """Return the linear loads (frequencies, dofs + channels) of the turbulence.

        Rotor and tower sample the field where the motion (frequencies, dofs) takes them. This also
        sets the rotor-effective wind speed `effective`, and the standard deviation `disk_wind_std`
        of the wind about it.
        """
        turbine = self.turbine
        record = self.record
        aero = turbine.aerodynamic
        state = turbine.state
        # This matrix maps the DOFs to ElastoDyn's `COORDINATES`. Below, `state.jacobian` is the
        # derivative of a position with respect to these coordinates.
        to_coordinates, _, _ = turbine.coordinate_matrices
        displacement = (self.offset + record.series(motion, self.step)) @ to_coordinates.T

        # The model knows a blade only at a few evenly spaced azimuths. The weights `shares`
        # (instants, blades, azimuths) interpolate between them to where each blade is. The
        # `elements` (instants, blades, elements, 3) are these positions, shifted with the hub.
        shares = turbine.kinematics.shares(self.azimuth)
        hub_shift = displacement @ state.jacobian(state.perturbed_poses.apex).T
        elements = (
            np.tensordot(shares, aero.elements.points.position[0], 1) + hub_shift[:, None, None]
        )
        wind = self.at(self.time, elements)

        # Each linear load is a weighted sum of the wind at all elements. Its `_weights` are known
        # at the model's azimuths too, so the same shares distribute each blade's wind to these.
        at_azimuths = shares.swapaxes(1, 2).astype(np.float32) @ wind.reshape(*wind.shape[:2], -1)
        blade_count = wind.shape[1]
        sums = at_azimuths.reshape(len(wind), -1) @ self._weights / blade_count

        # The tower samples the wind at its displaced drag nodes.
        d_position = state.jacobian(aero.tower_points(state.perturbed_poses))
        nodes = aero.tower_points(state.pose) + np.tensordot(displacement, d_position, (1, 2))
        sensitivity = aero.tower_sensitivity @ aero.air.wind.axes
        on_tower = np.tensordot(self.at(self.time, nodes), sensitivity, ((1, 2), (0, 2)))

        # The weighted sums of the wind are the four wind inputs, the loads of the blades, and the
        # inputs of dynamic inflow and unsteady aerofoils (the lags).
        sums, on_tower = record.amplitudes(sums), record.amplitudes(on_tower)
        self.effective = sums[:, 0]
        on_blades, lag_sums = np.split(sums[:, WIND_INPUTS:], [on_tower.shape[1]], axis=1)

        # The variance about the effective wind speed is that at the elements, averaged by swept
        # area, less that of the effective wind speed, which is Σ |amplitude|² / 2 (Parseval).
        blade = aero.air.aerodynamics.blade
        variance = np.average(wind[..., 0].var(axis=(0, 1)), weights=blade.radius * blade.length)
        effective_variance = (np.abs(self.effective[1:]) ** 2).sum() / 2
        self.disk_wind_std = max(variance - effective_variance, 0.0) ** 0.5

        resolved = slice(len(self.time) // 2)  # below the Nyquist frequency of the sampling
        parts = (
            part[resolved, ..., None] for part in (on_blades, lag_sums, on_tower, self.effective)
        )
        loads = np.zeros((len(motion), len(turbine.wind_loads)), complex)
        loads[resolved] = turbine.lagged_wind_loads(record.omega[resolved], *parts)[..., 0]
        return loads

    @cached_property
    def _weights(self) -> NDArray:
        """The turbine's `blade_weights` as a matrix (azimuths × elements × 3, sums)."""
        weights = self.turbine.blade_weights
        return weights.swapaxes(2, 3).reshape(-1, weights.shape[2]).astype(np.float32)
