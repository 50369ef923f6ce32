"""Rotor, controller and ROSCO beside the simulation of the same rotor and OpenFAST."""

import importlib.util
import shutil
from dataclasses import replace
from itertools import pairwise
from pathlib import Path

import fatpack
import numpy as np
import pytest

import fowtio
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.errors import FormatError, ModelError
from fowtio.export.fmu.archive import write_fmu
from fowtio.export.fmu.export import export_fmu
from fowtio.export.fmu.report import export_document
from fowtio.export.fmu.simulation.discon import BladedController
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.tables import FmuTables, rotor_table
from fowtio.export.fmu.trials.load_case import load_case_trial
from fowtio.study.building.model import read_model
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.study_file import load
from fowtio.validation.fmu.comparison import simulate_fmu
from fowtio_model.state_space.ports import SENSED_BLEND, SENSED_ROWS
from fowtio_model.state_space.state_space import StateSpace
from fowtio_model.state_space.wind_filter import filter_response
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from fowtio_model.turbine.control.closed_loop import RotorInWind
from fowtio_model.turbine.control.response import ROTOR_SIGNALS
from fowtio_model.turbine.control.simulation import steady_state
from tests.support.benches import finding_of
from tests.support.fmu_samples import WIND_SPEEDS, make, scheduled
from tests.support.models import shared_model
from tests.support.rotor_in_wind import simulate

WIND = 14.0  # m/s
CONTROL_STEP = 0.1  # s
STEADY = {"Rotor.PeriodicLoads": 0.0}
FILTER = (100.0, 80.0, 5.0)  # s


@pytest.fixture(scope="module")
def rotor(oc4_folder):
    """The rotor of the operating study with its controller."""
    model = read_model(load(oc4_folder / "input" / "operating.fst"))
    return model.turbines[0].rotor(model)


def _rotor_fmu(rotor, path, controller: bool):
    """Write the FMU of a rotor on a hub at rest, whose one state nothing excites."""
    speed, pitch, torque = steady_state(rotor, [WIND], CONTROL_STEP)[1][:3, 0]
    columns = ("wind", *ROTOR_SIGNALS, SENSED_BLEND)
    start = np.array([WIND, speed, pitch, torque / rotor.gear_ratio, 0.0, 0.0, 0.0])
    direct = np.vstack([np.eye(7)[1:6], np.zeros((4, 7))])
    space = StateSpace(
        a=-np.eye(1),
        b=np.zeros((1, 7)),
        c=np.eye(9, 1, -5),
        d=direct,
        start=start,
        mean=direct @ start,
        inputs=columns,
        input_units=("m/s", "rad/s", "rad", "N m", "W", "N", "m/s"),
        outputs=("RotSpeed", "BldPitch1", "GenTq", "GenPwr", "RtAeroFxh", *SENSED_ROWS),
        output_units=("rad/s", "rad", "N m", "W", "N", "m/s", "m/s", "rad/s", "rad/s"),
        initial=np.eye(1),
    )
    winds = [RotorInWind(rotor=rotor, speed=WIND, disk_wind_std=0.0)]
    table = rotor_table(winds, [WIND], rotor.performance, controller=controller, step=CONTROL_STEP)
    description = make(
        space,
        "Rotor",
        wind_speed=(WIND,),
        tables=FmuTables(rotor=table, wind_filter=np.array([FILTER])),
        inputs=["wind"] if controller else ["wind", "blade_pitch", "generator_torque"],
        model_exchange=not controller,
    )
    return write_fmu(description, path)


@pytest.mark.parametrize("inflow", [None, DynamicInflow()])
@pytest.mark.extended
def test_the_controller_inside(rotor, tmp_path, inflow):
    """A turbulent wind from 9 to 19 m/s, through rated: the simulation of the frequency-domain
    model.
    """
    rotor = replace(rotor, inflow=inflow)
    path = _rotor_fmu(rotor, tmp_path / "rotor.fmu", controller=True)
    t = np.arange(6001) * CONTROL_STEP
    wind = WIND + 3 * np.sin(0.05 * t) + 2 * np.sin(0.21 * t)
    known = simulate(rotor, wind[:, None], CONTROL_STEP)
    names = ["Rotor.Speed", "Rotor.BladePitch", "Generator.Torque", "Rotor.Thrust"]
    with Runner(path) as runner:
        found = runner.run(len(t) - 1, CONTROL_STEP, {"Wind.Speed": wind}, names)
    late = t > 100  # both start near, not in, the steady operation
    for k, (name, scale) in enumerate(
        (("rotor_speed", 1), ("pitch", 1), ("torque", rotor.gear_ratio), ("thrust", 1))
    ):
        series = known[name][:, 0] / scale
        difference = (found[:, k] - series)[late]
        # the rotor's own steps differ: explicit Euler there, the trapezoidal rule here
        assert difference.std() < 0.03 * series[late].std(), name


def test_pitch_and_torque_from_outside(rotor, tmp_path):
    """With both held, the speed follows J dW/dt = M - N Q of the coefficients: power at rest."""
    path = _rotor_fmu(rotor, tmp_path / "rotor.fmu", controller=False)
    names = ["Rotor.Speed", "Rotor.Thrust", "Rotor.Torque", "Generator.Power", "Generator.Speed"]
    with Runner(path) as runner:
        pitch, torque = (runner.constant(n) for n in ("Rotor.BladePitch", "Generator.Torque"))
        found = runner.run(100, 0.05, {"Wind.Speed": WIND}, names)
    speed, table = found[:, 0], rotor.performance
    ratio = speed * table.radius / WIND
    thrust = table.thrust_spline.ev(ratio, pitch) * table.pressure_area * WIND**2
    assert np.allclose(found[:, 1], thrust, rtol=2e-3)  # linear in cells of 81 x 81
    power = torque * rotor.gear_ratio * speed * rotor.controller.torque.efficiency
    assert np.allclose(found[:, 3], power)
    assert np.allclose(found[:, 4], speed * rotor.gear_ratio)
    change = (found[:, 2] - torque * rotor.gear_ratio) / rotor.inertia
    assert speed[-1] - speed[0] == pytest.approx(np.trapezoid(change, dx=0.05), abs=1e-6)


@pytest.mark.parametrize(
    ("mode", "power", "output", "expected"),
    [
        (2, 3e6, "Generator.Power", 3e6),
        (2, 0.0, "Generator.Torque", 0.0),
        (3, 3e6, "Generator.Power", 3e6),
        (1, 3e6, "Generator.Torque", 25e3),
    ],
)
@pytest.mark.extended
def test_a_command_holds_while_the_controller_keeps_the_speed(
    rotor, tmp_path, mode, power, output, expected
):
    """The command lasts from 20 to 220 s; afterwards the controller returns to its own torque."""
    path = _rotor_fmu(rotor, tmp_path / "rotor.fmu", controller=True)
    t = np.arange(5001) * CONTROL_STEP
    inputs = {
        "Generator.CommandMode": np.where((t >= 20) & (t < 220), mode, 0.0),
        "Generator.TorqueCommand": 25e3,
        "Generator.PowerCommand": power,
    }
    names = [output, "Rotor.Speed", "Rotor.BladePitch"]
    with Runner(path) as runner:
        found = runner.run(len(t) - 1, CONTROL_STEP, {"Wind.Speed": WIND, **inputs}, names)
    # At a set-point, the torque rises only when the controller is called.
    slack = 1e-3 * expected if mode == 2 else 0.0
    assert found[(t > 20.15) & (t < 219.9), 0] == pytest.approx(expected, abs=1e-3 + slack)
    before, commanded, after = found[[190, 2190, 5000]]
    assert commanded[1] == pytest.approx(rotor.controller.pitch.speed, rel=1e-3)
    assert commanded[2] > before[2] + np.radians(1.0)
    assert after == pytest.approx(before, rel=2e-3)


@pytest.mark.extended
def test_a_set_point_is_an_upper_limit(rotor, tmp_path):
    """In a lull, the turbine runs as it would without a set-point. A forced power stalls it."""
    path = _rotor_fmu(rotor, tmp_path / "rotor.fmu", controller=True)
    t = np.arange(5001) * CONTROL_STEP
    wind = np.interp(t, [40, 60, 260, 280], [WIND, 8.0, 8.0, WIND])
    with Runner(path) as runner:
        free, limited, forced = (
            runner.run(
                len(t) - 1,
                CONTROL_STEP,
                {"Wind.Speed": wind, "Generator.CommandMode": mode, "Generator.PowerCommand": 3e6},
                ["Generator.Power", "Rotor.Speed"],
            )
            for mode in (0, 2, 3)
        )
    assert limited[:, 0].max() == pytest.approx(3e6)
    assert limited[2590] == pytest.approx(free[2590], rel=0.01)  # the smoother shifts its speed
    assert limited[-1] == pytest.approx([3e6, rotor.controller.pitch.speed], rel=1e-3)
    assert forced[:, 1].min() < 0.1 * limited[:, 1].min()


@pytest.mark.parametrize("unused", [0.0, 4.5e6])
def test_a_change_of_the_mode_passes_no_other_mode(rotor, tmp_path, unused):
    """Between the modes 0 and 2 lies the torque command, which is zero."""
    rows = [(0, 0, unused), (30, 0, unused), (31, 2, 4.5e6), (60, 2, 4.5e6), (61, 0, unused)]
    lines = [f"{time},{mode},{power}\n" for time, mode, power in rows]
    table = tmp_path / "commands.csv"
    table.write_text("Time (s),Generator.CommandMode,Generator.PowerCommand\n" + "".join(lines))
    path = _rotor_fmu(rotor, tmp_path / "rotor.fmu", controller=True)
    found = simulate_fmu(path, inputs=table, duration=90.0, step=0.5, outputs=["Generator.Power"])
    power = dict(zip(found.time, found.values[:, 0], strict=True))
    assert min(power.values()) == pytest.approx(4.5e6, rel=1e-3)
    assert [power[30.5], power[31.0], power[60.5]] == pytest.approx([5e6, 4.5e6, 4.5e6], rel=1e-3)


@pytest.mark.parametrize("mode", [7.0, 1.5, -1.0])
def test_an_unknown_mode_is_refused(rotor, tmp_path, mode):
    path = _rotor_fmu(rotor, tmp_path / "rotor.fmu", controller=True)
    with Runner(path, silent=True) as runner:
        assert runner.variables["Generator.CommandMode"].variability == "discrete"
        with pytest.raises(ModelError, match=f"Generator.CommandMode cannot be {mode:g}"):
            runner.run(1, 0.1, {"Generator.CommandMode": mode}, ["Rotor.Speed"])
    table = tmp_path / "commands.csv"
    table.write_text(f"Time (s),Generator.CommandMode\n0,0\n5,{mode}\n9,0\n")
    with pytest.raises(FormatError, match=r"commands\.csv"):
        simulate_fmu(path, inputs=table)


@pytest.mark.extended
def test_the_status_falls_in_an_overspeed(rotor, tmp_path):
    limit = 1.05 * rotor.controller.pitch.speed
    winds = [RotorInWind(rotor=rotor, speed=speed, disk_wind_std=0.0) for speed in WIND_SPEEDS]
    table = rotor_table(winds, WIND_SPEEDS, rotor.performance, controller=True, step=0.05)
    description = scheduled(table, overspeed=limit)
    unloaded = {"Wind.Speed": WIND, "Generator.CommandMode": 2}
    outputs = ["Generator.Speed", "Status.InRange"]
    with Runner(write_fmu(description, tmp_path / "rotor.fmu")) as runner:
        speed, status = runner.run(600, 0.1, unloaded, outputs, {"Settings.LinearMooring": 1}).T
    speed /= rotor.gear_ratio
    assert speed.max() > limit
    clear = np.abs(speed / limit - 1) > 0.01  # the generator of this sample slips
    assert np.array_equal(status[clear], speed[clear] < limit)


@pytest.mark.slow
def test_the_shaft_torque_after_a_step_of_the_generator_torque(oc4_folder, tmp_path):
    """Two inertias on a spring, with the data of NREL/TP-500-38060: 1.7 Hz with flexible blades."""
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    case = replace(model.source.load_cases[2], turbulence=None)
    exported = export_fmu(
        fowtio.analyse(model, [case]), tmp_path, inputs=["wind"], wind_speeds=[], check=None
    )
    t = np.arange(12001) * 0.01
    names = ["Drivetrain.ShaftTorque", "Generator.Speed", "Generator.Power"]
    command = {"Generator.CommandMode": np.where(t < 10, 0.0, 1.0), "Generator.TorqueCommand": 30e3}
    with Runner(exported.files["2.0"]) as runner:
        shaft, speed, power = runner.run(len(t) - 1, 0.01, command, names, STEADY).T
    assert shaft[[900, -1]] == pytest.approx([97 * 43093.55, 97 * 30e3], rel=0.005)
    # What the generator does not take of the shaft torque accelerates it.
    swinging = (t > 10.1) & (t < 14)
    excess = shaft - 97 * 30e3 - 97 * 534.116 * np.gradient(speed, t)
    assert excess[swinging].std() < 0.05 * shaft[swinging].std()
    assert power[swinging] == pytest.approx(0.944 * 30e3 * speed[swinging], rel=1e-3)
    spectrum = np.abs(np.fft.rfft(np.diff(shaft[swinging]), 10_000))
    assert 0.01 * spectrum.argmax() == pytest.approx(1.7, abs=0.1)


def test_the_status_falls_as_soon_as_the_rotor_table_is_left(rotor, tmp_path):
    """This table is not continued. At rated speed, its tip-speed ratios end at 3.6 and 40 m/s."""
    winds = [RotorInWind(rotor=rotor, speed=speed, disk_wind_std=0.0) for speed in WIND_SPEEDS]
    table = rotor_table(winds, WIND_SPEEDS, rotor.performance, controller=True, step=0.05)
    wind = {"Wind.Speed": [14.0, 35.0, 45.0, 4.0, 3.0]}
    with Runner(write_fmu(scheduled(table), tmp_path / "rotor.fmu")) as runner:
        status = runner.run(4, 0.001, wind, ["Status.InRange"], {"Initial.Position": 1.0})
    assert list(status[:, 0]) == [1, 1, 0, 1, 0]


def test_the_wind_measured_at_the_hub(rotor, tmp_path):
    """A sine on the mean wind: at the rotor with gain and phase of the filter, about the same
    mean.
    """
    path, omega = _rotor_fmu(rotor, tmp_path / "rotor.fmu", controller=True), 2 * np.pi / 20
    t = np.arange(12001) * 0.1
    wind = WIND + np.sin(omega * t)
    with Runner(path) as runner:
        found = runner.run(len(t) - 1, 0.1, {"Wind.PointSpeed": wind}, ["Wind.HubSpeed"])[:, 0]
    known = WIND + (filter_response(np.array(FILTER), omega) * np.exp(1j * omega * t)).imag
    # eight time constants, and the trapezoidal rule: (w h)^2 / 12
    assert np.abs(found - known)[t > 800].max() < 1e-3


def test_rosco_with_several_logs(oc4_folder, tmp_path):
    """LoggingLevel 2 opens two files; one name for both ends the process in Fortran."""
    if importlib.util.find_spec("rosco") is None:
        pytest.skip("ROSCO is not installed")
    path = Path(shutil.copytree(oc4_folder / "input", tmp_path / "input"), "DISCON.IN")
    path.write_text("2 ! LoggingLevel\n" + path.read_text(encoding="utf-8"), encoding="utf-8")
    rated = {"Generator.Speed": 122.9, "Rotor.Speed": 1.267, "Wind.HubSpeed": WIND}
    _, torque = BladedController(path)(0.0, 0.1, rated)
    assert torque == pytest.approx(43093.55, rel=0.01)  # the rated torque of the NREL 5 MW turbine


def test_a_missing_controller_is_said(tmp_path):
    with pytest.raises(ModelError, match="no such controller input file"):
        BladedController(tmp_path / "DISCON.IN")
    (tmp_path / "DISCON.IN").write_text("")
    with pytest.raises(ModelError, match="no controller with a Bladed interface"):
        BladedController(tmp_path / "DISCON.IN", tmp_path / "none.so")


@pytest.mark.slow
def test_the_rotor_inside_is_that_of_the_heeled_turbine(oc4_folder, tmp_path):
    """In steady wind the FMU stays at the operating point, and a slow gust gives its RAOs."""
    model = shared_model(oc4_folder.parent / "scorecard/spar_5mw/study.fowt")
    case = replace(model.source.load_cases[1], turbulence=None)  # with shear and a yaw error
    exported = export_fmu(
        fowtio.analyse(model, [case]), tmp_path / "op.fmu", inputs=["wind"], wind_speeds=[]
    )
    result = exported.linearised.result
    assert "flap1_collective" in result.point.system.dofs
    assert export_document(exported).passed
    outputs = {v.channel: v.name for v in exported.description.of_kind("output")}
    names = ["PtfmPitch", "BldPitch1", "RtAeroFxh", "TwrBsMyt", "YawBrMxp"]
    k, time = np.searchsorted(result.omega, 0.1), np.arange(20001) * 0.1
    gust = 0.05 * np.exp(1j * result.omega[k] * time)
    with Runner(exported.files["2.0"]) as runner:
        wind = {"Wind.Speed": case.wind_speed + gust.real}
        found = runner.run(len(time) - 1, 0.1, wind, [outputs[name] for name in names], STEADY)
    basis = np.stack([time**0, gust.real, -gust.imag], axis=1)
    mean, real, imaginary = np.linalg.lstsq(basis[10000:], found[10000:])[0]
    index = [result.channels.index(name) for name in names]
    assert mean == pytest.approx(result.point.outputs.mean[index], rel=0.005)
    # The coefficients are bilinear in cells of the table, whose slopes err by a few per cent.
    assert real + 1j * imaginary == pytest.approx(result.channels.to_wind[k, index], rel=0.06)


@pytest.mark.slow
def test_the_fmu_alone_reproduces_a_load_case(oc4_folder, tmp_path):
    """Elastic rotor, controller, turbulence and sea: σ within 3 % and DELs within 5 %."""
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    results = fowtio.analyse(model, model.source.load_cases[2:])
    exported = export_fmu(
        results, tmp_path, inputs=["sea", "turbulence"], wind_speeds=[], check=None
    )
    # The simulated rotor lacks the rotational sampling, which must not reduce σ of the thrust.
    result = exported.linearised.result
    spectrum = result.spectra[:, result.channels.index("RtAeroFxh")]
    std = np.sqrt(np.trapezoid(spectrum, result.omega))
    assert std < result.statistics.select(["RtAeroFxh"]).std[0] < 1.02 * std
    found = finding_of(load_case_trial, exported).errors
    assert {"PtfmYaw", "RootMxb1", "YawBrMzp", "BldPitch1"} <= {each.channel for each in found}
    assert not [str(each) for each in found if each.excess > 1]


@pytest.mark.slow
def test_a_ramp_of_the_wind(oc4_folder, tmp_path):
    """The deck's controller inside, from 8 to 18 m/s: the equilibria in steady wind.

    In still water, surge is unstable at 12 m/s, and the mean of its limit cycle in the stiffening
    moorings is no equilibrium. A dashpot of 15 % of critical damping lets the floater settle.
    """
    study = fowtio.load(oc4_folder / "oc4_operating.fowt")
    with_dashpot = replace(study.parts, damping=np.diag([4e5, 0, 0, 0, 0, 0]))
    # The rotor of a turbulent load case would keep the turbulence within its disk.
    case = replace(study.cases[0], turbulence=None)
    model = assemble_study(replace(study, parts=with_dashpot, cases=(case,)))
    exported = export_fmu(
        model, tmp_path / "ramp.fmu", case="op08", inputs=("wind",), wind_speeds=[12.0, 18.0]
    )
    points, hold, ramp = exported.linearised.points, 40000, 6000  # steps of 0.1 s
    speeds = [point.wind_speed for point in points]
    wind = [np.full(hold, speeds[0])]
    for a, b in pairwise(speeds):
        wind += [np.linspace(a, b, ramp), np.full(hold, b)]
    wind = np.concatenate(wind)
    names = ["Platform.Surge", "Platform.Pitch", "Tower.TopDeflectionFA"]
    with Runner(exported.files["2.0"]) as runner:
        found = runner.run(len(wind) - 1, 0.1, {"Wind.Speed": wind}, names, STEADY)
    steady = [replace(case, wind_speed=speed) for speed in speeds]
    for k, point in enumerate(solve_operating_points(model.model, steady, model.settings)):
        means = dict(zip(point.outputs.names, point.outputs.mean, strict=True))
        known = [means[n] for n in ("PtfmSurge", "PtfmPitch", "TTDspFA")]
        end = hold + k * (hold + ramp)
        # The FMU interpolates the rotor's forces in a table.
        assert np.allclose(found[end - 10000 : end], known, rtol=0.002)


REPLAYED = {  # channel of OpenFAST: output of the FMU, and the factor to its unit
    "PtfmSurge": ("Platform.Surge", 1.0),
    "PtfmHeave": ("Platform.Heave", 1.0),
    "PtfmPitch": ("Platform.Pitch", np.radians(1.0)),
    "T[2]": ("Mooring.FairleadTension[2]", 1.0),
    "RotSpeed": ("Rotor.Speed", np.pi / 30),
    "TwrBsMyt": ("Tower.BaseMomentFA", 1e3),
}


@pytest.fixture(scope="module")
def rosco_errors(oc4_folder, tmp_path_factory):
    """Relative errors of the FMU with ROSCO's library, by record, channel and statistic.

    The FMU replays the waves and the rotor-effective wind speed of OpenFAST at 8, 12 and 18 m/s.
    """
    if importlib.util.find_spec("rosco") is None:
        pytest.skip("ROSCO is not installed")
    model = assemble_study(fowtio.load(oc4_folder / "oc4_records.fowt"))
    path = tmp_path_factory.mktemp("rosco") / "turbine.fmu"
    inputs = ("elevation", "sea", "wind", "turbulence", "rotor")
    export_fmu(model, path, case="op12", controller="none", inputs=inputs, wind_speeds=[8.0, 18.0])
    errors = {}
    for case in ("op08", "op12", "op18"):
        record = oc4_folder / "reference" / f"{case}.outb"
        found = simulate_fmu(
            path, elevation=record, step=0.05, controller=oc4_folder / "input" / "DISCON.IN"
        )
        series = fowtio.read_timeseries(record)
        time = series.time - series.time[0]
        late = (time > 600) & (time <= found.time[-1])
        for channel, (name, unit) in REPLAYED.items():
            ours = np.interp(time, found.time, found.values[:, found.names.index(name)])[late]
            theirs = series.channel(channel)[late] * unit
            errors[case, channel, "std"] = ours.std() / theirs.std() - 1
            errors[case, channel, "DEL"] = _equivalent(ours) / _equivalent(theirs) - 1
    return errors


@pytest.mark.slow
def test_rosco_beside_openfast(rosco_errors):
    """The target is 10 %."""
    for key, error in rosco_errors.items():
        print(*key, f"{error:+.1%}")
    assert not {key for key, error in rosco_errors.items() if not abs(error) <= 0.1}


def _equivalent(series) -> float:
    """Damage-equivalent range, Woehler exponent 4."""
    return float((fatpack.find_rainflow_ranges(series) ** 4).sum() ** 0.25)
