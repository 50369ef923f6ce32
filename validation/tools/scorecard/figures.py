"""The heat map of the scorecard and the spectra of each load case."""

from __future__ import annotations

import re

import numpy as np
import pandas as pd
from matplotlib.colors import ListedColormap
from matplotlib.figure import Figure
from matplotlib.patches import Patch
from scipy.integrate import cumulative_trapezoid

from fowtio.atomic import slug
from fowtio.report.chart import INK, Axis, Chart, Curve, Panel, Plot
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import display_unit, squared
from validation.tools.scorecard.score import HOLDS, MISSING, CaseScore, exceedance
from validation.tools.scorecard.tables import channel_order

_CLASSES = {
    "holds": "#A6D4EE",
    "fails, error up to 15 %": "#FDE9C0",
    "15 to 50 %": "#F6B65F",
    "above 50 %": "#E8784A",
    "missing": "#C4C7CC",
}
_SYMBOLS = {"mean": "m", "std": "σ", "del": "D"}
_MAX_FREQUENCY = 5.0  # Hz; the Nyquist frequency of the wind fields


def heat_map(scores: pd.DataFrame) -> Drawing:
    """Draw the verdict and the governing error of every channel in every load case."""
    cases, channels = list(scores.index.unique("case")), channel_order(scores)
    size = (max(7.5, 1.5 + 0.52 * len(cases)), 1.5 + 0.23 * len(channels))
    figure = Figure(figsize=size, layout="constrained")
    ax, classes = figure.subplots(), np.full((len(channels), len(cases)), np.nan)
    governing = _governing_statistic(scores)
    for (case, channel), row in scores.iterrows():
        x, y, key = cases.index(case), channels.index(channel), governing[case, channel]
        error = row[f"{key}_error"]
        failed = 1 + np.searchsorted((15, 50), abs(error))
        classes[y, x] = {HOLDS: 0, MISSING: 4}.get(row["verdict"], failed)
        if row["verdict"] != MISSING:
            value = f"{round(error):+d}".replace("-", "−") if abs(error) < 999 else ">999"
            text = f"{_SYMBOLS[key]} {value}"
            ax.text(x, y, text, ha="center", va="center", size=7.5, color="black", in_layout=False)
    colours = ListedColormap(list(_CLASSES.values()))
    centres = range(len(cases)), range(len(channels))
    edges = (np.arange(len(c) + 1) - 0.5 for c in centres)
    ax.pcolormesh(*edges, classes, cmap=colours, vmin=-0.5, vmax=4.5, edgecolors="white", lw=0.8)
    ax.xaxis.tick_top()
    ax.set_xticks(centres[0], [re.sub("[_/]", "\n", case) for case in cases])
    ax.set_yticks(centres[1], channels)
    ax.invert_yaxis()
    ax.grid(False)
    ax.set_frame_on(False)
    ax.tick_params(length=0)
    handles = [Patch(color=colour, label=label) for label, colour in _CLASSES.items()]
    figure.legend(handles=handles, loc="outside lower center", ncols=len(handles))
    caption = (
        "Each cell gives the largest error in per cent, among the statistics that fail if any "
        "do: mean (m), standard deviation (σ) or DEL (D). T and T_a are fairlead and anchor "
        "tensions. Empty cells do not apply. A blue cell with a large error has a wide sampling "
        "interval; it does not demonstrate agreement within 5 %."
    )
    return Drawing(name="scorecard", group="", title="Scorecard", caption=caption, figure=figure)


def spectra(case: CaseScore) -> Drawing:
    """Draw the power spectral densities of both programs in the bands of the reference."""
    edges = case.reference.band_edge_hz.values
    frequency, panels = (edges[1:] + edges[:-1]) / 2, []
    x = Axis(low=frequency[0], high=_MAX_FREQUENCY, log=True, label="Frequency [Hz]")
    for name, row in case.channels.iterrows():
        unit, factor = display_unit(row["unit"])
        scale = factor**2 / np.diff(edges)
        density = case.reference.band_variance.sel(channel=name).values.mean(axis=0) * scale
        if row["verdict"] == MISSING or not row["del_openfast"]:
            continue
        curves = [
            Curve(x=frequency, y=density, label="OpenFAST", colour=INK, width=1.0),
            Curve(x=frequency, y=_band_variances(case, name, edges) * scale, label="fowtio"),
        ]
        top = 2 * max(curve.y.max() for curve in curves)
        plot = Plot(curves=curves, y=Axis(low=1e-5 * top, high=top, log=True))
        panels.append(Panel(title=f"{name} [{squared(unit)}/Hz]", x=x, plots=[plot]))
    return Drawing(
        name=slug(case.name),
        group=case.name,
        title=f"Power spectral densities, {case.name}",
        caption="Both spectra are averaged over the same frequency bands.",
        figure=Chart(panels=panels),
    )


def _governing_statistic(scores: pd.DataFrame) -> pd.Series:
    """Return the statistic with the largest error, among those that fail if there are any."""
    failed = exceedance(scores) > 0
    errors = pd.DataFrame({key: scores[f"{key}_error"].abs() for key in failed}).fillna(0)
    return (errors * failed).idxmax(axis=1).where(failed.any(axis=1), errors.idxmax(axis=1))


def _band_variances(case: CaseScore, channel: str, edges: np.ndarray) -> np.ndarray:
    assert case.loads is not None  # only channels with a result are drawn
    omega = case.loads.omega
    spectrum = case.loads.spectra[:, case.loads.channels.index(channel)]
    cumulative = cumulative_trapezoid(spectrum, omega, initial=0)
    return np.diff(np.interp(2 * np.pi * edges, omega, cumulative))
