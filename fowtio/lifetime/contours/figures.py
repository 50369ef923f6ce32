"""Figures of environmental contours and of the fit behind them."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import numpy as np

from fowtio.lazy import mpl
from fowtio.lifetime.contours.pair import PairStudy
from fowtio.lifetime.contours.record_fit import RecordFit
from fowtio.lifetime.contours.study import ContourStudy
from fowtio.lifetime.contours.tables import METHODS, label
from fowtio.report.chart import (
    FULL,
    GREY,
    INK,
    ORANGE,
    Axis,
    Chart,
    Curve,
    line_style,
    linear_axis,
    single_panel,
)
from fowtio.report.drawing import Drawing
from fowtio_model.environment.metocean.joint_distribution import HEIGHT, PERIOD, UNITS

_CELLS = 70  # along each axis of a record


def site_drawings(study: ContourStudy) -> Iterator[Drawing]:
    """Draw all figures of a site."""
    yield _isolines(study)
    if study.fitted:
        yield _quantiles(study.fitted)


def pair_drawings(study: PairStudy) -> Iterator[Drawing]:
    """Draw all figures of contours of two quantities."""
    yield _pair(study)
    yield _quantiles(study.fitted)


def _isolines(study: ContourStudy) -> Drawing:
    """Draw the environmental contour as an Hs-Tp curve for each wind speed.

    The sea states of largest Hs are marked, and so is the one that governs a response, if any.
    """
    curves = []
    if study.fitted and PERIOD in study.fitted.states:
        curves.append(_record_points(study.fitted, PERIOD, HEIGHT))
    if study.site.model.unknown_dependence:
        curves.append(_isoline(study.isolines[0].line, "all wind speeds", INK))
    else:
        count = len(study.isolines)
        labelled = np.linspace(0, count - 1, 6).round()  # the legend names at most six isolines
        for k, item in enumerate(study.isolines):
            text = f"{item.hub_wind_speed:g} m/s" if k in labelled else ""
            curves.append(
                _isoline(item.line, text, mpl.colors.to_hex(mpl.colormaps["viridis"](k / count)))
            )

    # Mark and connect the sea states of largest Hs, for the return period and for one year.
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


def _quantiles(fitted: RecordFit) -> Drawing:
    """Draw a Q-Q plot of the metocean record against the fitted distribution, for each variable."""
    panels = []
    for item in fitted.fit.variables:
        of_fit, of_record = item.goodness.model_quantiles, item.goodness.data_quantiles
        axis_range = np.array([min(of_fit[0], of_record[0]), max(of_fit[-1], of_record[-1])])
        conditions = item.variable.given
        unit = "standard normal" if conditions else UNITS.get(item.variable.name, "")
        name = label(item.variable.name) + (f" given {label(conditions[0])}" if conditions else "")
        curves = [
            Curve(x=axis_range, y=axis_range, label="equality", colour=GREY, width=1),
            Curve(x=of_fit, y=of_record, label="record"),
        ]
        x = Axis(low=axis_range[0], high=axis_range[1], label=f"Distribution [{unit}]")
        y = linear_axis(axis_range, zero=False)
        panels.append(single_panel(name, curves, x, y, height=170))
    caption = (
        "Quantiles of the record (vertical axis) against those of the fit. Conditional variables"
        " are mapped to standard normal ones by the Rosenblatt transformation."
    )
    return _drawing("fit_qq", "Quantiles", caption, Chart(panels=panels))


def _pair(study: PairStudy) -> Drawing:
    """Draw the contour of each method over the recorded states, for a record of two quantities."""
    vertical, horizontal = study.names
    curves = [_record_points(study.fitted, horizontal, vertical)]
    for k, (name, line) in enumerate(study.contours.items()):
        y, x = line.T
        curves.append(Curve(x=x, y=y, label=METHODS[name], **line_style(k)))
    axis = linear_axis(
        np.hstack([c.x for c in curves]), label=f"{label(horizontal)} [{UNITS[horizontal]}]"
    )
    panel = single_panel(
        f"{label(vertical)} [{UNITS[vertical]}]", curves, axis, width=FULL, height=380
    )
    figure = Chart(panels=[panel], columns=1)
    caption = f"The {study.return_period:g}-year contours. The record is thinned where it is dense."
    return _drawing("contours", "Contours", caption, figure)


def _record_points(fitted: RecordFit, horizontal: str, vertical: str) -> Curve:
    """Return two quantities of the states of a record as markers."""
    states = np.column_stack([fitted.states[horizontal], fitted.states[vertical]])
    # One state per cell of a grid keeps the report small, and shows every outlier.
    cells = np.round(_CELLS * states / states.max(axis=0))
    x, y = states[np.unique(cells, axis=0, return_index=True)[1]].T
    return Curve(x=x, y=y, label="record", colour=GREY, marker="circle", width=3)


def _drawing(name: str, title: str, caption: str, figure: Chart) -> Drawing:
    return Drawing(name=name, group="contour", title=title, caption=caption, figure=figure)
