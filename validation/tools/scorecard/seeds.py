"""Sampling uncertainty and extremes of the stored seeds.

The method of batch means overestimates the scatter when the inputs have fixed Fourier amplitudes.
The functions here correct it with the scatter between seeds in narrow frequency bands.

The axes are seeds s, batches b or frequency bands f, and channels c.
"""

from __future__ import annotations

import numpy as np
import scipy

from fowtio_model.timeseries.sampling import ratio

_BANDS_PER_DECADE = 40  # 6 % wide: a wave spectrum spans about 15 bands


def band_variances(series: np.ndarray, step: float) -> tuple[np.ndarray, np.ndarray]:
    """Split the variance of a record (t, c) with a time step [s] into logarithmic frequency bands.

    No window is applied, because a record is one period of its inputs.

    Returns
    -------
    edges : (f + 1,) array
        [Hz]
    variances : (f, c) array
        Their sum is the variance of the record.
    """
    frequency, power = scipy.signal.periodogram(series, 1 / step, scaling="spectrum", axis=0)
    count = round(_BANDS_PER_DECADE * np.log10(len(frequency)))
    first = np.unique(np.geomspace(1, len(frequency), count).round().astype(int))
    return (first - 0.5) * frequency[1], np.add.reduceat(power, first[:-1], axis=0)


def fixed_amplitude_factor(
    batches: np.ndarray, batch_variances: np.ndarray, bands: np.ndarray
) -> np.ndarray:
    """Return the factor (c,), at most 1, on the batch-means standard error of a statistic.

    The bands are nearly independent, so the sum of their variances between seeds estimates the
    sampling variance of σ². The part of the statistic that is correlated with σ² is reduced in the
    same proportion as σ² itself. One seed gives no such estimate, and the factor is 1.

    Parameters
    ----------
    batches, batch_variances : (s, b, c) array
        The statistic and σ² in each batch.
    bands : (s, f, c) array
        From `band_variances`.
    """
    if len(bands) < 2:
        return np.ones(bands.shape[-1])
    x, y = (a - a.mean(axis=(0, 1)) for a in (batches, batch_variances))
    xx, yy, xy = (a.sum(axis=(0, 1)) for a in (x * x, y * y, x * y))
    from_bands = bands.var(axis=0, ddof=1).sum(axis=0)
    from_batches = batch_variances.var(axis=(0, 1), ddof=1) / batch_variances.shape[1]
    reduction = 1 - np.minimum(ratio(from_bands, from_batches), 1)
    return np.sqrt(np.maximum(1 - ratio(xy**2, xx * yy) * reduction, 0))


def expected_maximum(batch_maxima: np.ndarray, records: float) -> np.ndarray:
    """Return the expected maximum (c,) in the duration of a number of records.

    The mean record maximum is extrapolated with a Gumbel distribution, whose scale follows from the
    batch maxima (s, b, c) by the method of moments.
    """
    scale = np.sqrt(6) / np.pi * batch_maxima.std(axis=(0, 1), ddof=1)
    return batch_maxima.max(axis=1).mean(axis=0) + scale * np.log(records)
