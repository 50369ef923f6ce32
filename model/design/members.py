"""Hulls of any shape as closed members: volume, steel, and the ballast that keeps the draft."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray
from scipy.optimize import brentq

from model.conventions import weight_stiffness
from model.design.cost import Plating
from model.design.floating import TurbineMass
from model.design.hull import STEEL_DENSITY, HullMember, wetted
from model.structure.turbine import RigidBody

_POINT, _WEIGHT = np.polynomial.legendre.leggauss(3)  # exact for cones: degree 4


@dataclass(frozen=True, eq=False, kw_only=True)
class ClosedMember(HullMember):
    """A member with walls: round, perhaps tapered, or with a rectangular section.

    Attributes
    ----------
    sides : (float, float), optional
        Of a rectangular section: along x (of a pontoon: level) and along y (of a pontoon: up) [m].
        The diameter is then that of the round member with its drag.
    wall : float
        Thickness of its plates with their stiffeners [m].
    plated : (float, float)
        Shares of the sections at both ends that are plates.
    ballast : bool
        Whether ballast may fill it.
    hole : bool
        Whether it is an opening in another member, such as a moonpool.
    """

    sides: tuple[float, float] | None = None
    wall: float = 0.0
    plated: tuple[float, float] = (1.0, 1.0)
    ballast: bool = False
    hole: bool = False

    @property
    def upright(self) -> bool:
        """Whether its axis is vertical."""
        return bool(np.hypot(*(self.end - self.start)[:2]) < 1e-6 * self.length)


@dataclass(frozen=True, eq=False, kw_only=True)
class FloatingPlatform:
    """A platform with the ballast that keeps its draft.

    Attributes
    ----------
    volume : float
        Displaced [m³].
    centre_of_buoyancy : (3,) array
        [m]
    waterplane_area : float
        [m²]
    hydrostatic_stiffness : (6, 6) array
        Of the buoyancy about the origin, without weight.
    steel_mass, ballast_mass : float
        [kg]
    ballast_level : float
        Height to which ballast fills the hull, from still water [m].
    body : RigidBody
        Steel and ballast.
    metacentric_height : float
        With the turbine, about the weaker horizontal axis [m].
    """

    members: tuple[ClosedMember, ...]
    volume: float
    centre_of_buoyancy: NDArray
    waterplane_area: float
    hydrostatic_stiffness: NDArray
    steel_mass: float
    ballast_mass: float
    ballast_level: float
    body: RigidBody
    metacentric_height: float


def float_members(
    members: Sequence[ClosedMember],
    turbine: TurbineMass,
    *,
    pull: float = 0.0,
    ballast_density: float = 2400.0,
    density: float = 1025.0,
    gravity: float = 9.80665,
) -> FloatingPlatform:
    """Return a platform with the ballast that keeps it at its draft, filled from the keel up.

    Parameters
    ----------
    members : sequence of ClosedMember
        About the point of the tower axis at still water.
    pull : float
        Downward pull of mooring lines or tendons [N].
    ballast_density : float
        [kg/m³]
    density : float
        Of the water [kg/m³].
    gravity : float
        [m/s²]

    Raises
    ------
    ValueError
        When steel and turbine are too heavy for the draft, or the ballast does not fit.
    """
    water = sum((_sign(m) * _moments(m) for m in wetted(members)), start=np.zeros((4, 4)))
    volume, buoyancy = float(water[3, 3]), water[:3, 3] / water[3, 3]
    steel = sum((_steel(m) for m in members), start=np.zeros((4, 4)))
    ballast_mass = density * volume - turbine.mass - pull / gravity - steel[3, 3]
    level, ballast = _ballast(members, ballast_mass, ballast_density)
    body = _body(steel + ballast)
    plane = sum((_sign(m) * _waterplane(m) for m in members), start=np.zeros((3, 3)))
    total = body.mass + turbine.mass
    height = (body.mass * body.centre[2] + turbine.mass * turbine.height) / total
    weakest = float(np.linalg.eigvalsh(plane[:2, :2])[0])
    return FloatingPlatform(
        members=tuple(members),
        volume=volume,
        centre_of_buoyancy=buoyancy,
        waterplane_area=float(plane[2, 2]),
        hydrostatic_stiffness=_stiffness(plane, density * gravity)
        + weight_stiffness(-density * volume, buoyancy, gravity),
        steel_mass=float(steel[3, 3]),
        ballast_mass=float(ballast_mass),
        ballast_level=level,
        body=body,
        metacentric_height=weakest / volume + float(buoyancy[2]) - height,
    )


def displaced_volume(members: Sequence[ClosedMember]) -> float:
    """Return the volume below still water [m³]."""
    return float(sum(_sign(m) * _moments(m)[3, 3] for m in wetted(members)))


def _diameter(member: ClosedMember, along: NDArray) -> NDArray:
    """Return the diameter [m] at shares of the length."""
    top = member.diameter if member.end_diameter is None else member.end_diameter
    return member.diameter + (top - member.diameter) * along


def _sign(member: ClosedMember) -> float:
    return -1.0 if member.hole else 1.0


def _section(member: ClosedMember, along: NDArray, inset: float) -> tuple[NDArray, NDArray]:
    """Return area (n) and second moments (n, 3, 3) of the sections within a distance of the
    wall.
    """
    if member.sides is None:
        d = np.maximum(_diameter(member, along) - 2 * inset, 0.0)
        area, second = np.pi / 4 * d**2, np.stack([np.pi / 64 * d**4] * 2)
    else:
        a, b = (np.maximum(side - 2 * inset, 0.0) + 0 * along for side in member.sides)
        area, second = a * b, np.stack([a**3 * b, a * b**3]) / 12
    axis = (member.end - member.start) / member.length
    level = np.array([1.0, 0.0, 0.0])
    if not member.upright:
        level = np.array([-axis[1], axis[0], 0.0]) / np.hypot(*axis[:2])
    across = np.stack([level, np.cross(axis, level)])
    return area, np.einsum("an,ai,aj->nij", second, across, across)


def _moments(
    member: ClosedMember, share: tuple[float, float] = (0.0, 1.0), inset: float = 0.0
) -> NDArray:
    """Return the integral (4, 4) of (x, y, z, 1) times itself over a part of a member [m³, m⁴,
    m⁵].
    """
    first, last = share
    along = first + (last - first) * (_POINT + 1) / 2
    length = (last - first) * member.length * _WEIGHT / 2
    area, second = _section(member, along, inset)
    place = np.ones((len(along), 4))
    place[:, :3] = member.start + along[:, None] * (member.end - member.start)
    out = np.einsum("n,ni,nj->ij", length * area, place, place)
    out[:3, :3] += np.einsum("n,nij->ij", length, second)
    return out


def _steel(member: ClosedMember) -> NDArray:
    """Return the moments (4, 4) of the walls and end plates [kg, kg m, kg m²]."""
    out = _moments(member) - _moments(member, inset=member.wall)
    thin = member.wall / float(member.length)
    for share, end in zip(member.plated, ((0.0, thin), (1.0 - thin, 1.0)), strict=True):
        out = out + share * _moments(member, end, member.wall)
    return STEEL_DENSITY * out


def _ballast(members: Sequence[ClosedMember], mass: float, density: float) -> tuple[float, NDArray]:
    """Return the level [m] of a mass of ballast, and its moments (4, 4)."""
    tanks = [m for m in members if m.ballast]

    def filled(level: float) -> NDArray:
        return density * sum((_sign(m) * _filling(m, level) for m in tanks), start=np.zeros((4, 4)))

    heights = [z for m in tanks for z in _reach(m)]
    low, high = min(heights), max(heights)
    if mass < 0:
        raise ValueError(
            f"steel and turbine weigh {-mass / 1e3:.0f} t more than the water that the hull "
            "displaces; take a larger draft, larger columns or thinner walls"
        )
    if mass > filled(high)[3, 3]:
        raise ValueError(
            f"{mass / 1e3:.0f} t of ballast of {density:g} kg/m3 do not fit into the hull, only "
            f"{filled(high)[3, 3] / 1e3:.0f} t; take a denser ballast or a smaller draft"
        )
    level = brentq(lambda z: filled(z)[3, 3] - mass, low, high, xtol=1e-6)
    return float(level), filled(level)


def _reach(member: ClosedMember) -> tuple[float, float]:
    """Return the lowest and the highest point of a member [m]."""
    half = 0.0 if member.upright else _height(member) / 2
    return member.start[2] - half, member.end[2] + half


def _height(member: ClosedMember) -> float:
    """Return the height of a pontoon's section [m]."""
    return float(member.diameter) if member.sides is None else member.sides[1]


def _filling(member: ClosedMember, level: float) -> NDArray:
    """Return the moments (4, 4) of what is inside a member below a level [m], of unit density."""
    low, high = _reach(member)
    share = float(np.clip((level - low) / (high - low), 0.0, 1.0))
    inset = _sign(member) * member.wall
    if member.upright:
        return _moments(member, (0.0, share), inset)
    sunk = np.array([0.0, 0.0, -(1 - share) * _height(member) / 2])
    lower = replace(member, start=member.start + sunk, end=member.end + sunk)
    return share * _moments(lower, inset=inset)


def member_plating(members: Sequence[ClosedMember]) -> tuple[Plating, ...]:
    """Return the steel of members by the thickness of their walls."""
    walls = dict.fromkeys(m.wall for m in members)
    return tuple(
        Plating(
            name=f"walls of {1e3 * wall:g} mm",
            area=sum(float(_steel(m)[3, 3]) for m in members if m.wall == wall)
            / (STEEL_DENSITY * wall),
            thickness=wall,
        )
        for wall in walls
    )


def _body(moments: NDArray) -> RigidBody:
    """Return the rigid body with these moments (4, 4)."""
    mass = float(moments[3, 3])
    centre = moments[:3, 3] / mass
    second = moments[:3, :3] - mass * np.outer(centre, centre)
    return RigidBody(mass=mass, centre=centre, inertia=np.trace(second) * np.eye(3) - second)


def _waterplane(member: ClosedMember) -> NDArray:
    """Return the integral (3, 3) of (x, y, 1) times itself over a member's section at still
    water.
    """
    low, high = member.start[2], member.end[2]
    if not low < 0 < high:
        return np.zeros((3, 3))
    along = np.array([low / (low - high)])
    area, second = _section(member, along, 0.0)
    place = np.append((member.start + along * (member.end - member.start))[:2], 1.0)
    out = area[0] * np.outer(place, place)
    out[:2, :2] += second[0, :2, :2]
    return out * float(member.length) / (high - low)


def _stiffness(plane: NDArray, weight: float) -> NDArray:
    """Return the stiffness (6, 6) of a waterplane in water of a specific weight [N/m³]."""
    out = np.zeros((6, 6))
    out[2, 2], out[2, 3], out[2, 4] = plane[2, 2], plane[1, 2], -plane[0, 2]
    out[3, 3], out[4, 4], out[3, 4] = plane[1, 1], plane[0, 0], -plane[0, 1]
    return weight * (out + np.triu(out, 1).T)
