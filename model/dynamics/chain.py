"""Linear equations of unknowns in levels, of which only adjacent ones are coupled.

Such block tridiagonal equations are solved by elimination from the first level to the last. The
diagonal blocks of the inverse, and the cross spectra of the solution within and between adjacent
levels, follow from one sweep back (recursive Green's function method). The cost grows linearly
with the number of levels. All arrays have a leading axis of n frequencies.

References
----------
A. Svizhenko et al., Journal of Applied Physics 91 (2002) 2343, doi:10.1063/1.1432117.
"""

from __future__ import annotations

from itertools import pairwise

import numpy as np
from scipy.sparse.csgraph import shortest_path

from model.reuse import cached_property


def levels(coupled: np.ndarray) -> np.ndarray:
    """Return the level (k,) of each of k nodes, given which of them are coupled (k, k).

    It is the distance from a peripheral node. Groups without coupling follow each other.
    """
    distance = shortest_path(coupled, directed=False, unweighted=True)
    distance[np.isinf(distance)] = -1
    level = np.full(len(distance), -1)
    while (left := np.flatnonzero(level < 0)).size:
        own = distance[distance[left[0]].argmax()]
        level[own >= 0] = level.max() + 1 + own[own >= 0]
    return level


class Band:
    """Block tridiagonal matrices (n, p, p), zero at first, for unknowns of ascending level (p,)."""

    def __init__(self, level: np.ndarray, count: int):
        ends = np.searchsorted(level, np.arange(level[-1] + 2))
        self.level, self.rows = level, [slice(*pair) for pair in pairwise(ends)]
        self.first = ends[np.maximum(level - 1, 0)]  # column that each row is stored from
        width = (ends[np.minimum(level + 2, len(self.rows))] - self.first).max()
        self.values = np.zeros((count, len(level), width), dtype=complex)

    def _at(self, index: np.ndarray) -> tuple[slice, np.ndarray, np.ndarray]:
        return slice(None), index[:, None], index - self.first[index, None]

    def add(self, index: np.ndarray, matrix: np.ndarray) -> None:
        """Add matrices (n, d, d) on d unknowns of one level or of two adjacent ones."""
        self.values[self._at(index)] += matrix

    def take(self, index: np.ndarray) -> np.ndarray:
        """Return the matrices (n, d, d) of such unknowns."""
        return self.values[self._at(index)]

    def block(self, row: int, column: int) -> np.ndarray:
        """Return a view of the block of two levels."""
        rows, columns = self.rows[row], self.rows[column]
        first = self.first[rows.start]
        return self.values[:, rows, columns.start - first : columns.stop - first]


class Elimination:
    """The factors of block tridiagonal matrices A."""

    def __init__(self, matrix: Band):
        self.level, self.rows = matrix.level, matrix.rows
        self.inverse = [np.linalg.inv(matrix.block(0, 0))]
        self.lower, self.upper = [], []  # between each level and the next
        for k in range(1, len(self.rows)):
            self.lower.append(matrix.block(k, k - 1) @ self.inverse[-1])
            self.upper.append(self.inverse[-1] @ matrix.block(k - 1, k))
            rest = matrix.block(k, k) - self.lower[-1] @ matrix.block(k - 1, k)
            self.inverse.append(np.linalg.inv(rest))

    def solve(self, force: np.ndarray) -> np.ndarray:
        """Return x (n, p, m) of A x = f."""
        parts = [force[:, self.rows[0]]]
        for rows, lower in zip(self.rows[1:], self.lower, strict=True):
            parts.append(force[:, rows] - lower @ parts[-1])
        parts = [inverse @ part for inverse, part in zip(self.inverse, parts, strict=True)]
        for k in reversed(range(len(self.upper))):
            parts[k] -= self.upper[k] @ parts[k + 1]
        return np.concatenate(parts, axis=1)

    @cached_property
    def _diagonal(self) -> list[np.ndarray]:
        blocks = list(self.inverse)
        for k in reversed(range(len(self.upper))):
            blocks[k] = blocks[k] + self.upper[k] @ blocks[k + 1] @ self.lower[k]
        return blocks

    def inverse_at(self, index: np.ndarray) -> np.ndarray:
        """Return the inverse of A (n, d, d) at d unknowns of one level."""
        level = self.level[index[0]]
        own = index - self.rows[level].start
        return self._diagonal[level][:, own[:, None], own]

    def spectra(self, force: Band) -> Band:
        """Return the band of the cross spectra of x, for forces that no two levels share."""
        carried = [force.block(0, 0)]
        for k, lower in enumerate(self.lower, start=1):
            carried.append(force.block(k, k) + lower @ carried[-1] @ _adjoint(lower))
        out, last = Band(self.level, len(force.values)), len(self.upper)
        out.block(last, last)[:] = self.inverse[last] @ carried[last] @ _adjoint(self.inverse[last])
        for k in reversed(range(last)):
            inverse, upper = self.inverse[k], self.upper[k]
            cross = -self._diagonal[k + 1] @ self.lower[k] @ carried[k]
            between = inverse @ _adjoint(cross) - upper @ out.block(k + 1, k + 1)
            own = (inverse @ carried[k] - upper @ cross) @ _adjoint(inverse)
            out.block(k, k)[:] = own - between @ _adjoint(upper)
            out.block(k, k + 1)[:], out.block(k + 1, k)[:] = between, _adjoint(between)
        return out


def _adjoint(matrices: np.ndarray) -> np.ndarray:
    return matrices.conj().mT
