"""Where blade data and controller come from, and what the results say about it."""

import shutil
import zipfile
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import steady_case
from fowtio.errors import CaseError, ModelError
from fowtio.formats.openfast.edit import set_values
from fowtio.lifetime.verdict.criteria import NO_BLADE_DATA, design_criteria
from fowtio.results.tables import statistics_table
from fowtio.study.from_deck import write_deck_study
from fowtio.study.from_files import write_files_study
from tests.support import ROOT
from tests.support.models import with_matrices
from validation.tools.third_party import SHARED

VALIDATION = ROOT / "validation"
SPAR = VALIDATION / "scorecard/spar_5mw"
GENERIC = "True GenericController\n5.29661 RotorPower\n12.1 RatedSpeed"
RPM = np.pi / 30


@pytest.fixture
def deck(tmp_path):
    shutil.copytree(VALIDATION / "oc4_deepcwind/input", tmp_path / "input")
    return tmp_path / "input/operating.fst"


def edit(path, **values):
    path.write_text(set_values(path.read_text(), values))


def study_of(deck, inputs=""):
    path = deck.with_name("study.fowt")
    cases = "--- LOAD CASES ---\nName WindSpeed Turbulence Hs Tp\nwind 16 none 2 8"
    path.write_text(f'--- FOWTIO STUDY FILE ---\nTest\n"{deck.name}" Deck\n{inputs}\n{cases}\n')
    return path


def solved(study, speed=16.0):
    """Return the statistics in steady wind, and the severities of the alerts by code."""
    model = fowtio.build(study)
    result = fowtio.analyse(model, [steady_case(speed)])[0]
    return result.statistics, {alert.code: alert.severity for alert in result.alerts}


def spar(**parts):
    study = fowtio.load(SPAR / "files_blades.fowt")
    return replace(study, parts=replace(study.parts, **parts))


@pytest.mark.parametrize(
    ("file", "values", "cause"),
    [
        ("ServoDyn.dat", {"DLL_InFile": '"lost.IN"'}, "lost.IN.*not exist.*ControllerFile"),
        ("ServoDyn.dat", {"DLL_InFile": '"MAP.dat"'}, "not ROSCO's.*GenericController"),
        ("ServoDyn.dat", {"PCMode": "0", "VSContrl": "0"}, "PCMode is 0"),
        ("operating.fst", {"CompServo": "0"}, "CompServo is 0"),
        ("operating.fst", {"CompAero": "0", "AeroFile": '"lost.dat"'}, "CompAero is 0.*lost.dat"),
    ],
)
@pytest.mark.extended
def test_a_deck_says_why_it_cannot_operate(deck, file, values, cause):
    edit(deck.with_name(file), **values)
    with pytest.raises(CaseError, match=cause):
        fowtio.load(study_of(deck))
    with pytest.raises(ModelError, match=cause):
        solved(deck)


@pytest.mark.parametrize(
    ("name", "severity"), [("DISCON", "warning"), ("DISCON_OC3Hywind", "info")]
)
@pytest.mark.extended
def test_the_baseline_controller_is_named(deck, name, severity):
    edit(deck.with_name("ServoDyn.dat"), DLL_FileName=f'"{name}.dll"', DLL_InFile='"lost.IN"')
    assert solved(deck)[1]["baseline_controller"] == severity


@pytest.mark.parametrize("inputs", ['"DISCON.IN" ControllerFile', GENERIC])
@pytest.mark.slow
def test_a_controller_of_the_study_drives_the_generator_of_the_deck(deck, inputs):
    edit(deck.with_name("ServoDyn.dat"), DLL_InFile='"lost.IN"', GenEff="80")
    statistics, alerts = solved(study_of(deck, inputs))
    # NREL/TP-500-38060, table 7-2; ROSCO's file has rounded values.
    assert statistics["GenPwr"].mean == pytest.approx(0.8 * 5.29661e6, rel=0.002)
    assert statistics["RotSpeed"].mean == pytest.approx(12.1 * RPM, rel=0.002)
    assert not alerts.keys() & {"unread_input", "no_controller"}
    assert ("generic_controller" in alerts) == (inputs == GENERIC)


@pytest.mark.extended
def test_a_rotor_table_stands_in_for_missing_blade_data(deck):
    of_blades, _ = solved(study_of(deck, "no TowerDrag"))
    deck.with_name("AeroDyn.dat").unlink()
    of_table, _ = solved(study_of(deck, "matrices TurbineModel\nno TowerDrag"))
    of_generic, _ = solved(study_of(deck, "no TowerDrag"))
    assert "RootMyb1" not in of_table.names
    for name in ("RotSpeed", "GenPwr", "BldPitch1", "PtfmSurge"):
        # 5 % is the limit between two codes; the table is that of a rigid rotor without tilt.
        assert of_table[name].mean == pytest.approx(of_blades[name].mean, rel=0.05), name
    for name in ("RotSpeed", "GenPwr", "BldPitch1", "PtfmSurge", "RootMyb1"):
        assert of_generic[name].mean == pytest.approx(of_blades[name].mean, rel=0.05), name


@pytest.mark.slow
def test_an_fmu_names_its_generic_controller(deck, tmp_path):
    fowtio.export_fmu(fowtio.build(study_of(deck, GENERIC)), tmp_path / "generic.fmu")
    with zipfile.ZipFile(tmp_path / "generic.fmu") as archive:
        assert b"GenericController" in archive.read("documentation/index.html")


def test_blade_data_ask_for_the_structure():
    with pytest.raises(CaseError, match="EDFile is missing: AeroFile"):
        fowtio.build(spar(elastodyn=None))


@pytest.mark.slow
def test_init_finds_blade_data(deck, tmp_path):
    path, _ = write_files_study(deck.parent, tmp_path / "study")
    parts = fowtio.load(path).parts
    assert parts.aerodyn.samefile(deck.parent / "AeroDyn.dat")
    assert parts.elastodyn.is_file()


@pytest.mark.slow
def test_blade_data_in_open_loop_keep_the_linearised_operating_point():
    of_files, _ = solved(with_matrices(spar(controller=None, aerodyn=None)), 18.0)
    of_blades, alerts = solved(spar(controller=None), 18.0)
    for name in ("PtfmSurge", "PtfmPitch", "TwrBsMyt"):  # 5 %: the limit between two codes
        assert of_blades[name].mean == pytest.approx(of_files[name].mean, rel=0.05)
    assert of_blades["RootMyb1"].std > 0
    assert not alerts.keys() & {"linearisation", "unread_input"}


@pytest.mark.extended
def test_blades_of_another_rotor_are_noticed():
    model = fowtio.build(spar(controller=None)).scaled("aerodynamics.blade.chord", 1.5)
    assert model.shear == pytest.approx(0.11)  # PLexp of the linearised deck
    results = fowtio.analyse(model, [steady_case(18.0)])
    assert "linearisation" in {alert.code for alert in results.alerts}


@pytest.mark.slow
def test_channels_are_marked_without_the_blade_model():
    study = with_matrices(spar())
    model = fowtio.build(replace(study, settings=study.settings.linear))
    case = model.source.load_cases[0]
    result = fowtio.analyse(model, [case])[0]
    assert "no_blade_data" in {alert.code for alert in result.alerts}
    marked = {row[0] for row in statistics_table(result).rows if "too low" in row[1]}
    assert "TwrBsMxt" in marked
    assert "PtfmSurge" not in marked
    winds = range(6, 19, 3)
    seas = [replace(case.sea, significant_height=wind / 6) for wind in winds]
    year = [
        replace(case, name=f"u{wind}", wind_speed=wind, sea=sea, hours=8760 / len(winds))
        for wind, sea in zip(winds, seas, strict=True)
    ]
    lifetime = fowtio.fatigue_study(model, cases=year)
    assert next(design_criteria(lifetime)).doubt == NO_BLADE_DATA


@pytest.mark.slow
@pytest.mark.reference("decks")
@pytest.mark.parametrize("speed", [8.0, 16.0])  # at 16 m/s the controller fixes the power
def test_aerodyn_14_agrees_with_aerodyn_15(tmp_path, speed):
    folder = tmp_path / "decks"
    shutil.copytree(SHARED / "decks/fastv8_certtest", folder, copy_function=shutil.copyfile)
    deck = folder / "Test22.fst"
    old, alerts = solved(deck, speed)
    assert not alerts.keys() & {"unknown_input", "unread_input", "no_aerodynamics"}
    edit(deck, CompAero="2", AeroFile='"5MW_Baseline/NRELOffshrBsline5MW_Onshore_AeroDyn15.dat"')
    new, _ = solved(deck, speed)
    for name in ("RtAeroFxh", "GenPwr", "BldPitch1"):  # only AeroDyn 15 has the tower's influence
        assert old[name].mean == pytest.approx(new[name].mean, rel=0.05)


@pytest.mark.reference("decks")
def test_the_13_mw_deck_operates_with_a_generic_controller(tmp_path):
    deck = SHARED / "decks/snl13/SNLOffshrBsline13pt2MW.fst"
    statistics, alerts = solved(write_deck_study(deck, tmp_path, generic_controller=True)[0])
    # The deck's rated torque is rounded, and 1 % above that of the turbine's 13.2 MW.
    assert statistics["GenPwr"].mean == pytest.approx(13.2e6, rel=0.02)
    assert alerts["generic_controller"] == "warning"
    assert "error" not in alerts.values()
