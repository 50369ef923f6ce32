"""Retardation functions, and the Kramers-Kronig relation between added mass and damping.

Damping is linear between its frequencies, from zero at zero frequency, and falls as ω⁻⁴ beyond the
last, as everywhere in the model (`radiation_at`); all integrals over it are exact.

Source: Cummins (1962); Ogilvie (1964).

Theory: docs/theory/floater.md#consistency-of-added-mass-and-damping
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.hydro.coefficients import (
    HydroCoefficients,
    damping_from_zero,
    infinite_added_mass,
    radiation_at,
)
from fowtio_model.hydro.scales import largest_of_kind

_USUAL = 0.12  # difference of added mass and damping
_SIGNIFICANT = 1e-3  # variation of added mass, over the added mass itself, that radiation is


@dataclass(frozen=True, eq=False, kw_only=True)
class RadiationConsistency:
    """The consistency of added mass and damping, by pair of motions.

    Attributes
    ----------
    infinite : (6, 6) array
        Infinite-frequency added mass that added mass and damping imply at the data's frequencies.
    spread : (6, 6) array
        Its standard deviation over the frequencies.
    zero : (6, 6) array
        Zero-frequency added mass that follows from the infinite-frequency one and the damping.
    misfit : (6, 6) array
        Root mean square of the difference between added mass and what the damping implies, over
        that of the variation of the added mass; NaN where nothing radiates.
    """

    infinite: np.ndarray
    spread: np.ndarray
    zero: np.ndarray
    misfit: np.ndarray


def retardation_transform(hydro: HydroCoefficients, omega: np.ndarray) -> np.ndarray:
    """Return the transform of the retardation functions, K = B + iω (A - A∞), made symmetric.

    Source: Ogilvie (1964).

    Parameters
    ----------
    hydro : HydroCoefficients
        Coefficients with the added mass A and the radiation damping B.
    omega : (frequencies,) array
        Angular frequency [rad/s].

    Returns
    -------
    (frequencies, 6, 6) complex array
    """
    added, damping = radiation_at(hydro, omega)
    k = damping + 1j * np.asarray(omega)[:, None, None] * (added - infinite_added_mass(hydro))
    return (k + k.mT) / 2


def added_mass_of_damping(hydro: HydroCoefficients, omega: np.ndarray) -> np.ndarray:
    """Return the added mass A(ω) - A∞ that the radiation damping B implies.

    Ogilvie's relation: 2/π times the principal value of the integral of B(x) / (x² - ω²).

    Source: Ogilvie (1964).

    Parameters
    ----------
    hydro : HydroCoefficients
        Coefficients with the radiation damping B.
    omega : (frequencies,) array
        Angular frequency, above zero [rad/s].

    Returns
    -------
    (frequencies, 6, 6) array

    Raises
    ------
    ValueError
        For a frequency that is not above zero; `zero_added_mass_of_damping` is for zero.
    """
    omega = np.asarray(omega, dtype=float)
    if np.any(omega <= 0):
        raise ValueError(f"frequencies must be above zero, the lowest is {omega.min():g} rad/s")
    grid, damping = damping_from_zero(hydro)
    slope = np.diff(damping, axis=0) / np.diff(grid)[:, None, None]

    # Single terms are singular on a node of the grid, although their sum is not.
    on_node = np.min(np.abs(grid - omega[:, None]), axis=1) < 1e-9 * omega
    omega = np.where(on_node, omega * (1 + 1e-8), omega)

    # A segment B = a + b x has the antiderivative a ln|(x - ω) / (x + ω)| / 2ω + b ln|x² - ω²| / 2.
    # B is continuous, so two segments cancel at their node except for the drop of the slope.
    slope_drop = np.concatenate([-slope[:1], slope[:-1] - slope[1:]])
    minus = omega[:, None] - grid[:-1]
    plus = omega[:, None] + grid[:-1]
    weight = (minus * np.log(np.abs(minus)) + plus * np.log(plus)) / (2 * omega[:, None])
    integral = np.tensordot(weight, slope_drop, axes=1)

    # The upper end of the last segment remains, and beyond it B falls as x⁻⁴.
    end = grid[-1]
    intercept = damping[-1] - slope[-1] * end
    per_intercept = np.log(np.abs(end - omega) / (end + omega)) / (2 * omega)
    per_slope = np.log(np.abs(end**2 - omega**2)) / 2
    integral += np.multiply.outer(per_intercept, intercept) + np.multiply.outer(
        per_slope, slope[-1]
    )
    tail = np.multiply.outer(_tail_ogilvie(omega / end) / end, damping[-1])
    return 2 / np.pi * (integral + tail)


def zero_added_mass_of_damping(hydro: HydroCoefficients) -> np.ndarray:
    """Return the added mass A(0) - A∞ (6, 6) that the radiation damping B implies.

    It is 2/π ∫ B(x) / x² dx over all frequencies x. Below the data, B is taken as quadratic. In
    shallow water the true heave damping is linear there, so that its added mass has no limit.

    Source: Ogilvie (1964).
    """
    grid = hydro.omega
    damping = hydro.radiation_damping

    # A segment B = a + b x has the antiderivative -a / x + b ln x.
    slope = np.diff(damping, axis=0) / np.diff(grid)[:, None, None]
    intercept = damping[:-1] - slope * grid[:-1, None, None]
    within = np.tensordot(1 / grid[:-1] - 1 / grid[1:], intercept, axes=1)
    within += np.tensordot(np.log(grid[1:] / grid[:-1]), slope, axes=1)

    below = damping[0] / grid[0]  # B ∝ x²
    above = damping[-1] / (5 * grid[-1])  # B ∝ x⁻⁴
    return 2 / np.pi * (below + within + above)


def radiation_consistency(hydro: HydroCoefficients) -> RadiationConsistency:
    """Return how well added mass and damping satisfy the Kramers-Kronig relation.

    The added mass minus the part that the damping implies is an estimate of the infinite-frequency
    added mass. Consistent data give the same estimate at every frequency.

    Source: Ogilvie (1964).
    """
    # The estimates are averaged over the frequencies, each weighted by its band width.
    estimate = hydro.added_mass - added_mass_of_damping(hydro, hydro.omega)
    weight = np.gradient(hydro.omega) / np.gradient(hydro.omega).sum()
    infinite = np.tensordot(weight, estimate, axes=1)

    # The error of the estimate is compared with the variation of the added mass itself.
    stated_infinite = hydro.added_mass_infinite
    reference = infinite if stated_infinite is None else stated_infinite
    rms_error = _deviation(weight, estimate, reference)
    mean = np.tensordot(weight, hydro.added_mass, axes=1)
    variation = _deviation(weight, hydro.added_mass, mean)

    infinite_diagonal = np.abs(np.diag(infinite))
    # The yaw added mass of a body of revolution is rounding error.
    infinite_diagonal = np.maximum(infinite_diagonal, 1e-9 * largest_of_kind(infinite_diagonal))
    radiates = variation > _SIGNIFICANT * np.sqrt(np.outer(infinite_diagonal, infinite_diagonal))
    return RadiationConsistency(
        infinite=infinite,
        spread=_deviation(weight, estimate, infinite),
        zero=reference + zero_added_mass_of_damping(hydro),
        misfit=np.where(radiates, rms_error / np.where(radiates, variation, 1.0), np.nan),
    )


def _deviation(weight: np.ndarray, values: np.ndarray, centre: np.ndarray) -> np.ndarray:
    """Return the weighted root mean square (6, 6) of values (frequencies, 6, 6) about a centre."""
    return np.sqrt(np.tensordot(weight, (values - centre) ** 2, axes=1))


def consistency_text(hydro: HydroCoefficients) -> str:
    """Return a sentence on the Kramers-Kronig misfit in the DOF where it is largest.

    It is empty for data without radiation. The usual limit of 12 % holds for 11 of the 16 data sets
    of OpenFAST's decks and the reference studies.
    """
    misfit = np.diag(radiation_consistency(hydro).misfit)
    if not np.any(np.isfinite(misfit)):
        return ""
    worst_dof = int(np.nanargmax(misfit))
    verdict = (
        f"that is within the usual {100 * _USUAL:.0f} %"
        if misfit[worst_dof] < _USUAL
        else (f"up to {100 * _USUAL:.0f} % is usual, and inconsistent data give an alert")
    )
    return (
        f"added mass and damping differ by up to {100 * misfit[worst_dof]:.0f} % of the variation"
        f" of the added mass ({PLATFORM_DOFS[worst_dof]}); {verdict}"
    )


def _tail_ogilvie(r: np.ndarray) -> np.ndarray:
    """Return the principal value of the integral of x⁻⁴ / (x² - r²) over x from 1 to infinity."""
    # The terms of the closed form cancel for small r, where its Taylor series takes over.
    small = np.minimum(r, 0.2)
    series = sum(small ** (2 * k) / (2 * k + 5) for k in range(8))
    big = np.maximum(r, 0.2)
    closed = (
        np.log(np.abs(1 + big) / np.abs(1 - big)) / (2 * big**5) - 1 / big**4 - 1 / (3 * big**2)
    )
    return np.where(r < 0.2, series, closed)
