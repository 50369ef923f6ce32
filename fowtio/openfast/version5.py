"""Conversion of a deck of FAST 8 or OpenFAST 1 to 4 to the input format of OpenFAST 5.

Source of the differences: OpenFAST documentation, "API changes between versions".
"""

from __future__ import annotations

from pathlib import Path

from fowtio.errors import ModelError
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.fast7_input import is_fast7
from fowtio.formats.deck.layouts import PRIMARY
from fowtio.formats.openfast.input import InputFile, read_input
from fowtio.openfast import convert_floater as floater
from fowtio.openfast import convert_turbine as turbine
from fowtio.openfast.forms import filled, form, write_moved

_BEAMDYN = 2  # CompElast
_FEAMOORING, _MOORDYN = 2, 3  # CompMooring
_AIR = ("AirDens", "KinVisc", "SpdSound", "Patm", "Pvap")


def refuse_fast7(primary: Path) -> None:
    """Raise ModelError if a primary file is that of FAST v7."""
    if is_fast7(read_input(primary)):
        raise ModelError(
            f"{primary} is a deck of FAST v7, which OpenFAST cannot run. fowtio converts only"
            " decks from FAST 8.08 on. Run it in FAST v7, and give the outputs to fowtio validate."
        )


def is_version_5(deck: Deck) -> bool:
    """Return whether a deck has the format of OpenFAST 5; raise ModelError for FAST v7."""
    refuse_fast7(deck.path)
    return read_input(deck.path, PRIMARY).has("ModCoupling")


def write_version_5(deck: Deck, folder: Path) -> Path:
    """Write a deck in the format of OpenFAST 5 and return its main file.

    Files that OpenFAST 5 can read stay where they are. AeroDyn 14 and SubDyn are not converted.
    """
    main = read_input(deck.path, PRIMARY)
    values = turbine_in_version_5(deck, folder) | _floater_files(deck, main, folder)
    # The bundled oc4.fst is only the template; it takes the deck's values, with adapted paths.
    write_moved(filled(form("oc4.fst"), main, values), deck.path, folder, "main.fst")
    return folder / "main.fst"


def turbine_in_version_5(deck: Deck, folder: Path) -> dict[str, str]:
    """Convert the modules of a deck's turbine, and return the new inputs of its main file."""
    main = read_input(deck.path, PRIMARY)
    path = main.optional_file("AeroFile")
    aerodyn = None if path is None else read_input(path)
    values = _solver(main) | _environment(deck, main, aerodyn)
    return values | _turbine_files(deck, main, aerodyn, folder)


def _solver(main: InputFile) -> dict[str, str]:
    """Return the solver settings that a deck lacks, as in OpenFAST's floating regression tests.

    Earlier versions coupled loosely. In 5.0.0, ModCoupling 1 gives wrong loads from structural
    control: a semisubmersible with three mass dampers sank 13 m in 3 s.
    """
    defaults = {"ModCoupling": "3", "RhoInf": "0", "ConvTol": "1e-4"}
    return {name: value for name, value in defaults.items() if not main.has(name)}


def _environment(deck: Deck, main: InputFile, aerodyn: InputFile | None) -> dict[str, str]:
    """Return the constants that OpenFAST 3.1 moved from the modules to the main file."""
    if main.has("Gravity"):
        return {}
    values = {"Gravity": str(deck.gravity)}
    if aerodyn is not None:
        values |= {name: aerodyn.text(name) for name in _AIR if not aerodyn.is_default(name)}
    if deck.sea is not None:
        values |= {"WtrDpth": str(deck.depth), "WtrDens": str(deck.density)}
        values["MSL2SWL"] = str(deck.sea.input.number("MSL2SWL", 0.0))
    return values


def _turbine_files(
    deck: Deck, main: InputFile, aerodyn: InputFile | None, folder: Path
) -> dict[str, str]:
    """Convert the turbine's modules, and return the inputs of the main file that name them.

    AeroDyn and InflowWind are converted even if they are off, because a load case may need them.
    """
    files = {"EDFile": turbine.convert_elastodyn(deck.elastodyn.path, folder, aerodyn)}
    if main.integer("CompElast") == _BEAMDYN:
        for k in range(1, deck.elastodyn.structure.rotor.blades + 1):
            name = f"BDBldFile({k})"
            files[name] = turbine.convert_beamdyn(main.file(name), folder, k)
    if aerodyn is not None and deck.blades is not None:
        files["AeroFile"] = turbine.convert_aerodyn(aerodyn, folder)
    if path := main.optional_file("InflowFile"):
        files["InflowFile"] = turbine.convert_inflowwind(path, folder)
    if deck.servodyn is not None:
        files["ServoFile"] = turbine.convert_servodyn(
            deck.servodyn.path, folder, deck.elastodyn.path
        )
    return files


def _floater_files(deck: Deck, main: InputFile, folder: Path) -> dict[str, str]:
    """Convert HydroDyn, SeaState and the moorings, and return their inputs of the main file."""
    files = {"CompSeaSt": str(int(deck.hydrodyn is not None))}
    if deck.hydrodyn is not None and deck.sea is not None:
        files["HydroFile"] = floater.convert_hydrodyn(deck, deck.hydrodyn, deck.sea, folder)
        files["SeaStFile"] = floater.convert_seastate(deck, deck.hydrodyn, deck.sea, folder)
    if main.integer("CompMooring", 0) == _MOORDYN:
        files["MooringFile"] = floater.convert_moordyn(main.file("MooringFile"), folder)
    elif main.integer("CompMooring", 0) == _FEAMOORING and deck.mooring is not None:
        files["MooringFile"] = floater.convert_feamooring(
            deck.mooring, main.file("MooringFile"), folder
        )
        files["CompMooring"] = str(_MOORDYN)
    return files
