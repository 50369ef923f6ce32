"""All checks of a validation at a glance: their errors as a heat map, and their tolerances."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from math import isfinite, isnan

from fowtio.alerts import ATTENTION, FAIL, FAILED, INCONCLUSIVE, PASS
from fowtio.report.document import HeatMap, Shade
from fowtio.report.table import Table, columns
from fowtio.study.references import CALIBRATION
from fowtio.validation.criteria import DECAY, NOT_EVALUATED, PREDICTION, RAO, REPLAY, Check
from fowtio.validation.figures import error_text
from fowtio.validation.results import Case

_STAGES = {RAO: "RAOs", DECAY: "decay tests"}
_GROUPS = {RAO: "waves", PREDICTION: "prediction", REPLAY: "replay", DECAY: "decay"}
_ROWS = ("rao", "mean", "std", "equivalent", "same_waves", "period", "damping")
_LEGEND = {
    "low": "pass, up to ⅓ of the tolerance",
    "medium": "up to ⅔",
    "high": "up to the tolerance",
    ATTENTION: INCONCLUSIVE,
    FAILED: FAIL,
    "": "excluded by the study",
}


def heat_map(cases: Sequence[Case], stage: str) -> HeatMap:
    """Return the errors of a stage by case, quantity and channel, coloured by their tolerances.

    `stage` is the kind of comparison: RAO, PREDICTION, REPLAY or DECAY.
    """
    # The case with the most checks sets the order of the quantities and the channels.
    checks = [c for case in sorted(cases, key=lambda case: -len(case.checks)) for c in case.checks]
    labels = list(dict.fromkeys(check.label for check in checks))
    cells = {
        (_name(case), *_row_and_column(check)): _shade(check)
        for case in cases
        for check in sorted(case.checks, key=lambda check: labels.index(check.label))
        if check.stage == stage and not check.negligible
    }
    return HeatMap(
        title=f"Errors of the {_STAGES.get(stage, stage)} in per cent",
        caption="A plus sign means that the model value is above the reference. A cell is empty if"
        " the quantity is negligible or is not compared.",
        cells=cells,
        columns=labels if stage == DECAY else list(dict.fromkeys(c.channel for c in checks)),
        legend=_LEGEND,
    )


def main_heat_map(cases: Sequence[Case], channels: Sequence[str]) -> HeatMap:
    """Return the errors of some channels for the first page; of several cases, the worst."""
    # Each cell (stage, quantity, channel) keeps its worst check and the title of that case.
    worst_by_cell: dict[tuple[str, str, str], tuple[Check, str]] = {}
    for stage, group in _GROUPS.items():
        checks = ((c, case.title) for case in cases for c in case.checks if c.stage == stage)
        for check, title in sorted(checks, key=lambda pair: _ROWS.index(pair[0].quantity)):
            if check.negligible or (check.channel not in channels and stage != DECAY):
                continue
            key = group, check.label, check.channel
            if key not in worst_by_cell or _badness(check) > _badness(worst_by_cell[key][0]):
                worst_by_cell[key] = check, title

    cells = {}
    for key, (check, title) in worst_by_cell.items():
        shade = _shade(check)
        cells[key] = replace(shade, tip=f"{title}, {shade.tip}")
    scope = f"Each cell shows the worst of {len(cases)} cases. " if len(cases) > 1 else ""
    return HeatMap(
        title="Errors of the main channels in per cent",
        caption=f"{scope}A plus sign means that fowtio is above the reference. The prediction uses"
        " only the load case, and the replay what the records tell of waves and wind.",
        cells=cells,
        columns=list(dict.fromkeys([*channels, *(channel for *_, channel in cells)])),
        legend=_LEGEND,
    )


def _badness(check: Check) -> tuple[bool, bool, float]:
    size = 0.0 if isnan(check.error) else abs(check.error)
    return check.verdict == FAIL, check.verdict != NOT_EVALUATED, size


def tolerances(cases: Sequence[Case]) -> Table | None:
    """Return the tolerances by case and quantity, None if nothing is evaluated."""
    # The channels are grouped by (case, quantity) and by tolerance, as keys of an ordered set.
    channels: dict[tuple[str, str], dict[float, dict[str, None]]] = {}
    for case in cases:
        for check in case.checks:
            if check.tolerance is not None and not check.negligible:
                by_tolerance = channels.setdefault((_name(case), check.label), {})
                by_tolerance.setdefault(check.tolerance, {})[check.channel] = None
    rows = tuple(
        (*key, 100 * tolerance, ", ".join(by_tolerance[tolerance]))
        for key, by_tolerance in channels.items()
        for tolerance in sorted(by_tolerance)
    )
    headings = columns("Case | Quantity | Tolerance [%:.1f] | Channels")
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
        tip += f"; tolerance {100 * check.tolerance:g} %"
        if check.verdict == PASS:
            thirds_exceeded = sum(3 * size > k * check.tolerance for k in (1, 2))
            level = ("low", "medium", "high")[thirds_exceeded]
    text = error_text(check, decimals=0 if size >= 0.1 else 1) if isfinite(size) else ""
    return Shade(text, level, tip)
