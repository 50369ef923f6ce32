"""Semisubmersibles on catenary lines under a turbine, one or an array of them: lines, ballast and
the state at rest.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from scipy.optimize import brentq

from model.design.floating import FloatingHull, TurbineMass, float_hull
from model.design.hull import Semisubmersible, around_columns, fairleads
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


@dataclass(frozen=True, eq=False, kw_only=True)
class MooredHull:
    """A hull ballasted to its draft under a turbine and its mooring lines, or an array of them
    (...).

    Attributes
    ----------
    anchor_radius, length : (...) array
        Distance of the anchors from the tower axis, and unstretched length of every line [m].
    depth : float
        Of the water [m].
    at_rest : MooringState
        The lines with the platform at its zero position.
    """

    floating: FloatingHull
    line: LineType
    anchor_radius: np.ndarray
    length: np.ndarray
    depth: float
    mooring: MooringSystem
    at_rest: MooringState

    def __len__(self) -> int:
        return len(self.length)

    @property
    def hull(self) -> Semisubmersible:
        """The hull without ballast."""
        return self.floating.hull


def moor_hull(
    hull: Semisubmersible,
    anchor_radius,
    length,
    *,
    line: LineType,
    turbine: TurbineMass,
    depth: float,
    density: float = 1025.0,
    gravity: float = 9.80665,
) -> MooredHull:
    """Return a hull with one line a column, ballasted under the turbine and the lines' pull at
    rest.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).
    anchor_radius, length : (...) array
        Distance of the anchors from the tower axis, and unstretched length of every line [m].
    depth : float
        Of the water [m].
    density : float
        Of the water [kg/m³].
    gravity : float
        [m/s²]

    Raises
    ------
    ValueError
        When a line does not reach (see `straight_distance`), or a single hull cannot float upright.
    """
    water = {"density": density, "gravity": gravity}
    mooring = spread_mooring(hull, anchor_radius, length, line=line, depth=depth, **water)
    rest = mooring_state(mooring, np.zeros((*hull.shape, 6)))
    return MooredHull(
        floating=float_hull(hull, turbine, mooring_pull=-rest.force[..., 2], **water),
        line=line,
        anchor_radius=np.asarray(anchor_radius),
        length=np.asarray(length),
        depth=depth,
        mooring=mooring,
        at_rest=rest,
    )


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
    line, depth, density, gravity
        As in `moor_hull`.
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


def spread_mooring(hull: Semisubmersible, anchor_radius, length, *, depth, **line) -> MooringSystem:
    """Return one mooring line a column, from its fairlead outwards to an anchor on the seabed.

    Parameters
    ----------
    hull, anchor_radius, length, depth
        As in `moor_hull`.
    **line
        Line type, density and gravity, as in `moor_hull`.
    """
    anchors = around_columns(hull, anchor_radius, -depth)
    return mooring_lines(anchors, fairleads(hull), length, depth=depth, **line)


def straight_distance(hull: Semisubmersible, anchor_radius, depth: float) -> np.ndarray:
    """Return the distance from fairlead to anchor at rest.

    Parameters
    ----------
    hull, anchor_radius, depth
        As in `moor_hull`.

    Returns
    -------
    (...) array
        [m]

    References
    ----------
    [1], equation 6.6.
    """
    lead = fairleads(hull)[..., 0, :]
    return np.hypot(anchor_radius - np.hypot(lead[..., 0], lead[..., 1]), depth + lead[..., 2])


def length_for_stiffness(
    hull: Semisubmersible,
    anchor_radius,
    stiffness: float,
    *,
    line: LineType,
    depth: float,
    gravity: float = 9.80665,
    density: float = 1025.0,
) -> np.ndarray:
    """Return the line length at which the moorings have a surge stiffness at rest.

    It is the longest such length: on the slack branch a shorter line is stiffer.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).
    anchor_radius : (...) array
        Distance of the anchors from the tower axis [m].
    stiffness : float
        [N/m]
    line, depth, gravity, density
        As in `moor_hull`.

    Returns
    -------
    (...) array
        Unstretched length [m] to a micrometre, NaN where no length has that stiffness.
    """
    anchor_radius = np.broadcast_to(np.asarray(anchor_radius, dtype=float), hull.shape)
    lead = fairleads(hull)[..., 0, :]
    short = straight_distance(hull, anchor_radius, depth) * 1.001
    long = (anchor_radius - np.hypot(lead[..., 0], lead[..., 1]) + depth + lead[..., 2]) * 0.999

    def excess(length):
        mooring = spread_mooring(
            hull, anchor_radius, length, line=line, depth=depth, gravity=gravity, density=density
        )
        return mooring_state(mooring, np.zeros((*hull.shape, 6))).stiffness[..., 0, 0] - stiffness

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
    mooring : MooringSystem
        Of one hull.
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
