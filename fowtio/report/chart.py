"""Line charts written as SVG: panels that a page can arrange, read values from and zoom.

A chart is a set of panels. Each has an x axis and one plot or several above each other. Panels are
SVG images of their own, so that a page puts as many beside each other as fit.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from html import escape

import numpy as np
from numpy.typing import ArrayLike

BLUE, ORANGE, GREEN, SKY, PURPLE, AMBER, INK, GREY = (
    "#0072B2",
    "#D55E00",
    "#009E73",
    "#56B4E9",
    "#CC79A7",
    "#E69F00",
    "#222222",
    "#8A8F98",
)
COLOURS = (BLUE, ORANGE, GREEN, PURPLE, AMBER, SKY)
GRID = "#E6E8EB"
SOLID, DASHED, DOTTED = "", "5 3", "1.5 2.5"
_DASHES = (SOLID, DASHED, "7 3 1.5 3", DOTTED)

_LEFT, _RIGHT, _TOP, _BOTTOM, _BETWEEN = 40.0, 8.0, 23.0, 32.0, 9.0
_UNITS = 100  # in a pixel: curves are whole numbers of them
_STRAIGHT = 0.02  # pixels that a curve may move by when points are left out
_FONT = "DejaVu Sans, Segoe UI, Roboto, Arial, sans-serif"
_AREA = 0.35  # opacity
_MARKED = ' class="dots"'
_LETTER = 6.0  # mean width of one in a legend, in pixels


@dataclass(frozen=True, kw_only=True)
class Axis:
    """An axis from `low` to `high`, linear or logarithmic.

    Attributes
    ----------
    label : str
        Quantity with its unit in brackets, written below an x axis.
    step : float
        Between the ticks of a linear axis; 0: round numbers.
    """

    low: float
    high: float
    log: bool = False
    label: str = ""
    step: float = 0.0

    def place(self, values: ArrayLike) -> np.ndarray:
        """Return where values are on the axis, 0 at its low end and 1 at its high end."""
        values = np.asarray(values, dtype=float)
        if not self.log:
            return (values - self.low) / (self.high - self.low)
        with np.errstate(divide="ignore", invalid="ignore"):
            return np.log(np.where(values > 0, values, np.nan) / self.low) / math.log(
                self.high / self.low
            )

    def ticks(self, count: int) -> list[tuple[float, str]]:
        """Return values and texts of about `count` ticks."""
        low, high = self.low, self.high
        if self.log:
            steps = (1,) if high / low > 400 else (1, 3) if high / low > 30 else (1, 2, 5)
            first, last = math.floor(math.log10(low)), math.ceil(math.log10(high))
            values = [m * 10.0**e for e in range(first, last + 1) for m in steps]
            values = [v for v in values if low * 0.999 <= v <= high * 1.001]
            return [(v, plain(v)) for v in values[:: -(-len(values) // (count + 2))]]
        rough = 0.9 * (high - low) / count
        power = 10.0 ** math.floor(math.log10(rough))
        step = self.step or power * next(m for m in (1, 2, 2.5, 5, 10) if m * power >= rough)
        places = max(0, -math.floor(math.log10(step) + 1e-9) + (round(step / power, 3) == 2.5))
        first, last = math.ceil(low / step - 1e-6), math.floor(high / step + 1e-6)
        return [
            (n * step, f"{n * step:.{places}f}".replace("-", "−")) for n in range(first, last + 1)
        ]


@dataclass(frozen=True, eq=False, kw_only=True)
class Curve:
    """A line, or dots, through points; not-a-number makes a gap.

    Attributes
    ----------
    x, y : (n) array
    label : str
        In the legend of the chart, once for all curves of the same label; "": without one.
    dash : str
        SOLID, DASHED, DOTTED, or lengths of dashes and gaps.
    width : float
        Of the line, or of its squares [px].
    dots : bool
        Squares in place of a line.
    low : (n) array, optional
        The area between `low` and `y` is filled in place of a line.
    """

    x: np.ndarray
    y: np.ndarray
    label: str = ""
    colour: str = BLUE
    dash: str = SOLID
    width: float = 1.5
    dots: bool = False
    low: np.ndarray | None = None


@dataclass(frozen=True, eq=False, kw_only=True)
class Plot:
    """Curves over one y axis.

    Attributes
    ----------
    height : float
        [px]
    note : str
        In the upper right corner.
    """

    curves: Sequence[Curve]
    y: Axis
    height: float = 125.0
    note: str = ""


@dataclass(frozen=True, eq=False, kw_only=True)
class Panel:
    """One plot or several above each other, with one x axis.

    Attributes
    ----------
    title : str
        Quantity with its unit.
    marks : sequence of (float, str)
        Values of x with a vertical line behind the curves, and its colour.
    width : float
        Of the image [px].
    """

    title: str
    x: Axis
    plots: Sequence[Plot]
    marks: Sequence[tuple[float, str]] = ()
    width: float = 256.0

    @property
    def height(self) -> float:
        """Height of the image [px]."""
        inside = sum(plot.height for plot in self.plots) + _BETWEEN * (len(self.plots) - 1)
        return _TOP + inside + _BOTTOM


@dataclass(frozen=True, eq=False, kw_only=True)
class Chart:
    """Panels with one legend.

    Attributes
    ----------
    columns : int
        Most panels beside each other; a page has fewer where they do not fit.
    """

    panels: Sequence[Panel]
    columns: int = 4


def line_style(number: int) -> dict[str, str]:
    """Return colour and dash of the curve with a number, alike in all panels."""
    return {
        "colour": COLOURS[number % len(COLOURS)],
        "dash": _DASHES[number // len(COLOURS) % len(_DASHES)],
    }


def log_axis(values: ArrayLike, decades: float = 3.5, headroom: float = 1.6) -> Axis:
    """Return a logarithmic y axis with some decades below the largest value."""
    top = float(np.nanmax(values, initial=0.0)) or 1.0
    return Axis(low=top * 10**-decades, high=top * headroom, log=True)


def linear_axis(values: ArrayLike, zero: bool = True) -> Axis:
    """Return a linear y axis that holds all values, and zero if asked for."""
    values = np.asarray(values, dtype=float)
    values = values[np.isfinite(values)]
    low, high = (values.min(), values.max()) if values.size else (0.0, 1.0)
    if zero:
        low, high = min(low, 0.0), max(high, 0.0)
    room = 0.06 * (high - low or abs(high) or 1.0)
    return Axis(low=low - room * (low < 0 or not zero), high=high + room)


def plain(value: float, _=None) -> str:
    """Return a number for a logarithmic axis: plain where short, else as 10 with an exponent."""
    if value <= 0:
        return "0"
    if value * 1.0001 >= 1e-3 and value < 1e5:
        return f"{value:.6g}"
    exponent = math.floor(math.log10(value) + 1e-9)
    factor = round(value / 10**exponent)
    power = "10" + "".join("⁻⁰¹²³⁴⁵⁶⁷⁸⁹"["-0123456789".index(c)] for c in str(exponent))
    return power if factor == 1 else f"{factor}·{power}"


def panel_svg(panel: Panel, keys: Sequence[str], place: str = "") -> str:
    """Return a panel as an SVG image.

    Parameters
    ----------
    keys : sequence of str
        Labels of the legend; curves refer to them by number.
    place : str
        Further attributes of the image.
    """
    x, top, parts = panel.x, _TOP, []
    parts.append(
        f'<text class="title" y="12" fill="{INK}" font-size="11.5">{escape(panel.title)}</text>'
    )
    for plot in panel.plots:
        parts.append(_plot_svg(panel, plot, top, keys, last=plot is panel.plots[-1]))
        top += plot.height + _BETWEEN
    scale = f"{'log' if x.log else 'linear'} {x.low:.6g} {x.high:.6g} {x.label}"
    return (
        f'<svg class="panel" viewBox="0 0 {panel.width:g} {panel.height:g}"'
        f' data-x="{escape(scale)}" '
        f'font-family="{_FONT}" font-size="10" role="img" aria-label="{escape(panel.title)}"'
        f"{place}>{''.join(parts)}</svg>"
    )


def _plot_svg(panel: Panel, plot: Plot, top: float, keys: Sequence[str], last: bool) -> str:
    """Return axes and curves of a plot whose upper edge is at `top`."""
    width, height, y = panel.width - _LEFT - _RIGHT, plot.height, plot.y
    lines, texts = [], []
    for value, text in panel.x.ticks(6):
        across = _LEFT + width * float(panel.x.place(value))
        lines.append(f"M{across:.1f} {top:g}l0 {height:g}")
        if last:
            edge = across > panel.width - 3 * len(text)
            at = (panel.width, "end") if edge else (across, "middle")
            texts.append(_text(at[0], top + height + 13, text, at[1]))
    for value, text in y.ticks(5 if height > 90 else 2):
        up = top + height * (1 - float(y.place(value)))
        lines.append(f"M{_LEFT:g} {up:.1f}l{width:g} 0")
        texts.append(_text(_LEFT - 4, up + 3.5, text, "end"))
    if last and panel.x.label:
        texts.append(_text(_LEFT + width / 2, top + height + 27, panel.x.label, "middle"))
    box = f'x="{_LEFT:g}" y="{top:g}" width="{width:g}" height="{height:g}"'
    curves = [_mark(panel.x.place(value), width, height, c) for value, c in panel.marks]
    curves += [_curve(c, panel.x, y, width, height, keys) for c in plot.curves]
    note = _text(panel.width - _RIGHT - 3, top + 12, plot.note, "end") if plot.note else ""
    scale = f"{'log' if y.log else 'linear'} {y.low:.6g} {y.high:.6g}"
    return (
        f'<g class="axes"><path d="{"".join(lines)}" stroke="{GRID}" stroke-width="0.8"/>'
        f'{"".join(texts)}</g><svg class="plot" {box} data-y="{scale}" '
        f'viewBox="0 0 {width * _UNITS:g} {height * _UNITS:g}">{"".join(curves)}</svg>{note}'
    )


def _text(x: float, y: float, text: str, anchor: str) -> str:
    return (
        f'<text x="{x:.1f}" y="{y:.1f}" text-anchor="{anchor}" fill="{INK}">{escape(text)}</text>'
    )


def _mark(place: float, width: float, height: float, colour: str) -> str:
    if not 0 <= place <= 1:
        return ""
    path = f"M{place * width * _UNITS:.0f} 0l0 {height * _UNITS:.0f}"
    return f'<path class="mark" d="{path}" stroke="{colour}" stroke-width="{0.8 * _UNITS:g}"/>'


def _curve(curve: Curve, x: Axis, y: Axis, width: float, height: float, keys: Sequence[str]) -> str:
    """Return a curve as a path in hundredths of pixels."""

    def points(values: np.ndarray) -> np.ndarray:
        up = (1 - y.place(values)) * height
        return np.stack(np.broadcast_arrays(x.place(curve.x) * width, up), axis=-1)

    key = f' data-key="{keys.index(curve.label)}"' if curve.label in keys else ""
    if curve.low is not None:
        data = _area(points(curve.y), points(curve.low))
    else:
        data = _path(points(curve.y), round(curve.width * _UNITS) if curve.dots else 0)
    return f'<path{key} d="{data}" {_look(curve, _UNITS)}/>'


def _look(curve: Curve, units: float = 1) -> str:
    """Return colour, width, dashes and joints of a curve as attributes."""
    if curve.low is not None:
        return f'class="area" fill="{curve.colour}" fill-opacity="{_AREA}"'
    dash = " ".join(f"{float(part) * units:g}" for part in curve.dash.split())
    return (
        f'fill="none" stroke="{curve.colour}" stroke-width="{curve.width * units:g}" '
        f'stroke-linejoin="round"{_MARKED if curve.dots else ""}'
        + (f' stroke-dasharray="{dash}"' if dash else "")
    )


def _pieces(points: np.ndarray) -> list[np.ndarray]:
    """Return points (n, ...) [px] without those that are not finite, parted where they were."""
    good = np.isfinite(points).reshape(len(points), -1).all(axis=1)
    pieces = np.split(points, np.flatnonzero(np.diff(good)) + 1) if len(points) else []
    return [piece for piece in pieces if np.isfinite(piece).all()]


def _whole(points: np.ndarray) -> np.ndarray:
    return np.round(np.clip(points, -1e4, 1e4) * _UNITS).astype(int)


def _area(upper: np.ndarray, lower: np.ndarray) -> str:
    """Return the outline of the area between points (n, 2) [px] as path data."""
    out = []
    for piece in _pieces(np.stack([upper, lower], axis=1)):
        around = _whole(np.concatenate([piece[:, 0], piece[::-1, 1], piece[:1, 0]]))
        steps = " ".join(map(str, np.diff(around, axis=0).ravel().tolist()))
        out.append(f"M{around[0, 0]} {around[0, 1]}l{steps}")
    return "".join(out)


def _path(points: np.ndarray, side: int) -> str:
    """Return points (n, 2) [px] as path data, with a new start after every gap.

    With a `side`, every point is a line as long as it is wide: a square.
    """
    out = []
    for piece in _pieces(points):
        whole = _whole(piece)
        if side:
            out += [f"M{a - side // 2} {b}l{side} 0" for a, b in whole.tolist()]
            continue
        kept = whole[_needed(piece)]
        steps = " ".join(map(str, np.diff(kept, axis=0).ravel().tolist()))
        out.append(f"M{kept[0, 0]} {kept[0, 1]}l{steps or '1 0'}")
    return "".join(out)


def _needed(points: np.ndarray) -> np.ndarray:
    """Return the indices of points without which the curve would move."""
    kept = np.arange(len(points))
    for start in (1, 2, 1, 2, 1, 2):
        middle = np.arange(start, len(kept) - 1, 2)
        if not len(middle):
            break
        a, b, c = (points[kept[middle + k]] for k in (-1, 0, 1))
        run = np.maximum(c[:, 0] - a[:, 0], 1e-9)
        chord = a[:, 1] + (c[:, 1] - a[:, 1]) * (b[:, 0] - a[:, 0]) / run
        kept = np.delete(kept, middle[np.abs(chord - b[:, 1]) < _STRAIGHT])
    return kept


def legend_curves(chart: Chart) -> dict[str, Curve]:
    """Return the first curve of every label."""
    out: dict[str, Curve] = {}
    for curve in (c for panel in chart.panels for plot in panel.plots for c in plot.curves):
        if curve.label:
            out.setdefault(curve.label, curve)
    return out


def _sample(curve: Curve, x: float, y: float) -> str:
    """Return the path of a curve's entry in a legend."""
    if curve.low is not None:
        return f"M{x:g} {y - 4:g}l22 0 0 8 -22 0 0 -8"
    if curve.dots:
        return f"M{x + 11 - curve.width / 2:g} {y:g}l{curve.width:g} 0"
    return f"M{x:g} {y:g}l22 0"


def chart_html(chart: Chart) -> str:
    """Return a chart for a page: the legend, and as many panels beside each other as fit."""
    curves = legend_curves(chart)
    entries = "".join(
        f'<span><svg width="26" height="10"><path d="{_sample(curve, 2, 5)}" {_look(curve)}/></svg>'
        f"{escape(label)}</span>"
        for label, curve in curves.items()
    )
    legend = f'<div class="legend">{entries}</div>' if entries else ""
    panels = "\n".join(panel_svg(panel, list(curves)) for panel in chart.panels)
    wide = chart.panels[0].width
    fit = (
        f"--columns: {chart.columns}; --printed: {min(chart.columns, 3)}; "
        f"--least: {0.86 * wide:.0f}px; --widest: {max(560, 1.3 * wide):.0f}px"
    )
    return f'<div class="chart">{legend}<div class="panels" style="{fit}">{panels}</div></div>'


def chart_svg(chart: Chart) -> str:
    """Return a chart as one SVG image with its legend, for a file."""
    curves, gap, wide = legend_curves(chart), 12.0, chart.panels[0].width
    columns = min(chart.columns, len(chart.panels))
    columns = -(-len(chart.panels) // -(-len(chart.panels) // columns))
    width = columns * (wide + gap) + gap
    legend, top = _legend_svg(curves, gap, width)
    parts = []
    for start in range(0, len(chart.panels), columns):
        row = chart.panels[start : start + columns]
        for k, panel in enumerate(row):
            box = f'x="{gap + k * (wide + gap):g}" y="{top:g}" width="{wide:g}"'
            parts.append(panel_svg(panel, list(curves), f' {box} height="{panel.height:g}"'))
        top += max(panel.height for panel in row) + gap
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width:g}" height="{top:g}" '
        f'viewBox="0 0 {width:g} {top:g}" font-family="{_FONT}" font-size="10">'
        f'<path d="M0 0l{width:g} 0 0 {top:g} {-width:g} 0z" fill="white"/>{legend}{"".join(parts)}'
        "</svg>"
    )


def _legend_svg(curves: dict[str, Curve], gap: float, width: float) -> tuple[str, float]:
    """Return the legend in as many lines as it needs, and the height below it."""
    parts, x, y = [], gap, 14.0
    for label, curve in curves.items():
        size = 34 + _LETTER * len(label) + 16
        if x + size > width and x > gap:
            x, y = gap, y + 16
        parts.append(f'<path d="{_sample(curve, x, y - 3.5)}" {_look(curve)}/>')
        parts.append(_text(x + 30, y, label, "start"))
        x += size
    return "".join(parts), (y + 10 if curves else gap)


def paths_of(data: str) -> Iterator[np.ndarray]:
    """Yield the points (n, 2) of every line in path data as this module writes them."""
    for piece in data.rstrip("z").split("M")[1:]:
        start, _, steps = piece.partition("l")
        numbers = np.array(f"{start} {steps}".split(), dtype=float).reshape(-1, 2)
        yield np.cumsum(numbers, axis=0)
