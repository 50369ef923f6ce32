"""Finding the table of a text file or a workbook, with the units that are stated around it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from fowtio.errors import FormatError
from fowtio.formats.csv_file import from_cell
from fowtio.formats.format import head_lines
from fowtio.formats.tables.cells import REMARKS, is_value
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
from fowtio.formats.tables.table import CellTable
from fowtio.formats.units import UnitOf, is_unit, split_unit, unit_factor

_MOST_TEXTS = 2000  # titles and comments in which units are sought
MeaningOf = Callable[[str], object]
"""Returns one value for all names of the same quantity."""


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
    remarks = _remarks_among_rows(table)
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


def _remarks_among_rows(table: CellTable) -> list[int]:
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
