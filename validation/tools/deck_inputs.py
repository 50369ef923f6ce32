"""The reference of deck inputs: their counts in Markdown, and their list as CSV."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from fowtio.formats.deck.coverage.rules import (
    MODULES,
    NO_EFFECT,
    NOT_MODELLED,
    PARTS,
    STATES,
    USED,
    Rule,
    RuleTable,
    input_table,
)
from validation.tools.data_files import csv_text


def inputs_page() -> str:
    """Return the counts of inputs by kind of file and state."""
    counts = {table.title: state_counts(table) for table in _tables()}
    counts["**Total**"] = sum(counts.values(), Counter())
    lines = [_row("file", *STATES), "|---|--:|--:|--:|"]
    lines += [_row(title, *(str(n[state]) for state in STATES)) for title, n in counts.items()]
    return "\n".join(lines) + "\n"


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


def state_counts(table: RuleTable) -> Counter[str]:
    """Count each name once: as used if any row uses it, or else as not modelled if any says so."""
    states = ({r.state for r in rules} for name, rules in table.by_name.items() if name != "*")
    return Counter(min(own, key=(USED, NOT_MODELLED, NO_EFFECT).index) for own in states)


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


def _row(*cells: str) -> str:
    return f"| {' | '.join(cells)} |"
