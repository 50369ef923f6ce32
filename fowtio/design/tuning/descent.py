"""The descent to the least cost, for estimates that are slightly rough and may miss their limits.

It is sequential quadratic programming with a trust region, in which a missed limit is a penalty.
SciPy's SLSQP alone takes more estimates, because its line searches stall on the roughness.

Source: Nocedal and Wright, Numerical Optimization, Springer, 2006, chapter 18 (Sℓ1QP).

Theory: docs/theory/turbine.md#the-search-for-gains
"""

from __future__ import annotations

from collections.abc import Callable
from functools import cache
from typing import NamedTuple

import numpy as np
import scipy

Position = tuple[float, ...]
"""The variables of the search."""

# The cost is the DEL in per cent, plus these weights times the shortfalls of margin and overspeed.
_PENALTY = np.array([3000.0, 1000.0])
_LEAST_GAIN = 0.01  # of the cost, for which another step is made
_DIFFERENCE = 0.04  # step of the slopes; it spans the small kinks that switches and maxima cause
_LONGEST_STEP, _SHORTEST_STEP = 1.0, 0.01  # of any variable
_FIRST_CURVATURE = 3.0  # of the cost in each variable, until the slopes have shown it
_STEPS = 10


class Outcome(NamedTuple):
    """The logarithm of the DEL, and by how much each margin and each overspeed misses its limit."""

    log_del: float
    low_margins: np.ndarray
    overspeeds: np.ndarray

    @property
    def shortfalls(self) -> np.ndarray:
        """The largest shortfalls (2,) of margin and overspeed; zero if the limit is met."""
        return np.array([self.low_margins.max(initial=0.0), self.overspeeds.max(initial=0.0)])

    @property
    def cost(self) -> float:
        """One number that ranks outcomes nearly as `Tuning.rank` does; infinite if undefined."""
        cost = 100 * self.log_del + _PENALTY @ self.shortfalls
        return float(cost) if np.isfinite(cost) else np.inf

    @property
    def terms(self) -> np.ndarray:
        """The cost of the DEL, followed by the penalty of each limit; negative if it is met."""
        penalties = _PENALTY[0] * self.low_margins, _PENALTY[1] * self.overspeeds
        return np.hstack([100 * self.log_del, *penalties])


def cheapest(
    outcome: Callable[[Position], Outcome], start: Position, lower: np.ndarray, upper: np.ndarray
) -> Position:
    """Return the position of the least cost that a descent from `start` finds within bounds."""
    outcome = cache(outcome)
    if np.isinf(outcome(start).cost):
        return start
    curvature = scipy.optimize.BFGS("damp_update", init_scale=_FIRST_CURVATURE)
    curvature.initialize(len(start), "hess")

    position, radius = start, _LONGEST_STEP
    slopes = _slopes(outcome, position, lower, upper)
    for _ in range(_STEPS):
        model = _LocalModel(position, outcome(position), slopes, curvature.get_matrix())
        better, radius = model.improved(outcome, lower, upper, radius)
        if better == position:
            break
        slopes = _slopes(outcome, better, lower, upper)
        if (change := slopes[0] - model.slopes[0]).any():
            curvature.update(np.subtract(better, position), change)
        position, radius = better, min(2 * radius, _LONGEST_STEP)
    return position


def _slopes(
    outcome: Callable[[Position], Outcome], position: Position, lower: np.ndarray, upper: np.ndarray
) -> np.ndarray:
    """Return the slopes (terms, variables) of the `Outcome.terms`, by one-sided differences."""
    terms = outcome(position).terms
    slopes = np.zeros((len(terms), len(position)))
    for k in np.flatnonzero(lower < upper):
        room = np.array([upper[k], lower[k]]) - position[k]
        step = np.clip(max(room, key=abs), -_DIFFERENCE, _DIFFERENCE)
        moved = outcome(tuple(position + step * np.eye(len(position))[k]))
        if np.isfinite(moved.cost):  # a rotor that diverges there gives no slope
            slopes[:, k] = (moved.terms - terms) / step
    return slopes


class _LocalModel(NamedTuple):
    """The `Outcome.terms` about a position, with their slopes and the curvature of the first."""

    position: Position
    outcome: Outcome
    slopes: np.ndarray
    curvature: np.ndarray

    def improved(
        self,
        outcome: Callable[[Position], Outcome],
        lower: np.ndarray,
        upper: np.ndarray,
        radius: float,
    ) -> tuple[Position, float]:
        """Return a cheaper position or else the same, and the `radius` to which steps shrank."""
        while radius >= _SHORTEST_STEP:
            limits = np.clip(np.subtract([lower, upper], self.position), -radius, radius)
            step, expected_cost = self._best_step(self.outcome.terms, limits)
            if expected_cost > self.outcome.cost - _LEAST_GAIN:
                break
            moved = tuple(np.clip(self.position + step, lower, upper))
            found = outcome(moved)

            # A step along a curved limit misses it. The second-order correction allows for that.
            if self.outcome.cost <= found.cost < np.inf and found.shortfalls.any():
                corrected, _ = self._best_step(found.terms - self.slopes @ step, limits)
                moved = tuple(np.clip(self.position + corrected, lower, upper))
            if outcome(moved).cost < self.outcome.cost:
                return moved, radius
            radius = np.abs(step).max() / 3
        return self.position, radius

    def _best_step(self, terms: np.ndarray, limits: np.ndarray) -> tuple[np.ndarray, float]:
        """Return the best step from some `terms` within `limits` (2, variables), and its cost.

        The penalties of margin and overspeed are two further variables, which bound those of their
        kind from above. The problem is then smooth, and can be solved even if a limit is missed.
        """
        counts = len(self.outcome.low_margins), len(self.outcome.overspeeds)
        of_kind = np.repeat(np.eye(2), counts, axis=0)  # (limits, 2)
        gradient = np.append(self.slopes[0], [1.0, 1.0])
        hessian = np.pad(self.curvature, (0, 2))
        constraints = np.hstack([-self.slopes[1:], of_kind])
        first_penalties = (of_kind * terms[1:, None]).max(axis=0, initial=0.0)

        # SLSQP needs values of order 1, so cost and penalties are divided by the steepest slope.
        scale = max(np.abs(self.slopes).max(), 1.0)
        units = np.append(np.ones(len(self.position)), [scale, scale])
        gradient, hessian = gradient * units / scale, hessian / scale
        constraints = constraints * units / scale
        best = scipy.optimize.minimize(
            lambda x: (x @ (gradient + hessian @ x / 2), gradient + hessian @ x),
            np.append(np.zeros(len(self.position)), first_penalties / scale),
            jac=True,
            method="SLSQP",
            bounds=[*limits.T, (0, None), (0, None)],
            constraints=scipy.optimize.LinearConstraint(constraints, lb=terms[1:] / scale),
            options={"ftol": 1e-3 * _LEAST_GAIN / scale, "maxiter": 200},
        )
        return best.x[:-2], terms[0] + scale * best.fun
