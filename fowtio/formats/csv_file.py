"""The writer of CSV files."""

from __future__ import annotations

import re
from pathlib import Path

from fowtio.atomic import atomic_file
from fowtio.formats.text import is_number
from fowtio.lazy import pd

# Apostrophes that a text has in these places are guarded too, so that they are read back.
_GUARDED_START = re.compile(r"'*[\s=+\-@]")
_GUARDED_END = re.compile(r"\s'*\Z")


def as_cell(value: object) -> object:
    """Return a text behind an apostrophe if a spreadsheet would evaluate it (CWE-1236).

    An apostrophe also keeps the blanks at either end.
    """
    if not isinstance(value, str) or value == "-" or is_number(value):
        return value
    text = f"{value}'" if _GUARDED_END.search(value) else value
    return f"'{text}" if _GUARDED_START.match(value) else text


def from_cell(cell: str) -> str:
    """Return a text without the apostrophes that `as_cell` has added."""
    cell = cell.removesuffix("'") if _GUARDED_END.search(cell) else cell
    return cell.removeprefix("'") if _GUARDED_START.match(cell) else cell


def write_csv(table: pd.DataFrame, path: str | Path, digits: int | None = None) -> Path:
    """Write the columns of a table without its index, in UTF-8. Missing values are empty.

    Parameters
    ----------
    digits : int, optional
        Significant digits; by default the numbers are written in full.
    """
    float_format = None if digits is None else f"%.{digits}g"
    table = table.apply(lambda cells: cells if cells.dtype.kind in "fiubM" else cells.map(as_cell))
    table = table.rename(columns=as_cell)
    with atomic_file(path) as temporary:
        table.to_csv(temporary, index=False, float_format=float_format, lineterminator="\n")
    return Path(path)
