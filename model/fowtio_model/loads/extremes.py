"""Largest responses in a load case, and in all load cases over the years.

A Gaussian response crosses a level x upwards at the rate ν exp(-(x - μ)² / 2σ²), with the rate ν of
upcrossings of its mean. Rare crossings are independent, so that the largest value in a time T lies
below x with the probability exp(-νT exp(-(x - μ)² / 2σ²)).

Source: Naess and Moan (2012), chapter 10; Davenport (1964); Source thesis.

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.conventions import HOURS_PER_YEAR

Values = np.ndarray | float


def mean_plus_deviation(mean: ArrayLike, std: ArrayLike, factor: float = 1.0) -> np.ndarray:
    """Return |mean| + factor std (...), with the factor 1 the ultimate load of the thesis.

    Source: Source thesis, section 8.3.3.
    """
    return np.abs(mean) + factor * np.asarray(std, dtype=float)


def upcrossing_rate(m0: ArrayLike, m2: ArrayLike) -> np.ndarray:
    """Return the rate (...) of upcrossings of the mean [1/s], zero without variance.

    It is √(m2 / m0), with the moments (...) of the spectrum in Hz.

    Source: Rice (1945).
    """
    m0, m2 = np.asarray(m0, dtype=float), np.asarray(m2, dtype=float)
    return np.sqrt(np.where(m0 > 0, m2 / np.where(m0 > 0, m0, 1.0), 0.0))


def peak_factor(rate: ArrayLike, duration: float) -> np.ndarray:
    """Return how many standard deviations the expected maximum lies above the mean.

    This is u + 0.5772 / u with u = √(2 ln N), for N ≥ e upcrossings of the mean.

    Source: Davenport (1964).

    Parameters
    ----------
    rate : (...) array
        Rate of upcrossings of the mean [1/s].
    duration : float
        Reference period of the maximum [s].
    """
    u = np.sqrt(2 * np.log(np.maximum(np.asarray(rate, dtype=float) * duration, np.e)))
    return u + np.euler_gamma / u


def expected_largest(
    mean: ArrayLike, std: ArrayLike, rate: ArrayLike, duration: float
) -> np.ndarray:
    """Return the expected largest values (...) of responses in a duration [s].

    mean, std and rate (...) are those of the responses; see `peak_factor`.

    Source: Davenport (1964).
    """
    return np.asarray(mean) + peak_factor(rate, duration) * np.asarray(std)


def nonlinear_amplitude(amplitude: Values, std: Values, nonlinearity: Values) -> np.ndarray:
    """Return the amplitude (...) of a response that grows with a power p of a Gaussian one.

    The Rayleigh amplitude a becomes √2 σ (a / √2 σ)ᵖ / √Γ(1 + p), which has the same mean square.

    Parameters
    ----------
    amplitude, std : (...) array
        Amplitude of the Gaussian response, and the standard deviation, which both have.
    nonlinearity : (...) array
        The power p: 1 for a linear response, and 2 for a purely quadratic one.
    """
    scale = np.sqrt(2) * np.where(np.asarray(std) > 0, std, 1.0)
    return (
        scale
        * (amplitude / scale) ** nonlinearity
        / np.sqrt(scipy.special.gamma(1 + np.asarray(nonlinearity)))
    )


def gaussian_amplitude(amplitude: Values, std: Values, nonlinearity: Values) -> np.ndarray:
    """Return Gaussian amplitudes (...): the inverse of `nonlinear_amplitude`."""
    scale = np.sqrt(2) * np.where(np.asarray(std) > 0, std, 1.0)
    nonlinearity = np.asarray(nonlinearity)
    power = amplitude / scale * np.sqrt(scipy.special.gamma(1 + nonlinearity))
    return scale * power ** (1 / nonlinearity)


def hermite_coefficient_of_kurtosis(kurtosis: Values) -> np.ndarray:
    """Return c₄ (...) of `hermite_ratio` for a positive excess kurtosis and no skewness.

    Source: Winterstein et al. (1994).
    """
    return (np.cbrt(1 + 1.25 * np.asarray(kurtosis)) - 1) / 10


def kurtosis_of_hermite_coefficient(c4: Values) -> np.ndarray:
    """Return the excess kurtosis (...) for which `hermite_coefficient_of_kurtosis` gives c₄.

    Source: Winterstein et al. (1994).
    """
    return ((1 + 10 * np.asarray(c4)) ** 3 - 1) / 1.25


def hermite_ratio(level: Values, skewness: Values, kurtosis: Values) -> np.ndarray:
    """Return the ratio of a non-Gaussian deviation to the equally probable Gaussian one.

    The Hermite model maps the Gaussian level u to κ (u + c₃ (u² - 1) + c₄ (u³ - 3u)), where κ
    preserves the variance. c₃ and c₄ are the empirical fits of the reference. For a negative excess
    kurtosis, c₄ has its first-order value, kurtosis / 24. Where the mapping would fall, it keeps
    its largest value.

    Source: Winterstein et al. (1994).

    Parameters
    ----------
    level : (...) array
        Standardised Gaussian level u, not zero.
    skewness, kurtosis : (...) array
        Skewness and excess kurtosis of the response.
    """
    u = np.asarray(level, dtype=float)
    skew = np.asarray(skewness, dtype=float)
    excess = np.clip(kurtosis, 0.0, 12.0)  # where the model holds
    c3 = skew / 6 * (1 - 0.015 * np.abs(skew) + 0.3 * skew**2) / (1 + 0.2 * excess)
    fraction = np.clip(1 - 1.43 * skew**2 / np.maximum(excess, 1e-12), 0.0, 1.0)
    c4 = hermite_coefficient_of_kurtosis(excess) * fraction ** (1 - 0.1 * (excess + 3) ** 0.8)
    if np.any(np.asarray(kurtosis) < 0):
        lowest_kurtosis = -0.5  # with less, the mapping stops rising before u = 4
        c4 = np.where(np.asarray(kurtosis) < 0, np.maximum(kurtosis, lowest_kurtosis) / 24, c4)
    kappa = 1 / np.sqrt(1 + 2 * c3**2 + 6 * c4**2)

    # The lower tail is the upper one of the negated response.
    c3, u = c3 * np.sign(u), np.abs(u)
    # With a large skewness the polynomial turns back in the short tail, but a rarer extreme cannot
    # be a smaller one. Its slope, 1 + 2 c₃ u + 3 c₄ (u² - 1), first vanishes at this level.
    discriminant = c3**2 - 3 * c4 * (1 - 3 * c4)
    divisor = np.where(discriminant > 0, np.sqrt(np.abs(discriminant)) - c3, 0.0)
    turning_level = np.minimum((1 - 3 * c4) / np.maximum(divisor, 1e-12), u)
    at_level, at_turn = (x + c3 * (x**2 - 1) + c4 * (x**3 - 3 * x) for x in (u, turning_level))
    return kappa * np.maximum(at_level, at_turn) / u


def expected_deviations(
    std: Values,
    rate: Values,
    duration: float,
    nonlinearity: Values = 1.0,
    shape: tuple[Values, Values] = (0.0, 0.0),
) -> tuple[np.ndarray, np.ndarray]:
    """Return the expected maximum deviations (...) above and below the mean in a duration [s].

    Source: Davenport (1964); Winterstein et al. (1994).

    Parameters
    ----------
    std, rate : (...) array
        Standard deviation, and rate of upcrossings of the mean [1/s].
    duration : float
        Reference period of the extremes [s].
    nonlinearity : (...) array
        Power of Gaussian amplitudes with which the response grows; see `nonlinear_amplitude`.
    shape : pair of (...) arrays
        Skewness and excess kurtosis.
    """
    skewness, kurtosis = shape
    gaussian = peak_factor(rate, duration)  # the Gaussian extreme in standard deviations
    amplitude = nonlinear_amplitude(gaussian * std, std, nonlinearity)
    # The Hermite model corrects it for the shape. The minimum is the maximum of the negated load.
    above = amplitude * hermite_ratio(gaussian, skewness, kurtosis)
    below = amplitude * hermite_ratio(gaussian, -np.asarray(skewness), kurtosis)
    return above, below


def short_term_fractile(
    mean: ArrayLike, std: ArrayLike, rate: ArrayLike, duration: float, fractile: float
) -> np.ndarray:
    """Return a fractile (...) of the maximum of Gaussian responses, μ + σ √(2 ln(νT / -ln p)).

    Source: Naess and Moan (2012).

    Parameters
    ----------
    mean, std, rate : (...) array
        Mean μ, standard deviation σ, and rate ν of upcrossings of the mean [1/s].
    duration : float
        Reference period T [s].
    fractile : float
        Probability p that the largest value stays below the result.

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


def exceedance(
    level: ArrayLike,
    mean: Values,
    std: Values,
    rate: Values,
    duration: float,
    nonlinearity: Values = 1.0,
) -> np.ndarray:
    """Return the probability (...) that the largest value in a duration [s] exceeds a level.

    It is 1 - exp(-νT exp(-z²/2)) for a level z standard deviations above the mean, which is crossed
    upwards at the `rate` ν [1/s], and 1 for any lower level. With a `nonlinearity` other than 1, z
    is the equally probable Gaussian level; see `nonlinear_amplitude`.

    Source: Naess and Moan (2012).
    """
    std = np.asarray(std, dtype=float)
    deviation = np.asarray(level, dtype=float) - mean
    if np.any(np.asarray(nonlinearity) != 1):
        gaussian = gaussian_amplitude(np.maximum(deviation, 0.0), std, nonlinearity)
        deviation = np.where(deviation > 0, gaussian, deviation)

    without_variance = np.where(deviation > 0, np.inf, -np.inf)  # z of a constant response
    z = np.where(std > 0, deviation / np.where(std > 0, std, 1.0), without_variance)
    crossings = np.asarray(rate) * duration * np.exp(-0.5 * np.maximum(z, 0.0) ** 2)
    return np.where(z > 0, -np.expm1(-crossings), 1.0)


def long_term_extreme(
    mean: ArrayLike,
    std: ArrayLike,
    rate: ArrayLike,
    probability: ArrayLike,
    return_period: float,
    state_duration: float = 3600.0,
    nonlinearity: Values = 1.0,
) -> np.ndarray:
    """Return the responses that are exceeded once in a return period, over all load cases.

    Solves Σ pᵢ P(largest of load case i > x) = 1 / n by bisection, for n load cases in the return
    period.

    Source: Naess and Moan (2012).

    Parameters
    ----------
    mean, std, rate : (cases, ...) array
        Mean, standard deviation and rate of upcrossings of the mean [1/s] in each load case.
    probability : (cases,) array
        Fraction of the time that each load case lasts; the rest is calm.
    return_period : float
        Mean time between exceedances [years].
    state_duration : float
        Duration of one stationary load case [s].
    nonlinearity : (cases, ...) array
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
    target = state_duration / (return_period * HOURS_PER_YEAR * 3600)  # 1 / n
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
    # The lowest mean is always exceeded, and a level of 40 σ practically never.
    low, high = mean.min(axis=0), (mean + 40 * std).max(axis=0)
    for _ in range(80):  # enough halvings for double precision
        middle = (low + high) / 2
        by_case = exceedance(middle, mean, std, rate, state_duration, nonlinearity)
        too_often = (weight * by_case).sum(axis=0) > target
        low = np.where(too_often, middle, low)
        high = np.where(too_often, high, middle)
    return (low + high) / 2


def contributions(
    level: ArrayLike,
    mean: Values,
    std: Values,
    rate: Values,
    probability: ArrayLike,
    state_duration: float = 3600.0,
    nonlinearity: Values = 1.0,
) -> np.ndarray:
    """Return the fraction (cases, ...) that each load case has in the exceedance of a level (...).

    A load case contributes its `probability` times the probability that its largest value in
    `state_duration` [s] exceeds the level. The fractions add up to 1. Mean, standard deviation and
    rate of upcrossings [1/s] are (cases, ...), as in `long_term_extreme`.
    """
    mean = np.asarray(mean, dtype=float)
    weight = np.asarray(probability, dtype=float).reshape(-1, *[1] * (mean.ndim - 1))
    parts = weight * exceedance(level, mean, std, rate, state_duration, nonlinearity)
    return parts / np.maximum(parts.sum(axis=0), 1e-300)
