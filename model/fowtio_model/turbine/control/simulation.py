"""Rotor and controller in the time domain, for many cases at once.

The rotor is rigid and quasi-steady: thrust and torque follow wind, speed and pitch of the moment.
One function advances an array of states, one column a case. Its linearisation at an operating point
follows from the same function.

Source: Abbas et al. (2022).

Theory: docs/theory/turbine.md#the-rotor
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.reuse import cached_property, read_only
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from fowtio_model.turbine.aero.performance import RotorPerformance, performance_in_turbulence
from fowtio_model.turbine.control import time_step
from fowtio_model.turbine.control.controller import (
    ESTIMATORS,
    PASS,
    TORQUE_MODES,
    Filter,
    RotorController,
    SetPointSmoother,
    WindEstimator,
    low_pass,
)

OUTPUTS = ("rotor_speed", "pitch", "torque", "power", "thrust", "wind_estimate")
_CELLS = (208, 210)  # of the table in the simulation, over tip speed ratio and pitch
_WITHIN = 0.1  # intensity within the disk at which the effect of turbulence is tabulated
_INTENSITY, _LENGTH = 0.18, 6.0  # turbulence that ROSCO's estimator assumes, length over the radius
_SPEED_NOISE, _MODEL_NOISE, _MEAN_NOISE = 0.02, 1e-5, 2.0**2 / 600  # its noise covariances
_LONG_STEP, _LAST_SECONDS = 0.5, 20.0  # s: a transient decays in long steps, then in the given ones
_NO_ESTIMATOR = WindEstimator(kind="filter", gain=0.0, measured=PASS, output=PASS)
_NO_SMOOTHER = SetPointSmoother(torque_gain=0.0, pitch_gain=0.0, filter=PASS)
_TABLES = ("load_table", "induction_table", "estimator_table", "_operating_curves", "kalman_tables")


@dataclass(frozen=True, eq=False, kw_only=True)
class ControlledRotor:
    """A rotor with its controller.

    Attributes
    ----------
    inertia : float
        Inertia of rotor and generator on the low-speed shaft [kg m²].
    control_step : float
        Time step of the controller, which the gain of its Kalman filter depends on [s].
    gear_ratio : float
        Speed of the generator over that of the rotor [-].
    gearbox_efficiency : float
        Generator shaft power over rotor shaft power.
    estimator_performance : RotorPerformance, optional
        Coefficients that the controller's wind estimator has. The default are those of the rotor.
    inflow : DynamicInflow, optional
        Delay of the wake. The default is a wake in equilibrium with the wind of the moment.
    time_scale : float
        Froude factor on the times and wind speeds of the discretisation; 1 at full scale.
    """

    performance: RotorPerformance
    inertia: float
    controller: RotorController
    control_step: float = 0.0125
    gear_ratio: float = 1.0
    gearbox_efficiency: float = 1.0
    estimator_performance: RotorPerformance | None = None
    inflow: DynamicInflow | None = None
    time_scale: float = 1.0

    @property
    def torque_ratio(self) -> float:
        """Torque of the low-speed shaft over the generator torque."""
        return self.gear_ratio / self.gearbox_efficiency

    @property
    def assumed(self) -> time_step.AssumedRotor:
        """The rotor constants that the wind estimator assumes, by default the actual ones."""
        estimator = self.controller.estimator or _NO_ESTIMATOR
        actual = self.performance
        radius = estimator.radius or actual.radius
        pressure_area = (estimator.air_density or actual.air_density) / 2 * np.pi * radius**2
        return time_step.AssumedRotor(
            float(radius), float(pressure_area), float(estimator.inertia or self.inertia)
        )

    @property
    def start_winds(self) -> np.ndarray:
        """Wind speeds at which the initial states are tabulated [m/s]."""
        return np.arange(0.5 * self.time_scale, 50.0, 0.5 * self.time_scale)

    @cached_property
    def load_table(self) -> time_step.CoefficientTable:
        """Thrust and torque coefficients, and their increments per squared turbulence intensity.

        The intensity is that within the rotor disk. The increments are evaluated at `_WITHIN`.
        """
        grid = uniform_grid(self.performance, _CELLS)

        def coefficients(rotor: RotorPerformance) -> np.ndarray:
            return np.stack([rotor.thrust_spline(*grid), rotor.torque_spline(*grid)], axis=-1)

        steady = coefficients(self.performance)
        turbulent = coefficients(performance_in_turbulence(self.performance, _WITHIN))
        increments = (turbulent - steady) / _WITHIN**2
        return coefficient_table(grid, np.concatenate([steady, increments], axis=-1))

    @cached_property
    def induction_table(self) -> time_step.CoefficientTable:
        """Axial induction in equilibrium; zero without dynamic inflow."""
        grid = uniform_grid(self.performance, _CELLS)
        if self.inflow is None:
            return coefficient_table(grid, np.zeros((2, 2)))
        return coefficient_table(grid, self.performance.induction_spline(*grid))

    @cached_property
    def estimator_table(self) -> time_step.CoefficientTable:
        """Power coefficient as ROSCO interpolates it, linearly between the entries of its table.

        An evenly spaced table keeps its grid: its optimum, where turbines operate, is a kink.
        """
        known = self.estimator_performance or self.performance
        axes = known.tip_speed_ratio, known.pitch
        grid = uniform_grid(known, tuple(map(_even_cells, axes, _CELLS, strict=True)))
        return coefficient_table(
            grid, scipy.interpolate.RegularGridInterpolator(axes, known.power)(np.ix_(*grid))
        )

    @cached_property
    def _operating_curves(self) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        return _steady_guess(self, self.start_winds)

    @cached_property
    def kalman_tables(self) -> dict[float, tuple[np.ndarray, np.ndarray]]:
        """The `kalman_gains` that have been computed, by time step."""
        return {}

    def with_pitch_gains(self, tuned: RotorController) -> ControlledRotor:
        """Return the rotor with the PI gains and the floating feedback of another controller.

        No table depends on these gains, so both rotors share them.
        """
        assert self.controller.pitch is not None
        assert tuned.pitch is not None
        pitch = replace(
            self.controller.pitch,
            schedule=tuned.pitch.schedule,
            proportional=tuned.pitch.proportional,
            integral=tuned.pitch.integral,
        )
        controller = replace(self.controller, pitch=pitch, floating=tuned.floating)
        rotor = replace(self, controller=controller)
        vars(rotor).update({name: getattr(self, name) for name in _TABLES})
        return rotor

    @property
    def limits(self) -> np.ndarray:
        """Lower and upper limits (2, signals) that the controller sets to the `ROTOR_SIGNALS`."""
        lower = np.full(5, -np.inf)  # rotor speed, pitch, torque, power and thrust
        upper = np.full(5, np.inf)
        pitch, torque, power = map(OUTPUTS.index, ("pitch", "torque", "power"))

        # The controller's torques refer to the low-speed shaft, but the signal to the generator.
        law = self.controller.torque
        highest = law.highest if law.constant_power else law.rated_torque
        torques = np.append(law.curve_torque, [min(law.lowest, 0.0), highest]) / self.gear_ratio
        lower[torque] = torques.min()
        upper[torque] = torques.max()
        if lower[torque] == 0:  # the generator never acts as a motor
            lower[power] = 0.0

        if self.controller.pitch is not None:
            lower[pitch] = self.controller.pitch.fine
            upper[pitch] = self.controller.pitch.highest
        return np.array([lower, upper])

    def approximate_state(self, wind: np.ndarray) -> list[np.ndarray]:
        """Return rotor speed, blade pitch and torque near the steady state in each wind [m/s]."""
        return [np.interp(wind, self.start_winds, curve) for curve in self._operating_curves]


def uniform_grid(performance: RotorPerformance, cells: tuple[int, ...]) -> list[np.ndarray]:
    """Return tip-speed ratios and pitches [rad] that divide a table into equal cells."""
    axes = performance.tip_speed_ratio, performance.pitch
    return [np.linspace(x[0], x[-1], n + 1) for x, n in zip(axes, cells, strict=True)]


def coefficient_table(grid: list[np.ndarray], values: np.ndarray) -> time_step.CoefficientTable:
    """Return the table of values (ratios, pitches[, quantities]) on a `uniform_grid`."""
    ratio, pitch = grid
    return time_step.CoefficientTable(
        ratio[0], ratio[1] - ratio[0], pitch[0], pitch[1] - pitch[0], np.atleast_3d(values).copy()
    )


def _curve(x: ArrayLike = (), y: ArrayLike = (), default: float = 0.0) -> np.ndarray:
    """Return the points (2, k) of a curve, or a constant if there are none."""
    return np.array([x, y] if np.size(x) else [[0.0], [default]], dtype=float)


def _even_cells(values: np.ndarray, otherwise: int) -> int:
    """Return the number of cells between evenly spaced values, another number for others."""
    steps = np.diff(values)
    return len(steps) if np.allclose(steps, steps[0], rtol=1e-3) else otherwise


def _bilinear(source: Filter, step: float) -> np.ndarray:
    """Discretise a filter with a time step [s] by the bilinear (Tustin) transform.

    Returns the matrix [[A, B], [C, D]] of x[k + 1] = A x[k] + B u[k] and y[k] = C x[k] + D u[k].
    """
    denominator = source.denominator / source.denominator[0]
    order = len(denominator) - 1
    if order == 0:
        return np.full((1, 1), source.numerator.item() / source.denominator[0])
    numerator = np.zeros(order + 1)
    numerator[order + 1 - len(source.numerator) :] = source.numerator / source.denominator[0]

    # The controllable canonical form in continuous time, whose b is the first unit vector.
    a = np.eye(order, k=-1)
    a[0] = -denominator[1:]
    d = numerator[0]
    c = numerator[1:] - d * denominator[1:]

    # The bilinear transform is the trapezoidal rule for x' = a x + b u.
    implicit = np.linalg.inv(np.eye(order) - step / 2 * a)
    discrete_a = implicit @ (np.eye(order) + step / 2 * a)
    discrete_b = implicit[:, :1] * step
    discrete_c = c @ implicit
    discrete_d = d + c @ discrete_b / 2
    return np.ascontiguousarray(np.block([[discrete_a, discrete_b], [discrete_c, discrete_d]]))


class RotorStep:
    """Rotor and controller in discrete time, with `size` states.

    Parameters
    ----------
    step : float
        Time step [s].
    disk_wind_std : float
        Standard deviation of the wind speed within the disk [m/s].
    """

    def __init__(self, rotor: ControlledRotor, step: float, disk_wind_std: float = 0.0) -> None:
        """Convert rotor and controller to the parameters of the compiled time step.

        `step` is the time step [s], and `disk_wind_std` the standard deviation of the wind speed
        within the rotor disk [m/s].
        """
        self.rotor = rotor
        self.step = float(step)
        self.control = rotor.controller
        self.size = time_step.FIRST_FILTER  # grows as filters and the wake get their states
        self.filters: list[time_step.DiscreteFilter] = []

        radius = float(rotor.performance.radius)
        self.drivetrain = time_step.RigidDrivetrain(
            radius=radius,
            pressure_area=float(rotor.performance.pressure_area),
            inertia=float(rotor.inertia),
            gearbox_efficiency=float(rotor.gearbox_efficiency),
            disk_wind_std=float(disk_wind_std),
            coefficients=rotor.load_table,
            minimum_wind=rotor.start_winds[0],
        )

        pitch = self.control.pitch
        if pitch is None:
            fine = float(self.control.held_pitch)
            minimum_pitch = _curve(default=fine)
        else:
            fine = float(pitch.fine)
            minimum_pitch = _curve(pitch.minimum_wind, pitch.minimum_pitch, default=fine)
        self.law = time_step.Controller(
            speed_filter=self._filter(self.control.speed_filter),
            notches=self._filter(self.control.notches),
            fine_pitch=fine,
            minimum_pitch=minimum_pitch,
            torque=self._torque_law(),
            feedback=self._feedback(),
            pitch=self._pitch_law(),
            estimator=self._estimator(),
        )

        # `row` is the index of the wake's first state; 0 switches the dynamic inflow off.
        self.wake = time_step.Wake(
            row=0, time_constant=0.0, radius=radius, induction=rotor.induction_table
        )
        if rotor.inflow is not None:
            lag = float(rotor.inflow.time_constant or 0.0)
            self.wake = self.wake._replace(row=self.size, time_constant=lag)
            self.size += time_step.WAKE_STATES
        read_only(self)  # Numba would compile anew for each mixture with writable arrays

    def _filter(self, source: Filter) -> time_step.DiscreteFilter:
        """Discretise a filter, and reserve the next rows of the states for it."""
        discrete = time_step.DiscreteFilter(self.size, _bilinear(source, self.step))
        self.size += len(discrete.matrix) - 1
        self.filters.append(discrete)
        return discrete

    def _torque_law(self) -> time_step.TorqueLaw:
        """Return the parameters of the torque control for the compiled time step."""
        law = self.control.torque
        derived = (
            TORQUE_MODES.index(law.mode),
            bool(law.constant_power),
            _curve(law.curve_speed, law.curve_torque),
            self._filter(law.reference_filter),
            law.tip_speed_ratio / self.rotor.assumed.radius,  # optimal rotor speed per wind speed
        )
        # The remaining fields are numbers with the same names in `TorqueControl`.
        copied = time_step.TorqueLaw._fields[len(derived) :]
        return time_step.TorqueLaw(*derived, *(float(getattr(law, name)) for name in copied))

    def _feedback(self) -> tuple[time_step.Feedback, ...]:
        """Return floating feedback and tower damper for the compiled time step."""
        parts = [
            time_step.Feedback(
                input=time_step.PITCH_RATE_INPUT if part.rotational else time_step.VELOCITY_INPUT,
                gain=_curve(part.wind, part.gain),
                filter=self._filter(low_pass(*part.corner).then(part.filter)),
            )
            for part in self.control.feedback
        ]
        # There are always two, because Numba compiles anew for each length of a tuple.
        neutral = time_step.Feedback(time_step.VELOCITY_INPUT, _curve(), self._filter(PASS))
        return (*parts, *[neutral] * (2 - len(parts)))

    def _pitch_law(self) -> time_step.PitchLaw:
        """Return the parameters of the pitch control for the compiled time step."""
        law = self.control.pitch
        smoother = self.control.smoother or _NO_SMOOTHER
        if law is None:  # a pitch rate of zero holds the blades
            no_filter = self._filter(PASS)
            return time_step.PitchLaw(
                speed=0.0,
                highest=0.0,
                rate=0.0,
                smoother_torque_gain=0.0,
                smoother_pitch_gain=0.0,
                proportional=_curve(),
                integral=_curve(),
                schedule=no_filter,
                actuator=no_filter,
                smoother=no_filter,
            )
        return time_step.PitchLaw(
            speed=float(law.speed),
            highest=float(law.highest),
            rate=float(law.rate),
            smoother_torque_gain=float(smoother.torque_gain),
            smoother_pitch_gain=float(smoother.pitch_gain),
            proportional=_curve(law.schedule, law.proportional),
            integral=_curve(law.schedule, law.integral),
            schedule=self._filter(law.schedule_filter),
            actuator=self._filter(law.actuator),
            smoother=self._filter(smoother.filter),
        )

    def _estimator(self) -> time_step.Estimator:
        """Return the parameters of the wind speed estimator for the compiled time step."""
        law = self.control.estimator or _NO_ESTIMATOR
        gains = np.zeros((2, 3))  # a placeholder; only the Kalman filter reads it
        if law.kind == "kalman":
            wind, gains = kalman_gains(self.rotor, self.step)
            # The time step expects a table that begins at a wind speed of zero.
            below = round(wind[0] / time_step.KALMAN_SPACING)
            gains = np.pad(gains, ((below, 0), (0, 0)), mode="edge")
        return time_step.Estimator(
            kind=ESTIMATORS.index(law.kind),
            immersion_gain=float(law.gain),
            control_step=float(self.rotor.control_step),
            # The estimated turbulence decays at the rate π U / (2 L), for the length scale L.
            decay=np.pi / (2 * _LENGTH * self.rotor.assumed.radius),
            rotor=self.rotor.assumed,
            kalman_gains=gains,
            power_coefficient=self.rotor.estimator_table,
            measured=self._filter(law.measured),
            output=self._filter(law.output),
            torque=self._filter(law.torque),
        )

    def start(self, wind: ArrayLike) -> np.ndarray:
        """Return initial states (states, cases) near the steady state in winds (cases,) [m/s].

        Integrators and filters start at their steady values too, which keeps the transient short.
        """
        wind = np.maximum(np.atleast_1d(wind), self.drivetrain.minimum_wind, dtype=float)
        speed, pitch, torque = self.rotor.approximate_state(wind)
        law = self.law
        state = np.zeros((self.size, len(wind)))
        state[[time_step.SPEED, time_step.ESTIMATED_SPEED]] = speed
        state[[time_step.PITCH, time_step.PITCH_INTEGRAL]] = pitch
        state[[time_step.TORQUE, time_step.TORQUE_INTEGRAL, time_step.LOW_INTEGRAL]] = torque
        state[time_step.POWER] = torque * speed * law.torque.efficiency
        state[time_step.ESTIMATED_MEAN] = wind

        # A filter with the constant input u rests at x = A x + B u.
        for value, filters in (
            (speed, [law.speed_filter, law.notches, law.torque.reference]),
            (pitch, [law.pitch.schedule, law.pitch.actuator]),
            (wind, [law.estimator.measured, law.estimator.output]),
            (torque, [law.estimator.torque]),
        ):
            for row, matrix in filters:  # the index of its first state, and [[A, B], [C, D]]
                a = matrix[:-1, :-1]
                b = matrix[:-1, -1:]
                state[row : row + len(a)] = np.linalg.solve(np.eye(len(a)) - a, b) * value

        has_dynamic_inflow = self.wake.row > 0
        if has_dynamic_inflow:  # in equilibrium, all states of the wake equal the induced velocity
            induction = time_step.look_up(self.wake.induction, self.wake.radius, speed, wind, pitch)
            state[self.wake.row :] = wind * induction
        return state

    def integrate(self, state: np.ndarray, inputs: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the final states (states, cases) and the `OUTPUTS` (times, outputs, cases).

        The inputs (times, 3, cases) are the rotor-effective wind speed along the shaft [m/s], the
        downwind velocity of the nacelle [m/s] and its pitch rate [rad/s].
        """
        if state.shape != (self.size, inputs.shape[2]) or inputs.shape[1] != 3:
            raise ValueError(f"states {state.shape} do not match inputs {inputs.shape}")
        return self._integrate(self.drivetrain, self.wake, state, inputs)

    def _integrate(
        self,
        drivetrain: time_step.RigidDrivetrain,
        wake: time_step.Wake,
        state: np.ndarray,
        inputs: np.ndarray,
    ) -> tuple[np.ndarray, np.ndarray]:
        """Run the compiled loop on a copy of the states; return the final states and outputs."""
        # Contiguous, writable arrays match the one signature that Numba has compiled.
        state = np.array(state, float, order="C")
        inputs = np.require(inputs, float, ["C", "W"])
        steps, _, cases = inputs.shape
        outputs = np.empty((steps, len(OUTPUTS), cases))
        work = np.empty((time_step.WORK_ROWS + self.size, cases))
        time_step.integrate(self.law, drivetrain, wake, self.step, state, inputs, outputs, work)
        return state, outputs

    def __call__(self, state: np.ndarray, *inputs: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the states and the outputs after one step with three inputs (cases,)."""
        state, outputs = self.integrate(state, np.array([inputs]))
        return state, outputs[0]

    def control_at(
        self, state: np.ndarray, speed: np.ndarray, *inputs: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """Advance the controller alone by one step, at given rotor speeds (cases,) [rad/s].

        The `inputs` (cases,) are wind speed, nacelle velocity and pitch rate. Returns the next
        states (states, cases) and the estimated wind speeds (cases,) [m/s].
        """
        state = state.copy()
        state[time_step.SPEED] = speed
        state[time_step.ACCELERATION] = 0.0
        held = self.drivetrain._replace(inertia=np.inf)  # no torque changes its speed
        no_wake = self.wake._replace(row=0)  # row 0 switches the dynamic inflow off
        state, outputs = self._integrate(held, no_wake, state, np.array([inputs]))
        return state, outputs[0, OUTPUTS.index("wind_estimate")]


def steady_state(
    rotor: ControlledRotor, wind: ArrayLike, step: float, duration: float = 400.0
) -> tuple[np.ndarray, np.ndarray]:
    """Simulate a rotor in constant winds until it is steady.

    Parameters
    ----------
    rotor : ControlledRotor
        The rotor, whose nacelle is at rest.
    wind : (cases,) array
        Wind speeds along the shaft [m/s].
    step : float
        Time step at the end of the simulation [s].
    duration : float
        Time in which the initial transient decays [s].

    Returns
    -------
    state : (states, cases) array
    outputs : (outputs, cases) array
        The final values of the `OUTPUTS`.
    """
    wind = np.atleast_1d(np.asarray(wind, dtype=float))
    inputs = np.outer([1.0, 0.0, 0.0], wind)  # without nacelle velocity and pitch rate
    state = RotorStep(rotor, step).start(wind)

    # To save time, most of the transient decays in long steps.
    long_step = max(step, _LONG_STEP * rotor.time_scale)
    for stage_step, seconds in ((long_step, duration), (step, _LAST_SECONDS)):
        steps = max(2, round(seconds / stage_step))
        constant_inputs = np.tile(inputs, (steps, 1, 1))
        state, outputs = RotorStep(rotor, stage_step).integrate(state, constant_inputs)
    return state, outputs[-1]


def _steady_guess(
    rotor: ControlledRotor, wind: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Estimate the steady speed [rad/s], pitch [rad] and torque [N m] at each wind speed [m/s]."""
    performance = rotor.performance
    control = rotor.controller
    law = control.torque
    radius = performance.radius
    fine = control.held_pitch if control.pitch is None else control.pitch.fine

    # Between its limits, the rotor speed follows the optimal tip-speed ratio.
    ratios = np.linspace(performance.tip_speed_ratio[0], performance.tip_speed_ratio[-1], 200)
    power_coefficient = ratios * performance.torque_spline(ratios, [fine])[:, 0]
    best_ratio = law.tip_speed_ratio
    if not best_ratio:  # the controller does not state it
        best_ratio = float(ratios[np.argmax(power_coefficient)])
    speed = np.clip(best_ratio * wind / radius, law.minimum_speed, law.rated_speed)
    if control.pitch is None and law.mode == "curve" and control.initial_speed:
        speed = _reached_speed(rotor, wind, ratios)

    # The torque that reaches the generator at that speed, from fine pitch to the end of the table
    ratio = np.clip(speed * radius / wind, ratios[0], ratios[-1])[:, None]
    pitches = np.linspace(fine, performance.pitch[-1], 500)
    scale = rotor.gearbox_efficiency * performance.pressure_area * radius * wind**2
    torques = scale[:, None] * performance.torque_spline.ev(ratio, pitches)  # (winds, pitches)
    if control.pitch is None:
        return speed, np.full_like(wind, fine), np.maximum(torques[:, 0], 0.0)

    # The blades take the smallest pitch that gives at most the rated torque, or else the last.
    allowed = torques <= law.rated_torque
    if len(control.pitch.minimum_wind):  # peak shaving
        lowest = np.interp(wind, control.pitch.minimum_wind, control.pitch.minimum_pitch)
        allowed &= pitches >= lowest[:, None]
    allowed[:, -1] = True
    first = np.argmax(allowed, axis=1)
    torque = np.clip(torques[np.arange(len(wind)), first], 0.0, law.rated_torque)
    return speed, pitches[first], torque


def _reached_speed(rotor: ControlledRotor, wind: np.ndarray, ratios: np.ndarray) -> np.ndarray:
    """Return the speed [rad/s] that a rotor with held blades reaches from its initial one.

    It speeds up or slows down until the air gives the torque of the curve, or its tip-speed ratio
    leaves the `ratios`.
    """
    performance, control = rotor.performance, rotor.controller
    speeds = np.outer(wind, ratios) / performance.radius
    scale = rotor.gearbox_efficiency * performance.pressure_area * performance.radius * wind**2
    driving = np.outer(scale, performance.torque_spline(ratios, [control.held_pitch]))
    accelerates = driving > np.interp(
        speeds, control.torque.curve_speed, control.torque.curve_torque
    )

    index, rows = np.arange(len(ratios)), np.arange(len(wind))
    start = np.abs(speeds - control.initial_speed).argmin(axis=1)[:, None]
    faster = np.where((index > start) & ~accelerates, index, index[-1]).min(axis=1)
    slower = np.where((index < start) & accelerates, index, 0).max(axis=1)
    return speeds[rows, np.where(accelerates[rows, start[:, 0]], faster, slower)]


def kalman_gains(rotor: ControlledRotor, step: float) -> tuple[np.ndarray, np.ndarray]:
    """Return the `_steady_kalman_gains`, which all simulations of a rotor share."""
    if step not in rotor.kalman_tables:
        rotor.kalman_tables[step] = read_only(_steady_kalman_gains(rotor, step))
    return rotor.kalman_tables[step]


def _steady_kalman_gains(rotor: ControlledRotor, step: float) -> tuple[np.ndarray, np.ndarray]:
    """Return wind speeds [m/s] and the steady gains (winds, 3) of ROSCO's extended Kalman filter.

    Its states are the rotor speed, which is measured, the turbulence and the mean wind speed. With
    their predicted covariance P and the variance R of the measurement, the gain is
    P[:, speed] / (P[speed, speed] + R). `step` is the time step of the simulation [s].

    Source: Abbas et al. (2022).
    """
    speed, turbulence, mean = range(3)
    wind = np.arange(1.0, 40.0, time_step.KALMAN_SPACING)
    length_scale = _LENGTH * rotor.assumed.radius

    jacobian = _estimator_jacobian(rotor, wind, length_scale)

    process_noise = np.zeros_like(jacobian)
    process_noise[:, speed, speed] = _MODEL_NOISE
    process_noise[:, turbulence, turbulence] = np.pi * wind**3 * _INTENSITY**2 / length_scale
    process_noise[:, mean, mean] = _MEAN_NOISE
    # The filter corrects its state at each step of the controller. In longer steps the noise of
    # the measurement is smaller in proportion, which keeps the bandwidth.
    sensor_noise = _SPEED_NOISE * rotor.control_step / step

    # ROSCO subtracts the correction of the covariance once more for each second.
    effective_noise = sensor_noise / (1 + rotor.control_step)
    transition = np.eye(3) + step * jacobian
    covariance = _steady_covariance(transition, step * process_noise, effective_noise)
    return wind, covariance[:, :, speed] / (covariance[:, speed, speed, None] + sensor_noise)


def _estimator_jacobian(
    rotor: ControlledRotor, wind: np.ndarray, length_scale: float
) -> np.ndarray:
    """Return the state matrices (winds, 3, 3) of the Kalman filter's model in steady winds [m/s].

    The states are the rotor speed Ω, the turbulence with its `length_scale` [m], and the mean wind
    speed. The wind speed U is the sum of the last two.
    """
    speed, turbulence, mean = range(3)
    rotor_speed, pitch, _ = rotor.approximate_state(wind)
    performance = rotor.estimator_performance or rotor.performance
    assumed = rotor.assumed

    # At a constant power coefficient, the aerodynamic acceleration is proportional to U³ / Ω.
    ratio = rotor_speed * assumed.radius / wind
    cp = np.maximum(ratio * performance.torque_spline.ev(ratio, pitch), 0.05)
    acceleration_over_wind = cp * assumed.pressure_area * wind**2 / (assumed.inertia * rotor_speed)
    jacobian = np.zeros((len(wind), 3, 3))
    estimator = rotor.controller.estimator
    if estimator is not None and len(estimator.pole):  # the controller tabulates this derivative
        jacobian[:, speed, speed] = np.interp(wind, estimator.pole_wind, estimator.pole)
    else:
        jacobian[:, speed, speed] = -acceleration_over_wind * wind / rotor_speed
    jacobian[:, speed, turbulence] = jacobian[:, speed, mean] = 3 * acceleration_over_wind
    jacobian[:, turbulence, turbulence] = -np.pi * wind / (2 * length_scale)
    return jacobian


def _steady_covariance(
    transition: np.ndarray, process_noise: np.ndarray, sensor_noise: float
) -> np.ndarray:
    """Return the predicted covariances P (filters, 3, 3) of Kalman filters that measure state 0.

    The Riccati equation P = Aᵀ P (I + G P)⁻¹ A + H is solved by doubling: after k iterations, H is
    the covariance after 2ᵏ time steps.

    Source: Chu et al. (2004).
    """
    a = transition.swapaxes(1, 2)
    h = process_noise
    g = np.zeros_like(process_noise)
    g[:, 0, 0] = 1 / sensor_noise
    for _ in range(20):
        inverse = np.linalg.inv(np.eye(3) + g @ h)
        a_next = a @ inverse @ a
        g = g + a @ inverse @ g @ a.swapaxes(1, 2)
        h = h + a.swapaxes(1, 2) @ h @ inverse @ a
        a = a_next
    return h
