"""Ansys AQWA's second-order wave forces (.QTF), SI, per product of two wave amplitudes.

Source of the format: AQWA's Reference Manual (AQTF-2.0) and the files that AQWA-Line writes. A
block of four rows for every structure, heading and pair of frequencies: real and imaginary part of
the difference-frequency force, then of the sum-frequency force. About the centre of gravity.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import Format, span
from fowtio.formats.hydro.aqwa_lis import numbers_of
from fowtio.formats.hydro.common import choose_body, coefficient_table
from fowtio.formats.text import read_lines


@dataclass(frozen=True, eq=False, kw_only=True)
class AqwaSecondOrder:
    """Second-order forces on one structure about its centre of gravity.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    heading : (m,) array
        Of both waves [deg].
    difference, sum : (m, n, n, 6) complex array
        [N/m², N m/m²], e^{+iωt}.
    """

    omega: np.ndarray
    heading: np.ndarray
    difference: np.ndarray
    sum: np.ndarray


def read_aqwa_qtf(path: str | Path, *, body: int | None = None) -> AqwaSecondOrder:
    """Return the second-order forces of an AQWA .QTF file.

    Parameters
    ----------
    body : int, optional
        Structure (from 1) of a file with several.

    Raises
    ------
    FormatError
    """
    lines = read_lines(path)
    heads, first = _heads(path, lines)
    table, _ = coefficient_table(
        path,
        lines[first:],
        first + 1,
        (6, 10),
        "a row of 6 forces, with 4 indices before the first",
    )
    wide = np.isfinite(table).all(axis=1)
    wanted = np.concatenate([_indices(s, *map(len, head)) for s, head in heads.items()])
    whole = np.array_equal(wide, np.arange(4 * len(wanted)) % 4 == 0)
    if not whole or np.any(table[::4, :4] != wanted):
        expected = f"{len(wanted)} blocks of 4 rows in the order of structure, heading, frequencies"
        raise FormatError(
            path, first + 1, expected, f"{len(table)} rows, or others", "Is the file complete?"
        )
    blocks = table.reshape(-1, 4, 10)
    chosen = list(heads)[choose_body(path, body, list(heads), "structure")]
    heading, omega = heads[chosen]
    own = blocks[wanted[:, 0] == chosen]
    rows = np.concatenate([own[:, :1, 4:], own[:, 1:, :6]], axis=1)
    values = rows.reshape(len(heading), len(omega), len(omega), 4, 6)
    return AqwaSecondOrder(
        omega=omega,
        heading=heading,
        difference=values[..., 0, :] + 1j * values[..., 1, :],
        sum=values[..., 2, :] + 1j * values[..., 3, :],
    )


def _heads(path, lines: list[str]) -> tuple[dict[int, tuple[np.ndarray, np.ndarray]], int]:
    """Return headings and frequencies by structure, and where the blocks begin."""
    heads: dict[int, tuple[np.ndarray, np.ndarray]] = {}
    k = 1
    while k < len(lines):
        row = numbers_of(path, k, lines[k])
        if len(row) < 4 or int(row[0]) in heads:
            break
        structure, m, n = (int(v) for v in row[:3])
        values = row[3:]
        while len(values) < m + n and k + 1 < len(lines):
            k += 1
            values += numbers_of(path, k, lines[k])
        if len(values) != m + n or min(m, n) < 1:
            raise FormatError(
                path, k + 1, f"{m} headings and {n} frequencies", f"{len(values)} numbers"
            )
        heads[structure] = np.array(values[:m]), np.array(values[m:])
        k += 1
    if not heads:
        raise FormatError(path, 2, "structure, numbers of headings and frequencies", "none")
    return heads, k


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
    recognises=lambda path, head: head.lstrip(b"\xef\xbb\xbf \t")[:4] == b"AQTF",
    read=read_aqwa_qtf,
    describe=_describe,
)
