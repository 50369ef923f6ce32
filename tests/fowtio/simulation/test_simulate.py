"""`simulate` against OpenFAST in the same waves and wind, and its inputs."""

import json
from dataclasses import replace

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.formats.series.read import read_timeseries
from fowtio_model.environment.sea import regular_wave
from fowtio_model.environment.wind import WindState, coherence_rate, wind_spectrum
from fowtio_model.environment.wind_field import random_field
from fowtio_model.environment.wind_grid import WindGrid
from fowtio_model.rainflow import rainflow_del
from tests.support import ROOT
from tests.support.models import shared_model
from validation.tools.scorecard.paired import paired_cases, score_record
from validation.tools.third_party import SHARED


@pytest.fixture(scope="module")
def parked(oc4_folder):
    return shared_model(oc4_folder / "oc4_parked.fowt")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "std", "equivalent"), [("semi_15mw_high", 3.0, 3.0), ("barge_5mw_storm", 5.0, 3.0)]
)
def test_median_errors_against_openfast(tmp_path, monkeypatch, name, std, equivalent):
    """The limits [%] are those of the paired scorecard; without the residuals the barge has 8 %."""
    monkeypatch.chdir(ROOT)
    (paired,) = paired_cases(tmp_path, name)
    errors = score_record(*paired, tmp_path).filter(like="_error").abs()
    assert errors["std_error"].median() < std
    assert errors["del_error"].median() < equivalent
    if name.startswith("semi"):  # with linear drag of the lines, the DEL of T[1] is 34 % low
        assert errors["del_error"].filter(like="T[").max() < 5.0


@pytest.mark.slow
def test_given_waves_reproduce_their_response(parked):
    """A part of a record does not repeat, so its response differs during the transient."""
    calm = replace(parked.cases[0], wind_speed=0.0, turbulence=None)
    whole = fowtio.simulate(parked, calm, duration=900.0, step=0.25)
    part = replace(whole, time=whole.time[:2800], data=whole.data[:2800])
    again = fowtio.simulate(parked, calm, waves=part, seed=2)
    for name in ("PtfmHeave", "TwrBsMyt"):
        difference = (again.channel(name) - part.channel(name))[1600:]
        assert difference.std() < 0.05 * part.channel(name).std(), name


@pytest.mark.extended
def test_a_regular_wave_does_not_beat(parked):
    """Its band covers several harmonics of this record. The step misses a crest by up to 0.4 %."""
    case = fowtio.LoadCase(name="one", wind_speed=0.0, turbulence=None, sea=regular_wave(4.0, 9.3))
    elevation = fowtio.simulate(parked, case, duration=1200.0, step=0.25).channel("Wave1Elev")
    assert elevation.max() == pytest.approx(2.0, rel=0.01)


@pytest.mark.extended
def test_each_sea_drives_the_floater_in_its_own_direction(oc4_folder):
    """Short waves cause most of the drift. The spectral mean has the same QTFs and no scatter."""
    model = shared_model(oc4_folder / "oc4_drift.fowt")
    sea = fowtio.SeaState(significant_height=2.0, peak_period=6.0)
    swell = fowtio.SeaState(significant_height=3.0, peak_period=16.0, heading=np.pi / 2)
    case = fowtio.LoadCase(name="two", wind_speed=0.0, turbulence=None, sea=sea, more_seas=(swell,))
    series = fowtio.simulate(model, case, duration=900.0, step=0.5)
    expected = fowtio.analyse(model, [case])[0].statistics
    for name in ("PtfmSurge", "PtfmSway"):  # with averaged QTFs, both err by 0.24 m
        assert series.channel(name).mean() == pytest.approx(expected[name].mean, abs=0.03)


@pytest.mark.extended
def test_random_wind_does_not_repeat_with_given_waves(oc4_folder):
    model = shared_model(oc4_folder / "oc4.fowt")
    time = 0.5 * np.arange(1201)
    waves = pd.DataFrame({"Time (s)": time, "Wave1Elev (m)": np.sin(0.2 * np.pi * time)})
    wind = fowtio.simulate(model, "operating", waves=waves).channel("RotorWind")
    assert np.std(wind[400:] - wind[:-400]) > 0.5 * wind.std()


def test_a_short_series_keeps_its_largest_cycle():
    """The ranges are 9 and 1; the series begins and ends on slopes of the large cycle."""
    series = np.array([[0.0], [5.0], [1.0], [2.0], [-4.0], [-1.0]])
    assert rainflow_del([series], 1 / 6, 2.0) == pytest.approx(np.sqrt(9**2 + 1**2))


def test_the_iterations_are_reported(parked):
    messages = []
    calm = replace(parked.cases[0], wind_speed=0.0, turbulence=None)
    fowtio.simulate(parked, calm, duration=200.0, step=0.5, progress=messages.append)
    assert "iteration" in messages[-1]


@pytest.mark.slow
def test_the_command_writes_outb_and_csv(cli, oc4_folder, tmp_path):
    study = oc4_folder / "oc4_parked.fowt"
    done = cli("simulate", study, "--duration", 200, "-o", tmp_path, "--json")
    assert done.code == 0
    # 1 / (2 √(B T)) is 5 % for a band as wide as 0.5 Hz, and a single harmonic has 50 %.
    assert 0.05 < json.loads(done.out)["std_scatter"]["PtfmPitch"] < 0.5
    text, packed = (read_timeseries(path) for path in sorted(tmp_path.iterdir()))
    assert (text.names, text.units) == (packed.names, packed.units)
    pitch = text.channel("PtfmPitch")
    assert packed.channel("PtfmPitch") == pytest.approx(pitch, abs=1e-4 * np.ptp(pitch))  # 16 bits


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"duration": 1.0, "step": 0.5}, "ten or more time steps"),
        ({"duration": np.nan}, "ten or more time steps"),
        ({"duration": 100.0, "waves": "unread.outb"}, "own duration"),
    ],
)
def test_wrong_options_are_refused(parked, options, message):
    with pytest.raises(fowtio.ModelError, match=message):
        fowtio.simulate(parked, **options)


def test_a_random_field_has_the_spectrum_and_the_coherence_of_the_standard():
    """25 nodes and 2400 harmonics; the tabulated rates change the coherence by up to 0.03."""
    wind = WindState(mean_speed=12.0, hub_height=90.0, turbulence_intensity=0.15)
    field = random_field(
        wind, WindGrid(5, 80.0, 80.0), np.array([0, 0, 90.0]), 6000.0, np.random.default_rng(0)
    )
    omega = 2 * np.pi / 6000 * np.arange(len(field.time) // 2 + 1)
    band = (omega > 0.03) & (omega < 0.3)
    lines = np.fft.rfft(field.varying(slice(None))[..., 0], axis=0, norm="forward")[band]
    lines *= np.sqrt(2 / omega[1] / wind_spectrum(wind, omega[band]))[:, None, None]
    assert np.mean(np.abs(lines) ** 2) == pytest.approx(1.0, rel=0.06)
    coherence = np.mean(lines[:, 1:] * lines[:, :-1].conj()).real
    expected = np.exp(-20.0 * coherence_rate(wind, omega[band])).mean()
    assert coherence == pytest.approx(expected, abs=0.06)


@pytest.mark.slow
@pytest.mark.reference("decks")
def test_a_rotor_that_swings_between_torque_and_pitch_control_converges():
    """With switches at whole time steps, this seed alternated between two solutions."""
    study = fowtio.load(SHARED / "decks/windcrete_swe/WINDCRETE_GC_IEA-15-240-RWT.fst")
    model = fowtio.build(replace(study, settings=replace(study.settings, wind_grid=17)))
    sea = fowtio.SeaState(significant_height=2.5, peak_period=8.0, heading=np.radians(20))
    case = fowtio.LoadCase(name="rated", wind_speed=11.0, turbulence="A", shear=0.14, sea=sea)
    series = fowtio.simulate(model, case, duration=600.0, seed=1).to_pandas()
    assert series["BldPitch1"].min() < 1 < 5 < series["BldPitch1"].max()  # degrees: both regions
