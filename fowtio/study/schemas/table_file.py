"""A table that has a file of its own, as the columns that a schema declares."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from math import isclose

from fowtio.formats.csv_file import from_cell
from fowtio.formats.tables.cells import MISSING, REMARKS, TOTAL, is_value
from fowtio.formats.tables.table import Table, listed
from fowtio.formats.text import is_number, number
from fowtio.formats.units import unit_factor
from fowtio.study.schemas.schema import Contents, Schema, TableSchema, Value, store_values
from model.names import nearest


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
    """

    table: Table
    lines: Sequence[int]
    cells: dict[str, list[str]]
    units: dict[str, str]
    meanings: dict[int, str]

    def convert(self, name: str, wanted: str) -> None:
        """Convert a column to the `wanted` unit, if its own has the same dimension."""
        if factor := wanted and unit_factor(self.units[name], wanted):
            cells = self.cells[name]
            self.cells[name] = [repr(number(c) * factor) if is_number(c) else c for c in cells]
            self.units[name] = wanted

    def notes(self) -> list[str]:
        """Return what is not read, and what is assumed."""
        names = enumerate(self.table.names if self.meanings else ())
        unused = [name for k, name in names if name and k not in self.meanings]
        return self.table.notes() + [f"these columns have no effect: {listed(unused)}"] * bool(
            unused
        )

    def contents(self, schema: Schema) -> Contents:
        """Return the checked values of the one table of a schema, or raise CaseError."""
        path, line = self.table.sheet.path, self.table.layout.heading + 1
        contents = Contents(path, path.stem, sheet=self.table.sheet.name)
        table = next(item for item in schema.items().values() if isinstance(item, TableSchema))
        known = {column.name: column for column in table.columns}
        for name in self.cells:
            unit = self.units.get(name, "")
            if name not in known:
                hint = nearest(name, known) or f"known are {', '.join(known)} and Remarks"
                contents.problem(table.key, f"unknown column {name!r}; {hint}", line)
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
    table: Table, column_of: Callable[[str], Value | None], known: Sequence[Value]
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
        if column is None and _is_remarks(table.names[k], cells, known, is_first=k == 0):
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


def _ends_with_sums(table: Table) -> bool:
    """Return whether the last row is called Total, and is half empty or has nothing but sums."""
    *rows, last = map(table.row, table.lines)
    label, *cells = filter(None, last)
    if not TOTAL.fullmatch(label):
        return False
    columns = (
        [number(c.replace(",", ".")) for c in column if is_number(c.replace(",", "."))]
        for column in zip(last, *rows, strict=False)
    )
    is_sum = [isclose(column[0], sum(column[1:]), rel_tol=0.01) for column in columns if column]
    return 2 * len(cells) < len(table.names) or (len(rows) > 1 and 2 * sum(is_sum) > len(is_sum))


def _is_remarks(name: str, cells: Sequence[str], known: Sequence[Value], *, is_first: bool) -> bool:
    """Return whether an unknown column can be no input: it has remarks or numbers the rows."""
    if REMARKS.fullmatch(name) or (is_first and not name):
        return True
    options = {option for column in known for option in column.kind.options} - MISSING
    has_inputs = any(is_value(cell) or cell.lower() in options for cell in cells)
    return not has_inputs and not nearest(name, [column.name for column in known])
