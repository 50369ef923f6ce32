"""Differences from the reference in words, in physical units and relative to their size."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from math import floor, isfinite, isnan, log10

import numpy as np

from fowtio.alerts import FAIL, INCONCLUSIVE, first_few
from fowtio.report.quantities import display_unit
from fowtio.report.table import number
from fowtio.validation.bands import PHASE, SLOW, WHOLE
from fowtio.validation.criteria import NOT_EVALUATED, PREDICTION, RAO, REPLAY, WAVEFORM, Check
from fowtio.validation.decay import DecayComparison
from fowtio.validation.results import ChannelComparison, Validation

Compared = Validation | DecayComparison
_ADJECTIVES = {PREDICTION: "predicted ", REPLAY: "replayed "}


def subject_of(check: Check) -> str:
    """Name what a check compares, such as "the RAO of PtfmSurge for slow motions"."""
    subject = f"the {_ADJECTIVES.get(check.stage, '')}{check.label} of {check.channel}"
    return f"{subject} for {check.band}" if check.band else subject


def amount(check: Check, value: float) -> str:
    """Return the size of an error or tolerance of a check with its unit, per cent or degrees."""
    if check.quantity == PHASE:
        degrees = np.degrees(abs(value))
        return f"{degrees:.{1 if degrees < 10 else 0}f}°"
    return f"{percent(abs(value))} %"


def joined(parts: Sequence[str]) -> str:
    """Return "a, b and c"."""
    return " and ".join(filter(None, (", ".join(parts[:-1]), parts[-1])))


def difference_text(comparison: Compared, check: Check) -> str:
    """Return the difference that a check found, as a clause without capital and full stop.

    An example is "the predicted mean of PtfmSurge is 2.40 m instead of 0.30 m; the difference is
    38 % of the channel's largest value".
    """
    subject = subject_of(check)
    relative = relative_difference(comparison, check)
    if not isfinite(relative) and check.stage == RAO:
        return f"{subject} is zero in the reference"
    if check.stage == RAO or check.quantity == WAVEFORM:
        return f"{subject} differs by {amount(check, relative)}"

    model, reference, si_unit = _values(comparison, check)
    unit, factor = display_unit(si_unit)
    size = factor * float(np.nanmax(np.abs([model, reference, 0.0])))
    decimals = max(0, 2 - floor(log10(size or 1.0)))  # the larger value has three digits
    ours, theirs = (f"{number(factor * v, decimals=decimals)} {unit}" for v in (model, reference))
    text = f"{subject} is {ours} " + ("in both" if ours == theirs else f"instead of {theirs}")
    if _is_small_mean(comparison, check):
        share = percent(abs(relative))
        if abs(check.error) < 1:  # the error that the tolerance limits
            text += f" ({percent(check.error, signed=True)} %)"
        return f"{text}; the difference is {share} % of the channel's largest value"
    differs = isfinite(relative) and ours != theirs
    return f"{text} ({percent(relative, signed=True)} %)" if differs else text


def _is_small_mean(comparison: Compared, check: Check) -> bool:
    """Whether a mean is so near zero that its relative error says little about its importance."""
    if check.quantity != "mean" or isinstance(comparison, DecayComparison):
        return False
    errors = getattr(_channel(comparison, check), check.stage)
    return abs(errors.mean_reference) < errors.std_reference or abs(check.error) > 1


def relative_difference(comparison: Compared, check: Check) -> float:
    """Return the error of a check, but that of a mean near zero relative to the largest value."""
    if isinstance(comparison, DecayComparison) or not _is_small_mean(comparison, check):
        return check.error
    errors = getattr(_channel(comparison, check), check.stage)  # its `prediction` or `replay`
    # The mean of the model counts too, because a steady reference may be zero throughout.
    values = errors.maximum_reference, errors.minimum_reference, errors.mean_reference, errors.mean
    return (errors.mean - errors.mean_reference) / (float(np.nanmax(np.abs(values))) or 1.0)


def importance(comparison: Compared, check: Check) -> tuple[bool, bool, int, float]:
    """Return a key that orders checks by verdict, by how well a record judges them, and by size."""
    size = abs(relative_difference(comparison, check))
    size = 0.0 if isnan(size) else size
    doubts = _signs_of_ringing(comparison, check) if check.verdict == FAIL else 0
    return check.verdict == FAIL, check.verdict == INCONCLUSIVE, -doubts, size


def _signs_of_ringing(comparison: Compared, check: Check) -> int:
    """Count the signs that a failure only shows that an undamped resonance has not built up.

    The linear model has the stationary response of such a resonance, which no record reaches. The
    signs are that the replay in time removes most of the difference, and that the motions are slow.
    """
    if isinstance(comparison, DecayComparison) or check.quantity == "mean":
        return 0
    if not any(alert.code == "undamped" for alert in comparison.alerts):
        return 0
    channel = _channel(comparison, check)
    in_band = channel.band_error(check)
    in_time = abs(in_band.with_quadratic_drag if in_band else channel.std_error_quadratic_drag)
    if in_time > abs(check.error) / 2:
        return 0
    return isfinite(in_time) + (check.band in (SLOW, WHOLE))


def decisive(comparison: Compared, checks: Iterable[Check]) -> Check | None:
    """Return the most important of some checks; None if none of them has a verdict."""
    relevant = (check for check in checks if check.verdict != NOT_EVALUATED)
    return max(relevant, key=lambda check: importance(comparison, check), default=None)


def case_remark(comparison: Compared) -> str:
    """Return the main difference of a case in sentences, and why it is inconclusive if so."""
    sentences = ["The reference data have an error."] if comparison.evidence.has_errors else []
    if lacking := [lack.part for lack in comparison.evidence.lacking]:
        sentences.append(f"The model lacks {first_few(lacking)}.")
    check = decisive(comparison, comparison.checks)
    if check is None:
        return " ".join([*sentences, "No quantity is evaluated."])
    text = difference_text(comparison, check)
    sentences.append(f"{text[0].upper()}{text[1:]}.")
    if check.verdict == INCONCLUSIVE:
        sentences.append(f"This is inconclusive, because {check.reason}.")
    if check.verdict in (FAIL, INCONCLUSIVE) and isinstance(comparison, Validation):
        sentences += _effect_of_drag(_channel(comparison, check), check)
    return " ".join(sentences)


def _effect_of_drag(channel: ChannelComparison, check: Check) -> Iterator[str]:
    """Yield a sentence on the error that remains with quadratic drag, if that was simulated."""
    in_band = channel.band_error(check)
    if in_band and isfinite(in_band.with_quadratic_drag):
        error = amount(check, in_band.with_quadratic_drag)
        yield f"In a replay with quadratic drag, it differs by {error}."
    elif check.quantity in ("std", "equivalent") and isfinite(channel.std_error_quadratic_drag):
        error = percent(channel.std_error_quadratic_drag, signed=True)
        linear = percent(channel.std_error_same_waves, signed=True)
        yield f"In a replay with quadratic drag, σ differs by {error} % instead of {linear} %."


def percent(fraction: float, *, signed: bool = False) -> str:
    """Return a fraction in per cent, with one decimal below 10 %."""
    decimals = 1 if abs(fraction) < 0.1 else 0
    return f"{100 * fraction:{'+' if signed else ''}z.{decimals}f}".replace("-", "−")


def _channel(comparison: Validation, check: Check) -> ChannelComparison:
    return next(c for c in (*comparison.channels, *comparison.constant) if c.name == check.channel)


def _values(comparison: Compared, check: Check) -> tuple[float, float, str]:
    """Return the values of model and reference that a check compares, and their unit."""
    if isinstance(comparison, DecayComparison):
        if check.quantity == "period":
            return comparison.period, comparison.period_reference, "s"
        # The damping is checked at the amplitude with the larger error.
        worse = np.argmax(np.abs(comparison.level_errors))
        recorded = 100 * comparison.fit.damping(comparison.fit.levels)[worse]
        return recorded * (1 + check.error), recorded, "% of critical"

    channel = _channel(comparison, check)
    if check.quantity == "same_waves":
        return channel.std_reference * (1 + check.error), channel.std_reference, channel.unit
    errors = getattr(channel, check.stage)
    reference = getattr(errors, f"{check.quantity}_reference")
    return getattr(errors, check.quantity), reference, channel.unit
