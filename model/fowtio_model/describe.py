"""Units of dataclass fields, and dataclasses in one line instead of all their numbers."""

from __future__ import annotations

from dataclasses import MISSING, field, fields, is_dataclass
from typing import Any

import numpy as np

_LONGEST = 60  # characters of one value


def quantity(unit: str = "", *, key: str = "", default: Any = MISSING) -> Any:
    """Declare the unit of a dataclass field.

    Parameters
    ----------
    unit : str
        Unit of the field, "-" for a dimensionless number, "" for none.
    key : str
        Name of the field in JSON documents, by default that of the field.
    default : optional
        Default value of the field; without it, the field is required.

    Examples
    --------
    >>> @dataclass(frozen=True, kw_only=True)
    ... class Whirl:
    ...     backward: float = quantity("Hz")
    """
    return field(default=default, metadata={"unit": unit, "key": key})


def internal(default: Any = MISSING) -> Any:
    """Declare a dataclass field that JSON documents leave out, such as large arrays."""
    return field(default=default, metadata={"internal": True})


class reported(property):
    """A property that JSON documents hold beside the fields of its dataclass."""


def brief_repr(self: Any) -> str:
    """Return a dataclass in one line.

    Assign it to `__repr__` of a dataclass that holds large arrays.

    Returns
    -------
    str
        Class and fields: short values, the shapes of arrays, the classes of other dataclasses.
    """
    values = (f"{item.name}={_brief(getattr(self, item.name))}" for item in fields(self))
    return f"{type(self).__name__}({', '.join(values)})"


def _brief(value: Any) -> str:
    """Return a value in at most `_LONGEST` characters."""
    if isinstance(value, np.ndarray) and value.ndim:
        return f"<array {' x '.join(map(str, value.shape))}>"
    if is_dataclass(value):
        return f"<{type(value).__name__}>"
    if hasattr(value, "__fspath__"):  # a path; the physics does not import pathlib
        return repr(value.name)
    if isinstance(value, tuple | list | dict) and value:
        # A short collection shows its items, and any other only their number and type.
        items = list(value.values()) if isinstance(value, dict) else value
        few = len(items) <= 3 and not is_dataclass(items[0])
        text = f"({', '.join(map(_brief, items))})" if few else ""
        return text if 0 < len(text) <= _LONGEST else f"<{len(items)} {type(items[0]).__name__}>"
    text = f"{value:.6g}" if isinstance(value, float) else repr(value)
    return text if len(text) <= _LONGEST else f"{text[: _LONGEST - 4]}...{text[-1]}"
