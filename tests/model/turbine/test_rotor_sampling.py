"""Random records and their estimators, against closed forms and an independent cycle counter."""

import fatpack
import numpy as np
import pytest

from fowtio_model import fourier
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.rainflow import record_damage, transition_damage
from fowtio_model.turbine.control.closed_loop import RotorStatistics
from fowtio_model.turbine.control.records import STEPS, random_records


def counted(series):
    """Sum of range⁴ by fatpack, over one period from the highest peak."""
    series = np.append(np.roll(series, -series.argmax()), series.max())
    return np.sum(fatpack.find_rainflow_ranges(series, k=10**6) ** 4)


def test_synthesis_keeps_the_variance_of_a_peak_between_two_harmonics():
    lines, omega = fourier.harmonics(200, 0.5), np.linspace(1.02, 1.04, 3)
    size = fourier.spectral_amplitudes(lines, omega, np.array([0.0, 300.0, 0.0]))
    series = fourier.series(size * fourier.random_phasors(np.random.default_rng(0), 101), 200)
    assert series.var() == pytest.approx(300 * 0.01)  # the area of the triangle


@pytest.mark.extended
def test_weights_undo_the_preference_for_large_excursions():
    """Each harmonic of variance v and random phase has the fourth cumulant -1.5 v²."""
    omega = np.geomspace(0.002, 3.0, 400)
    wind = (1 + 30 * omega) ** (-5 / 3) / (1 + (omega / 0.15) ** 2)
    spectra = Excitation(
        omega=omega,
        heading=np.zeros(0),
        wave_spectrum=np.zeros((0, 400)),
        wind_spectrum=wind,
        turbulence_spectra=np.stack([wind] * 3),
    )
    records = random_records(spectra, 1024, seed=0)
    series = fourier.series(records.wind, STEPS)
    weights, variance = records.weights, np.trapezoid(wind, omega)
    fourth = 3 * variance**2 - 1.5 * np.sum((np.abs(records.wind[1:, 0]) ** 2 / 2) ** 2)
    assert np.mean(series**2 @ weights) == pytest.approx(variance, rel=1e-3)  # quadrature
    # Plain sampling of 512 pairs has a standard error of 3 %; stratification must halve it.
    assert np.mean(series**4 @ weights) == pytest.approx(fourth, rel=0.015)
    assert np.mean(series**4) > 1.2 * fourth


def test_expected_extremes_of_uniform_record_extremes():
    """The largest of n uniform variables has the mean n / (n + 1)."""
    peaks = np.linspace(0, 1, 1000)[None]
    found = RotorStatistics(
        mean=np.zeros(1),
        std=np.ones(1),
        minima=-2 * peaks,
        maxima=peaks,
        probability=np.full(1000, 1e-3),
        length=600.0,
    )
    for n in (1, 6, 18):
        both = np.ravel(found.deviations(600.0 * n, np.ones(1)))
        assert both == pytest.approx(np.array([1, 2]) * n / (n + 1), rel=1e-3)  # 1,000 levels


@pytest.mark.extended
def test_cycles_of_saturated_periodic_records():
    records = np.random.default_rng(0).normal(size=(5, 400)).clip(-0.5, 2.0).astype(np.float32)
    expected = [counted(record.astype(float)) for record in records]
    assert record_damage(records, 4.0) == pytest.approx(expected, rel=1e-4)  # fatpack's levels


def test_cycles_between_records_are_those_of_their_sequence():
    rng, count = np.random.default_rng(0), 20_000
    low = rng.normal(size=count)
    high = low + rng.uniform(1, 2, count)
    between = counted(np.column_stack([low, high]).ravel()) / count - np.mean((high - low) ** 4)
    found = transition_damage(low, high, np.full(count, 1 / count), 4.0)
    assert found == pytest.approx(between, rel=0.02)  # one random order: 3 / √20,000
