"""The failure of a mooring line as the section FAILURE of MoorDyn's file."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.analysis.load_case_points import OperatingPoint
from fowtio.errors import ModelError
from fowtio.events import LineFailure
from fowtio.formats.mooring.moordyn import read_moordyn
from fowtio.formats.openfast.edit import moved
from fowtio.formats.openfast.input import InputFile
from fowtio.openfast.convert_floater import tension_outputs, without_outputs
from fowtio_model.mooring.connections import after_failure, end_points
from fowtio_model.mooring.network import MooringSystem

_MOORDYN = 3  # the value of CompMooring
_EARLIEST = 1e-6  # s; MoorDyn ignores a failure at time zero
_HEADING = (
    "---------------------- FAILURE -------------------------------------------------",
    "FailureID  Point  Lines  FailTime  FailTen",
    "(#)  (#)  (#)  (s)  (N)",
)


def moordyn_with_failure(
    primary: InputFile, point: OperatingPoint, event: LineFailure, start: float, folder: Path
) -> str:
    """Return the text of the deck's MoorDyn file for a run `folder`, with all tensions as outputs.

    The time of the event counts from `start` [s].

    Raises
    ------
    ModelError
        The deck has other moorings than those of MoorDyn, or failures of its own.
    """
    if primary.integer("CompMooring", 0) != _MOORDYN:
        raise ModelError(
            f"{primary.path}: in OpenFAST only the lines of MoorDyn can fail. Give the deck a"
            f" MoorDyn file and CompMooring {_MOORDYN}, or use fowtio simulate."
        )
    file = read_moordyn(primary.file("MooringFile"))
    if file.rows.get("failure"):
        raise ModelError(f"{file.path} has failures of its own; remove them, or omit the event")
    assert point.system.mooring is not None

    time = max(start + event.time, _EARLIEST)
    rows: list[str] = []
    for line, end in _detached_ends(point.system.mooring, event.line - 1):
        _, cells = file.rows["lines"][line]
        attachment = cells[file.columns["lines"].index(("attacha", "attachb")[end])]
        rows.append(f"{len(rows) + 1}  {attachment}  {cells[0]}  {time:.9g}  0")
    lines = [*without_outputs(file, folder), *_HEADING, *rows, *tension_outputs(file)]
    return moved("\n".join(lines), file.path.parent, folder)


def _detached_ends(mooring: MooringSystem, failed: int) -> list[list[int]]:
    """Return the index and the end (0 for a, 1 for b) of each lost line where it loads the rest.

    MoorDyn would otherwise leave lost lines hanging from the floater or from the remaining lines.
    """
    lines = np.arange(len(mooring.line_names))
    remaining = after_failure(mooring, lines, failed)
    carrying = np.union1d(mooring.points["vessel"], end_points(mooring, remaining))
    carrying = np.setdiff1d(carrying, mooring.points["fixed"])
    is_detached = np.isin(end_points(mooring, lines), carrying) & ~np.isin(lines, remaining)
    return np.argwhere(is_detached.T).tolist()
