"""FEAMooring input files: lines between an anchor and a fairlead, as quasi-static catenaries.

Source of the format: the files of the FAST v8 certification tests. A line is given by radius, angle
and depth of both ends.
"""

from __future__ import annotations

from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_lines
from fowtio.formats.mooring.common import radial_system, static_problems
from fowtio.formats.openfast.input import is_rule, tokens
from fowtio.formats.recording import name_values, take
from fowtio.formats.text import is_number, number, read_lines
from fowtio_model.mooring.system import MooringSystem

_NAMES = (
    *("LEAStiff", "LMassDen", "LDMassDen", "LUnstrLen", "LRadAnch", "LAngAnch", "LDpthAnch"),
    *("LRadFair", "LAngFair", "LDrftFair"),
)


@dataclass(frozen=True, eq=False, kw_only=True)
class FeaMooringFile:
    """Lines of a FEAMooring file.

    Attributes
    ----------
    lines : tuple of dict
        Value by name: LEAStiff [N], LMassDen and LDMassDen [kg/m], LUnstrLen [m], and radius [m],
        angle [deg] and depth [m] of anchor and fairlead.
        If given, also LineCI [kg/m] and LineCD [kg/m²].
    """

    path: Path
    lines: tuple[dict[str, float], ...]


def read_feamooring(path: str | Path) -> FeaMooringFile:
    """Return the properties of the mooring lines in a FEAMooring input file.

    Raises
    ------
    FormatError
        The file has no section of a mooring line, or such a section lacks a value.
    """
    path = Path(path)
    mooring_lines: list[dict[str, float]] = []
    starts: list[int] = []
    # Each section MOORING LINES begins a line, whose inputs have the form "value name".
    for i, text in enumerate(read_lines(path), start=1):
        if is_rule(text):
            if "mooring lines" in text.lower():
                mooring_lines.append({})
                starts.append(i)
            continue
        parts = tokens(text)
        for value, name in pairwise(parts):
            if mooring_lines and name in (*_NAMES, "LineCI", "LineCD") and is_number(value):
                mooring_lines[-1][name] = number(value)
                take(path, i)  # records the input as used, for the input coverage
                name_values(path, i, [name])

    for i, line in zip(starts, mooring_lines, strict=True):
        if missing := [name for name in _NAMES if name not in line]:
            raise FormatError(path, i, f"{', '.join(missing)} of this line", "none")
    if not mooring_lines:
        raise FormatError(path, None, "sections 'MOORING LINES n'", "none")
    return FeaMooringFile(path=path, lines=tuple(mooring_lines))


def feamooring_mooring(
    file: FeaMooringFile, *, depth: float, gravity: float, density: float
) -> MooringSystem:
    """Return the mooring system of a FEAMooring file.

    Parameters
    ----------
    depth : float
        Water depth [m].
    gravity : float
        Gravitational acceleration [m/s²].
    density : float
        Water density [kg/m³].

    Raises
    ------
    FormatError
        The values do not describe a possible mooring system.
    """
    column = {name: np.array([line[name] for line in file.lines]) for name in _NAMES}
    return radial_system(
        file.path,
        column,
        # LDMassDen is the displaced mass per length.
        diameter=np.sqrt(4 / np.pi * column["LDMassDen"] / density),
        axial_stiffness=column["LEAStiff"],
        seabed_friction=np.zeros(len(file.lines)),
        depth=depth,
        gravity=gravity,
        density=density,
    )


def _describe(file: FeaMooringFile) -> list[tuple[str, str]]:
    lengths = ", ".join(f"{line['LUnstrLen']:g}" for line in file.lines)
    return [("lines", f"{len(file.lines)}, {lengths} m long")]


def _problems(file: FeaMooringFile) -> list[str]:
    depth = max((line["LDpthAnch"] for line in file.lines), default=0.0)
    return static_problems(feamooring_mooring(file, depth=depth, gravity=9.80665, density=1025.0))


FEAMOORING = Format(
    name="FEAMooring input file",
    recognises=lambda path, head: any(
        is_rule(line) and "mooring lines 1" in line.lower() for line in head_lines(head)
    ),
    read=read_feamooring,
    describe=_describe,
    problems=_problems,
)
