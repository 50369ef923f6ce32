"""The values on which an OpenFAST result depends, for checksums that detect a changed deck."""

from __future__ import annotations

import glob
import os
import re
from pathlib import Path

from fowtio.formats.by_products import is_by_product
from fowtio.formats.text import decoded

_VALUE = re.compile(r"[-+]?[\d.]+([ed][-+]?\d+)?|true|false|default")
_COMMENT = re.compile(r"\s-\s+[A-Za-z\d]|!|^#|^---|^===")
_NO_INPUT = (".toml", ".out")  # these and the by-products of a run may share the stem of an input


def deck_values(main: Path) -> list[str]:
    """Return the numbers and flags in a primary file and in all text files that it leads to.

    Quoted file names and stems are followed. Titles, comments and the names themselves are omitted.
    """
    files = [main.resolve()]
    values: list[str] = []
    for file in files:  # the list grows by the files that each one names
        content = decoded(file.read_bytes())
        values += text_values(content)
        for line in _without_comments(content):
            # Files are named in quotation marks, or included by a line "@name".
            for name in re.findall(r'"([^"]+)"', line) + re.findall(r"^\s*@\s*(\S+)", line):
                files += [f for f in _named(file.parent, name) if f not in files]
    return values


def text_values(content: str) -> list[str]:
    """Return the numbers and flags in the text of one file."""
    words = re.split(r'[\s,"|]+', " ".join(_without_comments(content)).lower())
    return list(filter(_VALUE.fullmatch, words))


def _without_comments(content: str) -> list[str]:
    lines = [] if "\0" in content else content.splitlines()
    return [_COMMENT.split(line)[0] for line in lines[2 if content.startswith("---") else 0 :]]


def _named(folder: Path, name: str) -> list[Path]:
    path = os.path.realpath(folder / name.replace("\\", "/"))
    candidates = [path, *sorted(glob.glob(f"{glob.escape(path)}.*"))]
    files = [Path(f) for f in candidates if os.path.isfile(f) and not f.endswith(_NO_INPUT)]
    return [file for file in files if not is_by_product(file)]
