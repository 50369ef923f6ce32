"""Rainflow counting of periodic records: their damage, and damage-equivalent loads.

Spectral methods overestimate the DEL of saturated signals, such as the blade pitch near rated wind
speed. The counter is compiled, because a simulation has thousands of records.

Source: Rychlik (1993), by which the rainflow cycles that span an interval are as many as its
upcrossings.

Theory: docs/theory/turbine.md#coupling-with-the-floater
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio_model.compiled import compiled, kernel

_LEVELS = 64  # at which upcrossings between records are counted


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


@compiled
def record_damage(records: np.ndarray, exponent: float) -> np.ndarray:
    """Return the sum of rangeᵐ over the rainflow cycles of each periodic record (records, times).

    By the three-point rule, a range closes a cycle as soon as the next range is at least as large.
    Its two turning points then leave the stack.

    Source: Rychlik (1987).
    """
    damage = np.zeros(len(records))
    stack = np.empty(records.shape[1] + 2)
    for c, record in enumerate(records):
        count = _turning_points(record, stack)
        top = 0  # the index of the last open turning point
        for k in range(1, count):  # the stack overwrites the points that have been read
            value = stack[k]
            top = top + 1
            while top >= 2 and abs(value - stack[top - 1]) >= abs(stack[top - 1] - stack[top - 2]):
                damage[c] += abs(stack[top - 1] - stack[top - 2]) ** exponent
                top -= 2
            stack[top] = value
    return damage


@kernel
def _turning_points(record: np.ndarray, points: np.ndarray) -> int:
    """Write the peaks and troughs of a periodic record into `points`, and return their number.

    They begin and end with the highest peak, because all cycles close between two of these.
    """
    peak, highest = 0, record[0]
    for t, value in enumerate(record):  # Numba's argmax takes half a second to compile
        if value > highest:
            peak, highest = t, value

    previous = highest
    count = 0
    was_rising = True
    for part in (record[peak + 1 :], record[: peak + 1]):  # one period, from peak to peak
        for value in part:
            # Every value is written to the next free place, and stays there only if the slope
            # reverses. An `if` would be slower, because the processor cannot predict it.
            points[count] = previous
            is_rising = (value > previous) | (was_rising & (value == previous))
            reverses = is_rising != was_rising
            count = count + reverses
            previous = value
            was_rising = is_rising
    points[count] = previous
    return count + 1


def transition_damage(
    minima: np.ndarray, maxima: np.ndarray, probability: np.ndarray, exponent: float
) -> float:
    """Return the sum of rangeᵐ per record that is added by joining records in a random order.

    Rainflow counting of single records misses the large cycles between the extremes of different
    records. These have `minima`, `maxima` and a `probability` (records,). If N(u, v) counts the
    upcrossings of the interval from v to u, the damage is ∬ m (m − 1) (u − v)ᵐ⁻² N du dv, with the
    `exponent` m.

    Source: Rychlik (1993).
    """
    edges, width = np.linspace(minima.min(), maxima.max(), _LEVELS + 1, retstep=True)
    levels = edges[:-1, None] + width / 2

    # Probabilities (upper levels, lower levels) that a record passes the ends of an interval.
    above = (maxima > levels).astype(float)
    weighted_below = (minima < levels) * probability
    both_ends = above @ weighted_below.T
    only_upper = (above @ probability)[:, None] - both_ends
    only_lower = weighted_below.sum(axis=1) - both_ends

    # A record that passes only the lower end adds a crossing if the next record to pass any end
    # passes only the upper one.
    crossings = only_upper * only_lower / np.maximum(only_upper + only_lower + both_ends, 1e-300)
    weight = exponent * (exponent - 1) * np.maximum(levels - levels.T, 0.0) ** (exponent - 2)
    return max(float((weight * crossings).sum() * width**2), 0.0)
