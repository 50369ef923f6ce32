"""Station keeping of a new hull: design load, fairleads, and lines or tendons."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.design.floater.turbine import Turbine
from fowtio.design.hull.file import HullFile, stated_line
from fowtio.errors import ModelError
from fowtio_model.mooring.system import mooring_state
from fowtio_model.sizing.hull import Hull
from fowtio_model.sizing.lines import balanced_centre, main_heading, spread_mooring
from fowtio_model.sizing.rope_moorings import PRETENSION, SYSTEMS, rope_mooring
from fowtio_model.sizing.station_keeping import (
    StationKeeping,
    catenary_mooring,
    existing_mooring,
    given_mooring,
    tendon_mooring,
    turned_mooring,
    turned_points,
)


def design_heading(file: HullFile, hull: Hull, turbine: Turbine) -> float:
    """Return the heading [rad] of the design load, which has the line nearest to the tower upwind.

    Raises
    ------
    ValueError
        The hull has no fairleads that surround it.
    """
    if not len(hull.fairleads):
        raise ValueError("the hull has no moorings; name its fairleads")
    tower = turbine.structure.reference_point[:2]
    if file.lines is None:
        return main_heading(hull.fairleads, balanced_centre(hull.fairleads)[:2], tower)
    system = file.lines.system
    anchors = system.position[system.points["fixed"]]
    return main_heading(anchors, hull.fairleads[:, :2].mean(axis=0), tower)


def water_load(file: HullFile, hull: Hull, current: float, height: float, heading: float) -> float:
    """Return the steady force [N] of a current [m/s] and of waves of a significant height [m].

    The waves are taken as short, so that each column reflects them: 2/3 ρ g a ζ² (Havelock 1940).
    """
    density, gravity = file.bem["density"], file.bem["gravity"]
    drag = sum(member.drag_area(heading) for member in hull.wetted)
    # The mean square of the wave amplitude ζ is Hs² / 8.
    drift = sum(
        density * gravity * radius * height**2 / 12 for *_, radius in hull.waterline_circles
    )
    return float(density / 2 * drag * current**2 + drift)


def propose_moorings(
    file: HullFile, hull: Hull, turbine: Turbine, load: float, heading: float
) -> StationKeeping:
    """Return lines or tendons that hold a steady load [N] with a heading [rad].

    Raises
    ------
    ValueError
        No lines hold the load.
    """
    # The rules for the lines assume a load along +x, so they see the floater turned.
    if file.lines is not None:
        system = replace(file.lines.system, **file.water)
        given = existing_mooring(turned_mooring(system, -heading), file.lines.sections, load)
        return replace(given, mooring=system, heading=heading)
    _require_applicable(file.mooring, hull)
    # They also assume that the lines balance each other about the origin.
    centre = balanced_centre(hull.fairleads)
    fairleads = turned_points(hull.fairleads - centre, -heading)
    return _centred_moorings(file, hull, fairleads, turbine, load).turned(heading).moved(centre)


def _centred_moorings(
    file: HullFile, hull: Hull, fairleads: np.ndarray, turbine: Turbine, load: float
) -> StationKeeping:
    water, settings = file.water, file.mooring
    if settings["system"] in SYSTEMS:  # taut or semi-taut polyester ropes
        return rope_mooring(
            fairleads,
            load,
            settings["system"],
            offset=settings["offset"] * water["depth"],
            anchor_radius=settings["anchor_radius"],
            diameter=settings["line_diameter"],
            chain_diameter=settings["chain_diameter"],
            pretension=settings["rope_pretension"] or PRETENSION,
            **water,
        )
    if hull.family == "tlp" or settings["system"] == "tendons":
        buoyancy = water["density"] * water["gravity"] * hull.volume
        thrust_arm = turbine.structure.hub_height - fairleads[0, 2]
        return tendon_mooring(
            fairleads,
            load,
            thrust_arm,
            settings["pretension"] * buoyancy,
            diameter=settings["line_diameter"],
            **water,
        )

    # Catenary lines are sized for the allowed offset, unless the file gives anchors and length.
    layout = {"anchor_radius": settings["anchor_radius"], "length": settings["line_length"]}
    if None in layout.values():
        return catenary_mooring(
            fairleads,
            load,
            offset=settings["offset"] * water["depth"],
            diameter=settings["line_diameter"],
            **water,
        )
    if settings["line_mass"]:
        stated, section = stated_line(settings)
        return existing_mooring(
            spread_mooring(fairleads, **layout, line=stated, **water), (section,), load
        )
    line = {"kind": settings["line"], "diameter": settings["line_diameter"]}
    return given_mooring(fairleads, load, **layout, **line, **water)


def _require_applicable(settings: dict, hull: Hull) -> None:
    """Raise ValueError for a value of [mooring] that its system would ignore."""
    system = settings["system"]
    if hull.family == "tlp" and system in SYSTEMS:
        raise ValueError("a tension-leg platform has tendons; remove system from [mooring]")
    if system == "catenary" and bool(settings["anchor_radius"]) != bool(settings["line_length"]):
        raise ValueError("give both anchor_radius and line_length in [mooring], or neither")
    # Each entry is true if the file gives the value, but the system does not use it.
    ignored = {
        "line_length": system != "catenary" and settings["line_length"],
        "line_mass": system != "catenary" and settings["line_mass"],
        "line": system != "catenary" and settings["line"] != "chain",
        "chain_diameter": system not in SYSTEMS and settings["chain_diameter"],
        "rope_pretension": system != "taut" and settings["rope_pretension"],
    }
    if names := [name for name, given in ignored.items() if given]:
        raise ValueError(
            f"system {system!r} does not use {' or '.join(names)}; remove it from [mooring]"
        )


def leg_length(hull: HullFile, moorings: StationKeeping, stiffness: float) -> float:
    """Return the length of the two legs of the bridle (delta) that joins each line to the hull.

    Parameters
    ----------
    hull : HullFile
        If its table [mooring] gives the length (delta), that is returned.
    stiffness : float
        Yaw stiffness that the legs have to add [N m/rad].

    Returns
    -------
    float
        The length [m], found in steps of 5 m; 0 for lines without a bridle.

    Raises
    ------
    ModelError
        When legs would reach the seabed.
    """
    given = hull.mooring["delta"]
    if given is not None or not stiffness or not can_have_legs(hull):
        return given or 0.0
    length = 0.0
    hanging = _hanging_span(moorings)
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


def can_have_legs(hull: HullFile) -> bool:
    """Return whether each line leads from an anchor of its own to a fairlead of its own."""
    if hull.lines is None:
        return True
    system = hull.lines.system
    return (
        len(system.point_kind) == 2 * len(system.line_names) and "connect" not in system.point_kind
    )


def _hanging_span(moorings: StationKeeping) -> float:
    """Return the horizontal distance from a fairlead to where its line meets the seabed [m]."""
    way = moorings.ends("fixed") - moorings.ends("vessel")
    lying = mooring_state(moorings.mooring, np.zeros(6)).grounded_length
    lying = lying.reshape(len(way), -1).sum(axis=1)
    return float(np.min(np.hypot(way[:, 0], way[:, 1]) - lying))


def leg_stiffness(moorings: StationKeeping, length: float) -> np.ndarray:
    """Return the yaw stiffness (6, 6) of the legs that join lines to the hull.

    Both legs stay taut and turn with the hull, so that a line pulls where they meet. Its yaw
    stiffness is H r (1 + r/s), with the horizontal tension H, the distance r from the tower axis
    and the span s. The result is the increase over lines without legs.

    Parameters
    ----------
    length : float
        Length of the two legs of each bridle (delta connection) [m].

    Returns
    -------
    (6, 6) array
        Zero except for the yaw term [N m/rad].
    """
    stiffness = np.zeros((6, 6))
    if not length:
        return stiffness
    # The distances (lines,) of the anchors and of the fairleads from the centre of the fairleads
    ends = (moorings.ends(kind)[:, :2] - moorings.centre for kind in ("fixed", "vessel"))
    anchor, fairlead = (np.hypot(*points.T) for points in ends)
    pull = mooring_state(moorings.mooring, np.zeros(6)).fairlead_horizontal
    pull = pull.reshape(len(anchor), -1)[:, -1]  # the top section of each line

    def yaw(radius: np.ndarray) -> float:
        return float(np.sum(pull * radius * (1 + radius / (anchor - radius))))

    stiffness[5, 5] = yaw(fairlead + length) - yaw(fairlead)
    return stiffness
