"""The individual blade pitch of state space and FMU, against OpenFAST's stored changes of the mean
moments (validation/scripts/cyclic_pitch.py), and with Bladed-style controllers.
"""

import shutil

import numpy as np
import pytest

import fowtio
from fowtio.errors import ModelError
from fowtio.export.fmu.blade_pitch import MOMENT_NAMES, OFFSET_NAMES
from fowtio.export.fmu.simulation.discon import BladedController, installed_rosco
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.trials.bench import Bench
from fowtio.export.fmu.trials.blade_pitch import blade_pitch_trial
from tests.fowtio.export.test_dependencies import _found_and_declared
from tests.support.models import shared_model, with_matrices
from validation.scripts import cyclic_pitch as script

INPUTS = ["individual_pitch"]
CASES = [("5mw_rigid", "above"), ("15mw_rigid", "below")]
CASES += [(study, case) for study in script.STUDIES[:4] for case in ("below", "above")]
IPC = """1 ! IPC_ControlMode
0.0 0.1 ! IPC_Vramp
2 ! IPC_SatMode
0.1 ! IPC_IntSat
0.0 0.0 ! IPC_KP
4e-9 0.0 ! IPC_KI
0.0 0.0 ! IPC_aziOffset
0.0 ! IPC_CornerFreqAct
"""


def _model(study: str) -> fowtio.Model:
    return shared_model(script.FOLDER / f"{study}.fowt")


def _exported(study: str, case: str, folder):
    return fowtio.export_fmu(
        _model(study),
        folder,
        case=case,
        inputs=["wind", *INPUTS],
        controller="none",
        wind_speeds=[],
        check=None,
    )


def _assert_agrees(changes, study: str, case: str) -> None:
    """The targets are 10 % in size and 10° in direction."""
    for moments in (script.ROTOR, script.YAW_BEARING):
        errors = script.vector_errors(changes, script.reference(study, case), moments)
        assert np.abs(errors).max() < 10


@pytest.fixture(scope="module")
def exported(tmp_path_factory):
    """The 5 MW turbine at 18 m/s, in shear."""
    return _exported("5mw", "above", tmp_path_factory.mktemp("individual"))


@pytest.mark.slow
@pytest.mark.parametrize(("study", "case"), CASES)
def test_the_state_space_has_the_moments_of_openfast(study, case):
    model = fowtio.state_space(_model(study), case, headings=[], inputs=INPUTS)
    _assert_agrees(script.state_space_changes(model), study, case)
    errors = model.check.to_pandas().error
    for channel, part in zip(script.ROTOR, script.PARTS, strict=True):
        assert errors[channel, f"blade_pitch_{part}"] < 0.02


@pytest.mark.slow
def test_the_binary_has_the_moments_of_openfast(exported, tmp_path):
    _assert_agrees(script.fmu_changes(exported.files["2.0"], tmp_path), "5mw", "above")


@pytest.mark.extended
def test_the_self_test_passes_and_finds_exchanged_blades(exported):
    with Runner(exported.files["2.0"], silent=True) as runner:
        bench = Bench(
            linearised=exported.linearised, description=exported.description, runner=runner
        )
        (finding,) = blade_pitch_trial(bench)
        assert finding.passed, finding.text
        _, second, third = OFFSET_NAMES
        runner.variables |= {second: runner.variables[third], third: runner.variables[second]}
        (finding,) = blade_pitch_trial(bench)
        assert not finding.passed


@pytest.mark.extended
def test_equal_offsets_are_a_collective_pitch_also_in_a_shutdown(exported):
    ramp = np.linspace(0.0, 1.0, 201)
    outputs = ["Rotor.Speed", "Blade.RootMomentEdge", "Blade.RootMomentFlap", *MOMENT_NAMES]
    with Runner(exported.files["2.0"], silent=True) as runner:
        pitch = runner.constant("Rotor.BladePitch")
        expected = runner.run(200, 0.05, {"Rotor.BladePitch": pitch + ramp}, outputs)
        found = runner.run(200, 0.05, dict.fromkeys(OFFSET_NAMES, ramp), outputs)
    assert found == pytest.approx(expected, rel=1e-6)
    assert found[:, 1:3] == pytest.approx(found[:, 3:5])


@pytest.mark.extended
def test_the_status_falls_if_one_blade_differs_much(exported):
    offset = {OFFSET_NAMES[2]: np.radians([0.0, 8.0, 10.0])}  # it exceeds the mean by two thirds
    with Runner(exported.files["2.0"], silent=True) as runner:
        assert list(runner.run(2, 0.01, offset, ["Status.InRange"])[:, 0]) == [1, 1, 0]


@pytest.mark.extended
def test_the_declared_dependencies_are_those_of_the_binary(exported, tmp_path):
    offset = {OFFSET_NAMES[1]: 0.02}
    situations = [offset, offset | {"Rotor.BladePitch": 0.45, "Generator.Torque": 0.0}]
    found, declared = _found_and_declared(exported.files["2.0"], tmp_path, situations)
    assert found <= declared
    assert not {name for _, name in declared - found} & set(OFFSET_NAMES)


@pytest.fixture
def discon_with_ipc(oc4_folder, tmp_path):
    if installed_rosco() is None:
        pytest.skip("ROSCO is not installed")
    shutil.copy(oc4_folder / "input" / "rotor.txt", tmp_path)
    lines = (oc4_folder / "input" / "DISCON.IN").read_text("utf-8").splitlines(keepends=True)
    path = tmp_path / "DISCON.IN"
    path.write_text("".join(line for line in lines if "IPC_" not in line) + IPC, "utf-8")
    return path


@pytest.mark.extended
def test_rosco_removes_the_1p_moment_of_the_shear(exported, oc4_folder, discon_with_ipc):
    """Its integrators bring the mean tilt and yaw moments to zero."""

    def amplitude(parameters) -> float:
        outputs = ["Rotor.Azimuth", "Rotor.BladePitch", *MOMENT_NAMES[2:4]]
        simulation = fowtio.simulate_fmu(
            exported.files["2.0"], controller=parameters, duration=200, outputs=outputs, note=str
        )
        azimuth, pitch, edge, flap = simulation.values[-1000:].T
        out_of_plane = flap * np.cos(pitch) - edge * np.sin(pitch)
        basis = np.column_stack([np.cos(azimuth), np.sin(azimuth), np.ones(len(azimuth))])
        return np.hypot(*np.linalg.lstsq(basis, out_of_plane)[0][:2])

    assert amplitude(discon_with_ipc) < 0.1 * amplitude(oc4_folder / "input" / "DISCON.IN")


def test_individual_pitch_control_of_an_fmu_without_it_is_reported(discon_with_ipc, caplog):
    rated = {"Generator.Speed": 122.9, "Rotor.Speed": 1.267, "Wind.HubSpeed": 14.0}
    control = BladedController(discon_with_ipc)
    with pytest.raises(ModelError, match="--inputs individual_pitch"):
        control(0.0, 0.1, rated)

    control = BladedController(discon_with_ipc)  # another library demands three pitches unasked
    control.function = lambda *_: np.put(control.swap, [41, 42, 43], [0.1, 0.2, 0.3])
    for time in (0.0, 0.1):
        assert len(control(time, 0.1, rated)) == 2
    assert caplog.text.count("--inputs individual_pitch") == 1


def test_a_controller_gets_the_pitch_and_the_moments_of_each_blade(discon_with_ipc):
    """The flapwise moment of a feathered blade lies in the rotor plane."""
    control = BladedController(discon_with_ipc)
    control.function = lambda *_: np.put(control.swap, 44, 0.3)  # a collective demand alone
    signals = dict(zip(OFFSET_NAMES, [0.0, np.pi / 2, 0.0], strict=True))
    signals |= dict(zip(MOMENT_NAMES, range(1, 7), strict=True)) | {"Rotor.BladePitch": 0.0}
    assert control(0.0, 0.1, signals) == pytest.approx([0.3, 0.0, 0.0, 0.0, 0.0])
    # The records of the Bladed interface count from 1.
    records = np.array([28, 4, 33, 34, 30, 31, 32, 69, 70, 71])
    assert control.swap[records - 1] == pytest.approx([1, 0, np.pi / 2, 0, 2, -3, 6, 1, 4, 5])


def test_unknown_inputs_of_the_state_space_are_refused():
    with pytest.raises(ModelError, match=r"expected a list of .*individual_pitch"):
        fowtio.state_space("any.fowt", inputs=["cyclic"])


@pytest.mark.slow
def test_what_cannot_have_an_individual_pitch_is_refused(oc4_folder, tmp_path):
    with pytest.raises(ModelError, match="--controller none"):
        fowtio.export_fmu(_model("5mw"), tmp_path, inputs=INPUTS)
    with pytest.raises(ModelError, match="no operating rotor"):
        fowtio.state_space(shared_model(oc4_folder / "input" / "oc4.fst"), inputs=INPUTS)
    of_matrices = with_matrices(fowtio.load(oc4_folder / "oc4_blades.fowt"))
    with pytest.raises(ModelError, match="constant matrices"):
        fowtio.state_space(of_matrices, inputs=INPUTS)
