"""Sampling intervals against ensembles of Gaussian records whose statistics are known."""

import numpy as np
import pytest

from fowtio_model.timeseries import sampling
from validation.tools.scorecard.seeds import (
    band_variances,
    expected_maximum,
    fixed_amplitude_factor,
)

STEP, COUNT, TRIALS = 1.0, 1200, 600
FREQUENCY = np.fft.rfftfreq(COUNT, STEP)


def records(seeds, centre, random_fraction):
    """Return records (s, t, trials) of unit variance, a fraction of it with random amplitudes."""
    generator = np.random.default_rng(1)
    power = np.exp(-(((FREQUENCY - centre) / (0.3 * centre)) ** 2))[:, None]
    shape = (seeds, len(FREQUENCY), TRIALS)
    fixed, other = np.exp(2j * np.pi * generator.random((2, *shape)))
    amplitude = np.sqrt(1 - random_fraction) * fixed
    amplitude += np.sqrt(random_fraction * generator.exponential(size=shape)) * other
    return COUNT * np.fft.irfft(amplitude * np.sqrt(power / power.sum() / 2), axis=1)


def moment_interval(series, order):
    batches = series.reshape(len(series), 4, -1, TRIALS)
    moment, variance = (batches**order).mean(axis=2), (batches**2).mean(axis=2)
    bands = np.array([band_variances(one, STEP)[1] for one in series])
    factor = fixed_amplitude_factor(moment, variance, bands)
    return moment.mean(axis=(0, 1)), sampling.half_width(moment, factor)


@pytest.mark.parametrize("seeds", [1, 2, 6])
@pytest.mark.parametrize("centre", [0.02, 0.1])
@pytest.mark.parametrize("random_fraction", [0.05, 1.0])
@pytest.mark.extended
def test_the_interval_covers_the_true_variance(seeds, centre, random_fraction):
    """The smaller of two 95 % intervals covers at least 90 %; 600 trials scatter by ±2.4 %."""
    estimate, width = moment_interval(records(seeds, centre, random_fraction), 2)
    assert np.mean(abs(estimate - 1) <= width) > 0.876


@pytest.mark.parametrize("order", [2, 4])
@pytest.mark.parametrize("random_fraction", [0.05, 1.0])
def test_two_seeds_give_the_width_of_the_ensemble(order, random_fraction):
    """The fourth moment stands for damage. Student's factor for 8 batches adds 21 % to the
    width.
    """
    estimate, width = moment_interval(records(2, 0.1, random_fraction), order)
    assert 0.9 < np.median(width) / (1.96 * estimate.std()) < 1.5


def test_a_sine_has_its_variance_in_one_band():
    series = 5 + 3 * np.sin(2 * np.pi * 0.1 * STEP * np.arange(COUNT))
    edges, variances = band_variances(series[:, None], STEP)
    assert variances[np.searchsorted(edges, 0.1) - 1, 0] == pytest.approx(4.5)
    assert variances.sum() == pytest.approx(4.5)


def test_gumbel_maxima_are_extrapolated():
    """The largest of 12 standard Gumbel variables has the mean γ + ln 12; 0.07 is 3 standard
    errors.
    """
    maxima = np.random.default_rng(1).gumbel(size=(5000, 3, 1))
    expected = np.euler_gamma + np.log(12)
    assert expected_maximum(maxima, 4) == pytest.approx(expected, abs=0.07)


def test_the_scatter_of_the_standard_deviation_is_that_of_gaussian_records():
    """The records are parts of longer ones, so they do not repeat. 2400 give it within 1.5 %."""
    parts = records(1, 0.1, 1.0).reshape(4, -1, TRIALS).std(axis=1)
    spectra = np.exp(-(((FREQUENCY - 0.1) / 0.03) ** 2))[:, None] * [1.0, 0.0]
    scatter = sampling.std_scatter(2 * np.pi * FREQUENCY[1:], spectra[1:], COUNT * STEP / 4)
    assert scatter == pytest.approx([parts.std() / parts.mean(), 0.0], rel=3 * 0.015)
