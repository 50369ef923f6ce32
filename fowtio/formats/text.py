"""Text files: lines in any encoding, numbers as Fortran writes them, errors with file and line."""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import wraps
from pathlib import Path, PureWindowsPath
from typing import Any

import charset_normalizer
import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.file_log import note_named, note_parsed
from fowtio_model.reuse import shared_results

# No quantity of an input file is larger in SI units; products of a few remain finite.
LARGEST = 1e100
MAX_WILDCARDS = 4  # parts of a path; each one multiplies the folders that a search visits
# -1.2E+00-5.6E+00: a sign after a digit begins a new number
_MERGED = re.compile(r"(?<=[0-9.])(?=[+-]\d*\.)")
# 1.234-103: a three-digit exponent without its letter
_BARE_EXPONENT = re.compile(r"([+-]?(?:\d+\.\d*|\.\d+))([+-]\d{3})")
_ZERO_OF = re.compile(rb"\d")
_PLAIN = re.compile(r"[0-9+\-.eEdD]+")


def read_bytes(path: str | Path) -> bytes:
    """Return the bytes of a file.

    Raises
    ------
    FormatError
        The file is missing or cannot be opened.
    """
    path = Path(path)
    if path.exists() and not (path.is_file() or path.is_dir()):  # it may never end
        raise FormatError(path, expected="a regular file", found="a device or a pipe")
    try:
        content = path.read_bytes()
    except FileNotFoundError:
        raise FormatError(path, hint="The file does not exist; check its name and folder") from None
    except OSError as error:
        raise FormatError(path, found=str(error), expected="a readable file") from None
    note_parsed(path, content)
    return content


@dataclass(frozen=True)
class _FileContents:
    """The key of a parsed file, which its copies share."""

    contents: bytes
    path: Path = field(compare=False)


def once_per_file(read: Callable) -> Callable:
    """Decorate a reader so that it parses all files with the same bytes only once.

    The decks of a study name the same files, or copies of them. The result of the reader must not
    depend on the path, and its arrays become read-only.
    """

    @shared_results(32)
    def parsed(file: _FileContents, *args: Any, **options: Any) -> Any:
        return read(file.path, *args, **options)

    @wraps(read)
    def reader(path: str | Path, *args: Any, **options: Any) -> Any:
        return parsed(_FileContents(read_bytes(path), Path(path)), *args, **options)

    return reader


def decoded(data: bytes) -> str:
    """Return the text of UTF-8, UTF-16 with its mark, or Windows-1252. Latin-1 takes the rest."""
    # A sample of one character leaves the choice to the encodings' own rules, not to a guess at the
    # language, which tables of numbers mislead.
    matches = charset_normalizer.from_bytes(
        data,
        cp_isolation=["utf_8", "utf_16", "cp1252", "latin_1"],
        steps=1,
        chunk_size=1,
        threshold=np.inf,
        preemptive_behaviour=False,
    )
    return str(matches.best())


def read_text(path: str | Path) -> str:
    """Return the text of a file.

    Raises
    ------
    FormatError
        The file is missing or binary.
    """
    text = decoded(read_bytes(path))
    if "\0" in text:
        raise FormatError(path, expected="a text file", found="binary data")
    return text


def split_lines(text: str) -> list[str]:
    """Split a text at the line ends of any system, but not at form feeds."""
    return text.replace("\r\n", "\n").replace("\r", "\n").split("\n")


def read_lines(path: str | Path) -> list[str]:
    """Return the lines of a text file without line ends.

    Raises
    ------
    FormatError
        The file is missing, binary or empty.
    """
    lines = split_lines(read_text(path))
    if lines and not lines[-1]:
        lines.pop()
    if not any(line.strip() for line in lines):
        raise FormatError(path, expected="text", found="an empty file")
    return lines


def _plain(path: Path) -> Path:
    """Return a path without "..", unless a linked folder gives that another meaning."""
    plain = Path(os.path.normpath(path))
    return plain if plain.exists() and path.exists() and plain.samefile(path) else path


def _named(paths: Sequence[Path]) -> tuple[Path, ...]:
    note_named(plain := tuple(map(_plain, paths)))
    return plain


def find_paths(folder: str | Path, name: str) -> tuple[Path, ...]:
    """Files and folders that a name or pattern in an input file refers to.

    Backslashes separate folders, as on Windows. Upper and lower case are distinguished only when
    a path matches exactly.

    Parameters
    ----------
    name : str
        Path, or pattern with `*`, `?` and `[...]`.

    Returns
    -------
    tuple of Path
        Matches in ascending order, numbers in their names compared as numbers; empty without any.
    """
    name = name.strip().replace("\\", "/")
    anchor = Path(name).anchor
    root, relative = Path(anchor or folder), name[len(anchor) :]
    if not relative:
        return ()
    whole = root / relative
    if whole.exists():
        return _named([whole])

    if sum(map(glob.has_magic, relative.split("/"))) > MAX_WILDCARDS:
        expected = f"wildcards in at most {MAX_WILDCARDS} parts of a path"
        raise FormatError(whole, expected=expected, found="more")

    # "a.dat" becomes "[aA].[dD][aA][tT]", which would spoil a pattern that has its own brackets.
    any_case = re.sub(r"[a-zA-Z]", lambda m: f"[{m[0].lower()}{m[0].upper()}]", relative)
    for pattern in (relative,) if "[" in relative else (relative, any_case):
        if paths := sorted(root.glob(pattern), key=_numeric_order):
            return _named(paths)
    return ()


def find_file(folder: str | Path, name: str) -> Path | None:
    """File that a name in an input file refers to, None when there is none; see `find_paths`."""
    return next((p for p in find_paths(folder, glob.escape(name)) if p.is_file()), None)


def find_file_or_beside(folder: Path, name: str) -> Path | None:
    """As `find_file`, or else the file at the longest end of that path within the folder.

    Published files name a folder of their repository, but are copied with that file beside them.
    """
    parts = PureWindowsPath(name).parts
    ends = ("/".join(parts[k:]) for k in range(1, len(parts)) if ".." not in parts[k:])
    return next(filter(None, (find_file(folder, end) for end in (name, *ends))), None)


def missing_file_hint(referrer: Path, name: str) -> str:
    """Return where a file was sought that the file `referrer` names, and what to do."""
    if PureWindowsPath(name).root:  # as WEIS and ROSCO's toolbox write them
        place = f"Looked for {name}; this absolute path may be that of another computer"
    else:
        place = f"Looked for {referrer.parent / name}; paths are relative to {referrer.name}"
    return f"{place}. Correct the name, or add the file"


def _numeric_order(path: Path) -> list[tuple[int, str]]:
    """Sort key of a path in which m.10.lin follows m.2.lin."""
    return [
        (int(part), "") if part.isdigit() else (-1, part) for part in re.split(r"(\d+)", str(path))
    ]


def number(token: str) -> float:
    """Return the number below `LARGEST` that a token spells, with Fortran's D exponents.

    Raises
    ------
    ValueError
        The token is no number, or its magnitude is not below `LARGEST`.
    """
    if not _PLAIN.fullmatch(token):
        advice = "; write a decimal point, not a comma" if has_comma(token) else ""
        raise ValueError(f"{token!r} is not a finite number{advice}")
    try:
        value = float(token)
    except ValueError:
        text = token.replace("D", "E").replace("d", "e")
        without_letter = _BARE_EXPONENT.fullmatch(text)  # such as 1.234-103
        value = float(f"{without_letter[1]}E{without_letter[2]}" if without_letter else text)
    if not abs(value) < LARGEST:
        raise ValueError(f"{token!r} is not a number below {LARGEST:g}")
    return value


def has_comma(token: str) -> bool:
    """Return whether a token is a number but for a comma among its digits."""
    return "," in token and bool(_PLAIN.fullmatch(token.replace(",", "")))


def is_number(token: str) -> bool:
    """Return whether `number` reads a token."""
    try:
        number(token)
    except ValueError:
        return False
    return True


def number_at(path: str | Path, line: int | None, text: str) -> float:
    """Return the number that a part of a line spells.

    Parameters
    ----------
    line : int or None
        Line number from 1, for the message.

    Raises
    ------
    FormatError
        The text is no finite number. The message names the file and the line.
    """
    try:
        return number(text.strip())
    except ValueError as error:
        raise FormatError(path, line, expected="a number", found=text, hint=str(error)) from None


def numbers(line: str) -> list[float]:
    """Return the numbers of a line, separated by blanks, commas or only by their signs.

    Raises
    ------
    ValueError
        A word of the line is no finite number.
    """
    tokens = line.replace(",", " ").split()
    try:
        return [number(t) for t in tokens]
    except ValueError:
        return [number(part) for t in tokens for part in _MERGED.split(t)]


def number_rows(
    path: str | Path, lines: Sequence[str], first: int, widths: Sequence[int], row_text: str
) -> list[list[float]]:
    """Return the numbers of consecutive table lines without the blank ones.

    Parameters
    ----------
    first : int
        Line number (from 1) of `lines[0]`.
    widths : sequence of int
        Allowed numbers of columns.
    row_text : str
        What a row holds, for the message.

    Raises
    ------
    FormatError
        At the first bad line, with the line numbers of the other bad lines.
    """
    rows, bad = [], []
    for offset, line in enumerate(lines):
        if not line.strip():
            continue
        try:
            row, reason = numbers(line), ""
        except ValueError as error:
            row, reason = [], str(error)
        if reason or len(row) not in widths:
            bad.append((first + offset, line, reason))
        rows.append(row)
    if bad:
        line_number, line, reason = bad[0]
        columns = " or ".join(str(w) for w in widths)
        raise FormatError(
            path,
            line_number,
            expected=row_text if reason else f"{row_text} ({columns} columns)",
            found=line,
            hint=_further(reason, [number for number, *_ in bad[1:]]),
        )
    return rows


def _further(hint: str, lines: list[int]) -> str:
    """Return a hint with the numbers of further bad lines."""
    if not lines:
        return hint
    listed = ", ".join(map(str, lines[:8])) + (", ..." if len(lines) > 8 else "")
    more = f"{len(lines)} more such {'line' if len(lines) == 1 else 'lines'}: {listed}"
    return f"{hint}; {more}" if hint else more


def number_table(
    path: str | Path, lines: Sequence[str], first: int, widths: Sequence[int], row_text: str
) -> tuple[np.ndarray, np.ndarray]:
    """Return the numbers of consecutive table lines as an array.

    `first` is the line number of `lines[0]`, `widths` are the allowed numbers of columns, and
    `row_text` describes a row in messages.

    Returns
    -------
    table : (n, max(widths)) array
        It is as wide as the longest row, and shorter rows end in NaN. Blank lines are left out.
    line_numbers : (n,) array of int
        The line of each row in the file.

    Raises
    ------
    FormatError
        At the first bad line.
    """
    filled = [k for k, line in enumerate(lines) if line.strip()]
    line_numbers = first + np.array(filled, dtype=int)
    if not filled:
        return np.zeros((0, max(widths))), line_numbers

    # Counting the columns is half of the work, so it is skipped if only one width is allowed.
    widths_vary = len(widths) > 1
    row_widths = [len(lines[k].split()) if widths_vary else widths[0] for k in filled]
    max_width = max(row_widths)
    padded = [lines[k] + " nan" * (max_width - n) for k, n in zip(filled, row_widths, strict=True)]
    try:  # the fast way, for clean lines
        table = np.loadtxt(padded, comments=None, ndmin=2)
        # Every number of the file must be finite, so that NaN marks only the padding.
        is_in_file = np.arange(max_width) < np.array(row_widths)[:, None]
        if set(row_widths) <= set(widths) and np.array_equal(np.abs(table) < LARGEST, is_in_file):
            return table, line_numbers
    except ValueError:
        pass

    # The slow way reads all of Fortran's number formats, and finds the line of an error.
    rows = number_rows(path, lines, first, widths, row_text)
    max_width = max(map(len, rows))
    return np.array([row + [np.nan] * (max_width - len(row)) for row in rows]), line_numbers


def fixed_width_table(lines: Sequence[str], shape: tuple[int, int]) -> np.ndarray | None:
    """Return the numbers of a matrix in columns of one width, as Fortran writes it.

    Faster than `number_table` where most numbers are zeros, which are not converted.

    Returns
    -------
    (rows, columns) array or None
        None when the lines are not such a matrix; `number_table` then says what is wrong.
    """
    rows, columns = shape
    # The lines must be equally long, and consist of a blank indent and cells of equal width.
    width, indent = divmod(len(lines[0]) if lines else 0, columns)
    text = "".join([line[indent:] for line in lines])
    if (
        len(lines) != rows
        or {len(line) for line in lines} != {indent + width * columns}
        or "".join([line[:indent] for line in lines]).strip()
        or not text.isascii()
        or "_" in text  # Python would read 1_0 as 10
    ):
        return None
    cells = np.frombuffer(text.encode(), dtype=f"S{width}")
    # Each cell must begin with a blank; otherwise it may continue the number of the previous one.
    if not np.all(cells.view("S1")[::width] == b" "):
        return None

    # The first cell shows how a zero is written: " -1.25E-03" gives "  0.00E+00".
    table = np.zeros(len(cells))
    zero_cell = _ZERO_OF.sub(b"0", cells[0]).replace(b"-0.", b" 0.").replace(b"-", b"+")
    filled = cells != zero_cell
    # If the first cell is NaN or asterisks, it equals `zero_cell`. It is always converted, so that
    # such a table is rejected.
    filled[0] = True
    try:
        table[filled] = cells[filled].astype(float)
    except ValueError:
        return None
    return table.reshape(shape) if np.all(np.abs(table) < LARGEST) else None
