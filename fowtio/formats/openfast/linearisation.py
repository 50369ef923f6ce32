"""OpenFAST linearisation files (.lin).

State matrices with the names and operating points of their rows and columns.

Source of the format: the files that OpenFAST's glue code writes (FAST_Lin.f90), versions 2 to 5.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from itertools import compress
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_lines, head_text, read_head
from fowtio.formats.text import fixed_width_table, number, number_table, numbers, read_lines
from fowtio_model.turbine.linearisation.state_space import RATE, Linearisation

_NUMBERED = re.compile(r"(?P<root>.*)\.(?P<number>\d+)(?P<module>\.[A-Za-z]\w*)?\.lin")
_COUNTS = {
    "states": "Number of continuous states:",
    "discrete": "Number of discrete states:",
    "constraints": "Number of constraint states:",
    "inputs": "Number of inputs:",
    "outputs": "Number of outputs:",
}
_SHAPES = {
    "A": ("states", "states"),
    "B": ("states", "inputs"),
    "C": ("outputs", "states"),
    "D": ("outputs", "inputs"),
}
_JACOBIANS = {
    "dXdx": ("states", "states"),
    "dXdu": ("states", "inputs"),
    "dYdx": ("outputs", "states"),
    "dYdu": ("outputs", "inputs"),
    "dUdu": ("inputs", "inputs"),
    "dUdy": ("inputs", "outputs"),
}
# OpenFAST 3.5.0 left this value undefined, so that it may be a row of asterisks or NaN.
WIND_SPEED = re.compile(r"Wind Speed:\s*(-?[\d.]+)")
_SIZE = re.compile(r"^\s*(\w+)\s*:\s*(\d+)\s*x\s*(\d+)\s*$")
_DOF_INDEX = re.compile(r"internal DOF index = (DOF_\w+(?:\((\d+),\s*(\d+)\))?)\)")
_DOF_NAMES = {
    "DOF_Sg": "surge",
    "DOF_Sw": "sway",
    "DOF_Hv": "heave",
    "DOF_R": "roll",
    "DOF_P": "pitch",
    "DOF_Y": "yaw",
    "DOF_TFA1": "tower_fa1",
    "DOF_TFA2": "tower_fa2",
    "DOF_TSS1": "tower_ss1",
    "DOF_TSS2": "tower_ss2",
    "DOF_Yaw": "nacelle_yaw",
    "DOF_GeAz": "generator_azimuth",
    "DOF_DrTr": "drivetrain",
    "DOF_Teet": "teeter",
    "DOF_RFrl": "rotor_furl",
    "DOF_TFrl": "tail_furl",
}
_OUTPUTS = "Order of outputs:"
_NOT_FINITE = re.compile(r"[-+]?(nan|inf(inity)?)|\*{3,}", re.IGNORECASE)
MATRIX_ROW = re.compile(rf"\s*([-+]?\.?\d|({_NOT_FINITE.pattern})(\s|$))", re.IGNORECASE)
_BLADE_NAMES = {"DOF_BF": "flap", "DOF_BE": "edge"}
_ROW = re.compile(r"^\s*(\d+)\s+(.*?)\s+([TF])\s+(.*)$")
_NODE_LOAD = re.compile(r"(?P<body>ED .+) [XYZ] (?P<load>(force|moment), node \d+)")
_ABBREVIATION = re.compile(r"^[A-Z][A-Za-z]{1,5}(_\d+)? (?=[A-Z0-9])")


def root_name(path: Path) -> str:
    """Return ROOT of a file ROOT.N.lin, or of a module's ROOT.N.ED.lin; else the file's stem."""
    numbered = _NUMBERED.fullmatch(path.name)
    return numbered["root"] if numbered else path.stem


def is_numbered(path: Path) -> bool:
    """Return whether a file is named ROOT.N.lin, as OpenFAST names those of a run."""
    return _NUMBERED.fullmatch(path.name) is not None


def system_files(paths: Iterable[Path]) -> list[Path]:
    """Return .lin files without those of single modules (LinOutMod) whose system is among them."""
    paths = list(paths)
    given = {path.resolve() for path in paths}

    def is_part_of_another(path: Path) -> bool:
        name = _NUMBERED.fullmatch(path.name)
        if name is None or not name["module"]:
            return False
        return path.resolve().with_name(f"{name['root']}.{name['number']}.lin") in given

    return [path for path in paths if not is_part_of_another(path)]


def has_free_generator(path: Path) -> bool:
    """Return whether the generator turns freely in a linearisation file (GenDOF)."""
    return _has_dof(path, "DOF_GeAz")


def has_pitch_states(path: Path) -> bool:
    """Return whether the blade pitch is a degree of freedom in a linearisation file (PitchDOF)."""
    return _has_dof(path, "DOF_BP(1)")


def _has_dof(path: Path, index: str) -> bool:
    # ElastoDyn's states come first.
    return f"= {index})" in head_text(read_head(path)).partition("\nOrder of inputs")[0]


def read_linearisation(path: str | Path) -> Linearisation:
    """Return one OpenFAST linearisation record, of the whole system or of one module.

    Without inputs (LinInputs 0) or outputs (LinOutputs 0) the matrices have no columns or rows. The
    operating point of an orientation is three numbers, and that of an output may be NaN.

    Returns
    -------
    Linearisation
        Matrices besides A, B, C and D (LinOutJac: dUdu, dUdy, dXdx, ...; StateRotation) are in
        `jacobians` by name.

    Raises
    ------
    FormatError
        The file is of another kind or cut short, or its counts, lists and matrices do not agree.

    Examples
    --------
    >>> from fowtio.formats.openfast.linearisation import read_linearisation
    >>> record = read_linearisation("my_study/linearisation/turbine/U08/m.1.lin")
    """
    path = Path(path)
    lines = read_lines(path)
    if not any(line.strip().startswith("Linearized model") for line in lines[:5]):
        raise FormatError(
            path, 1, expected="'Linearized model: ...' of an OpenFAST .lin file", found=lines[0]
        )
    counts = {name: _count(path, lines, label) for name, label in _COUNTS.items()}
    states, state_point, state_rotating, orders = _signals(
        path, lines, "Order of continuous states:", counts["states"]
    )
    inputs, input_point, input_rotating, _ = _signals(
        path, lines, "Order of inputs:", counts["inputs"]
    )
    outputs, output_point, output_rotating, _ = _signals(path, lines, _OUTPUTS, counts["outputs"])
    matrices = _checked(path, lines, _matrices(path, lines), counts)
    # Outputs without derivatives are left out.
    is_known = np.isfinite(matrices["C"]).all(axis=1) & np.isfinite(matrices["D"]).all(axis=1)
    if not is_known.all():
        matrices = {name: matrices[name] for name in matrices if "dy" not in name.lower()}
        matrices |= {name: matrices[name][is_known] for name in "CD"}
    has_wind = any(map(WIND_SPEED.search, lines[:60]))  # the header may lack a valid wind speed
    return Linearisation(
        **{name: matrices.pop(name) for name in _SHAPES},
        state_names=states,
        input_names=inputs,
        output_names=tuple(compress(outputs, is_known)),
        state_point=np.array([p[0] if isinstance(p, tuple) else p for p in state_point]),
        input_point=input_point,
        output_point=tuple(compress(output_point, is_known)),
        state_rotating=np.array(state_rotating),
        input_rotating=np.array(input_rotating),
        output_rotating=np.array(output_rotating)[is_known],
        state_order=np.array(_orders(path, states, orders)),
        state_dof=tuple(state_dof(name) for name in states),
        state_rate=np.array([RATE in name for name in states]),
        state_derivative=_derivatives(path, lines, counts["states"]),
        azimuth=_header(path, lines, "Azimuth:"),
        rotor_speed=_header(path, lines, "Rotor Speed:"),
        wind_speed=_header(path, lines, "Wind Speed:") if has_wind else None,
        modules=_modules(lines),
        source=str(path),
        jacobians=matrices,
    )


def _derivatives(path: Path, lines: list[str], count: int) -> np.ndarray | None:
    """Return the states' derivatives at the operating point, None when not in the file."""
    title = "Order of continuous state derivatives:"
    if count == 0 or not any(line.strip() == title for line in lines[: 20 + 2 * count]):
        return None
    return np.array([np.ravel(p)[0] for p in _signals(path, lines, title, count)[1]])


def _count(path: Path, lines: list[str], label: str) -> int:
    """Return a whole number of the header."""
    value = _header(path, lines, label)
    if value != int(value) or value < 0:
        raise FormatError(path, expected=f"a whole number after '{label}'", found=f"{value:g}")
    return int(value)


def _checked(
    path: Path, lines: list[str], matrices: dict[str, np.ndarray], counts: dict[str, int]
) -> dict[str, np.ndarray]:
    """Return the matrices after checking their sizes against the header's counts.

    Any of A, B, C and D that the file omits because it is empty is added to `matrices`.
    """
    for name, (row, column) in (_SHAPES | _JACOBIANS).items():
        shape = (counts[row], counts[column])
        if name not in matrices and name in _SHAPES:
            if 0 not in shape:
                raise FormatError(
                    path,
                    len(lines),
                    expected=f"matrix {name} ({shape[0]} x {shape[1]})",
                    found="end of file",
                    hint="Is the file complete?",
                )
            matrices[name] = np.zeros(shape)
        if name in matrices and matrices[name].shape != shape:
            sizes = enumerate(map(_SIZE.match, lines), start=1)
            raise FormatError(
                path,
                next(line for line, size in sizes if size and size[1] == name),
                expected=f"matrix {name} of {shape[0]} x {shape[1]}",
                found=f"{matrices[name].shape}",
            )
    return matrices


def state_dof(name: str) -> str:
    """Return the degree of freedom behind a state of ElastoDyn.

    Returns
    -------
    str
        Name as in `fowtio_model.conventions`, "" for a state of another module.
    """
    match = _DOF_INDEX.search(name)
    if match is None:
        return ""
    label, blade, mode = match.groups()  # such as DOF_Sg, or DOF_BF(1,2) for a blade
    if blade:
        kind = _BLADE_NAMES.get(label.split("(")[0])
        return f"blade{blade}_{kind}{mode}" if kind else ""
    return _DOF_NAMES.get(label, "")


def _header(path: Path, lines: list[str], label: str) -> float:
    """Return the number behind a label of the 'Simulation information' block."""
    for i, line in enumerate(lines[:60], start=1):
        if line.strip().startswith(label):
            text = line.strip()[len(label) :].split()
            try:
                return number(text[0])
            except ValueError, IndexError:
                raise FormatError(
                    path, i, expected=f"a number after '{label}'", found=line
                ) from None
    raise FormatError(path, expected=f"a line '{label}'", found="none in the first 60 lines")


def _modules(lines: list[str]) -> tuple[str, ...]:
    """Return the names of the modules that the header says were linked."""
    for line in lines[:6]:
        text = line.strip()
        if text.startswith("linked with"):
            names = [
                re.sub(r"\(.*?\)", "", part).strip()
                for part in text[len("linked with") :].split(";")
            ]
            return tuple(name for name in names if name)
    return ()


def _check_load_components(path: Path, first_line: int, names: Sequence[str]) -> None:
    """Require the loads on each node of ElastoDyn to come as X, Y and Z in consecutive rows."""
    row = 0
    while row < len(names):
        if not (load := _NODE_LOAD.match(names[row])):
            row += 1
            continue
        for axis in "XYZ":
            expected = f"{load['body']} {axis} {load['load']}"
            name = names[row] if row < len(names) else "the end of the list"
            if not name.startswith(expected):
                raise FormatError(path, first_line + row, expected=f"'{expected}'", found=name)
            row += 1


def _signals(
    path: Path, lines: list[str], title: str, count: int
) -> tuple[tuple[str, ...], tuple[float | tuple[float, ...], ...], list[bool], Sequence[str]]:
    """Read the `count` states, inputs or outputs that a .lin file lists under `title`.

    The result is their names, operating points, rotating-frame flags and derivative orders, if any.
    """
    if count == 0:
        return (), (), [], []
    start = next((i for i, line in enumerate(lines) if line.strip() == title), None)
    if start is None:
        raise FormatError(path, expected=f"'{title}'", found="none")

    # The title is followed by a line of headings, a rule, and the numbered rows.
    heading = lines[start + 1] if start + 1 < len(lines) else ""
    rows = lines[start + 3 : start + 3 + count]
    first_line = start + 4  # counted from 1
    parsed_rows = [_row(row) for row in rows]
    for k in range(count):
        cells = parsed_rows[k] if k < len(parsed_rows) else None
        if cells is None or int(cells[0]) != k + 1:
            line = rows[k] if k < len(rows) else "end of file"
            raise FormatError(
                path, first_line + k, expected=f"row {k + 1} of {count} under '{title}'", found=line
            )
    refuse_surplus_row(path, lines, start + 3 + count, _row, f"{count} rows under '{title}'")
    _, points, rotating, names = zip(*parsed_rows, strict=True)

    # Where the file has derivative orders, each is still the first word of its name.
    orders: Sequence[str] = ()
    if "Derivative Order" in heading:
        parts = [name.split(None, 1) for name in names]
        for k, part in enumerate(parts):
            if len(part) < 2:
                raise FormatError(
                    path,
                    first_line + k,
                    expected="a derivative order and a description",
                    found=rows[k],
                )
        orders, names = zip(*parts, strict=True)
    _check_load_components(path, first_line, [name.strip() for name in names])
    # An output has no value if its module has not computed it, as Wave1Elev with TMax 0.
    values = (
        np.nan if title == _OUTPUTS and _NOT_FINITE.search(text) else _point(path, line, text)
        for line, text in enumerate(points, first_line)
    )
    return (
        tuple(name.strip() for name in names),
        tuple(values),
        [flag == "T" for flag in rotating],
        orders,
    )


def refuse_surplus_row(
    path: Path, lines: Sequence[str], end: int, is_row: Callable[[str], object], expected: str
) -> None:
    """Raise FormatError if the next text from the line index `end` on is a row of the table above.

    `expected` gives the stated number of rows, and the name of the table or matrix.
    """
    index = next((k for k in range(end, len(lines)) if lines[k].strip()), None)
    if index is not None and is_row(lines[index]):
        hint = "This or an earlier row is surplus; restore the file, or repeat the linearisation"
        raise FormatError(path, index + 1, f"only {expected}", lines[index], hint)


def _row(line: str) -> Sequence[str] | None:
    """Return number, operating point, rotating-frame flag and description, None for other lines."""
    parts = line.split(None, 3)
    if len(parts) == 4 and parts[2] in ("T", "F") and parts[0].isdecimal():
        return parts
    match = _ROW.match(line)  # an orientation has three numbers
    return None if match is None else match.groups()


def _point(path: Path, line: int, text: str) -> float | tuple[float, ...]:
    """Return an operating point: one number, or three for an orientation."""
    try:
        return number(text)
    except ValueError:
        pass
    try:
        values = numbers(text)
    except ValueError as error:
        raise FormatError(
            path, line, expected="an operating point", found=text, hint=str(error)
        ) from None
    if len(values) not in (1, 3):
        raise FormatError(
            path,
            line,
            expected="an operating point of one number, or three of an orientation",
            found=text,
        )
    return values[0] if len(values) == 1 else tuple(values)


def _orders(path: Path, names: Sequence[str], orders: Sequence[str]) -> list[int]:
    """Return the derivative order of each state.

    `orders` is the file's column of them, which older files lack. Then a displacement and its time
    derivative have the order 2, and all other states the order 1.
    """
    if orders:
        for order in orders:
            if order not in ("0", "1", "2"):
                expected = "a derivative order 1 or 2 for each state"
                raise FormatError(path, expected=expected, found=order)
        return [int(order) for order in orders]
    # Compare the names without the module's prefix and the unit.
    plain = [_ABBREVIATION.sub("", name.split(",")[0]) for name in names]
    rates = {name.replace(RATE, "") for name in plain if RATE in name}
    return [2 if name.replace(RATE, "") in rates else 1 for name in plain]


def _matrices(path: Path, lines: list[str]) -> dict[str, np.ndarray]:
    """Return the matrices of the file by name. Each follows a line such as "A: 30 x 30"."""
    matrices = {}
    i = 0
    while i < len(lines):
        match = _SIZE.match(lines[i]) if ":" in lines[i] else None
        i += 1
        if not match:
            continue
        name, rows, columns = match[1], int(match[2]), int(match[3])
        if name in matrices:
            raise FormatError(path, i, expected=f"matrix {name} once", found=lines[i - 1])
        matrices[name] = _matrix(path, lines[i : i + rows], i + 1, (rows, columns), name)
        i += rows
        refuse_surplus_row(path, lines, i, MATRIX_ROW.match, f"{rows} rows in matrix {name}")
    return matrices


def _matrix(
    path: Path, block: list[str], first: int, shape: tuple[int, int], name: str
) -> np.ndarray:
    """Return the matrix in the lines `block`, which begin at the line number `first`.

    Raises FormatError at the first line that is not a row of the matrix.
    """
    what = f"a row of {name}, {shape[1]} finite numbers"
    if 0 in shape:
        return np.zeros(shape)
    table = fixed_width_table(block, shape)
    if table is not None:
        return table

    # The slower reader accepts any spacing, and finds the line of an error.
    for k, line in enumerate(block):
        if not line.strip():
            raise FormatError(path, first + k, expected=what, found="a blank line")
    has_output_rows = name in ("C", "D", "dYdx", "dYdu")
    is_unknown = [has_output_rows and bool(_NOT_FINITE.search(line)) for line in block]
    block = ["0 " * shape[1] if bad else line for line, bad in zip(block, is_unknown, strict=True)]
    table, _ = number_table(path, block, first, (shape[1],), what)
    if len(table) != shape[0]:
        raise FormatError(
            path,
            first + len(table),
            expected=what,
            found="end of file",
            hint="Is the file complete?",
        )
    return np.where(np.array(is_unknown)[:, None], np.nan, table)


def _recognises(path: Path, head: bytes) -> bool:
    return any(line.strip().startswith("Linearized model:") for line in head_lines(head)[:5])


def _describe(lin: Linearisation) -> list[tuple[str, str]]:
    first = int(np.sum(lin.state_order == 1))
    dofs = ", ".join(dict.fromkeys(d for d in lin.state_dof if d))
    more = ", ".join(f"{name} {m.shape[0]} x {m.shape[1]}" for name, m in lin.jacobians.items())
    return [
        ("modules", ", ".join(lin.modules) or "not said"),
        (
            "states",
            f"{len(lin.state_names)}, {first} of first order; "
            f"degrees of freedom {dofs or 'not known'}",
        ),
        ("inputs, outputs", f"{len(lin.input_names)}, {len(lin.output_names)}"),
        (
            "operating point",
            f"wind {'not said' if lin.wind_speed is None else f'{lin.wind_speed:g} m/s'}, "
            f"rotor {lin.rotor_speed:g} rad/s, azimuth {np.degrees(lin.azimuth):.4g} deg",
        ),
        ("other matrices", more or "none"),
    ]


OPENFAST_LIN = Format(
    name="OpenFAST linearisation (.lin)",
    recognises=_recognises,
    read=read_linearisation,
    describe=_describe,
)
