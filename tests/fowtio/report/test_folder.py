"""A folder of results has no comment, no absolute path and no file of an earlier run."""

import hashlib
import os
from dataclasses import replace
from functools import partial
from pathlib import Path

import pytest

from fowtio.atomic import require_writable, write_file
from fowtio.cli.options import _words
from fowtio.errors import OutputError
from fowtio.formats.file_log import logged_files
from fowtio.formats.text import read_bytes
from fowtio.report.document import Cover, Document
from fowtio.report.folder import write_document
from fowtio.report.provenance import Provenance
from fowtio.report.table import Table, columns
from fowtio.study.schemas.reading import read_by_schema
from fowtio.study.schemas.writing import EditedFile
from fowtio.study.study_file import STUDY_FILE
from fowtio.validation.inference.study import _write_beside_edits

STUDY = """--- FOWTIO STUDY FILE --- secret
A title
# secret
"{deck}" Deck - secret
3 Duration - secret, in hours
DEFAULT NFreq ! secret
"No. 5 ! A" Project
--- LOAD CASES (secret) ---
! secret: Hs in feet
Name Hs Tp Spectrum Current Remarks ! secret
a 10 9 jonswap "2 knots" secret ! secret
secret storms:
"b c" 20 12 pm - secret # secret
d - - "{deck}" - secret - secret
--- VARIANTS ---
Variant Input Value Factor
(-) (-) (t) (%)
heavy NacMass 260 -
light PtfmMass - 98
END secret
a secret sentence
"""


@pytest.fixture
def study(tmp_path):
    deck = write_file(tmp_path / "bid" / "the deck" / "a.fst", "a deck")
    return write_file(tmp_path / "bid" / "studies" / "s.fowt", STUDY.format(deck=deck))


def values(path):
    """Return what a study states, without the numbers of its lines."""

    def plain(value):
        return value.resolve() if isinstance(value, Path) else value

    stated = read_by_schema(STUDY_FILE, path)
    assert not stated.problems
    for key in ("cases", "variants"):
        rows = stated[key]
        stated.values[key] = [{k: plain(v) for k, v in r.items() if k != "line"} for r in rows]
    return stated.title, {key: plain(value) for key, value in stated.values.items()}


def document(study, *attachments, name="report", report=False):
    """Return a document of the study whose files hold their own names."""
    with logged_files() as log:
        read_by_schema(STUDY_FILE, study)
        read_bytes(study.parents[1] / "the deck" / "a.fst")
    return Document(
        name=name,
        cover=Cover(kind="", origin="") if report else None,
        provenance=Provenance(log=log),
        attachments={file: partial(write_file, content=file) for file in attachments},
    )


def files(folder):
    return {p.relative_to(folder).as_posix() for p in folder.rglob("[!.]*") if p.is_file()}


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_the_copy_of_a_study_has_its_values_and_nothing_private(study, tmp_path, encoding):
    study.write_text(study.read_text(), encoding)
    (copy,) = write_document(document(study), tmp_path / "out").files
    assert "secret" not in copy.read_text()
    assert "bid" not in copy.read_text()
    assert values(copy.rename(study.with_name("copy.fowt"))) == values(study)
    assert values(study)[1]["duration"] == 10800


def test_a_derived_study_finds_the_files_and_has_nothing_private(study, tmp_path):
    text = EditedFile.for_folder(STUDY_FILE, study, tmp_path / "out").text()
    assert "secret" not in text
    assert str(tmp_path) not in text
    assert values(write_file(tmp_path / "out" / "s.fowt", text)) == values(study)


@pytest.mark.parametrize("report", [False, True])
def test_only_the_unchanged_files_of_the_earlier_run_are_removed(study, tmp_path, report):
    out = tmp_path / "out"
    first = document(study, "variants/heavy/results.nc", "edited.csv", report=report)
    write_document(first, out, with_inputs=True)
    mine = {"edited.csv", "used_inputs/notes.txt", *([] if report else ["report.html"])}
    for name in mine:
        write_file(out / name, "mine")
    write_document(document(study), out)
    assert files(out) == {*mine, "used_inputs/s.fowt"}
    assert {path.name for path in out.glob("*/*")} == {"notes.txt", "s.fowt"}
    assert not (out / "variants").exists()


def test_a_file_stays_while_another_kind_of_result_needs_it(study, tmp_path):
    out, deck = tmp_path / "out", "used_inputs/the deck/a.fst"
    for name in ("report", "loads"):
        write_document(document(study, name=name), out, with_inputs=True)
    write_document(document(study), out)
    assert deck in files(out)
    write_document(document(study, name="loads"), out)
    assert files(out) == {"used_inputs/s.fowt"}


def test_a_study_in_the_folder_is_kept_for_as_long_as_it_is_read(study, tmp_path):
    out = tmp_path / "out"
    write_document(document(study), out, with_inputs=True)
    copy = out / "used_inputs" / "studies" / "s.fowt"
    write_document(document(copy), out)
    assert copy.exists()
    write_document(document(study), out)
    assert files(out) == {"used_inputs/s.fowt"}

    edited = write_file(out / "used_inputs" / "s.fowt", study.read_bytes())
    write_file(out / "the deck" / "a.fst", "a deck")
    write_document(document(edited), out)
    assert edited.read_bytes() == study.read_bytes()


def test_a_folder_of_1_1_0_is_cleaned_by_the_head_of_its_report(study, tmp_path):
    out, digest = tmp_path / "out", hashlib.sha256(b"old").hexdigest()
    write_file(out / "report.html", f'<meta name="files" content="{digest} a b|{digest} c">\n')
    write_file(out / "a b", "old")
    write_file(out / "c", "edited")
    write_document(document(study), out)
    assert files(out) == {"c", "used_inputs/s.fowt"}


def test_a_folder_of_1_1_0_without_a_report_is_cleaned_by_its_workbook(study, tmp_path, caplog):
    out = tmp_path / "out"
    names = Table(name="v", title="Variants", columns=columns("Variant"), rows=(("heavy",),))
    first = replace(document(study, "variants/heavy/results.nc"), sheets=[("Variants", [names])])
    write_document(first, out, with_inputs=True)
    (out / "used_inputs" / "studies" / "s.fowt").write_bytes(study.read_bytes())  # as if relative
    (out / ".report.sha256").unlink()
    write_file(out / "variants" / "mine" / "results.nc", "mine")
    write_document(replace(first, attachments={}), out)
    assert files(out) == {"report.xlsx", "used_inputs/s.fowt", "variants/mine/results.nc"}
    assert "variants/mine/results.nc" in caplog.text


def test_the_study_of_earlier_records_is_replaced_unless_it_was_edited(study, tmp_path):
    write_document(document(study, "a.fowt", "b.fowt", name="validation"), tmp_path)
    write_file(tmp_path / "b.fowt", "edited")
    names = [_write_beside_edits(tmp_path, stem, "new").name for stem in "ab"]
    assert names == ["a.fowt", "b_2.fowt"]


def test_the_command_names_stems_and_patterns_without_their_folders(study):
    folder = study.parents[1]
    words = _words([str(folder / "wamit" / "hull"), folder / "*" / "*.outb", "m/s", 2.0])
    provenance = replace(document(study).provenance, command=words)
    assert provenance.command_line() == '../wamit/hull "../*/*.outb" m/s 2'


def test_the_check_of_a_folder_leaves_nothing(tmp_path):
    file = write_file(tmp_path / "file", "mine")
    (tmp_path / "link").symlink_to(tmp_path / "nowhere")
    for folder in (None, tmp_path, tmp_path / "new" / "deeper"):
        require_writable(folder)
    for folder in (file, file / "below", tmp_path / "link", tmp_path / ("x" * 300)):
        with pytest.raises(OutputError):
            require_writable(folder)
    assert sorted(os.listdir(tmp_path)) == ["file", "link"]


@pytest.mark.parametrize(
    "command",
    [
        *("modes", "simulate", "linearise", "mbc", "validate", "openfast", "compare", "calibrate"),
        *("contour", "bem", "tune", "statespace"),
    ],
)
def test_a_command_checks_its_folder_before_it_reads_anything(cli, tmp_path, command):
    file = write_file(tmp_path / "file", "mine")
    done = cli(command, tmp_path / "missing.fowt", "-o", file / "out")
    assert done.code == 1
    assert f"{file} is a file" in done.err
