"""The wave force from an elevation that is known only a given time ahead.

A wave loads the hull before its crest arrives. The part of the force that begins earlier than the
lead time must be predicted from the past waves, which is possible as far as their spectrum is
narrow. The filter minimises the mean square error of all motions and loads: it is a causal Wiener
filter with fixed poles.

Source: Wiener (1949).

Theory: docs/theory/methods.md#wave-excitation
"""

from __future__ import annotations

import numpy as np

from fowtio_model.dynamics.dofs import reindex
from fowtio_model.frequencies import integration_weights
from fowtio_model.froude import frequency_factor
from fowtio_model.interpolation import interpolate
from fowtio_model.state_space.equations import LinearEquations
from fowtio_model.state_space.excitation import (
    NO_FORCE,
    ExcitationFit,
    WaveForce,
    acting_forces,
    fading,
)
from fowtio_model.state_space.rational import (
    normal_equations,
    orthogonal,
    partial_fractions,
    parts,
    real_matrix,
    realisation,
    side_by_side,
)
from fowtio_model.state_space.sensitivity import largest_of_unit

# Times and frequencies are those at full scale; see `frequency_factor`.
_MEMORY = 60.0  # s that the filter remembers beyond the lead time
_SLOW_DECAYS = np.array([0.01, 0.04])  # rad/s, for the force near the resonance of surge
_BROAD_BAND = (0.3, 1.0)  # rad/s: the peaks of seas with periods from 6 to 20 s
_BROAD_WEIGHT = 0.1  # of the squared errors in these seas, beside those in the load case
_NOISE = 1e-3  # of the broad spectrum, at all frequencies; it protects moorings and tower
_FORCE_WEIGHT = 1e-3  # of the mean square error of a force over its peak
_LOSS_FACTOR = 0.01  # keeps an undamped resonance from taking all the weight
_MINOR = 0.05  # of the largest σ of the same unit: smaller channels are compared with this part


def broad_spectrum(equations: LinearEquations, omega: np.ndarray) -> np.ndarray:
    """Return the shape of a wave spectrum that spans the usual seas, at omega [rad/s]."""
    low, high = np.multiply(_BROAD_BAND, frequency_factor(equations.system.time_scale))
    return np.exp(-((low / omega) ** 4)) / (1 + (omega / high) ** 5)


def fit_with_lead(
    equations: LinearEquations,
    waves: WaveForce,
    column: int,
    omega: np.ndarray,
    sea: np.ndarray,
    lead_time: float,
) -> ExcitationFit:
    """Return the filter from the elevation, a lead time [s] ahead, to the six platform loads.

    Source: Wiener (1949), for the causal filter with the least mean square error.

    Parameters
    ----------
    equations : LinearEquations
        The floater, whose channels are to have the least mean square error.
    waves : WaveForce
        The exact wave loads.
    column : int
        Index of the heading.
    omega : (frequencies,) array
        Ascending frequencies in the band of the equations [rad/s].
    sea : array
        Wave spectrum of the load case at `waves.omega`; zero in still water.
    lead_time : float
        Time by which the elevation is known in advance [s].
    """
    scale = frequency_factor(waves.time_scale)
    top = omega[-1]
    # The force is also fitted beside the band, where an error would excite moorings and tower.
    omega = np.r_[omega[0] * np.linspace(0.1, 0.9, 5), omega, top * np.geomspace(1.005, 3, 200)]
    # Relative to the early elevation, the loads are delayed. They fade to zero above the band.
    delay = fading(omega, top) * np.exp(-1j * omega * lead_time)
    loads = waves.at(omega, column) * delay[:, None]
    acting = np.flatnonzero(acting_forces(loads[:, :6], scale))
    if not len(acting):
        return NO_FORCE

    # The `gain` (frequencies, channels, loads) is the response of the channels per unit load.
    _, gain = equations.responses(omega, _LOSS_FACTOR)
    gain = reindex(gain, tuple(equations.loads), waves.names)
    raos = np.einsum("ncl,nl->nc", gain, loads)

    # An error of the force counts by its effect on the channels, in this sea and in other seas.
    units = equations.outputs.units
    in_case = _weights(omega, interpolate(omega, waves.omega, sea), raos, units)
    in_others = _weights(omega, broad_spectrum(equations, omega) + _NOISE, raos, units)
    channel_rows = np.sqrt(in_case + _BROAD_WEIGHT * in_others)[..., None] * gain[..., acting]

    # Unless the force itself counts, the prediction amplifies noise where the floater hardly moves.
    force = loads[:, acting]
    peak = np.abs(force).max(axis=0)
    force_weight = np.sqrt(_FORCE_WEIGHT * integration_weights(omega) / top)
    force_rows = force_weight[:, None, None] * np.diag(1 / peak)
    weighted_gain = np.hstack([channel_rows, force_rows])

    poles = _filter_poles(lead_time, top, scale)
    basis = partial_fractions(1j * omega, poles)
    coefficients = _least_squares(basis, weighted_gain, force)

    a, b = realisation(poles)
    c = np.zeros((6, len(a)))
    c[acting] = coefficients.T
    error = np.zeros(6)
    error[acting] = np.abs(basis @ coefficients - force).max(axis=0) / peak
    return ExcitationFit(a=a, b=b, c=c, shift=lead_time, error=error)


def _filter_poles(lead_time: float, top: float, scale: float) -> np.ndarray:
    """Return the fixed poles [rad/s] of the wave filter, one of each conjugate pair.

    They cover a band that ends at `top` [rad/s], for an impulse response that lasts `_MEMORY`
    beyond the `lead_time` [s]. `scale` is the `frequency_factor`.
    """
    # Poles at equal distances Δω can represent any impulse response that lasts 2π / Δω.
    spacing = 2 * np.pi / (lead_time + _MEMORY / scale)
    oscillating = 1j * np.arange(spacing, 1.2 * top, spacing) - spacing
    return np.r_[-scale * _SLOW_DECAYS, oscillating]


def _weights(
    omega: np.ndarray, spectrum: np.ndarray, raos: np.ndarray, units: tuple[str, ...]
) -> np.ndarray:
    """Return the weights S Δω / σ² (frequencies, channels) of squared errors of the RAOs."""
    energy = spectrum * integration_weights(omega)
    std = np.sqrt(energy @ np.abs(raos) ** 2)
    std = np.maximum(std, _MINOR * largest_of_unit(std, units))
    return energy[:, None] / np.where(std > 0, std, np.inf) ** 2


def _least_squares(basis: np.ndarray, gain: np.ndarray, force: np.ndarray) -> np.ndarray:
    """Return the real x (states, loads) that minimises Σ |gain (basis x − force)|² over frequency.

    The shapes are `basis` (frequencies, states), `gain` (frequencies, responses, loads) and `force`
    (frequencies, loads).
    """
    loads = force.shape[1]
    basis, to_states = orthogonal(basis)
    # Let the fitted force f = basis x hold its real parts, followed by its imaginary parts. At each
    # frequency n, the cost is then fᵀ square f − 2 targetᵀ f plus a constant.
    real_gain = real_matrix(gain)
    square = real_gain.mT @ real_gain
    target = np.einsum("nij,nj->ni", square, side_by_side(force))
    bases = [parts(basis, axis=1)] * loads  # real and imaginary parts, the same for every load
    normal, right = normal_equations(bases, square, target)

    scale = np.sqrt(np.diag(normal))  # a unit diagonal improves the condition
    scaled, *_ = np.linalg.lstsq(normal / np.outer(scale, scale), right / scale, rcond=1e-12)
    return to_states @ (scaled / scale).reshape(loads, -1).T
