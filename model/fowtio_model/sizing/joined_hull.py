"""A hull whose members overlap. Its properties are those of their union.

Where members overlap, the space belongs to the one with precedence: upright members come before the
others, and those with a larger section before smaller ones. The wall of that member is continuous,
and the other one ends on it.

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Self

import numpy as np

from fowtio_model.hydro.strip.shape import between
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.families import KEEL_AXIAL_DRAG, PLATE_AXIAL_DRAG, SQUARE_DRAG
from fowtio_model.sizing.hull import Hull, Member, structure_moments
from fowtio_model.sizing.members import MemberLayout
from fowtio_model.sizing.solids import (
    WELD,
    below,
    exposed_fraction,
    grown,
    hollow,
    inside,
    solid,
    triangles,
    union_of,
    united,
    volume_moments,
)
from fowtio_model.sizing.tanks import LEAST_VOLUME, Ballast, TankLayout, TankSpace, filled_tanks

_CONTACT = 0.05  # m; members with a smaller gap are attached to each other
_SLENDER = 0.12  # width over the cube root of the displaced volume; OC4's braces have 0.07
_ROUND = 1.1  # perimeter² / (4π area) of a round waterline is below this; a square has 1.27


@dataclass(frozen=True, eq=False, kw_only=True)
class JoinedHull(Hull):
    """A hull of any members, which `JoinedHull.of` builds.

    Attributes
    ----------
    layouts : tuple of MemberLayout
        In the order of their precedence. The `members` are their segments.
    outfit : (masses, 4, 4) array
        Mass moments ∫ p pᵀ dm of further masses, such as a transition piece.
    """

    layouts: tuple[MemberLayout, ...]
    outfit: np.ndarray = field(default_factory=lambda: np.zeros((0, 4, 4)))

    @classmethod
    def of(cls, layouts: Sequence[MemberLayout], **values: np.ndarray | None) -> Self:
        """Return the hull of members with distinct names; `values` are its other attributes."""
        # Rounding keeps the given order among members that are meant to be equal.
        ordered = sorted(layouts, key=lambda m: (not m.upright, -round(m.largest_section, 3)))
        members = tuple(segment for layout in ordered for segment in layout.segments())
        return cls(layouts=tuple(ordered), members=members, **values)  # type: ignore[arg-type]

    def _preceding(self, name: str) -> Sequence[Member]:
        """Return the segments that have precedence over a member, and are near it."""
        is_own = np.array([member.name == name for member in self.members])
        low, high = self._bounds
        is_near = ((low < high[is_own].max(axis=0)) & (high > low[is_own].min(axis=0))).all(axis=1)
        return [self.members[k] for k in np.flatnonzero(is_near[: is_own.argmax()])]

    def rank(self, member: Member) -> tuple[bool, float]:
        """Return a key that sorts the segments by precedence."""
        return not member.upright, self.members.index(member)

    def clear_parts(self, member: Member) -> tuple[Member, ...]:
        """Return the parts of a segment whose axis lies outside the members with precedence."""
        return tuple(_outside(member, self._preceding(member.name)))

    @cached_property
    def _bounds(self) -> tuple[np.ndarray, np.ndarray]:
        """The lowest and the highest corners (members, 3) of boxes that enclose the segments."""
        corners = [member.panels(4).reshape(-1, 3) for member in self.members]
        margin = np.array(
            [[_CONTACT + (0 if m.sides else max(m.diameters) / 5)] for m in self.members]
        )
        return np.min(corners, axis=1) - margin, np.max(corners, axis=1) + margin

    def detached_members(self) -> list[str]:
        """Return the names of the members that are not attached to the main part of the hull."""
        parts = union_of(self.members, _CONTACT / 2).decompose()
        main = max(parts, key=lambda part: part.volume())
        if all(part.volume() <= 0 for part in parts if part is not main):  # enclosed cavities
            return []
        detached = (m.name for m in self.members if (solid(m) ^ main).is_empty())
        return list(dict.fromkeys(detached))

    def repeated_members(self) -> list[str]:
        """Return the names of the members that lie wholly inside those with precedence."""
        names = []
        for layout in self.layouts:
            own = [m for m in self.members if m.name == layout.name]
            preceding = self._preceding(layout.name)
            # The test of the axis spares most members the slower difference of solids.
            axis = between(layout.joints, np.linspace(0.01, 0.99, 20))
            if inside(preceding, axis).all():
                body = united(map(solid, own))
                if (body - union_of(preceding)).volume() < 1e-4 * body.volume():
                    names.append(layout.name)
        return names

    def moved(self, shift: np.ndarray) -> JoinedHull:
        """Return the hull with all its parts, moved by a vector (3,) [m]."""
        layouts = [replace(layout, joints=layout.joints + shift) for layout in self.layouts]
        translation = np.eye(4)
        translation[:3, 3] = shift
        return replace(
            self,
            layouts=tuple(layouts),
            members=tuple(segment for layout in layouts for segment in layout.segments()),
            outfit=translation @ self.outfit @ translation.T,
            fairleads=self.fairleads + shift,
            tower_base=None if self.tower_base is None else self.tower_base + shift,
            openings=None if self.openings is None else self.openings + shift,
        )

    def touches(self, point: np.ndarray, margin: float) -> bool:
        """Return whether a point (3,) lies in a member, or within a margin [m] of one."""
        return bool(inside(self.members, point[None], margin)[0])

    def surface(self, corners: int) -> np.ndarray:
        """Return the closed surface (triangles, 3, 3) [m], with polygons in place of circles."""
        return triangles(united(solid(grown(member, WELD), corners) for member in self.members))

    @cached_property
    def _submerged(self) -> tuple[np.ndarray, np.ndarray]:
        """The moments (4, 4) of the displaced volume, and its surface (triangles, 3, 3)."""
        body = below(union_of(self.members), 0.0)
        return volume_moments(body), triangles(body)

    @property
    def _displacement(self) -> np.ndarray:
        return self._submerged[0]

    @property
    def draft(self) -> float:
        """Depth of the lowest point [m]."""
        return -round(float(self._submerged[1][..., 2].min(initial=0.0)), 4)

    @cached_property
    def waterplane(self) -> np.ndarray:
        """Moments ∫ p pᵀ dA (4, 4) of the waterplane, with p = (x, y, z, 1)."""
        _, surface = self._submerged
        # The end of a segment at still water has grown by the `WELD`, and may serve as the cut.
        plane = surface[np.abs(surface[..., 2]).max(axis=1) < 3 * WELD] * [1.0, 1.0, 0.0]
        a, b, c = plane.swapaxes(0, 1)
        area = np.cross(b - a, c - a)[:, 2] / 2
        # The midpoints of the edges of a triangle integrate p pᵀ exactly.
        midpoints = (plane + np.roll(plane, 1, axis=1)) / 2
        points = np.dstack([midpoints, np.ones(plane.shape[:2])])
        return np.einsum("t,tki,tkj->ij", area / 3, points, points)

    @cached_property
    def _waterlines(self) -> tuple[tuple[float, float, float, bool], ...]:
        """Centre x, y, radius of equal area [m], and roundness, of each part of the waterplane."""
        waterlines = []
        for part in union_of(self.members).slice(-1e-3).decompose():
            outlines = part.to_polygons()
            edges = np.concatenate([np.roll(p, -1, axis=0) - p for p in outlines])
            is_round = np.hypot(*edges.T).sum() ** 2 < _ROUND * 4 * np.pi * part.area()
            x, y = np.reshape(part.bounds(), (2, 2)).mean(axis=0).tolist()
            waterlines.append((x, y, (part.area() / np.pi) ** 0.5, bool(is_round)))
        return tuple(waterlines)

    @property
    def waterline_circles(self) -> list[tuple[float, float, float]]:
        """Centre x, y and radius of equal area of each part of the waterplane [m]."""
        return [(x, y, radius) for x, y, radius, _ in self._waterlines]

    def column_radius(self, points: np.ndarray) -> np.ndarray:
        """Return the waterline radius [m] of the round column at points (points, 3), else zero.

        A point belongs to a column up to the rim of a usual heave plate.
        """
        result = np.zeros(len(points))
        for x, y, radius, is_round in sorted(self._waterlines, key=lambda line: line[2]):
            result[np.hypot(*(points[:, :2] - [x, y]).T) < 2.2 * radius] = radius * is_round
        return result

    def is_slender(self, member: Member) -> bool:
        """Return whether Morison's inertia suits a member, so that a coarse mesh may omit it."""
        widest = max(m.size.max() for m in self.members if m.start[2] < 0 or m is member)
        width = max(m.size.max() for m in self.members if m.name == member.name)
        return bool(width < min(_SLENDER * np.cbrt(self.volume), widest))

    @cached_property
    def exposed_members(self) -> tuple[Member, ...]:
        """The parts of the members outside those with precedence, with their axial drag."""
        axial_drag = {layout.name: layout.axial_drag for layout in self.layouts}
        exposed: list[Member] = []
        for member in self.members:
            whole = replace(member, axial_drag=self._axial_drag(member, axial_drag[member.name]))
            exposed += map(_wetted_section, _outside(whole, self._preceding(member.name)))
        return tuple(exposed)

    def _axial_drag(self, member: Member, given: float | None) -> float:
        """Return the AxCd at the start of a segment, for the area of its whole section.

        A heave plate, which is flat and has water above and below it, has that of OC4, and any
        other bottom that of a disc. The start of any other member stands for both of its ends.
        """
        if member.bottom >= 0:
            return 0.0
        others = [other for other in self.members if other is not member]
        if given is not None:
            return given * exposed_fraction(member, 0, others)
        if not member.upright:
            ends = (0, 1) if member.end[2] <= max(member.start[2], 0.0) else (0,)
            face = SQUARE_DRAG if member.sides else KEEL_AXIAL_DRAG / 2
            return face * sum(exposed_fraction(member, end, others) for end in ends)

        # Bulkheads may have divided a plate into several segments.
        stack = [m for m in self.members if m.name == member.name]
        plate = [m for m in stack if np.isclose(m.diameter, member.diameter)]
        top = max(plate, key=lambda m: m.end[2])
        is_flat = top.end[2] < 0 and top.end[2] - member.start[2] < member.diameter / 2
        rest = [other for other in self.members if other is not top]
        is_plate = is_flat and exposed_fraction(top, 1, rest) > 0.1
        usual = PLATE_AXIAL_DRAG if is_plate else KEEL_AXIAL_DRAG
        return usual * exposed_fraction(member, 0, others)

    @cached_property
    def steel(self) -> np.ndarray:
        """Mass moments ∫ p pᵀ dm (members, 4, 4) of walls and plates, with p = (x, y, z, 1)."""
        moments = []
        for layout in self.layouts:
            preceding = self._preceding(layout.name)
            taken = union_of(preceding)
            for member in (m for m in self.members if m.name == layout.name):
                exposed = [exposed_fraction(member, end, preceding) for end in (0, 1)]
                start, end = np.multiply(member.plated, exposed).tolist()
                (whole,) = structure_moments([replace(member, plated=(start, end))])
                outer, inner = solid(member) ^ taken, solid(hollow(member, member.wall)) ^ taken
                buried_shell = volume_moments(outer) - volume_moments(inner)
                moments.append(whole - member.density * member.outfitting * buried_shell)
        return np.array(moments)

    @property
    def further_masses(self) -> np.ndarray:
        """Mass moments (bodies, 4, 4) of whatever is neither `steel` nor ballast."""
        return np.concatenate([self.bulkheads, self.outfit])

    @cached_property
    def tanks(self) -> tuple[TankSpace, ...]:
        """The tanks of all members, with their compartments."""
        return tuple(self._tank(layout, tank) for layout in self.layouts for tank in layout.tanks)

    def _tank(self, layout: MemberLayout, tank: TankLayout) -> TankSpace:
        """Return the compartments of a tank in a member; raise ValueError if it has no room."""
        segments = [member for member in self.members if member.name == layout.name]
        space = united(solid(m.interior) for m in segments if m.interior is not None)
        first_end, last_end = between(layout.joints, tank.span) @ layout.direction
        space = below(below(space, last_end, layout.direction), -first_end, -layout.direction)
        space -= union_of(self._preceding(layout.name))
        if space.volume() < LEAST_VOLUME:
            first, last = tank.span
            raise ValueError(
                f"member {layout.name!r}: its tank from {first:g} to {last:g} has no room,"
                " because it is solid or lies inside another member; move the ballast there"
            )
        heading = segments[0].bulkhead_heading
        return TankSpace.of(layout.name, tank, space, layout.direction, heading)

    def filled(self, mass: float, moment: np.ndarray) -> Ballast:
        """Return ballast of a mass [kg] with the trimming moments (2,); see `filled_tanks`."""
        return filled_tanks(self.tanks, mass, moment)


def _outside(member: Member, others: Sequence[Member]) -> Iterator[Member]:
    """Yield the parts of a member whose axis lies outside other members."""
    count = 1000
    is_outside = ~inside(others, member.points((np.arange(count) + 0.5) / count))
    changes = np.flatnonzero(np.diff(is_outside, prepend=False, append=False))
    # The first part keeps the axial drag, unless a keel lies in that of another member.
    axial_drag = member.axial_drag if is_outside[0] or not member.upright else 0.0
    for first, last in changes.reshape(-1, 2) / count:
        start, end = member.points([first, last])
        part = member.resized(between(member.size, [first, last]))
        if last - first == 1 or (last - first) * member.length > _CONTACT:
            yield replace(part, start=start, end=end, axial_drag=axial_drag)
            axial_drag = 0.0


def _wetted_section(member: Member) -> Member:
    """Replace a horizontal member at the surface by a submerged one with the drag of its wet part.

    Strip theory takes a section as wholly wet or dry, by the elevation of its axis.
    """
    heights = member.panels()[..., 2]
    if member.frame[2, 2] or not heights.min() < 0 < heights.max():
        return member
    depth = -float(heights.min())
    ends = {name: np.append(getattr(member, name)[:2], -depth / 2) for name in ("start", "end")}
    if member.side_drag is None:
        cylinder = member.resized(np.full((2, 2), min(depth, member.diameter)))
        return replace(cylinder, **ends)  # type: ignore[arg-type]
    # A box lies flat. Only its bottom is wet, which has half the drag of two faces.
    width = member.size @ np.abs(member.frame[1::-1, 2])
    box = replace(member, spin=0.0).resized(np.column_stack([width, [depth, depth]]))
    return replace(box, side_drag=(member.side_drag[0] / 2, member.side_drag[1]), **ends)  # type: ignore[arg-type]
