"""Wave spectra and directional spreading.

Spectra are one-sided in m²/(rad/s): the variance of the elevation is their integral over omega, and
m0 = Hs²/16. Headings are directions of propagation. Every spectrum with a peak is a sum of at most
two wave systems. Each is a generalised gamma shape x^-n exp(-(n/m) x^-m) of x = omega / peak
frequency, normalised to unit area; n = 5, m = 4 is Pierson-Moskowitz.

Theory: docs/theory/floater.md#waves
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from math import lgamma
from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.conventions import STANDARD_GRAVITY, freeze, wrapped
from fowtio_model.environment.current import WavesOnCurrent
from fowtio_model.frequencies import integration_weights
from fowtio_model.names import explains_mistakes

_PEAK = ("significant_height", "peak_period")
# parameters of each kind: needed, optional, and those of which exactly one is given
_PARAMETERS: dict[str, tuple[tuple[str, ...], tuple[str, ...], tuple[str, ...]]] = {
    "jonswap": (_PEAK, ("gamma",), ()),
    "pierson_moskowitz": (_PEAK, (), ()),
    "white_noise": (("band",), (), ("level", "significant_height")),
    "torsethaugen": (_PEAK, (), ()),
    "ochi_hubble": ((), (), ("significant_height", "systems")),
    "table": (("omega", "spectrum"), (), ()),
    "still": ((), (), ()),
}
KINDS = tuple(_PARAMETERS)
REGULAR_WIDTH = 0.005  # relative half width of the band that represents a regular wave
_NODES, _WEIGHTS = np.polynomial.legendre.leggauss(100)
_DISCRETE = 8  # components that are kept as regular waves; each adds to the frequency grid
_NEGLIGIBLE = 1e-3  # of the variance
_SECTORS = 24  # at most, of the directions
_STEP = 0.03  # of the mean frequency: about the step of the default frequency grid


@explains_mistakes(
    Hs="significant_height", Tp="peak_period", WaveDir="heading [rad]", Spectrum="kind"
)
@dataclass(frozen=True, eq=False, kw_only=True)
class SeaState:
    """A sea: a spectrum, a heading and a spreading.

    Attributes
    ----------
    kind : str
        Kind of spectrum: "jonswap", "pierson_moskowitz", "white_noise", "torsethaugen",
        "ochi_hubble", "table" or "still".
    significant_height : float, optional
        Hs = 4 sqrt(m0) [m], for all kinds but table and still. White noise takes this or `level`.
    peak_period : float, optional
        Tp [s], for jonswap, pierson_moskowitz and torsethaugen.
    gamma : float, optional
        JONSWAP peak factor [-]. None takes `default_gamma`.
    normalisation : {"iec", "exact"}
        For jonswap. "iec" is the factor 1 - 0.287 ln gamma of IEC 61400-3, as in OpenFAST: m0 is
        Hs²/16 within 0.5 % for gamma up to 5 and within 2 % at 7. "exact" gives m0 = Hs²/16.
    heading : float
        Direction of propagation [rad].
    spreading : float, optional
        Exponent s of cos^2s(pi (theta - heading)/range) [-]. None is a long-crested sea.
    spreading_range : float
        Full range of the directions [rad].
    level : float, optional
        One-sided level of white noise over `band` [m²/Hz].
    band : tuple of float, optional
        Lowest and highest frequency of white noise [Hz].
    systems : (2, 3) array, optional
        Hs [m], Tp [s] and lambda [-] of swell and wind sea, for ochi_hubble. None takes the most
        probable values for `significant_height`.
    omega, spectrum : (frequencies,) array, optional
        [rad/s] and [m²/(rad/s)], for table. Interpolated linearly, zero outside.
    low_cutoff, high_cutoff : float
        The spectrum is zero below and above [rad/s] (WvLowCOff and WvHiCOff of OpenFAST).
    on_current : WavesOnCurrent, optional
        A current that changes the spectrum.

    Raises
    ------
    ValueError
        If a parameter is missing, not used by the kind, or out of range.
    """

    kind: str = "jonswap"
    significant_height: float | None = None
    peak_period: float | None = None
    gamma: float | None = None
    normalisation: str = "iec"
    heading: float = 0.0
    spreading: float | None = None
    spreading_range: float = 2 * np.pi
    level: float | None = None
    band: tuple[float, float] | None = None
    systems: np.ndarray | None = None
    omega: np.ndarray | None = None
    spectrum: np.ndarray | None = None
    low_cutoff: float = 0.0
    high_cutoff: float = np.inf
    on_current: WavesOnCurrent | None = None

    def __post_init__(self) -> None:
        """Make the arrays read-only, and check that the parameters suit the kind of sea."""
        freeze(self, systems=(2, 3), omega=("n",), spectrum=("n",))
        if self.kind not in KINDS:
            raise ValueError(f"unknown kind of sea {self.kind!r}; use one of {', '.join(KINDS)}")
        _check_parameters(self)
        _check_ranges(self)
        if self.omega is not None and self.spectrum is not None:  # only a table has them
            _check_table(self.omega, self.spectrum)
        if not 0 < self.spreading_range <= 2 * np.pi:
            raise ValueError(f"spreading_range is {self.spreading_range}, expected 0 to 2 pi rad")

    @property
    def height(self) -> float:
        """Hs [m] of any kind of sea: `significant_height`, or else 4 √m0 of the spectrum."""
        if self.significant_height is not None:
            return self.significant_height
        omega = self._frequencies
        return 4 * float(np.sqrt(np.trapezoid(wave_spectrum(self, omega), omega)))

    @property
    def period(self) -> float | None:
        """Tp [s] of any kind of sea: `peak_period`, or else that of the spectrum; None if still.

        The peak of a measured spectrum scatters, so the frequencies are averaged with the
        weight S⁴.

        Source: Young (1995).
        """
        if self.peak_period is not None:
            return self.peak_period
        omega = self._frequencies
        weight = wave_spectrum(self, omega) ** 4 * integration_weights(omega)
        return float(2 * np.pi / np.average(omega, weights=weight)) if weight.any() else None

    @property
    def _frequencies(self) -> np.ndarray:
        """Frequencies [rad/s] that resolve the spectrum."""
        if self.band is not None:
            return 2 * np.pi * np.linspace(*self.band, 1000)
        return np.geomspace(0.02, 100.0, 2000) if self.omega is None else self.omega

    @property
    def regular(self) -> bool:
        """Whether the sea is a `regular_wave`."""
        return self.band is not None and self.band[1] < self.band[0] * (1 + 3 * REGULAR_WIDTH)

    @property
    def equivalent_spreading(self) -> float | None:
        """The spreading exponent s that gives the same spread if the range of directions is 360°.

        The two spreading functions have the same mean cosine of the direction, s / (s + 1).
        """
        if self.spreading is None or self.spreading_range == 2 * np.pi:
            return self.spreading
        # Gauss quadrature; the nodes from -1 to 1 span the range of directions.
        weights = _WEIGHTS * np.cos(np.pi / 2 * _NODES) ** (2 * self.spreading)
        mean = np.average(np.cos(self.spreading_range / 2 * _NODES), weights=weights)
        return float(mean / (1 - mean))


def regular_wave(height: float, period: float, heading: float = 0.0) -> SeaState:
    """Return a narrow band with the variance H²/8 of a regular wave [m, s, rad]."""
    band = (1 - REGULAR_WIDTH) / period, (1 + REGULAR_WIDTH) / period
    # Hs = 4 √(H²/8) = √2 H
    return SeaState(
        kind="white_noise", significant_height=2**0.5 * height, band=band, heading=heading
    )


def _check_parameters(sea: SeaState) -> None:
    """Raise ValueError for missing parameters and for those that the kind of sea does not use."""
    needed, optional, one_of = _PARAMETERS[sea.kind]
    # These are the parameters of any kind, each once and in a fixed order.
    all_parameters = dict.fromkeys(
        name for kind in _PARAMETERS.values() for group in kind for name in group
    )
    given_parameters = [name for name in all_parameters if getattr(sea, name) is not None]

    missing = [name for name in needed if name not in given_parameters]
    if missing:
        raise ValueError(f"a {sea.kind} sea needs {' and '.join(missing)}")
    unused = [name for name in given_parameters if name not in needed + optional + one_of]
    if unused:
        raise ValueError(
            f"a {sea.kind} sea does not use {', '.join(unused)}; leave it out or choose another "
            "kind"
        )
    if one_of and sum(name in given_parameters for name in one_of) != 1:
        raise ValueError(
            f"a {sea.kind} sea needs either {one_of[0]} or {one_of[1]}, not both or neither"
        )


def _check_ranges(sea: SeaState) -> None:
    """Raise ValueError for values out of range."""
    for name in ("significant_height", "level"):
        value = getattr(sea, name)
        if value is not None and not (np.isfinite(value) and value >= 0):
            raise ValueError(
                f"{name} is {value}; it must be zero or more (a sea without waves is kind='still')"
            )
    if sea.peak_period is not None and not (np.isfinite(sea.peak_period) and sea.peak_period > 0):
        raise ValueError(f"peak_period is {sea.peak_period} s; it must be positive")

    if sea.normalisation not in ("iec", "exact"):
        raise ValueError(f"normalisation is {sea.normalisation!r}; use 'iec' or 'exact'")
    if sea.gamma is not None and not sea.gamma >= 1:
        raise ValueError(f"gamma is {sea.gamma}; it must be 1 (Pierson-Moskowitz) or more")
    # Above 7, the approximate normalisation of IEC 61400-3 no longer gives the stated Hs.
    if sea.gamma is not None and sea.gamma > 7 and sea.normalisation == "iec":
        raise ValueError(
            f"gamma is {sea.gamma}; it is 1 to 7 in JONSWAP spectra (in Python, "
            "normalisation='exact' allows more)"
        )

    if not np.isfinite(sea.heading):
        raise ValueError(f"heading is {sea.heading}; give the direction of propagation in rad")
    if sea.spreading is not None and not sea.spreading > 0:
        raise ValueError(
            f"spreading is {sea.spreading}; the exponent s must be positive, None is long-crested"
        )

    if sea.band is not None and not 0 <= sea.band[0] < sea.band[1] < np.inf:
        raise ValueError(f"band is {sea.band}; give the lowest and the highest frequency in Hz")
    if not 0 <= sea.low_cutoff < sea.high_cutoff:
        raise ValueError(
            f"cut-offs are {sea.low_cutoff} and {sea.high_cutoff} rad/s; they must rise from zero "
            "or more"
        )
    if sea.systems is not None and not (
        (sea.systems[:, 0] >= 0).all() and (sea.systems[:, 1:] > 0).all()
    ):
        raise ValueError(
            "systems holds rows (Hs, Tp, lambda); Hs must not be negative, Tp and lambda positive"
        )


def _check_table(omega: np.ndarray, spectrum: np.ndarray) -> None:
    """Raise ValueError unless the frequencies ascend and the spectrum is finite and ≥ 0."""
    if omega.size < 2 or not (np.diff(omega) > 0).all() or omega[0] < 0:
        raise ValueError(
            "the omega of a table must rise from zero or more and have at least two values"
        )
    if not (np.isfinite(spectrum).all() and (spectrum >= 0).all()):
        raise ValueError("the spectrum of a table must be finite and not negative")


# --- spectra --------------------------------------------------------------------------------------


# Tz, Tm01 and Te over Tp of JONSWAP spectra, as cubic polynomials of gamma. The first two are those
# of DNV-RP-C205, section 3.5.5, the last that of the 23rd ITTC's committee on waves (2002).
PERIOD_RATIOS = {
    "zero_crossing_period": (0.6673, 0.05037, -0.006230, 0.0003341),
    "mean_period": (0.7303, 0.04936, -0.006556, 0.0003610),
    "energy_period": (0.8255, 0.03852, -0.005537, 0.0003154),
}


def default_gamma(significant_height: float, peak_period: float) -> float:
    """Return the JONSWAP peak factor recommended for a sea state.

    Source: IEC 61400-3, annex B (WavePkShp DEFAULT of OpenFAST).

    Parameters
    ----------
    significant_height : float
        Significant wave height Hs [m].
    peak_period : float
        Peak period Tp [s].

    Returns
    -------
    float
        5 for Tp/sqrt(Hs) up to 3.6, 1 from 5, exp(5.75 - 1.15 Tp/sqrt(Hs)) between.
    """
    if significant_height == 0:
        return 1.0
    scaled_period = peak_period / np.sqrt(significant_height)
    if scaled_period <= 3.6:
        return 5.0
    return 1.0 if scaled_period >= 5 else float(np.exp(5.75 - 1.15 * scaled_period))


def peak_period_of(
    significant_height: ArrayLike,
    period: ArrayLike,
    gamma: ArrayLike = 0.0,
    kind: str = "zero_crossing_period",
) -> np.ndarray:
    """Convert a characteristic period [s] of JONSWAP seas to their peak period Tp (...) [s].

    `kind` says which period is given: "zero_crossing_period", "mean_period" or "energy_period". A
    peak factor `gamma` of 0 selects the `default_gamma`, which depends on Hs [m].

    Source: DNV-RP-C205; ITTC (2002), for the energy period.
    """
    period = np.asarray(period)
    ratio_of_gamma = np.polynomial.Polynomial(PERIOD_RATIOS[kind])  # period / Tp

    # The default gamma depends on the unknown Tp. The ratio is therefore tabulated over the range
    # of Tp / √Hs in which gamma varies, and looked up by period / √Hs.
    scaled_tp = np.linspace(3.6, 5.0, 57)
    ratios = ratio_of_gamma(np.array([default_gamma(1.0, tp) for tp in scaled_tp]))
    scaled_period = period / np.sqrt(np.maximum(significant_height, 1e-12))
    default_ratio = np.interp(scaled_period, scaled_tp * ratios, ratios)

    gamma = np.array(gamma)
    return period / np.where(gamma > 0, ratio_of_gamma(gamma), default_ratio)


def equivalent_sea(seas: Sequence[SeaState]) -> SeaState:
    """Return the JONSWAP sea with the Hs and Tz of several seas together.

    It has the heading and the spreading of the sea with the largest variance of the velocity.
    """
    omega = np.geomspace(0.02, 100.0, 4000)
    m0, m2 = np.transpose(
        [moments(wave_spectrum(sea, omega), omega, orders=(0, 2)) for sea in seas]
    )
    if not m0.any():
        return SeaState(kind="still")
    height = 4 * float(np.sqrt(m0.sum()))
    zero_crossing_period = 2 * np.pi * np.sqrt(m0.sum() / m2.sum())
    main = seas[m2.argmax()]  # the moment m2 is the variance of the vertical velocity
    return SeaState(
        significant_height=height,
        peak_period=float(peak_period_of(height, zero_crossing_period)),
        heading=main.heading,
        spreading=main.spreading,
        spreading_range=main.spreading_range,
    )


def breaking_height(peak_period: float, gravity: float = STANDARD_GRAVITY) -> float:
    """Return the largest significant height that a sea of a peak period can have in deep water.

    Source: DNV-RP-C205, section 3.5: average steepness 2 pi Hs / (g Tp²) up to 1/15 for Tp up to
    8 s, 1/25 from 15 s, linear between.

    Parameters
    ----------
    peak_period : float
        Peak period Tp [s].
    gravity : float
        Acceleration of gravity [m/s²].

    Returns
    -------
    float
        The limit of Hs [m].
    """
    steepness = np.interp(peak_period, [8.0, 15.0], [1 / 15, 1 / 25])
    return float(steepness * gravity * peak_period**2 / (2 * np.pi))


def shortest_period(significant_height: float, gravity: float = STANDARD_GRAVITY) -> float:
    """Return the shortest peak period [s] that a sea of a significant height [m] can have.

    The inverse of `breaking_height`.

    Source: DNV-RP-C205, steepness of a sea state.
    """
    if significant_height == 0:
        return 0.0
    # Tp² = 2π Hs / (g steepness), and the limit of the steepness is between 1/25 and 1/15.
    period_squared_scale = 2 * np.pi * significant_height / gravity
    return float(
        scipy.optimize.brentq(
            lambda period: breaking_height(period, gravity) - significant_height,
            0.99 * np.sqrt(15 * period_squared_scale),
            1.01 * np.sqrt(25 * period_squared_scale),
        )
    )


def wave_spectrum(sea: SeaState, omega: ArrayLike) -> np.ndarray:
    """Return the spectrum of the wave elevation, all headings together.

    Source: IEC 61400-3, annex B (JONSWAP); Torsethaugen and Haver (2004); Ochi and Hubble (1976).

    Parameters
    ----------
    sea : SeaState
        The kind of spectrum and its parameters.
    omega : (...) array
        Angular frequency [rad/s].

    Returns
    -------
    (...) array
        One-sided spectrum [m²/(rad/s)], zero at and below zero frequency and outside the cut-offs.
    """
    omega = np.asarray(omega, dtype=float)
    if sea.kind in _SYSTEMS:
        parts = [_system_spectrum(omega, system) for system in _SYSTEMS[sea.kind](sea)]
        values = sum(parts, np.zeros(omega.shape))
    else:
        values = _WITHOUT_PEAK[sea.kind](sea, omega)
    if sea.on_current is not None:
        values = values * sea.on_current.factor(omega)
    within_cutoffs = (omega >= sea.low_cutoff) & (omega <= sea.high_cutoff) & (omega >= 0)
    return np.where(within_cutoffs, values, 0.0)


def jonswap_spectra(height: np.ndarray, period: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return the JONSWAP spectra (..., frequencies) [m²/(rad/s)] of many Hs [m] and Tp [s] (...).

    The peak factor and the normalisation are the defaults of the standard.

    Source: IEC 61400-3, annex B.
    """
    scaled_period = period / np.sqrt(np.maximum(height, 1e-12))
    gamma = np.clip(np.exp(5.75 - 1.15 * scaled_period), 1.0, 5.0)[..., None]  # `default_gamma`
    normalisation = 1 - 0.287 * np.log(gamma)

    peak = 2 * np.pi / period[..., None]
    x = np.maximum(omega / peak, 0.05)  # below this, the shape is zero in double precision
    variance = height[..., None] ** 2 / 16
    return variance / peak * normalisation * _unit_shape(x, n=5, m=4) * _enhancement(x, gamma)


def harmonic_variances(sea: SeaState, period: float, count: int) -> np.ndarray:
    """Return the variances (count,) [m²] of the harmonics 0, 1, ... of waves with a period [s].

    Each harmonic has the variance of the spectrum around it. A regular wave has a single harmonic.
    """
    harmonics = np.arange(count)
    if sea.regular and sea.period:
        return np.where(harmonics == round(period / sea.period), sea.height**2 / 16, 0.0)
    step = 2 * np.pi / period
    around = harmonics[:, None] + np.linspace(-0.45, 0.45, 10)
    return np.where(harmonics > 0, wave_spectrum(sea, step * around).mean(axis=1) * step, 0.0)


def spectrum_edges(sea: SeaState) -> tuple[float, ...]:
    """Return the lower and upper frequency [rad/s] at which a sea's spectrum is cut off.

    An edge at zero or infinity is omitted, so the result has none, one or two entries.
    """
    low, high = sea.low_cutoff, sea.high_cutoff
    if sea.band is not None:  # white noise, whose band is in Hz
        low, high = max(low, 2 * np.pi * sea.band[0]), min(high, 2 * np.pi * sea.band[1])
    if sea.omega is not None and sea.spectrum is not None and sea.spectrum.any():
        # A table is interpolated, so it ends at the zeros next to its first and last energy.
        ends = np.flatnonzero(sea.spectrum)[[0, -1]] + np.array([-1, 1])
        first, last = sea.omega.take(ends, mode="clip")
        low, high = max(low, first), min(high, last)
    return tuple(float(edge) for edge in (low, high) if 0 < edge < np.inf)


def _white_noise(sea: SeaState, omega: np.ndarray) -> np.ndarray:
    """Return a spectrum [m²/(rad/s)] that is constant within the sea's band and zero outside."""
    low, high = 2 * np.pi * np.asarray(sea.band)
    if sea.level is not None:
        level = sea.level / (2 * np.pi)
    else:
        assert sea.significant_height is not None
        level = sea.significant_height**2 / 16 / (high - low)
    # the band's own ends, converted from Hz, must not fall out by rounding
    slack = 1e-12 * high
    return np.where((omega >= low - slack) & (omega <= high + slack), level, 0.0)


class _WaveSystem(NamedTuple):
    """One peak of a wave spectrum. The defaults give the Pierson-Moskowitz shape."""

    height: float  # Hs [m]
    period: float  # Tp [s]
    n: float = 5  # the tail falls as ω⁻ⁿ
    m: float = 4  # exponent of the rise below the peak
    gamma: float = 1.0  # peak enhancement
    normalisation: float = 1.0  # restores the variance that the enhancement changes


def _system_spectrum(omega: np.ndarray, system: _WaveSystem) -> np.ndarray:
    """Return the spectrum [m²/(rad/s)] of a wave system: Hs²/16 times its enhanced unit shape."""
    if system.height == 0:
        return np.zeros(omega.shape)
    peak = 2 * np.pi / system.period
    # Below this limit the shape is zero in double precision; the clip avoids 0 times infinity.
    x = np.maximum(omega / peak, 0.05)
    level = system.height**2 / 16 / peak * system.normalisation
    values = level * _unit_shape(x, system.n, system.m) * _enhancement(x, system.gamma)
    return np.where(omega > 0.05 * peak, values, 0.0)


def _unit_shape(x: np.ndarray, n: float, m: float) -> np.ndarray:
    """Return the shape x⁻ⁿ exp(-(n/m) x⁻ᵐ), which peaks at x = 1, scaled to unit area."""
    c = (n - 1) / m
    log_scale = np.log(m) + c * np.log(n / m) - lgamma(c)
    log_x = np.log(x)
    return np.exp(log_scale - n * (log_x + np.exp(-m * log_x) / m))


def _enhancement(x: np.ndarray, gamma: np.ndarray | float) -> np.ndarray:
    """Return the JONSWAP peak enhancement, with width 0.07 up to the peak and 0.09 above."""
    width = np.where(x <= 1, 0.07, 0.09)
    return np.exp(np.log(gamma) * np.exp(-0.5 * ((x - 1) / width) ** 2))


def _exact_factor(n: float, m: float, gamma: float) -> float:
    """Return the factor that restores the area of a `_unit_shape` after its peak enhancement.

    The shape is proportional to x⁻ⁿ exp(-(n / m) x⁻ᵐ), with x = ω / ω_p. JONSWAP's enhancement by
    `gamma` has the width 0.07 below the peak and 0.09 above it.
    """
    if gamma == 1:
        return 1.0
    added_area = 0.0
    # Gauss quadrature on each side of the peak; beyond 8 widths the enhancement is 1 + 1e-14.
    for start, stop in ((1 - 8 * 0.07, 1.0), (1.0, 1 + 8 * 0.09)):
        half_width = (stop - start) / 2
        x = start + half_width * (_NODES + 1)
        added_area += half_width * np.sum(
            _WEIGHTS * _unit_shape(x, n, m) * (_enhancement(x, gamma) - 1)
        )
    return 1 / (1 + added_area)


def _height_and_period(sea: SeaState) -> tuple[float, float]:
    """Return Hs [m] and Tp [s] of a sea whose kind requires both."""
    assert sea.significant_height is not None
    assert sea.peak_period is not None
    return sea.significant_height, sea.peak_period


def _jonswap_systems(sea: SeaState) -> list[_WaveSystem]:
    height, period = _height_and_period(sea)
    gamma = default_gamma(height, period) if sea.gamma is None else sea.gamma
    exact = sea.normalisation == "exact"
    factor = _exact_factor(n=5, m=4, gamma=gamma) if exact else 1 - 0.287 * np.log(gamma)
    return [_WaveSystem(height, period, gamma=gamma, normalisation=factor)]


def _pierson_moskowitz_systems(sea: SeaState) -> list[_WaveSystem]:
    return [_WaveSystem(*_height_and_period(sea))]


def _ochi_hubble_systems(sea: SeaState) -> list[_WaveSystem]:
    systems = sea.systems
    if systems is None:
        assert sea.significant_height is not None
        systems = most_probable_systems(sea.significant_height)
    return [_WaveSystem(height, period, n=4 * shape + 1) for height, period, shape in systems]


def most_probable_systems(significant_height: float) -> np.ndarray:
    """Return the most probable Ochi-Hubble parameters for a significant height.

    The published fraction 0.54 of the wind sea in the height is the rounded sqrt(1 - 0.84²).
    The exact value is used, so that the two systems add up to the sea.

    Source: Ochi and Hubble (1976), table 2b.

    Parameters
    ----------
    significant_height : float
        Significant wave height Hs [m].

    Returns
    -------
    (2, 3) array
        Hs [m], Tp [s] and lambda [-] of swell and wind sea.
    """
    h = significant_height
    swell = (0.84 * h, 2 * np.pi / (0.70 * np.exp(-0.046 * h)), 3.0)
    wind = (
        np.sqrt(1 - 0.84**2) * h,
        2 * np.pi / (1.15 * np.exp(-0.039 * h)),
        1.54 * np.exp(-0.062 * h),
    )
    return np.array([swell, wind])


def _torsethaugen_systems(sea: SeaState) -> list[_WaveSystem]:
    """Return the primary and the secondary wave system of Torsethaugen and Haver (2004).

    The primary system has the sea's Tp, and a fraction of its Hs that falls with the distance of
    Tp from the period of a fully developed sea. The constants are empirical, in m and s.
    """
    height, period = _height_and_period(sea)
    if height == 0:
        return []
    developed_period = 6.6 * height ** (1 / 3)
    steepness_scale = 2 * np.pi * height / STANDARD_GRAVITY  # the steepness is this over Tp²

    if period <= developed_period:  # wind sea dominates, and swell is secondary
        distance = min((developed_period - period) / (developed_period - 2 * np.sqrt(height)), 1.0)
        fraction = 0.7 + 0.3 * np.exp(-((distance / 0.5) ** 2))
        gamma = 35 * (fraction * steepness_scale / period**2) ** (6 / 7)
        secondary_period = developed_period + 2
    else:  # swell dominates, and a fully developed wind sea is secondary
        distance = min((period - developed_period) / (25 - developed_period), 1.0)
        fraction = 0.6 + 0.4 * np.exp(-((distance / 0.3) ** 2))
        gamma = 35 * (steepness_scale / developed_period**2) ** (6 / 7) * (1 + 6 * distance)
        secondary_period = 6.6 * (np.sqrt(1 - fraction**2) * height) ** (1 / 3)

    gamma = max(gamma, 1.0)
    factor = _exact_factor(n=4, m=4, gamma=gamma)
    primary = _WaveSystem(fraction * height, period, n=4, gamma=gamma, normalisation=factor)
    secondary = _WaveSystem(np.sqrt(1 - fraction**2) * height, secondary_period, n=4)
    return [primary, secondary]


_SYSTEMS = {
    "jonswap": _jonswap_systems,
    "pierson_moskowitz": _pierson_moskowitz_systems,
    "ochi_hubble": _ochi_hubble_systems,
    "torsethaugen": _torsethaugen_systems,
}


_WITHOUT_PEAK = {
    "still": lambda sea, omega: np.zeros(omega.shape),
    "table": lambda sea, omega: np.interp(omega, sea.omega, sea.spectrum, left=0.0, right=0.0),
    "white_noise": _white_noise,
}


def moments(spectrum: ArrayLike, omega: ArrayLike, orders: ArrayLike) -> np.ndarray:
    """Return spectral moments: integrals of omega^order times the spectrum.

    Parameters
    ----------
    spectrum : (..., frequencies) array
        One-sided spectrum [unit²/(rad/s)].
    omega : (frequencies,) array
        Angular frequency [rad/s].
    orders : int or (orders,) array
        Powers of the frequency; 0 gives the variance.

    Returns
    -------
    (...) or (..., orders) array
        The moments [unit² (rad/s)^order].
    """
    omega, orders = np.asarray(omega, dtype=float), np.asarray(orders)
    powers = integration_weights(omega)[:, None] * omega[:, None] ** orders.reshape(-1)
    values = np.asarray(spectrum, dtype=float) @ powers
    return values[..., 0] if orders.ndim == 0 else values


# --- directions -----------------------------------------------------------------------------------


def spreading_weights(sea: SeaState, headings: ArrayLike) -> np.ndarray:
    """Return the fraction of a sea's energy for each of a set of headings.

    A heading takes the arc up to halfway to its neighbours, over which cos^2s is integrated
    exactly. At the ends of a set that does not cover the circle the arc is symmetric, and the
    fractions are scaled to sum to one. The energy of a long-crested sea is divided linearly
    between the two nearest headings.

    Source: DNV-RP-C205, directional distribution of wind sea and swell.

    Parameters
    ----------
    sea : SeaState
        The sea with its mean heading and its spreading exponent s.
    headings : (headings,) array
        Directions of propagation [rad] in any order. Two that are equal modulo 2 pi share their
        arc.

    Returns
    -------
    (headings,) array
        Weights that sum to one.

    Raises
    ------
    ValueError
        If the sea lies outside the set, in a gap of more than 90 degrees.
    """
    headings = np.atleast_1d(np.asarray(headings, dtype=float))
    offset = wrapped(headings - sea.heading)
    weights = (
        _weights_of_one_heading(offset) if sea.spreading is None else _weights_of_arcs(offset, sea)
    )
    if not weights.sum() > 0:
        raise ValueError(
            f"no energy of the sea heading {np.degrees(sea.heading):.1f} deg falls on headings "
            f"{np.degrees(headings.min()):.1f} to {np.degrees(headings.max()):.1f} deg; add "
            "headings around it"
        )
    return weights / weights.sum()


def _weights_of_one_heading(offset: np.ndarray) -> np.ndarray:
    """Divide a long-crested sea linearly between the two headings next to its direction.

    `offset` (headings,) is measured from that direction [rad]. All weights are zero unless the two
    enclose it and are at most 90° apart.
    """
    exact = np.abs(offset) < 1e-9
    if exact.any():
        return exact.astype(float)
    below, above = offset[offset < 0], offset[offset > 0]
    if not (below.size and above.size) or above.min() - below.max() > np.pi / 2 + 1e-6:
        return np.zeros(offset.size)

    # A heading that is listed twice, as -180° and 180° are, shares its weight.
    low, high = below.max(), above.min()
    at_low = np.abs(offset - low) < 1e-9
    at_high = np.abs(offset - high) < 1e-9
    low_weights = at_low / at_low.sum() * high / (high - low)
    high_weights = at_high / at_high.sum() * -low / (high - low)
    return low_weights + high_weights


def _weights_of_arcs(offset: np.ndarray, sea: SeaState) -> np.ndarray:
    """Return the integral of the spreading function over the arc of each heading.

    `offset` (headings,) is measured from the sea's mean direction [rad]. An arc reaches halfway to
    the neighbouring headings.
    """
    if offset.size == 1:
        return np.where(np.abs(offset) <= np.pi / 4, 1.0, 0.0)
    order = np.argsort(offset)
    gap_ahead = np.empty(offset.size)
    gap_ahead[order] = np.diff(offset[order], append=offset[order[0]] + 2 * np.pi)
    gap_behind = np.empty(offset.size)
    gap_behind[order] = np.roll(gap_ahead[order], 1)

    # A gap above 90° is an end of the set. There the arc is symmetric; a lone heading has none.
    widest = np.pi / 2 + 1e-6
    is_last = gap_ahead > widest
    is_first = gap_behind > widest
    upper = offset + np.where(is_last, np.where(is_first, 0.0, gap_behind), gap_ahead) / 2
    lower = offset - np.where(is_first, np.where(is_last, 0.0, gap_ahead), gap_behind) / 2
    return _cumulative_spreading(upper, sea) - _cumulative_spreading(lower, sea)


def _cumulative_spreading(angle: np.ndarray, sea: SeaState) -> np.ndarray:
    """Return the integral of the spreading function from -π to angles from the sea's heading [rad].

    The function is cos^2s(x) with x = π angle / range, scaled so that each full turn adds 1.
    """
    assert sea.spreading is not None
    turns = np.floor((angle + np.pi) / (2 * np.pi))
    x = np.pi * np.clip((angle - 2 * np.pi * turns) / sea.spreading_range, -0.5, 0.5)
    # The integral from -|x| to |x| is a regularised incomplete beta function.
    within_x = scipy.special.betainc(0.5, sea.spreading + 0.5, np.sin(x) ** 2)
    return turns + 0.5 + 0.5 * np.sign(x) * within_x


def directional_spectrum(
    seas: SeaState | Sequence[SeaState], omega: ArrayLike, headings: ArrayLike
) -> np.ndarray:
    """Return the spectrum of simultaneous, independent seas for each of a set of headings.

    Parameters
    ----------
    seas : SeaState or sequence of SeaState
        One sea, or several such as wind sea and swell.
    omega : (frequencies,) array
        Angular frequency [rad/s].
    headings : (headings,) array
        Directions of propagation [rad].

    Returns
    -------
    (headings, frequencies) array
        [m²/(rad/s)]. The sum over the headings is the spectrum of the elevation.

    Raises
    ------
    ValueError
        If a sea lies outside the headings, in a gap of more than 90 degrees.
    """
    seas = [seas] if isinstance(seas, SeaState) else seas
    headings, omega = np.atleast_1d(headings), np.atleast_1d(omega)
    total = np.zeros((headings.size, omega.size))
    for sea in seas:
        if sea.kind != "still":
            total += spreading_weights(sea, headings)[:, None] * wave_spectrum(sea, omega)
    return total


def seas_of_components(
    omega: np.ndarray, amplitude: np.ndarray, heading: np.ndarray
) -> list[SeaState]:
    """Convert sinusoidal wave components to simultaneous sea states with the same variance.

    Each component has a frequency `omega` [rad/s], an `amplitude` [m] and a `heading` [rad]. A few
    components become regular waves, and many become one tabulated spectrum for each direction. The
    sea with the most energy is first. The phases are lost.
    """
    variance = amplitude**2 / 2
    if not variance.any():
        return [SeaState(kind="still")]

    # Count the largest components that together have nearly all of the variance.
    order = np.argsort(-variance)
    count = np.searchsorted(np.cumsum(variance[order]), (1 - _NEGLIGIBLE) * variance.sum()) + 1
    if count <= _DISCRETE:
        return [
            regular_wave(2 * amplitude[k], 2 * np.pi / omega[k], heading[k]) for k in order[:count]
        ]

    vectors = variance * np.exp(1j * heading)  # the angle of their sum is the mean direction
    sector = _direction_sectors(heading, vectors)
    groups = [sector == value for value in np.unique(sector[variance > 0])]  # masks of components
    groups.sort(key=lambda group: -variance[group].sum())

    # A step that is a multiple of the components' spacing gives the spectra no ripple.
    spacing = np.median(np.diff(np.unique(omega), prepend=0.0))
    step = spacing * np.ceil(_STEP * np.average(omega, weights=variance) / spacing)
    return [
        _tabulated_sea(omega[group], variance[group], step, float(np.angle(vectors[group].sum())))
        for group in groups
    ]


def _direction_sectors(heading: np.ndarray, vectors: np.ndarray) -> np.ndarray:
    """Return labels (components,) that are equal for the wave components of one sector.

    Each `heading` [rad] is its own sector, unless there are too many. They are then binned by their
    angle from the mean direction. `vectors` is variance × exp(i heading) of each component.
    """
    if len(np.unique(heading)) <= _SECTORS:
        return heading
    from_mean = np.angle(vectors * vectors.sum().conj())
    span = np.ptp(from_mean) or 1.0  # avoids a division by zero
    return np.round(from_mean / span * (_SECTORS - 2))


def _tabulated_sea(
    omega: np.ndarray, variance: np.ndarray, step: float, heading: float
) -> SeaState:
    """Return a long-crested sea whose spectrum has the variances [m²] of wave components.

    Each variance is shared linearly between the two multiples of `step` next to the component's
    frequency `omega` [rad/s].
    """
    fraction, below = np.modf(np.maximum(omega / step, 1.0))
    spectrum = np.zeros(int(below.max()) + 3)  # the first and the last value stay zero
    np.add.at(spectrum, below.astype(int), (1 - fraction) * variance / step)
    np.add.at(spectrum, below.astype(int) + 1, fraction * variance / step)
    return SeaState(
        kind="table", omega=step * np.arange(len(spectrum)), spectrum=spectrum, heading=heading
    )
