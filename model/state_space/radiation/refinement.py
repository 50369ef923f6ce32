"""Refinement of the radiation fits of all blocks together, by their effect on the responses.

With given poles K is linear in its coefficients. About any fit the relative error of a response is
linear too: minus gain times i omega dK times the motion of the platform. The largest of all errors,
of pairs and of responses, each relative to its limit, is reduced by reweighted least squares (C. L.
Lawson, 1961) under the linear conditions of passivity.
"""

from __future__ import annotations

from collections.abc import Sequence
from copy import copy
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from model.state_space.radiation.passivity import (
    ROUNDING,
    DampingCheck,
    check_grid,
    min_damping,
    nearest_passive,
    realise,
)
from model.state_space.rational import (
    RationalBasis,
    RationalFit,
    lawson_factor,
    normal_equations,
    orthogonal,
    parts,
    pole_at,
    real_matrix,
    side_by_side,
    weighted_parts,
)
from model.state_space.sensitivity import PHASE_WEIGHT, ResponseSensitivity

_PAIR_LIMIT = 0.009  # error of K relative to the peak of the pair
_RESPONSE_LIMIT = 0.013  # relative error of a response, phases weighted by PHASE_WEIGHT
_START_FRACTION = 0.77  # of the first error of a pair is its limit where that is larger
_ROUNDS, _ROUNDS_ADDED = 8, 6  # of reweighting, with the first poles and with added ones
_ENOUGH = 0.8  # of the limits, at which reweighting ends
_MAX_ADDED_POLES = 4  # bounds the effort where data are not causal and no order meets the limits
_PATIENCE = 2  # poles added without improvement before the limit of a pair is raised
_DECAYS = np.array([0.05, 0.15, 0.1])  # of added poles, relative to their frequency
_MIN_WEIGHT = 0.003  # beside the largest weight
_BACKGROUND_WEIGHT = 0.01  # of errors of K at all frequencies beside those with limits

# An error of the damping has twice the weight where the damping is this part of the peak of K, and
# up to 21 times where it vanishes, because it then decides the height of a resonance.
_LOW_DAMPING, _NO_DAMPING = 0.06, 0.003
_PASSIVITY_ROUNDS = 8  # bounds the effort of adding frequencies at which the damping is negative


@dataclass(frozen=True, eq=False, kw_only=True)
class KnownRadiation:
    """Radiation that is to be fitted.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    k : (n, 6, 6) array
        K = B + i omega (A - A_inf).
    floor : (n,) array
        Minimum weight of an error: 1 at the frequencies of the data, less elsewhere.
    trust : (n, 6, 6) array
        Factor on this weight, below 1 where the data are noisy.
    """

    omega: NDArray
    k: NDArray
    floor: NDArray
    trust: NDArray

    @property
    def nodes(self) -> NDArray:
        """True (n) at the frequencies of the data."""
        return self.floor == 1


def damping_weight(damping: NDArray) -> NDArray:
    """Return the weights of errors of a damping, which is given relative to the peak of K."""
    return 1 + _LOW_DAMPING / (_NO_DAMPING + damping)


def refine_radiation(
    fits: Sequence[RationalFit],
    blocks: Sequence[Sequence[int]],
    known: KnownRadiation,
    responses: ResponseSensitivity,
) -> tuple[list[RationalFit], float]:
    """Return fits of all blocks with a smaller largest error of any pair or response.

    Poles are added where the largest error is.

    Parameters
    ----------
    fits : sequence of RationalFit
        Passive fits of G = K / (i omega), one for each block.
    blocks : sequence of sequence of int
        Platform motions of each block.
    responses : ResponseSensitivity
        To be met.

    Returns
    -------
    fits : list of RationalFit
    min_damping : float
        Lowest eigenvalue of the scaled damping matrices.
    """
    if not fits:
        return [], 0.0
    problem = _Refinement(fits, blocks, known, responses)
    best = now = _reweight(problem, problem.even_weights(), _ROUNDS)
    idle = 0
    for _ in range(_MAX_ADDED_POLES):
        if now.errors.worst <= 1:
            break
        now = _reweight(now.with_pole(), now.weights, _ROUNDS_ADDED)
        idle = 0 if now.errors.worst < best.errors.worst else idle + 1
        best = best if idle else now
        if idle == _PATIENCE:
            now = best = best.relaxed()
            idle = 0
    return _exactly_passive(best.problem, best.z, best.equations)


@dataclass(frozen=True, eq=False)
class _ResponseErrors:
    """Errors relative to their limits.

    Those of responses (n, 2 r) have real parts first. Those of pairs (k, p) are at the data.
    """

    response: NDArray
    pair: NDArray

    @property
    def worst(self) -> float:
        return float(max(self.response.max(initial=0.0), self.pair.max(initial=0.0)))


@dataclass(frozen=True, eq=False)
class _Solution:
    """Coefficients with the smallest largest error.

    equations are those that gave them, weights those to continue with.
    """

    problem: _Refinement
    z: NDArray
    equations: tuple[NDArray, NDArray]
    errors: _ResponseErrors
    weights: tuple[NDArray, NDArray]

    def relaxed(self) -> _Solution:
        """Return a copy in which the limit of the worst pair is raised to its error."""
        pair = self.errors.pair.max(axis=0) * (1 + 1e-9)  # so that rounding leaves it below
        limit = self.problem.limit * np.where(pair == pair.max(), np.maximum(pair, 1.0), 1.0)
        problem = copy(self.problem)
        problem.limit = limit
        return replace(self, problem=problem, errors=problem.errors(self.z))

    def with_pole(self) -> _Refinement:
        """Return the problem with one pair of poles more where the largest error is."""
        problem, errors = self.problem, self.errors
        if errors.pair.max() >= errors.response.max():
            node, pair = np.unravel_index(errors.pair.argmax(), errors.pair.shape)
            omega = problem.known.omega[problem.known.nodes][node]
            return problem.with_pole(self.z, int(problem.owner[pair]), float(omega))
        n, r = np.unravel_index(errors.response.argmax(), errors.response.shape)
        slope, change = problem.response_change(self.z)
        contribution = np.abs(slope[n, r % slope.shape[1]] * change[n])
        block = int(np.argmax(np.bincount(problem.owner, contribution)))
        return problem.with_pole(self.z, block, float(problem.responses.omega[n]))


class _Refinement:
    """Coefficients of all pairs (p) of all blocks as one least-squares problem.

    The unknowns of each block are coefficients of an orthogonal basis of K, pair by pair.
    """

    def __init__(
        self, fits, blocks, known: KnownRadiation, responses: ResponseSensitivity, limit=None
    ):
        self.poles, self.blocks, self.known, self.responses = fits, blocks, known, responses
        self.bases = [RationalBasis(f.poles) for f in fits]
        both = np.concatenate([known.omega, responses.omega])
        self.turns = [orthogonal(1j * both[:, None] * b(1j * both))[1] for b in self.bases]
        counts = [len(block) * (len(block) + 1) // 2 for block in blocks]
        self.owner = np.repeat(np.arange(len(blocks)), counts)
        self.i, self.j = np.concatenate(
            [np.take(block, np.triu_indices(len(block))) for block in blocks], axis=1
        )
        start: list[NDArray] = []
        self.spans, self.grids, self.checks = [], [], []
        for b, fit in enumerate(fits):
            free = np.linalg.lstsq(self.turns[b], self.bases[b].coefficients(fit), rcond=None)[0]
            at = sum(s.size for s in start)
            self.spans += [
                slice(at + k * len(free), at + (k + 1) * len(free)) for k in range(counts[b])
            ]
            scale = np.sqrt(np.abs(known.k[known.nodes][:, blocks[b], blocks[b]]).max(axis=0))
            self.grids.append(check_grid(fit.poles, known.omega))
            rows = self._basis(self.grids[b], b).real
            self.checks.append(DampingCheck(rows, scale, slice(at, at + free.size)))
            start.append(free.T.ravel())
        self.start = np.concatenate(start)
        self.at_data = [self._basis(known.omega, b) for b in range(len(fits))]
        self.at_responses = [self._basis(responses.omega, b) for b in range(len(fits))]
        self.k, self.trust = known.k[:, self.i, self.j], known.trust[:, self.i, self.j]
        self.peak = np.abs(self.k[known.nodes]).max(axis=0)
        if limit is None:
            first = self._pair_errors(self.start).max(axis=0)
            limit = np.maximum(_PAIR_LIMIT, _START_FRACTION * first / self.peak)
        self.limit = limit
        self.background = self._background()

    def with_pole(self, z: NDArray, block: int, omega: float) -> _Refinement:
        """Return the problem with another pole pair in a block, starting from coefficients z."""
        fits = self.fits(z)
        old = fits[block]
        fits[block] = replace(
            old,
            poles=np.append(old.poles, pole_at(omega, omega * _DECAYS, old.poles)),
            coefficients=np.pad(old.coefficients, ((0, 2), (0, 0))),
        )
        return _Refinement(fits, self.blocks, self.known, self.responses, self.limit)

    def even_weights(self) -> tuple[NDArray, NDArray]:
        """Return weights of one for the responses (n, 2 r) and the pairs (k, p)."""
        count, responses = self.responses.inverse_size.shape
        return np.ones((count, 2 * responses)), np.ones((self.known.nodes.sum(), len(self.i)))

    def errors(self, z: NDArray) -> _ResponseErrors:
        """Return the errors of responses and pairs."""
        slope, change = self.response_change(z)
        response = np.einsum("nrp,np->nr", slope, change) / _RESPONSE_LIMIT
        parts = np.concatenate([response.real, PHASE_WEIGHT * response.imag], axis=1)
        return _ResponseErrors(np.abs(parts), self._pair_errors(z) / (self.peak * self.limit))

    def _pair_errors(self, z: NDArray) -> NDArray:
        return (np.abs(self._memory(z, self.at_data) - self.k) * self.trust)[self.known.nodes]

    def equations(
        self, z: NDArray, by_response: NDArray, by_pair: NDArray
    ) -> tuple[NDArray, NDArray]:
        """Return matrix (u, u) and right side (u) of the normal equations about coefficients z.

        The weights are as in `even_weights`.
        """
        slope, _ = self.response_change(z)
        rows = real_matrix(slope)
        rows[:, slope.shape[1] :] *= PHASE_WEIGHT
        memory = self.responses.radiation[:, self.i, self.j]
        known = np.einsum("nij,nj->ni", rows, side_by_side(memory))
        weight = by_response / _RESPONSE_LIMIT
        rows = rows * weight[..., None]
        normal, right = normal_equations(
            [parts(self.at_responses[b], axis=1) for b in self.owner],
            rows.mT @ rows,
            np.einsum("nij,ni->nj", rows, known * weight),
        )
        each = by_pair * self.trust[self.known.nodes] / (self.peak * self.limit)
        pairs = self._pair_equations(self.known.nodes, np.stack([each, each]))
        return normal + self.background[0] + pairs[0], right + self.background[1] + pairs[1]

    def fits(self, z: NDArray) -> list[RationalFit]:
        """Return the fits of the blocks with coefficients z."""
        out = []
        for basis, turn, check in zip(self.bases, self.turns, self.checks, strict=True):
            out.append(basis.combine(turn @ z[check.span].reshape(-1, turn.shape[1]).T))
        return out

    def check_also(self, block: int, omega: Sequence[float]) -> None:
        """Add frequencies [rad/s] to the grid on which the damping of a block is checked."""
        self.grids[block] = np.union1d(self.grids[block], omega)
        rows = self._basis(self.grids[block], block).real
        self.checks[block] = replace(self.checks[block], rows=rows)

    def response_change(self, z: NDArray) -> tuple[NDArray, NDArray]:
        """Return the relative change of the responses per change of K, and the change of K.

        The shapes are (n, r, p) and (n, p). The first is exact for the change that coefficients z
        make.
        """
        memory, responses = self._memory(z, self.at_responses), self.responses
        whole = responses.radiation.copy()
        whole[:, self.i, self.j] = whole[:, self.j, self.i] = memory
        gain = responses.gain_with(whole)
        rate = 1j * responses.omega[:, None, None] * responses.motion
        across = np.where(self.i != self.j, gain[..., self.j] * rate[..., self.i], 0.0)
        slope = -responses.inverse_size[..., None] * (
            gain[..., self.i] * rate[..., self.j] + across
        )
        return slope, memory - responses.radiation[:, self.i, self.j]

    def _basis(self, omega: NDArray, block: int) -> NDArray:
        """Return K (n, f) per unknown of a block."""
        return 1j * omega[:, None] * self.bases[block](1j * omega) @ self.turns[block]

    def _memory(self, z: NDArray, bases: list[NDArray]) -> NDArray:
        """Return K (n, p) of the pairs."""
        columns = [bases[b] @ z[p] for b, p in zip(self.owner, self.spans, strict=True)]
        return np.stack(columns, axis=1)

    def _pair_equations(self, where: NDArray, weights: NDArray) -> tuple[NDArray, NDArray]:
        """Return matrix (u, u) and right side (u) for K at frequencies `where` (n).

        weights (2, k, p) are those of real and imaginary parts.
        """
        normal, right = np.zeros((len(self.start), len(self.start))), np.zeros(len(self.start))
        for p, span in enumerate(self.spans):
            rows = weighted_parts(self.at_data[self.owner[p]][where], weights[..., p])
            values = np.concatenate(weights[..., p] * parts(self.k[where, p]))
            normal[span, span], right[span] = rows.T @ rows, rows.T @ values
        return normal, right

    def _background(self) -> tuple[NDArray, NDArray]:
        """Return the normal equations of K at all frequencies with little weight.

        The damping has more weight where it is small: that is where modes that are damped by drag
        are.
        """
        damping = np.abs(self.k.real) / self.peak
        weight = (
            _BACKGROUND_WEIGHT / _PAIR_LIMIT * self.known.floor[:, None] * self.trust / self.peak
        )
        both = np.stack([weight * damping_weight(damping), weight])
        return self._pair_equations(np.ones(len(self.known.omega), dtype=bool), both)


def _reweight(problem: _Refinement, weights: tuple[NDArray, NDArray], rounds: int) -> _Solution:
    """Return the best solution of some rounds of reweighting."""
    z, planes = problem.start, None
    best: _Solution | None = None
    for _ in range(rounds):
        equations = problem.equations(z, *weights)
        z, planes = _solve(*equations, problem.checks, planes)
        errors = problem.errors(z)
        if best is None or errors.worst < best.errors.worst:
            best = _Solution(problem, z, equations, errors, weights)
        if errors.worst < _ENOUGH:
            break
        grown = [
            w * lawson_factor(e, errors.worst)
            for w, e in zip(weights, (errors.response, errors.pair), strict=True)
        ]
        largest = max(w.max(initial=0.0) for w in grown)
        by_response, by_pair = (np.maximum(w / largest, _MIN_WEIGHT) for w in grown)
        weights = by_response, by_pair
    assert best is not None  # rounds is positive
    return replace(best, weights=weights)


def _solve(
    normal: NDArray, right: NDArray, checks: Sequence[DampingCheck], planes: NDArray | None
) -> tuple[NDArray, NDArray]:
    """Return the passive coefficients of normal equations and their active constraint planes."""
    size = np.sqrt(np.maximum(np.diag(normal), 1e-300))
    values, vectors = np.linalg.eigh(normal / np.outer(size, size))
    kept = values > 1e-13 * values[-1]
    root = vectors[:, kept] / np.sqrt(values[kept])
    free, root = root @ (root.T @ (right / size)) / size, root / size[:, None]
    z, planes, _ = nearest_passive(free, root, checks, planes)
    return z, planes


def _exactly_passive(
    problem: _Refinement, z: NDArray, equations: tuple[NDArray, NDArray]
) -> tuple[list[RationalFit], float]:
    """Remove negative damping between grid points; return the fits and their minimum damping."""
    planes, top = None, problem.known.omega.max() / 2
    for _ in range(_PASSIVITY_ROUNDS):
        fits = problem.fits(z)
        found = [
            min_damping(*realise(f), check.scale, top)
            for f, check in zip(fits, problem.checks, strict=True)
        ]
        if all(low > -ROUNDING or not minima for low, minima in found):
            break
        for k, (_, minima) in enumerate(found):
            problem.check_also(k, minima)
        z, planes = _solve(*equations, problem.checks, planes)
    return fits, min(low for low, _ in found)
