"""Hindcast records as load cases."""

import numpy as np
import pandas as pd
import pytest
import xarray as xr

from fowtio.errors import FowtioError
from fowtio.lifetime.sources import read_cases
from fowtio_model.environment.sea import wave_spectrum
from fowtio_model.turbine.aero.aerodynamics import Parked

RECORD = """time,ws10 (kn),wind from direction,hs,hs_sea,tp_sea,thq_sea,\
Swell Hs,Swell Tp,Swell direction,Current speed (cm/s),Current direction
2020-01-01 00:00,20,270,2.5,2,6,180,1.5,12,90,30,0
2020-01-01 03:00,50,0,6,6,10,0,0,,,0,
2020-01-01 06:00,-999,0,6,6,10,0,1,12,0,0,0
2020-01-01 09:00,0.2,0,1,0,,,1,12,0,0,0
"""
GAPS = slice(290, 370), slice(65, 665)  # June; all but the ends of a year


def read(folder, text, **options):
    (folder / "record.csv").write_text(text)
    return read_cases([folder / "record.csv"], 100.0, **options)


def test_a_row_has_wind_sea_swell_and_current_in_the_axes_of_the_floater(tmp_path):
    record = read(tmp_path, RECORD)
    first, storm, calm = record.cases()
    assert first.wind_speed == pytest.approx(20 * 1852 / 3600 * 10**0.14)
    assert [(s.significant_height, s.peak_period) for s in first.seas] == [(2, 6), (1.5, 12)]
    # x points east: wind from the west, seas from the south and the east, current to the north
    headings = first.wind_heading, *(s.heading for s in first.seas)
    assert np.exp(1j * np.array(headings)) == pytest.approx([1, 1j, -1])
    current = first.current
    assert (current.sub_surface, current.sub_surface_heading) == pytest.approx((0.3, np.pi / 2))
    assert (first.name, first.hours, first.safety) == ("2020-01-01T0000", 3, 0)
    assert (first.parked, storm.parked) == (None, Parked(idling=True))
    assert (len(storm.seas), storm.current.still, calm.wind_speed) == (1, True, 0)
    warnings = " ".join(a.message for a in record.alerts if a.severity == "warning")
    assert "3 complete rows cover 75.0 %" in warnings
    assert "fowtio takes IEC class B" in warnings


def test_options_give_what_a_record_lacks(tmp_path):
    case = read(tmp_path, RECORD, x_bearing=0, wind_height=100, turbulence="8").case(0)
    assert (case.wind_speed, case.turbulence) == pytest.approx((20 * 1852 / 3600, 0.08))
    assert case.wind_heading == pytest.approx(-np.pi / 2)  # x points north, the wind goes east


def test_wind_components_and_workbooks(tmp_path):
    time = pd.date_range("2020-01-01", periods=2, freq="h")
    columns = {"u10": 1.0, "v10": 1.0, "u100": -6.0, "v100": 8.0, "swh": 2.0, "pp1d": 8.0}
    pd.DataFrame({"time": time, **columns}).to_excel(tmp_path / "era.xlsx", index=False)
    case = read_cases([tmp_path / "era.xlsx"], 100.0).case(1)
    assert case.wind_speed * np.exp(1j * case.wind_heading) == pytest.approx(-6 + 8j)
    assert case.sea.heading == case.wind_heading


@pytest.mark.parametrize(
    ("text", "options", "words"),
    [
        ("time,hs,tp\n2020-01-01,1,8\n2020-01-02,1,8\n", {}, "--wind-speed"),
        ("time,ws,hs,xy\n2020-01-01,1,8,9\n2020-01-02,1,8,9\n", {}, "a column of peak_period"),
        ("time,ws,hs,tp\n2020-01-01,1,1,8\n2020-01-02,,1,8\n", {}, "two complete rows"),
        ("U,Hs,Tp\n8,1,7\n", {"x_bearing": 0}, "--x-bearing applies only to a hindcast"),
        (RECORD, {"turbulence": "D"}, "--turbulence is 'D'"),
        (RECORD, {"cut_in": 30}, "must ascend"),
    ],
)
def test_what_is_missing_or_wrong_is_named(tmp_path, text, options, words):
    with pytest.raises(FowtioError, match=words):
        read(tmp_path, text, **options)


def hourly(heading, cells, times=None, below=""):
    times = pd.date_range("2021-01-01", periods=30, freq="h") if times is None else times
    rows = (f"{t},{cells(k) if callable(cells) else cells}\n" for k, t in enumerate(times))
    return f"time,ws100,hs,tp{heading}\n{below}{''.join(rows)}"


@pytest.mark.parametrize("suffix", [".csv", ".xlsx"])
def test_units_below_the_headings_are_used(tmp_path, suffix):
    path = tmp_path / "record.csv"
    path.write_text(hourly("", "20,10,8", below="-,[kn],[ft],[s]\n"))
    if suffix == ".xlsx":
        pd.read_csv(path).to_excel(path := path.with_suffix(suffix), index=False)
    record = read_cases([path], 100.0)
    assert (record.wind_speed[0], record.height[0, 0]) == pytest.approx((10.289, 3.048), abs=1e-3)
    assert len(record) == 30


@pytest.mark.parametrize(
    ("heading", "goes"),
    [
        ("wind direction relative to north", 1),
        ("wind direction 0 to 360", 1),
        ("wd100 (Degree true)", 1),
        ("wind direction (going to)", -1),
        ("wind direction oceanographic", -1),
    ],
)
def test_a_bearing_of_270_degrees_is_a_westerly_wind_unless_it_goes_there(tmp_path, heading, goes):
    record = read(tmp_path, hourly(f",{heading}", "10,2,8,270"))
    assert np.exp(1j * record.wind_heading[0]) == pytest.approx(goes)


@pytest.mark.parametrize("cell", ["12", "12%", "0.12"])
def test_a_turbulence_intensity_may_be_in_per_cent(tmp_path, cell):
    assert read(tmp_path, hourly(",TI", f"10,2,8,{cell}")).turbulence == pytest.approx(0.12)


def test_date_and_time_may_have_a_column_each(tmp_path):
    times = [f"2021-01-0{1 + k // 24},{k % 24}:00" for k in range(30)]
    record = read(tmp_path, "Date," + hourly("", lambda k: f"{5 + k / 3},2,8", times))
    assert record.hours.tolist() == [1] * 30


def test_a_storm_that_is_sampled_more_often_has_no_more_weight(tmp_path):
    year = pd.date_range("2021-01-01", periods=2920, freq="3h")
    storm = pd.date_range("2021-02-01", "2021-02-11", freq="10min")
    record = read(tmp_path, hourly("", "10,2,8", year.union(storm)))
    # The rows at both ends of the storm count with one of their two steps.
    assert record.hours[np.isin(record.time, storm)].sum() == pytest.approx(240, abs=3.1)
    assert record.hours.sum() == pytest.approx(8760)


@pytest.mark.parametrize(("step", "warns"), [(24, False), (365, True)])
def test_a_thinned_out_year_gives_a_warning(tmp_path, step, warns):
    year = pd.date_range("2021-01-01", periods=8760 // step, freq=f"{step}h")
    alerts = read(tmp_path, hourly("", "10,2,8", year)).alerts
    assert any("misses most storms" in alert.message for alert in alerts) == warns


def test_gaps_do_not_shorten_a_year_but_a_short_record_is_not_extrapolated(tmp_path):
    year = pd.date_range("2021-01-01", periods=730, freq="12h")
    with_gap, ends = (read(tmp_path, hourly("", "10,2,8", year.delete(gap))) for gap in GAPS)
    assert (with_gap.hours.sum(), ends.hours.sum()) == pytest.approx((8760, 12 * 130))
    assert any("June has 0.00" in alert.message for alert in with_gap.alerts)


@pytest.mark.parametrize(
    ("heading", "cells", "options", "words"),
    [
        (",uo,vo", "10,2,8,0.5,0.5", {}, "have no effect: uo, vo"),
        (",wdir", lambda k: f"10,2,8,{k / 5}", {}, "differ by only 5.8°"),
        (",wdir", lambda k: f"10,2,8,{-99 if k < 6 else 270}", {}, "6 wind heading sentinels"),
        (",current speed", "10,2,8,8", {}, "mean of 8.0 m/s"),
        (
            ",hs_sea,tp_sea,hs_swell,tp_swell",
            "10,2,8,0.6,5,0.8,10",
            {},
            "50 % of the record's total Hs",
        ),
        (",TI", "10,2,8,0.1", {"turbulence": "C"}, "--turbulence has no effect"),
        (",wave directional spread", "10,2,8,30", {}, "have no effect: wave directional spread"),
        (",wdir,thq", "15,2,8,270,80", {}, "against the wind in 100 %"),
        ("", "20,2,8", {}, "its mean of 20.0 m/s"),
        ("", lambda k: f"10,{9.99 if k == 5 else 2},8", {}, "2 times, first at 2021-01-01T05:00"),
        ("", lambda k: f"{10 * (k > 2)},2,8", {}, "exactly 0 in 10 %"),
        # One of 30 rows, with 16 times the Hs⁴ of the others: 45 / 30
        ("", lambda k: ",4,8" if k == 5 else "10,2,8", {}, "about 50 % larger"),
    ],
)
def test_doubtful_columns_give_an_alert(tmp_path, heading, cells, options, words):
    alerts = read(tmp_path, hourly(heading, cells), **options).alerts
    severity = "info" if words.startswith("--") else "warning"  # the record's own values are used
    assert any(words in alert.message for alert in alerts if alert.severity == severity)


@pytest.mark.parametrize(("wind", "speed"), [("U=8-10", 9), ("U=36 km/h", 10), ("U=7 [m/s]", 7)])
def test_a_matrix_may_have_a_title_and_a_class_of_wind_speed(tmp_path, wind, speed):
    cases = read(tmp_path, f"North Sea\n\nHs [m] \\ Tp [s] {wind},6,8\n1,3,1\n")
    assert [(case.wind_speed, case.hours) for case in cases] == [(speed, 6574.5), (speed, 2191.5)]


def test_matrices_of_conditional_probabilities_give_a_warning(tmp_path):
    cases = read(tmp_path, "Hs/Tp U=8,6,8\n1,60,40\nHs/Tp U=20,6,8\n3,30,70\n")
    assert any("equally frequent" in alert.message for alert in cases.alerts)
    with pytest.raises(FowtioError, match="at hub height"):
        read(tmp_path, "Hs/Tp U10=8,6,8\n1,60,40\n")


def warnings(found):
    return " ".join(alert.message for alert in found.alerts if alert.severity == "warning")


def test_a_gap_gives_a_warning_only_if_it_lies_in_a_storm(tmp_path):
    """Two rows of 4 m border a gap of 3 hours: (95 + 5 · 16) / 100 over (95 + 2 · 16) / 97."""

    def record(gap):
        times = pd.date_range("2021-01-01", periods=100, freq="h").delete(slice(gap, gap + 3))
        text = hourly("", lambda k: f"10,{4 if k in (49, 50) else 2},8", times)
        return read(tmp_path, text, turbulence="B")

    assert "about 34 % larger" in warnings(record(50))
    assert not warnings(record(20))


def test_an_empty_swell_is_absent_if_the_wind_sea_has_the_total_height(tmp_path):
    cells = ["10,5,8,4,8,3,12", "10,5,8,5,8,,", "10,5,8,4,8,,"]
    text = hourly(",hs_sea,tp_sea,hs_swell,tp_swell", lambda k: cells[k % 3])
    assert read(tmp_path, text).height.tolist() == [[4, 3], [5, 0]] * 10


def test_the_standard_name_of_a_netcdf_variable_gives_the_sense_of_a_direction(tmp_path):
    """Both go to the east, which is +x."""
    data = {name: ("time", [8.0, 8.0]) for name in ("ws100", "hs", "tp")}
    data["dd"] = "time", [270.0] * 2, {"standard_name": "wind_from_direction"}
    data["thq"] = "time", [90.0] * 2, {"standard_name": "sea_surface_wave_to_direction"}
    xr.Dataset(data, {"time": pd.date_range("2021", periods=2)}).to_netcdf(tmp_path / "record.nc")
    case = read_cases([tmp_path / "record.nc"], 100.0).case(0)
    assert (case.wind_heading, case.sea.heading) == pytest.approx((0, 0), abs=1e-12)


@pytest.mark.parametrize("parts", ["YYYY,MM,DD,HH", "yyyy,mm,dd,hh", "Year,Month,Day,Hour"])
def test_the_parts_of_a_time_may_have_capitals(tmp_path, parts):
    record = read(tmp_path, f"{parts},ws,hs,tp\n2021,3,4,5,10,2,8\n2021,3,4,6,11,2,8\n")
    assert [case.name for case in record.cases()] == ["2021-03-04T0500", "2021-03-04T0600"]


def test_the_sea_of_a_row_has_its_tz_with_any_peak_factor(tmp_path):
    """The polynomial of DNV-RP-C205 is a fit to within 0.5 %."""
    rows = "10,4,5.6,1,\n10,1,5.6,3.3,\n10,4,5.6,,pm\n10,4,5.6,,\n"
    omega = np.geomspace(0.05, 200, 5000)
    for case in read(tmp_path, f"U,Hs,Tz,Gamma,Spectrum\n{rows}"):
        m0, m2 = np.trapezoid(wave_spectrum(case.sea, omega) * [omega**0, omega**2], omega)
        assert 2 * np.pi * np.sqrt(m0 / m2) == pytest.approx(5.6, rel=0.005)


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("Hs/Tp U=10,6,,8\n1,5,10,5\n", "a class or Sum above it"),
        ("Hs/Tp U=10,6,8\n1,5,10\nHs/Tp U=12,6\n2,3,20\n", "a class or Sum above it"),
        ("Hs/Tp U=10,6\n1,5\nHs/Tp U=10,6\n1,5\n", "each class once"),
        ("Hs/Tp U=10;6;8\n0,5;1.200;950\n", "no separator of thousands"),
        ("U,Hs,Tz,Spectrum\n10,2,6,torsethaugen\n", "Tp for a Torsethaugen spectrum"),
    ],
)
def test_entries_that_would_be_lost_or_misread_are_refused(tmp_path, text, words):
    with pytest.raises(FowtioError, match=words):
        read(tmp_path, text)


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("Hs/Tp WaveDir=90,6,8\n1,5,10\n", "A number in the corner"),
        ("Hs/Tp,6,8\n0,5,10\n1,5,10\n", "has a class of 0"),
        ("Hs/Tp,6,8\n1,20%,40%\n", "add up to 60 %"),
        ("Hm0/Tm02 U=10,6,8\n0-1,40%,60%\n", ""),
    ],
)
def test_a_matrix_that_may_mean_something_else_gives_a_warning(tmp_path, text, words):
    found = warnings(read(tmp_path, text, wind_speed=10))
    assert words in found if words else not found
