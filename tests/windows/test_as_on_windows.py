"""What Windows does differently, imitated on any system. `trial.py` runs Python for Windows."""

import io
import os
import sys
from pathlib import Path

import pytest

import fowtio
from fowtio.atomic import write_file
from fowtio.errors import ModelError
from fowtio.openfast.runs import find_program
from fowtio.report.terminal import accept_any_encoding


def test_line_ends_of_a_deck_are_not_translated_again(tmp_path, monkeypatch):
    def open_text(file, mode, buffering, encoding, errors, newline):
        return open(file, mode, buffering, encoding, errors, "\r\n" if newline is None else newline)

    with monkeypatch.context() as windows:
        windows.setattr(io, "open", open_text)
        path = write_file(tmp_path / "main.fst", "False Echo\r\n")
    assert path.read_bytes() == b"False Echo\r\n"


def test_openfast_exe_is_found_but_not_in_the_working_folder(tmp_path, monkeypatch):
    program = tmp_path / "openfast.exe"
    program.touch(0o755)
    monkeypatch.setattr(sys, "platform", "win32")
    monkeypatch.setattr(sys, "prefix", str(tmp_path))
    monkeypatch.setenv("PATH", str(tmp_path))
    for given in (None, "openfast", tmp_path, tmp_path / "openfast", program):
        assert find_program(given) == program
    monkeypatch.setenv("PATH", str(tmp_path / "empty"))
    monkeypatch.chdir(tmp_path)
    with pytest.raises(ModelError) as error:
        find_program(None)
    assert "make" not in str(error.value)


@pytest.mark.extended
def test_compare_without_relative_paths(cli, oc4_folder, tmp_path, monkeypatch):
    def across_drives(*_):
        raise ValueError("path is on mount 'D:', start on mount 'C:'")

    records = [oc4_folder / "reference" / f"wn7_s{seed}.outb" for seed in (1, 2)]
    with monkeypatch.context() as windows:
        windows.setattr(os.path, "relpath", across_drives)
        result = cli("compare", *records, "--no-figures", "-o", tmp_path)
    assert result.code == 0, result.err


def test_every_character_of_the_program_has_a_substitute():
    accept_any_encoding()
    assert "┌─ Δζ m⁻² °C é".encode("cp1252", "similar").decode("cp1252") == "+- Deltazeta m-² °C é"
    sources = Path(fowtio.__file__).parent.rglob("*.py")
    characters = set().union(*(path.read_text(encoding="utf-8") for path in sources))
    assert {c for c in characters if b"?" in c.encode("ascii", "similar")} == {"?"}
