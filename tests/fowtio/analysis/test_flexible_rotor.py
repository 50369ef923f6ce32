"""The flexible rotor of the embedded linearisation: whirling pairs, and the model with it
condensed.
"""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.conventions import PLATFORM_DOFS


@pytest.fixture(scope="module")
def study(oc4_folder):
    return fowtio.load(oc4_folder / "oc4_flexible.fowt")


@pytest.fixture(scope="module")
def flexible(study):
    return solve_cases(assemble_study(study))[0]


def whirling_frequencies(modes, blade_mode):
    """Return the damped frequencies [Hz] of the two cyclic modes of a blade mode, in order."""
    pair = [name.startswith(blade_mode) and "collective" not in name for name in modes.names]
    damped = modes.frequency[pair] * np.sqrt(1 - modes.damping_ratio[pair] ** 2)
    return np.sort(damped) / (2 * np.pi)


def test_whirling_modes_of_a_real_linearisation_lie_two_rotor_speeds_apart(flexible):
    # a blade mode at w0 is w0 - Omega and w0 + Omega in the fixed frame; tower, drivetrain and air
    # couple the three blade modes of this rotor, which moves their distance by up to 2 % (flap,
    # half of critical damping), so 3 %
    point = flexible.point
    rotor_speed = point.turbine.rotor_speed / (2 * np.pi)
    assert rotor_speed == pytest.approx(11.89 / 60, rel=1e-3)  # the deck's 11.89 rpm
    for blade_mode in ("flap1", "flap2", "edge1"):
        backward, forward = whirling_frequencies(point.modes, blade_mode)
        assert (forward - backward) / 2 == pytest.approx(rotor_speed, rel=0.03), blade_mode
    # NREL/TP-500-38060, table 9-1: first asymmetric edge modes of the parked rotor at 1.08 Hz,
    # between the two
    assert whirling_frequencies(point.modes, "edge1").mean() == pytest.approx(1.08, rel=0.03)


@pytest.mark.extended
def test_surge_hardly_depends_on_the_flexibility_of_the_rotor(study, flexible):
    seven = replace(study, dofs=(*PLATFORM_DOFS, "tower_fa1"))
    condensed = solve_cases(assemble_study(seven))[0]
    assert len(flexible.point.system.dofs) - len(condensed.point.system.dofs) == 10
    with_blades, without = (
        result.statistics.std[result.channels.index("PtfmSurge")]
        for result in (flexible, condensed)
    )
    # The two studies have frequency grids of their own, 400 points that integrate to 0.5 %.
    assert without == pytest.approx(with_blades, rel=0.01)
