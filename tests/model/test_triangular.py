"""The response by the Schur form against a linear solution at each frequency."""

import numpy as np
import pytest
from scipy.linalg import block_diag

from fowtio_model.triangular import TriangularForm


@pytest.mark.parametrize("sizes", [(3,), (40,), (5, 20, 30)])
def test_separate_filters_and_a_repeated_pole(sizes):
    random = np.random.default_rng(sum(sizes))
    chain = np.eye(4, k=-1) - np.eye(4)  # has only one eigenvector
    a = block_diag(chain, *(random.normal(size=(n, n)) - 7 * np.eye(n) for n in sizes))
    own = block_diag(np.eye(4, 1), *(random.normal(size=(n, 2)) for n in sizes))
    b = np.column_stack([own, np.zeros(len(a)), np.ones(len(a))])
    c = random.normal(size=(3, len(a)))
    omega = np.linspace(0.0, 9.0, 7)
    expected = c @ np.linalg.solve(1j * omega[:, None, None] * np.eye(len(a)) - a, b)
    np.testing.assert_allclose(TriangularForm(a, b, c)(omega), expected, atol=1e-10)
