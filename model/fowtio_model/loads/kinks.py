"""Extremes and fatigue of anchor tensions that seabed friction reduces to zero at times.

Such a tension is a function of its linear part, which `MeanRestoring.clipped_tensions` tabulates.
It is a transformed Gaussian process, whose extremes are the transformed extremes.

Source: Rychlik et al. (1997).

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

import numpy as np

from fowtio_model import fourier
from fowtio_model.loads.extremes import hermite_ratio
from fowtio_model.loads.synthesis import SAMPLES_PER_UPCROSSING
from fowtio_model.mooring.quasi_static import LEVELS
from fowtio_model.rainflow import record_damage

_SAMPLES = 2**16  # 2,700 upcrossings of the mean, of which 30 reach three standard deviations


def kink_range_factor(
    tension: np.ndarray,
    spectrum: np.ndarray,
    omega: np.ndarray,
    *,
    rate: float,
    shape: tuple[float, float],
    exponent: int,
) -> float:
    """Return the rainflow DEL of a tension over that of a linear one with the same variance.

    Both are counted in one synthesised record of the linear tension.

    Parameters
    ----------
    tension : (levels,) array
        Tension [N] when its linear part is at the `LEVELS`, which are standard deviations.
    spectrum, omega : (frequencies,) arrays
        One-sided PSD of the linear tension [N²/(rad/s)], and its frequencies [rad/s].
    rate : float
        Its rate of upcrossings of the mean [1/s].
    shape : pair of float
        Its skewness and excess kurtosis.
    exponent : int
        Wöhler exponent.
    """
    lines = fourier.harmonics(_SAMPLES, 1 / (SAMPLES_PER_UPCROSSING * rate))
    phasors = fourier.random_phasors(np.random.default_rng(0), len(lines))
    linear = fourier.series(fourier.spectral_amplitudes(lines, omega, spectrum) * phasors, _SAMPLES)

    # The Hermite model gives the record its skewness and kurtosis, and the table its kink.
    level = linear / linear.std()
    kinked = np.interp(level * hermite_ratio(level, *shape), LEVELS, tension)
    kinked_damage, linear_damage = record_damage(np.array([kinked, linear]), exponent)
    return float((kinked_damage / linear_damage) ** (1 / exponent))
