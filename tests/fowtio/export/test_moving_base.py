"""The turbine on a prescribed motion: against mechanics, the floating FMU and OpenFAST."""

import json
from dataclasses import replace

import numpy as np
import pytest
from scipy.spatial.transform import Rotation

import fowtio
from fowtio.errors import FormatError, ModelError
from fowtio.events import Oscillation, PlatformMotion
from fowtio.export.fmu.simulation.runner import Runner
from fowtio_model.state_space.moving_base import BaseHeights, felt_accelerations
from tests.support.models import shared_model
from validation.scripts import moving_base

extended = pytest.mark.extended


@pytest.fixture(scope="module")
def base(oc4_folder, tmp_path_factory):
    model = shared_model(oc4_folder / "oc4.fowt")
    return fowtio.export_fmu(
        model, tmp_path_factory.mktemp("base"), case="storm", inputs=["motion"]
    )


def test_the_felt_acceleration_is_that_of_a_rigid_body():
    """Second differences of the exact position of a point at hub height are the reference."""
    rng = np.random.default_rng(3)
    time, point = np.linspace(0, 10, 2001), np.array([0.0, 0.0, 90.0])
    mean = rng.uniform(-0.1, 0.1, 6)
    parts = (Oscillation("surge", rng.uniform(0.1, 0.3), rng.uniform(6, 20)) for _ in range(6))
    motion = np.stack([part.with_derivatives(time) for part in parts], axis=1)
    motion[0] += mean[:, None]
    turn, mean_turn = (
        Rotation.from_euler("xyz", motion[0, 3:].T),
        Rotation.from_euler("xyz", mean[3:]),
    )
    position = motion[0, :3].T + turn.apply(point)
    exact = turn[1:-1].inv().apply(np.diff(position, 2, axis=0) / time[1] ** 2)

    # A linear model has the slopes of the position at the mean.
    steps = Rotation.from_euler("xyz", mean[3:] + 1e-7 * np.eye(3))
    slopes = np.vstack([np.eye(3), (steps.apply(point) - mean_turn.apply(point)) / 1e-7])
    felt = felt_accelerations(motion, mean, BaseHeights(10.0, point[2], point[2]))
    linear = mean_turn.inv().apply(felt.T @ slopes)
    assert linear[1:-1] == pytest.approx(exact, abs=1e-4 * np.abs(exact).max())


@pytest.mark.ci_cases("dofs1")
@extended
@pytest.mark.parametrize("dofs", [("tower_fa1",), ("surge", "pitch")])
def test_a_turbine_loads_its_base_with_its_mass_and_weight(oc4_folder, dofs):
    """Locked motions are inputs too. In a slow motion, the tower's bending adds little."""
    model = replace(shared_model(oc4_folder / "oc4.fowt"), dofs=dofs)
    turbine = fowtio.state_space(model, "storm", inputs=["motion"])
    assert turbine.check.passed
    assert "T[1]" not in turbine.outputs
    (response,) = turbine.frequency_response([1e-3]).real

    def gain(output, name):
        return response[
            turbine.outputs.index(f"turbine_force_{output}"), turbine.inputs.index(name)
        ]

    mass = model.rigid_mass[0, 0] - model.platform.mass
    moment = model.rigid_mass[0, 4] - model.platform.mass * model.platform.centre[2]
    assert turbine.y0[turbine.outputs.index("turbine_force_z")] == pytest.approx(
        -mass * model.gravity, rel=1e-3
    )
    assert gain("x", "base_surge_acceleration") == pytest.approx(-mass, rel=1e-3)
    assert gain("y", "base_roll_acceleration") == pytest.approx(moment, rel=1e-3)
    assert gain("xx", "base_roll") == pytest.approx(moment * model.gravity, rel=1e-3)
    assert abs(gain("y", "base_roll")) < 1e-3 * mass * model.gravity  # the weight stays vertical


@extended
@pytest.mark.parametrize(("study", "case"), [("oc4", "storm"), ("oc4_operating", "op12")])
@pytest.mark.slow
def test_the_motions_of_the_floating_fmu_give_its_loads(oc4_folder, tmp_path, study, case):
    model = shared_model(oc4_folder / f"{study}.fowt")
    wind = ["turbulence"] if case == "op12" else ["tower_force"]
    options = {"case": case, "wind_speeds": [], "model_exchange": False}
    free = fowtio.export_fmu(model, tmp_path / "a", inputs=["sea", *wind], check=None, **options)
    driven = fowtio.export_fmu(
        model, tmp_path / "b", inputs=["motion", *wind], check=True, **options
    )
    assert [f.name for f in driven.findings if f.passed is False] == []
    assert "response to each input" in [f.name for f in driven.findings if f.passed]
    loads = [
        "Tower.BaseMomentFA",
        "Tower.BaseShearFA",
        "YawBearing.MomentY",
        "Nacelle.AccelerationFA",
    ]
    with Runner(free.files["2.0"]) as floating, Runner(driven.files["2.0"]) as prescribed:
        names = [name for name in prescribed.names("input") if name.startswith("Platform.")]
        motion, expected = np.hsplit(floating.run(8000, 0.025, {}, names + loads), [18])
        found = prescribed.run(8000, 0.025, dict(zip(names, motion.T, strict=True)), loads)
    assert (np.sqrt(np.mean((found - expected) ** 2, axis=0)) < 0.01 * expected.std(axis=0)).all()


@extended
@pytest.mark.parametrize("floater", moving_base.FLOATERS)
@pytest.mark.parametrize("case", moving_base.CASES)
@pytest.mark.ci_cases("parked-semi_15mw", "operating-semi_15mw")
def test_the_motions_of_openfast_give_its_loads(floater, case):
    errors = moving_base.std_errors(floater, case)
    assert max(abs(errors[name]) for name in moving_base.LOADS) < 0.05


@extended
def test_the_command_moves_an_fmu_by_sinusoids(base, cli, tmp_path):
    motions = ("--motion", "heave=2@10@90", "--motion", "heave=1@5")
    done = cli("simulate", base.files["2.0"], *motions, "--no-figures", "--json", "-o", tmp_path)
    data = json.loads(done.out)
    assert data["duration"] == pytest.approx(100)
    amplitudes = [2 * (2 * np.pi / 10) ** 2, (2 * np.pi / 5) ** 2]
    std = data["statistics"]["Nacelle.AccelerationUp"]["std"]
    assert std == pytest.approx(np.linalg.norm(amplitudes) / np.sqrt(2), rel=0.01)


@extended
def test_the_loads_on_the_hull_have_global_axes(base):
    """A surge of a yawed platform needs no sway force, and a periodic pitch no mean lift."""

    def loads(motion):
        names = ["Turbine.ForceX", "Turbine.ForceY", "Turbine.ForceZ"]
        run = fowtio.simulate_fmu(base.files["2.0"], duration=100, motion=motion, outputs=names)
        return run.values.T

    yawed = Oscillation("yaw", np.radians(10), 1e6, np.pi / 2), Oscillation("surge", 2.0, 20.0)
    x, y, weight = loads(PlatformMotion(yawed))
    assert y.std() < 0.01 * x.std()
    *_, lift = loads(PlatformMotion([Oscillation("pitch", np.radians(5), 10.0)]))
    # The centripetal force alone is 1.1 % of the weight. The tower's bending adds a tenth to it.
    assert lift.mean() == pytest.approx(weight.mean(), rel=2e-3)


@extended
def test_the_state_space_of_a_moving_base_takes_a_cyclic_pitch(oc4_folder):
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    plant = fowtio.state_space(model, "op18", loop="open", inputs=["motion", "individual_pitch"])
    errors = plant.check.to_pandas()
    assert errors.loc[("tilt_moment", "blade_pitch_cosine"), "error"] < 0.02
    assert ("BldPitch1", "wind") not in errors.index  # the pitch is an input


@extended
def test_a_large_rotation_and_another_wind_are_reported(oc4_folder):
    from fowtio.simulation.engines import simulate_event

    time = np.arange(0.0, 60.0, 0.1)
    data = np.column_stack([20 * np.sin(time / 10) ** 2, np.full(len(time), 9.0)])
    record = fowtio.TimeSeries(
        time=time, data=data, names=("PtfmRoll", "Wind1VelX"), units=("deg", "m/s")
    )
    response = simulate_event(
        shared_model(oc4_folder / "oc4.fowt"), "storm", PlatformMotion(record)
    )
    assert response.series.channel("PtfmRoll").max() == pytest.approx(20, rel=1e-3)
    assert [a.kind for a in response.alerts if a.code == "event_range"] == ["", "wind"]


@extended
def test_what_cannot_move_the_base_is_refused(base, spring, oc4_folder, tmp_path):
    path, sine = base.files["2.0"], PlatformMotion([Oscillation("pitch", 0.03, 20.0)])
    with pytest.raises(FormatError, match="--inputs motion"):
        fowtio.simulate_fmu(spring["2.0"], motion=sine)
    table = tmp_path / "table.csv"
    table.write_text("Time (s),Platform.Pitch (deg)\n0,0\n10,2\n")
    with pytest.raises(FormatError, match=r"PitchVelocity and Platform\.PitchAcceleration"):
        fowtio.simulate_fmu(path, inputs=table)
    record = PlatformMotion(oc4_folder / "reference/decay_pitch.outb")
    with pytest.raises(ModelError, match="shorten or omit the duration"):
        fowtio.simulate_fmu(path, motion=record, duration=1e4)
    for group in ("sea", "line_failure"):
        with pytest.raises(ModelError, match="prescribed motion"):
            fowtio.export_fmu(
                shared_model(oc4_folder / "oc4.fowt"), tmp_path, inputs=["motion", group]
            )


@pytest.mark.parametrize(
    "values",
    [("tilt", 0.1, 10.0), ("pitch", 2.0, 10.0), ("surge", 1.0, 0.0), ("surge", np.nan, 5.0)],
)
def test_a_wrong_oscillation_is_refused(values):
    with pytest.raises(ModelError):
        Oscillation(*values)
