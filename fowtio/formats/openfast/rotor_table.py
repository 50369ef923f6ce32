"""Rotor performance tables of ROSCO.

Power, thrust and torque coefficient over blade pitch and tip speed ratio.

Comment lines name what follows, so vectors and tables may stand in any order. Source of the layout:
ROSCO toolbox (N. J. Abbas et al., Wind Energ. Sci. 7:53, 2022), rotor performance file.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_text, span
from fowtio.formats.text import number_table, numbers, read_lines
from fowtio_model.turbine.aero.performance import RotorTable

_TITLES = {
    "pitch": "pitch angle vector",
    "tip_speed_ratio": "tsr vector",
    "wind_speed": "wind speed vector",
    "power": "power coefficient",
    "thrust": "thrust coefficient",
    "torque": "torque coefficient",
}
# Relative and absolute tolerance between Cp and TSR Cq; published files differ by 0.1 %.
_IDENTITY = 0.01, 2e-3


class TitledRows(NamedTuple):
    """A block of the file: the line and the text of its title, and those of each row."""

    line: int
    title: str
    rows: list[tuple[int, str]]


def read_rotor_table(path: str | Path) -> RotorTable:
    """Return a rotor performance table.

    Raises
    ------
    FormatError
        The table is incomplete, or a power coefficient is not the tip speed ratio times the torque
        coefficient, which shows a corrupt number.
    """
    path = Path(path)
    blocks = _blocks(path)
    vectors = {
        name: _vector(path, name, blocks) for name in ("pitch", "tip_speed_ratio", "wind_speed")
    }
    shape = (len(vectors["wind_speed"]), len(vectors["tip_speed_ratio"]), len(vectors["pitch"]))
    tables = {name: _table(path, name, blocks, shape) for name in ("power", "thrust", "torque")}
    _check_identity(path, blocks, vectors["tip_speed_ratio"], tables)
    return RotorTable(pitch=np.radians(vectors.pop("pitch")), **vectors, **tables, source=str(path))


def _blocks(path: Path) -> dict[str, TitledRows]:
    """Return the blocks of a file by name, each as (line number, title, rows).

    A block begins with a comment that is its title. Its rows are pairs of line number and text.
    """
    blocks: dict[str, TitledRows] = {}
    rows: list[tuple[int, str]] | None = None
    for i, line in enumerate(read_lines(path), start=1):
        if line.lstrip().startswith("#"):
            title = " ".join(line.strip("# \t").lower().split())
            name = next((n for n, text in _TITLES.items() if title.startswith(text)), None)
            if name in blocks:
                raise FormatError(path, i, expected=f"'{_TITLES[name]}' once", found=line)
            rows = None
            if name:
                rows = []
                blocks[name] = TitledRows(
                    i, title, rows
                )  # this list is filled from the lines below
        elif line.strip():
            if rows is None:
                raise FormatError(
                    path,
                    i,
                    expected=(
                        "a comment line that names what follows, such as '# Pitch angle vector'"
                    ),
                    found=line,
                )
            rows.append((i, line))
    return blocks


def _block(path: Path, name: str, blocks: dict[str, TitledRows]) -> TitledRows:
    """Return line number, title and rows of a block; raise FormatError if it has no rows."""
    title_line, _, rows = blocks.get(name, (None, "", []))
    if not rows:
        raise FormatError(
            path,
            title_line,
            expected=f"'# {_TITLES[name].capitalize()}' with numbers below it",
            found="none",
        )
    return blocks[name]


def _vector(path: Path, name: str, blocks: dict[str, TitledRows]) -> np.ndarray:
    """Return the numbers of a vector, which ascend and are as many as its title says."""
    title_line, title, lines = _block(path, name, blocks)
    values = []
    for i, line in lines:
        try:
            values += numbers(line)
        except ValueError as error:
            raise FormatError(
                path, i, expected=f"numbers of the {_TITLES[name]}", found=line, hint=str(error)
            ) from None
    stated = re.search(r"(\d+) entries", title)
    if stated and int(stated[1]) != len(values):
        raise FormatError(
            path, title_line, expected=f"{stated[1]} entries", found=f"{len(values)} numbers"
        )
    if np.any(np.diff(values) <= 0):
        first_line, first_text = lines[0]
        raise FormatError(
            path, first_line, expected=f"an ascending {_TITLES[name]}", found=first_text
        )
    return np.array(values)


def _table(
    path: Path, name: str, blocks: dict[str, TitledRows], shape: tuple[int, int, int]
) -> np.ndarray:
    """Return the coefficient `name` with the shape (wind speeds, tip speed ratios, pitches)."""
    title_line, _, lines = _block(path, name, blocks)
    wind_count, ratio_count, pitch_count = shape
    rows = wind_count * ratio_count
    what = f"a row of the {_TITLES[name]}"
    text = dict(lines)  # by line number
    first, last = min(text), max(text)
    # Blank lines are restored, so that errors have the right line numbers.
    table, _ = number_table(
        path, [text.get(i, "") for i in range(first, last + 1)], first, (pitch_count,), what
    )
    if len(table) != rows:
        raise FormatError(
            path,
            title_line,
            expected=f"{rows} rows of the {_TITLES[name]}",
            found=f"{len(table)} rows",
            hint="Is the file complete?",
        )
    return table.reshape(shape)


def _check_identity(
    path: Path, blocks: dict[str, TitledRows], ratio: np.ndarray, tables: dict[str, np.ndarray]
) -> None:
    """Refuse tables in which Cp is not the tip speed ratio times Cq."""
    from_torque = ratio[:, None] * tables["torque"]
    gap = np.abs(tables["power"] - from_torque)
    rtol, atol = _IDENTITY
    wrong = gap > rtol * np.abs(tables["power"]) + atol
    if np.any(wrong):
        w, t, p = np.argwhere(wrong)[0]  # indices of wind speed, tip speed ratio and pitch
        _, _, power_rows = blocks["power"]
        line, _ = power_rows[w * len(ratio) + t]
        mismatch = (
            f"{tables['power'][w, t, p]:g} against {from_torque[w, t, p]:g} in column {p + 1}"
        )
        raise FormatError(
            path,
            line,
            expected="a power coefficient equal to tip speed ratio times torque coefficient",
            found=mismatch,
        )


def _recognises(path: Path, head: bytes) -> bool:
    low = head_text(head).lower()
    return "pitch angle vector" in low and "tsr vector" in low


def _describe(table: RotorTable) -> list[tuple[str, str]]:
    w, t, p = np.unravel_index(np.argmax(table.power), table.power.shape)
    best = (
        f"{table.power[w, t, p]:.4g} at tip speed ratio {table.tip_speed_ratio[t]:g}, pitch"
        f" {np.degrees(table.pitch[p]):g} deg"
    )
    return [
        ("blade pitch", f"{len(table.pitch)}, {span(table.pitch, 'deg', 180 / np.pi)}"),
        ("tip speed ratio", f"{len(table.tip_speed_ratio)}, {span(table.tip_speed_ratio, '')}"),
        ("wind speed", span(table.wind_speed, "m/s")),
        ("largest power coefficient", best),
    ]


ROTOR_TABLE = Format(
    name="Rotor performance table (ROSCO)",
    recognises=_recognises,
    read=read_rotor_table,
    describe=_describe,
)
