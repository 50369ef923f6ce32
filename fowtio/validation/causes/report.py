"""What a report says about the causes of failed comparisons."""

from __future__ import annotations

from collections.abc import Sequence

from fowtio.alerts import FAIL, first_few
from fowtio.report.quantities import display_unit
from fowtio.report.table import Table, columns, table_of, transposed
from fowtio.validation.criteria import RAO
from fowtio.validation.differences import amount, difference_text, subject_of
from fowtio.validation.hydro_loads import differing_loads
from fowtio.validation.results import Cause, Improvement, Validation

UNEXPLAINED = "unexplained"
METHOD = (
    "A failing load case is solved again with one condition or part of the model changed at a time."
    " The changes whose prediction comes closer to the records are then compared with them in full."
    " A change is established as the cause if it removes most failed checks, at least halves their"
    " differences, and no other change does so. The verdict remains that of the model as given."
)


def _searched(comparisons: Sequence[Validation]) -> list[Validation]:
    return [comparison for comparison in comparisons if comparison.search is not None]


def causes_table(comparisons: Sequence[Validation]) -> Table | None:
    """Return each change that helps, and each case that none explains; None without a search."""
    rows = []
    for comparison in _searched(comparisons):
        for cause in comparison.causes:
            counts = f"{cause.failed_before} → {cause.failed_after}"
            largest = _improvement(cause.improvements[0])
            finding = _finding(cause)
            rows.append((comparison.title, cause.subject, finding, counts, largest, cause.setting))
        if not comparison.causes:
            finding = _without_change(comparison)
            rows.append((comparison.title, "–", finding, str(comparison.failures), "–", "–"))
    if not rows:
        return None
    note = (
        "The verdict is that of the model as given, without these changes. Each was tried in its"
        " own case only; a line outside LOAD CASES changes the other cases too."
    )
    headings = columns(
        "Case | Change of | Finding | Failed checks",
        "Largest difference that it removes | Line of the study",
    )
    title = "Causes found by experiment"
    return Table(
        name="causes", title=title, columns=headings, rows=tuple(rows), note=note, whole=True
    )


def _without_change(comparison: Validation) -> str:
    """Return what is known of the cause of a failure that no change of the study mends."""
    if loads := differing_loads(comparison):
        return f"the {' and the '.join(loads)} of the model"
    subjects = _warned_of([comparison])
    return f"possibly the deck; see the warnings on {subjects}" if subjects else UNEXPLAINED


def _warned_of(comparisons: Sequence[Validation]) -> str:
    """Return the subjects of the warnings about the decks of the records, such as an input."""
    alerts = (alert for comparison in comparisons for alert in comparison.deck_warnings)
    kinds = dict.fromkeys(alert.kind or alert.code for alert in alerts)
    return ", ".join(kind.replace("_", " ") if kind.islower() else kind for kind in kinds)


def _finding(cause: Cause) -> str:
    if not cause.established:
        return f"helps, but is not established, because {cause.doubt}"
    return "cause; the value is fitted, so confirm it" if cause.fitted else "cause"


def _improvement(improvement: Improvement) -> str:
    """Give the model's value in a check before and after a change, with that of the reference."""
    check = improvement.check
    if check.stage == RAO:
        errors = (amount(check, value) for value in (improvement.before, improvement.after))
        return f"error of {subject_of(check)}: {' → '.join(errors)}"
    unit, factor = display_unit(improvement.unit)
    before, after, reference = (
        factor * value for value in (improvement.before, improvement.after, improvement.reference)
    )
    values = f"{before:z.3g} → {after:z.3g} {unit} (reference: {reference:z.3g})".replace("-", "−")
    return f"{check.label} of {check.channel}: {values}"


def tried(comparisons: Sequence[Validation]) -> list[str]:
    """Return a sentence on all that was tried for each failing load case."""
    sentences = []
    for comparison in _searched(comparisons):
        assert comparison.search is not None
        text = f"{comparison.title}: {', '.join(comparison.search.tried) or 'nothing'}."
        if untried := comparison.search.untried:
            text += f" Not tried: {', '.join(untried)}."
        if unsolved := comparison.search.unsolved:
            text += f" The model has no solution with: {'; '.join(unsolved)}."
        sentences.append(text)
    return [*sentences, *_not_searched(comparisons)]


def _not_searched(comparisons: Sequence[Validation]) -> list[str]:
    """Return a sentence on the failing load cases that a search left out, if there are any."""
    titles = [c.title for c in comparisons if c.failures and c.search is None]
    if not titles or not _searched(comparisons):
        return []
    return [f"No cause was sought in {first_few(titles)}; validate such a case by itself."]


def differences_table(comparisons: Sequence[Validation], verdict: str) -> Table | None:
    """Tabulate the channels whose worst verdict is `verdict`: FAIL or INCONCLUSIVE."""
    rows = [
        {
            "Case": comparison.title,
            "Channel": difference.check.channel,
            "Error": difference_text(comparison, difference.check),
            "Evidence": difference.evidence,
            **(
                {"Cause": _causes_of(comparison, difference.check.channel)}
                if verdict == FAIL
                else {}
            ),
        }
        for comparison in comparisons
        for difference in comparison.differences
        if difference.check.verdict == verdict
    ]
    if not rows:
        return None
    title = (
        "Channels that fail" if verdict == FAIL else "Differences within the sampling uncertainty"
    )
    return table_of(f"differences_{verdict}", title, transposed(rows))


def _causes_of(comparison: Validation, channel: str) -> str:
    """Return the changes that mend failed checks of a channel, and the quantities that remain."""
    if comparison.search is None:
        return _without_change(comparison) if differing_loads(comparison) else "not sought"
    remaining = {c.key: c for c in comparison.checks if (c.channel, c.verdict) == (channel, FAIL)}
    subjects = []
    for cause in comparison.causes:
        mended = [i.check for i in cause.improvements if i.check.channel == channel]
        if mended:
            subjects.append(cause.subject if cause.established else f"possibly {cause.subject}")
        for check in mended:
            remaining.pop(check.key, None)
    if subjects and remaining:
        labels = dict.fromkeys(check.label for check in remaining.values())
        subjects.append(f"{', '.join(labels)} {UNEXPLAINED}")
    return "; ".join(subjects) or _without_change(comparison)


def summary(comparisons: Sequence[Validation]) -> list[str]:
    """Return a few sentences on what the search has found; none without a search."""
    by_subject: dict[str, dict[str, Cause]] = {}
    unexplained = []
    for comparison in _searched(comparisons):
        established = [cause for cause in comparison.causes if cause.established]
        for cause in established:
            by_subject.setdefault(cause.subject, {})[comparison.title] = cause
        if not established and not differing_loads(comparison):
            unexplained.append(comparison)
    sentences = []
    for subject, by_case in by_subject.items():
        before = sum(cause.failed_before for cause in by_case.values())
        after = sum(cause.failed_after for cause in by_case.values())
        sentences.append(
            f"In {first_few(by_case)}, a change of the {subject} reduces the failures from {before}"
            f" to {after}."
        )
    if unexplained:
        titles = first_few(comparison.title for comparison in unexplained)
        sentences.append(f"No cause was established for {titles}.")
    if subjects := _warned_of(unexplained):
        sentences.append(
            f"A possible cause is what the model lacks of the deck; see the warnings on {subjects}."
        )
    if leads := dict.fromkeys(cause.subject for c in unexplained for cause in c.causes):
        sentences.append(
            f"However, fewer checks fail after a change of the {first_few(leads)}; see the table"
            ' "Causes found by experiment".'
        )
    if untried := dict.fromkeys(s for c in unexplained if c.search for s in c.search.untried):
        sentences.append(f"The search ended before it tried {first_few(untried)}.")
    return [*sentences, *_not_searched(comparisons)]
