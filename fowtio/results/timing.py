"""Timings of the analysis on this machine."""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path

from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.assembly import build
from fowtio.study.case import load
from model.system.assemble import equilibrium
from model.system.response import solve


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
    assembly = build(load(path))
    reading = time.perf_counter() - start
    first = assembly.cases[:1]
    (result,) = solve_cases(assembly, first)
    point, excitation = result.point, result.response.excitation

    def response(drag: str) -> object:
        return solve(point.system, point.mean, excitation, assembly.settings, drag=drag)

    parts: dict[str, Callable[[], object]] = {
        "mean offset": lambda: equilibrium(point.system),
        "drag and motions": lambda: response("relative"),
        "the same with drag to third order": lambda: response("third_order"),
        "one evaluation in all": lambda: solve_cases(assembly, first),
    }
    return {"read and assemble": reading} | {
        name: min(_seconds(part) for _ in range(repeat)) for name, part in parts.items()
    }


def _seconds(function: Callable[[], object]) -> float:
    start = time.perf_counter()
    function()
    return time.perf_counter() - start
