"""Values of a record that can be read, but suggest another unit, convention or a fault."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert, with_count
from fowtio.formats.metocean.columns import HEADINGS
from fowtio.formats.metocean.record import Metocean

# Only tidal races have a faster mean current; the windiest seas have a mean wind of about 14 m/s.
MAX_MEANS = {"current_speed": 2.0, "wind_speed": 16.0}
# From one row to the next within three hours, which only the core of a tropical cyclone exceeds
MAX_JUMPS = {"wind_speed": (25.0, "m/s"), "significant_height": (5.0, "m")}
MAX_ZEROS = 0.02  # of the rows; a Rayleigh wind with a mean of 5 m/s is below 0.5 m/s in 0.8 %
STRONG_WIND = 10.0  # m/s; its wind sea dominates most sea states
MAX_BIAS = 0.04  # of the mean of Hs⁴, which stands for the damage; 1 % of a DEL
_MIN_ROWS = 20  # from which a mean direction is taken


def hindcast_alert(message: str, remedy: str = "", severity: str = INFO) -> Alert:
    """Return a note or warning on a record or its results."""
    return Alert(severity=severity, code="hindcast", message=message, remedy=remedy)


_warning = partial(hindcast_alert, severity=WARNING)


def doubtful_values(record: Metocean) -> Iterator[Alert]:
    """Warn of other units, fill values within the plausible range, and reversed directions."""
    for quantity, name, unit, _ in record.report.columns:
        valid = np.isfinite(record.values[quantity])
        values = record.values[quantity][valid]
        if not len(values):
            continue
        if quantity in HEADINGS and not unit.startswith("rad"):
            # Radians that were read as degrees span at most 2π degrees.
            spread = np.ptp(np.angle(np.exp(1j * (values - values[0])), deg=True))
            if 1 < spread < 2 * np.pi + 0.01 and len(np.unique(values)) > 10:
                text = (
                    f"The directions of {name!r} may be misread, because they differ by only"
                    f" {spread:.1f}°."
                )
                yield _warning(text, "If they are radians, write [rad] in the heading.")
        if values.mean() > MAX_MEANS.get(quantity, np.inf):
            text = (
                f"The unit of {name!r} may be misread, because its mean of {values.mean():.1f} m/s"
                " is unusually high."
            )
            yield _warning(text, "If the unit is another, write it in the heading.")
        if quantity in MAX_JUMPS:
            yield from _fill_value_alerts(name, record.time[valid], values, *MAX_JUMPS[quantity])
        if quantity in ("wave_heading", "wind_sea_heading"):
            yield from _against_wind(record, name, record.values[quantity])


def _fill_value_alerts(
    name: str, time: np.ndarray, values: np.ndarray, limit: float, unit: str
) -> Iterator[Alert]:
    """Warn if a column jumps by more than `limit` within three hours, or is often exactly 0."""
    remedy = "If these are fill values or faults of a sensor, leave their cells empty."
    jumps = (np.abs(np.diff(values)) > limit) & (np.diff(time) <= np.timedelta64(3, "h"))
    if jumps.any():
        first = np.datetime_as_string(time[jumps.argmax() + 1], "m")
        yield _warning(
            f"The column {name!r} may contain wrong values, because it changes by more than"
            f" {limit:g} {unit} from one row to the next "
            f"{with_count(int(jumps.sum()), 'time')}, first at {first}.",
            remedy,
        )
    if (zeros := np.mean(values == 0)) > MAX_ZEROS:
        yield _warning(
            f"The column {name!r} may contain wrong values, because it is exactly 0 in"
            f" {100 * zeros:.0f} % of the rows.",
            remedy,
        )


def _against_wind(record: Metocean, name: str, heading: np.ndarray) -> Iterator[Alert]:
    """Warn if the wave headings [rad] of the column `name` mostly oppose a strong wind."""
    if {"wind_speed", "wind_heading"} <= record.values.keys():
        cosine = np.cos(heading - record["wind_heading"])
        cosine = cosine[np.isfinite(cosine) & (record["wind_speed"] > STRONG_WIND)]
        # `against` is the fraction of these rows with more than 90° between waves and wind.
        if len(cosine) >= _MIN_ROWS and (against := np.mean(cosine < 0)) > 2 / 3:
            yield _warning(
                f"The directions may be reversed, because the waves of {name!r} run against the"
                f" wind in {100 * against:.0f} % of the rows"
                f" with more than {STRONG_WIND:g} m/s.",
                "If one of the directions is that of propagation, write 'to' in its heading.",
            )


def storms_in_gaps(
    record: Metocean, height: np.ndarray, steps: np.ndarray, complete: np.ndarray
) -> Iterator[Alert]:
    """Warn if gaps and incomplete rows have higher seas than the rest of a record.

    Hs⁴ stands for the rate of fatigue damage. `height` (rows, seas) is Hs [m], `steps` (rows,) is
    the time that each row covers [h], and `complete` (rows,) marks those without missing values.
    """
    hours = (record.time - record.time[0]) / np.timedelta64(1, "h")

    # An incomplete row may still give a wave height. If it does not, Hs is interpolated.
    hs = np.sqrt(np.nansum(height**2, axis=1))
    hs = np.where(complete, hs, np.fmax(hs, record.values.get("significant_height", 0.0)))
    has_height = complete | (hs > 0)
    rate = np.interp(hours, hours[has_height], hs[has_height]) ** 4

    # Estimate the damage of the whole time, with the mean rate of its two ends in each gap. The
    # analysis assumes instead that the mean rate of the complete rows holds throughout.
    gap_hours = np.maximum(np.diff(hours) - np.maximum(steps[:-1], steps[1:]), 0.0)
    damage = steps @ rate + gap_hours @ (rate[:-1] + rate[1:]) / 2
    rate_of_complete_rows = np.average(rate, weights=steps * complete)
    assumed_damage = rate_of_complete_rows * (steps.sum() + gap_hours.sum())
    if damage > (1 + MAX_BIAS) * assumed_damage:
        yield _warning(
            "Gaps or incomplete rows coincide with high seas. With them, the mean of Hs⁴ would be"
            f" about {100 * (damage / assumed_damage - 1):.0f} % larger, so damage and extremes are"
            " underestimated.",
            "Complete these rows; write 0 for the Hs of a wind sea or swell that is absent.",
        )
