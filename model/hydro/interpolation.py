"""Interpolation of hydrodynamic data over headings."""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from model.interpolation import interpolate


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
    return interpolate(_into_turn(heading, grid[0]), grid, values)


def _into_turn(angle: NDArray, start: float) -> NDArray:
    """Return angles shifted by whole turns into [start, start + 2 pi)."""
    return start + np.mod(angle - start + 1e-12, 2 * np.pi) - 1e-12
