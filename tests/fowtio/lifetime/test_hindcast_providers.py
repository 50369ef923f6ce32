"""Records in the layouts of their providers. The values are invented."""

import numpy as np
import pandas as pd
import pytest
import xarray as xr

from fowtio.formats.metocean.record import METOCEAN, read_metocean
from fowtio.formats.registry import recognise
from fowtio.lifetime.contours.source import open_site
from fowtio.lifetime.sources import read_cases
from fowtio_model.environment.sea import wave_spectrum

HOURS = pd.date_range("2020-01-01", periods=12, freq="h")
NORA3 = """#NORA3_wind_wave;LONGITUDE:3.0;LATITUDE:57.0
#Variable_name;standard_name;long_name;units
#wind_speed_100m;wind_speed;-;m/s
#wind_direction_100m;wind_from_direction;-;degrees clockwise from north (meteorological)
#hs;sea_surface_wave_significant_height;Total significant wave height;m
#Pdir;sea_surface_wave_to_direction_at_variance_spectral_density_maximu;peak direction;degree
#thq;sea_surface_wave_to_direction;Total mean wave direction;degree
time,wind_speed_10m,wind_direction_10m,wind_speed_100m,wind_direction_100m,wind_speed_250m,\
hs,tp,tm1,tm2,Pdir,thq"""
OPEN_METEO = """latitude,longitude,elevation,utc_offset_seconds,timezone,timezone_abbreviation
57.0,3.0,0.0,0,GMT,GMT

time,wind_speed_100m (km/h),wind_speed_180m (km/h),wave_height (m),wave_direction (°),\
wave_period (s),wave_peak_period (s)"""


def read(folder, lines, **options):
    path = folder / "record.txt"
    path.write_text("\n".join(lines), encoding="utf-8")
    return read_cases([path], 100.0, turbulence="B", **options)


def hourly(head, cells):
    return [head, *(f"{time},{cells}" for time in HOURS)]


@pytest.mark.parametrize(
    ("head", "cells"),
    [
        (NORA3, "8,200,10,270,11,2,9,7,6,10,90"),
        (OPEN_METEO, "36,40,2,270,7,9"),
        (
            "valid_time,u10,v10,u100,v100,swh,pp1d,mwp,mwd,latitude,longitude",
            "1,1,10,0,2,9,7,270,57,3",
        ),
        ("time,ws100,VHM0,VTPK,VTM10,VTM02,VMDR,VPED", "10,2,9,8,6,270,200"),  # Copernicus
        ("time_index,windspeed_100m_0,significant_wave_height_0,peak_period_0", "10,2,9"),  # MHKiT
        ("time,ws100,waveHs,waveTp,waveDp\nUTC,m s-1,cm,s,degrees_true", "10,200,9,270"),  # ERDDAP
        ("# time series of wind, Hs, Tp\n# source: a buoy; hourly\ntime,ws100,hs,tp", "10,2,9"),
    ],
    ids=lambda text: text[:12],
)
def test_a_westerly_wind_and_sea_as_providers_write_them(tmp_path, head, cells):
    record = read(tmp_path, hourly(head, cells))
    assert recognise(record.path) is METOCEAN
    case = record.case(0)
    values = case.wind_speed, case.sea.significant_height, case.sea.peak_period
    assert values == pytest.approx((10, 2, 9))
    assert np.exp(1j * np.array([case.wind_heading, case.sea.heading])) == pytest.approx([1, 1])
    assert record.hours.tolist() == [1] * len(HOURS)
    assert {alert.severity for alert in record.alerts} == {"info"}


def test_the_wind_height_chooses_among_several(tmp_path):
    lines = hourly(NORA3, "8,200,10,270,11,2,9,7,6,10,90")
    assert read(tmp_path, lines, wind_height=10).wind_speed == pytest.approx(8 * 10**0.14)


def test_a_netcdf_file_may_have_a_dimension_of_height(tmp_path):
    data = {"wind_speed": (("time", "height"), np.tile([8.0, 10.0, 11.0], (len(HOURS), 1)))}
    xr.Dataset(data, {"time": HOURS, "height": [10, 100, 250]}).to_netcdf(tmp_path / "wind.nc")
    assert read_metocean(tmp_path / "wind.nc", wind_height=200)["wind_speed"][0] == 11


def test_a_site_has_the_wind_height_of_its_record(tmp_path):
    random = np.random.default_rng(1)
    wind = 10 * random.weibull(2, 3000)
    height = (1 + 0.02 * wind**2) * random.weibull(3, len(wind))
    period = (5 + 2 * np.sqrt(height)) * random.lognormal(0, 0.1, len(wind))
    time = pd.date_range("2020", periods=len(wind), freq="h")
    columns = {"time": time, "ws10": 0.7 * wind, "ws100": wind, "hs": height, "tp": period}
    pd.DataFrame(columns).to_csv(tmp_path / "site.csv", index=False)
    site, _ = open_site(tmp_path / "site.csv", hub_height=119, depth=200, method="least_squares")
    assert site.wind_height == 100


@pytest.mark.parametrize(("heading", "orders"), [("mwp", (-1, 0)), ("Tm01", (0, 1))])
@pytest.mark.parametrize("height", [1, 3.5, 6])  # gamma is 1, about 2, and 5
def test_the_sea_of_a_row_has_its_mean_period(tmp_path, heading, orders, height):
    sea = read(tmp_path, hourly(f"time,ws100,swh,{heading}", f"10,{height},7.5")).case(0).sea
    omega = np.geomspace(0.05, 200, 5000)
    lower, higher = (np.trapezoid(wave_spectrum(sea, omega) * omega**n, omega) for n in orders)
    assert 2 * np.pi * lower / higher == pytest.approx(7.5, rel=0.005)  # the polynomials are fits


def buoy(waves):
    """Return a day of NDBC's rows, newest first, with the waves of some minutes of each hour."""
    times = pd.date_range("2020-01-01", periods=144, freq="10min")[::-1]
    rows = (f"{t:%Y %m %d %H %M} 270 9.0 {waves.get(t.minute, 'MM MM MM MM')}" for t in times)
    return [
        "#YY MM DD hh mm WDIR WSPD WVHT DPD APD MWD",
        "#yr mo dy hr mn degT m/s m sec sec degT",
        *rows,
    ]


@pytest.mark.parametrize(
    "waves",
    [
        {50: "2.0 9 6.5 270"},
        {10: "2.0 9 MM MM", 20: "2.0 MM MM 270"},  # the parts of a sea state in two rows
        {10: "2.0 9 99.00 999"},  # a buoy without directions
    ],
)
def test_hourly_waves_among_rows_of_ten_minutes_have_no_gaps(tmp_path, waves):
    record = read(tmp_path, buoy(waves))
    assert record.hours.tolist() == [1] * 24
    assert record.period == pytest.approx(9)
    report = read_metocean(record.path).report
    assert (report.step, report.gaps, sum(report.missing.values())) == (3600, 0, 0)


def test_a_missing_hour_among_rows_of_ten_minutes_is_a_gap(tmp_path):
    lines = buoy({10: "2.0 9 6.5 270"})
    lines = [
        line.replace("05 10 270 9.0 2.0 9 6.5 270", "05 10 270 9.0 MM MM MM MM") for line in lines
    ]
    record = read(tmp_path, lines)
    assert record.hours.tolist() == [1] * 23
    assert read_metocean(record.path).report.missing["significant_height"] == 1


def test_a_calm_hour_needs_neither_direction_nor_turbulence(tmp_path):
    lines = ["time,U,wdir,TI,hs,tp,mwd", "2020-01-01,9,0,0.1,2,9,0", "2020-01-02,0.3,,1.4,2,9,0"]
    assert [case.wind_speed for case in read(tmp_path, lines).cases()] == [9, 0]
