"""Comparison of added mass, damping peaks and excitation with reference coefficients."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from model.describe import quantity
from model.hydro.coefficients import HydroCoefficients, excitation_at

ENTRIES = (*((k, k) for k in range(6)), (0, 4), (1, 3))
NEGLIGIBLE = 1e-6  # of the largest entries for the same kinds of motion


@dataclass(frozen=True, kw_only=True)
class Difference:
    """The difference of one coefficient from its reference.

    Attributes
    ----------
    name : str
        A11, B33, X5, ...
    mean, largest : float
        Over the frequencies [-].
    frequency : float
        Of the largest [rad/s].
    share_of : str
        What the differences are divided by.
    """

    name: str
    mean: float = quantity("-")
    largest: float = quantity("-")
    frequency: float = quantity("rad/s")
    share_of: str


def compare(hydro: HydroCoefficients, reference: HydroCoefficients) -> list[Difference]:
    """Return the differences from a reference, at the frequencies within its range.

    Differences of the diagonal added mass are relative to the reference at the same frequency,
    and those of couplings and excitation to its largest value. Damping is compared at the
    reference's peaks.

    Returns
    -------
    list of Difference
        Without coefficients that are zero in the reference.
    """
    omega = hydro.omega
    inside = (omega >= reference.omega[0]) & (omega <= reference.omega[-1])
    omega = omega[inside]
    differences = []

    # Added mass, on the diagonal and in the couplings surge-pitch and sway-roll
    for i, j in ENTRIES:
        expected = np.interp(omega, reference.omega, reference.added_mass[:, i, j])
        if not _negligible(expected, reference.added_mass, (i, j)):
            scale, share_of = (
                (expected, "its value") if i == j else (np.abs(expected).max(), "its largest value")
            )
            relative_error = (hydro.added_mass[inside, i, j] - expected) / scale
            differences.append(_difference(f"A{i + 1}{j + 1}", omega, relative_error, share_of))

    for i in range(6):
        expected = np.interp(omega, reference.omega, reference.radiation_damping[:, i, i])
        if not _negligible(expected, reference.radiation_damping, (i, i)):
            for peak in _peaks(expected):
                relative_error = hydro.radiation_damping[inside, i, i][peak] / expected[peak] - 1
                name = f"B{i + 1}{i + 1}"
                differences.append(
                    _difference(name, omega[[peak]], np.array([relative_error]), "the peak")
                )

    if hydro.heading is None or reference.heading is None:
        return differences
    return differences + _excitation_differences(hydro, reference, omega, inside)


def _difference(name: str, omega: np.ndarray, gap: np.ndarray, share_of: str) -> Difference:
    """Return the mean and the largest of the relative differences `gap` (..., frequencies).

    `name` is that of the coefficient, and `share_of` says what the differences are relative to.
    """
    largest = np.unravel_index(np.abs(gap).argmax(), gap.shape)
    return Difference(
        name=name,
        mean=float(gap.mean()),
        largest=float(gap[largest]),
        frequency=float(omega[largest[-1]]),
        share_of=share_of,
    )


def _negligible(values: np.ndarray, matrices: np.ndarray, entry: tuple[int, int]) -> bool:
    """Check if an entry is negligible beside the diagonal of its translations or rotations."""
    diagonal = np.abs(np.diagonal(matrices, axis1=-2, axis2=-1))
    kinds = [slice(0, 3) if k < 3 else slice(3, 6) for k in entry]
    scale = np.sqrt(np.prod([diagonal[..., kind].max() for kind in kinds]))
    return bool(np.abs(values).max() <= NEGLIGIBLE * scale)


def _peaks(values: np.ndarray) -> np.ndarray:
    """Return the indices of the local maxima that reach half of the largest, the largest always."""
    inner = np.flatnonzero((values[1:-1] >= values[:-2]) & (values[1:-1] > values[2:])) + 1
    high = inner[values[inner] >= 0.5 * values.max()]
    return np.unique(np.append(high, values.argmax()))


def _excitation_differences(
    hydro: HydroCoefficients, reference: HydroCoefficients, omega: np.ndarray, inside: np.ndarray
) -> list[Difference]:
    """Return the differences of the excitation in each motion, over the common headings.

    The mask `inside` selects the frequencies `omega` [rad/s] from those of `hydro`. Forces and
    moments that are negligible beside the largest of their kind are left out.
    """
    assert hydro.heading is not None
    assert hydro.excitation is not None
    assert reference.heading is not None
    low = max(hydro.heading[0], reference.heading[0])
    high = min(hydro.heading[-1], reference.heading[-1])
    common = (hydro.heading >= low - 1e-9) & (hydro.heading <= high + 1e-9)
    expected = excitation_at(reference, omega, hydro.heading[common])
    gap = np.abs(hydro.excitation[common][:, inside] - expected)
    scale = np.abs(expected).max(axis=(0, 1))
    return [
        _difference(f"X{k + 1}", omega, gap[..., k] / scale[k], "its largest value, all headings")
        for k in range(6)
        if scale[k] > NEGLIGIBLE * (scale[:3] if k < 3 else scale[3:]).max()
    ]
