"""The cells of a table as the columns that a schema declares, and then as its checked rows."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

import numpy as np

from fowtio.formats.csv_file import from_cell
from fowtio.formats.tables.cells import MISSING, REMARKS, TOTAL, is_value
from fowtio.formats.tables.table import CellTable, listed
from fowtio.formats.text import is_number, number
from fowtio.formats.units import conversion, is_unit, number_and_unit
from fowtio.study.schemas.kinds import in_unit
from fowtio.study.schemas.schema import REQUIRED, Contents, Schema, TableSchema, Value
from fowtio_model.names import nearest

ColumnOf = Callable[[str], Value | None]
_STATISTICS: dict[str, Callable] = {
    **dict.fromkeys(("mean", "average", "avg"), np.mean),
    **dict.fromkeys(("max", "maximum"), np.max),
    **dict.fromkeys(("min", "minimum"), np.min),
}
_AS_REMARKS = " (a column without effect is called Remarks)"


@dataclass(kw_only=True)
class NamedColumns:
    """Cells and units by the name of their column.

    What cannot be converted stays as it is, so that `store` reports all problems at once.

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
        """Convert a column to the `wanted` unit, as far as its units have that dimension."""
        stated = self.units[name].strip("-*")
        if stated and conversion(stated, wanted) is None:
            return
        for k, cell in enumerate(self.cells[name]):
            with suppress(ValueError):
                self.cells[name][k] = in_unit(cell, stated, wanted)
        self.units[name] = wanted

    def omissions(self) -> list[str]:
        """Return what is not read although it may be an input."""
        return [*self.table.omissions(), *self.doubts]

    def contents(self, schema: Schema) -> Contents:
        """Return the checked values of a file that has only this table, or raise CaseError."""
        path = self.table.sheet.path
        contents = Contents(path, path.stem, sheet=self.table.sheet.name)
        contents.store(schema, {})
        table = next(item for item in schema.items().values() if isinstance(item, TableSchema))
        contents.lines[table.key] = self.table.layout.heading + 1
        self.store(table, contents)
        contents.raise_problems()
        return contents

    def store(self, table: TableSchema, contents: Contents) -> None:
        """Add the rows to the contents, each with its values in SI and its "line".

        Rows with a problem are noted and left out.
        """
        known_problems = len(contents.problems)
        columns = self._columns(table, contents)
        has_sound_columns = len(contents.problems) == known_problems
        layout = self.table.layout
        line_of_units = layout.start if any(layout.units) else layout.heading + 1
        rows = []
        for k, line in enumerate(self.lines if columns else ()):
            texts = {c.key: self.cells[c.name][k] for c in columns if c.name in self.cells}
            row, is_sound, problems_before = {}, has_sound_columns, len(contents.problems)
            for column in columns:
                text = texts.get(column.key)
                stated = self.units.get(column.name, "").strip("-*")
                try:
                    wanted = table.unit_in_row(column, texts) if text else ""
                    if text and not column.kind.text:
                        text = in_unit(text.strip(), stated, wanted)
                    # A unit above words shows that the line of units has slipped.
                    is_word = column.kind.text or not re.match(r"[-+.\d]|$", text or "")
                    if is_word and is_unit(stated) and not (wanted and conversion(stated, wanted)):
                        raise ValueError(f"in [{stated}], expected {wanted or 'no unit'}")
                except ValueError as error:
                    place = line if number_and_unit(text or "")[1] else line_of_units
                    contents.problem(table.key, f"{column.name} is {error}; convert it", place)
                    is_sound = False
                    if re.fullmatch(r"-[\d.]+", text or ""):  # a wrong sign is wrong in any unit
                        contents.read(column, table.key, line, text)
                else:
                    row[column.key] = contents.read(column, table.key, line, text)
            if is_sound and len(contents.problems) == problems_before:
                rows.append(row | {"line": line})
        contents.values[table.key] = tuple(rows)

    def _columns(self, table: TableSchema, contents: Contents) -> list[Value]:
        """Return the columns of the schema and the user's; none if one is missing."""
        known = {column.name: column for column in table.columns}
        absent = [column for name, column in known.items() if name not in self.cells]
        further = [name for name in self.cells if name not in known]
        problems = []
        for name in () if table.user_column_kind else further:
            hint = nearest(name, [c.name for c in absent]) or f"known are {', '.join(known)}"
            problems.append(f"unknown column {name!r}; {hint}{_AS_REMARKS}")
        missing = [column.name for column in absent if column.default is REQUIRED]
        if missing and not any("did you mean" in text for text in problems):
            problems.append(f"table {table.title} has no column {', '.join(missing)}")
        for text in problems:
            contents.problem(table.key, text, self.table.layout.heading + 1)
        kind = table.user_column_kind
        own = [Value(name, name, kind, default=None) for name in further if kind]
        return [] if missing else [*table.columns, *own]


def named_columns(table: CellTable, column_of: ColumnOf, schema: TableSchema) -> NamedColumns:
    """Sort the cells of a table by the columns that `column_of` finds for its names.

    Remarks are left out, unless they resemble a column of the schema.

    Raises
    ------
    FormatError
        A column is there twice, or a row has too many or too few cells.
    """
    found = NamedColumns(table=table, lines=table.lines, cells={}, units={}, meanings={})
    for k, cells in enumerate(table.columns(whole_rows=False)):
        column = column_of(table.names[k])
        is_known = column or schema.user_column_kind
        if not is_known and (doubt := _as_remarks(table, k, cells, schema.columns)) is not None:
            found.doubts += filter(None, [doubt])
            continue
        name = column.name if column else table.names[k] or f"column {k + 1}"
        if name in found.cells:
            raise table.error(None, f"one column of {name}", ", ".join(table.headings))
        found.cells[name], found.units[name] = list(map(from_cell, cells)), table.units[k]
        found.meanings[k] = name
    return found


def spreadsheet_columns(table: CellTable, column_of: ColumnOf, schema: TableSchema) -> NamedColumns:
    """Return the `named_columns` of a file of its own, which may have sums and decimal commas.

    Raises
    ------
    FormatError
        Also if a number is ambiguous or outside the rows, or a formula has no value.
    """
    for line in range(1, table.layout.heading + 1):
        name, value, *_ = (*filter(None, table.row(line)), "", "")
        if (column := column_of(name.rstrip(":= "))) and is_value(value) and not column.kind.text:
            hint = "Give it a column, or put # before the line"
            raise table.error(line, "no input above the headings", f"{name} {value}", hint)
    table = replace(table, lines=_without_sums(table))
    found = named_columns(table, column_of, schema)
    table.require_values(list(found.cells.values()))
    declared = filter(None, map(column_of, found.cells))
    numeric = [column for column in declared if not column.kind.text]
    decimals = table.decimals([found.cells[column.name] for column in numeric])
    for column, cells in zip(numeric, decimals, strict=True):
        found.cells[column.name] = ["" if cell.lower() in MISSING else cell for cell in cells]
        if column.kind.unit == "%" and found.units[column.name] == "-":
            found.units[column.name] = "fraction"
        if column.kind.unit:
            found.convert(column.name, column.kind.unit)
    return found


def _without_sums(table: CellTable) -> list[int]:
    """Return the lines of the rows, without those called Total that only add up the rows above."""

    def values(line: int) -> list[float]:
        cells = (number_and_unit(cell.replace(",", "."))[0] for cell in table.row(line))
        numbers = [number(cell) if is_number(cell) else 0.0 for cell in cells]
        return (numbers + [0.0] * len(table.names))[: len(table.names)]

    kept: list[int] = []
    for line in table.lines:
        name = next(filter(None, table.row(line)), "")
        statistic = _STATISTICS.get(name.lower().rstrip(".:"))
        if TOTAL.fullmatch(name) or statistic:
            own = np.array(values(line))
            filled = own != 0
            above = np.reshape([values(k) for k in kept[::-1]], (-1, len(own)))[:, filled]
            # A subtotal adds up any number of the last rows. A copy of one row is no sum.
            sums = above.cumsum(axis=0)[int(filled.sum() > 1) :]
            if not filled.any() or np.isclose(sums, own[filled], rtol=0.01).all(axis=1).any():
                continue
            if statistic and len(kept) > 1 and np.allclose(statistic(above, 0), own[filled], 0.02):
                hint = "Delete it, or rename it if it is an input"
                raise table.error(line, "an input", f"the {name} of the rows above", hint)
        kept.append(line)
    return kept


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
