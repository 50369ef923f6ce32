"""Random combinations of single changes."""

from __future__ import annotations

import json
import random
from collections.abc import Mapping

import pandas as pd

from validation.tools.differential.compare import AGREES, TOLERANCE
from validation.tools.differential.variants import BASE, COMBINATION, Variant, deck_texts, file_name

PARTS = 4  # single changes in a combination


def combinations_text(
    variants: Mapping[str, Variant], results: pd.DataFrame, seed: int, count: int
) -> str:
    """Return combinations.toml for a seed.

    Only changes that have an effect and agree without an alert are drawn: one reported change
    would excuse any error of its combination. The base decks take turns.
    """
    usable = (results.verdict == AGREES) & (results.effect > TOLERANCE) & (results.alert == "")
    names = results.index[usable & ~results.module.isin([BASE, COMBINATION])]
    pool, generator = [variants[name] for name in names if name in variants], random.Random(seed)
    bases = list(dict.fromkeys(change.base for change in pool))
    lines = [f"# python -m validation.tools.differential draw {seed} --count {count}"]
    for k in range(count):
        generator.shuffle(pool)
        parts = [next(change for change in pool if change.base is bases[k % len(bases)])]
        for change in pool:
            if len(parts) < PARTS and _is_independent(change, parts):
                parts.append(change)
        lines.append(f"combination_{k + 1:02} = {json.dumps([part.name for part in parts])}")
    return "\n".join([*lines, ""])


def _is_independent(change: Variant, parts: list[Variant]) -> bool:
    """Check if a change applies to the deck of the first part and overwrites no other edit."""
    lineage = parts[0].lineage
    if change.base not in lineage:
        return False
    others = [*lineage[len(change.lineage) - 1 :], *parts]
    taken = {(edit.file, edit.name) for other in others for edit in other.edits}
    files = deck_texts(parts[0])
    return all(file_name(e.file) in files and (e.file, e.name) not in taken for e in change.edits)
