"""All checks of a validation at a glance: their errors as a heat map, and their tolerances."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from math import degrees, isfinite

from fowtio.alerts import ATTENTION, FAIL, FAILED, INCONCLUSIVE, PASS
from fowtio.report.document import HeatMap, Shade
from fowtio.report.table import Table, columns
from fowtio.study.references import CALIBRATION
from fowtio.validation.bands import PHASE
from fowtio.validation.criteria import DECAY, NOT_EVALUATED, RAO, Check
from fowtio.validation.differences import (
    Compared,
    amount,
    case_remark,
    difference_text,
    importance,
    percent,
    relative_difference,
)
from fowtio.validation.results import Case

STAGE_NAMES = {RAO: "RAOs", DECAY: "decay tests"}
_VERDICT_LEVELS = {FAIL: FAILED, INCONCLUSIVE: ATTENTION, PASS: "low"}  # the worst comes first
_CHANNELS, _LINES = 6, 32  # of the overview, so that the first page holds it
_LEGEND = {
    "low": "pass, up to ⅓ of the tolerance",
    "medium": "up to ⅔",
    "high": "up to the tolerance",
    ATTENTION: INCONCLUSIVE,
    FAILED: FAIL,
    "": "not evaluated",
}


def heat_map(cases: Sequence[Case], stage: str) -> HeatMap:
    """Return the errors of a stage by case, quantity and channel, coloured by their tolerances.

    `stage` is the kind of comparison: RAO, PREDICTION, REPLAY or DECAY.
    """
    # The case with the most checks sets the order of the quantities and the channels.
    checks = [c for case in sorted(cases, key=lambda case: -len(case.checks)) for c in case.checks]
    labels = list(dict.fromkeys(check.label for check in checks))

    # Of the bands of an RAO, the worst comes last and so takes the cell.
    def order(check: Check) -> tuple:
        severity = check.verdict == FAIL, check.verdict == INCONCLUSIVE
        return labels.index(check.label), *severity, abs(check.error)

    cells = {
        (_name(case), *_row_and_column(check)): _shade(check)
        for case in cases
        for check in sorted(case.checks, key=order)
        if check.stage == stage and not check.negligible
    }
    meaning = (
        "Each cell gives the worst band; phases are in degrees."
        if stage == RAO
        else "A plus sign means that the model value is above the reference. A mean near zero can"
        " have a large relative error."
    )
    return HeatMap(
        title=f"Errors of the {STAGE_NAMES.get(stage, stage)} in per cent",
        caption=f"{meaning} A cell is empty if the quantity is negligible or is not compared.",
        cells=cells,
        columns=labels if stage == DECAY else list(dict.fromkeys(c.channel for c in checks)),
        legend=_LEGEND,
        cases={_name(case): case.title for case in cases},
    )


def case_overview(comparisons: Sequence[Compared], channels: Sequence[str]) -> HeatMap:
    """Return the table of the first page, with one row for each case.

    Of very many cases, those with the worst verdicts keep their rows and their remarks, so that
    the table has at most `_LINES` lines.
    """
    worst_first = sorted(comparisons, key=lambda c: list(_VERDICT_LEVELS).index(c.verdict))
    shown = [c for c in comparisons if c in worst_first[: _LINES - 2]]
    # A remark may need two lines.
    remarked = [c for c in worst_first if c.verdict == FAIL][: (_LINES - len(shown)) // 2]
    main = list(channels[:_CHANNELS])
    # Decay tests of several channels in one file have the same title.
    titles = [_name(comparison.evidence) for comparison in comparisons]
    names = {
        comparison: f"{title} ({titles[: k + 1].count(title)})" if title in titles[:k] else title
        for k, (comparison, title) in enumerate(zip(comparisons, titles, strict=True))
    }

    caption = (
        "Each cell gives the worst check of a channel in per cent, with a plus sign if fowtio is"
        " above the reference. A mean near zero is shown relative to the channel's largest value."
        " σ: standard deviation; DEL: damage-equivalent load; RAO: response amplitude operator;"
        " T[k]: tension of line k."
    )
    if len(shown) < len(comparisons):
        caption += f" These are the {len(shown)} worst of {len(comparisons)} cases."
    return HeatMap(
        title="Results by case",
        caption=caption,
        cells={
            (names[comparison], "", column): cell
            for comparison in shown
            for column, cell in _case_cells(comparison, main).items()
        },
        columns=["Verdict", "Checks passed", *main],
        legend=_LEGEND,
        remarks={names[comparison]: case_remark(comparison) for comparison in remarked},
    )


def _case_cells(comparison: Compared, channels: Sequence[str]) -> dict[str, Shade]:
    """Return the cells of one case in the overview, by column."""
    evaluated = [check for check in comparison.checks if check.verdict != NOT_EVALUATED]
    passed = sum(check.verdict == PASS for check in evaluated)
    cells = {
        "Verdict": Shade(comparison.verdict, _VERDICT_LEVELS[comparison.verdict]),
        "Checks passed": Shade(f"{passed} of {len(evaluated)}"),
    }
    for channel in channels:
        # A large difference is shown even if it has no verdict.
        if checks := [c for c in comparison.checks if c.channel == channel and not c.negligible]:
            check = max(checks, key=lambda check: importance(comparison, check))
            relative = relative_difference(comparison, check)
            size = percent(relative, signed=True) if isfinite(relative) else ""
            if size and check.stage == RAO:
                size = amount(check, relative).removesuffix(" %")
            label = "σ" if check.quantity == "same_waves" else check.label
            tip = difference_text(comparison, check)
            cells[channel] = replace(_shade(check), text=f"{label} {size}", tip=tip)
    return cells


def tolerances(cases: Sequence[Case]) -> Table | None:
    """Return the tolerances by quantity, None if nothing is evaluated."""
    # Cases with the same quantity, tolerance and channels share a row.
    names: dict[tuple[str, str, str], list[str]] = {}
    for case in cases:
        # The channels are grouped by quantity and by tolerance, as keys of an ordered set.
        channels: dict[str, dict[float | None, dict[str, None]]] = {}
        for check in case.checks:
            if not check.negligible:
                by_tolerance = channels.setdefault(check.label, {})
                by_tolerance.setdefault(check.tolerance, {})[check.channel] = None
        for label, by_tolerance in channels.items():
            for tolerance in sorted(t for t in by_tolerance if t is not None):
                listed = ", ".join(by_tolerance[tolerance]) if len(by_tolerance) > 1 else "all"
                size = (
                    f"{degrees(tolerance):.1f}°" if label == PHASE else f"{100 * tolerance:.3g} %"
                )
                names.setdefault((label, size, listed), []).append(_name(case))
    rows = tuple((", ".join(titles), *row) for row, titles in names.items())
    headings = columns("Cases | Quantity | Tolerance | Channels")
    return (
        Table(name="tolerances", title="Tolerances", columns=headings, rows=rows) if rows else None
    )


def _name(case: Case) -> str:
    return f"{case.title} (calibration)" if case.use == CALIBRATION else case.title


def _row_and_column(check: Check) -> tuple[str, str]:
    """A decay test has one channel, so its quantities are the columns."""
    return (check.channel, check.label) if check.stage == DECAY else (check.label, check.channel)


def _shade(check: Check) -> Shade:
    """Return the heat-map cell of a check: its error, colour level and tooltip."""
    size = abs(check.error)
    tip = f"{check.verdict}: {check.reason}".removesuffix(": ")
    level = {INCONCLUSIVE: ATTENTION, FAIL: FAILED}.get(check.verdict, "")
    if check.tolerance is not None:
        tip += f"; tolerance {amount(check, check.tolerance)}"
        if check.verdict == PASS:
            thirds_exceeded = sum(3 * size > k * check.tolerance for k in (1, 2))
            level = ("low", "medium", "high")[thirds_exceeded]
    text = percent(check.error, signed=True)
    if check.stage == RAO:  # a root mean square has no sign
        text, tip = amount(check, size).removesuffix(" %"), f"{tip}; {check.band}"
    return Shade(text if isfinite(size) else "", level, tip)
