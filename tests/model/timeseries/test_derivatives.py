"""The derivatives of recorded positions, against those of closed forms."""

import numpy as np
import pytest

from fowtio_model.timeseries.derivatives import with_derivatives


def _sines(time, seed):
    """Return the sum of five sinusoids, with their derivatives (3, times)."""
    rng = np.random.default_rng(seed)
    omega, phase = rng.uniform(0.2, 1.5, 5), rng.uniform(0, 2 * np.pi, 5)
    phasors = np.exp(1j * (np.outer(time, omega) + phase))
    return np.array([(phasors * (1j * omega) ** k).imag.sum(axis=1) for k in range(3)])


@pytest.mark.parametrize(("seed", "step"), [(1, 0.05), (2, 0.25), (3, 1.0)])
def test_a_record_that_begins_and_ends_in_motion(seed, step):
    recorded, wanted = np.arange(0, 300 + step / 2, step), np.arange(0, 300, 0.025)
    found = with_derivatives(20 + _sines(recorded, seed)[0], step, wanted)
    expected = _sines(wanted, seed) + [[20], [0], [0]]
    assert np.abs(found - expected).max() < 0.01


def test_rounding_does_not_reach_the_acceleration():
    """Four digits of a surge of 20 m would give second differences an error of 2.8 m/s²."""
    time = np.arange(0, 600, 0.05)
    exact = _sines(time, 4)
    _, _, acceleration = with_derivatives(np.round(20 + exact[0], 2), 0.05, time)
    assert (acceleration - exact[2]).std() < 0.01 * exact[2].std()


def test_the_rounding_of_a_periodic_motion_is_noise_too():
    """Its error repeats, and so has a few strong harmonics in place of a flat spectrum."""
    time, omega = np.arange(0, 400, 0.05), 2 * np.pi / 10
    exact = -(omega**2) * np.sin(omega * time)
    _, _, acceleration = with_derivatives(np.sin(omega * time).round(2), 0.05, time)
    assert (acceleration - exact).std() < 0.02 * exact.std()


@pytest.mark.parametrize("rows", [3, 6, 11, 40])
def test_the_motion_passes_through_the_rows_of_a_coarse_record(rows):
    time = np.linspace(0, 100, rows)
    ramp = 5 * np.minimum(time / 50, 1.0)
    assert with_derivatives(ramp, time[1], time)[0] == pytest.approx(ramp, abs=1e-9)


def test_a_record_that_begins_at_rest_has_no_past():
    time = np.arange(0, 200, 0.1)
    position = 3 + 2 * np.exp(-(((time - 25) / 3) ** 2))
    before = with_derivatives(position, 0.1, np.arange(-200, 5, 0.1))
    assert np.abs(before - [[3], [0], [0]]).max() < 1e-3


@pytest.mark.parametrize("count", [2, 3, 500])
def test_a_constant_position_rests(count):
    found = with_derivatives(np.full(count, 7.0), 0.5, np.array([-1.0, 0.0, 0.5]))
    assert found.tolist() == [[7.0] * 3, [0.0] * 3, [0.0] * 3]
