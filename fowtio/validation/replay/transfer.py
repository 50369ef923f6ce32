"""Transfer functions of one load case on the uniform frequencies that a replay needs."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

import numpy as np
import scipy

from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case_points import OperatingPoint, OperatingPoints
from fowtio.analysis.results import CaseSolution
from fowtio_model.dynamics.excitation import input_spectra
from fowtio_model.environment.wind import wind_spectrum
from fowtio_model.interpolation import interpolate
from fowtio_model.loads.channels import (
    MOTION_CHANNELS,
    ChannelResponse,
    about_mean,
    channel_response,
)
from fowtio_model.loads.periodic import Harmonics
from fowtio_model.reuse import cached_property
from fowtio_model.system.assemble import Modes
from fowtio_model.system.response import Response
from fowtio_model.timeseries.errors import WHOLE_BAND
from fowtio_model.timeseries.estimation import smooth_like_welch

POINTS = 1500  # frequencies at which the model is solved
EXCITED = 0.01  # of the peak of the wave spectrum; below it, slow drift would dominate an RAO
HIGHEST_RAO = 1.0  # Hz, above the first bending modes of towers
PER_WINDOW = 10  # uniform frequencies per frequency of the estimate, at least
MEMORY = 5000.0  # s; their spacing resolves a free decay of this length, whatever the segments


@dataclass(frozen=True, eq=False, kw_only=True)
class TransferModel:
    """Transfer functions and spectra of one load case on uniform frequencies.

    Attributes
    ----------
    prediction : CaseSolution
        The load case as `fowtio run` solves it.
    response : Response
        Solution on its own frequencies.
    names : tuple of str
        Channels (c).
    segment, step : float
        Length of the segments and time step of the estimate to compare with [s].
    frequency : (k,) array
        Uniform frequencies [Hz], from their spacing on.
    to_wave : (m, k, c) array
        Channels per metre of wave amplitude, for each wave heading.
    to_wind : (k, c) array
        Channels per m/s of rotor-effective wind.
    of_cross_wind : (k, c) array
        Spectra per Hz due to all other wind inputs, with the cyclic loads of a single blade.
    incoherent : (k, c) array
        Spectra per Hz that follow neither waves nor wind: of quadratic drag, of slow drift, and
        the `lines`.
    periodic : Harmonics or None
        None unless an aeroelastic rotor turns.
    lines : (k, c) array
        Their variances as spectra per Hz.
    mean : (c,) array
        Channels at the mean position.
    waves, wind, hub_wind : (m, k), (k,) and (k,) arrays
        Spectra of the load case per Hz: waves, rotor-effective wind, and the wind at the hub.
    """

    prediction: CaseSolution
    response: Response
    names: tuple[str, ...]
    segment: float
    step: float
    frequency: np.ndarray
    to_wave: np.ndarray
    to_wind: np.ndarray
    of_cross_wind: np.ndarray
    incoherent: np.ndarray
    periodic: Harmonics | None
    lines: np.ndarray
    mean: np.ndarray
    waves: np.ndarray
    wind: np.ndarray
    hub_wind: np.ndarray

    @property
    def point(self) -> OperatingPoint:
        """The operating point of the load case."""
        return self.prediction.point

    @property
    def predicted_spectrum(self) -> np.ndarray:
        """Response spectra (k, c) of the prediction per Hz."""
        return uniform_spectra(self.prediction, self.names, self.frequency)

    @property
    def time_scale(self) -> float:
        """Factor on time constants, 1 at full scale."""
        return self.prediction.model.time_scale

    @property
    def band(self) -> tuple[float, float]:
        """Range of the amplitude errors [Hz]."""
        return WHOLE_BAND[0] / self.time_scale, WHOLE_BAND[1] / self.time_scale

    @property
    def excited_band(self) -> tuple[float, float]:
        """Range of the RAOs [Hz], which exist only where the waves have energy."""
        excited = self.frequency[self.waves[self.main_heading] > EXCITED * self.waves.max()]
        # Near the Nyquist frequency, a record is either filtered or aliased.
        highest = min(HIGHEST_RAO / self.time_scale, 0.4 / self.step)
        # Above the last coefficients, the model estimates the wave forces and HydroDyn has none.
        # The window spreads that step over two frequencies of the estimate.
        highest = min(highest, self.point.system.hydro.omega[-1] / (2 * np.pi) - 2 / self.segment)
        low, high = max(self.band[0], excited[0]), min(highest, excited[-1])
        # The window spreads a narrow spectrum over at least four frequencies of the estimate.
        spread = max(4 / self.segment - (high - low), 0.0) / 2
        return float(max(low - spread, self.band[0])), float(high + spread)

    @property
    def spacing(self) -> float:
        """Spacing of the frequencies [Hz]."""
        return float(self.frequency[0])

    @property
    def main_heading(self) -> int:
        """Index of the heading with the most wave energy."""
        return int(np.argmax(self.waves.sum(axis=1)))

    @property
    def in_long_crested_waves(self) -> bool:
        """Whether one long-crested sea and nothing else drives the model."""
        return len(self.waves) == 1 and not np.any(self.wind) and bool(np.any(self.waves))

    @property
    def incoherent_in_waves(self) -> np.ndarray:
        """Incoherent spectra (k, c) where the waves have energy, else zero."""
        waves = self.waves[self.main_heading]
        return self.incoherent * (waves > EXCITED * waves.max())[:, None]

    @cached_property
    def coherence(self) -> np.ndarray:
        """Coherence (frequencies, channels) with the main waves, as Welch's method would show it.

        It is below one where drag causes an incoherent response, and where the phase of the RAO
        changes within the bandwidth of the window.
        """
        waves = self.waves[self.main_heading][:, None]
        transfer = self.to_wave[self.main_heading]
        power = np.abs(transfer) ** 2 * waves + self.incoherent_in_waves
        cross, power, waves = map(self.through_window, (transfer * waves, power, waves))
        with np.errstate(divide="ignore", invalid="ignore"):
            return np.abs(cross) ** 2 / (power * waves)

    def at_estimate(self, values: np.ndarray) -> np.ndarray:
        """Values (k, c) at the frequencies of the estimate (n, c), NaN above the model's."""
        return self._selected(np.concatenate([values[:1], values]))

    def through_window(self, spectrum: np.ndarray) -> np.ndarray:
        """Spectra (k, c) as the estimate shows them (n, c), widened by its Hann window."""
        spectrum = np.concatenate([spectrum[:1], spectrum])
        return self._selected(smooth_like_welch(spectrum, self.spacing, self.segment, self.step))

    def _selected(self, values: np.ndarray) -> np.ndarray:
        """Pick the rows at the frequencies of the spectral estimate; NaN above those of the model.

        `values` (frequencies + 1, channels) is on the model's uniform grid, starting at 0 Hz.
        """
        estimated = np.fft.rfftfreq(round(self.segment / self.step), self.step)
        index = np.round(estimated / self.spacing).astype(int)
        out = np.full((len(index), values.shape[1]), np.nan, dtype=values.dtype)
        inside = index < len(values)
        out[inside] = values[index[inside]]
        return out

    def response_spectra(self, waves: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the spectra (frequencies, channels) per Hz due to waves and drag, and due to wind.

        `waves` (headings, frequencies) holds the wave spectra per Hz.
        """
        of_waves = np.einsum("mkc,mk->kc", np.abs(self.to_wave) ** 2, waves) + self.incoherent
        return of_waves, np.abs(self.to_wind) ** 2 * self.wind[:, None] + self.of_cross_wind

    def mean_with(self, force: np.ndarray, wind: float = 0.0) -> np.ndarray:
        """Return the means of the channels after a small change of the mean force and wind.

        Parameters
        ----------
        force : (dofs,) array
            Change of the mean force on the degrees of freedom.
        wind : float
            Change of the mean wind speed [m/s].
        """
        outputs = about_mean(self.point.outputs.select(self.names), self.response)
        offset = np.linalg.solve(self.point.mean.stiffness, force)
        # `position` and `wind` are the derivatives of the channels by displacement and by wind.
        return self.mean + outputs.position @ offset + outputs.wind[:, 0] * wind

    def std(self, spectrum: np.ndarray) -> np.ndarray:
        """Standard deviations (...) of spectra (k, ...) per Hz."""
        return np.sqrt(spectrum.sum(axis=0) * self.spacing)


def slowest_period(modes: Modes, names: Sequence[str]) -> float:
    """Longest natural period [s] of the modes that the channels `names` show, 0 without any."""
    shown = [MOTION_CHANNELS.get(mode, ("",))[0] in names for mode in modes.names]
    return 1 / min(modes.frequency[shown] / (2 * np.pi), default=np.inf)


def transfer_model(
    prediction: CaseSolution, names: Sequence[str], segment: float, step: float
) -> TransferModel:
    """Return the transfer functions and spectra of a load case on a uniform grid, for its replay.

    The load case is analysed again on a fine grid up to the Nyquist frequency of its records. With
    a simulated rotor it keeps the grid of the prediction, on which its replay is solved too.

    Parameters
    ----------
    names : sequence of str
        Names of the channels to compare.
    segment, step : float
        Segment length and time step of the spectral estimate [s].
    """
    point = prediction.point
    nyquist = 0.5 / step
    result = prediction
    if prediction.rotor_simulation is None:
        result = solve_again(result, frequencies=(), frequency_high=nyquist, frequency_count=POINTS)
    response = result.response
    excitation = response.excitation
    omega = excitation.omega
    channels = channel_response(point.outputs.select(names), response)

    cross_wind = _cross_wind_spectra(channels, response)

    # The rotation of the blades adds random loads, and spectral lines at the rotor harmonics.
    lines = np.zeros_like(cross_wind)
    periodic = None
    rotating = point.rotating(response)
    if rotating is not None:
        index = [point.outputs.names.index(name) for name in names]
        cross_wind = cross_wind + rotating.spectra[:, index]
        lines = rotating.lines[:, index]
        if rotating.periodic and rotating.periodic.fundamental:
            periodic = replace(rotating.periodic, amplitude=rotating.periodic.amplitude[index])

    # The replay has a uniform grid in Hz, without response above the last solved frequency. It is
    # PER_WINDOW times finer than the spectral estimate, and resolves a decay that lasts MEMORY.
    spacing = 1 / max(PER_WINDOW * segment, MEMORY * prediction.model.time_scale)
    frequency = np.arange(1, round(nyquist / spacing) + 1) * spacing
    uniform_omega = 2 * np.pi * frequency
    is_solved = (uniform_omega <= omega[-1] * (1 + 1e-9))[:, None]
    hub_wind = np.zeros_like(frequency)
    if point.wind is not None:
        hub_wind = wind_spectrum(point.wind, uniform_omega)

    def on_uniform_grid(spectra: np.ndarray) -> np.ndarray:
        return is_solved * _in_bands(spectra, omega, frequency)

    return TransferModel(
        prediction=prediction,
        response=response,
        names=tuple(names),
        segment=segment,
        step=step,
        frequency=frequency,
        to_wave=is_solved * interpolated(channels.to_wave, omega, frequency),
        to_wind=is_solved * interpolated(channels.to_wind, omega, frequency),
        of_cross_wind=on_uniform_grid(cross_wind),
        incoherent=on_uniform_grid(channels.incoherent + lines),
        periodic=periodic,
        lines=on_uniform_grid(lines),
        mean=channels.mean,
        waves=input_spectra(uniform_omega, prediction.case.seas).wave_spectrum * 2 * np.pi,
        wind=_in_bands(excitation.wind_spectrum[:, None], result.omega, frequency)[:, 0],
        hub_wind=hub_wind * 2 * np.pi,
    )


def _cross_wind_spectra(channels: ChannelResponse, response: Response) -> np.ndarray:
    """Return the response spectra Σ |H|² S (frequencies, channels) of the remaining turbulence.

    The inputs of the transfer functions H are the wave headings, the wind speed, and then the
    remaining components of the turbulence. The sum covers the last of these.
    """
    input_count = channels.transfer.shape[1]
    remaining = slice(channels.headings + 1, None)
    input_psd = response.excitation.stacked(input_count)[remaining]
    gain = np.abs(channels.transfer[:, remaining]) ** 2  # (channels c, inputs g, frequencies n)
    return np.einsum("cgn,gn->nc", gain, input_psd)


def solve_again(result: CaseSolution, **changes: Any) -> CaseSolution:
    """Solve a load case at the same operating point with changed `Settings`."""
    settings, cases = replace(result.settings, **changes), (result.case,)
    operating_points = OperatingPoints(
        model=result.model, settings=settings, cases=cases, points=(result.point,)
    )
    return solve_cases(operating_points.linear)[0]


def uniform_spectra(result: CaseSolution, names: Sequence[str], hertz: np.ndarray) -> np.ndarray:
    """Return response spectra (k, c) per Hz at the multiples (k,) of a frequency."""
    spectra = result.spectra[:, [result.channels.index(name) for name in names]]
    return _in_bands(spectra, result.omega, hertz)


def interpolated(values: np.ndarray, omega: np.ndarray, frequency: np.ndarray) -> np.ndarray:
    """Interpolate complex values linearly, from angular frequencies to frequencies in Hz.

    Parameters
    ----------
    values : (..., frequencies, channels) array
    omega : (frequencies,) array
        Angular frequencies of the values [rad/s].
    frequency : (wanted,) array
        Frequencies wanted [Hz].

    Returns
    -------
    (..., wanted, channels) array
    """
    return interpolate(2 * np.pi * frequency, omega, values, axis=-2)


def _in_bands(spectra: np.ndarray, omega: np.ndarray, frequency: np.ndarray) -> np.ndarray:
    """Average spectra (omega, channels) over bands around the multiples `frequency` of a step [Hz].

    The spectra are per rad/s, the means per Hz. A resonance that is narrower than a band keeps its
    energy.
    """
    step = 2 * np.pi * frequency[0]
    edges = 2 * np.pi * np.append(frequency, frequency[-1] + frequency[0]) - step / 2
    cumulative = scipy.integrate.cumulative_trapezoid(spectra * 2 * np.pi, omega, axis=0, initial=0)
    means = np.diff(interpolated(cumulative, omega, edges / (2 * np.pi)), axis=0) / step
    return np.maximum(means, 0.0)  # rounding
