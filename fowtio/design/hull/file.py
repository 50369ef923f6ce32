"""Hull file (TOML): the members of a hull or the dimensions of a family, and further tables.

[platform] says what the hull is made of, [tower] what stands on it, [mooring] how it is held, and
[bem] how its coefficients are solved. Any number may be a formula in the [parameters].
"""

from __future__ import annotations

import re
import tomllib
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.atomic import write_file
from fowtio.design.hull.members import (
    DENSITY,
    LENGTHS,
    PLACE,
    PLACES,
    POINTS,
    SHAPE,
    GivenLines,
    MembersReader,
    named,
    opening_points,
)
from fowtio.design.hull.parameters import PARAMETERS, evaluated, is_number
from fowtio.design.hull.union_mesh import symmetry_of
from fowtio.design.hull.windio import SUFFIXES, read_windio
from fowtio.errors import CaseError, FormatError, ModelError, Problem
from fowtio.formats.bounded import parse_toml
from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.text import read_text
from fowtio.formats.version import check_first_line, with_version
from fowtio.lazy import tomlkit
from fowtio.study.schemas.kinds import FILE, FLAG, LENGTH, Kind, choice, number, numbers
from fowtio.study.schemas.schema import Contents, Schema, Value, check_mapping, defaults_of, line_of
from fowtio_model.names import nearest
from fowtio_model.sizing.families import barge, ring, semisubmersible, spar, tension_leg_platform
from fowtio_model.sizing.hull import CONCRETE_DENSITY, STEEL_DENSITY, Hull
from fowtio_model.sizing.joined_hull import JoinedHull
from fowtio_model.sizing.lines import LineType, Water, mooring_lines
from fowtio_model.sizing.rope_moorings import SYSTEMS
from fowtio_model.sizing.station_keeping import LINES, LineSection, likely_section
from fowtio_model.sizing.tanks import COMPARTMENT_SIZE
from fowtio_model.turbine.structure.tube import TowerTube


@dataclass(frozen=True, eq=False, kw_only=True)
class HullFile:
    """Contents of a hull file.

    Attributes
    ----------
    kind : str
        One of `HULLS`.
    hull : Hull or None
        None for a mesh file.
    shape : dict
        Dimensions that the file gives [m].
    bem : dict
        Settings of the solution; headings in degrees.
    platform, mooring : dict
        Walls, ballast and drag; lines or tendons.
    tower : TowerTube or None
        None keeps the tower of the turbine.
    lines : GivenLines or None
        The mooring lines, if the file gives their anchors.
    text : str
        What a study keeps of the file.
    notes : tuple of str
        How the file was read.
    """

    path: Path
    title: str
    kind: str
    hull: Hull | None
    shape: dict[str, Any]
    bem: dict[str, Any]
    platform: dict[str, Any]
    mooring: dict[str, Any]
    tower: TowerTube | None = None
    lines: GivenLines | None = None
    text: str = ""
    notes: tuple[str, ...] = ()

    @property
    def water(self) -> Water:
        """Depth, density and gravity as keyword arguments."""
        return Water(
            depth=self.bem["depth"], density=self.bem["density"], gravity=self.bem["gravity"]
        )

    @property
    def braced(self) -> bool:
        """Whether the panel mesh has the slender members; that of a semi with pontoons has not."""
        return bool(self.bem["braces"]) and self.shape.get("pontoon_width") is None

    def centred(self) -> HullFile:
        """Return the floater with its origin above the centre of buoyancy, and a note if it moved.

        Hydrodynamic coefficients are linear in the motion of their origin, in OpenFAST too. Far
        from the hull's centre, a few degrees of yaw or heel would misplace them by metres.
        """
        if not isinstance(self.hull, JoinedHull):
            return self
        x, y, _ = self.hull.centre_of_buoyancy.round(3) + 0.0
        if np.hypot(x, y) < _CENTRED:
            return self
        note = (
            f"the origin of the study lies above the centre of buoyancy, at x = {x:g} m,"
            f" y = {y:g} m of the hull file; give any further points from there"
        )
        return replace(self._moved(-x, -y), notes=(*self.notes, note))

    def under_tower(self, axis: np.ndarray) -> HullFile:
        """Return the floater in the frame of a model whose tower stands at a point (3,) [m]."""
        if self.hull is None or self.hull.tower_base is None:
            return self
        x, y, _ = (axis - self.hull.tower_base).round(3)
        return self._moved(x, y) if np.hypot(x, y) > _CENTRED / 2 else self

    def _moved(self, x: float, y: float) -> HullFile:
        assert isinstance(self.hull, JoinedHull)
        shift = np.array([x, y, 0.0])
        lines = self.lines
        if lines is not None:
            system = replace(lines.system, position=lines.system.position + shift)
            lines = lines._replace(system=system)
        return replace(self, hull=self.hull.moved(shift), lines=lines)


def _read_profile(written: Any, folder: Path) -> np.ndarray:
    profile = np.array([numbers().read(pair, folder) for pair in written])
    if profile.ndim != 2 or profile.shape[0] < 2 or profile.shape[1] != 2:
        raise ValueError
    return profile


_HEADER = re.compile(r"\s*\[+\s*([A-Za-z_][\w.]*)\s*\]")  # of a table
_ZERO = number("m", minimum=0)
_PROFILE = Kind(expected="two or more pairs [radius, elevation]", read=_read_profile, unit="m")
_SEMI = defaults_of(
    semisubmersible,
    named("plate_ratio", number(minimum=1), "diameter of the heave plates over the columns'"),
    named("plate_height", LENGTH, "height of the heave plates"),
    named("central_diameter", LENGTH, "diameter of the central column"),
    named("column_freeboard", LENGTH, "height of the offset columns above still water"),
    named("central_freeboard", LENGTH, "height of the central column above still water"),
    named("brace_diameter", LENGTH, "diameter of pontoons and braces"),
)
_SHAPES = {
    "members": SHAPE,
    "semi": (
        named("diameter", LENGTH, "diameter of the offset columns"),
        named("radius", LENGTH, "distance from the tower axis to the axes of the columns"),
        named("draft", LENGTH, "draft"),
        *_SEMI,
        named(
            "pontoon_width",
            LENGTH,
            "width of rectangular pontoons at the keel, in place of braces below water",
            None,
        ),
        named("pontoon_height", LENGTH, "height of the rectangular pontoons", None),
    ),
    "spar": (
        named("profile", _PROFILE, "profile from still water down", None),
        named("diameter", LENGTH, "in place of the profile: diameter of the spar", None),
        named("draft", LENGTH, "draft", None),
        named(
            "neck_diameter", LENGTH, "diameter at still water; by default that of the spar", None
        ),
        named("neck_depth", LENGTH, "depth to which the neck reaches", 4.0),
        named("taper_depth", LENGTH, "depth from which the spar has its full diameter", 12.0),
    ),
    "barge": (
        named("length", LENGTH, "length along x"),
        named("width", LENGTH, "width along y"),
        named("draft", LENGTH, "draft"),
        named("moonpool", _ZERO, "side of the square moonpool in the middle", 0.0),
        named("moonpool_cap", _ZERO, "depth of a deck that closes the moonpool", None),
    ),
    "tlp": (
        named("diameter", LENGTH, "diameter of the column"),
        named("draft", LENGTH, "draft"),
        named("pontoon_length", _ZERO, "length of the pontoons from the column", 0.0),
        named("pontoon_diameter", _ZERO, "diameter of the pontoons", 0.0),
        named(
            "pontoon_depth",
            LENGTH,
            "depth of the pontoons' axes; by default the pontoons end at the bottom",
            None,
        ),
        named("pontoons", number(whole=True), "number of pontoons", 4),
    ),
    "mesh": (
        named("file", FILE, "mesh of the wetted hull: GDF, STL, MSH, ..."),
        named("scale", LENGTH, "factor on the lengths of the mesh", 1.0),
    ),
}
HULLS = {
    kind: Schema(what=f"hull file of kind {kind}", sections={"": values})
    for kind, values in _SHAPES.items()
}
_CENTRED = 0.5  # m; an origin this close to the centre of buoyancy stays
_SHALLOWEST = 0.15  # k h; below 0.14 Capytaine 3.0 has no Green function of finite depth
_HEADINGS = tuple(map(float, range(0, 181, 10)))
_BEM = (
    named("depth", number("m", above=0, infinite=True), "water depth", 200.0),
    named("density", number("kg/m3", above=0), "water density", 1025.0),
    named("gravity", number("m/s2", above=0), "acceleration of gravity", 9.80665),
    named("frequency_low", number("rad/s", above=0), "lowest frequency", 0.05),
    named("frequency_high", number("rad/s", above=0), "highest frequency", 3.0),
    named(
        "frequency_count",
        number(whole=True, minimum=2, maximum=2000),
        "number of evenly spaced frequencies",
        60,
    ),
    named("headings", replace(numbers(), unit="deg"), "directions of the waves", _HEADINGS),
    named("panel_size", LENGTH, "length of a panel on the coarse mesh", 4.0),
    named(
        "around", number(whole=True, minimum=4, maximum=256), "number of panels around a column", 16
    ),
    named(
        "method",
        choice(("direct", "indirect")),
        "formulation of the boundary integral equation",
        "direct",
    ),
    named(
        "centre_of_mass",
        number("m"),
        "height of the floater's centre of mass, for mean drift; by default the floater is "
        "held fixed",
        None,
    ),
    named(
        "gyration",
        replace(numbers(), unit="m"),
        "radii of gyration of the floater about x, y and z",
        None,
    ),
    named("lid", FLAG, "whether a lid removes irregular frequencies", True),
    named("braces", FLAG, "whether the mesh has pontoons and braces", True),
)
_PLATFORM = (
    named("wall", LENGTH, "mean thickness of the plates, stiffeners included", 0.05),
    named(
        "wall_density",
        DENSITY,
        "density of the plates; a value below 4000 means concrete",
        STEEL_DENSITY,
    ),
    named(
        "ballast_density",
        DENSITY,
        "density of the ballast; by default 1025 (sea water) for members, else 2400 (concrete)",
        None,
    ),
    named(
        "compartment_size",
        LENGTH,
        "largest length and width of the compartments into which tanks of water are divided",
        COMPARTMENT_SIZE,
    ),
    named(
        "bulkhead_wall",
        number("m", minimum=0),
        "mean thickness of the bulkheads between compartments; by default 0.015, or a wall of"
        " concrete",
        None,
    ),
    named(
        "openings",
        POINTS,
        "points at which water enters a heeled hull; by default the foot of the tower",
        None,
    ),
    named(
        "freeboard",
        LENGTH,
        "height of the hull above still water; by default it reaches the tower",
        None,
    ),
    named("centre_of_mass", number("m"), "height of the platform's centre of mass, if known", None),
    named(
        "inertia",
        replace(numbers(), unit="kg m2"),
        "roll, pitch and yaw inertia about the platform's centre of mass, if known",
        None,
    ),
    named("drag", number(minimum=0), "drag coefficient; by default that of the kind of hull", None),
)
_MOORING = (
    named(
        "system",
        choice(("catenary", *SYSTEMS, "tendons")),
        "steel lines; polyester between two chains; polyester above a chain on the seabed; or"
        " vertical tendons, which a tlp always has",
        "catenary",
    ),
    named(
        "fairleads",
        PLACES,
        "fairleads of a hull of members; lines repeats them around the z axis",
        None,
    ),
    named("anchors", PLACES, "one anchor for each of the fairleads, if they are given", None),
    named(
        "lines",
        number(whole=True, minimum=3, maximum=48),
        "number of lines; by default 3 lines or 4 tendons",
        None,
    ),
    named("first_line", number("deg"), "direction of the first line; 180 is upwind", np.pi),
    named("fairlead_radius", LENGTH, "distance of the fairleads from the z axis", None),
    named("fairlead_depth", _ZERO, "depth of the fairleads", None),
    named(
        "delta",
        _ZERO,
        "length of the two legs in which a line ends at the hull, against yaw; by default what the "
        "turbine needs in wind",
        None,
    ),
    named(
        "offset",
        number("%", above=0),
        "mean offset under the greatest thrust, relative to the depth",
        0.06,
    ),
    named(
        "anchor_radius",
        LENGTH,
        "distance of the anchors from the centre of the fairleads, if they are given",
        None,
    ),
    named(
        "line_length",
        LENGTH,
        "length of a line; with anchor_radius or anchors, in place of offset",
        None,
    ),
    named("line", choice(LINES), "material of lines of a given length", "chain"),
    named(
        "line_diameter",
        LENGTH,
        "nominal diameter of the lines, or of the rope; by default the smallest that holds",
        None,
    ),
    named(
        "line_mass",
        number("kg/m", above=0),
        "mass in air of lines of a given length; line_diameter is then volume-equivalent",
        None,
    ),
    named(
        "line_stiffness",
        number("N", above=0),
        "axial stiffness EA of lines of a given length",
        None,
    ),
    named(
        "chain_diameter",
        LENGTH,
        "diameter of the chain in legs with a rope; by default it is as strong as the rope",
        None,
    ),
    named(
        "rope_pretension",
        number("%", above=0, maximum=50),
        "pretension of a taut rope, relative to its MBL; by default 15",
        None,
    ),
    named(
        "pretension",
        number("%", above=0),
        "pretension of all tendons, relative to the displaced water's weight",
        0.25,
    ),
)
_TOWER = (
    named("joint", PLACE, "where the tower stands on a hull of members", None),
    named(
        "height",
        numbers("m"),
        "heights of the stations above still water, a step listed twice; by default the "
        "turbine keeps its tower",
        None,
    ),
    named("diameter", LENGTHS, "outer diameter at these stations", None),
    named("wall", LENGTHS, "wall thickness at these stations", None),
    *defaults_of(
        TowerTube,
        named("density", DENSITY, "density of the material, with flanges, bolts and paint"),
        named("modulus", number("Pa", above=0), "Young's modulus"),
    ),
)
_ONLY_OF_MEMBERS = {"tower": ("joint",), "mooring": ("fairleads", "anchors")}
_ONLY_OF_FAMILIES = {
    "platform": ("freeboard",),
    "mooring": ("fairlead_radius", "fairlead_depth", "first_line"),
}
TABLES = {
    "platform": Schema(what="table [platform]", sections={"platform": _PLATFORM}),
    "tower": Schema(what="table [tower]", sections={"tower": _TOWER}),
    "mooring": Schema(what="table [mooring]", sections={"mooring": _MOORING}),
    "bem": Schema(what="table [bem]", sections={"bem": _BEM}),
}


def read_hull(
    path: str | Path, *, tower_base: float = 10.0, changes: Mapping[str, float] | None = None
) -> HullFile:
    """Contents of a hull file, or a windIO file or a mesh with default settings.

    Parameters
    ----------
    path : str or Path
        Hull file (.toml), windIO file (.yaml), or mesh file (.gdf, .stl, .msh, ...).
    tower_base : float
        Elevation up to which the hull reaches unless the file gives a freeboard or a tower [m].
    changes : mapping, optional
        Values that replace some of its `hull_dimensions`.

    Raises
    ------
    CaseError
        With all problems of the file.
    FormatError
        The file does not exist or is no hull file.
    """
    path = Path(path)
    if path.suffix.lower() in SUFFIXES:
        return _of_windio(path)
    text, written = _text_and_data(path, changes or {})
    data, unused_parameters = evaluated(path, text, written)  # with numbers in place of formulas
    kind = data.pop("kind", None)
    title = data.pop("title", path.stem)
    if kind not in HULLS:
        raise FormatError(path, expected=f"kind = one of {', '.join(HULLS)}", found=repr(kind))

    # The shape is given at the top level of the file; tower, moorings and the rest are tables.
    shape, tables = _checked_tables(path, kind, data, text)
    values = {name: dict(table.values) for name, table in tables.items()}
    tower = _tower(tables["tower"])
    file = HullFile(
        path=path,
        title=title,
        kind=kind,
        hull=None,
        shape={name: value for name, value in data.items() if name not in TABLES},
        **values | {"tower": tower},  # type: ignore[arg-type]
        text=text,
        notes=tuple(f"no formula uses the parameter {name}" for name in sorted(unused_parameters)),
    )
    if kind == "mesh":
        mesh_file = relative_path(shape["file"], path.parent)
        return replace(file, shape=file.shape | {"file": str(mesh_file)})
    if kind == "members":
        hull, anchors = MembersReader(path, text).hull(shape.values, values)
        return _with_members(file, hull, anchors, tables)
    top = tower_base if tower is None else float(tower.height[0])
    return _with_family_hull(file, shape, top)


def write_hull_file(path: Path, text: str) -> None:
    """Write the text of a hull file with its format version, or that of a windIO file as it is."""
    is_own = path.suffix.lower() == ".toml"
    write_file(path, with_version(text, "FOWTIO HULL FILE") if is_own else text)


def _with_family_hull(file: HullFile, shape: Contents, top: float) -> HullFile:
    """Return the file with the hull of its parametric family, which reaches up to `top` [m]."""
    if file.kind == "spar":
        file = replace(file, shape={"profile": _spar_profile(shape.values).tolist()})
        dimensions = file.shape
    else:  # only the dimensions that the file states; the family has defaults for the others
        dimensions = {name: value for name, value in shape.values.items() if name in shape.lines}
    try:
        return replace(file, hull=_hull(file.kind, dimensions, file.platform, file.mooring, top))
    except ValueError as error:
        raise CaseError([Problem(str(error), file.path)]) from None


def _of_windio(path: Path) -> HullFile:
    """Return the floater of a windIO file, with the defaults of all tables."""
    floater = read_windio(path)
    tables = {name: check_mapping(schema, path, {}) for name, schema in TABLES.items()}
    file = HullFile(
        path=path,
        title=floater.title,
        kind="members",
        hull=None,
        shape={},
        bem=tables["bem"].values | floater.water,
        platform=tables["platform"].values,
        mooring=tables["mooring"].values,
        tower=floater.tower,
        lines=floater.lines,
        text=floater.text,
        notes=floater.notes,
    )
    return _with_members(file, floater.hull, None, tables)


def _tower(table: Contents) -> TowerTube | None:
    """Return the tower of the table [tower], None if it has no dimensions; raise CaseError."""
    if table.lines.keys() <= {"joint"}:
        return None
    for name in ("height", "diameter", "wall"):
        if table[name] is None:
            table.problem(name, f"{name} is missing; [tower] needs height, diameter and wall")
    table.raise_problems()
    # One number holds for all stations.
    count = len(table["height"])
    diameter, wall = (
        np.resize(table[k], count) if len(table[k]) == 1 else table[k] for k in ("diameter", "wall")
    )
    try:
        return table.make(TowerTube, diameter=diameter, wall=wall)
    except ValueError as error:
        raise CaseError([Problem(str(error), table.path, table.lines["height"])]) from None


def _with_members(
    file: HullFile, hull: Hull, anchors: np.ndarray | None, tables: Mapping[str, Contents]
) -> HullFile:
    """Return a file with its hull of members and the lines to given anchors; raise CaseError."""
    bem, tower, mooring = dict(file.bem), tables["tower"], tables["mooring"]
    if file.tower and hull.tower_base is not None:
        base, joint = file.tower.height[0], hull.tower_base[2]
        if abs(base - joint) > 0.01:
            tower.problem(
                "height", f"the tower begins at {base:g} m, but its joint lies at {joint:g} m"
            )
    if anchors is not None:
        bem["depth"] = -float(anchors[:, 2].min())
        file = replace(file, bem=bem)
        file = replace(file, lines=_anchored_lines(file, hull, anchors, mooring))
    tower.raise_problems()
    mooring.raise_problems()
    if bem["depth"] <= hull.draft:
        words = f"depth is {bem['depth']:g} m, the draft {hull.draft:g} m; the water must be deeper"
        raise CaseError([Problem(words, file.path, tables["bem"].lines.get("depth"))])

    # The defaults of the solver follow from the water and from the symmetry of the hull.
    if "frequency_low" not in tables["bem"].lines:
        lowest = _SHALLOWEST * np.sqrt(bem["gravity"] / bem["depth"])
        bem["frequency_low"] = max(bem["frequency_low"], float(np.ceil(100 * lowest) / 100))
    if "headings" not in tables["bem"].lines and symmetry_of(hull.members) == "none":
        bem["headings"] = tuple(map(float, range(-180, 181, 10)))
    return replace(file, hull=hull, bem=bem)


def _anchored_lines(
    file: HullFile, hull: Hull, anchors: np.ndarray, table: Contents
) -> GivenLines | None:
    """Return the lines from the fairleads to the anchors, or note the problems of [mooring]."""
    if len(anchors) != len(hull.fairleads):
        table.problem(
            "anchors", f"there are {len(anchors)} anchors for {len(hull.fairleads)} fairleads"
        )
    if None in (table["line_length"], table["line_diameter"]):
        table.problem("anchors", "anchors needs line_length and line_diameter")
    unused = (
        "system",
        "anchor_radius",
        "offset",
        "chain_diameter",
        "rope_pretension",
        "pretension",
    )
    for name in table.lines.keys() & unused:
        table.problem(
            name, f"{name} would have no effect, because the anchors are given; remove it"
        )
    if table.problems:
        return None
    line, section = stated_line(table.values)
    system = mooring_lines(anchors, hull.fairleads, section.length, line=line, **file.water)
    return GivenLines(system, (section,) * len(anchors))


def stated_line(mooring: Mapping[str, Any]) -> tuple[LineType, LineSection]:
    """Return the line of a table [mooring] that gives line_length and line_diameter."""
    kind, diameter, length = (mooring[key] for key in ("line", "line_diameter", "line_length"))
    if mass := mooring["line_mass"]:
        stiffness = mooring["line_stiffness"]
        line = LineType(mass_per_length=mass, diameter=diameter, axial_stiffness=stiffness)
        return line, likely_section(line, length)
    line, strength = LINES[kind](diameter)
    return line, LineSection(kind=kind, diameter=diameter, length=length, breaking_load=strength)


def _text_and_data(path: Path, changes: Mapping[str, float]) -> tuple[str, dict[str, Any]]:
    """Return the text and the parsed TOML of a hull file with changed dimensions.

    A mesh file has no text, and the data of a hull file that merely names it.
    """
    if path.suffix.lower() != ".toml":
        return "", {"kind": "mesh", "file": path.name}
    text = changed_hull(path, changes)
    check_first_line(path, text)
    return text, parse_toml(path, text)


def _checked_tables(
    path: Path, kind: str, data: dict[str, Any], text: str
) -> tuple[Contents, dict[str, Contents]]:
    """Return the checked shape of a hull file, and its tables by name; raise CaseError.

    `data` is the parsed `text`. Its values outside the `TABLES` describe the shape.
    """
    structure_problems = _wrong_tables(path, kind, data, text) | _misplaced(path, kind, data, text)
    data = {name: value for name, value in data.items() if name not in structure_problems}
    tables = {
        name: check_mapping(schema, path, data.pop(name, {}), _lines_of(text, name))
        for name, schema in TABLES.items()
    }
    shape = check_mapping(HULLS[kind], path, data, _lines_of(text, ""))
    checked = [shape, *tables.values()]
    for table, names in (_ONLY_OF_FAMILIES if kind == "members" else _ONLY_OF_MEMBERS).items():
        for name in tables[table].lines.keys() & names:
            tables[table].problem(name, f"a hull of the kind {kind} does not use {name}; remove it")
    for _, _, z in tables["platform"].values.get("openings") or ():
        if z <= 0:
            words = f"one of the openings lies at z = {z:g} m; expected points above still water"
            tables["platform"].problem("openings", words)
    given = tables["mooring"].lines.keys()
    needed = {"line_mass", "line_stiffness", "line_diameter", "line_length"}
    is_complete = given >= needed and given & {"anchors", "anchor_radius"}
    for name in () if is_complete else given & {"line_mass", "line_stiffness"}:
        words = f"{name} needs all of {', '.join(sorted(needed))}, and anchors or anchor_radius"
        tables["mooring"].problem(name, words)

    # Relations between values can be checked only if every single value is valid.
    if not structure_problems and not any(part.problems for part in checked):
        for key, words in _problems(kind, shape, tables["bem"]):
            owner = shape if key in shape.values else tables["bem"]
            owner.problem(key, words)
    problems = [*structure_problems.values(), *(p for part in checked for p in part.problems)]
    if problems:
        raise CaseError(problems)
    return shape, tables


def _hull(kind: str, shape: dict, platform: dict, mooring: dict, tower_base: float) -> Hull:
    """Return the hull of a family with the walls, drag, ballast and fairleads of a file."""
    top = platform["freeboard"] or tower_base
    wall = platform["wall"]
    depth = mooring["fairlead_depth"]
    if kind == "semi":
        hull = semisubmersible(**{"central_freeboard": top} | shape, column_wall=wall)
    elif kind == "spar":
        hull = spar(**shape, freeboard=top, wall=wall, fairlead_depth=depth)
    elif kind == "barge":
        hull = barge(**shape, freeboard=top, wall=wall)
    else:
        hull = tension_leg_platform(**shape, freeboard=top, wall=wall)
    given = {"density": platform["wall_density"]}
    if platform["drag"] is not None:
        given["drag"] = platform["drag"]
    hull = replace(hull, members=tuple(replace(member, **given) for member in hull.members))

    # The family's first fairlead lies on the -x axis, and gives the default radius and depth.
    x, _, z = hull.fairleads[0]
    fairleads = ring(
        mooring["fairlead_radius"] or -x,
        z if depth is None else -depth,
        mooring["lines"] or len(hull.fairleads),
        mooring["first_line"],
    )
    return replace(
        hull,
        fairleads=fairleads,
        ballast_density=platform["ballast_density"] or CONCRETE_DENSITY,
        compartment_size=platform["compartment_size"],
        bulkhead_wall=platform["bulkhead_wall"],
        openings=opening_points(platform),
    )


def hull_dimensions(path: str | Path) -> dict[str, tuple[float, str]]:
    """Return the value and unit of every single number in a hull file, which a search may vary.

    The keys are the names in the file, such as "draft", or "mooring.offset" and "parameters.radius"
    within a table. A parameter has no unit, and is left out if no formula uses it.

    Raises
    ------
    FormatError, CaseError
        The file is no valid hull file.
    """
    file = read_hull(path)
    if file.path.suffix.lower() != ".toml":
        hint = "Enter the members in a hull file, with a table [parameters]"
        raise FormatError(path, None, "a hull file (.toml), whose numbers can vary", hint=hint)
    data = tomllib.loads(file.text)
    _, unused = evaluated(file.path, file.text, data)
    dimensions = {
        f"{PARAMETERS}.{name}": (float(value), "")
        for name, value in data.get(PARAMETERS, {}).items()
        if is_number(value) and name not in unused
    }
    # The shape stands above all tables, so its table has no name.
    for table, schema in {"": HULLS[file.kind], **TABLES}.items():
        values = data.get(table, {}) if table else data
        prefix = f"{table}." if table else ""
        for name, value in values.items():
            if is_number(value) and isinstance(item := schema.items()[name], Value):
                dimensions[prefix + name] = (float(value), item.kind.unit)
    # The search sets the depth, and lines of a given length have an offset of their own.
    inert = ("bem.", "mooring.offset") if file.mooring["line_length"] else ("bem.",)
    return {name: value for name, value in dimensions.items() if not name.startswith(inert)}


def fixed_inertia(file: HullFile, varied: Collection[str]) -> str:
    """Return why mass properties of a hull file cannot follow the `varied` dimensions, or ""."""
    written = tomllib.loads(file.text).get("platform", {})
    stated = [name for name in ("centre_of_mass", "inertia") if name in written]
    fixed = [n for n in stated if "=" not in str(written[n]) and f"platform.{n}" not in varied]
    if not fixed or all(name.startswith("mooring.") for name in varied):
        return ""
    return f"{' and '.join(fixed)} of [platform] would not follow the hull; remove that input"


def dimension_named(name: str, dimensions: Collection[str]) -> str:
    """Return one of the `hull_dimensions`; a parameter needs no prefix. Raises ValueError."""
    match [known for known in (name, f"{PARAMETERS}.{name}") if known in dimensions]:
        case [dimension]:
            return dimension
        case [_, _]:
            raise ValueError(f"{name} is both a parameter and a dimension; rename the parameter")
    short = [known.removeprefix(f"{PARAMETERS}.") for known in dimensions]
    hint = nearest(name, short) or f"there are {', '.join(short) or 'none'}."
    raise ValueError(
        f"unknown dimension {name!r}; {hint} To vary a value, write it in the hull file as a"
        " single number, or as a parameter that a formula uses"
    )


def changed_hull(path: str | Path, values: Mapping[str, float]) -> str:
    """Return the text of a hull file with other values for some of its `hull_dimensions`.

    Raises
    ------
    FormatError, ModelError
        The file is no TOML, or lacks one of the values.
    """
    text = read_text(Path(path))
    if not values:
        return text
    parse_toml(Path(path), text)  # refuses what is not TOML, or nested too deeply
    document = tomlkit.parse(text)
    for name, value in values.items():
        table, _, key = name.rpartition(".")
        entries = document.get(table, {}) if table else document
        if key not in entries:
            raise ModelError(f"{path}: to vary {name}, write it into the file as a number")
        entries[key] = tomlkit.value(f"{value:.12g}")
    return document.as_string()


def _wrong_tables(path: Path, kind: str, data: Mapping[str, Any], text: str) -> dict[str, Problem]:
    """Return a problem, by name, for each unknown table and each known one that is miswritten."""
    problems = {}
    for name, value in data.items():
        is_table = isinstance(value, dict)
        if name in TABLES:
            words = f"{name} is a table; write [{name}] in a line of its own, once"
            is_valid = is_table
        else:
            names = [PARAMETERS, *TABLES, *(HULLS[kind].items() if kind == "members" else ())]
            known = ", ".join(f"[{table}]" for table in names)
            words = f"unknown table [{name}]; {nearest(name, names) or f'known are {known}'}"
            is_table_array = isinstance(value, list) and any(isinstance(v, dict) for v in value)
            # Any other name is a plain value outside all tables, which is not judged here.
            is_valid = not (is_table or is_table_array) or (
                kind == "members" and name in HULLS[kind].items()
            )
        if not is_valid:
            problems[name] = Problem(words, path, _line_of(name, text))
    return problems


def _misplaced(path: Path, kind: str, data: Mapping[str, Any], text: str) -> dict[str, Problem]:
    """Return the problems of values that stand above the table to which they belong."""
    out = {}
    for name in data.keys() - HULLS[kind].items().keys():
        table = next((t for t, schema in TABLES.items() if name in schema.items()), None)
        if table:
            words = f"{name} belongs to the table [{table}]; write it below that line"
            out[name] = Problem(words, path, _line_of(name, text))
    return out


def _line_of(name: str, text: str) -> int | None:
    """Return the line in which a name or table first stands."""
    return line_of(rf"\[*\s*{re.escape(name)}\b", text)


def _lines_of(text: str, table: str) -> str:
    """Return a TOML text in which all lines outside one table are empty.

    A name can then be searched for in that table alone, and its line number stays the same.
    """
    out, current = [], ""
    for line in text.split("\n"):
        if header := _HEADER.match(line):
            current = header[1].strip()
        out.append(line if current == table else "")
    return "\n".join(out)


def _problems(kind: str, shape: Contents, bem: Contents) -> Iterator[tuple[str, str]]:
    """Yield key and message for each value of a hull file that contradicts another.

    `kind` is the family of the hull, `shape` has its dimensions, and `bem` is the table [bem].
    """
    if bem["frequency_high"] <= bem["frequency_low"]:
        yield "frequency_high", "frequency_high must exceed frequency_low"
    if not bem["headings"] or len(set(bem["headings"])) < len(bem["headings"]):
        yield "headings", "headings must be a list of different numbers"
    if (bem["centre_of_mass"] is None) != (bem["gyration"] is None):
        yield "gyration", "centre_of_mass and gyration belong together"
    elif bem["gyration"] is not None and len(bem["gyration"]) != 3:
        yield "gyration", "gyration must be three radii"

    if kind == "spar" and shape["profile"] is None and None in (shape["diameter"], shape["draft"]):
        yield "profile", "profile is missing; give it, or diameter and draft"
        return
    checks = {
        "spar": _spar_problems,
        "barge": _barge_problems,
        "tlp": _tlp_problems,
        "semi": _semi_problems,
    }
    if kind in checks:
        yield from checks[kind](shape.values, bem["panel_size"])

    # The water must be deep enough for the hull, and for the solver at the lowest frequency.
    draft = (
        -_spar_profile(shape.values)[-1, 1] if kind == "spar" else shape.values.get("draft", 0.0)
    )
    if bem["depth"] <= draft:
        text = f"depth is {bem['depth']:g} m, the draft {draft:g} m; the water must be deeper"
        yield "depth", text
    elif kind == "members" and "frequency_low" not in bem.lines:
        return  # its default follows from the depth
    elif bem["frequency_low"] < (lowest := _SHALLOWEST * np.sqrt(bem["gravity"] / bem["depth"])):
        text = (
            f"frequency_low is {bem['frequency_low']:g} rad/s; in {bem['depth']:g} m of water the "
            f"solver needs {lowest:.3g} rad/s or more, or depth = inf"
        )
        yield "frequency_low", text


def _spar_profile(shape: Mapping[str, Any]) -> np.ndarray:
    """Return radius and elevation of the corners of a spar, from still water down."""
    if shape["profile"] is not None:
        return np.asarray(shape["profile"], dtype=float)
    full, draft = shape["diameter"] / 2, shape["draft"]
    neck = full if shape["neck_diameter"] is None else shape["neck_diameter"] / 2
    if neck == full:
        return np.array([[full, 0.0], [full, -draft]])
    corners = [[neck, 0.0], [neck, -shape["neck_depth"]], [full, -shape["taper_depth"]]]
    return np.array([*corners, [full, -draft]])


def _spar_problems(shape: Mapping[str, Any], panel: float) -> Iterator[tuple[str, str]]:
    """Yield key and message for each fault in the profile of a spar; `panel` is not used."""
    radius, z = _spar_profile(shape).T
    if z[0] != 0:
        yield "profile", f"profile starts at {z[0]:g} m; it must start at still water, 0"
    if np.any(np.diff(z) > 0):
        yield "profile", "profile must go down: an elevation is above the one before it"
    if z[-1] == z[0]:
        yield "profile", "profile has no draft: all its elevations are equal"
    if radius[0] <= 0 or np.any(radius < 0):
        yield "profile", "profile has a radius below 0, or 0 at still water"


def _barge_problems(shape: Mapping[str, Any], panel: float) -> Iterator[tuple[str, str]]:
    """Yield key and message if the moonpool does not suit the barge or the `panel` size [m]."""
    pool, cap, length, width = (shape[k] for k in ("moonpool", "moonpool_cap", "length", "width"))
    if pool >= min(length, width):
        yield "moonpool", f"moonpool is {pool:g} m wide; the barge is {length:g} x {width:g} m"
    if cap is not None and not pool:
        yield "moonpool_cap", "moonpool_cap closes a moonpool; give moonpool too"
    if cap is not None and cap >= shape["draft"]:
        yield "moonpool_cap", f"moonpool_cap is {cap:g} m; it must be less than the draft"
    if cap and cap < panel / 4:
        yield (
            "moonpool_cap",
            f"moonpool_cap is {cap:g} m, too little water for panels of {panel:g} m; give 0, "
            "a deck at still water, or a deck deeper than a quarter of panel_size",
        )


def _tlp_problems(shape: Mapping[str, Any], panel: float) -> Iterator[tuple[str, str]]:
    """Yield key and message for each invalid value of a TLP's pontoons; `panel` is not used."""
    diameter, draft = shape["pontoon_diameter"], shape["draft"]
    if not shape["pontoon_length"]:
        return
    if not diameter:
        yield "pontoon_length", "pontoon_diameter is missing; pontoons need it"
        return
    if shape["pontoons"] != 4:
        yield (
            "pontoons",
            f"pontoons is {shape['pontoons']}; a tlp has 4, any other number needs kind = members",
        )
    if diameter >= shape["diameter"]:
        yield "pontoon_diameter", f"pontoon_diameter is {diameter:g} m, not less than the column's"
    depth = draft - diameter / 2 if shape["pontoon_depth"] is None else shape["pontoon_depth"]
    if not diameter / 2 <= depth <= draft - diameter / 2 + 1e-9:
        yield (
            "pontoon_depth",
            f"pontoons {depth:g} m deep leave the column between 0 and {draft:g} m",
        )


def _semi_problems(shape: Mapping[str, Any], panel: float) -> Iterator[tuple[str, str]]:
    """Yield key and message for invalid dimensions of a semisubmersible; `panel` is not used."""
    try:
        # Building the hull checks its dimensions.
        semisubmersible(**{k: v for k, v in shape.items() if not k.startswith("pontoon")})
    except ValueError as error:
        yield from (("radius", reason) for reason in str(error).splitlines())
    width, height = shape["pontoon_width"], shape["pontoon_height"]
    if (width is None) != (height is None):
        yield "pontoon_width", "pontoon_width and pontoon_height belong together"
    elif height is not None and height >= shape["draft"]:
        yield "pontoon_height", f"pontoon_height is {height:g} m; it must be less than the draft"
