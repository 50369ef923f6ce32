"""The loads of the water along the members of an elastic hull.

Coefficients of potential flow have only the resultant on a rigid hull. Strip theory in an ideal
flow then estimates how it is distributed over the members. What its resultant lacks acts on the
mean axes; see `fowtio_model.hull.elastic`.

Theory: docs/theory/floater.md#where-the-loads-act
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.morison import InertiaElements
from fowtio_model.hydro.strip.inertia import in_ideal_flow, inertia_elements, meeting_ends
from fowtio_model.hydro.strip.members import Joint, Members, StripMember

_FACE_OF_DISK = 2 / np.pi  # AxCa with which two faces have the added mass 8 ρ R³ / 3 of a disk
_NO_BUOYANCY = np.zeros(2)  # only the rigid hull needs the integrals over the wetted surface


def wave_elements(
    members: Members, hydro: HydroCoefficients, nodes: np.ndarray, *, estimate: bool
) -> InertiaElements | None:
    """Return the Morison elements that distribute added mass and wave loads over an elastic hull.

    The strips end at the `nodes` (nodes, 3) [m]. With `estimate`, the members that the potential
    flow includes get strips too, with the coefficients of an ideal flow. All their columns diffract
    waves as the thickest one does. Water flows around the ends of a column, so the columns get only
    a share of their two-dimensional added mass. That share is fitted so that all strips together
    have the added mass of `hydro` in surge. The result is None if no member gets a strip.
    """
    ideal = [member for member in members.segments if member.potential and estimate]
    with_full_share = _with_ideal_flow(members, ideal, hydro, nodes, share=1.0)
    if not (with_full_share and any(member.upright for member in ideal)):  # no share to fit
        return with_full_share

    # The added mass in surge is linear in the share.
    with_zero_share = _with_ideal_flow(members, ideal, hydro, nodes, share=0.0)
    assert with_zero_share is not None
    low = with_zero_share.added_mass[:, 0, 0].sum()
    high = with_full_share.added_mass[:, 0, 0].sum()
    hull_added_mass = hydro.added_mass[0, 0, 0]  # in surge, at the lowest frequency
    share = np.interp(hull_added_mass, [low, high], [0.0, 1.0])
    elements = _with_ideal_flow(members, ideal, hydro, nodes, share)
    if elements is None or elements.diffracting is None:
        return elements
    # MacCamy and Fuchs have the inertia coefficient 2 in long waves, which must become 1 + share.
    return replace(elements, diffracting=elements.diffracting * (1 + share) / 2)


def _with_ideal_flow(
    members: Members,
    ideal: list[StripMember],
    hydro: HydroCoefficients,
    nodes: np.ndarray,
    share: float,
) -> InertiaElements | None:
    """Return the Morison inertia elements of all members, in strips that end at the `nodes`.

    The members in `ideal` get the coefficients of an ideal flow. The upright ones among them have
    only a `share` of that added mass, and diffract waves if they pierce the surface.
    """
    replacements = {member: replace(member, buoyancy=_NO_BUOYANCY) for member in members.segments}
    for member in ideal:
        strip = in_ideal_flow(member)
        factor = share if member.upright else 1.0
        scatters = member.upright and member.start[2] < 0 <= member.end[2]
        replacements[member] = replace(
            strip, added_mass=factor * strip.added_mass, diffracts=scatters
        )

    # The joints must refer to the new members. Flat ends in the ideal flow act as disks.
    joints = []
    for joint in members.joints:
        ends = tuple((replacements.get(m, m), end) for m, end in joint.ends if m not in ideal)
        joints += [replace(joint, ends=ends)] if ends else []
    # Ends that meet cover each other, whether or not the file gives them the same joint.
    meeting = meeting_ends(replacements[member] for member in ideal)
    joints += [Joint(ends=ends, added_mass=_FACE_OF_DISK) for ends in meeting.values()]

    # One diameter at the waterline serves all diffracting columns.
    thickest = max(
        (m.wetted().diameters[1] for m in replacements.values() if m.diffracts), default=0.0
    )
    wetted = Members(
        tuple(replacements.values()), tuple(joints), members.diffraction_diameter or thickest
    )
    return inertia_elements(wetted, hydro.density, hydro.gravity, hydro.length_scale, nodes)


def hydrostatic_elements(
    members: Members, hydro: HydroCoefficients, nodes: np.ndarray, *, estimate: bool
) -> InertiaElements | None:
    """Return the strips that distribute the hydrostatic pressure over the members.

    They are Morison elements without added mass, whose pressure coefficients are the buoyancy
    coefficient Cb. `pressure_area` then gives the force of the pressure on ends and tapers, and
    `inertia` the force of its gradient across the axis. The strips end at the `nodes` (nodes, 3)
    [m]. Members in the potential flow are included only with `estimate`. The result is None if no
    included member reaches into the water.
    """
    # A member's Cb (`member.buoyancy`) becomes its pressure coefficient. The copy's own Cb is zero,
    # since it would only give the volume and stiffness of the rigid hull, which are not needed.
    closed = [
        StripMember.of(
            member,
            added_mass=np.zeros((2, 2)),
            pressure=member.buoyancy,
            axial_pressure=member.buoyancy,
            buoyancy=_NO_BUOYANCY,
        )
        for member in members.segments
        if estimate or not member.potential
    ]
    # Each member is a closed body, so each of its ends is a separate joint under pressure.
    ends = [Joint(ends=((m, end),), pressure=m.pressure[end]) for m in closed for end in (0, 1)]
    wetted = Members(tuple(closed), tuple(ends))
    elements = inertia_elements(wetted, hydro.density, hydro.gravity, hydro.length_scale, nodes)
    if elements is None:
        return None

    return _with_waterlines(elements, [member.wetted() for member in closed if member.pierces])


def _with_waterlines(elements: InertiaElements, piercing: list[StripMember]) -> InertiaElements:
    """Return hydrostatic elements with one more at the waterline of each `piercing` member.

    The wetted length of an inclined member changes with the water level, and so does the buoyancy
    across its axis. The new element represents this by an area under pressure. The members must be
    cut off at still water, and have the buoyancy coefficient Cb as their pressure coefficient.
    """
    up = np.array([0.0, 0.0, 1.0])
    top = 1  # index of the end at the waterline
    areas = []
    for member in piercing:
        axis = member.frame[2]
        # Cb times the area of the section; `fullness` is π/4 for a circle and 1 for a rectangle.
        section = member.pressure[top] * member.fullness * member.size[top].prod()
        areas.append(section * (up / axis[2] - axis))  # the waterplane less the cross section
    inertia = np.pad(elements.inertia, [(0, len(piercing)), (0, 0), (0, 0)])
    return replace(
        elements,
        position=np.vstack([elements.position, *(member.end for member in piercing)]),
        pressure_area=np.vstack([elements.pressure_area, *areas]),
        inertia=inertia,
        added_mass=0 * inertia,
    )
