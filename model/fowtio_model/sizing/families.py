"""Hulls from their main dimensions: semisubmersible, spar, barge and tension-leg platform.

Lengths are in metres. The first fairlead, and the first offset column, lie upwind at -x.

Source: Source thesis.

Theory: docs/how-to/new_floaters.md#standard-hulls-and-windio-files
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import pairwise

import numpy as np

from fowtio_model.conventions import even_angles
from fowtio_model.sizing.hull import Hull, Member

# Drag coefficients. Those of semisubmersibles are OC4's at every size (NREL/TP-5000-60601).
COLUMN_DRAG, PLATE_DRAG, CENTRAL_DRAG, BRACE_DRAG = 0.61, 0.68, 0.56, 0.63
PLATE_AXIAL_DRAG = 9.6
CYLINDER_DRAG = 0.6  # NREL/TP-500-47535
SQUARE_DRAG = 2.2  # DNV-RP-C205, appendix E
KEEL_AXIAL_DRAG = 2 * 1.12  # disc across the flow (DNV-RP-C205, appendix E), as HydroDyn's AxCd


def ring(radius: float, elevation: float, count: int, first: float = np.pi) -> np.ndarray:
    """Return points (count, 3) evenly spaced around the tower axis, from an azimuth [rad]."""
    angle = first + even_angles(count)
    x, y = np.round([np.cos(angle), np.sin(angle)], 14)  # 0 and 0.5 exactly
    return np.column_stack([radius * x, radius * y, np.full(count, elevation)])


def semisubmersible(
    diameter: float,
    radius: float,
    draft: float,
    *,
    plate_ratio: float = 2.0,
    plate_height: float = 6.0,
    central_diameter: float = 8.3,
    column_freeboard: float = 12.0,
    central_freeboard: float = 10.0,
    brace_diameter: float = 1.6,
    column_wall: float = 0.033,
    central_wall: float = 0.030,
    brace_wall: float = 0.0175,
    pontoon_width: float | None = None,
    pontoon_height: float | None = None,
    columns: float = 3,
) -> Hull:
    """Return a semisubmersible in the layout of OC4.

    The defaults are those of the 10 MW platforms of the thesis, which does not state wall
    thicknesses. Columns and heave plates of 33 mm reproduce its costs within 5 % and its mean pitch
    angles within 4 %. The fairleads lie on the upper outer edge of the heave plates.

    Source: Robertson et al. (2014); Source thesis.

    Parameters
    ----------
    diameter, radius : float
        Diameter of the offset columns, and the distance of their axes from the tower axis.
    draft : float
        Depth of the keel.
    plate_ratio : float
        Diameter of the heave plates over that of the columns.
    plate_height : float
        Height of the heave plates, the base columns of OC4.
    central_diameter, brace_diameter : float
        Diameter of the column under the tower, and of the braces and tubular pontoons.
    column_freeboard, central_freeboard : float
        Height of the offset columns and of the central one above still water.
    column_wall, central_wall, brace_wall : float
        Wall thickness of offset columns and heave plates, of the central column, and of the braces.
    columns : float
        Number of offset columns, a whole number of at least 3.
    pontoon_width, pontoon_height : float, optional
        Section of rectangular pontoons at the keel. They replace all braces except the upper radial
        ones.

    Raises
    ------
    ValueError
        With all reasons why the members do not fit together, one per line.
    """
    # At this point, the local variables are just the arguments.
    dimensions = {name: value for name, value in locals().items() if value is not None}
    problems = list(_semisubmersible_problems(dimensions))
    if problems:
        raise ValueError("\n".join(problems))
    around = partial(ring, count=int(columns))
    plate_diameter = plate_ratio * diameter
    plate_top = plate_height - draft

    # A column and its heave plate form one tank: only the ring around the column is plated.
    # `plated` holds the closed fractions of a member's bottom and top.
    tank = partial(Member, wall=column_wall, ballast=True)
    column = partial(tank, part="Side columns", diameter=diameter, drag=COLUMN_DRAG, plated=(0, 1))
    plate = partial(
        tank,
        part="Heave plates",
        diameter=plate_diameter,
        drag=PLATE_DRAG,
        axial_drag=PLATE_AXIAL_DRAG,
        plated=(1.0, 1 - plate_ratio**-2),
    )

    central = cylinder("central column", -draft, central_freeboard, central_diameter, CENTRAL_DRAG)
    members = [replace(central, part="Main column", wall=central_wall)]
    keels, joints, tops = (around(radius, z) for z in (-draft, plate_top, column_freeboard))
    axes = zip(keels, joints, tops, strict=True)
    for k, (keel, joint, top) in enumerate(axes, start=1):
        members.append(column(name=f"column {k}", start=joint, end=top))
        members.append(plate(name=f"heave plate {k}", start=keel, end=joint))
    return Hull(
        members=(*members, *_braces(dimensions)),
        fairleads=around(radius + plate_diameter / 2, plate_top),
        family="semi",
        dimensions=dimensions,
    )


def _braces(size: dict[str, float]) -> Iterator[Member]:
    """Yield the pontoons and braces of a semisubmersible; they end on the walls of the columns.

    `size` holds the arguments of `semisubmersible` by name.
    """
    around = partial(ring, count=int(size["columns"]))
    radius, draft = size["radius"], size["draft"]
    column_radius, central_radius = size["diameter"] / 2, size["central_diameter"] / 2
    plate_radius = size["plate_ratio"] * column_radius
    low = size["plate_height"] / 2 - draft  # elevations of the lower and upper pontoons
    high = size["central_freeboard"]

    def between_columns(gap: float, elevation: float) -> tuple[np.ndarray, np.ndarray]:
        """Return starts and ends of tubes between adjacent columns, a `gap` from their axes."""
        first = around(radius, elevation)
        to_next = np.roll(first, -1, axis=0) - first
        step = gap * to_next / np.linalg.norm(to_next[0])
        return first + step, first + to_next - step

    axes = {
        "lower delta pontoons": between_columns(plate_radius, low),
        "lower Y pontoons": (around(central_radius, low), around(radius - plate_radius, low)),
        "upper delta pontoons": between_columns(column_radius, high),
        "upper Y pontoons": (around(central_radius, high), around(radius - column_radius, high)),
        "cross braces": (  # at the heights of OC4's joints
            around(central_radius, 0.633 * size["plate_height"] - draft),
            around(radius - column_radius, high - 0.87),
        ),
    }
    rectangular = "pontoon_width" in size
    for name in ["upper Y pontoons"] if rectangular else axes:
        yield from _tubes(name, *axes[name], size["brace_diameter"], size["brace_wall"])
    if rectangular:
        level = size["pontoon_height"] / 2 - draft
        ends = around(central_radius, level), around(radius - column_radius, level)
        for tube in _tubes("pontoon", *ends, size["pontoon_height"], size["column_wall"]):
            tank = replace(tube, part="Pontoons", ballast=True)
            yield _rectangular(tank, size["pontoon_width"], size["pontoon_height"])


def _semisubmersible_problems(size: dict[str, float]) -> Iterator[str]:
    """Yield a message for each reason why the dimensions in `size` give no semisubmersible."""
    wrong = [name for name, value in size.items() if not value > 0]
    if wrong:
        yield from (f"{name} is {size[name]:g}; it must be positive" for name in wrong)
        return
    diameter, radius, draft, columns = (size[n] for n in ("diameter", "radius", "draft", "columns"))
    plate_diameter = size["plate_ratio"] * diameter
    plates = f"heave plates of {plate_diameter:.1f} m"
    if columns < 3 or columns % 1:
        yield f"columns is {columns:g}; a semisubmersible has a whole number of 3 or more"
    if draft <= size["plate_height"]:
        yield (
            f"the draft {draft:.1f} m is not above the heave plates' height "
            f"{size['plate_height']:.1f} m; take a larger draft"
        )
    spacing = 2 * radius * np.sin(np.pi / columns)  # of the axes of adjacent columns
    if plate_diameter >= spacing:
        yield (
            f"{plates} overlap each other at a radius of {radius:.1f} m; take a larger radius or "
            "smaller plates"
        )
    if plate_diameter + size["central_diameter"] >= 2 * radius:
        yield (
            f"{plates} reach the central column at a radius of {radius:.1f} m; take a larger radius"
        )
    if plate_diameter < diameter:
        yield f"{plates} are narrower than their columns of {diameter:.1f} m"
    if 2 * size["column_wall"] >= diameter:
        yield f"walls of {size['column_wall']:.3f} m fill the columns of {diameter:.1f} m"
    if ("pontoon_width" in size) != ("pontoon_height" in size):
        yield "pontoon_width and pontoon_height belong together"


def oc4(power_ratio: float = 1.0, central_diameter: float = 6.5) -> Hull:
    """Return the DeepCwind semisubmersible of OC4, scaled to a multiple of its 5 MW.

    Lengths grow with the square root of the power. Walls, braces and the `central_diameter` [m]
    keep their size. The ballast is concrete, as in the thesis; OC4 has sea water.

    Source: Robertson et al. (2014); Source thesis, equation 6.1.
    """
    scale = float(np.sqrt(power_ratio))
    return semisubmersible(
        diameter=12.0 * scale,
        radius=50.0 / 3**0.5 * scale,  # the columns are 50 m apart
        draft=20.0 * scale,
        plate_height=6.0 * scale,
        column_freeboard=12.0 * scale,
        central_freeboard=10.0 * scale,
        central_diameter=central_diameter,
        column_wall=0.06,
    )


def spar(
    profile: Sequence[Sequence[float]],
    *,
    freeboard: float = 10.0,
    wall: float = 0.05,
    fairlead_depth: float | None = None,
) -> Hull:
    """Return a spar as a stack of cylinders and cones on the tower axis.

    Parameters
    ----------
    profile : (points, 2) sequence
        Radius and elevation of its corners from still water down.
    freeboard, wall : float
        Height of the top above still water, and wall thickness.
    fairlead_depth : float, optional
        Depth of the three fairleads; by default 60 % of the draft.
    """
    frusta = _spar_frusta(profile, freeboard)
    members = []
    for k, ((top_radius, top), (bottom_radius, bottom)) in enumerate(frusta, start=1):
        at_deck, at_keel = k == 1, k == len(frusta)
        member = replace(
            cylinder(f"spar {k}", bottom, top, 2 * bottom_radius),
            end_diameter=2 * top_radius,
            plated=(at_keel, at_deck),
            axial_drag=KEEL_AXIAL_DRAG if at_keel else 0.0,
            wall=wall,
            ballast=True,
        )
        members.append(member)

    radii, elevations = np.array(profile, dtype=float)[::-1].T  # from the keel up
    level = 0.6 * elevations[0] if fairlead_depth is None else -fairlead_depth
    fairleads = ring(float(np.interp(level, elevations, radii)), level, count=3)
    return Hull(members=tuple(members), fairleads=fairleads, family="spar")


def _spar_frusta(
    profile: Sequence[Sequence[float]], freeboard: float
) -> list[tuple[Sequence[float], Sequence[float]]]:
    """Return the upper and lower corner of each frustum of a spar, from the freeboard [m] down.

    A corner is a radius and an elevation [m]. `profile` lists those from still water down.
    """
    # Horizontal steps need no member.
    elevation = 1
    frusta = [
        (upper, lower) for upper, lower in pairwise(profile) if upper[elevation] > lower[elevation]
    ]

    # The top one is extended to the freeboard.
    (waterline_radius, _), below = frusta[0]
    radius_below, z_below = below
    if waterline_radius == radius_below:
        frusta[0] = ((waterline_radius, freeboard), below)
    else:  # The cone continues a little, so that no joint lies at still water.
        slope = (radius_below - waterline_radius) / z_below
        rise = 0.1 * min(freeboard, waterline_radius / abs(slope))
        joint_radius = waterline_radius + slope * rise
        joint = (joint_radius, rise)
        frusta[:1] = [((joint_radius, freeboard), joint), (joint, below)]
    return frusta


def barge(
    length: float,
    width: float,
    draft: float,
    *,
    moonpool: float = 0.0,
    moonpool_cap: float | None = None,
    freeboard: float = 10.0,
    wall: float = 0.05,
) -> Hull:
    """Return a rectangular barge with its length along x, and three fairleads at the keel.

    Parameters
    ----------
    length, width, draft : float
        Sides along x and y, and depth of the keel.
    freeboard, wall : float
        Height of the deck above still water, and wall thickness.
    moonpool, moonpool_cap : float
        Side of a square opening in the middle, and the depth of a deck that closes it.
    """
    box = replace(cylinder("barge", -draft, freeboard, width), wall=wall, ballast=True)
    members = [_rectangular(replace(box, axial_drag=KEEL_AXIAL_DRAG), length, width)]
    if moonpool:
        end = box.end if moonpool_cap is None else np.array([0.0, 0.0, -moonpool_cap])
        opening = replace(box, name="moonpool", end=end, hole=True, plated=(0, 0))
        members.append(_rectangular(opening, moonpool, moonpool))
    fairleads = ring(min(length, width) / 2, -draft, count=3)
    return Hull(members=tuple(members), fairleads=fairleads, family="barge")


def tension_leg_platform(
    diameter: float,
    draft: float,
    *,
    pontoon_length: float = 0.0,
    pontoon_diameter: float = 0.0,
    pontoon_depth: float | None = None,
    pontoons: int = 4,
    freeboard: float = 10.0,
    wall: float = 0.05,
) -> Hull:
    """Return a column with radial pontoons, at whose ends the tendons are attached.

    Parameters
    ----------
    diameter, draft : float
        Diameter of the column, and depth of its keel.
    pontoon_length, pontoon_diameter : float
        Size of the pontoons. The length counts from the wall of the column, and is 0 for none.
    pontoon_depth : float, optional
        Depth of their axes. By default they are flush with the keel.
    pontoons : int
        Number of pontoons and of tendons.
    freeboard, wall : float
        Height of the column above still water, and wall thickness of all members.
    """
    members = [replace(cylinder("column", -draft, freeboard, diameter), wall=wall, ballast=True)]
    reach = diameter / 2 + pontoon_length
    fairlead_depth = draft
    if pontoon_length:
        depth = pontoon_depth if pontoon_depth else draft - pontoon_diameter / 2
        fairlead_depth = depth + pontoon_diameter / 2  # on the underside of the pontoons
        first = np.pi % (2 * np.pi / pontoons)  # one pontoon points upwind, to the first fairlead
        starts, ends = (ring(r, -depth, pontoons, first) for r in (diameter / 2, reach))
        tubes = _tubes("pontoon", starts, ends, pontoon_diameter, wall)
        members += [replace(tube, part="Pontoons", plated=(0, 1)) for tube in tubes]
    fairleads = ring(reach, -fairlead_depth, pontoons)
    return Hull(members=tuple(members), fairleads=fairleads, family="tlp")


def cylinder(
    name: str, bottom: float, top: float, diameter: float, drag: float = CYLINDER_DRAG
) -> Member:
    """Return a member on the tower axis between two elevations."""
    start, end = np.array([[0.0, 0.0, bottom], [0.0, 0.0, top]])
    return Member(name=name, start=start, end=end, diameter=diameter, drag=drag)


def _tubes(
    name: str, starts: np.ndarray, ends: np.ndarray, diameter: float, wall: float
) -> list[Member]:
    """Return numbered members with open ends between points (points, 3)."""
    tube = partial(Member, part="Braces", diameter=diameter, drag=BRACE_DRAG, wall=wall)
    return [
        tube(name=f"{name} {k}", start=start, end=end, plated=(0, 0))
        for k, (start, end) in enumerate(zip(starts, ends, strict=True), start=1)
    ]


def _rectangular(member: Member, first: float, second: float) -> Member:
    """Return a member with a rectangular section, and the mean drag of its two directions."""
    diameter = float(np.sqrt(4 / np.pi * first * second))
    drag = SQUARE_DRAG * (first + second) / 2 / diameter
    return replace(member, sides=(first, second), diameter=diameter, drag=drag)
