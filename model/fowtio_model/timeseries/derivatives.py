"""A recorded position as a smooth motion: its velocity, its acceleration and its past.

Theory: docs/theory/methods.md#moving-base
"""

from __future__ import annotations

import numpy as np
import scipy

from fowtio_model import fourier

_SMOOTHING = 33  # harmonics; their mean power scatters by a quarter
_NOISE_MARGIN = 2.0  # on the noise level, so that hardly any band of pure noise exceeds it
_COARSE = 0.5  # s; with a longer step, even the highest harmonics may be the motion itself
_CONTINUATION = 100.0  # s before and after a record, in which its motion fades
_FITTED = 4.0  # memories at the end of a record, which give its prediction; they hold several waves
_MEMORY = 15.0  # s of the prediction; it separates the modes of the tower from the waves
_SHORTEST_MEMORY = 3.0  # s
_LEAST_NOISE = 1e-10  # of the power; without any noise, the prediction would amplify rounding


def with_derivatives(position: np.ndarray, step: float, time: np.ndarray) -> np.ndarray:
    """Return position, velocity and acceleration (3, times) at `time` [s] from a record's start.

    The record has samples every `step` [s]. It is continued at both ends, so that it begins and
    ends at rest. A smooth ramp between these two positions leaves a periodic function, which is
    differentiated by its Fourier series.
    """
    before, after = _continued(position[::-1], step)[::-1], _continued(position, step)
    whole = np.concatenate([before, position, after])
    duration = step * len(whole)
    period = whole - _ramp(whole[0], whole[-1], duration, step * np.arange(len(whole)))[0]
    amplitudes = fourier.amplitudes(period)
    if step <= _COARSE:
        amplitudes *= _above_noise(np.abs(amplitudes) ** 2)

    # The series is evaluated as finely as the wanted times, so that interpolation loses nothing.
    finer = max(1, round(step / np.diff(time).min(initial=step)))
    rates = (1j * fourier.harmonics(len(period), step)) ** np.arange(3)[:, None]
    series = fourier.series(rates * amplitudes, finer * len(period), axis=1)
    series_time = step / finer * np.arange(series.shape[1])
    inside = np.clip(time + step * len(before), 0.0, duration)
    motion = np.array([np.interp(inside, series_time, values) for values in series])
    return motion + _ramp(whole[0], whole[-1], duration, inside)


def _ramp(first: float, last: float, duration: float, time: np.ndarray) -> np.ndarray:
    """Return a cycloid between two positions, with its derivatives (3, times), at times [s]."""
    omega = 2 * np.pi / duration
    angle = omega * time
    shape = np.array([angle - np.sin(angle), omega * (1 - np.cos(angle)), omega**2 * np.sin(angle)])
    return (last - first) / (2 * np.pi) * shape + [[first], [0.0], [0.0]]


def bridged(position: np.ndarray, step: float, missing: np.ndarray) -> np.ndarray:
    """Return a record (n,) with a sample every `step` [s], whose `missing` (n,) ones are predicted.

    In each gap, the prediction from the past fades into that from the future. The motion then keeps
    its frequencies, and has no kink whose second derivative would excite the tower.
    """
    position = position.copy()
    gaps = np.flatnonzero(np.diff(missing, prepend=False, append=False)).reshape(-1, 2)
    for (start, end), next_start in zip(gaps, [*gaps[1:, 0], len(position)], strict=False):
        count = end - start
        memory = min(_MEMORY, _SHORTEST_MEMORY + 10 * count * step)  # a short gap needs less
        past, future = position[:start], position[end:next_start][::-1]
        forward, backward = (
            known[-1] + np.cumsum(_increments(known, step, count, memory)) if len(known) else None
            for known in (past, future)
        )
        fade = np.sin(np.linspace(0.0, np.pi / 2, count + 2)[1:-1]) ** 2
        if forward is None or backward is None:  # at an end of the record
            position[start:end] = forward if backward is None else backward[::-1]
        else:
            position[start:end] = (1 - fade) * forward + fade * backward[::-1]
    return position


def _continued(position: np.ndarray, step: float) -> np.ndarray:
    """Return the positions after a record: its predicted increments, which fade to zero.

    A record that ends at rest stays there. Any other keeps its frequencies, so that the joint does
    not excite a lightly damped tower.
    """
    count = max(round(_CONTINUATION / step), 2)
    fade = np.cos(np.linspace(0.0, np.pi / 2, count)) ** 2
    return position[-1] + np.cumsum(fade * _increments(position, step, count, _MEMORY))


def _increments(position: np.ndarray, step: float, count: int, memory: float) -> np.ndarray:
    """Return the next increments of a record, by linear prediction with a `memory` [s]."""
    increments = np.diff(position[-max(round(_FITTED * memory / step), 2) :])
    denominator = _burg(increments, order=min(round(memory / step), len(increments) // 3))
    state = scipy.signal.lfiltic([1.0], denominator, increments[::-1])
    return scipy.signal.lfilter([1.0], denominator, np.zeros(count), zi=state)[0]


def _burg(values: np.ndarray, order: int) -> np.ndarray:
    """Return the denominator of the autoregressive model of some values, by Burg's method.

    Each stage minimises the forward and backward errors of prediction, which keeps it stable.
    """
    forward = backward = values
    denominator = np.ones(1)
    noise = _LEAST_NOISE * (values @ values)
    for _ in range(order):
        forward, backward = forward[1:], backward[:-1]
        power = forward @ forward + backward @ backward + noise
        reflection = -2 * (forward @ backward) / power if power else 0.0
        forward, backward = forward + reflection * backward, backward + reflection * forward
        padded = np.append(denominator, 0.0)
        denominator = padded + reflection * padded[::-1]
    return denominator


def _above_noise(power: np.ndarray) -> np.ndarray:
    """Return Wiener's gain 1 − noise / power for the harmonics of a record with white noise.

    Two derivatives amplify noise by ω⁴ in its power, so the last digit of a file would otherwise
    exceed the true acceleration. The noise is the largest power in the top quarter of the band,
    because the rounding of a periodic motion has its power in a few harmonics.
    """
    smoothed = scipy.ndimage.convolve1d(power, np.full(_SMOOTHING, 1 / _SMOOTHING))
    noise = _NOISE_MARGIN * smoothed[3 * len(power) // 4 :].max()
    return 1 - np.divide(noise, smoothed, out=np.ones(len(power)), where=smoothed > noise)
