"""Rational fits of forces that are known only by their frequency response.

These are dynamic mooring lines, third-order and filtered drag, forces added by the user, unsteady
aerodynamics, and the best linear approximation of a rotor in turbulence. Each input gets the fewest
poles with which the error changes no response by more than a tolerance.
"""

from __future__ import annotations

from dataclasses import replace
from itertools import compress

import numpy as np
from numpy.typing import NDArray

from model.blocks import Block, Signals, connect, numbered
from model.conventions import PLATFORM_DOFS
from model.mooring.channels import is_tension
from model.state_space.equations import (
    WINDS,
    LinearEquations,
    Transfer,
    force_signals,
    motion_signals,
)
from model.state_space.rational import RationalFit, fit_proper, realisation
from model.state_space.sensitivity import SMALL, excited
from model.turbine.control.tangent import SENSED, SIGNALS

_TOLERANCE = 0.003  # of a response, per fitted term; several terms add up within the total of 2 %
_ORDERS = (0, 2, 4, 6, 8, 12, 16, 24)  # tried in turn, each about a third above the last
# The same for lines whose resonances are resolved; each needs a pair, and has little damping.
_LINE_ORDERS, _LINE_DAMPING = (0, 4, 8, 16, 24, 32, 48, 64), 0.001
_IMPROVEMENT = 1.2  # a higher order must reduce the error by this factor
_PATIENCE = 3  # higher orders without that improvement, after which no more are tried
_NODES = 200  # frequencies of a fit: more than eight for each pole of the highest order
_SPEED_DECAY = 0.1  # of the highest frequency of the band; the fit can cancel any such pole
# Weights above the band. Turbulence excites the modes of blades and tower there, whose responses
# then err by 1 % per term. Lines have too many resonances to follow, and only keep their damping.
_ABOVE_BAND, _LINES_ABOVE_BAND = 0.3, 0.03


class RemainderFitter:
    """Fits at omega (n,), weighted by the responses to waves (n, q + c, m), wind and controls."""

    def __init__(self, equations: LinearEquations, omega: NDArray, wave_loads: NDArray) -> None:
        self.equations, self.omega, self.wind = equations, omega, wave_loads.shape[2]
        loads = np.concatenate([wave_loads, equations.wind_loads(omega)], axis=2)
        if equations.rotor is not None:
            loads = np.dstack([loads, equations.rotor_loads(omega)[..., len(SENSED) :]])
        motion, gain = equations.responses(omega)
        inside, weights = omega <= equations.band[1], []
        for size in np.moveaxis(np.abs(gain @ loads), 2, 0):
            peak, used = size[inside].max(axis=0), excited(size[inside], equations.outputs.units)
            size = np.where(used.any(axis=0), np.maximum(size, SMALL * peak), np.inf)
            weights.append((np.abs(gain) / size[..., None]).max(axis=1))
        # The receptances count too, so that modes that waves and wind do not excite stay damped.
        moving = [equations.dofs.index(dof) for dof in equations.moving]
        weights += [np.abs(motion[:, k] / motion[:, k, k, None]) for k in moving]
        above = np.where(line_loads(equations), _LINES_ABOVE_BAND, _ABOVE_BAND)
        self.per_load = np.stack(weights, axis=2) * np.where(inside[:, None], 1, above)[..., None]
        self.motion = np.concatenate([motion @ loads, motion[..., moving]], axis=2)

    def remainder(self) -> Block:
        """Return the remaining loads per velocity and per rotor signal, which equals its force."""
        equations, omega = self.equations, self.omega
        assert equations.remainder is not None
        inputs: dict[str, str] = {}
        for dof in equations.dofs:
            inputs |= motion_signals([dof], 1 if dof in equations.moving else 0)
        drive = equations.drive(omega).mT * self.motion
        fit = self._fit("memory", equations.remainder(omega), drive, inputs, equations.loads)
        forces = dict(zip(equations.dofs, force_signals(equations.dofs), strict=True))
        return replace(fit, inputs={forces.get(name, name): u for name, u in inputs.items()})

    def wind_lag(self) -> Block:
        """Return what unsteady aerodynamics adds to the loads per unit of the `WINDS`."""
        equations = self.equations
        assert equations.wind_lag is not None
        drive = np.eye(len(WINDS), self.motion.shape[2], self.wind)[None]
        return self._fit("lag", equations.wind_lag(self.omega), drive, WINDS, equations.loads)

    def rotor(self) -> Block:
        """Return the rotor signals per unit of the `SENSED`.

        The speed passes a first-order lag, so that its rate exists for the inertial loads.
        """
        equations, decay = self.equations, _SPEED_DECAY * self.equations.band[1]
        assert equations.rotor is not None
        drive = equations.sensed(self.omega) @ self.motion
        drive[:, 0, self.wind] += 1.0
        rows, (speed, *others) = [equations.dofs.index(name) for name in SIGNALS], SIGNALS
        lead = np.ones((len(self.omega), len(SIGNALS), 1), dtype=complex)
        lead[:, 0, 0] += 1j * self.omega / decay
        outputs = {"leading_speed": SIGNALS[speed], **{name: SIGNALS[name] for name in others}}
        values, per_load = equations.rotor(self.omega) * lead, self.per_load[:, rows] / np.abs(lead)
        fit = self._fit("rotor", values, drive, SENSED, outputs, per_load)
        state = {speed: SIGNALS[speed]}
        lag = Block.of([[-decay, decay], [1, 0]], state, {"leading_speed": SIGNALS[speed]}, state)
        return connect([lag, fit], SENSED, SIGNALS)

    def misfit(self, fitted: LinearEquations, wave: int) -> tuple[tuple[str, ...], NDArray]:
        """Return names and values (n, l) of the loads that the fits miss in one of the waves.

        Interpolated or simulated frequency responses are not exactly causal, so no stable fit
        follows them. The wave filter can supply the difference, because its input is advanced.
        """
        error = self.equations.motion_loads(self.omega) - fitted.motion_loads(self.omega)
        loads = np.einsum("nlq,nq->nl", error, self.motion[..., wave])
        matters = (np.abs(loads) * self.per_load[..., wave]).max(axis=0) > 2 * _TOLERANCE
        return tuple(compress(self.equations.loads, matters)), loads[:, matters]

    def _fit(
        self,
        prefix: str,
        values: NDArray,
        drive: NDArray,
        inputs: Signals,
        outputs: Signals,
        per_load: NDArray | None = None,
    ) -> Block:
        """Fit loads (n, r, i), by default all, whose inputs have an amplitude (n, i, causes)."""
        blocks, per_load = [], self.per_load if per_load is None else per_load
        for k, (name, unit) in enumerate(inputs.items()):
            weight = (per_load * np.abs(drive[:, k, None])).max(axis=2)
            used = (weight * np.abs(values[..., k])).max(axis=0) > _TOLERANCE / 3
            resonant = self.equations.resonant and name.removesuffix("_velocity") in PLATFORM_DOFS
            search = _resonant_poles if resonant and used.any() else _fewest_poles
            fit = search(self.omega, values[:, used, k], weight[:, used])
            a, b = realisation(fit.poles)
            matrix = np.block([[a, b[:, None]], [fit.coefficients.T, fit.constant[:, None]]])
            own = dict(compress(outputs.items(), used))
            blocks.append(Block.of(matrix, numbered(f"{prefix}_{name}", len(a)), {name: unit}, own))
        return connect(blocks, inputs, outputs)


def line_loads(equations: LinearEquations) -> NDArray:
    """Return which loads (q + c,) dynamic lines cause: platform forces and direct tensions."""
    mooring = equations.system.mooring
    acts = np.append(np.isin(equations.dofs, PLATFORM_DOFS), is_tension(equations.outputs.names))
    return acts & (mooring is not None and mooring.dynamics is not None)


def with_exact_tensions(equations: LinearEquations, fit: Block) -> Transfer:
    """Return the fit of the remainder, with the unfitted direct terms of dynamic tensions."""
    rows, exact = line_loads(equations), equations.remainder
    rows[: len(equations.dofs)] = False
    assert exact is not None
    return lambda omega: np.where(rows[:, None], exact(omega), fit(omega))


def missed_line_loads(
    equations: LinearEquations, fit: Block, omega: NDArray, loads: NDArray
) -> NDArray:
    """Return what a fit of the remainder lacks in the `line_loads`, (n, q + c, m) per cause.

    `analyse` interpolates the impedance of lines across their weakly damped resonances. That is not
    causal, so no stable fit follows it. Waves and turbulence, whose loads (n, q + c, m) are known
    in advance, can supply the difference.
    """
    assert equations.remainder is not None
    error = (equations.remainder(omega) - fit(omega)) * line_loads(equations)[:, None]
    return error * equations.drive(omega) @ equations.responses(omega)[0] @ loads


def _fewest_poles(omega: NDArray, values: NDArray, weight: NDArray) -> RationalFit:
    if not values.size:
        return RationalFit(poles=np.zeros(0), coefficients=np.zeros((0, 0)), constant=np.zeros(0))
    # The values are smooth, unlike the weights: each node takes the largest weight around it.
    first = np.unique(np.linspace(0, len(omega), _NODES, endpoint=False).astype(int))
    nodes = (first + np.append(first[1:], len(omega))) // 2
    weight, fits = np.maximum.reduceat(weight, first), []
    for order in _ORDERS:
        fits.append(fit_proper(omega[nodes], values[nodes], weight, order))
        errors = [error for _, error in fits]
        before = min(errors[:-_PATIENCE], default=np.inf)
        if errors[-1] < _TOLERANCE or _IMPROVEMENT * min(errors) > before:
            break
    return _first_sufficient(fits)


def _resonant_poles(omega: NDArray, values: NDArray, weight: NDArray) -> RationalFit:
    """The error falls only when all resonances have their poles, so the search does not give up."""
    fits = []
    for order in _LINE_ORDERS:
        fits.append(fit_proper(omega, values, weight, order, min_damping=_LINE_DAMPING))
        if fits[-1][1] < _TOLERANCE:
            break
    return _first_sufficient(fits)


def _first_sufficient(fits: list[tuple[RationalFit, float]]) -> RationalFit:
    enough = _IMPROVEMENT * min(error for _, error in fits)
    return next(fit for fit, error in fits if error <= enough)
