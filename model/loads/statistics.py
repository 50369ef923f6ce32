"""Statistics of responses from their spectra, skewness and kurtosis."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from model.describe import brief_repr
from model.environment.sea import moments
from model.loads.extremes import expected_largest, grown_amplitude, hermite_ratio, upcrossing_rate
from model.loads.fatigue import STEEL_EXPONENT, equivalent_range, range_distribution, stress_moments


@dataclass(frozen=True, eq=False, kw_only=True)
class Statistics:
    """Statistics of c channels.

    Attributes
    ----------
    mean, std : (c,) array
    zero_crossing_period, peak_period : (c,) array
        [s]
    extreme, extreme_below : (c,) array
        Expected largest deviations above and below the mean in `duration`.
    duration : float
        [s]
    equivalent : (c,) array
        Damage-equivalent range at 1 Hz.
    exponent : (c,) array
        Wöhler exponents of these ranges.
    skewness, kurtosis : (c,) array
        Of slow drift, thrust and the moorings' stiffening; excess kurtosis.
    """

    mean: np.ndarray
    std: np.ndarray
    zero_crossing_period: np.ndarray
    peak_period: np.ndarray
    extreme: np.ndarray
    extreme_below: np.ndarray
    duration: float
    equivalent: np.ndarray
    exponent: np.ndarray
    skewness: np.ndarray
    kurtosis: np.ndarray

    __repr__ = brief_repr


def expected_deviations(
    std, rate, duration: float, growth=1.0, shape=(0.0, 0.0)
) -> tuple[np.ndarray, np.ndarray]:
    """Return the expected largest deviations (...) above and below the mean in a duration [s].

    Parameters
    ----------
    std, rate : (...) array
        Standard deviation, and rate of upcrossings of the mean [1/s].
    duration, growth, shape
        As of `statistics`.
    """
    gaussian = expected_largest(0.0, 1.0, rate, duration)
    amplitude, (skewness, kurtosis) = grown_amplitude(gaussian * std, std, growth), shape
    return (
        amplitude * hermite_ratio(gaussian, skewness, kurtosis),
        amplitude * hermite_ratio(gaussian, -np.asarray(skewness), kurtosis),
    )


def statistics(
    spectra,
    omega,
    mean,
    duration: float = 3600.0,
    exponent=STEEL_EXPONENT,
    growth=1.0,
    shape=(0.0, 0.0),
) -> Statistics:
    """Return the statistics of channels, by default Gaussian ones.

    Parameters
    ----------
    spectra : (n, c) array
        One-sided [unit²/(rad/s)].
    omega : (n,) array
        [rad/s]
    mean : (c,) array
    duration : float
        Time for which the largest deviation is expected [s].
    exponent : float or (c,) array
        Wöhler exponents of the damage-equivalent ranges.
    growth : float or (c,) array
        Powers of the amplitudes of Gaussian processes that those of the channels are.
    shape : (float, float) or (2, c) array
        Skewness and excess kurtosis, as of `channel_shape`.
    """
    m0, m2 = moments(np.asarray(spectra).T, omega, (0, 2)).T
    std = np.sqrt(m0)
    with np.errstate(divide="ignore", invalid="ignore"):
        period = 2 * np.pi * np.sqrt(m0 / m2)
    rate = upcrossing_rate(m0, m2 / (2 * np.pi) ** 2)
    peak = 2 * np.pi / np.asarray(omega)[np.argmax(spectra, axis=0)]
    exponent = np.broadcast_to(np.asarray(exponent, dtype=float), std.shape)
    skewness, kurtosis = np.broadcast_to(np.reshape(shape, (2, -1)), (2, len(std)))
    above, below = expected_deviations(std, rate, duration, growth, (skewness, kurtosis))
    ranges = range_distribution(stress_moments(np.asarray(spectra).T, omega), growth=growth)
    return Statistics(
        mean=np.asarray(mean),
        std=std,
        zero_crossing_period=period,
        peak_period=peak,
        extreme=above,
        extreme_below=below,
        duration=duration,
        equivalent=equivalent_range(ranges, exponent),
        exponent=exponent,
        skewness=skewness,
        kurtosis=kurtosis,
    )
