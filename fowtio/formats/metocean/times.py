"""The times of the rows of a metocean record."""

from __future__ import annotations

import re
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.metocean.columns import split_heading
from fowtio.lazy import pd

_DATE_NAMES = r"(time|date)(?! ?zone).*|valid time|datum.*|zeit|zeitstempel|uhrzeit|fecha|dato"
_CLOCK = re.compile(
    r"(?:(1) day, )?(\d\d?)(?:[:h.]?(\d\d)(?::?(\d\d(?:[.,]\d+)?))?|\.0|h)? ?(?:([ap])\.?m\.?)?"
    r" ?([a-z]*)(?:([-+])(\d\d?):?(\d\d)?)?",
    re.IGNORECASE,
)
_MONTHS = (
    *("jan", "f[eé][bv]", "m[aä]?r", "a[pv]r", "ma[yi]", "jui?n"),
    *("jui?l", "aug|ao[uû]", "sep", "o[ck]t", "nov", "d[eé][cz]"),
)
_ZONE = r"(?:Z|[+-]\d\d:?\d\d)$"
_PART = r"\d{1,4}|[^\W\d]{3,}"
_ISO = r"\d{4}-\d\d-\d\d([ T]\d\d:[\d:.]+ ?(Z|[-+][\d:]+)?)?"
_DATE_AND_CLOCK = rf"^((?:{_PART})[-/., ]+(?:{_PART})[-/., ]+\d{{1,4}})[ T,-]*(.*)"
TIME_PARTS = {
    "year": ("year", "yyyy", "yy", "yr", "jahr"),
    "month": ("month", "mm", "mo", "mon", "monat", "m"),
    "day": ("day", "dd", "dy", "tag", "d"),
    "hour": ("hour", "hours", "hh", "hr", "hhmm", "stunde", "heure", "hora", "h"),
    "minute": ("minute", "mn", "min", "mm"),
}


def is_time(heading: str) -> bool:
    """Return whether a heading means a time or date."""
    return bool(re.fullmatch(_DATE_NAMES, split_heading(heading)[0]))


def time_columns(table: pd.DataFrame) -> dict[str, str]:
    """Return the headings of "date", or of "year", "month" and "day", and of "hour" and "minute".

    The column of the hour may have any time of day. The result is empty without a date.
    """
    parts: dict[str, str] = {}
    for part, names in TIME_PARTS.items():  # of MM and mm, the first is the month
        free = (h for h in sorted(table) if h not in parts.values())
        if heading := next((h for h in free if split_heading(h.strip("# "))[0] in names), None):
            parts[part] = heading
    headings = [h for h in table if is_time(h)]
    clocks = [h for h in headings if _CLOCK.fullmatch(str(table[h].iloc[0]))]
    parts = parts | {"hour": clocks[0]} if clocks and "hour" not in parts else parts
    if {"year", "month", "day"} <= set(parts):
        return parts
    date = [h for h in headings if h not in clocks] or headings
    has_clock = date and parts.get("hour", date[0]) != date[0]
    clock: dict[str, str] = {k: parts[k] for k in ("hour", "minute") if has_clock and k in parts}
    return {"date": date[0], **clock} if date else {}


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
    columns = {"date": given} if given else time_columns(table)
    if not columns:
        hint = "Give the column of dates the heading Time"
        raise FormatError(path, None, "a column of time", ", ".join(table), hint)
    cells = {part: table[heading] for part, heading in columns.items()}
    if "date" in cells:
        stamps = _stamps(path, cells["date"], day_first, notes)
    else:
        stamps = _date_of(cells["year"], cells["month"], cells["day"])
    # Dates that have their own time of day need no other.
    if "hour" in cells and (stamps.isna() | (stamps == stamps.dt.normalize())).all():
        stamps = _with_clock(stamps, cells["hour"].astype(str))
        if "minute" in cells:
            stamps += pd.to_timedelta(pd.to_numeric(cells["minute"], errors="coerce"), unit="min")
    return _in_utc(path, stamps, zone)


def _date_of(year: pd.Series, month: pd.Series, day: pd.Series) -> pd.Series:
    """Return the dates of their parts. Years of two digits lie between 1970 and 2069."""
    year, day = (pd.to_numeric(part, errors="coerce") for part in (year, day))
    year = year.where(year > 99, year + np.where(year < 70, 2000, 1900))
    parts = pd.DataFrame({"year": year, "month": _months(month), "day": day})
    return pd.to_datetime(parts, errors="coerce")


def _months(cells: pd.Series) -> pd.Series:
    """Return the numbers of months, or of their names in English, German or French; else NaN."""

    def number(cell: str) -> float:
        named = (k for k, name in enumerate(_MONTHS, start=1) if re.match(name, cell, re.I))
        return next(named, None) or pd.to_numeric(cell, errors="coerce")

    return cells.map({cell: number(str(cell)) for cell in cells.unique()})


def _with_clock(dates: pd.Series, clock: pd.Series) -> pd.Series:
    """Return dates plus their times of day, such as 13:00, 1:00 PM, 13, 1300 or 13:00+01:00."""
    index, texts = pd.factorize(clock.fillna("?"))
    # Among times such as 1300, the number 30 is half past midnight.
    digits = max((len(text) for text in texts if text.isdigit()), default=0)
    padded = (t.zfill(digits + digits % 2) if t.isdigit() else t or "0" for t in texts)
    seconds, offset = np.transpose([_time_of_day(text) for text in padded])
    if np.isfinite(offset).any():  # the times without a zone are then ambiguous
        seconds, dates = seconds - offset, dates.dt.tz_localize(None).dt.tz_localize("UTC")
    return dates + pd.to_timedelta(seconds[index], unit="s")


def _time_of_day(text: str) -> tuple[float, float]:
    """Return the seconds since midnight, and those by which a stated zone is ahead of UTC."""
    if not (match := _CLOCK.fullmatch(text)):
        return np.nan, np.nan
    day, hour, minute, second, half, zone, sign, zone_hour, zone_minute = match.groups("")
    hours = int(hour) % 12 + 12 * (half.lower() == "p") if half else int(hour) + 24 * bool(day)
    seconds = 3600 * hours + 60 * int(minute or 0) + float(second.replace(",", ".") or 0)
    if sign:
        return seconds, int(f"{sign}1") * (3600 * int(zone_hour) + 60 * int(zone_minute or 0))
    return seconds, 0.0 if zone.upper() in ("Z", "UTC", "GMT") else np.nan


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
    utc = local.dt.tz_convert("UTC").dt.tz_localize(None)
    is_plausible = utc.dt.year.between(pd.Timestamp.min.year + 1, pd.Timestamp.max.year - 1)
    return utc.where(is_plausible).to_numpy(dtype="datetime64[ns]")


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
    numbers = [pd.to_numeric(part, errors="coerce") for part in (first, second)]
    if (numbers[0] > 31).mean() > 0.5:
        return pd.Series(_date_of(first, second, third).to_numpy()[index], text.index)
    if numbers[0].isna().all() or numbers[1].isna().all():  # the name of a month
        day_first = numbers[1].isna().all()
    elif day_first is None and max(numbers[0].max(), numbers[1].max()) > 12:
        day_first = numbers[0].max() > 12
    elif day_first is None:
        hint = "Write them with the year first, as in 2020-02-01"
        raise FormatError(path, None, "unambiguous dates", dates[0], hint)
    month, day = (second, first) if day_first else (first, second)
    return pd.Series(_date_of(third, month, day).to_numpy()[index], text.index)
