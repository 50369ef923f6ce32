"""Statistics of channels in time series."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.results.rainflow import rainflow_del
from model.loads.fatigue import wohler_exponents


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
    """

    mean: np.ndarray
    std: np.ndarray
    equivalent_range: np.ndarray
    maximum: np.ndarray
    minimum: np.ndarray


def sample_statistics(series: np.ndarray, step: float, names: Sequence[str]) -> SampleStatistics:
    """Return the statistics of a time series (samples, channels), with rainflow-counted DELs."""
    mean = series.mean(axis=0)
    return SampleStatistics(
        mean=mean,
        std=series.std(axis=0),
        equivalent_range=rainflow_del([series - mean], step, wohler_exponents(names)),
        maximum=series.max(axis=0),
        minimum=series.min(axis=0),
    )


def of_all(by_record: Sequence[SampleStatistics], names: Sequence[str]) -> SampleStatistics:
    """Return the statistics of several records of one length together."""
    exponent = wohler_exponents(names)
    mean, std, equivalent, maximum, minimum = (
        np.array([getattr(one, name) for one in by_record])
        for name in ("mean", "std", "equivalent_range", "maximum", "minimum")
    )
    return SampleStatistics(
        mean=mean.mean(axis=0),
        std=np.sqrt((std**2).mean(axis=0)),
        equivalent_range=(equivalent**exponent).mean(axis=0) ** (1 / exponent),
        maximum=maximum.mean(axis=0),
        minimum=minimum.mean(axis=0),
    )
