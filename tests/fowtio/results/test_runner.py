"""Every entry solves its load cases by the same rules: failures, workers and interruptions."""

import json
from dataclasses import replace

import numpy as np
import pytest
from openpyxl import load_workbook

import fowtio
from fowtio import parallel
from fowtio.alerts import Alert
from fowtio.errors import CaseError, ModelError
from fowtio.results import runner
from fowtio.results.explorer.page import write_explorer
from tests.support.explorer_page import Page

HEAD = '--- FOWTIO STUDY FILE ---\nSeas\n"{deck}" Deck\n60 NFreq\n--- LOAD CASES ---\n'
COLUMNS = "Name WindSpeed Turbulence Hs Tp Current\n"
SEA, STREAM, STORM = "sea 0 none 2 9 0\n", "stream 0 none 2 9 0.3\n", "storm 0 none 9 13 0\n"
GALE = "gale 50 none 2 9 0\n"  # the turbine is not parked, so it has no operating point


@pytest.fixture
def study(oc4_folder, tmp_path):
    def write(rows, name="seas"):
        path = tmp_path / f"{name}.fowt"
        path.write_text(HEAD.format(deck=oc4_folder / "input/operating.fst") + COLUMNS + rows)
        return path

    return write


def errors(alerts):
    return [(alert.code, alert.states) for alert in alerts if alert.severity == "error"]


def test_a_failed_load_case_leaves_the_others_in_python(study, caplog):
    model = fowtio.build(study(GALE + SEA))
    gale, sea = model.cases
    alone = fowtio.analyse(model, [sea])["sea"].to_pandas()
    for results in (fowtio.analyse(model), fowtio.run_study(model.source.study)):
        assert results["sea"].to_pandas().equals(alone)
        assert errors(results.alerts) == [("failed_load_case", ("gale",))]
        assert (results.case_names, len(results.cases), len(results.points)) == (["sea"], 2, 1)
        with pytest.raises(KeyError, match="50 m/s"):
            results["gale"]
    assert "'gale'" in caplog.text
    with pytest.raises(ModelError, match="50 m/s"):
        fowtio.analyse(model, [gale])


@pytest.mark.parametrize(("period", "expected"), [(113, []), (90, [()])])
@pytest.mark.extended
def test_published_periods_hold_without_a_current_in_any_order(study, period, expected):
    """The deck's surge period is 113 s, and a current of 1.5 m/s shortens it to 90 s."""
    tide, table = (
        "tide 0 none 2 9 1.5\n",
        f"--- PUBLISHED PERIODS ---\nMode Period\nsurge {period}\n",
    )
    for rows in (tide + SEA, SEA + tide):
        alerts = fowtio.analyse(fowtio.build(study(rows + table))).alerts
        assert [a.states for a in alerts if a.code == "published_period"] == expected


def test_a_heading_without_coefficients_fails_only_its_load_case(oc4):
    hydro = oc4.model.hydro
    ahead = np.abs(hydro.heading) < 0.6
    hydro = replace(hydro, heading=hydro.heading[ahead], excitation=hydro.excitation[ahead])
    model, head = replace(oc4.model, hydro=hydro), oc4.named_case("white_noise")
    beam = replace(head, name="beam", sea=replace(head.sea, heading=1.5))
    assert fowtio.analyse(model, [beam, head]).case_names == ["white_noise"]
    with pytest.raises(CaseError):
        fowtio.analyse(model, [beam])


@pytest.mark.extended
def test_every_command_names_a_failed_load_case_and_keeps_the_others(study, cli, tmp_path):
    both, sound = study(SEA + GALE), study(SEA + GALE.replace("50", "0"), "sound")
    for command, file in (
        (["run", both], "explorer.html"),
        (["run", both, "--explore"], "explorer.html"),
        (["compare", sound, both, "--no-figures"], "comparison.xlsx"),
        (["compare", sound, tmp_path / "0", "--no-figures"], "comparison.xlsx"),
    ):
        folder = tmp_path / str(len(list(tmp_path.glob("[0-9]"))))
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr("fowtio.results.explorer.variations._changes", lambda *_: [])
            done = cli(*command, "--json", "-o", folder)
        assert done.code == 3, done.err
        (error,) = (a for a in json.loads(done.out)["alerts"] if a["severity"] == "error")
        assert (error["code"], error["states"]) == ("failed_load_case", ["gale"])
        assert (folder / file).is_file()
        for book in folder.glob("*.xlsx"):
            assert "'gale' has no result" in str(list(load_workbook(book).worksheets[0].values))


@pytest.mark.extended
def test_a_variant_without_a_solution_leaves_the_others(study):
    rows = "--- VARIANTS ---\nVariant Input Factor\nhigh PtfmCMzt 0.01\nheavy PtfmMass 1.01\n"
    variants = fowtio.run_study(study(SEA + rows)).variants
    assert errors(variants["high"].alerts) == [("failed_load_case", ("sea",))]
    assert [len(variant) for variant in variants.values()] == [0, 1]


@pytest.mark.extended
def test_an_interrupted_run_continues(study, cli, tmp_path, monkeypatch):
    monkeypatch.setenv("FOWTIO_CACHE", str(tmp_path / "cache"))
    monkeypatch.delenv("FOWTIO_REUSE", raising=False)
    command = ["run", study(SEA + STREAM), "--no-figures", "--json", "-o", tmp_path / "out"]
    solved, solve = [], runner._solve_point

    def interrupted(job, *arguments):
        solved.append(job.cases[0].name)
        if solved == ["sea", "stream"]:
            raise KeyboardInterrupt
        return solve(job, *arguments)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(runner, "_solve_point", interrupted)
        assert cli(*command).code == 130
        assert not (tmp_path / "out").exists()
        resumed = cli(*command).out
    assert solved == ["sea", "stream", "stream"]
    assert not list((tmp_path / "cache/unfinished").iterdir())
    assert resumed == cli(*command).out


def test_an_unwritable_folder_is_found_before_anything_is_solved(study, cli, monkeypatch):
    monkeypatch.setattr(runner, "_solve_task", pytest.fail)
    path = study(SEA)
    done = cli("run", path, "-o", path / "out")
    assert done.code == 1
    assert "is a file" in done.err


@pytest.mark.extended
def test_workers_give_the_same_results(study):
    model = fowtio.build(study(SEA + STREAM + GALE))
    here, there = fowtio.analyse(model), fowtio.analyse(model, jobs=2)
    assert there.to_pandas(resultants=True).equals(here.to_pandas(resultants=True))
    assert there.alerts == here.alerts
    assert there.rao.equals(here.rao)
    assert there["stream"].case is model.cases[1]
    # What stays on a worker is solved again.
    assert there["stream"].point.mean_offset == here["stream"].point.mean_offset
    assert [point.operation for point in there.points] == [p.operation for p in here.points]


@pytest.mark.parametrize(
    ("efforts", "seconds", "on_workers"),
    [([0.1] * 9, 0.1, 0), ([3.0] * 4, 3.0, 4), ([9.0, 0.1], 9.0, 0), ([0.1] * 9, 3.0, 7)],
)
def test_workers_start_only_if_they_save_time(monkeypatch, efforts, seconds, on_workers):
    """The last tasks take much longer than expected, which the second of them shows."""
    clock, handed = [0.0], []
    monkeypatch.setattr(parallel.os, "process_cpu_count", lambda: 2)
    monkeypatch.setattr(parallel.time, "perf_counter", lambda: clock[0])
    monkeypatch.setattr(parallel.joblib, "cpu_count", lambda: 2, raising=False)
    monkeypatch.setattr(
        parallel._Helpers, "_shared", lambda _, t, count: handed.extend(t) or parallel._here(t)
    )

    def square(number):
        clock[0] += seconds
        return number**2

    with parallel.workers(None) as run:
        assert run(square, range(len(efforts)), efforts=efforts)[-1] == (len(efforts) - 1) ** 2
    assert len(handed) == on_workers


@pytest.mark.extended
def test_the_explorer_and_a_sweep_warn_of_omitted_physics(study, tmp_path, monkeypatch):
    changes = [{"height": 11.0, "period": 14.0}, {"height": 1.0}]
    monkeypatch.setattr("fowtio.results.explorer.variations._changes", lambda *_: changes)
    model = fowtio.build(study(STORM))
    (measured,) = (a for a in fowtio.run_study(study(STORM)).alerts if a.code == "omitted_physics")

    page = Page(write_explorer(model, tmp_path / "page.html"))
    own, higher, lower = (item["alerts"] for item in page.value("DATA.designs[0].points[0].solved"))
    assert str(measured) in own
    assert any("line dynamics" in text for text in higher)
    assert not any("line dynamics" in text for text in lower)

    grid = fowtio.sweep(model, model.cases, {"mooring.length": [835.0]}, tolerance=0.0)
    assert "omitted_physics" in [alert["code"] for alert in json.loads(grid.attrs["alerts"])]


@pytest.mark.extended
def test_the_explorer_joins_a_run_and_leaves_with_it(study, cli, tmp_path, monkeypatch):
    monkeypatch.setattr("fowtio.results.explorer.variations._changes", lambda *_: [])
    present = []
    for option in ("--no-figures", "--explore", "--no-figures"):
        assert cli("run", study(SEA), option, "-o", tmp_path / "out").code == 0
        present.append({path.name for path in (tmp_path / "out").iterdir()})
    assert present[0] | {"explorer.html"} == present[1]
    assert present[0] == present[2]


def test_an_alert_without_load_cases_concerns_each_result(oc4_results):
    of_all = Alert(severity="warning", code="balance", message="It concerns the model.")
    of_storm = replace(of_all, states=("storm",))
    results = oc4_results.with_alerts([of_all, of_storm])
    assert (results["white_noise"].alerts, results["storm"].alerts) == (
        (of_all,),
        (of_all, of_storm),
    )
