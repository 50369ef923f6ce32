"""`fowtio linearise` with OpenFAST, against linearisations that were trimmed by hand."""

import json
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import steady_case
from fowtio.atomic import program_log
from fowtio.formats.openfast.edit import map_rows, set_values
from fowtio.formats.openfast.input import read_input
from fowtio.resources import case_folder
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.study_file import LinearisationEntry
from fowtio_model.conventions import PLATFORM_DOFS
from tests.support import ROOT
from tests.support.models import shared_model, with_matrices

SPAR = ROOT / "validation/scorecard/spar_5mw"
needs_openfast = pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is missing")


@pytest.fixture
def deck(oc4_folder, tmp_path):
    return shutil.copytree(oc4_folder / "input", tmp_path / "input") / "oc4.fst"


def modes(files):
    found = fowtio.mbc(files).points[0].modes
    return (dict(zip(found.names, v, strict=True)) for v in (found.frequency, found.damping_ratio))


@pytest.mark.extended
def test_wrong_arguments_are_reported_together(cli, deck, tmp_path):
    options = ("--program", sys.executable, "-o", tmp_path / "out")
    done = cli("linearise", deck, "--wind-speeds=-1,0,0", "--blade-pitches", "3", *options)
    assert done.code == 1
    assert all(text in done.err for text in ("zero or positive", "twice", "found 0 and 1"))
    assert not (tmp_path / "out").exists()
    assert "--set UAMode: no such" in cli("linearise", deck, "--set", "UAMode=4", *options).err


@pytest.mark.skipif(sys.platform == "win32", reason="Windows has no flock")
def test_a_run_waits_for_the_program_of_a_killed_one(tmp_path):
    with program_log(tmp_path, "run.log") as stream:
        orphan = subprocess.Popen(
            ["sh", "-c", "sleep 0.3; touch last"], cwd=tmp_path, stdout=stream
        )
    with orphan, program_log(tmp_path, "run.log"):
        assert (tmp_path / "last").exists()


def test_tendons_are_not_linearised_by_map(tmp_path):
    deck = next(case_folder("mit_tlp").rglob("*.fst"))
    with pytest.raises(fowtio.ModelError, match="would slacken"):
        fowtio.linearise(deck, tmp_path, [0], program=sys.executable)


@pytest.mark.extended
def test_input_of_a_deck_with_strip_theory_and_moordyn(deck, tmp_path):
    """Python stands in for OpenFAST and fails, which leaves the input in the hidden folder."""
    hydrodyn, strip = deck.with_name("HydroDyn.dat"), {"PropPot": "False", "MHstLMod": "1"}
    text = map_rows(
        hydrodyn.read_text(), lambda r: strip if "PropPot" in r and r["MemberID"] == "25" else {}
    )
    hydrodyn.write_text(text)
    with pytest.raises(fowtio.ModelError, match=r"U00: python.* failed"):
        fowtio.linearise(deck.with_name("moordyn.fst"), tmp_path, [0], program=sys.executable)
    written = fowtio.read_deck(tmp_path / ".U00/main.fst")
    members = read_input(written.hydrodyn.path).table("NMembers")
    assert written.mooring_path.name == "MAP.dat"
    assert not written.has_drag
    assert read_input(written.elastodyn.path).integer("NBlGages") == 0
    assert members.column("MHstLMod")[-1] == "2"
    assert members.numbers("MDivSize").min() >= 3


@pytest.mark.extended
def test_coupled_points_keep_their_weight_and_buoyancy_with_map(deck, tmp_path):
    """MAP++ ignores both, so the deck that is linearised must carry them elsewhere."""
    moordyn, deck = deck.with_name("MoorDyn.dat"), deck.with_name("moordyn.fst")
    text = moordyn.read_text().replace("35.393    -14.0   0     0", "35.393  -14.0  2e4  60")
    moordyn.write_text(text)
    with pytest.raises(fowtio.ModelError, match=r"U00: python.* failed"):
        fowtio.linearise(deck, tmp_path, [0], program=sys.executable)
    found, expected = (
        fowtio.analyse(fowtio.build(each), [steady_case(0.0)]).points[0]
        for each in (tmp_path / ".U00/main.fst", deck)
    )
    # 41 t of net buoyancy lift the floater by 0.1 m, and heel it by half a degree.
    assert expected.mean.offset[2] > 0.08
    assert found.mean.offset[2:5] == pytest.approx(expected.mean.offset[2:5], rel=0.01)
    assert found.modes.frequency_infinite[:6] == pytest.approx(
        expected.modes.frequency_infinite[:6], rel=0.002
    )


@needs_openfast
@pytest.mark.slow
def test_parked_floater_is_resumed_and_invalidated(cli, deck, oc4_folder, tmp_path, monkeypatch):
    def run(*options):
        done = cli("linearise", deck, "-o", tmp_path / "lin", "--json", *options)
        return done.code, json.loads(done.out or "{}")

    code, data = run()
    (point,) = data["operating_points"]
    assert (code, point["reused"], point["trim"]["converged"]) == (0, False, True)
    assert ("RdtnMod", "1", "0") in {(c["name"], c["old"], c["new"]) for c in data["deck_changes"]}
    frequency, damping = modes(point["files"])
    expected, expected_damping = modes(oc4_folder / "linearisation/parked")
    assert frequency == pytest.approx(expected, rel=2e-3)  # single against double precision
    assert damping == pytest.approx(expected_damping, abs=1e-4)  # Twr_Kdmp must not enter
    assert run("--set", "NumBl=7")[0] == 1  # a failed run loses nothing
    assert run()[1]["operating_points"][0]["reused"]
    structure = deck.with_name("ElastoDyn.dat")
    structure.write_text(set_values(structure.read_text(), {"NacMass": "250000"}))
    monkeypatch.setattr("fowtio.openfast.linearisation.trim.MAX_ITERATIONS", 1)
    code, data = run("--set", "PtfmMass=1.3e7")  # fowtio's start is now 1.2 m too low
    assert (code, data["alerts"][0]["code"]) == (3, "trim")
    structure.write_text(set_values(structure.read_text(), {"NacMass": "240000"}))
    assert not run("--set", "PtfmMass=1.3e7")[1]["operating_points"][0]["reused"]


@needs_openfast
@pytest.mark.slow
@pytest.mark.parametrize("system", ["whole", pytest.param("turbine", marks=pytest.mark.slow)])
def test_study_of_the_files_equals_the_model_of_the_deck(deck, tmp_path, system):
    deck = deck.with_name("operating.fst")
    made = fowtio.linearise(deck, tmp_path / "lin", [18], azimuths=2, system=system)
    trim = made.points[0].trim
    assert trim.converged
    # Jonkman et al. (2009), with rigid blades on land
    assert np.degrees(trim.blade_pitch) == pytest.approx(14.92, abs=0.3)
    assert trim.generator_torque == pytest.approx(43093.55, rel=1e-3)
    case = fowtio.LoadCase(
        name="a", wind_speed=18, turbulence=None, sea=fowtio.SeaState(kind="still")
    )
    theirs = assemble_study(fowtio.load(deck), cases=[case]).points[0]
    with_blades = assemble_study(fowtio.load(made.study), cases=[case]).points[0]
    assert with_blades.modes.frequency == pytest.approx(theirs.modes.frequency, rel=0.01)
    assert with_blades.mean.offset[[0, 4]] == pytest.approx(theirs.mean.offset[[0, 4]], rel=0.02)
    ours = assemble_study(with_matrices(fowtio.load(made.study)), cases=[case]).points[0]
    assert any("linearisation" in str(note) for note in ours.notes)
    # fowtio's blade-element model is within 1.3 % of OpenFAST.
    assert ours.mean.offset[[0, 4]] == pytest.approx(theirs.mean.offset[[0, 4]], rel=0.02)
    below_blades = slice(9)  # the modes of platform, rotor speed and tower
    expected = theirs.modes.frequency[below_blades]
    assert ours.modes.frequency[below_blades] == pytest.approx(expected, rel=0.01)


@needs_openfast
@pytest.mark.slow
def test_a_clamped_tower_has_its_frequency_on_land(deck, tmp_path):
    made = fowtio.linearise(deck, tmp_path / "lin", [0], system="clamped")
    frequency, _ = modes(made.files)
    model = fowtio.build(deck)
    clamped = replace(model, dofs=tuple(dof for dof in model.dofs if dof not in PLATFORM_DOFS))
    expected = clamped.modes().to_pandas().frequency["tower_fa1"]
    assert not frequency.keys() & set(PLATFORM_DOFS)
    # The structural model of fowtio is within 1 % of ElastoDyn.
    assert frequency["tower_fa1"] / (2 * np.pi) == pytest.approx(expected, rel=0.01)


def spar_of_new_files(folder, wind_speed, locked, **overrides):
    """Linearise the spar of the scorecard, and return its study without a deck with those files."""
    overrides |= dict.fromkeys(locked.split(), False)
    made = fowtio.linearise(SPAR / "study.fowt", folder, [wind_speed], overrides=overrides)
    alone = [shutil.copy(file, folder) for file in made.files]  # without the deck beside them
    entry = LinearisationEntry(wind_speed=wind_speed, files=tuple(map(Path, alone)))
    return replace(fowtio.load(SPAR / "files.fowt"), linearisations=(entry,), cases=())


@needs_openfast
@pytest.mark.slow
def test_without_elastodyn_the_files_give_the_inertia_of_the_drivetrain(tmp_path):
    rigid_rotor = "FlapDOF1 FlapDOF2 EdgeDOF DrTrDOF YawDOF"
    study = spar_of_new_files(tmp_path, 18.0, rigid_rotor)
    model = fowtio.build(replace(study, parts=replace(study.parts, elastodyn=None)))
    # NREL/TP-500-38060, tables 1-1 and 5-1; the blades of the deck differ by less than 1 %.
    assert model.drivetrain.gear_ratio == 97
    assert model.drivetrain.generator_inertia * 97**2 == pytest.approx(38759227 + 5025500, rel=0.01)
    case = steady_case(18.0)
    found, expected = (
        fowtio.analyse(each, [case])[0].statistics
        for each in (model, shared_model(SPAR / "study.fowt"))
    )
    for name in ("PtfmSurge", "PtfmPitch", "RotSpeed", "GenPwr"):  # the limit without a deck
        assert found[name].mean == pytest.approx(expected[name].mean, rel=0.05), name


@needs_openfast
@pytest.mark.slow
def test_files_with_a_rigid_tower_and_no_mass_matrix_give_the_periods_of_the_deck(tmp_path):
    """Nothing in them reveals the masses below the tower, so their modules decide."""
    rigid = "FlapDOF1 FlapDOF2 EdgeDOF DrTrDOF YawDOF TwFADOF1 TwFADOF2 TwSSDOF1 TwSSDOF2"
    study = spar_of_new_files(tmp_path, 0.0, rigid, LinInputs=1)
    found, expected = (
        fowtio.build(replace(each, dofs=PLATFORM_DOFS)).modes().to_pandas().period
        for each in (
            replace(study, parts=replace(study.parts, controller=None)),
            fowtio.load(SPAR / "study.fowt"),
        )
    )
    for name in PLATFORM_DOFS:  # the structural model of fowtio is within 1 % of ElastoDyn
        assert found[name] == pytest.approx(expected[name], rel=0.01), name
