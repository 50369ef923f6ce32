"""Charts as data. `svg` renders them for pages, `plot` for PNG files and notebooks.

A chart is a set of panels with one legend. A panel has one x axis and one or more plots above each
other. Lengths are in pixels of a page. The colours are those of Okabe and Ito (2008), which readers
with colour vision deficiencies can distinguish.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import accumulate, chain
from typing import Any, Literal, NamedTuple, TypedDict

import numpy as np
from numpy.typing import ArrayLike

from fowtio.report.table import SUPERSCRIPT
from fowtio_model.reuse import cached_property

BLUE, ORANGE, GREEN = "#0072B2", "#D55E00", "#009E73"
PURPLE, AMBER, SKY = "#CC79A7", "#E69F00", "#56B4E9"
COLOURS = (BLUE, ORANGE, GREEN, PURPLE, AMBER, SKY)
INK, GREY, PALE, GRID, SEABED = "#222222", "#8A8F98", "#D3D6DB", "#E6E8EB", "#8C6D46"
SOLID, DASHED, DASH_DOTTED, DOTTED = "", "5 3", "7 3 1.5 3", "1.5 2.5"
_DASHES = (SOLID, DASHED, DASH_DOTTED, DOTTED)
Marker = Literal["circle", "square", "diamond", "triangle"]

SMALL, HALF, FULL = 256.0, 372.0, 770.0  # panel widths
FONT_SIZE, TITLE_SIZE, LINE_HEIGHT = 10.0, 11.5, 12.0
_LEFT, _RIGHT, _TOP, BOTTOM = 40.0, 8.0, 23.0, 32.0  # minimum margins of a panel
_PLOT_GAP, _PANEL_GAP = 9.0, 12.0
_LETTER, _DIGIT = 6.0, 6.4  # mean width of a character, and width of a digit


@dataclass(frozen=True, kw_only=True)
class Axis:
    """An axis from `low` to `high`, linear or logarithmic.

    Attributes
    ----------
    label : str
        Quantity with its unit in brackets. For a y axis, the panel title usually gives it.
    step : float
        Between the ticks of a linear axis; 0: round numbers.
    """

    low: float
    high: float
    log: bool = False
    label: str = ""
    step: float = 0.0

    def position(self, values: ArrayLike) -> np.ndarray:
        """Return where values are on the axis, 0 at its low end and 1 at its high end."""
        values = np.asarray(values, dtype=float)
        if not self.log:
            return (values - self.low) / (self.high - self.low)
        with np.errstate(divide="ignore", invalid="ignore"):
            return np.log(np.where(values > 0, values, np.nan) / self.low) / math.log(
                self.high / self.low
            )

    def value(self, position: np.ndarray) -> np.ndarray:
        """Return the values at positions on the axis; the inverse of `position`."""
        if self.log:
            return self.low * (self.high / self.low) ** position
        return self.low + position * (self.high - self.low)

    def ticks(self, count: int, length: float | None = None) -> list[tuple[float, str]]:
        """Return values and texts of about `count` ticks.

        A horizontal axis of the given `length` [px] has fewer if their texts would collide.
        """
        ticks = self._round_ticks(count)
        if length is None:
            return ticks
        # Rounder values are tried first. Omitting ticks also helps if the step is fixed.
        rounder = (self._round_ticks(fewer) for fewer in range(count - 1, 2, -1))
        thinned = (ticks[::stride] for stride in range(2, len(ticks) + 1))
        return next(t for t in chain([ticks], rounder, thinned) if self._are_apart(t, length))

    def _are_apart(self, ticks: Sequence[tuple[float, str]], length: float) -> bool:
        """Return whether the texts of ticks on an axis of `length` [px] leave a space between."""
        half_widths = np.array([_DIGIT * len(text) / 2 for _, text in ticks])
        centres = length * self.position([value for value, _ in ticks])
        centres = np.minimum(centres, length + _RIGHT - half_widths)  # texts stay in the panel
        return bool(np.all(np.diff(centres) >= half_widths[:-1] + half_widths[1:] + _DIGIT))

    def _round_ticks(self, count: int) -> list[tuple[float, str]]:
        if self.log and self.high / self.low > 5:
            return self._log_ticks(count)
        return self._linear_ticks(count)

    def _log_ticks(self, count: int) -> list[tuple[float, str]]:
        """Return ticks at the powers of ten, and between them if the axis has few decades."""
        ratio = self.high / self.low
        if ratio > 400:
            mantissas = [1]
        elif ratio > 30:
            mantissas = [1, 3]
        else:
            mantissas = [1, 2, 5]
        exponents = range(math.floor(math.log10(self.low)), math.ceil(math.log10(self.high)) + 1)
        values = [mantissa * 10.0**exponent for exponent in exponents for mantissa in mantissas]
        visible = [value for value in values if self.low * 0.999 <= value <= self.high * 1.001]
        stride = math.ceil(len(visible) / (count + 2))  # thins them to at most count + 2 ticks
        return [(value, _log_tick(value)) for value in visible[::stride]]

    def _linear_ticks(self, count: int) -> list[tuple[float, str]]:
        """Return ticks at the multiples of `self.step`, or else of a round step."""
        smallest_step = 0.9 * (self.high - self.low) / count
        decade = 10.0 ** math.floor(math.log10(smallest_step))
        round_steps = (decade * m for m in (1, 2, 2.5, 5, 10) if m * decade >= smallest_step)
        step = self.step or next(round_steps)

        # The texts need as many decimals as the step; the small terms absorb rounding errors.
        decimals = -math.floor(math.log10(step) + 1e-9)
        if round(step / decade, 3) == 2.5:  # has two significant digits
            decimals += 1
        decimals = max(0, decimals)

        first = math.ceil(self.low / step - 1e-6)
        last = math.floor(self.high / step + 1e-6)
        if last <= first and not self.step:  # a single tick gives no scale
            return self._linear_ticks(count + 1)
        values = [n * step for n in range(first, last + 1)]
        return [(value, f"{value:.{decimals}f}".replace("-", "−")) for value in values]


@dataclass(frozen=True, eq=False, kw_only=True)
class Curve:
    """A line, markers or a filled area. NaN makes a gap.

    Attributes
    ----------
    x, y : (n) array
    label : str
        In the legend of the chart, once for all curves of the same label; "": without one.
    dash : str
        SOLID, DASHED, DOTTED, or lengths of dashes and gaps.
    width : float
        Width of the line, or size of the markers [px].
    marker : str, optional
        Shape drawn at each point instead of a line; its outline only if `hollow`.
    low : (n) array, optional
        The area between `low` and `y` is filled with `opacity` instead of a line.
    name : str
        What a page calls a curve that has a text in the plot instead of a `label`.
    is_leader : bool
        The line only leads from such a curve to its text.
    case : str
        The load case to which the curve belongs; a page can show one load case alone.
    """

    x: np.ndarray
    y: np.ndarray
    label: str = ""
    colour: str = BLUE
    dash: str = SOLID
    width: float = 1.5
    marker: Marker | None = None
    hollow: bool = False
    low: np.ndarray | None = None
    opacity: float = 0.35
    name: str = ""
    is_leader: bool = False
    case: str = ""


class Mark(NamedTuple):
    """A vertical line behind the curves, and the load case to which it belongs, if any."""

    x: float
    colour: str
    case: str = ""


@dataclass(frozen=True, eq=False, kw_only=True)
class Plot:
    """Curves over one y axis.

    Attributes
    ----------
    height : float
        Length of the y axis [px].
    note : str
        In the upper right corner.
    texts : sequence of (x, y, str)
        Texts at data coordinates: centred there, or beginning there if `left_aligned`.
    """

    curves: Sequence[Curve]
    y: Axis
    height: float = 125.0
    note: str = ""
    texts: Sequence[tuple[float, float, str]] = ()
    left_aligned: bool = False

    @property
    def tick_count(self) -> int:
        """Approximate number of ticks on the y axis."""
        return max(5, int(self.height / 45)) if self.height > 90 else 2


@dataclass(frozen=True, eq=False, kw_only=True)
class Panel:
    """One plot or several above each other, with one x axis.

    Attributes
    ----------
    title : str
        Quantity with its unit.
    width : float
        Width of the image [px].
    """

    title: str
    x: Axis
    plots: Sequence[Plot]
    marks: Sequence[Mark] = ()
    width: float = SMALL

    @property
    def tick_count(self) -> int:
        """Approximate number of ticks on the x axis."""
        return max(6, int(self.plot_width / 80))

    @cached_property
    def left(self) -> float:
        """Margin for the ticks and labels of the y axes [px]."""
        texts = [text for plot in self.plots for _, text in plot.y.ticks(plot.tick_count)]
        label_width = LINE_HEIGHT if any(plot.y.label for plot in self.plots) else 0.0
        # In mean characters: an "m" is half as wide again, and 1.6 are left as padding.
        longest = max((len(text) + 1.6 + text.count("m") / 2 for text in texts), default=0)
        return label_width + max(_LEFT, _LETTER * longest)

    @property
    def tops(self) -> list[float]:
        """Upper edge of each plot [px]."""
        return list(accumulate((p.height + _PLOT_GAP for p in self.plots[:-1]), initial=_TOP))

    @property
    def plot_width(self) -> float:
        """Length of the x axis [px]."""
        return self.width - self.left - _RIGHT

    @property
    def height(self) -> float:
        """Height of the image [px]."""
        return self.tops[-1] + self.plots[-1].height + BOTTOM


@dataclass(frozen=True, eq=False, kw_only=True)
class Chart:
    """Panels with one legend.

    Attributes
    ----------
    columns : int
        Maximum number of panels in a row; a page has fewer where they do not fit.
    """

    panels: Sequence[Panel]
    columns: int = 4

    def legend(self) -> list[Curve]:
        """Return the first curve of every label."""
        first: dict[str, Curve] = {}
        for curve in (c for panel in self.panels for plot in panel.plots for c in plot.curves):
            first.setdefault(curve.label, curve)
        return [curve for label, curve in first.items() if label]

    def layout(self) -> Layout:
        """Arrange the legend and the panels, in rows of similar length, in one image."""
        rows = math.ceil(len(self.panels) / self.columns)
        columns = math.ceil(len(self.panels) / rows)
        column_width = max(panel.width for panel in self.panels) + _PANEL_GAP
        width = columns * column_width + _PANEL_GAP

        # The legend stands at the top, and its entries wrap like words. Lengths are in pixels.
        legend = {}
        line_height = 16
        x, y = _PANEL_GAP, 11.0
        for curve in self.legend():
            entry_width = 50 + _LETTER * len(curve.label)
            if x + entry_width > width and x > _PANEL_GAP:
                x, y = _PANEL_GAP, y + line_height
            legend[curve] = x, y
            x += entry_width

        corners = []
        top = _PANEL_GAP + (y if legend else 0.0)
        for start in range(0, len(self.panels), columns):
            row = self.panels[start : start + columns]
            corners += [(_PANEL_GAP + k * column_width, top) for k in range(len(row))]
            top += max(panel.height for panel in row) + _PANEL_GAP
        return Layout(width, top, corners, legend)


class Layout(NamedTuple):
    """Size of an image, and the positions of panels and legend entries from its upper left [px]."""

    width: float
    height: float
    panels: list[tuple[float, float]]
    legend: dict[Curve, tuple[float, float]]


class LineStyle(TypedDict):
    """Keyword arguments of a `Curve`."""

    colour: str
    dash: str


PHASE = Axis(low=-190, high=190, step=180, label="Phase [°]")


def single_panel(
    title: str,
    curves: Sequence[Curve],
    x: Axis | str,
    y: Axis | None = None,
    *,
    width: float = SMALL,
    height: float = Plot.height,
) -> Panel:
    """Return a panel with one plot.

    If `x` is only a label, the axis spans the curves. By default, `y` spans the curves and zero.
    """
    if isinstance(x, str):
        x = linear_axis(np.concatenate([c.x for c in curves]), zero=False, label=x, margin=0.0)
    y = y or linear_axis(np.concatenate([c.y for c in curves]))
    plot = Plot(curves=curves, y=y, height=height)
    return Panel(title=title, x=x, plots=[plot], width=width)


def scaled_panel(
    title: str, curves: Sequence[Curve], width: float, height: float, margin: float = 0.1
) -> Panel:
    """Return a view along x [m] with one scale on both axes, at most `height` pixels high.

    `margin` [m] is added to the extent of the curves.
    """
    points = np.hstack([np.stack([curve.x, curve.y]) for curve in curves])
    low, high = np.nanmin(points, axis=1), np.nanmax(points, axis=1)
    x_span, y_span = 1.1 * (high - low) + margin

    plot_width = width - _LEFT - _RIGHT
    metres_per_pixel = max(x_span / plot_width, y_span / height)
    height = max(y_span / metres_per_pixel, 160.0)  # a flat view remains legible

    centre = (low + high) / 2
    half_extent = metres_per_pixel * np.array([plot_width, height]) / 2
    x_low, y_low = centre - half_extent
    x_high, y_high = centre + half_extent
    x = Axis(low=x_low, high=x_high, label="x [m]")
    y = Axis(low=y_low, high=y_high)
    return single_panel(title, curves, x, y, width=width, height=height)


def paths(lines: Iterable[ArrayLike], **style: Any) -> Curve:
    """Return several lines (n, 2) as one curve with gaps."""
    with_gaps = (np.vstack([line, [np.nan, np.nan]]) for line in lines)
    x, y = np.vstack([np.zeros((0, 2)), *with_gaps]).T
    return Curve(x=x, y=y, **style)


def circle(radius: float) -> np.ndarray:
    """Return the points (n, 2) of a circle about the origin."""
    angle = np.linspace(0, 2 * np.pi, 121)
    return radius * np.column_stack([np.cos(angle), np.sin(angle)])


def bars(x: np.ndarray, top: ArrayLike, width: float, label: str, colour: str) -> Curve:
    """Return vertical bars centred at `x` (n), with a width in the unit of `x`."""
    edges = np.ravel(x[:, None] + [-width / 2, width / 2, np.nan])
    y = np.repeat(top, 3)
    return Curve(x=edges, y=y, low=np.zeros_like(edges), label=label, colour=colour, opacity=1.0)


def horizontal_line(x: Axis, y: float, colour: str, label: str = "") -> Curve:
    """Return a line at a constant `y` over a whole x axis."""
    ends = np.array([x.low, x.high])
    return Curve(x=ends, y=np.full(2, y), colour=colour, label=label, width=1.2)


def without_jumps(phase: np.ndarray) -> np.ndarray:
    """Return phases (n) [deg] with a gap where they wrap around at ±180°."""
    return np.where(np.abs(np.diff(phase, prepend=phase[:1])) > 180, np.nan, phase)


def frequency_axis(low: float, high: float) -> Axis:
    """Return a logarithmic x axis in Hz."""
    return Axis(low=low, high=high, log=True, label="Frequency [Hz]")


def line_style(number: int) -> LineStyle:
    """Return colour and dash of the curve with a number, alike in all panels."""
    return {
        "colour": COLOURS[number % len(COLOURS)],
        "dash": _DASHES[number // len(COLOURS) % len(_DASHES)],
    }


def log_axis(values: ArrayLike, decades: float = 3.5, headroom: float = 1.6) -> Axis:
    """Return a logarithmic y axis with some decades below the largest value."""
    top = float(np.nanmax(np.asarray(values), initial=0.0)) or 1.0
    return Axis(low=top * 10**-decades, high=top * headroom, log=True)


def magnitude_axis(values: ArrayLike) -> Axis:
    """Return a y axis for an RAO: logarithmic if a resonance would flatten the wave band."""
    values = np.asarray(values, dtype=float)
    positive = values[np.isfinite(values) & (values > 0)]
    if not positive.size or positive.max() < 6 * np.median(positive):
        return linear_axis(values, margin=0.15)
    # The narrow notches at which an RAO vanishes may leave the plot.
    lowest = np.quantile(positive, 0.05) / 2
    return log_axis(positive, decades=min(math.log10(positive.max() / lowest), 4.0))


def linear_axis(
    values: ArrayLike, zero: bool = True, label: str = "", margin: float = 0.06
) -> Axis:
    """Return a linear axis that spans all finite values and, optionally, zero.

    `margin` is the fraction of the span that is added at each end, except below a start at zero.
    """
    values = np.asarray(values, dtype=float)
    values = values[np.isfinite(values)]
    low, high = (values.min(), values.max()) if values.size else (0.0, 1.0)
    if zero:
        low, high = min(low, 0.0), max(high, 0.0)
    varies = high - low > 1e-9 * abs(high)
    # Constant values have no span, so their margin follows from their size.
    room = margin * (high - low) if varies else 0.06 * (abs(high) or 1.0)
    room_below = room if low < 0 or not zero else 0.0
    return Axis(low=low - room_below, high=high + room, label=label)


def _log_tick(value: float) -> str:
    """Return a number for a logarithmic axis: plain where short, else as 10 with an exponent."""
    if value <= 0:
        return "0"
    if value * 1.0001 >= 1e-3 and value < 1e5:
        return f"{value:.6g}"
    exponent = math.floor(math.log10(value) + 1e-9)
    factor = round(value / 10**exponent)
    power = "10" + str(exponent).translate(SUPERSCRIPT)
    return power if factor == 1 else f"{factor}·{power}"
