"""The quasi-static mooring lines in the platform file of FAST v7."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.formats.format import Format
from fowtio.formats.mooring.common import radial_system, static_problems
from fowtio.formats.openfast.input import InputTable, gives, read_input
from fowtio_model.mooring.system import MooringSystem

_COLUMNS = """
LRadAnch LAngAnch LDpthAnch LRadFair LAngFair LDrftFair LUnstrLen LDiam LMassDen LEAStff LSeabedCD
"""


def read_platform_lines(path: str | Path) -> InputTable:
    """Return the table of the mooring lines, with one row for each.

    Raises
    ------
    FormatError
        The table is malformed, or the lines are those of a user's routine.
    """
    source = read_input(path)
    if count := source.integer("NumLines"):
        source.choice("LineMod", (1,), "LineMod 1, because a user's routine cannot be read")
    return source.table(header="LRadAnch", rows=count, columns=_COLUMNS)


def platform_mooring(
    table: InputTable, *, depth: float, gravity: float, density: float
) -> MooringSystem:
    """Return the mooring system of the table, for the water depth [m], gravity and density.

    Raises
    ------
    FormatError
        A value is no number, or the system is impossible.
    """
    column = {name: table.numbers(name) for name in _COLUMNS.split()}
    friction = column["LSeabedCD"]  # a negative one switches the contact with the seabed off
    return radial_system(
        table.path,
        column,
        diameter=column["LDiam"],
        axial_stiffness=column["LEAStff"],
        seabed_friction=friction.clip(0.0),
        seabed_offset=np.where(friction < 0, np.inf, column["LDpthAnch"] - depth),
        depth=depth,
        gravity=gravity,
        density=density,
    )


def _problems(table: InputTable) -> list[str]:
    if not table.rows:
        return []
    depth = table.numbers("LDpthAnch").max()
    return static_problems(platform_mooring(table, depth=depth, gravity=9.80665, density=1025.0))


FAST7_PLATFORM = Format(
    name="FAST v7 platform file",
    recognises=gives("PtfmLdMod", "NumLines"),
    read=read_platform_lines,
    describe=lambda table: [("mooring lines", str(len(table)))],
    problems=_problems,
)
