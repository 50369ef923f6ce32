"""A table that has a file of its own, as the columns that a schema declares."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from math import isclose

from fowtio.formats.csv_file import from_cell
from fowtio.formats.tables.cells import MISSING, REMARKS, TOTAL, is_value
from fowtio.formats.tables.table import CellTable, listed
from fowtio.formats.text import is_number, number
from fowtio.formats.units import unit_factor
from fowtio.study.schemas.schema import Contents, Schema, TableSchema, Value, store_values
from fowtio_model.names import nearest

_AS_REMARKS = " (a column without effect is called Remarks)"


@dataclass(kw_only=True)
class NamedColumns:
    """Cells and units by the name of their column.

    What cannot be converted stays as it is, so that `contents` reports all problems at once.

    Attributes
    ----------
    lines : sequence of int
        The line of each row.
    meanings : dict
        The names of the used columns, by their index in the table.
    doubts : list of str
        Sentences on the columns that are left out.
    """

    table: CellTable
    lines: Sequence[int]
    cells: dict[str, list[str]]
    units: dict[str, str]
    meanings: dict[int, str]
    doubts: list[str] = field(default_factory=list)

    def convert(self, name: str, wanted: str) -> None:
        """Convert a column to the `wanted` unit, if its own has the same dimension."""
        if factor := wanted and unit_factor(self.units[name], wanted):
            cells = self.cells[name]
            self.cells[name] = [repr(number(c) * factor) if is_number(c) else c for c in cells]
            self.units[name] = wanted

    def omissions(self) -> list[str]:
        """Return what is not read although it may be an input."""
        return [*self.table.omissions(), *self.doubts]

    def contents(self, schema: Schema) -> Contents:
        """Return the checked values of the one table of a schema, or raise CaseError."""
        path, line = self.table.sheet.path, self.table.layout.heading + 1
        contents = Contents(path, path.stem, sheet=self.table.sheet.name)
        table = next(item for item in schema.items().values() if isinstance(item, TableSchema))
        known = {column.name: column for column in table.columns}
        for name in self.cells:
            unit = self.units.get(name, "")
            if name not in known:
                hint = nearest(name, known) or f"known are {', '.join(known)}"
                contents.problem(table.key, f"unknown column {name!r}; {hint}{_AS_REMARKS}", line)
            elif unit.strip("-") not in ("", wanted := known[name].kind.unit):
                text = f"{name} is in [{unit}], expected {f'[{wanted}]' if wanted else 'no unit'}"
                contents.problem(table.key, f"{text}; convert the column", line)

        # This is the form of a table within an input file: names, units and rows.
        names = [name for name in self.cells if name in known]
        rows = ([self.cells[name][k] for name in names] for k in range(len(self.lines)))
        lines = [(line, names), (line, ["(-)"]), *zip(self.lines, rows, strict=True)]
        store_values(schema, contents, {table.name.lower(): (line, (None, lines))})
        contents.raise_problems()
        return contents


def named_columns(
    table: CellTable, column_of: Callable[[str], Value | None], known: Sequence[Value]
) -> NamedColumns:
    """Sort the cells of a table by the columns that `column_of` finds for its names.

    Remarks are left out, unless they resemble one of the `known` columns. So is a last row of sums.

    Raises
    ------
    FormatError
        A column is there twice, a row is too long, or a number is ambiguous.
    """
    if _ends_with_sums(table):
        table = replace(table, lines=table.lines[:-1])
    found = NamedColumns(table=table, lines=table.lines, cells={}, units={}, meanings={})
    declared = []
    for k, cells in enumerate(table.columns(whole_rows=False)):
        column = column_of(table.names[k])
        if column is None and (doubt := _as_remarks(table, k, cells, known)) is not None:
            found.doubts += filter(None, [doubt])
            continue
        name = column.name if column else table.names[k] or f"column {k + 1}"
        if name in found.cells:
            raise table.error(None, f"one column of {name}", ", ".join(table.headings))
        found.cells[name], found.units[name] = list(map(from_cell, cells)), table.units[k]
        found.meanings[k] = name
        declared += [column] if column else []

    table.require_values(list(found.cells.values()))
    numeric = [column for column in declared if not column.kind.text]
    decimals = table.decimals([found.cells[column.name] for column in numeric])
    for column, cells in zip(numeric, decimals, strict=True):
        found.cells[column.name] = ["" if cell.lower() in MISSING else cell for cell in cells]
        found.convert(column.name, column.kind.unit)
    return found


def _ends_with_sums(table: CellTable) -> bool:
    """Return whether the last row is called Total, and has nothing but sums of the others."""
    *rows, last = map(table.row, table.lines)
    if not TOTAL.fullmatch(next(filter(None, last))):
        return False

    def value(row: Sequence[str], k: int) -> float:
        cell = "".join(row[k : k + 1]).replace(",", ".").rstrip(" %")
        return number(cell) if is_number(cell) else 0.0

    filled = [k for k in range(len(last)) if value(last, k)]
    sums = (
        isclose(value(last, k), sum(value(row, k) for row in rows), rel_tol=0.01) for k in filled
    )
    return all(sums) and (len(rows) > 1 or len(filled) < 2)


def _as_remarks(
    table: CellTable, k: int, cells: Sequence[str], known: Sequence[Value]
) -> str | None:
    """Return None if an unknown column resembles an input. Else return any doubt about it."""
    name = table.names[k]
    if REMARKS.fullmatch(name) or not (name or k):  # the first may number the rows
        # A decimal comma moves the last value of a row under the next heading.
        lines = [line for line, cell in zip(table.lines, cells, strict=True) if is_value(cell)]
        if k and lines and table.layout.separator == ",":
            unread = f"the numbers under {name} (lines {listed(lines)}) are not read"
            return f"{unread}. Check these rows for decimal commas"
        return ""
    options = {option for column in known for option in column.kind.options} - MISSING
    has_inputs = any(re.match(r"[-+.]?\d", cell) or cell.lower() in options for cell in cells)
    if has_inputs or nearest(name, [column.name for column in known]):
        return None
    return f"the unknown column {name!r} has no effect{_AS_REMARKS}" if name and any(cells) else ""
