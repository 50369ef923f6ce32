"""Copies of OpenFAST's input files in one folder, which then depends on no other."""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from fowtio.atomic import copy_path, path_inside, write_file
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.file_log import logged_files
from fowtio.formats.format import read_head
from fowtio.formats.openfast.discon import is_rotor_table
from fowtio.formats.openfast.edit import with_paths
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.native import LIBRARY_SUFFIXES
from fowtio.formats.openfast.syntax import included_files
from fowtio.formats.text import read_text


def copy_deck(deck: Deck, of_model: Iterable[Path], folder: Path) -> Path:
    """Copy the inputs of a deck that fowtio reads into a folder, and return the primary file.

    `of_model` are the files that were read to build its model, such as the coefficients.
    """
    servodyn = deck.servodyn.path if deck.servodyn else None
    inputs = understood_files(deck, servodyn, of_model) | {deck.path.resolve()}
    copier = Copier(folder, inputs)
    primary = copier.copied(deck.path)
    # These are named without quotes, or by a path on another computer.
    with logged_files() as log:
        read_deck(deck.path)
    for file in (*log.parsed, *deck.files):
        copier.copied(file)
    return folder / primary


def understood_files(deck: Deck, servodyn: Path | None, others: Iterable[Path] = ()) -> set[Path]:
    """Return the files of a deck that fowtio's readers accept as its inputs.

    They are those of the turbine, and any `others` that have been read.
    """
    doubtful: list[Path | None] = []  # files that were opened or named, but not understood
    with logged_files() as log:
        read_deck(deck.path, floater=False)
        try:
            deck.read_aerodynamics()
        except FormatError as error:
            doubtful.append(error.path)

    if (discon := deck.library_controller) is None:
        doubtful.append(servodyn and read_input(servodyn).optional_file("DLL_InFile"))
    elif discon.performance_file and not is_rotor_table(discon.performance_file):
        doubtful.append(discon.performance_file)
    # Any text can be included after the last input, so only the folder shows whose file it is.
    files = [*log.parsed, *others]
    for file in files:
        folder = file.resolve().parent
        with suppress(FormatError):  # a wind field or a logo is no text
            doubtful += [p for p in included_files(file) if not p.resolve().is_relative_to(folder)]

    opened = {path.resolve() for path in (*files, *deck.files)}
    return opened - {Path(path).resolve() for path in doubtful if path}


@dataclass(frozen=True, eq=False)
class Copier:
    """Copies input files, and the inputs that they name, into one folder.

    A stranger's deck can name any private file, and the folder is passed on. Only the `inputs` are
    therefore copied, and the files that were converted from them in `scratch`. Other files, such as
    libraries, are named where they are. With None, all files are trusted.

    Attributes
    ----------
    reserved : tuple of str
        The names of other files of the folder.
    names : dict
        The name of each copy, by its source.
    """

    folder: Path
    inputs: set[Path] | None
    scratch: Path | None = None
    reserved: tuple[str, ...] = ()
    names: dict[Path, str] = field(default_factory=dict)
    done: set[Path] = field(default_factory=set)

    def copied(self, path: Path) -> str:
        """Copy a file, or the files of a stem, once; return the path by which others name it."""
        source = path.resolve()
        if not source.is_file():
            return self._copied_stem(path)
        is_input = self.inputs is None or source in self.inputs or source in self.names
        is_converted = self.scratch is not None and source.is_relative_to(self.scratch.resolve())
        if path.suffix.lower() in LIBRARY_SUFFIXES or not (
            is_input or is_converted or _is_outline(source)
        ):
            return source.as_posix()
        name = self._name(path)
        if source not in self.done:
            self.done.add(source)
            target = path_inside(self.folder, name)
            if b"\0" in source.read_bytes():
                copy_path(source, target)
            else:
                write_file(target, with_paths(read_text(path), path.parent, self.copied))
        return name

    def _copied_stem(self, stem: Path) -> str:
        """Copy the inputs that have a common stem, such as WAMIT's tables, under a common name."""
        siblings = (file for file in stem.parent.iterdir() if file.stem == stem.name)
        files = [file for file in siblings if file.resolve() in (self.inputs or ())]
        if not files:
            return stem.resolve().as_posix()
        name = self._name(stem)
        for file in files:
            self.names[file.resolve()] = name + file.suffix
            self.done.add(file.resolve())
            copy_path(file, path_inside(self.folder, name + file.suffix))
        return name

    def _name(self, path: Path) -> str:
        """Return the name of a copy, which is numbered if another source has taken it."""
        source = path.resolve()
        if source not in self.names:
            taken = {name.lower() for name in (*self.names.values(), *self.reserved)}
            numbered = (f"{path.stem}_{k}{path.suffix}" for k in range(2, len(taken) + 3))
            self.names[source] = next(n for n in (path.name, *numbered) if n.lower() not in taken)
        return self.names[source]


def _is_outline(path: Path) -> bool:
    """Return whether a file has the coordinates of an aerofoil, which only OpenFAST reads."""
    return bool(re.search(rb"(?im)^\s*\d+\s+NumCoords\b", read_head(path)))
