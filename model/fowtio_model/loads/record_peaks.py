"""The peaks of channels in the records of the rotor's closed-loop simulation.

The slow part of a channel is a linear function of the wind and of the simulated rotor signals, so
each record gives its time series. The rest of its spectrum is Gaussian, and Rice's formula gives
the probability that it carries the slow part across a level. No distribution is fitted.

Source: Rice (1945); Naess and Moan (2012), chapter 10.

Theory: docs/theory/turbine.md#peaks
"""

from dataclasses import dataclass, replace
from typing import NamedTuple, Self

import numpy as np

from fowtio_model import fourier
from fowtio_model.compiled import unmanaged
from fowtio_model.loads.channels import ROTOR_CHANNELS, LinearOutputs, channel_output_matrix
from fowtio_model.loads.extremes import peak_factor, upcrossing_rate
from fowtio_model.storage import pieces
from fowtio_model.system.closed_loop import RotorSimulation
from fowtio_model.system.response import Response
from fowtio_model.turbine.control.response import ROTOR_SIGNALS

_STEPS = 128  # of the slow part in one record
_SERIES = 2048  # of all channels together, that are evaluated at a time
_LEVELS = 40  # at which the distribution of the peaks is evaluated
_MARGINS = np.array([2.0, 6.0])  # σ of the rest, by which they extend beyond the slow maxima
_NARROWEST = 0.5  # σ of the rest at least, in steps of the levels; they would miss a smaller one


class RecordPeaks(NamedTuple):
    """What the records change in the statistics (..., channels) of Gaussian channels.

    Attributes
    ----------
    above, below : array
        Factors on the expected maximum deviations from the mean.
    skewness, kurtosis : array
        Skewness and excess kurtosis.
    """

    above: np.ndarray
    below: np.ndarray
    skewness: np.ndarray
    kurtosis: np.ndarray


@dataclass(frozen=True, eq=False)
class SlowChannels:
    """The slow parts of channels as linear functions of the simulated records.

    Attributes
    ----------
    per_input : (..., channels, harmonics, 1 + signals) complex array
        Transfer functions from the `SlowRecords.inputs`.
    to_wind : (..., channels, frequencies) complex array
        From the wind, at the frequencies `omega` [rad/s] of the response that cover the harmonics.
    wind_spectrum : (..., frequencies) array
    """

    rotor: RotorSimulation
    names: tuple[str, ...]
    per_input: np.ndarray
    omega: np.ndarray
    to_wind: np.ndarray
    wind_spectrum: np.ndarray

    @classmethod
    def of(cls, outputs: LinearOutputs, response: Response, rotor: RotorSimulation) -> Self:
        """Return those of some outputs in a response with a rotor in turbulence."""
        assert rotor.slow_records is not None
        harmonics, omega = rotor.slow_records.omega, response.excitation.omega
        band = np.arange(min(omega.searchsorted(harmonics[-1] + harmonics[1]) + 1, len(omega)))
        unit = np.eye(len(response.dofs))[:, [response.dofs.index(name) for name in ROTOR_SIGNALS]]
        per_signal = np.linalg.solve(response.stiffness_at(band), unit)
        motion = np.concatenate([response.to_wind[..., band, :, None], per_signal], axis=-1)
        transfer = channel_output_matrix(outputs, response, band) @ motion
        direct = outputs.to_wind(response.excitation, 1)[:, 0] + np.zeros(len(omega))
        transfer[..., 0] += direct[:, band].T
        # The rotor's own channels have their peaks in the records already.
        transfer[..., np.isin(outputs.names, ROTOR_CHANNELS), :] = 0.0
        to_wind = transfer[..., 0].mT
        per_input = fourier.interpolated(harmonics, omega[band], np.moveaxis(transfer, -3, 0))
        per_input[0] = per_input[0].real  # the mean of a record has no phase
        wind_spectrum = response.excitation.wind_spectrum[..., band]
        per_input = np.moveaxis(per_input, 0, -2)
        return cls(rotor, outputs.names, per_input, omega[band], to_wind, wind_spectrum)

    def selected(self, names: tuple[str, ...]) -> Self:
        """Return some of the channels; a missing one is zero."""
        return replace(self.combined(np.equal.outer(names, self.names).astype(float)), names=names)

    def combined(self, weights: np.ndarray) -> Self:
        """Return linear combinations (..., new channels, channels) of the channels."""
        per_input = np.einsum("...nc,...chi->...nhi", weights, self.per_input)
        return replace(self, names=(), per_input=per_input, to_wind=weights @ self.to_wind)

    def peaks(self, moments: np.ndarray, duration: float) -> RecordPeaks:
        """Return the effect of the records on channels, for extremes in a duration [s].

        `moments` (..., channels, 4) are the spectral moments of their whole random parts in Hz.
        """
        records, signals = self.rotor.slow_records, self.rotor.signals
        assert records is not None
        m0, _, m2, _ = np.moveaxis(moments, -1, 0)
        spectra = np.abs(self.to_wind) ** 2 * self.wind_spectrum[..., None, :]
        slow_variance = fourier.band_integrals(records.omega, self.omega, spectra.T).sum(axis=0).T
        # The harmonics sample a resonance coarsely, so they are scaled to its true variance.
        wind_variance = np.abs(records.inputs[:, 0]) ** 2 @ signals.probability / 2
        wind_variance[0] /= 2  # the amplitude of harmonic 0 is twice the mean
        sampled_variance = np.abs(self.per_input[..., 0]) ** 2 @ wind_variance

        found = np.zeros((4, *m0.shape))
        found[:2] = 1.0
        rate = upcrossing_rate(m0, m2)
        varying = np.argwhere((sampled_variance > 0) & (m0 > 0))
        for some in pieces(len(varying), max(_SERIES // len(signals.probability), 1)):
            k = tuple(varying[some].T)
            # In units of σ of the whole channel
            scale = np.sqrt(slow_variance[k] / sampled_variance[k] / m0[k])
            gains = (scale[:, None, None] * self.per_input[k]).astype(np.complex64)
            amplitudes = gains.swapaxes(0, 1) @ records.inputs  # (harmonics, channels, records)
            amplitudes[0] -= (amplitudes[0] @ signals.probability)[:, None]
            slow = fourier.series(amplitudes.swapaxes(0, 1), _STEPS, axis=1)
            rest = np.sqrt(np.maximum(1 - slow_variance[k] / m0[k], 0.0))
            rice = rest, rate[k] * signals.length, signals.probability, duration / signals.length
            peaks = np.array([_expected_peaks(slow, sign, *rice) for sign in (1.0, -1.0)])
            found[:2, *k] = peaks / peak_factor(rate[k], duration)
            found[2:, *k] = _cumulants(slow, signals.probability)
        return RecordPeaks(*found)


def _cumulants(slow: np.ndarray, probability: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the third and fourth cumulants of series (channels, times, records) without means."""
    square = slow * slow
    pairs = (slow, slow), (square, slow), (square, square)
    sums = [np.einsum("ctr,ctr->cr", *pair) for pair in pairs]
    second, third, fourth = np.array(sums) @ probability / slow.shape[1]
    return third, fourth - 3 * second**2


def _expected_peaks(
    slow: np.ndarray,
    sign: float,
    rest: np.ndarray,
    crossings: np.ndarray,
    probability: np.ndarray,
    count: float,
) -> np.ndarray:
    """Return the expected maximum deviations (channels,) of channels with mean 0 and σ 1.

    Parameters
    ----------
    slow : (channels, times, records) array
        Their slow parts.
    sign : float
        1 for the peaks above the mean, and -1 for those below it.
    rest : (channels,) array
        σ of their Gaussian rests.
    crossings : (channels,) array
        Upcrossings of the mean in one record, if they were Gaussian.
    probability : (records,) array
        Of each record.
    count : float
        Records in the duration of the extremes.
    """
    highest = slow.max(axis=1) if sign > 0 else -slow.min(axis=1)
    below, above = np.outer(_MARGINS, np.maximum(rest, 0.01))
    first_level, last_level = highest.min(axis=1) - below, highest.max(axis=1) + above
    step = (last_level - first_level) / (_LEVELS - 1)
    time_at_level = np.zeros((*highest.shape, _LEVELS), np.float32)
    _count_levels(np.ascontiguousarray(slow), sign * first_level, sign * step, time_at_level)

    # Where the slow part is s, the level x is crossed at the rate ν exp(-(x - s)² / 2σ²) / σ, with
    # the σ of the rest. Sharing a sample between two levels has spread it by step² / 6 already.
    std = np.sqrt(np.maximum(rest**2 - step**2 / 6, (_NARROWEST * step) ** 2))
    number = np.arange(_LEVELS, dtype=np.float32)
    exponent = np.multiply.outer((step / std) ** 2 / 2, (number[:, None] - number) ** 2)
    per_time = (crossings / std)[:, None, None] * np.exp(-np.minimum(exponent, 40.0))
    crossed = time_at_level @ per_time.astype(np.float32)  # (channels, records, levels)
    not_crossed = np.exp(-np.minimum(crossed, 40.0))
    # A level that the slow part itself passes is exceeded for certain.
    passed = ((highest.T - first_level) / step - 0.5).T.astype(np.float32)
    not_crossed *= np.clip(number - passed[..., None], 0.0, 1.0)

    # The largest value of n records has the distribution Fⁿ.
    distribution = (probability.astype(np.float32) @ not_crossed).astype(float)
    return last_level - step * np.trapezoid((distribution / distribution[:, -1:]) ** count)


@unmanaged
def _count_levels(
    series: np.ndarray, first: np.ndarray, step: np.ndarray, time_at_level: np.ndarray
) -> None:
    """Add the share of time (channels, records, levels) that series spend at even levels."""
    channels, times, records = series.shape
    one, share = np.uint32(1), np.float32(1 / times)
    last = np.float32(time_at_level.shape[2] - 2)
    for channel in range(channels):
        origin, per_step = np.float32(first[channel]), np.float32(1 / step[channel])
        # Successive values of one record would wait for each other, as they share their levels.
        for time in range(times):
            for record in range(records):
                position = (series[channel, time, record] - origin) * per_step
                if position >= 0:
                    below = np.uint32(min(position, last))
                    above = (position - np.float32(below)) * share
                    time_at_level[channel, record, below] += share - above
                    time_at_level[channel, record, below + one] += above
