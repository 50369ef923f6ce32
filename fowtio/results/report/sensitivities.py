"""The sensitivities in the document of `run`."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.report.chart import BLUE, Axis, Chart, Curve, Panel, Plot, linear_axis
from fowtio.report.document import Document, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import display_unit
from fowtio.report.table import Table, number, table_of
from fowtio.results.sensitivities import Sensitivities

_LEADING = 8  # inputs in the terminal
_BARS = 5  # of each key figure
_ROW_HEIGHT = 26.0  # px, of a name with its bar
_MEANING = "change of a figure in per cent, for one per cent more of an input"
_LINEAR = "The figures are linear, without nonlinear records."


def with_sensitivities(document: Document, found: Sensitivities) -> Document:
    """Return the document of a study with the ranking of its inputs."""
    ranking, slopes = _ranking(found), _slopes(found)
    section = Section("Sensitivities", [ranking, Figures(group="sensitivities")], fold=[slopes])
    data = {
        "figures": {label: figure._asdict() for label, figure in found.figures.items()},
        "inputs": {
            name: {"step": found.steps[name], "slopes": dict(zip(found.figures, row, strict=True))}
            for name, row in found.slopes.items()
        },
    }
    return replace(
        document,
        summary=[*document.summary, replace(ranking, rows=ranking.rows[:_LEADING], whole=True)],
        details=[*document.details, slopes],
        sections=[section, *document.sections],
        sheets=[*document.sheets, ("Sensitivities", [ranking, slopes])],
        drawings=lambda: (*document.drawings(), _drawing(found)),
        data={**document.data, "sensitivities": data},
    )


def _ranking(found: Sensitivities) -> Table:
    """Return each input with the figure that it changes most."""
    labels = list(found.figures)
    most = {name: int(np.nan_to_num(np.abs(row)).argmax()) for name, row in found.slopes.items()}
    cells: dict[str, list] = {
        "Input": list(most),
        "Figure that changes most": [labels[k] for k in most.values()],
        "Load case": [found.figures[labels[k]].case for k in most.values()],
        "Change for +1 % [%:.2f]": [_cell(found.slopes[name][k]) for name, k in most.items()],
        "Step [%:.2f]": [found.steps[name] for name in most],
    }
    note = f"Each input was raised by the step, and an array as a whole. {_LINEAR}"
    return table_of("input_ranking", "Inputs by their largest effect", cells, note)


def _slopes(found: Sensitivities) -> Table:
    """Return all slopes, with a row for each figure."""
    values = [(f.value, *display_unit(f.unit)) for f in found.figures.values()]
    cells: dict[str, list] = {
        "Figure": list(found.figures),
        "Load case": [figure.case for figure in found.figures.values()],
        "Value": [f"{number(value * factor, unit)} {unit}" for value, unit, factor in values],
        **{f"{name} [%:.2f]": list(map(_cell, row)) for name, row in found.slopes.items()},
    }
    return table_of("sensitivities", "Sensitivities", cells, f"The {_MEANING}. {_LINEAR}")


def _cell(slope: float) -> float | None:
    return None if np.isnan(slope) else float(slope)


def _drawing(found: Sensitivities) -> Drawing:
    by_figure = np.nan_to_num(np.transpose(list(found.slopes.values())))
    panels = [
        _bar_panel(label, list(found.slopes), slopes)
        for label, slopes in zip(found.figures, by_figure, strict=True)
    ]
    return Drawing(
        name="sensitivities",
        group="sensitivities",
        title="The inputs with the largest effect on each figure",
        caption=f"A bar is the {_MEANING}.",
        figure=Chart(panels=panels),
    )


def _bar_panel(title: str, names: list[str], slopes: np.ndarray) -> Panel:
    """Return horizontal bars of the largest slopes (inputs,), each below the name of its input."""
    shown = np.argsort(-np.abs(slopes))[:_BARS]
    rows = len(shown) - np.arange(len(shown))
    x = linear_axis(slopes[shown], label="change [%]")
    ends = np.ravel(slopes[shown, None] * [0.0, 1.0, np.nan])
    top = np.repeat(rows - 0.05, 3)
    bars = Curve(x=ends, y=top, low=top - 0.35, colour=BLUE, opacity=1.0)
    left = x.value(np.array(0.02)).item()
    labels = [f"{names[k]}: {slopes[k]:+.2f}".replace("-", "−") for k in shown]
    plot = Plot(
        curves=[bars],
        y=Axis(low=0.4, high=len(shown) + 0.6, step=_BARS + 1),  # no multiple gets a tick
        height=_ROW_HEIGHT * len(shown),
        texts=[(left, row + 0.2, label) for row, label in zip(rows, labels, strict=True)],
        left_aligned=True,
    )
    return Panel(title=title, x=x, plots=[plot])
