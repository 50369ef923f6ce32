"""Largest responses in a load case, and in all load cases over the years.

A Gaussian response crosses a level x upwards at the rate ν exp(-(x - μ)² / 2σ²), with the rate ν of
upcrossings of its mean. Rare crossings are independent, so that the largest value in a time T lies
below x with the probability exp(-νT exp(-(x - μ)² / 2σ²)).

References
----------
Naess and Moan, "Stochastic Dynamics of Marine Structures", 2012, chapter 10.
Davenport, "Note on the distribution of the largest value of a random function with application to
gust loading", 1964.
[1] The doctoral thesis from which the method comes; see docs/validation/source_results.md.
"""

from __future__ import annotations

import numpy as np
import scipy

from model.conventions import HOURS_PER_YEAR


def mean_plus_deviation(mean, std, factor: float = 1.0) -> np.ndarray:
    """Return |mean| + factor std (...), with the factor 1 the ultimate load of the thesis [1]."""
    return np.abs(mean) + factor * np.asarray(std, dtype=float)


def upcrossing_rate(m0, m2) -> np.ndarray:
    """Return the rate (...) of upcrossings of the mean [1/s], zero without variance.

    From the moments m0 and m2 (...) of the spectrum in Hz.
    """
    m0, m2 = np.asarray(m0, dtype=float), np.asarray(m2, dtype=float)
    return np.sqrt(np.where(m0 > 0, m2 / np.where(m0 > 0, m0, 1.0), 0.0))


def peak_factor(rate, duration: float) -> np.ndarray:
    """Return how many standard deviations the expected maximum lies above the mean.

    u + 0.5772 / u with u = sqrt(2 ln N) for N upcrossings of the mean, at least e.

    Parameters
    ----------
    rate : (...) array
        Of upcrossings of the mean [1/s].
    duration : float
        [s]
    """
    u = np.sqrt(2 * np.log(np.maximum(np.asarray(rate, dtype=float) * duration, np.e)))
    return u + np.euler_gamma / u


def expected_largest(mean, std, rate, duration: float) -> np.ndarray:
    """Return the expected largest values (...) of responses in a duration [s].

    mean, std and rate (...) are those of the responses; see `peak_factor`.
    """
    return np.asarray(mean) + peak_factor(rate, duration) * np.asarray(std)


def nonlinear_amplitude(amplitude, std, nonlinearity) -> np.ndarray:
    """Return amplitudes (...) of responses whose amplitudes are powers of those of Gaussian ones.

    Parameters
    ----------
    amplitude, std : (...) array
        Amplitude of the Gaussian response, and the standard deviation, which both have.
    nonlinearity : (...) array
        Power.
    """
    scale = np.sqrt(2) * np.where(np.asarray(std) > 0, std, 1.0)
    return (
        scale
        * (amplitude / scale) ** nonlinearity
        / np.sqrt(scipy.special.gamma(1 + np.asarray(nonlinearity)))
    )


def gaussian_amplitude(amplitude, std, nonlinearity) -> np.ndarray:
    """Return Gaussian amplitudes (...): the inverse of `nonlinear_amplitude`."""
    scale = np.sqrt(2) * np.where(np.asarray(std) > 0, std, 1.0)
    nonlinearity = np.asarray(nonlinearity)
    return scale * (amplitude / scale * np.sqrt(scipy.special.gamma(1 + nonlinearity))) ** (
        1 / nonlinearity
    )


def hermite_ratio(level, skewness, kurtosis) -> np.ndarray:
    """Return how much further a response that is not Gaussian goes than a Gaussian one.

    Hermite model: κ (u + c₃ (u² - 1) + c₄ (u³ - 3u)) over u. Below a kurtosis of zero c₄ is that of
    the first order, a 24th of it.

    Parameters
    ----------
    level : (...) array
        Standardised Gaussian level u, not zero.
    skewness, kurtosis : (...) array
        Of the response; excess kurtosis.

    References
    ----------
    Winterstein, Ude and Kleiven, "Springing and slow-drift responses: predicted extremes and
    fatigue vs. simulation", BOSS 1994.
    """
    u, g = np.asarray(level, dtype=float), np.asarray(skewness, dtype=float)
    excess = np.clip(kurtosis, 0.0, 12.0)  # where the model holds
    c3 = g / 6 * (1 - 0.15 * np.abs(g) + 0.3 * g**2) / (1 + 0.2 * excess)
    fraction = np.clip(1 - 1.43 * g**2 / np.maximum(excess, 1e-12), 0.0, 1.0)
    c4 = (np.cbrt(1 + 1.25 * excess) - 1) / 10 * fraction ** (1 - 0.1 * (excess + 3) ** 0.8)
    if np.any(np.asarray(kurtosis) < 0):
        minimum = -0.5  # with less the series falls below u = 4
        c4 = np.where(np.asarray(kurtosis) < 0, np.maximum(kurtosis, minimum) / 24, c4)
    scale = 1 / np.sqrt(1 + 2 * c3**2 + 6 * c4**2)
    return scale * (1 + c3 * (u - 1 / u) + c4 * (u**2 - 3))


def expected_deviations(
    std, rate, duration: float, nonlinearity=1.0, shape=(0.0, 0.0)
) -> tuple[np.ndarray, np.ndarray]:
    """Return the expected maximum deviations (...) above and below the mean in a duration [s].

    Parameters
    ----------
    std, rate : (...) array
        Standard deviation, and rate of upcrossings of the mean [1/s].
    nonlinearity : (...) array
        See `nonlinear_amplitude`.
    shape : pair of (...) arrays
        Skewness and excess kurtosis.
    """
    gaussian = peak_factor(rate, duration)
    amplitude, (skewness, kurtosis) = nonlinear_amplitude(gaussian * std, std, nonlinearity), shape
    return (
        amplitude * hermite_ratio(gaussian, skewness, kurtosis),
        amplitude * hermite_ratio(gaussian, -np.asarray(skewness), kurtosis),
    )


def short_term_fractile(mean, std, rate, duration: float, fractile: float) -> np.ndarray:
    """Return the values (...) that the largest ones stay below with a probability.

    Parameters
    ----------
    mean, std, rate : (...) array
        Of the responses; see `peak_factor`.
    duration : float
        [s]

    Raises
    ------
    ValueError
        For a fractile outside 0 to 1.
    """
    if not 0 < fractile < 1:
        raise ValueError(
            f"the fractile is {fractile:g}; it is a probability between 0 and 1, as 0.9"
        )
    cycles = np.asarray(rate, dtype=float) * duration
    return np.asarray(mean) + np.asarray(std) * np.sqrt(
        2 * np.log(np.maximum(cycles / -np.log(fractile), 1.0))
    )


def exceedance(level, mean, std, rate, duration: float, nonlinearity=1.0) -> np.ndarray:
    """Return the probability (...) that the largest value in a duration [s] exceeds a level.

    nonlinearity is that of `nonlinear_amplitude`.
    """
    std = np.asarray(std, dtype=float)
    away = np.asarray(level, dtype=float) - mean
    if np.any(np.asarray(nonlinearity) != 1):
        grown = gaussian_amplitude(np.maximum(away, 0.0), std, nonlinearity)
        away = np.where(away > 0, grown, away)
    z = np.where(std > 0, away / np.where(std > 0, std, 1.0), np.where(away > 0, np.inf, -np.inf))
    crossings = np.asarray(rate) * duration * np.exp(-0.5 * np.maximum(z, 0.0) ** 2)
    return np.where(z > 0, -np.expm1(-crossings), 1.0)


def long_term_extreme(
    mean,
    std,
    rate,
    probability,
    return_period: float,
    state_duration: float = 3600.0,
    nonlinearity=1.0,
) -> np.ndarray:
    """Return the responses that are exceeded once in a return period, over all load cases.

    Solves Σ pᵢ P(largest of load case i > x) = 1 / n by bisection, for n load cases in the return
    period.

    Parameters
    ----------
    mean, std, rate : (s, ...) array
        Of the response in each load case; rate of upcrossings of the mean [1/s].
    probability : (s,) array
        Of the load cases; the rest is calm.
    return_period : float
        [years]
    state_duration : float
        [s]
    nonlinearity : (s, ...) array
        See `nonlinear_amplitude`.

    Returns
    -------
    (...) array

    Raises
    ------
    ValueError
        For probabilities that are negative, exceed one, or are too small for the return period.
    """
    mean, std, rate = (np.asarray(a, dtype=float) for a in np.broadcast_arrays(mean, std, rate))
    p = np.asarray(probability, dtype=float)
    target = state_duration / (return_period * HOURS_PER_YEAR * 3600)
    if (p < 0).any() or p.sum() > 1 + 1e-6:
        raise ValueError(
            f"the probabilities add up to {p.sum():g}, the smallest is {p.min():g}; they must lie"
            " in 0 to 1 together"
        )
    if p.sum() <= target:
        raise ValueError(
            f"load cases with a total probability of {p.sum():.3g} do not occur once in"
            f" {return_period:g} years"
        )
    weight = p.reshape(-1, *[1] * (mean.ndim - 1))
    low, high = mean.min(axis=0), (mean + 40 * std).max(axis=0)
    for _ in range(80):
        middle = (low + high) / 2
        above = (weight * exceedance(middle, mean, std, rate, state_duration, nonlinearity)).sum(
            axis=0
        ) > target
        low, high = np.where(above, middle, low), np.where(above, high, middle)
    return (low + high) / 2


def contributions(
    level, mean, std, rate, probability, state_duration: float = 3600.0, nonlinearity=1.0
) -> np.ndarray:
    """Return the fraction (s, ...) that each load case has in the exceedance of a level (...).

    See `long_term_extreme`.
    """
    mean = np.asarray(mean, dtype=float)
    weight = np.asarray(probability, dtype=float).reshape(-1, *[1] * (mean.ndim - 1))
    parts = weight * exceedance(level, mean, std, rate, state_duration, nonlinearity)
    return parts / np.maximum(parts.sum(axis=0), 1e-300)
