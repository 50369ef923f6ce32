"""Rainflow damage of a process from weighted periodic records.

Spectral methods overestimate the DEL of saturated signals, such as the blade pitch near rated wind
speed. The counter is compiled, because a simulation has thousands of records.

References
----------
I. Rychlik, Note on cycle counts in irregular loads, Fatigue Fract. Eng. Mater. Struct. 16 (1993),
377-390: the rainflow cycles that span an interval are as many as its upcrossings.
"""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from model.compiled import compiled, kernel

_LEVELS = 64  # at which upcrossings between records are counted


@compiled
def record_damage(records: NDArray, exponent: float) -> NDArray:
    """Return the sums (c,) of rangeᵐ over the rainflow cycles of periodic records (c, t)."""
    out = np.zeros(len(records))
    stack = np.empty(records.shape[1] + 2)
    for c, record in enumerate(records):
        count = _turning_points(record, stack)
        top = 0
        for k in range(1, count):  # the stack overwrites the points that have been read
            value = stack[k]
            top = top + 1
            while top >= 2 and abs(value - stack[top - 1]) >= abs(stack[top - 1] - stack[top - 2]):
                out[c] += abs(stack[top - 1] - stack[top - 2]) ** exponent
                top -= 2
            stack[top] = value
    return out


@kernel
def _turning_points(record: NDArray, points: NDArray) -> int:
    """Write the peaks and troughs of a periodic record into `points`, and return their number.

    They begin and end with the highest peak, because all cycles close between two of these.
    """
    start = 0
    for t in range(len(record)):  # Numba's argmax takes half a second to compile
        start = t if record[t] > record[start] else start
    before = record[start]
    count = 0
    rising = True
    for part in (record[start + 1 :], record[: start + 1]):
        for value in part:  # without branches, which the processor cannot predict here
            points[count] = before
            now = (value > before) | (rising & (value == before))
            count = count + (now != rising)
            before = value
            rising = now
    points[count] = before
    return count + 1


def transition_damage(
    minima: NDArray, maxima: NDArray, probability: NDArray, exponent: float
) -> float:
    """Return the sum of rangeᵐ per record that a random sequence of c records adds to their own.

    An interval is crossed once more if a record that passes its upper end only is the next to reach
    either end after one that passes its lower end only.
    """
    edges, width = np.linspace(minima.min(), maxima.max(), _LEVELS + 1, retstep=True)
    levels = edges[:-1, None] + width / 2
    above = (maxima > levels) * 1.0
    below = (minima < levels) * probability
    both = above @ below.T
    high = (above @ probability)[:, None] - both
    low = below.sum(axis=1) - both
    crossings = high * low / np.maximum(high + low + both, 1e-300)
    weight = exponent * (exponent - 1) * np.maximum(levels - levels.T, 0.0) ** (exponent - 2)
    return max(float((weight * crossings).sum() * width**2), 0.0)
