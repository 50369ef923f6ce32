"""The Source lines of the docstrings in model/ agree with the bibliography."""

import re

from tests.support import ROOT

BIBLIOGRAPHY = (ROOT / "docs/theory/bibliography.md").read_text(encoding="utf-8")
KEYS = re.findall(r"^- \*\*(.+?)\*\*: ", BIBLIOGRAPHY, re.MULTILINE)
SOURCE = re.compile(r'^ *Source: (.+?)(?:\n\n|""")', re.MULTILINE | re.DOTALL)


def cited_keys():
    """Yield the file and the key of each item of "Source: Key, details; Key." paragraphs."""
    for path in sorted((ROOT / "model").rglob("*.py")):
        for paragraph in SOURCE.findall(path.read_text(encoding="utf-8")):
            for item in " ".join(paragraph.split()).removesuffix(".").split("; "):
                yield path.relative_to(ROOT).as_posix(), item.partition(",")[0]


def test_every_source_begins_with_a_key():
    assert [(file, key) for file, key in cited_keys() if key not in KEYS] == []


def test_every_key_is_cited():
    assert set(KEYS) - {key for _, key in cited_keys()} == set()


def test_keys_are_unique():
    assert len(KEYS) == len(set(KEYS))
