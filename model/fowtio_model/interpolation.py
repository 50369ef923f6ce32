"""Linear interpolation of arrays along one axis."""

from __future__ import annotations

import numpy as np
from numpy.typing import ArrayLike


def interpolate(x: ArrayLike, grid: np.ndarray, values: np.ndarray, axis: int = 0) -> np.ndarray:
    """Apply `numpy.interp` along an axis of values on an ascending grid (n,).

    The shape of `x` replaces that axis. The end values hold outside the grid.
    """
    position = np.asarray(np.interp(np.asarray(x), grid, np.arange(len(grid))))  # fractional index
    left = position.astype(int)
    trailing_axes = values.ndim - 1 - axis % values.ndim
    # The weight of the right neighbour is broadcast over the axes after the interpolated one.
    weight = (position - left).reshape(position.shape + (1,) * trailing_axes)
    low, high = (values.take(index, axis, mode="clip") for index in (left, left + 1))
    return (1 - weight) * low + weight * high
