"""What a semisubmersible weighs and how it floats: steel, ballast, hydrostatics, inertia and
stability.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import lru_cache

import numpy as np

from model.design.hull import (
    STEEL_DENSITY,
    Semisubmersible,
    brace_axes,
    geometry_problems,
    hull_members,
    reasons,
    wetted_members,
)
from model.structure.turbine import RigidBody


@dataclass(frozen=True, kw_only=True)
class TurbineMass:
    """Tower, nacelle and rotor together.

    Attributes
    ----------
    mass : float
        [kg]
    height : float
        Height of their centre of mass above still water [m].
    forward : float
        Their centre of mass from the tower axis, along x [m].
    """

    mass: float
    height: float
    forward: float = 0.0


@dataclass(frozen=True, eq=False, kw_only=True)
class Part:
    """Bodies placed evenly around the vertical axis, of one hull or of an array (...).

    Attributes
    ----------
    mass : (...) array
        [kg]
    height : (...) array
        Height of their centre of mass [m].
    horizontal, vertical : (...) array
        Moments of inertia about the x or y axis and about the z axis [kg m²].
    """

    name: str
    mass: np.ndarray
    height: np.ndarray
    horizontal: np.ndarray
    vertical: np.ndarray


def tubes(name: str, density, outer, inner, start, end, count: int) -> Part:
    """Return equal tubes placed evenly around the vertical axis.

    Parameters
    ----------
    density : (...) array
        [kg/m³]
    outer, inner : (...) array
        Radii [m]; an inner radius of 0 is a solid cylinder.
    start, end : (..., 3) array
        Ends of one of them [m].
    count : int
        Number of tubes, three or more, or 1 for one on the axis.
    """
    start, end = np.broadcast_arrays(np.asarray(start, dtype=float), np.asarray(end, dtype=float))
    length = np.linalg.norm(end - start, axis=-1)
    mass = count * density * np.pi * (np.square(outer) - np.square(inner)) * length
    square = (start**2 + start * end + end**2) / 3
    section = (np.square(outer) + np.square(inner)) / 4
    upright = (end - start)[..., 2] ** 2 / np.maximum(length**2, 1e-300)
    flat = square[..., 0] + square[..., 1]
    return Part(
        name=name,
        mass=mass,
        height=(start + end)[..., 2] / 2,
        horizontal=mass * (flat / 2 + square[..., 2] + section * (1.5 - upright / 2)),
        vertical=mass * (flat + section * (1 + upright)),
    )


def _combined(name: str, parts: Sequence[Part]) -> Part:
    """Return several parts as one."""
    mass = sum((p.mass for p in parts), start=np.zeros(()))
    moment = sum((p.mass * p.height for p in parts), start=np.zeros(()))
    return Part(
        name=name,
        mass=mass,
        height=moment / np.where(mass == 0, 1.0, mass),
        horizontal=sum((p.horizontal for p in parts), start=np.zeros(())),
        vertical=sum((p.vertical for p in parts), start=np.zeros(())),
    )


@lru_cache(maxsize=8)
def steel_parts(hull: Semisubmersible) -> tuple[Part, ...]:
    """Return the steel of a hull: plates on every surface, tubes for pontoons and braces.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).

    Returns
    -------
    tuple of Part
        Several share a name: "Side columns", "Heave plates", "Main column" or "Braces".
    """
    t, tc = hull.column_wall, hull.central_wall
    column, plate, central = (
        d / 2 for d in (hull.diameter, hull.plate_diameter, hull.central_diameter)
    )
    keel, shelf = -hull.draft, hull.plate_height - hull.draft
    top, deck = hull.column_freeboard, hull.central_freeboard
    upright = (
        ("Side columns", column, column - t, shelf, top),
        ("Side columns", column, 0.0, top - t, top),
        ("Heave plates", plate, plate - t, keel, shelf),
        ("Heave plates", plate, 0.0, keel, keel + t),
        ("Heave plates", plate, column, shelf - t, shelf),
        ("Main column", central, central - tc, keel, deck),
        ("Main column", central, 0.0, deck - tc, deck),
        ("Main column", central, 0.0, keel, keel + tc),
    )
    brace = hull.brace_diameter / 2
    braces = [
        tubes("Braces", STEEL_DENSITY, brace, brace - hull.brace_wall, start, end, hull.columns)
        for _, start, end in brace_axes(hull)
    ]
    return (*(_upright(hull, STEEL_DENSITY, *row) for row in upright), *braces)


def _upright(hull: Semisubmersible, density, name: str, outer, inner, bottom, top) -> Part:
    """Return upright tubes: the main column, or one a column."""
    central = name == "Main column"
    start, end = (
        np.stack(np.broadcast_arrays(0.0 if central else hull.radius, 0.0, z), axis=-1)
        for z in (bottom, top)
    )
    return tubes(name, density, outer, inner, start, end, 1 if central else hull.columns)


def _ballast_part(hull: Semisubmersible, mass) -> tuple[Part, np.ndarray, np.ndarray]:
    """Return ballast that fills heave plates and columns from the bottom up.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).
    mass : (...) array
        Of the ballast [kg].

    Returns
    -------
    Part
    (...) array
        Level of the ballast above the keel [m].
    (...) array
        Mass of ballast that fits into the hull [kg].
    """
    rho, t, keel = hull.ballast_density, hull.column_wall, -hull.draft
    wide, narrow = hull.plate_diameter / 2 - t, hull.diameter / 2 - t
    floor, shelf = keel + t, keel + hull.plate_height - t
    in_plates, in_columns = (hull.columns * rho * np.pi * r**2 for r in (wide, narrow))  # per metre
    full = in_plates * (shelf - floor)
    low = np.minimum(mass, full)
    first, second = floor + low / in_plates, shelf + (mass - low) / in_columns
    ballast = _combined(
        "ballast",
        [
            _upright(hull, rho, "in heave plates", wide, 0.0, floor, first),
            _upright(hull, rho, "in columns", narrow, 0.0, shelf, second),
        ],
    )
    level = np.where(mass > full, second, first) - keel
    return ballast, level, full + in_columns * (hull.column_freeboard - t - shelf)


def displaced(hull: Semisubmersible) -> tuple[np.ndarray, np.ndarray]:
    """Return the displaced volume.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).

    Returns
    -------
    (...) array
        Volume [m³].
    (...) array
        Height of its centre [m].
    """
    members = wetted_members(hull)
    volumes = [np.pi / 4 * m.diameter**2 * m.length for m in members]
    volume = np.asarray(sum(volumes))
    moment = sum(v * (m.start + m.end)[..., 2] / 2 for v, m in zip(volumes, members, strict=True))
    return volume, moment / volume


def waterplane(hull: Semisubmersible) -> tuple[np.ndarray, np.ndarray]:
    """Return the waterplane.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).

    Returns
    -------
    (...) array
        Area [m²].
    (...) array
        Second moment about a horizontal axis [m⁴].
    """
    area, moment = np.zeros((2, *hull.shape))
    for m in hull_members(hull):
        pierces = (m.start[..., 2] < 0) & (m.end[..., 2] > 0)
        if not pierces.any():
            continue
        rise = np.where(pierces, (m.end - m.start)[..., 2], 1.0)
        centre = m.start - (m.start[..., 2] / rise)[..., None] * (m.end - m.start)
        section = np.where(pierces, np.pi / 4 * m.diameter**2 * m.length / rise, 0.0)
        area = area + section
        moment = moment + section * ((centre[..., :2] ** 2).sum(-1) / 2 + m.diameter**2 / 16)
    return area, moment


@dataclass(frozen=True, eq=False, kw_only=True)
class FloatingHull:
    """A hull ballasted to float at its draft, or an array of them (...).

    Attributes
    ----------
    volume : (...) array
        Displaced volume [m³].
    centre_of_buoyancy : (...) array
        Its height [m].
    waterplane_area : (...) array
        [m²]
    waterplane_moment : (...) array
        Second moment of the waterplane about a horizontal axis [m⁴].
    steel_mass, ballast_mass, mass : (...) array
        Of steel, of ballast and of both, the platform [kg].
    ballast_level : (...) array
        Above the keel [m].
    centre_of_mass : (...) array
        Height of the platform's centre of mass [m].
    inertia : (..., 3) array
        Moments of inertia of the platform about its centre of mass: roll, pitch, yaw [kg m²].
    metacentric_height : (...) array
        Of platform and turbine together [m].
    problems : tuple of ((...) array of bool, (...) array of str)
        Hulls that do not float upright, and the reasons.
    """

    hull: Semisubmersible
    volume: np.ndarray
    centre_of_buoyancy: np.ndarray
    waterplane_area: np.ndarray
    waterplane_moment: np.ndarray
    steel_mass: np.ndarray
    ballast_mass: np.ndarray
    mass: np.ndarray
    ballast_level: np.ndarray
    centre_of_mass: np.ndarray
    inertia: np.ndarray
    metacentric_height: np.ndarray
    problems: tuple[tuple[np.ndarray, np.ndarray], ...] = ()

    @property
    def possible(self) -> np.ndarray:
        """Whether each hull (...) floats upright at its draft."""
        bad = np.zeros(self.hull.shape, dtype=bool)
        for mask, _ in self.problems:
            bad = bad | mask
        return ~bad


def float_hull(
    hull: Semisubmersible,
    turbine: TurbineMass,
    *,
    mooring_pull=0.0,
    density: float = 1025.0,
    gravity: float = 9.80665,
) -> FloatingHull:
    """Return a hull ballasted to float at its draft under a turbine and moorings.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).
    mooring_pull : (...) array
        Downward pull of the mooring lines [N].
    density : float
        Of the water [kg/m³].
    gravity : float
        [m/s²]

    Raises
    ------
    ValueError
        When a single hull cannot float upright; of an array, `possible` and `problems` tell.
    """
    steel = _combined("steel", steel_parts(hull))
    volume, buoyancy_height = displaced(hull)
    area, moment = waterplane(hull)
    mass = density * volume - turbine.mass - np.asarray(mooring_pull) / gravity
    ballast_mass = mass - steel.mass
    ballast, level, room = _ballast_part(hull, np.maximum(ballast_mass, 0.0))
    body = _combined("platform", [steel, ballast])
    lateral = body.horizontal - body.mass * body.height**2
    total = body.mass + turbine.mass
    centre = (body.mass * body.height + turbine.mass * turbine.height) / total
    metacentric = moment / volume + buoyancy_height - centre
    out = FloatingHull(
        hull=hull,
        volume=volume,
        centre_of_buoyancy=buoyancy_height,
        waterplane_area=area,
        waterplane_moment=moment,
        steel_mass=steel.mass,
        ballast_mass=ballast_mass,
        mass=mass,
        ballast_level=level,
        centre_of_mass=body.height,
        inertia=np.stack(np.broadcast_arrays(lateral, lateral, body.vertical), axis=-1),
        metacentric_height=metacentric,
        problems=(
            *geometry_problems(hull),
            *_flotation_problems(hull, ballast_mass, room, metacentric),
        ),
    )
    if hull.shape == () and not out.possible:
        raise ValueError(
            "the hull cannot float upright as described: "
            + "; ".join(str(text) for mask, text in out.problems if mask)
        )
    return out


def _flotation_problems(
    hull: Semisubmersible, ballast, room, metacentric
) -> Iterator[tuple[np.ndarray, np.ndarray]]:
    """Yield what keeps a hull that can be built from floating upright, as `geometry_problems`."""
    yield reasons(
        hull,
        ballast < 0,
        "steel and turbine weigh {:.3g} kg more than the displaced water; take a larger diameter or"
        " draft",
        -ballast,
    )
    yield reasons(
        hull,
        ballast > room,
        "ballast of {:.3g} kg does not fit below the columns' tops ({:.3g} kg); take a heavier "
        "ballast or a smaller hull",
        ballast,
        room,
    )
    yield reasons(
        hull,
        metacentric <= 0,
        "the metacentric height is {:.2f} m; take a larger radius or diameter, or denser ballast",
        metacentric,
    )


def hydrostatic_stiffness(
    floating: FloatingHull, *, density: float = 1025.0, gravity: float = 9.80665
) -> np.ndarray:
    """Return the hydrostatic stiffness of buoyancy about the origin, without weight.

    Parameters
    ----------
    floating : FloatingHull
        One hull or an array (...).
    density : float
        Of the water [kg/m³].
    gravity : float
        [m/s²]

    Returns
    -------
    (..., 6, 6) array
        [N/m, N/rad, N m/rad]
    """
    out = np.zeros((*floating.hull.shape, 6, 6))
    out[..., 2, 2] = floating.waterplane_area
    out[..., 3, 3] = out[..., 4, 4] = (
        floating.waterplane_moment + floating.volume * floating.centre_of_buoyancy
    )
    return density * gravity * out


def platform_body(floating: FloatingHull) -> RigidBody:
    """Return the platform, steel and ballast without turbine, as a rigid body.

    Parameters
    ----------
    floating : FloatingHull
        One hull.

    Raises
    ------
    ValueError
        For an array of hulls.
    """
    if floating.hull.shape != ():
        raise ValueError(f"one hull is needed, these are {floating.hull.shape}")
    return RigidBody(
        mass=float(floating.mass),
        centre=np.array([0.0, 0.0, float(floating.centre_of_mass)]),
        inertia=np.diag(floating.inertia),
    )
