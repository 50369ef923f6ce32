"""Intact stability: the righting moment of a hull at large angles of heel, against the wind.

Source: IMO MODU Code, sections 3.2 and 3.3.1; IMO Intact Stability Code, part B, 3.1.

Theory: docs/how-to/design_loads.md#intact-stability
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import even_angles
from fowtio_model.sizing.hull import Hull
from fowtio_model.sizing.tanks import SlackCompartment

COLUMN_STABILISED, OTHER_HULLS = 1.3, 1.4  # required ratios of the areas
_HEEL = np.radians(np.arange(0.0, 90.1, 2.0))
_DIRECTIONS = even_angles(24)
_CORNERS = 12  # of the polygon that replaces a circle; its second moment is 0.09 % too large
_VOLUME_TOLERANCE, _MAX_STEPS = 1e-6, 60


@dataclass(frozen=True, eq=False, kw_only=True)
class IntactStability:
    """The moments about the critical axis of a hull.

    Attributes
    ----------
    heel, righting, heeling : (angles,) array
        Angle [rad], and the moments of buoyancy and of the wind [N m]. They end at the
        `flooding_angle`.
    direction : float
        Of the side that goes down, from +x [rad].
    limit_angle : float
        The second intercept of the two curves, or else the last angle [rad].
    flooding_angle : float or None
        The heel at which the first opening is immersed [rad]; None if all stay dry.
    area_ratio, required_ratio : float
        Area under the righting moment over that under the heeling moment, up to that angle;
        0 if the upright hull is unstable.
    """

    heel: np.ndarray
    righting: np.ndarray
    heeling: np.ndarray
    direction: float
    limit_angle: float
    flooding_angle: float | None
    area_ratio: float
    required_ratio: float

    @property
    def ends_by_flooding(self) -> bool:
        """Whether an opening is immersed before the two curves meet again."""
        return self.limit_angle == self.flooding_angle


def intact_stability(
    hull: Hull,
    *,
    volume: float,
    weight: float,
    centre_height: float,
    wind_moment: float,
    slack: Sequence[SlackCompartment] = (),
    openings: np.ndarray | None = None,
    gravity: float = 9.80665,
) -> IntactStability:
    """Return the stability of a hull about the axis with the least area ratio.

    Parameters
    ----------
    hull : Hull
        Its members, also those above the water.
    volume, weight : float
        Displaced volume [m³], and its weight [N].
    centre_height : float
        Elevation of the centre of gravity, on the vertical through the centre of buoyancy [m].
    wind_moment : float
        Heeling moment on the upright floater [N m]. It falls with the cosine of the heel.
    slack : sequence of SlackCompartment
        Their water runs to the low side.
    openings : (points, 3) array, optional
        Points through which water would enter the hull [m]. Without them, it is watertight.
    gravity : float
        Acceleration of gravity [m/s²].
    """
    centre = np.append(hull.centre_of_buoyancy[:2], centre_height)
    # The directions turn with the hull, so that the result does not depend on its axes.
    x, y, _ = hull.fairleads[0] - centre if len(hull.fairleads) else (1.0, 0.0, 0.0)
    directions = np.radians(np.sort(np.degrees(np.arctan2(y, x) + _DIRECTIONS).round(6) % 360))
    levers, levels = _levers_and_levels(hull.surface(_CORNERS), volume, centre, directions, _HEEL)
    righting = weight * levers
    for water in slack:
        # The water moves as the buoyancy of a body of the compartment's shape would.
        shift = righting_levers(water.surface, water.volume, water.centre, directions, _HEEL)
        righting -= gravity * water.mass * shift
    heeling = wind_moment * np.cos(_HEEL)

    flooding = np.full(len(directions), np.inf)
    for point in () if openings is None else openings:
        flooding = np.minimum(flooding, _immersion_angles(point - centre, levels, directions))
    limits = np.minimum(flooding, [_second_intercept(moments - heeling) for moments in righting])
    areas = [_area(moments, limit) for moments, limit in zip(righting, limits, strict=True)]
    ratios = np.maximum(areas, 0.0) / (wind_moment * np.sin(np.maximum(limits, 1e-9)))
    ratios[righting[:, 1] <= 0] = 0.0  # the righting moment must be positive from upright
    worst = int(ratios.round(4).argmin())  # the first of equivalent directions
    heel = _up_to(min(flooding[worst], _HEEL[-1]))
    return IntactStability(
        heel=heel,
        righting=np.interp(heel, _HEEL, righting[worst]),
        heeling=wind_moment * np.cos(heel),
        direction=float(directions[worst]),
        limit_angle=float(limits[worst]),
        flooding_angle=float(flooding[worst]) if np.isfinite(flooding[worst]) else None,
        area_ratio=float(ratios[worst]),
        required_ratio=COLUMN_STABILISED if hull.is_column_stabilised else OTHER_HULLS,
    )


def _up_to(limit: float) -> np.ndarray:
    """Return the computed angles of heel below a limit, and the limit itself [rad]."""
    return np.append(_HEEL[limit > _HEEL], limit)


def _area(moments: np.ndarray, limit: float) -> float:
    """Return the area under a curve of moments (angles,), from upright to a limit [rad]."""
    heel = _up_to(limit)
    return float(np.trapezoid(np.interp(heel, _HEEL, moments), heel))


def _immersion_angles(point: np.ndarray, levels: np.ndarray, directions: np.ndarray) -> np.ndarray:
    """Return the heel (directions,) [rad] at which a point meets the water; infinite if never.

    The `point` (3,) and the water `levels` (directions, angles) count from the centre of gravity.
    """
    x, y, z = point
    outwards = x * np.cos(directions) + y * np.sin(directions)
    freeboard = z * np.cos(_HEEL) - np.outer(outwards, np.sin(_HEEL)) - levels
    return np.array([0.0 if heights[0] <= 0 else _first_fall(heights) for heights in freeboard])


def _first_fall(values: np.ndarray) -> float:
    """Return the heel [rad] at which values (angles,) first fall to zero; infinite if never."""
    (falls,) = np.nonzero((values[:-1] > 0) & (values[1:] <= 0))
    if not len(falls):
        return np.inf
    around = [falls[0] + 1, falls[0]]
    return float(np.interp(0.0, values[around], _HEEL[around]))


def _second_intercept(surplus: np.ndarray) -> float:
    """Return the heel [rad] at which the righting moment falls below the heeling moment again.

    `surplus` (angles,) is their difference. If it is never positive, the result is where they come
    closest, so that the area ratio remains continuous.
    """
    if surplus[1:-1].max() <= 0:
        return float(_HEEL[1 + surplus[1:-1].argmax()])
    return min(_first_fall(surplus), float(_HEEL[-1]))


def righting_levers(
    surface: np.ndarray, volume: float, centre: np.ndarray, directions: np.ndarray, heel: np.ndarray
) -> np.ndarray:
    """Return the righting levers GZ (directions, angles) [m] of a body that keeps its displacement.

    Parameters
    ----------
    surface : (triangles, 3, 3) array
        The closed surface, with outward normals [m].
    volume : float
        Displaced volume [m³].
    centre : (3,) array
        Centre of gravity [m].
    directions : (directions,) array
        Of the side that goes down, from +x [rad]. The body does not trim about that direction.
    heel : (angles,) array
        Ascending angles [rad].
    """
    levers, _ = _levers_and_levels(surface, volume, centre, directions, heel)
    return levers


def _levers_and_levels(
    surface: np.ndarray, volume: float, centre: np.ndarray, directions: np.ndarray, heel: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the `righting_levers`, and the height of the water above the centre of gravity [m]."""
    corners = (surface - centre).swapaxes(0, 1)
    first, second, third = corners
    vector_area = np.cross(second - first, third - first) / 2
    towards = np.stack([np.cos(directions), np.sin(directions), 0 * directions])
    body_axis = np.array([[0.0], [0.0], [1.0]])

    levers, levels = [], []
    level = np.full(len(directions), -centre[2])  # of the water, above the centre of gravity
    for angle in heel:
        up = np.cos(angle) * body_axis - np.sin(angle) * towards
        horizontal = np.sin(angle) * body_axis + np.cos(angle) * towards
        height, plan_area = corners @ up, -vector_area @ up
        level = _waterline(height, plan_area, volume, level)
        moment = _immersed_moment(level - height, corners @ horizontal)
        levers.append((plan_area * moment).sum(axis=0) / volume)
        levels.append(level)
    return np.transpose(levers), np.transpose(levels)


def _waterline(
    height: np.ndarray, plan_area: np.ndarray, volume: float, level: np.ndarray
) -> np.ndarray:
    """Return the water levels (directions,) that immerse a volume, from a guess of them.

    `height` (3, triangles, directions) is that of the corners, and `plan_area` (triangles,
    directions) the area in plan, positive on the underside. The volume is the integral of the depth
    over these areas. Newton's method is safeguarded by bisection.
    """
    low, high = height.min(axis=(0, 1)), height.max(axis=(0, 1))
    for _ in range(_MAX_STEPS):
        depth = level - height
        is_tip, cuts, is_mostly_wet = _tips(depth)
        tip_share = is_tip * cuts[0] * cuts[1]
        mean_depth = (is_mostly_wet * depth + tip_share * np.abs(depth)).sum(axis=0) / 3
        excess = (plan_area * mean_depth).sum(axis=0) - volume
        is_open = np.abs(excess) > _VOLUME_TOLERANCE * volume
        if not is_open.any():
            break
        wet_share = np.abs(is_mostly_wet - tip_share.sum(axis=0))
        waterplane = np.maximum((plan_area * wet_share).sum(axis=0), 1e-9)
        low, high = np.where(excess < 0, level, low), np.where(excess > 0, level, high)
        newton = level - excess / waterplane
        improved = np.where((low < newton) & (newton < high), newton, (low + high) / 2)
        level = np.where(is_open, improved, level)
    return level


def _tips(depth: np.ndarray) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return how the water cuts triangles whose corners have a `depth` (3, ...).

    Returns
    -------
    is_tip : (3, ...) bool array
        Whether a corner is alone on its side of the surface.
    cuts : (2, 3, ...) array
        The fractions of its two edges that lie on that side.
    is_mostly_wet : (...) bool array
        Whether at least two corners are wet. The wet part is then the triangle less its tip.
    """
    is_wet = depth > 0
    others = np.stack([depth[[1, 2, 0]], depth[[2, 0, 1]]])
    is_tip = ((others > 0) != is_wet).all(axis=0)
    return is_tip, depth / np.where(is_tip, depth - others, 1.0), is_wet.sum(axis=0) >= 2


def _immersed_moment(depth: np.ndarray, arm: np.ndarray) -> np.ndarray:
    """Return the mean (...) of arm × max(depth, 0) over triangles, from their corners (3, ...)."""
    is_tip, cuts, is_mostly_wet = _tips(depth)
    whole = (arm * depth).sum(axis=0) + arm.sum(axis=0) * depth.sum(axis=0)
    to_cuts = cuts[0] * (arm[[1, 2, 0]] - arm) + cuts[1] * (arm[[2, 0, 1]] - arm)
    tip = is_tip * cuts[0] * cuts[1] * np.abs(depth) * (4 * arm + to_cuts)
    return (is_mostly_wet * whole + tip.sum(axis=0)) / 12
