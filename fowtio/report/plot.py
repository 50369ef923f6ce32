"""Charts as matplotlib figures, for PNG files and notebooks, without pyplot or global state.

Maps and 3D views, which are not charts, use `RC` and `grid` for the same appearance.
"""

from __future__ import annotations

import io
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial, wraps
from html import escape
from itertools import batched, groupby
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.atomic import atomic_file, safe_name, unused_name, write_file
from fowtio.lazy import mpl
from fowtio.parallel import run_here
from fowtio.progress import log
from fowtio.report.chart import (
    BOTTOM,
    COLOURS,
    DASHED,
    FONT_SIZE,
    GREY,
    GRID,
    INK,
    PALE,
    TITLE_SIZE,
    Chart,
    Curve,
    Panel,
    Plot,
)
from fowtio.report.drawing import Drawing, Picture
from fowtio.report.svg import chart_html, chart_svg

type GivenAxes = mpl.axes.Axes | Sequence[mpl.axes.Axes] | np.ndarray | None
HULL = "#E6C24A"
DPI = 150
_AT_ONCE = 64  # drawings in memory
_PER_CHART, _PER_FIGURE = 0.02, 0.5  # s, roughly; Matplotlib must also be imported
_PIXELS_PER_INCH = 96  # of a page
_POINTS = 72 / _PIXELS_PER_INCH  # per pixel
_MARKERS = {"circle": "o", "square": "s", "diamond": "D", "triangle": "^"}
_PAGE_COLOURS = (*COLOURS, INK, GREY, GRID, "#FFFFFF", PALE)
_COLOUR = re.compile(f"#({'|'.join(c[1:] for c in _PAGE_COLOURS)})", re.IGNORECASE)
RC: dict[Any, Any] = {
    "font.family": "sans-serif",
    "font.sans-serif": ["DejaVu Sans"],
    "font.size": 9,
    "axes.titlesize": 9.5,
    "axes.labelsize": 9,
    "xtick.labelsize": 8,
    "ytick.labelsize": 8,
    "legend.fontsize": 8.5,
    "axes.linewidth": 0.7,
    "axes.edgecolor": GREY,
    "axes.labelcolor": INK,
    "text.color": INK,
    "xtick.color": GREY,
    "ytick.color": GREY,
    "xtick.labelcolor": INK,
    "ytick.labelcolor": INK,
    "xtick.major.width": 0.7,
    "ytick.major.width": 0.7,
    "xtick.major.size": 3,
    "ytick.major.size": 3,
    "xtick.minor.size": 0,
    "ytick.minor.size": 0,
    "axes.grid": True,
    "grid.color": GRID,
    "grid.linewidth": 0.7,
    "axes.axisbelow": True,
    "lines.linewidth": 1.5,
    "lines.solid_capstyle": "round",
    "legend.frameon": False,
    "axes.spines.top": False,
    "axes.spines.right": False,
    "figure.facecolor": "white",
    "svg.fonttype": "none",
    "axes.titlelocation": "left",
    "axes.titlepad": 5,
    "axes.titley": 1.0,
    "path.simplify_threshold": 0.2,
    "axes.unicode_minus": True,
}
_CHART_RC: dict[Any, Any] = RC | {
    **dict.fromkeys(
        ("font.size", "axes.labelsize", "xtick.labelsize", "ytick.labelsize", "legend.fontsize"),
        FONT_SIZE * _POINTS,
    ),
    "axes.titlesize": TITLE_SIZE * _POINTS,
    "axes.titlepad": 10 * _POINTS,
    "axes.linewidth": 0.8 * _POINTS,
    "xtick.bottom": False,
    "ytick.left": False,
    "xtick.major.size": 0,
    "ytick.major.size": 0,
    "lines.scale_dashes": False,
    "text.parse_math": False,  # names from input files may contain dollar signs
}


def styled[Subject, Drawn](draw: Callable[[Subject], Drawn]) -> Callable[[Subject], Drawn]:
    """Decorate a function that draws with Matplotlib, so that it has the style of the reports."""

    @wraps(draw)
    def in_style(subject: Subject) -> Drawn:
        with mpl.rc_context(RC):
            return draw(subject)

    return in_style


def _png(figure: mpl.figure.Figure) -> bytes:
    stream = io.BytesIO()
    with mpl.rc_context(RC):
        figure.savefig(stream, format="png", dpi=DPI)
    return stream.getvalue()


def chart_figure(chart: Chart, given: GivenAxes = None) -> mpl.figure.Figure:
    """Draw a chart on `given` axes, or else as a new figure with the layout of its SVG image."""
    if given is not None:
        return _draw_on(np.ravel(np.array(given)).tolist(), chart)
    layout = chart.layout()
    artists: dict[Curve, mpl.artist.Artist] = {}
    size = np.array([layout.width, layout.height])
    with mpl.rc_context(_CHART_RC):
        figure = mpl.figure.Figure(figsize=tuple(size / _PIXELS_PER_INCH))
        vars(figure)["_repr_png_"] = partial(_png, figure)  # notebooks show it without pyplot
        for panel, (x, y) in zip(chart.panels, layout.panels, strict=True):
            for plot, top in zip(panel.plots, panel.tops, strict=True):
                # The layout counts pixels from the top, matplotlib fractions from the bottom.
                corner = x + panel.left, layout.height - y - top - plot.height
                rectangle = [corner, (panel.plot_width, plot.height)] / size
                ax = figure.add_axes(tuple(np.ravel(rectangle)))
                _draw_axes(ax, panel, plot)
                artists |= {curve: _draw_curve(ax, curve) for curve in plot.curves}
                _annotate(ax, panel, plot)

        # Each row of legend entries is a legend of its own.
        entry_y = {curve: y for curve, (_, y) in layout.legend.items()}
        for y, row in groupby(layout.legend, key=lambda curve: entry_y[curve]):
            curves = list(row)
            figure.legend(
                [artists[curve] for curve in curves],
                [curve.label for curve in curves],
                loc="center left",
                bbox_to_anchor=(0, 1 - y / layout.height),
                ncols=len(curves),
                columnspacing=1.6,
            )
    return figure


def _draw_on(axes: list[mpl.axes.Axes], chart: Chart) -> mpl.figure.Figure:
    """Draw a chart on matplotlib axes that the user gives, and return their figure.

    With one axes per plot, all plots are drawn. With one per panel, only the first plot of each
    panel is drawn, such as the magnitude without the phase.
    """
    plots = [(panel, plot) for panel in chart.panels for plot in panel.plots]
    if len(axes) == len(chart.panels):
        plots = [(panel, panel.plots[0]) for panel in chart.panels]
    if len(axes) != len(plots):
        counts = " or ".join(map(str, sorted({len(chart.panels), len(plots)})))
        raise ValueError(f"ax holds {len(axes)} axes, but this figure needs {counts}")

    for ax, (panel, plot) in zip(axes, plots, strict=True):
        used_colours = [line.get_color() for line in ax.lines]  # by results that were drawn before
        free_colours = (colour for colour in COLOURS if colour not in used_colours)
        for curve in plot.curves:
            colour = next(free_colours, curve.colour) if used_colours else curve.colour
            _draw_curve(ax, replace(curve, colour=colour))
        _set_scales(ax, panel, plot)
        _annotate(ax, panel, plot)
        ax.set(xlabel=panel.x.label, ylabel=plot.y.label or panel.title)
        if plot is panel.plots[0]:
            ax.legend()
    return ax.figure.figure  # the whole figure, even if the axes are in a subfigure


def save_figure(figure: Chart | mpl.figure.Figure, path: Path) -> Path:
    """Write an image in the format of the path's suffix, completely or not at all."""
    drawn = chart_figure(figure) if isinstance(figure, Chart) else figure
    with mpl.rc_context(RC), atomic_file(path) as temporary:
        drawn.savefig(temporary, dpi=DPI)
    return path


def view_axes(turn: float, elevation: float) -> np.ndarray:
    """Return as columns the directions right, up and to a viewer, who looks downwind at 0°."""
    a, b = np.radians([turn, elevation])
    to_viewer = np.array([-np.cos(a) * np.cos(b), np.sin(a) * np.cos(b), np.sin(b)])
    right = np.array([-np.sin(a), -np.cos(a), 0.0])
    return np.stack([right, np.cross(to_viewer, right), to_viewer], axis=1)


def draw_all(
    drawings: Iterable[Drawing], folder: Path | None, run: Callable[..., list] = run_here
) -> dict[str, Picture]:
    """Return all figures for a page by name, and write them into a folder if one is given.

    `run` is the parallel map that `fowtio.parallel.workers` yields.
    """
    pictures: dict[str, Picture] = {}
    for batch in batched(_uniquely_named(drawings), _AT_ONCE, strict=False):
        efforts = [_PER_CHART if isinstance(d.figure, Chart) else _PER_FIGURE for d in batch]
        pictures |= {drawn.name: drawn for drawn in run(picture, batch, efforts=efforts)}
        if folder is not None:
            for drawing in batch:
                save(drawing, folder)
    return pictures


def _uniquely_named(drawings: Iterable[Drawing]) -> Iterator[Drawing]:
    names: set[str] = set()
    for drawing in drawings:
        if isinstance(drawing.figure, Chart) and not drawing.figure.panels:
            continue  # such as the RAOs of a hull without wave forces
        name = unused_name(drawing.name, names)
        names.add(name)
        yield replace(drawing, name=name)


def picture(drawing: Drawing) -> Picture:
    """Return a drawing for a page. Its colours are CSS variables, which the dark theme changes."""
    log.info(f"drawing {drawing.title}")
    if isinstance(figure := drawing.drawn(), Chart):
        page = chart_html(figure)
    else:
        svg = _svg(figure, safe_name(drawing.name))
        page = f'<div class="paper" role="img" aria-label="{escape(drawing.title)}">{svg}</div>'
    texts = {key: getattr(drawing, key) for key in ("name", "group", "title", "caption")}
    return Picture(**texts, html=_COLOUR.sub(lambda colour: f"var(--c-{colour[1].lower()})", page))


def save(drawing: Drawing, folder: Path) -> None:
    """Write a drawing as PNG and SVG files."""
    log.info(f"writing {drawing.title}")
    name, figure = safe_name(drawing.name), drawing.drawn()
    save_figure(figure, folder / f"{name}.png")
    svg = chart_svg(figure) if isinstance(figure, Chart) else _svg(figure, name)
    write_file(folder / f"{name}.svg", svg)


def _svg(figure: mpl.figure.Figure, name: str) -> str:
    """Return a figure as SVG without prologue, metadata and names of groups.

    `name` seeds the element ids, so that they are reproducible and differ between figures.
    """
    stream = io.StringIO()
    with mpl.rc_context(RC | {"svg.hashsalt": name}):
        figure.savefig(stream, format="svg", dpi=DPI, metadata={"Date": None, "Creator": None})
    text = stream.getvalue()
    text = text[text.index("<svg") :]
    text = re.sub(r"\s*<metadata>.*?</metadata>", "", text, flags=re.DOTALL)
    return re.sub(r'<g id="[^"]*"', "<g", text)


def _set_scales(ax: mpl.axes.Axes, panel: Panel, plot: Plot) -> None:
    if panel.x.log:
        ax.set_xscale("log", nonpositive="mask")
    if plot.y.log:
        ax.set_yscale("log", nonpositive="mask")
    ax.set(xlim=(panel.x.low, panel.x.high), ylim=(plot.y.low, plot.y.high))


def _draw_axes(ax: mpl.axes.Axes, panel: Panel, plot: Plot) -> None:
    """Set the scales, ticks, title and labels of one plot of a panel, as in its SVG image."""
    from fowtio.report.ticks import Ticks  # its base class loads Matplotlib

    _set_scales(ax, panel, plot)
    for figure_axis, chart_axis, count, length in (
        (ax.xaxis, panel.x, panel.tick_count, panel.plot_width),
        (ax.yaxis, plot.y, plot.tick_count, None),
    ):
        ticks = Ticks(figure_axis, chart_axis, count, length)
        figure_axis.set_major_locator(ticks)
        figure_axis.set_major_formatter(mpl.ticker.FuncFormatter(ticks.text))
        figure_axis.set_minor_locator(mpl.ticker.NullLocator())

    if plot is panel.plots[0]:
        ax.set_title(panel.title, x=-panel.left / panel.plot_width)
    if plot is panel.plots[-1]:
        ax.set_xlabel(panel.x.label)
    else:
        ax.tick_params(labelbottom=False)
    ax.set_ylabel(plot.y.label)
    # The labels stand 13 and 12 pixels from the lower and the left edge of the panel.
    ax.xaxis.set_label_coords(0.5, (13 - BOTTOM) / plot.height)
    ax.yaxis.set_label_coords((12 - panel.left) / panel.plot_width, 0.5)


def _draw_curve(ax: mpl.axes.Axes, curve: Curve) -> mpl.artist.Artist:
    """Draw a curve as a filled area, as markers or as a line, and return its artist."""
    width = curve.width * _POINTS
    style: dict[str, Any] = {"color": curve.colour, "label": curve.label, "zorder": 2}
    if curve.low is not None:
        return ax.fill_between(curve.x, curve.low, curve.y, alpha=curve.opacity, lw=0, **style)
    if curve.marker:
        style |= {"ls": "", "marker": _MARKERS[curve.marker], "ms": width, "mew": _POINTS}
        style["mfc"] = "none" if curve.hollow else curve.colour
    else:
        style |= {"lw": width, "ls": _dashes(curve.dash)}
    return ax.plot(curve.x, curve.y, **style)[0]


def _dashes(dash: str) -> str | tuple[float, list[float]]:
    return (0, [float(length) * _POINTS for length in dash.split()]) if dash else "-"


def _annotate(ax: mpl.axes.Axes, panel: Panel, plot: Plot) -> None:
    """Draw the vertical marks of a panel, and the texts and the note of one of its plots."""
    if panel.marks:
        marks = mpl.collections.LineCollection(
            [[(mark.x, 0), (mark.x, 1)] for mark in panel.marks],
            colors=[mark.colour for mark in panel.marks],
            linewidths=0.8 * _POINTS,
            linestyles=[_dashes(DASHED)],
            transform=ax.get_xaxis_transform(),
            zorder=1,
        )
        ax.add_collection(marks, autolim=False)
    for x, y, text in plot.texts:
        ax.text(x, y, text, ha="left" if plot.left_aligned else "center", va="center_baseline")
    if plot.note:
        corner = 1 - 3 / panel.plot_width, 1 - 12 / plot.height  # upper right, inset in pixels
        ax.text(*corner, plot.note, ha="right", transform=ax.transAxes)
