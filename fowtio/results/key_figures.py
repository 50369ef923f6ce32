"""The figures by which variants and sensitivities compare the results of load cases."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

import numpy as np

from fowtio.report.quantities import channel_label, dof_label
from fowtio.results.case_values import CaseValues
from fowtio_model.loads.resultants import HEEL, NACELLE_ACCELERATION, OFFSET

_NO_STIFFNESS = 1e-6  # rad/s
_POWER = "Power, mean"
_STATISTICS = {"largest": "maximum", "equivalent_range": "DEL", "std": "σ", "mean": "mean"}


class KeyFigure(NamedTuple):
    """A value in the SI `unit`, and the name of its load case."""

    value: float
    unit: str
    case: str


def mode_figures(item: CaseValues) -> dict[str, KeyFigure]:
    """Return the natural periods of the platform and the tower's frequency, by their labels."""
    omega, case = item.natural_frequencies, item.name
    figures = {
        f"{dof_label(dof)}, period": KeyFigure(2 * np.pi / omega[dof], "s", case)
        for dof in ("surge", "heave", "pitch", "yaw")
        if omega.get(dof, 0.0) > _NO_STIFFNESS
    }
    if "tower_fa1" in omega:
        figures["Tower, frequency"] = KeyFigure(omega["tower_fa1"] / (2 * np.pi), "Hz", case)
    return figures


def response_figures(item: CaseValues) -> dict[str, KeyFigure]:
    """Return the main expected maxima and DELs of a load case as magnitudes, by their labels."""
    statistics = item.all_statistics
    figures = {}
    for label, channels, statistic in _responses(item):
        if channels := [name for name in channels if name in statistics.names]:
            selected = statistics.select(channels)
            value = float(np.abs(getattr(selected, statistic)).max())
            figure = KeyFigure(value, selected.units[0], item.name)
            figures[f"{label}, {_STATISTICS[statistic]}"] = figure
    return figures


def _responses(item: CaseValues) -> Iterator[tuple[str, list[str], str]]:
    """Yield the label of each figure, the channels of which it is the largest, and a statistic."""
    for name in (OFFSET, HEEL, NACELLE_ACCELERATION):
        yield channel_label(name), [name], "largest"
    groups = {
        "Tower-base moment": list(item.tower_moments),
        "Flapwise blade moment": ["RootMyb1"],
        "Line tension": list(item.upper_tensions),
    }
    for label, channels in groups.items():
        yield label, channels, "largest"
        yield label, channels, "equivalent_range"
    if item.has_controller:
        yield "Rotor speed", ["RotSpeed"], "std"
        yield "Power", ["GenPwr"], "mean"


def governing_figures(results: Iterable[CaseValues]) -> dict[str, KeyFigure]:
    """Return the modes in the first load case, and the worst responses of all."""
    first, *others = results
    figures = mode_figures(first) | response_figures(first)
    for item in others:
        for label, figure in response_figures(item).items():
            worst = min if label == _POWER else max
            figures[label] = worst(figures.get(label, figure), figure, key=lambda f: f.value)
    return figures
