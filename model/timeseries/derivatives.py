"""The velocity and the acceleration of a recorded position, without the noise of its rounding.

Theory: docs/theory/fmu_model.md#moving-base
"""

from __future__ import annotations

import numpy as np
import scipy
from numpy.typing import NDArray

from model import fourier

_SMOOTHING = 33  # harmonics; their mean power scatters by a quarter
_NOISE_MARGIN = 2.0  # on the noise level, so that hardly any band of pure noise exceeds it


def with_derivatives(position: NDArray, step: float, time: NDArray) -> NDArray:
    """Return position, velocity and acceleration (3, times) at `time` [s] from a record's start.

    The record has samples every `step` [s], and rests before its start and after its end. Its
    straight line from end to end is removed. The rest, continued as an odd function, is periodic
    with a continuous slope, and is differentiated by its Fourier series.
    """
    duration = step * (len(position) - 1)
    slope = (position[-1] - position[0]) / duration
    rest = position - np.linspace(position[0], position[-1], len(position))
    period = np.append(rest[:-1], -rest[:0:-1])
    amplitudes = fourier.amplitudes(period)
    amplitudes *= _above_noise(np.abs(amplitudes) ** 2)

    # The series is evaluated as finely as the wanted times, so that interpolation loses nothing.
    finer = max(1, round(step / np.diff(time).min(initial=step)))
    rates = (1j * fourier.harmonics(len(period), step)) ** np.arange(3)[:, None]
    series = fourier.series(rates * amplitudes, finer * len(period), axis=1)
    series_time = step / finer * np.arange(series.shape[1])
    inside = np.clip(time, 0.0, duration)
    motion = np.array([np.interp(inside, series_time, values) for values in series])
    motion[0] += position[0] + slope * inside
    motion[1] += slope
    motion[1:] *= np.isclose(time, inside)
    return motion


def _above_noise(power: NDArray) -> NDArray:
    """Return Wiener's gain 1 − noise / power for the harmonics of a record with white noise.

    Two derivatives amplify noise by ω⁴ in its power, so the last digit of a file would otherwise
    exceed the true acceleration. The noise is the median power in the top quarter of the band.
    """
    smoothed = scipy.ndimage.convolve1d(power, np.full(_SMOOTHING, 1 / _SMOOTHING))
    noise = _NOISE_MARGIN * np.median(smoothed[3 * len(power) // 4 :])
    return 1 - np.divide(noise, smoothed, out=np.ones(len(power)), where=smoothed > noise)
