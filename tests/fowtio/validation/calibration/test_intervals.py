"""Estimates and intervals against linear regression in closed form."""

import numpy as np
import pytest

from fowtio.validation.calibration.estimation import estimate


def regression(design, data):
    ones = np.ones(np.shape(design)[1])
    return estimate(lambda x: design @ x - data, ones, np.outer([0, np.inf], ones), ones)


@pytest.mark.parametrize("noise", [0.3, 4.0])
def test_intervals_are_those_of_linear_regression(noise):
    design = 20 * np.vander(np.linspace(0, 1, 12), 2)
    data = design @ [2, 3] + np.random.default_rng(0).normal(0, noise, 12)
    value, (squares,), *_ = np.linalg.lstsq(design, data)
    half = 1.96 * np.sqrt(np.diag(np.linalg.inv(design.T @ design)) * max(squares / 10, 1))
    found = regression(design, data)
    assert found.interval == pytest.approx(np.transpose([value - half, value + half]), rel=1e-4)
    assert (found.probability < 0.01) == (noise > 1)


def test_only_the_sum_of_two_equivalent_parameters_is_known():
    found = regression(np.array([[10.0, 10.0, 0.0]] * 4), np.full(4, 30.0))
    assert found.interval[:2] == pytest.approx(np.array([[0, 3 + 1.96 / 20]] * 2), abs=1e-4)
    assert found.correlation[0, 1] < -0.99
    assert (found.value[2], *found.interval[2]) == (1, 0, np.inf)
