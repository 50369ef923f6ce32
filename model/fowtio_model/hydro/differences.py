"""The differences between two sets of hydrodynamic coefficients about the same point.

Theory: docs/reference/formats.md#comparison
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
import scipy

from fowtio_model.conventions import PLATFORM_DOFS, wrapped
from fowtio_model.hydro.coefficients import HydroCoefficients, excitation_at, headings_cover
from fowtio_model.hydro.scales import largest_of_kind

ADDED_MASS, DAMPING, EXCITATION, STIFFNESS = "added mass", "damping", "excitation", "stiffness"
_LETTERS = {ADDED_MASS: "A", DAMPING: "B", EXCITATION: "X", STIFFNESS: "C"}
_UNITS = {  # by the number of rotations among the motions of a coefficient
    ADDED_MASS: ("kg", "kg m", "kg m²"),
    DAMPING: ("N s/m", "N s", "N m s"),
    EXCITATION: ("N/m", "N m/m"),
    STIFFNESS: ("N/m", "N", "N m"),
}
_SAME_FREQUENCY = 1e-4  # relative; files have periods of five digits
_SAME_HEADING = np.radians(0.01)
# Panels leave noise in what is zero by symmetry. An entry counts as noise below these fractions.
_NOISE = 1e-3  # of the largest diagonal entry for translations, or for rotations
_COUPLING_NOISE = 1e-2  # of √(M_ii M_jj); and of the largest force or moment, for the excitation
_WEAK = 0.1  # of the same; a weaker coupling or force is measured against this fraction instead


class HydroEntry(NamedTuple):
    """An entry of a matrix or a force, by its part and the indices of its motions.

    `limit` is "0" or "inf" for the added mass at zero or infinite frequency.
    """

    part: str
    motions: tuple[int, ...]
    limit: str = ""

    @property
    def name(self) -> str:
        """Such as A15, X3 or A33(inf)."""
        indices = "".join(str(k + 1) for k in self.motions)
        return f"{_LETTERS[self.part]}{indices}" + (self.limit and f"({self.limit})")

    @property
    def rotations(self) -> int:
        """How many of its motions are rotations."""
        return sum(k >= 3 for k in self.motions)

    @property
    def unit(self) -> str:
        """The SI unit, without radians."""
        return _UNITS[self.part][self.rotations]

    @property
    def label(self) -> str:
        """Such as "surge-pitch added mass"."""
        return f"{'-'.join(PLATFORM_DOFS[k] for k in dict.fromkeys(self.motions))} {self.part}"


@dataclass(frozen=True, kw_only=True)
class CoefficientDifference:
    """How one coefficient differs from its reference.

    Attributes
    ----------
    largest, mean : float
        The difference over frequencies and headings, as a fraction of `scale`. For the excitation,
        it is the modulus of the complex difference, which includes an error of the phase.
    scale : float
        The largest magnitude of the reference (SI). If that is small, it is a floor, or the largest
        magnitude of the other set.
    frequency, heading : float or None
        Where the difference is largest [rad/s, rad]; None if the coefficient depends on neither.
    value, reference : float
        Both coefficients there (SI); amplitudes for the excitation.
    phase : float or None
        The lead of the excitation on its reference there [rad].
    """

    coefficient: HydroEntry
    largest: float
    mean: float
    scale: float
    frequency: float | None
    heading: float | None
    value: float
    reference: float
    phase: float | None

    @property
    def name(self) -> str:
        """The name of the coefficient, such as A33."""
        return self.coefficient.name


def coefficient_differences(
    hydro: HydroCoefficients, reference: HydroCoefficients
) -> list[CoefficientDifference]:
    """Return the differences of all coefficients that both sets have, the largest first.

    Entries that are numerical noise in both sets are left out.
    """
    pair = hydro, reference
    length = _length(reference)
    found: list[CoefficientDifference] = []

    constants = {
        (ADDED_MASS, "0"): (hydro.added_mass_zero, reference.added_mass_zero),
        (ADDED_MASS, "inf"): (hydro.added_mass_infinite, reference.added_mass_infinite),
        (STIFFNESS, ""): (hydro.hydrostatic_stiffness, reference.hydrostatic_stiffness),
    }
    if len(omega := shared_frequencies(*pair)):
        mass = [_at(omega, h.omega, h.added_mass) for h in pair]
        damping = [_at(omega, h.omega, h.radiation_damping) for h in pair]
        found += _of_matrices(ADDED_MASS, mass[0], mass[1], length, omega=omega)
        found += _of_matrices(DAMPING, damping[0], damping[1], length, omega=omega)
        if len(heading := shared_headings(*pair)):
            forces = [_at(omega, h.omega, _at_headings(h, heading).swapaxes(0, 1)) for h in pair]
            found += _of_forces(forces[0], forces[1], length, omega, heading)
    for (part, limit), (matrix, expected) in constants.items():
        if matrix is not None and expected is not None:
            found += _of_matrices(part, matrix[None], expected[None], length, limit=limit)
    # Rounding keeps equal differences in the order above, such as A33 before its limits.
    return sorted(found, key=lambda difference: -round(abs(difference.largest), 5))


def shared_frequencies(first: HydroCoefficients, second: HydroCoefficients) -> np.ndarray:
    """Return the frequencies [rad/s] of the coarser set within the range of both.

    Only the finer set is then interpolated, so that the grids cause the least difference.
    """
    low = max(first.omega[0], second.omega[0]) * (1 - _SAME_FREQUENCY)
    high = min(first.omega[-1], second.omega[-1]) * (1 + _SAME_FREQUENCY)
    grids = [h.omega[(h.omega >= low) & (h.omega <= high)] for h in (first, second)]
    return min((grid for grid in grids if len(grid)), key=len, default=np.zeros(0))


def shared_headings(first: HydroCoefficients, second: HydroCoefficients) -> np.ndarray:
    """Return the headings [rad] that both sets have, or else those to which one can interpolate."""
    if first.heading is None or second.heading is None:
        return np.zeros(0)
    in_both = _matches(first.heading, second.heading).any(axis=1)
    if in_both.any():
        return first.heading[in_both]
    grids = [
        first.heading[headings_cover(second, first.heading)],
        second.heading[headings_cover(first, second.heading)],
    ]
    return min((grid for grid in grids if len(grid)), key=len, default=np.zeros(0))


def _matches(headings: np.ndarray, others: np.ndarray) -> np.ndarray:
    """Return which headings (m, n) [rad] are the same direction."""
    return np.abs(wrapped(headings[:, None] - others)) < _SAME_HEADING


def _at_headings(hydro: HydroCoefficients, heading: np.ndarray) -> np.ndarray:
    """Return the excitation (headings, frequencies, 6), as tabulated if the data have them all."""
    assert hydro.heading is not None
    assert hydro.excitation is not None
    matches = _matches(heading, hydro.heading)
    if hydro.members is not None or not matches.any(axis=1).all():
        return excitation_at(hydro, hydro.omega, heading)
    # Data may have both -180° and 180°, with a different noise. The same number is preferred.
    distance = np.where(matches, np.abs(heading[:, None] - hydro.heading), np.inf)
    return hydro.excitation[distance.argmin(axis=1)]


def _at(omega: np.ndarray, grid: np.ndarray, values: np.ndarray) -> np.ndarray:
    """Return values (grid, ...) at frequencies [rad/s]: as tabulated, or else by a cubic spline."""
    nearest = np.abs(omega[:, None] - grid).argmin(axis=1)
    result = values[nearest]
    between = np.abs(grid[nearest] - omega) > 2 * _SAME_FREQUENCY * omega
    if between.any():
        result[between] = scipy.interpolate.CubicSpline(grid, values)(omega[between])
    return result


def _length(hydro: HydroCoefficients) -> float:
    """Return the side [m] of a cube of water with the largest added mass in translation."""
    mass = np.abs(np.einsum("nii->ni", hydro.added_mass)[:, :3]).max()
    return float(np.cbrt(mass / hydro.density))


def _size_of_kind(sizes: np.ndarray, lever: float) -> np.ndarray:
    """Return for each motion (6,) the largest size among the translations or the rotations.

    All rotations of a sphere are noise, so their size is at least the translations' times `lever`.
    """
    of_kind = largest_of_kind(sizes)
    of_kind[3:] = np.maximum(of_kind[3:], lever * of_kind[0])
    return of_kind


def _of_matrices(
    part: str,
    values: np.ndarray,
    reference: np.ndarray,
    length: float,
    *,
    omega: np.ndarray | None = None,
    limit: str = "",
) -> Iterator[CoefficientDifference]:
    """Yield the differences of matrices (frequencies, 6, 6) for a hull of a `length` [m]."""
    size = np.abs(reference).max(axis=0)
    size_in_either = np.maximum(size, np.abs(values).max(axis=0))
    diagonal = np.diag(size if np.diag(size).any() else size_in_either)
    noise_of_diagonal = _NOISE * _size_of_kind(diagonal, length**2)
    root = np.sqrt(np.maximum(diagonal, noise_of_diagonal))

    noise, floor = (fraction * np.outer(root, root) for fraction in (_COUPLING_NOISE, _WEAK))
    np.fill_diagonal(noise, noise_of_diagonal)
    np.fill_diagonal(floor, noise_of_diagonal)
    for i, j in np.argwhere((size_in_either > noise) & (floor > 0)).tolist():
        scale = _scale(size[i, j], size_in_either[i, j], floor[i, j])
        coefficient = HydroEntry(part, (i, j), limit)
        yield _difference(coefficient, values[:, i, j], reference[:, i, j], scale, omega)


def _of_forces(
    values: np.ndarray, reference: np.ndarray, length: float, omega: np.ndarray, heading: np.ndarray
) -> Iterator[CoefficientDifference]:
    """Yield the differences of the excitation (frequencies, headings, 6)."""
    size = np.abs(reference).max(axis=(0, 1))
    size_in_either = np.maximum(size, np.abs(values).max(axis=(0, 1)))
    of_kind = _size_of_kind(size if size.any() else size_in_either, length)
    for k in np.flatnonzero((size_in_either > _COUPLING_NOISE * of_kind) & (of_kind > 0)).tolist():
        scale = _scale(size[k], size_in_either[k], _WEAK * of_kind[k])
        coefficient = HydroEntry(EXCITATION, (k,))
        yield _difference(coefficient, values[..., k], reference[..., k], scale, omega, heading)


def _scale(size: float, size_in_either: float, floor: float) -> float:
    """Return what a difference is divided by: the `size` of the reference, unless it is small."""
    return size if size > floor else max(size_in_either, floor)


def _difference(
    coefficient: HydroEntry,
    values: np.ndarray,
    reference: np.ndarray,
    scale: float,
    omega: np.ndarray | None,
    heading: np.ndarray | None = None,
) -> CoefficientDifference:
    """Return the difference of one coefficient, (frequencies,) or (frequencies, headings)."""
    is_force = heading is not None
    gap = (np.abs(values - reference) if is_force else values - reference) / scale
    worst = np.unravel_index(np.abs(gap).argmax(), gap.shape)
    value, expected = values[worst], reference[worst]
    return CoefficientDifference(
        coefficient=coefficient,
        largest=float(gap[worst]),
        mean=float(gap.mean()),
        scale=float(scale),
        frequency=None if omega is None else float(omega[worst[0]]),
        heading=None if heading is None else float(heading[worst[1]]),
        value=float(abs(value) if is_force else value),
        reference=float(abs(expected) if is_force else expected),
        phase=float(np.angle(value * np.conj(expected))) if is_force else None,
    )


def length_ratio(hydro: HydroCoefficients, reference: HydroCoefficients) -> float | None:
    """Return the factor by which the length scale of `hydro` seems too small; None if it fits.

    WAMIT's added mass grows with ULEN³ in translation and with ULEN⁵ in rotation. Another hull
    would hardly differ by the same factor in all of its motions.
    """
    if not len(omega := shared_frequencies(hydro, reference)):
        return None
    own, expected = (
        np.abs(np.einsum("nii->i", _at(omega, h.omega, h.added_mass))) for h in (hydro, reference)
    )
    counts = (own > 0) & (expected > _NOISE * _size_of_kind(expected, _length(reference) ** 2))
    factors = (expected[counts] / own[counts]) ** (1 / np.repeat([3, 5], 3)[counts])
    if len(factors) < 2:
        return None
    factor = float(np.median(factors))
    return factor if abs(factor - 1) > 0.1 and np.ptp(factors) < 0.05 * factor else None


def height_shift(hydro: HydroCoefficients, reference: HydroCoefficients) -> float | None:
    """Return how far [m] the true reference point of `hydro` seems to lie above the assumed one.

    About a point at the height z, A15 is less by z A11, and A24 is larger by z A22. The result is
    None unless A11 and A22 agree, and both couplings give the same z of a noticeable size.
    """
    if not len(omega := shared_frequencies(hydro, reference)):
        return None
    own, expected = (_at(omega, h.omega, h.added_mass).mean(axis=0) for h in (hydro, reference))
    translations = np.diag(expected)[:2]
    if not translations.all() or not np.allclose(np.diag(own)[:2], translations, rtol=0.05):
        return None
    heights = (expected - own)[[0, 1], [4, 3]] * [1, -1] / translations
    height = float(heights.mean())
    is_noticeable = abs(height) > 0.1 * _length(reference)
    return height if is_noticeable and np.ptp(heights) < 0.2 * abs(height) else None
