"""Charts as SVG, for pages and files.

Each panel is an image of its own, so that a page can arrange the panels to fit its width.
`templates/report/chart.js` reads the data back from the paths to show values and to zoom.
"""

from __future__ import annotations

from collections.abc import Sequence
from html import escape

import numpy as np

from fowtio.report.chart import (
    DASHED,
    FONT_SIZE,
    GREY,
    GRID,
    INK,
    TITLE_SIZE,
    Axis,
    Chart,
    Curve,
    Panel,
    Plot,
)

_UNITS = 100  # per pixel; the coordinates of curves are integers
_TOLERANCE = 0.02  # pixels by which a curve may move when points are omitted
_FONT = f'font-family="DejaVu Sans, Segoe UI, Roboto, Arial, sans-serif" font-size="{FONT_SIZE:g}"'
_BASELINE = 3.5  # pixels below the middle of a text
_MARKERS = {  # relative path data from the centre, for width w, r = w / 2 and d = w / sqrt(2)
    "circle": "m-{r} 0a{r} {r} 0 0 0 {w} 0a{r} {r} 0 0 0 -{w} 0z",
    "square": "m-{r} -{r}h{w}v{w}h-{w}z",
    "diamond": "m-{d} 0l{d} -{d} {d} {d} -{d} {d}z",
    "triangle": "m-{r} {r}l{r} -{w} {r} {w}z",
}


def chart_html(chart: Chart) -> str:
    """Return a chart for a page. Texts that are not the names of curves prevent zooming."""
    labels = [curve.label for curve in chart.legend()]
    entries = "".join(
        f'<span><svg width="26" height="14">{_legend_symbol(curve, x=2, y=7)}</svg>'
        f"{escape(curve.label)}</span>"
        for curve in chart.legend()
    )
    legend = f'<div class="legend">{entries}</div>' if entries else ""
    panels = "\n".join(_panel(panel, labels) for panel in chart.panels)

    # The style sheet arranges the panels by these CSS variables.
    width = chart.panels[0].width
    count = len(chart.panels)
    printed = min(chart.columns, 2 if count == 4 else 3, count)  # panels in a row on paper
    fit = (
        f"--columns: {chart.columns}; --printed: {printed}; "
        f"--narrowest: {0.86 * width:.0f}px; --widest: {max(560, 1.3 * width):.0f}px"
    )
    plots = [plot for panel in chart.panels for plot in panel.plots]
    names = {curve.name for plot in plots for curve in plot.curves}
    static = any(text not in names for plot in plots for *_, text in plot.texts)
    kind = "chart static" if static else "chart"
    return f'<div class="{kind}">{legend}<div class="panels" style="{fit}">{panels}</div></div>'


def chart_svg(chart: Chart) -> str:
    """Return a chart as one image with its legend, for a file."""
    width, height, corners, legend = chart.layout()
    parts = [
        _legend_symbol(curve, x, y) + _text(x + 30, y + _BASELINE, curve.label, "start")
        for curve, (x, y) in legend.items()
    ]
    for panel, (x, y) in zip(chart.panels, corners, strict=True):
        parts.append(_panel(panel, labels=[], box=_box(x, y, panel.width, panel.height)))
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width:g}" height="{height:g}" '
        f'viewBox="0 0 {width:g} {height:g}" {_FONT}>'
        f'<rect{_box(0, 0, width, height)} fill="white"/>{"".join(parts)}</svg>'
    )


def _panel(panel: Panel, labels: Sequence[str], box: str = "") -> str:
    """Return a panel as an SVG element, whose curves refer to the legend's `labels` by index.

    `box` holds the attributes of position and size, if the panel is part of a larger image.
    """
    title = escape(panel.title)
    plots = "".join(
        _axes(panel, plot, top) + _plot(panel, plot, top, labels) + _annotations(panel, plot, top)
        for plot, top in zip(panel.plots, panel.tops, strict=True)
    )
    return (
        f'<svg class="panel" viewBox="0 0 {panel.width:g} {panel.height:g}" '
        f'data-x="{_scale(panel.x)}" {_FONT} role="img" aria-label="{title}"{box}>'
        f'<text class="title" y="12" fill="{INK}" font-size="{TITLE_SIZE}">{title}</text>'
        f"{plots}</svg>"
    )


def _axes(panel: Panel, plot: Plot, top: float) -> str:
    """Return the grid and the ticks of a plot whose upper edge is at `top`."""
    left, width = panel.left, panel.plot_width
    is_lowest = plot is panel.plots[-1]  # only this plot has texts on its x axis
    lines, texts = [], []
    for value, text in panel.x.ticks(panel.tick_count, width):
        x = left + width * float(panel.x.position(value))
        lines.append(f"M{x:.1f} {top:g}l0 {plot.height:g}")
        if is_lowest:
            overflows = x > panel.width - 3 * len(text)  # half a character is 3 pixels wide
            text_x, anchor = (panel.width, "end") if overflows else (x, "middle")
            texts.append(_text(text_x, top + plot.height + 13, text, anchor))
    for value, text in plot.y.ticks(plot.tick_count):
        y = top + plot.height * (1 - float(plot.y.position(value)))
        lines.append(f"M{left:g} {y:.1f}l{width:g} 0")
        texts.append(_text(left - 4, y + _BASELINE, text, "end"))
    if is_lowest:
        texts.append(_text(left + width / 2, panel.height - 5, panel.x.label))
    grid = f'<path d="{"".join(lines)}" stroke="{GRID}" stroke-width="0.8"/>'
    return f'<g class="axes">{grid}{"".join(texts)}</g>'


def _plot(panel: Panel, plot: Plot, top: float, labels: Sequence[str]) -> str:
    """Return the marks and curves of a plot in an image that clips them.

    `top` is the upper edge [px]. A curve refers to its entry among the legend's `labels` by index.
    """
    width, height = panel.plot_width * _UNITS, plot.height * _UNITS
    paths = [
        f'<path class="mark" d="M{float(panel.x.position(x)) * width:.0f} 0l0 {height:.0f}" '
        f"{_stroke(colour, width=0.8, dash=DASHED, units=_UNITS)}{_data(case=case)}/>"
        for x, colour, case in panel.marks
        if panel.x.low <= x <= panel.x.high
    ]
    for curve in plot.curves:
        points = _pixels(panel, plot, curve.x, curve.y)
        if curve.low is not None:
            data = _area(points, _pixels(panel, plot, curve.x, curve.low))  # a filled band
        elif curve.marker:
            shape = _marker(curve, _UNITS)
            finite = np.isfinite(points).all(axis=1)
            data = "".join(f"M{x} {y}{shape}" for x, y in _integers(points[finite]).tolist())
        else:  # a line, broken at its gaps and without the points that do not change its shape
            data = "".join(_polyline(_thinned(piece)) for piece in _pieces(points))
        key = f' data-key="{labels.index(curve.label)}"' if curve.label in labels else ""
        role = ' class="leader"' if curve.is_leader else _data(name=curve.name, case=curve.case)
        paths.append(f'<path{key} d="{data}" {_style(curve, _UNITS)}{role}/>')
    return (
        f'<svg class="plot"{_box(panel.left, top, panel.plot_width, plot.height)} '
        f'data-y="{_scale(plot.y)}" viewBox="0 0 {width:g} {height:g}">{"".join(paths)}</svg>'
    )


def _annotations(panel: Panel, plot: Plot, top: float) -> str:
    """Return the axis lines, note, texts and y label of a plot whose upper edge is at `top`."""
    frame = f"M{panel.left:g} {top:g}v{plot.height:g}h{panel.plot_width:g}"
    parts = [
        f'<path d="{frame}" fill="none" stroke="{GREY}" stroke-width="0.8"/>',
        _text(panel.left + panel.plot_width - 3, top + 12, plot.note, "end"),
    ]
    anchor = "start" if plot.left_aligned else "middle"
    texts = []
    for x, y, text in plot.texts:
        right, down = _pixels(panel, plot, x, y)
        texts.append(_text(panel.left + right, top + down + _BASELINE, text, anchor))
    if texts:
        parts.append(f'<g class="texts">{"".join(texts)}</g>')
    if plot.y.label:
        label = _text(-top - plot.height / 2, FONT_SIZE, plot.y.label)
        parts.append(f'<g transform="rotate(-90)">{label}</g>')
    return "".join(parts)


def _pixels(panel: Panel, plot: Plot, x: np.ndarray | float, y: np.ndarray | float) -> np.ndarray:
    """Return positions (..., 2) [px] from the upper left corner of a plot."""
    right, down = panel.x.position(x) * panel.plot_width, (1 - plot.y.position(y)) * plot.height
    return np.stack([right, down], axis=-1)


def _box(x: float, y: float, width: float, height: float) -> str:
    return f' x="{x:g}" y="{y:g}" width="{width:g}" height="{height:g}"'


def _data(**texts: str) -> str:
    return "".join(f' data-{key}="{escape(text)}"' for key, text in texts.items() if text)


def _scale(axis: Axis) -> str:
    return escape(f"{'log' if axis.log else 'linear'} {axis.low:.6g} {axis.high:.6g} {axis.label}")


def _text(x: float, y: float, text: str, anchor: str = "middle") -> str:
    attributes = f'x="{x:.1f}" y="{y:.1f}" text-anchor="{anchor}" fill="{INK}"'
    return f"<text {attributes}>{escape(text)}</text>" if text else ""


def _marker(curve: Curve, units: float) -> str:
    width = curve.width * units
    sizes = {"w": f"{width:g}", "r": f"{width / 2:g}", "d": f"{width / 2**0.5:.1f}"}
    return _MARKERS[curve.marker].format(**sizes) if curve.marker else ""


def _style(curve: Curve, units: float) -> str:
    """Return the SVG attributes of a filled band (a curve with `low`), of markers or of a line.

    `units` is the number of SVG coordinate units per pixel.
    """
    if curve.low is not None:
        return f'class="area" fill="{curve.colour}" fill-opacity="{curve.opacity:g}"'
    if curve.marker:
        fill = "none" if curve.hollow else curve.colour
        outline = _stroke(curve.colour, width=1, dash="", units=units)
        return f'data-marker="{_marker(curve, units)}" fill="{fill}" {outline}'
    return f'fill="none" {_stroke(curve.colour, curve.width, curve.dash, units)}'


def _stroke(colour: str, width: float, dash: str, units: float) -> str:
    lengths = " ".join(f"{float(length) * units:g}" for length in dash.split())
    dashes = f' stroke-dasharray="{lengths}"' if dash else ""
    return f'stroke="{colour}" stroke-width="{width * units:g}" stroke-linejoin="round"{dashes}'


def _legend_symbol(curve: Curve, x: float, y: float) -> str:
    """Return the symbol of a curve in the legend, 22 pixels wide with its left end at x, y."""
    # A curve with a lower edge `low` is a filled band, whose symbol is a rectangle.
    if curve.low is not None:
        data = f"M{x:g} {y - 4:g}h22v8h-22z"
    elif curve.marker:
        data = f"M{x + 11:g} {y:g}{_marker(curve, units=1)}"
    else:
        data = f"M{x:g} {y:g}h22"
    return f'<path d="{data}" {_style(curve, units=1)}/>'


def _pieces(points: np.ndarray) -> list[np.ndarray]:
    """Split points (n, ...) at those that are not finite."""
    if len(points) and np.isfinite(points).all():
        return [points]
    finite = np.isfinite(points).all(axis=tuple(range(1, points.ndim)))
    pieces = np.split(points, np.flatnonzero(np.diff(finite)) + 1)
    return [piece for piece in pieces if len(piece) and np.isfinite(piece).all()]


def _integers(points: np.ndarray) -> np.ndarray:
    return np.round(np.clip(points, -1e4, 1e4) * _UNITS).astype(int)


def _polyline(points: np.ndarray) -> str:
    """Return the path data of a line through points (n, 2) [px]."""
    corners = _integers(points)
    steps = " ".join(map(str, np.diff(corners, axis=0).ravel().tolist()))
    return f"M{corners[0, 0]} {corners[0, 1]}l{steps or '1 0'}"


def _area(upper: np.ndarray, lower: np.ndarray) -> str:
    """Return the path data of the area between two sets of points (n, 2) [px]."""
    pieces = _pieces(np.stack([upper, lower], axis=1))
    return "".join(_polyline(np.concatenate([p[:, 0], p[::-1, 1], p[:1, 0]])) for p in pieces)


def _thinned(points: np.ndarray) -> np.ndarray:
    """Return the points (points, 2) that a curve needs to keep its shape.

    A point is dropped if it lies within `_TOLERANCE` of the chord between its neighbours. Each pass
    tests only every second point, so that these neighbours remain.
    """
    x, y = points.T
    for start in (1, 2, 1, 2, 1, 2):  # three times the odd points, then the even ones
        before, tested, after = (
            slice(start - 1, -2, 2),
            slice(start, -1, 2),
            slice(start + 1, None, 2),
        )
        step, chord = x[tested] - x[before], x[after] - x[before]
        is_between = step * (x[after] - x[tested]) > 0
        y_chord = y[before] + step / np.where(is_between, chord, 1.0) * (y[after] - y[before])

        is_needed = np.ones(len(x), bool)
        is_needed[tested] = ~(is_between & (np.abs(y_chord - y[tested]) < _TOLERANCE))
        x, y = x[is_needed], y[is_needed]
    return np.stack([x, y], axis=1)
