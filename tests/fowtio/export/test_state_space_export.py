"""`fowtio.state_space` against `analyse`, evaluated with python-control and SciPy."""

import json
import sys
from dataclasses import replace

import control
import numpy as np
import pytest
import scipy

import fowtio
from fowtio.export.state_space.alerts import check_alerts, stability_alerts
from fowtio.forces import ConstantMatrices
from fowtio.resources import case_folder
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from fowtio_model.turbine.aero.performance import rotor_derivatives
from fowtio_model.turbine.control.schedule import RotorSchedule
from fowtio_model.turbine.control.simulation import steady_state
from fowtio_model.turbine.control.tangent import tangent_rotor
from tests.support.models import shared_model
from tests.support.rotor_in_wind import simulate

pytestmark = pytest.mark.extended

SPAR = case_folder("oc3_spar") / "oc3.fowt"  # its radiation is the quickest to fit
SEA = fowtio.SeaState(significant_height=3.0, peak_period=10.0)
STEADY = fowtio.LoadCase(name="steady", wind_speed=18.0, turbulence=None, sea=SEA)
CALM = replace(STEADY, name="calm", wind_speed=0.0, sea=replace(SEA, significant_height=0.0))
OMEGA = np.geomspace(0.02, 3.0, 25)


@pytest.fixture(scope="module")
def controlled(oc4_folder):
    """The spar with the rotor and ROSCO controller of the OC4 study."""
    other = shared_model(oc4_folder / "oc4_operating.fowt")
    names = ("turbines", "controller", "drivetrain", "aerodynamics")
    return replace(fowtio.build(SPAR), **{name: getattr(other, name) for name in names})


@pytest.fixture(scope="module")
def closed(controlled):
    return fowtio.state_space(controlled, STEADY)


@pytest.fixture(scope="module")
def plant(controlled):
    return fowtio.state_space(controlled, STEADY, loop="open", headings=[])


@pytest.fixture(scope="module")
def results(controlled):
    return fowtio.analyse(controlled, [STEADY])


def assert_raos(model, result, names):
    """Compare with the required 2 %, of the RAO or of a tenth of its peak."""
    at = np.flatnonzero((result.solution.omega > 0.032) & (result.solution.omega < 3.14))[::2]
    omega, channels = result.solution.omega[at], result.solution.channels
    found = model.to_control()[names, :](1j * omega, squeeze=False)
    found[:, 0] *= np.exp(1j * omega * model.time_advance)
    for k, raos in enumerate([channels.to_wave[0], channels.to_wind][: len(model.inputs)]):
        expected = raos[at][:, [channels.index(name) for name in names]]
        size = np.maximum(np.abs(expected), 0.1 * np.abs(expected).max(axis=0))
        assert (np.abs(found[:, k].T - expected) / size).max() < 0.02


def assert_closes(plant, controller, closed, outputs, tolerance):
    inputs = ["wind", "blade_pitch", "generator_torque"]
    blocks = [plant.to_control(), controller]
    loop = control.interconnect(blocks, inplist=inputs, outlist=outputs, check_unused=False)
    expected = closed.to_control()[outputs, inputs](1j * OMEGA)
    assert np.allclose(loop(1j * OMEGA), expected, rtol=tolerance, atol=0)
    assert not np.allclose(blocks[0][outputs, inputs](1j * OMEGA), expected, rtol=0.5, atol=0)


def test_the_closed_loop_has_the_raos_and_means_of_analyse(closed, results):
    names = ["PtfmSurge", "PtfmPitch", "RotSpeed", "BldPitch1", "TwrBsMyt", "NcIMUTAxs", "T[2]"]
    assert_raos(closed, results[0], names)
    assert closed.check.passed
    means = dict(zip(names, results[0].statistics.select(names).mean, strict=True))
    assert [closed.y0[closed.outputs.index(n)] for n in names] == pytest.approx([*means.values()])
    assert closed.u0[closed.inputs.index("blade_pitch")] == pytest.approx(means["BldPitch1"])
    assert closed.x0[closed.states.index("surge")] == pytest.approx(means["PtfmSurge"])


def test_the_controller_closes_the_open_loop(plant, closed):
    outputs = ["PtfmPitch", "RotSpeed", "TwrBsMyt"]
    assert_closes(plant, plant.controller.to_control(), closed, outputs, 1e-6)  # rounding
    assert plant.check.passed


def test_the_gains_of_the_input_file_close_the_open_loop(controlled, plant, closed):
    law, s = controlled.controller, control.tf("s")
    pitch, torque = plant.u0[-2:]
    kp, ki = (
        np.interp(pitch, law.pitch.schedule, g)
        for g in (law.pitch.proportional, law.pitch.integral)
    )
    filters = law.speed_filter.then(law.notches), law.pitch.actuator
    measured, actuator = (control.tf(f.numerator, f.denominator) for f in filters)
    slope = -torque / law.pitch.speed * law.torque.constant_power
    gains = control.append(control.ss(-(kp + ki / s) * actuator), control.ss([], [], [], slope))
    whole = gains * np.ones((2, 1)) * control.ss(measured)
    pi = control.ss(whole, inputs="generator_speed", outputs=["blade_pitch", "generator_torque"])
    # The export differentiates a time step numerically.
    assert_closes(plant, pi, closed, ["PtfmPitch", "RotSpeed"], 2e-3)


def test_the_generator_torque_is_that_of_the_high_speed_shaft(plant):
    found = plant.B[plant.states.index("rotor_speed"), plant.inputs.index("generator_torque")]
    # NREL/TP-500-38060; the blade masses of the deck differ by less than 1 %.
    assert found == pytest.approx(-97 / (38_759_227 + 97**2 * 534.116), rel=0.01)


@pytest.mark.parametrize("wind", [9.0, 18.0])
def test_the_tangent_with_dynamic_inflow_follows_the_simulation(results, wind):
    rotor = replace(results.points[0].controlled.rotor_and_controller, inflow=DynamicInflow())
    # Off the optimum, where the table of the wind speed estimator has a kink
    torque = replace(rotor.controller.torque, tip_speed_ratio=7.37)
    rotor = replace(rotor, controller=replace(rotor.controller, torque=torque))
    time, loop = np.arange(0, 60, 0.0125), tangent_rotor(rotor, wind).loop(closed=True)
    gust, start = 1e-4 * np.sin(0.3 * time), steady_state(rotor, [wind, wind], 0.1)[0]
    history = simulate(rotor, wind + np.outer(gust, [0, 1]), 0.0125, start=start)
    found = scipy.signal.lsim((loop.a, loop.b[:, :1], loop.c, loop.d[:, :1]), gust, time)[1]
    for k, name in ((0, "rotor_speed"), (4, "thrust")):
        expected = np.diff(history[name])[:, 0]
        # Delays of one time step in the simulation are 0.4 % each.
        assert np.abs(found[:, k] - expected).max() < 0.01 * np.abs(expected).max()


def test_a_simulation_with_advanced_waves_is_in_phase(closed, results):
    result, time = results[0], np.arange(0, 1500, 0.1)
    k, u = np.searchsorted(result.solution.omega, 0.6), np.zeros((len(time), len(closed.inputs)))
    u[:, 0] = np.cos(result.solution.omega[k] * (time + closed.time_advance)) * np.minimum(
        time / 300, 1
    )
    found = scipy.signal.lsim(closed.to_scipy(), u, time)[1][:, closed.outputs.index("PtfmPitch")]
    rao = result.solution.channels.to_wave[0, k, result.solution.channels.index("PtfmPitch")]
    error = found - (rao * np.exp(1j * result.solution.omega[k] * time)).real
    assert np.abs(error[-500:]).max() < 0.02 * abs(rao)


def test_the_matlab_file(plant, tmp_path):
    saved = scipy.io.loadmat(plant.to_mat(tmp_path / "plant.mat"), simplify_cells=True)
    for name in (*"ABCD", "states", "inputs", "output_units", "u0", "y0"):
        assert np.array_equal(saved[name], getattr(plant, name))
        assert np.array_equal(saved["controller"][name], getattr(plant.controller, name))


def test_a_wrong_phase_and_an_unstable_pole_are_reported(closed, results):
    wrong = replace(closed.check, exported=closed.check.reference * np.exp(0.03j))
    assert "by 3.0 %" in list(check_alerts(wrong, results[0].solution))[-1].message
    assert not list(stability_alerts(closed.A))
    assert list(stability_alerts(closed.A + 0.01 * np.eye(len(closed.A))))


def test_wrong_requests(controlled, plant, monkeypatch):
    for options, text in (
        ({"loop": "half"}, "expected 'closed' or 'open'"),
        ({"case": "none"}, "there are white_noise"),
        ({"headings": 0.0}, "list of finite angles"),
        ({"headings": []}, "needs a wave input"),
    ):
        with pytest.raises(fowtio.ModelError, match=text):
            fowtio.state_space(controlled, **options)
    monkeypatch.setitem(sys.modules, "control", None)
    with pytest.raises(fowtio.ModelError, match="needs python-control"):
        plant.to_control()


def test_exported_matrices_have_mass_and_aerodynamic_damping(results, oc4):
    data, linearised = results.to_xarray().isel(operating_point=0), oc4.point_of(STEADY).matrices
    np.linalg.cholesky(data.mass.values)
    assert "aerodynamic" in data.damping.long_name
    added = results.model.additional.damping[0, 0]
    added += results.points[0].system.linear_turbine.aerodynamic.drag.linear.damping[0, 0]
    # OpenFAST's linearisation of the same rotor, without tower drag; the BEM models differ.
    assert data.damping.values[0, 0] - added == pytest.approx(linearised.damping[0, 0], rel=0.1)


@pytest.mark.parametrize("idling", [False, True])
@pytest.mark.slow
def test_the_elastic_turbine(idling):
    """All degrees of freedom of a deck, with its lags in operation, in shear and a yaw error."""
    model = fowtio.build(SPAR.parents[1] / "scorecard/spar_5mw/study.fowt")
    case = replace(model.source.load_cases[1 + idling], turbulence=None)
    case = replace(case, parked=replace(case.parked, idling=True)) if idling else case
    found, result = fowtio.state_space(model, case, headings=[]), fowtio.analyse(model, [case])[0]
    assert {"edge1_sine", "drivetrain", "rotor_speed"} <= set(found.states)
    assert "RootMyb1" not in found.outputs  # of a single blade, which has the cyclic part too
    assert not list(stability_alerts(found.A))
    inside, channels = (
        (result.solution.omega > 0.032) & (result.solution.omega < 3.14),
        result.solution.channels,
    )
    gain = found.frequency_response(result.solution.omega[inside])[..., 0]
    for name in ("PtfmPitch", "RotSpeed", "TwrBsMyt", "TwrBsMxt", "RootMyb1_collective"):
        expected = channels.to_wind[inside, channels.index(name.removesuffix("_collective"))]
        size = np.maximum(np.abs(expected), 0.1 * np.abs(expected).max())
        assert (np.abs(gain[:, found.outputs.index(name)] - expected) / size).max() < 0.02, name


@pytest.mark.slow
def test_the_loop_of_a_schedule_opens(controlled):
    schedule = RotorSchedule(rated_power=5.3e6, rated_speed=1.267, loop_frequency=0.15)
    model = replace(
        controlled,
        controller=controlled.turbines[-1].tuned(controlled, schedule),
        turbines=(replace(controlled.turbines[-1], inflow=None),),
    )
    plant, closed = (
        fowtio.state_space(model, STEADY, loop=k, headings=[]) for k in ("open", "closed")
    )
    assert_closes(plant, plant.controller.to_control(), closed, ["PtfmPitch", "TwrBsMyt"], 1e-6)


def test_the_blade_pitch_input_without_a_deck(oc4_folder, results):
    found = fowtio.state_space(oc4_folder / "oc4_files.fowt", STEADY, headings=[])
    assert found.u0[-1] == pytest.approx(np.radians(14.92))  # of the .lin files
    rotor = rotor_derivatives(
        results.points[0].controlled.rotor_and_controller.performance, 18, 1.267, found.u0[-1]
    )
    shear = found.frequency_response([0.0])[0, found.outputs.index("TwrBsFxt")].real
    # OpenFAST's derivatives against our blade elements, as for the damping above.
    assert shear[-1] / shear[0] == pytest.approx(rotor.thrust_pitch / rotor.thrust_wind, rel=0.1)


@pytest.mark.slow
def test_a_failed_wave_fit_is_repeated_with_a_longer_advance(monkeypatch):
    too_short = ((0.5, 8),)  # to be causal
    monkeypatch.setattr("fowtio_model.state_space.excitation._SHIFTS", too_short)
    found = fowtio.state_space(SPAR, "storm")
    assert found.time_advance == 90.0
    assert found.check.passed, found


@pytest.mark.slow
def test_dynamic_mooring_lines(oc4_folder):
    model = shared_model(oc4_folder / "oc4_moordyn.fowt")
    found = fowtio.state_space(model)
    assert_raos(found, fowtio.analyse(model)[0], ["PtfmSurge", "T[1]", "T[2]", "T_a[2]"])
    assert not list(stability_alerts(found.A))
    # The wave filter must have no resonance above its band that exceeds the peak of the RAO.
    # The waves are head seas, so the side-side channels have no RAO to compare with.
    excited = ~np.isin(found.outputs, ["NcIMUTAys", "TwrBsFyt", "TwrBsMxt"])
    gain = np.abs(found.frequency_response(np.arange(0.1, 6, 0.02)))[:, excited]
    assert np.all(gain[152:].max(axis=0) <= gain[:152].max(axis=0))


@pytest.mark.slow
def test_weakly_damped_lines_resonate_between_the_frequencies_of_the_load_case(oc4_folder):
    """In a low sea the drag hardly damps the lines. The RAOs are compared on another, fine grid."""
    model = shared_model(oc4_folder / "oc4_moordyn.fowt")
    case = replace(CALM, sea=fowtio.SeaState(significant_height=0.8, peak_period=7.0))
    found = fowtio.state_space(model, case)
    assert found.check.passed
    result = fowtio.analyse(model, [case], fowtio.Settings(frequency_count=1700))[0]
    assert result.response.lines.resolved
    inside, channels = (
        (result.solution.omega > 0.032) & (result.solution.omega < 3.14),
        result.solution.channels,
    )
    gain = found.frequency_response(result.solution.omega[inside])[..., 0]
    for name in ("PtfmSurge", "PtfmPitch", "T[1]", "T[2]", "T_a[1]"):
        expected = channels.to_wave[0, inside, channels.index(name)]
        size = np.maximum(np.abs(expected), 0.1 * np.abs(expected).max())
        assert (np.abs(gain[:, found.outputs.index(name)] - expected) / size).max() < 0.02, name


@pytest.mark.slow
def test_the_radiation_fit_does_not_damp_slow_modes_in_still_water(oc4_folder):
    """Yaw radiates nothing at 80 s. A constant margin of passivity gives it a ratio of 1e-4."""
    model = shared_model(oc4_folder / "oc4.fowt")
    poles = np.linalg.eigvals(fowtio.state_space(model, CALM).A)
    assert poles.real.max() < 0
    modes = fowtio.analyse(model, [CALM])[0].point.modes
    nearest = poles[np.abs(poles[:, None] - 1j * modes.frequency).argmin(axis=0)]
    assert -nearest.real / np.abs(nearest) == pytest.approx(modes.damping_ratio, rel=0.03, abs=5e-5)


@pytest.mark.slow
def test_a_second_body_and_a_second_heading():
    spring = np.array([[1.0, -1.0], [-1.0, 1.0]])
    matrices = {"mass": np.diag([0, 5e5]), "damping": 1e5 * spring, "stiffness": 2e5 * spring}
    absorber = ConstantMatrices("absorber", ("heave", "absorber.heave"), **matrices)
    model = replace(fowtio.build(SPAR), forces=(absorber,))
    found = fowtio.state_space(model, "storm", headings=[0.0, 0.5])
    assert found.inputs == ("wave", "wave_2")
    assert "absorber_heave" in found.to_control().output_labels
    assert found.check.passed, found


def test_the_command_on_a_floater_with_an_undamped_mode(cli, tmp_path):
    study = case_folder("mit_tlp") / "tlp.fowt"
    run = cli("statespace", study, "--case", "storm", "-o", tmp_path, "--json", "--images")
    data = json.loads(run.out)
    assert run.code == 0, data["alerts"]
    assert "state_space_undamped" in [alert["code"] for alert in data["alerts"]]
    assert np.array_equal(scipy.io.loadmat(tmp_path / "state_space.mat")["A"], data["A"])
    assert (tmp_path / "figures/bode_wave.png").is_file()


@pytest.mark.slow
def test_in_turbulence_the_fitted_rotor_is_stable_and_its_errors_are_reported(controlled):
    """As the guide says, the responses to wind miss the 2 % that the motions in waves keep."""
    case = replace(STEADY, turbulence="B")
    model = fowtio.state_space(controlled, case, fowtio.Settings(wind_grid=9))
    assert np.linalg.eigvals(model.A).real.max() < 0
    in_waves = model.check.to_pandas().error.xs("wave", level="input")
    assert in_waves[["PtfmSurge", "PtfmHeave", "PtfmPitch"]].max() < 0.02
    assert "state_space_error" in {alert.code for alert in model.alerts}
    assert f"{len(model.A)} states" in repr(model)
