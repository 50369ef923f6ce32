"""Wrong studies: one thing changed in a shipped one must give the alert or the refusal named beside
it.
"""

import re
import shutil
from dataclasses import replace

import pytest

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.errors import CheckError, FowtioError, ModelError
from fowtio.results.analysis import run_study
from fowtio.study.building.operating_points import assemble_study

pytestmark = pytest.mark.extended

STUDY = """------- FOWTIO STUDY FILE -------
Wrong
--- MODEL ---
"input/oc4.fst"  Deck          - deck
"DEFAULT"        HydroFile     - coefficients
7                DOFs          - degrees of freedom
--- LINEARISATIONS ---
0                NLin          - rows
WindSpeed  LinFiles  LinDeck  MassMatrix
(m/s)      (-)       (-)      (-)
--- LOAD CASES ------------
1                NStates       - rows
Name  WindSpeed  Turbulence  Spectrum  Hs   Tp    Gamma  WaveDir
(-)   (m/s)      (- or %)    (-)       (m)  (s)   (-)    (deg)
sea   0.0        none        jonswap   4.0  10.0  3.3    0.0
--- OPTIONS ---
100              NFreq         - frequencies
0.0003           FreqMin       - lowest
2.0              FreqMax       - highest
third_order      DragModel     - drag
1e-3             DragTol       - drag
3600             Duration      - of extremes
--- PUBLISHED NATURAL PERIODS ---
2                NPub          - rows
Mode     Period
(-)      (s)
heave    17.5
surge    107
END
"""
OPERATING = re.sub(
    r"(?s)--- PUBLISHED.*?END",
    "END",
    STUDY.replace(
        "--- LINEARISATIONS",
        """input/rotor.txt  RotorTable    - rotor
5.3              RotorPower    - MW
12.1             RatedSpeed    - rpm
6.9              MinSpeed      - rpm
0                FinePitch     - deg
--- LINEARISATIONS""",
    ).replace("sea   0.0        none", "sea   11.0       B   "),
)  # the same in operation
# file | name of a value, or a text in the file | new value or text | codes of which one is
# expected; for coefficients: .1, .3 or .hst | rows (as in the file) | column and factor
TABLE = """
ElastoDyn.dat | PtfmMass | 1.4E+07 | balance
ElastoDyn.dat | PtfmMass | 1.3473E+06 | refused
ElastoDyn.dat | PtfmMass | 1.3473E+04 | refused
ElastoDyn.dat | PtfmMass | -1.3473E+07 | mass
ElastoDyn.dat | PtfmMass | 0 | mass
ElastoDyn.dat | PtfmRIner | 6.827E+12 | inertia
ElastoDyn.dat | PtfmRIner | 6.827E+06 | inertia
ElastoDyn.dat | PtfmPIner | -6.827E+09 | inertia
ElastoDyn.dat | PtfmPIner | 0 | inertia
ElastoDyn.dat | PtfmYIner | 1.226E+13 | inertia
ElastoDyn.dat | PtfmYIner | 1.226E+07 | inertia
ElastoDyn.dat | PtfmCMzt | 13.46 | refused
ElastoDyn.dat | PtfmCMzt | -134.6 | centre_of_mass
ElastoDyn.dat | PtfmCMxt | 5 | offset
ElastoDyn.dat | PtfmCMxt | 20 | offset
ElastoDyn.dat | NacMass | 2.4E+06 | refused
ElastoDyn.dat | NacMass | -240000 | mass
ElastoDyn.dat | NacMass | 240 | rotor_mass
ElastoDyn.dat | HubMass | -56780 | mass
ElastoDyn.dat | HubMass | 5678000 | refused
ElastoDyn.dat | HubIner | -115926 | inertia
ElastoDyn.dat | NacYIner | -2.60789E+06 | refused
ElastoDyn.dat | TowerHt | 876 | refused
ElastoDyn.dat | TowerHt | 45 | rotor_geometry
ElastoDyn.dat | TowerBsHt | -10 | tower
ElastoDyn.dat | TipRad | 6.3 | rotor_mass
ElastoDyn.dat | TipRad | 630 | rotor_mass
ElastoDyn_Tower | TwrFADmp(1) | -1 | tower
ElastoDyn_Tower | TwrFADmp(1) | 100 | tower
ElastoDyn_Tower | FAStTunr(1) | 10 | tower
ElastoDyn_Tower | AdjTwMa | 10 | balance
ElastoDyn_Tower | AdjTwMa | -1 | mass
ElastoDyn_Tower | AdjTwMa | 0 | mass
ElastoDyn_Tower | AdjFASt | 0.01 | refused
ElastoDyn_Tower | AdjFASt | 1000 | tower
ElastoDyn_Tower | AdjFASt | -1 | tower
ElastoDyn_Blade | AdjBlMs | 10 | rotor_mass
ElastoDyn_Blade | AdjBlMs | -1 | mass
ElastoDyn_Blade | AdjBlMs | 0 | mass
oc4.fst | Gravity | 0 | refused
oc4.fst | Gravity | 98.0665 | constants
oc4.fst | Gravity | -9.80665 | refused
oc4.fst | Gravity | 32.2 | constants
oc4.fst | WtrDens | 1.025 | constants
oc4.fst | WtrDens | 1125 | constants balance
oc4.fst | WtrDens | -1025 | refused
oc4.fst | WtrDpth | 15 | draft_and_depth
oc4.fst | WtrDpth | -200 | refused
oc4.fst | WtrDpth | 100 | balance published_period
oc4.fst | CompMooring | 0 | no_moorings
oc4.fst | CompHydro | 0 | refused
HydroDyn | PtfmVol0 | 1391.7 | balance
HydroDyn | PtfmVol0 | 14200 | balance
HydroDyn | PtfmVol0 | 0 | another_hull
HydroDyn | PtfmVol0 | -13917 | another_hull
HydroDyn | PtfmCOBxt | 10 | offset refused
HydroDyn | WAMITULEN | 0 | refused
HydroDyn | WAMITULEN | 50 | refused
HydroDyn | WAMITULEN | -1 | refused
HydroDyn | WAMITULEN | 1.1 | another_hull
HydroDyn | PotMod | 0 | added_mass published_period
HydroDyn | ExctnMod | 0 | coefficient_assumption
HydroDyn | RdtnMod | 0 | coefficient_assumption
HydroDyn | 0  0  0  0  0  0   AddBLin | -5e5 0 0 0 0 0   AddBLin | damping
HydroDyn | 0  0  0  0  0  0   AddBLin | -5e3 0 0 0 0 0   AddBLin | damping
HydroDyn | 0  0  0  0  0  0   AddBLin | 5e7 0 0 0 0 0   AddBLin | damping
HydroDyn | 0  0  0  0  0  0   AddBQuad | -5e5 0 0 0 0 0   AddBQuad | drag_coefficient
HydroDyn | 0  0  0  0  0  0   AddCLin | 1e8 0 0 0 0 0   AddCLin | natural_period
HydroDyn | 0  0  0  0  0  0   AddCLin | -1e6 0 0 0 0 0   AddCLin | refused
HydroDyn | 9.60     0.00 | -9.60  0.00 | drag_coefficient
HydroDyn | 9.60     0.00 | 96.0  0.00 | drag_coefficient
HydroDyn | 0.56 0.56 | -0.56 -0.56 | drag_coefficient
HydroDyn | 0.61 0.61 | 61 61 | drag_coefficient
HydroDyn | 2   12.00000 | 2   1.20000 | another_hull
HydroDyn | 3   24.00000 | 3   30.0000 | another_hull
HydroDyn | 3   24.00000 | 3   -24.000 | refused
HydroDyn | 1    6.50000 | 1    0.00000 | refused
HydroDyn | 14.43376     25.00000    -14.00000 | 14.43376 25.0 -214.0 | draft_and_depth
MAP | 0.0766    113.35 | 0.0766    -113.35 | line_properties
MAP | 0.0766    113.35 | 0.0766    0.0 | line_properties
MAP | 0.0766    113.35 | 0.0766    11335 | line_properties
MAP | 0.0766    113.35 | 0.0766    11.335 | balance published_period
MAP | 0.0766    113.35 | 0.0       113.35 | line_properties
MAP | 0.0766    113.35 | 0.766     113.35 | line_properties
MAP | 0.0766    113.35 | -0.0766   113.35 | line_properties
MAP | 7.536E8 | 0 | refused
MAP | 7.536E8 | -7.536E8 | refused
MAP | 7.536E8 | 7.536E5 | line_properties
MAP | 7.536E8 | 7.536E11 | line_properties
MAP | 835.35 | 1035.35 | refused
MAP | 835.35 | 800 | mooring_lines
MAP | 835.35 | 780 | mooring_lines
MAP | 835.35 | 0 | refused
MAP | 835.35 | -835.35 | refused
MAP | depth | -100 | anchors
MAP | depth | 10 | anchors
MAP | depth | -300 | mooring_depth
MAP | 418.8    725 | 318.8    725 | published_period
MAP | repeat 240 120 | repeat 120 | asymmetric_moorings
MAP | repeat 240 120 | repeat 180 | natural_period published_period
MAP | repeat 240 120 | help | asymmetric_moorings
MAP | 20.434   35.393    -14.0 | 20.434   35.393    140.0 | refused
MAP | 20.434   35.393    -14.0 | 204.34   353.93    -14.0 | refused
study | 4.0  10.0 | 100.0  10.0 | sea
study | 4.0  10.0 | 100.0  60.0 | sea
study | 4.0  10.0 | 12.0  6.0 | sea
study | 4.0  10.0 | -4.0  10.0 | refused
study | 4.0  10.0 | 0.0  10.0 | sea
study | 4.0  10.0 | 4.0  0.0 | refused
study | 4.0  10.0 | 0.1  1.0 | sea_spectrum
study | 4.0  10.0 | 4.0  100.0 | sea
study | 10.0  3.3 | 10.0  33 | refused
study | 10.0  3.3 | 10.0  0.3 | refused
study | 3.3    0.0 | 3.3    720000 | heading
study | 3.3    0.0 | 3.3    nan | refused
study | sea   0.0 | sea   11.0 | refused
study | sea   0.0 | sea   -1.0 | refused
study | FreqMin | 0.05 | frequency_grid
study | FreqMax | 0.03 | frequency_grid sea_spectrum
study | FreqMin | 2 | refused
study | NFreq | 5 | refused
study | DragTol | 0.5 | options
study | DragModel | none | options
study | Duration | -1 | refused
study | Duration | 1 | options
study | DOFs | 5 | refused
study | heave    17.5 | heave    35 | published_period
study | heave    17.5 | surge    1070 | published_period
study | Deck | "input/no.fst" | refused
study | HydroFile | "{spar}" | refused
study | HydroFile | "{barge}" | another_hull
study | HydroFile | "{ten}" | another_hull
oc4.1 | * | 4 x -1 | refused
oc4.1 | * | 4 x 0 | radiation_damping
oc4.1 | * | 4 x 10 | haskind kramers_kronig
oc4.1 | * | 3 x -1 | added_mass
oc4.1 | * | 3 x 10 | kramers_kronig
oc4.1 | 1 5 | 3 x -1 | added_mass
oc4.3 | * | 356 x 10 | haskind another_hull
oc4.3 | * | 356 x 0 | refused
oc4.3 | * | 356 x 0.1 | haskind another_hull
oc4.hst | 3 3 | 2 x 10 | another_hull
oc4.hst | 3 3 | 2 x -1 | another_hull
oc4.hst | 5 5 | 2 x 0.1 | hydrostatic_stiffness
ElastoDyn.dat | PtfmCMzt | -1.346 | refused
ElastoDyn.dat | PtfmCMyt | -13.46 | offset
ElastoDyn.dat | NacYIner | 2607 | refused
ElastoDyn.dat | HubMass | 56.78 | rotor_geometry
ElastoDyn.dat | TowerHt | 287.4 | refused
ElastoDyn.dat | TipRad | 126 | rotor_mass rotor_geometry
ElastoDyn.dat | ShftTilt | 5 | rotor_geometry
ElastoDyn.dat | OverHang | 5.01910 | rotor_geometry
ElastoDyn.dat | OverHang | -50.1910 | rotor_geometry
ElastoDyn.dat | ShftTilt | -50 | rotor_geometry
ElastoDyn.dat | NacCMxn | 19 | refused
ElastoDyn.dat | NacCMzn | 17.5 | rotor_geometry
ElastoDyn.dat | Twr2Shft | 19.6 | rotor_geometry
ElastoDyn.dat | YawBrMass | 1e6 | balance offset rotor_mass
ElastoDyn.dat | YawBrMass | -1e5 | inertia
ElastoDyn.dat | TowerBsHt | 80 | balance natural_period
ElastoDyn.dat | HubRad | 15 | rotor_geometry
ElastoDyn.dat | PtfmRIner | 6.827E+08 | inertia
ElastoDyn.dat | PtfmPIner | 6.827E+10 | inertia
ElastoDyn.dat | HubIner | 115926000000 | rotor_geometry
ElastoDyn_Tower | TwrFADmp(1) | 0.01 | tower
ElastoDyn_Tower | TwrSSDmp(1) | 0.0001 | tower
ElastoDyn_Tower | AdjTwMa | 0.001 | balance tower
ElastoDyn_Tower | AdjFASt | 0.001 | refused
ElastoDyn_Tower | AdjFASt | 10 | natural_period tower
ElastoDyn_Tower | AdjSSSt | 0.1 | tower
ElastoDyn_Blade | AdjBlMs | 0.001 | rotor_mass
ElastoDyn_Blade | AdjBlMs | 3 | rotor_mass
HydroDyn | WAMITULEN | 24 | refused
HydroDyn | WAMITULEN | 0.5 | another_hull haskind
HydroDyn | PtfmCOByt | 14 | balance mooring_lines offset refused
HydroDyn | 0.56 0.56 | 0.0056 0.0056 | drag_coefficient
HydroDyn | 2   12.00000 | 2   6.00000 | another_hull
HydroDyn | 3   24.00000 | 3   12.0000 | another_hull
HydroDyn | 0  0  0  0  0  0   AddBLin | 1e9 0 0 0 0 0   AddBLin | damping
HydroDyn | 0  0  0  0  0  0   AddBQuad | 5e10 0 0 0 0 0   AddBQuad | drag_coefficient
MAP | 0.0766    113.35 | 76.6    113.35 | refused
MAP | 0.0766    113.35 | 0.0766  1.1335 | balance line_properties natural_period
MAP | 7.536E8 | 7.536E6 | line_properties mooring_lines
MAP | 835.35 | 2740 | refused
MAP | 835.35 | 870 | published_period
MAP | 418.8    725.383 | -418.8    -725.383 | refused
MAP | 418.8    725.383 | 725.383  418.8 | damping large_motion offset
MAP | 418.8    725.383 | 41.88  72.5383 | refused
MAP | 20.434   35.393    -14.0 | 20.434   35.393    14.0 | fairleads
MAP | 20.434   35.393    -14.0 | 20.434   35.393    -140.0 | balance fairleads
MAP | 20.434   35.393    -14.0 | 2.0434   3.5393    -14.0 | balance mooring_lines offset
MAP | 20.434   35.393    -14.0 | 35.393 20.434   -14.0 | damping large_motion offset
MAP | 20.434   35.393    -14.0 | -20.434   -35.393    -14.0 | refused
oc4.fst | WtrDpth | 656 | balance mooring_lines offset
oc4.fst | WtrDpth | 320 | balance mooring_lines offset
oc4.fst | WtrDens | 1000 | balance
oc4.fst | WtrDens | 1.025E6 | refused
oc4.fst | AirDens | 1225 | constants
oc4.fst | AirDens | 0.001225 | constants
study | 4.0  10.0 | 4.0  0.1 | sea sea_spectrum
study | 4.0  10.0 | 4.0  1.59 | sea sea_spectrum
study | heave    17.5 | heave    0.057 | published_period
study | Duration | 3 | options
study | FreqMax | 1e9 | frequency_grid
oc4.hst | 3 3 | 2 x 0.001 | another_hull data_range natural_period
oc4.hst | 4 4 | 2 x 2 | hydrostatic_stiffness
oc4.hst | 4 4 | 2 x 0.5 | hydrostatic_stiffness
oc4.hst | * | 2 x 1000 | refused
oc4.1 | * | 34 x 1.3 | haskind
oc4.1 | * | 34 x 0.5 | haskind
oc4.1 | 3 3 | 3 x 3 | kramers_kronig
oc4.1 | 3 3 | 34 x 3 | haskind
oc4.1 | 5 5 | 34 x 0.001 | added_mass radiation_damping
oc4.1 | 1 1 | 4 x 0 | radiation_damping
oc4.3 | * | 356 x 2 | another_hull haskind
oc4.3 | * | 46 x -1 | another_hull
oc4.3 | * | 356 x 1000 | air_gap another_hull haskind
operating | RotorPower | 5300 | operation
operating | RotorPower | 0.0053 | operation
operating | RotorPower | 15 | operation
operating | RatedSpeed | 20 | operation
operating | RatedSpeed | 1.267 | refused
operating | RatedSpeed | 1173.7 | operation
operating | MinSpeed | 15 | operation
operating | FinePitch | 20 | operation
operating | 11.0       B | 11.0       0.14 | wind
operating | 11.0       B | 11.0       80 | wind
operating | 11.0       B | 40.0       B | refused
rotor.txt | -5.0  -4.0  -3.0 | -4.0  -5.0  -3.0 | refused
"""


@pytest.fixture(scope="module")
def study(tmp_path_factory, oc4_folder):
    """A study of the embedded deck, without linearisations."""
    folder = tmp_path_factory.mktemp("wrong")
    shutil.copytree(oc4_folder / "input", folder / "input")
    (folder / "study.fowt").write_text(STUDY)
    (folder / "operating.fowt").write_text(OPERATING)
    return folder / "study.fowt"


def codes(study) -> set[str]:
    """Codes of all alerts that say something about this study, or `refused`."""
    try:
        alerts = run_study(fowtio.load(study)).alerts
    except CheckError as error:
        alerts = error.alerts
    except FowtioError:
        return {"refused"}
    notes = ("assumption", "deck", "not_modelled")
    return {a.code for a in alerts if a.severity != "info" or a.code not in notes}


def scaled(text: str, rows: str, columns: str, factor: float) -> str:
    """Coefficients with some columns of some rows times a factor."""
    out = []
    for line in text.splitlines():
        words = line.split()
        place = words[:2] if len(words) == 3 else words[1:3]
        if rows == "*" or place == rows.split():
            for k in (int(c) for c in columns if int(c) < len(words)):
                words[k] = repr(float(words[k]) * factor)
        out.append(" ".join(words))
    return "\n".join(out) + "\n"


def changed(text: str, what: str, new: str) -> str:
    """A file with one value, or one piece of text, replaced."""
    if re.fullmatch(r"[A-Z]\w+(\(\d\))?", what):
        return re.sub(rf"(?m)^\s*\S+(\s+{re.escape(what)}\s)", lambda m: new + m[1], text, count=1)
    return text.replace(what, new, 1)


@pytest.mark.slow
def test_the_studies_themselves_are_sound(study):
    assert codes(study) == set()
    # Its RotorTable gives constant matrices, and holds rotor speed and blade pitch.
    assert codes(study.with_name("operating.fowt")) == {"no_blade_data", "open_loop"}


# These end in nonlinear records, which take long. Other rows raise the same alerts.
WITH_RECORDS = ("| 12.0  6.0 |", "| 4.0  100.0 |", "| 11.0       80 |", "| 98.0665 |")


@pytest.mark.parametrize(
    "row",
    [
        pytest.param(row, marks=[pytest.mark.slow for value in WITH_RECORDS if value in row])
        for row in TABLE.strip().splitlines()
    ],
)
def test_nothing_wrong_is_silent(study, oc4_folder, row):
    file, what, new, expected = (part.strip() for part in row.split("|"))
    path = next(study.parent.rglob(f"{file}*"))
    text = path.read_text()
    if " x " in new:
        columns, factor = new.split(" x ")
        wrong = scaled(text, what, columns, float(factor))
    else:
        hulls = {
            "spar": oc4_folder.parent / "oc3_spar/input/hydro/oc3",
            "barge": oc4_folder.parent / "iti_barge/input/hydro/iti",
            "ten": oc4_folder.parent / "semi_10mw/input/hydro/semi_10mw",
        }
        wrong = changed(text, what, new.format(**hulls))
    assert wrong != text
    path.write_text(wrong)
    try:
        in_wind = file in ("operating", "rotor.txt")
        found = codes(study.with_name("operating.fowt") if in_wind else study)
    finally:
        path.write_text(text)
    assert found & set(expected.split()), f"{row}: {found}"


@pytest.mark.slow
def test_a_sea_that_tears_the_lines_is_named(oc4_folder):
    """A wave height in centimetres."""
    barge = assemble_study(fowtio.load(oc4_folder.parent / "iti_barge" / "iti.fowt"))
    state = barge.cases[-1]
    sea = replace(state.sea, kind="jonswap", significant_height=1200.0, peak_period=15.0)
    with pytest.raises(ModelError, match="'storm' has no solution: line 1"):
        solve_cases(barge, [replace(state, sea=sea)])


@pytest.mark.slow
def test_moorings_that_stiffen_within_the_motion_are_named(oc4_folder):
    """Lines of 3 % slack, pulled almost straight by the wind."""
    study = oc4_folder.parent / "thesis_optima" / "table38" / "table38.fowt"
    model = fowtio.build(study)
    alerts = fowtio.analyse(model, settings=model.settings.linear).alerts
    assert "cut_out" in {case for a in alerts if a.code == "taut_line" for case in a.states}
