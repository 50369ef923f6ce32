"""SubDyn's input file for a floating frame of tubes, boxes and rigid links, for OpenFAST 5."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

import numpy as np

from fowtio_model.hull.elastic import ElasticHull
from fowtio_model.hull.frame import Beam, beam_axes
from fowtio_model.hull.sections import BeamSection

_KINDS = {0: "3", 1: "1c", 2: "1r"}  # MType, by the number of outer dimensions of a section
_MATERIAL = "PropSetID YoungE ShearG MatDens"
_DIVISIONS = 2  # elements of a beam, as in `fowtio_model.sizing.frame`
_TEXT = """\
---------------------- SUBDYN INPUT FILE ---------------------------------------
{title}
---------------------- RUN -----------------------------------------------------
         False   Echo           - copy the input to a file
     "DEFAULT"   SDdeltaT       - time step (s)
             3   IntMethod      - integrator of loose coupling: 3 = ABM4
         False   SttcSolve      - static correction for the omitted modes
---------------------- ELEMENTS ------------------------------------------------
             3   FEMMod         - 3 = Timoshenko beams
{divisions:14d}   NDiv           - elements of a member
             0   Nmodes         - rigid, because HydroDyn's body loads one node; see HullModes
{damping:>14}   JDampings      - damping ratios of the modes (%)
             0   GuyanDampMod   - no damping of the rigid motions
          0, 0   RayleighDamp   - not used
             6   GuyanDampSize  - size of the unused matrix
{zeros}
---------------------- INITIAL RIGID-BODY POSITION -----------------------------
RBSurge RBSway RBHeave RBRoll RBPitch RBYaw
(m) (m) (m) (deg) (deg) (deg)
0 0 0 0 0 0
{tables}
---------------------- OUTPUT --------------------------------------------------
         False   SumPrint       - write a summary
             0   OutCBModes     - write the Craig-Bampton modes
             0   OutFEMModes    - write the modes of the finite elements
         False   OutCOSM        - write the axes of the members
         False   OutAll         - write the loads at the ends of all members
             2   OutSwtch       - 2 = channels go into the main output file
          True   TabDelim       - separate columns by tabs
             1   OutDec         - write every nth step
    "ES11.4e2"   OutFmt         - format of numbers
         "A11"   OutSFmt        - format of headings
---------------------- MEMBER OUTPUT -------------------------------------------
             0   NMOutputs      - number of rows
MemberID NOutCnt NodeCnt
(-) (-) (-)
---------------------- CHANNELS ------------------------------------------------
END
"""


def subdyn_text(hull: ElasticHull, title: str) -> str:
    """Return SubDyn's file for a hull without cables and hinges, whose masses lie at its joints.

    It has no modes. `fowtio.openfast.elastic_hull` adds them when it distributes the water's loads.
    """
    frame = hull.frame
    properties: dict[str, list[str]] = {kind: [] for kind in _KINDS.values()}
    members = [_member_row(beam, frame.joints, properties) for beam in frame.beams]
    tubes, boxes, links = (_numbered(properties[kind]) for kind in ("1c", "1r", "3"))
    joints = _numbered(f"{_numbers(joint)} 1 0 0 0 0" for joint in frame.joints)
    hinge = "JointType JointDirX JointDirY JointDirZ JointStiff"
    tables = (
        _table("JOINTS", "NJoints", f"JointID JointXss JointYss JointZss {hinge}", joints),
        _table("REACTIONS", "NReact", "RJointID"),
        _table(
            "INTERFACE",
            "NInterf",
            "IJointID TPID ItfTDXss ItfTDYss ItfTDZss ItfRDXss ItfRDYss ItfRDZss",
            [f"{joint + 1} 1 1 1 1 1 1 1" for joint in frame.base],
        ),
        _table(
            "MEMBERS",
            "NMembers",
            "MemberID MJointID1 MJointID2 MPropSetID1 MPropSetID2 MType MSpin/COSMID",
            members,
        ),
        _table("ROUND SECTIONS", "NPropSetsCyl", f"{_MATERIAL} XsecD XsecT", tubes),
        _table("RECTANGULAR SECTIONS", "NPropSetsRec", f"{_MATERIAL} XsecSa XsecSb XsecT", boxes),
        _table("OTHER SECTIONS", "NXPropSets", "PropSetID"),
        _table("CABLE PROPERTIES", "NCablePropSets", "PropSetID EA MatDens T0"),
        _table("RIGID LINKS", "NRigidPropSets", "PropSetID MatDens", links),
        _table("SPRINGS", "NSpringPropSets", "PropSetID"),
        _table("COSINES", "NCOSMs", "COSMID"),
        _table(
            "MASSES",
            "NCmass",
            "CMJointID JMass JMXX JMYY JMZZ JMXY JMXZ JMYZ MCGX MCGY MCGZ",
            list(_mass_rows(hull)),
        ),
    )
    return _TEXT.format(
        title=title,
        divisions=_DIVISIONS,
        damping=_numbers(100 * np.array(frame.damping)),
        zeros="\n".join(["0 0 0 0 0 0"] * 6),
        tables="\n".join(tables),
    )


def _member_row(beam: Beam, joints: np.ndarray, properties: dict[str, list[str]]) -> str:
    """Return the row of a beam, and add its sections to the `properties` of their MType."""
    kind = _KINDS[len(beam.ends[0].size)]
    rows = properties[kind]
    rows += [row for row in dict.fromkeys(map(_section_row, beam.ends)) if row not in rows]
    first, last = (rows.index(_section_row(section)) + 1 for section in beam.ends)
    start, end = beam.joints
    along_x, along_y, _ = beam_axes(joints[end] - joints[start]) @ beam.axes[0]
    spin = round(np.degrees(np.arctan2(along_y, along_x)), 4) + 0.0
    remark = f"   ! {beam.member}" if beam.member else ""
    return f"{beam.name} {start + 1} {end + 1} {first} {last} {kind} {spin:g}{remark}"


def _section_row(section: BeamSection) -> str:
    if not section.size:  # a rigid link has only its mass per length
        return _numbers(section.inertia[:1])
    return _numbers([*section.material, *section.size, section.wall])


def _mass_rows(hull: ElasticHull) -> Iterator[str]:
    for anchor, body in hull.masses:
        joint = np.linalg.norm(hull.frame.joints - anchor, axis=1).argmin()
        products = body.inertia[[0, 0, 1], [1, 2, 2]]
        inertia = np.round([*np.diag(body.inertia), *products], 2)
        yield f"{joint + 1} {_numbers([body.mass, *inertia, *(body.centre - anchor).round(8)])}"


def _numbers(values: Iterable[float]) -> str:
    return " ".join(f"{value + 0.0:.10g}" for value in values)


def _numbered(rows: Iterable[str]) -> list[str]:
    return [f"{number} {row}" for number, row in enumerate(rows, start=1)]


def _table(heading: str, count: str, columns: str, rows: Sequence[str] = ()) -> str:
    units = " ".join("(-)" for _ in columns.split())
    rule = f"{'-' * 22} {heading} ".ljust(80, "-")
    return "\n".join([rule, f"{len(rows):14d}   {count:<14} - rows, in SI", columns, units, *rows])
