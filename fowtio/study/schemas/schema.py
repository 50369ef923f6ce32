"""Schemas of fowtio's input files: each gives reader, checks, writer and reference page.

Text files have the format of OpenFAST's (see `reading`). Hull files are TOML; the same schemas
check them.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import MISSING, dataclass, field, fields, replace
from inspect import signature
from pathlib import Path
from typing import Any

from fowtio.errors import CaseError, FormatError, FowtioError, Problem
from fowtio.formats.text import is_number
from fowtio.resources import case_folder
from fowtio.study.schemas.kinds import Kind
from fowtio.study.schemas.migrations import COLUMN, migrated
from fowtio_model.names import nearest

REQUIRED = object()


@dataclass(frozen=True)
class Value:
    """Named value of a file, or column of a table.

    Attributes
    ----------
    key : str
        Name in the program.
    kind : Kind
        Type, unit and bounds.
    help : str
        Meaning, for the description in written files and for the reference page.
    default : object
        Value where the file gives none; REQUIRED where it must.
    """

    name: str
    key: str
    kind: Kind
    help: str = ""
    default: Any = REQUIRED

    @property
    def description(self) -> str:
        """Meaning, type and unit, for asking the user for the value."""
        unit = f" ({self.kind.unit})" if self.kind.unit else ""
        return f"{self.help.partition('; DEFAULT')[0]}; expected {self.kind.expected}{unit}"


def entry(name: str, kind: Kind, help: str, default: Any = REQUIRED) -> Any:
    """Declare a dataclass field that an input file gives."""
    value = Value(name, "", kind, help, default)
    return field(default=MISSING if default is REQUIRED else default, metadata={"entry": value})


def entries(declared: type, *, optional: bool = False) -> tuple[Value, ...]:
    """Return the definitions of the file inputs that a dataclass declares with `entry` fields.

    Parameters
    ----------
    optional : bool
        Whether the file may lack them all; fields without a default then become None.
    """
    declaring = [f for f in fields(declared) if "entry" in f.metadata]
    values = [replace(f.metadata["entry"], key=f.name) for f in declaring]
    if optional:
        values = [replace(v, default=None) if v.default is REQUIRED else v for v in values]
    return tuple(values)


def defaults_of(declared: Callable, *values: Value) -> tuple[Value, ...]:
    """Values whose defaults are those of the parameters of a function or dataclass."""
    parameters = signature(declared).parameters
    return tuple(replace(value, default=parameters[value.key].default) for value in values)


@dataclass(frozen=True)
class TableSchema:
    """Table of a file. It begins with the names of its columns.

    Attributes
    ----------
    name : str
        Name of the optional number of rows, on a line above the table.
    key : str
        Name of the rows in the program.
    title : str
        Name of the table in messages, and in the rule above it.
    user_column_kind : Kind, optional
        Type of columns beyond these, whose names the user chooses.
    minimum : int
        Smallest number of rows.
    names_inputs : bool
        Whether its cells can be the names of the file's other inputs.
    unit_in_row : callable
        Returns the unit of a column's cell, given the texts of its row by their keys.
    """

    name: str
    key: str
    title: str
    columns: tuple[Value, ...]
    user_column_kind: Kind | None = None
    minimum: int = 0
    names_inputs: bool = False
    unit_in_row: Callable[[Value, Mapping[str, str]], str] = lambda column, row: column.kind.unit

    def column(self, name: str) -> Value | None:
        """Return the column that has a name in any case, or had it in an earlier release."""
        present = migrated(COLUMN, name).lower()
        return next((column for column in self.columns if column.name.lower() == present), None)

    def unit_of(self, name: str) -> str | None:
        """Return the unit of the column with a name, or None if there is no such column."""
        column = self.column(name)
        return column.kind.unit if column else None


def label(item: Value | TableSchema) -> str:
    """What a value or table is called in messages."""
    return item.name if isinstance(item, Value) else f"table {item.title}"


@dataclass(frozen=True, kw_only=True)
class Schema:
    """Description of a kind of input file.

    Attributes
    ----------
    what : str
        What the file is called in messages.
    sections : mapping
        Values and tables by the title of their section.
    title : str
        Words of the first line.
    hint : str
        How to get such a file.
    """

    what: str
    sections: Mapping[str, Sequence[Value | TableSchema]]
    title: str = ""
    suffix: str = ""
    hint: str = ""

    def items(self) -> dict[str, Value | TableSchema]:
        """Values and tables by their names in lower case."""
        return {item.name.lower(): item for part in self.sections.values() for item in part}


@dataclass(frozen=True, eq=False)
class Contents:
    """What an input file says, and what is wrong with it.

    Attributes
    ----------
    values : dict
        Values by key, in SI; tables as tuples of dictionaries that also hold the `line` of the row.
    lines : dict
        Line numbers of the keys that the file gives.
    cells : set of (int, str)
        Line and key of the values and table cells that are not blank. They tell a given value from
        a default that equals it.
    unsound : set of str
        Keys of the values and tables with a problem.
    blank : tuple of str
        Words that stand for the default of a value.
    sheet : str
        Of a workbook.
    """

    path: Path
    title: str
    values: dict[str, Any] = field(default_factory=dict)
    lines: dict[str, int | None] = field(default_factory=dict)
    cells: set[tuple[int, str]] = field(default_factory=set)
    problems: list[Problem] = field(default_factory=list)
    unsound: set[str] = field(default_factory=set)
    blank: tuple[str, ...] = ("", "-", "default", "none", "unknown")
    sheet: str = ""

    def __getitem__(self, key: str) -> Any:
        return self.values[key]

    def problem(self, key: str, text: str, line: int | None = None) -> None:
        """Note a problem of a value or table, by default at its line."""
        self.unsound.add(key)
        problem = Problem(text, self.path, line or self.lines.get(key), self.sheet)
        if problem not in self.problems:
            self.problems.append(problem)

    def is_blank(self, item: Value, written: Any) -> bool:
        """Whether a value is absent, or a word that stands for its default."""
        word = str(written).lower()
        return written is None or (word in self.blank and word not in item.kind.options)

    def read(self, item: Value, key: str, line: int | None, written: Any) -> Any:
        """Return the value of the text `written`; if it is blank or invalid, the default or None.

        Problems are noted under `key`, which for a cell is the key of its table.
        """
        word = "" if written is None else str(written).lower()
        default = None if item.default is REQUIRED else item.default
        is_blank = self.is_blank(item, written)
        if line and not is_blank:
            self.cells.add((line, item.key))
        # UNKNOWN asks the user for a value, so a numerical default must not replace it silently.
        unanswered = word == "unknown" and isinstance(default, float)
        if is_blank and item.default is not REQUIRED and not unanswered:
            return default
        if word == "":
            self.problem(key, f"{item.name} is missing", line)
            return default
        try:
            present = migrated(item.name, written) if isinstance(written, str) else written
            return item.kind.read(present, self.path.parent)
        except ValueError as error:
            shown = written if not isinstance(written, str) or is_number(written) else repr(written)
            hint = f"; {error}" if str(error) else ""
            self.problem(key, f"{item.name} is {shown}, expected {item.kind.expected}{hint}", line)
        except FowtioError as error:
            self.problem(key, f"{item.name}: {error}", line)
        return default

    def store(self, schema: Schema, given: Mapping[str, tuple[int | None, Any]]) -> None:
        """Add the schema's values, `given` with line and text by lower-case name, or the defaults.

        Its tables have no rows yet.
        """
        for name, item in schema.items().items():
            line, written = given.get(name, (None, None))
            if name in given:
                self.lines[item.key] = line
            if isinstance(item, TableSchema):
                self.values[item.key] = ()
            else:
                self.values[item.key] = self.read(item, item.key, line, written)

    def unknown(self, schema: Schema, name: str, line: int | None) -> None:
        """Note a problem of a name that the schema lacks."""
        names = [item.name for item in schema.items().values()]
        hint = nearest(name, names) or f"known names are {', '.join(names)}"
        self.problem(name, f"unknown name {name}; {hint}", line)

    def is_valid(self, *keys: str) -> bool:
        """Whether no problem was noted of any of these keys."""
        return self.unsound.isdisjoint(keys)

    def raise_problems(self) -> None:
        """Raise CaseError with all problems, if there are any."""
        if self.problems:
            raise CaseError(self.problems)

    def make[T](self, kind: Callable[..., T], **further: Any) -> T:
        """Dataclass whose fields are the values of the same keys and those given here."""
        names = signature(kind).parameters.keys() & self.values.keys() - further.keys()
        return kind(**{name: self.values[name] for name in names}, **further)

    def rows[T](self, key: str, make: Callable[..., T]) -> tuple[T, ...]:
        """Return `make(**row)` for each row of the table `key`, without the rows that raise.

        Their errors are noted as problems, headed by the row's first cell.
        """
        out = []
        for row in self.values[key]:
            try:
                out.append(make(**row))
            except (ValueError, FowtioError) as error:
                first = next(iter(row.values()))
                name = " ".join(map(str, first)) if isinstance(first, tuple) else first
                self.problem(key, f"{name}: {error}", row["line"])
        return tuple(out)


def shipped_files(suffix: str) -> dict[str, Path]:
    """Input files that come with fowtio.

    Parameters
    ----------
    suffix : str
        `.site`, `.cost` or `.opt`.

    Returns
    -------
    dict
        Paths by the name without suffix.
    """
    return {p.stem: p for p in sorted(case_folder("sites").glob(f"*{suffix}"))}


def shipped(name: str | Path, suffix: str, what: str) -> Path:
    """Return the path of a user's input file, or else of the bundled file with that name.

    Parameters
    ----------
    name : str or Path
        Path of the file, or name of one that comes with fowtio.
    suffix, what : str
        Suffix of such files, and what they are called.

    Raises
    ------
    FormatError
        There is no such file.
    """
    known = shipped_files(suffix)
    if Path(name).exists() or not known:
        return Path(name)
    if str(name) in known:
        return known[str(name)]
    hint = nearest(str(name), known).capitalize()
    raise FormatError(
        name,
        expected=f"a {what}, or the name of one that comes with fowtio",
        found=str(name),
        hint=hint or f"Those that come with fowtio: {', '.join(known)}",
    )


def line_of(pattern: str, text: str) -> int | None:
    """Return the number of the first line that begins with a regular expression, or None."""
    match = re.search(rf"^\s*{pattern}", text, re.MULTILINE)
    return text.count("\n", 0, match.end()) + 1 if match else None


def check_mapping(schema: Schema, path: Path, data: Mapping[str, Any], text: str = "") -> Contents:
    """Check and convert the values `data` of a TOML table by a schema.

    Parameters
    ----------
    text : str
        Text of the file, to find the lines of the values.

    Returns
    -------
    Contents
        With the problems that were found.
    """
    contents = Contents(path, path.stem, blank=())  # in TOML, no word stands for a default
    given = {}
    for name, written in data.items():
        line = line_of(rf"{re.escape(name)}\s*=", text)
        if name in schema.items():
            given[name] = (line, written)
        else:
            contents.unknown(schema, name, line)
    contents.store(schema, given)
    return contents
