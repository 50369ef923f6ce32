"""Attributes of results that outlast the solver's objects."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any


class kept[T]:
    """A plain value that a result computes on first use, and then has in its dictionary `known`.

    Workers and files pass on that dictionary, so the value is never computed again. Its name is
    therefore a part of the format of results.nc.
    """

    def __init__(self, compute: Callable[[Any], T]) -> None:
        self.compute, self.name, self.__doc__ = compute, compute.__name__, compute.__doc__

    def __get__(self, result: Any, owner: type | None = None) -> T:
        if result is None:
            return self  # type: ignore[return-value]
        if self.name not in result.known:
            result.known[self.name] = self.compute(result)
        return result.known[self.name]
