"""Numba's decorators for the few loops that NumPy cannot batch.

The first run after an installation compiles them, so they generate no more code than is needed.
Numba takes half a second to import, and is therefore imported by the first call of such a function.
"""

import importlib
from collections.abc import Callable
from contextlib import suppress
from functools import wraps
from threading import Lock
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

Function = Callable[..., Any]

_OPTIONS: dict[str, Any] = {"error_model": "numpy", "no_cfunc_wrapper": True}
_UNMANAGED: dict[str, Any] = _OPTIONS | {"_nrt": False}
_INNER: dict[str, Any] = _UNMANAGED | {"no_cpython_wrapper": True}

_LOCK = Lock()
_plain_kernels: list[tuple[Function, dict[str, Any]]] = []  # with their options, until first needed


class Hooks:
    """What a program may replace, because it concerns files.

    Attributes
    ----------
    import_library : callable
        It imports a library by its name.
    enable_cache : callable
        It gives a compiled function a cache on disk, or raises RuntimeError.
    """

    def __init__(self) -> None:
        self.import_library: Callable[[str], Any] = importlib.import_module
        self.enable_cache: Callable[[Any], None] = lambda dispatcher: dispatcher.enable_caching()


hooks = Hooks()


def compiled(function: Function) -> Function:
    """Compile a function that Python calls."""
    return _cached(function, _OPTIONS)


def unmanaged(function: Function) -> Function:
    """Compile without allocations, and so without the reference counts that slow down inner loops.

    Other threads continue while the function runs.
    """
    return _cached(function, _UNMANAGED | {"nogil": True})


def kernel(function: Function) -> Function:
    """Mark an `unmanaged` function that only compiled functions of the same module call."""
    _plain_kernels.append((function, _INNER))
    return function


def inlined(function: Function) -> Function:
    """Mark a large `kernel` with one caller, which would otherwise be optimised twice."""
    _plain_kernels.append((function, {"inline": "always"}))
    return function


def _dispatcher(function: Function, options: dict[str, Any]) -> Any:
    """Return Numba's form of a function, after giving that form to the kernels in their modules."""
    numba = hooks.import_library("numba")
    while _plain_kernels:
        inner, inner_options = _plain_kernels.pop()
        inner.__globals__[inner.__name__] = numba.njit(**inner_options)(inner)
    return numba.njit(**options)(function)


def _cached(function: Function, options: dict[str, Any]) -> Function:
    """Return a compiled function that also runs if its cache is damaged or cannot be written."""
    dispatcher: Any = None

    @wraps(function)
    def call(*arguments: Any, **keywords: Any) -> Any:
        nonlocal dispatcher
        with _LOCK:
            if dispatcher is None:
                dispatcher = _dispatcher(function, options)
                with suppress(RuntimeError):
                    if dispatcher is not function:  # NUMBA_DISABLE_JIT leaves it as it is
                        hooks.enable_cache(dispatcher)
        try:
            return dispatcher(*arguments, **keywords)
        except Exception as error:  # a damaged file can raise almost any
            if dispatcher is function:
                raise
            signature = tuple(map(hooks.import_library("numba").typeof, arguments))
            if signature in dispatcher.signatures and not isinstance(error, OSError):
                raise
        try:
            dispatcher.recompile()  # it empties the cache
            return dispatcher(*arguments, **keywords)
        except OSError:
            dispatcher = _dispatcher(function, options)
            return dispatcher(*arguments, **keywords)

    return call


def stacked(values: ArrayLike, batch: tuple[int, ...], item: tuple[int, ...]) -> np.ndarray:
    """Broadcast values to the shape `batch + item`, and join the axes of the batch into one.

    The result is contiguous and writable, because Numba compiles again for each kind of array.
    """
    values = np.asarray(values, float)
    if values.shape != batch + item:
        values = np.broadcast_to(values, batch + item)
    return np.require(values, requirements=("C", "W")).reshape(-1, *item)
