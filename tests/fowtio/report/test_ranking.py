"""The order of alerts, one alert for each cause, the marks in tables, and the one screen."""

import json
from dataclasses import replace

import pytest

from fowtio.alerts import _CONSEQUENCES, ERROR, INFO, WARNING, Alert, by_cause, severity_of
from fowtio.report.document import Document, Section
from fowtio.report.html import to_html
from fowtio.report.serialise import to_json
from fowtio.report.table import Table, columns, damping_cell, marked
from fowtio.report.terminal import to_text


def alert(code, *states, severity=WARNING, effect=None, message=""):
    text = message or f"{code} in {states}."
    return Alert(severity=severity, code=code, message=text, states=states, effect=effect)


def codes(alerts):
    return [a.code for a in alerts]


def test_a_warning_begins_at_ten_per_cent():
    assert (severity_of(0.09), severity_of(0.11)) == (INFO, WARNING)


def test_errors_come_first_then_instabilities_then_large_effects():
    ranked = [
        alert("mass", severity=ERROR),
        alert("damping", "a"),
        alert("no_aerodynamics", effect=1.0),
        alert("not_modelled"),
        alert("haskind", effect=0.2),
    ]
    assert by_cause([alert("deck", severity=INFO), *ranked[::-1]]) == ranked


def test_the_worst_load_case_stands_for_the_others_and_json_keeps_them():
    small = alert("light_damping", "a", effect=0.2, message="NcIMUTAys in 'a' (8 m/s).")
    large = alert("light_damping", "b", effect=0.4, message="PtfmYaw in 'b' (parked).")
    (shown,) = json.loads(to_json(Document(alerts=[small, large])))["alerts"]
    assert (shown["effect"], sorted(shown["states"])) == (0.4, ["a", "b"])
    assert [related["message"] for related in shown["related"]] == [small.message]


def test_consequences_follow_their_cause_in_its_load_cases_only():
    chain = [alert("air_gap", "a"), alert("large_motion", "a"), alert("offset", "a")]
    cause, other = by_cause([*chain, alert("slack_line", "b")])
    assert (cause.code, other.code) == ("offset", "slack_line")
    assert codes(cause.related) == ["air_gap", "large_motion"]


def test_an_error_never_hides_behind_a_warning():
    alerts = [alert("large_motion", "a", severity=ERROR), alert("sea", "a")]
    assert by_cause(alerts) == alerts


def test_causes_have_no_cycle():
    assert by_cause([alert(code) for code in _CONSEQUENCES])


def test_marks_of_load_cases_channels_and_negative_damping():
    alerts = [replace(alert("x", "b"), channels=("T[1]",)), alert("y", "a", severity=INFO)]
    rows = (("a", damping_cell(-0.1)), ("b", damping_cell(0.02)))
    cases = Table(name="t", title="", columns=columns("Load case | Pitch [%]"), rows=rows)
    assert marked(cases, alerts).text() == [["a", "▲ −10.00"], ["b ▲", "2.00"]]
    channels = Table(name="t", title="", columns=columns("Channel"), rows=(("T[1]",), ("T[2]",)))
    assert marked(replace(channels, case="b"), alerts).column("Channel") == ["T[1] ▲", "T[2]"]
    assert marked(replace(channels, case="a"), alerts).rows == channels.rows


@pytest.fixture
def long_document():
    rows = tuple((f"case{k}", 9999.123 if k == 70 else 12.3456) for k in range(100))
    table = Table(name="t", title="T", columns=columns("Load case | Offset [m]"), rows=rows)
    alerts = [alert("x", "case90"), *(alert("z" * k, "other") for k in range(1, 40))]
    note = alert("deck", severity=INFO, message="A remark.")
    return Document(alerts=[*alerts, note], summary=[table] * 3, details=["More."])


@pytest.mark.extended
def test_one_screen_keeps_marked_rows_and_the_largest_values(long_document, monkeypatch):
    monkeypatch.setenv("COLUMNS", "120")
    text = to_text(long_document)
    assert len(text.splitlines()) <= 45
    assert all(word in text for word in ("case90 ▲", "case70", "12.35", "1 note", "more alerts"))
    assert not any(word in text for word in ("A remark.", "More.", "12.346"))


def test_one_screen_names_the_alerts_that_it_omits():
    many = [alert("x", message="z" * k) for k in range(1, 40)]
    text = to_text(Document(alerts=[*many, alert("no_blade_data")]))
    assert "more alerts (--details): x, no_blade_data" in text


def test_details_and_the_report_have_everything(long_document):
    text = to_text(long_document, details=True)
    assert all(word in text for word in ("case99", "A remark.", "More.", "12.346", "z" * 39))
    sections = [Section("S", long_document.summary)]
    assert "case90\xa0▲" in to_html(replace(long_document, sections=sections), {}, {})
