"""The list of base decks, single changes and combinations, and the files of each."""

from __future__ import annotations

import hashlib
import re
import tomllib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

from fowtio.atomic import copy_path, path_inside, safe_name, work_folder, write_file
from fowtio.errors import ModelError
from fowtio.formats.openfast.edit import set_channels
from fowtio.openfast.deck_values import text_values
from fowtio.openfast.input_files import MAIN
from fowtio.resources import case_folder
from validation.tools.differential.edits import Value, edited
from validation.tools.scorecard.references import CHANNELS

FOLDER = Path("validation/differential")
BASE, COMBINATION = "base", "combinations"
_OC4 = case_folder("oc4_deepcwind") / "input"
_MODULES = {"main": "Main file", "DISCON": "ROSCO", "StC": "ServoDyn"}
_file_values = cache(text_values)


class Edit(NamedTuple):
    """A new value in the file with this stem."""

    file: str
    name: str
    value: Value


@dataclass(frozen=True, eq=False, kw_only=True)
class Variant:
    """A deck that differs from its base deck by some edits.

    Attributes
    ----------
    module : str
        The module of the changed input, or BASE or COMBINATION.
    inputs : tuple of str
        An alert reports the change if it contains one of these names.
    files : mapping
        The texts before any edit, by file name.
    """

    name: str
    module: str
    base: Variant | None
    edits: tuple[Edit, ...]
    files: Mapping[str, str]
    inputs: tuple[str, ...] = ()
    about: str = ""

    @property
    def lineage(self) -> list[Variant]:
        """The base decks from the first one on, followed by this variant."""
        return [*(self.base.lineage if self.base else []), self]


def read_variants(folder: Path) -> dict[str, Variant]:
    """Return base decks, single changes and combinations by name; raise ModelError if invalid."""
    paths = [*_OC4.glob("*.dat"), _OC4 / "DISCON.IN", _OC4 / "rotor.txt", *folder.glob("files/*")]
    named = {path.name: path for path in paths} | {MAIN: _OC4 / "oc4.fst"}
    files = {name: path.read_text(encoding="utf-8") for name, path in named.items()}
    files["ElastoDyn.dat"] = set_channels(files["ElastoDyn.dat"], sorted({*CHANNELS} - {"GenPwr"}))
    found: dict[str, Variant] = {}
    try:
        for name, table in _toml(folder / "bases.toml").items():
            base, about = found[table.pop("from")] if "from" in table else None, table.pop("about")
            found[name] = Variant(
                name=name, module=BASE, base=base, edits=_edits("", table), files=files, about=about
            )
        for path in sorted(folder.glob("changes/*.toml")):
            for name, table in _toml(path).items():
                found |= {change.name: change for change in _changes(found[name], table)}
        for name, parts in _toml(folder / "combinations.toml").items():
            found[name] = _combination(name, [found[part] for part in parts])
    except KeyError as error:
        raise ModelError(f"{folder}: {error} is used but not defined") from None
    return found


def _toml(path: Path) -> dict[str, Any]:
    try:
        return tomllib.loads(path.read_text(encoding="utf-8"))
    except (tomllib.TOMLDecodeError, FileNotFoundError) as error:
        raise ModelError(f"{path}: expected a TOML file of fowtio's clone ({error})") from None


def _edits(file: str, table: Mapping[str, Any]) -> tuple[Edit, ...]:
    """Flatten a table, in which a nested table holds the edits of another file."""
    found: list[Edit] = []
    for name, value in table.items():
        nested = isinstance(value, dict) and name != "replace"
        found += _edits(name, value) if nested else [Edit(file, name, value)]
    return tuple(found)


def _changes(base: Variant, by_file: Mapping[str, Any]) -> Iterator[Variant]:
    for file, table in by_file.items():
        stem = file.split("_")[0]
        for label, value in table.items():
            names = label.split()[0].split("+")
            yield Variant(
                name=f"{base.name}/{file}/{label}",
                module=_MODULES.get(stem, stem),
                base=base,
                edits=_edits(file, value if isinstance(value, dict) else {names[0]: value}),
                files=base.files,
                inputs=tuple(re.split(r"[(\[]", name)[0] for name in names),
            )


def _combination(name: str, parts: list[Variant]) -> Variant:
    """Apply several changes to the base deck of the first."""
    return Variant(
        name=name,
        module=COMBINATION,
        base=parts[0].base,
        edits=tuple(edit for part in parts for edit in part.edits),
        files=parts[0].files,
        inputs=tuple(name for part in parts for name in part.inputs),
        about=", ".join(part.name.split("/", 2)[2] for part in parts),
    )


@cache
def _texts(variant: Variant) -> dict[str, str]:
    texts = dict(_texts(variant.base) if variant.base else variant.files)
    for stem, name, value in variant.edits:
        file = file_name(stem)
        try:
            texts[file] = edited(texts[file], name, value)
        except (KeyError, IndexError, StopIteration) as error:
            raise ModelError(f"{variant.name}: cannot set {name} in {file}: {error}") from None
    return texts


def deck_texts(variant: Variant) -> dict[str, str]:
    """Return the main file and the files that it leads to; raise ModelError for an invalid edit."""
    texts, used = _texts(variant), [MAIN]
    for file in used:  # the list grows
        named = (n for n in sorted(texts) if n in texts[file] or f'"{Path(n).stem}"' in texts[file])
        used += [name for name in named if name not in used]
    return {name: texts[name] for name in used}


def fingerprint(variant: Variant) -> str:
    """Return a checksum of the edits, and of the numbers and flags in all files of the deck."""
    edits = [tuple(edit) for step in variant.lineage for edit in step.edits]
    values = [" ".join(_file_values(text)) for text in deck_texts(variant).values()]
    return hashlib.sha256(repr((edits, values, _coefficient_checksum())).encode()).hexdigest()[:12]


def _coefficient_files() -> list[Path]:
    return [*(_OC4 / f"hydro/oc4.{end}" for end in ("1", "3", "hst")), _OC4 / "second_order.12d"]


@cache
def _coefficient_checksum() -> str:
    words = (word for file in _coefficient_files() for word in file.read_bytes().split())
    return hashlib.sha256(b" ".join(words)).hexdigest()


def write_deck(variant: Variant, out: Path) -> Path:
    """Write a deck into its own folder below `out`, and return its main file."""
    for file in _coefficient_files():
        if not (shared := path_inside(out, "hydro", f"oc4{file.suffix}")).exists():
            copy_path(file, shared)
    folder = work_folder(out, safe_name(re.sub(r"\W+", "_", variant.name)))
    for name, text in deck_texts(variant).items():
        write_file(path_inside(folder, name), text)
    return folder / MAIN


def file_name(stem: str) -> str:
    """Return the name of the file to which an `Edit` refers."""
    return {"main": MAIN, "DISCON": "DISCON.IN"}.get(stem, f"{stem}.dat")
