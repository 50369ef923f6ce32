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
from fowtio_model.environment.wind import WindState, wind_spectrum

_OMEGA = 2 * np.pi * np.geomspace(1e-3, 0.3, 40)  # rad/s, below the blade-passing frequency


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


def filter_response(time_constants: np.ndarray, omega: ArrayLike) -> np.ndarray:
    """Return the response H of the `averaging_filter` with these time constants [s] at omega."""
    first_lag, lead, second_lag = (1 + 1j * np.asarray(omega) * t for t in time_constants)
    return lead / (first_lag * second_lag)
