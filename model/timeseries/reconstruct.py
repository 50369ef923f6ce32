"""Time histories of a model with the phases of a measured record, or of the waves in it."""

from __future__ import annotations

import numpy as np

from model import fourier


def with_phases_of(record, step: float, spectrum, frequency, highest: float = 0.45) -> np.ndarray:
    """Return a history with the amplitudes of a model and the phases of a record.

    Its correlation with a record of Gaussian noise, whose amplitudes scatter, is at most
    sqrt(π) / 2 = 0.886.

    Parameters
    ----------
    record : (t,) array
    step : float
        [s]
    spectrum : (n,) array
        Of the model, one-sided per Hz.
    frequency : (n,) array
        [Hz]
    highest : float
        Harmonics above it are left out [Hz].

    Returns
    -------
    (t,) array
        Without mean.
    """
    record = np.asarray(record, dtype=float)
    count = len(record)
    hertz = np.fft.rfftfreq(count, step)
    density = np.interp(hertz, frequency, spectrum, left=0.0, right=0.0)
    amplitude = np.sqrt(2 * density / (count * step))
    amplitude[(hertz == 0) | (hertz > highest)] = 0.0
    return fourier.series(amplitude * np.exp(1j * np.angle(fourier.amplitudes(record))), count)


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
