"""A study written for a deck: what is found around it, and that it runs as it is."""

import json
import re
import shutil

import numpy as np
import pytest
from typer.testing import CliRunner

from fowtio.cli import app
from fowtio.errors import FowtioError
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.from_deck import write_deck_study
from fowtio.study.study_file import load
from tests.support import ROOT

OC4 = ROOT / "validation" / "oc4_deepcwind"
ROSCO = """! Controller input of the tests
!------- SETPOINTS -------
122.9096           ! PC_RefSpd        - Desired (reference) HSS speed for pitch controller, [rad/s]
0.0                ! PC_FinePit       - Below-rated pitch angle set-point, [rad]
70.16224           ! VS_MinOMSpd      - Minimum generator speed, [rad/s]
43093.51876        ! VS_RtTq          - Rated torque, [Nm]
1                  ! VS_ControlMode   - {0: constant torque, 1: constant power}
97.0               ! WE_GearboxRatio  - Gearbox ratio, [-]
"rotor table.txt"  ! PerfFileName     - File containing rotor performance tables
"""


@pytest.fixture
def deck(tmp_path):
    """The embedded deck in a folder whose name has a blank, with a controller as ServoDyn names
    it.
    """
    folder = tmp_path / "my turbine"
    shutil.copytree(OC4 / "input", folder)
    fst = folder / "oc4.fst"
    text = fst.read_text()
    for name, value in (("CompServo", "1"), ("CompAero", "2"), ("ServoFile", '"ServoDyn.dat"')):
        text, count = re.subn(rf"(?m)^\s*\S+(\s+{name}\s)", rf"{value}\1", text)
        assert count == 1, name
    fst.write_text(text)
    (folder / "ServoDyn.dat").write_text('---- ServoDyn ----\nTest\n"DISCON.IN"  DLL_InFile  - x\n')
    (folder / "DISCON.IN").write_text(ROSCO)
    (folder / "rotor.txt").rename(folder / "rotor table.txt")
    return fst


def test_rotor_table_through_the_controller(deck, tmp_path):
    """Operation of the NREL 5 MW turbine from its generator's speeds: 12.1 and 6.9 rpm, 5.297 MW,
    rated at 11.4 m/s.
    """
    path, notes = write_deck_study(deck, tmp_path / "study")
    case = load(path)
    assert case.deck.resolve() == deck.resolve()
    assert case.rotor.path.name == "rotor table.txt"
    assert case.rotor.rated_speed * 30 / np.pi == pytest.approx(12.1, rel=1e-4)
    assert case.rotor.minimum_speed * 30 / np.pi == pytest.approx(6.907, rel=1e-3)
    assert case.rotor.rated_power == pytest.approx(5.2966e6, rel=1e-4)
    speeds = [s.wind_speed for s in case.cases if s.wind_speed > 0]
    assert len(speeds) == 3
    # states are at steps of 0.5 m/s; the table's own largest power coefficient shifts rated a
    # little
    assert speeds[1] == pytest.approx(11.4, abs=0.6)
    assert any("DISCON.IN" in note for note in notes)


def test_the_first_state_has_no_wind(deck, tmp_path):
    """Natural periods start with the floater in calm air, also for a deck with wind (11 m/s)."""
    deck.write_text(re.sub(r"(?m)^\s*0(\s+CompInflow\s)", r"1\1", deck.read_text()))
    case = load(write_deck_study(deck, tmp_path / "study")[0])
    assert [s.wind_speed for s in case.cases[:2]] == [0.0, 11.0]


@pytest.mark.slow
def test_linearisations_beside_the_deck(deck, tmp_path):
    """Files of several wind speeds and of one module in folders beside the deck: grouped by their
    headers, the module's left out.
    """
    shutil.copytree(OC4 / "linearisation", deck.parents[1] / "linearisation")
    shutil.copytree(deck.parent, deck.parents[1] / "input")  # their decks name its files
    fst = deck.parents[1] / "linearisation" / "turbine" / "own.fst"
    fst.write_text(re.sub(r'"(?=[A-Z]\w+\.dat")', '"../../input/', deck.read_text()))
    shutil.copy(fst.parent / "U08" / "m.1.lin", fst.parent / "U08" / "m.1.ED.lin")
    path, _ = write_deck_study(fst, tmp_path / "study")
    case = load(path)
    assert [e.wind_speed for e in case.linearisations] == [0.0, 8.0, 11.0, 11.4, 14.0, 18.0, 24.0]
    assert [len(e.files) for e in case.linearisations] == [1, *[12] * 6]
    assert case.rotor is None
    assert case.thrust_table is not None
    assert {s.wind_speed for s in case.cases} >= {8.0, 14.0, 24.0}
    assert assemble_study(case, speeds=[8.0, 12.0]).at(12.0).mean.offset[0] > 5  # thrust near rated


@pytest.mark.extended
def test_linearisations_replace_the_controller_only_on_request(tmp_path):
    fst = shutil.copytree(OC4 / "input", tmp_path / "input") / "operating.fst"
    files = shutil.copytree(OC4 / "linearisation/turbine/U11", fst.parent / "lin")
    path, notes = write_deck_study(fst, tmp_path / "kept")
    assert not load(path).linearisations
    assert any("--files" in note for note in notes)
    path, notes = write_deck_study(fst, tmp_path / "replaced", files)
    assert load(path).wind_speeds == (11.0,)
    assert any("controller is not used" in note for note in notes)


@pytest.mark.slow
def test_command_and_run(deck, tmp_path):
    runner = CliRunner()
    made = runner.invoke(app, ["init", str(tmp_path / "study"), "--deck", str(deck), "--json"])
    assert made.exit_code == 0, made.output
    study = json.loads(made.stdout)["study"]
    out = ["--no-figures", "--json", "-o", str(tmp_path / "out")]
    done = runner.invoke(app, ["run", study, *out])
    assert done.exit_code == 0, done.output
    states = json.loads(done.stdout)["states"]
    assert any(s["mean_offset"]["surge"] > 5 for s in states.values())  # thrust at rated


def test_a_study_is_not_overwritten(deck, tmp_path):
    write_deck_study(deck, tmp_path / "study")
    with pytest.raises(FowtioError, match="exists; name another folder"):
        write_deck_study(deck, tmp_path / "study")
