"""The linear turbine in the degrees of freedom of the solver, with its channels.

The rotor speed is prescribed, or free while the rotor idles, or follows from the closed-loop
simulation. That simulation has a rigid rotor with the nonlinear thrust and torque. It is coupled by
the rotor-effective wind speed: the uniform wind that would cause the same torque as turbulence and
motion together. The difference between the simulated and the linear thrust and torque is added to
the loads of the blade elements, so that nothing is counted twice.

Loads are first formed in the "rows" of `Kinematics`. `row_selection` then combines these into the
equations of the degrees of freedom and the channels, "dofs + channels" in shapes.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Self

import numpy as np

from fowtio_model import fourier
from fowtio_model.conventions import PLATFORM_DOFS, even_angles
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.excitation import WIND_INPUTS, Excitation, input_spectra
from fowtio_model.dynamics.motion import real_product
from fowtio_model.environment.rotor_wind import ParkedSensitivity, RotorSensitivity, loaded_radii
from fowtio_model.environment.sea import SeaState
from fowtio_model.environment.wind import WindState
from fowtio_model.environment.wind_grid import WindGrid
from fowtio_model.frequencies import cached_by_grid
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.aeroelastic.aerodynamics import AXIAL, VELOCITY, AerodynamicLoads, Airflow
from fowtio_model.turbine.aeroelastic.cyclic_pitch import cyclic_flow, cyclic_loads
from fowtio_model.turbine.aeroelastic.lag import Lag
from fowtio_model.turbine.aeroelastic.quadratic import chordwise_cumulants
from fowtio_model.turbine.aeroelastic.stability import blade_damping, undamped_share
from fowtio_model.turbine.aeroelastic.turbulence import TurbulentLoads, wind_weights
from fowtio_model.turbine.control.response import ROTOR_SIGNALS, NacelleMotion
from fowtio_model.turbine.structure.channels import TurbineChannels, turbine_channels
from fowtio_model.turbine.structure.interface import LinearTurbine
from fowtio_model.turbine.structure.kinematics import (
    COORDINATES,
    DRIVETRAIN,
    GENERATOR,
    PITCH,
    THRUST_ROW,
    TORQUE_ROW,
    Kinematics,
)
from fowtio_model.turbine.structure.loads import (
    LinearLoads,
    MeanState,
    blade_weight,
    structural_loads,
)
from fowtio_model.turbine.structure.turbine import PitchInput, TurbineMatrices, TurbineStructure

AZIMUTHS = 12  # of a revolution; twice as many change no statistic of the scorecard by 0.4 %
_HARMONICS = 6  # multiples of the blade-passing frequency among the periodic loads
_SPEED, _PITCH, _TORQUE, _POWER, _THRUST = ROTOR_SIGNALS
_HUB_THRUST, _HUB_TORQUE = range(2)  # in arrays of the two aerodynamic loads on the hub


def rotor_azimuths(blades: int, azimuth: float | None) -> np.ndarray:
    """Return the azimuths [rad] of the blades of a locked rotor, or for None of a revolution."""
    count = AZIMUTHS if azimuth is None else blades
    return (azimuth or 0.0) + even_angles(count)


@dataclass(frozen=True, eq=False)
class AeroelasticTurbine(LinearTurbine):
    """The turbine with blade elements, linearised about a mean state.

    Attributes
    ----------
    air : Airflow or None
        None in calm air.
    idling : bool
        Whether `rotor_speed` is a degree of freedom without generator torque.
    coasting : bool
        Whether the rotor turns freely in calm air, and so keeps its angular momentum.
    signals : (5,) array or None
        Means of the `ROTOR_SIGNALS` in closed loop, where they are degrees of freedom.
    turbulence, grid : WindState, WindGrid or None
        None in steady wind.
    speed_levels : tuple of float
        Equally probable deviations of the rotor speed [rad/s].
    all_components : bool
        Whether the forces of the yaw bearing are channels.
    reports_thrust : bool
        Whether the aerodynamic thrust of a parked or idling rotor is a channel.
    """

    state: MeanState
    air: Airflow | None = None
    idling: bool = False
    signals: np.ndarray | None = None
    turbulence: WindState | None = None
    grid: WindGrid | None = None
    speed_levels: tuple[float, ...] = (0.0,)
    all_components: bool = False
    reports_thrust: bool = False
    coasting: bool = False

    condensed = False
    __repr__ = brief_repr

    @property
    def kinematics(self) -> Kinematics:
        """The kinematics of the mean state."""
        return self.state.kinematics

    @property
    def locked(self) -> bool:
        """Whether the rotor rests at a known azimuth."""
        return self.kinematics.locked

    @property
    def rotates(self) -> bool:
        """Whether the rotor is averaged over the azimuth."""
        return not self.locked

    @property
    def structure(self) -> TurbineStructure:
        """The structural data, with the yaw angle of the nacelle."""
        return self.kinematics.structure

    @property
    def heel(self) -> np.ndarray:
        """Roll, pitch and yaw (3,) of the platform in the mean state [rad]."""
        return self.state.coordinates[3:6]

    @property
    def loads_blades(self) -> bool:
        """Whether the turbine stands in wind."""
        return self.air is not None

    @property
    def operating(self) -> bool:
        """Whether the rotor produces power."""
        return self.air is not None and self.air.operating

    @property
    def stalls(self) -> bool:
        """Whether the rotor is parked or idles in wind."""
        return self.loads_blades and not self.operating

    @cached_property
    def lull_induction(self) -> float:
        """See `AerodynamicLoads.lull_induction`; zero unless the rotor operates."""
        return self.aerodynamic.lull_induction if self.operating else 0.0

    @cached_property
    def least_damped_blade(self) -> tuple[float, float] | None:
        """Azimuth [rad] and damping ratio at the minimum of `blade_damping`."""
        if self.locked or not self.stalls:
            return None
        ratios = blade_damping(self.aerodynamic)
        k = ratios.round(6).argmin()  # rounding errors must not decide between equal azimuths
        return self.kinematics.azimuth[k], ratios[k]

    @cached_property
    def stalled_share(self) -> float:
        """The `undamped_share` at the worst azimuth; zero unless the rotor is parked or idles."""
        return float(undamped_share(self.aerodynamic).max()) if self.stalls else 0.0

    @property
    def may_stop(self) -> bool:
        """Whether the periodic torque can bring an idling rotor to rest, if inertia is ignored.

        This is so if the variation of the speed that balances this torque exceeds the mean speed.
        """
        if not self.idling:
            return False
        rotor = self.dofs.index(_SPEED)
        _, amplitudes = self.periodic
        # The DOF is a speed, so its "stiffness" is the torque per unit of rotor speed.
        speed_variation = np.abs(amplitudes[:, rotor]).sum() / self.loads.stiffness[rotor, rotor]
        return abs(speed_variation) > abs(self.state.rotor_speed)

    @cached_property
    def dofs(self) -> tuple[str, ...]:
        """The degrees of freedom; they include all six platform motions."""
        elastic = (dof for dof in COORDINATES[6:GENERATOR] if dof in self.kinematics.dofs)
        dofs = (*PLATFORM_DOFS, *elastic)
        if self.signals is not None:
            return (*dofs, *ROTOR_SIGNALS)
        return (*dofs, _SPEED) if self.idling else dofs

    @cached_property
    def _is_signal(self) -> np.ndarray:
        return np.isin(self.dofs, ROTOR_SIGNALS)

    def _mean(self, signal: str) -> float:
        assert self.signals is not None
        return self.signals[ROTOR_SIGNALS.index(signal)]

    @cached_property
    def aerodynamic(self) -> AerodynamicLoads:
        """The loads of the air, which must not be calm."""
        assert self.air is not None
        return AerodynamicLoads(self.state, self.air)

    @cached_property
    def _structural(self) -> LinearLoads:
        return structural_loads(self.state)

    @cached_property
    def _hub_rows(self) -> list[int]:
        """The indices of the aerodynamic thrust and torque among the rows."""
        return [self.kinematics.load_names.index(row) for row in (THRUST_ROW, TORQUE_ROW)]

    @property
    def hub_loads(self) -> np.ndarray:
        """Aerodynamic thrust [N] and torque [N m] (2,) in the mean state."""
        return self.aerodynamic.periodic[:, self._hub_rows].mean(axis=0)

    def _unit(self, dof: str) -> np.ndarray:
        """Return the unit vector (dofs,) of a degree of freedom; zero if the turbine lacks it."""
        return np.array([float(dof == other) for other in self.dofs])

    @cached_property
    def coordinate_matrices(self) -> np.ndarray:
        """The matrices P, V, W (3, coordinates, dofs) from the DOFs y to the `COORDINATES` x.

        The coordinates are ElastoDyn's DOFs and the blade pitch. They are x = P y, and their rates
        are x' = V y + W y'. V is needed because the solver's DOF `rotor_speed` is a rate itself.

        In closed loop, `rotor_speed` is the angular momentum of rotor and generator over their
        inertia. The generator then turns against the nacelle and the vibration of the rotor. So
        does that of a coasting rotor, whose angular momentum is constant.
        """
        # A structural DOF is the coordinate of the same name. The `ROTOR_SIGNALS` get an empty
        # name, which matches no coordinate, so their columns start as zeros.
        structural_dofs = tuple(dof if dof not in ROTOR_SIGNALS else "" for dof in self.dofs)
        rate_per_dof_rate = reindex(np.eye(len(COORDINATES)), COORDINATES, structural_dofs)  # W
        position = rate_per_dof_rate.copy()  # P
        rate_per_dof = 0 * rate_per_dof_rate  # V
        position[PITCH] = self._unit(_PITCH)
        rate_per_dof[GENERATOR] = self._unit(_SPEED)
        if self.signals is not None or self.coasting:
            # With the generator's rows M and B of mass and damping, and its diagonal entry J of M,
            # the angular momentum is J rotor_speed = M x' + B x. Solve it for the generator's rate.
            mass = self._structural.mass[GENERATOR]
            damping = self._structural.damping[GENERATOR]
            rate_per_dof[GENERATOR] -= damping @ rate_per_dof_rate / mass[GENERATOR]
            rate_per_dof_rate[GENERATOR] = -mass @ rate_per_dof_rate / mass[GENERATOR]
        return np.stack([position, rate_per_dof, rate_per_dof_rate])

    @cached_property
    def _open_loop(self) -> LinearLoads:
        """The loads (rows, dofs) of structure, generator and linear aerodynamics."""
        if self.air is None:
            return self.without_air
        return self._per_dof(
            self._structural + self.aerodynamic.rotor + self.aerodynamic.drag.linear
        )

    @cached_property
    def without_air(self) -> LinearLoads:
        """The loads (rows, dofs) of the structure and the generator alone."""
        return self._per_dof(self._structural)

    @property
    def with_air(self) -> LinearLoads:
        """The loads (rows, dofs) of structure, generator and air, before `row_selection`."""
        return self._open_loop if self.signals is None else self._with_simulated_thrust

    def _per_dof(self, total: LinearLoads) -> LinearLoads:
        """Transform loads (rows, coordinates) to the DOFs, and add the torque of the generator.

        ElastoDyn's coordinates are x = P y, and their rates x' = V y + W y', for the DOFs y.
        Stiffness, damping and mass therefore become K P + B V, B W + M V and M W.
        """
        position, velocity, rates = self.coordinate_matrices
        stiffness = total.stiffness @ position + total.damping @ velocity
        force = total.force.copy()
        if self.signals is not None:  # in closed loop, the generator torque is a DOF
            ratio = self.structure.drivetrain.torque_ratio
            stiffness[GENERATOR] += ratio * self._unit(_TORQUE)
            force[GENERATOR] -= ratio * self._mean(_TORQUE)
        damping = total.damping @ rates + total.mass @ velocity
        return LinearLoads(
            force=force, mass=total.mass @ rates, damping=damping, stiffness=stiffness
        )

    @cached_property
    def _hub_per_wind(self) -> np.ndarray:
        """Thrust and torque (2,) per m/s of uniform wind."""
        return self.aerodynamic.wind_loads[0][self._hub_rows, 0]

    @cached_property
    def _relative_wind(self) -> np.ndarray:
        """The rotor-effective wind speed (2, dofs) per unit displacement and per unit velocity.

        It is the uniform wind that would change the rotor torque as much as the motion does.
        """
        loads = self._open_loop
        # The generator's equation holds the shaft torque. Only structural motions count, so the
        # columns of rotor speed, blade pitch and the other signals are set to zero.
        torque = -np.stack([loads.stiffness, loads.damping])[:, GENERATOR] * ~self._is_signal
        return torque / self._hub_per_wind[_HUB_TORQUE]

    @cached_property
    def _unit_hub_loads(self) -> np.ndarray:
        """The generalised loads (rows, 2) of a pure unit thrust and of a pure unit torque.

        Both are spread along the blades in proportion to the element forces per unit of axial wind.
        They apply the thrust and torque of the rigid-rotor simulation to the elastic turbine.
        """
        air = self.aerodynamic
        # Sum over azimuths a and elements e, for each generalised load p and for the axial and the
        # tangential force i. The two columns are then combined to pure thrust and pure torque.
        loads = np.einsum("aepi,ei->pi", air.unit_loads, air.slopes[..., AXIAL].mean(axis=0))
        return loads @ np.linalg.inv(loads[self._hub_rows])

    @cached_property
    def row_selection(self) -> np.ndarray:
        """The matrix (dofs + channels, rows) that combines rows into equations and channels.

        The rows are the generalised forces and section loads that `Kinematics.load_names` names.
        """
        # The speed of an idling rotor follows from the balance of torque on the generator.
        renamed = {_SPEED: COORDINATES[GENERATOR]} if self.idling else {}
        equations = tuple(renamed.get(dof, dof) for dof in self.dofs)
        names = self.kinematics.load_names
        selection = reindex(np.eye(len(names)), names, equations, 0)
        selection = np.vstack([selection, self.channels.selection])
        if self.signals is not None:
            # In closed loop, the rotor simulation balances the shaft torque. Any torque Q left in
            # the generator's row is therefore cancelled by -Q, spread over the blades. Each result
            # thus loses Q times its value under a unit torque, and Q is what this column weights.
            selection[:, GENERATOR] -= selection @ self._unit_hub_loads[:, _HUB_TORQUE]
        return selection

    def _less_thrust(self, loads: np.ndarray, thrust: np.ndarray) -> np.ndarray:
        """Combine generalised loads (..., rows, inputs) into those of the DOFs and the channels.

        In closed loop, the thrust (..., inputs) that the simulation supplies is left out.
        """
        product = real_product if np.iscomplexobj(loads) else np.matmul
        combined = product(self.row_selection, loads)
        if self.signals is not None:
            per_thrust = self.row_selection @ self._unit_hub_loads[:, [_HUB_THRUST]]
            combined -= per_thrust * thrust[..., None, :]
        return combined

    @cached_property
    def _with_simulated_thrust(self) -> LinearLoads:
        """The linear loads, in which the simulated closed-loop thrust replaces the linear thrust.

        Loads have the form force - stiffness y - damping y' for the DOFs y. The linear less the
        simulated thrust is written in this form too. That excess is distributed along the blades,
        and subtracted from every generalised load.
        """
        loads = self._open_loop
        thrust_row = self._hub_rows[_HUB_THRUST]

        # The linear thrust follows the rotor-effective wind speed, the rotor speed and the pitch.
        thrust_stiffness, thrust_damping = -self._hub_per_wind[_HUB_THRUST] * self._relative_wind
        speed_and_pitch_mask = self._unit(_SPEED) + self._unit(_PITCH)
        thrust_stiffness = thrust_stiffness + loads.stiffness[thrust_row] * speed_and_pitch_mask

        # The simulated thrust is its mean plus a DOF. Subtracting that DOF is a stiffness of +1.
        thrust_stiffness = thrust_stiffness + self._unit(_THRUST)
        excess = loads.force[thrust_row] - self._mean(_THRUST)
        distribution = self._unit_hub_loads[:, _HUB_THRUST]
        return replace(
            loads,
            force=loads.force - distribution * excess,
            damping=loads.damping - np.outer(distribution, thrust_damping),
            stiffness=loads.stiffness - np.outer(distribution, thrust_stiffness),
        )

    @cached_property
    def loads(self) -> LinearLoads:
        """The mean force, mass, damping and stiffness (dofs + channels, dofs) of the turbine.

        The first rows are the equations of motion. Each further row gives one output channel as
        force - stiffness y - damping y' - mass y'', for the DOFs y about their mean.
        """
        dof_count = len(self.dofs)
        loads = self.with_air.combined(self.row_selection)
        # The rates of ElastoDyn's coordinates are velocity @ y + rates @ y' for the DOFs y.
        _, velocity, rates = self.coordinate_matrices

        def set_channel(
            name: str, mean: float, d_position: np.ndarray, d_velocity: np.ndarray
        ) -> None:
            """Make a channel equal to mean + d_position · y + d_velocity · y' for the DOFs y."""
            row = dof_count + self.channels.names.index(name)
            loads.force[row] = mean
            loads.stiffness[row] = -d_position
            loads.damping[row] = -d_velocity

        speed = self.state.rotor_speed
        if "RotSpeed" in self.channels.names:
            set_channel(
                "RotSpeed", speed, velocity[GENERATOR], rates[GENERATOR] + rates[DRIVETRAIN]
            )
        if self.signals is not None:
            # In closed loop, rotor speed, blade pitch and the other signals are DOFs. A unit
            # stiffness sets each equal to the load that `RotorFeedback` applies to it.
            loads.stiffness[:dof_count] += np.diag(self._is_signal)
            # The simulated power is that at `rotor_speed`. The generator's speed differs from it by
            # a slip, which adds the power torque × slip.
            torque = self._mean(_POWER) / speed
            slip = velocity[GENERATOR] - self._unit(_SPEED)
            d_position = self._unit(_POWER) + torque * slip
            set_channel("GenPwr", self._mean(_POWER), d_position, torque * rates[GENERATOR])
        return loads

    @cached_property
    def point(self) -> np.ndarray:
        """The mean state (dofs,) in the degrees of freedom."""
        mean_by_name = dict(zip(COORDINATES, self.state.coordinates, strict=True))
        mean_by_name[_SPEED] = self.state.rotor_speed
        if self.signals is not None:
            mean_by_name |= dict(zip(ROTOR_SIGNALS, self.signals, strict=True))
        return np.array([mean_by_name[dof] for dof in self.dofs])

    @cached_property
    def wind_loads(self) -> np.ndarray:
        """Loads (dofs + channels, 4) per unit wind input, without lags, at constant signals."""
        if self.air is None:
            return np.zeros((len(self.row_selection), WIND_INPUTS))
        thrust = self._hub_per_wind[_HUB_THRUST] * np.eye(WIND_INPUTS)[0]
        return self._less_thrust(np.add(*self.aerodynamic.wind_loads), thrust)

    @property
    def wind_forces(self) -> np.ndarray:
        """The generalised forces (dofs, 4) per unit of the wind inputs."""
        return self.wind_loads[: len(self.dofs)]

    @property
    def pitch_derivative(self) -> np.ndarray:
        """Loads (dofs + channels,) per radian of a blade pitch that is no DOF, without lags."""
        stiffness = self._structural.stiffness + self.aerodynamic.rotor.stiffness
        return -self.row_selection @ stiffness[:, PITCH]

    def _cyclic_pitch_rows(self, omega: np.ndarray) -> np.ndarray:
        """Return the generalised loads (frequencies, rows, 2) of the cyclic pitch, with lags."""
        air = self.aerodynamic
        loads = np.tile(cyclic_loads(air) + 0j, (len(omega), 1, 1))
        if self._lag is not None:
            loads += self._lag.flow_loads(omega, air, cyclic_flow(air))
        return loads

    @cached_property
    def cyclic_pitch_wind(self) -> np.ndarray:
        """The rotor-effective wind speed (2,) [m/s] per radian of a steady cosine and sine pitch.

        It has their torque, which does not cancel between the blades in shear or skewed flow.
        """
        steady = np.zeros(1)
        wind_per_torque, _ = self.equivalent_wind(steady)
        return (wind_per_torque * self._cyclic_pitch_rows(steady)[0, GENERATOR]).real

    def cyclic_pitch_loads(self, omega: np.ndarray) -> np.ndarray:
        """Return the loads (frequencies, dofs + channels, 2) per radian of cosine and sine pitch.

        In closed loop, the rotor simulation supplies thrust and torque of the `cyclic_pitch_wind`.
        """
        blades = self._cyclic_pitch_rows(omega)
        no_wind = None if self._lag is None else np.zeros((len(self._lag.patterns), 2))
        return self.lagged_wind_loads(omega, blades, no_wind, 0 * blades, self.cyclic_pitch_wind)

    @cached_property
    def channels(self) -> TurbineChannels:
        """The output channels, with rotor speed and power if these can vary."""
        signals = []
        if _SPEED in self.dofs or "drivetrain" in self.dofs:
            signals.append("RotSpeed")
        if self.signals is not None:  # closed loop
            signals.append("GenPwr")
        return turbine_channels(
            self.state, signals, all_components=self.all_components, thrust=self.reports_thrust
        )

    @cached_property
    def matrices(self) -> TurbineMatrices:
        """The turbine's equations of motion, without the frequency-dependent aerodynamic lags."""
        dof_count = len(self.dofs)
        # The first rows of the loads are the equations of motion; the output channels follow.
        loads = self.loads
        structure = self.structure
        source = "structural data of the deck"
        if self.air is not None:
            source += ", blades and tower in the air"
        controls = None
        if self.operating and self.signals is None:  # in open loop, the blade pitch is an input
            controls = PitchInput(self.state.coordinates[PITCH], self.pitch_derivative[:dof_count])
        longitudinal, gradients = 0, slice(2, None)  # among the wind inputs
        return TurbineMatrices(
            dofs=self.dofs,
            mass=loads.mass[:dof_count],
            damping=loads.damping[:dof_count],
            stiffness=loads.stiffness[:dof_count],
            force=loads.force[:dof_count],
            point=self.point,
            wind_force=self.wind_loads[:dof_count, longitudinal],
            gradient_force=self.wind_loads[:dof_count, gradients].T,
            wind_speed=self.air.wind.speed if self.air else 0.0,
            rotor_speed=self.state.rotor_speed,
            source=source,
            sampling=self._sampling() if self.air else None,
            frame=structure.frame(self.kinematics.heading),
            controls=controls,
        )

    def _sampling(self) -> RotorSensitivity | ParkedSensitivity:
        """Return how strongly the wind at each place loads the turbine, to filter the hub wind."""
        if self.aerodynamic.air.operating:
            return self._operating_sensitivity()
        return self._parked_sensitivity()

    def _operating_sensitivity(self) -> RotorSensitivity:
        """Return the axial force per length of blade and per unit axial wind, over the radius."""
        aero = self.aerodynamic
        rotor = self.structure.rotor
        blade = aero.air.aerodynamics.blade
        radius, step = loaded_radii(rotor.diameter / 2)
        weight = aero.slopes[..., AXIAL, AXIAL].mean(axis=0) / blade.length  # mean over the azimuth
        return RotorSensitivity(
            radius=radius,
            weight=np.interp(radius, blade.radius * np.cos(rotor.cone), weight),
            step=step,
            blades=rotor.blades,
            rotor_speed=self.state.rotor_speed,
            speed_std=float(np.std(self.speed_levels)),
        )

    def _parked_sensitivity(self) -> ParkedSensitivity:
        """Return the longitudinal and lateral force per unit wind at points of blades and tower."""
        aero = self.aerodynamic
        rotor = self.structure.rotor
        axes = aero.air.wind.axes

        # The aerodynamics are known at evenly spaced azimuths. Take those at which a blade stands.
        at_blades = slice(None, None, len(aero.flow) // rotor.blades)
        # The first three generalised loads are the force vector, here per unit of the axial and the
        # tangential flow. They count all blades, so they are divided by their number.
        force_per_flow = aero.sensitivity[at_blades, :, :3, VELOCITY]
        force_per_wind = force_per_flow @ aero.elements.axes[0, at_blades] / rotor.blades
        # `forces` (points, 3, 3) is the force vector per unit wind vector on blades and tower.
        forces = np.vstack([force_per_wind.reshape(-1, 3, 3), aero.drag.sensitivity[:, :3]])
        points = (
            aero.elements.points.position[0, at_blades].reshape(-1, 3),
            aero.drag.points(self.state.pose)[0],
        )
        # The columns k of `axes` are the longitudinal, lateral and vertical wind direction. At each
        # point n, the first two winds count with the force in their own direction.
        weight = np.einsum("ik,nij,jk->kn", axes, forces, axes)[:2]
        across_wind = axes[:, 1:]
        return ParkedSensitivity(position=np.vstack(points) @ across_wind, weight=weight)

    @property  # if it were cached, `plant` would keep the turbine's arrays in a reference cycle
    def nacelle(self) -> NacelleMotion:
        """The motions per DOF that the closed-loop simulation of the rotor takes as inputs.

        They are the translation of the hub along the shaft, the pitch of the nacelle, the change of
        the rotor-effective wind speed by the motion, and the slip of the generator.
        """
        state = self.state
        pose = self.state.pose
        # For the DOFs y, ElastoDyn's coordinates have the rates x' = V y + W y'.
        _, rate_per_displacement, rate_per_velocity = self.coordinate_matrices  # V and W
        wind_per_displacement, wind_per_velocity = self._relative_wind

        # `along` and `pitch` are derivatives with respect to each free coordinate x. The hub (apex)
        # moves along the shaft, and the nacelle pitches as its z axis tips towards its x axis.
        shaft_axis = pose.shaft[0, :, 0]
        nacelle_x = pose.nacelle[0, :, 0]
        along = state.central_difference(state.perturbed_poses.apex) @ shaft_axis
        pitch = state.central_difference(state.perturbed_poses.nacelle[..., 2]) @ nacelle_x

        # The slip is the speed of the generator less the DOF `rotor_speed`.
        slip_per_displacement = rate_per_displacement[GENERATOR] - self._unit(_SPEED)
        slip_per_velocity = rate_per_velocity[GENERATOR]
        return NacelleMotion(
            dofs=self.dofs,
            hub_along_shaft=state.padded_with_locked(along) @ rate_per_velocity,
            pitch=state.padded_with_locked(pitch) @ rate_per_velocity,
            blades=-wind_per_velocity,  # blades that move downwind lose that much wind
            wind_gain=wind_per_displacement,
            slip=np.stack([slip_per_displacement, slip_per_velocity]),
            plant=self._plant,
        )

    @cached_by_grid
    def _plant(self, omega: np.ndarray) -> np.ndarray:
        """Return the transfer functions (frequencies, 3, 6) of the rotor that is controlled.

        The outputs are thrust, unbalanced torque and electrical power. The inputs are the
        rotor-effective wind speed and the `ROTOR_SIGNALS`: rotor speed, blade pitch, generator
        torque, power and thrust.
        """
        # Thrust and torque per unit of each DOF, -(K + iω B), and per unit wind speed. The
        # `ROTOR_SIGNALS` are among the DOFs, and only their columns are kept.
        loads = self._open_loop
        rows = [self._hub_rows[_HUB_THRUST], GENERATOR]
        d_dofs = -loads.stiffness[rows] - 1j * omega[:, None, None] * loads.damping[rows]
        d_wind = np.tile(self._hub_per_wind + 0j, (len(omega), 1))
        if self._lag is not None:  # dynamic inflow or unsteady aerofoils
            d_dofs = d_dofs + self._lagged(omega)[:, rows]
            d_wind = d_wind + self._hub_lag(omega)
        hub = np.concatenate([d_wind[..., None], d_dofs[..., self._is_signal]], axis=-1)

        # The power P is proportional to the rotor speed Ω and the generator torque Q, so its
        # derivatives are P / Ω and P / Q.
        assert self.signals is not None
        speed, _, torque, power, _ = self.signals  # mean values
        d_torque = power / torque if torque else 0.0
        electrical = np.tile([0.0, power / speed, 0.0, d_torque, 0.0, 0.0], (len(omega), 1, 1))
        return np.concatenate([hub, electrical], axis=1)

    @cached_property
    def _lag(self) -> Lag | None:
        if self.air is None or not self.aerodynamic.has_lag:
            return None
        return Lag(self.aerodynamic, self.coordinate_matrices[:2], self.coordinate_matrices[2])

    @property
    def has_lag(self) -> bool:
        """Whether `lag` is defined."""
        return self.air is not None and self.aerodynamic.has_lag

    @cached_by_grid
    def _lagged(self, omega: np.ndarray) -> np.ndarray:
        """Return the loads that dynamic inflow and unsteady aerofoils add to the quasi-steady ones.

        The result (frequencies, rows, dofs) holds each generalised load (row) per unit motion at
        omega [rad/s]. It is that of the open loop; `lag` adapts it to a rotor with a controller.
        """
        assert self._lag is not None
        return self._lag.motion_loads(omega)

    @cached_by_grid
    def _hub_lag(self, omega: np.ndarray) -> np.ndarray:
        """Return the lag of thrust and torque (frequencies, 2) per m/s of uniform wind."""
        assert self._lag is not None
        return self._lag.wind_loads(omega, self._lag.patterns[:, :1], self._hub_rows)[..., 0]

    def equivalent_wind(self, omega: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the uniform wind that causes a unit torque, and the loads of its thrust.

        The wind speed (frequencies,) is in m/s per N m, at omega [rad/s]. The thrust of that wind
        is spread over the blades, which gives generalised forces and section loads
        (frequencies, rows).
        """
        loads = np.tile(self._hub_per_wind, (len(omega), 1))
        if self.has_lag:
            loads = loads + self._hub_lag(omega)
        thrust, torque = loads.T
        return 1 / torque, np.outer(thrust / torque, self._unit_hub_loads[:, _HUB_THRUST])

    @cached_by_grid
    def lag(self, omega: np.ndarray) -> np.ndarray:
        """Return what dynamic inflow and unsteady aerofoils add to `loads` at omega [rad/s].

        The result (frequencies, dofs + channels, dofs) is the load per unit motion.
        """
        # `row_selection` combines the generalised loads (rows) into equations and channels.
        lag_loads = self._lagged(omega)  # (frequencies, rows, dofs)
        has_controller = self.signals is not None
        if not has_controller:
            return real_product(self.row_selection, lag_loads)

        # A rotor with a controller is simulated separately. Its inertia balances any torque beyond
        # the simulated one, so the torque's column of the selection also gets the inertia loads.
        selection = self.row_selection.copy()
        selection[:, [GENERATOR]] += self.row_selection @ self._inertia_per_torque
        loads = real_product(selection, lag_loads)
        # The simulated thrust and torque contain a part of the lags, which must count only once.
        simulated_lag = self._simulated_hub_lag(omega, lag_loads)
        loads -= real_product(selection @ self._unit_hub_loads, simulated_lag)
        return loads

    def _simulated_hub_lag(self, omega: np.ndarray, lag_loads: np.ndarray) -> np.ndarray:
        """Return the lag of thrust and torque (frequencies, 2, dofs) in the closed-loop simulation.

        `lag_loads` (frequencies, rows, dofs) are all loads that dynamic inflow and unsteady
        aerofoils add per unit of each DOF, at omega [rad/s]. The simulation of the rotor has two
        of their causes: the DOFs that are its own signals, such as rotor speed and blade pitch,
        and the change of the rotor-effective wind speed by the motion.
        """
        thrust_and_torque = lag_loads[:, self._hub_rows]
        hub_lag = thrust_and_torque * self._is_signal  # zero for the DOFs that are no signals

        wind_per_displacement, wind_per_velocity = self._relative_wind
        wind_per_dof = wind_per_displacement + 1j * omega[:, None] * wind_per_velocity
        lag_per_wind = self._hub_lag(omega)  # (frequencies, 2)
        hub_lag += lag_per_wind[..., None] * wind_per_dof[:, None]
        return hub_lag

    @property
    def _inertia_per_torque(self) -> np.ndarray:
        """The inertia loads (rows, 1) of the rotor when a unit torque accelerates it."""
        inertia = self._structural.mass[:, GENERATOR, None]
        return -inertia / inertia[GENERATOR]

    @cached_property
    def _needed(self) -> np.ndarray:
        """Whether each row (rows,) enters the equations, a channel or the simulation."""
        needed = np.abs(self.row_selection).max(axis=0) > 0
        needed[self._hub_rows] |= self.signals is not None
        return needed

    @property
    def blade_weights(self) -> np.ndarray:
        """The weights (azimuths, elements, quantities, 3) of the wind vector at each blade element.

        Each quantity is a weighted sum of the wind over the rotor: the four wind inputs, the
        generalised loads, and the sums that drive dynamic inflow and unsteady aerofoils. `_needed`
        is a mask of the generalised loads that are in use.
        """
        # The rotor-effective wind speed is the torque over that of a uniform wind of 1 m/s.
        select_torque = np.eye(len(self._needed))[self._hub_rows[_HUB_TORQUE]]
        effective = select_torque / self._hub_per_wind[_HUB_TORQUE]
        sums = None if self._lag is None else self._lag.weights
        return wind_weights(
            self.aerodynamic, effective if self.operating else None, self._needed, sums
        )

    @cached_property
    def _turbulent(self) -> TurbulentLoads:
        assert self.turbulence is not None
        assert self.grid is not None
        weights = self.blade_weights
        return TurbulentLoads(
            self.aerodynamic, self.turbulence, self.grid, weights, self._needed, self.speed_levels
        )

    @cached_by_grid
    def wind_inputs(self, omega: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the spectra of uncorrelated wind inputs, and the loads per unit of each.

        Their shapes are (inputs, frequencies) and (frequencies, dofs + channels, inputs). In steady
        wind, the inputs are the longitudinal and lateral speed and two gradients, with zero
        spectra. In turbulence, these four are followed by a few loads that they do not explain.
        Each input is then only the part that is uncorrelated with the earlier inputs.
        """
        # In steady wind, the loads (frequencies, rows, inputs) on blades and tower are the same at
        # all frequencies.
        spectra = np.zeros((WIND_INPUTS, len(omega)))
        blades, tower = [
            np.tile(loads + 0j, (len(omega), 1, 1)) for loads in self.aerodynamic.wind_loads
        ]
        # For dynamic inflow and unsteady aerofoils (the lags), the wind over the disk is expanded
        # in a few shapes. `sums` (..., shapes, inputs) holds their amplitudes per unit input.
        sums = None if self._lag is None else self._lag.patterns
        if self.turbulence is not None:
            spectra, blades_and_sums, tower = self._turbulent.inputs(omega)
            load_count = tower.shape[1]  # the number of rows, which is the same for the blades
            blades, sums = np.split(blades_and_sums, [load_count], axis=1)
        effective = np.eye(len(spectra))[0]  # the first input is the rotor-effective wind speed
        return spectra, self.lagged_wind_loads(omega, blades, sums, tower, effective)

    def wind_at_rotor_speeds(self, omega: np.ndarray, levels: np.ndarray) -> np.ndarray:
        """See `TurbulentLoads.at_rotor_speeds`."""
        return self._turbulent.at_rotor_speeds(omega, levels)

    @cached_by_grid
    def gust_cumulants(self, omega: np.ndarray) -> dict[str, np.ndarray]:
        """See `chordwise_cumulants`; there are none in operation or in steady wind."""
        if self.turbulence is None or not self._turbulent.quadratic:
            return {}
        return chordwise_cumulants(self.aerodynamic, self.turbulence, omega)

    def lagged_wind_loads(
        self,
        omega: np.ndarray,
        blades: np.ndarray,
        sums: np.ndarray | None,
        tower: np.ndarray,
        effective: np.ndarray,
    ) -> np.ndarray:
        """Return the loads (frequencies, dofs + channels, inputs) of wind inputs, with their lags.

        The lags are those of dynamic inflow and unsteady aerofoils. In closed loop, the thrust and
        torque that the rotor simulation supplies are left out.

        Parameters
        ----------
        omega : (frequencies,) array
            Angular frequencies [rad/s].
        blades, tower : (frequencies, rows, inputs) complex array
            Generalised loads of the wind on the blades and on the tower, without lags.
        sums : (..., sums, inputs) array
            The weighted sums of the flow through which the lags act; see `Lag`.
        effective : (..., inputs) array
            The rotor-effective wind speed, which the closed-loop simulation has.
        """
        thrust, torque = self._hub_per_wind  # per m/s of the effective wind speed
        if self._lag is None or sums is None:
            return self._less_thrust(blades + tower, thrust * effective)

        loads = blades + self._lag.wind_loads(omega, sums)
        if self.signals is not None:  # closed loop
            # The simulation supplies the thrust and torque of the effective wind speed, so the
            # generalised loads (frequencies, rows, 1) per m/s of their lags are removed here.
            simulated_lag = self._unit_hub_loads @ self._hub_lag(omega)[..., None]
            loads -= simulated_lag * effective[..., None, :]
            # Torque beyond the simulated one accelerates the rotor, which adds inertia loads.
            loads += self._inertia_per_torque * (loads[:, GENERATOR] - torque * effective)[:, None]
        loads += tower
        return self._less_thrust(loads, thrust * effective)

    def excitation(
        self,
        omega: np.ndarray,
        seas: Sequence[SeaState],
        wind: WindState | None,
        headings: Sequence[float] | None = None,
    ) -> Excitation:
        """Return the spectra of the seas and of the wind inputs, with the loads of the wind.

        `wind` is not used, because this turbine holds its turbulent wind in `turbulence`.
        """
        waves = input_spectra(omega, seas, headings=headings)
        if self.air is None:
            return waves
        spectra, loads = self.wind_inputs(waves.omega)
        return replace(
            waves, wind_spectrum=spectra[0], turbulence_spectra=spectra[1:], wind_loads=loads
        )

    def in_turbulence(self, wind: WindState, grid: WindGrid) -> Self:
        """Return the turbine with the same mean state in another turbulent wind."""
        return replace(self, turbulence=wind, grid=grid)

    @cached_property
    def _in_steady_wind(self) -> Self:
        return replace(self, turbulence=None)

    def wind_lag(self, omega: np.ndarray) -> np.ndarray:
        """Return the lag loads (frequencies, dofs + channels, 4) per unit wind input."""
        # In turbulence, the loads of an input include those of all that is correlated with it.
        return self._in_steady_wind.wind_inputs(omega)[1] - self.wind_loads

    @cached_property
    def periodic_weight(self) -> tuple[np.ndarray, np.ndarray]:
        """The orders nP that do not cancel between the blades, and the loads of their weight.

        The loads of the blades' weight and centrifugal forces are complex amplitudes (orders,
        rows), with the rows of `Kinematics.load_names`. `periodic` adds the loads of the air.
        """
        rotor = self.structure.rotor
        orders = np.arange(1, _HARMONICS * rotor.blades + 1)
        # The loads of equal blades cancel, except at multiples of the blade-passing frequency.
        # A mass imbalance leaves a share of the other orders.
        passing = orders % rotor.blades == 0
        phases = np.exp(2j * np.pi / rotor.blades * np.outer(orders, range(rotor.blades)))
        imbalance = phases @ (rotor.imbalance or np.zeros(rotor.blades)) / rotor.blades

        # The loads (azimuths, rows) over a revolution. `state.pose` holds one pose, the mean one.
        by_azimuth = blade_weight(self.state, self.state.pose)[0]
        # Their harmonics, without the mean and the Nyquist term; higher ones are zero.
        weight = fourier.amplitudes(by_azimuth)[1:-1]
        # The hub rows stand for the thrust and torque of the air alone, so weight must not count.
        weight[:, self._hub_rows] = 0.0
        resolved = min(len(weight), len(orders))
        amplitudes = np.zeros((len(orders), weight.shape[1]), complex)
        amplitudes[:resolved] = weight[:resolved] * (passing + imbalance)[:resolved, None]
        acting = np.abs(imbalance) + passing > 1e-9  # blade-passing orders, and unbalanced ones
        return orders[acting], amplitudes[acting]

    @cached_property
    def periodic(self) -> tuple[np.ndarray, np.ndarray]:
        """The orders nP, and the periodic loads (orders, dofs + channels) of weight and air.

        The loads are complex amplitudes of exp(i n ψ), where ψ is the azimuth of blade 1.
        """
        orders, weight = self.periodic_weight
        amplitudes = weight.copy()
        if self.air is not None:
            is_blade_passing = orders % self.structure.rotor.blades == 0
            air_harmonics = fourier.amplitudes(self.aerodynamic.periodic)
            amplitudes[is_blade_passing] += air_harmonics[orders[is_blade_passing]]

        # Combine the generalised loads into the equations of the DOFs and the channels.
        loads = amplitudes @ self.row_selection.T
        if self.signals is not None:  # in closed loop, the periodic torque accelerates the rotor
            momentum = self._structural.mass[GENERATOR, GENERATOR] * self.state.rotor_speed
            # From J dΩ/dt = Q, the amplitude of the speed is Q / (i n Ω J).
            loads[:, self.dofs.index(_SPEED)] = amplitudes[:, GENERATOR] / (1j * orders * momentum)
        return orders, loads
