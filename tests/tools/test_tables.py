"""Scripts write the tables of the validation pages."""

import re
import subprocess
from importlib.util import find_spec

import pandas as pd
import pytest

import fowtio
from fowtio.errors import ModelError
from validation.tools import tables

GENERATED = re.compile(r"<!-- \w+: .*?<!-- end -->", re.DOTALL)
NUMERIC_CELL = re.compile(r"\|\s*[-+−]?\d")


@pytest.mark.parametrize("page", sorted(tables.PAGES.glob("*.md")), ids=lambda page: page.stem)
def test_figures_in_tables_are_generated_and_have_a_version(page):
    text = page.read_text("utf-8")
    assert not NUMERIC_CELL.search(GENERATED.sub("", text))
    found = tables.measured_tables([page])
    assert len(found) == len(GENERATED.findall(text))
    for table in found:
        if table.source == tables.OUTPUT:
            assert find_spec(table.name.split()[0])
        else:
            assert tables.tool_commands(table)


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


def block(label, version=fowtio.__version__):
    return f"<!-- {label} -->\n\n{tables.with_version('old', version)}\n\n<!-- end -->\n"


@pytest.fixture
def page(tmp_path, monkeypatch):
    """The only page of a manual, beside an empty README."""
    monkeypatch.setattr(tables, "ROOT", tmp_path)
    (tmp_path / "README.md").touch()
    (tmp_path / "docs").mkdir()
    return tmp_path / "docs/page.md"


@pytest.mark.parametrize(
    "version", ["0.1.0", f"0.1.0 and {fowtio.__version__}", f"{fowtio.__version__} and 99.0.0"]
)
def test_the_check_names_a_table_of_another_version(page, version):
    stored_hours = f"{fowtio.__version__}, against stored results of `fowtio simulate` from 0.1.0"
    unmeasured = "<!-- reference: entries -->\n<!-- end -->\n"
    page.write_text(unmeasured + block("output: a") + block("scorecard: pooled", stored_hours))
    tables.main(["--check"])
    (tables.ROOT / "README.md").write_text(block("bench: peers", version))
    with pytest.raises(
        SystemExit, match=re.escape(f":\n  README.md: 'bench: peers' ({version})\nR")
    ):
        tables.main(["--check"])


def test_stale_tables_are_renewed_although_one_fails(page):
    current = block("output: calendar 2027 2")
    page.write_text(block("output: no", "0.1") + block("output: calendar 2027 1", "0.1") + current)
    with pytest.raises(SystemExit, match=r"output: no$"):
        tables.main(["--stale"])
    assert [table.is_stale for table in tables.measured_tables([page])] == [True, False, False]
    assert page.read_text("utf-8").endswith(current)


def test_a_tool_runs_once_for_all_its_tables(page, monkeypatch):
    labels = "scorecard: pooled", "bench: peers", "scorecard: misses"
    page.write_text("".join(map(block, labels)))
    commands = []
    monkeypatch.setattr(subprocess, "run", lambda words, **_: commands.append(words))
    tables.main(["scorecard", "--hours"])
    assert [words[3] for words in commands] == ["score", "paired", "statistics", "blind"]
    assert commands[-1][-1] == "--simulate"


def test_an_unknown_table_is_an_error(page):
    page.write_text(block("bench: new"))
    with pytest.raises(SystemExit, match="'basin'"):
        tables.main(["basin"])
    with pytest.raises(ModelError, match="no command renews 'bench: new'"):
        tables.main([])
