"""Farms with shared moorings: against single turbines, RAFT and FAST.Farm, and from their files."""

import json
import runpy
import shutil
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest

import fowtio
from fowtio.analysis.farm.analyse import farm_points
from fowtio.analysis.load_case import Shutdown
from fowtio.errors import CaseError, FormatError
from fowtio.results.report.farm import anchor_loads
from fowtio_model.conventions import PLATFORM_DOFS, turn_about_z
from fowtio_model.dynamics.coupled import OnBody
from fowtio_model.dynamics.excitation import calm
from fowtio_model.dynamics.modes import damped_modes
from fowtio_model.dynamics.solve import linear_terms
from fowtio_model.environment.airy import wavenumber
from fowtio_model.mooring.network import subsystem
from tests.support import ROOT
from tests.support.models import shared_model
from validation.tools.third_party import SHARED

pytestmark = pytest.mark.extended

VALIDATION = ROOT / "validation"
PAIR = VALIDATION / "shared_mooring"
SEA = fowtio.SeaState(significant_height=6.0, peak_period=11.0, heading=np.radians(30))
WAVES = fowtio.LoadCase(name="waves", wind_speed=0.0, turbulence=None, sea=SEA)
QUICK = fowtio.Settings(frequencies=np.geomspace(0.002, 0.6, 120), del_method="dirlik")


@pytest.fixture(scope="module")
def pair():
    return fowtio.build_farm(PAIR / "pair.fowt")


@pytest.fixture
def folder(tmp_path):
    """A copy of the bundled pair that a test may change."""
    for name in ("shared_mooring", "oc4_deepcwind"):
        shutil.copytree(VALIDATION / name / "input", tmp_path / name / "input")
    shutil.copy(PAIR / "pair.fowt", tmp_path / "shared_mooring")
    return tmp_path / "shared_mooring"


def change(path, old, new):
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new))


def script(name):
    return runpy.run_path(str(VALIDATION / "scripts" / name))["comparison"]


@pytest.mark.slow
def test_a_farm_of_one_is_the_single_turbine_with_the_wave_phase_of_its_position():
    model = shared_model(VALIDATION / "oc4_deepcwind/input/moordyn.fst")
    model = model.with_value("mooring.dynamics.in_waves", True)
    case = replace(WAVES, current=fowtio.Current(sub_surface=0.5, sub_surface_heading=1.0))
    alone, place = fowtio.analyse(model, [case], QUICK)[0], np.array([300.0, -500.0, 0.0])
    fixed = np.array(model.mooring.point_kind) == "fixed"
    mooring = replace(model.mooring, position=model.mooring.position + np.outer(fixed, place))
    floater = fowtio.Floater(name="A", model=replace(model, mooring=None), position=place[:2])
    found = fowtio.analyse_farm(fowtio.Farm(floaters=[floater], mooring=mooring), [case], QUICK)[0]
    for own in (found.floaters["A"].all_statistics, found.tensions):
        expected = alone.all_statistics.select(own.names)
        for name in ("std", "maximum", "equivalent_range"):  # the iterations are the same
            np.testing.assert_allclose(getattr(own, name), getattr(expected, name), rtol=1e-4)
    distance = place[0] * np.cos(SEA.heading) + place[1] * np.sin(SEA.heading)
    phase = np.exp(-1j * wavenumber(found.omega, model.depth, model.gravity) * distance)
    expected = alone.spectral.to_wave[0, :, alone.statistics.index("T[2]")] * phase
    np.testing.assert_allclose(found.tension_transfer[1, 0], expected, rtol=1e-3)


def test_a_farm_has_the_extremes_of_a_parked_rotor_over_all_azimuths():
    model = shared_model(VALIDATION / "scorecard/semi_5mw/study.fowt")
    storm = model.source.load_cases[2]
    parked = replace(storm.parked, idling=False, yaw_error=np.radians(20), azimuth=None)
    model = replace(model, mooring=replace(model.mooring, dynamics=None))
    case = replace(storm, parked=parked)
    floater = fowtio.Floater(name="A", model=model, position=(0, 0))
    found = fowtio.analyse_farm(fowtio.Farm(floaters=[floater]), [case], QUICK)[0].floaters["A"]
    expected = fowtio.analyse(model, [case], QUICK)[0]
    np.testing.assert_allclose(  # the iterations are the same
        found.all_statistics.maximum, expected.all_statistics.maximum, rtol=1e-3
    )


def test_shared_moorings_are_checked_and_may_have_a_leg_without_a_floater():
    model = shared_model(VALIDATION / "oc4_deepcwind/input/moordyn.fst")
    lines = subsystem(model.mooring, [0, 1, 2, 0])[0]
    anchors = lines.end_b * [1, 1, 1, 0] + lines.end_a[1] * np.array([0, 0, 0, 1])
    lines = replace(lines, end_b=anchors, length=[795.0, 795.0, 795.0, 1450.0])
    floater = fowtio.Floater(name="A", model=replace(model, mooring=None), position=(0, 0))
    found = fowtio.analyse_farm(fowtio.Farm(floaters=[floater], mooring=lines), [WAVES], QUICK)
    assert found[0].tensions.select(["T[4]"]).std == 0
    assert any("lines 1, 2, 3 are stretched" in a.message for a in found.alerts)


def test_a_coupled_body_without_mass_needs_no_centre_and_no_inertia(pair):
    alerts = fowtio.analyse_farm(pair, [WAVES], QUICK).alerts
    assert "unread_input" not in {alert.code for alert in alerts}


def test_results_do_not_depend_on_the_axes_of_the_farm(pair):
    angle, storm = 2.0, pair.source.load_cases[1]
    turn = turn_about_z(angle)[:3, :3]
    fixed = np.array(pair.mooring.point_kind)[:, None] == "fixed"
    position = np.where(fixed, pair.mooring.position @ turn.T, pair.mooring.position)
    floaters = [
        replace(
            floater,
            position=turn[:2, :2] @ floater.position,
            heading=angle,
            winds={name: own._replace(wind_heading=angle) for name, own in floater.winds.items()},
        )
        for floater in pair.floaters
    ]
    turned = fowtio.Farm(floaters=floaters, mooring=replace(pair.mooring, position=position))
    sea = replace(storm.sea, heading=storm.sea.heading + angle)
    one = fowtio.analyse_farm(pair, [storm], QUICK)
    other = fowtio.analyse_farm(turned, [replace(storm, sea=sea, wind_heading=angle)], QUICK)
    assert [own.case.wind_speed for own in one[0].floaters.values()] == [40.0, 36.0]
    columns = ["std", "expected_maximum"]
    np.testing.assert_allclose(other.to_pandas()[columns], one.to_pandas()[columns], rtol=1e-4)


def test_coupled_modes_are_those_of_all_degrees_of_freedom_together(pair):
    (point,) = farm_points(pair, [WAVES], QUICK)
    position = point.position
    forces = [group.restoring for group in position.groups]
    for name, own in zip(pair.names, point.points, strict=True):
        forces += [OnBody(name, force) for force in own.system.linear_forces]

    def terms(omega):
        return linear_terms(forces, position.dofs, position.offset, calm(np.sort(omega), []))

    def impedance(omega):
        return terms(omega).impedance(np.sort(omega))[np.argsort(np.argsort(omega))]

    total = terms(np.array([0.01, 0.02]))
    constant = total.mass, total.damping, total.stiffness
    exact = damped_modes(position.dofs, constant, impedance, np.ones(len(position.dofs)))
    # The added mass changes by 0.1 % between the coupled and the held modes.
    np.testing.assert_allclose(point.modes.frequency, exact.frequency[:12], rtol=1e-3)
    held = point.points[0].modes
    assert point.modes.frequency[0] < 0.8 * held.frequency[held.names.index("surge")]


def test_a_shared_anchor_carries_the_sum_of_its_lines(pair):
    """Lines 1 and 3 meet at one anchor, 60° to each side of the y axis."""
    position = pair.mooring.position.copy()
    position[0, :2] = 400.0, 725.383
    position[4, 0] *= -1
    position[6, 0] *= -1
    end_a = np.array([0, 1, 0, 3, 8])
    farm = replace(pair, mooring=replace(pair.mooring, position=position, end_a=end_a))
    (point,) = farm_points(farm, [WAVES], QUICK)
    forces = anchor_loads(point)["1"]
    horizontal = point.position.mooring.anchor_horizontal[[0, 2]]
    np.testing.assert_allclose(np.linalg.norm(forces, axis=1), horizontal)
    assert forces[:, 1].max() < 0
    assert abs(forces[:, 0].sum()) < 1e-3 * horizontal[0]  # by symmetry


@pytest.mark.reference("reference/external/shared_lines")
def test_periods_and_equilibrium_agree_with_raft():
    found = script("raft_farm.py")(SHARED / "reference/external/shared_lines")
    for ours, theirs in found.values():  # the same physics, but for the kinematics of a 1.3° heel
        np.testing.assert_allclose(ours, theirs, rtol=0.005)


def test_standard_deviations_agree_with_fast_farm():
    table = script("fast_farm.py")()
    assert table["std_error"].abs().max() < 0.1  # the project's target
    assert table.filter(like=".", axis=0)["wave_std_error"].abs().max() < 0.1  # of the floaters
    tensions = table.filter(like="T[", axis=0)
    np.testing.assert_allclose(tensions["model_mean"], tensions["mean"], rtol=0.02)


@pytest.mark.parametrize(
    ("lines", "message"),
    [
        ([0, 1], "floater east drifts free: no line leads"),
        ([4], "floaters west, east drift free: no line leads"),
        ([0, 1, 4], "east.* drifts? free"),
    ],
)
def test_a_floater_that_drifts_free_is_named(pair, lines, message):
    mooring = subsystem(pair.mooring, lines)[0]
    mooring = replace(mooring, floater_origin=np.zeros((2, 3)), floater_heading=None)
    with pytest.raises(fowtio.ModelError, match=message):
        fowtio.analyse_farm(replace(pair, mooring=mooring), [WAVES], QUICK)


def test_a_shutdown_is_not_taken_for_normal_operation(pair):
    stop = replace(WAVES, wind_speed=12.0, shutdown=Shutdown(pitch_rate=0.1))
    with pytest.raises(fowtio.ModelError, match="transient"):
        fowtio.analyse_farm(pair, [stop], QUICK)


def test_a_shared_line_that_cannot_reach_is_named(folder):
    change(folder / "input/MoorDyn.dat", "739.0 ", "139.0 ")
    with pytest.raises(fowtio.ModelError, match="line 5: the line cannot reach"):
        fowtio.analyse_farm(fowtio.build_farm(folder / "pair.fowt"), [WAVES])


def test_run_writes_the_plan_view_and_reports_what_is_left_out(cli, tmp_path):
    done = cli("run", PAIR / "input/pair.fstf", "-o", tmp_path / "out", "--json", "--images")
    data = json.loads(done.out)
    assert done.code == 0
    assert {"wakes", "hydrodynamic_interaction"} <= {alert["code"] for alert in data["alerts"]}
    assert "no_moorings" not in {alert["code"] for alert in data["alerts"]}
    assert data["floaters"]["T2"]["position"] == [800.0, 0.0]
    assert (
        data["floaters"]["T2"]["statistics"]["PtfmSurge"]["std"]
        > 0
        < data["tensions"]["T[5]"]["std"]
    )
    assert "Plan view" in (tmp_path / "out/report.html").read_text(encoding="utf-8")
    assert (tmp_path / "out/figures/plan_deck.png").is_file()


def test_modes_takes_a_study_of_a_fast_farm_deck(cli, folder):
    study = folder / "deck.fowt"
    study.write_text('--- FOWTIO STUDY FILE ---\ntitle\n"input/pair.fstf" Deck - farm\n')
    change(folder / "input/pair.fstf", "2   Mod_WaveField", "1   Mod_WaveField")
    data = json.loads(cli("modes", study, "--json").out)
    assert len(data["modes"]) == 2 * len(PLATFORM_DOFS)
    assert any("Mod_WaveField" in alert["message"] for alert in data["alerts"])


def test_the_ambient_wind_of_the_farm_replaces_that_of_the_turbines(folder):
    wind = shutil.copy(folder.parent / "oc4_deepcwind/input/InflowWind.dat", folder / "input")
    change(Path(wind), "11.0   HWindSpeed", "17.0   HWindSpeed")
    change(folder / "input/pair.fstf", "../../oc4_deepcwind/input/InflowWind", "InflowWind")
    farm = fowtio.build_farm(folder / "input/pair.fstf")
    assert [f.own_case(farm.source.load_cases[0]).wind_speed for f in farm.floaters] == [17, 17]


def test_a_deck_that_turns_a_floater_is_refused(folder):
    change(folder.parent / "oc4_deepcwind/input/ElastoDyn.dat", "0   PtfmYaw ", "180   PtfmYaw ")
    with pytest.raises(FormatError, match=r"(?s)PtfmYaw.*Heading in table FLOATERS"):
        fowtio.build_farm(folder / "input/pair.fstf")


@pytest.mark.parametrize(
    "command",
    [
        ["run", "--explore"],
        ["simulate"],
        ["validate"],
        ["fmu"],
        ["statespace"],
        ["openfast"],
        ["linearise"],
        ["calibrate"],
        ["check", "--inputs"],
        ["loads", "--site", "tuscany"],
    ],
    ids=lambda command: command[0],
)
def test_other_commands_refuse_a_farm(cli, command, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    done = cli(*command, PAIR / "pair.fowt")
    assert done.code == 1
    assert "describes a farm" in " ".join(done.err.split())


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("east     800", "west     800", "two floaters are named west"),
        ("east     800", "east       0", "west and east are at the same position"),
        ("west     0", "we.st    0", "only letters"),
        ("storm  east", "storm  north", "no floater 'north'"),
        ("storm  east", "gale   east", "no load case 'gale'"),
        ("turbine.fst", "pair.fstf", "remove table FLOATERS"),
    ],
)
def test_wrong_tables_are_refused(folder, old, new, message):
    change(folder / "pair.fowt", old, new)
    with pytest.raises(CaseError, match=message):
        fowtio.load(folder / "pair.fowt")
