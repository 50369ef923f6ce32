"""Statistics of channels: mean, standard deviation, damage-equivalent load (DEL) and extremes.

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from types import SimpleNamespace
from typing import Any, NamedTuple

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.catalogue import channel_index
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.channels import (
    ROTOR_CHANNELS,
    LinearOutputs,
    channel_mean,
    channel_nonlinearity,
    channel_response,
    spectra_by_cause,
)
from fowtio_model.loads.extremes import expected_deviations, upcrossing_rate
from fowtio_model.loads.fatigue import (
    damage_equivalent_load,
    range_distribution,
    stress_moments,
    wohler_exponents,
)
from fowtio_model.loads.kinks import kink_range_factor
from fowtio_model.loads.lifetime import channel_moments
from fowtio_model.loads.non_gaussian import channel_shape
from fowtio_model.loads.periodic import Harmonics, added_extremes
from fowtio_model.loads.record_peaks import RecordPeaks, SlowChannels
from fowtio_model.loads.resultants import (
    COUNTED_DIRECTIONS,
    components,
    directional_cumulants,
    directional_factors,
    directional_moments,
    directional_spectra,
    projection_cross_moments,
    projection_matrix,
    projection_names,
    rainflow_directions,
    resultant_names,
    searched_directions,
    with_projections,
)
from fowtio_model.loads.rotating import RotatingLoads
from fowtio_model.loads.speed_mixture import SpeedMixture
from fowtio_model.loads.synthesis import part_range_factor, range_factor
from fowtio_model.mooring.quasi_static import LEVELS
from fowtio_model.system.closed_loop import RotorSimulation
from fowtio_model.system.response import Response
from fowtio_model.turbine.control.response import ROTOR_SIGNALS, THRUST

ESTIMATES = ("mean", "std", "equivalent_range", "maximum", "minimum")
"""The attributes of `Statistics` that have a standard error, in the order of its last axis."""
STATISTIC_KEYS = {
    "mean": "mean",
    "std": "std",
    "maximum": "expected_maximum",
    "minimum": "expected_minimum",
    "skewness": "skewness",
    "kurtosis": "kurtosis",
    "zero_crossing_period": "zero_crossing_period",
    "equivalent_range": "equivalent_range",
    "exponent": "wohler_exponent",
}
"""By attribute of `Statistics`, its name in JSON, pandas, xarray and workbooks."""
CONSTANT_AMPLITUDE = 1e-3
"""The `nonlinearity` of a response to a regular wave: towards 0, all amplitudes become √2 σ."""
_ONE_FREQUENCY = 0.99  # m2² / (m0 m4), about the share of the variance at the wave frequency
_CHUNK = 40  # load cases times inputs whose spectra are computed together

_CHANNEL_AXIS = {
    "mean": -1,
    "moments": -2,
    "equivalent_range": -1,
    "extreme": -1,
    "extreme_below": -1,
    "nonlinearity": -1,
    "skewness": -1,
    "kurtosis": -1,
    "standard_error": -2,
    "range_factor": -1,
    "periodic_moments": -2,
    "periodic_extremes": -2,
}


class ChannelStatistics(SimpleNamespace):
    """The statistics of one channel: `unit` and the attributes that `Statistics.columns` names."""

    @classmethod
    def of(cls, unit: str, values: Mapping[str, np.ndarray]) -> ChannelStatistics:
        """Return the statistics as floats or, for several load cases, as arrays."""
        return cls(unit=unit, **{key: x if x.ndim else x.item() for key, x in values.items()})

    def __repr__(self) -> str:
        shown = (STATISTIC_KEYS[name] for name in ESTIMATES)
        with np.printoptions(formatter={"float": "{:.4g}".format}, threshold=6):
            values = ", ".join(
                f"{key}={np.array2string(np.asarray(vars(self)[key]))}" for key in shown
            )
        return f"<Statistics in {self.unit}: {values}>"


@dataclass(frozen=True, eq=False, kw_only=True)
class Statistics:
    """Statistics of c channels in SI units. A leading axis holds load cases.

    `statistics["TwrBsMyt"].std` is a statistic of one channel, with the names of `columns`.

    A resultant (`fowtio_model.loads.resultants`) has the magnitude of the mean vector and the
    minimum 0. Its standard deviation, DEL and maximum are each that of the worst direction.

    Attributes
    ----------
    duration : float
        Reference period of the extremes [s].
    mean : (..., channels) array
    moments : (..., channels, 4) array
        Spectral moments m0, m1, m2 and m4 in Hz, with those of the harmonics.
    equivalent_range : (..., channels) array
        Damage-equivalent load (DEL), a range at 1 Hz for the Wöhler exponent `exponent`.
    extreme, extreme_below : (..., channels) array
        Expected maximum deviations above and below the mean.
    nonlinearity : (..., channels) array
        Amplitude nonlinearity: the channel's amplitudes are this power of Gaussian amplitudes.
    skewness, kurtosis : (..., channels) array
        Due to slow drift, rotor loads and mooring stiffness, of the random part. The kurtosis is
        the excess over 3.
    standard_error : (..., channels, 5) array
        Sampling error of the `ESTIMATES`; 0 without records. That of the closed-loop simulation is
        NaN unless `Settings.standard_errors` asks for it.
    range_factor : (..., channels) array
        The rainflow DEL over Dirlik's for `moments` and `nonlinearity`. The DEL contains it.
    periodic_moments, periodic_extremes : (..., channels, 4) and (..., channels, 2) arrays
        What the rotor's azimuth adds to `moments`, and to `extreme` and `extreme_below`.
    cross_moments : mapping of str to (..., 4, 2, 2) array
        Real cross-spectral moments of the two components of each resultant.
    vector_factors : mapping of str to (..., 4) array
        Range factors of each resultant in its `fowtio_model.loads.resultants.rainflow_directions`.
    """

    names: tuple[str, ...]
    units: tuple[str, ...]
    duration: float
    mean: np.ndarray
    moments: np.ndarray
    equivalent_range: np.ndarray
    extreme: np.ndarray
    extreme_below: np.ndarray
    nonlinearity: np.ndarray
    skewness: np.ndarray
    kurtosis: np.ndarray
    standard_error: np.ndarray
    range_factor: np.ndarray
    periodic_moments: np.ndarray
    periodic_extremes: np.ndarray
    cross_moments: Mapping[str, np.ndarray] = field(default_factory=dict)
    vector_factors: Mapping[str, np.ndarray] = field(default_factory=dict)

    def __repr__(self) -> str:
        return f"<Statistics of {', '.join(self.names)}>"

    def __iter__(self) -> Iterator[str]:
        return iter(self.names)

    def __getitem__(self, name: str) -> ChannelStatistics:
        k = self.index(name)
        values = {key: column.take(k, axis=-1) for key, column in self.columns().items()}
        return ChannelStatistics.of(self.units[k], values)

    def by_channel(self) -> dict[str, dict]:
        """Return the `unit` and the `columns` of each channel."""
        return {name: vars(self[name]) for name in self.names}

    def columns(self) -> dict[str, np.ndarray]:
        """Return the statistics (..., c) and their standard errors by their names in outputs."""
        values = {key: getattr(self, attribute) for attribute, key in STATISTIC_KEYS.items()}
        values["wohler_exponent"] = np.full(self.mean.shape, self.exponent)
        for k, attribute in enumerate(ESTIMATES):
            values[f"{STATISTIC_KEYS[attribute]}_standard_error"] = self.standard_error[..., k]

        # The minimum of a magnitude is not estimated; `minimum` only holds its bound of 0.
        is_resultant = [name in self.cross_moments for name in self.names]
        for key in ("expected_minimum", "expected_minimum_standard_error"):
            values[key] = np.where(is_resultant, np.nan, values[key])
        return values

    @property
    def std(self) -> np.ndarray:
        """Standard deviations (..., channels)."""
        return np.sqrt(self.moments[..., 0])

    @property
    def rate(self) -> np.ndarray:
        """Rates (..., channels) of upcrossings of the mean [1/s]."""
        return upcrossing_rate(self.moments[..., 0], self.moments[..., 2])

    @property
    def zero_crossing_period(self) -> np.ndarray:
        """Mean upcrossing periods (..., channels) [s], NaN for a channel at rest."""
        return 1 / np.where(self.rate > 0, self.rate, np.nan)

    @property
    def exponent(self) -> np.ndarray:
        """Wöhler exponents (channels,) of the DELs."""
        return wohler_exponents(self.names)

    @property
    def maximum(self) -> np.ndarray:
        """Expected maxima (..., channels)."""
        return self.mean + self.extreme

    @property
    def minimum(self) -> np.ndarray:
        """Expected minima (..., channels)."""
        return self.mean - self.extreme_below

    @property
    def largest(self) -> np.ndarray:
        """Expected maximum or minimum (..., c), whichever is farther from zero, with its sign."""
        return np.where(self.maximum >= -self.minimum, self.maximum, self.minimum)

    def index(self, name: str) -> int:
        """Return the index of a channel; raise KeyError with the known names."""
        return channel_index(name, self.names)

    def take(self, rows: int | list[int]) -> Statistics:
        """Return the statistics of one load case or of several."""
        return replace(
            self,
            cross_moments={name: values[rows] for name, values in self.cross_moments.items()},
            vector_factors={name: values[rows] for name, values in self.vector_factors.items()},
            **{key: getattr(self, key)[rows] for key in _CHANNEL_AXIS},
        )

    def limited(self, lowest: np.ndarray, highest: np.ndarray) -> Statistics:
        """Return statistics whose expected extremes lie within limits (channels,)."""
        return replace(
            self,
            extreme=np.minimum(self.extreme, np.maximum(highest - self.mean, 0.0)),
            extreme_below=np.minimum(self.extreme_below, np.maximum(self.mean - lowest, 0.0)),
        )

    def envelope_with(self, others: Sequence[Statistics]) -> Statistics:
        """Return statistics whose extremes include those of a rotor at other azimuths."""
        # The others may have only some of the channels, which are matched by name.
        same = np.equal.outer(self.names, [name for other in others for name in other.names])
        minimum = np.where(same, np.hstack([other.minimum for other in others]), np.inf).min(1)
        maximum = np.where(same, np.hstack([other.maximum for other in others]), -np.inf).max(1)

        # How far the other extremes lie beyond these, if at all.
        above, below = np.maximum([maximum - self.maximum, self.minimum - minimum], 0.0)
        return replace(
            self,
            extreme=self.extreme + above,
            extreme_below=self.extreme_below + below,
            periodic_extremes=self.periodic_extremes + np.stack([above, below], axis=-1),
        )

    def select(self, names: Sequence[str]) -> Statistics:
        """Return the statistics of some channels, in the given order."""
        index = np.array([self.index(name) for name in names], dtype=int)
        # The two mappings are keyed by resultant; `_CHANNEL_AXIS` lists the array attributes.
        return replace(
            self,
            names=tuple(names),
            units=tuple(self.units[k] for k in index),
            cross_moments={n: values for n, values in self.cross_moments.items() if n in names},
            vector_factors={n: values for n, values in self.vector_factors.items() if n in names},
            **{key: getattr(self, key).take(index, axis) for key, axis in _CHANNEL_AXIS.items()},
        )


class ChannelSpectra(NamedTuple):
    """The PSDs (..., channels, frequencies) of channels, and their linear response to the waves."""

    total: np.ndarray
    of_waves: np.ndarray

    def take(self, index: Any) -> ChannelSpectra:
        """Return the part that an index of NumPy selects."""
        return ChannelSpectra(self.total[index], self.of_waves[index])


def statistics(
    outputs: LinearOutputs,
    response: Response,
    duration: float,
    *,
    rotor: RotorSimulation | None = None,
    static_gains: np.ndarray | None = None,
    rotating: RotatingLoads | None = None,
    rainflow: bool = True,
    known: ChannelSpectra | None = None,
) -> Statistics:
    """Return the statistics of the channels of a response, followed by those of their resultants.

    Parameters
    ----------
    outputs : LinearOutputs
        The channels.
    response : Response
        The response in one load case, or in many with a leading axis.
    duration : float
        Reference period of the extremes [s].
    rotor : RotorSimulation, optional
        Gives the statistics of the rotor channels, the peaks of all others, and standard errors.
    static_gains : (channels, signals) array, optional
        The channels per unit of steady `ROTOR_SIGNALS`. With them and `rotor`, the rainflow DELs
        allow for a generator torque that is not Gaussian.
    rotating : RotatingLoads, optional
        Periodic loads, and the cyclic loads of a single blade.
    rainflow : bool
        Whether DELs are rainflow counts (`fowtio_model.loads.synthesis`). Otherwise they are
        Dirlik's, which takes harmonics as Gaussian.
    known : ChannelSpectra, optional
        The spectra of the outputs `with_projections`, if they are known.
    """
    # Resultants are made from projections of their vectors, which are treated as further channels.
    extended = with_projections(outputs)
    to_extended = projection_matrix(outputs)
    omega = response.excitation.omega
    periodic = rotating.periodic if rotating else None

    # Spectral moments. Unless cycles are counted, they need no spectrum of each channel.
    cyclic_psd = np.zeros((len(to_extended), len(omega)))  # of the cyclic loads of a single blade
    if rotating is not None:
        cyclic_psd = to_extended**2 @ rotating.spectra.mT
    # A varying rotor speed modulates the spectra, which changes extremes and damage.
    speed_factors = rotating.speed_factors if rotating and rotor else None
    if known is None and (rainflow or speed_factors is not None):
        known = channel_spectra(extended, response)
    mixture = spectra = None
    if known is not None and speed_factors is not None:
        of_wind = known.total - known.of_waves
        mixture = SpeedMixture(omega, known.total + cyclic_psd, of_wind, speed_factors)
    if known is None:
        moments = np.maximum(channel_moments(extended, response), 0.0)
        moments = moments + stress_moments(cyclic_psd, omega)
    else:
        spectra = np.maximum(known.total, 0.0) + cyclic_psd
        moments = stress_moments(spectra, omega)
    rainflow_psd = spectra if rainflow else None  # None keeps Dirlik's DELs

    # The random part alone, then with the harmonics, the rainflow count and the seabed friction.
    random = _random_statistics(extended, response, moments, duration, mixture)
    channels, slow = random.select(outputs.names), None
    if rotor is not None and rotor.slow_records is not None:
        slow = SlowChannels.of(outputs, response, rotor)
        channels = _with_peaks(channels, slow.peaks(channels.moments, duration))
    channels = with_periodic(channels, periodic)
    if rainflow_psd is not None:
        channel_psd = rainflow_psd[..., : len(outputs.names), :]
        factor = range_factor(
            channel_psd, omega, channels.exponent, periodic, channels.nonlinearity
        )
        if mixture is not None:  # the damage of a blade is that of its cyclic loads
            bursts = np.where(cyclic_psd.any(axis=-1), 1.0, mixture.damage_factor(random.exponent))
            factor *= bursts[..., : len(outputs.names)]
        if rotor is not None and static_gains is not None:
            factor *= _torque_factor(channels, factor, static_gains, rotor)
        if rotor is not None:  # `_with_rotor` scales Dirlik's DEL to the count of the simulation
            factor[..., np.isin(channels.names, np.delete(ROTOR_CHANNELS, THRUST))] = 1.0
        channels = with_range_factor(channels, factor)
    if response.restoring is not None and response.restoring.clipped_tensions is not None:
        tension_names = response.force_channels[0].names  # the moorings come first
        tensions = reindex(response.restoring.clipped_tensions, tension_names, outputs.names, -2)
        channels = _with_kinks(channels, tensions, rainflow_psd, omega)

    projected = periodic.combined(to_extended) if periodic else None
    resultants = [
        _resultant(name, random, projected, rainflow_psd, omega, mixture, slow)
        for name in resultant_names(outputs)
    ]
    linear = join([channels, *resultants])
    return linear if rotor is None else _with_rotor(linear, rotor)


def _random_statistics(
    outputs: LinearOutputs,
    response: Response,
    moments: np.ndarray,
    duration: float,
    mixture: SpeedMixture | None,
) -> Statistics:
    """Return the statistics of the random part of channels, without their periodic loads.

    The spectral moments (..., channels, 4) are given. The kurtosis includes that of the
    `mixture` of rotor speeds.
    """
    m0, _, m2, m4 = np.moveaxis(moments, -1, 0)
    skewness, kurtosis = channel_shape(outputs, response, m0)
    if mixture is not None:
        kurtosis = kurtosis + mixture.equivalent_kurtosis()
    # The response to a regular wave has one amplitude, not Rayleigh's distribution of them.
    harmonic = response.excitation.regular & (m2**2 > _ONE_FREQUENCY * m0 * m4)
    nonlinearity = np.where(harmonic, CONSTANT_AMPLITUDE, channel_nonlinearity(outputs, response))
    return moment_statistics(
        outputs.names,
        outputs.units,
        channel_mean(outputs, response),
        moments,
        duration,
        nonlinearity=nonlinearity,
        shape=(skewness * ~harmonic, kurtosis * ~harmonic),  # zero for a harmonic response
    )


def _with_peaks(random: Statistics, peaks: RecordPeaks) -> Statistics:
    """Return the statistics of random parts with the effect of an operating rotor."""
    return replace(
        random,
        extreme=random.extreme * peaks.above,
        extreme_below=random.extreme_below * peaks.below,
        skewness=random.skewness + peaks.skewness,
        kurtosis=random.kurtosis + peaks.kurtosis,
    )


def channel_spectra(outputs: LinearOutputs, response: Response) -> ChannelSpectra:
    """Return the spectra of channels, with few load cases in memory at a time."""

    def of_part(part: Response) -> np.ndarray:
        channels = channel_response(outputs, part)
        waves, wind = spectra_by_cause(channels, part)
        return np.array([waves + wind, np.maximum(waves - channels.incoherent, 0.0)])

    input_count = response.motion.shape[-2]
    chunk = math.ceil(_CHUNK / input_count)
    parts = [response]
    if response.motion.ndim > 3 and outputs.mean.ndim == 1:  # many load cases of one design
        parts = [response.take(slice(k, k + chunk)) for k in range(0, len(response.motion), chunk)]
    return ChannelSpectra(*np.concatenate(list(map(of_part, parts)), axis=1).mT)


def with_periodic(random: Statistics, periodic: Harmonics | None) -> Statistics:
    """Add the rotor's periodic loads (1P, 3P, ...) to the moments, extremes and Dirlik's DEL."""
    if periodic is None:
        return random
    deviations = np.stack([random.extreme, random.extreme_below], axis=-1)
    added = added_extremes(periodic, deviations, random.rate, random.duration)
    moments = random.moments + periodic.moments
    ranges = range_distribution(moments, nonlinearity=random.nonlinearity)
    return replace(
        random,
        moments=moments,
        equivalent_range=damage_equivalent_load(ranges, random.exponent),
        extreme=random.extreme + added[..., 0],
        extreme_below=random.extreme_below + added[..., 1],
        periodic_moments=np.full(moments.shape, periodic.moments),
        periodic_extremes=added,
    )


def with_range_factor(dirlik: Statistics, factor: np.ndarray) -> Statistics:
    """Return statistics whose DELs are Dirlik's times a `range_factor` (..., channels)."""
    return replace(dirlik, equivalent_range=dirlik.equivalent_range * factor, range_factor=factor)


def _with_kinks(
    linear: Statistics, tensions: np.ndarray, spectra: np.ndarray | None, omega: np.ndarray
) -> Statistics:
    """Correct the statistics of tensions that seabed friction reduces to zero at times.

    `tensions` (..., channels, levels) is the true tension where the linearised one lies `LEVELS`
    standard deviations from its mean; it is zero for unaffected channels. The extremes are mapped
    through this table. The DELs change only if PSDs (..., channels, frequencies) are given.
    """
    std = linear.std
    above, below = linear.extreme.copy(), linear.extreme_below.copy()
    factor = np.ones(std.shape)
    # k is an index tuple: the load case, if there are several, and then the channel.
    for k in map(tuple, np.argwhere(tensions.any(axis=-1) & (std > 0))):
        lowest, highest = np.interp([-below[k], above[k]], LEVELS * std[k], tensions[k])
        above[k] = max(highest - linear.mean[k], 0.0)
        below[k] = linear.mean[k] - lowest
        if spectra is not None:
            factor[k] = kink_range_factor(
                tensions[k],
                spectra[k],
                omega,
                rate=linear.rate[k],
                shape=(linear.skewness[k], linear.kurtosis[k]),
                exponent=int(linear.exponent[k[-1]]),
            )
    return replace(
        linear,
        equivalent_range=linear.equivalent_range * factor,
        range_factor=linear.range_factor * factor,
        extreme=above,
        extreme_below=below,
    )


def moment_statistics(
    names: Sequence[str],
    units: Sequence[str],
    mean: ArrayLike,
    moments: np.ndarray,
    duration: float,
    *,
    nonlinearity: ArrayLike = 1.0,
    shape: tuple[ArrayLike, ArrayLike] = (0.0, 0.0),
) -> Statistics:
    """Return the statistics of channels with given spectral moments, by default Gaussian ones.

    The arguments are the attributes of `Statistics`; `shape` holds skewness and kurtosis.
    `fowtio_model.loads.fatigue.stress_moments` gives the moments of a PSD.
    """
    std = np.sqrt(moments[..., 0])
    rate = upcrossing_rate(moments[..., 0], moments[..., 2])
    mean, nonlinearity, skewness, kurtosis = (
        np.full(std.shape, a) for a in (mean, nonlinearity, *shape)
    )
    above, below = expected_deviations(std, rate, duration, nonlinearity, (skewness, kurtosis))
    ranges = range_distribution(moments, nonlinearity=nonlinearity)
    return Statistics(
        names=tuple(names),
        units=tuple(units),
        duration=duration,
        mean=mean,
        moments=moments,
        equivalent_range=damage_equivalent_load(ranges, wohler_exponents(names)),
        extreme=above,
        extreme_below=below,
        nonlinearity=nonlinearity,
        skewness=skewness,
        kurtosis=kurtosis,
        standard_error=np.zeros((*std.shape, len(ESTIMATES))),
        range_factor=np.ones(std.shape),
        periodic_moments=np.zeros(moments.shape),
        periodic_extremes=np.zeros((*std.shape, 2)),
    )


def stack(cases: Sequence[Statistics]) -> Statistics:
    """Stack the statistics of single load cases along a new axis; NaN where one lacks a channel."""
    # The load case with the most channels determines their order.
    units: dict[str, str] = {}
    for case in sorted(cases, key=lambda case: -len(case.names)):
        units.update(zip(case.names, case.units, strict=True))
    names = tuple(units)

    # Each array attribute starts as NaN, and every load case fills in the channels that it has.
    arrays = {
        key: np.full((len(cases), len(names), *getattr(cases[0], key).shape[1:]), np.nan)
        for key in _CHANNEL_AXIS
    }
    for k, case in enumerate(cases):
        columns = np.array([names.index(name) for name in case.names], dtype=int)
        for key, values in arrays.items():
            values[k, columns] = getattr(case, key)
    return Statistics(
        names=names,
        units=tuple(units.values()),
        duration=cases[0].duration,
        cross_moments={
            name: np.array([case.cross_moments[name] for case in cases])
            for name in cases[0].cross_moments
        },
        vector_factors={
            name: np.array([case.vector_factors[name] for case in cases])
            for name in cases[0].vector_factors
        },
        **arrays,
    )


def join(parts: Sequence[Statistics]) -> Statistics:
    """Return the statistics of different channels in the same load cases as one."""
    return Statistics(
        names=tuple(name for part in parts for name in part.names),
        units=tuple(unit for part in parts for unit in part.units),
        duration=parts[0].duration,
        cross_moments={n: values for part in parts for n, values in part.cross_moments.items()},
        vector_factors={n: values for part in parts for n, values in part.vector_factors.items()},
        **{
            key: np.concatenate([getattr(part, key) for part in parts], axis=axis)
            for key, axis in _CHANNEL_AXIS.items()
        },
    )


def _with_rotor(linear: Statistics, rotor: RotorSimulation) -> Statistics:
    """Add the standard errors, and give the rotor channels the statistics of the simulation.

    The simulation is for one reference sea. Its ratios to the linear statistics of that sea
    multiply the `linear` statistics. The thrust keeps its spectral DEL, and the part of its
    variance that is too fast for the time step of the simulation.
    """
    unknown = np.full(len(ESTIMATES), np.nan)
    errors = [rotor.standard_error.get(name, unknown) for name in linear.names]
    linear = replace(linear, standard_error=linear.standard_error + errors)
    signals = linear.select(ROTOR_CHANNELS)

    # What the linear model gives in the reference sea. Infinity makes a constant signal's ratios 0.
    linear_std = np.sqrt(stress_moments(rotor.linear_spectra, rotor.omega)[:, 0])
    reference_std = np.where(linear_std > 0, linear_std, np.inf)

    # `rotor.signals` are the simulated statistics. Their extremes above and below the mean are
    # scaled by the linear σ of this load case over that of the reference sea.
    above, below = rotor.signals.deviations(linear.duration, signals.std / reference_std)

    # The ratios of simulated to linear values; for the thrust, in the band of the simulation.
    std_ratio = rotor.signals.std / reference_std
    std_ratio[THRUST] = _thrust_std_ratio(rotor)
    del_ratio = _counted_over_dirlik(rotor)
    del_ratio[THRUST] = std_ratio[THRUST]

    simulated = replace(
        signals,
        mean=np.full(signals.mean.shape, rotor.signals.mean),
        moments=signals.moments * std_ratio[:, None] ** 2,
        equivalent_range=signals.equivalent_range * del_ratio,
        extreme=above,
        extreme_below=below,
    )
    others = linear.select([name for name in linear.names if name not in ROTOR_CHANNELS])
    return join([others, simulated]).select(linear.names)


def _counted_over_dirlik(rotor: RotorSimulation) -> np.ndarray:
    """Return the simulated DELs (signals,) over Dirlik's linear ones; 0 for a constant signal."""
    moments = stress_moments(rotor.linear_spectra, rotor.omega)
    dirlik = damage_equivalent_load(range_distribution(moments), rotor.exponent)
    counted = rotor.signals.equivalent_range(rotor.damage, rotor.exponent)
    return counted / np.where(dirlik > 0, dirlik, np.inf)


def _torque_factor(
    dirlik: Statistics, gaussian_factor: np.ndarray, gains: np.ndarray, rotor: RotorSimulation
) -> np.ndarray:
    """Return the factors (..., channels) on Gaussian DELs for the generator torque in the channels.

    The torque saturates, so it is far from Gaussian, and it is the only counted signal that is a
    load. It varies slowly, so the channels contain it with their static `gains` (channels,
    signals). `gaussian_factor` is the `range_factor` of the channels, the torque among them.
    """
    signal = ROTOR_SIGNALS.index("generator_torque")
    torque = [dirlik.index(ROTOR_CHANNELS[signal])]
    gaussian = dirlik.equivalent_range * gaussian_factor
    counted_torque = dirlik.equivalent_range[..., torque] * _counted_over_dirlik(rotor)[signal]
    factor = part_range_factor(gaussian, gains[:, signal], gaussian[..., torque], counted_torque)
    return np.where(dirlik.exponent == rotor.exponent, factor, 1.0)  # blades have another exponent


def _thrust_std_ratio(rotor: RotorSimulation) -> float:
    """Return the simulated over the linear σ of the thrust, or 0 if the linear thrust is constant.

    The linear σ includes only the frequencies that the time step of the simulation resolves.
    """
    is_resolved = rotor.omega <= (rotor.response.nyquist or np.inf)
    resolved_psd = rotor.linear_spectra[THRUST] * is_resolved
    resolved_std = np.sqrt(resolved_psd @ integration_weights(rotor.omega))
    return rotor.signals.std[THRUST] / (resolved_std or np.inf)


def _resultant(
    name: str,
    channels: Statistics,
    periodic: Harmonics | None,
    spectra: np.ndarray | None,
    omega: np.ndarray,
    mixture: SpeedMixture | None,
    slow: SlowChannels | None,
) -> Statistics:
    """Return the statistics (..., 1) of the magnitude of a load with x and y components.

    The load is projected on directions 2° apart, x cos θ + y sin θ. Each projection is treated as
    a channel, and the worst one stands for the magnitude. `channels` already holds five "sampled"
    projections of the load `name`: x, y, and those at 45°, 120° and 150°. Five determine all
    others, because the highest cumulant, the fourth, is a polynomial in cos θ and sin θ with five
    coefficients.

    The harmonics `periodic` and the PSDs (..., channels, frequencies) belong to `channels`. Without
    PSDs, the DEL is Dirlik's instead of that of a rainflow count.
    """
    sampled = channels.select(projection_names(name))
    index = [channels.index(projection) for projection in sampled.names]

    # `cross` (..., 4, 2, 2) holds the moments m0, m1, m2, m4 of the cross spectra of x and y.
    # In `by_direction`, the directions take the place of the channels.
    cross = projection_cross_moments(sampled.moments)
    moments = directional_moments(cross)
    strongest = sampled.std.argmax(axis=-1, keepdims=True)
    nonlinearity = np.take_along_axis(sampled.nonlinearity, strongest, axis=-1)
    by_direction = moment_statistics(
        [name],
        sampled.units[:1],
        directional_cumulants(sampled.mean, order=1),
        moments,
        channels.duration,
        nonlinearity=nonlinearity,
        shape=_directional_shape(sampled, variance=moments[..., 0]),
    )

    if slow is not None:
        by_direction = _with_directional_peaks(by_direction, slow.selected(components(name)))

    # The rotor's periodic loads add to the moments and the extremes in every direction.
    periodic_xy = None
    if periodic is not None:
        projections = periodic.combined(np.eye(len(channels.names))[index])  # selects the five
        cross = cross + projection_cross_moments(projections.moments)
        periodic_xy = projections.combined(np.eye(2, len(index)))  # selects x and y
        by_direction = with_periodic(by_direction, periodic_xy.combined(searched_directions()))

    # The range factor is the rainflow DEL over Dirlik's. Cycles are counted in a few directions
    # only, and the factor is interpolated between them.
    factors = np.ones((*cross.shape[:-3], COUNTED_DIRECTIONS))
    if spectra is not None:
        directions = rainflow_directions(cross)
        counted = directional_spectra(directions, spectra[..., index, :])
        factors = range_factor(
            counted,
            omega,
            by_direction.exponent,
            periodic_xy.combined(directions) if periodic_xy else None,
            nonlinearity,
        )
        if mixture is not None:
            of_wind = directional_spectra(directions, mixture.of_wind[..., index, :])
            projected = replace(mixture, spectra=counted, of_wind=of_wind)
            factors *= projected.damage_factor(by_direction.exponent)
        by_direction = with_range_factor(
            by_direction, directional_factors(searched_directions(), cross, factors)
        )

    return replace(
        _in_worst_directions(by_direction, mean_xy=sampled.mean[..., :2]),
        nonlinearity=nonlinearity,
        standard_error=sampled.standard_error.max(axis=-2, keepdims=True),
        cross_moments={name: cross},
        vector_factors={name: factors},
    )


def _with_directional_peaks(by_direction: Statistics, slow_xy: SlowChannels) -> Statistics:
    """Give all directions of a vector the effect of the rotor's records in the worst of them."""
    directions = searched_directions()
    worst = np.abs(by_direction.largest).argmax(axis=-1, keepdims=True)
    moments = np.take_along_axis(by_direction.moments, worst[..., None], axis=-2)
    along = slow_xy.combined(directions[worst]).peaks(moments, by_direction.duration)
    against = RecordPeaks(along.below, along.above, -along.skewness, along.kurtosis)
    is_along = (directions[worst] * directions).sum(axis=-1) >= 0
    pairs = zip(along, against, strict=True)
    return _with_peaks(by_direction, RecordPeaks(*(np.where(is_along, *pair) for pair in pairs)))


def _directional_shape(sampled: Statistics, variance: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the skewness and excess kurtosis (..., directions) of the projections of a vector.

    They follow from five `sampled` projections by way of the cumulants, which are polynomials in
    the cosine and sine of the direction. Both are 0 where the `variance` (..., directions) is 0.
    """
    std = np.where(variance > 0, np.sqrt(variance), np.inf)
    third = directional_cumulants(sampled.skewness * sampled.std**3, order=3)
    fourth = directional_cumulants(sampled.kurtosis * sampled.std**4, order=4)
    return third / std**3, fourth / std**4


def _in_worst_directions(by_direction: Statistics, mean_xy: np.ndarray) -> Statistics:
    """Reduce the statistics (..., directions) of a vector's projections to its magnitude (..., 1).

    Moments and shape are those of the principal direction, which has the largest σ. The DEL and the
    extreme each have their own worst direction. `mean_xy` (..., 2) is the mean vector. The caller
    must set the nonlinearity and the standard error.
    """
    principal = by_direction.std.argmax(axis=-1, keepdims=True)
    mean = np.linalg.norm(mean_xy, axis=-1, keepdims=True)
    maximum = np.abs(by_direction.largest).max(axis=-1, keepdims=True)

    def principal_value(values: np.ndarray) -> np.ndarray:
        return np.take_along_axis(values, principal, axis=-1)

    def principal_row(rows: np.ndarray) -> np.ndarray:
        return np.take_along_axis(rows, principal[..., None], axis=-2)

    return replace(
        by_direction,
        mean=mean,
        moments=principal_row(by_direction.moments),
        periodic_moments=principal_row(by_direction.periodic_moments),
        periodic_extremes=principal_row(by_direction.periodic_extremes),
        range_factor=principal_value(by_direction.range_factor),
        skewness=principal_value(by_direction.skewness),
        kurtosis=principal_value(by_direction.kurtosis),
        equivalent_range=by_direction.equivalent_range.max(axis=-1, keepdims=True),
        extreme=maximum - mean,
        extreme_below=mean,  # the distance to the minimum of a magnitude, which is 0
    )
