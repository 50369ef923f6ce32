"""The contents of an input file: its entries with their units, and its tables."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path

from fowtio.errors import FormatError
from fowtio.formats.csv_file import as_cell
from fowtio.formats.metocean.columns import meaning_of
from fowtio.formats.openfast.input import named_value, tokens
from fowtio.formats.tables.layout import TableLayout, with_units
from fowtio.formats.tables.read import completed, table_in
from fowtio.formats.tables.sheets import Sheet
from fowtio.formats.tables.stated_units import Mention, UnitConflict, mentions, stated_unit
from fowtio.formats.text import is_number, number, read_lines
from fowtio.formats.units import conversion, is_unit, number_and_unit
from fowtio.formats.version import check_first_line
from fowtio.progress import log
from fowtio.study.schemas.columns import NamedColumns, named_columns
from fowtio.study.schemas.kinds import in_unit
from fowtio.study.schemas.kinds import number as number_kind
from fowtio.study.schemas.migrations import UNIT, migrated
from fowtio.study.schemas.scanning import Given, head_text, scan
from fowtio.study.schemas.schema import Contents, Schema, TableSchema, Value, shipped

_START_OF_DESCRIPTION = re.compile(r"^[-–!#\s]+(?!min\b|[-–!#\s])")  # "min" is a minimum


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
    values, name = named_value(tokens(contents.title)) or ([], "")
    is_value = values and all(is_number(word) or word.startswith('"') for word in values)
    if is_value and name.lower() in schema.items():
        contents.problem("", f"the second line is the title; put one above {name}", 2)

    entries, tables = written_values(schema, lines, contents)
    contents.store(schema, entries)
    for name, table in schema.items().items():
        if isinstance(table, TableSchema) and name in tables:
            tables[name].store(table, contents)
    return contents


def written_values(
    schema: Schema, lines: Sequence[str], contents: Contents
) -> tuple[dict[str, tuple[int, str | None]], dict[str, NamedColumns]]:
    """Return the entries and the tables of a file as texts, by their names in lower case.

    An entry is its line and its value, in the unit of its kind; that of a table is the stated
    number of rows. Each column has its unit. So these texts no longer depend on any comment.
    Problems are noted in the `contents`, and no other file is opened.
    """
    found = scan(schema, lines, contents)
    first_input = min((given.line for given in found.values()), default=3)
    preamble = [m for line in range(2, first_input) for m in mentions(line, lines[line - 1])]
    entries, tables = {}, {}
    for name, given in found.items():
        entries[name] = given.line, given.written
        if isinstance(given.item, Value):
            texts = _mentions(schema, given, lines, preamble)
            entries[name] = given.line, _entry_text(given, lines[given.line - 1], texts, contents)
    for name, table in schema.items().items():
        if isinstance(table, TableSchema):
            given = found.get(name) or Given(table, 0, None, set())
            _check_length(table, given, contents)
            if given.rows:
                texts = _mentions(schema, given, lines, preamble)
                if columns := _table_columns(table, given, lines, texts, contents):
                    tables[name] = columns
    return entries, tables


def _mentions(
    schema: Schema, given: Given, lines: Sequence[str], preamble: Sequence[Mention]
) -> list[Mention]:
    """Return the units in the texts that may speak of an entry or a table.

    The `preamble` has those of the title and the comments above all inputs.
    """
    own = [m for line in sorted(given.comments) for m in mentions(line, lines[line - 1])]
    for line in (*given.head, *given.rows):
        remark = re.split(r"!|\s[#%]|\s[-–]\s+(?=[^\W\d])", lines[line - 1], maxsplit=1)[1:]
        own += mentions(line, "".join(remark))

    def names(item: Value | TableSchema, mention: Mention) -> bool:
        phrases = [meaning_of(s.removesuffix("s")) for s in mention.subjects]
        phrases += map(meaning_of, mention.subjects)
        return any(meaning_of(value.name) in phrases for value in getattr(item, "columns", [item]))

    def may_mean_it(mention: Mention) -> bool:
        """Return whether a text names this input, or no other."""
        named = [item for item in schema.items().values() if names(item, mention)]
        return not named or given.item in named

    # These texts only cast doubt on a value without a unit. The title passes into the studies
    # that fowtio derives from this one, and a comment below may belong to what follows.
    distant = [m for m in (*preamble, *own) if m not in own or m.line > given.last_line]
    # A unit behind the last heading may be meant for all.
    distant += (m for line in given.head[:1] for m in mentions(line, given.headings[-1]))
    near = [m for m in own if m not in distant]
    return near + [m._replace(subjects=()) for m in distant if may_mean_it(m)]


def _entry_text(given: Given, text: str, texts: Sequence[Mention], contents: Contents) -> str:
    """Return the value of an entry in the unit of its kind, given its line's `text`.

    Its description may state another unit, and so may the `texts` of its section.
    """
    item, written = given.item, given.written or ""
    assert isinstance(item, Value)
    digits, _ = number_and_unit(written)
    if item.kind.text or not (digits and all(map(is_number, re.findall(r"[^\s,;]+", digits)))):
        return written
    wanted = item.kind.unit
    description = "".join(re.split(rf"(?i)\s{item.name}\b", text, maxsplit=1)[1:])
    description = _START_OF_DESCRIPTION.sub(": ", description)  # a unit may follow directly
    described = list(mentions(given.line, description))
    described = [m for m in described if m.sign] or described
    fitting = [m for m in described if conversion(m.unit, wanted)]
    misfits = [m for m in described if m not in fitting]
    # A description may speak of other quantities, but not in the place of its unit. For a
    # composite unit, no dimension tells them apart.
    if is_unit(wanted) or not wanted:
        signs = ("(", "[", ":") if wanted else ("(", "[")
        misfits = [] if fitting else [m for m in misfits if m.is_last or m.sign in signs]
    try:
        if len({conversion(m.unit, wanted) for m in fitting}) > 1:
            raise UnitConflict(item.name, fitting[-1], fitting[0].unit)
        own = next((m.unit for m in (*misfits, *fitting)), "")
        unit = stated_unit(item.name, own, wanted, texts, lambda s: s.lower() == item.name.lower())
        return in_unit(written, unit, wanted)
    except UnitConflict as conflict:
        advice = "write its unit in brackets behind its name, and no other in a title or comment"
        words = f"{conflict} (line {conflict.mention.line}); {advice}"
    except ValueError as error:
        words = f"{item.name} is {error}; convert the value"
    contents.problem(item.key, words, given.line)
    return digits


def _check_length(table: TableSchema, given: Given, contents: Contents) -> None:
    """Note a problem if a table has too few rows, or not the number that is stated above it."""
    size = Value(table.name, table.key, number_kind(whole=True, minimum=0), default=None)
    count = contents.read(size, table.key, given.line, given.written or None)
    words, line = f"table {table.title} has {len(given.rows)} rows", given.line
    if count not in (None, len(given.rows)):
        advice = "that line is optional and can be deleted"
        contents.problem(table.key, f"{words}, but {table.name} is {count}; {advice}", line)
    elif len(given.rows) < table.minimum:
        contents.problem(table.key, f"{words}, expected {table.minimum} or more", line)


def _table_columns(
    schema: TableSchema,
    given: Given,
    lines: Sequence[str],
    texts: Sequence[Mention],
    contents: Contents,
) -> NamedColumns | None:
    """Return the cells and units of a table, and note its problems; None if it is unreadable."""
    # The reader of tables gets a sheet that has nothing else.
    own = [""] * given.last_line
    for line in given.head:
        own[line - 1] = head_text(lines[line - 1])
    for line, cells in given.rows.items():
        own[line - 1] = " ".join(map(_quoted, cells))
    layout = TableLayout(" ", given.head[0] - 1, given.headings, [], 0, [])
    layout = with_units(layout, own[: min(given.rows) - 1], schema.unit_of)
    layout = layout._replace(units=[migrated(UNIT, unit) for unit in layout.units])
    rows = sorted(line for line in (*given.head, *given.rows) if line > layout.start)
    try:
        table = table_in(Sheet(path=contents.path, lines=own), layout, rows, schema.unit_of)
        table = completed(table, schema.unit_of, meaning_of, texts)
        columns = named_columns(table, schema.column, schema)
        _refuse_doubtful_rows(schema, columns, texts)
    except FormatError as error:
        contents.problem(schema.key, error.text, error.line)
        return None
    for doubt in columns.doubts:
        log.warning(f"{contents.path}, line {given.head[0]}: {doubt}.")

    # A dash only fills the line of units, and earlier releases wrote it above per cent.
    for name, unit in columns.units.items():
        column = schema.column(name)
        if unit == "-" and column and column.kind.unit == "%":
            values = [number(cell) for cell in columns.cells[name] if is_number(cell)]
            if 0 < max(values, default=0.0) < 1:
                words = f"{name} may be a fraction or in per cent; write (fraction) or (%) for (-)"
                contents.problem(schema.key, words, layout.start)
    return columns


def _refuse_doubtful_rows(
    schema: TableSchema, columns: NamedColumns, texts: Sequence[Mention]
) -> None:
    """Raise FormatError if a text may give another unit to a number whose row decides its unit."""
    known = {name: column for name in columns.cells if (column := schema.column(name))}
    for k, line in enumerate(columns.lines if texts else ()):
        row = {column.key: columns.cells[name][k] for name, column in known.items()}
        near = [m for m in texts if m.line == line or m.line not in columns.lines]
        for name, column in known.items():
            cell, wanted = row[column.key], schema.unit_in_row(column, row)
            has_unit = columns.units[name].strip("-*") or number_and_unit(cell)[1]
            if wanted != column.kind.unit and re.match(r"[-+]?\.?\d", cell) and not has_unit:
                try:
                    stated_unit(name, "", wanted, near, lambda phrase: False)
                except UnitConflict as conflict:
                    hint = f'{conflict}. Write it with the number, as in "{cell} {wanted}"'
                    found = f"{conflict.mention.unit} in line {conflict.mention.line}"
                    raise columns.table.error(line, f"a unit for {name}", found, hint) from None


def _quoted(cell: str) -> str:
    """Return a cell as a line of delimited text has it."""
    text = str(as_cell(cell))
    return text if re.fullmatch(r'[^\s"#%!]+', text) else '"' + text.replace('"', '""') + '"'
