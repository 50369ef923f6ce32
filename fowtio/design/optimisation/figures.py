"""Figures of an optimisation: search history, Pareto fronts and the optima to scale."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace

import numpy as np
import scipy

from fowtio.design.optimisation.labels import dimension_label, label, name_in_sentence, unit
from fowtio.design.optimisation.results import OptimisationResult
from fowtio.design.optimisation.sensitivity import Findings, Shown
from fowtio.report.chart import (
    BLUE,
    DASHED,
    FULL,
    GREY,
    INK,
    ORANGE,
    PALE,
    Axis,
    Chart,
    Curve,
    line_style,
    linear_axis,
    paths,
    scaled_panel,
    single_panel,
)
from fowtio.report.drawing import Drawing
from fowtio.results.scene.drawing import draw_scene
from fowtio.results.scene.geometry import Scene
from fowtio.results.scene.hull import member_hull
from fowtio_model.sizing.hull import Member

_WIDTH = 440.0  # of two panels in a row [px]


def drawings(result: OptimisationResult, findings: Findings) -> Iterator[Drawing]:
    """Yield all figures of an optimisation."""
    for name, stage in result.stages.items():
        if stage.stage.method != "grid":
            yield evolution(result, name)
        if len(stage.front):
            yield pareto(result, name)
    for name, shown in findings.shown.items():
        yield system(name, shown)
    yield hulls(findings)


def evolution(result: OptimisationResult, name: str) -> Drawing:
    """Return the objectives and dimensions of the designs tried, and of the best feasible ones."""
    archive = result.stages[name].archive
    objectives = result.stages[name].stage.objectives
    # Each objective and each dimension has a panel.
    histories = {_with_unit(objective): archive.value(objective) for objective in objectives}
    for d, (dimension, length_unit) in enumerate(result.dimensions.items()):
        heading = f"{dimension_label(dimension)} [{length_unit}]".removesuffix(" []")
        histories[heading] = archive.designs[:, d]

    # A design is drawn in the first generation that has it.
    first_generation = np.zeros(len(archive.violation))
    for number, members in reversed(list(enumerate(archive.generations, start=1))):
        first_generation[members] = number
    curves: dict[str, list[Curve]] = defaultdict(list)
    for title, values in histories.items():
        for text, inside, colour in (
            ("infeasible", ~archive.feasible, ORANGE),
            ("feasible", archive.feasible, GREY),
        ):
            is_drawn = inside & (first_generation > 0) & np.isfinite(values)
            x, y = first_generation[is_drawn], values[is_drawn]
            dots = Curve(x=x, y=y, label=text, colour=colour, marker="circle", width=3)
            curves[title] += [dots] if is_drawn.any() else []
    for k, objective in enumerate(objectives):
        # The archive row of the best design in each generation; None if none is feasible.
        bests = [archive.best(objective, members) for members in archive.generations]
        generations = 1 + np.flatnonzero([row is not None for row in bests])
        rows = [row for row in bests if row is not None]
        text = f"least {name_in_sentence(objective)}"
        for title, values in histories.items() if rows else ():
            curves[title].append(
                Curve(x=generations, y=values[rows], label=text, **line_style(2 * k))
            )

    step = "Design" if result.stages[name].stage.method == "slopes" else "Generation"
    count = max(len(archive.generations), 2)
    steps = Axis(low=0.7, high=count + 0.3, step=1 + count // 6, label=step)
    panels = [
        single_panel(
            title,
            drawn,
            steps,
            linear_axis(np.hstack([c.y for c in drawn]), zero=False),
            width=_WIDTH,
        )
        for title, drawn in curves.items()
        if drawn
    ]
    return Drawing(
        name=f"evolution_{name}",
        group=name,
        title=f"Stage {name}: the search",
        caption=f"The designs tried, and the best feasible one after each {step.lower()}.",
        figure=Chart(panels=panels, columns=2),
    )


def _with_unit(name: str) -> str:
    return f"{label(name)} [{unit(name)}]" if unit(name) else label(name)


def pareto(result: OptimisationResult, name: str) -> Drawing:
    """Return the Pareto front, with a panel for each further objective over the first."""
    stage = result.stages[name]
    archive = stage.archive
    first, *others = stage.stage.objectives
    panels = []
    for objective in others:
        points = np.stack([archive.value(first), archive.value(objective)])
        reference = np.array([[result.reference_values.get(n, np.nan)] for n in (first, objective)])
        groups = (
            ("feasible designs", points[:, archive.feasible], PALE, 2.5),
            ("Pareto front", points[:, stage.front], BLUE, 5),
            ("picks", points[:, stage.picks], ORANGE, 8),
            ("reference", reference, INK, 8),
        )
        curves = [
            Curve(x=x, y=y, label=text, colour=colour, marker="circle", width=size)
            for text, (x, y), colour, size in groups
        ]
        # Dominated designs can lie far away, so the axes span only the front and the reference.
        extent = np.hstack([points[:, stage.front], reference])
        x_axis = linear_axis(extent[0], zero=False, label=_with_unit(first))
        y_axis = linear_axis(extent[1], zero=False)
        title = _with_unit(objective)
        panels.append(single_panel(title, curves, x_axis, y_axis, width=FULL, height=360))
    return Drawing(
        name=f"pareto_{name}",
        group=name,
        title=f"Stage {name}: Pareto front",
        caption="Non-dominated designs (Pareto front).",
        figure=Chart(panels=panels, columns=1),
    )


def system(name: str, shown: Shown) -> Drawing:
    """Return the design of a stage with its tower, rotor and moorings."""
    model = shown.loads.loads.model
    scene = Scene(
        structure=model.structure,
        shape=member_hull(shown.analysed.floater.hull.members),
        mooring=model.mooring,
        depth=model.depth,
        aerodynamics=model.aerodynamics,
    )
    title = f"Stage {name}: hull, turbine and mooring lines"
    return replace(draw_scene(scene), name=f"system_{name}", group="designs", title=title)


def hulls(findings: Findings) -> Drawing:
    """Return the outlines of the reference and of each stage's design, in plan and side view."""
    plans, sides = [], []
    for k, design in enumerate(findings.designs):
        members = design.analysed.floater.hull.members
        from_above, from_side = zip(*map(_outlines, members), strict=True)
        # The first design is the reference.
        style = line_style(k - 1) if k else {"colour": GREY, "dash": DASHED}
        plans.append(paths(from_above, label=design.label, width=1.2, **style))
        sides.append(paths(from_side, width=1.2, **style))
    panels = [
        scaled_panel("Plan view, y [m]", plans, _WIDTH, _WIDTH),
        scaled_panel("Side view, z [m]", sides, _WIDTH, _WIDTH),
    ]
    return Drawing(
        name="hulls",
        group="designs",
        title="Hulls of the optima and of the reference design",
        caption="Without loads. Waves and wind are along x.",
        figure=Chart(panels=panels, columns=2),
    )


def _outlines(member: Member) -> tuple[np.ndarray, np.ndarray]:
    """Return the outlines (points, 2) of a member from above and from the side."""
    corners = member.panels(48).reshape(-1, 3)

    def outline(points: np.ndarray) -> np.ndarray:
        vertices = scipy.spatial.ConvexHull(points).vertices
        return points[[*vertices, vertices[0]]]

    return outline(corners[:, :2]), outline(corners[:, ::2])
