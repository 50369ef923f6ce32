"""Frequency grids, integration over them, and the error of that integration at narrow peaks.

A grid is uniform in a variable u(ω). Near a resonance at ω₀ with the half-width b = ζ ω₀, this
variable is asinh((ω - ω₀) / b), so the number of frequencies that a resonance needs grows only with
the logarithm of 1/ζ. The trapezoidal rule with the step h integrates a resonance with a relative
error of up to 2 / (exp(2π b / h) - 1).

Source: Trefethen and Weideman (2014).

Theory: docs/theory/floater.md#discretisation
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import wraps
from typing import Any, NamedTuple

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.reuse import read_only, shared_results

_CACHED_GRIDS = 1  # an operating point solves one batch at a time
_BY_GRID = "_by_grid"  # the attribute of an object that holds these results
_FEW = 50  # fewer frequencies, such as those of the modes, do not displace a grid
_SMOOTH = 4.0  # largest ratio of four steps that change smoothly
_BASE_DENSITY = 12.0  # du / d ln ω far from resonances, as at one with a damping ratio of 1/12
_MINIMUM_DAMPING = 1e-10  # keeps the frequencies distinct
_MOST_GROWTH = 6  # factor by which peaks may increase the number of frequencies
# Up to 0.5 Hz, the phase of the load on a column 50 m aside then turns by at most 0.3 rad per step.
_DENSE_STEPS = 320
_BAND_POINTS = 8  # minimum number of frequencies between two edges
_NARROWEST = 0.05  # smallest half-width, in steps, that three values of a spectrum can indicate
_SPLINE_STEP = 0.35  # largest step, in half-widths, at which a spline follows a resonance
_SUBSTEPS, _REACH = 32, 16  # resampling kernel: values per step, and steps to each side


def frequency_grid(
    low: float,
    high: float,
    count: int,
    natural: ArrayLike = (),
    damping: ArrayLike = (),
    *,
    peaks: Sequence[Peak] = (),
    edges: Sequence[float] = (),
    uniform_below: float = 0.0,
    dense_below: float = 0.0,
) -> np.ndarray:
    """Return `count` logarithmically spaced frequencies [rad/s], denser around resonances.

    Parameters
    ----------
    low, high : float
        First and last frequency [rad/s].
    count : int
        Number of frequencies.
    natural, damping : (peaks,) array
        Frequencies [rad/s] and damping ratios of resonances.
    peaks : sequence of Peak
        Further peaks. They add frequencies to `count`, so that the grid is nowhere coarser.
    edges : sequence of float
        Frequencies at which a spectrum is discontinuous [rad/s]. The grid has both sides of each.
    uniform_below : float
        Frequency [rad/s] below which the spacing becomes uniform.
    dense_below : float
        Frequency [rad/s] below which wave loads can be interpolated. This too adds to `count`.

    Raises
    ------
    ValueError
        The range is empty or the count is below 10.
    """
    if not 0 < low < high or count < 10:
        raise ValueError(
            "a frequency grid needs 0 < low < high and 10 points or more, "
            f"not {low:g}, {high:g}, {count}"
        )

    # The grid is uniform in a variable u(ω), which is tabulated at `fine` frequencies.
    fine, u = _grid_variable(low, high, natural, damping, uniform_below)
    if peaks or dense_below:
        step = u[-1] / count
        natural = np.append(natural, [peak.frequency for peak in peaks])
        damping = np.append(damping, [peak.damping for peak in peaks])
        fine, u = _grid_variable(low, high, natural, damping, uniform_below)
        if dense_below:
            u = _densified(fine, u, step, dense_below)
        count = min(round(u[-1] / step), _MOST_GROWTH * count)

    # The edges divide the range into bands. Each has a minimum of points and its share of the rest.
    band_ends = np.interp([low, *sorted({e for e in edges if low < e < high}), high], fine, u)
    band_count = len(band_ends) - 1
    minimum = min(_BAND_POINTS, count // band_count)
    counts = minimum + np.diff(np.rint(band_ends / u[-1] * (count - minimum * band_count)))
    bands = map(np.linspace, band_ends[:-1], band_ends[1:], counts.astype(int), strict=True)
    grid = np.interp(np.concatenate(list(bands)), u, fine)

    # Two bands have a point on each edge. Move these to its two sides.
    above_edge = np.cumsum(counts[:-1], dtype=int)
    grid[above_edge - 1] *= 1 - 1e-9
    grid[above_edge] *= 1 + 1e-9
    return np.sort(grid)


def _grid_variable(
    low: float, high: float, natural: ArrayLike, damping: ArrayLike, uniform_below: float
) -> tuple[np.ndarray, np.ndarray]:
    """Return fine frequencies ω [rad/s] and the variable u(ω) in which a grid is uniform.

    u is the integral, from `low` up to `high`, of the density of grid points

        du/dω = √((`_BASE_DENSITY` / (ω + uniform_below))² + Σ 1 / ((ω - ω₀)² + (ζ ω₀)²)).

    The sum is over the peaks, with the `natural` frequencies ω₀ and the `damping` ratios ζ.
    """
    centre = np.asarray(natural, dtype=float)[:, None]
    width = centre * np.maximum(np.abs(damping), _MINIMUM_DAMPING)[:, None]
    reach = np.arcsinh(centre / width / 4)  # to 25 % on each side of a peak
    near_peaks = centre + width * np.sinh(reach * np.linspace(-1, 1, 201))
    fine = np.unique(np.append(np.geomspace(low, high, 1000), near_peaks.clip(low, high)))

    at_peaks = (1 / ((fine - centre) ** 2 + width**2)).sum(axis=0)
    density = np.sqrt((_BASE_DENSITY / (fine + uniform_below)) ** 2 + at_peaks)
    u = np.append(0.0, np.cumsum(midpoints(density) * np.diff(fine)))
    return fine, u


def _densified(fine: np.ndarray, u: np.ndarray, step: float, top: float) -> np.ndarray:
    """Return u(ω), steeper where its `step` would exceed a `_DENSE_STEPS`th of `top` [rad/s].

    Above that frequency the added density fades, so that the steps keep changing smoothly.
    """
    least_density = step * _DENSE_STEPS / top * np.minimum(top / midpoints(fine), 1.0) ** 4
    return np.append(0.0, np.cumsum(np.maximum(np.diff(u), least_density * np.diff(fine))))


def distinct(omega: np.ndarray) -> np.ndarray:
    """Return a mask of ascending frequencies that keeps one of the two sides of each edge.

    A spline through both would turn the least difference between them into a steep slope.
    """
    return np.diff(omega, prepend=-np.inf) > 1e-8 * omega


class Peak(NamedTuple):
    """A peak of the spectrum with the index `channel`.

    The frequency is in rad/s, and the damping ratio is the half-width over the frequency. The error
    is the estimated relative error of the variance of the channel or of its time derivative.
    """

    channel: int
    frequency: float
    damping: float
    error: float


def unresolved_peaks(
    omega: np.ndarray, spectra: np.ndarray, tolerance: float, scale: np.ndarray | None = None
) -> list[Peak]:
    """Return the peaks of spectra (channels, frequencies) that the grid integrates too coarsely.

    A peak is returned if the relative error of its channel's variance exceeds the tolerance, the
    largest first. A peak of several channels is returned once. Where `scale` (channels,) is
    positive, the error is relative to that variance instead.
    """
    maxima = _maxima(omega, spectra)
    channel, centre = maxima.channel, maxima.centre

    # The error is relative to the variance m0 of the channel, or m2 of its rate if that is worse.
    error = maxima.top * _trapezoidal_error(maxima.curvature, maxima.half_width, maxima.spacing)
    m0, m2 = ((spectra @ (integration_weights(omega) * omega**n))[channel] for n in (0, 2))
    variance = np.minimum(m0, m2 / centre**2)
    if scale is not None:
        variance = np.where(scale[channel] > 0, scale[channel], variance)
    return maxima.peaks(error / np.maximum(variance, 1e-200), tolerance)


def narrow_peaks(omega: np.ndarray, squares: np.ndarray) -> list[Peak]:
    """Return the resonances of squared magnitudes (terms, frequencies) that a spline would miss.

    However low such a peak is, it counts. Its error is the step over its half-width.
    """
    maxima = _maxima(omega, squares)
    return maxima.peaks(maxima.spacing / maxima.half_width, _SPLINE_STEP)


class _Maxima(NamedTuple):
    """The local maxima of spectra S, near which top / S is curvature ((ω - centre)² + half_width²).

    Each lies at the frequency with the index `at`, where the grid has the step `spacing` [rad/s].
    """

    channel: np.ndarray
    at: np.ndarray
    top: np.ndarray
    centre: np.ndarray
    half_width: np.ndarray
    curvature: np.ndarray
    spacing: np.ndarray

    def peaks(self, error: np.ndarray, tolerance: float) -> list[Peak]:
        """Return those whose error exceeds a tolerance, the largest first."""
        # Maxima at the same or adjacent frequencies are one peak, which has their largest error.
        peaks: dict[int, Peak] = {}
        damping = self.half_width / self.centre
        for i in np.argsort(-error)[: np.count_nonzero(error > tolerance)]:
            k = self.at[i]
            if not peaks.keys() & {k - 1, k, k + 1}:
                peaks[k] = Peak(int(self.channel[i]), self.centre[i], damping[i], error[i])
        return list(peaks.values())


def _maxima(omega: np.ndarray, spectra: np.ndarray) -> _Maxima:
    """Fit a resonance to the three values at each maximum of spectra (channels, frequencies)."""
    # Each maximum lies at omega[k + 1], between step[k] and step[k + 1].
    step = np.diff(omega)
    inner = spectra[:, 1:-1]
    smooth = (step[1:] < 100 * step[:-1]) & (step[:-1] < 100 * step[1:])  # no spectral jump
    channel, k = np.nonzero((inner > spectra[:, :-2]) & (inner >= spectra[:, 2:]) & smooth)
    top = np.maximum(inner[channel, k].astype(float), 1e-250)

    # Fit the parabola to top / S, which rises by `before` and `after` to the two neighbours.
    before, after = (top / np.maximum(spectra[channel, j], 1e-6 * top) - 1 for j in (k, k + 2))
    spacing = (step[k] + step[k + 1]) / 2
    a = (before / step[k] + after / step[k + 1]) / (2 * spacing)
    shift = (step[k + 1] - after / step[k + 1] / a) / 2  # of the vertex ω₀ from the grid point
    b = np.sqrt(np.maximum(1 / a - shift**2, (_NARROWEST * spacing) ** 2))
    return _Maxima(channel, k + 1, top, omega[k + 1] + shift, b, a, spacing)


def _trapezoidal_error(a: np.ndarray, b: np.ndarray, spacing: np.ndarray) -> np.ndarray:
    """Estimate the error of the trapezoidal rule in the area of peaks 1 / (a ((ω - ω₀)² + b²)).

    Each peak is scaled to 1 at its highest grid point. Its half-width b, the `spacing` of the grid
    and the result are in rad/s. Aliasing gives a relative error of 2 / (exp(2π b / spacing) - 1).
    """
    area = np.pi / (a * b)
    aliasing = 2 / np.expm1(np.minimum(2 * np.pi * b / spacing, 100.0))
    # However narrow the peak is, its highest point alone contributes 1 × spacing.
    return np.maximum(area * aliasing, spacing - area)


def resampling_weights(omega: np.ndarray, uniform: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the matrices A and B for which A H + B H* resamples a transfer function H.

    They have a row for each of the `uniform` frequencies 0, Δ, 2Δ, ..., and columns for as many of
    the first frequencies `omega` of H as are needed. Point values would alias an impulse response
    that lasts longer than T = 2π/Δ, and so would depend on where a resonance lies between them.
    These weights restrict the impulse response to -T/8 < t < 7T/8.
    """
    # That window in time is a convolution in frequency with a sinc. Its phase centres the window
    # at 3T/8, and a Gaussian limits its reach. The offsets are in units of Δ.
    offset = np.arange(-_REACH * _SUBSTEPS, _REACH * _SUBSTEPS + 1) / _SUBSTEPS
    kernel = np.sinc(offset) * np.exp(0.75j * np.pi * offset - 6 * (offset / _REACH) ** 2)
    kernel /= kernel.sum()

    # H is interpolated linearly under the kernel. At negative frequencies, H(-ω) = H*(ω).
    fine = uniform[:, None] + offset * uniform[1]
    index = np.interp(np.abs(fine), omega, np.arange(len(omega)))
    below = np.minimum(index.astype(int), len(omega) - 2)
    weights = np.zeros((2, len(uniform), below.max() + 2), dtype=complex)
    conjugated = (fine < 0).astype(int)
    row = np.arange(len(uniform))[:, None]
    np.add.at(weights, (conjugated, row, below), kernel * (1 - index + below))
    np.add.at(weights, (conjugated, row, below + 1), kernel * (index - below))
    direct_weights, conjugate_weights = weights
    return direct_weights, conjugate_weights


def cached_by_grid[T](method: Callable[[Any, np.ndarray], T]) -> Callable[[Any, np.ndarray], T]:
    """Let an object keep the results of a method for the last frequency grids it was given."""

    @wraps(method)
    def cached(self: Any, omega: np.ndarray) -> T:
        # A few single frequencies have a separate cache, so that they do not displace a grid.
        caches = vars(self).setdefault(_BY_GRID, {})
        cache = caches.setdefault((method.__name__, len(omega) >= _FEW), {})
        key = omega.tobytes()
        # Inserting a result again moves it to the end, so the first is the least recently used.
        result = cache.pop(key, None)
        if result is None:
            result = read_only(method(self, omega.copy()))
        cache[key] = result
        for old in list(cache)[:-_CACHED_GRIDS]:
            cache.pop(old, None)  # another thread may have removed it
        return result

    return cached


def midpoints(values: np.ndarray) -> np.ndarray:
    """Return the means (n - 1, ...) of adjacent values (n, ...)."""
    return (values[1:] + values[:-1]) / 2


def in_band(frequency: np.ndarray, band: tuple[float, float] | np.ndarray) -> np.ndarray:
    """Return which frequencies lie in a band, including its ends."""
    return (frequency >= band[0]) & (frequency <= band[1])


def band_edges(omega: np.ndarray) -> np.ndarray:
    """Return the limits (n + 1,) of the bands around ascending frequencies (n,)."""
    return np.concatenate([omega[:1], midpoints(omega), omega[-1:]])


def integration_weights(omega: np.ndarray) -> np.ndarray:
    """Return the quadrature weights w of a grid, such that ∫ f dω ≈ Σ w f.

    They are the weights of the trapezoidal rule. Where the steps change smoothly, as in the grids
    of a model, a weight is instead the fourth-order difference dω/d(index).
    """
    omega = np.ascontiguousarray(omega)
    return _weights(omega.tobytes(), omega.dtype.str)


@shared_results(64)  # one grid serves thousands of integrals
def _weights(frequencies: bytes, kind: str) -> np.ndarray:
    """Compute `integration_weights` from the bytes and the dtype of a grid, which are hashable."""
    omega = np.frombuffer(frequencies, kind)
    step = np.diff(omega)
    weights = np.zeros_like(omega)
    weights[:-1] += step / 2
    weights[1:] += step / 2
    if len(omega) > 4:
        # dω/d(index) by the five-point central difference, from the four steps around a point.
        steps = np.stack([step[:-3], step[1:-2], step[2:-1], step[3:]])
        smooth = steps.max(axis=0) < _SMOOTH * steps.min(axis=0)
        slope = (7 * (steps[1] + steps[2]) - steps[0] - steps[3]) / 12
        weights[2:-2] = np.where(smooth, slope, weights[2:-2])
    return weights


def resonance_peak(
    omega: ArrayLike, magnitude: ArrayLike, centre: ArrayLike, span: float = 0.25
) -> tuple[np.ndarray, np.ndarray]:
    """Return the highest peaks of transfer functions near natural frequencies.

    Between grid points, 1 / |H|² is taken as a parabola in ω², which is exact for a single
    oscillator. If the searched band has no maximum inside, the result is the value at its higher
    edge. A peak is at most 1.4 times the highest point of the grid.

    Parameters
    ----------
    omega : (frequencies,) array
        Angular frequencies [rad/s].
    magnitude : (..., frequencies) array
        Magnitudes |H| of the transfer functions.
    centre : (...) array
        Natural frequencies [rad/s].
    span : float
        The peak lies within the factor 1 + span of the natural frequency.

    Returns
    -------
    height, frequency : (...) array
        Magnitude |H| of each peak, and its frequency [rad/s].
    """
    omega = np.asarray(omega)
    magnitude = np.maximum(magnitude, 1e-150, dtype=float)
    centre = np.asarray(centre, dtype=float)[..., None]

    # The band around each natural frequency contains at least the nearest point of the grid.
    inside = (omega > centre / (1 + span)) & (omega < centre * (1 + span))
    nearest = np.argmin(np.abs(np.log(omega / centre)), axis=-1)
    inside |= np.arange(len(omega)) == nearest[..., None]
    top = np.clip(np.argmax(np.where(inside, magnitude, 0.0), axis=-1), 1, len(omega) - 2)

    # Fit the parabola to the highest point and its two neighbours.
    indices = top[..., None] + np.arange(-1, 2)
    height = np.take_along_axis(magnitude, indices, axis=-1)
    inverse_square = (height[..., 1:2] / height) ** 2
    peak_omega_squared, minimum = _parabola_minimum(omega[indices] ** 2, inverse_square)
    # The floor of 0.5 limits the peak to √2 times the highest point.
    return height[..., 1] / np.sqrt(np.maximum(minimum, 0.5)), np.sqrt(peak_omega_squared)


def _parabola_minimum(x: np.ndarray, y: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return x and y at the minimum of parabolas through three points (..., 3).

    The middle point must have y = 1, so that y = 1 + slope Δx + bend Δx² at the distance Δx from
    it. If it is not the lowest of the three, the middle point itself is returned.
    """
    left_slope = (y[..., 1] - y[..., 0]) / (x[..., 1] - x[..., 0])
    right_slope = (y[..., 2] - y[..., 1]) / (x[..., 2] - x[..., 1])
    bend = (right_slope - left_slope) / (x[..., 2] - x[..., 0])
    slope = left_slope + bend * (x[..., 1] - x[..., 0])  # at the middle point

    has_vertex = (left_slope <= 0) & (right_slope >= 0) & (bend > 0)
    shift = np.where(has_vertex, -slope / np.where(has_vertex, 2 * bend, 1.0), 0.0)
    return x[..., 1] + shift, 1 + shift * (slope + bend * shift)
