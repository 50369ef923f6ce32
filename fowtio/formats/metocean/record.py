"""Metocean records, wind and waves over time, from CSV, TSV, blank-separated text, xlsx and netCDF.

Whatever is wrong with a record is counted in a report, and a doubtful value becomes NaN: it is
never used silently.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.csv_file import write_csv
from fowtio.formats.format import Format, span
from fowtio.formats.metocean.columns import (
    HEADINGS,
    QUANTITIES,
    angle_unit,
    direction_sense,
    measurement_height,
    quantities_of,
    split_heading,
)
from fowtio.formats.metocean.table import is_record, record_columns
from fowtio.formats.metocean.times import is_time, time_columns, times
from fowtio.formats.tables.cells import CODES, is_code, is_missing, outlying_codes
from fowtio.formats.units import unit_factor
from fowtio.lazy import pd
from fowtio_model.describe import brief_repr
from fowtio_model.environment.sea import PERIOD_RATIOS

_PLACE = ("latitude", "longitude", "lat", "lon")
_PEAK_DIRECTION = re.compile(r"peak|pdir|dirp|dp|vped|maximum", re.IGNORECASE)
_SAMPLED = ("significant_height", "wind_sea_height", "wind_speed", "peak_period", *PERIOD_RATIOS)
_LONGEST_STEP = 6 * 3600.0  # s; a quantity that is rarer is taken to have gaps, not a step
_POINTS = "N NNE NE ENE E ESE SE SSE S SSW SW WSW W WNW NW NNW"
_COMPASS = {point: 22.5 * k for k, point in enumerate(_POINTS.split())}  # deg
_TITLES = {
    "wind_speed": "wind speed (m/s)",
    "wind_deviation": "standard deviation of wind speed (m/s)",
    "significant_height": "significant wave height (m)",
    "peak_period": "peak period (s)",
    "zero_crossing_period": "zero-up-crossing period (s)",
    "energy_period": "energy period (s)",
    "mean_period": "Tm01 (s)",
    "wind_heading": "wind from direction (deg)",
    "wave_heading": "wave from direction (deg)",
    "wind_sea_height": "wind sea Hs (m)",
    "wind_sea_period": "wind sea Tp (s)",
    "wind_sea_heading": "wind sea from direction (deg)",
    "swell_height": "swell Hs (m)",
    "swell_period": "swell Tp (s)",
    "swell_heading": "swell from direction (deg)",
    "turbulence_intensity": "turbulence intensity (-)",
    "current_speed": "current speed (m/s)",
    "current_heading": "current from direction (deg)",
}


@dataclass(frozen=True, kw_only=True)
class MetoceanReport:
    """Summary of what was read from a metocean record, and of every doubtful value.

    Attributes
    ----------
    columns : tuple of (str, str, str, float)
        Quantity, heading, unit, factor to SI.
    missing, sentinel, out_of_range, unreadable : mapping of int
        Values that became NaN, by quantity; a sentinel is a number such as -999.
    bad_times : int
        Rows dropped because their time cannot be read.
    duplicates : int
        Rows dropped because they repeat another.
    conflicting : int
        Rows dropped because they contradict another of the same time, which became NaN.
    unsorted : int
        Rows that stood before an earlier one.
    step : float
        Most frequent time step [s].
    notes : tuple of str
        What was assumed.
    unused : tuple of str
        Headings of the columns that were not recognised.
    """

    rows: int
    columns: tuple[tuple[str, str, str, float], ...]
    missing: Mapping[str, int]
    sentinel: Mapping[str, int]
    out_of_range: Mapping[str, int]
    unreadable: Mapping[str, int]
    bad_times: int
    duplicates: int
    conflicting: int
    unsorted: int
    step: float
    gaps: int
    missing_steps: int
    notes: tuple[str, ...] = ()
    unused: tuple[str, ...] = ()

    @property
    def clean(self) -> bool:
        """Whether nothing at all was wrong."""
        counts = (self.bad_times, self.duplicates, self.conflicting, self.unsorted, self.gaps)
        return not any(counts) and not any(
            n
            for m in (self.missing, self.sentinel, self.out_of_range, self.unreadable)
            for n in m.values()
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class Metocean:
    """A metocean record.

    Attributes
    ----------
    time : (n,) array of datetime64
        UTC, ascending.
    values : mapping of (n,) array
        By quantity, SI, NaN where doubtful: wind_speed, wind_deviation [m/s], significant_height
        [m], peak_period, zero_crossing_period, energy_period, mean_period (Tm01) [s], wind_heading,
        wave_heading [rad] of propagation, 0 along +x, counter-clockwise, in [0, 2π). Likewise
        height, period (Tp) and heading after wind_sea_ and swell_, current_speed, current_heading,
        and turbulence_intensity [-].
    reading : tuple of (str, str)
        How a table was understood: its sheet, columns and rows.
    omissions : tuple of str
        Sheets and rows that look like data but are not read, and data that look like codes.
    """

    time: np.ndarray
    values: Mapping[str, np.ndarray]
    report: MetoceanReport
    source: str = ""
    reading: tuple[tuple[str, str], ...] = ()
    omissions: tuple[str, ...] = ()

    __repr__ = brief_repr

    def __getitem__(self, quantity: str) -> np.ndarray:
        """Return one quantity; raise FormatError naming those there are."""
        if quantity not in self.values:
            raise FormatError(
                self.source, expected=f"a column of {quantity}", found=", ".join(self.values)
            )
        return self.values[quantity]

    def column_name(self, quantity: str) -> str:
        """Return the heading of the column of a quantity, empty without one."""
        return next((column[1] for column in self.report.columns if column[0] == quantity), "")

    def complete(self, *quantities: str) -> np.ndarray:
        """Return the values at the times at which none of the quantities is missing.

        Parameters
        ----------
        *quantities : str
            Names such as "wind_speed"; by default all quantities of the record.

        Returns
        -------
        (times, quantities) array
            In SI units, with the columns in the order of the names.
        """
        names = quantities or tuple(self.values)
        table = np.stack([self[name] for name in names], axis=1)
        return table[np.isfinite(table).all(axis=1)]


@dataclass
class _Count:
    """Which rows are wrong, by quantity."""

    missing: dict[str, np.ndarray] = field(default_factory=dict)
    sentinel: dict[str, np.ndarray] = field(default_factory=dict)
    out_of_range: dict[str, np.ndarray] = field(default_factory=dict)
    unreadable: dict[str, np.ndarray] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)


def read_metocean(
    path: str | Path,
    *,
    columns: Mapping[str, str] | None = None,
    units: Mapping[str, str] | None = None,
    direction: str | None = None,
    x_bearing: float = 90.0,
    wind_height: float = 100.0,
    time_zone: str = "UTC",
    day_first: bool | None = None,
    sentinels: tuple[float, ...] = CODES,
    needs_time: bool = True,
) -> Metocean:
    """Return a metocean record with a report of everything doubtful in it.

    Parameters
    ----------
    path : path
        CSV, TSV or blank-separated text, xlsx or netCDF.
    columns : mapping of str, optional
        Heading by quantity ("wind_speed", ...) and of "time". Default: found by common names.
    units : mapping of str, optional
        Unit by quantity. Default: that in brackets in the heading (netCDF: the attribute), else SI
        and degrees.
    direction : str, optional
        "from" or "to", the meaning of directions in the file. Default: as headings say, else
        "from" for wind and waves and "to" for a current, with a note.
    x_bearing : float
        Compass bearing of the +x axis [deg, clockwise from north]; 90 puts x to the east, y to the
        north.
    wind_height : float
        If the file has wind at several heights, the one nearest to this height [m] is read.
    time_zone : str
        Time zone of the times that do not state one.
    day_first : bool, optional
        Whether 01/02/2020 is 1 February; needed only where both readings are possible.
    sentinels : tuple of float
        Numbers that stand for missing values where they cannot be true.
    needs_time : bool
        If false, a table without times is read too. Its rows get consecutive hours from 1970, and
        the `step` of its report is zero.

    Raises
    ------
    FormatError
        No column of time or of any quantity, two columns for one quantity, an unknown unit,
        unreadable times.
    """
    path = Path(path)
    table, attributes, source = record_columns(path)
    given_headings = dict(columns or {})
    time_headings = set() if "time" in given_headings else set(time_columns(table).values())
    faults = _Count(notes=source.notes() if source else [])
    if "wind_speed" not in given_headings:
        table = _wind_of_components(path, table, attributes, wind_height, faults.notes)
    names = _headings_by_quantity(
        path,
        [h for h in table if h not in time_headings],
        given_headings,
        wind_height,
        faults.notes,
    )
    has_time = needs_time or "time" in given_headings or time_headings
    time = np.arange(len(table)).astype("datetime64[h]").astype("datetime64[ns]")
    if has_time:
        time = times(path, table, given_headings.get("time"), time_zone, day_first, faults.notes)

    # Convert each column to SI, with NaN for doubtful values.
    values, column_report, doubts = {}, [], source.omissions() if source else []
    for quantity, heading in names.items():
        stated_unit = (units or {}).get(quantity) or attributes.get(heading, "")
        column = table[heading]
        if quantity == "turbulence_intensity":
            stated_unit = _intensity_unit(column, stated_unit or split_heading(heading)[1], faults)
        unit, factor = _unit(path, quantity, heading, stated_unit)
        raw = _numbers(column, quantity, faults)
        believable = _believable(raw, factor, quantity, sentinels, faults)
        if source and source.stated_codes:
            faults.sentinel[quantity] |= (is_stated := is_code(raw, source.stated_codes))
            faults.out_of_range[quantity] &= ~is_stated
            believable[is_stated] = np.nan
        # Within the plausible range, a code may be a true value. So may any bearing.
        kept = outlying_codes(raw, sentinels) & np.isfinite(believable)
        if kept.any() and quantity not in HEADINGS:
            doubts.append(
                f"{raw[kept][0]:g} under {heading} is used as a true value in"
                f" {_count(kept.sum(), 'row')}. If it stands for a missing one, empty these cells"
            )
        # A buoy has the columns of sensors that it lacks.
        if np.all(faults.missing[quantity] | faults.sentinel[quantity]):
            faults.notes.append(f"{heading}: left out, because all its values are missing")
            continue
        values[quantity] = believable
        column_report.append((quantity, heading, unit, factor))
    if not values:
        raise FormatError(path, expected="values", found=f"none in {', '.join(names.values())}")

    # Compass bearings become directions of propagation, counter-clockwise from +x.
    for quantity in HEADINGS:
        if quantity in values:
            heading = names[quantity]
            sense = (
                direction
                or direction_sense(f"column {heading}")  # only in words; "mwd" is a convention
                or direction_sense(attributes.get(heading, ""))
                or direction_sense(heading)
                or _assumed_sense(quantity, heading, faults.notes)
            )
            bearing = np.degrees(values[quantity]) + (0.0 if sense == "to" else 180.0)
            values[quantity] = np.radians((x_bearing - bearing) % 360)

    record = _ordered(path, time, values, tuple(column_report), faults)
    # Report the columns that were not recognised, apart from latitude and longitude.
    taken = {*time_headings, *given_headings.values()}
    unknown = (h for h in table if h and h not in taken and not is_time(h) and not quantities_of(h))
    unused = tuple(h for h in unknown if split_heading(h)[0] not in _PLACE)
    step = record.report.step if has_time else 0.0
    record = replace(
        record,
        report=replace(record.report, unused=unused, step=step),
        omissions=tuple(f"{path.name}: {text}" for text in doubts),
    )
    if source is None:
        return record
    meanings = dict.fromkeys(taken, "time") | {h: QUANTITIES[q].what for q, h, *_ in column_report}
    components = {h: "wind" for h in source.headings if h and h not in table}
    reading = source.describe(
        {
            source.headings.index(h): meaning
            for h, meaning in (meanings | components).items()
            if h in source.headings
        },
        len(record.time),
    )
    return replace(record, reading=tuple(reading))


def _assumed_sense(quantity: str, heading: str, notes: list[str]) -> str:
    """Return the usual sense, "to" or "from", of a column of directions, and add it to `notes`."""
    if quantity == "current_heading":
        notes.append(f"{heading}: taken as the direction it goes to")
        return "to"
    notes.append(
        f"{heading}: taken as the direction it comes from; otherwise write 'to' in the heading"
    )
    return "from"


# --- columns --------------------------------------------------------------------------------------


def _wind_of_components(
    path: Path, table: pd.DataFrame, attributes: dict[str, str], height: float, notes: list[str]
) -> pd.DataFrame:
    """Replace eastward and northward wind (u10, v10, ...) by speed and direction near a height.

    `attributes` has the units by heading. The choice is appended to `notes`.
    """
    by_name = {split_heading(heading)[0]: heading for heading in table}
    # The heights, as texts such as "10", that have both components.
    levels = [n[1:] for n in by_name if re.fullmatch(r"u\d+", n) and f"v{n[1:]}" in by_name]
    if not levels:
        return table
    level = min(levels, key=lambda z: abs(int(z) - height))
    uv_headings = by_name[f"u{level}"], by_name[f"v{level}"]
    components = []
    for heading in uv_headings:
        component = pd.to_numeric(table[heading], errors="coerce").to_numpy(dtype=float)
        _, to_si = _unit(path, "wind_speed", heading, attributes.get(heading, ""))
        components.append(component * to_si)
    east, north = components

    speed = np.hypot(east, north)
    # An implausible speed, as from a code for missing values, gives no direction.
    bearing = np.where(speed <= QUANTITIES["wind_speed"].high, np.arctan2(east, north), np.nan)
    notes.append(f"{' and '.join(uv_headings)}: taken as the eastward and northward wind")
    derived = {f"wind speed at {level} m": speed, "wind to direction (rad)": bearing}
    return table.drop(columns=[by_name[c + h] for c in "uv" for h in levels]).assign(**derived)


def _headings_by_quantity(
    path: Path, headings: list[str], given: dict[str, str], wind_height: float, notes: list[str]
) -> dict[str, str]:
    """Return the heading of each quantity: the one `given` by the user, or else a matching one.

    A choice among several columns, such as by `wind_height` [m], is appended to `notes`.
    """
    chosen = {}
    for quantity, heading in given.items():
        if quantity not in (*QUANTITIES, "time"):
            raise FormatError(path, expected=f"quantities {', '.join(QUANTITIES)}", found=quantity)
        if heading not in headings:
            raise FormatError(
                path, expected=f"a column {heading!r} for {quantity}", found=", ".join(headings)
            )

    for quantity in QUANTITIES:
        if quantity in given:
            chosen[quantity] = given[quantity]
            continue
        matching = [h for h in headings if quantity in quantities_of(h) and h not in given.values()]
        # Headings that can mean only this quantity are preferred.
        matching = [h for h in matching if len(quantities_of(h)) == 1] or matching
        if len(matching) > 1:
            candidates = ", ".join(matching)
            matching = _preferred(quantity, matching, wind_height)
            notes.append(
                f"{matching[0]}: taken as the {QUANTITIES[quantity].what}, of {candidates}"
            )
        if len(matching) > 1:
            raise FormatError(
                path,
                expected=f"one column of {QUANTITIES[quantity].what}",
                found=", ".join(matching),
                hint="Keep one, and remove or rename the others",
            )
        if matching and matching[0] not in chosen.values():
            chosen[quantity] = matching[0]
    if not chosen:
        raise FormatError(
            path,
            expected="columns of wind or waves",
            found=", ".join(headings),
            hint="Give them headings such as Wind speed, Hs and Tp",
        )
    return chosen


def _preferred(quantity: str, headings: list[str], wind_height: float) -> list[str]:
    """Return the best of several headings of a quantity.

    Wind is taken nearest to `wind_height` [m], a current nearest to the surface, and a mean
    direction in preference to a peak direction.
    """
    levels = {h: z for h in headings if (z := measurement_height(h)) is not None}
    if len(levels) > 1 and quantity.startswith(("wind", "turbulence", "current")):
        target = 0.0 if quantity.startswith("current") else wind_height
        nearest = min(levels.values(), key=lambda z: abs(z - target))
        return [heading for heading, z in levels.items() if z == nearest]
    means = [heading for heading in headings if not _PEAK_DIRECTION.search(heading)]
    return means if means and quantity in HEADINGS else headings


def _unit(path: Path, quantity: str, heading: str, stated_unit: str) -> tuple[str, float]:
    """Return the unit of a column and its factor to SI.

    The unit is `stated_unit`, or else that in the heading, or else SI (degrees for directions).
    """
    si_unit = QUANTITIES[quantity].unit
    unit = stated_unit or split_heading(heading)[1]
    unit = angle_unit(unit) if quantity in HEADINGS else unit.lower().strip()
    if unit in ("", "-", "1"):
        unit = "deg" if quantity in HEADINGS else si_unit
    if (factor := unit_factor(unit, si_unit)) is None:
        expected = f"a unit of the {QUANTITIES[quantity].what} {heading!r}, such as {si_unit}"
        raise FormatError(path, None, expected, unit, "Write it in brackets after the heading")
    return unit, factor


def _intensity_unit(column: pd.Series, unit: str, faults: _Count) -> str:
    """Return the unit of a turbulence intensity, which may be in per cent."""
    if not unit and pd.to_numeric(column, errors="coerce").median() > 1:
        faults.notes.append(f"{column.name}: taken as per cent")
        return "%"
    return unit


def _numbers(column: pd.Series, quantity: str, faults: _Count) -> np.ndarray:
    """Return a column as numbers, with NaN for cells that hold no number.

    The masks of the missing and of the unreadable cells are stored in `faults`.
    """
    try:  # three times as fast for a column without gaps
        values = column.to_numpy(dtype=float)
    except ValueError:
        values = pd.to_numeric(column, errors="coerce").to_numpy(dtype=float)
        if quantity in HEADINGS:
            points = column.str.upper().map(_COMPASS).to_numpy(dtype=float)
            values = np.where(np.isnan(points), values, points)
    bad = ~np.isfinite(values)
    missing = bad.copy()
    missing[bad] = [is_missing(str(cell)) for cell in column[bad]]
    faults.missing[quantity] = missing
    faults.unreadable[quantity] = bad & ~missing
    return np.where(bad, np.nan, values)


def _believable(
    raw: np.ndarray, factor: float, quantity: str, sentinels: tuple[float, ...], faults: _Count
) -> np.ndarray:
    """Return `raw` times its SI `factor`, with NaN outside the quantity's plausible range.

    The masks of the rejected rows are stored in `faults`, separately for `sentinels`, the codes for
    missing values.
    """
    limits = QUANTITIES[quantity]
    values = raw * factor
    outside = (values < limits.low) | (values > limits.high)
    is_sentinel = is_code(raw, sentinels)
    outside |= outlying_codes(raw, sentinels) & (raw < 0)  # no compass shows −99°
    faults.sentinel[quantity] = outside & is_sentinel
    faults.out_of_range[quantity] = outside & ~is_sentinel
    return np.where(outside, np.nan, values)


# --- order ----------------------------------------------------------------------------------------


def _sampling_step(seconds: pd.Index) -> float:
    """Return the median time step [s], or zero if the sampling is irregular or too sparse."""
    if len(seconds) < 2:
        return 0.0
    intervals = np.diff(seconds)
    step = float(np.median(intervals))
    regular = np.isclose(intervals, step, rtol=0.1).mean() >= 0.75
    return step if regular and step <= _LONGEST_STEP else 0.0


def _at_common_step(
    time: np.ndarray, values: dict[str, np.ndarray], notes: list[str]
) -> tuple[np.ndarray, dict[str, np.ndarray]]:
    """Return the mask of the rows to keep and the values, for quantities of different time steps.

    The quantity with the longest step gives the times. A value that is missing there is taken from
    the nearest row within half a step, because a buoy may report the parts of one sea state in
    adjacent rows. The number of dropped rows is appended to `notes`.
    """
    seconds = (time - np.datetime64("1970")) / np.timedelta64(1, "s")
    # Each quantity as a series over time, without NaN and with each time once.
    valid = {q: pd.Series(v, seconds).dropna().groupby(level=0).first() for q, v in values.items()}
    all_steps = {q: _sampling_step(valid[q].index) for q in _SAMPLED if q in valid}
    steps = {q: step for q, step in all_steps.items() if step}  # only the regular ones [s]
    everything = np.full(len(time), True)
    if not steps:
        return everything, values
    rarest = max(steps, key=steps.__getitem__)

    def nearest(quantity: str, fraction: float) -> np.ndarray:
        """Return for each row the nearest valid value within a fraction of the longest step."""
        reach = fraction * steps[rarest]
        return valid[quantity].reindex(seconds, method="nearest", tolerance=reach).to_numpy()

    # Drop the rows that lie between two samples of the rarest quantity. A row at a whole step from
    # the nearest sample stays, because its value is really missing.
    between = np.isnan(values[rarest]) & np.isfinite(nearest(rarest, fraction=0.9))
    if not between.any():
        return everything, values
    notes.append(
        f"{between.sum()} rows are left out, because the {QUANTITIES[rarest].what} is given only"
        f" every {steps[rarest] / 60:g} minutes"
    )
    return ~between, {
        q: np.where(np.isnan(v), nearest(q, fraction=0.5), v) for q, v in values.items()
    }


def _ordered(
    path: Path,
    time: np.ndarray,
    values: dict[str, np.ndarray],
    columns: tuple[tuple[str, str, str, float], ...],
    faults: _Count,
) -> Metocean:
    """Return the record sorted by time, each time once, with its report.

    `columns` has the quantity, heading, unit and SI factor of each column. For each kind of fault
    in `_WRONG`, `faults` has the masks of the faulty rows by quantity; it also collects the notes.
    """
    bad_time = np.isnat(time)
    if bad_time.all():
        raise FormatError(
            path, expected="times that can be read", found="none in the column of time"
        )
    kept, values = _at_common_step(time, values, faults.notes)
    # A fault counts only if its row is kept and no adjacent row has supplied the value.
    fault_counts: dict[str, Any] = {}
    for kind in _WRONG:
        masks = getattr(faults, kind)
        fault_counts[kind] = {
            quantity: int(np.sum(masks[quantity] & kept & np.isnan(column)))
            for quantity, column in values.items()
        }

    time = time[kept & ~bad_time]
    values = {k: v[kept & ~bad_time] for k, v in values.items()}
    unsorted = int(np.sum(np.diff(time) < np.timedelta64(0, "s")))
    order = np.argsort(time, kind="stable")
    time, values = time[order], {k: v[order] for k, v in values.items()}
    time, values, duplicates, conflicting = _merge_equal_times(time, values)

    step, gap_lengths = _step_and_gaps(time)
    report = MetoceanReport(
        rows=len(bad_time),
        columns=columns,
        **fault_counts,
        bad_times=int(bad_time.sum()),
        duplicates=duplicates,
        conflicting=conflicting,
        unsorted=unsorted,
        step=step,
        gaps=len(gap_lengths),
        missing_steps=int(gap_lengths.sum()),
        notes=tuple(faults.notes),
    )
    for array in (time, *values.values()):
        array.setflags(write=False)
    return Metocean(time=time, values=values, report=report, source=str(path))


def _step_and_gaps(time: np.ndarray) -> tuple[float, np.ndarray]:
    """Return the median step [s] of ascending times, and the number of steps lost in each gap."""
    # A gap is an interval in which at least one regular step is skipped.
    seconds = np.diff(time) / np.timedelta64(1, "s")
    step = float(np.median(seconds)) if len(seconds) else 0.0
    skipped_steps = np.round(seconds / step).astype(int) - 1 if step > 0 else np.zeros(0, dtype=int)
    return step, skipped_steps[skipped_steps > 0]


def _merge_equal_times(
    time: np.ndarray, values: dict[str, np.ndarray]
) -> tuple[np.ndarray, dict[str, np.ndarray], int, int]:
    """Return unique times, their values, and the numbers of duplicate and conflicting rows.

    A quantity is NaN at a time whose rows disagree on it. Each row after the first of its time
    counts as conflicting if any quantity disagrees at that time, and otherwise as a duplicate.
    """
    unique, first, inverse, row_counts = np.unique(
        time, return_index=True, return_inverse=True, return_counts=True
    )
    if len(unique) == len(time):
        return time, values, 0, 0
    table = np.stack([*values.values()], axis=1)
    reference = table[first][inverse]  # for each row, the first row of the same time
    differs = ~((table == reference) | (np.isnan(table) & np.isnan(reference)))
    # `clash` (unique times, quantities) is true where any row of that time differs.
    clash = np.zeros((len(unique), table.shape[1]), dtype=bool)
    np.logical_or.at(clash, inverse, differs)
    merged = np.where(clash, np.nan, table[first])
    conflicting = int((row_counts[clash.any(axis=1)] - 1).sum())
    return (
        unique,
        dict(zip(values, merged.T.copy(), strict=True)),
        len(time) - len(unique) - conflicting,
        conflicting,
    )


def write_metocean(record: Metocean, path: str | Path) -> Path:
    """Write a metocean record as CSV: UTC, SI, ascending, each time once, missing values empty.

    Directions are written as compass bearings that wind and waves come from, with the +x axis
    towards the east. Numbers are written in full, so that reading restores them.
    """
    table = pd.DataFrame({name: record[name] for name in _TITLES if name in record.values})
    for name in table.columns.intersection(HEADINGS):
        table[name] = (90.0 - np.degrees(table[name]) - 180.0) % 360.0
    table.insert(0, "time (UTC)", np.datetime_as_string(record.time, unit="s", timezone="UTC"))
    titles = dict(_TITLES)
    if height := measurement_height(record.column_name("wind_speed")):
        titles["wind_speed"] = f"wind speed at {height:g} m (m/s)"
    elif "hub" in record.column_name("wind_speed").lower():
        titles["wind_speed"] = "hub wind speed (m/s)"
    return write_csv(table.rename(columns=titles), path)


def _describe(record: Metocean) -> list[tuple[str, str]]:
    """Return labels and texts on the times, the range of each quantity, and the assumptions."""
    report = record.report
    first, last = (_day(t) for t in record.time[[0, -1]])
    rows = [
        ("time", f"{first} to {last} UTC"),
        *record.reading,
        ("rows", f"{report.rows} read, {len(record.time)} kept, one every {report.step:.10g} s"),
    ]
    for quantity, heading, unit, factor in report.columns:
        shown_unit, scale = (
            ("deg", 180 / np.pi) if quantity in HEADINGS else (QUANTITIES[quantity].unit, 1.0)
        )
        column = f"column {heading!r}, {unit}" + (
            "" if factor == 1 or quantity in HEADINGS else f" x {factor:.6g}"
        )
        values = span(record.values[quantity], shown_unit, scale)
        rows.append(
            (
                quantity.replace("_", " "),
                f"{values}, {np.isfinite(record.values[quantity]).sum()} values ({column})",
            )
        )
    headings = [q for q in HEADINGS if q in record.values]
    if headings:
        rows.append(("directions", "of propagation, 0 towards +x (east), counter-clockwise"))
    return rows + [("assumed", note) for note in report.notes]


_WRONG = {
    "missing": "blank or marked as missing",
    "sentinel": "a number that stands for a missing one (such as -999)",
    "out_of_range": "beyond belief",
    "unreadable": "no number",
}


def metocean_problems(record: Metocean) -> list[str]:
    """Return everything that is wrong with a record, with counts."""
    report = record.report
    problems = list(record.omissions)
    for quantity, *_ in report.columns:
        name, spec = quantity.replace("_", " "), QUANTITIES[quantity]
        # For each kind of fault, such as `sentinel`, the report counts the values by quantity.
        for fault, text in _WRONG.items():
            number = getattr(report, fault)[quantity]
            limits = (
                f", outside {spec.low:g} to {spec.high:g} {spec.unit}"
                if fault == "out_of_range"
                else ""
            )
            if number:
                problems.append(
                    f"{name}, {_count(number, 'value')}: {text}{limits}; taken as missing"
                )
        empty = np.flatnonzero(np.isnan(record.values[quantity]))
        if len(empty):
            problems.append(
                f"{name}: missing at {_count(len(empty), 'time')}, first"
                f" {_day(record.time[empty[0]])}"
            )

    rows = {
        "without a time that can be read; left out": report.bad_times,
        "repeating another; left out": report.duplicates,
        "contradicting another of the same time; the value is taken as missing": report.conflicting,
        "out of chronological order; sorted": report.unsorted,
    }
    problems += [f"{_count(n, 'row')} {text}" for text, n in rows.items() if n]
    if report.gaps:
        steps = np.diff(record.time)
        longest = ", ".join(
            f"{_day(record.time[k])} to {_day(record.time[k + 1])}"
            for k in np.argsort(-steps)[: min(3, report.gaps)]
        )
        problems.append(
            f"{_count(report.gaps, 'gap')}, {_count(report.missing_steps, 'step')} missing;"
            f" the longest: {longest}"
        )
    return problems


def _count(number: int, what: str) -> str:
    return f"{number} {what}" if number == 1 else f"{number} {what}s"


def _day(time: np.datetime64) -> str:
    return str(np.datetime_as_string(time, unit="m")).replace("T", " ")


METOCEAN = Format(
    name="Metocean record (CSV, TSV, text, xlsx, netCDF)",
    recognises=is_record,
    read=read_metocean,
    describe=_describe,
    problems=metocean_problems,
)
