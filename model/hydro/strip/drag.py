"""Drag elements of members and joints, with the drag laws of HydroDyn.

Per length, the drag normal to a side of width S is ρ Cd S |u| u / 2, where |u| is the speed across
the axis. A flat face of area A has ρ Cd A |u| u / 4, so that two opposite faces add up to the
usual drag. Joints, the taper of a member and, optionally, its four sides are such faces.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

import numpy as np
from numpy.typing import NDArray

from model.hydro.drag.elements import DragMembers, joined_drag
from model.hydro.drag.surface import SurfaceDrag
from model.hydro.strip.members import FaceDrag, Members, StripMember
from model.hydro.strip.shape import between

_STRIP_LENGTH = 0.42  # of the length scale (10 m for OC4): a Gauss point for each, and one more
_gauss_points = cache(np.polynomial.legendre.leggauss)


def drag_members(members: Members, density: float) -> DragMembers:
    """Return the drag elements below still water, for a water density [kg/m³]."""
    parts: list[DragMembers] = []
    for member in members.segments:
        if wet := member.fraction_below(0.0):
            pieces = wet * member.length / (_STRIP_LENGTH * members.length_scale)
            x, w = _gauss_points(int(np.ceil(pieces)) + int(pieces >= 0.1))
            parts += _strips(member, (x + 1) / 2 * wet, density * w / 2 * wet * member.length)
    for joint in (joint for joint in members.joints if joint.drag):
        exposed = joint.outward(2, potential=True)
        if (area := np.linalg.norm(exposed)) > 1e-9:
            factor = np.array([density / 4 * joint.drag * area])
            parts += _faces(joint.position[None], exposed / area, factor, joint.face)
    drag = joined_drag(parts)
    return drag.take((drag.factor > 0) & (drag.position[:, 2] <= 0))


def surface_drag(
    members: Members, density: float, gravity: float, depth: float
) -> SurfaceDrag | None:
    """Return the drag above still water of the members that rise out of it, None without any.

    The density is in kg/m³, gravity in m/s² and the depth in m.
    """
    parts: list[DragMembers] = []
    for member in (m for m in members.segments if m.start[2] <= 0 < m.end[2]):
        along = np.array([member.fraction_below(0.0)])
        parts += _strips(member, along, density / member.frame[2, 2:])
    drag = joined_drag(parts)
    drag = drag.take(drag.factor > 0)
    return SurfaceDrag(members=drag, depth=depth, gravity=gravity) if len(drag) else None


def _strips(member: StripMember, along: NDArray, weight: NDArray) -> Iterator[DragMembers]:
    """Yield the elements at fractions (s,) of the length, for weights (s,) of ρ times length."""
    position, size, frame = member.points(along), between(member.size, along), member.frame
    factors = weight[:, None] / 2 * between(member.drag, along) * size
    for side, face in enumerate(member.faces):
        for normal in (frame[1 - side], -frame[1 - side]):
            centre = position + size[:, 1 - side, None] / 2 * normal
            yield from _faces(centre, normal, factors[:, side] / 2, face)
    if not member.faces:
        largest = factors.max(axis=1)
        yield DragMembers(
            position=position,
            axis=np.broadcast_to(frame[2], position.shape),
            factor=largest,
            axial=np.zeros(len(along)),
            across=np.broadcast_to(frame[1] * bool(member.sides), position.shape),
            weights=factors / np.where(largest > 0, largest, 1.0)[:, None],
        )
    if member.axial_drag.any():
        area = np.abs(member.taper(along)).sum(axis=1)
        factor = weight / 4 * between(member.axial_drag, along) * area
        yield from _faces(position, frame[2], factor, FaceDrag())


def _faces(
    position: NDArray, normal: NDArray, factor: NDArray, face: FaceDrag
) -> Iterator[DragMembers]:
    """Yield the unfiltered and the filtered part of the drag of faces at positions (s, 3)."""
    ones = np.ones(len(factor))
    filtered = [(0.0, face.unfiltered), (face.cutoff, 1 - face.unfiltered)]
    for cutoff, fraction in filtered if face.cutoff > 0 else [(0.0, 1.0)]:
        yield DragMembers(
            position=position,
            axis=np.outer(ones, normal),
            factor=fraction * factor,
            axial=ones,
            cutoff=cutoff * ones,
            one_sided=face.one_sided * ones,
        )
