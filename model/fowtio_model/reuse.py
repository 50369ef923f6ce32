"""Protection of the values that several results share.

Models, operating points and tables are computed once and handed out many times. If one receiver
changed an array in place, all later results would be wrong. Whatever keeps a value for reuse
therefore passes it through `read_only`.
"""

from __future__ import annotations

import functools
from collections.abc import Callable
from types import MethodType
from typing import Any
from weakref import WeakValueDictionary

import numpy as np

# Instances of other classes, such as a user's own force, may need to change their arrays.
_PACKAGES = ("fowtio_model.", "fowtio.", "scipy.interpolate.")
_SCALARS = frozenset({str, bytes, int, float, complex, bool, type(None)})

_protected: WeakValueDictionary[int, object] = WeakValueDictionary()  # by their id


def read_only[T](value: T) -> T:
    """Make every array that can be reached from a value read-only, and return the value.

    Nothing is copied. The arrays that a `cached_property` adds to it later are read-only too.
    """
    pending: list[Any] = [value]
    while pending:
        item = pending.pop()
        if type(item) in _SCALARS:
            continue
        if isinstance(item, np.ndarray):
            item.setflags(write=False)
            pending.append(item.base)  # a view changes with the array that owns its memory
        elif isinstance(item, tuple | list):
            pending += item
        elif isinstance(item, dict):
            pending += item.values()
        elif isinstance(item, functools.partial):
            pending += [item.func, item.args, item.keywords]
        elif isinstance(item, MethodType):
            pending.append(item.__self__)
        elif id(item) not in _protected and _has_shared_attributes(item):
            _protected[id(item)] = item
            pending += vars(item).values()
    return value


def _has_shared_attributes(item: object) -> bool:
    return type(item).__module__.startswith(_PACKAGES) and hasattr(item, "__dict__")


class cached_property[T](functools.cached_property[T]):
    """A property that is computed once, and is `read_only` if its owner is."""

    def __init__(self, compute: Callable[[Any], T]) -> None:
        @functools.wraps(compute)
        def protected(instance: object) -> T:
            value = compute(instance)
            return read_only(value) if id(instance) in _protected else value

        super().__init__(protected)


def shared_results[T](count: int) -> Callable[[Callable[..., T]], Callable[..., T]]:
    """Return a decorator that keeps the last `count` results of a function, `read_only`."""

    def decorate(compute: Callable[..., T]) -> Callable[..., T]:
        @functools.lru_cache(maxsize=count)
        @functools.wraps(compute)
        def protected(*arguments: Any, **options: Any) -> T:
            return read_only(compute(*arguments, **options))

        return protected

    return decorate
