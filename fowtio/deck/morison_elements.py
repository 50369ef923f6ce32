"""Strips and end plates of Morison members: drag, inertia, buoyancy and ballast.

Ballast in filled members is taken as frozen: its mass moves with the platform, as in HydroDyn,
which lets the fluid in a member move with it and keeps its surface in place.
"""

from __future__ import annotations

from functools import cache

import numpy as np

from fowtio.deck.morison import Filling, Members
from model.drag.elements import DragMembers, no_drag
from model.drag.surface import SurfaceDrag
from model.hydro.coefficients import HydroCoefficients
from model.hydro.member_qtf import DriftMembers
from model.hydro.morison import InertiaElements, buoyancy, joint_end, strips
from model.structure.turbine import RigidBody

_WHOLE = (
    0.15  # most that the members' volume may differ from the hull's for forces of the whole hull
)
_UPRIGHT = 0.999  # minimum cosine of a column's tilt
_STRIP_LENGTH = 0.42  # of the length scale (10 m for OC4): a Gauss point for each, and one more
_gauss_points = cache(np.polynomial.legendre.leggauss)


def drag_members(members: Members, density: float) -> DragMembers:
    """Return the drag elements of the wetted members: Gauss points along each, and the end plates.

    The density is in kg/m³. End plates follow HydroDyn: K = 1/4 rho AxCd A, where A is the sum of
    the area vectors of the member ends that meet in the joint.
    """
    parts = [_strips(members, i, density) for i in range(len(members.names))]
    area = np.linalg.norm(members.plate_area, axis=1)
    wet = (area > 1e-9) & (members.plate_position[:, 2] <= 0)
    axis = members.plate_area[wet] / area[wet, None]
    parts.append(
        (
            members.plate_position[wet],
            axis,
            density / 4 * members.plate_coefficient[wet] * area[wet],
            np.ones(wet.sum()),
        )
    )
    position, axis, factor, axial = (np.concatenate(column) for column in zip(*parts, strict=True))
    keep = factor > 0
    if not keep.any():
        return no_drag()
    return DragMembers(
        position=position[keep], axis=axis[keep], factor=factor[keep], axial=axial[keep]
    )


def surface_drag(
    members: Members, density: float, gravity: float, depth: float
) -> SurfaceDrag | None:
    """Return the drag above still water of the members that rise out of it, None without any.

    density [kg/m3], gravity [m/s2], depth [m].
    """
    low, high = members.start[:, 2], members.end[:, 2]
    through = np.flatnonzero(low * high < 0)
    if not len(through):
        return None
    start, end = members.start[through], members.end[through]
    fraction = start[:, 2:] / (start - end)[:, 2:]
    diameter, drag = (
        ((1 - fraction) * v[through, :1] + fraction * v[through, 1:])[:, 0]
        for v in (members.diameter, members.drag_coefficient)
    )
    axis = (end - start) / np.linalg.norm(end - start, axis=1, keepdims=True)
    slope = 1 / np.abs(axis[:, 2])  # length along the member per metre of height
    factor = density / 2 * drag * diameter * slope
    wet = factor > 0
    if not wet.any():
        return None
    strips = DragMembers(
        position=(start + fraction * (end - start))[wet],
        axis=axis[wet],
        factor=factor[wet],
        axial=np.zeros(wet.sum()),
    )
    return SurfaceDrag(members=strips, depth=depth, gravity=gravity)


def drift_members(members: Members, hydro: HydroCoefficients) -> DriftMembers | None:
    """Return the members for second-order forces, None where they do not make up the hull.

    With the added mass of the hull in long waves: that of cylinders, and of half spheres on free
    ends, scaled for each direction.
    """
    wet = np.flatnonzero(np.minimum(members.start[:, 2], members.end[:, 2]) < 0).tolist()
    if not wet or hydro.volume is None:
        return None
    parts = [_slender_strips(members, i, hydro.density) for i in wet]
    position, added, radius = (np.concatenate(column) for column in zip(*parts, strict=True))
    volume = np.trace(added, axis1=1, axis2=2) / (2 * hydro.density)
    if abs(volume.sum() / hydro.volume - 1) > _WHOLE:
        return None
    ends, half_spheres = _free_ends(members, hydro.density)
    added, none = np.concatenate([added, half_spheres]), np.zeros(len(ends))
    own, hull = np.einsum("saa->a", added), np.diagonal(hydro.added_mass[0])[:3]
    fraction = np.sqrt(np.maximum(hull, 0.0) / np.maximum(own, 1e-4 * hydro.density * hydro.volume))
    surface = [_at_surface(members, i) for i in wet if members.start[i, 2] * members.end[i, 2] < 0]
    at_surface, axis, width = (
        np.array([s[k] for s in surface]).reshape(len(surface), *shape)
        for k, shape in enumerate([(3,), (3,), ()])
    )
    area = np.pi / 4 * width**2 / np.abs(axis[:, 2])
    across = np.eye(3) - axis[:, :, None] * axis[:, None]
    return DriftMembers(
        position=np.concatenate([position, ends]),
        volume=np.concatenate([volume, none]),
        added_mass=fraction[:, None] * added * fraction,
        radius=np.concatenate([radius, none]),
        surface_position=at_surface,
        surface_area=area,
        surface_added_mass=fraction[:, None]
        * hydro.density
        * area[:, None, None]
        * across
        * fraction,
        depth=hydro.depth,
        gravity=hydro.gravity,
        density=hydro.density,
    )


def _slender_strips(
    members: Members, i: int, density: float
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return position, cylinder added mass and radius of a member's strips; zero unless upright."""
    start, end, diameter = members.start[i], members.end[i], members.diameter[i]
    none = np.zeros(2)
    position, added, *_ = strips(
        start,
        end,
        diameter,
        added=np.ones(2),
        pressure=none,
        axial_added=none,
        axial_pressure=none,
        length_scale=members.length_scale,
        density=density,
    )
    way = end - start
    along = (position - start) @ way / (way @ way)
    radius = (diameter[0] + along * (diameter[1] - diameter[0])) / 2
    return position, added, radius * (abs(way[2]) > _UPRIGHT * np.linalg.norm(way))


def _at_surface(members: Members, i: int) -> tuple[np.ndarray, np.ndarray, float]:
    """Return position, axis and diameter of a member where it leaves still water."""
    start, end, diameter = members.start[i], members.end[i], members.diameter[i]
    fraction = start[2] / (start[2] - end[2])
    axis = (end - start) / np.linalg.norm(end - start)
    return (
        start + fraction * (end - start),
        axis,
        diameter[0] + fraction * (diameter[1] - diameter[0]),
    )


def _free_ends(members: Members, density: float) -> tuple[np.ndarray, np.ndarray]:
    """Return position and added mass of submerged member ends; coincident ends are merged."""
    way = members.end - members.start
    axis = way / np.linalg.norm(way, axis=1, keepdims=True)
    volume = np.pi / 12 * members.diameter**3
    spheres = np.concatenate([-axis * volume[:, :1], axis * volume[:, 1:]])
    position, joint = np.unique(
        np.round(np.concatenate([members.start, members.end]), 6), axis=0, return_inverse=True
    )
    total = np.zeros(position.shape)
    np.add.at(total, joint.ravel(), spheres)
    none = np.zeros(3)
    added = [joint_end(none, v, added=1.0, pressure=0.0, density=density)[0] for v in total]
    under = position[:, 2] < 0
    return position[under], np.array(added)[under]


def ballast_body(
    members: Members, fillings: tuple[Filling, ...], density: float
) -> RigidBody | None:
    """Return the fluid in filled members, if any, as a body about the platform reference point.

    density [kg/m3] of the sea, for fillings that take it. A member is full between its walls from
    its lower end to where its axis crosses the level; sections normal to the axis are disks,
    integrated exactly for straight and conical members.
    """
    parts = [_filled(members, i, f, density) for f in fillings for i in f.members]
    mass = np.concatenate([p[0] for p in parts]) if parts else np.zeros(0)
    if not mass.sum() > 0:
        return None
    position, own = (np.concatenate([p[k] for p in parts]) for k in (1, 2))
    centre = mass @ position / mass.sum()
    arm = position - centre
    square = np.einsum("s,si,sj->ij", mass, arm, arm)
    return RigidBody(
        mass=mass.sum(),
        centre=centre,
        inertia=own.sum(axis=0) + np.trace(square) * np.eye(3) - square,
    )


def _filled(
    members: Members, i: int, filling: Filling, density: float
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return mass (s), position (s, 3) and own inertia (s, 3, 3) of a member's fluid slices."""
    rows = (0, 1) if members.start[i, 2] <= members.end[i, 2] else (1, 0)
    low, high = ((members.start[i], members.end[i])[k] for k in rows)
    inner = (members.diameter[i] - 2 * np.asarray(members.thickness)[i])[list(rows)]
    rise = high[2] - low[2]
    full = (
        float(np.clip((filling.level - low[2]) / rise, 0, 1))
        if rise > 1e-9
        else float(low[2] <= filling.level)
    )
    x, w = np.polynomial.legendre.leggauss(6)
    along = (x + 1) / 2 * full
    length = np.linalg.norm(high - low)
    diameter = inner[0] + along * (inner[1] - inner[0])
    rho = density if filling.density is None else filling.density
    mass = rho * np.pi / 4 * diameter**2 * w / 2 * full * length
    axis = (high - low) / length
    disk = np.eye(3) + np.outer(axis, axis)
    return (
        mass,
        low + along[:, None] * (high - low),
        (mass * diameter**2 / 16)[:, None, None] * disk,
    )


def _strips(members: Members, i: int, density: float) -> tuple[np.ndarray, ...]:
    """Return position, axis, factor and axial of one member's strips below the water level."""
    start, end = members.start[i], members.end[i]
    if start[2] > end[2]:
        start, end, order = end, start, slice(None, None, -1)
    else:
        order = slice(None)
    rise = end[2] - start[2]
    wet = 0.0 if start[2] >= 0 else (1.0 if end[2] <= 0 else -start[2] / rise)
    full = np.linalg.norm(end - start)
    pieces = wet * full / (_STRIP_LENGTH * members.length_scale)
    count = int(np.ceil(pieces)) + int(pieces >= 0.1)
    x, w = _gauss_points(count) if count else (np.zeros(0), np.zeros(0))
    along = (x + 1) / 2 * wet
    length = w / 2 * wet * full
    diameter, drag = (
        (1 - along) * v[0] + along * v[1]
        for v in (members.diameter[i][order], members.drag_coefficient[i][order])
    )
    axis = np.broadcast_to((end - start) / full, (count, 3))
    position = start + along[:, None] * (end - start)
    return position, axis, density / 2 * drag * diameter * length, np.zeros(count)


def inertia_elements(members: Members, density: float, gravity: float) -> InertiaElements | None:
    """Return elements of the wetted members outside the potential flow (PropPot False), if any.

    density [kg/m3], gravity [m/s2]. Ends in still water or above have no pressure, as in HydroDyn.
    """
    wet = np.minimum(members.start[:, 2], members.end[:, 2]) < 0
    chosen = (
        np.flatnonzero((members.potential == 0) & wet) if len(members.names) else np.zeros(0, int)
    )
    if not len(chosen):
        return None
    parts = [
        strips(
            members.start[i],
            members.end[i],
            members.diameter[i],
            added=members.added_mass_coefficient[i],
            pressure=members.pressure_coefficient[i],
            axial_added=members.axial_added_mass[i],
            axial_pressure=members.axial_pressure[i],
            length_scale=members.length_scale,
            density=density,
        )
        for i in chosen
    ]
    for k in np.flatnonzero(members.joint_position[:, 2] <= 0):
        end = joint_end(
            members.joint_area[k],
            members.joint_volume[k],
            added=members.joint_added_mass[k],
            pressure=members.joint_pressure[k],
            density=density,
        )
        parts.append((members.joint_position[k, None], end[0][None], end[1][None], end[2][None]))
    floats = [
        buoyancy(
            members.start[i],
            members.end[i],
            members.diameter[i] * np.sqrt(members.buoyancy_coefficient[i]),
            density=density,
            gravity=gravity,
        )
        for i in chosen
    ]
    volume = sum(v for v, _, _ in floats)
    position, added, inertia, area = (np.concatenate(column) for column in zip(*parts, strict=True))
    return InertiaElements(
        position=position,
        added_mass=added,
        inertia=inertia,
        pressure_area=area,
        names=tuple(members.names[i] for i in chosen),
        volume=volume,
        centre=np.sum([v * c for v, c, _ in floats], axis=0) / volume
        if volume > 0
        else np.zeros(3),
        stiffness=sum((s for _, _, s in floats), np.zeros((6, 6))),
    )
