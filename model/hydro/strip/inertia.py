"""Inertia elements of members and joints, for first-order and second-order wave forces.

Normal to a side of width S, a strip has the added mass ρ Ca π S² / 4 per length. In accelerated
water its section A adds ρ Cp A. Along the axis the terms exist only where the member tapers. A
joint has the dynamic pressure on its exposed area, and the added mass of a half sphere on it.

References
----------
OpenFAST, HydroDyn theory manual, section on strip theory.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import pairwise
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from model.hydro.coefficients import HydroCoefficients
from model.hydro.member_qtf import DriftMembers
from model.hydro.morison import InertiaElements
from model.hydro.strip.members import Joint, Members, StripMember
from model.hydro.strip.shape import MemberShape, between, buoyancy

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

    position: NDArray
    added: NDArray
    inertia: NDArray
    diffracting: NDArray
    pressure_area: NDArray
    volume: NDArray
    radius: NDArray


def inertia_elements(
    members: Members,
    density: float,
    gravity: float,
    length_scale: float | None = None,
    nodes: NDArray = _NO_NODES,
) -> InertiaElements | None:
    """Return the elements of the wetted members outside the potential flow, if there are any.

    The density is in kg/m³ and gravity in m/s². Strips are at most a sixth of the length scale [m]
    long, by default that of the members. They also end at those `nodes` (n, 3) that lie on an axis.
    """
    if not (floating := members.floating):
        return None
    joints = [j for j in members.joints if j.position[2] <= 0 and j.outward(2).any()]
    strips = [_wetted(m, length_scale or members.length_scale, nodes) for m in floating]
    elements = _joined([*strips, *map(_joint, joints)])
    buoyant = [part for m in floating if m.buoyancy.any() for part in _buoyant(m)]
    volume, centre, stiffness = buoyancy(buoyant, density=density, gravity=gravity)
    return InertiaElements(
        position=elements.position,
        added_mass=density * elements.added,
        inertia=density * elements.inertia,
        diffracting=density * elements.diffracting if elements.diffracting.any() else None,
        diffraction_radius=members.diffraction_diameter / 2,
        pressure_area=elements.pressure_area,
        names=Members(floating).names,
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
    """Return the `Joint.ends` of members by their position."""
    ends: dict[tuple, tuple[tuple[StripMember, int], ...]] = defaultdict(tuple)
    for member, k in ((m, k) for m in members for k in (0, 1)):
        ends[tuple(member.points(k).round(6))] += ((member, k),)
    return ends


def drift_members(members: Members, hydro: HydroCoefficients) -> DriftMembers | None:
    """Return the members for second-order forces, or None if they do not make up the hull.

    The added mass is that of `in_ideal_flow` with half spheres on free ends, scaled in each
    direction to the added mass of the hull in long waves.
    """
    ideal = [in_ideal_flow(m) for m in members.segments]
    ends = meeting_ends(ideal)
    joints = [Joint(ends=e, added_mass=1.0) for point, e in ends.items() if point[2] < 0]
    elements = _joined([*(_wetted(m, members.length_scale) for m in ideal), *map(_joint, joints)])
    if not hydro.volume or abs(elements.volume.sum() / hydro.volume - 1) > _VOLUME_RTOL:
        return None
    of_members, hull = np.einsum("saa->a", elements.added), np.diagonal(hydro.added_mass[0])[:3]
    root = np.sqrt(np.maximum(hull, 0.0) / np.maximum(of_members, 1e-4 * hydro.volume))
    surface = _joined(
        _strips(m, np.array([m.fraction_below(0.0)]), 1 / m.frame[2, 2:])
        for m in ideal
        if m.start[2] <= 0 < m.end[2]
    )
    return DriftMembers(
        position=elements.position,
        volume=elements.volume,
        added_mass=np.outer(root, root) * elements.added,
        radius=elements.radius,
        surface_position=surface.position,
        surface_area=surface.volume,
        surface_added_mass=np.outer(root, root) * surface.added,
        depth=hydro.depth,
        gravity=hydro.gravity,
        density=hydro.density,
    )


def _buoyant(member: StripMember) -> Iterator[MemberShape]:
    """Yield a member with Cb times its section; if Cb varies, in parts that are nearly cones."""
    for along in pairwise(np.linspace(0, 1, 13 if np.ptp(member.buoyancy) else 2)):
        size = between(member.size, along) * np.sqrt(between(member.buoyancy, along))[:, None]
        start, end = member.points(along)
        yield replace(member.resized(size), start=start, end=end)


def _joined(parts: Iterable[_InertiaElements]) -> _InertiaElements:
    empty = [np.zeros((0, *[3] * axes)) for axes in (1, 2, 2, 2, 1, 0, 0)]
    return _InertiaElements(*map(np.concatenate, zip(empty, *parts, strict=True)))


def _wetted(
    member: StripMember, length_scale: float, nodes: NDArray = _NO_NODES
) -> _InertiaElements:
    wet = member.fraction_below(0.0)
    count = int(np.ceil(wet * member.length * _STRIPS / length_scale))
    *across, along = member.frame @ (nodes - member.start).T / member.length
    inner = (np.hypot(*across) < _ON_AXIS) & (along > _ON_AXIS) & (along < wet - _ON_AXIS)
    edges = np.union1d(np.linspace(0.0, wet, count + 1), along[inner])
    step = np.diff(edges)
    along = (edges[:-1, None] + step[:, None] * _GAUSS).ravel()
    return _strips(member, along, step.repeat(2) * member.length / 2)


def _strips(member: StripMember, along: NDArray, length: NDArray) -> _InertiaElements:
    """Return the strips of lengths (s,) [m] at fractions (s,) of a member."""
    size, taper, frame = between(member.size, along), member.taper(along), member.frame
    area = member.fullness * size.prod(axis=1)
    normal_a, normal_b = (np.pi / 4 * between(member.added_mass, along) * size**2).T
    axial = np.abs(taper).sum(axis=1) * np.sqrt(size.prod(axis=1)) / 2
    axial *= between(member.axial_added_mass, along)

    def tensor(*principal: NDArray | float) -> NDArray:
        return np.einsum("as,ai,aj->sij", [length * value for value in principal], frame, frame)

    added, displaced = tensor(normal_b, normal_a, axial), tensor(area, area, 0.0)
    inertia = added + between(member.pressure, along)[:, None, None] * displaced
    exposed = length * taper.sum(axis=1) * between(member.axial_pressure, along)
    return _InertiaElements(
        position=member.points(along),
        added=added,
        inertia=tensor(0.0, 0.0, axial) if member.diffracts else inertia,
        diffracting=member.diffracts * displaced,
        pressure_area=np.outer(exposed, frame[2]),
        volume=length * area,
        radius=np.sqrt(area / np.pi) * (frame[2, 2] > _UPRIGHT),
    )


def _joint(joint: Joint) -> _InertiaElements:
    sphere, zero = 2 / 3 * joint.outward(3), np.zeros(1)
    added = joint.added_mass * np.outer(sphere, sphere)[None] / max(np.sqrt(sphere @ sphere), 1e-9)
    area = -joint.pressure * joint.outward(2)[None]
    return _InertiaElements(joint.position[None], added, added, 0 * added, area, zero, zero)
