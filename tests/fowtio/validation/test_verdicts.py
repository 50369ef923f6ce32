"""The intervals of the errors, and the verdicts of checks and groups that follow from them."""

import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio import progress
from fowtio.study.references import Reference, Tolerance
from fowtio.validation.criteria import (
    PREDICTION,
    RAO,
    REPLAY,
    Check,
    judged_together,
    without_unresolved,
)
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.timeseries.sampling import SamplingError, log_standard_error


def check(error, width, stage=PREDICTION, channel="PtfmSurge"):
    quantity = "rao" if stage == RAO else "std"
    fields = {"stage": stage, "channel": channel, "quantity": quantity, "tolerance": 0.1}
    return Check(**fields, error=error, sampling=SamplingError(width))


def test_the_interval_of_a_standard_deviation_is_that_of_the_chi_squared_table():
    """With ten degrees of freedom, the 2.5 and 97.5 % points are 3.247 and 20.483."""
    interval = SamplingError(1.96 / np.sqrt(20), "chi").interval(0.0)
    assert interval == pytest.approx(np.sqrt([0.3247, 2.0483]) - 1, abs=1e-4)


def test_the_jackknife_gives_the_scatter_of_an_intermittent_sum():
    random = np.random.default_rng(1)
    blocks = random.exponential(size=(48, 2000)) * (random.random((48, 2000)) < 0.3)
    estimated = np.sqrt(np.mean(log_standard_error(blocks) ** 2))
    # The jackknife errs on the large side (Efron and Stein, 1981).
    assert 1 < estimated / np.log(blocks.sum(axis=0)).std() < 1.15
    assert log_standard_error(blocks, paired=3 * blocks) == pytest.approx(0, abs=1e-9)


def test_a_hundred_checks_do_not_fail_by_chance():
    """The error exceeds the tolerance by three standard errors, as one in 370 does."""
    outlier = check(0.1 + 0.3, 0.196)
    others = [check(0.0, 0.0, channel=f"T[{k}]") for k in range(1, 100)]
    assert outlier.verdict == "fail"
    assert judged_together([outlier, *others])[0].verdict == "inconclusive"


@pytest.mark.parametrize(
    ("error", "width", "alone", "beside_replay"),
    [
        (0.05, 0.10, "pass", "pass"),
        (0.05, 0.20, "inconclusive", "pass"),  # it does not exclude twice the tolerance
        (0.15, 0.20, "inconclusive", "not evaluated"),
        (0.15, 0.08, "inconclusive", "inconclusive"),  # the error is not chance
        (0.30, 0.08, "fail", "fail"),
    ],
)
def test_a_passing_replay_settles_only_what_may_be_chance(error, width, alone, beside_replay):
    predicted = check(error, width)
    assert predicted.verdict == alone
    assert judged_together([predicted, check(0.01, 0.02, REPLAY)])[0].verdict == beside_replay


def test_a_secondary_channel_can_fail_but_does_not_delay_its_group_by_chance():
    surge, secondary = check(0.01, 0.02), ["PtfmYaw"]
    chance, wrong = (check(error, 0.3, channel="PtfmYaw") for error in (0.2, 0.6))
    assert without_unresolved([chance, surge], secondary)[0].verdict == "not evaluated"
    assert without_unresolved([wrong, surge], secondary)[0].verdict == "fail"
    assert without_unresolved([chance], secondary)[0].verdict == "inconclusive"


def test_an_rao_settles_nothing_outside_its_frequencies():
    checks = [check(-0.25, 0.3), check(0.01, 0.02, RAO)]
    assert judged_together(checks)[0].verdict == "inconclusive"
    assert (
        judged_together(checks, in_same_waves=[("PtfmSurge", "std")])[0].verdict == "not evaluated"
    )


def test_the_time_left_follows_the_effort_and_the_clock(monkeypatch):
    clock = [0.0]
    monkeypatch.setattr(progress.time, "monotonic", lambda: clock[0])
    bar = progress.ProgressBar("%d of %d", 0, 2, effort=11.0)
    clock[0] = 5.0
    bar.advance(effort=1.0)
    for clock[0], end in ((5.0, "50 s left"), (35.0, "20 s left"), (60.0, "1 of 2")):
        assert str(bar).endswith(end)


@pytest.mark.slow
def test_a_rigid_tower_cannot_pass_beside_a_flexible_one(oc4_folder):
    study = fowtio.load(oc4_folder.parent / "semi_10mw/openfast.fowt")
    model = fowtio.build(replace(study, dofs=PLATFORM_DOFS))
    reference = replace(study.references[0], tolerance=0.2, tolerances=())
    found = fowtio.validate(model, reference, quadratic_drag=False)
    assert [lack.evidence for lack in found.lacking] == ["TTDspFA varies"]
    assert (found.groups["platform motions"], found.groups["tower"]) == ("pass", "inconclusive")
    assert found.verdict == "inconclusive"

    accepted = replace(reference, tolerances=(Tolerance(channel="TTDspFA", std=None),))
    assert fowtio.validate(model, accepted, quadratic_drag=False).groups["tower"] == "pass"


@pytest.mark.slow
def test_ringing_that_the_model_lacks_is_not_taken_for_chance(oc4_folder):
    """One burst above the frequencies of the RAO widens the interval of the record's own DEL."""
    study = fowtio.load(oc4_folder / "oc4.fowt")
    record = fowtio.read_timeseries(oc4_folder / "reference/wn7_s1.outb").to_pandas().copy()
    time = record.index.to_numpy() - 5000
    burst = np.exp(-((time / 12) ** 2)) * np.sin(2 * np.pi * 0.43 * time)
    record["TwrBsMyt"] += 10 * record["TwrBsMyt"].std() * burst
    reference = Reference(case="white_noise", discard=2000.0)
    found = fowtio.validate(fowtio.build(study), reference, series=record, quadratic_drag=False)
    assert (found.groups["platform motions"], found.groups["tower"]) == ("pass", "fail")


@pytest.mark.slow
def test_the_input_files_of_a_run_tell_what_the_model_lacks(oc4_folder, tmp_path):
    folder = shutil.copytree(oc4_folder / "input", tmp_path / "input")
    record = shutil.copy(oc4_folder / "reference/storm_moordyn.outb", folder / "moordyn.outb")
    study = fowtio.load(oc4_folder / "oc4_moordyn.fowt")
    study = replace(study, options=replace(study.options, line_dynamics="quasi_static"))
    reference = Reference(case="storm", files=(record,))
    found = fowtio.validate(fowtio.build(study), reference, quadratic_drag=False)
    assert [(lack.group, lack.part) for lack in found.lacking] == [("moorings", "line dynamics")]


@pytest.mark.slow
def test_a_torque_that_rests_at_its_limit_has_a_wide_interval(oc4_folder):
    """A block bootstrap of this record gives a σ of 57 to 451 kN m, about the recorded 302."""
    study = fowtio.load(oc4_folder.parent / "iea15_semi/semi.fowt")
    model = fowtio.build(replace(study, cases=study.cases[1:2]))
    reference = study.references[1]
    record = fowtio.read_timeseries(reference.files[0]).to_pandas().drop(columns="Wave1Elev")
    found = fowtio.validate(model, reference, series=record)
    (torque,) = (c for c in found.checks if c.key == (PREDICTION, "GenTq", "std"))
    low, high = torque.interval
    for long_run in (2 * 302 - 451, 2 * 302 - 57):  # the basic interval of that bootstrap
        assert low < (1 + torque.error) * 302 / long_run - 1 < high
    assert found.groups["controller"] == "inconclusive"


@pytest.mark.slow
def test_an_inferred_wind_does_not_decide_on_a_torque_at_its_limit(oc4_folder):
    """OpenFAST made the record with this controller. The torque leaves its limit in seven lulls."""
    study = fowtio.load(oc4_folder.parent / "dtu10mw_semi/start.fowt")
    reference = replace(study.references[0], tolerance=0.1, tolerances=())
    found = fowtio.validate(fowtio.build(study), reference)
    (torque,) = (c for c in found.checks if c.key == (REPLAY, "GenTq", "std"))
    assert torque.interval[0] < 0.1 < 0.5 < torque.error
    assert found.groups["controller"] != "fail"
