"""The origin of a model and of its results."""

from __future__ import annotations

from dataclasses import fields, replace
from pathlib import Path
from typing import Any

from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.model import Model
from fowtio.analysis.parameters import changed_values, value_text
from fowtio.report.provenance import Provenance
from fowtio.study.building.source import source_of


def provenance_of(model: Model, *settings: Any) -> Provenance:
    """Return the files and the changes of a model, with dataclasses of settings."""
    provenance = Provenance(settings=setting_texts(*settings), changes=changed_values(model))
    if (source := source_of(model)) is None:
        return provenance
    return replace(provenance, log=source.log)


def setting_texts(*settings: Any) -> dict[str, str]:
    """Return the fields of dataclasses by name, as texts in SI units; None is left out."""
    values = {item.name: getattr(part, item.name) for part in settings for item in fields(part)}
    return {name: value_text(value) for name, value in values.items() if value is not None}


def analysis_provenance(
    operating_points: OperatingPoints, command: str = "run", folder: str = "results"
) -> Provenance:
    """Return the provenance of load cases, with the command that repeats their analysis.

    There is no command if the model, the settings or the load cases were given in Python.
    """
    model, settings = operating_points.model, operating_points.settings
    provenance, source = provenance_of(model, settings), source_of(model)
    if source is None or model.changes or settings != source.study.settings:
        return provenance
    # A load case from a file has a line number, or is the deck's own in a study without any.
    in_file = [case for case in source.load_cases if case.line or not source.study.cases]
    if any(case not in in_file for case in operating_points.cases):
        return provenance
    study = source.log.paths[0]  # absolute, for the working folder may have changed
    return replace(provenance, command=("fowtio", command, study, "-o", folder))


def origin(model: Model) -> dict[str, str]:
    """Return the title of a model, and the names of its study and deck."""
    source = source_of(model)
    if source is None:
        title = "Model built in Python"
        return {"title": title, "study": "none", "deck": "none", "deck_title": ""}
    study, deck = source.study, source.deck
    title = study.title or study.path.stem
    return {
        "title": f"{title} (changed)" if model.changes else title,
        "study": study.path.name,
        "deck": deck.path.name if deck else "none",
        "deck_title": deck.title if deck else "",
    }


def study_path(model: Model) -> Path | None:
    """Return the study file; None for a model that was written in Python."""
    return model.source.study.path if model.source else None


def turbine_data(model: Model) -> dict[str, str] | None:
    """Return the model of the turbine and the use of the .lin files, as the JSON documents do."""
    source = source_of(model)
    return source.turbine_origin._asdict() if source and source.turbine_origin else None


def turbine_statement(model: Model) -> str:
    """Return sentences on the model of the turbine and on the use of the .lin files, if known."""
    source = source_of(model)
    return str(source.turbine_origin) if source and source.turbine_origin else ""
