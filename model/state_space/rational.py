"""Rational approximation of frequency responses with common stable poles: vector fitting.

F(s) = sum_k R_k / (s - p_k) + constant, with complex poles in conjugate pairs, so that the impulse
response is real. The responses approach the constant as s^-2.

References
----------
B. Gustavsen and A. Semlyen, Rational approximation of frequency domain responses by vector
fitting, IEEE Trans. Power Delivery 14 (1999).
B. Gustavsen, Improving the pole relocating properties of vector fitting, IEEE Trans. Power
Delivery 21 (2006).
D. Deschrijver et al., Macromodeling of multiport systems using a fast implementation of the vector
fitting method, IEEE Microwave and Wireless Components Letters 18 (2008).
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.linalg import null_space

from model.conventions import freeze

MIN_DAMPING = 0.01  # ratio of the poles; a response that rings longer fits noise
_LEADING = 6  # functions with the largest errors, which alone move the poles in `fit_proper`

# The following constants steer the searches. They change the effort and the order that is found,
# but not the tolerances, against which every fit is evaluated afterwards.
_PROGRESS = 0.9  # of the smallest error so far, which a larger fit must reach to count as better
# Lawson's method multiplies each weight by its error. A power below 1 damps its oscillation, and a
# floor, relative to the largest error, retains the points that happen to be exact.
_LAWSON_POWER, _LAWSON_FLOOR = 0.6, 0.05
START_DAMPING = 0.05  # of starting poles: weak, as Gustavsen and Semlyen recommend
_SMOOTH_START_DAMPING = 0.3  # the same in `fit_proper`, whose functions have no sharp peaks


@dataclass(frozen=True, eq=False, kw_only=True)
class RationalFit:
    """Rational functions (c) with common poles.

    Attributes
    ----------
    poles : (k,) array
        One of each conjugate pair [rad/s].
    coefficients : (b, c) array
        Real, of the basis of `partial_fractions`.
    constant : (c,) array
        Limit at high frequency.
    """

    poles: NDArray
    coefficients: NDArray
    constant: NDArray

    def __post_init__(self) -> None:
        freeze(self, poles=("k",), coefficients=("b", "c"), constant=("c",))

    @property
    def order(self) -> int:
        """Number of states of one function."""
        return len(self.coefficients)

    def __call__(self, omega: ArrayLike) -> NDArray:
        """Return the functions (n, c) at omega (n) [rad/s]."""
        s = 1j * np.asarray(omega, dtype=float)
        return partial_fractions(s, self.poles) @ self.coefficients + self.constant


class RationalBasis:
    """Real basis (f) of the rational functions with given poles that approach a constant as s^-2.

    Parameters
    ----------
    poles : (k,) array
        One of each conjugate pair [rad/s].
    steep : bool
        False also admits functions that approach the constant as 1/s.
    """

    def __init__(self, poles: NDArray, steep: bool = True) -> None:
        self.poles = poles
        drive = realisation(poles)[1]
        self.space = null_space(drive[None]) if steep else np.eye(len(drive))

    def __call__(self, s: NDArray) -> NDArray:
        """Return the basis (n, f) at s (n) [rad/s]. The last function is the constant."""
        basis = partial_fractions(s, self.poles) @ self.space
        return np.concatenate([basis, np.ones((len(basis), 1))], axis=1)

    def combine(self, coefficients: NDArray) -> RationalFit:
        """Return the rational functions with coefficients (f, c) of this basis."""
        return RationalFit(
            poles=self.poles, coefficients=self.space @ coefficients[:-1], constant=coefficients[-1]
        )

    def coefficients(self, fit: RationalFit) -> NDArray:
        """Return the coefficients (f, c) of rational functions with the same poles."""
        return np.concatenate([self.space.T @ fit.coefficients, fit.constant[None]])


def partial_fractions(s: NDArray, poles: NDArray) -> NDArray:
    """Return the real basis of partial fractions.

    It is 1/(s-p) for a real pole, and 1/(s-p) + 1/(s-p*) and i/(s-p) - i/(s-p*) for a pair.

    Parameters
    ----------
    s : (n,) array
        [rad/s]
    poles : (k,) array
        One of each conjugate pair [rad/s].

    Returns
    -------
    (n, b) array
    """
    poles, s = np.asarray(poles), np.asarray(s)[:, None]
    pair, one = poles.imag != 0, 1 / (s - poles)
    other = np.where(pair, 1 / (s - poles.conj()), 0.0)
    both = np.stack([one + other, 1j * (one - other)], axis=-1)
    return both[:, np.stack([np.ones(len(poles), dtype=bool), pair], axis=1)]


def realisation(poles: NDArray) -> tuple[NDArray, NDArray]:
    """Return A (b, b) and b (b) with (s - A)^-1 b the basis of `partial_fractions`.

    A is block diagonal.
    """
    poles = np.asarray(poles, dtype=complex)
    size = np.where(poles.imag == 0, 1, 2)
    at = np.cumsum(size) - size
    a, drive, pairs = np.zeros((size.sum(), size.sum())), np.zeros(size.sum()), size == 2
    a[at, at], drive[at] = poles.real, size
    first, second, pair = at[pairs], at[pairs] + 1, poles[pairs]
    a[second, second], a[first, second], a[second, first] = pair.real, pair.imag, -pair.imag
    return a, drive


def frequency_response(a: NDArray, b: NDArray, c: NDArray, omega: ArrayLike) -> NDArray:
    """Return c (i omega - a)^-1 b of a state space with block-diagonal a.

    With blocks of single poles or pairs, as `realisation` makes them, the eigenvectors are nearly
    orthogonal, also for equal blocks.

    Parameters
    ----------
    a, b, c : (r, r), (r, m), (p, r) array
    omega : (n,) array
        Angular frequency [rad/s].

    Returns
    -------
    (n, p, m) array
    """
    poles, vectors = np.linalg.eig(a)
    residues = (c @ vectors).T[:, :, None] * np.linalg.solve(vectors, b + 0j)[:, None, :]
    return np.tensordot(1 / (1j * np.asarray(omega)[:, None] - poles), residues, axes=1)


def starting_poles(order: int, low: float, high: float) -> NDArray:
    """Return poles to start from: two or three real ones and weakly damped pairs.

    Parameters
    ----------
    low, high : float
        Frequencies of the first and last pair [rad/s].

    Returns
    -------
    (k,) array
        [rad/s]
    """
    real = 2 + order % 2
    pairs = np.geomspace(low, high, (order - real) // 2)
    return np.concatenate(
        [-np.geomspace(low / 5, 2 * low, real) + 0j, (1j - START_DAMPING) * pairs]
    )


def fit_rational(
    omega: NDArray,
    values: NDArray,
    weight: NDArray,
    poles: NDArray,
    error_weight: NDArray,
    *,
    rounds: int = 3,
    relocations: int = 3,
) -> tuple[RationalFit, float]:
    """Return the rational functions with the smallest largest error.

    Points with large errors gain weight from round to round, so that the largest error decreases.

    Parameters
    ----------
    omega : (n,) array
        Angular frequency [rad/s].
    values : (n, c) array
        Complex responses.
    weight : (2, n, c) array
        Of real and imaginary parts in the least squares.
    poles : (k,) array
        To start from [rad/s].
    error_weight : (n, c) array
        Of the modulus of the error that is evaluated.
    rounds : int
        Of reweighting.
    relocations : int
        Of the poles in each round.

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


def fit_proper(
    omega: NDArray,
    values: NDArray,
    weight: NDArray,
    order: int,
    rounds: int = 6,
    *,
    min_damping: float = MIN_DAMPING,
) -> tuple[RationalFit, float]:
    """Fit values (n, c) with an even number of poles, and return the largest weighted error.

    Unlike in `fit_rational`, the functions may approach their constant as 1/s. Poles beyond the
    frequencies (n,) are well damped, because no data would reveal their resonance.
    """
    poles = (1j - _SMOOTH_START_DAMPING) * np.quantile(
        omega, np.linspace(0, 1, order // 2 + 2)[1:-1]
    )
    fits, both = [], np.stack([weight, weight])
    error, leading = np.abs(values) * weight, np.zeros(0, dtype=int)
    for k in range(rounds if order else 2):
        if order:
            worst = np.argsort(-error.max(axis=0))[: _LEADING if k < 2 else 1]
            leading = np.union1d(leading, worst)
            basis = RationalBasis(poles, steep=False)
            poles = _relocate(omega, values[:, leading], both[..., leading], basis, min_damping)
            decay = np.maximum(-poles.real, poles.imag * (poles.imag > omega[-1]))
            poles = 1j * poles.imag - decay
            poles *= np.clip(np.abs(poles), omega[0], 10 * omega[-1]) / np.abs(poles)
        fit = _least_squares(omega, values, both, RationalBasis(poles, steep=False))
        error = np.abs(fit(omega) - values) * weight
        fits.append((fit, float(error.max())))
        if k and error.any():
            both = reweighted(both, error)
    return min(fits, key=lambda f: f[1])


def reweighted(weight: NDArray, error: NDArray) -> NDArray:
    """Return least-squares weights (2, n, c) that grow where the error (n, c) is large.

    The step is shorter than that of `lawson_factor`, because the poles move as well.
    """
    gain = np.sqrt(2 * _LAWSON_FLOOR * error.max() + error)
    return weight * (gain / gain.mean())


def lawson_factor(error: NDArray, worst: float) -> NDArray:
    """Return the factors on least-squares weights that lead towards the smallest largest error."""
    return (_LAWSON_FLOOR * worst + error) ** _LAWSON_POWER


def stalled(errors: Sequence[float], patience: int) -> bool:
    """Return whether the last `patience` fits of a search have made no progress."""
    return min(errors) > _PROGRESS * min(errors[:-patience], default=np.inf)


def pole_at(omega: float, decays: Sequence[float] | NDArray, poles: NDArray) -> complex:
    """Return a new pole at a frequency, with the decay that is furthest from the existing poles.

    Parameters
    ----------
    omega : float
        [rad/s]
    decays : (d,) array
        To choose from [rad/s].
    poles : (k,) array
        Existing poles [rad/s]. Distances are relative to the decay.
    """
    choice = -np.asarray(decays) + 1j * omega
    distance = np.abs(np.asarray(poles)[:, None] - choice).min(axis=0) / -choice.real
    return complex(choice[np.argmax(distance)])


def orthogonal(basis: NDArray) -> tuple[NDArray, NDArray]:
    """Return an orthogonal basis and the matrix back to the original coefficients.

    Parameters
    ----------
    basis : (n, b) array
        Complex functions with real coefficients.

    Returns
    -------
    basis : (n, f) array
        Orthogonal with real and imaginary parts apart.
    matrix : (b, f) array
    """
    size = np.linalg.norm(basis, axis=0)
    tall = np.concatenate([basis.real, basis.imag]) / size
    # The triangle of a QR decomposition has the same singular values, and is much smaller.
    _, s, vt = np.linalg.svd(np.linalg.qr(tall, mode="r"), full_matrices=False)
    kept = s > 1e-12 * s[0]
    combinations = vt[kept].T / s[kept]
    real, imaginary = np.split(tall @ combinations, 2)
    return real + 1j * imaginary, combinations / size[:, None]


def parts(basis: NDArray, axis: int = 0) -> NDArray:
    """Return the real and imaginary parts of a complex basis (n, f), along a new axis."""
    return np.stack([basis.real, basis.imag], axis)


def side_by_side(values: NDArray) -> NDArray:
    """Return the real parts beside the imaginary parts (n, 2 k) of values (n, k)."""
    return np.concatenate([values.real, values.imag], axis=1)


def real_matrix(matrix: NDArray) -> NDArray:
    """Return a complex matrix (n, i, j) as a real one (n, 2 i, 2 j), real parts first."""
    return np.block([[matrix.real, -matrix.imag], [matrix.imag, matrix.real]])


def normal_equations(
    bases: Sequence[NDArray], square: NDArray, target: NDArray
) -> tuple[NDArray, NDArray]:
    """Return matrix and right side of least squares for functions in bases of their own.

    Parameters
    ----------
    bases : sequence of (n, 2, f) array
        Of each function (c), as `parts` gives them.
    square : (n, 2 c, 2 c) array
        Weights of products at each frequency, real parts first.
    target : (n, 2 c) array
        Weighted values.

    Returns
    -------
    normal : (u, u) array
        u is the number of all coefficients, function by function.
    right : (u,) array
    """
    count = len(bases)
    ends = np.cumsum([0, *(b.shape[2] for b in bases)])
    spans = [slice(a, b) for a, b in pairwise(ends)]
    normal, right = np.zeros((ends[-1], ends[-1])), np.empty(ends[-1])
    for j, basis in enumerate(bases):
        rows = basis.reshape(2 * len(basis), -1)
        right[spans[j]] = target[:, [j, count + j]].ravel() @ rows
        for k in range(j, count):
            weights = square[:, [[j], [count + j]], [k, count + k]]  # (n, 2, 2)
            if weights.any():
                block = rows.T @ (weights @ bases[k]).reshape(len(rows), -1)
                normal[spans[j], spans[k]] = block
                normal[spans[k], spans[j]] = block.T
    return normal, right


def _least_squares(omega, values, weight, basis: RationalBasis) -> RationalFit:
    """Return the least-squares fit of values (n, c) with given poles."""
    columns, out = basis(1j * omega), []
    for k in range(values.shape[1]):
        left = weighted_parts(columns, weight[:, :, k])
        right = weighted_parts(values[:, k : k + 1], weight[:, :, k])
        size = np.linalg.norm(left, axis=0)
        out.append(np.linalg.lstsq(left / size, right[:, 0], rcond=None)[0] / size)
    return basis.combine(np.stack(out, axis=1))


def _relocate(omega, values, weight, basis: RationalBasis, min_damping=MIN_DAMPING) -> NDArray:
    """Return better poles: the zeros of the common denominator of relaxed vector fitting.

    Unstable ones are mirrored.
    """
    poles, numerator = basis.poles, basis(1j * omega)
    denominator = RationalBasis(poles, steep=False)(1j * omega)
    rows, energy = [], 0.0
    for k in range(values.shape[1]):
        left = weighted_parts(numerator, weight[:, :, k])
        right = weighted_parts(-values[:, k : k + 1] * denominator, weight[:, :, k])
        energy += np.sum(weighted_parts(values[:, k : k + 1], weight[:, :, k]) ** 2)
        both = np.concatenate([left / np.linalg.norm(left, axis=0), right], axis=1)
        triangle = np.asarray(np.linalg.qr(both, mode="r"))
        rows.append(triangle[left.shape[1] :, left.shape[1] :])
    relaxed = np.sqrt(energy) / len(omega) * denominator.real.sum(axis=0)
    matrix = np.concatenate([*rows, relaxed[None]])
    size = np.linalg.norm(matrix, axis=0)
    target = np.zeros(len(matrix))
    target[-1] = np.sqrt(energy)
    solution = np.linalg.lstsq(matrix / size, target, rcond=None)[0] / size
    a, b = realisation(poles)
    constant = solution[-1] if abs(solution[-1]) > 1e-8 else 1e-8
    return _stable(np.linalg.eigvals(a - np.outer(b, solution[:-1]) / constant), min_damping)


def _stable(values, min_damping: float) -> NDArray:
    """Return poles, one of each pair, mirrored to the left and with a minimum damping ratio."""
    values = np.asarray(values, dtype=complex)
    decay = np.maximum(np.abs(values.real), min_damping * np.abs(values))
    real = np.abs(values.imag) < 1e-9 * np.abs(values)
    pairs = ~real & (values.imag > 0)
    return np.concatenate([-decay[real] + 0j, -decay[pairs] + 1j * values.imag[pairs]])


def weighted_parts(matrix, weight) -> NDArray:
    """Return weighted real parts above weighted imaginary parts of a matrix (n, k)."""
    return np.concatenate([weight[0][:, None] * matrix.real, weight[1][:, None] * matrix.imag])
