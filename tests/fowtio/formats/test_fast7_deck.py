"""Floating decks of FAST v7.

The bundled spar is rewritten in the layout of FAST v7, and must remain the same floater. NREL's own
files are compared with published periods and with simulations of FAST v7.
"""

import re
import shutil

import numpy as np
import pytest

import fowtio
from fowtio.errors import FormatError
from fowtio.formats.deck.coverage.entries import UNKNOWN, UNREAD
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.openfast.input import read_input
from fowtio.resources import case_folder
from validation.tools.third_party import SHARED

SPAR = case_folder("oc3_spar") / "input"
NREL = SHARED / "reference" / "fast7_decks"
OF_ELASTODYN = """FlapDOF1 FlapDOF2 EdgeDOF DrTrDOF GenDOF YawDOF TwFADOF1 TwFADOF2 TwSSDOF1
TwSSDOF2 NumBl BlPitch(1) RotSpeed TipRad HubRad HubCM OverHang NacCMxn NacCMyn NacCMzn TowerHt
Twr2Shft ShftTilt PreCone(1) PreCone(2) PreCone(3) YawBrMass NacMass HubMass NacYIner GenIner
HubIner GBRatio TwrNodes TwrFile BldFile(1) BldFile(2) BldFile(3) NcIMUxn NcIMUyn NcIMUzn"""
PRIMARY = """\
1  ADAMSPrep - mode
1  AnalMode - mode
600  TMax - duration
0.0125  DT - step
0  PCMode - none
0  VSContrl - none
9.80665  Gravity - gravity
False  CompAero - aerodynamics
0  TwrRBHt - rigid base
3  PtfmModel - floating
"platform.dat"  PtfmFile - platform
"wind.ipt"  ADFile - AeroDyn
"""
# The values are those of Jonkman, NREL/TP-500-47535.
PLATFORM = """\
{dofs}
-10  TwrDraft - downwards
89.9155  PtfmCM - downwards
0  PtfmRef - downwards
7466.33E3  PtfmMass - mass
4229.23E6  PtfmRIner - inertia
4229.23E6  PtfmPIner - inertia
164.23E6  PtfmYIner - inertia
FltngPtfmLd  PtfmLdMod - loads
"hydro\\OC3"  WAMITFile - coefficients
8029.21  PtfmVol0 - volume
240  PtfmNodes - strips
120  PtfmDraft - draft
6.5  PtfmDiam - diameter
0.6  PtfmCD - drag
60  RdtnTMax - memory
---------------------- MOORING LINES -----
3  NumLines - lines
1  LineMod - quasi-static
LRadAnch LAngAnch LDpthAnch LRadFair LAngFair LDrftFair LUnstrLen LDiam LMassDen LEAStff LSeabedCD
(m) (deg) (m) (m) (deg) (m) (m) (m) (kg/m) (N) (-)
{lines}
---------------------- WAVES -----
1025  WtrDens - density
320  WtrDpth - depth
2  WaveMod - JONSWAP
0.25  WaveDT - step
6  WaveHs - height
10  WaveTp - period
DEFAULT  WavePkShp - shape
0  WaveDir - heading
0  CurrMod - none
"""


def fast7_text(kind, body):
    return (
        f"{'-' * 80}\n------- FAST {kind} FILE -------\nA 5.0 MW spar\n------- INPUTS -----\n{body}"
    )


@pytest.fixture
def deck(tmp_path):
    shutil.copytree(SPAR, tmp_path, dirs_exist_ok=True)
    elastodyn = read_input(SPAR / "ElastoDyn.dat")
    copied = "".join(f"{elastodyn.lines[elastodyn.line(n) - 1]}\n" for n in OF_ELASTODYN.split())
    (tmp_path / "spar.fst").write_text(fast7_text("INPUT", PRIMARY + copied))
    dofs = [f"True  Ptfm{name}DOF - free" for name in ("Sg", "Sw", "Hv", "R", "P", "Y")]
    dofs += [
        f"0  Ptfm{name} - initial" for name in ["Surge", "Sway", "Heave", "Roll", "Pitch", "Yaw"]
    ]
    lines = (f"853.87 {a} 320 5.2 {a} 70 902.2 0.09 77.7066 384.243E6 0" for a in (180, 60, 300))
    platform = PLATFORM.format(dofs="\n".join(dofs), lines="\n".join(lines))
    (tmp_path / "platform.dat").write_text(fast7_text("PLATFORM", platform))
    return tmp_path / "spar.fst"


def change(path, name, value):
    path.write_text(re.sub(rf"\S+(?= +{name} )", value, path.read_text(), count=1))


def periods(results):
    modes = results[0].point.modes
    return dict(zip(modes.names, 2 * np.pi / modes.frequency, strict=True))


@pytest.mark.extended
def test_the_spar_is_that_of_its_openfast_deck(deck):
    model = fowtio.build(deck)
    found = periods(fowtio.analyse(model))
    expected = periods(fowtio.analyse(fowtio.build(SPAR / "oc3.fst"), model.cases))
    for name in ("surge", "heave", "pitch", "tower_fa1"):
        # Only the blade nodes differ, which change the rotor's mass by 0.5 %.
        assert found[name] == pytest.approx(expected[name], rel=0.005)
    assert not [str(entry) for entry in model.source.inputs if entry.state in (UNKNOWN, UNREAD)]
    assert model.source.deck.title == "A 5.0 MW spar"


def test_the_sea_ends_at_three_times_its_peak_frequency(deck):
    """So does the spectrum of WaveElev in the records of FAST v7."""
    sea = read_deck(deck).sea.sea
    assert (sea.significant_height, sea.high_cutoff) == pytest.approx((6.0, 3 * 2 * np.pi / 10))


def test_the_wind_is_that_of_the_hub_height_file(deck):
    change(deck, "CompAero", "True")
    aerodyn = 'Title\nSI  SysUnits - SI\n"steady.wnd"  WindFile - wind\n45  HH - height\n'
    deck.with_name("wind.ipt").write_text(aerodyn)
    deck.with_name("steady.wnd").write_text("! shear\n0 10 0 0 0 0.2 0 0\n")
    assert read_deck(deck).wind.speed == pytest.approx(10 * (90 / 45) ** 0.2, rel=1e-4)


@pytest.mark.parametrize(
    ("file", "name", "value"),
    [
        ("spar.fst", "PtfmModel", "2"),
        ("platform.dat", "PtfmLdMod", "1"),
        ("platform.dat", "LineMod", "2"),
        ("platform.dat", "PtfmMass", "heavy"),
        ("platform.dat", "TwrDraft", "deep"),
    ],
)
def test_an_error_names_the_line_of_fast7(deck, file, name, value):
    change(path := deck.with_name(file), name, value)
    with pytest.raises(FormatError, match=name) as error:
        read_deck(deck)
    assert error.value.path == path
    assert name in path.read_text().splitlines()[error.value.line - 1]


def test_a_note_names_the_line_of_fast7(deck):
    change(path := deck.with_name("platform.dat"), "PtfmYDOF", "False")
    (note,) = (note for note in read_deck(deck).elastodyn.notes if "PtfmYDOF" in str(note))
    assert note.path == path
    assert "PtfmYDOF" in path.read_text().splitlines()[note.line - 1]


def test_openfast_is_not_run_on_it(deck, cli, tmp_path):
    found = cli("openfast", deck, "-o", tmp_path / "runs")
    assert found.code == 1
    assert "FAST v7" in found.err


@pytest.mark.reference("reference/fast7_decks")
def test_the_spar_of_nrel_with_the_generic_controller(cli, tmp_path):
    """Periods: NREL's forum and OC3. Means: FAST v7 at 18 m/s, validation/oc3_spar/fast7."""
    init = cli("init", tmp_path, "--deck", NREL / "spar/Test24.fst", "--generic-controller")
    assert init.code == 0
    model = fowtio.build(tmp_path / "Test24.fowt")
    sea = fowtio.SeaState(significant_height=1.0, peak_period=8.0)
    cases = [fowtio.LoadCase(name=f"u{u}", wind_speed=u, turbulence=None, sea=sea) for u in (0, 18)]
    results = fowtio.analyse(model, cases)
    found = periods(results)
    assert [found[n] for n in ("surge", "heave", "pitch")] == pytest.approx(
        [125, 31, 29.4], rel=0.03
    )
    statistics = results["u18"].statistics
    assert np.degrees(statistics["PtfmPitch"].mean) == pytest.approx(2.39, rel=0.03)
    assert statistics["TwrBsMyt"].mean == pytest.approx(41.5e6, rel=0.03)
    assert not {"unknown_input", "unread_input"} & {alert.code for alert in results.alerts}


@pytest.mark.reference("reference/fast7_decks")
def test_the_barge_of_nrel_is_that_of_its_later_deck():
    """The published pitch period is 11.9 s, and the bundled barge has the same numbers."""
    model = fowtio.build(NREL / "barge/Test22.fst")
    found = periods(fowtio.analyse(model, settings=model.settings.linear))
    assert found["pitch"] == pytest.approx(11.9, rel=0.03)
