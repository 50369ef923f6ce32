"""Site files, records and contours as users meet them: through files and commands."""

import json

import numpy as np
import pandas as pd
import pytest
from typer.testing import CliRunner

from fowtio.cli import app
from fowtio.design.cost import cost_study
from fowtio.errors import CaseError, FormatError, ModelError
from fowtio.formats.metocean.record import read_metocean
from fowtio.lifetime.contours.record_fit import describe_report, site_of_record
from fowtio.lifetime.contours.source import open_site
from fowtio.lifetime.contours.study import contour_study
from fowtio.lifetime.site import load_site, site_text, write_site
from fowtio.study.schemas.schema import shipped_files
from fowtio_model.environment.metocean.joint_distribution import HEIGHT, PERIOD, WIND, sample

pytestmark = pytest.mark.extended

# thesis, Sardinia, one year
TABLE_26 = {9: (8.62, 4.17), 11: (9.12, 4.69), 17: (10.22, 6.00), 25: (11.38, 7.55)}
HOURS = 3 * 8766


def run(*arguments):
    result = CliRunner().invoke(app, [str(a) for a in arguments])
    return result


@pytest.fixture(scope="module")
def record(tmp_path_factory):
    """Three years of hours drawn from Sardinia's distribution, as a clean CSV file."""
    x = sample(load_site("sardinia").model, HOURS, np.random.default_rng(3))
    frame = pd.DataFrame(
        {
            "time": pd.date_range("2001-01-01", periods=HOURS, freq="h"),
            "wind speed (m/s)": x[:, 0].round(3),
            "Hs (m)": x[:, 1].round(3),
            "Tp (s)": np.maximum(x[:, 2], 0.6).round(3),
        }
    )
    path = tmp_path_factory.mktemp("record") / "record.csv"
    frame.to_csv(path, index=False)
    return path


@pytest.mark.parametrize("name", ["fino1", "tuscany", "sardinia"])
def test_the_sites_of_the_thesis_ship_and_survive_a_round_trip(name, tmp_path):
    site = load_site(name)
    assert site.model.names == (WIND, HEIGHT, PERIOD)
    again = load_site(write_site(site, tmp_path / "copy.site"))
    assert site_text(again) == site_text(site)
    for a, b in zip(site.model.variables, again.model.variables, strict=True):
        assert {p: d.coefficients for p, d in a.parameters.items()} == {
            p: d.coefficients for p, d in b.parameters.items()
        }
    assert name in shipped_files(".site")


def test_the_contour_command_gives_the_table_of_the_thesis():
    result = run("contour", "sardinia", "--return-period", 1, "--json")
    assert result.exit_code == 0, result.output
    found = {line["hub_wind_speed"]: line for line in json.loads(result.stdout)["isolines"]}
    for speed, (period, height) in TABLE_26.items():
        # read off a drawn contour: 1 % is well within the project's 2 %
        assert found[speed]["max_hs"] == pytest.approx(height, rel=0.01)
        assert found[speed]["tp_at_max_hs"] == pytest.approx(period, rel=0.01)


def test_a_record_of_two_quantities_gives_contours_in_their_plane(record, tmp_path):
    frame = pd.read_csv(record).drop(columns="wind speed (m/s)")
    path = tmp_path / "waves.csv"
    frame.to_csv(path, index=False)
    # a quarter of a year: few enough draws for a test
    result = run(
        "contour", path, "--return-period", 0.25, "--json", "--images", "-o", tmp_path / "out"
    )
    assert result.exit_code == 0, result.output
    document = json.loads(result.stdout)
    assert document["variables"] == ["significant_height", "peak_period"]
    assert set(document["contours"]) == {"iform", "highest_density", "direct_sampling"}
    beyond = np.quantile(frame["Hs (m)"], 1 - 1 / (0.25 * 8766))
    # twelve states of the record lie beyond: 30 % of the number, a tenth of that in height; the fit
    # adds as much again
    assert document["largest"]["iform"][0] == pytest.approx(beyond, rel=0.15)
    assert document["largest"]["direct_sampling"][0] == pytest.approx(
        document["largest"]["iform"][0], rel=0.05
    )
    # it leaves less outside in all
    assert document["largest"]["highest_density"][0] > document["largest"]["iform"][0]
    assert {"contour.html", "contour.xlsx", "contours.png"} <= {
        p.name for p in (tmp_path / "out").rglob("*")
    }


def test_a_fitted_site_keeps_the_currents_of_its_record(record, tmp_path):
    frame = pd.read_csv(record)
    frame["current speed (m/s)"] = np.resize([0.2, 0.4, 1.2], len(frame))
    frame.to_csv(tmp_path / "currents.csv", index=False)
    found = read_metocean(tmp_path / "currents.csv", needs_time=False)
    site, _ = site_of_record(found, hub_height=119.0, depth=370.0, wind="two_parameter")
    assert (site.normal_current, site.extreme_current) == (0.6, 1.2)


def test_chosen_speeds_and_other_heights():
    plain = json.loads(run("contour", "sardinia", "--speed", 11, "--json").stdout)["isolines"]
    assert [line["hub_wind_speed"] for line in plain] == [11]
    higher = json.loads(
        run("contour", "sardinia", "--speed", 11, "--hub-height", 150, "--json").stdout
    )["isolines"]
    assert higher[0]["max_hs"] < plain[0]["max_hs"]  # the same hub wind is less wind at 10 m


@pytest.mark.slow
def test_a_record_is_fitted_reported_and_kept(record, tmp_path):
    out = tmp_path / "out"
    result = run(
        "contour",
        record,
        "--hub-height",
        119,
        "--depth",
        370,
        "--wind",
        "two_parameter",
        "--images",
        "-o",
        out,
        "--json",
    )
    assert result.exit_code == 0, result.output
    document = json.loads(result.stdout)
    assert document["record"]["clean"]
    assert document["record"]["rows"] == HOURS
    true = json.loads(run("contour", "sardinia", "--json").stdout)["isolines"]
    for line, expected in zip(document["isolines"], true, strict=True):
        low, high = line["max_hs_interval"]
        slack = high - low  # 22 dependent values: the 95 % interval tripled
        assert low - slack < expected["max_hs"] < high + slack
    kept = load_site(out / "record.site")
    assert kept.depth == 370
    names = {p.name for p in out.rglob("*")}
    assert {"contour.html", "contour.xlsx", "isolines_plan.png", "fit_qq.png"} <= names
    text = (out / "contour.html").read_text()
    assert "<svg" in text
    assert "src=" not in text  # nothing outside the file


@pytest.mark.slow
def test_least_squares_agree_with_likelihood_on_good_data(record):
    heights = []
    for method in ("likelihood", "least_squares"):
        site, fitted = open_site(
            record, hub_height=119.0, depth=370.0, wind="two_parameter", method=method
        )
        study = contour_study(site, 50.0, [11.0], fitted=fitted, replicates=10)
        heights.append(study.isolines[0].max_hs)
        assert (study.isolines[0].max_hs_interval is None) == (method == "least_squares")
    # classes and quantile weights against likelihood, three years
    assert heights[1] == pytest.approx(heights[0], rel=0.05)


@pytest.mark.slow
def test_a_bad_record_is_counted_and_never_used(record, tmp_path):
    """Doubtful values are counted and left out of the fit."""
    frame = pd.read_csv(record)
    frame.loc[10:19, "Hs (m)"] = -1.0
    frame.loc[50:52, "Tp (s)"] = 9999.0
    frame = frame.drop(index=range(1000, 1000 + 14 * 24))
    # ten hours twice, so one out of order
    frame = pd.concat([frame.iloc[:500], frame.iloc[490:500], frame.iloc[500:]])
    path = tmp_path / "bad.csv"
    frame.to_csv(path, index=False)
    found = read_metocean(path)
    site, fitted = site_of_record(found, hub_height=119.0, depth=370.0, wind="two_parameter")
    text = describe_report(site.report)
    for words in (
        "10 significant height out of range",
        "3 peak period sentinels",
        "10 duplicated rows",
        "1 rows out of order",
        "gaps of 336 steps",
    ):
        assert words in text
    assert fitted.fit.count == HOURS - 14 * 24 - 13
    assert fitted.states[HEIGHT].min() >= 0
    assert fitted.states[PERIOD].max() < 100
    document = json.loads(
        run("contour", path, "--hub-height", 119, "--depth", 370, "--speed", 11, "--json").stdout
    )
    assert document["record"]["out_of_range"]["significant_height"] == 10
    assert document["record"]["duplicates"] == 10
    assert not document["record"]["clean"]


@pytest.mark.slow
def test_knots_are_converted_not_mixed_up(record, tmp_path):
    frame = pd.read_csv(record)
    frame["wind speed (kn)"] = frame.pop("wind speed (m/s)") / 0.514444
    path = tmp_path / "knots.csv"
    frame.to_csv(path, index=False)
    one, two = (
        open_site(p, hub_height=119.0, depth=370.0, wind="two_parameter")[0] for p in (record, path)
    )
    a, b = (float(s.model.variables[0].parameters["scale"]()) for s in (one, two))
    assert b == pytest.approx(a, rel=1e-5)  # 1852/3600 against the six digits above


def test_constant_and_short_records_are_refused(record, tmp_path):
    frame = pd.read_csv(record)
    frame["Tp (s)"] = 8.0
    path = tmp_path / "constant.csv"
    frame.to_csv(path, index=False)
    with pytest.raises(ModelError, match="peak_period is constant"):
        open_site(path, hub_height=119.0, depth=370.0)
    frame.head(100).to_csv(path, index=False)
    with pytest.raises(ModelError, match="100 of 100 states"):
        open_site(path, hub_height=119.0, depth=370.0)
    with pytest.raises(ModelError, match="--hub-height and --depth"):
        open_site(record)


def test_problems_of_a_site_file_are_all_reported_with_their_lines(tmp_path):
    text = site_text(load_site("sardinia"))
    text = (
        text.replace("CutIn ", "CutInn")
        .replace("weibull             scale", "weibul              scale", 1)
        .replace("0.1018 ", "abc    ")
    )
    text = text.replace("370          WaterDepth", "-3           WaterDepth")
    path = tmp_path / "wrong.site"
    path.write_text(text)
    with pytest.raises(CaseError) as caught:
        load_site(path)
    message = str(caught.value)
    for words in (
        "unknown name CutInn; did you mean CutIn?",
        "did you mean weibull?",
        "C2 is 'abc'",
        "WaterDepth is -3",
    ):
        assert words in message
    assert message.count("line ") >= 4
    with pytest.raises(FormatError, match="Did you mean sardinia"):
        load_site("sardina")
    (tmp_path / "other.site").write_text("something else\n")
    with pytest.raises(FormatError, match="FOWTIO SITE FILE"):
        load_site(tmp_path / "other.site")


def test_a_contour_that_cannot_be_is_refused():
    for arguments, words in (
        (("--return-period", 0), "more than two sea states"),
        (("--speed", 80), "none of the wind speeds"),
    ):
        result = run("contour", "sardinia", *arguments)
        assert result.exit_code != 0
        assert words in str(result.exception)


@pytest.mark.parametrize(
    ("name", "cheapest", "dearest"), [("tuscany", "1", "first"), ("sardinia", "11", "first")]
)
def test_the_designs_of_a_cost_file_have_the_published_ranking(name, cheapest, dearest):
    ranked = cost_study(name).ranked
    assert ranked[0].name == cheapest  # Tables 32 and 36
    assert ranked[-1].name == dearest
    for design in ranked:
        assert design.total == pytest.approx(sum(item.cost for item in design.items))


@pytest.mark.slow
def test_prices_of_a_cost_file_are_inputs_and_its_problems_are_reported(tmp_path):
    source = shipped_files(".cost")["tuscany"].read_text()
    path = tmp_path / "dear.cost"
    path.write_text(source.replace("0.5          PriceSteel", "1.0          PriceSteel"))
    plain, dear = cost_study("tuscany"), cost_study(path)
    for a, b in zip(plain.designs, dear.designs, strict=True):
        assert b.total - a.total == pytest.approx(0.5 * a.hull.steel_mass)
    assert [d.name for d in plain.ranked] == [d.name for d in dear.ranked]
    path.write_text(source.replace("PriceSteel ", "PriceStell ").replace('"drag" ', '"drg"  '))
    with pytest.raises(CaseError, match="did you mean PriceSteel") as caught:
        cost_study(path)
    assert "did you mean drag" in str(caught.value)
    path.write_text(
        source.replace(
            "15.0            44.5    20.5   780           780",
            "15.0            44.5    20.5   780           950",
        )
    )
    slack = {d.name: d for d in cost_study(path).designs}["3"]
    assert slack.spread.offset[0] > 100  # 170 m more line: a slack one
    path.write_text(
        source.replace(
            "14.0            44.5    24.5   730           730",
            "14.0            44.5    24.5   730           640",
        )
    )
    with pytest.raises(CaseError, match=r"design '1': (lines|the line pulls)"):
        cost_study(path)


def test_suction_piles_off_sardinia_are_those_of_the_source():
    designs = {design.name: design for design in cost_study("sardinia").designs}
    # table 39; its rows follow from mean offsets that differ by up to 10 %, the length from the
    # load to the power 0.4
    for name, length in (("first", 12.319), ("1", 12.059), ("41", 12.479), ("third", 12.536)):
        assert designs[name].anchor.length == pytest.approx(length, rel=0.04), name
