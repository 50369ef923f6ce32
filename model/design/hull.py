"""A hull as a set of members: its geometry, hydrostatics, steel and ballast tanks.

Coordinates refer to the tower axis at still water. Members must not overlap, except for holes.
The "moments" of a body are the integral (4, 4) of p pᵀ with p = (x, y, z, 1). They contain its
volume or mass, its centre and its inertia, and they add up.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

import numpy as np
from numpy.typing import NDArray
from scipy.optimize import brentq

from model.conventions import weight_stiffness

STEEL_DENSITY = 7850.0  # kg/m³
CONCRETE_DENSITY = 2400.0  # kg/m³
_NODES, _WEIGHTS = np.polynomial.legendre.leggauss(3)  # exact for cones: degree 4


@dataclass(frozen=True, eq=False, kw_only=True)
class Member:
    """A straight member with a circular or rectangular section.

    Attributes
    ----------
    part : str
        Item of the plating to which its steel belongs.
    start, end : (3,) array
        Ends of the axis, the lower one first [m].
    diameter : float
        At the start; for a rectangular section, that of the circle of equal area [m].
    end_diameter : float, optional
        Of a tapered member [m].
    sides : (float, float), optional
        Of a rectangular section: along x and y for a column, width and height for a pontoon [m].
    drag, axial_drag : float
        Transverse drag coefficient Cd, and HydroDyn's AxCd at the start.
    wall : float
        Mean plate thickness, stiffeners included [m].
    plated : (float, float)
        Fractions of the sections at start and end that are closed by plates.
    ballast : bool
        Whether ballast may fill it.
    hole : bool
        Whether it is an opening in another member, such as a moonpool.
    """

    name: str
    part: str = "Hull"
    start: NDArray
    end: NDArray
    diameter: float
    end_diameter: float | None = None
    sides: tuple[float, float] | None = None
    drag: float
    axial_drag: float = 0.0
    wall: float = 0.0
    plated: tuple[float, float] = (1.0, 1.0)
    ballast: bool = False
    hole: bool = False

    @property
    def length(self) -> float:
        """Length of the axis [m]."""
        return float(np.linalg.norm(self.end - self.start))

    @property
    def diameters(self) -> tuple[float, float]:
        """Diameters at start and end [m]."""
        return self.diameter, self.diameter if self.end_diameter is None else self.end_diameter

    @property
    def upright(self) -> bool:
        """Whether the axis is vertical."""
        x, y, z = self.end - self.start
        return bool(abs(x) + abs(y) < 1e-6 * z)

    @property
    def pierces(self) -> bool:
        """Whether the axis crosses still water."""
        return bool(self.start[2] < 0 < self.end[2])

    def wetted(self) -> Member:
        """Return the member cut off where its axis crosses still water."""
        if not self.pierces:
            return self
        fraction, (first, last) = self.start[2] / (self.start[2] - self.end[2]), self.diameters
        end = (self.start + fraction * (self.end - self.start)) * [1.0, 1.0, 0.0]
        return replace(self, end=end, end_diameter=first + fraction * (last - first))


@dataclass(frozen=True, kw_only=True)
class Plating:
    """Steel surfaces of one thickness [m], with their area at mid-thickness [m²]."""

    name: str
    area: float
    thickness: float

    @property
    def mass(self) -> float:
        """Mass of the steel [kg]."""
        return STEEL_DENSITY * self.area * self.thickness


@dataclass(frozen=True, eq=False, kw_only=True)
class Hull:
    """A hull at its design draft. `model.design.families` builds the usual ones.

    Attributes
    ----------
    fairleads : (l, 3) array
        Points at which mooring lines or tendons are attached [m].
    ballast_density : float
        [kg/m³]
    family : str
        "semi", "spar", "barge" or "tlp". It selects the symmetry of the panel mesh.
    dimensions : mapping
        Main dimensions of a semisubmersible, by which a coefficient database is indexed.
    """

    members: tuple[Member, ...]
    fairleads: NDArray
    ballast_density: float = CONCRETE_DENSITY
    family: str = ""
    dimensions: Mapping[str, float] = field(default_factory=dict)

    @cached_property
    def wetted(self) -> tuple[Member, ...]:
        """The members below still water, cut off there."""
        return tuple(m.wetted() for m in self.members if m.start[2] < 0)

    @property
    def columns(self) -> list[Member]:
        """The upright members that cross still water."""
        return [m for m in self.members if m.pierces and m.upright and not m.hole]

    @property
    def waterline_circles(self) -> list[tuple[float, float, float]]:
        """Centre x, y and radius of each column; half the longer side of a rectangle [m]."""
        wetted = [m.wetted() for m in self.columns]
        return [(m.end[0], m.end[1], max(m.sides or m.diameters[1:]) / 2) for m in wetted]

    @property
    def deck_points(self) -> NDArray:
        """Points (k, 3) for the air gap: tops of round columns, corners of rectangular ones [m]."""
        points = []
        for column in self.columns:
            above = [m.end for m in self.members if np.array_equal(m.start, column.end)]
            x, y = np.array(column.sides or (0.0, 0.0)) / 2
            corners = dict.fromkeys([(x, y), (-x, y), (-x, -y), (x, -y)])
            points += [[column.end, *above][-1] + [*corner, 0.0] for corner in corners]
        return np.array(points)

    @property
    def draft(self) -> float:
        """Depth of the keel [m]."""
        return -float(min(m.start[2] for m in self.members))

    @cached_property
    def _displacement(self) -> NDArray:
        solids = _Solids(self.wetted)
        return np.tensordot(solids.sign, solids.moments(), axes=1)

    @property
    def volume(self) -> float:
        """Displaced volume [m³]."""
        return float(self._displacement[3, 3])

    @property
    def centre_of_buoyancy(self) -> NDArray:
        """Centre (3,) of the displaced volume [m]."""
        return self._displacement[:3, 3] / self.volume

    @cached_property
    def waterplane(self) -> NDArray:
        """Moments (4, 4) of the waterplane area [m², m³, m⁴]."""
        solids = _Solids([m for m in self.members if m.pierces])
        rise = solids.axis[:, 2]
        sections = solids.sections((-solids.start[:, 2] / rise)[:, None])[:, 0]
        return np.tensordot(solids.sign * solids.length / rise, sections, axes=1)

    def hydrostatic_stiffness(self, density: float, gravity: float) -> NDArray:
        """Return the stiffness (6, 6) of the buoyancy about the origin, without the weight."""
        rise = np.zeros((6, 4))  # of a point of the waterplane: heave + y roll - x pitch
        rise[2, 3], rise[3, 1], rise[4, 0] = 1.0, 1.0, -1.0
        buoyancy = weight_stiffness(-density * self.volume, self.centre_of_buoyancy, gravity)
        return density * gravity * rise @ self.waterplane @ rise.T + buoyancy

    @cached_property
    def steel(self) -> NDArray:
        """Mass moments (m, 4, 4) of the wall and end plates of each member [kg, kg m, kg m²]."""
        solids = _Solids(self.members)
        wall, plate = solids.wall, solids.wall / solids.length
        first, last = np.array([m.plated for m in self.members]).T[..., None, None]
        return STEEL_DENSITY * (
            solids.moments()
            - solids.moments(inset=wall)
            + first * solids.moments(0.0, plate, wall)
            + last * solids.moments(1.0 - plate, 1.0, wall)
        )

    @property
    def steel_mass(self) -> float:
        """Mass without ballast [kg]."""
        return float(self.steel[:, 3, 3].sum())

    @property
    def plating(self) -> tuple[Plating, ...]:
        """The steel by part and thickness."""
        masses: dict[tuple[str, float], float] = {}
        for m, mass in zip(self.members, self.steel[:, 3, 3].tolist(), strict=True):
            masses[m.part, m.wall] = masses.get((m.part, m.wall), 0.0) + mass
        return tuple(
            Plating(name=part, area=mass / (STEEL_DENSITY * wall), thickness=wall)
            for (part, wall), mass in masses.items()
            if wall
        )

    def ballast(self, mass: float) -> tuple[float, NDArray]:
        """Fill the tanks from the keel up with a mass [kg].

        Returns
        -------
        float
            Elevation of the surface of the ballast [m].
        (4, 4) array
            Its mass moments.

        Raises
        ------
        ValueError
            If the tanks are too small.
        """
        tanks = _Solids([m for m in self.members if m.ballast])
        half = np.where(tanks.upright, 0.0, tanks.size[:, 0, 1] / 2)
        bottom, height = tanks.start[:, 2] - half, tanks.axis[:, 2] + 2 * half

        def filled(level: float) -> NDArray:
            # Columns fill along their axis. Pontoons fill across it, so their contents lie lower.
            fraction = np.clip((level - bottom) / height, 0.0, 1.0)
            along, across = (np.where(u, fraction, 1.0) for u in (tanks.upright, ~tanks.upright))
            shift = np.tile(np.eye(4), (len(half), 1, 1))
            shift[:, 2, 3] = (fraction - 1) * half
            moments = shift @ tanks.moments(0.0, along, tanks.sign * tanks.wall)
            return self.ballast_density * np.einsum(
                "m,mij,mkj->ik", tanks.sign * across, moments, shift
            )

        top = (bottom + height).max()
        if mass > (capacity := filled(top)[3, 3]):
            raise ValueError(
                f"{mass / 1e3:.0f} t of ballast of {self.ballast_density:g} kg/m3 do not fit into "
                f"the hull, only {capacity / 1e3:.0f} t; take a denser ballast or a smaller draft"
            )
        level = brentq(lambda z: filled(z)[3, 3] - mass, bottom.min(), top)
        return level, filled(level)


class _Solids:
    """The geometry of m members as arrays, to integrate over all of them at once."""

    def __init__(self, members: Sequence[Member]):
        self.start = np.array([m.start for m in members])
        self.axis = np.array([m.end for m in members]) - self.start
        self.length = np.linalg.norm(self.axis, axis=1)
        self.upright = np.array([m.upright for m in members])
        self.sign = np.array([-1.0 if m.hole else 1.0 for m in members])
        self.wall = np.array([m.wall for m in members])
        self.size = np.array([[m.sides or (d, d) for d in m.diameters] for m in members])
        # Area over the product of the two sizes, and squared radius of gyration over size squared.
        factors = np.array([(1.0, 1 / 12) if m.sides else (np.pi / 4, 1 / 16) for m in members])
        self.fullness, gyration = factors.T
        level = self.axis[:, [1, 0, 2]] * [-1.0, 1.0, 0.0]
        level[self.upright] = 1.0, 0.0, 0.0
        across = np.stack([level, np.cross(self.axis, level)], axis=1)
        across /= np.linalg.norm(across, axis=2, keepdims=True)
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
