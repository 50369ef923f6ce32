"""The primary input file of FAST.Farm (.fstf): its turbines, shared moorings and ambient wind."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.formats.deck.inflowwind import InflowWind, read_inflowwind
from fowtio.formats.openfast.input import InputFile, read_input
from fowtio.formats.text import find_file, missing_file_hint

FARM_SUFFIX = ".fstf"
_INFLOWWIND = (2, 3)  # Mod_AmbWind
_COMMON_WAVES = 2  # Mod_WaveField
_MOORDYN = 3  # Mod_SharedMooring


@dataclass(frozen=True, eq=False, kw_only=True)
class FarmDeck:
    """A FAST.Farm deck, without its inputs of wakes, grids and output.

    Attributes
    ----------
    position : (m, 2) array
        Of the turbines [m].
    decks : (m,) tuple of Path
        Their OpenFAST primary files.
    mooring : Path or None
        MoorDyn file of the farm.
    inflow : InflowWind or None
        The ambient wind; None if it comes from a precursor simulation.
    common_waves : bool
        Whether the waves have the phase of each turbine's position (Mod_WaveField 2).
    super_controller : bool
    """

    path: Path
    title: str
    position: np.ndarray
    decks: tuple[Path, ...]
    mooring: Path | None
    inflow: InflowWind | None
    common_waves: bool
    super_controller: bool


def read_farm_deck(path: str | Path) -> FarmDeck:
    """Read a FAST.Farm primary file of OpenFAST 3 to 5; raise FormatError."""
    source = read_input(path)
    position, decks = _turbines(source)
    shared = source.choice("Mod_SharedMooring", (0, _MOORDYN), "Mod_SharedMooring of 0 or 3", 0)
    ambient = source.integer("Mod_AmbWind") in _INFLOWWIND
    return FarmDeck(
        path=source.path,
        title=source.title,
        position=position,
        decks=decks,
        mooring=source.file("SharedMoorFile") if shared else None,
        inflow=read_inflowwind(source.file("InflowFile")) if ambient else None,
        common_waves=source.integer("Mod_WaveField", 1) == _COMMON_WAVES,
        super_controller=source.flag("UseSC", False),
    )


def _turbines(source: InputFile) -> tuple[np.ndarray, tuple[Path, ...]]:
    """Return the positions (turbines, 2) [m] and the OpenFAST primary files of the turbines."""
    table, decks = source.table("NumTurbines"), []
    if not len(table):
        raise source.error("NumTurbines", "at least one turbine", "0")
    rows = zip(table.column("WT_FASTInFile"), table.numbers("WT_Z"), strict=True)
    for k, (name, height) in enumerate(rows):
        if height:
            raise table.error(k, "WT_Z of 0 for a floating turbine", f"{height:g}")
        if (deck := find_file(source.path.parent, name)) is None:
            hint = missing_file_hint(source.path, name)
            raise table.error(k, "an existing file as WT_FASTInFile", name, hint)
        decks.append(deck)
    return np.column_stack([table.numbers("WT_X"), table.numbers("WT_Y")]), tuple(decks)
