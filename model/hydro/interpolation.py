"""Interpolation of hydrodynamic data over frequencies and headings."""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray


def bracket(grid: NDArray, x: NDArray) -> tuple[NDArray, NDArray]:
    """Return interval index and weight of the upper end, for points inside the grid."""
    index = np.clip(np.searchsorted(grid, x, side="right") - 1, 0, len(grid) - 2)
    return index, (x - grid[index]) / (grid[index + 1] - grid[index])


def interpolate(values: NDArray, index: NDArray, weight: NDArray) -> NDArray:
    """Return values interpolated along their first axis, with the result of `bracket`."""
    weight = weight.reshape(*weight.shape, *[1] * (values.ndim - 1))
    return (1 - weight) * values[index] + weight * values[index + 1]


def full_turn(heading: NDArray, values: NDArray) -> tuple[NDArray, NDArray]:
    """Return headings (m,) and values (m, ...), closed to a full turn.

    They are closed if the remaining gap is no wider than the widest step.
    """
    gap = heading[0] + 2 * np.pi - heading[-1]
    if len(heading) > 2 and 1e-9 < gap <= np.diff(heading).max() + 1e-9:
        return np.append(heading, heading[0] + 2 * np.pi), np.concatenate([values, values[:1]])
    return heading, values


def within_headings(grid: NDArray, heading: NDArray) -> NDArray:
    """Return whether headings (...) lie within a grid of headings (m,) [rad]."""
    angle = _into_turn(heading, grid[0])
    return (angle >= grid[0] - 1e-9) & (angle <= grid[-1] + 1e-9)


def at_heading(grid: NDArray, values: NDArray, heading: NDArray) -> NDArray:
    """Return values (m, ...) of a grid of headings (m,) at headings (...) within it [rad]."""
    if len(grid) == 1:
        return np.broadcast_to(values[0], heading.shape + values.shape[1:])
    return interpolate(
        values, *bracket(grid, np.clip(_into_turn(heading, grid[0]), grid[0], grid[-1]))
    )


def _into_turn(angle: NDArray, start: float) -> NDArray:
    """Return angles shifted by whole turns into [start, start + 2 pi)."""
    return start + np.mod(angle - start + 1e-12, 2 * np.pi) - 1e-12
