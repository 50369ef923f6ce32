"""One document through all renderers, and the command that presents it."""

import json
import re
from dataclasses import replace
from html import unescape

import openpyxl
import pytest
import typer
from typer.testing import CliRunner

from fowtio.alerts import ATTENTION, FAILED, INFO, PASSED, WARNING, Alert, Verdict, upper_bound
from fowtio.cli.options import presented
from fowtio.progress import log
from fowtio.report.document import Bullets, Card, Cover, Document, Figures, Rows, Section, Verbatim
from fowtio.report.drawing import Picture
from fowtio.report.folder import write_document
from fowtio.report.html import to_html
from fowtio.report.serialise import plain
from fowtio.report.table import MARK, Table, columns, damping_cell, typeset_numbers
from fowtio.report.terminal import to_text
from fowtio.validation.criteria import PREDICTION, Check
from fowtio.validation.overview import heat_map, tolerances
from fowtio.validation.results import Case
from fowtio_model.timeseries.sampling import SamplingError
from tests.support.browser import needs_chromium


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


def test_a_table_without_rows_becomes_a_sentence():
    page = to_html(replace(DOCUMENT, sections=[Section("A", [replace(TABLE, rows=())])]), {}, {})
    assert "<p>Periods: none.</p>" in page
    assert re.findall(r"<caption>([^<]*)", page) == []


def test_figures_are_placed_by_name_and_group():
    pictures = {
        name: Picture(name=name, group=group, title="", caption="", html=f"[picture {name}]")
        for name, group in (("a", "first"), ("b", "second"), ("c", "second"))
    }
    section = Section("Figures", [Figures(["b"]), Figures(group="first")])
    page = to_html(replace(DOCUMENT, sections=[section]), pictures, {})
    assert page.index("[picture b]") < page.index("[picture a]")
    assert "[picture c]" not in page


def test_figures_and_tables_are_numbered_without_gaps():
    """Folded tables, which are not printed, have numbers of their own."""
    pictures = {n: Picture(name=n, group="all", title=n, caption="", html="") for n in "ab"}
    sections = [
        Section("First", [TABLE, Figures(["b", "absent"])], fold=[None, TABLE]),
        Section("Omitted", EMPTY, fold=[TABLE]),
        Section("Second", [Figures(["a"]), Rows("Data", [("a", "b")])], fold=[TABLE]),
    ]
    cover = replace(DOCUMENT.cover, tables=[TABLE])
    page = to_html(replace(DOCUMENT, cover=cover, sections=sections), pictures, {})
    assert re.findall(r"<(?:caption|figcaption><strong)>([^<]*)", page) == [
        *("Table 1. Periods", "Table 2. Periods", "Figure 1. b.", "Table S1. Periods"),
        *("Figure 2. a.", "Table 3. Data", "Table S2. Periods"),
    ]


def test_the_first_page_is_for_a_client_and_nothing_is_lost():
    reason = "The life is 2.95e+04 years. A new chain is assumed."
    note = Alert(severity=INFO, code="not_modelled", message="Not modelled: TeetMod.")
    warning = Alert(severity=WARNING, code="a", message="It is short.", remedy="Give --duration.")
    cover = replace(
        DOCUMENT.cover,
        verdicts=[Verdict(result=PASSED, title="Line", reason=reason)],
        cards=[Card(label="Damage", value="3.1e-07")],
        for_client=True,
    )
    sections = [Section("Basis", [Bullets("", [str(note), "Other"])])]
    page = to_html(
        replace(DOCUMENT, cover=cover, alerts=[note, warning], sections=sections), {}, {}
    )
    first, rest = page.split('<section id="summary">')[1].split("</section>", 1)
    first = first.replace("\N{NARROW NO-BREAK SPACE}", " ")
    for text in ("29 500 years. A new chain is assumed.<", "3.1 × 10⁻⁷", "It is short."):
        assert text in first
    assert "--" not in first
    assert all(text in rest for text in (str(note), warning.remedy))
    for_analyst = replace(DOCUMENT, alerts=[note], sections=sections)
    assert to_html(for_analyst, {}, {}).count(str(note)) == 1
    assert "<details" not in page  # which a browser does not print


def test_the_first_page_has_one_of_several_similar_warnings():
    alerts = [
        Alert(severity=WARNING, code="a", kind=dof, size=k, message=f"{dof}: {k}°.", states=(n,))
        for k, (dof, n) in enumerate(zip(("yaw", "roll", "yaw", "yaw"), "abcd", strict=True))
    ]
    page = to_html(replace(DOCUMENT, alerts=alerts), {}, {})
    first, rest = unescape(page).split('<section id="summary">')[1].split("</section>", 1)
    assert [a.message in first for a in alerts] == [False, True, False, True]
    assert "similar alert for " in first
    assert [a.message in rest for a in alerts] == [True, False, True, False]


def test_negative_damping_refers_to_no_alert():
    table = replace(TABLE, rows=(("Pitch", damping_cell(-0.02)),))
    document = replace(DOCUMENT, alerts=[], summary=[table], sections=[Section("A", [table])])
    page = to_html(document, {}, {})
    assert f"{MARK} Negative damping." in page
    assert "see the alerts" not in page


@pytest.mark.parametrize(("fraction", "text"), [(0.0524, "5.3"), (0.07, "7.0"), (0.0, "0.0")])
def test_a_bound_is_rounded_up(fraction, text):
    assert upper_bound(100 * fraction) == text


def test_numbers_in_tables_are_typeset():
    table = Table(name="a", title="", columns=columns("Cd [:.3e]"), rows=((0.6,), (-2.5e7,)))
    cells = re.findall(r"<td[^>]*>([^<]*)", table._repr_html_())
    assert [" ".join(cell.split()) for cell in cells] == ["0.6000", "−2.500 × 10⁷"]


@pytest.mark.parametrize(
    ("text", "typeset"),
    [
        ("1e+03 h, -2.5e-04 m and 1.20e+06.", "1 000 h, -0.00025 m and 1.20 × 10⁶."),
        ("run_1e-05.out, dt-1e-05, 1e-05.csv, a/1e-05 and 3e-05/b", None),
    ],
)
def test_numbers_are_typeset_but_not_file_names(text, typeset):
    assert typeset_numbers(text).replace("\N{NARROW NO-BREAK SPACE}", " ") == (typeset or text)


def test_the_heat_map_colours_errors_by_their_tolerance():
    """More channels than fit on a page continue in a second table."""
    errors = [0.01, -0.03, 0.05, 0.07, -0.2, *[0.0] * 15]
    checks = [
        Check(
            stage=PREDICTION,
            channel=f"c{k}",
            quantity="std",
            error=e,
            tolerance=0.06,
            sampling=SamplingError(0.02),
        )
        for k, e in enumerate(errors)
    ]
    checks[5:7] = replace(checks[5], tolerance=None), replace(checks[6], negligible=True)
    cases = [Case("<sea>", "validation", tuple(checks), ())]
    cover = replace(DOCUMENT.cover, tables=[heat_map(cases, PREDICTION), heat_map(cases, "replay")])
    page = to_html(replace(DOCUMENT, cover=cover), {}, {})
    cells = re.findall(r'<td class="(\w+)" title="[^"]*">([^<]*)', page)
    assert cells[:6] == [
        *(("low", "+1.0"), ("medium", "−3.0"), ("high", "+5.0")),
        *((ATTENTION, "▲+7.0"), (FAILED, "✕−20"), ("none", "+0.0")),
    ]
    assert (len(cells), page.count("&lt;sea&gt;"), page.count("<figure")) == (19, 2, 1)
    ((*_, tolerance, channels),) = tolerances(cases).rows
    assert (tolerance, len(channels.split(", "))) == ("6 %", 18)


def test_figures_are_drawn_only_when_they_are_written(tmp_path):
    assert not write_document(DOCUMENT, None).files
    written = write_document(DOCUMENT, tmp_path, figures=False)
    assert plain(written)["files"] == [str(tmp_path / f"report.{s}") for s in ("html", "xlsx")]
    assert openpyxl.load_workbook(written.files[1]).sheetnames == ["Periods", "Provenance"]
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


@needs_chromium
@pytest.mark.slow
def test_the_pdf_is_printed_and_a_later_report_removes_it(tmp_path):
    document = replace(DOCUMENT, cover=replace(DOCUMENT.cover, one_page=True))
    written = write_document(document, tmp_path, figures=False, pdf=True)
    (pdf,) = (file for file in written.files if file.suffix == ".pdf")
    assert len(re.findall(rb"/Type /Page\b", pdf.read_bytes())) == 2  # the cover, and the rest
    assert set(tmp_path.iterdir()) == {*written.files, tmp_path / ".report.sha256"}
    write_document(document, tmp_path, figures=False)
    assert not pdf.exists()


def test_without_a_browser_the_other_files_are_written(tmp_path, monkeypatch):
    monkeypatch.setattr("fowtio.report.folder.BROWSERS", ())
    written = write_document(DOCUMENT, tmp_path, figures=False, pdf=True)
    assert "Chromium, Chrome or Edge" in str(written.error)
    assert written.files == write_document(DOCUMENT, tmp_path, figures=False).files
