"""The wave loads that do not act on the platform, as further outputs of its wave filter.

Most are direct terms of line tensions. Where lines have weakly damped resonances, the filter gains
poles for them by orthogonal matching pursuit.

Source: Pati et al. (1993).

Theory: docs/theory/methods.md#wave-excitation
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import compress

import numpy as np
from scipy.linalg import block_diag

from fowtio_model.dynamics.dofs import reindex
from fowtio_model.interpolation import interpolate
from fowtio_model.state_space.equations import LinearEquations, channel_signals
from fowtio_model.state_space.excitation import ExcitationFit, WaveForce, fading
from fowtio_model.state_space.rational import (
    frequency_response,
    orthogonal,
    partial_fractions,
    realisation,
    stalled,
)
from fowtio_model.state_space.sensitivity import largest_of_unit

_TOLERANCE = 0.015  # root mean square error of a direct term, over σ of its channel
_MINOR = 0.01  # of the largest σ of the same unit: smaller channels are compared with this part
_SHORT_SEA = 0.4  # of the end of the band: a peak period of 5 s at full scale
_LONG_WAVES = 0.08  # of the end of the band: a period of 25 s at full scale
_NODES = 3200  # up to twice the end of the band; their step is 0.002 rad/s at full scale
_MAX_ADDED, _PATIENCE = 32, 8  # pairs of poles: in all, and without a tenth of improvement
# Candidate poles: decays in steps of the nodes, and distances from the largest error in decays
_DECAYS, _DISTANCES = 2.0 ** np.arange(-1, 6), np.linspace(-1, 1, 5)


def with_direct_loads(
    fit: ExcitationFit,
    fitted: LinearEquations,
    waves: WaveForce,
    column: int,
    raos: np.ndarray,
    sea: np.ndarray,
) -> ExcitationFit:
    """Add the other wave loads as outputs to the filter of the platform loads, by least squares.

    The filter is a state space from the wave elevation to loads. The other loads are mostly the
    terms of line tensions that follow the waves directly. The weights are the amplitudes in the sea
    of the load case, and those in a sea of short waves, which fall as ω^-2.5 up to the end of the
    band.

    Parameters
    ----------
    fit : ExcitationFit
        The wave filter of the six platform loads.
    fitted : LinearEquations
        The equations with the fits of radiation and remainder.
    waves : WaveForce
        All wave loads.
    column : int
        Index of the heading.
    raos, sea : (frequencies, channels) and (frequencies,) array
        The exact responses of the channels, and the wave spectrum, at `waves.omega`.
    """
    if not (waves.extra_load_names and len(fit.a)):
        return fit
    fatigue_sea = sea * waves.omega ** (2 / 3)  # leads from σ to a DEL with the Wöhler exponent 3
    amplitude = _amplitudes(waves.omega, fatigue_sea)[:, None]
    inverse_std = _inverse_std(amplitude * raos, fitted.outputs.units)
    if fitted.resonant:  # the mooring lines have weakly damped resonances
        waves = _with_missed_responses(fit, fitted, waves, column, raos, amplitude * inverse_std)

    _, high = fitted.band
    omega = np.union1d(np.linspace(0.0, 2 * high, _NODES)[1:], waves.omega[waves.omega < high])
    case_sea = _amplitudes(omega, interpolate(omega, waves.omega, fatigue_sea))
    # The spectrum of the short sea is constant up to its peak, and then falls as ω⁻⁵.
    short_sea = _amplitudes(omega, np.clip(_SHORT_SEA * high / omega, _SHORT_SEA, 1.0) ** 5)
    weight = np.hypot(case_sea, short_sea)[:, None]

    # The delayed loads are to be combinations of the states of the filter.
    delay = fading(omega, high) * np.exp(-1j * omega * fit.shift)
    loads = waves.at(omega, column)[:, 6:] * delay[:, None] * weight  # without the platform's six
    basis = frequency_response(fit.a, fit.b[:, None], np.eye(len(fit.a)), omega)[..., 0] * weight

    # Further poles are judged in the sea of the load case alone, relative to σ of each channel.
    # The factor `in_sea` exchanges the weight in the `loads` for that measure.
    per_load = reindex(inverse_std, tuple(channel_signals(fitted.outputs)), waves.extra_load_names)
    in_sea = case_sea[:, None] / weight * per_load
    orthonormal, _ = orthogonal(basis)
    poles = _added_poles(omega, orthonormal, loads, weight, in_sea, step=2 * high / _NODES)

    extended_basis = np.hstack([basis, partial_fractions(1j * omega, poles) * weight])
    added_rows, error = _fit_outputs(extended_basis, loads)

    # The added poles become further states, which the six platform loads do not use.
    a, b = realisation(poles)
    platform_rows = np.pad(fit.c, [(0, 0), (0, len(b))])
    return replace(
        fit,
        a=block_diag(fit.a, a),
        b=np.append(fit.b, b),
        c=np.vstack([platform_rows, added_rows]),
        error=np.append(fit.error, error),
        extra_load_names=waves.extra_load_names,
    )


def _fit_outputs(states: np.ndarray, loads: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Fit `loads` (frequencies, loads) as real combinations of `states` (frequencies, states).

    Return the output matrix (loads, states), and the largest error of each load over its peak.
    """
    # In an orthonormal basis, the least-squares solution is a projection.
    basis, to_states = orthogonal(states)
    coefficients = (basis.conj().T @ loads).real
    peak = np.maximum(np.abs(loads).max(axis=0), 1e-300)
    error = np.abs(basis @ coefficients - loads).max(axis=0) / peak
    return (to_states @ coefficients).T, error


def _amplitudes(omega: np.ndarray, spectrum: np.ndarray) -> np.ndarray:
    """Return the amplitudes of a spectrum scaled to unit variance; zero in still water."""
    variance = spectrum * np.gradient(omega)
    return np.sqrt(variance / max(variance.sum(), 1e-300))


def _with_missed_responses(
    fit: ExcitationFit,
    fitted: LinearEquations,
    waves: WaveForce,
    column: int,
    raos: np.ndarray,
    weight: np.ndarray,
) -> WaveForce:
    """Return the wave loads with terms that cancel the wave filter's error in the channels.

    A resonance of a mooring line amplifies the error of the filter `fit` where the hydrodynamic
    data are not causal. A channel gets a term directly from the waves if its error times the
    `weight` (frequencies, channels) exceeds the tolerance. The `raos` are the exact responses to
    the heading with the index `column`.
    """
    omega = waves.omega
    loads = waves.at(omega, column)
    # The six platform loads are replaced by those of the filter, without its delay.
    delayed = frequency_response(fit.a, fit.b[:, None], fit.c, omega)[..., 0]
    loads[:, :6] = delayed * np.exp(1j * omega * fit.shift)[:, None]
    _, gain = fitted.responses(omega)
    fitted_raos = (gain @ reindex(loads, waves.names, tuple(fitted.loads))[..., None])[..., 0]

    _, band_top = fitted.band
    # The error is largest at the slow resonances of the floater, where there are no waves. It is
    # not causal there, so that an attempt to fit it would spoil the fit at all other frequencies.
    onset = np.sin(np.pi / 2 * np.clip(2 * omega / (_LONG_WAVES * band_top) - 1, 0, 1)) ** 2
    missed = (raos - fitted_raos) * np.where(omega < band_top, onset, 0.0)[:, None]
    matters = np.linalg.norm(missed * weight, axis=0) > _TOLERANCE
    names = tuple(compress(channel_signals(fitted.outputs), matters))
    return waves.plus(column, names, missed[:, matters])


def _inverse_std(amplitudes: np.ndarray, units: Sequence[str]) -> np.ndarray:
    """Return 1/σ of each channel from amplitudes (frequencies, channels); zero if it is at rest."""
    std = np.linalg.norm(amplitudes, axis=0)
    std = np.maximum(std, _MINOR * largest_of_unit(std, units))
    return np.divide(1, std, out=np.zeros(len(std)), where=std > 0)


def _added_poles(
    omega: np.ndarray,
    basis: np.ndarray,
    loads: np.ndarray,
    weight: np.ndarray,
    in_sea: np.ndarray,
    step: float,
) -> np.ndarray:
    """Return the further poles [rad/s] that a basis needs, by matching pursuit (Pati et al., 1993).

    The wave `loads` (frequencies, loads) are to be fitted in the orthonormal `basis`
    (frequencies, functions); both include the `weight`. The factors `in_sea` turn errors of these
    loads into fractions of their channels' standard deviations. `step` is the spacing of omega
    [rad/s].
    """
    poles = np.zeros(0, dtype=complex)
    errors = []
    residual = _residual(basis, loads)
    while len(poles) < _MAX_ADDED:
        squared_error = np.abs(residual * in_sea) ** 2
        variance = squared_error.sum(axis=0)
        errors.append(float(np.sqrt(variance.max())))
        if errors[-1] < _TOLERANCE or stalled(errors, _PATIENCE):
            break

        # The candidates surround the peak in the error spectrum of the worst load.
        worst_load = variance.argmax()
        centre = omega[(squared_error[:, worst_load] / np.gradient(omega)).argmax()]
        candidates = 1j * centre + step * np.outer(_DECAYS, 1j * _DISTANCES - 1).ravel()
        candidates = candidates[candidates.imag > 0]

        # Each candidate has two partial fractions. Only their part outside the basis is new.
        functions = _residual(basis, partial_fractions(1j * omega, candidates) * weight)
        best, pair = _best_pair(np.hsplit(functions, len(candidates)), residual[:, worst_load])
        poles = np.append(poles, candidates[best])
        basis = np.hstack([basis, pair])
        residual = _residual(pair, residual)
    return poles


def _best_pair(pairs: Sequence[np.ndarray], residual: np.ndarray) -> tuple[int, np.ndarray]:
    """Return index and orthonormal basis of the pair of functions that best explains a residual.

    Each pair has the shape (frequencies, 2), and the `residual` (frequencies,).
    """
    bases = [basis for basis, _ in map(orthogonal, pairs)]
    explained = [np.linalg.norm((basis.conj().T @ residual).real) for basis in bases]
    best = int(np.argmax(explained))
    return best, bases[best]


def _residual(basis: np.ndarray, values: np.ndarray) -> np.ndarray:
    """Return the columns of `values` less their real projection on an orthonormal basis."""
    return values - basis @ (basis.conj().T @ values).real
