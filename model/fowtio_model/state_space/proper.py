"""Vector fitting of many responses that may approach their constant as 1/s.

The weights are the same for real and imaginary parts. The normal equations then follow from one sum
over the frequencies for each pole, instead of one for each pair of poles.

Source: Gustavsen and Semlyen (1999); Gustavsen (2006); Deschrijver et al. (2008).

Theory: docs/theory/methods.md#frequency-dependent-forces
"""

from __future__ import annotations

import numpy as np

from fowtio_model.state_space.rational import (
    MIN_DAMPING,
    RationalFit,
    partial_fractions,
    reweighted,
    side_by_side,
    stable_zeros,
)

_LEADING = 6  # responses with the largest errors, which alone move the poles
_START_DAMPING = 0.3  # of the starting poles, for functions without sharp peaks
_RIDGE = 1e-12  # relative addition to the diagonal of normal equations, for poles that coincide


class ProperBasis:
    """The partial fractions of some poles and a constant, at the frequencies omega [rad/s].

    Attributes
    ----------
    functions : (frequencies, states + 1) array
    """

    def __init__(self, omega: np.ndarray, poles: np.ndarray) -> None:
        self.poles = poles
        self.functions = np.hstack([partial_fractions(1j * omega, poles), np.ones((len(omega), 1))])
        self._parts = side_by_side(self.functions.T).T

        # The product of two fractions is a sum of single ones, whose factors are the values of each
        # fraction at the mirror image −p* of the other's pole.
        is_pair = poles.imag != 0
        sizes = np.where(is_pair, 2, 1)
        self._first = np.repeat(np.cumsum(sizes) - sizes, sizes)
        self._second = self._first + np.repeat(is_pair, sizes)
        at_mirror = partial_fractions(-np.repeat(poles, sizes).conj(), poles)
        is_second = self._first < np.arange(len(self._first))
        self._at_mirror = np.where(is_second, -1j, 1.0)[:, None] * at_mirror

    def sums(self, weight: np.ndarray) -> np.ndarray:
        """Return Re Σ u f* (responses, functions) for weights u (frequencies, responses)."""
        return side_by_side(weight.T) @ self._parts

    def products(self, weight: np.ndarray) -> np.ndarray:
        """Return Re Σ u f* fᵀ (responses, functions, functions) for such weights.

        On the imaginary axis, 1 / ((s − p)* (s − q)) = −(1 / (s − p)* + 1 / (s − q)) / (p* + q).
        """
        left, right = self.sums(weight), self.sums(weight.conj())
        products = np.empty((*left.shape, left.shape[1]))
        products[:, :-1, :-1] = self._mirrored(left) + self._mirrored(right).mT
        products[:, :, -1], products[:, -1] = left, right
        return products

    def _mirrored(self, sums: np.ndarray) -> np.ndarray:
        """Return the part of the products that contains the sums of their first factor."""
        real, imaginary = sums[:, self._first, None], sums[:, self._second, None]
        return real * self._at_mirror.real - imaginary * self._at_mirror.imag

    def numerators(self, values: np.ndarray, weight: np.ndarray) -> np.ndarray:
        """Return the coefficients (functions, responses) of a weighted least-squares fit."""
        square = weight**2
        return _solved(self.products(square), self.sums(square * values)[..., None])[..., 0].T

    def denominator(self, values: np.ndarray, weight: np.ndarray) -> np.ndarray:
        """Return the coefficients (functions,) of the σ that makes N − F σ smallest.

        Each response F has its own numerator N, which is eliminated.
        """
        square = weight**2
        coupling = self.products(square * values)
        (own,) = self.products((square * np.abs(values) ** 2).sum(axis=1, keepdims=True))
        reduced = own - (coupling.mT @ _solved(self.products(square), coupling)).sum(axis=0)
        # One more equation, scaled like the data, excludes σ = 0: the mean of Re σ is 1.
        energy, mean = own[-1, -1], self.functions.real.mean(axis=0)[:, None]
        return _solved(reduced + energy * mean * mean.T, energy * mean)[:, 0]


def _solved(normal: np.ndarray, right: np.ndarray) -> np.ndarray:
    """Return the solutions (..., n, k) of normal equations (..., n, n), which it overwrites."""
    diagonal = np.einsum("...ii->...i", normal)
    diagonal += _RIDGE * diagonal + np.finfo(float).tiny
    return np.linalg.solve(normal, right)


def fit_proper(
    omega: np.ndarray,
    values: np.ndarray,
    weight: np.ndarray,
    order: int,
    rounds: int = 6,
    *,
    min_damping: float = MIN_DAMPING,
    start: np.ndarray | None = None,
    sufficient: float = 0.0,
) -> tuple[RationalFit, float]:
    """Return a vector fit with an even number of poles, and its largest weighted error.

    `values` and `weight` have the shape (frequencies, responses). The best of some `rounds` of pole
    relocation and reweighting is taken. `min_damping` is the smallest damping ratio of a pole. The
    first round keeps the poles `start`, if they are given. A `sufficient` error ends the rounds.
    """
    # By default, the starting pairs of poles are spread evenly among the given frequencies.
    quantiles = np.linspace(0, 1, order // 2 + 2)[1:-1]
    poles = (1j - _START_DAMPING) * np.quantile(omega, quantiles) if start is None else start
    basis = ProperBasis(omega, poles)
    emphasis = weight
    error = np.abs(values) * weight
    leading = np.zeros(0, dtype=int)
    fits = []
    for iteration in range(rounds if order else 2):  # order 0 fits only a constant
        if order and (iteration or start is None):
            # To save time, only the responses that have had the largest errors move the poles.
            count = _LEADING if iteration < 2 else 1
            leading = np.union1d(leading, np.argsort(-error.max(axis=0))[:count])
            sigma = basis.denominator(values[:, leading], emphasis[:, leading])
            poles = _near_data(stable_zeros(poles, sigma, min_damping), omega)
            basis = ProperBasis(omega, poles)

        coefficients = basis.numerators(values, emphasis)
        fit = RationalFit(poles=poles, coefficients=coefficients[:-1], constant=coefficients[-1])
        error = np.abs(basis.functions @ coefficients - values) * weight
        fits.append((fit, float(error.max())))
        if error.max() < sufficient:
            break
        if iteration > 0 and error.any():
            emphasis = reweighted(emphasis, error)
    return min(fits, key=lambda f: f[1])


def _near_data(poles: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Limit the moduli of poles to the range from the first to ten times the last frequency.

    Poles above the frequencies become well damped, because no data would reveal their resonance.
    """
    decay = np.maximum(-poles.real, np.where(poles.imag > omega[-1], poles.imag, 0.0))
    poles = 1j * poles.imag - decay
    return poles * (np.clip(np.abs(poles), omega[0], 10 * omega[-1]) / np.abs(poles))
