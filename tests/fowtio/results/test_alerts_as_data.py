"""Alerts are ranked, grouped and marked by their data, and all outputs show the same ones."""

import html
import json
from dataclasses import replace

import openpyxl
import pytest

import fowtio
from fowtio.alerts import INFO, by_cause
from fowtio.lifetime.verdict.governing import merged_alerts
from fowtio.report.serialise import to_json
from fowtio.report.table import MARK, Table, marked, typeset_numbers
from fowtio.report.terminal import to_text
from fowtio.results.explorer import variations
from fowtio.results.explorer.page import write_explorer
from fowtio.results.report.run import run_document
from tests.support import ROOT

pytestmark = pytest.mark.extended
STUDY = """------- FOWTIO STUDY FILE -------
Storms on tendons
------- MODEL -------
"{deck}"  Deck
False  NonlinearRecords
------- LOAD CASES -------
Name    WindSpeed  Turbulence  Spectrum  Hs   Tp    WaveDir
(-)     (m/s)      (- or %)    (-)       (m)  (s)   (deg)
mild    0.0        none        jonswap   8    12.0  90
severe  0.0        none        jonswap   13   12.0  180
steep   0.0        none        jonswap   9    7.0   0
END
"""


@pytest.fixture(scope="module")
def results(tmp_path_factory):
    path = tmp_path_factory.mktemp("storms") / "tlp.fowt"
    path.write_text(STUDY.format(deck=ROOT / "validation/mit_tlp/input/tlp.fst"), encoding="utf-8")
    return fowtio.run_study(path)


def without_text(alert):
    related = tuple(map(without_text, alert.related))
    return replace(alert, message="", remedy="", related=related)


def marks(results):
    document = run_document(results)
    blocks = [*document.summary, *(b for section in document.sections for b in section.content)]
    tables = (marked(block, document.alerts) for block in blocks if isinstance(block, Table))
    return [
        (table.title, cell)
        for table in tables
        for row in table.rows
        for cell in row
        if str(cell).endswith(MARK)
    ]


@pytest.mark.slow
@pytest.mark.parametrize("text", ["Text {k} on PtfmHeave: 'mild'.", "{fewer} %", "{letters}"])
def test_other_sentences_give_the_same_order_groups_and_marks(results, text):
    reworded = tuple(
        replace(alert, message=text.format(k=k, fewer=999 - k, letters="x" * k), remedy="")
        for k, alert in enumerate(results.alerts, 1)
    )
    summary = by_cause(results.alerts)
    assert any(alert.related for alert in summary)
    assert list(map(without_text, by_cause(reworded))) == list(map(without_text, summary))
    of_lifetime = [
        list(map(without_text, merged_alerts(a, {}))) for a in (reworded, results.alerts)
    ]
    assert of_lifetime[0] == of_lifetime[1]
    assert marks(replace(results, alerts=reworded)) == marks(results)
    assert any(cell.startswith("T[") for _, cell in marks(results))


@pytest.mark.slow
def test_the_likeliest_slack_line_stands_for_the_others(results):
    slack = [alert for alert in results.alerts if alert.code == "slack_line"]
    (shown,) = by_cause(slack)
    assert min(alert.size for alert in slack) < 0.5 < 0.99 < shown.size


@pytest.mark.slow
def test_all_outputs_have_every_warning(results, tmp_path, monkeypatch):
    monkeypatch.setattr(variations, "HEADINGS", ())  # each would be solved with every sea
    fowtio.write_results(results, tmp_path, figures=False)
    write_explorer(results, tmp_path / "explorer.html")
    document = run_document(results)
    rows = openpyxl.load_workbook(tmp_path / "results.xlsx")["Notes"].values
    outputs = {
        "terminal": to_text(document, details=True).replace("│", " "),
        "report": html.unescape((tmp_path / "report.html").read_text("utf-8")),
        "explorer": (tmp_path / "explorer.html").read_text("utf-8"),
        "workbook": " ".join(str(cell) for row in rows for cell in row),
        "JSON": to_json(document),
    }
    warnings = [alert for alert in results.alerts if alert.severity != INFO]
    assert len(warnings) >= 4
    for name, text in outputs.items():
        words = " ".join(text.split())
        for alert in warnings:
            message = typeset_numbers(alert.message) if name == "report" else alert.message
            message = json.dumps(message)[1:-1] if name in ("explorer", "JSON") else message
            assert " ".join(message.split()) in words, name
    assert fowtio.load_results(tmp_path).alerts == results.alerts
