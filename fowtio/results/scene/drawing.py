"""Drawing of a floating turbine to scale, in parallel projections."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

import numpy as np

from fowtio.lazy import mpl
from fowtio.report.chart import BLUE, GREY, INK, SKY
from fowtio.report.drawing import Drawing
from fowtio.report.plot import HULL, styled, view_axes
from fowtio.results.scene.geometry import Scene
from fowtio.results.scene.panels import joined, level_circle, normals

WHITE_PAINT, SEABED = "#D4D9DE", "#8C6D46"
LIGHT = np.array([-0.55, 0.6, 0.58])  # in the axes of the view: right, up, towards the viewer
_UNDER_WATER, _WATER, _ABOVE_WATER = 1, 2, 3  # order of painting


def draw_scene(scene: Scene) -> Drawing:
    """Draw the floating turbine, its hull in close-up, and a side view with the mooring lines."""
    caption = (
        f"To scale and at rest, in water {scene.depth:g} m deep. {scene.shape.source}"
        f" Drawn schematically: {scene.schematic}."
    )
    title = "Hull, turbine and mooring lines"
    figure = partial(_three_views, scene)
    return Drawing(name="system", group="system", title=title, caption=caption, figure=figure)


@styled
def _three_views(scene: Scene) -> mpl.figure.Figure:
    figure = mpl.figure.Figure(figsize=(11.0, 5.6))
    draw_turbine(figure.add_axes((0.01, 0.01, 0.41, 0.93)), scene)
    _draw_hull(figure.add_axes((0.46, 0.47, 0.53, 0.47)), scene)
    _draw_side(figure.add_axes((0.51, 0.09, 0.47, 0.32)), scene)
    for x, y, title in (
        (0.01, 0.96, "From upwind"),
        (0.46, 0.96, "Hull"),
        (0.46, 0.43, "Side view with the mooring lines"),
    ):
        figure.text(x, y, title, fontsize=9.5)
    return figure


def draw_turbine(axes: mpl.axes.Axes, scene: Scene) -> None:
    """Draw the whole floating turbine obliquely from upwind."""
    view = view_axes(-28.0, 12.0)
    _draw_oblique(
        axes, scene, view, [scene.tower, scene.rotor], 0.45 * scene.structure.rotor.diameter
    )


def _draw_hull(axes: mpl.axes.Axes, scene: Scene) -> None:
    """Draw the hull with the lowest part of the tower."""
    tower_z = scene.tower[..., 2]
    stub = scene.tower[tower_z.min(axis=1) <= tower_z.min() + 1e-6]  # the lowest ring of panels
    rim = stub[..., 2].max()
    centre = np.append(scene.structure.reference_point[:2], rim)
    # The stub is closed by a copy of its panels, whose lower corners move to the centre of its rim.
    lid = np.where(stub[..., 2:] < rim - 1e-6, centre, stub)
    _draw_oblique(
        axes, scene, view_axes(turn=-28.0, elevation=22.0), [stub, lid[:, ::-1]], reach=0.0
    )


def _draw_oblique(
    axes: mpl.axes.Axes, scene: Scene, view: np.ndarray, turbine: Sequence[np.ndarray], reach: float
) -> None:
    """Draw the hull, the surfaces in `turbine`, and a disc of water with the lines within it.

    The disc has a radius of at least `reach` [m]. The columns of `view` (3, 3) point to the right,
    upwards and towards the viewer.
    """
    hull_points = np.concatenate([scene.hull.reshape(-1, 3), *scene.shape.outline])
    hull_radius = np.hypot(*hull_points.T[:2]).max()
    hull_height = np.ptp(hull_points[:, 2])
    reach = max(reach, 1.35 * hull_radius, 0.3 * hull_height)
    water = level_circle(reach, count=73)
    lowest = hull_points[:, 2].min() - 0.15 * reach
    lines = [_within(line, reach, lowest) for line in scene.lines]
    _draw_bodies(axes, scene, view, turbine, lines)
    axes.add_patch(
        mpl.patches.Polygon(water @ view[:, :2], color=SKY, alpha=0.3, lw=0, zorder=_WATER)
    )

    # The limits of the axes enclose the bodies and the water. The label stands below them all.
    screen_points = (
        np.concatenate([hull_points, water, joined(turbine).reshape(-1, 3)]) @ view[:, :2]
    )
    if scene.shape.label:
        below = (0.0, np.nanmin(np.concatenate([hull_points, water, *lines]) @ view[:, 1]))
        style = {"ha": "center", "va": "top", "color": INK, "textcoords": "offset points"}
        axes.annotate(scene.shape.label, below, (0, -3), **style)  # type: ignore[arg-type]
    axes.update_datalim(screen_points)
    axes.margins(0.02, 0.07 if scene.shape.label else 0.02)
    axes.set_aspect("equal")
    axes.set_axis_off()


def _within(line: np.ndarray, reach: float, lowest: float) -> np.ndarray:
    """Return a line (k, 3) with NaN beyond a radius and below an elevation [m]."""
    at = np.linspace(0, len(line) - 1, 10 * len(line))
    fine = np.stack([np.interp(at, np.arange(len(line)), x) for x in line.T], axis=1)
    fine[(np.hypot(*fine.T[:2]) > reach) | (fine[:, 2] < lowest)] = np.nan
    return fine


def _draw_side(axes: mpl.axes.Axes, scene: Scene) -> None:
    """Draw the turbine, its mooring lines, the water and the seabed in the x-z plane."""
    _draw_bodies(
        axes, scene, view_axes(turn=-90.0, elevation=0.0), [scene.tower, scene.rotor], scene.lines
    )
    top = 1.05 * scene.rotor[..., 2].max()
    bottom = -scene.depth if np.isfinite(scene.depth) else -top
    reach = 1.04 * max([top - bottom, *(np.abs(line[:, 0]).max() for line in scene.lines)])
    axes.axhspan(bottom, 0.0, color=SKY, alpha=0.2, lw=0, zorder=_WATER)
    if np.isfinite(scene.depth):
        axes.axhline(bottom, color=SEABED, lw=1.2, zorder=0)
    axes.set(xlim=(-reach, reach), ylim=(bottom - 0.03 * (top - bottom), top), aspect="equal")
    axes.set(xlabel="x [m]", ylabel="z [m]", facecolor="none")
    axes.grid(False)
    for axis in (axes.xaxis, axes.yaxis):
        axis.set_major_locator(mpl.ticker.MaxNLocator("auto", steps=[1, 2, 5, 10], min_n_ticks=1))


def _draw_bodies(
    axes: mpl.axes.Axes,
    scene: Scene,
    view: np.ndarray,
    turbine: Sequence[np.ndarray],
    lines: Sequence[np.ndarray],
) -> None:
    """Paint the lines, and then the visible panels from back to front.

    The columns of `view` (3, 3) point to the right, upwards and towards the viewer.
    """
    to_screen = view[:, :2]
    moorings = [line @ to_screen for line in lines]
    outline = [curve @ to_screen for curve in scene.shape.outline]
    axes.add_collection(
        mpl.collections.LineCollection(moorings, colors=BLUE, linewidths=1.0, zorder=0.5)
    )
    axes.add_collection(
        mpl.collections.LineCollection(outline, colors=GREY, linewidths=1.0, linestyles="--")
    )

    panels = joined([scene.hull, *turbine])  # (panels, 4 corners, 3)
    is_hull = np.arange(len(panels))[:, None] < len(scene.hull)
    normal = normals(panels) @ view
    normal /= np.maximum(np.linalg.norm(normal, axis=1, keepdims=True), 1e-300)
    brightness = 0.68 + 0.32 * normal @ LIGHT  # ambient and diffuse light
    colours = np.where(
        is_hull, mpl.colors.to_rgb(HULL), mpl.colors.to_rgb(WHITE_PAINT)
    ) * brightness[:, None].clip(0, 1)

    towards_viewer = 2
    projected = panels @ view
    back_to_front = np.argsort(projected[..., towards_viewer].mean(axis=1))
    visible = back_to_front[normal[back_to_front, towards_viewer] > 0]
    # The translucent water is painted between the submerged panels and the others.
    is_wet = panels[visible, :, 2].mean(axis=1) < -1e-6
    for part, layer in ((visible[is_wet], _UNDER_WATER), (visible[~is_wet], _ABOVE_WATER)):
        polygons = projected[part, :, :2]
        faces = mpl.collections.PolyCollection(
            polygons, color=colours[part], linewidths=0.3, zorder=layer
        )
        faces.set_rasterized(True)  # thousands of polygons would double the size of a report
        axes.add_collection(faces)
