"""OpenFAST input for load cases with shear, yaw error, a parked rotor and large motions."""

import shutil
from dataclasses import replace

import pytest

from fowtio.errors import ModelError
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.input import read_input
from fowtio.openfast.runs import Plan, record, write_runs
from fowtio.resources import case_folder
from fowtio.study.study_file import load

pytestmark = pytest.mark.extended


def write_storm(study, folder, clearance=60):
    case = load(study)
    plan = Plan(duration=900, transient=200, clearance=clearance)
    return write_runs(replace(case, cases=case.cases[2:]), folder, plan)[1][0]


def test_input_of_an_idling_rotor_in_sheared_wind(tmp_path):
    """The load case has a wind direction of 90° and a shear exponent of 0.14."""
    run = write_storm(case_folder("scorecard/semi_15mw") / "study.fowt", tmp_path)
    wind, servo, structure, sea = (
        read_input(tmp_path / run.name / name)
        for name in ("wind.inp", "Servo.dat", "ED.dat", "SeaSt.dat")
    )
    assert wind.number("PLExp") == 0.14
    assert wind.number("AnalysisTime") == sea.number("WaveTMax") == 900
    assert wind.number("GridWidth") > 240 + 2 * 60
    assert wind.number("HubHt") - wind.number("GridHeight") / 2 < structure.number("TowerBsHt") - 7
    assert structure.flag("YawDOF")
    assert servo.number("YawNeut") == structure.number("NacYaw") == 90
    assert servo.number("PitNeut(2)") == structure.number("BlPitch(2)") == 90


@pytest.mark.slow
def test_a_record_is_not_reused_for_a_wider_wind_field(tmp_path):
    study = case_folder("scorecard/semi_5mw") / "study.fowt"
    record(tmp_path, write_storm(study, tmp_path, clearance=20)).touch()
    write_storm(study, tmp_path, clearance=20)
    with pytest.raises(ModelError, match="storm_s1"):
        write_storm(study, tmp_path, clearance=30)


@pytest.mark.slow
def test_a_record_is_not_reused_after_a_change_of_aerodyn(tmp_path):
    for name in ("scorecard", "oc4_deepcwind/input"):
        shutil.copytree(case_folder(name), tmp_path / name)
    study, folder = tmp_path / "scorecard/semi_5mw/study.fowt", tmp_path / "runs"
    record(folder, write_storm(study, folder)).touch()
    write_storm(study, folder)
    aerodyn = tmp_path / "scorecard/turbines/nrel5mw_AeroDyn.dat"
    aerodyn.write_text(set_values(aerodyn.read_text(), {"TwrShadow": "0"}))
    with pytest.raises(ModelError, match="storm_s1"):
        write_storm(study, folder)
