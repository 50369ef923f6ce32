"""Hull file (TOML): dimensions of one kind of hull, and tables of further properties.

[platform] says what the hull is made of, [mooring] how it is held, and [bem] how its coefficients
are solved.
"""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import CaseError, FormatError, Problem
from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.text import read_text
from fowtio.study.schemas.kinds import FILE, FLAG, LENGTH, Kind, choice, nearest, number, numbers
from fowtio.study.schemas.schema import (
    REQUIRED,
    Contents,
    Schema,
    Value,
    check_mapping,
    defaults_of,
    line_of,
)
from model.sizing.families import barge, ring, semisubmersible, spar, tension_leg_platform
from model.sizing.hull import Hull
from model.sizing.lines import Water
from model.sizing.rope_moorings import SYSTEMS
from model.sizing.station_keeping import LINES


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
    """

    path: Path
    title: str
    kind: str
    hull: Hull | None
    shape: dict[str, Any]
    bem: dict[str, Any]
    platform: dict[str, Any]
    mooring: dict[str, Any]

    @property
    def water(self) -> Water:
        """Depth, density and gravity as keyword arguments."""
        return Water(
            depth=self.bem["depth"], density=self.bem["density"], gravity=self.bem["gravity"]
        )

    @property
    def braced(self) -> bool:
        """Whether the panel mesh has pontoons and braces; it never has rectangular pontoons."""
        return bool(self.bem["braces"]) and self.shape.get("pontoon_width") is None


def _read_profile(written: Any, folder: Path) -> np.ndarray:
    profile = np.array([numbers().read(pair, folder) for pair in written])
    if profile.ndim != 2 or profile.shape[0] < 2 or profile.shape[1] != 2:
        raise ValueError
    return profile


def _named(name: str, kind: Kind, words: str, default: Any = REQUIRED) -> Value:
    return Value(name, name, kind, words, default)


_ZERO = number("m", minimum=0)
_PROFILE = Kind(expected="two or more pairs [radius, elevation]", read=_read_profile, unit="m")
_SEMI = defaults_of(
    semisubmersible,
    _named("plate_ratio", number(minimum=1), "diameter of the heave plates over the columns'"),
    _named("plate_height", LENGTH, "height of the heave plates"),
    _named("central_diameter", LENGTH, "diameter of the central column"),
    _named("column_freeboard", LENGTH, "height of the offset columns above still water"),
    _named("central_freeboard", LENGTH, "height of the central column above still water"),
    _named("brace_diameter", LENGTH, "diameter of pontoons and braces"),
)
_SHAPES = {
    "semi": (
        _named("diameter", LENGTH, "diameter of the offset columns"),
        _named("radius", LENGTH, "distance from the tower axis to the axes of the columns"),
        _named("draft", LENGTH, "draft"),
        *_SEMI,
        _named(
            "pontoon_width",
            LENGTH,
            "width of rectangular pontoons at the keel, in place of braces below water",
            None,
        ),
        _named("pontoon_height", LENGTH, "their height", None),
    ),
    "spar": (
        _named("profile", _PROFILE, "profile from still water down", None),
        _named("diameter", LENGTH, "in place of the profile: diameter of the spar", None),
        _named("draft", LENGTH, "draft", None),
        _named(
            "neck_diameter", LENGTH, "diameter at still water; by default that of the spar", None
        ),
        _named("neck_depth", LENGTH, "depth to which the neck reaches", 4.0),
        _named("taper_depth", LENGTH, "depth from which the spar has its full diameter", 12.0),
    ),
    "barge": (
        _named("length", LENGTH, "length along x"),
        _named("width", LENGTH, "width along y"),
        _named("draft", LENGTH, "draft"),
        _named("moonpool", _ZERO, "side of the square moonpool in the middle", 0.0),
        _named("moonpool_cap", _ZERO, "depth of a deck that closes the moonpool", None),
    ),
    "tlp": (
        _named("diameter", LENGTH, "diameter of the column"),
        _named("draft", LENGTH, "draft"),
        _named("pontoon_length", _ZERO, "length of the pontoons from the column", 0.0),
        _named("pontoon_diameter", _ZERO, "diameter of the pontoons", 0.0),
        _named(
            "pontoon_depth", LENGTH, "depth of their axes; by default they end at the bottom", None
        ),
        _named("pontoons", number(whole=True), "number of pontoons, 4", 4),
    ),
    "mesh": (
        _named("file", FILE, "mesh of the wetted hull: GDF, STL, MSH, ..."),
        _named("scale", LENGTH, "factor on the lengths of the mesh", 1.0),
    ),
}
HULLS = {
    kind: Schema(what=f"hull file of kind {kind}", sections={"": values})
    for kind, values in _SHAPES.items()
}
_SHALLOWEST = 0.15  # k h; below 0.14 Capytaine 3.0 has no Green function of finite depth
_HEADINGS = tuple(map(float, range(0, 181, 10)))
_BEM = (
    _named("depth", number("m", above=0, infinite=True), "water depth", 200.0),
    _named("density", number("kg/m3", above=0), "water density", 1025.0),
    _named("gravity", number("m/s2", above=0), "acceleration of gravity", 9.80665),
    _named("frequency_low", number("rad/s", above=0), "lowest frequency", 0.05),
    _named("frequency_high", number("rad/s", above=0), "highest frequency", 3.0),
    _named(
        "frequency_count", number(whole=True, minimum=2), "number of evenly spaced frequencies", 60
    ),
    _named("headings", replace(numbers(), unit="deg"), "directions of the waves", _HEADINGS),
    _named("panel_size", LENGTH, "length of a panel on the coarse mesh", 4.0),
    _named("around", number(whole=True, minimum=4), "number of panels around a column", 16),
    _named(
        "method",
        choice(("direct", "indirect")),
        "formulation of the boundary integral equation",
        "direct",
    ),
    _named(
        "centre_of_mass",
        number("m"),
        "height of the centre of mass of the floater, for mean drift; by default it is held",
        None,
    ),
    _named(
        "gyration", replace(numbers(), unit="m"), "its radii of gyration about x, y and z", None
    ),
    _named("lid", FLAG, "whether a lid removes irregular frequencies", True),
    _named("braces", FLAG, "whether the mesh has pontoons and braces", True),
)
_PLATFORM = (
    _named("wall", LENGTH, "mean thickness of the plates, stiffeners included", 0.05),
    _named("ballast_density", number("kg/m3", above=0), "density of the ballast", 2400.0),
    _named(
        "freeboard",
        LENGTH,
        "height of the hull above still water; by default it reaches the tower",
        None,
    ),
    _named(
        "centre_of_mass", number("m"), "height of the platform's centre of mass, if known", None
    ),
    _named(
        "inertia",
        replace(numbers(), unit="kg m2"),
        "roll, pitch and yaw inertia of the platform about it, if known",
        None,
    ),
    _named(
        "drag", number(minimum=0), "drag coefficient; by default that of the kind of hull", None
    ),
)
_MOORING = (
    _named(
        "system",
        choice(("catenary", *SYSTEMS)),
        "steel lines; polyester between two chains; or polyester above a chain on the seabed",
        "catenary",
    ),
    _named("lines", number(whole=True, minimum=3), "number of lines, 3, or of tendons, 4", None),
    _named("first_line", number("deg"), "direction of the first line, 180: upwind", np.pi),
    _named("fairlead_radius", LENGTH, "distance of the fairleads from the tower axis", None),
    _named("fairlead_depth", _ZERO, "depth of the fairleads", None),
    _named(
        "delta",
        _ZERO,
        "length of the two legs in which a line ends at the hull, against yaw; by default what the "
        "turbine needs in wind",
        None,
    ),
    _named(
        "offset", number("%", above=0), "mean offset under the greatest thrust, of the depth", 0.06
    ),
    _named(
        "anchor_radius",
        LENGTH,
        "distance of the anchors from the tower axis, if they are given",
        None,
    ),
    _named("line_length", LENGTH, "length of a line; with anchor_radius, in place of offset", None),
    _named("line", choice(LINES), "material of such lines", "chain"),
    _named(
        "line_diameter",
        LENGTH,
        "nominal diameter of such lines, or of the rope; by default the smallest that holds",
        None,
    ),
    _named(
        "chain_diameter", LENGTH, "of the chain in legs with a rope; by default as strong", None
    ),
    _named(
        "rope_pretension",
        number("%", above=0, maximum=50),
        "of a taut rope, of its MBL; by default 15",
        None,
    ),
    _named(
        "pretension", number("%", above=0), "of all tendons, of the displaced water's weight", 0.25
    ),
)
TABLES = {
    "platform": Schema(what="table [platform]", sections={"platform": _PLATFORM}),
    "mooring": Schema(what="table [mooring]", sections={"mooring": _MOORING}),
    "bem": Schema(what="table [bem]", sections={"bem": _BEM}),
}


def read_hull(
    path: str | Path, *, tower_base: float = 10.0, changes: Mapping[str, float] | None = None
) -> HullFile:
    """Contents of a hull file, or a mesh with default settings.

    Parameters
    ----------
    path : str or Path
        Hull file (.toml), or mesh file (.gdf, .stl, .msh, ...).
    tower_base : float
        Elevation up to which the hull reaches unless the file gives a freeboard [m].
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
    text, data = _text_and_data(path, changes or {})
    kind = data.pop("kind", None)
    title = data.pop("title", path.stem)
    if kind not in HULLS:
        raise FormatError(path, expected=f"kind = one of {', '.join(HULLS)}", found=repr(kind))

    shape, tables = _checked_tables(path, kind, data, text)
    values = {name: dict(table.values) for name, table in tables.items()}
    recorded_shape = {name: value for name, value in data.items() if name not in TABLES}
    if kind == "mesh":
        recorded_shape["file"] = str(relative_path(shape["file"], path.parent))
        return HullFile(
            path=path, title=title, kind=kind, hull=None, shape=recorded_shape, **values
        )

    if kind == "spar":
        recorded_shape = {"profile": _spar_profile(shape.values).tolist()}
        dimensions = recorded_shape
    else:  # only the dimensions that the file states
        dimensions = {name: value for name, value in shape.values.items() if name in shape.lines}
    try:
        hull = _hull(kind, dimensions, values["platform"], values["mooring"], tower_base)
    except ValueError as error:
        raise CaseError([Problem(str(error), path)]) from None
    return HullFile(path=path, title=title, kind=kind, hull=hull, shape=recorded_shape, **values)


def _text_and_data(path: Path, changes: Mapping[str, float]) -> tuple[str, dict[str, Any]]:
    """Return the text and the parsed TOML of a hull file with changed dimensions.

    A mesh file has no text, and the data of a hull file that merely names it.
    """
    if path.suffix.lower() != ".toml":
        return "", {"kind": "mesh", "file": path.name}
    text = changed_hull(path, changes)
    try:
        return text, tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        raise FormatError(path, expected="TOML", found=str(error)) from None


def _checked_tables(
    path: Path, kind: str, data: dict[str, Any], text: str
) -> tuple[Contents, dict[str, Contents]]:
    """Return the checked shape of a hull file, and its tables by name; raise CaseError.

    `data` is the parsed `text`. Its values outside the `TABLES` describe the shape.
    """
    structure_problems = _wrong_tables(path, data, text) | _misplaced(path, kind, data, text)
    data = {name: value for name, value in data.items() if name not in structure_problems}
    tables = {
        name: check_mapping(schema, path, data.pop(name, {}), _lines_of(text, name))
        for name, schema in TABLES.items()
    }
    shape = check_mapping(HULLS[kind], path, data, _lines_of(text, ""))
    checked = [shape, *tables.values()]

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
    if platform["drag"] is not None:
        hull = replace(hull, members=tuple(replace(m, drag=platform["drag"]) for m in hull.members))

    # The family's first fairlead lies on the -x axis, and gives the default radius and depth.
    x, _, z = hull.fairleads[0]
    fairleads = ring(
        mooring["fairlead_radius"] or -x,
        z if depth is None else -depth,
        mooring["lines"] or len(hull.fairleads),
        mooring["first_line"],
    )
    return replace(hull, fairleads=fairleads, ballast_density=platform["ballast_density"])


def hull_dimensions(path: str | Path) -> dict[str, tuple[float, str]]:
    """Return the value and unit of every number in a hull file, which a search may vary.

    The keys are the names in the file, such as "draft", or "mooring.offset" within a table.
    """
    data = tomllib.loads(read_text(Path(path)))
    # The shape stands above all tables, so its table has no name.
    schemas = {"": HULLS[read_hull(path).kind], **TABLES}
    dimensions = {}
    for table, schema in schemas.items():
        values = data.get(table, {}) if table else data
        prefix = f"{table}." if table else ""
        for name, value in values.items():
            is_number = isinstance(value, int | float) and not isinstance(value, bool)
            if is_number and isinstance(item := schema.items()[name], Value):
                dimensions[prefix + name] = (float(value), item.kind.unit)
    return dimensions


def changed_hull(path: str | Path, values: Mapping[str, float]) -> str:
    """Text of a hull file with other values for some of its `hull_dimensions`.

    Parameters
    ----------
    values : mapping
        The new numbers in the units of the file, by names such as "draft" or "mooring.offset".
    """
    lines = read_text(Path(path)).split("\n")
    table = ""
    for k, line in enumerate(lines):
        if header := re.match(r"\s*\[([^\[\]]+)\]", line):
            table = header[1].strip() + "."
        elif assignment := re.match(r"\s*(\w+)\s*=\s*", line):
            name = table + assignment[1]
            if name in values:
                _, has_comment, comment = line.partition("#")
                ending = f"  #{comment}" if has_comment else ""
                lines[k] = f"{assignment[0]}{values[name]:.12g}{ending}"
    return "\n".join(lines)


def _wrong_tables(path: Path, data: Mapping[str, Any], text: str) -> dict[str, Problem]:
    """Return a problem, by name, for each unknown table and each known one that is miswritten."""
    problems = {}
    for name, value in data.items():
        is_table = isinstance(value, dict)
        if name in TABLES:
            words = f"{name} is a table; write [{name}] in a line of its own, once"
            is_valid = is_table
        else:
            known = ", ".join(f"[{table}]" for table in TABLES)
            words = f"unknown table [{name}]; {nearest(name, TABLES) or f'known are {known}'}"
            is_table_array = isinstance(value, list) and any(isinstance(v, dict) for v in value)
            # Any other name is a plain value outside all tables, which is not judged here.
            is_valid = not is_table and not is_table_array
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
        if header := re.match(r"\s*\[([^\[\]]+)\]", line):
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
        yield "pontoons", f"pontoons is {shape['pontoons']}; the mesh is symmetric and takes 4"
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
