"""Figures of fatigue and ultimate loads."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import cycle
from textwrap import fill
from typing import get_args

import numpy as np
from matplotlib.cm import ScalarMappable
from matplotlib.colors import LogNorm, Normalize

from fowtio.lifetime.fatigue.design_loads import DesignLoads
from fowtio.lifetime.fatigue.results import LifetimeLoads, LineFatigue
from fowtio.lifetime.fatigue.tables import speed_table
from fowtio.lifetime.fatigue.ultimate import UltimateLoads
from fowtio.lifetime.hindcast.report import hindcast_drawings
from fowtio.lifetime.load_cases import dominant_sea, total_height
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.report import watch_circle
from fowtio.report.chart import (
    AMBER,
    BLUE,
    COLOURS,
    FULL,
    GREY,
    INK,
    ORANGE,
    Axis,
    Chart,
    Curve,
    Marker,
    Panel,
    bars,
    category_axis,
    horizontal_line,
    line_style,
    linear_axis,
    log_axis,
    single_panel,
)
from fowtio.report.drawing import Drawing
from fowtio.report.plot import grid
from fowtio.report.quantities import ROTOR_LOADS, panel_label
from model.conventions import HOURS_PER_YEAR
from model.loads.resultants import BASE_MOMENT, COMPONENTS, HEEL, NACELLE_ACCELERATION, OFFSET

_WIDTH = 440.0  # of two panels in a row [px]
_DESIGN = (OFFSET, HEEL, NACELLE_ACCELERATION, BASE_MOMENT, "RotSpeed", *ROTOR_LOADS)


def drawings(study: LifetimeLoads) -> Iterator[Drawing]:
    """Draw all figures of a lifetime."""
    yield from hindcast_drawings(study.hindcast) if study.hindcast else [_design(study)]
    if study.has_verdict:
        yield _damage_around(study)
        if study.has_all_rows:
            yield _damage_by_case(study)
        if study.lines:
            yield _damage_along(study.lines)
    if study.moorings is not None:
        yield watch_circle(study.moorings)
    if study.ultimate is not None:
        yield _ultimate(study.ultimate)
    yield _load_cases(study.loads)


def _damage_along(lines: Sequence[LineFatigue]) -> Drawing:
    """Damage along the mooring lines, with the design fatigue factors."""
    curves = [
        Curve(
            x=100 * each.distance / each.distance[-1],
            y=each.damage.total * each.line.fatigue_factor,
            label=f"Line {each.line.name}",
            **line_style(k),
        )
        for k, each in enumerate(lines)
    ]
    x = Axis(low=0.0, high=100.0, label="Length from end A [%]")
    curves.append(horizontal_line(x, 1.0, INK, label="Limit"))
    values = np.concatenate([curve.y for curve in curves])
    decades = np.clip(np.log10(values.max() / max(values.min(), 1e-300)) + 0.3, 1.0, 8.0)
    title, y = "Damage times design fatigue factor", log_axis(values, decades)
    return Drawing(
        name="line_damage",
        group="moorings",
        title="Fatigue along the mooring lines",
        caption="Quasi-static lines are evaluated at their ends, dynamic lines also between them. "
        "Values more than eight decades below the largest are not shown.",
        figure=Chart(panels=[single_panel(title, curves, x, y, width=FULL, height=220)]),
    )


def _design(study: LifetimeLoads) -> Drawing:
    """Extremes by design load case, and the damage by wind speed."""
    names = study.design.channels
    shown = [k for k, n in enumerate(names) if n in _DESIGN or n.startswith("T[")]
    height = 40 + 20 * len(shown)
    panels = [
        _extremes(study.design, shown[::-1], height),
        _damage_by_wind(study, _fatigue_channels(study.design, shown), height),
    ]
    figure = Chart(panels=panels, columns=2)
    caption = (
        "Left: extremes of every design load case, with their safety factors, over the largest. "
        "Right: contribution of each wind speed to the lifetime damage."
    )
    return Drawing(
        name="design", group="design", title="Design loads", caption=caption, figure=figure
    )


def _extremes(design: DesignLoads, shown: list[int], height: float) -> Panel:
    """Extremes of some channels in every design load case, divided by the largest."""
    size = np.abs(np.where(design.extreme == 0, np.nan, design.extreme)[:, shown])
    ratio, rows = size / np.nanmax(size, axis=0, initial=0.0), np.arange(len(shown))
    labels = [f"DLC {name}" if name else "no DLC named" for name in design.design_cases]
    curves = [
        Curve(x=x, y=rows, label=label, colour=colour, marker=marker, width=6)
        for label, x, colour, marker in zip(labels, ratio, cycle(COLOURS), cycle(get_args(Marker)))
    ]
    x = Axis(low=0.0, high=1.05, label="Fraction of the governing extreme")
    y = category_axis([panel_label(design.channels[k]) for k in shown])
    return single_panel("Extremes with safety factors", curves, x, y, width=_WIDTH, height=height)


def _damage_by_wind(study: LifetimeLoads, shown: list[int], height: float) -> Panel:
    """Contribution of each wind speed to the damage of some channels."""
    design, speeds = study.design, np.array([s.wind_speed for s in study.loads.cases])
    edges = np.arange(0.0, max(float(speeds.max()), 2.0) + 2.0, 2.0)
    curves = []
    for k, colour in zip(shown, COLOURS, strict=False):
        percent, _ = np.histogram(speeds, edges, weights=100 * design.damage_fraction[:, k])
        steps, label = np.pad(np.repeat(percent, 2), 1), panel_label(design.channels[k])
        curves.append(Curve(x=np.repeat(edges, 2), y=steps, label=label, colour=colour))
    x = linear_axis(edges, label="Wind speed at the hub [m/s]")
    y = linear_axis([c.y for c in curves])
    return single_panel("Fraction of the damage [%]", curves, x, y, width=_WIDTH, height=height)


def _fatigue_channels(design: DesignLoads, shown: list[int]) -> list[int]:
    """Return the indices of the turbine's loads and of the most loaded line, with fatigue."""
    lines = [k for k in shown if design.channels[k].startswith("T[")]
    worst = [max(lines, key=lambda k: design.equivalent[k])] if lines else []
    others = [k for k in shown if design.channels[k] in (BASE_MOMENT, *ROTOR_LOADS)]
    return [k for k in (*others, *worst) if design.equivalent[k] > 0]


def _damage_around(study: LifetimeLoads) -> Drawing:
    """Damage around the tower base, and by operating point."""
    angle = np.degrees([*study.angles, study.angles[0] + 2 * np.pi])
    damage, worst = np.append(study.tower.total, study.tower.total[0]), [study.worst]
    curves = [
        Curve(x=angle, y=damage, low=0 * damage, opacity=0.15),
        Curve(x=angle, y=damage),
        Curve(
            x=angle[worst],
            y=damage[worst],
            label="worst point",
            colour=ORANGE,
            marker="circle",
            width=6,
        ),
    ]
    x = Axis(low=-8.0, high=368.0, step=90.0, label="Angle from +x towards +y [deg]")
    around = single_panel(
        f"Damage in {study.tower.years:g} years", curves, x, width=_WIDTH, height=220
    )
    panels, caption = [around], "Fatigue damage around the tower base, without design factor."
    if study.has_all_rows:
        panels.append(_damage_by_point(study))
        caption = f"{caption[:-1]}, and the contribution of each operating point."
    figure = Chart(panels=panels, columns=2)
    return Drawing(
        name="damage_around",
        group="fatigue",
        title="Damage around the tower base",
        caption=caption,
        figure=figure,
    )


def _damage_by_point(study: LifetimeLoads) -> Panel:
    """Contribution of each operating point to damage and time."""
    table = speed_table(study)
    points = [t.removesuffix(" m/s") for t in table.column("Operating point")]
    labels = [p if p == "parked" else f"{float(p):.2g}" for p in points]
    time = 100 * np.array(table.column("Hours per year")) / HOURS_PER_YEAR
    x = np.arange(len(labels))
    curves = [
        bars(
            x - 0.2,
            np.array(table.column("Fraction of damage")),
            0.4,
            "damage at the worst point",
            BLUE,
        ),
        bars(x + 0.2, time, 0.4, "time", GREY),
    ]
    axis = category_axis(labels, "Operating point [m/s]")
    return single_panel("Fraction of damage and time [%]", curves, axis, width=_WIDTH, height=220)


def _damage_by_case(study: LifetimeLoads) -> Drawing:
    """Damage over Hs and Tp, and over wind speed and Hs."""
    damage = study.tower.by_case[:, study.worst]
    norm = LogNorm(damage.max() * 1e-4, damage.max())
    figure, axes = grid(1, 2, width=9.5, height=2.7, top=0.4, between=0.75)
    shown = damage > damage.max() * 1e-5
    colours = {"c": damage[shown], "norm": norm}
    _scatter(axes[0], study.loads, shown, s=14, **colours)
    label = f"Damage in {study.tower.years:g} years"
    figure.colorbar(
        ScalarMappable(norm, "viridis"), ax=axes[0], label=label, fraction=0.08, pad=0.02
    )
    return Drawing(
        name="damage_by_state",
        group="fatigue",
        title="Damage by load case",
        caption="Damage of every load case at the worst point of the tower base.",
        figure=figure,
    )


def _load_cases(loads: LoadTable) -> Drawing:
    """The load cases with their probability."""
    figure, axes = grid(1, 2, width=9.5, height=2.5, top=0.4, between=0.75)
    speed = np.array([s.wind_speed for s in loads.cases])
    norm = Normalize(0, max(float(speed.max()), 1.0))
    size = 3 + 160 * loads.probability / max(loads.probability.max(), 1e-300)
    _scatter(axes[0], loads, slice(None), s=size, c=speed, norm=norm, alpha=0.8)
    caption = (
        "The area of a marker is proportional to the probability; its colour is the wind speed."
    )
    return Drawing(
        name="states", group="states", title="Load cases", caption=caption, figure=figure
    )


def _scatter(axes: np.ndarray, loads: LoadTable, shown, **style) -> None:
    """Load cases over Tp and Hs, and over wind speed and Hs."""
    rows = [
        (dominant_sea(s).peak_period or np.nan, s.wind_speed, total_height(s) or 0.0)
        for s in loads.cases
    ]
    period, speed, height = np.array(rows).T
    for ax, label, x in zip(
        axes, ("Tp [s]", "Wind speed at the hub [m/s]"), (period, speed), strict=True
    ):
        ax.scatter(x[shown], height[shown], cmap="viridis", lw=0, **style)
        ax.set_xlabel(label)
        ax.set_ylabel("Hs [m]")
        ax.set_xlim(left=0)
        ax.set_ylim(bottom=0)


def _ultimate(loads: UltimateLoads) -> Drawing:
    """Ultimate loads relative to the long-term value."""
    shown = [k for k, n in enumerate(loads.channels) if n in COMPONENTS or n.startswith("T[")]
    x, rows = (
        category_axis([fill(panel_label(loads.channels[k]), 10) for k in shown]),
        np.arange(len(shown)),
    )
    series = {
        "|μ| + σ": (loads.objective, GREY),
        "expected maximum": (loads.expected, BLUE),
        "contour, expected": (loads.contour, AMBER),
        "contour, 90 %": (loads.contour_fractile, ORANGE),
    }
    curves = [
        bars(rows + 0.2 * (j - 1.5), values[shown] / loads.long_term[shown], 0.19, text, colour)
        for j, (text, (values, colour)) in enumerate(series.items())
    ]
    curves.append(horizontal_line(x, 1.0, INK, label=f"once in {loads.return_period:g} years"))
    panel = single_panel("Ratio to the long-term value", curves, x, width=FULL, height=230)
    figure = Chart(panels=[panel], columns=1)
    caption = (
        "Ultimate loads by several definitions, over the value that is exceeded once in "
        f"{loads.return_period:g} "
        "years over all load cases."
    )
    return Drawing(
        name="ultimate", group="ultimate", title="Ultimate loads", caption=caption, figure=figure
    )
