"""Rotor, wake and controller as the named arrays that rotor.h and controller.h load."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

import numpy as np

from fowtio.export.fmu.names import COMMANDS
from fowtio.export.fmu.tables import FmuRotor
from fowtio_model.state_space.ports import SENSED_BLEND
from fowtio_model.turbine.aero.dynamic_inflow import FEEDTHROUGH
from fowtio_model.turbine.control.controller import ESTIMATORS, TORQUE_MODES
from fowtio_model.turbine.control.simulation import RotorStep, kalman_gains
from fowtio_model.turbine.control.stopping import RigidBlade
from fowtio_model.turbine.control.time_step import (
    WAKE_RATIO,
    CoefficientTable,
    DiscreteFilter,
    Wake,
)

ROTOR_COLUMNS = (
    "rotor_speed",
    "blade_pitch",
    "generator_torque",
    "generator_power",
    "rotor_thrust",
    "RtAeroMxh",
    "GenSpeed",
    "Azimuth",
)  # in the order of rotor.h
BLADE_ROWS = ("RootMxb1", "RootMyb1", "BldPitch1")  # likewise
_NO_CURVE = np.zeros((2, 0))


def grouped(group: str, arrays: Mapping) -> dict:
    """Return arrays under the names "group.name"; the one without a name is the group's."""
    return {f"{group}.{name}".removesuffix("."): values for name, values in arrays.items()}


def indices(names: Sequence[str], wanted: Iterable[str]) -> list[int]:
    """Positions of some names among the columns or rows of the system, which must have them."""
    return list(map(names.index, wanted))


def rotor_arrays(rotor: FmuRotor, columns: Sequence[str], rows: Sequence[str]) -> dict:
    """Return the data of rotor and controller as named arrays for the runtime of the FMU.

    `columns` and `rows` are the names of the inputs and outputs of the state space, to which the
    runtime refers by index. `grouped` puts a prefix before the names of arrays.
    """
    copied = ("radius", "pressure_area", "inertia", "gear_ratio", "torque_ratio", "efficiency")
    arrays = {f"rotor.{name}": getattr(rotor, name) for name in copied} | {
        "rotor.column": indices(columns, ROTOR_COLUMNS),
        "rotor.sensed_column": columns.index(SENSED_BLEND) if SENSED_BLEND in columns else -1,
        "rotor.factors": rotor.factors.T,  # wind factor, thrust factor and wind offset
        "rotor.speed": rotor.control_start[:, 0],  # at each operating point
        **grouped("rotor.thrust", _table(rotor.thrust)),
        **grouped("rotor.torque", _table(rotor.torque)),
    }
    if rotor.blade is not None:
        arrays |= grouped("blade", _blade(rotor.blade, rows))
    if rotor.wake is not None:
        arrays |= grouped("wake", _wake(rotor.wake))
    if rotor.control is not None:
        arrays |= grouped(
            "control", _numbers(rotor.control) | _curves(rotor.control) | _filters(rotor.control)
        )
        arrays |= grouped("control.known_torque", _table(rotor.known_torque))
        arrays |= {"control.start": rotor.control_start.T, "control.efficiency": rotor.efficiency}
        arrays["control.command"] = indices(columns, COMMANDS)
        arrays |= _kalman(rotor.control) | _feedback(rotor.control)
    return arrays


def _table(table: CoefficientTable) -> dict:
    return {"": table.values[..., 0], "grid": table[:4]}


def _blade(blade: RigidBlade, rows: Sequence[str]) -> dict:
    row = [rows.index(name) if name in rows else -1 for name in BLADE_ROWS]
    return vars(blade) | grouped("moment", _table(blade.moment)) | {"row": row}


def _wake(wake: Wake) -> dict:
    return {
        **grouped("induction", _table(wake.induction)),
        "time_constant": wake.time_constant,
        "ratio": WAKE_RATIO,
        "feedthrough": FEEDTHROUGH,
    }


def _numbers(step: RotorStep) -> dict:
    """Return the scalar parameters of a discrete-time controller by their names in controller.h.

    The parameters of a part that the controller lacks, such as the pitch loop, are zero. Infinite
    limits become the largest float, because the data file holds only finite numbers.
    """
    law = step.control
    pitch, torque, estimator, smoother = law.pitch, law.torque, law.estimator, law.smoother
    numbers = {
        "step": step.step,
        "torque_law": TORQUE_MODES.index(torque.mode),
        "estimator": len(ESTIMATORS) if estimator is None else ESTIMATORS.index(estimator.kind),
        "has_pitch_control": pitch is not None,
        "has_smoother": smoother is not None and pitch is not None,
        "constant_power": torque.constant_power,
        "estimator_gain": 0.0 if estimator is None else estimator.gain,
        "estimator_step": step.rotor.control_step,
        "assumed_radius": step.rotor.assumed.radius,
        "assumed_pressure": step.rotor.assumed.pressure_area,
        "assumed_inertia": step.rotor.assumed.inertia,
        "smoother_torque": 0.0 if smoother is None else smoother.torque_gain,
        "smoother_pitch": 0.0 if smoother is None else smoother.pitch_gain,
        "pitch_speed": 0.0 if pitch is None else pitch.speed,
        "pitch_highest": 0.0 if pitch is None else pitch.highest,
        "pitch_fine": law.held_pitch if pitch is None else pitch.fine,
        "pitch_rate": 0.0 if pitch is None else pitch.rate,
        "rated_speed": torque.rated_speed,
        "minimum_speed": torque.minimum_speed,
        "rated_torque": torque.rated_torque,
        "rated_power": torque.rated_power,
        "torque_lowest": torque.lowest,
        "torque_highest": torque.highest,
        "torque_transition": torque.transition,
        "torque_rate": torque.rate,
        "torque_proportional": torque.proportional,
        "torque_integral": torque.integral,
        "optimal_gain": torque.optimal_gain,
        "best_ratio": torque.tip_speed_ratio,
        "switch_pitch": torque.switch_pitch,
    }
    return {name: np.nan_to_num(float(value), nan=np.nan) for name, value in numbers.items()}


def _curves(step: RotorStep) -> dict:
    """Return the torque curve, gain schedules and peak shaving, each as its points [x, y]."""
    pitch, torque = step.control.pitch, step.control.torque
    out = {"torque_curve": [torque.curve_speed, torque.curve_torque]}
    if pitch is None:
        return out | dict.fromkeys(
            ("pitch_proportional", "pitch_integral", "minimum_pitch"), _NO_CURVE
        )
    return out | {
        "pitch_proportional": [pitch.schedule, pitch.proportional],
        "pitch_integral": [pitch.schedule, pitch.integral],
        "minimum_pitch": [pitch.minimum_wind, pitch.minimum_pitch],
    }


def _filters(step: RotorStep) -> dict:
    """Return the arrays of all filters of a discrete-time controller, named as in controller.h.

    Each filter has its matrix [[A, B], [C, D]], and the index of its first state.
    """
    law = step.law
    out: dict = {}
    for name, source in {
        "speed": law.speed_filter,
        "notches": law.notches,
        "reference": law.torque.reference,
        "schedule": law.pitch.schedule,
        "actuator": law.pitch.actuator,
        "smoother": law.pitch.smoother,
        "measured_wind": law.estimator.measured,
        "slow_wind": law.estimator.output,
        "known_torque": law.estimator.torque,
    }.items():
        out |= grouped(f"{name}_filter", _filter(source))
    return out


def _filter(source: DiscreteFilter) -> dict:
    return {"": source.matrix if len(source.matrix) > 1 else 1.0, "first": source.row}


def _kalman(step: RotorStep) -> dict:
    estimator = step.control.estimator
    if estimator is None or estimator.kind != "kalman":
        return {f"kalman{k}": _NO_CURVE for k in range(3)}
    wind, gains = kalman_gains(step.rotor, step.step)
    return {f"kalman{k}": [wind, gain] for k, gain in enumerate(gains.T)}


def _feedback(step: RotorStep) -> dict:
    out: dict = {"control.feedbacks": len(step.control.feedback)}
    for k, law in enumerate(step.control.feedback):
        gain = {"gain": [law.wind, law.gain], "rotational": law.rotational}
        out |= grouped(f"feedback{k}", _filter(step.law.feedback[k].filter) | gain)
    return out
