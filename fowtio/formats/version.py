"""The format version that fowtio's own files state, so that no release misreads a later one's.

A text file states it in its first line, as in `--- FOWTIO STUDY FILE (format 1) ---`. A netCDF file
and the metadata of an FMU have the key `fowtio_format`. A file without a version has format 1.
CSV tables and the formats of other programs state none, because these programs read them too.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from fowtio.errors import FormatError

FORMAT_VERSION = 1
"""Raise it only if an earlier release would misread a file; a further key does not need that."""
FORMAT_KEY = "fowtio_format"

_STATED = re.compile(r"FOWTIO \w+ FILE *\(format +(\d+)\)", re.IGNORECASE)


def versioned_title(title: str) -> str:
    """Return the words of a file's first line, such as FOWTIO STUDY FILE, with the version."""
    return f"{title} (format {FORMAT_VERSION})"


def with_version(text: str, title: str) -> str:
    """Return the text of a file with a version after the `title` in its first line.

    A TOML file, whose first line need not have the title, gets it in a comment above that line.
    """
    first, newline, rest = text.partition("\n")
    if _STATED.search(first):
        return text
    first, count = re.subn(title, versioned_title(title), first, count=1, flags=re.IGNORECASE)
    return first + newline + rest if count else f"# {versioned_title(title)}\n{text}"


def check_first_line(path: Path, text: str) -> None:
    """Raise FormatError if the first line of a file's text states an unknown version."""
    if stated := _STATED.search(text.partition("\n")[0]):
        _check(path, stated[1], line=1)


def check_metadata(path: Path, metadata: Mapping[Any, Any]) -> None:
    """Raise FormatError if the metadata of a netCDF file or an FMU state an unknown version."""
    if FORMAT_KEY in metadata:
        _check(path, str(metadata[FORMAT_KEY]), line=None)


def _check(path: Path, version: str, line: int | None) -> None:
    if version in map(str, range(1, FORMAT_VERSION + 1)):
        return
    if version.isdecimal() and version.strip("0"):
        hint = "A later release of fowtio wrote this file. Upgrade fowtio to open it"
    else:
        hint = "That is no version of fowtio's formats. Restore the file, or write it again"
    raise FormatError(path, line, f"at most format {FORMAT_VERSION}", f"format {version}", hint)
