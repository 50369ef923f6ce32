"""The geometry of a straight member: sections, volume integrals, surface and buoyancy.

The "moments" of a body are the integral (4, 4) of p pᵀ with p = (x, y, z, 1). They contain its
volume or mass, its centre and its inertia, and they add up.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Self

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.conventions import weight_stiffness

_NODES, _WEIGHTS = np.polynomial.legendre.leggauss(3)  # exact for cones: degree 4
_CORNERS = 96  # of the polygon that replaces a circle; its second moment is correct to 3e-8


@dataclass(frozen=True, eq=False, kw_only=True)
class MemberShape:
    """A straight member with a circular or rectangular section, which may taper linearly.

    Attributes
    ----------
    start, end : (3,) array
        Ends of the axis, the lower one first [m].
    diameter : float
        At the start; for a rectangular section, that of the circle of equal area [m].
    sides : (float, float), optional
        Sides A and B of a rectangular section [m]. Without spin, they lie along x and y in a
        column, and side A is horizontal in any other member.
    end_diameter, end_sides : optional
        Of a tapered member [m].
    spin : float
        Rotation of the section about the axis [rad].
    """

    name: str
    start: NDArray
    end: NDArray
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
    def size(self) -> NDArray:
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
    def frame(self) -> NDArray:
        """Unit vectors (3, 3) along side A, side B and the axis, as HydroDyn defines them."""
        x, y, z = ((self.end - self.start) / self.length).tolist()
        level = (x * x + y * y) ** 0.5
        u, v = (y / level, -x / level) if level > 1e-6 else (1.0, 0.0)
        c, s = np.cos(self.spin), np.sin(self.spin)
        unspun = [[u, v, 0.0], [-z * v, z * u, x * v - y * u], [x, y, z]]
        return np.array([[c, s, 0.0], [-s, c, 0.0], [0.0, 0.0, 1.0]]) @ unspun

    def fraction_below(self, level: float) -> float:
        """Return the fraction of the axis that is not above an elevation [m]."""
        low, high = self.start[2], self.end[2]
        return 1.0 if high <= level else 0.0 if low >= level else (level - low) / (high - low)

    def points(self, along: ArrayLike) -> NDArray:
        """Return the points (..., 3) of the axis at fractions (...) of the length."""
        return between([self.start, self.end], along)

    def taper(self, along: NDArray) -> NDArray:
        """Return the change (s, 2) of the area per length [m] due to each side, at s fractions."""
        slope = (self.size[1] - self.size[0]) / self.length
        return self.fullness * slope * between(self.size, along)[:, ::-1]

    def resized(self, size: NDArray) -> Self:
        """Return the member with another `size`."""
        if self.sides is None:
            return replace(self, diameter=float(size[0, 0]), end_diameter=float(size[1, 0]))
        first, last = np.sqrt(4 / np.pi * size.prod(axis=1)).tolist()
        sides, end_sides = ((a, b) for a, b in size.tolist())
        return replace(self, diameter=first, end_diameter=last, sides=sides, end_sides=end_sides)

    def wetted(self) -> Self:
        """Return the member cut off where its axis crosses still water."""
        if not self.pierces:
            return self
        fraction = self.fraction_below(0.0)
        cut = self.resized(between(self.size, [0.0, fraction]))
        return replace(cut, end=self.points(fraction) * [1.0, 1.0, 0.0])

    def panels(self, corners: int = _CORNERS) -> NDArray:
        """Return the closed surface (p, 4, 3) with outward normals.

        A circle is replaced by a polygon of equal area.
        """
        count = 4 if self.sides else corners
        angle = (np.arange(count + 1) + 0.5) * 2 * np.pi / count
        radius = np.sqrt(2 * self.fullness / (count * np.sin(2 * np.pi / count)))
        outline = radius * np.stack([np.cos(angle), np.sin(angle)], axis=1)
        first, last = centres = np.array([self.start, self.end])[:, None]
        low, high = centres + (outline * self.size[:, None]) @ self.frame[:2]
        faces = [
            (low[:-1], low[1:], high[1:], high[:-1]),
            (first, low[1:], low[:-1], low[:-1]),
            (last, high[:-1], high[1:], high[1:]),
        ]
        return np.concatenate([np.stack(np.broadcast_arrays(*face), axis=1) for face in faces])


def between(ends: ArrayLike, along: ArrayLike) -> NDArray:
    """Interpolate values (2, ...) at the ends of a member to fractions of its length."""
    first, last = np.asarray(ends, dtype=float)
    return first + np.multiply.outer(along, last - first)


class Solids:
    """The geometry of m members as arrays, to integrate over all of them at once."""

    def __init__(self, members: Sequence[MemberShape]):
        self.start = np.array([m.start for m in members])
        self.axis = np.array([m.end for m in members]) - self.start
        self.length = np.linalg.norm(self.axis, axis=1)
        self.size = np.array([m.size for m in members])
        self.fullness = np.array([m.fullness for m in members])
        across = np.array([m.frame[:2] for m in members])
        gyration = [1 / 12 if m.sides else 1 / 16 for m in members]  # (radius / extent)²
        self.gyration = np.einsum("m,mai,maj->maij", gyration, across, across)

    def sections(self, along: NDArray, inset: NDArray | float = 0.0) -> NDArray:
        """Return the area moments (m, k, 4, 4) at fractions (m, k) of the lengths."""
        size = self.size[:, :1] + along[..., None] * (self.size[:, 1:] - self.size[:, :1])
        size = np.maximum(size - 2 * np.reshape(inset, (-1, 1, 1)), 0.0)
        centre = np.ones((*size.shape[:2], 4))
        centre[..., :3] = self.start[:, None] + along[..., None] * self.axis[:, None]
        moments = centre[..., None] * centre[..., None, :]
        moments[..., :3, :3] += np.einsum("mka,maij->mkij", size**2, self.gyration)
        return (self.fullness[:, None] * size.prod(axis=2))[..., None, None] * moments

    def moments(
        self,
        first: NDArray | float = 0.0,
        last: NDArray | float = 1.0,
        inset: NDArray | float = 0.0,
    ) -> NDArray:
        """Return the volume moments (m, 4, 4) between fractions of the lengths, inside a wall."""
        half = np.reshape(last - first, (-1, 1)) / 2
        sections = self.sections(np.reshape(first, (-1, 1)) + half * (_NODES + 1), inset)
        return np.einsum("mk,mkij->mij", self.length[:, None] * half * _WEIGHTS, sections)


def buoyancy(
    members: Sequence[MemberShape], *, density: float, gravity: float
) -> tuple[float, NDArray, NDArray]:
    """Return the displaced volume [m³], its centre (3,) [m] and the stiffness (6, 6).

    Each member is a closed body, which still water may cut in any way. The integrals over the
    volume and the waterplane follow from the wetted surface by the divergence theorem.
    """
    panels = np.concatenate([np.zeros((0, 4, 3)), *(m.panels() for m in members)])
    corners = submerged(np.concatenate([panels[:, :3], panels[:, [0, 2, 3]]]))
    tetrahedra = np.vecdot(corners[:, 0], np.cross(corners[:, 1], corners[:, 2])) / 6
    volume = float(tetrahedra.sum())
    centre = tetrahedra @ corners.sum(axis=1) / (4 * volume) if volume > 0 else np.zeros(3)
    flat = np.dstack([corners * [1.0, 1.0, 0.0], np.ones(corners.shape[:2])])
    area = np.cross(corners[:, 2] - corners[:, 0], corners[:, 1] - corners[:, 0])[:, 2] / 2
    middles = (flat + np.roll(flat, 1, axis=1)) / 2  # of the edges; exact for degree 2
    waterplane = np.tensordot(area[:, None, None] / 3 * middles, middles, ((0, 1), (0, 1)))
    return volume, centre, density * gravity * unit_stiffness(volume, centre, waterplane)


def unit_stiffness(volume: float, centre: NDArray, waterplane: NDArray) -> NDArray:
    """Return the hydrostatic stiffness (6, 6) divided by ρ g, for waterplane moments (4, 4)."""
    rise = np.zeros((6, 4))  # of a point of the waterplane: heave + y roll - x pitch
    rise[2, 3], rise[3, 1], rise[4, 0] = 1.0, 1.0, -1.0
    return rise @ waterplane @ rise.T + weight_stiffness(-volume, centre, 1.0)


def submerged(triangles: NDArray) -> NDArray:
    """Clip triangles (t, 3, 3) at still water. A dry tip is subtracted as a reversed triangle."""
    wet = triangles[..., 2] < 0
    count = wet.sum(axis=1)
    parts = [triangles[count >= 2]]
    for rows, alone, order in ((count == 1, wet, [0, 1, 2]), (count == 2, ~wet, [0, 2, 1])):
        index = (alone[rows].argmax(axis=1)[:, None] + order) % 3
        tip, base = np.split(np.take_along_axis(triangles[rows], index[..., None], 1), [1], axis=1)
        cut = tip + (base - tip) * tip[..., 2:] / (tip - base)[..., 2:]
        parts.append(np.concatenate([tip, cut], axis=1))
    return np.concatenate(parts)
