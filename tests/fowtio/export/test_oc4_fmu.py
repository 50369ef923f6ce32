"""The embedded OC4 case as an FMU beside the frequency-domain model and OpenFAST."""

import json
from dataclasses import replace
from itertools import pairwise

import numpy as np
import pytest
from scipy.optimize import least_squares

import fowtio
from fowtio.errors import ModelError
from fowtio.export.fmu.archive import write_fmu
from fowtio.export.fmu.check import check_fmu
from fowtio.export.fmu.export import export_fmu
from fowtio.export.fmu.report import export_document
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.trials.inputs import input_trial
from fowtio.export.fmu.trials.suite import standard_trial
from fowtio.export.fmu.trials.waves import MAGNITUDE, PHASE, compare_responses
from fowtio.forces import PointForce
from fowtio.report.terminal import to_text
from fowtio.study.building.operating_points import assemble_study
from fowtio.validation.fmu.comparison import simulate_fmu
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.environment.rotor_wind import rotor_spectra
from fowtio_model.environment.sea import SeaState, directional_spectrum, wave_spectrum
from fowtio_model.hydro.qtf import QTF
from fowtio_model.hydro.radiation import retardation_transform
from fowtio_model.hydro.slow_drift import force_in_record
from fowtio_model.mooring.system import mooring_state
from fowtio_model.state_space.rational import frequency_response
from fowtio_model.state_space.sensitivity import excited
from fowtio_model.system.assemble import natural_modes
from tests.support.benches import bench_of, finding_of
from tests.support.fmu_samples import make
from tests.support.models import shared_model
from tests.support.passive_bound import error_bound

pytestmark = pytest.mark.extended

STILL = {"Wave.ForceY": 1e-9}  # a wave from outside, however small, ends the internal sea
# To compare with linear equations, and for steps of any length
LINEAR = {"Settings.LinearDrag": 1, "Settings.LinearMooring": 1}
MOTIONS = [f"Platform.{d.capitalize()}" for d in PLATFORM_DOFS]


@pytest.mark.slow
def test_files_follow_the_rules(parked):
    """Rules of the standard, of both versions."""
    findings = [finding_of(standard_trial, parked, path) for path in parked.files.values()]
    assert len(findings) == 2
    assert all(f.passed for f in findings), findings


@pytest.mark.parametrize("version", ["2.0", "3.0"])
def test_a_parameter_out_of_its_range(parked, version):
    with pytest.raises(ModelError, match=r"Sea.Hs cannot be 100; .* from 0(\.0)? to 30"):
        simulate_fmu(parked.files[version], duration=1.0, start={"Sea.Hs": 100.0})


@pytest.mark.parametrize(("version", "driven"), [("2.0", "elevation"), ("3.0", "wave_force")])
def test_responses(parked, version, driven):
    """RAOs by wave forces and by the wave elevation within 2 % and 2 degrees, between the data
    too.
    """
    _assert_raos(parked, parked.files[version], driven, channels=10)  # those that head waves move


def test_short_waves_give_no_force_through_the_elevation(parked):
    """Above 0.56 Hz the filter once had a tenth of its peak, which excited the tower."""
    fit = parked.linearised.reduction.excitation["elevation"]
    inside, above = (
        np.abs(frequency_response(fit.a, fit.b[:, None], fit.c[[0, 4]], omega)).max(axis=0)
        for omega in (np.linspace(0.1, 3.0, 100), np.linspace(3.6, 2 * np.pi, 100))
    )
    assert np.all(above < 0.01 * inside)


@pytest.mark.slow
@pytest.mark.parametrize(("state", "headings"), [("operating", (0.0, 1.3)), ("storm", ())])
def test_responses_of_the_other_states(oc4, tmp_path, state, headings):
    """Also to a second elevation, of waves from another side."""
    exported = export_fmu(oc4, tmp_path / "oc4.fmu", case=state, headings=headings)
    findings = check_fmu(exported)
    assert all(f.passed for f in findings), findings


@pytest.mark.slow
@pytest.mark.parametrize(
    "study",
    [
        "oc3_spar/oc3",
        "mit_tlp/tlp",
        "iti_barge/iti",
        "semi_10mw/semi_10mw",
        "oc4_deepcwind/oc4_flexible",
    ],
)
def test_other_studies(oc4_folder, tmp_path, study):
    """A spar, a tension-leg platform, a barge, a larger semisubmersible and a flexible rotor: every
    check is met, by both drives.
    """
    model = assemble_study(fowtio.load(oc4_folder.parent / f"{study}.fowt"))
    findings = check_fmu(
        export_fmu(model, tmp_path / "other.fmu", inputs=("wave_force", "elevation"))
    )
    # The load case needs the internal sea.
    assert all(f.passed for f in findings if not f.name.endswith("load case")), findings


@pytest.mark.slow
def test_a_rigid_tower(oc4, tmp_path):
    """Six degrees of freedom: the same fits, one state pair less, and the same responses as the
    model of six.
    """
    six = assemble_study(replace(oc4.model.source.study, dofs=PLATFORM_DOFS))
    exported = export_fmu(six, tmp_path, case="white_noise", inputs=["wave_force"])
    description, path = exported.description, exported.files["2.0"]
    _assert_raos(exported, path, "wave_force", channels=6)
    assert not any(
        n.startswith("Tower.TopDeflection") for n in (v.name for v in description.variables)
    )


def test_free_decay_has_the_models_periods_and_damping(parked):
    """Released in the shape of each natural mode: period within 0.5 %, damping within 2 % of the
    model's complex modes.
    """
    found = parked.linearised
    modes = natural_modes(found.point.system, found.point.mean, found.result.response.drag_damping)
    dofs = found.point.system.dofs
    with Runner(parked.files["2.0"]) as runner:
        for k, name in enumerate(modes.names):
            omega, zeta = modes.frequency[k], modes.damping_ratio[k]
            shape = modes.shape[:, k]
            rate = shape * complex(-zeta * omega, omega * np.sqrt(1 - zeta**2))
            start = {_initial(d): shape[i].real for i, d in enumerate(dofs)}
            start |= {_initial(d) + "Velocity": rate[i].real for i, d in enumerate(dofs)}
            channel = (
                "Tower.TopDeflectionFA" if name == "tower_fa1" else f"Platform.{name.capitalize()}"
            )
            step = 2 * np.pi / omega / 40
            series = runner.run(40 * 12, step, STILL, [channel], start | LINEAR)[:, 0]
            t = np.arange(len(series)) * step
            use = t > 2 * 2 * np.pi / omega  # two cycles for the memory of the water to settle
            period, damping = _fit_decay(t[use], series[use], omega, zeta)
            assert period == pytest.approx(2 * np.pi / (omega * np.sqrt(1 - zeta**2)), rel=0.005), (
                name
            )
            assert damping == pytest.approx(zeta, rel=0.02, abs=2e-5), name


def test_the_internal_sea_is_the_sea(parked):
    """A JONSWAP sea made inside: its spectrum, and responses that are the model's RAO times its
    elevation, line by line.
    """
    lines, period = _sea_lines(
        parked.files["2.0"], {"Sea.Hs": 4.0, "Sea.Tp": 11.0, "Sea.Gamma": 2.0}
    )
    omega = 2 * np.pi * np.arange(len(lines)) / period
    known = wave_spectrum(
        SeaState(kind="jonswap", significant_height=4.0, peak_period=11.0, gamma=2.0), omega
    )
    band = (omega > 0.7 * 2 * np.pi / 11) & (omega < 2.0)  # where a JONSWAP sea has energy
    amplitude = np.abs(lines[band, 0])
    # amplitudes are not random
    assert np.allclose(amplitude**2 / 2 * period / (2 * np.pi), known[band], rtol=1e-6)
    variance = (np.abs(lines[1:, 0]) ** 2 / 2).sum()
    # IEC's normalisation, and the cut tails
    assert 4 * np.sqrt(variance) == pytest.approx(4.0, rel=0.01)
    _assert_responses(parked, lines, omega, band, column=0)


def test_swell_from_another_heading(parked):
    """The second sea alone, from abeam: force interpolated from the table at 90 degrees."""
    angle = np.pi / 2
    waves = parked.linearised.solved[0].waves
    column = int(np.argmin(np.abs(waves.heading - angle)))
    assert waves.heading[column] == pytest.approx(angle)
    lines, period = _sea_lines(
        parked.files["3.0"],
        {
            "Sea.Hs": 0.0,
            "Swell.Hs": 4.0,
            "Swell.Tp": 11.0,
            "Swell.Gamma": 2.0,
            "Swell.Heading": angle,
        },
    )
    omega = 2 * np.pi * np.arange(len(lines)) / period
    band = (omega > 0.7 * 2 * np.pi / 11) & (omega < 2.0)
    _assert_responses(parked, lines, omega, band, column=column)


def test_a_short_crested_sea(parked):
    """Standard deviations in waves from all sides, beside the integral over frequency and
    heading.
    """
    found, omega = parked.linearised, np.arange(0.1, 3.0, 0.01)
    sea = SeaState(significant_height=4.0, peak_period=11.0, gamma=2.0, spreading=3.0)
    start = {"Sea.Hs": 4.0, "Sea.Tp": 11.0, "Sea.Gamma": 2.0, "Sea.Spreading": 3.0}
    with Runner(parked.files["2.0"]) as runner:
        std = runner.run(4 * 7200, 0.5, {}, MOTIONS[:2], start | LINEAR)[7200:].std(axis=0)
    loads = found.solved[0].waves
    columns = np.argsort(loads.heading)[:-1]  # the last is the first
    waves = directional_spectrum(sea, omega, loads.heading[columns])
    gain = _gain(found, omega)[:, :2]
    force = np.stack([loads.at(omega, k)[:, :6] for k in columns])
    variance = np.einsum("mn,mnc->c", waves, np.abs(np.einsum("nck,mnk->mnc", gain, force)) ** 2)
    # one random direction for each of some hundred waves near the peak
    assert np.allclose(std, np.sqrt(variance * 0.01), rtol=0.1)


@pytest.mark.slow
def test_slow_drift_of_the_internal_sea(oc4, tmp_path):
    """Below the waves, surge is the drift force of the sea's own elevation times the receptance.

    The state space may err by 2 % and 2 degrees, 4 % together, and the table's straight lines over
    0.05 rad/s by another 1 %.
    """
    data = np.arange(0.1, 3.01, 0.05)
    mean = np.zeros((1, len(data), 6))
    mean[0, :, 0] = 2e4 * data**2
    drift = QTF(
        step=0.01,
        omega=data,
        heading=np.zeros(1),
        mean=mean,
        transfer=None,
        band=(0.0, 0.5),
        source="",
    )
    exported = export_fmu(
        replace(oc4.model, drift=drift).with_value("options.drag_model", "relative"),
        tmp_path / "drift.fmu",
        case="white_noise",
        inputs=["sea"],
    )
    height = exported.linearised.case.sea.significant_height  # to which the drag belongs
    start = {"Sea.Hs": height, "Sea.Tp": 11.0, "Sea.Gamma": 2.0}
    lines, period = _sea_lines(exported.files["2.0"], start)
    elevation = np.fft.irfft(lines[:, 0] * 18000, 36000)
    force = np.fft.rfft(force_in_record(drift, 0.0, elevation, 0.1)[:, 0])[: len(lines)] / 18000
    omega, found = 2 * np.pi * np.arange(len(lines)) / period, exported.linearised
    band = (omega > 0.03) & (omega < 0.2)
    receptance = np.linalg.inv(found.result.response.dynamic_stiffness)[:, 0, 0]
    grid = found.result.omega
    known = force[band] * (
        np.interp(omega[band], grid, receptance.real)
        + 1j * np.interp(omega[band], grid, receptance.imag)
    )
    error = np.linalg.norm(lines[band, 1] - known) / np.linalg.norm(known)
    assert error < 0.05


def test_seeds_make_other_seas_of_the_same_height(parked):
    with Runner(parked.files["2.0"]) as runner:
        runs = [
            runner.run(6000, 0.1, {}, ["Sea.Elevation"], {"Sea.Hs": 3.0, "Sea.Seed": s})[:, 0]
            for s in (1, 1, 2)
        ]
    assert np.array_equal(runs[0], runs[1])
    assert abs(np.corrcoef(runs[0], runs[2])[0, 1]) < 0.3


def test_a_force_at_the_tower_top(parked):
    """A constant force: the static offset of the model's stiffness, and shear and moment at the
    tower base by statics.
    """
    found = parked.linearised
    system, stiffness = found.point.system, found.reduction.equations.stiffness
    force = 1e5
    outputs = [*MOTIONS, "Tower.TopDeflectionFA", "Tower.BaseShearFA", "Tower.BaseMomentFA"]
    outputs += ["YawBearing.MomentY"]
    with Runner(parked.files["2.0"]) as runner:
        # one step of a million seconds: exact discretisation has no limit, and all has died out
        rest, loaded = (
            runner.run(1, 1e6, STILL | {"Tower.TopForceX": f}, outputs, LINEAR)[1]
            for f in (0.0, force)
        )
    top, base = 87.6, 10.0  # m: the OC4 tower (NREL/TP-5000-60601, table 2-1)
    generalised = np.zeros(len(system.dofs))
    (
        generalised[system.dofs.index("surge")],
        generalised[system.dofs.index("pitch")],
        generalised[system.dofs.index("tower_fa1")],
    ) = force, force * top, force
    offset = np.linalg.solve(stiffness, generalised)
    change = loaded - rest
    rows = found.point.outputs  # the first six are the platform motions, with Euler angles
    assert change[:6] == pytest.approx(rows.position[:6] @ offset, rel=1e-6, abs=1e-9)
    assert change[6] == pytest.approx(offset[system.dofs.index("tower_fa1")], rel=1e-6)
    weight = rows.position[rows.names.index("TwrBsFxt")] @ offset
    assert change[7] == pytest.approx(force + weight, rel=1e-6)
    moment = rows.position[rows.names.index("TwrBsMyt")] @ offset
    assert change[8] == pytest.approx(force * (top - base) + moment, rel=1e-6)
    above = rows.position[rows.names.index("YawBrMyp")] @ offset  # the force acts below the bearing
    assert change[9] == pytest.approx(above, rel=1e-6)


def test_a_force_at_the_platform_and_a_wave_force_are_alike(parked):
    with Runner(parked.files["3.0"]) as runner:
        pull = np.sin(0.3 * np.arange(601) * 0.5) * 1e6
        a = runner.run(
            600,
            0.5,
            STILL | {"Platform.ExternalForceX": pull, "Platform.ExternalMomentY": -20 * pull},
            MOTIONS,
        )
        waves = STILL | {"Wave.ForceX": pull, "Wave.MomentY": -20 * pull}
        b = runner.run(600, 0.5, waves, MOTIONS)
    assert np.allclose(a, b, atol=1e-12)
    assert np.ptp(a[:, 0]) > 0.1


def test_a_force_at_a_connection_point(parked):
    """The same as at the reference point with its moments; the point moves with the platform."""
    force, (x, y, z) = np.array([1e5, 2e5, -3e5]), (20.0, 5.0, 15.0)
    at_point = {f"Point.crane.Force{a}": f for a, f in zip("XYZ", force, strict=True)}
    heel = parked.linearised.point.mean.offset[3:6]
    moment = np.cross(np.cross(heel, [x, y, z]) + (x, y, z), force)
    at_centre = {f"Platform.ExternalForce{a}": f for a, f in zip("XYZ", force, strict=True)}
    at_centre |= {f"Platform.ExternalMoment{a}": m for a, m in zip("XYZ", moment, strict=True)}
    places = [f"Point.crane.{kind}{a}" for kind in ("Position", "Velocity") for a in "XYZ"]
    with Runner(parked.files["2.0"]) as runner:
        a, b = (
            runner.run(100, 0.1, STILL | f, MOTIONS + places, LINEAR) for f in (at_point, at_centre)
        )
    assert np.allclose(a, b, atol=1e-9)
    surge, sway, heave, roll, pitch, yaw = a[:, :6].T
    moved = np.stack(
        [surge + z * pitch - y * yaw, sway + x * yaw - z * roll, heave + y * roll - x * pitch]
    )
    # The channels are Euler angles, which the mean pitch couples with each other.
    coupling = abs(pitch[0]) * np.abs(a[:, 3:6]).max() * np.linalg.norm([x, y, z])
    assert np.abs(a[:, 6:9] - moved.T - [x, y, z]).max() < coupling < 0.01 * np.abs(moved).max()
    assert np.allclose(np.diff(a[:, 6], axis=0) / 0.1, (a[1:, 9] + a[:-1, 9]) / 2, atol=1e-3)


def test_a_point_on_the_tower_moves_with_it(parked):
    """Ten metres above the tower's base: part of the deflection, and a load on the base."""
    names = ["Point.gangway.PositionX", "Tower.BaseShearFA"]
    names += [f"Platform.{motion}" for motion in ("Surge", "Pitch", "Yaw")] + ["Tower.BaseTorsion"]
    with Runner(parked.files["2.0"]) as runner:
        rest, pushed = (
            runner.run(1, 1e6, STILL | {"Point.gangway.ForceX": f}, names, LINEAR)[1]
            for f in (0.0, 1e5)
        )
    place, shear, surge, pitch, yaw, torsion = pushed - rest
    assert torsion == pytest.approx(3 * 1e5, rel=0.01)  # the weight has a small arm as it rolls
    assert 0 < place - surge - 20 * pitch - 3 * yaw < 1e-3  # a tenth of the height deflects little
    # of turbine and tower (NREL/TP-5000-60601), with the platform's tilt
    weight = 589.7e3 * 9.80665 * pitch
    assert shear == pytest.approx(1e5 + weight, rel=0.03)


def test_fairleads_pull_on_the_platform(parked):
    """Their forces balance the moorings' force, and their sizes are the tensions."""
    names = [f"Mooring.FairleadForce{a}[{k}]" for k in (1, 2, 3) for a in "XYZ"]
    tensions = [f"Mooring.FairleadTension[{k}]" for k in (1, 2, 3)]
    with Runner(parked.files["2.0"]) as runner:
        values = runner.run(1, 0.1, STILL, names + tensions)[0]
    forces, mooring = values[:9].reshape(3, 3), parked.linearised.point.mean.mooring
    assert np.allclose(np.linalg.norm(forces, axis=1), values[9:], rtol=1e-6)
    assert np.allclose(forces.sum(axis=0), mooring.force[:3], atol=1.0)


@pytest.mark.parametrize("force", [(1e6, 0.0), (-8e5, 0.0), (3e5, 6e5)])
@pytest.mark.ci_cases("force1")
def test_tensions_under_a_steady_force(parked, force):
    """Those of the catenaries at the offset, at fairleads and anchors."""
    system, pull = parked.linearised.point.system, dict(zip("XY", force, strict=True))
    names = [f"Mooring.{end}Tension[{k}]" for end in ("Fairlead", "Anchor") for k in (1, 2, 3)]
    loads = STILL | {f"Platform.ExternalForce{a}": f for a, f in pull.items()}
    with Runner(parked.files["3.0"]) as runner:
        found = runner.run(
            0, 1.0, loads, MOTIONS + names, {"Settings.LinearDrag": 1}, settling=2e4
        )[0]
    state = mooring_state(system.mooring, found[:6])
    known = np.concatenate([state.fairlead_tension, state.anchor_tension])
    assert np.hypot(*found[:2]) > 7  # m: straight on from the mean position, they err by over 10 %
    assert np.allclose(found[6:], known, rtol=0.01)  # heave and rotations are linear


def test_the_lever_arm_of_a_point_turns_with_the_platform(parked):
    """Against the equilibrium with the exact arm. A fixed arm gives a fifth more yaw."""
    pull, result = (1.2e6, 7e5, 0.0), parked.linearised.result
    loads = STILL | {f"Point.crane.Force{a}": f for a, f in zip("XYZ", pull, strict=True)}
    with Runner(parked.files["3.0"]) as runner:
        found = runner.run(0, 1.0, loads, MOTIONS, settling=4e3)[0]
    model = replace(result.model, forces=(PointForce("crane", (20.0, 5.0, 15.0), pull),))
    expected = fowtio.analyse(model, [result.case])[0].point.mean.offset[:6]
    assert found[3:] == pytest.approx(expected[3:], rel=0.04)  # the FMU's rotations are linear


@pytest.mark.slow
def test_without_moorings_the_fairleads_are_points(oc4, tmp_path):
    """With the lines' mean forces it stays; with their stiffness from outside it has the old
    period.
    """
    path = tmp_path / "free.fmu"
    exported = export_fmu(oc4, path, case="white_noise", inputs=("wave_force",), moorings=False)
    mooring = exported.linearised.point.mean.mooring
    with Runner(path) as runner:
        still = runner.run(600, 0.1, {}, MOTIONS)
        assert np.abs(still - still[0]).max() < 1e-6
        push = runner.run(600, 0.1, {"Wave.ForceX": 1e5}, MOTIONS)
        assert runner.constant("Point.fairlead1.ForceZ") < 0
    assert push[-1, 0] - still[0, 0] > 1e5 / mooring.stiffness[0, 0]  # nothing holds it


@pytest.mark.slow
def test_the_exciting_drag_follows_the_wind_speed(oc4, tmp_path):
    """Turbulence raises the heave drag by 40 % from 11 to 24 m/s. Without it heave errs by 3 %."""
    exported = export_fmu(
        oc4, tmp_path / "two.fmu", case="operating", wind_speeds=[24.0], check=True
    )
    errors = [e for e in exported.errors if e.channel == "PtfmHeave" and e.wind_speed == 24]
    assert {e.source for e in errors} == {"Wave.Elevation"}
    assert max(e.error for e in errors) < 0.01


@pytest.mark.slow
def test_the_operating_range(oc4, tmp_path):
    """One FMU from 8 to 24 m/s: after each change of the wind the mean offsets of that operating
    point.
    """
    path = tmp_path / "range.fmu"
    exported = export_fmu(oc4, path, case="operating", inputs=("wave_force", "wind"))
    points = exported.linearised.points
    speeds, hold, ramp = [p.wind_speed for p in points], 15000, 6000
    assert speeds[0] == 8.0
    assert speeds[-1] == 24.0
    wind = [np.full(hold, speeds[0])]
    for a, b in pairwise(speeds):
        wind += [np.linspace(a, b, ramp), np.full(hold, b)]
    wind = np.concatenate(wind)
    names = ["Platform.Surge", "Platform.Pitch", "Tower.TopDeflectionFA", "Status.InRange"]
    with Runner(path) as runner:
        found = runner.run(len(wind) - 1, 0.1, {"Wind.Speed": wind}, names)
        outside = runner.run(3000, 0.1, {"Wind.Speed": 30.0}, names)
    for k, point in enumerate(points):
        means = dict(zip(point.outputs.names, point.outputs.mean, strict=True))
        known = [means[n] for n in ("PtfmSurge", "PtfmPitch", "TTDspFA")]
        assert np.allclose(found[hold + k * (hold + ramp) - 1, :3], known, rtol=0.03)
    assert found[:, 3].min() == 1
    assert outside[-1, 3] == 0


@pytest.mark.slow
def test_wind(oc4, tmp_path):
    """Wind from outside: the static response of the linearisation. Turbulence inside: the variance
    of its spectrum, which ends when the wind comes from outside.
    """
    exported = export_fmu(oc4, tmp_path, inputs=["wind", "turbulence"], wind_speeds=[])
    result, names = exported.linearised.result, ["Wind.HubSpeed", "Platform.Pitch"]
    assert result.case.name == "operating"  # the first load case of the study is calm
    steady = {"Wind.TurbulenceIntensity": 0.0}
    with Runner(exported.files["2.0"]) as runner:
        assert runner.constant("Wind.Speed") == 11.0
        one = runner.run(1, 1e7, {"Wind.Speed": 12.0}, [*names, "Wind.RelativeSpeed"], LINEAR)
        gusty = runner.run(7200, 0.5, {}, names, {"Wind.MeanOffset": 0.0})
        gradients = runner.run(600, 0.5, {}, names, steady | {"Wind.GradientIntensity": 0.2})
    point, stiffness = result.point, exported.linearised.reduction.equations.stiffness
    static = np.linalg.solve(stiffness, point.system.wind_force)
    pitch = point.outputs.select(["PtfmPitch"])  # an Euler angle
    assert one[1, 1] - pitch.mean[0] == pytest.approx(pitch.position[0] @ static, rel=1e-6)
    assert one[1, [0, 2]] == pytest.approx(12.0)  # at rest, the hub does not move
    assert gusty[:, 0].mean() == pytest.approx(11.0, abs=0.01)  # a whole period of the record
    omega = 2 * np.pi * np.geomspace(0.0003, 1.0, 2000)
    variance = np.trapezoid(rotor_spectra(point.wind, point.wind_sampling, omega)[0], omega)
    assert gusty[:, 0].std() == pytest.approx(np.sqrt(variance), rel=0.01)  # bands of 5 %
    assert np.ptp(gradients[:, 0]) < 1e-5  # the series are in single precision
    assert 0 < gradients[:, 1].std() < gusty[:, 1].std()


@pytest.mark.parametrize(
    ("lead_time", "std_error", "severity"),
    [(0.0, 0.25, "warning"), (5.0, 0.03, "warning"), (10.0, 0.03, "info")],
)
@pytest.mark.ci_cases("5.0-0.03-warning")
def test_a_chosen_lead_time(oc4_folder, tmp_path, lead_time, std_error, severity):
    """The internal sea, fed back through the input, gives its own responses and the stated errors.

    The limit of σ is that of any FMU; without a lead time, up to a quarter of the load is lost.
    """
    model = shared_model(oc4_folder / "input" / "oc4.fst")
    exported = export_fmu(model, tmp_path, inputs=["sea", "elevation"], lead_time=lead_time)
    assert [a.severity for a in exported.alerts if a.code == "fmu_lead_time"] == [severity]
    assert export_document(exported).passed
    outputs = {"PtfmPitch": "Platform.Pitch", "TwrBsMyt": "Tower.BaseMomentFA"}
    steps, settled, ahead = 42000, 6000, round(lead_time / 0.1)
    with Runner(exported.files["2.0"]) as runner:
        assert runner.names("input") == ["Wave.Elevation"]
        assert float(runner.variables["Wave.TimeShift"].start) == lead_time
        # In exactly the exported sea, third-order drag is a noise that no elevation can repeat.
        sea = {"Sea.Hs": 1.0001 * runner.constant("Sea.Hs")}
        internal = runner.run(steps + ahead, 0.1, {}, ["Sea.Elevation", *outputs.values()], sea)
        waves = {"Wave.Elevation": internal[ahead:, 0]}
        driven = runner.run(steps, 0.1, waves, list(outputs.values()))[settled:]
    exact = internal[settled : steps + 1, 1:]
    assert driven.std(axis=0) == pytest.approx(exact.std(axis=0), rel=std_error)
    stated = {error.channel: error.error for error in exported.lead_errors}
    measured = (driven - exact).std(axis=0) / exact.std(axis=0)
    # The internal sea itself may be off by 3 %.
    assert measured == pytest.approx([stated[channel] for channel in outputs], abs=0.03)


@pytest.mark.slow
def test_the_check_finds_exchanged_inputs(parked, tmp_path):
    assert finding_of(input_trial, parked, parked.files["3.0"]).passed
    *others, lateral, vertical = parked.description.input_column
    exchanged = replace(parked.description, input_column=(*others, vertical, lateral))
    finding = finding_of(input_trial, parked, write_fmu(exchanged, tmp_path / "wrong.fmu"))
    assert not finding.passed
    named = [v.name for v in exchanged.of_kind("input") if v.name in finding.text]
    assert named == ["Point.gangway.ForceY", "Point.gangway.ForceZ"]


def test_the_summary_names_the_inputs_and_platforms(parked):
    text = " ".join(to_text(export_document(replace(parked, platforms=("linux64",)))).split())
    assert "Point.crane.ForceX ... ForceZ" in text
    assert "--platform linux64,win64" in text


def test_beside_openfast(parked, oc4_folder):
    """Driven by OpenFAST's own wave record: its motions and loads, the linearised drag apart."""
    found = simulate_fmu(parked.files["2.0"], elevation=oc4_folder / "reference" / "wn7_s1.outb")
    by_channel = {m.channel: m for m in found.matches}
    assert {"PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt"} <= set(by_channel)
    for match in by_channel.values():
        # 0.98 is what the drag's linearisation leaves in pitch
        assert match.correlation > 0.97, match
        # one record: its own scatter is about two per cent
        assert abs(match.std_error) < 0.04, match


def test_the_inputs_are_chosen_at_export(parked):
    names = {v.name for v in parked.description.of_kind("input")}
    assert {"Wave.Elevation", "Wave.ForceX", "Platform.ExternalMomentZ", "Tower.TopForceX"} <= names
    assert "Wind.Speed" not in names  # the state is calm
    shift = next(v for v in parked.description.variables if v.name == "Wave.TimeShift")
    assert shift.start == parked.linearised.reduction.excitation["elevation"].shift > 0


def test_a_reduced_model(parked, tmp_path):
    """Balanced reduction: fewer states, and motions that stay within the bound's order."""
    from fowtio_model.state_space.state_space import reduce_balanced, transfer_functions

    (full,) = parked.linearised.spaces
    order = int(0.7 * full.order)
    small, _, bound = reduce_balanced(full, order)
    assert small.order == order
    omega = np.linspace(0.03, 3.0, 60)
    a, b = transfer_functions(full, omega), transfer_functions(small, omega)
    surge, elevation = full.outputs.index("PtfmSurge"), full.inputs.index("elevation")
    peak = np.abs(a[:, surge, elevation]).max()
    assert np.abs(a - b)[:, surge, elevation].max() < 1e-2 * peak
    assert write_fmu(make(small, "Small"), tmp_path / "small.fmu").is_file()
    assert bound > 0


# --- what the tests above share -------------------------------------------------------------------


def _initial(dof: str) -> str:
    return {"tower_fa1": "Initial.TowerFA1"}.get(dof, f"Initial.{dof.capitalize()}")


def _fit_decay(t, x, omega, zeta):
    """Return damped period and damping ratio of a decaying cosine with a slow remainder, by least
    squares.
    """

    def model(p):
        return np.exp(-p[0] * p[1] * t) * (p[2] * np.cos(p[1] * t) + p[3] * np.sin(p[1] * t)) + p[4]

    scale = np.abs(x - x.mean()).max()
    found = least_squares(
        lambda p: (model(p) - x) / scale,
        [zeta, omega, scale, 0.0, x.mean()],
        x_scale=[zeta, omega * zeta, scale, scale, scale],
    )
    return 2 * np.pi / found.x[1], found.x[0] / np.hypot(1, found.x[0])


def _sea_lines(path, start):
    """Return Fourier amplitudes (n, 1 + 6) of the sea's elevation and the motions over the third
    hour, and the period [s].
    """
    period, step = 3600.0, 0.1
    with Runner(path) as runner:
        series = runner.run(3 * 36000, step, {}, ["Sea.Elevation", *MOTIONS], start | LINEAR)
    return np.fft.rfft(series[2 * 36000 : 3 * 36000], axis=0) / 18000, period


def _assert_raos(exported, path, source, channels):
    """Compare the binary's RAOs with those of the frequency-domain equations, without any fit."""
    with bench_of(exported, path) as bench:
        raos = compare_responses(bench, source)
    magnitude, phase = raos.deviations(raos.of_equations)
    assert np.count_nonzero(magnitude) >= channels
    assert magnitude.max() < MAGNITUDE
    assert phase.max() < PHASE


def _gain(found, omega):
    """Channels per force (n, c, 6)."""
    return found.solved[0].equations.responses(omega)[1][..., :6]


def _assert_responses(parked, lines, omega, band, column):
    """Compare the RAOs of the lines at the frequencies of the data with the model's, where they are
    large enough.
    """
    found = parked.linearised
    data = np.unique([np.argmin(np.abs(omega - w)) for w in found.result.model.hydro.omega])
    gain = _gain(found, omega[data])
    known = np.einsum("nck,nk->nc", gain, found.solved[0].waves.at(omega[data], column)[:, :6])[
        :, :6
    ]
    counted = excited(np.abs(known), ["m"] * 3 + ["rad"] * 3) & band[data][:, None]
    rao = lines[data, 1:7] / np.where(band[data], lines[data, 0], 1.0)[:, None]
    assert counted.any(axis=0).sum() >= 3
    ratio = rao[counted] / known[counted]
    # as the RAOs by forces; and the straight line between samples of the sea: (w h)^2 / 12, 0.3 %
    # at 2 rad/s and 0.1 s
    assert np.abs(np.abs(ratio) - 1).max() < MAGNITUDE + 0.004
    assert np.abs(np.angle(ratio)).max() < PHASE


@pytest.mark.slow
def test_modes_that_head_seas_do_not_excite_do_not_prevent_the_check(oc4_folder, tmp_path, cli):
    """Sway would need more than an hour to decay, but it is at rest by symmetry."""
    deck = oc4_folder / "input" / "oc4.fst"
    result = cli("fmu", deck, "--inputs", "sea", "--check", "--json", "-o", tmp_path / "oc4.fmu")
    assert [check["passed"] for check in json.loads(result.out)["checks"]] == [True] * 4


@pytest.mark.slow
def test_oc4_radiation(oc4, parked):
    """The fit of the embedded case: stable, passive, below one per cent of each significant pair's
    peak.

    Heave alone stays above: added mass and damping of the data contradict each other, and no
    passive kernel follows both.
    """
    radiation = parked.linearised.reduction.radiation
    assert np.linalg.eigvals(radiation.a).real.max() < 0
    assert radiation.min_damping[1] > -1e-5
    error = radiation.error.copy()
    floor = error_bound(parked.linearised.point.system.hydro, 2)
    # fitted by itself, without regard to responses, heave has 1.7 %
    assert 0.01 < floor < error[2, 2] < 0.0175
    error[2, 2] = np.nan
    assert np.nanmax(error) < 0.01
    omega = np.linspace(0.001, 6, 3000)
    k = radiation(omega)
    peak = np.sqrt(
        np.diag(np.abs(retardation_transform(oc4.model.hydro, oc4.model.hydro.omega)).max(axis=0))
    )
    lowest = np.linalg.eigvalsh(
        (k.real + np.swapaxes(k.real, 1, 2)) / 2 / np.outer(peak, peak)
    ).min()
    assert lowest > -1e-5  # an independent, dense look at what the module says of itself
