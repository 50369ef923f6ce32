"""Small complex linear equations of many frequencies and items at once."""

from __future__ import annotations

import numpy as np

from fowtio_model.compiled import kernel, unmanaged

_SINGULAR = 1e-9  # pivot over the diagonal element, below which it is rounding
_LANES = 80  # equations that are solved side by side, in the processor's cache
_RE, _IM = 0, 1  # indices of the real and the imaginary part in the work arrays


def solve_elementwise(equations: np.ndarray) -> np.ndarray:
    """Solve A x = b for every item and frequency.

    Gaussian elimination without pivoting, each operation on many equations at once. Dynamic
    stiffness with damping does not need pivoting; where a residual shows that it did, LAPACK
    solves the equations again.

    Parameters
    ----------
    equations : (unknowns, unknowns + right sides, ...) complex array
        A and b side by side.

    Returns
    -------
    (unknowns, right sides, ...) complex array
    """
    size, columns, *items = equations.shape
    solution = np.empty((size, columns - size, *items), dtype=equations.dtype)
    if not solution.size:
        return solution
    # The compiled solver cannot allocate, so it is given its real work arrays.
    work = np.ones((size, columns, 2, _LANES), dtype=equations.real.dtype)
    scratch = np.empty_like(work[0, 0])
    _eliminate(_as_pairs(equations), _as_pairs(solution), work, scratch)

    # Back substitution ends with the first equation, so its residual serves as the check.
    first = equations[0]
    residual = multiply_elementwise(first[None, :size], solution)[0] - first[size:]
    allowed = np.sqrt(np.finfo(equations.dtype).eps) * _largest(first[size:])
    if _largest(residual) <= allowed:
        return solution
    matrices = np.moveaxis(equations, (0, 1), (-2, -1))  # LAPACK needs the matrix axes last
    with_pivoting = np.linalg.solve(matrices[..., :size], matrices[..., size:])
    return np.moveaxis(with_pivoting, (-2, -1), (0, 1))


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
    """Solve many complex systems [A | b] by Gaussian elimination, and write the solutions to `out`.

    The last axis of both arrays runs over the systems, with alternating real and imaginary parts.
    The systems are solved `_LANES` at a time. `work` (rows, columns, 2, lanes) holds their real and
    imaginary parts apart, so that the loops over the lanes vectorise. `factor` is scratch space.
    """
    size, columns, count = equations.shape
    for start in range(0, count, 2 * _LANES):
        lanes = min((count - start) // 2, _LANES)
        for i in range(size):
            for j in range(columns):
                pairs = equations[i, j, start:]
                for lane in range(lanes):
                    work[i, j, _RE, lane], work[i, j, _IM, lane] = (
                        pairs[2 * lane],
                        pairs[2 * lane + 1],
                    )

        # Forward elimination leaves an upper triangle with a unit diagonal.
        for k in range(size):
            _divide_row(work, k, factor)
            for i in range(k + 1, size):
                _subtract_row(work, i, k, k + 1)

        # Back substitution needs to change only the right sides, which become the solution.
        for k in range(size - 1, 0, -1):
            for i in range(k):
                _subtract_row(work, i, k, size)

        for i in range(size):
            for j in range(size, columns):
                pairs = out[i, j - size, start:]
                for lane in range(lanes):
                    pairs[2 * lane], pairs[2 * lane + 1] = (
                        work[i, j, _RE, lane],
                        work[i, j, _IM, lane],
                    )


@kernel
def _divide_row(work: np.ndarray, k: int, factor: np.ndarray) -> None:
    """Divide row k of the work array of `_eliminate` by its pivot, to the right of the pivot.

    `work` is (rows, columns, real and imaginary part, lanes), with one system in each lane.
    `factor` (2, lanes) is scratch space for the reciprocal of the pivot.
    """
    for lane in range(work.shape[3]):  # factor = 1 / (x + iy)
        x, y = work[k, k, _RE, lane], work[k, k, _IM, lane]
        square = np.float64(x) * x + np.float64(y) * y
        factor[_RE, lane], factor[_IM, lane] = x / square, -y / square

    for j in range(k + 1, work.shape[1]):
        real, imag = work[k, j, _RE], work[k, j, _IM]
        for lane in range(len(real)):  # (a + ib)(x + iy)
            a, b = factor[_RE, lane], factor[_IM, lane]
            x, y = real[lane], imag[lane]
            real[lane], imag[lane] = a * x - b * y, a * y + b * x


@kernel
def _subtract_row(work: np.ndarray, i: int, k: int, first: int) -> None:
    """Subtract row k times the element (i, k) from row i, from the column `first` on.

    `work` is (rows, columns, real and imaginary part, lanes), with one system in each lane.
    """
    a, b = work[i, k, _RE], work[i, k, _IM]
    nonzero = False  # uncoupled DOFs have a zero in all lanes, and need no work
    for lane in range(len(a)):
        nonzero |= (a[lane] != 0) | (b[lane] != 0)

    for j in range(first, work.shape[1] if nonzero else 0):
        real, imag = work[i, j, _RE], work[i, j, _IM]
        x, y = work[k, j, _RE], work[k, j, _IM]
        for lane in range(len(a)):  # (a + ib)(x + iy)
            product_real = a[lane] * x[lane] - b[lane] * y[lane]
            product_imag = a[lane] * y[lane] + b[lane] * x[lane]
            real[lane], imag[lane] = real[lane] - product_real, imag[lane] - product_imag


def multiply_elementwise(left: np.ndarray, right: np.ndarray) -> np.ndarray:
    """Return the matrix products (p, r, ...) of complex matrices (p, k, ...) and (k, r, ...).

    The first two axes are rows and columns, and there is one product for each element of the other
    axes: out[i, j, ...] = Σ_k left[i, k, ...] right[k, j, ...]. Only the third axis of `left` can
    be broadcast, as in (p, k, 1, n) times (k, r, m, n).
    """
    out = np.zeros((len(left), *right.shape[1:]), dtype=right.dtype)
    if left.size and right.size:
        _multiply(_as_pairs(left.astype(right.dtype, copy=False)), _as_pairs(right), _as_pairs(out))
    return out


@unmanaged
def _multiply(left: np.ndarray, right: np.ndarray, out: np.ndarray) -> None:
    """Add the matrix products left @ right to `out`, for many complex matrices at once.

    The last axis runs over the matrices, with alternating real and imaginary parts. If that axis is
    shorter in `left`, the left matrices are repeated.
    """
    count = left.shape[2]
    for start in range(0, right.shape[2], count):
        for j in range(right.shape[1]):
            for i in range(len(left)):
                for k in range(len(right)):
                    _add_product(left[i, k], right[k, j, start:], out[i, j, start:])


@kernel
def _add_product(one: np.ndarray, other: np.ndarray, out: np.ndarray) -> None:
    """Add the elementwise product of two complex vectors to `out`; all are given `_as_pairs`."""
    for c in range(len(one) // 2):
        a, b, x, y = one[2 * c], one[2 * c + 1], other[2 * c], other[2 * c + 1]
        out[2 * c], out[2 * c + 1] = out[2 * c] + a * x - b * y, out[2 * c + 1] + a * y + b * x


def semidefinite_factor(matrices: np.ndarray) -> np.ndarray:
    """Return F with F Fᴴ = A for Hermitian matrices A that may be singular.

    Cholesky's factorisation, with a column of zeros for every pivot that vanishes. Where
    rounding makes a matrix indefinite, its diagonal is kept and its coherences are limited to 1.

    Parameters
    ----------
    matrices : (size, size, ...) complex array
        The matrices A, such as cross spectra.

    Returns
    -------
    (size, rank, ...) complex array
        Without columns that are zero in all matrices.
    """
    # Only rows and columns whose diagonal element is not zero in all matrices are factorised.
    diagonal = np.einsum("ii...->i...", matrices).real
    nonzero = np.flatnonzero(diagonal.reshape(len(diagonal), -1).any(axis=1))
    work = matrices[nonzero[:, None], nonzero].astype(complex)
    diagonal = diagonal[nonzero]

    factor = np.zeros_like(work)
    for k in range(len(work)):
        pivot = work[k, k].real
        is_regular = pivot > _SINGULAR * diagonal[k]
        root = np.sqrt(np.where(is_regular, pivot, 1.0))
        column = work[k:, k] * (is_regular / root)  # zero where the pivot vanishes
        # No element may take more than what remains of the diagonal in its row.
        bound = np.maximum(np.einsum("ii...->i...", work[k:, k:]).real, 0.0)
        power = np.maximum(column.real**2 + column.imag**2, np.finfo(float).tiny)
        column = column * np.sqrt(np.minimum(bound, power) / power)
        factor[k:, k] = column
        work[k + 1 :, k + 1 :] -= column[1:, None] * column[None, 1:].conj()

    # Drop the columns of zeros, and restore the rows whose diagonal element was zero.
    factor = factor[:, np.any(factor, axis=(0, *range(2, factor.ndim)))]
    whole = np.zeros((len(matrices), *factor.shape[1:]), dtype=complex)
    whole[nonzero] = factor
    return whole
