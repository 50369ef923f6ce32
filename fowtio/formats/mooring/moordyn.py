"""MoorDyn input files, versions 1 and 2, as a mooring system.

Read are weight, buoyancy, axial stiffness, seabed friction (MU_KA), point masses, volumes and
constant forces, and of the dynamics drag, added mass, internal damping, and whether the water moves
around the lines (WaterKin). Source of the format: MoorDyn's documentation, M. Hall et al., input
files v1 and v2.
"""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.atomic import write_file
from fowtio.errors import FormatError, ModelError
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
from fowtio.formats.openfast.input import tokens
from fowtio.formats.text import find_file, is_number, number, number_at, read_lines
from model.mooring.system import LineDynamics, MooringSystem, mooring_state, usual_dynamics

_SECTIONS = {
    "line types": "line types",
    "line dictionary": "line types",
    "rod types": "rod types",
    "rod dictionary": "rod types",
    "bodies": "bodies",
    "body list": "bodies",
    "body properties": "bodies",
    "rods": "rods",
    "rod list": "rods",
    "rod properties": "rods",
    "points": "points",
    "point list": "points",
    "point properties": "points",
    "connection properties": "points",
    "connections": "points",
    "connects": "points",
    "node properties": "points",
    "lines": "lines",
    "line list": "lines",
    "line properties": "lines",
    "failure": "failure",
    "control": "control",
    "external loads": "loads",
    "options": "options",
    "solver options": "options",
    "outputs": "outputs",
    "output": "outputs",
}
_KINDS = {
    "fixed": ("fixed", "fix", "anchor"),
    "vessel": ("vessel", "ves", "coupled", "cpld", "fairlead"),
    "connect": ("connect", "con", "free", "point", "p"),
}
_KIND_OF_WORD = {word: kind for kind, words in _KINDS.items() for word in words}
_WORDS = {
    1: {"fixed": "Fixed", "vessel": "Vessel", "connect": "Connect"},
    2: {"fixed": "Fixed", "vessel": "Coupled", "connect": "Free"},
}
_REFUSED = {"loads": "external loads"}
_COLUMNS = {
    "line types": "name diam massden ea ba ei cd ca cdax caax cl df cf",
    "points": "id attachment x y z mass volume cda ca",
    "lines": "id linetype attacha attachb unstrlen numsegs outputs",
    "rod types": "name diam massden cd ca cdend caend",
    "bodies": "id attachment x0 y0 z0 r0 p0 y0 mass cg i volume cda ca",
    "rods": "id rodtype attachment xa ya za xb yb zb numsegs outputs",
    "failure": "failureid",
}
_VERSION_1 = {
    "line types": "name diam massden ea ba ca caax cd cdax",
    "points": "id attachment x y z mass volume fx fy fz cda ca",
    "lines": "id linetype unstrlen numsegs attacha attachb outputs",
}
_DYNAMICS = {"drag": "cd", "axial_drag": "cdax", "added_mass": "ca", "axial_added_mass": "caax"}
_WATER = ("waterkin", "wavekin")
_ITERATIONS = 10  # between tension and stiffness, which change each other little
_DEPTH = ("wtrdpth", "depth", "waterdepth", "seafloorfile", "bathymetryfile")


def read_moordyn(path: str | Path) -> MooringFile:
    """Return the sections of a MoorDyn input file of version 1 or 2.

    Returns
    -------
    MooringFile
        With sections 'line types', 'points', 'lines' and, where present, 'bodies', 'rods',
        'loads' and 'failure'.

    Raises
    ------
    FormatError
    """
    path = Path(path)
    sections = read_sections(path, _SECTIONS, comment="!#%")
    options = {}
    for i, text in sections.pop("options", []):
        parts = tokens(text)
        if len(parts) < 2:
            raise FormatError(path, i, "an option: value, name", text)
        options[parts[1].lower()] = (i, parts[0].strip("\"'"))
    sections.pop("outputs", None)
    columns, units, rows = {}, {}, {}
    for name, lines in sections.items():
        columns[name], units[name], rows[name] = read_table(path, name, lines)
        layout = _VERSION_1 if _is_version_1(name, columns[name], rows[name]) else _COLUMNS
        columns[name] = with_names(columns[name], layout.get(name, ""))
    file = MooringFile(
        path=path,
        columns=columns,
        units=units,
        rows=rows,
        options=options,
        other_sections=other_sections(path, _SECTIONS),
    )
    check_width(file, {"line types": 4, "points": 7, "lines": 6})
    return file


def _is_version_1(section: str, headings: list[str], rows: list[tuple[int, list[str]]]) -> bool:
    if section == "line types":
        return "ei" not in headings and all(len(row) < 10 for _, row in rows)
    if section == "lines":
        return headings[3:4] == ["numsegs"]
    return section == "points" and "fx" in headings


def moordyn_mooring(
    file: MooringFile,
    *,
    depth: float | None = None,
    gravity: float = 9.80665,
    density: float = 1025.0,
) -> MooringSystem:
    """Return the mooring system of a MoorDyn file.

    Coupled and vessel points, and points on coupled bodies and rods, are fairleads; points on fixed
    ones are anchors. fowtio/deck/account/tables/moordyn.yaml lists the simplifications.

    Parameters
    ----------
    depth : float, optional
        Water depth [m] for a file without the option WtrDpth.
    gravity : float
        [m/s²] for a file without the option g.
    density : float
        Water density [kg/m³] for a file without the option rhoW.

    Raises
    ------
    FormatError
        Also for what is not modelled: external loads, free bodies and rods, several turbines.
    """
    for name, what in _REFUSED.items():
        for i, row in file.rows.get(name, []):
            raise FormatError(file.path, i, f"a mooring system without {what}", " ".join(row))
    types = {row[0].lower(): _line_type(file, i, row) for i, row in file.rows["line types"]}
    bodies = {row[0]: _body(file, i, row) for i, row in file.rows.get("bodies", [])}
    depth = _depth(file, depth)
    points = [_point(file, i, row, bodies, depth) for i, row in file.rows["points"]]
    ids, names = file.identifiers("points"), file.identifiers("lines")
    index = {name.upper(): k for k, name in enumerate(ids)}
    for i, row in file.rows.get("rods", []):
        ends, labels = _rod_ends(file, i, row, bodies), [f"R{row[0]}A", f"R{row[0]}B"]
        index |= {labels[0]: len(points), labels[1]: len(points) + len(ends) - 1}
        points, ids = points + ends, ids + labels[: len(ends)]
    lines = [_line(file, i, row, types, index) for i, row in file.rows["lines"]]
    kinds, positions, masses, volumes, forces = zip(*points, strict=True)
    end_a, end_b, lengths, line_type = zip(*lines, strict=True)
    diameter, mass, stiffness = np.array(line_type).T
    try:
        system = MooringSystem(
            point_names=tuple(ids),
            point_kind=kinds,
            position=np.array(positions),
            point_mass=np.array(masses),
            point_volume=np.array(volumes),
            point_force=np.array(forces),
            line_names=tuple(names),
            end_a=np.array(end_a),
            end_b=np.array(end_b),
            length=np.array(lengths),
            mass_per_length=mass,
            diameter=diameter,
            axial_stiffness=stiffness,
            seabed_friction=np.full(
                len(lines), _option(file, ("mu_ka", "frictioncoefficient"), 0.0)
            ),
            depth=depth,
            gravity=_option(file, ("g", "gravity"), gravity),
            density=_option(file, ("rhow", "rho", "wtrdens", "wtrdnsty"), density),
            dynamics=_dynamics(file),
        )
        return _at_rest(system, [_stiffness_table(file, name) for name in _types_of_lines(file)])
    except ValueError as error:
        raise FormatError(
            file.path, expected="a possible mooring system", hint=str(error)
        ) from None


def write_moordyn(
    system: MooringSystem, path: str | Path, *, version: int = 2, segments: int = 20
) -> Path:
    """Write a mooring system as a MoorDyn input file.

    Drag and added mass of a system without dynamics are written with the usual values of chains or
    ropes.

    Parameters
    ----------
    version : int
        1 or 2.
    segments : int
        Per line.

    Raises
    ------
    ModelError
        The version has no way to express the system: forces on points in version 2, friction in
        version 1, different friction of lines, a stack of designs.
    """
    dynamics = system.dynamics or usual_dynamics(system.mass_per_length, system.diameter)
    types, type_of_line = line_types(system, dynamics)
    if system.dynamics is None:
        types[:, -2] = -1.0  # critical damping of the segments, which keeps simulations stable
    if version not in _WORDS:
        raise ModelError(f"MoorDyn has input versions 1 and 2, not {version}")
    friction = _friction(system, version)
    text = [rule(f"MoorDyn v{version} input"), "Mooring system written by fowtio"]
    text += _types_text(types, version)
    text += _EMPTY_SECTIONS if version == 2 else []
    text += _points_text(system, version)
    text += _lines_text(system, type_of_line, version, segments)
    text += [
        rule("OPTIONS" if version == 2 else "SOLVER OPTIONS"),
        "0.001  dtM  - time step (s)",
        "3.0e6  kBot  - seabed stiffness (Pa/m)",
        "3.0e5  cBot  - seabed damping (Pa s/m)",
        f"{row_text([system.gravity])}  g  - gravity (m/s^2)",
        f"{row_text([system.density])}  rhoW  - water density (kg/m^3)",
        f"{row_text([system.depth])}  WtrDpth  - water depth (m)",
    ]
    if friction:
        text.append(f"{row_text([friction])}  MU_KA  - axial friction of the seabed (-)")
    text += [rule("OUTPUTS"), *(f"FairTen{j + 1}" for j in range(len(type_of_line))), "END"]
    text += [rule("need this line")]
    write_file(path, "\n".join(text) + "\n")
    return Path(path)


_EMPTY_SECTIONS = [
    rule("ROD TYPES"),
    "TypeName  Diam  Mass/m  Cd  Ca  CdEnd  CaEnd",
    "(name)  (m)  (kg/m)  (-)  (-)  (-)  (-)",
    rule("BODIES"),
    "ID  Attachment  X0  Y0  Z0  r0  p0  y0  Mass  CG  I  Volume  CdA  Ca",
    "(#)  (word)  (m)  (m)  (m)  (deg)  (deg)  (deg)  (kg)  (m)  (kg-m^2)  (m^3)  (m^2)  (-)",
    rule("RODS"),
    "ID  RodType  Attachment  Xa  Ya  Za  Xb  Yb  Zb  NumSegs  RodOutputs",
    "(#)  (name)  (word)  (m)  (m)  (m)  (m)  (m)  (m)  (-)  (-)",
]


def _types_text(types: np.ndarray, version: int) -> list[str]:
    if version == 1:
        columns, units = "BA/-zeta  Can  Cat  Cdn  Cdt", "(N-s)  (-)  (-)  (-)  (-)"
        order = [0, 1, 2, 8, 6, 7, 4, 5]
    else:
        columns, units = "BA/-zeta  EI  Cd  Ca  CdAx  CaAx", "(N-s)  (N-m^2)  (-)  (-)  (-)  (-)"
        order = [0, 1, 2, 8, 9, 4, 6, 5, 7]
    return [
        rule("LINE TYPES"),
        f"Name  Diam  MassDen  EA  {columns}",
        f"(name)  (m)  (kg/m)  (N)  {units}",
        *(f"type{k + 1}  {row_text(row[order])}" for k, row in enumerate(types)),
    ]


def _points_text(system: MooringSystem, version: int) -> list[str]:
    forces, units = ("FX  FY  FZ  ", "(N)  (N)  (N)  ") if version == 1 else ("", "")
    text = [
        rule("POINTS" if version == 2 else "CONNECTION PROPERTIES"),
        f"ID  Attachment  X  Y  Z  Mass  Volume  {forces}CdA  Ca",
        f"(#)  (word)  (m)  (m)  (m)  (kg)  (m^3)  {units}(m^2)  (-)",
    ]
    for i, kind in enumerate(system.point_kind):
        values = [
            *system.position[i],
            np.asarray(system.point_mass)[i],
            np.asarray(system.point_volume)[i],
        ]
        values += np.asarray(system.point_force)[i].tolist() if version == 1 else []
        text.append(f"{i + 1}  {_WORDS[version][kind]}  {row_text(values)}  0  0")
    return text


def _lines_text(system: MooringSystem, type_of_line, version: int, segments: int) -> list[str]:
    text = [rule("LINES"), "ID  LineType  AttachA  AttachB  UnstrLen  NumSegs  LineOutputs"]
    text += ["(#)  (name)  (#)  (#)  (m)  (-)  (-)"]
    if version == 1:
        text = [rule("LINE PROPERTIES")]
        text += ["Line  LineType  UnstrLen  NumSegs  NodeAnch  NodeFair  Outputs"]
        text += ["(-)  (-)  (m)  (-)  (-)  (-)  (-)"]
    for j, kind in enumerate(type_of_line):
        ends, length = f"{system.end_a[j] + 1}  {system.end_b[j] + 1}", row_text([system.length[j]])
        body = f"{length}  {segments}  {ends}" if version == 1 else f"{ends}  {length}  {segments}"
        text.append(f"{j + 1}  type{kind + 1}  {body}  -")
    return text


def _friction(system: MooringSystem, version: int) -> float:
    """Return the one friction coefficient of all lines."""
    values = np.unique(system.seabed_friction)
    if len(values) > 1:
        raise ModelError(
            f"MoorDyn has one seabed friction for all lines; this system has {values.tolist()}"
        )
    if version == 1 and np.any(values):
        raise ModelError(
            f"MoorDyn 1 has no seabed friction; this system has {values[0]:g}. "
            "Write version 2, or set it to zero"
        )
    if version == 2 and np.any(system.point_force):
        raise ModelError(
            "MoorDyn 2 has no constant forces on points in its list of points; write version 1"
        )
    return float(values[0]) if len(values) else 0.0


def _bending_stiffness(file: MooringFile, i: int, row: list[str]) -> float:
    """Return the bending stiffness EI of a line type [N m²], zero where a curve gives it."""
    columns = file.columns["line types"]
    index = columns.index("ei") if "ei" in columns else len(row)
    text = row[index].split("|")[0] if index < len(row) else "0"
    return number_at(file.path, i, text) if is_number(text) else 0.0


def _depth(file: MooringFile, deck_depth: float | None) -> float:
    """Return the water depth of the file, else the deck's."""
    option = file.option(*_DEPTH)
    if option is None:
        if deck_depth is None:
            raise FormatError(file.path, None, "an option WtrDpth", "none", "Name the water depth")
        return deck_depth
    i, text = option
    if is_number(text):
        return number_at(file.path, i, text)
    if deck_depth is None:
        hint = "The file names a bathymetry; fowtio takes a flat seabed"
        raise FormatError(file.path, i, "the water depth as a number", text, hint)
    return deck_depth


def _option(file: MooringFile, names: tuple[str, ...], default: float) -> float:
    """Return the value of an option under any of its names."""
    entry = file.option(*names)
    return default if entry is None else number_at(file.path, *entry)


def _line_type(file: MooringFile, i: int, row: list[str]) -> tuple[float, ...]:
    """Return diameter, mass per length and axial stiffness of a line type."""
    diameter, mass = (number_at(file.path, i, text) for text in row[1:3])
    static = row[3].split("|")[0]  # a viscoelastic line has its static stiffness before the bar
    if is_number(static):
        return diameter, mass, number_at(file.path, i, static)
    strain, tension = _curve(file, i, static)
    return diameter, mass, tension[1] / strain[1]


def _types_of_lines(file: MooringFile) -> list[str]:
    """Return the line type of each line in lower case."""
    return [row[1].lower() for _, row in file.rows["lines"]]


def _stiffness_table(file: MooringFile, name: str) -> tuple[np.ndarray, np.ndarray] | None:
    """Return strain and tension of a line type, None when its stiffness is constant."""
    i, row = next((i, row) for i, row in file.rows["line types"] if row[0].lower() == name)
    static = row[3].split("|")[0]
    return None if is_number(static) else _curve(file, i, static)


def _curve(file: MooringFile, i: int, name: str) -> tuple[np.ndarray, np.ndarray]:
    """Return strain [-] and tension [N] of a file that a line type names in place of EA."""
    path = find_file(file.path.parent, name.strip("\"'"))
    if path is None:
        raise FormatError(file.path, i, "a number for EA, or a file of strain and tension", name)
    rows = [tokens(line) for line in read_lines(path)]
    pairs = [[number(t) for t in row] for row in rows if len(row) == 2 and all(map(is_number, row))]
    strain, tension = np.array([[0.0, 0.0], *(p for p in pairs if p[0] > 0)]).T
    if len(strain) < 2 or np.any(np.diff(strain) <= 0) or np.any(np.diff(tension) <= 0):
        raise FormatError(path, expected="rows of ascending strain (-) and tension (N)")
    return strain, tension


def _at_rest(system: MooringSystem, curves: list[tuple | None]) -> MooringSystem:
    """Return the system with lines linearised about their tension at rest where they have a curve.

    Length and mass are those of a line of constant stiffness with the same tension and stretch.
    """
    if not any(curves):
        return system
    original = system
    for _ in range(_ITERATIONS):
        state = mooring_state(system, np.zeros(6))
        tension = (state.fairlead_tension + state.anchor_tension) / 2
        stiffness, factor = original.axial_stiffness.copy(), np.ones(len(curves))
        for k, curve in enumerate(curves):
            if curve is None:
                continue
            strain, force = curve
            at = np.clip(np.searchsorted(force, tension[k]), 1, len(force) - 1)
            slope = np.diff(force)[at - 1] / np.diff(strain)[at - 1]
            stretch = strain[at] + (tension[k] - force[at]) / slope
            stiffness[k], factor[k] = slope, (1 + stretch) / (1 + tension[k] / slope)
        length, mass = original.length * factor, original.mass_per_length / factor
        system = replace(original, axial_stiffness=stiffness, length=length, mass_per_length=mass)
    return system


def _dynamics(file: MooringFile) -> LineDynamics:
    """Return drag, added mass and damping of the lines."""
    types = {row[0].lower(): (i, row) for i, row in file.rows["line types"]}
    columns, found = file.columns["line types"], []
    for i, row in file.rows["lines"]:
        (where, kind), values = types[row[1].lower()], {}
        for name, column in _DYNAMICS.items():
            index = columns.index(column)
            values[name] = number_at(file.path, where, kind[index]) if index < len(kind) else 0.0
        length = number_at(file.path, i, _cell(file, row, "unstrlen"))
        segments = number_at(file.path, i, _cell(file, row, "numsegs"))
        if segments < 1:
            raise FormatError(file.path, i, expected="NumSegs of 1 or more", found=f"{segments:g}")
        values["damping"] = _damping(file, where, kind, length / segments)
        found.append(values | {"bending_stiffness": _bending_stiffness(file, where, kind)})
    _, water = file.option(*_WATER) or (0, "0")
    still = water.lower() in ("", "0", "none", "false", "f")
    arrays = {name: np.array([line[name] for line in found]) for name in found[0]}
    return LineDynamics(**arrays, in_waves=not still)


def _damping(file: MooringFile, i: int, row: list[str], segment: float) -> float:
    """Return the internal damping [N s]: as given, or from a damping ratio of the segments."""
    given = row[4].split("|") if len(row) > 4 else ["0"]
    # the first value of a viscoelastic rope describes creep and does not damp the whole line
    text = [*given, "0"][1] if "|" in row[3] else given[0]
    is_curve = not is_number(text) and find_file(file.path.parent, text)
    value = 0.0 if is_curve else number_at(file.path, i, text)
    if value >= 0:
        return value
    _, mass, stiffness = _line_type(file, i, row)
    return -value * segment * np.sqrt(mass * stiffness)


def _body(file: MooringFile, i: int, row: list[str]) -> tuple[str, np.ndarray, np.ndarray]:
    """Return kind, position and orientation (rotation matrix) of a fixed or coupled body."""
    kind = _KIND_OF_WORD.get(row[1].lower())
    if kind not in ("fixed", "vessel"):
        hint = "Free bodies are not modelled"
        raise FormatError(file.path, i, "a body that is Fixed or Coupled", row[1], hint)
    values = [number_at(file.path, i, text) for text in row[2:9]]
    if len(values) < 7:
        raise FormatError(file.path, i, "position, orientation and mass of a body", " ".join(row))
    r, p, y = np.radians(values[3:6])
    about_x = np.array([[1, 0, 0], [0, np.cos(r), -np.sin(r)], [0, np.sin(r), np.cos(r)]])
    about_y = np.array([[np.cos(p), 0, np.sin(p)], [0, 1, 0], [-np.sin(p), 0, np.cos(p)]])
    about_z = np.array([[np.cos(y), -np.sin(y), 0], [np.sin(y), np.cos(y), 0], [0, 0, 1]])
    return kind, np.array(values[:3]), about_x @ about_y @ about_z


def _point(file: MooringFile, i: int, row: list[str], bodies: dict, depth: float) -> tuple:
    """Return kind, position, mass, volume and force of a point.

    With a bathymetry, fixed points in the lower half of the water are placed on the flat seabed.
    """
    z = str(-depth) if row[4].lower() in ("seabed", "ground", "floor", "depth") else row[4]
    position = np.array([number_at(file.path, i, text) for text in (*row[2:4], z)])
    mass, volume = (number_at(file.path, i, text) for text in row[5:7])
    kind, position = _attached(file, i, row[1], position, bodies)
    _, seabed = file.option(*_DEPTH) or (0, "0")
    if kind == "fixed" and not is_number(seabed) and position[2] < -depth / 2:
        position[2] = -depth
    if kind == "fixed" and position[2] < -1.001 * depth:
        hint = "The point is below the seabed; correct Z or WtrDpth"
        raise FormatError(file.path, i, f"Z of at least {-depth:g} m", f"{position[2]:g}", hint)
    if kind == "vessel":
        mass = volume = 0.0
    return kind, position, mass, volume, _force(file, i, row) * (kind == "connect")


def _rod_ends(file: MooringFile, i: int, row: list[str], bodies: dict) -> list[tuple]:
    """Return both ends of a fixed or coupled rod, or the one point of a free connector rod."""
    if len(row) < 9:
        raise FormatError(file.path, i, "attachment and both ends of a rod", " ".join(row))
    ends = np.array([number_at(file.path, i, text) for text in row[3:9]]).reshape(2, 3)
    found = [_attached(file, i, row[2], end, bodies) for end in ends]
    if found[0][0] == "connect" and row[9:10] == ["0"]:
        del found[1]  # end B only gives the direction
    elif found[0][0] == "connect":
        hint = "A free rod is supported only as a connector (NumSegs 0)"
        raise FormatError(file.path, i, "a rod that is Fixed or Coupled", row[2], hint)
    return [(kind, position, 0.0, 0.0, np.zeros(3)) for kind, position in found]


def _attached(
    file: MooringFile, i: int, attachment: str, position: np.ndarray, bodies: dict
) -> tuple[str, np.ndarray]:
    """Return kind and position of a point with an attachment."""
    word = attachment.lower()
    if on_body := re.fullmatch(r"b(?:ody)?(\d+)", word):
        if on_body[1] not in bodies:
            raise FormatError(file.path, i, "a body of the list of bodies", attachment)
        kind, origin, turn = bodies[on_body[1]]
        position = origin + turn @ position
    elif turbine := re.fullmatch(r"t(?:urbine)?(\d+)", word):
        if turbine[1] != "1":
            hint = "Moorings shared between turbines are not modelled"
            raise FormatError(file.path, i, "one turbine", attachment, hint)
        kind = "vessel"
    elif word in _KIND_OF_WORD:
        kind = _KIND_OF_WORD[word]
    else:
        expected = "Fixed, Vessel (Coupled), Connect (Free) or a body"
        raise FormatError(file.path, i, expected, attachment)
    return kind, position


def _force(file: MooringFile, i: int, row: list[str]) -> np.ndarray:
    """Return the constant force on a point [N], of version 1 only."""
    columns, units = file.columns["points"], file.units["points"]
    if "fx" not in columns:
        return np.zeros(3)
    k = columns.index("fx")
    force = np.array([number_at(file.path, i, text) for text in row[k : k + 3]])
    if len(force) < 3:
        raise FormatError(file.path, i, "FX, FY and FZ", " ".join(row))
    if np.any(force) and len(units) > k and "kn" in units[k]:
        hint = "MoorDyn takes newtons; the heading says kN"
        raise FormatError(file.path, i, "forces in N", " ".join(row[k : k + 3]), hint)
    return force


def _line(file: MooringFile, i: int, row: list[str], types: dict, ids: dict[str, int]) -> tuple:
    """Return both ends, length and type of a line."""
    line_type, a, b = row[1], *(_cell(file, row, f"attach{end}").upper() for end in "ab")
    if line_type.lower() not in types:
        raise FormatError(
            file.path, i, "a line type of the list", line_type, f"Known: {', '.join(types)}"
        )
    a, b = (end if end in ids else re.sub(r"^(C|CON|P|POINT)(?=\d)", "", end) for end in (a, b))
    for end in (a, b):
        if end not in ids:
            raise FormatError(file.path, i, "a point of the list of points", end)
    length = number_at(file.path, i, _cell(file, row, "unstrlen"))
    return ids[a], ids[b], length, types[line_type.lower()]


def _cell(file: MooringFile, row: list[str], column: str) -> str:
    return row[file.columns["lines"].index(column)]


def _recognises(path, head: bytes) -> bool:
    names = {section_name(line, _SECTIONS) for line in head_lines(head) if "---" in line[:5]}
    return {"line types", "points", "lines"} <= names and b"numsegs" in head.lower()


def _describe(file: MooringFile) -> list[tuple[str, str]]:
    kinds = Counter(row[1] for _, row in file.rows["points"])
    first = "fx" in file.columns["points"] or file.columns["lines"][3] == "numsegs"
    options = ", ".join(f"{name} {text}" for name, (_, text) in file.options.items())
    return [
        ("version", "1" if first else "2"),
        ("line types", ", ".join(row[0] for _, row in file.rows["line types"])),
        ("points", ", ".join(f"{n} {kind}" for kind, n in kinds.items())),
        ("lines", str(len(file.rows["lines"]))),
        ("options", options or "none"),
    ]


def _problems(file: MooringFile) -> list[str]:
    """Return why the file is no static mooring system of one floater, if it is none."""
    try:
        deepest = max((-number(r[4]) for _, r in file.rows["points"] if is_number(r[4])), default=0)
        moordyn_mooring(file, depth=deepest)
    except FormatError as error:
        return [str(error)]
    return []


MOORDYN = Format(
    name="MoorDyn input file",
    recognises=_recognises,
    read=read_moordyn,
    describe=_describe,
    problems=_problems,
)
