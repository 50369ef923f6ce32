"""Linearisations in which the blade pitch is a degree of freedom (PitchDOF of OpenFAST 5).

ServoDyn then turns each blade by a spring and a damper, and ElastoDyn's pitch commands have no
effect. The model needs the pitch angle as an input, and the actuator as a part of the controller.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from dataclasses import replace
from itertools import compress

import numpy as np

from fowtio_model.turbine.control.controller import Filter
from fowtio_model.turbine.linearisation.state_space import RATE, Linearisation
from fowtio_model.turbine.linearisation.turbine import input_columns


def pitch_states(record: Linearisation) -> tuple[list[int], list[int]]:
    """Return the indices of the pitch angles of the blades, and those of their rates."""
    names = record.state_names
    states = [k for k, name in enumerate(names) if "DOF_BP(" in name]
    return [k for k in states if RATE not in names[k]], [k for k in states if RATE in names[k]]


def pitch_actuator(record: Linearisation) -> Filter | None:
    """Return the response of the blade pitch to a controller's command; None without springs.

    ServoDyn derives a rate command from the commands of a library, on which the damper acts
    (OpenFAST, pull requests 3039 and 3132). Per unit inertia, θ'' = k (θc - θ) + c (θc' - θ').
    """
    angles, rates = pitch_states(record)
    if not angles or (stiffness := -record.A[rates, angles].mean()) <= 0:
        return None
    damping = -record.A[rates, rates].mean()
    drive = np.array([damping, stiffness])
    return Filter(numerator=drive, denominator=np.array([1.0, *drive]))


def with_prescribed_pitch(record: Linearisation) -> Linearisation:
    """Return a record of the rotating frame whose blades follow the pitch commands at once.

    The pitch moments become the reactions that keep the blades from accelerating in pitch. The
    derivatives by the pitch angles are then those by the commands, and the states are removed.
    """
    angles, rates = pitch_states(record)
    if not angles:
        return record
    states = len(record.A)
    system = np.block([[record.A, record.B], [record.C, record.D]])

    def columns(pattern: str) -> list[int]:
        return [states + k for k in input_columns(record, pattern)]

    # Without inputs, the reactions are those of the actuators' springs.
    reactions = system[:, columns(r"ED Blade \d pitch moment") or angles]
    per_acceleration = reactions @ np.linalg.pinv(reactions[rates])
    system = system - per_acceleration @ system[rates]
    if commands := columns(r"ED Blade \d pitch command"):
        system[:, commands] = system[:, angles]
    collective = columns("ED Extended input: collective blade-pitch")
    system[:, collective] = system[:, angles].sum(axis=1, keepdims=True)

    kept = ~np.isin(np.arange(states), angles + rates)
    derivative = record.state_derivative
    if derivative is not None:
        derivative = (derivative - per_acceleration[:states] @ derivative[rates])[kept]
    of_states, of_outputs = system[:states][kept], system[states:]
    return replace(
        record,
        A=of_states[:, :states][:, kept],
        B=of_states[:, states:],
        C=of_outputs[:, :states][:, kept],
        D=of_outputs[:, states:],
        state_names=tuple(compress(record.state_names, kept)),
        state_dof=tuple(compress(record.state_dof, kept)),
        state_point=record.state_point[kept],
        state_rotating=record.state_rotating[kept],
        state_order=record.state_order[kept],
        state_rate=record.state_rate[kept],
        state_derivative=derivative,
        jacobians={},
    )
