"""What a verdict does not cover: lines, main channels, records and load cases."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from fowtio.alerts import first_few, with_count
from fowtio.formats.series.record import MEAN_REMOVED
from fowtio.report.quantities import tension_names
from fowtio.study.references import VALIDATION
from fowtio.validation.criteria import NOT_EVALUATED
from fowtio.validation.differences import joined
from fowtio.validation.evaluation import MAIN_CHANNELS
from fowtio.validation.results import MEAN, Validation
from fowtio.validation.study import StudyValidation

_EXCLUDED, _NOT_RECORDED = "excluded by the study", "missing in some or all records"
_NO_WIND_FIELD = "too uncertain without the wind field"
_IMPORTANT = (*MAIN_CHANNELS, "PtfmSway", "PtfmRoll", "PtfmYaw")
_MOST_PHRASES = 3  # of one reason; beyond them, the load cases are not told apart
_MOST_NAMED = 8  # files; the report lists the others


def not_covered(study: StudyValidation) -> list[str]:
    """Return a phrase, with its reason in parentheses, for each thing that the verdict omits."""
    comparisons = [c for c in study.comparisons if c.evidence.use == VALIDATION]
    phrases = [*_channel_phrases(comparisons), *_case_phrases(comparisons)]
    if study.decays and not study.comparisons:
        released = joined(list(dict.fromkeys(decay.channel for decay in study.decays)))
        phrases.append(f"other motions, or waves and wind (only decays of {released} are compared)")
    for decay in study.decays:
        excluded = (check.label for check in decay.checks if check.tolerance is None)
        phrases += (f"the {label} in {decay.evidence.title} ({_EXCLUDED})" for label in excluded)
    unusable = [file for records in study.not_compared for file in records.files]
    for files, reason in ((unusable, "could not be compared"), (study.passed_over, "not read")):
        names = [file.name for file in files[:_MOST_NAMED]]
        if len(files) > _MOST_NAMED:
            names.append(with_count(len(files) - _MOST_NAMED, "further file"))
        if names:
            phrases.append(f"{joined(names)} ({reason})")
    if others := study.cases_without_reference:
        noun = "load cases" if len(others) > 1 else "load case"
        phrases.append(f"the {noun} {first_few(others)} (no usable reference)")
    return phrases


def _case_phrases(comparisons: Sequence[Validation]) -> Iterator[str]:
    """Yield what the records of some load cases cannot show in any channel."""
    if static := [c.title for c in comparisons if c.kind == MEAN]:
        yield f"the dynamic response in {first_few(static)} (no waves or turbulence in the records)"
    if without_means := [c.title for c in comparisons if c.reference.zero == MEAN_REMOVED]:
        yield f"the mean motions and loads in {first_few(without_means)} ({_EXCLUDED})"


def _channel_phrases(comparisons: Sequence[Validation]) -> Iterator[str]:
    """Yield one phrase for each reason and set of quantities, with its channels and load cases."""
    gaps: dict[tuple[str, str], dict[str, list[str]]] = {}  # the titles of the cases by channel
    for comparison in comparisons:
        for channel, quantities, reason in _gaps(comparison):
            by_channel = gaps.setdefault((quantities, reason), {})
            by_channel.setdefault(channel, []).append(comparison.title)

    for (quantities, reason), by_channel in gaps.items():
        by_place: dict[str, list[str]] = {}
        for channel, titles in by_channel.items():
            place = f" in {first_few(titles)}" if len(titles) < len(comparisons) else ""
            by_place.setdefault(place, []).append(channel)
        if len(by_place) > _MOST_PHRASES:
            every = dict.fromkeys(title for titles in by_channel.values() for title in titles)
            by_place = {f", each in one or more of {first_few(every)}": list(by_channel)}
        prefix = f"the {quantities} of " if quantities else ""
        for place, channels in by_place.items():
            yield f"{prefix}{_named(channels)}{place} ({reason})"


def _gaps(comparison: Validation) -> Iterator[tuple[str, str, str]]:
    """Yield channel, quantities and reason of what a case omits; no quantities stand for all."""
    for name in _important(comparison.missing):
        is_excluded = any(row.excludes(name) for row in comparison.reference.channels)
        yield name, "", _EXCLUDED if is_excluded else _NOT_RECORDED
    for channel in (*comparison.channels, *comparison.constant):
        checks = [check for check in channel.checks if not check.negligible]
        has_verdict = any(check.verdict != NOT_EVALUATED for check in checks)
        if any(check.unresolved for check in checks):
            yield channel.name, "full statistics" if has_verdict else "", _NO_WIND_FIELD
        if excluded := sorted({check.label for check in checks if check.tolerance is None}):
            yield channel.name, joined(excluded) if has_verdict else "", _EXCLUDED


def _important(names: Sequence[str]) -> list[str]:
    """Return the platform motions, main channels and mooring lines among some channels."""
    return [*(name for name in names if name in _IMPORTANT), *tension_names(names)]


def _named(channels: Iterable[str]) -> str:
    """Name all important channels, and count the others unless they are few."""
    names = list(channels)
    important = _important(names)
    others = [name for name in names if name not in important]
    if len(others) > 3:
        others = [with_count(len(others), "secondary channel")]
    return joined([*important, *others])
