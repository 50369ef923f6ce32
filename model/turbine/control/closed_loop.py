"""Statistics and best linear approximation of the rotor in closed loop, from simulated records.

The motion of the nacelle is given here. `model.system.closed_loop` iterates it with the floater.

References
----------
R. Pintelon and J. Schoukens, System Identification: A Frequency Domain Approach, 2nd ed., Wiley,
2012, chapter 3 (best linear approximation).
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from model import fourier
from model.dynamics.excitation import Excitation
from model.reuse import cached_property
from model.turbine.control.cycles import record_damage, transition_damage
from model.turbine.control.records import RandomRecords, random_records, replicate_weights
from model.turbine.control.response import ROTOR_SIGNALS, THRUST, NacelleMotion, RotorResponse
from model.turbine.control.simulation import ControlledRotor, RotorStep
from model.turbine.control.tangent import TangentRotor, tangent_rotor

_LEAD = 80.0  # s before each record, in which the initial transient of the controller decays
_BAND = 0.08  # relative half width of the frequency band over which spectra are averaged
_CALM = 1e-6  # of the peak of the wind spectrum; below it no residual is attributed to the wind
_PROBE = 1e-5  # m/s and rad/s, amplitude at each frequency: too small to reach a limit
_PROBED = 3  # every third record is probed; an odd number includes both signs of the wind
_NO_NACELLE = NacelleMotion(dofs=(), along=np.zeros(0), pitch=np.zeros(0), blades=np.zeros(0))
_SIGNALS = len(ROTOR_SIGNALS)
_VELOCITY, _RATE, _RELATIVE, _INSTRUMENT, _WIND = range(_SIGNALS, _SIGNALS + 5)


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorInWind:
    """A rotor in the wind of an operating point.

    Attributes
    ----------
    speed : float
        Mean rotor-effective wind speed along the shaft [m/s].
    within : float
        Standard deviation of the wind speed within the disk [m/s].
    wind_factor, thrust_factor : float
        On the variation of the relative wind and on the thrust. They adapt the coefficients of the
        upright, rigid rotor to the mean state of the turbine.
    refinement : int
        Divides the time step. The default overestimates blade-passing thrust by up to 7 %, which
        matters unless a model of the blades supplies that.
    """

    rotor: ControlledRotor
    speed: float
    within: float
    wind_factor: float = 1.0
    thrust_factor: float = 1.0
    refinement: int = 1

    def records(self, spectra: Excitation, realisations: int, seed: int) -> RandomRecords:
        """Return groups of random records at the time step of this rotor."""
        return random_records(spectra, realisations, seed, self.rotor.time_scale, self.refinement)

    @cached_property
    def tangent(self) -> TangentRotor:
        """The linearisation in a steady wind."""
        return tangent_rotor(self.rotor, self.speed).scaled(self.wind_factor, self.thrust_factor)

    @cached_property
    def _steps(self) -> dict[float, RotorStep]:
        return {}

    def inputs(self, records: RandomRecords, motion: NDArray) -> NDArray:
        """Return the inputs (t, 3, c) of `RotorStep`.

        The motion (f, 3, c) holds the Fourier amplitudes of the nacelle velocity along the shaft,
        of its pitch rate, and of the velocity of the blades along the shaft.
        """
        relative = self.wind_factor * (records.wind - motion[:, 2])
        lines = np.stack([relative + motion[:, 0], motion[:, 0], motion[:, 1]], 1)
        lines[0, 0] += 2 * self.speed
        return fourier.series(lines, records.count).astype(float)

    def signals(self, inputs: NDArray, step: float) -> NDArray:
        """Return the `ROTOR_SIGNALS` (t, k, c) for periodic inputs (t, 3, c)."""
        if step not in self._steps:
            self._steps[step] = RotorStep(self.rotor, step, self.within)
        advance = self._steps[step]
        lead = inputs[-round(_LEAD * self.rotor.time_scale / step) :]
        state, _ = advance.integrate(
            advance.start(lead[: len(lead) // 4 + 1, 0].mean(axis=0)), lead
        )
        signals = _signals(self.rotor, advance.integrate(state, inputs)[1])
        signals[:, THRUST] *= self.thrust_factor
        return signals


def _signals(rotor: ControlledRotor, outputs: NDArray) -> NDArray:
    """Convert outputs (t, o, ...) of the simulation to `ROTOR_SIGNALS` (t, k, ...) in place."""
    outputs[:, ROTOR_SIGNALS.index("generator_torque")] /= rotor.gear_ratio
    return outputs[:, :_SIGNALS]


@dataclass(frozen=True, eq=False, kw_only=True)
class Sample:
    """What the estimates need from the simulation of c records in g groups.

    Attributes
    ----------
    motion : (f, 3, c) complex array
        See `RotorInWind.inputs`.
    varying : (t, k, c) array
        The `ROTOR_SIGNALS` about their means, in single precision.
    thrust : (f, c) complex array
        Fourier amplitudes about the mean [N].
    products : (g, f, k + 5, k + 5) complex array
        Mean products of the Fourier amplitudes of `ROTOR_SIGNALS`, nacelle velocity, pitch rate,
        relative wind, instrument and wind.
    to_feedback : (g, f, k, 2) complex array
        Mean response to the nacelle velocity and pitch rate that the controller feeds back.
    means : (g, k) array
    minima, maxima : (k, c) array
    """

    records: RandomRecords
    motion: NDArray
    varying: NDArray
    thrust: NDArray
    products: NDArray
    to_feedback: NDArray
    means: NDArray
    minima: NDArray
    maxima: NDArray

    @property
    def signals(self) -> NDArray:
        """Time series (t, k, c) of the `ROTOR_SIGNALS`."""
        above_minimum = self.varying - self.varying.min(axis=0)  # exactly 0 at a lower limit
        return np.minimum(self.minima + above_minimum, self.maxima)

    def damage(self, exponent: int) -> NDArray:
        """Return the sums (k, c) of rangeᵐ over the rainflow cycles of each record."""
        signals = self.varying.transpose(1, 2, 0)
        return np.array([record_damage(s.astype(float, order="C"), exponent) for s in signals])

    @property
    def equal_weights(self) -> NDArray:
        """The probabilities (g,) of the groups."""
        return np.full(self.records.groups, 1 / self.records.groups)

    @cached_property
    def mean_squares(self) -> NDArray:
        """Of the signals (g, k) about the mean of all groups, by Parseval's theorem."""
        power = np.einsum("gfkk->fgk", self.products).real[..., :_SIGNALS]
        return power[1:-1].sum(axis=0) / 2 + (power[0] + power[-1]) / 4


def simulate_sample(
    wind: RotorInWind,
    records: RandomRecords,
    motion: NDArray,
    instrument: NDArray,
    to_feedback: NDArray | None = None,
) -> Sample:
    """Simulate the rotor in records.

    The instrument (f, c) is the relative wind as far as waves and wind drive it linearly. It is
    uncorrelated with the residual thrust, which the floater feeds back into the relative wind.
    `Sample.to_feedback` takes a further simulation, unless that of a similar motion is given.
    """
    inputs = wind.inputs(records, motion)
    signals = wind.signals(inputs, records.step)
    if to_feedback is None:
        to_feedback = _feedback_response(wind, records, inputs, signals)
    weights = records.within_group
    means = records.by_group(signals.mean(axis=0) * weights).sum(axis=-1)
    minima = signals.min(axis=0)
    maxima = signals.max(axis=0)
    varying = np.empty(signals.shape, np.float32)
    np.subtract(signals, means.mean(axis=0)[:, None], out=varying)
    varying[:, maxima.max(axis=1) == minima.min(axis=1)] = 0.0
    lines = np.empty((len(motion), _WIND + 1, len(weights)), dtype=np.complex64)
    lines[:, :_SIGNALS], lines[:, _VELOCITY:_RELATIVE] = fourier.amplitudes(varying), motion[:, :2]
    lines[:, _RELATIVE] = records.wind - motion[:, 2]
    lines[:, _INSTRUMENT], lines[:, _WIND] = instrument, records.wind
    thrust = lines[:, THRUST].copy()
    lines *= np.sqrt(weights, dtype=np.float32)
    grouped = records.by_group(lines)
    return Sample(
        records=records,
        motion=motion,
        varying=varying,
        thrust=thrust,
        products=grouped @ grouped.conj().mT,
        to_feedback=to_feedback,
        means=means,
        minima=minima,
        maxima=maxima,
    )


def sample_at_rest(wind: RotorInWind, records: RandomRecords) -> Sample:
    """Simulate the rotor with the nacelle at rest."""
    still = np.zeros_like(records.wind, shape=(len(records.wind), 3, records.wind.shape[1]))
    return simulate_sample(wind, records, still, records.wind)


def _feedback_response(
    wind: RotorInWind, records: RandomRecords, inputs: NDArray, signals: NDArray
) -> NDArray:
    """Return `Sample.to_feedback` from a second simulation with a slightly different motion.

    The probe has all harmonics. Its quadratic phase spreads every band evenly over the record.
    """
    k = np.arange(len(records.omega))
    probe = _PROBE * np.exp(1j * np.pi * (np.sqrt(5) - 1) / 2 * k**2)
    probed = records.by_group(np.arange(inputs.shape[-1]))[:, ::_PROBED]
    weights = records.probability[probed]
    weights /= weights.sum(axis=1, keepdims=True)
    out = np.zeros((records.groups, len(k), _SIGNALS, 2), dtype=complex)
    for kind in {int(part.rotational) for part in wind.rotor.controller.feedback}:
        changed = inputs.take(probed.ravel(), axis=-1)
        rows = slice(2, 3) if kind else slice(2)  # the relative wind does not change
        changed[:, rows] += fourier.series(probe * (k > 0), records.count)[:, None, None]
        change = wind.signals(changed, records.step) - signals[..., probed.ravel()]
        mean_change = np.einsum("gtkc,gc->gtk", records.by_group(change), weights)
        out[:, 1:, :, kind] = (fourier.amplitudes(mean_change, axis=1) / probe[:, None])[:, 1:]
    return out


def identify(
    sample: Sample, nacelle: NacelleMotion = _NO_NACELLE, weights: NDArray | None = None
) -> RotorResponse:
    """Return the best linear approximation, by default with equal weights (g,) of the groups."""
    weights = sample.equal_weights if weights is None else weights
    products = np.tensordot(weights.astype(np.float32), sample.products, 1).astype(complex)
    feedback = np.tensordot(weights, sample.to_feedback, 1)
    power = products[:, _INSTRUMENT, _INSTRUMENT].real
    driven = power > _CALM**2 * power.max()
    omega = sample.records.omega[driven]
    products = products[driven]
    feedback = _smoothed(omega, feedback[driven])
    residual = np.tile(np.eye(_SIGNALS, _WIND + 1, dtype=complex), (len(omega), 1, 1))
    residual[..., _VELOCITY:_RELATIVE] = -feedback
    linear = _smoothed(omega, (residual @ products[..., _INSTRUMENT, None])[..., 0])
    linear /= _smoothed(omega, products[:, _RELATIVE, _INSTRUMENT, None])
    residual[..., _RELATIVE] = -linear
    noise = _smoothed(omega, ((residual @ products) * residual.conj()).sum(axis=-1).real)
    power = _smoothed(omega, products[:, _WIND, _WIND, None].real)
    noise = np.maximum(noise, 0.0) / np.where(power > _CALM * power.max(), power, np.inf)
    to_wind = linear * np.sqrt(1 + noise / np.maximum(np.abs(linear), 1e-12) ** 2)
    # Far above the simulated frequencies only the thrust follows the wind.
    beyond = linear[-1:].real * (np.arange(_SIGNALS) == THRUST)
    return RotorResponse(
        omega=np.append(omega, 2 * omega[-1]),
        to_relative_wind=np.concatenate([linear, beyond]).T,
        to_wind=np.concatenate([to_wind, beyond]).T,
        to_feedback=np.moveaxis(np.concatenate([feedback, 0 * feedback[:1]]), 0, -1),
        nacelle=nacelle,
        nyquist=float(sample.records.omega[-1]),
    )


def _smoothed(omega: NDArray, values: NDArray) -> NDArray:
    """Average values (f, ...) over a band whose width is proportional to the frequency."""
    half = np.maximum(np.round(_BAND * omega / (omega[1] - omega[0])), 1).astype(int)
    index = np.arange(len(omega))
    low = np.maximum(index - half, 0)
    high = np.minimum(index + half + 1, len(omega))
    total = np.concatenate([np.zeros_like(values[:1]), np.cumsum(values, axis=0)])
    return ((total[high] - total[low]).T / (high - low)).T


def residual_thrust(sample: Sample, rotor: RotorResponse) -> NDArray:
    """Return the Fourier amplitudes (f, c) of the thrust less its linear approximation [N]."""
    gains = np.stack([*rotor.to_feedback[THRUST], -rotor.to_relative_wind[THRUST]], axis=1)
    gains = fourier.interpolated(sample.records.omega, rotor.omega, gains).astype(np.complex64)
    by_motion = (gains[:, None] @ sample.motion)[:, 0]
    return sample.thrust - by_motion + gains[:, 2:] * sample.records.wind


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorStatistics:
    """Statistics of the `ROTOR_SIGNALS` in c simulated records.

    Attributes
    ----------
    mean, std : (k,) array
    minima, maxima : (k, c) array
        Of each record.
    probability : (c,) array
    length : float
        Of a record [s].
    """

    mean: NDArray
    std: NDArray
    minima: NDArray
    maxima: NDArray
    probability: NDArray
    length: float

    def equivalent(self, damage: NDArray, exponent: float) -> NDArray:
        """Return the DELs (k,) at 1 Hz, given the `Sample.damage` (k, c) of all records."""
        between = [
            transition_damage(low, high, self.probability, exponent)
            for low, high in zip(self.minima, self.maxima, strict=True)
        ]
        return ((damage @ self.probability + between) / self.length) ** (1 / exponent)

    def deviations(self, duration: float, scale: NDArray) -> tuple[NDArray, NDArray]:
        """Return the expected maximum deviations (..., k) above and below the mean.

        The maximum in a duration [s] of n records has the distribution Fⁿ, where F is that of the
        record maxima. The deviations are multiplied by `scale` (..., k), but stay within the range
        of the records: a signal that saturates keeps its limit.
        """
        peaks = np.stack([self.maxima - self.mean[:, None], self.mean[:, None] - self.minima])
        below = np.cumsum(self.probability[np.argsort(peaks)], axis=-1)
        mass = np.diff((below / below[..., -1:]) ** (duration / self.length), prepend=0.0)
        peaks.sort()
        scaled = np.clip(scale[..., None, :, None] * peaks, peaks[..., :1], peaks[..., -1:])
        saturated = np.isclose(peaks, peaks[..., -1:], rtol=1e-9, atol=0.0)
        expected = (np.where(saturated, peaks, scaled) * mass).sum(axis=-1)
        return expected[..., 0, :], expected[..., 1, :]


def rotor_statistics(sample: Sample, weights: NDArray | None = None) -> RotorStatistics:
    """Return the statistics of a sample, by default with equal weights (g,) of its groups."""
    weights = sample.equal_weights if weights is None else weights
    records = sample.records
    mean = weights @ sample.means
    variance = weights @ sample.mean_squares - (mean - sample.means.mean(axis=0)) ** 2
    lowest = sample.minima.min(axis=1)
    highest = sample.maxima.max(axis=1)
    return RotorStatistics(
        mean=np.clip(mean, lowest, highest),
        std=np.sqrt(np.maximum(variance, 0.0)) * (highest > lowest),
        minima=sample.minima,
        maxima=sample.maxima,
        probability=(weights[:, None] * records.by_group(records.within_group)).ravel(),
        length=records.count * records.step,
    )


def relative_std_error(sample: Sample) -> NDArray:
    """Return the standard errors (k,) of the standard deviations, relative to these."""
    std = [rotor_statistics(sample, w).std for w in replicate_weights(sample.records.groups)]
    return np.std(std, axis=0) / np.maximum(np.mean(std, axis=0), 1e-300)


def linear_rotor(wind: RotorInWind, omega: NDArray) -> tuple[NDArray, RotorResponse]:
    """Return the signals (k) in a steady wind, and the responses at omega (n) [rad/s]."""
    tangent = wind.tangent
    finite = np.isfinite(tangent.steady).all()  # the caller reports a divergence
    loop = tangent.loop(closed=True) if finite else None
    changes = loop(omega) if loop else np.zeros((len(omega), _SIGNALS, 3))
    to_wind, velocity, rate = changes.T[:3]
    response = RotorResponse(
        omega=omega,
        to_relative_wind=to_wind,
        to_wind=to_wind,
        to_feedback=np.stack([velocity, rate], axis=1),
        nacelle=_NO_NACELLE,
        states=loop,
    )
    return tangent.steady, response
