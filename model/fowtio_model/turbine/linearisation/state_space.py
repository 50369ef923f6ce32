"""Linearised model as a simulation code wrote it: x' = A x + B u, y = C x + D u.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from dataclasses import dataclass, field

import numpy as np

from fowtio_model.conventions import freeze
from fowtio_model.describe import brief_repr

RATE = "First time derivative of "  # precedes the name of a displacement in that of its velocity


@dataclass(frozen=True, eq=False, kw_only=True)
class Linearisation:
    """One linearisation record, units as written (states SI, outputs as named).

    Attributes
    ----------
    A, B, C, D : (states, states), (states, inputs), (outputs, states), (outputs, inputs) array
    state_point : (states,) array
        Operating point of the states.
    input_point, output_point : tuple
        An orientation has three numbers.
    state_rotating, input_rotating, output_rotating : (states,), (inputs,), (outputs,) array
        1 for signals that turn with the rotor.
    state_order : (states,) array
        Derivative order: 2 for positions and velocities, 1 for first-order states.
    state_dof : tuple of str
        Degree of freedom of each state, "" when it has none.
    state_rate : (states,) array
        1 for velocities.
    state_derivative : (states,) array or None
        Time derivative of the states at the operating point, None when the file has none.
    azimuth : float
        Azimuth of blade 1 [rad].
    rotor_speed : float
        Speed of the rotor [rad/s].
    wind_speed : float or None
        Wind speed at the hub [m/s], None when the file does not say it.
    modules : tuple of str
        Modules that were linked.
    source : str
        File.
    jacobians : dict
        Further matrices by name.
    """

    A: np.ndarray
    B: np.ndarray
    C: np.ndarray
    D: np.ndarray
    state_names: tuple[str, ...]
    input_names: tuple[str, ...]
    output_names: tuple[str, ...]
    state_point: np.ndarray
    input_point: tuple
    output_point: tuple
    state_rotating: np.ndarray
    input_rotating: np.ndarray
    output_rotating: np.ndarray
    state_order: np.ndarray
    state_dof: tuple[str, ...]
    state_rate: np.ndarray
    state_derivative: np.ndarray | None = None
    azimuth: float = 0.0
    rotor_speed: float = 0.0
    wind_speed: float | None = None
    modules: tuple[str, ...] = ()
    source: str = ""
    jacobians: dict = field(default_factory=dict)

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        freeze(
            self,
            A=("x", "x"),
            B=("x", "u"),
            C=("y", "x"),
            D=("y", "u"),
            state_point=("x",),
            state_rotating=("x",),
            input_rotating=("u",),
            output_rotating=("y",),
            state_order=("x",),
            state_rate=("x",),
            state_derivative=("x",),
        )
        counts = (len(self.state_names), len(self.input_names), len(self.output_names))
        if counts != (self.A.shape[0], self.B.shape[1], self.C.shape[0]):
            raise ValueError(f"{counts} names of states, inputs, outputs do not fit A, B, C")
