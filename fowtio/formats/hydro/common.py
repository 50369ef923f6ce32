"""Shared by the readers of hydrodynamic coefficients.

Every reader ends in `coefficients`, which repairs the tables and refers them to the origin.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, TypedDict

import numpy as np
from numpy.typing import ArrayLike

from fowtio.errors import FormatError
from fowtio.formats.format import SeveralBodies, how_to_give, span
from fowtio.formats.text import number_table, numbers
from fowtio_model.conventions import PLATFORM_DOFS, move_matrix, weight_stiffness
from fowtio_model.environment.airy import wavenumber
from fowtio_model.hydro import repair as repairs
from fowtio_model.hydro.bodies import HydroBody, body_motions, rigid_body
from fowtio_model.hydro.checks import scaled
from fowtio_model.hydro.coefficients import HydroCoefficients, Note
from fowtio_model.hydro.contents import SPRINGS, WEIGHT, HydroContents
from fowtio_model.hydro.evidence import rao_errors
from fowtio_model.hydro.interpolation import wave_phase

LARGEST = 1e60  # beyond every coefficient; a larger number counts as missing
_NOT_FINITE = re.compile(r"[-+]?\b(?:nan|inf(?:inity)?)\b|\*{3,}", re.IGNORECASE)
FLOATS_FREELY = Note(
    "the file has no displaced volume; the body is assumed to displace its mass "
    + how_to_give(volume="HydroVolume")
)
WEIGHT_SUBTRACTED = HydroContents(stiffness="buoyancy alone, after subtracting the stated weight")
WEIGHT_ASSUMED = HydroContents(
    stiffness="the weight of the displaced mass is subtracted; the file does not tell whether the"
    " run had another mass",
    may_include=WEIGHT,
)
SPRINGS_UNKNOWN = HydroContents(
    stiffness=f"no weight; the file does not tell whether heave, roll and pitch include {SPRINGS}",
    may_include=SPRINGS,
)
WEIGHT_UNKNOWN = HydroContents(
    stiffness="the file does not tell whether the stiffness includes the weight", may_include=WEIGHT
)
_SAME_RAO = 0.05  # forces of three digits and phases in whole degrees explain about 1 %
BodyChoice = int | str | None
"""Number from 1, name, several of these separated by commas, or "all"; None for the only body."""
Weight = tuple[ArrayLike, ArrayLike]
"""The masses [kg] of the chosen bodies, and their centres of mass [m]."""


class CoefficientFields(TypedDict, total=False):
    """What a reader has found, with the names, shapes and units of `HydroCoefficients`."""

    omega: np.ndarray
    heading: np.ndarray
    added_mass: np.ndarray
    radiation_damping: np.ndarray
    added_mass_zero: np.ndarray | None
    added_mass_infinite: np.ndarray | None
    excitation: np.ndarray
    hydrostatic_stiffness: np.ndarray
    contents: HydroContents
    density: float
    gravity: float
    depth: float
    notes: Sequence[Note]


def mark_missing(line: str) -> str:
    """Replace NaN, Infinity and Fortran's overflow asterisks by a number above `LARGEST`."""
    return _NOT_FINITE.sub(" 1.0E+90 ", line)


def numbers_of(path: str | Path, k: int, text: str) -> list[float]:
    """Return the numbers of a part of the line with the index k, or raise FormatError."""
    try:
        return numbers(text)
    except ValueError as error:
        raise FormatError(path, k + 1, expected="numbers", found=text, hint=str(error)) from None


def coefficient_table(
    path: str | Path,
    lines: Sequence[str],
    first: int,
    widths: Sequence[int],
    row_text: str,
    *,
    gaps: bool = True,
) -> tuple[np.ndarray, np.ndarray]:
    """Return a table of coefficients (rows, columns) and the line number of each row.

    `first` is the line number of `lines[0]`, `widths` are the allowed numbers of columns, and
    `row_text` describes a row in messages. With `gaps`, NaN, Infinity and overflow asterisks are
    accepted as missing values; see `mark_missing`.

    Raises
    ------
    FormatError
        There is no row, or a line is bad.
    """
    try:
        table, line_numbers = number_table(path, lines, first, widths, row_text)
    except FormatError:
        if not gaps:
            raise
        marked = [mark_missing(line) for line in lines]
        table, line_numbers = number_table(path, marked, first, widths, row_text)
    if not len(table):
        raise FormatError(path, expected=row_text, found="no row")
    return table, line_numbers


def wave_number(path: str | Path, omega: np.ndarray, depth: float, gravity: float) -> np.ndarray:
    """Return the wavenumbers [rad/m] of linear waves at the frequencies `omega` [rad/s].

    FormatError is raised for the file `path` unless its depth [m] and gravity [m/s²] are positive.
    """
    if not (depth > 0 and gravity > 0):
        raise FormatError(
            path,
            expected="a positive water depth and gravity",
            found=f"{depth:g} m, {gravity:g} m/s2",
        )
    return wavenumber(omega, depth, gravity)


def phase_to_origin(
    force: np.ndarray, heading: np.ndarray, wavenumber: np.ndarray, point: np.ndarray
) -> np.ndarray:
    """Refer the phases of wave forces to a crest at the origin instead of one at `point` [m].

    `force` (headings, frequencies, 6) has the convention e^{+iωt}. `heading` [rad] and `wavenumber`
    [rad/m] belong to its first two axes.
    """
    return force * wave_phase(point, heading, wavenumber)[..., None]


def stiffness_about(
    stiffness: np.ndarray, centre: np.ndarray, point: np.ndarray, displaced_weight: float
) -> np.ndarray:
    """Transfer a buoyancy stiffness (6, 6) from the reference point `centre` to `point` [m].

    The buoyancy `displaced_weight` [N] gains a lever arm: about a lower point, the roll and pitch
    stiffness is larger by the buoyancy times the distance.
    """
    offset = np.subtract(point, centre)
    # A weight is passed in place of a mass, so the gravity is 1.
    return move_matrix(stiffness, offset) + weight_stiffness(displaced_weight, offset, gravity=1.0)


def without_weight(
    stiffness: np.ndarray, mass: float, centre: np.ndarray, point: np.ndarray, gravity: float
) -> np.ndarray:
    """Return a hydrostatic stiffness (6, 6) without the restoring moment of the body's weight.

    The `mass` [kg] lies at `centre` [m], and the stiffness refers to `point` [m].
    """
    return stiffness - weight_stiffness(mass, np.subtract(centre, point), gravity)


def choose_bodies(
    path: str | Path, wanted: BodyChoice, names: Sequence, what: str = "body"
) -> list[int]:
    """Return the indices of the bodies that are to be joined rigidly; see `choose_body`."""
    if not isinstance(wanted, str) or wanted in names:
        return [choose_body(path, wanted, names, what)]
    if wanted.lower() == "all":
        return list(range(len(names)))
    parts = [choose_body(path, part.strip(), names, what) for part in wanted.split(",")]
    return list(dict.fromkeys(parts))


def per_body(
    path: str | Path, name: str, values: ArrayLike | None, count: int, width: int = 1
) -> list[Any]:
    """Return the value of an option for each chosen body; None for each if it is not given.

    `values` must have `width` numbers for each of `count` bodies. `name` is used in the error.
    """
    if values is None:
        return [None] * count
    array = np.asarray(values, dtype=float).ravel()
    if len(array) != count * width or not np.all(np.isfinite(array)):
        expected = f"{name} for each chosen body, {count * width} numbers in all"
        raise FormatError(path, None, expected, " ".join(f"{v:g}" for v in array))
    return array.tolist() if width == 1 else list(array.reshape(count, width))


def weights_per_body(path: str | Path, weight: Weight | None, count: int) -> list[Any]:
    """Return mass and centre of mass of each chosen body; see `per_body`."""
    if weight is None:
        return [None] * count
    masses = per_body(path, "a mass", weight[0], count)
    return list(zip(masses, per_body(path, "a centre", weight[1], count, 3), strict=True))


def choose_body(path: str | Path, wanted: BodyChoice, names: Sequence, what: str = "body") -> int:
    """Return the index of the wanted body in a file of several.

    Parameters
    ----------
    wanted : str, int or None
        Name, number from 1, or None for the only one.
    what : str
        Word for a body in this format.

    Returns
    -------
    int
        From 0.

    Raises
    ------
    FormatError
        There is no such body, or several and none was chosen.
    """
    names = [str(name) for name in names]
    if wanted is None:
        if len(names) == 1:
            return 0
        raise SeveralBodies(path, names, what=what)
    if isinstance(wanted, str) and wanted in names:
        return names.index(wanted)
    if str(wanted).isdecimal() and 1 <= int(wanted) <= len(names):
        return int(wanted) - 1
    listing = ", ".join(
        f"{k + 1}: {name}" if name != str(k + 1) else name for k, name in enumerate(names)
    )
    raise FormatError(path, expected=f"{what} {wanted}", found=listing, hint="Choose one of these")


def describe_hydro(hydro: HydroCoefficients) -> list[tuple[str, str]]:
    """Return a summary of hydrodynamic coefficients.

    Returns
    -------
    list of (str, str)
        Label and text.
    """
    added_mass_limits = [("zero", hydro.added_mass_zero), ("infinite", hydro.added_mass_infinite)]
    limits = " and ".join(name for name, value in added_mass_limits if value is not None) or "none"
    frequencies = "none"
    if len(hydro.omega):
        frequencies = f"{len(hydro.omega)}, {span(hydro.omega[[0, -1]], 'rad/s')}"
    headings = "no excitation"
    if hydro.heading is not None:
        headings = f"{len(hydro.heading)}, {span(np.degrees(hydro.heading), 'deg')}"
    depth = "infinite" if np.isinf(hydro.depth) else f"{hydro.depth:g} m"
    stiffness = "none"
    if hydro.hydrostatic_stiffness is not None:
        heave, roll, pitch = np.diagonal(hydro.hydrostatic_stiffness)[2:5]
        stiffness = (
            f"heave {heave:.5g} N/m, roll {roll:.5g}, pitch {pitch:.5g} N m/rad, about the origin"
        )
    centre = hydro.centre_of_buoyancy
    return [
        ("frequencies", frequencies),
        ("limits of added mass", f"{limits} frequency" if limits != "none" else limits),
        ("headings", headings),
        ("water", f"{hydro.density:g} kg/m3, g {hydro.gravity:g} m/s2, depth {depth}"),
        ("hydrostatic stiffness", stiffness),
        *describe_contents(hydro),
        (
            "displaced volume",
            "not in the file" if hydro.volume is None else f"{hydro.volume:.6g} m3",
        ),
        *(
            []
            if centre is None
            else [("centre of buoyancy", "({:.5g}, {:.5g}, {:.5g}) m".format(*centre))]
        ),
        (
            "convention",
            (
                "SI, Re{X e^{+i omega t}}, crest at the origin, headings towards, counter-clockwise"
                " from +x"
            ),
        ),
    ]


def describe_contents(hydro: HydroCoefficients) -> list[tuple[str, str]]:
    """Return labels and texts on what the matrices contain, and on the RAOs of the file."""
    contents, rows = hydro.contents, []
    if hydro.hydrostatic_stiffness is not None:
        rows.append(("hydrostatics", contents.stiffness))
    for name, matrix in contents.additional.items():
        diagonal = " ".join(f"{value:.4g}" for value in np.diag(matrix))
        rows.append((f"additional {name}", f"in the run, with the diagonal {diagonal} (SI)"))
    if (errors := rao_errors(hydro)) is not None:
        rows.append(("printed RAOs", f"recomputed from the file within {100 * errors.max():.2g} %"))
    elif contents.motions:
        rows.append(("printed RAOs", "not recomputed, which needs the mass and forces of the run"))
    return rows


def additional_matrices(
    bodies: Sequence[HydroBody], matrices: Mapping[str, np.ndarray]
) -> dict[str, np.ndarray]:
    """Return those of the matrices (6 k, 6 k) of k bodies that are not zero, about the origin."""
    motion = body_motions(bodies)
    return {name: motion.T @ matrix @ motion for name, matrix in matrices.items() if matrix.any()}


def hydro_problems(hydro: HydroCoefficients) -> list[str]:
    """Return what is missing or doubtful in a set of coefficients."""
    missing = (
        (hydro.excitation, "no exciting forces"),
        (hydro.hydrostatic_stiffness, "no hydrostatic stiffness"),
        (
            hydro.added_mass_zero,
            "no zero-frequency added mass; that of the lowest frequency is held below it",
        ),
        (
            hydro.added_mass_infinite,
            "no infinite-frequency added mass; that of the highest frequency is taken",
        ),
    )
    problems = [note.text for note in hydro.notes]
    problems += [text for value, text in missing if value is None]
    if (errors := rao_errors(hydro)) is not None and errors.max() > _SAME_RAO:
        problems.append(
            f"the RAO in {PLATFORM_DOFS[errors.argmax()]} from the file's matrices differs from the"
            f" printed one by {100 * errors.max():.0f} %; the run may have had drag, moorings or"
            " matrices that were not read"
        )

    # The lowest damping of each motion is compared with its largest, so that noise is not reported.
    # `diagonal` is (frequencies, 6). `magnitude` sets a floor for a motion that radiates no waves.
    diagonal = np.diagonal(hydro.radiation_damping, axis1=1, axis2=2)
    fraction = diagonal.min(axis=0) / np.maximum(diagonal.max(axis=0), repairs.magnitude(diagonal))
    for mode in np.flatnonzero(fraction < -1e-3):
        count = int(np.sum(diagonal[:, mode] < 0))
        at = "1 frequency" if count == 1 else f"{count} frequencies"
        problems.append(
            f"the radiation damping in {PLATFORM_DOFS[mode]} is negative at {at}, "
            f"down to {100 * fraction[mode]:.2g} % of its largest at "
            f"{hydro.omega[diagonal[:, mode].argmin()]:.4g} rad/s"
        )

    for name, values in (
        ("added mass", hydro.added_mass),
        ("radiation damping", hydro.radiation_damping),
    ):
        problems += _asymmetry(name, values)
    return problems


def _asymmetry(name: str, values: np.ndarray) -> list[str]:
    """Return a text when matrices (n, 6, 6) are unsymmetric by more than 3 % of their diagonals."""
    error = np.abs(scaled(values) - scaled(values).swapaxes(1, 2)).max(axis=0)
    i, j = np.unravel_index(np.argmax(error), (6, 6))
    if error[i, j] < 0.03:
        return []
    return [
        f"the {name} is not symmetric: {PLATFORM_DOFS[i]}-{PLATFORM_DOFS[j]} by"
        f" {100 * error[i, j]:.2g} % of the diagonal"
    ]


def coefficients(
    path: str | Path,
    bodies: Sequence[HydroBody],
    *,
    repair: bool,
    notes: Sequence[Note] = (),
    **fields: Any,
) -> HydroCoefficients:
    """Turn the arrays that a reader has found into `HydroCoefficients` about the origin.

    Every reader ends here. Faulty values are repaired, and the `bodies` are joined rigidly. `notes`
    are the reader's own, to which those on the repairs are added.

    Parameters
    ----------
    repair : bool
        Whether unphysical values are replaced; missing ones always are.
    **fields
        Fields of HydroCoefficients, with six modes for each body. Frequencies and headings may be
        in any order.

    Raises
    ------
    FormatError
        The fields are inconsistent, or wrong at most frequencies.
    """
    fields = {name: value for name, value in fields.items() if value is not None}
    notes = [*notes, *_drop_unusable(bodies, fields)]
    try:
        notes += _repair(fields, repair)
        hydro = rigid_body(bodies, notes=tuple(dict.fromkeys(notes)), **fields)
    except ValueError as error:
        hint = "Is the file complete?"
        raise FormatError(path, None, "consistent coefficients", str(error), hint) from None
    # Radiation damping cannot be negative, so mostly negative values show a misread file.
    diagonal = np.einsum("nii->ni", hydro.radiation_damping)
    if np.mean(diagonal < 0) > 0.75:
        expected, actual = "a radiation damping that is not negative", "mostly negative values"
        hint = "Is the sign or the column order that of this format?"
        raise FormatError(path, None, expected, actual, hint)
    return hydro


def finite(values: ArrayLike) -> np.ndarray:
    """Return a copy with NaN for every value that is missing or not finite."""
    return np.where(np.abs(values) < LARGEST, values, np.nan)


def checked_sum(
    path: str | Path,
    total: np.ndarray,
    parts: Sequence[np.ndarray] | np.ndarray,
    tolerance: float,
    expected: str,
) -> np.ndarray:
    """Return the `total` excitation with NaN where it is not the sum of its two `parts`.

    The arrays are (headings, frequencies, modes). The tolerance is relative to the largest force or
    moment of a part. A difference at most frequencies raises FormatError with the text `expected`.
    """
    total, parts = finite(total), finite(parts)
    # The three forces of a body share one scale, and so do its three moments.
    largest_by_mode = np.nan_to_num(np.abs(parts)).max(axis=(0, 1, 2))
    size = largest_by_mode.reshape(-1, 3).max(axis=1)
    wrong = np.abs(parts.sum(axis=0) - total) > tolerance * np.repeat(size, 3)
    is_wrong_frequency = wrong.any(axis=(0, 2))
    if is_wrong_frequency.mean() >= 0.5:
        hint = "One of the three is corrupt or comes from another run"
        raise FormatError(path, None, expected, "other values at most frequencies", hint)
    return np.where(wrong, np.nan, total)


def _drop_unusable(bodies: Sequence[HydroBody], fields: dict[str, Any]) -> list[Note]:
    """Remove unusable added-mass limits and stiffness from `fields`, and return notes on them."""
    notes = []
    for limit in ("zero", "infinite"):
        gaps = np.isnan(finite(fields.get(f"added_mass_{limit}", 0.0)))
        if gaps.any():
            del fields[f"added_mass_{limit}"]
            text = f"the {limit}-frequency added mass has missing values and is left out"
            notes.append(Note(text, omega=np.inf))  # a repair that affects no wave
    lacks_volume = any(body.volume is None and np.any(body.position) for body in bodies)
    if lacks_volume and fields.pop("hydrostatic_stiffness", None) is not None:
        text = "the hydrostatic stiffness is left out: moving it to the origin needs the displaced"
        notes.append(Note(f"{text} volume {how_to_give(volume='HydroVolume')}"))
    return notes


def _repair(fields: dict[str, Any], outliers: bool) -> list[Note]:
    """Sort and repair added mass, damping and excitation in `fields`; return notes on repairs.

    Missing values are always replaced, and unphysical ones if `outliers` is true.
    """
    # Missing values become NaN. The depth is exempt, because it may be infinite.
    for name in fields.keys() - {"depth"}:
        fields[name] = finite(fields[name]) if np.ndim(fields[name]) else fields[name]
    order = np.argsort(fields["omega"])
    omega, mass = fields["omega"][order], fields["added_mass"][order]
    if not (len(omega) and np.all(np.diff(omega, prepend=0.0) > 0)):
        raise ValueError("frequencies that are repeated or not positive")

    # `Tables` is repaired in place. It has the frequency first, where `fields` has the heading.
    force = np.zeros((0, *mass.shape[:2]))  # no headings
    if "excitation" in fields:
        force = fields["excitation"][np.argsort(fields["heading"])]
    damping = fields["radiation_damping"][order]
    tables = repairs.Tables(omega, mass, damping, force.swapaxes(0, 1)[order])
    repairs.repair(tables, outliers=outliers)
    fields.update(
        omega=tables.omega, added_mass=tables.added_mass, radiation_damping=tables.damping
    )
    if "excitation" in fields:
        excitation = np.ascontiguousarray(tables.excitation.swapaxes(0, 1))
        fields.update(heading=np.sort(fields["heading"]), excitation=excitation)
    return tables.notes
