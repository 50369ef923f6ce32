"""Errors of the model against records, their sampling uncertainty, and the resulting checks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

import numpy as np

from fowtio.alerts import FAIL
from fowtio.analysis.results import LoadCaseResult
from fowtio.formats.series.record import MEAN_REMOVED, NEVER_ZEROED
from fowtio.study.references import Reference
from fowtio.validation.criteria import PREDICTION, REPLAY, SMALL_MEAN, Check, mean_error, negligible
from fowtio.validation.reference.counting import SampleStatistics
from fowtio.validation.reference.records import Records
from fowtio.validation.replay.transfer import uniform_spectra
from fowtio.validation.results import SPECTRA, WAVES, ChannelComparison, ChannelErrors
from model.loads.statistics import ESTIMATES, Statistics
from model.timeseries.errors import deviation_interval, seen_by_record
from model.timeseries.sampling import half_width, ratio

BATCHES = 6  # of a record, for the interval of its mean: each has 3 or more slow periods
TRANSIENT_ERROR = 0.5  # allowed in addition if a record has too few periods for an interval
TOO_SHORT = "the records are too short"


def channel_errors(
    model: Statistics | SampleStatistics, reference: SampleStatistics, datum: np.ndarray
) -> list[ChannelErrors]:
    """Return statistics and errors of each channel; means and extremes count from a datum (c,)."""
    figures: dict[str, np.ndarray] = {}
    for side, suffix in ((model, ""), (reference, "_reference")):
        figures |= {name + suffix: getattr(side, name) for name in ("std", "equivalent")}
        figures |= {n + suffix: getattr(side, n) - datum for n in ("mean", "maximum", "minimum")}
        figures[f"extreme{suffix}"] = np.maximum(side.maximum - side.mean, side.mean - side.minimum)
    means = figures["mean"], figures["mean_reference"]
    with np.errstate(divide="ignore", invalid="ignore"):
        figures |= {
            "mean_error": mean_error(*means, reference.std),
            "std_error": model.std / reference.std - 1,
            "equivalent_error": model.equivalent / reference.equivalent - 1,
        }
    columns = zip(*figures.values(), strict=True)
    return [ChannelErrors(**dict(zip(figures, map(float, c), strict=True))) for c in columns]


def sampling_figures(prediction: LoadCaseResult, records: Records) -> dict[str, np.ndarray]:
    """Return the intervals and biases (c,) of `ChannelComparison`.

    The DEL is nearly proportional to σ of the spectrum weighted by f^(2/m) (Larsen and Lutes 1991,
    single-moment method), and has the same relative interval.
    """
    found, spacing = prediction.statistics.select(records.names), 0.25 / records.duration
    hertz = np.arange(1, prediction.omega[-1] / (2 * np.pi * spacing)) * spacing
    predicted = uniform_spectra(prediction, records.names, hertz)
    resolved = predicted * seen_by_record(hertz, records.duration)[:, None]
    each = records.cut(records.channels)
    total, pooled = sum(map(len, each)) * records.step, np.concatenate(each)
    simulated = dict(zip(ESTIMATES, 1.96 * found.standard_error.T, strict=True))

    def interval(spectrum: np.ndarray, name: str) -> np.ndarray:
        recorded = np.nan_to_num(deviation_interval(spectrum, spacing, total))
        return np.hypot(recorded, ratio(simulated[name], getattr(found, name)))

    batches = np.array([[b.mean(axis=0) for b in np.array_split(y, BATCHES)] for y in each])
    size = np.maximum(np.abs(pooled.mean(axis=0) - records.datum), SMALL_MEAN * pooled.std(axis=0))
    curvature = np.sqrt(ratio(found.moments[:, 3], found.moments[:, 0]))  # Hz², as of a sine
    weighted = resolved * hertz[:, None] ** (2 / found.exponent)
    return {
        "interval": interval(resolved, "std"),
        "equivalent_interval": interval(weighted, "equivalent"),
        "mean_interval": np.hypot(half_width(batches), simulated["mean"]) / size,
        "record_bias": np.sqrt(ratio(predicted.sum(axis=0), resolved.sum(axis=0))).clip(1) - 1,
        "step_bias": 1 / np.sinc((np.sqrt(curvature) * records.step).clip(0, 0.5)) - 1,
    }


def negligible_quantities(
    prediction: LoadCaseResult, reference: Reference, errors: Mapping[str, ChannelErrors]
) -> set[tuple[str, str]]:
    """Return `criteria.negligible`, except for σ of channels that table NTol names exactly."""
    found = prediction.statistics
    mean, std = dict.fromkeys(found.names, 0.0), dict(zip(found.names, found.std, strict=True))
    for name, e in errors.items():
        mean[name] = np.nanmax(np.abs([e.mean, e.mean_reference, 0.0]))
        std[name] = np.nanmax([e.std, e.std_reference, 0.0])
    small = negligible(mean, std, prediction.model.structure.hub_height)
    named = {(t.channel.lower(), "std") for t in reference.tolerances}
    return {(n, q) for n, q in small if (n.lower(), q) not in named}


def with_checks(
    channel: ChannelComparison, kind: str, reference: Reference, small: set[tuple[str, str]]
) -> ChannelComparison:
    """Return a channel with a check of every error that the comparison gives."""
    has_mean = reference.zero != MEAN_REMOVED or channel.name in NEVER_ZEROED
    stages = {PREDICTION: _predicted(channel)}
    if kind in (WAVES, SPECTRA):
        stages[REPLAY] = _replayed(channel)
    checks = [
        Check(
            stage=stage,
            channel=channel.name,
            quantity=quantity,
            error=error,
            tolerance=channel.tolerance.allowed(quantity),
            uncertainty=float(np.nan_to_num(uncertainty)),
            negligible=(channel.name, "mean" if quantity == "mean" else "std") in small,
        )
        for stage, errors in stages.items()
        for quantity, error, uncertainty in errors
        if not np.isnan(error) and (has_mean or quantity != "mean")
    ]
    return replace(channel, checks=tuple(checks))


def _predicted(c: ChannelComparison) -> Iterator[tuple[str, float, float]]:
    """Quantity, error and uncertainty. A bias of the records only explains a positive error."""
    yield "mean", c.prediction.mean_error, c.mean_interval
    for quantity, error, interval, bias in (
        ("std", c.prediction.std_error, c.interval, c.record_bias),
        ("equivalent", c.prediction.equivalent_error, c.equivalent_interval, c.step_bias),
    ):
        yield quantity, error, interval * (1 + error) + bias * (error > 0)


def _replayed(c: ChannelComparison) -> Iterator[tuple[str, float, float]]:
    """The same for the replay, which shares the sampling error of the inputs with the records."""
    if c.in_each_record:  # both sides are time series
        std = c.interval_in_records
        equivalent = c.equivalent_interval * std / (c.interval or 1.0)
    else:  # the replay of the time series shows the error of the estimated input spectra
        std = np.fmin(abs(c.std_error - c.std_error_same_waves), c.interval)
        equivalent = c.equivalent_interval + c.step_bias * (c.equivalent_error > 0)
    yield "mean", c.mean_error, c.mean_interval
    yield "std", c.std_error, std
    yield "equivalent", c.equivalent_error, equivalent
    if c.tolerance.same_waves is not None:
        yield "same_waves", c.std_error_quadratic_drag, 0.0
    if c.tolerance.rao is not None:  # the errors of model and estimator add in quadrature
        own = np.sqrt(max(c.rao_error**2 - c.estimator_error**2, 0.0))
        yield "rao", c.rao_error, c.rao_error - own


def of_short_records(channel: ChannelComparison, has_spectra: bool) -> ChannelComparison:
    """Return a channel whose statistics cannot pass, and fail only beyond their full interval."""
    full = {c.quantity: c.uncertainty for c in channel.checks if c.stage == PREDICTION}

    def limited(check: Check) -> Check:
        if check.quantity == "same_waves":  # a deterministic comparison
            return check
        interval = max(check.uncertainty, full.get(check.quantity, 0.0))
        check = replace(check, uncertainty=interval + (0.0 if has_spectra else TRANSIENT_ERROR))
        return check if check.verdict == FAIL else replace(check, obstacle=TOO_SHORT)

    return replace(channel, checks=tuple(map(limited, channel.checks)))


def of_invalid_result(channel: ChannelComparison) -> ChannelComparison:
    """Return a channel whose checks cannot pass, because the prediction has an error alert."""
    reason = "the prediction has an error alert"
    checks = (c if c.verdict == FAIL else replace(c, obstacle=reason) for c in channel.checks)
    return replace(channel, checks=tuple(checks))
