"""Time histories of a linear model in the waves of a record."""

from __future__ import annotations

import numpy as np

from model import fourier


def driven_by(record, step: float, transfer, frequency) -> np.ndarray:
    """Return the response of c channels to a periodic record of their input.

    Parameters
    ----------
    record : (t,) array
    step : float
        [s]
    transfer : (n, c) complex array
        Transfer functions.
    frequency : (n,) array
        [Hz]

    Returns
    -------
    (t, c) array
    """
    record = np.asarray(record, dtype=float)
    hertz = np.fft.rfftfreq(len(record), step)
    gain = fourier.interpolated(hertz, frequency, transfer) * (hertz > 0)[:, None]
    return fourier.filtered(record[:, None], gain)


def correlation(a, b) -> np.ndarray:
    """Return the correlation coefficients (...) of time histories (t, ...).

    NaN for a history without variance.
    """
    a, b = (np.asarray(x) - np.mean(x, axis=0) for x in (a, b))
    with np.errstate(divide="ignore", invalid="ignore"):
        return (a * b).sum(axis=0) / np.sqrt((a**2).sum(axis=0) * (b**2).sum(axis=0))
