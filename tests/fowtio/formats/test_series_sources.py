"""Time series as other programs and model basins deliver them."""

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.errors import FormatError
from fowtio.formats.series.channels import ChannelName
from fowtio.formats.series.record import RecordSetup, read_record
from fowtio.formats.timeseries import series_problems
from fowtio_model.timeseries.measurement import Propagation, wave_spectrum
from tests.support.series_samples import VALUES, bladed, hawc2
from validation.tools.third_party import SHARED

ROWS = "0.0,1.5,-2\n0.5,2.5,4\n1.0,3.5,8\n"
PLAIN = "Time (s),Surge x (mm),T[1] (N)\n" + ROWS
NAMES = "Time,Surge x,T[1]\n"
TABLES = {
    "plain": PLAIN,
    "decimal commas": PLAIN.replace(",", ";").replace(".", ","),
    "tabs": (NAMES + "(s),(mm),(N)\n" + ROWS).replace(",", "\t").replace(".", ","),
    "blanks": PLAIN.replace(",", "   ").replace(".", ","),
    "quoted": 'Time (s),"Surge x (mm)",T[1] (N)\n0,"1,5",-2\n"0,5","2,5",4\n1,"3,5",8\n',
    "unit row": NAMES + "s,mm,N\n" + ROWS,
    "preamble": "Test 12, run 3\nScale,70,\nHs,6,10\n\n1,2,3\n" + NAMES + "[s],[mm],[N]\n\n" + ROWS,
    "offset row": NAMES + "s,mm,N\nOffset,0.1,0.2\n" + ROWS + "\nEnd of data\n",
    "comment": "# basin\n# t_[s],Surge x_[mm],T[1]_[N]\n" + ROWS,
    "trailing separator": NAMES + "s,mm,N\n" + ROWS.replace("\n", ",\n"),
    "missing value": PLAIN.replace("2.5", ""),
    "NaN": PLAIN.replace("2.5", "NaN"),
    "Excel error": PLAIN.replace("2.5", "#DIV/0!"),
    "logger code": PLAIN.replace("2.5", "-9999"),
    "minus sign": PLAIN.replace("-", "\N{MINUS SIGN}"),
    "gains": "1,2,3\n1.0,0.5,0.5\n" + PLAIN,
    "quotients": "t / s,Surge x / mm,T[1] / N\n" + ROWS,
    "suffix": "time_ms,Surge x (mm),T[1] (N)\n0,1.5,-2\n500,2.5,4\n1000,3.5,8\n",
    "midnight": NAMES
    + ",mm,N\n1.3.2024 23:59:59.5,1.5,-2\n2.3.2024 00:00:00,2.5,4\n2.3.2024 00:00:00.5,3.5,8\n",
    "time in ms": (
        "Surge x (mm),Zeit (ms),Status,T[1] (N)\n1.5,0,ok,-2\n2.5,500,ok,4\n3.5,1000,ok,8\n"
    ),
    "time stamps": NAMES + ",mm,N\n" + "".join(f"2020-01-01 12:00:0{r}\n" for r in ROWS.split()),
}


def check(series):
    assert (series.names, series.units) == (("Surge x", "T[1]"), ("mm", "N"))
    assert series.time.tolist() == [0, 0.5, 1]
    assert series.data.tolist() == VALUES.tolist()


def written(folder, text, name="test.csv"):
    (folder / name).write_text(text)
    return folder / name


@pytest.mark.parametrize("kind", TABLES)
def test_layouts_of_tables(tmp_path, kind):
    path = written(tmp_path, TABLES[kind])
    check(fowtio.read_timeseries(path))
    check(series := fowtio.read(path))
    reported = any("0 to 1 s in Surge x" in text for text in series_problems(series))
    assert reported == (kind in ("missing value", "NaN", "Excel error", "logger code"))


def test_workbooks_and_data_frames(tmp_path):
    frame = pd.read_csv(written(tmp_path, PLAIN))
    with pd.ExcelWriter(tmp_path / "test.xlsx") as book:
        pd.DataFrame(["Test 12"]).to_excel(book, sheet_name="notes")
        frame.to_excel(book, sheet_name="run", index=False, startrow=3, startcol=1)
    check(series := fowtio.read(tmp_path / "test.xlsx"))
    for source in (frame, frame.set_index("Time (s)"), series.to_pandas()):
        check(fowtio.read_timeseries(source))
    with pytest.raises(FormatError, match="notes, run"):
        fowtio.read_timeseries(tmp_path / "test.xlsx", sheet="other")


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (PLAIN.replace("2.5", "OVER"), "line 3: expected numbers"),
        (PLAIN + "1.5,4", "line 5: expected 3 columns"),
        (PLAIN.replace("Surge x (mm)", "Time (s)"), "one time axis"),
        (PLAIN + PLAIN, "time that ascends"),
        (TABLES["decimal commas"].replace(";8", ";8.000"), "thousands separators"),
        (PLAIN.replace("Time (s)", "Sample"), "a time column"),
        (PLAIN.replace("(s)", "(weeks)"), "time in s"),
    ],
)
def test_doubtful_tables_are_refused(tmp_path, text, words):
    with pytest.raises(FormatError, match=words):
        fowtio.read_timeseries(written(tmp_path, text))


def test_tables_without_headings_or_with_another_suffix(tmp_path):
    assert fowtio.read(written(tmp_path, ROWS)).names == ("2", "3")
    text = TABLES["unit row"].replace(",", "\t").replace("2.5", "NaN")
    check(fowtio.read(written(tmp_path, text, "test.dat")))


def test_closing_line_of_hydrodyn(tmp_path):
    text = (
        "Time\tWave1Elev\n(s)\t(m)\n0\t0.1\n1\t0.2\n\nThis output file was closed on 01-Jan-2020.\n"
    )
    assert fowtio.read(written(tmp_path, text, "run.out")).data.tolist() == [[0.1], [0.2]]


@pytest.mark.parametrize("binary", [True, False])
def test_hawc2_channels_by_number(tmp_path, binary):
    path = hawc2(tmp_path, binary).with_suffix(".dat")
    recording = RecordSetup(channels=(ChannelName("TwrBsMyt", "3", sign=-1),))
    record = read_record(path, recording, {"TwrBsMyt": "N m"})
    assert record.time.tolist() == [100.5, 101, 101.5]
    assert record.values["TwrBsMyt"].tolist() == [2000, -4000, -8000]
    path.write_bytes(path.read_bytes()[: path.stat().st_size // 2])
    with pytest.raises(FormatError, match=r"run\.dat"):
        fowtio.read(path)


def test_bladed_groups_are_joined(tmp_path):
    bladed(tmp_path, "06", "Hub")
    series = fowtio.read(bladed(tmp_path))
    assert series.names == ("Nacelle x", "Nacelle: Moment", "Hub x", "Hub: Moment")
    assert series.units[:2] == ("m/s^2", "N m")
    assert series.time.tolist() == [10, 10.5, 11]


@pytest.mark.reference("formats")
def test_files_of_bladed_and_hawc2():
    """Bladed's header lists the means; HAWC2 scales the largest value of a channel to 32000."""
    folder = SHARED / "formats"
    for kind in ("ascii", "binary"):
        lines = (folder / f"bladed/Bladed_out_{kind}.%41").read_text().splitlines()
        means = [float(v) for line in lines if line.startswith("MEAN") for v in line.split()[1:]]
        series = fowtio.read(folder / f"bladed/Bladed_out_{kind}.$41")
        assert series.data.mean(axis=0) == pytest.approx(means, rel=1e-5)  # single precision
        assert series.unit("Blade 1 Fx (Root axes) at 20.2") == "N"
    series = fowtio.read(path := folder / "hawc2/HAWC2_out_bin.sel")
    factors = np.array(path.read_text().split()[-27:], dtype=float)
    assert np.abs(series.data).max(axis=0) == pytest.approx(32000 * factors, rel=1 / 30000)
    assert series.time[[0, -1]] == pytest.approx([0.025, 20], abs=6.25e-4)  # one integer


TIME = np.arange(0, 400, 0.25)


def record_of(columns, units, time=TIME, waves=None, **settings):
    frame = pd.DataFrame({"Time (s)": time, **columns})
    return read_record(frame, RecordSetup(**settings), units, waves)


@pytest.mark.parametrize(
    ("unit", "si", "expected"),
    [
        ("mm", "m", 0.1),
        ("°", "rad", np.pi / 180),
        ("m/s", "m/s", 10),
        ("m/s²", "m/s^2", 1),
        ("rpm", "rad/s", np.pi / 300),
        ("mN", "N", 1025),
        ("N m", "N m", 1.025e8),
        ("W", "W", 1.025e7),
    ],
)
def test_froude_scaling(unit, si, expected):
    record = record_of({f"x ({unit})": 1.0}, {"x": si}, scale=100, density_ratio=1.025)
    assert (record.step, record.values["x"][0]) == pytest.approx((2.5, expected))


def test_a_sensor_above_a_pivot_shows_no_translation():
    pitch = 0.1 * np.sin(TIME) * (TIME > 50)
    columns = {"Surge (m)": 3 + 80 * np.sin(pitch), "Heave (m)": 80 * np.cos(pitch)}
    units = {"PtfmSurge": "m", "PtfmHeave": "m"}
    settings = {"sensor": (0, 0, 80), "zero": (0, 40), "window": (100, 300)}
    record = record_of(columns | {"Pitch (rad)": pitch + 0.02}, units, **settings)
    assert record.time[[0, -1]].tolist() == [100, 300]
    assert np.abs(list(record.values.values())).max() < 1e-10
    with pytest.raises(FormatError, match="PtfmPitch, to transfer"):
        record_of(columns, units, **settings)
    with pytest.raises(FormatError, match="FroudeScale"):
        record_of(columns, units, window=(300, 3000))


def test_waves_are_transferred_from_the_probe():
    """A regular deep-water wave along y. The ends of the record disturb its middle by under 1 %."""
    columns = {"WaveElev (m)": np.cos(0.8 * TIME + 0.8**2 / 9.81 * 30)}
    waves = Propagation(np.pi / 2, 1000.0, 9.81)
    record = record_of(columns, {"Wave1Elev": "m"}, waves=waves, probe=(55, -30))
    assert np.abs(record.values["Wave1Elev"] - np.cos(0.8 * TIME))[400:-400].max() < 0.01


def test_uneven_steps_keep_the_amplitude():
    time = TIME + np.random.default_rng(1).uniform(-0.05, 0.05, len(TIME))
    record = record_of({"x (m)": np.sin(2 * time)}, {"x": "m"}, time)
    # the spline's error is below 5 (ω h)⁴ / 384, with h up to 0.35 s
    assert record.values["x"] == pytest.approx(np.sin(2 * record.time), abs=0.0032)
    assert "resampled" in record.findings[0].text


def test_all_missing_and_wrong_units_are_named():
    with pytest.raises(FormatError, match="Surge has no unit; Pitch has the unit m, but"):
        record_of({"Surge": TIME, "Pitch (m)": TIME}, {"PtfmSurge": "m", "PtfmPitch": "rad"})


def test_the_recorded_spectrum_omits_a_basin_mode():
    omega, density = wave_spectrum([2 * np.sin(TIME) + 0.1 * np.sin(0.2 * TIME)], 0.25)
    assert omega[0] > 0.5
    assert np.trapezoid(density, omega) == pytest.approx(2, rel=0.01)  # truncated tails
