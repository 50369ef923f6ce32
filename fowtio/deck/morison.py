"""Morison members of a HydroDyn deck, with their coefficients, joints and ballast."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

import numpy as np

from fowtio.deck.layouts import AXIAL, JOINTS, MEMBERS, SECTIONS, coefficient_columns
from fowtio.errors import FormatError
from fowtio.formats.openfast.input import InputFile, Table, unquote
from fowtio.formats.text import number
from model.conventions import freeze
from model.hydro.morison import buoyancy

_INERTIA = {
    "added_mass_coefficient": "Ca",
    "pressure_coefficient": "Cp",
    "axial_added_mass": "AxCa",
    "axial_pressure": "AxCp",
    "buoyancy_coefficient": "Cb",
}
_ABSENT = {"AxCa": 0.0, "AxCp": 1.0, "Cb": 1.0}  # HydroDyn's values before it had the columns


@dataclass(frozen=True, eq=False, kw_only=True)
class Members:
    """Morison members of a HydroDyn file.

    Attributes
    ----------
    start, end : (m, 3) array
        [m]
    diameter, thickness : (m, 2) array
        Outer diameter and wall at both ends [m].
    drag_coefficient : (m, 2) array
        Cd at both ends.
    potential : (m,) array
        1 for members in the potential flow. The coefficients below are zero for them.
    added_mass_coefficient, pressure_coefficient, axial_added_mass, axial_pressure : (m, 2) array
        Ca, Cp, AxCa and AxCp at both ends.
    buoyancy_coefficient : (m, 2) array
        Cb at both ends, zero without hydrostatics.
    plate_position, plate_area : (p, 3) array
        Joints with axial drag [m] and the sum of the outward area vectors there [m²].
    plate_coefficient : (p,) array
        AxCd.
    joint_position, joint_area, joint_volume : (j, 3) array
        Joints where members outside the potential flow end [m], the sums of their outward area
        vectors [m²] and of half spheres on them [m³].
    joint_added_mass, joint_pressure : (j,) array
        AxCa and AxCp of these joints.
    """

    names: tuple[str, ...]
    start: np.ndarray
    end: np.ndarray
    diameter: np.ndarray
    drag_coefficient: np.ndarray
    potential: np.ndarray
    plate_position: np.ndarray
    plate_area: np.ndarray
    plate_coefficient: np.ndarray
    added_mass_coefficient: np.ndarray
    pressure_coefficient: np.ndarray
    axial_added_mass: np.ndarray
    axial_pressure: np.ndarray
    buoyancy_coefficient: np.ndarray
    joint_position: np.ndarray
    joint_area: np.ndarray
    joint_volume: np.ndarray
    joint_added_mass: np.ndarray
    joint_pressure: np.ndarray
    thickness: np.ndarray | None = None

    def __post_init__(self):
        freeze(
            self,
            **dict.fromkeys(_INERTIA, ("m", 2)),
            joint_position=("j", 3),
            joint_area=("j", 3),
            joint_volume=("j", 3),
            joint_added_mass=("j",),
            joint_pressure=("j",),
            start=("m", 3),
            end=("m", 3),
            diameter=("m", 2),
            drag_coefficient=("m", 2),
            potential=("m",),
            thickness=("m", 2),
            plate_position=("p", 3),
            plate_area=("p", 3),
            plate_coefficient=("p",),
        )

    @cached_property
    def length_scale(self) -> float:
        """Cube root of the submerged volume [m], at least a tenth of the longest member."""
        ends = zip(self.start, self.end, self.diameter, strict=True)
        volume = sum(buoyancy(*member, density=1.0, gravity=1.0)[0] for member in ends)
        longest = np.linalg.norm(self.end - self.start, axis=1).max(initial=0.0)
        return float(max(np.cbrt(volume), longest / 10))


@dataclass(frozen=True, kw_only=True)
class Filling:
    """Ballast of a group of members.

    Attributes
    ----------
    members : tuple of int
        Rows of the members.
    level : float
        Height z up to which they are filled [m].
    density : float or None
        [kg/m³], None for that of the sea.
    """

    members: tuple[int, ...]
    level: float
    density: float | None
    line: int


def read_members(deck: InputFile, potential_flow: bool = True) -> Members:
    """Return the members of a HydroDyn file.

    Parameters
    ----------
    potential_flow : bool
        False for PotMod 0: no member is in the potential flow, whatever PropPot says.

    Raises
    ------
    FormatError
        Also for rectangular members.
    """
    joints = deck.table("NJoints", columns=JOINTS)
    ids = _identifiers(deck, joints, "JointID")
    position = dict(
        zip(ids, np.stack([joints.numbers(f"Joint{c}i") for c in "xyz"], axis=1), strict=True)
    )
    section_of = _sections(deck)
    table = deck.table("NMembers", columns=MEMBERS)
    _check_models(deck, table)
    n, names = len(table), _identifiers(deck, table, "MemberID")
    ends = [[str(i) for i in table.integers(f"MJointID{k}")] for k in (1, 2)]
    sets = [[str(i) for i in table.integers(f"MPropSetID{k}")] for k in (1, 2)]
    for row, line in enumerate(table.numbers_of_lines):
        for k in (0, 1):
            if ends[k][row] not in position:
                raise FormatError(
                    deck.path, line, "a joint of the joint table", f"JointID {ends[k][row]}"
                )
            if sets[k][row] not in section_of:
                raise FormatError(
                    deck.path, line, "a cylindrical property set", f"MPropSetID {sets[k][row]}"
                )
    start, end = (np.array([position[j] for j in ends[k]]).reshape(n, 3) for k in (0, 1))
    section = np.array([[section_of[i] for i in sets[k]] for k in (0, 1)]).reshape(2, n, 2)
    diameter, thickness = section[..., 0].T, section[..., 1].T
    inside = [potential_flow and _is_true(flag) for flag in table.column("PropPot")]
    outside = ~np.array(inside, dtype=bool)
    ends_at = _Ends(
        position=position, joints=ends, outward=_outward(table, start, end), diameter=diameter
    )
    return Members(
        names=tuple(names),
        start=start,
        end=end,
        diameter=diameter,
        drag_coefficient=_coefficients(deck, table, start, end, "Cd"),
        potential=np.array(inside, dtype=float),
        thickness=thickness,
        **_joints(deck, joints, ends_at, outside),
        **_inertia(deck, table, start, end, outside),
    )


def _is_true(flag: str) -> bool:
    return flag.lower().strip(".")[:1] in ("t", "1")


def _identifiers(deck: InputFile, table: Table, column: str) -> list[str]:
    """Return the whole numbers of a column as texts, in which each must be there once."""
    names = [str(i) for i in table.integers(column)] if len(table) else []
    for row, line in enumerate(table.numbers_of_lines):
        if names[row] in names[:row]:
            raise FormatError(deck.path, line, f"every {column} once", f"{names[row]} again")
    return names


def _sections(deck: InputFile) -> dict[str, tuple[float, float]]:
    """Return diameter and wall thickness of the cylindrical property sets by number."""
    table = deck.table("NPropSets", columns=SECTIONS)
    if not len(table):
        return {}
    diameter, thickness = table.numbers("PropD"), table.numbers("PropThck")
    wrong = np.flatnonzero((diameter <= 0) | (thickness < 0) | (2 * thickness > diameter))
    if len(wrong):
        k = wrong[0]
        found = f"diameter {diameter[k]:g}, thickness {thickness[k]:g}"
        expected = "a diameter above zero and a wall within it"
        raise FormatError(deck.path, table.numbers_of_lines[k], expected, found)
    sections = zip(diameter, thickness, strict=True)
    return dict(zip(_identifiers(deck, table, "PropSetID"), sections, strict=True))


def read_fillings(deck: InputFile, members: Members) -> tuple[Filling, ...]:
    """Return the groups of filled members.

    Raises
    ------
    FormatError
    """
    if deck.integer("NFillGroups", 0) == 0:
        return ()
    table = deck.table("NFillGroups")
    index = {name: i for i, name in enumerate(members.names)}
    fillings: list[Filling] = []
    for row, line in zip(table.rows, table.numbers_of_lines, strict=True):
        try:
            count = int(row[0])
            names = [str(int(t)) for t in row[1 : 1 + count]]
            level, density = (
                None if unquote(t).lower() == "default" else number(t)
                for t in row[1 + count : 3 + count]
            )
        except ValueError:
            expected = "number of members, their numbers, filling level, density"
            raise FormatError(deck.path, line, expected, " ".join(row)) from None
        filled = [i for f in fillings for i in f.members]
        for k, name in enumerate(names):
            if name not in index or index[name] in filled or name in names[:k]:
                expected = "members of the table of members, each once"
                raise FormatError(deck.path, line, expected, f"member {name}")
        rows = tuple(index[n] for n in names)
        fillings.append(Filling(members=rows, level=level or 0.0, density=density, line=line))
    return tuple(fillings)


def _check_models(deck: InputFile, table: Table) -> None:
    """Raise FormatError for rectangular members and for an unknown coefficient model."""
    columns = [c.lower() for c in table.columns]
    for name, allowed, hint in (
        ("MSecGeom", (1,), "Rectangular members are not modelled"),
        ("MCoefMod", (1, 2, 3), ""),
    ):
        if name.lower() not in columns:
            continue
        for value, line in zip(table.integers(name), table.numbers_of_lines, strict=True):
            if value not in allowed:
                raise FormatError(deck.path, line, f"{name} in {allowed}", str(value), hint)


def coefficient_tables(deck: InputFile) -> dict[int, Table]:
    """Return the tables of hydrodynamic coefficients.

    Returns
    -------
    dict of Table
        By coefficient model: 1 simple, 2 by depth, 3 by member.

    Raises
    ------
    FormatError
    """
    return {
        1: deck.table(header="SimplCd", rows=1, columns=coefficient_columns("Simpl")),
        2: deck.table("NCoefDpth", columns=f"Dpth {coefficient_columns('Dpth')}"),
        3: deck.table(
            "NCoefMembers", columns=f"MemberID {coefficient_columns('Member', ends=True)}"
        ),
    }


def _coefficients(deck: InputFile, table: Table, start, end, name: str) -> np.ndarray:
    """Return a coefficient at both ends of each member (m, 2) after its coefficient model."""
    values = np.zeros((len(table), 2))
    if not len(table):
        return values
    model, tables = table.integers("MCoefMod"), coefficient_tables(deck)

    def column(kind: int, title: str) -> np.ndarray:
        known = title.lower() in [c.lower() for c in tables[kind].columns]
        if not known and name in _ABSENT:
            return np.full(len(tables[kind]), _ABSENT[name])
        return tables[kind].numbers(title)

    if np.any(model == 1):
        values[model == 1] = column(1, f"Simpl{name}")[0]
    if np.any(model == 2):
        z, by_depth = -np.abs(tables[2].numbers("Dpth")), column(2, f"Dpth{name}")
        order = np.argsort(z)
        for k, point in enumerate((start, end)):
            values[model == 2, k] = np.interp(point[model == 2, 2], z[order], by_depth[order])
    if np.any(model == 3):
        pairs = np.stack([column(3, f"Member{name}{k}") for k in (1, 2)], axis=1)
        by_member = dict(zip(tables[3].integers("MemberID").tolist(), pairs, strict=True))
        members = table.integers("MemberID")
        for row in np.flatnonzero(model == 3):
            if members[row] not in by_member:
                line = table.numbers_of_lines[row]
                expected = f"coefficients of member {members[row]} (MCoefMod 3)"
                raise FormatError(deck.path, line, expected, "none")
            values[row] = by_member[members[row]]
    return values


def _inertia(deck: InputFile, table: Table, start, end, outside: np.ndarray) -> dict:
    """Return the coefficients of inertia and buoyancy, zero for members in the potential flow."""
    fields = {field: np.zeros((len(table), 2)) for field in _INERTIA}
    if not outside.any():
        return fields
    for field, name in _INERTIA.items():
        fields[field][outside] = _coefficients(deck, table, start, end, name)[outside]
    if "mhstlmod" in [c.lower() for c in table.columns]:
        fields["buoyancy_coefficient"][table.integers("MHstLMod") == 0] = 0.0
    return fields


@dataclass(frozen=True)
class _Ends:
    """Ends of the members: positions of joints, joints of both ends, outward axes, diameters."""

    position: dict[str, np.ndarray]
    joints: list[list[str]]
    outward: np.ndarray
    diameter: np.ndarray

    def summed(self, size: np.ndarray, counted: np.ndarray) -> dict[str, np.ndarray]:
        """Return by joint the sum of the outward axes times sizes (m, 2) of counted members."""
        out = {joint: np.zeros(3) for joint in self.position}
        for k in (0, 1):
            for row in np.flatnonzero(counted):
                joint = self.joints[k][row]
                out[joint] = out[joint] + self.outward[k, row] * size[row, k]
        return out


def _outward(table: Table, start: np.ndarray, end: np.ndarray) -> np.ndarray:
    """Return the outward axes (2, m, 3) of members at both ends."""
    direction = end - start
    length = np.linalg.norm(direction, axis=1, keepdims=True)
    if np.any(length == 0):
        line = table.numbers_of_lines[int(np.argmax(length == 0))]
        raise FormatError(table.path, line, "a member of some length", "two equal ends")
    return np.stack([-direction / length, direction / length])


def _joints(deck: InputFile, joints, ends: _Ends, outside: np.ndarray) -> dict[str, np.ndarray]:
    """Return plates with axial drag and the joints of members outside the potential flow."""
    axial = deck.table("NAxCoef", columns=AXIAL)
    rows = {str(i): row for row, i in enumerate(axial.integers("AxCoefID"))} if len(axial) else {}
    use = dict(zip(ends.position, (str(i) for i in joints.integers("JointAxID")), strict=True))
    for joint, line in zip(use, joints.numbers_of_lines, strict=True):
        if use[joint] not in rows:
            raise FormatError(
                deck.path, line, "an axial coefficient of the table", f"JointAxID {use[joint]}"
            )

    def picked(values, of):
        return np.array([values[j] for j in of]).reshape(len(of), 3)

    def coefficient(name, of):
        values = axial.numbers(name) if of else np.zeros(0)
        return np.array([values[rows[use[j]]] for j in of])

    area = np.pi / 4 * ends.diameter**2
    drag = dict(zip(use, coefficient("AxCd", list(use)), strict=True))
    plates = [j for j in use if drag[j] != 0]
    free = [
        j
        for j in use
        if any(outside[row] for k in (0, 1) for row, at in enumerate(ends.joints[k]) if at == j)
    ]
    return {
        "plate_position": picked(ends.position, plates),
        "plate_coefficient": np.array([drag[j] for j in plates]),
        "plate_area": picked(ends.summed(area, np.ones(len(area), bool)), plates),
        "joint_position": picked(ends.position, free),
        "joint_area": picked(ends.summed(area, outside), free),
        "joint_volume": picked(ends.summed(np.pi / 12 * ends.diameter**3, outside), free),
        "joint_added_mass": coefficient("AxCa", free),
        "joint_pressure": coefficient("AxCp", free),
    }
