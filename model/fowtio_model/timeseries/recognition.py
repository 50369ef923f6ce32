"""What kind of waves and wind a record contains.

Theory: docs/how-to/validate.md#check-the-conditions
"""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np
import scipy

from fowtio_model import fourier
from fowtio_model.environment.wind import turbulence_sigma
from fowtio_model.hydro.coefficients import HydroCoefficients, excitation_at, headings_cover
from fowtio_model.interpolation import interpolate

_IN_ONE_LINE = 0.97  # of the variance of a regular wave; its second harmonic has up to 2 %
_FEWEST_WAVES = 4
_SMOOTH = 0.03  # IEC's turbulence has more than 0.1
_KAIMAL_LENGTH = 340.2  # m, of the longitudinal turbulence above a height of 60 m
_FASTEST_TURBULENCE = 2.0  # Hz, about what remains after the interpolation in a wind field
_NOMINAL_ROUNDING = 0.001  # relative
_SAME_CLASS = 0.05  # the standard error of σ of one hour at 12 m/s; classes are 14 % apart
_HEADINGS = np.radians(np.arange(-175.0, 181.0, 5.0))
_OBLIQUE = np.radians(7.5)  # the mean yaw and the heel in wind turn the motions by less
_EXPLAINED = 0.6  # correlation of the motions that a heading must reach
_HEAVE, _PITCH = 2, 4


def harmonic_amplitudes(series: np.ndarray, step: float, omega: np.ndarray) -> np.ndarray:
    """Return the complex amplitudes (frequencies, ...) of series (times, ...) at `omega` [rad/s].

    A Hann window keeps out other frequencies, such as those of an initial transient.
    """
    window = scipy.signal.windows.hann(len(series))
    phasors = window * np.exp(-1j * np.outer(omega, step * np.arange(len(series))))
    return 2 * phasors @ (series - np.average(series, axis=0, weights=window)) / window.sum()


def sinusoid(elevation: np.ndarray, step: float) -> tuple[float, float] | None:
    """Return amplitude [m] and period [s] of a regular wave; None for any other record.

    An elevation (times,) with a time step [s] is regular if one sinusoid has nearly all variance.
    """
    hertz, density = scipy.signal.periodogram(elevation, 1 / step, "hann")
    peak = int(density.argmax())  # this index is also the number of waves in the record
    if peak < _FEWEST_WAVES:
        return None

    # The centroid of the window's main lobe locates the frequency between the bins.
    lobe = slice(peak - 2, peak + 3)
    frequency = np.average(hertz[lobe], weights=density[lobe])
    amplitude = abs(harmonic_amplitudes(elevation, step, 2 * np.pi * np.array([frequency]))[0])
    bin_width = hertz[1]
    variance = density.sum() * bin_width
    if amplitude**2 / 2 < _IN_ONE_LINE * variance:
        return None
    return float(amplitude), float(1 / frequency)


def flat_band(elevation: np.ndarray, step: float) -> tuple[float, float] | None:
    """Return the band [Hz] of white noise (times,); None if its spectrum is not flat.

    The variance of white noise accumulates linearly with the frequency. This is Bartlett's test of
    the cumulative periodogram, with the 99 % limit of Kolmogorov and Smirnov.
    """
    hertz, density = scipy.signal.periodogram(elevation, 1 / step, ("tukey", 0.3))
    # The mean of the density, weighted by itself, is typical of the band however wide the rest is.
    # The band reaches from the first to the last frequency with more than 2 % of that level.
    level = (density**2).sum() / density.sum()
    first, last = np.flatnonzero(density > 0.02 * level)[[0, -1]]

    # The test measures how far the cumulative share of the variance is from a straight line.
    share = np.cumsum(density[first : last + 1]) / density.sum()
    distance = np.abs(share - np.linspace(0, 1, len(share))).max()
    # A JONSWAP spectrum has a distance of more than 0.2, which a short record does not resolve.
    # The limit of Kolmogorov and Smirnov, 1.63 / √n for n independent values, is therefore capped.
    limit = min(1.63 / np.sqrt(0.85 * len(share)), 0.12)
    if distance > limit or last < 2 * first:  # the band must also span at least an octave
        return None
    return float(hertz[max(first, 1)]), float(hertz[last])


def is_smooth(wind: np.ndarray, step: float) -> bool:
    """Return whether a wind (times,) at one point is a gust, step or ramp rather than turbulence.

    Turbulence is rough all the time. A deterministic wind is smooth at least a quarter of the time:
    its second differences over a second are then small against its standard deviation.
    """
    roughness = np.abs(np.diff(wind[:: max(1, round(1.0 / step))], 2))
    return not len(roughness) or bool(np.quantile(roughness, 0.25) <= _SMOOTH * wind.std())


def sampled_fraction(speed: float, duration: float) -> float:
    """Return the expected σ of a wind at a speed [m/s] in a duration [s], over its whole σ."""
    # The Kaimal spectrum has the fraction (1 + 6 f L / U)^(-2/3) of its variance above f.
    hertz = np.array([0.5 / duration, _FASTEST_TURBULENCE])
    above_slowest, above_fastest = (1 + 6 * hertz * _KAIMAL_LENGTH / speed) ** (-2 / 3)
    return float(np.sqrt(above_slowest - above_fastest))


def turbulence_class(speed: float, std: float, duration: float | None) -> str | None:
    """Return the class of IEC's normal turbulence model that a recorded wind has, if any.

    `speed` and `std` [m/s] are those of records of a duration [s]. A record lacks the slowest and
    fastest part of the Kaimal spectrum, unless its wind field was scaled to make up for that.
    Without a duration, `std` is a nominal value, which must be that of the class.
    """
    whole_std = std if duration is None else std / sampled_fraction(speed, duration)
    allowed = _NOMINAL_ROUNDING if duration is None else _SAME_CLASS
    errors = {}  # the smaller error counts, because the wind field may or may not be scaled
    for name in ("A+", "A", "B", "C"):
        nominal = turbulence_sigma(name, "NTM", speed)
        errors[name] = min(abs(std / nominal - 1), abs(whole_std / nominal - 1))
    nearest = min(errors, key=errors.__getitem__)
    return nearest if errors[nearest] < allowed else None


def wave_heading(
    elevation: np.ndarray,
    motions: Mapping[int, np.ndarray],
    step: float,
    hydro: HydroCoefficients,
    mass: np.ndarray,
    stiffness: np.ndarray,
) -> float | None:
    """Return the heading [rad] of long-crested waves to the nearest 5°; None if it is not evident.

    At wave frequencies a floater surges and sways nearly as a free body. The heading is that for
    which the motions of this body correlate best with the recorded ones. A wrong sign of surge or
    of the elevation would turn it around, so waves against x must also fit heave and pitch.

    Parameters
    ----------
    elevation : (times,) array
        Wave elevation at the origin [m].
    motions : mapping of int to (times,) array
        Platform motions by their index; surge and sway are needed [m, rad].
    step : float
        Time step of the records [s].
    hydro : HydroCoefficients
        Added mass, radiation damping and wave excitation of the hull.
    mass, stiffness : (6, 6) array
        Matrices of the whole floater without its moorings, about the origin.
    """
    missing = np.zeros_like(elevation)
    # Column 0 is the elevation, and the six platform motions follow.
    series = np.column_stack([elevation, *(motions.get(k, missing) for k in range(6))])
    surges_and_sways = np.ptp(series[:, 1:3], axis=0).all()
    if not surges_and_sways or hydro.heading is None:
        return None
    omega, amplitudes = _amplitudes_in_wave_band(series, step)
    waves, recorded = amplitudes[:, :1], amplitudes[:, 1:]

    headings = _HEADINGS[headings_cover(hydro, _HEADINGS)]
    if not len(headings) or omega[0] == 0:  # a free body has no impedance at ω = 0
        return None

    # The motion (headings, frequencies, 6) of a body without stiffness in the recorded waves.
    impedance = _free_body_impedance(hydro, mass, omega)
    force = excitation_at(hydro, omega, headings) * waves
    free_body = np.einsum("nij,hnj->hni", np.linalg.pinv(impedance), force)

    horizontal = slice(2)  # surge and sway
    correlations = [
        _correlation(motion[:, horizontal], recorded[:, horizontal]) for motion in free_body
    ]
    best = int(np.argmax(correlations))
    if correlations[best] < _EXPLAINED:
        return None
    heading = float(headings[best])
    if abs(heading) > np.pi / 2:  # waves against x must also fit heave and pitch, with stiffness
        floating = np.einsum("nij,nj->ni", np.linalg.pinv(impedance + stiffness), force[best])
        if any(_is_reversed(floating[:, k], recorded[:, k]) for k in (_HEAVE, _PITCH)):
            return None
    # A small angle may come from the mean yaw or heel of the floater.
    return 0.0 if abs(heading) < _OBLIQUE and 0.0 in headings else heading


def _amplitudes_in_wave_band(series: np.ndarray, step: float) -> tuple[np.ndarray, np.ndarray]:
    """Return frequencies [rad/s] and the windowed FFT of series (times, channels) in the wave band.

    The first channel is the wave elevation, and the band spans 25 % to 80 % of its cumulative
    energy. Longer waves can excite resonances, and shorter ones hardly move the floater.
    """
    amplitudes = np.fft.rfft(
        scipy.signal.windows.hann(len(series))[:, None] * (series - series.mean(axis=0)), axis=0
    )
    energy = np.cumsum(np.abs(amplitudes[:, 0]) ** 2)
    first, last = np.searchsorted(energy / energy[-1], [0.25, 0.8])
    band = slice(first, last + 1)
    return fourier.harmonics(len(series), step)[band], amplitudes[band]


def _free_body_impedance(
    hydro: HydroCoefficients, mass: np.ndarray, omega: np.ndarray
) -> np.ndarray:
    """Return -ω² (M + A) + iω B (frequencies, 6, 6) of a floating body without stiffness."""
    rate = 1j * omega[:, None, None]
    added_mass, damping = (
        interpolate(omega, hydro.omega, matrix)
        for matrix in (hydro.added_mass, hydro.radiation_damping)
    )
    return rate**2 * (mass + added_mass) + rate * damping


def _correlation(expected: np.ndarray, recorded: np.ndarray) -> float:
    """Return the correlation of two motions from their complex amplitudes."""
    sizes = np.linalg.norm(expected) * np.linalg.norm(recorded)
    return float(np.vdot(expected, recorded).real / sizes) if sizes else 0.0


def _is_reversed(expected: np.ndarray, recorded: np.ndarray) -> bool:
    """Return whether recorded complex amplitudes have the opposite sign of the expected ones.

    A motion that tendons restrain is much smaller than expected, and its phase tells nothing.
    """
    # The median ignores resonances, where the expected motion lacks its viscous damping.
    return bool(expected.all() and np.median((recorded / expected).real) < -0.5)
