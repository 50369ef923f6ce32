"""Quadratic drag of the hull in the FMU, beside OpenFAST, `analyse` and direct integration."""

from dataclasses import replace

import numpy as np
import pandas as pd
import pytest
from scipy.integrate import solve_ivp
from scipy.signal import find_peaks

import fowtio
from fowtio.export.fmu.archive import write_fmu
from fowtio.export.fmu.build_tables import drag_of
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.tables import FmuTables
from fowtio.export.fmu.trials.releases import release_trial
from fowtio.formats.openfast.output import read_output
from fowtio_model.dynamics.dofs import PLATFORM
from fowtio_model.hydro.drag.elements import steady_drag
from fowtio_model.state_space.hull_drag import with_fewer_elements
from tests.support.benches import finding_of
from tests.support.fmu_samples import MASS, OMEGA, PLATE, loaded_oscillator, make
from tests.support.models import shared_model

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def storm(oc4, tmp_path_factory):
    """Exported in Hs 7 m, whose linear and third-order drag must vanish in still water."""
    folder = tmp_path_factory.mktemp("storm")
    return fowtio.export_fmu(oc4, folder, case="storm", inputs=["sea", "wave_force", "elevation"])


@pytest.mark.parametrize("interface", ["CoSimulation", "ModelExchange"])
@pytest.mark.parametrize(("current", "one_sided"), [(0.0, 0.0), (0.5, 0.0), (0.5, 1.0)])
def test_a_forced_plate_follows_morisons_equation(tmp_path, interface, current, one_sided):
    from fmpy import simulate_fmu

    factor, push = 100.0, 300.0
    drag = replace(
        PLATE,
        force=factor * PLATE.force,
        current=np.array([[current, 0.0]]),
        one_sided=np.array([one_sided]),
        squares=np.ones((1, 1, 3, 2)),  # of a sea and a turbulence that are absent
        damping=np.zeros((1, 6, 6)),
        mean=np.ones((1, 6)),
        intensity=np.array([0.1]),
    )
    plate = make(loaded_oscillator(0.0), "Plate", tables=FmuTables(drag=drag))
    record = simulate_fmu(
        str(write_fmu(plate, tmp_path / "plate.fmu")),
        fmi_type=interface,
        stop_time=30.0,
        output_interval=0.05,
        relative_tolerance=1e-8,
        start_values={"Force": push},
    )

    def morison(flow):
        return factor * (abs(flow) + one_sided * flow) * flow

    def rates(_, state):
        force = push + morison(current - state[1]) - morison(current)
        return state[1], force / MASS - OMEGA**2 * state[0]

    exact = solve_ivp(rates, (0, 31), [0, 0], t_eval=record["time"], rtol=1e-9, atol=1e-9).y[0]
    assert record["Position"] == pytest.approx(exact, abs=(OMEGA * 0.05) ** 2)  # second order


def test_few_elements_have_the_drag_of_members_and_matrix(oc4_loads):
    """In an oblique current, and with a damping matrix that is not symmetric."""
    result = oc4_loads["white_noise"]
    system = result.point.system
    current = np.tile([0.4, 0.2, 0.0], (len(system.drag), 1))
    matrix = np.diag([1e6, 1e6, 3e6, 3e10, 3e10, 4e9]) + 1e8 * np.eye(6, k=4)
    system = replace(system, current=current, quadratic_damping=matrix)
    drag = drag_of([replace(result, point=replace(result.point, system=system))])
    velocity = np.array([0.7, -0.3, 0.5, 0.01, -0.02, 0.01])
    flow = current - PLATFORM.displacement(system.drag.position) @ velocity
    exact = steady_drag(system.drag, flow) - steady_drag(system.drag, current)
    exact += system.quadratic.force(velocity)
    assert drag.element_forces(velocity[None]).sum(axis=1)[0] == pytest.approx(exact)
    few = with_fewer_elements(drag)
    assert len(few.motion) < len(drag.motion) / 2
    power = few.element_forces(velocity[None]).sum(axis=1)[0] @ velocity
    assert power == pytest.approx(exact @ velocity, rel=0.02)  # twice the mean error of the fit


@pytest.mark.slow
@pytest.mark.parametrize(("motion", "to_si"), [("Surge", 1), ("Heave", 1), ("Pitch", np.pi / 180)])
def test_free_decays_beside_openfast(storm, oc4_folder, motion, to_si):
    record = read_output(oc4_folder / "reference" / f"decay_{motion.lower()}.outb")
    reference = to_si * record.channel(f"Ptfm{motion}")
    step, outputs = record.time[1] - record.time[0], [f"Platform.{motion}"]
    with Runner(storm.files["2.0"]) as runner:
        rest = runner.run(1, step, {}, outputs, {"Sea.Hs": 0.0})[0, 0]
        start = {"Sea.Hs": 0.0, f"Initial.{motion}": reference[0] - rest}
        decay = runner.run(len(reference) - 1, step, {}, outputs, start)[:, 0]
    peaks = [x[find_peaks(x, prominence=0.05 * x[0])[0][:5]] for x in (decay, reference)]
    assert len(peaks[1]) == 5
    assert peaks[0] == pytest.approx(peaks[1], rel=0.03)  # the tolerance of the FMU's fits


@pytest.mark.slow
def test_a_lower_sea_has_its_own_drag(storm):
    """Within the tolerance of `--check`; linear drag is worse."""
    case, model = storm.linearised.case, storm.linearised.result.model
    lower = replace(case, sea=replace(case.sea, significant_height=2.0))
    expected = fowtio.analyse(model, [lower])[0].statistics.select(["PtfmHeave"]).std[0]
    starts = [{"Sea.Hs": 2.0, "Settings.LinearDrag": linear} for linear in (0, 1)]
    with Runner(storm.files["2.0"]) as runner:
        quadratic, linear = (runner.run(4800, 1.0, {}, ["Platform.Heave"], s) for s in starts)
    assert quadratic[-3600:].std() == pytest.approx(expected, rel=0.03)
    assert abs(quadratic[-3600:].std() - expected) < abs(linear[-3600:].std() - expected)


@pytest.fixture(scope="module")
def still(oc4, tmp_path_factory):
    sea = fowtio.SeaState(kind="still", heading=np.radians(30.0))
    case = fowtio.LoadCase(name="still", wind_speed=0.0, turbulence=None, sea=sea)
    folder = tmp_path_factory.mktemp("still")
    return fowtio.export_fmu(fowtio.analyse(oc4.model, [case]), folder, inputs=["sea", "elevation"])


KEEPS_THIRD_ORDER = pytest.mark.xfail(
    strict=True, reason="pitch errs by 3.9 %: some third-order drag of the storm stays in the modes"
)


@pytest.mark.parametrize(
    ("export", "heading"),
    [
        ("storm", 30),
        pytest.param("storm", 60, marks=KEEPS_THIRD_ORDER),
        ("still", 30),
        ("still", 60),
    ],
)
@pytest.mark.slow
def test_swell_at_the_heave_resonance_beside_harmonic_balance(request, export, heading):
    """Here drag both drives and damps the hull. Both engines get the same waves."""
    exported = request.getfixturevalue(export)
    sea = fowtio.SeaState(significant_height=6.0, peak_period=17.0, heading=np.radians(heading))
    start = {"Sea.Hs": 6.0, "Sea.Tp": 17.0, "Sea.Heading": sea.heading}
    outputs = ["Platform.Heave", "Platform.Pitch", "Status.InRange"]
    step, steps = 0.25, 12000
    settled = slice(7200, 10800)  # the sudden start of the waves excites surge for half an hour
    with Runner(exported.files["2.0"]) as runner:
        ahead = round(runner.constant("Wave.TimeShift") / step)
        internal = runner.run(steps + ahead, step, {}, ["Sea.Elevation", *outputs], start)
        elevation, records = internal[:, 0], [internal[:, 1:]]
        if heading == 30:  # that of the input; no parameter tells the FMU about these waves
            records.append(runner.run(steps, step, {"Wave.Elevation": elevation[ahead:]}, outputs))
    case = replace(exported.linearised.case, sea=sea)
    waves = pd.DataFrame({"Time (s)": step * np.arange(len(elevation)), "Wave1Elev (m)": elevation})
    series = fowtio.simulate(exported.linearised.result.model, case, waves=waves)
    expected = np.c_[series.channel("PtfmHeave"), np.radians(series.channel("PtfmPitch"))][settled]
    for record in records:
        error = (record[settled, :2] - expected).std(axis=0) / expected.std(axis=0)
        assert error.max() < 0.03  # the tolerance of the FMU's fits
        assert record[settled, 2].all()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("inputs", "start", "in_range"),
    [
        ({"Wave.ForceX": 1.0}, {}, 1),
        ({"Wave.ForceX": 1.0}, {"Sea.Hs": 9.0}, 0),
        ({"Wave.ForceX": 1.0}, {"Sea.Tp": 15.0}, 0),
        ({"Wave.ForceX": 1.0}, {"Sea.Heading": 0.0}, 0),
        ({"Wave.Elevation": 8.0}, {"Settings.LinearDrag": 1}, 1),
        ({"Wave.Elevation": 10.0}, {"Settings.LinearDrag": 1}, 0),
        ({}, {"Initial.Heave": -9.0}, 1),
        ({}, {"Initial.Heave": -11.0}, 0),
    ],
)
def test_the_range_of_linearised_forces(storm, inputs, start, in_range):
    with Runner(storm.files["2.0"]) as runner:
        assert runner.run(1, 0.1, inputs, ["Status.InRange"], start)[-1, 0] == in_range


@pytest.mark.slow
def test_a_release_in_degrees_is_refused_and_a_large_one_is_reported(storm):
    with pytest.raises(fowtio.ModelError, match=r"0\.5 rad"):
        fowtio.simulate_fmu(storm.files["2.0"], duration=1.0, start={"Initial.Pitch": 4.0})
    large = fowtio.simulate_fmu(storm.files["2.0"], duration=1.0, start={"Initial.Pitch": 0.4})
    assert [alert.code for alert in large.alerts] == ["fmu_range"]


def test_waves_raise_the_mean_drag_of_a_current(oc4, tmp_path):
    """In the exported sea, and in almost the same one, which has the drag of the actual flow."""
    case = replace(oc4.named_case("storm"), current=fowtio.Current(depth_independent=0.5))
    (result,) = results = fowtio.analyse(oc4.model, [case])
    exported = fowtio.export_fmu(results, tmp_path, inputs=["sea"])
    with Runner(exported.files["2.0"]) as runner:
        calm, *in_waves = (
            runner.run(4800, 1.0, {}, ["Platform.Surge"], {"Sea.Hs": height})[-3600:].mean()
            for height in (0.0, 7.0, 7.001)
        )
    increase = result.statistics.select(["PtfmSurge"]).mean[0] - calm
    assert np.subtract(in_waves, calm) == pytest.approx(increase, rel=0.03)  # as for σ


@pytest.mark.slow
def test_linear_drag_holds_at_the_amplitude_that_it_states(storm):
    velocity = storm.linearised.tables.drag.equivalent_velocities(0)[0]
    outputs = ["Platform.SurgeVelocity", "Status.InRange"]
    with Runner(storm.files["2.0"]) as runner:
        assert f"{velocity:.2g} m/s in surge" in runner.variables["Settings.LinearDrag"].description
        for factor, in_range in ((0.2, 0), (1.0, 1), (5.0, 0)):
            start = {"Sea.Hs": 0.0, "Settings.LinearDrag": 1}
            start["Initial.SurgeVelocity"] = factor * velocity
            assert runner.run(1, 0.1, {}, outputs, start)[0, 1] == in_range


def test_directional_derivatives_include_the_drag(tmp_path):
    """In a current c, the drag K |r| r damps small motions by 2 K c."""
    drag = replace(
        PLATE,
        current=np.array([[0.5, 0.0]]),
        squares=PLATE.squares[:1] + 1,
        damping=PLATE.damping[:1],
        mean=PLATE.mean[:1],
        intensity=PLATE.intensity[:1],
    )
    plate = make(loaded_oscillator(0.0), "Plate", tables=FmuTables(drag=drag))
    with Runner(write_fmu(plate, tmp_path / "plate.fmu")) as runner:
        assert np.trace(runner.matrices([], [])[0]) == pytest.approx(-2 * 0.5 / MASS)


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["drag", "initial"])
def test_the_check_of_releases_finds_a_wrong_binary(storm, tmp_path, fault):
    assert finding_of(release_trial, storm).passed
    tables, (modes,) = storm.description.tables, storm.description.points
    if fault == "drag":
        tables = replace(tables, drag=replace(tables.drag, force=0.5 * tables.drag.force))
    else:
        modes = replace(modes, initial=0.9 * modes.initial)
    wrong = replace(storm.description, tables=tables, points=(modes,))
    assert not finding_of(release_trial, storm, write_fmu(wrong, tmp_path / "wrong.fmu")).passed


@pytest.mark.slow
def test_steady_wind_in_still_water(oc4_folder, tmp_path):
    """The controller makes surge unstable at rest, but drag keeps it small."""
    still = fowtio.SeaState(kind="still")
    case = fowtio.LoadCase(name="steady", wind_speed=13.4, turbulence=None, sea=still)
    results = fowtio.analyse(shared_model(oc4_folder / "oc4_operating.fowt"), [case])
    exported = fowtio.export_fmu(results, tmp_path, inputs=["wind", "wave_force"], wind_speeds=[])
    assert exported.linearised.point.modes.damping_ratio.min() < 0
    assert finding_of(release_trial, exported).passed
    with Runner(exported.files["2.0"]) as runner:
        surge = runner.run(3000, 1.0, {}, ["Platform.Surge"], {"Initial.Surge": 5.0})
    assert np.ptp(surge[-300:]) < 0.5 * np.ptp(surge[:300])
