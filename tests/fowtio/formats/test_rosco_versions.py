"""fowtio's controller, and the files that it converts, against ROSCO's libraries on a rigid rotor.

validation/scripts/rosco_versions.py compares all modes with any installed version.
"""

from functools import cache

import numpy as np
import pytest

from fowtio.export.fmu.simulation.discon import installed_rosco
from validation.scripts import rosco_versions as bench

pytestmark = pytest.mark.slow
needs_rosco = pytest.mark.skipif(installed_rosco() is None, reason="ROSCO is not installed")
rigid_rotor = cache(bench.rigid_rotor)

# The library of ROSCO 2.9.5: turbine, VS_ControlMode, WE_Mode and wind speed; then the mean rotor
# speed [rad/s], and σ of rotor speed, blade pitch [rad] and torque [N m].
OF_2_9 = [
    (("5 MW", 2, 0, 7.5), (0.892857, 0.075187, 0.0, 218863.0)),
    (("5 MW", 3, 2, 7.5), (0.882163, 0.064368, 0.0, 223525.0)),
    (("15 MW", 3, 0, 10.5), (0.744136, 0.053797, 0.034967, 1652897.0)),
]


def assert_matches(signals, expected, tolerance):
    assert signals[:, 0].mean() == pytest.approx(expected[0], rel=0.003)
    assert signals.std(axis=0) == pytest.approx(expected[1:], rel=tolerance, abs=1e-9)


@pytest.mark.parametrize(("inputs", "expected"), OF_2_9)
def test_the_model_of_a_file_for_2_9(inputs, expected, tmp_path):
    turbine, mode, estimator, wind = inputs
    path = bench.write_file(turbine, bench.inputs_of("2.9", mode, 0, estimator), tmp_path)
    assert_matches(bench.with_model(rigid_rotor(turbine), path, bench.gusts(wind)), expected, 0.02)


@needs_rosco
@pytest.mark.parametrize(("inputs", "expected"), OF_2_9)
def test_a_file_for_2_9_acts_alike_in_the_installed_library(inputs, expected, tmp_path):
    """With peak shaving, the filters of the measured wind can only keep their delay."""
    turbine, mode, estimator, wind = inputs
    path = bench.write_file(turbine, bench.inputs_of("2.9", mode, 0, estimator), tmp_path)
    signals = bench.with_library(rigid_rotor(turbine), path, bench.gusts(wind), installed_rosco())
    assert_matches(signals, expected, 0.05)


@needs_rosco
@pytest.mark.parametrize(
    ("mode", "constant_power", "estimator"), [(1, 1, 0), (2, 0, 0), (2, 1, 1), (3, 0, 2), (4, 1, 2)]
)
def test_the_model_of_a_file_for_2_10(mode, constant_power, estimator, tmp_path):
    values = bench.inputs_of("2.10", mode, constant_power, estimator)
    arguments = rigid_rotor("15 MW"), bench.write_file("15 MW", values, tmp_path), bench.gusts(10.5)
    reference = bench.with_library(*arguments, installed_rosco())
    assert np.abs(bench.errors(bench.with_model(*arguments), reference)).max() < 0.02
