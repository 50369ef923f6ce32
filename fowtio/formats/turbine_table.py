"""Turbine matrices by wind speed (JSON).

Linearisations reduced to one set of matrices per wind speed.

Keys: `title`, `degrees_of_freedom` (the six platform motions, then tower modes) and
`operating_points`, each with `wind_speed` [m/s], `rotor_rpm`, `pitch_deg`, `mass`, `damping`,
`stiffness` (q x q), `force` (platform motions, or all q), `tower_top` (tower-mode coordinates at
which the force holds), `wind_force` (q) per m/s. SI, about the origin at still water; other keys
are ignored.
"""

from __future__ import annotations

import reprlib
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.bounded import parse_json
from fowtio.formats.format import Format, head_text
from fowtio.formats.text import read_lines
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.turbine.linearisation.table import TurbineTable

_KEYS = (
    "wind_speed",
    "rotor_rpm",
    "pitch_deg",
    "mass",
    "damping",
    "stiffness",
    "force",
    "tower_top",
    "wind_force",
)


def read_turbine_table(path: str | Path) -> TurbineTable:
    """Return a table of turbine matrices.

    Raises
    ------
    FormatError
        A key, a number or a shape is wrong.
    """
    path = Path(path)
    data = parse_json(path, "\n".join(read_lines(path)))
    if not isinstance(data, dict):
        raise FormatError(path, expected="a JSON object", found=reprlib.repr(data))
    for key, kind, words in (
        ("operating_points", dict, "objects"),
        ("degrees_of_freedom", str, "names"),
    ):
        items = data.get(key, [])
        if not (items and isinstance(items, list) and all(isinstance(x, kind) for x in items)):
            found = reprlib.repr(items) if items else "none"
            raise FormatError(path, expected=f"a list of {words} as {key}", found=found)

    dofs, points = tuple(data["degrees_of_freedom"]), data["operating_points"]
    rows = [_row(path, dofs, k, point) for k, point in enumerate(points, start=1)]
    try:
        stacked = {name: np.array([r[name] for r in rows]) for name in rows[0]}
        return TurbineTable(
            dofs=dofs, **stacked, source=f"{data.get('title') or path.stem} ({path.name})"
        )
    except ValueError as error:
        raise FormatError(
            path, expected="operating points of one shape, wind speeds ascending", found=str(error)
        ) from None


def _row(
    path: Path, dofs: tuple[str, ...], number: int, point: dict[str, Any]
) -> dict[str, np.ndarray]:
    """Check operating point `number` of the file and return it as fields of `TurbineTable`."""
    size = len(dofs)
    tower_modes = len(dofs) - len(PLATFORM_DOFS)
    missing = [key for key in _KEYS if key not in point]
    if missing:
        raise FormatError(
            path, expected=f"{', '.join(missing)} in operating point {number}", found="none"
        )
    try:
        value = {key: np.array(point[key], dtype=float) for key in _KEYS}
    except (TypeError, ValueError) as error:
        raise FormatError(
            path, expected=f"numbers in operating point {number}", found=str(error)
        ) from None

    value["tower_top"] = np.atleast_1d(value["tower_top"])
    # The file may omit the forces on the tower modes.
    if value["force"].shape == (len(PLATFORM_DOFS),):
        value["force"] = np.append(value["force"], np.zeros(tower_modes))
    shapes = {
        "mass": (size, size),
        "damping": (size, size),
        "stiffness": (size, size),
        "wind_force": (size,),
        "force": (size,),
        "tower_top": (tower_modes,),
    }
    wrong = [key for key, shape in shapes.items() if value[key].shape != shape]
    wrong += [key for key in _KEYS if not np.all(np.isfinite(value[key]))]
    if wrong:
        raise FormatError(
            path,
            expected=f"{size} degrees of freedom and finite numbers in operating point {number}",
            found=f"otherwise in {', '.join(dict.fromkeys(wrong))}",
        )

    value["rotor_speed"] = value.pop("rotor_rpm") * np.pi / 30
    value["blade_pitch"] = np.radians(value.pop("pitch_deg"))
    # The force holds at this displacement: the platform at rest and the tower deflected.
    value["point"] = np.append(np.zeros(len(PLATFORM_DOFS)), value.pop("tower_top"))
    return value


def _recognises(path: Path, head: bytes) -> bool:
    return (
        head_text(head).lstrip().startswith("{")
        and '"degrees_of_freedom"' in head_text(head)
        and '"operating_points"' in head_text(head)
    )


def _describe(table: TurbineTable) -> list[tuple[str, str]]:
    return [
        ("source", table.source),
        ("degrees of freedom", ", ".join(table.dofs)),
        ("operating points", f"{len(table.wind_speed)}, {table.span}"),
        ("rotor speed", f"up to {table.rotor_speed.max() * 30 / np.pi:.4g} rpm"),
    ]


TURBINE_TABLE = Format(
    name="Turbine matrices by wind speed (JSON)",
    recognises=_recognises,
    read=read_turbine_table,
    describe=_describe,
)
