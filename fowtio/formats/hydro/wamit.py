"""WAMIT result files .1, .2, .3, .4 and .hst.

Non-dimensional by density, gravity and a length, e^{+iωt}.

Source of the format: WAMIT User Manual v7, chapters 3 to 5. The first column is the period unless
the run was told otherwise (IPEROUT); periods of 0 and -1 stand for infinite and zero frequency
whatever the first column is (section 4.2).
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio.atomic import atomic_folder, write_file
from fowtio.errors import FormatError
from fowtio.formats.format import Format, SeveralBodies, head_lines, how_to_give, span
from fowtio.formats.hydro.common import (
    WEIGHT_SUBTRACTED,
    WEIGHT_UNKNOWN,
    BodyChoice,
    CoefficientFields,
    Weight,
    choose_bodies,
    coefficient_table,
    coefficients,
    describe_hydro,
    finite,
    hydro_problems,
    mark_missing,
    per_body,
    weights_per_body,
)
from fowtio.formats.text import find_file, once_per_file, read_lines
from fowtio_model.conventions import PLATFORM_DOFS, STANDARD_GRAVITY, turn_about_z, weight_stiffness
from fowtio_model.hydro.bodies import HydroBody, body_motions
from fowtio_model.hydro.coefficients import HydroCoefficients, Note, tabulated
from fowtio_model.hydro.contents import PrintedMotions
from fowtio_model.hydro.repair import magnitude

SUFFIXES = (".1", ".2", ".3", ".hst")
FREQUENCIES = ("period", "omega", "hertz", "wavenumber", "deep_wavenumber", "wavelength")
_HAMS_STEMS = {".1": "AmssDamp", ".3": "ExcForce", ".hst": "Hydrostat"}
_STRICTER = (
    "HydroDyn ignores further columns, and may stop reading at a faulty row without a message;"
    " fowtio refuses this"
)
_NUMERIC = re.compile(r"[-+]?\.?\d")  # the start of a number
_MAX_BODIES = 100  # a larger mode number is corrupt
_ROTATIONS = np.array([0, 0, 0, 1, 1, 1])


@dataclass(frozen=True, eq=False, kw_only=True)
class WamitRadiation:
    """Added mass and damping of a .1 file, non-dimensional.

    Attributes
    ----------
    period : (n,) array
        [s]; 0 for infinite, -1 for zero frequency.
    added_mass, damping : (n, 6 k, 6 k) array
        Of k bodies; NaN where a value is missing.
    """

    period: np.ndarray
    added_mass: np.ndarray
    damping: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class WamitExcitation:
    """Exciting forces of a .2 or .3 file, non-dimensional.

    Attributes
    ----------
    period : (n,) array
        [s]
    heading : (m,) array
        [deg]
    force : (m, n, 6 k) array
        Complex; NaN where a value is missing.
    """

    period: np.ndarray
    heading: np.ndarray
    force: np.ndarray


def wamit_stem(path: str | Path) -> Path:
    """Return the path of a set of WAMIT files without the suffix of any of them."""
    path = Path(path)
    return path.with_suffix("") if path.suffix.lower() in SUFFIXES else path


@once_per_file
def read_wamit_radiation(path: str | Path, *, body: BodyChoice = None) -> WamitRadiation:
    """Return added mass and damping of a .1 file with rows in any order, or raise FormatError."""
    return radiation_of(path, *wamit_table(path, (4, 5), "a .1 row: period, i, j, A, B"), body)


def radiation_of(
    path: str | Path, table: np.ndarray, lines: np.ndarray, body: BodyChoice
) -> WamitRadiation:
    """Return added mass A and damping B from a `table` whose rows are (period, i, j, A_ij, B_ij).

    `lines` are the line numbers of the rows. An entry that is absent at all periods equals its
    transpose, or is zero. An entry that is absent at some periods is NaN there, unless it is
    negligible at most other periods, because programs omit small values.
    """
    table, lines, size = choose_modes(path, table, lines, columns=(1, 2), body=body)
    period, period_index = np.unique(table[:, 0], return_inverse=True)
    i, j = table[:, 1:3].T.astype(int) - 1
    index = period_index, i, j
    is_given = _given(path, (len(period), size, size), index, lines)

    # Only the limits of zero and infinite frequency may come without damping.
    damping = table[:, 4] if table.shape[1] > 4 else np.full(len(table), np.nan)
    lacking = np.isnan(damping) & (table[:, 0] > 0)
    if np.any(lacking):
        raise FormatError(
            path, lines[lacking.argmax()], "5 columns at a finite period", "4 columns"
        )
    matrices = np.zeros((2, *is_given.shape))  # A and B, each (periods, modes, modes)
    matrices[0][index] = finite(table[:, 3])
    matrices[1][index] = finite(np.nan_to_num(damping))

    matrices[:, ~is_given & _significant_entries(matrices[0], is_given)] = np.nan
    added_mass, radiation_damping = _fill_symmetric(matrices, seen=is_given.sum(axis=0))
    return WamitRadiation(period=period, added_mass=added_mass, damping=radiation_damping)


def _significant_entries(added_mass: np.ndarray, is_given: np.ndarray) -> np.ndarray:
    """Return the mask (modes, modes) of the entries of the added mass that are not negligible.

    These have |A_ij| > 0.001 sqrt(A_ii A_jj) at half or more of the periods at which the file gives
    them. Both arguments are (periods, modes, modes).
    """
    mass = np.abs(np.nan_to_num(added_mass))
    diagonal = np.einsum("nii->ni", mass)  # (periods, modes)
    # `magnitude` is the largest value over the periods, without single spikes.
    root_diagonal = np.sqrt(magnitude(diagonal))
    is_large = mass > 1e-3 * np.outer(root_diagonal, root_diagonal)
    return is_large.any(axis=0) & (is_large.sum(axis=0) >= 0.5 * is_given.sum(axis=0))


def _given(
    path: str | Path, shape: tuple[int, ...], index: tuple[np.ndarray, ...], lines: np.ndarray
) -> np.ndarray:
    """Return the mask of the entries that rows give, or raise FormatError for a repeated one.

    `index` holds, for each axis of an array of this `shape`, the index of every row of the file.
    `lines` are the line numbers of the rows.
    """
    count = np.zeros(shape, dtype=int)
    np.add.at(count, index, 1)
    if count.max() > 1:
        line = lines[count[index] > 1][-1]
        raise FormatError(path, line, "each element once per period", "this one twice")
    return count > 0


@once_per_file
def read_wamit_excitation(path: str | Path, *, body: BodyChoice = None) -> WamitExcitation:
    """Return the exciting forces of a .3 (diffraction) or .2 (Haskind) file with rows in any order.

    Raises
    ------
    FormatError
        A row is repeated, or modulus and phase contradict the complex number.
    """
    row_text = "a .3 row: period, heading, i, modulus, phase, real, imaginary"
    table, lines = wamit_table(path, (7,), row_text)
    mode = table[:, 2]
    is_moment = ((mode - 1) % 6 // 3).astype(int)  # 1 for the modes 4 to 6 of each body
    check_polar(path, finite(table[:, -4:]), is_moment, lines)
    return excitation_of(path, table, lines, body)


def excitation_of(
    path: str | Path, table: np.ndarray, lines: np.ndarray, body: BodyChoice
) -> WamitExcitation:
    """Return the forces of rows with period, heading, mode, ..., real and imaginary part.

    `lines` are the line numbers of the rows. A mode that is absent at all periods of a heading is
    zero. If it is absent only at some periods, it is NaN there.
    """
    table, lines, size = choose_modes(path, table, lines, columns=(2,), body=body)
    period, period_index = np.unique(table[:, 0], return_inverse=True)
    heading, heading_index = np.unique(table[:, 1], return_inverse=True)
    index = heading_index, period_index, table[:, 2].astype(int) - 1
    is_given = _given(path, (len(heading), len(period), size), index, lines)
    force = np.where(~is_given & is_given.any(axis=1, keepdims=True), np.nan, 0j)
    force[index] = finite(table[:, -2] + 1j * table[:, -1])
    return WamitExcitation(period=period, heading=heading, force=force)


@once_per_file
def read_wamit_hydrostatics(path: str | Path, *, body: BodyChoice = None) -> np.ndarray:
    """Return the non-dimensional stiffness (6 k, 6 k) of a .hst file, or raise FormatError.

    The file has all entries of each body, or one triangle.
    """
    table, lines = wamit_table(path, (3,), "a .hst row: i, j, C", gaps=False)
    table, lines, size = choose_modes(path, table, lines, columns=(0, 1), body=body)
    between_bodies = np.kron(np.eye(size // 6), np.ones((6, 6))) == 0
    i, j = (table[:, k].astype(int) - 1 for k in (0, 1))
    is_given = np.zeros((size, size), dtype=int)
    is_given[i, j] = 1
    stiffness = np.zeros((size, size))
    stiffness[i, j] = table[:, 2]

    # A row differs from the matrix if another row has overwritten it with another value.
    repeated = np.flatnonzero(stiffness[i, j] != table[:, 2])
    if len(repeated) or not np.all(is_given | is_given.T | between_bodies):
        fault = "an element with two values" if len(repeated) else f"{is_given.sum()} elements"
        line = lines[repeated[0]] if len(repeated) else None
        expected = "36 elements, each once, or one triangle"
        raise FormatError(path, line, expected, fault, "Is the file complete?")
    return _fill_symmetric(stiffness, is_given)


def read_wamit(
    path: str | Path,
    *,
    length: float = 1.0,
    density: float = 1025.0,
    gravity: float = STANDARD_GRAVITY,
    depth: float = np.inf,
    frequency: str = "period",
    body: BodyChoice = None,
    point: ArrayLike | None = None,
    rotation: ArrayLike | None = None,
    volume: ArrayLike | None = None,
    weight: Weight | None = None,
    repair: bool = True,
) -> HydroCoefficients:
    """Return the coefficients of a set of WAMIT files, given one of them or their common stem.

    The .1 file is required; .3 (or .2) and .hst are optional. See `read_hydro` for the options.
    """
    files = {suffix: companion_file(path, suffix) for suffix in SUFFIXES}
    path = files[".1"]
    to_period = partial(
        as_period, path, frequency=frequency, length=length, depth=depth, gravity=gravity
    )
    radiation = read_wamit_radiation(path, body=body)
    radiation = replace(radiation, period=to_period(radiation.period))
    fields = dimensional_radiation(path, radiation, length, density)
    _check_limits(path, fields)
    body_count = radiation.added_mass.shape[-1] // 6
    bodies = _bodies(path, body_count, point, rotation, volume)

    # Forces from the diffraction potential (.3) are preferred to those of Haskind's relation (.2).
    if force_file := next((files[s] for s in (".3", ".2") if files[s].is_file()), None):
        data = read_wamit_excitation(force_file, body=body)
        data = replace(data, period=to_period(data.period))
        fields |= dimensional_excitation(
            force_file, data, fields["omega"], length, density * gravity
        )

    if files[".hst"].is_file():
        stiffness = read_wamit_hydrostatics(files[".hst"], body=body)
        stiffness = density * gravity * length_powers(length, 2, len(stiffness)) * stiffness
        # WAMIT's stiffness includes the weight of each body, in the axes of that body.
        weights = weights_per_body(path, weight, body_count) if weight else []
        for k, (mass, centre) in enumerate(weights):
            dofs = slice(6 * k, 6 * k + 6)
            arm = (centre - bodies[k].position) @ turn_about_z(bodies[k].rotation)[:3, :3]
            stiffness[dofs, dofs] -= weight_stiffness(mass, arm, gravity)
        fields["hydrostatic_stiffness"] = stiffness
        fields["contents"] = WEIGHT_SUBTRACTED if weight else WEIGHT_UNKNOWN

    lacks_points = body_count > 1 and point is None
    fields["notes"] = [*fields.get("notes", ()), *_doubts(fields, frequency, lacks_points)]
    fields |= {"density": density, "gravity": gravity, "depth": depth}
    return coefficients(path, bodies, repair=repair, **fields)


def read_wamit_motions(
    path: str | Path,
    *,
    length: float = 1.0,
    gravity: float = STANDARD_GRAVITY,
    depth: float = np.inf,
    frequency: str = "period",
    body: BodyChoice = None,
    point: ArrayLike | None = None,
    rotation: ArrayLike | None = None,
) -> PrintedMotions:
    """Return the RAOs of one body in a .4 file; see `read_hydro` for options and errors."""
    table = read_wamit_excitation(path, body=body)  # the layout is that of a .3 file
    if table.force.shape[-1] > 6:
        raise FormatError(path, None, "the RAOs of one body", "several", "Choose one body")
    table = replace(table, period=as_period(path, table.period, frequency, length, depth, gravity))
    (hydro_body,) = _bodies(path, count=1, point=point, rotation=rotation, volume=None)
    return printed_motions(table, hydro_body, length)


def printed_motions(table: WamitExcitation, body: HydroBody, length: float) -> PrintedMotions:
    """Return dimensional RAOs. WAMIT multiplies rotations by its length scale [m]."""
    # RAOs are read like exciting forces, so `table.force` (headings, periods, 6) holds motions.
    # Periods of 0 and -1 stand for infinite and zero frequency.
    waves = table.period > 0
    return PrintedMotions(
        omega=2 * np.pi / table.period[waves],
        heading=np.radians(table.heading),
        raos=table.force[:, waves] / float(length) ** _ROTATIONS,
        motion=body_motions([body]),
    )


def _bodies(
    path: str | Path,
    count: int,
    point: ArrayLike | None,
    rotation: ArrayLike | None,
    volume: ArrayLike | None,
) -> list[HydroBody]:
    """Return `count` bodies with the user's reference points, rotations about z and volumes.

    WAMIT's coefficient files do not state these. `per_body` splits an option among the bodies.
    """
    rows = zip(
        per_body(path, "a point", np.zeros(3 * count) if point is None else point, count, 3),
        per_body(path, "a rotation", rotation, count),
        per_body(path, "a volume", volume, count),
        strict=True,
    )
    return [HydroBody(position=p, rotation=r or 0.0, volume=v) for p, r, v in rows]


def length_powers(length: float, power: int, size: int = 6) -> np.ndarray:
    """Return the factors (size, size) of a matrix whose translations scale with a power of ULEN."""
    rotations = np.resize(_ROTATIONS, size)
    return float(length) ** (power + rotations[:, None] + rotations)


def _doubts(fields: CoefficientFields, frequency: str, lacks_points: bool) -> list[Note]:
    """Return notes on assumed reference points, absent excitation and a misread first column.

    `fields` are those of `HydroCoefficients`, with the excitation as (headings, frequencies,
    modes). `frequency` is the assumed meaning of the file's first column, such as "period".
    """
    texts = []
    if lacks_points:
        texts.append(
            "the reference points of all bodies are taken at the origin "
            + how_to_give(point="HydroRefPoint")
        )
    if "excitation" in fields:
        # A mode from surge to pitch that radiates waves must be excited by waves in its plane.
        directions = [np.cos(fields["heading"]), np.sin(fields["heading"])]
        along_x, along_y = np.abs(directions).max(axis=1) > 0.1
        in_wave_plane = [along_x, along_y, True, along_y, along_x]
        radiates = np.einsum("nii->i", np.abs(fields["radiation_damping"]))[:5] > 0
        absent = radiates & in_wave_plane & ~fields["excitation"][..., :5].any(axis=(0, 1))
        texts += [f"there is no excitation in {PLATFORM_DOFS[k]}" for k in np.flatnonzero(absent)]

        # Only in long waves is the heave force large and in phase with the elevation.
        heave_at_lowest, heave_at_highest = fields["excitation"][0, [0, -1], 2]
        if heave_at_highest.real > max(3 * abs(heave_at_lowest), 10 * abs(heave_at_highest.imag)):
            texts.append(
                f"the first column is read as {frequency}, but the heave force at the highest "
                "frequency is that of long waves; HAMS often writes omega "
                + how_to_give(frequency="HydroFrequency")
            )
    return [Note(text) for text in texts]


def _check_limits(path: str | Path, fields: CoefficientFields) -> None:
    """Raise FormatError if the zero- and infinite-frequency added mass appear to be exchanged.

    They are compared with the lowest and the highest frequency in surge, sway and heave.
    """
    limits = fields["added_mass_zero"], fields["added_mass_infinite"]
    if any(limit is None for limit in limits):
        return

    def distance(ends: list[int]) -> float:
        """Return how far the two limits are from the added mass at two frequency indices."""
        diagonals = np.einsum("nii->ni", fields["added_mass"][ends] - limits)
        return np.linalg.norm(diagonals[:, :3], axis=1).sum()

    lowest, highest = 0, -1
    if distance([highest, lowest]) < 0.3 * distance([lowest, highest]):
        raise FormatError(
            path,
            expected="the zero-frequency added mass near that of the lowest frequency",
            found="it near that of the highest, and the infinite-frequency one near the lowest",
            hint="Either the rows of zero and infinite frequency are exchanged, or the first column"
            " has another meaning, as in many files of HAMS "
            + how_to_give(frequency="HydroFrequency"),
        )


def dimensional_radiation(
    path: str | Path, radiation: WamitRadiation, length: float, density: float
) -> CoefficientFields:
    """Return dimensional added mass and damping.

    Parameters
    ----------
    length : float
        WAMIT's ULEN [m].
    density : float
        Water density [kg/m³].

    Returns
    -------
    dict
        Fields omega, added_mass, radiation_damping, added_mass_zero and added_mass_infinite of
        HydroCoefficients.

    Raises
    ------
    FormatError
        The file has only the limits of zero and infinite frequency.
    """
    is_wave = radiation.period > 0  # -1 stands for zero frequency, and 0 for infinite frequency
    if not np.any(is_wave):
        raise FormatError(path, expected="added mass and damping at finite periods", found="none")
    omega = 2 * np.pi / radiation.period[is_wave]
    order = np.argsort(omega)
    # WAMIT divides A by ρ L^k and B by ρ L^k ω, where k is 3 plus the number of rotational indices.
    powers = length_powers(length, 3, radiation.added_mass.shape[-1])
    added, damping = density * powers * radiation.added_mass, density * powers * radiation.damping
    return {
        "omega": omega[order],
        "added_mass": added[is_wave][order],
        "radiation_damping": (damping[is_wave] * omega[:, None, None])[order],
        "added_mass_zero": _at(added, radiation.period < 0),
        "added_mass_infinite": _at(added, radiation.period == 0),
    }


def dimensional_excitation(
    path: str | Path, data: WamitExcitation, omega: np.ndarray, length: float, weight_density: float
) -> CoefficientFields:
    """Return dimensional exciting forces on the frequencies of the radiation.

    Parameters
    ----------
    omega : (n,) array
        Frequencies of the radiation [rad/s].
    length : float
        WAMIT's ULEN [m].
    weight_density : float
        Density times gravity [N/m³].

    Returns
    -------
    dict
        Fields heading, excitation and notes of HydroCoefficients.

    Raises
    ------
    FormatError
        The frequencies differ from those of the radiation, and are too few to interpolate or cover
        too short a range.
    """
    is_wave = data.period > 0  # the other rows are the limits of zero and infinite frequency
    force_omega = 2 * np.pi / data.period[is_wave]
    order = np.argsort(force_omega)
    force_omega = force_omega[order]
    # WAMIT divides forces by ρ g L² and moments by ρ g L³, as in the first row of a stiffness.
    scale = weight_density * length_powers(length, 2, data.force.shape[-1])[0]
    force = (data.force[:, is_wave] * scale)[:, order]

    notes = []
    if len(force_omega) != len(omega) or not np.allclose(force_omega, omega, rtol=1e-4):
        # The grids differ, so interpolate from the frequencies at which no value is missing.
        is_complete = ~np.isnan(force).any(axis=(0, 2))
        force = _interpolated(path, force_omega[is_complete], force[:, is_complete], omega)
        lost_by_subject = {
            "the excitation is missing and is": _lost(force_omega[is_complete], omega),
            "added mass and damping are missing and are": _lost(omega, force_omega),
        }
        for subject, lost in lost_by_subject.items():
            if len(lost):
                notes.append(Note(f"at {span(lost, 'rad/s')}, {subject} interpolated", lost[0]))
    return {"heading": np.radians(data.heading), "excitation": force, "notes": notes}


def _lost(own: np.ndarray, other: np.ndarray) -> np.ndarray:
    """Return the frequencies [rad/s] of the `other` file of a set that a file has lost.

    Files of two runs have lost none. They share few frequencies, or one grid is evenly coarser.
    """
    is_shared = np.isclose(other[:, None], own, rtol=1e-4).any(axis=1)
    lacking = other[~is_shared]
    strides = np.diff(np.flatnonzero(is_shared))
    is_subset = is_shared.sum() == len(own) > 1
    has_hole = is_subset and strides.max() > 2 * np.median(strides)
    return lacking if has_hole or len(lacking) < len(other) / 4 else lacking[:0]


def _interpolated(
    path: str | Path, force_omega: np.ndarray, force: np.ndarray, omega: np.ndarray
) -> np.ndarray:
    """Interpolate forces (headings, frequencies, modes) from `force_omega` to `omega` [rad/s].

    The end values hold outside the range. If one set of frequencies is a subset of the other with a
    shorter range, a file was probably cut short, and FormatError is raised.
    """
    few, many = sorted((force_omega, omega), key=len)
    is_subset = np.all(np.isclose(few[:, None], many, rtol=1e-4).any(axis=1))
    if len(force_omega) < 4 or (
        is_subset and (few[0] > 1.01 * many[0] or few[-1] < 0.99 * many[-1])
    ):
        expected = f"the {len(omega)} finite periods of the added mass ({Path(path).stem}.1)"
        periods = f"{len(force_omega)} periods, not the same"
        raise FormatError(path, None, expected, periods, "Are both files complete?")
    return scipy.interpolate.CubicSpline(force_omega, force, axis=1)(
        np.clip(omega, force_omega[0], force_omega[-1])
    )


def wamit_table(
    path: str | Path, widths: tuple[int, ...], what: str, *, gaps: bool = True
) -> tuple[np.ndarray, np.ndarray]:
    """Return the numbers of a WAMIT file without its heading line.

    Parameters
    ----------
    widths : tuple of int
        Allowed numbers of columns.
    gaps : bool
        Whether NaN, Infinity and overflow asterisks are accepted as missing values.
    what : str
        What a row holds, for messages.

    Returns
    -------
    table : (rows, columns) array
        Rows that are shorter than the longest end in NaN.
    lines : (rows,) array of int
        Line numbers.

    Raises
    ------
    FormatError
        The file has no rows, or a row has text or a wrong number of columns.
    """
    lines = read_lines(path)
    first_line = mark_missing(_without_comment(lines[0], min(widths))).split("!")[0]
    has_heading = any(c.isalpha() and c not in "EeDd" for c in first_line)  # E and D are exponents
    start = 1 if has_heading else 0
    try:
        return coefficient_table(path, lines[start:], start + 1, widths, what, gaps=gaps)
    except FormatError:  # comments are rare, and looking for them is slow
        rows = [_without_comment(line, min(widths)) for line in lines[start:]]
    try:
        return coefficient_table(path, rows, start + 1, widths, what, gaps=gaps)
    except FormatError as error:
        if error.line is None:
            raise
        hint = ". ".join(filter(None, (error.hint, _STRICTER)))
        raise FormatError(path, error.line, error.expected, error.found, hint) from None


def _without_comment(line: str, width: int) -> str:
    """Return a row without the text behind its `width` or more numbers, which Fortran ignores."""
    words = line.replace(",", " ").split()
    is_text = [not _NUMERIC.match(mark_missing(word).strip()) for word in words]
    first_text = is_text.index(True) if any(is_text) else 0
    return " ".join(words[:first_text]) if first_text >= width else line


def as_period(
    path: str | Path,
    column: np.ndarray,
    frequency: str,
    length: float = 1.0,
    depth: float = np.inf,
    gravity: float = STANDARD_GRAVITY,
) -> np.ndarray:
    """Return the first column of a file as periods [s]; the codes 0 and -1 are unchanged.

    `frequency` is one of FREQUENCIES, or FormatError is raised. Wavenumbers and wavelengths are
    non-dimensional by the length scale.
    """
    if frequency not in FREQUENCIES:
        raise FormatError(
            path, None, f"a frequency convention: {', '.join(FREQUENCIES)}", frequency
        )
    value = np.where(column > 0, column, 1.0)
    if frequency == "period":
        period = value
    elif frequency == "hertz":
        period = 1 / value
    elif frequency == "omega":
        period = 2 * np.pi / value
    else:  # by the dispersion relation, ω² = g k tanh(k h)
        k = (2 * np.pi / value if frequency == "wavelength" else value) / length
        depth_factor = 1.0 if frequency == "deep_wavenumber" else np.tanh(k * depth)
        period = 2 * np.pi / np.sqrt(gravity * k * depth_factor)
    return np.where(column > 0, period, column)


def choose_modes(
    path: str | Path,
    table: np.ndarray,
    lines: np.ndarray,
    columns: tuple[int, ...],
    body: BodyChoice,
) -> tuple[np.ndarray, np.ndarray, int]:
    """Return the rows of the chosen bodies, their line numbers, and their number of modes.

    `columns` are the columns of the table that hold mode numbers. These are renumbered: the first
    chosen body has the modes 1 to 6, the second 7 to 12, and so on.

    Raises
    ------
    FormatError
        A mode number is invalid, the chosen body is absent, or none of several is chosen.
    """
    modes = table[:, columns]
    wrong = np.any((modes < 1) | (modes > 6 * _MAX_BODIES) | (modes != np.round(modes)), axis=1)
    if np.any(wrong):
        k = int(np.argmax(wrong))
        raise FormatError(
            path,
            lines[k],
            expected="a mode number from 1",
            found=" and ".join(f"{m:g}" for m in modes[k]),
        )

    body_index, dof = np.divmod(modes.astype(int) - 1, 6)
    names = [str(n + 1) for n in range(body_index.max() + 1)]
    if body is None and len(names) > 1:
        k = int(np.argmax(body_index.any(axis=1)))
        raise SeveralBodies(
            path, names, lines[k], f"mode {modes[k].max():g}", "body (modes 1 to 6)"
        )
    chosen = choose_bodies(path, body, names)
    is_chosen = np.isin(body_index, chosen).all(axis=1)
    if not np.any(is_chosen):
        present_bodies = ", ".join(names[n] for n in np.unique(body_index))
        raise FormatError(
            path, None, f"modes of body {body}", f"modes of body {present_bodies} only"
        )

    table = table[is_chosen]
    new_body_index = (body_index[is_chosen, :, None] == chosen).argmax(axis=-1)
    table[:, columns] = 6 * new_body_index + dof[is_chosen] + 1
    return table, lines[is_chosen], 6 * len(chosen)


def check_polar(
    path: str | Path, columns: np.ndarray, group: np.ndarray, lines: np.ndarray
) -> None:
    """Raise FormatError if modulus and phase contradict the real and imaginary part.

    The tolerance is 1 % of the modulus, for files of three digits, plus 1e-6 of the largest modulus
    in the same group, because the phase that WAMIT prints for numerical noise is inconsistent.

    Parameters
    ----------
    columns : (rows, 4) array
        Modulus, phase [deg], real part, imaginary part.
    group : (rows,) array of int
        0 for forces, 1 for moments.
    lines : (rows,) array of int
        Line numbers, for the message.
    """
    modulus, phase, real, imaginary = columns.T
    maxima = [np.nanmax(np.abs(modulus[group == g]), initial=0.0) for g in range(group.max() + 1)]
    largest_in_group = np.array(maxima)[group]
    difference = np.abs(modulus * np.exp(1j * np.radians(phase)) - real - 1j * imaginary)
    wrong = difference > 1e-2 * np.abs(modulus) + 1e-6 * largest_in_group
    if np.any(wrong):
        k = int(np.argmax(wrong))
        polar = modulus[k] * np.exp(1j * np.radians(phase[k]))
        raise FormatError(
            path,
            lines[k],
            expected="modulus and phase equal to real and imaginary part",
            found=f"{polar.real:g}, {polar.imag:g} against {real[k]:g}, {imaginary[k]:g}",
            hint="One of the numbers is corrupt",
        )


def _fill_symmetric(values: np.ndarray, seen: np.ndarray) -> np.ndarray:
    """Return the matrices with an element that only its mirror gives set equal to the mirror."""
    missing = (seen == 0) & (np.swapaxes(seen, -1, -2) > 0)
    return np.where(missing, np.swapaxes(values, -1, -2), values)


def _at(values: np.ndarray, mask: np.ndarray) -> np.ndarray | None:
    return values[mask][0] if np.any(mask) else None


def companion_file(path: str | Path, suffix: str) -> Path:
    """Return another file of the same run, such as hull.3 for hull.1 or hull; it may not exist.

    HAMS gives each file of its set another stem.
    """
    stem = wamit_stem(path)
    member = find_file(stem.parent, stem.name + suffix)
    if member is None and stem.name in _HAMS_STEMS.values() and suffix in _HAMS_STEMS:
        member = find_file(stem.parent, _HAMS_STEMS[suffix] + suffix)
    return member or stem.with_name(stem.name + suffix)


def write_wamit(hydro: HydroCoefficients, stem: str | Path, *, length: float = 1.0) -> list[Path]:
    """Write coefficients as WAMIT files .1 and, where present, .3 and .hst.

    The first column is the period, with -1 and 0 for the zero- and infinite-frequency added mass.
    All 36 elements are written, with seven digits. No weight is added to the .hst file.

    Parameters
    ----------
    stem : path
        Path without suffix, as HydroDyn's PotFile.
    length : float
        WAMIT's ULEN [m].
    """
    stem, hydro = Path(stem), tabulated(hydro)
    files = {".1": _radiation_rows(hydro, length)}
    if hydro.excitation is not None:
        files[".3"] = _excitation_rows(hydro, length)
    if hydro.hydrostatic_stiffness is not None:
        powers = hydro.density * hydro.gravity * length_powers(length, 2)
        files[".hst"] = _matrix_rows(hydro.hydrostatic_stiffness / powers)
    paths = [stem.with_name(stem.name + suffix) for suffix in files]
    with atomic_folder(stem.parent) as folder:
        for path, rows in zip(paths, files.values(), strict=True):
            write_file(folder / path.name, "\n".join(rows) + "\n")
    return paths


def _radiation_rows(hydro: HydroCoefficients, length: float) -> list[str]:
    """Return the lines of a .1 file for ULEN = `length` [m]: period, i, j, A and B."""
    scale = hydro.density * length_powers(length, 3)
    rows = []
    for period, matrix in ((-1.0, hydro.added_mass_zero), (0.0, hydro.added_mass_infinite)):
        if matrix is not None:
            rows += [f" {period:13.6E}{row}" for row in _matrix_rows(matrix / scale)]
    added = hydro.added_mass / scale
    damping = hydro.radiation_damping / scale / hydro.omega[:, None, None]
    for period, a, b in zip(2 * np.pi / hydro.omega, added, damping, strict=True):
        pairs = zip(_matrix_rows(a), b.ravel(), strict=True)
        rows += [f" {period:13.6E}{row} {value:13.6E}" for row, value in pairs]
    return rows


def _excitation_rows(hydro: HydroCoefficients, length: float) -> list[str]:
    """Return the lines of a .3 file for ULEN = `length` [m].

    Forces are divided by ρ g L² and moments by ρ g L³.
    """
    assert hydro.heading is not None
    force = hydro.excitation / (hydro.density * hydro.gravity * length ** (2.0 + _ROTATIONS))
    return polar_rows(2 * np.pi / hydro.omega, np.degrees(hydro.heading), force)


def polar_rows(periods: np.ndarray, headings: np.ndarray, values: np.ndarray) -> list[str]:
    """Return the lines of a .3 or .4 file with non-dimensional values (headings, periods, 6).

    A line has period [s], heading [deg], mode, modulus, phase, real part and imaginary part.
    """
    modulus, phase = np.abs(values), np.degrees(np.angle(values))
    rows = []
    for n, period in enumerate(periods):
        for m, heading in enumerate(headings):
            rows += [
                f" {period:13.6E} {heading:13.6E} {mode + 1:5d} {modulus[m, n, mode]:13.6E}"
                f" {phase[m, n, mode]:13.6E} {values[m, n, mode].real:13.6E}"
                f" {values[m, n, mode].imag:13.6E}"
                for mode in range(6)
            ]
    return rows


def _matrix_rows(matrix: np.ndarray) -> list[str]:
    """Return the rows 'i j value' of a 6 x 6 matrix."""
    return [f" {i + 1:5d} {j + 1:5d} {matrix[i, j]:13.6E}" for i in range(6) for j in range(6)]


def _describe_radiation(data: WamitRadiation) -> list[tuple[str, str]]:
    finite = data.period[data.period > 0]
    limits = [
        name
        for name, mask in (("zero", data.period < 0), ("infinite", data.period == 0))
        if np.any(mask)
    ]
    return [
        ("periods", f"{len(finite)}, {span(finite, 's')}" if len(finite) else "none"),
        ("limits", " and ".join(limits) or "none"),
        ("convention", "non-dimensional (density, ULEN, omega)"),
    ]


def _describe_excitation(data: WamitExcitation) -> list[tuple[str, str]]:
    return [
        ("periods", f"{len(data.period)}, {span(data.period, 's')}"),
        ("headings", f"{len(data.heading)}, {span(data.heading, 'deg')}"),
        (
            "convention",
            "non-dimensional (density, gravity, ULEN), e^{+i omega t}, crest at the origin",
        ),
    ]


def _describe_motions(data: PrintedMotions) -> list[tuple[str, str]]:
    return [
        ("periods", f"{len(data.omega)}, {span(2 * np.pi / data.omega, 's')}"),
        ("headings", f"{len(data.heading)}, {span(np.degrees(data.heading), 'deg')}"),
        ("convention", "per wave amplitude, at the body's origin; rotations in rad times ULEN"),
    ]


def _describe_hydrostatics(data: np.ndarray) -> list[tuple[str, str]]:
    """Return (label, text) rows that summarise the stiffness matrix of a .hst file."""
    return [
        ("heave, roll, pitch", ", ".join(f"{data[k, k]:.5g}" for k in (2, 3, 4))),
        (
            "convention",
            (
                "non-dimensional (density, gravity, ULEN); includes the weight unless the centre"
                " of gravity of the run was at the origin"
            ),
        ),
    ]


def _numeric_head(head: bytes, widths: tuple[int, ...], integers: tuple[int, ...]) -> bool:
    """Return whether the second line of a file is a row of numbers.

    `head` holds the first bytes of the file, and `widths` the allowed numbers of columns. The first
    line is skipped because it may be a heading.

    Parameters
    ----------
    integers : tuple of int
        Columns that must hold whole numbers.
    """
    lines = [line.split() for line in head_lines(head)[1:3] if line.strip()]
    row = lines[0] if lines else []
    return len(row) in widths and all(row[k].lstrip("-").isdigit() for k in integers)


def recogniser(
    *suffixes: str, widths: tuple[int, ...], integers: tuple[int, ...]
) -> Callable[[Path, bytes], bool]:
    """Return a `Format.recognises` for tables of some widths with integers in some columns."""
    return lambda path, head: (
        Path(path).suffix.lower() in suffixes and _numeric_head(head, widths, integers)
    )


WAMIT_RADIATION = Format(
    name="WAMIT .1 (added mass, radiation damping)",
    recognises=recogniser(".1", widths=(4, 5), integers=(1, 2)),
    read=read_wamit_radiation,
    describe=_describe_radiation,
)
WAMIT_EXCITATION = Format(
    name="WAMIT .2, .3 (exciting force)",
    recognises=recogniser(".2", ".3", widths=(7,), integers=(2,)),
    read=read_wamit_excitation,
    describe=_describe_excitation,
)
WAMIT_MOTIONS = Format(
    name="WAMIT .4 (RAOs)",
    recognises=recogniser(".4", widths=(7,), integers=(2,)),
    read=read_wamit_motions,
    describe=_describe_motions,
)
WAMIT_HYDROSTATICS = Format(
    name="WAMIT .hst (hydrostatic stiffness)",
    recognises=recogniser(".hst", widths=(3,), integers=(0, 1)),
    read=read_wamit_hydrostatics,
    describe=_describe_hydrostatics,
)
WAMIT_SET = Format(
    name="WAMIT set (.1, .3, .hst by their stem)",
    recognises=lambda path, head: (
        not Path(path).exists() and companion_file(f"{path}.1", ".1").is_file()
    ),
    read=read_wamit,
    describe=describe_hydro,
    problems=hydro_problems,
)
