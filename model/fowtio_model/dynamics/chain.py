"""Linear equations of unknowns in levels, of which only adjacent ones are coupled.

Such block tridiagonal equations are solved by elimination from the first level to the last. The
diagonal blocks of the inverse, and the cross spectra of the solution within and between adjacent
levels, follow from one sweep back (recursive Green's function method). The cost grows linearly
with the number of levels. All arrays have a leading axis of n frequencies.

Source: Svizhenko et al. (2002).

Theory: docs/theory/methods.md#farms
"""

from __future__ import annotations

from itertools import pairwise

import numpy as np
import scipy

from fowtio_model.reuse import cached_property


def levels(coupled: np.ndarray) -> np.ndarray:
    """Return the level of each node of a graph, from its adjacency matrix (nodes, nodes).

    The level is the number of edges from a peripheral node, so coupled nodes differ by at most one
    level. Each further connected group of nodes begins at the next unused level.
    """
    distance = scipy.sparse.csgraph.shortest_path(coupled, directed=False, unweighted=True)
    # Nodes of different groups must not count as the farthest.
    distance[np.isinf(distance)] = -1
    level = np.full(len(distance), -1)
    while (unassigned := np.flatnonzero(level < 0)).size:
        peripheral = distance[unassigned[0]].argmax()  # the farthest from any one node of the group
        in_group = distance[peripheral] >= 0
        level[in_group] = level.max() + 1 + distance[peripheral, in_group]
    return level


class Band:
    """Block tridiagonal matrices at `count` frequencies, which are zero at first.

    `level` (unknowns,) ascends. A row stores only the columns of its level and of both neighbours.
    """

    def __init__(self, level: np.ndarray, count: int) -> None:
        ends = np.searchsorted(level, np.arange(level[-1] + 2))  # rows at which the levels meet
        self.level = level
        self.rows = [slice(*pair) for pair in pairwise(ends)]
        self.first = ends[np.maximum(level - 1, 0)]  # column that each row is stored from
        width = (ends[np.minimum(level + 2, len(self.rows))] - self.first).max()
        self.values = np.zeros((count, len(level), width), dtype=complex)

    def _at(self, index: np.ndarray) -> tuple[slice, np.ndarray, np.ndarray]:
        return slice(None), index[:, None], index - self.first[index, None]

    def add(self, index: np.ndarray, matrix: np.ndarray) -> None:
        """Add matrices (frequencies, d, d) on d unknowns of one level or two adjacent ones."""
        self.values[self._at(index)] += matrix

    def take(self, index: np.ndarray) -> np.ndarray:
        """Return the matrices (frequencies, d, d) of d unknowns in at most two adjacent levels."""
        return self.values[self._at(index)]

    def block(self, row: int, column: int) -> np.ndarray:
        """Return a view of the block of two levels."""
        rows, columns = self.rows[row], self.rows[column]
        first = self.first[rows.start]
        return self.values[:, rows, columns.start - first : columns.stop - first]


class Elimination:
    """The block factorisation A = L D U of block tridiagonal matrices.

    `inverse` holds the blocks of D⁻¹. `lower` and `upper` hold the off-diagonal blocks of L and U,
    whose diagonal blocks are identities.
    """

    def __init__(self, matrix: Band) -> None:
        """Factorise a block tridiagonal matrix as L D U; `inverse` holds the blocks of D⁻¹."""
        self.level = matrix.level
        self.rows = matrix.rows
        self.inverse = [np.linalg.inv(matrix.block(0, 0))]
        self.lower, self.upper = [], []  # between each level and the next
        for k in range(1, len(self.rows)):
            self.lower.append(matrix.block(k, k - 1) @ self.inverse[-1])
            self.upper.append(self.inverse[-1] @ matrix.block(k - 1, k))
            schur_complement = matrix.block(k, k) - self.lower[-1] @ matrix.block(k - 1, k)
            self.inverse.append(np.linalg.inv(schur_complement))

    def solve(self, force: np.ndarray) -> np.ndarray:
        """Solve L D U x = f for x. Both x and f are (frequencies, unknowns, columns).

        The vectors are divided into levels, whose rows are `self.rows`.
        """
        carried = [force[:, self.rows[0]]]  # L⁻¹ f, by forward substitution
        for rows, lower in zip(self.rows[1:], self.lower, strict=True):
            carried.append(force[:, rows] - lower @ carried[-1])
        x = [inverse @ part for inverse, part in zip(self.inverse, carried, strict=True)]
        for k in reversed(range(len(self.upper))):  # back substitution applies U⁻¹
            x[k] -= self.upper[k] @ x[k + 1]
        return np.concatenate(x, axis=1)

    @cached_property
    def _diagonal(self) -> list[np.ndarray]:
        """The diagonal blocks of A⁻¹, one for each level."""
        blocks = list(self.inverse)
        for k in reversed(range(len(self.upper))):
            blocks[k] = blocks[k] + self.upper[k] @ blocks[k + 1] @ self.lower[k]
        return blocks

    def inverse_at(self, index: np.ndarray) -> np.ndarray:
        """Return the inverse of A (frequencies, d, d) at d unknowns of one level."""
        level = self.level[index[0]]
        within_level = index - self.rows[level].start
        return self._diagonal[level][:, within_level[:, None], within_level]

    def spectra(self, force: Band) -> Band:
        """Return the band of A⁻¹ S A⁻ᴴ, the cross spectra of x for forces with the spectra S.

        A = L D U is block tridiagonal, with one block row for each level. Forces on different
        levels must be uncorrelated: only the diagonal blocks of S are read.
        """
        # Forward sweep: the spectra of g = L⁻¹ f, the force on a level and those carried to it.
        carried = [force.block(0, 0)]
        for k, lower in enumerate(self.lower, start=1):
            carried.append(force.block(k, k) + lower @ carried[-1] @ _adjoint(lower))

        # Backward sweep, with x[k] = D[k]⁻¹ g[k] - U[k] x[k + 1].
        out = Band(self.level, len(force.values))
        last = len(self.upper)
        out.block(last, last)[:] = self.inverse[last] @ carried[last] @ _adjoint(self.inverse[last])
        for k in reversed(range(last)):
            inverse, upper = self.inverse[k], self.upper[k]
            # Each is the cross spectrum of two vectors; `with_next` is that of x[k] and x[k + 1].
            # `_diagonal` holds the diagonal blocks of A⁻¹.
            next_with_force = -self._diagonal[k + 1] @ self.lower[k] @ carried[k]  # x[k + 1], g[k]
            with_force = inverse @ carried[k] - upper @ next_with_force  # x[k], g[k]
            with_next = inverse @ _adjoint(next_with_force) - upper @ out.block(k + 1, k + 1)
            out.block(k, k)[:] = with_force @ _adjoint(inverse) - with_next @ _adjoint(upper)
            out.block(k, k + 1)[:] = with_next
            out.block(k + 1, k)[:] = _adjoint(with_next)
        return out


def _adjoint(matrices: np.ndarray) -> np.ndarray:
    return matrices.conj().mT
