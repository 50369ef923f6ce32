"""Terminal output: progress on standard error, results on standard output."""

from __future__ import annotations

import codecs
import logging
import os
import shutil
import sys
import textwrap
import time
import unicodedata
from collections.abc import Sequence
from contextlib import AbstractContextManager
from dataclasses import replace
from pathlib import Path

from fowtio.alerts import ERROR, INFO, by_severity, counted
from fowtio.progress import handled_by, log
from fowtio.report.document import EXPLORER, Block, Bullets, Document, Rows, Verbatim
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
        self.flush()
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
        self.flush()
        super().close()

    def flush(self) -> None:
        """Erase the line, so that other output can follow."""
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


def print_document(document: Document, *, details: bool = False) -> None:
    """Print a document on standard output, after erasing the progress line."""
    for handler in log.handlers:
        handler.flush()
    print(to_text(document, details=details), flush=True)


def to_text(document: Document, *, details: bool = False) -> str:
    """Return a document in the width of the terminal, at most 120 characters."""
    width = min(shutil.get_terminal_size((_WIDEST, 24)).columns, _WIDEST)
    texts = [
        _wrapped(document.title, width),
        _alert_box(document, width),
        *(to_text(part, details=details) for part in document.parts),
        *(_block(block, width) for block in document.summary),
        *(_block(block, width) for block in document.details if details),
        _files(document.files),
        *(_block(block, width) for block in document.closing),
    ]
    return "\n\n".join(filter(None, texts))


def _block(block: Block, width: int) -> str:
    lines = []
    match block:
        case str():
            lines = [_wrapped(block, width)]
        case Table() if block.rows:
            lines = [replace(block, note="").fitted(width), _wrapped(block.note, width)]
        case Rows(title, rows) if rows:
            indent = max(len(label) for label, _ in rows)
            lines = [_wrapped(title, width)]
            lines += [_wrapped(text, width, f"  {label:{indent}}  ") for label, text in rows]
        case Bullets(title, items) if items:
            lines = [title, *(_wrapped(item, width, "  - ") for item in items)]
        case Verbatim(text):
            lines = [text]
    return "\n".join(filter(None, lines))


def _alert_box(document: Document, width: int) -> str:
    """Return errors and warnings in a box."""
    serious = [a for a in by_severity(document.alerts) if a.severity != INFO]
    if not serious:
        return ""
    lines = []
    for alert in serious:
        text, head = f"{alert} [{alert.code}]", f"{alert.severity.upper():8}"
        lines += textwrap.wrap(text, width - 2, initial_indent=head, subsequent_indent=" " * 8)
    failed = dict.fromkeys(name for a in serious if a.severity == ERROR for name in a.states)
    if failed and document.omits_errors:
        lines += textwrap.wrap(f"No statistics for {', '.join(failed)}.", width - 2)
    top, bottom = "┌─ Alerts ".ljust(width, "─"), "└".ljust(width, "─")
    return "\n".join([top, *(f"│ {line}" for line in lines), bottom])


def _files(files: Sequence[Path]) -> str:
    if not files:
        return ""
    text = (
        f"{counted(len(files), 'file')} in {os.path.commonpath([f.parent for f in files]) or '.'}"
    )
    report = next((f for f in files if f.suffix == ".html" and f.name != EXPLORER), None)
    return f"{text}; the report is {report}" if report else text


def _wrapped(text: str, width: int, start: str = "") -> str:
    return textwrap.fill(
        text,
        width,
        initial_indent=start,
        subsequent_indent=" " * len(start),
        break_long_words=False,
        break_on_hyphens=False,
    )
