"""SubDyn input files of floating substructures: their mass, and their beam frame."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from itertools import takewhile
from pathlib import Path
from typing import Literal, NamedTuple

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.deck.layouts import with_distinct_names
from fowtio.formats.format import Format
from fowtio.formats.openfast.input import InputFile, InputTable, gives, read_input
from fowtio.formats.recording import name_values
from fowtio.formats.text import is_number, number
from fowtio_model.catalogue import MEMBER_CHANNEL
from fowtio_model.conventions import rotation
from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.hull.elastic import (
    COMPONENTS,
    DEFAULT_MODES,
    AttachedMass,
    ElasticHull,
    SectionLoad,
    end_loads,
)
from fowtio_model.hull.frame import Beam, BeamFrame, Hinge, beam_axes
from fowtio_model.hull.sections import (
    BeamSection,
    box_section,
    cable_section,
    general_section,
    rigid_section,
    tube_section,
)

# SubDyn ignores the headings of its tables. Older versions lack the last of these columns.
_JOINTS = "JointID JointXss JointYss JointZss JointType JointDirX JointDirY JointDirZ JointStiff"
_MEMBERS = "MemberID MJointID1 MJointID2 MPropSetID1 MPropSetID2"
_MASSES = "CMJointID JMass JMXX JMYY JMZZ JMXY JMXZ JMYZ MCGX MCGY MCGZ"
_COSINES = "COSMID COSM11 COSM12 COSM13 COSM21 COSM22 COSM23 COSM31 COSM32 COSM33"
_LOCKED = "ItfTDXss ItfTDYss ItfTDZss ItfRDXss ItfRDYss ItfRDZss"
_CANTILEVER = 1
_HINGES: dict[int, Literal["universal", "pin", "ball"]] = {2: "universal", 3: "pin", 4: "ball"}
_MOST_MODES = 30  # higher modes respond statically, which the section loads include anyway
_NO_SHEAR = 1e6  # factor on the shear stiffness that makes an Euler-Bernoulli beam


class SubDyn(NamedTuple):
    """A floating substructure.

    Attributes
    ----------
    body : RigidBody
        Beams, cables, rigid links and concentrated masses, as in SubDyn's summary file (M_G).
    hull : ElasticHull
        Its frame has no springs. It has no modes if SubDyn has none.
    """

    body: RigidBody
    hull: ElasticHull


def read_subdyn(path: str | Path) -> SubDyn:
    """Return the substructure of a SubDyn file, as one rigid body and as an elastic beam frame.

    Raises
    ------
    FormatError
        An input is missing or invalid, or the substructure is fixed to the seabed.
    """
    deck = with_distinct_names(read_input(path))
    if deck.integer("NReact", 0) > 0:
        hint = "fowtio models floating turbines"
        raise deck.error("NReact", "NReact 0", hint=hint)
    joint_table = _table(deck, "NJoints", _JOINTS)
    position_by_id = _rows(joint_table, "JointID", [f"Joint{c}ss" for c in "XYZ"])
    joints = np.reshape(list(position_by_id.values()), (-1, 3))
    index_by_id = {joint: k for k, joint in enumerate(position_by_id)}
    members = list(_members(deck, joints, index_by_id))
    masses = tuple(_joint_masses(deck, position_by_id))
    massless = RigidBody(mass=0.0, centre=np.zeros(3), inertia=np.zeros((3, 3)))
    element_bodies = (
        body for kind, beam in members for body in _element_bodies(kind, beam, joints)
    )

    # The interface joints carry the tower base.
    interface = _table(deck, "NInterf", f"IJointID TPID {_LOCKED}")
    if not _has(interface, "ItfRDZss"):  # before OpenFAST 5
        interface = _table(deck, "NInterf", f"IJointID {_LOCKED}")

    frame = BeamFrame(
        joints=joints,
        beams=tuple(beam for _, beam in members),
        hinges=tuple(_hinges(joint_table)),
        base=_interface_joints(deck, interface, index_by_id),
        damping=_damping_ratios(deck),
    )
    hull = ElasticHull(
        frame=frame, masses=masses, modes=_mode_count(deck), outputs=_outputs(deck, frame)
    )
    return SubDyn(joined([massless, *element_bodies, *(mass.body for mass in masses)]), hull)


def _interface_joints(
    deck: InputFile, interface: InputTable, index_by_id: dict[int, int]
) -> tuple[int, ...]:
    """Return the indices of the joints that the interface table lists by their IDs."""
    rows = zip(interface.integers("IJointID"), interface.numbers_of_lines, strict=True)
    return tuple(_look_up(index_by_id, joint, "JointID", deck, line) for joint, line in rows)


def _hinges(joints: InputTable) -> Iterator[Hinge]:
    """Yield the universal, pin and ball joints of SubDyn's table of joints."""
    if not _has(joints, "JointType"):
        return
    for k, kind in enumerate(joints.integers("JointType")):
        if kind == _CANTILEVER:
            continue
        if kind not in _HINGES:
            raise joints.error(k, "JointType 1, 2, 3 or 4", str(kind))
        columns = ("JointDirX", "JointDirY", "JointDirZ", "JointStiff")
        *axis, stiffness = (joints.row(k).numbers(name)[0] for name in columns)
        if _HINGES[kind] == "pin" and not any(axis):
            raise joints.error(k, "the axis of the pin in JointDirX to JointDirZ", "0 0 0")
        if stiffness < 0:
            raise joints.error(k, "JointStiff of 0 or more", f"{stiffness:g}")
        yield Hinge(k, _HINGES[kind], np.array(axis), stiffness)


def _mode_count(deck: InputFile) -> int:
    """Return the number of modes: none where SubDyn has none, and otherwise enough to converge."""
    count = deck.integer("Nmodes", 0) if deck.flag("CBMod", True) else -1
    return _MOST_MODES if count < 0 else count and int(np.clip(count, DEFAULT_MODES, _MOST_MODES))


def _damping_ratios(deck: InputFile) -> tuple[float, ...]:
    try:
        percent = [number(text) for text in deck.values("JDampings")]
        if min(percent) < 0:
            raise ValueError
    except ValueError:
        raise deck.error("JDampings", "JDampings of 0 % or more") from None
    return tuple(value / 100 for value in percent)


def _outputs(deck: InputFile, frame: BeamFrame) -> tuple[SectionLoad, ...]:
    """Return the section loads that SubDyn's channels ask for, and all end loads with OutAll."""
    all_end_loads = end_loads(frame)
    loads = {load.name: load for load in all_end_loads if deck.flag("OutAll", False)}
    if not deck.integer("NMOutputs", 0):
        return tuple(loads.values())
    table = _table(deck, "NMOutputs", "MemberID NOutCnt NodeCnt")
    divisions = max(deck.integer("NDiv", 1), 1)
    element_count = {beam.name: len(beam.sections) for beam in frame.beams}
    components = [name.lower() for name in COMPONENTS]

    # A channel such as M2N3FKxe means the third node that the second row of the table lists. A row
    # has the member's ID, the number of nodes, and the nodes.
    for match in MEMBER_CHANNEL.finditer("\n".join(deck.lines[table.numbers_of_lines[-1] :])):
        member, node = int(match[1]), int(match[3])
        is_at_node = match[2] in "Nn"
        component = components.index(match[4].lower())
        cells = table.rows[member - 1] if 0 < member <= len(table) else []
        # SubDyn writes zeros for a channel without a member or node, and for rigid links.
        if (
            is_at_node
            and 0 < node < len(cells) - 1
            and any((load.beam, load.component) == (cells[0], component) for load in all_end_loads)
        ):
            member_id, node_text = cells[0], cells[1 + node]
            if not (node_text.isdigit() and 0 < int(node_text) <= divisions + 1):
                raise table.error(member - 1, "NodeCnt from 1 to NDiv + 1", node_text)
            name = f"M{member}N{node}{COMPONENTS[component]}"
            # The fraction of the length is limited to 1, because a cable is not divided.
            along = min((int(node_text) - 1) / element_count[member_id], 1.0)
            loads[name] = SectionLoad(name, member_id, along, component)
    return tuple(loads.values())


class _Section(NamedTuple):
    """The property table of a member type."""

    counts: str  # names of its number of rows in different versions
    columns: str
    section: Callable[..., BeamSection]  # of the columns
    unused_columns: str = ""


_MATERIAL = "YoungE ShearG MatDens"
_CABLE, _LINK, _SPRING = "2", "3", "5"
_SECTIONS = {
    "1": _Section("NPropSetsCyl NPropSetsBC NPropSets", f"{_MATERIAL} XsecD XsecT", tube_section),
    "1r": _Section("NPropSetsRec NPropSetsBR", f"{_MATERIAL} XsecSa XsecSb XsecT", box_section),
    _CABLE: _Section("NCablePropSets", "EA MatDens T0", cable_section, "CtrlChannel"),
    _LINK: _Section("NRigidPropSets", "MatDens", rigid_section),
    "4": _Section(
        "NXPropSets",
        f"{_MATERIAL} XsecA XsecAsx XsecAsy XsecJxx XsecJyy XsecJ0 XsecJt",
        general_section,
    ),
}


def _members(
    deck: InputFile, joints: np.ndarray, index: dict[int, int]
) -> Iterator[tuple[str, Beam]]:
    """Yield all members but springs with their MType. An element has the section of its middle.

    `joints` (joints, 3) are the positions [m], and `index` maps a JointID to its row in them.
    """
    members, kinds = _member_table(deck)
    property_sets = {
        kind: _property_sets(deck, _SECTIONS[kind], used=kind in kinds) for kind in _SECTIONS
    }
    ids = np.transpose([members.integers(name) for name in _MEMBERS.split()[1:]])
    joint_ids = ids[:, :2]
    property_ids = ids[:, 2:]
    labels = _labels(members, "MemberID")
    divisions = max(deck.integer("NDiv", 1), 1)

    # FEMMod 1 asks for Euler-Bernoulli beams. The first two rigidities are those in shear.
    rigidity_factors = np.ones(6)
    if deck.integer("FEMMod", 3) == 1:
        rigidity_factors[:2] = _NO_SHEAR

    for k, (kind, line) in enumerate(zip(kinds, members.numbers_of_lines, strict=True)):
        if kind == _SPRING:
            continue
        if kind not in property_sets:
            raise FormatError(deck.path, line, "MType 1, 1c, 1r, 2, 3, 4 or 5", kind)
        start, end = (_look_up(index, n, "JointID", deck, line) for n in joint_ids[k])
        start_properties, end_properties = (
            _look_up(property_sets[kind], n, "PropSetID", deck, line) for n in property_ids[k]
        )
        chord = joints[end] - joints[start]
        if not chord.any():
            raise FormatError(deck.path, line, "a member between two positions", "zero length")
        axes = beam_axes(chord).T
        if kind in ("1r", "4"):  # rectangular and arbitrary sections have an orientation
            axes = _section_axes(deck, members.row(k), axes)

        # The properties vary linearly along the member.
        elements = 1 if kind in (_CABLE, _LINK) else divisions
        middle_properties = np.linspace(start_properties, end_properties, 2 * elements + 1)[1::2]
        sections = [
            _checked_section(deck, line, kind, properties)
            for properties in (start_properties, *middle_properties, end_properties)
        ]
        if kind != _CABLE:
            sections = [replace(s, rigidity=s.rigidity * rigidity_factors) for s in sections]
        at_start, *at_middles, at_end = sections
        _, _, remark = deck.lines[line - 1].partition("!")
        ends = at_start, at_end
        yield kind, Beam(str(labels[k]), (start, end), axes.T, (*at_middles,), ends, remark.strip())


def _member_table(deck: InputFile) -> tuple[InputTable, list[str]]:
    """Return the table of members and the MType of each, which is 1 in files without types."""
    members = _table(deck, "NMembers", f"{_MEMBERS} MType MSpin/COSMID")
    kinds = ["1"] * len(members)
    if deck.has("NCablePropSets") or _has(members, "MSpin/COSMID"):
        kinds = members.column("MType")
    else:  # member types came with the cables
        members = _table(deck, "NMembers", f"{_MEMBERS} COSMID")
    return members, [kind.lower().rstrip("c") for kind in kinds]  # 1c is the same as 1


def _checked_section(deck: InputFile, line: int, kind: str, properties: np.ndarray) -> BeamSection:
    """Return the section of a property set of the MType `kind`, or raise FormatError at a line."""
    with np.errstate(all="ignore"):
        section = _SECTIONS[kind].section(*properties)
    # A tube has three constants of its material, then its outer dimensions, then its wall.
    too_thick = kind in ("1", "1r") and 2 * properties[-1] > properties[3:-1].min()
    rigidity = section.rigidity[2] if kind == _CABLE else section.rigidity  # a cable has only E A
    if too_thick or not ((rigidity > 0).all() and (section.inertia >= 0).all()):
        written = " ".join(f"{value:g}" for value in properties)
        expected = f"a positive stiffness and a wall that fits ({_SECTIONS[kind].columns})"
        raise FormatError(deck.path, line, expected, written)
    return section


def _element_bodies(kind: str, beam: Beam, joints: np.ndarray) -> Iterator[RigidBody]:
    """Yield each element of a member of the MType `kind` as a rigid body in global axes."""
    # The mass matrix of a cable or rigid link has the translations of a cubic beam without the
    # rotations, so its moment of inertia is 17/140 m L² instead of m L² / 12.
    gyration = np.array([1, 1, 0]) * (17 / 140 if kind in (_CABLE, _LINK) else 1 / 12)
    start, end = joints[list(beam.joints)]
    points = np.linspace(start, end, 2 * len(beam.sections) + 1)  # ends and centres in turn
    length = np.linalg.norm(points[2] - points[0])
    for centre, section in zip(points[1::2], beam.sections, strict=True):
        mass, *rotary = length * section.inertia  # the mass, and three rotary inertias
        # Rᵀ diag(principal moments) R, where the rows of R are the axes of the beam.
        inertia = beam.axes.T * (mass * length**2 * gyration + rotary) @ beam.axes
        yield RigidBody(mass=mass, centre=centre, inertia=inertia)


def _table(deck: InputFile, count: str, columns: str) -> InputTable:
    """Return the table whose number of rows is the input `count`, such as NJoints.

    The blank-separated names in `columns` replace the file's headings. They are also recorded for
    the list of inputs that fowtio uses.
    """
    if not deck.integer(count):
        return InputTable(deck.path, columns.split(), [], [])
    table = replace(deck.table(count), columns=columns.split())
    for line in table.numbers_of_lines:
        name_values(deck.path, line, table.columns)
    return table


def _has(table: InputTable, column: str) -> bool:
    """Return whether the values of any row reach a column; a remark may follow them."""
    widths = (len(list(takewhile(_is_value, row))) for row in table.rows)
    return max(widths, default=0) > table.columns.index(column)


def _is_value(cell: str) -> bool:
    return is_number(cell) or cell.lower() in ("1c", "1r")


def _rows(table: InputTable, key: str, columns: list[str]) -> dict[int, np.ndarray]:
    values = np.transpose([table.numbers(name) for name in columns])
    return dict(zip(_labels(table, key), values, strict=True))


def _labels(table: InputTable, key: str) -> list[int]:
    """Return the column that identifies the rows; raise FormatError if a number repeats."""
    labels = table.integers(key).tolist()
    for k, label in enumerate(labels):
        if label in labels[:k]:
            raise table.error(k, f"each {key} once", f"{label} again")
    return labels


def _look_up[Row](rows: dict[int, Row], label: int, key: str, deck: InputFile, line: int) -> Row:
    if label not in rows:
        raise FormatError(deck.path, line, f"a {key} that its table defines", str(label))
    return rows[label]


def _property_sets(deck: InputFile, section: _Section, used: bool) -> dict[int, np.ndarray]:
    """Return the section properties of a member type by PropSetID; none unless it is `used`.

    The table is read in either case, so that the input coverage learns its column names.
    """
    # `section.counts` lists the names that the table's row count may have.
    count_name = next((name for name in section.counts.split() if deck.has(name)), "")
    if not count_name:
        return {}
    columns = section.columns
    table = _table(deck, count_name, f"PropSetID {columns} {section.unused_columns}")
    if "XsecJt" in columns and not _has(table, "XsecJt"):
        # Before OpenFAST 4.1, the polar moment gave the torsion.
        columns = columns.replace("XsecJt", "XsecJ0")
    return _rows(table, "PropSetID", columns.split()) if used else {}


def _section_axes(deck: InputFile, row: InputTable, axes: np.ndarray) -> np.ndarray:
    """Return the `axes` (3, 3) of a member, as columns, with the orientation of its section.

    The last cell of the member's `row` is MSpin, the angle about the member's axis [deg]. Before
    OpenFAST 4.1 it is COSMID, which selects a direction cosine matrix that replaces the axes.
    """
    if not _has(row, "MSpin/COSMID"):
        return axes
    (value,) = row.numbers("MSpin/COSMID")
    # MSpin came with the table of rectangular sections (MType 1r).
    if any(deck.has(name) for name in _SECTIONS["1r"].counts.split()):
        return axes @ rotation([0.0, 0.0, np.radians(value)])
    if value <= 0:  # no direction cosine matrix is given
        return axes
    cosines = _rows(_table(deck, "NCOSMs", _COSINES), "COSMID", _COSINES.split()[1:])
    return _look_up(cosines, int(value), "COSMID", deck, row.numbers_of_lines[0]).reshape(3, 3).T


def _joint_masses(deck: InputFile, position: dict[int, np.ndarray]) -> Iterator[AttachedMass]:
    """Yield the concentrated masses. The inertia is about their centre, MCG from the joint."""
    if deck.integer("NCmass", 0) == 0:
        return
    table = _table(deck, "NCmass", _MASSES)
    names = _MASSES.split()[1:]
    # Older files end after JMZZ. Their products of inertia and offsets are zero.
    columns = [table.numbers(name) for name in (names if _has(table, "JMXY") else names[:4])]
    columns += [np.zeros(len(table))] * (len(names) - len(columns))
    rows = zip(table.numbers_of_lines, table.integers("CMJointID"), *columns, strict=True)
    for line, joint, mass, xx, yy, zz, xy, xz, yz, *offset in rows:
        inertia = np.array([[xx, xy, xz], [xy, yy, yz], [xz, yz, zz]])
        anchor = _look_up(position, joint, "JointID", deck, line)
        yield AttachedMass(anchor, RigidBody(mass=mass, centre=anchor + offset, inertia=inertia))


def _describe(subdyn: SubDyn) -> list[tuple[str, str]]:
    body, hull = subdyn
    centre = ", ".join(f"{v:.4g}" for v in body.centre)
    kind = f"elastic, {len(hull.frame.beams)} members" if hull.modes else "rigid"
    return [("substructure", f"{body.mass:.6g} kg, centre ({centre}) m, {kind}")]


SUBDYN = Format(
    name="SubDyn input file",
    recognises=gives("NInterf", "NReact"),
    read=read_subdyn,
    describe=_describe,
)
