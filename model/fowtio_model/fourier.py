"""Synthesis of periodic time series from Fourier amplitudes and spectra.

A record of t samples is x = X₀/2 + Σ Re{Xₖ exp(iωₖt)}, with f = t // 2 + 1 harmonics ωₖ that
include zero. Time and frequency are the first axis unless `axis` says otherwise.

Theory: docs/theory/floater.md#discretisation
"""

from __future__ import annotations

import numpy as np
import scipy.fft
from numpy.typing import ArrayLike

from fowtio_model.frequencies import integration_weights
from fowtio_model.interpolation import interpolate


def harmonics(count: int, step: float) -> np.ndarray:
    """Return the angular frequencies (f) [rad/s] of a record of `count` time steps [s]."""
    return 2 * np.pi * np.fft.rfftfreq(count, step)


def series(amplitudes: np.ndarray, count: int, axis: int = 0) -> np.ndarray:
    """Return `count` samples of one period. Harmonics above the Nyquist frequency are dropped."""
    values = scipy.fft.irfft(amplitudes, count, axis=axis, norm="forward")
    values *= 0.5
    return values


def amplitudes(series: np.ndarray, axis: int = 0) -> np.ndarray:
    """Return the complex amplitudes of one period of a time series."""
    one_sided = scipy.fft.rfft(series, axis=axis, norm="forward")
    one_sided *= 2
    return one_sided


def filtered(record: np.ndarray, transfer: ArrayLike) -> np.ndarray:
    """Return the periodic response (t, ...) to a record of a transfer function (f, ...)."""
    return series(amplitudes(record) * np.asarray(transfer), len(record))


def random_phasors(rng: np.random.Generator, shape: int | tuple[int, ...]) -> np.ndarray:
    """Return complex numbers of modulus 1 with independent, uniformly distributed phases."""
    return np.exp(2j * np.pi * rng.random(shape))


def interpolated(wanted: np.ndarray, omega: np.ndarray, values: np.ndarray) -> np.ndarray:
    """Interpolate values (n, ...) linearly to other frequencies (f); zero above the last one."""
    return (interpolate(wanted, omega, values).T * (wanted <= omega[-1])).T


def band_integrals(harmonics: np.ndarray, omega: np.ndarray, density: np.ndarray) -> np.ndarray:
    """Integrate a piecewise linear density over the band of each harmonic of a record.

    For a PSD the results (harmonics, ...) are variances, so that a peak narrower than the spacing
    of the harmonics keeps its variance. Harmonic 0 has that of everything slower than the record.

    Parameters
    ----------
    harmonics : (harmonics,) array
        Evenly spaced frequencies from zero [rad/s].
    omega, density : (frequencies,) and (frequencies, ...) array
        Frequencies [rad/s], and the density per rad/s at them.
    """
    spacing = harmonics[1]
    edges = np.clip((np.arange(len(harmonics) + 1) - 0.5) * spacing, omega[0], omega[-1])
    nodes = np.union1d(edges, omega[omega < edges[-1]])  # the density is linear between these

    # The density is scaled so that the trapezoidal rule gives the total of `integration_weights`.
    trapezoidal = np.convolve(np.diff(omega), [0.5, 0.5])
    scaled_density = (density.T * integration_weights(omega) / trapezoidal).T
    values = interpolated(nodes, omega, scaled_density)

    # The integral over a band is the difference of the running integral at its two edges.
    areas = ((values[1:] + values[:-1]).T * np.diff(nodes) / 2).T
    cumulative = np.concatenate([np.zeros_like(values[:1]), np.cumsum(areas, axis=0)])
    return np.diff(cumulative[np.searchsorted(nodes, edges)], axis=0)


def spectral_amplitudes(
    harmonics: np.ndarray, omega: np.ndarray, spectrum: np.ndarray
) -> np.ndarray:
    """Return the real amplitudes (harmonics, ...) of a record with a given PSD and zero mean.

    `harmonics` are the frequencies of the record, and `omega` those of the one-sided PSD [rad/s].
    """
    out = np.sqrt(2 * np.maximum(band_integrals(harmonics, omega, spectrum), 0.0))
    out[0] = 0.0
    return out
