"""DELs of time series by rainflow counting."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from model.turbine.control.cycles import record_damage


def rainflow_del(
    series: Sequence[np.ndarray], step: float, exponent: float | np.ndarray
) -> np.ndarray:
    """Return the DELs (..., channels) at 1 Hz over several records.

    Each record is counted as if it repeated, so that its largest range is a whole cycle.

    Parameters
    ----------
    series : sequence of (times, channels) array
    step : float
        Time step [s].
    exponent : float or (..., channels) array
        Wöhler exponents.
    """
    seconds = step * sum(len(record) for record in series)
    exponents = exponent + np.zeros(series[0].shape[1])
    damage_rate = np.zeros_like(exponents)
    for record in series:
        # `record_damage` takes an array (records, times), here with one record per channel.
        channels = np.array(record.T[:, None], dtype=float, order="C")
        for index, m in np.ndenumerate(exponents):
            *_, channel = index
            (damage,) = record_damage(channels[channel], m)
            damage_rate[index] += damage / seconds
    return damage_rate ** (1 / exponents)
