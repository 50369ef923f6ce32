"""MAP++ input files: line dictionary, nodes, lines and the repeat option.

Source of the format: MAP++ documentation (input file and line flags), M. Masciola, National
Renewable Energy Laboratory.
"""

from __future__ import annotations

from collections import Counter
from pathlib import Path

import numpy as np

from fowtio.atomic import write_file
from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_lines
from fowtio.formats.mooring.common import (
    MooringFile,
    check_width,
    line_types,
    other_sections,
    read_sections,
    read_table,
    row_text,
    rule,
    section_name,
    with_names,
)
from fowtio.formats.text import number_at
from model.mooring.system import MooringSystem

_SECTIONS = {
    "line dictionary": "line types",
    "line types": "line types",
    "node properties": "nodes",
    "line properties": "lines",
    "solver options": "options",
}
_COLUMNS = {
    "line types": "linetype diam massdeninair ea cb cintdamp ca cdn cdt",
    "nodes": "node type x y z m v fx fy fz",
    "lines": "line linetype unstrlen nodeanch nodefair",
}
_KINDS = {"fix": "fixed", "fixed": "fixed", "vessel": "vessel", "connect": "connect"}
_WORDS = {"fixed": "Fix", "vessel": "Vessel", "connect": "Connect"}
# The first versions of MAP took the axial stiffness in kN. Files of later versions kept the heading
# for newtons; no chain, wire or fibre rope is softer than this per mass.
_SOFTEST = 1e5  # N m/kg
_REFUSED_FLAGS = {
    "linear_spring": "Lines are elastic catenaries",
    "omit_contact": "Every line has seabed contact",
    "damage_time": "Lines do not break",
}


def read_map(path: str | Path) -> MooringFile:
    """Return the sections of a MAP++ input file.

    Returns
    -------
    MooringFile
        With sections 'line types', 'nodes', 'lines' and 'options'.

    Raises
    ------
    FormatError
    """
    path = Path(path)
    sections = read_sections(path, _SECTIONS, comment="!")
    columns, units, rows = {}, {}, {}
    for name, lines in sections.items():
        columns[name], units[name], rows[name] = read_table(path, name, lines)
        columns[name] = with_names(columns[name], _COLUMNS.get(name, ""))
    others = other_sections(path, _SECTIONS)
    file = MooringFile(path=path, columns=columns, units=units, rows=rows, other_sections=others)
    check_width(file, {"line types": 5, "nodes": 10, "lines": 5})
    return file


def map_mooring(
    file: MooringFile, *, depth: float, gravity: float, density: float
) -> MooringSystem:
    """Return the mooring system of a MAP++ file.

    Lines are named 1, 2, ... in the order of MAP++'s tensions T[1], T[2], ...

    Parameters
    ----------
    depth : float
        Water depth [m]. The seabed is at the deepest anchor, unless that is in the upper half.
    gravity : float
        [m/s²]
    density : float
        Water density [kg/m³].

    Raises
    ------
    FormatError
        Also for what is not modelled: line flags LINEAR_SPRING, OMIT_CONTACT and DAMAGE_TIME,
        lengths or masses to be found by iteration.
    """
    file.identifiers("line types")
    ids = file.identifiers("nodes")
    types = {row[0].lower(): (i, row) for i, row in file.rows["line types"]}
    points = [_node(file.path, i, row, depth) for i, row in file.rows["nodes"]]
    in_kilonewtons = "(kn)" in file.units["line types"][3:4]
    lines = [_line(file.path, i, row, types, ids, in_kilonewtons) for i, row in file.rows["lines"]]
    deepest = max((-point[1][2] for point in points if point[0] == "fixed"), default=0.0)
    if deepest > depth / 2:  # MAP++ ignores the depth: a line rests at the level of its anchor
        depth = float(deepest)
    angles = np.radians((0.0, *_repeat(file)))
    try:
        return _repeated(points, ids, lines, angles, depth, gravity, density)
    except ValueError as error:
        raise FormatError(
            file.path, expected="a possible mooring system", hint=str(error)
        ) from None


def write_map(system: MooringSystem, path: str | Path) -> Path:
    """Write a mooring system as a MAP++ input file.

    The file does not hold depth, gravity and water density; OpenFAST hands them over.

    Raises
    ------
    ModelError
        The system is a stack of designs.
    """
    types, type_of_line = line_types(system)
    text = [rule("LINE DICTIONARY"), "LineType  Diam  MassDenInAir  EA  CB  CIntDamp  Ca  Cdn  Cdt"]
    text += ["(-)  (m)  (kg/m)  (N)  (-)  (Pa-s)  (-)  (-)  (-)"]
    text += [f"type{k + 1}  {row_text(row)}  0  0  0  0" for k, row in enumerate(types)]
    text += [rule("NODE PROPERTIES"), "Node  Type  X  Y  Z  M  V  FX  FY  FZ"]
    text += ["(-)  (-)  (m)  (m)  (m)  (kg)  (m^3)  (N)  (N)  (N)"]
    text += [_node_text(system, i) for i in range(len(system.point_names))]
    text += [rule("LINE PROPERTIES"), "Line  LineType  UnstrLen  NodeAnch  NodeFair  Flags"]
    text += ["(-)  (-)  (m)  (-)  (-)  (-)"]
    for j, kind in enumerate(type_of_line):
        ends = f"{system.end_a[j] + 1}  {system.end_b[j] + 1}"
        length = row_text([system.length[j]])
        text.append(f"{j + 1}  type{kind + 1}  {length}  {ends}  tension_fair tension_anch")
    text += [rule("SOLVER OPTIONS"), "Option", "(-)", "outer_tol 1e-6"]
    write_file(path, "\n".join(text) + "\n")
    return Path(path)


def _node_text(system: MooringSystem, i: int) -> str:
    """Return a row of the node table; '#' marks what MAP++ determines."""
    kind, position = system.point_kind[i], [repr(float(v)) for v in system.position[i]]
    force = "#  #  #"
    if kind == "connect":
        position, force = [f"#{v}" for v in position], row_text(np.asarray(system.point_force)[i])
    elif kind == "fixed" and system.position[i, 2] == -system.depth:
        position[2] = "depth"
    body = row_text([np.asarray(system.point_mass)[i], np.asarray(system.point_volume)[i]])
    return f"{i + 1}  {_WORDS[kind]}  {'  '.join(position)}  {body}  {force}"


def _repeat(file: MooringFile) -> list[float]:
    """Return the angles of the repeat option [deg]."""
    repeats = [(i, row) for i, row in file.rows.get("options", []) if row[0].lower() == "repeat"]
    return [number_at(file.path, i, text) for i, row in repeats for text in row[1:]]


def _value(path: Path, i: int, text: str) -> float:
    """Return a number that may be marked as unknown by '#'; zero for the mark alone."""
    return number_at(path, i, text.lstrip("#") or "0")


def _node(path: Path, i: int, row: list[str], depth: float) -> tuple:
    """Return kind, position, mass, volume and force of one node."""
    kind = _KINDS.get(row[1].lower())
    if kind is None:
        raise FormatError(path, i, "Fix, Vessel or Connect", row[1])
    position = [
        -depth if text.lower().lstrip("#") == "depth" else _value(path, i, text)
        for text in row[2:5]
    ]
    mass, volume, *force = (_value(path, i, text) for text in row[5:10])
    if kind == "connect" and any(text.startswith("#") for text in row[5:10]):
        expected = "numbers for mass, volume and forces of a Connect node"
        raise FormatError(path, i, expected, " ".join(row[5:10]))
    if kind == "vessel" and (mass or volume):
        hint = "Count them in the platform's mass"
        raise FormatError(path, i, "mass 0 and volume 0 of a Vessel node", " ".join(row[5:7]), hint)
    return kind, np.array(position), mass, volume, np.array(force) * (kind == "connect")


def _line(
    path: Path, i: int, row: list[str], types: dict, ids: list[str], in_kilonewtons: bool
) -> tuple:
    """Return ends, length, mass per length, diameter, axial stiffness and friction of one line."""
    if row[1].lower() not in types:
        raise FormatError(path, i, "a line type of the file", row[1], f"Known: {', '.join(types)}")
    for node in row[3:5]:
        if node not in ids:
            raise FormatError(path, i, "a node of the node table", node)
    for flag in row[5:]:
        if flag.lower() in _REFUSED_FLAGS:
            hint = _REFUSED_FLAGS[flag.lower()]
            raise FormatError(path, i, "line flags that fowtio models", flag, hint)
    if row[2].startswith("#"):
        hint = "A length to be found by iteration is not modelled"
        raise FormatError(path, i, "an unstretched length", row[2], hint)
    type_line, line_type = types[row[1].lower()]
    diameter, mass, stiffness, friction = (number_at(path, type_line, v) for v in line_type[1:5])
    if in_kilonewtons and stiffness < _SOFTEST * mass:
        stiffness *= 1000
    length = number_at(path, i, row[2])
    return ids.index(row[3]), ids.index(row[4]), length, mass, diameter, stiffness, friction


def _repeated(points, ids, lines, angles, depth, gravity, density) -> MooringSystem:
    """Return the system with all points and lines copied around the vertical axis.

    MAP++ turns the copies clockwise seen from above: a line towards 60 degrees repeated at 240
    goes towards 180.
    """
    turns = [
        np.array([[np.cos(a), np.sin(a), 0], [-np.sin(a), np.cos(a), 0], [0, 0, 1]]) for a in angles
    ]
    copies = range(len(angles))
    end_a, end_b, *values = (np.array(column) for column in zip(*lines, strict=True))
    length, mass, diameter, stiffness, friction = (np.tile(v, len(angles)) for v in values)
    return MooringSystem(
        point_names=tuple(f"{n}" if k == 0 else f"{n}.{k + 1}" for k in copies for n in ids),
        point_kind=tuple(p[0] for _ in copies for p in points),
        position=np.concatenate([[turn @ p[1] for p in points] for turn in turns]),
        point_mass=np.tile([p[2] for p in points], len(angles)),
        point_volume=np.tile([p[3] for p in points], len(angles)),
        point_force=np.concatenate([[turn @ p[4] for p in points] for turn in turns]),
        line_names=tuple(str(k + 1) for k in range(len(angles) * len(lines))),
        end_a=np.concatenate([end_a + k * len(points) for k in copies]),
        end_b=np.concatenate([end_b + k * len(points) for k in copies]),
        length=length,
        mass_per_length=mass,
        diameter=diameter,
        axial_stiffness=stiffness,
        seabed_friction=friction,
        depth=depth,
        gravity=gravity,
        density=density,
    )


def _recognises(path, head: bytes) -> bool:
    names = {section_name(line, _SECTIONS) for line in head_lines(head) if line[:3] == "---"}
    return {"nodes", "lines"} <= names and b"numsegs" not in head.lower()


def _describe(file: MooringFile) -> list[tuple[str, str]]:
    kinds = Counter(row[1].lower() for _, row in file.rows["nodes"])
    repeat = ", ".join(f"{a:g}" for a in _repeat(file)) or "no"
    return [
        ("line types", ", ".join(row[0] for _, row in file.rows["line types"])),
        ("nodes", ", ".join(f"{n} {kind}" for kind, n in kinds.items())),
        ("lines", f"{len(file.rows['lines'])}, repeated at {repeat} deg (clockwise)"),
        ("water", "depth, density and gravity come from the deck"),
    ]


def _problems(file: MooringFile) -> list[str]:
    """Return why the file is no mooring system that is modelled, if it is none."""
    heights = [(i, row[4]) for i, row in file.rows["nodes"]]
    stated = [(i, text) for i, text in heights if text.lower().lstrip("#") != "depth"]
    try:
        deepest = max((-_value(file.path, i, text) for i, text in stated), default=0.0)
        if len(stated) < len(heights):
            deepest += 1000.0  # the depth is the deck's; any that is deep enough will do
        map_mooring(file, depth=deepest, gravity=9.80665, density=1025.0)
    except FormatError as error:
        return [str(error)]
    return []


MAP = Format(
    name="MAP++ input file",
    recognises=_recognises,
    read=read_map,
    describe=_describe,
    problems=_problems,
)
