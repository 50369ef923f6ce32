"""The signs that a study file has lost its end or its load cases, although it is still valid."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from fowtio.alerts import WARNING, Alert
from fowtio.formats.text import read_lines, read_text
from fowtio.study.load_cases import LOAD_CASES
from fowtio.study.schemas.scanning import has_end
from fowtio.study.schemas.schema import Contents, Schema, TableSchema

_SECTION = re.compile(r"\s*-{3,}\s*\w")  # a rule with a title
_LOAD_CASES = re.compile(rf"\s*-{{3,}}\s*{LOAD_CASES.title}\b", re.IGNORECASE)
_LONG_RULE = "-" * 7  # begins the files that fowtio writes; the manual's short form has three


def loss_alerts(schema: Schema, contents: Contents) -> Iterator[Alert]:
    """Yield a warning if a study file seems to be cut short, or to have lost its load cases."""
    lines = read_lines(contents.path)
    if not has_end(lines) and (sign := _sign_of_cut(schema, contents, lines)):
        yield Alert(
            severity=WARNING,
            code="incomplete_study",
            message=f"Load cases or options may be missing, because {contents.path} seems to be cut"
            f" short at line {len(lines)}: it has no END line, {sign}.",
            remedy="Restore the rest of the file. If it is complete, add END as its last line.",
        )
    if line := _heading_without_cases(contents, lines):
        yield Alert(
            severity=WARNING,
            code="no_load_cases",
            message="The results may be for other conditions than you intend, because table"
            f" {LOAD_CASES.title} in {contents.path}, line {line}, has no rows.",
            remedy="Add the load cases, or delete the title and the headings of the table.",
        )


def still_water_alerts(path: Path, known: Sequence[Alert]) -> Iterator[Alert]:
    """Yield the warning of a study without deck and load cases, unless it is `known` already."""
    if not any(alert.code == "no_load_cases" for alert in known):
        yield Alert(
            severity=WARNING,
            code="no_load_cases",
            message=f"The water is still and the air is calm, because {path} has no load cases.",
            remedy=f"Add table {LOAD_CASES.title}.",
            states=("still",),
        )


def _sign_of_cut(schema: Schema, contents: Contents, lines: list[str]) -> str:
    """Return why a file without END is not just a short hand-written one; empty without a sign."""
    body = [line for line in lines[2:] if line.strip()]
    if lines[0].startswith(_LONG_RULE) and any(map(_SECTION.match, body)):
        return "although it has the layout of a file that ends with one"
    if body and _SECTION.match(body[-1]):
        return "and its last section is empty"

    last_key = max(contents.lines, key=lambda key: contents.lines[key] or 0, default=None)
    if not any(isinstance(i, TableSchema) and i.key == last_key for i in schema.items().values()):
        return ""  # a cut within a line "value Name" gives an error, or spares the value
    rows = contents.values[last_key or ""]
    if not rows:
        return "and its last table has no rows"
    stops_in_row = rows[-1]["line"] == len(lines) and not read_text(contents.path)[-1].isspace()
    return "and stops in a row of a table, perhaps within a number" if stops_in_row else ""


def _heading_without_cases(contents: Contents, lines: list[str]) -> int | None:
    """Return the line of the title or the headings of table LOAD CASES, if it has no rows."""
    if contents[LOAD_CASES.key]:
        return None
    if line := contents.lines.get(LOAD_CASES.key):
        states_count = lines[line - 1].split()[0] == "0"  # "0 NStates" is on purpose
        return None if states_count else line
    return next((k for k, text in enumerate(lines[2:], 3) if _LOAD_CASES.match(text)), None)
