"""The wind fields and the periodic records of the paired scorecard."""

import shutil
from dataclasses import replace

import numpy as np
import pytest
from scipy.interpolate import interpn

from fowtio.errors import ModelError
from fowtio.formats.openfast.edit import set_channels, set_values
from fowtio.formats.openfast.turbsim import read_turbsim, write_turbsim
from fowtio.formats.series.read import read_timeseries
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.input_files import MAIN, MOTIONS
from fowtio.openfast.runs import find_program, run_program
from fowtio_model.environment.wind import WindState
from tests.support import ROOT
from validation.tools.scorecard import paired, records
from validation.tools.scorecard.wind import veers_field

WIND = WindState(mean_speed=12.0, hub_height=90.0, turbulence_intensity=0.15)
Y, Z = np.array([-15.0, -5.0, 5.0, 15.0]), np.array([65.0, 90.0, 115.0])


@pytest.fixture(scope="module")
def field():
    return veers_field(WIND, Y, Z, shear=0.2, period=30_000.0, seed=1)


def over_kaimal(field, low, high):
    """Return the frequencies of a band, and the amplitudes over those of IEC 61400-1, annex B."""
    frequency = np.fft.rfftfreq(len(field.time), 0.1)
    band = (frequency > low) & (frequency < high)
    sigma, time = 1.8 * np.array([1.0, 0.8, 0.5]), np.array([8.1, 2.7, 0.66]) * 42 / 12
    density = 4 * sigma**2 * time / (1 + 6 * np.outer(frequency[band], time)) ** (5 / 3)
    amplitudes = 2 * np.fft.rfft(field.velocity, axis=0, norm="forward")[band]
    return frequency[band], amplitudes / np.sqrt(2 * density * frequency[1])[:, None, None]


@pytest.mark.parametrize("band", [(0.0, 0.05), (0.05, 0.2), (0.2, 4.9)])
@pytest.mark.slow
def test_spectra_and_coherence_are_those_of_the_standard(field, band):
    frequency, amplitudes = over_kaimal(field, *band)
    scatter = 2 / np.sqrt(len(frequency))  # two standard errors at a single node

    def covariance(first, second):
        return (first * second.conj()).real.mean(axis=(0, 1, 2))

    assert covariance(amplitudes, amplitudes) == pytest.approx(1.0, abs=scatter)
    assert covariance(amplitudes, np.roll(amplitudes, 1, -1)) == pytest.approx(0.0, abs=scatter)
    lateral = covariance(amplitudes[:, :, 1:], amplitudes[:, :, :-1])
    vertical = covariance(amplitudes[:, 1:], amplitudes[:, :-1])
    for coherence, distance in ((lateral, 10.0), (vertical, 25.0)):
        expected = np.exp(-12 * distance * np.hypot(frequency / 12, 0.12 / 340.2))
        assert coherence == pytest.approx(expected.mean(), abs=scatter)


@pytest.mark.slow
def test_the_mean_wind_follows_the_power_law(field):
    expected = np.outer(12 * (Z / 90) ** 0.2, [1, 0, 0])
    assert field.velocity[:, :, 0].mean(axis=0) == pytest.approx(expected, abs=1e-9)


def test_a_written_field_is_read_again(tmp_path):
    field = veers_field(WIND, Y, Z, shear=0.2, period=60.0, seed=1)
    read = read_turbsim(write_turbsim(field, tmp_path / "wind.bts"))
    assert np.abs(read.velocity - field.velocity).max() < 2e-4  # 16 bits for 20 m/s
    for name in ("time", "y", "z", "mean_speed", "hub_height", "periodic"):
        assert getattr(read, name) == pytest.approx(getattr(field, name))


@pytest.mark.skipif(shutil.which("openfast") is None, reason="OpenFAST is not installed")
@pytest.mark.slow
def test_openfast_reads_the_field_as_the_model_does(tmp_path, monkeypatch):
    """One point lies downwind, where the field wraps around, and one in the lowest cell."""
    monkeypatch.chdir(ROOT)
    ((_, study, case),) = paired.paired_cases(tmp_path, "barge_5mw_low")
    field = paired.paired_field(study, case)
    folder = paired.write_paired_run(study, case, field, tmp_path)
    points = np.array([[0.0, 0.0, 90.0], [9.0, 41.0, 133.0], [-7.0, -23.0, 6.0]])
    channels = [f"Wind{k}Vel{axis}" for k in (1, 2, 3) for axis in "XYZ"]
    lists = {f"WindV{a}iList": " ".join(map(str, points[:, k])) for k, a in enumerate("xyz")}
    inflow, main = folder / "Inflow.dat", folder / MAIN
    text = set_values(inflow.read_text(), {"NWindVel": "3"} | lists)
    inflow.write_text(set_channels(text, channels))
    main.write_text(set_values(main.read_text(), {"TMax": "2"}))
    assert run_program(find_program(None), MAIN, folder) is None

    record = read_timeseries(folder / "main.outb")
    mean = interpn((field.z, field.y), field.velocity.mean(axis=0), points[:, [2, 1]])
    expected = mean + field.turbulence(record.time, np.tile(points, (len(record.time), 1, 1)))
    recorded = record.to_pandas()[channels].to_numpy().reshape(expected.shape)
    assert np.abs(recorded - expected).max() < 1e-3  # 16 bits, and times in single precision
    paired.require_same_wind(record, field, 0.0)
    with pytest.raises(ModelError, match="differs"):
        paired.require_same_wind(replace(record, time=record.time + 0.1), field, 0.0)


def motions(duration, decay):
    """Return periodic motions with σ = 1, a ripple that never repeats, and a transient of sway."""
    time = 0.05 * np.arange(round(duration / 0.05) + 1)
    steady = 1.4 * np.sin(2 * np.pi * time / 60) + 0.2 * np.sin(2 * np.pi * time * 360.5 / 600)
    data = np.tile(steady[:, None], 6)
    data[:, 1] += 5 * np.exp(-time / decay) * np.cos(2 * np.pi * time * 12.5 / 600)
    return TimeSeries(time=time, data=data, names=MOTIONS, units=("m",) * 3 + ("deg",) * 3)


def test_a_run_continues_until_its_transient_has_decayed():
    """The RMS of the transient is 0.14 around 450 s, and 0.07 around 550 s."""
    assert records.settled_record(motions(1199.0, decay=140.0)) is None
    for duration in (1200.0, 1800.0):
        record = records.settled_record(motions(duration, decay=140.0))
        assert records.last_period(record).time[[0, -1]] == pytest.approx([600.0, 1200.0])


def test_a_run_that_does_not_settle_gives_its_best_period():
    record = records.settled_record(motions(1800.0, decay=600.0))
    assert record.time[-1] == pytest.approx(1800.0)
    assert records.mismatch(record)["PtfmSway"] > records.MAX_MISMATCH


def test_a_stored_record_keeps_its_values(tmp_path):
    record = records.between(motions(900.0, decay=10.0), 200.0, 900.0)
    record = replace(record, data=1e6 + record.data * [1, 1, 1, 1, 1, 0])
    records.write_record(record, tmp_path / "record.nc")
    stored = records.read_record(tmp_path / "record.nc")
    assert (stored.names, stored.units) == (record.names, record.units)
    assert np.abs(stored.time - record.time).max() < 1e-9
    assert np.abs(stored.data - record.data).max() < 2.6e-4  # half of σ / 2000


@pytest.mark.slow
def test_the_stored_records_are_periodic():
    files = (ROOT / paired.RECORDS).glob("*.nc")
    largest = {file.stem: records.mismatch(records.read_record(file)).max() for file in files}
    assert largest
    aperiodic = {name for name, value in largest.items() if value > records.MAX_MISMATCH}
    # This rotor idles through 1.15 turns in a period, so each gust meets it at another azimuth.
    # The record is scored nevertheless; see validation/scorecard/README.md.
    of_scorecard = {"semi_15mw_storm"}
    # No drawn load case may be left out; that README names these too.
    of_blind_test = {"semi_15mw_blind_storm", "windcrete_blind_storm", "windcrete_blind_operation"}
    assert aperiodic == of_scorecard | of_blind_test
