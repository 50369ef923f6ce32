"""Bounded least squares with profile intervals, for residuals of unit variance.

References
----------
Bates and Watts, "Nonlinear Regression Analysis and Its Applications", 1988, chapters 2 and 6.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import cache

import numpy as np
import scipy

LEVEL = 0.95
STEP = 0.03  # relative, of the differences; a change of the frequency grid moves σ by about 0.1 %
SMALL = 0.05  # of the typical size of a parameter
PRIOR = 10.0  # typical sizes; this weak pull to the start decides what the data leave open
UNBOUNDED = 100.0  # typical sizes; a wider interval has no upper end
NO_EFFECT = 0.1  # standard errors by which the residuals change over one typical size
MAX_STEPS = 25
_OFFSET = 30.0  # a constant residual, which makes the tolerance on χ² absolute: 0.045


@dataclass(frozen=True, eq=False, kw_only=True)
class ParameterEstimate:
    """The fit of p parameters.

    Attributes
    ----------
    value, interval, correlation : (p,), (p, 2), (p, p) array
    effective : (p,) bool array
        False for parameters that do not change the residuals; they keep their start values.
    chi_square, freedom : float, int
        Sum of the squared residuals, and its degrees of freedom.
    """

    value: np.ndarray
    interval: np.ndarray
    correlation: np.ndarray
    effective: np.ndarray
    chi_square: float
    freedom: int
    converged: bool

    @property
    def probability(self) -> float:
        """Of a larger χ² if the model and the standard errors are right."""
        return float(scipy.stats.chi2.sf(self.chi_square, max(self.freedom, 1)))


def estimate(
    residuals: Callable[[np.ndarray], np.ndarray],
    start: np.ndarray,
    bounds: np.ndarray,
    size: np.ndarray,
) -> ParameterEstimate:
    """Fit non-negative parameters by bounded least squares, and give their confidence intervals.

    The intervals are widened by √(χ² / degrees of freedom) if that exceeds 1.

    Parameters
    ----------
    residuals : callable
        Maps parameters to residuals of unit variance.
    start : (parameters,) array
        Start values, which a parameter without effect keeps.
    bounds : (2, parameters) array
        Lowest and highest values.
    size : (parameters,) array
        Typical sizes. The fit works with u = parameter / size.
    """
    limits = bounds / size
    lower, upper = limits
    prior = start.clip(*bounds) / size

    @cache
    def residuals_at(*u: float) -> np.ndarray:
        return residuals(np.multiply(u, size))

    def jacobian_at(u: np.ndarray) -> np.ndarray:
        # Forward differences. Each row changes one parameter only, so its sum is the step size.
        steps = np.diag(STEP * (u + SMALL))
        slopes = [(residuals_at(*(u + step)) - residuals_at(*u)) / step.sum() for step in steps]
        return np.column_stack(slopes)

    def with_prior(u: np.ndarray) -> np.ndarray:
        # A weak pull towards the start decides what the data leave open. The constant residual
        # _OFFSET turns the solver's relative tolerance on χ² into an absolute one.
        return np.concatenate([residuals_at(*u), (u - prior) / PRIOR, [_OFFSET]])

    # The solver gets v = u + 1, because its first trust radius is the norm of the start. Its
    # Jacobian has the rows of `with_prior`: the residuals, I / PRIOR, and zeros for _OFFSET.
    margin = np.minimum(SMALL, np.ptp(limits, axis=0) / 4)
    solution = scipy.optimize.least_squares(
        lambda v: with_prior(v - 1),
        x0=1 + prior.clip(lower + margin, upper - margin),
        jac=lambda v: np.vstack([jacobian_at(v - 1), np.eye(len(v) + 1, len(v)) / PRIOR]),
        bounds=1 + limits,
        ftol=5e-5,
        xtol=1e-4,
        max_nfev=MAX_STEPS,
    )
    u = solution.x - 1
    jacobian = jacobian_at(u)

    # The iteration stays strictly inside the bounds; one Gauss-Newton step can reach them.
    stepped = _gauss_newton_step(u, solution.jac, solution.fun, limits)
    if np.sum(with_prior(u) ** 2) > np.sum(with_prior(stepped) ** 2):
        u = stepped

    # A parameter that hardly changes the residuals returns to its start value.
    effective = np.linalg.norm(jacobian, axis=0) * np.maximum(u, 1) > NO_EFFECT
    u = np.where(effective, u, prior)
    jacobian = jacobian * effective

    # A parameter at a bound takes no degree of freedom.
    misfit = residuals_at(*u)
    chi_square = misfit @ misfit
    inside_bounds = (u > lower) & (u < upper)
    freedom = len(misfit) - int(np.linalg.matrix_rank(jacobian * inside_bounds, NO_EFFECT))

    # A confidence interval ends where χ² has risen by this much above its minimum.
    allowed_rise = scipy.stats.chi2.ppf(LEVEL, 1) * max(chi_square / max(freedom, 1), 1.0)
    to_ends = [_profile(jacobian, misfit, limits - u, k, allowed_rise) for k in range(len(u))]
    return ParameterEstimate(
        value=(u * size).clip(*bounds),
        interval=(u[:, None] + to_ends) * size[:, None],
        correlation=_correlation(solution.jac),
        effective=effective,
        chi_square=float(chi_square),
        freedom=freedom,
        converged=bool(solution.success),
    )


def _gauss_newton_step(
    u: np.ndarray, jacobian: np.ndarray, residuals: np.ndarray, limits: np.ndarray
) -> np.ndarray:
    """Return the parameters x within `limits` (2, parameters) that minimise |r + J (x - u)|.

    The residuals r and their Jacobian J are those at the parameters u.
    """
    lower, upper = limits
    target = jacobian @ u - residuals
    stepped = scipy.optimize.lsq_linear(jacobian, target, bounds=limits, method="bvls").x
    return stepped.round(9).clip(lower, upper)


def _correlation(jacobian: np.ndarray) -> np.ndarray:
    """Return the correlation matrix of a fit with the Jacobian (residuals, parameters)."""
    covariance = np.linalg.inv(jacobian.T @ jacobian)
    variances = np.diag(covariance)
    return covariance / np.sqrt(np.outer(variances, variances))


def _profile(
    jacobian: np.ndarray, misfit: np.ndarray, limits: np.ndarray, k: int, rise: float
) -> list[float]:
    """Return the steps from parameter k to both ends of its profile confidence interval.

    At each end, the linearised χ² has grown by `rise` after the other parameters are refitted.
    `misfit` holds the residuals at the optimum. `limits` (2, parameters) are the steps to the lower
    and upper bounds, at which the interval ends if χ² grows by less.
    """
    others = np.arange(jacobian.shape[1]) != k

    def excess(step: float) -> float:
        """Return the growth of χ² less `rise`, which is zero at an end of the interval."""
        residuals = misfit + step * jacobian[:, k]
        if others.any():
            refit = scipy.optimize.lsq_linear(
                jacobian[:, others], -residuals, bounds=limits[:, others], method="bvls"
            )
            residuals = refit.fun  # those that remain after the refit
        return residuals @ residuals - misfit @ misfit - rise

    ends = limits[:, k].clip(max=UNBOUNDED)  # the search for the root needs a finite bracket
    return [
        scipy.optimize.brentq(excess, 0, e) if excess(e) > 0 else limits[i, k]
        for i, e in enumerate(ends)
    ]
