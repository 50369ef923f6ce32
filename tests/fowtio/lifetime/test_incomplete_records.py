"""Records without Tp, wind or a period, records beside storms, and fits that miss their data."""

from dataclasses import replace

import numpy as np
import pandas as pd
import pytest
from scipy import stats
from typer.testing import CliRunner

import fowtio
from fowtio.cli import app
from fowtio.errors import FormatError, FowtioError, ModelError
from fowtio.lifetime.contours.fit_checks import fit_alerts, length_alerts
from fowtio.lifetime.contours.source import open_site
from fowtio.lifetime.hindcast.extremes import contour_cases
from fowtio.lifetime.isolines import site_isolines
from fowtio.lifetime.site import load_site, write_site
from fowtio.lifetime.sources import read_cases
from fowtio_model.environment.metocean.bins import binned_states, expected_sea
from fowtio_model.environment.metocean.joint_distribution import (
    HEIGHT,
    PERIOD,
    WIND,
    sample,
    variable_from_normal,
)
from validation.tools.third_party import SHARED

PLACE = {"hub_height": 100.0, "depth": 200.0}
WEIBULL = 10.5, 2.2
WINDS = stats.weibull_min(2.2, scale=10.5)
HEIGHTS = stats.exponweib(6.0, 0.7, scale=0.25)
ROWS = 4000
HS_50 = HEIGHTS.isf(1 / (50 * 8766))
FIT = 1e-3  # the heights are exact quantiles, so only the search of the fit has an error


def write_record(folder, *columns, rows=ROWS):
    """Write columns of a climate whose Tp is so long that the default gamma is 1."""
    random = np.random.default_rng(1)
    height = HEIGHTS.ppf((random.permutation(rows) + 0.5) / rows)
    period = (4 + 6 * np.sqrt(height)) * random.lognormal(0, 0.03, rows)
    wind = (4 + 5 * np.sqrt(height)) * random.weibull(4, rows)
    values = {"ws100": wind, "hub wind speed": wind, "ws": wind, "Hs": height, "Tp": period}
    # From the moments of the Pierson-Moskowitz spectrum
    values |= {"Tz": 0.7104 * period, "Tm01": 0.7718 * period, "Te": 0.8572 * period}
    time = pd.date_range("2001", periods=rows, freq="h", name="time")
    pd.DataFrame(values, time)[list(columns)].to_csv(folder / "record.csv")
    return folder / "record.csv"


def codes(alerts):
    return {alert.code for alert in alerts if alert.severity == "warning"}


@pytest.mark.parametrize("column", ["Tp", "Tz", "Tm01", "Te"])
@pytest.mark.extended
def test_every_wave_period_gives_the_same_site(tmp_path, column):
    site, _ = open_site(write_record(tmp_path, "ws100", "Hs", column), **PLACE)
    # The ratios of the periods are cubic fits in gamma, good to 1 %.
    assert variable_from_normal(site.model.variables[2], 0, 1.0) == pytest.approx(10, rel=0.01)


@pytest.mark.parametrize(("column", "height"), [("hub wind speed", 100), ("ws", 10)])
@pytest.mark.extended
def test_only_a_guessed_height_of_the_wind_is_a_warning(tmp_path, column, height):
    site, fitted = open_site(write_record(tmp_path, column, "Hs", "Tp"), **PLACE)
    assert site.wind_height == height
    assert ("assumed_wind" in codes(fitted.assumptions)) == (height == 10)


@pytest.fixture
def waves_site(tmp_path):
    site, fitted = open_site(write_record(tmp_path, "Hs", "Tz"), weibull=WEIBULL, **PLACE)
    assert codes(fitted.alerts(50.0)) == {"assumed_wind", "short_record"}
    return load_site(write_site(site, tmp_path / "waves.site"))


@pytest.mark.extended
def test_without_wind_every_severe_sea_is_the_highest_of_50_years(waves_site):
    lines = site_isolines(waves_site, 50.0, [4.0, 11.0, 25.0])
    assert [line.max_hs for line in lines] == pytest.approx([HS_50] * 3, rel=FIT)


@pytest.mark.extended
def test_without_wind_normal_seas_are_as_rare_as_their_wind(waves_site):
    model, to_hub = waves_site.model, waves_site.to_hub
    expected = HEIGHTS.isf(WINDS.sf([5.0, 20.0]))
    assert expected_sea(model, to_hub, [5.0, 20.0])[0] == pytest.approx(expected, rel=FIT)
    speed, height, _, probability = binned_states(model, to_hub, min_probability=1e-9)
    assert probability[speed > 12].sum() == pytest.approx(WINDS.sf(12))
    assert probability[height > 3].sum() == pytest.approx(HEIGHTS.sf(3), rel=FIT)
    assert height[speed < 12].max() < HEIGHTS.isf(WINDS.sf(12)) < height[speed > 12].min()


@pytest.mark.extended
def test_without_a_period_the_seas_are_those_of_fino1(tmp_path):
    path = write_record(tmp_path, "ws100", "Hs")
    site, fitted = open_site(path, **PLACE)
    assumed, fino1 = site.model.variables[2], load_site("fino1").model.variables[2]
    assert variable_from_normal(assumed, 1, 2.0) == variable_from_normal(fino1, 1, 2.0)
    record = read_cases([path], 100.0)
    ratio = (record.period / np.sqrt(record.height))[record.height > 2]
    assert 3.6 < ratio.min() < ratio.max() < 5.0  # JONSWAP seas, DNV-RP-C205, 3.5.5
    assert record.period.min() > 3.0  # shorter seas lie beyond usual hydrodynamic data
    assert "assumed_period" in codes(record.alerts) & codes(fitted.assumptions)


@pytest.mark.parametrize("columns", [("Hs", "Tz"), ("Hs",)])
@pytest.mark.extended
def test_the_rows_of_waves_get_the_wind_of_their_rank(tmp_path, columns):
    record = read_cases([write_record(tmp_path, *columns)], 100.0, weibull=WEIBULL)
    assert record.wind_speed == pytest.approx(WINDS.isf(HEIGHTS.sf(record.total_height)))
    assert "assumed_wind" in codes(record.alerts)
    cases, misfits = contour_cases(record, 50.0, 3600.0)
    heights = np.array([case.sea.significant_height for case in cases])
    assert heights == pytest.approx(HS_50, rel=FIT)
    assert not misfits


@pytest.mark.parametrize(
    ("columns", "option"),
    [(("Hs", "Te"), "--weibull"), (("ws100", "Hs"), "--depth"), (("ws100", "Hs", "Tz"), "FOLDER")],
)
@pytest.mark.extended
def test_the_terminal_says_what_a_site_file_needs(tmp_path, columns, option):
    place = ["--hub-height", "100", "--depth", "200", "--speed", "11"] if len(columns) == 3 else []
    path = write_record(tmp_path, *columns)
    result = CliRunner().invoke(app, ["contour", str(path), "--return-period", "0.1", *place])
    assert option in result.stdout.partition("No site file")[2]


@pytest.mark.parametrize(
    ("columns", "options", "words"),
    [
        (("Hs", "Tz"), {}, "needs --weibull"),
        (("Hs", "Tz"), {"weibull": (2.2, 10.5)}, "Weibull shape"),
        (("Hs", "Tz"), {"weibull": WEIBULL, "wind_height": 10.0}, "remove --wind-height"),
        (("ws100", "Hs"), {"weibull": WEIBULL}, "remove --weibull"),
        (("ws100", "Tz"), {}, "add a column Hs"),
    ],
)
def test_a_site_that_cannot_be_made_is_refused(tmp_path, columns, options, words):
    with pytest.raises(FowtioError, match=words):
        open_site(write_record(tmp_path, *columns, rows=20), **PLACE, **options)


@pytest.fixture
def climate():
    """A distribution and a year of its own states."""
    model = load_site("fino1").model
    states = sample(model, 8766, np.random.default_rng(1))
    return model, dict(zip(model.names, states.T, strict=True))


@pytest.mark.parametrize("return_period", [0.1, 50.0])
def test_the_true_distribution_gives_no_warning(climate, return_period):
    assert not list(fit_alerts(*climate, 1.0, return_period))


@pytest.mark.parametrize(
    ("name", "ranked_by", "ranks", "factor", "words"),
    [
        (WIND, WIND, slice(-1, None), 1.5, "50-year value"),
        (HEIGHT, HEIGHT, slice(-1, None), 2.0, "50-year value"),
        (PERIOD, PERIOD, slice(-1, None), 3.0, "50-year value"),
        (HEIGHT, WIND, slice(1000, 1020), 2.5, "contour ends"),
        (HEIGHT, HEIGHT, slice(-100, None), 1.2, "0.57 %"),
        (WIND, WIND, slice(None), 0.85, "50 %"),
        (HEIGHT, HEIGHT, slice(-100, None), 0.6, "at most"),
        (PERIOD, HEIGHT, slice(-50, None), 0.8, "highest Hs"),
    ],
)
def test_a_contradiction_is_a_warning(climate, name, ranked_by, ranks, factor, words):
    model, states = climate
    states[name][np.argsort(states[ranked_by])[ranks]] *= factor
    assert words in next(fit_alerts(model, states, 1.0, 50.0)).message


@pytest.mark.parametrize(
    ("years", "return_period", "warns"),
    [(1, 50, True), (20, 50, False), (0.98, 1, False), (0.5, 1, True)],
)
def test_a_short_record_is_a_warning(years, return_period, warns):
    assert bool(list(length_alerts(years, return_period))) == warns


def test_only_one_file_gives_the_hours(tmp_path):
    record, table = write_record(tmp_path, "ws100", "Hs", "Tp", rows=2), tmp_path / "table.csv"
    table.write_text("Name,WindSpeed,Hs,Tp,Hours\nsea,0,2,9,100\n")
    with pytest.raises(ModelError, match="without Hours"):
        read_cases([record, table], 100.0)
    with pytest.raises(ModelError, match="both records"):
        read_cases([record, record], 100.0)


@pytest.mark.slow
def test_storms_beside_a_record_give_the_extremes_and_no_damage(oc4, tmp_path):
    table = tmp_path / "storms.csv"
    table.write_text("Name,WindSpeed,Hs,Tp,Safety\nstorm,0,9,13,1.35\n")
    record = read_cases([table, write_record(tmp_path, "Hs", "Tp", rows=2)], 90.0, wind_speed=0.0)
    both = fowtio.fatigue_study(oc4, cases=record)
    rows = fowtio.fatigue_study(oc4, cases=replace(record, design_cases=()))
    storm = fowtio.fatigue_study(oc4, cases=record.design_cases)
    assert both.tower.by_case.sum(axis=0) == pytest.approx(
        rows.tower.by_case.sum(axis=0), abs=0, rel=1e-6
    )
    assert both.criteria["Heel"].value == pytest.approx(storm.criteria["Heel"].value)
    assert both.criteria["Line tension"].case.name == "storm"


@pytest.mark.reference("metocean")
@pytest.mark.parametrize("method", ["likelihood", "least_squares"])
def test_the_50_year_sea_of_a_buoy_is_that_of_virocon(method):
    virocon = pytest.importorskip("virocon", reason="virocon is not installed")
    path = SHARED / "metocean/ec-benchmark_dataset_A_1year.txt"
    site, fitted = open_site(path, weibull=WEIBULL, method=method, **PLACE)
    reference = virocon.ExponentiatedWeibullDistribution()
    reference.fit(fitted.states[HEIGHT], method="wlsq", weights="quadratic")
    (line,) = site_isolines(site, 50.0, [11.0])
    highest = line.max_hs
    assert 3.6 < line.tp_at_max_hs / np.sqrt(highest) < 5.0  # a wind sea, DNV-RP-C205, 3.5.5
    assert highest == pytest.approx(reference.icdf(1 - 1 / (50 * 8766)), rel=FIT)
    assert highest > fitted.states[HEIGHT].max()


@pytest.mark.reference("metocean")
@pytest.mark.parametrize("name", ["coastDat2_oneyear.csv", "ec-benchmark_dataset_D_1year.txt"])
def test_no_hour_of_a_real_year_exceeds_the_severe_sea_of_its_wind(name):
    site, fitted = open_site(SHARED / "metocean" / name, **PLACE)
    lines = site_isolines(site, 50.0, np.arange(1.0, 40.0))
    speeds, heights = np.transpose([(line.hub_wind_speed, line.max_hs) for line in lines])
    severe = np.interp(site.to_hub * fitted.states[WIND], speeds, heights)
    assert (fitted.states[HEIGHT] < severe).all()


@pytest.mark.reference("metocean")
def test_the_record_of_a_wind_mast_is_no_site():
    with pytest.raises(FormatError, match="add a column Hs"):
        open_site(SHARED / "metocean/WES4_sample.csv", **PLACE)
