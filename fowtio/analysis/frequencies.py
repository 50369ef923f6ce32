"""The frequency grid of a load case.

The initial grid follows the natural modes of the operating point, so load cases at one operating
point are solved together. Drag, moorings and the controller change the frequency and damping of a
resonance. A load case whose response has a peak that this grid does not resolve gets its own.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.analysis.operating_point import OperatingPoint
from fowtio.errors import ModelError
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.rotor_wind import RotorSensitivity
from fowtio_model.environment.sea import SeaState, spectrum_edges
from fowtio_model.frequencies import Peak, frequency_grid, integration_weights, unresolved_peaks
from fowtio_model.loads.channels import ROTOR_CHANNELS, LinearOutputs
from fowtio_model.mooring.channels import is_tension

MAX_REFINEMENTS = 4  # each reduces the step at a peak by a factor of up to 100
PEAK_TOLERANCE = 0.004  # of a variance, or 0.2 % of a standard deviation
_ALSO_REFINED = 0.1  # of that; such peaks join a refinement, or they would often cause the next
_TENSION_TOLERANCE = 0.02  # of the largest variance of a tension; the lines are no more accurate
ALERT_TOLERANCE = 0.03  # of a variance, or 1.5 % of a standard deviation
SAME_PEAK = 0.02  # relative difference of frequency: about half a step of the default grid
LOWEST_IN_WIND = 2 * np.pi * 0.0003  # rad/s; slower changes belong to the hourly mean wind speed

# In units of the frequency scale of the hull, with the values of OC4
_WAVE_RANGE = 0.003, 10.0  # 0.0003 to 1 Hz
_UNIFORM_BELOW = 0.1  # 0.01 Hz, near the natural frequency in surge
_HIGHEST_MODE = 100.0  # 10 Hz; stiffer modes respond statically

_MARGIN = 1.5  # highest frequency over that of the highest mode or rotor harmonic
# The initial grid assumes this minimum half-width of a resonance, over the frequency scale. It is
# a damping ratio of 2 % in surge, whose frequency changes with the motion, and 0.05 % in the tower.
_MINIMUM_WIDTH = 0.002
_STEADY_SPEED = 0.02  # σ over the mean; a larger variation spreads a harmonic over several bands
_HARMONIC_WIDTH = 0.001  # of its frequency; the weakest damping of a mooring line is about as large
_NEGLIGIBLE = 1e-4  # standard deviation over the largest one of the same unit: zero by symmetry


def resonances(point: OperatingPoint) -> dict[str, float]:
    """Return the natural frequencies and rotor harmonics [rad/s] that a grid should include."""
    limit = _HIGHEST_MODE * point.system.hydro.frequency_scale
    modes = zip(point.modes.names, point.modes.frequency, strict=True)
    by_name = {name: float(omega) for name, omega in modes if omega < limit}
    if isinstance(point.wind_sampling, RotorSensitivity):
        by_name |= {
            f"{n}P": omega for n, omega in enumerate(point.wind_sampling.harmonics, 1) if omega > 0
        }
    return by_name


def default_range(point: OperatingPoint) -> tuple[float, float]:
    """Return the frequency range [rad/s] of the waves, the wind and all resonances."""
    low, high = (limit * point.system.hydro.frequency_scale for limit in _WAVE_RANGE)
    if point.wind_speed > 0:
        low = LOWEST_IN_WIND
    return low, max(high, _MARGIN * max(resonances(point).values(), default=0.0))


def sea_edges(seas: Sequence[SeaState]) -> tuple[float, ...]:
    """Return the cut-off frequencies [rad/s], which are all that a grid takes from the seas."""
    return tuple(sorted({edge for sea in seas for edge in spectrum_edges(sea)}))


def load_case_grid(
    point: OperatingPoint,
    seas: Sequence[SeaState],
    settings: Settings,
    peaks: Sequence[Peak] = (),
    dense_below: float = 0.0,
) -> np.ndarray:
    """Return the frequencies (n,) [rad/s], refined at the peaks of earlier solutions.

    Below the frequency `dense_below` [rad/s], they suffice to interpolate the wave loads.

    Raises
    ------
    ModelError
        One end of the range is given, and it lies beyond the default of the other.
    """
    natural, damping = point.modes.frequency, point.modes.damping_ratio
    return common_grid([point], natural, damping, seas, settings, peaks, dense_below)


def common_grid(
    points: Sequence[OperatingPoint],
    natural: np.ndarray,
    damping: np.ndarray,
    seas: Sequence[SeaState],
    settings: Settings,
    peaks: Sequence[Peak],
    dense_below: float = 0.0,
) -> np.ndarray:
    """Return one frequency grid [rad/s] for the operating points of several floaters.

    It is refined at the modes with the `natural` frequencies [rad/s] and `damping` ratios, and at
    the `peaks` of earlier solutions. Frequencies and limits in the settings [Hz] take precedence.
    """
    if settings.frequencies:
        return 2 * np.pi * np.array(settings.frequencies)

    lows, highs = zip(*map(default_range, points), strict=True)
    low = min(lows) if settings.frequency_low is None else 2 * np.pi * settings.frequency_low
    high = max(highs) if settings.frequency_high is None else 2 * np.pi * settings.frequency_high
    if low >= high:
        raise ModelError(
            f"the frequency range from {low / 2 / np.pi:.3g} to {high / 2 / np.pi:.3g} Hz is empty;"
            " check FreqMin and FreqMax"
        )

    # The half-width ζ ω of each resonance is given a lower limit.
    scale = points[0].system.hydro.frequency_scale
    damping = np.maximum(np.abs(damping), _MINIMUM_WIDTH * scale / natural)
    return frequency_grid(
        low,
        high,
        settings.frequency_count,
        natural,
        damping,
        peaks=[*dict.fromkeys(h for point in points for h in _steady_harmonics(point)), *peaks],
        edges=sea_edges(seas),
        uniform_below=_UNIFORM_BELOW * scale,
        dense_below=dense_below,
    )


def _steady_harmonics(point: OperatingPoint) -> list[Peak]:
    """Return the lowest harmonics of a rotor whose speed hardly varies, as narrow peaks.

    The response to a harmonic is a mean over its band of the grid. A wide band would also take in
    any resonance that lies beside the harmonic, such as that of a mooring line.
    """
    turbine = point.system.linear_turbine
    speed = abs(turbine.matrices.rotor_speed)
    is_steady = np.std(turbine.speed_levels) < _STEADY_SPEED * speed
    if turbine.idling or not (turbine.rotates and is_steady):
        return []
    blades = turbine.structure.rotor.blades
    orders = np.intersect1d(turbine.periodic[0], [1, blades, 2 * blades])
    return [Peak(0, order * speed, _HARMONIC_WIDTH, 0.0) for order in orders.tolist()]


def is_excited(std: np.ndarray, units: Sequence[str]) -> np.ndarray:
    """Return which standard deviations (..., channels) are not numerically zero."""
    same_unit = np.equal.outer(units, units)
    return std > _NEGLIGIBLE * (std[..., None, :] * same_unit).max(axis=-1)


def excited_spectra(outputs: LinearOutputs, omega: np.ndarray, spectra: np.ndarray) -> np.ndarray:
    """Return the PSDs (..., channels, frequencies), with zeros where a channel is not excited."""
    variance = spectra @ integration_weights(omega)
    return spectra * is_excited(np.sqrt(np.abs(variance)), outputs.units)[..., None]


def response_peaks(
    outputs: LinearOutputs, omega: np.ndarray, spectra: np.ndarray, *, dynamic_lines: bool
) -> list[list[Peak]]:
    """Return the unresolved peaks of the PSDs (..., channels, frequencies), by load case.

    The rotor channels are omitted, because their simulated spectra have peaks of sampling noise.
    `dynamic_lines` have many resonances of their own, which add small cycles. These change neither
    damage nor extremes unless they matter for the largest variance of any tension.
    """
    spectra = excited_spectra(outputs, omega, spectra)
    spectra[..., np.isin(outputs.names, ROTOR_CHANNELS), :] = 0.0
    by_case = spectra.reshape(-1, *spectra.shape[-2:])
    of_lines = is_tension(outputs.names) & dynamic_lines
    largest = (by_case[:, of_lines] @ integration_weights(omega)).max(axis=1, initial=0.0)
    scales = np.outer(largest * _TENSION_TOLERANCE / PEAK_TOLERANCE, of_lines)
    found = (
        unresolved_peaks(omega, case_spectra, _ALSO_REFINED * PEAK_TOLERANCE, scale)
        for case_spectra, scale in zip(by_case, scales, strict=True)
    )
    return [peaks if needs_refinement(peaks) else [] for peaks in found]


def needs_refinement(peaks: Sequence[Peak]) -> bool:
    """Return whether the error of any peak exceeds the tolerance."""
    return any(peak.error > PEAK_TOLERANCE for peak in peaks)
