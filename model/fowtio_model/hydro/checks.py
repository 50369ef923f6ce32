"""Measures of the passivity and consistency of hydrodynamic coefficients.

Theory: docs/reference/formats.md#hydrodynamic-coefficients
"""

from __future__ import annotations

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.environment.airy import group_velocity, wavenumber
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.scales import largest_of_kind

_WIDEST_STEP = np.radians(31)  # of the headings; wider ones miss harmonics of the excitation
_SIGNIFICANT = 0.1  # of the largest damping; smaller values are mostly rounding
_RESOLVED = 3.0  # wavenumber times radius up to which steps of 30° give the mean over all headings
_NEGLIGIBLE = 1e-6  # of the largest diagonal value: yaw of a body of revolution


def scaled(matrices: ArrayLike) -> np.ndarray:
    """Return matrices A (frequencies, 6, 6) without units: A_ij / √(max|A_ii| max|A_jj|)."""
    matrices = np.asarray(matrices, dtype=float)
    peak = np.abs(np.einsum("nii->ni", matrices)).max(axis=0)
    floor = np.maximum(_NEGLIGIBLE * largest_of_kind(peak), 1e-300)
    scale = np.sqrt(np.maximum(peak, floor))
    return matrices / np.outer(scale, scale)


def asymmetry(matrices: ArrayLike) -> float:
    """Return the largest entry of |A - Aᵀ| for `scaled` matrices A (frequencies, 6, 6)."""
    values = scaled(matrices)
    return float(np.abs(values - values.mT).max())


def minimum_eigenvalue(matrices: ArrayLike) -> float:
    """Return the lowest eigenvalue of (A + Aᵀ) / 2 for `scaled` matrices A (frequencies, 6, 6)."""
    values = scaled(matrices)
    return float(np.linalg.eigvalsh((values + values.mT) / 2).min())


def haskind_ratio(hydro: HydroCoefficients) -> np.ndarray | None:
    """Return the ratio of the radiation damping that the excitation X implies to the stated one.

    Haskind's relation is B_jj = k / (4 ρ g c_g) times the mean of |X_j|² over all headings, so
    consistent data have the ratio 1.

    Source: Newman (1977), section 6.18.

    Returns
    -------
    (6,) array or None
        Median over the frequencies with significant damping, nan for a motion without any. None
        where the headings are too few: a full turn, or half of one for a hull that is symmetric
        about the xz plane, in steps of 30° is needed.
    """
    if hydro.heading is None or hydro.excitation is None:
        return None
    indices, weight = _heading_quadrature(hydro.heading)
    if indices is None:
        return None
    depth = hydro.contents.other_depth or hydro.depth
    k = wavenumber(hydro.omega, depth, hydro.gravity)
    group_speed = np.array([group_velocity(w, depth, hydro.gravity) for w in hydro.omega])
    mean_square = np.einsum("m,mni->ni", weight, np.abs(hydro.excitation[indices]) ** 2)
    implied = (k / (4 * hydro.density * hydro.gravity * group_speed))[:, None] * mean_square

    # The headings resolve only waves that are long beside the hull's radius of gyration.
    surge_mass, *_, yaw_inertia = np.abs(np.diag(hydro.added_mass[0]))
    radius = np.sqrt(yaw_inertia / max(surge_mass, 1e-300))
    resolved = k * radius < _RESOLVED

    damping = np.einsum("nii->ni", hydro.radiation_damping)
    peak = np.abs(damping).max(axis=0)
    usable = (np.abs(damping) > _SIGNIFICANT * peak) & resolved[:, None]
    radiates = peak > _NEGLIGIBLE * largest_of_kind(peak)
    ratio = np.full(6, np.nan)
    for dof in np.flatnonzero(radiates & usable.any(axis=0)):
        ratio[dof] = np.median(implied[usable[:, dof], dof] / damping[usable[:, dof], dof])
    return ratio


def surge_force_ratio(hydro: HydroCoefficients, draft: float) -> complex | None:
    """Return the ratio of the horizontal wave force to its long-wave limit, as a check of the data.

    Waves much longer than the hull accelerate it like the water around it, so the ratio
    X / (i k g (ρ V + A11)) is near 1.

    Source: Newman (1977).

    Parameters
    ----------
    hydro : HydroCoefficients
        Coefficients with the excitation X, the volume V and the added mass A.
    draft : float
        Draft of the hull [m].

    Returns
    -------
    complex or None
        The median over the long waves, at the heading nearest to 0. None if the data have none.
    """
    if hydro.heading is None or hydro.excitation is None or not hydro.volume:
        return None
    depth = hydro.contents.other_depth or hydro.depth
    k = wavenumber(hydro.omega, depth, hydro.gravity)
    size = max(hydro.volume, 0.0) ** (1 / 3)
    # Suitable waves are long beside the hull, but not yet shallow-water waves.
    long = (k * depth > 1.2) & (k * draft < 1) & (k * size < 0.5)
    if not long.any():
        return None

    nearest = int(np.argmin(np.abs(hydro.heading)))
    direction = np.array([np.cos(hydro.heading[nearest]), np.sin(hydro.heading[nearest])])
    force = hydro.excitation[nearest][long, :2] @ direction
    mass = hydro.density * hydro.volume + hydro.added_mass[long, 0, 0]
    ratio = force / (1j * k[long] * hydro.gravity * mass)
    return complex(np.median(ratio.real), np.median(ratio.imag))


def _heading_quadrature(heading: np.ndarray) -> tuple[np.ndarray | None, np.ndarray]:
    """Return indices and trapezoidal weights of ascending headings [rad], for a mean over a turn.

    The headings must span a full turn, or half of one that starts on the x axis. Otherwise, or if
    a step is too wide, the indices are None and the weights have no meaning.
    """
    span = heading[-1] - heading[0]
    repeats_first = span > 2 * np.pi - 1e-6
    indices = np.arange(len(heading) - 1 if repeats_first else len(heading))
    angle = heading[indices]

    is_full_turn = repeats_first or heading[0] + 2 * np.pi - heading[-1] <= _WIDEST_STEP
    is_half_turn = abs(span - np.pi) < 1e-6 and abs(np.sin(heading[0])) < 1e-6
    if is_full_turn:  # each heading gets half of the step on either side
        step = np.diff(np.append(angle, angle[0] + 2 * np.pi))
        weight = (step + np.roll(step, 1)) / 2
    elif is_half_turn:  # the other half is its mirror image, if the hull is symmetric
        step = np.diff(angle)
        weight = (np.append(step, 0) + np.append(0, step)) / 2
    else:
        return None, heading
    if step.max() > _WIDEST_STEP:
        return None, heading
    return indices, weight / weight.sum()
