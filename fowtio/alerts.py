"""Alerts: errors, warnings and notes about a model or its results."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from html import escape
from pathlib import Path

from fowtio.errors import CheckError

ERROR, WARNING, INFO = "error", "warning", "info"
SEVERITIES = (ERROR, WARNING, INFO)
PASSED, ATTENTION, FAILED = "passed", "attention", "failed"  # results in JSON, and styles in HTML
PASS, INCONCLUSIVE, FAIL = "pass", "inconclusive", "fail"
VERDICTS = {PASSED: PASS, ATTENTION: INCONCLUSIVE, FAILED: FAIL}
SIGNS = {PASSED: "✓", ATTENTION: "▲", FAILED: "✕"}


@dataclass(frozen=True, kw_only=True)
class Alert:
    """One finding of a check.

    Attributes
    ----------
    severity : str
        Of SEVERITIES. No statistics are shown for a load case with an error.
    code : str
        Name of the check.
    message : str
        What was found, with its value.
    remedy : str
        What to do about it.
    states : tuple of str
        Names of the load cases that it concerns; empty: all.
    """

    severity: str
    code: str
    message: str
    remedy: str = ""
    states: tuple[str, ...] = ()

    def __str__(self) -> str:
        return f"{self.message} {self.remedy}".strip()


@dataclass(frozen=True, kw_only=True)
class Verdict:
    """The outcome of a check, on the first page of a report.

    Attributes
    ----------
    result : str
        PASSED, ATTENTION or FAILED.
    """

    result: str
    title: str
    reason: str = ""

    def __str__(self) -> str:
        return f"{SIGNS[self.result]} {VERDICTS[self.result]}"

    def _repr_html_(self) -> str:
        """The verdict with a sign and a colour."""
        reason = f" <span>{escape(self.reason)}</span>" if self.reason else ""
        return (
            f'<p class="verdict {self.result}"><b aria-hidden="true">{SIGNS[self.result]}</b>'
            f"<strong>{escape(self.title)}</strong>{reason}</p>"
        )


def plausibility(alerts: Iterable[Alert]) -> Verdict:
    """Return what the checks of a study found, as one verdict."""
    found = list(dict.fromkeys(alerts))
    errors, warnings = (sum(a.severity == kind for a in found) for kind in (ERROR, WARNING))
    if errors:
        reason = "No statistics are shown for the load cases concerned."
        return Verdict(
            result=FAILED, title=f"Plausibility: {counted(errors, 'error')}", reason=reason
        )
    if warnings:
        reason = "The validity of the results is limited."
        title = f"Plausibility: {counted(warnings, 'warning')}"
        return Verdict(result=ATTENTION, title=title, reason=reason)
    return Verdict(result=PASSED, title="Plausibility: no errors, no warnings")


def counted(number: int, noun: str) -> str:
    """Return a number with a noun in singular or plural."""
    return f"{number} {noun}{'' if number == 1 else 's'}"


def has_errors(alerts: Iterable[Alert], case: str | None = None) -> bool:
    """Return whether there is an error.

    Parameters
    ----------
    case : str, optional
        Only errors that concern this load case.
    """
    return any(
        a.severity == ERROR and (case is None or not a.states or case in a.states) for a in alerts
    )


def concerning(alerts: Iterable[Alert], cases: Iterable[str]) -> tuple[Alert, ...]:
    """Return the errors and warnings that apply to at least one of the named load cases."""
    names = set(cases)
    serious = (a for a in alerts if a.severity != INFO)
    return tuple(a for a in serious if not a.states or names.intersection(a.states))


def require_plausible(
    alerts: Iterable[Alert], case: str | None = None, path: Path | None = None
) -> None:
    """Raise an exception if there is an error.

    Parameters
    ----------
    case : str, optional
        Only errors that concern this load case.

    Raises
    ------
    CheckError
    """
    errors = [a for a in alerts if has_errors([a], case)]
    if errors:
        raise CheckError(errors, path)


def by_severity(alerts: Iterable[Alert]) -> list[Alert]:
    """Return alerts with errors first, each one once."""
    return sorted(dict.fromkeys(alerts), key=lambda alert: SEVERITIES.index(alert.severity))


def without_values(message: str) -> str:
    """Return a message without names in quotes and numbers, by which similar ones are found."""
    return re.sub(r"'[^']*'|[-+−]?\d[\d.]*", "", message)


def similar(alerts: Iterable[Alert]) -> list[list[Alert]]:
    """Return the groups of alerts that differ only in quoted names and numbers."""
    groups: dict[tuple, list[Alert]] = {}
    for alert in alerts:
        key = alert.severity, alert.code, without_values(alert.message)
        groups.setdefault(key, []).append(alert)
    return list(groups.values())


def notes_of(alerts: Iterable[Alert]) -> list[str]:
    """Return the texts of alerts that are neither errors nor warnings."""
    return [str(a) for a in alerts if a.severity == INFO]
