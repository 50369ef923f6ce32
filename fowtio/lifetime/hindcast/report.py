"""Tables, figures and JSON data of the loads over a hindcast."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike

from fowtio.lifetime.hindcast.results import HindcastLoads
from fowtio.lifetime.load_cases import load_case_label
from fowtio.report.chart import HALF, PALE, Chart, Curve, Panel, bars, line_style, single_panel
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import channel_label, display_unit
from fowtio.report.table import ROW, Table, columns, table_of
from fowtio_model.conventions import HOURS_PER_YEAR

_MAX_MONTHS = 24  # a longer record is listed by year


class Breakdown(NamedTuple):
    """Fractions (k,) of the time and of the damage of each part in k classes.

    The classes are the middles (k, q) of q quantities, each with its heading and class width.
    """

    headings: tuple[str, ...]
    widths: tuple[float, ...]
    classes: np.ndarray
    time: np.ndarray
    damage: dict[str, np.ndarray]


def breakdowns(loads: HindcastLoads) -> dict[str, Breakdown]:
    """Return the damage by wind speed, directions, sea state and time.

    Headings have the form "Name [unit:format]". Where a row has both wind sea and swell, the higher
    (`dominant`) one gives Tp and the direction.
    """
    record = loads.record

    def by(*quantities: tuple[str, float, np.ndarray]) -> Breakdown:
        """Sum by class. A quantity is its heading, its class width and the class of each row."""
        headings, widths, values = zip(*quantities, strict=True)
        classes, index = np.unique(np.transpose(values), axis=0, return_inverse=True)
        damage = {name: np.bincount(index.ravel(), x) for name, x in loads.damage.items()}
        time = np.bincount(index.ravel(), record.hours / record.hours.sum())
        return Breakdown(headings, widths, classes, time, damage)

    def binned(heading: str, width: float, values: np.ndarray) -> tuple[str, float, np.ndarray]:
        return heading, width, width * (values // width + 0.5)

    def sector(heading: str, propagation: np.ndarray) -> tuple[str, float, np.ndarray]:
        """Classify directions [rad] by the compass sector of 30° from which they come."""
        bearing = record.conditions.x_bearing - np.degrees(propagation) + 180
        return heading, 30.0, 30.0 * (np.round(bearing / 30) % 12)

    months = record.time.astype("datetime64[M]").astype(int)  # since January 1970
    dates = [("Year [:.0f]", 1.0, 1970.0 + months // 12), ("Month [:.0f]", 1.0, months % 12 + 1.0)]
    date_classes = dates if np.ptp(months) < _MAX_MONTHS else dates[:1]  # a long record by year
    height = binned("Hs [m:.1f]", 1.0, record.total_height)
    period = binned("Tp [s:.0f]", 2.0, record.dominant(record.period))
    return {
        "wind speed": by(binned("Wind speed [m/s:.0f]", 2.0, record.wind_speed)),
        "wind direction": by(sector("Wind from [deg:.0f]", record.wind_heading)),
        "wave direction": by(sector("Waves from [deg:.0f]", record.dominant(record.heading))),
        "Hs": by(height),
        "Tp": by(period),
        "sea state": by(height, period),
        "time": by(*date_classes),
    }


def hindcast_tables(loads: HindcastLoads) -> dict[str, Table]:
    """Return the tables by the names of their sheets."""
    sheets = {"Long-term extremes": _extreme_table(loads)}
    if loads.limits:
        sheets["Limits"] = _limit_table(loads)
    return sheets


def _extreme_table(loads: HindcastLoads) -> Table:
    """Return the long-term extremes of each channel beside those of the contour method."""
    rows = []
    for e in loads.extremes:
        unit, factor = display_unit(e.unit)
        levels = e.largest, e.annual, e.long_term, e.contour, e.contour_fractile
        shown = (level * factor if np.isfinite(level) else None for level in levels)
        rows.append((e.channel, unit, *shown, 100 * e.solved_fraction, load_case_label(e.case)))
    years = f"{loads.return_period:g} years"
    heads = columns(
        f"Channel | Unit | Largest expected maximum [{ROW}] | Once in a year [{ROW}]",
        f"Once in {years} [{ROW}] | Contour [{ROW}] | Contour, 90 % [{ROW}]",
        "From solved rows [%:.0f] | Governing row",
    )
    note = (
        "From the short-term distributions of all rows, without safety factors. Their tails are "
        "too high where the controller limits the thrust that causes a response."
    )
    if any(np.isfinite(e.contour) for e in loads.extremes):
        note += f" The contour of {years} has the directions of the row with the largest Hs."
    title = "Long-term extremes"
    return Table(name="long_term", title=title, columns=heads, rows=tuple(rows), note=note)


def _limit_table(loads: HindcastLoads) -> Table:
    """Return how long and how often each channel with a limit exceeds it."""
    cells: dict[str, list] = {
        "Quantity": [channel_label(above.channel) for above in loads.limits],
        "Unit": [display_unit(above.unit)[0] for above in loads.limits],
        f"Limit [{ROW}]": [above.limit * display_unit(above.unit)[1] for above in loads.limits],
        "Time above [%:.4f]": [100 * above.time for above in loads.limits],
        "Hours per year [:.2f]": [HOURS_PER_YEAR * above.time for above in loads.limits],
        "Periods with an exceedance [%:.2f]": [100 * above.periods for above in loads.limits],
    }
    note = (
        "The time in which the magnitude of a Gaussian vector exceeds the limit, and the fraction "
        "of the periods of the study's Duration in which it does so at least once."
    )
    return table_of("limits", "Time above limits", cells, note)


def hindcast_data(loads: HindcastLoads) -> dict:
    """Return the results as JSON data, in SI units unless a heading names another."""
    keys = (
        "unit",
        "largest",
        "annual",
        "long_term",
        "contour",
        "contour_fractile",
        "solved_fraction",
    )
    return {
        "record": loads.record.path,
        "rows": len(loads.record),
        "return_period": loads.return_period,
        "damage_by": {
            name.lower().replace(" ", "_"): {
                "quantities": [column.heading for column in columns(*breakdown.headings)],
                "classes": breakdown.classes,
                "time": breakdown.time,
                "damage": breakdown.damage,
            }
            for name, breakdown in breakdowns(loads).items()
        },
        "extremes": {
            e.channel: {key: getattr(e, key) for key in keys} | {"load_case": e.case.name}
            for e in loads.extremes
        },
        "limits": {above.channel: above._asdict() for above in loads.limits},
    }


def hindcast_drawing(loads: HindcastLoads) -> Drawing:
    """Draw the damage by wind speed, directions, Hs and Tp."""
    panels = [
        _by_class(breakdown)
        for name, breakdown in breakdowns(loads).items()
        if name not in ("sea state", "time") and len(breakdown.classes) > 1
    ]
    return Drawing(
        name="hindcast_damage",
        group="hindcast",
        title="Damage over the hindcast",
        caption="Fractions of the damage at the worst point of each part, and of the time. "
        "Directions are compass bearings. In a row with wind sea and swell, the higher one gives "
        "Tp and the direction.",
        figure=Chart(panels=panels, columns=2),
    )


def _by_class(breakdown: Breakdown) -> Panel:
    x, width = breakdown.classes[:, 0], breakdown.widths[0]
    edges = np.arange(x[0] - width / 2, x[-1] + width, width)
    time = bars(x, 100 * breakdown.time, 0.9 * width, "Time", PALE)
    curves = [time, *_damage_steps(x, edges, breakdown.damage)]
    label = columns(breakdown.headings[0])[0].heading
    return single_panel("Fraction [%]", curves, label, width=HALF)


def _damage_steps(x: ArrayLike, edges: np.ndarray, damage: dict[str, np.ndarray]) -> list[Curve]:
    """Return a histogram of the fatigue damage [%] of each structural part, as a stepped curve.

    `damage` has the fraction of each part's damage at each value of `x`; `edges` bound the bins.
    """
    curves = []
    for k, (part, fractions) in enumerate(damage.items()):
        percent, _ = np.histogram(np.asarray(x), edges, weights=100 * fractions)
        # Each bin has a point at both edges, and the curve begins and ends at zero.
        steps = np.pad(np.repeat(percent, 2), 1)
        curves.append(Curve(x=np.repeat(edges, 2), y=steps, label=part, **line_style(k)))
    return curves
