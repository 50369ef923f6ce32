"""Exports of floaters whose locked motions the analysis holds by penalty springs.

These are motions that are locked at an offset, or at a point about which the platform rotates.
"""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import assemble_model
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.resources import case_folder
from fowtio_model.conventions import PLATFORM_DOFS
from tests.support.models import shared_model

pytestmark = pytest.mark.extended

SEA = fowtio.SeaState(significant_height=3.0, peak_period=10.0)
CASE = fowtio.LoadCase(name="waves", wind_speed=0.0, turbulence=None, sea=SEA)
OFFSET = np.array([3.0, 0.0, -0.2, 0.01, 0.02, 0.03])
LOCKS = {
    "all": {"dofs": ("tower_fa1",), "locked_offset": OFFSET},
    "all_and_tower": {"dofs": ()},
    "hinge": {"dofs": ("pitch", "tower_fa1"), "reference_point": np.array([0.0, 0.0, 10.0])},
    "rotations": {"dofs": (*PLATFORM_DOFS[:3], "tower_fa1"), "locked_offset": OFFSET},
    "surge": {"dofs": (*PLATFORM_DOFS[1:], "tower_fa1"), "locked_offset": OFFSET},
}
_LOADS = [f"Platform.External{kind}{axis}" for kind in ("Force", "Moment") for axis in "XYZ"]
LOADS = dict(zip(PLATFORM_DOFS, _LOADS, strict=True))


def locked_spar(lock: str) -> fowtio.Model:
    return replace(shared_model(case_folder("oc3_spar") / "oc3.fowt"), **LOCKS[lock])


@pytest.mark.parametrize("lock", LOCKS)
@pytest.mark.ci_cases("all_and_tower", "hinge")
def test_a_load_on_a_locked_motion_moves_nothing(lock, tmp_path):
    """A rigid support takes the whole step of 1 MN or 1 MN m, which does no work."""
    model = locked_spar(lock)
    points = assemble_model(model, [CASE], model.settings)
    inputs = ["platform_force", "tower_force"]
    exported = fowtio.export_fmu(points, tmp_path / "locked.fmu", inputs=inputs, check=True)
    assert "fmu_error" not in {alert.code for alert in exported.alerts}

    locked = {dof: load for dof, load in LOADS.items() if dof not in model.dofs}
    outputs = ["Tower.BaseShearFA", "Nacelle.AccelerationFA", "Nacelle.AccelerationUp"]
    with Runner(exported.files["2.0"]) as runner:
        assert not {f"Initial.{dof.title()}" for dof in locked} & set(runner.variables)
        step = np.r_[0.0, np.full(100, 1e6)]
        loaded = runner.run(100, 0.05, dict.fromkeys(locked.values(), step), outputs, {})
        unloaded = runner.run(100, 0.05, {}, outputs, {})
    # The lock is linear, whereas the lever of the vertical force on a hinge turns with the heel.
    assert np.all(np.abs(loaded - unloaded) < [10.0, 3e-5, 3e-5])  # N, and m/s² of 350 t


@pytest.mark.parametrize("lock", ["hinge", "rotations", "surge"])
@pytest.mark.ci_cases("hinge")
def test_rigid_locks_give_the_raos_of_the_penalty_springs(lock):
    model = locked_spar(lock)
    found = fowtio.state_space(model, CASE)
    assert found.check.passed
    assert [dof for dof in PLATFORM_DOFS if dof in found.states] == list(model.dofs[:-1])

    result = fowtio.analyse(model, [CASE])[0]
    in_waves = (result.solution.omega > 0.3) & (result.solution.omega < 3.0)
    raos = found.frequency_response(result.solution.omega[in_waves])[..., 0]
    for name in ("TTDspFA", "TwrBsMyt", "NcIMUTAxs", "T[2]"):
        expected = result.solution.channels.to_wave[
            0, in_waves, result.solution.channels.index(name)
        ]
        size = np.maximum(np.abs(expected), 0.1 * np.abs(expected).max())
        assert (np.abs(raos[:, found.outputs.index(name)] - expected) / size).max() < 0.02, name
