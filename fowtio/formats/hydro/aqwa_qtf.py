"""Ansys AQWA's second-order wave forces (.QTF), SI, per product of two wave amplitudes.

Source of the format: AQWA's Reference Manual (AQTF-2.0) and the files that AQWA-Line writes. A
block of four rows for every structure, heading and pair of frequencies: real and imaginary part of
the difference-frequency force, then of the sum-frequency force. About the centre of gravity.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_text, span
from fowtio.formats.hydro.aqwa_ah1 import Grid, read_header
from fowtio.formats.hydro.aqwa_lis import common_grid
from fowtio.formats.hydro.common import BodyChoice, choose_bodies, coefficient_table
from fowtio.formats.text import read_lines

_HEADER = re.compile(r"\s*\d+\s+\d+\s+\d+\s+-?\d+\.\d*(\s|$)")  # three counts and a heading


@dataclass(frozen=True, eq=False, kw_only=True)
class AqwaSecondOrder:
    """Second-order forces on k structures, each about its centre of gravity.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    heading : (m,) array
        Of both waves [deg].
    difference, sum : (m, n, n, 6 k) complex array
        [N/m², N m/m²], e^{+iωt}.
    """

    omega: np.ndarray
    heading: np.ndarray
    difference: np.ndarray
    sum: np.ndarray


def read_aqwa_qtf(path: str | Path, *, body: BodyChoice = None) -> AqwaSecondOrder:
    """Return the second-order forces on the chosen structures, or raise FormatError."""
    lines = read_lines(path)
    grids = _take_headers(path, lines)
    row_text = "a row of 6 forces, with 4 indices before the first"
    table, _ = coefficient_table(path, lines[1:], 2, (6, 10), row_text, gaps=False)

    # A block has four rows: real and imaginary part of the difference force, then of the sum force.
    # Its first row begins with the indices of structure, heading and both frequencies.
    has_indices = np.isfinite(table).all(axis=1)
    block_structure = table[::4, 0]
    # A structure without its own header has the grid of the highest-numbered one.
    grids = {int(s): grids.get(s, grids[max(grids)]) for s in sorted({*block_structure, *grids})}
    block_count = sum(len(heading) * len(omega) ** 2 for heading, omega in grids.values())
    is_complete = len(table) == 4 * block_count and np.array_equal(
        has_indices, np.arange(len(table)) % 4 == 0
    )
    expected_indices = (_indices(s, *map(len, grid)) for s, grid in grids.items())
    if not is_complete or np.any(table[::4, :4] != np.concatenate(list(expected_indices))):
        expected = f"{block_count} blocks of 4 rows in the order of structure, heading, frequencies"
        raise FormatError(
            path, None, expected, f"{len(table)} rows, or others", "Is the file complete?"
        )

    chosen = [list(grids)[k] for k in choose_bodies(path, body, list(grids), "structure")]
    heading, omega = common_grid(path, [grids[s] for s in chosen])
    # The six forces follow the four indices in the first row of a block, and begin the others.
    blocks = table.reshape(-1, 4, 10)
    rows = np.concatenate([blocks[:, :1, 4:], blocks[:, 1:, :6]], axis=1)
    values = np.concatenate([rows[block_structure == s] for s in chosen], axis=-1)
    values = values.reshape(len(heading), len(omega), len(omega), 4, -1)
    return AqwaSecondOrder(
        omega=omega,
        heading=heading,
        difference=values[..., 0, :] + 1j * values[..., 1, :],
        sum=values[..., 2, :] + 1j * values[..., 3, :],
    )


def _take_headers(path: str | Path, lines: list[str]) -> dict[int, Grid]:
    """Return headings and frequencies by structure, and blank the headers in `lines`."""
    grids = {}
    # A header must follow the title, so that line is read even if the file lacks it.
    for k in range(1, max(len(lines), 2)):
        if k == 1 or _HEADER.match(lines[k]):
            structure, grid, end = read_header(path, lines, k)
            grids[structure] = grid
            lines[k:end] = [""] * (end - k)
    return grids


def _indices(structure: int, headings: int, frequencies: int) -> np.ndarray:
    """Return structure, heading and both frequencies (k, 4) of the blocks, from 1."""
    counts = (1, headings, frequencies, frequencies)
    return np.indices(counts).reshape(4, -1).T + [structure, 1, 1, 1]


def _describe(data: AqwaSecondOrder) -> list[tuple[str, str]]:
    return [
        ("frequencies", f"{len(data.omega)}, {span(data.omega, 'rad/s')}"),
        ("headings", f"{len(data.heading)}, {span(data.heading, 'deg')}"),
        ("convention", "SI, e^{+i omega t}, about the centre of gravity"),
    ]


AQWA_QTF = Format(
    name="AQWA second-order forces (.QTF)",
    recognises=lambda path, head: head_text(head).lstrip().startswith("AQTF"),
    read=read_aqwa_qtf,
    describe=_describe,
)
