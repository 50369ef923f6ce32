"""SubDyn input files of floating substructures, as one rigid body."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import numpy as np

from fowtio.deck.masses import joined
from fowtio.errors import FormatError
from fowtio.formats.format import Format
from fowtio.formats.openfast.input import InputFile, Table, gives, read_input
from model.structure.turbine import RigidBody

_MEMBERS = "MemberID MJointID1 MJointID2 MPropSetID1 MPropSetID2 MType? MSpin=COSMID?"


def read_subdyn(path: str | Path) -> RigidBody:
    """Return the mass of a floating substructure.

    Beams, cables, rigid links and concentrated masses count; their stiffness does not.

    Returns
    -------
    RigidBody
        About the origin at still water.

    Raises
    ------
    FormatError
        Also for a substructure that is fixed to the seabed.
    """
    deck = read_input(path)
    if deck.integer("NReact", 0) > 0:
        hint = "fowtio models floating turbines"
        raise FormatError(deck.path, deck.line("NReact"), "NReact 0", deck.text("NReact"), hint)
    joints = deck.table("NJoints")
    position = dict(
        zip(
            joints.integers("JointID").tolist(),
            np.stack([joints.numbers(f"Joint{c}ss") for c in "XYZ"], axis=1),
            strict=True,
        )
    )
    bodies = [*_member_bodies(deck, position), *_joint_masses(deck, position)]
    return (
        joined(bodies)
        if bodies
        else RigidBody(mass=0.0, centre=np.zeros(3), inertia=np.zeros((3, 3)))
    )


def _member_bodies(deck: InputFile, position: dict[int, np.ndarray]) -> list[RigidBody]:
    members = deck.table("NMembers", columns=_MEMBERS)
    kinds = ["1"] * len(members)
    if "mtype" in [c.lower() for c in members.columns]:
        kinds = [kind.lower().rstrip("c") for kind in members.column("MType")]
    sections = {kind: _sections(deck, kind) for kind in set(kinds)}
    columns = [members.integers(name) for name in _MEMBERS.split()[1:5]]
    bodies = []
    for kind, line, *values in zip(kinds, members.numbers_of_lines, *columns, strict=True):
        ends, sets = values[:2], values[2:]
        if missing := [end for end in ends if end not in position]:
            raise FormatError(deck.path, line, "a joint of the joint table", str(missing[0]))
        if missing := [s for s in sets if s not in sections[kind]]:
            expected = f"a property set of members of type {kind}"
            raise FormatError(deck.path, line, expected, str(missing[0]))
        bodies.append(_tube([position[e] for e in ends], [sections[kind][s] for s in sets]))
    return bodies


def _sections(deck: InputFile, kind: str) -> dict[int, tuple[float, float]]:
    """Return mass per length [kg/m] and mean radius [m] of the property sets of a member type."""
    name, mass = _SECTIONS.get(kind, ("", None))
    count = next((n for n in name.split() if deck.has(n)), "")
    if mass is None or not count or deck.integer(count) == 0:
        return {}
    table = deck.table(count)
    values = zip(*mass(table), strict=True)
    return dict(zip(table.integers("PropSetID").tolist(), values, strict=True))


def _circular(table: Table) -> tuple[np.ndarray, np.ndarray]:
    diameter, wall = table.numbers("XsecD"), table.numbers("XsecT")
    return table.numbers("MatDens") * np.pi * wall * (diameter - wall), (diameter - wall) / 2


def _rectangular(table: Table) -> tuple[np.ndarray, np.ndarray]:
    a, b, wall = (table.numbers(name) for name in ("XsecSa", "XsecSb", "XsecT"))
    area = 2 * wall * (a + b - 2 * wall)
    return table.numbers("MatDens") * area, (a + b) / 4


def _arbitrary(table: Table) -> tuple[np.ndarray, np.ndarray]:
    return table.numbers("MatDens") * table.numbers("XsecA"), np.zeros(len(table))


def _per_length(table: Table) -> tuple[np.ndarray, np.ndarray]:
    return table.numbers("MatDens"), np.zeros(len(table))


_SECTIONS: dict[str, tuple[str, Callable[[Table], tuple[np.ndarray, np.ndarray]]]] = {
    "1": ("NPropSetsCyl NPropSets", _circular),
    "1r": ("NPropSetsRec", _rectangular),
    "2": ("NCablePropSets", _per_length),
    "3": ("NRigidPropSets", _per_length),
    "4": ("NXPropSets", _arbitrary),
}


def _tube(ends: list[np.ndarray], sections: list[tuple[float, float]]) -> RigidBody:
    """Return a thin-walled member whose mass per length and radius vary linearly."""
    x, weight = np.polynomial.legendre.leggauss(4)
    along = ((x + 1) / 2)[:, None]
    direction = ends[1] - ends[0]
    length = np.linalg.norm(direction)
    density, radius = ((1 - along) * sections[0] + along * np.array(sections[1])).T
    mass = density * weight / 2 * length
    if mass.sum() == 0:
        return RigidBody(mass=0.0, centre=ends[0], inertia=np.zeros((3, 3)))
    axis = direction / length
    points = ends[0] + along * direction
    centre = mass @ points / mass.sum()
    arm = points - centre
    spread = np.einsum("s,si,sj->ij", mass, arm, arm)
    ring = np.sum(mass * radius**2) / 2 * (np.eye(3) + np.outer(axis, axis))
    inertia = np.trace(spread) * np.eye(3) - spread + ring
    return RigidBody(mass=float(mass.sum()), centre=centre, inertia=inertia)


def _joint_masses(deck: InputFile, position: dict[int, np.ndarray]) -> list[RigidBody]:
    """Return the joint masses; their inertia is about the joint, MCG their offset from it."""
    if deck.integer("NCmass", 0) == 0:
        return []
    table = deck.table("NCmass")
    known = [c.lower() for c in table.columns]

    def column(name: str) -> np.ndarray:
        return table.numbers(name) if name.lower() in known else np.zeros(len(table))

    names = ("JMass", "JMXX", "JMYY", "JMZZ", "JMXY", "JMXZ", "JMYZ", "MCGX", "MCGY", "MCGZ")
    bodies = []
    for joint, row in zip(
        table.integers("CMJointID").tolist(), np.stack([column(n) for n in names], 1), strict=True
    ):
        mass, xx, yy, zz, xy, xz, yz, *offset = row
        inertia = np.array([[xx, xy, xz], [xy, yy, yz], [xz, yz, zz]])
        arm = np.array(offset)
        inertia = inertia - mass * ((arm @ arm) * np.eye(3) - np.outer(arm, arm))
        bodies.append(RigidBody(mass=mass, centre=position[joint] + arm, inertia=inertia))
    return bodies


def _describe(body: RigidBody) -> list[tuple[str, str]]:
    centre = ", ".join(f"{v:.4g}" for v in body.centre)
    return [("substructure", f"{body.mass:.6g} kg, centre ({centre}) m, as a rigid body")]


SUBDYN = Format(
    name="SubDyn input file",
    recognises=gives("NInterf", "NReact"),
    read=read_subdyn,
    describe=_describe,
)
