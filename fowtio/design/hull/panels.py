"""Panel meshes of surfaces of revolution and boxes, reduced by symmetry.

Panels are arrays (p, 4, 3) of corner points [m], counter-clockwise seen from the water. Curved
surfaces become polygons with the area of the circle they stand for, so that volume and waterplane
are exact at any fineness.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import pairwise

import numpy as np

from fowtio.formats.mesh import mirrored
from fowtio_model.conventions import about_axis, unit_vector

PanelSize = float | Sequence[int]  # a length [m], or the number of panels on each segment
WATERLINE_POWER = 1.4
_UP = np.array([0.0, 0.0, 1.0])
SYMMETRIES = {"none": 1, "xz": 2, "xz yz": 4, "three-fold xz": 6}


@dataclass(frozen=True, eq=False, kw_only=True)
class HullMesh:
    """The wetted panels of one part of a hull, from which copies make the whole.

    Attributes
    ----------
    part : (p, 4, 3) array
        Corners of the panels [m].
    lid : (l, 4, 3) array
        Panels at still water inside the hull, normals up; may be empty [m].
    symmetry : str
        One of SYMMETRIES: no copies, mirrored at y = 0, mirrored at y = 0 and x = 0, or mirrored at
        y = 0 and turned by 120 and 240 degrees.
    """

    part: np.ndarray
    lid: np.ndarray
    symmetry: str = "none"

    def __post_init__(self) -> None:
        if self.symmetry not in SYMMETRIES:
            raise ValueError(f"symmetry is {self.symmetry!r}, needs one of {', '.join(SYMMETRIES)}")
        for name in ("part", "lid"):
            panels = np.array(getattr(self, name), dtype=float).reshape(-1, 4, 3)
            panels.setflags(write=False)
            object.__setattr__(self, name, panels)
        if len(self.part) and self.part[..., 2].max() > 1e-6:
            raise ValueError(
                f"the mesh reaches {self.part[..., 2].max():.3g} m above still water; "
                "give the wetted part only (clip it at z = 0)"
            )


def whole(mesh: HullMesh, lid: bool = False) -> np.ndarray:
    """Return the panels of the whole hull, by mirroring and rotating its symmetric part.

    Parameters
    ----------
    lid : bool
        Whether to return the panels on the inner waterplane instead of the wetted ones.

    Returns
    -------
    (p, 4, 3) array
        The four corners of each panel [m].
    """
    panels = mesh.lid if lid else mesh.part
    if mesh.symmetry == "none":
        return panels
    panels = np.concatenate([panels, mirrored(panels, axis=1)])
    if mesh.symmetry == "xz yz":
        return np.concatenate([panels, mirrored(panels, axis=0)])
    if mesh.symmetry == "three-fold xz":
        return np.concatenate([panels @ about_axis(2 * np.pi / 3 * k, axis=2).T for k in range(3)])
    return panels


def _sides(sector: tuple[float, float], around: int) -> int:
    """Return the number of panels on a sector [rad] of a circle that has `around` of them."""
    return max(1, round(around * np.ptp(sector) / (2 * np.pi)))


def _arc(sector: tuple[float, float], sides: int, axes: np.ndarray) -> np.ndarray:
    """Return the corners (sides + 1, 3) of a polygon on a sector [rad] in the plane of two axes.

    The corners lie outside the unit circle, so that the polygon has the area of the sector.
    """
    angle, step = np.linspace(*sector, sides + 1, retstep=True)
    return np.sqrt(step / np.sin(step)) * unit_vector(angle) @ axes


def _plate(x: np.ndarray, y: np.ndarray, z: float, pool: float = 0.0) -> np.ndarray:
    """Return the panels of a horizontal grid, except those with x and y below `pool` [m]."""
    panels = quads(np.stack(np.broadcast_arrays(x[:, None], y, z), axis=-1))
    return panels[panels.mean(axis=1)[:, :2].max(axis=1) >= pool]


def revolved(
    corners: Sequence[tuple[float, float]] | np.ndarray,
    size: PanelSize,
    around: int,
    *,
    refine: int = 1,
    centre: tuple[float, float] = (0.0, 0.0),
    sector: tuple[float, float] = (0.0, 2 * np.pi),
    power: float = WATERLINE_POWER,
) -> np.ndarray:
    """Return the panels of a surface of revolution about a vertical axis.

    Rows are finer near still water: on a segment that starts there, row i of n ends at the
    fraction (i / n)^power of its length.

    Parameters
    ----------
    corners : (k, 2) array
        Radius and elevation [m] of the profile, from the waterline down to the axis.
    size : float or sequence of int
        Size of the panels along the profile [m], or their number on each piece.
    around : int
        Number of panels on the full circle.
    refine : int
        Factor on the number of panels in each direction.
    centre : (2) array
        x and y of the axis [m].
    sector : (float, float)
        Angles between which the surface lies [rad].

    Returns
    -------
    (p, 4, 3) array
        The four corners of each panel [m].
    """
    profile = _polyline(corners, size, refine, power)
    horizontal_axes = np.eye(3)[:2]
    arc = _arc(sector, refine * _sides(sector, around), horizontal_axes)
    # Each point of the profile gives one ring of the grid (rings, corners of the arc, 3).
    radius, z = profile.T[..., None, None]
    return quads(np.append(centre, 0.0) + radius * arc + z * _UP)


def _polyline(
    corners: Sequence[tuple[float, float]] | np.ndarray,
    size: PanelSize,
    refine: int = 1,
    power: float = WATERLINE_POWER,
) -> np.ndarray:
    """Return points along a polyline, refined where a segment starts at still water.

    The corners and the points are (radius, elevation) [m]. `size` is the spacing [m], or the number
    of intervals on each segment, which `refine` subdivides. A `power` above 1 moves the points
    towards still water.
    """
    corners = np.asarray(corners, dtype=float)
    pieces = [corners[:1]]
    for k, (start, end) in enumerate(pairwise(corners)):
        if isinstance(size, Sequence | np.ndarray):
            count = refine * size[k]
        else:
            count = refine * max(1, round(np.linalg.norm(end - start) / size))
        fraction = np.linspace(0.0, 1.0, count + 1)[1:, None]
        at_surface = start[1] == 0 and end[1] < 0
        pieces.append(start + (fraction**power if at_surface else fraction) * (end - start))
    return np.concatenate(pieces)


def lid_disc(
    radius: float,
    rings: int,
    around: int,
    *,
    refine: int = 1,
    centre: tuple[float, float] = (0.0, 0.0),
    sector: tuple[float, float] = (0.0, 2 * np.pi),
) -> np.ndarray:
    """Return the panels of a lid at still water inside a round column, normals up.

    Parameters
    ----------
    radius : float
        Radius of the column at the waterline [m].
    rings : int
        Number of panels along the radius.
    around, refine, centre, sector
        As in `revolved`.

    Returns
    -------
    (p, 4, 3) array
        The four corners of each panel [m].
    """
    down = revolved(
        [(radius, 0.0), (0.0, 0.0)],
        radius / rings,
        around,
        refine=refine,
        centre=centre,
        sector=sector,
    )
    return down[:, ::-1]  # reversing the corners turns the normals up


def box(
    half_length: float,
    half_width: float,
    draft: float,
    size: float,
    *,
    refine: int = 1,
    moonpool: float = 0.0,
    cap: float | None = None,
) -> np.ndarray:
    """Return a quarter (x, y >= 0) of a box barge with a square moonpool in its middle.

    A shallow hull has three rows of panels or more on its sides, finer near still water.

    Parameters
    ----------
    half_length, half_width, draft : float
        Extent of the quarter along x, along y and below still water [m].
    size : float
        Approximate side length of a panel before refinement [m].
    refine : int
        Factor on the number of panels in each direction.
    moonpool : float
        Side length of the moonpool [m], 0 for none.
    cap : float, optional
        Depth of a deck that closes the moonpool [m].

    Returns
    -------
    (p, 4, 3) array
        The four corners of each panel [m].
    """
    # The grid lines x, y and z of the panels
    rows = refine * max(3, round(draft / size))
    z = -draft * np.linspace(0.0, 1.0, rows + 1) ** WATERLINE_POWER
    pool = moonpool / 2
    x, y = (_with_pool(half, pool, size, refine) for half in (half_length, half_width))

    # The sides and the bottom. Reversing the corners, [:, ::-1], makes a panel face the water.
    side_x = _wall(x, z, lambda s: (s, half_width))[:, ::-1]
    side_y = _wall(y, z, lambda s: (half_length, s))
    parts = [side_x, side_y, _plate(x, y, -draft, pool)[:, ::-1]]

    # The walls of the moonpool, and the deck that closes it
    if pool:
        pool_z = z if cap is None else np.concatenate([[-cap], z[z < -cap - 1e-9]])
        parts += [
            _wall(x[x <= pool + 1e-9], pool_z, lambda s: (s, pool)),
            _wall(y[y <= pool + 1e-9], pool_z, lambda s: (pool, s))[:, ::-1],
        ]
    if pool and cap is not None:
        x, y = (axis[axis <= pool + 1e-9] for axis in (x, y))
        parts.append(_plate(x, y, -cap)[:, ::-1])
    return np.concatenate(parts)


def box_lid(
    half_length: float, half_width: float, size: float, *, refine: int = 1, moonpool: float = 0.0
) -> np.ndarray:
    """Return a quarter of the lid of a box barge at still water, without the moonpool.

    The lid removes irregular frequencies. Its panels (panels, 4, 3) have sides of about `size` /
    `refine`, and `moonpool` is the side length of the opening [m].
    """
    pool = moonpool / 2
    x, y = (_with_pool(half, pool, size, refine) for half in (half_length, half_width))
    return _plate(x, y, 0.0, pool)


def mesh_hydrostatics(
    mesh: HullMesh, density: float = 1025.0, gravity: float = 9.80665
) -> tuple[np.ndarray, float, np.ndarray]:
    """Return the hydrostatics of a mesh about the origin.

    They are integrals over the wetted panels (divergence theorem), exact for plane panels.

    Parameters
    ----------
    density : float
        Water density [kg/m³].
    gravity : float
        Acceleration of gravity [m/s²].

    Returns
    -------
    (6, 6) array
        Hydrostatic stiffness of buoyancy [N/m, N/rad, N m/rad].
    float
        Displaced volume [m³].
    (3) array
        Centre of buoyancy [m].
    """
    panels = whole(mesh)
    triangles = np.concatenate([panels[:, [0, 1, 2]], panels[:, [0, 2, 3]]])
    area_vector = np.cross(triangles[:, 1] - triangles[:, 0], triangles[:, 2] - triangles[:, 0]) / 2
    # The mean over the midpoints of the edges (triangles, 3) is exact for quadratic integrands.
    x, y, z = np.moveaxis((triangles + np.roll(triangles, 1, axis=1)) / 2, -1, 0)

    def integral(values: np.ndarray) -> float:
        """Return -∫ f n_z dS over the hull; for f(x, y), its integral over the waterplane."""
        return float(np.sum(-area_vector[:, 2] * np.mean(values, axis=1)))

    volume = integral(-z)
    centre = np.array([integral(-x * z), integral(-y * z), integral(-(z**2) / 2)]) / volume

    heave, roll, pitch, yaw = range(2, 6)
    stiffness = np.zeros((6, 6))
    stiffness[heave, heave] = integral(np.ones_like(x))
    stiffness[heave, roll] = integral(y)
    stiffness[heave, pitch] = -integral(x)
    stiffness[roll, roll] = integral(y * y) + volume * centre[2]
    stiffness[pitch, pitch] = integral(x * x) + volume * centre[2]
    stiffness[roll, pitch] = -integral(x * y)
    stiffness = stiffness + np.triu(stiffness, 1).T  # all but the yaw column is symmetric
    stiffness[roll, yaw], stiffness[pitch, yaw] = -volume * centre[0], -volume * centre[1]
    return density * gravity * stiffness, volume, centre


def _with_pool(half: float, pool: float, size: float, refine: int) -> np.ndarray:
    """Return points from the middle of a barge to its side, one at the wall of the moonpool."""
    outer = np.linspace(pool, half, refine * max(1, round((half - pool) / size)) + 1)
    inner = np.linspace(0.0, pool, refine * max(1, round(pool / size)) + 1)[:-1]
    return np.concatenate([inner, outer]) if pool else outer


def _wall(
    s: np.ndarray, z: np.ndarray, position: Callable[[float], tuple[float, float]]
) -> np.ndarray:
    points = np.array([[(*position(v), h) for v in s] for h in z])
    return quads(points)


def quads(points: np.ndarray) -> np.ndarray:
    """Return panels (p, 4, 3) of a grid of points (rows downward, columns counter-clockwise)."""
    lower, upper = points[1:], points[:-1]
    panels = np.stack([lower[:, :-1], lower[:, 1:], upper[:, 1:], upper[:, :-1]], axis=2)
    return panels.reshape(-1, 4, 3)
