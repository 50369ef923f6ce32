"""Workbooks (.xlsx) of tables and of plain numbers, one style for all."""

from __future__ import annotations

import io
import math
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import numpy as np
from xlsxwriter import Workbook
from xlsxwriter.format import Format
from xlsxwriter.worksheet import Worksheet

from fowtio.atomic import write_file
from fowtio.errors import OutputError
from fowtio.report.table import Table, excel_format

_WIDEST, _NUMBER_WIDTH = 60, 13  # characters of a column
_CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f]")
_HEADING = {"bold": True, "bg_color": "#DCE6F1", "text_wrap": True, "valign": "top"}


@dataclass(frozen=True, eq=False, kw_only=True)
class Numbers:
    """Content of a sheet that holds plain numbers below one row of headings.

    Attributes
    ----------
    headings : (c) sequence of str
        Headings with units.
    values : (n, c) array
        Numbers; not-a-number gives an empty cell.
    formats : (c) sequence of str
        Number formats of the columns.
    """

    headings: Sequence[str]
    values: np.ndarray
    formats: Sequence[str]


def write_workbook(
    path: str | Path, sheets: Sequence[tuple[str, Sequence[Table] | Numbers]], title: str = ""
) -> None:
    """Write named sheets as a workbook, completely or not at all; `title` heads the first sheet."""
    image = io.BytesIO()
    with Workbook(image, {"in_memory": True}) as book:
        # Cells with equal properties share one format.
        style = cache(lambda **properties: book.add_format(properties))
        for k, (name, content) in enumerate(sheets):
            sheet = book.add_worksheet(_sheet_name(name, list(book.sheetnames)))
            if isinstance(content, Numbers):
                _write_numbers(sheet, content, style)
            else:
                _write_tables(sheet, content, style, title if k == 0 else "")
    write_file(path, image.getvalue())


def _sheet_name(name: str, used: Sequence[str]) -> str:
    """Return a name that Excel accepts and that no other sheet has."""
    clean = re.sub(r"[\[\]:*?/\\']", "_", _CONTROL.sub("", name))[:31]
    out, k = clean, 2
    while out.lower() in (other.lower() for other in used):
        out, k = f"{clean[:27]} ({k})", k + 1
    return out


def _write_numbers(sheet: Worksheet, content: Numbers, style: Callable[..., Format]) -> None:
    """Write one row of headings and the numbers; `style` makes a format from its properties."""
    count = len(content.headings)
    sheet.set_column(0, count - 1, _NUMBER_WIDTH)
    sheet.freeze_panes(1, 1)
    _write_headings(sheet, 0, content.headings, [_NUMBER_WIDTH] * count, style(**_HEADING))
    formats = [style(num_format=text) for text in content.formats]
    for row, values in enumerate(np.asarray(content.values, dtype=float).tolist(), start=1):
        for column, value in enumerate(values):
            _write_cell(sheet, row, column, value, formats[column])


def _write_tables(
    sheet: Worksheet, tables: Sequence[Table], style: Callable[..., Format], title: str
) -> None:
    """Write tables below each other. The headings of a single table stay in view.

    `style` makes a cell format from its properties. A `title` takes the first two rows.
    """
    widths = _widths(tables)
    row = 2 if title else 0
    for k, width in enumerate(widths):
        sheet.set_column(k, k, width)
    frozen_rows = row + 2 if len(tables) == 1 else 0  # down to the table's title and headings
    sheet.freeze_panes(frozen_rows, col=1)
    _write_cell(sheet, 0, 0, title or None, style(bold=True, font_size=13))

    for table in tables:
        _write_cell(sheet, row, 0, table.title, style(bold=True))
        _write_headings(
            sheet, row + 1, [c.heading for c in table.columns], widths, style(**_HEADING)
        )
        row += 2
        for values in table.rows:
            for k, (value, column) in enumerate(zip(values, table.columns, strict=True)):
                number_format = excel_format(column, table.unit(values, k))
                _write_cell(sheet, row, k, value, style(num_format=number_format))
            row += 1
        _write_cell(sheet, row, 0, table.note or None, style())
        row += 2 if table.note else 1


def _write_headings(
    sheet: Worksheet, row: int, headings: Sequence[str], widths: Sequence[float], style: Format
) -> None:
    """Write a row that is high enough for its longest wrapped heading."""
    lines = [math.ceil(1.05 * len(text) / widths[k]) for k, text in enumerate(headings)]
    sheet.set_row(row, 15 * max([1, *lines]))
    for k, text in enumerate(headings):
        _write_cell(sheet, row, k, text, style)


def _write_cell(
    sheet: Worksheet, row: int, column: int, value: str | float | None, style: Format
) -> None:
    """Write a text, which never becomes a formula, link or markup, or a finite number."""
    if isinstance(value, str):
        text = _CONTROL.sub("", value)
        # XlsxWriter would take this for rich-text XML and not escape it, so a blank is appended.
        markup = text.endswith("</r>")
        status = sheet.write_string(row, column, f"{text} " if markup else text, style)
    elif value is not None and math.isfinite(value):
        status = sheet.write_number(row, column, float(value), style)
    else:
        return
    if status == -1:  # XlsxWriter's code for a cell outside the sheet
        raise OutputError(
            f"sheet {sheet.name!r} exceeds the 1,048,576 rows or 16,384 columns of a workbook; "
            "use fewer load cases, headings or frequencies"
        )


def _widths(tables: Sequence[Table]) -> list[float]:
    """Return column widths: the longest text of each column, headings broken over two lines."""
    widths = [0.0] * max(len(t.columns) for t in tables)
    for table in tables:
        texts = table.text()
        for k, column in enumerate(table.columns):
            words = [len(word) for word in column.heading.split()]
            cells = [len(row[k]) for row in texts]
            widths[k] = max(widths[k], len(column.heading) / 2, *words, *cells)
    return [min(width + 2.5, _WIDEST) for width in widths]
