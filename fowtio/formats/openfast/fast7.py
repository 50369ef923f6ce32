"""FAST v7 linearisation files (.lin).

All azimuths in one, of first order (A, B, C, D) or of second (M, C, K, F).

Each block has one line a row, its groups of columns separated by bars: operating points, then
matrices. Wind disturbances come after the control inputs. Source of the layout: J. M. Jonkman and
M. L. Buhl, FAST User's Guide, NREL/EL-500-38230, 2005, chapter on linearisation, and what FAST v7
writes.
"""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_text, read_head
from fowtio.formats.openfast.linearisation import (
    MATRIX_ROW,
    read_linearisation,
    refuse_surplus_row,
    state_dof,
)
from fowtio.formats.text import is_number, number, numbers, read_lines
from fowtio_model.turbine.linearisation.state_space import Linearisation

_Signals = tuple[tuple[str, float], ...]  # name and operating point of each signal of a list
_COUNTS = {
    "azimuths": "Number of equally-sp",
    "order": "Order of linearized model",
    "dofs": "Number of active (enabled) DOFs",
    "controls": "Number of control inputs",
    "winds": "Number of input wind disturbances",
    "outputs": "Number of output measurements",
}
_LISTS = {
    "dofs": ("Order of States in Linearized State Matrices", "Row/column"),
    "controls": ("Order of Control Inputs in Linearized State Matrices", "Column"),
    "winds": ("Order of Input Wind Disturbances in Linearized State Matrices", "Column"),
    "outputs": ("Order of Output Measurements in Linearized State Matrices", "Row"),
}
_INITIAL_CONDITIONS = "linearized about initial conditions"  # CalcStdy is False
_AZIMUTH = re.compile(r"Azimuth\s*=\s*([-+.\dEe]+).*AzimB1Up\s*=\s*([-+.\dEe]+)", re.IGNORECASE)
_ITEM = re.compile(r"^\s*(?:Row/column|Column|Row)\s+(\d+)\s*=\s*(.*)$")
_RATES = re.compile(r"\s*Row/column\s+\d+ to")  # ends the states of a first-order model
_VALUE = re.compile(r"\s([-+]?\d\.\d+E[-+]\d+)\s+op$")


def read_records(path: Path) -> tuple[Linearisation, ...]:
    """Return the one record of an OpenFAST .lin file, or all azimuths of a FAST v7 file."""
    head = read_head(path)
    return read_fast7_lin(path) if _recognises(path, head) else (read_linearisation(path),)


def read_fast7_lin(path: str | Path) -> tuple[Linearisation, ...]:
    """Return the records of a FAST v7 linearisation file.

    States are the displacements, then the velocities of the degrees of freedom; inputs the
    controls, then the wind disturbances. A second-order file is turned into first order, x'' = M⁻¹
    (F u - C x' - K x); its matrices M, C, K, F and Fd are in `jacobians`. FAST v7 does not say
    which outputs rotate with the rotor: all are marked as not rotating. A linearisation about the
    initial conditions has no `state_derivative`.

    Returns
    -------
    tuple of Linearisation
        One per azimuth.

    Raises
    ------
    FormatError
        The file is incomplete, or its counts, lists and matrices do not agree.
    """
    path = Path(path)
    lines = read_lines(path)
    counts = {name: _count(path, lines, label) for name, label in _COUNTS.items()}
    if counts["order"] not in (1, 2):
        raise FormatError(path, expected="a model of order 1 or 2", found=str(counts["order"]))
    names = {key: _names(path, lines, key, counts[key]) for key in _LISTS}
    speed = _labelled(path, lines, "Azimuth-average rotor speed")
    starts = [i for i, line in enumerate(lines) if _AZIMUTH.search(line)]
    if len(starts) != counts["azimuths"]:
        raise FormatError(
            path,
            len(lines),
            expected=f"{counts['azimuths']} azimuths",
            found=str(len(starts)),
            hint="Is the file complete?",
        )
    records = tuple(_record(path, lines, start, counts, names, number(speed)) for start in starts)
    if any(_INITIAL_CONDITIONS in line for line in lines[: starts[0]]):
        # FAST writes the initial accelerations, zero, although the structure accelerates.
        return tuple(replace(record, state_derivative=None) for record in records)
    return records


def _labelled(path: Path, lines: list[str], label: str) -> str:
    """Return the first number behind a label, as text."""
    for i, line in enumerate(lines, start=1):
        if line.strip().startswith(label):
            word = next((t for t in line.strip()[len(label) :].split() if is_number(t)), None)
            if word is None:
                raise FormatError(path, i, expected=f"a number after '{label} ...'", found=line)
            return word
    raise FormatError(
        path, expected=f"a line '{label} ...' of a FAST v7 linearisation file", found="none"
    )


def _count(path: Path, lines: list[str], label: str) -> int:
    text = _labelled(path, lines, label)
    if not text.isdigit():
        raise FormatError(path, expected=f"a whole number after '{label} ...'", found=text)
    return int(text)


def _names(path: Path, lines: list[str], key: str, count: int) -> _Signals:
    """Return name and operating point of `count` signals; a missing operating point is NaN.

    `key` selects the list in the file: "dofs", "controls", "winds" or "outputs".
    """
    title, kind = _LISTS[key]
    start = next((i for i, line in enumerate(lines) if line.strip().startswith(title)), None)
    if start is None:
        raise FormatError(path, expected=f"'{title}:'", found="none")
    first = start + 1
    while first < len(lines) and not lines[first].strip():
        first += 1

    signals = []
    for k in range(count):
        text = lines[first + k].strip() if first + k < len(lines) else "end of file"
        match = _ITEM.match(text)
        if not match or int(match[1]) != k + 1 or not text.startswith(kind):
            raise FormatError(
                path,
                first + k + 1,
                expected=f"{kind} {k + 1} of {count} under '{title}'",
                found=text,
            )
        description = match[2]
        if value := _VALUE.search(description):
            name = _VALUE.sub("", description)
            operating_point = number(value[1])
        else:
            name = description.split(" : ")[0].split(" :See")[0]
            operating_point = np.nan
        signals.append((" ".join(name.split()), operating_point))
    end = first + count
    if end < len(lines) and _RATES.match(lines[end]):
        end += 1
    refuse_surplus_row(path, lines, end, _ITEM.match, f"{count} rows under '{title}'")
    return tuple(signals)


def _record(
    path: Path,
    lines: list[str],
    start: int,
    counts: dict[str, int],
    names: dict[str, _Signals],
    rotor_speed: float,
) -> Linearisation:
    """Return the linearisation at the azimuth whose title stands at the line index `start`.

    A block of the state equations and one of the output equations follow that title. `counts` are
    the numbers in the file's header, and `names` its lists of signals.
    """
    dofs, controls, winds, outputs = (counts[k] for k in ("dofs", "controls", "winds", "outputs"))
    title = _AZIMUTH.search(lines[start])
    assert title is not None

    # Bars divide each block into groups of columns, whose widths are listed here. The groups of the
    # state block are, with x, q and their derivatives at the operating point:
    #     first order:   x' | x | A | B | Bd
    #     second order:  q'' | q' | q | M | C | K | F | Fd
    # The output block begins with the outputs y, and has empty groups where the width is 0.
    if counts["order"] == 1:
        rows = 2 * dofs
        widths = [1, 1, 2 * dofs, controls, winds]
        out_widths = [1, 0, 2 * dofs, controls, winds]
    else:
        rows = dofs
        widths = [1, 1, 1, dofs, dofs, dofs, controls, winds]
        out_widths = [1, 0, 0, 0, dofs, dofs, controls, winds]
    first_row = start + 3  # three lines precede the rows of each block
    state = _block(path, lines, first_row, rows, widths)
    output = _block(path, lines, first_row + rows + 3, outputs, out_widths)
    model = (
        _first_order(state, output)
        if counts["order"] == 1
        else _second_order(path, start + 1, state, output, dofs)
    )
    return _linearisation(path, model, names, title, rotor_speed, dofs)


def _block(
    path: Path, lines: list[str], first: int, rows: int, widths: list[int]
) -> list[np.ndarray]:
    """Return one array (rows, width) for each group of columns between bars.

    The block begins at the line index `first`. The last two groups, of controls and winds, are not
    in the file if they have no columns.
    """
    groups = [np.zeros((rows, width)) for width in widths]
    groups_in_file = groups[:-2] + [group for group in groups[-2:] if group.size]
    widths = [group.shape[1] for group in groups_in_file]
    for r in range(rows):
        i = first + r
        line = lines[i] if i < len(lines) else "end of file"
        parts = line.split("|")
        try:
            values = [numbers(part) for part in parts]
        except ValueError:
            values = []
        if [len(v) for v in values] != widths:
            want = " | ".join(str(w) for w in widths)
            raise FormatError(
                path,
                i + 1,
                expected=f"row {r + 1} of {rows} with groups of {want} finite numbers",
                found=line,
            )
        for group, v in zip(groups_in_file, values, strict=True):
            group[r] = v  # also fills `groups`, which holds the same arrays
    if rows:  # a file without outputs has no block for them
        refuse_surplus_row(
            path, lines, first + rows, MATRIX_ROW.match, f"{rows} rows in this block"
        )
    return groups


def _first_order(state: list[np.ndarray], output: list[np.ndarray]) -> dict[str, Any]:
    """Return the fields of a Linearisation from the column groups of a first-order model.

    `state` and `output` are the two blocks of a FAST v7 .lin file, split at their vertical bars. B
    and D each come in two groups: for the controls and for the wind disturbances.
    """
    derivative, point, state_matrix, *input_matrices = state
    output_point, _, output_matrix, *feedthrough = output
    return {
        "A": state_matrix,
        "B": np.hstack(input_matrices),
        "C": output_matrix,
        "D": np.hstack(feedthrough),
        "state_point": point[:, 0],
        "state_derivative": derivative[:, 0],
        "output_point": tuple(output_point[:, 0]),
        "jacobians": {},
    }


def _second_order(
    path: Path, line: int, state: list[np.ndarray], output: list[np.ndarray], dofs: int
) -> dict[str, Any]:
    """Return the fields of a Linearisation from the column groups of a second-order model.

    M q'' + C q' + K q = F u + Fd ud becomes a first-order model with the states (q, q'). Here u are
    the controls and ud the wind disturbances. `state` and `output` are the two blocks of the file,
    split at their vertical bars. Three groups of `output` are empty.
    """
    acceleration, velocity, position, mass, damping, stiffness, control_force, wind_force = state
    output_point, _, _, _, velocity_output, position_output, *feedthrough = output
    force = np.hstack([control_force, wind_force])
    try:
        solved = np.linalg.solve(mass, np.hstack([stiffness, damping, force]))
    except np.linalg.LinAlgError:
        raise FormatError(
            path, line, expected="a mass matrix that can be inverted", found="a singular one"
        ) from None
    # `solved` is M⁻¹ [K, C, F]. So A = [[0, I], [-M⁻¹ K, -M⁻¹ C]] and B = [[0], [M⁻¹ F]].
    velocity_rows = np.eye(dofs, 2 * dofs, k=dofs)  # [0, I]
    return {
        "A": np.vstack([velocity_rows, -solved[:, : 2 * dofs]]),
        "B": np.vstack([np.zeros_like(force), solved[:, 2 * dofs :]]),
        "C": np.hstack([position_output, velocity_output]),
        "D": np.hstack(feedthrough),
        "state_point": np.concatenate([position[:, 0], velocity[:, 0]]),
        "state_derivative": np.concatenate([velocity[:, 0], acceleration[:, 0]]),
        "output_point": tuple(output_point[:, 0]),
        "jacobians": {
            "M": mass,
            "C": damping,
            "K": stiffness,
            "F": control_force,
            "Fd": wind_force,
        },
    }


def _linearisation(
    path: Path,
    model: dict[str, Any],
    names: dict[str, _Signals],
    title: re.Match[str],
    rotor_speed: float,
    dof_count: int,
) -> Linearisation:
    """Return the matrices of one azimuth with the names and flags that OpenFAST would give them.

    `model` holds the matrices and operating points, and `title` matches the line with the azimuth.
    The states are the displacements of all degrees of freedom, followed by their velocities.
    """
    azimuth, blade_up_azimuth = map(number, title.groups())  # [deg]
    dofs = tuple(name for name, _ in names["dofs"])
    inputs = names["controls"] + names["winds"]
    is_rotating = ["blade" in name.lower() for name in dofs]
    return Linearisation(
        **model,
        state_names=dofs + tuple(f"First time derivative of {name}" for name in dofs),
        input_names=tuple(name for name, _ in inputs),
        output_names=tuple(name for name, _ in names["outputs"]),
        input_point=tuple(value for _, value in inputs),
        state_rotating=np.array(is_rotating * 2),
        input_rotating=np.array(["pitch of blade" in name for name, _ in inputs]),
        output_rotating=np.array([False] * len(names["outputs"])),
        state_order=np.array([2] * (2 * dof_count)),
        state_dof=tuple(state_dof(name) for name in dofs) * 2,
        state_rate=np.array([False] * dof_count + [True] * dof_count),
        azimuth=float(np.radians(azimuth - blade_up_azimuth)) % (2 * np.pi),
        rotor_speed=rotor_speed,
        wind_speed=_wind_speed(names),
        modules=("FAST v7",),
        source=str(path),
    )


def _wind_speed(names: dict[str, _Signals]) -> float | None:
    """Wind speed at the operating point, None when it is in the wind file."""
    known = [v for name, v in names["winds"] if name.startswith("horizontal hub-height wind speed")]
    return known[0] if known and np.isfinite(known[0]) else None


def _recognises(path: Path, head: bytes) -> bool:
    return "Order of linearized model, MdlOrder" in head_text(head)


def _describe(records: tuple[Linearisation, ...]) -> list[tuple[str, str]]:
    first = records[0]
    return [
        ("azimuths", ", ".join(f"{np.degrees(r.azimuth):.4g}" for r in records) + " deg"),
        ("order", "second: M, C, K and F are in the file" if first.jacobians else "first"),
        ("degrees of freedom", ", ".join(first.state_dof[: len(first.state_dof) // 2])),
        ("inputs, outputs", f"{len(first.input_names)}, {len(first.output_names)}"),
        ("rotor speed", f"{first.rotor_speed:g} rad/s"),
    ]


FAST7_LIN = Format(
    name="FAST v7 linearisation (.lin)",
    recognises=_recognises,
    read=read_fast7_lin,
    describe=_describe,
)
