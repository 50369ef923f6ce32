"""A record of the values that readers take from input files.

Parsed files are cached and shared, so the record belongs to a `with` block and not to a file.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any


@dataclass
class Recording:
    """What was read, by file.

    Attributes
    ----------
    taken : dict of set of (int, int)
        Line number and column index of each value; the index of a named value is 0.
    names : dict of dict
        By line number, the names that a reader gave to the values from their position.
    """

    taken: dict[Path, set[tuple[int, int]]] = field(default_factory=lambda: defaultdict(set))
    names: dict[Path, dict[int, Sequence[str]]] = field(default_factory=lambda: defaultdict(dict))


_CURRENT: ContextVar[Recording | None] = ContextVar("recording", default=None)


@contextmanager
def recording() -> Iterator[Recording]:
    """Record the values that are taken inside the block."""
    token = _CURRENT.set(record := Recording())
    try:
        yield record
    finally:
        _CURRENT.reset(token)


def take(path: Path, line: int, column: int = 0) -> None:
    """Enter a value in the current record, if there is one."""
    if record := _CURRENT.get():
        record.taken[path].add((line, column))


def name_values(path: Path, line: int, names: Sequence[str]) -> None:
    """Enter the names of the values of a line in the current record, if there is one."""
    if record := _CURRENT.get():
        record.names[path][line] = names


class Cells(list[str]):
    """A row of a table. Indexing and slicing record the cells as taken; iteration does not."""

    def __init__(self, cells: Iterable[str], path: Path, line: int) -> None:
        super().__init__(cells)
        self.path, self.line = path, line

    def __getitem__(self, index: Any) -> Any:
        columns = range(len(self))[index]
        for column in columns if isinstance(columns, range) else (columns,):
            take(self.path, self.line, column)
        return super().__getitem__(index)
