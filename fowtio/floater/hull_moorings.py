"""How a new hull is held: the load on its moorings, fairleads, lines or tendons."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.errors import ModelError
from fowtio.floater.bem.quick import hull_columns
from fowtio.floater.turbine import Turbine
from fowtio.study.hull import HullFile
from model.design.hull import wetted
from model.design.members import ClosedMember, displaced_volume
from model.design.station_keeping import (
    StationKeeping,
    catenary_mooring,
    given_mooring,
    tendon_mooring,
)
from model.mooring.system import mooring_state


def hull_draft(hull: HullFile) -> float:
    """Return the draft of a hull [m]; 0 for a mesh."""
    return -hull.shape["profile"][-1][1] if hull.kind == "spar" else hull.shape.get("draft", 0.0)


def water_load(
    hull: HullFile, members: Sequence[ClosedMember], current: float, height: float
) -> float:
    """Return the steady force of a current and waves.

    Waves are taken as short, which columns reflect: 2/3 ρ g a ζ² a column (T. H. Havelock, 1940).

    Parameters
    ----------
    members : sequence of ClosedMember
        Of the hull.
    current : float
        [m/s]
    height : float
        Significant height of the waves [m].

    Returns
    -------
    float
        [N]
    """
    density, gravity = hull.bem["density"], hull.bem["gravity"]
    way = np.array([m.end - m.start for m in wetted(members)])
    across = np.hypot(way[:, 1], way[:, 2])
    drag = sum(m.drag * m.diameter * s for m, s in zip(wetted(members), across, strict=True))
    drift = sum(density * gravity * radius * height**2 / 12 for *_, radius in hull_columns(hull))
    return float(density / 2 * drag * current**2 + drift)


def propose_moorings(
    hull: HullFile, members: Sequence[ClosedMember], turbine: Turbine, load: float
) -> StationKeeping:
    """Return lines or tendons that hold a steady load.

    Parameters
    ----------
    members : sequence of ClosedMember
        Of the hull.
    load : float
        [N]

    Raises
    ------
    ModelError
        When none holds the load.
    """
    water = {name: hull.bem[name] for name in ("depth", "density", "gravity")}
    points, settings = _fairleads(hull), hull.mooring
    given = {"anchor_radius": settings["anchor_radius"], "length": settings["line_length"]}
    line = {"kind": settings["line"], "diameter": settings["line_diameter"]}
    try:
        if None not in given.values() and hull.kind != "tlp":
            return given_mooring(points, load, **given, **line, **water)
        if hull.kind != "tlp":
            offset = settings["offset"] * water["depth"]
            return catenary_mooring(points, load, offset=offset, **water)
        weight = water["density"] * water["gravity"] * displaced_volume(members)
        arm = turbine.structure.hub_height - points[0, 2]
        return tendon_mooring(points, load, arm, settings["pretension"] * weight, **water)
    except ValueError as error:
        raise ModelError(f"{hull.path}: {error}") from None


def _fairleads(hull: HullFile) -> np.ndarray:
    """Return the fairleads (l, 3) [m], evenly spaced around the tower axis."""
    shape, given = hull.shape, hull.mooring
    draft = hull_draft(hull)
    if hull.kind == "spar":
        depth = given["fairlead_depth"] or 0.6 * draft
        profile = np.array(shape["profile"], dtype=float)[::-1]
        radius = float(np.interp(-depth, profile[:, 1], profile[:, 0]))
    elif hull.kind == "semi":
        semi = hull.semi
        radius = float(semi.radius + semi.plate_diameter / 2)
        depth = draft - float(semi.plate_height)
    elif hull.kind == "barge":
        radius, depth = min(shape["length"], shape["width"]) / 2, draft
    else:
        radius, depth = shape["diameter"] / 2 + shape.get("pontoon_length", 0.0), draft
    radius, depth = given["fairlead_radius"] or radius, given["fairlead_depth"] or depth
    count = given["lines"] or (4 if hull.kind == "tlp" else 3)
    angle = given["first_line"] + 2 * np.pi * np.arange(count) / count
    return np.column_stack([radius * np.cos(angle), radius * np.sin(angle), np.full(count, -depth)])


def leg_length(hull: HullFile, moorings: StationKeeping, stiffness: float) -> float:
    """Return the length of the two legs in which every line ends at the hull.

    Parameters
    ----------
    hull : HullFile
        Its own length counts, if it has one.
    stiffness : float
        Yaw stiffness that the legs have to add [N m/rad].

    Returns
    -------
    float
        In whole 5 m; 0 for lines without legs [m].

    Raises
    ------
    ModelError
        When legs would reach the seabed.
    """
    given = hull.mooring["delta"]
    if given is not None or not stiffness:
        return given or 0.0
    length, hanging = 0.0, _hanging_span(moorings)
    while leg_stiffness(moorings, length)[5, 5] < stiffness:
        length += 5.0
        if length > hanging:
            raise ModelError(
                f"{hull.path}: in wind, roll and yaw are unstable unless the moorings add "
                f"{stiffness / 1e6:.0f} MN m/rad of yaw stiffness, for which legs would have to be "
                f"longer than the {hanging:.0f} m of line above the seabed; take a larger "
                "fairlead_radius, a wider hull or a smaller offset"
            )
    return length


def _hanging_span(moorings: StationKeeping) -> float:
    """Return the horizontal distance from a fairlead to where its line meets the seabed [m]."""
    mooring = moorings.mooring
    way = mooring.position[mooring.end_a] - mooring.position[mooring.end_b]
    lying = mooring_state(mooring, np.zeros(6)).grounded_length
    return float(np.min(np.hypot(way[:, 0], way[:, 1]) - lying))


def leg_stiffness(moorings: StationKeeping, length: float) -> np.ndarray:
    """Return the yaw stiffness (6, 6) of the legs that join lines to the hull.

    Both legs stay taut and turn with the hull, so that a line pulls where they meet, H r (1 + r/s)
    with r its distance from the tower axis and s the span of the line.

    Parameters
    ----------
    length : float
        Of the legs [m].

    Returns
    -------
    (6, 6) array
        [N m/rad]
    """
    out = np.zeros((6, 6))
    if not length:
        return out
    mooring = moorings.mooring
    pull = mooring_state(mooring, np.zeros(6)).fairlead_horizontal
    anchor, fairlead = (
        np.hypot(*mooring.position[end, :2].T) for end in (mooring.end_a, mooring.end_b)
    )

    def yaw(radius: np.ndarray) -> float:
        return float(np.sum(pull * radius * (1 + radius / (anchor - radius))))

    out[5, 5] = yaw(fairlead + length) - yaw(fairlead)
    return out
