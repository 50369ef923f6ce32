"""Arrays that may be too large for the memory, and are therefore used in pieces.

The physics asks an `Allocate` function for such an array. The program may then keep it in a file.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Protocol

import numpy as np
from numpy.typing import DTypeLike


class LargeArray(Protocol):
    """An array that is read and written in slices of its first axis, such as one of NumPy."""

    def __getitem__(self, rows: slice, /) -> np.ndarray:
        """Return some rows, which must not be changed."""

    def __setitem__(self, rows: slice, values: np.ndarray, /) -> None:
        """Replace some rows."""


Allocate = Callable[[tuple[int, ...], DTypeLike], LargeArray]
"""A function like `numpy.empty`."""


def pieces(count: int, size: int, first: int = 0) -> list[slice]:
    """Return the indices from `first` to below `count` as slices of at most `size`."""
    return [slice(start, min(start + size, count)) for start in range(first, count, size)]
