"""Copies of a turbine's OpenFAST files, so that a new deck depends on no other folder."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory

from fowtio.atomic import copy_path, path_inside, write_file
from fowtio.design.floater.turbine import TURBINES, Turbine
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.layouts import ELASTODYN_MAIN, PRIMARY
from fowtio.formats.format import read_head
from fowtio.formats.openfast.discon import is_table
from fowtio.formats.openfast.edit import set_values, with_paths
from fowtio.formats.openfast.input import read_input, unquote
from fowtio.formats.openfast.syntax import included_files
from fowtio.formats.recording import recording
from fowtio.formats.text import read_text
from fowtio.openfast.forms import filled, form
from fowtio.openfast.version5 import is_version_5, turbine_in_version_5
from fowtio.resources import case_folder

_MODULES = {"EDFile": "ElastoDyn.dat", "AeroFile": "AeroDyn.dat", "ServoFile": "ServoDyn.dat"}
_FLOATER_FILES = ("HydroDyn.dat", "SeaState.dat", "InflowWind.dat", "MAP.dat", "MoorDyn.dat")
_LIBRARIES = (".so", ".dll", ".dylib")
TOWER_FILE = "ElastoDyn_Tower.dat"


def copy_turbine(turbine: Turbine, folder: Path) -> str:
    """Write the files of a turbine into a folder, in the format of OpenFAST 5.

    They include ElastoDyn.dat, TOWER_FILE, AeroDyn.dat and ServoDyn.dat. The result is the text of
    a primary file that names them, and has the solver settings and the air of the turbine's deck.
    """
    deck, main = turbine.deck, form("operating.fst")
    with TemporaryDirectory() as scratch:
        values: dict[str, str] = {}
        if deck is None:
            case, _ = TURBINES[turbine.name]
            modules = {key: case_folder(case) / "input" / name for key, name in _MODULES.items()}
        else:
            primary = read_input(deck.path, PRIMARY)
            values = {} if is_version_5(deck) else turbine_in_version_5(deck, Path(scratch))
            beams = [f"BDBldFile({k})" for k in (1, 2, 3) if primary.integer("CompElast") == 2]
            modules = {
                key: Path(unquote(values[key])) if key in values else primary.file(key)
                for key in (*_MODULES, *beams)
                if key in _MODULES or primary.optional_file(key)
            }

        inputs = None if deck is None else _read_files(deck, modules["ServoFile"])
        copier = _Copier(folder, inputs, Path(scratch))
        for key, name in _MODULES.items():
            copier.names[modules[key].resolve()] = name
        tower = read_input(modules["EDFile"], ELASTODYN_MAIN).file("TwrFile")
        copier.names[tower.resolve()] = TOWER_FILE
        values |= {key: f'"{copier.copied(path)}"' for key, path in modules.items()}
        # ROSCO's input may name its rotor table by a path on another computer.
        discon = deck.library_controller if deck else None
        if discon and discon.performance_file:
            copier.copied(discon.performance_file)
    if deck is None:
        return set_values(main, values)
    unused = {f"BDBldFile({k})": '"unused"' for k in (1, 2, 3)}
    return filled(main, primary, unused | values)


def _is_outline(path: Path) -> bool:
    """Return whether a file has the coordinates of an aerofoil, which only OpenFAST reads."""
    return bool(re.search(rb"(?im)^\s*\d+\s+NumCoords\b", read_head(path)))


def _read_files(deck: Deck, servodyn: Path) -> set[Path]:
    """Return the files of a deck that fowtio's readers accept as its inputs."""
    doubtful: list[Path | None] = []  # files that were opened or named, but not understood
    with recording() as record:
        read_deck(deck.path, floater=False)
        try:
            deck.read_aerodynamics()
        except FormatError as error:
            doubtful.append(error.path)

    if (discon := deck.library_controller) is None:
        doubtful.append(read_input(servodyn).optional_file("DLL_InFile"))
    elif discon.performance_file and not is_table(discon.performance_file):
        doubtful.append(discon.performance_file)
    # Any text can be included after the last input, so only the folder shows whose file it is.
    for file in record.files:
        folder = file.resolve().parent
        doubtful += [p for p in included_files(file) if not p.resolve().is_relative_to(folder)]

    opened = {path.resolve() for path in (*record.files, *deck.files)}
    return opened - {Path(path).resolve() for path in doubtful if path}


@dataclass(frozen=True, eq=False)
class _Copier:
    """Copies input files, and the inputs that they name, into one folder.

    A stranger's deck can name any private file, and the folder is passed on. Only the `inputs` are
    therefore copied, and the files that were converted from them in `scratch`. Other files, such as
    libraries, are named where they are. With None, all files are trusted.
    """

    folder: Path
    inputs: set[Path] | None
    scratch: Path
    names: dict[Path, str] = field(default_factory=dict)
    done: set[Path] = field(default_factory=set)

    def copied(self, path: Path) -> str:
        """Copy a file once, and return the path by which the other files name it."""
        source = path.resolve()
        is_input = self.inputs is None or source in self.inputs or source in self.names
        is_converted = source.is_relative_to(self.scratch.resolve())
        if path.suffix.lower() in _LIBRARIES or not (
            is_input or is_converted or _is_outline(source)
        ):
            return source.as_posix()
        if source not in self.names:
            taken = {name.lower() for name in (*self.names.values(), *_FLOATER_FILES)}
            numbered = (f"{path.stem}_{k}{path.suffix}" for k in range(2, len(taken) + 3))
            self.names[source] = next(n for n in (path.name, *numbered) if n.lower() not in taken)
        if source not in self.done:
            self.done.add(source)
            target = path_inside(self.folder, self.names[source])
            if b"\0" in source.read_bytes():
                copy_path(source, target)
            else:
                write_file(target, with_paths(read_text(path), path.parent, self.copied))
        return self.names[source]
