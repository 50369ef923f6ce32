"""Errors of the model against records, their sampling uncertainty, and the resulting checks."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

import numpy as np

from fowtio.alerts import FAIL, INCONCLUSIVE
from fowtio.analysis.results import LoadCaseResult
from fowtio.formats.series.record import MEAN_REMOVED, NEVER_ZEROED
from fowtio.study.references import Reference
from fowtio.validation.criteria import (
    PREDICTION,
    RAO,
    REPLAY,
    SMALL_MEAN,
    WIDEST,
    Check,
    mean_error,
    negligible,
    small_difference,
)
from fowtio.validation.reference.records import Records
from fowtio.validation.reference.sample_statistics import SampleStatistics
from fowtio.validation.replay.transfer import uniform_spectra
from fowtio.validation.results import (
    REGULAR,
    SPECTRA,
    TABLE,
    WAVES,
    ChannelComparison,
    ChannelErrors,
)
from model.loads.statistics import ESTIMATES, Statistics
from model.timeseries.errors import deviation_interval, seen_by_record
from model.timeseries.sampling import half_width, ratio

BATCHES = 6  # of a record, for the interval of its mean
TOO_SHORT = "the records are too short for this quantity"


def channel_errors(
    model: Statistics | SampleStatistics, reference: SampleStatistics, datum: np.ndarray
) -> list[ChannelErrors]:
    """Compare the statistics of the model with those of the reference, channel by channel.

    `datum` (channels,) is subtracted from means, maxima and minima. Errors are fractions.
    """

    def largest_excursion(side: Statistics | SampleStatistics, k: int) -> float:
        return float(np.maximum(side.maximum[k] - side.mean[k], side.mean[k] - side.minimum[k]))

    with np.errstate(divide="ignore", invalid="ignore"):  # a constant channel has σ = 0
        mean_errors = mean_error(model.mean - datum, reference.mean - datum, reference.std)
        std_errors = model.std / reference.std - 1
        del_errors = model.equivalent_range / reference.equivalent_range - 1
    return [
        ChannelErrors(
            mean=float(model.mean[k] - zero),
            mean_reference=float(reference.mean[k] - zero),
            mean_error=float(mean_errors[k]),
            std=float(model.std[k]),
            std_reference=float(reference.std[k]),
            std_error=float(std_errors[k]),
            equivalent=float(model.equivalent_range[k]),
            equivalent_reference=float(reference.equivalent_range[k]),
            equivalent_error=float(del_errors[k]),
            maximum=float(model.maximum[k] - zero),
            maximum_reference=float(reference.maximum[k] - zero),
            minimum=float(model.minimum[k] - zero),
            minimum_reference=float(reference.minimum[k] - zero),
            extreme=largest_excursion(model, k),
            extreme_reference=largest_excursion(reference, k),
        )
        for k, zero in enumerate(datum)
    ]


def sampling_figures(prediction: LoadCaseResult, records: Records) -> dict[str, np.ndarray]:
    """Return the errors due to finite records and time steps, by field of `ChannelComparison`.

    All are fractions of the shape (channels,), and intervals are half widths at the 95 % level.
    The DEL is nearly proportional to σ of the spectrum weighted by f^(2/m) (Larsen and Lutes 1991,
    single-moment method), and has the same relative interval.

    The three intervals are those of σ, the DEL and the mean. `record_bias` is the excess of the
    true σ over that in a record of finite length, and `step_bias` the excess of the true peaks over
    the sampled ones.
    """
    statistics = prediction.statistics.select(records.names)
    series = records.cut_channels
    total_duration = sum(map(len, series)) * records.step

    # A record misses the response that is slow compared with its length.
    spacing = 0.25 / records.duration  # Hz
    hertz = np.arange(1, prediction.omega[-1] / (2 * np.pi * spacing)) * spacing
    predicted = uniform_spectra(prediction, records.names, hertz)
    resolved = predicted * seen_by_record(hertz, records.duration)[:, None]
    del_spectra = resolved * hertz[:, None] ** (2 / statistics.exponent)

    # A prediction with a simulated rotor has an independent sampling error of its own.
    model_intervals = dict(zip(ESTIMATES, 1.96 * statistics.standard_error.T, strict=True))

    def interval(spectrum: np.ndarray, name: str) -> np.ndarray:
        """Combine the relative intervals of records and model for the statistic `name`."""
        recorded = np.nan_to_num(deviation_interval(spectrum, spacing, total_duration))
        return np.hypot(recorded, ratio(model_intervals[name], getattr(statistics, name)))

    slow_variance = (predicted - resolved).sum(axis=0) * spacing / len(series)
    mean_interval = np.hypot(_mean_interval(series, slow_variance), model_intervals["mean"])
    return {
        "interval": interval(resolved, "std"),
        "equivalent_interval": interval(del_spectra, "equivalent_range"),
        "mean_interval": mean_interval / _mean_scale(series, records.datum),
        "record_bias": np.sqrt(ratio(predicted.sum(axis=0), resolved.sum(axis=0))).clip(1) - 1,
        "step_bias": _step_bias(statistics, records.step),
    }


def _mean_interval(series: Sequence[np.ndarray], slow_variance: np.ndarray) -> np.ndarray:
    """Return the 95 % half width (channels,) of the mean of records, each (samples, channels).

    It follows from the scatter of the means of consecutive parts (batches). In a short record these
    are not independent, so it is at least that of `slow_variance`: the variance of the mean due to
    the response that is too slow for the records.
    """
    batch_means = np.array([[b.mean(axis=0) for b in np.array_split(y, BATCHES)] for y in series])
    return np.maximum(half_width(batch_means), 1.96 * np.sqrt(slow_variance))


def _mean_scale(series: Sequence[np.ndarray], datum: np.ndarray) -> np.ndarray:
    """Return the size (channels,) of the mean of records above their datum, to scale its error.

    A mean near zero is no usable scale, so a fraction of σ is the lower limit.
    """
    pooled = np.concatenate(series)  # (samples, channels)
    mean = pooled.mean(axis=0) - datum
    return np.maximum(np.abs(mean), SMALL_MEAN * pooled.std(axis=0))


def _step_bias(statistics: Statistics, step: float) -> np.ndarray:
    """Return the relative excess (channels,) of the true peaks over those sampled at a step [s].

    On average, samples reach sinc(f Δt) of the peak of a sine. Here f is (m4 / m0)^¼.
    """
    m0, _, _, m4 = statistics.moments.T
    cycles_per_step = np.sqrt(np.sqrt(ratio(m4, m0))) * step
    return 1 / np.sinc(cycles_per_step.clip(0, 0.5)) - 1


def negligible_quantities(
    prediction: LoadCaseResult, reference: Reference, errors: Mapping[str, ChannelErrors]
) -> tuple[set[tuple[str, str]], dict[str, float]]:
    """Return the negligible (channel, quantity) pairs, and negligible mean differences by channel.

    If table TOLERANCES names a channel exactly, its σ is never negligible and every difference
    matters.
    """
    statistics = prediction.statistics
    hub_height = prediction.model.structure.hub_height
    mean = dict.fromkeys(statistics.names, 0.0)
    std = dict(zip(statistics.names, statistics.std, strict=True))
    # A compared channel counts with the larger magnitude of model and reference.
    for name, e in errors.items():
        mean[name] = np.nanmax(np.abs([e.mean, e.mean_reference, 0.0]))
        std[name] = np.nanmax([e.std, e.std_reference, 0.0])

    small = negligible(mean, std, hub_height)
    differences = {name: small_difference(name, mean, std, hub_height) for name in errors}
    for name in errors:
        if name.lower() in (t.channel.lower() for t in reference.tolerances):
            small.discard((name, "std"))
            differences[name] = 0.0
    return small, differences


def with_checks(
    channel: ChannelComparison,
    kind: str,
    reference: Reference,
    small: set[tuple[str, str]],
    difference: float,
) -> ChannelComparison:
    """Return a compared channel with a check of each of its errors against the tolerance.

    `kind` is that of the `Validation`. `small` holds the negligible (channel, quantity) pairs, and
    `difference` is the largest negligible difference of the means; see `negligible_quantities`.
    """
    has_mean = reference.zero != MEAN_REMOVED or channel.name in NEVER_ZEROED
    # Each stage lists (quantity, error, uncertainty). The prediction uses the load case alone, and
    # the replay the recorded waves and wind.
    stages: dict[str, Iterable[tuple[str, float, float]]] = {}
    if kind in (WAVES, REGULAR, TABLE):
        stages[RAO] = [("rao", channel.rao_error, channel.rao_uncertainty)]
    stages[PREDICTION] = _predicted(channel)
    if kind in (WAVES, SPECTRA):
        stages[REPLAY] = _replayed(channel)

    def judged(stage: str, quantity: str, error: float, uncertainty: float) -> Check:
        """Return the check of an error, allowing for short records and negligible differences."""
        check = Check(
            stage=stage,
            channel=channel.name,
            quantity=quantity,
            error=error,
            tolerance=channel.tolerance.allowed(quantity),
            uncertainty=float(np.nan_to_num(uncertainty)),
            negligible=(channel.name, "mean" if quantity == "mean" else "std") in small,
        )
        if check.uncertainty > max(WIDEST, check.tolerance or 0.0):
            # So wide an uncertainty allows no pass, but a clear failure remains one.
            check = _obstructed(check, TOO_SHORT)
        if quantity == "mean" and check.verdict in (FAIL, INCONCLUSIVE):
            means = getattr(channel, stage)  # channel.prediction or channel.replay
            if abs(means.mean - means.mean_reference) <= difference:
                return replace(check, negligible=True)
        return check

    checks = [
        judged(stage, quantity, error, uncertainty)
        for stage, errors in stages.items()
        for quantity, error, uncertainty in errors
        if not np.isnan(error) and (has_mean or quantity != "mean")
    ]
    return replace(channel, checks=tuple(checks))


def _predicted(c: ChannelComparison) -> Iterator[tuple[str, float, float]]:
    """Yield quantity, error and uncertainty of the predicted mean, σ and DEL of a channel.

    Finite records and time steps lower the reference, so their bias adds only to the uncertainty of
    a positive error.
    """
    yield "mean", c.prediction.mean_error, c.mean_interval
    for quantity, error, interval, bias in (
        ("std", c.prediction.std_error, c.interval, c.record_bias),
        ("equivalent", c.prediction.equivalent_error, c.equivalent_interval, c.step_bias),
    ):
        # The intervals are 95 % half widths due to the record length. `start_interval` is that due
        # to the initial state, from which a lightly damped channel may still ring.
        sampling = np.fmax(interval * (1 + error), c.start_interval)
        yield quantity, error, sampling + bias * (error > 0)


def _replayed(c: ChannelComparison) -> Iterator[tuple[str, float, float]]:
    """Yield quantity, error and uncertainty of the replayed mean, σ and DEL of a channel.

    The replay is the response of the model to the recorded waves and wind, so their sampling error
    cancels. The quantity "equivalent" is the DEL. "same_waves" is the σ of a replay in time with
    quadratic drag, which is judged only if the channel has a tolerance for it.

    Intervals are half widths at the 95 % level. `interval` (σ) and `equivalent_interval` (DEL) are
    due to the record length, `start_interval` to the unknown initial state, and
    `interval_in_records` to the response that follows neither the recorded waves nor the wind.
    """
    if c.in_each_record:  # the replay is a simulation of each record
        std_uncertainty = c.interval_in_records
        # The replay narrows the interval of the DEL by the same factor as that of σ.
        del_uncertainty = c.equivalent_interval * std_uncertainty / (c.interval or 1.0)
    else:  # the replay is calculated from the spectra of the records
        # Its gap to the linear model driven by the time series shows the error of these spectra.
        spectral_error = abs(c.std_error - c.std_error_same_waves)
        std_uncertainty = np.fmin(spectral_error, c.interval) + c.start_interval
        del_uncertainty = max(c.equivalent_interval, c.start_interval)
        # Samples miss peaks and so lower the reference's DEL, which can explain a positive error.
        del_uncertainty += c.step_bias * (c.equivalent_error > 0)
    yield "mean", c.mean_error, c.mean_interval
    yield "std", c.std_error, std_uncertainty
    yield "equivalent", c.equivalent_error, del_uncertainty
    if c.tolerance.same_waves is not None:
        yield "same_waves", c.std_error_quadratic_drag, 0.0


def unable_to_pass(channel: ChannelComparison, reason: str) -> ChannelComparison:
    """Return a channel whose checks are inconclusive for a reason, unless they fail."""
    return replace(channel, checks=tuple(_obstructed(check, reason) for check in channel.checks))


def _obstructed(check: Check, reason: str) -> Check:
    return check if check.verdict == FAIL else replace(check, obstacle=reason)
