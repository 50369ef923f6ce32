"""Ballast tanks: their compartments, how they are filled, and the free surfaces of their water.

A tank is a space that the designer has assigned to ballast. Vertical bulkheads divide a tank for
water into compartments. A compartment that is neither empty nor full is called slack: its water
runs to the low side when the hull heels, which reduces the stability. This loss grows with the cube
of the compartment's length, which is why real hulls have bulkheads.

Source: IMO Intact Stability Code, part B, section 3.1.

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import TYPE_CHECKING, NamedTuple

import numpy as np
import scipy

from fowtio_model.conventions import about_axis
from fowtio_model.sizing.solids import below, triangles, volume_moments

if TYPE_CHECKING:
    from manifold3d import Manifold

COMPARTMENT_SIZE = 15.0  # m; the default of the largest length and width of a compartment
DENSEST_WATER = 1100.0  # kg/m³; denser ballast is solid
LEAST_VOLUME = 1e-3  # m³
_EMPTY, _FULL = 1e-6, 0.98  # filled fractions between which the IMO counts a free surface
_MOST_COMPARTMENTS = 400  # of one tank
_SOUNDINGS, _LAYERS = 24, 240  # of a compartment: levels that are computed, and layers between them
_TRIM_PENALTY = 1e3  # the cost of an unbalanced moment, far above that of raising any ballast
_TIE_BREAK = 0.01  # m of elevation per metre of distance in plan, and per filled fraction
_SLICE, _LEAST_AREA = 1e-4, 1e-2  # m and m², with which a bulkhead is measured
_UP = np.array([0.0, 0.0, 1.0])


class _Planes(NamedTuple):
    """Positions [m] along a unit normal (3,): the two ends of a tank, and bulkheads between."""

    normal: np.ndarray
    positions: np.ndarray


@dataclass(frozen=True, kw_only=True)
class TankLayout:
    """A ballast tank in a member. Its ballast is variable unless `mass` or `fill` fixes it.

    Attributes
    ----------
    span : (float, float)
        Where it begins and ends, as fractions of the member's length.
    density : float
        Of the ballast [kg/m³].
    mass, fill : float, optional
        Fixed ballast, as a mass [kg] or as a fraction of the capacity.
    along_axis : bool
        Whether it is filled from its beginning along the axis, and not from the bottom.
    compartment_size : float
        Largest length and width of its compartments, if it holds water [m].
    bulkhead_wall : float, optional
        Mean thickness of the bulkheads between them [m]; by default 15 mm, or a concrete wall.
    """

    span: tuple[float, float] = (0.0, 1.0)
    density: float
    mass: float | None = None
    fill: float | None = None
    along_axis: bool = False
    compartment_size: float = COMPARTMENT_SIZE
    bulkhead_wall: float | None = None

    @property
    def is_variable(self) -> bool:
        """Whether the equilibrium of the floater decides its ballast."""
        return self.mass is None and self.fill is None

    @property
    def holds_water(self) -> bool:
        """Whether its ballast is a liquid."""
        return self.density < DENSEST_WATER


@dataclass(frozen=True, kw_only=True)
class Tank:
    """The ballast in a tank: density [kg/m³], mass and capacity [kg], and its highest point [m].

    `centre` is the position of the full tank in plan [m]. Of its `compartments`, the number `slack`
    have a free surface.
    """

    member: str
    density: float
    mass: float
    capacity: float
    level: float
    is_variable: bool = True
    centre: tuple[float, float] = (0.0, 0.0)
    compartments: int = 1
    slack: int = 0


@dataclass(frozen=True, eq=False, kw_only=True)
class SlackCompartment:
    """The water in a compartment that is partly filled, when the hull is upright.

    Attributes
    ----------
    surface : (triangles, 3, 3) array
        The closed surface of the whole compartment [m].
    mass, volume : float
        Of the water [kg, m³].
    centre : (3,) array
        Its centre of mass [m].
    free_surface : (2, 2) array
        Its density times the second moments of its surface in x and y, about their centroid [kg m].
    """

    surface: np.ndarray
    mass: float
    volume: float
    centre: np.ndarray
    free_surface: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class Ballast:
    """The ballast of a hull.

    Attributes
    ----------
    moments : (4, 4) array
        Its mass moments ∫ p pᵀ dm, with p = (x, y, z, 1).
    compartments : tuple of Tank
        The ballast in each compartment of the `tanks`; empty if these are not divided.
    """

    moments: np.ndarray
    tanks: tuple[Tank, ...]
    compartments: tuple[Tank, ...] = ()
    slack: tuple[SlackCompartment, ...] = ()

    @property
    def water_mass(self) -> float:
        """The part of its mass that is water [kg]."""
        return sum(tank.mass for tank in self.tanks if tank.density < DENSEST_WATER)

    def free_surface_stiffness(self, gravity: float) -> np.ndarray:
        """Return the negative stiffness (6, 6) in roll and pitch that the slack water causes."""
        (xx, xy), (_, yy) = sum((water.free_surface for water in self.slack), np.zeros((2, 2)))
        stiffness = np.zeros((6, 6))
        stiffness[3:5, 3:5] -= gravity * np.array([[yy, -xy], [-xy, xx]])
        # Rounding keeps roll and pitch of a symmetric hull uncoupled.
        return np.where(np.abs(stiffness) > 1e-6 * np.abs(stiffness).max(), stiffness, 0.0)

    @property
    def reserve(self) -> float:
        """The fraction by which all variable compartments could stay away from empty and full.

        The ballast may move between them, but keeps its mass and its trimming moments.
        """
        tanks = [tank for tank in self.compartments or self.tanks if tank.is_variable]
        capacity, mass = np.transpose([(tank.capacity, tank.mass) for tank in tanks])

        balance = np.transpose([(1.0, *tank.centre) for tank in tanks]) * capacity / capacity.sum()
        # The variables are the filled fractions, followed by the reserve.
        count = len(tanks)
        solution = scipy.optimize.linprog(
            np.append(np.zeros(count), -1.0),
            A_ub=np.column_stack([np.vstack([-np.eye(count), np.eye(count)]), np.ones(2 * count)]),
            b_ub=np.repeat([0.0, 1.0], count),
            A_eq=np.column_stack([balance, np.zeros(3)]),
            b_eq=balance @ (mass / capacity),
        )
        return max(float(solution.x[-1]), 0.0) if solution.success else 0.0


@dataclass(frozen=True, eq=False, kw_only=True)
class Compartment:
    """The sounding table of a compartment, from empty to full.

    Attributes
    ----------
    surface : (triangles, 3, 3) array
        Its closed surface [m].
    moments : (levels, 4, 4) array
        Mass moments ∫ p pᵀ dm of its ballast, with p = (x, y, z, 1).
    height : (levels,) array
        Elevation of the highest point of the ballast [m].
    """

    surface: np.ndarray
    moments: np.ndarray
    height: np.ndarray

    @classmethod
    def of(cls, space: Manifold, density: float, direction: np.ndarray) -> Compartment:
        """Return the table of a space that ballast of a density [kg/m³] fills in a direction."""
        surface = triangles(space)
        extent = surface @ direction
        levels = np.linspace(extent.min(), extent.max(), _SOUNDINGS + 1)[1:]
        contents = [below(space, level, direction) for level in levels]
        volumes = np.array([np.zeros((4, 4)), *map(volume_moments, contents)])
        tops = [content.bounding_box()[5] for content in contents]
        height = np.array([surface[..., 2].min(), *tops])
        return cls(surface=surface, moments=density * volumes, height=height)

    @property
    def capacity(self) -> float:
        """Mass of the ballast in the full compartment [kg]."""
        return float(self.moments[-1, 3, 3])

    @property
    def centre(self) -> np.ndarray:
        """Centre (3,) of the full compartment [m]."""
        return self.moments[-1, 3, :3] / self.capacity

    @property
    def is_flat(self) -> bool:
        """Whether it is lower than it is wide, so that a free surface matters most."""
        from_centre = np.linalg.norm(self.surface[..., :2] - self.centre[:2], axis=-1)
        return bool(np.ptp(self.height) < 2 * from_centre.max())

    def moments_of(self, mass: np.ndarray | float) -> np.ndarray:
        """Return the moments (..., 4, 4) of masses (...) of ballast [kg]."""
        columns = self.moments.reshape(-1, 16).T
        values = [np.interp(mass, self.moments[:, 3, 3], column) for column in columns]
        return np.stack(values, axis=-1).reshape(*np.shape(mass), 4, 4)

    def level(self, mass: np.ndarray | float) -> np.ndarray:
        """Return the elevations (...) [m] that masses (...) of ballast reach [kg]."""
        return np.interp(mass, self.moments[:, 3, 3], self.height)

    def slack(self, mass: float, density: float) -> SlackCompartment:
        """Return a mass [kg] of water of a density [kg/m³] that leaves a free surface."""
        # The moments of the surface are those of the layer that contains it, over its thickness.
        above = int(np.searchsorted(self.moments[:, 3, 3], mass))
        layer = self.moments[above] - self.moments[above - 1]
        central = layer[:2, :2] - np.outer(layer[3, :2], layer[3, :2]) / layer[3, 3]
        return SlackCompartment(
            surface=self.surface,
            mass=mass,
            volume=mass / density,
            centre=self.moments_of(mass)[3, :3] / mass,
            free_surface=central / (self.height[above] - self.height[above - 1]),
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class TankSpace:
    """The compartments of a tank in a member, whose `axis` (3,) is a unit vector.

    `bulkheads` has the area moments ∫ p pᵀ dA (4, 4) of each face between two compartments.
    """

    member: str
    layout: TankLayout
    axis: np.ndarray
    compartments: tuple[Compartment, ...]
    bulkheads: tuple[np.ndarray, ...] = ()

    @classmethod
    def of(
        cls, member: str, layout: TankLayout, space: Manifold, axis: np.ndarray, heading: float
    ) -> TankSpace:
        """Divide the space of a tank by bulkheads along and across a `heading` [rad].

        Raises
        ------
        ValueError
            The tank would have too many compartments.
        """
        if not layout.holds_water:
            whole = Compartment.of(space, layout.density, axis if layout.along_axis else _UP)
            return cls(member=member, layout=layout, axis=axis, compartments=(whole,))
        grid = _grid(member, space, heading, layout.compartment_size)
        parts = _divided(space, grid)
        return cls(
            member=member,
            layout=layout,
            axis=axis,
            compartments=tuple(Compartment.of(part, layout.density, _UP) for part in parts),
            bulkheads=tuple(face for part in parts for face in _bulkheads(part, space, grid)),
        )

    @property
    def capacities(self) -> np.ndarray:
        """Masses (compartments,) of the ballast in the full compartments [kg]."""
        return np.array([compartment.capacity for compartment in self.compartments])

    @property
    def capacity(self) -> float:
        """Mass of the ballast in the full tank [kg]."""
        return float(self.capacities.sum())

    @property
    def fixed_mass(self) -> float:
        """Mass of the fixed ballast [kg]; zero if the ballast is variable."""
        return self.layout.mass or (self.layout.fill or 0.0) * self.capacity

    @property
    def centre(self) -> np.ndarray:
        """Centre (3,) of the full tank [m]."""
        centres = [compartment.centre for compartment in self.compartments]
        return np.average(centres, axis=0, weights=self.capacities)

    def filling_costs(self, fractions: np.ndarray) -> Iterator[np.ndarray]:
        """Yield the cost (layers,) of the layers of each compartment; the cheapest fill first.

        The layers end at filled `fractions`. A cost is usually an elevation [m], so that the centre
        of mass is lowest.
        """
        positions = np.round([part.centre @ self.axis for part in self.compartments], 2)
        shares = self.capacities / self.capacity
        # Of equally low compartments, those at the radius of gyration come first. The ballast then
        # has nearly the inertia that it would have if it were spread over the whole tank.
        radii = np.array([np.hypot(*(part.centre - self.centre)[:2]) for part in self.compartments])
        ranks = np.abs(radii - np.sqrt(shares @ radii**2))
        for compartment, position, rank in zip(self.compartments, positions, ranks, strict=True):
            if self.layout.along_axis:  # all such tanks become equally full
                before, beside = shares[positions < position], shares[positions == position]
                yield before.sum() + beside.sum() * fractions
            elif self.layout.holds_water and compartment.is_flat:
                # All its layers cost nearly the same, so it is full before the next one begins.
                # It counts as lower than its floor, so that it precedes a column on the same keel.
                floor, height = compartment.height[0], np.ptp(compartment.height)
                yield floor - height + _TIE_BREAK * (rank + fractions)
            else:
                yield compartment.level(fractions * compartment.capacity)

    def ballast(self, masses: np.ndarray) -> Ballast:
        """Return the ballast of the tank with masses (compartments,) in its compartments [kg]."""
        layout = self.layout
        filled = list(zip(self.compartments, masses.tolist(), strict=True))
        slack = tuple(
            part.slack(mass, layout.density)
            for part, mass in filled
            if layout.holds_water and _EMPTY < mass / part.capacity < _FULL
        )
        levels = [float(part.level(mass)) for part, mass in filled if mass]
        tank = Tank(
            member=self.member,
            density=layout.density,
            mass=float(masses.sum()),
            capacity=self.capacity,
            level=max(levels, default=float(min(part.height[0] for part in self.compartments))),
            is_variable=layout.is_variable,
            centre=_in_plan(self.centre),
            compartments=len(filled),
            slack=len(slack),
        )
        return Ballast(
            moments=np.sum([part.moments_of(mass) for part, mass in filled], axis=0),
            tanks=(tank,),
            compartments=tuple(
                replace(tank, mass=mass, capacity=part.capacity, centre=_in_plan(part.centre))
                for part, mass in filled
            ),
            slack=slack,
        )


def _in_plan(point: np.ndarray) -> tuple[float, float]:
    x, y = (point[:2].round(6) + 0.0).tolist()
    return x, y


def _grid(member: str, space: Manifold, heading: float, size: float) -> list[_Planes]:
    """Return the planes of evenly spaced bulkheads in a space, at most a size [m] apart."""
    directions = about_axis(heading, 2).T[:2]  # along the heading, and across it
    extents = triangles(space).reshape(-1, 3) @ directions.T
    counts = np.ceil(np.ptp(extents, axis=0) / size - 1e-6)
    if counts.prod() > _MOST_COMPARTMENTS:
        raise ValueError(
            f"member {member!r}: its tank would have {counts.prod():.0f} compartments of"
            f" {size:g} m, and the limit is {_MOST_COMPARTMENTS}; give a larger compartment_size"
        )
    return [
        _Planes(direction, np.linspace(extent.min(), extent.max(), int(count) + 1))
        for direction, extent, count in zip(directions, extents.T, counts, strict=True)
        if count > 1
    ]


def _divided(space: Manifold, grid: Sequence[_Planes]) -> list[Manifold]:
    """Return the parts of a space between the planes of a grid."""
    parts = space.decompose()
    for normal, positions in grid:
        parts = [
            below(below(part, last, normal), -first, -normal)
            for part in parts
            for first, last in pairwise(positions)
        ]
    pieces = (piece for part in parts for piece in part.decompose())
    return [piece for piece in pieces if piece.volume() > LEAST_VOLUME]


def _bulkheads(part: Manifold, space: Manifold, grid: Sequence[_Planes]) -> Iterator[np.ndarray]:
    """Yield the area moments (4, 4) of the bulkheads at the far ends of a part of a tank's space.

    Those at its near ends belong to its neighbours, so that each counts once.
    """
    for normal, _ in grid:
        # A small shift takes a slice of the part into its neighbour, unless a plate is in the way.
        end = (triangles(part) @ normal).max()
        beyond = below(part.translate(_SLICE * normal), -end, -normal) ^ space
        moments = volume_moments(beyond.translate(-_SLICE / 2 * normal)) / _SLICE
        if moments[3, 3] > _LEAST_AREA:
            yield moments


def filled_tanks(tanks: Sequence[TankSpace], mass: float, moment: np.ndarray) -> Ballast:
    """Return ballast of a mass [kg] whose moments (2,) ∫ x dm and ∫ y dm [kg m] trim the hull.

    Flat compartments of water are filled one after the other, so that few are slack. All other
    ballast lies as low as the trim allows. Where the tanks cannot give the moments, they come as
    close as possible.

    Raises
    ------
    ValueError
        The fixed ballast does not fit or sinks the hull, or the variable ballast does not fit.
    """
    for tank in tanks:
        if tank.fixed_mass > tank.capacity:
            raise ValueError(
                f"member {tank.member!r}: {tank.fixed_mass / 1e3:.0f} t of ballast of"
                f" {tank.layout.density:g} kg/m3 do not fit into its tank, which holds"
                f" {tank.capacity / 1e3:.0f} t"
            )
    variable = [tank for tank in tanks if tank.layout.is_variable]
    contents = {
        tank: tank.ballast(*_distributed([tank], tank.fixed_mass))
        for tank in tanks
        if tank not in variable
    }
    fixed = sum((ballast.moments for ballast in contents.values()), np.zeros((4, 4)))
    _require_room(variable, mass - fixed[3, 3], tanks)
    masses = _distributed(variable, mass - fixed[3, 3], moment - fixed[3, :2])
    contents |= {tank: tank.ballast(m) for tank, m in zip(variable, masses, strict=True)}

    ordered = [contents[tank] for tank in tanks]
    return Ballast(
        moments=np.sum([ballast.moments for ballast in ordered], axis=0),
        tanks=tuple(tank for ballast in ordered for tank in ballast.tanks),
        compartments=tuple(part for ballast in ordered for part in ballast.compartments),
        slack=tuple(water for ballast in ordered for water in ballast.slack),
    )


def _require_room(variable: Sequence[TankSpace], mass: float, tanks: Sequence[TankSpace]) -> None:
    """Raise ValueError unless the `variable` ones of all tanks can take a mass [kg]."""
    if mass < 0:
        names = dict.fromkeys(repr(tank.member) for tank in tanks if tank.fixed_mass)
        raise ValueError(
            f"the floater sinks: with the fixed ballast in {', '.join(names)}, it is"
            f" {-mass / 1e3:.0f} t heavier than its displacement; reduce that ballast"
        )
    if not variable:
        raise ValueError(
            f"the floater needs {mass / 1e3:.0f} t of variable ballast to keep its draft, but no"
            " member has a tank for it"
        )
    if mass > (capacity := sum(tank.capacity for tank in variable)):
        names = dict.fromkeys(repr(tank.member) for tank in variable)
        raise ValueError(
            f"{mass / 1e3:.0f} t of variable ballast do not fit into the tanks of"
            f" {', '.join(names)}, which hold {capacity / 1e3:.0f} t; add tanks, or use a"
            " denser ballast or a smaller draft"
        )


def _distributed(
    tanks: Sequence[TankSpace], mass: float, moment: np.ndarray | None = None
) -> list[np.ndarray]:
    """Return the masses (compartments,) in each tank that add up to a mass [kg].

    They also have any `moment` (2,) ∫ x dm and ∫ y dm [kg m]. This is a linear programme in the
    masses of thin layers of ballast, which have their `filling_costs`.
    """
    fractions = np.linspace(0.0, 1.0, _LAYERS + 1)
    compartments = [compartment for tank in tanks for compartment in tank.compartments]
    layers = np.concatenate(  # ∫ p dm (layers, 4)
        [np.diff(part.moments_of(fractions * part.capacity)[:, 3], axis=0) for part in compartments]
    )
    costs = [cost for tank in tanks for cost in tank.filling_costs(fractions[1:])]

    # Four further variables are the unbalanced moments of either sign. Masses are relative to all.
    scale = layers[:, 3].sum()
    unbalanced = np.array([[1, 0, 0], [-1, 0, 0], [0, 1, 0], [0, -1, 0]])
    upper = np.append(layers[:, 3] / scale, [np.inf] * 4)
    solution = scipy.optimize.linprog(
        np.append(costs, np.full(4, 0.0 if moment is None else _TRIM_PENALTY)),
        A_eq=np.concatenate([layers[:, [0, 1, 3]] / layers[:, 3:], unbalanced]).T,
        b_eq=np.append(np.zeros(2) if moment is None else moment, mass) / scale,
        bounds=np.column_stack([np.zeros_like(upper), upper]),
        options={"presolve": False},  # it would take longer than the solution
    )
    masses = scale * solution.x[:-4].reshape(len(compartments), -1).sum(axis=1)
    return np.split(masses, np.cumsum([len(tank.compartments) for tank in tanks])[:-1])


def require_trim(untrimmed: np.ndarray, allowed: float, ballast: Ballast) -> None:
    """Raise ValueError if the tanks lack more of the moments (2,) than is `allowed` [kg m]."""
    if np.hypot(*untrimmed) <= allowed:
        return
    azimuth = round(np.degrees(np.arctan2(untrimmed[1], untrimmed[0]))) % 360
    states = [
        f"{tank.member!r} is {'full' if tank.mass else 'empty'}"
        for tank in ballast.tanks
        if tank.is_variable and not 0 < tank.mass < 0.999 * tank.capacity
    ]
    raise ValueError(
        "the variable ballast cannot trim the floater upright: it lacks a moment of"
        f" {np.hypot(*untrimmed) / 1e3:.0f} t m towards the azimuth {azimuth} deg from +x"
        f"{''.join(f', {state}' for state in dict.fromkeys(states))}; add ballast on that side, or"
        " buoyancy on the other"
    )
