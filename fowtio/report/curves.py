"""Transfer functions and spectra of several results on the same axes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import matplotlib as mpl
import numpy as np
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.ticker import MaxNLocator, MultipleLocator

from fowtio.report.quantities import (
    CHANNEL_DOFS,
    display_unit,
    panel_label,
    squared,
    tension_channels,
    worth_drawing,
)
from fowtio.report.style import (
    COLOURS,
    DASHES,
    RC,
    frequency_axis,
    grid,
    legend,
    log_axis,
    panels,
    unwrapped,
)
from model.describe import brief_repr

_MAIN = ("PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmRoll", "PtfmPitch", "PtfmYaw")
_LOADS = ("NcIMUTAxs", "TwrBsMyt")
_COLUMNS = 4  # panels beside each other
_LONGEST = 40.0  # s: longer periods hold no wave energy
_DECADES = {"transfer": 3.5, "spectrum": 4.5}
_SHARE = {"transfer": 1e-2, "spectrum": 1e-3}  # of the largest value, where linear axes end
_LABELS = {"Hz": "Frequency [Hz]", "rad/s": "Frequency [rad/s]", "s": "Period [s]"}


@dataclass(frozen=True, eq=False, kw_only=True)
class Curves:
    """Transfer functions or spectra of one result.

    Attributes
    ----------
    label : str
        Name in the legend.
    omega : (n) array
        [rad/s]
    names, units : (c) tuple of str
        Channels by OpenFAST's names, and their SI units.
    values : (n, c) array
        Complex transfer functions, or spectra per rad/s; not-a-number where unknown.
    natural : mapping of str to float
        Natural frequencies [rad/s] by degree of freedom.
    """

    label: str
    omega: np.ndarray
    names: tuple[str, ...]
    units: tuple[str, ...]
    values: np.ndarray
    natural: Mapping[str, float] = field(default_factory=dict)

    __repr__ = brief_repr

    def channel(self, name: str) -> np.ndarray:
        """Return the values (n) of a channel in its engineering unit, not-a-number without it."""
        if name not in self.names:
            return np.full(len(self.omega), np.nan)
        k = self.names.index(name)
        return self.values[:, k] * display_unit(self.units[k])[1]


def draw_transfer(
    curves: Sequence[Curves],
    channels: Sequence[str] | str = (),
    *,
    per: str = "m",
    over: str = "Hz",
    log: bool = True,
) -> Figure:
    """Draw magnitude and phase of transfer functions, a line for each result.

    Parameters
    ----------
    channels : sequence of str, or str
        Channels to draw; by default the main ones that are not negligible.
    per : str
        Unit of the input.
    over : str
        Horizontal axis: "Hz", "rad/s" or "s" (period).
    log : bool
        Whether the axes are logarithmic.
    """
    shown = shown_channels(curves, channels, over, "transfer")
    span = frequency_span(curves, shown, over, log, "transfer")
    blocks = -(-len(shown) // _COLUMNS)
    columns = -(-len(shown) // blocks)
    with mpl.rc_context(RC):
        figure, axes = grid(
            2 * blocks,
            columns,
            height=1.7,
            ratios=(1.0, 0.5),
            gaps=(0.13, 0.78),
            **_size(curves, columns),
        )
        pairs = axes.reshape(blocks, 2, columns).transpose(0, 2, 1).reshape(-1, 2)
        for (upper, lower), name in zip(pairs, shown, strict=False):
            _panel(upper, curves, [np.abs(c.channel(name)) for c in curves], over, log, span)
            upper.set_title(f"{panel_label(name)} [{unit_of(curves, name)[0]}/{per}]")
            _lines(lower, curves, [phase_of(c.channel(name)) for c in curves], over, lw=1.1)
            lower.set_ylim(-190, 190)
            lower.yaxis.set_major_locator(MultipleLocator(180))
            for ax in (upper, lower):
                _horizontal(ax, span, over, log, label=ax is lower)
                _mark_natural(ax, curves, name, over)
        for unused in pairs[len(shown) :].flat:
            unused.remove()
        for upper, lower in pairs[::columns]:
            upper.set_ylabel("Magnitude")
            lower.set_ylabel("Phase [deg]")
        _legend(figure, curves)
    return figure


def draw_spectra(
    curves: Sequence[Curves],
    channels: Sequence[str] | str = (),
    *,
    over: str = "Hz",
    log: bool = True,
) -> Figure:
    """Draw spectra, a line for each result.

    Parameters
    ----------
    channels, over, log
        As in `draw_transfer`.

    Returns
    -------
    Figure
        Spectra per Hz, over rad/s per rad/s.
    """
    shown = shown_channels(curves, channels, over, "spectrum")
    span = frequency_span(curves, shown, over, log, "spectrum")
    density, factor = ("(rad/s)", 1.0) if over == "rad/s" else ("Hz", 2 * np.pi)
    columns = -(-len(shown) // -(-len(shown) // _COLUMNS))
    with mpl.rc_context(RC):
        figure, axes = panels(len(shown), _COLUMNS, **_size(curves, columns))
        for place, (ax, name) in enumerate(zip(axes, shown, strict=True)):
            unit, to_unit = unit_of(curves, name)
            values = [c.channel(name) * to_unit * factor for c in curves]
            _panel(ax, curves, values, over, log, span, "spectrum")
            ax.set_title(f"{panel_label(name)} [{squared(unit)}/{density}]")
            _horizontal(ax, span, over, log, label=place >= len(shown) - columns)
            _mark_natural(ax, curves, name, over)
        _legend(figure, curves)
    return figure


def shown_channels(
    curves: Sequence[Curves], channels: Sequence[str] | str, over: str, kind: str
) -> list[str]:
    """Return the channels to draw; raise ValueError for an unknown channel or axis.

    Parameters
    ----------
    channels : sequence of str, or str
        Wanted channels; empty for the main ones that are not negligible.
    over : str
        "Hz", "rad/s" or "s".
    kind : str
        "transfer" or "spectrum".
    """
    if over not in _LABELS:
        raise ValueError(f"over={over!r}: expected {', '.join(map(repr, _LABELS))}")
    units = {name: unit for c in curves for name, unit in zip(c.names, c.units, strict=True)}
    if channels:
        wanted = [channels] if isinstance(channels, str) else list(channels)
        if unknown := [name for name in wanted if name not in units]:
            raise ValueError(f"no channel {unknown[0]!r}; there are {', '.join(units)}")
        return wanted
    size = {name: max(_amplitude(c, name, kind) for c in curves) for name in units}
    lines = [list(units)[k] for k in tension_channels(list(units))]
    main = [name for name in (*_MAIN, *_LOADS) if name in units]
    main += sorted(lines, key=lambda name: -size[name])[:1]
    shown = worth_drawing(main, [units[name] for name in main], [size[name] for name in main])
    return [main[k] for k in shown] or main[:1]


def _amplitude(item: Curves, name: str, kind: str) -> float:
    """Return the largest magnitude of a transfer function, the standard deviation of a spectrum."""
    values = np.nan_to_num(np.abs(item.channel(name)))
    if kind == "transfer":
        return float(values.max())
    scale = unit_of([item], name)[1] if name in item.names else 1.0
    return float(np.sqrt(np.trapezoid(values * scale, item.omega)))


def unit_of(curves: Sequence[Curves], name: str) -> tuple[str, float]:
    """Return the engineering unit of a channel and its factor."""
    return next(display_unit(c.units[c.names.index(name)]) for c in curves if name in c.names)


def frequency_span(
    curves: Sequence[Curves], shown: Sequence[str], over: str, log: bool, kind: str
) -> tuple[float, float]:
    """Return the limits of the horizontal axis, between which the values are not negligible.

    Parameters
    ----------
    curves, over, kind
        As of `shown_channels`.
    shown : sequence of str
        Channels drawn.
    log : bool
        Whether the axis is logarithmic.
    """
    share = _SHARE[kind] if not log else 10 ** -_DECADES[kind]
    inside = []
    for name in shown:
        values = [np.nan_to_num(np.abs(c.channel(name))) for c in curves]
        largest = max(float(v.max()) for v in values) or 1.0
        inside += [c.omega[v >= share * largest] for c, v in zip(curves, values, strict=True)]
    omega = np.concatenate(inside)
    omega = omega if len(omega) else curves[0].omega
    natural = [w for c in curves for w in c.natural.values() if w > 1e-6]
    low, high = max(omega.min(), 0.1 * min(natural, default=0.0)), omega.max()
    if over == "s":
        return 0.0 if not log else 2 * np.pi / high, min(2 * np.pi / low, _LONGEST)
    low, high = _over(np.array([low, high]), over)
    return (float(low), float(high)) if log else (0.0, float(high))


def _size(curves: Sequence[Curves], columns: int) -> dict[str, float]:
    """Return width and upper margin [in] of a figure, which hold its legend."""
    width = min(11.0, 1.0 + 3.4 * columns)
    return {"width": width, "top": 0.35 + 0.2 * -(-len(curves) // _legend_columns(width))}


def _legend_columns(width: float) -> int:
    return max(1, int(width / 2.2))


def _over(omega: np.ndarray, over: str) -> np.ndarray:
    """Return frequencies [rad/s] in the quantity of the horizontal axis."""
    if over == "s":
        return 2 * np.pi / np.maximum(omega, 1e-9)
    return omega if over == "rad/s" else omega / (2 * np.pi)


def phase_of(values: np.ndarray) -> np.ndarray:
    """Return a phase [deg], not-a-number where the magnitude is negligible."""
    size = np.nan_to_num(np.abs(values))
    if not np.iscomplexobj(values):
        return np.full(len(values), np.nan)
    return unwrapped(np.where(size > 1e-4 * size.max(), np.degrees(np.angle(values)), np.nan))


def _style(n: int) -> dict:
    return {"color": COLOURS[n % 6], "ls": DASHES[n // 6 % 4]}


def _lines(
    ax: Axes, curves: Sequence[Curves], values: Sequence[np.ndarray], over: str, **style
) -> None:
    for n, (item, line) in enumerate(zip(curves, values, strict=True)):
        ax.plot(_over(item.omega, over), line, **_style(n), **style)


def _panel(
    ax: Axes,
    curves: Sequence[Curves],
    values: Sequence[np.ndarray],
    over: str,
    log: bool,
    span: tuple[float, float],
    kind: str = "transfer",
) -> None:
    """Draw magnitudes or spectra, with a vertical axis for what is inside the span."""
    _lines(ax, curves, [np.where(v > 0, v, np.nan) if log else v for v in values], over)
    at = [_over(c.omega, over) for c in curves]
    seen = [v[(x >= span[0]) & (x <= span[1])] for x, v in zip(at, values, strict=True)]
    largest = float(np.nan_to_num(np.concatenate(seen)).max(initial=0.0)) or 1.0
    if log:
        log_axis(ax, np.array([largest]), _DECADES[kind])
    else:
        ax.set_ylim(0.0, 1.08 * largest)
        ax.yaxis.set_major_locator(MaxNLocator(4))


def _mark_natural(ax: Axes, curves: Sequence[Curves], name: str, over: str) -> None:
    """Draw the natural frequency of the motion of each result behind the lines."""
    for n, item in enumerate(curves):
        omega = item.natural.get(CHANNEL_DOFS.get(name, ""), 0.0)
        if omega > 1e-6:
            at = float(_over(np.array(omega), over))
            style = {"color": _style(n)["color"], "lw": 0.8, "ls": (0, (4, 3)), "alpha": 0.6}
            ax.axvline(at, zorder=0.8, **style)


def _horizontal(ax: Axes, span: tuple[float, float], over: str, log: bool, *, label: bool) -> None:
    if log:
        frequency_axis(ax, *span, label=label)
    else:
        ax.set_xlim(*span)
        ax.xaxis.set_major_locator(MaxNLocator(5))
        ax.tick_params(labelbottom=label)
    if label:
        ax.set_xlabel(_LABELS[over])


def _legend(figure: Figure, curves: Sequence[Curves]) -> None:
    handles = [Line2D([], [], **_style(n)) for n in range(len(curves))]
    labels = [c.label for c in curves]
    legend(figure, handles, labels, columns=_legend_columns(figure.get_figwidth()))
