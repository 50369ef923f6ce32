"""Rotor, drivetrain and controller of an FMU as C tables."""

from __future__ import annotations

import numpy as np

from fowtio.fmu.c_arrays import braces, c_array, scaled_arrays
from fowtio.fmu.description import Description
from fowtio.fmu.tables import CONTROL_STEP, RotorTable
from model.rotor.simulation import RotorStep, kalman_gains
from model.rotor.time_step import DiscreteFilter

_COLUMNS = {
    "SPEED": "rotor_speed",
    "PITCH": "blade_pitch",
    "TORQUE": "generator_torque",
    "POWER": "generator_power",
    "THRUST": "rotor_thrust",
    "MOMENT": "RtAeroMxh",
    "GENERATOR": "GenSpeed",
    "AZIMUTH": "Azimuth",
}


def rotor_tables(d: Description) -> tuple[dict, list]:
    """Return sizes and arrays of rotor, drivetrain and controller."""
    if d.inside.rotor is None:
        return {"HAS_ROTOR": 0, "HAS_CONTROLLER": 0}, []
    r = d.inside.rotor
    sizes: dict[str, str | int] = {f"COLUMN_{k}": d.columns.index(v) for k, v in _COLUMNS.items()}
    sizes |= _rotor_numbers(r) | {
        "HAS_ROTOR": 1,
        "HAS_CONTROLLER": int(r.control is not None),
        "N_RATIO": len(r.tip_speed_ratio),
        "N_PITCH": len(r.pitch),
        "N_DOF": len(r.hub_motion),
    }
    more, control = ({}, []) if r.control is None else _controller(r, r.control)
    known = r.known_torque * (r.control is not None)  # the controller alone reads it
    coefficients = np.stack([r.thrust, r.torque, known], axis=-1)
    starts = np.zeros((len(d.input_column), len(d.ports)))
    for k, column in enumerate(d.input_column):
        if d.columns[column] in ("blade_pitch", "generator_torque"):
            starts[k] = [p.start[column] for p in d.ports]
    return sizes | more, [
        *scaled_arrays("rotor_table", coefficients, "N_RATIO", "N_PITCH", 3),
        c_array("double", "hub_motion", r.hub_motion, "N_DOF"),
        c_array("double", "nacelle_pitch", r.nacelle_pitch, "N_DOF"),
        c_array("double", "relative_wind", r.relative_wind, "N_POINT", r.relative_wind.shape[1]),
        c_array("double", "rotor_factor", r.factors, "N_POINT", 2),
        c_array("double", "point_rotor_speed", r.control_start[:, 0], "N_POINT"),
        c_array("double", "input_at_point", starts, "N_INPUT", "N_POINT"),
        *control,
    ]


def _rotor_numbers(r: RotorTable) -> dict[str, str]:
    numbers = {
        "ROTOR_RADIUS": r.radius,
        "ROTOR_PRESSURE": r.pressure_area,
        "ROTOR_INERTIA": r.inertia,
        "GEAR_RATIO": r.gear_ratio,
        "TORQUE_RATIO": r.torque_ratio,
        "GENERATOR_EFFICIENCY": r.efficiency,
        "RATIO_FIRST": r.tip_speed_ratio[0],
        "RATIO_STEP": r.tip_speed_ratio[1] - r.tip_speed_ratio[0],
        "PITCH_FIRST": r.pitch[0],
        "PITCH_STEP": r.pitch[1] - r.pitch[0],
    }
    return {name: repr(float(value)) for name, value in numbers.items()}


def _controller(r: RotorTable, step: RotorStep) -> tuple[dict, list]:
    """Numbers of the deck's controller, filters in discrete time."""
    law, filters = step.control, _filters(step)
    fed_back = [part.filter for part in step.law.feedback[: len(law.feedback)]]
    pitch, torque, estimator = law.pitch, law.torque, law.estimator
    kalman_wind, kalman_gain = np.zeros(0), np.zeros((0, 3))
    if estimator is not None and estimator.kind == "kalman":
        kalman_wind, kalman_gain = kalman_gains(step.rotor, step.step)
    sizes = {
        "CONTROL_STEP": CONTROL_STEP,
        "N_CONTROL": step.size,
        "FILTER_ORDER": max([1, *(len(f.matrix) - 1 for f in (*filters.values(), *fed_back))]),
        "TORQUE_LAW": {"none": "NO_TORQUE"}.get(torque.mode, torque.mode.upper()),
        "ESTIMATOR": "NO_ESTIMATOR" if estimator is None else estimator.kind.upper(),
        "HAS_PITCH_CONTROL": int(pitch is not None),
        "HAS_SMOOTHER": int(law.smoother is not None and pitch is not None),
        "CONSTANT_POWER": int(torque.constant_power),
        "N_SCHEDULE": 0 if pitch is None else len(pitch.schedule),
        "N_MINIMUM": 0 if pitch is None else len(pitch.minimum_wind),
        "N_CURVE": len(torque.curve_speed),
        "N_FEEDBACK": len(law.feedback),
        "N_FEEDBACK_WIND": max([0, *(len(f.wind) for f in law.feedback)]),
        "N_KALMAN": len(kalman_wind),
    }
    arrays = [c_array("double", name, *table) for name, table in _laws(step).items()]
    feedback = "{" + ", ".join(_filter(f) for f in (*fed_back, None)) + "}"
    return sizes | _control_numbers(step), [
        *arrays,
        c_array("double", "kalman_wind", kalman_wind, "N_KALMAN"),
        c_array("double", "kalman_gain", kalman_gain.T, 3, "N_KALMAN"),
        c_array("double", "control_start", r.control_start, "N_POINT", "N_CONTROL"),
        *((f"static const fw_filter filter_{name}", _filter(f)) for name, f in filters.items()),
        ("static const fw_filter filter_feedback[N_FEEDBACK + 1]", feedback),
    ]


def _filters(step: RotorStep) -> dict[str, DiscreteFilter]:
    law = step.law
    return {
        "speed": law.speed_filter,
        "notches": law.notches,
        "reference": law.torque.reference,
        "schedule": law.pitch.schedule,
        "actuator": law.pitch.actuator,
        "smoother": law.pitch.smoother,
        "measured_wind": law.estimator.measured,
        "slow_wind": law.estimator.output,
        "known_torque": law.estimator.torque,
    }


def _control_numbers(step: RotorStep) -> dict[str, str]:
    law = step.control
    pitch, torque, estimator, smoother = law.pitch, law.torque, law.estimator, law.smoother
    numbers = {
        "ESTIMATOR_GAIN": 0.0 if estimator is None else estimator.gain,
        "ESTIMATOR_STEP": step.rotor.control_step,
        "ASSUMED_RADIUS": step.rotor.assumed.radius,
        "ASSUMED_PRESSURE": step.rotor.assumed.pressure_area,
        "ASSUMED_INERTIA": step.rotor.assumed.inertia,
        "SMOOTHER_TORQUE": 0.0 if smoother is None else smoother.torque_gain,
        "SMOOTHER_PITCH": 0.0 if smoother is None else smoother.pitch_gain,
        "PITCH_SPEED": 0.0 if pitch is None else pitch.speed,
        "PITCH_HIGHEST": 0.0 if pitch is None else pitch.highest,
        "PITCH_FINE": law.held_pitch if pitch is None else pitch.fine,
        "PITCH_RATE": 0.0 if pitch is None else pitch.rate,
        "RATED_SPEED": torque.rated_speed,
        "MINIMUM_SPEED": torque.minimum_speed,
        "RATED_TORQUE": torque.rated_torque,
        "RATED_POWER": torque.rated_power,
        "TORQUE_LOWEST": torque.lowest,
        "TORQUE_HIGHEST": torque.highest,
        "TORQUE_TRANSITION": torque.transition,
        "TORQUE_RATE": torque.rate,
        "TORQUE_PROPORTIONAL": torque.proportional,
        "TORQUE_INTEGRAL": torque.integral,
        "OPTIMAL_GAIN": torque.optimal_gain,
        "BEST_RATIO": torque.tip_speed_ratio,
        "SWITCH_PITCH": torque.switch_pitch,
    }
    return {name: repr(float(np.clip(value, -1e300, 1e300))) for name, value in numbers.items()}


def _laws(step: RotorStep) -> dict[str, tuple]:
    """Tables over wind, speed and pitch, with the names of their lengths."""
    law, none = step.control, np.zeros(0)
    pitch, torque = law.pitch, law.torque
    wide = max([0, *(len(f.wind) for f in law.feedback)])
    feedback = [
        [np.pad(v, (0, wide - len(v)), mode="edge") for v in (f.wind, f.gain)] for f in law.feedback
    ]
    winds, gains = np.reshape(feedback, (len(law.feedback), 2, wide)).swapaxes(0, 1)
    return {
        "schedule_pitch": (none if pitch is None else pitch.schedule, "N_SCHEDULE"),
        "schedule_proportional": (none if pitch is None else pitch.proportional, "N_SCHEDULE"),
        "schedule_integral": (none if pitch is None else pitch.integral, "N_SCHEDULE"),
        "minimum_wind": (none if pitch is None else pitch.minimum_wind, "N_MINIMUM"),
        "minimum_pitch": (none if pitch is None else pitch.minimum_pitch, "N_MINIMUM"),
        "curve_speed": (torque.curve_speed, "N_CURVE"),
        "curve_torque": (torque.curve_torque, "N_CURVE"),
        "feedback_wind": (winds, "N_FEEDBACK", "N_FEEDBACK_WIND"),
        "feedback_gain": (gains, "N_FEEDBACK", "N_FEEDBACK_WIND"),
        "feedback_rotational": ([f.rotational for f in law.feedback], "N_FEEDBACK"),
    }


def _filter(f: DiscreteFilter | None) -> str:
    """C initialiser of a filter in discrete time, of one that passes everything for None."""
    if f is None or len(f.matrix) == 1:
        return "{0, 0, {{0}}, {0}, {0}, 1.0}"
    a = "{" + ", ".join(braces(row) for row in f.matrix[:-1, :-1]) + "}"
    b, c, d = f.matrix[:-1, -1], f.matrix[-1, :-1], float(f.matrix[-1, -1])
    return f"{{{f.row}, {len(b)}, {a}, {braces(b)}, {braces(c)}, {d!r}}}"
