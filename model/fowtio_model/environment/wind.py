"""Turbulence of the wind at a point: spectra and coherence of the standards.

Spectra are one-sided in (m/s)²/(rad/s). The standards give them per Hz, and S(omega) =
S(f) / (2 pi). `rotor_wind` has the wind over the rotor.

Theory: docs/theory/turbine.md#wind
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.conventions import rotation
from fowtio_model.reuse import cached_property

SPECTRA = ("kaimal", "von_karman", "api", "none")
# IEC 61400-1 table 1: reference intensity (A+ from ed. 4) and reference speed [m/s]
_REFERENCE_INTENSITY = {"A+": 0.18, "A": 0.16, "B": 0.14, "C": 0.12}
REFERENCE_SPEED = {"I": 50.0, "II": 42.5, "III": 37.5}
# Standard deviation over that of the longitudinal wind, and length over Lambda1, of the
# longitudinal, the lateral and the vertical component: IEC 61400-1 ed. 3, table B.1 (Kaimal)
_COMPONENTS = np.array([[1.0, 8.1], [0.8, 2.7], [0.5, 0.66]])
COMPONENT_RATIOS = _COMPONENTS[:, 0]
# In nearly calm air the standard deviation exceeds the mean speed. It stays below this value, also
# in the extreme turbulence of class A+.
_CALM_SIGMA = 3.5  # m/s
GUST_DURATION = 10.5  # s, of the extreme operating gust


@dataclass(frozen=True, kw_only=True)
class MeanWind:
    """A steady wind with a power-law profile.

    Attributes
    ----------
    speed, height : float
        Wind speed [m/s] at a height above still water [m].
    heading, upflow : float
        Direction of propagation, counter-clockwise from +x and above the horizontal [rad].
    shear : float
        Exponent of the power law.
    """

    speed: float
    height: float
    heading: float = 0.0
    upflow: float = 0.0
    shear: float = 0.0

    @cached_property
    def axes(self) -> np.ndarray:
        """Longitudinal, lateral and upward directions as columns (3, 3)."""
        return rotation([0.0, 0.0, self.heading]) @ rotation([0.0, -self.upflow, 0.0])

    def velocity(self, position: np.ndarray) -> np.ndarray:
        """Return the wind (..., 3) [m/s] at positions (..., 3) [m]."""
        level = np.maximum(position[..., 2:] / self.height, 0.01)
        return self.speed * level**self.shear * self.axes[:, 0]


@dataclass(frozen=True, kw_only=True)
class WindState:
    """The mean wind speed and the turbulence around it.

    Attributes
    ----------
    mean_speed : float
        Mean at hub height [m/s], over ten minutes (over one hour for api).
    hub_height : float
        Above still water [m].
    spectrum : str
        One of SPECTRA. "none" is a steady wind.
    turbulence_intensity : float, optional
        Standard deviation over mean speed [-]. Either this or `turbulence_class` is given. The api
        spectrum takes this or its own level.
    turbulence_class : {"A+", "A", "B", "C"}, optional
        Turbulence category of IEC 61400-1.
    turbulence_model : {"NTM", "ETM"}
        Normal or extreme turbulence, with `turbulence_class`.
    wind_class : {"I", "II", "III"}
        Wind turbine class of IEC 61400-1, for extreme turbulence.
    averaging : {"rotor", "point"}
        Whether `rotor_spectra` averages over the rotor or takes the wind at hub height.
    coherence_decay : float
        Decay coefficient a of the coherence [-].

    Raises
    ------
    ValueError
        If a parameter is missing, contradicts another or is out of range.
    """

    mean_speed: float
    hub_height: float
    spectrum: str = "kaimal"
    turbulence_intensity: float | None = None
    turbulence_class: str | None = None
    turbulence_model: str = "NTM"
    wind_class: str = "I"
    averaging: str = "rotor"
    coherence_decay: float = 12.0

    def __post_init__(self) -> None:
        """Raise ValueError for an unknown option or a value out of range.

        A steady wind ignores the parameters of the turbulence level, so they are not checked.
        """
        if self.spectrum not in SPECTRA:
            raise ValueError(
                f"unknown wind spectrum {self.spectrum!r}; use one of {', '.join(SPECTRA)}"
            )
        if self.averaging not in ("rotor", "point"):
            raise ValueError(f"averaging is {self.averaging!r}; use 'rotor' or 'point'")
        for name in ("hub_height", "coherence_decay"):
            value = getattr(self, name)
            if not value > 0:
                raise ValueError(f"{name} is {value}; it must be positive")
        if not (np.isfinite(self.mean_speed) and self.mean_speed >= 0):
            raise ValueError(f"mean_speed is {self.mean_speed} m/s; it must be zero or more")
        if self.spectrum != "none":
            _check_turbulence(self)


def _check_turbulence(wind: WindState) -> None:
    """Raise ValueError unless the level of the turbulence is defined once, and is plausible."""
    if wind.mean_speed == 0:
        raise ValueError(
            "turbulence needs a mean wind speed above zero; use spectrum='none' for a calm"
        )
    if wind.spectrum == "api":
        if wind.turbulence_class is not None:
            raise ValueError("the api spectrum has its own level: leave turbulence_class out")
    elif (wind.turbulence_intensity is None) == (wind.turbulence_class is None):
        raise ValueError(
            "give either turbulence_intensity or turbulence_class (or spectrum='none')"
        )

    # An intensity above 1 is probably a percentage, except in nearly calm air.
    largest = max(1.0, _CALM_SIGMA / wind.mean_speed)
    if wind.turbulence_intensity is not None and not 0 <= wind.turbulence_intensity < largest:
        raise ValueError(
            f"turbulence_intensity is {wind.turbulence_intensity}; it is a fraction, as 0.14 for "
            "14 %"
        )
    if wind.turbulence_class is not None:  # this call rejects unknown names
        turbulence_sigma(
            wind.turbulence_class, wind.turbulence_model, wind.mean_speed, wind.wind_class
        )


def turbulence_sigma(
    turbulence_class: str,
    turbulence_model: str,
    mean_speed: float,
    wind_class: str = "I",
    annual_mean: float | None = None,
) -> float:
    """Return the representative standard deviation sigma1 of the longitudinal turbulence.

    Source: IEC 61400-1, edition 3, equations 11 and 19 (c = 2 m/s).

    Parameters
    ----------
    turbulence_class : {"A+", "A", "B", "C"}
        Defines the reference turbulence intensity.
    turbulence_model : {"NTM", "ETM"}
        Normal or extreme turbulence model.
    mean_speed : float
        Mean wind speed at hub height [m/s].
    wind_class : {"I", "II", "III"}
        For ETM, with an annual mean of 0.2 Vref.
    annual_mean : float, optional
        Annual mean wind speed of a site, in place of that of the class [m/s].

    Returns
    -------
    float
        The standard deviation [m/s].

    Raises
    ------
    ValueError
        If a name is unknown.
    """
    for name, value, known in (
        ("turbulence_class", turbulence_class, tuple(_REFERENCE_INTENSITY)),
        ("turbulence_model", turbulence_model, ("NTM", "ETM")),
        ("wind_class", wind_class, tuple(REFERENCE_SPEED)),
    ):
        if value not in known:
            raise ValueError(f"unknown {name} {value!r}; use one of {', '.join(known)}")
    reference = _REFERENCE_INTENSITY[turbulence_class]
    if turbulence_model == "NTM":
        return reference * (0.75 * mean_speed + 5.6)
    c = 2.0  # m/s
    annual = annual_mean or 0.2 * REFERENCE_SPEED[wind_class]
    return c * reference * (0.072 * (annual / c + 3) * (mean_speed / c - 4) + 10)


def _turbulence_scale(hub_height: float) -> float:
    """Return the longitudinal turbulence scale Lambda1 [m] at a hub height [m].

    It is 0.7 z up to 60 m and 42 m above (IEC 61400-1 ed. 3, equation 5).
    """
    return 0.7 * min(hub_height, 60.0)


def gust_magnitude(
    turbulence_class: str, wind_class: str, speed: float, hub_height: float, diameter: float
) -> float:
    """Return V_gust [m/s] of the extreme operating gust.

    `speed` is that at the hub [m/s]; the height and the diameter of the rotor are in metres.

    Source: IEC 61400-1, edition 3, section 6.3.2.2.
    """
    one_year_extreme = 0.8 * 1.4 * REFERENCE_SPEED[wind_class]  # V_e1 = 0.8 V_e50
    sigma = turbulence_sigma(turbulence_class, "NTM", speed)
    over_rotor = 3.3 * sigma / (1 + 0.1 * diameter / _turbulence_scale(hub_height))
    return min(1.35 * (one_year_extreme - speed), over_rotor)


def operating_gust(time: np.ndarray, magnitude: float) -> np.ndarray:
    """Return what the gust of `gust_magnitude` adds to the wind speed [m/s] at times [s].

    Source: IEC 61400-1, extreme operating gust.
    """
    phase = np.pi * np.clip(time / GUST_DURATION, 0.0, 1.0)
    return -0.37 * magnitude * np.sin(3 * phase) * (1 - np.cos(2 * phase))


def standard_deviation(wind: WindState) -> float:
    """Return the standard deviation of the longitudinal turbulence at a point [m/s].

    Source: IEC 61400-1, turbulence models.
    """
    if wind.spectrum == "none":
        return 0.0
    if wind.turbulence_intensity is not None:
        return wind.turbulence_intensity * wind.mean_speed
    if wind.turbulence_class is None:  # api with its own level
        return float(np.sqrt(_api_variance(wind)))
    return turbulence_sigma(
        wind.turbulence_class, wind.turbulence_model, wind.mean_speed, wind.wind_class
    )


def wind_spectrum(wind: WindState, omega: ArrayLike) -> np.ndarray:
    """Return the spectrum of the longitudinal wind speed at hub height.

    Its integral is the variance, exactly for kaimal, less 0.2 % for von_karman (the standard rounds
    a factor to 71).

    Source: IEC 61400-1, edition 3, annex B.2 (Kaimal, with L = 8.1 Lambda1); IEC 61400-1,
    edition 2, annex B (von Karman, with L = 3.5 Lambda1, IECVKM of TurbSim); ISO 19901-1, A.7.4
    (API, or Froya).

    Parameters
    ----------
    wind : WindState
        The kind of spectrum, the mean speed and the turbulence level.
    omega : (...) array
        Angular frequency [rad/s].

    Returns
    -------
    (...) array
        One-sided spectrum [(m/s)²/(rad/s)].
    """
    frequency = np.abs(np.asarray(omega, dtype=float)) / (2 * np.pi)
    return _POINT_SPECTRA[wind.spectrum](wind, frequency) / (2 * np.pi)


def side_spectra(wind: WindState, omega: ArrayLike) -> np.ndarray:
    """Return the spectra (2, ...) of the lateral and the vertical wind speed at hub height.

    They are Kaimal spectra [(m/s)²/(rad/s)], whichever spectrum the longitudinal speed has.

    Source: IEC 61400-1, Kaimal spectrum and exponential coherence model.

    Parameters
    ----------
    wind : WindState
        The mean speed and the level of the longitudinal turbulence.
    omega : (...) array
        Angular frequency [rad/s].
    """
    frequency = np.abs(np.asarray(omega, dtype=float)) / (2 * np.pi)
    if wind.spectrum == "none":
        return np.zeros((2, *frequency.shape))
    lateral = _kaimal(wind, frequency, component=1)
    vertical = _kaimal(wind, frequency, component=2)
    return np.stack([lateral, vertical]) / (2 * np.pi)


def _kaimal(wind: WindState, frequency: np.ndarray, component: int = 0) -> np.ndarray:
    """Return the Kaimal spectrum [(m/s)²/Hz] of the component u, v or w at frequencies [Hz]."""
    ratio, length = _COMPONENTS[component]
    time = length * _turbulence_scale(wind.hub_height) / wind.mean_speed
    variance = (ratio * standard_deviation(wind)) ** 2
    return 4 * variance * time / (1 + 6 * frequency * time) ** (5 / 3)


def _von_karman(wind: WindState, frequency: np.ndarray) -> np.ndarray:
    """Return the longitudinal von Kármán spectrum [(m/s)²/Hz] at frequencies [Hz]."""
    time = 3.5 * _turbulence_scale(wind.hub_height) / wind.mean_speed
    return 4 * standard_deviation(wind) ** 2 * time / (1 + 71 * (frequency * time) ** 2) ** (5 / 6)


_API_EXPONENT = 0.468


def _api_constants(wind: WindState) -> tuple[float, float]:
    """Return level [m²/s] and time [s] of the API spectrum level / (1 + (time f)^n)^(5/(3 n)).

    The formulas are those of ISO 19901-1, A.7.4. They take the hourly mean speed at 10 m, `u10`,
    which is found by inverting the standard's logarithmic profile at the hub.
    """
    log_height = np.log(wind.hub_height / 10)

    def hub_speed_error(u10: float) -> float:
        return u10 * (1 + 0.0573 * np.sqrt(1 + 0.15 * u10) * log_height) - wind.mean_speed

    u10 = wind.mean_speed
    if log_height != 0:
        u10 = scipy.optimize.brentq(hub_speed_error, 0.0, 2 * wind.mean_speed + 1)
    level = 320 * (u10 / 10) ** 2 * (wind.hub_height / 10) ** 0.45
    time = 172 * (wind.hub_height / 10) ** (2 / 3) * (u10 / 10) ** -0.75
    return level, time


def _api_variance(wind: WindState) -> float:
    """Return the integral of the API spectrum over all frequencies [(m/s)²]."""
    level, time = _api_constants(wind)
    area = scipy.special.beta(1 / _API_EXPONENT, 2 / (3 * _API_EXPONENT)) / _API_EXPONENT
    return level / time * area


def _api(wind: WindState, frequency: np.ndarray) -> np.ndarray:
    """Return the API spectrum [(m/s)²/Hz] at frequencies [Hz], scaled to any given intensity."""
    level, time = _api_constants(wind)
    if wind.turbulence_intensity is not None:
        level *= standard_deviation(wind) ** 2 / _api_variance(wind)
    return level / (1 + (time * frequency) ** _API_EXPONENT) ** (5 / (3 * _API_EXPONENT))


_POINT_SPECTRA: dict[str, Callable[[WindState, np.ndarray], np.ndarray]] = {
    "kaimal": _kaimal,
    "von_karman": _von_karman,
    "api": _api,
    "none": lambda wind, frequency: np.zeros(frequency.shape),
}


def coherence_rate(wind: WindState, omega: ArrayLike) -> np.ndarray:
    """Return the rate kappa at which the coherence exp(-kappa r) decays with the distance r.

    Source: IEC 61400-1, edition 3, equation B.16.

    Parameters
    ----------
    wind : WindState
        The mean speed U, the hub height and the decay coefficient a.
    omega : (...) array
        Angular frequency [rad/s].

    Returns
    -------
    (...) array
        a sqrt((f/U)² + (0.12/Lc)²) with Lc = 8.1 Lambda1 [1/m].
    """
    scale = 8.1 * _turbulence_scale(wind.hub_height)
    frequency = np.asarray(omega, dtype=float) / (2 * np.pi)
    return wind.coherence_decay * np.hypot(frequency / wind.mean_speed, 0.12 / scale)
