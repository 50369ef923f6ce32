"""The input files of a study and the command that repeats its analysis."""

from __future__ import annotations

import os
from pathlib import Path

from fowtio.analysis.assembly import Assembly
from fowtio.deck.deck import Deck, read_deck


def input_files(model: Assembly) -> list[Path]:
    """Return every file that a study reads.

    Parameters
    ----------
    model : Assembly
        Model of the study.

    Returns
    -------
    list of Path
        Absolute paths, each one once, the study file first.
    """
    case = model.case
    files = [case.path, *model.deck.files, *_coefficients(model.deck, case.hydro)]
    for entry in case.linearisations:
        files += entry.files
        if entry.deck is not None:
            deck = read_deck(entry.deck)
            files += [*deck.files, *_coefficients(deck)]
    files += [entry.path for entry in (case.turbine, case.rotor) if entry is not None]
    files += [case.drift_file] if case.drift_file is not None else []
    for reference in case.references:
        files += reference.files
    return list({Path(os.path.abspath(f)): None for f in files if Path(f).is_file()})


def repeat_command(model: Assembly, command: str = "run", folder: str = "results") -> str:
    """Return the command line that repeats an analysis from the folder of the study.

    Parameters
    ----------
    model : Assembly
        Model of the study.
    command : str
        Name of the command.
    folder : str
        Folder for results.
    """
    name = model.case.path.name
    quoted = f'"{name}"' if " " in name else name
    return f"fowtio {command} {quoted} -o {folder}"


def _coefficients(deck: Deck, stem: Path | None = None) -> list[Path]:
    """Return the files of the hydrodynamic coefficients, all of a set for its stem."""
    if stem is None and deck.hydrodyn is not None and deck.hydrodyn.potential_flow:
        stem = deck.hydrodyn.coefficients
    if stem is None:
        return []
    return [stem] if stem.is_file() else sorted(stem.parent.glob(stem.name + ".*"))
