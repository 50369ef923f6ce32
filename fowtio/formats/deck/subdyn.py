"""SubDyn input files of floating substructures, as one rigid body."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.deck.layouts import with_distinct_names
from fowtio.formats.format import Format
from fowtio.formats.openfast.input import InputFile, InputTable, gives, read_input
from model.conventions import rotation
from model.dynamics.rigid_body import RigidBody, joined

_MEMBERS = "MemberID MJointID1 MJointID2 MPropSetID1 MPropSetID2 MType? MSpin=COSMID?"


def read_subdyn(path: str | Path) -> RigidBody:
    """Return the mass of a floating substructure.

    Beams, cables, rigid links and concentrated masses count as in SubDyn's summary file (M_G).

    Returns
    -------
    RigidBody
        About the origin at still water.

    Raises
    ------
    FormatError
        Also for a substructure that is fixed to the seabed.
    """
    deck = with_distinct_names(read_input(path))
    if deck.integer("NReact", 0) > 0:
        hint = "fowtio models floating turbines"
        raise FormatError(deck.path, deck.line("NReact"), "NReact 0", deck.text("NReact"), hint)
    position = _rows(deck.table("NJoints"), "JointID", [f"Joint{c}ss" for c in "XYZ"])
    bodies = [*_member_bodies(deck, position), *_joint_masses(deck, position)]
    return (
        joined(bodies)
        if bodies
        else RigidBody(mass=0.0, centre=np.zeros(3), inertia=np.zeros((3, 3)))
    )


def _circular(density: float, diameter: float, wall: float) -> np.ndarray:
    inner = diameter - 2 * wall if wall > 0 else 0.0
    moment = (diameter**4 - inner**4) / 16
    return density * np.pi / 4 * np.array([diameter**2 - inner**2, moment, moment, 2 * moment])


def _rectangular(density: float, side_a: float, side_b: float, wall: float) -> np.ndarray:
    def solid(a: float, b: float) -> np.ndarray:
        return density * a * b / 12 * np.array([12, b**2, a**2, a**2 + b**2])

    return solid(side_a, side_b) - (wall > 0) * solid(side_a - 2 * wall, side_b - 2 * wall)


def _arbitrary(density: float, *area_moments: float) -> np.ndarray:
    return density * np.array(area_moments)


def _line(mass_per_length: float, stiffness: float = np.inf, tension: float = 0.0) -> np.ndarray:
    """The mass of a pretensioned cable is given per unstretched length."""
    return np.array([mass_per_length / (1 + tension / (stiffness or np.inf)), 0.0, 0.0, 0.0])


class _Section(NamedTuple):
    """The property table of a member type."""

    counts: str  # names of its number of rows in different versions
    columns: str
    per_length: Callable[..., np.ndarray]  # of the columns: mass, and inertias about x, y and z


_SECTIONS = {
    "1": _Section("NPropSetsCyl NPropSetsBC NPropSets", "MatDens XsecD XsecT", _circular),
    "1r": _Section("NPropSetsRec NPropSetsBR", "MatDens XsecSa XsecSb XsecT", _rectangular),
    "2": _Section("NCablePropSets", "MatDens EA T0", _line),
    "3": _Section("NRigidPropSets", "MatDens", _line),
    "4": _Section("NXPropSets", "MatDens XsecA XsecJxx XsecJyy XsecJ0", _arbitrary),
}
_SPRING = "5"  # without mass
# A cable or rigid link is one element. Its mass matrix has the translations of a cubic beam without
# the rotations, so its moment of inertia is 17/140 m L² instead of m L² / 12.
_LINE_ELEMENT = 1, 17 / 140


def _member_bodies(deck: InputFile, position: dict[int, np.ndarray]) -> Iterator[RigidBody]:
    """Yield SubDyn's finite elements. Each has the section of its midpoint."""
    members = deck.table("NMembers", columns=_MEMBERS)
    kinds = members.column("MType") if _has(members, "MType") else ["1"] * len(members)
    kinds = [kind.lower().rstrip("c") for kind in kinds]
    tables = {kind: _property_sets(deck, _SECTIONS[kind]) for kind in _SECTIONS if kind in kinds}
    numbers = np.transpose([members.integers(name) for name in _MEMBERS.split()[1:5]])
    beam = max(deck.integer("NDiv", 1), 1), 1 / 12
    for k, (kind, line) in enumerate(zip(kinds, members.numbers_of_lines, strict=True)):
        if kind == _SPRING:
            continue
        if kind not in tables:
            raise FormatError(deck.path, line, "MType 1, 1c, 1r, 2, 3, 4 or 5", kind)
        start, end = (_look_up(position, n, "JointID", deck, line) for n in numbers[k, :2])
        first, last = (_look_up(tables[kind], n, "PropSetID", deck, line) for n in numbers[k, 2:])
        divisions, gyration = _LINE_ELEMENT if kind in ("2", "3") else beam
        if not (length := float(np.linalg.norm(end - start)) / divisions):
            raise FormatError(deck.path, line, "a member between two positions", "zero length")
        axes = _member_axes(end - start)
        if kind in ("1r", "4"):
            axes = _section_axes(deck, members, k, axes)
        for x in (np.arange(divisions) + 0.5) / divisions:
            mass, *rotary = length * _SECTIONS[kind].per_length(*(first + x * (last - first)))
            inertia = axes * (mass * length**2 * gyration * np.array([1, 1, 0]) + rotary) @ axes.T
            yield RigidBody(mass=mass, centre=start + x * (end - start), inertia=inertia)


def _has(table: InputTable, column: str) -> bool:
    return column.lower() in [name.lower() for name in table.columns]


def _rows(table: InputTable, key: str, columns: list[str]) -> dict[int, np.ndarray]:
    values = np.transpose([table.numbers(name) for name in columns])
    return dict(zip(table.integers(key).tolist(), values, strict=True))


def _look_up(
    rows: dict[int, np.ndarray], number: int, key: str, deck: InputFile, line: int
) -> np.ndarray:
    if number not in rows:
        raise FormatError(deck.path, line, f"a {key} that its table defines", str(number))
    return rows[number]


def _property_sets(deck: InputFile, section: _Section) -> dict[int, np.ndarray]:
    count = next((name for name in section.counts.split() if deck.has(name)), "")
    return _rows(deck.table(count), "PropSetID", section.columns.split()) if count else {}


def _member_axes(direction: np.ndarray) -> np.ndarray:
    """Return SubDyn's axes as columns (3, 3): z is along the member, and x is horizontal."""
    z = direction / np.linalg.norm(direction)
    level = np.hypot(*z[:2])
    x = np.array([z[1], -z[0], 0.0]) / level if level > 1e-7 else np.array([1.0, 0.0, 0.0])
    return np.column_stack([x, np.cross(z, x), z])


def _section_axes(deck: InputFile, members: InputTable, k: int, axes: np.ndarray) -> np.ndarray:
    """Rotate the axes of member k by MSpin. Before OpenFAST 4.1, the column is a COSMID."""
    if len(members.rows[k]) < 7 or len(members.columns) < 7:
        return axes
    row = replace(
        members, rows=members.rows[k : k + 1], numbers_of_lines=members.numbers_of_lines[k : k + 1]
    )
    (value,) = row.numbers(members.columns[6])
    if any(deck.has(name) for name in _SECTIONS["1r"].counts.split()):
        return axes @ rotation([0.0, 0.0, np.radians(value)])
    if value <= 0:
        return axes
    cosines = _rows(deck.table("NCOSMs"), "COSMID", [f"COSM{i}{j}" for i in "123" for j in "123"])
    return _look_up(cosines, int(value), "COSMID", deck, row.numbers_of_lines[0]).reshape(3, 3).T


def _joint_masses(deck: InputFile, position: dict[int, np.ndarray]) -> Iterator[RigidBody]:
    """Yield the concentrated masses. The inertia is about their centre, MCG from the joint."""
    if deck.integer("NCmass", 0) == 0:
        return
    table = deck.table("NCmass")
    names = ("JMass", "JMXX", "JMYY", "JMZZ", "JMXY", "JMXZ", "JMYZ", "MCGX", "MCGY", "MCGZ")
    columns = [table.numbers(n) if _has(table, n) else np.zeros(len(table)) for n in names]
    rows = zip(table.numbers_of_lines, table.integers("CMJointID"), *columns, strict=True)
    for line, joint, mass, xx, yy, zz, xy, xz, yz, *offset in rows:
        inertia = np.array([[xx, xy, xz], [xy, yy, yz], [xz, yz, zz]])
        centre = _look_up(position, joint, "JointID", deck, line) + offset
        yield RigidBody(mass=mass, centre=centre, inertia=inertia)


def _describe(body: RigidBody) -> list[tuple[str, str]]:
    centre = ", ".join(f"{v:.4g}" for v in body.centre)
    return [("substructure", f"{body.mass:.6g} kg, centre ({centre}) m, as a rigid body")]


SUBDYN = Format(
    name="SubDyn input file",
    recognises=gives("NInterf", "NReact"),
    read=read_subdyn,
    describe=_describe,
)
