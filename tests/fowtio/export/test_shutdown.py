"""A shutdown of OC4 at 13.4 m/s: the generator fails at 20 s, and the blades pitch at 8°/s.

The expected values are from OpenFAST 5.0 with input/operating.fst in uniform wind and still water,
started at its equilibrium, with TimGenOf = TPitManS = 20, PitManRat = 8 and BlPitchF = 90.
"""

from dataclasses import replace

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.export.fmu.simulation.runner import Runner
from tests.support.models import shared_model

pytestmark = pytest.mark.extended

TRIP, STEP, STEPS = 20.0, 0.05, 1200


@pytest.fixture(scope="module")
def shutdown(oc4_folder, tmp_path_factory):
    """All outputs over time, from the trip on."""
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    case = replace(model.source.load_cases[1], wind_speed=13.4, turbulence=None)
    path = tmp_path_factory.mktemp("shutdown") / "turbine.fmu"
    results = fowtio.analyse(model, [case])
    fowtio.export_fmu(results, path, controller="none", inputs=["sea", "rotor"])
    time = STEP * np.arange(STEPS + 1)
    with Runner(path) as runner:
        pitch = runner.constant("Rotor.BladePitch") + np.radians(8) * np.maximum(time - TRIP, 0)
        inputs = {
            "Rotor.BladePitch": np.minimum(pitch, np.pi / 2),
            "Generator.Torque": np.where(time < TRIP, runner.constant("Generator.Torque"), 0.0),
        }
        names = runner.names("output")
        values = runner.run(STEPS, STEP, inputs, names, {"Sea.Hs": 0.0})
    return pd.DataFrame(values, time, names).loc[TRIP:]


@pytest.mark.parametrize(
    ("name", "lowest", "highest"),
    [
        ("Rotor.Speed", -0.012, 1.350),
        ("Rotor.Thrust", -537e3, 486e3),
        ("Tower.BaseMomentFA", -41.6e6, 55.3e6),
        ("Blade.RootMomentFlap", -6.95e6, 6.84e6),
    ],
)
def test_extremes(shutdown, name, lowest, highest):
    """Each end has half of the target of 10 % for the range."""
    extremes = [shutdown[name].min(), shutdown[name].max()]
    assert extremes == pytest.approx([lowest, highest], abs=0.05 * (highest - lowest))


def test_the_rotor_comes_to_rest(shutdown):
    """OpenFAST's idles within 0.012 rad/s; the margin is 1 % of the rated speed."""
    assert shutdown["Rotor.Speed"].loc[40.0:].abs().max() < 0.025


def test_feather_and_standstill_are_in_range(shutdown):
    """Later, the platform drifts out of the range of the linear mooring force."""
    assert shutdown["Status.InRange"].loc[:45.0].all()


def test_the_weight_bends_the_feathered_blade_flapwise(shutdown):
    """The rigid blade lacks the wind across the tilted disk, which adds up to 0.5 MN m."""
    means = shutdown.loc[40.0:, ["Blade.RootMomentFlap", "Blade.RootMomentEdge"]].mean()
    assert list(means) == pytest.approx([3.12e6, -0.36e6], abs=0.5e6)


def test_the_yaw_moment_is_not_extrapolated_to_feather(shutdown):
    """It stays below OpenFAST's largest; the slope at the operating point would give 5 MN m."""
    assert shutdown["YawBearing.MomentZ"].abs().max() < 1.64e6
