"""Short-term distributions by a few smooth parameters, which can be interpolated.

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

import numpy as np
import scipy

from fowtio_model.loads.extremes import Values, nonlinear_amplitude, peak_factor
from fowtio_model.loads.resultants import components
from fowtio_model.loads.statistics import Statistics

_LEVELS = np.linspace(-6.0, 6.0, 241)  # standard deviations along the minor axis


def equivalent_std(
    extreme: Values, rate: Values, nonlinearity: Values, duration: float
) -> np.ndarray:
    """Return the σ (...) with which `exceedance` has a given expected extreme above the mean.

    It includes what skewness, kurtosis and harmonics add to the extreme in a duration [s]. `rate`
    is that of upcrossings of the mean [1/s], and the load's amplitude grows as that of a Gaussian
    process to the power `nonlinearity`.
    """
    return extreme / nonlinear_amplitude(peak_factor(rate, duration), 1.0, nonlinearity)


def vector_parameters(statistics: Statistics, name: str) -> np.ndarray:
    """Return four parameters (..., 4) of a horizontal vector, such as the offset, for `time_above`.

    They are the magnitude of the mean, σ along the major and the minor axis, and the squared cosine
    of the angle from the major axis to the mean. None depends on the choice of the x axis. A
    component that the statistics lack is zero.
    """
    means = [
        statistics.mean[..., statistics.index(channel)]
        if channel in statistics.names
        else 0 * statistics.mean[..., 0]
        for channel in components(name)
    ]
    mean = np.stack(means, axis=-1)
    size = np.hypot(*means)

    # The principal axes are the eigenvectors of the covariance, which is the moment m0.
    variance, axes = np.linalg.eigh(statistics.cross_moments[name][..., 0, :, :])
    minor, major = np.moveaxis(np.sqrt(np.maximum(variance, 0.0)), -1, 0)
    major_axis = axes[..., 1]  # the eigenvalues ascend
    cosine = (mean * major_axis).sum(axis=-1) / np.maximum(size, 1e-300)
    return np.stack([size, major, minor, cosine**2], axis=-1)


def time_above(limit: float, parameters: np.ndarray) -> np.ndarray:
    """Return the fraction of time (...) with a Gaussian vector's magnitude above a limit.

    The `parameters` (..., 4) are the magnitude of its mean, σ along the major and the minor axis,
    and the squared cosine of the angle from the major axis to the mean. The major axis is
    integrated in closed form.
    """
    size, major, minor, cosine_squared = np.moveaxis(parameters, -1, 0)
    cosine_squared = np.clip(cosine_squared, 0.0, 1.0)
    major = np.maximum(major, 1e-12 * limit)
    mean_major = size * np.sqrt(cosine_squared)
    mean_minor = size * np.sqrt(1 - cosine_squared)

    # At each level of the minor component, the major one must leave a chord of the limit circle.
    weights = scipy.special.softmax(-(_LEVELS**2) / 2)
    fraction = np.zeros(size.shape)
    for level, weight in zip(_LEVELS, weights, strict=True):
        half_chord = np.sqrt(np.maximum(limit**2 - (mean_minor + level * minor) ** 2, 0.0))
        above = scipy.special.ndtr((mean_major - half_chord) / major)
        below = scipy.special.ndtr((-mean_major - half_chord) / major)
        fraction += weight * (above + below)
    return fraction
