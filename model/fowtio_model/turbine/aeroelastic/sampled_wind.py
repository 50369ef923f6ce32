"""The loads of a wind field on the turning blades and on the tower, in a periodic record.

Theory: docs/theory/turbine.md#blade-loads-in-time
"""

from __future__ import annotations

import numpy as np

from fowtio_model.dynamics.excitation import WIND_INPUTS
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.environment.wind_field import FrozenTurbulence
from fowtio_model.reuse import cached_property
from fowtio_model.storage import pieces
from fowtio_model.turbine.aeroelastic.turbine import AeroelasticTurbine
from fowtio_model.turbine.control.in_record import RecordedWind

_BLOCK = 1000  # instants or harmonics that are evaluated at a time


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
        azimuth: np.ndarray | float,
        field: FrozenTurbulence,
        start: float,
        offset: np.ndarray,
    ) -> None:
        """Place a turbine in a wind field, whose time `start` [s] is at the origin at time zero.

        `offset` (dofs,) is the static equilibrium less the state of the turbine's linearisation.
        """
        super().__init__(turbine, record, azimuth)
        self.field = field
        self.start = start
        self.offset = offset

    def at(self, time: np.ndarray, position: np.ndarray) -> np.ndarray:
        """Return the turbulence in wind axes at global positions, both (instants, ..., 3)."""
        axes = self.turbine.aerodynamic.air.wind.axes
        return self.field.turbulence(time + self.start, position @ axes)

    def turbulent(self, motion: np.ndarray) -> np.ndarray:
        """Return the linear loads (frequencies, dofs + channels) of the turbulence.

        Rotor and tower sample the field where the motion (frequencies, dofs) takes them. This also
        sets the rotor-effective wind speed `effective`, and the standard deviation `disk_wind_std`
        of the wind about it.
        """
        turbine = self.turbine
        record = self.record
        to_coordinates, _, _ = turbine.coordinate_matrices  # from the DOFs to the `COORDINATES`
        displacement = (self.offset + record.series(motion, self.step)) @ to_coordinates.T
        blocks = [self._in_block(block, displacement) for block in pieces(len(self.time), _BLOCK)]
        sums, on_tower, moments = zip(*blocks, strict=True)
        rotor_sums = record.amplitudes(np.concatenate(sums))
        tower_loads = record.amplitudes(np.concatenate(on_tower))

        # The sums over the rotor are the wind inputs, the loads of the blades, and the inputs of
        # dynamic inflow and unsteady aerofoils (the lags).
        load_count = tower_loads.shape[1]  # the same for the blades
        wind_inputs, blade_loads, lag_inputs = np.split(
            rotor_sums, [WIND_INPUTS, WIND_INPUTS + load_count], axis=1
        )
        self.effective = wind_inputs[:, 0].copy()  # a view would keep all sums in memory
        mean, mean_square = np.sum(moments, axis=0) / len(self.time)
        self.disk_wind_std = self._std_about_effective(mean_square - mean**2, self.effective)

        # `lagged_wind_loads` has a last axis for several winds. Here it has the length 1.
        resolved = min(len(self.time) // 2, len(motion))  # below the Nyquist frequency
        loads = np.zeros((len(motion), len(turbine.wind_loads)), complex)
        for band in pieces(resolved, _BLOCK):
            loads[band] = turbine.lagged_wind_loads(
                record.omega[band],
                blade_loads[band, :, None],
                lag_inputs[band, :, None],
                tower_loads[band, :, None],
                self.effective[band, None],
            )[..., 0]
        return loads

    def _in_block(
        self, block: slice, displacement: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        """Return the `_rotor_sums` and `_tower_loads` at some of the instants, and two moments.

        The moments (2, elements) are the wind speed at the blade elements and its square, averaged
        over the blades and summed over these instants.
        """
        time, displacement = self.time[block], displacement[block]
        shares = self.turbine.kinematics.shares(self.azimuth[block])  # interpolate to each blade
        wind = self.at(time, self._element_positions(displacement, shares))
        speed = wind[..., 0].astype(float)
        moments = np.sum([speed, speed**2], axis=(1, 2)) / speed.shape[1]
        return self._rotor_sums(wind, shares), self._tower_loads(time, displacement), moments

    def _element_positions(self, displacement: np.ndarray, shares: np.ndarray) -> np.ndarray:
        """Return the positions (instants, blades, elements, 3) of the blade elements [m].

        The mean positions are tabulated at a few azimuths, and the weights `shares` (instants,
        blades, azimuths) interpolate them to the azimuth of each blade. The `displacement`
        (instants, coordinates) of the turbine shifts all elements with the hub.
        """
        state = self.turbine.state
        hub_per_coordinate = state.jacobian(state.perturbed_poses.apex)  # (3, coordinates)
        hub_shift = displacement @ hub_per_coordinate.T
        tabulated = self.turbine.aerodynamic.elements.points.position[0]  # (azimuths, elements, 3)
        return np.tensordot(shares, tabulated, 1) + hub_shift[:, None, None]

    def _rotor_sums(self, wind: np.ndarray, shares: np.ndarray) -> np.ndarray:
        """Return the weighted sums (instants, sums) of the wind (instants, blades, elements, 3).

        Each sum is a quantity that is linear in the wind, such as a load. Its `_weights` are
        tabulated at a few azimuths, to which the interpolation weights `shares` (instants, blades,
        azimuths) distribute the wind of each blade.
        """
        instants, blades = wind.shape[:2]
        wind_by_blade = wind.reshape(instants, blades, -1)
        wind_by_azimuth = shares.swapaxes(1, 2).astype(np.float32) @ wind_by_blade
        return wind_by_azimuth.reshape(instants, -1) @ self._weights / blades

    def _tower_loads(self, time: np.ndarray, displacement: np.ndarray) -> np.ndarray:
        """Return the generalised loads (instants, rows) of the turbulence on the tower.

        The drag nodes sample the field where the `displacement` (instants, coordinates) takes them.
        """
        aero = self.turbine.aerodynamic
        state = self.turbine.state
        # The derivatives of the positions have the shape (nodes, 3, coordinates).
        d_position = state.jacobian(aero.drag.points(state.perturbed_poses))
        nodes = aero.drag.points(state.pose) + np.tensordot(displacement, d_position, (1, 2))
        wind = self.at(time, nodes)  # (instants, nodes, 3)
        loads_per_wind = aero.drag.sensitivity @ aero.air.wind.axes  # (nodes, rows, 3)
        return np.tensordot(wind, loads_per_wind, ((1, 2), (0, 2)))

    def _std_about_effective(self, variances: np.ndarray, effective: np.ndarray) -> float:
        """Return the standard deviation [m/s] of the local about the rotor-effective wind speed.

        `variances` (elements,) are those of the local wind speed, and `effective` (frequencies,)
        holds Fourier amplitudes. Each element counts with the area that it sweeps.
        """
        blade = self.turbine.aerodynamic.air.aerodynamics.blade
        local_variance = np.average(variances, weights=blade.radius * blade.length)
        effective_variance = (np.abs(effective[1:]) ** 2).sum() / 2  # Parseval, without the mean
        return max(local_variance - effective_variance, 0.0) ** 0.5

    @cached_property
    def _weights(self) -> np.ndarray:
        """The turbine's `blade_weights` as a matrix (azimuths × elements × 3, sums)."""
        weights = self.turbine.blade_weights
        return weights.swapaxes(2, 3).reshape(-1, weights.shape[2]).astype(np.float32)
