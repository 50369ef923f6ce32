"""Rational fits of forces that are known only by their frequency response.

These are dynamic mooring lines, third-order and filtered drag, forces added by the user, and the
best linear approximation of a rotor in turbulence. Each input gets the fewest poles with which the
error changes no response by more than a tolerance.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import compress

import numpy as np
from numpy.typing import NDArray

from model.blocks import Block, Signals, connect, numbered
from model.reduce.equations import LinearEquations, motion_signals
from model.reduce.rational import RationalFit, fit_proper, realisation
from model.reduce.sensitivity import SMALL, excited
from model.rotor.tangent import SENSORS, SIGNALS

_TOLERANCE = 0.003  # of a response, per fitted term; several terms add up within the total of 2 %
_ORDERS = (0, 2, 4, 6, 8, 12, 16, 24)
_IMPROVEMENT = 1.2  # a higher order must reduce the error by this factor
_ABOVE_BAND = 0.03  # weight that suffices to preserve the damping of higher modes


class RemainderFitter:
    """Fits weighted by the responses to wind and to wave loads (n, q + c, m) at omega (n,)."""

    def __init__(self, equations: LinearEquations, omega: NDArray, wave_loads: NDArray) -> None:
        self.equations, self.omega, self.wind = equations, omega, wave_loads.shape[2]
        loads = np.concatenate([wave_loads, equations.wind_loads(omega)], axis=2)
        motion, gain = equations.responses(omega)
        inside, weights = omega <= equations.band[1], []
        for size in np.moveaxis(np.abs(gain @ loads), 2, 0):
            peak, used = size[inside].max(axis=0), excited(size[inside], equations.outputs.units)
            size = np.where(used.any(axis=0), np.maximum(size, SMALL * peak), np.inf)
            weights.append((np.abs(gain) / size[..., None]).max(axis=1))
        # The receptances count too, so that modes that waves and wind do not excite stay damped.
        moving = [equations.dofs.index(dof) for dof in equations.moving]
        weights += [np.abs(motion[:, k] / motion[:, k, k, None]) for k in moving]
        self.per_load = np.stack(weights, axis=2) * np.where(inside, 1, _ABOVE_BAND)[:, None, None]
        causes = np.concatenate([motion @ loads, motion[..., moving]], axis=2)
        self.velocity = 1j * omega[:, None, None] * causes

    def remainder(self) -> Block:
        """Return the remaining loads per velocity of all degrees of freedom."""
        equations = self.equations
        assert equations.remainder is not None
        values = equations.remainder(self.omega) * np.isin(equations.dofs, equations.moving)
        inputs = motion_signals(equations.dofs, 1)
        rows = range(len(equations.loads))
        return self._fit("memory", values, self.velocity, rows, inputs, equations.loads)

    def rotor(self) -> Block:
        """Return the rotor signals per unit of the `SENSORS`."""
        equations = self.equations
        assert equations.rotor is not None
        drive = equations.sensors @ self.velocity
        drive[:, 0, self.wind] += 1.0
        rows = [equations.dofs.index(name) for name in SIGNALS]
        return self._fit("rotor", equations.rotor(self.omega), drive, rows, SENSORS, SIGNALS)

    def misfit(self, fitted: LinearEquations, wave: int) -> tuple[tuple[str, ...], NDArray]:
        """Return names and values (n, l) of the loads that the fits miss in one of the waves.

        Interpolated or simulated frequency responses are not exactly causal, so no stable fit
        follows them. The wave filter can supply the difference, because its input is advanced.
        """
        error = self.equations.motion_loads(self.omega) - fitted.motion_loads(self.omega)
        loads = np.einsum("nlq,nq->nl", error, self.velocity[..., wave]) / (
            1j * self.omega[:, None]
        )
        matters = (np.abs(loads) * self.per_load[..., wave]).max(axis=0) > 2 * _TOLERANCE
        return tuple(compress(self.equations.loads, matters)), loads[:, matters]

    def _fit(
        self,
        prefix: str,
        values: NDArray,
        drive: NDArray,
        rows: Sequence[int],
        inputs: Signals,
        outputs: Signals,
    ) -> Block:
        """Fit some rows (n, r, i) of the loads, whose inputs have an amplitude (n, i, causes)."""
        blocks = []
        for k, (name, unit) in enumerate(inputs.items()):
            weight = (self.per_load[:, rows] * np.abs(drive[:, k, None])).max(axis=2)
            used = (weight * np.abs(values[..., k])).max(axis=0) > _TOLERANCE / 3
            fit = _fewest_poles(self.omega, values[:, used, k], weight[:, used])
            a, b = realisation(fit.poles)
            matrix = np.block([[a, b[:, None]], [fit.coefficients.T, fit.constant[:, None]]])
            own = dict(item for item, kept in zip(outputs.items(), used, strict=True) if kept)
            blocks.append(Block.of(matrix, numbered(f"{prefix}_{name}", len(a)), {name: unit}, own))
        return connect(blocks, inputs, outputs)


def _fewest_poles(omega: NDArray, values: NDArray, weight: NDArray) -> RationalFit:
    if not values.size:
        return RationalFit(poles=np.zeros(0), coefficients=np.zeros((0, 0)), constant=np.zeros(0))
    fits = []
    for order in _ORDERS:
        fits.append(fit_proper(omega, values, weight, order))
        if fits[-1][1] < _TOLERANCE:
            break
    enough = _IMPROVEMENT * min(error for _, error in fits)
    return next(fit for fit, error in fits if error <= enough)
