"""MAP++ input files: line dictionary, nodes, lines and the repeat option.

Source of the format: MAP++ documentation (input file and line flags), M. Masciola, National
Renewable Energy Laboratory, and MAP++ as OpenFAST 5 runs it. MAP++ reads neither titles nor
labels: the position decides which section, column or node is meant.
"""

from __future__ import annotations

import re
from collections import Counter
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.atomic import write_file
from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_lines, head_text
from fowtio.formats.mooring.common import (
    MooringFile,
    check_width,
    line_types,
    possible_system,
    row_text,
    rule,
    static_problems,
)
from fowtio.formats.openfast.input import row_tokens, tokens
from fowtio.formats.openfast.syntax import included_lines
from fowtio.formats.recording import Cells
from fowtio.formats.text import is_number, number_at
from fowtio_model.conventions import about_axis
from fowtio_model.mooring.system import MooringSystem

_COLUMNS = {
    "line types": "linetype diam massdeninair ea cb cintdamp ca cdn cdt",
    "nodes": "node type x y z m v fx fy fz",
    "lines": "line linetype unstrlen nodeanch nodefair",
    "options": "",
    "indented options": "",
}
_HEADER_LINES = 3  # of each section: title, names of the columns, and units
_ANCHOR_ROW = re.compile(r"\s*\d+\s+fix(ed)?\s", re.IGNORECASE)
_LEAST_STRAIN = 1e-11
_MOST_REPEATS = 72
_KINDS = {"fix": "fixed", "fixed": "fixed", "vessel": "vessel", "connect": "connect"}
_WORDS = {"fixed": "Fix", "vessel": "Vessel", "connect": "Connect"}
# The first versions of MAP took the axial stiffness in kN. Files of later versions kept the heading
# for newtons; no chain, wire or fibre rope is softer than this per mass.
_SOFTEST = 1e5  # N m/kg


class MapNode(NamedTuple):
    """A node, with its position (3,) [m], mass [kg], volume [m³] and external force (3,) [N]."""

    kind: str
    position: np.ndarray
    mass: float
    volume: float
    force: np.ndarray


class MapLine(NamedTuple):
    """A line between two indices of nodes, in SI units.

    The `seabed_offset` is the depth at which this line rests, less the water depth.
    """

    anchor: int
    fairlead: int
    length: float
    mass_per_length: float
    diameter: float
    axial_stiffness: float
    seabed_friction: float
    seabed_offset: float


def read_map(path: str | Path) -> MooringFile:
    """Return the sections of a MAP++ input file.

    Returns
    -------
    MooringFile
        With sections 'line types', 'nodes', 'lines', 'options', and 'indented options', which
        MAP++ skips.

    Raises
    ------
    FormatError
        A section or its two lines of headings are missing, or a row has too few columns.
    """
    path = Path(path)
    rows: dict[str, list[tuple[int, list[str]]]] = {name: [] for name in _COLUMNS}
    units = {}
    # The sections come in a fixed order, and a line of dashes begins the next one.
    sections = iter(_COLUMNS)
    section = next(sections)
    title_line = 1
    for i, line in enumerate(included_lines(path), start=1):
        words = (tokens if section == "options" else row_tokens)(line.split("!")[0])
        if i == title_line or not words:
            continue
        if i < title_line + _HEADER_LINES:
            if any(map(is_number, words)):
                expected = f"column names and units under the title of the section of {section}"
                hint = "MAP++ skips two lines here, and would lose this row; add the missing line"
                raise FormatError(path, i, expected, line, hint)
            units[section] = line.lower().split()
        elif section == "options" and line[0].isspace():
            rows["indented options"].append((i, Cells(words, path, i)))
        elif section != "options" and words[0].startswith("-"):
            section = next(sections)
            title_line = i
        else:
            rows[section].append((i, Cells(words, path, i)))
    columns = {name: names.split() for name, names in _COLUMNS.items()}
    file = MooringFile(path=path, columns=columns, units=units, rows=rows)
    check_width(file, {"line types": 5, "nodes": 10, "lines": 5})
    return file


def map_mooring(
    file: MooringFile, *, depth: float, gravity: float, density: float
) -> MooringSystem:
    """Return the mooring system of a MAP++ file.

    Nodes and lines are named 1, 2, ... in the order of their rows, as in MAP++'s T[1], T[2], ...

    Parameters
    ----------
    depth : float
        Water depth [m]. The seabed is at the deepest anchor, unless that is in the upper half
        of the water column.
    gravity : float
        Gravitational acceleration [m/s²].
    density : float
        Water density [kg/m³].

    Raises
    ------
    FormatError
        A value is invalid, a line names an unknown type or node, or the system is impossible.
    """
    file.identifiers("line types")  # raises an error for a repeated name
    points = [_node(file.path, i, row, depth) for i, row in file.rows["nodes"]]
    anchor_depths = (-position[2] for kind, position, *_ in points if kind == "fixed")
    deepest = max(anchor_depths, default=0.0)
    if deepest > depth / 2:  # MAP++ ignores the depth: a line rests at the level of its anchor
        depth = float(deepest)
    lines = [_line(file, i, row, points, depth, density) for i, row in file.rows["lines"]]
    angles = np.radians((0.0, *_repeat(file)))  # of the original lines and their copies
    with possible_system(file.path):
        return _repeated(points, lines, angles, depth, gravity, density)


def write_map(system: MooringSystem, path: str | Path) -> Path:
    """Write a mooring system as a MAP++ input file.

    The file does not hold depth, gravity and water density; OpenFAST hands them over.

    Raises
    ------
    ModelError
        The system is a stack of designs.
    """
    types, type_of_line = line_types(system)
    text = [
        rule("LINE DICTIONARY"),
        "LineType  Diam  MassDenInAir  EA  CB  CIntDamp  Ca  Cdn  Cdt",
        "(-)  (m)  (kg/m)  (N)  (-)  (Pa-s)  (-)  (-)  (-)",
    ]
    text += [f"type{k + 1}  {row_text(row)}  0  0  0  0" for k, row in enumerate(types)]
    text += [
        rule("NODE PROPERTIES"),
        "Node  Type  X  Y  Z  M  V  FX  FY  FZ",
        "(-)  (-)  (m)  (m)  (m)  (kg)  (m^3)  (N)  (N)  (N)",
    ]
    text += [_node_text(system, i) for i in range(len(system.point_names))]
    text += [
        rule("LINE PROPERTIES"),
        "Line  LineType  UnstrLen  NodeAnch  NodeFair  Flags",
        "(-)  (-)  (m)  (-)  (-)  (-)",
    ]
    for j, type_index in enumerate(type_of_line):
        ends = f"{system.end_a[j] + 1}  {system.end_b[j] + 1}"
        length = row_text([system.length[j]])
        text.append(f"{j + 1}  type{type_index + 1}  {length}  {ends}  tension_fair tension_anch")
        if system.weight_per_length[j] == 0:  # MAP++ has no catenary without weight
            text[-1] += " linear_spring"
        if system.seabed_offset[j] == np.inf:
            text[-1] += " omit_contact"
    # MAP++ balances connecting nodes to a force [N], which the rounding of the tensions must allow.
    tolerance = max(_LEAST_STRAIN * float(np.max(system.axial_stiffness, initial=0.0)), 1e-6)
    text += [rule("SOLVER OPTIONS"), "Option", "(-)", f"outer_tol {tolerance:.1e}"]
    return write_file(path, "\n".join(text) + "\n")


def _node_text(system: MooringSystem, i: int) -> str:
    """Return a row of the node table; '#' marks what MAP++ determines."""
    kind = system.point_kind[i]
    position = [repr(float(v)) for v in system.position[i]]
    force = "#  #  #"
    if kind == "connect":
        position, force = [f"#{v}" for v in position], row_text(np.asarray(system.point_force)[i])
    elif kind == "fixed" and system.position[i, 2] == -system.depth:
        position[2] = "depth"
    mass_and_volume = row_text(
        [np.asarray(system.point_mass)[i], np.asarray(system.point_volume)[i]]
    )
    return f"{i + 1}  {_WORDS[kind]}  {'  '.join(position)}  {mass_and_volume}  {force}"


def _repeat(file: MooringFile) -> list[float]:
    """Return the angles [deg] of the repeat option, at which MAP++ copies all lines.

    Raises FormatError if some directions would get more copies than others.
    """
    repeats = [(i, row) for i, row in file.rows["options"] if row[0].lower() == "repeat"]
    angles = [number_at(file.path, i, text) for i, row in repeats for text in row[1:]]
    if len(angles) > _MOST_REPEATS:  # each angle copies all lines
        expected = f"at most {_MOST_REPEATS} angles of repeat"
        raise FormatError(file.path, repeats[-1][0], expected, str(len(angles)))
    copies = Counter(round(angle, 6) % 360 for angle in (0.0, *angles))
    if len(set(copies.values())) > 1:  # doubling all lines, as for pairs of tendons, is no mistake
        angle, count = copies.most_common(1)[0]
        expected = "angles of repeat that differ from each other and from 0"
        hint = "The lines of the table already stand at 0 deg; correct or remove the angle"
        last_line, _ = repeats[-1]
        raise FormatError(
            file.path, last_line, expected, f"{count} sets of lines at {angle:g} deg", hint
        )
    return angles


def _value(path: Path, i: int, text: str) -> float:
    """Return a number that may be marked as a guess by '#'; zero for the mark alone."""
    return number_at(path, i, text.lstrip("#") or "0")


def _node(path: Path, i: int, row: list[str], depth: float) -> MapNode:
    """Read a node from the row in line `i`: label, type, X, Y, Z, M, V, FX, FY and FZ."""
    kind = _KINDS.get(row[1].lower())
    if kind is None:
        raise FormatError(path, i, "Fix, Vessel or Connect", row[1])
    position = [
        -depth if text.lower().lstrip("#") == "depth" else _value(path, i, text)
        for text in row[2:5]
    ]
    # MAP++ applies mass, volume and force to Connect nodes only.
    mass, volume, *force = (_value(path, i, t) if kind == "connect" else 0.0 for t in row[5:10])
    return MapNode(kind, np.array(position), mass, volume, np.array(force))


def _line(
    file: MooringFile, i: int, row: list[str], points: list[MapNode], depth: float, density: float
) -> MapLine:
    """Read a line from the row in line `i`: label, type, length, both nodes and flags."""
    path = file.path
    types = {cells[0].lower(): (line, cells) for line, cells in file.rows["line types"]}
    if row[1].lower() not in types:
        raise FormatError(path, i, "a line type of the file", row[1], f"Known: {', '.join(types)}")
    type_line, line_type = types[row[1].lower()]
    diameter, mass, stiffness, friction = (number_at(path, type_line, v) for v in line_type[1:5])
    friction = max(friction, 0.0)  # MAP++ accepts a negative one; the input coverage reports it
    # Early files give EA in kN. Later ones kept that heading for N, so the value must be low too.
    if "(kn)" in file.units.get("line types", [])[3:4] and stiffness < _SOFTEST * mass:
        stiffness *= 1000

    for node in row[3:5]:
        if number_at(path, i, node) not in range(1, len(points) + 1):
            hint = "MAP++ numbers the nodes by their rows, whatever their labels are"
            raise FormatError(path, i, f"a node from 1 to {len(points)}", node, hint)
    anchor, fairlead = (int(number_at(path, i, node)) - 1 for node in row[3:5])
    flags = [flag.lower() for flag in row[5:]]
    if "linear_spring" in flags:  # it has no weight, and is straight like a neutrally buoyant line
        mass = density * np.pi / 4 * diameter**2

    # In MAP++, a line rests at the level of its own anchor.
    anchor_z, fairlead_z = points[anchor].position[2], points[fairlead].position[2]
    if "omit_contact" in flags:
        offset = np.inf
    elif points[anchor].kind == "fixed" and anchor_z < fairlead_z:
        offset = -anchor_z - depth
    else:
        offset = 0.0
    length = _value(path, i, row[2])
    return MapLine(anchor, fairlead, length, mass, diameter, stiffness, friction, offset)


def _repeated(
    points: list[MapNode],
    lines: list[MapLine],
    angles: np.ndarray,
    depth: float,
    gravity: float,
    density: float,
) -> MooringSystem:
    """Return the system with all points and lines copied around the vertical axis.

    MAP++ turns the copies clockwise seen from above: a line towards 60 degrees repeated at 240
    goes towards 180.

    The `angles` [rad] begin with zero.
    """
    rotations = about_axis(-angles, 2)
    copies = range(len(angles))
    ids = range(1, len(points) + 1)
    kinds, positions, point_masses, volumes, forces = zip(*points, strict=True)
    end_a, end_b, *values = (np.array(column) for column in zip(*lines, strict=True))
    length, mass, diameter, stiffness, friction, offset = (np.tile(v, len(angles)) for v in values)
    return MooringSystem(
        point_names=tuple(f"{n}" if k == 0 else f"{n}.{k + 1}" for k in copies for n in ids),
        point_kind=kinds * len(angles),
        position=np.array([rotation @ point for rotation in rotations for point in positions]),
        point_mass=np.tile(point_masses, len(angles)),
        point_volume=np.tile(volumes, len(angles)),
        point_force=np.array([rotation @ force for rotation in rotations for force in forces]),
        line_names=tuple(str(k + 1) for k in range(len(angles) * len(lines))),
        end_a=np.concatenate([end_a + k * len(points) for k in copies]),
        end_b=np.concatenate([end_b + k * len(points) for k in copies]),
        length=length,
        mass_per_length=mass,
        diameter=diameter,
        axial_stiffness=stiffness,
        seabed_friction=friction,
        seabed_offset=offset,
        depth=depth,
        gravity=gravity,
        density=density,
    )


def _recognises(path: Path, head: bytes) -> bool:
    # MoorDyn has the same rows of anchors, but its lines have a number of segments.
    return (
        any(map(_ANCHOR_ROW.match, head_lines(head))) and "numsegs" not in head_text(head).lower()
    )


def _describe(file: MooringFile) -> list[tuple[str, str]]:
    """Return a summary of a MAP++ file, as pairs of label and text."""
    # A row is a line number with its cells. The second cell of a node is its type.
    kinds = Counter(row[1].lower() for _, row in file.rows["nodes"])
    repeat = ", ".join(f"{a:g}" for a in _repeat(file)) or "no"
    return [
        ("line types", ", ".join(row[0] for _, row in file.rows["line types"])),
        ("nodes", ", ".join(f"{n} {kind}" for kind, n in kinds.items())),
        ("lines", f"{len(file.rows['lines'])}, repeated at {repeat} deg (clockwise)"),
        ("water", "depth, density and gravity come from the deck"),
    ]


def _problems(file: MooringFile) -> list[str]:
    """Return the error, if any, that prevents solving the mooring system of the file."""
    heights = [(i, row[4]) for i, row in file.rows["nodes"]]  # Z: a number or "depth"
    stated = [(i, text) for i, text in heights if text.lower().lstrip("#") != "depth"]
    try:
        deepest = max((-_value(file.path, i, text) for i, text in stated), default=0.0)
        # The depth may be the deck's. Lines that fail in the shallowest water fail in any.
        lacks_depth = len(stated) < len(heights)
        depth = deepest + 1.0 if lacks_depth else deepest
        system = map_mooring(file, depth=depth, gravity=9.80665, density=1025.0)
    except FormatError as error:
        return [str(error)]
    # That does not hold for the equilibrium of free points.
    return [] if lacks_depth and system.points["connect"].size else static_problems(system)


MAP = Format(
    name="MAP++ input file",
    recognises=_recognises,
    read=read_map,
    describe=_describe,
    problems=_problems,
)
