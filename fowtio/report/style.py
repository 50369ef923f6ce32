"""One look for all figures: colours, axes, frequencies; no pyplot and no global state.

Colours are those of Okabe and Ito, which people with colour vision deficiencies can tell apart.
"""

from __future__ import annotations

import io
import re
from collections.abc import Sequence
from dataclasses import dataclass
from html import escape
from pathlib import Path

import matplotlib as mpl
import numpy as np
from matplotlib.axes import Axes
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.backends.backend_svg import FigureCanvasSVG
from matplotlib.figure import Figure
from matplotlib.ticker import FixedLocator, FuncFormatter, LogLocator, NullFormatter, NullLocator

from fowtio.atomic import atomic_file, safe_name, write_file
from fowtio.report.chart import COLOURS, GREY, GRID, INK, Axis, Chart, chart_html, chart_svg, plain

DASHES = ("-", "--", "-.", ":")
DPI = 150
_ALL = 100  # ticks: more than an axis has
_PAGE_COLOURS = (*COLOURS, INK, GREY, GRID, "#FFFFFF", "#D3D6DB")
_COLOUR = re.compile(f"#({'|'.join(c[1:] for c in _PAGE_COLOURS)})", re.IGNORECASE)
RC = {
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


class NotebookFigure(Figure):
    """A figure that notebooks show without pyplot."""

    def _repr_png_(self) -> bytes:
        stream = io.BytesIO()
        with mpl.rc_context(RC):
            self.savefig(stream, format="png", dpi=110)
        return stream.getvalue()


@dataclass(frozen=True, eq=False, kw_only=True)
class Drawing:
    """A figure with its texts.

    Attributes
    ----------
    name : str
        File name without suffix.
    group : str
        Group by which a report places the figure.
    """

    name: str
    group: str
    title: str
    caption: str
    figure: Chart | Figure


@dataclass(frozen=True, kw_only=True)
class Picture:
    """A figure that has been drawn.

    Attributes
    ----------
    name, group, title, caption : str
        As in `Drawing`.
    html : str
        The figure in a page, as SVG.
    """

    name: str
    group: str
    title: str
    caption: str
    html: str

    def _repr_html_(self) -> str:
        """The figure with its caption, for reports and notebooks."""
        title = escape(self.title)
        return (
            f'<figure id="{self.name}"><figcaption><strong>{title}.</strong> '
            f"{escape(self.caption)}"
            f"</figcaption>\n{self.html}</figure>"
        )


def grid(
    rows: int,
    columns: int,
    *,
    width: float = 11.0,
    height: float = 1.9,
    ratios=(1.0,),
    gaps=(0.5,),
    top: float = 0.55,
    between: float = 0.65,
):
    """Return a figure and its axes, with margins in inches instead of a layout engine.

    Parameters
    ----------
    width : float
        Width of the figure [in].
    height : float
        Height of a row of ratio 1 [in].
    ratios, gaps : sequence of float
        Heights of the rows, and gaps below them [in]; both are repeated.
    top, between : float
        Margin at the top and gap between columns [in].

    Returns
    -------
    figure : Figure
    axes : (rows, columns) array of Axes
    """
    left, right, bottom = 0.7, 0.22, 0.5
    heights = [height * ratios[i % len(ratios)] for i in range(rows)]
    below = [gaps[i % len(gaps)] for i in range(rows - 1)] + [bottom]
    total = top + sum(heights) + sum(below)
    figure = NotebookFigure(figsize=(width, total))
    wide = (width - left - right - between * (columns - 1)) / columns
    axes = np.empty((rows, columns), dtype=object)
    y = total - top
    for i in range(rows):
        y -= heights[i]
        for j in range(columns):
            axes[i, j] = figure.add_axes(
                [(left + j * (wide + between)) / width, y / total, wide / width, heights[i] / total]
            )
        y -= below[i]
    return figure, axes


def panels(count: int, columns: int = 4, **options) -> tuple[Figure, list[Axes]]:
    """Return a figure of equal panels.

    Parameters
    ----------
    count : int
        Number of panels.
    columns : int
        Largest number beside each other.
    **options
        Of `grid`.

    Returns
    -------
    figure : Figure
    axes : list of Axes
        One for every panel.
    """
    rows = -(-count // columns)
    figure, axes = grid(rows, -(-count // rows), **options)
    for unused in axes.flat[count:]:
        unused.remove()
    return figure, list(axes.flat[:count])


def save(drawing: Drawing, folder: Path) -> Picture:
    """Write a drawing as PNG and SVG into a folder and return it as a picture.

    Parameters
    ----------
    folder : Path
        Folder for `name`.png and `name`.svg.
    """
    name = safe_name(drawing.name)
    if isinstance(drawing.figure, Chart):
        from fowtio.report.raster import write_png

        svg, page = chart_svg(drawing.figure), chart_html(drawing.figure)
        write_png(svg, folder / f"{name}.png")
    else:
        svg = _write_figure(drawing.figure, folder / f"{name}.png")
        page = f'<div class="paper" role="img" aria-label="{escape(drawing.title)}">{svg}</div>'
    write_file(folder / f"{name}.svg", svg)
    texts = {key: getattr(drawing, key) for key in ("name", "group", "title", "caption")}
    return Picture(**texts, html=themed(page))


def themed(page: str) -> str:
    """Return SVG in a page with the colours of figures as variables, which a dark page changes."""
    return _COLOUR.sub(lambda found: f"var(--c-{found[1].lower()})", page)


def _write_figure(figure: Figure, path: Path) -> str:
    """Write a figure as PNG and return it as SVG."""
    with mpl.rc_context({**RC, "svg.hashsalt": path.stem}), atomic_file(path) as temporary:
        figure.set_dpi(DPI)
        FigureCanvasAgg(figure).print_png(temporary, pil_kwargs={"compress_level": 4})
        return _svg(figure)


def _svg(figure: Figure) -> str:
    """Return a figure as SVG without prologue, metadata and names of groups."""
    stream = io.StringIO()
    figure.set_dpi(72)
    FigureCanvasSVG(figure).print_svg(stream, metadata={"Date": None, "Creator": None})
    text = stream.getvalue()
    text = text[text.index("<svg") :]
    text = re.sub(r"\s*<metadata>.*?</metadata>", "", text, flags=re.DOTALL)
    return re.sub(r'<g id="[^"]*"', "<g", text)


def frequency_axis(ax: Axes, low: float, high: float, label: bool = True) -> None:
    """Make x a logarithmic frequency axis in Hz with plain numbers.

    Parameters
    ----------
    low, high : float
        Limits [Hz].
    label : bool
        Whether numbers and label are written.
    """
    ax.set_xscale("log")
    ax.set_xlim(low, high)
    ticks = [value for value, _ in Axis(low=low, high=high, log=True).ticks(_ALL)]
    ax.xaxis.set_major_locator(FixedLocator(ticks))
    ax.xaxis.set_major_formatter(FuncFormatter(lambda v, _: f"{v:g}"))
    ax.xaxis.set_minor_locator(NullLocator())
    if label:
        ax.set_xlabel("Frequency [Hz]")
    else:
        ax.xaxis.set_major_formatter(NullFormatter())


def log_axis(ax: Axes, values: np.ndarray, decades: float = 3.5, headroom: float = 2.0) -> None:
    """Make y a logarithmic axis with plain numbers.

    Parameters
    ----------
    values : array
        Values drawn; the largest one sets the limits.
    decades : float
        Decades shown below the largest value.
    headroom : float
        Factor of the upper limit.
    """
    top = float(np.nanmax(values))
    ax.set_yscale("log")
    ax.set_ylim(top * 10**-decades, top * headroom)
    ax.yaxis.set_major_locator(LogLocator(numticks=6))
    ax.yaxis.set_minor_locator(NullLocator())
    ax.yaxis.set_major_formatter(FuncFormatter(plain))


def legend(figure: Figure, handles: Sequence, labels: Sequence[str], columns: int = 6) -> None:
    """Put one legend for all axes at the top left of a figure.

    Parameters
    ----------
    handles : sequence of Artist
        Lines or patches.
    labels : sequence of str
        Their labels.
    columns : int
        Largest number in a row.
    """
    height = figure.get_size_inches()[1]
    figure.legend(
        handles,
        labels,
        loc="upper left",
        bbox_to_anchor=(0.055, 1 - 0.04 / height),
        ncols=min(len(labels), columns),
        handlelength=2.0,
        borderaxespad=0.0,
        columnspacing=1.6,
    )


def unwrapped(phase: np.ndarray) -> np.ndarray:
    """Return phases [deg] with a gap where they jump from one end of the circle to the other.

    Parameters
    ----------
    phase : (n) array
        [deg]
    """
    out = np.array(phase)
    out[1:][np.abs(np.diff(phase)) > 180] = np.nan
    return out
