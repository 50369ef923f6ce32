"""A table with headings, units, cells and their places, from a text file or a workbook."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass
from textwrap import shorten

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.tables.cells import SPACES, UNSTORED, ambiguous_number, is_value, split
from fowtio.formats.tables.layout import SAMPLE, TableLayout
from fowtio.formats.tables.sheets import Sheet
from fowtio.formats.units import number_and_unit, unit_factor
from fowtio_model.reuse import cached_property

_DECIMAL_COMMA = re.compile(r",(?=\d+(?:[eEdD][-+]?\d+|[^\S\n]?[^\d\s.,].*)?$)", re.MULTILINE)
_THOUSANDS = re.compile(rf"(?<=\d)[{SPACES}](?=\d{{3}}\b)")
_THREE_DECIMALS = re.compile(r"(?:[-+]?\d+[.,]\d{3}(?:\n|\Z)){50,}+")
_AFTER_NUMBER = re.compile(r"\d\s?[^-+\d\s.,eEdD]|\d\s?de")
_WITHOUT_NUMBERS = str.maketrans("", "", "0123456789+-.,eE\n")  # ten times as fast as a search
_STATED_CODE = re.compile(
    r"(?i)(?:missing|fill|no)[ _]?(?:values?|data)[\s:=,;]+(-?\d+\.?\d*)(?!\S)"
)


@dataclass(frozen=True, eq=False, kw_only=True)
class CellTable:
    """The cells of a table. Its rows are split when they are first needed.

    Attributes
    ----------
    headings, names, units : tuple of str
        For each column, the heading as written, the same without its unit, and the unit.
    lines : list of int
        The line of each row, counted from 1.
    other_sheets : tuple of CellTable
        The beginnings of similar tables in the workbook, which are not read.
    unused_sheets : tuple of Sheet
        Its remaining sheets.
    """

    sheet: Sheet
    layout: TableLayout
    headings: tuple[str, ...]
    names: tuple[str, ...]
    units: tuple[str, ...]
    lines: list[int]
    other_sheets: tuple[CellTable, ...] = ()
    unused_sheets: tuple[Sheet, ...] = ()

    def error(self, line: int | None, expected: str, found: str, hint: str = "") -> FormatError:
        """Return an error at a line, by default at the headings."""
        line = line or self.layout.heading + 1
        return FormatError(self.sheet.path, line, expected, found, hint, sheet=self.sheet.name)

    def row(self, line: int) -> list[str]:
        """Return the cells of any line of the sheet."""
        return split(self.sheet.lines[line - 1], self.layout.separator)

    def columns(self, *, whole_rows: bool = True) -> list[Sequence[str]]:
        """Return the cells of each column. Unless rows must be whole, they may lack empty cells."""
        width = len(self.headings)
        usual_width = min((len(self.row(line)) for line in self.lines[:SAMPLE]), default=0)
        cells: list[str] = []  # of all rows; a list for each would keep the garbage collector busy
        for line in self.lines:
            if len(row := self.row(line)) != width:
                # A decimal comma moves the cells to the right, and the last one may be empty.
                is_shifted = self.layout.separator == "," and len(row) > max(width, usual_width)
                is_long = any(row[width - 1 if is_shifted else width :])
                if is_long or (len(row) < width and (whole_rows or self.layout.separator == " ")):
                    hint = "Write decimal points, and put a text with commas in quotation marks"
                    if self.layout.separator == " ":
                        hint = (
                            "Write - for none, quote a text with blanks, and put ! before a remark"
                        )
                    elif not is_long:
                        hint = ""
                    raise self.error(line, f"{width} columns", self.sheet.lines[line - 1], hint)
                row = (row + [""] * width)[:width]
            cells += row
        return [cells[k::width] for k in range(width)]

    def decimals(
        self, columns: Sequence[Sequence[str]], lines: Sequence[int] = (), *, small: bool = False
    ) -> list[list[str]]:
        """Return columns of numbers with decimal points. Other cells stay as they are.

        `lines` are those of their rows, if not the table's. Numbers that are known to be `small`
        have no separators of thousands.

        Raises
        ------
        FormatError
            A number may have a separator of thousands, or a formula has no value.
        """
        texts = ["\n".join(cells).replace("\N{MINUS SIGN}", "-") for cells in columns]
        texts = [_THOUSANDS.sub("", t) if any(s in t for s in SPACES) else t for t in texts]
        if ambiguous := not small and self._ambiguous(texts):
            hint = "Save it without thousands separators; if these are decimals, add a zero to one"
            expected = "one decimal sign throughout, and no separator of thousands"
            raise self.error(
                _line_of(ambiguous, columns, lines or self.lines), expected, ambiguous, hint
            )
        self.require_values(columns, lines)
        return [
            (_DECIMAL_COMMA.sub(".", text) if "," in text else text).split("\n")[: len(column)]
            for text, column in zip(texts, columns, strict=True)
        ]

    def in_one_unit(self, k: int, cells: Sequence[str]) -> tuple[Sequence[str], str]:
        """Return the cells of column `k` of a record without units, and the unit of them all.

        Raises
        ------
        FormatError
            Some cells have a unit, and the heading or another number has a different one.
        """
        unit = self.units[k]
        text = "\n".join(cells)
        if not (text.translate(_WITHOUT_NUMBERS) and _AFTER_NUMBER.search(text)):
            return cells, unit
        pairs = list(map(number_and_unit, cells))
        stated = unit.strip("-")
        unit = stated or next((own for _, own in pairs if own), unit)
        for line, cell, (digits, own) in zip(self.lines, cells, pairs, strict=True):
            is_same = unit_factor(own, unit) == 1 or (own == "°" and unit.startswith("deg"))
            if (own or not stated) and own != unit and not is_same and is_value(digits):
                raise self.error(line, f"one unit for {self.names[k]}", f"{unit} and {cell}")
        return [digits for digits, _ in pairs], unit

    def _ambiguous(self, texts: Sequence[str]) -> str | None:
        """Return a number that may have a separator of thousands, given the lines of columns."""
        # A long column that has three digits after a sign throughout shows its decimals.
        shown = [f"0{text[-4]}0" for text in texts if _THREE_DECIMALS.fullmatch(text)]
        cells = "\n".join([*texts, *shown])
        if self.sheet.name:  # its numbers have points, and no zero at the end of their decimals
            return ambiguous_number(re.sub(r"(?m)\.(?!\d\d0$)", "..", cells), ".")
        # Spreadsheets of any language write tabs. Programs that write records use points.
        by_separator = {";": ",", "\t": "" if self.layout.known else "."}
        return ambiguous_number(cells, by_separator.get(self.layout.separator, "."))

    def require_values(self, columns: Sequence[Sequence[str]], lines: Sequence[int] = ()) -> None:
        """Raise FormatError if some columns have a formula without a stored value."""
        if self.sheet.name and (line := _line_of(UNSTORED, columns, lines or self.lines)):
            hint = "Open the workbook in a spreadsheet program and save it, or write the value"
            raise self.error(line, "a value", "a formula without a stored value", hint)

    def plain_numbers(self) -> np.ndarray | None:
        """Return all cells (rows, columns) quickly, if they are plain numbers. Else return None."""
        rows = [self.sheet.lines[line - 1] for line in self.lines]
        separator = self.layout.separator
        if separator != ",":
            text = "\n".join(rows)
            if self._ambiguous([text.replace(separator, "\n").replace(" ", "\n")]):
                return None
            rows = rows if "." in text else text.replace(",", ".").split("\n")
        with suppress(ValueError):
            values = np.loadtxt(
                rows, delimiter=separator.strip(" ") or None, comments=None, ndmin=2
            )
            if values.shape[1] == len(self.headings) and not np.isinf(values).any():
                return values
        return None

    @property
    def title(self) -> str:
        """The words above the headings."""
        above = self.sheet.lines[: self.layout.heading]
        return " ".join(word for line in above for word in line.strip("#;,").split())

    @cached_property
    def stated_codes(self) -> list[float]:
        """The numbers that its title names as standing for a missing value."""
        return [float(code) for code in _STATED_CODE.findall(self.title)]

    @cached_property
    def left_out(self) -> list[int]:
        """The lines with comments and remarks below the headings and units."""
        below = np.arange(self.layout.start, len(self.sheet.lines)) + 1
        others = np.setdiff1d(below, self.lines, assume_unique=True)
        return [line for line in others.tolist() if any(self.row(line))]

    @property
    def worded_lines(self) -> list[int]:
        """The lines of the rows that do not begin with a digit, and so may be headings or units."""
        texts = self.sheet.lines
        return [line for line in self.lines if not texts[line - 1].lstrip()[:1].isdigit()]

    def omissions(self) -> list[str]:
        """Return what is not read although it looks like data, and what to do about it."""
        texts = []
        if others := [repr(table.sheet.name) for table in self.other_sheets]:
            texts.append(
                f"the similar tables on these sheets are not read: {listed(others)}. Copy their"
                f" rows into the sheet {self.sheet.name!r}, or hide them if they do not matter"
            )
        rows = [k for k in self.left_out if _is_struck_out(self.row(k), len(self.headings))]
        if rows:
            texts.append(
                f"the rows in lines {listed(rows)} are left out as comments. Put such a name in"
                " quotation marks, or confirm a comment by a blank after its sign"
            )
        return texts

    def notes(self) -> list[str]:
        """Return what else is not read, and what is assumed."""
        sheets = [f"{s.name!r}{' (hidden)' if s.is_hidden else ''}" for s in self.unused_sheets]
        found: dict[str, Collection[object]] = {
            "these sheets are not read": sheets,
            "these lines are left out as comments or remarks": self.left_out,
            "the value of merged cells holds for each of them": self.sheet.merged,
        }
        return [f"{text}: {listed(items)}" for text, items in found.items() if items]

    def describe(self, meanings: dict[int, str], rows: int | None = None) -> list[tuple[str, str]]:
        """Return labels and texts on how the table is read.

        `meanings` are those of the used columns, and `rows` the number of used rows, if not all.
        """
        rows = len(self.lines) if rows is None else rows
        used, unused = [], []
        for k, (name, unit) in enumerate(zip(self.names, self.units, strict=True)):
            if k in meanings:
                meaning = "" if meanings[k] in ("", name) else f" as {meanings[k]}"
                used.append(f"{name or k + 1}{f' [{unit}]' if unit else ''}{meaning}")
            elif name:
                unused.append(name)
        return [
            *([("sheet", self.sheet.name)] if self.sheet.name else []),
            ("columns", listed(used, 1000)),
            *([("unused columns", listed(unused, 1000))] if unused else []),
            ("table rows", f"{rows} used, {len(self.lines) + len(self.left_out) - rows} left out"),
        ]


def listed(items: Collection[object], width: int = 120) -> str:
    """Return the first of some items, with commas between them."""
    return shorten(", ".join(map(str, items)), width, placeholder=" …")


def _line_of(cell: str, columns: Sequence[Sequence[str]], lines: Sequence[int]) -> int | None:
    return min((lines[cells.index(cell)] for cells in columns if cell in cells), default=None)


def _is_struck_out(cells: list[str], width: int) -> bool:
    """Return whether a comment is a whole row, and may begin with a name such as #A."""
    return len(cells) == width > 1 and bool(re.match(r"[#%!]\w", cells[0])) and any(cells[1:])
