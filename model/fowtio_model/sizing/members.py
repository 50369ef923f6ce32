"""A member as its designer describes it: between two joints, with stations and ballast tanks.

Positions along a member are fractions of its length from the first joint.

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import pairwise

import numpy as np

from fowtio_model.conventions import about_axis
from fowtio_model.hydro.strip.shape import between
from fowtio_model.sizing.families import CYLINDER_DRAG, SQUARE_DRAG
from fowtio_model.sizing.hull import STEEL_DENSITY, Member
from fowtio_model.sizing.tanks import TankLayout

SAME_POINT = 0.01  # m; stations that are closer form a step
_ROUNDING = 1e-4  # rad; a member this close to vertical or horizontal is meant to be so


@dataclass(frozen=True, eq=False, kw_only=True)
class MemberLayout:
    """A straight member whose section and wall vary linearly between stations.

    Attributes
    ----------
    joints : (2, 3) array
        The ends of its axis [m].
    stations : (stations,) array
        From 0 to 1. A step has the same station twice.
    size : (stations, 2) array
        Outer sides A and B, or twice the same diameter [m].
    wall : (stations,) array
        Mean plate thickness [m].
    rotation : float
        Of the section about the axis from the first to the second joint [rad]. Without it, side A
        lies along x in an upright member, and is horizontal in any other.
    density : float
        Of the material of the walls [kg/m³].
    outfitting : float
        Factor on the mass of the shell, for stiffeners and equipment that `wall` does not include.
    bulkheads : tuple of (float, float)
        Position and thickness [m]. An end without one is closed by a plate as thick as the wall.
    drag, axial_drag : float, optional
        Cd, and HydroDyn's AxCd of the faces that point downwards. By default they suit the shape.

    Raises
    ------
    ValueError
        The dimensions contradict each other.
    """

    name: str
    joints: np.ndarray
    stations: np.ndarray
    size: np.ndarray
    wall: np.ndarray
    rectangular: bool = False
    rotation: float = 0.0
    density: float = STEEL_DENSITY
    outfitting: float = 1.0
    bulkheads: tuple[tuple[float, float], ...] = ()
    tanks: tuple[TankLayout, ...] = ()
    drag: float | None = None
    axial_drag: float | None = None

    def __post_init__(self) -> None:
        if problem := next(self._problems(), None):
            raise ValueError(problem)
        first, second = np.array(self.joints, dtype=float)
        tolerance = _ROUNDING * self.length
        for axes in ([0, 1], [2]):
            if np.linalg.norm((second - first)[axes]) < tolerance:
                second[axes] = first[axes]
        object.__setattr__(self, "joints", np.array([first, second]))

    def _problems(self) -> Iterator[str]:
        if self.length < SAME_POINT:
            x, y, z = self.joints[0]
            yield f"it has no length, because both of its joints lie at ({x:g}, {y:g}, {z:g})"
        if tuple(self.stations[[0, -1]]) != (0, 1) or (np.diff(self.stations) < 0).any():
            yield "its stations must ascend from 0 to 1"
        if not ((self.size > 0).all() and (self.wall > 0).all()):
            yield "its section and its wall must be positive at every station"
        half_width = self.size.min(axis=1) / 2
        if (self.wall > half_width).any():
            k = (self.wall - half_width).argmax()
            limit = "half of its shorter side" if self.rectangular else "its radius"
            yield (
                f"its wall of {self.wall[k]:g} m is thicker than {limit}, {half_width[k]:g} m;"
                " give the wall in metres"
            )
        if not all(0 <= position <= 1 for position, _ in self.bulkheads):
            yield "the position of a bulkhead must be a fraction of its length, from 0 to 1"
        spans = sorted(tank.span for tank in self.tanks)
        for first, last in spans:
            if not 0 <= first < last <= 1:
                yield (
                    f"a tank spans {first:g} to {last:g}; expected two ascending fractions"
                    " of its length, from 0 to 1"
                )
        for (_, end), (start, _) in pairwise(spans):
            if (end - start) * self.length > SAME_POINT:
                yield f"two of its tanks overlap between {start:g} and {end:g}"

    @property
    def length(self) -> float:
        """Length of the axis [m]."""
        return float(np.linalg.norm(self.joints[1] - self.joints[0]))

    @property
    def direction(self) -> np.ndarray:
        """Unit vector (3,) from the first to the second joint."""
        return (self.joints[1] - self.joints[0]) / self.length

    @property
    def upright(self) -> bool:
        """Whether the axis is vertical."""
        return not self.direction[:2].any()

    @property
    def largest_section(self) -> float:
        """Largest area of a cross-section [m²]."""
        return float(self.size.prod(axis=1).max()) * (1.0 if self.rectangular else np.pi / 4)

    def turned(self, angle: float, name: str) -> MemberLayout:
        """Return a copy with another name, turned by an angle [rad] about the z axis."""
        spin = angle * self.direction[2] if self.upright else 0.0
        joints = self.joints @ about_axis(angle, 2).T
        return replace(self, name=name, joints=joints, rotation=self.rotation + spin)

    def segments(self) -> list[Member]:
        """Return the uniform or tapered pieces between stations and bulkheads."""
        pieces = list(self._pieces())
        areas = [size.prod(axis=1) for _, size, _ in pieces]
        segments = []
        for k, (ends, size, walls) in enumerate(pieces):
            wall = float(walls.mean())
            before = areas[k - 1][1] if k else 0.0
            after = areas[k + 1][0] if k + 1 < len(pieces) else 0.0
            # Of two pieces, the wider one has the plate between them, or else the first.
            plated = (
                self._plated(ends[0], wall, before / areas[k][0]) * (areas[k][0] > before),
                self._plated(ends[1], wall, after / areas[k][1]) * (areas[k][1] >= after),
            )
            segments.append(self._segment(ends, size, walls, plated))
        return segments

    def _pieces(self) -> Iterator[tuple[np.ndarray, np.ndarray, np.ndarray]]:
        """Yield the positions (2,), sizes (2, 2) and walls (2,) at the ends of each piece."""
        stations = np.array(self.stations, dtype=float)
        for k in range(1, len(stations) - 1):
            if (stations[k] - stations[k - 1]) * self.length < SAME_POINT:
                stations[k] = stations[k - 1]
        tolerance = SAME_POINT / self.length
        bulkheads = sorted({position for position, _ in self.bulkheads})
        for k, (first, last) in enumerate(pairwise(stations)):
            if last - first < tolerance / 2:
                continue
            inner = [at for at in bulkheads if first + tolerance < at < last - tolerance]
            for ends in map(np.array, pairwise([first, *inner, last])):
                local = (ends - first) / (last - first)
                sizes, walls = (between(x[k : k + 2], local) for x in (self.size, self.wall))
                yield ends, sizes, walls

    def _plated(self, position: float, wall: float, covered: float) -> float:
        """Return the steel of a plate at a position, over that of a whole plate of the `wall`.

        Without a bulkhead, it is the ring that the next piece has not `covered`, as a fraction.
        """
        for at, thickness in self.bulkheads:
            if abs(at - position) * self.length <= SAME_POINT:
                return thickness / wall
        return max(1 - covered, 0.0)

    def _segment(
        self, ends: np.ndarray, size: np.ndarray, walls: np.ndarray, plated: tuple[float, float]
    ) -> Member:
        points, spin = between(self.joints, ends), self.rotation
        if self.direction[2] < 0:  # a `Member` begins at its lower end
            points, size, plated, spin = points[::-1], size[::-1], plated[::-1], -spin
            walls = walls[::-1]
        wall = float(walls.mean())
        # The two plates of a thin heave plate cannot be thicker than the plate itself.
        room = np.ptp(ends) * self.length / max(sum(plated) * wall, 1e-12)
        start_plate, end_plate = np.multiply(plated, min(room, 1.0)).tolist()
        member = Member(
            name=self.name,
            part=self.name,
            start=points[0],
            end=points[1],
            diameter=size[0, 0],
            sides=tuple(size[0]) if self.rectangular else None,
            spin=spin if self.rectangular else 0.0,
            wall=wall,
            wall_taper=float(walls[1] - walls[0]) / wall if wall else 0.0,
            density=self.density,
            outfitting=self.outfitting,
            plated=(start_plate, end_plate),
            drag=CYLINDER_DRAG if self.drag is None else self.drag,
        ).resized(size)
        if not self.rectangular:
            return member
        drag = SQUARE_DRAG if self.drag is None else self.drag
        return replace(member, side_drag=(drag, drag))
