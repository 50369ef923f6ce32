"""The contents of an input file: its entries with their units, and its tables."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path

from fowtio.errors import FormatError
from fowtio.formats.csv_file import as_cell
from fowtio.formats.openfast.input import named_value, tokens
from fowtio.formats.tables.layout import TableLayout, with_units
from fowtio.formats.tables.sheets import Sheet
from fowtio.formats.tables.stated_units import Mention, UnitConflict, mentions, stated_unit
from fowtio.formats.tables.table import completed, table_in
from fowtio.formats.text import is_number, number, read_lines
from fowtio.formats.units import conversion, is_unit, number_and_unit
from fowtio.formats.version import check_first_line
from fowtio.progress import log
from fowtio.study.schemas.columns import named_columns
from fowtio.study.schemas.kinds import in_unit
from fowtio.study.schemas.kinds import number as number_kind
from fowtio.study.schemas.migrations import UNIT, migrated
from fowtio.study.schemas.scanning import Given, head_text, scan
from fowtio.study.schemas.schema import Contents, Schema, TableSchema, Value, shipped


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
    if (
        values
        and name.lower() in schema.items()
        and all(is_number(v) or v[0] == '"' for v in values)
    ):
        contents.problem("", f"the second line is the title; put one above {name}", 2)

    # The title passes into the studies that fowtio derives from this one, whose tables have other
    # units. So it only casts doubt on the values that have no unit.
    in_title = [mention._replace(subjects=()) for mention in mentions(2, contents.title)]
    found = scan(schema, lines, contents)
    entries = {}
    for name, given in found.items():
        entries[name] = given.line, given.written
        if isinstance(given.item, Value):
            texts = [*in_title, *_mentions(given, lines)]
            entries[name] = given.line, _entry_text(given, lines[given.line - 1], texts, contents)
    contents.store(schema, entries)
    for name, table in schema.items().items():
        if isinstance(table, TableSchema):
            given = found.get(name) or Given(table, 0, None, set())
            _check_length(table, given, contents)
            if given.rows:
                _read_table(table, given, lines, [*in_title, *_mentions(given, lines)], contents)
    return contents


def _mentions(given: Given, lines: Sequence[str]) -> list[Mention]:
    """Return the units in the comments that belong to an entry or a table."""
    found = [m for line in sorted(given.comments) for m in mentions(line, lines[line - 1])]
    for line in (*given.head, *given.rows):
        remark = re.split(r"!|\s[#%]|\s[-–]\s+(?=[^\W\d])", lines[line - 1], maxsplit=1)[1:]
        found += mentions(line, "".join(remark))
    # A comment below it may belong to what follows.
    return [m._replace(subjects=()) if m.line > given.last_line else m for m in found]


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
    described = list(mentions(given.line, description))
    described = [m for m in described if m.sign] or described
    fitting = [m for m in described if conversion(m.unit, wanted)]
    # A description may speak of other quantities, but not in the place of its unit.
    is_composite = wanted and not is_unit(wanted)
    misfits = [m for m in described if m not in fitting]
    in_place = [m for m in misfits if m.sign in ("(", "[") or (m.sign and not any(m.subjects))]
    misfits = misfits if is_composite else [] if fitting else in_place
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
    words = f"table {table.title} has {len(given.rows)} rows"
    if count not in (None, len(given.rows)):
        advice = "that line is optional and can be deleted"
        contents.problem(table.key, f"{words}, but {table.name} is {count}; {advice}")
    elif len(given.rows) < table.minimum:
        contents.problem(table.key, f"{words}, expected {table.minimum} or more")


def _read_table(
    schema: TableSchema,
    given: Given,
    lines: Sequence[str],
    texts: Sequence[Mention],
    contents: Contents,
) -> None:
    """Add the rows of a table to the contents, or note its problems."""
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
        table = completed(table, schema.unit_of, texts=texts)
        columns = named_columns(table, schema.column, schema)
    except FormatError as error:
        contents.problem(schema.key, error.text, error.line)
        return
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
    columns.store(schema, contents)


def _quoted(cell: str) -> str:
    """Return a cell as a line of delimited text has it."""
    text = str(as_cell(cell))
    return text if re.fullmatch(r'[^\s"#%!]+', text) else '"' + text.replace('"', '""') + '"'
