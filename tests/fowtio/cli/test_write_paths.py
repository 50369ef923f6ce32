"""Every command that writes, with a full disk, an interrupt, and links planted among its
results.
"""

import hashlib
import shutil
import stat
import subprocess
import tempfile
import zipfile
from collections.abc import Callable
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

import pytest

from fowtio import atomic
from fowtio.export.fmu.runtime.binary import runtime_binary, this_platform
from tests.support.short_validation import one_reference

pytestmark = pytest.mark.extended

COMMANDS = {
    "run": "run {study} --no-figures -o {out}",
    "history": "simulate {study} --duration 100 -o {out}",
    "mbc": "mbc {oc4}/linearisation/free_generator --no-figures -o {out}",
    "tower": "modes --tower {oc4}/input/oc4.fst -o {out}",
    "init": "init {out}",
    "init of a deck": "init {out} --deck {oc4}/input/oc4.fst",
    "contour": "contour fino1 --no-figures -o {out}",
    "coefficients": "convert {oc4}/input/hydro/oc4 {out}/a --to wamit",
    "coefficients, netCDF": "convert {oc4}/input/hydro/oc4 {out}/a.nc",
    "moorings, MoorDyn": "convert {oc4}/input/MAP.dat {out}/a.dat --to moordyn --depth 200",
    "time series, binary": "convert {oc4}/reference/decay_heave.outb {out}/a.outb",
    "time series, text": "convert {oc4}/reference/decay_heave.outb {out}/a.out",
    "time series, CSV": "convert {oc4}/reference/decay_heave.outb {out}/a.csv",
    "time series, netCDF": "convert {oc4}/reference/decay_heave.outb {out}/a.nc",
    "figures": "modes --tower {oc4}/input/oc4.fst --images -o {out}",
    "bem": "bem {hull} --jobs 1 -o {out}",
    "optimise": "optimise {search} --stage ultimate --jobs 1 -o {out}",
    "simulate": "simulate {fmu} --duration 10 --no-figures -o {out}",
    "statespace": "statespace {study} --no-figures -o {out}",
    "fmu": "fmu {study} -o {out}/a.fmu",
    "loads": "loads {oc4}/oc4.fowt --site fino1 --dlc 6.1 --as-is --no-figures -o {out}",
    "validate": "validate {reference} --no-quadratic-drag --no-figures -o {out}",
}
SLOW = ("fmu", "statespace", "loads", "validate")  # 5 to 15 s before they write
HULL = """kind = "spar"
profile = [[4.0, 0.0], [4.0, -12.0]]
[bem]
depth = inf
frequency_low = 0.6
frequency_high = 1.0
frequency_count = 2
headings = [0.0, 90.0]
lid = false
"""
NAMES = [pytest.param(n, marks=[pytest.mark.slow] * (n in SLOW)) for n in COMMANDS]


@pytest.fixture
def places(request, oc4_folder, tmp_path, monkeypatch) -> Callable[[str], str]:
    """Return a maker of the files that the placeholders of a command stand for."""

    def hull() -> Path:
        (tmp_path / "spar.toml").write_text(HULL)
        return tmp_path / "spar.toml"

    def fmu() -> Path:
        pytest.importorskip("fmpy")
        if shutil.which("gcc") is None:
            pytest.skip("no C compiler is installed")
        from fowtio.export.fmu.export import write_fmu
        from tests.support.fmu_samples import make, oscillator

        return write_fmu(make(oscillator(), "Spring"), tmp_path / "spring.fmu", version="2.0")

    known = {
        "out": lambda: tmp_path / "new" / "out",
        "oc4": lambda: oc4_folder,
        "study": lambda: request.getfixturevalue("trial")(),
        "search": lambda: request.getfixturevalue("small_study"),
        "reference": lambda: one_reference(oc4_folder, tmp_path, 2.0),
        "hull": hull,
        "fmu": fmu,
    }
    return lambda name: str(known[name]())


def words(command: str, places: Callable[[str], str]) -> list[str]:
    """Return the words of a command with its placeholders filled in."""
    found = {name: places(name) for name in set(command.replace("}", "{").split("{")[1::2])}
    return command.format(**found).split()


@contextmanager
def file_size_limit(size: int):
    """Let every write beyond a size fail as on a full disk, in Python and in every library."""
    resource = pytest.importorskip("resource", reason="Windows does not limit the size of files")
    soft, hard = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (size, hard))
    try:
        with patch("sys.dont_write_bytecode", True):  # an import would leave a truncated .pyc file
            yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (soft, hard))


@pytest.mark.parametrize("name", NAMES)
def test_full_disk(cli, places, tmp_path, name):
    """One message with the name of the file that was being written; nothing of it stays."""
    command = words(COMMANDS[name], places)
    if name == "fmu":  # otherwise the message is the compiler's
        runtime_binary(this_platform(), "2.0")
    with file_size_limit(100):
        found = cli(*command)
    assert found.code == 1
    message = found.err.splitlines()[-1]
    temporary_first = name in ("simulate", "optimise", "fmu")
    folder = tempfile.gettempdir() if temporary_first else tmp_path / "new" / "out"
    assert message.startswith(f"error: {folder}")
    assert "File too large" in message
    assert ".fowtio-" not in message
    assert not (tmp_path / "new").exists()


@pytest.mark.parametrize("name", [n for n in NAMES if not n.values[0].startswith("init")])
def test_open_files_lose_no_results(cli, places, hold_open, name):
    """All results of a first run are open during a second one; `init` never replaces a study."""
    command = words(COMMANDS[name], places)
    out = Path(places("out"))
    cli(*command)
    resumed_from = ("history", "solved")
    results = {p for p in out.rglob("*") if p.is_file() and p.parent.name not in resumed_from}
    hold_open(*results)
    second = cli(*command)
    assert (second.code, second.out) == (1, "")
    saved = set()
    for folder in out.rglob("new_results_1"):
        assert str(folder) in second.err
        saved |= {folder.parent / p.relative_to(folder) for p in folder.rglob("*") if p.is_file()}
    assert saved == results


@pytest.mark.parametrize(
    ("name", "error", "code"),
    [
        *(pytest.param(*n.values, KeyboardInterrupt, 130, marks=n.marks) for n in NAMES),
        pytest.param("run", MemoryError, 1),
        pytest.param("optimise", MemoryError, 1),
    ],
)
def test_stopped_while_writing(cli, places, tmp_path, monkeypatch, name, error, code):
    """By an interrupt or without memory, when the first file is to be moved to its place."""
    command = words(COMMANDS[name], places)

    def stopped(*_):
        raise error

    monkeypatch.setattr(atomic.os, "replace", stopped)
    found = cli(*command)
    assert found.code == code
    assert "internal error" not in found.err
    assert not (tmp_path / "new").exists()


@pytest.fixture
def private(tmp_path, monkeypatch):
    """Work in a downloaded folder, and verify afterwards that a folder beside it is unchanged."""
    for name in ("download", "private"):
        (tmp_path / name).mkdir()
    monkeypatch.chdir(tmp_path / "download")
    folder = tmp_path / "private"
    (folder / "ultimate.nc").write_bytes(b"mine")
    yield folder
    assert {p.name: p.read_bytes() for p in folder.iterdir()} == {"ultimate.nc": b"mine"}


@pytest.mark.parametrize(
    ("command", "link"),
    [
        ("run {study}", "results"),
        ("run {study}", "results/trial"),
        ("simulate {study}", "results/trial"),
        ("openfast {study} --input-only", "results/trial_openfast"),
        ("validate {study}", "results"),
        ("bem {hull}", "results/spar_bem"),
        ("bem {hull} -o out", "out/solved"),
        ("run {study} --explore", "results/trial"),
        ("fmu {study}", "trial.fmu"),
        ("bem --database", "results/database"),
        ("optimise {search}", "results/small"),
        ("optimise {search} --stage ultimate --fresh --jobs 1 -o out", "out/history"),
    ],
)
def test_linked_folder_is_refused(cli, places, private, command, link):
    Path(link).parent.mkdir(exist_ok=True)
    Path(link).symlink_to(private)
    found = cli(*words(command, places))
    assert found.code == 1
    assert f"{link} is a symbolic link" in found.err


def test_examples_do_not_follow_a_dangling_link(cli, private):
    Path("spar.toml").symlink_to(private / "new")
    assert cli("init", ".", "--example-hulls").code == 0


def test_load_case_name_stays_in_the_folder(cli, trial, private):
    study = trial()
    study.write_text(study.read_text().replace("\nsea ", "\nx/../../../private/a "))
    assert cli("simulate", study, "--duration", 100, "-o", "out").code == 0
    assert sorted(p.suffix for p in Path("out").iterdir()) == [".csv", ".outb"]


def test_planted_report_deletes_nothing(cli, private):
    """It lists a known file outside the output folder and an unknown file in it."""
    digest = hashlib.sha256(b"mine").hexdigest()
    names = ["up/ultimate.nc", "../private/ultimate.nc", f"{private}/ultimate.nc", "notes.txt"]
    listed = "|".join([*names, *(f"{digest} {name}" for name in [*names, "earlier.csv"])])
    Path("contour.html").write_text(f'<meta name="files" content="{listed}">', encoding="utf-8")
    Path("up").symlink_to(private)
    Path("notes.txt").write_text("my notes", encoding="utf-8")
    Path("earlier.csv").write_text("mine", encoding="utf-8")
    assert cli("contour", "fino1", "--no-figures", "-o", ".").code == 0
    assert Path("notes.txt").exists()
    assert not Path("earlier.csv").exists()


def test_an_fmu_for_another_system_names_the_missing_platform(cli, places, tmp_path, monkeypatch):
    fmu = places("fmu")
    monkeypatch.setattr("fmpy.platform", "other64")
    assert f"--platform {this_platform()}" in cli("simulate", fmu, "-o", tmp_path).err


def test_members_of_an_fmu_stay_in_the_temporary_folder(places, private, monkeypatch):
    from fowtio.export.fmu.simulation.runner import Runner

    fmu = places("fmu")
    monkeypatch.setattr(tempfile, "tempdir", str(private.parent))
    link = zipfile.ZipInfo("up")
    link.external_attr = (stat.S_IFLNK | 0o777) << 16
    with zipfile.ZipFile(fmu, "a") as archive:
        archive.writestr("../private/ultimate.nc", "planted")
        archive.writestr(link, str(private))
    with Runner(fmu) as runner:
        assert Path(runner.folder, "up").is_file()


def test_controller_log_does_not_follow_a_link(private):
    """The controller appends a suffix to avcOUTNAME and opens that file, as ROSCO does."""
    from fowtio.export.fmu.simulation.discon import BladedController

    if shutil.which("gcc") is None:
        pytest.skip("no C compiler is installed")
    source, library = private.parent / "log.c", private.parent / "log.so"
    source.write_text(
        "#include <stdio.h>\n"
        "void DISCON(float *swap, int *fail, char *input, char *root, char *text) {"
        ' sprintf(text, "%s.dbg", root); fclose(fopen(text, "w")); }'
    )
    subprocess.run(["gcc", "-shared", "-fPIC", "-o", library, source], check=True)
    Path("fowtio.dbg").symlink_to(private / "ultimate.nc")
    controller = BladedController(source, library)
    controller(0.0, 0.1, {})
    assert Path(controller.message.value.decode()).is_file()
