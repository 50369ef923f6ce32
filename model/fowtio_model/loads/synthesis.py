"""Damage-equivalent load (DEL) of a Gaussian process plus harmonics, by rainflow counting.

One short periodic record with fixed phases is counted. A control variate removes most of its
sampling error: the mean of yᵐ, where y is the record filtered by f^(1/m). By the single-moment
method this mean is nearly proportional to the damage, and its expectation is known.

Frequencies that the record cannot hold are moved into it at the same amplitudeᵐ × frequency. The
length of the record follows the upcrossing rate, so the result does not depend on the time scale.

Source: Larsen and Lutes (1991).

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

import math
from itertools import accumulate

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model import fourier
from fowtio_model.catalogue import STEEL_EXPONENT
from fowtio_model.frequencies import band_edges, integration_weights
from fowtio_model.loads.fatigue import damage_equivalent_load, range_distribution, stress_moments
from fowtio_model.loads.periodic import Harmonics, refine_peaks
from fowtio_model.rainflow import record_damage
from fowtio_model.reuse import shared_results

SAMPLES, SAMPLES_HIGH_EXPONENT = 2**12, 2**14  # for 1 % at m = 4 and 2 % at m = 10
SAMPLES_PER_UPCROSSING = 24  # with 16, the DEL of gravity plus edgewise vibration is 2 % low
SAMPLES_PER_CYCLE = 4  # of the highest frequency in a record
MIN_REVOLUTIONS = 4  # in a record; a slower rotor is moved to this frequency
_BLEND = 0.25  # fraction of an octave of rotor speed in which two record lengths are blended
_CHUNK = 2**16  # samples that are counted together, in the processor's cache


def synthesised_del(
    spectra: np.ndarray, omega: np.ndarray, exponent: ArrayLike, periodic: Harmonics | None = None
) -> np.ndarray:
    """Return the rainflow DELs (..., channels) at 1 Hz of Gaussian processes plus harmonics.

    Parameters
    ----------
    spectra : (..., channels, frequencies) array
        One-sided PSDs of the random part [unit²/(rad/s)].
    omega : (frequencies,) array
        Angular frequencies [rad/s].
    exponent : float or (channels,) array
        Wöhler exponents.
    periodic : Harmonics, optional
        The periodic parts of the channels.

    Raises
    ------
    ValueError
        An exponent is not an even number.
    """
    shape = spectra.shape[:-1]
    frequency = omega / (2 * np.pi)
    exponent = np.broadcast_to(exponent, shape).ravel()
    if np.any(exponent % 2):
        raise ValueError(f"the Wöhler exponents are {np.unique(exponent)}; expected even numbers")

    # From here on, the channels of all load cases lie along one axis.
    variance = (np.maximum(spectra, 0.0) * integration_weights(omega)).reshape(-1, len(omega))
    if periodic is None or periodic.fundamental == 0:
        periodic = Harmonics(fundamental=0.0, orders=np.array([1]), amplitude=np.zeros(1))
    amplitude = np.broadcast_to(periodic.amplitude, (*shape, len(periodic.orders)))
    amplitude = amplitude.reshape(len(variance), -1).astype(complex)
    harmonic_variance = np.abs(amplitude) ** 2 / 2
    m0 = variance.sum(axis=-1) + harmonic_variance.sum(axis=-1)
    m2 = variance @ frequency**2 + harmonic_variance @ periodic.frequency**2

    edges = band_edges(frequency)
    damage = np.zeros(len(variance))  # per second, at unit variance
    for m in np.unique(exponent):
        index = np.flatnonzero((exponent == m) & (m2 > 0))
        samples = SAMPLES if m <= STEEL_EXPONENT else SAMPLES_HIGH_EXPONENT
        upcrossing_period = np.sqrt(m0[index] / m2[index])
        wanted_duration = samples / SAMPLES_PER_UPCROSSING * upcrossing_period
        # A channel gets one record of whole rotor revolutions, or two whose damages are blended.
        channel, weight, duration, revolutions = _records(wanted_duration, periodic.fundamental)

        # `_damage_rate` takes the load times f^(1/m), whose known m-th moment corrects the sampling
        # error. These are the factors for variances and for amplitudes.
        random_filter = frequency ** (2 / m)
        periodic_filter = periodic.frequency ** (1 / m)
        chunk_size = _CHUNK // samples
        for start in range(0, len(channel), chunk_size):
            part = slice(start, start + chunk_size)
            rows = index[channel[part]]
            record_rate = _damage_rate(
                variance=variance[rows] / m0[rows, None] * random_filter,
                edges=duration[part, None] * edges,
                amplitude=amplitude[rows] / np.sqrt(m0[rows, None]) * periodic_filter,
                cycles=revolutions[part, None] * periodic.orders,
                exponent=int(m),
                samples=samples,
            )
            np.add.at(damage, rows, weight[part] * record_rate)
    return (np.sqrt(m0) * damage ** (1 / exponent)).reshape(shape)


def range_factor(
    spectra: np.ndarray,
    omega: np.ndarray,
    exponent: np.ndarray | float,
    periodic: Harmonics | None = None,
    nonlinearity: ArrayLike = 1.0,
) -> np.ndarray:
    """Return the rainflow DEL over Dirlik's (..., channels), or 1 for a channel at rest.

    Both DELs are those of the PSDs (..., channels, frequencies) and the harmonics together, for the
    Wöhler `exponent`. The synthesised record is Gaussian, so the `nonlinearity` of
    `range_distribution` enters as a scale on its random part: the one that it puts on Dirlik's DEL.
    """

    def dirlik(moments: np.ndarray, power: ArrayLike) -> np.ndarray:
        return damage_equivalent_load(range_distribution(moments, nonlinearity=power), exponent)

    def ratio(a: np.ndarray, b: np.ndarray) -> np.ndarray:
        return np.divide(a, b, out=np.ones_like(a), where=b > 0)

    spectra = np.maximum(spectra, 0.0, dtype=float)
    moments = stress_moments(spectra, omega)
    scale = ratio(dirlik(moments, nonlinearity), dirlik(moments, power=1.0))
    rainflow_del = synthesised_del(spectra * scale[..., None] ** 2, omega, exponent, periodic)
    total_moments = moments + (periodic.moments if periodic else 0.0)
    return ratio(rainflow_del, dirlik(total_moments, nonlinearity))


def part_range_factor(
    gaussian: np.ndarray, gain: np.ndarray, gaussian_part: np.ndarray, counted_part: np.ndarray
) -> np.ndarray:
    """Return the DEL of loads y = g x + r over their Gaussian DEL, if x is not Gaussian.

    For the Wöhler exponent 4, damage is nearly proportional to the fourth moment of the filtered
    load, 3 σ⁴ + κ₄. The first term is the Gaussian damage. If r is Gaussian and independent of x,
    the cumulant κ₄ is g⁴ times that of x. So the damage of y differs from its Gaussian value by g⁴
    times as much as that of x does.

    Parameters
    ----------
    gaussian : (..., channels) array
        DELs of Gaussian processes with the spectra of y.
    gain : (..., channels) array
        The factors g.
    gaussian_part, counted_part : (..., 1) array
        The DEL of a Gaussian process with the spectrum of x, and the true DEL of x.
    """
    # Where r cancels some of g x, the load is credited with no more of x than its own DEL holds.
    limit = np.maximum(gaussian, np.abs(gain) * gaussian_part)
    relative_gain = np.abs(gain) / np.where(limit > 0, limit, np.inf)
    excess = (relative_gain * counted_part) ** 4 - (relative_gain * gaussian_part) ** 4
    return np.maximum(1 + excess, 0.0) ** (1 / 4)


def _records(wanted: np.ndarray, rotor_speed: float) -> tuple[np.ndarray, ...]:
    """Choose records of whole rotor revolutions, near the wanted durations (channels,) [s].

    A record is a synthesised time series in which the cycles of one channel are counted. Its number
    of revolutions is `MIN_REVOLUTIONS` times a power of two. Just before that number doubles, a
    channel blends a short and a long record, so that its DEL is continuous in the rotor speed
    [rad/s].

    Returns
    -------
    channel, weight, duration, revolutions : (records,) array
        Index of each record's channel, its share in that damage, and its length in s and in turns.
    """
    fundamental = abs(rotor_speed) / (2 * np.pi)
    doublings = np.log2(np.maximum(wanted * fundamental / MIN_REVOLUTIONS, 1))
    octave, fraction = np.divmod(doublings, 1)
    # The share of the long record rises from 0 to 1 in the last part `_BLEND` of each octave.
    share_of_longer = np.maximum(1 - (1 - fraction) / _BLEND, 0.0)
    weight = np.stack([1 - share_of_longer, share_of_longer])
    doubled, channel = np.nonzero(weight)  # `doubled` is 0 for a short record and 1 for a long one
    revolutions = MIN_REVOLUTIONS * 2 ** (octave[channel] + doubled)
    # A rotor that is too slow for `MIN_REVOLUTIONS` in the wanted duration is sped up.
    duration = revolutions / np.maximum(fundamental, MIN_REVOLUTIONS / wanted[channel])
    return channel, weight[doubled, channel], duration, revolutions


def _damage_rate(
    variance: np.ndarray,
    edges: np.ndarray,
    amplitude: np.ndarray,
    cycles: np.ndarray,
    exponent: int,
    samples: int,
) -> np.ndarray:
    """Return the rainflow sums of rangeᵐ per second (records,) of synthesised loads.

    Each load is given by its filtered signal y, the load times f^(1/m). The counted damage is
    multiplied by E[yᵐ] over the record's mean of yᵐ, which removes most of the sampling error.

    Parameters
    ----------
    variance, edges : (records, bands) and (records, bands + 1) arrays
        Variance of the random part of y in each band, and the limits in cycles per record.
    amplitude, cycles : (records, orders) arrays
        Complex amplitudes of the harmonics of y, and their cycles per record.
    exponent : int
        The Wöhler exponent m, an even number.
    samples : int
        Number of time steps in a record.
    """
    # Fourier line k has k cycles per record. `phasors` are fixed random phases of the lines, and
    # the factors `unfilter` = k^(-1/m) turn y back into the load.
    phasors, unfilter = _lines(samples, exponent)
    top = len(phasors) - 1  # the highest Fourier line in use; faster harmonics are moved there

    # The Fourier amplitudes of y, at first only those of its periodic part p.
    filtered = np.zeros((len(variance), samples // 2 + 1), dtype=np.complex64)
    rows = np.arange(len(variance))[:, None]
    lines = np.minimum(cycles, top).astype(int)
    np.add.at(filtered, (rows, lines), amplitude)

    periodic_means = _periodic_power_means(filtered[rows, lines], lines, exponent)

    # Add the Gaussian part, and compare the exact mean of yᵐ with that of the record.
    filtered[:, : top + 1] += _line_amplitudes(variance, edges, top) * phasors
    expected = _expected_power(periodic_means, variance.sum(axis=-1), exponent)
    sampled = _even_power_means(fourier.series(filtered, samples, axis=-1), exponent)[-1]

    # Undoing the filter as if the record lasted 1 s gives the damage per second.
    records = fourier.series(filtered * unfilter, samples, axis=-1).astype(float)
    refine_peaks(records)
    return record_damage(records, exponent) * expected / sampled


def _periodic_power_means(
    amplitude: np.ndarray, cycles: np.ndarray, highest: int
) -> list[np.ndarray]:
    """Return the exact means (records,) of the powers 0, 2, ..., highest of periodic signals.

    Their harmonics (records, harmonics) have a complex `amplitude` and a whole number of `cycles`
    per record. Only one period of each signal is synthesised.
    """
    orders = cycles // np.gcd.reduce(cycles, axis=-1, keepdims=True)  # cycles per period
    azimuths = 2 * highest * orders.max()  # more than the highest order of the highest power
    one_period = np.zeros((len(amplitude), azimuths // 2 + 1), dtype=np.complex64)
    rows = np.arange(len(amplitude))[:, None]
    one_period[rows, orders] = amplitude
    return _even_power_means(fourier.series(one_period, azimuths, axis=-1), highest)


def _expected_power(periodic_means: list[np.ndarray], variance: np.ndarray, m: int) -> np.ndarray:
    """Return E (p + g)ᵐ (records,) of a periodic signal p plus a Gaussian g, for an even m.

    `periodic_means` are the means of p⁰, p², ..., pᵐ, and g has the `variance` σ². In the binomial
    theorem, E gʲ is σʲ (j - 1)!! for an even j, and zero for an odd j.
    """
    terms = (
        math.comb(m, j) * math.prod(range(1, j, 2)) * variance ** (j // 2) * periodic_mean
        for j, periodic_mean in zip(range(m, -1, -2), periodic_means, strict=True)
    )
    return np.asarray(sum(terms))


@shared_results(128)
def _lines(samples: int, exponent: int) -> tuple[np.ndarray, np.ndarray]:
    """Return the fixed phasors of the lines in use, and the inverse filter of all lines."""
    phasors = fourier.random_phasors(np.random.default_rng(0), samples // SAMPLES_PER_CYCLE)
    unfilter = np.maximum(np.arange(samples // 2 + 1), 1) ** (-1 / exponent)
    return np.r_[0, phasors].astype(np.complex64), unfilter.astype(np.float32)


def _line_amplitudes(variance: np.ndarray, edges: np.ndarray, top: int) -> np.ndarray:
    """Distribute variances (records, bands) over the Fourier lines 0 to `top`; return amplitudes.

    The `edges` of the bands are in cycles per record, and line k takes what lies within k ± 1/2.
    Line 1 also has all that is slower, and the highest octave shares all that is faster.
    """
    limits = np.r_[0.0, 0.0, np.arange(top) + 1.5]  # line 0, the mean, has an empty band
    cumulative = np.pad(variance.cumsum(axis=1), [(0, 0), (1, 0)])
    # The variance below each limit, by linear interpolation within the bands of each record.
    below = np.array([np.interp(limits, *record) for record in zip(edges, cumulative, strict=True)])
    line_variance = np.diff(below)
    above_top = cumulative[:, -1:] - below[:, -1:]
    line_variance[:, top // 2 + 1 :] += above_top / (top - top // 2)
    return np.sqrt(2 * np.maximum(line_variance, 0.0), dtype=np.float32)


def _even_power_means(records: np.ndarray, highest: int) -> list[np.ndarray]:
    """Return the time averages of the powers 0, 2, ..., highest of records (records, times)."""
    powers = accumulate([records**2] * (highest // 2), np.multiply)
    return [np.ones(len(records)), *(power.mean(axis=1) for power in powers)]
