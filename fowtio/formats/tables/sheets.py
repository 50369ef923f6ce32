"""The lines of a text file or of the sheets of a workbook, which then look alike."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any
from zipfile import ZipFile

from fowtio.formats.bounded import open_workbook, sheet_rows
from fowtio.formats.format import read_head
from fowtio.formats.tables.cells import UNSTORED, is_value
from fowtio.formats.text import read_lines
from fowtio.lazy import openpyxl

_OPEN_QUOTE = re.compile(r'(?:^|[\t;,|]) *"(?:[^"]|"")*+$')
_BREAK = re.compile(r"[\t\r\n]+")
_MAX_BREAKS = 100  # within a cell
_ROW_BYTES = 5000  # of XML, enough for a hundred columns
# In read-only mode, openpyxl shows neither merged cells nor formulas beside the values (ECMA-376).
_MERGED = re.compile(rb'mergeCell ref="([A-Z]+\d+:[A-Z]+\d+)"')
_FORMULA = re.compile(rb'<c r="([A-Z]+\d+)"([^<>]*)>\s*<f[^<>]*(?:/>|>[^<]*</f>)\s*(?:<v>([^<]*))?')


@dataclass(frozen=True, kw_only=True)
class Sheet:
    """Lines of cells. A workbook has tabs between them, and a text file has no `name`.

    Attributes
    ----------
    length : int
        Number of rows that a workbook states, even if not all are in `lines`.
    merged : tuple of str
        Ranges whose value was repeated in each of their cells.
    """

    path: Path
    lines: Sequence[str]
    name: str = ""
    is_hidden: bool = False
    length: int = 0
    merged: tuple[str, ...] = ()


def is_workbook(path: Path) -> bool:
    """Return whether a file is a zip archive, as workbooks are, or has their suffix."""
    return path.suffix.lower() in (".xlsx", ".xlsm") or read_head(path).startswith(b"PK\x03\x04")


def text_sheet(path: Path, lines: Sequence[str] | None = None) -> Sheet:
    """Return a text file, or some `lines` of it, with each row in the line where it begins."""
    lines = list(read_lines(path) if lines is None else lines)
    # A quoted cell may contain line breaks (RFC 4180).
    for start in [k for k, line in enumerate(lines) if '"' in line and line.count('"') % 2]:
        following = range(start + 1, min(start + _MAX_BREAKS, len(lines)))
        end = next((k for k in following if lines[k].count('"') % 2), start)
        # Ditto marks open a quotation in each of their rows.
        if _OPEN_QUOTE.search(lines[start]) and not _OPEN_QUOTE.search(f"x{lines[end]}"):
            lines[start : end + 1] = [" ".join(lines[start : end + 1])] + [""] * (end - start)
    return Sheet(path=path, lines=lines)


def workbook_sheets(path: Path, name: str = "", max_rows: int | None = None) -> list[Sheet]:
    """Return the sheets of a workbook that have any values, or only that of a `name`."""
    with open_workbook(path) as book, ZipFile(path) as archive:
        # XlsxWriter stores 0 for every formula, and asks the spreadsheet to calculate them.
        is_uncalculated = b'fullCalcOnLoad="1"' in archive.read("xl/workbook.xml")
        sheets = []
        for sheet in (sheet for sheet in book.worksheets if name in ("", sheet.title)):
            length = sheet.max_row or 0
            with archive.open(sheet._worksheet_path) as file:
                xml = file.read(max_rows * _ROW_BYTES if max_rows else -1)
            text_of = partial(_text, _unstored(xml, is_uncalculated=is_uncalculated))
            rows = sheet_rows(path, sheet, text_of, max_rows)
            merged = tuple(_fill_merged(rows, xml))
            sheets.append(
                Sheet(
                    path=path,
                    lines=["\t".join(row) for row in rows],
                    name=sheet.title,
                    is_hidden=sheet.sheet_state != "visible",
                    length=max(length, len(rows)),
                    merged=merged,
                )
            )
    return [sheet for sheet in sheets if sheet.lines]


def _text(unstored: set[str], cell: Any) -> str:
    """Return a cell as CSV would have it. Excel stores 14 % as 0.14 with a per cent format."""
    value = cell.value
    if not value and getattr(cell, "coordinate", "") in unstored:
        return UNSTORED
    if isinstance(value, str):
        text = _BREAK.sub(" ", value)
        return '"' + text.replace('"', '""') + '"' if '"' in text or text[:1] == "#" else text
    if isinstance(value, (int, float)) and cell.has_style and "%" in (form := cell.number_format):
        return f"{100 * value:.15g}%" if "%" in re.sub(r'".*?"|\\.', "", form) else str(value)
    return "" if value is None else str(value)


def _unstored(xml: bytes, *, is_uncalculated: bool) -> set[str]:
    """Return the places of the formulas that no spreadsheet has calculated."""
    formulas = _FORMULA.findall(xml) if b"<f" in xml else []
    has_only_zeros = is_uncalculated and all(value == b"0" for _, _, value in formulas)
    return {
        place.decode()
        for place, attributes, value in formulas
        if has_only_zeros or not (value or b't="str"' in attributes)  # a text may be empty
    }


def _fill_merged(rows: list[list[str]], xml: bytes) -> Iterator[str]:
    """Repeat the value of merged cells in each of them, and yield their ranges.

    Words are only repeated downwards, since those that span columns are titles.
    """
    unmerged = sum(map(len, rows))
    for place in map(bytes.decode, _MERGED.findall(xml)):
        left, top, right, bottom = openpyxl.utils.range_boundaries(place)
        block = rows[top - 1 : bottom]
        if not block or not (cells := block[0][left - 1 : right]) or not cells[0]:
            continue
        cells = cells[:1] * (len(cells) if is_value(cells[0]) else 1)
        if (unmerged := unmerged - len(cells) * len(block)) < 0:
            raise ValueError("merged cells that overlap")
        for row in block:
            row[left - 1 : left - 1 + len(cells)] = cells
        if len(cells) * len(block) > 1:
            yield place
