"""Results as JSON: any dataclass, with the units that its fields declare.

Fields declare them by `fowtio_model.describe.quantity`.
"""

from __future__ import annotations

import json
import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, is_dataclass
from pathlib import Path
from typing import Any

from fowtio import __version__
from fowtio.alerts import INFO, by_cause
from fowtio.report.document import Document
from fowtio_model.describe import reported


def to_json(document: Document) -> str:
    """Return the data of a document with version, alerts, files and units as one JSON object."""
    return json.dumps(plain(document), indent=1, allow_nan=False)


def _object(document: Document) -> dict[str, Any]:
    """Return the JSON object of a document, before its values are converted by `plain`."""
    data = {"version": __version__, **document.data}
    notes = [alert for alert in document.alerts if alert.severity == INFO]
    data.setdefault("alerts", [*by_cause(document.alerts), *notes])
    data.setdefault("files", document.files)
    stated = data.pop("units", {})  # these override the units that dataclasses declare
    return {**data, "units": _units(data) | stated}


def plain(value: Any) -> Any:
    """Return any value as JSON data.

    Dataclasses and mappings become objects, arrays and other iterables lists, paths texts. Infinite
    numbers and not-a-number become null.
    """
    if value is None or isinstance(value, str | bool | int):
        return value
    if isinstance(value, float):
        return float(value) if math.isfinite(value) else None
    if isinstance(value, Path):
        return str(value)
    if hasattr(value, "tolist"):  # arrays and numbers of numpy
        return plain(value.tolist())
    if isinstance(value, Document):
        return plain(_object(value))
    if is_dataclass(value):
        return {key: plain(getattr(value, name)) for name, key, _ in _entries(value)}
    if isinstance(value, Mapping):
        return {str(key): plain(item) for key, item in value.items()}
    if isinstance(value, Iterable):
        return [plain(item) for item in value]
    raise TypeError(f"{type(value).__name__} has no form in JSON")


def _entries(value: Any) -> Iterator[tuple[str, str, str]]:
    """Yield attribute name, JSON key and unit of the public fields and `reported` properties."""
    for item in fields(value):
        if not item.metadata.get("internal"):
            yield item.name, item.metadata.get("key") or item.name, item.metadata.get("unit", "")
    for name in dir(type(value)):
        if isinstance(getattr(type(value), name), reported):
            yield name, name, ""


def _units(value: Any) -> dict[str, str]:
    """Return the units that the dataclasses within a value declare, by JSON key.

    A key that recurs with another unit is listed again as "parent.key".
    """
    if is_dataclass(value) and not isinstance(value, Document):
        units = {key: unit for _, key, unit in _entries(value) if unit}
        children = [(key, getattr(value, name)) for name, key, _ in _entries(value)]
    elif isinstance(value, Mapping):
        units, children = {}, list(value.items())
    elif isinstance(value, list | tuple):
        units, children = {}, [("", item) for item in value]
    else:
        return {}
    for parent, child in children:
        for key, unit in _units(child).items():
            conflicts = units.get(key, unit) != unit
            units[f"{parent}.{key}" if conflicts else key] = unit
    return units
