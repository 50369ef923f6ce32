"""The notation for edits of an input file; validation/differential/README.md describes it."""

from __future__ import annotations

import re
from itertools import takewhile
from pathlib import Path

from fowtio.formats.openfast.edit import set_table, set_values
from fowtio.formats.openfast.input import input_of_lines, is_rule

Value = str | float | list[str] | dict[str, str]


def edited(text: str, name: str, value: Value) -> str:
    """Return the text of an input file after one edit.

    Raises
    ------
    KeyError
        The file has no such input, column or text.
    """
    if isinstance(value, dict):
        for old, new in value.items():
            text, count = re.subn(old, new, text, flags=re.MULTILINE)
            if not count:
                raise KeyError(old)
        return text
    if isinstance(value, list):
        return set_table(text, name, value)
    if "! PC_GS_KP" in text:  # ROSCO finds its inputs by name, so they can be appended
        return re.sub(rf"(?m)^.*! {name}\b.*\n", "", text) + f"{value}   ! {name}\n"
    if name.endswith("(*)"):
        return set_values(text, {name.replace("*", blade): str(value) for blade in "123"})
    lines = text.split("\n")
    if not (cells := _cells(lines, name)):
        return set_values(text, {name: str(value)})
    for row, column in cells:
        words = lines[row].split()
        new, _, factor = str(value).partition("*")
        words[column] = new or f"{float(words[column]) * float(factor):g}"
        lines[row] = "  ".join(words)
    return "\n".join(lines)


def _cells(lines: list[str], name: str) -> list[tuple[int, int]]:
    """Return the line and word indices of `Matrix[i,j]`, `Column[i]` or `Column`."""
    name, *indices = re.split(r"[\[,]", name.removesuffix("]"))
    index = [int(i) - 1 for i in indices]
    if len(index) == 2:
        return [(input_of_lines(Path(), lines).line(name) - 1 + index[0], index[1])]
    cells = []
    for k, line in enumerate(lines[:-1]):
        if lines[k + 1].lstrip().startswith("(") and name in line.split():
            rows = takewhile(lambda row: row.strip() and not is_rule(row), lines[k + 2 :])
            cells += [(row, line.split().index(name)) for row, _ in enumerate(rows, k + 2)]
    return [cells[index[0]]] if index and cells else cells
