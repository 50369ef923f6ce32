"""A replay that starts in the state of its record."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.formats.openfast.output import write_outb
from fowtio_model.dynamics.force import ConstantMatrices, Force, LinearTerms
from fowtio_model.dynamics.harmonic_balance import LeadIn, solve_periodic
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from tests.support.models import shared_model
from validation.scripts.planted_causes import agreeing_study

STEP, END = 0.25, 800.0


class CalmWater(Force):
    """The engine expects a force that depends on the frequency."""

    name = "water"
    dofs = ("surge",)

    def in_time(self, record, position, result):
        zero = np.zeros((len(record.grid.omega), 1, 1))
        return LinearTerms(dynamic_stiffness=zero, excitation=zero)


def started_like(recorded, omega, damping_ratio):
    """Return times and motion of an oscillator whose lead-in is that of a function of time."""
    time = np.arange(0.0, END, STEP)
    values = recorded(time)
    lead_in = values[time < 100] - values[time >= 100].mean()
    start = LeadIn(rows=np.eye(1), values=lead_in[:, None], step=STEP, end=END)
    record = PeriodicRecord(1200.0, np.zeros(1), np.zeros((600, 1), complex))
    damping, stiffness = [[2 * damping_ratio * omega]], [[omega**2]]
    mode = ConstantMatrices("mode", ("surge",), mass=[[1.0]], damping=damping, stiffness=stiffness)
    solved = solve_periodic([mode, CalmWater()], ("surge",), np.zeros(1), record, {}, start)
    return record.time(), record.series(solved.motion)[:, 0]


@pytest.mark.parametrize("offset", [0.0, 7.0])
def test_a_free_decay_is_continued_whatever_the_mean_of_the_record(offset):
    omega, ratio = 0.06, 0.04

    def decay(time):
        return 3 * np.exp(-ratio * omega * time) * np.cos(omega * np.sqrt(1 - ratio**2) * time + 1)

    time, motion = started_like(lambda t: offset + decay(t), omega, ratio)
    compared = (time > 100) & (time < END)
    # The weight of the pull lowers the amplitude by a few parts in a thousand.
    assert motion[compared] == pytest.approx(decay(time[compared]), abs=0.03)


def test_a_well_damped_motion_gets_no_large_pull():
    """It cannot follow this record, and must not be forced to."""
    _, motion = started_like(lambda t: np.sin(0.05 * t), omega=0.2, damping_ratio=0.7)
    assert np.abs(motion).max() < 5


def test_an_unknown_gust_is_not_imitated_by_a_large_decay():
    """This gave VolturnUS-S an initial yaw of 50°, with which its replay diverged."""
    _, motion = started_like(lambda t: np.exp(-(((t - 60) / 15) ** 2)), 0.14, damping_ratio=0.2)
    assert np.abs(motion).max() < 1.5


@pytest.mark.slow
def test_a_part_of_a_record_of_openfast_is_followed_from_100_s(tmp_path):
    """The part does not repeat, and begins with the floater in motion."""
    study = agreeing_study("spar_5mw_high", tmp_path)
    (reference,) = study.references
    whole = fowtio.read_timeseries(reference.files[0])
    first = whole.time < whole.time[0] + 450
    part = replace(whole, time=whole.time[first], data=whole.data[first])
    files = (write_outb(part, tmp_path / "part.outb"),)
    reference = replace(reference, files=files, discard=100.0)
    comparison = fowtio.validate(fowtio.build(study), reference, quadratic_drag=False)

    assert "the initial state of PtfmSurge" in comparison.replay.from_reference[-1]
    channels = {channel.name: channel for channel in comparison.channels}
    for name in ("PtfmSurge", "PtfmSway", "PtfmRoll", "T[1]"):
        assert abs(channels[name].std_error) < 0.05  # the limit of the paired scorecard
        assert channels[name].correlation_same_waves > 0.98


@pytest.mark.slow
@pytest.mark.parametrize("period", [260.0, 500.0])
def test_a_recorded_wind_keeps_its_mean(oc4_folder, period):
    """One wind repeats within the record; the other needs a transition back to its beginning."""
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    result = fowtio.analyse(model, [model.source.study.cases[0]])[0]
    time = np.arange(0.0, 300.0, STEP)
    wind = 8.5 + np.cos(2 * np.pi * time / period)
    given = Realisation(count=len(time), step=STEP, rotor_wind=wind)
    simulated = simulate_channels(result.solution, given)[
        "RotorWind"
    ]  # about the load case's 8 m/s
    assert 8.0 + simulated.mean() == pytest.approx(wind.mean(), abs=1e-6)
