"""Every input of a deck is used, has no effect, or is reported."""

import json
import shutil
from dataclasses import fields, replace
from pathlib import Path

import numpy as np
import pytest

import fowtio
from fowtio.formats.deck.coverage.entries import (
    FUNCTIONS,
    SPECIAL_NAMES,
    UNKNOWN,
    UNREAD,
    compiled,
    input_coverage,
)
from fowtio.formats.deck.coverage.rules import MODULES, PARTS, STATES, USED, input_table, key
from fowtio.formats.openfast.input import TOKEN
from fowtio.formats.text import is_number, number
from fowtio.resources import case_folder
from fowtio.results.checks.inputs import applied_coverage, input_alerts
from fowtio_model.mooring.system import mooring_state
from fowtio_model.turbine.structure.blade import BLADE_DOFS
from fowtio_model.values import fingerprint
from tests.support import openfast_samples as samples
from validation.tools.third_party import SHARED

RODS = """--- ROD TYPES ---
Name Diam Mass/m Cd Ca CdEnd CaEnd
(-) (m) (kg/m) (-) (-) (-) (-)
joint 0.1 0 0 0 0 0
--- RODS ---
ID RodType Attachment Xa Ya Za Xb Yb Zb NumSegs Outputs
(#) (-) (-) (m) (m) (m) (m) (m) (m) (-) (-)
1 joint Free -215 0 -112 -214 0 -112 0 -
--- POINTS"""
OPTIONS = "---------------------- OPTIONS"


@pytest.fixture
def deck(tmp_path):
    return samples.copy_deck(tmp_path / "deck").parent


def reported(study, severity="warning", **changes) -> str:
    """Return the alerts of the input coverage, for the load cases of a study with changes."""
    model = fowtio.build(study)
    alerts = input_alerts(model, [replace(case, **changes) for case in model.cases])
    return "\n".join(f"{a.code} {a.message}" for a in alerts if a.severity == severity)


def test_the_tables_are_consistent():
    """A misspelt name in a condition would count as an absent input."""
    known = {name for module in MODULES for name in input_table(module).by_name}
    known |= {*SPECIAL_NAMES, *FUNCTIONS, *dir(list), *dir(str)}
    for rule in (rule for module in MODULES for rule in input_table(module).rules):
        conditions = [c for c in (rule.when, rule.minor) if c and isinstance(c, str)]
        names = {*rule.of, *(name for c in conditions for name in compiled(c).co_names)}
        assert set(map(key, names)) <= known, rule
        assert rule.part in PARTS, rule
        assert rule.opens in ("", *MODULES), rule
        assert rule.state == USED or rule.of or rule.text.endswith("."), rule


@pytest.mark.parametrize(
    ("file", "name", "value", "severity"),
    [
        ("AeroDyn.dat", "TwrShadow", "2", "info"),
        ("AeroDyn.dat", "Wake_Mod", "3", "warning"),
        ("AeroDyn.dat", "UA_Mod", "7", "info"),
        ("ServoDyn.dat", "DLL_DT", "1.0", "warning"),
    ],
)
@pytest.mark.extended
def test_severity_follows_the_effect_and_needs_wind(deck, file, name, value, severity):
    samples.set_value(deck / file, name, value)
    where = f"{name} = {value} (line {samples.line_of(deck / file, name)})"
    (alert,) = (a for a in reported(deck / "operating.fst", severity).split("\n") if where in a)
    assert file in alert
    assert name not in reported(deck / "operating.fst", severity, wind_speed=0.0)


def in_study(fst: Path, **changes):
    return replace(fowtio.load(fst), **changes)


@pytest.mark.parametrize(
    ("file", "name", "value", "severity"),
    [
        ("InflowWind.dat", "VFlowAng", "8", "warning"),
        ("InflowWind.dat", "VFlowAng", "0.5", "info"),
        ("AeroDyn.dat", "TwrPotent", "1", "info"),
        ("AeroDyn.dat", "Skew_Mod", "1", "info"),
        ("ElastoDyn_Operation.dat", "TipMass(2)", "500", "warning"),
        ("ElastoDyn_Operation.dat", "FlapDOF2", "True", "info"),
    ],
)
@pytest.mark.extended
def test_blade_elements_use_what_a_rotor_table_lacks(deck, file, name, value, severity):
    samples.set_value(deck / file, name, value)
    model = fowtio.build(deck / "operating.fst")
    states = [e.state for e in applied_coverage(model, model.cases) if e.name == name]
    assert states == [USED]
    alerts = input_alerts(replace(model, aerodynamics=None), model.cases)
    assert [a.severity for a in alerts if f"{name} = {value} " in a.message] == [severity]


@pytest.mark.slow
def test_modes_that_the_study_locks_are_reported(deck):
    fst, switches = deck / "operating.fst", ("FlapDOF1", "FlapDOF2", "EdgeDOF", "DrTrDOF")
    assert not [name for name in switches if name in reported(fst, "info")]
    assert not [entry for entry in fowtio.read_deck(fst).not_modelled if entry.name in switches]
    notes = reported(in_study(fst, dofs=("surge", "pitch", *BLADE_DOFS[:3])), "info")
    # The alert missing_modes reports the edgewise mode.
    assert [name for name in switches if name in notes] == ["FlapDOF2", "DrTrDOF"]


def test_what_the_structure_cannot_have_gives_a_warning(deck):
    samples.set_value(deck / "ElastoDyn.dat", "NumBl", "2")
    assert "root moments are not among" in reported(deck / "oc4.fst")


@pytest.mark.extended
def test_a_free_nacelle_gives_a_warning_with_air_loads_and_else_a_note(deck):
    for name in ("ElastoDyn.dat", "ElastoDyn_Operation.dat"):
        samples.set_value(deck / name, "YawDOF", "True")
    samples.set_value(deck / "ServoDyn.dat", "YawSpr", "0")
    assert "nacelle is locked" in reported(deck / "operating.fst")
    assert "is small: YawDOF" in reported(deck / "oc4.fst", "info")


@pytest.mark.extended
def test_a_yaw_spring_frees_the_nacelle(deck):
    samples.set_value(deck / "ElastoDyn_Operation.dat", "YawDOF", "True")
    samples.set_value(deck / "ServoDyn.dat", "YawSpr", "9e9")
    assert "nacelle_yaw" in fowtio.build(deck / "operating.fst").dofs
    assert "Yaw" not in reported(deck / "operating.fst") + reported(deck / "operating.fst", "info")


@pytest.mark.parametrize(("name", "in_operation"), [("AdjBlMs", False), ("AdjEdSt", True)])
@pytest.mark.extended
def test_a_second_blade_may_differ_in_mass_while_the_rotor_turns(deck, name, in_operation):
    shutil.copy(deck / "ElastoDyn_Blade.dat", deck / "Other.dat")
    samples.set_value(deck / "Other.dat", name, "1.1")
    samples.set_value(deck / "ElastoDyn_Operation.dat", "BldFile(2)", '"Other.dat"')
    text = reported(deck / "operating.fst")
    assert ("stiffness, damping and mode shapes of blade 1" in text) == bool(text) == in_operation
    at_rest = reported(deck / "operating.fst", wind_speed=0.0)
    assert ("static moment" in at_rest) == (name == "AdjBlMs")


@pytest.mark.extended
def test_parameters_are_reported_only_with_their_switch(deck):
    samples.set_value(deck / "AeroDyn.dat", "TFinFile", '"fin.dat"')
    assert "TFinFile" not in reported(deck / "operating.fst")
    samples.set_value(deck / "AeroDyn.dat", "TFinAero", "True")
    assert "TFinFile" in reported(deck / "operating.fst")


@pytest.mark.parametrize(
    ("fst", "file", "old", "new", "name"),
    [
        ("oc4", "oc4.fst", " CompIce ", " CompIce\n1 CompMud ", "CompMud"),
        ("oc4", "MAP.dat", "repeat", "tilt 3\nrepeat", "tilt"),
        ("operating", "DISCON.IN", "! PS_Mode", "! PS_Mode\n1 ! FF_Mode", "FF_Mode"),
        ("operating", "AeroDyn.dat", "TwrCp", "TwrCl", "TwrCl"),
        ("moordyn", "MoorDyn.dat", " dtM ", " dtM\n2 Creep ", "Creep"),
        ("moordyn", "MoorDyn.dat", "0.1   0.0", "0.1 0.0 0 0 0 7", "column 14"),
        ("moordyn", "MoorDyn.dat", OPTIONS, f"--- NETS ---\nID\n(-)\n1\n{OPTIONS}", "section NETS"),
    ],
)
@pytest.mark.extended
def test_unknown_inputs_columns_options_and_sections(deck, fst, file, old, new, name):
    samples.replace(deck / file, old, new)
    alert = reported(deck / f"{fst}.fst")
    assert alert.startswith("unknown_input")
    assert f"fowtio does not know: {name}" in alert


@pytest.mark.extended
def test_inputs_that_no_reader_took(deck, monkeypatch):
    """The first build must not count for the second, although the parsed file is cached."""
    assert not reported(deck / "operating.fst")
    monkeypatch.setattr("fowtio.formats.deck.aerodyn._tower", lambda source: None)
    alert = reported(deck / "operating.fst")
    assert alert.startswith("unread_input")
    assert "could not read: NumTwrNds" in alert
    assert "TwrCd" in alert


def test_aerodyn_gives_air_density_and_dynamic_inflow(deck):
    for name, value in {"AirDens": "1.1", "Wake_Mod": "12", "DBEMT_Mod": "2"}.items():
        samples.set_value(deck / "AeroDyn.dat", name, value)
    samples.replace(deck / "AeroDyn.dat", "Wake_Mod", "WakeMod")
    model = fowtio.build(deck / "operating.fst")
    assert model.air_density == 1.1
    assert model.turbines[-1].inflow is not None


def test_a_faulty_rosco_file_is_not_replaced_by_the_baseline_controller(deck):
    samples.set_value(deck / "ServoDyn.dat", "DLL_FileName", '"DISCON.dll"')
    samples.replace(deck / "DISCON.IN", "! PC_RefSpd", "! PC_Speed")
    assert "PCMode = 5" in reported(deck / "operating.fst")
    assert "PC_RefSpd" in str(fowtio.read_deck(deck / "operating.fst").notes)


@pytest.mark.extended
def test_an_input_of_a_mooring_file_is_reported_where_it_is_used(deck, cli):
    samples.replace(deck / "MoorDyn.dat", "0.1   0.0", "0.1 0.0 0.8")
    study = fowtio.load(deck / "moordyn.fst")
    assert "Cl = 0.8 (line 6)" in reported(study)
    assert "Vortex" in cli("check", deck / "MoorDyn.dat").out
    assert not reported(replace(study, parts=replace(study.parts, mooring=deck / "MAP.dat")))
    parts = replace(study.parts, mooring=deck / "MoorDyn.dat")
    assert reported(replace(fowtio.load(deck / "oc4.fst"), parts=parts)) == reported(study)


@pytest.mark.extended
def test_a_connector_rod_is_a_free_point(deck):
    path = deck / "MoorDyn.dat"
    samples.replace(path, "---------------------- POINTS", RODS)
    samples.replace(path, "2        5        835.35", "R1B 5 200")
    samples.replace(path, OPTIONS, f"4 chain 2 R1A 635.35 22 -\n{OPTIONS}")
    state = mooring_state(fowtio.build(deck / "moordyn.fst").mooring, np.zeros(6))
    # OpenFAST 5.0.0 with the platform held; its lines have 30 segments
    assert state.fairlead_tension[1] == pytest.approx(1105.6e3, rel=0.01)
    assert not reported(deck / "moordyn.fst")


def test_moordyn_columns_count_by_position(deck):
    samples.replace(deck / "MoorDyn.dat", " Cd ", " Can ")
    assert fowtio.build(deck / "moordyn.fst").mooring.dynamics.drag[0] == 1.6


@pytest.mark.parametrize(
    "command", ["check --inputs", "modes", "modes --tower", "run --no-figures"]
)
@pytest.mark.extended
def test_commands_show_the_alert(deck, cli, tmp_path, command):
    samples.set_value(deck / "ElastoDyn.dat", "Furling", "True")
    out = ("-o", tmp_path / "out") * command.startswith("run")
    data = json.loads(cli(*command.split(), deck / "oc4.fst", "--json", *out).out)
    assert [a["severity"] for a in data["alerts"] if "Furling" in a["message"]] == ["warning"]
    if "--inputs" in command:
        states = {entry["name"]: entry["state"] for entry in data["inputs"]}
        assert (states["PtfmMass"], states["DT"], states["Furling"]) == STATES


@pytest.mark.slow
def test_bundled_studies_give_no_warning():
    root = case_folder("")
    studies = [*root.rglob("*.fowt"), *root.glob("*/input/*.fst")]
    studies = [path for path in studies if fowtio.load(path).farm is None]
    assert len(studies) > 30
    assert not {path: text for path in studies if (text := reported(path))}


@pytest.mark.slow
@pytest.mark.reference("decks")
def test_every_input_of_the_public_decks_has_one_of_three_states(subtests):
    decks = sorted((SHARED / "decks").rglob("*.fst"))
    assert decks
    for path in decks:
        with subtests.test(path.name):
            if "MHK" in path.name:  # refused, so that nothing is read
                entries = input_coverage("main", path)
            else:
                model = fowtio.build(path)
                windy = replace(model.cases[0], wind_speed=12.0 * model.closed_loop, parked=None)
                applied = applied_coverage(model, [*model.cases, windy])
                assert not [str(entry) for entry in applied if entry.state == UNREAD]
                entries = model.source.inputs
            assert {"main", "elastodyn_tower", "seastate"} <= {entry.module for entry in entries}
            assert not [str(entry) for entry in entries if entry.state == UNKNOWN]


def model_fingerprint(fst: Path) -> bytes | str:
    try:
        model = fowtio.build(fst)
    except fowtio.FowtioError as error:
        return str(error)
    values = [getattr(model, item.name) for item in fields(model) if item.name != "source"]
    return fingerprint(values, model.cases)


@pytest.mark.slow
def test_every_used_number_changes_the_model(deck):
    """A reader may take a value and then drop it. Table columns are not changed here."""
    fst, dropped = deck / "operating.fst", set()
    model, before = fowtio.build(fst), model_fingerprint(fst)
    for entry in applied_coverage(model, model.cases):
        text = entry.path.read_text()
        lines = text.split("\n")
        line = lines[entry.line - 1]
        value = TOKEN.findall(line)[0]
        if entry.state == USED and entry.name in line and is_number(value):
            lines[entry.line - 1] = line.replace(value, str(number(value) * 1.0001 or 1e-4), 1)
            entry.path.write_text("\n".join(lines))
            dropped |= {entry.name} if model_fingerprint(fst) == before else set()
            entry.path.write_text(text)
    dropped -= {"TMax", "TPCOn", "TimGenOn", "TimGenOf", "TPitManS(1)"}  # thresholds
    dropped -= {"RefHt"}  # PLexp is zero
    dropped -= {"WaveDT"}  # its Nyquist frequency lies above WvHiCOff
    dropped -= {"TwrShadow"}  # a switch
    assert dropped <= {"NumAFfiles", "NumAlf", "WaveMod"}  # whole numbers, which are truncated
