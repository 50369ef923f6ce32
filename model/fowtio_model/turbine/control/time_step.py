"""One time step of the rotor, its wake and its controller, compiled with Numba.

Each function advances many independent cases, so that its loops over their index c are vectorised.
The states have the shape (states, cases) and are updated in place; signals have the shape (cases,).
`RotorStep` in `simulation.py` prepares the parameters, which are described in `controller.py`.

Allocations and reference counts would take as long as the arithmetic, so the functions of a step
have neither. They write their result into `out`, and may overwrite `work` (rows, cases).

All compiled functions are in this file, because Numba's cache does not detect changes in others.

Source: Abbas et al. (2022); Snel and Schepers (1995), model of S. Øye.

Theory: docs/theory/turbine.md#the-rotor
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from fowtio_model.compiled import compiled, inlined, kernel, unmanaged
from fowtio_model.turbine.aero.dynamic_inflow import FEEDTHROUGH
from fowtio_model.turbine.control.controller import ESTIMATORS, TORQUE_MODES

# Rows of the states. The states of the filters and of the wake follow.
SPEED, PITCH, TORQUE, POWER, PITCH_INTEGRAL, TORQUE_INTEGRAL, LOW_INTEGRAL, SHIFT = range(8)
ESTIMATED_SPEED, ESTIMATED_TURBULENCE, ESTIMATED_MEAN, ACCELERATION = range(8, 12)
# The excesses are those of the last step over the thresholds at which the torque demand jumps.
PITCH_EXCESS, TORQUE_EXCESS, FIRST_FILTER = range(12, 15)
WAKE_STATES = 3  # two filters, and the last quasi-steady induced velocity
WIND_INPUT, VELOCITY_INPUT, PITCH_RATE_INPUT = range(3)
_THRUST_OUTPUT, _ESTIMATE_OUTPUT = 4, 5  # the outputs before them are the first four states
_CT, _CQ, _CT_INCREMENT, _CQ_INCREMENT = range(4)  # of `RigidDrivetrain.coefficients`
_X, _Y = range(2)  # rows of a curve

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
    """Quantities on a uniform grid of tip-speed ratio and blade pitch."""

    first_ratio: float
    ratio_step: float
    first_pitch: float
    pitch_step: float
    values: np.ndarray  # (ratios, pitches, quantities)


class DiscreteFilter(NamedTuple):
    """State-space filter of order n, whose states begin at a row of the states."""

    row: int
    matrix: np.ndarray  # (n + 1, n + 1): [[A, B], [C, D]]


class RigidDrivetrain(NamedTuple):
    """Rigid rotor.

    The table holds thrust and torque coefficients, then their increments per squared turbulence
    intensity within the disk.
    """

    radius: float
    pressure_area: float
    inertia: float
    gearbox_efficiency: float
    disk_wind_std: float  # standard deviation of the wind speed within the disk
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
    kalman_gains: np.ndarray  # (k, 3), at multiples of KALMAN_SPACING
    power_coefficient: CoefficientTable
    measured: DiscreteFilter
    output: DiscreteFilter
    torque: DiscreteFilter


class TorqueLaw(NamedTuple):
    """Generator torque control."""

    mode: int
    constant_power: bool
    curve: np.ndarray  # (2, k)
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
    proportional: np.ndarray  # (2, k), over the blade pitch
    integral: np.ndarray
    schedule: DiscreteFilter
    actuator: DiscreteFilter
    smoother: DiscreteFilter


class Feedback(NamedTuple):
    """Blade pitch demand due to the nacelle velocity (input 1) or pitch rate (input 2)."""

    input: int
    gain: np.ndarray  # (2, k), over the wind speed
    filter: DiscreteFilter


class Controller(NamedTuple):
    """All parts of a controller. Absent parts are neutral, so that one compilation serves all."""

    speed_filter: DiscreteFilter
    notches: DiscreteFilter
    fine_pitch: float
    minimum_pitch: np.ndarray  # (2, k), over the wind speed
    torque: TorqueLaw
    feedback: tuple[Feedback, ...]
    pitch: PitchLaw
    estimator: Estimator


@kernel
def _clip(value: float, lowest: float, highest: float) -> float:
    value = lowest if value < lowest else value
    return highest if value > highest else value


@kernel
def _interpolate(curve: np.ndarray, x: np.ndarray, out: np.ndarray) -> None:
    """Write ``np.interp(x, *curve)`` into `out`, for a curve (2, points).

    The curve is evaluated as a sum of clipped ramps, one per segment, which needs no search.
    """
    segments = curve.shape[1] - 1
    lowest = highest = x[0]
    if segments > 0:
        for c in range(len(x)):
            lowest = x[c] if x[c] < lowest else lowest
            highest = x[c] if x[c] > highest else highest

    # The segments below all x add their full rise to every case.
    first = 0
    base = curve[_Y, 0]
    while first < segments and curve[_X, first + 1] + _NARROWEST < lowest:
        width, slope = _ramp(curve, first)
        base += slope * width
        first += 1
    for c in range(len(x)):
        out[c] = base

    # The segments within the range of x add a ramp each.
    for k in range(first, segments):
        start = curve[_X, k]
        width, slope = _ramp(curve, k)
        if start > highest:
            break
        if slope != 0.0:
            for c in range(len(x)):
                out[c] += slope * _clip(x[c] - start, 0.0, width)


@kernel
def _ramp(curve: np.ndarray, k: int) -> tuple[float, float]:
    """Return the width and the slope of segment k of a curve."""
    width = max(curve[_X, k + 1] - curve[_X, k], _NARROWEST)
    return width, (curve[_Y, k + 1] - curve[_Y, k]) / width


@kernel
def _look_up(
    table: CoefficientTable,
    radius: float,
    speed: np.ndarray,
    wind: np.ndarray,
    pitch: np.ndarray,
    work: np.ndarray,
) -> None:
    """Interpolate a table bilinearly at the tip-speed ratio and the blade pitch of each case.

    The rotor has the `radius` [m]; its `speed`, `wind` and `pitch` have the shape (cases,).
    Quantity v of the table is written into `work[v]`, and the next two rows are overwritten.
    """
    values = table.values
    ratios, pitches, quantities = values.shape

    # Fractional indices, which stay just below the last node so that every case lies in a cell.
    x, y = work[quantities], work[quantities + 1]
    per_ratio = 1 / table.ratio_step
    per_pitch = 1 / table.pitch_step
    for c in range(len(wind)):
        row = (speed[c] * radius / wind[c] - table.first_ratio) * per_ratio
        column = (pitch[c] - table.first_pitch) * per_pitch
        x[c] = _clip(row, 0.0, ratios - 1.000000001) if row > 0.0 else 0.0  # also for NaN
        y[c] = _clip(column, 0.0, pitches - 1.000000001) if column > 0.0 else 0.0

    for v in range(quantities):
        for c in range(len(wind)):
            i, j = np.uint32(x[c]), np.uint32(y[c])
            low = values[i, j, v] + (y[c] - j) * (values[i, j + 1, v] - values[i, j, v])
            high = values[i + 1, j, v]
            high += (y[c] - j) * (values[i + 1, j + 1, v] - high)
            work[v, c] = low + (x[c] - i) * (high - low)


@compiled
def look_up(
    table: CoefficientTable, radius: float, speed: np.ndarray, wind: np.ndarray, pitch: np.ndarray
) -> np.ndarray:
    """Interpolate a table bilinearly to (quantities, cases). It is constant outside its grid."""
    work = np.empty((table.values.shape[2] + 2, len(wind)))
    _look_up(table, radius, speed, wind, pitch, work)
    return work[:-2]


@kernel
def _filter(
    source: DiscreteFilter, state: np.ndarray, value: np.ndarray, out: np.ndarray, work: np.ndarray
) -> None:
    """Advance a filter by one step: [x; out] = [[A, B], [C, D]] [x; value].

    The product is formed in `work` and then copied, so `out` may be the same array as `value`.
    """
    matrix = source.matrix
    order = len(matrix) - 1
    for i in range(order + 1):
        new = work[i]
        input_gain = matrix[i, order]
        for c in range(len(value)):
            new[c] = input_gain * value[c]
        for j in range(order):
            state_gain = matrix[i, j]
            old = state[source.row + j]
            for c in range(len(value)):
                new[c] += state_gain * old[c]

    for i in range(order + 1):
        new = work[i]
        target = out if i == order else state[source.row + i]
        for c in range(len(value)):
            target[c] = new[c]


@kernel
def _advance_wake(
    wake: Wake, step: float, state: np.ndarray, wind: np.ndarray, out: np.ndarray, work: np.ndarray
) -> None:
    """Advance Øye's dynamic inflow, and write the equivalent wind speed into `out` [m/s].

    The induced velocity w follows its quasi-steady value a(U) U through two first-order filters
    (Snel and Schepers, 1995). The equivalent wind V gives a rotor in equilibrium the same flow
    through the disk: V − a(V) V = U − w.
    """
    intermediate = state[wake.row]
    induced = state[wake.row + 1]
    last_quasi_steady = state[wake.row + 2]
    _look_up(wake.induction, wake.radius, state[SPEED], wind, state[PITCH], work)
    induction = work[0]

    # A fixed-point iteration for V, in `out`. The induced velocity changes little with the wind
    # speed, so it converges quickly.
    induction_at_v = work[1]
    for c in range(len(wind)):
        out[c], induction_at_v[c] = wind[c], induction[c]
    for k in range(_WAKE_ITERATIONS):
        if k > 0:
            _look_up(wake.induction, wake.radius, state[SPEED], out, state[PITCH], work[1:])
        for c in range(len(wind)):
            out[c] = _clip(wind[c] - induced[c] + induction_at_v[c] * out[c], 0.1 * wind[c], np.inf)

    # In one step, a filter covers the fraction 1 − exp(−Δt / τ) of the way to its input. Unless it
    # is given, the slow time constant is τ = 1.1 R / ((1 − 1.3 a) U).
    slow, fast = work[1], work[2]
    for c in range(len(wind)):
        rate = wind[c] * (1 - 1.3 * _clip(induction[c], 0.0, 0.5)) * (1 / (1.1 * wake.radius))
        slow[c] = -step * (rate if wake.time_constant == 0.0 else 1 / wake.time_constant)
    for c in range(len(wind)):
        exponent = slow[c]
        slow[c] = 1 - np.exp(exponent)
        fast[c] = 1 - np.exp(exponent * (1 / WAKE_RATIO))

    # The quasi-steady induced velocity passes the slow filter, and then the fast one.
    for c in range(len(wind)):
        quasi_steady = induction[c] * wind[c]
        midpoint = 1.5 * quasi_steady - 0.5 * last_quasi_steady[c]  # extrapolated by half a step
        slow_output = FEEDTHROUGH * midpoint + (1 - FEEDTHROUGH) * intermediate[c]
        intermediate[c] += slow[c] * (midpoint - intermediate[c])
        induced[c] += fast[c] * (slow_output - induced[c])
        last_quasi_steady[c] = quasi_steady


@inlined
def _accelerate(
    rotor: RigidDrivetrain,
    step: float,
    state: np.ndarray,
    wind: np.ndarray,
    thrust: np.ndarray,
    work: np.ndarray,
) -> None:
    """Advance the rotor speed, and write the thrust [N] into `thrust`.

    J dΩ/dt = Q − Q_generator / η is integrated by the two-step Adams-Bashforth method. The thrust
    is ρ A (C_T U² + ΔC_T σ²) / 2, with the turbulence σ within the disk, and Q / R likewise.
    """
    _look_up(rotor.coefficients, rotor.radius, state[SPEED], wind, state[PITCH], work)
    torque = work[_CQ]  # it replaces its coefficient
    for c in range(len(wind)):
        steady = rotor.pressure_area * wind[c] ** 2
        turbulent = (
            rotor.pressure_area * _clip(_MAX_INTENSITY * wind[c], 0.0, rotor.disk_wind_std) ** 2
        )
        thrust[c] = work[_CT, c] * steady + work[_CT_INCREMENT, c] * turbulent
        torque[c] = (torque[c] * steady + work[_CQ_INCREMENT, c] * turbulent) * rotor.radius

    per_efficiency = 1 / rotor.gearbox_efficiency
    per_inertia = 1 / rotor.inertia
    for c in range(len(wind)):
        acceleration = (torque[c] - state[TORQUE, c] * per_efficiency) * per_inertia
        state[SPEED, c] += step * (1.5 * acceleration - 0.5 * state[ACCELERATION, c])
        state[ACCELERATION, c] = acceleration


@kernel
def _estimated_sum(rotor: RigidDrivetrain, state: np.ndarray, out: np.ndarray) -> None:
    """Write the estimated wind speed, mean plus turbulence, into `out`."""
    for c in range(len(out)):
        total = state[ESTIMATED_TURBULENCE, c] + state[ESTIMATED_MEAN, c]
        out[c] = _clip(total, rotor.minimum_wind, np.inf)


@inlined
def _estimate_wind(
    law: Estimator,
    rotor: RigidDrivetrain,
    step: float,
    state: np.ndarray,
    measured: tuple[np.ndarray, np.ndarray],
    out: np.ndarray,
    work: np.ndarray,
) -> None:
    """Advance ROSCO's wind speed estimator, and write its estimate into `out` [m/s].

    `measured` holds the wind speed and the rotor speed. Unless the estimator only filters that
    wind, it predicts the rotor speed from its last estimate, and corrects the estimate in
    proportion to the error of the prediction (Abbas et al., 2022).
    """
    wind, speed = measured
    generator_torque, torque, innovation = work[0], work[1], work[2]
    _filter(law.measured, state, wind, out, work)
    _filter(law.torque, state, state[TORQUE], generator_torque, work[1:])
    if law.kind == FILTERED_WIND:
        return

    # The aerodynamic torque in the last estimated wind. The look-up first puts C_P into `torque`.
    last_wind = out
    _estimated_sum(rotor, state, last_wind)  # writes the estimated mean plus turbulence
    _look_up(law.power_coefficient, law.rotor.radius, speed, last_wind, state[PITCH], work[1:])
    for c in range(len(wind)):
        power = _clip(torque[c], 0.0, np.inf) * law.rotor.pressure_area * last_wind[c] ** 3
        torque[c] = power / speed[c]

    estimated_speed = state[ESTIMATED_SPEED]
    mean = state[ESTIMATED_MEAN]
    if law.kind == IMMERSION:  # the immersion and invariance estimator
        for c in range(len(wind)):
            net_torque = torque[c] - state[TORQUE, c]
            predicted = estimated_speed[c] + step * net_torque / law.rotor.inertia
            mean[c] = last_wind[c] + law.immersion_gain * (speed[c] - predicted)
            estimated_speed[c] = speed[c]
            state[ESTIMATED_TURBULENCE, c] = 0.0
    else:  # the extended Kalman filter
        for c in range(len(wind)):
            acceleration = (torque[c] - generator_torque[c]) * (1 / law.rotor.inertia)
            estimated_speed[c] += step * acceleration
            # ROSCO compares the measured speed with the estimate of its previous step.
            innovation[c] = speed[c] - estimated_speed[c] + law.control_step * acceleration
        # The estimated turbulence decays as the mean wind carries it past the rotor.
        for c in range(len(wind)):
            state[ESTIMATED_TURBULENCE, c] *= 1 - step * law.decay * mean[c]
        _correct(law.kalman_gains, state, last_wind, innovation)
    _estimated_sum(rotor, state, out)


@kernel
def _correct(
    gains: np.ndarray, state: np.ndarray, wind: np.ndarray, innovation: np.ndarray
) -> None:
    """Add gain times innovation to the three states of the Kalman filter.

    They are the rotor speed, the turbulence and the mean wind speed. The `innovation` (cases,) is
    the measured less the predicted rotor speed. The `gains` (winds, 3) are interpolated linearly at
    the estimated wind speed of each case.
    """
    for c in range(len(wind)):
        # The fractional index stays just below the last row, so that row i + 1 exists.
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
def _switched_share(excess: float, last_excess: float) -> float:
    """Return the share of a time step in which a signal is at or above the threshold of a switch.

    The signal exceeds the threshold by `excess` in the middle of the step, and keeps its last rate.
    A switch at whole steps would make the response jump when the wind or the motion changes
    slightly, so that an iteration with the floater could alternate between two steps for ever.
    """
    change = abs(excess - last_excess) + _NARROWEST
    return _clip(0.5 + (excess + _NARROWEST) / change, 0.0, 1.0)


@kernel
def _reference_speed(
    law: TorqueLaw, state: np.ndarray, wind: np.ndarray, out: np.ndarray, work: np.ndarray
) -> None:
    """Write the reference speed of the torque control into `out` [rad/s].

    It is the speed at which the optimal law Q = k Ω² gives the present power or torque, the speed
    of the optimal tip-speed ratio in the estimated `wind`, or else the rated speed.
    """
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

    # A positive shift of the set-point smoother lowers the reference, which saturates the torque.
    for c in range(len(wind)):
        shifted = _clip(out[c], -np.inf, law.rated_speed) - _clip(state[SHIFT, c], 0.0, np.inf)
        out[c] = _clip(shifted, law.minimum_speed, np.inf)


@kernel
def _optimal_torque(
    law: TorqueLaw, step: float, state: np.ndarray, signals: tuple[np.ndarray, ...], out: np.ndarray
) -> None:
    """Write the torque k Ω² into `out`, with PI control at minimum and rated speed.

    The signals are the rotor speed, its reference [rad/s], and the least and the most torque that
    this step allows. Each PI controller is saturated at its end of the quadratic law, and takes
    over when it leaves that limit. The upper one holds the rotor speed at the reference, with a
    torque of at most `law.transition`.
    """
    speed, reference, least, most = signals
    at_minimum = law.optimal_gain * law.minimum_speed**2
    at_rated = law.optimal_gain * law.rated_speed**2
    kp = law.proportional
    ki = step * law.integral
    high_integral, low_integral = state[TORQUE_INTEGRAL], state[LOW_INTEGRAL]
    for c in range(len(speed)):
        error = reference[c] - speed[c]
        high_integral[c], high = _limited_pi(
            high_integral[c], kp * error, ki * error, at_rated, law.transition
        )
        error = law.minimum_speed - speed[c]
        low_integral[c], low = _limited_pi(
            low_integral[c], kp * error, ki * error, law.lowest, at_minimum
        )

        below_rated = low if low < at_minimum else law.optimal_gain * speed[c] ** 2
        below_rated = _clip(below_rated, least[c], most[c])
        excess = high - _HIGH_TORQUE * at_rated
        share = _switched_share(excess, state[TORQUE_EXCESS, c])
        state[TORQUE_EXCESS, c] = excess
        out[c] = below_rated + share * (_clip(high, least[c], most[c]) - below_rated)


@inlined
def _control_torque(
    law: TorqueLaw,
    step: float,
    state: np.ndarray,
    signals: tuple[np.ndarray, ...],
    work: np.ndarray,
) -> None:
    """Advance the generator torque and the electrical power by one step.

    The signals are the filtered rotor speed, the estimated wind speed and the minimum blade pitch.
    """
    speed, wind, minimum_pitch = signals
    torque = state[TORQUE]
    integral = state[TORQUE_INTEGRAL]
    rated_torque, demand, reference, least, most = work[0], work[1], work[2], work[3], work[4]

    # Above rated wind speed, either the torque or the power is constant.
    for c in range(len(speed)):
        rated_torque[c] = law.rated_torque
        demand[c] = 0.0
        least[c], most[c] = -np.inf, np.inf
    if law.constant_power:
        shaft_power = law.rated_power / law.efficiency
        for c in range(len(speed)):
            rated_torque[c] = _clip(shaft_power / speed[c], -np.inf, law.highest)

    has_pi_control = law.mode != CURVE and law.mode != NO_TORQUE
    if has_pi_control:  # only these modes limit the torque and its rate
        _reference_speed(law, state, wind, reference, work[5:])
        for c in range(len(speed)):
            falling, rising = torque[c] - law.rate * step, torque[c] + law.rate * step
            least[c] = _clip(law.lowest, falling, rising)
            most[c] = _clip(_clip(rated_torque[c], -np.inf, law.highest), falling, rising)

    # Below rated wind speed, the demand depends on the mode.
    if law.mode == CURVE:
        _interpolate(law.curve, speed, demand)
    elif law.mode == OPTIMAL:
        _optimal_torque(law, step, state, (speed, reference, least, most), demand)
    elif has_pi_control:
        kp, ki = law.proportional, law.integral
        for c in range(len(speed)):
            error = reference[c] - speed[c]
            integral[c], output = _limited_pi(
                integral[c], kp * error, step * ki * error, law.lowest, rated_torque[c]
            )
            demand[c] = _clip(output, least[c], most[c])

    # The static laws recognise a wind above rated by the pitched blades.
    if law.mode in (CURVE, OPTIMAL):
        for c in range(len(speed)):
            excess = state[PITCH, c] - (minimum_pitch[c] + law.switch_pitch)
            share = _switched_share(excess, state[PITCH_EXCESS, c])
            state[PITCH_EXCESS, c] = excess
            demand[c] += share * (_clip(rated_torque[c], least[c], most[c]) - demand[c])

    for c in range(len(speed)):
        power = demand[c] * state[SPEED, c] * law.efficiency
        torque[c] = demand[c]
        state[POWER, c] = power


@inlined
def _control_pitch(
    law: PitchLaw, step: float, state: np.ndarray, signals: tuple[np.ndarray, ...], work: np.ndarray
) -> None:
    """Advance the blade pitch by one step of the gain-scheduled PI control of the rotor speed.

    The signals are the filtered rotor speed, the minimum pitch, and the pitch that the feedback of
    the nacelle motion adds.
    """
    speed, lowest, feedback = signals
    pitch = state[PITCH]
    integral = state[PITCH_INTEGRAL]

    filtered_pitch, p_term, i_term = work[0], work[1], work[2]
    _filter(law.schedule, state, pitch, filtered_pitch, work[1:])
    # Both terms begin as their scheduled gains, and are then multiplied by the speed error.
    _interpolate(law.proportional, filtered_pitch, p_term)
    _interpolate(law.integral, filtered_pitch, i_term)
    for c in range(len(speed)):
        # A negative shift of the set-point smoother raises the reference.
        reference = law.speed - _clip(state[SHIFT, c], -np.inf, 0.0)
        error = reference - speed[c]
        p_term[c] = p_term[c] * error
        i_term[c] = step * i_term[c] * error

    demand = work[0]
    for c in range(len(speed)):
        integral[c], output = _limited_pi(integral[c], p_term[c], i_term[c], lowest[c], law.highest)
        demand[c] = _clip(output + feedback[c], lowest[c], law.highest)

    # The actuator follows with a lag and a limited rate.
    _filter(law.actuator, state, demand, demand, work[1:])
    for c in range(len(speed)):
        pitch[c] = _clip(demand[c], pitch[c] - law.rate * step, pitch[c] + law.rate * step)


@inlined
def _smooth_set_points(
    law: PitchLaw, rated_power: float, state: np.ndarray, fine: np.ndarray, work: np.ndarray
) -> None:
    """Advance the shift of the reference speeds [rad/s] in ROSCO's set-point smoother.

    It is positive above rated wind speed, where the pitch exceeds its minimum `fine`, and negative
    below, where power is missing. Thus only one of pitch and torque control is active.
    """
    shift = work[0]
    for c in range(len(fine)):
        pitch_excess = (state[PITCH, c] - fine[c]) * (law.smoother_torque_gain / _SMOOTHER_PITCH)
        power_deficit = (1 - state[POWER, c] / rated_power) * law.smoother_pitch_gain
        shift[c] = (pitch_excess - power_deficit) * law.speed
    _filter(law.smoother, state, shift, state[SHIFT], work[1:])


@inlined
def _control(
    law: Controller,
    rotor: RigidDrivetrain,
    step: float,
    state: np.ndarray,
    inputs: np.ndarray,
    estimate: np.ndarray,
    work: np.ndarray,
) -> None:
    """Advance the whole controller by one step, and write its wind speed into `estimate` [m/s].

    The inputs (3, cases) are wind speed, nacelle velocity and nacelle pitch rate.
    """
    speed, slow_wind, minimum_pitch, feedback = work[0], work[1], work[2], work[3]
    scratch = work[4:]

    # The estimator takes the rotor speed before the notch filters.
    _filter(law.speed_filter, state, state[SPEED], speed, scratch)
    measured = inputs[WIND_INPUT], speed
    _estimate_wind(law.estimator, rotor, step, state, measured, estimate, scratch)
    _filter(law.estimator.output, state, estimate, slow_wind, scratch)
    _filter(law.notches, state, speed, speed, scratch)

    # The filtered estimate schedules the peak shaving and the feedback of the nacelle motion.
    _interpolate(law.minimum_pitch, slow_wind, minimum_pitch)
    for c in range(len(speed)):
        minimum_pitch[c] = _clip(minimum_pitch[c], law.fine_pitch, np.inf)
        feedback[c] = 0.0
    for part in law.feedback:
        motion, gain = scratch[0], scratch[1]
        _filter(part.filter, state, inputs[part.input], motion, scratch[1:])
        _interpolate(part.gain, slow_wind, gain)
        for c in range(len(speed)):
            feedback[c] += gain[c] * motion[c]

    _control_torque(law.torque, step, state, (speed, estimate, minimum_pitch), scratch)
    if law.pitch.rate > 0.0:  # a rate of zero stands for a fixed blade pitch
        _control_pitch(law.pitch, step, state, (speed, minimum_pitch, feedback), scratch)
    if law.pitch.smoother_torque_gain != 0.0 or law.pitch.smoother_pitch_gain != 0.0:
        _smooth_set_points(law.pitch, law.torque.rated_power, state, minimum_pitch, scratch)


@unmanaged
def integrate(
    law: Controller,
    rotor: RigidDrivetrain,
    wake: Wake,
    step: float,
    state: np.ndarray,
    inputs: np.ndarray,
    out: np.ndarray,
    work: np.ndarray,
) -> None:
    """Advance the states of wake, rotor and controller through all time steps.

    The inputs (times, 3, cases) are wind speed, nacelle velocity and nacelle pitch rate. `out`
    (times, 6, cases) receives rotor speed, pitch, torque, power, thrust and estimated wind speed.

    Source: Abbas et al. (2022), for the controller; Snel and Schepers (1995), for the wake.
    """
    relative_wind = work[0]
    # With dynamic inflow, the loads are those in the equivalent wind that the wake computes.
    wind = work[1] if wake.row else relative_wind
    scratch = work[2:]
    for t in range(len(inputs)):
        for c in range(len(relative_wind)):
            difference = inputs[t, WIND_INPUT, c] - inputs[t, VELOCITY_INPUT, c]
            relative_wind[c] = _clip(difference, rotor.minimum_wind, np.inf)
        for row in range(POWER + 1):  # the first four outputs are states
            for c in range(len(relative_wind)):
                out[t, row, c] = state[row, c]

        if wake.row:  # row 0 stands for no dynamic inflow
            _advance_wake(wake, step, state, relative_wind, wind, scratch)
        _accelerate(rotor, step, state, wind, out[t, _THRUST_OUTPUT], scratch)
        _control(law, rotor, step, state, inputs[t], out[t, _ESTIMATE_OUTPUT], scratch)
