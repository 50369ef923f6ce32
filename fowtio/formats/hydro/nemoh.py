"""Nemoh's result folders, versions 2 and 3: dimensional, e^{-i omega t}, phases in radians.

Source of the format: Nemoh's manual (input and output files) and the files it writes. A folder
holds Nemoh.cal, Results/ with RadiationCoefficients.tec and ExcitationForce.tec, and Mesh/ with
KH.dat and Hydrostatics.dat where they were made. Nemoh's stiffness is about the centre of gravity,
where the weight has no term; it is brought to the origin here.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import Literal, TypedDict

import numpy as np
from scipy.linalg import block_diag

from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_text
from fowtio.formats.hydro.common import (
    BodyChoice,
    CoefficientFields,
    checked_sum,
    choose_bodies,
    coefficient_table,
    coefficients,
    describe_hydro,
    finite,
    hydro_problems,
    phase_to_origin,
    stiffness_about,
    wave_number,
)
from fowtio.formats.text import number_at, numbers, read_lines
from fowtio_model.hydro.bodies import HydroBody
from fowtio_model.hydro.coefficients import HydroCoefficients

_UNITS = {"rad/s": lambda w: w, "Hz": lambda f: 2 * np.pi * f, "(s)": lambda t: 2 * np.pi / t}
_BETA = re.compile(r"beta\s*=\s*([-+\d.EeDd]+)")


class NemohBody(TypedDict):
    """The indices of a body's motions and forces in their order, and its centre of rotation [m]."""

    modes: list[int]
    forces: list[int]
    point: np.ndarray


class NemohCase(TypedDict, total=False):
    """Nemoh.cal. `frequencies` and `headings` are counts, and `range` has the limits [rad/s]."""

    density: float
    gravity: float
    depth: float
    wave_point: np.ndarray
    bodies: list[NemohBody]
    frequencies: int
    range: list[float]
    headings: int


class NemohStatics(TypedDict, total=False):
    """The hydrostatics of a body in SI units; the stiffness is about the centre of gravity."""

    volume: float
    centre_of_buoyancy: np.ndarray
    centre_of_gravity: np.ndarray
    stiffness: np.ndarray


def read_nemoh(
    path: str | Path, *, body: BodyChoice = None, repair: bool = True
) -> HydroCoefficients:
    """Return the coefficients of a Nemoh folder, or of the folder that holds a file.

    Hydrostatics are read when Mesh/ has them. See `read_hydro` for the options.
    """
    folder = _folder(Path(path))
    case = _read_cal(_required(folder, "Nemoh.cal"))
    chosen = _chosen(folder, case, body)
    results = _required(folder, "Results", directory=True)
    radiation = _required(results, "RadiationCoefficients.tec")
    omega, added, damping = _radiation(radiation, case, chosen)
    _check_frequencies(radiation, case, omega)
    fields = CoefficientFields(
        density=case["density"], gravity=case["gravity"], depth=case["depth"]
    )
    fields |= {"omega": omega, "added_mass": added, "radiation_damping": damping}
    if excitation := _find(results, "ExcitationForce.tec"):
        fields |= _excitation(excitation, results, case, chosen, omega)

    # Nemoh gives the stiffness about the centre of gravity, not about the reference point.
    bodies, stiffnesses = [], []
    for index in chosen:
        statics = _statics(folder, len(case["bodies"]), index)
        point = case["bodies"][index]["point"]
        volume = statics.get("volume")
        centre = statics.get("centre_of_buoyancy")
        bodies.append(HydroBody(position=point, volume=volume, centre_of_buoyancy=centre))
        if "stiffness" in statics:
            buoyancy = case["density"] * case["gravity"] * statics["volume"]
            stiffnesses.append(
                stiffness_about(statics["stiffness"], statics["centre_of_gravity"], point, buoyancy)
            )
    if len(stiffnesses) == len(bodies):
        fields["hydrostatic_stiffness"] = block_diag(*stiffnesses)
    return coefficients(folder, bodies, repair=repair, **fields)


def _folder(path: Path) -> Path:
    folder = path if path.is_dir() else path.parent
    if folder.name.lower() in ("results", "mesh") and not _find(folder, "Nemoh.cal"):
        folder = folder.parent
    return folder


def _find(folder: Path, name: str, *, directory: bool = False) -> Path | None:
    """Return the file or folder of that name, in upper or lower case."""
    paths = sorted(folder.iterdir()) if folder.is_dir() else []
    return next(
        (p for p in paths if p.name.lower() == name.lower() and p.is_dir() == directory), None
    )


def _required(folder: Path, name: str, *, directory: bool = False) -> Path:
    if path := _find(folder, name, directory=directory):
        return path
    raise FormatError(folder, expected=f"{name} in a Nemoh folder", found="none")


class _Cal:
    """The lines of Nemoh.cal, taken one after another without their comments."""

    def __init__(self, path: Path) -> None:
        self.path, self.lines, self.at = path, read_lines(path), 0

    def row(self, what: str, count: int | tuple[int, ...]) -> list[float]:
        """Return the numbers of the next line, which `what` describes in an error.

        `count` is how many are needed, or the least and the most. Further numbers are dropped.
        """
        counts = (count,) if isinstance(count, int) else count
        text = self.next(what)
        tokens = text.split("!")[0].replace(",", " ").split()
        values: list[float] = []
        for token in tokens:  # words after the numbers are a comment too
            try:
                values += numbers(token)
            except ValueError:
                break
        if ("!" in text and len(tokens) != len(values)) or not counts[0] <= len(values):
            raise FormatError(
                self.path, self.at, expected=f"{what} ({counts[0]} numbers)", found=text
            )
        return values[: counts[-1]]

    def next(self, what: str) -> str:
        if self.at >= len(self.lines):
            raise FormatError(self.path, self.at, expected=what, found="end of file")
        self.at += 1
        return self.lines[self.at - 1]

    def rule(self) -> None:
        text = self.next("a section rule (---)")
        if not text.lstrip().startswith("-"):
            raise FormatError(self.path, self.at, expected="a section rule (---)", found=text)


def _read_cal(path: Path) -> NemohCase:
    """Return the settings of a run from Nemoh.cal.

    The keys are "density", "gravity" and "depth"; "wave_point", the x and y to which the phases
    refer; "bodies", each as `_body` returns it; the numbers of "frequencies" and "headings"; and
    the "range" of the frequencies [rad/s].
    """
    cal = _Cal(path)
    cal.rule()
    case: NemohCase = {
        "density": cal.row("water density", 1)[0],
        "gravity": cal.row("gravity", 1)[0],
    }
    depth = cal.row("water depth", 1)[0]
    case["depth"] = depth if depth > 0 else np.inf  # 0 means infinite
    case["wave_point"] = np.array(cal.row("wave measurement point x, y", 2))
    cal.rule()
    count = int(cal.row("number of bodies", 1)[0])
    case["bodies"] = [_body(cal) for _ in range(count)]
    cal.rule()

    # The frequency unit is 1 for rad/s, 2 for Hz and 3 for periods.
    frequency_row = cal.row("number of frequencies, first, last", (3, 4))
    unit = int(frequency_row.pop(0)) if len(frequency_row) == 4 else 1  # only version 3 has it
    frequency_count, *limits = frequency_row
    to_omega = dict(zip((1, 2, 3), _UNITS.values(), strict=True)).get(unit)
    if to_omega is None or frequency_count < 1:
        raise FormatError(
            path,
            cal.at,
            expected="frequency unit 1, 2 or 3 and a number of frequencies",
            found=str(frequency_row),
        )
    case["frequencies"] = int(frequency_count)
    case["range"] = sorted(to_omega(w) for w in limits if w != 0)
    case["headings"] = int(cal.row("number of wave directions, first, last", 3)[0])
    return case


def _body(cal: _Cal) -> NemohBody:
    """Read the next body of Nemoh.cal; return its mode and force indices and reference point.

    The row of a motion or force has its kind (1 translation, 2 rotation), its axis and its point.
    """
    # Skip the section's title and the two lines on the mesh.
    cal.rule()
    cal.next("name of the mesh file")
    cal.row("number of points and panels", 2)
    motion_count = int(cal.row("number of degrees of freedom", 1)[0])
    motions = [cal.row("a degree of freedom (7 numbers)", 7) for _ in range(motion_count)]
    force_count = int(cal.row("number of forces", 1)[0])
    forces = [cal.row("a force (7 numbers)", 7) for _ in range(force_count)]
    for _ in range(int(cal.row("number of additional lines", 1)[0])):
        cal.next("an additional line")

    modes = [_mode(cal, row) for row in motions]
    directions = [_mode(cal, row) for row in forces]
    points = {tuple(row[4:]) for row in motions + forces if row[0] == 2}  # centres of rotation
    if len(points) > 1:
        raise FormatError(
            cal.path,
            cal.at,
            expected="one point for all rotations and moments of a body",
            found=f"{sorted(points)}",
        )
    point = np.array(points.pop()) if points else np.zeros(3)
    return {"modes": modes, "forces": directions, "point": point}


def _mode(cal: _Cal, row: list[float]) -> int:
    """Return the index (0 for surge to 5 for yaw) of a motion or force in Nemoh.cal.

    Its `row` begins with the kind (1 translation, 2 rotation) and the unit vector of its axis.
    """
    kind, axis = int(row[0]), np.array(row[1:4])
    if kind not in (1, 2) or sorted(axis) != [0, 0, 1]:
        text = " ".join(f"{v:g}" for v in row)
        raise FormatError(
            cal.path,
            cal.at,
            expected="a translation (1) or rotation (2) along x, y or z",
            found=text,
        )
    return 3 * (kind - 1) + int(np.argmax(axis))


def _chosen(folder: Path, case: NemohCase, body: BodyChoice) -> list[int]:
    chosen = choose_bodies(folder, body, range(1, len(case["bodies"]) + 1))
    for entry in (case["bodies"][k] for k in chosen):
        if not sorted(entry["modes"]) == sorted(entry["forces"]) == list(range(6)):
            expected = "the six rigid motions and forces of the body"
            raise FormatError(folder, None, expected, f"{entry['modes']}")
    return chosen


def _zones(path: Path, columns: int, count: int) -> tuple[np.ndarray, list[str], np.ndarray]:
    """Return frequencies [rad/s], zone titles and values of a Tecplot file of `count` zones.

    A row has `columns` numbers and begins with the frequency. The values are the other numbers,
    with the shape (zones, frequencies, columns - 1).
    """
    lines = read_lines(path)
    unit = next((u for u in _UNITS if u in lines[0]), None)
    if unit is None:
        raise FormatError(path, 1, expected='VARIABLES="w (rad/s)", Hz or s', found=lines[0])
    starts = [k for k, line in enumerate(lines) if line.lstrip().lower().startswith("zone")]
    if len(starts) != count:
        raise FormatError(
            path,
            expected=f"{count} zones, as Nemoh.cal announces",
            found=f"{len(starts)}",
            hint="Is the file complete?",
        )

    tables: list[np.ndarray] = []
    for first, last in zip(starts, [*starts[1:], len(lines)], strict=True):
        table, _ = coefficient_table(
            path, lines[first + 1 : last], first + 2, (columns,), f"a row of {columns} numbers"
        )
        announced = re.search(r"I\s*=\s*(\d+)", lines[first])
        if announced and int(announced.group(1)) != len(table):
            raise FormatError(
                path,
                first + 1,
                expected=f"{announced.group(1)} rows in this zone",
                found=f"{len(table)}",
            )
        if tables and (
            len(table) != len(tables[0]) or not np.array_equal(table[:, 0], tables[0][:, 0])
        ):
            raise FormatError(
                path, first + 1, expected="the frequencies of the first zone", found="others"
            )
        tables.append(table)

    values = np.array(tables)
    column = values[0, :, 0]
    if np.any(column <= 0):
        raise FormatError(
            path, starts[0] + 2, expected="frequencies above zero", found=f"{column.min():g}"
        )
    return _UNITS[unit](column), [lines[k] for k in starts], finite(values[:, :, 1:])


def _radiation(
    path: Path, case: NemohCase, chosen: list[int]
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return omega [rad/s], and added mass and damping (frequencies, forces, motions).

    `case` is the content of Nemoh.cal, and `chosen` are indices of bodies. The file has a zone for
    each motion, with a column of added mass and one of damping for each force.
    """
    forces = sum(len(b["forces"]) for b in case["bodies"])
    motions = sum(len(b["modes"]) for b in case["bodies"])
    omega, _, values = _zones(path, 1 + 2 * forces, motions)
    order = np.argsort(omega)
    chosen_motions = _chosen_indices(case, chosen, "modes")
    chosen_forces = _chosen_indices(case, chosen, "forces")
    # The last axis holds added mass and damping. Keep the chosen bodies, sort the frequencies, and
    # reorder the axes to (2, frequencies, forces, motions).
    pairs = values.reshape(motions, len(omega), forces, 2)
    pairs = pairs[chosen_motions][:, :, chosen_forces][:, order]
    added, damping = pairs.transpose(3, 1, 2, 0)
    return omega[order], added, damping


def _chosen_indices(
    case: NemohCase, chosen: list[int], what: Literal["modes", "forces"]
) -> list[int]:
    """Return the indices of the motions or forces of the chosen bodies, from surge to yaw."""
    listed = [(k, mode) for k, body in enumerate(case["bodies"]) for mode in body[what]]
    return [listed.index((k, mode)) for k in chosen for mode in range(6)]


def _force(
    path: Path, case: NemohCase, chosen: list[int]
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return omega [rad/s], headings [deg] and forces (headings, frequencies, modes), e^{-iωt}.

    `case` is the content of Nemoh.cal, and `chosen` are indices of bodies.

    The file has a zone for each heading, with a column of amplitudes and one of phases [rad] for
    each force.
    """
    forces = sum(len(b["forces"]) for b in case["bodies"])
    omega, titles, values = _zones(path, 1 + 2 * forces, case["headings"])
    matches = [_BETA.search(t) for t in titles]
    if None in matches:
        raise FormatError(
            path, expected="'beta =' in the title of every zone", found=titles[matches.index(None)]
        )
    heading = np.array([number_at(path, None, f.group(1)) for f in matches if f])

    chosen_forces = _chosen_indices(case, chosen, "forces")
    polar = values.reshape(len(titles), len(omega), forces, 2)[:, :, chosen_forces]
    amplitude, phase = polar[..., 0], polar[..., 1]
    if np.any(np.abs(phase) > 2 * np.pi + 1e-3):
        raise FormatError(path, expected="phases in radians", found=f"{np.abs(phase).max():g}")
    order = np.argsort(omega)
    return omega[order], heading, (amplitude * np.exp(1j * phase))[:, order]


def _excitation(
    path: Path, results: Path, case: NemohCase, chosen: list[int], omega: np.ndarray
) -> CoefficientFields:
    """Return headings [rad] and excitation in the convention e^{+iωt}, crest at the origin.

    The excitation is checked against Froude-Krylov plus diffraction if the folder `results` has
    both. `case` is the content of Nemoh.cal, and `chosen` are indices of bodies.
    """
    force_omega, heading, force = _force(path, case, chosen)
    if len(force_omega) != len(omega) or not np.allclose(force_omega, omega, rtol=1e-5):
        raise FormatError(
            path,
            expected=f"the {len(omega)} frequencies of the radiation",
            found=f"{len(force_omega)}, not the same",
        )
    parts = [_find(results, name) for name in ("FKForce.tec", "DiffractionForce.tec")]
    if all(parts):
        tables = [_force(p, case, chosen) for p in parts if p]
        forces = [part_force for _, _, part_force in tables]
        expected = "the sum of FKForce.tec and DiffractionForce.tec"
        force = checked_sum(path, force, forces, tolerance=1e-3, expected=expected)
    angle = np.radians(heading)
    k = wave_number(path, omega, case["depth"], case["gravity"])
    return {
        "heading": angle,
        "excitation": phase_to_origin(np.conj(force), angle, k, case["wave_point"]),
    }


def _check_frequencies(path: Path, case: NemohCase, omega: np.ndarray) -> None:
    """Raise FormatError unless count and maximum of the frequencies match Nemoh.cal (`case`)."""
    wrong_range = case["range"] and not np.isclose(omega[-1], case["range"][-1], rtol=1e-3)
    if len(omega) != case["frequencies"] or wrong_range:
        limit = f" up to {case['range'][-1]:g} rad/s" if case["range"] else ""
        raise FormatError(
            path,
            expected=f"{case['frequencies']} frequencies{limit}, as in Nemoh.cal",
            found=f"{len(omega)} up to {omega[-1]:g}",
            hint="Do the results belong to this Nemoh.cal?",
        )


def _statics(folder: Path, body_count: int, body_index: int) -> NemohStatics:
    """Return volume, centres and the stiffness about the centre of gravity, if in Mesh/."""
    mesh = _find(folder, "Mesh", directory=True)
    if mesh is None:
        return {}
    tag = "" if body_count == 1 else f"_{body_index}"
    summary = _find(mesh, f"Hydrostatics{tag}.dat")
    if summary is None:
        return {}
    statics = _summary(summary)
    stiffness_file = _find(mesh, f"KH{tag}.dat")
    if stiffness_file:
        table, _ = coefficient_table(
            stiffness_file, read_lines(stiffness_file), 1, (6,), "a row of 6 numbers"
        )
        if table.shape != (6, 6):
            raise FormatError(
                stiffness_file, expected="6 rows of 6 numbers", found=f"{len(table)} rows"
            )
        statics["stiffness"] = table
    return statics


def _summary(path: Path) -> NemohStatics:
    """Return displaced volume and centres of buoyancy and gravity from Hydrostatics.dat."""
    text = "\n".join(read_lines(path))
    number = r"\s*=\s*([-+]?[\d.]+(?:[EeDd][-+]?\d+)?)"
    values = {}
    for label in ("XF", "YF", "ZF", "XG", "YG", "ZG", "Displacement"):
        match = re.search(label + number, text)
        if match is None:
            raise FormatError(
                path,
                expected=f"'{label} = ' with a number",
                found="none",
                hint="Is the file complete?",
            )
        values[label] = number_at(path, None, match.group(1))
    return {
        "volume": values["Displacement"],
        "centre_of_buoyancy": np.array([values[c + "F"] for c in "XYZ"]),
        "centre_of_gravity": np.array([values[c + "G"] for c in "XYZ"]),
    }


def _recognises(path: Path, head: bytes) -> bool:
    path = Path(path)
    if path.is_dir():
        return _find(path, "Nemoh.cal") is not None
    return path.name.lower() == "nemoh.cal" or (
        path.suffix.lower() == ".tec"
        and "VARIABLES=" in head_text(head)
        and '"w (rad' in head_text(head)
    )


NEMOH = Format(
    name="Nemoh result folder",
    recognises=_recognises,
    read=read_nemoh,
    describe=describe_hydro,
    problems=hydro_problems,
)
