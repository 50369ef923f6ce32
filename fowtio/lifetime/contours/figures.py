"""Figures of environmental contours and of the distributions behind them."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import numpy as np
from matplotlib import colormaps
from matplotlib.colors import LogNorm, Normalize, to_hex
from matplotlib.figure import Figure
from mpl_toolkits.mplot3d import Axes3D
from scipy.special import ndtr

from fowtio.lifetime.contours.pair import PairStudy
from fowtio.lifetime.contours.record_fit import RecordFit
from fowtio.lifetime.contours.study import ContourStudy
from fowtio.lifetime.contours.tables import METHODS, PARAMETERS, label
from fowtio.report.chart import (
    AMBER,
    BLUE,
    FULL,
    GREY,
    INK,
    ORANGE,
    Axis,
    Chart,
    Curve,
    Panel,
    Plot,
    linear_axis,
    single_panel,
)
from fowtio.report.drawing import Drawing
from fowtio.report.plot import grid
from model.metocean.joint_distribution import (
    UNITS,
    Variable,
    log_density,
    parameters_at,
    variable_from_normal,
    variable_to_normal,
)

SHOWN_GIVEN = {"wind_speed": 30.0}  # range of a quantity without a record


def site_drawings(study: ContourStudy) -> Iterator[Drawing]:
    """Draw all figures of a site."""
    yield _isolines(study)
    yield _surface(study)
    yield _panels(study)
    yield _marginal(study)
    yield _conditionals(study)
    if study.fitted:
        yield _quantiles(study.fitted)


def pair_drawings(study: PairStudy) -> Iterator[Drawing]:
    """Draw all figures of contours of two quantities."""
    yield _pair(study)
    yield _quantiles(study.fitted)


def _isolines(study: ContourStudy) -> Drawing:
    """Isolines in the plane of Tp and Hs, with the largest heights."""
    count, curves = len(study.isolines), []
    labelled = np.linspace(0, count - 1, 6).round()
    for k, item in enumerate(study.isolines):
        colour = to_hex(colormaps["viridis"](k / count))
        curves.append(
            _isoline(item.line, f"{item.hub_wind_speed:g} m/s" if k in labelled else "", colour)
        )
    for isolines, years, colour in (
        (study.isolines, f"{study.return_period:g} years", INK),
        (study.reference, "1 year", ORANGE),
    ):
        if isolines:
            period, height = np.array([(i.tp_at_max_hs, i.max_hs) for i in isolines]).T
            line = Curve(x=period, y=height, label=f"largest Hs, {years}", colour=colour, width=1.1)
            curves += [replace(line, marker="circle", width=4), line]
    if study.worst is not None:
        _, height, period = np.reshape(study.worst.state, (3, 1))
        text = f"governing sea state of {study.worst.channel}"
        curves.append(
            Curve(x=period, y=height, label=text, colour=ORANGE, marker="diamond", width=8)
        )
    x = linear_axis(np.concatenate([c.x for c in curves]), label="Peak period [s]")
    panel = single_panel("Significant wave height [m]", curves, x, width=FULL, height=380)
    figure = Chart(panels=[panel], columns=1)
    caption = (
        f"Isolines of the {study.return_period:g}-year contour surface at constant wind speed, "
        "with the sea states of largest Hs."
    )
    return _drawing("isolines_plan", "Isolines", caption, figure)


def _isoline(line: np.ndarray, text: str, colour: str) -> Curve:
    """Return Hs over Tp along a closed line (n, 3) of wind speed, Hs and Tp."""
    _, height, period = np.concatenate([line, line[:1]]).T
    return Curve(x=period, y=height, label=text, colour=colour, width=1.3)


def _surface(study: ContourStudy) -> Drawing:
    """The contour surface in space."""
    figure = Figure(figsize=(7.5, 5.0))
    ax = Axes3D(figure, (0.0, 0.0, 0.96, 1.08))
    figure.add_axes(ax)
    speed, height, period = np.moveaxis(study.surface, -1, 0)
    ax.plot_surface(
        period,
        height,
        speed,
        facecolors=colormaps["viridis"](Normalize(speed.min(), speed.max())(speed)),
        rstride=1,
        cstride=1,
        lw=0,
        alpha=0.75,
        antialiased=False,
        shade=False,
        rasterized=True,
    )
    for item in (study.isolines[0], study.isolines[-1]):
        ax.plot(*item.line.T[::-1], color=INK, lw=1.2)
    ax.set_xlabel("Tp [s]")
    ax.set_ylabel("Hs [m]")
    ax.set_zlabel("Wind speed at the hub [m/s]")
    ax.view_init(22, -125)
    caption = "The black lines are the isolines of the lowest and the highest wind speed."
    return _drawing("contour_surface", "Contour surface", caption, figure)


def _panels(study: ContourStudy) -> Drawing:
    """Isolines of both return periods, a panel for every wind speed."""
    items, one_year = study.isolines, {i.hub_wind_speed: i for i in study.reference}
    longest, highest = (max(i.line[:, k].max() for i in items) for k in (2, 1))
    x = Axis(low=0.0, high=1.03 * longest, label="Tp [s]")
    y = Axis(low=0.0, high=1.08 * highest)
    panels = []
    for item in items:
        shown = [(f"{study.return_period:g} years", item, INK)]
        if item.hub_wind_speed in one_year:
            shown.append(("1 year", one_year[item.hub_wind_speed], BLUE))
        curves = [_isoline(i.line, text, colour) for text, i, colour in shown]
        crests = np.array([(i.tp_at_max_hs, i.max_hs) for _, i, _ in shown]).T
        curves.append(
            Curve(
                x=crests[0],
                y=crests[1],
                label="largest Hs",
                colour=ORANGE,
                width=5,
                marker="circle",
            )
        )
        plot = Plot(curves=curves, y=y, height=110)
        panels.append(Panel(title=f"Hs [m] at {item.hub_wind_speed:g} m/s", x=x, plots=[plot]))
    caption = "Isolines at every wind speed at hub height, with the sea states of largest Hs."
    return _drawing("isolines_panels", "Isolines by wind speed", caption, Chart(panels=panels))


def _marginal(study: ContourStudy) -> Drawing:
    """Density and exceedance of the wind speed, with those of the record."""
    variable: Variable = study.site.model.variables[0]
    data = None if study.fitted is None else np.sort(study.fitted.states[variable.name])
    top = float(max(variable_from_normal(variable, 4.8), 0.0 if data is None else data[-1]))
    x = np.linspace(top / 2000, top, 1200)
    density = [Curve(x=x, y=np.exp(log_density(variable, x)), label="distribution")]
    tail = [Curve(x=x, y=ndtr(-variable_to_normal(variable, x)), label="distribution")]
    if data is not None:
        count, edges = np.histogram(data, bins=60, density=True)
        steps = np.repeat(count, 2)
        sides = np.repeat(edges, 2)[1:-1]
        density.insert(0, Curve(x=sides, y=steps, low=0 * steps, label="record", colour=GREY))
        exceeded = 1 - (np.arange(len(data)) + 0.5) / len(data)
        tail.append(Curve(x=data, y=exceeded, label="record, exceedance", colour=INK, width=1))
    axis = Axis(
        low=0.0,
        high=top,
        label=f"{label(variable.name)} at {study.site.wind_height:g} m "
        f"[{UNITS.get(variable.name, '')}]",
    )
    density_axis = linear_axis(np.concatenate([c.y for c in density]))
    panels = [
        Panel(title=title, x=axis, plots=[Plot(curves=curves, y=y, height=150)], width=372)
        for title, curves, y in (
            ("Density", density, density_axis),
            ("Probability of exceedance", tail, Axis(low=1e-7, high=1.5, log=True)),
        )
    ]
    caption = (
        "Wind speed at the height of the distribution: density, and probability of exceedance."
    )
    return _drawing("fit_marginals", "Wind speed", caption, Chart(panels=panels, columns=2))


def _conditionals(study: ContourStudy) -> Drawing:
    """Parameters of the conditional distributions, with separate fits in classes."""
    shown = [
        (k, v, name, p.given)
        for k, v in enumerate(study.site.model.variables)
        for name, p in v.parameters.items()
        if p.given is not None
    ]
    panels = []
    for k, variable, parameter, given in shown:
        classes = None if study.fitted is None else study.fitted.fit.variables[k].classes
        top = SHOWN_GIVEN.get(given, 12.0) if classes is None else classes.span[1]
        x = np.linspace(0.02 * top, top, 300)
        values = np.broadcast_to(parameters_at(variable, x)[parameter], x.shape)
        curves = [Curve(x=x, y=values, label="fit")]
        if classes is not None:
            dots = Curve(x=classes.centre, y=classes.parameters[parameter], marker="circle")
            curves.append(replace(dots, label="classes", colour=AMBER, width=5))
        axis = Axis(low=0.0, high=top, label=f"{label(given)} [{UNITS.get(given, '')}]")
        title = f"{label(variable.name)}: {PARAMETERS.get(parameter, parameter)}"
        panels.append(single_panel(title, curves, axis))
    caption = "Parameters of the distributions of Hs and Tp as functions of the given quantity."
    return _drawing("fit_conditionals", "Conditional distributions", caption, Chart(panels=panels))


def _quantiles(fitted: RecordFit) -> Drawing:
    """Quantiles of the record over those of the fit, a panel for every variable."""
    panels = []
    for item in fitted.fit.variables:
        model, data = item.goodness.model_quantiles, item.goodness.data_quantiles
        ends = np.array([min(model[0], data[0]), max(model[-1], data[-1])])
        given = item.variable.given
        unit = "standard normal" if given else UNITS.get(item.variable.name, "")
        name = label(item.variable.name) + (f" given {label(given[0])}" if given else "")
        curves = [
            Curve(x=ends, y=ends, label="equality", colour=GREY, width=1),
            Curve(x=model, y=data, label="record"),
        ]
        x = Axis(low=ends[0], high=ends[1], label=f"Distribution [{unit}]")
        plots = [Plot(curves=curves, y=linear_axis(ends, zero=False), height=170)]
        panels.append(Panel(title=name, x=x, plots=plots))
    caption = (
        "Quantiles of the record (vertical axis) against those of the fit. Conditional variables"
        " are mapped to standard normal ones by the Rosenblatt transformation."
    )
    return _drawing("fit_qq", "Quantiles", caption, Chart(panels=panels))


def _pair(study: PairStudy) -> Drawing:
    """Contours of two quantities over the record."""
    figure, axes = grid(1, 1, width=7.0, height=4.2, top=0.3)
    ax, (first, second) = axes[0, 0], study.names
    states = study.fitted.states
    ax.hist2d(states[second], states[first], bins=70, norm=LogNorm(), cmap="Greys", rasterized=True)
    for (name, line), colour in zip(study.contours.items(), (BLUE, ORANGE, AMBER), strict=False):
        ax.plot(line[:, 1], line[:, 0], color=colour, label=METHODS[name])
    ax.set_xlabel(f"{label(second)} [{UNITS[second]}]")
    ax.set_ylabel(f"{label(first)} [{UNITS[first]}]")
    ax.set_xlim(left=0)
    ax.set_ylim(bottom=0)
    ax.legend(loc="upper left")
    caption = (
        f"The {study.return_period:g}-year contours. The shading is the density of the record."
    )
    return _drawing("contours", "Contours", caption, figure)


def _drawing(name: str, title: str, caption: str, figure: Chart | Figure) -> Drawing:
    return Drawing(name=name, group="contour", title=title, caption=caption, figure=figure)
