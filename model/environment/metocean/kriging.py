"""Kriging of many responses over scattered metocean conditions.

References
----------
Rasmussen and Williams, "Gaussian Processes for Machine Learning", 2006, chapters 2 and 5.
Camus, Mendez and Medina, "A hybrid efficient method to downscale wave climate to coastal areas",
Coastal Engineering 58, 2011.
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
        for scales in self.scales:
            scaled = (np.sqrt(5) * scales * points[:, : len(scales)] for points in (first, second))
            yield scipy.spatial.distance.cdist(*scaled)

    def __call__(self, first: np.ndarray, second: np.ndarray) -> np.ndarray:
        """Return the covariances (m, n), with few temporary arrays."""
        out = np.zeros((len(first), len(second)))
        for variance, scales in zip(self.variances, self.scales, strict=True):
            a, b = (np.sqrt(5) * scales * points[:, : len(scales)] for points in (first, second))
            squared = a @ (-2 * b.T)
            squared += (a * a).sum(axis=1)[:, None]
            squared += (b * b).sum(axis=1)
            distance = np.sqrt(np.abs(squared, out=squared))
            squared *= 1 / 3
            squared += distance
            squared += 1
            squared *= np.exp(np.subtract(np.log(variance), distance, out=distance), out=distance)
            out += squared
        return out


@dataclass(frozen=True, eq=False)
class _Family:
    """Responses with one kernel: their columns, and their weights (n, k)."""

    columns: np.ndarray
    kernel: _Kernel
    weights: np.ndarray


@dataclass(frozen=True, eq=False)
class Kriging:
    """Gaussian processes through r responses at n points (n, d)."""

    points: np.ndarray
    mean: np.ndarray
    families: tuple[_Family, ...]

    def __call__(self, points: np.ndarray) -> np.ndarray:
        """Return the responses (m, r) at other points (m, d)."""
        out = np.tile(self.mean, (len(points), 1))
        step = max(_CHUNK // len(self.points), 128)
        for start in range(0, len(points), step):
            part = slice(start, start + step)
            for family in self.families:
                kernel = family.kernel(points[part], self.points)
                out[part, family.columns] += kernel @ family.weights
        return out


def fit_kriging(
    points: np.ndarray, values: np.ndarray, leading: int = 0, families: int = FAMILIES
) -> Kriging:
    """Fit responses (n, r) at points (n, d) whose coordinates vary by about 1.

    A response is a function of all coordinates plus one of the `leading` coordinates alone, which
    has its own length scales and can therefore resolve more detail.
    """
    mean, std = values.mean(axis=0), values.std(axis=0)
    varying = np.flatnonzero(std > 1e-9 * np.abs(mean))
    standard = (values - mean)[:, varying] / std[varying]
    labels = np.zeros(len(varying))
    if len(varying) > 1:
        hierarchy = scipy.cluster.hierarchy
        labels = hierarchy.fcluster(hierarchy.ward(standard.T), families, "maxclust")
    tuning = np.unique(np.linspace(0, len(points) - 1, MAX_TUNING).astype(int))
    found = []
    for label in np.unique(labels):
        own, columns = standard[:, labels == label], varying[labels == label]
        kernel, nugget = _most_likely(points[tuning], own[tuning], leading)
        factor = scipy.linalg.cho_factor(kernel(points, points) + nugget * np.eye(len(points)))
        found.append(_Family(columns, kernel, scipy.linalg.cho_solve(factor, own) * std[columns]))
    return Kriging(points, mean, tuple(found))


def _matern(distance: np.ndarray) -> np.ndarray:
    return (1 + distance * (1 + distance / 3)) * np.exp(-distance)


def _most_likely(points: np.ndarray, values: np.ndarray, leading: int) -> tuple[_Kernel, float]:
    """Return the kernel and the nugget of largest likelihood.

    The variance of each response is that of its own largest likelihood.
    """
    (n, d), r = points.shape, values.shape[1]

    def kernel_of(logarithms: np.ndarray) -> tuple[_Kernel, float]:
        *scales, variance, nugget = np.exp(logarithms)
        terms = 1 + bool(leading)
        return _Kernel(
            np.array([1, variance][:terms]), np.split(np.array(scales), [d])[:terms]
        ), nugget

    def cost(logarithms: np.ndarray) -> tuple[float, np.ndarray]:
        kernel, nugget = kernel_of(logarithms)
        distances = list(kernel.distances(points, points))
        terms = [v * _matern(x) for v, x in zip(kernel.variances, distances, strict=True)]
        factor = scipy.linalg.cho_factor(sum(terms) + nugget * np.eye(n))
        inverse = scipy.linalg.cho_solve(factor, np.eye(n))
        weights = inverse @ values
        variance = (values * weights).mean(axis=0) + 1e-300
        value = np.log(np.diag(factor[0])).sum() + n / 2 * np.log(variance).mean()
        slope = (inverse - weights / (r * variance) @ weights.T) / 2  # of the cost by the kernel
        gradient = []
        for term, x, scales in zip(terms, distances, kernel.scales, strict=True):
            radial, own = -5 * slope * term * (1 + x) / (3 + x * (3 + x)), points[:, : len(scales)]
            spread = 2 * (radial.sum(axis=1) @ own**2 - (own * (radial @ own)).sum(axis=0))
            gradient += list(scales**2 * spread)
        gradient += [(slope * sum(terms[1:])).sum(), nugget * np.trace(slope)]
        return value / n, np.array(gradient) / n

    found = scipy.optimize.minimize(
        cost,
        np.log([*[0.2] * d, *[1.0] * leading, 0.1, 1e-3]),
        jac=True,
        method="L-BFGS-B",
        bounds=np.log([*[_SCALE_BOUNDS] * (d + leading), _VARIANCE_BOUNDS, _NUGGET_BOUNDS]),
        options={"maxiter": 30, "ftol": 1e-4},
    )
    return kernel_of(found.x)
