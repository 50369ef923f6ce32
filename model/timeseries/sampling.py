"""Sampling uncertainty of statistics from a few records of a stationary process.

With two or three seeds, Student's interval of the scatter between seeds is too wide to be useful.
The method of batch means has more degrees of freedom (Law, Simulation Modeling and Analysis, 2015,
section 9.5).

Theory: docs/reference/validation_measures.md
"""

from __future__ import annotations

import numpy as np
import scipy

from model import fourier

_QUANTILE = 0.975  # two-sided 95 % interval


def half_width(batches: np.ndarray, factor: np.ndarray | float = 1.0) -> np.ndarray:
    """Return the half-width of the 95 % interval of the mean of values (seeds, batches, channels).

    Each record, or seed, is divided into batches, whose values are taken as independent (method of
    batch means). Their interval, multiplied by `factor`, is limited to the range between the normal
    and Student's interval of the seeds. Both limits converge as the number of seeds increases.
    """
    seeds = len(batches)
    count = seeds * batches.shape[1]
    error = factor * batches.std(axis=(0, 1), ddof=1) / np.sqrt(count)
    width = scipy.special.stdtrit(count - 1, _QUANTILE) * error
    if seeds < 2:
        return width
    seed_error = batches.mean(axis=1).std(axis=0, ddof=1) / np.sqrt(seeds)
    normal = scipy.special.ndtri(_QUANTILE)
    student = scipy.special.stdtrit(seeds - 1, _QUANTILE)
    return np.clip(width, normal * seed_error, student * seed_error)


def std_scatter(omega: np.ndarray, spectra: np.ndarray, duration: float) -> np.ndarray:
    """Return the coefficient of variation (channels,) of σ between records of a Gaussian process.

    The harmonics of a record have independent, exponentially distributed variances with means v.
    Their sum σ² therefore has the variance Σ v², and σ has half its relative scatter. For white
    noise of bandwidth B [Hz] this is 1 / (2 √(B T)) (Bendat and Piersol, Random Data, chapter 8).

    Parameters
    ----------
    omega, spectra : (frequencies,) and (frequencies, channels) array
        Frequencies [rad/s] and one-sided PSDs. A channel without variance has no scatter.
    duration : float
        Length T of a record [s].
    """
    spacing = 2 * np.pi / duration
    harmonics = np.arange(0.0, omega[-1] + spacing, spacing)
    variances = fourier.band_integrals(harmonics, omega, spectra)[1:]
    return ratio(np.linalg.norm(variances, axis=0), 2 * variances.sum(axis=0))


def ratio(numerator: np.ndarray, denominator: np.ndarray) -> np.ndarray:
    """Divide by a non-negative statistic; the result is zero for a constant channel."""
    return numerator / np.where(denominator > 0, denominator, np.inf)
