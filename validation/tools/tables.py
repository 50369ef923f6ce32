"""Write the output of scripts into the validation pages, with the version that produced it.

    python -m validation.tools.tables [TEXT ...]

A block from `<!-- output: MODULE ARGUMENTS -->` to `<!-- end -->` receives the Markdown that
`python -m MODULE ARGUMENTS` prints. A text selects the commands that contain it; all take hours.
"""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pandas as pd

from fowtio import __version__
from fowtio.atomic import write_file
from fowtio.errors import ModelError

ROOT = Path(__file__).resolve().parents[2]
PAGES = ROOT / "docs" / "validation"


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


def commands_of(page: Path) -> list[str]:
    """Return the modules, with their arguments, whose output a page shows."""
    return re.findall(r"<!-- output: (.+?) -->", page.read_text("utf-8"))


def renew(page: Path, command: str) -> None:
    """Run a command, and write its output into a page, which stays unchanged if it fails."""
    arguments = [sys.executable, "-X", "utf8", "-m", *command.split()]
    output = subprocess.check_output(arguments, cwd=ROOT, encoding="utf-8")
    content = f"{with_version(output)} To repeat it, run `python -m {command}`."
    write_file(page, replace_block(page.read_text("utf-8"), command, content, "output"))


def main(*texts: str) -> None:
    """Renew the blocks whose commands contain one of the texts, by default all."""
    blocks = [(page, command) for page in PAGES.glob("*.md") for command in commands_of(page)]
    for text in texts or [""]:
        selected = [(page, command) for page, command in sorted(blocks) if text in command]
        if not selected:
            sys.exit(f"error: no command of the validation pages contains {text!r}.")
        for page, command in selected:
            print(f"{page.name}: {command}", flush=True)
            renew(page, command)


if __name__ == "__main__":
    main(*sys.argv[1:])
