"""Alerts: errors, warnings and notes about a model or its results.

An error says that the result must not be used, and a warning that a named result may be off by more
than about 10 %. Everything else is a note.

Alerts are ranked, grouped and marked by their data alone. Their sentences are for people, and no
code reads them. A message gives the consequence for a result, and then the cause.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from html import escape
from pathlib import Path

from fowtio.errors import CheckError

ERROR, WARNING, INFO = "error", "warning", "info"
SEVERITIES = (ERROR, WARNING, INFO)
PASSED, ATTENTION, FAILED = "passed", "attention", "failed"  # results in JSON, and styles in HTML
PASS, INCONCLUSIVE, FAIL = "pass", "inconclusive", "fail"
VERDICTS = {PASSED: PASS, ATTENTION: INCONCLUSIVE, FAILED: FAIL}
SIGNS = {PASSED: "✓", ATTENTION: "▲", FAILED: "✕"}
WARNING_EFFECT = 0.1  # relative error of a result above which an alert is a warning
_UNKNOWN_EFFECT = 0.5  # for the order only; most alerts without an estimate concern a wrong input
_INSTABILITIES = ("unstable", "damping", "edgewise", "unstable_mode", "state_space_unstable")
# These state a limit of the chosen model, which holds whatever the user's files contain.
_GENERIC = (
    *("open_loop", "no_blade_data", "generic_rotor", "generic_controller"),
    *("light_damping", "sampling_error"),
)
# The codes of the alerts that a cause can bring about; there must be no cycle.
_CONSEQUENCES = {
    "incomplete_study": "no_load_cases",
    "no_aerodynamics": "no_controller deck_condition",
    "deck_condition": "undamped light_damping large_motion",  # without aerodynamic damping
    "missing_motions": "undamped light_damping",  # likewise
    "no_controller": "deck_condition",
    "no_moorings": "natural_period published_period offset large_motion",
    "constants": "balance offset",
    "reference_point": "hydrostatic_stiffness natural_period published_period",
    "another_hull": "reference_point hydrostatic_stiffness haskind balance published_period",
    "anchors": "mooring_depth line_properties asymmetric_moorings mooring_lines",
    "line_properties": "balance natural_period published_period mooring_lines",
    "balance": "offset published_period",
    "natural_period": "published_period",
    "sea": "sea_spectrum large_motion air_gap slack_line taut_line",
    "frequency_grid": "sea_spectrum unresolved_resonance",
    "unstable": "damping light_damping overspeed rotor_convergence large_motion",
    "damping": "light_damping overspeed rotor_convergence",
    "edgewise": "light_damping",
    "blade_stall": "light_damping",
    "undamped": "light_damping unresolved_resonance",
    "offset": "large_motion",
    "large_motion": "air_gap slack_line taut_line line_shape",
}


@dataclass(frozen=True, kw_only=True)
class Alert:
    """One finding of a check.

    Attributes
    ----------
    severity : str
        Of SEVERITIES. No statistics are shown for a load case with an error.
    code : str
        Name of the check.
    kind : str
        Tells apart the findings of one `code` that can recur, such as in several load cases.
        Reports show only the worst of the alerts that have the same code and kind.
    message : str
        The consequence for a result, and its cause.
    remedy : str
        What to do about it.
    states : tuple of str
        Names of the load cases that it concerns; empty: all.
    files : tuple of str
        Names of the input files, where several files can have the same finding.
    effect : float or None
        Estimated relative error of the result that the message names; None without an estimate.
    size : float
        Tells which of similar alerts without an `effect` is the worst, which has the largest size.
        Its unit depends on the kind, so JSON documents leave it out.
        Each kind has its own measure, such as a probability or an angle.
    channels : tuple of str
        The channels that are doubtful, and are marked in tables; empty if the alert names none.
    related : tuple of Alert
        Further alerts with the same cause; only `by_cause` fills it.
    """

    severity: str
    code: str
    kind: str = ""
    message: str
    remedy: str = ""
    states: tuple[str, ...] = ()
    files: tuple[str, ...] = ()
    effect: float | None = None
    size: float = field(default=0.0, compare=False, metadata={"internal": True})
    channels: tuple[str, ...] = ()
    related: tuple[Alert, ...] = ()

    def __str__(self) -> str:
        files = f"This concerns {first_few(self.files)}." if self.files else ""
        return " ".join(filter(None, (self.message, files, self.remedy)))

    def with_texts(self, change: Callable[[str], str]) -> Alert:
        """Return the alert with a function applied to each text that can name a file."""
        return replace(
            self,
            kind=change(self.kind),
            message=change(self.message),
            remedy=change(self.remedy),
            files=tuple(map(change, self.files)),
        )


def note(
    text: str, kind: str = "", *, code: str = "assumption", files: Iterable[str] = ()
) -> Alert:
    """Return a note, whose text is completed to a sentence."""
    if re.match(r"[a-z]+\b(?![./])", text):  # a file name keeps its small letter
        text = text[0].upper() + text[1:]
    text += "" if text.endswith((".", "?")) else "."
    return Alert(severity=INFO, code=code, kind=kind, message=text, files=tuple(files))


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
    severities = [alert.severity for alert in by_cause(alerts)]
    if errors := severities.count(ERROR):
        reason = "No statistics are shown for the load cases concerned."
        return Verdict(
            result=FAILED, title=f"Plausibility: {with_count(errors, 'error')}", reason=reason
        )
    if warnings := severities.count(WARNING):
        reason = "The results named below may be off by more than 10 %."
        title = f"Plausibility: {with_count(warnings, 'warning')}"
        return Verdict(result=ATTENTION, title=title, reason=reason)
    return Verdict(result=PASSED, title="Plausibility: no errors, no warnings")


def severity_of(effect: float) -> str:
    """Return the severity of an alert from the relative error of the result that it names."""
    return WARNING if effect > WARNING_EFFECT else INFO


def with_count(number: int, noun: str) -> str:
    """Return a number with a noun in singular or plural."""
    return f"{number} {noun}{'' if number == 1 else 's'}"


def has_errors(alerts: Iterable[Alert], case: str | None = None) -> bool:
    """Return whether there is an error.

    Parameters
    ----------
    case : str, optional
        Only errors that concern this load case.
    """
    # `states` names the load cases that an alert concerns; if it is empty, it concerns all.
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
    """Raise an exception if the plausibility checks have found an error.

    Parameters
    ----------
    case : str, optional
        Only errors that concern this load case.
    path : Path, optional
        The study or deck that the message names.

    Raises
    ------
    CheckError
        At least one of these alerts has the severity ERROR.
    """
    errors = [a for a in alerts if has_errors([a], case)]
    if errors:
        raise CheckError(errors, path)


def by_severity(alerts: Iterable[Alert]) -> list[Alert]:
    """Return the distinct alerts, sorted with the errors first.

    Within one severity, instabilities come first and the general limits of the model last. The
    alerts in between concern the user's own files, and begin with the largest effects.
    """

    def rank(alert: Alert) -> tuple:
        effect = alert.effect or _UNKNOWN_EFFECT
        is_stable, is_generic = alert.code not in _INSTABILITIES, alert.code in _GENERIC
        return SEVERITIES.index(alert.severity), is_stable, is_generic, -effect

    return sorted(dict.fromkeys(alerts), key=rank)


def by_cause(alerts: Iterable[Alert]) -> list[Alert]:
    """Condense errors and warnings to one alert per root cause, so that a report stays short.

    The `similar` alerts form a group, which its worst alert represents. The rest
    of the group, and the alerts that can follow from it (`_CONSEQUENCES`), become the `related`
    alerts of that one. Notes are left out, and the order is that of `by_severity`.
    """
    groups = similar(a for a in by_severity(alerts) if a.severity != INFO)

    def root_cause(group: list[Alert]) -> list[Alert]:
        """Follow the groups that explain a group back to one that no other group explains."""
        causes = (other for other in groups if all(_explains(other, a) for a in group))
        return next(map(root_cause, causes), group)

    roots = [root_cause(group) for group in groups]
    summaries = []
    for group in (group for group in groups if group in roots):
        worst = worst_of(group)
        members = [a for g, root in zip(groups, roots, strict=True) if root is group for a in g]

        # The remedy of the worst alert mentions the other alerts and their load cases (`states`).
        states = dict.fromkeys(name for alert in group for name in alert.states)
        remedy = worst.remedy
        if other_cases := [name for name in states if name not in worst.states]:
            remedy += f" There is a similar alert for {load_cases(other_cases)}."
        elif len(group) > 1:
            remedy += f" This is the most serious of {len(group)} similar alerts."
        if related_codes := dict.fromkeys(a.code for a in members if a not in group):
            remedy += f" These alerts probably follow from it: {', '.join(related_codes)}."
        members.remove(worst)
        summaries.append(
            replace(worst, remedy=remedy.strip(), states=tuple(states), related=tuple(members))
        )
    return summaries


def _explains(group: list[Alert], alert: Alert) -> bool:
    """Return whether `alert` can be a consequence of a group of similar alerts.

    The group must concern a load case of the alert. A warning never explains an error, which it
    would hide.
    """
    # `states` names an alert's load cases, and is empty for all.
    cause = group[0]
    return (
        alert.code in _CONSEQUENCES.get(cause.code, "").split()
        and (cause.severity == ERROR or alert.severity != ERROR)
        and any(not a.states or set(a.states) & set(alert.states) for a in group)
    )


def worst_of(alerts: Iterable[Alert]) -> Alert:
    """Return the most serious of `similar` alerts: by their effect, and then by their size."""
    return max(alerts, key=lambda alert: (alert.effect or 0.0, alert.size))


def upper_bound(value: float, decimals: int = 1) -> str:
    """Return a number for "within" or "up to"; it is rounded up, so that the claim is true."""
    scale = 10**decimals
    # The inner rounding keeps an exact 5 % at 5.0, although 100 × 0.05 may be slightly more.
    return f"{-(-round(value * scale, 6) // 1) / scale:z.{decimals}f}"


def first_few(names: Iterable[str]) -> str:
    """Return up to three names, and the number of the others."""
    texts = list(names)
    return ", ".join(texts[:3]) + (f" and {len(texts) - 3} more" if len(texts) > 3 else "")


def load_cases(names: Iterable[str]) -> str:
    """Return a phrase such as "load case 'a'" or "the load cases 'a', 'b'"."""
    quoted = [repr(name) for name in names]
    return f"load case {quoted[0]}" if len(quoted) == 1 else f"the load cases {first_few(quoted)}"


def similar(alerts: Iterable[Alert]) -> list[list[Alert]]:
    """Return the groups of alerts that have the same severity, code and kind.

    An alert with neither a kind nor a load case is a single fact on the input, and stands alone.
    """
    groups: dict[tuple[str, str, str] | int, list[Alert]] = {}
    for index, alert in enumerate(alerts):
        can_recur = alert.kind or alert.states
        key = (alert.severity, alert.code, alert.kind) if can_recur else index
        groups.setdefault(key, []).append(alert)
    return list(groups.values())


def notes_of(alerts: Iterable[Alert]) -> list[str]:
    """Return the texts of alerts that are neither errors nor warnings."""
    return [str(a) for a in alerts if a.severity == INFO]
