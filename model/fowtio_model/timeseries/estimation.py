"""Spectra, transfer functions and coherence of records in random waves, with their confidence.

Source: Ramachandran et al. (2013); Bendat and Piersol (2010), chapters 6, 9 and 11.5.

Theory: docs/how-to/validate.md#raos
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
import scipy
from numpy.typing import ArrayLike

SEGMENT = 1000.0  # s
FEWEST = 3.5  # segments that a record must be long
_OVERLAP = 1 / 36  # squared correlation of neighbouring Hann segments with half overlap: (1/6)^2


@dataclass(frozen=True, eq=False, kw_only=True)
class Estimate:
    """Averaged spectra of an input x and c outputs y over s records.

    Attributes
    ----------
    frequency : (frequencies,) array
        Evenly spaced frequencies from zero [Hz].
    input_spectrum, output_spectrum : (frequencies,), (frequencies, channels) array
        One-sided per Hz.
    cross_spectrum : (frequencies, channels) complex array
        E[conj(X) Y].
    averages : float
        Equivalent number of independent segments.
    segment : float
        Length of the segments [s].
    std, mean : (channels,) array
        Standard deviations and means of the outputs over all records, weighted by their lengths.
    scatter : (channels,) array
        Standard deviation of `std` from record to record, relative.
    """

    frequency: np.ndarray
    input_spectrum: np.ndarray
    output_spectrum: np.ndarray
    cross_spectrum: np.ndarray
    averages: float
    segment: float
    std: np.ndarray
    scatter: np.ndarray
    mean: np.ndarray

    @property
    def coherence(self) -> np.ndarray:
        """Coherence γ² (frequencies, channels)."""
        with np.errstate(divide="ignore", invalid="ignore"):
            out = np.abs(self.cross_spectrum) ** 2 / (
                self.input_spectrum[:, None] * self.output_spectrum
            )
        return np.nan_to_num(out)

    @property
    def coherent_rao(self) -> np.ndarray:
        """H1 = S_xy / S_xx (frequencies, channels), the coherent part with its phase."""
        return _ratio(self.cross_spectrum, self.input_spectrum)

    @property
    def energy_rao(self) -> np.ndarray:
        """|H|2 = sqrt(S_yy / S_xx) (frequencies, channels), with all energy of the response."""
        return np.sqrt(np.abs(_ratio(self.output_spectrum, self.input_spectrum)))

    @property
    def degrees_of_freedom(self) -> float:
        """Degrees of freedom of every spectral value, two for each independent segment."""
        return 2 * self.averages

    def energy_bounds(self, level: float = 0.95) -> tuple[np.ndarray, np.ndarray]:
        """Return lower and upper confidence bounds (frequencies, channels) of √(S_yy / S_xx).

        The logarithm of S_yy / S_xx has the variance 2 (1 - γ²) / averages, with the coherence γ².
        """
        # The logarithm of the root has a quarter of that variance, and is taken as Gaussian.
        spread = np.exp(
            scipy.special.ndtri((1 + level) / 2)
            * np.sqrt((1 - self.coherence).clip(0) / (2 * self.averages))
        )
        return self.energy_rao / spread, self.energy_rao * spread

    def coherent_radius(self, level: float = 0.95) -> np.ndarray:
        """Return the radius (frequencies, channels) of the confidence circle around H1.

        H1 = S_xy / S_xx is the complex RAO. The radius is r² = 2 / (n - 2) F (1 - γ²) S_yy / S_xx,
        with n degrees of freedom, the coherence γ², and the quantile F of the F(2, n - 2)
        distribution.
        """
        n = self.degrees_of_freedom
        scale = 2 / (n - 2) * scipy.special.fdtri(2, n - 2, level)
        return np.sqrt(scale * (1 - self.coherence).clip(0)) * self.energy_rao


def choose_segment(
    shortest: float, narrowest: float | None = None, longest: float = SEGMENT
) -> float:
    """Return the length of the segments for spectra, one of 1, 2, 5, 10, ... s.

    The length is at most 4 over the bandwidth of the narrowest peak, which the window then widens
    by a few per cent. The shortest record must hold at least 3.5 segments.

    Parameters
    ----------
    shortest : float
        Length of the shortest record [s].
    narrowest : float, optional
        Half-power bandwidth of the narrowest peak [Hz].
    longest : float
        Largest length [s].

    Raises
    ------
    ValueError
        When the record is too short.
    """
    limit = min(longest, shortest / FEWEST, np.inf if narrowest is None else 4 / narrowest)
    if limit < 10:
        raise ValueError(
            f"a record of {shortest:.0f} s is too short for spectra; several thousand seconds are"
            " needed"
        )
    # The longest of 1, 2 and 5 times a power of ten within the limit, allowing for rounding.
    power = 10.0 ** np.floor(np.log10(limit))
    return float(max(m for m in (power, 2 * power, 5 * power) if m <= limit * (1 + 1e-9)))


def independent_segments(count: ArrayLike) -> np.ndarray:
    """Return the number of independent segments that overlapping ones are equivalent to.

    For Hann segments with half overlap.

    Source: Welch (1967).
    """
    count = np.asarray(count, dtype=float)
    return count / (1 + 2 * _OVERLAP * (count - 1) / np.maximum(count, 1))


def estimate(
    inputs: Sequence[np.ndarray],
    outputs: Sequence[np.ndarray],
    step: float,
    segment: float = SEGMENT,
) -> Estimate:
    """Return spectra averaged over records, by Welch's method with half-overlapping Hann windows.

    Source: Welch (1967).

    Parameters
    ----------
    inputs : sequence of (times,) array
        The input of each record, such as the wave elevation.
    outputs : sequence of (times, channels) array
        The responses in the same records.
    step, segment : float
        Time step and length of the segments [s]. The mean of each segment is removed.

    Raises
    ------
    ValueError
        When a record is shorter than a segment.
    """
    length = round(segment / step)
    if any(len(x) < length for x in inputs):
        raise ValueError(
            f"a record of {min(len(x) for x in inputs) * step:.0f} s is shorter than a segment of "
            f"{segment:.0f} s"
        )

    # Each record is transformed once, and all segments of all records have the same weight.
    options = {"fs": 1 / step, "window": "hann", "nperseg": length, "noverlap": length // 2}
    sums, count = [], []
    for x, y in zip(inputs, outputs, strict=True):
        signals = np.vstack([x, y.T])
        _, _, transforms = scipy.signal.spectrogram(signals, mode="complex", **options)
        auto = np.sum(transforms.real**2 + transforms.imag**2, axis=-1)
        cross = np.sum(transforms[0].conj() * transforms, axis=-1)
        sums.append((auto, cross))
        count.append(transforms.shape[-1])
    densities = np.sum(sums, axis=0).mT / sum(count)  # (auto and cross, frequencies, signals)
    densities[:, 1 : (length + 1) // 2] *= 2  # one-sided, but for zero and the Nyquist frequency
    auto, cross = densities

    # The statistics (records, channels) in the time domain. One record alone has no scatter.
    stds = np.array([y.std(axis=0) for y in outputs])
    means = np.array([y.mean(axis=0) for y in outputs])
    lengths = [len(y) for y in outputs]
    pooled = np.sqrt(np.average(stds**2, axis=0, weights=lengths))
    with np.errstate(divide="ignore", invalid="ignore"):
        scatter = (
            stds.std(axis=0, ddof=1) / pooled if len(stds) > 1 else np.full(stds.shape[1], np.nan)
        )
    return Estimate(
        frequency=np.fft.rfftfreq(length, step),
        input_spectrum=auto[:, 0].real,
        output_spectrum=auto[:, 1:].real,
        cross_spectrum=cross[:, 1:],
        averages=float(independent_segments(np.array(count)).sum()),
        segment=segment,
        std=pooled,
        scatter=scatter,
        mean=np.average(means, axis=0, weights=lengths),
    )


def smooth_like_welch(
    spectrum: ArrayLike, step_hz: float, segment: float, sample: float
) -> np.ndarray:
    """Return spectra as an estimate with Hann windows shows them, widened by the window.

    Leakage around narrow peaks is then the same in a model and an estimate.

    Parameters
    ----------
    spectrum : (frequencies, ...) array
        Spectra or cross-spectra on uniform frequencies from zero.
    step_hz : float
        Spacing of the frequencies [Hz].
    segment, sample : float
        Length of the segments and time step of the records [s].

    Returns
    -------
    (frequencies, ...) array
    """
    # The kernel is the squared Fourier transform of the window, over eight bins to each side.
    length = round(segment / sample)
    reach = int(np.ceil(8 / segment / step_hz))
    offsets = np.arange(-reach, reach + 1) * step_hz
    window = scipy.signal.get_window("hann", length)
    transform = np.exp(-2j * np.pi * np.outer(offsets, np.arange(length) * sample)) @ window
    kernel = np.abs(transform) ** 2
    kernel /= kernel.sum()

    # The spectrum continues as its conjugate below zero, and as zero above its last frequency.
    spectrum = np.asarray(spectrum)
    mirrored = np.concatenate(
        [spectrum[reach:0:-1].conj(), spectrum, np.zeros((reach, *spectrum.shape[1:]))]
    )
    return np.apply_along_axis(np.correlate, 0, mirrored, kernel)


def _ratio(a: np.ndarray, b: np.ndarray) -> np.ndarray:
    """Return a / b where the input has energy (above 1e-4 of its largest value), NaN elsewhere."""
    energy = b > 1e-4 * b.max()
    out = np.full(a.shape, np.nan, dtype=a.dtype)
    out[energy] = a[energy] / b[energy, None]
    return out
