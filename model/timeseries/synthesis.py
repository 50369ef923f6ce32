"""Time histories of Gaussian responses with random phases."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from model.describe import brief_repr
from model.loads.channels import ChannelResponse
from model.system.response import Response


@dataclass(frozen=True, eq=False, kw_only=True)
class Histories:
    """Channels over time.

    Attributes
    ----------
    time : (t,) array
        [s]
    elevation : (t,) array
        Wave elevation at the origin [m].
    wind : (t,) array
        Rotor-averaged wind about its mean [m/s].
    data : (t, c) array
        Channels with their mean.
    names, units : tuple of str
        Of the channels.
    """

    time: np.ndarray
    elevation: np.ndarray
    wind: np.ndarray
    data: np.ndarray
    names: tuple[str, ...]
    units: tuple[str, ...]

    __repr__ = brief_repr


def synthesise(
    channels: ChannelResponse,
    response: Response,
    duration: float,
    step: float,
    seed: int,
    names: Sequence[str] | None = None,
) -> Histories:
    """Return one realisation of the channels of a state, all in the same waves and wind.

    Phases are random, amplitudes those of the spectra, as in OpenFAST with WaveNDAmp False. The
    incoherent part of drag is not included.

    Parameters
    ----------
    duration, step : float
        [s]
    seed : int
        Of the random phases.
    names : sequence of str, optional
        Channels, by default all.

    Raises
    ------
    ValueError
        For a duration shorter than ten steps.
    """
    count = round(duration / step)
    if count < 10:
        raise ValueError(
            f"{duration:g} s in steps of {step:g} s are {count} samples; ten or more are needed"
        )
    rng = np.random.default_rng(seed)
    omega = 2 * np.pi * np.fft.rfftfreq(count, step)[1:]
    width = omega[0]
    drive = response.excitation
    index = [channels.index(n) for n in (names or channels.names)]
    total = np.zeros((len(omega), len(index)), dtype=complex)
    elevation, wind = np.zeros((2, len(omega)), dtype=complex)
    for k, spectrum in enumerate(drive.wave_spectrum):
        amplitude = _amplitudes(rng, omega, drive.omega, spectrum, width)
        elevation += amplitude
        total += amplitude[:, None] * _on_grid(omega, drive.omega, channels.to_wave[k][:, index])
    for transfer, spectrum, is_wind in (
        (channels.to_wind, drive.wind_spectrum, True),
        (channels.to_lateral, drive.lateral_spectrum, False),
        *((g, drive.gradient_spectrum, False) for g in channels.to_gradients),
    ):
        amplitude = _amplitudes(rng, omega, drive.omega, spectrum, width)
        wind += amplitude * is_wind
        total += amplitude[:, None] * _on_grid(omega, drive.omega, transfer[:, index])
    alone = np.broadcast_to(channels.turning, (len(drive.omega), len(channels.names)))[:, index]
    for c in np.flatnonzero(alone.any(axis=0)):  # what one blade feels alone
        total[:, c] += _amplitudes(rng, omega, drive.omega, alone[:, c], width)
    return _histories(channels, index, total, elevation, wind, count, step)


def _histories(channels, index, total, elevation, wind, count, step) -> Histories:
    stacked = np.concatenate([elevation[:, None], wind[:, None], total], axis=1)
    spectrum = np.concatenate([np.zeros((1, stacked.shape[1])), stacked]) * count / 2
    series = np.fft.irfft(spectrum, count, axis=0)
    return Histories(
        time=np.arange(count) * step,
        elevation=series[:, 0],
        wind=series[:, 1],
        data=series[:, 2:] + channels.mean[index],
        names=tuple(channels.names[i] for i in index),
        units=tuple(channels.units[i] for i in index),
    )


def _amplitudes(rng, omega, grid, spectrum, width) -> np.ndarray:
    """Return complex amplitudes of random phase whose squares are twice the spectrum over a
    line.
    """
    density = np.interp(omega, grid, spectrum, left=0.0, right=0.0)
    return np.sqrt(2 * density * width) * np.exp(1j * rng.uniform(0, 2 * np.pi, len(omega)))


def _on_grid(omega, grid, transfer) -> np.ndarray:
    """Return transfer functions (n, c) at other frequencies, zero outside the grid."""
    return np.stack(
        [
            np.interp(omega, grid, t.real, left=0, right=0)
            + 1j * np.interp(omega, grid, t.imag, left=0, right=0)
            for t in transfer.T
        ],
        axis=1,
    )
