"""Columns of numbers with names and units, from delimited text, a workbook or a DataFrame."""

from __future__ import annotations

import csv
import re
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import islice, pairwise
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.bounded import open_workbook, sheet_rows
from fowtio.formats.csv_file import from_cell
from fowtio.formats.format import head_lines
from fowtio.formats.text import number, read_lines
from fowtio.formats.units import channel_unit, frequency_unit, split_unit
from fowtio.lazy import pd

_WORKBOOKS = (".xlsx", ".xlsm")
_SEPARATORS = (";", "\t", ",", "|", " ")
_MISSING = {"", "-", "nan", "-nan", "na", "n/a", "#n/a", "#nv", "null", "none"}
_MISSING |= {"#div/0!", "#value!", "#num!", "#ref!"}
_DAY = 86400.0  # s
_NUMBER = re.compile(r"[-+]?(\d+(\.\d*|,\d+)?|[.,]\d+)([eEdD][-+]?\d+)?")
_TIME_STAMP = re.compile(
    r"(?:\d\d?[./]\d\d?[./]\d{4} )?"  # the order of day and month is unknown, so this is not read
    r"((\d{4}[-/]\d\d[-/]\d\d[T ])?\d\d?:\d\d:\d\d([.,]\d+)?(Z|[-+]\d\d:?\d\d)?)"
)
_REMARK = re.compile(r"[#%!]|\W*$|\W*[^\W\d]{2}")  # a comment, a rule, or a line of words
_SUFFIX = re.compile(r"_(ms|sec|[cm]m|deg|rad|[kM]Nm?|Nm|rpm|[kM]W)$")  # one letter is ambiguous
_FIRST_HEADING = re.compile(
    r"\W*(t|time|m?s|sec(onds)?|min|h)\b(?! (series|histor))|\S+ ?[(\[]m?s[)\]]", re.I
)
_PREAMBLE = 6  # rows of numbers, such as channel numbers and gains
_SAMPLE = 200  # lines from which the layout is found


@dataclass(frozen=True, eq=False, kw_only=True)
class Columns:
    """A table of c columns and n rows.

    Attributes
    ----------
    names, units : (c) tuple of str
        A table without headings has the names "1", "2" and so on. A unit may be empty.
    values : (n, c) array
        NaN where a value is missing. Time stamps are seconds from the first row.
    notes : tuple of str
        What was omitted or assumed.
    """

    source: str
    names: tuple[str, ...]
    units: tuple[str, ...]
    values: np.ndarray
    description: str = ""
    notes: tuple[str, ...] = ()


class _Layout(NamedTuple):
    """Separator, number of cells in a row, and indices of the numbers and time stamps in it."""

    separator: str
    width: int
    numeric: list[int]

    def cells(self, line: str) -> list[str]:
        cells = _split(line, self.separator)
        return cells if any(cells[self.width :]) else cells[: self.width]

    def is_row(self, line: str) -> bool:
        cells = self.cells(line)
        return len(cells) == self.width and _is_value(cells[self.numeric[0]])

    def headings(self, line: str) -> list[str]:
        """Return the names or units that a line gives to the numeric columns.

        The result is empty unless the line has one cell for each column, has letters, and has no
        numbers.
        """
        line = line.lstrip("#%! ")
        # A heading may contain blanks: keep "Surge (m)" whole, or split at wider gaps only.
        at_blanks = [re.split(p, line.strip()) for p in (r"\s+(?![\s(\[])", r"\s{2,}|\t")]
        candidates = [self.cells(line), *(at_blanks if self.separator == " " else ())]
        if _FIRST_HEADING.match(line):  # it is no title, so it may have a separator of its own
            at_signs = (_split(line, sign) for sign in dict.fromkeys((self.separator, *";\t,")))
            candidates = [*at_signs, *candidates, *at_blanks, line.split()]
        cells = next((c for c in candidates if len(c) == self.width), [])
        is_text = any(map(str.isalpha, line)) and not any(map(_is_value, cells))
        return [from_cell(cells[k]).rstrip(",;") for k in self.numeric] if cells and is_text else []


def read_columns(source: str | Path | pd.DataFrame, sheet: str = "") -> Columns:
    """Read a table; separator, decimal sign, preamble and row of units are detected.

    Raises
    ------
    FormatError
        There is no table of numbers, or a row is incomplete or contains text.
    """
    if isinstance(source, pd.DataFrame):
        return _of_frame(source)
    path = Path(source)
    if path.suffix.lower() in _WORKBOOKS:
        return _of_workbook(path, sheet)
    return _of_lines(path, read_lines(path))


def first_rows(path: Path, head: bytes, sheet: str = "") -> Columns | None:
    """Return the beginning of a table from the first bytes of its file, None if it is no table."""
    with suppress(FormatError):
        if path.suffix.lower() in _WORKBOOKS:
            return _of_workbook(path, sheet, _SAMPLE)
        # The bytes are decoded as Latin-1, so UTF-8's byte order mark and minus sign must go.
        head = head.removeprefix(b"\xef\xbb\xbf").replace("\N{MINUS SIGN}".encode(), b"-")
        lines = head_lines(head)[:-1]  # the last line may be cut short
        layout = _layout(path, lines)
        return _of_lines(path, lines[: _first_row(lines, layout) + 2], layout)
    return None


def _with_unit(heading: str) -> tuple[str, str]:
    """Return name and unit, also of `Surge / m` and of `surge_mm`, which keeps its name."""
    name, unit = split_unit(heading)
    if not unit and (parts := name.partition(" / "))[2] and channel_unit(parts[2]):
        return parts[0], parts[2]
    suffix = _SUFFIX.search(name)
    return name, unit or (suffix[1] if suffix else "")


def _of_frame(frame: pd.DataFrame) -> Columns:
    """Return the numeric columns of a DataFrame, with dates and durations as seconds."""
    stated_units = frame.attrs.get("units", {})
    source = str(frame.attrs.get("source", "DataFrame"))
    # An index with a name, or of floats (f), durations (m) or dates (M), becomes a column.
    if frame.index.name is not None or frame.index.dtype.kind in "fmM":
        label = frame.index.name or "Time"
        frame = frame if label in frame else frame.reset_index(names=[label])

    columns, omitted = [], []
    for heading, values in frame.items():
        is_name_and_unit = isinstance(heading, tuple) and len(heading) == 2
        name, unit = heading if is_name_and_unit else _with_unit(str(heading))
        if values.dtype.kind in "mM":
            values, unit = (values - values.min()).dt.total_seconds(), "s"
        if values.dtype.kind in "fiu":
            columns.append(
                (name, stated_units.get(heading, unit), values.to_numpy(float, na_value=np.nan))
            )
        else:
            omitted.append(name)

    if len(columns) < 2 or frame.empty:
        raise FormatError(
            source, expected="two or more columns of numbers", found=str(frame.dtypes)
        )
    names, units, data = zip(*columns, strict=True)
    notes = (f"columns without numbers are omitted: {', '.join(omitted)}",) if omitted else ()
    return Columns(source=source, names=names, units=units, values=np.stack(data, 1), notes=notes)


def _of_workbook(path: Path, sheet: str, max_rows: int | None = None) -> Columns:
    """Read the named sheet, or else the one with the most rows."""

    with open_workbook(path) as book:
        names = book.sheetnames
        chosen = sheet or max(book.worksheets, key=lambda s: s.max_row or 0).title
        if chosen not in names:
            raise FormatError(path, expected=f"a sheet {sheet!r}", found=", ".join(names))
        cells = [[cell.value for cell in row] for row in sheet_rows(path, book[chosen], max_rows)]
    # The cells become tab-separated lines, so that the reader of text finds the headings.
    width = max(map(len, cells), default=0)
    texts = [["" if v is None else " ".join(str(v).split()) for v in row] for row in cells]
    table = _of_lines(path, ["\t".join(row + [""] * (width - len(row))) for row in texts])
    if sheet or len(names) == 1:
        return table
    note = f"the longest sheet, {chosen!r}, is read; the sheets are {', '.join(names)}"
    return replace(table, notes=(*table.notes, note))


def _of_lines(path: Path, lines: Sequence[str], layout: _Layout | None = None) -> Columns:
    """Return the numeric columns of a text table.

    From top to bottom, the lines hold a description, names, units, data and closing remarks. Only
    the data are required. The `layout` of the columns is detected unless it is given.
    """
    layout = layout or _layout(path, lines)
    first_row = _first_row(lines, layout)
    names_line, names, units = _headings(lines[:first_row], layout)
    values = _values(path, _data_lines(lines, names_line, first_row, layout), layout)

    # The first row shows which columns hold time stamps, and which hold text.
    first_cells = layout.cells(lines[first_row])
    numeric_cells = [first_cells[k] for k in layout.numeric]
    for column, cell in enumerate(numeric_cells):
        if stamp := _TIME_STAMP.fullmatch(cell):
            _, date, *_ = stamp.groups()
            _to_elapsed_time(values[:, column], has_date=bool(date))
            units[column] = "s"
    omitted = [str(k + 1) for k, cell in enumerate(first_cells) if cell and k not in layout.numeric]

    description_words = [word for line in lines[:names_line] for word in line.strip("#;,").split()]
    return Columns(
        source=str(path),
        names=tuple(names),
        units=tuple(units),
        values=values,
        description=" ".join(description_words),
        notes=(f"columns without numbers are omitted: {', '.join(omitted)}",) if omitted else (),
    )


def _data_lines(
    lines: Sequence[str], names_line: int, first_row: int, layout: _Layout
) -> dict[int, str]:
    """Return the lines of a table that hold data, by their line number counted from 1.

    `names_line` and `first_row` are the indices of the column names and of the first valid row.
    """
    # A line between these two that is neither heading nor remark is a damaged row of data.
    damaged = [
        k
        for k in range(names_line, first_row)
        if not layout.headings(lines[k]) and not _REMARK.match(lines[k])
    ]

    # Closing remarks, empty rows and comments are left out.
    end = len(lines)
    while not layout.is_row(lines[end - 1]) and _REMARK.match(lines[end - 1]):
        end -= 1
    rows = [
        k for k in range(first_row, end) if lines[k].strip(" \t;,") and lines[k][0] not in "#%!"
    ]
    return {k + 1: lines[k] for k in (*damaged, *rows)}


def _to_elapsed_time(seconds: np.ndarray, *, has_date: bool) -> None:
    """Convert time stamps (rows,) [s] in place to the time since the first row."""
    if not has_date:  # the time of day restarts at midnight
        passes_midnight = np.diff(seconds) < -_DAY / 2
        seconds[1:] += _DAY * np.cumsum(passes_midnight)
    seconds[:] = np.round(seconds - seconds[0], 6)


def _split(line: str, separator: str) -> list[str]:
    """Return the cells of a line, keeping quoted cells whole; none if it is invalid CSV."""
    line = line.replace("\N{MINUS SIGN}", "-")
    if '"' not in line:
        return line.split() if separator == " " else [c.strip() for c in line.split(separator)]
    with suppress(csv.Error):
        rows = csv.reader([line.strip(" ")], delimiter=separator, skipinitialspace=True)
        return [cell.strip() for cell in next(rows)]
    return []


def _is_value(cell: str) -> bool:
    return bool(_NUMBER.fullmatch(cell) or _TIME_STAMP.fullmatch(cell))


def _layout(path: Path, lines: Sequence[str]) -> _Layout:
    """Detect the separator, the number of columns and the numeric columns of a text table."""
    sample = lines[:: max(len(lines) // _SAMPLE, 1)]
    separator, rows = _best_separator(sample)
    if not rows:
        raise FormatError(path, expected="rows below the headings, of two or more numbers each")

    # The table is as wide as most rows. A column is numeric if at least half of its entries are.
    # The rows are counted from the end, so that the lower ones decide a tie.
    width = Counter(map(len, rows[::-1])).most_common(1)[0][0]
    columns = list(zip(*(row for row in rows if len(row) == width), strict=True))
    is_value = [[_is_value(c) for c in cells if c.lower() not in _MISSING] for cells in columns]
    numeric = [k for k, flags in enumerate(is_value) if flags and np.mean(flags) >= 0.5]
    if len(numeric) < 2:
        raise FormatError(path, expected="two or more columns of numbers")

    # Separators at the ends of the lines make no columns.
    while separator != " " and not any(columns[width - 1]) and _ends_empty(lines, separator, width):
        width -= 1
    return _Layout(separator, width, numeric)


def _best_separator(sample: Sequence[str]) -> tuple[str, list[list[str]]]:
    """Return the separator of some lines, and the cells of those with two or more numbers.

    A separator scores the fraction of the cells that it turns into numbers, summed over the lines.
    """
    rows = {}
    score = {}
    for candidate in _SEPARATORS:
        split_lines = (_split(line, candidate) for line in sample)
        rows[candidate] = [row for row in split_lines if sum(map(_is_value, row)) > 1]
        score[candidate] = sum(
            np.mean([_is_value(cell) for cell in row if cell]) for row in rows[candidate]
        )
    # Of separators that do nearly equally well, the first is preferred.
    separator = next(s for s in _SEPARATORS if score[s] >= 0.9 * max(score.values()))
    return separator, rows[separator]


def _ends_empty(lines: Sequence[str], separator: str, width: int) -> bool:
    """Whether the last column has no heading, so that it is only a trailing separator."""
    return not any(any(_split(line, separator)[width - 1 :]) for line in lines[:_SAMPLE])


def _first_row(lines: Sequence[str], layout: _Layout) -> int:
    """Return the index of the first line of data.

    Rows of numbers above the headings, such as channel numbers and gains, are not data.
    """
    rows = list(islice((k for k, line in enumerate(lines) if layout.is_row(line)), _PREAMBLE))
    has_headings = rows[0] > 0 and layout.headings(lines[rows[0] - 1])
    # Look for a complete line of headings between two rows of numbers. If the first row already has
    # headings above it, look only between the first two rows.
    for above, row in pairwise(rows[:2] if has_headings else rows):
        names = (layout.headings(line) for line in lines[above:row])
        if any(cells and all(c.lower() not in _MISSING for c in cells) for cells in names):
            return row
    return rows[0]


def _headings(lines: Sequence[str], layout: _Layout) -> tuple[int, list[str], list[str]]:
    """Index of the line of names, the names and the units, from the lines above the data.

    `layout.numeric` holds the indices of the numeric columns. The lines are searched upwards.
    """
    units = [""] * len(layout.numeric)
    for k in reversed(range(len(lines))):
        cells = layout.headings(lines[k])
        # A cell such as "(m)" is a unit without a name.
        as_units = [
            cell if name else unit
            for cell, (name, unit) in zip(cells, map(split_unit, cells), strict=True)
        ]
        known = [unit for unit in as_units if unit and (channel_unit(unit) or frequency_unit(unit))]
        # A line holds units if its first cell, or most of its cells, are known units.
        is_unit_line = known and (as_units[0] in known or 2 * len(known) > len(cells))
        is_mostly_filled = 2 * sum(map(bool, cells)) > len(units)
        if is_unit_line and not any(units):
            units = as_units
        elif is_mostly_filled:
            # These are the names. One may include its unit; an empty one is the column's number.
            pairs = [(c, u) if u else _with_unit(c) for c, u in zip(cells, units, strict=True)]
            names = [name or str(i + 1) for i, (name, _) in zip(layout.numeric, pairs, strict=True)]
            return k, names, [unit for _, unit in pairs]
    return len(lines), [str(i + 1) for i in layout.numeric], units


def _values(path: Path, rows: dict[int, str], layout: _Layout) -> np.ndarray:
    """Return the numeric columns as an array (rows, columns); `rows` maps line numbers to texts."""
    lines = list(rows.values())
    # Without any decimal point, commas are decimal commas.
    if layout.separator != "," and not any("." in line for line in lines):
        lines = [line.replace(",", ".") for line in lines]
    with suppress(ValueError):  # much faster for a table of plain numbers
        delimiter = layout.separator.strip(" ") or None
        table = np.loadtxt(lines, delimiter=delimiter, comments=None, ndmin=2)
        if table.shape[1] == layout.width and not np.isinf(table).any():
            return table[:, layout.numeric]

    # The slow way also reads missing values and time stamps (cells with a colon).
    values, decimal_signs = [], set()
    for line, text in rows.items():
        cells = layout.cells(text)
        if len(cells) != layout.width:
            raise FormatError(path, line, expected=f"{layout.width} columns", found=text)
        cells = [cells[k] for k in layout.numeric]
        decimal_signs |= set(".,").intersection("".join(c for c in cells if ":" not in c))
        if len(decimal_signs) > 1:
            hint = "Export the table without thousands separators"
            raise FormatError(path, line, "decimal points or decimal commas, not both", text, hint)
        try:
            values.append([_value(cell.replace(",", ".")) for cell in cells])
        except ValueError as error:
            hint = f"{error}; write a missing value as NaN or as an empty cell"
            raise FormatError(path, line, "numbers", text, hint) from None
    return np.array(values)


def _value(cell: str) -> float:
    if cell.lower() in _MISSING:
        return np.nan
    stamp = _TIME_STAMP.fullmatch(cell)
    return pd.Timestamp(stamp[1]).timestamp() if stamp else number(cell)
