"""Rotor and controller in continuous time, linearised in a steady wind.

Both are finite differences of the time step that the simulation uses.

Theory: docs/theory/turbine.md#poles-margins-and-tuning
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.blocks import Block, connect, numbered
from fowtio_model.frequencies import cached_by_grid
from fowtio_model.triangular import reachable
from fowtio_model.turbine.control import time_step as ts
from fowtio_model.turbine.control.response import ROTOR_SIGNALS
from fowtio_model.turbine.control.simulation import (
    OUTPUTS,
    ControlledRotor,
    RotorStep,
    steady_state,
)

SIGNALS = dict(zip(ROTOR_SIGNALS, ("rad/s", "rad", "N m", "W", "N"), strict=True))
SENSORS = {"relative_wind": "m/s", "nacelle_velocity": "m/s", "nacelle_pitch_rate": "rad/s"}
SENSED = SENSORS | {"generator_slip": "rad/s"}
"""What the rotor takes from the motion. The slip is the generator speed less `rotor_speed`."""
MEASURED = {"generator_speed": "rad/s", **SENSORS}
CONTROLS = {"blade_pitch": "rad", "generator_torque": "N m"}

_SETTLING_STEP = 0.1  # s at full scale, of the simulation that finds the steady state
# Relative change of the states in a linearisation. It exceeds the remaining transient, so that it
# averages the slopes at the optimal tip-speed ratio, which is a kink in the estimator's table.
_PERTURBATION = 1e-4
_QUANTILES = np.array([-1.28, -0.52, 0.0, 0.52, 1.28])  # of five equally probable Gaussian classes
_WAKE = {"wake_intermediate": "m/s", "wake_induced_velocity": "m/s"}
_STORED = [ts.PITCH, ts.TORQUE, ts.POWER, ts.SHIFT]  # results of the last step, without dynamics
_NAMED = {
    ts.PITCH_INTEGRAL: ("pitch_integrator", "rad"),
    ts.TORQUE_INTEGRAL: ("torque_integrator", "N m"),
    ts.LOW_INTEGRAL: ("minimum_speed_integrator", "N m"),
    ts.ESTIMATED_SPEED: ("estimated_rotor_speed", "rad/s"),
    ts.ESTIMATED_TURBULENCE: ("estimated_turbulence", "m/s"),
    ts.ESTIMATED_MEAN: ("estimated_mean_wind", "m/s"),
}


@dataclass(frozen=True, eq=False)
class TangentRotor:
    """Small deviations of a rotor from its steady operation.

    Attributes
    ----------
    steady : (5,) array
        The `SIGNALS`. Torques are those of the high-speed shaft.
    plant : Block
        From the relative wind and the `CONTROLS` to rotor speed, power and thrust.
    controller : Block
        From the `MEASURED` to the `CONTROLS`, with filters, estimator and actuator.
    """

    steady: np.ndarray
    plant: Block
    controller: Block

    def scaled(self, wind: float, thrust: float) -> TangentRotor:
        """Return the rotor with the factor `wind` on its wind input, and `thrust` on its thrust."""

        def with_factors(block: Block) -> Block:
            """Scale the relative wind and the thrust of a state-space model (a, b, c, d)."""
            input_gain = np.array(
                [wind if name == "relative_wind" else 1.0 for name in block.inputs]
            )
            output_gain = np.array(
                [[thrust if name == "rotor_thrust" else 1.0] for name in block.outputs]
            )
            return replace(
                block,
                b=block.b * input_gain,
                c=output_gain * block.c,
                d=output_gain * block.d * input_gain,
            )

        steady = self.steady * [thrust if name == "rotor_thrust" else 1.0 for name in SIGNALS]
        return TangentRotor(steady, with_factors(self.plant), with_factors(self.controller))

    def loop(self, *, closed: bool) -> Block:
        """Return the `SIGNALS` per `SENSED` and `CONTROLS`, which add to the controller's."""
        feedback = [generator_speed("rotor_speed"), self.controller] if closed else []
        return connect([self.plant, *feedback], SENSED | CONTROLS, SIGNALS)


def generator_speed(rotor_speed: str) -> Block:
    """Return what the controller measures, on the low-speed shaft, from a named speed signal."""
    inputs = dict.fromkeys((rotor_speed, "generator_slip"), "rad/s")
    return Block.of([[1.0, 1.0]], {}, inputs, {"generator_speed": "rad/s"})


def tangent_rotor(rotor: ControlledRotor, wind: float) -> TangentRotor:
    """Linearise a rotor and its controller at a wind speed [m/s]."""
    state, outputs = steady_state(rotor, wind, _SETTLING_STEP * rotor.time_scale)
    step = RotorStep(rotor, rotor.control_step * rotor.time_scale)
    steady = outputs[: len(SIGNALS), 0] / [1, 1, rotor.gear_ratio, 1, 1]
    return TangentRotor(steady, _plant(step, state, wind), _controller(step, state, wind))


@dataclass(frozen=True, eq=False)
class MeanController:
    """The frequency response of the linearised controller, averaged over the wind speed.

    Attributes
    ----------
    wind_factor : float
        On the relative wind; see `RotorInWind`.
    """

    controllers: tuple[Block, ...]
    weights: np.ndarray
    wind_factor: float = 1.0

    @classmethod
    def linearised_about(
        cls, rotor: ControlledRotor, wind: float, std: float, factor: float
    ) -> MeanController:
        """Linearise the controller at equally probable wind speeds of a Gaussian distribution.

        `wind` and `std` are its mean and standard deviation [m/s]. `factor` multiplies variations
        of the relative wind, to adapt the upright, rigid rotor to the mean state of the turbine.
        """
        quantiles = _QUANTILES if std else np.zeros(1)
        winds = np.maximum(wind + std * quantiles, 0.5 * wind)
        states, _ = steady_state(rotor, winds, _SETTLING_STEP * rotor.time_scale)
        step = RotorStep(rotor, rotor.control_step * rotor.time_scale)
        controllers = tuple(
            _controller(step, state[:, None], speed)
            for state, speed in zip(states.T, winds, strict=True)
        )
        return cls(controllers, weights=np.full(len(winds), 1 / len(winds)), wind_factor=factor)

    @cached_by_grid
    def __call__(self, omega: np.ndarray) -> np.ndarray:
        """Return the `CONTROLS` (frequencies, 2, 4) per unit of rotor speed and `SENSORS`."""
        gains = np.tensordot(self.weights, [block(omega) for block in self.controllers], 1)
        return gains * [1.0, self.wind_factor, 1.0, 1.0]


def _jacobian(
    function: Callable[[np.ndarray], np.ndarray], point: np.ndarray, size: np.ndarray
) -> np.ndarray:
    """Return central differences of a function of columns, for variables of given sizes."""
    change = np.diag(size * _PERTURBATION)
    above, below = np.hsplit(function(point[:, None] + np.hstack([change, -change])), 2)
    return (above - below) / (2 * np.diag(change))


def _plant(step: RotorStep, steady: np.ndarray, wind: float) -> Block:
    """Linearise the rotor without its controller about steady states (states, 1) in a wind [m/s].

    The Jacobian of the rates and outputs with respect to the states (speed, wake) and the inputs
    (pitch, torque, wind) is the matrix [[A, B], [C, D]].
    """
    # `wake.row` is the index of the first state of the dynamic inflow; `ts` has the other indices.
    has_dynamic_inflow = step.wake.row > 0
    wake = [step.wake.row, step.wake.row + 1] if has_dynamic_inflow else []
    varied = [ts.SPEED, *wake, ts.PITCH, ts.TORQUE]

    def rates_and_outputs(values: np.ndarray) -> np.ndarray:
        """Evaluate one time step for each column: the varied states, and then the wind speed."""
        state = steady.repeat(values.shape[1], axis=1)
        state[varied] = values[:-1]
        inputs = np.outer([1, 0, 0], values[-1])  # the nacelle is at rest
        if wake:
            # The last state is the previous induced velocity. Make it the present one, so that
            # the time step extrapolates nothing.
            advanced, _ = step(state, *inputs)
            state[-1] = advanced[-1]

        # The rows are the rates of rotor speed and wake, then the outputs speed, power and thrust.
        advanced, outputs = step(state, *inputs)
        wake_rates = (advanced - state)[wake] / step.step
        power = state[ts.SPEED] * state[ts.TORQUE] * step.law.torque.efficiency
        thrust = outputs[OUTPUTS.index("thrust")]
        return np.vstack([advanced[ts.ACCELERATION], wake_rates, state[ts.SPEED], power, thrust])

    point = np.append(steady[varied, 0], wind)
    sizes = np.append(_sizes(step, steady)[varied], wind)
    matrix = _jacobian(rates_and_outputs, point, sizes)
    matrix[:, varied.index(ts.TORQUE)] *= step.rotor.gear_ratio  # per torque of the generator shaft

    states = {"rotor_speed": "rad/s", **(_WAKE if wake else {})}
    outputs = {name: unit for name, unit in SIGNALS.items() if name not in CONTROLS}
    return Block.of(matrix, states, CONTROLS | {"relative_wind": "m/s"}, outputs)


def _sizes(step: RotorStep, steady: np.ndarray) -> np.ndarray:
    """Return a typical magnitude of each state, which scales its finite difference."""
    size = np.maximum(np.abs(steady[:, 0]), 0.1)
    # Torque and estimated turbulence can be zero in the steady state, so they need other scales.
    size[ts.TORQUE] = max(size[ts.TORQUE], 1e-3 * step.rotor.inertia)
    size[ts.ESTIMATED_TURBULENCE] = size[ts.ESTIMATED_MEAN]
    # The integrators are perturbed less, so that a saturated one is back at its limit after one
    # time step.
    size[[ts.PITCH_INTEGRAL, ts.TORQUE_INTEGRAL, ts.LOW_INTEGRAL]] *= 1e-3
    # A filter has its first state at `row`, and its matrix has one more row than it has states.
    for row, matrix in step.filters:  # some states of a filter are zero at rest
        states = slice(row, row + len(matrix) - 1)
        size[states] = size[states].max(initial=0.0)
    return size


def _controller(step: RotorStep, steady: np.ndarray, wind: float) -> Block:
    """Linearise the controller about steady states (states, 1) in a wind [m/s].

    The Jacobian of one time step is the matrix [[A, B], [C, D]] in discrete time, from the
    `MEASURED` to the `CONTROLS`. It is reduced to the active states, and made continuous.
    """
    n = step.size  # the first n rows and columns of the Jacobian belong to the states

    def states_and_controls(values: np.ndarray) -> np.ndarray:
        """Return the next states, pitch and torque, for columns of states and measured inputs."""
        speed, relative_wind, velocity, pitch_rate = values[n:]
        new, _ = step.control_at(values[:n], speed, relative_wind + velocity, velocity, pitch_rate)
        return np.vstack([new, new[ts.PITCH], new[ts.TORQUE] / step.rotor.gear_ratio])

    point = np.append(steady, [steady[ts.SPEED, 0], wind, 0.0, 0.0])  # the nacelle is at rest
    sizes = np.append(_sizes(step, steady), np.ones(len(MEASURED)))
    matrix = _jacobian(states_and_controls, point, sizes)

    # Saturated and unused parts of the controller lie on no path from an input to an output.
    controllable = reachable(matrix[:n, :n], matrix[:n, n:].any(axis=1))
    observable = reachable(matrix[:n, :n].T, matrix[n:, :n].any(axis=0))
    active = controllable & observable

    # States that only delay a result by one step are condensed statically.
    for k in _STORED:
        if active[k]:
            matrix = _substitute_state(matrix, k)
    dynamic = [k for k in range(n) if active[k] and k not in _STORED]
    # Integrators and states of the wind estimator have names; those of the filters are numbered.
    states = dict(_NAMED[k] for k in dynamic if k in _NAMED)
    states |= numbered("controller_filter", len(dynamic) - len(states))

    a, b, c, d = _inverse_bilinear(
        a=matrix[np.ix_(dynamic, dynamic)],
        b=matrix[dynamic, n:],
        c=matrix[n:, dynamic],
        d=matrix[n:, n:],
        step=step.step,
    )
    return Block(a=a, b=b, c=c, d=d, states=states, inputs=MEASURED, outputs=CONTROLS)


def _substitute_state(matrix: np.ndarray, k: int) -> np.ndarray:
    """Return a discrete system M = [[A, B], [C, D]] in which state k settles without delay.

    Its value x_k = Σ M_kj x_j / (1 - M_kk), summed over the other states and the inputs, is
    substituted in all equations. Row and column k remain, and the caller must leave them out.
    """
    return matrix + np.outer(matrix[:, k], matrix[k]) / (1 - matrix[k, k])


def _inverse_bilinear(
    a: np.ndarray, b: np.ndarray, c: np.ndarray, d: np.ndarray, step: float
) -> tuple[np.ndarray, np.ndarray, np.ndarray, np.ndarray]:
    """Return the continuous A, B, C and D of a discrete state-space model with a time `step` [s].

    This inverts the bilinear (Tustin) transform, by which the filters were discretised.
    """
    inverse = np.linalg.inv(np.eye(len(a)) + a)
    return (
        2 / step * inverse @ (a - np.eye(len(a))),
        2 / step * inverse @ b,
        2 * c @ inverse,
        d - c @ inverse @ b,
    )
