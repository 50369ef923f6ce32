"""The choice between blade model and matrices, and what each takes from the linearisations."""

import html
import json
import re
import shutil
from dataclasses import replace

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.analysis.load_case_points import steady_case
from fowtio.errors import CaseError
from fowtio.formats.openfast.edit import set_values
from fowtio.results.checks import model_alerts
from fowtio.study.parts import RotorEntry
from fowtio.study.study_file import LinearisationEntry
from fowtio_model.catalogue import design_channels
from fowtio_model.turbine.aero.blade_element import rotor_loads
from tests.support import ROOT
from tests.support.models import shared_model, with_matrices

VALIDATION = ROOT / "validation"
OC3, OC4 = VALIDATION / "oc3_spar", VALIDATION / "oc4_deepcwind"
SPAR = VALIDATION / "scorecard/spar_5mw"
SEA = fowtio.SeaState(significant_height=2.0, peak_period=8.0)
TURBULENT = fowtio.LoadCase(name="turbulent", wind_speed=18.0, turbulence="B", sea=SEA)
pytestmark = pytest.mark.extended


def spar(turbine_model="auto", **parts):
    study = fowtio.load(SPAR / "files.fowt")
    options = replace(study.options, turbine_model=turbine_model)
    return replace(study, options=options, parts=replace(study.parts, **parts))


def with_fore_aft_mode_alone():
    """Return OC4 from linearisations with one tower mode, and with ElastoDyn's whole file."""
    study = fowtio.load(OC4 / "demo.fowt")
    files = tuple(sorted((OC4 / "linearisation/free_generator").glob("U18.*.lin")))
    made_by = OC4 / "linearisation/turbine/U18/turbine.fst"
    rows = (LinearisationEntry(wind_speed=18.0, files=files, deck=made_by),)
    return replace(study, linearisations=rows, parts=replace(study.parts, aerodyn=None))


def origin(study):
    return fowtio.build(study).source.turbine_origin


def missing_modes(model, case):
    alerts = model_alerts(model, [case], [], model.settings)
    return {a.channels: a for a in alerts if a.code == "missing_modes" and a.severity == "warning"}


@pytest.mark.ci_cases("matrices-matrices-False")
@pytest.mark.parametrize("has_controller", [True, False])
@pytest.mark.parametrize(("wanted", "used"), [("auto", "blades"), ("matrices", "matrices")])
def test_both_turbines_exist_in_open_and_closed_loop(has_controller, wanted, used):
    model = fowtio.build(spar(wanted, **({} if has_controller else {"controller": None})))
    assert (model.source.turbine_origin.model, model.closed_loop) == (used, has_controller)
    statistics = fowtio.analyse(model, [steady_case(18.0)])[0].statistics
    assert ("RootMyb1" in statistics.names) == (used == "blades")
    # The mean of the operating points in the four files; 2 % is the limit for a mean position.
    assert statistics["PtfmSurge"].mean == pytest.approx(11.98, rel=0.02)


@pytest.mark.slow
def test_the_matrices_are_the_default_where_the_files_allow_no_blade_model():
    study = fowtio.load(OC4 / "oc4_files.fowt")
    assert origin(study).model == "matrices"
    assert "EDFile" in origin(study).description
    with pytest.raises(CaseError, match=r"TurbineModel is blades.*EDFile"):
        fowtio.build(replace(study, options=replace(study.options, turbine_model="blades")))


@pytest.mark.slow
def test_a_deck_without_aerodyn_keeps_its_matrices_unless_the_study_says_otherwise():
    study = fowtio.load(OC3 / "oc3.fowt")
    assert origin(study).model == "matrices"
    blades = replace(study, options=replace(study.options, turbine_model="blades"))
    assert origin(blades).model == "blades"


@pytest.mark.slow
def test_check_and_the_first_page_name_the_turbine_and_the_use_of_the_files(cli, tmp_path):
    data = json.loads(cli("check", SPAR / "files.fowt", "--json").out)["turbine"]
    assert data["model"] == "blades"
    assert "generic rotor" in data["description"]
    assert "yaw spring" in data["linearisations"]
    assert data["description"] in " ".join(cli("check", SPAR / "files.fowt").out.split())

    results = fowtio.analyse(shared_model(SPAR / "files.fowt"), [steady_case(18.0)])
    fowtio.write_results(results, tmp_path, figures=False)
    page = (tmp_path / "report.html").read_text("utf-8")
    lead = html.unescape(re.search('<p class="lead">(.*?)</p>', page)[1])
    assert data["description"] in lead
    assert "The .lin files contribute the yaw spring" in lead


def test_the_yaw_bearing_is_that_of_the_linearised_deck():
    """The deck's ServoDyn has YawSpr 1.5e9 and YawDamp 2e7; the air adds six times that damping."""
    model = shared_model(SPAR / "files.fowt")
    assert "nacelle_yaw" in model.dofs
    assert model.yaw_bearing.stiffness == pytest.approx(1.5e9, rel=0.005)
    assert model.yaw_bearing.damping == pytest.approx(2e7, rel=0.1)


@pytest.mark.slow
def test_the_generic_rotor_has_the_statistics_of_openfast_in_operation_and_in_a_storm():
    """The deck stands for OpenFAST, whose records are too short. Design asks for 10 %."""
    deck, generic = (shared_model(SPAR / name) for name in ("study.fowt", "files.fowt"))
    for case in deck.source.load_cases[1:]:
        expected, found = (fowtio.analyse(model, [case]) for model in (deck, generic))
        names = design_channels(expected[0].statistics.names)
        # A parked rotor has neither speed nor power, which leaves σ = 0 in both models.
        assert found[0].statistics.select(names).std == pytest.approx(
            expected[0].statistics.select(names).std, rel=0.1
        ), case.name
        assert ("generic_rotor" in {a.code for a in found.alerts}) == (case.name == "storm")


@pytest.mark.slow
def test_one_linearisation_above_rated_gives_the_rotor_below_rated():
    """The true blades are the reference. A fit with the wrong kind of wake loses a tenth."""
    study = spar(controller=None)
    fitted = fowtio.build(replace(study, linearisations=study.linearisations[1:]))
    found, expected = (
        rotor_loads(model.aerodynamics.blade_elements(model.rotor), 10.0, 1.2, 0.0)
        for model in (fitted, shared_model(SPAR / "study.fowt"))
    )
    assert [found.thrust, found.torque] == pytest.approx(
        [expected.thrust, expected.torque], rel=0.05
    )


@pytest.mark.slow
def test_linearisations_in_low_wind_alone_are_a_warning_near_cut_out():
    study = spar()
    model = fowtio.build(replace(study, linearisations=study.linearisations[:1]))
    for speed, is_warned in ((14.0, False), (24.0, True)):
        alerts = fowtio.analyse(model, [steady_case(speed)]).alerts
        assert any(a.code == "rotor_fit" and a.severity == "warning" for a in alerts) == is_warned


@pytest.mark.slow
def test_linearisations_of_two_blades_are_left_aside_with_a_note(tmp_path):
    """Their multi-blade coordinates do not exist, so the rotor table must give the rotor."""
    shutil.copytree(OC3 / "input", tmp_path / "oc3_spar/input")
    path = tmp_path / "scorecard/spar/ElastoDyn.dat"
    path.parent.mkdir(parents=True)
    path.write_text(set_values((SPAR / "ElastoDyn.dat").read_text(), {"NumBl": "2"}))
    source = fowtio.build(spar(elastodyn=path)).source
    assert source.turbine_origin.linearisations == "The .lin files contribute nothing."
    assert any("neither fitted" in str(note) for note in source.notes)


@pytest.mark.slow
def test_the_blade_model_keeps_the_modes_of_elastodyn_s_file():
    """The DEL is that of OpenFAST's hour op18 of these files, whose sampling error is 7 %."""
    study = with_fore_aft_mode_alone()
    as_recorded = replace(study.options, inflow="equilibrium")
    model = fowtio.build(replace(study, options=as_recorded))
    sea = fowtio.SeaState(significant_height=3.6, peak_period=10.5, gamma=1.5)
    case = replace(TURBULENT, sea=sea)
    assert not missing_modes(model, case)
    moment = fowtio.analyse(model, [case])[0].statistics["TwrBsMxt"]
    assert moment.equivalent_range == pytest.approx(10.3e6, rel=0.15)


def test_a_mode_that_the_matrices_lack_is_a_warning_where_it_matters():
    model = fowtio.build(with_matrices(with_fore_aft_mode_alone()))
    assert "TwSSDOF1" in missing_modes(model, TURBULENT)["TwrBsMxt", "NcIMUTAys"].message
    assert any("FlapDOF1" in alert.message for alert in missing_modes(model, TURBULENT).values())
    head_on = replace(TURBULENT, turbulence=None)
    assert not missing_modes(model, head_on)
    oblique = replace(head_on, sea=replace(SEA, heading=0.5))
    assert list(missing_modes(model, oblique)) == [("TwrBsMxt", "NcIMUTAys")]


def test_a_linearisation_in_calm_air_removes_no_mode_of_the_blade_model():
    study = with_fore_aft_mode_alone()
    calm = LinearisationEntry(wind_speed=0.0, files=(OC4 / "linearisation/parked/main.1.lin",))
    model = fowtio.build(replace(study, linearisations=(calm, *study.linearisations)))
    dofs = fowtio.analyse(model, [steady_case(0.0)])[0].point.system.dofs
    assert {"tower_ss1", "flap1_collective"} <= set(dofs)


@pytest.mark.slow
def test_files_of_fast_v7_give_a_generic_rotor_and_its_pitch():
    """The right means are those of FAST v7's simulations; 5 % is the limit between two codes."""
    study = fowtio.load(OC3 / "oc3_fast7.fowt")
    parts = replace(study.parts, elastodyn=OC3 / "input/ElastoDyn.dat")
    model = fowtio.build(replace(study, geometry={}, parts=parts))
    assert model.source.turbine_origin.model == "blades"
    assert np.degrees(model.turbines[-1].blade_pitches) == pytest.approx([0, 0, 15], abs=1.0)
    simulated = pd.read_csv(OC3 / "fast7/simulated.csv", index_col=0, comment="#")
    for speed in (7.0, 18.0):
        statistics = fowtio.analyse(model, [steady_case(speed)])[0].statistics
        assert statistics["PtfmSurge"].mean == pytest.approx(simulated.surge_m[speed], rel=0.05)


@pytest.mark.slow
@pytest.mark.parametrize("source", ["controller", "RotorTable"])
def test_a_rotor_table_alone_gives_the_blade_model(source):
    study = replace(spar(), linearisations=())
    if source == "RotorTable":
        rating = {"rated_power": 5.29661e6, "rated_speed": 12.1 * np.pi / 30}
        rotor = RotorEntry(path=OC4 / "input/rotor.txt", **rating)
        study = replace(study, rotor=rotor, parts=replace(study.parts, controller=None))
    case = replace(steady_case(18.0), shear=0.11)
    found, expected = (
        fowtio.analyse(model, [case])[0].statistics.select(["PtfmSurge", "RootMyb1"]).mean
        for model in (fowtio.build(study), shared_model(SPAR / "study.fowt"))
    )
    assert found == pytest.approx(expected, rel=0.1)  # the drag of the tower is unknown


@pytest.mark.slow
def test_a_controller_closes_the_loop_beyond_linearisations_with_a_locked_generator(tmp_path):
    text = (OC4 / "oc4_files.fowt").read_text().partition("---------------------- LOAD CASES")[0]
    files = '"input/ElastoDyn_Operation.dat" EDFile\n"input/DISCON.IN" ControllerFile\n'
    cases = "--- LOAD CASES ---\nName WindSpeed Turbulence Hs Tp\nlow 6 none 2 8\nEND\n"
    text = text.replace('"-3.09528', f'{files}"-3.09528') + cases
    for name in ("input", "linearisation"):
        text = text.replace(f'"{name}/', f'"{OC4.as_posix()}/{name}/')
    (tmp_path / "a.fowt").write_text(text)
    found, expected = (
        fowtio.analyse(model, [steady_case(6.0)])[0].statistics["GenPwr"].mean
        for model in (fowtio.build(tmp_path / "a.fowt"), shared_model(OC4 / "oc4_operating.fowt"))
    )
    assert found == pytest.approx(expected, rel=0.05)


@pytest.mark.slow
def test_files_of_another_rotor_than_elastodyn_s_are_noticed(tmp_path):
    shutil.copytree(OC3 / "input", tmp_path / "oc3_spar/input")
    path = tmp_path / "scorecard/spar/ElastoDyn.dat"
    path.parent.mkdir(parents=True)
    path.write_text(set_values((SPAR / "ElastoDyn.dat").read_text(), {"TipRad": "50"}))
    notes = fowtio.build(spar(elastodyn=path)).source.notes
    assert "warning" in {
        note.severity for note in notes if getattr(note, "code", "") == "rotor_fit"
    }


def test_a_name_before_its_value_is_explained(tmp_path):
    text = (SPAR / "files.fowt").read_text("utf-8").splitlines()
    (tmp_path / "a.fowt").write_text("\n".join([*text[:2], "TurbineModel blades"]), "utf-8")
    with pytest.raises(CaseError, match="line 3: write the value before the name TurbineModel"):
        fowtio.load(tmp_path / "a.fowt")


@pytest.mark.parametrize("turbine_model", ["blades", "matrices"])
def test_the_held_rotor_of_a_table_is_a_warning_in_turbulence(turbine_model):
    rating = {"rated_power": 5.29661e6, "rated_speed": 12.1 * np.pi / 30}
    rotor = RotorEntry(path=OC4 / "input/rotor.txt", **rating)
    model = fowtio.build(
        replace(spar(turbine_model, controller=None), linearisations=(), rotor=rotor)
    )
    for case, severity in ((TURBULENT, "warning"), (steady_case(18.0), "info")):
        alerts = fowtio.analyse(model, [case]).alerts
        assert [alert.severity for alert in alerts if alert.code == "open_loop"] == [severity]
