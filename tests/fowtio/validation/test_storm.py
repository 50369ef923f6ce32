"""Validation in a severe sea: strong drag, a steep wave spectrum."""

import warnings
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.formats.timeseries import TimeSeries
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.load_cases import Parked
from fowtio.study.references import Reference
from fowtio_model.environment.sea import wave_spectrum

pytestmark = pytest.mark.extended

STEP, COUNT = 0.5, 8000
CHANNELS = {"PtfmSurge": "m", "PtfmHeave": "m", "PtfmPitch": "rad"}


def wave_record(sea, seed):
    """Elevation (COUNT,) of a sea state with random phases."""
    omega = 2 * np.pi * np.fft.rfftfreq(COUNT, STEP)
    amplitude = np.sqrt(2 * np.append(0.0, wave_spectrum(sea, omega[1:])) * omega[1])
    phase = np.exp(2j * np.pi * np.random.default_rng(seed).random(len(omega)))
    return np.fft.irfft(amplitude * phase * COUNT / 2, COUNT)


@pytest.fixture
def storm(trial):
    """The embedded deck in head waves of Hs 9 m and Tp 13 s."""
    study = trial(height=9.0)
    study.write_text(study.read_text().replace(" 10.0  3.3", " 13.0  3.3"))
    return assemble_study(fowtio.load(study))


def test_a_storm_is_compared_with_quadratic_drag(storm):
    """Records of the model with quadratic drag itself: that variant has no error.

    Sway, roll and yaw are noise in head waves and must not hold up the iteration. The wave spectrum
    is 1e-300 at low frequencies, where a ratio of spectra overflows.
    """
    result = solve_cases(storm)[0]
    series = []
    for seed in (0, 1):
        wave = wave_record(storm.cases[0].sea, seed)
        given = Realisation(count=COUNT + 1, step=STEP, elevation=np.append(wave, wave[0]))
        motions = simulate_channels(result, given)
        data = np.column_stack([wave, *(motions[name][:-1] for name in CHANNELS)])
        series.append(
            TimeSeries(
                time=np.arange(COUNT + 1) * STEP,
                data=np.concatenate([data, data[:1]]),
                names=("Wave1Elev", *CHANNELS),
                units=("m", *CHANNELS.values()),
                source=f"seed{seed}",
            )
        )
    reference = Reference(case="sea", files=(), discard=0.0, tolerance=0.05)
    with warnings.catch_warnings():
        warnings.simplefilter("error", RuntimeWarning)
        found = fowtio.validate(storm, reference, quadratic_drag=True, series=series)
    for channel in found.channels:
        assert abs(channel.std_error_quadratic_drag) < 1e-4
        assert channel.rao_error_quadratic_drag < 1e-3
        assert channel.rao_error < 0.1


@pytest.mark.slow
def test_a_parked_turbine_keeps_its_wind_load(oc4):
    """Records of the model itself, in which the rotor has no thrust: the tower's drag moves it."""
    operating = next(s for s in oc4.cases if s.name == "operating")
    state = replace(operating, name="parked", wind_speed=40.0, parked=Parked())
    model = assemble_study(oc4.model.source.study, cases=[state])
    own = fowtio.simulate(model.model, state, duration=2000.0, step=STEP, seed=0)
    data = np.column_stack([own.data, np.random.default_rng(1).normal(size=len(own.time))])
    record = replace(
        own,
        time=np.arange(len(data) + 1) * STEP,
        data=np.concatenate([data, data[:1]]),
        names=(*own.names, "RtAeroFxh"),
        units=(*own.units, "kN"),
    )
    reference = Reference(case="parked", files=(), discard=0.0, tolerance=0.1)
    found = fowtio.validate(model, reference, series=[record])
    # The replay of the first record has the seed 0 too, and so it has the same random wind.
    for channel in found.channels:
        assert abs(channel.mean_error) < 0.01, channel.name
        assert abs(channel.std_error) < 0.01, channel.name
