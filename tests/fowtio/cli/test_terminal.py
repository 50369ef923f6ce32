"""What people read on a terminal: widths, help, examples, version."""

from __future__ import annotations

import shlex
import textwrap
from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st
from typer.main import get_command

from fowtio import __version__
from fowtio.alerts import WARNING, Alert
from fowtio.cli import app
from fowtio.report.document import Document
from fowtio.report.table import Column, Table, columns
from fowtio.report.terminal import print_document, to_text
from fowtio.results.report import check_and_modes as operating_points
from fowtio.results.report.run import run_document


def commands():
    """Return every command by what is typed after fowtio."""
    found = {}
    for name, command in get_command(app).commands.items():
        inner = getattr(command, "commands", None)
        found |= {f"{name} {n}": c for n, c in inner.items()} if inner else {name: command}
    return {name: command for name, command in found.items() if not command.hidden}


@pytest.mark.parametrize("name", commands())
@pytest.mark.extended
def test_examples_are_valid(name):
    """Each example names its command and has no unknown option."""
    lines = [
        line.strip() for line in commands()[name].epilog.splitlines() if line.startswith("  fowtio")
    ]
    assert lines
    for line in lines:
        words = shlex.split(line)[1:]
        assert " ".join(words[: len(name.split())]) == name
        commands()[name].make_context(name, words[len(name.split()) :])


def test_help_has_whole_summaries(cli, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")
    text = cli("--help").out
    assert "..." not in text.replace("[ARGS]...", "")
    assert all(f"\n  {name.split()[0]} " in text for name in commands())


def test_version(cli):
    assert cli("--version").out == f"fowtio {__version__}\n"


@pytest.mark.parametrize("width", [80, 100, 120])
@pytest.mark.extended
def test_results_fit_the_terminal(oc4, oc4_results, width, monkeypatch, capsys):
    monkeypatch.setenv("COLUMNS", str(width))
    alert = Alert(severity=WARNING, code="trial", message="word " * 60, states=("storm",))
    results = oc4_results.with_alerts([alert])
    print_document(run_document(results))
    print_document(operating_points.check_document(oc4))
    lines = capsys.readouterr().out.splitlines()
    assert max(map(len, lines)) <= width
    assert max(map(len, lines)) > 0.9 * width  # the room is used


WORD = st.text("abcdefg", min_size=1, max_size=9)
TEXT = st.lists(WORD, min_size=1, max_size=6).map(" ".join)
NUMBER = st.floats(-1e6, 1e6).map(lambda x: round(x, 2))


@st.composite
def tables(draw):
    """Return a table with texts first and numbers after them."""
    texts, numbers, rows = (draw(st.integers(1, n)) for n in (3, 12, 4))
    cells = st.tuples(*[TEXT] * texts, *[NUMBER] * numbers)
    names = draw(st.lists(TEXT, min_size=texts + numbers, max_size=texts + numbers))
    units = [""] * texts + ["m"] * numbers
    return Table(
        name="trial",
        title="Trial",
        columns=tuple(Column(name=n, unit=u) for n, u in zip(names, units, strict=True)),
        rows=tuple(draw(st.lists(cells, min_size=rows, max_size=rows))),
    )


@given(tables(), st.sampled_from([80, 100, 120]))
@pytest.mark.slow
def test_any_table_fits_and_loses_nothing(table, width):
    text = table.fitted(width)
    assert max(map(len, text.splitlines())) <= width
    words = text.split()
    for row in table.text():
        for cell in row:
            assert set(cell.split()) <= set(words)
    # as wide as needed, it is the table in one block
    assert table.fitted(10_000) == str(table)
    assert textwrap.dedent(str(table)).count("─\n") == 1


def test_a_verdict_is_printed_whole_beyond_one_screen():
    rows = tuple((f"criterion {number}",) for number in range(60))
    table = Table(name="verdict", title="Verdict", columns=columns("Name"), rows=rows)
    assert to_text(Document(summary=[table])).count("criterion") < 45
    assert to_text(Document(summary=[replace(table, whole=True)])).count("criterion") == 60


@pytest.mark.parametrize("name", commands())
def test_no_list_of_options_is_long(cli, name):
    sections = cli(name, "--help").out.split("\n\n")
    assert max(section.count("\n  -") for section in sections) <= 13


def test_the_manual_has_the_options_that_the_help_leaves_out():
    manual = (Path(__file__).parents[3] / "docs/how-to/design_loads.md").read_text("utf-8")
    options = [p for p in commands()["loads"].params if p.param_type_name == "option"]
    hidden = [p.opts[0] for p in options if p.hidden]
    assert len(options) - len(hidden) <= 20
    assert [option for option in hidden if f"`{option}`" not in manual] == []
