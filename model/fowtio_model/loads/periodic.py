"""Periodic loads of a turning rotor, and what they add to the extremes of a random load.

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

import math
from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.compiled import compiled
from fowtio_model.loads.extremes import peak_factor
from fowtio_model.loads.fatigue import ORDERS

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
    orders : (orders,) int array
        Distinct and positive; order 0 belongs to the mean.
    amplitude : (..., channels, orders) complex array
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
        """Frequencies (orders,) [Hz]."""
        return np.asarray(self.orders) * abs(self.fundamental) / (2 * np.pi)

    @property
    def moments(self) -> np.ndarray:
        """Spectral moments m0, m1, m2 and m4 (..., channels, 4) in Hz."""
        variance = np.abs(self.amplitude) ** 2 / 2 * (self.fundamental != 0)
        return variance @ self.frequency[:, None] ** np.array(ORDERS)

    def combined(self, rows: np.ndarray) -> Harmonics:
        """Return the harmonics of linear combinations `rows` (..., p, channels) of the channels."""
        return replace(self, amplitude=rows @ self.amplitude)

    def revolution(self, count: int) -> np.ndarray:
        """Return the values (..., c, count) at evenly spaced azimuths from 0."""
        phase = np.outer(self.orders, np.arange(count)) * (2 * np.pi / count)
        return self.amplitude.real @ np.cos(phase) - self.amplitude.imag @ np.sin(phase)


def added_extremes(
    periodic: Harmonics, deviations: np.ndarray, rate: np.ndarray, duration: float
) -> np.ndarray:
    """Return what harmonics add to the expected deviations above and below the mean.

    The upcrossing rate of the sum is averaged over a revolution and gives the expected maximum as
    in `peak_factor`. Its upper bound, the crest of the harmonics plus the random maximum, applies
    if the random load is slow, or if the rotor hardly turns within the duration.

    Source: Rice (1945), for the upcrossing rate.

    Parameters
    ----------
    periodic : Harmonics
        The periodic parts of the channels.
    deviations : (..., channels, 2) array
        Expected deviations of the random part alone; the result has the same shape. Each tail is
        taken as that of a Gaussian load with this maximum.
    rate : (..., channels) array
        Rate of upcrossings of the mean by the random part [1/s].
    duration : float
        Reference period of the extremes [s].
    """
    values, repeats = _one_period(periodic, rate.shape)

    # The expected extremes of the sum by Rice's formula, above and below the mean.
    revolutions = abs(periodic.fundamental) * duration / (2 * np.pi)
    cycles = np.maximum(rate * duration, np.e).ravel()
    std = (deviations / peak_factor(rate, duration)[..., None]).reshape(-1, 2)
    crest = np.stack([values.max(axis=-1), -values.min(axis=-1)], axis=-1)
    maxima = []
    for side, sign in enumerate((1.0, -1.0)):  # a minimum is the maximum of the negated load
        side_crest, side_std = crest[:, side].copy(), std[:, side].copy()
        maxima.append(
            _expected_maximum(sign * values, side_crest, side_std, cycles, repeats * revolutions)
        )
    rice = np.stack(maxima, axis=-1)

    # The factor 1 - exp(-revolutions) leads from the upper bound at rest to Rice's value.
    upper_bound = crest + deviations.reshape(-1, 2)
    below_bound = np.clip(upper_bound - rice, 0.0, crest)
    return (crest + np.expm1(-revolutions) * below_bound).reshape(deviations.shape)


def _one_period(periodic: Harmonics, shape: tuple[int, ...]) -> tuple[np.ndarray, int]:
    """Return one period (loads, azimuths) of periodic loads, and the periods per revolution.

    The loads are broadcast to the `shape` (..., channels), which is flattened. Those in the fixed
    frame repeat with every blade, so that a part of the revolution suffices.
    """
    count = max(AZIMUTHS_PER_CYCLE * int(np.max(periodic.orders)), MIN_AZIMUTHS)
    amplitude = np.broadcast_to(periodic.amplitude, (*shape, len(periodic.orders)))
    order_acts = amplitude.reshape(math.prod(shape), -1).any(axis=0)
    repeats = math.gcd(AZIMUTHS_PER_CYCLE, *np.compress(order_acts, periodic.orders))
    revolution = replace(periodic, amplitude=amplitude).revolution(count).reshape(-1, count)
    period = revolution[:, : count // repeats].copy()
    refine_peaks(period)
    return period, repeats


@compiled
def refine_peaks(records: np.ndarray) -> None:
    """Move the turning points of periodic records (records, times) to their true heights, in place.

    The height is that of the vertex of the parabola through a sample and its two neighbours.
    """
    for record in records:
        before, here = record[-2], record[-1]  # `here` is the sample t - 1
        last = record[-1]  # the first step may overwrite it
        for t in range(len(record)):
            after = record[t] if t < len(record) - 1 else last
            rise, fall = here - before, here - after
            if rise * fall >= 0 and rise != fall:  # a turning point with unequal neighbours
                record[t - 1] = here + (rise - fall) ** 2 / (8 * (rise + fall))
            before, here = here, after


@compiled
def _expected_maximum(
    values: np.ndarray, crest: np.ndarray, std: np.ndarray, cycles: np.ndarray, revolutions: float
) -> np.ndarray:
    """Return the expected maxima (channels,) of periodic loads plus Gaussian ones.

    A level z σ above the crest has G(z) exp(-z²/2) upcrossings, of which one is expected at
    z² = 2 ln G(z). G is the mean over the azimuths of N exp(-d²/2 - z d), where the periodic load
    lies d σ below its crest, and N counts the crossings due to the slopes of both loads.

    Parameters
    ----------
    values : (channels, azimuths) array
        One period of the periodic loads.
    crest : (channels,) array
        Their maxima.
    std, cycles : (channels,) array
        σ of the Gaussian loads, and their number of upcrossings of the mean in the duration.
    revolutions : float
        Number of periods in the duration.
    """
    count = values.shape[1]
    maxima = np.empty(len(values))
    depth = np.empty(count)
    weight = np.empty(count)
    for c, value in enumerate(values):
        maxima[c] = crest[c]
        if not std[c] > 1e-12 * maxima[c]:  # without a random part, the crest is the maximum
            continue

        # Collect d and the factor of exp(-z d) for the azimuths near the crest.
        near_count = 0
        for t in range(count):
            d = (maxima[c] - value[t - 1]) / std[c]
            if d < _FAR:
                # `sweep` is the rate of the periodic load over σ, times the duration over 2π, by a
                # central difference about the azimuth t - 1. N blends the counts of Rice's formula
                # for the Gaussian slope alone (`cycles`) and for the periodic slope alone.
                sweep = (value[t] - value[t - 2]) / std[c] * count * revolutions / (4 * math.pi)
                crossings = math.sqrt(cycles[c] ** 2 + math.pi / 2 * sweep**2)
                depth[near_count] = d
                weight[near_count] = crossings * math.exp(-d * d / 2) / count
                near_count += 1

        # Iterate z² = 2 ln G(z), from the level of the Gaussian load alone.
        z = math.sqrt(2 * math.log(cycles[c]))
        mean_depth = 0.0
        for _ in range(LEVEL_ITERATIONS):
            total, moment = 0.0, 0.0
            for t in range(near_count):
                part = weight[t] * math.exp(-z * depth[t])
                total += part
                moment += part * depth[t]
            mean_depth = moment / total
            # With a small σ, the sum over the azimuths misses the narrow crest. G is at least that
            # of one Gaussian sample per revolution, whose tail is exp(-z²/2) / (z √(2π)).
            at_crests = revolutions / (z * math.sqrt(2 * math.pi))
            z = math.sqrt(2 * math.log(max(total, at_crests, math.e)))

        # The mean of a Gumbel distribution with the mode z and the scale 1 / (z + mean depth).
        maxima[c] += std[c] * (z + np.euler_gamma / (z + mean_depth))
    return maxima
