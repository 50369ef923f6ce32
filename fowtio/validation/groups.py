"""The verdict of each group of channels in words: what agrees, what does not, and what is open."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from math import degrees, isfinite

from fowtio.alerts import FAIL, INCONCLUSIVE, PASS, first_few, upper_bound
from fowtio.formats.series.channels import WAVE
from fowtio.report.table import Table, columns
from fowtio.validation.bands import PHASE
from fowtio.validation.criteria import GROUPS, NOT_EVALUATED, Check, worst
from fowtio.validation.differences import (
    Compared,
    difference_text,
    importance,
    joined,
    percent,
    relative_difference,
    subject_of,
)
from fowtio.validation.results import MEAN, SpectralValidation, Validation
from fowtio.validation.uncertainty import RINGING

_Found = tuple[Compared, Check]


@dataclass(frozen=True, kw_only=True)
class GroupVerdict:
    """The verdict of one group of channels in some cases.

    Attributes
    ----------
    group : str
        Such as "platform motions", "tower", "moorings", "rotor" or "controller".
    agrees_within, phase_within : float or None
        The largest relative difference, and that of a phase [rad], among the checks that pass.
    statement : str
        What agrees and what does not. For an inconclusive group, it says which difference the
        records exclude, and what would settle it.
    """

    group: str
    verdict: str
    agrees_within: float | None
    phase_within: float | None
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
        passed = [(c, check) for c, check in found if check.verdict == PASS]
        phases = [check.error for _, check in passed if check.quantity == PHASE]
        sizes = [_size((c, check)) for c, check in passed if check.quantity != PHASE]
        verdict = worst(cases.values())
        obstacles = list(_lacking(cases, group))
        if verdict == INCONCLUSIVE and any(c.evidence.has_errors for c in cases):
            obstacles.append("Correct the error in the reference data first.")
        elif verdict == INCONCLUSIVE and any(f.prevents_pass for c in cases for f in c.findings):
            obstacles.append("Resolve the difference of sign or timing first.")
        findings = _findings(found, names_case=len(comparisons) > 1, advises=not obstacles)
        sentences = [*obstacles, *findings]
        if verdict != PASS and (passes := list(cases.values()).count(PASS)):
            sentences.append(f"The group passes in {passes} of {len(cases)} cases.")
        verdicts.append(
            GroupVerdict(
                group=group,
                verdict=verdict,
                agrees_within=max(sizes, default=None),
                phase_within=max(phases, default=None),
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
    """Yield a sentence each on the groups that fail, that are inconclusive and that pass."""
    for verdict, words in (
        (FAIL, "The model fails in"),
        (INCONCLUSIVE, "The result is inconclusive for"),
    ):
        if names := [f"the {v.group}" for v in verdicts if v.verdict == verdict]:
            yield f"{words} {joined(names)}."
    if passing := [v for v in verdicts if v.verdict == PASS]:
        parts = [
            f"the {v.group} within {upper_bound(100 * (v.agrees_within or 0.0))} %" for v in passing
        ]
        yield f"In the evaluated results, model and reference agree in {joined(parts)}."
    if phases := [v.phase_within for v in passing if v.phase_within is not None]:
        yield f"The phases of their RAOs agree within {upper_bound(degrees(max(phases)))}°."


def case_line(comparison: Compared) -> str:
    """Return the verdicts of one case and of its groups in one line."""
    case = comparison.evidence
    groups = "; ".join(f"{group}: {verdict}" for group, verdict in case.groups.items())
    return f"{case.title}: {comparison.verdict}" + (f" ({groups})" if len(case.groups) > 1 else "")


def _lacking(comparisons: Iterable[Compared], group: str) -> Iterator[str]:
    """Yield a sentence on the parts of a group that only the records have, if there are any."""
    lacks = (lack for c in comparisons for lack in c.evidence.lacking if lack.group == group)
    if parts := list(dict.fromkeys(map(str, lacks))):
        yield f"The records have {joined(parts)}, which must be added to the model."


def _findings(found: Sequence[_Found], *, names_case: bool, advises: bool) -> Iterator[str]:
    """Yield the sentences on the checks of one group; `advises` adds what would settle it."""

    def having(verdict: str) -> list[_Found]:
        return [(comparison, check) for comparison, check in found if check.verdict == verdict]

    def sentence(comparison: Compared, clause: str) -> str:
        if names_case:
            return f"In {comparison.evidence.title}, {clause}."
        return f"{clause[0].upper()}{clause[1:]}."

    failed, undecided = having(FAIL), having(INCONCLUSIVE)
    passes = not (failed or undecided)
    agreeing = [(c, check) for c, check in having(PASS) if check.quantity != PHASE]
    if agreeing and passes:
        comparison, check = max(agreeing, key=_size)
        case = f" in {comparison.evidence.title}" if names_case else ""
        yield (
            f"The largest evaluated difference is {percent(_size((comparison, check)))} %, in"
            f" {subject_of(check)}{case} (tolerance {100 * (check.tolerance or 0.0):g} %)."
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
        comparison, check = max(undecided, key=_size)
        yield sentence(comparison, difference_text(comparison, check))
        if advises:
            yield _remedy(comparison, check)

    settled = [(c, check) for c, check in having(NOT_EVALUATED) if check.is_settled_excess]
    if settled and passes:
        comparison, check = max(settled, key=_size)
        size = percent(_size((comparison, check)))
        yield (
            f"A difference of {size} % in {subject_of(check)} may be chance, as its"
            f" {check.settled_by} passes."
        )


def _size(found: _Found) -> float:
    return abs(relative_difference(*found))


def _remedy(comparison: Compared, check: Check) -> str:
    """Return a sentence on what would settle a check that is inconclusive by its uncertainty."""
    if not isinstance(comparison, Validation) or not isfinite(comparison.duration):
        return "A longer record, or one with less noise, would settle it."
    rings = check.sampling.excess > RINGING
    if rings or comparison.kind == MEAN:
        return "The record has not settled; simulate for longer, or start at the mean position."
    if WAVE not in comparison.origins:
        return "To settle it, give the wave elevation or more records."
    if any(finding.subject == "record length" for finding in comparison.findings):
        return "To settle it, give a longer record, which allows a replay."
    if isinstance(comparison, SpectralValidation) and comparison.replay.needs_wind_field:
        return "To settle it, give the wind field (WindFields) or more records."
    return "To settle it, give longer or more records."
