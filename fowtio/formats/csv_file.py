"""The writer of CSV files."""

from __future__ import annotations

from pathlib import Path

from fowtio.atomic import atomic_file
from fowtio.formats.text import is_number
from fowtio.lazy import pd

_FORMULA_STARTS = ("=", "+", "-", "@")


def as_cell(value: object) -> object:
    """Return a text behind an apostrophe if a spreadsheet would evaluate it (CWE-1236)."""
    if not isinstance(value, str) or value == "-" or is_number(value):
        return value
    return f"'{value}" if value.lstrip().startswith(_FORMULA_STARTS) else value


def from_cell(cell: str) -> str:
    """Return a text without the apostrophe that `as_cell` has put before it."""
    return cell.removeprefix("'") if cell[1:].startswith(_FORMULA_STARTS) else cell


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
