"""All values of an input file, found independently of what the readers ask for."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import takewhile
from pathlib import Path
from typing import NamedTuple

from fowtio.formats.deck.aerodyn14 import element_table
from fowtio.formats.deck.aerofoils import header_lines
from fowtio.formats.deck.coverage.rules import key
from fowtio.formats.mooring.common import MooringFile
from fowtio.formats.mooring.map import read_map
from fowtio.formats.mooring.moordyn import read_moordyn
from fowtio.formats.openfast.discon import parameters_of_lines
from fowtio.formats.openfast.input import is_comment, is_rule, named_value, read_input, tokens
from fowtio.formats.openfast.syntax import (
    CHANNEL_LIST,
    ends_channels,
    heading_length,
    included_lines,
    usual_form,
    without_epilogue,
)
from fowtio.formats.text import is_number, read_lines

_MAP_FLAGS = 5  # index of the first flag of a line


class Item(NamedTuple):
    """A named value, or a cell with its column index, section and row (by `key` of column)."""

    name: str
    values: Sequence[str]
    line: int
    column: int = 0
    row: Mapping[str, str] = {}
    section: str = ""


def file_items(module: str, path: Path, names: Mapping[int, Sequence[str]]) -> list[Item]:
    """Return every named value and table cell in the input file of a module, such as "moordyn".

    `names` maps line numbers to the names that a reader gave to values by their position.

    Raises
    ------
    FormatError
        The file cannot be read, or its tables are malformed.
    """
    if module == "moordyn":
        return list(_mooring_items(read_moordyn(path)))
    if module == "map":
        return list(_map_items(read_map(path)))
    if module == "rosco":
        entries = parameters_of_lines(path, read_lines(path)).entries.values()
        return [Item(name, values, line) for line, values, name in entries]
    if module == "aerofoil":  # up to the first polar; AFTabMod accounts for the others
        return list(_named_items(header_lines(included_lines(path)), names, first=1))
    # The inputs of the other files begin below a heading and a title.
    lines = without_epilogue(included_lines(path))
    if module == "aerodyn14":  # its table has no line of units by which to recognise it
        source = read_input(path)
        table = element_table(source)
        items = list(_named_items(lines[: source.line("BldNodes")], names, first=3))
        for line in table.numbers_of_lines:
            items += _cells(table.columns, tokens(lines[line - 1]), line)
        return items
    return list(_named_items(lines, names, first=heading_length(lines) + 1))


def _named_items(
    lines: Sequence[str], names: Mapping[int, Sequence[str]], first: int
) -> Iterator[Item]:
    """Yield the values and cells of an OpenFAST-style file, from line number `first`.

    `names` maps line numbers to the names that a reader gave to values by their position. They take
    precedence over the names in the file.
    """
    heading: Sequence[str] = ()  # column names of the current table
    in_channel_list = False
    lines = [usual_form(line) for line in lines]
    for i, line in enumerate(lines[first - 1 :], first):
        # Skip output channels, comments, lines of units and blank lines.
        ends_list = ends_channels(line)
        in_channel_list = not ends_list and (in_channel_list or bool(CHANNEL_LIST.match(line)))
        if in_channel_list or ends_list or is_comment(line) or line.lstrip()[:1] in "(":
            continue

        parts = tokens(line.split("!")[0])
        if is_rule(line):
            heading = ()
        elif i < len(lines) and lines[i].lstrip().startswith("("):  # the units follow
            heading = list(takewhile(lambda word: word[0] not in "[(", parts))
        elif len(names.get(i, ())) > 1:  # a table row that a reader has named
            heading = ()  # as in OpenFAST, rows beyond the count of a table are no input
            yield from _cells(names[i], parts, i)
        elif heading and all(map(is_number, parts[:2])):
            yield from _cells(heading, parts, i)
        else:  # values followed by their name, to which the dash of the description may be joined
            words = [part.rstrip("-:") or part for part in parts]
            values, name_in_file = named_value(words) or (parts[:1], "")
            if values and (name := names.get(i, [name_in_file])[0]):
                heading = ()
                yield Item(name, [*values, *_further_rows(lines[i:], name)], i)


def _further_rows(lines: Sequence[str], name: str) -> list[str]:
    """Return the numbers of one of HydroDyn's matrices that follow its first row."""
    if key(name) not in ("addf0", "addclin", "addblin", "addbquad"):
        return []
    rows = (tokens(line.split("!")[0]) for line in lines if not is_comment(line))
    return [cell for row in takewhile(lambda row: all(map(is_number, row)), rows) for cell in row]


def _cells(
    heading: Sequence[str], cells: Sequence[str], line: int, section: str = ""
) -> Iterator[Item]:
    """Yield the cells of a table row as items that are named after the columns of `heading`.

    Numbers beyond the last heading are named "column 7" and so on. Each item also carries its whole
    row, because the condition of a rule may refer to the other cells.
    """
    named = list(zip(takewhile(bool, heading), cells, strict=False))
    extra = takewhile(is_number, cells[len(named) :])
    named += [(f"column {k}", cell) for k, cell in enumerate(extra, len(named) + 1)]
    row = {key(name): cell for name, cell in named}
    for column, (name, cell) in enumerate(named):
        yield Item(name, [cell], line, column, row, section)


def _mooring_items(file: MooringFile) -> Iterator[Item]:
    """Yield the table cells, the options and the unknown sections of a mooring file."""
    for section, rows in file.rows.items():
        for line, cells in rows:
            yield from _cells(file.columns[section], list(cells), line, section)
    lines = included_lines(file.path)
    for line, value in file.options.values():
        name_as_written = tokens(lines[line - 1])[1]
        yield Item(name_as_written, [value], line, section="options")
    for line, title in file.other_sections:
        yield Item(f"section {title}", [""], line)


def _map_items(file: MooringFile) -> Iterator[Item]:
    """Yield the table cells of a MAP++ file, then its options and line flags by their names.

    The flags of a line, such as GX_POS, follow its five regular columns. The coverage rules name
    them like inputs, whatever their position.
    """
    for item in _mooring_items(file):
        if "options" not in item.section and (item.section != "lines" or item.column < _MAP_FLAGS):
            yield item
    for section in ("options", "indented options"):
        for line, (name, *values) in file.rows[section]:
            if name := name.lstrip("-"):  # a row of dashes may close the file
                yield Item(name, values or [""], line, section=section)
    for line, cells in file.rows["lines"]:
        for column, flag in enumerate(cells):
            if column >= _MAP_FLAGS and flag[0].isalpha():
                yield Item(flag, [""], line, column, section="lines")
