"""Which of the files in a folder describe its floater.

A folder also holds echoes, summaries, old copies and alternatives. What the primary file of its
records or linearisations names comes first. Any other choice follows the evidence of the files, and
gives a warning if that does not decide it.
"""

from __future__ import annotations

import glob
import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path, PureWindowsPath
from typing import Any, NamedTuple

from fowtio.alerts import WARNING, Alert, first_few
from fowtio.errors import FormatError, FowtioError
from fowtio.formats.by_products import is_by_product
from fowtio.formats.deck.deck import OPENFAST_DECK
from fowtio.formats.deck.fast7_input import is_fast7, read_module
from fowtio.formats.deck.hydrodyn import HydroDyn
from fowtio.formats.deck.layouts import PRIMARY
from fowtio.formats.deck.modules import read_hydrodynamics
from fowtio.formats.deck.turbine.elastodyn import read_elastodyn
from fowtio.formats.format import Format, read_head
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.openfast.edit import named_path
from fowtio.formats.openfast.input import OPENFAST_INPUT, InputFile, is_rule, tokens, unquote
from fowtio.formats.openfast.linearisation import root_name
from fowtio.formats.openfast.output import primary_file
from fowtio.formats.registry import recognise
from fowtio.formats.series.read import SERIES_FORMATS
from fowtio.formats.text import is_number, number, read_lines
from fowtio_model.hydro.strip.drag import drag_members
from fowtio_model.values import fingerprint

LINEARISED_STUDY, DECK_INPUTS = "linearised.fowt", "deck_inputs"  # which `linearise` writes
_OLD_COPY = re.compile(
    r"(?<![a-z])(old|bak|backups?|copy|archived?|obsolete|unused)(?![a-z])|(~|\.orig)$",
    re.IGNORECASE,
)
_FOREIGN_RESULTS = (".h5", ".hdf5", ".sim", ".owr", ".xls")
_INPUT_SUFFIXES = (".dat", ".fst", ".in", ".inp", ".ipt")
_CONSTANTS = ("Gravity", "AirDens", "WtrDens", "WtrDpth", "MSL2SWL")
_MODULE_TITLE = re.compile(
    rb"\W*(OpenFAST|FAST|HydroDyn|SeaState|ServoDyn|SubDyn|MoorDyn)\b(?!.*(driver|tower|blade|lin))",
    re.IGNORECASE,
)
_SAME_FLOATER = 0.95  # ratio of displaced volumes


class _Module(NamedTuple):
    """How a primary file names the file of a module, and what that means for the choice of files.

    Attributes
    ----------
    switch, file : str
        The inputs of the primary file.
    is_of_run : bool
        It gives the conditions of one run, so decks that made different records may differ in it.
    is_of_wind : bool
        A run in calm air lacks it, so a deck that adds it is no other design.
    is_taken_if_off : bool
        The study gets its file even if the primary file switches it off.
    is_structural : bool
        A deck that lacks it is another design.
    """

    switch: str
    file: str
    is_of_run: bool = False
    is_of_wind: bool = False
    is_taken_if_off: bool = False
    is_structural: bool = False


_MODULES = {  # by the input of a study
    "HydroDynFile": _Module("CompHydro", "HydroFile"),
    "SeaStFile": _Module("CompSeaSt", "SeaStFile", is_of_run=True),
    "MooringFile": _Module("CompMooring", "MooringFile", is_structural=True),
    "EDFile": _Module("CompElast", "EDFile"),
    "SubFile": _Module("CompSub", "SubFile", is_structural=True),
    "ServoFile": _Module("CompServo", "ServoFile"),
    "AeroFile": _Module("CompAero", "AeroFile", is_of_wind=True, is_taken_if_off=True),
    "InflowFile": _Module("CompInflow", "InflowFile", is_of_run=True, is_of_wind=True),
}


def paths_below(location: Path, pattern: str) -> list[Path]:
    """Return what matches a pattern in a folder and up to three levels below it, top first.

    Hidden files and folders are skipped: `linearise` keeps the files of an incomplete run in one.
    """
    levels = (sorted(location.glob("[!.]*/" * depth + pattern)) for depth in range(4))
    return [path for level in levels for path in level if path.name[0] != "." and path.exists()]


def is_old_copy(path: Path, location: Path) -> bool:
    """Return whether the name of a file, or of its subfolder of `location`, marks it as old."""
    return path.is_relative_to(location) and bool(_OLD_COPY.search(str(path.relative_to(location))))


def is_of_trim(path: Path) -> bool:
    """Return whether a file belongs to a changed deck that `linearise` has written or run.

    Its folder then also holds the inputs of the unchanged deck, which are the better source.
    """
    results = path.parent.parent
    has_inputs = (results / LINEARISED_STUDY).is_file() and (results / DECK_INPUTS).is_dir()
    return has_inputs and bool(re.fullmatch(r"U\d+(p\d+)?|deck", path.parent.name))


def choice_warning(message: str, remedy: str) -> Alert:
    """Return the warning that a study may not have the file that its user expects."""
    return Alert(severity=WARNING, code="file_choice", message=message, remedy=remedy)


def unreadable_warning(path: Path, error: FormatError) -> Alert:
    """Return the warning that a study lacks a file, with the reason."""
    text = f"{path} is not used, because it cannot be read: {str(error).rstrip('.')}."
    remedy = "Correct it, and repeat the command."
    return Alert(severity=WARNING, code="unreadable_file", message=text, remedy=remedy)


def displaces_water(hydrodyn: HydroDyn) -> bool:
    """Return False for the module that only holds a turbine on springs, to linearise it alone."""
    return bool(hydrodyn.volume or hydrodyn.members.floating)


class InputFolder:
    """The files below a folder, and the choices among them.

    Attributes
    ----------
    primary : InputFile or None
        The primary file of the floater.
    primaries : list of InputFile
        All primary files, also those of a turbine alone.
    choices : list of str
        A line on each file that has been chosen.
    notes : list of str or Alert
        On every choice in doubt, and on every file that could not be read.
    """

    def __init__(self, location: Path) -> None:
        self.location = location
        self.choices: list[str] = []
        self.notes: list[str | Alert] = []
        self.formats: dict[Path, Format] = {}
        self._linearisations = paths_below(location, "*.lin")
        for path in paths_below(location, "*"):
            if path.suffix != ".lin" and not (is_by_product(path) or is_of_trim(path)):
                try:
                    self.formats[path] = recognise(path)
                except FormatError as error:  # most folders have scripts and documents too
                    if path.suffix.lower() in _FOREIGN_RESULTS:
                        self.notes.append(f"not used: {error}")
                is_of_no_module = self.formats.get(path) in (None, OPENFAST_INPUT)
                if is_of_no_module and path.suffix.lower() in _INPUT_SUFFIXES and path.is_file():
                    self.readable([path], _refuse_fragment)
        decks = self.readable(self.paths(OPENFAST_DECK), _read_primary)
        self.primaries: list[InputFile] = list(decks.values())
        self.primary = self._primary_of_floater()

    def paths(self, *kinds: Format) -> list[Path]:
        """Return the files of some formats, in the order of these; old copies come last."""
        paths = [path for kind in kinds for path, found in self.formats.items() if found is kind]
        return sorted(paths, key=self.is_old)

    def is_old(self, path: Path) -> bool:
        """Return whether a file is an old copy by its name."""
        return is_old_copy(path, self.location)

    def readable(self, paths: Sequence[Path], read: Callable[[Path], Any]) -> dict[Path, Any]:
        """Return the contents of files by their paths, and note those that cannot be read."""
        contents = {}
        for path in paths:
            try:
                contents[path] = read(path)
            except FormatError as error:
                alert = unreadable_warning(path, error)
                self.notes.append(alert.message if self.is_old(path) else alert)
        return contents

    def named(self, primary: InputFile, name: str) -> Path | None:
        """Return the file that a primary file names for a study's input, even if it was moved."""
        file = _module_of(primary, name).file
        written = PureWindowsPath(primary.text(file, "")).name.lower()
        moved = [p for p in self.formats if p.name.lower() == written and not self.is_old(p)]
        return primary.optional_file(file) or (moved[0] if len(moved) == 1 else None)

    def named_by_any(self, name: str) -> list[Path]:
        """Return the files that any of the primary files uses for an input of a study."""
        files = (self.named(primary, name) for primary in self.primaries if _is_on(primary, name))
        return list(dict.fromkeys(filter(None, files)))

    def was_linked(self, module: bytes) -> tuple[bool, ...]:
        """Return whether a header names a module of OpenFAST: of a record, and of a .lin file."""
        return tuple(
            any(module in read_head(path)[:1500] for path in paths if not self.is_old(path))
            for paths in (self.paths(*SERIES_FORMATS), self._linearisations)
        )

    def module_file(
        self,
        name: str,
        candidates: Sequence[Path],
        read: Callable[[Path], Any],
        evidence: Callable[[Path], tuple] = lambda path: (),
    ) -> Path | None:
        """Return the file for an input of a study, and note the choice.

        | the primary file           | the result                                     |
        |----------------------------|------------------------------------------------|
        | does not exist             | the `best` candidate                           |
        | switches the module off    | none, unless the module `is_taken_if_off`      |
        | names an existing file     | that file; none if it cannot be read           |
        | names a missing file       | the `best` candidate, with a warning if in use |
        """
        primary = self.primary
        if primary is None:
            return self.best(name, candidates, read, evidence)
        is_on = _is_on(primary, name)
        if not (is_on or _MODULES[name].is_taken_if_off):
            return None
        if path := self.named(primary, name):
            if not self.readable([path], read):
                return None
            self.choices.append(f"{name}: {path}, as {primary.path.name} names it")
            return path

        other = self.best(name, candidates, read, evidence)
        if is_on:
            file = _module_of(primary, name).file
            text = f"{primary.path} names {primary.text(file, 'no file')}, which does not exist"
            text += f"; {other} takes its place." if other else "."
            self.notes.append(choice_warning(text, f"Name the right file as {name}."))
        return other

    def best(
        self,
        name: str,
        candidates: Sequence[Path],
        read: Callable[[Path], Any],
        evidence: Callable[[Path], tuple] = lambda path: (),
    ) -> Path | None:
        """Return the first readable candidate with the greatest `evidence`, and note the choice.

        `name` is that of the input of a study. An old copy is taken only for lack of another file.
        """
        paths = list(self.readable(candidates, read))
        if not paths:
            return None
        rank = {path: (not self.is_old(path), *evidence(path)) for path in paths}
        chosen = max(paths, key=rank.__getitem__)
        others = [path for path in paths if path != chosen]
        unused = f"; not used: {first_few(map(str, others))}" if others else ""
        self.choices.append(f"{name}: {chosen}{unused}")
        if self.is_old(chosen):
            text = f"The study names {chosen}, which seems to be an old copy, for lack of another."
            self.notes.append(choice_warning(text, f"Check {name} in the study."))
        if rivals := [p for p in others if rank[p] == rank[chosen] and _differ(name, chosen, p)]:
            text = (
                f"The study names {chosen}, but nothing shows that it is meant rather than"
                f" {first_few(map(str, rivals))}, with other contents."
            )
            self.notes.append(choice_warning(text, f"Check {name} in the study."))
        return chosen

    def _primary_of_floater(self) -> InputFile | None:
        """Return the primary file with the best claim, and warn of any other with an equal one."""
        recorded = [primary_file(record) for record in self.paths(*SERIES_FORMATS)]
        linearised = {file.with_name(f"{root_name(file)}.fst") for file in self._linearisations}
        floaters = dict(self._floaters())
        if not floaters:
            return None
        primaries = {primary.path: primary for primary in self.primaries}

        # A linearisation writes a time series too, and its deck may be a copy without the drag.
        evidence = {
            path: (path in recorded and path not in linearised, _has_drag(h), path in linearised)
            for path, h in floaters.items()
        }
        chosen = max(floaters, key=lambda p: (not self.is_old(p), evidence[p], recorded.count(p)))
        claims = {path: (evidence[path], not self.is_old(path)) for path in floaters}
        rivals = [path for path in floaters if path != chosen and claims[path] >= claims[chosen]]
        current = (floaters[path] for path in (chosen, *rivals) if not self.is_old(path))
        require_one_floater(list(filter(None, current)))

        has_records, _, is_linearised = evidence[chosen]
        made = "records" if has_records else "linearisations" if is_linearised else ""
        self.choices.append(f"primary file: {chosen}" + (f", which made {made}" if made else ""))
        names = [name for name, module in _MODULES.items() if not (made and module.is_of_run)]
        differences: dict[str, Path] = {}
        for rival in rivals:
            if files := list(self._other_files(primaries[chosen], primaries[rival], names)):
                differences.setdefault(", ".join(files), rival)
        if differences:
            listed = first_few(f"{rival} ({files})" for files, rival in differences.items())
            text = f"The study follows {chosen}, but nothing shows that it is meant rather than"
            remedy = "To follow another primary file, name it with --deck."
            self.notes.append(choice_warning(f"{text} {listed}.", remedy))
        return primaries[chosen]

    def _floaters(self) -> Iterator[tuple[Path, HydroDyn | None]]:
        """Yield the primary files of floaters, each with its HydroDyn if that can be read."""
        for primary in self.primaries:
            if not _is_on(primary, "HydroDynFile"):
                continue
            hydrodyn = None
            with suppress(FormatError):  # `module_file` reports it, if this deck is chosen
                if path := self.named(primary, "HydroDynFile"):
                    hydrodyn, _ = read_hydrodynamics(path)
            if displaces_water(hydrodyn) if hydrodyn else not is_fast7(primary):
                yield primary.path, hydrodyn

    def _other_files(self, one: InputFile, other: InputFile, names: Sequence[str]) -> Iterator[str]:
        """Yield a phrase for each of some inputs of a study in which two primary files differ."""
        for name in _CONSTANTS:
            if one.number(name, 0.0) != other.number(name, 0.0):
                yield f"another {name}"
        for name in names:
            own, rival = (self.named(p, name) if _is_on(p, name) else None for p in (one, other))
            if own and rival and _differ(name, own, rival):
                is_copy = own.name == rival.name
                yield f"another {own.name}" if is_copy else f"{rival.name} for {own.name}"
            elif rival and not own and not _MODULES[name].is_of_wind:
                yield f"with {rival.name}"
            elif own and not rival and _MODULES[name].is_structural:
                yield f"without {own.name}"


def require_one_floater(modules: Sequence[HydroDyn]) -> None:
    """Raise FowtioError if HydroDyn files are of several floaters, whose parts must not mix."""
    bodies = sorted((module for module in modules if module.volume), key=lambda h: h.volume)
    if bodies and bodies[0].volume < _SAME_FLOATER * bodies[-1].volume:
        small, large = bodies[0], bodies[-1]
        raise FowtioError(
            f"{large.path} displaces {large.volume:g} m³, but {small.path} {small.volume:g} m³."
            " Name a folder that holds the files of one floater only, or a deck with --deck."
        )


def _read_primary(path: Path) -> InputFile:
    """Return a primary file; raise FormatError unless its switches and constants can be read."""
    primary = read_module(path, PRIMARY)
    primary.text("EDFile")
    for name in (*_CONSTANTS, *(module.switch for module in _MODULES.values())):
        primary.number(name, 0.0)
    return primary


def _refuse_fragment(path: Path) -> None:
    """Raise FormatError if a file of no module is empty, or has the title of a module's file."""
    head = read_head(path)
    if not head.strip() or _MODULE_TITLE.match(head):
        found = "only its beginning" if head.strip() else "an empty file"
        raise FormatError(path, None, "the whole input file of a module", found)


def _module_of(primary: InputFile, name: str) -> _Module:
    """Return the module of a primary file that stands for an input of a study."""
    is_platform_file = is_fast7(primary) and name == "MooringFile"
    return _MODULES["HydroDynFile" if is_platform_file else name]


def _is_on(primary: InputFile, name: str) -> bool:
    module = _module_of(primary, name)
    return primary.integer(module.switch, 0) != 0 and primary.has(module.file)


def _has_drag(hydrodyn: HydroDyn | None) -> bool:
    if hydrodyn is None:
        return True  # a faulty file is reported rather than passed over
    return bool(
        len(drag_members(hydrodyn.members, density=1.0)) or hydrodyn.quadratic_damping.any()
    )


def _differ(name: str, one: Path, other: Path) -> bool:
    """Return whether two candidates for an input of a study can give different results."""
    if name == "HydroFile" and one.stem == other.stem and one.suffix != other.suffix:
        return False  # these are two outputs of one run
    if one.samefile(other):
        return False
    try:
        return _values(name, one) != _values(name, other)
    except FormatError:  # a binary file or a folder
        return True


def _values(name: str, path: Path, parents: tuple[Path, ...] = ()) -> object:
    """Return the numbers and flags of a file and of those that it names, without any comments."""
    if name == "HydroFile":  # Nemoh, for example, spreads one run over several files
        hydro = read_hydro(path)
        return fingerprint(hydro.added_mass, hydro.excitation, hydro.hydrostatic_stiffness)
    if name == "EDFile":  # every run has its own initial conditions
        elastodyn = read_elastodyn(path)
        return fingerprint(elastodyn.structure, elastodyn.dofs)
    values: list[object] = []
    for line in read_lines(path)[2:]:
        for word in [] if is_rule(line) else tokens(re.split(r" - |!", line)[0]):
            if is_number(word):
                values.append(number(word))
            elif word.lower() in ("true", "false"):
                values.append(word.lower())
            elif word[0] == '"' and (named := named_path(path.parent, unquote(word), line)):
                if named.suffix.lower() in _INPUT_SUFFIXES and named not in parents:
                    values.append(_values("", named, (*parents, path)))
                else:  # a library, a wind field or the stem of WAMIT's files
                    files = sorted(named.parent.glob(f"{glob.escape(named.name)}.[13]")) or [named]
                    values += map(read_head, files)
    return values
