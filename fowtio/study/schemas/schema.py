"""Schemas of fowtio's input files: each gives reader, checks, writer and reference page.

The text format is that of OpenFAST's input files: lines `value  Name  - description`, and tables
that are recognised by their column names. Hull files are TOML; the same schemas check them.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import MISSING, dataclass, field, fields, replace
from inspect import signature
from pathlib import Path
from typing import Any

from fowtio.errors import CaseError, FormatError, FowtioError, Problem
from fowtio.formats.openfast.input import (
    is_comment,
    is_rule,
    named_value,
    row_tokens,
    tokens,
    unquote,
)
from fowtio.formats.tables.cells import REMARKS, is_value
from fowtio.formats.text import has_comma, is_number, read_lines
from fowtio.formats.text import number as read_number
from fowtio.formats.units import unit_factor
from fowtio.formats.version import check_first_line
from fowtio.progress import log
from fowtio.resources import case_folder
from fowtio.study.schemas.kinds import Kind, number
from fowtio.study.schemas.migrations import COLUMN, ENTRY, migrated
from fowtio_model.names import nearest

_Line = tuple[int, list[str]]  # its number and its cells
REQUIRED = object()
_DASHES = (["-"], ["–"])  # between a name and its description
_END = re.compile(r"\s*END\W*(of\b.*)?$", re.IGNORECASE)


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
    """Table of a file. It begins with the names of its columns and ends at the next rule.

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
    """

    name: str
    key: str
    title: str
    columns: tuple[Value, ...]
    user_column_kind: Kind | None = None
    minimum: int = 0
    names_inputs: bool = False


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


def read_by_schema(schema: Schema, name: str | Path) -> Contents:
    """Contents of an input file.

    Parameters
    ----------
    name : str or Path
        Path of the file, or name of one that comes with fowtio.

    Returns
    -------
    Contents
        With the problems that were found; see `Contents.raise_problems`.

    Raises
    ------
    FormatError
        The file does not exist, is of another kind, or has the format of a later release.
    """
    path = shipped(name, schema.suffix, schema.what)
    lines = read_lines(path)
    if schema.title not in lines[0].upper():
        raise FormatError(
            path, 1, expected=f"'--- {schema.title} ---'", found=lines[0], hint=schema.hint
        )
    check_first_line(path, lines[0])
    contents = Contents(path, lines[1].strip() if len(lines) > 1 else path.stem)
    store_values(schema, contents, scan(schema, lines, contents))
    return contents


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
            _unknown(schema, contents, name, line)
    store_values(schema, contents, given)
    return contents


def _unknown(schema: Schema, contents: Contents, name: str, line: int | None) -> None:
    names = [item.name for item in schema.items().values()]
    hint = nearest(name, names) or f"known names are {', '.join(names)}"
    contents.problem(name, f"unknown name {name}; {hint}", line)


def _unreadable(items: Mapping, contents: Contents, text: str, line: int, ended: bool) -> None:
    """Report a line that looks like an input but is not read; below END it may be a note."""
    words = re.findall(r"[A-Za-z]\w*", text.partition(" - ")[0])
    mentioned = (items.get(word.lower()) for word in words)
    name = next((item.name for item in mentioned if isinstance(item, Value)), "")
    begins_with_number = re.match(r"\s*[-+]?\.?\d", text)
    if not (name or begins_with_number):
        return
    form = f"the value before the name {name}".rstrip()
    if not ended:
        contents.problem(name, f"write {form}, without a unit, '=' or any other sign", line)
    elif re.search(r"\d", text):
        log.warning(f"{contents.path}, line {line} is below END, and is ignored: {text.strip()}")


def scan(schema: Schema, lines: Sequence[str], contents: Contents) -> dict[str, tuple[int, Any]]:
    """Return the line number and the text of every value and table, by lower-case name.

    The text of a table is a pair: its stated number of rows or None, and its numbered lines.
    Unknown and repeated names are noted as problems in `contents`.
    """
    given: dict[str, tuple[int, Any]] = {}
    items = schema.items()
    line = 3  # counted from 1, below the header and the title
    ended = False
    while line <= len(lines):
        text = lines[line - 1]
        ended = ended or text.upper().startswith("END")  # what follows may be notes
        cells = [] if is_rule(text) else tokens(text)
        named = named_value(cells)
        value_words, value_name = named or ([], "")
        item = items.get(migrated(ENTRY, value_name).lower()) if named else None
        written: Any = " ".join(map(unquoted, value_words)).strip()

        # A table begins with a line that gives its number of rows, or directly with its headings.
        rows = []
        if isinstance(item, TableSchema):
            rows = list(_table_lines(contents.path, lines, line, items, item))
            written = (written or None, rows)
        elif table := _headed_table(schema, tokens(without_comment(text))):
            item = table
            rows = list(_table_lines(contents.path, lines, line - 1, items, item))
            written = (None, rows)

        if item is not None:
            first_line, first_written = given.setdefault(item.name.lower(), (line, written))
            if first_written != written:
                words = f"{label(item)} is given twice, here and in line {first_line}"
                contents.problem(item.key, words, line)
        elif value_name and not migrated(ENTRY, value_name):
            log.warning(f"{contents.path}, line {line}: {value_name} is no longer used; delete it.")
        elif named and not ended and cells[0].lower() not in items:  # else its name comes first
            _unknown(schema, contents, value_name, line)
        elif cells:
            _unreadable(items, contents, text, line, ended)
        line = rows[-1][0] + 1 if rows else line + 1  # below the last line of a table
    return given


def has_end(lines: Sequence[str]) -> bool:
    """Return whether a file has an END line below its title."""
    return any(_END.match(line) or line.split()[:1] == ["END"] for line in lines[2:])


def _headed_table(schema: Schema, cells: Sequence[str]) -> TableSchema | None:
    """Return the table whose column headings the `cells` of a line are, or None.

    More than half of the cells must match, so that a misspelt heading is still recognised.
    """
    names = {_column_name(cell) for cell in cells}

    def matches(table: TableSchema) -> int:
        return len(names & {column.name.lower() for column in table.columns})

    tables = [item for item in schema.items().values() if isinstance(item, TableSchema)]
    table = max(tables, key=matches, default=None)
    # `size` is the number of cells of which more than half must match. A table with a
    # `user_column_kind` accepts further columns of any name, so cells beyond its own do not count.
    size = min(len(names), len(table.columns)) if table and table.user_column_kind else len(names)
    return table if table and 2 * matches(table) > size else None


def without_comment(line: str) -> str:
    """Return a line up to its first ! outside quotation marks."""
    marks = (match for match in re.finditer(r'"[^"]*"|!', line) if match[0] == "!")
    return line[: next((mark.start() for mark in marks), None)]


def unquoted(token: str) -> str:
    """Return the text of a token. Within quotation marks, two of them stand for one."""
    return token[1:-1].replace('""', '"') if re.fullmatch('".*"', token) else unquote(token)


def _table_lines(
    path: Path, lines: Sequence[str], start: int, names: Mapping, table: TableSchema
) -> Iterator[_Line]:
    """Yield the line number and the cells of each line of a table, beginning with its headings.

    The table ends at a rule of dashes, at END, or at a line "value Name" with one of the `names`,
    which holds the schema's values and tables in lower case. `start` is the first line's index.
    """
    width = 0  # number of headings; 0 until their line is read
    for i in range(start, len(lines)):
        cells = row_tokens(without_comment(lines[i]))
        if width and len(cells) == width and re.fullmatch(r"[#%]\d+\w?", cells[0]):
            advice = f'If it is a row, write "{cells[0]}"; otherwise put a blank after its sign'
            log.warning(f"{path}, line {i + 1} is left out as a comment. {advice}.")
        if is_comment(lines[i]) or not cells:
            continue
        named = named_value(cells)
        # As in OpenFAST's files, any words may follow END, unless they make it a row.
        if is_rule(lines[i]) or _END.match(lines[i]) or (cells[0] == "END" and len(cells) != width):
            return
        # A row can look like "value Name". It is taken as a row if it is as wide as the heading,
        # unless a dash follows the name or the name is that of a table.
        if named and (item := names.get(migrated(ENTRY, named[1]).lower())):
            value_words, _ = named
            after_name = cells[len(value_words) + 1 :]
            has_description = after_name[:1] in _DASHES
            could_be_row = len(cells) >= width > 0
            if table.names_inputs and width:  # its rows have that look, and - for a blank cell
                has_description &= any(cell[0].isalpha() for cell in after_name[1:])
                could_be_row = not is_number(cells[0]) or len(cells) >= width
            could_be_headings = not width and cells[0].isidentifier()
            fits_table = could_be_row or could_be_headings
            if has_description or isinstance(item, TableSchema) or not fits_table:
                return
        width = width or len(cells)
        yield i + 1, list(map(unquoted, cells))


def store_values(
    schema: Schema, contents: Contents, given: Mapping[str, tuple[int | None, Any]]
) -> None:
    """Add the values of a file, checked and converted, to its contents.

    `given` has the line and the text of each value or table, as `scan` returns them.
    """
    for name, item in schema.items().items():
        line, written = given.get(name, (None, None))
        if name in given:
            contents.lines[item.key] = line
        if isinstance(item, TableSchema):
            contents.values[item.key] = tuple(_rows(item, contents, line, written))
        else:
            contents.values[item.key] = _value(item, contents, item.key, line, written)
            # `cells` records what the user has written, to tell it from an equal default.
            if line and not _is_blank(item, contents, written):
                contents.cells.add((line, item.key))


def _is_blank(item: Value, contents: Contents, written: Any) -> bool:
    """Whether a value is absent, or a word that stands for its default."""
    word = str(written).lower()
    return written is None or (word in contents.blank and word not in item.kind.options)


def _value(item: Value, contents: Contents, key: str, line: int | None, written: Any) -> Any:
    """Return the value of the text `written`; if it is blank or invalid, the default or None.

    Problems are noted in `contents` under `key`, which for a cell is the key of its table.
    """
    word = "" if written is None else str(written).lower()
    default = None if item.default is REQUIRED else item.default
    # UNKNOWN asks the user for a value, so a numerical default must not replace it silently.
    unanswered = word == "unknown" and isinstance(default, float)
    if _is_blank(item, contents, written) and item.default is not REQUIRED and not unanswered:
        return default
    if word == "":
        contents.problem(key, f"{item.name} is missing", line)
        return default
    try:
        present = migrated(item.name, written) if isinstance(written, str) else written
        return item.kind.read(present, contents.path.parent)
    except ValueError as error:
        shown = written if not isinstance(written, str) or is_number(written) else repr(written)
        hint = f"; {error}" if str(error) else ""
        contents.problem(key, f"{item.name} is {shown}, expected {item.kind.expected}{hint}", line)
    except FowtioError as error:
        contents.problem(key, f"{item.name}: {error}", line)
    return default


def split_table(lines: Sequence[_Line]) -> tuple[Sequence[_Line], Sequence[_Line]]:
    """The lines of a table's column names and optional units, and those of its rows."""
    second = lines[1][1] if len(lines) > 1 else [""]
    has_units = second[0].startswith(("(", "[")) and not any(map(is_number, second))
    first = 2 if has_units else 1
    return lines[:first], lines[first:]


def _rows(table: TableSchema, contents: Contents, line: int | None, written: Any) -> Iterator[dict]:
    """Yield each row of a table as a dictionary of its converted values and its "line".

    `written` is the stated number of rows and the table's lines, or None if the file lacks it.
    Rows with a problem are noted in `contents` and left out.
    """
    stated, lines = written or (None, [])
    heading, rows = split_table(lines)
    # The optional row count above the table is read like any other value.
    size = Value(table.name, table.key, number(whole=True, minimum=0), default=None)
    count = _value(size, contents, table.key, line, stated)
    words = f"table {table.title} has {len(rows)} rows"
    if count not in (None, len(rows)):
        advice = "that line is optional and can be deleted"
        contents.problem(table.key, f"{words}, but {table.name} is {count}; {advice}", line)
    elif len(rows) < table.minimum:
        contents.problem(table.key, f"{words}, expected {table.minimum} or more", line)

    header_line, header = heading[0] if rows else (0, [])
    columns = _columns(table, contents, header, header_line) if rows else []
    if not columns:
        return
    factors = _unit_factors(contents, columns, heading)
    for row_line, cells in rows:
        if not _has_width(table, contents, cells, len(header), row_line):
            continue
        problems_before = len(contents.problems)
        row = {}
        for column, index in columns:
            cell = cells[index] if index < len(header) else None
            cell = cell.strip() if cell and not column.kind.text else cell
            if index in factors and cell and is_number(cell):
                cell = repr(read_number(cell) * factors[index])
            row[column.key] = _value(column, contents, table.key, row_line, cell)
            if not _is_blank(column, contents, cell):
                # This tells a value that the user has written from an equal default.
                contents.cells.add((row_line, column.key))
        if len(contents.problems) == problems_before:
            yield row | {"line": row_line}


def _has_width(
    table: TableSchema, contents: Contents, cells: Sequence[str], width: int, line: int
) -> bool:
    """Return whether a row has one value for each column. Words may follow as a remark."""
    text = f"a row of {len(cells)} values under {width} columns"
    if len(cells) < width:
        advice = "write decimal points" if any(map(has_comma, cells)) else "write - for none"
        contents.problem(table.key, f"{text}; {advice}", line)
        return False
    first, *others = cells[width:] or ["#"]
    if first.startswith(("#", "%")) or ([first] in _DASHES and others):
        return True
    advice = "put a name with blanks or a list in quotation marks, and ! before a remark"
    if is_value(first) or first.lower() in contents.blank:
        contents.problem(table.key, f"{text}; {advice}", line)
        return False
    log.warning(f"{contents.path}, line {line}: {' '.join(cells[width:])!r} is ignored; {advice}.")
    return True


def _unit_factors(
    contents: Contents, columns: Sequence[tuple[Value, int]], heading: Sequence[_Line]
) -> dict[int, float]:
    """Return the factors, by index, of the columns for which the line of units has another unit."""
    (_, names), (line, units) = heading[0], heading[-1]
    factors = {}
    for column, index in columns if len(heading) > 1 and len(units) == len(names) else ():
        unit = units[index].strip("()[]") if index < len(units) else ""
        if not column.kind.unit or unit in ("", "-", column.kind.unit):
            continue
        if (factor := unit_factor(unit, column.kind.unit)) is None:
            text = f"{column.name} is read in {column.kind.unit}, and not in {unit}"
            log.warning(f"{contents.path}, line {line}: {text}. Check the line of units.")
        elif factor != 1:
            factors[index] = factor
    return factors


def _column_name(written: str) -> str:
    """Present name of a column, in lower case."""
    return migrated(COLUMN, written).lower()


def _columns(
    table: TableSchema, contents: Contents, header: Sequence[str], line: int
) -> list[tuple[Value, int]]:
    """Return each column's definition and its index in the `header` at a `line` of the file.

    A misspelt or missing required column is noted in `contents`, and the result is then empty.
    `table.user_column_kind` is the type of columns that the user may add, or None if there can be
    none.
    """
    indices = {_column_name(name): k for k, name in enumerate(header)}
    columns = {c.name.lower(): c for c in table.columns}
    missing = [c for name, c in columns.items() if name not in indices]
    unknown = [name for name in header if _column_name(name) not in columns]

    if len(indices) < len(header):
        contents.problem(table.key, f"table {table.title} has a column twice; delete one", line)
        return []

    # Unless the table takes further columns, a name that resembles a missing one is a misspelling.
    if not table.user_column_kind:
        for name in unknown:
            if hint := nearest(name, [c.name for c in missing]):
                contents.problem(table.key, f"unknown column {name}; {hint}", line)
                return []
            if not REMARKS.fullmatch(name):
                log.warning(f"{contents.path}, line {line}: the unknown column {name} is ignored.")
    if names := [c.name for c in missing if c.default is REQUIRED]:
        text = f"table {table.title} has no column {', '.join(names)}"
        contents.problem(table.key, text, line)
        return []

    extra = [
        Value(name, name, table.user_column_kind, default=None)
        for name in unknown
        if table.user_column_kind
    ]
    absent = len(header)  # an index beyond the headings
    return [(c, indices.get(c.name.lower(), absent)) for c in (*table.columns, *extra)]
