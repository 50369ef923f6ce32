"""Figures of an optimisation: search history, Pareto fronts, optima, costs and sensitivities."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from textwrap import fill

import numpy as np
from matplotlib.patches import Circle, Patch, Polygon, Rectangle
from matplotlib.ticker import MaxNLocator

from fowtio.lifetime.cost.figures import cost_bars
from fowtio.optimisation.run import (
    OptimisationResult,
    StageResult,
    objective_bases,
    relative_values,
)
from fowtio.optimisation.sensitivity import Findings, Sensitivity, Shown
from fowtio.optimisation.tables import dimension_label, label, lowered, said, unit, why
from fowtio.report.chart import (
    AMBER,
    BLUE,
    COLOURS,
    DASHED,
    DOTTED,
    FULL,
    GREEN,
    GREY,
    INK,
    ORANGE,
    PALE,
    SEABED,
    SKY,
    SOLID,
    Axis,
    Chart,
    Curve,
    Marker,
    Panel,
    Plot,
    category_axis,
    horizontal_line,
    linear_axis,
    single_panel,
)
from fowtio.report.drawing import Drawing
from fowtio.report.plot import grid
from model.design.hull import Member

_WIDTH = 440.0  # of two panels in a row [px]


def drawings(result: OptimisationResult, findings: Findings) -> Iterator[Drawing]:
    """Yield all figures of an optimisation."""
    for name, stage in result.stages.items():
        if stage.stage.method != "grid":
            yield evolution(result, name)
            yield variables(result, name)
        if len(stage.stage.objectives) > 1:
            yield pareto(result, findings, name)
            yield parallel(result, name)
        if name in findings.sensitivities:
            yield sensitivity(result, findings, name)
    yield hulls(findings)
    yield lines(result, findings)
    yield costs(findings)


def bests(stage: StageResult, objective: str) -> list[int | None]:
    """Return the row of the best feasible design of every generation, or None."""
    return [stage.archive.best(objective, g) for g in stage.archive.generations]


def evolution(result: OptimisationResult, name: str) -> Drawing:
    """Return best and mean of the feasible designs by generation, one panel per objective."""
    stage = result.stages[name]
    a, names = stage.archive, stage.stage.objectives
    x, generation, panels = _generation_axis(stage), np.arange(len(a.generations)) + 1, []
    for objective in names:
        best = [np.nan if r is None else a.value(objective, r) for r in bests(stage, objective)]
        mean = [_mean(a.value(objective, g[a.feasible[g]])) for g in a.generations]
        curves = [
            *_with_markers(generation, np.array(best), "best", BLUE),
            *_with_markers(generation, np.array(mean), "mean of the feasible", AMBER),
        ]
        if stage.best is not None and result.study.polish:
            polished = float(a.value(objective, stage.best))
            curves.append(horizontal_line(x, polished, GREEN, DASHED, "after the local search"))
        if objective in result.reference_values:
            reference = result.reference_values[objective]
            curves.append(horizontal_line(x, reference, INK, DOTTED, "reference"))
        y = linear_axis(np.concatenate([c.y for c in curves]), zero=False)
        panels.append(single_panel(_with_unit(objective), curves, x, y, width=_WIDTH, height=200))
    figure = Chart(panels=panels, columns=2)
    caption = "Objectives of the feasible designs of every generation."
    return Drawing(
        name=f"evolution_{name}",
        group=name,
        title=f"Stage {name}: the search",
        caption=caption,
        figure=figure,
    )


def _mean(values) -> float:
    return float(np.mean(values)) if len(values) else float("nan")


def _with_unit(name: str) -> str:
    return f"{label(name)} [{unit(name)}]" if unit(name) else label(name)


def _generation_axis(stage: StageResult) -> Axis:
    count = max(len(stage.archive.generations), 2)
    return replace(linear_axis([1, count], zero=False, label="Generation"), step=-(-count // 6))


def _with_markers(
    x: np.ndarray, y: np.ndarray, text: str, colour: str, dash: str = SOLID
) -> list[Curve]:
    line = Curve(x=x, y=y, label=text, colour=colour, dash=dash)
    return [line, replace(line, marker="circle", width=4, hollow=dash != SOLID)]


def variables(result: OptimisationResult, name: str) -> Drawing:
    """Return the best design's dimensions by generation, with the chord beside each line length."""
    stage = result.stages[name]
    parametric = "line_length" in stage.space.names
    a, names = stage.archive, stage.stage.objectives
    shown = [k for k, n in enumerate(stage.space.names) if not (parametric and k == 3)]
    curves: dict[int, list[Curve]] = {d: [] for d in shown}
    for k, objective in enumerate(names):
        rows = [(n, r) for n, r in enumerate(bests(stage, objective), start=1) if r is not None]
        x, designs = np.array([n for n, _ in rows]), a.designs[[r for _, r in rows]]
        colour, quantity = COLOURS[k % len(COLOURS)], lowered(label(objective, False).split(",")[0])
        text = f"minimum {quantity}" if len(names) > 1 else "best design"
        for d in shown:
            curves[d] += _with_markers(x, designs[:, d], text, colour)
        if parametric:
            straight = designs[:, 4] / result.model.line_slack(designs)
            text = "straight distance from fairlead to anchor"
            curves[4] += _with_markers(x, straight, text, colour, DASHED)
    axis, panels = _generation_axis(stage), []
    for d, drawn in curves.items():
        dimension = stage.space.names[d]
        for v in stage.space.variables:
            if v.name == dimension and v.relative_to is None:
                drawn += [horizontal_line(axis, end, GREY, DOTTED) for end in (v.lower, v.upper)]
        y = linear_axis(np.concatenate([c.y for c in drawn]), zero=False)
        title = f"{dimension_label(dimension)} [{result.dimensions[dimension]}]"
        panels.append(single_panel(title, drawn, axis, y, height=170))
    figure = Chart(panels=panels)
    caption = "Dimensions of the best design of every generation; dotted: bounds."
    return Drawing(
        name=f"variables_{name}",
        group=name,
        title=f"Stage {name}: dimensions",
        caption=caption,
        figure=figure,
    )


_MARKERS: dict[str, tuple[str, Marker, float, bool]] = {  # colour, shape, width, hollow
    "feasible designs": (PALE, "circle", 2.5, False),
    "Pareto front": (BLUE, "circle", 6, False),
    "picks": (INK, "circle", 12, True),
    "reference": (INK, "square", 8, False),
    "optima of other stages": (GREEN, "diamond", 8, False),
    "feasible": (BLUE, "circle", 6, False),
    "infeasible": (ORANGE, "circle", 6, True),
    "optimum": (INK, "circle", 10, False),
}


def _dots(x: np.ndarray, y: np.ndarray, text: str) -> Curve:
    colour, marker, width, hollow = _MARKERS[text]
    return Curve(x=x, y=y, label=text, colour=colour, marker=marker, width=width, hollow=hollow)


def pareto(result: OptimisationResult, findings: Findings, name: str) -> Drawing:
    """Return the Pareto front in relative objectives, one panel for each pair with the first."""
    stage = result.stages[name].stage
    points = _pareto_points(result, findings, name)
    related = stage.relative_to in result.stages
    over = f" over that of the optimum of stage {stage.relative_to}"
    names = [f"{label(n)}{over}" if related else _with_unit(n) for n in stage.objectives]
    framed = [v for text, v in points.items() if text != "feasible designs"]
    extent = np.vstack(framed if stage.picks is None else [*framed, stage.picks])
    x, panels = linear_axis(extent[:, 0], zero=False, label=names[0]), []
    for k in range(1, len(names)):
        curves = [_dots(v[:, 0], v[:, k], text) for text, v in points.items() if len(v)]
        marks = []
        if stage.picks is not None:
            curves.append(horizontal_line(x, stage.picks[k], GREY, DASHED, "bounds of the picks"))
            marks.append((stage.picks[0], GREY))
        plot = Plot(curves=curves, y=linear_axis(extent[:, k], zero=False), height=360)
        panels.append(Panel(title=names[k], x=x, plots=[plot], marks=marks, width=FULL))
    figure = Chart(panels=panels, columns=1)
    caption = "Non-dominated designs (Pareto front)."
    title = f"Stage {name}: Pareto front"
    return Drawing(name=f"pareto_{name}", group=name, title=title, caption=caption, figure=figure)


def _pareto_points(
    result: OptimisationResult, findings: Findings, name: str
) -> dict[str, np.ndarray]:
    """Return groups of designs (n, o) in the relative objectives of a stage."""
    stage, shown = result.stages[name], findings.shown.values()
    s, a, base = stage.stage, stage.archive, objective_bases(stage.stage, result.stages)
    members = np.unique(np.concatenate(a.generations))
    groups = {
        "feasible designs": members[a.feasible[members]],
        "Pareto front": stage.front,
        "picks": stage.picks,
    }
    reference = [result.reference_values.get(n, np.nan) for n in s.objectives]
    others = [
        [d.value(n) for n in s.objectives] for d in shown if result.stages[d.stage].best is not None
    ]
    return {
        **{text: relative_values(s, a, rows, result.stages) for text, rows in groups.items()},
        "reference": np.array([reference]) / base,
        "optima of other stages": np.array(others).reshape(-1, len(base)) / base,
    }


def parallel(result: OptimisationResult, name: str) -> Drawing:
    """Return the Pareto front in parallel coordinates, with the selected designs highlighted."""
    stage = result.stages[name]
    a, s = stage.archive, stage.stage
    names = stage.space.names
    order = [names.index(v.name) for v in stage.space.variables]
    columns = [a.designs[stage.front][:, k] for k in order] + [
        a.value(n, stage.front) for n in s.objectives
    ]
    heads = [f"{dimension_label(names[k])} [{result.dimensions[names[k]]}]" for k in order] + [
        f"{label(n, False)} [{unit(n) or '-'}]" for n in s.objectives
    ]
    values = np.stack(columns, axis=1)
    low, high = values.min(axis=0), values.max(axis=0)
    scaled = np.where(high > low, (values - low) / np.where(high > low, high - low, 1.0), 0.5)
    x, picked = np.arange(values.shape[1]), np.isin(stage.front, stage.picks)
    curves = [
        *(
            Curve(x=x, y=y, label="others of the front", colour=SKY, width=1)
            for y in scaled[~picked]
        ),
        *(Curve(x=x, y=y, label="picks", colour=ORANGE, width=2) for y in scaled[picked]),
        *(Curve(x=np.full(2, k), y=np.arange(2), colour=INK, width=1) for k in x),
    ]
    texts = [(float(k), y, f"{end[k]:.4g}") for k in x for y, end in ((-0.05, low), (1.05, high))]
    y = Axis(low=-0.1, high=1.1, categories=("minimum", "maximum"))
    plot = Plot(curves=curves, y=y, height=280, texts=texts)
    axis = category_axis([fill(head, 19) for head in heads])
    figure = Chart(panels=[Panel(title="", x=axis, plots=[plot], width=2 * _WIDTH)], columns=1)
    caption = "Every line is a design of the front; axes run from the minimum to the maximum."
    return Drawing(
        name=f"parallel_{name}",
        group=name,
        title=f"Stage {name}: Pareto front in parallel coordinates",
        caption=caption,
        figure=figure,
    )


def sensitivity(result: OptimisationResult, findings: Findings, name: str) -> Drawing:
    """Return the change of the objective when each variable moves alone around the optimum."""
    moved, objective = findings.sensitivities[name], result.stages[name].stage.objectives[0]
    low, high = shown_range(np.concatenate([100 * s.change(objective) for s in moved]))
    y = Axis(low=low, high=high, label="Change [%]")
    figure = Chart(panels=[_change(s, 100 * s.change(objective), y) for s in moved])
    blocked = {why((b,)) for item in moved for broken in item.broken for b in broken}
    caption = (
        f"Change of {said(objective)} when one variable is varied about the optimum in grid steps,"
        " within its bounds."
    )
    caption += f" Infeasible designs violate: {'; '.join(sorted(blocked))}." if blocked else ""
    title = f"Stage {name}: one-at-a-time sensitivity"
    return Drawing(
        name=f"sensitivity_{name}", group=name, title=title, caption=caption, figure=figure
    )


def _change(moved: Sensitivity, change: np.ndarray, y: Axis) -> Panel:
    """Return the change [%] of the objective over one variable."""
    value, allowed, centre = moved.value, np.array([not b for b in moved.broken]), moved.step == 0
    groups = {"feasible": allowed, "infeasible": ~allowed, "optimum": centre}
    curves = [Curve(x=value, y=change, width=1.2)]
    curves += [_dots(value[rows], change[rows], text) for text, rows in groups.items()]
    beyond = ", ".join(f"{v:+.0f} %" for v in change if v < y.low or v > y.high).replace("-", "−")
    variable, optimum = moved.variable, value[centre][0]
    relative_to, reach = variable.relative_to, 3.4 * variable.spacing
    minus = "" if relative_to is None else f"minus {lowered(dimension_label(relative_to))} "
    x = Axis(low=optimum - reach, high=optimum + reach, label=f"{minus}[{variable.unit}]")
    note = f"beyond: {beyond}" if beyond else ""
    return single_panel(dimension_label(variable.name), curves, x, y, height=170, note=note)


def shown_range(values) -> tuple[float, float]:
    """Return axis limits without outliers beyond four times the 90th percentile."""
    values = values[np.isfinite(values)]
    far = max(4 * np.percentile(np.abs(values), 90), 0.05)
    low, high = max(values.min(), -far), min(values.max(), far)
    edge = 0.1 * max(high - low, 0.05)
    return low - edge, high + edge


def hulls(findings: Findings) -> Drawing:
    """Return plan and side views of the reference and of each stage's design, to one scale."""
    shown = findings.designs
    one = [d.analysed.floater.hull.members for d in shown]
    ends = [(e, _half(m)) for members in one for m in members for e in (m.start, m.end)]
    reach = 1.14 * max(float(np.hypot(*e[:2])) + half for e, half in ends)
    keel, top = (9.0 + max(sign * float(e[2]) for e, _ in ends) for sign in (-1, 1))
    reach = max(reach, (keel + top) / 2)  # slender hulls beside their lines
    across = min(len(shown), 5)
    rows, wide = -(-len(shown) // across), min((10.08 - 0.3 * (across - 1)) / across, 3.6)
    figure, axes = grid(
        2 * rows,
        across,
        width=0.92 + wide * across + 0.3 * (across - 1),
        height=wide,
        ratios=(1.0, (keel + top) / (2 * reach)),
        gaps=(0.3, 0.95),
        top=0.62,
        between=0.3,
    )
    for ax in axes[-2:, len(shown) - across * (rows - 1) :].ravel():
        ax.remove()
    for k, (d, h) in enumerate(zip(shown, one, strict=True)):
        plan, side = axes[2 * (k // across) : 2 * (k // across) + 2, k % across]
        colour = COLOURS[(k - 1) % len(COLOURS)] if k else GREY
        _draw_plan(plan, h, colour)
        _draw_side(side, h, colour)
        for profile in d.analysed.line_shapes():
            plan.plot(profile[:, 0], profile[:, 1], color=INK, lw=0.9)
            side.plot(profile[:, 0], profile[:, 2], color=INK, lw=0.9)
        _hull_axes(plan, side, reach, keel, top, first=k % across == 0)
        sizes = ", ".join(
            f"{lowered(dimension_label(n)).split()[-1]} {v:.4g}"
            for n, v in list(d.analysed.dimensions.items())[:3]
        )
        plan.set_title(f"{d.label}\n{sizes}", fontsize=8.5 if across < 5 else 7.5)
    caption = "Plan and side views at the same scale, without loads. Waves and wind are along x."
    return Drawing(
        name="hulls",
        group="designs",
        title="Hulls of the optima and of the reference design",
        caption=caption,
        figure=figure,
    )


def _hull_axes(plan, side, reach: float, keel: float, top: float, *, first: bool) -> None:
    """Give plan and side view the scale of all, labels in the first column alone."""
    plan.set(xlim=(-reach, reach), ylim=(-reach, reach))
    side.set(xlim=(-reach, reach), ylim=(-keel, top), xlabel="x [m]")
    for ax, name, ticks in ((plan, "y [m]", 5), (side, "z [m]", 4)):
        ax.grid(False)
        ax.xaxis.set_major_locator(MaxNLocator(4))
        ax.yaxis.set_major_locator(MaxNLocator(ticks))
        if first:
            ax.set_ylabel(name)
        else:
            ax.set_yticklabels([])
    plan.set_xticklabels([])


def _upright(ends: np.ndarray) -> bool:
    return np.allclose(ends[0, :2], ends[1, :2])


def _half(member: Member) -> float:
    """Return half the width of a member [m]."""
    top = member.diameter if member.end_diameter is None else member.end_diameter
    sides = member.sides
    return float(max(member.diameter, top) if sides is None else max(sides)) / 2


def _draw_plan(ax, members: Sequence[Member], colour: str) -> None:
    """Draw a hull from above: braces as lines, columns and plates as circles or rectangles."""
    for member in members:
        ends, sides = np.stack([member.start, member.end]), member.sides
        if not _upright(ends):
            ax.plot(*ends[:, :2].T, color=GREY, lw=1.2, zorder=1.5)
            continue
        plate = member.name.startswith("heave plate")
        look = {"alpha": 0.25, "ec": colour} if plate else {"alpha": 0.75, "ec": INK, "zorder": 2}
        look["fc"] = "white" if member.hole else colour
        shape: Patch = Circle(tuple(ends[0, :2]), _half(member))
        if sides is not None:
            shape = Rectangle(ends[0, :2] - np.array(sides) / 2, *sides)
        ax.add_patch(shape).set(lw=0.8, **look)


def _draw_side(ax, members: Sequence[Member], colour: str) -> None:
    """Draw a hull from the side; columns behind each other are drawn once."""
    ax.axhline(0, color=SKY, lw=1.1, zorder=3)
    drawn = set()
    for member in members:
        ends = np.stack([member.start, member.end])
        if not _upright(ends):
            ax.plot(*ends[:, [0, 2]].T, color=GREY, lw=1.2, zorder=1.5)
            continue
        (x, low), (_, high) = np.round(ends[:, [0, 2]], 6)
        if (x, low) not in drawn and not member.hole:
            drawn.add((x, low))
            alpha = 0.45 if member.name.startswith("heave plate") else 0.75
            ax.add_patch(_outline(member, x, low, high, colour, alpha))


def _outline(member: Member, x, low, high, colour, alpha) -> Polygon:
    """Return an upright member from the side, tapered as it is."""
    sides = member.sides
    top = member.diameter if member.end_diameter is None else member.end_diameter
    below, above = (
        (float(member.diameter) / 2, float(top) / 2) if sides is None else [sides[0] / 2] * 2
    )
    corners = [(x - below, low), (x + below, low), (x + above, high), (x - above, high)]
    return Polygon(corners, fc=colour, alpha=alpha, ec=INK, lw=0.7, zorder=2)


def lines(result: OptimisationResult, findings: Findings) -> Drawing:
    """Return the most loaded line of every design at rest and at the mean offset."""
    shown, case = findings.designs, result.study.cost_case
    shapes = [d.analysed.line_shapes(s)[0] for d in shown for s in ("", case)]
    reach = max(float(np.hypot(*(shape[-1, :2] - shape[0, :2]))) for shape in shapes)
    depth, panels = result.study.cost.depth, []
    x = Axis(low=-0.02 * reach, high=1.04 * reach, label="Distance from the anchor [m]")
    y = Axis(low=-0.13 * depth, high=1.12 * depth, label="Height [m]")
    levels = [horizontal_line(x, depth, SKY, label="still water"), horizontal_line(x, 0.0, SEABED)]
    for d in shown:
        title = f"{d.label}: {d.value('line_slack'):.3f} times the straight distance"
        curves = [*levels, *_line_profiles(d, case, depth)]
        panels.append(single_panel(title, curves, x, y, width=_WIDTH, height=140))
    figure = Chart(panels=panels, columns=2)
    caption = (
        "The most loaded line of every design, in its plane from the anchor towards the platform,"
        f" at rest and at the mean offset of load case {case}. Heights enlarged."
    )
    return Drawing(
        name="lines",
        group="designs",
        title="Mooring lines of the optima and of the reference design",
        caption=caption,
        figure=figure,
    )


def _line_profiles(shown: Shown, case: str, depth: float) -> Iterator[Curve]:
    """Yield the most loaded line at rest and in a load case, and bars below its grounded parts."""
    tension = shown.analysed.moorings(case).fairlead_tension
    line = int(tension.argmax()) // len(shown.analysed.foundation.sections)
    for of, text, colour, dash, below in (
        ("", "at rest", GREY, DASHED, 0.04),
        (case, f"mean offset, load case {case}", BLUE, SOLID, 0.09),
    ):
        points = shown.analysed.line_shapes(of)[line]
        along, up = np.hypot(*(points[:, :2] - points[0, :2]).T), points[:, 2] + depth
        yield Curve(x=along, y=up, label=text, colour=colour, dash=dash, width=1.8)
        grounded = np.where(up < 1e-6 * depth, -below * depth, np.nan)
        yield Curve(x=along, y=grounded, label="on the seabed", colour=colour, width=4)


def costs(findings: Findings) -> Drawing:
    """Return the account of every design as stacked bars."""
    accounts = {
        d.label.replace(", ", ",\n"): {i.name: i.cost for i in d.analysed.account}
        for d in findings.designs
    }
    caption = "Cost of the optima and of the reference by item."
    return Drawing(
        name="cost",
        group="designs",
        title="Cost by item",
        caption=caption,
        figure=cost_bars(accounts),
    )
