"""Rotor and controller in the time domain, for many cases at once.

The rotor is rigid and quasi-steady: thrust and torque follow wind, speed and pitch of the moment.
One function advances an array of states, one column a case. Its linearisation at an operating point
follows from the same function.

References
----------
N. J. Abbas et al., A reference open-source controller for fixed and floating offshore wind
turbines, Wind Energy Science 7 (2022), 53-73.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.interpolate import RegularGridInterpolator

from model.reuse import cached_property, read_only, shared_results
from model.turbine.aero.dynamic_inflow import DynamicInflow
from model.turbine.aero.performance import RotorPerformance, performance_in_turbulence
from model.turbine.control import time_step
from model.turbine.control.controller import (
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
_FULL_SCALE = 63.0  # m, radius of the NREL 5 MW rotor
_NO_ESTIMATOR = WindEstimator(kind="filter", gain=0.0, measured=PASS, output=PASS)
_NO_SMOOTHER = SetPointSmoother(torque_gain=0.0, pitch_gain=0.0, filter=PASS)


@dataclass(frozen=True, eq=False, kw_only=True)
class ControlledRotor:
    """A rotor with its controller.

    Attributes
    ----------
    inertia : float
        Of rotor and generator on the low-speed shaft [kg m²].
    control_step : float
        Time step of the controller, which the gain of its Kalman filter depends on [s].
    gear_ratio : float
        Speed of the generator over that of the rotor [-].
    gearbox_efficiency : float
        Generator shaft power over rotor shaft power.
    known : RotorPerformance, optional
        Coefficients that the controller's wind estimator has. The default are those of the rotor.
    inflow : DynamicInflow, optional
        Delay of the wake. The default is a wake in equilibrium with the wind of the moment.
    """

    performance: RotorPerformance
    inertia: float
    controller: RotorController
    control_step: float = 0.0125
    gear_ratio: float = 1.0
    gearbox_efficiency: float = 1.0
    known: RotorPerformance | None = None
    inflow: DynamicInflow | None = None

    @property
    def torque_ratio(self) -> float:
        """Torque of the low-speed shaft over the generator torque."""
        return self.gear_ratio / self.gearbox_efficiency

    @property
    def assumed(self) -> time_step.AssumedRotor:
        """The rotor as the controller knows it."""
        law = self.controller.estimator or _NO_ESTIMATOR
        actual = self.performance
        radius = law.radius or actual.radius
        area = (law.air_density or actual.air_density) / 2 * np.pi * radius**2
        return time_step.AssumedRotor(
            float(radius), float(area), float(law.inertia or self.inertia)
        )

    @property
    def time_scale(self) -> float:
        """Froude factor on the times and wind speeds of the discretisation; 1 at full scale."""
        return min(float(np.sqrt(self.performance.radius / _FULL_SCALE)), 1.0)

    @property
    def start_winds(self) -> NDArray:
        """Wind speeds at which the initial states are tabulated [m/s]."""
        return np.arange(0.5 * self.time_scale, 50.0, 0.5 * self.time_scale)

    @cached_property
    def load_table(self) -> time_step.CoefficientTable:
        """Thrust and torque coefficients, and their increments per squared intensity."""
        grid = uniform_grid(self.performance, _CELLS)
        steady, turbulent = (
            np.stack([p.thrust_spline(*grid), p.torque_spline(*grid)], axis=-1)
            for p in (self.performance, performance_in_turbulence(self.performance, _WITHIN))
        )
        return coefficient_table(
            grid, np.concatenate([steady, (turbulent - steady) / _WITHIN**2], axis=-1)
        )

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
        known = self.known or self.performance
        axes = known.tip_speed_ratio, known.pitch
        grid = uniform_grid(known, tuple(map(_even_cells, axes, _CELLS)))
        return coefficient_table(grid, RegularGridInterpolator(axes, known.power)(np.ix_(*grid)))

    @cached_property
    def _operating_curves(self) -> tuple[NDArray, NDArray, NDArray]:
        return _steady_guess(self, self.start_winds)

    @property
    def limits(self) -> NDArray:
        """Lower and upper limits (2, 5) that the controller sets to the `ROTOR_SIGNALS`."""
        pitch = self.controller.pitch
        law = self.controller.torque
        highest = law.highest if law.constant_power else law.rated_torque
        torque = np.append(law.curve_torque, [min(law.lowest, 0.0), highest]) / self.gear_ratio
        out = np.tile([[-np.inf], [np.inf]], 5)
        out[:, OUTPUTS.index("torque")] = torque.min(), torque.max()
        if torque.min() == 0:
            out[0, OUTPUTS.index("power")] = 0.0
        if pitch is not None:
            out[:, OUTPUTS.index("pitch")] = pitch.fine, pitch.highest
        return out

    def approximate_state(self, wind: NDArray) -> list[NDArray]:
        """Return rotor speed, blade pitch and torque (c) near the steady state in winds (c)."""
        return [np.interp(wind, self.start_winds, curve) for curve in self._operating_curves]


def uniform_grid(performance: RotorPerformance, cells: tuple[int, ...]) -> list[NDArray]:
    """Return tip-speed ratios and pitches [rad] that divide a table into equal cells."""
    axes = performance.tip_speed_ratio, performance.pitch
    return [np.linspace(x[0], x[-1], n + 1) for x, n in zip(axes, cells, strict=True)]


def coefficient_table(grid: list[NDArray], values: NDArray) -> time_step.CoefficientTable:
    """Return the table of values (t, p) or (t, p, k) on a `uniform_grid`."""
    ratio, pitch = grid
    return time_step.CoefficientTable(
        ratio[0], ratio[1] - ratio[0], pitch[0], pitch[1] - pitch[0], np.atleast_3d(values).copy()
    )


def _curve(x: ArrayLike = (), y: ArrayLike = (), default: float = 0.0) -> NDArray:
    """Return the points (2, k) of a curve, or a constant if there are none."""
    return np.array([x, y] if np.size(x) else [[0.0], [default]], dtype=float)


def _even_cells(values: NDArray, otherwise: int) -> int:
    """Return the number of cells between evenly spaced values, another number for others."""
    steps = np.diff(values)
    return len(steps) if np.allclose(steps, steps[0], rtol=1e-3) else otherwise


def _bilinear(source: Filter, step: float) -> NDArray:
    """Return [[A, B], [C, D]] of a discretised filter, from its controllable canonical form."""
    denominator = source.denominator / source.denominator[0]
    order = len(denominator) - 1
    if not order:
        return np.full((1, 1), source.numerator.item() / source.denominator[0])
    numerator = np.zeros(order + 1)
    numerator[order + 1 - len(source.numerator) :] = source.numerator / source.denominator[0]
    a = np.eye(order, k=-1)
    a[0] = -denominator[1:]
    c = numerator[1:] - numerator[0] * denominator[1:]
    implicit = np.linalg.inv(np.eye(order) - step / 2 * a)
    b = implicit[:, :1] * step
    a = implicit @ (np.eye(order) + step / 2 * a)
    return np.ascontiguousarray(np.block([[a, b], [c @ implicit, numerator[0] + c @ b / 2]]))


class RotorStep:
    """Rotor and controller in discrete time, with `size` states.

    Parameters
    ----------
    step : float
        Time step [s].
    within : float
        Standard deviation of the wind speed within the disk [m/s].
    """

    def __init__(self, rotor: ControlledRotor, step: float, within: float = 0.0):
        self.rotor = rotor
        self.step = float(step)
        self.control = rotor.controller
        self.size = time_step.FIRST_FILTER
        pitch = self.control.pitch
        self.filters: list[time_step.DiscreteFilter] = []
        radius = float(rotor.performance.radius)
        area = float(rotor.performance.pressure_area)
        self.drivetrain = time_step.RigidDrivetrain(
            radius,
            area,
            float(rotor.inertia),
            float(rotor.gearbox_efficiency),
            float(within),
            rotor.load_table,
            rotor.start_winds[0],
        )
        fine = float(self.control.held_pitch if pitch is None else pitch.fine)
        shaving = (
            _curve(default=fine)
            if pitch is None
            else _curve(pitch.minimum_wind, pitch.minimum_pitch, fine)
        )
        self.law = time_step.Controller(
            speed_filter=self._filter(self.control.speed_filter),
            notches=self._filter(self.control.notches),
            fine_pitch=fine,
            minimum_pitch=shaving,
            torque=self._torque_law(),
            feedback=self._feedback(),
            pitch=self._pitch_law(),
            estimator=self._estimator(),
        )
        self.wake = time_step.Wake(0, 0.0, radius, rotor.induction_table)
        if rotor.inflow is not None:
            lag = float(rotor.inflow.time_constant or 0.0)
            self.wake = self.wake._replace(row=self.size, time_constant=lag)
            self.size += time_step.WAKE_STATES
        read_only(self)  # Numba would compile anew for each mixture with writable arrays

    def _filter(self, source: Filter) -> time_step.DiscreteFilter:
        out = time_step.DiscreteFilter(self.size, _bilinear(source, self.step))
        self.size += len(out.matrix) - 1
        self.filters.append(out)
        return out

    def _torque_law(self) -> time_step.TorqueLaw:
        law = self.control.torque
        derived = (
            TORQUE_MODES.index(law.mode),
            bool(law.constant_power),
            _curve(law.curve_speed, law.curve_torque),
            self._filter(law.reference_filter),
            law.tip_speed_ratio / self.rotor.assumed.radius,
        )
        copied = time_step.TorqueLaw._fields[len(derived) :]
        return time_step.TorqueLaw(*derived, *(float(getattr(law, name)) for name in copied))

    def _feedback(self) -> tuple[time_step.Feedback, ...]:
        parts = [
            time_step.Feedback(
                1 + int(p.rotational),
                _curve(p.wind, p.gain),
                self._filter(low_pass(*p.corner).then(p.filter)),
            )
            for p in self.control.feedback
        ]
        neutral = time_step.Feedback(1, _curve(), self._filter(PASS))
        return (*parts, *[neutral] * (2 - len(parts)))

    def _pitch_law(self) -> time_step.PitchLaw:
        law = self.control.pitch
        smoother = self.control.smoother or _NO_SMOOTHER
        if law is None:
            none = self._filter(PASS)
            return time_step.PitchLaw(0.0, 0.0, 0.0, 0.0, 0.0, _curve(), _curve(), none, none, none)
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
        law = self.control.estimator or _NO_ESTIMATOR
        gains = np.zeros((2, 3))
        if law.kind == "kalman":
            wind, gains = kalman_gains(self.rotor, self.step)
            below = round(wind[0] / time_step.KALMAN_SPACING)
            gains = np.pad(gains, ((below, 0), (0, 0)), mode="edge")
        return time_step.Estimator(
            kind=ESTIMATORS.index(law.kind),
            immersion_gain=float(law.gain),
            control_step=float(self.rotor.control_step),
            decay=np.pi / (2 * _LENGTH * self.rotor.assumed.radius),
            rotor=self.rotor.assumed,
            kalman_gains=gains,
            power_coefficient=self.rotor.estimator_table,
            measured=self._filter(law.measured),
            output=self._filter(law.output),
            torque=self._filter(law.torque),
        )

    def start(self, wind: ArrayLike) -> NDArray:
        """Return states (s, c) near the steady state in winds (c) [m/s]."""
        wind = np.maximum(np.atleast_1d(wind), self.drivetrain.minimum_wind, dtype=float)
        speed, pitch, torque = self.rotor.approximate_state(wind)
        law = self.law
        state = np.zeros((self.size, len(wind)))
        state[[time_step.SPEED, time_step.ESTIMATED_SPEED]] = speed
        state[[time_step.PITCH, time_step.PITCH_INTEGRAL]] = pitch
        state[[time_step.TORQUE, time_step.TORQUE_INTEGRAL, time_step.LOW_INTEGRAL]] = torque
        state[time_step.POWER] = torque * speed * law.torque.efficiency
        state[time_step.ESTIMATED_MEAN] = wind
        for value, filters in (
            (speed, [law.speed_filter, law.notches, law.torque.reference]),
            (pitch, [law.pitch.schedule, law.pitch.actuator]),
            (wind, [law.estimator.measured, law.estimator.output]),
            (torque, [law.estimator.torque]),
        ):
            for row, matrix in filters:
                a = matrix[:-1, :-1]
                b = matrix[:-1, -1:]
                state[row : row + len(a)] = np.linalg.solve(np.eye(len(a)) - a, b) * value
        if self.wake.row:
            induction = time_step.look_up(self.wake.induction, self.wake.radius, speed, wind, pitch)
            state[self.wake.row :] = wind * induction
        return state

    def integrate(self, state: NDArray, inputs: NDArray) -> tuple[NDArray, NDArray]:
        """Return the final states (s, c) and the `OUTPUTS` (t, o, c).

        The inputs (t, 3, c) are the rotor-effective wind speed along the shaft [m/s], the downwind
        velocity of the nacelle [m/s] and its pitch rate [rad/s].
        """
        if state.shape != (self.size, inputs.shape[2]) or inputs.shape[1] != 3:
            raise ValueError(f"states {state.shape} do not match inputs {inputs.shape}")
        return self._integrate(self.drivetrain, self.wake, state, inputs)

    def _integrate(
        self,
        drivetrain: time_step.RigidDrivetrain,
        wake: time_step.Wake,
        state: NDArray,
        inputs: NDArray,
    ) -> tuple[NDArray, NDArray]:
        state = np.array(state, float, order="C")
        inputs = np.require(inputs, float, ["C", "W"])
        steps, _, count = inputs.shape
        out = np.empty((steps, len(OUTPUTS), count))
        work = np.empty((time_step.WORK_ROWS + self.size, count))
        time_step.integrate(self.law, drivetrain, wake, self.step, state, inputs, out, work)
        return state, out

    def __call__(self, state: NDArray, *inputs: NDArray) -> tuple[NDArray, NDArray]:
        """Return the states (s, c) and outputs (o, c) after one step with three inputs (c)."""
        state, outputs = self.integrate(state, np.array([inputs]))
        return state, outputs[0]

    def control_at(
        self, state: NDArray, speed: NDArray, *inputs: NDArray
    ) -> tuple[NDArray, NDArray]:
        """Advance the controller alone, at a given rotor speed (c).

        Returns the next states (s, c) and the estimated wind speed (c).
        """
        state = state.copy()
        state[time_step.SPEED], state[time_step.ACCELERATION] = speed, 0.0
        held = self.drivetrain._replace(inertia=np.inf)
        no_wake = self.wake._replace(row=0)
        state, outputs = self._integrate(held, no_wake, state, np.array([inputs]))
        return state, outputs[0, OUTPUTS.index("wind_estimate")]


def steady_state(
    rotor: ControlledRotor, wind: ArrayLike, step: float, duration: float = 400.0
) -> tuple[NDArray, NDArray]:
    """Return the steady operation over the wind speed.

    Parameters
    ----------
    wind : (c,) array
        [m/s]
    step : float
        Time step [s].
    duration : float
        Time in which the initial transient decays [s].

    Returns
    -------
    state : (s, c) array
    outputs : (o, c) array
        Of `OUTPUTS`.
    """
    wind = np.atleast_1d(np.asarray(wind, dtype=float))
    inputs = np.outer([1.0, 0.0, 0.0], wind)
    state = RotorStep(rotor, step).start(wind)
    for now, seconds in (
        (max(step, _LONG_STEP * rotor.time_scale), duration),
        (step, _LAST_SECONDS),
    ):
        constant = np.tile(inputs, (max(2, round(seconds / now)), 1, 1))
        state, outputs = RotorStep(rotor, now).integrate(state, constant)
    return state, outputs[-1]


def _steady_guess(rotor: ControlledRotor, wind: NDArray) -> tuple[NDArray, NDArray, NDArray]:
    """Return speed, pitch and torque (c) at which the table gives at most the rated power."""
    performance = rotor.performance
    control = rotor.controller
    law = control.torque
    radius = performance.radius
    fine = control.held_pitch if control.pitch is None else control.pitch.fine
    ratios = np.linspace(performance.tip_speed_ratio[0], performance.tip_speed_ratio[-1], 200)
    power = ratios * performance.torque_spline(ratios, [fine])[:, 0]
    best = law.tip_speed_ratio or float(ratios[np.argmax(power)])
    speed = np.clip(best * wind / radius, law.minimum_speed, law.rated_speed)
    ratio = np.clip(speed * radius / wind, ratios[0], ratios[-1])[:, None]
    pitch = np.linspace(fine, performance.pitch[-1], 500)
    force = rotor.gearbox_efficiency * performance.pressure_area * radius * wind**2
    moment = force[:, None] * performance.torque_spline.ev(ratio, pitch)
    if control.pitch is None:
        return speed, np.full_like(wind, fine), np.maximum(moment[:, 0], 0.0)
    enough = moment <= law.rated_torque
    if len(control.pitch.minimum_wind):  # peak shaving
        lowest = np.interp(wind, control.pitch.minimum_wind, control.pitch.minimum_pitch)
        enough &= pitch >= lowest[:, None]
    enough[:, -1] = True
    index = np.argmax(enough, axis=1)
    torque = np.clip(moment[np.arange(len(wind)), index], 0.0, law.rated_torque)
    return speed, pitch[index], torque


@shared_results(8)  # every simulation of a rotor needs the same gains
def kalman_gains(rotor: ControlledRotor, step: float) -> tuple[NDArray, NDArray]:
    """Return winds (k) [m/s] and the steady gains (k, 3) of ROSCO's extended Kalman filter.

    The filter corrects its state at each step of the controller. In longer steps the noise of the
    measurement is smaller in proportion, which keeps the bandwidth.
    """
    wind = np.arange(1.0, 40.0, time_step.KALMAN_SPACING)
    speed, pitch, _ = rotor.approximate_state(wind)
    performance = rotor.known or rotor.performance
    assumed = rotor.assumed
    length = _LENGTH * assumed.radius
    ratio = speed * assumed.radius / wind
    power = np.maximum(ratio * performance.torque_spline.ev(ratio, pitch), 0.05)
    slope = power * assumed.pressure_area * wind**2 / (assumed.inertia * speed)
    dynamics, noise = np.zeros((2, len(wind), 3, 3))
    estimator = rotor.controller.estimator
    dynamics[:, 0, 0] = -slope * wind / speed
    if estimator is not None and len(estimator.pole):
        dynamics[:, 0, 0] = np.interp(wind, estimator.pole_wind, estimator.pole)
    dynamics[:, 0, 1] = dynamics[:, 0, 2] = 3 * slope
    dynamics[:, 1, 1] = -np.pi * wind / (2 * length)
    noise[:, 0, 0], noise[:, 2, 2] = _MODEL_NOISE, _MEAN_NOISE
    noise[:, 1, 1] = np.pi * wind**3 * _INTENSITY**2 / length
    # ROSCO subtracts the correction of the covariance once more for each second
    measured = _SPEED_NOISE * rotor.control_step / step
    error = _steady_covariance(
        np.eye(3) + step * dynamics, step * noise, measured / (1 + rotor.control_step)
    )
    return wind, error[:, :, 0] / (error[:, :1, 0] + measured)


def _steady_covariance(dynamics: NDArray, noise: NDArray, measured: float) -> NDArray:
    """Return the predicted covariances (k, 3, 3) of Kalman filters that measure the first state.

    Solves the Riccati equation by doubling (E. K.-W. Chu et al., Int. J. Control 77, 2004).
    """
    a = dynamics.swapaxes(1, 2)
    h = noise
    g = np.zeros_like(noise)
    g[:, 0, 0] = 1 / measured
    for _ in range(20):
        inverse = np.linalg.inv(np.eye(3) + g @ h)
        a_next = a @ inverse @ a
        g = g + a @ inverse @ g @ a.swapaxes(1, 2)
        h = h + a.swapaxes(1, 2) @ h @ inverse @ a
        a = a_next
    return h
