"""Contemporaneous loads against closed forms and against samples."""

import numpy as np
import pytest

from fowtio_model.loads.contemporaneous import (
    MAXIMUM,
    MINIMUM,
    at_extremes,
    expected_contemporaneous,
    sampled_contemporaneous,
)
from fowtio_model.loads.periodic import Harmonics
from fowtio_model.loads.statistics import moment_statistics, with_periodic


def gaussian(mean, covariance):
    """Statistics of an hour of two channels with a narrow band at 0.2 Hz."""
    moments = np.outer(np.diag(covariance), [1, 0.19, 0.04, 0.002])
    return moment_statistics(["x", "y"], ["N", "N"], mean, moments, 3600.0)


@pytest.mark.parametrize("correlation", [-0.9, 0.0, 0.6, 1.0])
def test_two_gaussian_channels_have_their_conditional_means(correlation):
    covariance = np.array([[4.0, 6 * correlation], [6 * correlation, 9.0]])
    statistics = gaussian([10.0, -5.0], covariance)
    loads = expected_contemporaneous(statistics, covariance)
    for side, (x, y) in ((MAXIMUM, statistics.maximum), (MINIMUM, statistics.minimum)):
        at_x = [x, -5 + correlation * 3 / 2 * (x - 10)]
        at_y = [10 + correlation * 2 / 3 * (y + 5), y]
        assert loads.values[side] == pytest.approx(np.array([at_x, at_y]))
    assert loads.at("x", MAXIMUM, 30.0) == pytest.approx({"x": 30, "y": -5 + 30 * correlation})


@pytest.mark.parametrize("leak", [0.0, 3e-6, -1e-12])
def test_a_load_at_rest_is_accompanied_by_the_means_of_the_others(leak):
    """The rounding errors of a side force in head seas are a small multiple of the main force."""
    covariance = 4.0 * np.outer([1.0, leak], [1.0, leak])
    statistics = gaussian([10.0, 0.0], covariance)
    loads = expected_contemporaneous(statistics, covariance)
    assert loads.values[:, 1, 0] == pytest.approx([10.0, 10.0])
    assert loads.at("y", MAXIMUM, 2 * statistics.maximum[1])["x"] == pytest.approx(10.0)


@pytest.mark.extended
def test_a_periodic_load_enters_at_the_azimuths_of_the_extreme():
    """The tolerance is four standard errors. A regression on the whole covariance errs by 3."""
    covariance, amplitude = np.array([[1.0, -0.5], [-0.5, 1.0]]), np.array([[4.0], [2.0 + 3j]])
    periodic = Harmonics(fundamental=1.0, orders=np.array([1]), amplitude=amplitude)
    statistics = with_periodic(gaussian([0.0, 0.0], covariance), periodic)
    rng, count = np.random.default_rng(1), 3_000_000
    random = rng.multivariate_normal([0, 0], covariance, count).T
    x, y = random + (amplitude * np.exp(2j * np.pi * rng.random(count))).real
    sample = y[np.abs(x - statistics.maximum[0]) < 0.15]
    expected = expected_contemporaneous(statistics, covariance, periodic).values[MAXIMUM, 0, 1]
    assert expected == pytest.approx(sample.mean(), abs=4 * sample.std() / len(sample) ** 0.5)


def test_the_record_nearest_to_the_mean_extreme_gives_the_other_loads():
    records = [
        {"x": np.array([1.0, -8.0]), "y": np.array([10.0, 1.0])},
        {"x": np.array([3.0, -1.0]), "y": np.array([20.0, 2.0])},
        {"x": np.array([8.0, -3.0]), "y": np.array([40.0, 4.0])},
        {"x": np.array([0.5, 0.0]), "y": np.array([30.0, 3.0])},
    ]
    values = sampled_contemporaneous(at_extremes(records, "xy"), "xy", most_severe=3).values
    assert values[:, 0].tolist() == [[4.0, 20.0], [-4.0, 4.0]]


def test_an_uncorrelated_resultant_has_the_mean_of_rayleigh():
    moments = np.tile([4.0, 0.76, 0.16, 0.008], (4, 1))
    names = ["TwrBsMzt", "TwrBsMxt", "TwrBsMyt", "TwrBsMxyt"]
    statistics = moment_statistics(names, 4 * ["N m"], 0.0, moments, 3600.0)
    values = expected_contemporaneous(statistics, 4 * np.eye(3)).values
    assert values[MAXIMUM, 0, 1:] == pytest.approx([0, 0, 2 * np.sqrt(np.pi / 2)])
