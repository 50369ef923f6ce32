"""Kriging, sampling and weighting of conditions, and the time above a limit."""

import tracemalloc

import numpy as np
import pytest
from scipy import stats

from fowtio_model.environment.metocean.kriging import fit_kriging
from fowtio_model.environment.metocean.selection import (
    calibrated_weights,
    estimated_sum,
    minimax_sizes,
    nearest,
    proportional_sample,
    representatives,
)
from fowtio_model.environment.sea import SeaState, equivalent_sea, moments, wave_spectrum
from fowtio_model.loads.short_term import time_above


def test_kriging_finds_the_coordinates_that_matter():
    """60 points resolve one or two coordinates, but not five."""

    def responses(x):
        return np.column_stack([np.sin(3 * x[:, 0]), x[:, 1] * x[:, 2], 0 * x[:, 0] + 7])

    known, other = np.random.default_rng(0).uniform(-1, 1, (2, 60, 5))
    found = fit_kriging(known, responses(known))(0.8 * other)
    assert found == pytest.approx(responses(0.8 * other), abs=0.02)


def test_a_sample_estimates_a_sum_without_bias_and_knows_its_error():
    """1,000 samples give the mean to 0.03 σ and the scatter to 2 %; three times that is allowed."""
    rng = np.random.default_rng(0)
    size = rng.lognormal(0, 1.5, 300)
    values = (size * rng.normal(1, 0.5, 300))[:, None]
    found = []
    for _ in range(1000):
        chosen, probability = proportional_sample(size, 60, rng)
        found.append(np.ravel(estimated_sum(values[chosen], probability)))
    assert (len(chosen), probability.max()) == (60, 1)
    sums, errors = np.transpose(found)
    assert sums.mean() == pytest.approx(values.sum(), abs=0.1 * sums.std())
    assert np.sqrt(np.mean(errors**2)) == pytest.approx(sums.std(), rel=0.07)


def test_a_sample_is_divided_so_that_all_sums_have_the_same_variance():
    """For disjoint sums this is the squared error over the share, so the shares are 1 to 4."""
    first, second = [0.25, 0.75, 0, 0], [0, 0, 1, 1]
    sizes = minimax_sizes(np.transpose([first, first, first, second]))
    assert sizes == pytest.approx([0.05, 0.15, 0.4, 0.4], rel=1e-4)


def test_calibrated_weights_of_a_die():
    """For a mean of 4.5; Jaynes, "Where do we stand on maximum entropy?", 1978."""
    columns = np.column_stack([np.ones(6), np.arange(1, 7) / 4.5])
    expected = [0.05435, 0.07877, 0.11416, 0.16545, 0.23977, 0.34749]
    assert calibrated_weights(np.full(6, 1 / 6), columns, 1e-9) == pytest.approx(expected, abs=1e-5)


def test_the_nearest_centres_are_found_without_all_distances_in_memory():
    """These would take 80 MB."""
    centres, labels = np.arange(500.0)[:, None] * np.ones(8), np.arange(20_000) % 500
    tracemalloc.start()
    found = nearest(centres[labels] + 0.4, centres)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert (found == labels).all()
    assert peak < 40e6


def test_representatives_are_central_and_carry_their_clusters():
    points = np.array([[0.0], [1], [2], [10], [11], [12]])
    chosen, weights = representatives(points, np.array([1.0, 1, 1, 1, 1, 9]), 2)
    assert (chosen.tolist(), weights.tolist()) == ([1, 5], [3, 11])


def test_time_above_a_limit_is_that_of_rice_and_of_gauss():
    """The quadrature across the minor axis has steps of 0.05 σ, and a kink at the limit."""
    round_ = np.array([[0.0, 1, 1, 1], [2, 1, 1, 0.3]])
    assert time_above(3.0, round_) == pytest.approx(stats.rice.sf(3, [0, 2]), rel=0.01)
    line = np.array([[1.0, 1, 0, 1], [4, 1, 0, 0]])  # along the mean, and across it
    expected = stats.norm.sf(4) + stats.norm.sf(6), 2 * stats.norm.sf(3)
    assert time_above(5.0, line) == pytest.approx(expected)


def test_an_equivalent_sea_has_the_variances_of_elevation_and_velocity():
    """Tz follows from a fit within 0.5 %, so m2 is within 1 %."""
    seas = [
        SeaState(significant_height=2, peak_period=6, heading=1.0),
        SeaState(significant_height=3, peak_period=14),
    ]
    sea, omega = equivalent_sea(seas), np.geomspace(0.1, 60, 3000)
    expected = moments(sum(wave_spectrum(each, omega) for each in seas), omega, (0, 2))
    assert moments(wave_spectrum(sea, omega), omega, (0, 2)) == pytest.approx(expected, rel=0.01)
    assert sea.heading == 1.0
