"""The commands in Python for Windows under Wine, against their results on Linux.

`.ci/windows` installs the wheel and runs this file; pytest does not collect it otherwise. Output
goes to a pipe, for which Windows uses code page 1252.
"""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pandas as pd
import pytest

PREFIX = Path(os.environ["WINEPREFIX"])
WINDOWS = PREFIX / "drive_c" / "Jürgen Sørensen"
LINUX = PREFIX.parent / "linux"  # Wine sees it as drive D:
FOWTIO = r"C:\python\Scripts\fowtio.exe"
# The systems differ only in the rounding of their mathematical libraries. One part in a million
# leaves room for its growth in the iterations, and is far below any effect of a misread input.
TOLERANCE = 1e-6
CHANNELS = ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt")


def run(command: list[str], folder: Path, encoding: str, status: int = 0):
    """Run a command in a folder, check its exit status, and return the finished process."""
    process = subprocess.run(
        command,
        cwd=folder,
        env={**os.environ, "FOWTIO_CACHE": "cache", "PWD": str(folder)},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding=encoding,
        timeout=1800,  # s; only ends a Wine that hangs
    )
    assert process.returncode == status, process.stdout + process.stderr
    assert "Traceback" not in process.stderr, process.stderr
    return process


def on_windows(arguments: str, status: int = 0):
    return run(["wine", FOWTIO, *arguments.split()], WINDOWS, "cp1252", status)


def on_linux(arguments: str):
    return run([str(Path(sys.executable).with_name("fowtio")), *arguments.split()], LINUX, "utf-8")


def on_both(arguments: str) -> list[dict]:
    """Return the JSON documents of Windows and of Linux."""
    return [json.loads(system(f"{arguments} --json").stdout) for system in (on_windows, on_linux)]


@pytest.fixture(scope="module", autouse=True)
def studies():
    """Create the example on both systems; on Windows its input files get CR LF line ends."""
    for folder in (WINDOWS, LINUX):
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
    drive = PREFIX / "dosdevices" / "d:"
    drive.unlink(missing_ok=True)
    drive.symlink_to(LINUX)
    (WINDOWS / "temp").mkdir()  # the temporary folder also contains the name of the user
    set_temp = ["reg", "add", r"HKCU\Environment", "/v", "TEMP", "/d", rf"C:\{WINDOWS.name}\temp"]
    run(["wine", *set_temp, "/f"], WINDOWS, "cp1252")
    on_windows("init study")
    on_linux("init study")
    for file in (WINDOWS / "study").rglob("*"):
        if file.is_file() and file.suffix != ".outb":
            file.write_bytes(file.read_bytes().replace(b"\n", b"\r\n"))


@pytest.mark.parametrize("study", ["oc4", "oc4_operating"])
def test_run(study):
    windows, linux = on_both(f"run study/{study}.fowt")
    for channel in CHANNELS:
        for figure in ("std", "expected_maximum", "equivalent_range"):
            expected = pytest.approx(linux["statistics"][channel][figure], rel=TOLERANCE)
            assert windows["statistics"][channel][figure] == expected
    assert "σ" in (WINDOWS / "results" / study / "report.html").read_text(encoding="utf-8")


def test_validate():
    windows, linux = on_both("validate study/oc4.fowt")
    for channel in CHANNELS:
        expected = pytest.approx(linux["channels"][channel]["std_error"], abs=TOLERANCE)
        assert windows["channels"][channel]["std_error"] == expected


def test_compare_on_two_drives():
    process = on_windows(
        r"compare study\reference\wn7_s1.outb D:\study\reference\wn7_s2.outb -o two"
    )
    assert "?" not in process.stdout
    assert (WINDOWS / "two" / "comparison.html").is_file()


def test_open_workbook():
    """Python's `open` denies other programs the deletion of a file, as Excel does."""
    workbook = WINDOWS / "held" / "results.xlsx"
    workbook.parent.mkdir()
    workbook.write_bytes(b"earlier")
    holder = "import subprocess, sys; held = open(sys.argv[1]); exit(subprocess.call(sys.argv[2:]))"
    command = ["wine", "python", "-c", holder, "held/results.xlsx"]
    command += [FOWTIO, "run", "study/oc4.fowt", "-o", "held"]
    process = run(command, WINDOWS, "cp1252", status=1)
    assert r"held\results.xlsx" in process.stderr
    assert r"held\new_results_1" in process.stderr
    assert process.stdout == ""
    assert workbook.read_bytes() == b"earlier"
    saved = {file.name for file in (workbook.parent / "new_results_1").iterdir()}
    saved.remove(".report.sha256")
    assert saved == {"report.html", "explorer.html", "results.nc", "results.xlsx", "used_inputs"}


def test_fmu_with_rosco():
    export = "fmu study/oc4_operating.fowt --controller none -o turbine.fmu"
    on_linux(f"{export} --platform host,win64")
    # ziglang for Windows does not run under Wine 8, so the runtime that Linux compiled is reused.
    (runtime,) = (LINUX / "cache").glob("fmi2-win64-*")
    (WINDOWS / "cache").mkdir(exist_ok=True)
    shutil.copy(runtime, WINDOWS / "cache")
    on_windows(export)

    simulate = "simulate --controller study/input/DISCON.IN --duration 100"
    on_linux(f"{simulate} turbine.fmu -o series")
    linux = pd.read_csv(LINUX / "series" / "series.csv")
    # The fits of the export amplify rounding, so an export on Windows has a wider tolerance.
    for fmu, tolerance in {r"D:\turbine.fmu": TOLERANCE, "turbine.fmu": 0.01}.items():
        on_windows(f"{simulate} {fmu} -o series")
        windows = pd.read_csv(WINDOWS / "series" / "series.csv")
        for column in ("Platform.Surge [m]", "Platform.Pitch [rad]", "Rotor.Speed [rad/s]"):
            expected = pytest.approx(linux[column].to_numpy(), abs=tolerance * linux[column].std())
            assert windows[column].to_numpy() == expected
