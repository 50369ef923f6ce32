"""Text of fowtio's input files, from the schemas."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.openfast.input import ROW_TOKEN, is_rule
from fowtio.formats.tables.layout import heading_cells
from fowtio.formats.text import is_number, read_lines
from fowtio.formats.units import split_unit
from fowtio.formats.version import versioned_title, with_version
from fowtio.study.schemas.kinds import FILE_SEPARATOR
from fowtio.study.schemas.scanning import head_text, scan, without_comment
from fowtio.study.schemas.schema import Contents, Schema, TableSchema, Value

# Other texts would be split, or taken for a comment, a rule, a line of units or the end.
_PLAIN = re.compile(r"""(?![#%(\[]|[-=*]{3}|(?i:END))[^\s,!"']+""")


def text_by_schema(schema: Schema, title: str, values: Mapping[str, Any]) -> str:
    """Text of an input file.

    Parameters
    ----------
    title : str
        Second line of the file.
    values : mapping
        Values by key, in SI; tables as sequences of mappings. Values that are absent are left out.

    Returns
    -------
    str
        Reading it gives the values to 15 digits.
    """
    header = _rule(versioned_title(schema.title))
    return "\n".join([header, title, *_sections(schema, values), f"END of {schema.what}", ""])


def _sections(schema: Schema, values: Mapping[str, Any]) -> list[str]:
    """Return the lines of the values and tables whose keys are in `values`, below their titles."""
    lines = []
    for section, items in schema.sections.items():
        chosen = [item for item in items if item.key in values]
        if chosen and isinstance(chosen[0], Value):
            lines.append(_rule(section))
        for item in chosen:
            if isinstance(item, TableSchema):
                lines += [_rule(item.title), *_table(item, values[item.key])]
            else:
                text = _written(item, values[item.key], blank="DEFAULT", quote=True)
                unit = f" ({item.kind.unit})" if item.kind.unit else ""
                lines.append(f"{text:<12} {item.name:<14} - {item.help}{unit}")
    return lines


class EditedFile:
    """A valid input file, as a copy for another folder that keeps its layout and comments."""

    def __init__(self, schema: Schema, path: Path, folder: Path) -> None:
        """Read a file, and rewrite the paths in it so that they hold for a copy in `folder`."""
        contents = Contents(path, "")
        self._lines = list(read_lines(path))
        self._lines[0] = with_version(self._lines[0], schema.title)
        self._given = scan(schema, self._lines, contents)
        old_folder = relative_path(path.parent, folder)
        self._schema = schema
        self._removed: set[int] = set()
        self._added: list[str] = []  # lines below the title

        # `text` is token `index` of a line, and `value` its definition in the schema.
        def rebase_paths(value: Value, line: int, index: int, text: str) -> None:
            is_word = text.lower() in (*contents.blank, *value.kind.options)
            if value.kind.path and not is_word and not is_number(text):
                paths = (
                    (old_folder / name.strip()).as_posix() for name in text.split(FILE_SEPARATOR)
                )
                self._set(line, index, f'"{FILE_SEPARATOR.join(paths)}"')

        # Paths may stand in single values, and in any cell of a table.
        for given in self._given.values():
            if isinstance(item := given.item, Value):
                rebase_paths(item, given.line, index=0, text=given.written or "")
                if item.kind.local and old_folder != Path():
                    self.remove(item)
                continue
            for index, heading in enumerate(given.headings):
                if column := item.column(split_unit(heading)[0]):
                    for line, cells in given.rows.items():
                        rebase_paths(column, line, index, cells[index])

    def set_column(self, table: str, column: str, cells: Mapping[int, str]) -> None:
        """Set the cells of all rows, by line number; a missing column is added."""
        if (given := self._given.get(table.lower())) is None:
            return
        names = [split_unit(heading)[0].lower() for heading in given.headings]
        if column.lower() in names:
            for line, text in cells.items():
                self._set(line, names.index(column.lower()), text)
            return

        # Append a column: its name, its unit if there is a line of units, and its cells.
        for line in given.head:
            old = self._lines[line - 1]
            end = len(without_comment(old).rstrip())
            text = column if heading_cells(head_text(old), " ") == given.headings else "(-)"
            self._lines[line - 1] = f"{old[:end]}  {text}{old[end:]}"
        for line, text in cells.items():
            old = self._lines[line - 1]
            end = list(ROW_TOKEN.finditer(without_comment(old)))[len(names) - 1].end()
            self._lines[line - 1] = f"{old[:end]}  {text}{old[end:]}"

    def remove(self, item: TableSchema | Value) -> None:
        """Leave a table or a value out of the text, if the file has it."""
        if isinstance(item, TableSchema):
            self._removed.update(self._span(item))
        elif item.name.lower() in self._given:
            self._removed.add(self._given[item.name.lower()].line)

    def set_values(self, values: Mapping[str, Any]) -> None:
        """Put values and tables below the title, in place of the file's; see `text_by_schema`."""
        for item in self._schema.items().values():
            if item.key in values:
                self.remove(item)
        if values:
            self._added += [*_sections(self._schema, values), "-" * 80]

    def text(self) -> str:
        """Return the text with all changes."""
        kept = [text for k, text in enumerate(self._lines, 1) if k not in self._removed]
        return "\n".join([*kept[:2], *self._added, *kept[2:], ""])

    def with_table(
        self, table: TableSchema, rows: Sequence[Mapping], comments: Sequence[str]
    ) -> str:
        """Return the text with a table replaced, or added below the title."""
        new = [_rule(table.title), *(f"! {text}" for text in comments), *_table(table, rows)]
        # The new lines replace lines start + 1 to end; line 2 is the title.
        start = end = 2
        if span := self._span(table):
            start = span[0] - 1
            end = span[-1]
        else:
            new.append("-" * 80)
        remaining = [(k, text) for k, text in enumerate(self._lines, 1) if k not in self._removed]
        before = [text for line, text in remaining if line <= start]
        after = [text for line, text in remaining if line > end]
        return "\n".join([*before[:2], *self._added, *before[2:], *new, *after, ""])

    def _span(self, table: TableSchema) -> range:
        """Line numbers of a table with its title and comments; empty if the file lacks it."""
        if table.name.lower() not in self._given:
            return range(0)
        given = self._given[table.name.lower()]
        first = given.line
        # Include the rules above. Line numbers count from 1, and lines 1 and 2 head the file.
        while first > 3 and is_rule(self._lines[first - 2]):
            first -= 1
        return range(first, given.last_line + 1)

    def _set(self, line: int, index: int, text: str) -> None:
        old = self._lines[line - 1]
        start, end = list(ROW_TOKEN.finditer(without_comment(old)))[index].span()
        self._lines[line - 1] = old[:start] + text + old[end:]


def _rule(text: str) -> str:
    return f"------- {text} ".ljust(80, "-")


def _written(item: Value, value: Any, blank: str, *, quote: bool) -> str:
    """Text of a value, in quotation marks where they are needed."""
    text = blank if value is None else item.kind.write(value)
    bare = not isinstance(value, (str, tuple)) and not (quote and value is None)
    if _PLAIN.fullmatch(text) and (bare or not quote):
        return text
    return '"' + text.replace('"', '""') + '"'


def _table(table: TableSchema, rows: Sequence[Mapping[str, Any]]) -> list[str]:
    """Lines of a table: names and units of the columns, aligned rows."""
    columns = [c for c in table.columns if any(c.key in row for row in rows) or not rows]
    cells = [[c.name for c in columns], [f"({c.kind.unit or '-'})" for c in columns]]
    cells += [[_written(c, row.get(c.key), "-", quote=False) for c in columns] for row in rows]
    widths = [max(len(row[k]) for row in cells) + 2 for k in range(len(columns))]
    return ["".join(map(str.ljust, row, widths, strict=True)).rstrip() for row in cells]
