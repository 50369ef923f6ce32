"""The rows of a hindcast record as load cases."""

from __future__ import annotations

import calendar
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np
import scipy

from fowtio.alerts import INFO, WARNING, Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.errors import FormatError
from fowtio.formats.metocean.columns import measurement_height
from fowtio.formats.metocean.record import Metocean, read_metocean
from fowtio.formats.tables.cells import REMARKS
from fowtio.lifetime.contours.periods import assumed_period_alert, with_peak_periods
from fowtio.lifetime.contours.record_fit import MAX_INCOMPLETE, describe_report
from fowtio.lifetime.hindcast.plausibility import doubtful_values, hindcast_alert, storms_in_gaps
from fowtio.lifetime.interpolation.population import Population, population
from fowtio.lifetime.load_cases import signed_angle
from fowtio.lifetime.site import Site
from fowtio.study.load_case_table import MIN_COVERAGE, Conditions
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.describe import brief_repr
from fowtio_model.environment.current import Current
from fowtio_model.environment.metocean.assumed import WIND_SEA_PERIOD, paired_wind
from fowtio_model.environment.metocean.contours import wind_factor
from fowtio_model.environment.metocean.joint_distribution import PERIOD, WIND, variable_from_normal
from fowtio_model.environment.sea import SeaState
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.aero.aerodynamics import Parked

CALM = 1.0  # m/s; slower wind has 1 % of the dynamic pressure at rated wind speed, and is left out
MAX_SEASONAL = 0.25  # deviation of a month's fraction; a further half year gives 0.33
MAX_STEP = 24.0  # h, about the duration of a storm
MAX_MISMATCH = 0.1  # between the total Hs and that of wind sea and swell together
_NEIGHBOURS = 11  # intervals whose median is the time step of a row; up to five may be gaps
_PARTITIONS = ("wind_sea", "swell")
_PARTS = ("height", "period")
_PAIRED_WIND = Alert(
    severity=WARNING,
    code="assumed_wind",
    message="The fatigue damage and the long-term extremes lack high seas at rated wind speed or"
    " in a calm, because the record has no wind. Each row gets the wind speed of the Weibull"
    " distribution that is exceeded as often as its Hs.",
    remedy="Add severe sea states as a second --cases, or use a record with wind.",
)


@dataclass(frozen=True, eq=False, kw_only=True)
class Hindcast:
    """The n complete rows of a record, each with k simultaneous seas, in SI units.

    Headings are directions of propagation in the floater's axes [rad].

    Attributes
    ----------
    time : (n,) array of datetime64
    years : float
        The time that the rows cover, without gaps.
    hours : (n,) array
        Per year, in proportion to the time step at each row.
    wind_speed, wind_heading : (n,) array
        At hub height.
    turbulence : (n,) array, str or float
        Intensity of every row, or as in `LoadCase` for all.
    height, period, heading : (n, k) array
        Hs, Tp and heading of the total sea, or of wind sea and swell.
    current, current_heading : (n,) array
        At the surface.
    has_current : bool
        Whether the record has a current; otherwise that of the deck applies.
    assumed : tuple of str
        Those of wind_speed and peak_period that the record lacks.
    design_cases : tuple of LoadCase
        Load cases without hours, such as storms, which are solved beside the rows.
    alerts : tuple of Alert
        What was assumed, and what was wrong with the record.
    """

    path: Path
    conditions: Conditions
    time: np.ndarray
    years: float
    hours: np.ndarray
    wind_speed: np.ndarray
    wind_heading: np.ndarray
    turbulence: np.ndarray | str | float
    height: np.ndarray
    period: np.ndarray
    heading: np.ndarray
    current: np.ndarray
    current_heading: np.ndarray
    has_current: bool = False
    assumed: tuple[str, ...] = ()
    design_cases: tuple[LoadCase, ...] = ()
    alerts: tuple[Alert, ...] = ()

    __repr__ = brief_repr

    def __len__(self) -> int:
        return len(self.time)

    @cached_property
    def total_height(self) -> np.ndarray:
        """Hs (n,) of all seas together."""
        return np.linalg.norm(self.height, axis=1)

    def dominant(self, values: np.ndarray) -> np.ndarray:
        """Return the values (n,) of the highest sea of each row among those (n, k) of all seas."""
        return values[np.arange(len(self)), self.height.argmax(axis=1)]

    def case(self, row: int) -> LoadCase:
        """Return a row as a load case for fatigue, named by its time."""
        recorded = zip(self.height[row], self.period[row], self.heading[row], strict=True)
        seas = [
            SeaState(significant_height=float(hs), peak_period=float(tp), heading=float(heading))
            for hs, tp, heading in recorded
            if hs > 0
        ]
        if not seas:
            seas = [SeaState(kind="still")]
        speed = float(self.wind_speed[row]) if self.wind_speed[row] >= CALM else 0.0
        turbulence = self.turbulence
        if isinstance(turbulence, np.ndarray):
            turbulence = float(turbulence[row])
        current = Current(
            sub_surface=float(self.current[row]),
            sub_surface_heading=float(self.current_heading[row]),
        )
        return LoadCase(
            name=str(np.datetime_as_string(self.time[row], "m")).replace(":", ""),
            wind_speed=speed,
            turbulence=turbulence if speed and turbulence else None,
            sea=seas[0],
            more_seas=tuple(seas[1:]),
            parked=Parked(idling=True) if speed and self.conditions.idles(speed) else None,
            current=current if self.has_current else None,
            wind_heading=float(self.wind_heading[row]) if speed else 0.0,
            hours=float(self.hours[row]),
            safety=0.0,
        )

    def population(self) -> Population:
        """Return the rows of the record as points between which the loads can be interpolated."""
        speed = np.where(self.wind_speed >= CALM, self.wind_speed, 0.0)
        # Turbulence that is given for all rows follows from the speed, so it adds no coordinate.
        sigma = speed * (self.turbulence if isinstance(self.turbulence, np.ndarray) else 0.0)
        at_rest = self.conditions.idles(speed) | (speed == 0)
        wind = speed, sigma, self.wind_heading, at_rest
        seas = self.height, self.period, self.heading
        current = self.current * np.exp(1j * self.current_heading)  # the vector as x + i y
        return population(self.case, self.hours, seas, wind, current)

    def cases(self) -> list[LoadCase]:
        """Return all rows as load cases."""
        return [self.case(row) for row in range(len(self))]


def read_hindcast(
    path: str | Path, hub_height: float, conditions: Conditions | None = None
) -> Hindcast:
    """Read a metocean record for a turbine with a hub height [m].

    Raises
    ------
    FormatError
        The file is no record, lacks a wave height, has no wind although `conditions` have none, or
        has fewer than two complete rows.

    Examples
    --------
    >>> from fowtio.lifetime.hindcast.record import read_hindcast
    >>> record = read_hindcast("hindcast.csv", hub_height=90.0)  # doctest: +SKIP
    """
    conditions = conditions or Conditions()
    wind_height = conditions.wind_height or hub_height
    record = read_metocean(path, x_bearing=conditions.x_bearing, wind_height=wind_height)
    alerts = [hindcast_alert(f"{Path(path).name}: {note}.") for note in record.report.notes]
    alerts += [hindcast_alert(f"{text}.", severity=WARNING) for text in record.omissions]
    alerts += [*_column_alerts(record, conditions), *doubtful_values(record)]

    # Extract waves, wind and current. The helpers append their assumptions to `alerts`.
    height, period, sea_headings = _seas(record, alerts)
    speed, turbulence = _wind(record, height, hub_height, conditions, alerts)
    wind_heading, heading = _headings(record, height, sea_headings, conditions, alerts)
    current, current_heading = _current(record, wind_heading, alerts)

    # Keep the complete rows. A calm or an absent sea needs no direction and no period.
    arrays = {
        "wind_speed": speed,
        "wind_heading": np.where(speed < CALM, 0.0, signed_angle(wind_heading)),
        "height": height,
        "period": np.where(height == 0, 1.0, period),
        "heading": np.where(height == 0, 0.0, signed_angle(heading)),
        "current": current,
        "current_heading": signed_angle(current_heading),
    }
    turbulence_column = [turbulence] if isinstance(turbulence, np.ndarray) else []
    complete = np.isfinite(np.column_stack([*arrays.values(), *turbulence_column])).all(axis=1)
    if complete.sum() < 2:
        row_count = f"{complete.sum()} ({describe_report(record.report)})"
        raise FormatError(path, expected="two complete rows or more", found=row_count)

    steps = _time_steps(record.time)
    covered_hours = steps[complete].sum()
    duration = (record.time[-1] - record.time[0]) / np.timedelta64(1, "h") + steps[-1]
    annual_hours = _annual_hours(covered_hours, duration)
    alerts += [
        *_completeness_alerts(record, steps, complete, covered_hours / duration),
        *_season_alerts(record, steps * complete),
    ]
    alerts += storms_in_gaps(record, height, steps, complete)
    assumed = [] if WIND in record.values else [WIND]
    if not any(name.endswith("_period") for name in record.values):
        assumed.append(PERIOD)
    columns: dict[str, Any] = {name: values[complete] for name, values in arrays.items()}
    return Hindcast(
        path=Path(path),
        conditions=conditions,
        time=record.time[complete],
        years=covered_hours / HOURS_PER_YEAR,
        hours=steps[complete] * annual_hours / covered_hours,
        has_current="current_speed" in record.values,
        turbulence=turbulence[complete] if isinstance(turbulence, np.ndarray) else turbulence,
        assumed=tuple(assumed),
        alerts=tuple(alerts),
        **columns,
    )


def _current(
    record: Metocean, wind_heading: np.ndarray, alerts: list[Alert]
) -> tuple[np.ndarray, np.ndarray]:
    """Return the speed [m/s] and heading [rad] of the current in each row, or zeros without one.

    Assumptions are appended to `alerts`.
    """
    current = record.values.get("current_speed", np.zeros(len(record.time)))
    if current.any() and "current_heading" not in record.values:
        alerts.append(
            hindcast_alert("The record has no current direction; that of the wind is taken.")
        )
    current_heading = np.where(
        current == 0, 0.0, record.values.get("current_heading", wind_heading)
    )
    return current, current_heading


def _annual_hours(covered_hours: float, duration: float) -> float:
    """Return the hours per year that a record stands for.

    Its complete rows cover `covered_hours` of its `duration` [h]. If they cover enough of a year,
    the gaps get the climate of the rest. A record of less than a year is not extrapolated.
    """
    if covered_hours >= MIN_COVERAGE * HOURS_PER_YEAR:
        return min(duration, HOURS_PER_YEAR)
    return covered_hours


def _column_alerts(record: Metocean, conditions: Conditions) -> Iterator[Alert]:
    """Say how the columns were read, and which columns and options have no effect."""
    values, columns = record.values, record.report.columns
    readings = (f"{name!r} as {q.replace('_', ' ')} [{unit}]" for q, name, unit, _ in columns)
    yield hindcast_alert(f"The columns are read as follows: {', '.join(readings)}.")
    if unused := [name for name in record.report.unused if not REMARKS.fullmatch(name)]:
        text = f"These columns are not recognised and have no effect: {', '.join(unused)}."
        remedy = "If they describe wind, waves or current, the loads lack them: rename them."
        yield hindcast_alert(text, remedy, WARNING)
    for option, setting, quantities in (
        ("--wind-speed", conditions.wind_speed, {"wind_speed"}),
        ("--weibull", conditions.weibull, {"wind_speed"}),
        ("--turbulence", conditions.turbulence, {"turbulence_intensity", "wind_deviation"}),
    ):
        if setting is not None and quantities & set(values):
            yield hindcast_alert(f"{option} has no effect, because the record has its own.")


def _seas(record: Metocean, alerts: list[Alert]) -> tuple[np.ndarray, np.ndarray, list]:
    """Return wind sea and swell if the record has both, or else its total sea.

    The results are Hs [m] and Tp [s], both (rows, seas), and for each sea its headings (rows,), or
    None if the record lacks them. Assumptions and doubts are appended to `alerts`.
    """
    values: Mapping[str, np.ndarray] = record.values
    if all(f"{sea}_{part}" in values for sea in _PARTITIONS for part in _PARTS):
        return _wind_sea_and_swell(values, alerts)
    if any(name.startswith(_PARTITIONS) for name in values):
        text = "The total sea is used, because wind sea and swell do not both have Hs and Tp."
        alerts.append(hindcast_alert(text, "Give these four columns.", WARNING))
    height = record["significant_height"]
    period = _peak_periods(record, alerts)
    return height[:, None], period[:, None], [values.get("wave_heading")]


def _wind_sea_and_swell(
    values: Mapping[str, np.ndarray], alerts: list[Alert]
) -> tuple[np.ndarray, np.ndarray, list]:
    """Return Hs, Tp and headings of both seas, and warn if they do not add up to the total Hs.

    `values` has the time series of a hindcast by name. Hs and Tp are arrays (times, 2), for wind
    sea and swell. The headings are a list of two series, each None if the hindcast lacks it.
    """
    alerts.append(hindcast_alert("Wind sea and swell are two long-crested JONSWAP seas."))
    height_key, period_key = _PARTS
    heights = [values[f"{sea}_{height_key}"] for sea in _PARTITIONS]
    periods = [values[f"{sea}_{period_key}"] for sea in _PARTITIONS]
    headings = [values.get(f"{sea}_heading", values.get("wave_heading")) for sea in _PARTITIONS]

    if "significant_height" in values:
        total_height = values["significant_height"]
        # A wave model gives no Hs for a sea that is absent. A missing Hs is therefore set to zero
        # where the other sea (`heights` in reverse order) has nearly the total Hs.
        other_is_alone = np.array(heights[::-1]) >= (1 - MAX_MISMATCH) * total_height
        heights = list(np.where(np.isnan(heights) & other_is_alone, 0.0, heights))

        # The two seas should add up to the total: Hs² = Hs_wind² + Hs_swell².
        has_both = np.isfinite(sum(heights))
        expected = np.nansum(total_height * has_both)
        ratio = np.nansum(np.hypot(*heights)) / expected if expected else 1.0
        if abs(ratio - 1) > MAX_MISMATCH:
            text = (
                "The wave loads may be wrong, because wind sea and swell together have"
                f" {100 * ratio:.0f} % of the record's total Hs."
            )
            remedy = "Remove their columns to use the total sea."
            alerts.append(hindcast_alert(text, remedy, WARNING))
    return np.transpose(heights), np.transpose(periods), headings


def _peak_periods(record: Metocean, alerts: list[Alert]) -> np.ndarray:
    """Return Tp (n,), which follows from another period, or from Hs if there is none."""
    record, notes = with_peak_periods(record)
    alerts += map(hindcast_alert, notes)
    if PERIOD in record.values:
        return record[PERIOD]
    alerts.append(assumed_period_alert(record))
    return variable_from_normal(WIND_SEA_PERIOD, 0.0, record["significant_height"])  # the median


def _wind(
    record: Metocean,
    height: np.ndarray,
    hub_height: float,
    conditions: Conditions,
    alerts: list[Alert],
) -> tuple[np.ndarray, np.ndarray | str | float]:
    """Return the hub wind speed of each row, and the turbulence of each row or of all.

    A record without wind takes it from the `conditions`, whose Weibull distribution is paired with
    Hs, the `height` (rows, seas). Assumptions are appended to `alerts`.
    """
    values = record.values
    if WIND in values:
        speed = values[WIND] * _to_hub(record, hub_height, conditions, alerts)
    elif conditions.wind_speed is not None:
        speed = np.full(len(record.time), conditions.wind_speed)
    elif conditions.weibull is not None:
        total_height = np.linalg.norm(height, axis=1)
        speed = paired_wind(total_height, _time_steps(record.time), *conditions.weibull)
        alerts.append(_PAIRED_WIND)
    else:
        hint = "Give its distribution with --weibull SCALE SHAPE, or one speed with --wind-speed"
        raise FormatError(record.source, expected="a column of wind speed", hint=hint)

    if "turbulence_intensity" in values:
        return speed, np.where(speed < CALM, 0.0, values["turbulence_intensity"])
    if "wind_deviation" in values:  # the standard deviation does not change with height
        return speed, np.minimum(values["wind_deviation"] / np.maximum(speed, CALM), 1.0)
    if conditions.turbulence is None:
        text = (
            "The wind loads rest on an assumption, because the record has no turbulence. fowtio"
            f" takes IEC class {Site.turbulence}; the next class changes these loads by 14 %, and"
            " their damage by more."
        )
        alerts.append(hindcast_alert(text, "Give the site's class with --turbulence.", WARNING))
    return speed, Site.turbulence if conditions.turbulence is None else conditions.turbulence


def _to_hub(
    record: Metocean, hub_height: float, conditions: Conditions, alerts: list[Alert]
) -> float:
    """Return the factor from the recorded wind to that at the hub, and explain it in `alerts`."""
    column = record.column_name("wind_speed")
    height = conditions.wind_height or measurement_height(column)
    if not height and "hub" not in column.lower():
        text = (
            f"The wind speeds may be too low, because the column {column!r} names no height. It is"
            " taken as the wind at the hub."
        )
        alerts.append(hindcast_alert(text, "Give its height with --wind-height.", WARNING))
    factor = 1 / wind_factor(height or hub_height, hub_height, conditions.shear)
    alerts.append(
        hindcast_alert(
            f"The wind speed at the hub ({hub_height:.4g} m) is {factor:.3f} times that at "
            f"{height or hub_height:.4g} m (--shear {conditions.shear:g}). The turbine idles "
            f"outside {conditions.cut_in:g} to {conditions.cut_out:g} m/s, and wind below "
            f"{CALM:g} m/s is calm."
        )
    )
    return factor


def _headings(
    record: Metocean, height: np.ndarray, seas: list, conditions: Conditions, alerts: list[Alert]
) -> tuple[np.ndarray, np.ndarray]:
    """Return the headings [rad] of the wind (rows,) and of the seas (rows, seas).

    `seas` holds the recorded headings of each sea, or None. Missing headings equal the first that
    the record has, or else 0. A note on the directions is appended to `alerts`.
    """
    wind_and_seas = [record.values.get("wind_heading"), *seas]
    recorded = [heading for heading in wind_and_seas if heading is not None]
    if not recorded:
        text = "The record has no directions: wind and waves always go along +x."
        alerts.append(
            hindcast_alert(text, "Lines and sections in other directions are loaded less.")
        )
        recorded = [np.zeros(len(height))]
    else:
        aligned = ""
        if len(recorded) < len(wind_and_seas):
            aligned = " Wind and waves without a direction are aligned."
        bearing = f"The +x axis of the floater has the bearing {conditions.x_bearing:g}°"
        alerts.append(hindcast_alert(f"{bearing} (--x-bearing).{aligned}"))
    wind, *waves = (recorded[0] if heading is None else heading for heading in wind_and_seas)
    return wind, np.transpose(waves)


def _time_steps(time: np.ndarray) -> np.ndarray:
    """Return the time step (n,) [h] around each row, which may change within a record."""
    intervals = np.diff(time) / np.timedelta64(1, "h")
    if len(intervals) < _NEIGHBOURS:
        return np.full(len(time), np.median(intervals))
    steps = scipy.ndimage.median_filter(intervals, _NEIGHBOURS, mode="mirror")
    return np.append(steps, steps[-1])


def _completeness_alerts(
    record: Metocean, steps: np.ndarray, complete: np.ndarray, fraction: float
) -> Iterator[Alert]:
    """Report a varying time step, and gaps or invalid values in a record.

    `steps` is the time step of each row [h], `complete` marks the rows without missing values, and
    `fraction` is the part of the record's duration that those rows cover.
    """
    varies = steps.max() > 1.1 * steps.min()
    if varies:
        yield hindcast_alert(
            f"The time step varies from {steps.min():.3g} to {steps.max():.3g} h. Each row counts"
            " in proportion to its own."
        )
    # With a varying step, the longer steps would be counted as gaps.
    report = replace(record.report, gaps=0) if varies else record.report
    if fraction < 0.999 or not complete.all() or not report.clean:
        counts = "" if report.clean else f" ({describe_report(report)})"
        yield hindcast_alert(
            f"The {complete.sum()} complete rows cover {100 * min(fraction, 1):.1f} % of the time"
            f" of the record{counts}. The gaps are taken to have their climate.",
            "Check that the missing rows are not those of storms.",
            WARNING if fraction < 1 - MAX_INCOMPLETE else INFO,
        )


def _season_alerts(record: Metocean, hours: np.ndarray) -> Iterator[Alert]:
    """Warn if a record has too long time steps, or covers the seasons unevenly.

    `hours` is the time that each row covers [h]. A record that is too short for a design verdict is
    not checked.
    """
    if hours.sum() < MIN_COVERAGE * HOURS_PER_YEAR:
        return
    if hours.max() > MAX_STEP:
        yield hindcast_alert(
            f"Each of the {np.count_nonzero(hours)} rows stands for up to {hours.max():.0f} h. Such"
            " a record misses most storms, so its fatigue lives and long-term extremes are not"
            " those of the site.",
            "Use the record with all its rows; a long one is interpolated.",
            WARNING,
        )
        return
    months = record.time.astype("datetime64[M]").astype(int) % 12
    # The time in each calendar month over the mean of the twelve.
    ratio = 12 * np.bincount(months, weights=hours, minlength=12) / hours.sum()
    if abs(ratio - 1).max() > MAX_SEASONAL:
        rare, frequent = (calendar.month_name[k + 1] for k in (ratio.argmin(), ratio.argmax()))
        yield hindcast_alert(
            f"The fatigue damage may be biased, because the seasons are weighted unevenly: {rare}"
            f" has {ratio.min():.2f} and {frequent}"
            f" {ratio.max():.2f} times the mean time of a month.",
            "Use whole years without long gaps.",
            WARNING,
        )
