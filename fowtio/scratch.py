"""Arrays in temporary files, for jobs that would not fit into the memory."""

from __future__ import annotations

import math
import weakref
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from tempfile import SpooledTemporaryFile, TemporaryFile, gettempdir
from threading import Lock
from typing import Any

import numpy as np
from numpy.typing import DTypeLike

from fowtio.errors import OutputError
from fowtio_model.reuse import read_only
from fowtio_model.storage import LargeArray

IN_MEMORY = 200e6  # bytes of an array at most, such as the wind field of 20 minutes
_STORE_IN_MEMORY = 20_000_000  # bytes; a run of a dozen load cases needs no temporary file
DISK_REMEDY = "free some space there, or set TMPDIR to another folder"


class ScratchFile:
    """Arrays in a temporary file, which disappears with this object or if the process is killed."""

    def __init__(self, open_file: Callable[[], Any] = TemporaryFile) -> None:
        self._stream = open_file()
        self._lock = Lock()  # threads share the position in the file
        self._close = weakref.finalize(self, self._stream.close)

    def write(self, position: int, values: np.ndarray) -> None:
        """Write an array at a position [bytes]; raise OutputError if the disk is full."""
        with self._lock:
            try:
                self._stream.seek(position)
                self._stream.write(_as_bytes(np.ascontiguousarray(values)))
                self._stream.flush()
            except OSError as error:
                with suppress(OSError):  # closing tries to write the rest again
                    self._close()
                raise OutputError(
                    f"{gettempdir()} cannot hold the temporary arrays ({error.strerror});"
                    f" {DISK_REMEDY}"
                ) from None

    def read(self, position: int, shape: tuple[int, ...], dtype: DTypeLike) -> np.ndarray:
        """Return the array that was written at a position [bytes]."""
        values = np.empty(shape, dtype)
        with self._lock:
            self._stream.seek(position)
            count = self._stream.readinto(_as_bytes(values))
        assert count == values.nbytes, "these bytes were never written"
        return values


def _as_bytes(contiguous: np.ndarray) -> memoryview:
    return contiguous.reshape(-1).view(np.uint8).data


class FileArray:
    """A `LargeArray` in a temporary file."""

    def __init__(self, shape: tuple[int, ...], dtype: DTypeLike) -> None:
        self._file = ScratchFile()
        self._count, *self._row_shape = shape
        self._dtype = np.dtype(dtype)
        self._row_bytes = math.prod(self._row_shape) * self._dtype.itemsize

    def _locate(self, rows: slice) -> tuple[int, tuple[int, ...]]:
        """Return the position [bytes] and the shape of successive rows."""
        chosen = range(self._count)[rows]
        assert chosen.step == 1
        return chosen.start * self._row_bytes, (len(chosen), *self._row_shape)

    def __getitem__(self, rows: slice) -> np.ndarray:
        return self._file.read(*self._locate(rows), self._dtype)

    def __setitem__(self, rows: slice, values: np.ndarray) -> None:
        position, shape = self._locate(rows)
        self._file.write(position, np.broadcast_to(np.asarray(values, self._dtype), shape))


def large_array(shape: tuple[int, ...], dtype: DTypeLike) -> LargeArray:
    """Return an empty array, which is in a temporary file if it exceeds `IN_MEMORY`."""
    is_small = math.prod(shape) * np.dtype(dtype).itemsize <= IN_MEMORY
    return np.empty(shape, dtype) if is_small else FileArray(shape, dtype)


class ArrayStore:
    """Groups of arrays in a temporary file. Only the group that was read last is in memory."""

    def __init__(self) -> None:
        self._file = ScratchFile(partial(SpooledTemporaryFile, _STORE_IN_MEMORY))
        self._end = 0  # bytes
        self._groups: list[list[tuple[int, tuple[int, ...], np.dtype]]] = []  # arguments of `read`
        self._last_read: dict[int, list[np.ndarray]] = {}

    def add(self, *arrays: np.ndarray) -> int:
        """Store a group of arrays, and return its number."""
        group = []
        for array in arrays:
            self._file.write(self._end, array)
            group.append((self._end, array.shape, array.dtype))
            self._end += array.nbytes
        self._groups.append(group)
        return len(self._groups) - 1

    def __getitem__(self, number: int) -> list[np.ndarray]:
        if number not in self._last_read:
            arrays = [self._file.read(*place) for place in self._groups[number]]
            self._last_read = {number: read_only(arrays)}
        return self._last_read[number]
