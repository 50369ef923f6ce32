"""Campbell diagrams: frequency and damping of the modes over the operating points."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cache
from itertools import pairwise, product
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import numpy as np
import scipy

from fowtio.analysis.load_case_points import OperatingPoints, modal_points
from fowtio.analysis.model import Model
from fowtio.errors import ModelError
from fowtio.report import chart
from fowtio.report.chart import Axis, Chart, Curve, Marker, Panel, Plot
from fowtio.report.document import Block, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.plot import chart_figure
from fowtio.report.quantities import dof_label
from fowtio.report.table import Table, columns, damping_cell, table_of
from fowtio.study.building.model import read_model
from fowtio.study.study_file import Study, load
from fowtio_model.describe import brief_repr, quantity
from fowtio_model.turbine.linearisation.modes import NamedModes, correlation, named_modes

if TYPE_CHECKING:
    from matplotlib.figure import Figure

    from fowtio.report.plot import GivenAxes

MAX_FREQUENCY = 3.0  # Hz; includes the second blade and tower modes of most turbines
_PLATFORM_BAND = 0.15  # Hz; slower modes get their own panel
_MIN_DAMPING = 0.01  # per cent, the lower end of the logarithmic axis
_RESONANT = 0.1  # damping ratio below which a crossing with a rotor harmonic is marked
_LABEL_ROOM = 0.3  # of the range of speeds, to the right of the lines


@dataclass(frozen=True, eq=False, kw_only=True)
class Campbell:
    """Frequency and damping of k modes at p operating points.

    Attributes
    ----------
    label : str
        Source of the modes, for the legend.
    wind_speed, rotor_speed : (p,) array
        Mean wind speed [m/s], NaN if unknown, and rotor speed [rad/s] at each operating point.
    operating : (p,) bool array
        False where the rotor is parked or idles. Resonances are sought between the other points.
    names : tuple of str
        Such as "pitch", "tower_fa1" or "edge1_backward_whirl".
    frequency_hz, damping_ratio : (k, p) array
        The frequency is the undamped one. Both are NaN where a mode does not oscillate.
    mac : (k, p) array
        Modal assurance criterion with the previous operating point.
    """

    label: str
    blades: int
    wind_speed: np.ndarray = quantity("m/s")
    rotor_speed: np.ndarray = quantity("rad/s")
    operating: np.ndarray
    names: tuple[str, ...]
    frequency_hz: np.ndarray = quantity("Hz")
    damping_ratio: np.ndarray = quantity("-")
    mac: np.ndarray = quantity("-")

    __repr__ = brief_repr

    def plot(
        self,
        *others: Campbell,
        axis: str | None = None,
        max_frequency: float = MAX_FREQUENCY,
        ax: GivenAxes = None,
    ) -> Figure:
        """Draw the modes below `max_frequency` [Hz]; those of other diagrams become open markers.

        `axis` is "wind" or "rotor". The default is the wind speed, unless only the rotor speed
        varies. `ax` takes matplotlib axes: one for the frequencies of each panel, or two for its
        frequencies and damping.
        """
        return chart_figure(campbell_chart([self, *others], axis, max_frequency), ax)

    def tables(self, max_frequency: float = np.inf) -> list[Table]:
        """Return tables of frequency, damping and MAC, with one column per operating point."""
        points = list(map(condition_label, self.wind_speed, self.rotor_speed, strict=True))
        row_of_mode = _below(self, max_frequency)
        has_gaps = bool(np.isnan(self.frequency_hz[list(row_of_mode.values())]).any())
        note = "A dash marks a mode that does not oscillate or was not found." if has_gaps else ""
        return [
            Table(
                name="campbell",
                title=title,
                columns=columns("Mode", *(f"{point} [{unit}]" for point in points)),
                rows=tuple(
                    (dof_label(name), *(None if np.isnan(v) else cell(v) for v in values[k]))
                    for name, k in row_of_mode.items()
                ),
                note=note,
            )
            for title, unit, cell, values in (
                ("Natural frequency", "Hz", float, self.frequency_hz),
                ("Damping ratio", "%", damping_cell, self.damping_ratio),
                ("MAC with the previous operating point", "-:.2f", float, self.mac),
            )
        ]


class Crossing(NamedTuple):
    """Where a mode has the frequency of a rotor harmonic. `speed` is in the unit of the axis."""

    mode: str
    order: int
    speed: float
    wind_speed: float
    frequency_hz: float
    damping_ratio: float


def condition_label(wind_speed: float, rotor_speed: float) -> str:
    """Return a label such as "8 m/s, 9.16 rpm"; an unknown wind speed (NaN) is omitted."""
    wind = "" if np.isnan(wind_speed) else f"{wind_speed:.4g} m/s, "
    return f"{wind}{round(rotor_speed * 30 / np.pi, 2) + 0:g} rpm"


def campbell_of_modes(
    label: str,
    blades: int,
    speeds: Sequence[tuple[float, float]],
    operating: Sequence[bool],
    points: Sequence[NamedModes],
) -> Campbell:
    """Return the Campbell diagram in which each line joins the modes of one name.

    For each operating point, `speeds` has the wind speed [m/s] and the rotor speed [rad/s],
    `operating` says whether the rotor is neither parked nor idling, and `points` has the modes.
    """
    names = list(dict.fromkeys(name for modes in points for name in modes.names))
    mac_between = cache(lambda first, second: correlation(points[first], points[second]))
    frequency, damping_ratio, mac = np.full((3, len(names), len(points)), np.nan)
    for row, name in enumerate(names):
        found = {p: m.names.index(name) for p, m in enumerate(points) if name in m.names}
        for p, k in found.items():
            frequency[row, p] = points[p].frequency[k]
            damping_ratio[row, p] = points[p].damping_ratio[k]
        for before, p in pairwise(found):
            mac[row, p] = mac_between(before, p)[found[before], found[p]]

    order = np.argsort(np.nanmean(frequency, axis=1))
    wind, rotor = np.array(speeds, dtype=float).T
    return Campbell(
        label=label,
        blades=blades,
        wind_speed=wind,
        rotor_speed=rotor,
        operating=np.array(operating, dtype=bool),
        names=tuple(names[row] for row in order),
        frequency_hz=frequency[order] / (2 * np.pi),
        damping_ratio=damping_ratio[order],
        mac=mac[order],
    )


def campbell(model: Model | Study | str | Path, wind_speeds: Sequence[float] = ()) -> Campbell:
    """Return the Campbell diagram of the coupled floating turbine, with its controller.

    Parameters
    ----------
    model : Model, Study, str or Path
        A model, a study, or its file (.fowt, .fst).
    wind_speeds : sequence of float
        Steady wind speeds [m/s], 0 for the parked turbine; by default the study's load cases.

    Returns
    -------
    Campbell
        Frequency and damping of each mode at each operating point; `plot()` draws them.

    Raises
    ------
    ModelError
        There are neither wind speeds nor load cases, or a wind speed has no operating point.
    FowtioError
        The study cannot be built; see `build`.

    Examples
    --------
    >>> diagram = fowtio.campbell("my_study/oc4.fowt", [8, 11, 14])
    >>> diagram.plot().savefig("campbell.png")
    """
    if not isinstance(model, Model):
        model = read_model(model if isinstance(model, Study) else load(model))
    return campbell_of_points(modal_points(model, wind_speeds))


def campbell_of_points(operating_points: OperatingPoints) -> Campbell:
    """Return the Campbell diagram of a model, with the names that its operating points give."""
    points = operating_points.points
    return campbell_of_modes(
        "fowtio",
        operating_points.model.structure.rotor.blades,
        [(p.wind_speed, p.turbine.rotor_speed) for p in points],
        [p.wind_speed > 0 and p.operation.parked is None for p in points],
        [named_modes(p.modes, p.system.dofs) for p in points],
    )


def campbell_section(diagram: Campbell, max_frequency: float = MAX_FREQUENCY) -> Section:
    """Return the section of a report that shows the whole diagram of `campbell_drawings`."""
    frequency, damping, mac = diagram.tables(max_frequency)
    return Section(
        "Frequencies and damping", [Figures(["campbell"]), frequency, damping], fold=[mac]
    )


def campbell_opening(
    diagram: Campbell, axis: str | None = None, max_frequency: float = MAX_FREQUENCY
) -> list[Block]:
    """Return what opens a report: the diagram, its resonances, and modes with negative damping."""
    return [*_resonances(diagram, axis, max_frequency), *_instabilities(diagram, max_frequency)]


def _instabilities(diagram: Campbell, max_frequency: float) -> Iterator[str]:
    """Yield a sentence for each mode with negative damping, which the opening figure may lack."""
    for name, row in _below(diagram, max_frequency).items():
        worst = np.nanargmin(diagram.damping_ratio[row])
        percent = 100 * diagram.damping_ratio[row, worst]
        if percent < -_MIN_DAMPING:
            where = condition_label(diagram.wind_speed[worst], diagram.rotor_speed[worst])
            yield f"{dof_label(name)} has negative damping, down to −{-percent:.2g} % at {where}."


def _resonances(diagram: Campbell, axis: str | None, max_frequency: float) -> list[Block]:
    """Return the figure of the structure's frequencies, and the table of its crossings."""
    _, abscissae = _abscissae([diagram], axis)
    crossings = [
        crossing
        for crossing in rotor_crossings(diagram, abscissae[diagram], diagram.names)
        if crossing.frequency_hz < max_frequency
    ]
    lightly_damped = f"with less than {100 * _RESONANT:g} % of damping"
    figure = Figures(["resonances"])
    _, one_p = _turning(diagram, abscissae[diagram])
    if len(one_p) < 2:
        return [
            figure,
            "Crossings of rotor harmonics need two points at which the turbine operates.",
        ]
    *lower, highest = (f"{order}P" for order in _harmonic_orders(diagram))
    rpm = " to ".join(dict.fromkeys(f"{60 * hertz:.1f}" for hertz in (one_p.min(), one_p.max())))
    examined = (
        f"The search covers {', '.join(lower)} and {highest}, frequencies below {max_frequency:g}"
        f" Hz, and rotor speeds of {rpm} rpm."
    )
    if not crossings:
        finding = f"There, no mode {lightly_damped} crosses a rotor harmonic."
        return [f"{examined} {finding} To search other rotor speeds, add operating points.", figure]
    cells: dict[str, list] = {
        "Mode": [dof_label(c.mode) for c in crossings],
        "Harmonic": [f"{c.order}P" for c in crossings],
        "Wind speed [m/s]": [c.wind_speed for c in crossings],
        "Rotor speed [rpm]": [60 * c.frequency_hz / c.order for c in crossings],
        "Frequency [Hz]": [c.frequency_hz for c in crossings],
        "Damping ratio [%]": [damping_cell(c.damping_ratio) for c in crossings],
    }
    if np.isnan(diagram.wind_speed).any():
        del cells["Wind speed [m/s]"]
    note = (
        "The rotor can excite a resonance at each crossing. The values are interpolated linearly"
        f" between the operating points. {examined}"
    )
    title = f"Crossings of rotor harmonics by modes {lightly_damped}"
    table = table_of("crossings", title, cells, note)
    return [figure, table]


def campbell_drawings(
    diagram: Campbell, axis: str | None = None, max_frequency: float = MAX_FREQUENCY
) -> list[Drawing]:
    """Return the whole diagram, and its plot of the highest frequencies for the first screen."""
    whole = campbell_chart([diagram], axis, max_frequency)
    highest = whole.panels[-1]
    return [
        Drawing(
            name="campbell",
            group="modes",
            title="Frequencies and damping of all modes",
            caption="Undamped natural frequencies and damping ratios in the fixed frame. Lines"
            " connect the modes of one name; they are dotted towards a parked or idling rotor."
            " Grey bands are rotor harmonics.",
            figure=whole,
        ),
        Drawing(
            name="resonances",
            group="modes",
            title="Campbell diagram",
            caption="The lines are natural frequencies, and the grey bands are rotor harmonics.",
            figure=replace(whole, panels=[replace(highest, plots=highest.plots[:1])]),
        ),
    ]


def campbell_chart(
    diagrams: Sequence[Campbell], axis: str | None = None, max_frequency: float = MAX_FREQUENCY
) -> Chart:
    """Return one or several diagrams as a chart; see `Campbell.plot`."""
    label, abscissae = _abscissae(diagrams, axis)
    speeds = np.hstack([*abscissae.values()])
    if np.ptp(speeds) == 0:  # a single operating point
        speeds = np.array([max(speeds[0] - 2, 0.0), speeds[0] + 2])
    span = chart.linear_axis(speeds, zero=False, label=label, margin=0.03)
    x = replace(span, high=span.high + _LABEL_ROOM * (span.high - span.low))

    panels = [
        Panel(title=title, x=x, plots=_plots(abscissae, styles, x), width=chart.FULL)
        for title, styles in _mode_groups(diagrams, max_frequency).items()
    ]
    return Chart(panels=panels, columns=1)


def _abscissae(
    diagrams: Sequence[Campbell], axis: str | None
) -> tuple[str, dict[Campbell, np.ndarray]]:
    """Return the label of the axis "wind" or "rotor", and the speeds of each diagram on it."""
    wind = np.hstack([diagram.wind_speed for diagram in diagrams])
    rotor = np.hstack([diagram.rotor_speed for diagram in diagrams])
    # The default axis is the speed with the larger range of numbers, in m/s or rad/s. It is the
    # rotor speed if a wind speed is unknown (NaN).
    axis = axis or ("wind" if np.ptp(wind) >= np.ptp(rotor) else "rotor")
    if axis == "wind" and not np.isnan(wind).any():
        label = "Wind speed [m/s]"
        abscissae = {diagram: diagram.wind_speed for diagram in diagrams}
    elif axis == "rotor":
        label = "Rotor speed [rpm]"
        abscissae = {diagram: diagram.rotor_speed * 30 / np.pi for diagram in diagrams}
    else:
        raise ModelError(f"the axis is {axis!r}; expected rotor, or wind if all files state it")
    return label, abscissae


def _mode_groups(diagrams: Sequence[Campbell], max_frequency: float) -> dict[str, dict[str, int]]:
    """Return, by the title of each panel, its modes with the numbers of their line styles."""
    names = list(dict.fromkeys(name for d in diagrams for name in _below(d, max_frequency)))
    slow = {name for diagram in diagrams for name in _below(diagram, _PLATFORM_BAND)}
    groups = {
        "Low-frequency modes": {name: k for k, name in enumerate(names) if name in slow},
        "Structural modes": {name: k for k, name in enumerate(names) if name not in slow},
    }
    groups = {title: styles for title, styles in groups.items() if styles}
    return groups or {f"No modes below {max_frequency:g} Hz": {}}


def _below(diagram: Campbell, limit: float) -> dict[str, int]:
    """Return name and row of the modes that are below a frequency [Hz] at most points."""
    typical = np.nanmedian(diagram.frequency_hz, axis=1)
    return {name: k for k, name in enumerate(diagram.names) if typical[k] < limit}


def _plots(abscissae: dict[Campbell, np.ndarray], styles: dict[str, int], x: Axis) -> list[Plot]:
    """Return the plots of frequency and of damping for one panel.

    `abscissae` maps each diagram to the speeds of its points on the axis `x`. `styles` maps the
    name of each mode to the number of its line style. Harmonics and marks are those of the first
    diagram.
    """
    first = next(iter(abscissae))
    frequency = list(_curves(abscissae, styles, "frequency_hz", factor=1))
    damping = list(_curves(abscissae, styles, "damping_ratio", factor=100))

    # The rotor harmonics are drawn as pale bands.
    speeds, one_p = _rotor_frequency(first, abscissae[first], x)
    y_values = np.array([v for c in frequency for v in c.y])
    if not (y_values < _PLATFORM_BAND).any():  # a harmonic above the highest mode matters too
        y_values = np.append(y_values, 2 * first.blades * one_p)
    y = chart.linear_axis(y_values, label="Frequency [Hz]")
    orders = [n for n in _harmonic_orders(first) if (n * one_p < y.high).any()]
    harmonics = [
        Curve(x=speeds, y=n * one_p, label=f"{n}P", colour=chart.PALE, width=5.0) for n in orders
    ]

    # Resonances and negative damping are marked.
    names = [name for name in styles if name in first.names]
    rows = [first.names.index(name) for name in names]
    crossings = rotor_crossings(first, abscissae[first], names)
    crossing_speed = np.array([crossing.speed for crossing in crossings])
    crossing_hertz = np.array([crossing.frequency_hz for crossing in crossings])
    label = f"crossing of a harmonic, with less than {100 * _RESONANT:g} % of damping"
    rings = _marks(crossing_speed, crossing_hertz, label, "circle", chart.INK)
    unstable_frequency, unstable_damping = _unstable_marks(first, abscissae[first], rows)

    legend_entries = _legend_entries(list(abscissae))
    zero = chart.horizontal_line(replace(x, high=max(abscissae[first])), 0.0, chart.GREY)
    return [
        _labelled([*harmonics, *frequency], [*legend_entries, *rings, *unstable_frequency], x, y),
        _labelled(damping, [zero, *unstable_damping], x, _damping_axis(damping)),
    ]


def _unstable_marks(
    diagram: Campbell, speeds: np.ndarray, rows: list[int]
) -> tuple[list[Curve], list[Curve]]:
    """Return the marks of negative damping for the plot of frequency and for that of damping.

    `speeds` are the abscissae of the operating points, and `rows` the indices of the drawn modes.
    """
    damping_ratio = diagram.damping_ratio[rows]  # (modes, operating points)
    mode, point = np.nonzero(damping_ratio < -_MIN_DAMPING / 100)
    hertz = diagram.frequency_hz[rows][mode, point]
    percent = 100 * damping_ratio[mode, point]
    return (
        _marks(speeds[point], hertz, "negative damping", marker="triangle"),
        _marks(speeds[point], percent, "negative damping", marker="triangle"),
    )


def _legend_entries(diagrams: Sequence[Campbell]) -> list[Curve]:
    """Return curves without points, which tell several diagrams apart in the legend."""
    if len(diagrams) < 2:
        return []
    no_point = np.full(1, np.nan)
    return [
        _point_style(Curve(x=no_point, y=no_point, label=diagram.label, colour=chart.INK), number)
        for number, diagram in enumerate(diagrams)
    ]


def _turning(diagram: Campbell, speeds: np.ndarray) -> tuple[list[int], np.ndarray]:
    """Return the points of operation in the order of their `speeds`, and 1P there [Hz]."""
    turning = [k for k in np.argsort(speeds) if diagram.operating[k]]
    return turning, np.abs(diagram.rotor_speed[turning]) / (2 * np.pi)


def _harmonic_orders(diagram: Campbell) -> tuple[int, int, int]:
    """Return the multiples of 1P that load the support structure most."""
    return 1, diagram.blades, 2 * diagram.blades


def rotor_crossings(diagram: Campbell, speeds: np.ndarray, modes: Iterable[str]) -> list[Crossing]:
    """Return where the lightly damped ones among the named `modes` cross a rotor harmonic.

    The modes are interpolated linearly between the `speeds` of the diagram's points.
    """
    turning, one_p = _turning(diagram, speeds)
    crossings = []
    for mode, order in product(modes, _harmonic_orders(diagram)):
        row = diagram.names.index(mode)
        frequency = diagram.frequency_hz[row, turning]
        damping = diagram.damping_ratio[row, turning]
        line = np.column_stack([speeds[turning], diagram.wind_speed[turning], frequency, damping])
        # `line` is interpolated to where the gap between mode and harmonic changes sign.
        gap = frequency - order * one_p
        for k in np.flatnonzero(gap[:-1] * gap[1:] < 0):
            at_crossing = line[k] + (line[k + 1] - line[k]) * gap[k] / (gap[k] - gap[k + 1])
            crossings.append(Crossing(mode, order, *at_crossing.tolist()))
    return [crossing for crossing in crossings if crossing.damping_ratio < _RESONANT]


def _marks(
    x: np.ndarray, y: np.ndarray, label: str, marker: Marker, colour: str = chart.ORANGE
) -> list[Curve]:
    """Return large open markers, or no curve and no entry in the legend if there is no point."""
    marks = Curve(x=x, y=y, label=label, colour=colour, marker=marker, hollow=True, width=13.0)
    return [marks] if len(x) else []


def _labelled(curves: list[Curve], marks: list[Curve], x: Axis, y: Axis) -> Plot:
    """Return a plot whose lines have their labels at the right end, instead of in the legend.

    A thin leader joins each label to its line. The `marks` keep their entries in the legend.
    """
    ends = []
    for curve in curves:
        visible = np.flatnonzero((curve.y >= y.low) & (curve.y <= y.high))
        if curve.label and visible.size:
            last = visible[curve.x[visible].argmax()]
            ends.append((curve.y[last], curve.x[last], curve))
    ends.sort(key=lambda end: end[0])  # from bottom to top
    height = max(200.0, 1.8 * chart.LINE_HEIGHT * len(ends))

    wanted = y.position([end_y for end_y, _, _ in ends])
    levels = y.value(_spread_labels(wanted, line_height=chart.LINE_HEIGHT / height))

    # The x axis was extended by the fraction _LABEL_ROOM; the labels begin just inside that margin.
    label_x = x.low + (x.high - x.low) / (1 + 0.92 * _LABEL_ROOM)
    leaders = [
        Curve(
            x=np.array([end_x, label_x]),
            y=np.array([end_y, level]),
            colour=curve.colour,
            width=0.5,
            is_leader=True,
        )
        for (end_y, end_x, curve), level in zip(ends, levels, strict=True)
    ]
    return Plot(
        curves=[*leaders, *(replace(c, label="", name=c.label) for c in curves), *marks],
        y=y,
        height=height,
        texts=[
            (label_x, level, curve.label) for (_, _, curve), level in zip(ends, levels, strict=True)
        ],
        left_aligned=True,
    )


def _spread_labels(wanted: np.ndarray, line_height: float) -> np.ndarray:
    """Return heights of labels that are a line apart, and nearest to the ascending `wanted` ones.

    All heights are fractions of the axis. The labels are stacked from the bottom and then shifted
    up. They cannot overlap if the shifts never decrease, which the isotonic regression ensures.
    """
    stacked = line_height * (np.arange(len(wanted)) + 0.5)
    shift = scipy.optimize.isotonic_regression(wanted - stacked).x
    room_above = 1 - line_height * len(wanted)
    return stacked + np.clip(shift, 0.0, room_above)


def _rotor_frequency(
    diagram: Campbell, speeds: np.ndarray, x: Axis
) -> tuple[np.ndarray, np.ndarray]:
    """Return the curve of the rotor frequency 1P in a Campbell diagram, as x and y [Hz].

    `speeds` are the positions of the operating points on the axis `x`. The curve covers only the
    points at which the turbine operates.
    """
    turning, hertz = _turning(diagram, speeds)
    if not turning:
        return np.zeros(0), np.zeros(0)
    speeds = speeds[turning]
    # A single operating point gets a band of a tenth of the axis.
    start = speeds[0] if np.ptp(speeds) else speeds[0] - 0.1 * (x.high - x.low)
    grid = np.union1d(speeds, np.linspace(start, speeds[-1], 100))
    return grid, np.interp(grid, speeds, hertz)


def _damping_axis(curves: list[Curve]) -> Axis:
    """Return a logarithmic axis if all modes are damped and differ widely, else a linear one."""
    values = np.array([v for curve in curves for v in curve.y if np.isfinite(v)])
    label = "Damping ratio [%]"
    if values.size and _MIN_DAMPING < values.min() < values.max() / 20:
        return Axis(low=values.min() / 1.4, high=values.max() * 1.4, log=True, label=label)
    return chart.linear_axis([-0.1, *values], label=label)


def _curves(
    abscissae: dict[Campbell, np.ndarray], styles: dict[str, int], field: str, factor: float
) -> Iterator[Curve]:
    """Yield lines for the first diagram and open markers for the others, in the same colours.

    `abscissae` maps each diagram to the speeds of its points, and `styles` maps each mode to the
    number of its line style. The curves show the attribute `field` times `factor`.
    """
    labelled_modes = set()
    for number, (diagram, x) in enumerate(abscissae.items()):
        for name in (name for name in styles if name in diagram.names):
            y = factor * getattr(diagram, field)[diagram.names.index(name)]
            line = Curve(x=x, y=y, colour=chart.line_style(styles[name])["colour"])
            label = "" if name in labelled_modes else dof_label(name)
            labelled_modes.add(name)
            yield replace(_point_style(line, number), label=label)
            if number == 0:  # a dotted line, overdrawn by a solid one where the turbine operates
                yield replace(line, dash=chart.DOTTED, width=0.8)
                yield replace(line, y=np.where(diagram.operating, y, np.nan))


def _point_style(curve: Curve, number: int) -> Curve:
    """Return a curve with the markers of a diagram: dots for the first, growing rings after it."""
    return replace(curve, marker="circle", hollow=number > 0, width=4.0 + 3 * number)
