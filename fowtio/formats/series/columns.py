"""Columns of numbers with names and units, from delimited text, a workbook or a DataFrame."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import islice
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.tables.cells import TIME_STAMP, is_missing, is_value
from fowtio.formats.tables.read import read_table
from fowtio.formats.tables.table import CellTable, listed
from fowtio.formats.text import number
from fowtio.formats.units import channel_unit, split_unit
from fowtio.lazy import pd

_HOUR, _DAY = 3600.0, 86400.0  # s
_UNIT = "ms|m?sec|[cm]m|ft|deg|rad|[kM]Nm?|Nm|rpm|[kM]W"  # that can hardly be a part of a name
_AFTER_NAME = re.compile(rf"(.+?)(?: / | in |,? (?=(?:{_UNIT}|m/s)$)|(?<=[^\W\d]) (?=[sm]$))(.+)")
_SUFFIX = re.compile(rf"_({_UNIT}|(?<=[a-z]{{4}}_)[ms])$")  # but M_m and T_s may be names


@dataclass(frozen=True, eq=False, kw_only=True)
class Columns:
    """A table of c columns and n rows.

    Attributes
    ----------
    names, units : (c) tuple of str
        A table without headings has the names "1", "2" and so on. A unit may be empty.
    values : (n, c) array
        NaN where a value is missing. Time stamps are seconds from the first row.
    omitted : tuple of str
        Names of the columns without numbers.
    notes : tuple of str
        What was omitted or assumed.
    reading : tuple of (str, str)
        How a file was understood; see `CellTable.describe`.
    """

    source: str
    names: tuple[str, ...]
    units: tuple[str, ...]
    values: np.ndarray
    description: str = ""
    omitted: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
    reading: tuple[tuple[str, str], ...] = ()


def read_columns(source: str | Path | pd.DataFrame, sheet: str = "") -> Columns:
    """Read a table; separator, decimal sign, preamble and row of units are detected.

    Raises
    ------
    FormatError
        There is no table of numbers, or a row is incomplete or contains text.
    """
    if isinstance(source, pd.DataFrame):
        return _of_frame(source)
    return columns_of(read_table(Path(source), sheet=sheet))


def first_rows(path: Path, head: bytes, sheet: str = "") -> Columns | None:
    """Return the beginning of a table from the first bytes of its file, None if it is no table."""
    with suppress(FormatError):
        table = read_table(path, sheet=sheet, head=head)
        # The reader of the whole table reports the damaged rows.
        sound = list(islice((line for line in table.lines if _is_sound(table, line)), 2))
        return columns_of(replace(table, lines=sound or table.lines[:2]), small=True)
    return None


def _is_sound(table: CellTable, line: int) -> bool:
    row = table.row(line)
    cells = (row[k] for k in table.layout.numeric)
    return (
        len(row) >= len(table.names)
        and not any(row[len(table.names) :])
        and all(is_value(c) or is_missing(c) for c in cells)
    )


def _with_unit(name: str, unit: str) -> tuple[str, str]:
    """Return name and unit, also of `Surge / m`, `Surge m` and `surge_mm`, which keeps its name."""
    if not unit and (parts := _AFTER_NAME.fullmatch(name)) and channel_unit(parts[2]):
        return parts[1], parts[2]
    suffix = _SUFFIX.search(name)
    return name, unit or (suffix[1] if suffix else "")


def _of_frame(frame: pd.DataFrame) -> Columns:
    """Return the numeric columns of a DataFrame, with dates and durations as seconds."""
    stated_units = frame.attrs.get("units", {})
    source = str(frame.attrs.get("source", "DataFrame"))
    # An index with a name, or of floats (f), durations (m) or dates (M), becomes a column.
    if frame.index.name is not None or frame.index.dtype.kind in "fmM":
        label = frame.index.name or "Time"
        frame = frame if label in frame else frame.reset_index(names=[label])

    columns, omitted = [], []
    for heading, values in frame.items():
        is_name_and_unit = isinstance(heading, tuple) and len(heading) == 2
        name, unit = heading if is_name_and_unit else _with_unit(*split_unit(str(heading)))
        if values.dtype.kind in "mM":
            values, unit = (values - values.min()).dt.total_seconds(), "s"
        if values.dtype.kind in "fiu":
            columns.append(
                (name, stated_units.get(heading, unit), values.to_numpy(float, na_value=np.nan))
            )
        else:
            omitted.append(name)

    if len(columns) < 2 or frame.empty:
        raise FormatError(
            source, expected="two or more columns of numbers", found=str(frame.dtypes)
        )
    names, units, data = zip(*columns, strict=True)
    notes = (f"columns without numbers are omitted: {', '.join(omitted)}",) if omitted else ()
    return Columns(source=source, names=names, units=units, values=np.stack(data, 1), notes=notes)


def columns_of(table: CellTable, *, small: bool = False) -> Columns:
    """Return the columns of numbers in a table; `small` is that of `CellTable.decimals`."""
    if not table.lines:
        raise table.error(None, "rows below the headings", "only comments")
    names, units = map(
        list, zip(*map(_with_unit, table.names, table.units, strict=True), strict=True)
    )
    omitted = []
    if (values := table.plain_numbers()) is not None:
        numeric: Sequence[int] = range(len(names))
    else:
        numeric, cells = table.layout.numeric, table.columns()
        with_names = replace(table, names=tuple(names), units=tuple(units))
        for k in numeric:
            cells[k], units[k] = with_names.in_one_unit(k, cells[k])
        texts = table.decimals([cells[k] for k in numeric], small=small)
        values = np.column_stack([_numbers(table, column) for column in texts])
        for k, column in zip(numeric, values.T, strict=True):
            if stamp := TIME_STAMP.fullmatch(cells[k][0]):
                _to_elapsed_time(
                    column, _HOUR if stamp["minutes"] else np.inf if stamp[2] else _DAY
                )
                units[k] = "s"
        omitted = [
            names[k] or str(k + 1) for k, c in enumerate(cells) if k not in numeric and any(c)
        ]
    values[:, 1:][np.isin(values[:, 1:], table.stated_codes)] = np.nan
    notes = [f"columns without numbers are omitted: {listed(omitted)}"] if omitted else []
    understood = replace(table, names=tuple(names), units=tuple(units))
    return Columns(
        source=str(table.sheet.path),
        names=tuple(names[k] or str(k + 1) for k in numeric),
        units=tuple(units[k] for k in numeric),
        values=values,
        description=table.title,
        omitted=tuple(omitted),
        notes=(*table.omissions(), *notes, *table.notes()),
        reading=tuple(understood.describe(dict.fromkeys(numeric, ""))),
    )


def _numbers(table: CellTable, cells: Sequence[str]) -> np.ndarray:
    """Return a column with NaN for missing values, and with time stamps in seconds."""
    with suppress(ValueError):
        if not np.isinf(values := np.array(cells, dtype=float)).any():
            return values
    values = np.full(len(cells), np.nan)
    for k, cell in enumerate(cells):
        try:
            if stamp := TIME_STAMP.fullmatch(cell):
                values[k] = pd.Timestamp((stamp[1] or f"0:{cell}").replace(",", ".")).timestamp()
            elif not is_missing(cell):
                values[k] = number(cell)
        except ValueError as error:
            hint = f"{error}; write a missing value as NaN or as an empty cell"
            raise table.error(table.lines[k], "numbers", cell, hint) from None
    return values


def _to_elapsed_time(seconds: np.ndarray, period: float) -> None:
    """Convert time stamps (rows,) [s] in place to the time since the first row.

    Their clock restarts after a `period` [s], such as at midnight.
    """
    restarts = np.diff(seconds) < -period / 2
    seconds[1:] += np.cumsum(np.where(restarts, period, 0.0))
    seconds[:] = np.round(seconds - seconds[0], 6)
