"""Comparison of nested frozen dataclasses by value."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import fields, is_dataclass

import numpy as np


def leaves(value: object, name: str = "") -> Iterator[tuple[str, object]]:
    """Yield the numbers, arrays and strings inside dataclasses and tuples, with dotted names."""
    prefix = f"{name}." if name else ""
    if is_dataclass(value):
        for item in fields(value):
            yield from leaves(getattr(value, item.name), prefix + item.name)
    elif isinstance(value, tuple | list):
        for index, element in enumerate(value):
            yield from leaves(element, f"{prefix}{index}")
    else:
        yield name, value


def differences(first: object, second: object, name: str = "") -> list[str]:
    """Return the dotted names of the leaves in which two values differ."""
    if first is second:
        return []
    one, other = dict(leaves(first, name)), dict(leaves(second, name))
    return [
        key
        for key in one | other
        if not np.array_equal(np.asarray(one.get(key)), np.asarray(other.get(key)))
    ]
