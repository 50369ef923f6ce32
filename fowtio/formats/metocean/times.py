"""The times of the rows of a metocean record."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.metocean.columns import split_heading
from fowtio.lazy import pd

_DATE_NAMES = r"(time|date)(?! ?zone).*|valid time|datum.*|zeit|zeitstempel|uhrzeit|fecha|dato"
_CLOCK_NAMES = r"hours?|hh|hr|hhmm|stunde|heure|hora"
_CLOCK = re.compile(r"^(\d\d?)(?::(\d\d)(?::(\d\d(?:\.\d+)?))?)? ?([AaPp][Mm])? ?(Z|UTC|[-+].+)?$")
_MONTHS = (
    *("jan", "f[eé][bv]", "m[aä]?r", "a[pv]r", "ma[yi]", "jui?n"),
    *("jui?l", "aug|ao[uû]", "sep", "o[ck]t", "nov", "d[eé][cz]"),
)
_ZONE = r"(?:Z|[+-]\d\d:?\d\d)$"
_PART = r"\d{1,4}|[^\W\d]{3,}"
_ISO = r"\d{4}-\d\d-\d\d([ T]\d\d:[\d:.]+ ?(Z|[-+][\d:]+)?)?"
_DATE_AND_CLOCK = rf"^((?:{_PART})[-/., ]+(?:{_PART})[-/., ]+\d{{1,4}})[ T,]*(.*)"
TIME_PARTS = {
    "year": ("year", "yyyy", "yy", "yr"),
    "month": ("month", "mm", "mo", "mon"),
    "day": ("day", "dd", "dy"),
    "hour": ("hour", "hh", "hr"),
    "minute": ("minute", "mn", "min", "mm"),
}


def is_time(heading: str) -> bool:
    """Return whether a heading means a time or date."""
    return bool(re.fullmatch(_DATE_NAMES, split_heading(heading)[0]))


def time_columns(table: pd.DataFrame) -> list[str]:
    """Return the headings of the columns that give the times: their parts, or date and clock."""
    if parts := _time_parts(table):
        return list(parts.values())
    headings = [h for h in table if is_time(h)]
    hours = [h for h in table if re.fullmatch(_CLOCK_NAMES, split_heading(h)[0])]
    # A column of that name may hold only the time of day, such as 13:00, 13 or 1300.
    clocks = [
        h for h in headings if _CLOCK.match(re.sub(r"^(\d\d?)\d\d$", r"\1", str(table[h].iloc[0])))
    ]
    dates = [h for h in headings if h not in clocks]
    return [dates[0], *(clocks + hours)[:1]] if dates else headings[:1]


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
    headings = [given] if given else time_columns(table)
    if not headings:
        hint = "Give the column of dates the heading Time"
        raise FormatError(path, None, "a column of time", ", ".join(table), hint)
    if len(headings) > 2:
        return _in_utc(path, _stamps_of_parts(table, _time_parts(table)), zone)
    stamps = _stamps(path, table[headings[0]], day_first, notes)
    # Dates that have their own time of day need no other.
    if len(headings) == 2 and (stamps.isna() | (stamps == stamps.dt.normalize())).all():
        stamps = _with_clock(stamps, table[headings[1]].astype(str))
    return _in_utc(path, stamps, zone)


def _stamps_of_parts(table: pd.DataFrame, parts: dict[str, str]) -> pd.Series:
    """Return timestamps from the columns whose headings `parts` gives for year, month and so on."""
    frame = pd.DataFrame({k: pd.to_numeric(table[h], errors="coerce") for k, h in parts.items()})
    frame["month"] = _months(table[parts["month"]].astype(str))
    frame["year"] = _full_year(frame["year"])
    return pd.to_datetime(frame, errors="coerce")


def _full_year(year: pd.Series) -> pd.Series:
    """Years of two digits lie between 1970 and 2069."""
    return year.where(year > 99, year + np.where(year < 70, 2000, 1900))


def _months(cells: pd.Series) -> pd.Series:
    """Return the numbers of months, or of their names in English, German or French; else NaN."""

    def number(cell: str) -> float:
        named = (k for k, name in enumerate(_MONTHS, start=1) if re.match(name, cell, re.I))
        return next(named, None) or pd.to_numeric(cell, errors="coerce")

    return cells.map({cell: number(str(cell)) for cell in cells.unique()})


def _with_clock(dates: pd.Series, clock: pd.Series) -> pd.Series:
    """Return dates plus their times of day, such as 13:00, 1:00 PM, 13, 1300 or 13:00+01:00."""
    index, texts = pd.factorize(clock.fillna("?"))
    if texts.str.fullmatch(r"\d{3,4}").any():
        texts = texts.str.zfill(4).str.replace(r"^(\d\d)(\d\d)$", r"\1:\2", regex=True)
    parts = pd.Series(texts).replace("", "0").str.replace(r"^(\d+)\.0$", r"\1", regex=True)
    hour, minute, second, half, zone = (part for _, part in parts.str.extract(_CLOCK).items())
    hour = hour.astype(float)
    hour = hour.where(half.isna(), hour % 12 + 12 * half.isin(["PM", "pm"]))
    seconds = 3600 * hour + 60 * minute.astype(float).fillna(0) + second.astype(float).fillna(0)
    if zone.notna().any():  # the times without a zone are then ambiguous
        zoned = "1970-01-01T00:00" + zone.replace("UTC", "Z")
        midnight = pd.to_datetime(zoned, format="ISO8601", errors="coerce", utc=True)
        seconds += (midnight - pd.Timestamp(0, tz="UTC")).dt.total_seconds()
        dates = dates.dt.tz_localize(None).dt.tz_localize("UTC")
    return dates + pd.to_timedelta(seconds.to_numpy()[index], unit="s")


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


def _time_parts(table: Iterable[str]) -> dict[str, str]:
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
    if column.dtype.kind == "M":  # from netCDF
        return column

    # The first cell decides the format of a column of texts.
    text = column if isinstance(column.iloc[0], str) else column.astype(str)
    first = next(filter(None, text), "")
    if re.fullmatch(r"-?\d+ days?.*", first):
        notes.append("times count from 1970-01-01: the file gives durations")
        return pd.Timestamp(0) + pd.to_timedelta(text, errors="coerce")
    if re.fullmatch(r"\d{4}-\d{2}-\d{2}-\d{2}", first):
        return pd.to_datetime(text, format="%Y-%m-%d-%H", errors="coerce")
    if re.match(_DATE_AND_CLOCK, first) and not re.fullmatch(_ISO, first):
        date, clock = (part for _, part in text.str.extract(_DATE_AND_CLOCK).items())
        return _with_clock(_dates(path, date, day_first), clock)
    # A plain number is a date only if it has the length of 20200131 to 20200131235959.
    is_compact = isinstance(column.iloc[0], str) and len(first.split(".")[0]) in (8, 10, 12, 14)
    if re.fullmatch(r"[-+]?\d+(\.\d*)?", first) and not is_compact:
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
    stamps = pd.to_datetime(text, format=form, errors="coerce", utc=True)
    if not re.search(_ZONE, "\n".join(text), re.MULTILINE):
        return stamps.dt.tz_localize(None)
    return stamps.where(text.str.contains(_ZONE))


def _dates(path: Path, text: pd.Series, day_first: bool | None) -> pd.Series:
    """Return dates such as 01/02/2020, 01-Feb-2020, Feb 1, 2020 and 2020/2/1.

    Raise FormatError where day and month can be read both ways, and none is chosen.
    """
    index, dates = pd.factorize(text.fillna("? ? ?"))
    first, second, third = (pd.Series(dates).str.split(r"[-/., ]+").str[k] for k in range(3))
    numbers = [pd.to_numeric(part, errors="coerce") for part in (first, second, third)]
    if (numbers[0] > 31).mean() > 0.5:
        year, month, day = numbers[0], second, numbers[2]
    else:
        if numbers[0].isna().all() or numbers[1].isna().all():  # the name of a month
            day_first = numbers[1].isna().all()
        elif day_first is None and max(numbers[0].max(), numbers[1].max()) > 12:
            day_first = numbers[0].max() > 12
        elif day_first is None:
            hint = "Write them with the year first, as in 2020-02-01"
            raise FormatError(path, None, "unambiguous dates", dates[0], hint)
        year, month, day = (
            (numbers[2], second, numbers[0]) if day_first else (numbers[2], first, numbers[1])
        )
    parts = pd.DataFrame({"year": _full_year(year), "month": _months(month), "day": day})
    return pd.Series(pd.to_datetime(parts, errors="coerce").to_numpy()[index], text.index)
