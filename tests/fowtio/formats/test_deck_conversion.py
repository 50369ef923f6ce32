"""Conversion of earlier decks to OpenFAST 5 and ROSCO 2.10, and the list of changes."""

from pathlib import Path

import numpy as np
import pytest

from fowtio.formats.deck.deck import read_deck
from fowtio.formats.mooring.moordyn import read_moordyn
from fowtio.formats.openfast.discon import read_parameters
from fowtio.formats.openfast.edit import set_table
from fowtio.formats.openfast.input import read_input
from fowtio.openfast.changes import compare_decks
from fowtio.openfast.missing import missing_hydrodynamics
from fowtio.openfast.runs import Plan, write_runs
from fowtio.openfast.version5 import write_version_5
from fowtio.study.study_file import load
from tests.support import deck_builder as builder
from tests.support import openfast_samples as samples
from tests.support.discon_samples import discon_text

MOORDYN_1 = """--- MoorDyn ---
One line in two parts
--- LINE TYPES ---
1 NTypes - rows
Name Diam MassDen EA BA/-zeta Can Cat Cdn Cdt
(-) (m) (kg/m) (N) (-) (-) (-) (-) (-)
chain 0.08 113 7.5E8 -1 0.8 0.25 2.0 0.4
--- CONNECTION PROPERTIES ---
3 NConnects - rows
Node Type X Y Z M V FX FY FZ CdA CA
(-) (-) (m) (m) (m) (kg) (m^3) (N) (N) (N) (m^2) (-)
1 Fixed -837 0 -200 0 0 0 0 0 0 0
2 Connect -120 0 -70 900 2 0 0 0 3 0.5
3 Vessel -41 0 -14 0 0 0 0 0 0 0
--- LINE PROPERTIES ---
2 NLines - rows
Line LineType UnstrLen NumSegs NodeAnch NodeFair Flags
(-) (-) (m) (-) (-) (-) (-)
1 chain 735 37 1 2 -
2 chain 100 11 2 3 -
--- SOLVER OPTIONS ---
0.0007 dtM - time step
"""


@pytest.fixture
def fst(tmp_path, monkeypatch):
    """Return the relative path of a copy of the bundled deck."""
    monkeypatch.chdir(tmp_path)
    return samples.copy_deck(Path("deck"))


def converted(fst: Path, file: str):
    return read_input(write_version_5(read_deck(fst), Path("new")).with_name(file))


def changed(old: Path, new: Path) -> dict:
    return {c.name: (c.old, c.new) for c in compare_decks(old, new) if c.old and c.new}


@pytest.mark.parametrize("version", [2, 3, 4])
@pytest.mark.extended
def test_conversion_changes_no_value(fst, version):
    folder, hydro = fst.parent, fst.with_name("HydroDyn.dat")
    (folder / "second_order.12d").rename(folder / "hydro" / "oc4.12d")
    hydro.write_text(set_table(hydro.read_text(), "NMGDepths", ["0 0.1 1300", "-30 0.05 1300"]))
    depth = "Dpth DpthCd DpthCdMG DpthCa DpthCaMG\n(m) (-) (-) (-) (-)\n0 0.6 0.7 0.8 0.9\n"
    text = hydro.read_text().split("\n")
    at = samples.line_of(hydro, "NCoefDpthCyl")
    hydro.write_text("\n".join([*text[:at], depth.strip(), *text[at + 2 :]]))
    for file, values in {
        "oc4.fst": {"DT": "0.0125", "NumCrctn": "1", "DT_UJac": "1.5"},
        "HydroDyn.dat": {"DiffQTF": "12", "RdtnDT": "0.0125", "NCoefDpthCyl": "1"},
        "ElastoDyn.dat": {"YawDOF": "True", "DT": "0.00625"},
        "InflowWind.dat": {"PLexp": "0.14"},
        "SeaState.dat": {"NX": "17", "WvHiCOff": "2.2"},
    }.items():
        for name, value in values.items():
            samples.set_value(folder / file, name, value)
    samples.to_version(fst, version)
    new = converted(fst, "HydroDyn.dat")
    assert changed(fst, Path("new/main.fst")) == {}
    removed = {c.name for c in compare_decks(fst, Path("new/main.fst")) if not c.new}
    force_flags = {f"Ptfm{dof}F" for dof in ("Sg", "Sw", "Hv", "R", "P", "Y")}  # until version 2.5
    assert removed - force_flags == {"PitchAxis"}
    assert new.integer("DiffQTF") == 12
    assert not list(missing_hydrodynamics(read_deck("new/main.fst")))
    assert new.table("NMGDepths").numbers("MGThck").tolist() == [0.1, 0.05]
    assert new.table("NCoefDpthCyl").numbers("DpthCa").tolist() == [0.8]
    assert read_input("new/InflowWind.dat").number("PLexp") == 0.14


@pytest.mark.extended
def test_the_comparison_finds_values_matrices_and_tables_at_any_depth(fst):
    other = samples.copy_deck(Path("other"))
    samples.set_value(other, "ConvTol", "1e-3")
    samples.set_value(other, "DT", "5.0E-2")  # the same number
    samples.set_value(other.with_name("ElastoDyn_Tower.dat"), "AdjTwMa", "1.5")
    samples.replace(other.with_name("HydroDyn.dat"), "9.60", "4.80")
    hydro = other.with_name("HydroDyn.dat")
    lines = hydro.read_text().split("\n")
    lines[samples.line_of(hydro, "AddBLin")] = "0 7 0 0 0 0"
    hydro.write_text("\n".join(lines))
    found = changed(fst, other)
    del found["PotFile"]
    assert found == {
        "ConvTol": ("1e-06", "0.001"),
        "AdjTwMa": ("1", "1.5"),
        "AxCd": ("0 9.6", "0 4.8"),
        "AddBLin": ("36 × 0", "[8] 7"),
    }


@pytest.mark.extended
def test_moordyn_keeps_segments_coefficients_and_time_step(fst):
    fst.with_name("MAP.dat").write_text(MOORDYN_1)
    samples.set_value(fst, "CompMooring", "3")
    samples.to_version(fst, 3)
    new = read_moordyn(converted(fst, "MoorDyn.dat").path)
    # MoorDyn 2 reads by position: EI, Cd, Ca, CdAx, CaAx; both ends, length, segments
    assert new.rows["line types"][0][1][5:] == ["0", "2.0", "0.8", "0.4", "0.25"]
    assert new.rows["lines"][0][1][2:6] == ["1", "2", "735", "37"]
    assert " ".join(new.rows["points"][1][1]) == "2 Free -120 0 -70 900 2 3 0.5"
    assert new.options["dtm"][1] == "0.0007"


@pytest.mark.parametrize(("old", "new"), [(2, 2), (4, 6)])
@pytest.mark.extended
def test_structural_control_modes_are_renumbered(fst, old, new):
    text = builder.damper_text(mode=old, masses=(2e4, 2e4, 0))
    text += '1 PrescribedForcesCoord - global\n"force.txt" PrescribedForcesFile - series\n'
    fst.with_name("force.txt").write_text("0 0 0 0 0 0 0\n", encoding="utf-8")
    builder.add_control(fst, nacelle={"damper.dat": text})
    samples.set_value(fst.with_name("ElastoDyn.dat"), "BlPitch(2)", "18")
    samples.to_version(fst, 4)
    control = converted(fst, "StC_nacelle1.dat")
    assert (control.integer("StC_DOF_MODE"), control.number("StC_Omni_M")) == (new, 2e4)
    assert read_input("new/main.fst").integer("ModCoupling") == 3
    assert read_input("new/ServoDyn.dat").number("PitNeut(2)") == 18


@pytest.mark.parametrize(("wake", "expected"), [(1, (1, 0, 1)), (2, (1, 2, 1)), (12, (1, 2, 2))])
@pytest.mark.extended
def test_wake_models_of_aerodyn(fst, wake, expected):
    aero = fst.with_name("AeroDyn.dat")
    samples.set_value(aero, "Wake_Mod", str(wake))
    samples.set_value(aero, "DBEMT_Mod", "2")
    builder.rename(aero, "Wake_Mod", "WakeMod")
    samples.drop(aero, "BEM_Mod")
    samples.to_version(fst, 3)
    new = converted(fst, "AeroDyn.dat")
    assert tuple(map(new.integer, ("Wake_Mod", "DBEMT_Mod", "BEM_Mod"))) == expected


@pytest.mark.parametrize(("old", "new"), [(0, (1, 0)), (1, (1, 1)), (2, (2, 0)), (3, (2, 1))])
def test_torque_modes_of_rosco_before_2_9(tmp_path, old, new):
    (path := tmp_path / "DISCON.IN").write_text(discon_text(old=True, VS_ControlMode=str(old)))
    file = read_parameters(path)
    assert (file.integer("VS_ControlMode"), file.integer("VS_ConstPower")) == new


@pytest.mark.extended
def test_the_shear_of_a_turbsim_field_is_kept(fst):
    heights = 60.0 + 10.0 * np.arange(7)
    velocity = np.zeros((8, 7, 3, 3))
    velocity[..., 0] = 16 * (heights[:, None] / 90) ** 0.11
    fst.with_name("site.bts").write_bytes(samples.bts_bytes(velocity))
    samples.set_value(fst.with_name("InflowWind.dat"), "WindType", "3")
    samples.set_value(fst.with_name("InflowWind.dat"), "FileName_BTS", '"site.bts"')
    plan = Plan(duration=10.0, library=fst.with_name("rotor.txt"))  # it is not loaded
    _, (run,) = write_runs(load(fst.with_name("operating.fst")), Path("out"), plan)
    assert run.shear == 0.11
