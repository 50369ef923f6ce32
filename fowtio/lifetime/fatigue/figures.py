"""Figures of fatigue and ultimate loads."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np
from matplotlib.axes import Axes
from matplotlib.colors import LogNorm, Normalize

from fowtio.lifetime.contours.figures import colour_bar
from fowtio.lifetime.fatigue.design_loads import DesignLoads
from fowtio.lifetime.fatigue.rainflow import RainflowCheck
from fowtio.lifetime.fatigue.study import FatigueStudy
from fowtio.lifetime.fatigue.tables import MEGA, speed_table
from fowtio.lifetime.fatigue.ultimate import UltimateLoads
from fowtio.lifetime.state_loads import TableLoads
from fowtio.report.chart import AMBER, BLUE, COLOURS, GREY, INK, ORANGE
from fowtio.report.quantities import panel_label
from fowtio.report.style import Drawing, grid, legend
from model.conventions import HOURS_PER_YEAR
from model.loads.resultants import BASE_MOMENT, COMPONENTS, HEEL, NACELLE_ACCELERATION, OFFSET

_DESIGN = (OFFSET, HEEL, NACELLE_ACCELERATION, BASE_MOMENT, "RotSpeed", "RootMyb1")
_MARKERS = "osD^vP"


def drawings(study: FatigueStudy) -> Iterator[Drawing]:
    """Draw all figures of a lifetime."""
    yield _design(study)
    if study.has_verdict:
        yield _damage_around(study)
        yield _damage_by_state(study)
    if study.ultimate is not None:
        yield _ultimate(study.ultimate)
    yield _states(study.loads)
    if study.check is not None:
        yield _rainflow(study.check, study.settings.method.replace("_", " "))


def _design(study: FatigueStudy) -> Drawing:
    """Extremes by design load case, and the wind speeds that tire each load."""
    names = study.design.channels
    shown = [k for k, n in enumerate(names) if n in _DESIGN or n.startswith("T[")]
    figure, axes = grid(1, 2, width=9.5, height=0.5 + 0.28 * len(shown), top=0.55, between=1.0)
    left, right = axes[0]
    place = left.get_position()  # names need more room than numbers
    left.set_position([place.x0 + 0.07, place.y0, place.width - 0.07, place.height])
    _extremes(left, study.design, shown)
    _tiring_winds(right, study, _tired(study.design, shown))
    caption = (
        "Left: extremes of every design load case, with their safety factors, over the largest. "
        "Right: share of the wind speeds in the lifetime equivalent load."
    )
    return Drawing(
        name="design", group="design", title="Design loads", caption=caption, figure=figure
    )


def _extremes(ax: Axes, design: DesignLoads, shown: list[int]) -> None:
    """Extremes of some channels in every design load case, over the largest."""
    rows = np.arange(len(shown))[::-1]
    size = np.abs(np.where(design.extreme == 0, np.nan, design.extreme)[:, shown])
    for j, name in enumerate(design.design_cases):
        style = {"color": COLOURS[j % len(COLOURS)], "marker": _MARKERS[j % len(_MARKERS)]}
        ax.plot(size[j] / np.nanmax(size, axis=0), rows, ms=5, ls="", label=f"DLC {name}", **style)
    ax.set_yticks(rows, [panel_label(design.channels[k]) for k in shown])
    ax.set_xlim(0, 1.05)
    ax.set_xlabel("over the governing extreme")
    ax.set_title("Extremes with safety factors")
    if design.design_cases:
        ax.legend(loc="lower left", fontsize=7.5)


def _tiring_winds(ax: Axes, study: FatigueStudy, shown: list[int]) -> None:
    """Share of the wind speeds in the damage of some channels."""
    design, speeds = study.design, np.array([s.wind_speed for s in study.loads.states])
    edges = np.arange(0.0, max(float(speeds.max()), 2.0) + 2.0, 2.0)
    for k, colour in zip(shown, COLOURS, strict=False):
        share, _ = np.histogram(speeds, edges, weights=100 * design.share[:, k])
        ax.stairs(share, edges, color=colour, lw=1.5, label=panel_label(design.channels[k]))
    ax.set_xlabel("Wind speed at the hub [m/s]")
    ax.set_ylabel("% of the damage")
    ax.set_ylim(bottom=0)
    ax.set_title("Wind speeds that cause the fatigue")
    if shown:
        ax.legend(loc="upper right")


def _tired(design: DesignLoads, shown: list[int]) -> list[int]:
    """Return the places of tower-base moment, most loaded line and blade root, with fatigue."""
    lines = [k for k in shown if design.channels[k].startswith("T[")]
    worst = [max(lines, key=lambda k: design.equivalent[k])] if lines else []
    others = [k for k in shown if design.channels[k] in (BASE_MOMENT, "RootMyb1")]
    return [k for k in (*others, *worst) if design.equivalent[k] > 0]


def _damage_around(study: FatigueStudy) -> Drawing:
    """Damage around the tower seen from above, and by operating point."""
    figure, axes = grid(1, 2, width=9.5, height=3.0, top=0.5, between=0.9)
    place = axes[0, 0].get_position()
    axes[0, 0].remove()
    box = [place.x0 - 0.02, place.y0 - 0.02, place.width, place.height]
    ax = figure.add_axes(box, projection="polar")
    angle, damage = (np.append(x, x[0]) for x in (study.angles, study.tower.total))
    ax.plot(angle, damage, color=BLUE)
    ax.fill(angle, damage, color=BLUE, alpha=0.15)
    ax.plot(angle[study.worst], damage[study.worst], color=ORANGE, marker="o", ms=5)
    ax.set_xticks(np.radians([0, 90, 180, 270]), ["+x", "+y", "−x", "−y"])
    ax.set_rlabel_position(45)
    ax.tick_params(labelsize=8)
    ax.tick_params(axis="x", pad=6)
    sides = ("left", "center", "right", "center")
    for text, side in zip(ax.get_xticklabels(), sides, strict=True):
        text.set_horizontalalignment(side)
    ax.set_title(f"Damage in {study.tower.years:g} years", pad=14)
    _shares(axes[0, 1], study)
    caption = (
        "Fatigue damage around the tower base seen from above, without design factor, and its "
        "share by operating "
        "point."
    )
    return Drawing(
        name="damage_around",
        group="fatigue",
        title="Damage around the tower base",
        caption=caption,
        figure=figure,
    )


def _shares(ax: Axes, study: FatigueStudy) -> None:
    """Share of every operating point in damage and time."""
    table = speed_table(study)
    points = [t.removesuffix(" m/s") for t in table.column("Operating point")]
    labels = [p if p == "parked" else f"{float(p):.2g}" for p in points]
    time = 100 * np.array(table.column("Hours per year")) / HOURS_PER_YEAR
    x = np.arange(len(labels))
    ax.bar(x - 0.2, table.column("Share of damage"), 0.4, color=BLUE, lw=0, label="of the damage")
    ax.bar(x + 0.2, time, 0.4, color=GREY, lw=0, label="of the time")
    ax.set_xticks(x, labels)
    ax.set_xlabel("Operating point [m/s]")
    ax.set_ylabel("%")
    ax.grid(axis="x", visible=False)
    ax.legend(loc="upper right")
    ax.set_title("Share in the damage at the worst point")


def _damage_by_state(study: FatigueStudy) -> Drawing:
    """Damage over Hs and Tp, and over wind speed and Hs."""
    damage = study.tower.by_state[:, study.worst]
    norm = LogNorm(damage.max() * 1e-4, damage.max())
    figure, axes = grid(1, 2, width=9.5, height=2.7, top=0.4, between=0.75)
    shown = damage > damage.max() * 1e-5
    colours = {"c": np.maximum(damage[shown], norm.vmin), "norm": norm}
    _scatter(axes[0], study.loads, shown, s=14, **colours)
    colour_bar(axes[0, 1], norm, f"Damage in {study.tower.years:g} years")
    return Drawing(
        name="damage_by_state",
        group="fatigue",
        title="Damage by state",
        caption="Damage of every state at the worst point of the tower base.",
        figure=figure,
    )


def _states(loads: TableLoads) -> Drawing:
    """The load cases with their probability."""
    figure, axes = grid(1, 2, width=9.5, height=2.5, top=0.4, between=0.75)
    speed = np.array([s.wind_speed for s in loads.states])
    norm = Normalize(0, max(float(speed.max()), 1.0))
    size = 3 + 160 * loads.probability / max(loads.probability.max(), 1e-300)
    _scatter(axes[0], loads, slice(None), s=size, c=speed, norm=norm, alpha=0.8)
    caption = "Load cases: area proportional to probability, colour by wind speed."
    return Drawing(
        name="states", group="states", title="Load cases", caption=caption, figure=figure
    )


def _scatter(axes: np.ndarray, loads: TableLoads, shown, **style) -> None:
    """Load cases over Tp and Hs, and over wind speed and Hs."""
    rows = [
        (s.sea.peak_period or np.nan, s.wind_speed, s.sea.significant_height or 0.0)
        for s in loads.states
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
    figure, axes = grid(1, 1, width=9.0, height=2.6, top=0.55)
    ax, x = axes[0, 0], np.arange(len(shown))
    series = {
        "|μ| + σ": (loads.objective, GREY),
        "expected largest, all states": (loads.expected, BLUE),
        "contour, expected": (loads.contour, AMBER),
        "contour, 90 %": (loads.contour_fractile, ORANGE),
    }
    handles = {}
    for j, (text, (values, colour)) in enumerate(series.items()):
        ratio = values[shown] / loads.long_term[shown]
        handles[text] = ax.bar(x + 0.2 * (j - 1.5), ratio, 0.19, color=colour, lw=0)
    once = f"once in {loads.return_period:g} years over all states"
    handles[once] = ax.axhline(1.0, color=INK, lw=1.0)
    ax.set_xticks(x, [loads.channels[k] for k in shown])
    ax.set_ylabel("over the long-term value")
    ax.grid(axis="x", visible=False)
    legend(figure, list(handles.values()), list(handles))
    caption = (
        "Ultimate loads by several definitions, over the value that is exceeded once in "
        f"{loads.return_period:g} "
        "years over all states."
    )
    return Drawing(
        name="ultimate", group="ultimate", title="Ultimate loads", caption=caption, figure=figure
    )


def _rainflow(check: RainflowCheck, method: str) -> Drawing:
    """Equivalent ranges of the spectral method over those of rainflow counting."""
    figure, axes = grid(1, 1, width=5.0, height=3.6, top=0.35)
    ax = axes[0, 0]
    counted, spectral = check.counted * MEGA, check.spectral * MEGA
    top = 1.08 * max(counted.max(), spectral.max())
    bounds = [0, 0.9 * top], [0, 1.1 * top]
    ax.fill_between([0, top], *bounds, color=GREY, alpha=0.2, lw=0, label="± 10 %")
    for j, (slope, colour) in enumerate(zip(check.slopes, (BLUE, AMBER, ORANGE), strict=True)):
        style = {"color": colour, "marker": "o", "ms": 4, "ls": ""}
        ax.plot(counted[:, j], spectral[:, j], label=f"m = {slope:g}", **style)
    ax.plot([0, top], [0, top], color=INK, lw=0.8)
    ax.set_xlim(0, top)
    ax.set_ylim(0, top)
    ax.set_xlabel("Rainflow [MPa]")
    ax.set_ylabel("Spectral [MPa]")
    ax.legend(loc="upper left")
    caption = (
        f"Damage-equivalent stress ranges at 1 Hz at the worst point: {method} against rainflow "
        "counting of "
        f"{check.hours} synthesised hours per state."
    )
    return Drawing(
        name="rainflow",
        group="check",
        title="Check by rainflow counting",
        caption=caption,
        figure=figure,
    )
