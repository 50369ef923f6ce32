"""The wave loads that do not act on the platform, as further outputs of its wave filter.

Most are direct terms of line tensions. Where lines have weakly damped resonances, the filter gains
poles for them by orthogonal matching pursuit.

References
----------
Y. C. Pati, R. Rezaiifar and P. S. Krishnaprasad, Orthogonal matching pursuit, 27th Asilomar
Conference on Signals, Systems and Computers (1993).
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import compress

import numpy as np
from numpy.typing import NDArray
from scipy.linalg import block_diag

from model.dynamics.dofs import reindex
from model.interpolation import interpolate
from model.state_space.equations import LinearEquations, channel_signals
from model.state_space.excitation import ExcitationFit, WaveForce, fading
from model.state_space.rational import (
    frequency_response,
    orthogonal,
    partial_fractions,
    realisation,
    stalled,
)
from model.state_space.sensitivity import largest_of_unit

_TOLERANCE = 0.015  # root mean square error of a direct term, over σ of its channel
_MINOR = 0.01  # of the largest σ of the same unit: smaller channels are compared with this part
_SHORT_SEA = 0.4  # of the end of the band: a peak period of 5 s at full scale
_NODES = 3200  # up to twice the end of the band; their step is 0.002 rad/s at full scale
_MAX_ADDED, _PATIENCE = 32, 8  # pairs of poles: in all, and without a tenth of improvement
# Candidate poles: decays in steps of the nodes, and distances from the largest error in decays
_DECAYS, _DISTANCES = 2.0 ** np.arange(-1, 6), np.linspace(-1, 1, 5)


def with_direct_loads(
    fit: ExcitationFit,
    fitted: LinearEquations,
    waves: WaveForce,
    column: int,
    raos: NDArray,
    sea: NDArray,
) -> ExcitationFit:
    """Extend a fit of the platform loads to the others, by least squares.

    The weights are the amplitudes in the sea of the load case, and those in a short sea, which fall
    as ω^-2.5 up to the end of the band.

    Parameters
    ----------
    fitted : LinearEquations
        With the fits of radiation and remainder.
    raos, sea : (n, c) and (n,) array
        The exact responses of the channels, and the wave spectrum, at `waves.omega`.
    """
    if not (waves.others and len(fit.a)):
        return fit
    sea = sea * waves.omega ** (2 / 3)  # leads from σ to a DEL with the Wöhler exponent 3
    amplitude = _amplitudes(waves.omega, sea)[:, None]
    inverse = _inverse_std(amplitude * raos, fitted.outputs.units)
    if fitted.resonant:
        waves = _with_missed_responses(fit, fitted, waves, column, raos, amplitude * inverse)
    high = fitted.band[1]
    omega = np.union1d(np.linspace(0.0, 2 * high, _NODES)[1:], waves.omega[waves.omega < high])
    late = fading(omega, high) * np.exp(-1j * omega * fit.shift)
    own = _amplitudes(omega, interpolate(omega, waves.omega, sea))
    short = _amplitudes(omega, np.clip(_SHORT_SEA * high / omega, _SHORT_SEA, 1.0) ** 5)
    weight = np.hypot(own, short)[:, None]
    loads = waves.at(omega, column)[:, 6:] * late[:, None] * weight
    basis = frequency_response(fit.a, fit.b[:, None], np.eye(len(fit.a)), omega)[..., 0] * weight
    in_sea = (
        own[:, None]
        / weight
        * reindex(inverse, tuple(channel_signals(fitted.outputs)), waves.others)
    )
    poles = _added_poles(omega, orthogonal(basis)[0], loads, weight, in_sea, 2 * high / _NODES)
    basis, back = orthogonal(np.hstack([basis, partial_fractions(1j * omega, poles) * weight]))
    coefficients, (a, b) = (basis.conj().T @ loads).real, realisation(poles)
    peak = np.maximum(np.abs(loads).max(axis=0), 1e-300)
    return replace(
        fit,
        a=block_diag(fit.a, a),
        b=np.append(fit.b, b),
        c=np.vstack([np.pad(fit.c, [(0, 0), (0, len(b))]), (back @ coefficients).T]),
        error=np.append(fit.error, np.abs(basis @ coefficients - loads).max(axis=0) / peak),
        others=waves.others,
    )


def _amplitudes(omega: NDArray, spectrum: NDArray) -> NDArray:
    """Return the amplitudes (n,) of a spectrum with unit variance; zero in still water."""
    variance = spectrum * np.gradient(omega)
    return np.sqrt(variance / max(variance.sum(), 1e-300))


def _with_missed_responses(
    fit: ExcitationFit,
    fitted: LinearEquations,
    waves: WaveForce,
    column: int,
    raos: NDArray,
    weight: NDArray,
) -> WaveForce:
    """Add the error that the fit of the platform loads leaves in channels, as direct terms.

    A line resonance amplifies it where the coefficients are not causal. It is added where it
    exceeds the tolerance with the weights (n, c).
    """
    omega = waves.omega
    loads, inside = waves.at(omega, column), omega[:, None] < fitted.band[1]
    late = frequency_response(fit.a, fit.b[:, None], fit.c, omega)[..., 0]
    loads[:, :6] = late * np.exp(1j * omega * fit.shift)[:, None]
    found = fitted.responses(omega)[1] @ reindex(loads, waves.names, tuple(fitted.loads))[..., None]
    missed = (raos - found[..., 0]) * inside
    rows = np.linalg.norm(missed * weight, axis=0) > _TOLERANCE
    names = tuple(compress(channel_signals(fitted.outputs), rows))
    return waves.plus(column, names, missed[:, rows])


def _inverse_std(amplitudes: NDArray, units: Sequence[str]) -> NDArray:
    """Return 1/σ (c,) of channels with amplitudes (n, c); zero for those at rest."""
    std = np.linalg.norm(amplitudes, axis=0)
    std = np.maximum(std, _MINOR * largest_of_unit(std, units))
    return np.divide(1, std, out=np.zeros(len(std)), where=std > 0)


def _added_poles(
    omega: NDArray, basis: NDArray, loads: NDArray, weight: NDArray, in_sea: NDArray, step: float
) -> NDArray:
    """Return the poles that an orthogonal basis (n, f) needs for weighted loads (n, e).

    The errors count with the factors `in_sea` (n, e). Each pole is the best near the largest one.
    """
    poles, errors = np.zeros(0, dtype=complex), []
    left = _beyond(basis, loads)
    while len(poles) < _MAX_ADDED:
        error = np.abs(left * in_sea) ** 2
        total = error.sum(axis=0)
        errors.append(float(np.sqrt(total.max())))
        if errors[-1] < _TOLERANCE or stalled(errors, _PATIENCE):
            break
        worst = total.argmax()
        centre = omega[(error[:, worst] / np.gradient(omega)).argmax()]
        choice = 1j * centre + step * np.outer(_DECAYS, 1j * _DISTANCES - 1).ravel()
        choice = choice[choice.imag > 0]
        pairs = _beyond(basis, partial_fractions(1j * omega, choice) * weight)
        added = [orthogonal(pair)[0] for pair in np.hsplit(pairs, len(choice))]
        best = np.argmax([np.linalg.norm((pair.conj().T @ left[:, worst]).real) for pair in added])
        poles, basis = np.append(poles, choice[best]), np.hstack([basis, added[best]])
        left = _beyond(added[best], left)
    return poles


def _beyond(basis: NDArray, values: NDArray) -> NDArray:
    """Return the part of values (n, e) that no real combination of an orthogonal basis has."""
    return values - basis @ (basis.conj().T @ values).real
