"""The short cut to the normal equations of vector fitting gives the sums of their definition."""

import numpy as np
import pytest

from fowtio_model.state_space.proper import ProperBasis, fit_proper

OMEGA = np.geomspace(0.01, 10.0, 300)


@pytest.mark.parametrize("seed", range(3))
def test_products_of_partial_fractions(seed):
    random = np.random.default_rng(seed)
    pairs = random.uniform(0.05, 8.0, 5) * (1j - random.uniform(1e-3, 0.5, 5))
    poles = random.permutation([*pairs, pairs[0], *-random.uniform(0.01, 20.0, 3)])
    weight = random.normal(size=(len(OMEGA), 2)) + 1j * random.normal(size=(len(OMEGA), 2))
    basis = ProperBasis(OMEGA, poles)
    expected = np.einsum("kr,ki,kj->rij", weight, basis.functions.conj(), basis.functions).real
    np.testing.assert_allclose(basis.products(weight), expected, atol=1e-11 * abs(expected).max())


def test_the_poles_of_two_oscillators_are_found():
    s = 1j * OMEGA[:, None]
    natural, damping = np.array([0.3, 2.0]), np.array([0.02, 0.1])
    modes = s / (s**2 + 2 * damping * natural * s + natural**2)
    values = modes @ [[1.0, 0.5], [-2.0, 3.0]] + [0.1, 0.0]
    fit, error = fit_proper(OMEGA, values, np.ones(values.shape), 4)
    expected = natural * (1j * np.sqrt(1 - damping**2) - damping)
    np.testing.assert_allclose(np.sort(fit.poles), np.sort(expected), rtol=1e-6)
    assert error < 1e-6
