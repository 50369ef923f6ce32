"""The nonlinear loads of a wind field on blades and tower, as a force of the harmonic balance.

In closed loop, the controller is simulated with a rigid rotor and its table of thrust and torque.
The loads of the blade elements replace both. The torque that they leave unbalanced on the
drivetrain changes the wind of that simulation, until the table gives the torque of the blades.

Theory: docs/theory/turbine.md#blade-loads-in-time
"""

from __future__ import annotations

import numpy as np

from fowtio_model.dynamics.force import Force, NonlinearForce
from fowtio_model.turbine.aero.blade_element import HIGHEST_TIP_SPEED_RATIO
from fowtio_model.turbine.aeroelastic.air_in_time import AirInTime, MapBlocks
from fowtio_model.turbine.aeroelastic.sampled_wind import WindOfField
from fowtio_model.turbine.control.in_record import WIND_CORRECTION, WIND_STEP
from fowtio_model.turbine.structure.blade import BLADE_DOFS
from fowtio_model.turbine.structure.kinematics import BLADE_CHANNELS, DRIVETRAIN, GENERATOR
from fowtio_model.turbine.structure.loads import LinearLoads

_SEAM = (1.0, 5.0)  # s at full scale from the ends of a record, over which the correction sets in
_LULL = (0.85 * HIGHEST_TIP_SPEED_RATIO, HIGHEST_TIP_SPEED_RATIO)  # over these, it fades out


class NonlinearBlades(Force, NonlinearForce):
    """All loads of the air and the periodic weight of the blades, less the linear terms.

    The first passes have the linear loads of the wind, because blade pitch and rotor speed do not
    follow the wind yet. The azimuth is that of their rotor speed. If the azimuth followed every
    pass, the blades would meet other gusts each time, and the passes could not converge.
    """

    name = "blade loads"
    weak = True
    repeated = True

    def __init__(self, wind: WindOfField, map_blocks: MapBlocks = map) -> None:
        """Prepare the blade loads in a wind field, for the iteration of the harmonic balance."""
        self.wind = wind
        self.turbine = wind.turbine
        self.record = wind.record
        # The controller is simulated with a rotor table instead of the blade elements. One more
        # unknown corrects the wind of that simulation [m/s], until both give the same torque.
        self.dofs = (*wind.dofs, WIND_CORRECTION)
        self.names = wind.names
        self.air = AirInTime(wind.turbine, wind.at, map_blocks, wind.record.allocate)
        self.passes = 0  # the calls of `residual` so far

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the load amplitudes (frequencies, dofs + 1 + channels) for the next iteration.

        The harmonic balance calls this once in each pass. The controller is simulated with a rigid
        rotor, whose wind is corrected until it has the torque of the blade elements. That
        correction [m/s] is an unknown too: the column after the turbine's DOFs, here and in
        `motion`.
        """
        motion, correction = motion[:, :-1], motion[:, -1]
        self.passes += 1
        # The first pass takes the linear wind loads, as the controller has not responded yet.
        if self.passes == 1:
            return np.insert(self.wind.residual(motion), len(self.turbine.dofs), 0.0, axis=1)
        # The azimuth is updated in pass 2 and then frozen, or else the blades would meet other
        # gusts in each pass. Linear loads give an idling speed poorly, hence one more update.
        if self.passes == 2 or (self.passes == 3 and self.turbine.idling):
            # The update changes the effective wind speed. The correction takes up that change, so
            # that their sum, the wind of the controller's simulation, stays the same.
            simulated_wind = self.wind.effective + correction
            linear = self.wind.residual(motion)  # it renews azimuth and effective wind speed
            correction = simulated_wind - self.wind.effective
            # The motion is still that in the gusts of the old azimuth, and too far off to be worth
            # the blade elements. An idling rotor needs them nevertheless, for its speed.
            if self.air.air.operating:
                return np.insert(linear, len(self.turbine.dofs), 0.0, axis=1)
        loads, correction = self._nonlinear(motion, correction)
        return np.insert(loads, len(self.turbine.dofs), correction, axis=1)

    def _nonlinear(
        self, motion: np.ndarray, correction: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return the nonlinear less the linear loads, and the next correction of the wind.

        All are Fourier amplitudes: `motion` (frequencies, dofs), the loads (frequencies, dofs +
        channels), and `correction` (frequencies,). The correction [m/s] is added to the wind of the
        controller's simulation, until its rotor table gives the torque of the blade elements.
        """
        turbine = self.turbine
        motion = motion.copy()
        motion[0] += 2 * self.wind.offset  # the amplitude at frequency zero is twice the mean
        # The total is the nonlinear load of the air plus the linear one of structure and generator.
        loads = self._in_time(motion) + self._linear(turbine.without_air, motion)
        if turbine.signals is not None:  # closed loop
            # The torque that remains on the generator becomes wind for the controller's simulation.
            wind_per_torque, thrust = turbine.equivalent_wind(self.record.omega)
            wanted = correction + wind_per_torque * loads[:, GENERATOR]
            change = self._attainable(wanted) - correction
            loads -= (change / wind_per_torque)[:, None] * thrust  # the table will add this thrust
            correction = correction + change
        # Subtract all that the linear equations have, their unsteady aerodynamics (`_lag`) too.
        # `row_selection` combines the generalised loads into those of the DOFs and channels.
        loads -= self._linear(turbine.with_air, motion)
        return loads @ turbine.row_selection.T - self._lag(motion), correction

    def _in_time(self, motion: np.ndarray) -> np.ndarray:
        """Return the loads (frequencies, rows) of the air and of the blades' periodic weight.

        They are evaluated in the time series of the motion (frequencies, dofs). The rows are the
        generalised forces and section loads of `Kinematics.load_names`.
        """
        turbine, record = self.turbine, self.record
        position = record.series(motion, WIND_STEP)
        velocity = record.series(record.rate(motion), WIND_STEP)
        loads = self._of_air(slice(None), position, velocity)
        if not self.air.air.operating:  # without wake and unsteady aerofoils, it has no memory
            self.instants = len(loads)
            self.last_excess = self._excess(loads, position, velocity)

        if turbine.rotates:  # the part of the blades' weight loads that varies with the azimuth
            orders, amplitudes = turbine.periodic_weight
            loads += (np.exp(1j * np.outer(self.wind.azimuth, orders)) @ amplitudes).real
        return record.amplitudes(loads)

    def change_at(
        self, instants: np.ndarray, position: np.ndarray, velocity: np.ndarray
    ) -> np.ndarray:
        """Return the change (instants, dofs) of the loads of the air, less their linear part."""
        # The last column is the correction of the wind, which only a controller needs.
        position, velocity = position[:, :-1] + self.wind.offset, velocity[:, :-1]
        excess = self._excess(self._of_air(instants, position, velocity), position, velocity)
        change = excess - self.last_excess[instants]
        self.last_excess[instants] = excess
        return np.pad(change, ((0, 0), (0, 1)))

    def _of_air(
        self, instants: np.ndarray | slice, position: np.ndarray, velocity: np.ndarray
    ) -> np.ndarray:
        """Return the loads (instants, rows) of the air in a motion (instants, dofs)."""
        turbine = self.turbine
        # These matrices P, V, W turn the DOFs y into ElastoDyn's coordinates x = P y and their
        # rates x' = V y + W y'. V is needed because the DOF `rotor_speed` is itself a rate.
        to_coordinates, to_rates, per_rate = turbine.coordinate_matrices
        coordinates = turbine.state.coordinates + position @ to_coordinates.T
        rates = position @ to_rates.T + velocity @ per_rate.T
        rates[:, GENERATOR] += turbine.state.rotor_speed
        if turbine.rotates:
            coordinates[:, GENERATOR] = self.wind.azimuth[instants] - turbine.kinematics.azimuth[0]
            coordinates[:, DRIVETRAIN] = 0.0  # the azimuth includes the twist of the shaft
        return self.air.generalised_loads(self.wind.time[instants], coordinates, rates)

    def _excess(self, loads: np.ndarray, position: np.ndarray, velocity: np.ndarray) -> np.ndarray:
        """Return the forces (instants, dofs) of loads of the air, less stiffness and damping."""
        turbine = self.turbine
        stiffness = turbine.with_air.stiffness - turbine.without_air.stiffness
        damping = turbine.with_air.damping - turbine.without_air.damping
        excess = loads + position @ stiffness.T + velocity @ damping.T
        return excess @ turbine.row_selection[: len(turbine.dofs)].T

    def _linear(self, loads: LinearLoads, motion: np.ndarray) -> np.ndarray:
        """Return the amplitudes (frequencies, rows) of f - K x - B x' - M x'' in a motion x."""
        velocity = self.record.rate(motion)
        amplitudes = -motion @ loads.stiffness.T - velocity @ loads.damping.T
        amplitudes -= self.record.rate(velocity) @ loads.mass.T
        amplitudes[0] += 2 * loads.force
        return amplitudes

    def _lag(self, motion: np.ndarray) -> np.ndarray:
        """Return the linear loads of dynamic inflow and unsteady aerofoils in a motion.

        Motion (frequencies, dofs) and result (frequencies, dofs + channels) are Fourier amplitudes.
        As in the solver, the load per motion is interpolated from the grid to the harmonics.
        """
        turbine, record = self.turbine, self.record
        if not turbine.has_lag:
            return np.zeros((len(motion), len(turbine.row_selection)), complex)
        return record.applied(turbine.lag(record.grid.omega), motion)

    def _attainable(self, correction: np.ndarray) -> np.ndarray:
        """Return the amplitudes of a wind correction that fades where it cannot balance the torque.

        The correction is added to the wind of the controller's simulation, so that its rotor table
        gives the torque of the blades. It would grow with each iteration in two places. In a lull,
        the tip speed ratio leaves the table, whose torque then hardly follows the wind. At the ends
        of the record, the simulated rotor speed has a small jump.
        """
        record = self.record
        mean = self.turbine.matrices
        wind_speed = mean.wind_speed + record.series(self.wind.effective, WIND_STEP)
        tip_speed = mean.rotor_speed * self.turbine.structure.rotor.diameter / 2
        tip_speed_ratio = tip_speed / np.maximum(wind_speed, 1e-6)
        in_table = np.interp(tip_speed_ratio, _LULL, (1.0, 0.0))
        series = in_table * record.series(correction, WIND_STEP)

        # Towards both ends of the record, the correction blends into its mean.
        time = self.wind.time
        from_ends = np.minimum(time, record.period - time) / record.time_scale
        weight = np.interp(from_ends, _SEAM, (0.0, 1.0))
        return record.amplitudes(weight * series + (1 - weight) * series.mean())


class SaturatingBlades(NonlinearBlades):
    """Parked or idling blades whose lift saturates in large motions, but which do not vibrate.

    The nonlinear loads are those of gusts and motions on a blade in its mean deflection. The
    vibration keeps its linear damping, because steady polars would exaggerate it in stall.

    These loads are evaluated once, in the motion that the linear ones give. Further passes would
    amplify a lightly damped resonance of the floater instead of converging.
    """

    repeated = False

    def final_channels(self, motion: np.ndarray) -> dict[str, np.ndarray]:
        """Return the loads of blade 1 in the final motion, whose peaks the stall must cut."""
        loads, _ = self._nonlinear(motion[:, :-1], motion[:, -1])
        by_channel = zip(self.names, loads.T[len(self.turbine.dofs) :], strict=True)
        return {name: values for name, values in by_channel if name.startswith(BLADE_CHANNELS)}

    def _nonlinear(
        self, motion: np.ndarray, correction: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        is_vibration = np.outer(self.record.omega > 0, np.isin(self.turbine.dofs, BLADE_DOFS))
        return super()._nonlinear(np.where(is_vibration, 0.0, motion), correction)
