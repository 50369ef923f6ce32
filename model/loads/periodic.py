"""Periodic loads of a turning rotor, and what they add to the extremes of a random load."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace

import numpy as np

from model.compiled import compiled
from model.loads.extremes import peak_factor
from model.loads.fatigue import ORDERS

AZIMUTHS_PER_CYCLE = 12  # of the highest order; with parabolic peaks it is within 0.2 %
MIN_AZIMUTHS = 72
LEVEL_ITERATIONS = 4  # a fixed number keeps the result smooth
_FAR = 6.0  # standard deviations below the crest, from where upcrossings are negligible


@dataclass(frozen=True, eq=False, kw_only=True)
class Harmonics:
    """Periodic parts Re Σ amplitude exp(i order ψ) of c channels at the rotor azimuth ψ.

    Attributes
    ----------
    fundamental : float
        Rotor speed [rad/s]. At 0 the rotor rests at an unknown azimuth: the harmonics have no
        variance and do no damage, but the extremes cover all azimuths.
    orders : (k,) int array
        Distinct and positive; order 0 belongs to the mean.
    amplitude : (..., c, k) complex array
        In the units of the channels.
    """

    fundamental: float
    orders: np.ndarray
    amplitude: np.ndarray

    def __post_init__(self) -> None:
        orders = np.asarray(self.orders)
        if not len(orders) or orders.min() < 1 or len(np.unique(orders)) < len(orders):
            raise ValueError(f"the orders are {orders}; expected distinct integers from 1")

    @property
    def frequency(self) -> np.ndarray:
        """Frequencies (k,) [Hz]."""
        return np.asarray(self.orders) * abs(self.fundamental) / (2 * np.pi)

    @property
    def moments(self) -> np.ndarray:
        """Spectral moments m0, m1, m2 and m4 (..., c, 4) in Hz."""
        variance = np.abs(self.amplitude) ** 2 / 2 * (self.fundamental != 0)
        return variance @ self.frequency[:, None] ** np.array(ORDERS)

    def combined(self, rows: np.ndarray) -> Harmonics:
        """Return the harmonics of linear combinations `rows` (..., p, c) of the channels."""
        return replace(self, amplitude=rows @ self.amplitude)

    def revolution(self, count: int) -> np.ndarray:
        """Return the values (..., c, count) at evenly spaced azimuths from 0."""
        phase = np.outer(self.orders, np.arange(count)) * (2 * np.pi / count)
        return self.amplitude.real @ np.cos(phase) - self.amplitude.imag @ np.sin(phase)


def added_extremes(
    periodic: Harmonics, deviations: np.ndarray, rate: np.ndarray, duration: float
) -> np.ndarray:
    """Return what harmonics add (..., c, 2) to the expected deviations above and below the mean.

    The upcrossing rate of the sum (Rice 1945) is averaged over a revolution and gives the expected
    maximum as in `peak_factor`. Its upper bound, the crest of the harmonics plus the random
    maximum, applies if the random load is slow, or if the rotor hardly turns within the duration.

    Parameters
    ----------
    deviations : (..., c, 2) array
        Of the random part alone. Each tail is taken as that of a Gaussian load with this maximum.
    rate : (..., c) array
        Of upcrossings of the mean by the random part [1/s].
    duration : float
        [s]
    """
    count = max(AZIMUTHS_PER_CYCLE * int(np.max(periodic.orders)), MIN_AZIMUTHS)
    amplitude = np.broadcast_to(periodic.amplitude, (*rate.shape, len(periodic.orders)))
    # Loads in the fixed frame repeat with every blade, so a part of the revolution suffices.
    acting = np.compress(amplitude.reshape(rate.size, -1).any(axis=0), periodic.orders)
    repeats = math.gcd(AZIMUTHS_PER_CYCLE, *acting)
    values = replace(periodic, amplitude=amplitude).revolution(count).reshape(-1, count)
    values = values[:, : count // repeats].copy()
    refine_peaks(values)
    revolutions = abs(periodic.fundamental) * duration / (2 * np.pi)
    cycles = np.maximum(rate * duration, np.e).ravel()
    std = (deviations / peak_factor(rate, duration)[..., None]).reshape(-1, 2)
    crest = np.stack([values.max(axis=-1), -values.min(axis=-1)], axis=-1)
    rice = np.stack(
        [
            _expected_maximum(
                sign * values,
                crest[:, side].copy(),
                std[:, side].copy(),
                cycles,
                repeats * revolutions,
            )
            for side, sign in enumerate((1.0, -1.0))
        ],
        axis=-1,
    )
    below_bound = np.clip(crest + deviations.reshape(-1, 2) - rice, 0.0, crest)
    return (crest + np.expm1(-revolutions) * below_bound).reshape(deviations.shape)


@compiled
def refine_peaks(records: np.ndarray) -> None:
    """Move the turning points of periodic records (c, t) to the vertices of their parabolas."""
    for record in records:
        before, here, last = record[-2], record[-1], record[-1]
        for t in range(len(record)):
            after = record[t] if t < len(record) - 1 else last
            rise, fall = here - before, here - after
            if rise * fall >= 0 and rise != fall:
                record[t - 1] = here + (rise - fall) ** 2 / (8 * (rise + fall))
            before, here = here, after


@compiled
def _expected_maximum(
    values: np.ndarray, crest: np.ndarray, std: np.ndarray, cycles: np.ndarray, revolutions: float
) -> np.ndarray:
    """Return the expected maxima (c,) of periodic values (c, t) plus Gaussian loads.

    The crests (c,) are the maxima of the values. A level z σ above the crest has G(z) exp(-z²/2)
    upcrossings, of which one is expected at z² = 2 ln G(z).
    """
    count = values.shape[1]
    out, depth, weight = np.empty(len(values)), np.empty(count), np.empty(count)
    for c, value in enumerate(values):
        out[c] = crest[c]
        if not std[c] > 1e-12 * out[c]:
            continue
        near = 0
        for t in range(count):
            d = (out[c] - value[t - 1]) / std[c]
            if d < _FAR:
                sweep = (value[t] - value[t - 2]) / std[c] * count * revolutions / (4 * math.pi)
                crossings = math.sqrt(cycles[c] ** 2 + math.pi / 2 * sweep**2)
                depth[near], weight[near] = d, crossings * math.exp(-d * d / 2) / count
                near += 1
        z, mean_depth = math.sqrt(2 * math.log(cycles[c])), 0.0
        for _ in range(LEVEL_ITERATIONS):
            total, moment = 0.0, 0.0
            for t in range(near):
                part = weight[t] * math.exp(-z * depth[t])
                total, moment = total + part, moment + part * depth[t]
            mean_depth = moment / total
            at_crests = revolutions / (z * math.sqrt(2 * math.pi))  # if azimuths do not resolve σ
            z = math.sqrt(2 * math.log(max(total, at_crests, math.e)))
        out[c] += std[c] * (z + np.euler_gamma / (z + mean_depth))
    return out
