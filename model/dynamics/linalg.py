"""Small complex linear equations of many frequencies and items at once."""

from __future__ import annotations

from collections.abc import Callable

import numpy as np

_SINGULAR = 1e-9  # pivot over the diagonal element, below which it is rounding


def solve_elementwise(equations: Callable[[], np.ndarray]) -> np.ndarray:
    """Solve A x = b for every item and frequency.

    Gaussian elimination without pivoting, each operation on all equations at once. Dynamic
    stiffness with damping does not need pivoting; where a residual shows that it did, LAPACK
    solves the equations again.

    Parameters
    ----------
    equations : callable
        Returns a new array (p, p + r, ...) of A and b side by side, which is overwritten.

    Returns
    -------
    (p, r, ...) complex array
    """
    work = equations()
    p, first = len(work), work[0].copy()
    solution = _eliminate(work)
    residual = sum(first[k] * solution[k] for k in range(p)) - first[p:]
    allowed = np.sqrt(np.finfo(work.dtype).eps) * np.abs(first[p:]).max(initial=0.0)
    if np.abs(residual).max(initial=0.0) <= allowed:
        return solution
    last = np.moveaxis(equations(), (0, 1), (-2, -1))
    return np.moveaxis(np.linalg.solve(last[..., :p], last[..., p:]), (-2, -1), (0, 1))


def _eliminate(work: np.ndarray) -> np.ndarray:
    """Return x (p, r, ...) of equations (p, p + r, ...), row by row to stay in the CPU cache."""
    p = len(work)
    with np.errstate(all="ignore"):
        for k in range(p):
            work[k, k + 1 :] *= 1 / work[k, k]
            for row in work[k + 1 :]:
                row[k + 1 :] -= row[k] * work[k, k + 1 :]
        x = work[:, p:]
        for k in range(p - 1, 0, -1):
            for i in range(k):
                x[i] -= work[i, k] * x[k]
    return x


def multiply_elementwise(left: np.ndarray, right: np.ndarray) -> np.ndarray:
    """Return the products (p, r, ...) of complex matrices (p, k, ...) and (k, r, ...)."""
    shape = np.broadcast_shapes(left.shape[2:], right.shape[1:])
    out = np.zeros((len(left), *shape), dtype=complex)
    for i, k in np.ndindex(left.shape[:2]):
        if left[i, k].any():
            out[i] += left[i, k] * right[k]
    return out


def semidefinite_factor(matrices: np.ndarray) -> np.ndarray:
    """Return F with F Fᴴ = A for Hermitian matrices A that may be singular.

    Cholesky's factorisation, with a column of zeros for every pivot that vanishes. Where
    rounding makes a matrix indefinite, its diagonal is kept and its coherences are limited to 1.

    Parameters
    ----------
    matrices : (p, p, ...) complex array

    Returns
    -------
    (p, r, ...) complex array
        Without columns that are zero in all matrices.
    """
    size = np.einsum("ii...->i...", matrices).real
    alive = np.flatnonzero(size.reshape(len(size), -1).any(axis=1))
    work, size = matrices[alive[:, None], alive].astype(complex), size[alive]
    out = np.zeros_like(work)
    for k in range(len(work)):
        pivot = work[k, k].real
        sound = pivot > _SINGULAR * size[k]
        root = np.sqrt(np.where(sound, pivot, 1.0))
        column = work[k:, k] * (sound / root)
        bound = np.maximum(np.einsum("ii...->i...", work[k:, k:]).real, 0.0)
        power = np.maximum(column.real**2 + column.imag**2, np.finfo(float).tiny)
        out[k:, k] = column = column * np.sqrt(np.minimum(bound, power) / power)
        work[k + 1 :, k + 1 :] -= column[1:, None] * column[None, 1:].conj()
    out = out[:, np.any(out, axis=(0, *range(2, out.ndim)))]
    whole = np.zeros((len(matrices), *out.shape[1:]), dtype=complex)
    whole[alive] = out
    return whole
