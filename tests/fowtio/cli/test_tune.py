"""`fowtio tune` from its options to the controller that it writes."""

import json
import shutil

import pytest

import fowtio

pytestmark = pytest.mark.extended
ONE_CASE = "--case", "op18", "--wind-speeds", "13,18"


@pytest.fixture
def study(tmp_path):
    fowtio.start_study(tmp_path / "study")
    return tmp_path / "study" / "oc4_operating.fowt"


@pytest.mark.slow
def test_the_written_controller_has_the_reported_margin_and_loads(cli, study, tmp_path):
    controller = study.parent / "input" / "DISCON.IN"
    given = controller.read_bytes()
    targets = "--omega", 0.1, "--zeta", 5.2, "--feedback", 2, "--corner", 0.45
    tuned = cli("tune", study, *targets, "--json", "-o", tmp_path)
    assert tuned.code == 0, tuned.err
    assert controller.read_bytes() == given
    shutil.copy(tmp_path / "DISCON.IN", controller)
    again = cli("tune", study, "--no-search", "--json", "-o", tmp_path / "again")
    expected, found = json.loads(tuned.out)["after"], json.loads(again.out)["before"]
    for name in ("modulus_margin", "tower_base_del", "overspeed"):
        assert found[name] == pytest.approx(expected[name], rel=1e-4)  # the file has six digits
    assert not (tmp_path / "again" / "DISCON.IN").exists()


def test_the_search_lowers_the_del_within_its_limits(cli, study, tmp_path):
    limits = "--margin", 0.3, "--overspeed", 1.19
    data = json.loads(cli("tune", study, *ONE_CASE, *limits, "--json", "-o", tmp_path).out)
    assert data["before"]["overspeed"] > 1.19 >= data["after"]["overspeed"]
    assert data["after"]["modulus_margin"] >= 0.3
    assert data["after"]["tower_base_del"] < 0.95 * data["before"]["tower_base_del"]
    assert max(case["wind_speed"] for case in data["after"]["load_cases"]) == 25
    assert max(data["after"]["gains"]["PC_GS_KP"]) < 0
    report = (tmp_path / "tuning.html").read_text()
    assert "Tower fatigue against overspeed" in report
    assert f"given controller has a margin of {data['before']['modulus_margin']:.2f}" in report


@pytest.mark.slow
def test_an_impossible_limit_is_named(cli, study, tmp_path, monkeypatch):
    monkeypatch.setattr("fowtio.design.tuning.search._TRIALS", 2)
    result = cli("tune", study, *ONE_CASE, "--overspeed", 1.01, "--no-figures", "-o", tmp_path)
    assert result.code == 3
    assert "Allow more with --overspeed" in " ".join(result.out.replace("│", "").split())


@pytest.mark.slow
def test_the_gains_of_a_land_turbine_make_the_platform_pitch_unstable(cli, study, tmp_path):
    """Jonkman, NREL/CP-500-42589, 2008: 0.6 rad/s is above the frequency of the platform pitch."""
    options = "--omega", 0.6, "--zeta", 0.7, "--feedback", 0, "--wind-speeds", 13
    result = cli("tune", study.parent / "input" / "operating.fst", *options, "-o", tmp_path)
    assert result.code == 3
    assert "speed loop is unstable in pitch" in " ".join(result.out.replace("│", "").split())
    assert "To use the gains" not in result.out


@pytest.mark.slow
def test_new_gains_are_checked_beyond_the_given_load_case(cli, study, tmp_path):
    """These gains keep the limit at 12 m/s, but are too weak in high wind."""
    options = "--omega", 0.1, "--zeta", 1.8, "--case", "op12", "--wind-speeds", 13, "--cut-out", 24
    result = cli("tune", study, *options, "--json", "--no-figures", "-o", tmp_path)
    data = json.loads(result.out)
    overspeed = {case["wind_speed"]: case["overspeed"] for case in data["after"]["load_cases"]}
    assert overspeed[12] < 1.2 < overspeed[24]
    assert data["after"]["wind_speeds"][-1]["wind_speed"] == 24
    assert {alert["code"] for alert in data["alerts"]} == {"overspeed", "gain_sign"}
    assert result.code == 3
