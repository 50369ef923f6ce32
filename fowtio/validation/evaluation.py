"""Errors of the model against records, and the resulting checks."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

import numpy as np

from fowtio.alerts import FAIL, INCONCLUSIVE
from fowtio.analysis.results import CaseSolution
from fowtio.formats.series.record import MEAN_REMOVED, NEVER_ZEROED
from fowtio.report.quantities import tension_names
from fowtio.study.references import Reference
from fowtio.validation.criteria import (
    EXCLUDED,
    PREDICTION,
    RAO,
    REPLAY,
    Check,
    judged_together,
    mean_error,
    negligible,
    small_difference,
    without_unresolved,
)
from fowtio.validation.reference.sample_statistics import SampleStatistics
from fowtio.validation.results import SPECTRA, WAVES, ChannelComparison, ChannelErrors
from fowtio_model.loads.channels import ROTOR_CHANNELS
from fowtio_model.loads.statistics import Statistics
from fowtio_model.timeseries.sampling import SamplingError

MAIN_CHANNELS = (
    *("PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsFxt", "TwrBsMyt", "TTDspFA", "RootMyb1"),
    *ROTOR_CHANNELS,
)
_CROSS_WIND = 0.05  # of the variance; the replay then keeps nearly half of the scatter of a record


class _Error(NamedTuple):
    """The error of a quantity, how it scatters, and the band if it is that of an RAO."""

    quantity: str
    error: float
    sampling: SamplingError
    band: str = ""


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


def negligible_quantities(
    prediction: CaseSolution, reference: Reference, errors: Mapping[str, ChannelErrors]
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
        if _is_named(name, reference):
            small.discard((name, "std"))
            differences[name] = 0.0
    return small, differences


def _is_named(channel: str, reference: Reference) -> bool:
    """Whether table TOLERANCES names a channel exactly, which demands all of its checks."""
    return any(row.channel.lower() == channel.lower() for row in reference.tolerances)


def with_checks(
    kinds: Mapping[ChannelComparison, str],
    reference: Reference,
    small: set[tuple[str, str]],
    differences: Mapping[str, float],
) -> dict[str, ChannelComparison]:
    """Return the channels of a load case by name, each with the checks of its errors.

    `kinds` gives each channel the kind of its `Validation`. `small` holds the negligible (channel,
    quantity) pairs, and `differences` the largest negligible difference of the means by channel;
    see `negligible_quantities`.
    """
    checks = judged_together(
        [
            Check(
                stage=stage,
                channel=channel.name,
                quantity=quantity,
                band=band,
                error=error,
                tolerance=channel.tolerance.allowed(quantity),
                sampling=replace(sampling, width=float(np.nan_to_num(sampling.width))),
                negligible=(channel.name, "mean" if quantity == "mean" else "std") in small,
            )
            for channel, kind in kinds.items()
            for stage, errors in _errors_by_stage(channel, kind, reference).items()
            for quantity, error, sampling, band in errors
            if not np.isnan(error) and (quantity != "mean" or _has_mean(channel, reference))
        ],
        [(c.name, quantity) for c in kinds for quantity in _agreeing_in_same_waves(c)],
    )

    def unless_small(channel: ChannelComparison, check: Check) -> Check:
        if check.quantity != "mean" or check.verdict not in (FAIL, INCONCLUSIVE):
            return check
        means = getattr(channel, check.stage)  # channel.prediction or channel.replay
        difference = abs(means.mean - means.mean_reference)
        return replace(check, negligible=bool(difference <= differences[channel.name]))

    channels = {channel.name: channel for channel in kinds}
    checks = [unless_small(channels[check.channel], check) for check in checks]
    checks = without_unresolved(checks, _needing_wind_field(channels, reference))
    return {
        name: replace(channel, checks=tuple(check for check in checks if check.channel == name))
        for name, channel in channels.items()
    }


def _agreeing_in_same_waves(channel: ChannelComparison) -> Iterator[str]:
    """Yield "std" and "equivalent" if the linear model's time series would pass in them."""
    for quantity in ("std", "equivalent"):
        error = abs(getattr(channel, f"{quantity}_error_same_waves"))
        tolerance = channel.tolerance.allowed(quantity) or 0.0
        if error <= tolerance and error + channel.start_interval <= EXCLUDED * tolerance:
            yield quantity


def _needing_wind_field(
    channels: Mapping[str, ChannelComparison], reference: Reference
) -> list[str]:
    """Return the channels that follow a part of the wind which was not recorded.

    Sway, yaw and the side lines follow the lateral wind and the gradients, and a torque at its
    limit follows a few lulls. Without the field, they need ten or more hours in any model.
    """
    lines = tension_names(channels)
    most_loaded = max(lines, key=lambda name: channels[name].mean_reference, default="")
    main = (*MAIN_CHANNELS, most_loaded)
    return [
        name
        for name, channel in channels.items()
        if channel.rests_at_limit or (channel.cross_wind_share > _CROSS_WIND and name not in main)
        if not _is_named(name, reference)
    ]


def _has_mean(channel: ChannelComparison, reference: Reference) -> bool:
    return reference.zero != MEAN_REMOVED or channel.name in NEVER_ZEROED


def _errors_by_stage(
    channel: ChannelComparison, kind: str, reference: Reference
) -> dict[str, Iterable[_Error]]:
    """Return the errors of a channel that a comparison of this `kind` has."""
    raos = [
        _Error(e.quantity, e.error, SamplingError(e.uncertainty), e.band)
        for e in channel.rao_bands
        if not e.secondary or _is_named(channel.name, reference)
    ]
    stages: dict[str, Iterable[_Error]] = {RAO: raos, PREDICTION: _predicted(channel)}
    if kind in (WAVES, SPECTRA):
        stages[REPLAY] = _replayed(channel)
    return stages


def _predicted(c: ChannelComparison) -> Iterator[_Error]:
    """Yield the errors of the predicted mean, σ and DEL of a channel."""
    # `start_interval` is the effect of the unknown waves before the records.
    of_std = SamplingError(c.interval, "chi", c.record_bias, c.start_interval, c.ringing_excess)
    of_del = SamplingError(
        c.equivalent_interval, "chi", c.step_bias, c.start_interval, c.equivalent_ringing_excess
    )
    yield _Error("mean", c.prediction.mean_error, SamplingError(c.mean_interval))
    yield _Error("std", c.prediction.std_error, of_std)
    yield _Error("equivalent", c.prediction.equivalent_error, of_del)


def _replayed(c: ChannelComparison) -> Iterator[_Error]:
    """Yield the errors of the replayed mean, σ and DEL of a channel.

    The replay is the response of the model to the recorded waves and wind, so their sampling error
    cancels. "same_waves" is the σ of a replay in time with quadratic drag, which is judged only if
    the channel has a tolerance for it.
    """
    if c.in_each_record:  # the replay is a simulation of each record
        of_mean = SamplingError(c.mean_interval_in_records)
        of_std = SamplingError(c.interval_in_records, "lognormal")
        of_del = SamplingError(c.equivalent_interval_in_records, "lognormal")
    else:  # the replay is the linear response to the recorded waves
        of_mean = SamplingError(c.mean_interval)
        of_std = SamplingError(c.start_interval)
        of_del = SamplingError(c.equivalent_interval_in_records, "chi", 0.0, c.start_interval)
    yield _Error("mean", c.mean_error, of_mean)
    for quantity, error, sampling, ringing in (
        ("std", c.std_error, of_std, c.ringing_excess),
        ("equivalent", c.equivalent_error, of_del, c.equivalent_ringing_excess),
    ):
        # A simulation rings too, so the start explains no more than what the replay lacks.
        lacking = 1 / np.clip(1 + error, 1e-12, 1.0) - 1
        excess = min(ringing, lacking) if c.in_each_record else ringing
        yield _Error(quantity, error, replace(sampling, excess=excess))
    if c.tolerance.same_waves is not None:
        yield _Error("same_waves", c.std_error_quadratic_drag, SamplingError())


def unable_to_pass(channel: ChannelComparison, reason: str) -> ChannelComparison:
    """Return a channel whose checks are inconclusive for a reason, unless they fail."""
    return replace(channel, checks=tuple(_obstructed(check, reason) for check in channel.checks))


def _obstructed(check: Check, reason: str) -> Check:
    return check if check.verdict == FAIL else replace(check, obstacle=reason)
