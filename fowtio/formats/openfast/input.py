"""OpenFAST-style input files: `value Name - description` lines and tables.

Names decide, never line numbers, so one reader serves the layouts of many versions.
"""

from __future__ import annotations

import difflib
import glob
import re
from collections.abc import Callable, Container, Sequence
from dataclasses import dataclass, field
from difflib import SequenceMatcher
from itertools import takewhile
from pathlib import Path, PureWindowsPath
from typing import Any

import numpy as np

from fowtio.errors import FormatError, Problem
from fowtio.formats.format import Format, head_lines
from fowtio.formats.openfast.syntax import (
    heading_length,
    included_lines,
    logical,
    usual_form,
    without_epilogue,
)
from fowtio.formats.recording import Cells, name_values, take
from fowtio.formats.text import (
    find_file,
    find_file_or_beside,
    find_paths,
    missing_file_hint,
    number,
    numbers,
)
from fowtio_model.reuse import shared_results

TOKEN = re.compile(r'"(?:[^"]|"")*"|\'[^\']*\'|[^\s,]+')
ROW_TOKEN = re.compile(rf"""(?<!\S)[-+]?\d+,\d+(?:[eEdD][-+]?\d+)?(?!\S)|{TOKEN.pattern}""")
_NAME = re.compile(r"[A-Za-z_][\w]*(\([\w, ]+\))?%?")
# a value of stars, as Fortran writes one too long for its field
_OVERFLOW = re.compile(r"\*+\s+[A-Za-z_][\w()]*\s+-\s")
_FLAGS = {"true", "t", ".true.", ".t.", "false", "f", ".false.", ".f."}
_REMNANT = re.compile(r"""([\w./\\(\["']|[!#]-?\d)\S*""")  # such as old.dat", (was 2e7) or !2e7
# A value, perhaps a former one, and a name before its description
_NAMED = re.compile(
    r"""\s*(?:"[^"]*"|'[^']*'|\S+)\s+(?:(?=\S*[\d."(])\S+\s+){0,2}?([A-Za-z_][\w()]*)\s+-"""
)
_MISSING = object()
_TokenisedLine = tuple[int, list[str], tuple[list[str], str] | None]
"""The number of a line, its tokens, and its value and name if it has a name."""


def tokens(line: str) -> list[str]:
    """Return the blank- or comma-separated tokens of a line, quoted strings whole."""
    return TOKEN.findall(line)


def row_tokens(line: str) -> list[str]:
    """Return the `tokens` of a row of a table, in which "2,5" between blanks is one token.

    It is then refused as a number, and does not move the rest of the row into other columns.
    """
    return [match[0] for match in ROW_TOKEN.finditer(line)]


def unquote(token: str) -> str:
    """Return a token without its quotation marks."""
    return (
        token[1:-1].strip()
        if len(token) > 1 and token[0] == token[-1] and token[0] in "\"'"
        else token
    )


def is_comment(line: str) -> bool:
    """Return whether a line is a comment."""
    return line.lstrip().startswith(("!", "#", "%"))


def is_rule(line: str) -> bool:
    """Return whether a line is a section rule or a comment."""
    text = line.lstrip()
    return is_comment(line) or (
        text.startswith(("---", "===", "***")) and not _OVERFLOW.match(text)
    )


def plain_numbers(line: str) -> list[float]:
    """Return the numbers of a line that has nothing else, else none."""
    try:
        return numbers(line)
    except ValueError:
        return []


def heading_index(lines: Sequence[str], column: str) -> int | None:
    """Return the index of the first line whose first word is `column` in any case, or None."""
    wanted = [column.lower()]
    return next((i for i, line in enumerate(lines) if line.lower().split()[:1] == wanted), None)


@dataclass
class InputFile:
    """One OpenFAST-style input file, its values found by name.

    path, lines as read; entries maps a lower-case name to (line number from 1, value tokens, name
    as written), the first when a name is given again; repeated maps it to the first line that gives
    it another value. The values that a reader takes are recorded (`fowtio.formats.recording`).
    """

    path: Path
    lines: list[str]
    entries: dict[str, tuple[int, list[str], str]] = field(default_factory=dict)
    repeated: dict[str, int] = field(default_factory=dict)
    renamed: dict[int, str] = field(default_factory=dict)  # by line, names from the position
    notes: list[Problem] = field(default_factory=list)

    @property
    def title(self) -> str:
        """The second line of the file; in FAST v7, the third."""
        index = 1 if heading_length(self.lines) == 2 else 2
        return self.lines[index].strip() if len(self.lines) > index else ""

    def has(self, name: str) -> bool:
        """Return whether the file gives a value under this name."""
        return name.lower() in self.entries

    def line(self, name: str) -> int:
        """Return the line number of a name, or raise FormatError with the nearest known name."""
        if not self.has(name):
            near = difflib.get_close_matches(name.lower(), self.entries, n=1, cutoff=0.75)
            hint = "Is this the right kind of file?"
            if near:
                _, _, spelling = self.entries[near[0]]
                hint = f"Nearest name in the file: {spelling}"
            raise FormatError(
                self.path, expected=f"a line with the value of {name}", found="none", hint=hint
            )
        line_number, _, _ = self.entries[name.lower()]
        return line_number

    def error(
        self, name: str, expected: str, actual: str | None = None, hint: str = ""
    ) -> FormatError:
        """Return an error at the line of a name; `actual` is by default its value as written."""
        actual = self.text(name) if actual is None else actual
        return FormatError(self.path, self.line(name), expected, actual, hint)

    def note(self, name: str, text: str) -> Problem:
        """Return a note at the line of a name."""
        return Problem(text, self.path, self.line(name))

    def values(self, name: str) -> list[str]:
        """Return the value tokens before a name; raise FormatError if it is given two values."""
        first = self.line(name)
        if name.lower() in self.repeated:
            again = self.repeated[name.lower()]
            raise FormatError(
                self.path,
                again,
                expected=f"{name} once (line {first} gives it too)",
                found=self.lines[again - 1],
            )
        take(self.path, first)  # records the input as used
        _, value_tokens, _ = self.entries[name.lower()]
        return list(value_tokens)  # a copy, because parsed files are shared

    def text(self, name: str, default: Any = _MISSING) -> str:
        """Return the value of a name as text without quotes."""
        if default is not _MISSING and not self.has(name):
            return default
        values = self.values(name)
        if not values:
            raise self.error(name, f"a value before {name}", "none")
        return unquote(values[0])

    def file(self, name: str) -> Path:
        """Return the file that a name gives, relative to this one; raise FormatError if absent."""
        text = self.text(name)
        path = find_file(self.path.parent, text)
        if path is None:
            raise self.missing(name, text)
        return path

    def missing(self, name: str, file: str, alternative: str = "") -> FormatError:
        """Return the error that a `file`, which the input `name` stands for, does not exist.

        `alternative` is a further remedy, as a sentence.
        """
        hint = ". ".join(filter(None, (missing_file_hint(self.path, file), alternative)))
        return self.error(name, f"an existing file for {name}", file, hint)

    def moved_file(self, name: str) -> Path:
        """As `file`, but accept the file of that name beside this one, or in one subfolder."""
        folder, text = self.path.parent, self.text(name)
        if path := find_file_or_beside(folder, text):
            return path
        below = find_paths(folder, f"*/{glob.escape(PureWindowsPath(text).name)}")
        return below[0] if len(below) == 1 else self.file(name)

    def files(self, name: str, count: str) -> list[Path]:
        """Return the files in and below the line of a name; raise FormatError if one is absent.

        `count` is the name of the input that gives their number. See `find_file_or_beside`.
        """
        first, paths = self.line(name), []
        take(self.path, first)  # records the input as used
        for line in range(first, first + int(self.positive(count))):
            cells = tokens(self.lines[line - 1]) if line <= len(self.lines) else []
            text = unquote(cells[0]) if cells else ""
            path = find_file_or_beside(self.path.parent, text)
            if path is None:
                hint = missing_file_hint(self.path, text)
                raise FormatError(self.path, line, f"an existing file for {name}", text, hint)
            paths.append(path)
        return paths

    def optional_file(self, name: str) -> Path | None:
        """Return the file that a name gives; None when the name or the file is missing."""
        return find_file(self.path.parent, self.text(name, ""))

    def is_default(self, name: str) -> bool:
        """Return whether a name is absent or its value is DEFAULT."""
        return not self.has(name) or self.text(name).lower() == "default"

    def _typed(self, name: str, default: Any, convert: Callable[[str], Any], expected: str) -> Any:
        if default is not _MISSING and self.is_default(name):
            return default
        try:
            return convert(self.text(name))
        except ValueError:
            raise self.error(name, f"{expected} for {name}") from None

    def number(self, name: str, default: Any = _MISSING) -> float:
        """Return a value as a finite number; `default` replaces an absent name or DEFAULT."""
        return self._typed(name, default, number, "a number")

    def positive(self, name: str, default: Any = _MISSING) -> float:
        """Return the value of a name as a number above zero."""

        def convert(text: str) -> float:
            value = number(text)
            if value <= 0:
                raise ValueError
            return value

        return self._typed(name, default, convert, "a number above zero")

    def integer(self, name: str, default: Any = _MISSING) -> int:
        """Return the value of a name as a whole number."""

        def convert(text: str) -> int:
            value = number(text)
            if value != int(value):
                raise ValueError
            return int(value)

        return self._typed(name, default, convert, "a whole number")

    def choice(
        self, name: str, allowed: Container[int], expected: str, default: Any = _MISSING
    ) -> int:
        """Return the value of a name as one of the whole numbers that `expected` describes."""
        if (value := self.integer(name, default)) not in allowed:
            raise self.error(name, expected, str(value))
        return value

    def vector(self, *names: str) -> np.ndarray:
        """Return the values of several names as numbers."""
        return np.array([self.number(name) for name in names])

    def flag(self, name: str, default: Any = _MISSING) -> bool:
        """Return the value of a name as True or False."""
        return self._typed(name, default, _flag, "True or False")

    def array(self, name: str, rows: int, columns: int) -> np.ndarray:
        """Return a (rows, columns) matrix that begins on the line of the name."""
        first = self.line(name)
        try:
            matrix = [[number(t) for t in self.values(name)[:columns]]]
        except ValueError:
            matrix = [[]]  # reported below as a row of the wrong length

        # The other rows are the next lines that are not blank or comments. The padding lets a file
        # that ends too early fail like a row of the wrong length.
        below = enumerate([*self.lines[first:], *["end of file"] * rows], first + 1)
        filled = [(i, text) for i, text in below if text.strip() and not is_comment(text)]
        lines = [(first, self.lines[first - 1]), *filled[: rows - 1]]
        matrix += [
            plain_numbers(" ".join(tokens(line.split("!")[0])[:columns])) for _, line in lines[1:]
        ]
        for k, (row, (i, line)) in enumerate(zip(matrix, lines, strict=True), start=1):
            if len(row) != columns:
                raise FormatError(self.path, i, f"{columns} numbers (row {k} of {name})", line)
        return np.array(matrix)

    def table(
        self, count: str = "", header: str = "", rows: int | None = None, columns: str = ""
    ) -> InputTable:
        """Return the table below the line of `count`, or the one whose first column is `header`.

        Parameters
        ----------
        count : str, optional
            Name of the number of rows.
        header, rows : str and int, optional
            First column and number of rows of a table without a count.
        columns : str, optional
            The expected column names, which replace misspelt ones; see `by_position`.

        Raises
        ------
        FormatError
            The table is absent, or has fewer or more rows than stated.
        """
        if count:
            rows = self.integer(count)
        start = self.line(count) if count else heading_index(self.lines, header)
        if start is None and columns:
            # OpenFAST finds a table by its position. The only table of a file needs no known name.
            units = [i for i, line in enumerate(self.lines) if line.lstrip().startswith("(")]
            start = units[0] - 1 if len(units) == 1 else None
        if start is None:
            raise FormatError(
                self.path, expected=f"a table whose first column is {header}", found="none"
            )
        if rows is None or rows < 0:
            raise FormatError(self.path, start, expected=f"{count} of at least 0", found=str(rows))
        table = _table(self, start, rows, count or header)
        if table.rows:
            table.columns[:] = by_position(table.columns, columns, len(table.rows[0]))
        for line in table.numbers_of_lines:
            name_values(self.path, line, table.columns)  # for the input coverage
        return table


@dataclass(frozen=True)
class InputTable:
    """A table of an input file: column names, rows of tokens, and the line number of each row."""

    path: Path
    columns: list[str]
    rows: list[list[str]]
    numbers_of_lines: list[int]

    def __len__(self) -> int:
        return len(self.rows)

    def error(self, row: int, expected: str, actual: str, hint: str = "") -> FormatError:
        """Return an error at the line of a row; it has no line if the table is empty."""
        line = self.numbers_of_lines[row] if self.rows else None
        return FormatError(self.path, line, expected, actual, hint)

    def row(self, index: int) -> InputTable:
        """Return one row as a table of its own."""
        return InputTable(
            self.path, self.columns, [self.rows[index]], [self.numbers_of_lines[index]]
        )

    def column(self, name: str) -> list[str]:
        """Return the tokens of a column; raise FormatError when the table lacks it."""
        if not self.columns and not self.rows:
            return []
        lower = [c.lower() for c in self.columns]
        if name.lower() not in lower:
            raise self.error(0, f"a table with column {name}", " ".join(self.columns))
        j = lower.index(name.lower())
        for k, row in enumerate(self.rows):
            if len(row) <= j:
                raise self.error(k, f"a value for column {name}", " ".join(row))
        return [unquote(row[j]) for row in self.rows]

    def numbers(self, name: str) -> np.ndarray:
        """Return a column as numbers."""
        out = []
        for k, token in enumerate(self.column(name)):
            try:
                out.append(number(token))
            except ValueError:
                raise self.error(k, f"a number in column {name}", token) from None
        return np.array(out)

    def integers(self, name: str) -> np.ndarray:
        """Return a column as whole numbers."""
        values = self.numbers(name)
        for k, value in enumerate(values):
            if value != int(value):
                raise self.error(k, f"a whole number in column {name}", str(value))
        return values.astype(int)


def read_input(path: str | Path, layout: str = "") -> InputFile:
    """Return an OpenFAST-style input file with its values by name.

    OpenFAST reads by position and ignores most names. With a layout, a value under a misspelt,
    repeated or missing name gets the name that belongs to its position, and a note says so.

    Parameters
    ----------
    layout : str, optional
        The expected names in their order, separated by blanks; see `by_position`.

    Raises
    ------
    FormatError
        The file, or one that it includes, is missing, empty or not text.
    """
    source = _parsed(Path(path), tuple(included_lines(Path(path))), layout)
    # Record the corrected names for the report of which inputs are used.
    for line, name in source.renamed.items():
        name_values(source.path, line, [name])
    return source


@shared_results(64)
def _parsed(path: Path, lines: tuple[str, ...], layout: str) -> InputFile:
    return input_of_lines(path, [*lines[:2], *map(usual_form, lines[2:])], layout)


def input_of_lines(path: Path, lines: list[str], layout: str = "") -> InputFile:
    """Parse the lines of an input file into its values by name; `layout` is as in `read_input`."""
    source = InputFile(path, lines)
    rows = []  # line number, tokens, and values with their name
    # A title follows the first line, if that is a line of dashes.
    heading = heading_length(lines) if lines and is_rule(lines[0]) else 0
    for i, line in enumerate(without_epilogue(lines), start=1):
        if is_rule(line) or i <= heading:
            continue
        parts = tokens(line)
        named = named_value(parts)
        rows.append((i, parts, named))
        if named is not None:
            values, spelling = named
            name = spelling.lower()
            # The first occurrence of a name is kept. A later one with other values is noted.
            _, first_values, _ = source.entries.setdefault(name, (i, values, spelling))
            if values and values != first_values:
                source.repeated.setdefault(name, i)
    if layout:
        _name_by_position(source, rows, layout)
    return source


def by_position(names: Sequence[str], layout: str, count: int | None = None) -> list[str]:
    """Correct the misspelt or missing input names of a file from their positions in a layout.

    Parameters
    ----------
    names : sequence of str
        The names in the order of the file, "" where there is none.
    layout : str
        Expected names in their order, separated by blanks; a question mark behind a name marks one
        that only some versions have, an equals sign between names an alias (`PropWAMIT=PropPot`).
    count : int, optional
        Number of values, where a heading may have fewer names than that.

    Returns
    -------
    list of str
        As `names`; a name is replaced where it stands between known ones in the place of as many
        expected ones.
    """
    known, alias = _layout(layout)  # the expected names, and the name that each alias stands for
    corrected = [alias.get(name.lower(), name) for name in names]
    # A heading with too few names is filled with blanks, up to the length of the layout.
    if count is not None and len(corrected) < count:
        corrected += [""] * (len(known) - len(corrected))
    in_file, expected = [n.lower() for n in corrected], [n.strip("?").lower() for n in known]

    # Align both lists as a diff does: in_file[i:i_end] stands in place of expected[j:j_end].
    blocks = SequenceMatcher(None, in_file, expected, autojunk=False).get_opcodes()
    for kind, i, i_end, j, j_end in blocks:
        if kind != "replace":
            continue
        misnamed = [
            k
            for k in range(i, i_end)
            if in_file[k] not in expected or in_file.count(in_file[k]) > 1
        ]
        missing = [known[k] for k in range(j, j_end) if expected[k] not in in_file]
        # The missing names replace the misnamed (unknown or repeated) ones if there are as many of
        # each. Otherwise, try a version of the file without the optional names.
        if len(misnamed) != len(missing):
            missing = [name for name in missing if not name.endswith("?")]
        # At the end of a table's heading, names are replaced even if the two counts differ.
        if len(misnamed) == len(missing) or (count is not None and i_end == len(corrected)):
            for k, name in zip(misnamed, missing, strict=False):
                corrected[k] = name.strip("?")
    return corrected


def misplaced(source: InputFile, layout: str) -> list[tuple[str, str]]:
    """Return the names whose position is that of an input with another value, with that input."""
    expected = [n for word in _layout(layout)[0] if source.has(n := word.strip("?"))]
    values = {name: source.entries[name.lower()][1] for name in expected}
    pairs = zip(sorted(expected, key=source.line), expected, strict=True)
    return [(name, other) for name, other in pairs if values[name] != values[other]]


def _layout(layout: str) -> tuple[list[str], dict[str, str]]:
    """Return expected names and known aliases of a layout."""
    words = [word.split("=") for word in layout.split()]
    return [w[-1] for w in words], {a.lower(): w[-1].strip("?") for w in words for a in w[:-1]}


def _name_by_position(source: InputFile, rows: list[_TokenisedLine], layout: str) -> None:
    """Add to `source` the misnamed values under the names that `layout` has at their positions.

    Each of the `rows` is a line number, the tokens of that line, and their `named_value`.
    """
    known, aliases = _layout(layout)
    expected = {name.strip("?").lower() for name in known}
    values = _input_values(rows, expected)

    # Enter each corrected name. A known alias needs no note.
    names = by_position([name for *_, name in values], layout)
    for (i, value, spelling), name in zip(values, names, strict=True):
        if name == spelling or name.lower() in source.entries:
            continue
        source.entries[name.lower()] = (i, value, name)
        if source.repeated.get(spelling.lower()) == i:
            del source.repeated[spelling.lower()]
        if spelling.lower() not in aliases:
            source.renamed[i] = name
            text = (
                f"value of {name} by its position; the name in the file is {spelling or 'missing'}"
            )
            source.notes.append(Problem(text, source.path, i))


def _input_values(
    rows: list[_TokenisedLine], expected: set[str]
) -> list[tuple[int, list[str], str]]:
    """Return the line number, the tokens of the value, and the name, if any, of each input.

    Each of the `rows` is a line number, the tokens of that line, and their `named_value`. Below the
    two title lines, an input is a value with a description or an `expected` name, or a number or
    flag that stands alone.
    """
    values = []
    for i, parts, named in rows:
        value, name = named or (parts[:1], "")
        after_name = parts[len(value) + (1 if name else 0) :]
        described = after_name[:1] in (["-"], ["–"])  # a description follows, unlike in a table
        before_comment = list(takewhile(lambda part: part[0] not in "!#%([", parts))
        alone = len(before_comment) == 1 and (
            _is_number(before_comment[0]) or before_comment[0].lower() in _FLAGS
        )
        if i > 2 and value and (described or alone or name.lower() in expected):
            values.append((i, value, name))
    return values


def named_value(parts: list[str]) -> tuple[list[str], str] | None:
    """Split the tokens of a line of the form `values  Name  - description`.

    Returns
    -------
    tuple or None
        The tokens of the values, and the name. None for another kind of line.
    """
    if len(parts) >= 2 and parts[1] in "-–" and _NAME.fullmatch(parts[0]):
        return [], parts[0]  # a name without a value
    # The name is the first later token that is not a quoted text, a number or a flag.
    for i, part in enumerate(parts[1:], start=1):
        if part[0] in "\"'" or _is_number(part) or (part.lower() in _FLAGS and i < 4):
            continue
        if _NAME.fullmatch(name := part.removesuffix("-")):  # the description's dash may touch it
            return parts[:i], name
        # OpenFAST ignores what an edit has left between the value and its described name.
        for j in (i + 1, i + 2) if _REMNANT.fullmatch(part) else ():
            if parts[j + 1 : j + 2] == ["-"] and _NAME.fullmatch(parts[j]):
                return parts[:j], parts[j]
        return None
    return None


def _table(source: InputFile, start: int, rows: int, name: str) -> InputTable:
    """Read header, units and rows of a table that begins at or below line index `start`.

    `rows` is the number of rows. `name` is that of the table's count or first column.
    """
    # Find the line of column names, and skip the line of units below it.
    lines, i = source.lines, start
    while i < len(lines) and (not lines[i].strip() or is_rule(lines[i])):
        if rows == 0 and lines[i].strip() and not is_comment(lines[i]):
            # no header between the count and the next rule
            return InputTable(source.path, [], [], [])
        i += 1
    columns = lines[i].split() if i < len(lines) else []
    i += 1
    if i < len(lines) and lines[i].lstrip().startswith("("):
        i += 1

    cells: list[list[str]] = []
    line_numbers = []
    while len(cells) < rows:
        line = lines[i] if i < len(lines) else "---"  # the end of the file ends the section
        if is_rule(line) and not is_comment(line):
            line_number = min(i + 1, len(lines))
            raise FormatError(
                source.path,
                line_number,
                expected=f"{rows} rows in the table of {name}",
                found=f"{len(cells)} rows",
            )
        if line.strip() and not is_comment(line):
            cells.append(Cells(tokens(line.split("!")[0]), source.path, i + 1))
            line_numbers.append(i + 1)
        i += 1
    if name != "NumBlNds":  # this table ends its file, and AeroDyn ignores further rows
        _check_end(source, i, columns, rows, name)
    return InputTable(source.path, columns, cells, line_numbers)


def _check_end(source: InputFile, i: int, columns: list[str], rows: int, what: str) -> None:
    """Raise FormatError if a table appears to have more rows than its count.

    `i` is the index of the line after the last row, and `what` names the table in the message.
    """
    while i < len(source.lines) and is_comment(source.lines[i]):
        i += 1
    parts = tokens(source.lines[i].split("!")[0]) if i < len(source.lines) else []
    # A further row has all columns and begins with two numbers; an input has its name second.
    if parts and len(parts) >= len(columns) and all(map(_is_number, parts[:2])):
        raise FormatError(
            source.path,
            i + 1,
            expected=f"the end of the table of {what} after {rows} rows",
            found=source.lines[i],
        )


def _is_number(text: str) -> bool:
    try:
        float(text.replace("D", "E").replace("d", "e"))
    except ValueError:
        return False
    return True


def _flag(text: str) -> bool:
    if (flag := logical(text)) is None:
        raise ValueError(text)
    return flag


def names_in(head: bytes) -> set[str]:
    """Return the lower-case names in the `value Name - description` lines of a file's beginning."""
    matches = (_NAMED.match(line) for line in head_lines(head))
    return {match[1].lower() for match in matches if match}


def gives(*names: str) -> Callable[[Path, bytes], bool]:
    """Return a function that tells an input file by names to which it must give values."""
    return lambda path, head: {name.lower() for name in names} <= names_in(head)


def _describe(source: InputFile) -> list[tuple[str, str]]:
    given = [name for _, values, name in source.entries.values() if values]
    return [("title", source.title), ("names", ", ".join(given[:20]))]


OPENFAST_INPUT = Format(
    name="OpenFAST-style input file",
    recognises=lambda path, head: len(names_in(head)) >= 5,
    read=read_input,
    describe=_describe,
)
