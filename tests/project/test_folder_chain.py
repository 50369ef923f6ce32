"""From a folder in which OpenFAST has run to an FMU, against the model of the deck itself.

The limits are the project's requirements: 2 % for periods, 5 % for σ, and 10 % plus the sampling
error for the FMU.
"""

import re
import shutil
import subprocess
from dataclasses import replace

import pytest

import fowtio
from fowtio.export.fmu.trials.load_case import LoadCaseRecords
from fowtio.formats.mooring.map import write_map
from fowtio.formats.mooring.moordyn import write_moordyn
from fowtio.formats.openfast.input import read_input
from fowtio.openfast.version5 import is_version_5, write_version_5
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.mooring.network import usual_dynamics
from tests.support import ROOT
from tests.support.benches import bench_of
from tests.support.folders import change, flat_copy, with_load_cases
from validation.tools.third_party import SHARED

OC4, SCORECARD = ROOT / "validation/oc4_deepcwind/input", ROOT / "validation/scorecard"
DECKS = {
    "oc4": OC4 / "operating.fst",
    "spar": SCORECARD / "spar_5mw/main.fst",
    "semi_15mw": SCORECARD / "semi_15mw/main.fst",
    "barge": SHARED
    / "decks/rtest5/5MW_ITIBarge_DLL_WTurb_WavesIrr/5MW_ITIBarge_DLL_WTurb_WavesIrr.fst",
    "windcrete": SHARED / "decks/windcrete_swe/WINDCRETE_GC_IEA-15-240-RWT.fst",
    "focal": SHARED / "decks/focal_c4/FOCAL_C4.fst",
}
# The floater, its mooring module, its second-order switch, and what becomes of the folder
CASES = """
oc4-MoorDyn-DiffQTF-without_primary oc4-MAP-NewmanApp-linearised oc4-MoorDyn-none-whole
spar-MoorDyn-none-moved spar-MAP-none-linearised semi_15mw-MAP-none-without_primary
barge-MAP-none-without_primary windcrete-MoorDyn-NewmanApp-moved focal-MAP-DiffQTF-moved
"""
STORM = "Name WindSpeed Turbulence Hs Tp Turbine Azimuth\nstorm 35 11 8 13 parked 0"
PARKED = {  # a short run that needs no controller, and writes all echoes and summaries
    **dict.fromkeys(("Echo", "SumPrint", "HDSum", "SeaStSum"), True),
    **dict.fromkeys(("RotSpeed", "PCMode", "VSContrl", "YCMode", "Wake_Mod", "UA_Mod"), 0),
    **dict.fromkeys(("MnDrift", "NewmanApp", "DiffQTF", "SumQTF", "TStart", "WvLowCOffD"), 0),
    **{f"{name}({k})": 90 for name in ("BlPitch", "PitNeut") for k in (1, 2, 3)},
    **{"TMax": 0.1, "GenDOF": False, "TimGenOn": 9999, "GenTiStr": True, "WindType": 1},
    **{"Linearize": False, "HWindSpeed": 35, "SIG_PORt": 2},
    **dict.fromkeys(("GenModel", "SIG_SlPc", "SIG_SySp", "SIG_RtTq", "RdtnMod", "ExctnMod"), 1),
    **{"WaveMod": 2, "WaveHs": 3, "WaveTp": 9, "WaveTMax": 100, "WvHiCOffD": 1},
    **{"WvLowCOff": 0.35, "WvHiCOff": 1.4, "WaveDirMod": 0},  # within all QTFs
}


def simulated_deck(name, mooring, switch, tmp_path):
    """Return the primary file of a folder that has both kinds of mooring and OpenFAST's outputs."""
    deck, folder = fowtio.read_deck(DECKS[name]), tmp_path / "files"
    source = deck.path if is_version_5(deck) else write_version_5(deck, tmp_path / "converted")
    primary = flat_copy(source, folder)
    main = read_input(primary)
    for module in ("ED", "Aero", "Servo", "Inflow", "Hydro", "SeaSt"):
        change(main.file(f"{module}File"), **PARKED)
    change(main.file("SeaStFile"), WtrDpth=deck.depth)
    if name == "oc4":
        shutil.copyfile(OC4 / "second_order.12d", folder / "oc4.12d")
    change(main.file("HydroFile"), **{switch: 12 if any(folder.glob("*.12d")) else 9})

    main.file("MooringFile").unlink()
    lines = deck.mooring
    dynamics = lines.dynamics or usual_dynamics(lines.mass_per_length, lines.diameter)
    moordyn = write_moordyn(replace(lines, dynamics=dynamics), folder / "MoorDyn.dat", segments=8)
    moordyn.write_text(re.sub(r"(OPTIONS.*\n)", r"\g<1>0 TmaxIC\n", moordyn.read_text()))
    write_map(replace(lines, dynamics=None), folder / "MAP.dat")
    module = {"CompMooring": 1 if mooring == "MAP" else 3, "MooringFile": f'"{mooring}.dat"'}
    change(primary, **PARKED, **module)
    done = subprocess.run(["openfast", primary.name], cwd=folder, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout[-500:]
    return primary


def clutter(primary, kind):
    """Add old copies with other values, and then take the folder apart as `kind` says."""
    folder, main = primary.parent, read_input(primary)
    old = read_input(flat_copy(primary, folder / "archive"))
    change(old.file("EDFile"), PtfmMass=1e8)
    change(shutil.copyfile(main.file("HydroFile"), folder / "A_HydroDyn_old.dat"), WAMITULEN=2)
    if kind == "linearised":
        fowtio.linearise(primary, folder / "lin", [0.0])
    elif kind == "without_primary":
        primary.unlink()
        old.path.unlink()
    elif kind == "moved":
        (folder / "floater").mkdir()
        stem = read_input(main.file("HydroFile")).text("PotFile")
        for file in (main.file("MooringFile"), *folder.glob(f"{stem}.*")):
            file.rename(folder / "floater" / file.name)


def marked(case):
    is_third_party = DECKS[case.split("-")[0]].is_relative_to(SHARED)
    return pytest.param(case, marks=pytest.mark.reference("decks") if is_third_party else ())


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is not installed")
@pytest.mark.parametrize("case", [marked(case) for case in CASES.split()])
def test_a_folder_gives_the_model_of_its_deck_and_its_fmu(case, tmp_path, cli):
    *floater, kind = case.split("-")
    primary = simulated_deck(*floater, tmp_path)
    of_deck = tmp_path / "deck.fowt"
    of_deck.write_text(f'--- FOWTIO STUDY FILE ---\nDeck\n"{primary}" Deck\n')
    deck = with_load_cases(of_deck, STORM)
    expected = fowtio.analyse(deck)["storm"].statistics
    periods = deck.modes().to_pandas().period

    clutter(primary, kind)
    done = cli("init", tmp_path, "--files", primary.parent)
    assert done.code == 0, done.err
    model = with_load_cases(tmp_path / "study.fowt", STORM)
    assert (model.source.deck is not None) == (kind == "whole")
    period_errors = (model.modes().to_pandas().period / periods - 1)[[*PLATFORM_DOFS, "tower_fa1"]]

    tension = max((n for n in expected.names if n.startswith("T[")), key=lambda n: expected[n].std)
    channels = ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt", tension)
    results = fowtio.analyse(model)
    errors = [results["storm"].statistics[n].std / expected[n].std - 1 for n in channels]

    exported = fowtio.export_fmu(results, tmp_path, inputs=["sea", "turbulence"], check=None)
    with bench_of(exported) as bench:
        records = LoadCaseRecords(replace(bench, thorough=False), exported.linearised.case)
        records._names = list(channels)  # the trial omits a tension far below the tower loads
        measured = {error.channel: error for error in records.errors(hours=6)}
    of_export = exported.linearised.result.statistics
    of_binary = {
        n: of_export[n].std * (1 + measured[n].error) / expected[n].std - 1 for n in channels
    }
    worst = (max(map(abs, values)) for values in (period_errors, errors, of_binary.values()))
    print("{}: periods {:.2%}, σ {:.2%}, FMU {:.2%}".format(case, *worst))  # see pytest -rP
    assert (period_errors.abs() < 0.02).all()
    assert errors == pytest.approx([0] * len(channels), abs=0.05)
    for name, error in of_binary.items():
        assert abs(error) < 0.1 + measured[name].standard_error, name
