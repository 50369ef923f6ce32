"""The commands as a user sees them: output, JSON, exit statuses, files."""

import io
import json
import re
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest

from fowtio.cli import main
from tests.support.short_validation import one_reference

COMMANDS = ("init", "run", "check", "modes", "validate", "simulate")


def document(result):
    """The one JSON document on standard output; json.loads refuses anything before or after it, and
    NaN is refused here.
    """

    def refuse(name):
        raise AssertionError(f"{name} is no JSON")

    return json.loads(result.out, parse_constant=refuse)


def program(*arguments, **options):
    """Run the command line as a program of its own."""
    return subprocess.run(
        [sys.executable, "-m", "fowtio", *map(str, arguments)],
        capture_output=True,
        text=True,
        **options,
    )


# --- help and usage -------------------------------------------------------------------------------


def test_help_lists_every_command():
    done = program("--help")
    assert done.returncode == 0
    for name in COMMANDS:
        assert name in done.stdout


@pytest.mark.parametrize("command", COMMANDS)
def test_every_command_explains_itself(cli, command):
    found = cli(command, "--help")
    assert found.code == 0
    assert "--json" in found.out
    assert "--quiet" in found.out


@pytest.mark.parametrize(
    "arguments",
    [
        ("frobnicate",),
        ("run",),
        ("run", "a.fowt", "--frobnicate"),
        ("modes", "a.fowt", "--wind-speed", "fast"),
        ("modes", "a.fowt", "--tower", "--wind-speeds", "8"),
        ("run", "a.fowt", "--explore", "--sheets"),
        ("run", "a.fowt", "b.fowt", "c.fowt", "--explore"),
        ("simulate", "a.fowt", "--start", "Sea.Hs=3"),
        ("simulate", "a.fmu", "--seed", "2"),
        ("init", "a", "--depth", "200"),
        ("init", "a", "--hull", "a.toml", "--deck", "a.fst"),
        ("bem",),
        ("bem", "a.toml", "--dask", "host:1"),
    ],
)
def test_wrong_usage_exits_with_two(cli, arguments):
    found = cli(*arguments)
    assert found.code == 2
    assert found.out == ""
    assert found.err


# --- init -----------------------------------------------------------------------------------------


@pytest.mark.slow
def test_init_writes_a_study_that_runs(cli, tmp_path):
    found = cli("init", tmp_path / "new", "--json")
    study = Path(document(found)["study"])
    assert found.code == 0
    assert study.is_file()
    assert (study.parent / "input" / "oc4.fst").is_file()
    assert cli("modes", study).code == 0
    assert [p.name for p in tmp_path.iterdir()] == ["new"]  # nothing left beside it


@pytest.mark.extended
def test_init_says_what_to_do_next(cli, tmp_path):
    found = cli("init", tmp_path / "new")
    assert "fowtio run" in found.out
    assert cli("init", tmp_path / "other", "--quiet").out == ""


@pytest.mark.extended
def test_init_takes_an_empty_folder_and_refuses_any_other(cli, tmp_path):
    (tmp_path / "empty").mkdir()
    assert cli("init", tmp_path / "empty").code == 0
    (tmp_path / "full").mkdir()
    (tmp_path / "full" / "mine.txt").write_text("keep")
    found = cli("init", tmp_path / "full")
    assert found.code == 1
    assert "full exists and is not empty" in found.err
    assert [p.name for p in (tmp_path / "full").iterdir()] == ["mine.txt"]
    (tmp_path / "file").write_text("keep")
    assert cli("init", tmp_path / "file").code == 1
    assert (tmp_path / "file").read_text() == "keep"


# --- modes ----------------------------------------------------------------------------------------


@pytest.mark.slow
def test_modes_json(cli, oc4_folder):
    found = document(cli("modes", oc4_folder / "oc4.fowt", "--json"))
    by_name = {m["name"]: m for m in found["modes"]}
    assert set(by_name) == {"surge", "sway", "heave", "roll", "pitch", "yaw", "tower_fa1"}
    for mode in found["modes"]:
        assert mode["frequency_hz"] * mode["period_s"] == pytest.approx(1.0)
        assert mode["damping_ratio"] < 1
    # free decay, OpenFAST 5.0 reference run
    assert by_name["heave"]["period_s"] == pytest.approx(17.064, rel=0.02)
    assert [p["wind_speed"] for p in found["operating_points"]] == [0.0, 11.0]
    assert found["units"]["period_s"] == "s"


@pytest.mark.slow
def test_modes_at_any_wind_speed(cli, oc4_folder):
    found = document(cli("modes", oc4_folder / "oc4.fowt", "--json", "--wind-speed", 9.5))
    assert [p["wind_speed"] for p in found["operating_points"]] == [9.5]
    assert any("interpolated" in note for note in found["notes"])
    outside = cli("modes", oc4_folder / "oc4.fowt", "--wind-speed", 30)
    assert outside.code == 1
    assert "no linearisation at 30 m/s" in outside.err


@pytest.mark.slow
def test_modes_for_people(cli, oc4_folder):
    found = cli("modes", oc4_folder / "oc4.fowt")
    assert found.code == 0
    for word in ("Surge", "Heave", "fore-aft", "Damping", "17.07", "11 m/s"):
        assert word in found.out
    assert found.err == ""


# --- run ------------------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def finished(oc4_folder, tmp_path_factory):
    """One run of the embedded study as a program, without figures: its document, its folder, what
    it said on the side.
    """
    folder = tmp_path_factory.mktemp("run") / "results"
    done = program("run", oc4_folder / "oc4.fowt", "--json", "--no-figures", "-o", folder)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout), folder, done.stderr


@pytest.mark.slow
def test_run_json(finished, oc4_loads):
    found, _, _ = finished
    assert set(found["states"]) == {"white_noise", "operating", "storm"}
    assert found["state"] == "white_noise"
    assert found["statistics"] == found["states"]["white_noise"]["statistics"]
    assert np.shape(found["mooring"]["stiffness"]) == (6, 6)
    assert len(found["mooring"]["fairlead_tension"]) == 3
    for name in (
        "PtfmSurge",
        "PtfmHeave",
        "PtfmPitch",
        "TTDspFA",
        "TwrBsFxt",
        "TwrBsMyt",
        "NcIMUTAxs",
        "T[1]",
        "T[2]",
        "T[3]",
    ):
        item = oc4_loads["white_noise"]
        assert found["statistics"][name]["std"] == pytest.approx(
            item.statistics.std[item.channels.index(name)], rel=1e-6
        )
        assert found["units"]["statistics"][name]
    # OpenFAST 5.0 reference run
    assert found["states"]["operating"]["mean_offset"]["surge"] == pytest.approx(8.2782, rel=0.015)
    assert set(found["mean_offset"]) == set(found["units"]["mean_offset"])


@pytest.mark.slow
def test_run_is_silent_on_the_side(finished):
    assert finished[2] == ""


@pytest.mark.slow
def test_run_without_figures_writes_tables_only(finished):
    found, folder, _ = finished
    assert found["files"]
    written = sorted(p for p in folder.rglob("*") if p.is_file())
    written.remove(folder / ".report.sha256")
    assert sorted(Path(f) for f in found["files"]) == written
    assert not any(p.suffix in (".png", ".svg", ".html") for p in written)
    assert [p.name for p in folder.parent.iterdir()] == ["results"]  # no temporary folder is left


@pytest.mark.slow
def test_results_can_be_read_back(finished):
    """The netCDF file holds what the document says."""
    xarray = pytest.importorskip("xarray")
    found, folder, _ = finished
    with xarray.open_dataset(next(folder.rglob("*.nc")), engine="h5netcdf") as data:
        for state, item in found["states"].items():
            for channel, expected in item["statistics"].items():
                value = float(data["std"].sel(case=state, channel=channel))
                assert value == pytest.approx(expected["std"], rel=1e-12), (state, channel)


@pytest.mark.slow
def test_run_with_figures(cli, trial):
    study = trial()
    found = cli("run", study, "-o", study.parent / "out")
    assert found.code == 0
    report = study.parent / "out" / "report.html"
    assert str(report) in found.out
    text = report.read_text()
    assert text.lstrip().lower().startswith("<!doctype html")
    assert not re.search(r'(src|href)="(?!#|data:|results\.|explorer\.)', text)  # self-contained
    assert '<figure id="system"' in text
    written = {path.name for path in report.parent.iterdir()}
    written.remove(".report.sha256")
    assert written == {"report.html", "explorer.html", "results.nc", "results.xlsx", "used_inputs"}


@pytest.mark.parametrize("encoding", ["ascii", "cp1252"])
@pytest.mark.extended
def test_terminal_without_greek_letters(trial, monkeypatch, encoding):
    study = trial()
    written = io.TextIOWrapper(io.BytesIO(), encoding=encoding)
    monkeypatch.setattr(sys, "stdout", written)
    options = ["-o", str(study.parent / "out"), "--no-figures", "--details"]
    monkeypatch.setattr(sys, "argv", ["fowtio", "run", str(study), *options])
    with pytest.raises(SystemExit) as stop:
        main()
    assert not stop.value.code
    written.flush()
    text = written.buffer.getvalue().decode(encoding)
    assert re.search(r"\bstd\b", text)
    assert re.search(r"  -0\.\d", text)  # a minus stays one
    assert "?" not in text


@pytest.mark.slow
def test_quiet_run_says_nothing_and_a_second_one_replaces_the_first(cli, trial):
    study = trial()
    out = study.parent / "out"
    first = cli("run", study, "-o", out, "--quiet", "--no-figures")
    assert (first.code, first.out, first.err) == (0, "", "")
    (out / "mine.txt").write_text("keep")
    before = {p.name: p.stat().st_mtime_ns for p in out.iterdir()}
    assert cli("run", study, "-o", out, "--quiet", "--no-figures").code == 0
    after = {p.name: p.stat().st_mtime_ns for p in out.iterdir()}
    assert set(after) == set(before)
    assert after.pop("mine.txt") == before.pop("mine.txt")
    assert all(after[name] > before[name] for name in before)


@pytest.mark.extended
def test_default_folder_is_beside_the_user(cli, trial, tmp_path, monkeypatch):
    study = trial()
    (tmp_path / "here").mkdir()
    monkeypatch.chdir(tmp_path / "here")
    assert cli("run", study, "--no-figures", "--quiet").code == 0
    assert any((tmp_path / "here" / "results" / "trial").iterdir())
    assert not (study.parent / "results").exists()


@pytest.mark.extended
def test_run_of_a_deck_alone(cli, trial):
    study = trial()
    found = document(
        cli(
            "run",
            study.parent / "input" / "oc4.fst",
            "--json",
            "--no-figures",
            "-o",
            study.parent / "out",
        )
    )
    assert list(found["states"]) == ["deck"]


# --- check ----------------------------------------------------------------------------------------


def test_check_changes_nothing(cli, trial):
    study = trial()
    before = sorted(study.parent.rglob("*"))
    found = document(cli("check", study, "--json"))
    assert sorted(study.parent.rglob("*")) == before
    assert found["depth"] == 200.0
    assert found["headings"] == 13
    assert found["frequencies"] == 69
    names = [c["name"] for c in found["operating_points"][0]["contributions"]]
    assert len(names) == len(set(names))
    total = sum(np.array(c["mass"]) for c in found["operating_points"][0]["contributions"])
    assert np.allclose(total, found["operating_points"][0]["sum"]["mass"])


@pytest.mark.slow
def test_check_says_who_contributes_what(cli, oc4_folder):
    found = cli("check", oc4_folder / "oc4.fowt", "--details")
    assert found.code == 0
    for word in (
        "turbine on its tower",
        "platform mass and weight",
        "hydrostatics",
        "moorings",
        "infinite-frequency added mass",
    ):
        assert word in found.out


@pytest.mark.parametrize(
    "name",
    [
        "input/MAP.dat",
        "input/hydro/oc4.1",
        "linearisation/parked/main.1.lin",
        "reference/wn7_s1.outb",
    ],
)
def test_check_of_a_single_file(cli, oc4_folder, name):
    found = cli("check", oc4_folder / name)
    assert found.code == 0, found.err
    assert "format" in found.out
    assert document(cli("check", oc4_folder / name, "--json"))["file"].endswith(name.split("/")[-1])


# --- validate -------------------------------------------------------------------------------------


@pytest.mark.slow
def test_validate_json_and_tolerance_met(cli, oc4_folder, tmp_path):
    study = one_reference(oc4_folder, tmp_path, 10.0)  # one seed scatters by 5 %
    result = cli("validate", study, "--json", "-o", tmp_path / "out")
    assert result.code == 0, result.err
    found = document(result)
    assert found["references"][0]["passed"] is True
    channel = found["channels"]["PtfmPitch"]
    for key in ("std_error", "rao_error", "peak_error", "peak_frequency_error", "coherence_mean"):
        assert isinstance(channel[key], float)
    assert channel["scatter"] is None  # one seed has no scatter
    assert all(Path(f).is_file() for f in found["files"])


@pytest.mark.slow
def test_validate_with_a_tolerance_not_met_exits_with_three(cli, oc4_folder, tmp_path):
    """The comparison is written all the same."""
    study = one_reference(oc4_folder, tmp_path, 10.0)
    too_damped = '"0 0 5e6 0 0 0" AddBLin'  # a quarter of the critical damping of heave
    study.write_text(study.read_text().replace("\nEND", f"\n{too_damped}\nEND"))
    found = cli("validate", study, "--no-quadratic-drag", "--no-causes", "-o", tmp_path / "out")
    assert found.code == 3
    assert "fail" in found.out
    assert any((tmp_path / "out").iterdir())


def test_validate_needs_references(cli, trial):
    study = trial()
    found = cli("validate", study)
    assert found.code == 1
    assert "names no reference time series" in found.err
