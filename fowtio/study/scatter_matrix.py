"""Scatter matrices of wave height and period, as the rows of a table of load cases."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import pairwise, zip_longest
from math import isclose
from typing import NamedTuple

from fowtio.alerts import INFO, WARNING, Alert
from fowtio.errors import FormatError
from fowtio.formats.metocean.columns import quantities_of
from fowtio.formats.tables.cells import MISSING, REMARKS, TOTAL, is_value
from fowtio.formats.tables.rows import RULE
from fowtio.formats.tables.stated_units import Mention, UnitConflict, mentions, stated_unit
from fowtio.formats.tables.table import CellTable
from fowtio.formats.text import is_number, number
from fowtio.formats.units import is_unit, number_and_unit, unit_factor
from fowtio.study.schemas.columns import NamedColumns
from fowtio_model.conventions import HOURS_PER_YEAR

WindClass = tuple[float, float, float]
"""Wind speed [m/s] of a class, and the probabilities of less wind than its two ends."""

_DECIMAL = r"\d+(?:[.,]\d+)?"
_RANGE = rf"(?P<low>{_DECIMAL})(?:\s*(?:-|–|to)\s*(?P<high>{_DECIMAL}))?"
_INTERVAL = re.compile(r"^[(\[]([\d.]+), ?([\d.]+)[)\]]$")  # as pandas and R write a class
_CLASS = re.compile(rf"([<>≤≥]?)=? ?{_RANGE} ?(\+?)(?: ?(?:s|(?P<unit>c?m|ft)))?")
AXIS = re.compile(
    r"(?<![a-z])(hs|hm0|tp|tz|tm02)(?![a-z])"
    r"(?: ?[\[(]([a-z]+)[\])]|[ _,/]+(?:in )?([cm]?m|ft|feet|s|sec)(?![a-z]))?",
    re.IGNORECASE,
)
_WIND = re.compile(rf"\b(?:wind ?speed|[uv](?:hub)?)\s*([=:]?)\s*({_RANGE})\s*(.*)", re.IGNORECASE)
_QUANTITIES = {"H": ("m", "height"), "T": ("s", "period"), "U": ("m/s", "speed")}
_EXPECTED_CORNER = "the quantities of the rows and columns of a scatter matrix, such as Hs / Tp"
_PAIRING = (
    "Wind and waves are paired by equal probability of exceedance: the highest seas of the scatter"
    " matrix occur in the strongest wind of the Weibull distribution. Both distributions are kept."
)


class _Entry(NamedTuple):
    """A cell above zero, with the middles of its classes. Without a wind speed, that is empty."""

    line: int
    wind: str
    height: str
    period: str
    occurrence: float


@dataclass
class _Matrix:
    """The cells of one scatter matrix.

    Attributes
    ----------
    start : int
        Index of the first column of entries.
    titles : list of str
        The texts above it.
    rows : list of (int, list of str)
        Line and cells of each row, beginning with the classes of the columns.
    units : (str, str)
        Those of rows and columns, if they have a row of their own.
    texts : list of Mention
        The units in the titles and comments of its sheet.
    """

    table: CellTable
    start: int
    titles: list[str]
    rows: list[tuple[int, list[str]]] = field(default_factory=list)
    units: tuple[str, str] = ("", "")
    texts: list[Mention] = field(default_factory=list)

    @property
    def corner(self) -> str:
        """The text to the left of the classes of the columns."""
        return " ".join(filter(None, self.rows[0][1][: self.start]))

    def error(
        self, expected: str, found: str, hint: str = "", line: int | None = None
    ) -> FormatError:
        return self.table.error(line or self.rows[0][0], expected, found, hint)

    def axes(self) -> dict[str, str]:
        """Return the units by the quantities of rows and columns, in this order.

        Either may stand beside its classes, instead of in the corner.
        """
        left = " ".join(cell for _, cells in self.rows[1:] for cell in cells[: self.start - 1])
        above = [title for title in self.titles[-1:] if len(_axes(title)) == 1]
        axes: dict[str, str] = {}
        for name, unit in (axis for text in (left, self.corner, *above) for axis in _axes(text)):
            axes[name] = axes.get(name) or unit
        if sorted(name[0] for name in axes) != ["H", "T"]:
            raise self.error(_EXPECTED_CORNER, self.corner or "an empty corner")
        in_titles = dict(axis for title in self.titles for axis in _axes(title) if axis[1])
        units = zip(axes.items(), self.units, strict=True)
        own = {name: unit or below or in_titles.get(name, "") for (name, unit), below in units}
        return {name: self._stated_unit(name, unit) for name, unit in own.items()}

    def _stated_unit(self, name: str, own: str) -> str:
        """Return the `own` unit of a quantity such as Hs, or else that in a title or comment."""
        usual, word = _QUANTITIES[name[0]]

        def means(phrase: str) -> bool:
            return phrase.lower() == word or any(q.endswith(word) for q in quantities_of(phrase))

        try:
            return stated_unit(name, own, usual, self.texts, means)
        except UnitConflict as conflict:
            hint = f"{conflict}. Write its unit in the corner, and no other in a title or comment"
            line, unit, *_ = conflict.mention
            raise self.error(f"one unit for {name}", unit, hint, line) from None

    def wind_speed(self) -> str:
        """Return the wind speed [m/s] of the corner, a title or the name of the sheet, if any."""
        matches = [_WIND.search(AXIS.sub("", self.corner))]
        # A title may be about something else, as "V2" is.
        titles = (_WIND.match(title) for title in (*self.titles[::-1], self.table.sheet.name))
        matches += [
            m for m in titles if m and (unit_factor(m[5].strip("[]"), "m/s") if m[5] else m[1])
        ]
        if not (match := next(filter(None, matches), None)):
            return ""
        unit = self._stated_unit("U", match[5].strip("[]()\\/,;: "))
        if not (factor := unit_factor(unit or "m/s", "m/s")):
            raise self.error("the wind speed at hub height, such as U=12 or U=11-13 m/s", match[0])
        return f"{sum(_limits(match)) / 2 * factor:g}"

    def middles(self, cells: Sequence[tuple[int, str]]) -> list[str]:
        """Return the middle of each class, given with its line; empty for a sum or an empty cell.

        An open class at either end is as wide as its neighbour, but does not reach below zero.
        """
        classes = {
            k: _CLASS.fullmatch(c)
            for k, (_, c) in enumerate(cells)
            if c and not (TOTAL.fullmatch(c) or REMARKS.fullmatch(c))
        }
        if len(classes) > 1 and all(m and m[1] in ("<", "≤") for m in classes.values()):
            # Each class reaches down to the limit of the one before, and the first stays open.
            ends = sorted((_limits(m)[1], k) for k, m in classes.items() if m)
            classes |= {k: _CLASS.fullmatch(f"{a:f}-{b:f}") for (a, _), (b, k) in pairwise(ends)}
        closed = sorted(_limits(m) for m in classes.values() if m and not m[1] + m[4])
        middles = [""] * len(cells)
        for k, match in classes.items():
            line, cell = cells[k]
            if not match or not closed:
                raise self.error("a class such as 1.5 or 1-2", cell, line=line)
            middle = end = sum(_limits(match)) / 2
            if sign := match[1] or match[4]:
                outwards = -1 if sign in "<≤" else 1
                (low, high), *others = closed[::-outwards]
                # A class that is given by its centre reaches halfway to the next.
                width = high - low or abs(low - others[0][0] if others else 2 * (end - low))
                if not width or outwards * (end - (low + high) / 2) < 0:
                    hint = "Write the classes as ranges, such as 5-7 and >7"
                    raise self.error("an open class beyond the others", cell, hint, line)
                middle = max(end + outwards * width / 2, end / 2)
            middles[k] = f"{middle:g}"
        return middles

    def entries(self) -> Iterator[_Entry]:
        """Yield the cells above zero."""
        (top, headings), *body = ((line, cells[self.start - 1 :]) for line, cells in self.rows)
        columns = self.middles([(top, cell) for cell in headings[1:]])
        rows = self.middles([(line, cells[0]) for line, cells in body])
        places, texts = [], []
        for (line, cells), row in zip(body, rows, strict=True):
            last = max((k for k, cell in enumerate(cells) if cell), default=0)
            if last and not any(headings[last:]) and _is_sum(cells[last], cells[1:last]):
                cells = cells[:last]
            for heading, column, cell in zip_longest(
                headings[1:], columns, cells[1:], fillvalue=""
            ):
                if row and (column or not heading) and cell.lower() not in MISSING:
                    places.append((line, row, column))
                    texts.append(cell)
        # The classes help to tell the decimal sign.
        classes = [*headings[1:], *(cells[0] for _, cells in body)]
        lines = [line for line, _, _ in places] + [top] * len(classes)
        (decimals,) = self.table.decimals([texts + list(filter(_CLASS.fullmatch, classes))], lines)

        wind, rows_are_heights = self.wind_speed(), next(iter(self.axes())).startswith("H")
        for (line, row, column), cell in zip(places, decimals, strict=False):
            text, _ = number_and_unit(cell.removeprefix("<").strip())
            if not is_number(text) or number(text) < 0:
                raise self.error("an entry of 0 or more", cell, line=line)
            if number(text) and not column:
                raise self.error("a class or Sum above it", cell, line=line)
            if number(text):
                height, period = (row, column) if rows_are_heights else (column, row)
                occurrence = number(text) / 2 if cell.startswith("<") else number(text)
                yield _Entry(line, wind, height, period, occurrence)


def _amount(cell: str) -> float:
    """Return the number in a cell, or 0 without one."""
    text, _ = number_and_unit(cell.replace(",", "."))
    return number(text) if is_number(text) else 0.0


def _is_sum(cell: str, others: Sequence[str]) -> bool:
    """Return whether a cell is the sum of others, which may be rounded to its last digit."""
    digit = 10.0 ** -len(re.sub(r"^\d*[.,]?|\D.*", "", cell))
    total = sum(map(_amount, others))
    is_rounded = digit < 1 and abs(_amount(cell) - total) <= digit * len(others) / 2
    return is_rounded or isclose(_amount(cell), total, rel_tol=0.01)


def _axes(text: str) -> list[tuple[str, str]]:
    """Return the wave heights and periods that a text names, with their units."""
    return [(name.capitalize(), unit or bare) for name, unit, bare in AXIS.findall(text)]


def _limits(match: re.Match[str]) -> tuple[float, float]:
    """Return the ends of a class, which are equal for a single number."""
    low, high = (
        float((end or match["low"]).replace(",", ".")) for end in match.group("low", "high")
    )
    return low, high


def _matrices(table: CellTable) -> list[_Matrix]:
    """Return the scatter matrices that follow one another in a sheet."""
    matrices: list[_Matrix] = []
    titles: list[str] = []
    texts = list(mentions(1, table.sheet.name))
    for line, text in enumerate(table.sheet.lines, start=1):
        cells = [_INTERVAL.sub(r"\1-\2", cell) for cell in table.row(line)]
        for cell in (cell for cell in cells if not (_CLASS.fullmatch(cell) or is_value(cell))):
            texts += mentions(line, AXIS.sub(r"\1", cell) if len(_axes(cell)) > 1 else cell)
        units = (match["unit"] for match in map(_CLASS.fullmatch, cells) if match)
        texts += (Mention(line, unit, "in", ("height",)) for unit in units if unit)
        if text.startswith("#") or not any(cells):
            continue
        words = " ".join(filter(None, cells))
        if matrices and _continues(matrices[-1], line, cells):
            continue
        if start := _first_class(cells, titles):
            matrices.append(_Matrix(table, start, titles, [(line, cells)], texts=texts))
            titles = []
        elif (
            matrices and any(map(is_value, cells)) and not (_WIND.match(words) or RULE.match(words))
        ):
            raise table.error(line, "a class such as 1.5 or 1-2, or Sum, before the entries", words)
        else:
            titles += [words.strip("-=* "), *filter(None, cells)]
    return matrices


def _first_class(cells: list[str], titles: list[str]) -> int:
    """Return the index of the first class if a row heads a matrix, and otherwise zero."""
    start = next((k for k, cell in enumerate(cells) if _CLASS.fullmatch(cell)), 0)
    if not start:  # a spreadsheet may have made dates of the classes
        return int(len(_axes(cells[0])) == 2 and "".join(cells[1:2])[:1].isdigit())
    has_axis_above = bool(titles) and len(_axes(titles[-1])) == 1
    return start if has_axis_above or AXIS.search(" ".join(cells[:start])) else 0


def _continues(matrix: _Matrix, line: int, cells: list[str]) -> bool:
    """Add a row of entries or of units to a matrix, and return whether it is one."""
    label, *entries = cells[matrix.start - 1 :] or [""]
    units = [cell.strip("()[]") for cell in (label, next(filter(None, entries), ""))]
    if len(matrix.rows) == 1 and any(is_unit(unit) for unit in units if not is_value(unit)):
        matrix.units = units[0], units[1]
        return True
    (top, headings), *body = matrix.rows
    lower_ends = headings[matrix.start :]
    if not (body or _CLASS.fullmatch(label)) and _are_upper_ends(entries, lower_ends):
        classes = [
            f"{a}-{b}" if is_value(b) else a for a, b in zip(lower_ends, entries, strict=False)
        ]
        corner = [
            " ".join(pair).strip() for pair in zip(headings, cells[: matrix.start], strict=False)
        ]
        matrix.rows[0] = top, [*corner, *classes]
        return True
    if body and not any(cells[: matrix.start]) and any(entries):
        above = list(zip_longest(*(row[matrix.start :] for _, row in body), fillvalue=""))
        return all(map(_is_sum, entries, above, strict=False))
    if not (_CLASS.fullmatch(label) or TOTAL.fullmatch(label)):
        return False
    if numbers := list(filter(is_value, cells[: matrix.start - 1])):
        # The two ends of a class may have a column each. Such classes do not overlap.
        joined = _CLASS.fullmatch(f"{cells[matrix.start - 2]}-{label}")
        earlier = filter(None, (_CLASS.fullmatch(row[matrix.start - 1]) for _, row in body))
        low, high = _limits(joined) if joined and len(numbers) == 1 else (0, 0)
        if low >= high or any(a < high and low < b for a, b in map(_limits, earlier)):
            raise matrix.error("one column of classes, such as 1-2", " ".join(cells), line=line)
        cells = [*cells[: matrix.start - 2], "", f"{low:f}-{high:f}", *entries]
    if matrix.table.layout.separator == " " and len(cells) < len(matrix.rows[0][1]):
        raise matrix.error("0 in the empty cells between blanks", " ".join(cells), line=line)
    matrix.rows.append((line, cells))
    return True


def _are_upper_ends(cells: Sequence[str], lower_ends: Sequence[str]) -> bool:
    """Return whether a row ends each class of the row above where the next class begins."""
    upper, lower = ([_amount(c) for c in row if is_value(c)] for row in (cells, lower_ends))
    return len(upper) == len(lower) > 1 and upper[:-1] == lower[1:]


def is_scatter_matrix(table: CellTable) -> bool:
    """Return whether a table has classes of a wave height or period, in place of headings."""
    is_class = [bool(_CLASS.fullmatch(_INTERVAL.sub(r"\1", h))) for h in table.headings]
    has_axis = any(map(AXIS.search, table.headings))
    has_corner = bool(_first_class(list(table.headings), []))
    is_label = sum(map(bool, table.headings)) == 1
    return not any(table.headings) or (has_axis and (any(is_class) or is_label or has_corner))


def scatter_columns(
    table: CellTable, other_sheets: Iterable[CellTable], winds: Sequence[WindClass] = ()
) -> tuple[NamedColumns, list[Alert]]:
    """Convert scatter matrices to a table with a load case for each non-zero cell, with alerts.

    The corner of a matrix names the quantity of its rows, that of its columns, and optionally a
    wind speed, as in "Hs / Tp U=12". Matrices for several wind speeds follow one another, also on
    `other_sheets`. A matrix without a wind speed is divided among the classes of `winds`, if any.

    Raises
    ------
    FormatError
        A corner, a class or an entry cannot be read, an entry has no class, or all are zero.
    """
    if not (matrices := _matrices(table)):
        raise table.error(1, _EXPECTED_CORNER, table.sheet.lines[0])
    joined = []
    for other in filter(is_scatter_matrix, other_sheets if matrices[0].wind_speed() else ()):
        speeds = {matrix.wind_speed() for matrix in matrices} | {""}
        if (further := _matrices(other)) and all(m.wind_speed() not in speeds for m in further):
            matrices += further
            joined.append(other.sheet.name)

    axes = matrices[0].axes()
    found: dict[tuple[str, ...], _Entry] = {}
    for matrix in matrices:
        if matrix.axes() != axes:
            raise matrix.error(
                " / ".join(axes) + " in the units of the first matrix", matrix.corner
            )
        for entry in matrix.entries():
            if (first := found.setdefault(entry[1:4], entry)) is not entry:
                repeated = f"{_name(entry, axes)}, as in line {first.line}"
                raise matrix.error(
                    "each class once", repeated, "Add them up, or give the wind as U=12", entry.line
                )
        _refuse_cumulative(matrix)
    entries = list(found.values())
    if not (total := sum(entry.occurrence for entry in entries)):
        raise matrices[0].error("a scatter matrix with entries above zero", "none")
    alerts = [
        _note(
            f"The entries of the scatter matrix add up to {total:.6g}, which is taken as all time."
        )
    ]
    alerts += [*_conditional_alerts(entries), *_ambiguity_alerts(matrices, entries)]
    if joined:
        alerts.append(_note(f"The matrices of these sheets are read too: {', '.join(joined)}."))
    if winds:
        if any(entry.wind for entry in entries):
            raise matrices[0].error("a matrix without wind beside --weibull", matrices[0].corner)
        entries = list(_with_wind(entries, winds))
        alerts.append(_note(_PAIRING))

    height, period = sorted(axes)
    units = {"Hs": axes[height], "Tp" if period == "Tp" else "Tz": axes[period]}
    cells = {
        "Name": [_name(entry, axes) for entry in entries],
        "WindSpeed": [entry.wind for entry in entries],
        **dict(zip(units, ([e.height for e in entries], [e.period for e in entries]), strict=True)),
        "Hours": [repr(HOURS_PER_YEAR * entry.occurrence / total) for entry in entries],
    }
    own = [matrix for matrix in matrices if matrix.table is table]
    used = replace(
        table,
        layout=table.layout._replace(heading=own[0].rows[0][0] - 1, start=own[-1].rows[-1][0]),
        names=tuple(axes),
        units=tuple(axes.values()),
        lines=[line for matrix in own for line, _ in matrix.rows[1:]],
        other_sheets=tuple(t for t in table.other_sheets if t.sheet.name not in joined),
    )
    meanings = {0: "the rows of a scatter matrix", 1: "its columns"}
    columns = NamedColumns(
        table=used, lines=[e.line for e in entries], cells=cells, units=units, meanings=meanings
    )
    for name, unit in zip(units, "ms", strict=True):
        columns.convert(name, unit)
    return columns, alerts


def _refuse_cumulative(matrix: _Matrix) -> None:
    """Raise FormatError if the entries under upper limits never fall, as cumulative sums do."""
    rows = [row[matrix.start - 1 :] for _, row in matrix.rows[1:]]
    entries = [list(map(_amount, row[1:])) for row in rows if row[0].startswith(("<", "≤"))]
    steps = (zip(above, row, strict=False) for above, row in pairwise(entries))
    if len(entries) > 2 and all(a <= b for pairs in steps for a, b in pairs):
        hint = "If they are the share of each class, write the classes as ranges, such as 1-2"
        raise matrix.error("the share of each class", "entries that look cumulative", hint)


def _name(entry: _Entry, axes: Iterable[str]) -> str:
    """Return the name of the load case of an entry, such as U8_Hs1_Tp6."""
    classes = (axis + (entry.height if axis.startswith("H") else entry.period) for axis in axes)
    return "_".join([f"U{entry.wind}", *classes] if entry.wind else classes)


def _with_wind(entries: list[_Entry], winds: Sequence[WindClass]) -> Iterator[_Entry]:
    """Divide every entry among the wind speeds that have the same quantiles as its Hs.

    At a given Hs, the period is independent of the wind.
    """
    total = sum(entry.occurrence for entry in entries)
    for entry in entries:
        # This Hs spans the cumulative probabilities from low to high.
        low = sum(e.occurrence for e in entries if float(e.height) < float(entry.height)) / total
        high = sum(e.occurrence for e in entries if float(e.height) <= float(entry.height)) / total
        for speed, start, end in winds:
            overlap = min(high, end) - max(low, start)
            if overlap > 1e-12:  # less is a rounding error
                occurrence = entry.occurrence * overlap / (high - low)
                yield entry._replace(wind=f"{speed:g}", occurrence=occurrence)


def _note(message: str) -> Alert:
    return Alert(severity=INFO, code="load_table", message=message)


def _warning(message: str, remedy: str) -> Alert:
    return Alert(severity=WARNING, code="load_table", message=message, remedy=remedy)


def _ambiguity_alerts(matrices: list[_Matrix], entries: list[_Entry]) -> Iterator[Alert]:
    """Yield alerts for a stray number in a corner, open classes, a class of 0 and low sums."""
    for matrix in matrices:
        # A digit that belongs to neither the name of a quantity nor the wind speed
        if re.search(r"\d", _WIND.sub("", AXIS.sub("", matrix.corner))):
            line, _ = matrix.rows[0]
            text = f"A number in the corner {matrix.corner!r} (line {line}) has no effect."
            yield _warning(text, "Write a wind speed as U=12. Other conditions need a table.")
    cells = [cell for matrix in matrices for _, row in matrix.rows for cell in row]
    if any(match[1] + match[4] for match in map(_CLASS.fullmatch, cells) if match):
        yield _note("An open class of the scatter matrix is taken to be as wide as its neighbour.")
    if any(
        cell.startswith("<")
        for matrix in matrices
        for _, row in matrix.rows[1:]
        for cell in row[matrix.start :]
    ):
        yield _note("An entry such as <0.01 of the scatter matrix counts with half of its limit.")
    if any("0" in (entry.height, entry.period) for entry in entries):
        text = (
            "The seas may be too low, because the scatter matrix has a class of 0. fowtio takes a"
            " single value as the middle of its class."
        )
        yield _warning(text, "If the values are the lower ends, write ranges such as 0-1.")
    total = sum(entry.occurrence for entry in entries)
    if total < 98 and any(cell.endswith("%") for cell in cells):
        text = (
            f"The entries of the scatter matrix add up to {total:.3g} %, and are scaled to 100 %."
        )
        yield _warning(text, "Add the missing sea states and wind speeds.")


def _conditional_alerts(entries: list[_Entry]) -> Iterator[Alert]:
    """Warn if the matrix of every wind speed adds up to 1 or 100 % by itself."""
    sums: dict[str, float] = defaultdict(float)
    for entry in entries:
        sums[entry.wind] += entry.occurrence
    if len(sums) < 2:
        return
    for whole in (1, 100):
        if all(abs(total / whole - 1) < 0.02 for total in sums.values()):
            text = (
                "All wind speeds are taken as equally frequent, because each matrix adds up to"
                f" {whole}."
            )
            yield _warning(text, "Multiply each matrix by the probability of its wind speed.")
