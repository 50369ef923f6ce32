"""The operating turbine with its controller."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

import numpy as np

from fowtio.alerts import note
from fowtio.analysis.load_case import Operation
from fowtio.analysis.model import Model, TurbineKind
from fowtio.analysis.turbine.aeroelastic import WIND_FREQUENCIES, Position, aeroelastic_turbine
from fowtio.analysis.turbine.held import held_note, held_point
from fowtio.analysis.turbine.tabulated import TabulatedTurbine
from fowtio.analysis.turbine_point import ControlledPoint, TurbinePoint
from fowtio.analysis.wind import turbulent_wind, wind_grid
from fowtio.cache import content_key, disk_cached, memory_cached
from fowtio.errors import ModelError, OperatingPointError
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.rotor_wind import rotor_sensitivity, rotor_spectra
from fowtio_model.environment.wind import WindState, standard_deviation
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from fowtio_model.turbine.aero.performance import (
    RotorDerivatives,
    RotorPerformance,
    RotorTable,
    mean_loads,
    operating_turbine,
    rotor_derivatives,
    rotor_frame,
    rotor_performance,
    spinning_inertia,
)
from fowtio_model.turbine.aero.tower import with_tower_drag
from fowtio_model.turbine.aeroelastic.turbine import AeroelasticTurbine
from fowtio_model.turbine.control.closed_loop import (
    RotorInWind,
    identify,
    linear_rotor,
    relative_std_error,
    rotor_statistics,
    sample_at_rest,
)
from fowtio_model.turbine.control.controller import RotorController
from fowtio_model.turbine.control.records import GROUPS
from fowtio_model.turbine.control.response import (
    ROTOR_SIGNALS,
    RotorResponse,
    turbine_with_signals,
    with_idle_dofs,
)
from fowtio_model.turbine.control.schedule import RotorSchedule
from fowtio_model.turbine.control.simulation import ControlledRotor
from fowtio_model.turbine.control.tangent import MeanController
from fowtio_model.turbine.linearisation.rotor import performance_through

# With half as many, σ of surge scatters by 2 %, because so few records cannot be balanced.
FEWEST_RECORDS = 256
MOST_RECORDS = 2048
# In steady wind, the waves drive the rotor. Their records scatter less than turbulence, but need a
# shorter time step. The response is also so small that the initial transient must decay longer.
_STEADY_RECORDS, _STEADY_REFINEMENT, _STEADY_LEAD = 64, 4, 300.0
_STANDING = 0.1  # tip-speed ratio below which a rotor has stopped
_WIND_FACTORS = np.linspace(0.4, 1.3, 46)  # the lowest is that of a yaw error of about 60°
_SAME_ROTOR_SPEED = 0.03  # below rated wind speed, it changes the thrust by as much
_WIND_CONDITIONS = 128  # kept in memory; a table of design load cases has about 50
_LARGEST_YAW_ERROR = np.radians(60.001)


@dataclass(frozen=True, eq=False, kw_only=True)
class ControlledTurbine:
    """The operating turbine from its rotor performance and the controller of the model.

    Attributes
    ----------
    table : RotorTable or None
        Rotor performance table. The wind speed estimator of the controller uses it.
    loads : {"blades", "table"}
        Source of thrust and torque if there are both aerodynamic data and a table.
    blade_elements : bool
        Whether the turbine is aeroelastic if the model has aerodynamic data. Otherwise it has the
        constant matrices of `remainder` or of the table.
    linearised : tuple of RotorDerivatives
        Operating points to which thrust and torque are fitted, for constant matrices.
    remainder : TabulatedTurbine or None
        The linearisations less that thrust and torque, for constant matrices. Without
        them, the other aerodynamic loads are those of a rotor table on the structure.
    inflow : DynamicInflow or None
        None for an equilibrium wake.
    control_step : float
        Time step of the controller, on which the gain of its Kalman filter depends [s].
    """

    table: RotorTable | None = None
    loads: str = "blades"
    blade_elements: bool = True
    linearised: tuple[RotorDerivatives, ...] = ()
    remainder: TabulatedTurbine | None = None
    inflow: DynamicInflow | None = None
    control_step: float = ControlledRotor.control_step

    uses_controller = True
    wind_speeds = ()
    __repr__ = brief_repr

    def __post_init__(self) -> None:
        if self.loads not in ("blades", "table"):
            raise ValueError(f"loads is {self.loads!r}, expected blades or table")

    def covers(self, operation: Operation) -> bool:
        """Return whether the turbine operates in wind, within the range of a `remainder`."""
        if self.remainder is not None and not self.remainder.covers(operation):
            return False
        return operation.wind_speed > 0 and operation.parked is None

    def kind(self, model: Model) -> TurbineKind:
        """Return whether the model's controller closes the loop, and where the loads come from.

        A schedule is no feedback, so it holds rotor speed and blade pitch at its values.
        """
        is_held = isinstance(model.controller, RotorSchedule)
        by_table = self.table is not None and self.loads == "table"
        has_blades = self.blade_elements and model.aerodynamics is not None
        uses_blades = has_blades and not (is_held and by_table)
        return TurbineKind(
            rotor="held" if is_held else "controlled",
            loads="blades" if uses_blades else "matrices" if self.remainder else "table",
            matrices=self.remainder,
            table=self.table,
            has_given_hub_loads=bool(self.linearised) or by_table,
        )

    def at(self, model: Model, operation: Operation, settings: Settings) -> TurbinePoint:
        """Return the turbine in an operating condition that this model covers."""
        speed = operation.wind_speed
        uses_blades = self.kind(model).loads == "blades"
        schedule = model.controller
        if not isinstance(schedule, RotorSchedule):  # a feedback controller
            loop = _ClosedLoop(self, model, operation, settings)
            if uses_blades:
                return loop.first_estimate()
            return loop.without_blade_elements()

        performance = self._performance(model, speed)
        try:
            rotor = schedule.point(performance, speed)
        except ValueError as error:
            raise OperatingPointError(performance.source, speed, error) from None
        if uses_blades:
            held = {"rotor_speed": rotor.rotor_speed, "blade_pitch": rotor.pitch}
            return held_point(model, operation, settings, held, self.inflow)
        # Otherwise the loads are the derivatives of the performance table, on a rigid rotor.
        matrices = operating_turbine(model.structure, model.tower_modes, rotor)
        if model.aerodynamics is not None and (tower := model.aerodynamics.tower) is not None:
            matrices = with_tower_drag(matrices, model.structure, tower, model.air_density)
        held_at = held_note(Path(performance.source).name, speed, rotor.rotor_speed, rotor.pitch)
        return TurbinePoint(matrices=matrices, notes=(held_at,))

    def rotor(self, model: Model) -> ControlledRotor:
        """Return rotor, drivetrain and controller for a closed-loop simulation."""
        if not isinstance(model.controller, RotorController):
            raise ModelError("a ControlledTurbine needs a controller; set Model.controller")
        rotor = ControlledRotor(
            performance=self._performance(model),
            inertia=spinning_inertia(model.structure) + model.drivetrain.inertia,
            controller=model.controller,
            gear_ratio=model.drivetrain.gear_ratio,
            gearbox_efficiency=model.drivetrain.efficiency,
            control_step=self.control_step,
            estimator_performance=self._from_table(model),
            inflow=self.inflow,
            time_scale=model.time_scale,
        )
        # An equal rotor from the cache has already computed its tables.
        return memory_cached("rotor", content_key(rotor), lambda: rotor, count=4)

    def tuned(self, model: Model, schedule: RotorSchedule) -> RotorController:
        """Return the controller that follows a schedule with this rotor."""
        performance = self._performance(model)
        inertia = spinning_inertia(model.structure) + model.drivetrain.inertia
        try:
            return schedule.controller(performance, inertia, model.drivetrain.efficiency)
        except ValueError as error:
            raise ModelError(f"{performance.source}: {error}") from None

    def _from_table(self, model: Model, speed: float | None = None) -> RotorPerformance | None:
        if self.table is None:
            return None
        return rotor_performance(self.table, model.rotor.diameter / 2, model.air_density, speed)

    def _performance(self, model: Model, speed: float | None = None) -> RotorPerformance:
        """Return the rotor's power and thrust coefficients, from its blades or its table.

        They are fitted to any linearisations. `speed` is the wind speed [m/s] for the table.
        """
        performance = self._from_table(model, speed)
        prefers_blades = self.blade_elements and self.loads == "blades"
        if model.aerodynamics is not None and (prefers_blades or performance is None):
            performance = _rigid_performance(model)
        if performance is None:
            raise ModelError("the operating rotor needs AeroDyn's blade data or a rotor table")
        return performance_through(performance, self.linearised) if self.linearised else performance


def _rigid_performance(model: Model) -> RotorPerformance:
    """Return the performance of the rigid rotor from its blade elements, cached on disk."""
    aerodynamics = model.aerodynamics
    density = model.air_density
    assert aerodynamics is not None
    key = content_key(aerodynamics.blade_elements(model.rotor), density)
    return disk_cached("performance", key, lambda: aerodynamics.performance(model.rotor, density))


def _at_fixed_hub(
    in_wind: RotorInWind, spectra: Excitation, settings: Settings
) -> tuple[RotorResponse, np.ndarray, np.ndarray, np.ndarray, np.ndarray]:
    """Simulate the rotor in turbulence with the hub at rest, or take the result from the cache.

    The result depends on the floater only through its heel. Its arrays have one column for each of
    the `ROTOR_SIGNALS`.

    Returns
    -------
    response : RotorResponse
        The best linear approximation of the simulated rotor.
    means : (signals,) array
    speed_levels : (levels,) array
        Equally probable deviations of the rotor speed.
    mean_errors : (groups, signals) array
        Replicates of the sampling error of the means, one per group of records.
    std_error : (signals,) array
        Relative sampling errors of the standard deviations.
    """
    record_count = settings.realisations or FEWEST_RECORDS
    seed = settings.seed

    def simulate() -> tuple[RotorResponse, np.ndarray, np.ndarray, np.ndarray, np.ndarray]:
        sample = sample_at_rest(in_wind, in_wind.records(spectra, record_count, seed))
        signals = rotor_statistics(sample)
        # The deviations of the group means are scaled so that their root mean square is the
        # standard error of the overall mean.
        mean_errors = (sample.means - signals.mean) / np.sqrt(len(sample.means) - 1)
        levels = sample.speed_levels()
        return identify(sample), signals.mean, levels, mean_errors, relative_std_error(sample)

    key = content_key(in_wind, spectra, record_count, seed, labelled=False)
    return disk_cached("fixed_hub", key, simulate, _WIND_CONDITIONS)


def _needed_records(std_error: np.ndarray, settings: Settings) -> int:
    """Return the number of random records that meets the sampling tolerance.

    `std_error` is the relative error in σ of each of the `ROTOR_SIGNALS` with `FEWEST_RECORDS`. It
    falls as 1 / √records.

    Rotor speed and thrust decide. The other signals can rest at a limit nearly all the time, and
    their small standard deviations then matter little.
    """
    error = std_error[np.isin(ROTOR_SIGNALS, ("rotor_speed", "rotor_thrust"))].max()
    # The records must grow by (error / tolerance)². This is rounded up to a power of two, which
    # lets similar designs and load cases share their records.
    doublings = np.ceil(2 * np.log2(max(error / settings.sampling_tolerance, 1.0)))
    return settings.realisations or int(min(FEWEST_RECORDS * 2**doublings, MOST_RECORDS))


class _ClosedLoop:
    """The turbine about the means of a closed-loop simulation with the hub at rest."""

    def __init__(
        self, turbine: ControlledTurbine, model: Model, operation: Operation, settings: Settings
    ) -> None:
        """Check the yaw error, and split the turbulence into two standard deviations [m/s].

        `wind_std` is that of the rotor-effective wind, and `disk_wind_std` that of the rest, which
        varies over the disk.
        """
        self.turbine = turbine
        self.model = model
        self.operation = operation
        self.settings = settings
        self.rotor = turbine.rotor(model)
        self.speed = operation.wind_speed
        if np.cos(error := operation.yaw_error) < np.cos(_LARGEST_YAW_ERROR):
            raise ModelError(
                f"the yaw error at {self.speed:g} m/s is {np.degrees(error):g}°, but an operating "
                f"rotor is modelled up to {np.degrees(_LARGEST_YAW_ERROR):.0f}°. Check YawError "
                "(PropagationDir and NacYaw of a deck), or set Turbine to parked or idling."
            )

        wind = turbulent_wind(operation, model.structure, model.options)
        self.spectra = None
        self.wind_std = 0.0
        self.disk_wind_std = 0.0
        if wind is not None and standard_deviation(wind):
            self.spectra = _rotor_turbulence(model, self.rotor, self.speed, wind)
            self.wind_std = float(
                np.sqrt(np.trapezoid(self.spectra.wind_spectrum, self.spectra.omega))
            )
            # The part of the turbulence that the rotor averages out still changes its mean loads.
            total_variance = wind_grid(model, settings).variance(wind, self.spectra.omega)
            self.disk_wind_std = float(np.sqrt(max(total_variance - self.wind_std**2, 0.0)))

        inflow = ", with dynamic inflow" if self.rotor.inflow else ""
        self.note = note(
            f"At {self.speed:g} m/s, the turbine operates in closed loop. Thrust and torque come"
            f" from {Path(self.rotor.performance.source).name}{inflow}",
            kind="closed_loop",
        )

    def first_estimate(self) -> TurbinePoint:
        """Return the upright turbine with the steady operating curves averaged over the wind.

        This starts the search for the equilibrium. The result's `linearise_at` simulates the rotor
        and linearises the turbine at a given position of the floater.
        """
        # The Gaussian wind speed is averaged by Gauss-Hermite quadrature.
        nodes, weights = np.polynomial.hermite_e.hermegauss(9)
        winds = np.maximum(self.speed + self.wind_std * nodes, 0.1 * self.speed)
        speed, pitch, torque = self.rotor.approximate_state(winds)
        thrust, _ = mean_loads(self.rotor.performance, winds, speed, pitch, self.disk_wind_std)
        # In the order of `ROTOR_SIGNALS`; torque × speed is the power.
        signals = [speed, pitch, torque / self.rotor.gear_ratio, torque * speed, thrust]
        mean_signals = np.array(signals) @ weights / weights.sum()
        turbine = self._aeroelastic(position={}, signals=mean_signals)
        return TurbinePoint(
            matrices=turbine.matrices,
            mounted=turbine,
            linearise_at=lambda position: self._linearise_at(self._simulate_at(position), position),
        )

    def _aeroelastic(self, position: Position, signals: np.ndarray) -> AeroelasticTurbine:
        """Linearise the turbine at a position, with these means of the `ROTOR_SIGNALS`."""
        position = {**position, **dict(zip(ROTOR_SIGNALS, signals, strict=True))}
        turbine = aeroelastic_turbine(
            self.model,
            self.operation,
            self.settings,
            position,
            disk_wind_std=self.disk_wind_std,
            inflow=self.rotor.inflow,
        )
        return replace(turbine, signals=signals)

    def _simulate_at(self, position: Position) -> ControlledPoint:
        """Simulate the controlled rotor as it stands on the displaced floater.

        The simulation knows only the coefficients of a rigid, upright rotor. They are scaled to
        give the mean thrust and torque of the aeroelastic turbine at `position`, which holds the
        mean displacements and the mean `ROTOR_SIGNALS` by name.
        """
        signals = np.array([position[name] for name in ROTOR_SIGNALS])
        thrust, torque = self._aeroelastic(position, signals).hub_loads
        rigid = _rigid_performance(self.model)
        speed, pitch, *_ = signals
        thrusts, torques = mean_loads(
            rigid, _WIND_FACTORS * self.speed, speed, pitch, self.disk_wind_std
        )

        # The rigid, upright rotor is simulated in the wind that gives it the same torque. A second
        # factor then gives it the same thrust. The running maximum makes the torque invertible.
        wind_factor = float(np.interp(torque, np.maximum.accumulate(torques), _WIND_FACTORS))
        thrust_factor = float(thrust / np.interp(wind_factor, _WIND_FACTORS, thrusts))
        point = self._simulate(wind_factor, thrust_factor)

        # The nacelle model also gets the linearised controller, averaged over the wind speed.
        controller = MeanController.linearised_about(
            self.rotor, point.in_wind.speed, self.wind_std, wind_factor
        )
        nacelle = replace(point.response.nacelle, controller=controller)
        return replace(point, response=replace(point.response, nacelle=nacelle))

    def _linearise_at(self, point: ControlledPoint, position: Position) -> TurbinePoint:
        """Linearise the turbine at a new position, without repeating the rotor simulation.

        `point` holds the results of that simulation. The result's `linearise_at` calls this method
        again, for the next iteration of the equilibrium.
        """
        turbine = replace(self._aeroelastic(position, point.means), speed_levels=point.speed_levels)
        # The nacelle model is that of the new position, but keeps the linearised controller.
        nacelle = replace(turbine.nacelle, controller=point.response.nacelle.controller)
        return TurbinePoint(
            matrices=turbine.matrices,
            notes=(self.note,),
            controlled=replace(point, response=replace(point.response, nacelle=nacelle)),
            mounted=turbine,
            linearise_at=partial(self._linearise_at, point),
        )

    def without_blade_elements(self) -> TurbinePoint:
        """Return the turbine with constant matrices, from linearisations or a table."""
        point = self._simulate(wind_factor=np.cos(self.operation.yaw_error))

        # The passive turbine has all loads except the thrust and torque, which the signals supply.
        # `remainder` holds the linearisations less these two loads, or None with a rotor table.
        remainder = self.turbine.remainder
        if remainder is None:
            passive = self._on_structure(point.means)
        else:
            passive = remainder.at(self.model, self.operation, self.settings)
        notes = [*passive.notes, self.note]
        mean_speed = point.means[ROTOR_SIGNALS.index("rotor_speed")]
        rpm, table_rpm = np.array([mean_speed, passive.matrices.rotor_speed]) * 30 / np.pi
        if abs(rpm / table_rpm - 1) > _SAME_ROTOR_SPEED:
            text = (
                f"The mean loads at {self.speed:g} m/s differ from those in the linearisations,"
                f" because the controller holds {rpm:.3g} rpm. The linearisations, interpolated to"
                f" this wind speed, have {table_rpm:.3g} rpm"
            )
            notes.append(note(text, kind="other_rotor_speed"))

        turbine, nacelle = turbine_with_signals(
            self.model.structure, passive.matrices, point.means, self.rotor.torque_ratio
        )
        point = replace(point, response=replace(point.response, nacelle=nacelle))
        return replace(passive, matrices=turbine, notes=tuple(notes), controlled=point)

    def _on_structure(self, means: np.ndarray) -> TurbinePoint:
        """Return the structure with the rigid rotor of the table, less its thrust and torque.

        The `ROTOR_SIGNALS`, such as rotor speed and thrust, are appended as DOFs that stay at their
        `means` and act on nothing yet. `turbine_with_signals` later couples them to the structure,
        which applies thrust and torque again. These are subtracted here so as not to count twice.
        """
        structure = self.model.structure
        mean = dict(zip(ROTOR_SIGNALS, means, strict=True))
        thrust = mean["rotor_thrust"]
        torque = mean["generator_torque"] * self.rotor.torque_ratio
        loads = replace(self._derivatives(means, self.speed), thrust=thrust, torque=torque)
        turbine = operating_turbine(structure, self.model.tower_modes, loads, collective=False)
        # `thrust_row` and `torque_row` are the generalised forces of a unit thrust and torque.
        hub = rotor_frame(structure, turbine.dofs, turbine.point)
        # The rotor turns freely, so its inertia about the shaft does not roll with the nacelle.
        spinning_mass = spinning_inertia(structure) * np.outer(hub.torque_row, hub.torque_row)
        force = turbine.force - thrust * hub.thrust_row - torque * hub.torque_row
        turbine = replace(turbine, mass=turbine.mass - spinning_mass, force=force)
        return TurbinePoint(matrices=with_idle_dofs(turbine, ROTOR_SIGNALS, means))

    def _simulate(self, wind_factor: float = 1.0, thrust_factor: float = 1.0) -> ControlledPoint:
        """Return the rotor with the hub at rest: linearised in steady wind, or else simulated.

        The factors on wind speed and thrust adapt the rigid, upright rotor to the actual one.

        The means have one value for each of the `ROTOR_SIGNALS`. Their sampling errors,
        `mean_errors`, are zero in steady wind.
        """
        in_wind = RotorInWind(
            # `refinement` divides the time step. Without blade elements, this simulation supplies
            # the blade-passing thrust, which the full step overestimates.
            refinement=1 if self.turbine.kind(self.model).loads == "blades" else 2,
            rotor=self.rotor,
            speed=wind_factor * self.speed,
            disk_wind_std=self.disk_wind_std,
            wind_factor=wind_factor,
            thrust_factor=thrust_factor,
        )
        if self.spectra is None:  # steady wind
            in_wind = replace(in_wind, refinement=_STEADY_REFINEMENT, lead=_STEADY_LEAD)
            means, response = linear_rotor(in_wind, WIND_FREQUENCIES / self.rotor.time_scale)
            levels, mean_errors = np.zeros(1), np.zeros((GROUPS, len(means)))
        else:
            estimates = _at_fixed_hub(in_wind, self.spectra, self.settings)
            response, means, levels, mean_errors, std_error = estimates
        if not np.isfinite(means).all():
            raise ModelError(
                f"the closed-loop simulation diverges at {self.speed:g} m/s. Check the controller "
                "gains, or the omega and zeta of their tuning; ROSCO's pitch gains are negative."
            )
        self._derivatives(means, in_wind.speed)  # raises an error outside the rotor table
        if self.spectra is None:
            realisations = self.settings.realisations or _STEADY_RECORDS
        else:
            realisations = _needed_records(std_error, self.settings)
        return ControlledPoint(
            in_wind=in_wind,
            response=response,
            means=means,
            wind_std=self.wind_std,
            speed_levels=tuple(levels.tolist()),
            mean_errors=mean_errors,
            realisations=realisations,
        )

    def _derivatives(self, means: np.ndarray, wind: float) -> RotorDerivatives:
        """Linearise the loads at the mean signals; raise OperatingPointError outside the table."""
        performance = self.rotor.performance
        try:
            if means[0] * performance.radius < _STANDING * wind:
                raise ValueError("the wind cannot turn the rotor against the generator's torque")
            return rotor_derivatives(performance, wind, *means[:2])
        except ValueError as error:
            raise OperatingPointError(performance.source, self.speed, error) from None


def _rotor_turbulence(
    model: Model, rotor: ControlledRotor, speed: float, wind: WindState
) -> Excitation:
    """Return the rotor-effective wind spectra at a mean wind speed [m/s], without waves."""
    geometry = model.structure.rotor
    torque_control = rotor.controller.torque
    # The rotor speed follows the controller's tip-speed ratio, or is rated if that ratio is zero.
    tracking_speed = torque_control.tip_speed_ratio * speed / rotor.performance.radius
    rotor_speed = tracking_speed if tracking_speed else torque_control.rated_speed
    rotor_speed = float(
        np.clip(rotor_speed, torque_control.minimum_speed, torque_control.rated_speed)
    )
    sampling = rotor_sensitivity(geometry.diameter, geometry.blades, rotor_speed, speed)
    omega = WIND_FREQUENCIES / rotor.time_scale
    axial, lateral, gradients = rotor_spectra(wind, sampling, omega)
    return Excitation(
        omega=omega,
        heading=np.zeros(0),
        wave_spectrum=np.zeros((0, len(omega))),
        wind_spectrum=axial,
        # The vertical and the lateral gradient have the same spectrum.
        turbulence_spectra=np.stack([lateral, gradients, gradients]),
    )
