"""Selection and concatenation along the batch axis of nested data.

The data are arrays whose first axis is the batch, or dataclasses and dictionaries of such data.
A batch axis of length 1 is shared by all load cases. Other values are passed through.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import fields, is_dataclass, replace
from typing import Any

import numpy as np

Index = int | slice | np.ndarray
UNBATCHED = {"batched": False}
"""Metadata of a dataclass field whose array has no batch axis."""


def take[Data](data: Data, index: Index) -> Data:
    """Return the data of some load cases; an integer removes the batch axis."""
    shared = 0 if isinstance(index, int | np.integer) else slice(None)
    return _map(lambda array: array[index if len(array) > 1 else shared], data)


def concatenate[Data](parts: Sequence[Data], sizes: Sequence[int]) -> Data:
    """Join batches of nested data along their first axis, which runs over load cases.

    `sizes` gives the number of load cases in each of the `parts`. An array with a first axis of
    length 1 stands for all load cases of its part.
    """

    def join(*arrays: np.ndarray) -> np.ndarray:
        # An array that all load cases share keeps its batch axis of length 1.
        if all(len(a) == 1 and np.array_equal(a, arrays[0]) for a in arrays) and max(sizes) > 1:
            return arrays[0]
        pairs = zip(arrays, sizes, strict=True)
        return np.concatenate([np.broadcast_to(a, (size, *a.shape[1:])) for a, size in pairs])

    return parts[0] if len(parts) == 1 else _map(join, *parts)


def where[Data](mask: np.ndarray, new: Data, old: Data) -> Data:
    """Return `new` for the load cases of a mask (cases,), and `old` for the others."""
    if mask.all():
        return new
    return _map(lambda a, b: np.where(mask.reshape(-1, *[1] * (a.ndim - 1)), a, b), new, old)


def _map(function: Callable[..., Any], *data: Any) -> Any:
    """Apply a function to the corresponding arrays of nested data, and keep the nesting."""
    first = data[0]
    if isinstance(first, np.ndarray):
        return function(*data)
    if isinstance(first, dict):
        return {key: _map(function, *(d[key] for d in data)) for key in first}
    if is_dataclass(first) and not isinstance(first, type):
        names = [field.name for field in fields(first) if field.metadata != UNBATCHED]
        return replace(first, **{n: _map(function, *(getattr(d, n) for d in data)) for n in names})
    return first
