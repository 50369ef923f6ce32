"""Figures with their captions."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial
from html import escape
from typing import TYPE_CHECKING

from fowtio.report.chart import Chart

if TYPE_CHECKING:
    from matplotlib.figure import Figure


@dataclass(frozen=True, eq=False, kw_only=True)
class Drawing:
    """A figure with its texts.

    Attributes
    ----------
    name : str
        File name without suffix.
    group : str
        Group by which a report places the figure.
    figure : Chart, Figure or partial
        A function that returns a figure leaves the drawing to the process that calls it.
    """

    name: str
    group: str
    title: str
    caption: str
    figure: Chart | Figure | partial[Figure]

    def __deepcopy__(self, memo: dict) -> Drawing:
        """Return the drawing itself, which shares nothing that changes with any other."""
        return self

    def drawn(self) -> Chart | Figure:
        """Return the figure."""
        return self.figure() if isinstance(self.figure, partial) else self.figure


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
        name = f' id="{escape(self.name)}"' if self.name else ""
        return (
            f"<figure{name}><figcaption><strong>{escape(self.title)}.</strong> "
            f"{escape(self.caption)}</figcaption>\n{self.html}</figure>"
        )
