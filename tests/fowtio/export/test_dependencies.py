"""The declared dependencies of the outputs, against those of the binary (FMI 3.0, 2.4.8)."""

import fmpy
import numpy as np
import pytest
from fmpy.simulation import instantiate_fmu

import fowtio
from tests.support.models import shared_model

pytestmark = pytest.mark.extended

# The larger changes make the status fall, and show the weak couplings of an almost symmetric hull.
CHANGES = {
    "m": (0.5, 15.0),
    "m/s": (1.5, 45.0),
    "m/s2": (0.5, 15.0),
    "rad/s": (0.01, 0.6),
    "rad/s2": (0.01, 0.6),
    "1/s": (0.02, 0.6),
    "N": (1e5, 3e6, 1e12),
    "N.m": (5e3, 1.5e5, 1e14),
    "rad": (0.02, 0.6),
    "W": (-1e6, -3e7),
}


def _found_and_declared(path, folder, situations):
    """Return both as sets of (output, input). Each input changes alone, and without a time step.

    A situation is a dictionary of the inputs with which the FMU runs for ten seconds before.
    """
    model = fmpy.read_model_description(path)
    inputs = [v for v in model.modelVariables if v.causality == "input"]
    outputs = [unknown.variable for unknown in model.outputs]
    references = [v.valueReference for v in outputs]
    by_name = {v.name: v.valueReference for v in inputs}
    fmu = instantiate_fmu(fmpy.extract(path, folder / "unpacked"), model, "CoSimulation")
    found = set()
    for situation in situations:
        fmu.reset()
        fmu.setupExperiment()
        fmu.enterInitializationMode()
        fmu.exitInitializationMode()
        fmu.setReal([by_name[name] for name in situation], list(situation.values()))
        fmu.doStep(0.0, 10.0)
        before, state = np.array(fmu.getReal(references)), fmu.getFMUstate()
        for variable in inputs:
            (value,) = fmu.getReal([variable.valueReference])
            is_mode = variable.variability == "discrete"
            values = (
                range(int(variable.max) + 1)
                if is_mode
                else value + np.array(CHANGES[variable.unit])
            )
            for changed in values:
                fmu.setFMUstate(state)
                fmu.setReal([variable.valueReference], [float(changed)])
                # A step leaves the periodic loads of its predicted azimuth, which an input renews.
                moved = ~np.isclose(fmu.getReal(references), before, rtol=1e-8, atol=0.0)
                found |= {(outputs[k].name, variable.name) for k in np.flatnonzero(moved)}
            fmu.setFMUstate(state)
    fmu.freeInstance()
    declared = {
        (unknown.variable.name, variable.name)
        for unknown in model.outputs
        for variable in unknown.dependencies
        if variable.causality == "input"
    }
    return found, declared


def _assert_true(found, declared):
    """Nothing is missing. Only the status has dependencies that need other conditions to show."""
    assert found <= declared
    assert {output for output, _ in declared - found} <= {"Status.InRange"}


@pytest.mark.parametrize("controller", ["deck", "none"])
@pytest.mark.slow
def test_an_operating_turbine(oc4_folder, tmp_path, controller):
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    inputs = ["wave_force", "sea", "wind", "turbulence", "tower_force"]
    inputs += ["rotor"] if controller == "none" else []
    exported = fowtio.export_fmu(
        model,
        tmp_path,
        case="op18",
        inputs=inputs,
        controller=controller,
        wind_speeds=[],
        check=None,
    )
    commands = {"Generator.TorqueCommand": 3e4, "Generator.PowerCommand": 4e6}
    situations = [commands | {"Generator.CommandMode": mode} for mode in range(4)]
    if controller == "none":
        situations = [{}, {"Rotor.BladePitch": 0.45, "Generator.Torque": 0.0}]  # a shutdown
    found, declared = _found_and_declared(exported.files["2.0"], tmp_path, situations)
    _assert_true(found, declared)
    assert ("Rotor.Thrust", "Wind.Speed") in found
    assert ("Generator.Power", "Wind.Speed") not in declared


@pytest.mark.slow
def test_a_moving_base(oc4_folder, tmp_path):
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    options = {"case": "op18", "inputs": ["motion", "wind"], "wind_speeds": [], "check": None}
    exported = fowtio.export_fmu(model, tmp_path, **options)
    found, declared = _found_and_declared(exported.files["2.0"], tmp_path, [{}])
    assert found <= declared
    assert ("Rotor.Thrust", "Platform.SurgeVelocity") in found
    assert ("Turbine.ForceX", "Platform.SurgeAcceleration") in found


def test_dynamic_lines_and_slow_drift(drifting, tmp_path):
    found, declared = _found_and_declared(drifting.files["2.0"], tmp_path, [{}])
    _assert_true(found, declared)
    assert ("Sea.Elevation", "Wave.Elevation") in found  # supplied waves end the internal sea
