"""Changes in OpenFAST-style input files, which keep their layout and version."""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

import numpy as np

from fowtio.formats.file_log import unlogged
from fowtio.formats.openfast.input import TOKEN, input_of_lines, is_rule, tokens, unquote
from fowtio.formats.text import find_file, find_paths

_PATH = re.compile(  # quoted anywhere, or unquoted before the name of a file input
    r"\"[^\"]*\"|'[^']*'|^\s*[^\s\"'!]+(?=\s+\w*File)", re.IGNORECASE
)
_ROOTS = re.compile(  # inputs that give the common stem of several files
    r"\b(PotFile|WAMITFile|WvKinFile|GHWvFile|FileNameRoot)\b", re.IGNORECASE
)
_CHANNELS = re.compile(r"\bOutList\b|^-.*\bCHANNELS\b", re.IGNORECASE)


def set_values(text: str, values: Mapping[str, str], layout: str = "") -> str:
    """Return the text of an input file with other values.

    Parameters
    ----------
    values : mapping
        The new text of each value, by the name of its input.
    layout : str
        The expected names in their order, which correct misspelt ones as in `read_input`.

    Raises
    ------
    KeyError
        For a name that the file does not have.
    """
    lines = text.split("\n")
    source = input_of_lines(Path(), list(lines), layout)
    for name, value in values.items():
        if not source.has(name):
            raise KeyError(f"no value named {name} in the file")
        line_number, old_tokens, _ = source.entries[name.lower()]
        line = lines[line_number - 1]
        # The new value ends in the same column as the old one, if it fits.
        end = [m.end() for m in TOKEN.finditer(line)][len(old_tokens) - 1] if old_tokens else 0
        lines[line_number - 1] = f"{value:>{end}}{'' if old_tokens else ' '}{line[end:]}"
    return "\n".join(lines)


def set_matrix(text: str, name: str, matrix: np.ndarray, digits: int = 5) -> str:
    """Return the text of an input file with another matrix.

    Parameters
    ----------
    name : str
        Name of the matrix, which follows its first row.
    matrix : (rows, columns) array
        The new values. They replace as many lines as there are rows.
    digits : int
        Number of digits after the decimal point.
    """
    lines = text.split("\n")
    first = next(i for i, line in enumerate(lines) if f" {name} " in line and "- " in line)
    name_and_description = lines[first][lines[first].index(name) :]
    for k, row in enumerate(matrix):
        lines[first + k] = " ".join(f"{v:12.{digits}E}" for v in row) + (
            f"   {name_and_description}" if k == 0 else ""
        )
    return "\n".join(lines)


def set_table(text: str, count: str, rows: Sequence[str]) -> str:
    """Return the text of an input file with other rows below a count and two lines of headings.

    Parameters
    ----------
    count : str
        Name of the number of rows.
    """
    lines = text.split("\n")
    count_line = next(i for i, line in enumerate(lines) if re.search(rf"\b{count}\b\s+-", line))
    old_count = int(lines[count_line].split()[0])
    lines[count_line] = re.sub(
        r"^(\s*)\d+", lambda m: f"{len(rows):>{len(m.group(0))}}", lines[count_line]
    )
    first_row = count_line + 3  # below the count, the column names and the units
    return "\n".join([*lines[:first_row], *rows, *lines[first_row + old_count :]])


def map_rows(text: str, change: Callable[[dict[str, str]], Mapping[str, str]]) -> str:
    """Return the text of an input file with other cells in its tables.

    `change` gets each row by column name and returns the new cells. A table starts with a line of
    names above a line of units, and ends at a rule.
    """
    lines = text.split("\n")
    columns: list[str] = []
    for k, line in enumerate(lines):
        if line.lstrip().startswith("("):
            columns = tokens(lines[k - 1])
        elif is_rule(line):
            columns = []
        elif row := dict(zip(columns, tokens(line), strict=False)):
            new = row | dict(change(row))
            lines[k] = line if new == row else "  ".join(new.values())
    return "\n".join(lines)


def set_channels(text: str, names: Sequence[str]) -> str:
    """Return the text of an input file with another list of output channels.

    The list lies between the line with OutList and the next END. A file without it is unchanged.
    """
    lines = text.split("\n")
    # Counting from 1 makes `first` the index of the line after OutList. `last` is the index of END.
    first = next((k for k, line in enumerate(lines, 1) if _CHANNELS.search(line)), len(lines))
    ends = (k for k, line in enumerate(lines[first:], first) if line[:3].upper() == "END")
    last = next(ends, None)
    if last is None:
        return text
    return "\n".join([*lines[:first], *(f'"{name}"' for name in names), *lines[last:]])


def moved(text: str, source: Path, target: Path) -> str:
    """Return the text of an input file that moves from the folder `source` to `target`.

    Its paths are rewritten so that they still lead to the same files.
    """
    target = target.resolve()
    return with_paths(text, source, lambda path: relative_path(path, target).as_posix())


def with_paths(text: str, folder: Path, new_path: Callable[[Path], str]) -> str:
    """Return the text of an input file in a folder, with a new path for each file that it names."""

    def adapted(match: re.Match) -> str:
        path = named_path(folder, unquote(match[0].strip()), match.string)
        return match[0] if path is None else f'"{new_path(path)}"'

    return "\n".join(_PATH.sub(adapted, line) for line in text.split("\n"))


def named_path(folder: Path, value: str, name: str) -> Path | None:
    """Return the existing file, or stem of files, that a value gives; otherwise None.

    `name` is the name of the input or its whole line. It tells whether a stem is meant.
    """
    value = value.replace("\\", "/")
    file = find_file(folder, value)
    if file is not None or not value or not _ROOTS.search(name):
        return file
    # The stem is cut from the name of an existing file, to get its upper and lower case right.
    with unlogged():  # not all of them are inputs
        files = find_paths(folder, f"{glob.escape(value)}.*")
    return files[0].with_name(files[0].name[: len(Path(value).name)]) if files else None


def relative_path(path: Path, folder: Path) -> Path:
    """Path from a folder, absolute when they are on different drives."""
    # A link to an input file is not followed, because that file names others beside the link.
    absolute = path.resolve() if path.is_dir() else path.parent.resolve() / path.name
    try:
        return Path(os.path.relpath(absolute, folder.resolve()))
    except ValueError:
        return absolute
