"""Figures of a farm: its plan view, and the spectra of motions and tensions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

import numpy as np

from fowtio.analysis.farm.analyse import FarmCaseResult, FarmPoint
from fowtio.analysis.farm.model import Farm
from fowtio.atomic import slug
from fowtio.report.chart import BLUE, FULL, GREY, INK, ORANGE, SEABED, Chart, Curve, scaled_panel
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import tension_names
from fowtio.results.charts import Curves, spectrum_chart
from fowtio.results.farm import FarmResults
from fowtio_model.conventions import turn_about_z
from fowtio_model.mooring.system import line_profiles

_MOST_LINES = 4  # whose tension spectra are drawn


def farm_drawings(results: FarmResults, points: Mapping[FarmPoint, str]) -> Iterator[Drawing]:
    """Yield the plan views of labelled operating points, and the spectra of each load case."""
    for point, label in points.items():
        yield plan_view(results.farm, point, label)
    for item in results:
        yield from _spectra(item)


def plan_view(farm: Farm, point: FarmPoint, label: str) -> Drawing:
    """Return floaters, lines and anchors from above, to scale, at the mean offsets."""
    curves, anchors, centres = list[Curve](), [], []
    for shapes, anchor_points, shared in _lines(farm, point):
        name, colour = ("line between floaters", ORANGE) if shared else ("anchor line", BLUE)
        curves += [Curve(x=s[:, 0], y=s[:, 1], label=name, colour=colour) for s in shapes]
        anchors += list(anchor_points)
    for floater, floater_point in zip(farm.floaters, point.points, strict=True):
        offset = [floater_point.mean_offset.get(dof, 0.0) for dof in ("surge", "sway")]
        to_farm = turn_about_z(floater.heading)[:2, :2]  # the offset is in the floater's axes
        centres.append(floater.position + to_farm @ offset)
    at_rest = [floater.position for floater in farm.floaters]
    curves += [
        _markers(anchors, "anchor", marker="triangle", colour=SEABED),
        _markers(at_rest, "floater at zero offset", marker="circle", colour=GREY, hollow=True),
        _markers(centres, "floater", marker="circle", colour=INK),
    ]

    panel = scaled_panel("y [m]", curves, FULL, height=560.0, margin=100.0)
    above = 14 * (panel.x.high - panel.x.low) / FULL  # labels stand 14 px above their points
    texts = [(cx, cy + above, name) for (cx, cy), name in zip(centres, farm.names, strict=True)]
    texts += [(lx, ly + above / 2, numbers) for (lx, ly), numbers in _legs(point)]
    plot = replace(panel.plots[0], texts=texts)
    return Drawing(
        name=f"plan_{slug(label)}",
        group="plan",
        title=f"Plan view: {label}",
        caption="Floaters and lines at the equilibrium in the mean wind and current. Numbers are "
        "those of the lines of the shared moorings.",
        figure=Chart(panels=[replace(panel, plots=[plot])], columns=1),
    )


def _lines(farm: Farm, point: FarmPoint) -> Iterator[tuple[np.ndarray, np.ndarray, bool]]:
    """Yield the mooring lines in plan view, in the axes of the farm [m].

    Each item holds the shapes (lines, points, 2), the positions of the anchors (anchors, 2), and
    whether these lines join floaters. The groups of shared lines come first, and then the lines
    from the deck of each floater.
    """
    for group, state in zip(point.position.groups, point.position.states, strict=True):
        anchors = state.point_position[group.system.points["fixed"], :2]
        positions, _ = line_profiles(group.system, state, n=11)
        yield positions[..., :2], anchors, len(group.floaters) > 1
    for floater, floater_point in zip(farm.floaters, point.points, strict=True):
        mooring, mean = floater_point.system.mooring, floater_point.mean.mooring
        if mooring is not None and mean is not None:
            to_farm = turn_about_z(floater.heading)[:2, :2].T
            positions, _ = line_profiles(mooring, mean, n=11)
            shapes = positions[..., :2]
            anchors = mean.point_position[mooring.points["fixed"], :2]
            yield floater.position + shapes @ to_farm, floater.position + anchors @ to_farm, False


def _legs(point: FarmPoint) -> Iterator[tuple[np.ndarray, str]]:
    """Yield the centre (2,) of each leg of the shared moorings, and the numbers of its lines."""
    for group, state in zip(point.position.groups, point.position.states, strict=True):
        for lines, _ in group.system.legs:
            middles = state.point_position[group.system.ends[lines], :2].mean(axis=1)
            centre = np.average(middles, axis=0, weights=group.system.length[lines])
            yield centre, ", ".join(map(str, group.lines[lines] + 1))


def _markers(points: Sequence, label: str, **style: Any) -> Curve:
    x, y = np.reshape(points, (-1, 2)).T
    return Curve(x=x, y=y, label=label, width=7, **style)


def _spectra(item: FarmCaseResult) -> Iterator[Drawing]:
    """Yield the spectra of the floaters, and of the tensions that vary most."""
    floaters = [
        Curves(
            label=name,
            omega=result.omega,
            names=result.statistics.names,
            units=result.statistics.units,
            values=result.spectra,
            case=result.case.name,
        )
        for name, result in item.floaters.items()
    ]
    charts = {"floaters": spectrum_chart(floaters)}
    if item.tensions is not None:
        names = item.tensions.names
        tensions = Curves(
            label="",
            omega=item.omega,
            names=names,
            units=item.tensions.units,
            values=item.tension_spectra,
        )
        by_std = [names[k] for k in np.argsort(-item.tensions.std)]
        shown = tension_names(by_std)[:_MOST_LINES]
        charts["shared moorings"] = spectrum_chart([tensions], shown)
    for subject, chart in charts.items():
        yield Drawing(
            name=f"spectra_{slug(item.case.name)}_{slug(subject)}",
            group=f"responses {item.case.name}",
            title=f"Response spectra of the {subject}: {item.case.name}",
            caption="One-sided spectra of the main channels.",
            figure=chart,
        )
