"""Writers of results when the disk is full, the process is stopped, or another one writes too."""

import json
import os
import shutil
import signal
import threading
from pathlib import Path, PureWindowsPath

import pytest

from fowtio import atomic
from fowtio.atomic import atomic_file, atomic_folder
from fowtio.errors import FileInUseError, OutputError

OLD = {"a": "old", "sub/b": "old", "report": "old", "mine": "kept", "sub/mine": "kept"}
NEW = {"a": "new", "sub/b": "new", "new/c": "new", "mine": "kept", "sub/mine": "kept"}


def contents(folder: Path) -> dict[str, str]:
    """Texts of all files of a folder by their path, hidden ones too."""
    files = (p for p in folder.rglob("*") if p.is_file())
    return {p.relative_to(folder).as_posix(): p.read_text() for p in files}


def fill(folder: Path, texts: dict[str, str]) -> None:
    for name, text in texts.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def rewrite(folder: Path) -> None:
    """Replace the old results by the new ones, among which there is no report."""
    with atomic_folder(folder, lambda: [folder / "report"]) as temporary:
        fill(temporary, {name: text for name, text in NEW.items() if text == "new"})


def _half_a_file(path):
    with atomic_file(path) as temporary:
        temporary.write_text("half")
        raise KeyboardInterrupt


def _half_a_folder(path):
    with atomic_folder(path) as temporary:
        (temporary / "sub").mkdir()
        (temporary / "sub" / "a").write_text("half")
        raise RuntimeError


class TestWriting:
    def test_file_appears_whole(self, tmp_path):
        with atomic_file(tmp_path / "new" / "a.txt") as temporary:
            temporary.write_text("all")
            assert not (tmp_path / "new" / "a.txt").exists()
        assert (tmp_path / "new" / "a.txt").read_text() == "all"
        assert [p.name for p in (tmp_path / "new").iterdir()] == ["a.txt"]

    def test_exception_keeps_the_old_file_and_leaves_nothing(self, tmp_path):
        (tmp_path / "a.txt").write_text("old")
        with pytest.raises(KeyboardInterrupt):
            _half_a_file(tmp_path / "a.txt")
        assert [p.name for p in tmp_path.iterdir()] == ["a.txt"]
        assert (tmp_path / "a.txt").read_text() == "old"

    def test_folder_exception_leaves_nothing(self, tmp_path):
        with pytest.raises(RuntimeError):
            _half_a_folder(tmp_path / "out")
        assert list(tmp_path.iterdir()) == []

    def test_folder_replaces_its_files_and_keeps_others(self, tmp_path):
        (tmp_path / "out" / "sub").mkdir(parents=True)
        (tmp_path / "out" / "mine").write_text("kept")
        (tmp_path / "out" / "sub" / "a").write_text("old")
        with atomic_folder(tmp_path / "out") as temporary:
            (temporary / "sub").mkdir()
            (temporary / "sub" / "a").write_text("new")
        assert (tmp_path / "out" / "mine").read_text() == "kept"
        assert (tmp_path / "out" / "sub" / "a").read_text() == "new"
        assert [p.name for p in tmp_path.iterdir()] == ["out"]

    def test_outdated_results_are_removed_with_their_empty_folder(self, tmp_path):
        fill(tmp_path, {"figures/a.png": "old", "mine": "kept"})
        with atomic_folder(tmp_path, lambda: [tmp_path / "figures" / "a.png"]) as temporary:
            (temporary / "b").write_text("new")
        assert contents(tmp_path) == {"b": "new", "mine": "kept"}
        assert not (tmp_path / "figures").exists()

    def test_writers_can_be_nested(self, tmp_path):
        with atomic_file(tmp_path / "a") as temporary:
            atomic.write_file(temporary, "new")
        assert contents(tmp_path) == {"a": "new"}

    def test_current_folder(self, tmp_path, monkeypatch):
        monkeypatch.chdir(tmp_path)
        with atomic_folder(".") as temporary:
            (temporary / "a").write_text("new")
        with atomic_file("b") as temporary:
            temporary.write_text("new")
        assert contents(tmp_path) == {"a": "new", "b": "new"}

    def test_folder_of_the_user_in_the_place_of_a_file(self, tmp_path):
        fill(tmp_path, {**OLD, "new/c/mine": "kept"})
        before = contents(tmp_path)
        with pytest.raises(IsADirectoryError):
            rewrite(tmp_path)
        assert contents(tmp_path) == before


def fail_at(monkeypatch, call: int, fail) -> None:
    """Let the given call that moves a file fail, and no other."""
    calls = iter(range(1000))
    replace = os.replace

    def moved(source, target):
        if next(calls) == call:
            fail()
        replace(source, target)

    monkeypatch.setattr(atomic.os, "replace", moved)


def interrupt():
    raise KeyboardInterrupt


def full():
    raise OSError(28, "No space left on device")


@pytest.mark.parametrize("fail", [interrupt, full])
@pytest.mark.parametrize("call", range(7))
def test_interrupted_between_two_files(tmp_path, monkeypatch, call, fail):
    """Three files go, three come, and the journal: whichever fails, the old results stay."""
    fill(tmp_path, OLD)
    fail_at(monkeypatch, call, fail)
    with pytest.raises(KeyboardInterrupt if fail is interrupt else OSError):
        rewrite(tmp_path)
    assert contents(tmp_path) == OLD
    assert not (tmp_path / "new").exists()


@pytest.mark.parametrize("call", range(8))
def test_killed_between_two_files(tmp_path, monkeypatch, call):
    """The next writer restores the old results and removes the workspace; it can fail itself."""
    fill(tmp_path, OLD)
    child = os.fork()
    if child == 0:
        fail_at(monkeypatch, call, lambda: os.kill(os.getpid(), signal.SIGKILL))
        rewrite(tmp_path)
        os._exit(0)
    _, status = os.waitpid(child, 0)
    assert os.WIFSIGNALED(status) == (call < 7)
    with pytest.raises(KeyboardInterrupt), atomic_file(tmp_path / "other"):
        raise KeyboardInterrupt
    assert contents(tmp_path) == (OLD if call < 7 else NEW)
    assert not [p for p in tmp_path.iterdir() if p.name.startswith(".")]


@pytest.mark.parametrize("name", ["a", "sub/b", "report"])
def test_open_file_keeps_both_sets_of_results_whole(tmp_path, hold_open, name):
    fill(tmp_path, OLD)
    hold_open(tmp_path / name)
    expected = dict(OLD)
    for saved in ("new_results_1", "new_results_2"):
        with pytest.raises(FileInUseError, match=saved) as error:
            rewrite(tmp_path)
        assert str(error.value).startswith(f"{tmp_path / name} ")
        expected |= {f"{saved}/{file}": "new" for file in ("a", "sub/b", "new/c")}
        assert contents(tmp_path) == expected


def test_single_open_file_is_neither_written_nor_moved_over(tmp_path, hold_open):
    fill(tmp_path, {"a": "old"})
    hold_open(tmp_path / "a")
    with pytest.raises(FileInUseError, match="new_results_1"):
        atomic.write_file(tmp_path / "a", "new")
    with pytest.raises(FileInUseError, match="new_results_1"):
        atomic.move_file(tmp_path, "new_results_1/a", "a")
    assert contents(tmp_path) == {"a": "old", "new_results_1/a": "new"}


def test_workspace_has_the_permissions_of_any_new_folder(tmp_path):
    """On Windows, the results inherit them."""
    (tmp_path / "plain").mkdir()
    with atomic_folder(tmp_path) as temporary:
        assert temporary.parent.stat().st_mode == (tmp_path / "plain").stat().st_mode


def test_writers_into_one_folder_do_not_mix(tmp_path):
    """Twenty results of 30 files each, all complete at the same moment."""
    ready = threading.Barrier(20)

    def write(run: int) -> None:
        with atomic_folder(tmp_path) as temporary:
            fill(temporary, {f"{k}": f"run {run}" for k in range(30)})
            ready.wait()

    threads = [threading.Thread(target=write, args=(run,)) for run in range(20)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert len(contents(tmp_path)) == 30
    assert len(set(contents(tmp_path).values())) == 1


@pytest.mark.slow
@pytest.mark.parametrize("name", ["SIGTERM", "SIGHUP"])
def test_termination_leaves_nothing(cli, trial, monkeypatch, name):
    """The signal arrives while the workbook is written."""
    number = getattr(signal, name, signal.SIGTERM)
    if signal.getsignal(number) == signal.SIG_IGN:  # under nohup
        number = signal.SIGTERM
    study = trial()
    fill(study.parent, {"out/results.nc": "old"})
    before = contents(study.parent / "out")
    monkeypatch.setattr(
        "fowtio.report.folder.write_workbook", lambda *_: os.kill(os.getpid(), number)
    )
    found = cli("run", study, "-o", study.parent / "out", "--no-figures")
    assert found.code == 143
    assert contents(study.parent / "out") == before


class TestConfinement:
    @pytest.fixture
    def out(self, tmp_path):
        """Give an output folder with a link `up` to a folder that must stay unchanged."""
        fill(tmp_path, {"private/b": "mine", "out/mine": "kept"})
        (tmp_path / "out" / "up").symlink_to(tmp_path / "private")
        yield tmp_path / "out"
        assert contents(tmp_path / "private") == {"b": "mine"}
        assert (tmp_path / "out" / "mine").read_text() == "kept"

    def test_unsafe_names_become_distinct_files(self, tmp_path):
        names = ["", ".", "..", ".. ", "../a", "..\\a", "/a", "C:a", "a/b", "a_b", "a\0", "a*"]
        names += ["NUL", "com1.txt", "ä" * 300, "ä" * 301]
        for safe in map(atomic.safe_name, names):
            assert PureWindowsPath(safe).name == safe == safe.strip(". ")
            assert safe.split(".")[0] not in ("NUL", "com1")
            (tmp_path / safe).touch()
        assert len(list(tmp_path.iterdir())) == len(names)

    @pytest.mark.parametrize("name", ["DLC 1.6", "op_08", "Böe-30°", "control"])
    def test_ordinary_names_are_unchanged(self, name):
        assert atomic.safe_name(name) == name

    @pytest.mark.parametrize("name", ["../private/b", "up/b", "{parent}/private/b"])
    def test_paths_that_leave_the_folder(self, out, name):
        name = name.format(parent=out.parent)
        for function in (atomic.path_inside, atomic.work_folder, atomic.remove_file):
            with pytest.raises(OutputError):
                function(out, name)
        for pair in ((name, "mine"), ("mine", name)):
            with pytest.raises(OutputError):
                atomic.move_file(out, *pair)

    @pytest.mark.parametrize("link", [os.symlink, os.link])
    def test_linked_files_are_replaced(self, out, link):
        for name in ("a", "single", "report"):
            link(out.parent / "private" / "b", out / name)
        rewrite(out)
        atomic.write_file(out / "single", "new")
        assert (out / "a").read_text() == (out / "single").read_text() == "new"

    def test_linked_subfolder_is_refused_before_any_file_moves(self, out):
        (out / "sub").symlink_to("up")
        with pytest.raises(OutputError, match="sub is a symbolic link"):
            rewrite(out)
        assert sorted(p.name for p in out.iterdir()) == ["mine", "sub", "up"]

    def test_link_that_the_user_names_is_followed(self, out):
        (out.parent / "link").symlink_to(out)
        rewrite(atomic.output_folder(out.parent / "link", "unused"))
        assert (out / "sub" / "b").read_text() == "new"

    @pytest.mark.parametrize("plant", [os.symlink, os.link, lambda _, path: os.mkfifo(path)])
    def test_work_folder_has_only_regular_files(self, out, plant):
        fill(out, {"run/wind/field": "old"})
        assert contents(atomic.work_folder(out, "run")) == {"wind/field": "old"}
        plant(out.parent / "private" / "b", out / "run" / "wind" / "log")
        with pytest.raises(OutputError, match="wind/log"):
            atomic.work_folder(out, "run")

    @pytest.mark.parametrize("journal", ['["../private/b", "mine"]', "{}", "no JSON", None])
    def test_planted_journal_is_ignored(self, out, journal):
        """Without a text, the journal is valid where it was made and is then copied."""
        made = out.parent / "made"
        fill(made, {"stamp": "", "old/mine": "planted", "old/up/b": "planted"})
        valid = json.dumps({"stamp": atomic._stamp(made), "files": ["mine"]})
        fill(made, {"journal": journal or valid})
        shutil.copytree(made, out / ".fowtio-x")
        rewrite(out)
        assert (out / "a").read_text() == "new"

    def test_planted_workspaces_are_not_followed(self, out):
        (out / ".fowtio-link").symlink_to("up")
        os.mkfifo(out / ".fowtio-pipe")
        (out / ".fowtio-x").mkdir()
        (out / ".fowtio-x" / "old").symlink_to("../up")
        rewrite(out)
        assert not (out / ".fowtio-x").exists()
