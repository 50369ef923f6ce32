"""Shared by the readers of hydrodynamic coefficients.

Tables, phase references, checks, a summary.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import SeveralBodies, span
from fowtio.formats.text import number_table
from model.conventions import PLATFORM_DOFS, move_matrix, weight_stiffness
from model.environment.airy import wavenumber
from model.hydro.coefficients import HydroCoefficients, move_coefficients

_LARGEST = 1e60  # beyond every coefficient


def coefficient_table(
    path: str | Path, lines: Sequence[str], first: int, widths: Sequence[int], row_text: str
) -> tuple[np.ndarray, np.ndarray]:
    """Return a table of coefficients; parameters and values as of `text.number_table`.

    Raises
    ------
    FormatError
        There is no row, a line is bad, or a number is beyond belief.
    """
    table, line_numbers = number_table(path, lines, first, widths, row_text)
    if not len(table):
        raise FormatError(path, expected=row_text, found="no row")
    return table, line_numbers


def _check_size(path, values: np.ndarray) -> None:
    """Raise FormatError for a number that no coefficient has; its exponent is corrupt."""
    beyond = np.abs(values) > _LARGEST
    if np.any(beyond):
        raise FormatError(
            path, expected=f"numbers below {_LARGEST:g}", found=f"{values[beyond][0]:g}"
        )


def wave_number(path, omega, depth: float, gravity: float) -> np.ndarray:
    """Return the wavenumber of linear waves in the water that a file describes.

    Parameters
    ----------
    omega : (n,) array
        [rad/s]
    depth : float
        [m]
    gravity : float
        [m/s²]

    Returns
    -------
    (n,) array
        [rad/m]

    Raises
    ------
    FormatError
        Depth or gravity is not positive.
    """
    if not (depth > 0 and gravity > 0):
        raise FormatError(
            path,
            expected="a positive water depth and gravity",
            found=f"{depth:g} m, {gravity:g} m/s2",
        )
    return wavenumber(omega, depth, gravity)


def phase_to_origin(force: np.ndarray, heading, wavenumber, point) -> np.ndarray:
    """Return forces that refer to a wave crest at a point, referred to a crest at the origin.

    Parameters
    ----------
    force : (m, n, 6) array
        Convention e^{+iωt}.
    heading : (m,) array
        [rad]
    wavenumber : (n,) array
        [rad/m]
    point : (2,) or (3,) array
        [m]

    Returns
    -------
    (m, n, 6) array
    """
    heading = np.asarray(heading)[:, None]
    path = np.cos(heading) * point[0] + np.sin(heading) * point[1]
    return force * np.exp(-1j * np.asarray(wavenumber) * path)[..., None]


def stiffness_about(stiffness, centre, point, displaced_weight: float) -> np.ndarray:
    """Return a buoyancy stiffness about another point.

    The displaced weight acts upwards through the body, so the moment about a point moves with the
    point: about a point below, the roll and pitch stiffness is larger by the weight times the
    distance.

    Parameters
    ----------
    stiffness : (6, 6) array
    centre, point : (3,) array
        Present and wanted reference point [m].
    displaced_weight : float
        [N]

    Returns
    -------
    (6, 6) array
    """
    offset = np.asarray(point, dtype=float) - np.asarray(centre, dtype=float)
    return move_matrix(stiffness, offset) + weight_stiffness(displaced_weight, offset, 1.0)


def without_weight(stiffness, mass: float, centre, point, gravity: float) -> np.ndarray:
    """Return a hydrostatic stiffness without the contribution of the weight.

    Parameters
    ----------
    stiffness : (6, 6) array
    mass : float
        [kg]
    centre, point : (3,) array
        Centre of the mass and reference point of the stiffness [m].
    gravity : float
        [m/s²]

    Returns
    -------
    (6, 6) array
    """
    return np.asarray(stiffness) - weight_stiffness(
        mass, np.asarray(centre, dtype=float) - np.asarray(point, dtype=float), gravity
    )


def _check_limits(path, added_mass: np.ndarray, zero, infinite) -> None:
    """Check that zero- and infinite-frequency added mass are not exchanged.

    added_mass (n, 6, 6) ascending in frequency; surge, sway and heave are compared with the ends of
    the data.
    """
    if zero is None or infinite is None or len(added_mass) < 2:
        return

    def distance(a, b):
        return np.linalg.norm(np.diagonal(a - b)[:3])

    low, high = added_mass[0], added_mass[-1]
    straight = distance(zero, low) + distance(infinite, high)
    crossed = distance(zero, high) + distance(infinite, low)
    if crossed < 0.3 * straight:
        raise FormatError(
            path,
            expected="the zero-frequency added mass near that of the lowest frequency",
            found="it near that of the highest, and the infinite-frequency one near the lowest",
            hint="The rows of zero and infinite frequency look exchanged",
        )


def check_damping(path, damping: np.ndarray, omega: np.ndarray) -> None:
    """Check that the radiation damping is not plainly negative.

    A few per cent of the largest value are allowed: irregular frequencies and coarse meshes give
    that.

    Parameters
    ----------
    damping : (n, 6, 6) array
    omega : (n,) array
        [rad/s]

    Raises
    ------
    FormatError
    """
    diagonal = np.diagonal(damping, axis1=1, axis2=2)
    wrong = diagonal < -0.2 * np.abs(diagonal).max(axis=0) - 1e-9 * np.abs(damping).max()
    if np.any(wrong):
        n, mode = np.argwhere(wrong)[0]
        raise FormatError(
            path,
            expected=f"a radiation damping in {PLATFORM_DOFS[mode]} that is not negative",
            found=f"{diagonal[n, mode]:.4g} at {omega[n]:.4g} rad/s",
            hint="Is the sign or the column order that of this format?",
        )


def _check_mirror(path, values: np.ndarray, omega: np.ndarray, what: str) -> None:
    """Check that no single element of matrices (n, 6, 6) disagrees with its mirror.

    Reciprocity makes added mass and damping symmetric. Data that are unsymmetric throughout pass:
    that is the run's fault, not the file's.
    """
    if len(values) < 3:
        return
    diagonal = np.abs(np.diagonal(values, axis1=1, axis2=2)).max(axis=0)
    scale = np.sqrt(np.outer(diagonal, diagonal)) + 1e-300
    error = np.abs(values - np.swapaxes(values, 1, 2)) / scale
    wrong = error > 0.3
    if np.any(wrong) and np.any(wrong := wrong & (np.median(error, axis=0) < 0.03)):
        n, i, j = np.argwhere(wrong)[0]
        raise FormatError(
            path,
            expected=(
                f"{what} {i + 1},{j + 1} and {j + 1},{i + 1} alike at {omega[n]:.4g} rad/s, as"
                " elsewhere"
            ),
            found=f"{values[n, i, j]:.4g} and {values[n, j, i]:.4g}",
            hint="One of the numbers is corrupt",
        )


def choose_body(path, wanted, names: Sequence, what: str = "body") -> int:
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
    if not isinstance(wanted, str) and 1 <= wanted <= len(names):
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
    have = [("zero", hydro.added_mass_zero), ("infinite", hydro.added_mass_infinite)]
    limits = " and ".join(name for name, value in have if value is not None) or "none"
    stiffness, centre = hydro.hydrostatic_stiffness, hydro.centre_of_buoyancy
    c = None if stiffness is None else np.diagonal(stiffness)
    return [
        (
            "frequencies",
            (
                f"{len(hydro.omega)}, {span(hydro.omega[[0, -1]], 'rad/s')}"
                if len(hydro.omega)
                else "none"
            ),
        ),
        ("limits of added mass", f"{limits} frequency" if limits != "none" else limits),
        (
            "headings",
            (
                "no excitation"
                if hydro.heading is None
                else f"{len(hydro.heading)}, {span(np.degrees(hydro.heading), 'deg')}"
            ),
        ),
        (
            "water",
            (
                f"{hydro.density:g} kg/m3, g {hydro.gravity:g} m/s2, depth"
                f" {'infinite' if np.isinf(hydro.depth) else f'{hydro.depth:g} m'}"
            ),
        ),
        (
            "hydrostatic stiffness",
            (
                "none"
                if c is None
                else (
                    f"heave {c[2]:.5g} N/m, roll {c[3]:.5g}, pitch {c[4]:.5g} N m/rad, of buoyancy"
                    " alone"
                )
            ),
        ),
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
    out = [text for value, text in missing if value is None]
    diagonal = np.diagonal(hydro.radiation_damping, axis1=1, axis2=2)
    fraction = diagonal.min(axis=0) / np.maximum(diagonal.max(axis=0), 1e-300)
    for mode in np.flatnonzero(fraction < -1e-3):
        count = int(np.sum(diagonal[:, mode] < 0))
        at = "1 frequency" if count == 1 else f"{count} frequencies"
        out.append(
            f"the radiation damping in {PLATFORM_DOFS[mode]} is negative at {at}, "
            f"down to {100 * fraction[mode]:.2g} % of its largest"
        )
    for name, values in (
        ("added mass", hydro.added_mass),
        ("radiation damping", hydro.radiation_damping),
    ):
        out += _asymmetry(name, values)
    return out


def _asymmetry(name: str, values: np.ndarray) -> list[str]:
    """Return a text when matrices (n, 6, 6) are unsymmetric by more than 3 % of their diagonals."""
    size = np.abs(np.diagonal(values, axis1=1, axis2=2)).max(axis=0)
    scale = np.sqrt(np.outer(size, size))
    error = np.abs(values - np.swapaxes(values, 1, 2)).max(axis=0) / np.where(
        scale > 0, scale, np.inf
    )
    i, j = np.unravel_index(np.argmax(error), (6, 6))
    if error[i, j] < 0.03:
        return []
    return [
        f"the {name} is not symmetric: {PLATFORM_DOFS[i]}-{PLATFORM_DOFS[j]} by"
        f" {100 * error[i, j]:.2g} % of the diagonal"
    ]


def coefficients(path, *, point=(0.0, 0.0, 0.0), **fields) -> HydroCoefficients:
    """Return coefficients about the origin after the checks that all formats share.

    Parameters
    ----------
    point : (3,) array
        Reference point of the fields [m].
    **fields
        Of HydroCoefficients; frequencies and headings in any order, excitation with them.

    Raises
    ------
    FormatError
        The fields are inconsistent.
    """
    fields = {name: value for name, value in fields.items() if value is not None}
    for value in fields.values():
        _check_size(path, np.atleast_1d(np.where(np.isinf(value), 0, value)))
    order = np.argsort(fields["omega"])
    for name in ("omega", "added_mass", "radiation_damping"):
        fields[name] = np.asarray(fields[name])[order]
    if "excitation" in fields:
        by_heading = np.argsort(fields["heading"])
        fields["heading"] = np.asarray(fields["heading"])[by_heading]
        fields["excitation"] = np.asarray(fields["excitation"])[by_heading][:, order]
    try:
        hydro = HydroCoefficients(**fields)
        if np.any(point):
            hydro = move_coefficients(hydro, -np.asarray(point, dtype=float))
    except ValueError as error:
        raise FormatError(path, expected="consistent coefficients", found=str(error)) from None
    _check_limits(path, hydro.added_mass, hydro.added_mass_zero, hydro.added_mass_infinite)
    _check_mirror(path, hydro.added_mass, hydro.omega, "added mass")
    _check_mirror(path, hydro.radiation_damping, hydro.omega, "damping")
    return hydro
