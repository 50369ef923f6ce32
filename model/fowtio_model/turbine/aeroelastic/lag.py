"""Dynamic inflow and unsteady aerofoil aerodynamics in multi-blade coordinates.

Both act in the rotating frame. A motion at the frequency ω in the fixed frame reaches a blade at ω
through its collective part and at ω ± Ω through its cyclic parts. The loads of each part are
tabulated over the frequency of the blade.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np
import scipy

from fowtio_model.dynamics.motion import as_real
from fowtio_model.turbine.aeroelastic.aerodynamics import VELOCITY, AerodynamicLoads
from fowtio_model.turbine.structure.kinematics import DRIVETRAIN, GENERATOR

# Frequencies of the table over the rotor speed. Linear interpolation errs by 0.5 % of a lag term.
_RATIOS = 0.01 * np.sinh(np.linspace(-10, 10, 101))
_CORRELATION = 0.3  # length of the wind along a blade over the radius; it ranks the wind shapes
_WIND_SHAPES = 6  # along the blade, for each of the collective, cosine and sine parts
_RANKED = slice(60, 95, 4)  # the `_RATIOS` at which they are ranked: 0.04 to 22


class Lag:
    """Loads in addition to those of the constant matrices, as a function of frequency.

    The wind acts through weighted sums of the flow, the principal components of its lag loads.

    Parameters
    ----------
    columns : (2, coordinates, dofs) array
        Coordinates, and their rates, per unit of the degrees of freedom.
    rates : (coordinates, dofs) array
        Rates of the coordinates per unit rate of these degrees of freedom.

    Attributes
    ----------
    weights : (azimuths, elements, sums, 2) array
        Weights of the axial and tangential flow in these sums, which are means over the azimuth.
    patterns : (sums, 4) array
        The sums per unit of the wind inputs.
    """

    def __init__(self, loads: AerodynamicLoads, columns: np.ndarray, rates: np.ndarray) -> None:
        """Tabulate the lag loads of motion and wind over the frequency in the rotating frame.

        Lag loads are those of dynamic inflow and unsteady aerofoils. For the DOFs y, ElastoDyn's
        coordinates are columns[0] y, and their rates are columns[1] y + rates y'.
        """
        state = loads.state
        self.speed = state.rotor_speed
        element_lag = loads.element_lag(self.speed * _RATIOS)

        # To keep the table small, the wind on the rotor is described by a few shapes. The amplitude
        # w of a shape is a weighted sum of the flow components c over azimuths a and elements e.
        # `patterns` holds these amplitudes per unit of each wind input k.
        self.weights, flow_per_sum = _wind_shapes(loads, element_lag)
        wind = loads.flow_change(loads.wind_patterns(loads.elements.points.position[0]))
        azimuths = len(self.weights)
        self.patterns = np.einsum("aewc,kaec->wk", self.weights, wind[..., VELOCITY]) / azimuths

        # The flow at an element is its axial and tangential velocity, chord angle and wake skew.
        # `flow` (azimuths, elements, 4, inputs) is its change per unit of each input of the table:
        # the displacements of the DOFs, their velocities, and the amplitudes of the wind shapes.
        d_position, d_velocity = (state.padded_with_locked(flow) for flow in loads.flow_by_motion)
        d_position[..., [DRIVETRAIN, GENERATOR]] = 0.0  # the azimuth does not change mean loads
        coordinates_per_dof, rates_per_dof = columns
        per_displacement = d_position @ coordinates_per_dof + d_velocity @ rates_per_dof
        flow = np.concatenate([per_displacement, d_velocity @ rates, flow_per_sum], axis=-1)

        table = _tabulated(loads, element_lag, flow)
        motions = 2 * rates.shape[1]  # a displacement and a velocity for each DOF
        self._motion_table = table[..., :motions].copy()
        self._wind_table = table[..., motions:].copy()

    def _at(self, omega: np.ndarray, table: np.ndarray) -> np.ndarray:
        """Interpolate a table of lag loads to the frequencies omega [rad/s] of the fixed frame.

        A blade that turns at the speed Ω feels an input of the frequency ω at ω (collective part),
        and at Ω + ω and Ω - ω (cyclic parts). The `table` (3 × ratios, rows, inputs) stacks these
        three parts, each over the `_RATIOS` of the blade's frequency to Ω. Each is interpolated
        linearly at its own frequency. Their sum (frequencies, rows, inputs) holds the generalised
        loads (rows) per unit of each input, which is a motion or a shape of the wind.
        """
        ratio = omega / self.speed
        ratios = np.stack([ratio, 1 + ratio, 1 - ratio])
        # The fractional index stays below the last entry, so that it has a right neighbour.
        position = np.interp(ratios, _RATIOS, np.arange(len(_RATIOS))).clip(0, len(_RATIOS) - 1.001)
        part_start = len(_RATIOS) * np.arange(3)[:, None]  # where each part begins in the table
        left = position.astype(int) + part_start  # (3 parts, frequencies)
        fraction = position % 1

        # A sparse matrix (frequencies, table entries) interpolates and adds the parts. Each of its
        # rows has six weights: those of the three left neighbours, then of the three right ones.
        values = np.vstack([1 - fraction, fraction]).T.astype(np.float32).ravel()
        columns = np.vstack([left, left + 1]).T.ravel()
        row_starts = 6 * np.arange(len(omega) + 1)
        weights = scipy.sparse.csr_array(
            (values, columns, row_starts), shape=(len(omega), len(table))
        )
        loads = (weights @ as_real(table.reshape(len(table), -1))).view(table.dtype)
        return loads.reshape(len(omega), *table.shape[1:])

    def motion_loads(self, omega: np.ndarray) -> np.ndarray:
        """Return the lag loads (frequencies, rows, dofs) per unit motion at omega [rad/s]."""
        position, velocity = np.split(self._at(omega, self._motion_table), 2, axis=-1)
        loads = 1j * omega[:, None, None] * velocity
        loads += position
        return loads

    def wind_loads(
        self, omega: np.ndarray, sums: np.ndarray, rows: Sequence[int] | slice = slice(None)
    ) -> np.ndarray:
        """Return the lag loads (frequencies, rows, winds) of weighted sums (..., sums, winds)."""
        per_sum = self._at(omega, np.ascontiguousarray(self._wind_table[:, rows]))
        return np.matmul(per_sum, sums, dtype=complex)  # the table has single precision

    def flow_loads(
        self, omega: np.ndarray, loads: AerodynamicLoads, flow: np.ndarray
    ) -> np.ndarray:
        """Return the lag loads (frequencies, rows, inputs) of further inputs at omega [rad/s].

        `flow` (azimuths, elements, 4, inputs) is the change of the flow per unit of each.
        """
        return self._at(omega, _tabulated(loads, loads.element_lag(self.speed * _RATIOS), flow))


def _tabulated(loads: AerodynamicLoads, element_lag: np.ndarray, flow: np.ndarray) -> np.ndarray:
    """Return the table (3 × ratios, rows, inputs) of the `_harmonic_loads` that `Lag` reads."""
    # An input at ω reaches a blade at ω (order 0), ω + Ω (order 1) and ω - Ω (order -1). The
    # last part is the conjugate of order 1 at Ω - ω, which is where `_at` reads it.
    collective = _harmonic_loads(loads, element_lag, flow, order=0)
    cyclic = _harmonic_loads(loads, element_lag, flow, order=1)
    return np.concatenate([collective, cyclic, cyclic.conj()], dtype=np.complex64)


def _harmonic_loads(
    loads: AerodynamicLoads, element_lag: np.ndarray, flow: np.ndarray, order: int
) -> np.ndarray:
    """Return the generalised loads (frequencies, rows, inputs) of one harmonic of the flow.

    The harmonic is the part of the `flow` (azimuths, elements, 4, inputs) that varies as
    exp(i order ψ) with the azimuth ψ. `element_lag` (frequencies, elements, 2, 4) turns it into two
    forces on each element. These vary alike, and their loads are averaged over the azimuth.
    """
    phase = np.exp(1j * order * loads.state.kinematics.azimuth) / len(flow)
    flow_harmonic = np.tensordot(phase.conj(), flow, 1)
    forces = element_lag @ flow_harmonic  # (frequencies, elements, 2, inputs)
    per_force = np.tensordot(phase, loads.unit_loads, 1).transpose(1, 0, 2)  # (rows, elements, 2)
    # The product sums over the elements and their two forces.
    return per_force.reshape(len(per_force), -1) @ forces.reshape(len(forces), -1, flow.shape[-1])


def _wind_shapes(loads: AerodynamicLoads, element_lag: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the distributions of the wind over the rotor that cause most of the lag loads.

    Lag loads are what dynamic inflow and unsteady aerofoils add to the quasi-steady loads.
    `element_lag` (frequencies, elements, 2, 4) gives them as two forces per unit of axial flow,
    tangential flow, attitude and skew. The distributions are their principal components in an
    isotropic wind with an exponential correlation along the blade.

    Returns
    -------
    weights : (azimuths, elements, sums, 2) array
        They measure the amplitude of each shape as a weighted sum of the flow.
    flow : (azimuths, elements, 4, sums) array
        The flow per unit of each sum.
    """
    azimuth = loads.state.kinematics.azimuth
    radius = loads.air.aerodynamics.blade.radius

    # The wind is L z, with the Cholesky factor L of its correlation and uncorrelated z.
    correlation = np.exp(-np.abs(radius[:, None] - radius) / (_CORRELATION * radius[-1]))
    cholesky = np.kron(np.linalg.cholesky(correlation + 1e-9 * np.eye(len(radius))), np.eye(2))

    # The directions of z with the largest sum of squared lag loads are the last eigenvectors.
    lags = _relative_lag_loads(loads, element_lag[_RANKED]).reshape(-1, len(cholesky))
    gram = cholesky.T @ (lags.conj().T @ lags).real @ cholesky
    directions = np.linalg.eigh(gram).eigenvectors[:, -_WIND_SHAPES:]
    radial_weights = np.linalg.solve(cholesky.T, directions).reshape(len(radius), 2, -1)
    radial_shapes = (cholesky @ directions).reshape(len(radius), 2, -1)

    # Each shape along the blade has a collective, a cosine and a sine part of unit mean square.
    # Indices: azimuth a, part m, element e, flow component c, shape w.
    parts = np.stack(
        [np.ones_like(azimuth), 2**0.5 * np.cos(azimuth), 2**0.5 * np.sin(azimuth)], axis=1
    )
    disk = len(azimuth), len(radius)
    winds = np.einsum("am,ecw->aecmw", parts, radial_shapes).reshape(*disk, 2, -1)
    weights = np.einsum("am,ecw->aemwc", parts, radial_weights).reshape(*disk, -1, 2)
    return weights, np.pad(winds, [(0, 0), (0, 0), (0, 2), (0, 0)])  # without attitude and skew


def _relative_lag_loads(loads: AerodynamicLoads, element_lag: np.ndarray) -> np.ndarray:
    """Return the lag loads per unit axial and tangential flow, over the size of the steady loads.

    `element_lag` (frequencies, elements, 2, 4) holds the unsteady part of the forces per unit flow.
    The result is (frequencies, azimuths, rows, elements, 2), at about every quarter of a turn. The
    division makes the generalised loads (rows) comparable, whose units differ.
    """
    # Indices: azimuth a, row p, element e, force component i, flow component c, frequency f.
    quarter_turns = slice(None, None, len(loads.state.kinematics.azimuth) // 4)
    per_force = loads.unit_loads[quarter_turns].transpose(0, 2, 1, 3)
    steady = np.einsum("apei,eic->apec", per_force, loads.slopes.mean(axis=0)[..., VELOCITY])
    size = np.linalg.norm(steady, axis=(2, 3))  # (azimuths, rows)
    normalised = per_force / np.maximum(size.max(axis=0), 1e-9 * size.max())[:, None, None]
    return np.einsum("apei,feic->fapec", normalised, element_lag[..., VELOCITY])
