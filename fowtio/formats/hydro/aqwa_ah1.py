"""Ansys AQWA's hydrodynamic database (.AH1).

Source of the format: AQWA's Reference Manual and the files that AQWA-Line writes. Recent versions
repeat the header for each structure; that of 2015 has one header, which begins with the number of
structures, and no displacement. The conventions are those of the listing: see `aqwa_lis`.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import pairwise, product
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import ArrayLike
from scipy.linalg import block_diag

from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_text
from fowtio.formats.hydro.aqwa_lis import aqwa_coefficients, common_grid, from_lags, unit_of_mass
from fowtio.formats.hydro.common import (
    FLOATS_FREELY,
    BodyChoice,
    choose_bodies,
    coefficient_table,
    describe_hydro,
    hydro_problems,
    numbers_of,
    per_body,
)
from fowtio.formats.text import read_lines
from fowtio_model.hydro.bodies import HydroBody
from fowtio_model.hydro.coefficients import HydroCoefficients, Note

Grid = tuple[np.ndarray, np.ndarray]  # headings [deg] and frequencies [rad/s]
_LIMITS = {"added_mass_zero": "ADDEDMASS_LF", "added_mass_infinite": "ADDEDMASS_HF"}
_INCOMPLETE = "Is the file complete?"


def read_aqwa_ah1(
    path: str | Path,
    *,
    body: BodyChoice = None,
    volume: ArrayLike | None = None,
    repair: bool = True,
) -> HydroCoefficients:
    """Return the coefficients of an AQWA .AH1 file; see `read_hydro` for the options.

    The file has five digits, and phases to a hundredth of a degree.
    """
    file = _Database(Path(path))
    chosen = file.chosen_structures(body)
    grids = file.grids()
    # Older files have one header for all structures.
    heading, omega = common_grid(path, [grids.get(s, grids[max(grids)]) for s in chosen])
    water = file.water()
    bodies, notes = _bodies(file, chosen, volume, water["density"])

    fields = {
        "added_mass": file.matrices("ADDEDMASS", chosen, len(omega)),
        "radiation_damping": file.matrices("DAMPING", chosen, len(omega)),
    }
    for field, section in _LIMITS.items():  # the added mass at zero and infinite frequency
        if section in file.sections:
            fields[field] = file.matrices(section, chosen)[0]
    if "HYDSTIFFNESS" in file.sections:
        blocks, _ = file.blocks("HYDSTIFFNESS", [(s,) for s in chosen])
        fields["hydrostatic_stiffness"] = block_diag(*blocks)
    if "FIDD" in file.sections:  # frequency-independent diagonal damping
        diagonals, _ = file.blocks("FIDD", [(s,) for s in chosen], rows=1)
        fields["damping"] = np.diag(diagonals.ravel())

    # Each structure, heading and frequency has a row of amplitudes and a row of phase lags.
    keys = list(product(chosen, range(1, len(heading) + 1), range(1, len(omega) + 1)))
    polar, lines = file.blocks("FORCERAO", keys, rows=2)
    forces = from_lags(path, polar[:, 0], polar[:, 1], lines).reshape(
        -1, len(heading), len(omega), 6
    )
    return aqwa_coefficients(
        path, bodies, heading, omega, forces, repair=repair, notes=notes, **fields, **water
    )


def read_ah1_bodies(path: Path, body: BodyChoice) -> tuple[list[HydroBody], float]:
    """Return the chosen structures of an .AH1 file, and its unit of mass [kg]."""
    file = _Database(path)
    water = file.water()
    bodies, _ = _bodies(file, file.chosen_structures(body), None, water["density"])
    return bodies, unit_of_mass(path, water["density"], water["gravity"])


def _bodies(
    file: _Database, chosen: list[int], volume: ArrayLike | None, density: float
) -> tuple[list[HydroBody], list[Note]]:
    """Return the `chosen` structures at their centres of gravity, and notes on what was assumed.

    The displaced volume [m³] is the given `volume`, or else that of the file. A file that lacks it
    is taken to describe freely floating structures, whose volume is their mass over `density`.
    """
    keys, notes = [(s,) for s in chosen], []

    def values(name: str, width: int) -> list[Any]:
        """Return the row of each structure in a section; None for each without that section."""
        if name not in file.sections:
            return [None] * len(keys)
        blocks, _ = file.blocks(name, keys, rows=1, width=width)
        return list(blocks[:, 0])

    if volume is None and "DISPLACEMENT" in file.sections:
        volume = values("DISPLACEMENT", width=1)
    elif volume is None and "MASS" in file.sections:
        mass_matrices, _ = file.blocks("MASS", keys)
        volume = mass_matrices[:, 0, 0] / density
        notes.append(FLOATS_FREELY)
    volumes = per_body(file.path, "a volume", volume, len(keys))
    rows = zip(values("COG", width=3), volumes, values("COB", width=3), strict=True)
    return [HydroBody(position=p, volume=v, centre_of_buoyancy=c) for p, v, c in rows], notes


def read_header(path: str | Path, lines: list[str], k: int) -> tuple[int, Grid, int]:
    """Read the header that begins at the line index k, and may span several lines.

    It has the structure's number, the numbers of headings and of frequencies, the headings [deg]
    and the frequencies [rad/s]. Return the structure's number, the pair of headings and
    frequencies, and the index of the next line.
    """
    values = numbers_of(path, k, lines[k]) if k < len(lines) else []
    if len(values) < 3 or min(values[:3]) < 1:
        raise FormatError(path, k + 1, "structure, numbers of headings and frequencies", "fewer")
    structure, heading_count, frequency_count = map(int, values[:3])
    end = k + 1
    while len(values) < 3 + heading_count + frequency_count and end < len(lines):
        values += numbers_of(path, end, lines[end])
        end += 1
    if len(values) != 3 + heading_count + frequency_count or min(values[-frequency_count:]) <= 0:
        expected = f"{heading_count} headings and {frequency_count} frequencies above zero"
        raise FormatError(path, k + 1, expected, f"{len(values) - 3} numbers")
    heading = np.array(values[3 : 3 + heading_count])
    omega = np.array(values[3 + heading_count :])
    return structure, (heading, omega), end


class _Database:
    """The sections of a file. Each holds blocks of rows, whose first row begins with indices."""

    def __init__(self, path: Path) -> None:
        self.path, self.lines = path, read_lines(path)
        marks = [k for k, line in enumerate(self.lines) if line[:1].isalpha()] + [len(self.lines)]
        self.header = self.lines[: marks[0]]
        self.sections = {self.lines[a].strip().upper(): (a + 1, b) for a, b in pairwise(marks)}

    def chosen_structures(self, body: BodyChoice) -> list[int]:
        """Return the numbers of the structures that `body` selects."""
        centres, _ = self.table("COG", widths=(4,))
        structures = [int(structure) for structure, *_ in centres]
        return [structures[k] for k in choose_bodies(self.path, body, structures, "structure")]

    def grids(self) -> dict[int, Grid]:
        """Return headings and frequencies by the structure number with which each header begins."""
        filled = [k for k, line in enumerate(self.header) if line.strip()[:1] not in ("", "*")]
        grids, end = {}, 0
        # Without any header, reading beyond the last line raises the error.
        for k in filled or [len(self.header)]:
            if k >= end:  # not a continuation of the previous header
                structure, grid, end = read_header(self.path, self.header, k)
                grids[structure] = grid
        return grids

    def table(self, name: str, widths: tuple[int, ...]) -> tuple[np.ndarray, np.ndarray]:
        """Return the rows of a section and their line numbers."""
        if name not in self.sections:
            raise FormatError(self.path, None, f"a section {name}", "none", _INCOMPLETE)
        first, last = self.sections[name]
        lines, gaps = self.lines[first:last], name.startswith(("ADDEDMASS", "DAMPING", "FORCERAO"))
        return coefficient_table(self.path, lines, first + 1, widths, f"a row of {name}", gaps=gaps)

    def water(self) -> dict[str, float]:
        """Return depth, density and gravity, which may follow the number of the structure."""
        table, lines = self.table("GENERAL", (3, 4, 5, 6, 7, 8))
        start = table.shape[1] > 3 and self.lines[lines[0] - 1].split()[0].isdigit()
        return dict(zip(("depth", "density", "gravity"), table[0, start:].tolist(), strict=False))

    def blocks(
        self,
        name: str,
        keys: Sequence[tuple[int, ...]],
        rows: int = 6,
        width: int = 6,
        optional: Callable[[tuple[int, ...]], bool] = lambda key: False,
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return the blocks (keys, rows, width) of the section `name`, and their line numbers.

        A key is the tuple of indices that begins a block, such as structure, heading and frequency.
        An `optional` block that the file lacks is zero.
        """
        key_length = len(keys[0])
        table, lines = self.table(name, (width, width + key_length))

        # The first row of a block is longer than the others, because it begins with the indices.
        starts_block = np.isfinite(table).sum(axis=1) > width
        wrong = starts_block != (np.arange(len(table)) % rows == 0)
        if wrong.any() or len(table) % rows:
            line = lines[wrong.argmax() if wrong.any() else -1]
            raise FormatError(
                self.path, line, f"blocks of {rows} rows in {name}", "others", _INCOMPLETE
            )

        index = {tuple(key): k for k, key in enumerate(table[starts_block, :key_length].tolist())}
        for key in keys:
            if key not in index and not optional(key):
                expected = f"a block with the indices {' '.join(map(str, key))} in {name}"
                raise FormatError(self.path, lines[0], expected, "none", _INCOMPLETE)

        # Drop the indices and sort the blocks. The position -1 marks an absent block.
        table[starts_block, :width] = table[starts_block, key_length:]
        positions = np.array([index.get(key, -1) for key in keys])
        values = (
            table[:, :width].reshape(-1, rows, width)[positions] * (positions >= 0)[:, None, None]
        )
        return values, lines[starts_block][positions]

    def matrices(self, name: str, chosen: list[int], *frequencies: int) -> np.ndarray:
        """Return matrices (n, 6 k, 6 k) of k structures, which need not interact."""
        keys = list(product(chosen, chosen, *(range(1, n + 1) for n in frequencies)))
        blocks, k = self.blocks(name, keys, optional=lambda key: key[0] != key[1])[0], len(chosen)
        return blocks.reshape(k, k, -1, 6, 6).transpose(2, 0, 3, 1, 4).reshape(-1, 6 * k, 6 * k)


AQWA_AH1 = Format(
    name="AQWA database (.AH1)",
    recognises=lambda path, head: head_text(head)[:1] == "*" and "\nGENERAL" in head_text(head),
    read=read_aqwa_ah1,
    describe=describe_hydro,
    problems=hydro_problems,
)
