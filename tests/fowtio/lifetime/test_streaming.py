"""Load cases in tasks: failed rows, progress, resumption, processes and clusters."""

import json
import os
import signal
import subprocess
import sys
import time
from dataclasses import dataclass, replace

import numpy as np
import pytest
from typer.testing import CliRunner

import fowtio
from fowtio import cache
from fowtio.cli import app
from fowtio.errors import ModelError
from fowtio.forces import Force
from fowtio.lifetime.load_table import load_table
from fowtio.lifetime.streaming import solve_rows
from fowtio.parallel import workers
from fowtio.progress import sent_to
from fowtio.results import runner
from fowtio.results.runner import Work
from fowtio_model.values import fingerprint
from tests.support.models import shared_model

pytestmark = pytest.mark.extended

SETTINGS = fowtio.Settings(del_method="dirlik")


def waves(name, height=2.0, current=None):
    """A load case without wind; a current gives it its own operating point."""
    return fowtio.LoadCase(
        name=name,
        wind_speed=0.0,
        turbulence=None,
        sea=fowtio.SeaState(significant_height=height, peak_period=10.0),
        current=current and fowtio.Current(sub_surface=current),
        hours=100.0,
    )


CASES = [waves("a"), waves("b", current=0.1), waves("c", 3.0)]


def contents(rows):
    return [
        fingerprint(replace(row.statistics, cross_moments={}, vector_factors={}), row.moorings)
        + fingerprint(*row.statistics.cross_moments.values(), row.alerts)
        for row in rows
    ]


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder / "oc4.fowt")


@pytest.fixture(scope="module")
def stored(model, tmp_path_factory):
    work = Work(folder=tmp_path_factory.mktemp("tasks"))
    return work, solve_rows(model, CASES, SETTINGS, (), work)


def test_only_damaged_tasks_are_solved_again(model, stored, monkeypatch):
    (work, rows), solved, messages = stored, [], []
    solve = runner._solve_task
    monkeypatch.setattr(runner, "_solve_task", lambda *a: solved.append(a) or solve(*a))
    first, _ = sorted(work.folder.iterdir(), key=lambda file: file.stat().st_size)
    first.write_bytes(b"PK")
    with sent_to(messages.append):
        assert contents(solve_rows(model, CASES, SETTINGS, (), work)) == contents(rows)
    assert len(solved) == 1
    assert messages[0] == "[#############       ] 2 of 3 load cases"


def test_other_input_does_not_reuse_a_task(model, stored, monkeypatch):
    def files(*arguments):
        def run(function, tasks, files, *rest, **options):
            raise LookupError(files)

        with pytest.raises(LookupError) as stop:
            solve_rows(*arguments, (), Work(run, stored[0].folder))
        return set(filter(None, stop.value.args[0]))

    same = files(model, CASES, SETTINGS)
    assert same == set(stored[0].folder.iterdir())
    assert not same & files(model.scaled("mooring.length", 1.001), CASES, SETTINGS)
    assert not same & files(model, CASES, replace(SETTINGS, duration=600.0))
    assert len(same & files(model, [*CASES[:2], waves("c", 3.1)], SETTINGS)) == 1

    @dataclass(frozen=True)
    class Spring(Force):  # a change of its code would not be seen
        name: str = "spring"
        dofs: tuple = ("surge",)

        def static(self, position):
            return -position, np.eye(1)

    assert not files(replace(model, forces=(Spring(),)), CASES, SETTINGS)
    monkeypatch.setattr(cache, "_code_version", lambda: b"corrected")
    assert not same & files(model, CASES, SETTINGS)


def test_a_row_that_fails_leaves_the_others_of_its_batch(model, stored, monkeypatch):
    results = runner.iter_results

    def failing(operating_points, observe):
        if any(case.name == "a" for case in operating_points.cases):
            raise ModelError("does not converge")
        return results(operating_points, observe)

    monkeypatch.setattr(runner, "iter_results", failing)
    table = load_table(model, CASES[::2], SETTINGS)
    assert table.failed == ((CASES[0], "does not converge"),)
    # alone instead of in a batch, within the solver's tolerance
    assert table.statistics.std[0] == pytest.approx(stored[1][2].statistics.std, rel=1e-3, abs=1e-3)
    with pytest.raises(ModelError, match="does not converge"):
        load_table(model, CASES[:1], SETTINGS)


@pytest.mark.slow
def test_the_command_reports_a_failed_row_with_its_probability(oc4_folder, tmp_path):
    path, out = tmp_path / "cases.csv", tmp_path / "out"
    path.write_text("Name,U,Hs,Tp,Probability [%]\nfine,0,2,9,98\nfeet,0,50,14,2\n")
    command = ["loads", oc4_folder / "oc4.fowt", "--cases", path, "-o", out, "--no-figures"]
    result = CliRunner().invoke(app, [*map(str, command), "--json"])
    assert result.exit_code == 3, result.output
    data = json.loads(result.stdout)
    ((name, probability, reason),) = (row.values() for row in data["failed"])
    assert (name, probability) == ("feet", pytest.approx(0.02))
    assert "Hs of 50 m" in reason
    assert data["alerts"][0]["code"] == "failed_load_case"
    tension = next(row for row in data["criteria"] if row["name"] == "Line tension")
    assert (tension["result"], tension["doubt"]) == ("attention", "load cases failed")
    assert "probability of 2 %. The selection lacks" in (out / "handover.fowt").read_text("utf-8")
    assert not (out / "unfinished").exists()


@pytest.mark.slow
def test_a_run_that_is_killed_continues_with_other_processes(oc4_folder, tmp_path):
    path = tmp_path / "cases.csv"
    path.write_text("U,Hs,Tp,Hours,Current\n" + "".join(f"0,2,9,9,0.{k}\n" for k in range(6)))
    command = [*map(str, ["loads", oc4_folder / "oc4.fowt", "--cases", path]), "--no-figures"]
    command += ["--json", "-o", str(tmp_path / "out")]
    whole = json.loads(CliRunner().invoke(app, command).stdout)
    process = subprocess.Popen([sys.executable, "-m", "fowtio", *command])
    while process.poll() is None and not list(tmp_path.glob("out/unfinished/*.npz")):
        time.sleep(0.01)
    process.kill()
    assert process.wait() != 0
    assert 0 < len(list(tmp_path.glob("out/unfinished/*.npz"))) < 6
    resumed = json.loads(CliRunner().invoke(app, [*command, "--jobs", "2"]).stdout)
    assert resumed["design"] == whole["design"]
    assert resumed["alerts"] == whole["alerts"]


@pytest.mark.slow
def test_a_cluster_that_loses_a_worker_gives_the_same(model):
    distributed = pytest.importorskip("dask.distributed")
    cases = [waves(str(k), current=0.05 * k) for k in range(1, 9)]
    options = {"n_workers": 2, "threads_per_worker": 1, "dashboard_address": None}
    with distributed.LocalCluster(**options) as cluster:
        victims = [next(iter(cluster.workers.values())).pid]

        def kill(message):
            if " 2 of 8 " in message and victims:
                os.kill(victims.pop(), signal.SIGKILL)

        with workers(cluster=cluster.scheduler_address) as run, sent_to(kill):
            rows = solve_rows(model, cases, SETTINGS, (), Work(run))
    assert not victims
    assert contents(rows) == contents(solve_rows(model, cases, SETTINGS, ()))
