"""An FMU is exported from the model as it is in memory, with all its forces."""

import zipfile
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.export.fmu.check import check_fmu
from fowtio.export.fmu.report import export_document
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.trials.load_case import LoadCaseRecords
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.mooring.system import mooring_state
from fowtio_model.state_space.ports import _fairlead_forces, fairlead_points
from fowtio_model.state_space.state_space import transfer_functions
from tests.support.benches import bench_of
from tests.support.models import shared_model

pytestmark = pytest.mark.extended


@pytest.mark.slow
def test_a_changed_model_is_exported_as_changed(oc4, oc4_loads, tmp_path):
    """Longer lines have less tension; the model has no files and a force of the user."""
    winch = ConstantMatrices(name="winch", dofs=("surge",), force=[1e5])
    model = replace(oc4.model.scaled("mooring.length", 1.02), source=None)
    cases = [oc4.named_case("storm")]
    results = fowtio.analyse(replace(model, forces=(winch,)), cases)
    exported = fowtio.export_fmu(results, tmp_path, inputs=["wave_force"])
    path, outputs = exported.files["2.0"], ["Mooring.FairleadTension[2]"]
    tension = fowtio.simulate_fmu(path, duration=1.0, outputs=outputs).values[0, 0]
    changed, original = (
        result.point.mean.mooring.fairlead_tension[1] for result in (results[0], oc4_loads["storm"])
    )
    assert tension == pytest.approx(changed, rel=1e-3)  # the FMU interpolates in a table
    assert tension < 0.8 * original
    assert export_document(exported).passed
    # Without a sea inside, the load case has no verdict.
    assert [finding.passed for finding in exported.findings] == [True, None, True]
    (alert,) = (a for a in exported.alerts if "winch" in a.message)
    assert (alert.severity, alert.code) == ("info", "fmu_omission")
    with zipfile.ZipFile(path) as archive:
        assert b"winch" in archive.read("documentation/index.html")


@pytest.mark.slow
def test_dynamic_lines_in_a_storm(oc4_folder, tmp_path):
    """With quasi-static lines, σ of the tensions would be less than half of that in `run`."""
    model = shared_model(oc4_folder / "oc4_moordyn.fowt")
    exported = fowtio.export_fmu(model, tmp_path, case="storm", inputs=["sea"])
    assert exported.linearised.result.response.lines is not None
    assert max(error.excess for error in exported.errors) < 1
    with bench_of(exported) as bench:
        found = LoadCaseRecords(bench, exported.linearised.case).errors(hours=3)
    assert {"T[1]", "T[2]", "T_a[2]"} <= {each.channel for each in found}
    assert not [str(each) for each in found if each.excess > 1]


@pytest.mark.slow
def test_an_undamped_resonance_is_reported(oc4_folder, tmp_path):
    """Heave of the TLP lies above its coefficients, where nothing damps it."""
    model = shared_model(oc4_folder.parent / "mit_tlp/tlp.fowt")
    exported = fowtio.export_fmu(model, tmp_path, case="storm", inputs=["sea"], check=None)
    (alert,) = (a for a in exported.alerts if "the resonance of a mode" in a.message)
    assert alert.severity == "warning"
    assert alert.effect > 0.5
    assert "TwrBsFzt" in alert.message
    assert "PtfmSurge" not in alert.message


@pytest.mark.slow
def test_the_internal_sea_has_the_spectrum_of_the_load_case(oc4, tmp_path):
    """A Pierson-Moskowitz sea with cut-offs, in steady wind, and the ranges of both."""
    sea = fowtio.SeaState(
        kind="pierson_moskowitz",
        significant_height=7.0,
        peak_period=10.0,
        low_cutoff=0.45,
        high_cutoff=1.2,
    )
    case = fowtio.LoadCase(name="cut", wind_speed=12.0, turbulence=None, sea=sea)
    results = fowtio.analyse(oc4.model, [case])
    exported = fowtio.export_fmu(results, tmp_path, inputs=["sea", "wind"], wind_speeds=[])
    path, names = exported.files["2.0"], ["Sea.Elevation", "Status.InRange"]
    with Runner(path) as runner:
        elevation = runner.run(7200, 0.5, {}, names)[1:, 0]
        flags = [
            runner.run(1, 0.1, {"Wind.Speed": wind}, names, {"Sea.Hs": height})[-1, 1]
            for wind, height in ((12, 7), (14, 5), (12, 0), (16, 7), (8, 7), (12, 4), (12, 11))
        ]
    below = np.exp(-1.25 * (2 * np.pi / 10.0 / np.array([0.45, 1.2])) ** 4)  # parts of the variance
    assert elevation.var() == pytest.approx((7 / 4) ** 2 * np.diff(below)[0], rel=0.002)  # one line
    assert flags == [1, 1, 1, 0, 0, 1, 1]  # the drag holds at any wave height
    assert [finding.passed for finding in check_fmu(exported)] == [True] * 5


@pytest.mark.slow
def test_fairlead_forces_from_outside_keep_their_levers(oc4, tmp_path):
    """Constant horizontal tensions H at a radius R resist yaw with the stiffness Σ H R."""
    exported = fowtio.export_fmu(oc4, tmp_path, case="storm", inputs=[], moorings=False)
    space, point = exported.linearised.spaces[0], exported.linearised.point
    mooring, state = point.system.mooring, point.mean.mooring
    radius = np.linalg.norm(mooring.position[mooring.end_b, :2], axis=1)
    gain = transfer_functions(space, [1e-3])[0]  # a hundredth of the natural frequency
    compliance = gain[space.outputs.index("PtfmYaw"), space.inputs.index("wave_force_zz")]
    assert 1 / abs(compliance) == pytest.approx(state.fairlead_horizontal @ radius, rel=0.01)


def test_the_gradients_of_the_fairlead_forces_add_up_to_the_mooring_stiffness(oc4_loads):
    """The stiffness is the catenary's own derivative; the central differences leave 0.1 %."""
    point = oc4_loads["storm"].point
    state = point.mean.mooring
    forces = _fairlead_forces(point.system, state, point.system.mooring)
    platform = [point.system.dofs.index(dof) for dof in PLATFORM_DOFS]
    total = forces.position[:, platform].reshape(-1, 3, 6).sum(axis=0)
    stiffness = state.stiffness[:3]
    assert -total == pytest.approx(stiffness, rel=1e-3, abs=1e-3 * stiffness[0, 0])


def test_only_lines_that_end_on_the_hull_have_fairleads(oc4_folder):
    """The forces of the fairleads add up to that of the whole mooring."""
    mooring = shared_model(oc4_folder.parent / "scorecard/semitaut_5mw/main.fst").mooring
    state = mooring_state(mooring, np.array([5.0, 2.0, 0.0, 0.0, 0.0, 0.0]))
    points = fairlead_points(mooring, state)
    assert len(points) < len(mooring.end_b)
    assert sum(point.force for point in points) == pytest.approx(state.force[:3])


@pytest.mark.slow
def test_still_water_is_reported(oc4_folder, tmp_path):
    still = fowtio.SeaState(kind="still")
    case = fowtio.LoadCase(name="still", wind_speed=0.0, turbulence=None, sea=still)
    results = fowtio.analyse(shared_model(oc4_folder / "oc4_moordyn.fowt"), [case])
    exported = fowtio.export_fmu(results, tmp_path, inputs=["sea"])
    text = "lacks the line dynamics"
    assert [a.severity for a in exported.alerts if text in a.message] == ["warning"]
    with Runner(exported.files["2.0"]) as runner:
        flags = [runner.run(1, 0.1, {}, ["Status.InRange"], {"Sea.Hs": h})[-1, 0] for h in (0, 2)]
    assert flags == [1, 0]


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"case": "storm", "inputs": ["wind", "sea"]}, "'wind' cannot be given.*has no wind"),
        ({"inputs": ["rotor"]}, "'rotor' cannot be given.*no controlled rotor"),
        ({"lead_time": -1.0}, "expected 0 to 90 s"),
        ({"lead_time": 5.0, "inputs": ["sea"]}, "needs the input Wave.Elevation"),
        ({"inputs": []}, "nothing would act"),
        ({"case": "storm", "wind_speeds": [8.0]}, "need a load case in operation"),
        ({"wind_speeds": [-1.0]}, "expected positive"),
    ],
)
def test_a_request_that_cannot_be_met(oc4, tmp_path, options, words):
    with pytest.raises(fowtio.ModelError, match=words):
        fowtio.export_fmu(oc4, tmp_path, **options)
    assert not list(tmp_path.iterdir())
