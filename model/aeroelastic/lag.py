"""Dynamic inflow and unsteady aerofoil aerodynamics in multi-blade coordinates.

Both act in the rotating frame. A motion at the frequency ω in the fixed frame reaches a blade at ω
through its collective part and at ω ± Ω through its cyclic parts. The loads of each part are
tabulated over the frequency of the blade.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np
import scipy
from numpy.typing import NDArray

from model.aeroelastic.aerodynamics import AerodynamicLoads
from model.aeroelastic.kinematics import DRIVETRAIN, GENERATOR
from model.dynamics.motion import as_real

# Frequencies of the table over the rotor speed. Linear interpolation errs by 0.5 % of a lag term.
_RATIOS = 0.01 * np.sinh(np.linspace(-10, 10, 101))
_CORRELATION = 0.3  # length of the wind along a blade over the radius; it only weights a projection
_RANK_TOLERANCE = 1e-4  # of the variance of loads that this projection resolves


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
        # The conjugate of the cyclic part at Ω - ω is the part of order -1 at ω - Ω.
        table = np.concatenate([*tables, tables[1].conj()], dtype=np.complex64)
        self._by_motion = table[..., : 2 * self.count].copy()
        self._by_load = table[..., 2 * self.count :].copy()

    def _at(self, omega: NDArray, table: NDArray) -> NDArray:
        ratios = omega / self.speed * np.array([[1], [1], [-1]]) + [[0], [1], [1]]
        position = np.interp(ratios, _RATIOS, np.arange(len(_RATIOS))).clip(0, len(_RATIOS) - 1.001)
        left = position.astype(int) + len(_RATIOS) * np.arange(3)[:, None]
        values = np.vstack([1 - position % 1, position % 1]).T.astype(np.float32)
        entries = (
            values.ravel(),
            np.vstack([left, left + 1]).T.ravel(),
            6 * np.arange(len(omega) + 1),
        )
        weights = scipy.sparse.csr_array(entries, shape=(len(omega), len(table)))
        out = (weights @ as_real(table.reshape(len(table), -1))).view(table.dtype)
        return out.reshape(len(omega), *table.shape[1:]).astype(complex)

    def by_motion(self, omega: NDArray) -> NDArray:
        """Return the rows (n, p, q) per unit motion at frequencies (n,) [rad/s]."""
        position, velocity = np.split(self._at(omega, self._by_motion), 2, axis=-1)
        return position + 1j * omega[:, None, None] * velocity

    def by_load(
        self, omega: NDArray, loads: NDArray, rows: Sequence[int] | slice = slice(None)
    ) -> NDArray:
        """Return some rows (n, r, k) for k winds that cause rows (..., p, k) without lags."""
        return self._at(omega, np.ascontiguousarray(self._by_load[:, rows])) @ loads


def _equivalent_flow(loads: AerodynamicLoads) -> NDArray:
    """Return the most probable flow (a, e, 4, p) that causes given rows.

    It is an isotropic wind with collective and cyclic parts.
    """
    azimuth, radius = loads.state.kinematics.azimuth, loads.air.aerodynamics.blade.radius
    parts = np.stack([azimuth**0, np.cos(azimuth), np.sin(azimuth)], axis=1) * [1, 2**0.5, 2**0.5]
    correlation = np.exp(-np.abs(radius[:, None] - radius) / (_CORRELATION * radius[-1]))
    factor = np.linalg.cholesky(correlation + 1e-9 * np.eye(len(radius)))
    rows = np.tensordot(loads.sensitivity[..., :2], parts / len(azimuth), (0, 0))
    rows = np.tensordot(rows, factor, (0, 0)).reshape(rows.shape[1], -1)
    size = np.linalg.norm(rows, axis=1)
    size[size == 0] = 1.0
    rows = rows / size[:, None]
    inverse = np.linalg.solve(rows @ rows.T + _RANK_TOLERANCE * np.eye(len(rows)), rows).T / size
    out = np.zeros((*loads.flow.shape, len(rows)))
    wind = factor @ inverse.reshape(2, 3, len(radius), -1)
    out[:, :, :2] = np.einsum("am,cmep->aecp", parts, wind)
    return out
