"""Figures of the fatigue over a lifetime."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import compress

import numpy as np

from fowtio.lifetime.fatigue.members import fatigue_life
from fowtio.lifetime.hindcast.report import hindcast_drawing
from fowtio.lifetime.moorings.report import watch_circle
from fowtio.lifetime.verdict.by_wind_speed import WindStatistics, wind_classes
from fowtio.lifetime.verdict.results import LifetimeLoads, LineFatigue
from fowtio.report.chart import (
    BLUE,
    DASHED,
    FULL,
    GREY,
    HALF,
    INK,
    ORANGE,
    SKY,
    Axis,
    Chart,
    Curve,
    Panel,
    bars,
    horizontal_line,
    line_style,
    linear_axis,
    log_axis,
    single_panel,
)
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import channel_label, display_unit
from fowtio.results.case_values import tower_moments
from fowtio.results.scene.drawing import draw_scene
from fowtio.results.scene.of_model import model_scene
from fowtio_model.loads.resultants import BASE_MOMENT
from fowtio_model.mooring.channels import upper_tensions
from fowtio_model.sizing.stability import IntactStability

_WIND_SPEED = "Wind speed at the hub [m/s]"
_HEIGHT = "Height above still water [m]"
_TOWER_PANEL = 200  # pixels in height
_OVER_WIND = (
    *("RotSpeed", "BldPitch1", "RtAeroFxh", "PtfmSurge", "PtfmPitch", "NcIMUTAxs"),
    *("OoPDefl1", "RootMyb1", "RootMxb1"),
)


def drawings(study: LifetimeLoads) -> Iterator[Drawing]:
    """Draw all figures of a lifetime."""
    yield draw_scene(model_scene(study.loads.model))
    if study.hindcast:
        yield hindcast_drawing(study.hindcast)
    elif np.any(study.design.equivalent_range):
        yield _damage_by_condition(study)
    if study.by_wind_speed and len(study.by_wind_speed.wind_speed) > 1:
        yield from _over_wind_speed(study, study.by_wind_speed)
    if len(study.stations) > 1 or study.has_tower_damage:
        yield _tower(study)
    if study.stability is not None:
        yield _stability(study.stability)
    if study.has_verdict and study.lines:
        yield _damage_along(study.lines)
    if study.moorings is not None:
        yield watch_circle(study.moorings)


def _stability(stability: IntactStability) -> Drawing:
    """Draw the righting and the heeling moment about the critical axis."""
    limit = np.degrees(stability.limit_angle)
    heel = np.degrees(stability.heel)
    is_shown = heel <= 1.2 * limit + 4
    righting, heeling = stability.righting[is_shown] / 1e6, stability.heeling[is_shown] / 1e6
    y_axis = linear_axis(np.append(righting, heeling))
    curves = [
        Curve(x=heel[is_shown], y=righting, label="Righting moment", colour=BLUE),
        Curve(x=heel[is_shown], y=heeling, label="Heeling moment of the wind", colour=ORANGE),
        Curve(
            x=np.array([limit, limit]),
            y=np.array([y_axis.low, y_axis.high]),
            label="An opening is immersed" if stability.ends_by_flooding else "Second intercept",
            colour=GREY,
            dash=DASHED,
        ),
    ]
    x_axis = linear_axis(heel[is_shown], label="Heel [deg]")
    return Drawing(
        name="stability",
        group="stability",
        title=f"Area ratio of {stability.area_ratio:.2f}, against {stability.required_ratio:g}",
        caption=f"Heel towards {np.degrees(stability.direction):.0f}°, the worst direction. The"
        " righting moment includes the free surfaces in the tanks. Wind on the hull is omitted.",
        figure=Chart(panels=[single_panel("Moment [MN m]", curves, x_axis, y_axis, width=FULL)]),
    )


def _tower(study: LifetimeLoads) -> Drawing:
    """Draw the results over the height of the tower, and around its weakest station."""
    panels = _along_tower(study) if len(study.stations) > 1 else []
    if study.has_tower_damage:
        panels.append(_damage_around(study))
    return Drawing(
        name="tower",
        group="fatigue",
        title="Stress and fatigue of the tower",
        caption="Stress and life are those of the worst point of each station, with the safety "
        "factors. The walls are derived from mass and stiffness. Buckling, flanges and the further "
        "stress concentration at a step in the wall are not checked.",
        figure=Chart(panels=panels, columns=2),
    )


def _along_tower(study: LifetimeLoads) -> list[Panel]:
    """Draw wall thickness, stress utilisation and fatigue life over the height of the tower."""
    stations, settings = study.stations, study.settings
    height = np.array([station.height for station in stations])
    y = linear_axis(height, zero=False, margin=0.02)

    def panel(title: str, values: Sequence[float], x: Axis, limit: float | None = None) -> Panel:
        curve = Curve(x=np.array(values), y=height)
        curves = [curve, replace(curve, marker="circle", width=3.5, label="Station")]
        if limit is not None:
            ends = np.array([y.low, y.high])
            curves.append(Curve(x=np.full(2, limit), y=ends, colour=INK, width=1.2, label="Limit"))
        return single_panel(title, curves, x, y, width=HALF, height=_TOWER_PANEL)

    wall = [1e3 * station.section.thickness for station in stations]
    stress = [station.stress_utilisation for station in stations]
    panels = [
        panel(_HEIGHT, wall, linear_axis(wall, label="Wall thickness [mm]")),
        panel(_HEIGHT, stress, linear_axis([*stress, 1], label="Stress over strength"), 1.0),
    ]
    if study.has_verdict:
        lives = [fatigue_life(station.damage, settings.design_factor) for station in stations]
        low, high = min(*lives, settings.years) / 2, 2 * max(*lives, settings.years)
        x = Axis(low=low, high=high, log=True, label="Fatigue life [years]")
        panels.append(panel(_HEIGHT, lives, x, settings.years))
    return panels


def _damage_along(lines: Sequence[LineFatigue]) -> Drawing:
    """Draw the damage times the design fatigue factor over the length of each mooring line."""
    curves = [
        Curve(
            x=100 * fatigue.distance / fatigue.distance[-1],
            y=fatigue.damage.total * fatigue.line.fatigue_factor,
            label=f"Line {fatigue.line.name}",
            **line_style(k),
        )
        for k, fatigue in enumerate(lines)
    ]
    x = Axis(low=0.0, high=100.0, label="Length from end A [%]")
    curves.append(horizontal_line(x, 1.0, INK, label="Limit"))
    values = np.concatenate([curve.y for curve in curves])
    # The axis reaches down to half the smallest value (0.3 decades), and spans 1 to 8 decades.
    decades = np.clip(np.log10(values.max() / max(values.min(), 1e-300)) + 0.3, 1.0, 8.0)
    y = log_axis(values, decades)
    title = "Damage times design fatigue factor"
    return Drawing(
        name="line_damage",
        group="moorings",
        title="Fatigue along the mooring lines",
        caption="Quasi-static lines are evaluated at their ends, dynamic lines also between them. "
        "Values more than eight decades below the largest are not shown.",
        figure=Chart(panels=[single_panel(title, curves, x, y, width=FULL, height=220)]),
    )


def _damage_by_condition(study: LifetimeLoads) -> Drawing:
    """Draw the damage of tower, blade and most loaded line by wind speed and by wave height."""
    design, hours = study.design, study.loads.hours
    of_channel = dict(zip(design.channels, design.damage_fraction.T, strict=True))
    tower_channel = next(iter(tower_moments(study.loads.model)), BASE_MOMENT)
    # Each entry is the damage by load case; `.worst` indexes the most damaged point of a part.
    damage = {"Tower": of_channel[tower_channel]}
    if study.has_tower_damage:
        damage = {
            f"Tower at {study.weakest_station.height:.0f} m": study.tower.by_case[:, study.worst]
        }
    if "RootMyb1" in of_channel:
        damage["Blade root, flapwise"] = of_channel["RootMyb1"]
    if study.lines:
        worst = max(study.lines, key=lambda x: x.damage.total.max() * x.line.fatigue_factor)
        damage[f"Line {worst.line.name}"] = worst.damage.by_case[:, worst.worst]

    cases = list(compress(study.loads.cases, hours))  # those with hours
    speeds = wind_classes([case.wind_speed for case in cases])
    heights = np.floor([case.wave_height for case in cases]) + 0.5
    panels = [
        _shares(f"{part} [%]", label, classes, width, by_case[hours > 0], hours[hours > 0])
        for label, classes, width in ((_WIND_SPEED, speeds, 2.0), ("Hs [m]", heights, 1.0))
        for part, by_case in damage.items()
    ]
    return Drawing(
        name="design",
        group="design",
        title="Where the fatigue damage arises",
        caption="Shares of the lifetime damage and of the time, by wind speed and by significant "
        "wave height in classes of 1 m.",
        figure=Chart(panels=panels, columns=len(damage)),
    )


def _shares(
    title: str, label: str, classes: np.ndarray, width: float, damage: np.ndarray, hours: np.ndarray
) -> Panel:
    """Draw the share of each class in the damage and in the time.

    For every load case, `classes` holds the centre of its class, which has at most the `width`.
    """
    centres, index = np.unique(classes, return_inverse=True)
    spacing = np.diff(centres).min(initial=width)
    of_damage, of_time = (100 * np.bincount(index, x) / (x.sum() or 1.0) for x in (damage, hours))
    curves = [
        bars(centres, of_damage, 0.85 * spacing, "Damage", BLUE),
        Curve(x=centres, y=of_time, label="Time", colour=ORANGE, marker="circle", width=4),
    ]
    return single_panel(title, curves, Axis(low=0.0, high=centres[-1] + spacing, label=label))


def _over_wind_speed(study: LifetimeLoads, table: WindStatistics) -> Iterator[Drawing]:
    """Draw the power curve, and the statistics of the main channels over the wind speed."""
    speeds = table.wind_speed
    x = linear_axis(speeds, zero=False, label=_WIND_SPEED)
    names = [name for name in _OVER_WIND if name in table.names]
    names += study.loads.model.base_moment_channels
    lines = [table.names.index(n) for n in upper_tensions(study.loads.model.mooring, table.names)]
    if lines:
        most_loaded = lines[table.maximum[:, lines].max(axis=0).argmax()]
        names.append(table.names[most_loaded])

    panels = []
    for k in map(table.names.index, names):
        unit, factor = display_unit(table.units[k])
        mean, std = factor * table.mean[:, k], factor * table.std[:, k]
        curves = [
            Curve(x=speeds, y=mean + std, low=mean - std, label="Mean ± σ", colour=SKY),
            Curve(x=speeds, y=mean, label="Mean"),
            *(
                Curve(x=speeds, y=factor * end[:, k], label="Extremes", colour=ORANGE, dash=DASHED)
                for end in (table.maximum, table.minimum)
            ),
        ]
        panels.append(single_panel(f"{channel_label(table.names[k])} [{unit}]", curves, x))
    yield Drawing(
        name="over_wind_speed",
        group="production",
        title="Statistics over the wind speed",
        caption="Power production, without safety factors. Mean and standard deviation σ are "
        "averages over the seas at each wind speed, and the extremes are the largest expected.",
        figure=Chart(panels=panels, columns=3),
    )

    if table.power is not None:
        power = Curve(x=speeds, y=table.power / 1e6)
        curves = [power, replace(power, marker="circle", width=5)]
        yield Drawing(
            name="power_curve",
            group="production",
            title="Power curve",
            caption="Mean electrical power of the moving turbine in its turbulent wind.",
            figure=Chart(panels=[single_panel("Power [MW]", curves, x, width=FULL, height=150)]),
        )


def _damage_around(study: LifetimeLoads) -> Panel:
    """Draw the damage times the design fatigue factor around the weakest station of the tower."""
    angle = np.degrees([*study.angles, study.angles[0] + 2 * np.pi])
    damage = study.tower.total * study.settings.design_factor
    curve = Curve(x=angle, y=np.append(damage, damage[0]))
    x = Axis(low=-8.0, high=368.0, step=90.0, label="Angle from +x towards +y [deg]")
    title = f"Fatigue utilisation, {study.weakest_station.label}"
    return single_panel(title, [curve], x, width=HALF, height=_TOWER_PANEL)
