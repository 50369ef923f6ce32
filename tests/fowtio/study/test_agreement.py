"""`init --files` compares its study with the linearisations. The bundled decks give the values."""

import json
import math
import re
import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.mooring.moordyn import write_moordyn
from fowtio.formats.openfast.edit import set_channels
from fowtio.resources import case_folder
from fowtio.results.checks.hull import draft
from fowtio.results.report.agreement import study_agreement
from fowtio.study import from_files, linearised_floater
from fowtio.study.estimates import Sourced, depth_of_moorings
from fowtio.study.from_files import write_files_study
from fowtio.study.turbine.linearised.counterpart import Counterpart
from fowtio_model.hydro.drag.elements import no_drag
from fowtio_model.turbine.linearisation.load_inputs import TOWER_BASE_LOADS
from tests.support.folders import change, flat_copy
from tests.support.locked_linearisations import copy_deck, linearise, stored_linearisation
from tests.support.models import shared_model
from tests.support.qtf_samples import out_text
from validation.tools.third_party import SHARED

OC4, SPAR = case_folder("oc4_deepcwind"), case_folder("oc3_spar")
IN_WIND = SPAR.parent / "scorecard/spar_5mw/linearisation/undeflected/main.1.lin"
needs_openfast = pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is missing")


def folder_of(tmp_path, *files):
    for file in files:
        flat_copy(file, tmp_path / "files")
    return tmp_path / "files"


@pytest.fixture
def spar(tmp_path):
    """The spar's linearisation, coefficients, ElastoDyn's files, and MoorDyn's without WtrDpth."""
    folder = folder_of(tmp_path, SPAR / "input/ElastoDyn.dat", SPAR / "input/hydro/oc3")
    (folder / "main.1.lin").write_bytes(stored_linearisation("spar", ""))
    lines = write_moordyn(shared_model(SPAR / "input/oc3.fst").mooring, folder / "MoorDyn.dat")
    lines.write_text(re.sub(r".*WtrDpth.*\n", "", lines.read_text()))
    return folder


def differences(study):
    (comparison,) = study_agreement(study).comparisons
    return {(value.quantity, value.of): value.entries for value in comparison.differences}


@pytest.mark.slow
def test_anchors_give_the_depth_and_the_files_all_else(spar, tmp_path, cli):
    shutil.copy(IN_WIND, spar)  # whose hull has no drag
    done = cli("init", tmp_path, "--files", spar, "--json")
    assert done.code == 0
    (comparison,) = json.loads(done.out)["comparisons"]
    assert {value["quantity"] for value in comparison["values"]} >= {"period", "position"}

    model, deck = fowtio.build(tmp_path / "study.fowt"), shared_model(SPAR / "input/oc3.fst")
    assert model.depth == 320
    assert model.modes().to_pandas().period["yaw"] == pytest.approx(1 / 0.121, rel=0.01)  # OC3
    # The study has three digits.
    assert model.additional.stiffness == pytest.approx(deck.additional.stiffness, rel=0.005)
    assert model.additional.damping == pytest.approx(deck.additional.damping, rel=0.005)


def test_a_mooring_file_that_leaves_its_anchors_to_the_deck_gives_no_depth(tmp_path):
    assert depth_of_moorings(SPAR / "input/MAP.dat") is None
    numbers = tmp_path / "MAP.dat"
    numbers.write_text((SPAR / "input/MAP.dat").read_text().replace(" depth ", " -320 "))
    assert depth_of_moorings(numbers).value == 320


def test_the_level_springs_of_a_model_test_give_no_depth(tmp_path):
    springs = tmp_path / "MAP.dat"
    springs.write_text((SPAR / "input/MAP.dat").read_text().replace(" depth ", " -70 "))
    assert depth_of_moorings(springs) is None


def test_the_listing_of_wamit_gives_volume_and_depth(tmp_path):
    deck = shared_model(SPAR / "input/oc3.fst")
    folder = folder_of(tmp_path, SPAR / "input/hydro/oc3", SPAR / "input/MAP.dat")
    hull = {"volume": deck.hydro.volume, "centre_of_buoyancy": np.array([0, 0, -62.07])}
    hydro = replace(read_hydro(folder / "oc3.1"), depth=deck.depth, **hull)
    (folder / "oc3.out").write_text(out_text(hydro))
    study, _ = write_files_study(folder, tmp_path)
    assert re.search(r"8029.2.* HydroVolume .* oc3.out", study.read_text(), re.MULTILINE)
    assert re.search(r"^320 +WtrDpth .* oc3.out", study.read_text(), re.MULTILINE)


@pytest.mark.reference("decks")
def test_the_anchors_of_feamooring_give_the_depth():
    deck = fowtio.read_deck(SHARED / "decks/fastv8_certtest/Test23.fst")
    assert depth_of_moorings(deck.mooring_path).value == deck.depth


def test_the_coefficients_alone_give_the_draft_of_a_spar_with_a_neck():
    deck = shared_model(SPAR / "input/oc3.fst")
    bare = replace(deck, drag=no_drag(), source=None)
    assert draft(bare) == pytest.approx(120.0, rel=0.05)  # OC3; vertical walls would need 242 m


def without_result(*_, **__):
    return np.zeros((6, 6))


FAULTS = {  # the function of the inference, its faulty form, and what the comparison must name
    "stiffness": (
        (linearised_floater, "additional_stiffness", without_result),
        ("period", "yaw", "AddCLin"),
    ),
    "damping": (
        (linearised_floater, "additional_damping", without_result),
        ("damping ratio", "heave", "AddBLin"),
    ),
    "volume": (
        (Counterpart, "missing_lift", property(lambda both: both.excess.force[2] + 1e5)),
        ("position", "heave", "HydroVolume"),
    ),
    "depth": (
        (from_files, "depth_of_moorings", lambda path: Sourced(325.0, "a fault")),
        ("tension", "line 1", "WtrDpth"),
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("fault", FAULTS)
def test_a_fault_of_the_inference_is_found_and_named(fault, spar, tmp_path, cli, monkeypatch):
    planted, (quantity, of, entry) = FAULTS[fault]
    monkeypatch.setattr(*planted)
    assert cli("init", tmp_path, "--files", spar).code == 3
    assert entry in differences(tmp_path / "study.fowt")[quantity, of]


@pytest.mark.extended
def test_check_repeats_the_comparison_and_gives_the_missing_matrix(spar, tmp_path, cli):
    study, _ = write_files_study(spar, tmp_path)
    study.write_text(re.sub(r".* AddCLin .*\n", "", study.read_text()))
    document = json.loads(cli("check", study, "--json").out)
    assert "other_floater" in {alert.get("kind") for alert in document["alerts"]}
    missing = document["comparisons"][0]["additions"]["AddCLin"]
    assert missing[5][5] == pytest.approx(9.834e7, rel=0.005)


@pytest.mark.slow
def test_the_file_of_another_tower_is_found(spar, tmp_path):
    change(spar / "ElastoDyn_Tower.dat", AdjFASt=1.08)
    assert ("period", "tower_fa1") in differences(write_files_study(spar, tmp_path)[0])


@pytest.mark.slow
def test_the_torsion_is_right_and_flagged_without_its_output(tmp_path):
    """The deck's turbine has 2.5e7 kg m² in yaw, a five-hundredth of the platform's."""
    files = (
        OC4 / "linearisation/parked/main.1.lin",
        OC4 / "input/MAP.dat",
        OC4 / "input/hydro/oc4",
    )
    study, _ = write_files_study(folder_of(tmp_path, *files), tmp_path)
    sea = fowtio.SeaState(significant_height=4.0, peak_period=8.0, heading=math.radians(30))
    case = fowtio.LoadCase(name="oblique", wind_speed=0.0, turbulence=None, sea=sea)
    deck = shared_model(OC4 / "input/oc4.fst")
    model = replace(fowtio.build(study), drag=deck.drag)
    found, expected = (fowtio.analyse(m, [case])[0].statistics["TwrBsMzt"] for m in (model, deck))
    assert found.std == pytest.approx(
        expected.std, rel=0.1
    )  # the estimate's error for this turbine
    assert [alert.kind for alert in study_agreement(study).alerts] == ["yaw_inertia"]


@pytest.mark.slow
@needs_openfast
@pytest.mark.parametrize(
    ("locked", "start"),
    [("", {"PtfmPitch": 5}), ("", {"PtfmHeave": -2.4}), ("Sw R Y", {"PtfmRoll": -2})],
)
def test_the_state_of_the_linearisation_changes_no_value(locked, start, tmp_path):
    deck = copy_deck(tmp_path / "deck", "spar", locked)
    change(deck.with_name("ElastoDyn.dat"), **start)
    files = [deck.with_name(name) for name in ("ElastoDyn.dat", "MAP.dat")]
    folder = folder_of(tmp_path, linearise(deck), deck.parent / "hydro/oc3", *files)
    study, _ = write_files_study(folder, tmp_path)
    assert study_agreement(study).holds

    model, expected = fowtio.build(study), fowtio.build(deck)
    assert model.hydro.volume == pytest.approx(expected.hydro.volume, abs=0.5)  # 1.5 cm of draft
    springs = np.array(expected.additional.stiffness)
    springs[5, 5] *= not locked  # a locked yaw shows no spring
    assert model.additional.stiffness == pytest.approx(springs, rel=0.01)


@pytest.mark.extended
@needs_openfast
def test_the_folder_of_linearise_gives_the_deck_wherever_it_is(tmp_path, cli):
    deck = flat_copy(SPAR / "input/oc3.fst", tmp_path / "deck")
    expected = fowtio.build(deck)
    fowtio.linearise(deck, tmp_path / "lin", [0.0])
    shutil.rmtree(deck.parent)
    moved = (tmp_path / "lin").rename(tmp_path / "moved")

    document = json.loads((done := cli("init", tmp_path, "--files", moved, "--json")).out)
    assert (done.code, document["alerts"]) == (0, [])
    model = fowtio.build(tmp_path / "study.fowt")
    assert model.drag.factor == pytest.approx(expected.drag.factor)
    assert model.modes().to_pandas().period.values == pytest.approx(
        expected.modes().to_pandas().period.values
    )
    assert not fowtio.load(tmp_path / "study.fowt").references  # the trim is no record


def of_linearised_deck(deck, tmp_path, *files):
    """Return the model of the study for a deck's linearisation, moorings and coefficients."""
    elastodyn = deck.with_name("ElastoDyn.dat")
    elastodyn.write_text(set_channels(elastodyn.read_text(), TOWER_BASE_LOADS))
    files = [deck.with_name(name) for name in ("MAP.dat", *files)]
    folder = folder_of(tmp_path, linearise(deck, inputs=2), deck.parent / "hydro/oc3", *files)
    study, _ = write_files_study(folder, tmp_path)
    assert study_agreement(study).holds
    return fowtio.build(study)


@pytest.mark.slow
@needs_openfast
@pytest.mark.parametrize("files", [(), ("HydroDyn.dat",)])
def test_the_platform_is_found_about_any_reference_point(files, tmp_path):
    deck = copy_deck(tmp_path / "deck", "spar", "")
    change(deck.with_name("ElastoDyn.dat"), PtfmRefzt=-5, PtfmXZIner=2e8, PtfmYaw=2)
    change(deck.with_name("HydroDyn.dat"), PtfmRefzt=-2 if files else 0)
    model, expected = of_linearised_deck(deck, tmp_path, *files), fowtio.build(deck)
    assert model.reference_point == pytest.approx([0, 0, -5], abs=0.02)
    assert model.platform.centre == pytest.approx(expected.platform.centre, abs=0.02)
    assert model.platform.inertia[0, 2] == pytest.approx(expected.platform.inertia[0, 2], rel=0.02)
    assert model.additional.stiffness == pytest.approx(expected.additional.stiffness, rel=0.01)


@pytest.mark.extended
@needs_openfast
def test_a_free_nacelle_without_elastodyn_gives_the_periods(tmp_path):
    deck = copy_deck(tmp_path / "deck", "spar", "")
    change(deck.with_name("ElastoDyn.dat"), YawDOF=True)
    found, expected = (m.modes() for m in (of_linearised_deck(deck, tmp_path), fowtio.build(deck)))
    periods = [modes.to_pandas().period[["pitch", "yaw"]].values for modes in (found, expected)]
    assert periods[0] == pytest.approx(periods[1], rel=0.02)
