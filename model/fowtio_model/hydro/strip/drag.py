"""Drag elements of members and joints, with the drag laws of HydroDyn.

Per length, the drag normal to a side of width S is ρ Cd S |u| u / 2, where |u| is the speed across
the axis. A flat face of area A has ρ Cd A |u| u / 4, so that two opposite faces add up to the
usual drag. Joints, the taper of a member and, optionally, its four sides are such faces.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

import numpy as np

from fowtio_model.hydro.drag.elements import DragMembers, joined_drag
from fowtio_model.hydro.drag.surface import SurfaceDrag
from fowtio_model.hydro.strip.members import FaceDrag, Members, StripMember
from fowtio_model.hydro.strip.shape import between

_STRIP_LENGTH = 0.42  # of the length scale (10 m for OC4): a Gauss point for each, and one more
_gauss_points = cache(np.polynomial.legendre.leggauss)


def drag_members(members: Members, density: float) -> DragMembers:
    """Return the drag elements below still water, for a water density [kg/m³]."""
    parts: list[DragMembers] = []
    for member in members.segments:
        wet_fraction = member.fraction_below(0.0)
        if not wet_fraction:
            continue
        # Gauss quadrature over the wetted length; a very short member needs only one point.
        strips = wet_fraction * member.length / (_STRIP_LENGTH * members.length_scale)
        nodes, weights = _gauss_points(int(np.ceil(strips)) + 1 if strips >= 0.1 else 1)
        along = (nodes + 1) / 2 * wet_fraction
        parts += _strips(member, along, density * weights / 2 * wet_fraction * member.length)

    # The exposed area A of a joint is an end plate with K = ρ Cd A / 4.
    for joint in members.joints:
        if not joint.drag:
            continue
        # The sum of π R² times the outward normal over the ends of all members at the joint.
        area_vector = joint.outward(power=2, potential=True)
        area = np.linalg.norm(area_vector)
        if area > 1e-9:
            factor = np.array([density / 4 * joint.drag * area])
            parts += _faces(joint.position[None], area_vector / area, factor, joint.face)

    drag = joined_drag(parts)
    submerged = drag.position[:, 2] <= 0
    return drag.take((drag.factor > 0) & submerged)


def surface_drag(
    members: Members, density: float, gravity: float, depth: float
) -> SurfaceDrag | None:
    """Return the drag above still water of the members that rise out of it, None without any.

    The density is in kg/m³, gravity in m/s² and the depth in m.
    """
    parts: list[DragMembers] = []
    for member in members.segments:
        if member.start[2] <= 0 < member.end[2]:
            # One strip at the waterline has the length that a rise of one metre wets.
            waterline = np.array([member.fraction_below(0.0)])
            cos_tilt = member.frame[2, 2:]  # z component of the axis, as an array (1,)
            parts += _strips(member, waterline, density / cos_tilt)
    drag = joined_drag(parts)
    drag = drag.take(drag.factor > 0)
    return SurfaceDrag(members=drag, depth=depth, gravity=gravity) if len(drag) else None


def _strips(
    member: StripMember, along: np.ndarray, rho_length: np.ndarray
) -> Iterator[DragMembers]:
    """Yield the drag elements of a member's strips.

    The strips lie at the fractions `along` (strips,) of the member. `rho_length` is the water
    density times the length of each [kg/m²].
    """
    position = member.points(along)
    width = between(member.size, along)  # (strips, 2): sides A and B
    along_a, along_b, axis = member.frame
    factors = rho_length[:, None] / 2 * between(member.drag, along) * width  # K = ρ L Cd S / 2

    if member.faces:
        # Two opposite faces share the drag of a side. They are the other side's width apart.
        for side, face in enumerate(member.faces):
            outward = (along_b, along_a)[side]
            for normal in (outward, -outward):
                centre = position + width[:, 1 - side, None] / 2 * normal
                yield from _faces(centre, normal, factors[:, side] / 2, face)
    else:
        # The drag acts on the axis, with the larger K of the two sides and a weight for each.
        largest = factors.max(axis=1)
        yield DragMembers(
            position=position,
            axis=np.broadcast_to(axis, position.shape),
            factor=largest,
            axial=np.zeros(len(along)),
            across=np.broadcast_to(along_b if member.sides else 0.0, position.shape),
            weights=factors / np.where(largest > 0, largest, 1.0)[:, None],
        )

    # A tapered strip also shows an area to the flow along its axis.
    if member.axial_drag.any():
        area_per_length = np.abs(member.taper(along)).sum(axis=1)
        factor = rho_length / 4 * between(member.axial_drag, along) * area_per_length
        yield from _faces(position, axis, factor, FaceDrag())


def _faces(
    position: np.ndarray, normal: np.ndarray, factor: np.ndarray, face: FaceDrag
) -> Iterator[DragMembers]:
    """Yield flat faces as drag elements: their unfiltered part and, if any, the filtered one.

    The faces have a `position` (faces, 3) [m], one unit `normal` and a drag `factor` K [kg/m] each.

    With a cut-off frequency, `face` splits K between the relative velocity itself and its high-pass
    filtered value, as HydroDyn's AxVnCOff and AxFDLoFSc do.
    """
    ones = np.ones(len(factor))
    if face.cutoff > 0:
        fraction_by_cutoff = {0.0: face.unfiltered, face.cutoff: 1 - face.unfiltered}
    else:
        fraction_by_cutoff = {0.0: 1.0}
    for cutoff, fraction in fraction_by_cutoff.items():
        yield DragMembers(
            position=position,
            axis=np.outer(ones, normal),
            factor=fraction * factor,
            axial=ones,
            cutoff=cutoff * ones,
            one_sided=face.one_sided * ones,
        )
