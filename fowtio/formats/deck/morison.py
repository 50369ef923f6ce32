"""The strip-theory tables of a HydroDyn file: members, joints, coefficients, growth and ballast."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from itertools import pairwise

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.deck.layouts import (
    AXIAL,
    GROWTH,
    JOINTS,
    MEMBERS,
    RECTANGLES,
    SECTIONS,
    coefficient_columns,
)
from fowtio.formats.openfast.input import InputFile, InputTable, unquote
from fowtio.formats.text import is_number, number
from fowtio_model.hydro.strip.members import FaceDrag, Filling, Joint, Members, StripMember
from fowtio_model.hydro.strip.shape import MemberShape, between
from fowtio_model.reuse import cached_property

# Field, column, and the value in versions of HydroDyn without that column
_COEFFICIENTS = (
    ("pressure", "Cp", None),
    ("axial_drag", "AxCd", 0.0),
    ("axial_added_mass", "AxCa", 0.0),
    ("axial_pressure", "AxCp", 1.0),
    ("buoyancy", "Cb", 1.0),
)
_SIMPLE, _BY_DEPTH, _BY_MEMBER = 1, 2, 3  # MCoefMod
_PREFIX = {_SIMPLE: "Simpl", _BY_DEPTH: "Dpth", _BY_MEMBER: "Member"}


@dataclass(frozen=True)
class _Row:
    """A table of one row, because the rows of HydroDyn's tables may differ in length."""

    table: InputTable
    names: frozenset[str]  # of the columns that it has, in lower case

    def error(self, expected: str, actual: str, hint: str = "") -> FormatError:
        return self.table.error(0, expected, actual, hint)

    def text(self, name: str) -> str:
        return self.table.column(name)[0]

    def number(self, name: str, default: float | None = None) -> float:
        """Return a value; the default replaces an optional column that the row does not have."""
        if default is not None and name.lower() not in self.names:
            return default
        return float(self.table.numbers(name)[0])

    def switch(self, name: str, allowed: tuple[int, ...], default: int | None = None) -> int:
        if (value := self.number(name, default)) not in allowed:
            raise self.error(f"{name} in {allowed}", f"{value:g}")
        return int(value)

    def key(self, name: str) -> str:
        return str(self.table.integers(name)[0])

    @cached_property
    def member(self) -> str:
        return self.key("MemberID")

    def refers(self, name: str, rows: Mapping[str, _Row], expected: str) -> _Row:
        """Return the row of another table that a column names."""
        if (key := self.key(name)) not in rows:
            raise self.error(expected, f"{name} {key}")
        return rows[key]


def _rows(table: InputTable, last_required: str = "") -> list[_Row]:
    """Split a table into rows, each of which knows the columns that it really has.

    Optional columns follow the column `last_required`. The first of them that is not a number
    begins a comment, and the row ends there.
    """
    names = [name.lower() for name in table.columns]
    last = names.index(last_required.lower()) if last_required.lower() in names else len(names)
    rows = []
    for index, cells in enumerate(table.rows):
        text_columns = (k for k, cell in enumerate(cells) if k > last and not is_number(cell))
        comment_start = next(text_columns, len(cells))
        given_columns = frozenset(names[:comment_start])
        rows.append(_Row(table.row(index), given_columns))
    return rows


def _keyed(table: InputTable, column: str, last_required: str = "") -> dict[str, _Row]:
    rows: dict[str, _Row] = {}
    for row in _rows(table, last_required):
        if rows.setdefault(row.key(column), row) is not row:
            raise row.error(f"every {column} once", f"{row.key(column)} again")
    return rows


def _elevations(rows: list[_Row], column: str) -> np.ndarray:
    """Return the elevations [m] of a table over depth, which lists them from the top down."""
    z = np.array([row.number(column) for row in rows])
    for k in np.flatnonzero(np.diff(z) >= 0) + 1:
        hint = f"{column} is an elevation, which is negative below still water"
        raise rows[k].error(f"descending {column}", f"{z[k]:g} after {z[k - 1]:g}", hint)
    return z


def coefficient_table(deck: InputFile, model: int, rectangular: bool = False) -> InputTable:
    """Return the table of a coefficient model (MCoefMod): 1 simple, 2 by depth, 3 by member."""
    columns = coefficient_columns(_PREFIX[model], model == _BY_MEMBER, rectangular)
    if model == _SIMPLE:
        return deck.table(header=columns.split()[0], rows=1, columns=columns)
    count, key = ("NCoefDpth", "Dpth") if model == _BY_DEPTH else ("NCoefMembers", "MemberID")
    return deck.table(f"{count}Rec" if rectangular else count, columns=f"{key} {columns}")


def read_members(deck: InputFile, potential_flow: bool) -> tuple[Members, tuple[Filling, ...]]:
    """Return the members of a HydroDyn file and their ballast.

    Without potential flow (PotMod 0) no member is part of it, whatever PropPot says.

    Raises
    ------
    FormatError
        A table has an invalid value, or refers to a row that does not exist.
    """
    tables = _Tables(deck)
    segments: list[StripMember] = []
    ends: dict[str, list[tuple[StripMember, int]]] = {key: [] for key in tables.joints}
    insides = {}  # the inner shape of each member, which ballast may fill

    # Divide each member into segments, and collect at each joint the segments that end there.
    # `order` has the numbers (1 and 2) that the file gives to the lower and the upper end.
    for name, row in _keyed(deck.table("NMembers", columns=MEMBERS), "MemberID", "PropPot").items():
        shape, insides[name], order = _shape(tables, row)
        parts = list(_segments(tables, row, shape, order, potential_flow))
        segments += parts
        lower, upper = order
        ends[row.key(f"MJointID{lower}")].append((parts[0], 0))  # start of the first segment
        ends[row.key(f"MJointID{upper}")].append((parts[-1], 1))  # end of the last segment

    axial = _keyed(deck.table("NAxCoef", columns=AXIAL), "AxCoefID", "AxCp")
    joints = [
        _joint(row.refers("JointAxID", axial, "an axial coefficient of the table"), ends[key])
        for key, row in tables.joints.items()
    ]
    members = Members(tuple(segments), tuple(joint for joint in joints if joint.ends))
    return members, tuple(_fillings(deck, insides))


def reversed_tapers(deck: InputFile) -> Iterator[str]:
    """Yield the tapered members that HydroDyn reverses, to order their ends by z, x and y."""
    tables = _Tables(deck)
    for row in _rows(deck.table("NMembers", columns=MEMBERS)):
        shape, _, order = _shape(tables, row)
        if order == [2, 1] and np.ptp(shape.diameters):
            yield shape.name


class _Tables:
    """The tables to which members refer, each read once."""

    def __init__(self, deck: InputFile) -> None:
        self.deck = deck
        self.joints = _keyed(deck.table("NJoints", columns=JOINTS), "JointID")
        self.circles = _keyed(deck.table("NPropSets", columns=SECTIONS), "PropSetID")
        grown = deck.integer("NMGDepths", 0)
        self.growth = _rows(deck.table("NMGDepths", columns=GROWTH)) if grown else []
        self._coefficients: dict[tuple[int, bool], list[_Row]] = {}

    @cached_property
    def rectangles(self) -> dict[str, _Row]:
        return _keyed(self.deck.table("NPropSetsRec", columns=RECTANGLES), "MPropSetID")

    def coefficients(self, model: int, rectangular: bool) -> list[_Row]:
        if (key := (model, rectangular)) not in self._coefficients:
            table = coefficient_table(self.deck, *key)
            last_column = "AxCpMG2" if model == 3 else "AxCpMG"
            self._coefficients[key] = _rows(table, _PREFIX[model] + last_column)
        return self._coefficients[key]


def _shape(tables: _Tables, row: _Row) -> tuple[MemberShape, MemberShape, list[int]]:
    """Return the outside and inside of a member, and the numbers of its lower and upper end."""
    rectangular = row.switch("MSecGeom", (1, 2), default=1) == 2
    sections = tables.rectangles if rectangular else tables.circles
    expected = f"a {'rectangular' if rectangular else 'cylindrical'} property set"
    points = {}
    for k in (1, 2):
        joint = row.refers(f"MJointID{k}", tables.joints, "a joint of the joint table")
        points[k] = np.array([joint.number(f"Joint{c}i") for c in "xyz"])
    if np.array_equal(points[1], points[2]):
        raise row.error("a member of some length", "two equal ends")

    # HydroDyn orders the ends by z, then x, then y. Reversing a member reverses its spin.
    low, high = order = sorted(points, key=lambda k: tuple(points[k][[2, 0, 1]]))
    rows = [row.refers(f"MPropSetID{k}", sections, expected) for k in order]
    outer, inner = np.stack([_section(section, rectangular) for section in rows], axis=1)
    # Outside and inside share their axis and orientation, and differ only in size.
    unit_shape = MemberShape(
        name=row.key("MemberID"),
        start=points[low],
        end=points[high],
        diameter=1.0,
        sides=(1.0, 1.0) if rectangular else None,
        spin=(high - low) * np.radians(row.number("MSpinOrient", 0.0)),  # high - low is ±1
    )
    return unit_shape.resized(outer), unit_shape.resized(inner), order


def _section(row: _Row, rectangular: bool) -> np.ndarray:
    """Return the outer (row 0) and inner (row 1) size [m]: sides A and B, or the diameter twice."""
    size = np.array([row.number(f"Prop{side}") for side in ("AB" if rectangular else "DD")])
    wall, what = row.number("PropThck"), "side" if rectangular else "diameter"
    if size.min() <= 0 or not 0 <= 2 * wall <= size.min():
        dimensions = f"{what} {size.min():g}, thickness {wall:g}"
        raise row.error(f"a {what} above zero and a wall within it", dimensions)
    return np.array([size, size - 2 * wall])


def _segments(
    tables: _Tables, row: _Row, shape: MemberShape, order: list[int], potential_flow: bool
) -> Iterator[StripMember]:
    """Divide a member at the elevations of the tables of coefficients and marine growth.

    `row` is the member's row, and `order` has the numbers (1, 2) of its lower and upper end.
    `potential_flow` says whether the deck has a potential-flow body.
    """
    coefficients = _MemberCoefficients(tables, row, shape, order)
    # PropPot is a Fortran logical, such as True, T or .true., or the number 1.
    in_potential_flow = row.text("PropPot").lower().strip(".")[:1] in ("t", "1") and potential_flow
    growth_levels = _elevations(tables.growth, "MGDpth")
    cuts = sorted({0.0, 1.0, *map(shape.fraction_below, [*growth_levels, *coefficients.levels])})

    # `along` has the fractions of the member's length at both ends of a segment.
    for along in map(np.array, pairwise(cuts)):
        start, end = (shape.end if fraction == 1 else shape.points(fraction) for fraction in along)
        z = np.array([start[2], end[2]])
        thickness, density = _marine_growth(tables.growth, growth_levels, z)
        values = coefficients.at(along, grown=bool(thickness.any()))
        has_hydrostatics = row.switch("MHstLMod", (0, 1, 2), default=1) > 0
        values["buoyancy"] *= has_hydrostatics
        # The size of the section (ends, 2) is interpolated, and has the growth on either side.
        size = between(shape.size, along) + 2 * thickness[:, None]
        yield StripMember.of(
            replace(shape.resized(size), start=start, end=end),
            **values,
            growth=thickness,
            growth_density=density,
            potential=in_potential_flow,
            diffracts=coefficients.diffracts and not in_potential_flow,
            faces=_side_faces(row) if shape.sides else (),
        )


def _marine_growth(
    rows: list[_Row], levels: np.ndarray, z: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return thickness [m] and density [kg/m³] of the growth at the two ends `z` [m] of a segment.

    `levels` are the descending elevations of the table's `rows`. There is no growth outside them.
    """
    if not (len(levels) and levels[-1] <= z.mean() <= levels[0]):
        return np.zeros(2), np.zeros(2)
    # The signs are reversed, because np.interp needs ascending levels.
    thickness = np.interp(-z, -levels, [row.number("MGThck") for row in rows])
    density = np.interp(-z, -levels, [row.number("MGDens") for row in rows])
    return thickness, density


class _MemberCoefficients:
    """The rows that give the coefficients of one member."""

    def __init__(self, tables: _Tables, row: _Row, shape: MemberShape, order: list[int]) -> None:
        """Select the rows of coefficients that the member's `row` asks for with MCoefMod.

        `order` has the numbers (1, 2) of the member's lower and upper end.
        """
        model = row.switch("MCoefMod", tuple(_PREFIX))
        rows = tables.coefficients(model, bool(shape.sides))
        self.shape = shape
        self.prefix = _PREFIX[model]
        self.levels = np.zeros(0)

        # `cells` has a table row and the suffix of its columns for each depth, or for each end.
        if model == _BY_DEPTH:
            self.levels = z = _elevations(rows, "Dpth")
            # The table must cover the submerged part of the member.
            low, high = shape.start[2], min(shape.end[2], 0.0)
            if not len(z) or (low <= 0 and (low < z[-1] or high > z[0])):
                given_range = f"Dpth from {z[0]:g} to {z[-1]:g} m" if len(z) else "none"
                raise row.error(f"coefficients by depth from {high:g} to {low:g} m", given_range)
            self.cells = [(r, "") for r in rows]
        elif model == _BY_MEMBER:
            member_rows = [r for r in rows if r.member == shape.name]
            if not member_rows:
                raise row.error(f"coefficients of member {shape.name} (MCoefMod 3)", "none")
            self.cells = [(member_rows[-1], str(end)) for end in order]
        else:
            self.cells = [(rows[0], "")] * 2

        # The word MCF in place of Cp asks for the diffraction of MacCamy and Fuchs.
        is_mcf = [r.text(f"{self.prefix}Cp{end}").upper() == "MCF" for r, end in self.cells]
        self.diffracts = any(is_mcf)
        if self.diffracts and (shape.sides or not all(is_mcf)):
            expected = "MCF for all values of Cp or none, and for cylinders only"
            raise self.cells[is_mcf.index(True)][0].error(expected, f"MCF for member {shape.name}")

    def at(self, along: np.ndarray, grown: bool) -> dict[str, np.ndarray]:
        """Return the coefficients at fractions (2,) of the length, by field of `StripMember`.

        `grown` selects the columns for members with marine growth.
        """

        def column(name: str, default: float | None = None) -> np.ndarray:
            """Return one coefficient, such as Cd, interpolated to both positions."""
            if name == "Cp" and self.diffracts:
                return np.ones(2)
            title = self.prefix + (f"{name}MG" if grown else name)
            values = [row.number(title + end, default) for row, end in self.cells]
            if name == "Cb" and min(values) < 0:
                row, _ = self.cells[np.argmin(values)]
                raise row.error(f"{title} of zero or more", f"{min(values):g}")
            if len(self.levels):  # coefficients by depth, listed from the top down
                return np.interp(-self.shape.points(along)[:, 2], -self.levels, values)
            return between(values, along)

        sides = ("A", "B") if self.shape.sides else ("", "")
        return {
            "drag": np.transpose([column(f"Cd{side}") for side in sides]),
            "added_mass": np.transpose([column(f"Ca{side}") for side in sides]),
            **{key: column(name, default) for key, name, default in _COEFFICIENTS},
        }


def _side_faces(row: _Row) -> tuple[FaceDrag, ...]:
    model = row.switch("FDMod", (0, 1, 2), 0)
    faces = tuple(_face(row, model == 2, f"VnCOff{side}", f"FDLoFSc{side}") for side in "AB")
    return faces if model else ()


def _face(row: _Row, one_sided: bool, cutoff: str, fraction: str) -> FaceDrag:
    face = FaceDrag(one_sided, 2 * np.pi * max(row.number(cutoff, 0), 0), row.number(fraction, 1))
    if face.cutoff and not 0 <= face.unfiltered <= 1:
        raise row.error(f"{fraction} from 0 to 1", f"{face.unfiltered:g}")
    return face


def _joint(row: _Row, ends: list[tuple[StripMember, int]]) -> Joint:
    """Return a joint from its row of axial coefficients and the segment ends that meet there."""
    return Joint(
        ends=tuple(ends),
        drag=row.number("AxCd"),
        added_mass=row.number("AxCa"),
        pressure=row.number("AxCp"),
        face=_face(
            row,
            one_sided=row.switch("AxFDMod", (0, 1), default=0) == 1,
            cutoff="AxVnCOff",
            fraction="AxFDLoFSc",
        ),
    )


def _fillings(deck: InputFile, tanks: Mapping[str, MemberShape]) -> Iterator[Filling]:
    """Yield the ballast of each fill group; `tanks` are the insides of the members by MemberID.

    A row has the number of members, their IDs, the filling level and the density.
    """
    unfilled = dict(tanks)
    for row in _rows(deck.table("NFillGroups")) if deck.integer("NFillGroups", 0) else ():
        cells = row.table.rows[0]
        try:
            count = int(cells[0])
            filled = tuple(unfilled.pop(str(int(name))) for name in cells[1 : 1 + count])
            level, density = (
                None if unquote(text).lower() == "default" else number(text)
                for text in cells[1 + count : 3 + count]
            )
        except ValueError:
            expected = "number of members, their numbers, filling level, density"
            raise row.error(expected, " ".join(cells)) from None
        except KeyError as error:
            expected = "members of the table of members, each once"
            raise row.error(expected, f"member {error.args[0]}") from None
        yield Filling(tanks=filled, level=level or 0.0, density=density)
