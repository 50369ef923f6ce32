"""Histories and moments of Gaussian processes, with which spectral methods are checked."""

from __future__ import annotations

import numpy as np

from fowtio_model import fourier
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.fatigue import ORDERS


def gaussian_histories(
    spectrum: np.ndarray,
    omega: np.ndarray,
    duration: float,
    step: float,
    rng: np.random.Generator,
    count: int = 1,
) -> np.ndarray:
    """Return random histories of a Gaussian process.

    Each harmonic has the variance of its band, so that narrow peaks of the spectrum lose nothing.

    Parameters
    ----------
    spectrum : (n,) array
        One-sided [unit²/(rad/s)].
    omega : (n,) array
        [rad/s]
    duration, step : float
        [s]

    Returns
    -------
    (count, t) array
    """
    n = round(duration / step)
    spectrum, omega = np.asarray(spectrum, dtype=float), np.asarray(omega, dtype=float)
    size = fourier.spectral_amplitudes(fourier.harmonics(n, step), omega, spectrum)
    real, imaginary = size / np.sqrt(2) * rng.standard_normal((2, count, len(size)))
    return fourier.series(real + 1j * imaginary, n, axis=-1)


def cross_moments(transfers: np.ndarray, spectra: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return the real cross-spectral moments of loads that several inputs cause, phases kept.

    Parameters
    ----------
    transfers : (..., c, r, n) complex array
        Transfer functions of c loads to r uncorrelated inputs.
    spectra : (..., r, n) array
        One-sided spectra of the inputs [unit²/(rad/s)].
    omega : (n,) array
        [rad/s]

    Returns
    -------
    (..., 4, c, c) array
        Moments m0, m1, m2 and m4 in Hz of the real part of Σ H S H^H.
    """
    energy = np.asarray(spectra) * integration_weights(omega)
    loads = np.asarray(transfers) * np.sqrt(energy)[..., None, :, :]
    numbers = loads.reshape(*loads.shape[:-2], -1).view(float)
    powers = (omega / (2 * np.pi)) ** np.array(ORDERS)[:, None]
    powers = np.tile(powers.repeat(2, axis=-1), loads.shape[-2])
    return (numbers[..., None, :, :] * powers[:, None]) @ numbers[..., None, :, :].swapaxes(-1, -2)
