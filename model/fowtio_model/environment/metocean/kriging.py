"""Kriging of many responses over scattered metocean conditions.

Source: Rasmussen and Williams (2006), chapters 2 and 5; Camus et al. (2011).

Theory: docs/theory/methods.md#long-term-statistics
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np
import scipy

FAMILIES = 5  # of correlated responses; each has its own length scales
MAX_TUNING = 300  # points that determine the length scales, at a cost of their number cubed
_CHUNK = 32_768  # values of a kernel at a time, which fit the processor's cache
_SCALE_BOUNDS, _NUGGET_BOUNDS = (0.01, 5.0), (1e-6, 1.0)  # inverse lengths; noise over variance
_VARIANCE_BOUNDS = 1e-4, 1e2  # of the function of the leading coordinates, over the other


@dataclass(frozen=True, eq=False)
class _Kernel:
    """A sum of Matérn 5/2 kernels, each with a variance and inverse lengths of the first axes."""

    variances: np.ndarray
    scales: list[np.ndarray]

    def distances(self, first: np.ndarray, second: np.ndarray) -> Iterator[np.ndarray]:
        """Yield the scaled distances r = √5 |scales (x - x')| of all pairs, for each term."""
        for scales in self.scales:
            scaled = (np.sqrt(5) * scales * points[:, : len(scales)] for points in (first, second))
            yield scipy.spatial.distance.cdist(*scaled)

    def __call__(self, first: np.ndarray, second: np.ndarray) -> np.ndarray:
        """Return the covariance matrix between two sets of points (points, coordinates).

        Each term is variance (1 + r + r²/3) exp(-r), with r = √5 |scales (x - x')|. The arithmetic
        is done in place, which is faster than with temporary arrays.
        """
        covariance = np.zeros((len(first), len(second)))
        for variance, scales in zip(self.variances, self.scales, strict=True):
            a, b = (np.sqrt(5) * scales * points[:, : len(scales)] for points in (first, second))

            # r² = |a|² + |b|² - 2 a·b, which rounding can make slightly negative.
            r_squared = a @ (-2 * b.T)
            r_squared += (a * a).sum(axis=1)[:, None]
            r_squared += (b * b).sum(axis=1)
            r = np.sqrt(np.abs(r_squared, out=r_squared))

            term = np.multiply(r_squared, 1 / 3, out=r_squared)
            term += r
            term += 1
            exponent = np.subtract(np.log(variance), r, out=r)
            term *= np.exp(exponent, out=exponent)
            covariance += term
        return covariance


@dataclass(frozen=True, eq=False)
class _Family:
    """Responses with one kernel: their columns, and their weights (points, responses)."""

    columns: np.ndarray
    kernel: _Kernel
    weights: np.ndarray


@dataclass(frozen=True, eq=False)
class Kriging:
    """Gaussian processes through the responses at some points (points, coordinates)."""

    points: np.ndarray
    mean: np.ndarray
    families: tuple[_Family, ...]

    def __call__(self, points: np.ndarray) -> np.ndarray:
        """Predict the responses (points, responses) at new points (points, coordinates).

        The prediction is the mean plus the covariances with the fitted points times their weights.
        """
        responses = np.tile(self.mean, (len(points), 1))
        block_size = max(_CHUNK // len(self.points), 128)
        for start in range(0, len(points), block_size):
            block = slice(start, start + block_size)
            for family in self.families:
                covariance = family.kernel(points[block], self.points)
                responses[block, family.columns] += covariance @ family.weights
        return responses


def fit_kriging(
    points: np.ndarray, values: np.ndarray, leading: int = 0, families: int = FAMILIES
) -> Kriging:
    """Fit Gaussian processes to `values` (points, responses) at `points` (points, coordinates).

    The coordinates should vary by about 1. A response is a function of all coordinates plus one of
    the first `leading` coordinates alone, which has its own length scales and can therefore resolve
    more detail. Correlated responses share a kernel, in at most `families` clusters.

    Source: Rasmussen and Williams (2006).
    """
    mean, std = values.mean(axis=0), values.std(axis=0)
    varying = np.flatnonzero(std > 1e-9 * np.abs(mean))  # a constant response needs only its mean
    standardised = (values - mean)[:, varying] / std[varying]

    # Ward's clustering gives similar responses the same label.
    labels = np.zeros(len(varying))
    if len(varying) > 1:
        hierarchy = scipy.cluster.hierarchy
        labels = hierarchy.fcluster(hierarchy.ward(standardised.T), families, "maxclust")

    # A subset of the points tunes the kernel K. All of them give the weights (K + nugget I)⁻¹ y.
    subset = np.unique(np.linspace(0, len(points) - 1, MAX_TUNING).astype(int))
    fitted = []
    for label in np.unique(labels):
        responses = standardised[:, labels == label]
        columns = varying[labels == label]
        kernel, nugget = _most_likely_kernel(points[subset], responses[subset], leading)
        cholesky = scipy.linalg.cho_factor(kernel(points, points) + nugget * np.eye(len(points)))
        weights = scipy.linalg.cho_solve(cholesky, responses) * std[columns]
        fitted.append(_Family(columns, kernel, weights))
    return Kriging(points, mean, tuple(fitted))


def _matern(distance: np.ndarray) -> np.ndarray:
    """Return the Matérn 5/2 correlation (1 + r + r²/3) exp(-r) at scaled distances r."""
    return (1 + distance * (1 + distance / 3)) * np.exp(-distance)


def _most_likely_kernel(
    points: np.ndarray, values: np.ndarray, leading: int
) -> tuple[_Kernel, float]:
    """Return the kernel and the nugget (relative noise variance) of largest marginal likelihood.

    The search runs over the logarithms of the inverse lengths of all coordinates, those of the
    first `leading` coordinates, the variance of their term, and the nugget. The kernel is the sum
    of one Matérn term in all coordinates and, if `leading` is not 0, one in those alone. All
    responses in `values` (points, responses) share it (Rasmussen and Williams 2006, chapter 5).
    """
    count, dimensions = points.shape
    responses = values.shape[1]

    def kernel_of(logarithms: np.ndarray) -> tuple[_Kernel, float]:
        """Return the kernel and the nugget at a point of the search."""
        *scales, leading_variance, nugget = np.exp(logarithms)
        all_scales, leading_scales = np.split(np.array(scales), [dimensions])
        if leading:
            return _Kernel(np.array([1, leading_variance]), [all_scales, leading_scales]), nugget
        return _Kernel(np.array([1]), [all_scales]), nugget

    def cost(logarithms: np.ndarray) -> tuple[float, np.ndarray]:
        """Return the negative log-likelihood L per point and response, and its gradient.

        For n points with the covariance matrix K, L = ½ ln det K + n/2 mean(ln σ²) up to a
        constant. σ² = yᵀ K⁻¹ y / n is the most likely variance of a response y.
        """
        kernel, nugget = kernel_of(logarithms)
        distances = list(kernel.distances(points, points))
        terms = [v * _matern(r) for v, r in zip(kernel.variances, distances, strict=True)]
        cholesky = scipy.linalg.cho_factor(sum(terms) + nugget * np.eye(count))
        inverse = scipy.linalg.cho_solve(cholesky, np.eye(count))
        weights = inverse @ values
        variance = (values * weights).mean(axis=0) + 1e-300
        loss = np.log(np.diag(cholesky[0])).sum() + count / 2 * np.log(variance).mean()

        # Each derivative is the sum of ∂L/∂K times that of K. For the inverse length s of a
        # coordinate x, ∂K/∂ln s = -5 term (1 + r) / (3 + 3 r + r²) · s² (x - x')².
        dl_dk = (inverse - weights / (responses * variance) @ weights.T) / 2
        gradient = []
        for term, r, scales in zip(terms, distances, kernel.scales, strict=True):
            factor = -5 * dl_dk * term * (1 + r) / (3 + r * (3 + r))
            pair_sum = _sum_of_squared_differences(points[:, : len(scales)], factor)
            gradient += list(scales**2 * pair_sum)
        d_leading_variance = (dl_dk * sum(terms[1:])).sum()
        d_nugget = nugget * np.trace(dl_dk)
        return loss / count, np.array([*gradient, d_leading_variance, d_nugget]) / count

    # The order is that of `kernel_of`: inverse lengths, variance of the leading term, nugget.
    start = [0.2] * dimensions + [1.0] * leading + [0.1, 1e-3]
    bounds = [_SCALE_BOUNDS] * (dimensions + leading) + [_VARIANCE_BOUNDS, _NUGGET_BOUNDS]
    optimum = scipy.optimize.minimize(
        cost,
        np.log(start),
        jac=True,
        method="L-BFGS-B",
        bounds=np.log(bounds),
        options={"maxiter": 30, "ftol": 1e-4},
    )
    return kernel_of(optimum.x)


def _sum_of_squared_differences(x: np.ndarray, weight: np.ndarray) -> np.ndarray:
    """Return Σ w_ij (x_i - x_j)² over all pairs of points, for each coordinate.

    `x` is (points, coordinates), and the `weight` w (points, points) is symmetric. The sum is
    therefore 2 (Σ w_ij x_i² - Σ w_ij x_i x_j), which needs no array of all differences.
    """
    squares = weight.sum(axis=1) @ x**2
    products = (x * (weight @ x)).sum(axis=0)
    return 2 * (squares - products)
