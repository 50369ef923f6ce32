"""The results of a hindcast, and the hand-over to OpenFAST."""

import json
from dataclasses import asdict, replace
from pathlib import Path
from types import SimpleNamespace

import numpy as np
import openpyxl
import pandas as pd
import pytest
from typer.testing import CliRunner

import fowtio
from fowtio.cli import app
from fowtio.formats.openfast.input import read_input
from fowtio.lifetime import handover
from fowtio.lifetime.hindcast import results
from fowtio.lifetime.hindcast.extremes import Tails, contour_cases
from fowtio.lifetime.hindcast.record import Hindcast
from fowtio.results.checks import table_alerts
from fowtio.study.load_case_table import Conditions, read_load_cases

pytestmark = pytest.mark.extended


def record(rows):
    rng = np.random.default_rng(1)
    wind = 10 * rng.weibull(2, rows)
    height = (0.5 + 0.01 * wind**2) * rng.lognormal(0, 0.3, rows)
    return Hindcast(
        path=Path("record.csv"),
        conditions=Conditions(),
        time=np.datetime64("2020-01-01T00") + np.arange(rows),
        years=rows / 8766,
        hours=np.ones(rows),
        wind_speed=wind,
        wind_heading=rng.uniform(-3, 3, rows),
        turbulence="B",
        height=height[:, None],
        period=((4 + 3 * np.sqrt(height)) * rng.lognormal(0, 0.1, rows))[:, None],
        heading=np.zeros((rows, 1)),
        current=np.zeros(rows),
        current_heading=np.zeros(rows),
    )


def test_the_long_term_level_of_equal_gaussian_rows_is_that_of_rice():
    """Calm rows only dilute them. One crossing in T: ν T exp(-u²/2) = 1."""
    u = np.sqrt(2 * np.log(360))
    storm, calm = [5, 2 * (u + np.euler_gamma / u), 0.1, 1], [0, 0.1, 0.1, 1]
    counts = 1000, 4000  # each kind of row has half of the time
    tails = Tails(np.repeat([storm, calm], counts, axis=0), 3600.0, np.repeat([4, 1], counts))
    expected = 5 + 2 * np.sqrt(2 * np.log(0.1 * 25 * 8766 * 3600))
    assert tails.level(50.0) == pytest.approx(expected)


def test_the_contour_lies_beyond_a_short_record():
    hindcast = record(1500)
    cases, _ = contour_cases(hindcast, 50.0, 3600.0)
    assert max(case.sea.significant_height for case in cases) > hindcast.height.max()
    assert all((case.parked is None) == (case.wind_speed <= 25) for case in cases)
    assert {case.wind_heading for case in cases} == {
        hindcast.wind_heading[hindcast.height.argmax()]
    }


def test_equal_rows_do_damage_in_proportion_to_their_hours(oc4):
    rows = {name: np.full((2, 1), value) for name, value in (("height", 2.0), ("period", 9.0))}
    hindcast = replace(record(2), wind_speed=np.zeros(2), hours=np.array([1.0, 3.0]), **rows)
    found = fowtio.fatigue_study(oc4, cases=hindcast).hindcast
    assert len(found.damage) == 4
    for fractions in found.damage.values():
        assert fractions == pytest.approx([0.25, 0.75], rel=1e-3)


@pytest.mark.parametrize(("years", "warnings"), [(1, 1), (60, 0)])
def test_a_contour_below_a_row_of_a_shorter_record_gives_a_warning(years, warnings):
    extremes = [
        SimpleNamespace(channel=name, largest=2.0, contour_fractile=value)
        for name, value in (("low", 1.9), ("high", 2.1))
    ]
    alerts = list(results._low_contour(extremes, SimpleNamespace(years=years), 50.0))
    assert ["underestimates low:" in alert.message for alert in alerts] == [True] * warnings


def invoke(*words, status=0):
    result = CliRunner().invoke(app, [*map(str, words), "--json"])
    assert result.exit_code == status, result.output
    return json.loads(result.stdout)


@pytest.fixture(scope="module")
def evaluated(oc4_folder, tmp_path_factory):
    """A year of 8 rows with two seas, from which 6 load cases at most are handed over."""
    folder = tmp_path_factory.mktemp("hindcast")
    columns = {
        "time": pd.date_range("2021-01-01", periods=8, freq="45D"),
        "wind speed at 90 m": [8, 8, 8, 8, 14.2, 14.2, 14.2, 14.2],
        "wind direction": [270] * 4 + [240] * 4,
        "wind sea Hs": [1.0, 1.2, 1.5, 1.8, 2.0, 2.5, 3.0, 5.0],
        "wind sea Tp": [6, 6, 7, 7, 7, 8, 8, 10],
        "swell Hs": 1.0,
        "swell Tp": 12,
    }
    pd.DataFrame(columns).to_csv(folder / "record.csv", index=False)
    options = "--heel-limit", 3, "--acceleration-limit", 100, "-o", folder / "out"
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(handover, "MAX_CASES", 6)
        # Too few rows for a fit: the highest sea of each wind stands for the contour.
        patch.setattr(results, "contour_cases", lambda record, *_: (record.cases()[3::4], []))
        return invoke(
            "loads", oc4_folder / "oc4.fowt", "--cases", folder / "record.csv", *options, status=3
        )


def test_the_damage_and_the_extremes_belong_to_the_rows_that_cause_them(evaluated):
    found = evaluated["hindcast"]
    assert (found["rows"], evaluated["states"]) == (8, 8)
    criteria = {row["name"]: row for row in evaluated["criteria"]}
    assert (evaluated["verdict"]["result"], criteria["Heel"]["result"]) == ("failed", "failed")
    assert criteria["Heel"]["value"] == pytest.approx(found["extremes"]["PtfmHeel"]["largest"])
    assert criteria["Nacelle acceleration"]["doubt"] == "no extreme load case"
    by_direction, by_month = (found["damage_by"][key] for key in ("wind_direction", "time"))
    assert (by_direction["classes"], by_direction["time"]) == ([[240], [270]], [0.5, 0.5])
    assert (
        by_direction["damage"]["Tower base"]
        == found["damage_by"]["wind_speed"]["damage"]["Tower base"][::-1]
    )
    book = openpyxl.load_workbook(Path(evaluated["handover"]["study"]).with_name("loads.xlsx"))
    damage = np.array([row[-1] for row in book["Load cases"].values if str(row[0])[:4] == "2021"])
    assert by_month["classes"][-1] == [2021, 11]
    assert by_month["damage"]["Tower base"] == pytest.approx(damage / damage.sum())
    acceleration = found["extremes"]["NcIMUTAxys"]
    assert acceleration["load_case"] in ("2021-05-16T0000", "2021-11-12T0000")  # the highest seas
    assert acceleration["largest"] < acceleration["annual"] < acceleration["long_term"]
    assert acceleration["contour"] == pytest.approx(acceleration["largest"], rel=1e-3)
    assert acceleration["contour"] < acceleration["contour_fractile"] < acceleration["annual"]
    heel = found["limits"]["PtfmHeel"]
    assert 0 < heel["time"] < heel["periods"]
    assert found["limits"]["NcIMUTAxys"]["time"] == pytest.approx(0)


@pytest.mark.slow
def test_the_handed_over_study_gives_the_lifetime_dels_and_the_input_of_openfast(
    evaluated, tmp_path
):
    study = evaluated["handover"]["study"]
    cases = fowtio.load(study).cases
    assert len(cases) <= 6
    assert "2021-11-12T0000" in [case.name for case in cases if case.safety]
    # The study has the limits of the options, so the design fails again.
    again = invoke("loads", study, "--no-figures", "-o", tmp_path / "loads", status=3)["design"]
    for name in ("TwrBsMxyt", "T[1]", "T[2]", "T[3]"):
        error = again[name]["equivalent_range"] / evaluated["design"][name]["equivalent_range"] - 1
        assert error == pytest.approx(evaluated["handover"]["del_errors"][name], abs=1e-4)
        assert abs(error) < 0.03
    invoke("openfast", study, "--input-only", "--duration", 10, "-o", tmp_path / "runs")
    assert len(list(tmp_path.glob("runs/2021*/*.fst"))) == len(cases)


@pytest.mark.slow
def test_a_row_without_current_keeps_it_in_the_hand_over_and_in_openfast(oc4, tmp_path):
    """SeaState accepts directions above -180° and up to 180° only."""
    sea = fowtio.SeaState(significant_height=2.0, peak_period=9.0)
    still, running = (
        fowtio.LoadCase(
            name=name,
            wind_speed=0.0,
            turbulence=None,
            sea=replace(sea, heading=np.radians(heading)),
            current=fowtio.Current(sub_surface=speed, sub_surface_heading=np.radians(200)),
        )
        for name, speed, heading in (("still", 0.0, -180), ("running", 0.3, 350))
    )
    empty = {"governs": {}, "errors": {}, "changed": (), "failed": ()}
    selected = handover.Handover(study=oc4.model.source.study, cases=(still, running), **empty)
    (study := tmp_path / "handover.fowt").write_text(selected.text(tmp_path), encoding="utf-8")
    invoke("openfast", study, "--input-only", "--duration", 10, "-o", tmp_path / "runs")
    for name, expected in (("still", [1, 0, 0, 180]), ("running", [1, 0.3, -160, -10])):
        written = read_input(tmp_path / "runs" / f"{name}_s1" / "SeaSt.dat")
        keys = "CurrMod", "CurrSSV0", "CurrSSDir", "WaveDir"
        assert list(map(written.number, keys)) == pytest.approx(expected)


@pytest.mark.parametrize(("cell", "warned"), [("0", True), ("still", False)])
def test_a_zero_among_currents_is_that_of_the_deck_with_a_warning(oc4, tmp_path, cell, warned):
    (tmp_path / "cases.csv").write_text(f"U,Hs,Tp,Current\n0,2,9,{cell}\n0,2,9,0.5\n")
    cases = read_load_cases(tmp_path / "cases.csv")
    model = replace(oc4.model, current=fowtio.Current(sub_surface=1.0))
    assert ("current" in [alert.code for alert in table_alerts(model, cases)]) == warned
    assert "current" not in [alert.code for alert in table_alerts(oc4.model, cases)]


@pytest.mark.slow
@pytest.mark.parametrize(("wind_speed", "count"), [(0.0, 0), (11.0, 1)])
def test_the_hand_over_says_if_the_deck_cannot_be_run_in_wind(oc4, wind_speed, count):
    source = oc4.model.source
    model = replace(oc4.model, source=replace(source, deck=replace(source.deck, blades=None)))
    cases = [replace(oc4.named_case("operating"), wind_speed=wind_speed)]
    selected = handover.hand_over(fowtio.fatigue_study(model, cases=cases))
    assert sum("AeroDyn" in text for text in selected.obstacles) == count


@pytest.mark.slow
def test_the_hand_over_keeps_the_design_basis_and_the_factor_of_a_fatigue_case(oc4, tmp_path):
    deck = oc4.model.source.study.deck.as_posix()
    text = f'--- FOWTIO STUDY FILE ---\nBasis\n"{deck}" Deck\n30 Life\n"E" Detail\n9 HeelLimit\n'
    (study := tmp_path / "basis.fowt").write_text(text, encoding="utf-8")
    options = {"years": 25.0, "heel_limit": np.radians(5.0), "uls_factors": (1.4, 2.0)}
    fatigue = replace(oc4.named_case("storm"), hours=8766.0, safety=0.0)
    mild_sea = replace(fatigue.sea, significant_height=1.0)
    ultimate = replace(fatigue, name="mild", sea=mild_sea, hours=0.0, safety=1.1)
    settings = fowtio.FatigueSettings(**options, as_is=True)
    lifetime = fowtio.fatigue_study(
        fowtio.load(study), cases=[fatigue, ultimate], settings=settings
    )
    (tmp_path / "handover.fowt").write_text(handover.hand_over(lifetime).text(tmp_path), "utf-8")

    written = fowtio.load(tmp_path / "handover.fowt")
    assert written.design_basis == {"years": 25.0, "detail": "E", "uls_factors": (1.4, 2.0)}
    assert written.limits.heel_limit == pytest.approx(np.radians(5.0))
    (storm,) = (case for case in written.cases if case.name == "storm")
    assert storm.safety == 1.35  # of a normal design situation, as in the verdict


@pytest.mark.slow
def test_a_current_without_a_power_law_is_not_lost_in_the_hand_over(oc4, tmp_path):
    current = fowtio.Current(
        depth_independent=0.4, near_surface=0.3, near_surface_heading=np.pi / 2
    )
    case = replace(oc4.named_case("operating"), current=current)
    selected = handover.hand_over(fowtio.fatigue_study(oc4.model, cases=[case]))
    assert not selected.changed

    (tmp_path / "handover.fowt").write_text(selected.text(tmp_path), encoding="utf-8")
    written = fowtio.load(tmp_path / "handover.fowt").cases[0].current
    assert written.table == current.table
    assert asdict(written) | {"table": 0} == pytest.approx(asdict(current) | {"table": 0})
