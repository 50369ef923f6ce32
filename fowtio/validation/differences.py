"""Differences from the reference in words, in physical units and relative to their size."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from math import floor, isfinite, isnan, log10

import numpy as np

from fowtio.alerts import FAIL, INCONCLUSIVE, first_few
from fowtio.report.quantities import display_unit
from fowtio.report.table import number
from fowtio.validation.criteria import PREDICTION, RAO, REPLAY, Check
from fowtio.validation.decay import DecayComparison
from fowtio.validation.results import ChannelComparison, Validation

Compared = Validation | DecayComparison
_ADJECTIVES = {PREDICTION: "predicted ", REPLAY: "replayed "}


def difference_text(comparison: Compared, check: Check) -> str:
    """Return the difference that a check found, as a clause without capital and full stop.

    An example is "the predicted mean of PtfmSurge is 2.40 m instead of 0.30 m; the difference is
    38 % of the channel's largest value".
    """
    subject = f"the {_ADJECTIVES.get(check.stage, '')}{check.label} of {check.channel}"
    relative = relative_difference(comparison, check)
    if not isfinite(relative) and check.stage == RAO:
        return f"{subject} is zero in the reference"
    if check.stage == RAO:
        return f"{subject} differs by {percent(relative)} % (root mean square over the frequencies)"

    model, reference, si_unit = _values(comparison, check)
    unit, factor = display_unit(si_unit)
    size = factor * float(np.nanmax(np.abs([model, reference, 0.0])))
    decimals = max(0, 2 - floor(log10(size or 1.0)))  # the larger value has three digits
    ours, theirs = (f"{number(factor * v, decimals=decimals)} {unit}" for v in (model, reference))
    text = f"{subject} is {ours} " + ("in both" if ours == theirs else f"instead of {theirs}")
    if check.quantity == "mean":
        share = percent(abs(relative))
        return f"{text}; the difference is {share} % of the channel's largest value"
    return f"{text} ({percent(relative, signed=True)} %)" if isfinite(relative) else text


def relative_difference(comparison: Compared, check: Check) -> float:
    """Return the error of a check, but that of a mean relative to the channel's largest value.

    A mean may be near zero, so that its relative error says little about its importance.
    """
    if check.quantity != "mean" or isinstance(comparison, DecayComparison):
        return check.error
    errors = getattr(_channel(comparison, check), check.stage)  # its `prediction` or `replay`
    # The mean of the model counts too, because a steady reference may be zero throughout.
    values = errors.maximum_reference, errors.minimum_reference, errors.mean_reference, errors.mean
    return (errors.mean - errors.mean_reference) / (float(np.nanmax(np.abs(values))) or 1.0)


def importance(comparison: Compared, check: Check) -> tuple[bool, bool, bool, float]:
    """Return a key that orders checks by their verdict, and then by the size of their difference.

    Within one verdict the replay ranks last, because it is not the result of `fowtio run`.
    """
    size = abs(relative_difference(comparison, check))
    size = 0.0 if isnan(size) else size
    return check.verdict == FAIL, check.verdict == INCONCLUSIVE, check.stage != REPLAY, size


def decisive(comparison: Compared, checks: Iterable[Check]) -> Check | None:
    """Return the most important of some checks; None if all are negligible or settled."""
    relevant = (check for check in checks if check.is_relevant)
    return max(relevant, key=lambda check: importance(comparison, check), default=None)


def case_remark(comparison: Compared) -> str:
    """Return the largest difference of a case in sentences, and why it is inconclusive if so."""
    sentences = ["The reference data have an error."] if comparison.evidence.has_errors else []
    if lacking := [lack.part for lack in comparison.evidence.lacking]:
        sentences.append(f"The model lacks {first_few(lacking)}.")
    check = decisive(comparison, comparison.checks)
    if check is None:
        return " ".join([*sentences, "No quantity is large enough to be evaluated."])
    text = difference_text(comparison, check)
    sentences.append(f"{text[0].upper()}{text[1:]}.")
    if check.verdict == INCONCLUSIVE:
        sentences.append(f"This is inconclusive, because {check.reason}.")
    elif check.tolerance is None:
        sentences.append("The study excludes this quantity.")
    if check.verdict in (FAIL, INCONCLUSIVE) and isinstance(comparison, Validation):
        sentences += _effect_of_drag(_channel(comparison, check), check)
    return " ".join(sentences)


def _effect_of_drag(channel: ChannelComparison, check: Check) -> Iterator[str]:
    """Yield a sentence on the error that remains with quadratic drag, if that was simulated."""
    if check.stage == RAO and isfinite(channel.rao_error_quadratic_drag):
        error = percent(channel.rao_error_quadratic_drag)
        yield f"In a replay with quadratic drag, it differs by {error} %."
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
