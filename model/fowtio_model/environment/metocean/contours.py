"""Environmental contours: sea states and winds that are exceeded once in a return period.

IFORM contours are spheres of radius beta in the space of independent standard normal variables,
transformed back to states. A half-space that touches the sphere has the probability Phi(-beta),
which is one state in the return period. Highest-density contours enclose all but that probability.
Contours by direct sampling leave that probability beyond every tangent.

Source: Winterstein et al. (1993); Haselsteiner et al. (2017); Huseby et al. (2013).

Theory: docs/theory/methods.md#long-term-statistics
"""

from __future__ import annotations

from collections.abc import Callable

import numpy as np
import scipy
from numpy.typing import ArrayLike
from scipy.special import log_ndtr, ndtri

from fowtio_model.conventions import HOURS_PER_YEAR, unit_vector
from fowtio_model.environment.metocean.joint_distribution import (
    WIND,
    JointDistribution,
    density,
    to_physical,
    to_standard,
)

_FULL_TURN = np.linspace(0, 2 * np.pi, 181)
_LARGEST_SAMPLE = 20_000_000


def reliability_index(return_period: float, state_duration: float = 1.0) -> float:
    """Return beta, the radius of the contour: Phi^-1(1 - 1/n) for n states in the return period.

    Source: Winterstein et al. (1993); Source thesis, section 7.2.

    Parameters
    ----------
    return_period : float
        Mean time between exceedances [years].
    state_duration : float
        Duration of one sea state [h].

    Raises
    ------
    ValueError
        If the return period is no longer than two states.
    """
    states = return_period * HOURS_PER_YEAR / state_duration if state_duration > 0 else 0.0
    if not states > 2:
        raise ValueError(
            f"a return period of {return_period:g} years is too short for sea states of "
            f"{state_duration:g} h; give more than two sea states"
        )
    return float(-ndtri(1 / states))


def exceedance_probability(beta: float) -> float:
    """Return the probability per sea state of the half-space beyond a contour of radius beta."""
    return float(np.exp(log_ndtr(-beta)))


def iform_contour(distribution: JointDistribution, beta: float, count: int = 181) -> np.ndarray:
    """Return the IFORM contour of two variables as a closed line.

    Source: Winterstein et al. (1993).

    Parameters
    ----------
    distribution : JointDistribution
        Distribution of two variables, such as Hs and Tp.
    beta : float
        Radius of the contour in standard normal space, from `reliability_index`.
    count : int
        Number of states on the line; the last repeats the first.

    Returns
    -------
    (count, 2) array
        States in the order of the variables.
    """
    return to_physical(distribution, beta * unit_vector(np.linspace(0, 2 * np.pi, count)))


def iform_surface(
    distribution: JointDistribution, beta: float, levels: int = 61, around: int = 73
) -> np.ndarray:
    """Return the IFORM surface of three variables as isolines of the first variable.

    Source: Winterstein et al. (1993).

    Parameters
    ----------
    distribution : JointDistribution
        Distribution of three variables: wind speed, Hs and Tp.
    beta : float
        Radius of the contour in standard normal space, from `reliability_index`.
    levels : int
        Number of isolines, from the lowest to the highest first variable.
    around : int
        Number of states on each isoline, a closed line.

    Returns
    -------
    (levels, around, 3) array
        States in the order of the variables.
    """
    # In standard normal space the surface is a sphere. If the dependence on the wind is unknown, it
    # is a cylinder, with the whole contour of the waves at every wind speed.
    polar = np.linspace(0, np.pi, levels)[:, None]
    radius = np.ones_like(polar) if distribution.unknown_dependence else np.sin(polar)
    circle = radius[..., None] * unit_vector(np.linspace(0, 2 * np.pi, around))
    u_wind = np.broadcast_to(-np.cos(polar), circle.shape[:-1])
    return to_physical(distribution, beta * np.concatenate([u_wind[..., None], circle], axis=-1))


def isoline(
    distribution: JointDistribution, beta: float, value: float, angle: ArrayLike = _FULL_TURN
) -> np.ndarray:
    """Return the states of the IFORM surface at one value of the first variable.

    Source: Winterstein et al. (1993).

    Parameters
    ----------
    distribution : JointDistribution
        Distribution of three variables: wind speed, Hs and Tp.
    beta : float
        Radius of the contour in standard normal space, from `reliability_index`.
    value : float
        Value of the first variable, in its unit.
    angle : (points,) array
        Positions on the isoline [rad]: 0 is the largest second variable, pi/2 the largest third
        variable given the median of the second. The default is a closed line.

    Returns
    -------
    (points, 3) array

    Raises
    ------
    ValueError
        If the contour does not reach the value.
    """
    first, radius = _isoline_radius(distribution, beta, value)
    circle = radius * unit_vector(angle)
    return to_physical(distribution, np.insert(circle, 0, first, axis=-1))


def crest(
    distribution: JointDistribution, beta: float, value: float, kind: str = "max_hs"
) -> np.ndarray:
    """Return the state of the IFORM surface with an extreme Hs or Tp at one wind speed.

    The largest Hs occurs at the median of Tp, since Hs does not depend on Tp.

    Parameters
    ----------
    distribution : JointDistribution
        Distribution of three variables: wind speed, Hs and Tp.
    beta : float
        Radius of the contour in standard normal space, from `reliability_index`.
    value : float
        Value of the first variable, in its unit.
    kind : {"max_hs", "max_tp", "min_tp"}
        Largest Hs, or largest or smallest Tp.

    Returns
    -------
    (3,) array

    Raises
    ------
    ValueError
        If the contour does not reach the value or the kind is unknown.
    """
    # In standard normal space, the states of one wind speed are a circle of (u_Hs, u_Tp).
    u_wind, radius = _isoline_radius(distribution, beta, value)
    if kind == "max_hs":
        return to_physical(distribution, np.array([u_wind, radius, 0.0]))
    sign = {"max_tp": 1.0, "min_tp": -1.0}
    if kind not in sign:
        raise ValueError(f"unknown kind of design point {kind!r}; use max_hs, max_tp or min_tp")

    def signed_period(u: np.ndarray) -> np.ndarray:
        """Return Tp at points u (..., 2) of the circle, negated if its minimum is sought."""
        return sign[kind] * to_physical(distribution, np.insert(u, 0, u_wind, axis=-1))[..., 2]

    angle = _maximise_on_circle(signed_period, radius)
    return to_physical(distribution, np.append(u_wind, radius * unit_vector(angle)))


def highest_sea(distribution: JointDistribution, beta: float) -> np.ndarray:
    """Return (wind speed, Hs, Tp) with the largest Hs on the IFORM surface of radius beta."""
    if distribution.unknown_dependence:
        # Wind speed and Hs are both extreme, and Tp has its median.
        return to_physical(distribution, [beta, beta, 0.0])

    hs_column, tp_column = 1, 2

    # Hs does not depend on Tp, so its maximum is on the circle where Tp has its median.
    def state(u: np.ndarray) -> np.ndarray:
        return to_physical(distribution, np.insert(u, tp_column, 0.0, axis=-1))

    angle = _maximise_on_circle(lambda u: state(u)[..., hs_column], beta)
    return state(beta * unit_vector(angle))


def level_range(distribution: JointDistribution, beta: float) -> tuple[float, float]:
    """Return the lowest and the highest value of the first variable on the contour."""
    u = np.zeros((2, len(distribution.variables)))
    u[:, 0] = -beta, beta
    low, high = to_physical(distribution, u)[:, 0]
    return float(low), float(high)


def highest_density_contour(
    distribution: JointDistribution, probability: float, count: int = 181
) -> np.ndarray:
    """Return the highest-density contour of two variables as a closed line.

    The contour is the line of constant density that leaves the given probability outside. It is
    sought along rays from the mode, in the space of standard normal variables. The density is
    assumed to cross the contour's level only once on each ray.

    Source: Haselsteiner et al. (2017).

    Parameters
    ----------
    distribution : JointDistribution
        Distribution of two variables, such as Hs and Tp.
    probability : float
        Probability per state outside the contour.
    count : int
        Number of rays; the last repeats the first.

    Returns
    -------
    (count, 2) array
    """
    level = np.log(_highest_density_level(distribution, probability))
    direction = unit_vector(np.linspace(0, 2 * np.pi, count))

    # The rays start at the densest point of a grid.
    axis = np.linspace(-4, 4, 161)
    grid = np.stack(np.meshgrid(axis, axis, indexing="ij"), axis=-1)
    mode = np.argmax(density(distribution, to_physical(distribution, grid)))
    centre = grid.reshape(-1, 2)[mode]

    def inside(radius: np.ndarray) -> np.ndarray:
        states = to_physical(distribution, centre + radius[:, None] * direction)
        with np.errstate(divide="ignore"):
            return np.log(density(distribution, states)) > level

    # Bisection of the radius, on all rays at once.
    low, high = np.zeros(count), np.full(count, 12.0)
    for _ in range(50):
        middle = (low + high) / 2
        within = inside(middle)
        low, high = np.where(within, middle, low), np.where(within, high, middle)
    return to_physical(distribution, centre + low[:, None] * direction)


def sampled_contour(
    distribution: JointDistribution, probability: float, rng: np.random.Generator, count: int = 91
) -> np.ndarray:
    """Return the contour of two variables by direct sampling: the polygon of its tangents.

    The sample has fifty states beyond each tangent, and at most twenty million in all. States
    within 2 of the origin of the standard normal variables are discarded at once, since no rare
    half-plane contains them.

    Source: Huseby et al. (2013).

    Parameters
    ----------
    distribution : JointDistribution
        Distribution of two variables, such as Hs and Tp.
    probability : float
        Probability per state beyond each tangent, 0.01 or less.
    rng : np.random.Generator
        Source of the random states.
    count : int
        Number of tangents.

    Returns
    -------
    (points, 2) array
        Corners of the polygon, a closed line.

    Raises
    ------
    ValueError
        If the probability is above 0.01 or too small for the largest sample.
    """
    if not 10 / _LARGEST_SAMPLE <= probability <= 0.01:
        raise ValueError(
            f"the probability per sea state is {probability:g}; direct sampling needs "
            f"{10 / _LARGEST_SAMPLE:g} to 0.01"
        )

    total = min(int(50 / probability), _LARGEST_SAMPLE)
    rare_states = []
    drawn = 0
    while drawn < total:  # in batches, which limits the memory
        u = rng.standard_normal((min(1_000_000, total - drawn), 2))
        drawn += len(u)
        is_rare = (u**2).sum(axis=1) > 4.0  # beyond the radius 2
        rare_states.append(to_physical(distribution, u[is_rare]))
    beyond_tangent = max(int(total * probability), 1)
    return _tangent_polygon(np.concatenate(rare_states), beyond_tangent, count)


def wind_factor(height: float, hub_height: float, exponent: float) -> float:
    """Return the wind speed at a height over that at hub height, by a power law.

    Parameters
    ----------
    height, hub_height : float
        The two heights above still water [m].
    exponent : float
        Shear exponent of the power law [-].

    Raises
    ------
    ValueError
        If a height is not positive.
    """
    if not (height > 0 and hub_height > 0):
        raise ValueError(f"heights are {height:g} and {hub_height:g} m; both must be positive")
    return (height / hub_height) ** exponent


def _isoline_radius(
    distribution: JointDistribution, beta: float, value: float
) -> tuple[float, float]:
    """Cut the IFORM sphere of radius beta at a value of the first variable.

    Returns that value as a standard normal variable u₁, and the radius √(β² - u₁²) of the circle.
    Raises ValueError unless there are three variables and the sphere reaches the value.
    """
    if len(distribution.variables) != 3:
        raise ValueError(
            "an isoline needs three variables; the joint distribution has "
            f"{', '.join(distribution.names)}"
        )
    # The first variable depends on no other, so their values do not matter here.
    u1 = float(to_standard(distribution, np.full(3, value, dtype=float))[0])
    if not abs(u1) <= beta:
        low, high = level_range(distribution, beta)
        name = "wind speed" if distribution.names[0] == WIND else distribution.names[0]
        raise ValueError(
            f"the contour does not reach a {name} of {value:g}: it goes from {low:.4g} to "
            f"{high:.4g} (at the height of the fit)"
        )
    # If it is unknown how the waves depend on the wind, every wind speed gets the whole contour of
    # the waves. The surface is then a cylinder of radius β instead of a sphere.
    if distribution.unknown_dependence:
        return u1, beta
    return u1, float(np.sqrt(beta**2 - u1**2))


def _maximise_on_circle(function: Callable[[np.ndarray], np.ndarray], radius: float) -> float:
    """Return the angle [rad] on a circle at which a smooth function of (points, 2) is largest."""
    # A grid search that zooms in on its best point.
    centre = 0.0
    half_width = np.pi
    for _ in range(12):
        angle = centre + half_width * np.linspace(-1, 1, 65)
        centre = float(angle[np.argmax(function(radius * unit_vector(angle)))])
        half_width /= 16  # two steps of the present grid
    return centre


def _highest_density_level(
    distribution: JointDistribution, probability: float, points: int = 401
) -> float:
    """Return the level f₀ of a joint density f of two variables with P(f < f₀) = `probability`.

    The density is evaluated on a grid of the standard normal variables and ranked, so that the tail
    is integrated, not sampled.
    """
    axis = np.linspace(-8, 8, points)
    weight = np.exp(-0.5 * axis**2)
    weight /= weight.sum()
    grid = np.stack(np.meshgrid(axis, axis, indexing="ij"), axis=-1)
    densities = density(distribution, to_physical(distribution, grid)).ravel()

    # Accumulate the probabilities of the grid points from the lowest density upwards.
    order = np.argsort(densities)
    cumulative = np.cumsum(np.outer(weight, weight).ravel()[order])
    densities = densities[order]
    positive = densities > 0
    log_level = np.interp(
        np.log(probability), np.log(cumulative[positive]), np.log(densities[positive])
    )
    return float(np.exp(log_level))


def _tangent_polygon(states: np.ndarray, beyond: int, count: int) -> np.ndarray:
    """Return the closed polygon (corners, 2) that has `beyond` states outside each of its sides.

    The sides are sought among the `states` (states, 2) for `count` - 1 equally spaced normals.
    """
    mean, std = states.mean(axis=0), states.std(axis=0)
    scaled = (states - mean) / std

    # A side lies at a quantile of the states' projections on its normal.
    normals = unit_vector(np.linspace(0, 2 * np.pi, count)[:-1])
    rank = len(states) - beyond
    projections = (scaled[:, 0] * cos + scaled[:, 1] * sin for cos, sin in normals)
    distance = np.array([np.partition(projection, rank)[rank] for projection in projections])

    half_planes = np.column_stack([normals, -distance])  # normal · x - distance ≤ 0
    corners = scipy.spatial.HalfspaceIntersection(half_planes, np.zeros(2)).intersections
    counter_clockwise = corners[np.argsort(np.arctan2(corners[:, 1], corners[:, 0]))]
    return mean + std * np.vstack([counter_clockwise, counter_clockwise[:1]])
