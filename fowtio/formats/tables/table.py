"""A table with headings, units, cells and their places, from a text file or a workbook."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from textwrap import shorten

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.csv_file import from_cell
from fowtio.formats.format import head_lines
from fowtio.formats.tables.cells import REMARKS, SPACES, UNSTORED, ambiguous_number, is_value, split
from fowtio.formats.tables.layout import (
    COMMENT,
    SAMPLE,
    SEPARATORS,
    TableLayout,
    by_headings,
    by_numbers,
    heading_cells,
    unit_cells,
)
from fowtio.formats.tables.rows import TWO_NUMBERS, data_lines
from fowtio.formats.tables.sheets import Sheet, is_workbook, text_sheet, workbook_sheets
from fowtio.formats.tables.stated_units import Mention, UnitConflict, mentions, stated_unit
from fowtio.formats.units import UnitOf, is_unit, number_and_unit, split_unit, unit_factor
from fowtio_model.reuse import cached_property

_DECIMAL_COMMA = re.compile(r",(?=\d+(?:[eEdD][-+]?\d+|[^\S\n]?[^\d\s.,].*)?$)", re.MULTILINE)
_THOUSANDS = re.compile(rf"(?<=\d)[{SPACES}](?=\d{{3}}\b)")
_THREE_DECIMALS = re.compile(r"(?:[-+]?\d+[.,]\d{3}(?:\n|\Z)){50,}+")
_AFTER_NUMBER = re.compile(r"\d\s?[^-+\d\s.,eEdD]|\d\s?de")
_WITHOUT_NUMBERS = str.maketrans("", "", "0123456789+-.,eE\n")  # ten times as fast as a search
_STATED_CODE = re.compile(
    r"(?i)(?:missing|fill|no)[ _]?(?:values?|data)[\s:=,;]+(-?\d+\.?\d*)(?!\S)"
)
_MOST_TEXTS = 2000  # titles and comments in which units are sought
MeaningOf = Callable[[str], object]
"""Returns one value for all names of the same quantity."""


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


def read_table(
    path: Path,
    unit_of: UnitOf | None = None,
    meaning_of: MeaningOf = str.lower,
    *,
    sheet: str = "",
    head: bytes | None = None,
    is_wanted: Callable[[CellTable], bool] = lambda table: table.layout.known > 1,
) -> CellTable:
    """Read the table of a text file or a workbook.

    Parameters
    ----------
    unit_of : callable, optional
        Knows the names of the columns. The table is then on the first visible sheet that has any.
        Otherwise the table consists of numbers under any headings, and is on the longest sheet.
    meaning_of : callable
        Tells which column a title or a comment speaks of.
    sheet : str
        Name of the sheet, in place of that choice.
    head : bytes, optional
        The first bytes of the file, if the first rows are enough and their units do not matter.
    is_wanted : callable
        Tells the tables of a workbook from notes that mention a name of a column.

    Raises
    ------
    FormatError
        The file cannot be read, or has no such table or sheet.
    """
    if not is_workbook(path):
        # The last line of the head may be cut short.
        lines = None if head is None else head_lines(head)[:-1]
        found = _required(path, table_of(text_sheet(path, lines), unit_of))
        return found if head else completed(found, unit_of, meaning_of)

    sheets = workbook_sheets(path, max_rows=SAMPLE)
    if sheet and sheet not in (names := [each.name for each in sheets]):
        raise FormatError(path, expected=f"a sheet {sheet!r}", found=", ".join(names))
    offered = [each for each in sheets if (each.name == sheet if sheet else not each.is_hidden)]
    tables = [table for each in offered if (table := table_of(each, unit_of))]

    def rank(table: CellTable) -> tuple[bool, bool]:
        return is_wanted(table), any(any(map(is_value, table.row(k))) for k in table.lines)

    best = max(map(rank, tables), default=None)
    tables = [table for table in tables if rank(table) == best]
    if unit_of is None:
        tables.sort(key=lambda table: -table.sheet.length)
    name = next((each.name for each in (*(t.sheet for t in tables), *offered)), None)
    table = next(iter(tables), None)
    if name and head is None:
        table = table_of(workbook_sheets(path, name)[0], unit_of)
        table = completed(_required(path, table), unit_of, meaning_of)
    unused = [] if sheet else [s for s in sheets if all(s is not t.sheet for t in tables)]
    return replace(_required(path, table), other_sheets=(*tables[1:],), unused_sheets=(*unused,))


def _required(path: Path, table: CellTable | None) -> CellTable:
    if table is None:
        raise FormatError(path, 1, "rows below the headings, of two or more numbers each")
    return table


def table_of(sheet: Sheet, unit_of: UnitOf | None = None) -> CellTable | None:
    """Return the table in a sheet, if it has one; see `read_table`."""
    separators = ("\t",) if sheet.name else SEPARATORS
    layout = unit_of and by_headings(sheet.lines, unit_of, separators)
    layout = layout or by_numbers(sheet.lines, separators)
    return layout and table_in(sheet, layout, data_lines(sheet.lines, layout), unit_of)


def table_in(
    sheet: Sheet, layout: TableLayout, lines: list[int], unit_of: UnitOf | None = None
) -> CellTable:
    """Return the table that has a `layout` and rows in some `lines`, with its headings' units."""
    headings = tuple(" ".join(from_cell(heading).split()) for heading in layout.headings)
    pairs = [split_unit(h, unit_of) if unit_of else split_unit(h) for h in headings]
    table = CellTable(
        sheet=sheet,
        layout=layout,
        headings=headings,
        names=tuple(name for name, _ in pairs),
        units=tuple(unit for _, unit in pairs),
        lines=lines,
    )
    return _without_repeated_headings(_with_row_of_units(table))


def _with_row_of_units(table: CellTable) -> CellTable:
    """Return a table with the units of their own line; raise FormatError for a contradiction."""
    names, units = list(table.names), list(table.units)
    for k, unit in enumerate(table.layout.units[: len(names)]):
        # A heading may be merged with the cell below it.
        if unit in ("", table.headings[k]) or (units[k] and not unit.strip("-")):
            continue
        if is_unit(unit) and is_unit(units[k]) and unit_factor(unit, units[k]) != 1:
            raise table.error(None, f"one unit for {names[k]}", f"{units[k]} and {unit}")
        names[k], units[k] = names[k] if is_unit(units[k]) else table.headings[k], unit
    return replace(table, names=tuple(names), units=tuple(units))


def _without_repeated_headings(table: CellTable) -> CellTable:
    """Return a table without the rows that repeat its headings or its units."""
    if not any(table.headings):
        return table
    head = [table.row(table.layout.heading + 1), table.row(table.layout.start)]
    repeats = {line for line in table.worded_lines if table.row(line) in head}
    return replace(table, lines=[k for k in table.lines if k not in repeats]) if repeats else table


def completed(
    table: CellTable,
    unit_of: UnitOf | None = None,
    meaning_of: MeaningOf = str.lower,
    texts: Sequence[Mention] | None = None,
) -> CellTable:
    """Return a table with the units that its titles and comments state, or else the `texts`.

    Raises
    ------
    FormatError
        The unit of a column is doubtful, or the headings or units change within the table.
    """
    layout, lines = table.layout, table.sheet.lines
    if len(layout.units) > len(table.names):
        hint = "Write (-) for a column without a unit"
        raise table.error(
            layout.start, "one unit under each heading", lines[layout.start - 1], hint
        )
    remarks = _other_headings_refused(table)
    if texts is None:
        # The lines of headings and units are no text, but those between them are.
        of_units = layout.start - 1 if layout.start - 1 > layout.heading else layout.heading - 1
        head = (layout.heading, of_units if any(layout.units) else layout.heading)
        above = [k + 1 for k in range(layout.start) if k not in head or not any(layout.headings)]
        texts = [m for k in (*above, *remarks)[:_MOST_TEXTS] for m in mentions(k, lines[k - 1])]
        texts += mentions(1, table.sheet.name)
        texts += (m._replace(subjects=()) for n in table.sheet.notes for m in mentions(1, n))
    texts = [*texts, *_in_remarks(table)]

    def means(name: str, phrase: str) -> bool:
        return bool(name) and meaning_of(phrase) == meaning_of(name)

    within = [m for m in texts if layout.start < m.line <= max(table.lines[-1:], default=0)]
    outside = [m for m in texts if m not in within]
    units = list(table.units)
    for k, name in enumerate(table.names if texts else ()):
        own, usual = units[k].strip("-"), unit_of(name) if unit_of else None
        try:
            stated = stated_unit(name, own, usual, outside, partial(means, name))
            # A text among the rows may mean only some of them, so it can only contradict.
            stated_unit(name, stated, usual, within, partial(means, name if stated else ""))
        except UnitConflict as conflict:
            hint = f"{conflict}. Write its unit in its heading, and no other in a title or comment"
            line = conflict.mention.line
            raise table.error(line, f"one unit for {name}", conflict.mention.unit, hint) from None
        units[k] = stated or units[k]
    return replace(table, units=tuple(units))


def _in_remarks(table: CellTable) -> list[Mention]:
    """Return the units in the columns of remarks."""
    columns = [k for k, name in enumerate(table.names) if REMARKS.fullmatch(name)]
    cells = ((line, table.row(line)[k : k + 1]) for k in columns for line in table.lines[:SAMPLE])
    return [mention for line, cell in cells for mention in mentions(line, "".join(cell))]


def _other_headings_refused(table: CellTable) -> list[int]:
    """Return the lines of comments within a table; raise FormatError at new headings or units."""
    layout, lines = table.layout, table.sheet.lines
    head = [table.row(layout.heading + 1), table.row(layout.start)]
    names = {name.lower() for name in table.names if name}
    has_numbers = any(sum(map(is_value, table.row(k))) > 1 for k in table.lines[:1])
    without_numbers = [k for k in table.worded_lines if not TWO_NUMBERS.search(lines[k - 1])]
    others = [k for k in (*table.left_out, *without_numbers) if table.row(k) not in head]
    for line in others[:_MOST_TEXTS] if has_numbers else ():
        text = lines[line - 1]
        headings, units = heading_cells(text, layout.separator), unit_cells(text, layout.separator)
        if text.startswith(COMMENT) and len(table.names) not in (len(headings), len(units)):
            continue
        are_headings = len(names & {split_unit(cell)[0].lower() for cell in headings}) > 1
        are_units = 2 * sum(map(is_unit, units)) >= len(list(filter(None, units))) > 1
        if (are_headings or are_units) and not any(map(is_value, table.row(line))):
            expected = f"the headings and units of line {layout.heading + 1} throughout"
            raise table.error(line, expected, text, "Give all rows the same columns and units")
    return sorted(set(others) - set(without_numbers))
