"""The verdict of each group of channels in words: what agrees, what does not, and what is open."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from math import ceil, inf, isfinite

from fowtio.alerts import FAIL, INCONCLUSIVE, PASS, first_few
from fowtio.formats.series.channels import WAVE
from fowtio.report.table import Table, columns
from fowtio.validation.criteria import EXCLUDED, GROUPS, NOT_EVALUATED, Check, worst
from fowtio.validation.differences import Compared, difference_text, importance, percent
from fowtio.validation.results import SpectralValidation, Validation

_MOST_RECORDS = 50.0  # times the present length; nobody would simulate more
_MARGIN = 0.7  # of the tolerance; with this uncertainty, 99 % of the right values pass
_Found = tuple[Compared, Check]


@dataclass(frozen=True, kw_only=True)
class GroupVerdict:
    """The verdict of one group of channels in some cases.

    Attributes
    ----------
    group : str
        Such as "platform motions", "tower", "moorings", "rotor" or "controller".
    agrees_within : float or None
        The largest relative error among the checks that pass.
    statement : str
        What agrees and what does not. For an inconclusive group, it says which difference the
        records exclude, and what would settle it.
    """

    group: str
    verdict: str
    agrees_within: float | None
    statement: str


def group_verdicts(comparisons: Sequence[Compared]) -> list[GroupVerdict]:
    """Return the worst verdict of each group in some load cases and decay tests."""
    by_case = {comparison: comparison.evidence.groups for comparison in comparisons}
    verdicts = []
    for group in GROUPS:
        cases = {c: groups[group] for c, groups in by_case.items() if group in groups}
        if not cases:
            continue
        found = [(c, check) for c in cases for check in c.checks if check.group == group]
        passed = [abs(check.error) for _, check in found if check.verdict == PASS]
        verdict = worst(cases.values())
        obstacles = list(_lacking(cases, group))
        if verdict == INCONCLUSIVE and any(c.evidence.has_errors for c in cases):
            obstacles.append("Correct the error in the reference data first.")
        findings = _findings(found, names_case=len(comparisons) > 1, advises=not obstacles)
        sentences = [*obstacles, *findings]
        if verdict != PASS and (passes := list(cases.values()).count(PASS)):
            sentences.append(f"The group passes in {passes} of {len(cases)} cases.")
        verdicts.append(
            GroupVerdict(
                group=group,
                verdict=verdict,
                agrees_within=max(passed, default=None),
                statement=" ".join(sentences),
            )
        )
    return verdicts


def group_table(verdicts: Sequence[GroupVerdict]) -> Table | None:
    """Return the verdicts of the groups with their statements; None without any."""
    if not verdicts:
        return None
    return Table(
        name="verdicts_by_group",
        title="Verdicts by group",
        columns=columns("Group | Verdict | Finding"),
        rows=tuple((v.group.capitalize(), v.verdict, v.statement) for v in verdicts),
        whole=True,
    )


def group_summary(verdicts: Sequence[GroupVerdict]) -> Iterator[str]:
    """Yield a sentence each on the groups that pass, that fail and that are inconclusive."""
    if passing := [v for v in verdicts if v.verdict == PASS]:
        parts = [f"the {v.group} within {percent(v.agrees_within or 0.0)} %" for v in passing]
        yield f"Model and reference agree in {_joined(parts)}."
    for verdict, words in (
        (FAIL, "The model fails in"),
        (INCONCLUSIVE, "The result is inconclusive for"),
    ):
        if names := [f"the {v.group}" for v in verdicts if v.verdict == verdict]:
            yield f"{words} {_joined(names)}."


def case_line(comparison: Compared) -> str:
    """Return the verdicts of one case and of its groups in one line."""
    case = comparison.evidence
    groups = "; ".join(f"{group}: {verdict}" for group, verdict in case.groups.items())
    return f"{case.title}: {comparison.verdict}" + (f" ({groups})" if len(case.groups) > 1 else "")


def _joined(parts: Sequence[str]) -> str:
    return " and ".join(filter(None, (", ".join(parts[:-1]), parts[-1])))


def _lacking(comparisons: Iterable[Compared], group: str) -> Iterator[str]:
    """Yield a sentence on the parts of a group that only the records have, if there are any."""
    lacks = (lack for c in comparisons for lack in c.evidence.lacking if lack.group == group)
    if parts := list(dict.fromkeys(map(str, lacks))):
        yield f"The records have {_joined(parts)}, which must be added to the model."


def _findings(found: Sequence[_Found], *, names_case: bool, advises: bool) -> Iterator[str]:
    """Yield the sentences on the checks of one group; `advises` adds what would settle it."""

    def having(verdict: str) -> list[_Found]:
        return [(comparison, check) for comparison, check in found if check.verdict == verdict]

    def sentence(comparison: Compared, clause: str) -> str:
        if names_case:
            return f"In {comparison.evidence.title}, {clause}."
        return f"{clause[0].upper()}{clause[1:]}."

    failed, undecided = having(FAIL), having(INCONCLUSIVE)
    unresolved = [(comparison, check) for comparison, check in found if check.unresolved]
    doubtful = {check.channel for _, check in (*failed, *undecided, *unresolved)}
    if agreeing := [check for _, check in having(PASS) if check.channel not in doubtful]:
        names = dict.fromkeys(check.channel for check in agreeing)
        check = max(agreeing, key=lambda check: abs(check.error))
        yield (
            f"{first_few(names)} {'agree' if len(names) > 1 else 'agrees'} within"
            f" {percent(abs(check.error))} % ({check.label} of {check.channel}; tolerance"
            f" {100 * (check.tolerance or 0.0):g} %)."
        )

    if failed:
        comparison, check = max(failed, key=lambda pair: importance(*pair))
        yield sentence(comparison, difference_text(comparison, check))
        if others := dict.fromkeys(c.channel for _, c in failed if c.channel != check.channel):
            yield f"{first_few(others)} {'fail' if len(others) > 1 else 'fails'} too."
    elif obstructed := [(comparison, c) for comparison, c in undecided if c.obstacle]:
        comparison, check = obstructed[0]
        yield sentence(comparison, f"{check.channel} cannot be judged, because {check.obstacle}")
    elif undecided:
        comparison, check = max(_sharpest(undecided), key=lambda pair: needed_length(pair[1]))
        error, bound = percent(abs(check.error)), percent(check.largest_error)
        subject = f"the {check.label} of {check.channel}"
        yield sentence(
            comparison, f"{subject} differs by {error} %, and by at most {bound} % in the long run"
        )
        if advises:
            yield _remedy(comparison, check)
    else:
        yield from _reservations(having(NOT_EVALUATED))


def _reservations(found: Sequence[_Found]) -> Iterator[str]:
    """Yield what a passing group attributes to chance, given its checks without a verdict."""
    if settled := [check for _, check in found if check.settled_by]:
        check = max(settled, key=lambda check: abs(check.error))
        yield (
            f"The {check.stage} of {check.channel} differs by {percent(abs(check.error))} %, which"
            f" may be chance, as its {check.settled_by} passes."
        )
    if unresolved := [(comparison, check) for comparison, check in found if check.unresolved]:
        names = dict.fromkeys(check.channel for _, check in unresolved)
        bound = percent(max(check.largest_error for _, check in _sharpest(unresolved)))
        yield (
            f"Without the wind field, the verdict does not cover {first_few(names)}, which may"
            f" differ by up to {bound} %."
        )


def _sharpest(found: Iterable[_Found]) -> Iterable[_Found]:
    """Return, of prediction and replay of each quantity, the check that excludes more."""
    widest_first = sorted(found, key=lambda pair: -pair[1].largest_error)
    return {(c, check.channel, check.quantity): (c, check) for c, check in widest_first}.values()


def needed_length(check: Check) -> float:
    """Return the factor on the length of the records that would settle an inconclusive check.

    The uncertainty falls with the root of the length. If the error may be chance alone, the
    uncertainty must fall below the tolerance, so that a right model passes. Otherwise, the error is
    taken as it is, and the interval must leave the limit that it now contains.
    """
    assert check.tolerance is not None
    size = abs(check.error)
    if size <= check.uncertainty:
        present, needed = max(check.sampling.width, check.sampling.floor), _MARGIN * check.tolerance
    elif size <= check.tolerance:
        present, needed = check.largest_error - size, EXCLUDED * check.tolerance - size
    else:
        present, needed = size - check.smallest_error, size - check.tolerance
    return max((present / needed) ** 2, 2.0) if needed > 0 else inf


def _remedy(comparison: Compared, check: Check) -> str:
    """Return a sentence on what would settle a check that is inconclusive by its uncertainty."""
    if not isinstance(comparison, Validation) or not isfinite(comparison.duration):
        return "A record with less noise would settle it."
    remedies = []
    if WAVE not in comparison.origins:
        remedies.append("the wave elevation")
    elif isinstance(comparison, SpectralValidation) and comparison.replay.needs_wind_field:
        remedies.append("TurbSim's wind field (column WindFields)")
    elif any(finding.subject == "record length" for finding in comparison.findings):
        return "To settle it, give a longer record, which allows a replay."
    factor = needed_length(check)
    if factor <= _MOST_RECORDS:
        seeds = ceil(factor * len(comparison.files))
        remedies.append(f"about {seeds} seeds of {comparison.duration:.0f} s in all")
    if remedies:
        return f"To settle it, give {', or '.join(remedies)}."
    if check.sampling.width < (check.tolerance or 0.0):
        return "This is too near the tolerance for more records to settle it."
    return f"It scatters so much that {_MOST_RECORDS:.0f} times as many seeds would not settle it."
