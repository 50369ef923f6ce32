"""Copies of a turbine's OpenFAST files, so that a new deck depends on no other folder."""

from __future__ import annotations

from pathlib import Path
from tempfile import TemporaryDirectory

from fowtio.design.floater.turbine import TURBINES, Turbine
from fowtio.formats.deck.layouts import ELASTODYN_MAIN, PRIMARY
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.input import read_input, unquote
from fowtio.openfast.copies import Copier, understood_files
from fowtio.openfast.forms import filled, form
from fowtio.openfast.version5 import is_version_5, turbine_in_version_5
from fowtio.resources import case_folder

_MODULES = {"EDFile": "ElastoDyn.dat", "AeroFile": "AeroDyn.dat", "ServoFile": "ServoDyn.dat"}
_FLOATER_FILES = tuple(
    f"{name}.dat" for name in ("HydroDyn", "SubDyn", "SeaState", "InflowWind", "MAP", "MoorDyn")
)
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

        inputs = None if deck is None else understood_files(deck, modules["ServoFile"])
        copier = Copier(folder, inputs, Path(scratch), reserved=_FLOATER_FILES)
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
