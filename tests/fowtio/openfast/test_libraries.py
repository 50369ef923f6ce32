"""Native libraries, listed changes and confinement of `fowtio openfast`."""

import json
import os
import re
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest

from fowtio.errors import ModelError, OutputError
from fowtio.export.fmu.simulation.discon import BladedController, installed_rosco
from fowtio.formats.openfast.discon import read_parameters
from fowtio.formats.openfast.edit import moved, set_values
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.native import named_libraries
from fowtio.openfast.controller import compile_baseline
from fowtio.openfast.convert_turbine import convert_beamdyn
from fowtio.openfast.runs import Plan, find_program, write_runs
from fowtio.resources import case_folder
from fowtio.study.study_file import load
from tests.support import ROOT
from validation.tools.third_party import SHARED

pytestmark = pytest.mark.extended

needs_rosco = pytest.mark.skipif(installed_rosco() is None, reason="ROSCO is not installed")


@pytest.fixture(scope="module")
def library(tmp_path_factory):
    return compile_baseline("DISCON.dll", tmp_path_factory.mktemp("baseline"))


@pytest.fixture
def deck(tmp_path, library):
    """Return the folder of the bundled deck, with a library that came with it."""
    folder = shutil.copytree(case_folder("oc4_deepcwind") / "input", tmp_path / "deck")
    shutil.copy(library, folder / "own.dat")
    return folder


def edit(path: Path, **values: str) -> None:
    path.write_text(set_values(path.read_text(encoding="utf-8"), values), encoding="utf-8")


def test_the_library_of_a_deck_needs_the_option(cli, deck, tmp_path):
    """The model does not know this controller, so the deck also keeps its wind and operation."""
    edit(deck / "ServoDyn.dat", DLL_FileName='"own.dat"', DLL_InFile='"unused"')
    command = ("openfast", deck / "operating.fst", "--input-only", "-o", tmp_path / "out")
    refused = cli(*command)
    assert refused.code == 1
    assert "own.dat" in refused.err
    assert "--allow-deck-libraries" in refused.err
    result = json.loads(cli(*command, "--allow-deck-libraries", "--json").out)
    assert [Path(n["path"]).name for n in result["native_libraries"]] == ["own.dat"]
    assert {c["name"] for c in result["deck_changes"]} == {"TMax", "WaveTMax", "WaveSeed(1)"}


def test_a_soil_library_needs_the_option(deck, tmp_path):
    (deck / "Soil.dat").write_text('"own.dat" DLL_FileName')
    edit(deck / "oc4.fst", CompSoil="1", SoilFile="Soil.dat")
    with pytest.raises(ModelError, match=r"own.dat \(named in Soil.dat"):
        write_runs(load(deck / "oc4.fst"), tmp_path / "out", Plan(duration=10.0))


def test_a_library_in_the_place_of_the_wind_field_needs_the_option(deck, library):
    """The default output folder can come with a downloaded deck."""
    (place := deck / "results" / "deck_s1").mkdir(parents=True)
    shutil.copy(library, place / "wind.bts")
    (deck / "Soil.dat").write_text('"results/deck_s1/wind.bts" DLL_FileName')
    edit(deck / "oc4.fst", CompSoil="1", SoilFile="Soil.dat")
    with pytest.raises(ModelError, match=r"wind.bts \(named in Soil.dat"):
        write_runs(load(deck / "oc4.fst"), place.parent, Plan(duration=10.0))


@pytest.mark.parametrize("line", ["DLL_FileName own.dat", "'.\\own.dat' Misnamed", "@hydro/more"])
def test_libraries_are_found_however_they_are_named(deck, line):
    (deck / "hydro" / "more").write_text('"own.dat" DLL_FileName')
    (deck / "start").write_text(line)
    assert [found.path.name for found in named_libraries(deck / "start")] == ["own.dat"]


def test_the_external_controller_of_rosco_needs_the_option(deck, library):
    with (file := deck / "DISCON.IN").open("a") as stream:
        stream.write('\n0 ! Ext_Mode\n1 ext_mode\n"libother.so" ! DLL_FileName\n')
    with pytest.raises(ModelError, match=r"libother\.so"):
        BladedController(file, library)
    announced = []
    BladedController(file, library, allowed=True, announce=announced.append)
    assert [n.path.name for n in announced] == [library.name, "libother.so"]


def test_a_missing_qtf_is_named_in_terminal_and_report(cli, deck, tmp_path):
    edit(deck / "HydroDyn.dat", SumQTF="12")
    out = cli("openfast", deck / "oc4.fst", "--input-only", "--details", "-o", tmp_path / "out").out
    report = (tmp_path / "out" / "openfast.html").read_text()
    assert re.search(r"SumQTF +12 +0\n", out)
    assert "lacks oc4.12s" in out
    assert "lacks oc4.12s" in report
    assert ">SumQTF<" in report


def test_runs_stay_inside_the_output_folder(tmp_path):
    case, out = load(case_folder("oc4_deepcwind") / "oc4.fowt"), tmp_path / "out"
    case = replace(case, cases=(replace(case.cases[0], name="../up"),), references=(), decays=())
    _, (run,) = write_runs(case, out, Plan(duration=10.0))
    assert list(tmp_path.iterdir()) == [out]
    (out / run.name / "main.outb").symlink_to(tmp_path / "thesis.tex")
    with pytest.raises(OutputError, match=r"main\.outb"):
        write_runs(case, out, Plan(duration=10.0))


def test_the_program_of_make_openfast_is_found(tmp_path, monkeypatch):
    (program := tmp_path / "openfast" / "bin" / "openfast").parent.mkdir(parents=True)
    program.touch(0o755)
    monkeypatch.setenv("PATH", str(tmp_path / "empty"))
    monkeypatch.setattr(sys, "prefix", str(tmp_path))
    assert find_program(None) == program


def test_a_library_that_cannot_be_deleted_is_no_error(deck, library, tmp_path, monkeypatch):
    """Windows does not delete a loaded library."""

    def refuse(*_, **__):
        raise PermissionError

    errors = []
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    control = BladedController(deck / "DISCON.IN", library)
    monkeypatch.setattr(sys, "unraisablehook", errors.append)
    monkeypatch.setattr(os, "unlink", refuse)
    del control
    assert errors == []


def test_on_windows_a_controller_gets_paths_in_the_code_page(deck, library, monkeypatch):
    control = BladedController((deck / "DISCON.IN").rename(deck / "Sørensen.IN"), library)
    paths = []
    control.function = lambda swap, failed, file, *_: paths.append(file)
    monkeypatch.setattr(sys, "platform", "win32")
    monkeypatch.setattr("locale.getencoding", lambda: "cp1252")
    control(0.0, 0.1, {})
    assert paths[0].endswith(b"S\xf8rensen.IN")
    monkeypatch.setattr("locale.getencoding", lambda: "cp1251")
    with pytest.raises(ModelError, match="cp1251"):
        control(0.0, 0.1, {})


def test_the_baseline_controller_has_the_published_values(deck, library):
    """NREL/TP-500-38060, table 7-2; the tolerances cover its digits and single precision."""
    control, rpm = BladedController(deck / "DISCON.IN", library), np.pi / 30
    for speed, torque in {600: 0.0, 1000: 0.0255764 * 1000**2, 1173.7: 43093.55}.items():
        assert control(0.0, 0.1, {"Generator.Speed": speed * rpm})[1] == pytest.approx(
            torque, rel=1e-5
        )
    signals = {"Generator.Speed": 1173.7 * rpm + 1.0, "Rotor.BladePitch": np.radians(6.302336)}
    before, after = (control(time, 0.1, signals)[0] for time in (0.0, 0.1))
    assert after - before == pytest.approx((0.01882681 + 0.1 * 0.008068634) / 2, rel=1e-4)


@needs_rosco
@pytest.mark.parametrize("turbine", ["oc4_deepcwind", "dtu10mw", "iea15mw", "iea22mw"])
def test_rosco_reads_the_bundled_controllers(turbine):
    pitches_at_overspeed(case_folder(turbine) / "input" / "DISCON.IN")


@needs_rosco
def test_rosco_reads_an_early_file_with_its_optional_modes(deck):
    new = ("ConstPower", "Notch", "WECorner", "VSRefSpd", "TD_Mode", "Fl_Mode")
    lines = (deck / "DISCON.IN").read_text().split("\n")
    early = {"F_NotchType": 3, "F_NotchCornerFreq": 3, "F_NotchBetaNumDen": "0 0.25", "Fl_Mode": 1}
    early |= {"F_FlCornerFreq": "0.2 1", "Fl_Kp": -9, "FA_KI": 0.01, "FA_HPF_CornerFreq": 0.1}
    early |= {"FA_IntSat": 0.1, "SD_Mode": 1, "SD_MaxPit": 0.7, "SD_CornerFreq": 0.4}
    lines = [line for line in lines if not any(name in line for name in new)]
    (deck / "DISCON.IN").write_text("\n".join(lines + [f"{v} ! {k}" for k, v in early.items()]))
    assert read_parameters(deck / "DISCON.IN").integer("Fl_Mode") == 2
    pitches_at_overspeed(deck / "DISCON.IN")


def pitches_at_overspeed(path: Path) -> None:
    file, control = read_parameters(path), BladedController(path)
    speed = 1.1 * file.number("PC_RefSpd")
    signals = {"Generator.Speed": speed, "Rotor.Speed": speed / file.number("WE_GearboxRatio")}
    signals |= {"Rotor.BladePitch": 0.2, "Wind.HubSpeed": 16.0}
    pitch = [control(0.05 * k, 0.05, signals)[0] for k in range(40)]
    assert pitch[-1] > max(pitch[0], 0.2)


@pytest.mark.reference("decks")
@pytest.mark.skipif(shutil.which("openfast") is None, reason="OpenFAST is not installed")
@pytest.mark.parametrize(
    "parts",
    [
        pytest.param(["focal", "Test22", "ITIBarge"], marks=pytest.mark.extended, id="three"),
        pytest.param([], marks=pytest.mark.slow, id="all"),
    ],
)
@pytest.mark.slow
def test_public_decks_run_in_openfast(tmp_path, parts):
    script = ROOT / "validation" / "scripts" / "decks_in_openfast.py"
    command = [sys.executable, script, SHARED / "decks", tmp_path, *parts]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    assert done.stdout.count("ran 10 s") >= max(len(parts), 1)


@pytest.mark.reference("decks")
def test_beamdyn_gets_the_inputs_of_openfast_5_and_keeps_its_blade(tmp_path):
    """That version has modal damping, and no pitch actuator."""
    old = read_input(SHARED / "decks/iea22_semi/IEA-22-280-RWT/IEA-22-280-RWT_BeamDyn.dat")
    new = read_input(tmp_path / convert_beamdyn(old.path, tmp_path, 1).strip('"'))
    old_blade, new_blade = (read_input(main.file("BldFile")) for main in (old, new))
    assert (old.has("UsePitchAct"), new.has("UsePitchAct")) == (True, False)
    assert (old_blade.has("n_modes"), new_blade.has("n_modes")) == (False, True)

    def key_points(main):
        return [
            line.split() for line in main.lines[main.line("kp_total") : main.line("order_elem")]
        ]

    assert key_points(new) == key_points(old)
    old_matrices, new_matrices = (
        " ".join(blade.lines).partition("DISTRIBUTED")[2].split()
        for blade in (old_blade, new_blade)
    )
    assert len(new_matrices) > 72 * new_blade.integer("station_total")  # two of 6 × 6 each
    assert new_matrices == old_matrices


@needs_rosco
def test_time_steps_unsteady_aerofoils_and_another_label_of_dt(cli, tmp_path):
    """OpenFAST reads by position, so the label of a line is free."""
    scorecard = case_folder("oc4_deepcwind").parent / "scorecard" / "semi_5mw"
    text = moved((scorecard / "main.fst").read_text("utf-8"), scorecard, tmp_path)
    (tmp_path / "main.fst").write_text(text.replace(" DT  ", " Step"), "utf-8")
    study = shutil.copy(scorecard / "study.fowt", tmp_path)
    options = "--output-step", "0.1", "--wind-field-step", "0.05", "--unsteady-aerofoils"
    done = cli("openfast", study, "--case", "storm", "--input-only", *options, "-o", tmp_path / "o")
    assert done.code == 0
    run = tmp_path / "o" / "storm_s1"
    assert read_input(run / "main.fst").number("DT_Out") == 0.1
    assert read_input(run / "wind.inp").number("TimeStep") == 0.05
    aerodyn = read_input(run / "Aero.dat")
    assert (aerodyn.integer("UA_Mod"), aerodyn.integer("Wake_Mod")) == (3, 0)
    assert '"B1RdtFxi"' in (run / "Hydro.dat").read_text("utf-8")
