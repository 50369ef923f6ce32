"""The lines of a text file or of the sheets of a workbook, which then look alike."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from xml.etree import ElementTree
from zipfile import ZipFile

from fowtio.formats.bounded import open_workbook, sheet_rows
from fowtio.formats.format import read_head
from fowtio.formats.tables.cells import UNSTORED, is_value
from fowtio.formats.text import read_lines
from fowtio.formats.units import is_unit
from fowtio.lazy import openpyxl

_OPEN_QUOTE = re.compile(r'(?:^|[\t;,|]) *"(?:[^"]|"")*+$')
_BREAK = re.compile(r"[\t\r\n]+")
_MAX_BREAKS = 100  # within a cell
_ROW_BYTES = 5000  # of XML, enough for a hundred columns
# In read-only mode, openpyxl does not show merged cells (ECMA-376).
_MERGED = re.compile(rb'mergeCell ref="([A-Z]+\d+:[A-Z]+\d+)"')
_DIGITS_AND_SUFFIX = re.compile(r"[0#?](,*)([^0#?]*)$")  # of a number format
_ZERO = re.compile(r"0([ %].*)?")
_EMPTY_TEXT = '""'  # the stored value of a formula
_SPACING = re.compile(r'[_*].|["\\$]')  # in a number format


@dataclass(frozen=True, kw_only=True)
class Sheet:
    """Lines of cells. A workbook has tabs between them, and a text file has no `name`.

    Attributes
    ----------
    length : int
        Number of rows that a workbook states, even if not all are in `lines`.
    merged : tuple of str
        Ranges whose value was repeated in each of their cells.
    notes : tuple of str
        The notes on the cells of its workbook.
    """

    path: Path
    lines: Sequence[str]
    name: str = ""
    is_hidden: bool = False
    length: int = 0
    merged: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()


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
        parts = (part for part in archive.namelist() if re.search(r"/comments?\d*\.xml$", part))
        comments = (
            ElementTree.fromstring(archive.read(part)).iterfind(".//{*}text") for part in parts
        )
        notes = tuple("".join(text.itertext()) for texts in comments for text in texts)
        sheets = []
        for sheet in (sheet for sheet in book.worksheets if name in ("", sheet.title)):
            length = sheet.max_row or 0
            with archive.open(sheet._worksheet_path) as file:
                xml = file.read(max_rows * _ROW_BYTES if max_rows else -1)
            rows = sheet_rows(path, sheet, _text, max_rows)
            if b"f>" in xml:  # without any formula, a second reading would only double the time
                rows = _with_unstored_formulas(path, sheet.title, rows, archive, max_rows)
            merged = tuple(_fill_merged(rows, xml))
            sheets.append(
                Sheet(
                    path=path,
                    lines=["\t".join(row) for row in rows],
                    name=sheet.title,
                    is_hidden=sheet.sheet_state != "visible",
                    length=max(length, len(rows)),
                    merged=merged,
                    notes=notes,
                )
            )
    return [sheet for sheet in sheets if sheet.lines]


def _text(cell: Any) -> str:
    """Return a cell as CSV would have it, with the unit that its number format shows."""
    value = cell.value
    if isinstance(value, str):
        text = _BREAK.sub(" ", value)
        return '"' + text.replace('"', '""') + '"' if '"' in text or text[:1] == "#" else text
    if value is None:
        return _EMPTY_TEXT if cell.data_type == "str" else ""
    form = cell.number_format.partition(";")[0] if cell.has_style else ""
    if not isinstance(value, (int, float)) or form in ("", "General"):
        return str(value)
    if "%" in re.sub(r'".*?"|\\.', "", form):  # Excel stores 14 % as 0.14
        return f"{100 * value:.15g}%"
    # Each comma behind the digits divides the shown number by a thousand.
    commas, suffix = (_DIGITS_AND_SUFFIX.findall(form.replace("General", "0")) or [("", "")])[0]
    unit = _SPACING.sub("", suffix).strip(" ()[]")
    return f"{value / 1000 ** len(commas):.15g} {unit}" if is_unit(unit) else str(value)


def _with_unstored_formulas(
    path: Path, name: str, rows: list[list[str]], archive: ZipFile, max_rows: int | None
) -> list[list[str]]:
    """Return the rows of a sheet with a mark in each formula that no spreadsheet has calculated."""
    with open_workbook(path, formulas=True) as book:
        marks = sheet_rows(
            path, book[name], lambda c: UNSTORED if c.data_type == "f" else _text(c), max_rows
        )
    places = [(i, k) for i, row in enumerate(marks) for k, c in enumerate(row) if c == UNSTORED]
    stored = {(i, k): "".join(rows[i][k : k + 1]) if i < len(rows) else "" for i, k in places}
    # XlsxWriter stores 0 for every formula, and asks the spreadsheet to calculate them.
    settings = ElementTree.fromstring(archive.read("xl/workbook.xml")).findall("{*}calcPr")
    is_uncalculated = any(item.get("fullCalcOnLoad") in ("1", "true") for item in settings)
    if not (is_uncalculated and all(_ZERO.fullmatch(text) for text in stored.values())):
        for (i, k), text in stored.items():
            marks[i][k] = text or UNSTORED
    return marks


def _fill_merged(rows: list[list[str]], xml: bytes) -> Iterator[str]:
    """Repeat the value of merged cells in each of them, and yield their ranges.

    Words are only repeated downwards, since those that span columns are titles. So is a number
    that has its row to itself.
    """
    unmerged = sum(map(len, rows))
    for place in map(bytes.decode, _MERGED.findall(xml)):
        left, top, right, bottom = openpyxl.utils.range_boundaries(place)
        block = rows[top - 1 : bottom]
        if not block or not (cells := block[0][left - 1 : right]) or not cells[0]:
            continue
        is_title = not is_value(cells[0]) or sum(map(bool, block[0])) == 1
        cells = cells[:1] * (1 if is_title else len(cells))
        if (unmerged := unmerged - len(cells) * len(block)) < 0:
            raise ValueError("merged cells that overlap")
        for row in block:
            row[left - 1 : left - 1 + len(cells)] = cells
        if len(cells) * len(block) > 1:
            yield place
