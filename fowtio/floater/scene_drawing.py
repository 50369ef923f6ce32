"""Drawing of a floating turbine in three dimensions to scale."""

from __future__ import annotations

import numpy as np
from matplotlib.figure import Figure
from matplotlib.ticker import MaxNLocator
from mpl_toolkits.mplot3d.art3d import Poly3DCollection

from fowtio.floater.scene import Scene
from fowtio.report.chart import BLUE, INK, SKY
from fowtio.report.drawing import Drawing
from model.structure.turbine import TurbineStructure

STEEL, TOWER, LINE = np.array([0.82, 0.71, 0.30]), "#6c7177", BLUE
LIGHT = np.array([0.4, -0.8, 0.45])
AROUND = 24
SLENDER = 0.03  # of the hull's reach: members below it are lines


def draw_scene(scene: Scene) -> Drawing:
    """Draw a floating turbine to scale, in close-up and with its mooring lines."""
    rotor = scene.structure.rotor.diameter
    figure = Figure(figsize=(11.0, 5.6))
    surfaces = [np.zeros((1, 4, 3)), scene.panels, *(m.panels(AROUND) for m in scene.members)]
    points = np.concatenate(surfaces).reshape(-1, 3)
    low, high = points[:, 2].min(), scene.structure.hub_height + rotor / 2
    flat = 1.08 * max(np.hypot(points[:, 0], points[:, 1]).max(), rotor / 2)
    reach = max([flat, *(1.02 * np.abs(line[:, :2]).max() for line in scene.lines)])
    views = [(flat, low - 5, 1.02 * high), (reach, -scene.depth, 1.02 * high)]
    for k, (view, title) in enumerate(
        zip(views, ("hull and turbine", "with the lines"), strict=True)
    ):
        axes = figure.add_axes(
            (0.01 + 0.47 * k, 0.04, 0.48, 0.88), projection="3d", proj_type="ortho"
        )
        _draw(axes, scene, *view, seabed=k == 1)
        figure.text(0.25 + 0.47 * k, 0.97, title, ha="center", va="top", fontsize=10)
    source = "its panels below still water and " if len(scene.panels) else ""
    caption = (
        f"To scale in all directions; lines at rest, water {scene.depth:g} m deep. The hull is "
        f"drawn from {source}the members that carry its drag."
    )
    return Drawing(
        name="system", group="system", title="Hull, tower and lines", caption=caption, figure=figure
    )


def _draw(axes, scene: Scene, half: float, low: float, high: float, *, seabed: bool) -> None:
    """Draw a scene inside a box: half its width, lowest and highest elevation [m]."""
    _draw_hull(axes, scene, SLENDER * half)
    _draw_turbine(axes, scene.structure)
    for line in scene.lines:
        inside = np.all(np.abs(line[:, :2]) <= half, axis=1) & (line[:, 2] >= low)
        axes.plot(*line[inside].T, color=LINE, lw=0.9)
    for level, colour in ((0.0, SKY), (-scene.depth, "#8C6D46"))[: 1 + seabed]:
        corners = half * np.array([[-1, -1, 0], [1, -1, 0], [1, 1, 0], [-1, 1, 0]]) + [0, 0, level]
        axes.add_collection3d(
            Poly3DCollection([corners], facecolors=colour, alpha=0.16, edgecolors="none")
        )
    _frame(axes, half, low, high)


def _draw_hull(axes, scene: Scene, slender: float) -> None:
    """Draw the hull in sunlight; members below a width [m] are lines."""
    panels = [scene.panels]
    for member in scene.members:
        if member.size.max() < slender:
            axes.plot(*zip(member.start, member.end, strict=True), color=0.8 * STEEL, lw=1.0)
        else:
            panels.append(member.panels(AROUND))
    surface = np.concatenate(panels)
    if len(surface):
        normal = np.cross(surface[:, 2] - surface[:, 0], surface[:, 3] - surface[:, 1])
        bright = 0.55 + 0.45 * np.clip(_unit(normal) @ _unit(LIGHT), 0, 1)
        colours = np.clip(STEEL * bright[:, None], 0, 1)
        axes.add_collection3d(
            Poly3DCollection(surface, facecolors=colours, edgecolors=colours, linewidths=0.25)
        )


def _draw_turbine(axes, structure: TurbineStructure) -> None:
    """Draw tower, shaft and blades as lines."""
    tower, rotor = structure.tower, structure.rotor
    x0, y0, _ = structure.reference_point
    below, above = [0.0, tower.base_height], [tower.base_height, tower.top_height]
    axes.plot([x0, x0], [y0, y0], below, color=0.8 * STEEL, lw=3.0, solid_capstyle="butt")
    axes.plot([x0, x0], [y0, y0], above, color="#8a8f94", lw=2.6, solid_capstyle="butt")
    x, z = float(rotor.apex[0]), structure.hub_height
    axes.plot([x0 - x / 2, x0 + x], [y0, y0], [z, z], color=TOWER, lw=3.4)
    for angle in np.pi / 2 + 2 * np.pi * np.arange(rotor.blades) / max(rotor.blades, 1):
        tip = rotor.diameter / 2 * np.array([np.cos(angle), np.sin(angle)])
        axes.plot([x0 + x, x0 + x], [y0, y0 + tip[0]], [z, z + tip[1]], color=INK, lw=1.4)


def _frame(axes, half: float, low: float, high: float) -> None:
    axes.set(
        xlim=(-half, half),
        ylim=(-half, half),
        zlim=(low, high),
        xlabel="x [m]",
        ylabel="y [m]",
        zlabel="z [m]",
    )
    axes.zaxis.labelpad = 2
    axes.set_box_aspect((2 * half, 2 * half, high - low), zoom=0.9)
    axes.view_init(elev=12, azim=-62)
    axes.tick_params(labelsize=7, pad=-1)
    axes.xaxis.labelpad = axes.yaxis.labelpad = 0
    for axis in (axes.xaxis, axes.yaxis, axes.zaxis):
        axis.set_pane_color((1, 1, 1, 0))
        axis.set_major_locator(MaxNLocator(5))


def _unit(v):
    return v / np.maximum(np.linalg.norm(v, axis=-1, keepdims=True), 1e-300)
