"""Quadratic drag of the hull in the FMU, beside OpenFAST, `analyse` and direct integration."""

from dataclasses import replace

import numpy as np
import pytest
from fmu_samples import MASS, OMEGA, PLATE, loaded_oscillator, make
from scipy.integrate import solve_ivp
from scipy.signal import find_peaks

import fowtio
from fowtio.export.fmu.archive import write_fmu
from fowtio.export.fmu.check import check_releases
from fowtio.export.fmu.inside import drag_of
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.tables import FmuTables
from fowtio.formats.openfast.output import read_output
from model.dynamics.dofs import PLATFORM
from model.hydro.drag.elements import steady_drag
from model.state_space.hull_drag import with_fewer_elements

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def storm(oc4, tmp_path_factory):
    """Exported in Hs 7 m, whose linear and third-order drag must vanish in still water."""
    folder = tmp_path_factory.mktemp("storm")
    return fowtio.export_fmu(oc4, folder, case="storm", inputs=["sea", "wave_force"])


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
        intensity=np.array([0.1]),
    )
    plate = make(loaded_oscillator(0.0), "Plate", inside=FmuTables(drag=drag))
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


def test_few_elements_have_the_drag_of_members_and_matrix(oc4):
    """In an oblique current, and with a damping matrix that is not symmetric."""
    (result,) = fowtio.analyse(oc4.model, [oc4.named_case("white_noise")])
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


def test_a_lower_sea_has_its_own_drag(storm):
    """At the end of the stated range, within the tolerance of `--check`; linear drag is worse."""
    case, model = storm.linearised.case, storm.linearised.result.model
    lower = replace(case, sea=replace(case.sea, significant_height=4.7))
    expected = fowtio.analyse(model, [lower])[0].statistics.select(["PtfmHeave"]).std[0]
    starts = [{"Sea.Hs": 4.7, "Settings.LinearDrag": linear} for linear in (0, 1)]
    with Runner(storm.files["2.0"]) as runner:
        quadratic, linear = (runner.run(4800, 1.0, {}, ["Platform.Heave"], s) for s in starts)
    assert quadratic[-3600:].std() == pytest.approx(expected, rel=0.03)
    assert abs(quadratic[-3600:].std() - expected) < abs(linear[-3600:].std() - expected)


def test_linear_drag_holds_at_the_amplitude_that_it_states(storm):
    velocity = storm.linearised.inside.drag.equivalent_velocities(0)[0]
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
        intensity=PLATE.intensity[:1],
    )
    plate = make(loaded_oscillator(0.0), "Plate", inside=FmuTables(drag=drag))
    with Runner(write_fmu(plate, tmp_path / "plate.fmu")) as runner:
        assert np.trace(runner.matrices([], [])[0]) == pytest.approx(-2 * 0.5 / MASS)


@pytest.mark.parametrize("fault", ["drag", "initial"])
def test_the_check_of_releases_finds_a_wrong_binary(storm, tmp_path, fault):
    assert check_releases(storm, storm.files["2.0"]).passed
    inside, (modes,) = storm.description.inside, storm.description.points
    if fault == "drag":
        inside = replace(inside, drag=replace(inside.drag, force=0.5 * inside.drag.force))
    else:
        modes = replace(modes, initial=0.9 * modes.initial)
    wrong = replace(storm.description, inside=inside, points=(modes,))
    assert not check_releases(storm, write_fmu(wrong, tmp_path / "wrong.fmu")).passed


def test_steady_wind_in_still_water(oc4_folder, tmp_path):
    """The controller makes surge unstable at rest, but drag keeps it small."""
    still = fowtio.SeaState(kind="still")
    case = fowtio.LoadCase(name="steady", wind_speed=13.4, turbulence=None, sea=still)
    results = fowtio.analyse(fowtio.build(oc4_folder / "oc4_operating.fowt"), [case])
    exported = fowtio.export_fmu(results, tmp_path, inputs=["wind", "wave_force"], wind_speeds=[])
    assert exported.linearised.point.modes.damping_ratio.min() < 0
    assert check_releases(exported, exported.files["2.0"]).passed
    with Runner(exported.files["2.0"]) as runner:
        surge = runner.run(3000, 1.0, {}, ["Platform.Surge"], {"Initial.Surge": 5.0})
    assert np.ptp(surge[-300:]) < 0.5 * np.ptp(surge[:300])
