"""Nested frozen dataclasses as values: comparison and changed copies."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator
from dataclasses import fields, is_dataclass, replace
from typing import Any

import numpy as np

from fowtio_model.names import suggestion

_PLAIN = (str, bytes, int, float, complex, np.generic)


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
    """Return the dotted names of the fields in which two nested dataclasses differ.

    `name` is the dotted name of the two values themselves. A tuple or an array is one field.
    """
    if first is second:
        return []
    if is_dataclass(first) and type(first) is type(second):
        prefix = f"{name}." if name else ""
        names: list[str] = []
        for key in (item.name for item in fields(first)):
            names += differences(getattr(first, key), getattr(second, key), prefix + key)
        return names
    if isinstance(first, tuple) and isinstance(second, tuple):  # they may be ragged
        same = len(first) == len(second) and not any(map(differences, first, second, strict=True))
        return [] if same else [name]
    return [] if np.array_equal(np.asarray(first), np.asarray(second)) else [name]


def fingerprint(
    *values: object, packages: tuple[str, ...] | None = None, omitted: tuple[str, ...] = ()
) -> bytes:
    """Return a key that is equal for equal contents, whatever the identity of the objects.

    With `packages`, only plain data and the dataclasses of these top-level packages are accepted.
    Without them, any other object counts by its `repr`. Fields with an `omitted` name do not count.

    Raises
    ------
    TypeError
        `packages` are given, and a value is neither plain data nor a dataclass of theirs.
    """
    digest = hashlib.sha256()

    def add(value: object) -> None:
        # Shapes and lengths enter the digest, so that other nestings of equal numbers differ.
        kind = type(value)
        if isinstance(value, np.ndarray) and not value.dtype.hasobject:
            digest.update(f"{value.dtype.str}{value.shape}".encode() + value.tobytes())
        elif isinstance(value, tuple | list | dict):
            digest.update(f"({len(value)}:".encode())
            for item in value.items() if isinstance(value, dict) else value:
                add(item)
        elif is_dataclass(value) and (not packages or kind.__module__.split(".")[0] in packages):
            digest.update(kind.__name__.encode())
            add([getattr(value, item.name) for item in fields(value) if item.name not in omitted])
        elif not packages or value is None or isinstance(value, _PLAIN) or _is_path(value):
            digest.update(f"{value!r},".encode())
        else:
            raise TypeError(f"the content of a {kind.__name__} is not known")

    add(values)
    return digest.digest()


def _is_path(value: object) -> bool:
    return hasattr(value, "__fspath__")


def element(value: Any, path: str) -> Any:
    """Return the element with a dotted name as in `changed`, or None if there is none."""
    for name in path.split("."):
        if name.isdigit() and isinstance(value, tuple | np.ndarray):
            value = value[int(name)] if int(name) < len(value) else None
        else:
            value = getattr(value, name, None)
    return value


def changed(value: Any, path: str, change: Callable[[Any], Any]) -> Any:
    """Return a copy in which a function is applied to the element with a dotted name.

    The name consists of dataclass fields and indices, as in "mooring.length.0". A number that
    replaces an array fills it. Unchanged parts are shared with the original.

    Raises
    ------
    ValueError
        There is no such element, or the new value does not fit.
    """
    if not path:
        return _like(value, change(value))
    name, _, rest = path.partition(".")
    if is_dataclass(value) and not isinstance(value, type):
        names = [item.name for item in fields(value)]
        if name not in names:
            kind = type(value).__name__
            raise ValueError(f"{kind} has no field {name!r}; {suggestion(name, names)}")
        return replace(value, **{name: changed(getattr(value, name), rest, change)})
    if not isinstance(value, tuple | np.ndarray):
        raise ValueError(f"the part before {name!r} is {value!r}, which has no elements")
    if not name.isdigit() or int(name) >= len(value):
        raise ValueError(f"{name!r} is not an index of {len(value)} elements, counted from 0")
    elements = list(value)
    elements[int(name)] = changed(value[int(name)], rest, change)
    return tuple(elements) if isinstance(value, tuple) else np.array(elements)


def _like(old: object, new: Any) -> object:
    """Convert a new value to the numeric type and shape of the `old` one that it replaces.

    A number fills an array. Only another dataclass or None may replace a dataclass.
    """
    if is_dataclass(old) and not (new is None or is_dataclass(new)):
        raise ValueError(f"the value is {new!r}, expected {type(old).__name__}")
    if isinstance(old, float):
        return float(new)
    if not isinstance(old, np.ndarray):
        return new
    if np.shape(new) not in ((), old.shape):
        raise ValueError(f"the value has shape {np.shape(new)}, expected a number or {old.shape}")
    return np.full(old.shape, new, dtype=old.dtype)
