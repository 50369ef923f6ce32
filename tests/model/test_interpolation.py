"""Linear interpolation along an axis, against `numpy.interp`."""

import numpy as np
import pytest

from fowtio_model.interpolation import interpolate


@pytest.mark.parametrize("axis", [0, 1, -1])
@pytest.mark.parametrize("x", [0.3, [-1.0, 0.0, 2.5, 9.0, 99.0], [[0.2, 1.0], [3.0, 4.0]]])
def test_every_row_equals_numpy(axis, x):
    values = np.random.default_rng(0).normal(size=(4, 1, 3, 2)) @ [1, 1j]
    grid = np.arange(values.shape[axis]) ** 2.0
    expected = np.apply_along_axis(lambda row: np.interp(x, grid, row), axis, values)
    assert interpolate(x, grid, values, axis) == pytest.approx(expected, abs=1e-14)  # rounding
