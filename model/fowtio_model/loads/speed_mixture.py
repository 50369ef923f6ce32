"""Damage and extremes of loads that are Gaussian at each rotor speed, while that varies slowly.

The damage enters the rainflow DEL through the single-moment method. The upcrossings enter the
extremes as the kurtosis that gives the same peak.

Theory: docs/theory/turbine.md#distribution-of-the-rotor-speed
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.extremes import kurtosis_of_hermite_coefficient

_CYCLES = 1000  # about those of a tower in one hour
_NEWTON_STEPS = 8


@dataclass(frozen=True, eq=False)
class SpeedMixture:
    """The spectra of channels at equally probable rotor speeds.

    Attributes
    ----------
    omega : (frequencies,) array
        Angular frequencies [rad/s].
    spectra, of_wind : (..., channels, frequencies) array
        The PSDs averaged over the speeds, and the part of them that follows the speed.
    factors : (speeds, frequencies) array
        On that part, with a mean of 1.
    """

    omega: np.ndarray
    spectra: np.ndarray
    of_wind: np.ndarray
    factors: np.ndarray

    def damage_factor(self, exponent: ArrayLike) -> np.ndarray:
        """Return the DEL (..., channels) of the mean damage over that of the mean spectrum.

        The damage for the Wöhler exponent m (channels,) grows as the spectral moment of order 2 / m
        to the power m / 2. Source: Larsen and Lutes (1991).
        """
        m = np.asarray(exponent, dtype=float)
        damage = self._relative_moment(2 / m[..., None]) ** (m[..., None] / 2)
        return damage.mean(axis=-1) ** (1 / m)

    def equivalent_kurtosis(self) -> np.ndarray:
        """Return the excess kurtosis (..., channels) that gives `hermite_ratio` the mixture's peak.

        The true kurtosis would overstate the peak, because the variance has a largest value.
        """
        variance = self._relative_moment(0)
        cycles = _CYCLES * np.sqrt(self._relative_moment(2) / variance)
        # Rice's formula, summed over the speeds, is solved for the level with one upcrossing.
        squared_level = np.zeros(variance.shape[:-1])
        for _ in range(_NEWTON_STEPS):
            crossings = cycles * np.exp(-squared_level[..., None] / (2 * variance))
            decay = np.average(1 / (2 * variance), axis=-1, weights=crossings)
            squared_level += np.log(crossings.mean(axis=-1)) / decay
        # The Hermite model raises the Gaussian level u by the factor 1 + c₄ (u² - 3), if κ is 1.
        if_gaussian = 2 * np.log(_CYCLES)  # u²
        c4 = np.maximum(np.sqrt(squared_level / if_gaussian) - 1, 0.0) / (if_gaussian - 3)
        return kurtosis_of_hermite_coefficient(c4)

    def _relative_moment(self, order: ArrayLike) -> np.ndarray:
        """Return a spectral moment (..., channels, speeds) over its mean."""
        weights = integration_weights(self.omega) * self.omega ** np.asarray(order)
        total = np.maximum(self.spectra, 0.0)
        change = (np.clip(self.of_wind, 0.0, total) * weights) @ (self.factors - 1).T
        mean = (total * weights).sum(axis=-1, keepdims=True)
        return np.maximum(1 + change / np.where(mean > 0, mean, np.inf), 1e-3)
