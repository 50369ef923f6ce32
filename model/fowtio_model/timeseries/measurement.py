"""Processing of measured signals: resampling, sensor and probe positions, the wave spectrum.

Theory: docs/how-to/validate.md#error-measures
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np
import scipy

from fowtio_model import fourier
from fowtio_model.conventions import unit_vector
from fowtio_model.environment.airy import wavenumber

_JUMP = 10.0  # median steps of a signal; of a Gaussian one, that is 6.7 σ of its steps
GAP = 3.5  # usual steps; a longer step is a gap
PERIODS_PER_SEGMENT = 32  # resolves a JONSWAP peak, whose width is a fifth of its frequency


class Propagation(NamedTuple):
    """Heading [rad], water depth [m] and gravity [m/s²] of long-crested waves."""

    heading: float
    depth: float
    gravity: float


def resample(wanted: np.ndarray, time: np.ndarray, values: np.ndarray) -> np.ndarray:
    """Interpolate a signal by a cubic spline, but linearly in gaps, where it would overshoot.

    Linear interpolation throughout would lower σ by 3 % at ten samples per period.
    """
    steps = np.diff(time)
    in_gap = steps[np.searchsorted(time[1:-1], wanted)] > GAP * np.median(steps)
    return np.where(
        in_gap, np.interp(wanted, time, values), scipy.interpolate.CubicSpline(time, values)(wanted)
    )


def dropouts(values: np.ndarray) -> np.ndarray:
    """Return the first and last index (runs, 2) of the runs in which a signal (n,) has dropped out.

    A sensor that loses its target repeats its last value, or gives zero. The signal then stands
    still within the record, and jumps at one end of that run.
    """
    steps = np.abs(np.diff(values))
    runs = np.flatnonzero(np.diff(steps == 0, prepend=False, append=False)).reshape(-1, 2)
    first, last = runs.T
    runs = runs[(first > 0) & (last < len(steps)) & (last - first >= 2)]
    if not len(runs) or not (usual_step := np.median(steps)) > 0:  # as of a switch
        return runs[:0]
    return runs[np.maximum(steps[runs[:, 0] - 1], steps[runs[:, 1]]) > _JUMP * usual_step]


def displacement_by(rotation: np.ndarray, point: Sequence[float]) -> np.ndarray:
    """Return the displacements (t, 3) of a body-fixed point due to rotation vectors (t, 3)."""
    return scipy.spatial.transform.Rotation.from_rotvec(rotation).apply(point) - point


def in_inertial_axes(tilted: np.ndarray, angles: np.ndarray) -> np.ndarray:
    """Convert vectors (t, 3) from the axes of a body with roll, pitch and yaw (t, 3) [rad]."""
    return scipy.spatial.transform.Rotation.from_euler("xyz", angles).apply(tilted)


def at_origin(
    elevation: np.ndarray, step: float, probe: Sequence[float], waves: Propagation
) -> np.ndarray:
    """Return the wave elevation at the origin from a record at a probe (x, y), by linear theory.

    One end of the result lacks the waves that passed the probe outside the record.
    """
    distance = unit_vector(waves.heading) @ probe[:2]
    count = len(elevation)
    mean = elevation.mean()
    # Padding with zeros keeps the shifted waves from wrapping around to the other end.
    amplitudes = fourier.amplitudes(np.pad(elevation - mean, (0, count)))
    # A wave at the origin leads that at the probe by k times the distance along the heading.
    omega = fourier.harmonics(2 * count, step)[1:]  # without the mean
    amplitudes[1:] *= np.exp(1j * wavenumber(omega, waves.depth, waves.gravity) * distance)
    return fourier.series(amplitudes, 2 * count)[:count] + mean


def median_frequency(signal: np.ndarray, step: float) -> float:
    """Return the frequency [Hz] below which a signal (times,) has half of its variance."""
    frequency, density = scipy.signal.periodogram(signal, 1 / step)
    return float(frequency[np.searchsorted(np.cumsum(density), density.sum() / 2)])


def wave_spectrum(records: Sequence[np.ndarray], step: float) -> tuple[np.ndarray, np.ndarray]:
    """Return frequencies [rad/s] and PSD [m² s/rad] of the first-order waves in records (times,).

    Welch's estimate is scaled to the variance of the records. It starts where it reaches 1 % of
    its peak, since longer waves are bound waves and basin modes, and ends at 0.01 %.

    Source: Welch (1967).
    """
    length = round(PERIODS_PER_SEGMENT / median_frequency(records[0], step) / step)
    length = min(length, *map(len, records))
    options = {"nperseg": length, "noverlap": 3 * length // 4}
    estimates = (scipy.signal.welch(record, **options) for record in records)
    weights = [len(record) for record in records]
    density = np.average([psd for _, psd in estimates], axis=0, weights=weights)
    omega = fourier.harmonics(length, step)
    d_omega = omega[1]
    density *= np.average([r.var() for r in records], weights=weights) / (density.sum() * d_omega)

    first = np.flatnonzero(density > 1e-2 * density.max())[0]
    last = np.flatnonzero(density > 1e-4 * density.max())[-1]
    band = slice(max(first - 1, 1), last + 2)  # one more bin on each side, but not ω = 0
    return omega[band], density[band]
