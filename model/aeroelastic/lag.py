"""Dynamic inflow and unsteady aerofoil aerodynamics in multi-blade coordinates.

Both act in the rotating frame. A motion at the frequency ω in the fixed frame reaches a blade at ω
through its collective part and at ω ± Ω through its cyclic parts. The loads of each part are
tabulated over the frequency of the blade.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np
from numpy.typing import NDArray

from model.aeroelastic.aerodynamics import AerodynamicLoads
from model.aeroelastic.kinematics import DRIVETRAIN, GENERATOR
from model.interpolation import interpolate

# Frequencies of the table over the rotor speed. Linear interpolation errs by 0.5 % of a lag term.
_RATIOS = 0.01 * np.sinh(np.linspace(-10, 10, 101))
_CORRELATION = 0.3  # length of the wind along a blade over the radius; it only weights a projection
_RANK_TOLERANCE = 1e-6  # of the variance of loads that this projection resolves


class Lag:
    """Loads in addition to those of the constant matrices, as a function of frequency.

    Parameters
    ----------
    columns : (2, 23, q) array
        Coordinates, and their rates, per unit of q degrees of freedom.
    rates : (23, q) array
        Rates of the coordinates per unit rate of these degrees of freedom.
    """

    def __init__(self, loads: AerodynamicLoads, columns: NDArray, rates: NDArray):
        state, self.speed = loads.state, loads.state.rotor_speed
        by_position, by_velocity = (state.widened(flow) for flow in loads.flow_by_motion)
        by_position[..., [DRIVETRAIN, GENERATOR]] = 0.0  # the azimuth does not change mean loads
        motion = [by_position @ columns[0] + by_velocity @ columns[1], by_velocity @ rates]
        flow = np.concatenate([*motion, _equivalent_flow(loads)], axis=-1)
        element, self.count = loads.element_lag(self.speed * _RATIOS), rates.shape[1]
        tables = []
        for order in (0, 1):
            phase = np.exp(1j * order * state.kinematics.azimuth) / len(flow)
            forces = element @ np.tensordot(phase.conj(), flow, 1)
            rows = np.tensordot(phase, loads.unit_loads, 1).transpose(1, 0, 2)
            tables.append(
                rows.reshape(len(rows), -1) @ forces.reshape(len(forces), -1, flow.shape[-1])
            )
        self.collective, self.cyclic = tables

    def _at(self, omega: NDArray, rows: Sequence[int] | slice, columns: slice) -> NDArray:
        ratio, cyclic = omega / self.speed, self.cyclic[:, rows, columns]
        out = interpolate(ratio, _RATIOS, self.collective[:, rows, columns])
        out += interpolate(1 + ratio, _RATIOS, cyclic)
        return out + interpolate(1 - ratio, _RATIOS, cyclic).conj()

    def by_motion(self, omega: NDArray) -> NDArray:
        """Return the rows (n, p, q) per unit motion at frequencies (n,) [rad/s]."""
        position, velocity = np.split(self._at(omega, slice(None), slice(2 * self.count)), 2, -1)
        return position + 1j * omega[:, None, None] * velocity

    def by_load(
        self, omega: NDArray, loads: NDArray, rows: Sequence[int] | slice = slice(None)
    ) -> NDArray:
        """Return some rows (n, r, k) for k winds that cause rows (..., p, k) without lags."""
        return self._at(omega, rows, slice(2 * self.count, None)) @ loads


def _equivalent_flow(loads: AerodynamicLoads) -> NDArray:
    """Return the most probable flow (a, e, 4, p) that causes given rows.

    It is an axial wind with collective and cyclic parts. The axial wind determines the angle of
    attack, on which both lags act.
    """
    azimuth, radius = loads.state.kinematics.azimuth, loads.air.aerodynamics.blade.radius
    parts = np.stack([azimuth**0, np.cos(azimuth), np.sin(azimuth)], axis=1) * [1, 2**0.5, 2**0.5]
    correlation = np.exp(-np.abs(radius[:, None] - radius) / (_CORRELATION * radius[-1]))
    factor = np.linalg.cholesky(correlation + 1e-9 * np.eye(len(radius)))
    rows = np.tensordot(loads.sensitivity[..., 0], parts / len(azimuth), (0, 0)).transpose(1, 2, 0)
    rows = (rows @ factor).reshape(len(rows), -1)
    size = np.linalg.norm(rows, axis=1)
    size[size == 0] = 1.0
    rows = rows / size[:, None]
    inverse = np.linalg.solve(rows @ rows.T + _RANK_TOLERANCE * np.eye(len(rows)), rows).T / size
    out = np.zeros((*loads.flow.shape, len(rows)))
    out[:, :, 0] = np.tensordot(parts, factor @ inverse.reshape(3, len(radius), -1), 1)
    return out
