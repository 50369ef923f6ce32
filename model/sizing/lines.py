"""Spread moorings of one line type: layout, line length, and the offset under a thrust.

References
----------
[1] The doctoral thesis from which the method comes; see docs/validation/source_results.md.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TypedDict

import numpy as np
from scipy.optimize import brentq

from model.mooring.system import MooringState, MooringSystem, mooring_state


@dataclass(frozen=True, kw_only=True)
class LineType:
    """A kind of mooring line.

    Attributes
    ----------
    mass_per_length : float
        In air [kg/m].
    diameter : float
        Of a cylinder with the line's volume [m].
    axial_stiffness : float
        EA [N].
    seabed_friction : float
        [-]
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
    anchors,
    fairleads,
    length,
    *,
    line: LineType,
    depth: float,
    density: float = 1025.0,
    gravity: float = 9.80665,
) -> MooringSystem:
    """Return mooring lines of one kind and length between anchors and fairleads.

    Parameters
    ----------
    anchors, fairleads : (..., l, 3) array
        [m]
    length : (...) array
        Unstretched length of every line [m].
    """
    anchors, fairleads = np.broadcast_arrays(anchors, fairleads)
    count = anchors.shape[-2]
    each, number = np.ones(count), range(1, count + 1)
    return MooringSystem(
        point_names=tuple(f"{kind} {k}" for kind in ("anchor", "fairlead") for k in number),
        point_kind=("fixed",) * count + ("vessel",) * count,
        position=np.concatenate([anchors, fairleads], axis=-2),
        line_names=tuple(map(str, number)),
        end_a=np.arange(count),
        end_b=np.arange(count, 2 * count),
        length=np.asarray(length, dtype=float)[..., None] * each,
        depth=depth,
        gravity=gravity,
        density=density,
        **{name: value * each for name, value in vars(line).items()},
    )


def spread_mooring(fairleads: np.ndarray, anchor_radius, length, *, depth, **line) -> MooringSystem:
    """Return one line from each fairlead (..., l, 3) radially outwards to the seabed.

    The anchor radius (...) is measured from the tower axis [m]. See `mooring_lines` for the rest.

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
    scale = np.asarray(anchor_radius)[..., None] / np.linalg.norm(fairleads[..., :2], axis=-1)
    anchors = fairleads * scale[..., None]
    anchors[..., 2] = -depth
    return mooring_lines(anchors, fairleads, length, depth=depth, **line)


def straight_distance(fairleads: np.ndarray, anchor_radius, depth: float) -> np.ndarray:
    """Return the distance (...) from fairlead to anchor of a `spread_mooring` ([1], eq. 6.6)."""
    x, y, z = np.moveaxis(fairleads[..., 0, :], -1, 0)
    return np.hypot(anchor_radius - np.hypot(x, y), depth + z)


def length_for_stiffness(
    fairleads: np.ndarray, anchor_radius, stiffness: float, *, depth: float, **line
) -> np.ndarray:
    """Return the line length at which a `spread_mooring` has a surge stiffness [N/m] at rest.

    Returns
    -------
    (...) array
        Unstretched length [m] to a micrometre, NaN where no slack line has that stiffness.
    """
    x, y, z = np.moveaxis(fairleads[..., 0, :], -1, 0)
    short = straight_distance(fairleads, anchor_radius, depth) * 1.001
    long = (anchor_radius - np.hypot(x, y) + depth + z) * 0.999

    def excess(length):
        mooring = spread_mooring(fairleads, anchor_radius, length, depth=depth, **line)
        return mooring_state(mooring, np.zeros((*short.shape, 6))).stiffness[..., 0, 0] - stiffness

    exists = (excess(short) > 0) & (excess(long) < 0)
    for _ in range(28):
        middle = (short + long) / 2
        stiff = excess(middle) > 0
        short, long = np.where(stiff, middle, short), np.where(stiff, long, middle)
    return np.where(exists, (short + long) / 2, np.nan)


def state_under_thrust(mooring: MooringSystem, thrust: float) -> MooringState:
    """Return the mooring lines at the surge offset at which they hold a steady thrust.

    The platform moves in surge only, away from the first line.

    Parameters
    ----------
    thrust : float
        Towards +x, zero or more [N].

    Raises
    ------
    ValueError
        When the lines would stretch by more than 1 %.
    """
    way = mooring.position[mooring.end_b[0]] - mooring.position[mooring.end_a[0]]
    length = mooring.length[0]
    furthest = np.sqrt(max((1.01 * length) ** 2 - way[2] ** 2, 0.0)) - np.hypot(*way[:2])

    def state(offset):
        return mooring_state(mooring, [offset, 0.0, 0.0, 0.0, 0.0, 0.0])

    def unbalanced(offset):
        return float(state(offset).force[0]) + thrust

    if not furthest > 0 or unbalanced(furthest) > 0:
        raise ValueError(
            f"lines of {length:g} m cannot hold {thrust / 1e3:.0f} kN within 1 % of stretch; "
            "lengthen or strengthen them, or move the anchors in"
        )
    return state(brentq(unbalanced, -1.0, furthest, xtol=1e-6))
