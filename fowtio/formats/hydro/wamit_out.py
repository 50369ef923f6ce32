"""WAMIT's formatted output file .out: coefficients, excitation and hydrostatics of one run.

Source of the format: WAMIT User Manual v7, section 5.1. Non-dimensional as the numeric files, with
length scale, gravity and depth in its head. The hydrostatics include the weight of the run's mass,
which is taken off. Phases are whole degrees: the .3 file of the same run is finer.
"""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import TypedDict

import numpy as np
from scipy.linalg import block_diag

from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_text
from fowtio.formats.hydro.common import (
    WEIGHT_ASSUMED,
    WEIGHT_SUBTRACTED,
    BodyChoice,
    Weight,
    additional_matrices,
    choose_bodies,
    coefficient_table,
    coefficients,
    describe_hydro,
    finite,
    hydro_problems,
    numbers_of,
    weights_per_body,
    without_weight,
)
from fowtio.formats.hydro.wamit import (
    WamitExcitation,
    WamitRadiation,
    dimensional_excitation,
    dimensional_radiation,
    excitation_of,
    length_powers,
    printed_motions,
    radiation_of,
)
from fowtio.formats.hydro.wamit_frc import external_matrices
from fowtio.formats.text import find_file, number_at, read_lines
from fowtio_model.conventions import rigid_mass, turn_about_z
from fowtio_model.hydro.bodies import HydroBody
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.contents import PrintedMotions

_PERIOD = re.compile(r"Wave period\s*(?:\(sec\))?\s*=\s*(\S+)")
_SOLVED = re.compile(r"-?\d+\.\d+ \d\d:\d\d:\d\d\b")
_TITLE = re.compile(r"\s*[A-Z]{4}")  # of the next table: motions, drift forces, pressures
_PeriodBlock = tuple[float, int, int]  # wave period [s], index of its first line, and of its end
_NUMBER = r"([-+]?\d[\d.]*(?:[EeDd][-+]?\d+)?)"


class BodyHeader(TypedDict, total=False):
    """What the header states of one body. `buoyancy` and `gravity` are centres in its axes [m]."""

    origin: np.ndarray
    angle: float
    volumes: np.ndarray
    buoyancy: np.ndarray
    gravity: np.ndarray
    radii: np.ndarray
    stiffness: np.ndarray
    external: dict[str, np.ndarray]


class RunHeader(TypedDict, total=False):
    """The header of a run; `length` is ULEN [m], and `control` the name of its .frc file."""

    bodies: list[BodyHeader]
    gravity: float
    length: float
    depth: float
    density: float
    control: str


def read_wamit_out(
    path: str | Path,
    *,
    density: float = 1025.0,
    body: BodyChoice = None,
    excitation: str = "diffraction",
    weight: Weight | None = None,
    repair: bool = True,
) -> HydroCoefficients:
    """Return the coefficients of a WAMIT .out file; see `read_hydro` for the options.

    `excitation` is "diffraction" or "haskind"; the other one is taken when the run has only that.
    """
    lines = [_without_padding(line) for line in read_lines(path)]
    head = _head(path, lines)
    chosen = choose_bodies(path, body, range(1, len(head["bodies"]) + 1))
    body = ",".join(str(k + 1) for k in chosen)
    body_heads = [head["bodies"][k] for k in chosen]

    blocks = _blocks(path, lines)
    length, gravity = head["length"], head["gravity"]
    fields = dimensional_radiation(path, _radiation(path, lines, blocks, body), length, density)
    if forces := _excitation(path, lines, blocks, excitation, body):
        fields |= dimensional_excitation(path, forces, fields["omega"], length, density * gravity)

    # WAMIT's stiffness includes the weight. To remove it, the header of each body must give the
    # volumes and the centre of gravity (key "gravity"). The mass is that of the user's `weight`,
    # or that of the WAMIT run, or else it is assumed to equal the displaced mass.
    if all({"volumes", "stiffness", "gravity"} <= body_head.keys() for body_head in body_heads):
        # For each body, these are the mass, external damping and stiffness that the run was given.
        run_matrices = [_run_matrices(Path(path), head, part, density) for part in body_heads]
        weights = weights_per_body(path, weight, len(body_heads))
        stiffnesses = [
            _stiffness(body_head, run, body_weight, length, density, gravity)
            for body_head, run, body_weight in zip(body_heads, run_matrices, weights, strict=True)
        ]
        fields["hydrostatic_stiffness"] = block_diag(*stiffnesses)
        is_weight_known = weight or all("mass" in run for run in run_matrices)
        external = {
            name: block_diag(*(run.get(name, np.zeros((6, 6))) for run in run_matrices))
            for name in ("damping", "stiffness")
        }
        fields["contents"] = replace(
            WEIGHT_SUBTRACTED if is_weight_known else WEIGHT_ASSUMED,
            additional=additional_matrices([_body(part) for part in body_heads], external),
            motions=_motions(path, lines, blocks, head, run_matrices[0].get("mass")),
        )
    fields |= {"density": density, "gravity": gravity, "depth": head["depth"]}
    return coefficients(
        path, [_body(body_head) for body_head in body_heads], repair=repair, **fields
    )


def _without_padding(line: str) -> str:
    """Return a line with single blanks, and none beside the punctuation of a title.

    The versions of WAMIT align their titles differently.
    """
    return " ".join(line.split()).replace(" :", ":").replace(" =", "=").replace(", ", ",")


def _head(path: str | Path, lines: list[str]) -> RunHeader:
    """Return the values in the header of a .out file, which ends at the first wave period.

    The keys are "gravity", "length" (ULEN), "depth" and, if they are printed, "density" and
    "control", the name of the force control file. "bodies" has a dict for each body, with its
    "origin", its "angle" about z [rad], and what `_body_line` finds.
    """
    head: RunHeader = {"bodies": []}
    for k, line in enumerate(lines):
        if line.startswith("Wave period"):
            break
        if match := re.search(rf"Gravity: ?{_NUMBER} Length scale: ?{_NUMBER}", line):
            head["gravity"], head["length"] = (number_at(path, k + 1, g) for g in match.groups())
        elif "Water depth:" in line:
            text = (line.split("Water depth:")[1].split() or [""])[0]
            head["depth"] = np.inf if text.lower().startswith("inf") else _value(path, k, text)
            if match := re.search(rf"Water density: ?{_NUMBER}", line):
                head["density"] = number_at(path, k + 1, match[1])
        elif match := re.search(r"I/O File\w*: ?(\S+)", line):
            head["control"] = match[1]
        elif "XBODY=" in line:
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


def _body_line(path: str | Path, k: int, lines: list[str], body: BodyHeader) -> None:
    """Store in `body` the volumes, centre or matrix that begins at the line index k, if any."""
    line = lines[k]
    if "Volumes (VOLX,VOLY,VOLZ):" in line:
        body["volumes"] = np.array(_values(path, k, line.split("VOLZ):")[1], 3))
    if "Center of Buoyancy (Xb,Yb,Zb):" in line:
        body["buoyancy"] = np.array(_values(path, k, line.split("Zb):")[1], 3))
    if "Center of Gravity (Xg,Yg,Zg):" in line:
        text = line.split(":")[1]
        if len(numbers_of(path, k, text)) == 1 and "buoyancy" in body:
            # Version 6 prints only the height for a body that floats freely, and so upright.
            body["gravity"] = np.append(body["buoyancy"][:2], _value(path, k, text))
        else:
            body["gravity"] = np.array(_values(path, k, text, 3))
    if "Radii of gyration:" in line:
        body["radii"] = _square(path, k, lines, 3)
    if match := re.search(r"external (mass|damping|stiffness) matrix:", line.lower()):
        body.setdefault("external", {})[match[1]] = _square(path, k + 1, lines, 6)
    if "C(3,3),C(3,4),C(3,5):" in line:
        body["stiffness"] = _restoring_matrix(path, k, lines)


def _restoring_matrix(path: str | Path, k: int, lines: list[str]) -> np.ndarray:
    """Return the non-dimensional stiffness (6, 6) from the three lines that begin at index k.

    They hold C33 to C35, C44 to C46, and C55 and C56, each after a label and a colon.
    """
    heave_row = _values(path, k, lines[k].split(":")[1], 3)
    following = [*lines[k + 1 : k + 3], "", ""]
    roll_row = _values(path, k + 1, following[0].split(":")[-1], 3)
    pitch_row = _values(path, k + 2, following[1].split(":")[-1], 2)
    stiffness = np.zeros((6, 6))
    stiffness[2, 2:5], stiffness[3, 3:6], stiffness[4, 4:6] = heave_row, roll_row, pitch_row
    # Heave, roll and pitch are symmetric; the coupling with yaw is not.
    stiffness[2:5, 2:5] += np.triu(stiffness[2:5, 2:5], 1).T
    return stiffness


def _square(path: str | Path, first: int, lines: list[str], size: int) -> np.ndarray:
    """Return the square matrix that begins in the line with the index `first`, or below blanks."""
    first = next((k for k in range(first, len(lines)) if lines[k]), first)
    rows = [*lines[first : first + size], *[""] * size][:size]
    return np.array(
        [_values(path, k, row.split(":")[-1], size) for k, row in enumerate(rows, first)]
    )


def _run_matrices(
    path: Path, head: RunHeader, body: BodyHeader, density: float
) -> dict[str, np.ndarray]:
    """Return mass, external damping and external stiffness (6, 6) of a body, as far as known.

    `head` is the header of the .out file, and `body` its part on this body. Matrices that it lacks
    are taken from the .frc file. All are scaled to the water `density` [kg/m³].
    """
    if "radii" in body:  # the first form of the force control file: the body floats freely
        displaced = density * float(np.median(body["volumes"]))
        mass = rigid_mass(displaced, body["gravity"])  # at the centre of gravity
        # WAMIT defines the inertia as m r |r|, so that products of inertia keep their sign.
        mass[3:, 3:] = displaced * body["radii"] * np.abs(body["radii"])
        return {"mass": mass}

    # The matrices are divided by the density of their run. Those of the .out file take precedence.
    per_density = {}
    if head.get("density"):
        per_density = {name: m / head["density"] for name, m in body.get("external", {}).items()}
    control = find_file(path.parent, head.get("control", f"{path.stem}.frc"))
    if control and len(head["bodies"]) == 1:
        per_density = external_matrices(control, body["gravity"]) | per_density
    return {name: density * matrix for name, matrix in per_density.items() if matrix.any()}


def _motions(
    path: str | Path,
    lines: list[str],
    blocks: list[_PeriodBlock],
    head: RunHeader,
    mass: np.ndarray | None,
) -> PrintedMotions | None:
    """Return the RAOs that WAMIT printed, with the run's `mass` matrix; None for several bodies."""
    if len(head["bodies"]) > 1:
        return None
    table = _by_heading(path, lines, blocks, "RESPONSE AMPLITUDE OPERATORS", body=1)
    if table is None:
        return None
    return replace(printed_motions(table, _body(head["bodies"][0]), head["length"]), mass=mass)


def _body(head: BodyHeader) -> HydroBody:
    """Return a body's position, volume and centre of buoyancy from its part of the file's header.

    The header gives the centre in body axes, and three estimates of the volume.
    """
    axes = turn_about_z(head["angle"])[:3, :3]
    return HydroBody(
        position=head["origin"],
        rotation=head["angle"],
        volume=float(np.median(head["volumes"])) if "volumes" in head else None,
        centre_of_buoyancy=head["origin"] + axes @ head["buoyancy"] if "buoyancy" in head else None,
    )


def _stiffness(
    head: BodyHeader,
    run: dict[str, np.ndarray],
    weight: Weight | None,
    length: float,
    density: float,
    gravity: float,
) -> np.ndarray:
    """Return the hydrostatic stiffness (6, 6) of a body in its axes, without the weight's terms.

    `head` is the body's part of the header, in which "gravity" is the centre of gravity and
    "volumes" are WAMIT's three estimates. `run` has the mass matrix of the run, if known. The
    user's `weight`, a mass [kg] and a centre in global axes [m], replaces that of the run.
    """
    total = density * gravity * length_powers(length, power=2) * head["stiffness"]
    mass = run["mass"][2, 2] if "mass" in run else density * float(np.median(head["volumes"]))
    centre = head["gravity"]
    if weight:
        mass, global_centre = weight
        # Move the centre to the body's origin and turn it into the body's axes.
        centre = (global_centre - head["origin"]) @ turn_about_z(head["angle"])[:3, :3]
    return without_weight(total, mass, centre, np.zeros(3), gravity)


def _blocks(path: str | Path, lines: list[str]) -> list[_PeriodBlock]:
    """Return (period, first, last line) of every block that starts with 'Wave period'.

    As in a .1 file, the periods 0 and -1 stand for infinite and zero frequency.
    """
    starts = [k for k, line in enumerate(lines) if line.startswith("Wave period")]
    if not starts:
        raise FormatError(
            path,
            expected="blocks that start with 'Wave period'",
            found="none",
            hint="Did FORCE run to its end?",
        )
    # The header has a line for each period that was solved.
    announced = sum(bool(_SOLVED.match(line)) for line in lines[: starts[0]])
    if announced > len(starts):
        raise FormatError(
            path,
            expected=f"{announced} periods, as the head announces",
            found=f"{len(starts)}",
            hint="Is the file complete?",
        )

    limits = {"infinite": -1.0, "zero": 0.0}  # by the word for the period, not the frequency
    blocks = []
    for first, last in zip(starts, [*starts[1:], len(lines)], strict=True):
        match = _PERIOD.search(lines[first])
        period_text = match[1] if match else ""
        period = limits[period_text] if period_text in limits else _value(path, first, period_text)
        blocks.append((period, first, last))
    return blocks


def _section(lines: list[str], first: int, last: int, title: str) -> int | None:
    """Return the line after the title within a block."""
    return next((k + 1 for k in range(first, last) if title in lines[k]), None)


def _rows(lines: list[str], start: int, last: int) -> tuple[int, int]:
    """Return the line indices of the start and the end (exclusive) of the next table of numbers.

    The search runs from `start` to `last`. The table begins with a digit and ends at a blank line.
    """
    first = next(
        (k for k in range(start, last) if lines[k].strip()[:1].lstrip("-").isdigit()), last
    )
    end = next((k for k in range(first, last) if not lines[k].strip()), last)
    return first, end


def _radiation(
    path: str | Path, lines: list[str], blocks: list[_PeriodBlock], body: BodyChoice
) -> WamitRadiation:
    """Return the non-dimensional added mass and damping from the blocks of all periods."""
    tables, line_numbers = [], []
    for period, first, last in blocks:
        start = _section(lines, first, last, "ADDED-MASS")
        if start is None:
            raise FormatError(
                path, first + 1, expected="added-mass coefficients of this period", found="none"
            )
        begin, end = _rows(lines, start, last)
        width = 4 if period > 0 else 3  # zero and infinite frequency have no damping
        table, block_lines = coefficient_table(
            path, lines[begin:end], begin + 1, (width,), "a row: i, j, A, B"
        )
        # Make rows as in a .1 file: period, i, j, A and B, which is zero where it is absent.
        tables.append(np.pad(np.insert(table, 0, period, axis=1), ((0, 0), (0, 4 - width))))
        line_numbers.append(block_lines)
    return radiation_of(path, np.concatenate(tables), np.concatenate(line_numbers), body)


def _excitation(
    path: str | Path, lines: list[str], blocks: list[_PeriodBlock], kind: str, body: BodyChoice
) -> WamitExcitation | None:
    """Return the "diffraction" or "haskind" forces, or else the other kind; None without either."""
    titles = {"diffraction": "DIFFRACTION EXCITING FORCES", "haskind": "HASKIND EXCITING FORCES"}
    if kind not in titles:
        raise FormatError(path, expected='excitation "diffraction" or "haskind"', found=kind)
    for title in (titles.pop(kind), *titles.values()):
        if table := _by_heading(path, lines, blocks, title, body):
            return table
    return None


def _by_heading(
    path: str | Path, lines: list[str], blocks: list[_PeriodBlock], title: str, body: BodyChoice
) -> WamitExcitation | None:
    """Return the forces or motions under a `title`, collected from the blocks of all periods.

    The result is None if no period has that title. FormatError is raised if only some have it.
    """
    waves = [(period, first, last) for period, first, last in blocks if period > 0]
    starts = [_section(lines, first, last, title) for _, first, last in waves]
    if all(start is None for start in starts):
        return None
    if None in starts:
        _, first, _ = waves[starts.index(None)]
        raise FormatError(
            path,
            first + 1,
            expected=f"{title.lower()} of this period",
            found="none",
            hint="Is the file complete?",
        )
    parts = [
        part
        for start, (period, _, last) in zip(starts, waves, strict=True)
        for part in _headings(path, lines, start or last, last, period)
    ]
    tables, line_numbers = zip(*parts, strict=True)
    return excitation_of(path, np.concatenate(tables), np.concatenate(line_numbers), body)


def _headings(
    path: str | Path, lines: list[str], start: int, last: int, period: float
) -> list[tuple[np.ndarray, np.ndarray]]:
    """Return a table and its line numbers for each wave heading between two line indices.

    The columns are period, heading, mode, real part and imaginary part.
    """
    end = next((k for k in range(start, last) if _TITLE.match(lines[k])), last)
    tables = []
    for mark in (k for k in range(start, end) if "Wave Heading (deg)" in lines[k]):
        heading = _value(path, mark, lines[mark].split(":")[-1])
        begin, stop = _rows(lines, mark + 1, last)
        table, line_numbers = coefficient_table(
            path, lines[begin:stop], begin + 1, (3, 5), "a row: i, modulus, phase"
        )
        mode, modulus, phase = table[:, :3].T
        force = modulus * np.exp(1j * np.radians(finite(phase)))
        columns = np.broadcast_arrays(period, heading, mode, force.real, force.imag)
        tables.append((np.column_stack(columns), line_numbers))
    if not tables:
        raise FormatError(path, start, "a wave heading", "none", "Is the file complete?")
    return tables


def _value(path: str | Path, k: int, text: str) -> float:
    return _values(path, k, text, 1)[0]


def _values(path: str | Path, k: int, text: str, count: int) -> list[float]:
    """Return the numbers of a piece of line k (from 0).

    Raise FormatError when there are not so many.
    """
    values = numbers_of(path, k, text)
    if len(values) != count:
        raise FormatError(path, k + 1, expected=f"{count} numbers", found=text)
    return values


WAMIT_OUTPUT = Format(
    name="WAMIT .out (formatted output)",
    recognises=lambda path, head: (
        "WAMIT" in head_text(head) and bool(re.search(r"Period\s+Time", head_text(head)))
    ),
    read=read_wamit_out,
    describe=describe_hydro,
    problems=hydro_problems,
)
