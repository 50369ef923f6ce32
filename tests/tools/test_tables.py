"""Scripts write the tables of the validation pages."""

import re
import subprocess
from importlib.util import find_spec

import pandas as pd
import pytest

import fowtio
from validation.tools import tables

GENERATED = re.compile(r"<!-- \w+: .*?<!-- end -->|<!-- written by.*", re.DOTALL)
NUMERIC_CELL = re.compile(r"\|\s*[-+−]?\d")


@pytest.mark.parametrize("page", sorted(tables.PAGES.glob("*.md")), ids=lambda page: page.stem)
def test_figures_in_tables_are_generated_and_have_a_version(page):
    text = page.read_text("utf-8")
    assert not NUMERIC_CELL.search(GENERATED.sub("", text))
    for block in GENERATED.findall(text):
        assert re.search(r"Measured with fowtio \d", block)
    for command in tables.commands_of(page):
        assert find_spec(command.split()[0])


def test_a_table_has_its_index_and_empty_cells(capsys):
    frame = pd.DataFrame({"σ": [-1.26, None]}, index=pd.Index(["fore-aft", "side"], name="load"))
    tables.print_table(frame)
    expected = ["| load | σ |", "| --- | ---: |", "| fore-aft | −1.3 |", "| side |  |", ""]
    assert capsys.readouterr().out.splitlines() == expected


def test_a_block_is_renewed_unless_its_command_fails(tmp_path):
    page = tmp_path / "page.md"
    page.write_text("<!-- output: calendar 2027 1 -->a<!-- end --><!-- output: no -->b<!-- end -->")
    tables.renew(page, "calendar 2027 1")
    with pytest.raises(subprocess.CalledProcessError):
        tables.renew(page, "no")
    text = page.read_text("utf-8")
    assert "January 2027" in text
    assert f"fowtio {fowtio.__version__}" in text
    assert text.endswith("-->b<!-- end -->")
