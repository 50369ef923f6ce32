"""Refinement of the radiation fits of all blocks together, by their effect on the responses.

With given poles K is linear in its coefficients. About any fit the relative error of a response is
linear too: minus gain times i omega dK times the motion of the platform. The largest of all errors,
of pairs and of responses, each relative to its limit, is reduced by reweighted least squares under
the linear conditions of passivity.

Source: Lawson (1961), for the reweighting.

Theory: docs/theory/methods.md#radiation
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from copy import copy
from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.state_space.radiation.passivity import (
    ROUNDING,
    DampingCheck,
    check_grid,
    low_frequency_decay,
    min_damping,
    nearest_passive,
    realise,
)
from fowtio_model.state_space.rational import (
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
from fowtio_model.state_space.sensitivity import PHASE_WEIGHT, ResponseSensitivity

_PAIR_LIMIT = 0.009  # error of K relative to the peak of the pair
_RESPONSE_LIMIT = 0.013  # relative error of a response, phases weighted by PHASE_WEIGHT
_START_FRACTION = 0.77  # of the first error of a pair is its limit where that is larger
_ROUNDS, _ROUNDS_ADDED = 8, 6  # of reweighting, with the first poles and with added ones
_ENOUGH = 0.8  # of the limits, at which reweighting ends
_MAX_ADDED_POLES = 4  # in a block; bounds the effort where no order meets the limits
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
    omega : (frequencies,) array
        Frequencies of the fit [rad/s].
    k : (frequencies, 6, 6) array
        K = B + i omega (A - A_inf).
    floor : (frequencies,) array
        Minimum weight of an error: 1 at the frequencies of the data, less elsewhere.
    trust : (frequencies, 6, 6) array
        Factor on this weight, below 1 where the data are noisy.
    """

    omega: np.ndarray
    k: np.ndarray
    floor: np.ndarray
    trust: np.ndarray

    @property
    def nodes(self) -> np.ndarray:
        """A mask of the frequencies of the data."""
        return self.floor == 1

    def peak_omega(self, block: Sequence[int]) -> float:
        """Return the frequency [rad/s] of the peak damping: the highest among some motions."""
        damping = self.k[self.nodes][:, block, block].real
        return float(self.omega[self.nodes][damping.argmax(axis=0)].max())


def damping_weight(damping: np.ndarray) -> np.ndarray:
    """Return the weights of errors of a damping, which is given relative to the peak of K."""
    return 1 + _LOW_DAMPING / (_NO_DAMPING + damping)


def refine_radiation(
    fits: Sequence[RationalFit],
    blocks: Sequence[Sequence[int]],
    target: KnownRadiation,
    responses: ResponseSensitivity,
) -> tuple[list[RationalFit], float]:
    """Improve the radiation fits together, so that the largest error of K or a response falls.

    Each fit belongs to a block of coupled platform motions, and a pair is one entry of its kernel
    K. Poles are added where the largest error is. The results have no negative damping.

    Parameters
    ----------
    fits : sequence of RationalFit
        Passive fits of G = K / (i omega), one for each block.
    blocks : sequence of sequence of int
        Platform motions of each block.
    target : KnownRadiation
        The kernel K to be fitted.
    responses : ResponseSensitivity
        The responses to be reproduced.

    Returns
    -------
    fits : list of RationalFit
    min_damping : float
        Lowest eigenvalue of the scaled damping matrices.
    """
    if not fits:
        return [], 0.0
    problem = _Refinement(fits, blocks, target, responses)
    best = latest = _reweight(problem, problem.even_weights(), _ROUNDS)
    failures = 0
    for _ in range(_MAX_ADDED_POLES):
        if latest.errors.worst <= 1:  # all errors are within their limits
            break
        # The weights suit the old poles, so the new fit retains only half of the reweighting.
        response_weight, pair_weight = np.sqrt(latest.weights[0]), np.sqrt(latest.weights[1])
        latest = _reweight(latest.with_poles(), (response_weight, pair_weight), _ROUNDS_ADDED)
        if latest.errors.worst < best.errors.worst:
            best = latest
            failures = 0
        else:
            failures += 1
        if failures == _PATIENCE:  # more poles do not help, so accept the error of the worst pair
            latest = best = best.relaxed()
            failures = 0
    return _exactly_passive(best.problem, best.z, best.equations)


@dataclass(frozen=True, eq=False)
class _ResponseErrors:
    """Errors relative to their limits.

    `response` (frequencies, 2 responses) has the magnitudes and then the phases. `pair` (nodes,
    pairs) has the entries of K at the frequencies of the data.
    """

    response: np.ndarray
    pair: np.ndarray

    @property
    def worst(self) -> float:
        return float(max(self.response.max(initial=0.0), self.pair.max(initial=0.0)))


@dataclass(frozen=True, eq=False)
class _Solution:
    """Coefficients with the smallest largest error.

    equations are those that gave them, weights those to continue with.
    """

    problem: _Refinement
    z: np.ndarray
    equations: tuple[np.ndarray, np.ndarray]
    errors: _ResponseErrors
    weights: tuple[np.ndarray, np.ndarray]

    def relaxed(self) -> _Solution:
        """Return a copy in which the limit of the worst pair is raised to its error."""
        pair = self.errors.pair.max(axis=0) * (1 + 1e-9)  # so that rounding leaves it below
        limit = self.problem.limit * np.where(pair == pair.max(), np.maximum(pair, 1.0), 1.0)
        problem = copy(self.problem)
        problem.limit = limit
        return replace(self, problem=problem, errors=problem.errors(self.z))

    def with_poles(self) -> _Refinement:
        """Return the fitting problem with two more poles in each block that misses a limit.

        They lie at the frequency of the largest error of the block. A pole in one block alone would
        leave the errors of the others, and seem useless. The problem starts from this solution.
        """
        problem = self.problem
        in_block = np.equal.outer(problem.block_of, range(len(problem.blocks)))  # (pairs, blocks)
        # Each entry of the kernel contributes its own error, `change`, times the response's `slope`
        # with respect to that entry. A response belongs to the block that contributes most.
        slope, change = problem.response_change(self.z)
        cause = (np.abs(slope * change[:, None]) @ in_block).argmax(axis=2)
        cause = np.tile(cause, 2)  # magnitudes, then phases

        omega = np.append(problem.target.omega[problem.target.nodes], problem.responses.omega)
        worst_omega = {}
        for block, pairs in enumerate(in_block.T):
            of_pairs = self.errors.pair[:, pairs].max(axis=1)
            of_responses = self.errors.response.max(axis=1, where=cause == block, initial=0.0)
            errors = np.append(of_pairs, of_responses)
            if errors.max() > 1:
                worst_omega[block] = float(omega[errors.argmax()])
        return problem.with_poles(self.z, worst_omega)


class _Refinement:
    """The coefficients of all blocks as one least-squares problem.

    A pair is an entry K[i, j] in the upper triangle of a block. The unknowns z are the coefficients
    of an orthonormal basis of K, pair after pair. `limit` (pairs,) is the allowed error relative to
    the peak of each pair; by default it follows from the errors of the given fits.
    """

    def __init__(
        self,
        fits: Sequence[RationalFit],
        blocks: Sequence[Sequence[int]],
        target: KnownRadiation,
        responses: ResponseSensitivity,
        limit: np.ndarray | None = None,
    ) -> None:
        """List the pairs, build the bases, and express the given fits as the starting unknowns.

        A block is a group of coupled platform motions, and has one of the `fits`. A pair is an
        entry K[i, j], i ≤ j, of the radiation kernel in a block. `limit` (pairs,) is the allowed
        error of each pair relative to its peak.
        """
        self.blocks = blocks
        self.target = target
        self.responses = responses

        # The pairs of all blocks form one list. `trust` is a weight below 1 for noisy data, and the
        # mask `nodes` selects the frequencies of the hydrodynamic data.
        triangles = [np.take(block, np.triu_indices(len(block))) for block in blocks]
        self.i, self.j = np.concatenate(triangles, axis=1)
        self.block_of = np.repeat(np.arange(len(blocks)), [pairs.shape[1] for pairs in triangles])
        self.k = target.k[:, self.i, self.j]
        self.trust = target.trust[:, self.i, self.j]
        self.peak = np.abs(self.k[target.nodes]).max(axis=0)

        # The basis of K = s G of each block is made orthonormal over all frequencies of the fit.
        s = 1j * np.concatenate([target.omega, responses.omega])
        self.bases = [RationalBasis(fit.poles) for fit in fits]
        # `to_rational` converts coefficients in that basis to those of the rational functions.
        orthogonalised = (orthogonal(s[:, None] * basis(s)) for basis in self.bases)
        self.to_rational = [matrix for _, matrix in orthogonalised]
        self.at_data = [self._basis(target.omega, b) for b in range(len(fits))]
        self.at_responses = [self._basis(responses.omega, b) for b in range(len(fits))]

        # At these frequencies, the fitted damping must not be negative.
        self.grids = [check_grid(fit.poles, target.omega) for fit in fits]
        # `start` is the vector of all coefficients, and `spans` has the slice of each pair in it.
        self.start, self.spans, self.checks = self._unknowns(fits)
        if limit is None:
            start_error = self._pair_errors(self.start).max(axis=0)
            limit = np.maximum(_PAIR_LIMIT, _START_FRACTION * start_error / self.peak)
        self.limit = limit
        self.background = self._background()  # normal equations that tie the fit weakly to all of K

    def _unknowns(
        self, fits: Sequence[RationalFit]
    ) -> tuple[np.ndarray, list[slice], list[DampingCheck]]:
        """Return the fits as a vector z, each pair's slice of z, and each block's damping check.

        A block is a group of coupled platform motions, and a pair is one entry of its radiation
        kernel. z has the coefficients in an orthonormal basis, which `to_rational` converts to
        those of the rational functions.
        """
        values = []
        spans = []
        checks = []
        offset = 0
        for block, (dofs, fit) in enumerate(zip(self.blocks, fits, strict=True)):
            rational = self.bases[block].coefficients(fit)
            unknowns, *_ = np.linalg.lstsq(self.to_rational[block], rational, rcond=None)

            # The damping matrix is scaled by its diagonal peaks, because its units are mixed.
            scale = np.sqrt(np.abs(self.target.k[self.target.nodes][:, dofs, dofs]).max(axis=0))
            span = slice(offset, offset + unknowns.size)
            checks.append(DampingCheck(self._checked_damping(block), scale, span))

            for of_pair in unknowns.T:
                values.append(of_pair)
                spans.append(slice(offset, offset + len(of_pair)))
                offset += len(of_pair)
        return np.concatenate(values), spans, checks

    def with_poles(self, z: np.ndarray, omega_of_block: Mapping[int, float]) -> _Refinement:
        """Return the problem with a further pair of poles in some blocks, at a frequency [rad/s].

        The new poles get zero coefficients, so the fitted kernel K is still that of the unknowns z.
        It changes only when the new problem is solved.
        """
        fits = self.fits(z)
        for block, omega in omega_of_block.items():
            old = fits[block]
            # Of the candidates -decay + iω, take the one that is farthest from the existing poles.
            new_pole = pole_at(omega, decays=omega * _DECAYS, poles=old.poles)
            fits[block] = replace(
                old,
                poles=np.append(old.poles, new_pole),
                coefficients=np.pad(old.coefficients, ((0, 2), (0, 0))),  # for the two new states
            )
        return _Refinement(fits, self.blocks, self.target, self.responses, self.limit)

    def even_weights(self) -> tuple[np.ndarray, np.ndarray]:
        """Return weights of one for the responses and the pairs, shaped like their errors."""
        count, responses = self.responses.inverse_size.shape
        return np.ones((count, 2 * responses)), np.ones((self.target.nodes.sum(), len(self.i)))

    def errors(self, z: np.ndarray) -> _ResponseErrors:
        """Return the errors of responses and pairs."""
        slope, change = self.response_change(z)
        response = np.einsum("nrp,np->nr", slope, change) / _RESPONSE_LIMIT
        parts = np.concatenate([response.real, PHASE_WEIGHT * response.imag], axis=1)
        return _ResponseErrors(np.abs(parts), self._pair_errors(z) / (self.peak * self.limit))

    def _pair_errors(self, z: np.ndarray) -> np.ndarray:
        return (np.abs(self._memory(z, self.at_data) - self.k) * self.trust)[self.target.nodes]

    def equations(
        self, z: np.ndarray, response_weight: np.ndarray, pair_weight: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return matrix and right side of the normal equations, linearised about the unknowns z.

        They sum three squared errors: of the floater's responses, of the entries (pairs) of the
        radiation kernel K at the frequencies of the data, and of K at all frequencies with little
        weight (`background`). The weights are (frequencies, 2 × responses), for magnitudes and then
        phases, and (data frequencies, pairs).
        """
        normal, right = self._response_equations(z, response_weight / _RESPONSE_LIMIT)

        # The error of each entry of K counts relative to its allowed value, peak × limit.
        nodes = self.target.nodes
        weight = pair_weight * self.trust[nodes] / (self.peak * self.limit)
        pair_normal, pair_right = self._pair_equations(nodes, np.stack([weight, weight]))
        background_normal, background_right = self.background
        return normal + background_normal + pair_normal, right + background_right + pair_right

    def _response_equations(
        self, z: np.ndarray, weight: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return matrix and right side of the normal equations for the floater's responses.

        About the unknowns z, the relative error of a response is slope (K_fit − K), with the
        radiation kernel K. Its real part is the error of the magnitude, and its imaginary part that
        of the phase. The `weight` (frequencies, 2 × responses) has these parts in that order.
        """
        slope, _ = self.response_change(z)
        real_slope = real_matrix(slope)
        phases = slice(slope.shape[1], None)
        real_slope[:, phases] *= PHASE_WEIGHT

        # n: frequency, i: part of a response, j: real or imaginary part of an entry of K
        exact_kernel = side_by_side(self.responses.radiation[:, self.i, self.j])
        target = np.einsum("nij,nj->ni", real_slope, exact_kernel) * weight
        matrix = real_slope * weight[..., None]
        # Each entry of K has the basis functions of its block, at the frequencies of the responses.
        bases = [parts(self.at_responses[block], axis=1) for block in self.block_of]
        return normal_equations(bases, matrix.mT @ matrix, np.einsum("nij,ni->nj", matrix, target))

    def fits(self, z: np.ndarray) -> list[RationalFit]:
        """Return the fits of the blocks with coefficients z."""
        return [
            basis.combine(matrix @ z[check.span].reshape(-1, matrix.shape[1]).T)
            for basis, matrix, check in zip(self.bases, self.to_rational, self.checks, strict=True)
        ]

    def check_also(self, block: int, omega: Sequence[float]) -> None:
        """Add frequencies [rad/s] to the grid on which the damping of a block is checked."""
        self.grids[block] = np.union1d(self.grids[block], omega)
        self.checks[block] = replace(self.checks[block], basis=self._checked_damping(block))

    def _checked_damping(self, block: int) -> np.ndarray:
        """Return the `DampingCheck.basis` (frequencies, functions) of a block on its grid."""
        grid = self.grids[block]
        decay = low_frequency_decay(grid, self.target.peak_omega(self.blocks[block]))
        return self._basis(grid, block).real / decay

    def response_change(self, z: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the relative change of the responses per change of K, and the change of K.

        The shapes are (frequencies, responses, pairs) and (frequencies, pairs), where a pair is an
        entry K[i, j] of the radiation kernel. The fit with the coefficients z errs by ΔK, which
        adds the force −ΔK v at the exact velocity v. `gain` is the response per unit force of the
        floater with that fit, so the product of both results is exact.
        """
        responses = self.responses
        i, j = self.i, self.j
        fitted_pairs = self._memory(z, self.at_responses)
        kernel = responses.radiation.copy()
        kernel[:, i, j] = kernel[:, j, i] = fitted_pairs
        gain = responses.gain_with(kernel)

        velocity = 1j * responses.omega[:, None, None] * responses.motion
        upper = gain[..., i] * velocity[..., j]
        lower = np.where(i != j, gain[..., j] * velocity[..., i], 0.0)  # K[j, i] changes too
        slope = -responses.inverse_size[..., None] * (upper + lower)
        return slope, fitted_pairs - responses.radiation[:, i, j]

    def _basis(self, omega: np.ndarray, block: int) -> np.ndarray:
        """Return K (frequencies, functions) per unknown of a block."""
        return 1j * omega[:, None] * self.bases[block](1j * omega) @ self.to_rational[block]

    def _memory(self, z: np.ndarray, bases: list[np.ndarray]) -> np.ndarray:
        """Return the fitted K (frequencies, pairs) for the unknowns z."""
        columns = [bases[b] @ z[span] for b, span in zip(self.block_of, self.spans, strict=True)]
        return np.stack(columns, axis=1)

    def _pair_equations(
        self, where: np.ndarray, weights: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return matrix and right side of the normal equations for the entries of K themselves.

        The mask `where` selects frequencies, at which the real and imaginary parts have `weights`
        (2, selected frequencies, pairs).
        """
        normal = np.zeros((len(self.start), len(self.start)))
        right = np.zeros(len(self.start))
        # Each entry (pair) of the radiation kernel K has its own slice of the unknowns. `at_data`
        # holds the basis functions (frequencies, functions) of each block of coupled motions.
        for pair, span in enumerate(self.spans):
            matrix = weighted_parts(self.at_data[self.block_of[pair]][where], weights[..., pair])
            target = np.concatenate(weights[..., pair] * parts(self.k[where, pair]))
            normal[span, span] = matrix.T @ matrix
            right[span] = matrix.T @ target
        return normal, right

    def _background(self) -> tuple[np.ndarray, np.ndarray]:
        """Return normal equations that tie the fit weakly to the kernel K at all frequencies.

        The radiation damping has more weight where it is small, because the modes that only drag
        damps lie at those frequencies.
        """
        damping = np.abs(self.k.real) / self.peak
        # The weight (frequencies, entries of K) makes each error relative to the entry's peak. Two
        # factors reduce it: `floor` at frequencies without data, and `trust` where data are noisy.
        weight = (
            _BACKGROUND_WEIGHT / _PAIR_LIMIT * self.target.floor[:, None] * self.trust / self.peak
        )
        # The weights of the real part, which is the damping, and of the imaginary part.
        weights = np.stack([weight * damping_weight(damping), weight])
        return self._pair_equations(np.ones(len(self.target.omega), dtype=bool), weights)


def _reweight(
    problem: _Refinement, weights: tuple[np.ndarray, np.ndarray], rounds: int
) -> _Solution:
    """Return the passive solution with the smallest largest error in rounds of Lawson's method.

    The `weights` of responses and pairs grow where the errors are large. The solution keeps the
    last weights, so that the search can continue from them.
    """
    # z has the coefficients of the radiation fit. `planes` passes the active constraints against
    # negative damping from round to round.
    z = problem.start
    planes = None
    best: _Solution | None = None
    for _ in range(rounds):
        equations = problem.equations(z, *weights)
        z, planes = _solve(*equations, problem.checks, planes)
        errors = problem.errors(z)
        if best is None or errors.worst < best.errors.worst:
            best = _Solution(problem, z, equations, errors, weights)
        if errors.worst < _ENOUGH:
            break

        response_weight, pair_weight = weights
        response_weight = response_weight * lawson_factor(errors.response, errors.worst)
        pair_weight = pair_weight * lawson_factor(errors.pair, errors.worst)
        largest = max(response_weight.max(initial=0.0), pair_weight.max(initial=0.0))
        weights = (
            np.maximum(response_weight / largest, _MIN_WEIGHT),
            np.maximum(pair_weight / largest, _MIN_WEIGHT),
        )
    assert best is not None  # rounds is positive
    return replace(best, weights=weights)


def _solve(
    normal: np.ndarray, right: np.ndarray, checks: Sequence[DampingCheck], planes: np.ndarray | None
) -> tuple[np.ndarray, np.ndarray]:
    """Solve normal equations for the coefficients z of a radiation fit without negative damping.

    `checks` give the damping matrices for any z. Each row p of `planes` is a constraint p · z ≥ 0
    from an earlier solution. Returns z and the constraints that are active now.
    """
    # The matrix is scaled to a unit diagonal. Its pseudo-inverse is then root rootᵀ.
    scale = np.sqrt(np.maximum(np.diag(normal), 1e-300))
    values, vectors = np.linalg.eigh(normal / np.outer(scale, scale))
    regular = values > 1e-13 * values[-1]
    root = vectors[:, regular] / np.sqrt(values[regular])

    unconstrained = root @ (root.T @ (right / scale)) / scale
    z, planes, _ = nearest_passive(unconstrained, root / scale[:, None], checks, planes)
    return z, planes


def _exactly_passive(
    problem: _Refinement, z: np.ndarray, equations: tuple[np.ndarray, np.ndarray]
) -> tuple[list[RationalFit], float]:
    """Return radiation fits that are passive at all frequencies, and their minimum damping.

    The unknowns z solve the normal `equations`, with a damping that was checked on grids only.
    Negative minima between the grid points are added to the grids of `problem`, in place.
    """
    planes = None
    top = problem.target.omega.max() / 2
    for _ in range(_PASSIVITY_ROUNDS):
        fits = problem.fits(z)
        dampings = [
            min_damping(*realise(fit), check.scale, top)
            for fit, check in zip(fits, problem.checks, strict=True)
        ]
        if all(lowest > -ROUNDING or not minima for lowest, minima in dampings):
            break
        # Solve again, with constraints at the frequencies of the negative minima too.
        for block, (_, minima) in enumerate(dampings):
            problem.check_also(block, minima)
        z, planes = _solve(*equations, problem.checks, planes)
    return fits, min(lowest for lowest, _ in dampings)
