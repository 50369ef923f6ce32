"""The DEL of a load that carries the saturating generator torque, against a record of OpenFAST."""

import numpy as np
import pytest

from fowtio_model.loads.synthesis import part_range_factor
from fowtio_model.rainflow import record_damage
from tests.support import ROOT
from validation.tools.scorecard.records import read_record

RECORD = ROOT / "validation/scorecard/paired/semi_15mw_low.nc"


def counted_and_gaussian(load):
    """Return the DELs, apart from a common factor, of a record and of it with random phases."""
    lines = np.fft.rfft(load - load.mean())
    phases = np.random.default_rng(0).uniform(0, 2 * np.pi, (100, len(lines)))
    gaussian = np.fft.irfft(lines * np.exp(1j * phases), len(load))
    return [record_damage(x, 4.0).mean() ** 0.25 for x in (np.array([load]), gaussian)]


def test_the_yaw_bearing_moment_of_openfast_near_rated_wind_speed():
    """The drive is direct, so the roll moment contains the generator torque once."""
    record = read_record(RECORD)
    counted, gaussian = counted_and_gaussian(record.channel("YawBrMxp"))
    counted_torque, gaussian_torque = counted_and_gaussian(record.channel("GenTq"))
    factor = part_range_factor(gaussian, 1.0, gaussian_torque, counted_torque)
    assert gaussian > 1.05 * counted
    assert gaussian * factor == pytest.approx(counted, rel=0.03)


def test_a_load_lies_between_a_gaussian_one_and_its_part():
    """The loads are twice the part, free of it, mostly cancelled, and at rest."""
    gaussian, gain = np.array([10.0, 10.0, 1.0, 0.0]), np.array([-2.0, 0.0, 2.0, 0.0])
    factor = part_range_factor(gaussian, gain, gaussian_part=5.0, counted_part=4.0)
    assert factor == pytest.approx([0.8, 1.0, 0.8, 1.0])
