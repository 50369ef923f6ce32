"""Values as two arrays of bytes, for files that anyone may have written; nothing is pickled."""

from __future__ import annotations

import json
import math
from collections.abc import Callable, Mapping
from dataclasses import fields, is_dataclass
from io import BytesIO
from types import MappingProxyType
from typing import Any

import numpy as np

NOT_STORED = MappingProxyType({"stored": False})
"""The metadata of a field that `pack` leaves out. It has its default after `unpack`."""
DAMAGED = (LookupError, TypeError, ValueError, AttributeError, RecursionError)
"""What `unpack` raises for bytes that `pack` has not returned."""


def pack(value: object, text: Callable[[str], str] = str) -> dict[str, np.ndarray]:
    """Return the structure of a value as JSON ("tree"), and the bytes of its arrays ("numbers").

    The value consists of arrays, numbers, strings, tuples, lists, dictionaries with string keys,
    dataclasses and named tuples. `text` changes each string.
    """
    numbers = BytesIO()

    def tree(item: Any) -> Any:
        if isinstance(item, str):
            return text(item)
        if isinstance(item, np.ndarray | np.generic):
            # The order in memory is kept, because the rounding of a product depends on it.
            order: Any = "F" if item.flags.fnc else "C"
            start = numbers.tell()
            numbers.write(np.asarray(item).tobytes(order))
            return {"array": [item.dtype.str, item.shape, order, start]}
        if is_dataclass(item) or hasattr(item, "_fields"):
            values = {name: tree(getattr(item, name)) for name in _stored_fields(type(item))}
            return {"class": type(item).__name__, "fields": values}
        if isinstance(item, Mapping):
            return {"dict": {key: tree(part) for key, part in item.items()}}
        if isinstance(item, list):
            return {"list": list(map(tree, item))}
        return list(map(tree, item)) if isinstance(item, tuple) else item

    structure = json.dumps(tree(value), separators=(",", ":")).encode()
    return {
        "tree": np.frombuffer(structure, np.uint8),
        "numbers": np.frombuffer(numbers.getbuffer(), np.uint8),
    }


def unpack(arrays: Mapping[str, np.ndarray], classes: Mapping[str, type]) -> Any:
    """Return the value that was packed. Only the `classes` are built, which are given by name.

    A field that its class does not have is ignored, because a later release may have added it.
    """
    numbers = arrays["numbers"]
    texts: dict[str, str] = {}  # equal texts share one object, to save memory

    def value(tree: Any) -> Any:
        match tree:
            case str():
                return texts.setdefault(tree, tree)
            case list():
                return tuple(map(value, tree))
            case {"array": [kind, shape, order, start]}:
                flat = np.frombuffer(numbers.data, kind, math.prod(shape), start).copy()
                return flat.reshape(shape, order=order)[()]  # [()] restores a scalar
            case {"class": name, "fields": stored}:
                known = (key for key in _stored_fields(classes[name]) if key in stored)
                return classes[name](**{key: value(stored[key]) for key in known})
            case {"dict": items}:
                return {key: value(item) for key, item in items.items()}
            case {"list": items}:
                return list(map(value, items))
        return tree

    return value(json.loads(arrays["tree"].tobytes()))


def by_name(*classes: type) -> dict[str, type]:
    """Return classes as `unpack` takes them."""
    return {kind.__name__: kind for kind in classes}


def _stored_fields(kind: Any) -> list[str]:
    if not is_dataclass(kind):
        return list(kind._fields)
    return [item.name for item in fields(kind) if item.init and item.metadata.get("stored", True)]
