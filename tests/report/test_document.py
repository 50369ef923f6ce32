"""One document through all renderers, and the command that presents it."""

import json
from dataclasses import replace

import openpyxl
import pytest
import typer
from typer.testing import CliRunner

from fowtio.alerts import WARNING, Alert
from fowtio.cli.options import presented
from fowtio.progress import log
from fowtio.report.document import Bullets, Cover, Document, Figures, Rows, Section, Verbatim
from fowtio.report.drawing import Picture
from fowtio.report.folder import write_document
from fowtio.report.html import to_html
from fowtio.report.serialise import plain
from fowtio.report.table import Table, columns
from fowtio.report.terminal import to_text


def failing_drawings():
    raise RuntimeError("drawn")


TABLE = Table(name="a", title="Periods", columns=columns("Mode | T [s]"), rows=(("<cell>", 17.5),))
BLOCKS = ["<text>", TABLE, Rows("", [("a", "<row>")]), Bullets("", ["<item>"]), Verbatim("<line>")]
EMPTY = [None, Bullets("Nothing", []), Figures(["absent"])]
DOCUMENT = Document(
    title="<name>",
    alerts=[Alert(severity=WARNING, code="trial", message="<alert>")],
    summary=[*BLOCKS, *EMPTY],
    cover=Cover(kind="Trial", origin="a.fowt"),
    sections=[Section("Results", BLOCKS), Section("Nothing", EMPTY)],
    sheets=[("Periods", [None, TABLE]), ("Nothing", [None])],
    drawings=failing_drawings,
    data={"period": 17.5, "units": {"period": "s"}},
)


def test_terminal_and_report_show_the_same_blocks():
    text, page = to_text(DOCUMENT), to_html(DOCUMENT, {}, {})
    for word in ("name", "alert", "text", "cell", "row", "item", "line"):
        assert f"<{word}>" in text
        assert f"&lt;{word}&gt;" in page
    assert "Nothing" not in text + page


def test_figures_are_placed_by_name_and_group():
    pictures = {
        name: Picture(name=name, group=group, title="", caption="", html=f"[picture {name}]")
        for name, group in (("a", "first"), ("b", "second"), ("c", "second"))
    }
    section = Section("Figures", [Figures(["b"]), Figures(group="first")])
    page = to_html(replace(DOCUMENT, sections=[section]), pictures, {})
    assert page.index("[picture b]") < page.index("[picture a]")
    assert "[picture c]" not in page


def test_figures_are_drawn_only_when_they_are_written(tmp_path):
    assert not write_document(DOCUMENT, None).files
    written = write_document(DOCUMENT, tmp_path, figures=False)
    assert plain(written)["files"] == [str(tmp_path / f"report.{s}") for s in ("html", "xlsx")]
    assert openpyxl.load_workbook(written.files[1]).sheetnames == ["Periods"]
    with pytest.raises(RuntimeError, match="drawn"):
        write_document(DOCUMENT, tmp_path)


@pytest.mark.parametrize(("passed", "status"), [(True, 0), (False, 3)])
def test_presentation(passed, status, monkeypatch):
    monkeypatch.setattr("fowtio.report.terminal._FIRST_LINE", -1.0)
    app = typer.Typer()

    @app.command()
    @presented
    def trial() -> Document:
        log.info("step")
        log.warning("notice")
        return replace(DOCUMENT, passed=passed)

    text, quiet, data = (CliRunner().invoke(app, option) for option in ("", "--quiet", "--json"))
    assert text.exit_code == quiet.exit_code == data.exit_code == status
    assert text.stderr == "step ...\nnotice\n"
    assert quiet.stderr == data.stderr == "notice\n"
    assert "17.50" in text.stdout
    assert quiet.stdout == ""
    found = json.loads(data.stdout)
    assert (found["period"], found["units"]) == (17.5, {"period": "s"})
    assert found["alerts"][0]["code"] == "trial"
