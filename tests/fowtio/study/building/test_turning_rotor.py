"""A rotor that turns at a fixed speed without power, from a deck or a study to the equations."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import assemble_model, steady_case
from fowtio.errors import CaseError, ModelError
from fowtio.events import Release, event_case
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.openfast.input import read_input
from fowtio.study.deck_case import deck_load_case
from fowtio.study.load_case_table import load_cases_text, read_load_cases
from tests.support.deck_variants import each_blade, write_deck
from tests.support.models import shared_model

RPM = np.pi / 30
TURNING = fowtio.Parked(blade_pitch=0.0, rotor_speed=12.1 * RPM)
NO_AIR = {"CompAero": 0, "CompInflow": 0}
FIXED = {"GenDOF": False, "RotSpeed": 12.1}
FREE = {"GenDOF": True, "RotSpeed": 12.1}


@pytest.mark.parametrize(
    ("modules", "rpm", "warnings"),
    [
        ({"main": NO_AIR, "ed": FIXED}, 12.1, []),
        ({"main": {"CompAero": 0}, "ed": FIXED | {"NacYaw": 20}}, 12.1, []),
        ({"main": NO_AIR | {"CompServo": 0}, "ed": FREE}, 12.1, []),
        ({"main": NO_AIR, "ed": FREE, "servo": {"TimGenOn": 9999}}, 12.1, []),
        ({"main": NO_AIR, "ed": FREE}, 0.0, []),  # the generator brakes it
        ({"main": {"CompInflow": 0}, "ed": FIXED}, 12.1, ["still_air"]),
        ({"main": {"CompInflow": 0, "CompServo": 0}, "ed": FREE}, 0.0, []),  # the air brakes it
        ({"main": {"CompServo": 0}, "ed": FIXED | each_blade("BlPitch", 90)}, 12.1, []),
    ],
)
@pytest.mark.extended
def test_speed_of_a_deck(tmp_path, modules, rpm, warnings):
    deck = read_deck(write_deck(tmp_path, "operating.fst", **modules))
    case, alerts = deck_load_case(deck, lambda operation: True, waves=True)
    assert (case.parked or fowtio.Parked()).rotor_speed == pytest.approx(rpm * RPM)
    assert [alert.kind for alert in alerts] == warnings


@pytest.mark.parametrize("study", ["oc4.fowt", "oc4_files.fowt"])
@pytest.mark.extended
def test_pitch_and_yaw_are_coupled_by_the_angular_momentum(oc4_folder, study):
    """The inertias, gear ratio and tilt are those of Jonkman et al. (2009), NREL/TP-500-38060.

    The second study has linearisation files in place of ElastoDyn's file.
    """
    momentum = (38_759_227 + 97 * 534.116) * 12.1 * RPM
    case = replace(steady_case(0.0), parked=TURNING)
    (point,) = assemble_model(shared_model(oc4_folder / study), [case], fowtio.Settings()).points
    pitch, yaw = 4, 5
    coupling = point.turbine.damping[[pitch, yaw], [yaw, pitch]]
    assert coupling == pytest.approx(momentum * np.cos(np.radians(5)) * np.array([1, -1]), rel=0.01)


@pytest.mark.slow
def test_a_study_keeps_the_rotor_of_its_deck_unless_a_row_gives_another(cli, tmp_path):
    write_deck(tmp_path, ed={"RotSpeed": 12.125})
    study = tmp_path / "study.fowt"
    study.write_text(
        "--- FOWTIO STUDY FILE ---\nTurning\noc4.fst Deck\n--- LOAD CASES ---\n"
        "Name Hs Tp RotSpeed\n(-) (m) (s) (rpm)\nas_deck 2 8 -\nslow 2 8 7\nresting 2 8 0\nEND\n"
    )
    model = fowtio.build(study)
    expected = {"as_deck": 12.125, "slow": 7.0, "resting": 0.0}
    assert {c.name: c.parked.rotor_speed / RPM for c in model.cases} == pytest.approx(expected)
    assert event_case(model, None, Release(pitch=0.05)).parked == model.cases[0].parked

    assert cli("openfast", study, "--input-only", "-o", tmp_path / "runs").code == 0
    for name, rpm in expected.items():
        elastodyn = read_input(tmp_path / f"runs/{name}_s1/ED.dat")
        assert (elastodyn.flag("GenDOF"), elastodyn.number("RotSpeed")) == (False, rpm)


def test_a_table_of_load_cases_keeps_the_speed(tmp_path):
    cases = [replace(steady_case(wind), name=f"u{wind}", parked=TURNING) for wind in (0, 40)]
    (tmp_path / "cases.csv").write_text(load_cases_text(cases))
    for case in read_load_cases(tmp_path / "cases.csv"):
        assert case.parked.rotor_speed == pytest.approx(12.1 * RPM)


@pytest.mark.parametrize("turbine", ["operating", "idling"])
def test_a_rotor_that_finds_its_own_speed_takes_none(tmp_path, turbine):
    (tmp_path / "cases.csv").write_text(f"WindSpeed,Hs,Tp,Turbine,RotSpeed\n12,2,8,{turbine},9\n")
    with pytest.raises(CaseError, match=r"speed|RotSpeed"):
        read_load_cases(tmp_path / "cases.csv")


@pytest.mark.extended
def test_a_parked_rotor_cannot_stand_in_for_an_operating_one(oc4_folder):
    """It has no induction."""
    case = replace(steady_case(11.0), parked=TURNING)
    with pytest.raises(ModelError, match=r"12\.1 rpm"):
        assemble_model(shared_model(oc4_folder / "oc4.fowt"), [case], fowtio.Settings())
