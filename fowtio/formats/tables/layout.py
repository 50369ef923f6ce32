"""Where the headings, the units and the rows of a table are, and what separates its cells."""

from __future__ import annotations

import re
from bisect import bisect
from collections import Counter
from collections.abc import Sequence
from itertools import islice, pairwise, takewhile
from typing import NamedTuple

import numpy as np

from fowtio.formats.tables.cells import MISSING, UNSTORED, is_missing, is_value, split
from fowtio.formats.units import UnitOf, is_unit, split_unit, unit_factor

SEPARATORS = (";", "\t", ",", "|", " ")
SAMPLE = 200  # lines from which the layout is found, apart from comments
COMMENT = ("#", "%", "!")
_PREAMBLE = 6  # rows of numbers above the headings, such as channel numbers and gains
REMARK = re.compile(r"[#%!]|\W*$|\W*[^\W\d]{2}")  # a comment, a rule, or a line of words
_BEGINS_AS_NUMBER = re.compile(r"[-+]?[.,]?\d")
_FIRST_HEADING = re.compile(
    r"\W*(t|time|m?s|sec(onds)?|min|h)\b(?! (series|histor))|\S+ ?[(\[]m?s[)\]]", re.I
)
_COMMENT_SIGN = r"^[#%!]+ *(?=[\w(\[])"
_ONLY_BRACKETS = re.compile(r'[-\s;,|"]*+((\([^()]*\)|\[[^\[\]]*\])[-\s;,|"]*+)++')
_BLANKS = r"\s+(?![\s(\[])"  # that do not stand before a unit
_BRACKETED = r"\((?:[^()]|\([^()]*\))*\)|\[[^\[\]]*\]"
_UNIT_CELL = re.compile(rf"{_BRACKETED}|\S+")  # between blanks
_HEADING_CELL = re.compile(rf"(?:{_BRACKETED}|\S)+(?:\s*(?:{_BRACKETED})(?:{_BRACKETED}|\S)*)*")
_MOST_COMMENTS = 2000  # above a table; some providers describe every column


class TableLayout(NamedTuple):
    """The parts of a table.

    Attributes
    ----------
    heading : int
        Index of the line of headings, or of the first row if there are none.
    headings, units : list of str
        The cells of that line and of the line of units; empty texts without these lines.
    start : int
        Index of the line below these.
    rows : sequence of int
        Indices of the lines of data, which may include comments.
    known : int
        Number of the headings that the reader knows.
    numeric : sequence of int
        The columns of numbers and time stamps, if the layout was found from them.
    """

    separator: str
    heading: int
    headings: list[str]
    units: list[str]
    start: int
    rows: Sequence[int]
    known: int = 0
    numeric: Sequence[int] = ()


def by_headings(
    lines: Sequence[str], unit_of: UnitOf, separators: Sequence[str]
) -> TableLayout | None:
    """Return the layout of a table whose headings `unit_of` knows, or None if no line has one."""
    best, best_rank = None, (False, 0, False, 1)
    length = SAMPLE + sum(line.startswith(COMMENT) for line in lines[:_MOST_COMMENTS])
    plain = [
        k for k, x in enumerate(lines[: 2 * length]) if x.strip() and not x.startswith(COMMENT)
    ]
    for k, line in enumerate(lines[:length]):
        if best and best_rank[:2] == (True, 2) and _is_row(line, best):
            break
        below = [lines[j] for j in plain[bisect(plain, k) :][:20]]
        signs = sorted((s for s in separators if s in line and s != " "), key="\t;|,".index)
        shared = [s for s in signs or " " if 2 * sum(s in x for x in below) >= len(below)]
        separator = (shared or signs or " ")[0] if len(separators) > 1 else "\t"
        cells = heading_cells(line, separator)
        names = (split_unit(cell, unit_of)[0] for cell in cells if cell and not is_value(cell))
        known = sum(unit_of(name) is not None for name in names)
        known = min(known, 1) if any(map(is_value, cells)) else known
        # A title or a comment may name the quantities too. It has another separator than the rows,
        # or fewer names, or stands higher.
        fits = len(cells) > 1 and bool(shared) and (separator != " " or _is_blank_table(below))
        rank = fits, min(known, 2), not line.startswith(COMMENT), known
        if known and rank >= best_rank:
            separator = separator if len(cells) > 1 else "\t"
            best, best_rank = TableLayout(separator, k, cells, [], 0, [], known), rank
    return best and with_units(best, lines, unit_of)


def with_units(layout: TableLayout, lines: Sequence[str], unit_of: UnitOf) -> TableLayout:
    """Return a layout that has its headings with the units beside them, and the rows below."""
    units, last = _units(lines, layout, unit_of)
    return layout._replace(units=units, start=last + 1, rows=range(last + 1, len(lines)))


def _is_row(line: str, layout: TableLayout) -> bool:
    """Return whether a line has values, and fills at least half of the columns."""
    cells = [] if line.startswith(COMMENT) else list(filter(None, split(line, layout.separator)))
    return any(map(is_value, cells)) and 2 * len(cells) >= len(layout.headings)


def _is_blank_table(lines: Sequence[str]) -> bool:
    return any(sum(map(is_value, line.split())) > 1 and "\t" not in line for line in lines)


def heading_cells(line: str, separator: str) -> list[str]:
    """Split a line of headings, which may be a comment."""
    line = re.sub(_COMMENT_SIGN, "", line)
    if separator == " " and '"' not in line:
        return _HEADING_CELL.findall(line) or [""]
    return split(line, separator)


def unit_cells(line: str, separator: str) -> list[str]:
    """Split a line of units, which may be a comment, and remove their brackets."""
    line = re.sub(_COMMENT_SIGN, "", line)
    is_plain = separator == " " and '"' not in line
    return list(map(_bare, _UNIT_CELL.findall(line) if is_plain else split(line, separator)))


def _units(
    lines: Sequence[str], layout: TableLayout, unit_of: UnitOf = lambda name: None
) -> tuple[list[str], int]:
    """Return the units in a line beside the headings, and the index of the last of both lines.

    The list is longer than the headings if the units cannot be assigned to them.
    """
    heading, separator, width = layout.heading, layout.separator, len(layout.headings)

    def known(k: int) -> int:
        return sum(is_unit(u) for u in unit_cells(lines[k], separator) if u not in ("1", "MM"))

    def is_text(k: int) -> bool:
        """Return whether a line is no row. Units may look like numbers, as "0-360" does."""
        cells = list(filter(None, unit_cells(lines[k], separator)))
        numbers = [bool(_BEGINS_AS_NUMBER.match(cell)) for cell in cells]
        has_values = any(is_value(cell) and cell != "1" for cell in cells)
        return not (has_values or any(numbers[:1])) and sum(numbers) <= known(k)

    def is_line_of_units(k: int) -> bool:
        cells = unit_cells(lines[k], separator)
        is_sentence = cells[1:2] == ["in"] and not is_unit(cells[0])  # such as "Time in ms"
        return not (is_sentence or any(cells[width:]))

    def units_in(k: int) -> list[str]:
        cells = unit_cells(lines[k], separator)
        if separator == " " and len(cells) < width:
            wanted = [unit_of(split_unit(name, unit_of)[0]) for name in layout.headings]
            return _aligned(lines[k], lines[heading], wanted) or [""] * width + cells
        return cells if any(cells[width:]) else (cells + [""] * width)[:width]

    below = takewhile(is_text, range(heading + 1, min(heading + _PREAMBLE, len(lines))))
    ranks = {
        k: (is_line_of_units(k) and known(k)) or bool(_ONLY_BRACKETS.fullmatch(lines[k]))
        for k in below
    }
    if any(ranks.values()):
        best = max(ranks, key=ranks.__getitem__)
        return units_in(best), best
    above = heading - 1
    if heading and is_text(above) and is_line_of_units(above):
        filled = sum(bool(unit.strip("-")) for unit in unit_cells(lines[above], separator))
        if 2 * known(above) >= filled > 0:
            first, *others = units_in(above)
            return [first if is_unit(first) else "", *others], heading  # the first may be a label
    return [""] * width, heading


def _aligned(line: str, headings: str, wanted: Sequence[str | None]) -> list[str] | None:
    """Return a unit for each column from a line in which blanks hide empty cells, if that is clear.

    `wanted` has the usual unit of each column, or None for an unknown one.
    """
    units = unit_cells(line, " ")

    def fits(unit: str, column: int) -> bool:
        usual = wanted[column]
        if usual is None or not is_unit(unit):
            return not (usual and unit == "-")
        return bool(usual and unit_factor(unit, usual))

    def packed(order: int) -> list[int]:
        """Return the columns that the units get if each takes the first one that it fits."""
        free = iter(range(len(wanted))[::order])
        return [next((k for k in free if fits(unit, k)), -1) for unit in units[::order]][::order]

    # The dimensions of the units may leave only one choice. Otherwise, their positions decide.
    places = packed(1)
    if -1 in places or places != packed(-1):
        spans = [match.span() for match in _HEADING_CELL.finditer(_without_sign(headings))]
        places = [
            next((k for k, (a, b) in enumerate(spans) if a < unit.end() and unit.start() < b), -1)
            for unit in _UNIT_CELL.finditer(_without_sign(line))
        ]
    by_column = dict(zip(places, units, strict=False))
    if -1 in places or len(by_column) < len(units):
        return None
    return [by_column.get(k, "") for k in range(len(wanted))]


def _without_sign(line: str) -> str:
    """Return a line with blanks in place of the sign of a comment."""
    return re.sub(_COMMENT_SIGN, lambda sign: " " * len(sign[0]), line)


def _bare(cell: str) -> str:
    """Return a unit without the brackets around it."""
    name, unit = split_unit(cell)
    return cell if name else unit


class _Grid(NamedTuple):
    """Separator, number of cells in a row, and the columns of numbers or time stamps."""

    separator: str
    width: int
    numeric: list[int]

    def cells(self, line: str) -> list[str]:
        cells = split(line, self.separator)
        return cells if any(cells[self.width :]) else cells[: self.width]

    def is_row(self, line: str) -> bool:
        cells = self.cells(line)
        return len(cells) == self.width and _is_entry(cells[self.numeric[0]])

    def headings(self, line: str) -> list[str]:
        """Return the cells of a line if it has one for each column, letters, and no numbers."""
        line = line.lstrip("#%! ")
        # A heading may contain blanks: keep "Surge (m)" whole, or split at wider gaps only.
        at_blanks = [re.split(p, line.strip()) for p in (_BLANKS, r"\s{2,}|\t")]
        candidates = [self.cells(line), *(at_blanks if self.separator == " " else ())]
        if _FIRST_HEADING.match(line):  # it is no title, so it may have a separator of its own
            at_signs = (split(line, sign) for sign in dict.fromkeys((self.separator, *";\t,")))
            candidates = [*at_signs, *candidates, *at_blanks, line.split()]
        cells = next((c for c in candidates if len(c) == self.width), [])
        is_text = any(map(str.isalpha, line)) and not any(map(is_value, cells))
        return [cell.rstrip(",;") for cell in cells] if is_text else []


def _is_entry(cell: str) -> bool:
    return is_value(cell) or cell == UNSTORED


def by_numbers(lines: Sequence[str], separators: Sequence[str]) -> TableLayout | None:
    """Return the layout of a table with two or more columns of numbers, under any headings."""
    grid = _grid(lines, separators)
    if grid is None:
        return None
    first_row = _first_row(lines, grid)
    heading, headings = _names(lines[:first_row], grid)
    units, last = [""] * grid.width, first_row - 1
    if headings:
        texts = ["\t".join(grid.headings(line)) for line in lines[:first_row]]
        units, last = _units(texts, TableLayout("\t", heading, headings, [], 0, []))

    # A line above the first row that is neither heading nor remark is a damaged row.
    between = range(last + 1, first_row)
    damaged = [k for k in between if not grid.headings(lines[k]) and not REMARK.match(lines[k])]
    end = len(lines)
    while not grid.is_row(lines[end - 1]) and REMARK.match(lines[end - 1]):
        end -= 1
    rows = [*damaged, *range(first_row, end)]
    headings = headings or [""] * grid.width
    return TableLayout(
        grid.separator, heading, headings, units, last + 1, rows, numeric=grid.numeric
    )


def _grid(lines: Sequence[str], separators: Sequence[str]) -> _Grid | None:
    """Detect the separator and the columns from lines throughout a table."""
    sample = lines[:: max(len(lines) // SAMPLE, 1)]
    # A separator scores the fraction of the cells that it turns into numbers, summed over lines.
    split_rows, score = {}, {}
    for sign in separators:
        rows = [row for line in sample if sum(map(_is_entry, row := split(line, sign))) > 1]
        split_rows[sign] = rows
        score[sign] = sum(np.mean([_is_entry(cell) for cell in row if cell]) for row in rows)
    # Of separators that do nearly equally well, the first is preferred.
    separator = next(s for s in separators if score[s] >= 0.9 * max(score.values()))
    if not (rows := split_rows[separator]):
        return None

    # The table is as wide as most rows. They are counted from the end, which decides a tie.
    width = Counter(map(len, rows[::-1])).most_common(1)[0][0]
    columns = zip(*(row for row in rows if len(row) == width), strict=True)
    numeric = [k for k, cells in enumerate(columns) if _is_numeric(cells)]
    # Separators at the ends of the lines make no columns.
    filled = (k for x in (*lines[:SAMPLE], *sample) for k, c in enumerate(split(x, separator)) if c)
    width = min(width, max(filled) + 1)
    return _Grid(separator, width, numeric) if len(numeric) > 1 else None


def _is_numeric(cells: Sequence[str]) -> bool:
    """Return whether at least half of the entries of a column are numbers or time stamps."""
    flags = [_is_entry(cell) for cell in cells if not is_missing(cell)]
    return 2 * sum(flags) >= len(flags) > 0


def _first_row(lines: Sequence[str], grid: _Grid) -> int:
    """Return the index of the first line of data, below any numbers above the headings."""
    rows = list(islice((k for k, line in enumerate(lines) if grid.is_row(line)), _PREAMBLE))
    has_headings = rows[0] > 0 and grid.headings(lines[rows[0] - 1])
    # Look for a complete line of headings between two rows of numbers. If the first row already has
    # headings above it, look only between the first two rows.
    for above, row in pairwise(rows[:2] if has_headings else rows):
        for cells in filter(None, map(grid.headings, lines[above:row])):
            is_repeated = cells in map(grid.headings, lines[: rows[0]])
            if not is_repeated and all(cells[k].lower() not in MISSING for k in grid.numeric):
                return row
    return rows[0]


def _names(lines: Sequence[str], grid: _Grid) -> tuple[int, list[str]]:
    """Return index and cells of the lowest line with names among the lines above the data."""
    has_units = False
    for k in reversed(range(len(lines))):
        cells = grid.headings(lines[k])
        used = [_bare(cells[column]) for column in grid.numeric] if cells else [""]
        # A line holds units if its first cell, or most of its cells, are known units.
        are_units = is_unit(used[0]) or 2 * sum(map(is_unit, used)) > len(used)
        if are_units and not has_units and used[0].lower() not in ("t", "time"):
            has_units = True
        elif 2 * sum(map(bool, used)) > len(used):
            return k, cells
    return len(lines), []
