"""Error measures for a model and a reference.

Theory: docs/how-to/validate.md#error-measures
"""

from __future__ import annotations

import numpy as np
from numpy.typing import ArrayLike
from scipy.special import chdtri, ndtri

from fowtio_model.frequencies import in_band
from fowtio_model.timeseries.sampling import LEVEL, ratio

WHOLE_BAND = (0.006, 0.199)
_HANN_BINS = 35 / 18  # frequencies per independent value: 1 + 2 (2/3)² + 2 (1/6)²


def rao_error(
    model: ArrayLike,
    reference: ArrayLike,
    input_spectrum: ArrayLike,
    frequency: np.ndarray,
    band: tuple[float, float] = WHOLE_BAND,
) -> np.ndarray:
    """Return the relative error of RAOs, weighted by the energy of the response.

    sqrt(Σ (|H| - |H|ref)² S / Σ |H|ref² S) with the input spectrum S.

    Parameters
    ----------
    model, reference : (frequencies, channels) array
        Magnitudes of the RAOs of the channels.
    input_spectrum : (frequencies,) array
        PSD S of the input, such as the wave elevation.
    frequency : (frequencies,) array
        Frequencies of these values [Hz].
    band : (float, float)
        Lowest and highest frequency that count [Hz].

    Returns
    -------
    (channels,) array
    """
    weight = np.sqrt(np.asarray(input_spectrum))[:, None]
    return amplitude_error(
        np.asarray(model) * weight, np.asarray(reference) * weight, frequency, band
    )


def amplitude_error(
    model: np.ndarray,
    reference: np.ndarray,
    frequency: np.ndarray,
    band: tuple[float, float] = WHOLE_BAND,
) -> np.ndarray:
    """Return the relative error of amplitude spectra, sqrt(Σ (a - a_ref)² / Σ a_ref²).

    Parameters
    ----------
    model, reference : (frequencies, channels) array
        Roots of power spectra of the channels.
    frequency, band
        Frequencies of the values, and the lowest and highest that count [Hz].

    Returns
    -------
    (channels,) array
    """
    inside = in_band(frequency, band)
    return relative_rms(np.nan_to_num(model[inside]), np.nan_to_num(reference[inside]))


def relative_rms(model: np.ndarray, reference: np.ndarray) -> np.ndarray:
    """Return sqrt(Σ (a - a_ref)² / Σ a_ref²) over the first axis of two real arrays."""
    total = np.maximum((reference**2).sum(axis=0), 1e-300)
    return np.sqrt(((model - reference) ** 2).sum(axis=0) / total)


def phase_error(cross_spectrum: np.ndarray) -> np.ndarray:
    """Return the root-mean-square difference (channels,) of the phases of two responses [rad].

    The weight is the magnitude of their cross-spectrum (frequencies, channels), because the phase
    means nothing where one of them vanishes. A small phase error changes a response as much as the
    same relative error of its magnitude does.
    """
    weight = np.abs(cross_spectrum)
    return np.sqrt(ratio((weight * np.angle(cross_spectrum) ** 2).sum(axis=0), weight.sum(axis=0)))


def chance_errors(
    spectrum: np.ndarray, coherence: np.ndarray, averages: float, pools: np.ndarray
) -> np.ndarray:
    """Return the `amplitude_error` and `phase_error` that a perfect model stays below with 95 %.

    Model and record have the same input, so only the incoherent part of the record scatters. The
    root of its spectrum S has the variance S (1 - γ⁴) / (4 averages). Its phase has the variance
    (1 - γ²) / (2 γ² averages), and the weight γ² S. The sum of the squared errors is taken as χ²
    distributed, with the degrees of freedom that give it the right variance.

    Source: Bendat and Piersol (2010), section 9.2; Satterthwaite (1946).

    Parameters
    ----------
    spectrum : (frequencies, channels) array
        PSD of the record, estimated with Hann windows, at the frequencies that count.
    coherence : (frequencies, channels) array
        γ² of the record with the response of the model.
    averages : float
        Number of independent segments.
    pools : (pools,) array
        The first index of each run of frequencies whose spectra are added before the comparison.

    Returns
    -------
    (2, channels) array
    """
    # The Hann window correlates neighbours: `_HANN_BINS` frequencies make one independent value.
    sizes = np.diff(pools, append=len(spectrum))[:, None]
    dependent = np.minimum(sizes, _HANN_BINS)

    def largest(weight: np.ndarray, variance: np.ndarray) -> np.ndarray:
        weighted, pooled = (np.add.reduceat(x, pools) for x in (weight * variance, weight))
        of_pool = dependent * ratio(weighted, pooled) + 1e-150
        total = of_pool.sum(axis=0)
        freedom = (1 / ((of_pool / total) ** 2 * _HANN_BINS / dependent).sum(axis=0)).clip(1)
        return np.sqrt(ratio(total, weight.sum(axis=0)) * chdtri(freedom, 1 - LEVEL) / freedom)

    of_amplitude = spectrum * (1 - coherence**2).clip(0) / (4 * averages)
    of_phase = spectrum * (1 - coherence).clip(0) / (2 * averages)
    return np.array([largest(spectrum, of_amplitude), largest(coherence * spectrum, of_phase)])


def log_error(
    model: ArrayLike,
    reference: ArrayLike,
    coherence: ArrayLike,
    frequency: np.ndarray,
    band: tuple[float, float] = WHOLE_BAND,
) -> np.ndarray:
    """Return the logarithmic error of RAOs, sqrt(Σ g ln²(|H| / |H|ref) / Σ g).

    The coherence g weights it, so that frequencies with little energy count too.

    Parameters
    ----------
    model, reference : (frequencies, channels) array
        Magnitudes of the RAOs of the channels; those that are not finite do not count.
    coherence : (frequencies, channels) array
        Coherence g of the reference with its input.
    frequency, band
        Frequencies of the values, and the lowest and highest that count [Hz].

    Returns
    -------
    (channels,) array
    """
    inside = in_band(frequency, band)
    rao, rao_ref, weight = (np.asarray(x)[inside] for x in (model, reference, coherence))
    usable = np.isfinite(rao) & np.isfinite(rao_ref) & (rao > 0) & (rao_ref > 0)
    log_ratio = np.log(np.where(usable, rao, 1.0) / np.where(usable, rao_ref, 1.0))
    weight = np.where(usable, weight, 0.0)
    return np.sqrt((weight * log_ratio**2).sum(axis=0) / np.maximum(weight.sum(axis=0), 1e-300))


def peak(
    values: np.ndarray, frequency: np.ndarray, band: tuple[float, float]
) -> tuple[np.ndarray, np.ndarray]:
    """Return the peaks of spectra on uniform frequencies, refined by parabolas.

    Parameters
    ----------
    values : (frequencies, channels) array
        Spectra or magnitudes of RAOs.
    frequency : (frequencies,) array
        Evenly spaced frequencies [Hz].
    band : (float, float)
        Lowest and highest frequency of the search [Hz].

    Returns
    -------
    frequency, height : (channels,) array
        NaN when the band has no frequency.
    """
    inside = np.flatnonzero(in_band(frequency, band))
    if not len(inside):
        return np.full(values.shape[1], np.nan), np.full(values.shape[1], np.nan)
    columns = np.arange(values.shape[1])
    at = inside[np.argmax(values[inside], axis=0)].clip(1, len(frequency) - 2)
    # The vertex of the parabola through the highest value and its neighbours, within half a step.
    before, top, after = (values[at + k, columns] for k in (-1, 0, 1))
    curvature = before - 2 * top + after
    with np.errstate(divide="ignore", invalid="ignore"):
        shift = np.where(curvature < 0, (before - after) / (2 * curvature), 0.0).clip(-0.5, 0.5)
    height = top - (before - after) * shift / 4
    return frequency[at] + shift * (frequency[1] - frequency[0]), height


def deviation_interval(
    spectrum: np.ndarray, spacing: float, duration: float, level: float = 0.95
) -> np.ndarray:
    """Return the half width of the confidence interval of standard deviations, relative to them.

    For a Gaussian process with the one-sided spectrum S, the estimate of σ² from records of the
    length T has the variance ∫S² df / T. The relative scatter of σ is half of that of σ².

    Source: Bendat and Piersol (2010), section 8.2.

    Parameters
    ----------
    spectrum : (frequencies, channels) array
        One-sided per Hz, on uniform frequencies.
    spacing : float
        Step between the frequencies [Hz].
    duration : float
        Length T of all records together [s].
    level : float
        Confidence level of the two-sided interval.

    Returns
    -------
    (channels,) array
    """
    variance = spectrum.sum(axis=0) * spacing
    with np.errstate(divide="ignore", invalid="ignore"):
        scatter = np.sqrt((spectrum**2).sum(axis=0) * spacing / duration) / variance
    return ndtri((1 + level) / 2) * scatter / 2


def seen_by_record(frequency: ArrayLike, duration: float) -> np.ndarray:
    """Return the fraction (n,) of the variance that remains when the mean of a record is removed.

    1 - (sin(πfT) / (πfT))² at frequencies f (n,) [Hz], for a record of the duration T [s].
    """
    return 1 - np.sinc(np.asarray(frequency) * duration) ** 2


def relative_mean_error(model: ArrayLike, reference: ArrayLike, std: ArrayLike) -> np.ndarray:
    """Return the errors (c,) of means relative to the reference, or to σ if that is larger."""
    return np.subtract(model, reference) / np.maximum(np.maximum(np.abs(reference), std), 1e-300)
