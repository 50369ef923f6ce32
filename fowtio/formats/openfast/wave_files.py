"""SeaState's wave files: a record of the elevation (WaveMod 5), or components (WaveMod 7)."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.openfast.input import is_comment, plain_numbers
from fowtio.formats.text import number_rows, read_lines
from fowtio.formats.timeseries import TimeSeries

_ROUNDED = 0.25  # of the time step; times may be printed with few digits


def read_wave_rows(path: Path, columns: int) -> np.ndarray:
    """Return the numbers (n, columns) below a heading of any length; raise FormatError."""
    lines = ["" if is_comment(line) else line for line in read_lines(path)]
    start = next((i for i, line in enumerate(lines) if plain_numbers(line)), 0)
    rows = number_rows(path, lines[start:], start + 1, (columns,), f"a row of {columns} numbers")
    return np.reshape(rows, (-1, columns))


def read_elevation(path: Path) -> TimeSeries:
    """Return Wave1Elev from rows of time [s] and elevation [m], whatever their heading says.

    Raises
    ------
    FormatError
        The file cannot be read, has fewer than two rows, or has uneven time steps.
    """
    time, elevation = read_wave_rows(path, 2).T
    steps = np.diff(time)
    if not len(steps):
        raise FormatError(path, None, "a wave record with at least two rows", str(len(time)))
    usual = np.median(steps)
    if (uneven := np.abs(steps - usual) >= _ROUNDED * usual).any():
        k = uneven.argmax()
        raise FormatError(
            path, None, "ascending times at even steps", f"{time[k + 1]:g} s after {time[k]:g} s"
        )
    return TimeSeries(
        time=np.linspace(time[0], time[-1], len(time)),
        data=elevation[:, None],
        names=("Wave1Elev",),
        units=("m",),
        source=str(path),
    )
