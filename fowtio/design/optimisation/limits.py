"""What limits an optimum, and what relaxing each limit would save.

At an optimum, the slopes of the objective are a sum of those of the active constraints and bounds,
with factors that are not negative (the conditions of Karush, Kuhn and Tucker). Each of these
Lagrange multipliers is the fall of the objective per slack that its limit gains.

Theory: docs/reference/optimisation_reference.md#what-limits-the-optimum
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np
import scipy

from fowtio.design.optimisation.results import StageResult
from fowtio.design.optimisation.slopes import LogScale, objective_unit, slope_name
from fowtio_model.sizing.quantities import Constraint
from fowtio_model.sizing.space import DesignVariable

NEAR = 0.02  # slack within which a constraint is active
RELAXATION = 0.01  # of a limit, for which a saving is given
_AT_BOUND = 0.01  # of the range of a variable
_LEAST_SHARE = 0.25  # of the pull on a variable from one side, from which a limit holds it
_NOISE = 0.03  # of the largest pull on any variable


@dataclass(frozen=True, kw_only=True)
class Bound:
    """The lower or the upper bound of a variable."""

    variable: DesignVariable
    is_upper: bool

    @property
    def limit(self) -> float:
        """In the unit of the variable."""
        return self.variable.upper if self.is_upper else self.variable.lower


@dataclass(frozen=True, kw_only=True)
class Relaxation:
    """An active constraint or bound, and the effect of relaxing it.

    Attributes
    ----------
    parts : tuple of Constraint
        The active ones, if the constraint has one for each place.
    holds_up, holds_down : tuple of DesignVariable
        The variables that would be smaller, and larger, without it.
    step, saving : float
        A relaxation in the unit of the limit, and the fall of the objective in its own unit.
    """

    of: Constraint | Bound
    parts: tuple[Constraint, ...]
    holds_up: tuple[DesignVariable, ...]
    holds_down: tuple[DesignVariable, ...]
    step: float
    saving: float


@dataclass(frozen=True, kw_only=True)
class Explanation:
    """Why a design is the optimum.

    Attributes
    ----------
    relaxations : tuple of Relaxation
        One for each active constraint, and then for each variable at a bound.
    unexplained : float
        The fraction of the objective's slopes that no limit balances; 0 at an exact optimum.
    """

    relaxations: tuple[Relaxation, ...]
    unexplained: float


def is_active(stage: StageResult, constraint: Constraint) -> bool:
    """Return whether a stage's design is near a limit or beyond it, in search or verdict."""
    searched = stage.archive.value(constraint.quantity, stage.shown)
    values = np.array([searched, stage.value(constraint.quantity)])
    return bool(np.any(constraint.slack(values) <= NEAR))


def limits_of(stage: StageResult) -> list[Constraint | Bound]:
    """Return the active constraints of a stage's design, and then the bounds at which it lies."""
    return [*_active_constraints(stage), *_reached_bounds(stage)]


def _active_constraints(stage: StageResult) -> Iterator[Constraint]:
    """Yield the active constraints of a stage's design, except those that no variable changes."""
    for constraint in stage.constraints:
        if is_active(stage, constraint):
            values = stage.archive.value(constraint.quantity)
            values = values[np.isfinite(values)]
            if len(values) < 2 or np.ptp(values):
                yield constraint


def _reached_bounds(stage: StageResult) -> Iterator[Bound]:
    """Yield the bounds at which the variables of a stage's design lie."""
    indices = stage.archive.indices[stage.shown]
    for variable, index in zip(stage.space.variables, indices, strict=True):
        last = variable.count - 1
        if last and min(index, last - index) <= _AT_BOUND * last:
            yield Bound(variable=variable, is_upper=bool(2 * index > last))


def explain(stage: StageResult) -> Explanation | None:
    """Return why a local search has ended at its design; None for other methods or a failure."""
    archive, slopes, variables = stage.archive, stage.slopes, stage.space.variables
    if slopes is None or not (archive.feasible[stage.shown] or stage.passes):
        return None
    objective = stage.stage.objectives[0]
    gradient = slopes[objective]

    # Each bound, and each active part of a constraint, has a row of slopes and gains some slack.
    limits = limits_of(stage)
    parts: dict[Constraint | Bound, list[Constraint]] = {
        limit: [part for part in stage.model.parts_of(limit) if is_active(stage, part)]
        for limit in limits
        if isinstance(limit, Constraint)
    }
    owners: list[Constraint | Bound] = []
    normals = []
    for limit in limits:
        if isinstance(limit, Bound):
            rows = [_inwards(limit, stage)]
        else:
            rows = [slopes[slope_name(part)] for part in parts[limit]]
        normals += rows
        owners += [limit] * len(rows)
    if not (normals and gradient.any()):
        return None
    multipliers, residual = scipy.optimize.nnls(np.transpose(normals), gradient)

    # A limit pulls each variable towards the side on which it gains slack.
    is_own = np.array([[owner is limit for owner in owners] for limit in limits])
    pulls = (is_own * multipliers) @ np.array(normals)  # (limits, variables)
    all_pulls = np.vstack([pulls, -gradient])
    # The objective is scaled by asinh, and this is the inverse of its slope.
    per_scaled = np.hypot(stage.value(objective), objective_unit(archive, objective))
    prices = per_scaled * (is_own @ multipliers)  # of slack, in the unit of the objective
    relaxations = (
        Relaxation(
            of=limit,
            parts=tuple(part for part in parts.get(limit, ()) if part != limit),
            holds_up=_held(variables, pull, all_pulls),
            holds_down=_held(variables, -pull, -all_pulls),
            step=_step(limit),
            saving=float(price * _gained_slack(limit, stage)),
        )
        for limit, pull, price in zip(limits, pulls, prices, strict=True)
    )
    unexplained = float(residual / np.linalg.norm(gradient))
    return Explanation(relaxations=tuple(relaxations), unexplained=unexplained)


def _held(
    variables: Sequence[DesignVariable], pull: np.ndarray, pulls: np.ndarray
) -> tuple[DesignVariable, ...]:
    """Return the variables for which a `pull` is a large share of all positive `pulls` (k, v)."""
    least = np.maximum(_LEAST_SHARE * pulls.clip(min=0).sum(axis=0), _NOISE * np.abs(pulls).max())
    return tuple(
        variable for variable, is_held in zip(variables, pull > least, strict=True) if is_held
    )


def _step(limit: Constraint | Bound) -> float:
    """Return the relaxation of a limit. For a limit of 0, the range of its variable or 1 counts."""
    scale = limit.variable.upper - limit.variable.lower if isinstance(limit, Bound) else 1.0
    return RELAXATION * (abs(limit.limit) or scale)


def _gained_slack(limit: Constraint | Bound, stage: StageResult) -> float:
    """Return the slack that a design on a limit gains by the `_step` of that limit."""
    if isinstance(limit, Constraint):
        outwards = 1.0 if limit.relation == "<=" else -1.0
        relaxed = replace(limit, limit=limit.limit + outwards * _step(limit))
        return float(relaxed.slack(limit.limit))
    scale, index = LogScale.of(stage.space), stage.archive.indices[stage.shown]
    steps = _step(limit) / limit.variable.spacing * _inwards(limit, stage)
    return float(np.abs(scale.point(index) - scale.point(index - steps)).max())


def _inwards(bound: Bound, stage: StageResult) -> np.ndarray:
    """Return the unit vector (variables,) that leads from a bound into the space of a stage."""
    along = np.array([variable == bound.variable for variable in stage.space.variables], float)
    return -along if bound.is_upper else along
