"""Input of OpenFAST for the states of a study, and the order of values in the decks that ship."""

import json
import logging
import re
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest

from fowtio.errors import ModelError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.openfast.edit import moved, set_channels, set_values
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.output import read_output
from fowtio.openfast.input_files import _recorded_tensions
from fowtio.openfast.runs import Plan, find_program, reference_table, run_all, write_runs
from fowtio.progress import sent_to
from fowtio.resources import case_folder
from fowtio.study.study_file import load
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.environment.sea import regular_wave
from fowtio_model.mooring.system import mooring_state
from fowtio_model.turbine.aero.aerodynamics import Parked
from fowtio_model.turbine.structure.blade import BLADE_DOFS
from tests.support import ROOT
from tests.support.folders import change

# What OpenFAST 5.0 reads in this order: registry of AeroDyn (AeroDyn_IO) and ServoDyn (ServoDyn_IO)
AERODYN = """
Echo DTAero Wake_Mod TwrPotent TwrShadow TwrAero CavitCheck NacelleDrag CompAA AA_InputFile AirDens
KinVisc SpdSound Patm Pvap BEM_Mod Skew_Mod SkewMomCorr SkewRedistr_Mod SkewRedistrFactor TipLoss
HubLoss TanInd AIDrag TIDrag IndToler MaxIter SectAvg SectAvgWeighting SectAvgNPoints SectAvgPsiBwd
SectAvgPsiFwd DBEMT_Mod tau1_const OLAFInputFileName AoA34 UA_Mod FLookup IntegrationMethod
UAStartRad UAEndRad AFTabMod InCol_Alfa InCol_Cl InCol_Cd InCol_Cm InCol_Cpmin NumAFfiles AFNames
UseBlCm ADBlFile(1) ADBlFile(2) ADBlFile(3) VolHub HubCenBx VolNac NacCenB NacArea NacCd NacDragAC
TFinAero TFinFile NumTwrNds SumPrint NBlOuts BlOutNd NTwOuts TwOutNd
"""
SERVODYN = """
Echo DT PCMode TPCOn PitNeut(1) PitNeut(2) PitNeut(3) PitSpr(1) PitSpr(2) PitSpr(3) PitDamp(1)
PitDamp(2) PitDamp(3) TPitManS(1) TPitManS(2) TPitManS(3) PitManRat(1) PitManRat(2) PitManRat(3)
BlPitchF(1) BlPitchF(2) BlPitchF(3) VSContrl GenModel GenEff GenTiStr GenTiStp SpdGenOn TimGenOn
TimGenOf VS_RtGnSp VS_RtTq VS_Rgn2K VS_SlPc SIG_SlPc SIG_SySp SIG_RtTq SIG_PORt TEC_Freq TEC_NPol
TEC_SRes TEC_RRes TEC_VLL TEC_SLR TEC_RLR TEC_MR HSSBrMode THSSBrDp HSSBrDT HSSBrTqF YCMode TYCOn
YawNeut YawSpr YawDamp TYawManS YawManRat NacYawF AfCmode AfC_Mean AfC_Amp AfC_Phase NumBStC
BStCfiles NumNStC NStCfiles NumTStC TStCfiles NumSStC SStCfiles CCmode DLL_FileName DLL_InFile
DLL_ProcName DLL_DT DLL_Ramp BPCutoff NacYaw_North Ptch_Cntrl Ptch_SetPnt Ptch_Min Ptch_Max
PtchRate_Min PtchRate_Max Gain_OM GenSpd_MinOM GenSpd_MaxOM GenSpd_Dem GenTrq_Dem GenPwr_Dem
DLL_NumTrq SumPrint OutFile TabDelim OutFmt TStart
"""


@pytest.mark.parametrize("turbine", ["oc4_deepcwind", "dtu10mw", "iea15mw", "iea22mw"])
@pytest.mark.parametrize(("file", "names"), [("AeroDyn.dat", AERODYN), ("ServoDyn.dat", SERVODYN)])
def test_files_of_turbines_have_all_values_in_order(turbine, file, names):
    source = read_input(case_folder(turbine) / "input" / file)
    written = [name for _, _, name in sorted(source.entries.values())]
    assert [n for n in written if n in names.split()] == names.split()


def test_a_moved_file_names_the_same_files(tmp_path):
    (tmp_path / "deck" / "hydro").mkdir(parents=True)
    for name in ("Blade.dat", "hydro/hull.1", "DISCON.IN"):
        (tmp_path / "deck" / name).write_text("")
    text = '"blade.dat" A - a\n"hydro/hull" PotFile - b\n"DISCON" DLL_ProcName - c\n"unused" D - d'
    lines = moved(text, tmp_path / "deck", tmp_path / "run").split("\n")
    assert [line.split()[0] for line in lines] == [
        '"../deck/Blade.dat"',
        '"../deck/hydro/hull"',
        '"DISCON"',
        '"unused"',
    ]


def test_channels_replace_the_first_list():
    text = 'x\n  OutList - channels\n"A"\nEND of it\n  OutList - of nodes\n"B"\nEND'
    assert set_channels(text, ["C"]) == text.replace('"A"', '"C"')
    assert set_channels("no list", ["C"]) == "no list"


@pytest.fixture(scope="module")
def written(tmp_path_factory):
    """Runs of the embedded case: parked in an oblique storm, and at 11 m/s with the rotor speed
    held.
    """
    folder = tmp_path_factory.mktemp("runs")
    case = load(case_folder("oc4_deepcwind") / "oc4.fowt")
    plan = Plan(cases=("storm", "operating"), seeds=2, duration=900.0, transient=200.0)
    return folder, *write_runs(case, folder, plan)


@pytest.mark.slow
def test_short_records_are_announced_before_the_runs(tmp_path):
    notes = []
    case = load(case_folder("oc4_deepcwind") / "oc4.fowt")
    for duration in (60.0, 3600.0):  # surge has a period of 110 s
        plan = Plan(cases=("white_noise",), duration=duration)
        with sent_to(notes.append, logging.WARNING):
            write_runs(case, tmp_path / f"{duration:.0f}", plan)
    assert len(notes) == 1
    assert "s in total are too short" in notes[0]


@pytest.mark.slow
def test_the_cut_off_keeps_the_variance_of_a_short_sea(tmp_path):
    study = load(case_folder("oc4_deepcwind") / "oc4.fowt")
    storm = next(case for case in study.cases if case.name == "storm")
    short = replace(storm, sea=replace(storm.sea, significant_height=0.5, peak_period=3.0))
    study = replace(study, cases=(short,))
    _, (run,) = write_runs(study, tmp_path, Plan(duration=600.0))
    sea = read_deck(tmp_path / run.name / "main.fst").sea.input
    highest = min(sea.number("WvHiCOff"), np.pi / sea.number("WaveDT"))
    # This is the share of the Pierson-Moskowitz spectrum below the cut-off, in closed form.
    assert np.exp(-1.25 * (2 * np.pi / 3.0 / highest) ** 4) > 0.96


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("openfast") is None, reason="OpenFAST is not installed")
@pytest.mark.parametrize("period", [7.854, 25.0])
def test_openfast_makes_the_regular_wave_of_the_load_case(tmp_path, period):
    study = load(case_folder("oc4_deepcwind") / "oc4.fowt")
    storm = next(case for case in study.cases if case.name == "storm")
    study = replace(study, cases=(replace(storm, sea=regular_wave(2.0, period)),))
    _, (run,) = write_runs(study, tmp_path, Plan(seeds=1, duration=100.0, transient=0.0))
    main = tmp_path / run.name / "main.fst"
    main.write_text(set_values(main.read_text(), {"TMax": "26"}))
    subprocess.run(["openfast", main], capture_output=True, check=True)
    record = read_output(main.with_suffix(".outb"))
    phase = 2 * np.pi * record.time / period
    sinusoids = np.column_stack([np.cos(phase), np.sin(phase)])
    elevation = record.channel("Wave1Elev")
    amplitudes = np.linalg.lstsq(sinusoids, elevation)[0]
    assert np.hypot(*amplitudes) == pytest.approx(1.0, rel=0.002)
    assert sinusoids @ amplitudes == pytest.approx(elevation, abs=0.002)


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("openfast") is None, reason="OpenFAST is not installed")
def test_openfast_keeps_the_directions_of_a_short_crested_sea(tmp_path):
    """SeaState warns and changes their number unless it divides that of the frequencies."""
    study = load(case_folder("oc4_deepcwind") / "oc4.fowt")
    storm = next(case for case in study.cases if case.name == "storm")
    study = replace(study, cases=(replace(storm, sea=replace(storm.sea, spreading=2.0)),))
    _, (run,) = write_runs(study, tmp_path, Plan(seeds=1, duration=100.0, transient=0.0))
    main = tmp_path / run.name / "main.fst"
    sea = read_deck(main).sea.input
    assert sea.number("WaveTMax") >= 100
    assert sea.integer("WaveNDir") % 2 == 1
    main.write_text(set_values(main.read_text(), {"TMax": "0.1"}))
    done = subprocess.run(["openfast", main], capture_output=True, text=True, check=True)
    assert "WaveNDir" not in done.stdout


@pytest.mark.extended
def test_the_input_is_the_deck_in_the_sea_and_wind_of_the_state(written):
    folder, case, runs = written
    own, states = read_deck(case.deck), {s.name: s for s in case.cases}
    assert [run.name for run in runs] == ["storm_s1", "storm_s2", "operating_s1", "operating_s2"]
    for run in runs:
        deck, sea = read_deck(folder / run.name / "main.fst"), states[run.case.name].sea
        for name in ("kind", "significant_height", "peak_period", "gamma", "heading"):
            assert getattr(deck.sea.sea, name) == pytest.approx(getattr(sea, name)), name
        assert deck.sea.input.integer("WaveSeed(1)") == run.seed
        # HydroDyn's file is a copy, which also lists the hydrodynamic loads as outputs.
        assert deck.hydrodyn.files[0].coefficients == own.hydrodyn.files[0].coefficients
        np.testing.assert_array_equal(deck.hydrodyn.quadratic_motion, own.hydrodyn.quadratic_motion)
        np.testing.assert_array_equal(
            mooring_state(deck.mooring, np.zeros(6)).force,
            mooring_state(own.mooring, np.zeros(6)).force,
        )
        assert read_input(deck.path).number("TMax") == 1100
        steps = read_input(deck.path).number("DT_Out") / read_input(deck.path).number("DT")
        assert steps == pytest.approx(round(steps))  # else OpenFAST refuses
    assert deck.aerodynamics
    assert deck.inflow.kind == "TurbSim"
    # 11.89 rpm and pitch 0: the linearisation at 11 m/s (validation/oc4_deepcwind/README.md)
    assert deck.elastodyn.rotor_speed == pytest.approx(11.89 * np.pi / 30, rel=1e-3)
    assert not read_input(deck.elastodyn.path).flag("GenDOF")


@pytest.mark.extended
def test_a_run_has_the_rotor_modes_and_the_wind_grid_of_the_study(tmp_path):
    """The deck has FlapDOF1, FlapDOF2, EdgeDOF and DrTrDOF."""
    study = load(case_folder("oc4_deepcwind") / "oc4_operating.fowt")
    study = replace(
        study,
        dofs=(*PLATFORM_DOFS, *BLADE_DOFS[:3]),
        cases=(replace(study.cases[0], parked=Parked(azimuth=0.0)),),
        settings=replace(study.settings, wind_grid=9),
    )
    (run,) = write_runs(study, tmp_path, Plan(duration=10.0))[1]
    free = read_deck(tmp_path / run.name / "main.fst").elastodyn.rotor_dofs
    assert set(free) == set(BLADE_DOFS[:3])
    wind = read_input(tmp_path / run.name / "wind.inp")
    assert [wind.integer("NumGrid_Y"), wind.integer("NumGrid_Z")] == [9, 9]


@pytest.mark.slow
def test_a_rotor_at_rest_is_turned_feathered_and_locked_or_free(tmp_path):
    """The nacelle turns away by the yaw error: a wind from the tower's side is 180 deg at most for
    OpenFAST.
    """
    case = load(case_folder("oc4_deepcwind") / "oc4_parked.fowt")
    behind = replace(case.cases[0], name="behind", parked=Parked(yaw_error=np.pi, azimuth=0.5))
    case = replace(case, cases=(behind, case.cases[-1]), references=())
    for run in write_runs(case, tmp_path, Plan(duration=600.0, transient=0.0))[1]:
        free, folder = run.case.parked.idling, tmp_path / run.name
        deck, air = read_input(folder / "ED.dat"), read_input(folder / "Aero.dat")
        assert deck.flag("GenDOF") == free
        assert deck.number("NacYaw") == (0 if free else 180)
        assert deck.number("BlPitch(1)") == 90
        assert free or deck.number("Azimuth") == pytest.approx(np.degrees(0.5), abs=0.01)
        assert air.integer("Wake_Mod") == 0
        assert read_input(folder / "wind.inp").text("SCMod2") == "IEC"


@pytest.mark.extended
def test_a_rotor_that_idles_backwards_starts_from_rest(tmp_path):
    """ElastoDyn refuses a negative RotSpeed. In this storm the rotor has -0.21 rpm."""
    study = load(ROOT / "validation/scorecard/barge_5mw/study.fowt")
    plan = Plan(cases=("storm",), duration=600.0, transient=0.0)
    run = write_runs(replace(study, references=()), tmp_path, plan)[1][0]
    deck = read_input(tmp_path / run.name / "ED.dat")
    assert (deck.number("RotSpeed"), deck.flag("GenDOF")) == (0, True)


@pytest.mark.slow
def test_records_are_kept_only_for_the_same_input(written, tmp_path):
    folder, case, _ = written
    (record := folder / "storm_s1.outb").write_bytes(b"an hour")
    plan = Plan(cases=("storm",), duration=900.0, transient=200.0)
    write_runs(case, folder, plan)
    assert record.read_bytes() == b"an hour"
    with pytest.raises(ModelError, match="other input"):
        write_runs(case, folder, Plan(cases=("storm",), duration=2000.0))
    table = reference_table(case, case.path.parent)
    assert "storm_s*.outb" in table
    assert "200" in table


@pytest.mark.extended
def test_a_controller_file_of_another_version_is_named(written, tmp_path):
    """A program that stops as OpenFAST does when ROSCO misses a value."""
    program, run = tmp_path / "openfast", replace(written[2][0], intensity=0.0)
    program.write_text(
        "#!/bin/sh\necho ROSCO:SetParameters: Missing values are not allowed\nexit 1\n"
    )
    program.chmod(0o755)
    (tmp_path / run.name).mkdir()
    with pytest.raises(ModelError, match="another version of ROSCO"):
        run_all([run], tmp_path, program)


def test_a_missing_program_names_its_installation():
    with pytest.raises(ModelError, match="make openfast"):
        find_program("/nowhere/openfast")


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("openfast") is None, reason="OpenFAST is not installed")
@pytest.mark.skipif(
    not any((Path(p) / "rosco/lib").is_dir() for p in sys.path), reason="ROSCO is not installed"
)
def test_openfast_runs_the_deck_with_its_controller(tmp_path):
    case = load(case_folder("oc4_deepcwind") / "oc4_operating.fowt")
    plan = Plan(cases=("op18",), duration=60.0, transient=0.0)
    _, runs = write_runs(case, tmp_path, plan)
    run_all(runs, tmp_path, find_program(None))
    assert (tmp_path / "op18_s1.outb").stat().st_size > 10_000


def test_a_model_changed_in_python_is_refused(oc4, tmp_path):
    with pytest.raises(ModelError, match="changes made to a Model"):
        write_runs(oc4.model.scaled("mooring.length", 1.02), tmp_path, Plan())
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize(
    ("module", "name", "outputs", "count"),
    [(1, "MAP.dat", r"tension_\w+", 2), (3, "MoorDyn.dat", r"(?i)(?:fair|anch)ten\d", 6)],
)
def test_the_tensions_are_recorded_without_flags(tmp_path, module, name, outputs, count):
    deck = shutil.copytree(case_folder("oc4_deepcwind") / "input", tmp_path / "deck")
    (deck / name).write_text(re.sub(outputs, "", (deck / name).read_text()))
    main = change(deck / "oc4.fst", CompMooring=module, MooringFile=f'"{name}"')
    assert _recorded_tensions(read_input(main), deck) == {"MooringFile": '"Mooring.dat"'}
    assert len(set(re.findall(outputs, (deck / "Mooring.dat").read_text()))) == count


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("openfast") is None, reason="OpenFAST is not installed")
def test_the_command_reports_a_release_and_compares_a_record(cli, oc4_folder, tmp_path):
    study = oc4_folder / "oc4.fowt"
    release = "--release", "heave=2", "--duration", 80
    done = cli("openfast", study, *release, "--json", "-o", tmp_path / "release")
    assert done.code == 0, done.err
    # The stored decay of OpenFAST has 17.07 s; this one has only four cycles.
    assert json.loads(done.out)["decays"]["heave"]["period_s"] == pytest.approx(17.07, rel=0.02)

    sea = "--case", "storm", "--duration", 200, "--transient", 100
    done = cli("openfast", study, *sea, "--json", "-o", tmp_path / "sea")
    found = json.loads(done.out)
    assert re.search(r"storm +\S*sea/storm_s\S*\.outb", found["reference_table"])
    assert abs(found["channels"]["PtfmHeave"]["std_error"]) < 0.1  # of twenty waves
