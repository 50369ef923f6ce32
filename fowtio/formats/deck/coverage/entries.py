"""The state of every input of a deck, from the tables and from what the readers took."""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from types import CodeType
from typing import Any, NamedTuple

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.deck.aerodyn14 import is_aerodyn14
from fowtio.formats.deck.coverage.items import Item, file_items
from fowtio.formats.deck.coverage.rules import (
    NO_EFFECT,
    NOT_MODELLED,
    SIMPLIFIED,
    USED,
    Rule,
    input_table,
    key,
)
from fowtio.formats.deck.fast7_input import is_fast7
from fowtio.formats.deck.turbine.elastodyn import blade_mass
from fowtio.formats.deck.turbine.servodyn import prescribed_loads
from fowtio.formats.format import Format
from fowtio.formats.mooring.feamooring import FEAMOORING
from fowtio.formats.mooring.map import MAP
from fowtio.formats.mooring.moordyn import MOORDYN
from fowtio.formats.mooring.moordyn_points import attachment_kind
from fowtio.formats.openfast.discon import DISCON
from fowtio.formats.openfast.input import read_input, unquote
from fowtio.formats.openfast.syntax import logical
from fowtio.formats.recording import Recording
from fowtio.formats.text import find_file, find_file_or_beside, number, read_bytes
from fowtio_model.reuse import cached_property

UNKNOWN, UNREAD = "unknown", "not read"
SINGLE_FILES = {
    MAP.name: "map",
    MOORDYN.name: "moordyn",
    FEAMOORING.name: "feamooring",
    DISCON.name: "rosco",
}
FUNCTIONS = {"abs": abs, "any": any, "min": min, "str": str}
_INACTIVE = "It is inactive with the other inputs of this deck."
_FLAG = re.compile(r"\.?(t(r(ue?)?)?|f(a(l(se?)?)?)?)\.?")  # other words may be names or options


class Entry(NamedTuple):
    """An input, or the cells of a table column that have the same state.

    Attributes
    ----------
    value, line : str, int
        As written; of a column, those of its first such cell.
    module : str
        Name of its table.
    state : str
        "used", "no effect" (also if inactive or neutral), "not modelled", "unknown", or
        "not read" if the table says used but no reader took it.
    effect : str
        The reason or the likely effect.
    part, minor, alert, of, code
        See `fowtio.formats.deck.coverage.rules`.
    """

    name: str
    value: str
    path: Path
    line: int
    module: str
    state: str
    effect: str
    part: str = "always"
    minor: bool = False
    alert: str = ""
    of: tuple[str, ...] = ()
    code: str = ""

    @property
    def setting(self) -> str:
        """Name and value."""
        return f"{self.name} = {self.value}" if self.value else self.name

    def __str__(self) -> str:
        return f"{self.setting} ({self.path.name}, line {self.line}): {self.effect}"


def input_coverage(
    module: str,
    path: Path,
    record: Recording | None = None,
    *,
    has_controller: bool = True,
    of_study: Mapping[str, float] | None = None,
) -> tuple[Entry, ...]:
    """Return whether each input is used, for a file and the active files that it names.

    Parameters
    ----------
    module : str
        Name of the table of rules for the file, such as "main" or "moordyn".
    record : Recording, optional
        The values that the file readers took. An input that the rules call used, but that no reader
        took, gets the state "not read". Without a record, this is not checked.
    has_controller : bool
        Whether fowtio can model the deck's controller. Some rules for ServoDyn depend on this.
    of_study : mapping, optional
        Inputs that a study gives. In the conditions of rules, they replace those of the files.

    Raises
    ------
    FormatError
        The file itself cannot be read. Errors in the files that it names are left to the readers.
    """
    return joint_coverage({module: path}, record, has_controller=has_controller, of_study=of_study)


def joint_coverage(
    files: Mapping[str, Path],
    record: Recording | None,
    *,
    has_controller: bool = True,
    of_study: Mapping[str, float] | None,
) -> tuple[Entry, ...]:
    """Return the `input_coverage` of files by their modules, whose rules refer to each other."""
    values = {key(name): value for name, value in (of_study or {}).items()}
    deck = _Deck(files={}, record=record, has_controller=has_controller, of_study=values)
    for module, path in files.items():
        deck.open(module, path)
    entries = [entry for file in deck.files.values() for entry in file.entries()]
    # Some inputs are only parameters of a feature that is not modelled, and `entry.of` names the
    # switches of that feature. They share the effect of a switch that is on, or else are inactive.
    switches = omissions(entries)
    return tuple(_parameter(entry, switches) if entry.of else entry for entry in entries)


def _parameter(entry: Entry, switches: Sequence[Entry]) -> Entry:
    """Return the entry of an input that only matters if a feature that fowtio lacks is on.

    `entry.of` names the inputs that switch this feature on, and `switches` are all those that are
    on in the deck but not modelled. If the feature is on, the input is reported with the same
    consequence as its switch. Otherwise it is reported as having no effect.
    """
    switch = next((switch for switch in switches if _activates(switch, entry)), None)
    if switch is None:
        return entry._replace(state=NO_EFFECT, effect=_INACTIVE)
    return entry._replace(
        effect=switch.effect, part=switch.part, minor=switch.minor, code=switch.code
    )


def _activates(switch: Entry, parameter: Entry) -> bool:
    """Return whether a switch is one of those on which a parameter depends (`parameter.of`)."""
    # A deck can have several files of one kind, such as blade files. Each has its own switches.
    if switch.module == parameter.module and switch.path != parameter.path:
        return False
    return key(switch.name) in map(key, parameter.of)


def file_coverage(
    path: Path, file_format: Format, record: Recording | None = None
) -> tuple[Entry, ...]:
    """Return the entries of a mooring or ROSCO file on its own; none for other formats."""
    module = SINGLE_FILES.get(file_format.name)
    return input_coverage(module, path, record) if module else ()


def omissions(entries: Sequence[Entry]) -> tuple[Entry, ...]:
    """Return the entries that are not modelled or unknown, without parameters of switches.

    What only a `SIMPLIFIED` model lacks is left out.
    """
    lacking = (e for e in entries if e.state in (NOT_MODELLED, UNKNOWN))
    return tuple(e for e in lacking if not e.of and e.part not in SIMPLIFIED)


@dataclass
class _Deck:
    files: dict[tuple[str, Path], _File]
    record: Recording | None
    has_controller: bool
    of_study: Mapping[str, float]

    def open(self, module: str, path: Path) -> None:
        """Add a file to `files`, and recursively the active files that its inputs name.

        `module` names the table of rules for this kind of file, such as "aerodyn".
        """
        if module == "aerodyn" and is_aerodyn14(read_input(path)):
            module = "aerodyn14"
        elif module in ("main", "elastodyn", "servodyn") and is_fast7(read_input(path)):
            module = "fast7"
        elif module == "hydrodyn" and read_input(path).has("PtfmLdMod"):
            module = "fast7_platform"
        if (module, path) in self.files:
            return
        names = self.record.names[path] if self.record else {}
        file = self.files[module, path] = _File(self, module, path, file_items(module, path, names))

        # Old files hold the inputs of several modules, each of which is judged by its own rules.
        parts = [file]
        shares = input_table(module).shares
        own_names = input_table(module).by_name
        if module == "hydrodyn" and "wavemod" in file.values:  # before OpenFAST 4
            shares, own_names = ("seastate",), {}
        for other in shares:
            other_names = input_table(other).by_name.keys() - own_names.keys()
            items = [item for item in file.items if key(item.name) in other_names]
            file.items = [item for item in file.items if key(item.name) not in other_names]
            parts.append(self.files.setdefault((other, path), _File(self, other, path, items)))
        for part in parts:
            self._open_named_files(part)

    def _open_named_files(self, file: _File) -> None:
        """Follow the inputs that name further files. `rule.opens` is the module of such a file."""
        rules = input_table(file.module).rules
        file_inputs = {key(name) for rule in rules if rule.opens for name in rule.names}
        for item in (item for item in file.items if key(item.name) in file_inputs):
            rule = next(file.rules(item))
            if rule and rule.opens:
                with suppress(FormatError):  # the readers report a faulty file
                    for linked in file.named_files(item):
                        self.open(rule.opens, linked)


@dataclass
class _File:
    deck: _Deck
    module: str
    path: Path
    items: list[Item]

    @cached_property
    def values(self) -> dict[str, float | str]:
        """The named values; of a repeated name, the first."""
        return {key(i.name): _value(i.values) for i in reversed(self.items) if not i.row}

    @cached_property
    def columns(self) -> dict[str, list[float | str]]:
        out: dict[str, list[float | str]] = {}
        for item in (item for item in self.items if item.row):
            out.setdefault(key(item.name), []).append(_value(item.values))
        return out

    def named_files(self, item: Item) -> list[Path]:
        """Return the existing files that an input names."""
        if key(item.name) == "afnames":  # the aerofoil files stand on several lines
            return read_input(self.path).files("AFNames", "NumAFfiles")
        # A list of files has its length in another input: NumNStC for NStCfiles.
        count = self.values.get(f"num{key(item.name).removesuffix('files')}", 1)
        names = [unquote(text) for text in item.values[: int(count)]]
        # ROSCO's table, AeroDyn's blades, and ElastoDyn's files without an .fst may have moved.
        lacks_fst = self.module == "elastodyn" and all(m != "main" for m, _ in self.deck.files)
        may_move = lacks_fst or key(item.name).startswith(("perffilename", "adblfile"))
        find = find_file_or_beside if may_move else find_file
        return [path for name in names if name and (path := find(self.path.parent, name))]

    def column(self, name: str) -> Sequence[object]:
        """Return a column of this file, or else of another file of the deck."""
        files = (self, *self.deck.files.values())
        return next((file.columns[name] for file in files if name in file.columns), [])

    def candidates(self, item: Item) -> list[Rule]:
        known = input_table(self.module).by_name
        rules = (*known.get(key(item.name), ()), *known.get("*", ()))
        return [r for r in rules if r.table in ("", item.section) or key(r.table) in item.row]

    def rules(self, item: Item) -> Iterator[Rule | None]:
        """Yield the first rule whose condition holds for an input, or None if there is none.

        A rule says whether an OpenFAST input is used, has no effect or is not modelled. The search
        continues after a rule that is marked `also`. A condition that cannot be evaluated holds.
        """
        for rule in self.candidates(item):
            if not rule.when or self.holds(rule.when, item):
                yield rule
                if not rule.also:
                    return
        yield None

    def holds(self, condition: bool | str, item: Item, undecided: bool = True) -> bool:
        if isinstance(condition, bool):
            return condition
        try:  # the code comes from fowtio's tables; text from a deck is never evaluated
            return bool(eval(compiled(condition), {"__builtins__": {}}, _Scope(self, item)))
        except TypeError, ValueError, ZeroDivisionError:  # such as text in place of a number
            return undecided

    def entries(self) -> Iterator[Entry]:
        """Yield, for each input of the file, whether the model uses it (its state) and why.

        The cells of a table column that have the same state share one entry, that of the first. An
        entry shows at most three values.
        """
        seen = set()
        pairs = [(item, rule) for item in self.items for rule in self.rules(item)]
        for item, rule in pairs:
            state = self._state(item, rule)
            identity = item.name, item.section, item.column, state
            if identity not in seen:
                seen.add(identity)
                value = " ".join(map(unquote, item.values[:3]))
                if len(item.values) > 3:
                    value += " ..."
                name = input_table(self.module).spelling(item.name) if item.row else item.name
                yield Entry(name, value, self.path, item.line, self.module, *state)

    def _state(self, item: Item, rule: Rule | None) -> tuple[Any, ...]:
        """Return the fields of an input's `Entry`, from `state` on, as far as they are needed.

        The state says whether the model uses the input, and is followed by the reason. `rule` is
        the row of the coverage tables that applies to the input; the module `rules` explains its
        fields. `record.taken` holds the positions of the values that the file readers have read.
        """
        record = self.deck.record
        if rule is None and self.candidates(item):  # it has rules, but none of them applies
            return NO_EFFECT, _INACTIVE
        if rule is None:
            return UNKNOWN, "It is ignored.", input_table(self.module).part
        if rule.state == USED and (
            not record or (item.line, item.column) in record.taken[self.path]
        ):
            return USED, rule.text, rule.part

        # From here on, no reader took the value, or the rule does not call it used.
        if rule.neutral and _value(item.values) in rule.neutral:
            return NO_EFFECT, "It has its neutral value."
        if rule.optional:  # the reader takes such an input only if it is active
            return NO_EFFECT, rule.text
        if rule.state == USED:
            return UNREAD, "It does not reach the results.", rule.part
        minor = self.holds(rule.minor, item, undecided=False)
        return rule.state, rule.text, rule.part, minor, rule.alert, rule.of, rule.code


@cache
def compiled(condition: str) -> CodeType:
    """Return the code of a condition; its `co_names` are the names that it needs."""
    return compile(condition, "<table of inputs>", "eval")


class _Lookup:
    """Attributes that a function supplies from their `key`."""

    def __init__(self, find: Callable[[str], object]) -> None:
        self._find = find

    def __getattr__(self, name: str) -> object:
        return self._find(key(name))


class _Scope(dict[str, object]):
    """The names of a condition, looked up on demand."""

    def __init__(self, file: _File, item: Item) -> None:
        self.file, self.item = file, item

    def __missing__(self, name: str) -> object:
        """Return the value of a name in the condition of a rule, such as WaveMod in "WaveMod == 2".

        It is sought in the table row, the study, the file and the deck, and is 0 if it is absent.
        """
        file, item = self.file, self.item
        if name in SPECIAL_NAMES:
            return SPECIAL_NAMES[name](file, item)
        if name in FUNCTIONS:
            return FUNCTIONS[name]
        if (name := key(name)) in item.row:
            return _value([item.row[name]])
        if name in file.deck.of_study:
            return file.deck.of_study[name]
        files = (file, *file.deck.files.values())
        return next((other.values[name] for other in files if name in other.values), 0.0)


def _of_blades(file: _File, item: Item, read: Callable[[Path], Any]) -> set[Any]:
    """Return the distinct values in the files of a blade and of blade 1; none if they share one."""
    names = key(item.name), key(item.name)[:-1] + "1"
    blades = (other for other in file.items if key(other.name) in names)
    paths = {path for blade in blades for path in file.named_files(blade)}
    return set(map(read, paths)) if len(paths) > 1 else set()


def _static_moment(blade: Path) -> float:
    """Return the first moment of the mass of a blade, apart from a factor."""
    span = np.linspace(0.0, 1.0)
    return span @ blade_mass(blade, span, [])


def _elastic_values(blade: Path) -> Hashable:
    items = file_items("elastodyn_blade", blade, {})
    return tuple(_value(i.values) for i in items if key(i.name) not in ("adjblms", "bmassden"))


def _attachment(file: _File, item: Item) -> str | None:
    """Return the kind of point that a row of a MoorDyn file is attached to, through its body."""
    word = item.row.get("attachment", "")
    for body in (other.row for other in file.items if other.section == "bodies"):
        if word.lower() in (f"body{body['id']}", f"b{body['id']}"):
            return attachment_kind(body.get("attachment", ""))
    return attachment_kind(word)


SPECIAL_NAMES: Mapping[str, Callable[[_File, Item], object]] = {
    "x": lambda file, item: _value(item.values),
    "exists": lambda file, item: bool(file.named_files(item)),
    "aerodyn14": lambda file, item: any(
        is_aerodyn14(read_input(p)) for p in file.named_files(item)
    ),
    "differs": lambda file, item: len(_of_blades(file, item, read_bytes)) > 1,
    "other_stiffness": lambda file, item: len(_of_blades(file, item, _elastic_values)) > 1,
    "imbalance": lambda file, item: np.ptp(np.log([*_of_blades(file, item, _static_moment)])),
    "varies": lambda file, item: _varies(file, item),
    "repeated": lambda file, item: any(
        key(other.name) == key(item.name) and other.line < item.line for other in file.items
    ),
    "has_controller": lambda file, item: file.deck.has_controller,
    "on_floater": lambda file, item: _attachment(file, item) == "vessel",
    "is_free": lambda file, item: _attachment(file, item) == "connect",
    "column": lambda file, item: _Lookup(file.column),
    "given": lambda file, item: _Lookup(lambda name: name in file.values or name in item.row),
}


def _varies(file: _File, item: Item) -> bool:
    """Return whether a prescribed load changes in the second half of the run."""
    duration = _Scope(file, item)["TMax"]
    duration = duration if isinstance(duration, float) else 0.0
    series = (prescribed_loads(path, duration) for path in file.named_files(item))
    return any(np.ptp(loads, axis=0).any() for loads in series)


def _value(texts: Sequence[str]) -> float | str:
    with suppress(ValueError):
        return max((number(unquote(text)) for text in texts), key=abs)
    text = unquote(texts[0]).lower()
    if re.fullmatch(r"1p[-\d.]+", text):  # WaveMod
        return 1.0
    return float(bool(logical(text))) if _FLAG.fullmatch(text) else text
