"""The joints, members and masses of a hull file of the kind "members"."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np

from fowtio.errors import CaseError, Problem
from fowtio.study.schemas.kinds import LENGTH, TEXT, Kind, number, numbers
from fowtio.study.schemas.schema import REQUIRED, Schema, Value, check_mapping, line_of
from fowtio_model.conventions import about_axis, even_angles
from fowtio_model.mooring.system import MooringSystem
from fowtio_model.names import nearest
from fowtio_model.sizing.joined_hull import JoinedHull
from fowtio_model.sizing.members import MemberLayout
from fowtio_model.sizing.station_keeping import LineSection
from fowtio_model.sizing.tanks import TankLayout

SEA_WATER = 1025.0  # kg/m³
_TOWER_GAP, _FAIRLEAD_GAP = 0.5, 3.0  # m from the nearest member, at most


class GivenLines(NamedTuple):
    """Mooring lines that a file gives with their anchors, and the section that each line is."""

    system: MooringSystem
    sections: tuple[LineSection, ...]


def named(name: str, kind: Kind, words: str, default: Any = REQUIRED) -> Value:
    """Return a value of a hull file, whose key is its name."""
    return Value(name, name, kind, words, default)


def _read_point(written: Any, folder: Path) -> np.ndarray:
    if isinstance(written, dict) and written.keys() == {"radius", "azimuth", "z"}:
        radius, azimuth, z = (number().read(written[k], folder) for k in ("radius", "azimuth", "z"))
        return about_axis(np.radians(azimuth), 2) @ [radius, 0.0, z]
    if not isinstance(written, list) or len(written) != 3:
        raise ValueError
    return np.array(numbers().read(written, folder))


def _read_place(written: Any, folder: Path) -> str | np.ndarray:
    return written if isinstance(written, str) else _read_point(written, folder)


def _list_of(read: Any, expected: str, unit: str = "", count: int | None = None) -> Kind:
    """Return the type of a list with one or more elements, or with a given `count`."""

    def read_all(written: Any, folder: Path) -> list:
        if not isinstance(written, list) or not written or count not in (None, len(written)):
            raise ValueError
        return [read(element, folder) for element in written]

    return Kind(expected=expected, read=read_all, unit=unit)


def _read_table(written: Any, folder: Path) -> dict:
    if not isinstance(written, dict):
        raise ValueError
    return written


def _read_lengths(written: Any, folder: Path) -> np.ndarray:
    values = written if isinstance(written, list) and written else [written]
    return np.array([LENGTH.read(value, folder) for value in values])


def _read_sides(written: Any, folder: Path) -> np.ndarray:
    is_nested = isinstance(written, list) and written and isinstance(written[0], list)
    pair = _list_of(LENGTH.read, "", count=2)
    return np.array([pair.read(sides, folder) for sides in (written if is_nested else [written])])


def _read_ballast(written: Any, folder: Path) -> list[dict]:
    if written == "variable":
        return [{}]
    return _TABLES.read([written] if isinstance(written, dict) else written, folder)


_POINT = Kind(
    expected="[x, y, z], or {radius = r, azimuth = degrees, z = z}", read=_read_point, unit="m"
)
PLACE = Kind(expected="the name of a joint, or [x, y, z]", read=_read_place)
PLACES = _list_of(_read_place, "a list of joints, each a name or [x, y, z]")
POINTS = _list_of(_read_point, "a list of points, each as " + _POINT.expected, unit="m")
LENGTHS = Kind(expected="a number above 0, or a list of such", read=_read_lengths, unit="m")
DENSITY = number("kg/m3", above=0)
_TABLES = _list_of(_read_table, "a list of tables")
_FRACTIONS = replace(numbers(), expected="fractions of the length")
_COPIES = named(
    "copies",
    number(whole=True, minimum=1, maximum=36),
    "how many there are, evenly spaced around the z axis",
    1,
)
SHAPE = (
    named(
        "joints",
        Kind(expected="the table [joints]", read=_read_table),
        "points by name, each as " + _POINT.expected,
        {},
    ),
    named("members", _TABLES, "one table [[members]] for each member"),
    named("masses", _TABLES, "one table [[masses]] for each further mass", ()),
)
_MEMBER = (
    named("name", TEXT, "name of the member; its copies are numbered"),
    named(
        "joints",
        _list_of(_read_place, "two joints, each a name or [x, y, z]", count=2),
        "the ends of its axis",
    ),
    named("diameter", LENGTHS, "outer diameter; a list has one for each station", None),
    named(
        "sides",
        Kind(expected="[A, B], or a list of such pairs", read=_read_sides, unit="m"),
        "in place of the diameter: width and height of a pontoon, or x and y of a column",
        None,
    ),
    named(
        "stations",
        _FRACTIONS,
        "positions from 0 at the first joint to 1, a step listed twice; by default evenly spaced",
        None,
    ),
    named("wall", LENGTHS, "mean thickness, stiffeners included; by default of [platform]", None),
    named("wall_density", DENSITY, "density of the walls; by default of [platform]", None),
    named("bulkheads", _FRACTIONS, "positions of inner plates, as thick as the wall", ()),
    named("rotation", number("deg"), "rotation of the sides, right-handed about the axis", 0.0),
    named("drag", number(minimum=0), "drag coefficient; by default 0.6, or 2.2 for sides", None),
    named(
        "axial_drag",
        number(minimum=0),
        "AxCd of the lower faces; by default 9.6 for a heave plate, and 2.24 for a keel",
        None,
    ),
    named(
        "ballast",
        Kind(expected='"variable", or a list of tanks', read=_read_ballast),
        '"variable" makes the whole member one tank',
        (),
    ),
    _COPIES,
)
_TANK = (
    named(
        "span",
        _list_of(number().read, "two fractions", count=2),
        "part of the member that the tank occupies",
        (0.0, 1.0),
    ),
    named(
        "density", DENSITY, "density of the ballast; by default ballast_density of [platform]", None
    ),
    named("mass", number("kg", minimum=0), "mass of fixed ballast", None),
    named(
        "fill",
        number("%", minimum=0, maximum=100),
        "fixed ballast as a part of the capacity, in place of mass",
        None,
    ),
    named(
        "compartment_size",
        LENGTH,
        "size of the tank's compartments; by default as in [platform]",
        None,
    ),
)
_MASS = (
    named("joint", PLACE, "centre of the mass"),
    named("mass", number("kg", above=0), "mass"),
    _COPIES,
)
PARTS = {
    name: Schema(what=name, sections={name: values})
    for name, values in (("member", _MEMBER), ("tank", _TANK), ("mass", _MASS))
}


@dataclass(frozen=True, eq=False)
class MembersReader:
    """Reads the members of one hull file, and collects its problems by member and joint."""

    path: Path
    text: str
    problems: list[Problem] = field(default_factory=list)
    joints: dict[str, np.ndarray | None] = field(default_factory=dict)  # None if it is invalid
    used: set[str] = field(default_factory=set)

    def hull(self, shape: Mapping[str, Any], tables: Mapping[str, dict]) -> tuple[JoinedHull, Any]:
        """Return the hull, and its anchors (lines, 3) or None; raise CaseError.

        `tables` has the values of [platform], [tower] and [mooring].
        """
        for name, written in shape["joints"].items():
            try:
                self.joints[name] = _POINT.read(written, self.path)
            except ValueError:
                self.joints[name] = None
                self._note(f"joint {name!r} is {written}, expected {_POINT.expected}", name)
        layouts = [
            layout
            for number, table in enumerate(shape["members"], start=1)
            for layout in self._layouts(table, number, tables["platform"])
        ]
        masses = [moments for table in shape["masses"] for moments in self._moments(table)]
        outfit = np.reshape(masses, (-1, 4, 4))
        tower_joint = tables["tower"]["joint"]
        tower = None if tower_joint is None else self._place(tower_joint, "[tower]", "joint")
        fairleads, anchors = (
            self._ends(tables["mooring"], key) for key in ("fairleads", "anchors")
        )
        if not self.problems:  # a member with a problem may have left its joints unused
            for name in self.joints.keys() - self.used:
                words = f"joint {name!r} dangles: no member, mass, tower or mooring line names it"
                self._note(words, name)
        if self.problems:
            raise CaseError(self.problems)

        fairleads = np.zeros((0, 3)) if fairleads is None else fairleads
        values = {"fairleads": fairleads, "tower_base": tower, "outfit": outfit}
        values["openings"] = opening_points(tables["platform"])
        return sound_hull(self.path, self.text, layouts, **values), anchors

    def _note(self, words: str, key: str) -> None:
        """Note a problem at the line in which a key gets its value."""
        self.problems.append(
            Problem(words, self.path, line_of(rf"{re.escape(key)}\s*=", self.text))
        )

    def _values(self, part: str, table: dict, label: str, line: int | None) -> dict | None:
        """Return the checked values of one of the PARTS, or None if they have problems."""
        contents = check_mapping(PARTS[part], self.path, table)
        self.problems.extend(
            Problem(f"{label}: {problem.text}", self.path, line) for problem in contents.problems
        )
        return None if contents.problems else contents.values

    def _place(self, place: str | np.ndarray, label: str, key: str) -> np.ndarray | None:
        """Return the position of a joint that something with a `label` names, or else None."""
        if not isinstance(place, str):
            return place
        self.used.add(place)
        if place not in self.joints:
            hint = nearest(place, self.joints) or "define it in the table [joints]"
            line = line_of(rf".*\b{key}\s*=.*[\"']{re.escape(place)}[\"']", self.text)
            self.problems.append(
                Problem(f"{label}: there is no joint {place!r}; {hint}", self.path, line)
            )
        return self.joints.get(place)

    def _layouts(self, table: dict, number: int, platform: dict) -> list[MemberLayout]:
        """Return a member and its copies; nothing if it has a problem."""
        name = table.get("name")
        label = f"member {name!r}" if name else f"member number {number}"
        line = member_line(str(name), self.text)
        if (values := self._values("member", table, label, line)) is None:
            return []
        joints = [self._place(place, label, "joints") for place in values["joints"]]
        tanks = [self._values("tank", tank, label, line) for tank in values["ballast"]]
        if any(part is None for part in (*joints, *tanks)):
            return []
        try:
            layout = _layout(values | {"joints": np.array(joints), "ballast": tanks}, platform)
        except ValueError as error:
            self.problems.append(Problem(f"{label}: {error}", self.path, line))
            return []
        if values["copies"] == 1:
            return [layout]
        angles = enumerate(even_angles(values["copies"]).tolist(), start=1)
        return [layout.turned(angle, f"{layout.name} {k}") for k, angle in angles]

    def _moments(self, table: dict) -> list[np.ndarray]:
        """Return the moments (4, 4) of a point mass and of each of its copies."""
        values = self._values("mass", table, "[[masses]]", line_of(r"\[*masses\b", self.text))
        point = values and self._place(values["joint"], "[[masses]]", "joint")
        if values is None or point is None:
            return []
        points = np.insert(_copied(np.array([point]), values["copies"]), 3, 1.0, axis=1)
        return [values["mass"] * np.outer(point, point) for point in points]

    def _ends(self, mooring: dict, key: str) -> np.ndarray | None:
        """Return the "fairleads" or "anchors" (lines, 3), repeated around the z axis."""
        points = [self._place(place, "[mooring]", key) for place in mooring[key] or ()]
        if not points or any(point is None for point in points):
            return None
        copies, remainder = divmod(mooring["lines"] or len(points), len(points))
        if remainder or copies * len(points) < 3:
            self._note(
                f"[mooring]: {key} has {len(points)} joints, and lines is"
                f" {mooring['lines'] or 'missing'}; name three or more joints, or give a multiple"
                " of their number as lines, which repeats them around the z axis",
                key,
            )
            return None
        return _copied(np.array(points), copies)


def _copied(points: np.ndarray, copies: int) -> np.ndarray:
    """Return points (points, 3) with their copies around the z axis."""
    return np.concatenate([points @ about_axis(a, 2).T for a in even_angles(copies)]).round(9)


def opening_points(platform: Mapping[str, Any]) -> np.ndarray | None:
    """Return the openings (points, 3) of the table [platform], or None if it gives none."""
    return None if platform["openings"] is None else np.array(platform["openings"])


def _layout(values: dict, platform: dict) -> MemberLayout:
    """Return the member of checked values, with the defaults of [platform]; raise ValueError."""
    is_rectangular = values["sides"] is not None
    if is_rectangular == (values["diameter"] is not None):
        raise ValueError("give either diameter or sides")
    size = values["sides"] if is_rectangular else np.outer(values["diameter"], [1.0, 1.0])
    wall = np.array([platform["wall"]]) if values["wall"] is None else values["wall"]
    stations = np.array(values["stations"] or np.linspace(0, 1, max(len(size), len(wall), 2)))
    for name, given in (("sides" if is_rectangular else "diameter", size), ("wall", wall)):
        if len(given) not in (1, len(stations)):
            raise ValueError(f"{name} has {len(given)} values for {len(stations)} stations")
    if any(None not in (tank["mass"], tank["fill"]) for tank in values["ballast"]):
        raise ValueError("give the fixed ballast of a tank either as mass or as fill")
    wall = np.broadcast_to(wall, stations.shape)
    return MemberLayout(
        name=values["name"],
        joints=values["joints"],
        stations=stations,
        size=np.broadcast_to(size, (len(stations), 2)),
        wall=wall,
        rectangular=is_rectangular,
        rotation=values["rotation"],
        density=values["wall_density"] or platform["wall_density"],
        bulkheads=tuple((at, float(np.interp(at, stations, wall))) for at in values["bulkheads"]),
        tanks=tuple(
            TankLayout(
                span=(tank["span"][0], tank["span"][1]),
                density=tank["density"] or platform["ballast_density"] or SEA_WATER,
                mass=tank["mass"],
                fill=tank["fill"],
                compartment_size=tank["compartment_size"] or platform["compartment_size"],
                bulkhead_wall=platform["bulkhead_wall"],
            )
            for tank in values["ballast"]
        ),
        drag=platform["drag"] if values["drag"] is None else values["drag"],
        axial_drag=values["axial_drag"],
    )


def member_line(name: str, text: str) -> int | None:
    """Return the line of a TOML or YAML text that names a member or the original of a copy."""
    names = filter(None, (name, name.rpartition(" ")[0]))
    lines = (
        line_of(rf""".*\bname\s*[=:]\s*["']?{re.escape(n)}(["',]|\s*$)""", text) for n in names
    )
    return next(filter(None, lines), None)


def sound_hull(
    path: Path, text: str, layouts: Sequence[MemberLayout], **values: np.ndarray | None
) -> JoinedHull:
    """Return the hull of the members in the `text` of a file, with further attributes.

    Raises
    ------
    CaseError
        The members do not form one floating body with the tower and the fairleads.
    """
    names = [layout.name for layout in layouts]
    hull = JoinedHull.of(layouts, **values)
    problems = [
        (name, f"two members are named {name!r}")
        for name in dict.fromkeys(names)
        if names.count(name) > 1
    ]
    if problems := problems or list(_body_problems(hull)):
        raise CaseError([Problem(words, path, member_line(name, text)) for name, words in problems])
    return hull


def _body_problems(hull: JoinedHull) -> Iterator[tuple[str, str]]:
    """Yield the name of a member, or "", and the message for each fault of a hull."""
    for name in hull.detached_members():
        yield name, f"member {name!r} is not attached to the rest of the hull; check its joints"
    for name in hull.repeated_members():
        yield name, f"member {name!r} lies wholly inside others; check its joints and its copies"
    if not hull.volume > 1e-3:
        yield "", "no member reaches below still water, which lies at z = 0"
    elif not hull.waterplane[3, 3] > 1e-3:
        yield "", "no member rises through still water, which lies at z = 0"
    loose = [point for point in hull.fairleads if not hull.touches(point, _FAIRLEAD_GAP)]
    ends = [("a fairlead", point, _FAIRLEAD_GAP) for point in loose[:1]]
    if hull.tower_base is not None:
        ends.append(("the tower", hull.tower_base, _TOWER_GAP))
        if hull.tower_base[2] <= 0:
            yield "", f"the joint of the tower lies at z = {hull.tower_base[2]:g} m, under water"
    for what, (x, y, z), gap in ends:
        if not hull.touches(np.array([x, y, z]), gap):
            where = f"({x:.4g}, {y:.4g}, {z:.4g})"
            yield "", f"the joint of {what} at {where} dangles: no member is within {gap:g} m of it"
