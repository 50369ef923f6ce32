"""Figures with their captions, and how they are written as files and embedded in pages."""

from __future__ import annotations

import io
import re
from dataclasses import dataclass
from html import escape
from pathlib import Path

import matplotlib as mpl
from matplotlib.figure import Figure

from fowtio.atomic import safe_name, write_file
from fowtio.report.chart import COLOURS, GREY, GRID, INK, PALE, Chart
from fowtio.report.plot import RC, save_figure
from fowtio.report.svg import chart_html, chart_svg

_PAGE_COLOURS = (*COLOURS, INK, GREY, GRID, "#FFFFFF", PALE)
_COLOUR = re.compile(f"#({'|'.join(c[1:] for c in _PAGE_COLOURS)})", re.IGNORECASE)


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


def save(drawing: Drawing, folder: Path) -> Picture:
    """Write a drawing as PNG and SVG files and return it for a page.

    Its colours become CSS variables there, which the dark theme changes.
    """
    name = safe_name(drawing.name)
    save_figure(drawing.figure, folder / f"{name}.png")
    if isinstance(drawing.figure, Chart):
        svg, page = chart_svg(drawing.figure), chart_html(drawing.figure)
    else:
        svg = _svg(drawing.figure, name)
        page = f'<div class="paper" role="img" aria-label="{escape(drawing.title)}">{svg}</div>'
    write_file(folder / f"{name}.svg", svg)
    texts = {key: getattr(drawing, key) for key in ("name", "group", "title", "caption")}
    return Picture(**texts, html=_COLOUR.sub(lambda found: f"var(--c-{found[1].lower()})", page))


def _svg(figure: Figure, name: str) -> str:
    """Return a figure as SVG without prologue, metadata and names of groups."""
    stream = io.StringIO()
    with mpl.rc_context(RC | {"svg.hashsalt": name}):
        figure.savefig(stream, format="svg", dpi=72, metadata={"Date": None, "Creator": None})
    text = stream.getvalue()
    text = text[text.index("<svg") :]
    text = re.sub(r"\s*<metadata>.*?</metadata>", "", text, flags=re.DOTALL)
    return re.sub(r'<g id="[^"]*"', "<g", text)
