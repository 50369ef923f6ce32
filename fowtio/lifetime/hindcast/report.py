"""Tables, figures and JSON data of the loads over a hindcast."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import NamedTuple

import numpy as np

from fowtio.lifetime.hindcast.extremes import LongTermExtreme
from fowtio.lifetime.hindcast.results import HindcastLoads, TimeAbove
from fowtio.lifetime.load_cases import load_case_label
from fowtio.report.chart import (
    GREY,
    HALF,
    ORANGE,
    PALE,
    Axis,
    Chart,
    Curve,
    Panel,
    bars,
    line_style,
    linear_axis,
    single_panel,
)
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import channel_label, display_unit, panel_label
from fowtio.report.table import ROW, Table, columns, table_of
from model.conventions import HOURS_PER_YEAR

_MAX_MONTHS = 24  # a longer record is listed by year
_MAX_POINTS = 500  # of a curve over time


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
    """Return the damage by wind speed, directions, sea state and time."""
    record = loads.record

    def by(*quantities: tuple[str, float, np.ndarray]) -> Breakdown:
        headings, widths, values = zip(*quantities, strict=True)
        classes, index = np.unique(np.transpose(values), axis=0, return_inverse=True)
        damage = {name: np.bincount(index.ravel(), x) for name, x in loads.damage.items()}
        time = np.bincount(index.ravel(), record.hours / record.hours.sum())
        return Breakdown(headings, widths, classes, time, damage)

    def binned(heading: str, width: float, values: np.ndarray) -> tuple[str, float, np.ndarray]:
        return heading, width, width * (values // width + 0.5)

    def sector(heading: str, goes: np.ndarray) -> tuple[str, float, np.ndarray]:
        bearing = record.conditions.x_bearing - np.degrees(goes) + 180
        return heading, 30.0, 30.0 * (np.round(bearing / 30) % 12)

    months = record.time.astype("datetime64[M]").astype(int)
    dates = [("Year [:.0f]", 1.0, 1970.0 + months // 12), ("Month [:.0f]", 1.0, months % 12 + 1.0)]
    height = binned("Hs [m:.1f]", 1.0, record.total_height)
    period = binned("Tp [s:.0f]", 2.0, record.dominant(record.period))
    return {
        "wind speed": by(binned("Wind speed [m/s:.0f]", 2.0, record.wind_speed)),
        "wind direction": by(sector("Wind from [deg:.0f]", record.wind_heading)),
        "wave direction": by(sector("Waves from [deg:.0f]", record.dominant(record.heading))),
        "Hs": by(height),
        "Tp": by(period),
        "sea state": by(height, period),
        "time": by(*dates[: 1 + (np.ptp(months) < _MAX_MONTHS)]),
    }


def hindcast_tables(loads: HindcastLoads) -> dict[str, Table]:
    """Return the tables by the names of their sheets."""
    sheets = {"Long-term extremes": _extreme_table(loads)}
    if loads.limits:
        sheets["Limits"] = _limit_table(loads)
    for name, found in breakdowns(loads).items():
        if name not in ("Hs", "Tp"):
            sheets[f"Damage by {name}"] = _breakdown_table(name, found)
    return sheets


def _breakdown_table(name: str, found: Breakdown) -> Table:
    percent = 100 * np.transpose([found.time, *found.damage.values()])
    rows = np.hstack([found.classes, percent]).tolist()
    if name == "time":  # as text, a year has no separator of thousands
        rows = [[f"{year:.0f}", *rest] for year, *rest in rows]
    note = "Fractions of the damage at the worst point of each part"
    note += "." if name == "time" else ", by class middle."
    if "direction" in name:
        note += " Directions are compass bearings."
    if name in ("wave direction", "sea state"):
        note += " In a row with wind sea and swell, the higher one gives Tp and the direction."
    return Table(
        name=f"damage_by_{name.replace(' ', '_')}",
        title=f"Damage by {name}",
        columns=columns(*found.headings, *(f"{part} [%:.1f]" for part in ("Time", *found.damage))),
        rows=tuple(map(tuple, rows)),
        note=note,
    )


def _extreme_table(loads: HindcastLoads) -> Table:
    def load(name: str) -> Callable[[LongTermExtreme], float | None]:
        return lambda e: (
            getattr(e, name) * display_unit(e.unit)[1] if np.isfinite(getattr(e, name)) else None
        )

    years = f"{loads.return_period:g} years"
    cells: dict[str, Callable[[LongTermExtreme], object]] = {
        "Channel": lambda e: e.channel,
        "Unit": lambda e: display_unit(e.unit)[0],
        f"Largest expected maximum [{ROW}]": load("largest"),
        f"Once in a year [{ROW}]": load("annual"),
        f"Once in {years} [{ROW}]": load("long_term"),
        f"Contour [{ROW}]": load("contour"),
        f"Contour, 90 % [{ROW}]": load("contour_fractile"),
        "From solved rows [%:.0f]": lambda e: 100 * e.solved_fraction,
        "Governing row": lambda e: load_case_label(e.case),
    }
    note = (
        "From the short-term distributions of all rows, without safety factors. Their tails are "
        "too high where the controller limits the thrust that causes a response."
    )
    if any(np.isfinite(e.contour) for e in loads.extremes):
        note += f" The contour of {years} has the directions of the row with the largest Hs."
    return table_of("long_term", "Long-term extremes", loads.extremes, cells, note)


def _limit_table(loads: HindcastLoads) -> Table:
    cells: dict[str, Callable[[TimeAbove], object]] = {
        "Quantity": lambda a: channel_label(a.channel),
        "Unit": lambda a: display_unit(a.unit)[0],
        f"Limit [{ROW}]": lambda a: a.limit * display_unit(a.unit)[1],
        "Time above [%:.4f]": lambda a: 100 * a.time,
        "Hours per year [:.2f]": lambda a: HOURS_PER_YEAR * a.time,
        "Periods with an exceedance [%:.2f]": lambda a: 100 * a.periods,
    }
    note = (
        "The time in which the magnitude of a Gaussian vector exceeds the limit, and the fraction "
        "of the periods of the study's Duration in which it does so at least once."
    )
    return table_of("limits", "Time above limits", loads.limits, cells, note)


def hindcast_data(loads: HindcastLoads) -> dict:
    """Return the results as JSON data, in SI units unless a heading names another."""
    keys = "unit", "largest", "annual", "long_term", "contour", "contour_fractile"
    return {
        "record": loads.record.path,
        "rows": len(loads.record),
        "return_period": loads.return_period,
        "damage_by": {
            name.lower().replace(" ", "_"): {
                "quantities": [column.heading for column in columns(*found.headings)],
                "classes": found.classes,
                "time": found.time,
                "damage": found.damage,
            }
            for name, found in breakdowns(loads).items()
        },
        "extremes": {
            e.channel: {key: getattr(e, key) for key in (*keys, "solved_fraction", "scatter")}
            | {"load_case": e.case.name}
            for e in loads.extremes
        },
        "limits": {above.channel: above._asdict() for above in loads.limits},
    }


def hindcast_drawings(loads: HindcastLoads) -> Iterator[Drawing]:
    """Draw the damage by condition and over time, and the long-term distributions."""
    panels = [
        _by_class(found) for n, found in breakdowns(loads).items() if n not in ("sea state", "time")
    ]
    yield Drawing(
        name="hindcast_damage",
        group="hindcast",
        title="Damage over the hindcast",
        caption="Fractions of the damage at the worst point of each part, and of the time.",
        figure=Chart(panels=[*panels, _over_time(loads)], columns=2),
    )
    yield Drawing(
        name="long_term",
        group="hindcast",
        title="Long-term extremes",
        caption="Return levels from the distributions of all rows, and by the contour method.",
        figure=Chart(panels=[_return_levels(e, loads.return_period) for e in loads.extremes]),
    )


def _by_class(found: Breakdown) -> Panel:
    x, width = found.classes[:, 0], found.widths[0]
    curves = [bars(x, 100 * found.time, 0.9 * width, "Time", PALE)]
    edges = np.arange(x[0] - width / 2, x[-1] + width, width)
    for k, (part, damage) in enumerate(found.damage.items()):
        steps = np.pad(np.repeat(np.histogram(x, edges, weights=100 * damage)[0], 2), 1)
        curves.append(Curve(x=np.repeat(edges, 2), y=steps, label=part, **line_style(k)))
    label = columns(found.headings[0])[0].heading
    return single_panel("Fraction [%]", curves, label, width=HALF)


def _over_time(loads: HindcastLoads) -> Panel:
    time = loads.record.time
    shown = np.unique(np.linspace(0, len(time) - 1, _MAX_POINTS).astype(int))
    days = (time[shown] - time[0]) / np.timedelta64(1, "D")
    x, unit = (days, "Days") if days[-1] < 800 else (days / 365.25, "Years")
    elapsed = 100 * np.cumsum(loads.record.hours)[shown] / loads.record.hours.sum()
    curves = [Curve(x=x, y=elapsed, colour=GREY, width=1.0)]
    for k, (part, damage) in enumerate(loads.damage.items()):
        curves.append(Curve(x=x, y=100 * np.cumsum(damage)[shown], label=part, **line_style(k)))
    label = f"{unit} since {np.datetime_as_string(time[0], 'D')}"
    return single_panel("Accumulated damage [%]", curves, label, width=HALF)


def _return_levels(extreme: LongTermExtreme, return_period: float) -> Panel:
    unit, factor = display_unit(extreme.unit)
    x = Axis(low=0.01, high=4 * max(return_period, 1.0), log=True, label="Return period [years]")
    curves = [Curve(x=extreme.return_periods, y=factor * extreme.levels, label="All rows")]
    for label, value in (("Contour", extreme.contour), ("Contour, 90 %", extreme.contour_fractile)):
        if np.isfinite(value):
            point = {"x": np.array([return_period]), "y": np.array([factor * value])}
            style = {"colour": ORANGE, "marker": "circle", "width": 6, "hollow": "%" in label}
            curves.append(Curve(label=label, **point, **style))  # type: ignore[arg-type]
    y = linear_axis(np.concatenate([curve.y for curve in curves]), zero=False)
    return single_panel(f"{panel_label(extreme.channel)} [{unit}]", curves, x, y)
