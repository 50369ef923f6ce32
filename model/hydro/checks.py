"""Measures of the passivity and consistency of hydrodynamic coefficients."""

from __future__ import annotations

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.environment.airy import group_velocity, wavenumber
from model.hydro.coefficients import HydroCoefficients
from model.hydro.scales import largest_of_kind

_WIDEST_STEP = np.radians(31)  # of the headings; wider ones miss harmonics of the excitation
_SIGNIFICANT = 0.1  # of the largest damping; smaller values are mostly rounding
_RESOLVED = 3.0  # wavenumber times radius up to which steps of 30° give the mean over all headings
_NEGLIGIBLE = 1e-6  # of the largest diagonal value: yaw of a body of revolution


def scaled(matrices: ArrayLike) -> NDArray:
    """Return matrices (n, 6, 6) over the root of the largest diagonal values of row and column."""
    matrices = np.asarray(matrices, dtype=float)
    size = np.abs(np.einsum("nii->ni", matrices)).max(axis=0)
    groups = largest_of_kind(size)
    size = np.sqrt(np.maximum(size, np.maximum(_NEGLIGIBLE * groups, 1e-300)))
    return matrices / np.outer(size, size)


def asymmetry(matrices: ArrayLike) -> float:
    """Return the largest difference between a matrix (n, 6, 6) and its transpose, scaled."""
    values = scaled(matrices)
    return float(np.abs(values - values.mT).max())


def minimum_eigenvalue(matrices: ArrayLike) -> float:
    """Return the smallest eigenvalue of the symmetric part of matrices (n, 6, 6), scaled."""
    values = scaled(matrices)
    return float(np.linalg.eigvalsh((values + values.mT) / 2).min())


def haskind_ratio(hydro: HydroCoefficients) -> NDArray | None:
    """Radiation damping that the excitation implies, over that of the data.

    Returns
    -------
    (6,) array or None
        Median over the frequencies with significant damping, nan for a motion without any. None
        where the headings are too few: a full turn, or half of one for a hull that is symmetric
        about the xz plane, in steps of 30° is needed.

    References
    ----------
    J. N. Newman, Marine Hydrodynamics, MIT Press, 1977, section 6.18.
    """
    if hydro.heading is None or hydro.excitation is None:
        return None
    heading, weight = _closed_headings(hydro.heading)
    if heading is None:
        return None
    water = hydro.depth, hydro.gravity
    k = wavenumber(hydro.omega, *water)
    speed = np.array([group_velocity(w, *water) for w in hydro.omega])
    mean = np.einsum("m,mni->ni", weight, np.abs(hydro.excitation[heading]) ** 2)
    implied = (k / (4 * hydro.density * hydro.gravity * speed))[:, None] * mean
    damping = np.einsum("nii->ni", hydro.radiation_damping)
    largest = np.abs(damping).max(axis=0)
    added = np.abs(np.diag(hydro.added_mass[0]))
    reach = np.sqrt(added[5] / max(added[0], 1e-300))  # of the hull about the vertical axis
    resolved = k * reach < _RESOLVED
    matters = (np.abs(damping) > _SIGNIFICANT * largest) & resolved[:, None]
    radiates = largest > _NEGLIGIBLE * largest_of_kind(largest)
    out = np.full(6, np.nan)
    for j in np.flatnonzero(radiates & matters.any(axis=0)):
        out[j] = np.median(implied[matters[:, j], j] / damping[matters[:, j], j])
    return out


def surge_force_ratio(hydro: HydroCoefficients, draft: float) -> complex | None:
    """Return the horizontal wave force over that on the displaced water with the added mass.

    Waves much longer than the hull accelerate it like the water around it, so the ratio is near 1.

    Parameters
    ----------
    draft : float
        [m]

    Returns
    -------
    complex or None
        Median over such waves of the heading nearest to x; None without data for them.
    """
    if hydro.heading is None or hydro.excitation is None or not hydro.volume:
        return None
    k = wavenumber(hydro.omega, hydro.depth, hydro.gravity)
    size = max(hydro.volume, 0.0) ** (1 / 3)
    long = (k * hydro.depth > 1.2) & (k * draft < 1) & (k * size < 0.5)
    if not long.any():
        return None
    at = int(np.argmin(np.abs(hydro.heading)))
    along = np.array([np.cos(hydro.heading[at]), np.sin(hydro.heading[at])])
    force = hydro.excitation[at][long, :2] @ along
    mass = hydro.density * hydro.volume + hydro.added_mass[long, 0, 0]
    ratio = force / (1j * k[long] * hydro.gravity * mass)
    return complex(np.median(ratio.real), np.median(ratio.imag))


def _closed_headings(heading: NDArray) -> tuple[NDArray | None, NDArray]:
    """Return indices of headings that go round once, or half round, and their weights."""
    whole = heading[-1] - heading[0] > 2 * np.pi - 1e-6
    kept = np.arange(len(heading) - whole)
    angle = heading[kept]
    if whole or heading[0] + 2 * np.pi - heading[-1] <= _WIDEST_STEP:
        step = np.diff(np.append(angle, angle[0] + 2 * np.pi))
        weight = (step + np.roll(step, 1)) / 2
    elif abs(heading[-1] - heading[0] - np.pi) < 1e-6 and abs(np.sin(heading[0])) < 1e-6:
        step = np.diff(angle)
        weight = (np.append(step, 0) + np.append(0, step)) / 2
    else:
        return None, heading
    if step.max() > _WIDEST_STEP:
        return None, heading
    return kept, weight / weight.sum()
