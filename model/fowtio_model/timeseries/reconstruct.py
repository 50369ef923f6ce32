"""Time histories of a linear model in the waves of a record.

Theory: docs/how-to/validate.md#prediction-and-replay
"""

from __future__ import annotations

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model import fourier


def driven_by(
    record: ArrayLike, step: float, transfer: np.ndarray, frequency: np.ndarray
) -> np.ndarray:
    """Return the linear response of channels to a periodic record of their input, without a mean.

    Parameters
    ----------
    record : (times,) array
        One period of the input, such as the wave elevation.
    step : float
        Time step of the record [s].
    transfer : (frequencies, channels) complex array
        Transfer functions.
    frequency : (frequencies,) array
        Frequencies of the transfer functions [Hz]. The response above the last one is zero.

    Returns
    -------
    (times, channels) array
    """
    record = np.asarray(record, dtype=float)
    hertz = np.fft.rfftfreq(len(record), step)
    gain = fourier.interpolated(hertz, frequency, transfer) * (hertz > 0)[:, None]
    return fourier.filtered(record[:, None], gain)


def correlation(a: np.ndarray, b: np.ndarray) -> np.ndarray:
    """Return the correlation coefficients (...) of time histories (times, ...).

    NaN for a history without variance.
    """
    a, b = (np.asarray(x) - np.mean(x, axis=0) for x in (a, b))
    with np.errstate(divide="ignore", invalid="ignore"):
        return (a * b).sum(axis=0) / np.sqrt((a**2).sum(axis=0) * (b**2).sum(axis=0))
