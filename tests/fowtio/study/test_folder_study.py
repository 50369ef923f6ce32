"""`fowtio init --files` writes a study that runs. The bundled decks give the right values."""

import re
import shutil
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest

import fowtio
from fowtio.alerts import Alert
from fowtio.analysis.load_case_points import steady_case
from fowtio.errors import FowtioError
from fowtio.formats.deck.coverage.entries import omissions
from fowtio.formats.openfast.edit import set_values
from fowtio.resources import case_folder
from fowtio.study.from_files import write_files_study
from fowtio_model.values import differences
from tests.support.folders import change, flat_copy
from tests.support.models import shared_model
from validation.tools.third_party import SHARED

OC4, SPAR = case_folder("oc4_deepcwind"), case_folder("oc3_spar")
MODULES = ("MAP", "ElastoDyn", "ElastoDyn_Tower", "ElastoDyn_Blade", "HydroDyn", "SeaState")


def folder_of(tmp_path, case, *patterns, modules=MODULES):
    folder = tmp_path / "files"
    folder.mkdir()
    for pattern in (*(f"input/{name}.dat" for name in modules), "input/hydro/*", *patterns):
        for file in case.glob(pattern):
            shutil.copy(file, folder)
    return folder


@pytest.mark.slow
def test_the_files_of_oc4_give_its_floater(tmp_path):
    folder = folder_of(tmp_path, OC4, "linearisation/turbine/parked/*.lin")
    path, _ = write_files_study(folder, tmp_path)
    model, deck = fowtio.build(path), shared_model(OC4 / "input/oc4.fst")
    # No file states the depth. 0.5 m of it changes the tensions by 1 %.
    assert model.depth == pytest.approx(200, abs=0.5)
    assert model.platform.inertia == pytest.approx(deck.platform.inertia)
    assert model.drag.factor == pytest.approx(deck.drag.factor)
    assert re.search(r"WtrDpth .*; from the balance", path.read_text())


@pytest.mark.extended
def test_a_depth_that_the_balance_contradicts_is_asked_for(tmp_path):
    folder = folder_of(tmp_path, OC4, "linearisation/turbine/parked/*.lin")
    elastodyn = folder / "ElastoDyn.dat"
    elastodyn.write_text(re.sub(r"\S+(?= +PtfmMass )", "1.3e7", elastodyn.read_text()))
    path, _ = write_files_study(folder, tmp_path)
    assert re.findall(r"UNKNOWN +(\w+)", path.read_text()) == ["WtrDpth"]


def test_two_floaters_are_not_mixed(tmp_path):
    folder = folder_of(tmp_path, OC4)
    shutil.copy(SPAR / "input/HydroDyn.dat", folder / "spar.dat")
    with pytest.raises(FowtioError, match="one floater"):
        write_files_study(folder, tmp_path)
    assert not (tmp_path / "study.fowt").exists()


def test_the_platform_follows_from_a_linearisation(tmp_path):
    folder = folder_of(tmp_path, OC4, "linearisation/parked/main.1.lin", modules=["MAP"])
    text = write_files_study(folder, tmp_path)[0].read_text()

    def value(name):
        return np.array(re.search(rf'(?m)^"?([^"\n]*?)"? +{name} ', text)[1].split(), float)

    assert value("PtfmMass") == pytest.approx(1.3473e7, rel=1e-4)
    assert value("PtfmCM") == pytest.approx([0, 0, -13.46], abs=0.02)
    # The file lacks the outputs that give the turbine's inertia in roll and yaw.
    assert value("PtfmIner") == pytest.approx([6.827e9, 6.827e9, 1.226e10], rel=0.005)


@pytest.mark.extended
@pytest.mark.parametrize(
    ("case", "patterns"),
    [
        (OC4, ["linearisation/turbine/parked/*.lin", "reference/wn7_s[12].outb"]),
        (SPAR, ["fast7/without_water/*.lin", "reference/decay_pitch.outb"]),
    ],
    ids=["oc4", "spar"],
)
@pytest.mark.ci_cases("spar")
def test_a_folder_becomes_a_passed_validation(tmp_path, cli, case, patterns):
    assert cli("init", tmp_path, "--files", folder_of(tmp_path, case, *patterns)).code == 0
    found = cli("validate", tmp_path / "study.fowt", "-o", tmp_path / "out", "--no-figures")
    assert found.code == 0
    assert "Validation: pass" in found.out


@pytest.fixture
def primary(tmp_path):
    """The deck with MoorDyn in a folder of its own, beside a MAP++ file."""
    flat_copy(OC4 / "input/MAP.dat", tmp_path / "files")
    path = flat_copy(OC4 / "input/moordyn.fst", tmp_path / "files")
    change(path.with_name("SeaState.dat"), WtrDpth=200, WtrDens=1025)
    return path


def written(primary):
    """Return the text of the study for the folder of a primary file, and its warnings by code."""
    path, notes = write_files_study(primary.parent, primary.parents[1])
    warnings = {note.code: note.message for note in notes if isinstance(note, Alert)}
    return path.read_text("utf-8"), warnings


def named(text, name):
    return re.search(rf"(?m)^\"?(?:files/)?(\S+?)\"? +{name} ", text)[1]


def with_map(primary, name="a.fst"):
    other = shutil.copyfile(primary, primary.with_name(name))
    return change(other, CompMooring=1, MooringFile='"MAP.dat"')


def test_the_primary_file_of_the_records_comes_first(primary):
    with_map(primary)
    shutil.copyfile(OC4 / "reference/decay_heave.outb", primary.with_suffix(".outb"))
    text, warnings = written(primary)
    assert (named(text, "Deck"), warnings) == ("moordyn.fst", {})


def test_the_primary_file_of_the_linearisations_comes_first(primary):
    other = with_map(primary, "z.fst")
    shutil.copyfile(OC4 / "linearisation/parked/main.1.lin", other.with_suffix(".1.lin"))
    text, warnings = written(primary)
    assert (named(text, "MooringFile"), warnings) == ("MAP.dat", {})


@pytest.mark.parametrize("undecide", [with_map, Path.unlink])
def test_an_undecided_choice_names_both_files(primary, undecide):
    undecide(primary)
    _, warnings = written(primary)
    assert {"MAP.dat", "MoorDyn.dat"} <= set(re.findall(r"\w+\.dat", warnings["file_choice"]))


def test_old_copies_and_echoes_decide_nothing(primary):
    primary.unlink()
    for name in ("A.MAP.sum", "A.MD.ech", "MAP.dat.bak"):
        shutil.copyfile(primary.with_name("MAP.dat"), primary.with_name(name))
    primary.with_name("MoorDyn.dat").rename(primary.with_name("MoorDyn - Copy.dat"))
    text, warnings = written(primary)
    assert (named(text, "MooringFile"), warnings) == ("MAP.dat", {})


def test_an_unreadable_file_is_named_and_not_replaced(primary):
    moordyn = primary.with_name("MoorDyn.dat")
    moordyn.write_text(moordyn.read_text()[:600])
    text, warnings = written(primary)
    assert named(text, "MooringFile") == "UNKNOWN"
    assert str(moordyn) in warnings["unreadable_file"]


@pytest.mark.parametrize("remnant", ["1.2e7", 'old.dat"', "(was 1.2e7)", "!0"])
def test_a_remnant_before_a_name_is_ignored_as_in_openfast(primary, remnant):
    primary.unlink()
    elastodyn = primary.with_name("ElastoDyn.dat")
    elastodyn.write_text(elastodyn.read_text().replace(" PtfmMass ", f" {remnant} PtfmMass "))
    assert fowtio.read(elastodyn).structure.platform.mass == pytest.approx(1.3473e7)


@pytest.mark.slow
def test_the_modules_mean_the_same_without_their_deck(primary, tmp_path):
    shutil.copyfile(OC4 / "input/second_order.12d", primary.with_name("oc4.12d"))
    change(primary.with_name("HydroDyn.dat"), DiffQTF=12, ExctnDisp=1, RdtnMod=0, PtfmCOBxt=0.1)
    change(primary.with_name("SeaState.dat"), WvHiCOffD=0.4, WaveStMod=1, CurrMod=1, CurrDIV=0.5)
    change(primary.with_name("ElastoDyn.dat"), PtfmYDOF=False, PtfmYaw=2)
    deck = fowtio.build(primary)
    primary.unlink()
    written(primary)
    model = fowtio.build(tmp_path / "study.fowt")
    assert differences(replace(model, source=None), replace(deck, source=None)) == []
    assert model.drift.band[1] == 0.4
    assert {entry.name for entry in omissions(model.source.inputs)} >= {"ExctnDisp", "WaveStMod"}


def test_a_primary_file_with_other_water_is_a_rival(primary):
    change(shutil.copyfile(primary, primary.with_name("a.fst")), Gravity=9.7)
    assert "Gravity" in written(primary)[1]["file_choice"]


def test_files_that_name_other_files_are_rivals(primary):
    for name in (primary.name, "MAP.dat"):
        primary.with_name(name).unlink()
    flat_copy(next((SPAR / "input/hydro").glob("*.1")).with_suffix(""), primary.parent / "spar")
    (radiation,) = primary.parent.glob("spar/*.1")
    other = shutil.copyfile(primary.with_name("HydroDyn.dat"), primary.with_name("Other.dat"))
    change(other, PotFile=f'"spar/{radiation.stem}"')
    assert "Other.dat" in written(primary)[1]["file_choice"]


@pytest.mark.parametrize("source", ["input/ServoDyn.dat", "linearisation/parked/main.1.lin"])
def test_a_fragment_is_named_and_stops_nothing(primary, source):
    fragment = primary.with_name(Path(source).name)
    fragment.write_bytes((OC4 / source).read_bytes()[:900])
    text, warnings = written(primary)
    assert named(text, "Deck") == primary.name
    assert "LinFiles" not in text
    assert fragment.name in warnings["unreadable_file"]


@pytest.mark.reference("decks")
def test_addclin_of_an_old_deck_includes_the_ballast_as_its_file_does():
    model = fowtio.build(SHARED / "decks/fastv8_certtest/Test25.fst")
    assert model.value("AddCLin.4.4") == pytest.approx(1451298897)
    same = model.with_value("AddCLin.4.4", 1451298897)
    assert same.additional.stiffness == pytest.approx(model.additional.stiffness)


@pytest.mark.extended
def test_a_moved_blade_is_found_and_a_controller_that_is_off_is_not_used(tmp_path):
    folder = shutil.copytree(OC4 / "input", tmp_path / "files")
    for other in set(folder.glob("*.fst")) - {folder / "operating.fst"}:
        other.unlink()
    change(folder / "operating.fst", CompServo=0, InflowFile='"lost"', MooringFile='"lost"')
    aerodyn = folder / "AeroDyn.dat"
    aerodyn.write_text(re.sub(r'"(\S+" +ADBlFile)', r'"../elsewhere/\1', aerodyn.read_text()))
    model = fowtio.build(write_files_study(folder, tmp_path)[0])
    assert model.aerodynamics is not None
    assert model.controller is None


@pytest.fixture
def linearised_spar(tmp_path):
    """A folder with the spar's .lin, MAP++, WAMIT, ElastoDyn and controller files, and no more."""
    scorecard = SPAR.parent / "scorecard/spar_5mw"
    folder = folder_of(tmp_path, SPAR, modules=("MAP", "ElastoDyn_Tower", "ElastoDyn_Blade"))
    shutil.copy(scorecard / "ElastoDyn.dat", folder)
    for name in ("DISCON.IN", "rotor.txt"):
        shutil.copy(OC4 / "input" / name, folder)
    for name in ("U06", "U18"):
        shutil.copytree(scorecard / "linearisation" / name, folder / name)
    return folder


@pytest.mark.slow
def test_linearisations_give_what_only_the_deck_states(linearised_spar, tmp_path):
    path, _ = write_files_study(linearised_spar, tmp_path)
    model, deck = fowtio.build(path), shared_model(SPAR.parent / "scorecard/spar_5mw/main.fst")
    assert model.depth == deck.depth
    assert model.hydro.volume == pytest.approx(deck.hydro.volume, abs=0.3)  # 1 cm of draft
    # The study has three digits, and the finite steps of the files leave 1 %.
    assert model.additional.stiffness == pytest.approx(deck.additional.stiffness, rel=0.01)
    assert model.additional.damping == pytest.approx(deck.additional.damping, rel=0.01)


@pytest.mark.slow
def test_a_floater_without_additional_matrices_gets_none(tmp_path):
    folder = folder_of(tmp_path, OC4, "linearisation/parked/main.1.lin", modules=["MAP"])
    model = fowtio.build(write_files_study(folder, tmp_path)[0])
    assert model.additional is None
    assert (model.depth, model.hydro.volume) == pytest.approx((200, 13917), abs=0.5)


@pytest.mark.extended
def test_nothing_is_taken_from_linearisations_of_another_platform(linearised_spar, tmp_path):
    change(linearised_spar / "ElastoDyn.dat", PtfmMass="5e6")
    text = write_files_study(linearised_spar, tmp_path)[0].read_text()
    assert re.findall(r"UNKNOWN +(\w+)", text) == ["WtrDpth", "HydroVolume"]
    assert re.findall(r'"DEFAULT" +(Add[CB]Lin)', text) == ["AddCLin", "AddBLin"]


@pytest.mark.slow
@pytest.mark.parametrize("knows_volume", [False, True])
def test_a_linearisation_with_four_digits_floats_at_its_draft(tmp_path, knows_volume):
    """The mass matrix then errs by up to 14 t, which would lift OC4 by 4 cm."""
    folder = folder_of(tmp_path, OC4, modules=["MAP", "HydroDyn"] if knows_volume else ["MAP"])
    text = (OC4 / "linearisation/parked/main.1.lin").read_text()
    rounded = re.sub(r"-?\d\.\d{4,}E[-+]\d+", lambda number: f"{float(number[0]):.3E}", text)
    assert rounded != text
    (folder / "main.1.lin").write_text(rounded)
    path, _ = write_files_study(folder, tmp_path)
    found, expected = (
        fowtio.analyse(model, [steady_case(0.0)])[0].statistics["PtfmHeave"].mean
        for model in (fowtio.build(path), shared_model(OC4 / "input/oc4.fst"))
    )
    assert found == pytest.approx(expected, abs=0.002)


@pytest.mark.slow
@pytest.mark.parametrize("written", ["DISCON.IN", r"C:\author\DISCON.IN"])
def test_the_controller_is_the_one_that_servodyn_names(linearised_spar, tmp_path, written):
    """A deck for linearisation calls no library, but still names its input file."""
    servodyn = Path(shutil.copy(OC4 / "input/ServoDyn.dat", linearised_spar))
    text = set_values(servodyn.read_text("utf-8"), {"PCMode": "0", "VSContrl": "1"})
    servodyn.write_text(text.replace('"DISCON.IN"', f'"{written}"'), "utf-8")
    other = re.sub(r"\S+(?= +! PC_RefSpd)", "100.0", (OC4 / "input/DISCON.IN").read_text())
    (linearised_spar / "A_trial.IN").write_text(other)
    path, notes = write_files_study(linearised_spar, tmp_path)
    assert fowtio.load(path).parts.controller.name == "DISCON.IN"
    assert not [note for note in notes if isinstance(note, Alert)]


@pytest.mark.slow
def test_the_spar_s_folder_is_analysed_validated_and_exported(linearised_spar, tmp_path, cli):
    """These are the steps of docs/how-to/single_files.md#start-from-a-folder."""
    study = tmp_path / "study/study.fowt"
    assert cli("init", study.parent, "--files", linearised_spar).code == 0
    members = "spar 0 0 -120 0 0 -12 9.4 - 0.6 0 0 False\ntop 0 0 -12 0 0 10 6.5 - 0.6 0 0 False\n"
    study.write_text(re.sub(r"(?m)^Name +X1.*\n.*\n", rf"\g<0>{members}", study.read_text()))
    assert cli("run", study, "--no-figures", "-o", tmp_path / "run").code == 0
    decays = [SPAR / f"reference/decay_{name}.outb" for name in ("heave", "pitch")]
    checked = cli("validate", study, *decays, "--no-figures", "-o", tmp_path / "validation")
    assert checked.code == 0, checked.out
    exported = cli(
        "fmu", study, "--case", "wind_18", "--wind-speed", "18", "-o", tmp_path / "a.fmu"
    )
    assert exported.code == 0, exported.out
