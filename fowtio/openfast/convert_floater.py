"""Conversion of the HydroDyn, SeaState and mooring input files to OpenFAST 5.

Each public function writes the file of one module and returns its quoted path.
"""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.atomic import path_inside, write_file
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.hydrodyn import HydroDyn, additional_arrays
from fowtio.formats.deck.layouts import (
    AXIAL,
    JOINTS,
    MEMBERS,
    PRIMARY,
    SECTIONS,
    coefficient_columns,
)
from fowtio.formats.deck.morison import coefficient_table
from fowtio.formats.deck.seastate import DeckSea
from fowtio.formats.mooring.common import MooringFile, rule
from fowtio.formats.mooring.feamooring import read_feamooring
from fowtio.formats.mooring.moordyn import read_moordyn, write_moordyn
from fowtio.formats.openfast.edit import moved, set_matrix, set_table, set_values
from fowtio.formats.openfast.input import read_input, unquote
from fowtio.formats.openfast.syntax import included_lines
from fowtio.formats.text import is_number, number, read_text
from fowtio.openfast.forms import filled, form, row_text, with_rows, write_moved
from fowtio_model.mooring.system import LineDynamics, MooringSystem

_GRID_MARGIN = 10.0  # m around the members
_COURANT = 0.15  # time step of MoorDyn over the travel time of an axial wave in one segment
_CONNECT = re.compile(
    r"^([ \t]*\d+\s+)con(nect)?(?=\s)", re.IGNORECASE | re.MULTILINE
)  # now "Free"
_MOORDYN_COLUMNS = {  # of version 2, by their index in version 1; None is the new column EI
    "line types": (0, 1, 2, 3, 4, None, 7, 5, 8, 6),
    "points": (0, 1, 2, 3, 4, 5, 6, 10, 11),
    "lines": (0, 1, 4, 5, 2, 3, 6),
}


def convert_hydrodyn(deck: Deck, hydro: HydroDyn, sea: DeckSea, folder: Path) -> str:
    """Write HydroDyn's file for OpenFAST 5 into `folder`, and return its quoted path."""
    source = hydro.input
    values = {"PotMod": str(int(hydro.potential_flow))}
    if not source.has("HstMod"):  # earlier versions follow the free surface if waves are stretched
        values["HstMod"] = str(min(sea.input.integer("WaveStMod", 0), 1))
    if source.number("RdtnDT", None) not in (None, read_input(deck.path, PRIMARY).number("DT")):
        values["RdtnDT"] = '"DEFAULT"'  # OpenFAST 5 accepts only the main time step
    # A bundled template receives the values of the old file, overridden by those above.
    text = filled(form("HydroDyn.dat"), source, values)
    for name, matrix in _added_loads(hydro).items():
        text = set_matrix(text, name, matrix, digits=9)

    # The member coefficients have one table for each MCoefMod.
    simple, depth, member = (coefficient_table(source, model) for model in (1, 2, 3))
    for count_name, table in {
        "NAxCoef": source.table("NAxCoef", columns=AXIAL),
        "NJoints": source.table("NJoints", columns=JOINTS),
        "NPropSetsCyl": source.table("NPropSets", columns=SECTIONS),
        "NCoefMembersCyl": member,
        "NMembers": source.table("NMembers", columns=MEMBERS),
    }.items():
        text = with_rows(text, count_name, table)
    # A question mark follows the column names that only some versions of HydroDyn have.
    columns = ["Dpth", *coefficient_columns("Dpth").replace("?", "").split()]
    text = with_rows(text, "NCoefDpthCyl", depth, columns)
    for count_name in ("NFillGroups", "NMGDepths"):
        text = set_table(text, count_name, [" ".join(row) for row in source.table(count_name).rows])

    # The simple coefficients have no row count; their one row follows the heading and the units.
    lines = text.split("\n")
    heading = next(i for i, line in enumerate(lines) if line.startswith("SimplCd "))
    lines[heading + 2] = row_text(lines[heading].split(), simple, simple.rows[0])
    return write_moved("\n".join(lines), source.path, folder, "HydroDyn.dat")


def _added_loads(hydro: HydroDyn) -> dict[str, np.ndarray]:
    """Return AddF0 and the additional matrices.

    Before OpenFAST 2.6, AddF0 is a row, and AddCLin contains the restoring moment of the ballast,
    which HydroDyn now computes itself.
    """
    loads = additional_arrays(hydro.input, hydro.files)
    # For an old file, the deck reader has already subtracted that moment in `hydro.stiffness`.
    return loads if hydro.restores_ballast else loads | {"AddCLin": hydro.stiffness}


def convert_seastate(deck: Deck, hydro: HydroDyn, sea: DeckSea, folder: Path) -> str:
    """Convert the wave and current input, which is part of HydroDyn's file up to OpenFAST 3."""
    source = sea.input
    text = filled(
        form("SeaState.dat"), source, {} if source.has("NX") else _grid(hydro, deck.depth)
    )
    return write_moved(text, source.path, folder, "SeaState.dat")


def _grid(hydro: HydroDyn, depth: float) -> dict[str, str]:
    """Return a wave kinematics grid that contains all members."""
    members = hydro.members
    x, y, z = np.abs([*members.points, np.zeros(3)]).max(axis=0) + _GRID_MARGIN
    grid = {"X_HalfWidth": x, "Y_HalfWidth": y, "Z_Depth": min(z, depth)}
    grid |= {"NX": 11, "NY": 2, "NZ": 20}
    return {name: f"{value:g}" for name, value in grid.items()}


def convert_feamooring(system: MooringSystem, source: Path, folder: Path) -> str:
    """Write the lines of FEAMooring for MoorDyn, because FEAMooring fails in OpenFAST 5.0.0.

    Number of elements, drag and inertia are kept. MoorDyn's segments are critically damped.
    """
    lines = read_feamooring(source).lines
    inertia, drag = (np.array([line.get(n, 0.0) for line in lines]) for n in ("LineCI", "LineCD"))
    displaced_mass = np.array([line["LDMassDen"] for line in lines])
    zero = np.zeros(len(lines))
    # FEAMooring's coefficients have dimensions: LineCD = ½ ρ D Cd and LineCI = ρ A (1 + Ca).
    dynamics = LineDynamics(
        drag=2 * drag / (system.density * system.diameter),
        axial_drag=zero,
        added_mass=np.maximum(inertia / displaced_mass - 1, 0),
        axial_added_mass=zero,
        damping=zero - 1,  # a negative value is a damping ratio
    )
    segments = read_input(source).integer("NumElem")
    path = path_inside(folder, "MoorDyn.dat")
    write_moordyn(replace(system, dynamics=dynamics), path, segments=segments)

    # MoorDyn's time step is a fraction of the time in which an axial wave crosses one segment.
    axial_wave_speed = np.sqrt(system.axial_stiffness / system.mass_per_length)
    step = _COURANT * np.min(system.length / segments / axial_wave_speed)
    write_file(path, set_values(read_text(path), {"dtM": f"{step:.2g}"}))
    return convert_moordyn(path, folder)


def convert_moordyn(path: Path, folder: Path) -> str:
    """Convert a MoorDyn file; its output channels become the tensions at both ends of all lines.

    The new file is written into `folder`, and its quoted path is returned for the main file.

    Raises
    ------
    FormatError
        A file of version 1 has point forces or line control, for which version 2 has no column.
    """
    file = read_moordyn(path)
    is_version_1 = "fx" in file.columns["points"]  # only that version has point forces
    lines = _reordered(file) if is_version_1 else without_outputs(file, folder)
    lines += tension_outputs(file)
    # The point type Connect is now called Free.
    return write_moved(_CONNECT.sub(r"\1Free", "\n".join(lines)), path, folder, "MoorDyn.dat")


def tension_outputs(file: MooringFile) -> list[str]:
    """Return the last section of a MoorDyn file, with the tensions at both ends of all lines."""
    tensions = [f"{end}Ten{row[0]}" for end in ("Fair", "Anch") for _, row in file.rows["lines"]]
    return [rule("OUTPUTS"), *tensions, "END", rule("need this line")]


def without_outputs(file: MooringFile, folder: Path) -> list[str]:
    """Return the text lines of a MoorDyn 2 file before its outputs, with paths from `folder`."""
    lines = included_lines(file.path)
    # The stiffness EA (fourth column) and the options may hold unquoted file names.
    # Rows and options are stored with their line number, counted from 1.
    stiffnesses = [(line, row[3]) for line, row in file.rows["line types"]]
    for line, cell in (*stiffnesses, *file.options.values()):
        if not is_number(cell):
            adapted = unquote(moved(f'"{cell}"', file.path.parent, folder))
            lines[line - 1] = lines[line - 1].replace(cell, adapted, 1)
    last = max(line for rows in (*file.rows.values(), file.options.values()) for line, _ in rows)
    return lines[:last]


def _reordered(file: MooringFile) -> list[str]:
    """Return the lines of a MoorDyn 1 file with the columns of version 2."""
    _require_zero(file, "points", slice(7, 10), "FX, FY and FZ")
    if "ctrlchan" in file.columns["lines"]:
        _require_zero(file, "lines", slice(7, 8), "CtrlChan")
    lines = [rule("MoorDyn v2 input"), f"Converted from {file.path.name}"]
    for section, order in _MOORDYN_COLUMNS.items():
        # Each row is paired with its cell in the new column EI, which is None in `order`.
        headings = [(file.columns[section], "EI"), (file.units[section], "(N-m^2)")]
        lines.append(rule(section.upper()))
        for row, ei_cell in headings + [(row, "0") for _, row in file.rows[section]]:
            cells = dict(enumerate(row))
            lines.append("  ".join(ei_cell if k is None else cells.get(k, "-") for k in order))
    # The options are copied as they are; each is stored with its line number, counted from 1.
    original = included_lines(file.path)
    return [*lines, rule("OPTIONS"), *(original[k - 1] for k, _ in file.options.values())]


def _require_zero(file: MooringFile, section: str, columns: slice, names: str) -> None:
    for line, row in file.rows[section]:
        if any(number(cell) for cell in row[columns]):
            hint = "MoorDyn 2 has no such column; fowtio openfast --as-is runs the deck as it is"
            raise FormatError(file.path, line, f"zero for {names}", " ".join(row), hint)
