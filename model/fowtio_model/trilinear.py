"""Linear interpolation in a table of three dimensions, at millions of points."""

from __future__ import annotations

import numpy as np

from fowtio_model.compiled import kernel, unmanaged


def trilinear(table: np.ndarray, *indices: np.ndarray) -> np.ndarray:
    """Interpolate a table (i, j, k, components) at three arrays of fractional indices.

    The values at the sides hold outside the table. The result has single precision. It equals that
    of `scipy.ndimage.map_coordinates`, which would find the weights anew for each component.
    """
    points = np.array(indices, dtype=float).reshape(3, -1)
    values = np.zeros((points.shape[1], table.shape[-1]), np.float32)
    table = np.ascontiguousarray(table, np.float32).view()
    table.setflags(write=False)  # Numba would compile twice for writable and read-only tables
    _interpolate(table, points, values)
    return values.reshape(*indices[0].shape, -1)


@kernel
def _cell(index: float, count: int) -> tuple[int, int, float]:
    """Return the nodes before and after an index, and the weight of the second."""
    inside = min(index, count - 1.0) if index > 0 else 0.0
    before = int(inside)
    return before, min(before + 1, count - 1), inside - before


@unmanaged
def _interpolate(table: np.ndarray, points: np.ndarray, values: np.ndarray) -> None:
    """Fill `values` (points, components) from the table at fractional indices (3, points)."""
    for n in range(len(values)):
        i0, i1, u = _cell(points[0, n], table.shape[0])
        j0, j1, v = _cell(points[1, n], table.shape[1])
        k0, k1, w = _cell(points[2, n], table.shape[2])
        for c in range(table.shape[3]):
            # Interpolate along k, then along j, in both planes i of the cell.
            total = 0.0
            for i, weight in ((i0, 1 - u), (i1, u)):
                before = (1 - w) * table[i, j0, k0, c] + w * table[i, j0, k1, c]
                after = (1 - w) * table[i, j1, k0, c] + w * table[i, j1, k1, c]
                total += weight * ((1 - v) * before + v * after)
            values[n, c] = total
