"""Numba's decorators for the few loops that NumPy cannot batch.

The first run after an installation compiles them, so they generate no more code than is needed.
"""

from collections.abc import Callable
from contextlib import suppress
from functools import wraps
from threading import Lock
from typing import Any

import numpy as np
from numba import config, njit, typeof
from numpy.typing import ArrayLike, NDArray

_OPTIONS: dict[str, Any] = {"error_model": "numpy", "no_cfunc_wrapper": True}
_UNMANAGED: dict[str, Any] = _OPTIONS | {"_nrt": False}
_INNER: dict[str, Any] = _UNMANAGED | {"no_cpython_wrapper": True}

_LOCK = Lock()

cache_locators: list[Callable[[Any], None]] = [lambda dispatcher: dispatcher.enable_caching()]
"""Each gives a compiled function a cache on disk, or raises RuntimeError to try the next."""


def compiled(function: Callable[..., Any]) -> Callable[..., Any]:
    """Compile a function that Python calls."""
    return _cached(function, _OPTIONS)


def unmanaged(function: Callable[..., Any]) -> Callable[..., Any]:
    """Compile without allocations, and so without the reference counts that slow down inner loops.

    Other threads continue while the function runs.
    """
    return _cached(function, _UNMANAGED | {"nogil": True})


def _cached(function: Callable[..., Any], options: dict[str, Any]) -> Callable[..., Any]:
    """Return a compiled function that also runs if its cache is damaged or cannot be written."""
    dispatcher: Any = None

    @wraps(function)
    def call(*arguments: Any, **keywords: Any) -> Any:
        nonlocal dispatcher
        with _LOCK:
            dispatcher = dispatcher or _with_cache(njit(**options)(function))
        try:
            return dispatcher(*arguments, **keywords)
        except Exception as error:  # a damaged file can raise almost any
            was_loaded = tuple(map(typeof, arguments)) in dispatcher.signatures
            if was_loaded and not isinstance(error, OSError):
                raise
        try:
            dispatcher.recompile()  # it empties the cache
            return dispatcher(*arguments, **keywords)
        except OSError:
            dispatcher = njit(**options)(function)
            return dispatcher(*arguments, **keywords)

    return function if config.DISABLE_JIT else call  # type: ignore[attr-defined]


def _with_cache(dispatcher: Any) -> Any:
    for locate in cache_locators:
        with suppress(RuntimeError):
            locate(dispatcher)
            break
    return dispatcher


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
