"""Terminal output: progress on standard error, results on standard output."""

from __future__ import annotations

import codecs
import json
import logging
import os
import shutil
import sys
import textwrap
import time
import unicodedata
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace
from pathlib import Path
from typing import Any

from fowtio.progress import handled_by
from fowtio.report.table import Table

_WIDEST = 120  # characters
_FIRST_LINE, _PAUSE = 2.0, 10.0  # s, of progress that is not on a terminal
_ASCII = dict(
    zip(
        "−–─·×≤≥→°σω√",
        ["-", "-", "-", ".", "x", "<=", ">=", "->", "deg", "std", "omega", "sqrt"],
        strict=True,
    )
)


class _ProgressLine(logging.Handler):
    """Prints the current step on standard error; warnings remain visible.

    On a terminal the line is replaced. Elsewhere a line is printed after two seconds, and then
    every ten seconds at most.
    """

    def __init__(self, level: int):
        super().__init__(level)
        self.next = time.monotonic() + _FIRST_LINE
        self.visible = False

    def emit(self, record: logging.LogRecord) -> None:
        text = record.getMessage()
        self._erase()
        if record.levelno >= logging.WARNING:
            print(text, file=sys.stderr, flush=True)
        elif sys.stderr.isatty():
            room = shutil.get_terminal_size().columns - 5
            shown = text if len(text) <= room else text[: room - 1] + "…"
            print(f"{shown} ...", end="", file=sys.stderr, flush=True)
            self.visible = True
        elif time.monotonic() > self.next:
            print(f"{text} ...", file=sys.stderr, flush=True)
            self.next = time.monotonic() + _PAUSE

    def close(self) -> None:
        self._erase()
        super().close()

    def _erase(self) -> None:
        if self.visible:
            print("\r\033[K", end="", file=sys.stderr, flush=True)
            self.visible = False


def progress_line(quiet: bool = False) -> AbstractContextManager[None]:
    """Print the log of a block on standard error; if `quiet`, only its warnings."""
    return handled_by(_ProgressLine(logging.WARNING if quiet else logging.INFO))


def accept_any_encoding() -> None:
    """Replace characters that the encoding of the terminal lacks by similar ones."""
    codecs.register_error("similar", _similar)
    for stream in (sys.stdout, sys.stderr):
        if hasattr(stream, "reconfigure"):
            stream.reconfigure(errors="similar")


def _similar(error: UnicodeError) -> tuple[str, int]:
    """Return ASCII for the characters that cannot be encoded."""
    if not isinstance(error, UnicodeEncodeError):
        raise error
    text = "".join(
        _ASCII.get(c) or unicodedata.normalize("NFKD", c).encode("ascii", "ignore").decode() or "?"
        for c in error.object[error.start : error.end]
    )
    return text, error.end


def present(
    as_json: bool, quiet: bool, document: Callable[[], Mapping[str, Any]], show: Callable[[], None]
) -> None:
    """Print the result of a command.

    Parameters
    ----------
    as_json : bool
        Print one JSON document and nothing else.
    quiet : bool
        Print nothing, unless `as_json`.
    document : callable
        Returns the JSON document.
    show : callable
        Prints the result as text.
    """
    if as_json:
        print(json.dumps(document(), indent=1, allow_nan=False))
    elif not quiet:
        show()


def show_table(table: Table | None) -> None:
    """Print a table; nothing without rows."""
    if table is not None and table.rows:
        print(f"\n{replace(table, note='').fitted(terminal_width())}")
        if table.note:
            show_text(table.note)


def terminal_width() -> int:
    """Return the width of lines: that of the terminal, at most 120 characters."""
    return min(shutil.get_terminal_size((_WIDEST, 24)).columns, _WIDEST)


def show_text(text: str) -> None:
    """Print a text, folded to the width of the terminal."""
    print(_folded(text, ""))


def show_rows(title: str, rows: Sequence[tuple[str, str]]) -> None:
    """Print labels and texts in two columns, long texts folded.

    Parameters
    ----------
    title : str
        First line.
    rows : sequence of (str, str)
        Label and text.
    """
    show_text(title)
    width = max((len(label) for label, _ in rows), default=0)
    for label, text in rows:
        print(_folded(text, f"  {label.ljust(width)}  "))


def show_notes(notes: Sequence[str]) -> None:
    """Print the notes of a result; nothing without any."""
    if notes:
        show_list("Notes", notes)


def show_list(title: str, items: Sequence[str]) -> None:
    """Print a title and a list below it.

    Parameters
    ----------
    title : str
        First line.
    """
    print(f"\n{title}")
    for text in items:
        print(_folded(text, "  - "))


def _folded(text: str, start: str) -> str:
    """Return a text in lines of the width of the terminal, at most 120 characters."""
    return textwrap.fill(
        text,
        terminal_width(),
        initial_indent=start,
        subsequent_indent=" " * len(start),
        break_long_words=False,
        break_on_hyphens=False,
    )


EXPLORER = "explorer.html"
"""Page beside a report, to which the report has a link."""


def show_files(files: Sequence[Path]) -> None:
    """Print how many files were written, and the path of the report.

    Parameters
    ----------
    files : sequence of Path
        Files written.
    """
    if files:
        folder = os.path.commonpath([f.parent for f in files])
        pages = [f for f in files if f.suffix == ".html"]
        report = next((f for f in pages if f.name != EXPLORER), None)
        print(f"\n{len(files)} files in {folder}" + (f"; the report is {report}" if report else ""))
