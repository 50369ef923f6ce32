"""Numba's decorators for the few loops that NumPy cannot batch.

The first run after an installation compiles them, so they generate no more code than is needed.
"""

from typing import Any

import numpy as np
from numba import njit
from numpy.typing import ArrayLike, NDArray

_OPTIONS: dict[str, Any] = {"error_model": "numpy", "no_cfunc_wrapper": True}
_UNMANAGED: dict[str, Any] = _OPTIONS | {"_nrt": False}
_INNER: dict[str, Any] = _UNMANAGED | {"no_cpython_wrapper": True}

compiled = njit(**_OPTIONS, cache=True)
"""For a function that Python calls."""
unmanaged = njit(**_UNMANAGED, cache=True, nogil=True)
"""The same without allocations, and so without the reference counts that slow down inner loops.

Other threads continue while it runs.
"""
kernel = njit(**_INNER)
"""For an `unmanaged` function that only compiled functions call, whose cache holds its code."""
inlined = njit(inline="always")
"""For a large kernel with one caller, which would otherwise be optimised twice."""


def stacked(values: ArrayLike, batch: tuple[int, ...], item: tuple[int, ...]) -> NDArray:
    """Broadcast values to the shape `batch + item`, and join the axes of the batch into one.

    The result is contiguous and writable, because Numba compiles again for each kind of array.
    """
    values = np.asarray(values, float)
    if values.shape != batch + item:
        values = np.broadcast_to(values, batch + item)
    return np.require(values, requirements=("C", "W")).reshape(-1, *item)
