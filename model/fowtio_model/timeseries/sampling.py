"""Sampling uncertainty of statistics from a few records of a stationary process.

With two or three seeds, Student's interval of the scatter between seeds is too wide to be useful.
The method of batch means has more degrees of freedom.

Source: Law (2015), section 9.5.

Theory: docs/how-to/validate.md#error-measures
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

import numpy as np
import scipy

from fowtio_model import fourier

LEVEL = 0.95  # of all intervals
_QUANTILE = (1 + LEVEL) / 2
NORMAL_WIDTH = 1.959964  # half width of that interval of a normal distribution, in standard errors
_FEWEST_FREEDOM = 0.2  # of a χ² distribution; one record in 20 then has most of the variance


@dataclass(frozen=True)
class SamplingError:
    """How the relative error of a model against finite records scatters about its true value.

    Source: Satterthwaite (1946), for the degrees of freedom.

    Attributes
    ----------
    width : float
        `NORMAL_WIDTH` times the relative standard error.
    distribution : str
        "normal" suits a mean, and "lognormal" the ratio of two sampled σ or DELs. "chi" suits one
        sampled σ or DEL, which is more often too small than too large. Its square is taken as χ²
        distributed, with the degrees of freedom that give it the right variance.
    bias : float
        The fraction by which the true statistic may exceed what such records show on average.
    floor : float
        The smallest half width of the interval, whatever the error is.
    excess : float
        The fraction by which a transient may have raised the records above the true statistic.
    """

    width: float = 0.0
    distribution: Literal["normal", "lognormal", "chi"] = "normal"
    bias: float = 0.0
    floor: float = 0.0
    excess: float = 0.0

    def interval(self, error: float, simultaneous: int = 1) -> tuple[float, float]:
        """Return the 95 % interval of the true error, given model / record - 1 as the `error`.

        A number of `simultaneous` intervals all hold with that probability (Bonferroni).
        """
        tail = (1 - _QUANTILE) / simultaneous
        standard_error = self.width / NORMAL_WIDTH
        deviations = scipy.special.ndtri(tail) * standard_error * np.array([1.0, -1.0])
        if self.distribution == "normal" or not self.width or np.isinf(error):
            low, high = error + deviations
        elif self.distribution == "lognormal":
            low, high = (1 + error) * np.exp(deviations.clip(max=50.0)) - 1
        else:
            freedom = max(0.5 / standard_error**2, _FEWEST_FREEDOM)
            record_over_true = np.sqrt(scipy.special.chdtri(freedom, [1 - tail, tail]) / freedom)
            low, high = (1 + error) * record_over_true - 1
        if self.bias:
            low = (1 + low) / (1 + self.bias) - 1
        if self.excess:
            high = (1 + high) * (1 + self.excess) - 1
        return float(min(low, error - self.floor)), float(max(high, error + self.floor))


def log_standard_error(blocks: np.ndarray, paired: np.ndarray | None = None) -> np.ndarray:
    """Return the standard error (channels,) of the logarithm of a sum over blocks of records.

    The blocks are left out one at a time (block jackknife). This assumes no distribution, so it
    also suits a channel that moves in a few events.

    Source: Künsch (1989).

    Parameters
    ----------
    blocks : (blocks, channels) array
        What each block adds to a non-negative sum, such as its squares or its fatigue damage.
    paired : (blocks, channels) array, optional
        The same of another response to the same inputs. The result is then that of the ratio of
        the two sums, in which their common scatter cancels.
    """

    def without_each(values: np.ndarray) -> np.ndarray:
        remaining_share = 1 - ratio(values, values.sum(axis=0))
        return np.log(remaining_share.clip(1e-4))  # one block may have the whole sum

    replicates = without_each(blocks) - (0.0 if paired is None else without_each(paired))
    return np.sqrt(len(blocks) - 1) * replicates.std(axis=0)


def half_width(batches: np.ndarray, factor: np.ndarray | float = 1.0) -> np.ndarray:
    """Return the half-width of the 95 % interval of the mean of values (seeds, batches, channels).

    Each record, or seed, is divided into batches, whose values are taken as independent (method of
    batch means). Their interval, multiplied by `factor`, is limited to the range between the normal
    and Student's interval of the seeds. Both limits converge as the number of seeds increases.

    Source: Law (2015), section 9.5, for the batch means.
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


def sample_width(deviations: Sequence[np.ndarray]) -> np.ndarray:
    """Return the half width of the 95 % interval of a deviation with zero mean, from samples."""
    root_mean_square = np.sqrt(np.mean(np.square(deviations), axis=0))
    return scipy.special.stdtrit(len(deviations), _QUANTILE) * root_mean_square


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
