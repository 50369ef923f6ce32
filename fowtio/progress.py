"""The logger "fowtio": iterations at level DEBUG, steps at INFO, and notices at WARNING.

Results that are known before a command ends have the level RESULT, between the last two.
"""

import functools
import logging
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar

from fowtio.threads import one_thread
from fowtio_model import trace
from fowtio_model.names import require_known_keywords

Progress = Callable[[str], object]  # receives the text of each message

RESULT = logging.INFO + 5

log = logging.getLogger("fowtio")
_labels: ContextVar[tuple[object, ...]] = ContextVar("labels", default=())


def _add_prefix(record: logging.LogRecord) -> bool:
    prefix = "".join(f"{label}: " for label in _labels.get() if label)
    record.msg, record.args = prefix + record.getMessage(), ()
    return True


class _TracePrinter(logging.Handler):
    """Prints the trace on standard error, unless a handler of the application receives it."""

    def emit(self, record: logging.LogRecord) -> None:
        handlers = log.handlers + logging.root.handlers if log.propagate else log.handlers
        if any(handler.level <= record.levelno for handler in handlers):
            return
        for handler in log.handlers:
            handler.flush()  # erases the progress line
        print(record.getMessage(), file=sys.stderr, flush=True)


log.addFilter(_add_prefix)
trace.log.addFilter(_add_prefix)
trace.log.addHandler(_TracePrinter())


@contextmanager
def _at_level(level: int) -> Iterator[None]:
    previous = log.level
    log.setLevel(level)
    try:
        yield
    finally:
        log.setLevel(previous)


def traced() -> AbstractContextManager[None]:
    """Log the details of iterations (level DEBUG) within a `with` block."""
    return _at_level(logging.DEBUG)


def silenced() -> AbstractContextManager[None]:
    """Drop the steps and notices that are logged within a `with` block."""
    return _at_level(logging.ERROR)


@contextmanager
def prefixed(label: str | ProgressBar) -> Iterator[None]:
    """Begin the messages of a block with a label unless it is empty, or with a current bar."""
    token = _labels.set((*_labels.get(), label))
    try:
        yield
    finally:
        _labels.reset(token)


class ProgressBar:
    """Counts finished work, and estimates the time left from the rate since its creation."""

    WIDTH = 20  # characters

    def __init__(self, message: str, done: int, total: int, effort: float | None = None) -> None:
        """Begin to count; `effort` is the expected time of the rest, by default 1 for each item."""
        self.message, self.done, self.total = message, done, total
        self._effort = total - done if effort is None else effort
        self._spent = 0.0
        self._start = self._end = time.monotonic()

    def advance(self, count: int = 1, effort: float | None = None) -> None:
        """Count finished items, with the part of the expected `effort` that belongs to them."""
        self.done += count
        self._spent += count if effort is None else effort
        if self._spent:
            self._end = self._start + (time.monotonic() - self._start) * self._effort / self._spent

    @contextmanager
    def step(self) -> Iterator[None]:
        """Begin the messages of a block with this bar, and then count one item."""
        with prefixed(self):
            yield
        self.advance()

    def __str__(self) -> str:
        """Return bar and message, and the time left unless it is unknown or has run out."""
        filled = self.WIDTH * self.done // max(self.total, 1)
        text = f"[{'#' * filled:{self.WIDTH}}] {self.message % (self.done, self.total)}"
        seconds_left = self._end - time.monotonic()
        if seconds_left <= 0:
            return text
        if seconds_left > 7200:
            unit, unit_seconds = "h", 3600
        elif seconds_left > 120:
            unit, unit_seconds = "min", 60
        else:
            unit, unit_seconds = "s", 1
        return f"{text}, {seconds_left / unit_seconds:.0f} {unit} left"


@contextmanager
def handled_by(handler: logging.Handler) -> Iterator[None]:
    """Pass the log messages within a `with` block to a handler, and close it afterwards."""
    level = log.level
    log.setLevel(min(log.getEffectiveLevel(), logging.INFO))
    log.addHandler(handler)
    try:
        yield
    finally:
        log.removeHandler(handler)
        log.setLevel(level)
        handler.close()


def sent_to(receive: Progress, level: int = logging.INFO) -> AbstractContextManager[None]:
    """Pass the text of each log message within a `with` block to a function."""

    class Callback(logging.Handler):
        def emit(self, record: logging.LogRecord) -> None:
            receive(record.getMessage())

    return handled_by(Callback(level))


def entry_point[**P, R](function: Callable[P, R]) -> Callable[P, R]:
    """Run a public computation with `one_thread`, and send its messages to `progress`.

    This decorator consumes that keyword. A function declares `progress: Progress | None = None`
    only so that help, editors and type checkers know it.
    """

    @functools.wraps(function)
    def wrapper(*args: P.args, **kwargs: P.kwargs) -> R:
        receive = kwargs.pop("progress", None)
        if receive is not None and not callable(receive):
            raise TypeError(f"progress must be a function such as print, not {receive!r}")
        require_known_keywords(function, kwargs)
        with one_thread(), nullcontext() if receive is None else sent_to(receive):
            return function(*args, **kwargs)

    return wrapper
