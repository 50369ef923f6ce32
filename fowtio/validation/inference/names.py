"""Names of load cases from the names of their records."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from itertools import count, takewhile
from pathlib import Path

from fowtio.atomic import slug

_LONGEST = 32  # characters
_TOKEN = re.compile(r"\d+(?:[.p]\d+)?|[a-z]+|.")  # a number, a word or a separator
_SEED_WORD = re.compile(r"(?<![a-z])(seed|sd|s|run|r|no)[\W_]*$")


def case_names(files: Sequence[Sequence[Path]], descriptions: Sequence[str]) -> list[str]:
    """Return a unique name for the files of each load case, or else its description."""
    candidates = [_candidates([file.absolute() for file in seeds]) for seeds in files]
    uses = [Counter(column) for column in zip(*candidates, strict=True)]
    names: list[str] = []
    for own, description in zip(candidates, descriptions, strict=True):
        distinctive = (name for name, used in zip(own, uses, strict=True) if used[name] == 1)
        name = next(filter(None, distinctive), slug(description))
        numbered = (name if number == 1 else f"{name}_no{number}" for number in count(1))
        names.append(next(free for free in numbered if free not in names))
    return names


def _candidates(seeds: Sequence[Path]) -> list[str]:
    """Return names from the stems and folders of files, the best first; unusable ones are empty."""
    stems = [file.stem for file in seeds]
    stem = _common_part(stems)
    if stem == "main":  # the usual name of a run in a folder of its own
        stem = ""
    folder = _common_part([file.parent.name for file in seeds])
    above = _common_part([file.parent.parent.name for file in seeds])
    differ_by_folder = len(seeds) > 1 and len(set(stems)) == 1
    texts = "" if differ_by_folder else stem, folder, f"{folder} {stem}", above
    return [_usable(text) for text in texts]


def _common_part(names: Sequence[str]) -> str:
    """Return the start and end that names share, without the word before the seed's number."""
    if len(set(names)) == 1:
        return names[0].lower()
    # Whole numbers are compared, so that the seeds 11 and 12 do not share a 1.
    tokens = [_TOKEN.findall(name.lower()) for name in names]
    start = common_start(tokens)
    end = common_start([name[len(start) :][::-1] for name in tokens])[::-1]
    return f"{_SEED_WORD.sub('', ''.join(start))} {''.join(end)}".strip(" _-.")


def common_start(sequences: Sequence[Sequence[str]]) -> list[str]:
    """Return the letters or words with which all sequences begin."""
    shared = takewhile(lambda items: len(set(items)) == 1, zip(*sequences, strict=False))
    return [items[0] for items in shared]


def _usable(text: str) -> str:
    """Return a text as a short name of a load case; empty if it has no letter."""
    name = slug(text) if re.search("[a-z]", text) else ""
    # Long names usually begin with the turbine and end with the conditions.
    while len(name) > _LONGEST:
        name = name.partition("_")[2]
    return name
