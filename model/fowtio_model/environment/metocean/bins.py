"""Sea and wind states of a joint distribution as load cases need them.

Wind speeds are those at hub height; the distribution may hold them at another height, `to_hub` is
the factor between the two.

Theory: docs/theory/methods.md#long-term-statistics
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np
from numpy.typing import ArrayLike
from scipy.special import ndtr, ndtri

from fowtio_model.environment.metocean.joint_distribution import (
    JointDistribution,
    Variable,
    variable_from_normal,
    variable_to_normal,
)

# Gauss points in each bin
_WIND_NODES = 6
_HEIGHT_NODES = 4
_PERIOD_NODES = 2


def binned_states(
    model: JointDistribution,
    to_hub: float,
    *,
    wind_edges: Sequence[float] | np.ndarray = range(0, 31, 2),
    height_edges: Sequence[float] | np.ndarray = range(15),
    period_edges: Sequence[float] | np.ndarray = range(2, 22, 2),
    min_probability: float = 0.0,
) -> tuple[np.ndarray, np.ndarray, np.ndarray, np.ndarray]:
    """Return wind speed, Hs, Tp and probability of the bins of a joint distribution.

    The probability of a bin is the integral of p(wind) p(Hs | wind) p(Tp | Hs) by Gauss quadrature.
    Its Hs and Tp are the means within it. Bins of one wind share its mean speed.

    Parameters
    ----------
    model : JointDistribution
        Wind speed, Hs given it, Tp given Hs.
    to_hub : float
        Wind speed at hub height over that of the distribution [-].
    wind_edges, height_edges, period_edges : array, optional
        Edges of the bins: hub wind speed [m/s], [m], [s]; by default 2 m/s, 1 m and 2 s wide. The
        outermost bins take what lies beyond them.
    min_probability : float
        Bins less probable than this are left out, and their probability is spread over the others.

    Returns
    -------
    speed, height, period, probability : (bins,) array
        At hub height [m/s], [m], [s], [-]; the probabilities add up to one.
    """
    if len(model.variables) != 3:
        raise ValueError(
            f"a table needs wind speed, Hs and Tp; the distribution has {', '.join(model.names)}"
        )
    wind, height, period = model.variables

    # Every node of the wind has its own nodes of Hs, and each of those has its own nodes of Tp.
    # `p_` marks the probability of a node, and `_normal` bin edges as standard normal variables.
    wind_normal = _normal_edges(wind, given=None, edges=np.divide(wind_edges, to_hub))
    speed, p_speed = _bin_quadrature(wind, given=None, edges=wind_normal, nodes=_WIND_NODES)
    height_normal = _normal_edges(height, speed, height_edges)
    if model.unknown_dependence:  # pair each wind bin with the Hs that are exceeded equally often
        low = np.repeat(wind_normal[:-1], _WIND_NODES)[:, None]
        high = np.repeat(wind_normal[1:], _WIND_NODES)[:, None]
        height_normal = np.clip(height_normal, low, high)
    hs, p_hs = _bin_quadrature(height, speed, height_normal, _HEIGHT_NODES)
    p_hs /= np.maximum(p_hs.sum(axis=-1, keepdims=True), 1e-300)  # undoes the loss by clipping
    tp, p_tp = _bin_quadrature(period, hs, _normal_edges(period, hs, period_edges), _PERIOD_NODES)
    weight = p_speed[:, None, None] * p_hs[:, :, None] * p_tp

    def bin_sums(values: np.ndarray) -> np.ndarray:
        """Sum over the nodes of each bin; the result is (wind bins, Hs bins × Tp bins)."""
        wind_bins = len(wind_edges) - 1
        shape = (wind_bins, _WIND_NODES, len(height_edges) - 1, _HEIGHT_NODES, -1, _PERIOD_NODES)
        return values.reshape(shape).sum(axis=(1, 3, 5)).reshape(wind_bins, -1)

    probability = bin_sums(weight)
    hub_speed = speed[:, None, None] * to_hub
    wind_probability = np.maximum(probability.sum(axis=1), 1e-300)
    mean_speed = bin_sums(weight * hub_speed).sum(axis=1) / wind_probability

    # Drop the improbable bins, and list the others with their mean Hs and Tp.
    likely = probability > max(min_probability, 1e-300)
    wind_bin, _ = np.nonzero(likely)
    probability = probability[likely]
    mean_hs = bin_sums(weight * hs[:, :, None])[likely] / probability
    mean_tp = bin_sums(weight * tp)[likely] / probability
    return mean_speed[wind_bin], mean_hs, mean_tp, probability / probability.sum()


def _normal_edges(variable: Variable, given: np.ndarray | None, edges: ArrayLike) -> np.ndarray:
    """Return edges as standard normal variables (..., bins + 1); the outermost are infinite."""
    inner = np.asarray(edges, dtype=float)[1:-1]
    z = variable_to_normal(variable, inner, None if given is None else given[..., None])
    z = np.broadcast_to(z, inner.shape if given is None else (*given.shape, len(inner)))
    ends = np.full((*z.shape[:-1], 1), np.inf)
    return np.concatenate([-ends, z, ends], axis=-1)


def _bin_quadrature(
    variable: Variable, given: np.ndarray | None, edges: np.ndarray, nodes: int
) -> tuple[np.ndarray, np.ndarray]:
    """Return values (..., bins × nodes) of a variable within its bins, and their probabilities.

    They are Gauss points in the distribution function, so their probabilities add up exactly to
    that of each bin. The `edges` (..., bins + 1) are standard normal variables, and `given` (...)
    holds the values of the variable that this one depends on.
    """
    points, weights = np.polynomial.legendre.leggauss(nodes)
    fraction = (points + 1) / 2
    lower, upper = edges[..., :-1], edges[..., 1:]

    # Above the median, exceedance probabilities keep the digits that 1 - Φ would lose.
    above_median = lower > 0
    below_bin = ndtr(lower)
    above_bin = ndtr(-upper)
    in_bin = np.where(above_median, ndtr(-lower) - above_bin, ndtr(upper) - below_bin)
    cdf = below_bin[..., None] + in_bin[..., None] * fraction
    exceedance = above_bin[..., None] + in_bin[..., None] * (1 - fraction)
    with np.errstate(divide="ignore"):
        normal = np.where(above_median[..., None], -ndtri(exceedance), ndtri(cdf))

    shape = (*in_bin.shape[:-1], -1)
    normal = np.clip(normal, -8.0, 8.0).reshape(shape)  # an empty bin can give infinite values
    probability = (in_bin[..., None] * weights / 2).reshape(shape)
    condition = None if given is None else np.asarray(given)[..., None]
    return variable_from_normal(variable, normal, condition), probability


def expected_sea(
    model: JointDistribution, to_hub: float, speeds: ArrayLike
) -> tuple[np.ndarray, np.ndarray]:
    """Return the expected Hs [m] at each hub wind speed [m/s], and the median Tp [s] at that Hs.

    `model` is the distribution of wind speed, Hs and Tp. `to_hub` converts its wind to hub height.
    """
    speeds = np.asarray(speeds, dtype=float)
    wind, height, period = model.variables
    if model.unknown_dependence:  # the Hs that is exceeded as often as the wind speed
        hs = variable_from_normal(height, variable_to_normal(wind, speeds / to_hub))
    else:  # the mean of equally probable quantiles
        cdf = (np.arange(400) + 0.5) / 400
        hs = variable_from_normal(height, ndtri(cdf), speeds[:, None] / to_hub).mean(axis=-1)
    return hs, variable_from_normal(period, u=0.0, given=hs)  # u = 0 is the median
