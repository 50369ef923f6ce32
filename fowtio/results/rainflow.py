"""DELs of time series by rainflow counting."""

from __future__ import annotations

from collections.abc import Sequence

import fatpack
import numpy as np


def rainflow_del(series: Sequence[np.ndarray], step: float, exponent) -> np.ndarray:
    """Return the DELs (..., c) at 1 Hz of channels in several records.

    Parameters
    ----------
    series : sequence of (t, c) array
    step : float
        [s]
    exponent : float or (..., c) array
        Wöhler exponents; one count serves all of a channel.
    """
    seconds = step * sum(len(y) for y in series)
    exponents = exponent + np.zeros(series[0].shape[1])
    out = np.zeros_like(exponents)
    for y in series:
        for k in np.flatnonzero(np.ptp(y, axis=0) > 0):
            ranges = fatpack.find_rainflow_ranges(y[:, k], k=256)
            out[..., k] += (ranges ** exponents[..., k, None]).sum(axis=-1) / seconds
    return out ** (1 / exponents)
