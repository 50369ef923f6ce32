"""The parametric semisubmersible: its dimensions, its members and the drag on them.

The layout is that of the DeepCwind platform of OC4 (Robertson et al. 2014, NREL/TP-5000-60601) with
free dimensions: a central column under the tower, offset columns on heave plates, and pontoons and
braces whose lengths follow. One offset column lies at -x.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, fields, replace
from functools import cache, lru_cache
from typing import Any, TypeVar

import numpy as np

from model.drag.elements import DragMembers

Dimension = Any  # a number or an array (...), kept as an array
STEEL_DENSITY = 7850.0  # kg/m³
DRAG = {"column": 0.61, "heave plate": 0.68, "central column": 0.56, "brace": 0.63}
AXIAL_DRAG = {"heave plate": 9.6}  # HydroDyn's AxCd of the bottom
STRIP_LENGTH = 10.0  # m: one Gauss point for about every 10 m of wetted length and one more
_KEPT_IN_UPSCALING = ("brace_diameter", "column_wall", "central_wall", "brace_wall")


@dataclass(frozen=True, eq=False, kw_only=True)
class Semisubmersible:
    """A semisubmersible, or an array of them: every dimension is a number or an array (...).

    The defaults are those of the 10 MW platforms of [1], in which diameter, radius and draft vary.
    [1] does not state wall thicknesses. Offset columns and heave plates of 33 mm reproduce the
    costs it prints within 5 % and the mean pitch angles of its 18 platforms within 4 % (2.3 % root
    mean square; 60 mm gives 7 and 5.6 %). OC4 has 60 mm, which gives its published steel mass
    within 4 %; platforms scaled up from OC4 keep that wall.

    Attributes
    ----------
    diameter : (...) array
        Diameter of the offset columns [m].
    radius : (...) array
        Distance from the tower axis to the axes of the offset columns [m].
    draft : (...) array
        [m]
    plate_ratio : (...) array
        Diameter of the heave plates over that of their columns [-].
    plate_height : (...) array
        Height of the heave plates [m].
    central_diameter : (...) array
        Diameter of the central column [m].
    column_freeboard, central_freeboard : (...) array
        Height of the offset columns and of the central column above still water [m].
    brace_diameter : (...) array
        Diameter of pontoons and braces [m].
    column_wall, central_wall, brace_wall : (...) array
        Wall thickness of offset columns and heave plates, of the central column, and of pontoons
        and braces [m].
    ballast_density : (...) array
        [kg/m³]
    columns : int
        Number of offset columns, three or more.

    column and braces.
    """

    diameter: Dimension
    radius: Dimension
    draft: Dimension
    plate_ratio: Dimension = 2.0
    plate_height: Dimension = 6.0
    central_diameter: Dimension = 8.3
    column_freeboard: Dimension = 12.0
    central_freeboard: Dimension = 10.0
    brace_diameter: Dimension = 1.6
    column_wall: Dimension = 0.033
    central_wall: Dimension = 0.030
    brace_wall: Dimension = 0.0175
    ballast_density: Dimension = 2400.0
    columns: int = 3

    def __post_init__(self):
        if self.columns < 3:
            raise ValueError(f"columns is {self.columns}; a semisubmersible has 3 or more")
        for name in self._lengths():
            value = np.asarray(getattr(self, name), dtype=float)
            if np.any(~(value > 0)):
                raise ValueError(f"{name} is {value}; it must be positive [m, kg/m³]")
            object.__setattr__(self, name, value)

    def __getitem__(self, index) -> Semisubmersible:
        """Return some of the hulls, as an array's elements; `hull[None]` is an array of one."""
        shape = self.shape
        return replace(
            self, **{n: np.broadcast_to(getattr(self, n), shape)[index] for n in self._lengths()}
        )

    def _lengths(self) -> list[str]:
        return [f.name for f in fields(self) if f.name != "columns"]

    @property
    def shape(self) -> tuple[int, ...]:
        """Shape of the array of hulls, () for one."""
        return np.broadcast_shapes(*(getattr(self, n).shape for n in self._lengths()))

    @property
    def plate_diameter(self) -> np.ndarray:
        """Diameter of the heave plates (...) [m]."""
        return self.plate_ratio * self.diameter

    @property
    def spacing(self) -> np.ndarray:
        """Distance between the axes of neighbouring offset columns (...) [m]."""
        return 2 * self.radius * np.sin(np.pi / self.columns)

    @property
    def azimuths(self) -> np.ndarray:
        """Directions of the offset columns from the tower axis (c) [rad]."""
        return np.pi + 2 * np.pi * np.arange(self.columns) / self.columns


OC4 = Semisubmersible(
    diameter=12.0,
    radius=50 / np.sqrt(3),
    draft=20.0,
    central_diameter=6.5,
    column_wall=0.06,
    ballast_density=1025.0,
)
"""The DeepCwind semisubmersible of OC4, 5 MW."""


def upscaled(
    hull: Semisubmersible, power_ratio: float, *, central_diameter: float | None = None
) -> Semisubmersible:
    """Return a hull for another rated power: lengths grow with the square root of the power ratio.

    Walls and the diameter of the braces stay as they are.

    Parameters
    ----------
    power_ratio : float
        New rated power over the old [-].
    central_diameter : float, optional
        Diameter of the central column [m], which follows the tower; scaled like the other lengths
        by default.

    References
    ----------
    [1], equation 6.1.
    """
    lengths = {
        f.name: getattr(hull, f.name) * np.sqrt(power_ratio)
        for f in fields(hull)
        if f.name not in (*_KEPT_IN_UPSCALING, "plate_ratio", "columns") and "density" not in f.name
    }
    if central_diameter is not None:
        lengths["central_diameter"] = central_diameter
    return replace(hull, **lengths)


def geometry_problems(hull: Semisubmersible) -> Iterator[tuple[np.ndarray, np.ndarray]]:
    """Yield what cannot be built, whatever it weighs.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).

    Yields
    ------
    (...) array of bool, (...) array of str
        The hulls concerned, and the reason for each of them.
    """
    radius, plate = hull.radius, hull.plate_diameter
    yield reasons(
        hull,
        hull.draft <= hull.plate_height,
        "the draft {:.1f} m is not above the heave plates' height {:.1f} m; take a larger draft",
        hull.draft,
        hull.plate_height,
    )
    yield reasons(
        hull,
        plate >= hull.spacing,
        "heave plates of {:.1f} m overlap each other at a radius of {:.1f} m; take a larger radius "
        "or smaller plates",
        plate,
        radius,
    )
    yield reasons(
        hull,
        (plate + hull.central_diameter) / 2 >= radius,
        "heave plates of {:.1f} m reach the central column at a radius of {:.1f} m; take a larger "
        "radius",
        plate,
        radius,
    )
    yield reasons(
        hull,
        plate < hull.diameter,
        "heave plates of {:.1f} m are narrower than their columns of {:.1f} m",
        plate,
        hull.diameter,
    )
    yield reasons(
        hull,
        2 * hull.column_wall >= hull.diameter,
        "walls of {:.3f} m fill the columns of {:.1f} m",
        hull.column_wall,
        hull.diameter,
    )


def reasons(hull: Semisubmersible, mask, text: str, *values) -> tuple[np.ndarray, np.ndarray]:
    """Return where a condition holds, and there the text with the hull's values.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).
    mask : (...) array of bool
    text : str
        With a placeholder for each value.
    *values : (...) array

    Returns
    -------
    (...) array of bool, (...) array of str
    """
    mask = np.broadcast_to(mask, hull.shape)
    columns = [np.broadcast_to(v, hull.shape) for v in values]
    texts = np.full(hull.shape, "", dtype=object)
    for index in map(tuple, np.argwhere(mask)):
        texts[index] = text.format(*(float(v[index]) for v in columns))
    return mask, texts


@dataclass(frozen=True, eq=False, kw_only=True)
class HullMember:
    """A cylinder of one hull or of an array of hulls.

    Attributes
    ----------
    start, end : (..., 3) array
        Its ends, the lower one first [m].
    diameter : (...) array
        [m]
    drag, axial_drag : float
        Transverse drag coefficient Cd, and HydroDyn's AxCd of the lower end [-].
    end_diameter : (...) array, optional
        At the upper end of a tapered member [m]; by default that of the lower end.
    """

    name: str
    start: np.ndarray
    end: np.ndarray
    diameter: np.ndarray
    drag: float
    axial_drag: float = 0.0
    end_diameter: np.ndarray | None = None

    @property
    def length(self) -> np.ndarray:
        """Length (...) [m]."""
        return np.linalg.norm(self.end - self.start, axis=-1)


Member = TypeVar("Member", bound=HullMember)


@lru_cache(maxsize=8)
def hull_members(hull: Semisubmersible) -> tuple[HullMember, ...]:
    """Return the central column, offset columns, heave plates, pontoons and braces of hulls, above
    and below water.

    Drag coefficients are those of OC4 at every size.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).

    References
    ----------
    Robertson et al. 2014, NREL/TP-5000-60601.
    """
    keel, shelf = -hull.draft, hull.plate_height - hull.draft
    out = [
        _member(
            "central column",
            "central column",
            (_point(0.0, keel), _point(0.0, hull.central_freeboard)),
            hull.central_diameter,
        )
    ]
    upright = (
        ("column", shelf, hull.column_freeboard, hull.diameter),
        ("heave plate", keel, shelf, hull.plate_diameter),
    )
    for k, azimuth in enumerate(hull.azimuths, start=1):
        for kind, low, high, diameter in upright:
            ends = [_point(hull.radius, z) @ _turn(azimuth) for z in (low, high)]
            out.append(_member(kind, f"{kind} {k}", ends, diameter))
    for name, *axis in brace_axes(hull):
        for k, azimuth in enumerate(hull.azimuths, start=1):
            ends = [end @ _turn(azimuth) for end in axis]
            out.append(_member("brace", f"{name} {k}", ends, hull.brace_diameter))
    return tuple(out)


@lru_cache(maxsize=8)
def wetted_members(hull: Semisubmersible) -> tuple[HullMember, ...]:
    """Return the members of a hull cut off at still water, without those above it."""
    return tuple(wetted(hull_members(hull)))


def _member(kind: str, name: str, ends: Iterable[np.ndarray], diameter) -> HullMember:
    start, end = np.broadcast_arrays(*ends)
    return HullMember(
        name=name,
        start=start,
        end=end,
        diameter=np.broadcast_to(diameter, start.shape[:-1]),
        drag=DRAG[kind],
        axial_drag=AXIAL_DRAG.get(kind, 0.0),
    )


def _point(x, z, y=0.0) -> np.ndarray:
    """Return points (..., 3)."""
    return np.stack(np.broadcast_arrays(x, y, z), axis=-1).astype(float)


def _turn(azimuth: float) -> np.ndarray:
    """Return the matrix that turns points (..., 3) about the vertical axis from +x to an azimuth
    [rad], from the right.
    """
    c, s = np.round([np.cos(azimuth), np.sin(azimuth)], 14)  # 0 and 0.5 exactly
    return np.array([[c, s, 0.0], [-s, c, 0.0], [0.0, 0.0, 1.0]])


def brace_axes(hull: Semisubmersible) -> list[tuple[str, np.ndarray, np.ndarray]]:
    """Return one of each kind of pontoons and braces, with its column at +x.

    They end on the walls of columns and heave plates, in the layout of OC4.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).

    Returns
    -------
    list of (str, (..., 3) array, (..., 3) array)
        Name, start and end [m].
    """
    column, plate, centre = (
        d / 2 for d in (hull.diameter, hull.plate_diameter, hull.central_diameter)
    )
    low, high = hull.plate_height / 2 - hull.draft, hull.central_freeboard
    angle = 2 * np.pi / hull.columns
    along = np.array([np.cos(angle) - 1, np.sin(angle), 0.0]) / (2 * np.sin(angle / 2))

    def beside(gap, z):
        return _point(hull.radius, z) + np.asarray(gap)[..., None] * along

    return [
        ("lower delta pontoons", beside(plate, low), beside(hull.spacing - plate, low)),
        ("lower Y pontoons", _point(centre, low), _point(hull.radius - plate, low)),
        ("upper delta pontoons", beside(column, high), beside(hull.spacing - column, high)),
        ("upper Y pontoons", _point(centre, high), _point(hull.radius - column, high)),
        (
            "cross braces",
            _point(centre, 0.633 * hull.plate_height - hull.draft),
            _point(hull.radius - column, high - 0.87),
        ),
    ]


def wetted(members: Sequence[Member]) -> list[Member]:
    """Return members cut off at still water.

    Returns
    -------
    list of HullMember
        Of the same type, without those above still water.
    """
    out = []
    for member in members:
        start, end = member.start, member.end
        if np.all(start[..., 2] >= 0):
            continue
        above = end[..., 2:] > 0
        rise = np.where(above, end[..., 2:] - start[..., 2:], 1.0)
        share = np.where(above, -start[..., 2:] / rise, 1.0)
        cut, top = start + share * (end - start), member.end_diameter
        if top is not None:
            top = member.diameter + share[..., 0] * (top - member.diameter)
        out.append(replace(member, end=np.where(above, cut, end), end_diameter=top))
    return out


def fairleads(hull: Semisubmersible) -> np.ndarray:
    """Return the fairleads, one a column, on the outer edge of the heave plates' tops.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).

    Returns
    -------
    (..., c, 3) array
        [m]
    """
    return around_columns(
        hull, hull.radius + hull.plate_diameter / 2, hull.plate_height - hull.draft
    )


def around_columns(hull: Semisubmersible, radius, elevation) -> np.ndarray:
    """Return points in the directions of the columns.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).
    radius : (...) array
        Distance from the tower axis [m].
    elevation : (...) array
        Above still water [m].

    Returns
    -------
    (..., c, 3) array
        [m]
    """
    point = _point(radius, elevation)
    return np.stack([point @ _turn(azimuth) for azimuth in hull.azimuths], axis=-2)


def drag_elements(hull: Semisubmersible, *, density: float = 1025.0) -> DragMembers:
    """Return the drag elements of hulls, hull by hull, each with the same number of elements.

    They are Gauss points along every wetted member, as for the members of a deck, and the bottoms
    of the heave plates: K = ½ρ Cd D L of a strip, ¼ρ AxCd A of a bottom. Where a member needs fewer
    points than another hull's, elements without drag fill up.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (n).
    density : float
        Of the water [kg/m³].
    """
    parts = []
    for member in wetted_members(hull):
        parts.append(_strips(member, density))
        if member.axial_drag:
            parts.append(_bottom(member, density))
    position, axis, factor, axial, diameter, length = (
        np.concatenate(column, axis=1) for column in zip(*parts, strict=True)
    )
    return DragMembers(
        position=position.reshape(-1, 3),
        axis=axis.reshape(-1, 3),
        factor=factor.ravel(),
        axial=axial.ravel(),
        diameter=diameter.ravel(),
        length=length.ravel(),
    )


@cache
def _gauss(count: int) -> tuple[np.ndarray, np.ndarray]:
    """Return nodes and weights on [-1, 1]."""
    return np.polynomial.legendre.leggauss(count)


def _strips(member: HullMember, density: float):
    """Return position (n, k, 3), axis, factor (n, k), axial, diameter and length of one member's
    strips.
    """
    start, way = np.atleast_2d(member.start), np.atleast_2d(member.end - member.start)
    full = np.linalg.norm(way, axis=-1)
    count = np.where(full < 1.0, 1, np.ceil(full / STRIP_LENGTH).astype(int) + 1)
    along, weight = np.zeros((2, len(full), count.max()))
    for n in np.unique(count):
        x, w = _gauss(int(n))
        along[count == n, :n], weight[count == n, :n] = (x + 1) / 2, w / 2
    length = weight * full[:, None]
    diameter = np.broadcast_to(np.atleast_1d(member.diameter)[:, None], length.shape)
    axis = np.broadcast_to((way / full[:, None])[:, None], (*length.shape, 3))
    position = start[:, None] + along[..., None] * way[:, None]
    factor = density / 2 * member.drag * diameter * length
    return position, axis, factor, np.zeros_like(length), diameter, length


def _bottom(member: HullMember, density: float):
    """Return the same of a member's bottom."""
    start, diameter = np.atleast_2d(member.start)[:, None], np.atleast_1d(member.diameter)[:, None]
    axis = np.broadcast_to([0.0, 0.0, 1.0], start.shape)
    factor = density * member.axial_drag * np.pi * diameter**2 / 16
    one = np.ones_like(diameter)
    return start, axis, factor, one, diameter, 0 * one
