"""Differences between two decks, found by comparing the values in their files.

The comparison knows nothing of the code that wrote the second deck, so it also finds unintended
changes. It starts at the main files and follows every input that names different files in the two.
Output settings and channel lists are not compared.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import takewhile
from pathlib import Path

from fowtio.errors import FormatError
from fowtio.formats.deck.layouts import with_distinct_names
from fowtio.formats.openfast.edit import named_path
from fowtio.formats.openfast.input import is_rule, named_value, read_input, tokens, unquote
from fowtio.formats.text import is_number, number
from fowtio.openfast.forms import OUTPUT_SETTINGS, current_name

_CHANNELS = re.compile(r"\s*OutList\b|-+ *(OUTPUT CHANNELS|CHANNELS|OUTPUTS|MEMBER OUTPUT)\b")
_FLAGS = {"t": "true", ".true.": "true", "f": "false", ".false.": "false"}
_ROUNDING = 1e-9  # matrices are rewritten with ten significant digits
_SHOWN = 6  # values of a list

Values = Sequence[str | Path]


@dataclass(frozen=True, kw_only=True)
class DeckChange:
    """An input or table column that differs between two decks.

    Attributes
    ----------
    file : str
        Name of the file, in the first deck if that has it.
    name : str
        As in OpenFAST 5 or ROSCO.
    old, new : str or None
        None where a deck does not have the input. Of long lists the differing entries are given.
    """

    file: str
    name: str
    old: str | None
    new: str | None


def compare_decks(old: Path, new: Path) -> tuple[DeckChange, ...]:
    """Return the differences between two main files and the files that they name.

    An input that moves to another file and keeps its value is not a difference.
    """
    differences = list(_differences(old, new))

    # An input that left one file and entered another with the same value has only moved.
    removed = {name.lower(): before for _, name, before, after in differences if not after}
    added = [(name.lower(), after) for _, name, before, after in differences if not before]
    moved = {name for name, after in added if _same(removed.get(name, ()), after)}
    # Keep every changed value, and each removal or addition that is not part of such a move.
    changes = (
        DeckChange(file=file, name=name, old=_text(before, after), new=_text(after, before))
        for file, name, before, after in differences
        if (before and after)
        or name.lower() not in moved
        or not _same(removed[name.lower()], before or after)
    )
    return tuple(dict.fromkeys(changes))


def _differences(old: Path | None, new: Path) -> Iterator[tuple[str, str, Values, Values]]:
    """Yield file name, input name, old values and new values of each input that differs.

    Inputs that name different input files are followed into these files. `old` is None for a file
    that only the new deck has.
    """
    # Both map the lower-case name of an input to its name and its values.
    before = _inputs(old) if old else {}
    after = _inputs(new)
    for key, (name, _) in (after | before).items():
        _, old_values = before.get(key, ("", []))
        _, new_values = after.get(key, ("", []))
        if OUTPUT_SETTINGS.fullmatch(name) or _same(old_values, new_values):
            continue
        # The file of MAP++ has nothing in common with those of the other mooring modules.
        other_format = key == "mooringfile" and _uses_map(after) != _uses_map(before)
        # Files are compared one by one if both decks name equally many, or the old one none.
        can_pair = new_values and not other_format and len(old_values) in (0, len(new_values))
        if can_pair and all(map(_is_input_file, [*old_values, *new_values])):
            for k, file in enumerate(new_values):
                yield from _differences(Path(old_values[k]) if old_values else None, Path(file))
        else:
            yield (old or new).name, name, old_values, new_values


def _uses_map(main: dict[str, tuple[str, list[str | Path]]]) -> bool:
    return main.get("compmooring", ("", []))[1] == ["1"]


def _inputs(path: Path) -> dict[str, tuple[str, list[str | Path]]]:
    """Return name and values of all inputs by their lower-case name; file names become paths."""
    inputs: dict[str, tuple[str, list[str | Path]]] = {}
    for name_in_file, cells in _cells(with_distinct_names(read_input(path)).lines):
        name = current_name(name_in_file)
        _, values = inputs.setdefault(name.lower(), (name, []))
        for cell in cells:
            file = None if is_number(cell) else named_path(path.parent, unquote(cell), name)
            values.append(unquote(cell) if file is None else file.resolve())
    return inputs


def _cells(lines: list[str]) -> Iterator[tuple[str, list[str]]]:
    """Yield the values of a file with the name of their input or table column.

    A table starts with a line of names above a line of units. Any other line without a name
    continues the input above it, as in a matrix.
    """
    # Leave out the two header lines, blank lines, and everything from the output channels on.
    lines = lines[2:] if is_rule(lines[0]) and not lines[0].startswith("!") else lines
    lines = [t.strip() for t in takewhile(lambda t: not _CHANNELS.match(t), lines) if t.strip()]

    name = ""
    columns: list[str] = []
    for line, below in zip(lines, [*lines[1:], ""], strict=True):
        cells = tokens(re.split(r"!|\s\[", line)[0])  # without a trailing comment
        values_and_name = named_value(tokens(line.replace("!", " ")))
        if is_rule(line) or line.startswith("("):
            # A separator ends a table, whereas its line of units does not.
            columns = [] if line.startswith(("--", "==")) else columns
        elif below.startswith("("):  # units follow, so this line has the column names
            # HydroDyn's simple coefficients of rectangular members share some column names with
            # those of cylinders. To keep them apart, the whole table gets one name of its own.
            rectangles = cells[:1] == ["SimplCdA"]
            columns = ["SimplRectangular"] * len(cells) if rectangles else cells
        elif columns:
            yield from ((c, [cell]) for c, cell in zip(columns, cells, strict=False))
        elif values_and_name:
            values, name = values_and_name
            yield name, values
        else:  # more values of the previous input, up to the dash that begins a description
            yield name, list(takewhile(lambda cell: cell != "-", cells))


def _is_input_file(value: str | Path) -> bool:
    """Return whether a value is a text file, rather than a library or a wind field."""
    if not isinstance(value, Path) or value.suffix.lower() in (".bts", ".so", ".dll", ".dylib"):
        return False
    try:
        return bool(read_input(value).lines)
    except FormatError:
        return False


def _same(a: Values, b: Values) -> bool:
    return len(a) == len(b) and all(map(_equal, a, b, strict=True))


def _equal(a: str | Path, b: str | Path) -> bool:
    if isinstance(a, Path) or isinstance(b, Path):
        return a == b
    if is_number(a) and is_number(b):
        return math.isclose(number(a), number(b), rel_tol=_ROUNDING)
    return _FLAGS.get(a.lower(), a.lower()) == _FLAGS.get(b.lower(), b.lower())


def _text(values: Values, others: Values) -> str | None:
    """Format the values of an input for display; None if there are none.

    `others` are the values in the other deck. A long list is reduced to its length, or to the
    entries that differ. These are numbered from 1, in a matrix row by row.
    """
    cells = [v.name if isinstance(v, Path) else v for v in values]
    cells = [f"{number(cell):.10g}" if is_number(cell) else cell for cell in cells]
    if len(values) == len(others) == 1 and isinstance(values[0], Path):
        return str(values[0])
    if len(cells) <= _SHOWN:
        return " ".join(cells) if cells else None
    if len(set(cells)) == 1:
        return f"{len(cells)} × {cells[0]}"
    if len(values) != len(others):
        return f"{len(cells)} values"
    return ", ".join(
        f"[{k + 1}] {c}" for k, c in enumerate(cells) if not _equal(values[k], others[k])
    )
