"""The panel mesh of the union of any members.

Each member gets a regular grid of panels. The union of these solids keeps the panels that no other
member touches, and cuts the others along the intersections.

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import combinations
from typing import TYPE_CHECKING

import numpy as np
import scipy

from fowtio.design.hull.panels import WATERLINE_POWER, HullMesh, quads
from fowtio_model.conventions import about_axis, even_angles, unit_vector
from fowtio_model.hydro.strip.shape import between
from fowtio_model.sizing.hull import Member
from fowtio_model.sizing.solids import WELD, below, grown, inside, united

if TYPE_CHECKING:
    from manifold3d import Manifold

_BRACE = 0.25  # of the largest diameter; a thinner member has fewer panels around
_SAME = 0.02  # m; members that differ by less are symmetric
_NEGLIGIBLE = 1e-3  # of the area of a panel
_MIRROR_X, _MIRROR_Y = np.diag([-1.0, 1.0, 1.0]), np.diag([1.0, -1.0, 1.0])
# For each symmetry: the maps that keep the hull, and the outward normals that bound the meshed part
_SYMMETRIES: dict[str, tuple[list, list]] = {
    "three-fold xz": (
        [_MIRROR_Y, about_axis(2 * np.pi / 3, 2)],
        [(0.0, -1.0, 0.0), (3**0.5 / 2, 0.5, 0.0)],
    ),
    "xz yz": ([_MIRROR_Y, _MIRROR_X], [(0.0, -1.0, 0.0), (-1.0, 0.0, 0.0)]),
    "xz": ([_MIRROR_Y], [(0.0, -1.0, 0.0)]),
    "none": ([], []),
}


def symmetry_of(members: Sequence[Member]) -> str:
    """Return the highest of the symmetries of a `HullMesh` that the wetted members have."""
    # A member is described by points with a radius: those of its axis, or else its edges.
    points = []
    for member in filter(_is_wet, members):
        member = member.wetted() if member.upright else member
        along = np.array([0.0, 0.5, 1.0])
        if member.sides:
            corners = np.array([[1, 1], [1, -1], [-1, 1], [-1, -1]]) / 2
            across = (between(member.size, along)[:, None] * corners) @ member.frame[:2]
            points += [[*p, 0.0] for p in (member.points(along)[:, None] + across).reshape(-1, 3)]
        else:
            points += np.column_stack(
                [member.points(along), between(member.diameters, along)]
            ).tolist()
    cloud = np.array(points)
    tree = scipy.spatial.KDTree(cloud)

    def keeps(transform: np.ndarray) -> bool:
        distance, _ = tree.query(np.column_stack([cloud[:, :3] @ transform.T, cloud[:, 3]]))
        return bool(distance.max() < _SAME)

    return next(name for name, (maps, _) in _SYMMETRIES.items() if all(map(keeps, maps)))


def union_mesh(
    members: Sequence[Member], *, size: float = 4.0, around: int = 16, refine: int = 1
) -> HullMesh:
    """Return the mesh of the wetted union of members, with a lid in the upright ones.

    Parameters
    ----------
    size, around, refine
        Panel size [m], number of panels on a circle, and subdivisions of each side of a panel.
    """
    symmetry = symmetry_of(members)
    wetted = [m.wetted() if m.upright else m for m in filter(_is_wet, _rooted(members))]
    # The edges of the panels of a central column lie in the planes of symmetry.
    multiple = 6 if symmetry == "three-fold xz" else 4
    surfaces = list(_surfaces(wetted, size, around, refine, multiple))
    solids = [_solid(surface) for surface in surfaces]
    # The top of an upright member lies at still water, and becomes its lid.
    body = united(s if m.upright else below(s, 0.0) for m, s in zip(wetted, solids, strict=True))
    for normal in _SYMMETRIES[symmetry][1]:
        body = below(body, 0.0, normal)

    panels = _remaining_panels(body, solids, surfaces)
    panels[..., 2] = np.where(panels[..., 2] > -2 * WELD, 0.0, panels[..., 2])
    is_lid = ~panels[..., 2].any(axis=1)
    return HullMesh(part=panels[~is_lid], lid=panels[is_lid], symmetry=symmetry)


def union_surface(members: Sequence[Member]) -> np.ndarray:
    """Return the panels (panels, 4, 3) of the whole union of members, for a drawing."""
    size = np.ptp([(m.start, m.end) for m in members], axis=(0, 1)).max() / 16
    surfaces = list(_surfaces(members, size, around=24, refine=1, multiple=4))
    solids = [_solid(surface) for surface in surfaces]
    return _remaining_panels(united(solids), solids, surfaces)


def _is_wet(member: Member) -> bool:
    return member.bottom < -_SAME


def _rooted(members: Sequence[Member]) -> Iterator[Member]:
    """Yield the members, with braces that end on the wall of a column extended into it.

    Otherwise the flat end of the brace and the round wall would enclose a thin wedge of water.
    """
    for member in members:
        columns = [m for m in members if m.upright and m.size.min() > 2 * member.size.max()]
        step = member.diameter / 2 * member.frame[2] * (not member.upright)
        ends = np.array([member.start, member.end])
        extended = ends + [-step, step]
        touches = inside(columns, ends, 0.05) & inside(columns, extended)
        start, end = np.where(touches[:, None], extended, ends)
        yield replace(member, start=start, end=end)


def _surfaces(
    members: Sequence[Member], size: float, around: int, refine: int, multiple: int
) -> Iterator[np.ndarray]:
    """Yield the closed surface (panels, 4, 3) of each member.

    The number of panels around a column on the z axis is a `multiple` of that number.
    """
    widest = {m.name: max(max(o.diameters) for o in members if o.name == m.name) for m in members}
    for member in members:
        is_brace = not member.upright and widest[member.name] < _BRACE * max(widest.values())
        count = 2 * max(3, round(3 * around / 16)) if is_brace else around
        if member.upright and not member.start[:2].round(6).any():
            count = multiple * int(np.ceil(count / multiple))
        yield _surface(grown(member, WELD), size, count, refine)


def _surface(member: Member, size: float, around: int, refine: int) -> np.ndarray:
    """Return the wall and the two ends of a member as panels with outward normals."""

    def divided(length: float, least: int = 1) -> np.ndarray:
        return np.linspace(0.0, 1.0, refine * max(least, round(length / size)) + 1)

    # `face` is a grid (rows, columns, 2) over a section of unit extents, and `outline` its rim.
    if member.sides:
        a, b = (divided(side, least=2) - 0.5 for side in member.size.max(axis=0))
        face = np.stack(np.meshgrid(a, b), axis=-1)
        outline = np.concatenate([face[0, :-1], face[:-1, -1], face[-1, :0:-1], face[::-1, 0]])
    else:
        step = 2 * np.pi / (around * refine)
        corners = unit_vector(even_angles(around * refine)) / 2 * np.sqrt(step / np.sin(step))
        outline = np.concatenate([corners, corners[:1]])  # a polygon with the area of the circle
        face = divided(max(member.diameters) / 2)[::-1, None, None] * outline

    def placed(along: float, points: np.ndarray) -> np.ndarray:
        return member.points(along) + (points * between(member.size, along)) @ member.frame[:2]

    # The rows are finer near still water.
    ends_at_surface = member.upright and abs(member.end[2]) < 2 * WELD
    rows = 1 - divided(member.length, 2 if ends_at_surface else 1) ** (
        WATERLINE_POWER if ends_at_surface else 1
    )
    wall = quads(np.array([placed(along, outline) for along in rows]))
    return np.concatenate([wall, quads(placed(0.0, face)), quads(placed(1.0, face))[:, ::-1]])


def _solid(panels: np.ndarray) -> Manifold:
    """Return the solid of a closed surface. Its triangles remember their solid and their panel."""
    from manifold3d import Manifold, Mesh64

    vertices, corners = np.unique(panels.reshape(-1, 3) + 0.0, axis=0, return_inverse=True)
    halves = corners.reshape(-1, 4)[:, [[0, 1, 2], [0, 2, 3]]].reshape(-1, 3)
    has_area = (halves != np.roll(halves, 1, axis=1)).all(axis=1)
    mesh = Mesh64(
        vertices,
        halves[has_area].astype(np.uint64),
        run_index=np.array([0, 3 * has_area.sum()], dtype=np.uint64),
        run_original_id=np.array([Manifold.reserve_ids(1)], dtype=np.uint32),
        face_id=np.flatnonzero(has_area).astype(np.uint64) // 2,
    )
    return Manifold(mesh)


def _remaining_panels(
    body: Manifold, solids: Sequence[Manifold], surfaces: Sequence[np.ndarray]
) -> np.ndarray:
    """Return what remains of the panels of the members' `surfaces` on a body of their `solids`."""
    surface_of = {
        s.to_mesh64().run_original_id[0]: p for s, p in zip(solids, surfaces, strict=True)
    }
    mesh = body.to_mesh64()
    triangles = np.asarray(mesh.vert_properties)[np.asarray(mesh.tri_verts, dtype=int), :3]
    faces, bounds = np.asarray(mesh.face_id), np.asarray(mesh.run_index, dtype=int) // 3
    panels = []
    # A run is a sequence of triangles from one solid. The cuts along planes belong to no member.
    for solid, first, last in zip(mesh.run_original_id, bounds[:-1], bounds[1:], strict=True):
        for face in np.unique(faces[first:last]) if solid in surface_of else ():
            pieces = triangles[first:last][faces[first:last] == face]
            panels += _cut_panel(surface_of[solid][face], pieces)
    return np.array(panels)


def _cut_panel(panel: np.ndarray, pieces: np.ndarray) -> list[np.ndarray]:
    """Return few panels (4, 3) that cover the triangular `pieces` that remain of a panel."""
    from manifold3d import CrossSection, triangulate

    normal = np.cross(panel[2] - panel[0], panel[3] - panel[1]) / 2
    area = np.linalg.norm(normal)
    remaining = (
        np.linalg.norm(np.cross(*(pieces[:, 1:] - pieces[:, :1]).swapaxes(0, 1)), axis=1) / 2
    )
    if remaining.sum() > (1 - _NEGLIGIBLE) * area:
        return [panel]

    # In the plane of the panel, the outline is freed of needless corners and divided anew.
    first_axis = (panel[2] - panel[0]) / np.linalg.norm(panel[2] - panel[0])
    axes = np.array([first_axis, np.cross(normal / area, first_axis)])
    region = CrossSection(list((pieces - panel[0]) @ axes.T))
    outlines = region.simplify(_NEGLIGIBLE * area**0.5).to_polygons()
    if not outlines:
        return []
    corners = np.concatenate(outlines)
    cells = _paired(corners, np.asarray(triangulate(outlines)).tolist())
    polygons = (corners[cell] for cell in cells)
    return [panel[0] + p @ axes for p in polygons if _turns(p).sum() > 4 * _NEGLIGIBLE * area]


def _paired(corners: np.ndarray, triangles: list[list[int]]) -> list[list[int]]:
    """Join adjacent triangles to convex quadrilaterals; the others repeat their last corner."""
    cells, joined = [], set[int]()
    for (i, first), (j, second) in combinations(enumerate(triangles), 2):
        if joined.isdisjoint((i, j)) and len(apex := set(second) - set(first)) == 1:
            k = next(k for k, corner in enumerate(first) if corner not in second)
            cell = [first[k], first[(k + 1) % 3], *apex, first[(k + 2) % 3]]
            if (_turns(corners[cell]) > 0).all():
                cells.append(cell)
                joined |= {i, j}
    return cells + [[*t, t[-1]] for k, t in enumerate(triangles) if k not in joined]


def _turns(polygon: np.ndarray) -> np.ndarray:
    """Return the cross products of the successive edges of a plane polygon (corners, 2)."""
    edges = np.roll(polygon, -1, axis=0) - polygon
    following = np.roll(edges, -1, axis=0)
    return edges[:, 0] * following[:, 1] - edges[:, 1] * following[:, 0]
