"""The figures of an optimisation: how searches went, Pareto fronts, hulls and lines of the optima,
costs, sensitivities.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np
from matplotlib.lines import Line2D
from matplotlib.patches import Circle, Polygon, Rectangle
from matplotlib.ticker import MaxNLocator

from fowtio.lifetime.cost.figures import cost_bars
from fowtio.optimisation.run import (
    OptimisationResult,
    StageResult,
    objective_bases,
    relative_values,
)
from fowtio.optimisation.sensitivity import (
    Findings,
    Sensitivity,
    Shown,
    relative_objectives,
    slack_of,
)
from fowtio.optimisation.tables import dimension_label, label, lowered, relative_of, said, unit, why
from fowtio.report.chart import AMBER, BLUE, COLOURS, GREEN, GREY, INK, ORANGE, SKY
from fowtio.report.style import Drawing, grid, legend
from model.design.hull import HullMember

SEABED = "#8C6D46"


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
    """Return the row of the best feasible design of every generation, None where none is
    feasible.
    """
    return [stage.archive.best(objective, g) for g in stage.archive.generations]


def evolution(result: OptimisationResult, name: str) -> Drawing:
    """Return the best and the mean of the feasible designs of every generation, one panel an
    objective.
    """
    stage = result.stages[name]
    a, names = stage.archive, stage.stage.objectives
    figure, axes = grid(
        1, len(names), width=5.5 * max(len(names), 1) + 0.6, height=2.5, top=0.75, between=0.85
    )
    for ax, objective in zip(axes[0], names, strict=True):
        x = np.arange(1, len(a.generations) + 1)
        best = [np.nan if r is None else a.value(objective, r) for r in bests(stage, objective)]
        mean = [_mean(a.value(objective, g[a.feasible[g]])) for g in a.generations]
        handles = {
            "best": ax.plot(x, best, color=BLUE, marker="o", ms=4)[0],
            "mean of the feasible": ax.plot(x, mean, color=AMBER, marker="s", ms=3.5, lw=1.1)[0],
        }
        if stage.best is not None and result.study.polish:
            handles["after going downhill"] = ax.axhline(
                a.value(objective, stage.best), color=GREEN, lw=1.1, ls="--"
            )
        if objective in result.reference_values:
            handles["reference"] = ax.axhline(
                result.reference_values[objective], color=INK, lw=1.1, ls=":"
            )
        _generations(ax, len(x))
        ax.set_title(_with_unit(objective))
    legend(figure, list(handles.values()), list(handles))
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


def _generations(ax, count: int) -> None:
    ax.set_xlim(0.8, max(count, 2) + 0.2)
    ax.xaxis.set_major_locator(MaxNLocator(integer=True))
    ax.set_xlabel("Generation")
    ax.yaxis.set_major_locator(MaxNLocator(5, steps=[1, 2, 5, 10]))
    ax.yaxis.get_major_formatter().set_useOffset(False)


def variables(result: OptimisationResult, name: str) -> Drawing:
    """Return the dimensions of the best design of every generation; lines with the straight
    distance that they must span.
    """
    stage, parametric = result.stages[name], result.study.hull is None
    a, names = stage.archive, stage.stage.objectives
    shown = [k for k, n in enumerate(stage.space.names) if not (parametric and k == 3)]
    figure, axes = grid(1, len(shown), width=11.0, height=2.1, top=0.75, between=0.62)
    handles: dict[str, Line2D] = {}
    for k, objective in enumerate(names):
        rows = [(n, r) for n, r in enumerate(bests(stage, objective), start=1) if r is not None]
        x, designs = [n for n, _ in rows], a.designs[[r for _, r in rows]]
        colour = COLOURS[k % len(COLOURS)]
        of = (
            f"least {lowered(label(objective, False).split(',')[0])}"
            if len(names) > 1
            else "best design"
        )
        for d, ax in zip(shown, axes[0], strict=True):
            handles[of] = ax.plot(x, designs[:, d], color=colour, marker="o", ms=4)[0]
        if parametric:
            straight = designs[:, 4] / slack_of(result.basis, designs)
            look = {"ls": "--", "marker": "o", "ms": 3, "lw": 1.1, "mfc": "white"}
            axes[0, 3].plot(x, straight, color=colour, **look)
            text = "straight distance from fairlead to anchor"
            handles[text] = Line2D([], [], color=GREY, **look)
    for d, ax in zip(shown, axes[0], strict=True):
        _generations(ax, len(a.generations))
        dimension = stage.space.names[d]
        ax.set_title(f"{dimension_label(dimension)} [{result.dimensions[dimension]}]")
        _draw_bounds(ax, stage, dimension)
    legend(figure, list(handles.values()), list(handles))
    caption = "Dimensions of the best design of every generation; dotted: bounds."
    return Drawing(
        name=f"variables_{name}",
        group=name,
        title=f"Stage {name}: dimensions",
        caption=caption,
        figure=figure,
    )


def _draw_bounds(ax, stage: StageResult, dimension: str) -> None:
    """Draw the bounds of a dimension that is varied by itself."""
    for v in stage.space.variables:
        if v.name == dimension and v.relative_to is None:
            margin = 0.08 * max(v.upper - v.lower, v.spacing)
            ax.set_ylim(v.lower - margin, v.upper + margin)
            for bound in (v.lower, v.upper):
                ax.axhline(bound, color=GREY, lw=0.9, ls=":")


_MARKERS = {  # of the designs in the space of objectives
    "feasible designs": {"color": "#C9CDD3", "ms": 3, "marker": "."},
    "Pareto front": {"color": BLUE, "ms": 4.5, "marker": "o"},
    "picks": {"color": "none", "mec": INK, "ms": 9, "marker": "o", "mew": 1.1},
    "reference": {"color": INK, "ms": 7, "marker": "s"},
    "optima of other stages": {"color": GREEN, "ms": 7, "marker": "D"},
    "published, evaluated here": {"color": ORANGE, "ms": 6, "marker": "^"},
    "published, as printed": {"color": "none", "mec": ORANGE, "ms": 6, "marker": "^"},
}


def pareto(result: OptimisationResult, findings: Findings, name: str) -> Drawing:
    """Return the Pareto front in relative objectives, one panel for each pair with the first."""
    stage = result.stages[name].stage
    count = len(stage.objectives) - 1
    figure, axes = grid(1, count, width=max(8.0, 5.5 * count), height=4.0, top=0.75, between=0.85)
    points = _pareto_points(result, findings, name)
    related = stage.relative_to in result.stages
    over = f" over that of the optimum of stage {stage.relative_to}"
    names = [f"{label(n)}{over}" if related else _with_unit(n) for n in stage.objectives]
    for ax, k in zip(axes[0], range(1, count + 1), strict=True):
        handles = {
            text: ax.plot(v[:, 0], v[:, k], ls="", zorder=2 + n, **_MARKERS[text])[0]
            for n, (text, v) in enumerate(points.items())
            if len(v)
        }
        framed = [v[:, [0, k]] for text, v in points.items() if text != "feasible designs"]
        if stage.picks is not None:
            handles["bounds of the picks"] = ax.axvline(stage.picks[0], color=GREY, lw=0.9, ls="--")
            ax.axhline(stage.picks[k], color=GREY, lw=0.9, ls="--")
            framed.append(np.array([[stage.picks[0], stage.picks[k]]]))
        ax.set(xlabel=names[0], ylabel=names[k])
        _pareto_limits(ax, framed)
    legend(figure, list(handles.values()), list(handles), columns=4)
    caption = (
        "Designs that no other betters in all objectives. Published designs twice: evaluated with "
        "the model here, and as printed, each over its own base."
    )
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
        **_published_points(result, findings, name),
    }


def _pareto_limits(ax, points) -> None:
    """Show all points but crowds far from the front, with a margin."""
    flat = np.concatenate(points)
    flat = flat[np.isfinite(flat).all(axis=1)]
    low, high = flat.min(axis=0), flat.max(axis=0)
    edge = 0.07 * np.maximum(high - low, 1e-3 * np.abs(high))
    ax.set_xlim(low[0] - edge[0], high[0] + edge[0])
    ax.set_ylim(low[1] - edge[1], high[1] + edge[1])


def _published_points(
    result: OptimisationResult, findings: Findings, name: str
) -> dict[str, np.ndarray]:
    """Return the published designs of a stage in its relative objectives, evaluated here and as
    printed.
    """
    objectives, pairs = result.stages[name].stage.objectives, relative_objectives(result)
    listed = [f for f in findings.published if f.published.stage == name]
    if not listed:
        return {}
    found = [
        [
            relative_of(result, findings, f, n)
            if n in pairs
            else (f.values.get(n), None, f.published.values.get(n))
            for n in objectives
        ]
        for f in listed
    ]
    values = np.array(
        [[[np.nan if v is None else v for v in three] for three in row] for row in found],
        dtype=float,
    )
    return {"published, evaluated here": values[..., 0], "published, as printed": values[..., 2]}


def parallel(result: OptimisationResult, name: str) -> Drawing:
    """Return the Pareto front in parallel coordinates: variables, then objectives; picks stand
    out.
    """
    stage = result.stages[name]
    a, s = stage.archive, stage.stage
    names = stage.space.names
    order = [names.index(v.name) for v in stage.space.variables]
    columns = [a.designs[stage.front][:, k] for k in order] + [
        a.value(n, stage.front) for n in s.objectives
    ]
    heads = [f"{dimension_label(names[k])}\n[{result.dimensions[names[k]]}]" for k in order] + [
        f"{label(n, False)}\n[{unit(n) or '-'}]" for n in s.objectives
    ]
    values = np.stack(columns, axis=1)
    low, high = values.min(axis=0), values.max(axis=0)
    scaled = np.where(high > low, (values - low) / np.where(high > low, high - low, 1.0), 0.5)
    figure, axes = grid(1, 1, width=11.0, height=3.1, top=1.0)
    ax, x = axes[0, 0], np.arange(values.shape[1])
    picked = np.isin(stage.front, stage.picks)
    for line, pick in zip(scaled, picked, strict=True):
        ax.plot(
            x,
            line,
            color=ORANGE if pick else SKY,
            lw=1.5 if pick else 0.9,
            alpha=0.95 if pick else 0.8,
            zorder=3 if pick else 2,
        )
    for k in x:
        ax.plot([k, k], [0, 1], color=INK, lw=0.8, zorder=4)
        for y, v, side in ((0, low[k], "top"), (1, high[k], "bottom")):
            ax.text(
                k,
                y + (-0.03 if side == "top" else 0.03),
                f"{v:.4g}",
                ha="center",
                va=side,
                fontsize=8,
            )
        ax.text(k, 1.13, heads[k], ha="center", va="bottom", fontsize=8.5)
    ax.set(xlim=(-0.4, x[-1] + 0.4), ylim=(-0.1, 1.1))
    ax.axis("off")
    legend(
        figure,
        [Line2D([], [], color=ORANGE, lw=1.6), Line2D([], [], color=SKY, lw=1.2)],
        ["picks", "others of the front"],
    )
    caption = "Every line is a design of the front; axes run from the least to the largest value."
    return Drawing(
        name=f"parallel_{name}",
        group=name,
        title=f"Stage {name}: the front in parallel coordinates",
        caption=caption,
        figure=figure,
    )


def sensitivity(result: OptimisationResult, findings: Findings, name: str) -> Drawing:
    """Return the change of the objective when each variable moves alone around the optimum."""
    moved, objective = findings.sensitivities[name], result.stages[name].stage.objectives[0]
    figure, axes = grid(1, len(moved), width=11.0, height=2.3, top=0.75, between=0.32)
    limits = shown_range(np.concatenate([100 * s.change(objective) for s in moved]))
    for ax, item in zip(axes[0], moved, strict=True):
        _draw_change(ax, item, 100 * item.change(objective), limits)
        if ax is not axes[0, 0]:
            ax.set_yticklabels([])
    axes[0, 0].set_ylabel("Change [%]")
    handles = [
        Line2D([], [], ls="", marker="o", ms=m, mfc=f, mec=e)
        for m, f, e in ((8, INK, INK), (5, BLUE, BLUE), (5, "white", ORANGE))
    ]
    legend(figure, handles, ["optimum", "allowed", "not allowed"])
    blocked = {why((b,)) for item in moved for broken in item.broken for b in broken}
    caption = (
        f"Change of {said(objective)} from the optimum, one variable moved by steps of its grid, up"
        " to its bounds."
    )
    caption += f" What is not allowed breaks: {'; '.join(sorted(blocked))}." if blocked else ""
    title = f"Stage {name}: every variable moved alone"
    return Drawing(
        name=f"sensitivity_{name}", group=name, title=title, caption=caption, figure=figure
    )


def _draw_change(ax, moved: Sensitivity, change: np.ndarray, limits: tuple[float, float]) -> None:
    """Draw the change [%] of the objective over one variable; the optimum and what is allowed stand
    out.
    """
    value, kept, centre = moved.value, np.array([not b for b in moved.broken]), moved.step == 0
    dots = {"ls": "", "marker": "o", "zorder": 3}
    ax.plot(value, change, color=BLUE, lw=1.1, zorder=2)
    ax.plot(value[kept], change[kept], ms=5, color=BLUE, **dots)
    ax.plot(value[~kept], change[~kept], ms=5, mfc="white", mec=ORANGE, **dots)
    ax.plot(value[centre], change[centre], ms=8, color=INK, **(dots | {"zorder": 4}))
    beyond = [y for y in change if np.isfinite(y) and not limits[0] <= y <= limits[1]]
    if beyond:
        text = "beyond: " + ", ".join(f"{y:+.0f} %".replace("-", "−") for y in beyond)
        box = {"fc": "white", "ec": "none", "pad": 1.5}
        place = {"transform": ax.transAxes, "ha": "right", "va": "top"}
        ax.text(0.97, 0.97, text, fontsize=7.5, bbox=box, **place)
    relative_to, reach = moved.variable.relative_to, 3.4 * moved.variable.spacing
    less = "" if relative_to is None else f"less {lowered(dimension_label(relative_to))} "
    ax.set_title(dimension_label(moved.variable.name), fontsize=8.5)
    ax.set(
        xlabel=f"{less}[{moved.variable.unit}]",
        xlim=(value[centre][0] - reach, value[centre][0] + reach),
        ylim=limits,
    )
    ax.xaxis.set_major_locator(MaxNLocator(4))
    ax.yaxis.set_major_locator(MaxNLocator(5))


def shown_range(values) -> tuple[float, float]:
    """Return limits that show all values but a few far off: those beyond four times what nine of
    ten keep to.
    """
    values = values[np.isfinite(values)]
    far = max(4 * np.percentile(np.abs(values), 90), 0.05)
    low, high = max(values.min(), -far), min(values.max(), far)
    edge = 0.1 * max(high - low, 0.05)
    return low - edge, high + edge


def hulls(findings: Findings) -> Drawing:
    """Return plan and side view of the reference and of every stage's design, all to one scale,
    with the lines near them.
    """
    shown = findings.designs
    one = [d.batch.members for d in shown]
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
        for profile in d.batch.line_shapes():
            plan.plot(profile[:, 0], profile[:, 1], color=INK, lw=0.9)
            side.plot(profile[:, 0], profile[:, 2], color=INK, lw=0.9)
        _hull_axes(plan, side, reach, keel, top, first=k % across == 0)
        sizes = ", ".join(f"{lowered(dimension_label(n)).split()[-1]} {v:.4g}" for n, v in d.sizes)
        plan.set_title(f"{d.label}\n{sizes}", fontsize=8.5 if across < 5 else 7.5)
    caption = (
        "From above and from the side, all to one scale; waves and wind along x. Lines at rest."
    )
    return Drawing(
        name="hulls",
        group="designs",
        title="Hulls of the optima beside the reference",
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


def _half(member: HullMember) -> float:
    """Return half the width of a member [m]."""
    top = member.diameter if member.end_diameter is None else member.end_diameter
    sides = getattr(member, "sides", None)
    return float(max(member.diameter, top) if sides is None else max(sides)) / 2


def _draw_plan(ax, members: Sequence[HullMember], colour: str) -> None:
    """Draw a hull from above: braces as lines, columns and plates as circles or rectangles."""
    for member in members:
        ends, sides = np.stack([member.start, member.end]), getattr(member, "sides", None)
        if not _upright(ends):
            ax.plot(*ends[:, :2].T, color=GREY, lw=1.2, zorder=1.5)
            continue
        plate = member.name.startswith("heave plate")
        look = {"alpha": 0.25, "ec": colour} if plate else {"alpha": 0.75, "ec": INK, "zorder": 2}
        look["fc"] = "white" if getattr(member, "hole", False) else colour
        if sides is None:
            shape = Circle(ends[0, :2], _half(member), lw=0.8, **look)
        else:
            shape = Rectangle(ends[0, :2] - np.array(sides) / 2, *sides, lw=0.8, **look)
        ax.add_patch(shape)


def _draw_side(ax, members: Sequence[HullMember], colour: str) -> None:
    """Draw a hull from the side; columns behind each other are drawn once."""
    ax.axhline(0, color=SKY, lw=1.1, zorder=3)
    drawn = set()
    for member in members:
        ends = np.stack([member.start, member.end])
        if not _upright(ends):
            ax.plot(*ends[:, [0, 2]].T, color=GREY, lw=1.2, zorder=1.5)
            continue
        (x, low), (_, high) = np.round(ends[:, [0, 2]], 6)
        if (x, low) not in drawn and not getattr(member, "hole", False):
            drawn.add((x, low))
            alpha = 0.45 if member.name.startswith("heave plate") else 0.75
            ax.add_patch(_outline(member, x, low, high, colour, alpha))


def _outline(member: HullMember, x, low, high, colour, alpha) -> Polygon:
    """Return an upright member from the side, tapered as it is."""
    sides = getattr(member, "sides", None)
    top = member.diameter if member.end_diameter is None else member.end_diameter
    below, above = (
        (float(member.diameter) / 2, float(top) / 2) if sides is None else [sides[0] / 2] * 2
    )
    corners = [(x - below, low), (x + below, low), (x + above, high), (x - above, high)]
    return Polygon(corners, fc=colour, alpha=alpha, ec=INK, lw=0.7, zorder=2)


def lines(result: OptimisationResult, findings: Findings) -> Drawing:
    """Return the most loaded line of every design at rest and at the mean offset, seen from its
    anchor.
    """
    shown, state = findings.designs, result.study.cost_state
    rows = -(-len(shown) // 2)
    figure, axes = grid(
        rows, min(len(shown), 2), width=11.0, height=1.55, gaps=(0.55,), top=0.72, between=0.45
    )
    shapes = [d.batch.line_shapes(s)[0] for d in shown for s in (None, state)]
    reach = max(float(np.hypot(*(shape[-1, :2] - shape[0, :2]))) for shape in shapes)
    for k, ax in enumerate(axes.ravel()):
        if k >= len(shown):
            ax.remove()
            continue
        _draw_line(
            ax, shown[k], state, result.basis.depth, COLOURS[(k - 1) % len(COLOURS)] if k else INK
        )
        depth = result.basis.depth
        ax.set(xlim=(-0.02 * reach, 1.04 * reach), ylim=(-0.13 * depth, 1.12 * depth))
        ax.axhline(depth, color=SKY, lw=1.0)
        ax.axhline(0, color=SEABED, lw=1.2, zorder=0.9)
        ax.yaxis.set_major_locator(MaxNLocator(4))
        if k >= len(shown) - axes.shape[1]:
            ax.set_xlabel("Distance from the anchor [m]")
        d = shown[k]
        ax.set_title(f"{d.label}: {d.slack:.3f} times the straight distance", fontsize=8.5)
    for ax in axes[:, 0]:
        ax.set_ylabel("Height [m]")
    handles = [
        Line2D([], [], color=INK, lw=1.2, ls=(0, (4, 2))),
        Line2D([], [], color=INK, lw=1.4),
        Line2D([], [], color="black", lw=3.2),
        Line2D([], [], color=SKY),
    ]
    legend(
        figure,
        handles,
        ["at rest", f"mean offset, state {state}", "on the seabed (upper: at rest)", "still water"],
    )
    caption = (
        "The most loaded line of every design, in its plane from the anchor towards the platform,"
        f" at rest and at the mean offset of state {state}. Heights enlarged."
    )
    return Drawing(
        name="lines",
        group="designs",
        title="Lines of the optima beside the reference",
        caption=caption,
        figure=figure,
    )


def _draw_line(ax, shown: Shown, state: str, depth: float, colour: str) -> None:
    """Draw the most loaded line of a design in a state, at rest dashed; what lies on the seabed
    thick and black.
    """
    line = int(shown.batch.loaded_line(state)[0])
    for k, (of, dash) in enumerate(((None, (0, (4, 2))), (state, "-"))):
        points = shown.batch.line_shapes(of)[line]
        along, up = np.hypot(*(points[:, :2] - points[0, :2]).T), points[:, 2] + depth
        ax.plot(along, up, color=colour, ls=dash, lw=1.4, zorder=3)
        lying = up < 1e-6 * depth
        ax.plot(
            along[lying],
            up[lying] - (0.035 + 0.05 * k) * depth,
            color="black",
            lw=3.0,
            ls="-" if k else (0, (1.2, 0.6)),
            zorder=2,
            solid_capstyle="butt",
        )


def costs(findings: Findings) -> Drawing:
    """Return the account of every design as stacked bars."""
    accounts = {
        d.label.replace(", ", ",\n"): {i.name: np.ravel(i.cost)[0] for i in d.account}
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
