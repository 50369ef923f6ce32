"""The description of a file format: recognition, reader and summary."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from fowtio.errors import FormatError
from fowtio.formats.file_log import note_opened
from fowtio.formats.text import decoded, split_lines
from fowtio_model.reuse import shared_results

_NOT_ASCII = bytes(range(128, 256))


@dataclass(frozen=True, kw_only=True)
class Format:
    """One file format that fowtio reads.

    Attributes
    ----------
    name : str
        Name shown to users.
    recognises : callable
        `recognises(path, head)` tells whether a file is of this format by its first 64 kB and,
        only where the content cannot tell, by its suffix.
    read : callable
        `read(path)` returns the typed content or raises FormatError.
    describe : callable
        `describe(content)` returns counts, ranges, units and conventions as (label, text) rows.
    problems : callable
        `problems(content)` returns what is missing or doubtful in a file that can be read.
    """

    name: str
    recognises: Callable[[Path, bytes], bool]
    read: Callable[..., Any]
    describe: Callable[[Any], list[tuple[str, str]]]
    problems: Callable[[Any], list[str]] = lambda content: []


@dataclass(frozen=True, kw_only=True)
class Inspection:
    """Summary of one file.

    Attributes
    ----------
    rows : tuple of (str, str)
        Label and text of each property.
    """

    path: Path
    format: str
    rows: tuple[tuple[str, str], ...]
    problems: tuple[str, ...]


def how_to_give(**entries: str) -> str:
    """Return where a user gives settings of a reader, from their entries in a study by option."""
    options = " and ".join(f"--{option}" for option in entries)
    return f"({' and '.join(entries.values())} in a study; {options} in fowtio check and convert)"


def for_comparison(message: str, file: int) -> str:
    """Return a message with the advice of `how_to_give` for a numbered file of a comparison."""

    def advice(match: re.Match[str]) -> str:
        settings = (f"--read {file}:{name}=..." for name in re.findall(r"--(\w+)", match[1]))
        return f"({' '.join(settings)})"

    return re.sub(r"\([\w ]+ in a study; ([-\w ]+) in fowtio check and convert\)", advice, message)


class SeveralBodies(FormatError):
    """A file of several bodies was read without choosing one.

    Parameters
    ----------
    names : sequence of str
        Names of the bodies in the order of the file.
    line : int, optional
        Line where the second body appears.
    actual : str, optional
        Text of the message in place of the list of names.
    what : str
        Word for a body in this format.
    """

    def __init__(
        self,
        path: str | Path,
        names: Sequence[str],
        line: int | None = None,
        actual: str = "",
        what: str = "body",
    ) -> None:
        # `names` lists the bodies in the file, and `what` is the format's word for a body.
        self.names = tuple(map(str, names))
        listing = ", ".join(
            f"{k}: {name}" if name != str(k) else name for k, name in enumerate(self.names, start=1)
        )
        super().__init__(
            path,
            line,
            expected=f"one {what}",
            found=actual or f"{len(self.names)}: {listing}",
            hint=f"Choose among {listing}; or all, to join them rigidly"
            f" {how_to_give(body='HydroBody')}. In Python, give body=...",
        )


@shared_results(1)  # every format asks for the same file
def head_text(head: bytes) -> str:
    """Return the text in the first bytes of a file, to recognise its format; empty if binary."""
    text = decoded(head.rstrip(_NOT_ASCII))  # the last character may be cut in two
    return "" if "\0" in text else text


def head_lines(head: bytes) -> list[str]:
    """Return the lines of `head_text`."""
    return split_lines(text) if (text := head_text(head)) else []


def span(values: Iterable[float], unit: str, factor: float = 1.0) -> str:
    """Return the range of the values times a `factor` as text, such as '0 to 60 s'.

    NaN is ignored. Without other values, the text is 'none'.
    """
    known = [float(v) * factor for v in values if v == v]  # NaN differs from itself
    if not known:
        return "none"
    low, high = f"{min(known):.6g}", f"{max(known):.6g}"
    return f"{low if low == high else f'{low} to {high}'} {unit}".strip()


def read_head(path: Path) -> bytes:
    """Return the first 64 kB of a file, none of a folder or a missing file."""
    if not path.is_file():
        return b""
    try:
        note_opened(path)
        with path.open("rb") as stream:
            return stream.read(65536)
    except OSError as error:
        raise FormatError(path, expected="a readable file", found=str(error)) from None
