"""Spread moorings of one line type: layout, line length, and the offset under a thrust.

Source: Source thesis.

Theory: docs/how-to/new_floaters.md#standard-hulls-and-windio-files
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, TypedDict

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.mooring.system import MooringState, MooringSystem, mooring_state


@dataclass(frozen=True, kw_only=True)
class LineType:
    """A kind of mooring line.

    Attributes
    ----------
    mass_per_length : float
        In air [kg/m].
    diameter : float
        Diameter of a cylinder with the line's volume [m].
    axial_stiffness : float
        EA [N].
    seabed_friction : float
        Friction coefficient [-].
    """

    mass_per_length: float
    diameter: float
    axial_stiffness: float
    seabed_friction: float = 1.0


class Water(TypedDict):
    """Keyword arguments for the water depth [m], its density [kg/m³] and gravity [m/s²]."""

    depth: float
    density: float
    gravity: float


def mooring_lines(
    anchors: ArrayLike,
    fairleads: ArrayLike,
    length: ArrayLike,
    *,
    line: LineType,
    depth: float,
    density: float = 1025.0,
    gravity: float = 9.80665,
) -> MooringSystem:
    """Return mooring lines of one kind and length between anchors and fairleads.

    Parameters
    ----------
    anchors, fairleads : (..., lines, 3) array
        Positions of both ends at zero offset [m]. Leading axes are designs.
    length : (...) array
        Unstretched length of every line [m].
    line : LineType
        The properties that all lines share.
    depth, density, gravity : float
        Water depth [m], water density [kg/m³] and acceleration of gravity [m/s²].
    """
    anchors, fairleads = np.broadcast_arrays(anchors, fairleads)
    count = anchors.shape[-2]
    per_line = np.ones(count)
    numbers = range(1, count + 1)
    return MooringSystem(
        point_names=tuple(f"{kind} {k}" for kind in ("anchor", "fairlead") for k in numbers),
        point_kind=("fixed",) * count + ("vessel",) * count,
        position=np.concatenate([anchors, fairleads], axis=-2),
        line_names=tuple(map(str, numbers)),
        end_a=np.arange(count),
        end_b=np.arange(count, 2 * count),
        length=np.asarray(length, dtype=float)[..., None] * per_line,
        depth=depth,
        gravity=gravity,
        density=density,
        **{name: value * per_line for name, value in vars(line).items()},
    )


def spread_mooring(
    fairleads: np.ndarray,
    anchor_radius: np.ndarray | float,
    length: np.ndarray | float,
    *,
    depth: float,
    **line_and_water: Any,
) -> MooringSystem:
    """Return one line from each fairlead (..., lines, 3) radially outwards to the seabed.

    The anchor radius (...) of the first line is measured from the z axis [m], and all lines have
    the same span. The `length` (...) is unstretched [m]. Further keywords are `line`, `density`
    and `gravity` of `mooring_lines`.

    Raises
    ------
    ValueError
        If the lines are not longer than the straight distance to their anchors.
    """
    straight = straight_distance(fairleads, anchor_radius, depth)
    if not np.all(length > straight):
        raise ValueError(
            f"lines of {np.min(length):g} m do not reach their anchors at a straight distance of "
            f"{straight.max():.1f} m"
        )
    # Each anchor lies in the direction of its fairlead from the z axis.
    radius = np.linalg.norm(fairleads[..., :2], axis=-1)
    scale = (np.asarray(anchor_radius)[..., None] + (radius - radius[..., :1])) / radius
    anchors = fairleads * scale[..., None]
    anchors[..., 2] = -depth
    return mooring_lines(anchors, fairleads, length, depth=depth, **line_and_water)


def balanced_centre(fairleads: np.ndarray) -> np.ndarray:
    """Return the point (3,) at still water from which equal radial lines balance each other.

    The directions to the fairleads (lines, 3) add up to zero at their geometric median, which
    Weiszfeld's iteration finds.

    Source: Weiszfeld (1937).

    Raises
    ------
    ValueError
        If the fairleads do not surround any point.
    """
    points = fairleads * [1.0, 1.0, 0.0]
    centre = points.mean(axis=0)
    for _ in range(500):
        weights = 1 / np.maximum(np.linalg.norm(points - centre, axis=1), 1e-9)
        imbalance = weights @ (points - centre)
        if np.linalg.norm(imbalance) < 1e-6 and weights.max() < 10:
            return centre.round(9)
        centre = centre + imbalance / weights.sum()
    raise ValueError(
        "no radial lines from these fairleads balance each other; place the fairleads around the"
        " hull, or give the anchors"
    )


def main_heading(ends: np.ndarray, centre: np.ndarray, tower: np.ndarray) -> float:
    """Return the heading [rad] of a load that has the line nearest to the tower upwind.

    `ends` (lines, 3) are the anchors or the fairleads, which surround a `centre` (2,), and `tower`
    (2,) is the tower axis [m]. Of lines that are equally near within 1 %, the first counts. So the
    heading turns with the floater, in whatever axes that is given.
    """
    distance = np.linalg.norm(ends[:, :2] - tower, axis=1)
    x, y = centre - ends[np.argmax(distance <= 1.01 * distance.min()), :2]
    return round(float(np.arctan2(y, x)), 12)


def straight_distance(
    fairleads: np.ndarray, anchor_radius: np.ndarray | float, depth: float
) -> np.ndarray:
    """Return the distance (...) from fairlead to anchor of a `spread_mooring`.

    Source: Source thesis, equation 6.6.
    """
    x, y, z = np.moveaxis(fairleads[..., 0, :], -1, 0)
    return np.hypot(anchor_radius - np.hypot(x, y), depth + z)


def length_for_stiffness(
    fairleads: np.ndarray,
    anchor_radius: np.ndarray | float,
    stiffness: float,
    *,
    depth: float,
    **line_and_water: Any,
) -> np.ndarray:
    """Return the line length at which a `spread_mooring` has a surge stiffness [N/m] at rest.

    Returns
    -------
    (...) array
        Unstretched length [m] to a micrometre, NaN where no slack line has that stiffness.
    """
    x, y, z = np.moveaxis(fairleads[..., 0, :], -1, 0)
    # Bisection between a nearly straight line and one that hangs vertically to the seabed.
    short = straight_distance(fairleads, anchor_radius, depth) * 1.001
    long = (anchor_radius - np.hypot(x, y) + depth + z) * 0.999

    def excess(length: np.ndarray) -> np.ndarray:
        mooring = spread_mooring(fairleads, anchor_radius, length, depth=depth, **line_and_water)
        surge_stiffness = mooring_state(mooring, np.zeros((*short.shape, 6))).stiffness[..., 0, 0]
        return surge_stiffness - stiffness

    exists = (excess(short) > 0) & (excess(long) < 0)
    for _ in range(28):  # each step halves the interval
        middle = (short + long) / 2
        too_stiff = excess(middle) > 0
        short, long = np.where(too_stiff, middle, short), np.where(too_stiff, long, middle)
    return np.where(exists, (short + long) / 2, np.nan)


def state_under_thrust(mooring: MooringSystem, thrust: float) -> MooringState:
    """Return the mooring lines at the surge offset at which they hold a steady thrust.

    The platform moves in surge only.

    Parameters
    ----------
    mooring : MooringSystem
        The lines of one floater.
    thrust : float
        Force towards +x, zero or more [N].

    Raises
    ------
    ValueError
        When the lines would stretch by more than 1 %.
    """
    # The search ends at the offset at which a line is straight and stretched by 1 %. Legs of
    # several lines may be far more elastic.
    along, across, height = (mooring.position[mooring.end_b] - mooring.position[mooring.end_a]).T
    reach = np.sqrt(np.maximum((1.01 * mooring.length) ** 2 - height**2 - across**2, 0.0))
    furthest = mooring.depth / 2 if "connect" in mooring.point_kind else (reach - along).min()
    length = mooring.length[0]

    def state(offset: float) -> MooringState:
        return mooring_state(mooring, [offset, 0.0, 0.0, 0.0, 0.0, 0.0])

    def unbalanced(offset: float) -> float:
        return float(state(offset).force[0]) + thrust

    if not furthest > 0 or unbalanced(furthest) > 0:
        raise ValueError(
            f"lines of {length:g} m cannot hold {thrust / 1e3:.0f} kN within 1 % of stretch; "
            "lengthen or strengthen them, or move the anchors in"
        )
    # The bracket starts upwind, so that it also encloses the offset at zero thrust.
    nearest = next((-x for x in (1.0, 10.0, 100.0) if unbalanced(-x) > 0), None)
    if nearest is None:
        raise ValueError("the lines pull the floater upwind without any equilibrium")
    return state(scipy.optimize.brentq(unbalanced, nearest, furthest, xtol=1e-6))
