"""What remains in a record of the state in which it started.

Theory: docs/how-to/validate.md#error-measures
"""

from __future__ import annotations

import numpy as np
import scipy

# The square of a Rayleigh amplitude exceeds its mean ln(n) times with a probability of 1 / n.
_UNUSUAL, _EXCEPTIONAL = np.log(20), np.log(1e4)
_FORGOTTEN = 1e-3  # of the initial amplitude
_BLOCKS = 6  # whose means show the slow motion of a short record


def free_oscillation(
    series: np.ndarray,
    step: float,
    start: int,
    pole: complex,
    window: float,
    stationary: tuple[np.ndarray, np.ndarray],
) -> np.ndarray:
    """Return the part (samples, channels) of a record that may be the free decay of one mode.

    The amplitude at the natural frequency is followed through the record. A free decay is present
    from the first sample on and never grows, so its envelope is the largest one below these
    amplitudes that decays at least as fast as the mode. The result is zero for a channel in which
    the stationary response explains the first amplitude, or what is left of it at the `start`.

    Parameters
    ----------
    series : (samples, channels) array
        The whole record.
    step : float
        Its time step [s].
    start : int
        The first sample that is evaluated.
    pole : complex
        −ζω + iω of the mode [rad/s], with a lower bound of its damping ratio ζ.
    window : float
        The time over which an amplitude is measured [s], at least two periods.
    stationary : (frequencies,) and (frequencies, channels) array
        Frequencies [rad/s], and the variances that the stationary response has at them.
    """
    time = step * np.arange(len(series))
    length = min(round(window / step), len(series))
    if np.exp(pole.real * time[start]) < _FORGOTTEN:
        return np.zeros_like(series)

    weights = scipy.signal.windows.hann(length, sym=False) * 2 / length
    firsts = np.arange(0, len(series) - length + 1, max(length // 4, 1))
    samples = firsts[:, None] + np.arange(length)  # (windows, length)
    about_mean = series[samples] - (weights @ series[samples])[:, None]
    phasors = 2 * weights * np.exp(-1j * pole.imag * time[samples])
    amplitude = np.einsum("wt,wtc->wc", phasors, about_mean)

    # With the decay of the mode divided out, the envelope is a running minimum. Two close modes
    # beat, so an amplitude lowers it only after half of the time to the start has confirmed it.
    centre = time[firsts + length // 2]
    undecayed = np.log(np.abs(amplitude) + 1e-300) - pole.real * centre[:, None]
    span = np.count_nonzero(firsts <= start / 2)
    recent = scipy.ndimage.maximum_filter1d(
        undecayed, span, axis=0, mode="nearest", origin=(span - 1) // 2
    )
    bound = np.minimum.accumulate(recent)
    envelope, size = (
        np.exp(_between(time, centre, values) + pole.real * time[:, None])
        for values in (bound, np.minimum(bound, undecayed))
    )
    phase = _between(time, centre, np.unwrap(np.angle(amplitude), axis=0))

    # The gain of a Hann window gives the amplitude that the stationary response shows in it.
    omega, variance = stationary
    cycles = (omega - pole.imag) * length * step / (2 * np.pi)
    gain = np.sinc(cycles) + (np.sinc(cycles - 1) + np.sinc(cycles + 1)) / 2
    mean_square = 2 * gain**2 @ variance
    at_first, at_start = envelope[[length // 2, max(start, length // 2)]] ** 2
    rings = (at_first > _EXCEPTIONAL * mean_square) & (at_start > _UNUSUAL * mean_square)
    return rings * size * np.cos(pole.imag * time[:, None] + phase)


def _between(time: np.ndarray, known: np.ndarray, values: np.ndarray) -> np.ndarray:
    return np.column_stack([np.interp(time, known, column) for column in values.T])


def settled_mean(series: np.ndarray, periods: float) -> tuple[np.ndarray, np.ndarray]:
    """Return the equilibrium (channels,) about which a record oscillates, and its uncertainty.

    Parameters
    ----------
    series : (samples, channels) array
        The response to steady loads.
    periods : float
        Its length in periods of the slowest free oscillation.
    """

    def tapered_mean(part: np.ndarray) -> np.ndarray:
        # A Hann window leaves less than 3 % of an oscillation with two or more periods in it.
        return np.average(part, axis=0, weights=scipy.signal.windows.hann(len(part)))

    # The equilibrium lies within one amplitude. Less than half a period may show only the part
    # 1 - cos(π periods) of that amplitude, if it is centred on a crest.
    seen = np.ptp([tapered_mean(block) for block in np.array_split(series, _BLOCKS)], axis=0)
    uncertainty = seen / (1 - np.cos(np.pi * min(periods, 0.5)))
    if periods >= 2:
        # What remains is a creep, of which these two means show one third.
        third = len(series) // 3
        creep = 3 * np.abs(tapered_mean(series[third:]) - tapered_mean(series[:-third]))
        uncertainty = np.minimum(uncertainty, creep)
    return tapered_mean(series), uncertainty
