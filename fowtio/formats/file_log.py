"""A log of the files that readers open, with the checksums of the bytes that they get."""

from __future__ import annotations

import hashlib
import os
import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from pathlib import Path

STUDY_SUFFIX = ".fowt"


@dataclass(frozen=True)
class LoggedFile:
    """A file as it was read.

    Attributes
    ----------
    path : Path
        Absolute; links and ".." are as the reader got them.
    size : int
        In bytes.
    content : bytes or None
        Kept for a study only, which goes with its results.
    """

    path: Path
    size: int
    sha256: str
    content: bytes | None = field(default=None, repr=False, compare=False)


@dataclass(eq=False)
class FileLog:
    """The files of a `logged_files` block.

    Attributes
    ----------
    files : dict
        By path and checksum, in the order of reading. A file that changed meanwhile occurs twice.
    parsed : dict
        Its keys are the files that a reader took whole, and not only looked into.
    named : set of Path
        Files that an input names, whether or not they were opened.
    doubtful : set of Path
        Opened files that may be no inputs at all, for a stranger's deck can name any private file.
    start : int or None
        A file that was written after this time [ns] is a result, and is not entered.
    """

    files: dict[tuple[Path, str], LoggedFile] = field(default_factory=dict)
    parsed: dict[Path, None] = field(default_factory=dict)
    named: set[Path] = field(default_factory=set)
    doubtful: set[Path] = field(default_factory=set)
    start: int | None = None

    def __or__(self, other: FileLog) -> FileLog:
        return FileLog(
            self.files | other.files,
            self.parsed | other.parsed,
            self.named | other.named,
            self.doubtful | other.doubtful,
        )

    @property
    def paths(self) -> list[Path]:
        """The opened files, each once and without ".."."""
        return list(dict.fromkeys(Path(os.path.abspath(path)) for path, _ in self.files))

    def takes(self, path: Path) -> bool:
        """Return whether a file is older than the `start`, or has a time in the future."""
        return self.start is None or not self.start < path.stat().st_mtime_ns <= time.time_ns()


_LOGS: ContextVar[tuple[FileLog, ...]] = ContextVar("file logs", default=())
_COMMAND: ContextVar[tuple[Sequence[str | Path], FileLog] | None] = ContextVar(
    "command", default=None
)


@contextmanager
def logged_files() -> Iterator[FileLog]:
    """Log the files that are opened inside the block. Enclosing blocks get them too."""
    token = _LOGS.set((*_LOGS.get(), log := FileLog()))
    try:
        yield log
    finally:
        _LOGS.reset(token)


@contextmanager
def unlogged() -> Iterator[None]:
    """Keep the files of a block out of all logs, if no result depends on what they hold."""
    token = _LOGS.set(())
    try:
        yield
    finally:
        _LOGS.reset(token)


@contextmanager
def logged_command(words: Sequence[str | Path] = ()) -> Iterator[None]:
    """Make a block the `current_command`; its `words` are empty for a function of Python."""
    with logged_files() as log:
        log.start = time.time_ns()
        token = _COMMAND.set((words, log))
        try:
            yield
        finally:
            _COMMAND.reset(token)


def current_command() -> tuple[Sequence[str | Path], FileLog]:
    """Return the words and the input files of the innermost `logged_command`; empty without one."""
    return _COMMAND.get() or ((), FileLog())


def note_parsed(path: Path, content: bytes) -> None:
    """Enter a file in the logs, with the bytes that a reader got."""
    if logs := [log for log in _LOGS.get() if log.takes(path)]:
        kept = content if path.suffix.lower() == STUDY_SUFFIX else None
        file = LoggedFile(path.absolute(), len(content), hashlib.sha256(content).hexdigest(), kept)
        for log in logs:
            log.files[file.path, file.sha256] = file
            log.parsed[file.path] = None


def note_opened(path: Path) -> None:
    """Enter a file of which only a part is read, or which another library is about to read."""
    path = path.absolute()
    lacking = (log for log in _LOGS.get() if all(path != known for known, _ in log.files))
    if logs := [log for log in lacking if log.takes(path)]:
        file = LoggedFile(path, path.stat().st_size, sha256(path))
        for log in logs:
            log.files[path, file.sha256] = file


def note_named(paths: Iterable[Path]) -> None:
    """Enter the files among some paths that an input names."""
    for log in _LOGS.get():
        log.named.update(path.absolute() for path in paths if path.is_file() and log.takes(path))


def note_doubtful(path: Path) -> None:
    """Mark a file that a reader has not understood, although it goes on without an error."""
    for log in _LOGS.get():
        log.doubtful.add(path.resolve())


def sha256(path: Path) -> str:
    """Return the hexadecimal SHA-256 of a file."""
    with path.open("rb") as stream:
        return hashlib.file_digest(stream, "sha256").hexdigest()
