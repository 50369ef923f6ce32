"""Statistics and best linear approximation of the rotor in closed loop, from simulated records.

The motion of the nacelle is given here. `fowtio_model.system.closed_loop` iterates it with the
floater.

Source: Pintelon and Schoukens (2012), chapter 3 (best linear approximation).

Theory: docs/theory/turbine.md#coupling-with-the-floater
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model import fourier
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.rainflow import record_damage, transition_damage
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.control.records import RandomRecords, random_records, replicate_weights
from fowtio_model.turbine.control.response import (
    BLADE_VELOCITY,
    NACELLE_VELOCITY,
    PITCH_RATE,
    ROTOR_SIGNALS,
    THRUST,
    NacelleMotion,
    RotorResponse,
)
from fowtio_model.turbine.control.simulation import ControlledRotor, RotorStep
from fowtio_model.turbine.control.tangent import TangentRotor, tangent_rotor

_BAND = 0.08  # relative half width of the frequency band over which spectra are averaged
_CALM = 1e-6  # of the peak of the wind spectrum; below it no residual is attributed to the wind
_PROBE = 1e-5  # m/s and rad/s, amplitude at each frequency: too small to reach a limit
_WEAK_WAVES = 1e-2  # of the peak of the instrument's spectrum; there the probe counts as much
_TANGENT_SCALE = 1e-2  # on a motion, to which the rotor then responds like its tangent
_ROUNDING = 1e-4  # of the mean of a signal; a smaller variation does not count
_PROBED = 3  # every third record is probed; an odd number includes both signs of the wind
_NO_NACELLE = NacelleMotion(
    dofs=(), hub_along_shaft=np.zeros(0), pitch=np.zeros(0), blades=np.zeros(0)
)
_SIGNALS = len(ROTOR_SIGNALS)
# The quantities of `Sample.products` that follow the signals.
_VELOCITY, _RATE, _RELATIVE, _INSTRUMENT, _WIND = range(_SIGNALS, _SIGNALS + 5)
_FEEDBACK = slice(_VELOCITY, _RATE + 1)
_QUANTITIES = _WIND + 1
_SPEED_LEVELS = 40
_SPEED_STRIDE = 8  # samples, over which the rotor speed hardly changes


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorInWind:
    """A rotor in the wind of an operating point.

    Attributes
    ----------
    speed : float
        Mean rotor-effective wind speed along the shaft [m/s].
    disk_wind_std : float
        Standard deviation of the wind speed within the disk [m/s].
    wind_factor, thrust_factor : float
        On the variation of the relative wind and on the thrust. They adapt the coefficients of the
        upright, rigid rotor to the mean state of the turbine.
    refinement : int
        Divides the time step. The default overestimates blade-passing thrust by up to 7 %, which
        matters unless a model of the blades supplies that.
    lead : float
        Time before each record, in which the initial transient decays [s at full scale].
    """

    rotor: ControlledRotor
    speed: float
    disk_wind_std: float
    wind_factor: float = 1.0
    thrust_factor: float = 1.0
    refinement: int = 1
    lead: float = 80.0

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

    def inputs(self, records: RandomRecords, motion: np.ndarray) -> np.ndarray:
        """Return the time series (times, 3, records) that drive `RotorStep.integrate`.

        The three series are the wind speed, the nacelle velocity and the nacelle's pitch rate.
        `motion` (harmonics, 3, records) holds the Fourier amplitudes of the nacelle velocity along
        the shaft [m/s], of its pitch rate [rad/s], and of the blades' velocity along the shaft.
        """
        velocity = motion[:, NACELLE_VELOCITY]
        # `wind_factor` adapts the upright, rigid rotor to the mean state of the turbine.
        relative_wind = self.wind_factor * (records.wind - motion[:, BLADE_VELOCITY])
        # `RotorStep` takes the relative wind as its wind input less the nacelle velocity. That
        # velocity is added here, so that the difference is the wind relative to the blades.
        amplitudes = np.stack([relative_wind + velocity, velocity, motion[:, PITCH_RATE]], axis=1)
        amplitudes[0, 0] += 2 * self.speed  # harmonic 0 of the wind is twice its mean
        return fourier.series(amplitudes, records.count).astype(float)

    def signals(self, inputs: np.ndarray, step: float) -> np.ndarray:
        """Simulate the `ROTOR_SIGNALS` (times, signals, records) with a time step [s].

        The `inputs` (times, 3, records) are periodic. Their end is therefore simulated first, so
        that the initial transient has decayed when the records begin.
        """
        if step not in self._steps:
            self._steps[step] = RotorStep(self.rotor, step, self.disk_wind_std)
        integrator = self._steps[step]

        lead_in = inputs[-round(self.lead * self.rotor.time_scale / step) :]
        lead_in_wind = lead_in[:, 0]
        initial_wind = lead_in_wind[: len(lead_in) // 4 + 1].mean(axis=0)  # of the first quarter
        state, _ = integrator.integrate(integrator.start(initial_wind), lead_in)

        _, outputs = integrator.integrate(state, inputs)
        signals = _signals(self.rotor, outputs)
        signals[:, THRUST] *= self.thrust_factor
        return signals


def _signals(rotor: ControlledRotor, outputs: np.ndarray) -> np.ndarray:
    """Convert simulated outputs (times, outputs, records) to the `ROTOR_SIGNALS`, in place."""
    outputs[:, ROTOR_SIGNALS.index("generator_torque")] /= rotor.gear_ratio
    return outputs[:, :_SIGNALS]


@dataclass(frozen=True, eq=False, kw_only=True)
class Sample:
    """Simulated records of the rotor, reduced to what statistics and identification need.

    Attributes
    ----------
    motion : (harmonics, 3, records) complex array
        Fourier amplitudes of nacelle velocity, pitch rate and blade velocity.
    varying : (times, signals, records) array
        The `ROTOR_SIGNALS` about their means, in single precision.
    thrust : (harmonics, records) complex array
        Fourier amplitudes about the mean [N].
    products : (groups, harmonics, signals + 5, signals + 5) complex array
        Mean products of the Fourier amplitudes of `ROTOR_SIGNALS`, nacelle velocity, pitch rate,
        relative wind, instrument and wind.
    probed : (groups, harmonics, signals, 3) complex array
        Mean response to small changes of nacelle velocity, pitch rate and blade velocity; see
        `_probed_response`.
    means : (groups, signals) array
    minima, maxima : (signals, records) array
    """

    records: RandomRecords
    motion: np.ndarray
    varying: np.ndarray
    thrust: np.ndarray
    products: np.ndarray
    probed: np.ndarray
    means: np.ndarray
    minima: np.ndarray
    maxima: np.ndarray

    def damage(self, exponent: int) -> np.ndarray:
        """Return the sums (signals, records) of rangeᵐ over the rainflow cycles."""
        signals = self.varying.transpose(1, 2, 0)
        return np.array([record_damage(s.astype(float, order="C"), exponent) for s in signals])

    def speed_levels(self) -> np.ndarray:
        """Return equally probable deviations (levels,) of the rotor speed from its mean [rad/s]."""
        speed = self.varying[::_SPEED_STRIDE, ROTOR_SIGNALS.index("rotor_speed")].astype(float)
        weights = np.broadcast_to(self.records.probability, speed.shape)
        probabilities = (np.arange(_SPEED_LEVELS) + 0.5) / _SPEED_LEVELS
        return np.quantile(speed, probabilities, weights=weights, method="inverted_cdf")

    def scatter(self) -> np.ndarray:
        """Return the σ (2, signals) of mean and variance from one record to the next."""
        means = self.varying.mean(axis=0)
        squares = np.einsum("tsr,tsr->sr", self.varying, self.varying) / len(self.varying)
        moments = np.array([means, squares], dtype=float)
        probability = self.records.probability
        return np.sqrt((moments - (moments @ probability)[..., None]) ** 2 @ probability)

    @property
    def equal_weights(self) -> np.ndarray:
        """Equal probabilities (groups,) for all groups of records."""
        return np.full(self.records.groups, 1 / self.records.groups)

    @cached_property
    def mean_squares(self) -> np.ndarray:
        """Mean squares (groups, signals) about the mean of all groups, by Parseval's theorem."""
        power = np.einsum("gfkk->fgk", self.products).real[..., :_SIGNALS]
        return power[1:-1].sum(axis=0) / 2 + (power[0] + power[-1]) / 4


def simulate_sample(
    wind: RotorInWind,
    records: RandomRecords,
    motion: np.ndarray,
    instrument: np.ndarray,
    probed: np.ndarray | None = None,
) -> Sample:
    """Simulate the rotor in random records, and collect its extremes and cross spectra.

    Parameters
    ----------
    wind : RotorInWind
        The rotor at its operating point.
    records : RandomRecords
        The realisations of the turbulence.
    motion : (harmonics, 3, records) complex array
        Fourier amplitudes of nacelle velocity, pitch rate and blade velocity.
    instrument : (harmonics, records) complex array
        Instrumental variable: the relative wind as far as waves and wind drive it linearly. It is
        uncorrelated with the residual thrust, which the floater feeds back into the relative wind.
    probed : array, optional
        `Sample.probed` of a similar motion, which saves a further simulation.
    """
    inputs = wind.inputs(records, motion)
    signals = wind.signals(inputs, records.step)
    if probed is None:
        probed = _probed_response(wind, records, inputs, signals)
    del inputs

    # Separate the signals into their means and the variation about the overall mean.
    weights = records.within_group
    means = records.by_group(signals.mean(axis=0) * weights).sum(axis=-1)
    minima = signals.min(axis=0)
    maxima = signals.max(axis=0)
    varying = np.empty(signals.shape, np.float32)
    np.subtract(signals, means.mean(axis=0)[:, None], out=varying)
    is_constant = maxima.max(axis=1) == minima.min(axis=1)
    varying[:, is_constant] = 0.0  # rather than the rounding error of the mean
    del signals  # the largest array of an analysis

    # One group of records at a time stays in the processor's cache.
    thrust = []
    products = []
    grouped = map(records.by_group, (weights, varying, motion, instrument, records.wind))
    for group_weights, *quantities in zip(*grouped, strict=True):
        amplitudes = _quantity_amplitudes(*quantities)
        thrust.append(amplitudes[:, THRUST].copy())
        # With the root of the weights in X, X Xᴴ is the weighted mean over the records.
        amplitudes *= np.sqrt(group_weights, dtype=np.float32)
        products.append(amplitudes @ amplitudes.conj().mT)
    return Sample(
        records=records,
        motion=motion,
        varying=varying,
        thrust=np.concatenate(thrust, axis=-1),
        products=np.stack(products),
        probed=probed,
        means=means,
        minima=minima,
        maxima=maxima,
    )


def _quantity_amplitudes(
    varying: np.ndarray, motion: np.ndarray, instrument: np.ndarray, wind: np.ndarray
) -> np.ndarray:
    """Stack the Fourier amplitudes (harmonics, quantities, records) for the cross spectra.

    `varying` (times, signals, records) has the rotor signals less their means. `motion`
    (harmonics, 3, records), `instrument` and `wind` (harmonics, records) are amplitudes already.
    """
    amplitudes = np.empty((len(motion), _QUANTITIES, varying.shape[-1]), dtype=np.complex64)
    amplitudes[:, :_SIGNALS] = fourier.amplitudes(varying)
    amplitudes[:, _VELOCITY] = motion[:, NACELLE_VELOCITY]
    amplitudes[:, _RATE] = motion[:, PITCH_RATE]
    amplitudes[:, _RELATIVE] = wind - motion[:, BLADE_VELOCITY]
    amplitudes[:, _INSTRUMENT] = instrument
    amplitudes[:, _WIND] = wind
    return amplitudes


def sample_at_rest(wind: RotorInWind, records: RandomRecords) -> Sample:
    """Simulate the rotor with the nacelle at rest."""
    no_motion = np.zeros_like(records.wind, shape=(len(records.wind), 3, records.wind.shape[1]))
    return simulate_sample(wind, records, no_motion, records.wind)


def _probed_response(
    wind: RotorInWind, records: RandomRecords, inputs: np.ndarray, signals: np.ndarray
) -> np.ndarray:
    """Measure how the rotor signals respond to the motions that the records cannot identify.

    The `inputs` (times, 3, records) have already been simulated, and gave the `signals` (times,
    signals, records). Some records are simulated again with a small test signal, the probe, added
    to one motion. The transfer function is the mean change of the signals divided by the probe, at
    each harmonic of the records.

    The result (groups, harmonics, signals, 3) has one estimate for each independent group of
    records. Its last axis is `NACELLE_VELOCITY`, `PITCH_RATE` and `BLADE_VELOCITY`. The first two
    are probed if the controller feeds them back, and the last in steady wind, where nothing else
    excites the rotor outside the band of the waves. A motion that is not probed has zeros.
    """
    # The probe has the same amplitude at all harmonics. Its phase is quadratic in the harmonic,
    # which spreads every frequency band evenly over the duration of the record.
    harmonic = np.arange(len(records.omega))
    probe = _PROBE * np.exp(1j * np.pi * (np.sqrt(5) - 1) / 2 * harmonic**2)
    # The indices (groups, probed records) of every third record, and their weights in their group
    probed = records.by_group(np.arange(inputs.shape[-1]))[:, ::_PROBED]
    weights = records.probability[probed]
    weights /= weights.sum(axis=1, keepdims=True)

    response = np.zeros((records.groups, len(harmonic), _SIGNALS, 3), dtype=complex)
    feedback = wind.rotor.controller.feedback
    sensors = {PITCH_RATE if part.rotational else NACELLE_VELOCITY for part in feedback}
    if not records.is_turbulent:
        sensors.add(BLADE_VELOCITY)
    # The inputs wind, velocity and pitch rate per unit of each motion, as in `RotorInWind.inputs`.
    per_sensor = np.array([[1.0, 1.0, 0.0], [0.0, 0.0, 1.0], [-wind.wind_factor, 0.0, 0.0]])
    for sensor in sensors:
        probe_series = fourier.series(probe * (harmonic > 0), records.count)
        perturbed = inputs.take(probed.ravel(), axis=-1)
        perturbed += np.outer(probe_series, per_sensor[sensor])[..., None]

        change = records.by_group(wind.signals(perturbed, records.step))
        change -= records.by_group(signals)[..., ::_PROBED]
        # g: group, t: time, k: signal, c: record
        mean_change = np.einsum("gtkc,gc->gtk", change, weights)
        gain = fourier.amplitudes(mean_change, axis=1) / probe[:, None]
        response[:, 1:, :, sensor] = gain[:, 1:]  # the mean, harmonic 0, is not probed
    return response


def identify(
    sample: Sample, nacelle: NacelleMotion = _NO_NACELLE, weights: np.ndarray | None = None
) -> RotorResponse:
    """Return the best linear approximation of the simulated rotor.

    Each signal is y = G v + F m + e, with the relative wind v, the known response F to the motion m
    that the controller feeds back, and a residual e. The instrument z is the part of the relative
    wind that waves and turbulence drive linearly. It is uncorrelated with e, so the cross spectra S
    give G = S(y − F m, z) / S(v, z).

    `sample.products` (groups, harmonics, quantities, quantities) holds S for y, m, v, z and the
    wind u. `weights` (groups,) are the probabilities of the groups of records, by default equal.

    Source: Pintelon and Schoukens (2012).
    """
    weights = sample.equal_weights if weights is None else weights
    products = np.tensordot(weights.astype(np.float32), sample.products, 1).astype(complex)
    probed = np.tensordot(weights, sample.probed, 1)
    records = sample.records

    # Only the frequencies that waves, wind or the probe excite can be identified.
    instrument_power = products[:, _INSTRUMENT, _INSTRUMENT].real
    probe_power = _WEAK_WAVES * instrument_power.max() * probed[..., BLADE_VELOCITY].any(axis=1)
    excited = instrument_power + probe_power > _CALM**2 * instrument_power.max()
    omega = records.omega[excited]
    products = products[excited]
    probed = _smoothed(omega, probed[excited])
    feedback = probed[..., :BLADE_VELOCITY]
    gain, residual = _instrumental_estimate(omega, products, probed, probe_power[excited])

    # The turbulence carries the residual. In steady wind, it is an input of its own.
    to_wind, residual_psd = gain, None
    if records.is_turbulent:
        wind_power = _smoothed(omega, products[:, _WIND, _WIND, None].real)
        to_wind = _gain_with_residual(gain, np.einsum("fkk->fk", residual).real, wind_power)
    else:  # an amplitude a has the variance a² / 2 in the band of its harmonic
        residual_psd = np.concatenate([residual, 0 * residual[:1]]) / (2 * records.omega[1])

    # Far above the simulated frequencies only the thrust follows the wind.
    asymptote = gain[-1:].real * (np.arange(_SIGNALS) == THRUST)
    return RotorResponse(
        omega=np.append(omega, 2 * omega[-1]),
        to_relative_wind=np.concatenate([gain, asymptote]).T,
        to_wind=np.concatenate([to_wind, asymptote]).T,
        to_feedback=np.moveaxis(np.concatenate([feedback, 0 * feedback[:1]]), 0, -1),
        nacelle=nacelle,
        nyquist=float(records.omega[-1]),
        residual_psd=residual_psd,
    )


def _instrumental_estimate(
    omega: np.ndarray, products: np.ndarray, probed: np.ndarray, probe_power: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return G (frequencies, signals) and S(e, e) (..., signals, signals) in y = G v + F m + e.

    `products` (frequencies, quantities, quantities) are the cross spectra S of the signals y, the
    nacelle motion m, the relative wind v and the instrument z. `probed` (frequencies, signals, 3)
    holds the known F, and then the gain −G₀ of a probe, which counts like a further instrument of
    the power P (`probe_power`).
    """
    # Each row of this matrix combines the quantities to y − F m of one signal.
    combination = np.tile(np.eye(_SIGNALS, _QUANTITIES, dtype=complex), (len(omega), 1, 1))
    combination[..., _FEEDBACK] = -probed[..., :BLADE_VELOCITY]

    # G = (S(y − F m, z) + P G₀) / (S(v, z) + P)
    gain = _smoothed(omega, (combination @ products[..., _INSTRUMENT, None])[..., 0])
    gain -= probe_power[:, None] * probed[..., BLADE_VELOCITY]
    gain /= _smoothed(omega, products[:, _RELATIVE, _INSTRUMENT, None]) + probe_power[:, None]

    # With − G v added, the rows C give the residuals e, whose cross spectra are C S Cᴴ.
    combination[..., _RELATIVE] = -gain
    return gain, _smoothed(omega, combination @ products @ combination.conj().mT)


def _gain_with_residual(
    gain: np.ndarray, residual_power: np.ndarray, wind_power: np.ndarray
) -> np.ndarray:
    """Return the response H (frequencies, signals) to the wind that also carries the residual.

    H has the phase of the linear `gain` G, and |H|² = |G|² + residual power / wind power. At
    frequencies without wind, H is G.
    """
    has_wind = wind_power > _CALM * wind_power.max()
    residual_per_wind = np.maximum(residual_power, 0.0) / np.where(has_wind, wind_power, np.inf)
    return gain * np.sqrt(1 + residual_per_wind / np.maximum(np.abs(gain), 1e-12) ** 2)


def _smoothed(omega: np.ndarray, values: np.ndarray) -> np.ndarray:
    """Average values (harmonics, ...) over a band whose width is proportional to the frequency."""
    half_width = np.maximum(np.round(_BAND * omega / (omega[1] - omega[0])), 1).astype(int)
    centre = np.arange(len(omega))
    start = np.maximum(centre - half_width, 0)
    stop = np.minimum(centre + half_width + 1, len(omega))
    running_sum = np.concatenate([np.zeros_like(values[:1]), np.cumsum(values, axis=0)])
    return ((running_sum[stop] - running_sum[start]).T / (stop - start)).T


def residual_thrust(sample: Sample, rotor: RotorResponse) -> np.ndarray:
    """Return amplitudes (harmonics, records) of the thrust less its linear approximation [N]."""
    # `gains` (frequencies, 3) is the linear thrust per unit of the three motions of the sample:
    # nacelle velocity, nacelle pitch rate and blade velocity. The relative wind is the wind less
    # the blade velocity, so the gains of these two differ only in their sign.
    gains = np.stack([*rotor.to_feedback[THRUST], -rotor.to_relative_wind[THRUST]], axis=1)
    gains = fourier.interpolated(sample.records.omega, rotor.omega, gains).astype(np.complex64)
    from_motion = (gains[:, None] @ sample.motion)[:, 0]
    from_wind = -gains[:, BLADE_VELOCITY, None] * sample.records.wind
    return sample.thrust - from_motion - from_wind


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorStatistics:
    """Statistics of the `ROTOR_SIGNALS` in simulated records.

    Attributes
    ----------
    mean, std : (signals,) array
    minima, maxima : (signals, records) array
    probability : (records,) array
    length : float
        Duration of one record [s].
    """

    mean: np.ndarray
    std: np.ndarray
    minima: np.ndarray
    maxima: np.ndarray
    probability: np.ndarray
    length: float

    def equivalent_range(self, damage: np.ndarray, exponent: float) -> np.ndarray:
        """Return the DELs (signals,) at 1 Hz, from the `Sample.damage` (signals, records)."""
        # Joining the records adds cycles between their extremes.
        between = [
            transition_damage(low, high, self.probability, exponent)
            for low, high in zip(self.minima, self.maxima, strict=True)
        ]
        return ((damage @ self.probability + between) / self.length) ** (1 / exponent)

    def deviations(self, duration: float, scale: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the expected maximum deviations (..., signals) above and below the mean.

        A `duration` [s] spans n records, so its maximum has the distribution Fⁿ, where F is that of
        the record maxima. The deviations are multiplied by `scale` (..., signals), but stay within
        the range of the records: a signal that saturates keeps its limit.
        """
        # The largest deviation (2, signals, records) of each record above and below the mean
        peaks = np.stack([self.maxima - self.mean[:, None], self.mean[:, None] - self.minima])
        cumulative = np.cumsum(self.probability[np.argsort(peaks)], axis=-1)
        distribution = (cumulative / cumulative[..., -1:]) ** (duration / self.length)
        probability = np.diff(distribution, prepend=0.0)  # that a peak is the largest in n records

        peaks.sort()
        smallest, largest = peaks[..., :1], peaks[..., -1:]
        scaled = np.clip(scale[..., None, :, None] * peaks, smallest, largest)
        saturated = np.isclose(peaks, largest, rtol=1e-9, atol=0.0)
        expected = (np.where(saturated, peaks, scaled) * probability).sum(axis=-1)
        above, below = np.moveaxis(expected, -2, 0)
        return above, below


def rotor_statistics(sample: Sample, weights: np.ndarray | None = None) -> RotorStatistics:
    """Return the mean, standard deviation and extremes of the simulated rotor signals.

    `weights` (groups,) are the probabilities of the groups of records, by default equal.
    """
    weights = sample.equal_weights if weights is None else weights
    records = sample.records
    mean = weights @ sample.means
    # `mean_squares` are taken about the unweighted mean c of all groups. The variance about the
    # weighted mean is E[(x - c)²] - (mean - c)².
    variance = weights @ sample.mean_squares - (mean - sample.means.mean(axis=0)) ** 2

    # Rounding must neither move a constant signal nor give it a standard deviation.
    lowest = sample.minima.min(axis=1)
    highest = sample.maxima.max(axis=1)
    return RotorStatistics(
        mean=np.clip(mean, lowest, highest),
        std=np.sqrt(np.maximum(variance, 0.0)) * (highest > lowest),
        minima=sample.minima,
        maxima=sample.maxima,
        # A record has the probability of its group times its probability within that group.
        probability=(weights[:, None] * records.by_group(records.within_group)).ravel(),
        length=records.count * records.step,
    )


def relative_std_error(sample: Sample) -> np.ndarray:
    """Return the relative standard errors (signals,) of the standard deviations."""
    std = [rotor_statistics(sample, w).std for w in replicate_weights(sample.records.groups)]
    return np.std(std, axis=0) / np.maximum(np.mean(std, axis=0), 1e-300)


def tangent_errors(wind: RotorInWind, motion: np.ndarray, step: float) -> np.ndarray:
    """Return how far the rotor in a steady wind departs from its tangent in some records.

    `motion` (harmonics, 3, records) holds the amplitudes of nacelle velocity, pitch rate and blade
    velocity, at a time `step` [s]. The result (records,) is the σ of the difference over the σ of
    the signal, for the worst of the `ROTOR_SIGNALS`.
    """
    count = 2 * (len(motion) - 1)
    no_wind = np.zeros((len(motion), 1))
    records = RandomRecords(step=step, count=count, waves=np.zeros(0), wind=no_wind)
    # The tangent is a central difference of the same simulation, so the errors of the time step and
    # of the initial state cancel.
    scaled = np.concatenate([motion, _TANGENT_SCALE * motion, -_TANGENT_SCALE * motion], axis=-1)
    full, above, below = np.split(wind.signals(wind.inputs(records, scaled), step), 3, axis=-1)
    varying = full - (above + below) / 2
    error = (varying - (above - below) / (2 * _TANGENT_SCALE)).std(axis=0)
    size = np.maximum(varying.std(axis=0), _ROUNDING * np.abs(full).max(axis=0))
    return (error / np.where(size > 0, size, np.inf)).max(axis=0)


def linear_rotor(wind: RotorInWind, omega: np.ndarray) -> tuple[np.ndarray, RotorResponse]:
    """Return the `ROTOR_SIGNALS` in a steady wind, and their linear responses at omega [rad/s]."""
    tangent = wind.tangent  # rotor and controller, linearised about their steady state
    if np.isfinite(tangent.steady).all():
        loop = tangent.loop(closed=True)
        gains = loop(omega)  # (frequencies, signals, inputs)
    else:  # the caller reports the divergence
        loop = None
        gains = np.zeros((len(omega), _SIGNALS, 3))
    to_wind, to_velocity, to_pitch_rate = gains.T[:3]  # the loop's further inputs are not needed
    response = RotorResponse(
        omega=omega,
        to_relative_wind=to_wind,
        to_wind=to_wind,
        to_feedback=np.stack([to_velocity, to_pitch_rate], axis=1),
        nacelle=_NO_NACELLE,
        states=loop,
    )
    return tangent.steady, response
