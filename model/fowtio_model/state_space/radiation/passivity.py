"""Passivity of rational radiation kernels.

Finds where the damping matrix is negative, and the nearest coefficients for which it is not.

Theory: docs/theory/methods.md#radiation
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
import scipy
from scipy.linalg import block_diag, eigvals

from fowtio_model.frequencies import midpoints
from fowtio_model.state_space.rational import RationalFit, frequency_response, realisation

ROUNDING = 1e-5  # negative eigenvalue of the scaled damping matrix that counts as zero
_ZERO = 1e-7  # eigenvalue that gets no constraint: rounding of the least squares
_PLANE_LEVEL = 3e-5  # eigenvalue of the scaled damping matrix on a constraint plane
_LARGEST_NEGATIVE = 2e-6  # on the check grids, so that little is left between their points


@dataclass(frozen=True, eq=False)
class DampingCheck:
    """Damping matrix of a block of degrees of freedom, linear in the unknowns of the fit.

    Attributes
    ----------
    basis : (frequencies, functions) array
        Damping per coefficient on a grid of frequencies, the same for every entry of the triangle.
        It is divided by the `low_frequency_decay`.
    scale : (dofs,) array
        Divides the rows and the columns of the damping matrix.
    span : slice
        Where the coefficients of the upper triangle are among all unknowns, entry after entry.
    """

    basis: np.ndarray
    scale: np.ndarray
    span: slice

    def damping(self, unknowns: np.ndarray) -> np.ndarray:
        """Return the scaled damping matrices (frequencies, dofs, dofs)."""
        i, j = np.triu_indices(len(self.scale))
        upper = self.basis @ unknowns[self.span].reshape(len(i), -1).T
        return symmetric(upper / (self.scale[i] * self.scale[j]))

    def planes(self, damping: np.ndarray, values: np.ndarray, count: int) -> np.ndarray:
        """Return a constraint plane for each negative minimum of the eigenvalues.

        With the eigenvector u at such a minimum, uᵀ B u is linear in the unknowns. Its gradient is
        the normal of the plane.

        Parameters
        ----------
        damping : (frequencies, dofs, dofs) array
            Scaled damping matrices.
        values : (frequencies, dofs) array
            Their eigenvalues, ascending.
        count : int
            Number of all unknowns.

        Returns
        -------
        (k, count) array
        """
        i, j = np.triu_indices(len(self.scale))
        multiplicity = np.where(i == j, 1.0, 2.0)  # of an entry in the symmetric matrix
        planes = []
        for mode in range(len(self.scale)):
            minima = _negative_minima(values[:, mode])
            u = np.linalg.eigh(damping[minima]).eigenvectors[:, :, mode] / self.scale
            per_entry = multiplicity * u[:, i] * u[:, j]
            # Each entry of B is `self.basis` (frequencies, terms) times its own coefficients.
            # `self.span` locates the coefficients of this matrix among all unknowns.
            gradient = per_entry[:, :, None] * self.basis[minima][:, None, :]
            normals = np.zeros((len(minima), count))
            normals[:, self.span] = gradient.reshape(len(minima), len(i) * self.basis.shape[1])
            planes.append(normals)
        return np.concatenate(planes)


def low_frequency_decay(omega: np.ndarray, peak_omega: float) -> np.ndarray:
    """Return factors (frequencies, 1) that fall as ω² below the frequency of the peak damping.

    The damping of a rational kernel with K(0) = 0 falls in the same way, and so must the margin and
    the tolerance of passivity. A slow mode in still water may have a millionth of the peak damping,
    which a constant margin would replace.
    """
    return np.minimum(omega[:, None] / peak_omega, 1.0) ** 2


def _negative_minima(values: np.ndarray) -> np.ndarray:
    """Return the indices of the negative local minima of a sequence, including its two ends."""
    padded = np.pad(values, 1, constant_values=np.inf)
    before, after = padded[:-2], padded[2:]
    return np.flatnonzero((values < -_ZERO) & (values <= before) & (values < after))


def symmetric(upper: np.ndarray) -> np.ndarray:
    """Return the symmetric matrices (..., m, m) of upper triangles (..., m (m + 1) / 2)."""
    m = int((np.sqrt(8 * upper.shape[-1] + 1) - 1) / 2)
    i, j = np.triu_indices(m)
    out = np.zeros((*upper.shape[:-1], m, m), dtype=upper.dtype)
    out[..., i, j] = out[..., j, i] = upper
    return out


def realise(fit: RationalFit) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return A, B, C of the radiation kernel K = s G of a group of coupled DOFs.

    K vanishes at s = 0, so the symmetric matrix G = K / s is what has been fitted. The fit holds
    the coefficients c of each entry G = c (s − a)⁻¹ b in its upper triangle, where a and b follow
    from the poles. As G falls with s⁻², c b is zero, and so s G = c a (s − a)⁻¹ b.
    """
    a, b = realisation(fit.poles)
    upper_triangle = (fit.coefficients.T @ a).T
    c = np.swapaxes(symmetric(upper_triangle), 0, -1)  # (dofs, dofs, states)
    dofs = len(c)
    # Each input velocity has its own copy of the poles.
    return np.kron(np.eye(dofs), a), np.kron(np.eye(dofs), b[:, None]), c.reshape(dofs, -1)


def min_damping(
    a: np.ndarray, b: np.ndarray, c: np.ndarray, scale: np.ndarray, top: float
) -> tuple[float, list[float]]:
    """Return the minimum eigenvalue of the scaled damping matrix over all frequencies.

    The search includes a point between any two frequencies at which an eigenvalue changes sign, so
    that no narrow negative range between grid points is missed.

    Parameters
    ----------
    a, b, c : (states, states), (states, dofs), (dofs, states) array
        State space of the kernel K.
    scale : (dofs,) array
        Divides rows and columns of the damping matrix.
    top : float
        End of the search grid [rad/s].

    Returns
    -------
    lowest : float
    minima : list of float
        Frequencies of the negative local minima [rad/s].
    """
    crossings = _zero_crossings(a, b, c, scale)
    crossings = np.unique(crossings[(crossings > 0) & (crossings < 100 * top)])

    # Between two crossings no eigenvalue changes its sign, so one point there is enough.
    between = midpoints(crossings)
    grid = np.unique(np.concatenate([np.geomspace(top / 1e4, 100 * top, 4000), between]))
    damping = frequency_response(a, b, c, grid).real / np.outer(scale, scale)
    lowest = np.linalg.eigvalsh((damping + damping.mT) / 2)[:, 0]

    before, inner, after = lowest[:-2], lowest[1:-1], lowest[2:]
    minima = np.flatnonzero((inner < before) & (inner <= after)) + 1
    negative_minima = minima[lowest[minima] < 0]
    return float(lowest.min()), [float(omega) for omega in grid[negative_minima]]


def _zero_crossings(a: np.ndarray, b: np.ndarray, c: np.ndarray, scale: np.ndarray) -> np.ndarray:
    """Return the frequencies [rad/s] at which an eigenvalue of the damping matrix is zero.

    They are the imaginary eigenvalues of the pencil of K(s) + K(-s)ᵀ, for the radiation kernel
    K = c (s − a)⁻¹ b. `scale` (dofs,) divides the rows and columns of K.
    """
    states, dofs = b.shape
    pencil = np.block(
        [
            [a, np.zeros((states, states)), b],
            [np.zeros((states, states)), -a.T, -c.T],
            [c, b.T, np.zeros((dofs, dofs))],
        ]
    )
    weight = np.concatenate([np.ones(2 * states), 1 / scale])  # balances the pencil
    pencil = pencil * weight[:, None] * weight
    values = eigvals(pencil, block_diag(np.eye(2 * states), np.zeros((dofs, dofs))))
    values = values[np.isfinite(values)]
    is_imaginary = np.abs(values.real) < 1e-6 * np.abs(values)
    return np.abs(values.imag[is_imaginary])


def check_grid(poles: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return frequencies [rad/s] that resolve the peak of every pole and both ends of omega.

    The number of frequencies affects only the effort, because `min_damping` finds any negative
    damping between them.
    """
    top = omega.max()
    natural = np.abs(poles)[:, None]
    damping_ratio = -poles.real[:, None] / natural
    near = natural * (1 + damping_ratio * np.linspace(-4, 4, 17))  # ±4 half-widths of each peak
    near = near[(near > 0) & (near < 50 * top)]
    wide = np.geomspace(omega[0] / 10, 50 * top, 200)
    return np.unique(np.concatenate([wide, np.linspace(0, top, 1200)[1:], near]))


def nearest_passive(
    free: np.ndarray,
    root: np.ndarray,
    checks: Sequence[DampingCheck],
    planes: np.ndarray | None = None,
    limit: int = 40,
) -> tuple[np.ndarray, np.ndarray, float]:
    """Change the coefficients of a fitted radiation kernel K as little as makes it passive.

    K is passive if its damping matrix Re K(iω) has no negative eigenvalue at any frequency. The
    method is that of cutting planes. Where an eigenvalue has a negative minimum over frequency, its
    eigenvector u gives the constraint uᵀ Re K(iω) u ≥ 0. This is linear in the coefficients c, and
    is stored as a "plane", the row p in p · c ≥ 0. Each iteration adds such planes, and finds the
    coefficients nearest to `free` that satisfy them all.

    Source: Gustavsen (2008).

    Parameters
    ----------
    free : (unknowns,) array
        Coefficients without constraints.
    root : (unknowns, unknowns) array
        The matrix R that defines the distance: a change R y of the coefficients has the size |y|.
    checks : sequence of DampingCheck
        Each evaluates the damping matrix of one group of coupled DOFs from the coefficients.
    planes : (planes, unknowns) array, optional
        Constraints to start with, from a similar problem.
    limit : int
        Largest number of iterations.

    Returns
    -------
    coefficients : (unknowns,) array
    planes : (planes, unknowns) array
        The constraints that limit the solution, with which a similar problem can start.
    before : float
        Minimum eigenvalue of the scaled damping matrices with the coefficients `free`.
    """
    coefficients = free
    planes = np.zeros((0, len(free))) if planes is None else planes
    lowest: list[float] = []
    for _ in range(limit):
        damping = [check.damping(coefficients) for check in checks]
        # For each check, the eigenvalues (frequencies, dofs) in ascending order
        values = [_eigenvalues(matrices) for matrices in damping]
        lowest.append(min(float(v[:, 0].min()) for v in values))
        if lowest[-1] > -_LARGEST_NEGATIVE:
            break

        violated = [
            check.planes(matrices, v, len(coefficients))
            for check, matrices, v in zip(checks, damping, values, strict=True)
        ]
        planes = np.concatenate([planes, *violated])
        # The smallest change with which the damping on all planes is at least `_PLANE_LEVEL`.
        solution = _minimum_change(root, planes, _PLANE_LEVEL - planes @ free)
        if solution is None:  # as at the limit of the iterations, some negative damping remains
            break
        change, active = solution
        coefficients = free + change
        planes = planes[active]
    return coefficients, planes, lowest[0]


def _eigenvalues(matrices: np.ndarray) -> np.ndarray:
    """Return the ascending eigenvalues of symmetric matrices, in closed form up to 2 × 2."""
    if matrices.shape[-1] > 2:
        return np.linalg.eigvalsh(matrices)
    first, last = matrices[:, 0, 0], matrices[:, -1, -1]
    if matrices.shape[-1] == 1:
        return first[:, None]
    centre = (first + last) / 2  # of Mohr's circle
    radius = np.hypot((first - last) / 2, matrices[:, 0, 1])
    return np.stack([centre - radius, centre + radius], axis=1)


def _minimum_change(
    root: np.ndarray, planes: np.ndarray, levels: np.ndarray
) -> tuple[np.ndarray, np.ndarray] | None:
    """Return the smallest change with planes @ change >= levels, and which planes are active.

    With change = root y, this is least distance programming: minimise |y| subject to G y >= h. The
    non-negative least squares of [Gᵀ; hᵀ] u = [0; 1] leave a residual r, and y = −r[:-1] / r[-1].
    The result is None if the planes contradict each other within rounding, so that r is zero.

    Source: Lawson and Hanson (1974), chapter 23.
    """
    g = planes @ root
    length = np.maximum(np.linalg.norm(g, axis=1), 1e-300)  # gives each plane a unit normal
    h = levels / length
    largest = max(np.abs(h).max(), 1e-300)  # makes the solution of order one

    matrix = np.concatenate([(g / length[:, None]).T, h[None] / largest])
    target = np.zeros(len(matrix))
    target[-1] = 1.0
    u, _ = scipy.optimize.nnls(matrix, target, maxiter=200 * len(h) + 200)
    r = matrix @ u - target
    if r[-1] > -4 * np.finfo(float).eps:
        return None
    y = -largest * r[:-1] / r[-1]
    return root @ y, u > 0
