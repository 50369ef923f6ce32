"""Plain tables with units, and the formatting of their numbers."""

from __future__ import annotations

import json
import math
import re
import textwrap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from html import escape
from itertools import zip_longest
from typing import Any

from fowtio.alerts import ATTENTION, SIGNS, Alert, concerning

MARK = SIGNS[ATTENTION]  # of rows that an alert concerns, and of negative damping
ROW = "unit of the row"  # of a column whose units are in the column "Unit"

_NARROW = 9  # characters: headings are not broken into narrower lines
_NARROWEST_TEXT = 12  # characters: columns of texts are not made narrower
_SHORT = 24  # characters: texts up to this length are not broken in HTML
_PRINTED = 84  # characters in the width of a printed page
_UNBROKEN = 16  # rows up to which a printed table stays on one page
DECIMALS = {
    "m": 3,
    "deg": 3,
    "s": 2,
    "Hz": 4,
    "%": 2,
    "kN": 1,
    "MN m": 3,
    "m/s²": 4,
    "m/s": 1,
    "t": 0,
    "10⁶ t m²": 3,
    "kN/m": 1,
    "MN m/rad": 1,
    "rpm": 2,
    "kg/m": 1,
    "MN": 1,
    "m³": 0,
    "kg/m³": 1,
    "bytes": 0,
    "mm": 1,
}
_OF_CHANNELS = DECIMALS | {"m/s": 3}  # a motion is slower than the wind
_EXPONENTIAL = re.compile(r"(?<![\w./\\])(?<!\w-)\d(?:\.\d+)?e[-+−]\d\d+(?![\w/\\]|\.\w)")
SUPERSCRIPT = str.maketrans("-0123456789", "⁻⁰¹²³⁴⁵⁶⁷⁸⁹")
_SPACE = "\N{NARROW NO-BREAK SPACE}"


class NegativeDamping(float):
    """A damping ratio that a table shows with the `MARK`."""


class Leading(float):
    """The number that a row is about; a page shows it in bold type."""


def damping_cell(ratio: float) -> float:
    """Return a damping ratio in per cent. It is marked if it is negative beyond rounding."""
    return NegativeDamping(100 * ratio) if ratio < -1e-4 else 100 * float(ratio)


@dataclass(frozen=True, kw_only=True)
class Column:
    """A column of a table.

    Attributes
    ----------
    unit : str
        "" for none, `ROW` when every row has its own.
    decimals : int or None
        None: as suits the unit.
    scientific : int or None
        Digits after the point in scientific notation.
    """

    name: str
    unit: str = ""
    decimals: int | None = None
    scientific: int | None = None

    @property
    def heading(self) -> str:
        """Name and unit in one."""
        return f"{self.name} [{self.unit}]" if self.unit not in ("", ROW) else self.name


def columns(*headings: str) -> tuple[Column, ...]:
    """Return columns from their headings.

    Parameters
    ----------
    *headings : str
        One or several headings, separated by " | ": name, unit in brackets, and a number format
        where that of the unit does not suit.

    Examples
    --------
    >>> columns("Mode | Period [s] | Heading [deg:.1f] | Mass [kg:.4e]")
    """
    return tuple(_column(text) for heading in headings for text in heading.split(" | "))


def _column(heading: str) -> Column:
    """Parse a heading of the form "Name", "Name [unit]" or "Name [unit:.2f]" (or ".2e")."""
    match = re.fullmatch(r"(.*?)(?: \[([^]]*?)(?::\.(\d)([ef]))?\])?", heading)
    assert match is not None  # the pattern matches any text
    name, unit, digits, kind = match.groups()
    return Column(
        name=name,
        unit=unit or "",
        decimals=int(digits) if kind == "f" else None,
        scientific=int(digits) if kind == "e" else None,
    )


@dataclass(frozen=True, kw_only=True)
class Table:
    """A table.

    Attributes
    ----------
    name : str
        Name of its style in HTML and of files.
    rows : tuple of tuple
        Texts, numbers, and None for an empty cell.
    note : str
        Line below the table.
    case : str
        Name of the load case, if the table shows a single one.
    digits : int or None
        Significant digits beyond which decimals are omitted.
    whole : bool
        The terminal omits no row, because the table holds a verdict or an optimum.
    row_cases : tuple of tuple of str
        The load cases to which each row belongs, unless a column "Load case" or "Case" says so.
    """

    name: str
    title: str
    columns: tuple[Column, ...]
    rows: tuple[tuple, ...]
    note: str = ""
    case: str = ""
    digits: int | None = None
    whole: bool = field(default=False, compare=False)
    row_cases: tuple[tuple[str, ...], ...] = ()

    def __post_init__(self) -> None:
        for row in self.rows:
            if len(row) != len(self.columns):
                raise ValueError(
                    f"table {self.name!r}: a row has {len(row)} cells for {len(self.columns)} "
                    "columns"
                )

    def unit(self, row: tuple, k: int) -> str:
        """Return the unit of cell k of a row."""
        unit = self.columns[k].unit
        if unit != ROW:
            return unit
        return row[next(i for i, c in enumerate(self.columns) if c.name.lower() == "unit")]

    def numeric(self, k: int) -> bool:
        """Return whether column k holds numbers."""
        return self.columns[k].unit != "" or all(not isinstance(row[k], str) for row in self.rows)

    def column(self, name: str) -> list:
        """Return the cells of a column; raise KeyError with the known names."""
        names = [c.name for c in self.columns]
        if name not in names:
            raise KeyError(f"no column {name!r} in {self.name!r}; there are {', '.join(names)}")
        return [row[names.index(name)] for row in self.rows]

    def text(self) -> list[list[str]]:
        """Return the rows as formatted text."""
        return [[self._cell(row, k) for k in range(len(row))] for row in self.rows]

    def __str__(self) -> str:
        """The table as text, numbers aligned to the right, headings broken over several lines."""
        return self.fitted()

    def fitted(self, width: int | None = None) -> str:
        """Return the table as text of at most a width.

        Long texts are broken over several lines. Columns that still do not fit follow in further
        blocks, which repeat the first columns.

        Parameters
        ----------
        width : int, optional
            Largest number of characters in a line; by default there is no limit.
        """
        is_text = [
            all(isinstance(row[k], str) for row in self.rows) for k in range(len(self.columns))
        ]
        widths = self._widths(break_at_hyphens=False)
        minimum = self._widths(break_at_hyphens=True)
        # A block maps the indices of the columns that stand side by side to their widths.
        blocks = (
            [dict(enumerate(widths))] if width is None else _blocks(widths, minimum, is_text, width)
        )
        texts = "\n\n".join(self._block(block, is_text) for block in blocks)
        return f"{self.title}\n{texts}\n{self.note}".rstrip("\n")

    def _widths(self, *, break_at_hyphens: bool) -> list[int]:
        """Return the width in characters that each column needs for its cells and its heading.

        Headings may be broken at blanks. With `break_at_hyphens` they may be broken at hyphens too,
        which gives the narrowest possible columns.
        """
        body = self.text()
        widths = []
        for k, column in enumerate(self.columns):
            words = column.name.replace("-", "- ") if break_at_hyphens else column.name
            least_width = 1 if break_at_hyphens else min(len(column.name), _NARROW)
            cells = [*_unit_heading(column), *words.split(), *(row[k] for row in body)]
            widths.append(max(*map(len, cells), least_width))
        return widths

    def _block(self, widths: Mapping[int, int], left: Sequence[bool]) -> str:
        """Return some of the columns as text.

        Parameters
        ----------
        widths : mapping of int to int
            The index of each column to be shown, and its width in characters.
        left : sequence of bool
            Whether each column of the table is aligned to the left.
        """

        def lines(cells: Sequence[list[str]]) -> Iterator[str]:
            """Yield the lines of one row, given the lines of each of its cells."""
            for parts in zip_longest(*cells, fillvalue=""):
                yield "  ".join(
                    text.ljust(widths[k]) if left[k] else text.rjust(widths[k])
                    for k, text in zip(widths, parts, strict=True)
                ).rstrip()

        headings = []
        for k, width in widths.items():
            column = self.columns[k]
            headings.append(_wrapped(column.name, width) + _unit_heading(column))
        height = max(map(len, headings))
        bottom_aligned = [[""] * (height - len(heading)) + heading for heading in headings]
        heading_lines = lines(bottom_aligned)
        rule = "─" * _total(list(widths.values()))
        body = (lines([_wrapped(row[k], widths[k]) for k in widths]) for row in self.text())
        return "\n".join([*heading_lines, rule, *(line for row in body for line in row)])

    def _repr_html_(self) -> str:
        """The table as HTML, for reports and notebooks."""
        numeric = [self.numeric(k) for k in range(len(self.columns))]
        text = [[_typeset_cell(cell) for cell in row] for row in self.text()]

        # A wide table is printed with narrow headings. On a screen, `tables.js` makes it fit.
        size = " wide" if _html_width(self.columns, text) > _PRINTED else ""

        head = "".join(
            f"<th{_html_class('n' if is_number else '')}>{_html_heading(c)}</th>"
            for c, is_number in zip(self.columns, numeric, strict=True)
        )
        row_cases = self.row_cases or [()] * len(self.rows)
        body = "\n".join(
            f"<tr{_html_class(_row_style(row))}{_html_cases(cases)}>"
            + "".join(
                f"<td{_html_class(_cell_style(value, cell, is_number))}>{escape(cell)}</td>"
                for value, cell, is_number in zip(values, row, numeric, strict=True)
            )
            + "</tr>"
            for values, row, cases in zip(self.rows, text, row_cases, strict=True)
        )

        if len(self.rows) > _UNBROKEN:
            size += " long"
        note = f'<p class="note">{escape(self.note)}</p>' if self.note else ""
        return (
            f'<div class="table {escape(self.name)}{size}"><table>'
            f"<caption>{escape(self.title)}</caption>\n"
            f"<thead><tr>{head}</tr></thead>\n<tbody>{body}</tbody></table>{note}</div>"
        )

    def _cell(self, row: tuple, k: int) -> str:
        """Return cell k of a row as text, in the number format of its column."""
        value, column = row[k], self.columns[k]
        if isinstance(value, str):
            return value
        if column.scientific is not None:
            return scientific(value, column.scientific)
        text = number(value, decimals=_decimals(column, self.unit(row, k)))
        if self.digits and "." in text and column.decimals is None:
            # Decimals beyond `self.digits` are dropped; the integer part is never rounded.
            whole, _, fraction = text.lstrip("−0").partition(".")
            text = number(value, decimals=min(len(fraction), max(self.digits - len(whole), 0)))
        return f"{MARK} {text}" if isinstance(value, NegativeDamping) else text


def marked(table: Table, alerts: Sequence[Alert]) -> Table:
    """Return a table with the `MARK` at the rows that errors and warnings concern, and its legend.

    A row is marked if an alert concerns its load case and, if there is a column "Channel", also
    has its channel. The mark follows the name of the channel, or else that of the load case.
    """
    names = [column.name for column in table.columns]
    rows = []
    for row in table.rows:
        cells = dict(zip(names, row, strict=True))
        case = cells.get("Load case", table.case)
        row_alerts = concerning(alerts, [case]) if case else ()
        if channel := cells.get("Channel"):
            row_alerts = tuple(alert for alert in row_alerts if channel in alert.channels)
        subject = channel or cells.get("Load case")
        if row_alerts and subject:
            row = tuple(f"{cell} {MARK}" if cell is subject else cell for cell in row)
        rows.append(tuple(row))
    table = replace(table, rows=tuple(rows))
    legends = " ".join(f"{MARK} {legend}" for legend in mark_legends([table]))
    return replace(table, note=f"{table.note} {legends}".strip())


def mark_legends(tables: Iterable[Table]) -> list[str]:
    """Return a sentence for each meaning that the `MARK` has in some tables."""
    cells = [cell for table in tables for row in table.rows for cell in row]
    legends = []
    if any(isinstance(cell, NegativeDamping) for cell in cells):
        legends.append("Negative damping.")
    if any(str(cell).endswith(MARK) for cell in cells):
        legends.append("Doubtful; see the alerts.")
    return legends


def has_mark(row: tuple) -> bool:
    """Return whether a row of a table has a cell with the `MARK`."""
    return any(isinstance(cell, NegativeDamping) or str(cell).endswith(MARK) for cell in row)


def _unit_heading(column: Column) -> list[str]:
    """Return the line below the name of a column, if it has one unit."""
    return [f"[{column.unit}]"] if column.unit not in ("", ROW) else []


def _wrapped(text: str, width: int) -> list[str]:
    """Return a text in lines of at most a width, broken between words where possible."""
    return [text] if len(text) <= width else textwrap.wrap(text, width)


def _blocks(
    widths: Sequence[int], minimum: Sequence[int], left: Sequence[bool], width: int
) -> list[dict[int, int]]:
    """Split columns into blocks of at most `width` characters; each maps column index to width.

    Parameters
    ----------
    widths, minimum : sequence of int
        Width of each column with headings broken at blanks, and at hyphens too.
    left : sequence of bool
        Whether a column holds texts, which can be broken.
    """
    narrowed = _narrowed(widths, minimum, left, width)
    if _total(narrowed) <= width:
        return [dict(enumerate(narrowed))]

    # Otherwise every block repeats the first column, and the second if it is a short text.
    repeated = {0: min(widths[0], width // 2)}
    if len(left) > 2 and left[1] and repeated[0] + widths[1] + 2 <= width // 2:
        repeated[1] = widths[1]
    blocks = [dict(repeated)]
    for k in range(len(repeated), len(widths)):
        needed = min(widths[k], 2 * _NARROWEST_TEXT) if left[k] else widths[k]
        room = width - _total([*blocks[-1].values(), 0])  # the 0 adds the gap before column k
        if needed > room and len(blocks[-1]) > len(repeated):
            blocks.append(dict(repeated))
            room = width - _total([*repeated.values(), 0])
        blocks[-1][k] = min(widths[k], max(room, needed))
    return blocks


def _narrowed(
    widths: Sequence[int], minimum: Sequence[int], left: Sequence[bool], width: int
) -> list[int]:
    """Return the `widths` of the columns, reduced towards a total of `width` characters.

    The widest column loses a character at a time: among the numbers, then among the texts (`left`),
    and last in the first column of text. Numbers keep their `minimum`, but texts can be wrapped.
    """
    narrowed = list(widths)
    floor = [
        min(w, _NARROWEST_TEXT) if is_text else w for w, is_text in zip(minimum, left, strict=True)
    ]
    floor[0] = min(widths[0], width // 3)  # the first texts name the rows
    text_columns = [k for k, to_left in enumerate(left) if to_left]
    number_columns = [k for k, to_left in enumerate(left) if not to_left]
    for group in (number_columns, text_columns[1:], text_columns[:1]):
        while _total(narrowed) > width:
            reducible = [k for k in group if narrowed[k] > floor[k]]
            if not reducible:
                break
            narrowed[max(reducible, key=lambda k: narrowed[k])] -= 1
    return narrowed


def _total(widths: Sequence[int]) -> int:
    """Return the width of columns with the gaps between them."""
    return sum(widths) + 2 * (len(widths) - 1)


def _html_width(columns: Sequence[Column], text: Sequence[Sequence[str]]) -> float:
    """Return the minimum width of a table in a page, in characters."""
    total = 0
    for k, column in enumerate(columns):
        cells = [min(len(row[k]), _SHORT) for row in text]
        total += max([*cells, *map(len, column.name.split()), len(column.unit)], default=0) + 3
    return total


def _row_style(row: Sequence[str]) -> str:
    """Return the style of a sum, or of the verdict whose sign begins the last cell."""
    results = (result for result, sign in SIGNS.items() if row[-1].startswith(sign))
    return "sum" if row[0] == "Sum" else next(results, "")


def _cell_style(value: object, text: str, is_numeric: bool) -> str:
    """Return the style of a number, or of a text that is too short to be broken."""
    if is_numeric:
        return "n lead-value" if isinstance(value, Leading) else "n"
    return "s" if len(text) <= _SHORT else ""


def _typeset_cell(text: str) -> str:
    """Return the text of a cell for a page, where its `MARK` stays on the line of the last word."""
    return typeset_numbers(text).replace(f" {MARK}", f"\N{NO-BREAK SPACE}{MARK}")


def _html_class(name: str) -> str:
    return f' class="{name}"' if name else ""


def _html_cases(names: Sequence[str]) -> str:
    return f' data-cases="{escape(json.dumps(names))}"' if names else ""


def _html_heading(column: Column) -> str:
    """Return a heading that is not broken between a speed and its unit."""
    name = re.sub(r"(?<=\d) (?=rpm\b|m/s)", "&nbsp;", escape(column.name))
    unit = f' <span class="unit">{escape(column.unit)}</span>'
    return name if column.unit in ("", ROW) else name + unit


def table_of(name: str, title: str, cells: Mapping[str, Iterable], note: str = "") -> Table:
    """Return a table from its columns; `Table` itself takes rows.

    `cells` maps each heading, written as in `columns`, to the cells below it.
    """
    rows = tuple(zip(*cells.values(), strict=True))
    return Table(name=name, title=title, columns=columns(*cells), rows=rows, note=note)


def transposed(rows: Sequence[Mapping[str, Any]]) -> dict[str, list]:
    """Return a list of dictionaries as a dictionary of lists, with None for a missing key."""
    keys = dict.fromkeys(key for row in rows for key in row)
    return {key: [row.get(key) for row in rows] for key in keys}


def joined(name: str, title: str, label: str, tables: Sequence[tuple[str, Table]]) -> Table:
    """Stack several tables into one, with a new first column that says where each row comes from.

    `tables` holds (key, table) pairs. The new column has the heading `label` and shows the keys.
    Cells of columns that a table lacks are empty.
    """
    columns = tuple(dict.fromkeys(c for _, t in tables for c in t.columns))
    _, first_table = tables[0]
    rows = []
    for key, table in tables:
        indices = [table.columns.index(c) if c in table.columns else None for c in columns]
        rows += [(key, *(None if k is None else row[k] for k in indices)) for row in table.rows]
    return Table(
        name=name,
        title=title,
        columns=(Column(name=label), *columns),
        rows=tuple(rows),
        note=first_table.note,
    )


def number(value: float | None, unit: str = "", decimals: int | None = None) -> str:
    """Return a number as text, a dash for None and not-a-number.

    Parameters
    ----------
    unit : str
        Unit that sets the decimals; others have four significant digits.
    decimals : int or None
        Decimals instead of those of the unit.
    """
    if value is None or not math.isfinite(value):
        return "–"
    digits = DECIMALS.get(unit) if decimals is None else decimals
    if digits is None:
        # Four significant digits, with at most six decimals and without trailing zeros.
        digits = 3 if value == 0 else min(max(0, 3 - math.floor(math.log10(abs(value)))), 6)
        text = f"{value:,.{digits}f}"
        text = text.rstrip("0").rstrip(".") if "." in text else text
    else:
        text = f"{value:,.{digits}f}"
    if not any(c in "123456789" for c in text):
        text = text.lstrip("-")  # a value that rounds to zero has no sign
    return text.replace(",", "\N{NARROW NO-BREAK SPACE}").replace("-", "−")


def scientific(value: float | None, digits: int) -> str:
    """Return scientific notation with `digits` decimals, "0" for zero and a dash for None."""
    if value is None or not math.isfinite(value):
        return "–"
    return "0" if value == 0 else f"{value:.{digits}e}".replace("-", "−")


def _decimals(column: Column, unit: str) -> int | None:
    """Return the decimals of a cell with this unit; None for four significant digits."""
    by_unit = _OF_CHANNELS if column.unit == ROW else DECIMALS
    return by_unit.get(unit) if column.decimals is None else column.decimals


def excel_format(column: Column, unit: str) -> str:
    """Return the number format of a spreadsheet cell with this unit."""
    if column.scientific is not None:
        return "0." + "0" * column.scientific + "E+00"
    digits = _decimals(column, unit)
    if digits is None:
        return "General"
    return "#,##0" + ("." + "0" * digits if digits else "")


def typeset_numbers(text: str) -> str:
    """Return a text with 29 500 for 2.95e+04 and 3 × 10⁻⁷ for 3e-07. File names are unchanged."""

    def typeset(match: re.Match[str]) -> str:
        mantissa, exponent = match[0].replace("−", "-").split("e")
        if -4 <= int(exponent) < 6:
            return f"{Decimal(mantissa).scaleb(int(exponent)):,f}".replace(",", _SPACE)
        return f"{mantissa}{_SPACE}×{_SPACE}10{str(int(exponent)).translate(SUPERSCRIPT)}"

    return _EXPONENTIAL.sub(typeset, text)
