"""Tables and times of metocean records in text files, spreadsheets and netCDF."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import TypeAlias

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.bounded import load_dataset, open_workbook, sheet_rows
from fowtio.formats.metocean.columns import is_unit, quantities_of, split_heading
from fowtio.formats.text import read_bytes, read_lines
from fowtio.lazy import pd

_TIME_NAMES = (
    "time",
    "date",
    "datetime",
    "timestamp",
    "date time",
    "valid time",
    "time utc",
    "zeit",
)
_CLOCK = re.compile(r"\d{1,2}:\d{2}(:\d{2})?")
_PREAMBLE = 200  # lines above the headings; some providers describe every column there
TIME_PARTS = {
    "year": ("year", "yyyy", "yy", "yr"),
    "month": ("month", "mm", "mo", "mon"),
    "day": ("day", "dd", "dy"),
    "hour": ("hour", "hh", "hr"),
    "minute": ("minute", "mn", "min", "mm"),
}
TableWithUnits: TypeAlias = "tuple[pd.DataFrame, dict[str, str]]"


def read_table(path: Path) -> TableWithUnits:
    """Return a table of text or numbers with its headings.

    Returns
    -------
    table : pandas.DataFrame
        The columns by heading, from a text file, a workbook or a netCDF file.
    units : dict of str
        Unit by heading where the file has them as attributes, in comments or in a row below the
        headings.

    Raises
    ------
    FormatError
        The file is damaged, or has no table with headings and rows.
    """
    head = read_bytes(path)[:8]
    if head[:4] == b"PK\x03\x04":  # a workbook is a zip archive
        return _spreadsheet(path)
    if head[:3] == b"CDF" or head[:4] == b"\x89HDF":
        return _netcdf(path)
    return _text(path)


def _units(headings: list[str], cells: list[str]) -> dict[str, str]:
    """Return the units of a row below the headings; none if that row is something else."""
    if not any(map(is_unit, cells)):
        return {}
    cells = [""] * (len(headings) - len(cells)) + cells  # blanks hide an empty cell of the time
    units = (cell.strip("#[]() ").lower() for cell in cells)
    return {heading: unit for heading, unit in zip(headings, units, strict=False) if unit != "-"}


def _text(path: Path) -> TableWithUnits:
    """Return the cells of a text file as a DataFrame, and the units by heading.

    The separator, the line of headings and the lines of units are detected.
    """
    lines = read_lines(path)
    start = heading_line(lines)
    if start is None or start + 1 >= len(lines):
        raise FormatError(path, 1, expected="a line of headings and rows below it", found=lines[0])
    separator = _separator(lines[start])
    headings = split_headings(lines[start])

    units = _legend_units(lines[:start])

    # Lines between the headings and the data may hold units too.
    first_row = start + 1
    while first_row < len(lines) and _may_hold_units(lines[first_row]):
        if separator or len(lines[first_row].split()) <= len(headings):
            units |= _units(headings, split_line(lines[first_row], separator))
        first_row += 1

    rows = []
    for i, line in enumerate(lines[first_row:], start=first_row + 1):
        if not line.strip() or line.startswith("#"):
            continue
        row = split_line(line, separator)
        if len(row) != len(headings):
            raise FormatError(path, i, expected=f"{len(headings)} columns", found=line)
        rows.append(row)
    if not rows:
        raise FormatError(path, start + 1, expected="rows below the headings", found="none")
    if len(set(headings)) < len(headings):
        raise FormatError(path, start + 1, expected="different headings", found=lines[start])
    table = pd.DataFrame(rows, columns=headings, dtype=object)
    if separator == ";":  # such files may have decimal commas
        table = table.map(lambda t: t.replace(",", ".") if re.fullmatch(r"[-+]?\d+,\d+", t) else t)
    return table, units


def _legend_units(comments: Sequence[str]) -> dict[str, str]:
    """Return the units by heading that the comments above a table give.

    An example is "#thq;sea_surface_wave_to_direction;Total mean wave direction;degree".
    """
    legend = [row for row in map(split_headings, comments) if len(row) == 4]
    return {
        heading: _unit_and_sense(unit, standard_name)
        for heading, standard_name, _, unit in legend
        if is_unit(unit)
    }


def _may_hold_units(line: str) -> bool:
    """Whether a line is a comment, or text whose only digits are exponents, as in "m s-1"."""
    has_number = re.search(r"(?<![-^*])\d", line) is not None
    return line.startswith("#") or (bool(line.strip()) and not has_number)


def heading_line(lines: Sequence[str]) -> int | None:
    """Return the index of the line of headings, None if no line names a time or a quantity.

    A preamble may name them too. Lines are therefore ranked: first by naming both a time and a
    quantity, then by not being a comment, and then by their number of known headings.
    """
    ranks = {}
    for i, line in enumerate(lines[:_PREAMBLE]):
        words = [] if re.match(r"#*\s*[-+]?\d", line) else split_headings(line)
        known = sum(bool(quantities_of(word)) or _names_time(word) for word in words)
        if known and len(words) > 1:
            ranks[i] = (names_record(words), not line.startswith("#"), known)
    return max(ranks, key=ranks.__getitem__, default=None)


def names_record(headings: Sequence[str]) -> bool:
    """Return whether headings name a time and a quantity."""
    return any(map(_names_time, headings)) and any(map(quantities_of, headings))


def _names_time(heading: str) -> bool:
    return is_time(heading) or split_heading(heading)[0] in TIME_PARTS["year"]


def _separator(line: str) -> str | None:
    return next((separator for separator in "\t;," if separator in line), None)


def split_headings(line: str) -> list[str]:
    """Return the parts of a line of headings, which may be a comment."""
    return split_line(line.lstrip("# "), _separator(line))


def _unit_and_sense(unit: str, standard_name: str) -> str:
    """Return a unit, followed by "from" or "to" if the CF name of a direction says which."""
    sense = re.search(r"_(from|to)_direction", standard_name)
    return f"{unit.lower()} {sense[1]}" if sense else unit.lower()


def split_line(line: str, separator: str | None) -> list[str]:
    """Return the parts of a line without quotation marks.

    Parameters
    ----------
    separator : str or None
        None for blanks.
    """
    parts = line.split(separator) if separator else line.split()
    return [p.strip().strip('"').strip() for p in parts]


def _spreadsheet(path: Path) -> TableWithUnits:
    """Return the first sheet as a DataFrame, and the units by heading if it has a row of them."""
    with open_workbook(path) as book:
        rows = [[cell.value for cell in row] for row in sheet_rows(path, book.worksheets[0]) if row]
    table = pd.DataFrame(rows, dtype=object)
    if not table.empty:
        table = table.iloc[1:].set_axis(table.iloc[0].fillna(""), axis=1)
    if table.empty:
        raise FormatError(path, expected="rows in the first sheet", found="none")
    table = table.rename(columns=str)
    units = _units(list(table), [cell if isinstance(cell, str) else "" for cell in table.iloc[0]])
    first_row = 1 if units and len(table) > 1 else 0
    return table.iloc[first_row:].reset_index(drop=True), units


def _netcdf(path: Path) -> TableWithUnits:
    """Return the variables over time at a single location as a DataFrame, and their units."""
    data = load_dataset(path, "a readable netCDF file", decode_timedelta=False).squeeze(drop=True)
    time = next((n for n in data.variables if is_time(str(n)) or data[n].dtype.kind == "M"), None)
    if time is None:
        raise FormatError(
            path, expected="a variable of time", found=", ".join(map(str, data.variables))
        )

    # A variable over height becomes one variable for each height, such as wind_speed_100m.
    for name in [n for n in data.data_vars if "height" in data[n].dims]:
        levels = {f"{name}_{z:g}m": data[name].sel(height=z, drop=True) for z in data.height.values}
        data = data.drop_vars([name]).assign(levels)
    gridded = [str(n) for n in data.data_vars if data[n].ndim > 1 and quantities_of(str(n))]
    if gridded:
        dims = ", ".join(f"{d} ({s})" for d, s in data.sizes.items())
        raise FormatError(
            path,
            expected="one place",
            found=f"{', '.join(gridded)} over {dims}",
            hint="Select one point first",
        )

    over_time = [n for n in data.data_vars if data[n].dims == data[time].dims and n != time]
    units = {
        str(n): _unit_and_sense(
            *(str(data[n].attrs.get(k, "")) for k in ("units", "standard_name"))
        )
        for n in over_time
    }
    table = data[[*over_time]].to_dataframe().reset_index().rename(columns=str)
    return table, units


def is_time(heading: str) -> bool:
    """Return whether a heading means a time or date."""
    name = split_heading(heading)[0]
    return name in _TIME_NAMES or name.startswith(("time", "date"))


def times(
    path: Path,
    table: pd.DataFrame,
    given: str | None,
    zone: str,
    day_first: bool | None,
    notes: list[str],
) -> np.ndarray:
    """Return the times of the rows of a table.

    Assumptions are appended to `notes`.

    Parameters
    ----------
    given : str or None
        Heading of the column of time, None to find it.
    zone : str
        Time zone of times without their own.
    day_first : bool or None
        Whether 01/02/2020 is 1 February.

    Returns
    -------
    (n,) array of datetime64[ns]
        UTC, NaT where a time cannot be read.

    Raises
    ------
    FormatError
        There is no column of time, the dates are ambiguous or plain numbers, or the time zone is
        unknown.
    """
    parts = time_parts(table)
    # Year, month, day and so on may have a column each.
    if given is None and "year" in parts:
        stamps = _stamps_of_parts(table, parts)
    else:
        stamps = _stamps_of_time_columns(path, table, given, day_first, notes)

    return _in_utc(path, stamps, zone)


def _stamps_of_parts(table: pd.DataFrame, parts: dict[str, str]) -> pd.Series:
    """Return timestamps from the columns whose headings `parts` gives for year, month and so on."""
    frame = pd.DataFrame({k: pd.to_numeric(table[h], errors="coerce") for k, h in parts.items()})
    # Years of two digits lie between 1970 and 2069.
    frame["year"] = frame["year"].where(
        frame["year"] > 99, frame["year"] + np.where(frame["year"] < 70, 2000, 1900)
    )
    return pd.to_datetime(frame, errors="coerce")


def _stamps_of_time_columns(
    path: Path, table: pd.DataFrame, given: str | None, day_first: bool | None, notes: list[str]
) -> pd.Series:
    """Return timestamps from one column, or from a column of dates and one of times of day.

    The column is that with the heading `given`, if any. Assumptions are appended to `notes`.
    """
    time_headings = [h for h in table if is_time(h)]
    heading = given or (time_headings[0] if time_headings else None)
    if heading is None:
        raise FormatError(
            path,
            expected="a column of time",
            found=", ".join(table),
            hint="Give the column of dates the heading Time",
        )

    clock_headings = [
        h for h in time_headings if not given and _CLOCK.fullmatch(str(table[h].iloc[0]))
    ]
    date_headings = [h for h in time_headings if h not in clock_headings]
    if not (clock_headings and date_headings):
        return _stamps(path, table[heading], day_first, notes)

    # The time of day is completed from hh:mm to hh:mm:ss.
    clock = table[clock_headings[0]].map(lambda t: f"{t}:00" if str(t).count(":") == 1 else str(t))
    dates = _stamps(path, table[date_headings[0]], day_first, notes)
    return dates + pd.to_timedelta(clock, errors="coerce")


def _in_utc(path: Path, stamps: pd.Series, zone: str) -> np.ndarray:
    """Return timestamps as datetime64[ns] in UTC. Those without a time zone are in `zone`."""
    if getattr(stamps.dtype, "tz", None) is None:
        try:
            local = stamps.dt.tz_localize(zone, ambiguous="NaT", nonexistent="NaT")
        except Exception as error:  # pandas passes on the errors of the library of time zones
            raise FormatError(
                path,
                expected="a time zone such as 'UTC' or 'Europe/Oslo'",
                found=zone,
                hint=str(error),
            ) from None
    else:
        local = stamps
    return local.dt.tz_convert("UTC").dt.tz_localize(None).to_numpy(dtype="datetime64[ns]")


def time_parts(table: Iterable[str]) -> dict[str, str]:
    """Return the headings of year, month, day, hour and minute where each has a column.

    Returns
    -------
    dict of str
        Heading by part, empty without them.
    """
    headings_by_name = defaultdict(list)
    for heading in sorted(table):  # capitals first
        headings_by_name[split_heading(heading.strip("# "))[0]].append(heading)
    parts: dict[str, str] = {}
    for part, names in TIME_PARTS.items():  # of MM and mm, the first is the month
        candidates = (
            h for name in names for h in headings_by_name[name] if h not in parts.values()
        )
        if chosen := next(candidates, None):
            parts[part] = chosen
    return parts if {"year", "month", "day"} <= set(parts) else {}


def _stamps(path: Path, column: pd.Series, day_first: bool | None, notes: list[str]) -> pd.Series:
    """Return a column of times as pandas timestamps, with NaT where a time cannot be read.

    `day_first` says whether 01/02/2020 is 1 February. Assumptions are appended to `notes`.
    """
    # Workbooks and netCDF files may hold dates as such. Plain numbers are refused.
    if column.dtype.kind == "M" or not all(isinstance(t, str) for t in column.head(20)):
        stamps = pd.to_datetime(
            column,
            errors="coerce",
            utc=column.map(lambda t: getattr(t, "tzinfo", None) is not None).any(),
        )
        if pd.api.types.is_numeric_dtype(column.infer_objects()):
            raise FormatError(
                path,
                expected="dates",
                found=f"numbers such as {column.iloc[0]}",
                hint="Write times as year-month-day hour:minute",
            )
        return stamps

    # The first cell decides the format of a column of texts.
    text = column.str.strip()
    first = text.iloc[0]
    if re.fullmatch(r"-?\d+ days?.*", first):
        notes.append("times count from 1970-01-01: the file gives durations")
        return pd.Timestamp(0) + pd.to_timedelta(text, errors="coerce")
    if re.fullmatch(r"\d{4}-\d{2}-\d{2}-\d{2}", first):
        return pd.to_datetime(text, format="%Y-%m-%d-%H", errors="coerce")
    if re.match(r"\d{1,2}[/.-]\d{1,2}[/.-]\d{2,4}", first):
        return _day_and_month(path, text, day_first)
    # A plain number is a date only if it has the length of 20200131 to 20200131235959.
    if re.fullmatch(r"[-+]?\d+(\.\d*)?", first) and len(first.split(".")[0]) not in (8, 10, 12, 14):
        raise FormatError(
            path,
            expected="dates",
            found=f"numbers such as {first}",
            hint="Write times as year-month-day hour:minute",
        )
    form = (
        {8: "%Y%m%d", 10: "%Y%m%d%H", 12: "%Y%m%d%H%M", 14: "%Y%m%d%H%M%S"}.get(len(first))
        if first.isdigit()
        else "ISO8601"
    )

    # If some times state their time zone, those without one are ambiguous and become NaT.
    zoned = text.str.contains(r"(?:Z|[+-]\d{2}:?\d{2})$")
    stamps = pd.to_datetime(text, format=form, errors="coerce", utc=True)
    return stamps.where(zoned) if zoned.any() else stamps.dt.tz_localize(None)


def _day_and_month(path: Path, text: pd.Series, day_first: bool | None) -> pd.Series:
    """Return dates of the form 01/02/2020.

    Raise FormatError where both readings are possible and none is chosen.
    """
    if day_first is None:
        first, second = (
            pd.to_numeric(text.str.split(r"[/.-]", regex=True).str[k], errors="coerce")
            for k in (0, 1)
        )
        if first.max() > 12:
            day_first = True
        elif second.max() > 12:
            day_first = False
        else:
            raise FormatError(
                path,
                expected="unambiguous dates",
                found=text.iloc[0],
                hint="Write them with the year first, as in 2020-02-01",
            )
    return pd.to_datetime(text, dayfirst=day_first, errors="coerce", format="mixed")
