"""Random histories of a spectrum, against which tests and scripts check spectral methods."""

from __future__ import annotations

import numpy as np

from model import fourier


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
