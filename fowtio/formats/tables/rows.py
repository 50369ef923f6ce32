"""Which lines below the headings of a table are its rows."""

from __future__ import annotations

import re
from collections.abc import Sequence

from fowtio.formats.tables.cells import is_value, split
from fowtio.formats.tables.layout import COMMENT, REMARK, SAMPLE, TableLayout

TWO_NUMBERS = re.compile(r"\d[\s,;|]+[-+.]?\d")
_NO_NAME = re.compile(r"\d[\d\W]*")
RULE = re.compile(r'[\s"]*[-=*_~]{3,}(?:.*[-=*_~]{3}|\D*)\W*|[-\s,;|"]+')
_WORDS = re.compile(r"(?>\s*(?:\w+-)?[^\W\d_]+[:,.]?(?!\S))++\s*")


def data_lines(lines: Sequence[str], layout: TableLayout) -> list[int]:
    """Return the lines of the rows, without empty ones, comments, rules and subheadings."""
    separator, width = layout.separator, len(layout.headings)
    # "#2" is a name among names, but the comment of a row among numbers or dates.
    first_cells = [split(lines[k], separator)[:1] for k in layout.rows[:SAMPLE]]
    has_names = layout.known and not any(_NO_NAME.fullmatch("".join(c)) for c in first_cells)
    # Most rows of a long table begin and end with a digit, and need no closer look.
    ends = ((k, lines[k].strip('\t ,;|:"')) for k in layout.rows)
    doubtful = [k for k, text in ends if not (text[:1].isdigit() and text[-1:].isdigit())]

    def is_row(line: str) -> bool:
        if line.startswith(COMMENT):
            is_name = (
                has_names
                and re.match(r"#\d+[a-z]?(?![\w.])|[%!](?! )", line)
                and TWO_NUMBERS.search(line)
            )
            return bool(is_name) and len(split(line, separator)) >= width
        if RULE.fullmatch(line):
            return False
        if TWO_NUMBERS.search(line):
            return True
        filled = list(filter(None, split(line, separator)))
        if separator == " " and len(filled) != width and is_subheading(line):
            return False
        is_remark = len(filled) == 1 < width and (REMARK.match(filled[0]) or is_subheading(*filled))
        return bool(filled) and not is_remark

    remarks = {k for k in doubtful if not is_row(lines[k])}
    return [k + 1 for k in layout.rows if k not in remarks]


def is_subheading(text: str) -> bool:
    """Return whether a text has nothing but words, such as "50-year storms:"."""
    return bool(_WORDS.fullmatch(text[:200])) and not any(map(is_value, text.split()))
