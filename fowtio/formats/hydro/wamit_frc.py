"""The external matrices in WAMIT's force control file .frc (User Manual v7, section 4.4)."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.formats.text import numbers, read_lines
from fowtio_model.hydro.contents import ADDITIONAL


def external_matrices(path: Path, centre: np.ndarray) -> dict[str, np.ndarray]:
    """Return mass, damping and stiffness (6, 6) of one body, divided by the water density.

    The result is empty unless the file has WAMIT's alternative form 2 and the run's centre of
    gravity (3,) [m]: users often edit the file for another run.
    """
    # Below title and options come the density, the centre of gravity, and a flag for each of the
    # three matrices. A flag of 1 is followed by the 36 entries.
    values = [value for line in read_lines(path)[2:] for value in _leading_numbers(line)]
    if len(values) < 7 or values[0] <= 0 or not np.allclose(values[1:4], centre, atol=1e-3):
        return {}
    density, rest = values[0], values[4:]
    matrices = {}
    for name in ADDITIONAL:
        if rest[:1] == [0]:
            rest = rest[1:]
        elif rest[:1] == [1] and len(rest) > 36:
            matrices[name] = np.reshape(rest[1:37], (6, 6)) / density
            rest = rest[37:]
        else:
            return {}
    return matrices


def _leading_numbers(line: str) -> list[float]:
    """Return the numbers before the comment of a line."""
    values: list[float] = []
    for word in line.replace(",", " ").split():
        try:
            values += numbers(word)
        except ValueError:
            break
    return values
