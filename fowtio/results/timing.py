"""Timings of the analysis on this machine."""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path

from fowtio.analysis.analyse import state_spectra
from fowtio.analysis.assembly import Assembly, build
from fowtio.study.case import load
from model.loads.channels import linear_outputs
from model.loads.statistics import Statistics, statistics
from model.system.assemble import equilibrium
from model.system.response import HydroOnGrid, prepare, solve


def time_case(path: str | Path, repeat: int = 20) -> dict[str, float]:
    """Time the analysis of a study.

    Parameters
    ----------
    path : str or Path
        Study file or OpenFAST primary file.
    repeat : int
        Runs of every part; the best counts.

    Returns
    -------
    dict of str to float
        Part of the analysis and its time [s].
    """
    start = time.perf_counter()
    model = build(load(path))
    reading = time.perf_counter() - start
    point, drive = model.points[0], state_spectra(model, model.states[0])
    grid = prepare(point.system, drive.omega, drive.heading)

    def response(drag: str) -> object:
        return solve(point.system, point.mean, drive, grid=grid, drag=drag)

    parts: dict[str, Callable[[], object]] = {
        "coefficients on the frequency grid": lambda: prepare(
            point.system, drive.omega, drive.heading
        ),
        "mean offset": lambda: equilibrium(point.system),
        "drag and motions": lambda: response("relative"),
        "the same with drag to third order": lambda: response("third_order"),
        "one evaluation in all": lambda: evaluate(model, grid),
    }
    return {"read and assemble": reading} | {
        name: min(_seconds(part) for _ in range(repeat)) for name, part in parts.items()
    }


def evaluate(model: Assembly, grid: HydroOnGrid) -> Statistics:
    """Evaluate the first state of a model: mean offset, drag iteration, motions, loads.

    Parameters
    ----------
    grid : HydroOnGrid
        Coefficients on the frequencies of the model.
    """
    point, drive = model.points[0], state_spectra(model, model.states[0])
    mean = equilibrium(point.system)
    response = solve(point.system, mean, drive, grid=grid)
    outputs = linear_outputs(point.system, mean, model.deck.elastodyn.structure)
    return statistics(outputs, response, model.case.settings.duration)


def _seconds(function: Callable[[], object]) -> float:
    start = time.perf_counter()
    function()
    return time.perf_counter() - start
