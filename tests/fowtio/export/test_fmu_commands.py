"""The commands fmu and simulate."""

import json
import re
import sys
import zipfile

import numpy as np
import pytest

from fowtio.errors import install_hint
from fowtio.report.quantities import compared_channels
from fowtio_model.catalogue import _DEFINITIONS
from tests.support import ROOT


def test_the_manual_lists_every_output_under_its_openfast_name():
    page = (ROOT / "docs/how-to/fmu.md").read_text("utf-8")
    listed = dict(re.findall(r"^\| `(\w+)` \| `([\w.]+)` \|", page, re.M))
    assert listed == {
        channel.name: channel.fmu_name for channel in _DEFINITIONS if channel.fmu_name
    }


def test_a_component_below_a_tenth_of_the_main_one_is_not_compared():
    names = ["PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmPitch", "PtfmRoll"]
    std = np.array([3.0, 0.2, 0.2, 0.02, 0.003])
    assert compared_channels(names, ["m"] * 3 + ["rad"] * 2, std) == [0, 2, 3, 4]


def test_simulate_writes_series_and_figure(cli, spring, tmp_path):
    done = cli(
        "simulate",
        spring["3.0"],
        "-o",
        tmp_path / "out",
        "--duration",
        20,
        "--step",
        0.5,
        "--start",
        "Initial.Position=1",
        "--json",
    )
    assert done.code == 0, done.err
    document = json.loads(done.out)
    assert document["duration"] == 20.0
    assert document["step"] == 0.5
    (library,) = document["native_libraries"]
    assert zipfile.Path(spring["3.0"], library["path"].split(".fmu/")[1]).exists()
    table = np.loadtxt(tmp_path / "out" / "series.csv", delimiter=",", skiprows=1)
    assert table.shape == (41, 4)
    assert table[0, 1] == 3.0  # the mean of 2 m and the metre asked for
    assert (tmp_path / "out" / "series.png").stat().st_size > 5000


@pytest.mark.parametrize(("options", "start"), [((), 0.0), (("--discard", 12), 12.0)])
def test_the_statistics_begin_at_the_discarded_time(cli, spring, tmp_path, options, start):
    decay = ("--duration", 20, "--start", "Initial.Position=1", "--no-figures", "--json")
    done = cli("simulate", spring["2.0"], "-o", tmp_path, *decay, *options)
    document = json.loads(done.out)
    time, position, *_ = np.loadtxt(tmp_path / "series.csv", delimiter=",", skiprows=1).T
    assert document["discard"] == start
    expected = position[time >= start].std()
    assert document["statistics"]["Position"]["std"] == pytest.approx(expected, rel=1e-5)  # digits


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (("--start", "Initial.Position"), "Sea.Hs=3"),
        (("--start", "Sea.Hs=1"), "Sea.Hs"),
        (("--start", "Initial.Position=nan"), "a number"),
        (("--start", "Initial.Position=1e301"), "a number"),
        (("--start", "Position=1"), "output"),
        (("--duration", "-1"), "duration"),
        (("--duration", "1e20"), "steps"),
        (("--step", "-1"), "step"),
        (("--duration", "20", "--discard", "20"), "ends at 20 s"),
        (("--elevation", "REFERENCE"), "Wave.Elevation"),
    ],
)
def test_simulate_says_what_is_wrong(cli, spring, oc4_folder, tmp_path, arguments, words):
    arguments = [
        oc4_folder / "reference" / "wn7_s1.outb" if a == "REFERENCE" else a for a in arguments
    ]
    done = cli("simulate", spring["2.0"], "-o", tmp_path / "out", *arguments)
    assert done.code == 1
    assert words in done.err
    assert "internal error" not in done.err
    assert not (tmp_path / "out").exists()


def test_what_is_no_fmu_is_said(cli, tmp_path):
    (tmp_path / "no.fmu").write_text("not an archive")
    done = cli("simulate", tmp_path / "no.fmu", "-o", tmp_path / "out")
    assert done.code == 1
    assert "FMU" in done.err


@pytest.mark.ci_cases("arguments2-both", "arguments6-crane=20,0,15", "arguments7-cs or both")
@pytest.mark.extended
@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (("--case", "calm"), "white_noise"),
        (("--inputs", "waves"), "elevation"),
        (("--fmi", "1"), "both"),
        (("--platform", "mac"), "linux64"),
        (("--order", "-3"), "order"),
        (("--case", "storm", "--inputs", "wind,sea"), "no wind"),
        (("--point", "crane=1,2"), "crane=20,0,15"),
        (("--interface", "me"), "cs or both"),
    ],
)
def test_export_says_what_is_wrong(cli, oc4_folder, tmp_path, arguments, words):
    done = cli("fmu", oc4_folder / "oc4.fowt", "-o", tmp_path / "x.fmu", *arguments)
    assert done.code == 1
    assert words in done.err
    assert not (tmp_path / "x.fmu").exists()


@pytest.mark.slow
def test_a_missing_cross_compiler_is_said(cli, oc4_folder, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", "")
    monkeypatch.setenv("FOWTIO_CACHE", str(tmp_path))
    monkeypatch.setitem(sys.modules, "ziglang", None)
    done = cli("fmu", oc4_folder / "oc4.fowt", "-o", tmp_path / "x.fmu", "--platform", "win64")
    assert done.code == 1
    assert install_hint("fmu") in done.err


@pytest.mark.slow
def test_export_and_check(cli, oc4_folder, tmp_path):
    done = cli(
        "fmu",
        oc4_folder / "oc4.fowt",
        "-o",
        tmp_path / "oc4.fmu",
        "--inputs",
        "wave_force",
        "--check",
        "--json",
    )
    assert done.code == 0, done.err
    document = json.loads(done.out)
    assert [c["passed"] for c in document["checks"]] == [
        True,
        True,
        None,
        True,
        True,
        True,
    ]  # no sea inside
    assert "Wave.ForceX" in document["inputs"]
    assert "Wave.Elevation" not in document["inputs"]
