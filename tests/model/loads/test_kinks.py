"""Tensions with a kink, against the closed form of a narrow-band process."""

import numpy as np
import pytest
from scipy.integrate import quad

from fowtio_model.loads.kinks import kink_range_factor
from fowtio_model.mooring.quasi_static import LEVELS


@pytest.mark.parametrize("threshold", [-5.0, 0.0, 1.0])
def test_a_rectified_narrow_band_has_the_cycles_above_its_threshold(threshold):
    """A Rayleigh amplitude a gives the range min(2 a, a - threshold). 3 %: 2,700 cycles."""
    omega = np.linspace(0.9, 1.1, 41)
    tension = np.maximum(LEVELS - threshold, 0.0)
    spectrum, rate = np.full(41, 5.0), 1 / (2 * np.pi)
    factor = kink_range_factor(tension, spectrum, omega, rate=rate, shape=(0, 0), exponent=4)

    def moment(a):
        return np.clip(a - threshold, 0, 2 * a) ** 4 * a * np.exp(-(a**2) / 2)

    assert factor == pytest.approx((quad(moment, 0, 10)[0] / 128) ** 0.25, rel=0.03)
