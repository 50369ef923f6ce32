"""The response to one regular wave, which gives one point of each RAO."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import Any

import numpy as np
import scipy

from fowtio.analysis.results import CaseSolution
from fowtio.validation.bands import MAGNITUDE, PHASE, BandError
from fowtio.validation.reference.records import Records
from fowtio_model.interpolation import interpolate
from fowtio_model.timeseries.recognition import harmonic_amplitudes, sinusoid

_SLOW = 0.05  # Hz, above the natural frequencies of surge and pitch, and below 1P
_HARMONICS = 5  # of the wave frequency, which belong to the steady response


def regular_frequency(prediction: CaseSolution, records: Records) -> float | None:
    """Return the frequency [rad/s] if load case and records have a regular wave in steady wind."""
    case = prediction.case
    if not case.sea.regular or case.more_seas or case.turbulence:
        return None
    wave = sinusoid(records.cut_waves[0], records.step)
    return None if wave is None else 2 * np.pi / wave[1]


def without_slow_transient(records: Records, omega: float) -> Records:
    """Remove the free motion of the floater, which outlasts most runs in a regular wave.

    The free motion is the low-frequency part that remains beside the harmonics of the wave
    frequency `omega` [rad/s]. The means are kept.
    """
    low_pass = scipy.signal.butter(6, _SLOW / records.time_scale, fs=1 / records.step, output="sos")
    harmonics = _harmonics(omega, records.step)
    steady = []
    for whole, channels in zip(records.channels, records.cut_channels, strict=True):
        phasors = np.exp(1j * np.outer(records.step * np.arange(len(channels)), harmonics))
        periodic = (phasors @ harmonic_amplitudes(channels, records.step, harmonics)).real
        slow = scipy.signal.sosfiltfilt(
            low_pass, channels - periodic, axis=0, padlen=len(channels) - 1
        )
        steady.append(np.vstack([whole[: records.start], channels - slow + slow.mean(axis=0)]))
    return replace(records, channels=steady)


def _harmonics(omega: float, step: float) -> np.ndarray:
    multiples = omega * np.arange(1, _HARMONICS + 1)
    return multiples[multiples < np.pi / step]


def model_raos(prediction: CaseSolution, names: tuple[str, ...]) -> np.ndarray:
    """Return the complex RAOs (n, c) of channels at the frequencies of a prediction."""
    channels = prediction.channels
    return channels.to_wave[0][:, [channels.index(name) for name in names]]


def regular_figures(
    prediction: CaseSolution, records: Records, omega: float
) -> tuple[np.ndarray, dict[str, Any]]:
    """Return the recorded RAO magnitude of each channel, and fields of `ChannelComparison`.

    The RAO is the first harmonic of the channel over that of the wave, at `omega` [rad/s]. A
    regular wave has no sampling error. The share of σ outside its harmonics is a remainder of the
    initial transient, and serves as the uncertainty of σ and DEL ("start_interval").
    """
    harmonics = _harmonics(omega, records.step)
    raos, steady_shares = [], []
    for waves, channels in zip(records.cut_waves, records.cut_channels, strict=True):
        wave = harmonic_amplitudes(waves, records.step, harmonics[:1])
        response = harmonic_amplitudes(channels, records.step, harmonics)
        raos.append(response[0] / wave)  # of the first harmonic
        steady_shares.append(np.linalg.norm(response, axis=0) / np.sqrt(2) / channels.std(axis=0))
    recorded = np.mean(raos, axis=0)
    model = interpolate(np.array([omega]), prediction.omega, model_raos(prediction, records.names))
    transient = 1 - np.mean(steady_shares, axis=0).clip(max=1.0)
    errors = {
        MAGNITUDE: np.abs(np.abs(model[0] / recorded) - 1),
        PHASE: np.abs(np.angle(model[0] / recorded)),
    }
    hertz = omega / (2 * np.pi)
    in_wave = partial(BandError, band="the regular wave", frequencies=(hertz, hertz))
    by_channel = [
        tuple(in_wave(quantity=name, error=float(error[k])) for name, error in errors.items())
        for k in range(len(recorded))
    ]
    figures = {"rao_error": errors[MAGNITUDE], "rao_bands": by_channel, "start_interval": transient}
    return np.abs(recorded), figures
