"""Choice of the controller library for an OpenFAST run."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from fowtio.atomic import atomic_file, work_folder
from fowtio.errors import ModelError
from fowtio.export.fmu.runtime.binary import (
    PLATFORMS,
    compile_library,
    find_compiler,
    this_platform,
)
from fowtio.export.fmu.simulation.discon import given_or_rosco, installed_rosco, is_current_rosco
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.turbine.baseline_control import baseline_constants
from fowtio.formats.deck.turbine.servodyn import ServoDyn
from fowtio.formats.openfast.discon import write_parameters
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.native import NativeLibrary, is_library, require_permission
from fowtio.resources import template_folder


@dataclass(frozen=True)
class ControllerChoice:
    """A Bladed-style library, and its input file if that has ROSCO's format."""

    library: NativeLibrary
    parameters: Path | None

    def servodyn_values(self, folder: Path) -> dict[str, str]:
        """Return ServoDyn's inputs, after writing the input of ROSCO 2.10 into the run folder."""
        values = {"DLL_FileName": f'"{self.library.path}"'}
        if self.parameters is not None and is_current_rosco(self.library.path):
            values["DLL_InFile"] = f'"{write_parameters(self.parameters, folder).name}"'
        return values


def deck_library(servodyn: ServoDyn) -> Path | None:
    """Return the library that ServoDyn names; None if it is missing or for another system."""
    file = read_input(servodyn.path).optional_file("DLL_FileName")
    return file.resolve() if file is not None and is_library(file) else None


def choose_controller(
    deck: Deck, servodyn: ServoDyn, given: Path | None, allowed: bool, folder: Path
) -> ControllerChoice:
    """Return the library that the user gave, else the deck's, else a replacement for it.

    The replacement is the installed ROSCO, or the published baseline controller of the NREL 5 MW
    turbine, which is compiled below `folder`.

    Raises
    ------
    ModelError
        The deck's library is not `allowed`, or it is missing and cannot be replaced.
    """
    library_of_deck = deck_library(servodyn)
    discon = servodyn.discon
    # Only a controller with a parameter file of its own can be replaced by ROSCO.
    parameters = discon.path if discon is not None and discon.path != servodyn.path else None
    # A library that came with the deck is foreign code, which needs the user's permission.
    if given is None and library_of_deck is not None and library_of_deck != installed_rosco():
        library = NativeLibrary(library_of_deck, f"DLL_FileName in {servodyn.path.name}")
        require_permission([library], allowed)
        return ControllerChoice(library, parameters)
    if given is not None or library_of_deck is not None or parameters is not None:
        return ControllerChoice(given_or_rosco(given), parameters)

    source = read_input(servodyn.path)
    name = source.text("DLL_FileName")
    if not deck.has_controller:
        raise ModelError(
            f"{source.path}, line {source.line('DLL_FileName')}: the controller {name} is missing "
            "or was built for another system, and it is not ROSCO; name its library with --library"
        )
    origin = "NREL 5 MW baseline controller, compiled from fowtio's source"
    return ControllerChoice(NativeLibrary(compile_baseline(name, folder), origin), None)


def compile_baseline(name: str, folder: Path) -> Path:
    """Compile the published controller that a library name such as DISCON_OC3Hywind.dll denotes.

    Raises
    ------
    ModelError
        No C compiler is installed, or it fails.
    """
    platform = this_platform()
    if not platform:
        raise ModelError(f"{name} cannot be built on this system; name it with --library")
    compiler = find_compiler(platform)
    macros = [f"-D{macro}={value!r}" for macro, value in baseline_constants(name).items()]
    source = template_folder("openfast") / "baseline_controller.c"
    path = work_folder(folder, "controller") / f"baseline{PLATFORMS[platform].suffix}"
    with atomic_file(path) as temporary:
        compile_library(source, temporary.absolute(), compiler, ("-O2", *macros))
    return path.resolve()
