"""Renew the measured tables of the manual, or check that this version of fowtio measured them.

    python -m validation.tools.tables [--stale | --check] [--hours] [TEXT ...]

A table stands between `<!-- SOURCE: NAME -->` and `<!-- end -->`. If its source is `output`, it is
the Markdown that `python -m NAME` prints. Any other source is a tool that writes its own tables.
"""

from __future__ import annotations

import argparse
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

import pandas as pd

from fowtio import __version__
from fowtio.atomic import write_file
from fowtio.errors import ModelError

ROOT = Path(__file__).resolve().parents[2]
PAGES = ROOT / "docs" / "validation"
OUTPUT = "output"
_SCORECARD = "-m validation.tools.scorecard"
_BLOCK = re.compile(r"<!-- (\w+): ([^\n]+?) -->(.*?)<!-- end -->", re.DOTALL)
_VERSION = r"\d[\w.+]*\w"
_MEASURED = re.compile(rf"Measured with fowtio ({_VERSION}(?: and {_VERSION})*)")


@dataclass(frozen=True)
class MeasuredTable:
    """A generated block of a page, and the versions of fowtio that gave its figures."""

    page: Path
    source: str
    name: str
    version: str

    @property
    def label(self) -> str:
        """The text of the comment that starts the block."""
        return f"{self.source}: {self.name}"

    @property
    def is_stale(self) -> bool:
        """Whether any of its figures comes from another version."""
        return self.version != __version__


def measured_tables(pages: Iterable[Path]) -> list[MeasuredTable]:
    """Return the blocks of some pages that state a version."""
    return [
        MeasuredTable(page, source, name, measured[1])
        for page in pages
        for source, name, content in _BLOCK.findall(page.read_text("utf-8"))
        if (measured := _MEASURED.search(content))
    ]


def tool_commands(table: MeasuredTable, *, hours: bool = False) -> tuple[str, ...]:
    """Return the arguments of Python with which a tool renews a table, with its other tables.

    `hours` also repeats the stored hours of `simulate`, which are references of the scorecard.
    """
    match table.source, table.name:
        case "scorecard", _:
            return (
                f"{_SCORECARD} score --accept --baseline validation/scorecard/baseline.csv",
                f"{_SCORECARD} paired --accept",
                f"{_SCORECARD} statistics --accept{' --hours 12' if hours else ''}",
                f"{_SCORECARD} blind{' --simulate' if hours else ''}",
            )
        case "differential", _:
            return ("-m validation.tools.differential compare --accept",)
        case "bench", "peers":
            return ("benchmarks/bench_peers.py --accept",)
        case "bench", "common jobs":
            return ("benchmarks/speed.py --accept",)
    raise ModelError(f"{table.page}: no command renews '{table.label}'; add one to {__file__}")


def print_table(frame: pd.DataFrame, decimals: int = 1) -> None:
    """Print a table with its index as Markdown. A missing value leaves its cell empty."""

    def cell(value: object) -> str:
        if not isinstance(value, float):
            return str(value)
        return "" if pd.isna(value) else f"{value:z.{decimals}f}".replace("-", "−")

    headings = [*(name or "" for name in frame.index.names), *frame.columns]
    rule = ["---"] * frame.index.nlevels + ["---:"] * frame.shape[1]
    for row in (headings, rule, *frame.reset_index().itertuples(index=False)):
        print(f"| {' | '.join(map(cell, row))} |")
    print(flush=True)


def with_version(content: str, version: str = __version__) -> str:
    """Return generated text, followed by the version of fowtio that gave its figures."""
    return f"{content.strip()}\n\nMeasured with fowtio {version}."


def replace_block(page: str, name: str, content: str, command: str) -> str:
    """Replace a generated part of a page; raise ModelError unless it occurs once."""
    start, end = f"<!-- {command}: {name} -->", "<!-- end -->"
    block = f"{start}\n\n{content}\n\n{end}"
    page, count = re.subn(f"{re.escape(start)}.*?{end}", lambda _: block, page, flags=re.DOTALL)
    if count != 1:
        raise ModelError(f"expected one block from {start} to {end} in the documentation")
    return page


def renew(page: Path, command: str) -> None:
    """Run a command, and write its output into a page, which stays unchanged if it fails."""
    arguments = [sys.executable, "-X", "utf8", "-m", *command.split()]
    output = subprocess.check_output(arguments, cwd=ROOT, encoding="utf-8")
    content = f"{with_version(output)} To repeat it, run `python -m {command}`."
    write_file(page, replace_block(page.read_text("utf-8"), command, content, "output"))


def renew_tables(tables: Sequence[MeasuredTable], *, hours: bool = False) -> list[str]:
    """Renew tables one after the other, and return the labels of those whose commands failed."""
    failed, done = [], set()
    for table in tables:
        commands = () if table.source == OUTPUT else tool_commands(table, hours=hours)
        if commands in done:
            continue
        print(f"Renewing {table.label}", flush=True)
        try:
            if table.source == OUTPUT:
                renew(table.page, table.name)
            else:
                done.add(commands)
                for command in commands:
                    subprocess.run([sys.executable, *command.split()], cwd=ROOT, check=True)
        except subprocess.CalledProcessError:
            failed.append(table.label)
    return failed


def main(arguments: Sequence[str] | None = None) -> None:
    """Renew or check the tables that the arguments select, by default all."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("texts", nargs="*", metavar="TEXT", help="part of 'SOURCE: NAME'")
    parser.add_argument("--check", action="store_true", help="fail for a table of another version")
    parser.add_argument("--stale", action="store_true", help="renew only such tables")
    parser.add_argument("--hours", action="store_true", help="repeat the stored hours of simulate")
    options = parser.parse_args(arguments)

    tables = measured_tables([*sorted((ROOT / "docs").rglob("*.md")), ROOT / "README.md"])
    for text in options.texts:
        if not any(text in table.label for table in tables):
            sys.exit(f"error: no table of the manual has {text!r} in its name.")
    tables = [t for t in tables if any(text in t.label for text in options.texts or [""])]
    stale = [table for table in tables if table.is_stale]
    if options.check:
        lines = [f"  {t.page.relative_to(ROOT)}: '{t.label}' ({t.version})\n" for t in stale]
        if lines:
            sys.exit(
                f"error: These tables were not measured with fowtio {__version__}:\n"
                f"{''.join(lines)}Renew them with make tables STALE=1."
            )
    elif failed := renew_tables(stale if options.stale else tables, hours=options.hours):
        sys.exit(f"error: The commands of these tables failed; see above: {', '.join(failed)}")


if __name__ == "__main__":
    os.environ["OPENBLAS_NUM_THREADS"] = "1"  # of the commands, as in `make scorecard`
    main()
