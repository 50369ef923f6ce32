"""`fowtio optimise` as a user sees it: files, JSON, what it says when something is wrong, stopping
it and going on.
"""

import json
import os
import signal
import subprocess
import sys
import time

import numpy as np
import pytest

import fowtio
from fowtio.design.optimisation.file import load_optimisation
from tests.support import ROOT

SITES = ROOT / "validation" / "sites"


@pytest.mark.extended
def test_report_history_and_designs(cli, small_study, tmp_path):
    folder = tmp_path / "out"
    result = cli(
        "optimise", small_study, "-o", folder, "--stage", "ultimate", "--json", "--jobs", 1
    )
    assert result.code == 0, result.err
    found = json.loads(result.out)
    files = {p.name for p in folder.rglob("*") if p.is_file()}
    assert {
        "optimisation.html",
        "optimisation.xlsx",
        "ultimate.nc",
        "ultimate.fowt",
        "ultimate.fst",
    } <= files
    assert found["designs"] == {"ultimate": str(folder / "designs" / "ultimate" / "ultimate.fowt")}
    optimum = found["stages"]["ultimate"]["optimum"]
    assert 14 <= optimum["diameter"] <= 20
    assert found["units"]
    study = fowtio.load(found["designs"]["ultimate"])
    rated = fowtio.analyse(fowtio.build(study), study.cases[1:2], study.settings)["rated"]
    surge = rated.statistics.mean[rated.statistics.index("PtfmSurge")]
    # The mean sway and the digits of the exported files make the difference.
    assert found["stages"]["ultimate"]["values"]["mean_surge:rated"] == pytest.approx(
        surge, rel=1e-3
    )


def test_unknown_studies_and_stages_are_said(cli, small_study, tmp_path):
    result = cli("optimise", "tuscani")
    assert result.code == 1
    assert "Did you mean tuscany?" in result.err
    result = cli("optimise", small_study, "--stage", "first", "-o", tmp_path / "out")
    assert result.code == 1
    assert "no stage 'first'" in result.err
    assert "Traceback" not in result.err


@pytest.mark.slow
def test_stopped_and_gone_on(small_study, tmp_path):
    """Terminated after its first generation, the run says how to go on, and the same command comes
    to the result of an undisturbed run.
    """

    def start(folder):
        return subprocess.Popen(
            [
                sys.executable,
                "-m",
                "fowtio",
                "optimise",
                str(small_study),
                "-o",
                str(folder),
                "--stage",
                "ultimate",
                "--json",
                "--no-figures",
            ],
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            env={**os.environ, "OMP_NUM_THREADS": "1"},
        )

    whole = start(tmp_path / "whole")
    stopped = start(tmp_path / "stopped")
    history = tmp_path / "stopped" / "history" / "ultimate.nc"
    while not history.is_file() and stopped.poll() is None:
        time.sleep(0.01)
    stopped.send_signal(signal.SIGTERM)
    _, error = stopped.communicate()
    assert stopped.returncode == 143
    assert "continues from what is finished" in error
    again, _ = start(tmp_path / "stopped").communicate()
    undisturbed, _ = whole.communicate()
    a, b = (json.loads(text)["stages"]["ultimate"] for text in (again, undisturbed))
    assert a["optimum"] == b["optimum"]
    assert a["values"] == b["values"]
    assert a["evaluations"] == b["evaluations"]


def test_the_shipped_studies_say_what_they_hold():
    study = load_optimisation("tuscany")
    assert [s.name for s in study.stages] == ["ultimate", "pareto", "fatigue"]
    # table 26: nine speeds from 9 to 25 m/s, weighted with the time at each; the site's wind is
    # below 8 m/s for 77 % of it
    assert np.isclose(sum(study.probabilities.values()), 0.229, atol=0.001)


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("draft          20.0 ", "draft          0.0  ", "draft from 0 to 32 m"),
        ("diameter       14.0   20.0 ", "diameter       14.0   200.0", "diameter from 14 to 200 m"),
        ("0.08   0.6   16", "0.08   0.6   1600000", "20000"),
    ],
)
def test_a_mistyped_number_is_named(cli, small_study, tmp_path, old, new, words):
    text = small_study.read_text()
    assert old in text
    small_study.write_text(text.replace(old, new, 1))
    done = cli("optimise", small_study, "-o", tmp_path / "out", "--no-figures")
    assert done.code == 1
    assert "internal error" not in done.err
    assert "small.opt" in done.err
    assert words in done.err
