"""Turbulence over a turbine: over the turning rotor its collective part and its gradients.

The blades pass through eddies that change more slowly than the rotor turns, so part of the energy
moves to multiples of the blade-passing frequency. The wind over the disk is decomposed into
azimuthal modes u_k(r, t) e^{i k theta}, which are uncorrelated by symmetry. For a collective load,
B equally spaced blades transmit the modes k = B j at a frequency shifted by B j Omega. For a tilt
or yaw moment they transmit the modes k = B j - 1 and B j + 1.

Source: Kristensen and Frandsen (1982); Connell (1982).

Theory: docs/theory/turbine.md#wind
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.conventions import freeze
from fowtio_model.environment.wind import WindState, coherence_rate, side_spectra, wind_spectrum
from fowtio_model.frequencies import band_edges, midpoints
from fowtio_model.reuse import cached_property, shared_results

_HARMONICS = 2  # of the blade-passing frequency
_PARTS = 8  # of a frequency band
# Cells of the distance from a rotor harmonic, over the rotor speed; 5 % wide far from it
_OFFSETS = 0.004 * np.sinh(np.linspace(-11, 11, 441))
_ROOT = 0.15  # fraction of the radius without aerodynamic load
_RADII, _ANGLES = 14, 48  # quadrature points over radius and azimuth
_RATES = np.geomspace(1e-5, 1e3, 160)  # 1/m, at which the coherence is tabulated
_REST_RATES = np.geomspace(1e-4, 1e3, 42)  # the same for structures at rest


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorSensitivity:
    """Sensitivity of the thrust of a blade to the wind at each radius.

    Attributes
    ----------
    radius : (radii,) array
        Distance from the rotor axis [m].
    weight : (radii,) array
        Relative sensitivity per length [-].
    step : (radii,) array
        Quadrature weights of the radii [m].
    rotor_speed : float
        [rad/s], zero without rotational sampling.
    speed_std : float
        Standard deviation of the rotor speed, which spreads the multiples of the blade-passing
        frequency [rad/s].
    load : (radii,) array, optional
        Relative mean thrust per length [-]. The default is `weight`.
    """

    radius: np.ndarray
    weight: np.ndarray
    step: np.ndarray
    blades: int
    rotor_speed: float
    speed_std: float = 0.0
    load: np.ndarray = None  # type: ignore[assignment]  # set below

    def __post_init__(self) -> None:
        if self.load is None:
            object.__setattr__(self, "load", self.weight)
        freeze(self, radius=("r",), weight=("r",), step=("r",), load=("r",))

    @cached_property
    def mode_tables(self) -> tuple[_ModeTable, _ModeTable]:
        """Weighted coherence of the azimuthal modes, for collective loads and for moments."""
        orders = self.blades * _HARMONICS + 1
        return _ModeTable(self, power=0, orders=orders), _ModeTable(self, power=1, orders=orders)

    @property
    def harmonics(self) -> np.ndarray:
        """Multiples of the rotor speed at which the blade loads have peaks [rad/s]."""
        return self.rotor_speed * np.arange(1, self.blades * _HARMONICS + 1)

    @property
    def gradient_arm(self) -> float:
        """Moment about the hub of a unit gradient over the thrust of a unit wind [m²].

        It is the integral of w r² over twice the integral of w.
        """
        weight = self.weight * self.step
        return float(weight @ self.radius**2 / (2 * weight.sum()))


@dataclass(frozen=True, eq=False, kw_only=True)
class ParkedSensitivity:
    """Sensitivity of a load on a structure at rest to the turbulence at its points.

    Attributes
    ----------
    position : (points, 2) array
        Lateral and vertical position in the wind [m].
    weight : (components, points) array
        Change of the load with the longitudinal, the lateral and, optionally, the vertical wind at
        each point.
    """

    position: np.ndarray
    weight: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, position=("n", 2), weight=("c", len(self.position)))

    @property
    def radius(self) -> np.ndarray:
        """Half the extent (1,) of the structure [m]."""
        return np.ptp(self.position, axis=0).max(keepdims=True) / 2

    @cached_property
    def _admittance(self) -> np.ndarray:
        """Aerodynamic admittance (components, rates) at the coherence rates `_REST_RATES`.

        It is the variance wᵀ C w of the load, with the weights w and the coherence matrix C, over
        the variance in a fully coherent wind.
        """
        distance = np.linalg.norm(self.position[:, None] - self.position, axis=-1)
        coherence = np.exp(-_REST_RATES[:, None, None] * distance)
        variance = np.einsum("cn,rnm,cm->cr", self.weight, coherence, self.weight, optimize=True)
        coherent_variance = np.maximum(self.weight.sum(axis=1) ** 2, 1e-300)
        return np.minimum(variance / coherent_variance[:, None], 1.0)

    def spectra(self, wind: WindState, omega: ArrayLike) -> np.ndarray:
        """Return the spectra (components, frequencies) of a uniform wind that gives the same load.

        They are the spectra at a point [(m/s)²/(rad/s)] times the aerodynamic admittance.
        """
        omega = np.asarray(omega, dtype=float)
        at_point = np.concatenate([wind_spectrum(wind, omega)[None], side_spectra(wind, omega)])
        at_point = at_point[: len(self.weight)]
        if wind.averaging == "point" or wind.spectrum == "none":
            return at_point
        log_rate = np.log(np.clip(coherence_rate(wind, omega), _REST_RATES[0], _REST_RATES[-1]))
        admittance = [np.interp(log_rate, np.log(_REST_RATES), row) for row in self._admittance]
        return at_point * admittance


@shared_results(256)  # with its tables of modes
def rotor_sensitivity(
    diameter: float, blades: int, rotor_speed: float, mean_speed: float
) -> RotorSensitivity:
    """Return how much the wind at each radius contributes to the thrust of an optimum (Betz) rotor.

    The weight is the radius times Prandtl's tip-loss factor. That factor takes the inflow angle of
    such a rotor, through which the air passes at 2/3 of the wind speed. The blade root is omitted.

    Parameters
    ----------
    diameter : float
        Rotor diameter [m].
    blades : int
        Number of blades.
    rotor_speed : float
        Mean rotor speed [rad/s]; zero omits the tip loss.
    mean_speed : float
        Mean wind speed at the hub [m/s].
    """
    tip = diameter / 2
    radius, step = loaded_radii(tip)
    loss = np.ones_like(radius)
    if rotor_speed > 0 and blades > 0:
        inflow_angle = np.arctan2(2 / 3 * mean_speed, rotor_speed * radius)
        exponent = -blades / 2 * (tip - radius) / (radius * np.sin(inflow_angle))
        loss = 2 / np.pi * np.arccos(np.exp(exponent))
    return RotorSensitivity(
        radius=radius, weight=radius * loss, step=step, blades=blades, rotor_speed=rotor_speed
    )


def loaded_radii(tip: float) -> tuple[np.ndarray, np.ndarray]:
    """Return radii of a blade with aerodynamic load and their quadrature weights [m]."""
    nodes, weights = np.polynomial.legendre.leggauss(_RADII)
    low = _ROOT * tip
    return low + (nodes + 1) / 2 * (tip - low), weights / 2 * (tip - low)


def rotor_spectra(
    wind: WindState, rotor: RotorSensitivity | ParkedSensitivity, omega: ArrayLike
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the spectra of the wind inputs: longitudinal wind, lateral wind and gradients.

    The collective wind gives the same thrust as the turbulent field, the gradients give the same
    tilt and yaw moments. The lateral wind is the mean over the rotor; the standard gives it no
    coherence, here it has that of the longitudinal wind. All are uncorrelated. With
    `wind.averaging` "point" the winds are those at the hub and the gradients are zero. A structure
    at rest has no gradients.

    Source: Kristensen and Frandsen (1982); Connell (1982).

    Parameters
    ----------
    wind : WindState
        The turbulence at a point and its coherence.
    rotor : RotorSensitivity or ParkedSensitivity
        How much the wind at each radius or point contributes to the load.
    omega : (frequencies,) array
        Angular frequency [rad/s].

    Returns
    -------
    collective : (frequencies,) array
        One-sided spectrum [(m/s)²/(rad/s)].
    lateral : (frequencies,) array
        One-sided spectrum [(m/s)²/(rad/s)].
    gradient : (frequencies,) array
        One-sided spectrum of the vertical gradient, which is that of the lateral one too
        [(m/s/m)²/(rad/s)].
    """
    omega = np.asarray(omega, dtype=float)
    if isinstance(rotor, ParkedSensitivity):
        longitudinal, lateral = rotor.spectra(wind, omega)
        return longitudinal, lateral, np.zeros_like(omega)
    lateral, _ = side_spectra(wind, omega)
    if wind.averaging == "point" or wind.spectrum == "none":
        return wind_spectrum(wind, omega), lateral, np.zeros_like(omega)

    thrust, moment = _sampled_load_spectra(wind, rotor, omega)

    # The loads of a unit wind and of a unit gradient convert these load spectra back to wind.
    weight = rotor.weight * rotor.step
    thrust_per_wind = weight.sum()
    moment_per_gradient = weight @ rotor.radius**2
    # The lateral wind is only averaged over the rotor: the azimuthal mode 0 of its coherence.
    thrust_modes, _ = rotor.mode_tables
    admittance = thrust_modes(order=0, rate=coherence_rate(wind, omega)) / thrust_per_wind**2
    return thrust / thrust_per_wind**2, lateral * admittance, moment / moment_per_gradient**2


def _sampled_load_spectra(
    wind: WindState, rotor: RotorSensitivity, omega: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the spectra (frequencies,) of a rotor's thrust and moment at `omega` [rad/s].

    The harmonic of order 0 is centred on zero frequency. If the rotor turns, rotational sampling
    adds peaks around the positive and negative multiples of the blade-passing frequency.
    """
    thrust, moment = _harmonic_spectra(wind, rotor, order=0, offset=omega)
    if rotor.rotor_speed > 0:
        for multiple in range(1, _HARMONICS + 1):
            order = multiple * rotor.blades
            offset, (thrust_peak, moment_peak) = _spread_harmonic(wind, rotor, order)
            both_signs = np.array([[-1], [1]])
            distance = np.abs(omega + order * rotor.rotor_speed * both_signs)  # from the harmonic
            thrust += np.interp(distance, offset, thrust_peak, right=0.0).sum(axis=0)
            moment += np.interp(distance, offset, moment_peak, right=0.0).sum(axis=0)
    return thrust, moment


def _harmonic_spectra(
    wind: WindState, rotor: RotorSensitivity, order: int, offset: np.ndarray
) -> np.ndarray:
    """Return the spectra (2, offsets) of thrust and hub moment around a rotor harmonic.

    `offset` is the distance from that harmonic [rad/s]. The thrust takes the wind's azimuthal mode
    of the same order. The rotating lever of a moment makes it take the two neighbouring modes.
    """
    # Each table gives an azimuthal Fourier mode of the coherence exp(-rate distance), summed over
    # pairs of radii with their weights in that load.
    thrust, moment = rotor.mode_tables
    rate = coherence_rate(wind, offset)
    coherence = [thrust(order, rate), moment(order - 1, rate) + moment(order + 1, rate)]
    return wind_spectrum(wind, offset) * np.array(coherence)


def _spread_harmonic(
    wind: WindState, rotor: RotorSensitivity, order: int
) -> tuple[np.ndarray, np.ndarray]:
    """Return the spectral peak of the rotor loads around `order` times the rotor speed.

    A Gaussian rotor speed with the standard deviation `rotor.speed_std` widens the peak.

    Returns
    -------
    offset : (offsets,) array
        Positive distances from the harmonic, about which the peak is symmetric [rad/s].
    spectra : (2, offsets) array
        Spectra of thrust and hub moment.
    """
    edges = _OFFSETS * rotor.rotor_speed
    offset = midpoints(edges)[len(edges) // 2 :]  # the positive half
    spectra = _harmonic_spectra(wind, rotor, order, offset)
    if rotor.speed_std > 0:
        # Convolve with the distribution of the harmonic's frequency, integrated over each cell.
        cdf = scipy.special.ndtr((edges[:, None] - offset) / (order * rotor.speed_std))
        both_sides = np.hstack([spectra[:, ::-1], spectra])
        spectra = both_sides @ np.diff(cdf, axis=0)
    return offset, spectra


def band_means(spectra: Callable[[np.ndarray], ArrayLike], omega: ArrayLike) -> np.ndarray:
    """Return the means of spectra over the bands around frequencies.

    Rotational sampling causes narrow peaks at multiples of the blade-passing frequency, which
    values at the frequencies alone could miss. Each band is therefore sampled `_PARTS` times.

    Parameters
    ----------
    spectra : callable
        Returns spectra (..., samples) at frequencies (samples,).
    omega : (frequencies,) array
        Angular frequencies in rising order.

    Returns
    -------
    (..., frequencies) array
    """
    omega = np.asarray(omega, dtype=float)
    if len(omega) < 2:
        return np.asarray(spectra(omega))
    edges = band_edges(omega)
    samples = edges[:-1, None] + np.diff(edges)[:, None] * (np.arange(_PARTS) + 0.5) / _PARTS
    values = np.asarray(spectra(samples.ravel()))
    return values.reshape(*values.shape[:-1], *samples.shape).mean(axis=-1)


class _ModeTable:
    """Weighted coherence of the azimuthal modes, tabulated over the coherence rate."""

    def __init__(self, rotor: RotorSensitivity, power: int, orders: int) -> None:
        """Weight the modes up to `orders` by radius^power: 0 for the thrust, 1 for a moment."""
        weight = rotor.weight * rotor.step * rotor.radius**power
        modes = _coherence_modes(tuple(rotor.radius.tolist()), orders)
        self.values = modes @ np.outer(weight, weight).ravel()

    def __call__(self, order: int, rate: np.ndarray) -> np.ndarray:
        """Return the weighted coherence of mode ±order at coherence rates (frequencies,) [1/m]."""
        rate = np.clip(rate, _RATES[0], _RATES[-1])
        return np.interp(np.log(rate), np.log(_RATES), self.values[:, abs(order)])


@shared_results(8)  # all weights of one rotor use them
def _coherence_modes(radius: tuple[float, ...], orders: int) -> np.ndarray:
    """Return the Fourier modes (rates, orders + 1, radii × radii) of the coherence in azimuth.

    Mode k is 1/π ∫ exp(-κ d) cos kθ dθ over half a turn, for each κ of `_RATES`. d is the distance
    between two points at the radii r and s [m] whose azimuths differ by θ.
    """
    theta = (np.arange(_ANGLES) + 0.5) * np.pi / _ANGLES
    r, s = np.array(radius)[:, None, None], np.array(radius)[None, :, None]
    distance = np.sqrt(np.maximum(r**2 + s**2 - 2 * r * s * np.cos(theta), 0.0))
    coherence = np.exp(-_RATES[:, None, None] * distance.reshape(-1, _ANGLES))
    cosines = np.cos(np.outer(np.arange(orders + 1), theta)) / _ANGLES
    return np.ascontiguousarray((coherence @ cosines.T).swapaxes(1, 2))
