"""Inertia elements of members and joints, for first-order and second-order wave forces.

Normal to a side of width S, a strip has the added mass ρ Ca π S² / 4 per length. In accelerated
water its section A adds ρ Cp A. Along the axis the terms exist only where the member tapers. A
joint has the dynamic pressure on its exposed area, and the added mass of a half sphere on it.

Source: HydroDyn manual, section on strip theory.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import pairwise
from typing import NamedTuple

import numpy as np

from fowtio_model.conventions import frozen
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.member_qtf import DriftMembers
from fowtio_model.hydro.morison import InertiaElements
from fowtio_model.hydro.strip.members import Joint, Members, StripMember
from fowtio_model.hydro.strip.shape import MemberShape, between, buoyancy

_STRIPS = 6  # per length scale, with two Gauss points each: short waves act near the surface
_GAUSS = 0.5 + np.array([-0.5, 0.5]) / np.sqrt(3)
_VOLUME_RTOL = 0.15  # members that differ more from the displaced volume are not the whole hull
_ON_AXIS = 0.01  # of the length of a member
_NO_NODES = np.zeros((0, 3))
_UPRIGHT = 0.999  # minimum cosine of the tilt of a column that scatters waves
# Ca of a rectangle over the ratio of its sides across and along the flow (DNV-RP-C205, table D-1)
_SIDE_RATIO = np.array([0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0])
_RECTANGLE = np.array([2.23, 1.98, 1.70, 1.51, 1.36, 1.21, 1.14])


class _InertiaElements(NamedTuple):
    """The arrays of `InertiaElements` and `DriftMembers`, with masses divided by the density."""

    position: np.ndarray
    added: np.ndarray
    inertia: np.ndarray
    diffracting: np.ndarray
    pressure_area: np.ndarray
    volume: np.ndarray
    radius: np.ndarray


def inertia_elements(
    members: Members,
    density: float,
    gravity: float,
    length_scale: float | None = None,
    nodes: np.ndarray = _NO_NODES,
) -> InertiaElements | None:
    """Divide members into strips and joints with Morison's inertia terms, and add their buoyancy.

    Only wetted members outside the potential flow count; without any, the result is None. The
    density is in kg/m³ and gravity in m/s². Strips are at most a sixth of `length_scale` [m] long,
    by default of `members.length_scale`. They also end at any `nodes` (nodes, 3) on their axis.

    Source: Morison et al. (1950).
    """
    morison_members = members.floating
    if not morison_members:
        return None

    # A joint has loads only if it is submerged and has an exposed area.
    joints = [
        joint for joint in members.joints if joint.position[2] <= 0 and joint.outward(power=2).any()
    ]
    strips = [
        _wetted_strips(m, length_scale or members.length_scale, nodes) for m in morison_members
    ]
    elements = _joined([*strips, *map(_joint, joints)])

    # The buoyancy coefficient Cb scales the section with which a member displaces water.
    buoyant = [part for m in morison_members if m.buoyancy.any() for part in _buoyant(m)]
    volume, centre, stiffness = buoyancy(buoyant, density=density, gravity=gravity)
    return InertiaElements(
        position=elements.position,
        added_mass=density * elements.added,
        inertia=density * elements.inertia,
        diffracting=density * elements.diffracting if elements.diffracting.any() else None,
        diffraction_radius=members.diffraction_diameter / 2,
        column_radius=frozen(elements.radius),
        pressure_area=elements.pressure_area,
        names=Members(morison_members).names,
        volume=volume,
        centre=centre,
        stiffness=stiffness,
    )


def in_ideal_flow(shape: MemberShape) -> StripMember:
    """Return a member with the two-dimensional added mass of its section, and no buoyancy."""
    ratio = np.log(shape.size / shape.size[:, ::-1])
    added = np.interp(ratio, np.log(_SIDE_RATIO), _RECTANGLE) if shape.sides else np.ones((2, 2))
    return StripMember.of(shape, added_mass=added, buoyancy=np.zeros(2))


def meeting_ends(
    members: Iterable[StripMember],
) -> dict[tuple, tuple[tuple[StripMember, int], ...]]:
    """Group the ends of members by position, as (member, 0 for its start or 1 for its end)."""
    ends: dict[tuple, tuple[tuple[StripMember, int], ...]] = defaultdict(tuple)
    for member in members:
        for end in (0, 1):
            point = tuple(member.points(end).round(6))
            ends[point] += ((member, end),)
    return ends


def drift_members(members: Members, hydro: HydroCoefficients) -> DriftMembers | None:
    """Return the strips and waterlines from which `member_drift` computes second-order forces.

    The result is None unless the members have about the displaced volume of the hull, `hydro`.

    Each section has its two-dimensional added mass in ideal flow, and each free end that of a half
    sphere. The total is scaled in each direction to the added mass of the hull in long waves.
    """
    ideal = [in_ideal_flow(segment) for segment in members.segments]
    strips = [_wetted_strips(member, members.length_scale) for member in ideal]
    joints = [
        _joint(Joint(ends=ends, added_mass=1.0))
        for (_, _, z), ends in meeting_ends(ideal).items()
        if z < 0
    ]
    elements = _joined([*strips, *joints])
    if not hydro.volume or abs(elements.volume.sum() / hydro.volume - 1) > _VOLUME_RTOL:
        return None

    # The elements have added volumes, so this scale in x, y and z also includes the density.
    added_volume = np.einsum("saa->a", elements.added)
    hull_added_mass = np.diagonal(hydro.added_mass[0])[:3]  # at the lowest frequency
    ratio = np.maximum(hull_added_mass, 0.0) / np.maximum(added_volume, 1e-4 * hydro.volume)
    scale = np.outer(np.sqrt(ratio), np.sqrt(ratio))

    # A strip at the waterline is 1 m high (1 / cos(tilt) long): its volume is the waterplane area.
    surface = _joined(
        _strips(member, np.array([member.fraction_below(0.0)]), 1 / member.frame[2, 2:])
        for member in ideal
        if member.start[2] <= 0 < member.end[2]
    )
    return DriftMembers(
        position=elements.position,
        volume=elements.volume,
        added_mass=scale * elements.added,
        radius=elements.radius,
        surface_position=surface.position,
        surface_area=surface.volume,
        surface_added_mass=scale * surface.added,
        depth=hydro.depth,
        gravity=hydro.gravity,
        density=hydro.density,
    )


def _buoyant(member: StripMember) -> Iterator[MemberShape]:
    """Yield a member with Cb times its section; if Cb varies, in parts that are nearly cones."""
    part_count = 12 if np.ptp(member.buoyancy) else 1
    for along in pairwise(np.linspace(0, 1, part_count + 1)):
        size = between(member.size, along) * np.sqrt(between(member.buoyancy, along))[:, None]
        start, end = member.points(along)
        yield replace(member.resized(size), start=start, end=end)


def _joined(parts: Iterable[_InertiaElements]) -> _InertiaElements:
    """Concatenate sets of elements field by field; there may be none."""
    # In their order, the fields are vectors (1 axis), tensors (2) or scalars (0) for each element.
    empty = [np.zeros((0, *[3] * axes)) for axes in (1, 2, 2, 2, 1, 0, 0)]
    return _InertiaElements(*map(np.concatenate, zip(empty, *parts, strict=True)))


def _wetted_strips(
    member: StripMember, length_scale: float, nodes: np.ndarray = _NO_NODES
) -> _InertiaElements:
    """Divide the wetted part of a member into strips, and return two Gauss points of each.

    `length_scale` [m] limits the length of a strip. Strips also end at those of the `nodes`
    (nodes, 3) that lie on the axis.
    """
    wet_fraction = member.fraction_below(0.0)
    count = int(np.ceil(wet_fraction * member.length * _STRIPS / length_scale))

    # Coordinates in the member's frame are fractions of its length.
    node_a, node_b, node_along = member.frame @ (nodes - member.start).T / member.length
    on_axis = np.hypot(node_a, node_b) < _ON_AXIS
    between_ends = (node_along > _ON_AXIS) & (node_along < wet_fraction - _ON_AXIS)
    edges = np.union1d(
        np.linspace(0.0, wet_fraction, count + 1), node_along[on_axis & between_ends]
    )

    step = np.diff(edges)
    gauss_points = (edges[:-1, None] + step[:, None] * _GAUSS).ravel()
    return _strips(member, gauss_points, step.repeat(2) * member.length / 2)


def _strips(member: StripMember, along: np.ndarray, length: np.ndarray) -> _InertiaElements:
    """Return the inertia terms of Morison's equation for strips, divided by the water density.

    The strips lie at the fractions `along` (strips,) of the member, and have a `length` each [m].
    """
    width = between(member.size, along)  # (strips, 2): sides A and B
    area = member.fullness * width.prod(axis=1)
    taper = member.taper(along)
    frame = member.frame
    axis = frame[2]

    def tensor(*per_length: np.ndarray | float) -> np.ndarray:
        """Return tensors (strips, 3, 3) from their values along side A, side B and the axis."""
        return np.einsum("as,ai,aj->sij", [length * value for value in per_length], frame, frame)

    # The added mass is Ca π S² / 4 normal to a side of width S, and AxCa R |dA/dl| along the axis.
    normal_to_a, normal_to_b = (np.pi / 4 * between(member.added_mass, along) * width**2).T
    axial = np.abs(taper).sum(axis=1) * np.sqrt(width.prod(axis=1)) / 2
    axial *= between(member.axial_added_mass, along)
    added = tensor(normal_to_b, normal_to_a, axial)

    displaced = tensor(area, area, 0.0)
    if member.diffracts:  # the coefficient of MacCamy and Fuchs replaces Ca + Cp across the axis
        inertia = tensor(0.0, 0.0, axial)
        diffracting = displaced
    else:
        inertia = added + between(member.pressure, along)[:, None, None] * displaced
        diffracting = np.zeros_like(displaced)

    # The dynamic pressure acts along the axis on the area by which the section grows over a strip.
    taper_area = length * taper.sum(axis=1) * between(member.axial_pressure, along)
    is_upright = axis[2] > _UPRIGHT  # only these members scatter waves, and so get a radius
    return _InertiaElements(
        position=member.points(along),
        added=added,
        inertia=inertia,
        diffracting=diffracting,
        pressure_area=np.outer(taper_area, axis),
        volume=length * area,
        radius=np.sqrt(area / np.pi) if is_upright else np.zeros_like(area),
    )


def _joint(joint: Joint) -> _InertiaElements:
    """Return a joint as one element, with the added mass of a half sphere on its exposed area."""
    # `outward` sums π R^power times the outward normal over the member ends of radius R.
    half_sphere = 2 / 3 * joint.outward(power=3)  # its volume V times the normal n
    volume = max(np.sqrt(half_sphere @ half_sphere), 1e-9)
    added = joint.added_mass * np.outer(half_sphere, half_sphere)[None] / volume  # AxCa V n nᵀ
    area_vector = joint.outward(power=2)
    return _InertiaElements(
        position=joint.position[None],
        added=added,
        inertia=added,
        diffracting=np.zeros_like(added),
        pressure_area=-joint.pressure * area_vector[None],
        volume=np.zeros(1),
        radius=np.zeros(1),
    )
