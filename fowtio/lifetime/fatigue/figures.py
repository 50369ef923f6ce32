"""Figures of the fatigue over a lifetime."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np

from fowtio.lifetime.fatigue.results import LifetimeLoads, LineFatigue
from fowtio.lifetime.hindcast.report import damage_steps, hindcast_drawing
from fowtio.lifetime.moorings.report import watch_circle
from fowtio.report.chart import (
    FULL,
    INK,
    Axis,
    Chart,
    Curve,
    horizontal_line,
    line_style,
    log_axis,
    single_panel,
)
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import ROTOR_LOADS, panel_label, tension_channels
from fowtio.results.scene.drawing import draw_scene
from fowtio.results.scene.of_model import model_scene
from fowtio.results.tables import tower_moments


def drawings(study: LifetimeLoads) -> Iterator[Drawing]:
    """Draw all figures of a lifetime."""
    yield draw_scene(model_scene(study.loads.model))
    if study.hindcast:
        yield hindcast_drawing(study.hindcast)
    elif np.any(study.design.equivalent):
        yield _damage_by_wind(study)
    if study.has_tower_damage:
        yield _damage_around(study)
    if study.has_verdict and study.lines:
        yield _damage_along(study.lines)
    if study.moorings is not None:
        yield watch_circle(study.moorings)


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


def _damage_by_wind(study: LifetimeLoads) -> Drawing:
    """Contribution of each wind speed to the damage of the turbine and of the most loaded line."""
    design = study.design
    main = (*tower_moments(study.loads.model), *ROTOR_LOADS)
    shown = [k for k, name in enumerate(design.channels) if name in main]
    if lines := tension_channels(design.channels):
        shown.append(lines[design.equivalent[lines].argmax()])
    speeds = [case.wind_speed for case in study.loads.cases]
    edges = np.arange(0.0, max(*speeds, 2.0) + 2.0, 2.0)
    fractions = {
        panel_label(design.channels[k]): design.damage_fraction[:, k]
        for k in shown
        if design.equivalent[k] > 0
    }
    curves = damage_steps(speeds, edges, fractions)
    x = "Wind speed at the hub [m/s]"
    panel = single_panel("Fraction of the damage [%]", curves, x, width=FULL, height=200)
    return Drawing(
        name="design",
        group="design",
        title="Damage by wind speed",
        caption="Contribution of each wind speed to the lifetime damage.",
        figure=Chart(panels=[panel]),
    )


def _damage_around(study: LifetimeLoads) -> Drawing:
    """Damage around the tower base."""
    angle = np.degrees([*study.angles, study.angles[0] + 2 * np.pi])
    damage = study.tower.total * study.settings.design_factor
    curve = Curve(x=angle, y=np.append(damage, damage[0]))
    x = Axis(low=-8.0, high=368.0, step=90.0, label="Angle from +x towards +y [deg]")
    panel = single_panel(f"Damage in {study.tower.years:g} years", [curve], x, width=FULL)
    return Drawing(
        name="damage_around",
        group="fatigue",
        title="Damage around the tower base",
        caption="Damage times the design fatigue factor, which is the utilisation.",
        figure=Chart(panels=[panel]),
    )
