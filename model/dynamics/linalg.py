"""Small complex linear equations of many frequencies and items at once."""

from __future__ import annotations

import numpy as np

from model.compiled import kernel, unmanaged

_SINGULAR = 1e-9  # pivot over the diagonal element, below which it is rounding
_LANES = 128  # equations that are solved side by side, in the processor's cache


def solve_elementwise(equations: np.ndarray) -> np.ndarray:
    """Solve A x = b for every item and frequency.

    Gaussian elimination without pivoting, each operation on many equations at once. Dynamic
    stiffness with damping does not need pivoting; where a residual shows that it did, LAPACK
    solves the equations again.

    Parameters
    ----------
    equations : (p, p + r, ...) complex array
        A and b side by side.

    Returns
    -------
    (p, r, ...) complex array
    """
    p, columns, *items = equations.shape
    solution = np.empty((p, columns - p, *items), dtype=equations.dtype)
    if not solution.size:
        return solution
    work = np.ones((p, columns, 2, _LANES), dtype=equations.real.dtype)
    _eliminate(_as_pairs(equations), _as_pairs(solution), work, np.empty_like(work[0, 0]))
    first = equations[0]
    residual = multiply_elementwise(first[None, :p], solution)[0] - first[p:]
    allowed = np.sqrt(np.finfo(equations.dtype).eps) * _largest(first[p:])
    if _largest(residual) <= allowed:
        return solution
    last = np.moveaxis(equations, (0, 1), (-2, -1))
    return np.moveaxis(np.linalg.solve(last[..., :p], last[..., p:]), (-2, -1), (0, 1))


def _as_pairs(matrices: np.ndarray) -> np.ndarray:
    """Return complex matrices (i, j, ...) as alternating real and imaginary parts (i, j, 2 n)."""
    flat = np.require(matrices, requirements=["C", "W"]).reshape(*matrices.shape[:2], -1)
    return flat.view(matrices.real.dtype)


def _largest(numbers: np.ndarray) -> float:
    """Return the largest magnitude of a real or imaginary part."""
    return np.abs(np.ascontiguousarray(numbers).view(numbers.real.dtype)).max()


@unmanaged
def _eliminate(
    equations: np.ndarray, out: np.ndarray, work: np.ndarray, factor: np.ndarray
) -> None:
    """Solve equations that are given `_as_pairs`; the work array separates the two parts."""
    p, columns, count = equations.shape
    for start in range(0, count, 2 * _LANES):
        lanes = min((count - start) // 2, _LANES)
        for i in range(p):
            for j in range(columns):
                pairs = equations[i, j, start:]
                for c in range(lanes):
                    work[i, j, 0, c], work[i, j, 1, c] = pairs[2 * c], pairs[2 * c + 1]
        for k in range(p):
            _divide_row(work, k, factor)
            for i in range(k + 1, p):
                _subtract_row(work, i, k, k + 1)
        for k in range(p - 1, 0, -1):
            for i in range(k):
                _subtract_row(work, i, k, p)
        for i in range(p):
            for j in range(p, columns):
                pairs = out[i, j - p, start:]
                for c in range(lanes):
                    pairs[2 * c], pairs[2 * c + 1] = work[i, j, 0, c], work[i, j, 1, c]


@kernel
def _divide_row(work: np.ndarray, k: int, factor: np.ndarray) -> None:
    """Divide row k by its diagonal element, to the right of it."""
    for c in range(work.shape[3]):
        x, y = work[k, k, 0, c], work[k, k, 1, c]
        square = np.float64(x) * x + np.float64(y) * y
        factor[0, c], factor[1, c] = x / square, -y / square
    for j in range(k + 1, work.shape[1]):
        real, imag = work[k, j, 0], work[k, j, 1]
        for c in range(len(real)):
            a, b, x, y = factor[0, c], factor[1, c], real[c], imag[c]
            real[c], imag[c] = a * x - b * y, a * y + b * x


@kernel
def _subtract_row(work: np.ndarray, i: int, k: int, first: int) -> None:
    """Subtract row k times the element (i, k) from row i, from a first column on."""
    a, b, nonzero = work[i, k, 0], work[i, k, 1], False
    for c in range(len(a)):
        nonzero |= (a[c] != 0) | (b[c] != 0)
    for j in range(first, work.shape[1] if nonzero else 0):
        real, imag, x, y = work[i, j, 0], work[i, j, 1], work[k, j, 0], work[k, j, 1]
        for c in range(len(a)):
            along, across = a[c] * x[c] - b[c] * y[c], a[c] * y[c] + b[c] * x[c]
            real[c], imag[c] = real[c] - along, imag[c] - across


def multiply_elementwise(left: np.ndarray, right: np.ndarray) -> np.ndarray:
    """Return the products (p, r, ...) of complex matrices (p, k, ...) and (k, r, ...).

    The left matrices may have a first trailing axis of length 1, which is broadcast.
    """
    out = np.zeros((len(left), *right.shape[1:]), dtype=right.dtype)
    if left.size and right.size:
        _multiply(_as_pairs(left.astype(right.dtype, copy=False)), _as_pairs(right), _as_pairs(out))
    return out


@unmanaged
def _multiply(left: np.ndarray, right: np.ndarray, out: np.ndarray) -> None:
    """Add the products of matrices `_as_pairs`; the left ones repeat along the last axis."""
    count = left.shape[2]
    for start in range(0, right.shape[2], count):
        for j in range(right.shape[1]):
            for i in range(len(left)):
                for k in range(len(right)):
                    _add_product(left[i, k], right[k, j, start:], out[i, j, start:])


@kernel
def _add_product(one: np.ndarray, other: np.ndarray, out: np.ndarray) -> None:
    for c in range(len(one) // 2):
        a, b, x, y = one[2 * c], one[2 * c + 1], other[2 * c], other[2 * c + 1]
        out[2 * c], out[2 * c + 1] = out[2 * c] + a * x - b * y, out[2 * c + 1] + a * y + b * x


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
