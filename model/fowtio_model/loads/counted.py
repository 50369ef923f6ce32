"""Statistics that are counted in periodic records, with their standard errors.

Theory: docs/theory/methods.md#load-cases-beyond-the-linear-range
"""

from collections.abc import Mapping
from dataclasses import replace

import numpy as np
import scipy

from fowtio_model import fourier
from fowtio_model.loads.fatigue import damage_equivalent_load, range_distribution
from fowtio_model.loads.resultants import (
    components,
    directional_dels,
    directional_moments,
    rainflow_directions,
)
from fowtio_model.loads.statistics import Statistics, join
from fowtio_model.rainflow import rainflow_del

BLOCKS = 6  # of a record; their maxima count as independent
_ORDERS = np.array([0, 1, 2, 4])  # of the spectral moments


def counted_statistics(
    linear: Statistics, series: Mapping[str, np.ndarray], step: float
) -> Statistics:
    """Return the statistics of the channels and resultants of `linear` in independent records.

    Parameters
    ----------
    linear : Statistics
        Of one load case. It gives the duration of the extremes and the shape of the distributions
        of ranges, which a count of one exponent does not determine.
    series : mapping of str to (records, times) array
        The channels, and the components of the resultants. A missing component is zero.
    step : float
        Time step [s].
    """
    parts = []
    for name in linear.names:
        own = linear.select([name])
        if name in linear.cross_moments:
            vector = np.broadcast_arrays(*(series.get(part, 0.0) for part in components(name)))
            parts.append(_of_resultant(own, np.stack(vector, axis=-1), step))
        else:
            parts.append(_of_channel(own, series[name], step))
    return join(parts)


def expected_largest(maxima: np.ndarray, count: float) -> float:
    """Return the expected largest of `count` independent maxima, given a sample (n,) of them.

    It is the mean over all ways to choose them from the sample, and so needs no distribution and
    has no bias (Hoeffding 1948). Beyond half of the sample that mean rests on too few values, and
    is continued with the logarithm of the count, as for a Gumbel distribution.
    """
    ascending = np.sort(maxima, axis=None)

    def chosen(count: float) -> float:
        # The largest of those chosen is among the lowest i of n with the probability C(i,k)/C(n,k).
        rank = np.arange(1, len(ascending) + 1)
        ways = np.where(rank > count - 1, scipy.special.binom(rank, count), 0.0)
        return float(ascending @ np.diff(ways / ways[-1], prepend=0.0))

    most = len(ascending) / 2
    if count <= most:
        return chosen(count)
    scale = (chosen(most) - chosen(most / 4)) / np.log(4)
    return chosen(most) + scale * np.log(count / most)


def _cross_moments(records: np.ndarray, step: float) -> np.ndarray:
    """Return the cross-spectral moments (4, k, k) in Hz of records (records, times, k)."""
    amplitudes = fourier.amplitudes(records - records.mean(axis=(0, 1)), axis=1)
    hertz = np.fft.rfftfreq(records.shape[1], step)
    # An amplitude a has the variance a² / 2, but that of harmonic 0 is twice the mean.
    weights = hertz ** _ORDERS[:, None] / np.where(hertz > 0, 2, 4)
    products = np.einsum("rfi,rfj->fij", amplitudes, amplitudes.conj()).real / len(records)
    return np.tensordot(weights, products, 1)


def _of_channel(linear: Statistics, records: np.ndarray, step: float) -> Statistics:
    """Return the statistics of one channel in its records (records, times)."""
    exponent = linear.exponent.item()
    overall_mean = records.mean()
    varying = (records - overall_mean) * (np.ptp(records) > 0)  # without the rounding of the mean
    means, squares = varying.mean(axis=1), (varying**2).mean(axis=1)
    damage = rainflow_del([varying.T], step, exponent) ** exponent
    blocks = varying.reshape(len(records), BLOCKS, -1)
    highest, lowest = blocks.max(axis=-1), blocks.min(axis=-1)
    block_count = linear.duration / (blocks.shape[-1] * step)

    def estimates(used: np.ndarray) -> np.ndarray:
        """Return the `ESTIMATES` from the records of a mask, about the overall mean."""
        mean = means[used].mean()
        std = np.sqrt(max(squares[used].mean() - mean**2, 0.0))
        maximum = expected_largest(highest[used], block_count)
        minimum = -expected_largest(-lowest[used], block_count)
        return np.array([mean, std, damage[used].mean() ** (1 / exponent), maximum, minimum])

    _, std, equivalent_range, above, minimum = estimates(np.ones(len(records), bool))
    # The jackknife leaves out one record at a time (Efron and Tibshirani 1993, chapter 11).
    replicates = [estimates(used) for used in ~np.eye(len(records), dtype=bool)]
    errors = np.std(replicates, axis=0) * np.sqrt(len(records) - 1)

    moments = _cross_moments(varying[..., None], step)[:, 0].T
    ranges = range_distribution(moments, nonlinearity=linear.nonlinearity)
    standardised = varying / (std or np.inf)
    extremes = np.array([[above, -minimum]])
    linear_extremes = np.column_stack([linear.extreme, linear.extreme_below])
    return replace(
        linear,
        mean=np.array([overall_mean]),
        moments=moments,
        equivalent_range=np.array([equivalent_range]),
        extreme=extremes[:, 0],
        extreme_below=extremes[:, 1],
        skewness=np.array([np.mean(standardised**3)]),
        kurtosis=np.array([np.mean(standardised**4) - 3 if std else 0.0]),
        standard_error=errors[None],
        range_factor=_ratio(equivalent_range, damage_equivalent_load(ranges, exponent)),
        # The rotor's azimuth keeps its share.
        periodic_moments=linear.periodic_moments * _ratio(moments, linear.moments),
        periodic_extremes=linear.periodic_extremes * _ratio(extremes, linear_extremes),
    )


def _of_resultant(linear: Statistics, vector: np.ndarray, step: float) -> Statistics:
    """Return the statistics of one resultant in its records (records, times, 2)."""
    (name,) = linear.names
    cross = _cross_moments(vector, step)
    counted = [_of_channel(linear, vector @ unit, step) for unit in rainflow_directions(cross)]
    factors = np.concatenate([projection.range_factor for projection in counted])
    dels = directional_dels(cross, linear.exponent.item(), factors, linear.nonlinearity)

    by_direction = directional_moments(cross)
    principal = counted[0]
    magnitude = _of_channel(linear, np.linalg.norm(vector, axis=-1), step)
    mean = np.linalg.norm(vector.mean(axis=(0, 1)), keepdims=True)
    errors = np.column_stack([principal.standard_error[:, :3], magnitude.standard_error[:, 3], [0]])
    return replace(
        principal,
        mean=mean,
        moments=by_direction[by_direction[:, 0].argmax(keepdims=True)],
        equivalent_range=dels.max(keepdims=True),
        extreme=magnitude.maximum - mean,
        extreme_below=mean,
        periodic_extremes=linear.periodic_extremes,
        standard_error=errors,
        cross_moments={name: cross},
        vector_factors={name: factors},
    )


def _ratio(value: np.ndarray | float, reference: np.ndarray) -> np.ndarray:
    """Return a value over a reference, or 1 where that is zero."""
    return np.divide(value, reference, out=np.ones(reference.shape), where=reference > 0)
