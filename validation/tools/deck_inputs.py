"""The list of deck inputs as CSV."""

from __future__ import annotations

from collections.abc import Iterator

from fowtio.formats.deck.coverage.rules import (
    MODULES,
    NOT_MODELLED,
    PARTS,
    Rule,
    RuleTable,
    input_table,
)
from validation.tools.data_files import csv_text


def inputs_csv() -> str:
    """Return one row for each rule, in the order in which the rules apply."""
    rows = []
    for table in _tables():
        for rule in table.rules:
            names = ", ".join(rule.names).replace("*", "other columns")
            if rule.table:
                names += f" (table: {rule.table})"
            remark = " ".join(_sentences(rule)).strip()
            rows.append((table.title, names, rule.state, PARTS[rule.part], remark))
    headings = ("file", "inputs", "state", "applies", "condition, reason or likely effect")
    return csv_text(headings, rows)


def _tables() -> list[RuleTable]:
    return [input_table(module) for module in sorted(MODULES, key=lambda name: name != "main")]


def _sentences(rule: Rule) -> Iterator[str]:
    if rule.when:
        yield f"Condition: `{rule.when}`."
    if rule.of:
        yield f"Reported with {', '.join(rule.of)}."
        return
    yield rule.text
    if rule.state != NOT_MODELLED:
        return
    if rule.neutral:
        yield f"Neutral: {' or '.join(f'`{value}`' for value in rule.neutral)}."
    if isinstance(rule.minor, str):
        yield f"Warning; a note if `{rule.minor}`."
    elif not rule.text.endswith("refused.") or ". " in rule.text:
        yield "Note." if rule.minor else "Warning."
