"""Members as solids of the library manifold3d, which forms their unions and differences.

Only hulls need the library, so it is imported where it is used.

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.hydro.strip.shape import CORNERS, MemberShape, between

if TYPE_CHECKING:
    from manifold3d import Manifold

WELD = 1e-6  # m by which members grow, so that faces that touch merge in spite of rounding


def grown[Shape: MemberShape](member: Shape, margin: float) -> Shape:
    """Return a member that is larger by a margin [m] on all sides."""
    step = margin * member.frame[2]
    larger = member.resized(member.size + 2 * margin)
    return replace(larger, start=member.start - step, end=member.end + step)


def hollow[Shape: MemberShape](member: Shape, wall: float) -> Shape:
    """Return the space inside the wall [m] of a member, over its whole length."""
    return member.resized(np.maximum(member.size - 2 * wall, WELD))


def solid(member: MemberShape, corners: int = CORNERS) -> Manifold:
    """Return the solid of a member. A circle becomes a polygon of the same area."""
    from manifold3d import Manifold

    return Manifold.hull_points(np.unique(member.panels(corners).reshape(-1, 3), axis=0))


def united(solids: Iterable[Manifold]) -> Manifold:
    """Return the union of any number of solids."""
    from manifold3d import Manifold, OpType

    return Manifold.batch_boolean(list(solids), OpType.Add)


def union_of(members: Iterable[MemberShape], margin: float = WELD) -> Manifold:
    """Return the union of members, in which gaps of less than twice a margin [m] are closed."""
    return united(solid(grown(member, margin)) for member in members)


def below(body: Manifold, level: float, direction: ArrayLike = (0.0, 0.0, 1.0)) -> Manifold:
    """Return the part of a solid whose coordinate along a unit vector is less than a level [m]."""
    x, y, z = np.asarray(direction).tolist()
    return body.trim_by_plane((-x, -y, -z), -level)


def triangles(body: Manifold) -> np.ndarray:
    """Return the surface (triangles, 3, 3) of a solid [m], with outward normals."""
    mesh = body.to_mesh64()
    return np.asarray(mesh.vert_properties)[np.asarray(mesh.tri_verts, dtype=int), :3]


def volume_moments(body: Manifold) -> np.ndarray:
    """Return the moments ∫ p pᵀ dV (4, 4) of a solid, with p = (x, y, z, 1).

    Each triangle spans a signed tetrahedron with the origin. With the corners pᵢ and their sum s,
    its moments are V (Σ pᵢ pᵢᵀ + s sᵀ) / 20.
    """
    surface = triangles(body)
    corners = np.zeros((len(surface), 4, 4))
    corners[:, :3, :3], corners[..., 3] = surface, 1.0
    terms = np.concatenate([corners, corners.sum(axis=1, keepdims=True)], axis=1)
    weights = np.linalg.det(surface) / 6 / 20
    return (weights[:, None, None] * terms).reshape(-1, 4).T @ terms.reshape(-1, 4)


def inside(members: Iterable[MemberShape], points: np.ndarray, margin: float = 0.0) -> np.ndarray:
    """Return which points (points, 3) lie in any member, or within a margin [m] of it."""
    result = np.zeros(len(points), dtype=bool)
    for member in members:
        local = (points - member.start) @ member.frame.T
        along = local[:, 2] / member.length
        clipped = np.clip(along, 0.0, 1.0)
        across = np.abs(local[:, :2]) / (between(member.size, clipped) / 2 + margin)
        radial = across.max(axis=1) if member.sides else np.hypot(*across.T)
        result |= (radial <= 1) & (np.abs(along - clipped) * member.length <= margin)
    return result


def nearest_fraction(member: MemberShape, point: np.ndarray) -> float:
    """Return the fraction of a member's length at which its axis is nearest to a point (3,)."""
    return float(np.clip(member.frame[2] @ (point - member.start) / member.length, 0.0, 1.0))


def nearest_member[Shape: MemberShape](members: Sequence[Shape], point: np.ndarray) -> Shape:
    """Return the first of the members whose axes pass closest to a point (3,) [m]."""
    feet = [member.points(nearest_fraction(member, point)) for member in members]
    return members[np.linalg.norm(feet - point, axis=1).round(6).argmin()]


def exposed_fraction(member: MemberShape, end: int, others: Sequence[MemberShape]) -> float:
    """Return the fraction of the face at the start (0) or end (1) of a member that others leave."""
    grid = (np.arange(40) + 0.5) / 40 - 0.5
    across = np.stack(np.meshgrid(grid, grid), axis=-1).reshape(-1, 2)
    if not member.sides:
        across = across[np.hypot(*across.T) < 0.5]
    # The points lie a millimetre in front of the face.
    centre = member.points(end) + (2 * end - 1) * 1e-3 * member.frame[2]
    points = centre + (across * member.size[end]) @ member.frame[:2]
    return float(1 - inside(others, points).mean())
