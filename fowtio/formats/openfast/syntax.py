"""The alternative syntax that OpenFAST accepts in input files, reduced to its usual form."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import count
from pathlib import Path

from fowtio.errors import FormatError
from fowtio.formats.file_log import note_doubtful
from fowtio.formats.text import find_file, is_number, missing_file_hint, read_lines
from fowtio_model.reuse import shared_results

CHANNEL_LIST = re.compile(r"\s*(OutList|[-=].*(CHANNELS|OutList))", re.IGNORECASE)
_FAST7_BANNER = re.compile(r"-+ FAST (INPUT|PLATFORM|TOWER|INDIVIDUAL BLADE) FILE")
_COLUMN_NAMES = re.compile(r"\s*[A-Za-z][^\s,!]*(?:[\s,]+[A-Za-z][^\s,!]*){2,}\s*")
MAX_INCLUDES = 200  # with @; files that include each other twice would double with every level
MAX_REPEATS = 10_000  # values from repeat counts in a file that is included, perhaps many times
_REPEAT = re.compile(r"(\d{1,3})\*")
_INCLUDE = re.compile(r"""\s*@\s*("[^"]*"|'[^']*'|\S+)(?:\s+(\d+)(?:-(\d+))?\b)?""")
_NUMBER = r"[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eEdD][-+]?\d+|[-+]\d+)?"
_LEADING_NUMBERS = re.compile(rf"(?:[\s,;]*(?:\d{{1,3}}\*)?{_NUMBER}(?![^\s,;!/]))+(?:;|/(?!\S))?")
_LIST_DIRECTED = re.compile(r"[\d.][*;/+-]")
_KEYWORD = r"(?:true|false|t|f|default)\b"
_NAME_FIRST = re.compile(
    rf"""^\s*(?!{_KEYWORD}|OutList|END\b)([a-z][\w()]*)\s+({_NUMBER}|{_KEYWORD}|"[^"]*")"""
    r"(?=\s+-\s|\s*!|\s*$)",
    re.IGNORECASE,
)
_ATTACHED_COMMENT = re.compile(r"^(\s*[-+.\w]+(?:\s+[\w()]+)?)!")


def included_lines(path: Path) -> list[str]:
    """Return the lines of a file with each `@file [first[-last]]` replaced by the lines it names.

    The coordinates of an aerofoil (NumCoords) are not needed and not included.

    Raises
    ------
    FormatError
        A file is missing or includes itself, or `MAX_INCLUDES` or `MAX_REPEATS` is exceeded.
    """
    return _included_lines(path, (), count(1))


def included_files(path: Path) -> list[Path]:
    """Return the existing files that a file includes directly with `@file`."""
    matches = filter(None, map(_INCLUDE.match, read_lines(path)))
    return list(filter(None, (find_file(path.parent, match[1].strip("\"'")) for match in matches)))


def _included_lines(path: Path, parents: tuple[Path, ...], inclusions: Iterator[int]) -> list[str]:
    """`parents` are the files that include this one, and `inclusions` counts those of all."""
    lines, parents = [], (*parents, path)
    for i, line in enumerate(read_lines(path), start=1):
        match = _INCLUDE.match(line) if "@" in line and "numcoords" not in line.lower() else None
        if match is None:
            lines.append(line)
            continue
        name, first_text, last_text = match.groups()
        name = name.strip("\"'")
        other = find_file(path.parent, name)
        if other is None:
            hint = missing_file_hint(path, name)
            raise FormatError(path, i, "an existing file to include", line, hint)
        if any(other.samefile(parent) for parent in parents):
            raise FormatError(path, i, "an existing file that does not include itself", line)
        if next(inclusions) > MAX_INCLUDES:
            raise FormatError(
                parents[0], expected=f"at most {MAX_INCLUDES} inclusions", found="more"
            )
        if not other.resolve().is_relative_to(path.resolve().parent):
            note_doubtful(other)  # any text can be included after the last input
        first = int(first_text or 1)
        last = int(last_text) if last_text else None
        included = _included_lines(other, parents, inclusions)[first - 1 : last]
        if sum(map(int, _REPEAT.findall("\n".join(included)))) > MAX_REPEATS:
            raise FormatError(other, expected=f"at most {MAX_REPEATS} repeats", found="more")
        lines += included
    return _with_usual_headings(lines)


def _with_usual_headings(lines: list[str]) -> list[str]:
    """Return lines whose tables have no commas between their names, and units in parentheses.

    OpenFAST skips these two lines of a table, whatever they contain.
    """
    for k, names in enumerate(lines[:-2]):
        if not _COLUMN_NAMES.fullmatch(names):
            continue
        units, row = lines[k + 1].strip(), lines[k + 2].replace(",", " ").split()
        if not units or units.startswith(("!", "#", "%", "---", "===")):
            continue
        if sum(map(is_number, row)) >= 3 and not any(map(is_number, units.split())):
            lines[k] = names.replace(",", " ")
            lines[k + 1] = lines[k + 1] if units[0] in "([" else f"({units})"
    return lines


# The readers and the input coverage need the same lines, and aerofoil files share most of theirs.
@shared_results(4096)
def usual_form(line: str) -> str:
    """Return a line with plain numbers, the value before the name, and units in parentheses.

    Fortran also reads repeat counts (6*0), semicolons, a slash that ends the values, and exponents
    without a letter (2.4+5).
    """
    if _LIST_DIRECTED.search(line) and (values := _LEADING_NUMBERS.match(line)):
        # 2.4+5 becomes 2.4E+5, and then 3*0 becomes 0 0 0.
        text = re.sub(r"(?<=[\d.])(?=[-+])", "E", values[0].replace(";", " ").rstrip("/"))
        text = re.sub(r"(\d+)\*([^\s,]+)", lambda m: " ".join([m[2]] * int(m[1])), text)
        line = text + line[values.end() :]
    if line.lstrip().startswith("["):  # a line of units
        return line.replace("[", "(").replace("]", ")")
    if "!" in line:  # "5!comment" becomes "5 !comment"
        line = _ATTACHED_COMMENT.sub(r"\1 !", line)
    # "Name value" becomes "value Name".
    swapped = _NAME_FIRST.match(line)
    return f"{swapped[2]}   {swapped[1]}{line[swapped.end() :]}" if swapped else line


def logical(text: str) -> bool | None:
    """Return the flag that Fortran reads from a word, by its first letter; None for no flag."""
    return {"t": True, "f": False}.get(text.removeprefix(".")[:1].lower())


def heading_length(lines: Sequence[str]) -> int:
    """Return the number of lines that head a file: 2, or in FAST v7 all above the first section."""
    if len(lines) < 2 or not _FAST7_BANNER.match(lines[1]):
        return 2
    return next((k for k in range(2, len(lines)) if lines[k].startswith("---")), 2)


def ends_channels(line: str) -> bool:
    """Return whether a line closes a list of output channels."""
    return line.lstrip(' "')[:3].upper() == "END"


def without_epilogue(lines: Sequence[str]) -> Sequence[str]:
    """Drop the text after the last list of output channels, unless it has further sections."""
    lists = [i for i, line in enumerate(lines) if CHANNEL_LIST.match(line)]
    ends = (i for i in range(max(lists, default=len(lines)), len(lines)) if ends_channels(lines[i]))
    end = next(ends, len(lines))
    return lines if any(re.match(r"[-=]{3,}\s*\w", line) for line in lines[end:]) else lines[:end]
