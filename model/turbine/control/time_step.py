"""One time step of the rotor, its wake and its controller, compiled with Numba.

Each function advances c independent realisations, so that its loop is vectorised. The states have
the shape (s, c) and are updated in place; all signals have the shape (c,). `RotorStep` in
`simulation.py` prepares the parameters, which are described in `controller.py`.

Allocations and reference counts would take as long as the arithmetic, so the functions of a step
have neither. They write their result into `out`, and may overwrite the rows (w, c) of `work`.

All compiled functions are in this file, because Numba's cache does not detect changes in others.

References
----------
N. J. Abbas et al., A reference open-source controller for fixed and floating offshore wind
turbines, Wind Energy Science 7 (2022), 53-73.
H. Snel and J. G. Schepers, Joint investigation of dynamic inflow effects and implementation of an
engineering method, ECN-C--94-107, 1995 (model of S. Øye).
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from model.compiled import compiled, inlined, kernel, unmanaged
from model.turbine.aero.dynamic_inflow import FEEDTHROUGH
from model.turbine.control.controller import ESTIMATORS, TORQUE_MODES

# Rows of the states. The states of the filters and of the wake follow.
SPEED, PITCH, TORQUE, POWER, PITCH_INTEGRAL, TORQUE_INTEGRAL, LOW_INTEGRAL, SHIFT = range(8)
ESTIMATED_SPEED, ESTIMATED_TURBULENCE, ESTIMATED_MEAN, ACCELERATION, FIRST_FILTER = range(8, 13)
WAKE_STATES = 3  # two filters, and the last quasi-steady induced velocity

OPTIMAL, WIND_ESTIMATE, FROM_POWER, FROM_TORQUE, CURVE, NO_TORQUE = range(len(TORQUE_MODES))
KALMAN, IMMERSION, FILTERED_WIND = range(len(ESTIMATORS))
KALMAN_SPACING = 0.5  # m/s, between the tabulated gains

_SMOOTHER_PITCH = np.radians(30.0)  # shifts the reference speed by the gain of the smoother
_HIGH_TORQUE = 1.01  # over the largest optimal torque; PI control takes over above it
WAKE_RATIO = 0.39 - 0.26 * 0.7**2  # of Øye's time constants, at 70 % of the radius
_WAKE_ITERATIONS = 3  # of the equivalent wind speed
_MAX_INTENSITY = 1 / 3  # within the disk; the expansion fails where the flow reverses within 3 σ
_NARROWEST = 1e-12  # width of the ramp that represents a jump in a curve
WORK_ROWS = 16  # of intermediate signals; a filter needs as many more as it has states


class CoefficientTable(NamedTuple):
    """v quantities on a uniform grid of tip-speed ratio (i) and blade pitch (j)."""

    first_ratio: float
    ratio_step: float
    first_pitch: float
    pitch_step: float
    values: NDArray  # (i, j, v)


class DiscreteFilter(NamedTuple):
    """State-space filter of order n, whose states begin at a row of the states."""

    row: int
    matrix: NDArray  # (n + 1, n + 1): [[A, B], [C, D]]


class RigidDrivetrain(NamedTuple):
    """Rigid rotor.

    The table holds thrust and torque coefficients, then their increments per squared turbulence
    intensity within the disk.
    """

    radius: float
    pressure_area: float
    inertia: float
    gearbox_efficiency: float
    within: float  # standard deviation of the wind speed within the disk
    coefficients: CoefficientTable
    minimum_wind: float  # keeps the tip-speed ratio finite


class Wake(NamedTuple):
    """Dynamic inflow. Row 0 switches it off; a time constant of 0 follows from the induction."""

    row: int
    time_constant: float
    radius: float
    induction: CoefficientTable


class AssumedRotor(NamedTuple):
    """The constants of the drivetrain that the controller uses; the actual ones may differ."""

    radius: float
    pressure_area: float
    inertia: float


class Estimator(NamedTuple):
    """Wind speed estimator."""

    kind: int
    immersion_gain: float
    control_step: float
    decay: float  # of the estimated turbulence, per metre of advection
    rotor: AssumedRotor
    kalman_gains: NDArray  # (k, 3), at multiples of KALMAN_SPACING
    power_coefficient: CoefficientTable
    measured: DiscreteFilter
    output: DiscreteFilter
    torque: DiscreteFilter


class TorqueLaw(NamedTuple):
    """Generator torque control."""

    mode: int
    constant_power: bool
    curve: NDArray  # (2, k)
    reference: DiscreteFilter
    speed_per_wind: float
    rated_speed: float
    minimum_speed: float
    rated_torque: float
    rated_power: float
    lowest: float
    highest: float
    transition: float
    rate: float
    proportional: float
    integral: float
    optimal_gain: float
    switch_pitch: float
    efficiency: float


class PitchLaw(NamedTuple):
    """Collective pitch control, with the set-point smoother. A rate of 0 holds the pitch."""

    speed: float
    highest: float
    rate: float
    smoother_torque_gain: float
    smoother_pitch_gain: float
    proportional: NDArray  # (2, k), over the blade pitch
    integral: NDArray
    schedule: DiscreteFilter
    actuator: DiscreteFilter
    smoother: DiscreteFilter


class Feedback(NamedTuple):
    """Blade pitch demand due to the nacelle velocity (input 1) or pitch rate (input 2)."""

    input: int
    gain: NDArray  # (2, k), over the wind speed
    filter: DiscreteFilter


class Controller(NamedTuple):
    """All parts of a controller. Absent parts are neutral, so that one compilation serves all."""

    speed_filter: DiscreteFilter
    notches: DiscreteFilter
    fine_pitch: float
    minimum_pitch: NDArray  # (2, k), over the wind speed
    torque: TorqueLaw
    feedback: tuple[Feedback, ...]
    pitch: PitchLaw
    estimator: Estimator


@kernel
def _clip(value: float, lowest: float, highest: float) -> float:
    value = lowest if value < lowest else value
    return highest if value > highest else value


@kernel
def _interpolate(curve: NDArray, x: NDArray, out: NDArray) -> None:
    """Evaluate ``np.interp(x, *curve)`` as a sum of the ramps within the range of x."""
    lowest, highest, first = x[0], x[0], 0
    for c in range(len(x) if curve.shape[1] > 1 else 0):
        lowest, highest = x[c] if x[c] < lowest else lowest, x[c] if x[c] > highest else highest
    base = curve[1, 0]
    while first < curve.shape[1] - 1 and curve[0, first + 1] + _NARROWEST < lowest:
        width, slope = _ramp(curve, first)
        base, first = base + slope * width, first + 1
    for c in range(len(x)):
        out[c] = base
    for k in range(first, curve.shape[1] - 1):
        start, (width, slope) = curve[0, k], _ramp(curve, k)
        if start > highest:
            break
        if slope != 0.0:
            for c in range(len(x)):
                out[c] += slope * _clip(x[c] - start, 0.0, width)


@kernel
def _ramp(curve: NDArray, k: int) -> tuple[float, float]:
    width = max(curve[0, k + 1] - curve[0, k], _NARROWEST)
    return width, (curve[1, k + 1] - curve[1, k]) / width


@kernel
def _look_up(
    table: CoefficientTable,
    radius: float,
    speed: NDArray,
    wind: NDArray,
    pitch: NDArray,
    work: NDArray,
) -> None:
    """Interpolate the v quantities bilinearly, into the first v rows of `work`."""
    (rows, columns, count), values = table.values.shape, table.values
    x, y = work[count], work[count + 1]
    per_ratio, per_pitch = 1 / table.ratio_step, 1 / table.pitch_step
    for c in range(len(wind)):
        along = (speed[c] * radius / wind[c] - table.first_ratio) * per_ratio
        across = (pitch[c] - table.first_pitch) * per_pitch
        x[c] = _clip(along, 0.0, rows - 1.000000001) if along > 0.0 else 0.0  # also for NaN
        y[c] = _clip(across, 0.0, columns - 1.000000001) if across > 0.0 else 0.0
    for v in range(count):
        for c in range(len(wind)):
            i, j = np.uint32(x[c]), np.uint32(y[c])
            low = values[i, j, v] + (y[c] - j) * (values[i, j + 1, v] - values[i, j, v])
            high = values[i + 1, j, v]
            high += (y[c] - j) * (values[i + 1, j + 1, v] - high)
            work[v, c] = low + (x[c] - i) * (high - low)


@compiled
def look_up(
    table: CoefficientTable, radius: float, speed: NDArray, wind: NDArray, pitch: NDArray
) -> NDArray:
    """Interpolate the quantities (v, c) bilinearly. They are constant outside the grid."""
    work = np.empty((table.values.shape[2] + 2, len(wind)))
    _look_up(table, radius, speed, wind, pitch, work)
    return work[:-2]


@kernel
def _filter(
    source: DiscreteFilter, state: NDArray, value: NDArray, out: NDArray, work: NDArray
) -> None:
    """Advance a filter. Its output may replace its input."""
    order, matrix = len(source.matrix) - 1, source.matrix
    for i in range(order + 1):
        new = work[i]
        factor = matrix[i, order]
        for c in range(len(value)):
            new[c] = factor * value[c]
        for j in range(order):
            factor, old = matrix[i, j], state[source.row + j]
            for c in range(len(value)):
                new[c] += factor * old[c]
    for i in range(order + 1):
        new, target = work[i], out if i == order else state[source.row + i]
        for c in range(len(value)):
            target[c] = new[c]


@kernel
def _advance_wake(
    wake: Wake, step: float, state: NDArray, wind: NDArray, out: NDArray, work: NDArray
) -> None:
    first, delayed, before = state[wake.row], state[wake.row + 1], state[wake.row + 2]
    induction, factor = work[0], work[1]
    _look_up(wake.induction, wake.radius, state[SPEED], wind, state[PITCH], work)
    for c in range(len(wind)):
        out[c], factor[c] = wind[c], induction[c]
    # The induced velocity changes little with the wind speed, so its iteration converges quickly.
    for k in range(_WAKE_ITERATIONS):
        if k:
            _look_up(wake.induction, wake.radius, state[SPEED], out, state[PITCH], work[1:])
        for c in range(len(wind)):
            out[c] = _clip(wind[c] - delayed[c] + factor[c] * out[c], 0.1 * wind[c], np.inf)
    slow, fast = work[1], work[2]
    for c in range(len(wind)):
        own = wind[c] * (1 - 1.3 * _clip(induction[c], 0.0, 0.5)) * (1 / (1.1 * wake.radius))
        slow[c] = -step * (own if wake.time_constant == 0.0 else 1 / wake.time_constant)
    for c in range(len(wind)):
        slow[c], fast[c] = 1 - np.exp(slow[c]), 1 - np.exp(slow[c] * (1 / WAKE_RATIO))
    for c in range(len(wind)):
        induced = induction[c] * wind[c]
        midpoint = 1.5 * induced - 0.5 * before[c]
        mixed = FEEDTHROUGH * midpoint + (1 - FEEDTHROUGH) * first[c]
        first[c] += slow[c] * (midpoint - first[c])
        delayed[c] += fast[c] * (mixed - delayed[c])
        before[c] = induced


@inlined
def _accelerate(
    rotor: RigidDrivetrain,
    step: float,
    state: NDArray,
    wind: NDArray,
    thrust: NDArray,
    work: NDArray,
) -> None:
    """Advance the rotor speed by the two-step Adams-Bashforth method, and set the thrust."""
    _look_up(rotor.coefficients, rotor.radius, state[SPEED], wind, state[PITCH], work)
    for c in range(len(wind)):
        steady = rotor.pressure_area * wind[c] ** 2
        turbulent = rotor.pressure_area * _clip(_MAX_INTENSITY * wind[c], 0.0, rotor.within) ** 2
        thrust[c] = work[0, c] * steady + work[2, c] * turbulent
        work[1, c] = (work[1, c] * steady + work[3, c] * turbulent) * rotor.radius
    per_efficiency, per_inertia = 1 / rotor.gearbox_efficiency, 1 / rotor.inertia
    for c in range(len(wind)):
        acceleration = (work[1, c] - state[TORQUE, c] * per_efficiency) * per_inertia
        state[SPEED, c] += step * (1.5 * acceleration - 0.5 * state[ACCELERATION, c])
        state[ACCELERATION, c] = acceleration


@kernel
def _estimated_sum(rotor: RigidDrivetrain, state: NDArray, out: NDArray) -> None:
    for c in range(len(out)):
        total = state[ESTIMATED_TURBULENCE, c] + state[ESTIMATED_MEAN, c]
        out[c] = _clip(total, rotor.minimum_wind, np.inf)


@inlined
def _estimate_wind(
    law: Estimator,
    rotor: RigidDrivetrain,
    step: float,
    state: NDArray,
    measured: tuple[NDArray, NDArray],
    out: NDArray,
    work: NDArray,
) -> None:
    """Advance the estimator with the measured wind and rotor speeds, and set its wind speed."""
    (wind, speed), generator, torque, innovation = measured, work[0], work[1], work[2]
    _filter(law.measured, state, wind, out, work)
    _filter(law.torque, state, state[TORQUE], generator, work[1:])
    if law.kind == FILTERED_WIND:
        return
    last, own_speed, mean = out, state[ESTIMATED_SPEED], state[ESTIMATED_MEAN]
    _estimated_sum(rotor, state, last)
    _look_up(law.power_coefficient, law.rotor.radius, speed, last, state[PITCH], work[1:])
    for c in range(len(wind)):
        power = _clip(torque[c], 0.0, np.inf) * law.rotor.pressure_area * last[c] ** 3
        torque[c] = power / speed[c]
    if law.kind == IMMERSION:
        for c in range(len(wind)):
            predicted = own_speed[c] + step * (torque[c] - state[TORQUE, c]) / law.rotor.inertia
            mean[c] = last[c] + law.immersion_gain * (speed[c] - predicted)
            own_speed[c], state[ESTIMATED_TURBULENCE, c] = speed[c], 0.0
    else:
        for c in range(len(wind)):
            acceleration = (torque[c] - generator[c]) * (1 / law.rotor.inertia)
            own_speed[c] += step * acceleration
            # ROSCO compares the measured speed with the estimate of its previous step.
            innovation[c] = speed[c] - own_speed[c] + law.control_step * acceleration
        for c in range(len(wind)):
            state[ESTIMATED_TURBULENCE, c] *= 1 - step * law.decay * mean[c]
        _correct(law.kalman_gains, state, last, innovation)
    _estimated_sum(rotor, state, out)


@kernel
def _correct(gains: NDArray, state: NDArray, wind: NDArray, innovation: NDArray) -> None:
    """Correct the states of the Kalman filter, with its gains at an estimated wind speed."""
    for c in range(len(wind)):
        x = _clip(wind[c] / KALMAN_SPACING, 0.0, len(gains) - 1.000000001) if wind[c] > 0 else 0.0
        i = np.uint32(x)
        for k in range(3):
            gain = gains[i, k] + (x - i) * (gains[i + 1, k] - gains[i, k])
            state[ESTIMATED_SPEED + k, c] += gain * innovation[c]


@kernel
def _limited_pi(
    integral: float, proportional: float, increment: float, lowest: float, highest: float
) -> tuple[float, float]:
    """Return the next integral and the output of a PI controller, by the trapezoidal rule."""
    integral = _clip(integral + increment, lowest, highest)
    return integral, _clip(proportional - increment / 2 + integral, lowest, highest)


@kernel
def _reference_speed(
    law: TorqueLaw, state: NDArray, wind: NDArray, out: NDArray, work: NDArray
) -> None:
    if law.mode == FROM_POWER:
        for c in range(len(wind)):
            out[c] = (max(state[POWER, c], 0.0) / law.efficiency / law.optimal_gain) ** (1 / 3)
    elif law.mode == FROM_TORQUE:
        for c in range(len(wind)):
            out[c] = np.sqrt(max(state[TORQUE, c], 0.0) / law.optimal_gain)
    else:
        for c in range(len(wind)):
            out[c] = law.speed_per_wind * wind[c] if law.mode == WIND_ESTIMATE else law.rated_speed
    _filter(law.reference, state, out, out, work)
    for c in range(len(wind)):
        shifted = _clip(out[c], -np.inf, law.rated_speed) - _clip(state[SHIFT, c], 0.0, np.inf)
        out[c] = _clip(shifted, law.minimum_speed, np.inf)


@kernel
def _optimal_torque(
    law: TorqueLaw, step: float, state: NDArray, speed: NDArray, reference: NDArray, out: NDArray
) -> None:
    """Set the torque of the quadratic law, with PI control at minimum and rated speed."""
    first, last = law.optimal_gain * law.minimum_speed**2, law.optimal_gain * law.rated_speed**2
    kp, ki = law.proportional, step * law.integral
    upper, lower = state[TORQUE_INTEGRAL], state[LOW_INTEGRAL]
    for c in range(len(speed)):
        error = reference[c] - speed[c]
        upper[c], high = _limited_pi(upper[c], kp * error, ki * error, last, law.transition)
        error = law.minimum_speed - speed[c]
        lower[c], low = _limited_pi(lower[c], kp * error, ki * error, law.lowest, first)
        middle = low if low < first else law.optimal_gain * speed[c] ** 2
        out[c] = high if high >= _HIGH_TORQUE * last else middle


@inlined
def _control_torque(
    law: TorqueLaw, step: float, state: NDArray, signals: tuple[NDArray, ...], work: NDArray
) -> None:
    """Advance torque and power. The signals are rotor speed, wind speed and minimum blade pitch."""
    (speed, wind, fine), torque, integral = signals, state[TORQUE], state[TORQUE_INTEGRAL]
    rated, demand, reference, power = work[0], work[1], work[2], law.rated_power / law.efficiency
    for c in range(len(speed)):
        rated[c], demand[c] = law.rated_torque, 0.0
    if law.constant_power:
        for c in range(len(speed)):
            rated[c] = _clip(power / speed[c], -np.inf, law.highest)
    limited = law.mode != CURVE and law.mode != NO_TORQUE
    if limited:
        _reference_speed(law, state, wind, reference, work[3:])
    if law.mode == CURVE:
        _interpolate(law.curve, speed, demand)
    elif law.mode == OPTIMAL:
        _optimal_torque(law, step, state, speed, reference, demand)
    elif limited:
        for c in range(len(speed)):
            error, kp, ki = reference[c] - speed[c], law.proportional, law.integral
            integral[c], demand[c] = _limited_pi(
                integral[c], kp * error, step * ki * error, law.lowest, rated[c]
            )
    if law.mode in (CURVE, OPTIMAL):
        for c in range(len(speed)):
            demand[c] = rated[c] if state[PITCH, c] >= fine[c] + law.switch_pitch else demand[c]
    if limited:
        for c in range(len(speed)):
            allowed = _clip(demand[c], law.lowest, _clip(rated[c], -np.inf, law.highest))
            demand[c] = _clip(allowed, torque[c] - law.rate * step, torque[c] + law.rate * step)
    for c in range(len(speed)):
        torque[c], state[POWER, c] = demand[c], demand[c] * state[SPEED, c] * law.efficiency


@inlined
def _control_pitch(
    law: PitchLaw, step: float, state: NDArray, signals: tuple[NDArray, ...], work: NDArray
) -> None:
    """Advance the blade pitch. The signals are rotor speed, minimum pitch and pitch feedback."""
    (speed, fine, feedback), pitch, integral = signals, state[PITCH], state[PITCH_INTEGRAL]
    demand, kp, ki = work[0], work[1], work[2]
    _filter(law.schedule, state, pitch, demand, work[1:])
    _interpolate(law.proportional, demand, kp)
    _interpolate(law.integral, demand, ki)
    for c in range(len(speed)):
        error = law.speed - _clip(state[SHIFT, c], -np.inf, 0.0) - speed[c]
        kp[c], ki[c] = kp[c] * error, step * ki[c] * error
    for c in range(len(speed)):
        integral[c], output = _limited_pi(integral[c], kp[c], ki[c], fine[c], law.highest)
        demand[c] = _clip(output + feedback[c], fine[c], law.highest)
    _filter(law.actuator, state, demand, demand, work[1:])
    for c in range(len(speed)):
        pitch[c] = _clip(demand[c], pitch[c] - law.rate * step, pitch[c] + law.rate * step)


@inlined
def _smooth_set_points(
    law: PitchLaw, rated_power: float, state: NDArray, fine: NDArray, work: NDArray
) -> None:
    shift = work[0]
    for c in range(len(fine)):
        above = (state[PITCH, c] - fine[c]) * (law.smoother_torque_gain / _SMOOTHER_PITCH)
        below = (1 - state[POWER, c] / rated_power) * law.smoother_pitch_gain
        shift[c] = (above - below) * law.speed
    _filter(law.smoother, state, shift, state[SHIFT], work[1:])


@inlined
def _control(
    law: Controller,
    rotor: RigidDrivetrain,
    step: float,
    state: NDArray,
    inputs: NDArray,
    estimate: NDArray,
    work: NDArray,
) -> None:
    speed, slow, fine, feedback, rest = work[0], work[1], work[2], work[3], work[4:]
    _filter(law.speed_filter, state, state[SPEED], speed, rest)
    _estimate_wind(law.estimator, rotor, step, state, (inputs[0], speed), estimate, rest)
    _filter(law.estimator.output, state, estimate, slow, rest)
    _filter(law.notches, state, speed, speed, rest)
    _interpolate(law.minimum_pitch, slow, fine)
    for c in range(len(speed)):
        fine[c], feedback[c] = _clip(fine[c], law.fine_pitch, np.inf), 0.0
    for part in law.feedback:
        motion, gain = rest[0], rest[1]
        _filter(part.filter, state, inputs[part.input], motion, rest[1:])
        _interpolate(part.gain, slow, gain)
        for c in range(len(speed)):
            feedback[c] += gain[c] * motion[c]
    _control_torque(law.torque, step, state, (speed, estimate, fine), rest)
    if law.pitch.rate > 0.0:
        _control_pitch(law.pitch, step, state, (speed, fine, feedback), rest)
    if law.pitch.smoother_torque_gain != 0.0 or law.pitch.smoother_pitch_gain != 0.0:
        _smooth_set_points(law.pitch, law.torque.rated_power, state, fine, rest)


@unmanaged
def integrate(
    law: Controller,
    rotor: RigidDrivetrain,
    wake: Wake,
    step: float,
    state: NDArray,
    inputs: NDArray,
    out: NDArray,
    work: NDArray,
) -> None:
    """Advance the states through the inputs (t, 3, c), and set the outputs (t, 6, c)."""
    relative, rest = work[0], work[2:]
    wind = work[1] if wake.row else relative
    for t in range(len(inputs)):
        for c in range(len(relative)):
            relative[c] = _clip(inputs[t, 0, c] - inputs[t, 1, c], rotor.minimum_wind, np.inf)
        for row in range(POWER + 1):
            for c in range(len(relative)):
                out[t, row, c] = state[row, c]
        if wake.row:
            _advance_wake(wake, step, state, relative, wind, rest)
        _accelerate(rotor, step, state, wind, out[t, 4], rest)
        _control(law, rotor, step, state, inputs[t], out[t, 5], rest)
