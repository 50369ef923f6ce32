"""Statistics of channels in time series."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial

import numpy as np

from fowtio_model.loads.fatigue import wohler_exponents
from fowtio_model.rainflow import rainflow_del


@dataclass(frozen=True, eq=False, kw_only=True)
class SampleStatistics:
    """Statistics of c channels.

    Attributes
    ----------
    mean, std : (c,) array
    equivalent_range : (c,) array
        DEL at 1 Hz.
    maximum, minimum : (c,) array
        Extremes of a record, averaged over the records.
    duration : float
        Total length of the records [s].
    """

    mean: np.ndarray
    std: np.ndarray
    equivalent_range: np.ndarray
    maximum: np.ndarray
    minimum: np.ndarray
    duration: float


def sample_statistics(series: np.ndarray, step: float, names: Sequence[str]) -> SampleStatistics:
    """Return the statistics of a time series (samples, channels), with rainflow-counted DELs."""
    mean = series.mean(axis=0)
    return SampleStatistics(
        mean=mean,
        std=series.std(axis=0),
        equivalent_range=rainflow_del([series - mean], step, wohler_exponents(names)),
        maximum=series.max(axis=0),
        minimum=series.min(axis=0),
        duration=step * len(series),
    )


def pooled_statistics(
    by_record: Sequence[SampleStatistics], names: Sequence[str]
) -> SampleStatistics:
    """Return the statistics of several records together, each weighted by its duration.

    Variances and damage rates are averaged, rather than standard deviations and DELs.
    """
    durations = [record.duration for record in by_record]
    average = partial(np.average, axis=0, weights=durations)
    exponent = wohler_exponents(names)
    damage_rate = average([record.equivalent_range**exponent for record in by_record])
    return SampleStatistics(
        mean=average([record.mean for record in by_record]),
        std=np.sqrt(average([record.std**2 for record in by_record])),
        equivalent_range=damage_rate ** (1 / exponent),
        maximum=average([record.maximum for record in by_record]),
        minimum=average([record.minimum for record in by_record]),
        duration=sum(durations),
    )
