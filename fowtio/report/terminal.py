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

import numpy as np

from fowtio.alerts import ERROR, by_cause, first_few, notes_of, with_count
from fowtio.progress import RESULT, handled_by, log
from fowtio.report.document import EXPLORER, Block, Bullets, Document, Rows, Verbatim
from fowtio.report.table import MARK, Table, has_mark, mark_legends, marked

_WIDEST, _SCREEN = 120, 45  # characters and lines
_FEWEST_ROWS, _MOST_ROWS = 3, 32  # of a shortened table or list of alerts
_DIGITS = 4  # significant, of the numbers on one screen
_FIRST_LINE, _PAUSE = 2.0, 10.0  # s, of progress that is not on a terminal
_ASCII = {
    **{"─": "-", "│": "|", "┌": "+", "└": "+", "–": "-", "▲": "!", "✓": "ok", "✕": "x", "⁄": "/"},
    **{"−": "-", "±": "+/-", "·": ".", "×": "x", "≤": "<=", "≥": ">=", "≈": "~", "→": "->"},
    **{"√": "sqrt", "∂": "d", "∫": "integral", "∞": "inf", "σ": "std", "°": "deg", "€": "EUR"},
}


class _ProgressLine(logging.Handler):
    """Prints the current step on standard error; results and warnings remain visible.

    On a terminal the line is replaced. Elsewhere a line is printed after two seconds, and then
    every ten seconds at most.
    """

    def __init__(self, level: int) -> None:
        super().__init__(level)
        self.next = time.monotonic() + _FIRST_LINE
        self.visible = False

    def emit(self, record: logging.LogRecord) -> None:
        """Print a result or warning as a lasting line, and any other record as the current step."""
        text = record.getMessage()
        self.flush()
        if record.levelno >= RESULT:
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
    # The decomposition separates accents from letters, and turns superscripts into digits.
    characters = unicodedata.normalize("NFKD", error.object[error.start : error.end])
    return "".join(_in_ascii(c) for c in characters if not unicodedata.combining(c)), error.end


def _in_ascii(character: str) -> str:
    """Return a similar symbol, or the name of a letter, such as "Delta"."""
    if character.isascii() or character in _ASCII:
        return _ASCII.get(character, character)
    match unicodedata.name(character, "").split():
        case ["GREEK", size, "LETTER", letter] | ["LATIN", size, "LETTER", letter, "WITH", *_]:
            return letter.title() if size == "CAPITAL" else letter.lower()
    return "?"


def print_document(document: Document, *, details: bool = False) -> None:
    """Print a document on standard output, after erasing the progress line."""
    for handler in log.handlers:
        handler.flush()
    print(to_text(document, details=details), flush=True)


def to_text(document: Document, *, details: bool = False) -> str:
    """Return a document in the width of the terminal, at most 120 characters.

    Without `details`, long tables and lists of alerts are shortened until it fits on one screen.
    Verdicts and optima are printed whole, even if they need more.
    """
    width = min(shutil.get_terminal_size((_WIDEST, 24)).columns, _WIDEST)
    if details:
        return _text(document, width, limit=None)
    # Find the largest row limit that fits the screen. It is tested at the full width, so that a
    # narrow terminal shows the same rows. Lists, such as that of --inputs, stay whole.
    limits = range(_MOST_ROWS, _FEWEST_ROWS, -1)
    fitting = (n for n in limits if _text(document, _WIDEST, n).count("\n") < _SCREEN)
    return _text(document, width, next(fitting, _FEWEST_ROWS))


def _text(document: Document, width: int, limit: int | None, *, is_part: bool = False) -> str:
    """Return a document as text, with at most `limit` alerts, parts and rows of each table.

    Without a limit, the details and notes are included. A document that `is_part` of another omits
    the hint at --details.
    """
    blocks = []
    section_blocks = (block for section in document.sections for block in section.content)
    detail_blocks = [
        block for block in document.details or section_blocks if block not in document.summary
    ]
    shown_blocks = document.summary if limit else [*document.summary, *detail_blocks]
    tables = []
    for block in shown_blocks:
        if isinstance(block, Table):
            tables.append(marked(block, document.alerts))
            blocks.append(_table(tables[-1], width, limit))
        else:
            blocks.append(_block(block, width))

    notes = notes_of(dict.fromkeys(document.alerts))
    texts = [
        _wrapped(document.title, width),
        *(_wrapped(paragraph, width) for paragraph in document.lead.split("\n\n")),
        _alert_box(document, width, limit),
        *(_text(part, width, limit, is_part=True) for part in document.parts[:limit]),
        *blocks,
        "" if limit else _block(Bullets("Notes", notes), width),
    ]

    footer = [_files(document.files)]
    if limit and not is_part:
        legend = "".join(f"{MARK} {sentence} " for sentence in mark_legends(tables))
        count = f" and {with_count(len(notes), 'note')}" if notes else ""
        if notes or detail_blocks or document.parts:
            legend += f"--details prints the full results{count}."
        footer.insert(0, _wrapped(legend, width))
    texts.append("\n".join(filter(None, footer)))
    texts += [_block(block, width) for block in document.closing]
    return "\n\n".join(filter(None, texts))


def _table(table: Table, width: int, limit: int | None) -> str:
    """Return a table as text: whole and with its note, or shortened to `limit` rows.

    A shortened table prefers the rows that are marked as doubtful, and then those that hold the
    largest magnitude of a column. Its note says how many rows are omitted.
    """
    if not table.rows:
        return ""
    note = table.note
    if limit:
        if table.whole or len(table.rows) == limit + 1:  # the note would take the place of that row
            limit = len(table.rows)
        magnitudes = [[abs(c) if isinstance(c, float) else 0.0 for c in row] for row in table.rows]
        rows_of_maxima = list(np.argmax(magnitudes, axis=0))
        by_priority = sorted(
            range(len(magnitudes)),
            key=lambda k: (not has_mark(table.rows[k]), k not in rows_of_maxima),
        )
        note = _omitted(len(by_priority) - limit, "row")
        rows = tuple(table.rows[k] for k in sorted(by_priority[:limit]))
        table = replace(table, rows=rows, digits=_DIGITS)
    return f"{replace(table, note='').fitted(width)}\n{_wrapped(note, width)}".strip("\n")


def _omitted(count: int, noun: str) -> str:
    return f"… and {with_count(count, f'more {noun}')} (--details)" if count > 0 else ""


def _block(block: Block, width: int) -> str:
    """Return a block other than a table as text; figures and heat maps give an empty text."""
    lines = []
    match block:
        case str():
            lines = [_wrapped(block, width)]
        case Rows(title, rows) if rows:
            indent = max(len(label) for label, _ in rows)
            lines = [_wrapped(title, width)]
            lines += [_wrapped(text, width, f"  {label:{indent}}  ") for label, text in rows]
        case Bullets(title, items) if items:
            lines = [title, *(_wrapped(item, width, "  - ") for item in items)]
        case Verbatim(text):
            lines = [text]
    return "\n".join(filter(None, lines))


def _alert_box(document: Document, width: int, limit: int | None) -> str:
    """Return errors and warnings in a box; without a `limit`, the related alerts too."""
    causes = by_cause(document.alerts)
    if not causes:
        return ""
    lines = []
    for alert in causes[:limit]:
        lines.append(_wrapped(f"{alert} [{alert.code}]", width - 2, f"{alert.severity.upper():8}"))
        if not limit:
            for related in alert.related:
                lines.append(_wrapped(f"{related} [{related.code}]", width - 2, "        - "))
    if limit and (omitted := causes[limit:]):
        codes = first_few(dict.fromkeys(alert.code for alert in omitted))
        lines.append(_wrapped(f"{_omitted(len(omitted), 'alert')}: {codes}", width - 2))
    failed_cases = dict.fromkeys(
        name for alert in document.alerts if alert.severity == ERROR for name in alert.states
    )
    if failed_cases and document.omits_errors:
        lines.append(f"No statistics for {first_few(failed_cases)}.")
    body = textwrap.indent("\n".join(filter(None, lines)), "│ ")
    return "\n".join(["┌─ Alerts ".ljust(width, "─"), body, "└".ljust(width, "─")])


def _files(files: Sequence[Path]) -> str:
    if not files:
        return ""
    folder = os.path.commonpath([f.parent for f in files]) or "."
    text = f"{with_count(len(files), 'file')} in {folder}"
    reports = [str(f) for f in files if f.suffix == ".html" and f.name != EXPLORER]
    return f"{text}; report: {first_few(reports)}" if reports else text


def _wrapped(text: str, width: int, start: str = "") -> str:
    # A number stays on one line with its per cent sign.
    lines = textwrap.fill(
        text.replace(" %", "\0%"),
        width,
        initial_indent=start,
        subsequent_indent=" " * len(start),
        break_long_words=False,
        break_on_hyphens=False,
    )
    return lines.replace("\0", " ")
