"""Time series in tables: delimited text, workbooks and DataFrames."""

from __future__ import annotations

import csv
import re
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.atomic import atomic_file
from fowtio.errors import FormatError
from fowtio.formats.csv_file import as_cell
from fowtio.formats.metocean.times import is_time
from fowtio.formats.openfast.output import OPENFAST_OUT
from fowtio.formats.series.columns import Columns, first_rows, read_columns
from fowtio.formats.tables.cells import CODES, can_be_true, outlying_codes
from fowtio.formats.timeseries import Gap, TimeSeries, checked_series, distinct_names, series_format
from fowtio.formats.units import channel_unit
from fowtio_model.timeseries.measurement import dropouts

_TIME = re.compile(r"t|(.*[\W_])?(time|zeit|tid|tijd|temps|tiempo|tempo)([\W_].*)?", re.IGNORECASE)
_METOCEAN_STEP = 60.0  # s; tables with longer steps hold sea states
_COMPACT_DATE = 1e7  # larger times without a unit are dates, such as 20200131


def table_series(
    table: Columns, time: str = "", seconds: float = 0.0, codes: Sequence[float] = CODES
) -> TimeSeries:
    """Return the columns of a table over its time column, with missing values interpolated.

    Parameters
    ----------
    time, seconds
        Name of the time column and its factor to seconds. By default both follow from the headings.
    codes : sequence of float
        Numbers that may stand for a missing value; none if the values were not measured.

    Raises
    ------
    FormatError
        There is no time column, or the time does not increase.
    """
    notes = list(table.notes)
    lower_names = [name.lower() for name in table.names]
    is_named = time.lower() in lower_names
    index = lower_names.index(time.lower()) if is_named else _default_time_column(table)
    # The factor `seconds` applies only to the named column, and 0 means that none is given.
    to_seconds = seconds if is_named and seconds else _factor_to_seconds(table, index, notes)

    # Rows without a time and columns without any value are dropped.
    values = table.values[~np.isnan(table.values[:, index])]
    channels = [
        k for k in range(len(table.names)) if k != index and not np.isnan(values[:, k]).all()
    ]
    if timeless := len(table.values) - len(values):
        notes.append(f"rows without a time are left out: {timeless}")
    if not channels:
        raise FormatError(table.source, expected="a channel with values", found="none")
    times = values[:, index] * to_seconds
    data = values[:, channels]
    names = [table.names[k] for k in channels]
    units = [table.units[k] for k in channels]
    _check_one_time(table, index)

    # Loggers mark missing values by special numbers. `_fill` interpolates all gaps in place.
    for name, y in zip(names, data.T, strict=True):
        if not (marked := outlying_codes(y, codes)).any():
            continue
        if (kept := can_be_true(y, marked)).any():
            notes.append(
                f"{y[kept][0]:g} in {name} is used as a true value, first at {times[kept][0]:g} s;"
                " if it stands for a missing one, leave these cells empty"
            )
        if (marked := marked & ~kept).any():
            notes.append(f"{y[marked][0]:g} in {name} is read as a missing value")
            y[marked] = np.nan
    gaps_by_column = [_fill(name, times, y) for name, y in zip(names, data.T, strict=True)]
    columns = zip(distinct_names(names, data), gaps_by_column, strict=True)
    gaps = [gap._replace(channel=name) for name, of_column in columns for gap in of_column]
    series = checked_series(table.source, times, data, names, units, table.description)
    frozen = [
        Gap(name, times[first - 1], times[last + 1])
        for name, y in zip(series.names if codes else (), series.data.T, strict=False)
        for first, last in dropouts(y)
    ]
    if frozen:
        name, start, end = max(frozen, key=lambda gap: gap.end - gap.start)
        notes.append(
            f"{name} stands still and jumps, as if its sensor had dropped out. The longest such"
            f" time is from {start:g} to {end:g} s"
        )
    return replace(
        series,
        gaps=tuple(gaps),
        dropouts=tuple(frozen),
        notes=(*notes, *series.notes),
        reading=table.reading,
    )


def _default_time_column(table: Columns) -> int:
    """Return the index of the time column by its heading, or 0 in a table without headings."""
    index = _time_column(table)
    if index is not None:
        return index
    if table.names[0].isdigit():  # columns without headings are named by their numbers
        return 0
    hint = "Name it 'Time (s)', or give its name for the channel Time in table CHANNELS"
    raise FormatError(table.source, None, "a time column", ", ".join(table.names), hint)


def _factor_to_seconds(table: Columns, index: int, notes: list[str]) -> float:
    """Return the seconds per unit of the time column `index`; a missing unit adds to `notes`."""
    dimension, factor = channel_unit(table.units[index]) or ("unknown", 1.0)
    if dimension not in ("", "time"):
        raise FormatError(
            table.source, expected="time in s, ms, min or h", found=table.units[index]
        )
    if not dimension:
        notes.append(f"the time column {table.names[index]!r} has no unit; it is read as seconds")
    return factor


def _check_one_time(table: Columns, index: int) -> None:
    """Raise FormatError if a column has the heading of time column `index` but other times."""
    for k, name in enumerate(table.names):
        same = (name, table.units[k]) == (table.names[index], table.units[index])
        if same and not np.allclose(table.values[:, k], table.values[:, index], equal_nan=True):
            mismatch = f"different times in columns {index + 1} and {k + 1}"
            hint = "Export all channels at the same times"
            raise FormatError(table.source, None, "one time axis", mismatch, hint)


def _fill(name: str, time: np.ndarray, values: np.ndarray) -> list[Gap]:
    """Interpolate the missing values of a channel in place, and return where they were."""
    missing = np.isnan(values)
    values[missing] = np.interp(time[missing], time[~missing], values[~missing])
    edges = np.flatnonzero(np.diff(missing, prepend=False, append=False)).reshape(-1, 2)
    return [Gap(name, *ends) for ends in time[(edges - [1, 0]).clip(0, len(time) - 1)].tolist()]


def _time_column(table: Columns) -> int | None:
    named = [k for k, name in enumerate(table.names) if _TIME.fullmatch(name)]
    timed = [k for k, u in enumerate(table.units) if (channel_unit(u) or ("",))[0] == "time"]
    leading = [0] if 0 in timed and "period" not in table.names[0].lower() else []
    return next(iter([k for k in named if k in timed] + leading + named), None)


def _recognises(path: Path, head: bytes) -> bool:
    """Return whether a file is a table over time, other than OpenFAST output or sea states."""
    table = None if OPENFAST_OUT.recognises(path, head) else first_rows(path, head)
    if table is None:
        return False
    if (index := _time_column(table)) is None:  # without headings, the first column is the time
        is_table = path.suffix.lower() in (".csv", ".tsv", ".txt", ".xlsx")
        return is_table and all(map(str.isdigit, table.names)) and table.values[0, 0] == 0

    # A metocean record has dates such as 20200131 or beside their hours, or a long first time step.
    _, to_seconds = channel_unit(table.units[index]) or ("", 1.0)
    time = table.values[:2, index] * to_seconds
    are_hours = any(map(is_time, table.omitted)) and not (time % 1).any()
    is_date = not table.units[index] and (time[0] > _COMPACT_DATE or are_hours)
    return not is_date and bool(np.ptp(time) < _METOCEAN_STEP)


def write_series_csv(series: TimeSeries, path: str | Path, digits: int | None = None) -> Path:
    """Write a time series as CSV, numbers in full or with some significant digits."""
    titles = zip(("Time", *series.names), ("s", *series.units), strict=True)
    table = np.column_stack([series.time, series.data])
    with atomic_file(path) as temporary, temporary.open("w", encoding="utf-8", newline="") as file:
        csv.writer(file, lineterminator="\n").writerow(
            as_cell(f"{name} ({unit})") for name, unit in titles
        )
        # Python formats numbers twice as fast as pandas does. A missing value is left empty.
        template = ",".join(["%r" if digits is None else f"%.{digits}g"] * table.shape[1]) + "\n"
        for row in table:
            file.write((template % tuple(row.tolist())).replace("nan", ""))
    return Path(path)


SERIES_CSV = series_format(
    "time series (.csv, .xlsx)", _recognises, lambda path: table_series(read_columns(path))
)
