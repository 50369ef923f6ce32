"""MoorDyn input files, versions 1 and 2, as a mooring system.

Read are the lines with their static and dynamic properties, the seabed, and whether the water moves
around the lines (WaterKin). `moordyn_points` reads points, rods and bodies. Source of the format:
MoorDyn's documentation, M. Hall et al., input files v1 and v2.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike

from fowtio.atomic import write_file
from fowtio.errors import FormatError, ModelError
from fowtio.formats.format import Format, head_lines, head_text
from fowtio.formats.mooring.common import (
    DYNAMICS,
    MooringFile,
    check_width,
    line_types,
    other_sections,
    possible_system,
    read_sections,
    read_table,
    row_text,
    rule,
    section_name,
    static_problems,
    with_names,
)
from fowtio.formats.mooring.moordyn_points import Points, attachment_kind, read_points
from fowtio.formats.openfast.input import tokens
from fowtio.formats.openfast.syntax import usual_form
from fowtio.formats.text import (
    find_file,
    is_number,
    missing_file_hint,
    number,
    number_at,
    read_lines,
)
from fowtio_model.mooring.network import LineDynamics, MooringSystem, usual_dynamics
from fowtio_model.mooring.rope import StrainCurve
from fowtio_model.mooring.seabed import Bathymetry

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
_WORDS = {
    1: {"fixed": "Fixed", "vessel": "Vessel", "connect": "Connect"},
    2: {"fixed": "Fixed", "vessel": "Coupled", "connect": "Free"},
}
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
_DEPTH = ("wtrdpth", "depth", "waterdepth")
_SEABED = ("seafloorfile", "bathymetryfile")
_POINT_PREFIX = re.compile(r"^(C|CON|P|POINT)(?=\d)")  # before the number of a point, as in P3


class LineEnds(NamedTuple):
    """The numbers by which MoorDyn's outputs name the ends of a line. End A is node 0.

    A point is None unless its force is the tension of this line alone.
    """

    last_node: int
    point_a: int | None
    point_b: int | None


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
        A section is missing, repeated or malformed, or a row has too few columns.
    """
    path = Path(path)
    sections = read_sections(path, _SECTIONS, comment="!#%")
    options = {}
    for i, text in sections.pop("options", []):
        parts = tokens(text)
        if len(parts) < 2:
            raise FormatError(path, i, "an option: value, name", text)
        value, option = parts[:2]
        if is_number(value.removesuffix("/")) and value.endswith("/"):
            hint = "MoorDyn ignores such an option without a message; fowtio refuses this"
            raise FormatError(path, i, "a value without a slash", text, hint)
        options[option.lower()] = (i, usual_form(value).strip("\"' "))
    sections.pop("outputs", None)

    # The remaining sections are tables, whose columns are named by their position.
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
        # The length is in the third column, and in version 2 in the fifth.
        return "len" in "".join(headings[2:3]) or bool(
            re.search("seg|nodes", "".join(headings[3:4]))
        )
    return section == "points" and "fx" in headings


def moordyn_mooring(
    file: MooringFile,
    *,
    depth: float | None = None,
    gravity: float = 9.80665,
    density: float = 1025.0,
    floater_origin: np.ndarray | None = None,
    floater_heading: np.ndarray | None = None,
) -> MooringSystem:
    """Return the mooring system of a MoorDyn file.

    Coupled and vessel points, and points on coupled bodies and rods, are fairleads; points on fixed
    ones are anchors. fowtio/formats/deck/coverage/tables/moordyn.yaml lists the simplifications.

    Parameters
    ----------
    depth : float, optional
        Water depth [m] for a file without the option WtrDpth, or with a bathymetry.
    gravity : float
        Acceleration of gravity [m/s²] for a file without the option g.
    density : float
        Water density [kg/m³] for a file without the option rhoW.
    floater_origin, floater_heading : (m, 3) and (m,) array, optional
        Positions [m] and headings [rad] of the attachments Turbine1, Turbine2, and so on.

    Raises
    ------
    FormatError
        A value is invalid, or the file has what is not modelled: external loads, pinned bodies
        or pinned rods.
    """
    for i, row in file.rows.get("loads", []):
        raise FormatError(file.path, i, "a mooring system without external loads", " ".join(row))

    # As in MoorDyn, the first of two line types with one name counts.
    type_rows = {row[0].lower(): (i, row) for i, row in reversed(file.rows["line types"])}
    type_properties = {name: _line_type(file, *entry) for name, entry in type_rows.items()}
    depth, bathymetry = _seabed(file, depth)
    density = _option(file, ("rhow", "rho", "wtrdens", "wtrdnsty"), density)
    origin = np.zeros((1, 3)) if floater_origin is None else np.asarray(floater_origin)
    points = read_points(file, depth, bathymetry, density, len(origin))

    lines = [_line(file, i, row, type_properties, points) for i, row in file.rows["lines"]]
    end_a, end_b, clamps, lengths, line_type = zip(*lines, strict=True)
    diameter, mass, stiffness, curves = zip(*line_type, strict=True)
    friction = _option(file, ("mu_ka", "frictioncoefficient"), 0.0)
    with possible_system(file.path):
        return MooringSystem(
            **points.fields(),
            line_names=tuple(file.identifiers("lines")),
            end_a=np.array(end_a),
            end_b=np.array(end_b),
            length=np.array(lengths),
            mass_per_length=np.array(mass),
            diameter=np.array(diameter),
            axial_stiffness=np.array(stiffness),
            strain_curves=curves if any(curves) else (),
            seabed_friction=np.full(len(lines), friction),
            depth=depth,
            bathymetry=bathymetry,
            gravity=_option(file, ("g", "gravity"), gravity),
            density=density,
            dynamics=_dynamics(file, type_rows, np.array(clamps)),
            floater_origin=origin,
            floater_heading=np.zeros(len(origin)) if floater_heading is None else floater_heading,
        )


def line_ends(file: MooringFile) -> tuple[LineEnds, ...]:
    """Return the ends of all lines of a MoorDyn file; raise FormatError."""
    # MoorDyn's tension of a point is its net force: that of all its lines, its weight and its
    # buoyancy. It is zero at a free point.
    weightless = set()
    for i, (point, attachment, _, _, _, mass, volume, *_) in file.rows["points"]:
        has_weight = number_at(file.path, i, mass) or number_at(file.path, i, volume)
        if point.isdigit() and attachment_kind(attachment) != "connect" and not has_weight:
            weightless.add(point)
    attached = [
        [_POINT_PREFIX.sub("", _cell(file, row, f"attach{end}").upper()) for end in "ab"]
        for _, row in file.rows["lines"]
    ]
    line_counts = Counter(point for points in attached for point in points)
    of_one_line = {point: int(point) for point in weightless if line_counts[point] == 1}
    segments = [
        number_at(file.path, i, _cell(file, row, "numsegs")) for i, row in file.rows["lines"]
    ]
    return tuple(
        LineEnds(int(count), of_one_line.get(a), of_one_line.get(b))
        for count, (a, b) in zip(segments, attached, strict=True)
    )


def write_moordyn(
    system: MooringSystem, path: str | Path, *, version: int = 2, segments: ArrayLike = 20
) -> Path:
    """Write a mooring system as a MoorDyn input file.

    Drag and added mass of a system without dynamics are written with the usual values of chains or
    ropes.

    Parameters
    ----------
    version : int
        Version of MoorDyn's input format, 1 or 2.
    segments : int or (l,) array
        Number of segments of each line. The time step is 1 ms, or less if the segments need it.

    Raises
    ------
    ModelError
        The version has no way to express the system: forces on points in version 2, friction in
        version 1, ropes in version 1, different friction of lines; also see `line_types`.
    """
    dynamics = system.dynamics or usual_dynamics(system.mass_per_length, system.diameter)
    types, type_of_line = line_types(system, dynamics)
    if np.any(dynamics.clamp):
        raise ModelError("the rods that hold the ends of cables cannot be written")
    if version not in _WORDS:
        raise ModelError(f"MoorDyn has input versions 1 and 2, not {version}")
    friction = _friction(system, version)
    segments = np.full(len(type_of_line), segments)

    text = [rule(f"MoorDyn v{version} input"), "Mooring system written by fowtio"]
    text += _types_text(types, version, damped=system.dynamics is not None)
    text += _EMPTY_SECTIONS if version == 2 else []
    text += _points_text(system, version)
    text += _lines_text(system, type_of_line, version, segments)
    text += [
        rule("OPTIONS" if version == 2 else "SOLVER OPTIONS"),
        f"{_time_step(system, dynamics, segments):.2g}  dtM  - time step (s)",
        "3.0e6  kBot  - seabed stiffness (Pa/m)",
        "3.0e5  cBot  - seabed damping (Pa s/m)",
        f"{row_text([system.gravity])}  g  - gravity (m/s^2)",
        f"{row_text([system.density])}  rhoW  - water density (kg/m^3)",
        f"{row_text([system.depth])}  WtrDpth  - water depth (m)",
    ]
    if friction:
        text.append(f"{row_text([friction])}  MU_KA  - axial friction of the seabed (-)")
    text += [
        rule("OUTPUTS"),
        *(f"FairTen{j + 1}" for j in range(len(type_of_line))),
        "END",
        rule("need this line"),
    ]
    return write_file(path, "\n".join(text) + "\n")


def _time_step(system: MooringSystem, dynamics: LineDynamics, segments: np.ndarray) -> float:
    """Return a step [s] that is stable for the axial waves and the damping of all segments."""
    size, mass = system.length / segments, system.mass_per_length
    stiffness = np.maximum(system.axial_stiffness, dynamics.dynamic_stiffness)
    by_damping = mass * size**2 / np.maximum(dynamics.damping, 1e-30)
    return float(min(0.001, 0.25 * np.minimum(size * np.sqrt(mass / stiffness), by_damping).min()))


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


def _types_text(types: np.ndarray, version: int, *, damped: bool) -> list[str]:
    """Return the lines of the section LINE TYPES.

    A row of `types` has diameter, mass per length, EA, seabed friction and the values of DYNAMICS.
    Their damping is written only if `damped` is true.
    """
    if version == 1:
        columns = "BA/-zeta  Can  Cat  Cdn  Cdt"
        units = "(N-s)  (-)  (-)  (-)  (-)"
        names = "added_mass axial_added_mass drag axial_drag"
    else:
        columns = "BA/-zeta  EI  Cd  Ca  CdAx  CaAx"
        units = "(N-s)  (N-m^2)  (-)  (-)  (-)  (-)"
        names = "bending_stiffness drag added_mass axial_drag axial_added_mass"
    text = [
        rule("LINE TYPES"),
        f"Name  Diam  MassDen  EA  {columns}",
        f"(name)  (m)  (kg/m)  (N)  {units}",
    ]
    for k, row in enumerate(types, 1):
        diameter, mass, static_stiffness, _, *dynamics = row
        value = dict(zip(DYNAMICS, dynamics, strict=True))
        # -1 asks for critical damping of the segments, which keeps simulations stable.
        damping = [value["damping"] if damped else -1.0]
        stiffness = [static_stiffness]

        # A viscoelastic rope has several values in each of these cells, separated by bars.
        slope = value["stiffness_per_tension"]
        if slope or value["dynamic_stiffness"]:
            if version == 1:
                raise ModelError("MoorDyn 1 has no viscoelastic ropes; write version 2")
            stiffness.append(value["dynamic_stiffness"])
            if slope:
                stiffness.append(slope)
            damping.insert(0, value["creep_damping"])
        barred = (row_text(values).replace("  ", "|") for values in (stiffness, damping))
        others = row_text(value[name] for name in names.split())
        text.append("  ".join([f"type{k}", row_text([diameter, mass]), *barred, others]))
    return text


def _points_text(system: MooringSystem, version: int) -> list[str]:
    """Return the text lines of the section of points for MoorDyn 1 or 2."""
    forces, units = ("FX  FY  FZ  ", "(N)  (N)  (N)  ") if version == 1 else ("", "")
    text = [
        rule("POINTS" if version == 2 else "CONNECTION PROPERTIES"),
        f"ID  Attachment  X  Y  Z  Mass  Volume  {forces}CdA  Ca",
        f"(#)  (word)  (m)  (m)  (m)  (kg)  (m^3)  {units}(m^2)  (-)",
    ]
    for i, kind in enumerate(system.point_kind):
        mass = np.asarray(system.point_mass)[i]
        volume = np.asarray(system.point_volume)[i]
        values = [*system.position[i], mass, volume]
        values += np.asarray(system.point_force)[i].tolist() if version == 1 else []
        displaced_mass = system.density * volume
        # MoorDyn has one CdA and one Ca for a point; the transverse ones are written.
        values += [
            system.point_drag[i, 0],
            system.point_added_mass[i, 0] / displaced_mass if displaced_mass else 0,
        ]
        text.append(f"{i + 1}  {_WORDS[version][kind]}  {row_text(values)}")
    return text


def _lines_text(
    system: MooringSystem, type_of_line: np.ndarray, version: int, segments: np.ndarray
) -> list[str]:
    """Return the text lines of the section of mooring lines for MoorDyn 1 or 2."""
    text = [
        rule("LINES"),
        "ID  LineType  AttachA  AttachB  UnstrLen  NumSegs  LineOutputs",
        "(#)  (name)  (#)  (#)  (m)  (-)  (-)",
    ]
    if version == 1:
        text = [
            rule("LINE PROPERTIES"),
            "Line  LineType  UnstrLen  NumSegs  NodeAnch  NodeFair  Outputs",
            "(-)  (-)  (m)  (-)  (-)  (-)  (-)",
        ]
    for j, type_index in enumerate(type_of_line):
        ends = f"{system.end_a[j] + 1}  {system.end_b[j] + 1}"
        length = row_text([system.length[j]])
        count = segments[j]
        body = f"{length}  {count}  {ends}" if version == 1 else f"{ends}  {length}  {count}"
        text.append(f"{j + 1}  type{type_index + 1}  {body}  -")
    return text


def _friction(system: MooringSystem, version: int) -> float:
    """Return the seabed friction coefficient that all lines share.

    Raises ModelError if this MoorDyn version cannot express the friction or the forces on points.
    """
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


def _seabed(file: MooringFile, deck_depth: float | None) -> tuple[float, Bathymetry | None]:
    """Return the water depth of the file, else the deck's, and a bathymetry that the file names."""
    depth, bathymetry = deck_depth, None
    for i, text in filter(None, (file.option(*_DEPTH), file.option(*_SEABED))):
        if is_number(text):
            depth = number_at(file.path, i, text)
        elif path := find_file(file.path.parent, text):
            bathymetry = _bathymetry(path)
        else:
            expected = "a water depth, or the file of a bathymetry (WtrDpth, SeafloorFile)"
            raise FormatError(file.path, i, expected, text, missing_file_hint(file.path, text))
    if depth is None and bathymetry is not None:
        depth_at_origin, *_ = bathymetry.at(np.zeros(2))
        depth = float(depth_at_origin)
    if depth is None:
        raise FormatError(file.path, None, "an option WtrDpth", "none", "Name the water depth")
    return depth, bathymetry


def _bathymetry(path: Path) -> Bathymetry:
    """Return the seabed depths on the grid of a MoorDyn bathymetry file.

    The file has a title, nGridX, nGridY, a row of x, and for each y a row with y and the depths.
    """
    rows = [(i, tokens(text)) for i, text in enumerate(read_lines(path)[1:], 2) if text.strip()]
    if len(rows) < 4:
        raise FormatError(path, None, "nGridX, nGridY, a row of x and rows of y with depths")
    _, (ny_line, _), (x_line, _), *_ = rows
    # A count follows its name. The empty word makes a missing count a FormatError.
    nx, ny = (int(number_at(path, i, [*row, ""][1])) for i, row in rows[:2])
    if min(nx, ny) < 1 or len(rows) < 3 + ny:
        raise FormatError(path, ny_line, "nGridY rows of nGridX depths", f"{len(rows) - 3} rows")

    table = []
    widths = [nx] + [nx + 1] * ny  # the row of x, then the rows that begin with their y
    for (i, row), width in zip(rows[2:], widths, strict=False):
        if len(row) < width:
            raise FormatError(path, i, f"{width} numbers", " ".join(row))
        table.append([number_at(path, i, text) for text in row[:width]])
    grid = np.array(table[1:])
    try:
        return Bathymetry(x=np.array(table[0]), y=grid[:, 0], depth=grid[:, 1:])
    except ValueError:
        raise FormatError(path, x_line, "ascending values of x and of y") from None


def _option(file: MooringFile, names: tuple[str, ...], default: float) -> float:
    """Return the value of an option under any of its names."""
    entry = file.option(*names)
    return default if entry is None else number_at(file.path, *entry)


def _line_type(
    file: MooringFile, i: int, row: list[str]
) -> tuple[float, float, float, StrainCurve | None]:
    """Return diameter, mass per length, static stiffness and strain curve of a line type.

    The row in line `i` has name, diameter, mass and EA. EA is "static|dynamic", a single number, or
    the file of a curve, whose initial slope is then the stiffness.
    """
    diameter, mass = (number_at(file.path, i, text) for text in row[1:3])
    static = row[3].split("|")[0]
    if is_number(static):
        return diameter, mass, number_at(file.path, i, static), None
    curve = _curve(file, i, static)
    return diameter, mass, curve.tension[1] / curve.strain[1], curve


def _curve(file: MooringFile, i: int, name: str) -> StrainCurve:
    """Return the tension-strain curve in the file that a line type names in place of EA.

    Rows of two numbers are strain and tension [N]. Those without positive strain are replaced by
    the origin. `i` is the line of the type in the MoorDyn file, for messages.
    """
    path = find_file(file.path.parent, name.strip("\"'"))
    if path is None:
        expected = "a number for EA, or a file of strain and tension"
        raise FormatError(file.path, i, expected, name, missing_file_hint(file.path, name))
    rows = [tokens(line) for line in read_lines(path)]
    pairs = [[number(t) for t in row] for row in rows if len(row) == 2 and all(map(is_number, row))]
    try:
        stretched = [[strain, tension] for strain, tension in pairs if strain > 0]
        strains, tensions = np.array([[0.0, 0.0], *stretched]).T
        return StrainCurve(strains, tensions)
    except ValueError:
        raise FormatError(path, expected="rows of ascending strain (-) and tension (N)") from None


def _dynamics(
    file: MooringFile, types: dict[str, tuple[int, list[str]]], clamps: np.ndarray
) -> LineDynamics:
    """Return the drag, added mass, damping and dynamic stiffness of the lines.

    `types` maps the name of a line type to its line number and row. `clamps` (lines, 2, 3) are the
    directions in which rods hold both ends; they apply only to lines with bending stiffness.
    """
    columns = file.columns["line types"]
    line_properties = []
    for i, row in file.rows["lines"]:
        type_line, type_row = types[_cell(file, row, "linetype").lower()]
        values = {}
        for name, column in _DYNAMICS.items():
            index = columns.index(column)
            values[name] = (
                number_at(file.path, type_line, type_row[index]) if index < len(type_row) else 0.0
            )
        length = number_at(file.path, i, _cell(file, row, "unstrlen"))
        segments = number_at(file.path, i, _cell(file, row, "numsegs"))
        if segments < 1:
            raise FormatError(file.path, i, expected="NumSegs of 1 or more", found=f"{segments:g}")
        values |= _axial_dynamics(file, type_line, type_row, length / segments)
        line_properties.append(
            values | {"bending_stiffness": _bending_stiffness(file, type_line, type_row)}
        )

    _, water_kinematics = file.option(*_WATER) or (0, "0")
    in_still_water = water_kinematics.lower() in ("", "0", "none", "false", "f")
    arrays = {
        name: np.array([line[name] for line in line_properties]) for name in line_properties[0]
    }
    clamps = np.where(arrays["bending_stiffness"][:, None, None] > 0, clamps, 0.0)
    return LineDynamics(**arrays, clamp=clamps, in_waves=not in_still_water)


def _axial_dynamics(
    file: MooringFile, i: int, row: list[str], segment_length: float
) -> dict[str, float]:
    """Return the axial fields of `LineDynamics` from the row of a line type in line `i`.

    The cells EA (index 3) and BA (index 4) begin with the static value. For a viscoelastic rope,
    dynamic values follow after bars. Such a rope is two spring-dashpot pairs in series: the dynamic
    BA is the `damping` of the first, and the static BA the `creep_damping` of the second, slow one.
    """
    dynamic_terms = [number_at(file.path, i, text) for text in row[3].split("|")[1:]]
    static_ba, *dynamic_ba = row[4].split("|") if len(row) > 4 else ["0"]
    # BA may name the file of a damping curve, for which no damping is taken.
    is_curve = not is_number(static_ba)
    if is_curve and find_file(file.path.parent, static_ba) is None:
        expected = "a number for BA, or the file of a damping curve"
        raise FormatError(
            file.path, i, expected, static_ba, missing_file_hint(file.path, static_ba)
        )
    damping = 0.0 if is_curve else number_at(file.path, i, static_ba)
    _, mass, static, curve = _line_type(file, i, row)
    if (
        by_ratio := damping < 0
    ):  # a negative BA is minus a damping ratio ζ: BA = ζ × segment length × √(m EA)
        damping *= -segment_length * np.sqrt(abs(mass * static))

    if len(dynamic_terms) > 2 or len(dynamic_ba) > min(len(dynamic_terms), 1):
        expected = "EA and BA as EA BA, EA_s|EA_d BA_s|BA_d or EA_s|EA_Dc|EA_D_Lm BA_s|BA_d"
        raise FormatError(file.path, i, expected, " ".join(row[3:5]))
    dynamic, slope = [*dynamic_terms, 0.0, 0.0][:2]  # EA = dynamic + slope × mean tension
    dynamic_damping = number_at(file.path, i, dynamic_ba[0]) if dynamic_ba else 0.0
    too_soft = not slope and dynamic <= (0.0 if curve else static)
    if dynamic_terms and (too_soft or min(dynamic, slope, dynamic_damping) < 0):
        expected = "a dynamic stiffness above the static one, and no negative EA_D_Lm or BA_d"
        raise FormatError(file.path, i, expected, " ".join(row[3:5]))
    return {
        "damping": dynamic_damping if dynamic_terms else damping,
        "creep_damping": damping if dynamic_terms else 0.0,
        "dynamic_stiffness": dynamic,
        "stiffness_per_tension": slope,
        "by_ratio": float(by_ratio),
    }


def _line[LineType](
    file: MooringFile, i: int, row: list[str], types: Mapping[str, LineType], points: Points
) -> tuple[int, int, tuple[np.ndarray, np.ndarray], float, LineType]:
    """Return the points at both ends of a line, its tangents at rods, its length and its type.

    `row` is the mooring line in line `i` of the file. `types` has the properties by type name.
    """
    type_name = row[1]
    if type_name.lower() not in types:
        raise FormatError(
            file.path, i, "a line type of the list", type_name, f"Known: {', '.join(types)}"
        )
    ends = []
    for name in (_cell(file, row, f"attach{end}").upper() for end in "ab"):
        name = name if name in points.ends else _POINT_PREFIX.sub("", name)
        if name not in points.ends:
            raise FormatError(file.path, i, "a point of the list of points", name)
        ends.append(points.ends[name])
    (a, leaving), (b, arriving) = ends
    length = number_at(file.path, i, _cell(file, row, "unstrlen"))
    # Both directions point away from their rods, but the tangents run from A to B.
    return a, b, (leaving, -arriving), length, types[type_name.lower()]


def _cell(file: MooringFile, row: list[str], column: str) -> str:
    return row[file.columns["lines"].index(column)]


def _recognises(path: Path, head: bytes) -> bool:
    names = set()
    section = None
    has_segments = "numsegs" in head_text(head).lower()
    for line in head_lines(head):
        if "---" in line[:5]:
            names.add(section := section_name(line, _SECTIONS))
        elif section == "lines":
            # MAP++ has the same sections, but words in the sixth column of its lines.
            cells = tokens(line)
            has_segments |= len(cells) > 5 and all(map(is_number, [cells[0], *cells[4:6]]))
    return {"line types", "points", "lines"} <= names and has_segments


def _describe(file: MooringFile) -> list[tuple[str, str]]:
    kinds = Counter(row[1] for _, row in file.rows["points"])
    is_version_1 = "fx" in file.columns["points"] or file.columns["lines"][3] == "numsegs"
    options = ", ".join(f"{name} {text}" for name, (_, text) in file.options.items())
    return [
        ("version", "1" if is_version_1 else "2"),
        ("line types", ", ".join(row[0] for _, row in file.rows["line types"])),
        ("points", ", ".join(f"{n} {kind}" for kind, n in kinds.items())),
        ("lines", str(len(file.rows["lines"]))),
        ("options", options or "none"),
    ]


def _problems(file: MooringFile) -> list[str]:
    """Return the error, if any, that prevents using the file for a single floater."""
    try:
        # The depth may be left to the deck. The lowest Z of points and Za of rods stand in for it.
        heights = [row[4] for _, row in file.rows["points"]]
        heights += [row[5] for _, row in file.rows.get("rods", []) if len(row) > 5]
        deepest = max((-number(z) for z in heights if is_number(z)), default=0)
        return static_problems(moordyn_mooring(file, depth=deepest))
    except FormatError as error:
        return [str(error)]


MOORDYN = Format(
    name="MoorDyn input file",
    recognises=_recognises,
    read=read_moordyn,
    describe=_describe,
    problems=_problems,
)
