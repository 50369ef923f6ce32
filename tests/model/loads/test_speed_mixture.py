"""A load that has 3.4 times its mean variance for a quarter of the time, and 0.2 otherwise."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.loads.extremes import hermite_ratio
from fowtio_model.loads.speed_mixture import SpeedMixture

OMEGA = np.linspace(1.0, 2.0, 20)
VARIANCES = np.array([3.4, 0.2, 0.2, 0.2])
BURSTS = SpeedMixture(OMEGA, np.ones((1, 20)), np.ones((1, 20)), np.outer(VARIANCES, np.ones(20)))


@pytest.mark.parametrize("exponent", [3, 4, 10])
def test_the_damages_of_the_speeds_add_up(exponent):
    expected = np.mean(np.sqrt(VARIANCES) ** exponent) ** (1 / exponent)
    assert BURSTS.damage_factor([exponent]) == pytest.approx([expected])


def test_the_peak_is_that_of_the_bursts():
    level = np.sqrt(2 * np.log(1000))
    peak = level * hermite_ratio(level, 0.0, BURSTS.equivalent_kurtosis())
    # The factor that preserves the variance of the Hermite model is omitted, and is 0.99.
    assert peak == pytest.approx([np.sqrt(3.4 * 2 * np.log(250))], rel=0.015)


def test_the_response_to_waves_stays_gaussian():
    of_waves = replace(BURSTS, of_wind=np.zeros((1, 20)))
    assert of_waves.damage_factor([4]) == pytest.approx([1.0])
    assert of_waves.equivalent_kurtosis() == pytest.approx([0.0], abs=1e-12)
