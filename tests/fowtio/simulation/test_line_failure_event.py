"""A line failure as an event of `simulate` and of `openfast`."""

import json

import pytest

import fowtio
from fowtio.errors import ModelError
from fowtio.events import LineFailure
from fowtio.formats.mooring.moordyn import read_moordyn
from fowtio.simulation.line_failure import failure_peaks
from tests.support.models import shared_model
from validation.scripts.line_failures import FOLDER, PLAN

REQUIRED = 0.1  # the accuracy that is required of the peaks
SEMI = FOLDER / "semi.fowt"


@pytest.mark.parametrize("values", [(0,), (1.5,), ("2",), (2, -1.0), (2, float("nan"))])
def test_a_wrong_line_or_time_is_refused(values):
    with pytest.raises(ModelError, match="expected"):
        LineFailure(*values)


@pytest.mark.slow
def test_the_command_reports_the_peaks_of_openfast(cli, tmp_path):
    options = "--case", "calm", "--duration", 120, "--no-figures", "--json", "-o", tmp_path
    report = json.loads(cli("simulate", SEMI, "--fail-line", "3@20", *options).out)
    record = fowtio.read_timeseries(FOLDER / "semi_calm_3.outb")
    expected = failure_peaks(LineFailure(3, PLAN.transient), shared_model(SEMI).mooring, record)
    found = report["line_failure"]
    assert (found["lost_lines"], found["line_of_tension"]) == ([3], 4)
    assert found["offset"] == pytest.approx(expected.offset, rel=REQUIRED)
    assert found["tension"] == pytest.approx(record.channel("FAIRTEN4").max(), rel=REQUIRED)
    drift_time = expected.time_of_offset - PLAN.transient
    assert found["time_of_offset"] - 20 == pytest.approx(drift_time, rel=REQUIRED)
    assert not {"event_range", "fmu_omission"} & {alert["code"] for alert in report["alerts"]}


@pytest.mark.slow
def test_a_floater_with_three_lines_drifts_past_its_anchors(cli, oc4_folder, tmp_path):
    study = oc4_folder / "oc4_operating.fowt"
    options = "--no-figures", "--json", "-o", tmp_path
    report = json.loads(cli("simulate", study, "--fail-line", "2", *options).out)
    assert report["line_failure"]["offset"] > 418.8  # m, the x of both remaining anchors
    assert not report["line_failure"]["is_drifting"]
    assert "event_range" not in {alert["code"] for alert in report["alerts"]}


@pytest.mark.extended
def test_an_impossible_failure_is_refused(cli, tmp_path):
    with pytest.raises(ModelError, match="lines 1 to 6"):
        fowtio.simulate(shared_model(SEMI), "calm", event=LineFailure(7))
    with pytest.raises(ModelError, match="duration"):
        fowtio.simulate(shared_model(SEMI), "calm", event=LineFailure(1, 50.0), duration=40.0)
    assert cli("simulate", SEMI, "--fail-line", "two", "-o", tmp_path).code == 2
    assert cli("simulate", SEMI, "--fail-line", 1, "--fail-line", 2, "-o", tmp_path).code == 2
    locked = shared_model(SEMI).with_value("dofs", ("heave", "pitch", "tower_fa1"))
    with pytest.raises(ModelError, match="cannot drift"):
        fowtio.simulate(locked, "calm", event=LineFailure(1))


@pytest.mark.extended
def test_moordyn_loses_a_leg_at_the_floater(cli, oc4_folder, tmp_path):
    """Line 5 is the chain below the rope 6, which ends at the fairlead 9."""
    options = "--input-only", "--fail-line", "5@10", "-o", tmp_path
    assert cli("openfast", FOLDER / "rope.fowt", "--case", "calm", *options).code == 0
    rows = read_moordyn(tmp_path / "line_failure_calm_s1/Mooring.dat").rows["failure"]
    assert [cells for _, cells in rows] == [["1", "9", "6", "210", "0"]]

    options = "--input-only", "--fail-line", "1", "-o", tmp_path / "map"
    with_map = cli("openfast", oc4_folder / "input/oc4.fst", *options)
    assert with_map.code == 1
    assert "MoorDyn" in with_map.err
