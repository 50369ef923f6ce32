"""Ansys AQWA's listing (.LIS): metres and kilograms or tonnes, phases are lags in degrees.

Source of the format: AQWA's Reference and Theory Manuals and the listings that AQWA-Line writes
(version 2023). All matrices and forces are about the structure's centre of gravity, and the wave's
crest is there too: forces are brought to the origin with moment arms and with the wave's phase
between the two. The weight has no moment about that point (Theory Manual, section 3.3), but the
STIFFNESS MATRIX includes the user's additional stiffness (ASTF). "Low" and "high" frequency (0.001
and 100 rad/s, option LHFR) are taken for zero and infinity.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_text
from fowtio.formats.hydro.common import (
    SPRINGS_UNKNOWN,
    BodyChoice,
    additional_matrices,
    checked_sum,
    choose_bodies,
    coefficients,
    describe_hydro,
    finite,
    hydro_problems,
    mark_missing,
    phase_to_origin,
    wave_number,
)
from fowtio.formats.text import number_at, numbers, read_lines
from fowtio_model.conventions import rigid_mass
from fowtio_model.hydro.bodies import MATRICES, HydroBody, body_motions
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.contents import ADDITIONAL, HydroContents, PrintedMotions

_LABELS = ("X", "Y", "Z", "RX", "RY", "RZ")
_NUMBER = r"([-+]?\d[\d.]*(?:[EeDd][-+]?\d+)?)"
_GRID_ROW = re.compile(r"\s*(?:(\d+)\s+)?(\d+)\s+(\d+\.\d{4,})\s+(\d+\.\d{4,5})")
_WATER = {
    "depth": "WATER DEPTH",
    "density": "DENSITY OF WATER",
    "gravity": "ACCELERATION DUE TO GRAVITY",
}
_MATRIX_TITLES = {
    "ADDED MASS": "added_mass",
    "DAMPING": "radiation_damping",
    "STIFFNESS MATRIX": "hydrostatic_stiffness",
    "FREQUENCY INDEPENDENT DAMPING": "damping",
    "FREQUENCY INDEPENDENT ADDED MASS": "mass",
}
_RAOS = "R.A.O.S-VARIATION WITH WAVE PERIOD"
_TOTAL = "FROUDE KRYLOV + DIFFRACTION FORCES-VARIATION WITH WAVE PERIOD/FREQUENCY"
_PARTS = (
    "FROUDE KRYLOV FORCES-VARIATION WITH WAVE PERIOD",
    "DIFFRACTION FORCES-VARIATION WITH WAVE PERIOD",
)


def read_aqwa_lis(
    path: str | Path, *, body: BodyChoice = None, repair: bool = True
) -> HydroCoefficients:
    """Return the coefficients of an AQWA .LIS file; see `read_hydro` for the options.

    Matrices have five digits, forces three: the .AH1 file of the same run is finer.
    """
    lines, water, pages, chosen = _listing(path, body)
    if len(chosen) > 1 and any("ADDED MASS FOR FORCE" in line for line in lines):
        hint = "To join interacting structures, give the .AH1 file of the run (option AHD1)"
        raise FormatError(path, None, "one structure", f"{len(chosen)} that interact", hint)
    heading, omega = common_grid(path, [_lis_grid(path, lines, pages, s) for s in chosen])

    bodies, body_matrices, forces = [], [], []
    for structure in chosen:
        structure_pages = [page for page in pages if page.structure == structure]
        bodies.append(_lis_body(path, lines, structure_pages))
        body_matrices.append(
            _lis_matrices(path, lines, structure_pages, omega)
            | _lis_buoyancy(path, lines, structure_pages)
        )
        forces.append(_lis_force(path, lines, structure_pages, heading, omega))

    # The structures do not interact, so each matrix that all of them have is block-diagonal.
    matrices = {
        name: _uncoupled([part[name] for part in body_matrices])
        for name in (*MATRICES, "buoyancy")
        if all(name in part for part in body_matrices)
    }
    for name in ("mass", "damping"):  # the user's additional matrices
        matrices[name] = _uncoupled([part.get(name, np.zeros((6, 6))) for part in body_matrices])
    hydro = aqwa_coefficients(
        path, bodies, heading, omega, forces, repair=repair, **matrices, **water
    )

    if len({page.structure for page in pages if page.kind == "parameters"}) > 1:
        return hydro  # the RAOs are those of structures that move separately
    motions = _lis_motions(path, lines, structure_pages, bodies[0], (heading, omega), water)
    return replace(hydro, contents=replace(hydro.contents, motions=motions))


def _uncoupled(blocks: list[np.ndarray]) -> np.ndarray:
    """Return matrices (..., 6 k, 6 k) with k blocks (..., 6, 6) on their diagonal."""
    return np.block([[a if a is b else np.zeros_like(a) for b in blocks] for a in blocks])


def read_aqwa_bodies(path: str | Path, body: BodyChoice) -> tuple[list[HydroBody], float]:
    """Return the chosen structures of a listing, and its unit of mass [kg]."""
    lines, water, pages, chosen = _listing(path, body)
    bodies = [_lis_body(path, lines, [p for p in pages if p.structure == s]) for s in chosen]
    return bodies, unit_of_mass(path, water["density"], water["gravity"])


def _listing(
    path: str | Path, body: BodyChoice
) -> tuple[list[str], dict[str, float], list[_ListingPage], list[int]]:
    """Read a .LIS file; return its lines, water properties, pages and chosen structure numbers."""
    lines = [line.replace("\t", " ") for line in read_lines(path)]
    water = {name: _lis_value(path, lines, label) for name, label in _WATER.items()}
    pages = _pages(lines)
    structures = sorted({page.structure for page in pages if page.kind == "parameters"})
    if not structures:
        expected = "HYDRODYNAMIC PARAMETERS FOR STRUCTURE n"
        raise FormatError(path, None, expected, "none", "Did AQWA-Line run?")
    chosen = choose_bodies(path, body, structures, "structure")
    return lines, water, pages, [structures[k] for k in chosen]


def common_grid(
    path: str | Path, grids: Sequence[tuple[np.ndarray, np.ndarray]]
) -> tuple[np.ndarray, np.ndarray]:
    """Return the headings and frequencies that structures share, or raise FormatError."""
    if not all(all(map(np.array_equal, grid, grids[0], strict=True)) for grid in grids):
        expected = "structures with the same headings and frequencies"
        raise FormatError(path, None, expected, "different ones", "Choose one structure")
    return grids[0]


def unit_of_mass(path: str | Path, density: float, gravity: float) -> float:
    """Return the unit of mass [kg]. AQWA accepts any consistent units; the water reveals them."""
    unit = 1000.0 if density < 2 else 1.0
    if not (9.5 < gravity < 10.5 and 500 < density * unit < 1500):
        water = f"a density of {density:g} and a gravity of {gravity:g}"
        hint = "Repeat the run in one of these unit systems"
        raise FormatError(path, None, "metres with kilograms or tonnes", water, hint)
    return unit


def aqwa_coefficients(
    path: str | Path,
    bodies: Sequence[HydroBody],
    heading: np.ndarray,
    omega: np.ndarray,
    forces: Sequence[np.ndarray] | np.ndarray,
    **fields: Any,
) -> HydroCoefficients:
    """Return AQWA's coefficients about the origin.

    Parameters
    ----------
    bodies : sequence of HydroBody
        The structures, whose positions are their centres of gravity. AQWA's matrices, forces and
        wave phases refer to these points.
    heading : (headings,) array
        Wave headings [deg].
    omega : (frequencies,) array
        Wave frequencies [rad/s].
    forces : sequence of (headings, frequencies, 6) array
        Excitation of each body, e^{+iωt}.
    **fields
        Arguments of `coefficients` in the file's units. If the file has them, also the stiffness of
        `buoyancy` and the user's additional `mass` and `damping`, each (6 × bodies, 6 × bodies).

    Raises
    ------
    FormatError
        The units are not metres with kilograms or tonnes, or the coefficients are invalid.
    """
    mass_unit = unit_of_mass(path, fields["density"], fields["gravity"])
    angle = np.radians(heading)
    for name in fields.keys() & {"density", "buoyancy", *ADDITIONAL, *MATRICES}:
        fields[name] = mass_unit * fields[name]
    fields["contents"] = _separate_additional(bodies, fields)
    wavenumbers = wave_number(path, omega, fields["depth"], fields["gravity"])
    body_forces = [
        phase_to_origin(body_force, angle, wavenumbers, body.position)
        for body_force, body in zip(forces, bodies, strict=True)
    ]
    force = mass_unit * np.concatenate(body_forces, axis=-1)
    return coefficients(path, bodies, omega=omega, heading=angle, excitation=force, **fields)


def _separate_additional(bodies: Sequence[HydroBody], fields: dict[str, Any]) -> HydroContents:
    """Remove the AQWA user's additional matrices from `fields`, and return them as contents.

    The additional stiffness is the total minus that of buoyancy, which alone remains in `fields`.

    The `HydroContents` also say what the stiffness includes. "buoyancy" is in `fields` only if the
    file lists it separately; otherwise the rows of heave, roll and pitch are taken as buoyancy.
    """
    matrices = {name: fields.pop(name) for name in ADDITIONAL if name in fields}
    total, buoyancy = fields.get("hydrostatic_stiffness"), fields.pop("buoyancy", None)
    contents = HydroContents(stiffness="buoyancy alone, from the page of hydrostatic properties")
    if total is not None:
        if buoyancy is None:
            buoyancy_mask = np.zeros((6, 6))
            buoyancy_mask[2:5, 2:] = 1.0  # buoyancy has no other entries
            buoyancy = total * np.kron(np.eye(len(bodies)), buoyancy_mask)
            contents = SPRINGS_UNKNOWN
        # The matrix has five digits, and the page of hydrostatic properties six.
        is_rounding = np.isclose(total, buoyancy, rtol=2e-4, atol=1e-6 * abs(buoyancy[2, 2]))
        matrices["stiffness"] = np.where(is_rounding, 0.0, total - buoyancy)
        fields["hydrostatic_stiffness"] = np.where(is_rounding, total, buoyancy)
    return replace(contents, additional=additional_matrices(bodies, matrices))


def from_lags(
    path: str | Path, amplitude: np.ndarray, lag: np.ndarray, line: np.ndarray
) -> np.ndarray:
    """Return complex numbers of the convention e^{+iωt} from amplitudes and phase lags.

    Parameters
    ----------
    amplitude, lag : (n, 6) array
        Lags in degrees.
    line : (n,) array of int
        Line numbers, for the message.

    Returns
    -------
    (n, 6) array

    Raises
    ------
    FormatError
        An amplitude is negative or a phase beyond 360 degrees.
    """
    amplitude, lag = finite(amplitude), finite(lag)
    wrong = np.any((amplitude < 0) | (np.abs(lag) > 360.0), axis=1)
    if np.any(wrong):
        raise FormatError(
            path,
            int(line[np.argmax(wrong)]),
            expected="amplitudes from 0 and phases within 360 deg",
            found="others",
        )
    return amplitude * np.exp(-1j * np.radians(lag))


@dataclass
class _ListingPage:
    """The lines of a listing below a title, the kind of their results, and their structure."""

    first: int
    last: int
    kind: str
    structure: int


_KINDS = {
    "HYDRODYNAMICPARAMETERSFORSTRUCTURE": "parameters",
    "HYDRODYNAMICPARAMETERSATLOW": "limits",
    "MASSANDINERTIAPROPERTIES": "inertia",
    "HYDROSTATICPROPERTIES": "statics",
    "WAVEFREQUENCIES/PERIODSANDDIRECTIONS": "grid",
}


def _pages(lines: list[str]) -> list[_ListingPage]:
    """Split a listing into pages, and return those whose title is one of `_KINDS`.

    A page begins with a spaced-out title between asterisks, and ends at the next title. Its
    structure number is 0 if no title gives one.
    """
    titles = [k for k, line in enumerate(lines) if "* * *" in line]
    pages: list[_ListingPage] = []
    for k, last in zip(titles, [*titles, len(lines)][1:], strict=True):
        title = re.sub(r"[\s*]", "", lines[k])
        kind = next((v for text, v in _KINDS.items() if title.startswith(text)), None)
        structure_match = re.search(r"(?:FOR|OF)STRUCTURE(\d+)", title)
        if kind is None:
            # A title may continue with "FOR STRUCTURE n" between the next asterisks.
            follows_unnumbered = pages and pages[-1].structure == 0 and pages[-1].last == k
            if structure_match and title.startswith("FORSTRUCTURE") and follows_unnumbered:
                pages[-1].structure = int(structure_match.group(1))
                pages[-1].last = last
            continue
        structure = (
            int(structure_match.group(1)) if structure_match else _later_structure(lines, k, last)
        )
        pages.append(_ListingPage(k + 1, last, kind, structure))
    return pages


def _later_structure(lines: list[str], first: int, last: int) -> int:
    """Return the structure that a title below the page's own names, 0 when there is none."""
    for line in lines[first + 1 : min(first + 6, last)]:
        match = re.search(r"FORSTRUCTURE(\d+)", re.sub(r"[\s*]", "", line))
        if match:
            return int(match.group(1))
    return 0


def _lis_value(path: str | Path, lines: list[str], label: str) -> float:
    for k, line in enumerate(lines):
        if "=" in line and " ".join(line.split()).startswith(label):
            return number_at(path, k + 1, line.split("=")[1])
    raise FormatError(
        path, expected=f"'{label} . . . ='", found="none", hint="Is this the listing of AQWA-Line?"
    )


def _lis_grid(
    path: str | Path, lines: list[str], pages: Sequence[_ListingPage], structure: int
) -> tuple[np.ndarray, np.ndarray]:
    """Return the wave headings [deg] and frequencies [rad/s] at which a structure was solved.

    They come from the table WAVE FREQUENCIES/PERIODS AND DIRECTIONS, which may span pages.
    """
    omega: dict[int, float] = {}
    heading: list[float] = []
    current_structure = 0  # a structure has its number only in the first of its rows
    for k in (k for p in pages if p.kind == "grid" for k in range(p.first, p.last)):
        if row := _GRID_ROW.match(lines[k]):
            structure_number, frequency_number, angular, hertz = row.groups()
            current_structure = int(structure_number or current_structure)
            if not np.isclose(float(angular) / (2 * np.pi), float(hertz), rtol=1e-3, atol=1e-4):
                raise FormatError(path, k + 1, "one frequency in rad/s and in Hz", lines[k])
            if current_structure == structure:
                omega[int(frequency_number)] = float(angular)
        elif "." in lines[k] and (values := _numbers_or_none(lines[k])):  # a row of headings
            if lines[k].split()[0].isdigit():
                current_structure = int(values.pop(0))
            if current_structure == structure:
                heading += values
    if not omega or not heading:
        raise FormatError(
            path, None, f"frequencies and directions of structure {structure}", "none"
        )
    return np.array(list(dict.fromkeys(heading))), np.array(list(omega.values()))


def _lis_body(path: str | Path, lines: list[str], pages: Sequence[_ListingPage]) -> HydroBody:
    """Return a structure with its centre of gravity as the reference point."""
    text = "\n".join(line for page in pages for line in lines[page.first : page.last])

    def values(*labels: str) -> np.ndarray | None:
        """Return the numbers of the lines 'label . . . = number'; None if one is absent."""
        matches = [re.search(rf"{label}[ .]*=\s*{_NUMBER}", text) for label in labels]
        if not all(matches):
            return None
        return np.array([number_at(path, None, match[1]) for match in matches if match])

    centre = values("GX", "GY", "GZ")
    buoyancy = values("BX", "BY", "BZ")
    volume = values("(?:MESH BASED|VOLUMETRIC) DISPLACEMENT")
    if stated_centre := re.search(
        rf"CENTRE OF GRAVITY\s+AT \(\s*{_NUMBER},\s*{_NUMBER},\s*{_NUMBER}", text
    ):
        centre = np.array([number_at(path, None, value) for value in stated_centre.groups()])
    if centre is None or (volume is None) != (buoyancy is None):
        expected = "THE CENTRE OF GRAVITY, MESH BASED DISPLACEMENT, BX, BY and BZ"
        raise FormatError(path, None, expected, "fewer", "Is the file complete?")
    displaced = None if volume is None else float(volume[0])
    return HydroBody(position=centre, volume=displaced, centre_of_buoyancy=buoyancy)


def _lis_matrices(
    path: str | Path, lines: list[str], pages: Sequence[_ListingPage], omega: np.ndarray
) -> dict[str, np.ndarray]:
    """Return the matrices of a structure, without its coupling with others.

    The keys are fields of `HydroCoefficients`, and "mass" and "damping" for additional matrices.
    """
    by_frequency: dict[str, dict[float, np.ndarray]] = {"added_mass": {}, "radiation_damping": {}}
    matrices = {}
    frequency = 0.0
    for page, k in ((p, k) for p in pages for k in range(p.first, p.last) if p.kind != "statics"):
        text = " ".join(lines[k].split())
        if value := re.search(rf"WAVE FREQUENCY =\s*{_NUMBER}", text):
            frequency = number_at(path, k + 1, value[1])
        name = _matrix_name(text, page.structure)
        if name is None:
            continue
        matrix = _matrix(path, lines, k + 1, page.last)
        if name not in by_frequency:
            matrices[name] = matrix
        elif page.kind == "parameters":
            by_frequency[name].setdefault(frequency, matrix)
        elif name == "added_mass":  # on other pages it is a limit at low or high frequency
            limit = "added_mass_zero" if frequency < omega.max() else "added_mass_infinite"
            matrices[limit] = matrix

    for name, table in by_frequency.items():
        # The frequencies have four decimals here, and five in their own table.
        if len(table) != len(omega) or not np.allclose(list(table), omega, atol=6e-5):
            expected = f"added mass and damping at {len(omega)} frequencies"
            raise FormatError(path, None, expected, f"at {len(table)}", "Is the file complete?")
        matrices[name] = np.array(list(table.values()))
    return matrices


def _matrix_name(text: str, structure: int) -> str | None:
    """Return the name of the structure's own matrix of which a line is the title, or None."""
    constant = re.search("FREQUENCY INDEPENDENT (DAMPING|ADDED MASS)", text)
    title = constant[0] if constant else text.partition(" FOR FORCE")[0]
    if title not in _MATRIX_TITLES:
        return None
    # The title of a coupling matrix has the number of another structure after a #.
    is_coupling = any(int(s) != structure for s in re.findall(r"#\s*(\d+)", text))
    return None if is_coupling else _MATRIX_TITLES[title]


def _page_text(lines: list[str], pages: Sequence[_ListingPage], kind: str) -> str:
    return "\n".join(line for p in pages if p.kind == kind for line in lines[p.first : p.last])


def _lis_buoyancy(
    path: str | Path, lines: list[str], pages: Sequence[_ListingPage]
) -> dict[str, np.ndarray]:
    """Return `buoyancy`, the stiffness (6, 6) on the page of hydrostatic properties, if any."""
    text = _page_text(lines, pages, "statics")
    rows = re.findall(r"(?:HEAVE|ROLL|PITCH) *\( *R?[XYZ]\) *=(.*)", text)[:3]
    if not rows:
        return {}
    values = _numbers_or_none(" ".join(rows)) or []
    if len(values) not in (9, 12):  # with or without the column of yaw
        raise FormatError(path, None, "three rows of TOTAL HYDROSTATIC STIFFNESS", " ".join(rows))
    stiffness = np.zeros((6, 6))
    # The rows are heave, roll and pitch, and the columns begin with heave.
    stiffness[2:5, 2 : 2 + len(values) // 3] = np.reshape(values, (3, -1))
    return {"buoyancy": stiffness}


def _lis_motions(
    path: str | Path,
    lines: list[str],
    pages: Sequence[_ListingPage],
    body: HydroBody,
    grid: tuple[np.ndarray, np.ndarray],
    water: dict[str, float],
) -> PrintedMotions | None:
    """Return the RAOs that AQWA printed and the mass matrix, to check the coefficients against.

    `grid` has the headings [deg] and frequencies [rad/s]. The result is None without readable RAOs.
    """
    try:
        raos = _lis_table(path, lines, pages, _RAOS, *grid)
    except FormatError:  # a resonance may overflow its column, which harms no coefficient
        return None
    if raos is None:
        return None

    # The listing has rotations in degrees, and phases that refer to the centre of gravity.
    heading = np.radians(grid[0])
    omega = grid[1]
    k = wave_number(path, omega, water["depth"], water["gravity"])
    raos = phase_to_origin(raos * np.repeat([1.0, np.pi / 180], 3), heading, k, body.position)

    mass = None
    text = _page_text(lines, pages, "inertia")
    total = re.search(rf"T O T A L\s+\d+\s+{_NUMBER}", text)
    inertia = re.search("INERTIA MATRIX" + 9 * rf"\s+{_NUMBER}", text)
    if total and inertia:
        unit = unit_of_mass(path, water["density"], water["gravity"])
        total_mass, *moments = [
            unit * number_at(path, None, word) for word in (total[1], *inertia.groups())
        ]
        mass = rigid_mass(total_mass, np.zeros(3), np.reshape(moments, (3, 3)))
    motion = body_motions([body])
    return PrintedMotions(omega=omega, heading=heading, raos=raos, motion=motion, mass=mass)


def _matrix(path: str | Path, lines: list[str], start: int, last: int) -> np.ndarray:
    """Return the first matrix (6, 6) between the line indices `start` and `last`.

    Its rows begin with the labels X to RZ. Any text may precede it, but only blank lines may lie
    between its rows.
    """
    rows: list[list[float]] = []
    for k in range(start, last):
        label, _, rest = lines[k].strip().partition(" ")
        values = _numbers_or_none(rest) if label == _LABELS[len(rows)] else None
        if values is None:
            if rows and lines[k].strip():
                raise FormatError(
                    path, k + 1, expected=f"row {_LABELS[len(rows)]} of a matrix", found=lines[k]
                )
            continue
        if len(values) != 6:
            raise FormatError(path, k + 1, expected=f"6 numbers of row {label}", found=lines[k])
        rows.append(values)
        if len(rows) == 6:
            return np.array(rows)
    raise FormatError(
        path,
        start + 1,
        expected="a matrix of 6 rows",
        found=f"{len(rows)} rows",
        hint="Is the file complete?",
    )


def _lis_force(
    path: str | Path,
    lines: list[str],
    pages: Sequence[_ListingPage],
    heading: np.ndarray,
    omega: np.ndarray,
) -> np.ndarray:
    """Return the excitation (headings, frequencies, 6), checked against its parts if given."""
    total = _lis_table(path, lines, pages, _TOTAL, heading, omega)
    if total is None:
        raise FormatError(
            path, expected=_TOTAL.capitalize(), found="none", hint="Is the file complete?"
        )
    incident, diffracted = (
        _lis_table(path, lines, pages, title, heading, omega) for title in _PARTS
    )
    if incident is not None and diffracted is not None:
        parts = [incident, diffracted]
        expected = "the sum of Froude-Krylov and diffraction forces"
        # The listing has only three digits of each force.
        return checked_sum(path, total, parts, tolerance=0.02, expected=expected)
    return total


def _lis_table(
    path: str | Path,
    lines: list[str],
    pages: Sequence[_ListingPage],
    title: str,
    heading: np.ndarray,
    omega: np.ndarray,
) -> np.ndarray | None:
    """Return the complex values (headings, frequencies, 6) of the tables with a title, if any.

    A row has period and frequency, and then amplitude and phase lag in six degrees of freedom.
    The first row of each heading has that heading as an additional third number.
    """
    rows, line_indices = [], []
    in_table = False
    for k in (k for p in pages if p.kind == "parameters" for k in range(p.first, p.last)):
        if "VARIATION" in lines[k]:
            in_table = lines[k].replace(" ", "").startswith(title.replace(" ", ""))
        elif in_table and (row := _numbers_or_none(lines[k])) and len(row) in (14, 15):
            rows.append(row)
            line_indices.append(k)
    if not rows:
        return None
    if len(rows) != len(heading) * len(omega):
        raise FormatError(
            path,
            line_indices[-1] + 1,
            expected=f"{len(heading)} x {len(omega)} rows of {title.lower()}",
            found=f"{len(rows)}",
            hint="Is the file complete?",
        )

    # Check the order of the rows, and take the headings out so that all rows have one length.
    for k, (row, line) in enumerate(zip(rows, line_indices, strict=True)):
        m, n = divmod(k, len(omega))  # the indices of heading and frequency
        # The tolerances allow for rounding to two decimals in degrees and three in rad/s.
        wrong_heading = len(row) == 15 and abs(row.pop(2) - heading[m]) > 0.006
        if wrong_heading or abs(row[1] - omega[n]) > 6e-4:
            wrong_row = f"heading or frequency of {lines[line].strip()[:30]}"
            raise FormatError(
                path,
                line + 1,
                expected=f"heading {heading[m]:g} deg, frequency {omega[n]:g} rad/s",
                found=wrong_row,
            )

    table = np.array(rows)
    amplitude = table[:, 2::2]
    lag = table[:, 3::2]
    force = from_lags(path, amplitude, lag, np.array(line_indices) + 1)
    return force.reshape(len(heading), len(omega), 6)


def _numbers_or_none(text: str) -> list[float] | None:
    """Return the numbers of a line, None when it holds anything else."""
    try:
        return numbers(mark_missing(text))
    except ValueError:
        return None


def _is_lis(path: Path, head: bytes) -> bool:
    text = head_text(head)
    return "DECK" in text and ("AQWA" in text.upper() or "H Y D R O D Y N A M I C" in text)


AQWA_LIS = Format(
    name="AQWA listing (.LIS)",
    recognises=_is_lis,
    read=read_aqwa_lis,
    describe=describe_hydro,
    problems=hydro_problems,
)
