"""The wind over the rotor from that at the hub, by a filter of two states.

The rotor averages eddies that are smaller than itself. The filter gives the wind at the hub the
amplitudes of that average; its phase is that of a causal filter, so the average comes later.

Theory: docs/theory/methods.md#wind-speed
"""

from __future__ import annotations

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.environment.rotor_wind import ParkedSensitivity, RotorSensitivity, rotor_spectra
from fowtio_model.environment.wind import WindState, standard_deviation, wind_spectrum

_OMEGA = 2 * np.pi * np.geomspace(1e-3, 0.3, 40)  # rad/s, below the blade-passing frequency
GUST_INTERVAL = 1.0  # s at full scale, between the samples from which an FMU measures a wind
_MEAN_MEMORY = 30  # samples, as in templates/fmu/gusts.h


def rotor_gain(
    wind: WindState, rotor: RotorSensitivity | ParkedSensitivity, omega: ArrayLike
) -> np.ndarray:
    """Return the amplitude of the rotor-effective wind over that at the hub, at most 1.

    Parameters
    ----------
    wind : WindState
        The turbulence and its coherence.
    rotor : RotorSensitivity or ParkedSensitivity
        How the rotor weights the wind over its disk.
    omega : (frequencies,) array
        Angular frequencies [rad/s].
    """
    collective, _, _ = rotor_spectra(wind, rotor, omega)
    return np.minimum(np.sqrt(collective / wind_spectrum(wind, omega)), 1.0)


def averaging_filter(wind: WindState, rotor: RotorSensitivity | ParkedSensitivity) -> np.ndarray:
    """Return T1, T2 and T3 [s] of the filter from the hub wind to the rotor-averaged wind.

    The filter is H(s) = (1 + T2 s) / ((1 + T1 s) (1 + T3 s)). The logarithm of |H| is fitted to
    that of `rotor_gain`, weighted by the energy of the wind over the rotor.
    """
    gain = rotor_gain(wind, rotor, _OMEGA)
    weight = np.sqrt(wind_spectrum(wind, _OMEGA) * _OMEGA) * gain

    def error(logarithms: np.ndarray) -> np.ndarray:
        time_constants = np.exp(logarithms)
        return weight * np.log(np.abs(filter_response(time_constants, _OMEGA)) / gain)

    # The optimiser starts from multiples of the time in which the wind passes one rotor radius.
    passage = rotor.radius[-1] / wind.mean_speed
    start = np.log(passage * np.array([20.0, 15.0, 1.0]))
    # In light wind the best T3 tends to zero, which no explicit time step can integrate.
    shortest = np.log(0.1 * passage)
    return np.exp(scipy.optimize.least_squares(error, start, bounds=(shortest, np.inf)).x)


def gust_shares(
    wind: WindState, rotor: RotorSensitivity | ParkedSensitivity, interval: float
) -> np.ndarray:
    """Return the variances (2,) of the wind over the rotor and at the hub, about running means.

    Both are shares of the whole variance at the hub. Each sample, at an `interval` [s], moves the
    mean by 1 / N of the difference, which leaves H = 1 - 1 / (N - (N - 1) exp(-iω interval)).
    """
    omega = 2 * np.pi * np.geomspace(1e-4, 0.5, 60) / interval
    delay = np.exp(-1j * omega * interval)
    about_mean = np.abs(1 - 1 / (_MEAN_MEMORY - (_MEAN_MEMORY - 1) * delay)) ** 2
    at_hub = about_mean * wind_spectrum(wind, omega)
    variances = np.trapezoid([at_hub * rotor_gain(wind, rotor, omega) ** 2, at_hub], omega)
    return variances / standard_deviation(wind) ** 2


def filter_response(time_constants: np.ndarray, omega: ArrayLike) -> np.ndarray:
    """Return the response H of the `averaging_filter` with these time constants [s] at omega."""
    first_lag, lead, second_lag = (1 + 1j * np.asarray(omega) * t for t in time_constants)
    return lead / (first_lag * second_lag)
