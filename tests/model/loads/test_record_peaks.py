"""Peaks of a slow, non-Gaussian part with a Gaussian rest, against closed forms and counts."""

from types import SimpleNamespace

import numpy as np
import pytest

from fowtio_model import fourier
from fowtio_model.loads.extremes import peak_factor
from fowtio_model.loads.record_peaks import SlowChannels
from fowtio_model.system.closed_loop import SlowRecords

LENGTH, HOUR, RECORDS, HARMONICS, STEPS = 600.0, 3600.0, 1024, 60, 2400
HERTZ = np.arange(STEPS // 2 + 1) / LENGTH
SLOW = (HERTZ > 0) & (HERTZ < 29.5 / LENGTH)  # the square of this band is within the harmonics
FAST = (HERTZ > 0.15) & (HERTZ < 0.4)


def gaussian(band, seed):
    """Records (times, records) of unit variance."""
    parts = np.random.default_rng(seed).standard_normal((2, len(HERTZ), RECORDS))
    return fourier.series((parts[0] + 1j * parts[1]) * band[:, None] / np.sqrt(band.sum()), STEPS)


WIND, REST = gaussian(SLOW, 1), gaussian(FAST, 2)


def peaks(excess, slow_share):
    """Return the peaks and Gaussian peak of √share (wind + excess) + √(1 - share) rest."""
    omega = 2 * np.pi * HERTZ[:HARMONICS]
    inputs = fourier.amplitudes(np.stack([WIND, excess], axis=1))[:HARMONICS].astype(np.complex64)
    signals = SimpleNamespace(probability=np.full(RECORDS, 1 / RECORDS), length=LENGTH)
    rotor = SimpleNamespace(slow_records=SlowRecords(omega, inputs), signals=signals)
    gain = np.sqrt(slow_share)
    spectrum = SLOW[:HARMONICS] / np.trapezoid(SLOW[:HARMONICS].astype(float), omega)
    per_input, to_wind = np.full((1, HARMONICS, 2), gain + 0j), np.full((1, HARMONICS), gain)
    slow = SlowChannels(rotor, ("x",), per_input, omega, to_wind, spectrum)
    m2 = slow_share * np.mean(HERTZ[SLOW] ** 2) + (1 - slow_share) * np.mean(HERTZ[FAST] ** 2)
    return slow.peaks(np.array([[1.0, 0.0, m2, 0.0]]), HOUR), peak_factor(np.sqrt(m2), HOUR)


def test_a_channel_that_hardly_follows_the_wind_keeps_its_gaussian_peak():
    found, _ = peaks(WIND**2, slow_share=1e-4)
    assert [found.above[0], found.below[0]] == pytest.approx([1.0, 1.0], abs=0.01)


@pytest.mark.parametrize("slow_share", [0.3, 0.8, 1.0])
@pytest.mark.parametrize("curvature", [0.0, 0.15, -0.1])
def test_the_peaks_are_those_counted_in_hours_of_the_sum(curvature, slow_share):
    """5 %: Rice's formula takes the crossings in one record as independent."""
    excess = curvature * (WIND**2 - 1)
    found, gaussian_peak = peaks(excess, slow_share)
    series = np.sqrt(slow_share) * (WIND + excess) + np.sqrt(1 - slow_share) * REST
    hours = series[:, : RECORDS // 6 * 6].T.reshape(-1, 6 * STEPS)
    counted = [hours.max(axis=1).mean(), -hours.min(axis=1).mean()]
    assert gaussian_peak * np.r_[found.above, found.below] == pytest.approx(counted, rel=0.05)


def test_skewness_and_kurtosis_of_a_square():
    """x = u + c (u² - 1) has κ₃ = 6 c + 8 c³ and κ₄ = 48 (c² + c⁴)."""
    c = 0.2
    found, _ = peaks(c * (WIND**2 - 1), slow_share=1.0)
    assert found.skewness[0] == pytest.approx(6 * c + 8 * c**3, rel=0.05)
    assert found.kurtosis[0] == pytest.approx(48 * (c**2 + c**4), rel=0.1)
