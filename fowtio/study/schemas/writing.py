"""Text of fowtio's input files, from the schemas."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self

from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.text import is_number, read_lines
from fowtio.formats.units import number_and_unit
from fowtio.formats.version import versioned_title
from fowtio.progress import silenced
from fowtio.study.schemas.kinds import FILE_SEPARATOR
from fowtio.study.schemas.reading import written_values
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
    file = EditedFile(schema, Path(), ["", title])
    file.set_values(values)
    return file.text()


@dataclass
class _Column:
    """A column of a table, whose cells are texts by any key of their rows."""

    name: str
    unit: str
    cells: dict[int, str]


class EditedFile:
    """The values of a valid input file, which can be changed and are written in the usual layout.

    Of the user's own words only the title is kept, because such copies go to other people with the
    results. The units that comments and descriptions state pass into the values and headings.
    """

    def __init__(self, schema: Schema, path: Path, lines: Sequence[str]) -> None:
        """Take the values from the `lines` of the file at `path`."""
        self._schema, self._contents = schema, Contents(path, "".join(lines[1:2]).strip())
        with silenced():  # the warnings were given when the file was read
            entries, tables = written_values(schema, lines, self._contents)
        self._entries: dict[str, str] = {}
        self._tables: dict[str, list[_Column]] = {}
        self._comments: dict[str, Sequence[str]] = {}
        for name, item in schema.items().items():
            if isinstance(item, Value) and name in entries:
                self._entries[item.key] = entries[name][1] or ""
            elif isinstance(item, TableSchema) and (table := tables.get(name)):
                self._tables[item.key] = [
                    _Column(
                        heading,
                        table.units[heading].strip("-*") or item.unit_of(heading) or "",
                        dict(zip(table.lines, cells, strict=True)),
                    )
                    for heading, cells in table.cells.items()
                ]

    @classmethod
    def for_folder(cls, schema: Schema, path: Path, folder: Path) -> Self:
        """Read a file, and make its paths relative to a copy in `folder`."""
        file = cls(schema, path, read_lines(path))
        file.rename_paths(lambda named: relative_path(named, folder).as_posix())
        if relative_path(path.parent, folder) != Path():
            for item in schema.items().values():
                if isinstance(item, Value) and item.kind.local:
                    file.remove(item)
        return file

    def rename_paths(self, name_of: Callable[[Path], str]) -> None:
        """Replace the name of each file or pattern by `name_of(path)`."""

        def renamed(value: Value | None, text: str) -> str:
            if value is None or not value.kind.path or is_number(number_and_unit(text)[0]):
                return text
            if text.lower() in (*self._contents.blank, *value.kind.options):
                return text
            names = (name.strip().replace("\\", "/") for name in text.split(FILE_SEPARATOR))
            return FILE_SEPARATOR.join(name_of(self._contents.path.parent / n) for n in names)

        for item in self._schema.items().values():
            if isinstance(item, TableSchema):
                for column in self._tables.get(item.key, ()):
                    value = item.column(column.name)
                    column.cells = {row: renamed(value, t) for row, t in column.cells.items()}
            elif item.key in self._entries:
                self._entries[item.key] = renamed(item, self._entries[item.key])

    def set_column(self, table: str, name: str, cells: Mapping[int, str]) -> None:
        """Set a column without a unit in the table with a key, by the lines of all its rows."""
        if columns := self._tables.get(table):
            others = [column for column in columns if column.name != name]
            self._tables[table] = [*others, _Column(name, "", dict(cells))]

    def remove(self, item: TableSchema | Value) -> None:
        """Leave a table or a value out of the text, if the file has it."""
        self._entries.pop(item.key, None)
        self._tables.pop(item.key, None)

    def set_values(self, values: Mapping[str, Any]) -> None:
        """Add values and tables, in place of the file's; see `text_by_schema`."""
        for item in (item for item in self._schema.items().values() if item.key in values):
            value = values[item.key]
            if isinstance(item, Value):
                self._entries[item.key] = "DEFAULT" if value is None else item.kind.write(value)
                continue
            self._tables[item.key] = [
                _Column(c.name, c.kind.unit, {k: _cell(c, row) for k, row in enumerate(value)})
                for c in item.columns
                if not value or any(c.key in row for row in value)
            ]

    def set_table(
        self, table: TableSchema, rows: Sequence[Mapping[str, Any]], comments: Sequence[str]
    ) -> None:
        """Add a table below some comments, in place of the file's."""
        self.set_values({table.key: rows})
        self._comments[table.key] = comments

    def text(self) -> str:
        """Return the text with all changes."""
        lines = [_rule(versioned_title(self._schema.title)), self._contents.title]
        for section, items in self._schema.sections.items():
            chosen = [i for i in items if i.key in self._entries or i.key in self._tables]
            if chosen and isinstance(chosen[0], Value):
                lines.append(_rule(section))
            for item in chosen:
                if isinstance(item, TableSchema):
                    comments = (f"! {text}" for text in self._comments.get(item.key, ()))
                    lines += [_rule(item.title), *comments, *_aligned(self._tables[item.key])]
                else:
                    lines.append(_entry_line(item, self._entries[item.key]))
        return "\n".join([*lines, f"END of {self._schema.what}", ""])


def _rule(text: str) -> str:
    return f"------- {text} ".ljust(80, "-")


def _quoted(text: str) -> str:
    return '"' + text.replace('"', '""') + '"'


def _entry_line(item: Value, text: str) -> str:
    """Return the line of an entry, in which only a number or a flag has no quotation marks."""
    is_bare = not item.kind.text and (is_number(text) or text in ("True", "False"))
    unit = f" ({item.kind.unit})" if item.kind.unit else ""
    return f"{text if is_bare else _quoted(text):<12} {item.name:<14} - {item.help}{unit}"


def _cell(column: Value, row: Mapping[str, Any]) -> str:
    return "-" if row.get(column.key) is None else column.kind.write(row[column.key])


def _aligned(columns: Sequence[_Column]) -> list[str]:
    """Return the lines of a table: names and units of the columns, and the rows."""
    cells = [[c.name for c in columns], [f"({c.unit or '-'})" for c in columns]]
    for row in columns[0].cells if columns else ():
        texts = (column.cells[row] for column in columns)
        cells.append([text if _PLAIN.fullmatch(text) else _quoted(text) for text in texts])
    widths = [max(len(row[k]) for row in cells) + 2 for k in range(len(columns))]
    return ["".join(map(str.ljust, row, widths, strict=True)).rstrip() for row in cells]
