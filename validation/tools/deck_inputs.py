"""The reference page of deck inputs, in Markdown."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from fowtio.formats.deck.account.rules import (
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


def inputs_page() -> str:
    """Return the counts of inputs by state, followed by the table of each kind of file."""
    tables = [input_table(module) for module in sorted(MODULES, key=lambda name: name != "main")]
    counts = {table.title: state_counts(table) for table in tables}
    counts["**Total**"] = sum(counts.values(), Counter())
    lines = [_row("file", *STATES), "|---|--:|--:|--:|"]
    lines += [_row(title, *(str(n[state]) for state in STATES)) for title, n in counts.items()]
    for table in tables:
        lines += [
            f"\n## {table.title}\n",
            f"Unless stated, the inputs apply {PARTS[table.part]}.\n",
        ]
        lines += [_row("inputs", "state", "condition, reason or likely effect"), "|---|---|---|"]
        for rule in table.rules:
            names = ", ".join(rule.names).replace("*", "other columns")
            if rule.table:
                names += f" (table: {rule.table})"
            lines.append(_row(names, rule.state, " ".join(_sentences(rule, table)).strip()))
    return "\n".join(lines) + "\n"


def state_counts(table: RuleTable) -> Counter[str]:
    """Count each name once: as used if any row uses it, or else as not modelled if any says so."""
    states = ({r.state for r in rules} for name, rules in table.by_name.items() if name != "*")
    return Counter(min(own, key=(USED, NOT_MODELLED, NO_EFFECT).index) for own in states)


def _sentences(rule: Rule, table: RuleTable) -> Iterator[str]:
    if rule.when:
        yield f"Condition: `{rule.when}`."
    if rule.part != table.part:
        yield f"Applies {PARTS[rule.part]}."
    if rule.of:
        yield f"Reported with {', '.join(rule.of)}."
        return
    yield rule.text
    if rule.state != NOT_MODELLED:
        return
    if rule.neutral:
        yield f"Neutral: {' or '.join(f'`{value}`' for value in rule.neutral)}."
    if isinstance(rule.minor, str):
        yield f"**Warning**; a note if `{rule.minor}`."
    elif not rule.text.endswith("refused.") or ". " in rule.text:
        yield "**Note.**" if rule.minor else "**Warning.**"


def _row(*cells: str) -> str:
    return f"| {' | '.join(cells)} |"
