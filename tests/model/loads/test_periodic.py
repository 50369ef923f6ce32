"""DELs and extremes of Gaussian loads plus harmonics, against closed forms and long records."""

import numpy as np
import pytest
from scipy.special import gamma, hyp1f1

from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.extremes import expected_deviations, upcrossing_rate
from fowtio_model.loads.fatigue import stress_moments
from fowtio_model.loads.periodic import Harmonics, added_extremes
from fowtio_model.loads.synthesis import synthesised_del
from fowtio_model.rainflow import record_damage
from validation.tools.gaussian import gaussian_histories

OMEGA = np.geomspace(0.005, 20.0, 400)
SPEED = 0.4 * np.pi  # 12 rpm, whole revolutions in ten minutes
STEP = 0.04


def peak(centre, width, std):
    shape = np.exp(-0.5 * (np.log(OMEGA / centre) / width) ** 2)
    return shape * std**2 / (shape @ integration_weights(OMEGA))


def harmonics(amplitudes, speed=SPEED):
    values = np.array([list(amplitudes.values())], dtype=complex)
    return Harmonics(fundamental=speed, orders=np.array(list(amplitudes)), amplitude=values)


WIDE = peak(0.06, 0.8, 1.0) + peak(0.7, 0.2, 0.6) + peak(3.0, 0.05, 0.3) + peak(12.0, 0.1, 0.05)
LOADS = {
    "random": (WIDE, {1: 0.0}, 4),
    "tower": (WIDE, {3: 1.0, 6: 0.5j, 9: -0.2}, 4),
    "flapwise": (WIDE, {1: 1.5, 2: 0.3j}, 10),
    "edgewise": (peak(7.0, 0.05, 0.12) + peak(0.1, 0.8, 0.08), {1: 1.0}, 10),
    "slow": (peak(0.06, 0.5, 0.2), {3: 1.0}, 4),
}


def long_record(spectrum, periodic):
    """Return 20 hours."""
    random = gaussian_histories(spectrum, OMEGA, 72000.0, STEP, np.random.default_rng(1))[0]
    turn = periodic.revolution(round(2 * np.pi / SPEED / STEP))[0]
    return random + np.tile(turn, len(random) // len(turn))


def deviations(spectrum, periodic, duration=600.0):
    m0, _, m2, _ = stress_moments(spectrum[None], OMEGA).T
    rate = upcrossing_rate(m0, m2)
    random = np.stack(expected_deviations(np.sqrt(m0), rate, duration), axis=-1)
    return random[0], added_extremes(periodic, random, rate, duration)[0]


@pytest.mark.parametrize("m", [4, 10])
@pytest.mark.parametrize("speed", [1e-6, 0.9, SPEED])
def test_a_sine_has_one_range_per_cycle(m, speed):
    periodic = harmonics({3: 2j}, speed)
    found = synthesised_del(0 * WIDE[None], OMEGA, m, periodic)
    # parabolic peaks of 20 or more samples per cycle
    assert found == pytest.approx(4 * (3 * speed / (2 * np.pi)) ** (1 / m), rel=3e-4)
    assert deviations(0 * WIDE, periodic)[1] == pytest.approx(2.0, rel=3e-4)


@pytest.mark.parametrize("m", [4, 10])
@pytest.mark.parametrize("amplitude", [0.0, 1.0, 5.0])
def test_a_sine_in_narrow_band_noise_has_the_moments_of_rice(m, amplitude):
    found = synthesised_del(peak(SPEED, 0.02, 1.0)[None], OMEGA, m, harmonics({1: amplitude}))
    moment = 8 ** (m / 2) * gamma(1 + m / 2) * hyp1f1(-m / 2, 1, -(amplitude**2) / 2)
    # a range joins two peaks of an envelope that changes within half a cycle
    assert found == pytest.approx((moment * SPEED / (2 * np.pi)) ** (1 / m), rel=0.01)


@pytest.mark.parametrize("name", LOADS)
def test_del_and_extremes_are_those_of_a_long_record(name):
    spectrum, amplitudes, m = LOADS[name]
    periodic = harmonics(amplitudes)
    record = long_record(spectrum, periodic)
    counted = (record_damage(record[None], m)[0] / 72000.0) ** (1 / m)
    # twice the root-mean-square error over the spectra of the scorecard: 1.1 % and 1.7 %
    tolerance = 0.022 if m == 4 else 0.034
    assert synthesised_del(spectrum[None], OMEGA, m, periodic) == pytest.approx(
        counted, rel=tolerance
    )
    pieces = record.reshape(120, -1)
    expected = pieces.max(axis=1).mean(), -pieces.min(axis=1).mean()
    # Upcrossings of a wide spectrum cluster, so maxima are up to 3 % high; 2 % is sampling error.
    error = sum(deviations(spectrum, periodic)) / expected - 1
    assert error == pytest.approx([0.0, 0.0], abs=0.05)


@pytest.mark.parametrize("speed", [0.0, 1e-12])
def test_a_resting_rotor_does_no_damage_and_covers_all_azimuths(speed):
    periodic = harmonics({1: 2.0, 2: 0.5}, speed)
    found = synthesised_del(WIDE[None], OMEGA, 4, periodic)
    assert found == pytest.approx(synthesised_del(WIDE[None], OMEGA, 4), rel=3e-3)  # speed^(1/4)
    assert deviations(WIDE, periodic)[1] == pytest.approx([2.5, 1.5])  # at 0 and 180 degrees
    assert periodic.moments.any() == (speed > 0)


@pytest.mark.extended
def test_the_del_is_continuous_in_the_rotor_speed():
    speeds = np.geomspace(0.5, 1.0, 200)  # the revolutions in the record double once
    found = [synthesised_del(WIDE[None], OMEGA, 4, harmonics({3: 1.0}, s))[0] for s in speeds]
    # a sine changes by 0.09 % per step; two records differ by about 1 %
    assert np.abs(np.diff(np.log(found))).max() < 0.003
