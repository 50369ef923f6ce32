"""Which lines of an input file are entries, and which belong to its tables.

The format is that of OpenFAST's input files: lines `value  Name  - description`, and tables that
are recognised by their column names. No line that holds a number is passed over silently.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field

from fowtio.formats.openfast.input import (
    is_comment,
    is_rule,
    named_value,
    row_tokens,
    tokens,
    unquote,
)
from fowtio.formats.tables.cells import is_value
from fowtio.formats.tables.layout import REMARK, heading_cells, unit_cells
from fowtio.formats.tables.rows import is_subheading
from fowtio.formats.text import is_number
from fowtio.formats.units import is_unit, split_unit
from fowtio.progress import log
from fowtio.study.schemas.migrations import ENTRY, migrated
from fowtio.study.schemas.schema import Contents, Schema, TableSchema, Value, label

_DASHES = (["-"], ["–"])  # between a name and its description
_END = re.compile(r"\s*END\W*(of\b.*)?$", re.IGNORECASE)


@dataclass
class Given:
    """An entry or a table of a file. Lines count from 1.

    Attributes
    ----------
    written : str or None
        The value of an entry, or the stated number of a table's rows.
    comments : set of int
        The lines with the titles and comments of its section, and the subheadings of a table.
    head : list of int
        The lines of a table's headings and units, which may be repeated.
    rows : dict
        The cells of its rows by their lines.
    """

    item: Value | TableSchema
    line: int
    written: str | None
    comments: set[int]
    headings: list[str] = field(default_factory=list)
    head: list[int] = field(default_factory=list)
    rows: dict[int, list[str]] = field(default_factory=dict)

    @property
    def last_line(self) -> int:
        """The last of its lines."""
        return max(self.line, *self.head[-1:], next(reversed(self.rows), 0))


def scan(schema: Schema, lines: Sequence[str], contents: Contents) -> dict[str, Given]:
    """Return the entries and tables of a file by lower-case name; note other lines as problems."""
    items = schema.items()
    titles = {*schema.sections, *(i.title for i in items.values() if isinstance(i, TableSchema))}
    given: dict[str, Given] = {}
    table: Given | None = None  # to which further rows may belong
    comments: set[int] = set()  # of the present section
    last_input, last_rule, ended = 0, 0, False

    def add(item: Value | TableSchema, line: int, written: str | None) -> Given:
        # The entries of a section share its comments, also those below them.
        new = Given(item, line, written, comments if isinstance(item, Value) else set(comments))
        first = given.setdefault(item.name.lower(), new)
        if first is not new and (isinstance(item, TableSchema) or first.written != written):
            words = f"{label(item)} is given twice, here and in line {first.line}"
            contents.problem(item.key, words, line)
        return new

    for line, text in enumerate(lines[2:], start=3):  # below the kind of file and its title
        cells = row_tokens(without_comment(text))
        width = len(table.headings) if table else 0
        if is_rule(text) or not cells:
            if not is_comment(text) and text.strip():
                title = text.strip(" \t-=*").upper()
                if table and title in titles and title != getattr(table.item, "title", ""):
                    table = None
                # The comments directly above a rule may belong to its section.
                comments, last_rule = (
                    {k for k in comments if k > last_input and k > last_rule},
                    line,
                )
            comments.add(line)
            if table and last_rule < table.last_line:
                table.comments.add(line)
            if len(cells) == width > 0 and re.fullmatch(r"[#%]\d+\w?", cells[0]):
                advice = f'If it is a row, write "{cells[0]}"; otherwise put a blank after its sign'
                log.warning(f"{contents.path}, line {line} is left out as a comment. {advice}.")
            continue
        last_input = line
        # As in OpenFAST's files, any words may follow END, unless they make it a row.
        if _END.match(text) or (cells[0] == "END" and len(cells) != width):
            table, ended = None, True
            continue

        named = named_value(tokens(text))
        item = items.get(migrated(ENTRY, named[1]).lower()) if named else None
        headed = _headed_table(schema, text)
        if table and _belongs(table, text, item, headed, is_adjacent=last_rule < table.last_line):
            _add_line(table, line, text, contents)
            table.comments.update(comments)
            continue
        table = None
        if named and item:
            entry = add(item, line, " ".join(map(unquoted, named[0])).strip())
            table = entry if isinstance(item, TableSchema) else None
            if any(map(is_number, cells[len(named[0]) + 1 :][:1])):
                words = f"a number follows the name {item.name}; write its value before it"
                contents.problem(item.key, words, line)
        elif headed:
            table = add(headed, line, None)
            _add_line(table, line, text, contents)
        elif named and not migrated(ENTRY, named[1]):
            log.warning(f"{contents.path}, line {line}: {named[1]} is no longer used; delete it.")
        else:
            _note_stray_line(schema, contents, text, line, ended=ended)
    return given


def has_end(lines: Sequence[str]) -> bool:
    """Return whether a file has an END line below its title."""
    return any(_END.match(line) or line.split()[:1] == ["END"] for line in lines[2:])


def without_comment(line: str) -> str:
    """Return a line up to its first ! outside quotation marks."""
    marks = (match for match in re.finditer(r'"[^"]*"|!', line) if match[0] == "!")
    return line[: next((mark.start() for mark in marks), None)]


def head_text(line: str) -> str:
    """Return a line of headings or units with blanks between its cells."""
    return re.sub(r""",|(?<![(\[])["'](?![)\]])""", " ", without_comment(line)).expandtabs()


def unquoted(token: str) -> str:
    """Return the text of a token. Within quotation marks, two of them stand for one."""
    return token[1:-1].replace('""', '"') if re.fullmatch('".*"', token) else unquote(token)


def _headed_table(schema: Schema, text: str) -> TableSchema | None:
    """Return the table whose column headings a line has, or None.

    More than half of the cells must match, so that a misspelt heading is still recognised.
    """
    cells = set(heading_cells(head_text(text), " "))
    if any(map(is_number, cells)):
        return None

    def matches(table: TableSchema) -> int:
        return sum(table.column(split_unit(cell, table.unit_of)[0]) is not None for cell in cells)

    tables = [item for item in schema.items().values() if isinstance(item, TableSchema)]
    table = max(tables, key=matches, default=None)
    # A table with a `user_column_kind` accepts further columns of any name, which do not count.
    size = min(len(cells), len(table.columns)) if table and table.user_column_kind else len(cells)
    return table if table and 2 * matches(table) > size else None


def _belongs(
    table: Given,
    text: str,
    item: Value | TableSchema | None,
    headed: TableSchema | None,
    *,
    is_adjacent: bool,
) -> bool:
    """Return whether a line continues a table, which a subheading does not end.

    `item` is the entry that the line seems to give, and `headed` the table whose headings it seems
    to have. If it `is_adjacent`, no rule lies between them.
    """
    assert isinstance(table.item, TableSchema)
    cells, width = row_tokens(without_comment(text)), len(table.headings)
    values, _ = named_value(cells) or (cells, "")
    after_name = cells[len(values) + 1 :]
    is_described = after_name[:1] in _DASHES and any(c[0].isalpha() for c in after_name[1:])
    if isinstance(item, TableSchema):
        return False
    if not width:  # below the number of its rows
        is_entry = item and (after_name[:1] in _DASHES or not cells[0].isidentifier())
        return headed is table.item or (is_adjacent and not is_entry)
    if item and table.item.names_inputs:  # its rows look like entries, with - for a blank cell
        has_numbers = any(re.match(r"""["']?[-+]?\.?\d""", cell) for cell in after_name[:2])
        is_row = has_numbers and (len(cells) == width or not is_described)
        return is_row or (is_adjacent and not is_described and not is_number(cells[0]))
    if item:
        return is_adjacent and len(cells) >= width and after_name[:1] not in _DASHES
    if headed and len(cells) > 1:
        return heading_cells(head_text(text), " ") == table.headings
    is_misspelt_entry = len(values) < len(cells) != width and (is_described or len(cells) == 2)
    return is_adjacent or is_subheading(text) or not is_misspelt_entry


def _add_line(table: Given, line: int, text: str, contents: Contents) -> None:
    """Add a line to the head or to the rows of a table, unless it is a subheading."""
    assert isinstance(table.item, TableSchema)
    cells, width = row_tokens(without_comment(text)), len(table.headings)
    headings = heading_cells(head_text(text), " ")
    if not width or headings == table.headings:
        table.headings = headings
        table.head.append(line)
        return
    units = unit_cells(head_text(text), " ")
    are_units = cells[0].startswith(("(", "[")) or all(u == "-" or is_unit(u) for u in units)
    if are_units and table.last_line in table.head and not any(map(is_number, cells)):
        table.head.append(line)
        return

    # Words alone are a subheading, unless they can be the values of a row.
    is_words = is_subheading(" ".join(cells)) or (len(cells) == 1 and REMARK.match(cells[0]))
    values = {*contents.blank, *(word for c in table.item.columns for word in c.kind.options)}
    columns = (table.item.column(split_unit(heading)[0]) for heading in table.headings[1:])
    needs_numbers = any(c and c.kind.expected.startswith("a number") for c in columns)
    fills_row = len(cells) == width and not needs_numbers
    if is_words and not fills_row and values.isdisjoint(map(str.lower, cells[1:])):
        table.comments.add(line)
        return
    first, *others = cells[width:] or ["#"]
    remark = " ".join(cells[width:])
    if first.startswith(("#", "%")) or ([first] in _DASHES and others):
        cells = cells[:width]  # the rest is a remark
    elif is_subheading(remark) and not (first.lower() in contents.blank or is_unit(first)):
        advice = "put a name with blanks or a list in quotation marks, and ! before a remark"
        log.warning(f"{contents.path}, line {line}: {remark!r} is ignored; {advice}.")
        cells = cells[:width]
    table.rows[line] = list(map(unquoted, cells))


def _note_stray_line(
    schema: Schema, contents: Contents, text: str, line: int, *, ended: bool
) -> None:
    """Note a problem of a line that is not read. Below END, a sentence is a note."""
    items, cells = schema.items(), row_tokens(without_comment(text))
    words = re.findall(r"[A-Za-z]\w*", text.partition(" - ")[0])
    mentioned = (items.get(word.lower()) for word in words)
    name = next((item.name for item in mentioned if isinstance(item, Value)), "")
    begins_with_number = re.match(r"\s*[-+]?\.?\d", text)
    numbers = sum(map(is_value, cells))
    named = named_value(cells)
    if ended and not re.search(r"\d", text):
        return
    if ended and not (name or begins_with_number or numbers > 1 or 3 * numbers >= len(cells)):
        log.warning(f"{contents.path}, line {line} is below END, and is ignored: {text.strip()}")
    elif ended:
        contents.problem(name, "this line is below END; move it up, or put ! before it", line)
    elif named and not name and is_subheading(text) and len(cells) > 3:
        contents.problem("", "this is no input; put ! before a comment", line)
    elif named and not name and (len(named[0]) < 3 or is_number(cells[0])):
        contents.unknown(schema, named[1], line)
    elif name or (begins_with_number and numbers < 2):
        form = f"the value before the name {name}".rstrip()
        contents.problem(name, f"write {form}, without a unit, '=' or any other sign", line)
    elif named or re.search(r"\d", text):
        advice = "put the headings above it, or ! before it"
        contents.problem("", f"this line belongs to no table; {advice}", line)
