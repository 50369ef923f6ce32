"""Transfer functions and spectra of several results on the same axes."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace

import numpy as np

from fowtio.report.chart import (
    PALE,
    PHASE,
    Axis,
    Chart,
    Curve,
    LineStyle,
    Mark,
    Panel,
    Plot,
    line_style,
    linear_axis,
    log_axis,
    without_jumps,
)
from fowtio.report.quantities import (
    CHANNEL_DOFS,
    MOTIONS,
    display_unit,
    panel_label,
    squared,
    tension_names,
    worth_drawing,
)
from fowtio_model.catalogue import channel_index
from fowtio_model.describe import brief_repr

_MAIN = (*MOTIONS[:6], "NcIMUTAxs", "TwrBsMyt")  # the six of the platform, and two loads
_MAX_PERIOD = 40.0  # s; longer periods hold no wave energy
TRANSFER_DECADES, SPECTRUM_DECADES = 3.5, 4.5  # shown on logarithmic axes
_LABELS = {"Hz": "Frequency [Hz]", "rad/s": "Frequency [rad/s]", "s": "Period [s]"}


@dataclass(frozen=True, eq=False, kw_only=True)
class Curves:
    """Transfer functions or spectra of one result.

    Attributes
    ----------
    label : str
        Name in the legend.
    omega : (n) array
        Frequencies [rad/s].
    names, units : (c) tuple of str
        Channels by OpenFAST's names, and their SI units.
    values : (n, c) array
        Complex transfer functions, or spectra per rad/s; not-a-number where unknown.
    natural : mapping of str to float
        Natural frequencies [rad/s] by degree of freedom.
    style : int, optional
        Number of its `line_style`; by default its place in a chart.
    case : str
        Name of the load case, if the result is that of a single one.
    """

    label: str
    omega: np.ndarray
    names: tuple[str, ...]
    units: tuple[str, ...]
    values: np.ndarray
    natural: Mapping[str, float] = field(default_factory=dict)
    style: int | None = None
    case: str = ""

    __repr__ = brief_repr

    def channel(self, name: str) -> np.ndarray:
        """Return the values (n) of a channel in its engineering unit, not-a-number without it."""
        if name not in self.names:
            return np.full(len(self.omega), np.nan)
        k = self.names.index(name)
        return self.values[:, k] * display_unit(self.units[k])[1]


def transfer_chart(
    curves: Sequence[Curves],
    channels: Sequence[str] | str = (),
    *,
    per: str = "m",
    over: str = "Hz",
    log: bool = True,
) -> Chart:
    """Return the magnitudes of transfer functions above their phases, one line for each result.

    Parameters
    ----------
    channels : sequence of str, or str
        By default the main channels that are not negligible.
    per : str
        Unit of the input.
    over : str
        Horizontal axis: "Hz", "rad/s" or "s" (period).

    Raises
    ------
    ValueError
        A channel or the axis is unknown.
    """
    units = _channel_units(curves, channels, amplitude=lambda values, omega: values.max())
    x = _x_axis(curves, list(units), over, log, threshold=10**-TRANSFER_DECADES if log else 1e-2)
    panels = []
    for name, (unit, _) in units.items():
        magnitudes = _lines(curves, [np.abs(c.channel(name)) for c in curves], over)
        phases = _lines(curves, [_phase(c.channel(name)) for c in curves], over, width=1.1)
        plots = [_plot(magnitudes, x, TRANSFER_DECADES), Plot(curves=phases, y=PHASE, height=50)]
        title = f"{panel_label(name)} [{unit}/{per}]"
        panels.append(Panel(title=title, x=x, plots=plots, marks=_marks(curves, name, over)))
    return _chart(panels)


def spectrum_chart(
    curves: Sequence[Curves],
    channels: Sequence[str] | str = (),
    *,
    over: str = "Hz",
    log: bool = True,
) -> Chart:
    """Return a chart of PSDs, with one line for each result; see `transfer_chart`.

    The densities are per rad/s if that is the horizontal axis, and otherwise per Hz.
    """
    units = _channel_units(
        curves, channels, amplitude=lambda values, omega: np.trapezoid(values, omega) ** 0.5
    )
    x = _x_axis(curves, list(units), over, log, threshold=10**-SPECTRUM_DECADES if log else 1e-3)
    per, bandwidth = ("(rad/s)", 1.0) if over == "rad/s" else ("Hz", 2 * np.pi)
    panels = []
    for name, (unit, factor) in units.items():
        # A PSD needs the square of the unit factor, and `channel` has applied it once.
        lines = _lines(curves, [c.channel(name) * factor * bandwidth for c in curves], over)
        plots = [_plot(lines, x, SPECTRUM_DECADES)]
        title = f"{panel_label(name)} [{squared(unit)}/{per}]"
        panels.append(Panel(title=title, x=x, plots=plots, marks=_marks(curves, name, over)))
    return _chart(panels)


def _chart(panels: list[Panel]) -> Chart:
    """Return panels as a chart, enlarged if there are only one or two."""
    if len(panels) <= 2:
        panels = [
            replace(
                panel,
                width=1.5 * panel.width,
                plots=[replace(plot, height=1.5 * plot.height) for plot in panel.plots],
            )
            for panel in panels
        ]
    return Chart(panels=panels)


def _channel_units(
    curves: Sequence[Curves],
    channels: Sequence[str] | str,
    amplitude: Callable[[np.ndarray, np.ndarray], float],
) -> dict[str, tuple[str, float]]:
    """Return the channels to draw, with their engineering units and conversion factors.

    By default, `amplitude(values, omega)` in SI units decides which channels are negligible.
    """
    units = {
        name: unit
        for result in curves
        for name, unit in zip(result.names, result.units, strict=True)
    }
    wanted, known = [channels] if isinstance(channels, str) else channels, list(units)
    try:
        shown = [known[channel_index(name, known)] for name in wanted]
    except KeyError as error:
        raise ValueError(*error.args) from None

    if not shown:
        shown = _default_channels(curves, units, amplitude)
    return {name: display_unit(units[name]) for name in shown}


def _default_channels(
    curves: Sequence[Curves],
    units: dict[str, str],
    amplitude: Callable[[np.ndarray, np.ndarray], float],
) -> list[str]:
    """Return the main channels and the largest line tension, unless they are negligible.

    `units` has all channels. The size of each is its largest `amplitude(values, omega)`.
    """
    size = dict.fromkeys(units, 0.0)
    for result in curves:
        magnitudes = np.nan_to_num(np.abs(result.values))  # (frequencies, channels)
        for name, values in zip(result.names, magnitudes.T, strict=True):
            size[name] = max(size[name], amplitude(values, result.omega))

    main = [name for name in _MAIN if name in units]
    tensions_by_size = sorted(tension_names(units), key=lambda name: -size[name])
    main += tensions_by_size[:1]
    main = main or list(units)  # a record may have none of them
    visible = worth_drawing(
        main, [units[name] for name in main], np.array([size[name] for name in main])
    )
    return [main[k] for k in visible] or main[:1]


def _x_axis(
    curves: Sequence[Curves], channels: Sequence[str], over: str, log: bool, threshold: float
) -> Axis:
    """Return the frequency or period axis that covers the significant part of all curves.

    A value is significant if it exceeds the fraction `threshold` of the maximum of its channel.
    `over` is the unit of the axis: "Hz", "rad/s" or "s".
    """
    if over not in _LABELS:
        raise ValueError(f"over={over!r}: expected {', '.join(map(repr, _LABELS))}")
    significant = []
    for name in channels:
        values = [np.nan_to_num(np.abs(c.channel(name))) for c in curves]
        largest = max(float(v.max()) for v in values) or 1.0
        significant += [
            c.omega[v >= threshold * largest] for c, v in zip(curves, values, strict=True)
        ]
    omega = np.unique(np.concatenate(significant))
    omega = omega if len(omega) > 1 else curves[0].omega

    # The axis extends at most a decade below the lowest natural frequency.
    natural = [w for c in curves for w in c.natural.values() if w > 1e-6]
    lowest_omega = max(omega[0], 0.1 * min(natural, default=0.0))
    low, high = sorted(_converted(np.array([lowest_omega, omega[-1]]), over))
    if over == "s" and low < _MAX_PERIOD:
        high = min(high, _MAX_PERIOD)
    return Axis(low=low if log else 0.0, high=high, log=log, label=_LABELS[over])


def _converted(omega: np.ndarray, over: str) -> np.ndarray:
    """Return frequencies [rad/s] in the unit of the horizontal axis."""
    if over == "s":
        return 2 * np.pi / np.maximum(omega, 1e-9)
    return omega if over == "rad/s" else omega / (2 * np.pi)


def _phase(values: np.ndarray) -> np.ndarray:
    """Return the phase [deg], or NaN where it is unknown or the magnitude is negligible."""
    size = np.nan_to_num(np.abs(values))
    known = np.iscomplexobj(values) & (size > 1e-4 * size.max())
    return without_jumps(np.where(known, np.degrees(np.angle(values)), np.nan))


def _lines(
    curves: Sequence[Curves], values: Sequence[np.ndarray], over: str, width: float = 1.5
) -> list[Curve]:
    return [
        Curve(x=_converted(c.omega, over), y=y, label=c.label, case=c.case, width=width, **style)
        for c, y, style in zip(curves, values, line_styles(curves), strict=True)
    ]


def line_styles(curves: Sequence[Curves]) -> list[LineStyle]:
    """Return colour and dash of each result in a chart."""
    return [line_style(n if c.style is None else c.style) for n, c in enumerate(curves)]


def _plot(lines: Sequence[Curve], x: Axis, decades: float) -> Plot:
    """Return lines with a y axis of the same kind as the x axis, for the visible values."""
    visible = np.concatenate([c.y[(c.x >= x.low) & (c.x <= x.high)] for c in lines])
    return Plot(curves=lines, y=log_axis(visible, decades) if x.log else linear_axis(visible))


def _marks(curves: Sequence[Curves], channel: str, over: str) -> list[Mark]:
    """Return all natural frequencies of the first result, and the channel's own of each result."""
    dof = CHANNEL_DOFS.get(channel, "")
    marks = [(omega, PALE, "") for omega in curves[0].natural.values()]
    for result, style in zip(curves, line_styles(curves), strict=True):
        marks.append((result.natural.get(dof, 0.0), style["colour"], result.case))
    return [
        Mark(float(_converted(np.array(w), over)), colour, case)
        for w, colour, case in marks
        if w > 1e-6
    ]
