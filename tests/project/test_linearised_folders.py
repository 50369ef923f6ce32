"""The .lin files of `fowtio linearise`, a MAP++ file and WAMIT's tables give the deck's model.

The limits are the project's requirements: 2 % for periods, and 5 % for means and σ.
"""

import re
import shutil
from dataclasses import replace

import pytest

import fowtio
from fowtio.formats.hydro.wamit import companion_file
from fowtio.formats.mooring.moordyn import write_moordyn
from fowtio.formats.openfast.input import read_input
from fowtio.results.report.agreement import study_agreement
from fowtio.study.from_files import write_files_study
from fowtio_model.conventions import PLATFORM_DOFS
from tests.support import ROOT
from tests.support.folders import change, flat_copy
from validation.tools.third_party import SHARED

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is not installed"),
]

BARGE, SPAR = "5MW_ITIBarge_DLL_WTurb_WavesIrr", "5MW_OC3Spar_DLL_WTurb_WavesIrr"
THIRD_PARTY = {
    "barge": f"rtest5/{BARGE}/{BARGE}.fst",  # its A15 and A51 differ by 0.09 m times A11
    "spar": f"rtest5/{SPAR}/{SPAR}.fst",
    "windcrete": "windcrete_swe/WINDCRETE_GC_IEA-15-240-RWT.fst",
}
MODES = [*PLATFORM_DOFS, "tower_fa1", "tower_ss1"]


def separate_files(deck, wind_speeds, tmp_path):
    """Linearise a deck, and return a folder with only .lin files, MAP++ and WAMIT's tables."""
    folder = tmp_path / "files"
    made = fowtio.linearise(deck, tmp_path / "lin", wind_speeds, jobs=1)
    flat_copy(read_input(made.points[0].deck).file("MooringFile"), folder)
    stem = fowtio.read_deck(deck).hydrodyn.coefficients
    for suffix in (".1", ".3", ".hst"):
        shutil.copyfile(companion_file(f"{stem}.1", suffix), folder / f"hull{suffix}")
    for file in made.files:
        shutil.copyfile(file, folder / f"{file.parent.name}{file.name.removeprefix('main')}")
    return folder


@pytest.mark.reference("decks")
@pytest.mark.parametrize("name", THIRD_PARTY)
def test_public_floaters_have_their_periods(name, tmp_path):
    deck = SHARED / "decks" / THIRD_PARTY[name]
    folder, expected = separate_files(deck, [0], tmp_path), fowtio.build(deck)
    for digits in (10, 4):  # OpenFAST's default is 4
        text = (folder / "U00.1.lin").read_text()
        rounded = re.sub(
            r"-?\d\.\d{4,}E[-+]\d+", lambda n, d=digits: f"{float(n[0]):.{d - 1}E}", text
        )
        (folder / "U00.1.lin").write_text(rounded)
        model = fowtio.build(write_files_study(folder, tmp_path / str(digits))[0])
        assert not model.reference_point.any()
        periods = [each.modes().to_pandas().period[MODES].values for each in (model, expected)]
        assert periods[0] == pytest.approx(periods[1], rel=0.02)


@pytest.mark.reference("decks")
def test_springs_off_the_seabed_give_all_but_the_depth(tmp_path):
    """FOCAL's lines are horizontal. MAP++ would lay them on a seabed, so MoorDyn runs them."""
    source = shutil.copytree(SHARED / "decks/focal_c4", tmp_path / "deck")
    deck, lines = source / "FOCAL_C4.fst", source / "FOCAL_C4_MAP.dat"
    expected = fowtio.build(deck)
    write_moordyn(expected.mooring, source / "lines.dat")
    change(deck, CompMooring=3, MooringFile='"lines.dat"')
    made = fowtio.linearise(deck, tmp_path / "lin", [0], jobs=1, overrides={"CompMooring": 3})
    folder = shutil.copytree(source / "Hydro/wamit_lu_updated_DNV", tmp_path / "files")
    for file in (*made.files, lines):
        shutil.copy(file, folder)
    study, _ = write_files_study(folder, tmp_path)
    assert re.findall(r"UNKNOWN +(\w+)", study.read_text()) == ["WtrDpth"]
    study.write_text(study.read_text().replace("UNKNOWN", "350"))
    models = fowtio.build(study), expected
    periods = [each.modes(0.0).to_pandas().period[MODES].values for each in models]
    assert periods[0] == pytest.approx(periods[1], rel=0.02)


def test_files_in_wind_give_the_operating_turbine(tmp_path):
    deck = ROOT / "validation/oc4_deepcwind/input/operating.fst"
    folder = separate_files(deck, [0, 14], tmp_path)
    flat_copy(deck.with_name("DISCON.IN"), folder)
    study, _ = write_files_study(folder, tmp_path)
    assert study_agreement(study).holds

    expected = fowtio.build(deck)
    model = replace(fowtio.build(study), drag=expected.drag)  # which `init` asks for
    sea = fowtio.SeaState(significant_height=4.0, peak_period=10.0)
    case = fowtio.LoadCase(name="operating", wind_speed=14.0, turbulence=None, sea=sea)
    found, right = (fowtio.analyse(each, [case]) for each in (model, expected))
    modes, right_modes = found.points[0].modes, right.points[0].modes
    for name in MODES:
        frequency = modes.frequency[modes.names.index(name)]
        assert frequency == pytest.approx(
            right_modes.frequency[right_modes.names.index(name)], rel=0.02
        ), name
    for name in ("PtfmSurge", "PtfmPitch", "TwrBsMyt", "T[2]"):
        ours, theirs = found[0].statistics[name], right[0].statistics[name]
        assert (ours.mean, ours.std) == pytest.approx((theirs.mean, theirs.std), rel=0.05), name
