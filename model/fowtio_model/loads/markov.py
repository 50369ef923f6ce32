"""Markov matrices: the numbers of rainflow cycles by range and mean, from statistics.

A Gaussian load has Dirlik's ranges, whose last part holds the large cycles. The mean of a small
cycle scatters with the variance σ² (1 - γ²), where γ is the irregularity. That variance is taken to
fall with the probability that a Rayleigh amplitude exceeds that of the cycle, so that the largest
cycles are centred on the mean of the load.

A rotor harmonic, such as the weight of a blade, makes the large cycles more alike. They are given
the frequency of the harmonics and the scatter of Rice's distribution, in proportion to its share of
the variance. All ranges are finally scaled to the DEL of the load case.

Source: Dirlik (1985); Benasciutti and Tovo (2005), for the variance of the means.

Theory: docs/how-to/design_loads.md#lifetime-dels-and-markov-matrices
"""

from __future__ import annotations

import math
from dataclasses import dataclass, replace

import numpy as np
import scipy

from fowtio_model.loads.extremes import upcrossing_rate
from fowtio_model.loads.fatigue import RangeDistribution, damage_equivalent_load, range_distribution
from fowtio_model.loads.statistics import Statistics

RANGE_BINS, MEAN_BINS = 40, 20
_RAREST = 0.1  # cycles of a load case's life that are larger than the last edge
_MEAN_REACH = 3.0  # standard deviations of the means; the outer bins also take what lies beyond
_LEAST_VARIANCE = 1e-6  # of the means of cycles, relative to that of the load
_POWERS = np.linspace(0.02, 1.0, 50)  # see `_narrowing_power`


@dataclass(frozen=True, eq=False, kw_only=True)
class MarkovMatrix:
    """The rainflow cycles of one load over a life, in the SI unit of the load.

    Attributes
    ----------
    range_edges, mean_edges : (ranges + 1,) and (means + 1,) arrays
    ranges : (ranges,) array
        The range that does the mean damage of the cycles in each bin, for the Wöhler `exponent`.
    cycles : (ranges, means) array
        Numbers of full cycles.
    """

    range_edges: np.ndarray
    mean_edges: np.ndarray
    ranges: np.ndarray
    cycles: np.ndarray
    exponent: float

    @property
    def means(self) -> np.ndarray:
        """Centres (means,) of the bins."""
        return (self.mean_edges[1:] + self.mean_edges[:-1]) / 2

    @property
    def exceedance(self) -> np.ndarray:
        """The load spectrum (ranges,): the cycles in each range bin and in all larger ones."""
        return self.cycles.sum(axis=1)[::-1].cumsum()[::-1]


def markov_matrix(statistics: Statistics, channel: str, seconds: np.ndarray) -> MarkovMatrix | None:
    """Return the cycles of a channel in load cases that last `seconds` (load cases,).

    The result is None for a load without cycles.
    """
    k = statistics.index(channel)
    counts = (seconds > 0) & (statistics.equivalent_range[:, k] > 0)
    if not counts.any():
        return None
    load = statistics.select([channel]).take(np.flatnonzero(counts).tolist())
    exponent = float(load.exponent[0])
    ranges = _ranges(load)
    # From here on, the arrays have the axes (load cases, 3 parts), and then those of any bins.
    cycles = seconds[counts, None] * ranges.rate * ranges.weight[:, 0]
    scale, shape = np.maximum(ranges.scale[:, 0], 1e-30 * ranges.scale.max()), ranges.shape[:, 0]

    largest = scale * np.log(np.maximum(cycles / _RAREST, math.e)) ** (1 / shape)
    range_edges = np.linspace(0.0, largest.max(), RANGE_BINS + 1)
    with np.errstate(over="ignore"):
        reduced = (np.append(range_edges[:-1], np.inf) / scale[..., None]) ** shape[..., None]
    by_range = cycles[..., None] * -np.diff(np.exp(-reduced))
    order = (1 + exponent / shape)[..., None]
    beyond = scipy.special.gamma(order) * scipy.special.gammaincc(order, reduced)
    power_sums = ((cycles * scale**exponent)[..., None] * -np.diff(beyond)).sum(axis=(0, 1))
    in_bins = by_range.sum(axis=(0, 1))
    equivalent = (np.maximum(power_sums, 0.0) / np.where(in_bins > 0, in_bins, 1)) ** (1 / exponent)

    equivalent = np.maximum(equivalent, range_edges[:-1])  # also in an empty bin
    mean_edges, by_mean = _mean_distribution(load, equivalent)
    small_and_large = np.add.reduceat(by_range, [0, 2], axis=1)
    return MarkovMatrix(
        range_edges=range_edges,
        mean_edges=mean_edges,
        ranges=equivalent,
        cycles=np.einsum("cpr,cprm->rm", small_and_large, by_mean),
        exponent=exponent,
    )


def _ranges(load: Statistics) -> RangeDistribution:
    """Return the ranges (load cases, 1, 3 parts) of one channel, with its DELs."""
    dirlik = range_distribution(load.moments, nonlinearity=load.nonlinearity)
    # The weights of Dirlik's fit can be slightly negative.
    weight, scale, shape = np.maximum(dirlik.weight, 0.0), dirlik.scale.copy(), dirlik.shape.copy()
    harmonic = load.periodic_moments
    share = _harmonic_share(load)
    scale[..., :2] *= np.sqrt(1 - share)[..., None]

    harmonic_weight = upcrossing_rate(harmonic[..., 0], harmonic[..., 2]) / dirlik.rate
    weight[..., 2] += share * (harmonic_weight - weight[..., 2])
    # The narrower distribution keeps the mean square of the ranges.
    mean_square = scipy.special.gamma(1 + 2 / shape[..., 2])
    shape[..., 2] /= _narrowing_power(share)
    scale[..., 2] *= np.sqrt(mean_square / scipy.special.gamma(1 + 2 / shape[..., 2]))

    ranges = replace(dirlik, weight=weight, scale=scale, shape=shape)
    factor = load.equivalent_range / damage_equivalent_load(ranges, load.exponent)
    return replace(ranges, scale=scale * factor[..., None])


def _harmonic_share(load: Statistics) -> np.ndarray:
    return np.clip(load.periodic_moments[..., 0] / load.moments[..., 0], 0.0, 1.0)


def _narrowing_power(share: np.ndarray) -> np.ndarray:
    """Return the power of Rayleigh amplitudes that scatters as those of a sine in Gaussian noise.

    With the sine's `share` s of the variance, its amplitudes a have E[a⁴] / E[a²]² = 2 - s².
    """
    ratios = scipy.special.gamma(1 + 2 * _POWERS) / scipy.special.gamma(1 + _POWERS) ** 2
    return np.interp(2 - share**2, ratios, _POWERS)


def _mean_distribution(load: Statistics, ranges: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the edges of the mean bins, and their probabilities for cycles of `ranges` (ranges,).

    These have the axes (load cases, small and large cycles, ranges, bins).
    """
    m0, _, m2, m4 = np.moveaxis(load.moments, -1, 0)  # each is (load cases, 1)
    widest = np.sqrt(np.maximum(m0 - m2**2 / m4, _LEAST_VARIANCE * m0))
    lowest = np.maximum(load.mean - _MEAN_REACH * widest, load.minimum)
    highest = np.minimum(load.mean + _MEAN_REACH * widest, load.maximum)
    edges = np.linspace(lowest.min(), highest.max(), MEAN_BINS + 1)

    of_small = np.exp(-((ranges / 2) ** 2) / (2 * m0))
    of_large = of_small * (1 - _harmonic_share(load))  # a harmonic does not ride on itself
    fraction = np.maximum(np.stack([of_small, of_large], axis=1), _LEAST_VARIANCE)
    scatter = widest[..., None] * np.sqrt(fraction)
    distance = (np.r_[-np.inf, edges[1:-1], np.inf] - load.mean)[:, None, None]
    below_edge = scipy.special.ndtr(distance / scatter[..., None])

    # No mean is so far out that it takes its cycle beyond the extremes of the load case.
    room_above, room_below = (
        np.maximum(extreme - ranges / 2, 0.0)[:, None, :, None]
        for extreme in (load.extreme, load.extreme_below)
    )
    below_edge = np.where(distance > room_above, 1.0, below_edge * (distance >= -room_below))
    return edges, np.diff(below_edge)
