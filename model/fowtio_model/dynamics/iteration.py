"""The staged fixed-point iteration of all linearised forces.

Each step solves the equations and updates the lowest stage that has not converged. A load case
whose forces of that stage have converged keeps its coefficients, so its sequence of updates does
not depend on the other load cases of the batch.

Theory: docs/theory/floater.md#iteration
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Protocol

import numpy as np

from fowtio_model import trace
from fowtio_model.dynamics import batch
from fowtio_model.dynamics.dofs import Dofs
from fowtio_model.dynamics.force import (
    Force,
    LinearisedForce,
    LinearTerms,
    relative_change,
    with_static_stiffness,
)
from fowtio_model.dynamics.motion import Motion
from fowtio_model.dynamics.settings import Settings

ANDERSON_DEPTH = 2


@dataclass(frozen=True, eq=False)
class Convergence:
    """Relative residual, number of updates and verdict of one force, each (cases,)."""

    residual: np.ndarray
    iterations: np.ndarray
    converged: np.ndarray


class Iterate:
    """The current coefficients, terms and residual of a force about positions (cases, dofs)."""

    def __init__(
        self,
        force: Force,
        linearised: LinearisedForce,
        position: np.ndarray,
        retained: Dofs,
        sizes: dict[str, int],
    ) -> None:
        """Begin with the initial coefficients of a force.

        `position` (cases, dofs) is where the force is linearised. Its terms are expressed on the
        `retained` DOFs. Their shapes are checked against `sizes`, the numbers of load cases "b",
        frequencies "n" and inputs "r", and against the number of DOFs "d".
        """
        self.force = force
        self.linearised = linearised
        self.retained = retained
        self.sizes = sizes | {"d": len(force.dofs)}
        case_count = sizes["b"]
        self.residual = np.full(case_count, np.inf)
        self.iterations = np.zeros(case_count, dtype=int)
        self.position = position
        self.coefficients = linearised.initial()
        self._update_terms()

    def _update_terms(self) -> None:
        known = self.coefficients is not None
        terms = self.linearised.terms(self.coefficients) if known else LinearTerms()
        terms = with_static_stiffness(terms, self.force, self.position)
        self.own_terms = terms.checked(self.force.name, **self.sizes)  # with locked DOFs too
        self.terms = self.own_terms.reindexed(self.force.dofs, self.retained)

    def propose(self, motion: Motion) -> Any:
        """Return the coefficients that follow from a motion."""
        return self.linearised.update(motion.of(self.force.dofs), self.coefficients)

    def pending(self, tolerance: float, limit: int) -> np.ndarray:
        """Return the load cases (cases,) that have not converged and may be updated again."""
        # Written as a negation, so that a residual of NaN counts as not converged.
        return ~(self.residual <= tolerance) & (self.iterations < limit)

    def trace_residual(self, tolerance: float) -> None:
        """Trace the largest number of updates and the largest residual of all load cases."""
        if trace.enabled():
            name = f"statistical linearisation of {self.force.name}"
            trace.iteration(name, self.iterations.max(), self.residual.max(), tolerance)

    def accept(self, coefficients: Any, cases: np.ndarray) -> None:
        """Replace the coefficients of the load cases in a mask (cases,)."""
        self.coefficients = batch.where(cases, coefficients, self.coefficients)
        self.iterations = self.iterations + cases
        self._update_terms()


class IteratedEquations(Protocol):
    """What the iteration needs of `Equations`; terms and motion are of the equations' own types."""

    amplitude: np.ndarray

    def total(self, iterates: Sequence[Iterate]) -> Any:
        """Return the sum of the current terms of forces."""

    def hold(self, terms: Any) -> None:
        """Set the terms that the following solutions have in common."""

    def solve(self, terms: Any) -> Any:
        """Return the motion, which has `Motion.mean` and `Motion.of`."""


def converge(
    equations: IteratedEquations, iterates: Sequence[Iterate], settings: Settings
) -> tuple[Any, Any, dict[str, Convergence]]:
    """Iterate the statistical linearisation of all forces until it agrees with the motion.

    Forces of stage 1, such as the hull drag, are updated in every step and converge to
    `settings.tolerance`. Higher stages, such as line dynamics, are corrections and converge to its
    square root, which also suffices for stage 1 while they change.

    Returns the final motion, the summed linear terms of stage 1, and each force's convergence.

    Source: Roberts and Spanos (1990); Walker and Ni (2011).
    """
    first_stage = [item for item in iterates if item.linearised.stage <= 1]
    higher_stages = [item for item in iterates if item.linearised.stage > 1]
    coarse_tolerance = np.sqrt(settings.tolerance)
    limit = settings.max_iterations
    mixer = _Anderson(count=len(equations.amplitude))
    # `hold` keeps the summed terms of the higher stages in all following solutions.
    equations.hold(equations.total(higher_stages))
    motion = equations.solve(equations.total(first_stage))
    for tolerance in (coarse_tolerance, settings.tolerance):
        while True:
            if not _update_first_stage(first_stage, motion, mixer, tolerance, limit):
                # Stage 1 has converged, so the costlier corrections may follow it.
                changed = _update_higher_stage(higher_stages, motion, coarse_tolerance, limit)
                if not changed.any():
                    break
                # Anderson acceleration must take no difference across this change of the equations.
                mixer.interrupt(changed)
                equations.hold(equations.total(higher_stages))
            motion = equations.solve(equations.total(first_stage))

    convergence = {
        item.force.name: Convergence(item.residual, item.iterations, item.residual <= allowed)
        for items, allowed in ((first_stage, settings.tolerance), (higher_stages, coarse_tolerance))
        for item in items
    }
    return motion, equations.total(first_stage), convergence


def _update_first_stage(
    iterates: Sequence[Iterate], motion: Motion, mixer: _Anderson, tolerance: float, limit: int
) -> bool:
    """Update all forces of stage 1 together; return whether any load case needed it.

    These forces, such as the hull drag, are linearised again for the `motion` in every step. A load
    case needs an update if the coefficients of a force change by more than the relative tolerance,
    unless that force has had `limit` updates. `mixer` accelerates the convergence.
    """
    proposed = [np.asarray(item.propose(motion), dtype=float) for item in iterates]
    for item, values in zip(iterates, proposed, strict=True):
        if values.shape[:1] != (len(motion.mean),):
            raise ValueError(
                f"force {item.force.name!r}: update returned shape {values.shape}, expected "
                f"{len(motion.mean)} load cases along the first axis"
            )
        if item.coefficients is not None:
            item.residual = relative_change(item.coefficients, values)
            item.trace_residual(tolerance)

    cases = np.any([item.pending(tolerance, limit) for item in iterates], axis=0)
    if not cases.any():
        return False

    # The acceleration needs previous coefficients, which a force may lack in the first step.
    if all(item.coefficients is not None for item in iterates):
        proposed = mixer.mix([item.coefficients for item in iterates], proposed, cases)
    for item, values in zip(iterates, proposed, strict=True):
        item.accept(values, cases)
    return True


def _update_higher_stage(
    iterates: Sequence[Iterate], motion: Motion, tolerance: float, limit: int
) -> np.ndarray:
    """Linearise again the forces of the lowest stage above 1 that has not converged.

    The stage of a force is its place in the order of updates. A load case is pending while its
    residual exceeds the `tolerance` and it has had fewer than `limit` updates. The result (cases,)
    tells in which load cases any coefficients have changed.
    """
    changed = np.zeros(len(motion.mean), dtype=bool)
    for stage in sorted({item.linearised.stage for item in iterates}):
        of_stage = [item for item in iterates if item.linearised.stage == stage]
        for item in of_stage:
            if item.coefficients is not None:
                local_motion = motion.of(item.force.dofs)
                item.residual = item.linearised.residual(local_motion, item.coefficients)
                item.trace_residual(tolerance)
            cases = item.pending(tolerance, limit)
            if cases.any():
                item.accept(item.propose(motion), cases)
                changed |= cases
        if changed.any():
            break  # later stages wait for the motion that follows from this change
    return changed


class _Anderson:
    """Anderson acceleration of each load case's coefficients.

    Source: Walker and Ni (2011).
    """

    def __init__(self, count: int) -> None:
        self.continued = np.zeros(count, dtype=bool)
        self.last = np.zeros((count, 2, 1))  # residual and proposed coefficients
        self.differences = [self.last] * ANDERSON_DEPTH

    def interrupt(self, cases: np.ndarray) -> None:
        """Take no difference across a change of the equations; earlier ones remain useful."""
        self.continued &= ~cases

    def mix(
        self, old: list[np.ndarray], new: list[np.ndarray], cases: np.ndarray
    ) -> list[np.ndarray]:
        """Return extrapolated coefficients of several forces; none changes its sign.

        `old` and `new` hold the coefficients (cases, ...) of each force before and after a plain
        update. Only the load cases in the mask `cases` add this step to their history.
        """
        # One vector holds all forces. Each is scaled by its largest value, as their units differ.
        count = len(cases)
        flat = [values.reshape(count, -1) for values in new]
        sizes = [values.shape[1] for values in flat]
        largest = np.stack([np.abs(values).max(axis=1, initial=1e-30) for values in flat], axis=1)
        scale = np.repeat(largest, sizes, axis=1)
        proposed = np.hstack(flat)
        residual = np.hstack([(n - o).reshape(count, -1) for n, o in zip(new, old, strict=True)])
        self._record(np.stack([residual, proposed], axis=1), cases)

        # Subtract the combination of earlier steps that cancels most of the residual.
        residual_changes, proposal_changes = np.stack(self.differences, axis=2).swapaxes(0, 1)
        weights = _anderson_weights(residual / scale, residual_changes / scale[:, None])
        mixed = proposed - (weights * proposal_changes).sum(axis=1)

        # A damping coefficient must not turn negative; such a one takes half a plain step.
        mixed = np.where(mixed * proposed > 0, mixed, proposed - residual / 2)
        parts = np.split(mixed, np.cumsum(sizes)[:-1], axis=1)
        return [part.reshape(values.shape) for part, values in zip(parts, new, strict=True)]

    def _record(self, current: np.ndarray, cases: np.ndarray) -> None:
        """Add residual and proposal (cases, 2, coefficients) to the history of some load cases."""
        # `self.differences` lists the changes between successive steps, the newest first. In the
        # load cases of the mask `cases`, the change since `self.last` enters and the oldest drops
        # out. That needs a comparable last step: `self.continued` is False in a load case's first
        # step, and after a change of its equations.
        earlier = [np.broadcast_to(d, current.shape) for d in self.differences]
        pairs = zip([current - self.last, *earlier[:-1]], earlier, strict=True)
        self.differences = [batch.where(cases & self.continued, new, old) for new, old in pairs]
        self.last = batch.where(cases, current, self.last)
        self.continued |= cases


def _anderson_weights(residual: np.ndarray, changes: np.ndarray) -> np.ndarray:
    """Return the weights (cases, steps, 1) that minimise |residual - Σ weight × change|.

    `residual` is (cases, coefficients), and `changes` (cases, steps, coefficients) has its changes
    in the last `ANDERSON_DEPTH` steps. The least squares are solved by the normal equations.
    """
    normal_matrix = changes @ changes.swapaxes(1, 2)
    # Tikhonov regularisation is needed because successive changes become parallel.
    normal_matrix += (1e-6 * normal_matrix + 1e-100) * np.eye(ANDERSON_DEPTH)
    return np.linalg.solve(normal_matrix, changes @ residual[..., None])
