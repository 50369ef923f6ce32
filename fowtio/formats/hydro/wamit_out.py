"""WAMIT's formatted output file .out: coefficients, excitation and hydrostatics of one run.

Source of the format: WAMIT User Manual v7, section 5.1. Non-dimensional as the numeric files, with
length scale, gravity and depth in its head. The hydrostatics include the weight (of the displaced
mass, at the run's centre of gravity), which is taken off. Phases are whole degrees: the .3 file of
the same run is finer.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import numpy as np
from scipy.linalg import block_diag

from fowtio.errors import FormatError
from fowtio.formats.format import Format
from fowtio.formats.hydro.common import (
    BodyChoice,
    choose_bodies,
    coefficient_table,
    coefficients,
    describe_hydro,
    finite,
    hydro_problems,
    numbers_of,
    without_weight,
)
from fowtio.formats.hydro.wamit import (
    WamitExcitation,
    WamitRadiation,
    dimensional_excitation,
    dimensional_radiation,
    excitation_of,
    length_powers,
    radiation_of,
)
from fowtio.formats.text import number_at, read_lines
from model.conventions import turn_about_z
from model.hydro.bodies import HydroBody
from model.hydro.coefficients import HydroCoefficients

_PERIOD = re.compile(r"Wave period\s*(?:\(sec\))?\s*=\s*(\S+)")
_SOLVED = re.compile(r"\s+-?\d+\.\d+\s+\d\d:\d\d:\d\d\s")
_TITLE = re.compile(r"\s*[A-Z]{4}")  # of the next table: motions, drift forces, pressures
_NUMBER = r"([-+]?\d[\d.]*(?:[EeDd][-+]?\d+)?)"


def read_wamit_out(
    path: str | Path,
    *,
    density: float = 1025.0,
    body: BodyChoice = None,
    excitation: str = "diffraction",
    repair: bool = True,
) -> HydroCoefficients:
    """Return the coefficients of a WAMIT .out file; see `read_hydro` for the options.

    `excitation` is "diffraction" or "haskind"; the other one is taken when the run has only that.
    """
    lines = read_lines(path)
    head = _head(path, lines)
    chosen = choose_bodies(path, body, range(1, len(head["bodies"]) + 1))
    body, heads = ",".join(str(k + 1) for k in chosen), [head["bodies"][k] for k in chosen]
    blocks = _blocks(path, lines)
    length, gravity = head["length"], head["gravity"]
    out = dimensional_radiation(path, _radiation(path, lines, blocks, body), length, density)
    if data := _excitation(path, lines, blocks, excitation, body):
        out |= dimensional_excitation(path, data, out["omega"], length, density * gravity)
    if all({"volumes", "stiffness", "gravity"} <= own.keys() for own in heads):
        parts = [_stiffness(own, length, density, gravity) for own in heads]
        out["hydrostatic_stiffness"] = block_diag(*parts)
    out |= {"density": density, "gravity": gravity, "depth": head["depth"]}
    return coefficients(path, [_body(own) for own in heads], repair=repair, **out)


def _head(path, lines) -> dict:
    """Return gravity, length scale, depth and what the head says of each body."""
    head: dict[str, Any] = {"bodies": []}
    for k, line in enumerate(lines):
        if line.lstrip().startswith("Wave period"):
            break
        if match := re.search(rf"Gravity:\s+{_NUMBER}\s+Length scale:\s+{_NUMBER}", line):
            head["gravity"], head["length"] = (number_at(path, k + 1, g) for g in match.groups())
        elif "Water depth:" in line:
            text = (line.split("Water depth:")[1].split() or [""])[0]
            head["depth"] = np.inf if text.lower().startswith("inf") else _value(path, k, text)
        elif "XBODY =" in line:
            values = [_value(path, k, v) for v in re.findall(r"=\s*([-+\d.EeDd]+)", line)]
            if len(values) != 4:
                raise FormatError(path, k + 1, "XBODY, YBODY, ZBODY and PHIBODY", line)
            head["bodies"].append({"origin": np.array(values[:3]), "angle": np.radians(values[3])})
        elif head["bodies"]:
            _body_line(path, k, lines, head["bodies"][-1])
    for name, label in (("gravity", "Gravity:"), ("depth", "Water depth:")):
        if name not in head:
            raise FormatError(
                path, expected=f"'{label}' in the head of a WAMIT .out file", found="none"
            )
    if not head["bodies"]:
        raise FormatError(path, expected="'XBODY =' in the head of a WAMIT .out file", found="none")
    return head


def _body_line(path, k: int, lines, body: dict) -> None:
    """Add what one line of the head says of a body: volumes, centres, restoring coefficients."""
    line = lines[k]
    for label, name in (
        ("Volumes (VOLX,VOLY,VOLZ):", "volumes"),
        ("Center of Buoyancy (Xb,Yb,Zb):", "buoyancy"),
        ("Center of Gravity  (Xg,Yg,Zg):", "gravity"),
    ):
        if label in line:
            body[name] = np.array(_values(path, k, line.split(label)[1], 3))
    if "C(3,3),C(3,4),C(3,5):" in line:
        first = _values(path, k, line.split(":")[1], 3)
        following = [*lines[k + 1 : k + 3], "", ""]
        second = _values(path, k + 1, following[0].split(":")[-1], 3)
        third = _values(path, k + 2, following[1].split(":")[-1], 2)
        c = np.zeros((6, 6))
        c[2, 2:5], c[3, 3:6], c[4, 4:6] = first, second, third
        c[2:5, 2:5] += np.triu(c[2:5, 2:5], 1).T
        body["stiffness"] = c


def _body(head: dict) -> HydroBody:
    """Return a body from its part of the head, which has dimensions and is in body axes."""
    axes = turn_about_z(head["angle"])[:3, :3]
    return HydroBody(
        position=head["origin"],
        rotation=head["angle"],
        volume=float(np.median(head["volumes"])) if "volumes" in head else None,
        centre_of_buoyancy=head["origin"] + axes @ head["buoyancy"] if "buoyancy" in head else None,
    )


def _stiffness(head: dict, length: float, density: float, gravity: float) -> np.ndarray:
    """Return the stiffness (6, 6) of a body in its axes, without the weight."""
    total = density * gravity * length_powers(length, 2) * head["stiffness"]
    mass = density * float(np.median(head["volumes"]))
    return without_weight(total, mass, head["gravity"], np.zeros(3), gravity)


def _blocks(path, lines) -> list[tuple[float, int, int]]:
    """Return (period, first, last line) of every block that starts with 'Wave period'.

    0 and -1 are the limits.
    """
    starts = [k for k, line in enumerate(lines) if line.lstrip().startswith("Wave period")]
    if not starts:
        raise FormatError(
            path,
            expected="blocks that start with 'Wave period'",
            found="none",
            hint="Did FORCE run to its end?",
        )
    announced = sum(bool(_SOLVED.match(line)) for line in lines[: starts[0]])
    if announced > len(starts):
        raise FormatError(
            path,
            expected=f"{announced} periods, as the head announces",
            found=f"{len(starts)}",
            hint="Is the file complete?",
        )
    names = {"infinite": -1.0, "zero": 0.0}
    out = []
    for first, last in zip(starts, [*starts[1:], len(lines)], strict=True):
        text = _PERIOD.search(lines[first])
        period = names.get(text.group(1)) if text else None
        out.append(
            (
                _value(path, first, text.group(1) if text else "") if period is None else period,
                first,
                last,
            )
        )
    return out


def _section(lines, first: int, last: int, title: str) -> int | None:
    """Return the line after the title within a block."""
    return next((k + 1 for k in range(first, last) if title in lines[k]), None)


def _rows(lines, start: int, last: int) -> tuple[int, int]:
    """Return first and last line of the table that follows.

    It begins with a digit and ends at a blank line.
    """
    first = next(
        (k for k in range(start, last) if lines[k].strip()[:1].lstrip("-").isdigit()), last
    )
    end = next((k for k in range(first, last) if not lines[k].strip()), last)
    return first, end


def _radiation(path, lines, blocks, body) -> WamitRadiation:
    tables, rows = [], []
    for period, first, last in blocks:
        start = _section(lines, first, last, "ADDED-MASS")
        if start is None:
            raise FormatError(
                path, first + 1, expected="added-mass coefficients of this period", found="none"
            )
        begin, end = _rows(lines, start, last)
        width = 4 if period > 0 else 3
        table, where = coefficient_table(
            path, lines[begin:end], begin + 1, (width,), "a row: i, j, A, B"
        )
        tables.append(np.pad(np.insert(table, 0, period, axis=1), ((0, 0), (0, 4 - width))))
        rows.append(where)
    return radiation_of(path, np.concatenate(tables), np.concatenate(rows), body)


def _excitation(path, lines, blocks, kind: str, body) -> WamitExcitation | None:
    titles = {"diffraction": "DIFFRACTION EXCITING FORCES", "haskind": "HASKIND EXCITING FORCES"}
    if kind not in titles:
        raise FormatError(path, expected='excitation "diffraction" or "haskind"', found=kind)
    waves = [b for b in blocks if b[0] > 0]
    for title in (titles.pop(kind), *titles.values()):
        starts = [_section(lines, first, last, title) for _, first, last in waves]
        if any(s is not None for s in starts):
            break
    else:
        return None
    if None in starts:
        first = waves[starts.index(None)][1]
        raise FormatError(
            path,
            first + 1,
            expected="exciting forces of this period",
            found="none",
            hint="Is the file complete?",
        )
    parts = [
        part
        for start, (period, _, last) in zip(starts, waves, strict=True)
        for part in _headings(path, lines, start or last, last, period)
    ]
    tables, rows = zip(*parts, strict=True)
    return excitation_of(path, np.concatenate(tables), np.concatenate(rows), body)


def _headings(path, lines, start: int, last: int, period: float) -> list[tuple]:
    """Return rows for `excitation_of` and their line numbers, for every heading of one block."""
    end = next((k for k in range(start, last) if _TITLE.match(lines[k])), last)
    out = []
    for mark in (k for k in range(start, end) if "Wave Heading (deg)" in lines[k]):
        heading = _value(path, mark, lines[mark].split(":")[-1])
        begin, stop = _rows(lines, mark + 1, last)
        table, where = coefficient_table(
            path, lines[begin:stop], begin + 1, (3, 5), "a row: i, modulus, phase"
        )
        force = table[:, 1] * np.exp(1j * np.radians(finite(table[:, 2])))
        columns = np.broadcast_arrays(period, heading, table[:, 0], force.real, force.imag)
        out.append((np.column_stack(columns), where))
    if not out:
        raise FormatError(path, start, "a wave heading", "none", "Is the file complete?")
    return out


def _value(path, k: int, text: str) -> float:
    return _values(path, k, text, 1)[0]


def _values(path, k: int, text: str, count: int) -> list[float]:
    """Return the numbers of a piece of line k (from 0).

    Raise FormatError when there are not so many.
    """
    values = numbers_of(path, k, text)
    if len(values) != count:
        raise FormatError(path, k + 1, expected=f"{count} numbers", found=text)
    return values


WAMIT_OUTPUT = Format(
    name="WAMIT .out (formatted output)",
    recognises=lambda path, head: b"WAMIT" in head and b"Period       Time" in head,
    read=read_wamit_out,
    describe=describe_hydro,
    problems=hydro_problems,
)
