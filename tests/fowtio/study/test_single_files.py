"""Studies without a deck, against the models of the decks that made their files."""

import json
import re
import shutil
import subprocess
from dataclasses import replace

import fmpy
import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import as_operating_points
from fowtio.errors import CaseError, FormatError, ModelError
from fowtio.formats.openfast.linearisation import read_linearisation
from fowtio.results.checks import operating_point_alerts
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.turbine.structure.matrices import structural_matrices
from fowtio_model.turbine.structure.tower import TOWER_MODES
from fowtio_model.turbine.structure.turbine import condense
from tests.support import ROOT
from tests.support.fast7_samples import DOF_NAMES, fast7_model, fast7_text
from tests.support.models import shared_model
from validation.tools.third_party import SHARED

OC4 = ROOT / "validation" / "oc4_deepcwind"
LIN = OC4 / "linearisation"
FLOATER = {
    "HydroFile": OC4 / "input/hydro/oc4",
    "HydroVolume": 13917,
    "WtrDpth": 200,
    "MooringFile": OC4 / "input/MAP.dat",
    "PtfmMass": 1.3473e7,
    "PtfmCM": "0 0 -13.46",
    "PtfmIner": "6.827e9 6.827e9 1.226e10",
}
DECK = {"Deck": OC4 / "input/oc4.fst"}
MATRICES = FLOATER | {"TurbineModel": "matrices"}
SPRINGS = "4e5 4e5 4e5 1e9 1e9 4e7"  # AddBLin of the decks of the turbine alone


def row(speed, files, contents="-", damping="-"):
    return f'{speed} "{LIN / files}" {contents} "{damping}"'


ALONE, WHOLE = row(0, "turbine/parked/m.1.lin"), row(0, "parked/main.1.lin")


@pytest.fixture
def study(tmp_path):
    def write(values, *rows, cases=()):
        lines = ["--- FOWTIO STUDY FILE ---", "test", *(f'"{v}" {k}' for k, v in values.items())]
        lines += [f"{len(rows)} NLin", "WindSpeed LinFiles Contents LinDamping", *rows, "-----"]
        lines += [f"{len(cases)} NStates", "Name WindSpeed Turbulence Hs Tp Turbine", *cases]
        (tmp_path / "study.fowt").write_text("\n".join([*lines, "END"]))
        return tmp_path / "study.fowt"

    return write


@pytest.fixture(scope="module")
def template(tmp_path_factory):
    path, _ = fowtio.start_study(tmp_path_factory.mktemp("files") / "oc4", "oc4_files")
    assert not list(path.parent.rglob("*.fst"))
    return path


def matrices(model, index=-1):
    return condense(model.turbines[0].points[index].matrices, PLATFORM_DOFS + TOWER_MODES)


def assert_same_turbine(found, expected):
    """Compare the fore-aft terms within 1 %, the accuracy that is required of the responses."""
    plane = [0, 4, 6]
    for name, rows in (("mass", plane), ("damping", plane), ("stiffness", [6])):
        ours, theirs = (np.diag(getattr(t, name))[rows] for t in (found, expected))
        assert ours == pytest.approx(theirs, rel=0.01), name
    tilt = np.diag(found.stiffness - expected.stiffness)[3:5]
    assert np.abs(tilt).max() < 0.01 * 1.07e9  # the floater's stiffness [N m/rad]
    assert found.wind_force[plane] == pytest.approx(expected.wind_force[plane], rel=0.01)
    assert found.force[[0, 2, 4]] == pytest.approx(expected.force[[0, 2, 4]], rel=0.01)


@pytest.fixture(scope="module")
def of_deck(oc4):
    """The deck's results with the tower mode that was linearised, whose top slope is 3 % larger."""
    modes = fowtio.read_deck(LIN / "turbine/U11/turbine.fst").elastodyn.structure.tower.modes
    model = oc4.model.with_value("tower.modes", modes)
    table = replace(model.turbines[0], structure=model.structure)
    return fowtio.analyse(replace(model, turbines=(table,)))


@pytest.mark.parametrize("hydro", ["input/hydro/oc4", "aqwa/oc4.AH1"])
@pytest.mark.slow
def test_template_equals_the_deck_within_one_per_cent(template, hydro, of_deck):
    own = replace(fowtio.load(template), hydro=template.parent / hydro)
    results = fowtio.analyse(fowtio.build(own))
    for name in ("white_noise", "operating", "storm"):
        found, expected = results[name], of_deck[name]
        known = [n for n in expected.statistics.names if not n.startswith("YawBr")]
        assert list(found.statistics.names) == known  # the yaw bearing needs ElastoDyn's masses
        assert found.point.modes.frequency == pytest.approx(
            expected.point.modes.frequency, rel=0.01
        )
        for channel, ours, theirs in zip(
            found.statistics.names,
            found.statistics.std,
            expected.statistics.select(known).std,
            strict=True,
        ):
            # lateral responses vanish in head seas without wind
            if name != "white_noise" or not re.search("Sway|Roll|Yaw|Ays|Fyt|M[xz]t", channel):
                assert ours == pytest.approx(theirs, rel=0.01), (name, channel)


@pytest.mark.parametrize(
    ("files", "deck"),
    [(ALONE, "turbine/parked/turbine.fst"), (WHOLE, "parked/main.fst")],
    ids=["alone", "whole"],
)
def test_load_inputs_give_the_geometry_and_mass_of_elastodyn(study, files, deck):
    """The files have eight digits; the static deflection of 2 cm changes less than 1e-3."""
    model = fowtio.build(study(FLOATER, files))
    known = fowtio.read_deck(LIN / deck).elastodyn.structure
    for name in ("apex", "tilt", "cone", "diameter", "blades"):
        assert getattr(model.rotor, name) == pytest.approx(getattr(known.rotor, name), abs=1e-3)
    assert (model.tower.base_height, model.tower.top_height) == pytest.approx((10, 87.6), abs=1e-3)
    assert model.tower.modes[0] == pytest.approx(known.tower.modes[0], abs=1e-3)
    expected = structural_matrices(known)
    assert matrices(model).mass[0] == pytest.approx(expected.mass[0], rel=1e-3, abs=1)


def test_whole_system_files_without_their_deck_keep_the_damping_positive(study, oc4, tmp_path):
    """The study's deck has drag, which the files lack and which must not be subtracted."""
    (tmp_path / "copy.lin").write_bytes((LIN / "parked/main.1.lin").read_bytes())
    found = (
        as_operating_points(fowtio.build(study(DECK, row(0, tmp_path / "copy.lin"))))
        .points[0]
        .modes
    )
    assert found.damping_ratio == pytest.approx(oc4.points[0].modes.damping_ratio, abs=1e-4)


@pytest.mark.extended
def test_heeled_whole_system_agrees_with_the_turbine_alone(study):
    """The heel of 3.3 degrees changes the inflow, and with it the aerodynamic terms by 2 %."""
    whole, alone = (
        matrices(fowtio.build(study(FLOATER, parked, row(11, f"{root}.[1-4].lin"))))
        for parked, root in ((WHOLE, "op11_blades/main"), (ALONE, "turbine/U11/m"))
    )
    terms = [1, 3, 4, 5], [5, 5, 4, 3]
    assert whole.stiffness[terms] == pytest.approx(alone.stiffness[terms], rel=0.03)
    assert whole.damping[0, [0, 4]] == pytest.approx(alone.damping[0, [0, 4]], rel=0.03)
    assert whole.force[0] == pytest.approx(alone.force[0], rel=0.03)


@pytest.mark.slow
def test_flexible_blades_without_all_load_inputs_need_elastodyn(study):
    files, deck = row(11, "op11_flex/main.[1-4].lin"), fowtio.read_deck(LIN / "op11_flex/main.fst")
    with pytest.raises(CaseError, match="EDFile is missing"):
        fowtio.build(study(FLOATER, files))
    model = fowtio.build(study(MATRICES | {"EDFile": deck.elastodyn.path}, files))
    assert_same_turbine(matrices(model), matrices(fowtio.build(OC4 / "oc4_flexible.fowt")))


def test_fast7_asks_for_the_geometry(study, oc4, tmp_path):
    expected, models = oc4.at(11.0).turbine, []
    for k in range(1, 5):
        r, mass = read_linearisation(LIN / f"turbine/U11/m.{k}.lin"), expected.mass
        terms = -mass @ r.A[7:, 7:], -mass @ r.A[7:, :7], mass @ r.B[7:, 0]
        models.append(fast7_model(mass, *terms, r.state_point[:7], r.state_derivative[7:]))
    wind, path = "horizontal hub-height wind speed  (m/s)    1.10000E+01 op", tmp_path / "v7.lin"
    path.write_text(fast7_text(2, list(DOF_NAMES.values()), (), (wind,), (), models))
    geometry = {"TowerBsHt": 10, "TowerHt": 87.6, "Twr2Shft": 1.96256, "OverHang": -5.0191}
    geometry |= {"ShftTilt": -5, "TipRad": 63}
    geometry["TwFAM1Sh"] = " ".join(map(str, oc4.model.tower.modes[0]))
    with pytest.raises(CaseError) as error:
        fowtio.build(study(FLOATER, row(11, path)))
    assert re.findall(r"(\w+) is missing", str(error.value)) == list(geometry)
    model = fowtio.build(study(FLOATER | geometry, row(11, path, damping=SPRINGS)))
    found, expected = matrices(model), matrices(oc4.model, 2)
    assert "does not give the mean thrust" in warnings_of(model)
    assert found.force[0] == pytest.approx(expected.force[0], rel=0.05)  # hence the warning
    assert_same_turbine(replace(found, force=expected.force), expected)


def test_contents_and_dampers_are_asked_for_in_the_first_round(study, tmp_path):
    unit, zero, path = np.eye(6), np.zeros(6), tmp_path / "rigid.lin"
    model = fast7_model(unit, unit, unit, zero, zero, zero)
    shear = "vertical power law wind shear  (-)    2.00000E-01 op"
    path.write_text(fast7_text(1, list(DOF_NAMES.values())[:6], (), (shear,), (), [model]))
    with pytest.raises(CaseError, match=r"(?s)PtfmMass.*Contents is missing.*LinDamping.*EDFile"):
        fowtio.build(study({}, row(11, path)))


def warnings_of(model):
    notes = (note for point in model.turbines[0].points for note in point.notes)
    return " ".join(note.message for note in notes if getattr(note, "severity", "") == "warning")


@pytest.mark.parametrize("damping", ["-", SPRINGS])
def test_parked_floater_with_a_turbine_on_dampers_and_another_tower_mode(study, oc4, damping):
    """The two mode shapes differ by 3 % in the top slope, and the matrices may do so too."""
    model = fowtio.build(study(FLOATER, WHOLE, row(11, "turbine/U11/m.[1-4].lin", "-", damping)))
    found, expected, plane = matrices(model), matrices(oc4.model, 2), ([0, 4, 6], [0, 4, 6])
    assert found.damping[plane] == pytest.approx(expected.damping[plane], rel=0.03)
    assert found.stiffness[6, 6] == pytest.approx(expected.stiffness[6, 6], rel=0.03)


def test_estimated_rotor_damping_keeps_roll_stable_in_high_wind(study):
    files = row(24, "turbine/U24/m.[1-4].lin")
    model = fowtio.build(study(FLOATER, WHOLE, files, cases=["a 24 - 2 8 -"]))
    assert model.modes(24.0).to_pandas().damping_ratio.min() > 0


def test_unknown_dampers_are_estimated(study, oc4):
    values = MATRICES | {"EDFile": LIN / "turbine/U11/ElastoDyn.dat"}
    model = fowtio.build(study(values, row(11, "turbine/U11/m.[1-4].lin")))
    assert_same_turbine(matrices(model), matrices(oc4.model, 2))
    assert "from the linearisation: 4e+05 4e+05 4e+05 1e+09" in str(
        model.turbines[0].points[0].notes
    )


@pytest.mark.extended
def test_another_floater_than_the_linearised_one_is_reported(study):
    for values, is_reported in (({}, False), ({"AddCLin": "0 0 0 0 0 1e8"}, True)):
        notes = fowtio.build(study(FLOATER | values, WHOLE)).source.notes
        assert ("other_floater" in {getattr(note, "kind", "") for note in notes}) == is_reported


@pytest.mark.slow
def test_the_linearised_platform_is_subtracted_when_the_study_varies_it(study):
    files = row(11, "op11_flex/main.[1-4].lin")
    values = MATRICES | {"EDFile": fowtio.read_deck(LIN / "op11_flex/main.fst").elastodyn.path}
    same, varied = (fowtio.build(study(values | v, files)) for v in ({}, {"PtfmCM": "0 0 -14.5"}))
    assert matrices(varied).stiffness[4, 6] == pytest.approx(matrices(same).stiffness[4, 6])


@pytest.mark.extended
def test_tower_base_loads_correct_a_small_error_of_the_subtraction(study):
    """The platform is 25 t too light, which would leave 4 % too much for the turbine."""
    lighter = {"PtfmMass": FLOATER["PtfmMass"] - 25e3}
    same, varied = (fowtio.build(study(FLOATER | values, WHOLE)) for values in ({}, lighter))
    found, expected = (matrices(model, 0).mass[[0, 0, 4], [0, 4, 4]] for model in (varied, same))
    assert found == pytest.approx(expected, rel=0.005)  # single precision


@pytest.mark.extended
def test_reference_point_shifts_the_turbine(study):
    """The same files, declared 4 m higher and 7 m aside: the parallel-axis theorem applies."""
    low, high = (fowtio.build(study(FLOATER | {"PtfmRef": p}, ALONE)) for p in ("0 0 0", "7 0 4"))
    assert high.structure.hub_height == pytest.approx(94, abs=1e-3)
    moment = matrices(low).mass[0, 4] + 4 * matrices(low).mass[0, 0]
    assert matrices(high).mass[0, 4] == pytest.approx(moment)
    assert matrices(high).stiffness[4, 4] == pytest.approx(-high.gravity * moment)


@pytest.mark.parametrize(
    ("values", "rows", "message"),
    [
        ({}, [], "HydroFile.*MooringFile.*PtfmMass.*PtfmCM.*PtfmIner.*LINEARISATIONS is missing"),
        (FLOATER | {"PtfmMass": 3.85e6}, [WHOLE], "not that of the study"),  # without ballast
        (FLOATER | {"PtfmMass": 1.34e7}, [WHOLE], "tower-base loads"),
        (FLOATER | {"PtfmCM": "0 0 -13.0"}, [WHOLE], "not that of the study"),
        (FLOATER | {"PtfmCM": "0 -13"}, [ALONE], "line 8: PtfmCM.*3 numbers"),
        (FLOATER, [row(0, "parked/main.1.lin", "turbine")], "Contents is turbine.*whole system"),
        (FLOATER, [ALONE, row(8, "turbine/U08/m.[1-4].lin", "system")], "Contents is system"),
        (FLOATER, [ALONE, row(8, "turbine/U08/m.[1-4].lin", "-", "0 " * 6)], "LinDamping is wrong"),
        (FLOATER | {"TowerSections": 40}, [ALONE], "TowerSections.*EDFile"),
        (FLOATER | {"DOFs": "surge tower_ss1"}, [ALONE], "lacks tower_ss1"),
        (FLOATER | {"MooringFile": OC4 / "input/HydroDyn.dat"}, [ALONE], "expected a MAP"),
        (DECK | {"TowerHt": 90}, [], "TowerHt would have no effect"),
    ],
)
def test_wrong_or_missing_values_are_named(study, values, rows, message):
    with pytest.raises(fowtio.FowtioError, match=f"(?s){message}"):
        fowtio.analyse(fowtio.build(study(values, *rows)))


def alerts_of(model):
    return operating_point_alerts(as_operating_points(model))


@pytest.mark.extended
def test_what_the_files_cannot_give_is_reported(study):
    total = {"PtfmMass": 1.4072e7}  # wrongly with the turbine
    model = fowtio.build(study(FLOATER | total, ALONE, cases=["storm 40 B 8 12 parked"]))
    warnings = {a.code: a.message for a in alerts_of(model) if a.severity == "warning"}
    assert "no wind loads" in warnings["wind"]
    assert "sinks" in warnings["balance"]
    with pytest.raises(ModelError, match=r"tower\.stiffness_fa cannot be changed"):
        fowtio.analyse(model.scaled("tower.stiffness_fa", 2))
    with pytest.raises(ModelError, match="--diameter and --wall"):
        fowtio.fatigue_study(model)


def test_four_digits_are_too_few_for_a_turbine_alone(study, tmp_path):
    text, path = (LIN / "turbine/parked/m.1.lin").read_text(), tmp_path / "rounded.lin"
    path.write_text(re.sub(r"\d\.\d+E[-+]\d+", lambda m: f"{float(m[0]):.3E}", text))
    model = fowtio.build(study(FLOATER, row(0, path)))
    assert "OutFmt" in str(model.source.notes)
    assert "four digits" in warnings_of(model)


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is not installed")
def test_all_structural_modes_about_a_lower_reference_point(study, tmp_path):
    for name in ("input", "linearisation/parked"):
        folder = shutil.copytree(OC4 / name, tmp_path / name)
    text = (folder / "ElastoDyn.dat").read_text()
    text = re.sub(r"\S+( +(FlapDOF1|GenDOF|DrTrDOF|TwFADOF2|TwSSDOF[12]) )", r"True\1", text)
    (folder / "ElastoDyn.dat").write_text(re.sub(r"\S+( +PtfmRefzt)", r"-5\1", text))
    subprocess.run(["openfast", "main.fst"], cwd=folder, check=True, capture_output=True)
    files = row(0, folder / "main.1.lin")
    with pytest.raises(CaseError, match="PtfmRef"):
        fowtio.build(study(FLOATER, files))
    found = as_operating_points(fowtio.build(study(FLOATER | {"PtfmRef": "0 0 -5"}, files))).points[
        0
    ]
    of_deck = replace(fowtio.build(folder / "main.fst"), dofs=found.system.dofs)
    expected = as_operating_points(of_deck).points[0].modes
    assert found.modes.frequency == pytest.approx(expected.frequency, rel=0.01)


@pytest.mark.slow
def test_tower_nodes_may_differ_between_files(study, tmp_path):
    """ElastoDyn's file has 24 tower nodes, the linearisation 20: see `with_fitted_mass`."""
    shutil.copytree(OC4, tmp_path / "c", ignore=shutil.ignore_patterns("*.lin", "reference"))
    path = tmp_path / "c/linearisation/turbine/U11/ElastoDyn.dat"
    values, files = MATRICES | {"EDFile": path}, row(11, "turbine/U11/m.[1-4].lin", "-", SPRINGS)
    expected = matrices(fowtio.build(study(values, files)))
    path.write_text(re.sub(r"\S+( +TwrNodes)", r"24\1", path.read_text()))
    assert_same_turbine(matrices(fowtio.build(study(values, files))), expected)


@pytest.mark.extended
def test_parts_replace_those_of_a_deck(study, cli):
    parts = {"MooringFile": OC4 / "input/MoorDyn.dat", "PtfmCM": "0 0 -14", "AddBLin": "1e5 " * 6}
    path = study(DECK | parts)
    model, other = fowtio.build(path), shared_model(OC4 / "input/moordyn.fst")
    assert model.mooring.dynamics.drag == pytest.approx(other.mooring.dynamics.drag)
    assert (model.platform.mass, model.platform.centre[2]) == (1.3473e7, -14)
    assert model.additional.damping == pytest.approx(1e5 * np.eye(6))
    assert "MooringFile" in cli("openfast", path, "-o", path.parent / "runs").err


def test_drift_file_without_a_deck(study):
    drift = {"DriftFile": OC4 / "input/second_order.12d"}
    found = fowtio.build(study(FLOATER | drift, ALONE)).drift
    expected = fowtio.build(study(DECK | drift)).drift
    assert np.allclose(found.transfer, expected.transfer)


def test_init_skips_an_interrupted_linearisation(template, tmp_path, cli):
    shutil.copytree(template.parent / "linearisation/turbine/U08", tmp_path / "lin/.U08")
    assert "a folder with linearisation" in cli("init", tmp_path, "--files", tmp_path / "lin").err


@pytest.mark.slow
def test_init_finds_the_files_and_marks_the_rest(template, tmp_path, cli):
    assert cli("init", tmp_path, "--files", template.parent).code == 0
    path = tmp_path / "study.fowt"
    unknown = set(re.findall(r"UNKNOWN +(\w+)", path.read_text()))
    assert unknown == FLOATER.keys() - {"HydroFile", "MooringFile"}
    assert set(re.findall(r"(\w+) is missing", cli("check", path).err)) == unknown
    path.write_text(
        re.sub(r"UNKNOWN +(\w+)", lambda m: f'"{FLOATER[m[1]]}" {m[1]}', path.read_text())
    )
    assert fowtio.build(path).wind_speeds == (8, 11, 11.4, 14, 18, 24)
    assert "exists" in cli("init", tmp_path, "--files", template.parent).err


@pytest.mark.parametrize(("second", "warned"), [("A", True), ("+a", False)])
def test_duplicate_load_case_names(study, second, warned):
    model = fowtio.build(study(DECK, cases=["a 0 - 2 8 -", f"{second} 0 - 1 14 -"]))
    assert any(alert.code == "duplicate_name" for alert in alerts_of(model)) == warned
    assert sum(len(case.seas) for case in model.cases) == 2


@pytest.mark.parametrize("command", ["openfast", "modes --tower", "linearise"])
def test_commands_that_need_a_deck_say_so(template, cli, command, tmp_path):
    result = cli(*command.split(), template, "-o", tmp_path / "out")
    assert result.code == 1
    assert "needs an OpenFAST deck" in " ".join(result.err.split())


@pytest.mark.ci_cases("loads")
@pytest.mark.extended
@pytest.mark.parametrize(
    "command",
    [
        "modes {}",
        "simulate {} --case operating --duration 200",
        pytest.param("run {} --explore", marks=pytest.mark.slow),
        f"loads {{}} --cases {OC4 / 'load_cases.csv'} --no-figures",
        pytest.param("contour sardinia --study {} --no-figures", marks=pytest.mark.slow),
    ],
    ids=lambda command: command.split()[0],
)
def test_commands_beyond_the_tutorial(template, cli, command, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    result = cli(*command.format(template).split(), "--json")
    assert result.code in (0, 3), result.err  # 3: the tower fails the fatigue check
    assert not [a for a in json.loads(result.out)["alerts"] if a["severity"] == "error"]


@pytest.mark.slow
def test_fmu_in_fmpy(template, cli, tmp_path, oc4_loads):
    """One hour of waves has a sampling error of about 5 % in the standard deviation."""
    path = tmp_path / "oc4.fmu"
    assert cli("fmu", template, "--case", "storm", "-o", path).code == 0
    series = fmpy.simulate_fmu(str(path), stop_time=3600, output_interval=0.5)
    expected = oc4_loads["storm"].statistics
    for output, name in (("Platform.Heave", "PtfmHeave"), ("Tower.TopDeflectionFA", "TTDspFA")):
        assert series[output].std() == pytest.approx(expected.std[expected.index(name)], rel=0.1)


@pytest.mark.slow
@pytest.mark.reference("decks")
@pytest.mark.parametrize("name", ["5MW_OC3Spar_Linear", "5MW_OC4Semi_Linear"])
def test_regression_files_of_openfast_without_their_deck(study, tmp_path, name):
    """All 22 degrees of freedom, with drag, additional matrices and ballast in members."""
    deck = SHARED / "decks/rtest5" / name / f"{name}.fst"
    (tmp_path / "copy.lin").write_bytes(deck.with_suffix(".1.lin").read_bytes())
    found = (
        as_operating_points(fowtio.build(study({"Deck": deck}, row(0, tmp_path / "copy.lin"))))
        .points[0]
        .modes
    )
    rigid = fowtio.build(replace(fowtio.load(deck), dofs=PLATFORM_DOFS + TOWER_MODES))
    assert found.frequency == pytest.approx(
        as_operating_points(rigid).points[0].modes.frequency, rel=0.01
    )
    assert found.damping_ratio.min() > -1e-4


def test_init_asks_for_a_wind_speed_that_the_files_do_not_state(tmp_path, cli):
    text = (LIN / "turbine/U11/m.1.lin").read_text()
    (tmp_path / "rated.lin").write_text(re.sub(r".*Wind Speed:.*", "", text))
    assert cli("init", tmp_path, "--files", tmp_path).code == 0
    path = tmp_path / "study.fowt"
    text = path.read_text()
    assert re.search(r"UNKNOWN +rated.lin", text)
    assert {"WtrDpth", "HydroVolume"} <= set(re.findall(r'"DEFAULT" +(\w+)', text))
    assert cli("check", path).err.count("WindSpeed is 'UNKNOWN'") == 2  # in both tables


def test_tower_and_blade_files_are_found_beside_an_edfile_but_not_in_a_deck(study, tmp_path):
    folder = shutil.copytree(OC4 / "input", tmp_path / "input")
    path = fowtio.read_deck(folder / "oc4.fst").elastodyn.path
    path.write_text(re.sub(r'"(?=\S+" +(Bld|Twr)File)', '"../absent/', path.read_text()))
    model = fowtio.build(study(FLOATER | {"EDFile": path}))
    assert sum("beside this one" in str(note) for note in model.source.modules.notes) == 2
    assert {"elastodyn_blade", "elastodyn_tower"} <= {e.module for e in model.source.inputs}
    with pytest.raises(FormatError, match="an existing file for TwrFile"):
        fowtio.read_deck(folder / "oc4.fst")


PARKED = FLOATER | {"EDFile": OC4 / "input/ElastoDyn.dat"}


def centre_alerts(model):
    notes = model.source.notes
    return [note.severity for note in notes if getattr(note, "code", "") == "centre_of_buoyancy"]


@pytest.mark.parametrize("stated", [False, True])
@pytest.mark.parametrize(("x", "y"), [(0.3, 0.0), (25.0, -14.0)])
def test_a_ballasted_hull_beside_its_tower_floats_upright(study, x, y, stated):
    """Weight and buoyancy are equal and in one line, so the floater has no heel."""
    centred = fowtio.build(study(PARKED))
    mass = centred.rigid_mass
    turbine_moment = np.array([mass[1, 5], mass[2, 3]])
    ballast_x, ballast_y = (mass[2, 2] * np.array([x, y]) - turbine_moment) / FLOATER["PtfmMass"]
    values = PARKED | {
        "HydroRefPoint": f"{x} {y} 0",
        "HydroVolume": mass[2, 2] / 1025,
        "PtfmCM": f"{ballast_x} {ballast_y} -13.46",
        "AddCLin": "7e4 7e4 0 0 0 1e8",
        "DOFs": 6,
    }
    del values["MooringFile"]
    model = fowtio.build(study(values | ({"HydroCOB": f"{x} {y}"} if stated else {})))
    assert model.hydro.centre_of_buoyancy[:2] == pytest.approx([x, y], abs=1e-6)
    assert centre_alerts(model) == ([] if stated else ["info"])
    (point,) = as_operating_points(model).points
    assert np.degrees(point.mean.offset[3:5]) == pytest.approx([0, 0], abs=1e-3)  # the iteration


@pytest.mark.extended
def test_a_doubtful_or_repeated_centre_of_buoyancy_is_reported(study):
    assert centre_alerts(fowtio.build(study(PARKED))) == []
    assert centre_alerts(fowtio.build(study(PARKED | {"PtfmCM": "0.3 0 -13.46"}))) == ["warning"]
    with pytest.raises(CaseError, match="remove HydroCOB"):
        fowtio.build(study(DECK | {"HydroCOB": "1 0"}))
    with pytest.raises(CaseError, match="HydroCOB has 3 values"):
        fowtio.build(study(PARKED | {"HydroCOB": "1 0 -13"}))


@pytest.mark.extended
def test_the_rotor_stands_as_in_elastodyn_with_and_without_a_deck(study):
    assert fowtio.build(study(PARKED)).standstill == fowtio.build(study(DECK)).standstill


def test_elastodyn_alone_has_its_flexible_rotor(study):
    of_deck = shared_model(OC4 / "input/operating.fst")
    alone = fowtio.build(study(FLOATER | {"EDFile": of_deck.source.deck.elastodyn.path}))
    assert any(dof.startswith("edge") for dof in alone.dofs)
    assert set(alone.dofs) == set(of_deck.dofs)


@pytest.mark.parametrize("centre", [{"HydroRefPoint": "0.3 0 0"}, {"HydroCOB": "0.3 0"}])
def test_a_hydro_file_replaces_the_centre_of_buoyancy_of_the_deck(study, centre):
    model = fowtio.build(study(DECK | {"HydroFile": FLOATER["HydroFile"]} | centre))
    assert model.hydro.centre_of_buoyancy[:2] == pytest.approx([0.3, 0], abs=1e-6)


@pytest.mark.extended
def test_drag_members_leave_the_shape_of_the_deck(study):
    deck = OC4.parent / "oc4_elastic/input/main.fst"
    path = study({"Deck": deck, "WaveDrift": "members"})
    table = "--- DRAG MEMBERS ---\nName X1 Y1 Z1 X2 Y2 Z2 Diameter Cd\na 0 0 -20 0 0 10 6.5 1\nEND"
    path.write_text(path.read_text().removesuffix("END") + table)
    model = fowtio.build(path)
    assert len(model.source.members.segments) == 1
    assert model.hull.members is model.source.deck.hydrodyn.members
    assert model.drift_members is not None
