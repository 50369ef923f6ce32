"""The inputs Mooring.Failed of an FMU, against OpenFAST with MoorDyn and against exact statics."""

from dataclasses import replace

import fmpy
import numpy as np
import pytest
from fmpy.simulation import instantiate_fmu

import fowtio
from fowtio.errors import FormatError, ModelError
from fowtio.export.fmu.line_failure import require_lines
from fowtio.export.fmu.runtime.arrays import model_arrays, pack_arrays
from fowtio.export.fmu.simulation.runner import Runner
from fowtio_model.mooring.network import subsystem
from fowtio_model.mooring.system import mooring_forces
from tests.fowtio.export import test_bad_use as bad_use
from tests.fowtio.export import test_dependencies as dependencies
from tests.support.models import shared_model
from validation.scripts import line_failures

pytestmark = pytest.mark.extended

REQUIRED = 0.1  # the accuracy that is required of the peaks
SEMI = line_failures.FOLDER / "semi.fowt"
MOTIONS = [f"Platform.{dof}" for dof in ("Surge", "Sway", "Heave", "Roll", "Pitch", "Yaw")]
TENSIONS = [f"Mooring.FairleadTension[{k}]" for k in range(1, 7)]


def _export(folder, inputs=("platform_force", "line_failure"), **options):
    return fowtio.export_fmu(shared_model(SEMI), folder, case="calm", inputs=inputs, **options)


@pytest.fixture(scope="module")
def semi(tmp_path_factory):
    """Six dynamic chains in still water."""
    return _export(tmp_path_factory.mktemp("failing"), versions=["2.0", "3.0"])


def _run(exported, duration, inputs, outputs, step=0.5):
    with Runner(exported.files["2.0"], silent=True) as runner:
        return runner.run(round(duration / step), step, inputs, outputs)


@pytest.mark.parametrize("failure", line_failures.FAILURES, ids=lambda f: f"{f[0]}-{f[1]}")
@pytest.mark.ci_cases("semi-storm")
def test_the_peaks_are_those_of_openfast(failure):
    fmu, reference = line_failures.peaks(*failure)
    assert fmu.offset == pytest.approx(reference.offset, rel=REQUIRED)
    assert fmu.tension == pytest.approx(reference.tension, rel=REQUIRED)


def test_the_self_test_passes(semi):
    assert [f.passed for f in semi.findings if f.name.endswith("line failure")] == [True, True]


def test_two_failures_end_in_the_equilibrium_of_the_exact_lines(semi):
    """Both upwind lines fail under a towing force, so the floater drifts for hundreds of metres."""
    time, force = np.arange(0.0, 12001.0, 2.0), 5e5
    inputs = {"Mooring.Failed[3]": time >= 10, "Mooring.Failed[4]": time >= 200}
    inputs["Platform.ExternalForceX"] = force
    *_, last = _run(semi, time[-1], inputs, [*MOTIONS, *TENSIONS], step=2.0)
    position, tensions = np.split(last, 2)
    remaining, _ = subsystem(shared_model(SEMI).mooring, [0, 1, 4, 5])
    exact = mooring_forces(remaining, position)
    assert position[0] > 300
    assert exact.force[0] == pytest.approx(-force, rel=0.02)
    assert tensions[[0, 1, 4, 5]] == pytest.approx(exact.fairlead_tension, rel=0.01)
    assert not tensions[[2, 3]].any()


@pytest.mark.parametrize(
    ("inputs", "stays_in_range"),
    [
        ({"Mooring.Failed[3]": 1.0}, True),
        ({"Mooring.Failed[3]": 1.0, "Platform.ExternalMomentZ": 1e8}, False),
        ({"Mooring.Failed[3]": 1.0, "Platform.ExternalForceX": 2e7}, False),
        ({f"Mooring.Failed[{k}]": 1.0 for k in range(1, 7)}, False),
    ],
)
def test_the_status(semi, inputs, stays_in_range):
    assert _run(semi, 200.0, inputs, ["Status.InRange"]).all() == stays_in_range


@pytest.mark.slow
def test_nothing_changes_before_a_failure_or_without_the_group(semi, tmp_path):
    plain = _export(tmp_path, ["platform_force"], check=None)
    pushed = {"Platform.ExternalForceX": 1e6}
    first, second = (_run(fmu, 60.0, pushed, [*MOTIONS, *TENSIONS]) for fmu in (semi, plain))
    assert first == pytest.approx(second, rel=1e-9, abs=1e-9)
    assert not any(name.startswith("legs") for name in model_arrays(plain.description))
    names, plain_names = ({v.name for v in e.description.variables} for e in (semi, plain))
    assert plain_names < names


def test_a_table_cannot_mend_a_line(semi, tmp_path):
    (tmp_path / "inputs.csv").write_text("Time,Mooring.Failed[1]\n0,0\n5,1\n9,0\n")
    with pytest.raises(fowtio.errors.FormatError, match="does not mend"):
        fowtio.simulate_fmu(semi.files["2.0"], inputs=tmp_path / "inputs.csv")


def test_both_versions_and_interfaces_agree(semi):
    signal = np.array(
        [(0, 0), (2, 0), (2, 1), (20, 1)], [("time", float), ("Mooring.Failed[3]", float)]
    )
    options = {"stop_time": 20.0, "input": signal, "output_interval": 0.1, "validate": False}
    surge = [
        fmpy.simulate_fmu(path, fmi_type=kind, output=MOTIONS[:1], **options)[MOTIONS[0]][-1]
        for path in semi.files.values()
        for kind in ("CoSimulation", "ModelExchange")
    ]
    record = fowtio.read_timeseries(line_failures.FOLDER / "semi_calm_3.outb")
    assert surge[0] == pytest.approx(np.interp(118, record.time, record.channel("PtfmSurge")), 0.03)
    assert surge == pytest.approx([surge[0]] * 4, rel=0.01)


def test_a_stored_state_repeats_the_failure_and_other_values_are_refused(semi, tmp_path):
    path, reference = semi.files["2.0"], semi.description.reference
    fmu = instantiate_fmu(fmpy.extract(path, tmp_path), fmpy.read_model_description(path))
    fmu.setupExperiment()
    fmu.enterInitializationMode()
    fmu.exitInitializationMode()
    failed, tensions = [reference("Mooring.Failed[3]")], list(map(reference, TENSIONS))
    fmu.setReal(failed, [1.0])
    fmu.doStep(0.0, 10.0)
    state, results = fmu.getFMUstate(), []
    for _ in range(2):
        fmu.doStep(10.0, 10.0)
        results.append(fmu.getReal(tensions))
        fmu.setReal(failed, [0.0])
        fmu.setFMUstate(state)
    assert results[0] == results[1]
    with pytest.raises(fmpy.fmi1.FMICallException):
        fmu.setReal(failed, [0.5])
    with pytest.raises(fmpy.fmi1.FMICallException):
        fmu.setRealInputDerivatives(failed, [1], [1.0])
    fmu.freeInstance()


def test_the_dependencies_are_declared(semi, tmp_path):
    situations = [{"Platform.ExternalForceY": 1e5}, {"Mooring.Failed[3]": 1.0}]
    found, declared = dependencies._found_and_declared(semi.files["2.0"], tmp_path, situations)
    assert found <= declared
    assert ("Platform.SurgeAcceleration", "Mooring.Failed[3]") in found
    assert ("Platform.Surge", "Mooring.Failed[3]") not in declared


def test_a_table_of_inputs_is_not_interpolated(semi, tmp_path):
    table = tmp_path / "failure.csv"
    table.write_text("Time,Mooring.Failed[3]\n0,0\n10,1\n20,1\n")
    result = fowtio.simulate_fmu(semi.files["2.0"], inputs=table, outputs=TENSIONS[2:3])
    tension, holds = result.values[:, 0], result.time < 9.99
    assert tension[holds] == pytest.approx(tension[0])
    assert not tension[~holds].any()
    table.write_text("Time,Mooring.Failed[3]\n0,0\n10,0.5\n")
    with pytest.raises(FormatError, match="0 or 1"):
        fowtio.simulate_fmu(semi.files["2.0"], inputs=table)


def test_an_fmu_without_lines_is_refused(tmp_path):
    with pytest.raises(ModelError, match="no mooring lines"):
        _export(tmp_path, moorings=False)
    with pytest.raises(ModelError, match="no mooring lines"):
        require_lines(replace(shared_model(SEMI), mooring=None), moorings=True)


@pytest.mark.slow
def test_failures_and_damaged_tables_under_the_sanitizers(semi, tmp_path):
    program = bad_use._compiled(tmp_path / "run", "-O1", *bad_use.SANITIZERS, bad_use.INSTANCES)
    token, arrays = semi.description.token, model_arrays(semi.description)
    # The program sets all inputs to 1. Here each failure leaves the table of the first leg.
    arrays["legs.successor"] = 0 * arrays["legs.successor"]
    folders = []
    for k, (name, damaged) in enumerate([("legs.none", arrays), *bad_use._damaged(arrays)]):
        if name.startswith(("legs", "extra")) and name[:11] not in map(
            "legs.table{}".format, range(1, 6)
        ):
            folders.append(tmp_path / f"{k}_series")
            folders[-1].mkdir()
            (folders[-1] / "model.bin").write_bytes(pack_arrays(token, damaged))
    bad_use._output(program, token, "3", folders[0], ASAN_OPTIONS="detect_leaks=0")
    loaded = int(bad_use._output(program, token, "0", *folders, ASAN_OPTIONS="detect_leaks=0"))
    assert 1 < loaded < len(folders)
