"""Elimination of many small equations at once gives what LAPACK gives."""

import numpy as np
import pytest

from fowtio_model.dynamics.linalg import solve_elementwise


def lapack(matrix, right):
    last = [np.moveaxis(a, (0, 1), (-2, -1)) for a in (matrix, right)]
    return np.moveaxis(np.linalg.solve(*last), (-2, -1), (0, 1))


@pytest.mark.parametrize("size", [1, 3, 6, 8])
def test_elimination_equals_lapack(size):
    rng = np.random.default_rng(size)
    shape = (3, 50)
    matrix = rng.standard_normal((size, size, *shape)) + 1j * rng.standard_normal(
        (size, size, *shape)
    )
    matrix += 4 * size * np.eye(size)[..., None, None]  # dominant diagonal: no pivoting needed
    right = rng.standard_normal((size, 2, *shape)) + 0j
    # rounding of well-conditioned systems
    np.testing.assert_allclose(
        solve_elementwise(np.concatenate([matrix, right], axis=1)),
        lapack(matrix, right),
        rtol=1e-11,
        atol=1e-13,
    )


def test_a_vanishing_pivot_is_solved_with_pivoting():
    matrix = np.tile(np.array([[0, 1.0], [2.0, 0]], dtype=complex)[..., None], 4)
    equations = np.concatenate([matrix, np.ones((2, 1, 4))], axis=1)
    found = solve_elementwise(equations)
    np.testing.assert_allclose(found[:, 0], np.tile([[0.5], [1.0]], 4), rtol=1e-12)
