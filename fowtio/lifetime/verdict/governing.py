"""Alerts of a lifetime, merged and related to the load cases that govern."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert, similar, with_count, worst_of
from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.fatigue.basis import listed_cases
from fowtio.lifetime.verdict.bounds import overspeeds
from fowtio.lifetime.verdict.results import LifetimeLoads
from fowtio.report.quantities import LOAD_UNITS
from fowtio.study.study_file import DESIGN_BASIS

_FACTORS = (
    *("design_factor", "mooring_factor", "rope_factor", "concentration"),
    *("member_concentration", "uls_factors", "als_factors", "anchor_factor"),
)


def governing_cases(study: LifetimeLoads) -> dict[str, LoadCase]:
    """Return the load cases with a design extreme or with most damage of a part, by name."""
    cases = [extreme.case for extreme in study.design.governing_extremes.values()]
    damages = [study.tower.by_case[:, study.worst]]
    damages += [line.damage.by_case[:, line.worst] for line in study.lines]
    cases += [study.loads.cases[int(damage.argmax())] for damage in damages if damage.any()]
    return {case.name: case for case in cases}


def lifetime_alerts(study: LifetimeLoads) -> tuple[Alert, ...]:
    """Return the alerts of the site and the merged alerts of all load cases.

    A warning becomes a note if it concerns only minor load cases, which govern no result, and
    their shares of the damage sum to less than a tenth.
    """
    case_alerts = _case_alerts(study)
    if overspeeds(study.loads) is not None:  # the verdict judges them
        case_alerts = [alert for alert in case_alerts if alert.code != "overspeed"]
    governing = governing_cases(study)
    minor_damage_shares = _minor_damage_shares(study, governing)

    alerts = list(study.site_alerts)
    for alert in merged_alerts(case_alerts, governing):
        # `states` are the names of the alert's load cases. Any that is not minor counts as 1.
        share = sum(minor_damage_shares.get(name, 1.0) for name in alert.states)
        is_minor = alert.severity == WARNING and alert.states and share < 0.1
        alerts.append(replace(alert, severity=INFO) if is_minor else alert)
    return tuple(alerts)


def _case_alerts(study: LifetimeLoads) -> list[Alert]:
    """Return the warnings and errors of the load cases, and the further alerts of broken lines."""
    case_alerts = [alert for alert in study.loads.alerts if alert.severity != INFO]
    intact = tuple(case_alerts)
    for alert in study.moorings.broken_alerts if study.moorings else ():
        same_kind = [a for a in intact if (a.code, a.kind) == (alert.code, alert.kind)]
        in_same_case = (a for a in same_kind if not a.states or {*a.states} & {*alert.states})
        if not any(a.size >= alert.size for a in in_same_case):
            # Its own kind keeps it from replacing the alert of the intact moorings.
            case_alerts.append(replace(alert, kind=f"{alert.kind}_broken") if same_kind else alert)
    return case_alerts


def _minor_damage_shares(study: LifetimeLoads, governing: dict[str, LoadCase]) -> dict[str, float]:
    """Return by name the largest share that each minor load case has in the damage of any load.

    A minor load case counts for fatigue, has no safety factor above 1, and is not `governing`.
    """
    is_load = np.isin(study.design.units, LOAD_UNITS)
    fractions = study.design.damage_fraction[:, is_load].max(axis=1)  # (load cases,)
    return {
        case.name: share
        for case, share in zip(study.loads.cases, fractions, strict=True)
        if case.hours and case.safety <= 1 and case.name not in governing
    }


def merged_notes(alerts: Iterable[Alert]) -> tuple[str, ...]:
    """Return the worst of each group of `similar` notes, and how many others it has."""

    def text(group: list[Alert]) -> str:
        others = with_count(len(group) - 1, "further note")
        return f"{worst_of(group)} ({others} like this one)" if group[1:] else str(group[0])

    return tuple(map(text, similar(alert for alert in alerts if alert.severity == INFO)))


def assumption_alerts(study: LifetimeLoads) -> Iterator[Alert]:
    """Yield warnings about settings that make a design load too small or a life too long."""
    cases = study.loads.cases
    settings = study.settings
    unsafe_factors = [name for name in _FACTORS if np.min(getattr(settings, name) or 1) < 1]
    if settings.capacity_factor > 1:
        unsafe_factors.append("capacity_factor")
    unsafe_entries = (value for value in DESIGN_BASIS if value.key in unsafe_factors)
    causes = [f"{value.name} is {getattr(settings, value.key)}" for value in unsafe_entries]
    if reduced := [case for case in cases if 0 < case.safety < 1]:
        causes.append(f"Safety is below 1 in {listed_cases(reduced)}")
    for cause in causes:
        yield Alert(
            severity=WARNING,
            code="safety_factor",
            message=f"Design loads or utilisations are too low, because {cause}.",
            remedy="Give the whole safety factors, which are 1 or more, and a capacity factor of"
            " 1 or less.",
        )

    # `has_verdict` means that the load cases describe a lifetime, so fatigue lives are reported.
    if study.has_verdict and (cause := study.missing_resonance):
        yield Alert(
            severity=WARNING,
            code="fatigue_assumption",
            message="The tower's fatigue life is too long, because it lacks the damage from the"
            f" tower's resonance. {cause}.",
            remedy="Set DOFs to 7 or more, and FreqMax above the tower mode.",
        )
    if study.has_verdict and (unused := [c for c in cases if not c.hours and not c.safety]):
        yield Alert(
            severity=WARNING,
            code="fatigue_assumption",
            message=f"The fatigue damage omits {listed_cases(unused)}, because neither Hours nor"
            " Safety is given there.",
            remedy="Give Hours or Safety, or remove the rows.",
        )


def merged_alerts(alerts: Iterable[Alert], governing: dict[str, LoadCase]) -> Iterator[Alert]:
    """Merge `similar` alerts into one with all their load cases.

    An alert's `states` are the names of its load cases. The worst alert of a `governing` load case
    is preferred, and its message then says how many of these are affected.
    """
    for group in similar(alerts):
        names = tuple(dict.fromkeys(name for alert in group for name in alert.states))
        governing_names = [name for name in names if name in governing]
        candidates = [a for a in group if set(a.states) & governing.keys()] or group
        worst = worst_of(candidates)
        if not governing_names:
            yield replace(worst, states=names)
        else:
            example = next(name for name in worst.states if name in governing)
            text = f"{worst.message} This affects the governing load case {example}"
            others = len(governing_names) - 1
            text += f" and {with_count(others, 'other')}." if others else "."
            yield replace(worst, message=text, states=names)
