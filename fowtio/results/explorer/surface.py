"""Responses at any sea of one operating point, interpolated between solved ones.

The amplitude sqrt(S) of each part of a response spectrum changes smoothly with the sea, because
only the linearised drag changes. It is solved at Chebyshev nodes over wave height and peak period
at some headings, and stored as a product of two small matrices. Polynomials through the nodes give
the seas between them; those of a high degree in both are left out.
"""

from __future__ import annotations

import numpy as np
from numpy.polynomial.chebyshev import chebvander

PERIODS = 4.0, 20.0  # s, of the peak
HEIGHTS = 0.5, 14.0  # m
STEEPEST = 0.06  # significant height over the length of waves at the peak, in deep water
NODES = 5, 14  # over wave height and peak period
DEGREES = [(i, j) for i, j in np.ndindex(*NODES) if i / NODES[0] + j / NODES[1] < 1]
"""Degrees over height and period of the Chebyshev polynomials between the nodes."""


def highest(period: np.ndarray, gravity: float = 9.80665) -> np.ndarray:
    """Return the significant heights [m] of the steepest seas of given peak periods [s]."""
    return np.minimum(HEIGHTS[1], STEEPEST * gravity * np.asarray(period) ** 2 / (2 * np.pi))


def node_seas() -> tuple[np.ndarray, np.ndarray]:
    """Return significant height [m] and peak period [s] of the nodes (k,)."""
    height, period = (_places(count) for count in NODES)
    height, period = (a.ravel() for a in np.meshgrid(height, period, indexing="ij"))
    period = PERIODS[0] * (PERIODS[1] / PERIODS[0]) ** ((period + 1) / 2)
    return HEIGHTS[0] * (highest(period) / HEIGHTS[0]) ** ((height + 1) / 2), period


def node_weights(height: np.ndarray, period: np.ndarray) -> np.ndarray:
    """Return the weights (s, k) of the nodes for s seas."""
    across = 2 * np.log(period / PERIODS[0]) / np.log(PERIODS[1] / PERIODS[0]) - 1
    up = 2 * np.log(height / HEIGHTS[0]) / np.log(highest(period) / HEIGHTS[0]) - 1
    first, second = (chebvander(x, n - 1) for x, n in zip((up, across), NODES, strict=True))
    one, other = np.array(DEGREES).T
    return (first[:, one] * second[:, other]) @ polynomials()


def polynomials() -> np.ndarray:
    """Return the matrix (m, k) that turns values at the nodes into factors of the polynomials."""
    one, other = (np.linalg.inv(chebvander(_places(n), n - 1)) for n in NODES)
    both = np.kron(one, other).reshape(*NODES, -1)
    return both[tuple(np.array(DEGREES).T)]


def _places(count: int) -> np.ndarray:
    """Return the Chebyshev nodes in -1 to 1."""
    return np.cos(np.pi * (np.arange(count) + 0.5) / count)


def compress(
    values: np.ndarray, size: np.ndarray, resolution: float
) -> list[tuple[np.ndarray, np.ndarray]]:
    """Return arrays as products of two matrices of the lowest rank that is exact enough.

    Parameters
    ----------
    values : (h, k, c, n) array
        At h headings and k nodes, for c channels. The sum of the squares over n is a variance.
    size : (h, k, c) array
        Standard deviations that errors are compared with.
    resolution : float
        Parts that are smaller, over a standard deviation, are left out.

    Returns
    -------
    list of c pairs of (h, k, r) and (r, n) array
    """
    size, out = np.maximum(size, 1e-3 * size.max(axis=(0, 1)) + 1e-12)[..., None], []
    for rows, scale in zip(np.moveaxis(values, 2, 0), np.moveaxis(size, 2, 0), strict=True):
        relative = (rows / scale).reshape(-1, rows.shape[-1])
        right = _main_directions(relative, resolution * np.sqrt(len(relative)))
        left = (relative @ right.T).reshape(*rows.shape[:2], len(right))
        out.append((left * scale, right))
    return out


def _main_directions(rows: np.ndarray, least: float) -> np.ndarray:
    """Return the right singular vectors (r, n) of rows (m, n) with singular values above `least`.

    From the smaller of the two products of the matrix with itself, which is exact enough: singular
    values down to 1e-8 of the largest are found.
    """
    many = len(rows) > rows.shape[1]
    values, vectors = np.linalg.eigh(rows.T @ rows if many else rows @ rows.T)
    kept = values > least**2
    if many:
        return vectors[:, kept].T
    return (vectors[:, kept].T @ rows) / np.sqrt(values[kept])[:, None]
