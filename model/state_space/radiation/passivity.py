"""Passivity of rational radiation kernels.

Finds where the damping matrix is negative, and the nearest coefficients for which it is not.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray
from scipy.linalg import block_diag, eigvals
from scipy.optimize import nnls

from model.frequencies import midpoints
from model.state_space.rational import RationalFit, frequency_response, realisation

ROUNDING = 1e-5  # negative eigenvalue of the scaled damping matrix that counts as zero
_ZERO = 1e-7  # eigenvalue that gets no constraint: rounding of the least squares
_PLANE_LEVEL = 3e-5  # eigenvalue of the scaled damping matrix on a constraint plane
_LARGEST_NEGATIVE = 2e-6  # on the check grids, so that little is left between their points


@dataclass(frozen=True, eq=False)
class DampingCheck:
    """Damping matrix of a block of m degrees of freedom, linear in the unknowns of the fit.

    Attributes
    ----------
    rows : (w, f) array
        Damping per coefficient on a grid of frequencies, the same for every entry of the triangle.
    scale : (m,) array
        Of the degrees of freedom.
    span : slice
        Of the coefficients (m (m + 1) / 2 times f) among all unknowns, entry by entry.
    """

    rows: NDArray
    scale: NDArray
    span: slice

    def damping(self, unknowns: NDArray) -> NDArray:
        """Return the scaled damping matrices (w, m, m)."""
        i, j = np.triu_indices(len(self.scale))
        upper = self.rows @ unknowns[self.span].reshape(len(i), -1).T
        return symmetric(upper / (self.scale[i] * self.scale[j]))

    def planes(self, damping: NDArray, values: NDArray, count: int) -> NDArray:
        """Return a constraint plane for each negative minimum of the eigenvalues.

        Parameters
        ----------
        damping : (w, m, m) array
            Scaled damping matrices.
        values : (w, m) array
            Their eigenvalues, ascending.
        count : int
            Number of all unknowns.

        Returns
        -------
        (k, count) array
        """
        i, j = np.triu_indices(len(self.scale))
        out = []
        for mode in range(len(self.scale)):
            padded = np.pad(values[:, mode], 1, constant_values=np.inf)
            before, lowest, after = padded[:-2], padded[1:-1], padded[2:]
            dip = np.flatnonzero((lowest < -_ZERO) & (lowest <= before) & (lowest < after))
            u = np.linalg.eigh(damping[dip])[1][:, :, mode] / self.scale
            factor = np.where(i == j, 1.0, 2.0) * u[:, i] * u[:, j]
            plane = np.zeros((len(dip), count))
            entries = factor[:, :, None] * self.rows[dip][:, None, :]
            plane[:, self.span] = entries.reshape(len(dip), factor.shape[1] * self.rows.shape[1])
            out.append(plane)
        return np.concatenate(out)


def symmetric(upper: NDArray) -> NDArray:
    """Return the symmetric matrices (..., m, m) of upper triangles (..., m (m + 1) / 2)."""
    m = int((np.sqrt(8 * upper.shape[-1] + 1) - 1) / 2)
    i, j = np.triu_indices(m)
    out = np.zeros((*upper.shape[:-1], m, m), dtype=upper.dtype)
    out[..., i, j] = out[..., j, i] = upper
    return out


def realise(fit: RationalFit) -> tuple[NDArray, NDArray, NDArray]:
    """Return A, B, C of K = s G of one block, with one copy of the poles for each input.

    The coefficients (b, m (m + 1) / 2) of the fit are those of G.
    """
    a, b = realisation(fit.poles)
    c = np.swapaxes(symmetric((fit.coefficients.T @ a).T), 0, -1)
    m = len(c)
    return np.kron(np.eye(m), a), np.kron(np.eye(m), b[:, None]), c.reshape(m, -1)


def min_damping(
    a: NDArray, b: NDArray, c: NDArray, scale: NDArray, top: float
) -> tuple[float, list[float]]:
    """Return the minimum eigenvalue of the scaled damping matrix over all frequencies.

    The frequencies where an eigenvalue changes sign follow exactly from the imaginary eigenvalues
    of the pencil of K(s) + K(-s)^T, so that no narrow negative range between grid points is missed.

    Parameters
    ----------
    a, b, c : (r, r), (r, m), (m, r) array
        Of K.
    scale : (m,) array
        Divides rows and columns of the damping matrix.
    top : float
        End of the search grid [rad/s].

    Returns
    -------
    lowest : float
    minima : list of float
        Frequencies of the negative local minima [rad/s].
    """
    n, m = b.shape
    pencil = np.block(
        [[a, np.zeros((n, n)), b], [np.zeros((n, n)), -a.T, -c.T], [c, b.T, np.zeros((m, m))]]
    )
    weight = np.concatenate([np.ones(2 * n), 1 / scale])  # balances the pencil
    pencil = pencil * weight[:, None] * weight
    values = eigvals(pencil, block_diag(np.eye(2 * n), np.zeros((m, m))))
    values = values[np.isfinite(values)]
    crossings = np.abs(values.imag[np.abs(values.real) < 1e-6 * np.abs(values)])
    crossings = np.unique(crossings[(crossings > 0) & (crossings < 100 * top)])
    between = midpoints(crossings)
    grid = np.unique(np.concatenate([np.geomspace(top / 1e4, 100 * top, 4000), between]))
    damping = frequency_response(a, b, c, grid).real / np.outer(scale, scale)
    lowest = np.linalg.eigvalsh((damping + damping.mT) / 2)[:, 0]
    minima = np.flatnonzero((lowest[1:-1] < lowest[:-2]) & (lowest[1:-1] <= lowest[2:])) + 1
    return float(lowest.min()), [float(w) for w in grid[minima[lowest[minima] < 0]]]


def check_grid(poles: NDArray, omega: NDArray) -> NDArray:
    """Return frequencies [rad/s] that resolve the peak of every pole and both ends of omega (n).

    Their number changes only the effort: `min_damping` finds what lies between them.
    """
    top, size = omega.max(), np.abs(poles)[:, None]
    near = size * (1 - poles.real[:, None] / size * np.linspace(-4, 4, 17))
    near = near[(near > 0) & (near < 50 * top)]
    wide = np.geomspace(omega[0] / 10, 50 * top, 200)
    return np.unique(np.concatenate([wide, np.linspace(0, top, 1200)[1:], near]))


def nearest_passive(
    free: NDArray,
    root: NDArray,
    checks: Sequence[DampingCheck],
    planes: NDArray | None = None,
    limit: int = 40,
) -> tuple[NDArray, NDArray, float]:
    """Return the nearest coefficients for which no damping matrix is negative.

    Planes u^T Re K(i omega) u >= 0, with u the eigenvector of a negative minimum, are added until
    no negative minimum is left. The set of passive coefficients is convex.

    Parameters
    ----------
    free : (u,) array
        Coefficients without constraints.
    root : (u, u) array
        Inverse root of the norm in which they are nearest.
    planes : (k, u) array, optional
        To start with, from a similar problem.

    Returns
    -------
    coefficients : (u,) array
    planes : (k, u) array
        Active constraints.
    before : float
        Minimum eigenvalue of the scaled damping matrices with the first coefficients.

    References
    ----------
    B. Gustavsen, Fast passivity enforcement for pole-residue models by perturbation of residue
    matrix eigenvalues, IEEE Trans. Power Delivery 23 (2008).
    """
    z = free
    planes = np.zeros((0, len(free))) if planes is None else planes
    lowest: list[float] = []
    for _ in range(limit):
        damping = [check.damping(z) for check in checks]
        values = [_eigenvalues(matrices) for matrices in damping]
        lowest.append(min(float(v[:, 0].min()) for v in values))
        if lowest[-1] > -_LARGEST_NEGATIVE:
            break
        new = [
            check.planes(matrices, v, len(z))
            for check, matrices, v in zip(checks, damping, values, strict=True)
        ]
        planes = np.concatenate([planes, *new])
        change, active = _minimum_change(root, planes, _PLANE_LEVEL - planes @ free)
        z, planes = free + change, planes[active]
    return z, planes, lowest[0]


def _eigenvalues(matrices: NDArray) -> NDArray:
    """Return ascending eigenvalues (w, m) of symmetric matrices, in closed form up to m = 2."""
    if matrices.shape[-1] > 2:
        return np.linalg.eigvalsh(matrices)
    first, last = matrices[:, 0, 0], matrices[:, -1, -1]
    if matrices.shape[-1] == 1:
        return first[:, None]
    middle, half = (first + last) / 2, np.hypot((first - last) / 2, matrices[:, 0, 1])
    return np.stack([middle - half, middle + half], axis=1)


def _minimum_change(root, planes, levels) -> tuple[NDArray, NDArray]:
    """Return the change (u) of minimum norm with planes . change >= levels, and the active planes.

    Least distance programming by non-negative least squares: C. L. Lawson and R. J. Hanson, Solving
    least squares problems, 1974, chapter 23.
    """
    g = planes @ root
    length = np.maximum(np.linalg.norm(g, axis=1), 1e-300)
    h = levels / length
    largest = max(np.abs(h).max(), 1e-300)  # makes the solution of order one
    stacked = np.concatenate([(g / length[:, None]).T, h[None] / largest])
    target = np.zeros(len(stacked))
    target[-1] = 1.0
    u, _ = nnls(stacked, target, maxiter=200 * len(h) + 200)
    r = stacked @ u - target
    return root @ (-largest * r[:-1] / r[-1]), u > 0
