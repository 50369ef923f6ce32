"""Fatigue in the frequency domain: stress ranges from spectra, and the damage they do.

All spectral methods give the stress range of a cycle as a mixture of Weibull distributions
(Rayleigh has the shape 2, exponential the shape 1), so that one set of formulas in gamma functions
gives the damage. Moments are those of the one-sided spectrum in Hz.

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.catalogue import definition
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.environment.sea import moments
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.sn_curves import MEGAPASCAL, SNCurve

RANGE_METHODS = ("dirlik", "tovo_benasciutti", "zhao_baker", "narrow_band")
RAINFLOW = "rainflow"  # Dirlik's ranges times `fowtio_model.loads.synthesis.range_factor`
ORDERS = (0, 1, 2, 4)
SECONDS_PER_YEAR = 3600 * HOURS_PER_YEAR
_NARROW = 1e-9  # 1 - irregularity below which a process is narrow-banded

_Mixture = tuple[np.ndarray, np.ndarray, np.ndarray]
"""Weights, scales and shapes (..., parts) of Weibull distributions of the amplitude over σ."""


@dataclass(frozen=True, eq=False, kw_only=True)
class RangeDistribution:
    """Stress ranges of Gaussian processes as mixtures of k Weibull distributions.

    Attributes
    ----------
    rate : (...) array
        Cycles per second [1/s].
    weight, scale, shape : (..., k) array
        Probability and Weibull parameters of each part; the scale has the unit of the stress.
    """

    rate: np.ndarray
    weight: np.ndarray
    scale: np.ndarray
    shape: np.ndarray


def stress_moments(spectrum: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return the moments m0, m1, m2 and m4 of spectra in Hz.

    Parameters
    ----------
    spectrum : (..., frequencies) array
        One-sided PSDs [unit²/(rad/s)].
    omega : (frequencies,) array
        Angular frequencies [rad/s].

    Returns
    -------
    (..., 4) array
    """
    return moments(spectrum, omega, np.array(ORDERS)) / (2 * np.pi) ** np.array(ORDERS)


def range_distribution(
    m: np.ndarray, method: str = "dirlik", nonlinearity: ArrayLike = 1.0
) -> RangeDistribution:
    """Return the distribution of the stress ranges of Gaussian processes, or of powers of them.

    Source: Dirlik (1985); Benasciutti and Tovo (2005); Zhao and Baker (1992).

    Parameters
    ----------
    m : (..., 4) array
        Moments m0, m1, m2 and m4 in Hz.
    method : str
        "dirlik" (1985), "tovo_benasciutti" (2005), "zhao_baker" (1992), or "narrow_band" with
        Rayleigh-distributed ranges at the rate of upcrossings.
    nonlinearity : float or (...) array
        The stress amplitudes are this power of the amplitudes of a Gaussian process, scaled to the
        same variance.

    Returns
    -------
    RangeDistribution
        A process without variance has the rate 0.

    Raises
    ------
    ValueError
        For an unknown method.
    """
    if method not in RANGE_METHODS:
        raise ValueError(f"unknown method {method!r}; use one of {', '.join(RANGE_METHODS)}")
    m = np.asarray(m, dtype=float)
    has_variance = m[..., 0] > 0
    m0, m1, m2, m4 = (np.where(has_variance, m[..., k], 1.0) for k in range(4))
    irregularity = np.clip(m2 / np.sqrt(m0 * m4), 1e-12, 1.0)
    # Each method describes the amplitude over σ as a weighted sum of Weibull distributions.
    weight, scale, shape = _PARTS[method](m0, m1, m2, m4, irregularity)
    rate = np.sqrt(m2 / m0 if method == "narrow_band" else m4 / m2)  # of upcrossings or of peaks

    # A power of a Weibull variable is one too; see `nonlinear_amplitude` for the scaling that
    # preserves the variance. A range is twice the amplitude.
    nonlinearity = np.asarray(nonlinearity, dtype=float)[..., None]
    scale = (
        np.sqrt(2 / scipy.special.gamma(1 + nonlinearity)) * (scale / np.sqrt(2)) ** nonlinearity
    )
    return RangeDistribution(
        rate=np.where(has_variance, rate, 0.0),
        weight=weight,
        scale=scale * 2 * np.sqrt(np.where(has_variance, m[..., 0], 0.0))[..., None],
        shape=np.broadcast_to(shape / nonlinearity, weight.shape),
    )


def _narrow_parts(
    m0: np.ndarray, m1: np.ndarray, m2: np.ndarray, m4: np.ndarray, irregularity: np.ndarray
) -> _Mixture:
    """Return the single Rayleigh distribution of the amplitudes of a narrow-band process."""
    one = np.ones_like(irregularity)[..., None]
    return one, np.sqrt(2) * one, 2.0 * one


def _dirlik_parts(
    m0: np.ndarray, m1: np.ndarray, m2: np.ndarray, m4: np.ndarray, irregularity: np.ndarray
) -> _Mixture:
    """Return Dirlik's (1985) mixture of one exponential and two Rayleigh distributions.

    The amplitude over σ has the density, in Dirlik's symbols,
    p(Z) = D₁/Q exp(-Z/Q) + D₂ Z/R² exp(-Z²/2R²) + D₃ Z exp(-Z²/2).
    Its coefficients are empirical functions of the irregularity γ and the mean frequency x_m.

    The three parts are returned as Weibull distributions, by their weights, scales and shapes. The
    shape is 1 for an exponential distribution, and 2 for Rayleigh's.
    """
    # They are 0/0 for a narrow band, which gets harmless values here and only the last part below.
    narrow = 1 - irregularity < _NARROW
    gamma = np.where(narrow, 0.5, irregularity)
    x_m = np.where(narrow, 0.4, m1 / m0 * np.sqrt(m2 / m4))

    d1 = 2 * (x_m - gamma**2) / (1 + gamma**2)
    r = (gamma - x_m - d1**2) / (1 - gamma - d1 + d1**2)
    one_minus_r = np.where(np.abs(1 - r) < 1e-12, 1e-12, 1 - r)
    d2 = (1 - gamma - d1 + d1**2) / one_minus_r
    d3 = 1 - d1 - d2
    q = 1.25 * (gamma - d3 - d2 * r) / np.where(np.abs(d1) < 1e-14, 1e-14, d1)

    weight = np.where(narrow[..., None], [0.0, 0.0, 1.0], np.stack([d1, d2, d3], axis=-1))
    scale = np.stack(
        [np.maximum(q, 0.0), np.sqrt(2) * np.abs(r), np.broadcast_to(np.sqrt(2), gamma.shape)],
        axis=-1,
    )
    return weight, scale, np.array([1.0, 2.0, 2.0])


def _tovo_parts(
    m0: np.ndarray, m1: np.ndarray, m2: np.ndarray, m4: np.ndarray, irregularity: np.ndarray
) -> _Mixture:
    """Return the two Rayleigh parts of Benasciutti and Tovo (2005).

    Rainflow damage lies between two bounds, which the empirical weight b of the bandwidth
    parameters α₁ and α₂ blends. Level-crossing counting gives narrow-band cycles for a fraction α₂
    of the peaks. Range counting gives a cycle for every peak, but smaller by the factor α₂.

    The result is weight, scale and shape of two Weibull distributions of the amplitude over σ, in
    that order. A Rayleigh distribution of unit σ has the scale √2 and the shape 2.
    """
    a2 = irregularity
    a1 = np.clip(m1 / np.sqrt(m0 * m2), 1e-12, 1.0)
    denominator = np.maximum((1 - a2) ** 2, 1e-30)
    b = (
        (a1 - a2)
        * (1.112 * (1 + a1 * a2 - (a1 + a2)) * np.exp(2.11 * a2) + (a1 - a2))
        / denominator
    )
    b = np.where(1 - a2 < 1e-7, 1.0, b)  # it is 0/0 for a narrow band, where both bounds agree
    weight = np.stack([b * a2, 1 - b], axis=-1)
    scale = np.sqrt(2) * np.stack([np.ones_like(a2), a2], axis=-1)
    return weight, scale, np.array([2.0, 2.0])


def _zhao_parts(
    m0: np.ndarray, m1: np.ndarray, m2: np.ndarray, m4: np.ndarray, irregularity: np.ndarray
) -> _Mixture:
    """Return the Weibull and Rayleigh parts of Zhao and Baker (1992).

    The amplitude over σ exceeds Z with the probability w exp(-a Zᵇ) + (1 - w) exp(-Z²/2), where a,
    b and w are their empirical functions of the irregularity. The results are the weights, scales
    and shapes (..., 2) of the two distributions.
    """
    a = 8 - 7 * irregularity
    b = np.where(irregularity < 0.9, 1.1, 1.1 + 9 * (irregularity - 0.9))
    denominator = 1 - np.sqrt(2 / np.pi) * scipy.special.gamma(1 + 1 / b) * a ** (-1 / b)
    w = np.clip((1 - irregularity) / denominator, 0.0, 1.0)
    weight = np.stack([w, 1 - w], axis=-1)
    scale = np.stack([a ** (-1 / b), np.broadcast_to(np.sqrt(2), irregularity.shape)], axis=-1)
    return weight, scale, np.stack([b, np.broadcast_to(2.0, irregularity.shape)], axis=-1)


_PARTS = {
    "dirlik": _dirlik_parts,
    "tovo_benasciutti": _tovo_parts,
    "zhao_baker": _zhao_parts,
    "narrow_band": _narrow_parts,
}


def range_moment(
    ranges: RangeDistribution, power: ArrayLike, highest: np.ndarray | None = None
) -> np.ndarray:
    """Return the mean of range^power, of all ranges or of those up to the highest.

    Each Weibull part contributes scale^m Γ(1 + m / shape) P(1 + m / shape, (s / scale)^shape), with
    the incomplete gamma function P.

    Parameters
    ----------
    ranges : RangeDistribution
        Stress ranges of processes (...).
    power : float or (...) array
        The exponent m, such as the slope of an S-N curve.
    highest : (...) array, optional
        The largest range s that counts, in the unit of the stress.
    """
    power = np.asarray(power, dtype=float)[..., None]
    order = 1 + power / ranges.shape
    parts = ranges.weight * ranges.scale**power * scipy.special.gamma(order)
    if highest is not None:
        safe = np.where(ranges.scale > 0, ranges.scale, 1.0)
        reduced = np.minimum(np.asarray(highest)[..., None] / safe, 1e100) ** ranges.shape
        parts = parts * scipy.special.gammainc(order, reduced)
    return parts.sum(axis=-1)


def damage_rate(ranges: RangeDistribution, curve: SNCurve, factor: float = 1.0) -> np.ndarray:
    """Return the fatigue damage per second by Miner's rule: the cycle rate times E[1 / N(S)].

    Source: Miner (1945).

    Parameters
    ----------
    ranges : RangeDistribution
        Nominal stress ranges of processes (...) [Pa].
    curve : SNCurve
        Cycles to failure N at a stress range S.
    factor : float
        Factor on the stress: concentration times thickness effect.

    Returns
    -------
    (...) array
        Damage rate [1/s]; a damage of 1 is failure.
    """
    # With N = 10^intercept S^-slope for S in MPa, E[1 / N] is a constant times E[S^slope].
    steep = (factor / MEGAPASCAL) ** curve.slope * 10**-curve.intercept
    damage = steep * range_moment(ranges, curve.slope)
    if curve.second_slope is not None and curve.second_intercept is not None:
        # Below the knee, the flat part of the curve replaces the steep one.
        knee = np.broadcast_to(curve.knee / factor, ranges.rate.shape)
        flat = (factor / MEGAPASCAL) ** curve.second_slope * 10**-curve.second_intercept
        damage = damage - steep * range_moment(ranges, curve.slope, knee)
        damage = damage + flat * range_moment(ranges, curve.second_slope, knee)
    return ranges.rate * damage


def damage_equivalent_load(ranges: RangeDistribution, power: np.ndarray | float) -> np.ndarray:
    """Return the DEL (...) of one cycle per second.

    Constant ranges of this size do the same damage under an S-N curve with the Wöhler exponent
    `power`, which is a number or an array (...).

    Source: MLife manual.
    """
    return (ranges.rate * range_moment(ranges, power)) ** (1 / power)


def single_moment_del(spectra: np.ndarray, omega: np.ndarray, power: np.ndarray) -> np.ndarray:
    """Return a measure (...) that is proportional to the DEL, to compare changed spectra.

    It is the root of the moment of the order 2/m of `spectra` (..., frequencies), with the Wöhler
    exponents m in `power` (...).

    Source: Larsen and Lutes (1991).
    """
    weighted = spectra * omega ** (2 / np.asarray(power)[..., None])
    return np.sqrt(np.maximum(weighted @ integration_weights(omega), 0.0))


def wohler_exponents(channels: Sequence[str]) -> np.ndarray:
    """Return the Wöhler exponents (c,) of channels: of glass fibre for blades, else of steel."""
    return np.array([definition(name).wohler_exponent for name in channels])


@dataclass(frozen=True, eq=False, kw_only=True)
class TubeSection:
    """Section of a circular tube.

    Attributes
    ----------
    diameter, thickness : float
        Outer diameter and wall thickness [m].

    Raises
    ------
    ValueError
        For a wall thicker than the radius.
    """

    diameter: float
    thickness: float

    def __post_init__(self) -> None:
        if not 0 < self.thickness <= self.diameter / 2:
            raise ValueError(
                f"a tube of diameter {self.diameter:g} m cannot have a wall of {self.thickness:g} m"
            )

    @property
    def area(self) -> float:
        """Area of the wall [m²]."""
        return np.pi * (self.diameter - self.thickness) * self.thickness

    @property
    def second_moment(self) -> float:
        """Second moment of area about a diameter [m⁴]."""
        return float(np.pi / 64 * (self.diameter**4 - (self.diameter - 2 * self.thickness) ** 4))

    @property
    def modulus(self) -> float:
        """Section modulus of the outer fibre [m³]."""
        return 2 * self.second_moment / self.diameter


def bending_directions(angles: np.ndarray) -> np.ndarray:
    """Return the tensile stress (points, 2) per bending moment in a tube of unit section modulus.

    The points lie at `angles` from +x [rad]. The moments are those about x and y that the part
    above exerts on the part below.
    """
    return np.stack([np.sin(angles), -np.cos(angles)], axis=-1)


def moments_around(rows: np.ndarray, cross: np.ndarray) -> np.ndarray:
    """Return the spectral moments of stresses from those of the loads.

    Parameters
    ----------
    rows : (points, loads) array
        Stress at each point per unit of each load.
    cross : (..., 4, loads, loads) array
        Real cross-spectral moments of the loads.

    Returns
    -------
    (..., points, 4) array
    """
    out = np.einsum("pi,...kij,pj->...pk", rows, cross, rows, optimize=True)
    return np.maximum(out, 0.0)
