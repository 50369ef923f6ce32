"""The input files of a study and the command that repeats its analysis."""

from __future__ import annotations

import os
from pathlib import Path

from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.model import Model
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.hydrodyn import HydroDyn
from fowtio.formats.series.record import series_files
from fowtio.study.building.source import source_of


def input_files(model: Model) -> list[Path]:
    """Return the absolute paths of the files that a model was read from, the study file first."""
    source = source_of(model)
    if source is None:
        return []
    study, deck = source.study, source.deck
    files = [
        study.path,
        *(deck.files if deck else ()),
        *_coefficients(source.hydrodyn, study.hydro),
    ]
    for entry in study.linearisations:
        files += entry.files
        if entry.deck is not None:
            deck = read_deck(entry.deck)
            files += [*deck.files, *_coefficients(deck.hydrodyn)]
    files += [entry.path for entry in (study.turbine, study.rotor) if entry and entry.path]
    files += filter(None, (study.drift_file, study.parts.mooring, study.parts.elastodyn))
    files += filter(None, (study.parts.aerodyn, study.parts.controller))
    files += source.files
    if study.commission.logo is not None:  # a link is listed as the file to which it leads
        files.append(study.commission.logo.resolve())
    for reference in study.references:
        files += [part for file in reference.files for part in series_files(file)]
        files += reference.wind_fields
    existing = (Path(os.path.abspath(file)) for file in files if Path(file).is_file())
    return list(dict.fromkeys(existing))  # each once, in their order


def repeat_command(
    operating_points: OperatingPoints, command: str = "run", folder: str = "results"
) -> str:
    """Return the command line that repeats an analysis in the folder of its study.

    It is empty if the model, the settings or the load cases were given in Python.
    """
    source = source_of(operating_points.model)
    if (
        source is None
        or operating_points.model.changes
        or operating_points.settings != source.study.settings
    ):
        return ""
    # A load case from a file has a line number, or is the deck's own in a study without any.
    in_file = [case for case in source.load_cases if case.line or not source.study.cases]
    if any(case not in in_file for case in operating_points.cases):
        return ""
    name = source.study.path.name
    quoted = f'"{name}"' if " " in name else name
    return f"fowtio {command} {quoted} -o {folder}"


def origin(model: Model) -> dict[str, str]:
    """Return the title of a model, and the names of its study and deck."""
    source = source_of(model)
    if source is None:
        title = "Model built in Python"
        return {"title": title, "study": "none", "deck": "none", "deck_title": ""}
    study, deck = source.study, source.deck
    title = study.title or study.path.stem
    return {
        "title": f"{title} (changed in Python)" if model.changes else title,
        "study": study.path.name,
        "deck": deck.path.name if deck else "none",
        "deck_title": deck.title if deck else "",
    }


def _coefficients(hydrodyn: HydroDyn | None, stem: Path | None = None) -> list[Path]:
    """Return the files of the hydrodynamic coefficients, all of a set for its stem."""
    if stem is None and hydrodyn:
        stem = hydrodyn.coefficients
    if stem is None:
        return []
    return [stem] if stem.is_file() else sorted(stem.parent.glob(stem.name + ".*"))


def turbine_statement(model: Model) -> str:
    """Return sentences on the model of the turbine and on the use of the .lin files, if known."""
    source = source_of(model)
    return str(source.turbine_origin) if source and source.turbine_origin else ""
