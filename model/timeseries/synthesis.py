"""Time histories of the channels of a load case, with random phases."""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass, replace

import numpy as np
from scipy.integrate import cumulative_trapezoid

from model import fourier
from model.describe import brief_repr
from model.environment.sea import moments
from model.loads.channels import (
    ROTOR_CHANNELS,
    ChannelResponse,
    LinearOutputs,
    channel_rows,
    response_spectra,
)
from model.loads.extremes import hermite_ratio, nonlinear_amplitude
from model.loads.non_gaussian import channel_shape
from model.loads.periodic import Harmonics
from model.system.closed_loop import (
    MAX_PASSES,
    RELAXATION,
    RotorSimulation,
    equivalent_winds,
    simulate_pass,
)
from model.system.response import Response
from model.turbine.control.closed_loop import residual_thrust
from model.turbine.control.records import STEP, RandomRecords
from model.turbine.control.response import THRUST
from model.turbine.structure.channels import CYCLIC_ROWS
from model.turbine.structure.kinematics import ROOT_CHANNELS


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
        Rotor-effective wind speed about its mean [m/s].
    data : (t, c) array
        Channels with their mean.
    """

    time: np.ndarray
    elevation: np.ndarray
    wind: np.ndarray
    data: np.ndarray
    names: tuple[str, ...]
    units: tuple[str, ...]

    __repr__ = brief_repr


def synthesise(
    outputs: LinearOutputs,
    channels: ChannelResponse,
    response: Response,
    duration: float,
    step: float,
    seed: int,
    rotor: RotorSimulation | None = None,
) -> Histories:
    """Return one realisation of all channels in the same waves and wind.

    Phases are random and amplitudes are those of the spectra, as in OpenFAST with WaveNDAmp False.
    A closed-loop rotor is simulated in this realisation, and its thrust drives the floater. The
    histories contain all frequencies of the response and are then sampled with the time step [s].
    `with_rotation` adds the periodic loads.

    Raises
    ------
    ValueError
        The duration [s] is shorter than ten time steps.
    """
    kept = round(duration / step) if step > 0 and math.isfinite(duration) else 0
    if kept < 10:
        raise ValueError(
            f"{duration:g} s in steps of {step:g} s are {kept} samples; ten or more are needed"
        )
    excitation, m, rng = response.excitation, channels.headings, np.random.default_rng(seed)
    omega, slowest = (
        excitation.omega,
        excitation.wind_spectrum.any() * 2 * np.pi / excitation.omega[0],
    )
    substeps = math.ceil(step * max(omega[-1] / np.pi, 1 / STEP))
    count = max(kept, math.ceil(slowest / step)) * substeps
    lines, time = fourier.harmonics(count, step / substeps), step * np.arange(kept)
    spectra = excitation.stacked()
    sizes = fourier.spectral_amplitudes(lines, omega, spectra.T).T
    phasors = fourier.random_phasors(rng, sizes.shape[::-1]).T
    waves, wind = sizes[:m] * phasors[:m], sizes[m] * phasors[m]
    if rotor is not None:
        signals, equivalent = _closed_loop(rotor, response, lines, waves, wind)
        simulated = np.flatnonzero(sizes[m, : len(equivalent)])
        phasors[m, simulated] = equivalent[simulated] / sizes[m, simulated]
    total = np.zeros((len(lines), len(channels.names)), dtype=complex)

    def add(factor: np.ndarray, phasor: np.ndarray) -> None:
        if len(band := np.flatnonzero(factor.any(axis=1))):  # most lines lie above it
            used = np.searchsorted(lines, omega[min(band[-1] + 1, len(omega) - 1)]) + 2
            total[:used] += _amplitudes(lines[:used], omega, factor) * phasor[:used, None]

    for k, transfer in enumerate(channels.transfer.swapaxes(0, 1)):
        add((transfer * np.sqrt(spectra[k])).T, phasors[k])
    for factor in _incoherent_factors(outputs, response):
        add(factor, fourier.random_phasors(rng, len(lines)))

    def sampled(amplitudes: np.ndarray) -> np.ndarray:
        return fourier.series(amplitudes, count)[::substeps][:kept]

    data = _non_gaussian(outputs, channels, response, sampled(total), sampled(1j * total))
    if rotor is not None:
        columns, period = [channels.index(name) for name in ROTOR_CHANNELS], 2 * np.pi / lines[1]
        own_time = np.linspace(0, period, len(signals), endpoint=False)
        for column, signal in zip(columns, signals.T, strict=True):  # keeps the limits
            data[:, column] = np.interp(time, own_time, signal, period=period)
        thrust = total[:, columns[THRUST]]  # also follows turbulence faster than the simulation
        thrust[: len(signals) // 2] = fourier.amplitudes(signals[:, THRUST])[: len(signals) // 2]
        data[:, columns[THRUST]] = sampled(thrust)
    return Histories(
        time=time,
        elevation=sampled(waves.sum(axis=0)),
        wind=sampled(wind),
        data=data,
        names=channels.names,
        units=channels.units,
    )


def with_rotation(
    histories: Histories, periodic: Harmonics, seed: int, *, simulated: bool
) -> Histories:
    """Add the periodic loads, and transform the `CYCLIC_ROWS` to the rotating frame of blade 1.

    The cyclic rows have no mean, which is the first of the harmonics. The blade starts at a random
    azimuth, so that the few revolutions of an idling rotor do not bias the mean over seeds. It
    turns at the `simulated` rotor speed, or else at the mean one. A rotor at rest has the mean
    loads of all azimuths.
    """
    columns, count = dict(zip(histories.names, histories.data.T, strict=True)), len(histories.time)
    speed = columns["RotSpeed"] if simulated else np.full(count, periodic.fundamental)
    start = np.random.default_rng([seed, 1]).uniform(0, 2 * np.pi)  # independent of the waves
    azimuth = start + cumulative_trapezoid(speed, histories.time, initial=0.0)
    cyclic = [columns.pop(name) for name in CYCLIC_ROWS if name in columns]
    for name, cosine, sine in zip(ROOT_CHANNELS, cyclic[::2], cyclic[1::2], strict=False):
        columns[name] = columns[name] + cosine * np.cos(azimuth) + sine * np.sin(azimuth)
    data = np.column_stack(list(columns.values()))
    if periodic.fundamental:
        data += (np.exp(1j * np.outer(azimuth, periodic.orders)) @ periodic.amplitude.T).real
    units = dict(zip(histories.names, histories.units, strict=True))
    return replace(
        histories, data=data, names=tuple(columns), units=tuple(map(units.__getitem__, columns))
    )


def _amplitudes(lines: np.ndarray, omega: np.ndarray, factor: np.ndarray) -> np.ndarray:
    """Return amplitudes (f, c) with the phases of a factor (n, c) and the PSD |factor|²."""
    phase = np.sign(fourier.interpolated(lines, omega, factor.astype(complex)))
    size = fourier.spectral_amplitudes(lines, omega, np.abs(factor) ** 2)
    return size * np.where(phase == 0, 1, phase)


def _incoherent_factors(outputs: LinearOutputs, response: Response) -> Iterator[np.ndarray]:
    """Yield the spectral factors (n, c) of uncorrelated causes besides waves and wind.

    These are second-order wave forces and the residual of drag.
    """
    if np.any(response.incoherent):
        scale = np.sqrt(np.abs(np.einsum("nqq->nq", response.incoherent))).astype(float) + 1e-100
        values, vectors = np.linalg.eigh(response.incoherent / scale[:, None] / scale[..., None])
        root = (vectors * np.sqrt(np.maximum(values, 0.0))[:, None]) @ vectors.conj().swapaxes(1, 2)
        yield from np.moveaxis(channel_rows(outputs, response) @ (scale[..., None] * root), -1, 0)


def _non_gaussian(
    outputs: LinearOutputs,
    channels: ChannelResponse,
    response: Response,
    linear: np.ndarray,
    quadrature: np.ndarray,
) -> np.ndarray:
    """Return histories (t, c) with their means, transformed as the expected extremes are.

    The amplitude nonlinearity acts on the envelope of the linear histories and their Hilbert
    transform. The Hermite model adds the skewness and kurtosis of slow drift and of the moorings.
    """
    variance = moments(response_spectra(channels, response).T, response.excitation.omega, 0)
    std, active = np.sqrt(np.where(variance > 0, variance, 1.0)), linear != 0
    envelope = np.where(active, np.hypot(linear, quadrature) / std, 1.0)
    shape = channel_shape(outputs, response, variance)
    ratio = hermite_ratio(np.where(active, linear / std, 1.0), *shape)
    ratio *= nonlinear_amplitude(envelope, 1.0, channels.nonlinearity) / envelope
    varying = linear * ratio
    return channels.mean + varying - (varying - linear).mean(axis=0)


def _closed_loop(
    rotor: RotorSimulation,
    response: Response,
    lines: np.ndarray,
    waves: np.ndarray,
    wind: np.ndarray,
) -> tuple[np.ndarray, np.ndarray]:
    """Simulate the rotor in waves (m, f) and wind (f), given by their Fourier amplitudes.

    Returns the `ROTOR_SIGNALS` (t, k) over one period, and the first amplitudes of the wind that
    gives their thrust through the linear response.
    """
    period = 2 * np.pi / lines[1]
    half = min(round(period / STEP / rotor.wind.rotor.time_scale / 2), len(lines) - 1)
    records = RandomRecords(
        step=period / half / 2,
        count=2 * half,
        waves=waves[:, : half + 1, None],
        wind=wind[: half + 1, None],
    )
    thrust = np.zeros_like(records.wind)
    for _ in range(MAX_PASSES):
        sample = simulate_pass(rotor.wind, response, rotor.response, records, thrust)
        thrust += RELAXATION * (residual_thrust(sample, rotor.response) - thrust)
    return sample.signals[..., 0], np.add(*equivalent_winds(rotor.response, records, thrust))[:, 0]
