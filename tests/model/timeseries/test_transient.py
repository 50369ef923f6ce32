"""The remainder of the initial state, in records whose free decay is known."""

import numpy as np
import pytest

from fowtio_model.timeseries.transient import free_oscillation, settled_mean

STEP, START, NATURAL = 0.25, 600, 2 * np.pi / 25
TIME = STEP * np.arange(3200)
OMEGA = np.linspace(0.01, 2.0, 400)
VARIANCE = np.full((len(OMEGA), 1), 0.01 / len(OMEGA))  # white noise with σ = 0.1


def noise(records):
    phases = np.exp(2j * np.pi * np.random.default_rng(0).random((len(OMEGA), records)))
    return (np.exp(1j * np.outer(TIME, OMEGA)) @ (np.sqrt(2 * VARIANCE) * phases)).real


def found(series):
    return free_oscillation(series, STEP, START, NATURAL * (1j - 0.005), 100.0, (OMEGA, VARIANCE))


def test_a_decay_is_found_although_its_frequency_and_damping_differ():
    decay = 2 * np.exp(1.03 * NATURAL * (1j - 0.012) * TIME).real[:, None]
    rest = (decay - found(5 + decay + noise(1)))[START:]
    assert rest.std() < 0.15 * decay[START:].std()  # the verdict allows for 40 %


def test_two_modes_that_beat_ring_on_after_their_node():
    poles = 2 * np.pi * np.array([0.80, 0.81]) * (1j - 0.002)
    decay = np.exp(np.outer(TIME, poles)).real.sum(axis=1, keepdims=True)
    free = free_oscillation(decay, STEP, START, 5.05 * (1j - 0.001), 12.0, (OMEGA, VARIANCE))
    assert (decay - free)[START:].std() < 0.15 * decay[START:].std()


def test_a_stationary_record_does_not_ring():
    assert not found(noise(100)).any()


def test_a_later_burst_is_not_due_to_the_start():
    burst = 3 * np.exp(-(((TIME - 400) / 60) ** 2)) * np.cos(NATURAL * TIME)
    assert not found(burst[:, None] + noise(1)).any()


@pytest.mark.parametrize("periods", [0.2, 0.5, 1.3, 2.2, 4.5])
def test_the_interval_of_a_mean_holds_the_equilibrium(periods):
    """The run starts at zero, and its first quarter is discarded."""
    phase = 2 * np.pi * periods * np.linspace(1 / 3, 4 / 3, 600)[:, None]
    mean, uncertainty = settled_mean(5 - 5 * np.exp(-0.05 * phase) * np.cos(phase), periods)
    assert abs(mean - 5) < uncertainty
    assert (uncertainty < 0.05 * 5) == (periods > 4)
