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

from collections.abc import Callable
from dataclasses import dataclass
from functools import lru_cache

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.aero.dynamic_inflow import WAKE_STATES, DynamicInflow, settled_wake
from model.aero.performance import RotorPerformance, performance_in_turbulence
from model.conventions import freeze
from model.rotor.controller import Filter, RotorController

OUTPUTS = ("rotor_speed", "pitch", "torque", "power", "thrust", "wind_estimate")
_CELLS = (208, 210)  # of the table in the simulation, over tip speed ratio and pitch
_WITHIN = 0.1  # intensity within the disk at which the effect of turbulence is tabulated
_INTENSITY, _LENGTH = 0.18, 6.0  # turbulence that ROSCO's estimator assumes, length over the radius
_SPEED_NOISE, _MODEL_NOISE, _MEAN_NOISE = 0.02, 1e-5, 2.0**2 / 600  # its noise covariances
_SMOOTHING = np.radians(30.0)  # pitch that shifts the reference speed by the smoother's gain
_HIGH_TORQUE = 1.01  # over the largest optimal torque, where PI control takes over
_LONG_STEP, _LAST_SECONDS = 0.5, 20.0  # s, steps that a rotor settles in, then its own ones
_GUESSES = 100  # largest number of winds whose steady operation is searched for at the start
_LOWEST_WIND = 0.5  # m/s, so that the tip speed ratio stays finite


@dataclass(frozen=True, eq=False, kw_only=True)
class ControlledRotor:
    """A rotor with its controller.

    Attributes
    ----------
    inertia : float
        Of rotor and generator on the slow shaft [kg m²].
    control_step : float
        Time step of the controller, which the gain of its Kalman filter depends on [s].
    gear_ratio : float
        Speed of the generator over that of the rotor [-].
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
    known: RotorPerformance | None = None
    inflow: DynamicInflow | None = None


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorHistory:
    """Time series of a rotor.

    Attributes
    ----------
    step : float
        [s]
    values : (o, t, c) array
        Of `OUTPUTS` over time for each case: rotor speed [rad/s], blade pitch [rad], generator
        torque on the slow shaft [N m], electrical power [W], thrust [N], estimated wind [m/s].
    """

    step: float
    values: NDArray

    def __post_init__(self) -> None:
        freeze(self, values=(len(OUTPUTS), "t", "c"))

    def __getitem__(self, name: str) -> NDArray:
        """Return the time series (t, c) of an output."""
        return self.values[OUTPUTS.index(name)]


class _Table:
    """Values over tip speed ratio and pitch by bilinear interpolation on a uniform grid.

    Parameters
    ----------
    performance : RotorPerformance
        Whose ranges the grid has.
    values : callable
        Returns the values (i, j, v) on a grid of tip speed ratios (i) and pitch angles (j).
    cells : tuple of int
        In both directions.
    """

    def __init__(
        self,
        performance: RotorPerformance,
        values: Callable[[NDArray, NDArray], NDArray],
        cells: tuple[int, int] = _CELLS,
    ):
        self.columns = cells[1]
        ranges = performance.tip_speed_ratio, performance.pitch
        grid = [np.linspace(x[0], x[-1], n + 1) for x, n in zip(ranges, cells, strict=True)]
        self.scales = [(x[0], n / (x[-1] - x[0]), n) for x, n in zip(grid, cells, strict=True)]
        known = values(grid[0], grid[1])
        a, b, c, d = known[:-1, :-1], known[1:, :-1], known[:-1, 1:], known[1:, 1:]
        factors = np.stack([a, b - a, c - a, a - b - c + d])  # of 1, x, y and x y
        self.cells = np.moveaxis(factors, -1, 1).reshape(4, known.shape[2], -1).copy()

    def at(self, ratio: NDArray, pitch: NDArray) -> NDArray:
        """Return the values (v, c)."""
        (i, x), (j, y) = map(_place, (ratio, pitch), self.scales)
        cell = (i * self.columns + j).astype(np.intp)
        one, along, across, both = self.cells.take(cell, axis=2, mode="clip")
        return one + along * x + (across + both * x) * y


class _Curves:
    """Values (k, v) over k evenly spaced points, linear between them and constant beyond."""

    def __init__(self, points: NDArray, values: NDArray):
        self.scale = points[0], 1 / (points[1] - points[0]), len(points) - 1
        self.pieces = np.stack([values[:-1].T, np.diff(values, axis=0).T])

    def at(self, point: NDArray) -> NDArray:
        """Return the values (v, c)."""
        piece, x = _place(point, self.scale)
        start, rise = self.pieces.take(piece.astype(np.intp), axis=2, mode="clip")
        return start + rise * x


def _place(value: NDArray, scale: tuple[float, float, int]) -> tuple[NDArray, NDArray]:
    """Return the cells (c) of values on an even grid, as whole numbers, and the places in them."""
    first, per_unit, count = scale
    place = value - first
    place *= per_unit
    place.clip(0.0, count - 1e-9, out=place)
    whole = np.floor(place)
    place -= whole
    return whole, place


@lru_cache(maxsize=8)  # several simulations of one rotor follow each other
def _rotor_table(performance: RotorPerformance) -> _Table:
    """Return thrust and torque coefficient, and their changes in turbulence within the disk."""
    turbulent = performance_in_turbulence(performance, _WITHIN)

    def values(ratio: NDArray, pitch: NDArray) -> NDArray:
        steady, changed = (
            np.stack([p.thrust_spline(ratio, pitch), p.torque_spline(ratio, pitch)], axis=-1)
            for p in (performance, turbulent)
        )
        return np.concatenate([steady, changed - steady], axis=-1)

    return _Table(performance, values)


@lru_cache(maxsize=8)  # several simulations of one rotor follow each other
def _estimator_table(performance: RotorPerformance) -> _Table:
    """Return the power coefficient as ROSCO interpolates it, linearly between the table's entries.

    The cells are those of an evenly spaced table: its optimum, where turbines run, is a kink.
    """
    known = performance.tip_speed_ratio, performance.pitch
    cells = _even_cells(known[0], _CELLS[0]), _even_cells(known[1], _CELLS[1])

    def values(ratio: NDArray, pitch: NDArray) -> NDArray:
        rows = np.stack([np.interp(pitch, known[1], row) for row in performance.power])
        return np.stack([np.interp(ratio, known[0], row) for row in rows.T], axis=1)[..., None]

    return _Table(performance, values, cells)


def _even_cells(values: NDArray, otherwise: int) -> int:
    """Return the number of cells between evenly spaced values, another number for others."""
    steps = np.diff(values)
    return len(steps) if np.allclose(steps, steps[0], rtol=1e-3) else otherwise


class _Discrete:
    """A filter in discrete time (bilinear transformation); its states are rows of an array."""

    def __init__(self, source: Filter, step: float, place: int):
        self.order = len(source.denominator) - 1
        self.rows = slice(place, place + self.order)
        self.scale = 1.0  # of the states
        if self.order:
            self.a, self.b, self.c, self.d = _bilinear(source, step)
            self.first = (self.a[0, 0], self.b[0, 0] * self.c[0]) if self.order == 1 else None
            if self.first:
                self.scale = self.c[0]
                self.b, self.c = self.b * self.c[0], np.ones(1)

    def advance(self, old: NDArray, new: NDArray, value: NDArray) -> NDArray:
        """Return the filtered value (c) and write the next states."""
        if not self.order:
            return value
        states = old[self.rows]
        if self.first:
            new[self.rows] = self.first[0] * states + self.first[1] * value
            return states[0] + self.d * value
        new[self.rows] = self.a @ states + self.b * value
        return self.c @ states + self.d * value

    def settle(self, state: NDArray, value: NDArray) -> None:
        """Write the states for a constant value (c)."""
        if self.order:
            state[self.rows] = np.linalg.solve(np.eye(self.order) - self.a, self.b) * value


def _bilinear(source: Filter, step: float) -> tuple[NDArray, NDArray, NDArray, float]:
    """Return the state space of a filter in discrete time, from its controllable canonical form."""
    denominator = source.denominator / source.denominator[0]
    order = len(denominator) - 1
    numerator = np.zeros(order + 1)
    numerator[order + 1 - len(source.numerator) :] = source.numerator / source.denominator[0]
    a = np.eye(order, k=-1)
    a[0] = -denominator[1:]
    c = numerator[1:] - numerator[0] * denominator[1:]
    implicit = np.linalg.inv(np.eye(order) - step / 2 * a)
    b = implicit[:, :1] * step
    return (
        implicit @ (np.eye(order) + step / 2 * a),
        b,
        c @ implicit,
        float(numerator[0] + c @ b[:, 0] / 2),
    )


SPEED, PITCH, TORQUE = range(3)  # places in the states
(_SPEED, _PITCH, _TORQUE, _POWER, _PITCH_SUM, _TORQUE_SUM, _LOW_SUM, _SHIFT) = range(8)
_ESTIMATE = slice(8, 11)  # rotor speed, turbulence and mean wind of the estimator
_LAST, _FILTERS = 11, 12  # last acceleration of the rotor


class RotorStep:
    """Advances rotor and controller by one time step.

    Parameters
    ----------
    step : float
        Time step [s].
    within : float or (c,) array
        Standard deviation of the wind within the disk [m/s].
    """

    def __init__(self, rotor: ControlledRotor, step: float, within: ArrayLike = 0.0):
        control = rotor.controller
        self.within = np.asarray(within, dtype=float) / _WITHIN
        self.rotor, self.step, self.control = rotor, step, control
        self.coefficients = _rotor_table(rotor.performance)
        self.size, self.filters = _FILTERS, list[_Discrete]()
        self.speed_filter = self._filter(control.speed_filter)
        self.notches = self._filter(control.notches)
        self.reference_filter = self._filter(control.torque.reference_filter)
        self.feedback = [self._filter(part.filter) for part in control.feedback]
        if control.pitch is not None:
            self.schedule_filter = self._filter(control.pitch.schedule_filter)
            self.actuator = self._filter(control.pitch.actuator)
        if control.smoother is not None:
            self.smoother = self._filter(control.smoother.filter)
        if control.estimator is not None:
            self.measured_wind = self._filter(control.estimator.measured)
            self.slow_wind = self._filter(control.estimator.output)
            self.known_torque = self._filter(control.estimator.torque)
            self.estimator_table = _estimator_table(rotor.known or rotor.performance)
            if control.estimator.kind == "kalman":
                self.gain = _Curves(*kalman_gains(rotor, step))
        if rotor.inflow is not None:
            self.wake, self.size = (
                slice(self.size, self.size + WAKE_STATES),
                self.size + WAKE_STATES,
            )
            self.induction = _Table(
                rotor.performance, lambda r, p: rotor.performance.induction_spline(r, p)[..., None]
            )

    def _filter(self, source: Filter) -> _Discrete:
        out = _Discrete(source, self.step, self.size)
        self.size += out.order
        self.filters.append(out)
        return out

    def start(self, wind: ArrayLike) -> NDArray:
        """Return states (s, c) near the steady operation in winds (c) [m/s]."""
        wind = np.atleast_1d(np.asarray(wind, dtype=float))
        known = wind if len(wind) <= _GUESSES else np.linspace(wind.min(), wind.max(), _GUESSES)
        speed, pitch, torque = (
            np.interp(wind, known, values) if len(wind) > _GUESSES else values
            for values in _steady_guess(self.rotor, known)
        )
        state = np.zeros((self.size, len(wind)))
        state[_SPEED], state[_PITCH], state[_TORQUE] = speed, pitch, torque
        state[_POWER] = torque * speed * self.control.torque.efficiency
        state[_PITCH_SUM], state[_TORQUE_SUM], state[_LOW_SUM] = pitch, torque, torque
        state[_ESTIMATE] = speed, 0.0 * wind, wind
        self.speed_filter.settle(state, speed)
        self.notches.settle(state, speed)
        self.reference_filter.settle(state, speed)
        if self.control.pitch is not None:
            self.schedule_filter.settle(state, pitch)
            self.actuator.settle(state, pitch)
        if self.control.estimator is not None:
            self.measured_wind.settle(state, wind)
            self.slow_wind.settle(state, wind)
            self.known_torque.settle(state, torque)
        if self.rotor.inflow is not None:
            ratio = speed * self.rotor.performance.radius / wind
            state[self.wake] = settled_wake(wind, self.induction.at(ratio, pitch)[0])
        return state

    def resumed(self, before: RotorStep, state: NDArray) -> NDArray:
        """Return the states (s, c) that go on from those of another time step."""
        out = state.copy()
        for now, then in zip(self.filters, before.filters, strict=True):
            out[now.rows] *= now.scale / then.scale
        return out

    def __call__(
        self, state: NDArray, wind: NDArray, velocity: NDArray, rate: NDArray
    ) -> tuple[NDArray, NDArray]:
        """Return the next states (s, c) and the outputs (o, c).

        Parameters
        ----------
        state : (s, c) array
        wind : (c,) array
            Rotor-effective wind along the shaft [m/s].
        velocity, rate : (c,) array
            Of the nacelle downwind [m/s] and in pitch [rad/s].
        """
        performance = self.rotor.performance
        speed, pitch, torque = state[_SPEED], state[_PITCH], state[_TORQUE]
        relative = np.maximum(wind - velocity, _LOWEST_WIND)
        wake = None
        if self.rotor.inflow is not None:
            relative, wake = self.rotor.inflow.advance(
                state[self.wake],
                relative,
                lambda felt: self.induction.at(speed * performance.radius / felt, pitch)[0],
                performance.radius,
                self.step,
            )
        ratio = speed * performance.radius / relative
        steady = self.coefficients.at(ratio, pitch)
        thrust, moment = steady[:2] + (self.within / relative) ** 2 * steady[2:]
        force = performance.pressure_area * relative**2
        thrust, moment = thrust * force, moment * force * performance.radius
        acceleration = (moment - torque) / self.rotor.inertia
        later = speed + self.step * (1.5 * acceleration - 0.5 * state[_LAST])
        new, estimate = self.control_at(state, later, wind, velocity, rate)
        new[_LAST] = acceleration
        if wake is not None:
            new[self.wake] = wake
        return new, np.stack([speed, pitch, torque, state[_POWER], thrust, estimate])

    def control_at(
        self, state: NDArray, speed: NDArray, wind: NDArray, velocity: NDArray, rate: NDArray
    ) -> tuple[NDArray, NDArray]:
        """Return the next states (s, c) of the controller at a rotor speed (c), and the estimated
        wind (c).

        The other parameters are those of a time step.
        """
        new = np.empty_like(state)
        new[_LAST], new[_SPEED] = 0.0, speed
        measured = self.speed_filter.advance(state, new, speed)
        estimate, slow = self._estimate_wind(state, new, wind, measured)
        measured = self.notches.advance(state, new, measured)
        lowest, shift = self._lowest_pitch(slow), state[_SHIFT]
        new[_TORQUE] = self._control_torque(state, new, measured, estimate, shift, lowest)
        extra = self._motion_feedback(state, new, slow, velocity, rate)
        new[_PITCH] = self._control_pitch(state, new, measured, shift, lowest, extra)
        new[_POWER] = new[_TORQUE] * speed * self.control.torque.efficiency
        new[_SHIFT] = self._smooth(state, new, lowest)
        return new, estimate

    def _estimate_wind(
        self, state: NDArray, new: NDArray, wind: NDArray, speed: NDArray
    ) -> tuple[NDArray, NDArray]:
        """Return the estimated wind (c) and its filtered value."""
        estimator = self.control.estimator
        if estimator is None or estimator.kind not in ("kalman", "immersion"):
            new[_ESTIMATE] = state[_ESTIMATE]
        if estimator is None:
            return wind, wind
        measured = self.measured_wind.advance(state, new, wind)
        torque = self.known_torque.advance(state, new, state[_TORQUE])
        if estimator.kind == "kalman":
            estimate = self._kalman(state, new, speed, torque)
        elif estimator.kind == "immersion":
            estimate = self._immersion(state, new, speed, estimator.gain)
        else:
            estimate = measured
        return estimate, self.slow_wind.advance(state, new, estimate)

    def _rotor_torque(self, wind: NDArray, speed: NDArray, pitch: NDArray) -> NDArray:
        performance = self.rotor.performance
        power = self.estimator_table.at(speed * performance.radius / wind, pitch)[0]
        return np.maximum(power, 0.0) * performance.pressure_area * wind * wind**2 / speed

    def _kalman(self, state: NDArray, new: NDArray, speed: NDArray, torque: NDArray) -> NDArray:
        rate, gust, mean = state[_ESTIMATE]
        wind = np.maximum(gust + mean, _LOWEST_WIND)
        moment = self._rotor_torque(wind, speed, state[_PITCH])
        decay = np.pi / (2 * _LENGTH * self.rotor.performance.radius) * mean
        change = (moment - torque) / self.rotor.inertia
        predicted = rate + self.step * change
        # ROSCO compares the measured speed with the estimate of its step before
        error = speed - predicted + self.rotor.control_step * change
        estimate = self.gain.at(wind) * error
        estimate += predicted, gust - self.step * decay * gust, mean
        new[_ESTIMATE] = estimate
        return np.maximum(estimate[1] + estimate[2], _LOWEST_WIND)

    def _immersion(self, state: NDArray, new: NDArray, speed: NDArray, gain: float) -> NDArray:
        wind = np.maximum(state[_ESTIMATE][2], _LOWEST_WIND)
        moment = self._rotor_torque(wind, speed, state[_PITCH])
        known = wind - gain * state[_ESTIMATE][0]
        known = known + self.step * gain / self.rotor.inertia * (state[_TORQUE] - moment)
        new[_ESTIMATE] = speed, 0.0 * speed, known + gain * speed
        return np.maximum(new[_ESTIMATE][2], _LOWEST_WIND)

    def _lowest_pitch(self, wind: NDArray) -> NDArray | float:
        pitch = self.control.pitch
        if pitch is None:
            return self.control.held_pitch
        if not len(pitch.minimum_wind):
            return pitch.fine
        return np.maximum(np.interp(wind, pitch.minimum_wind, pitch.minimum_pitch), pitch.fine)

    def _control_torque(self, state, new, speed, wind, shift, lowest) -> NDArray:
        """Return the next torque (c) on the slow shaft."""
        law = self.control.torque
        top = np.full_like(speed, law.rated_torque)
        if law.constant_power:
            top = np.minimum(law.rated_power / law.efficiency / speed, law.highest)
        new[_TORQUE_SUM], new[_LOW_SUM] = state[_TORQUE_SUM], state[_LOW_SUM]
        if law.mode == "none":
            return 0.0 * speed
        if law.mode == "curve":
            below = np.interp(speed, law.curve_speed, law.curve_torque)
            return np.where(state[_PITCH] >= lowest + law.switch_pitch, top, below)
        if law.mode == "wind_estimate":
            asked = law.tip_speed_ratio * wind / self.rotor.performance.radius
        elif law.mode == "power":
            power = np.maximum(state[_POWER], 0.0) / law.efficiency
            asked = np.cbrt(power / law.optimal_gain)
        elif law.mode == "torque":
            asked = np.sqrt(np.maximum(state[_TORQUE], 0.0) / law.optimal_gain)
        else:
            asked = np.full_like(speed, law.rated_speed)
        asked = np.minimum(self.reference_filter.advance(state, new, asked), law.rated_speed)
        asked = np.maximum(asked - np.maximum(shift, 0.0), law.minimum_speed)
        if law.mode == "optimal":
            wanted = self._optimal_torque(state, new, speed, asked, top, lowest)
        else:
            wanted = self._pi_torque(state, new, _TORQUE_SUM, asked - speed, law.lowest, top)
        change = law.rate * self.step
        wanted = np.minimum(np.maximum(wanted, law.lowest), np.minimum(top, law.highest))
        return np.minimum(np.maximum(wanted, state[_TORQUE] - change), state[_TORQUE] + change)

    def _pi_torque(self, state, new, place, error, lowest, highest) -> NDArray:
        law = self.control.torque
        change = self.step * law.integral * error
        new[place] = np.minimum(np.maximum(state[place] + change, lowest), highest)
        # half the last change is taken back, so that the sum does not lead by half a step
        wanted = law.proportional * error - change / 2 + new[place]
        return np.minimum(np.maximum(wanted, lowest), highest)

    def _optimal_torque(self, state, new, speed, asked, top, lowest) -> NDArray:
        """Return the torque of the quadratic law with PI control at its ends."""
        law = self.control.torque
        least, most = (law.optimal_gain * s**2 for s in (law.minimum_speed, law.rated_speed))
        high = self._pi_torque(state, new, _TORQUE_SUM, asked - speed, most, law.transition)
        error = law.minimum_speed - speed
        low = self._pi_torque(state, new, _LOW_SUM, error, law.lowest, least)
        middle = np.where(low < least, low, law.optimal_gain * speed**2)
        below = np.where(high >= _HIGH_TORQUE * most, high, middle)
        return np.where(state[_PITCH] >= lowest + law.switch_pitch, top, below)

    def _motion_feedback(self, state, new, wind, velocity, rate) -> NDArray | float:
        """Return the blade pitch (c) that follows the nacelle's motion."""
        out: NDArray | float = 0.0
        for part, source in zip(self.feedback, self.control.feedback, strict=True):
            motion = part.advance(state, new, rate if source.rotational else velocity)
            out = out + np.interp(wind, source.wind, source.gain) * motion
        return out

    def _control_pitch(self, state, new, speed, shift, lowest, extra) -> NDArray:
        """Return the next blade pitch (c)."""
        law = self.control.pitch
        new[_PITCH_SUM] = state[_PITCH_SUM]
        if law is None:
            return state[_PITCH]
        selected = self.schedule_filter.advance(state, new, state[_PITCH])
        error = law.speed - np.minimum(shift, 0.0) - speed
        change = self.step * np.interp(selected, law.schedule, law.integral) * error
        new[_PITCH_SUM] = np.minimum(np.maximum(state[_PITCH_SUM] + change, lowest), law.highest)
        wanted = np.interp(selected, law.schedule, law.proportional) * error - change / 2
        wanted = wanted + new[_PITCH_SUM]
        wanted = np.minimum(np.maximum(wanted, lowest), law.highest) + extra
        wanted = np.minimum(np.maximum(wanted, lowest), law.highest)
        wanted = self.actuator.advance(state, new, wanted)
        change = law.rate * self.step
        return np.minimum(np.maximum(wanted, state[_PITCH] - change), state[_PITCH] + change)

    def _smooth(self, state, new, lowest) -> NDArray | float:
        """Return the shift (c) of the reference speeds [rad/s]."""
        smoother, law = self.control.smoother, self.control.torque
        if smoother is None or self.control.pitch is None:
            return 0.0
        missing = 1 - new[_POWER] / law.rated_power
        shift = (new[_PITCH] - lowest) / _SMOOTHING * smoother.torque_gain
        shift = (shift - missing * smoother.pitch_gain) * self.control.pitch.speed
        return self.smoother.advance(state, new, shift)


def simulate(
    rotor: ControlledRotor,
    wind: ArrayLike,
    step: float,
    *,
    velocity: ArrayLike | None = None,
    rate: ArrayLike | None = None,
    start: NDArray | None = None,
) -> RotorHistory:
    """Return the time series of a rotor with its controller in given winds.

    Parameters
    ----------
    wind : (t, c) array
        Rotor-effective wind along the shaft for each case [m/s].
    step : float
        Time step [s].
    velocity, rate : (t, c) array, optional
        Of the nacelle downwind [m/s] and in pitch [rad/s]. The default is a nacelle at rest.
    start : (s, c) array, optional
        States to begin with. The default is near the steady operation in the mean wind.
    """
    wind = np.asarray(wind, dtype=float)
    still = np.zeros_like(wind)
    moved = still if velocity is None else np.asarray(velocity, dtype=float)
    turned = still if rate is None else np.asarray(rate, dtype=float)
    advance = RotorStep(rotor, step)
    state = advance.start(wind.mean(axis=0)) if start is None else start
    out = np.empty((len(wind), len(OUTPUTS), wind.shape[1]))
    for k in range(len(wind)):
        state, out[k] = advance(state, wind[k], moved[k], turned[k])
    return RotorHistory(step=step, values=out.transpose(1, 0, 2))


def settle(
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
        Time for the controller to settle [s].

    Returns
    -------
    state : (s, c) array
    outputs : (o, c) array
        Of `OUTPUTS`.
    """
    wind = np.atleast_1d(np.asarray(wind, dtype=float))
    still, before, state = np.zeros_like(wind), None, np.zeros(0)
    for now, seconds in ((max(step, _LONG_STEP), duration), (step, _LAST_SECONDS)):
        advance = RotorStep(rotor, now)
        state = advance.start(wind) if before is None else advance.resumed(before, state)
        for _ in range(max(2, round(seconds / now))):
            state, outputs = advance(state, wind, still, still)
        before = advance
    return state, outputs


def linear_response(
    rotor: ControlledRotor, wind: float, omega: ArrayLike, step: float = 0.1
) -> tuple[NDArray, NDArray]:
    """Return the steady operation of a controlled rotor and its response to small changes.

    Parameters
    ----------
    wind : float
        [m/s]
    omega : (n,) array
        Angular frequency [rad/s].
    step : float
        Time step of the simulation that is linearised [s].

    Returns
    -------
    steady : (o,) array
        `OUTPUTS` in the steady wind.
    response : (n, o, 3) array
        Complex response of `OUTPUTS` per wind [m/s], velocity of the nacelle downwind [m/s] and its
        pitch rate [rad/s].
    """
    state, steady = settle(rotor, wind, step)
    size = len(state)
    scale = np.append(np.maximum(np.abs(state[:, 0]), 1e-3), [1.0, 1.0, 1.0]) * 1e-7
    changes = np.hstack([np.diag(scale), -np.diag(scale)])
    inputs = np.array([[wind], [0.0], [0.0]]) + changes[size:]
    ends = RotorStep(rotor, step)(state + changes[:size], *inputs)
    slopes = [(x[:, : size + 3] - x[:, size + 3 :]) / (2 * scale) for x in ends]
    (a, b), (c, d) = ((m[:, :size], m[:, size:]) for m in slopes)
    shift = np.exp(1j * np.asarray(omega, dtype=float) * step)[:, None, None]
    inputs = np.broadcast_to(b, (len(shift), *b.shape))
    return steady[:, 0], c @ np.linalg.solve(shift * np.eye(size) - a, inputs) + d


def _steady_guess(rotor: ControlledRotor, wind: NDArray) -> tuple[NDArray, NDArray, NDArray]:
    """Return speed, pitch and torque (c) at which the table gives at most the rated power."""
    performance, control = rotor.performance, rotor.controller
    law, radius = control.torque, performance.radius
    fine = control.held_pitch if control.pitch is None else control.pitch.fine
    ratios = np.linspace(performance.tip_speed_ratio[0], performance.tip_speed_ratio[-1], 200)
    power = ratios * performance.torque_spline(ratios, [fine])[:, 0]
    best = law.tip_speed_ratio or float(ratios[np.argmax(power)])
    speed = np.clip(best * wind / radius, law.minimum_speed, law.rated_speed)
    ratio = np.clip(speed * radius / wind, ratios[0], ratios[-1])[:, None]
    pitch = np.linspace(fine, performance.pitch[-1], 500)
    force = performance.pressure_area * radius * wind**2
    moment = force[:, None] * performance.torque_spline.ev(ratio, pitch)
    if control.pitch is None:
        return speed, np.full_like(wind, fine), np.maximum(moment[:, 0], 0.0)
    enough = moment <= law.rated_torque
    if len(control.pitch.minimum_wind):  # peak shaving
        lowest = np.interp(wind, control.pitch.minimum_wind, control.pitch.minimum_pitch)
        enough &= pitch >= lowest[:, None]
    enough[:, -1] = True
    place = np.argmax(enough, axis=1)
    torque = np.clip(moment[np.arange(len(wind)), place], 0.0, law.rated_torque)
    return speed, pitch[place], torque


@lru_cache(maxsize=8)  # several simulations of one rotor follow each other
def kalman_gains(rotor: ControlledRotor, step: float) -> tuple[NDArray, NDArray]:
    """Return winds (k) [m/s] and the steady gains (k, 3) of ROSCO's extended Kalman filter.

    The filter corrects its state at each step of the controller. In longer steps the noise of the
    measurement is smaller in proportion, which keeps the bandwidth.
    """
    wind = np.arange(1.0, 40.0, 0.5)
    speed, pitch, _ = _steady_guess(rotor, wind)
    performance = rotor.known or rotor.performance
    length = _LENGTH * performance.radius
    ratio = speed * performance.radius / wind
    power = np.maximum(ratio * performance.torque_spline.ev(ratio, pitch), 0.05)
    slope = power * performance.pressure_area * wind**2 / (rotor.inertia * speed)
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
    a, h = dynamics.swapaxes(1, 2), noise
    g = np.zeros_like(noise)
    g[:, 0, 0] = 1 / measured
    for _ in range(20):
        inverse = np.linalg.inv(np.eye(3) + g @ h)
        a_next = a @ inverse @ a
        g, h = (g + a @ inverse @ g @ a.swapaxes(1, 2), h + a.swapaxes(1, 2) @ h @ inverse @ a)
        a = a_next
    return h
