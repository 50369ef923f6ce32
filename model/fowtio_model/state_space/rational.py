"""Rational approximation of frequency responses with common stable poles: vector fitting.

F(s) = sum_k R_k / (s - p_k) + constant, with complex poles in conjugate pairs, so that the impulse
response is real. The responses approach the constant as s^-2.

Source: Gustavsen and Semlyen (1999); Gustavsen (2006); Deschrijver et al. (2008).

Theory: docs/theory/methods.md#frequency-dependent-forces
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise

import numpy as np
from numpy.typing import ArrayLike
from scipy.linalg import lapack, null_space

from fowtio_model.conventions import freeze

MIN_DAMPING = 0.01  # ratio of the poles; a response that rings longer fits noise

# The following constants steer the searches. They change the effort and the order that is found,
# but not the tolerances, against which every fit is evaluated afterwards.
_PROGRESS = 0.9  # of the smallest error so far, which a larger fit must reach to count as better
# Lawson's method multiplies each weight by its error. A power below 1 damps its oscillation, and a
# floor, relative to the largest error, retains the points that happen to be exact.
_LAWSON_POWER, _LAWSON_FLOOR = 0.6, 0.05
START_DAMPING = 0.05  # of starting poles: weak, as Gustavsen and Semlyen recommend


@dataclass(frozen=True, eq=False, kw_only=True)
class RationalFit:
    """Rational functions with common poles.

    Attributes
    ----------
    poles : (poles,) array
        One of each conjugate pair [rad/s].
    coefficients : (states, responses) array
        Real factors on the `partial_fractions` of the poles.
    constant : (responses,) array
        Limit at high frequency.
    """

    poles: np.ndarray
    coefficients: np.ndarray
    constant: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, poles=("k",), coefficients=("b", "c"), constant=("c",))

    @property
    def order(self) -> int:
        """Number of states of one function."""
        return len(self.coefficients)

    def __call__(self, omega: ArrayLike) -> np.ndarray:
        """Return the values (frequencies, responses) at omega [rad/s]."""
        s = 1j * np.asarray(omega, dtype=float)
        return partial_fractions(s, self.poles) @ self.coefficients + self.constant


class RationalBasis:
    """Real basis of the rational functions with given poles that approach a constant as s^-2.

    Parameters
    ----------
    poles : (poles,) array
        One of each conjugate pair [rad/s].
    steep : bool
        False also admits functions that approach the constant as 1/s.
    """

    def __init__(self, poles: np.ndarray, steep: bool = True) -> None:
        self.poles = poles
        _, drive = realisation(poles)
        # At high frequency the partial fractions tend to drive / s, which steep functions cancel.
        self.space = null_space(drive[None]) if steep else np.eye(len(drive))

    def __call__(self, s: np.ndarray) -> np.ndarray:
        """Return the basis (frequencies, functions) at s [rad/s]. The last is the constant."""
        basis = partial_fractions(s, self.poles) @ self.space
        return np.concatenate([basis, np.ones((len(basis), 1))], axis=1)

    def combine(self, coefficients: np.ndarray) -> RationalFit:
        """Return the fit with the coefficients (functions, responses) in this basis."""
        return RationalFit(
            poles=self.poles, coefficients=self.space @ coefficients[:-1], constant=coefficients[-1]
        )

    def coefficients(self, fit: RationalFit) -> np.ndarray:
        """Return the coefficients (functions, responses) of a fit with the same poles."""
        return np.concatenate([self.space.T @ fit.coefficients, fit.constant[None]])


def partial_fractions(s: np.ndarray, poles: np.ndarray) -> np.ndarray:
    """Return the real basis of partial fractions.

    It is 1/(s-p) for a real pole, and 1/(s-p) + 1/(s-p*) and i/(s-p) - i/(s-p*) for a pair.

    Source: Gustavsen and Semlyen (1999).

    Parameters
    ----------
    s : (frequencies,) array
        Laplace variable [rad/s].
    poles : (poles,) array
        One of each conjugate pair [rad/s].

    Returns
    -------
    (frequencies, states) array
    """
    poles = np.asarray(poles)
    s = np.asarray(s)[:, None]
    is_pair = poles.imag != 0
    fraction = 1 / (s - poles)
    conjugate = np.where(is_pair, 1 / (s - poles.conj()), 0.0)
    functions = np.stack([fraction + conjugate, 1j * (fraction - conjugate)], axis=-1)
    # Every pole has the first function, and only a pair has the second.
    exists = np.stack([np.ones(len(poles), dtype=bool), is_pair], axis=1)
    return functions[:, exists]


def realisation(poles: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return a block-diagonal A and a vector b for which (s − A)⁻¹ b are the `partial_fractions`.

    A real pole p has the block [p] and b = [1]. A pair σ ± iω has [[σ, ω], [−ω, σ]] and b = [2, 0].

    Source: Gustavsen and Semlyen (1999).
    """
    poles = np.asarray(poles, dtype=complex)
    is_pair = poles.imag != 0
    sizes = np.where(is_pair, 2, 1)
    starts = np.cumsum(sizes) - sizes

    a = np.diag(np.repeat(poles.real, sizes))
    first = starts[is_pair]
    a[first, first + 1] = poles[is_pair].imag
    a[first + 1, first] = -poles[is_pair].imag
    b = np.zeros(len(a))
    b[starts] = sizes
    return a, b


def frequency_response(a: np.ndarray, b: np.ndarray, c: np.ndarray, omega: ArrayLike) -> np.ndarray:
    """Return c (i omega - a)^-1 b of a state space with block-diagonal a.

    With blocks of single poles or pairs, as `realisation` makes them, the eigenvectors are nearly
    orthogonal, also for equal blocks.

    Parameters
    ----------
    a, b, c : (states, states), (states, inputs), (outputs, states) array
        State, input and output matrix.
    omega : (frequencies,) array
        Angular frequency [rad/s].

    Returns
    -------
    (frequencies, outputs, inputs) array
    """
    # The response is the sum of residue / (iω − pole) over the eigenvalues of a.
    poles, vectors = np.linalg.eig(a)
    residues = (c @ vectors).T[:, :, None] * np.linalg.solve(vectors, b + 0j)[:, None, :]
    return np.tensordot(1 / (1j * np.asarray(omega)[:, None] - poles), residues, axes=1)


def starting_poles(order: int, low: float, high: float) -> np.ndarray:
    """Return poles to start from: two or three real ones and weakly damped pairs.

    Parameters
    ----------
    order : int
        Number of poles, where a pair counts as two.
    low, high : float
        Frequencies of the first and last pair [rad/s].

    Returns
    -------
    (poles,) array
        One of each conjugate pair [rad/s].
    """
    real_count = 2 + order % 2
    pairs = np.geomspace(low, high, (order - real_count) // 2)
    return np.concatenate(
        [-np.geomspace(low / 5, 2 * low, real_count) + 0j, (1j - START_DAMPING) * pairs]
    )


def fit_rational(
    omega: np.ndarray,
    values: np.ndarray,
    weight: np.ndarray,
    poles: np.ndarray,
    error_weight: np.ndarray,
    *,
    rounds: int = 3,
    relocations: int = 3,
) -> tuple[RationalFit, float]:
    """Fit rational functions with common poles to frequency responses, by vector fitting.

    Points with large errors gain weight from round to round, so that the largest error decreases.

    Source: Gustavsen and Semlyen (1999); Gustavsen (2006); Deschrijver et al. (2008).

    Parameters
    ----------
    omega : (frequencies,) array
        Angular frequency [rad/s].
    values : (frequencies, responses) array
        Complex responses.
    weight : (2, frequencies, responses) array
        Weights of the real and imaginary parts in the least squares.
    poles : (poles,) array
        Starting poles [rad/s].
    error_weight : (frequencies, responses) array
        Weights of the absolute error by which the rounds are compared.
    rounds : int
        Number of reweightings.
    relocations : int
        Number of pole relocations in each round.

    Returns
    -------
    fit : RationalFit
    error : float
        Largest weighted error.
    """
    fits = []
    for _ in range(rounds):
        for _ in range(relocations):
            poles = _relocate(omega, values, weight, RationalBasis(poles))
        fit = _least_squares(omega, values, weight, RationalBasis(poles))
        error = np.abs(fit(omega) - values) * error_weight
        fits.append((fit, float(error.max())))
        weight = reweighted(weight, error)
    return min(fits, key=lambda f: f[1])


def reweighted(weight: np.ndarray, error: np.ndarray) -> np.ndarray:
    """Return least-squares weights (..., frequencies, responses) that grow with the error.

    The step is shorter than that of `lawson_factor`, because the poles move as well.
    """
    gain = np.sqrt(2 * _LAWSON_FLOOR * error.max() + error)
    return weight * (gain / gain.mean())


def lawson_factor(error: np.ndarray, worst: float) -> np.ndarray:
    """Return the factors on least-squares weights that lead towards the smallest largest error."""
    return (_LAWSON_FLOOR * worst + error) ** _LAWSON_POWER


def stalled(errors: Sequence[float], patience: int) -> bool:
    """Return whether the last `patience` fits of a search have made no progress."""
    return min(errors) > _PROGRESS * min(errors[:-patience], default=np.inf)


def pole_at(omega: float, decays: Sequence[float] | np.ndarray, poles: np.ndarray) -> complex:
    """Return a new pole at a frequency, with the decay that is furthest from the existing poles.

    Parameters
    ----------
    omega : float
        Imaginary part of the new pole [rad/s].
    decays : (decays,) array
        Candidates for its negative real part [rad/s].
    poles : (poles,) array
        Existing poles [rad/s]. Distances are relative to the decay.
    """
    candidates = -np.asarray(decays) + 1j * omega
    distance = np.abs(np.asarray(poles)[:, None] - candidates).min(axis=0) / -candidates.real
    return complex(candidates[np.argmax(distance)])


def orthogonal(basis: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return an orthogonal basis and the matrix back to the original coefficients.

    Parameters
    ----------
    basis : (frequencies, states) array
        Complex functions with real coefficients.

    Returns
    -------
    basis : (frequencies, functions) array
        Orthonormal in the inner product Re(xᴴ y).
    matrix : (states, functions) array
        The new basis is the given one times this matrix.
    """
    norms = np.linalg.norm(basis, axis=0)
    stacked = np.concatenate([basis.real, basis.imag]) / norms
    # The triangle of a QR decomposition has the same singular values, and is much smaller.
    _, singular, vt = np.linalg.svd(_triangle(stacked), full_matrices=False)
    independent = singular > 1e-12 * singular[0]
    combinations = vt[independent].T / singular[independent]
    real, imaginary = np.split(stacked @ combinations, 2)
    return real + 1j * imaginary, combinations / norms[:, None]


def parts(basis: np.ndarray, axis: int = 0) -> np.ndarray:
    """Return the real and imaginary parts of a complex array, along a new axis."""
    return np.stack([basis.real, basis.imag], axis)


def side_by_side(values: np.ndarray) -> np.ndarray:
    """Return the columns of the real parts, followed by those of the imaginary parts."""
    return np.concatenate([values.real, values.imag], axis=1)


def real_matrix(matrix: np.ndarray) -> np.ndarray:
    """Return complex matrices (..., i, j) as real ones (..., 2 i, 2 j), real parts first."""
    return np.block([[matrix.real, -matrix.imag], [matrix.imag, matrix.real]])


def normal_equations(
    bases: Sequence[np.ndarray], square: np.ndarray, target: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the normal equations for coupled complex responses, each in a basis of its own.

    At each frequency, the vector f holds the real and then the imaginary parts of the responses.
    It is f = Φ x with real coefficients x. The minimum of Σ (fᵀ S f − 2 tᵀ f) over the frequencies
    satisfies (Σ Φᵀ S Φ) x = Σ Φᵀ t.

    Parameters
    ----------
    bases : sequence of (frequencies, 2, functions) array
        Real and imaginary parts of the basis Φ of each response.
    square : (frequencies, 2 responses, 2 responses) array
        The symmetric matrices S.
    target : (frequencies, 2 responses) array
        The vectors t.

    Returns
    -------
    normal : (unknowns, unknowns) array
        The unknowns are the coefficients, response after response.
    right : (unknowns,) array
    """
    count = len(bases)
    ends = np.cumsum([0, *(basis.shape[2] for basis in bases)])
    spans = [slice(start, stop) for start, stop in pairwise(ends)]
    normal = np.zeros((ends[-1], ends[-1]))
    right = np.empty(ends[-1])
    for j, basis in enumerate(bases):
        # Response j has its real part at index j, and its imaginary part at count + j.
        phi = basis.reshape(2 * len(basis), -1)
        right[spans[j]] = target[:, [j, count + j]].ravel() @ phi
        for k in range(j, count):
            coupling = square[:, [[j], [count + j]], [k, count + k]]  # (frequencies, 2, 2)
            coupled = np.flatnonzero(coupling.any(axis=(1, 2)))
            if len(coupled):
                band = slice(coupled[0], coupled[-1] + 1)
                weighted = np.ascontiguousarray(coupling[band]) @ bases[k][band]
                rows = 2 * len(weighted)
                block = basis[band].reshape(rows, -1).T @ weighted.reshape(rows, -1)
                normal[spans[j], spans[k]] = block
                normal[spans[k], spans[j]] = block.T
    return normal, right


def _least_squares(
    omega: np.ndarray, values: np.ndarray, weight: np.ndarray, basis: RationalBasis
) -> RationalFit:
    """Return the weighted least-squares fit of values (frequencies, responses) with given poles.

    `weight` (2, frequencies, responses) applies to the real and the imaginary parts.
    """
    # With the equations along the rows in memory, LAPACK takes the matrices without transposing.
    parts = side_by_side(basis(1j * omega).T), side_by_side(values.T), np.concatenate(weight).T
    functions, targets, weights = map(np.ascontiguousarray, parts)
    coefficients = [
        _solve_scaled((functions * factor).T, target * factor)
        for target, factor in zip(targets, weights, strict=True)
    ]
    return basis.combine(np.stack(coefficients, axis=1))


def _solve_scaled(matrix: np.ndarray, target: np.ndarray) -> np.ndarray:
    """Solve linear least squares with columns of unit length, which improves the condition."""
    # The triangle of a QR decomposition has the same solution and norms, and is much smaller.
    triangle = _triangle(np.vstack([matrix.T, target]).T)
    norms = np.linalg.norm(triangle[:, :-1], axis=0)
    scaled, right = triangle[: len(norms), :-1] / norms, triangle[: len(norms), -1]
    if len(scaled) == len(norms) > 0:
        inverse, is_singular = lapack.dtrtri(scaled)
        if not is_singular and np.abs(inverse).max() < 1e10:  # about the condition number
            return lapack.dtrtrs(scaled, right)[0] / norms
    solution, *_ = np.linalg.lstsq(scaled, right, np.finfo(float).eps * max(matrix.shape))
    return solution / norms


def _triangle(matrix: np.ndarray) -> np.ndarray:
    """Return R of a QR decomposition in blocks, which NumPy uses only beyond 128 columns."""
    block_size = min(8, *matrix.shape)
    reflected, _, _ = lapack.dgeqrt(block_size, matrix)
    rows = np.arange(min(matrix.shape))
    return reflected[: len(rows)] * (rows[:, None] <= np.arange(matrix.shape[1]))


def _relocate(
    omega: np.ndarray, values: np.ndarray, weight: np.ndarray, basis: RationalBasis
) -> np.ndarray:
    """Return better, stable poles by one step of relaxed vector fitting (Gustavsen, 2006).

    The values F (frequencies, responses) are written as N / σ, where the numerators N and the
    common denominator σ have the old poles. N − F σ = 0 is linear in their coefficients, and is
    solved with the `weight` (2, frequencies, responses). The zeros of σ are the new poles.
    """
    numerator = basis(1j * omega)
    denominator = RationalBasis(basis.poles, steep=False)(1j * omega)

    equations = []
    energy = 0.0
    for k in range(values.shape[1]):
        response = values[:, k : k + 1]
        equations.append(_eliminate_numerator(numerator, -response * denominator, weight[:, :, k]))
        energy += np.sum(weighted_parts(response, weight[:, :, k]) ** 2)

    # One more equation, scaled like the data, excludes σ = 0: the mean of Re σ is 1.
    relaxation = np.sqrt(energy) / len(omega) * denominator.real.sum(axis=0)
    matrix = np.concatenate([*equations, relaxation[None]])
    target = np.zeros(len(matrix))
    target[-1] = np.sqrt(energy)
    return stable_zeros(basis.poles, _solve_scaled(matrix, target))


def _eliminate_numerator(
    numerator: np.ndarray, sigma_terms: np.ndarray, weight: np.ndarray
) -> np.ndarray:
    """Reduce the least squares of N − F σ = 0 for one response F to equations for σ alone.

    `numerator` and `sigma_terms` (frequencies, functions) are N and −F σ per unit coefficient.
    `weight` (2, frequencies) applies to their real and imaginary parts. The result is the last
    diagonal block of R in a QR decomposition (Deschrijver et al., 2008).
    """
    left = weighted_parts(numerator, weight)
    right = weighted_parts(sigma_terms, weight)
    system = np.concatenate([left / np.linalg.norm(left, axis=0), right], axis=1)
    triangle = _triangle(system)
    sigma = slice(numerator.shape[1], None)
    return triangle[sigma, sigma]


def stable_zeros(
    poles: np.ndarray, sigma: np.ndarray, min_damping: float = MIN_DAMPING
) -> np.ndarray:
    """Return the zeros of σ, one of each pair, mirrored to the left and with a minimum damping.

    `sigma` has the coefficients c of the partial fractions of `poles`, and then the constant d.
    The zeros of σ = c (s − A)⁻¹ b + d are the eigenvalues of A − b c / d.
    """
    a, b = realisation(poles)
    d = sigma[-1] if abs(sigma[-1]) > 1e-8 else 1e-8
    zeros = np.linalg.eigvals(a - np.outer(b, sigma[:-1]) / d).astype(complex)
    decay = np.maximum(np.abs(zeros.real), min_damping * np.abs(zeros))
    real = np.abs(zeros.imag) < 1e-9 * np.abs(zeros)
    pairs = ~real & (zeros.imag > 0)
    return np.concatenate([-decay[real] + 0j, -decay[pairs] + 1j * zeros.imag[pairs]])


def weighted_parts(matrix: np.ndarray, weight: np.ndarray) -> np.ndarray:
    """Return the real parts of a matrix above its imaginary parts, with weights (2, rows)."""
    return np.concatenate([weight[0][:, None] * matrix.real, weight[1][:, None] * matrix.imag])
