"""A hull as a set of members: its geometry, hydrostatics, steel and ballast tanks.

The origin lies at still water. The properties of a `Hull` are closed forms, so its members must not
overlap, except for holes. Those of a `fowtio_model.sizing.joined_hull.JoinedHull` may.
`fowtio_model.hydro.strip.shape` defines the "moments" of a body.

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

import numpy as np
import scipy

from fowtio_model.conventions import even_angles
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hydro.long_waves import panel_radius
from fowtio_model.hydro.strip.members import Joint, Members, StripMember
from fowtio_model.hydro.strip.shape import MemberShape, Solids, between, unit_stiffness
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.solids import hollow, nearest_member, solid, united
from fowtio_model.sizing.tanks import (
    COMPARTMENT_SIZE,
    DENSEST_WATER,
    Ballast,
    Tank,
    TankLayout,
    TankSpace,
    filled_tanks,
    require_trim,
)

STEEL_DENSITY = 7850.0  # kg/m³
TRIM_TOLERANCE = 0.02  # m by which the centre of mass may lie beside where it should
CONCRETE_DENSITY = 2400.0  # kg/m³
_BRACE = 0.3  # of the widest member at the surface; a thinner one is no column
_SLIM_COLUMN, _RIM_POINTS = 10.0, 8  # m of radius; a wider column has air-gap points on its rim
_JOINT = 0.05  # m; members with a smaller gap are attached to each other
_POST = 0.6  # of the width of a column; a narrower member on top of it is no part of the column
_BULKHEAD_WALL = 0.015  # m of steel with its stiffeners; our assumption
_PLATE = 0.1  # of its diameter; a shorter member is a plate
_DENSEST_CONCRETE = 4000.0  # kg/m³; denser walls are of steel


@dataclass(frozen=True, eq=False, kw_only=True)
class Member(MemberShape):
    """A member with the steel and the drag of a hull design.

    Attributes
    ----------
    part : str
        Item of the plating to which its steel belongs.
    drag, axial_drag : float
        Transverse drag coefficient Cd, and HydroDyn's AxCd at the start.
    side_drag : (float, float), optional
        Cd for a flow normal to side A and to side B. It replaces `drag`, which refers to the
        diameter, so that a box keeps its two directions.
    wall : float
        Mean plate thickness, stiffeners included [m].
    wall_taper : float
        The growth of that thickness from start to end, over its mean.
    density, outfitting : float
        Of the material of the walls [kg/m³], and a factor on the mass of the shell.
    plated : (float, float)
        Fractions of the sections at start and end that are closed by plates.
    ballast : bool
        Whether ballast may fill it.
    hole : bool
        Whether it is an opening in another member, such as a moonpool.
    """

    part: str = "Hull"
    drag: float
    axial_drag: float = 0.0
    side_drag: tuple[float, float] | None = None
    wall: float = 0.0
    wall_taper: float = 0.0
    density: float = STEEL_DENSITY
    outfitting: float = 1.0
    plated: tuple[float, float] = (1.0, 1.0)
    ballast: bool = False
    hole: bool = False

    def wall_at(self, fraction: float) -> float:
        """Return the plate thickness [m] at a fraction of the length."""
        return self.wall * (1 + self.wall_taper * (fraction - 0.5))

    def drag_area(self, heading: float = 0.0) -> float:
        """Return Cd times area [m²] in a horizontal flow with a heading [rad]."""
        along_a, along_b, axial = self.frame[:, :2] @ [np.cos(heading), np.sin(heading)]
        across = np.hypot(along_a, along_b)
        width = self.drag * self.diameter
        if self.side_drag is not None:
            # The flow along one side is normal to the other.
            width = float(self.size.mean(axis=0) * self.side_drag @ np.square([along_b, along_a]))
        end = self.axial_drag / 2 * np.pi / 4 * self.diameter**2
        return float(width * self.length * across + end * abs(axial) ** 3)

    @property
    def is_concrete(self) -> bool:
        """Whether its walls are of concrete, and not of steel."""
        return self.density < _DENSEST_CONCRETE

    @property
    def is_plate(self) -> bool:
        """Whether it is too short to be a beam."""
        return self.length < _PLATE * self.diameter

    @property
    def interior(self) -> Member | None:
        """The space between its wall and its end plates; None if it is solid."""
        first, last = np.multiply(self.plated, self.wall / self.length) * [1, -1] + [0, 1]
        if last - first < 1e-6:
            return None
        start, end = self.points([first, last])
        part = self.resized(between(self.size, [first, last]))
        return hollow(replace(part, start=start, end=end), self.wall)

    @property
    def bulkhead_heading(self) -> float:
        """The direction [rad] of one set of its vertical bulkheads, which turns with the hull."""
        if not self.upright:
            x, y, _ = self.frame[2]
        else:
            x, y, _ = self.frame[0] if self.sides else self.start.round(3)
        return float(np.arctan2(y, x))


@dataclass(frozen=True, kw_only=True)
class Plating:
    """Surfaces of one thickness [m] and density [kg/m³], with their area at mid-thickness [m²]."""

    name: str
    area: float
    thickness: float
    density: float = STEEL_DENSITY

    @property
    def mass(self) -> float:
        """Mass of the material [kg]."""
        return self.density * self.area * self.thickness

    @property
    def is_concrete(self) -> bool:
        """Whether the material is concrete, and not steel."""
        return self.density < _DENSEST_CONCRETE


@dataclass(frozen=True, eq=False, kw_only=True)
class Hull:
    """A hull at its design draft. `fowtio_model.sizing.families` builds the usual ones.

    Attributes
    ----------
    fairleads : (lines, 3) array
        Points at which mooring lines or tendons are attached [m].
    tower_base : (3,) array, optional
        Where the tower stands [m]; by default on the z axis, at the height that the turbine has.
    ballast_density : float
        Density of the ballast [kg/m³], by default that of concrete.
    compartment_size : float
        Largest length and width of a compartment, if this ballast is water [m].
    bulkhead_wall : float, optional
        Mean thickness of the bulkheads between them [m]; by default 15 mm, or a concrete wall.
    openings : (points, 3) array, optional
        Points through which water would enter the hull [m]; by default the foot of the tower.
    family : str
        "semi", "spar", "barge" or "tlp". It selects the symmetry of the panel mesh.
    dimensions : mapping
        Main dimensions of a semisubmersible, by which a coefficient database is indexed.
    """

    members: tuple[Member, ...]
    fairleads: np.ndarray
    tower_base: np.ndarray | None = None
    ballast_density: float = CONCRETE_DENSITY
    compartment_size: float = COMPARTMENT_SIZE
    bulkhead_wall: float | None = None
    openings: np.ndarray | None = None
    family: str = ""
    dimensions: Mapping[str, float] = field(default_factory=dict)

    @cached_property
    def exposed_members(self) -> tuple[Member, ...]:
        """The members as far as water can flow around them."""
        return self.members

    def rank(self, member: Member) -> tuple[bool, float]:
        """Return a key that sorts the members by precedence: upright ones first, then wide ones."""
        return not member.upright, -round(member.diameter, 3)

    def clear_parts(self, member: Member) -> tuple[Member, ...]:
        """Return the parts of a member whose axis lies outside the members with precedence."""
        return (member,)

    @cached_property
    def wetted(self) -> tuple[Member, ...]:
        """The members below still water, cut off there."""
        return tuple(m.wetted() for m in self.exposed_members if m.start[2] < 0)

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
    def is_column_stabilised(self) -> bool:
        """Whether the waterplane has several parts that are no braces."""
        radii = np.array([radius for _, _, radius in self.waterline_circles])
        return int(np.count_nonzero(radii > _BRACE * radii.max(initial=0.0))) > 1

    def column_radius(self, points: np.ndarray) -> np.ndarray:
        """Return the waterline radius [m] of the round column nearest to points (points, 3)."""
        is_round = not any(column.sides for column in self.columns)
        return panel_radius(points, self.waterline_circles) * is_round

    def is_slender(self, member: Member) -> bool:
        """Return whether Morison's inertia suits a member, so that a coarse mesh may omit it."""
        return not member.upright

    @property
    def deck_points(self) -> np.ndarray:
        """Air-gap points (points, 3) [m]: tops of the members at the surface, and below decks."""
        members = [member for member in self.members if not member.hole]
        at_surface = [m for m in members if m.bottom <= 0 < _corners(m)[0, 2]]
        widest_brace = _BRACE * max((member.diameter for member in at_surface), default=0.0)
        points: list[np.ndarray] = []
        for member in at_surface:
            if member.upright or member.diameter > widest_brace:
                points += list(self._top_points(self._top_segment(member)))
        for member in members:
            is_level_box = member.sides and not member.frame[2, 2]
            if is_level_box and member.diameter > widest_brace and _corners(member)[-1, 2] > 0:
                points += list(_corners(member)[4:])
        distinct = dict.fromkeys(tuple(point.round(6) + 0.0) for point in points)
        return np.reshape(list(distinct), (-1, 3))

    def _top_points(self, member: Member) -> np.ndarray:
        """Return the points (points, 3) [m] that stand for the top of a member."""
        radius = member.size[1, 0] / 2
        if member.sides:
            return _corners(member)[:4]
        if not member.frame[2, 2]:  # a horizontal tube
            return np.array([member.start, member.end]) + np.outer(member.size[:, 0] / 2, [0, 0, 1])
        if radius <= _SLIM_COLUMN or not member.upright:
            return member.end[None]
        # The pitch moves the rim of a wide top much more than its centre. The first point faces the
        # nearest fairlead, so that the points turn with the hull.
        to_fairleads = (self.fairleads - member.end)[:, :2] @ [1, 1j]
        first = np.angle(min(to_fairleads, key=lambda way: round(abs(way), 3), default=1.0))
        angles = first + even_angles(_RIM_POINTS)
        return member.end + radius * np.column_stack([np.cos(angles), np.sin(angles), 0 * angles])

    def _top_segment(self, member: Member) -> Member:
        """Return the highest of the members that continue one along its axis, except posts."""
        for other in self.members:
            *across, along = other.frame @ (member.end - other.start)
            contains_end = along > -_JOINT and np.hypot(*across) < other.diameter / 2
            is_parallel = other.frame[2] @ member.frame[2] > 0.95
            is_post = other.size.min() < _POST * member.size[1].min()
            rises = other.end[2] > member.end[2]
            if contains_end and is_parallel and rises and not (is_post or other.hole):
                return self._top_segment(other)
        return member

    def seat_width(self, base: np.ndarray) -> float:
        """Return the largest diameter [m] of a tower at a point (3,) that the hull supports.

        The tower stands on an upright member that reaches it, on the beams that meet there, or else
        on the highest upright member below it. The result is infinite if the hull has none.
        """
        seats = []
        for member in (m for m in self.members if not m.hole):
            local = member.frame @ (base - member.start)
            along = np.clip(local[2] / member.length, 0.0, 1.0)
            size = between(member.size, along)
            if member.upright and local[2] > 0:
                offset = np.abs(local[:2]) if member.sides else np.hypot(*local[:2])
                seats.append((min(member.end[2], base[2]), float((size - 2 * offset).min())))
            elif not member.upright and np.linalg.norm(base - member.points(along)) < size.max():
                seats.append((base[2] - _JOINT, float(size[0])))
        _, width = max((seat for seat in seats if seat[1] > 0), default=(0.0, np.inf))
        return width

    def surface(self, corners: int) -> np.ndarray:
        """Return the closed surface (triangles, 3, 3) [m], with polygons in place of circles."""
        # The normals of a hole point into it.
        panels = np.vstack([m.panels(corners)[:, :: -1 if m.hole else 1] for m in self.members])
        triangles = np.vstack([panels[:, [0, 1, 2]], panels[:, [0, 2, 3]]])
        edges = triangles[:, 1:] - triangles[:, :1]
        return triangles[np.cross(edges[:, 0], edges[:, 1]).any(axis=1)]

    @property
    def draft(self) -> float:
        """Depth of the keel [m]."""
        return -float(min(m.start[2] for m in self.members))

    @cached_property
    def _displacement(self) -> np.ndarray:
        solids = _Solids(self.wetted)
        return np.tensordot(solids.sign, solids.moments(), axes=1)

    @property
    def volume(self) -> float:
        """Displaced volume [m³]."""
        return float(self._displacement[3, 3])

    @property
    def centre_of_buoyancy(self) -> np.ndarray:
        """Centre (3,) of the displaced volume [m]."""
        return self._displacement[:3, 3] / self.volume

    @cached_property
    def waterplane(self) -> np.ndarray:
        """Moments ∫ p pᵀ dA (4, 4) of the waterplane, p = (x, y, z, 1); holes count negative."""
        solids = _Solids([m for m in self.members if m.pierces])
        rise = solids.axis[:, 2]
        at_waterline = -solids.start[:, 2] / rise  # fraction of the length
        sections = solids.sections(at_waterline[:, None])[:, 0]
        # An inclined member cuts an area that is larger than its section by length / rise.
        return np.tensordot(solids.sign * solids.length / rise, sections, axes=1)

    def hydrostatic_stiffness(self, density: float, gravity: float) -> np.ndarray:
        """Return the stiffness (6, 6) of the buoyancy about the origin, without the weight."""
        unit = unit_stiffness(self.volume, self.centre_of_buoyancy, self.waterplane)
        return density * gravity * unit

    @cached_property
    def steel(self) -> np.ndarray:
        """Mass moments ∫ p pᵀ dm (members, 4, 4) of walls and end plates, p = (x, y, z, 1)."""
        return structure_moments(self.members)

    @cached_property
    def bulkheads(self) -> np.ndarray:
        """Mass moments (n, 4, 4) of the assumed bulkheads, one between each two compartments."""
        moments = [plate.density * plate.thickness * area for plate, area in self._bulkheads()]
        return np.reshape(moments, (-1, 4, 4))

    def _bulkheads(self) -> Iterator[tuple[Plating, np.ndarray]]:
        """Yield the plate of each assumed bulkhead, and its area moments (4, 4).

        It is of the material of the segment in which its centre lies.
        """
        for tank in self.tanks:
            segments = [member for member in self.members if member.name == tank.member]
            for moments in tank.bulkheads:
                area = float(moments[3, 3])
                host = nearest_member(segments, moments[3, :3] / area)
                given = tank.layout.bulkhead_wall
                assumed = host.wall if host.is_concrete else min(host.wall, _BULKHEAD_WALL)
                if wall := assumed if given is None else given:
                    plate = Plating(
                        name="Bulkheads", area=area, thickness=wall, density=host.density
                    )
                    yield plate, moments

    @property
    def further_masses(self) -> np.ndarray:
        """Mass moments (bodies, 4, 4) of whatever is neither `steel` nor ballast."""
        return self.bulkheads

    @property
    def lightship(self) -> np.ndarray:
        """Mass moments (4, 4) of the hull without ballast."""
        return self.steel.sum(axis=0) + self.further_masses.sum(axis=0)

    @property
    def steel_mass(self) -> float:
        """Mass without ballast [kg]."""
        return float(self.lightship[3, 3])

    @property
    def concrete_mass(self) -> float:
        """The part of that mass that lies in walls of concrete [kg]."""
        return sum(part.mass for part in self.plating if part.is_concrete)

    @property
    def plating(self) -> tuple[Plating, ...]:
        """The walls and plates by part, thickness and material."""
        areas: dict[tuple[str, float, float], float] = defaultdict(float)
        member_masses = self.steel[:, 3, 3].tolist()  # this moment is ∫ 1 dm
        for member, mass in zip(self.members, member_masses, strict=True):
            if member.wall:
                # The area follows from the mass, and so includes the end plates.
                area = max(mass, 0.0) / (member.density * member.wall)
                areas[member.part, member.wall, member.density] += area
        for plate, _ in self._bulkheads():
            areas[plate.name, plate.thickness, plate.density] += plate.area
        return tuple(
            Plating(name=part, area=area, thickness=wall, density=density)
            for (part, wall, density), area in areas.items()
        )

    @cached_property
    def tanks(self) -> tuple[TankSpace, ...]:
        """The tanks of water with their compartments, one in each member that takes ballast."""
        return self._ballast_spaces if self.ballast_density < DENSEST_WATER else ()

    @cached_property
    def _ballast_spaces(self) -> tuple[TankSpace, ...]:
        layout = TankLayout(
            density=self.ballast_density,
            compartment_size=self.compartment_size,
            bulkhead_wall=self.bulkhead_wall,
        )
        holes = united(solid(hollow(m, -m.wall)) for m in self.members if m.hole)
        return tuple(
            TankSpace.of(m.name, layout, solid(m.interior) - holes, m.frame[2], m.bulkhead_heading)
            for m in self.members
            if m.ballast and not m.hole and m.interior is not None
        )

    def filled(self, mass: float, moment: np.ndarray) -> Ballast:
        """Return ballast of a mass [kg] with the trimming moments (2,) ∫ x dm and ∫ y dm [kg m].

        Solid ballast is filled up to one level, and so gives no moment.

        Raises
        ------
        ValueError
            If the tanks are too small.
        """
        if self.ballast_density < DENSEST_WATER:
            return filled_tanks(self.tanks, mass, moment)
        level, moments = self.ballast(mass)
        tank = Tank(
            member="",
            density=self.ballast_density,
            mass=mass,
            capacity=self.ballast_capacity,
            level=level,
        )
        return Ballast(moments=moments, tanks=(tank,))

    def ballast_of(self, platform: RigidBody) -> Ballast:
        """Return the ballast with which it has the mass and the trim of a platform.

        If no ballast gives that mass, the tanks are taken to have no free surfaces.
        """
        try:
            _, ballast, _ = self.ballasted(platform.mass, platform.mass * platform.centre[:2])
        except ValueError:  # the user has changed the mass beyond what the tanks hold
            return Ballast(moments=np.zeros((4, 4)), tanks=())
        return ballast

    def ballast_moments(self, platform: RigidBody) -> list[np.ndarray]:
        """Return the mass moments (4, 4) of the ballast of a platform in each compartment.

        Raises
        ------
        ValueError
            If the tanks are too small.
        """
        _, ballast, _ = self.ballasted(platform.mass, platform.mass * platform.centre[:2])
        tanks = self.tanks or self._ballast_spaces
        spaces = [compartment for tank in tanks for compartment in tank.compartments]
        masses = [tank.mass for tank in ballast.compartments]
        if not masses:  # solid ballast has one level
            level = ballast.tanks[0].level
            masses = [np.interp(level, space.height, space.moments[:, 3, 3]) for space in spaces]
        return [space.moments_of(mass) for space, mass in zip(spaces, masses, strict=True)]

    def reballasted(self, platform: RigidBody, load: float, moment: np.ndarray) -> RigidBody:
        """Return a platform with the ballast that keeps its draft and trim under a further load.

        The `load` is a mass [kg] with the first moments `moment` (2,) [kg m]. Only the change is
        taken from this hull, so that the platform keeps a given centre of mass and inertia.

        Raises
        ------
        ValueError
            If the ballast cannot make up for the load.
        """
        present = platform.mass * platform.centre[:2]
        before, _, untrimmed = self.ballasted(platform.mass, present)
        after, ballast, remaining = self.ballasted(platform.mass - load, present - moment)
        if load:  # a moment alone is that of the rotor's overhang, which the tanks need not give
            require_trim(remaining, np.hypot(*untrimmed) + TRIM_TOLERANCE * platform.mass, ballast)
        return RigidBody(
            mass=after.mass,
            centre=platform.centre + after.centre - before.centre,
            inertia=platform.inertia + after.inertia - before.inertia,
        )

    def ballasted(self, mass: float, moment: np.ndarray) -> tuple[RigidBody, Ballast, np.ndarray]:
        """Return the platform of a mass [kg] with the first moments (2,) [kg m], and its ballast.

        The third result is the part (2,) of the moments that the tanks cannot give.
        The platform has it nevertheless, as if its ballast were stowed off centre.
        """
        # The moments are ∫ p pᵀ dm with p = (x, y, z, 1). Their last row holds the first moments,
        # and the parallel-axis theorem moves the second moments to the centre of mass.
        lightship = self.lightship
        if mass < lightship[3, 3]:
            raise ValueError(
                "the floater sinks: steel and turbine exceed the displacement by"
                f" {(lightship[3, 3] - mass) / 1000.0:.0f} t; use a larger draft, larger columns or"
                " thinner walls"
            )
        ballast = self.filled(mass - lightship[3, 3], moment - lightship[3, :2])
        moments = lightship + ballast.moments
        centre = moments[3, :3] / mass
        second_moments = moments[:3, :3] - mass * np.outer(centre, centre)
        inertia = np.trace(second_moments) * np.eye(3) - second_moments
        # Rounding makes the products of inertia and the centre of a symmetric hull exactly zero.
        body = RigidBody(
            mass=mass,
            centre=np.append(np.where(np.abs(moment) > 1e-5 * mass, moment / mass, 0.0), centre[2]),
            inertia=np.where(np.abs(inertia) > 1e-6 * inertia.max(), inertia, 0.0),
        )
        return body, ballast, moment - moments[3, :2]

    def free_surface_stiffness(self, platform: RigidBody, gravity: float) -> np.ndarray:
        """Return the stiffness (6, 6) of the slack water in the `ballast_of` a platform."""
        return self.ballast_of(platform).free_surface_stiffness(gravity)

    @cached_property
    def ballast_capacity(self) -> float:
        """The mass of ballast that fills all tanks [kg]."""
        tanks = _Solids([m for m in self.members if m.ballast])
        volumes = tanks.moments(first=0.0, last=1.0, inset=tanks.sign * tanks.wall)[:, 3, 3]
        return float(self.ballast_density * tanks.sign @ volumes)

    def ballast(self, mass: float) -> tuple[float, np.ndarray]:
        """Fill the tanks from the keel up with a mass [kg].

        Returns
        -------
        float
            Elevation of the surface of the ballast [m].
        (4, 4) array
            Its mass moments ∫ p pᵀ dm, with p = (x, y, z, 1).

        Raises
        ------
        ValueError
            If the tanks are too small.
        """
        tanks = _Solids([m for m in self.members if m.ballast])
        # A pontoon reaches above and below its axis by half of its second side, which is vertical.
        half_height = np.where(tanks.upright, 0.0, tanks.size[:, 0, 1] / 2)
        bottom = tanks.start[:, 2] - half_height
        height = tanks.axis[:, 2] + 2 * half_height

        def filled(level: float) -> np.ndarray:
            """Return the mass moments (4, 4) of ballast up to a level [m]; [3, 3] is its mass."""
            # Columns fill along their axis. Pontoons fill across it, so their contents lie lower.
            fraction = np.clip((level - bottom) / height, 0.0, 1.0)
            along = np.where(tanks.upright, fraction, 1.0)
            across = np.where(tanks.upright, 1.0, fraction)

            # A translation S in homogeneous coordinates changes the moments M to S M Sᵀ.
            shift = np.tile(np.eye(4), (len(half_height), 1, 1))
            shift[:, 2, 3] = (fraction - 1) * half_height
            # `sign` is -1 for a hole, such as a moonpool, which is subtracted with its wall.
            moments = shift @ tanks.moments(first=0.0, last=along, inset=tanks.sign * tanks.wall)
            return self.ballast_density * np.einsum(
                "m,mij,mkj->ik", tanks.sign * across, moments, shift
            )

        top = (bottom + height).max()
        if mass > (capacity := self.ballast_capacity):
            raise ValueError(
                f"{mass / 1000.0:.0f} t of ballast of {self.ballast_density:g} kg/m3 do not fit"
                f" into the hull, only {capacity / 1000.0:.0f} t; use a denser ballast or a"
                " smaller draft"
            )
        level = scipy.optimize.brentq(lambda z: filled(z)[3, 3] - mass, bottom.min(), top)
        return level, filled(level)


def _corners(member: Member) -> np.ndarray:
    """Return the corners (8, 3) of the box around a member [m], the highest first."""
    signs = np.array([(1, 1), (-1, 1), (-1, -1), (1, -1)]) / 2
    ends = np.array([member.end, member.start])[:, None]
    corners = (ends + (signs * member.size[::-1, None]) @ member.frame[:2]).reshape(8, 3)
    return corners[np.argsort(-corners[:, 2].round(6), kind="stable")]


def structure_moments(members: Sequence[Member]) -> np.ndarray:
    """Return the mass moments (members, 4, 4) of the shells and end plates of whole members."""
    solids = _Solids(members)
    density, outfitting = np.array([(m.density, m.outfitting) for m in members]).T[..., None, None]
    shell = solids.moments() - solids.moments(inset=solids.wall)
    thickness = solids.wall / solids.length  # of a plate, as a fraction of the length
    # The fractions of the two end sections that are closed by plates.
    start_share, end_share = np.array([m.plated for m in members]).T[..., None, None]
    start_plate = start_share * solids.moments(first=0.0, last=thickness, inset=solids.wall)
    end_plate = end_share * solids.moments(first=1.0 - thickness, last=1.0, inset=solids.wall)
    return density * (outfitting * shell + start_plate + end_plate)


class _Solids(Solids):
    """Solids with their walls, and a negative sign for holes."""

    def __init__(self, members: Sequence[Member]):
        super().__init__(members)
        self.upright = np.array([m.upright for m in members])
        self.sign = np.array([-1.0 if m.hole else 1.0 for m in members])
        self.wall = np.array([m.wall for m in members])


def morison_members(members: Sequence[Member]) -> Members:
    """Return the drag of hull members, which all are part of the potential flow."""
    segments = [
        StripMember.of(m, drag=np.array([m.side_drag] * 2), potential=True)
        if m.side_drag
        else StripMember.of(replace(m, sides=None), drag=np.full((2, 2), m.drag), potential=True)
        for m in members
    ]
    pairs = zip(segments, members, strict=True)
    joints = [Joint(ends=((s, 0),), drag=m.axial_drag) for s, m in pairs if m.axial_drag]
    return Members(tuple(segments), tuple(joints))
