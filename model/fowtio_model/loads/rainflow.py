"""DELs of time series by rainflow counting."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio_model.turbine.control.cycles import record_damage


def rainflow_del(
    series: Sequence[np.ndarray], step: float, exponent: float | np.ndarray
) -> np.ndarray:
    """Return the damage-equivalent loads (..., channels) at 1 Hz over several records.

    DEL = (Σ rangeᵐ / T)^(1/m), with the sum over the rainflow cycles and the total duration T [s].
    Each record is counted as if it repeated, so that its largest range is a whole cycle.

    Parameters
    ----------
    series : sequence of (times, channels) array
        The records, which may differ in length.
    step : float
        Time step [s].
    exponent : float or (..., channels) array
        Wöhler exponents m.
    """
    seconds = step * sum(len(record) for record in series)
    exponents = exponent + np.zeros(series[0].shape[1])  # broadcast to the channels
    damage_rate = np.zeros_like(exponents)
    for record in series:
        # `record_damage` takes an array (records, times), so each channel becomes (1, times).
        channels = np.array(record.T[:, None], dtype=float, order="C")
        for index, m in np.ndenumerate(exponents):
            *_, channel = index
            (damage,) = record_damage(channels[channel], m)
            damage_rate[index] += damage / seconds
    return damage_rate ** (1 / exponents)
