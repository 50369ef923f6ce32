"""Mean and return values of a marginal distribution."""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray
from scipy.optimize import brentq
from scipy.special import log_ndtr

from model.metocean.joint_distribution import (
    JointDistribution,
    Variable,
    to_physical,
    variable_from_normal,
    variable_to_normal,
)

_NORMAL = np.linspace(-8.0, 8.0, 161)
_WEIGHT = np.exp(-0.5 * _NORMAL**2) * (_NORMAL[1] - _NORMAL[0]) / np.sqrt(2 * np.pi)
"""Standard normal variables and their probabilities; the sum of a smooth function has an error
below 1e-10.
"""


def marginal_mean(distribution: JointDistribution, name: str) -> float:
    """Return the mean of one variable, in its unit."""
    variable, given, probability = _given_states(distribution, name)
    values = variable_from_normal(variable, _NORMAL[:, None], given)
    return float(_WEIGHT @ (values * np.ones_like(probability)) @ probability)


def marginal_return_value(distribution: JointDistribution, name: str, beta: float) -> float:
    """Return the value that one variable exceeds once in a return period, whatever the others are.

    Parameters
    ----------
    beta : float
        Reliability index, see `reliability_index`.

    Returns
    -------
    float
        In the unit of the variable.
    """
    variable, given, probability = _given_states(distribution, name)
    conditional = variable_from_normal(variable, beta, given)
    low, high = float(np.min(conditional)), float(np.max(conditional))
    if low == high:
        return low

    def excess(value: float) -> float:
        beyond = np.exp(log_ndtr(-variable_to_normal(variable, value, given)))
        return float(np.log(beyond @ probability) - log_ndtr(-beta))

    return float(brentq(excess, low, high, xtol=1e-9))


def _given_states(
    distribution: JointDistribution, name: str
) -> tuple[Variable, NDArray | None, NDArray]:
    """Return a variable, values (k) of the one that it depends on, and their probabilities (k)."""
    index = distribution.index(name)
    variable = distribution.variables[index]
    if not variable.given:
        return variable, None, np.ones(1)
    normal = np.stack(np.meshgrid(*[_NORMAL] * index, indexing="ij"), axis=-1).reshape(-1, index)
    probability = np.stack(np.meshgrid(*[_WEIGHT] * index, indexing="ij"), axis=-1).prod(axis=-1)
    before = JointDistribution(variables=distribution.variables[:index])
    states = to_physical(before, normal)
    return variable, states[:, distribution.index(variable.given[0])], probability.ravel()
