"""The geometry of a straight member: sections, volume integrals, surface and buoyancy.

The "moments" of a body are the integral (4, 4) of p pᵀ with p = (x, y, z, 1). They contain its
volume or mass, its centre and its inertia, and they add up.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Self

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import weight_stiffness

_NODES, _WEIGHTS = np.polynomial.legendre.leggauss(3)  # exact for cones: degree 4
CORNERS = 96  # of the polygon that replaces a circle; its second moment is correct to 3e-8


@dataclass(frozen=True, eq=False, kw_only=True)
class MemberShape:
    """A straight member with a circular or rectangular section, which may taper linearly.

    Attributes
    ----------
    start, end : (3,) array
        Ends of the axis, the lower one first [m].
    diameter : float
        At the start; for a rectangular section, that of the circle of equal area [m].
    end_diameter, end_sides : optional
        The section at the end of a tapered member [m].
    sides : (float, float), optional
        Sides A and B of a rectangular section [m]. Without spin, they lie along x and y in a
        column, and side A is horizontal in any other member.
    spin : float
        Rotation of the section about the axis [rad].
    """

    name: str
    start: np.ndarray
    end: np.ndarray
    diameter: float
    end_diameter: float | None = None
    sides: tuple[float, float] | None = None
    end_sides: tuple[float, float] | None = None
    spin: float = 0.0

    @property
    def length(self) -> float:
        """Length of the axis [m]."""
        return float(np.linalg.norm(self.end - self.start))

    @property
    def diameters(self) -> tuple[float, float]:
        """Diameters at start and end [m]."""
        return self.diameter, self.diameter if self.end_diameter is None else self.end_diameter

    @property
    def size(self) -> np.ndarray:
        """Extent (2, 2) of the sections at start and end, along sides A and B [m]."""
        if self.sides is None:
            return np.array([(d, d) for d in self.diameters])
        return np.array([self.sides, self.end_sides or self.sides])

    @property
    def fullness(self) -> float:
        """Area of a section divided by the product of its two extents."""
        return 1.0 if self.sides else np.pi / 4

    @property
    def upright(self) -> bool:
        """Whether the axis is vertical."""
        x, y, z = self.end - self.start
        return bool(abs(x) + abs(y) < 1e-6 * z)

    @property
    def pierces(self) -> bool:
        """Whether the axis crosses still water."""
        return bool(self.start[2] < 0 < self.end[2])

    @property
    def bottom(self) -> float:
        """Elevation of the lowest point of the surface [m]."""
        rise = self.size * self.frame[:2, 2] / 2  # of the two half sides, at both ends
        reach = np.abs(rise).sum(axis=1) if self.sides else np.hypot(*rise.T)
        return float(np.min([self.start[2], self.end[2]] - reach))

    @property
    def frame(self) -> np.ndarray:
        """Unit vectors (3, 3) along side A, side B and the axis, as HydroDyn defines them."""
        x, y, z = ((self.end - self.start) / self.length).tolist()

        # Without spin, side A is the horizontal (a_x, a_y, 0), and side B is axis × A.
        horizontal = (x * x + y * y) ** 0.5
        a_x, a_y = (y / horizontal, -x / horizontal) if horizontal > 1e-6 else (1.0, 0.0)
        unspun = [[a_x, a_y, 0.0], [-z * a_y, z * a_x, x * a_y - y * a_x], [x, y, z]]

        cos, sin = np.cos(self.spin), np.sin(self.spin)
        return np.array([[cos, sin, 0.0], [-sin, cos, 0.0], [0.0, 0.0, 1.0]]) @ unspun

    def fraction_below(self, level: float) -> float:
        """Return the fraction of the axis that is not above an elevation [m]."""
        low, high = self.start[2], self.end[2]
        return 1.0 if high <= level else 0.0 if low >= level else (level - low) / (high - low)

    def points(self, along: ArrayLike) -> np.ndarray:
        """Return the points (..., 3) of the axis at fractions (...) of the length."""
        return between([self.start, self.end], along)

    def taper(self, along: np.ndarray) -> np.ndarray:
        """Return dA/dl (points, 2) [m] due to each side's slope, at fractions of the length."""
        slope = (self.size[1] - self.size[0]) / self.length
        return self.fullness * slope * between(self.size, along)[:, ::-1]

    def resized(self, size: np.ndarray) -> Self:
        """Return the member with other extents (2, 2) [m]: at start and end, of sides A and B."""
        if self.sides is None:
            return replace(self, diameter=float(size[0, 0]), end_diameter=float(size[1, 0]))
        first, last = np.sqrt(4 / np.pi * size.prod(axis=1)).tolist()  # diameters of equal area
        sides, end_sides = ((a, b) for a, b in size.tolist())
        return replace(self, diameter=first, end_diameter=last, sides=sides, end_sides=end_sides)

    def wetted(self) -> Self:
        """Return the member cut off where its axis crosses still water."""
        if not self.pierces:
            return self
        fraction = self.fraction_below(0.0)
        cut = self.resized(between(self.size, [0.0, fraction]))
        return replace(cut, end=self.points(fraction) * [1.0, 1.0, 0.0])

    def panels(self, corners: int = CORNERS) -> np.ndarray:
        """Return the closed surface (panels, 4, 3) with outward normals.

        A circle is replaced by a polygon of equal area with that number of `corners`.
        """
        # The outline of a section of unit extents is a regular polygon with the area `fullness`.
        count = 4 if self.sides else corners
        angle = (np.arange(count + 1) + 0.5) * 2 * np.pi / count
        radius = np.sqrt(2 * self.fullness / (count * np.sin(2 * np.pi / count)))
        outline = radius * np.stack([np.cos(angle), np.sin(angle)], axis=1)
        centres = np.array([self.start, self.end])[:, None]
        side_axes = self.frame[:2]
        start_ring, end_ring = centres + (outline * self.size[:, None]) @ side_axes

        # The caps are fans of triangles, whose last corner is repeated.
        wall = (start_ring[:-1], start_ring[1:], end_ring[1:], end_ring[:-1])
        start_cap = (centres[0], start_ring[1:], start_ring[:-1], start_ring[:-1])
        end_cap = (centres[1], end_ring[:-1], end_ring[1:], end_ring[1:])
        faces = (wall, start_cap, end_cap)
        return np.concatenate([np.stack(np.broadcast_arrays(*face), axis=1) for face in faces])


def between(ends: ArrayLike, along: ArrayLike) -> np.ndarray:
    """Interpolate values (2, ...) at the ends of a member to fractions of its length."""
    first, last = np.asarray(ends, dtype=float)
    return first + np.multiply.outer(along, last - first)


class Solids:
    """The geometry of several members as arrays, to integrate over all of them at once."""

    def __init__(self, members: Sequence[MemberShape]) -> None:
        self.start = np.array([m.start for m in members])
        self.axis = np.array([m.end for m in members]) - self.start
        self.length = np.linalg.norm(self.axis, axis=1)
        self.size = np.array([m.size for m in members])
        self.fullness = np.array([m.fullness for m in members])

        # Along a side of extent S, a rectangle has the squared radius of gyration S² / 12 and a
        # circle S² / 16. These factors are stored as tensors (members, sides, 3, 3).
        across = np.array([m.frame[:2] for m in members])
        gyration = [1 / 12 if m.sides else 1 / 16 for m in members]
        self.gyration = np.einsum("m,mai,maj->maij", gyration, across, across)

    def sections(self, along: np.ndarray, inset: np.ndarray | float = 0.0) -> np.ndarray:
        """Return the moments ∫ p pᵀ dA (members, points, 4, 4) of sections, p = (x, y, z, 1).

        They lie at the fractions `along` (members, points) of the lengths, inside a wall of the
        thickness `inset` [m].
        """
        # `size` (members, points, 2) is the extent along sides A and B, first outside the wall.
        start_size, end_size = self.size[:, :1], self.size[:, 1:]
        size = start_size + along[..., None] * (end_size - start_size)
        size = np.maximum(size - 2 * np.reshape(inset, (-1, 1, 1)), 0.0)
        area = self.fullness[:, None] * size.prod(axis=2)

        # Per unit of area: p pᵀ of the centre, plus the squared radii of gyration about it.
        centre = np.ones((*size.shape[:2], 4))
        centre[..., :3] = self.start[:, None] + along[..., None] * self.axis[:, None]
        moments = centre[..., None] * centre[..., None, :]
        moments[..., :3, :3] += np.einsum("mka,maij->mkij", size**2, self.gyration)
        return area[..., None, None] * moments

    def moments(
        self,
        first: np.ndarray | float = 0.0,
        last: np.ndarray | float = 1.0,
        inset: np.ndarray | float = 0.0,
    ) -> np.ndarray:
        """Return the moments ∫ p pᵀ dV (members, 4, 4), p = (x, y, z, 1), by Gauss quadrature.

        The volumes reach from the fraction `first` of the lengths to `last`, inside a wall of the
        thickness `inset` [m].
        """
        half_span = np.reshape(last - first, (-1, 1)) / 2
        gauss_points = np.reshape(first, (-1, 1)) + half_span * (_NODES + 1)
        weights = self.length[:, None] * half_span * _WEIGHTS
        return np.einsum("mk,mkij->mij", weights, self.sections(gauss_points, inset))


def buoyancy(
    members: Sequence[MemberShape], *, density: float, gravity: float
) -> tuple[float, np.ndarray, np.ndarray]:
    """Return the displaced volume [m³], its centre (3,) [m] and the hydrostatic stiffness (6, 6).

    Each member is a closed body, which still water may cut in any way.
    """
    panels = np.concatenate([np.zeros((0, 4, 3)), *(member.panels() for member in members)])
    return panel_buoyancy(panels, density=density, gravity=gravity)


def panel_buoyancy(
    panels: np.ndarray, *, density: float, gravity: float
) -> tuple[float, np.ndarray, np.ndarray]:
    """Return the `buoyancy` of panels (panels, 4, 3) [m] that enclose a hull below still water.

    The integrals over the volume and the waterplane follow from the wetted surface by the
    divergence theorem.
    """
    halves = np.concatenate([panels[:, :3], panels[:, [0, 2, 3]]])  # two triangles for each panel
    triangles = submerged(halves)
    a, b, c = triangles.swapaxes(0, 1)  # the corners

    # Each triangle spans a signed tetrahedron with the origin; the waterplane would span none.
    volumes = np.vecdot(a, np.cross(b, c)) / 6
    volume = float(volumes.sum())
    centre = volumes @ triangles.sum(axis=1) / (4 * volume) if volume > 0 else np.zeros(3)

    # The signed projections of the triangles on z = 0 add up to the waterplane. The midpoints of
    # their edges integrate p pᵀ exactly, with p = (x, y, 0, 1).
    projected = np.dstack([triangles * [1.0, 1.0, 0.0], np.ones(triangles.shape[:2])])
    area = np.cross(c - a, b - a)[:, 2] / 2
    midpoints = (projected + np.roll(projected, 1, axis=1)) / 2
    waterplane = np.tensordot(area[:, None, None] / 3 * midpoints, midpoints, ((0, 1), (0, 1)))
    return volume, centre, density * gravity * unit_stiffness(volume, centre, waterplane)


def unit_stiffness(volume: float, centre: np.ndarray, waterplane: np.ndarray) -> np.ndarray:
    """Return the hydrostatic stiffness (6, 6) divided by ρ g, for waterplane moments (4, 4)."""
    rise = np.zeros((6, 4))  # of a point of the waterplane: heave + y roll - x pitch
    rise[2, 3], rise[3, 1], rise[4, 0] = 1.0, 1.0, -1.0
    return rise @ waterplane @ rise.T + weight_stiffness(-volume, centre, gravity=1.0)


def submerged(triangles: np.ndarray) -> np.ndarray:
    """Clip triangles (triangles, 3, 3) at still water, for integrals over their wetted part.

    A triangle with one dry corner stays whole. Its dry tip is appended with reversed orientation,
    which subtracts it from any integral.
    """
    wet = triangles[..., 2] < 0
    wet_corners = wet.sum(axis=1)

    def tips(chosen: np.ndarray, is_apex: np.ndarray, order: list[int]) -> np.ndarray:
        """Return the part of each chosen triangle between one corner, its apex, and z = 0."""
        apex_first = (is_apex[chosen].argmax(axis=1)[:, None] + order) % 3
        corners = np.take_along_axis(triangles[chosen], apex_first[..., None], axis=1)
        apex, base = corners[:, :1], corners[:, 1:]
        on_surface = apex + (base - apex) * apex[..., 2:] / (apex - base)[..., 2:]
        return np.concatenate([apex, on_surface], axis=1)

    wet_tips = tips(wet_corners == 1, is_apex=wet, order=[0, 1, 2])
    reversed_dry_tips = tips(wet_corners == 2, is_apex=~wet, order=[0, 2, 1])
    return np.concatenate([triangles[wet_corners >= 2], wet_tips, reversed_dry_tips])
