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

from model.dynamics.motion import as_real
from model.turbine.aeroelastic.aerodynamics import AerodynamicLoads
from model.turbine.structure.kinematics import DRIVETRAIN, GENERATOR

# Frequencies of the table over the rotor speed. Linear interpolation errs by 0.5 % of a lag term.
_RATIOS = 0.01 * np.sinh(np.linspace(-10, 10, 101))
_CORRELATION = 0.3  # length of the wind along a blade over the radius; it ranks the wind shapes
_WIND_SHAPES = 6  # along the blade, for each of the collective, cosine and sine parts


class Lag:
    """Loads in addition to those of the constant matrices, as a function of frequency.

    The wind acts through w weighted sums of the flow, the principal components of its lag loads.

    Parameters
    ----------
    columns : (2, 23, q) array
        Coordinates, and their rates, per unit of q degrees of freedom.
    rates : (23, q) array
        Rates of the coordinates per unit rate of these degrees of freedom.

    Attributes
    ----------
    weights : (a, e, w, 2) array
        Of the axial and tangential flow in these sums, which are means over the azimuth.
    patterns : (w, 4) array
        The sums per unit of the wind inputs.
    """

    def __init__(self, loads: AerodynamicLoads, columns: NDArray, rates: NDArray):
        state = loads.state
        self.speed = loads.state.rotor_speed
        by_position, by_velocity = (state.widened(flow) for flow in loads.flow_by_motion)
        by_position[..., [DRIVETRAIN, GENERATOR]] = 0.0  # the azimuth does not change mean loads
        element = loads.element_lag(self.speed * _RATIOS)
        self.weights, winds = _wind_shapes(loads, element)
        wind = loads.flow_change(loads.wind_patterns(loads.elements.points.position[0]))
        self.patterns = np.einsum("aewc,kaec->wk", self.weights, wind[..., :2]) / len(self.weights)
        motion = [by_position @ columns[0] + by_velocity @ columns[1], by_velocity @ rates]
        flow = np.concatenate([*motion, winds], axis=-1)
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
        self._by_motion = table[..., : 2 * rates.shape[1]].copy()
        self._by_wind = table[..., 2 * rates.shape[1] :].copy()

    def _at(self, omega: NDArray, table: NDArray) -> NDArray:
        # The blade meets ω, Ω + ω and Ω - ω; one sparse product interpolates and adds all three.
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

    def by_wind(
        self, omega: NDArray, sums: NDArray, rows: Sequence[int] | slice = slice(None)
    ) -> NDArray:
        """Return some rows (n, r, k) for k winds with the weighted sums (..., w, k)."""
        return self._at(omega, np.ascontiguousarray(self._by_wind[:, rows])) @ sums


def _wind_shapes(loads: AerodynamicLoads, element: NDArray) -> tuple[NDArray, NDArray]:
    """Return `Lag.weights`, and the flow (a, e, 4, w) per unit of each sum.

    The shapes are those that explain most of the lag (f, e, 2, 4) of all rows in an isotropic wind.
    """
    azimuth = loads.state.kinematics.azimuth
    radius = loads.air.aerodynamics.blade.radius
    correlation = np.exp(-np.abs(radius[:, None] - radius) / (_CORRELATION * radius[-1]))
    factor = np.kron(np.linalg.cholesky(correlation + 1e-9 * np.eye(len(radius))), np.eye(2))
    unit = loads.unit_loads[:: len(azimuth) // 4].transpose(0, 2, 1, 3)
    size = np.linalg.norm(
        np.einsum("apei,eic->apec", unit, loads.slopes.mean(axis=0)[..., :2]), axis=(2, 3)
    )
    unit = unit / np.maximum(size.max(axis=0), 1e-9 * size.max())[:, None, None]
    lags = np.einsum("apei,feic->fapec", unit, element[60:95:4, ..., :2]).reshape(-1, len(factor))
    products = factor.T @ (lags.conj().T @ lags).real @ factor
    vectors = np.linalg.eigh(products)[1][:, -_WIND_SHAPES:]
    weights, shapes = (
        m.reshape(len(radius), 2, -1)
        for m in (np.linalg.solve(factor.T, vectors), factor @ vectors)
    )
    parts = np.stack([azimuth**0, 2**0.5 * np.cos(azimuth), 2**0.5 * np.sin(azimuth)], axis=1)
    shape = len(azimuth), len(radius)
    winds = np.einsum("am,ecw->aecmw", parts, shapes).reshape(*shape, 2, -1)
    weights = np.einsum("am,ecw->aemwc", parts, weights).reshape(*shape, -1, 2)
    return weights, np.pad(winds, [(0, 0), (0, 0), (0, 2), (0, 0)])
