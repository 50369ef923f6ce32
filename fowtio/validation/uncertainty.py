"""The sampling uncertainty of the errors against records.

Each of three estimates is too small in some cases, so the largest counts:

- The model's spectrum gives the scatter of a Gaussian process, even if the record is short.
- Blocks of the records show the scatter of any process, but only of the events that they contain.
- The model's own simulations of the rotor include the rare events in which the controller leaves a
  limit, which a record may lack altogether.

All widths are those of `SamplingError`. Theory: docs/how-to/validate.md#error-measures
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

import numpy as np
import scipy

from fowtio.analysis.results import CaseSolution
from fowtio.validation.criteria import SMALL_MEAN
from fowtio.validation.reference.records import Records
from fowtio.validation.reference.rotor_wind import FIELD
from fowtio.validation.replay.responses import Replay
from fowtio.validation.replay.transfer import uniform_spectra
from fowtio_model.catalogue import Location, located_at
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.loads.channels import ROTOR_CHANNELS
from fowtio_model.loads.fatigue import wohler_exponents
from fowtio_model.loads.statistics import ESTIMATES, Statistics
from fowtio_model.rainflow import rainflow_del
from fowtio_model.timeseries.errors import deviation_interval, seen_by_record
from fowtio_model.timeseries.sampling import NORMAL_WIDTH, half_width, log_standard_error, ratio

BLOCKS = 8  # of each record; more would be shorter than the slow motions in ten minutes
# Even the replay of the model's own record misses about this share of the wind's variance. It
# matters for a channel that leaves its limit in a single lull, of which blocks tell nothing.
_WIND_MISMATCH = 0.01
_AT_LIMIT = 0.5  # interquartile range over σ, which is 1.35 for a Gaussian channel
RINGING = 0.02  # excess of σ or DEL from which the start of a record is replayed and reported


class _Blocks(NamedTuple):
    """What the blocks of some records add to variance and fatigue damage, (blocks, channels)."""

    squares: np.ndarray
    damage: np.ndarray


def _blocks(series: Sequence[np.ndarray], exponent: np.ndarray) -> _Blocks:
    """Divide records (samples, channels) into blocks; `exponent` has their Wöhler exponents."""
    parts = [part for y in series for part in np.array_split(y - y.mean(axis=0), BLOCKS)]
    return _Blocks(
        squares=np.array([np.sum(part**2, axis=0) for part in parts]),
        damage=np.array([len(p) * rainflow_del([p], 1.0, exponent) ** exponent for p in parts]),
    )


def _block_widths(
    records: Records, replayed: Sequence[np.ndarray] = ()
) -> tuple[np.ndarray, np.ndarray]:
    """Return the widths (channels,) of σ and DEL in records, or of their ratios to a replay."""
    exponent = wohler_exponents(records.names)
    squares, damage = _blocks(records.cut_channels, exponent)
    paired_squares, paired_damage = _blocks(replayed, exponent) if replayed else (None, None)
    return (
        NORMAL_WIDTH * log_standard_error(squares, paired_squares) / 2,
        NORMAL_WIDTH * log_standard_error(damage, paired_damage) / exponent,
    )


def _mean_width(series: Sequence[np.ndarray]) -> np.ndarray:
    """Return the width (channels,) of the mean of records (samples, channels), in their units."""
    means = [[block.mean(axis=0) for block in np.array_split(y, BLOCKS)] for y in series]
    return half_width(np.array(means))


def rotor_widths(
    prediction: CaseSolution, names: tuple[str, ...], duration: float
) -> tuple[np.ndarray, np.ndarray]:
    """Return the widths (channels,) of mean and σ that the simulations of the rotor show.

    That of the mean has the unit of its channel, and that of σ is relative. They apply to records
    with this total `duration` [s], and are zero for channels that are not simulated.
    """
    if prediction.rotor_simulation is None:
        return np.zeros(len(names)), np.zeros(len(names))
    signals = prediction.rotor_simulation.signals
    of_mean, of_variance = (
        NORMAL_WIDTH * prediction.rotor_simulation.scatter * np.sqrt(signals.length / duration)
    )
    of_std = ratio(of_variance, 2 * signals.std**2)
    return reindex(of_mean, ROTOR_CHANNELS, names), reindex(of_std, ROTOR_CHANNELS, names)


def sampling_figures(prediction: CaseSolution, records: Records) -> dict[str, np.ndarray]:
    """Return the errors due to finite records and time steps, by field of `ChannelComparison`.

    All are fractions of the shape (channels,). The three intervals are those of σ, the DEL and the
    mean. `record_bias` is the excess of the true σ over that in a record of finite length, and
    `step_bias` the excess of the true peaks over the sampled ones.
    """
    statistics = prediction.statistics.select(records.names)
    series = records.cut_channels

    # A record misses the response that is slow compared with its length, which moves its mean.
    spacing = 0.25 / records.duration  # Hz
    hertz = np.arange(1, prediction.omega[-1] / (2 * np.pi * spacing)) * spacing
    predicted = uniform_spectra(prediction, records.names, hertz)
    resolved = predicted * seen_by_record(hertz, records.duration)[:, None]
    slow_std = np.sqrt((predicted - resolved).sum(axis=0) * spacing / len(series))
    # The DEL is nearly proportional to σ of this spectrum (Larsen and Lutes 1991).
    del_spectra = resolved * hertz[:, None] ** (2 / statistics.exponent)
    gaussian_std, gaussian_del = (
        np.nan_to_num(deviation_interval(spectra, spacing, records.total_duration))
        for spectra in (resolved, del_spectra)
    )

    block_std, block_del = _block_widths(records)
    rotor_mean, rotor_std = rotor_widths(prediction, records.names, records.total_duration)
    of_mean = np.max([NORMAL_WIDTH * slow_std, _mean_width(series), rotor_mean], axis=0)
    of_std = np.max([gaussian_std, block_std, rotor_std], axis=0)
    of_del = np.max([gaussian_del, block_del, rotor_std], axis=0)

    # A prediction with a simulated rotor has an independent sampling error of its own.
    of_model = dict(zip(ESTIMATES, NORMAL_WIDTH * statistics.standard_error.T, strict=True))
    model_del = ratio(of_model["equivalent_range"], statistics.equivalent_range)
    return {
        "interval": np.hypot(of_std, ratio(of_model["std"], statistics.std)),
        "equivalent_interval": np.hypot(of_del, model_del),
        # In the same waves, an event that only the records have is a difference and no chance.
        "equivalent_interval_in_records": gaussian_del,
        "mean_interval": np.hypot(of_mean, of_model["mean"]) / _mean_scale(records),
        "record_bias": np.sqrt(ratio(predicted.sum(axis=0), resolved.sum(axis=0))).clip(1) - 1,
        "step_bias": _step_bias(statistics, records.step),
    }


def ringing_figures(records: Records, ringing: Sequence[np.ndarray]) -> dict[str, np.ndarray]:
    """Return by how much the `ringing` of whole records may raise their σ and DEL (channels,).

    The keys are fields of `ChannelComparison`. The variance of the ringing is taken as known within
    a factor of two, so a record that has half of its variance from it gives only an upper bound.
    """
    exponent = wohler_exponents(records.names)

    def std_and_del(series: Sequence[np.ndarray]) -> np.ndarray:
        std = np.sqrt(np.mean([y.var(axis=0) for y in series], axis=0))
        return np.array([std, rainflow_del(series, records.step, exponent)])

    share = ratio(std_and_del(records.cut(ringing)), std_and_del(records.cut_channels)) ** 2
    of_std, of_del = (1 - 2 * share).clip(1e-24) ** -0.5 - 1
    return {"ringing_excess": of_std, "equivalent_ringing_excess": of_del}


def _rests_at_limit(records: Records, series: Sequence[np.ndarray]) -> np.ndarray:
    """Return which channels the controller holds nearly constant, apart from a few events."""
    pooled = np.concatenate(series)
    is_intermittent = scipy.stats.iqr(pooled, axis=0) <= _AT_LIMIT * pooled.std(axis=0)
    return is_intermittent & np.isin(records.names, located_at(records.names, Location.DRIVETRAIN))


def replay_figures(
    records: Records, replay: Replay, unpaired: Mapping[str, np.ndarray]
) -> dict[str, np.ndarray]:
    """Return the widths of the errors of a simulated replay, by field of `ChannelComparison`.

    `unpaired` holds the `sampling_figures` of the records.
    """
    # A fraction r of the variance is independent in replay and records, so their correlation is
    # ρ = 1 - r. Their ratio then scatters √(2 (1 - ρ²)) times as much as a record, or somewhat
    # less if the replay has an antithetic draw.
    assert replay.random_fraction is not None
    in_wind = bool(replay.rotor_wind_source)
    random = np.maximum(replay.random_fraction, _WIND_MISMATCH if in_wind else 0.0)
    # An inferred wind does not give the depth of the lulls or gusts in which a channel leaves its
    # limit. Replay and record are then like two independent samples.
    rests = _rests_at_limit(records, records.cut_channels) | _rests_at_limit(records, replay.series)
    follows_unknown_wind = rests & (in_wind and replay.rotor_wind_source != FIELD)
    random = np.where(follows_unknown_wind, 1.0, random)
    narrowing = np.sqrt(2 * random * (2 - random))
    block_std, block_del = _block_widths(records, replay.series)
    differences = list(map(np.subtract, replay.series, records.cut_channels, strict=True))
    return {
        "cross_wind_share": replay.cross_wind_share + np.zeros(len(records.names)),
        "rests_at_limit": follows_unknown_wind,
        "interval_in_records": np.maximum(narrowing * unpaired["interval"], block_std),
        "equivalent_interval_in_records": np.maximum(
            narrowing * unpaired["equivalent_interval"], block_del
        ),
        "mean_interval_in_records": np.maximum(
            np.sqrt(random) * unpaired["mean_interval"],
            _mean_width(differences) / _mean_scale(records),
        ),
    }


def _mean_scale(records: Records) -> np.ndarray:
    """Return the size (channels,) of the mean of records above their datum, to scale its error.

    A mean near zero is no usable scale, so a fraction of σ is the lower limit.
    """
    pooled = np.concatenate(records.cut_channels)  # (samples, channels)
    mean = pooled.mean(axis=0) - records.datum
    return np.maximum(np.abs(mean), SMALL_MEAN * pooled.std(axis=0))


def _step_bias(statistics: Statistics, step: float) -> np.ndarray:
    """Return the relative excess (channels,) of the true peaks over those sampled at a step [s].

    On average, samples reach sinc(f Δt) of the peak of a sine. Here f is (m4 / m0)^¼.
    """
    m0, _, _, m4 = statistics.moments.T
    cycles_per_step = np.sqrt(np.sqrt(ratio(m4, m0))) * step
    return 1 / np.sinc(cycles_per_step.clip(0, 0.5)) - 1
