"""The choice between the blade model and the matrices of the linearisation files (TurbineModel)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

import numpy as np

from fowtio.analysis.model import Model
from fowtio.errors import CaseError, Problem
from fowtio.formats.deck.deck import Deck
from fowtio.study.study_file import Study
from fowtio.study.turbine.lin_files import LinFiles

BLADES, MATRICES = "blades", "matrices"


class TurbineOrigin(NamedTuple):
    """Where the equations of a study's turbine come from, for the first page of its reports.

    Attributes
    ----------
    model : {"blades", "matrices", "table", "none"}
        The model of the operating turbine; "table" has the matrices of a rotor performance table.
    description : str
        Sentences on that model, and on why it was chosen.
    linearisations : str
        A sentence on what the linearisation files contribute; empty without such files.
    """

    model: str
    description: str
    linearisations: str

    def __str__(self) -> str:
        return f"{self.description} {self.linearisations}".strip()


def turbine_origin(
    model: Model, study: Study, reason: str, contributions: Sequence[str]
) -> TurbineOrigin:
    """Describe the turbine of a model that has just been read.

    `reason` is the result of `why_matrices`, and the `contributions` are phrases on what was taken
    from the linearisation files.
    """
    of_files = ""
    if study.linearisations:
        of_files = f"The .lin files contribute {_enumerated(contributions)}."
    blades = "AeroDyn's blades"
    if model.aerodynamics and model.aerodynamics.is_generic:
        blades = "a generic rotor"
    loop = "in closed loop" if model.closed_loop else "at constant rotor speed and blade pitch"

    loads = model.turbines[-1].kind(model).loads if model.turbines else None
    if loads == BLADES:
        text = f"In operation, the turbine runs {loop}. fowtio uses its blade model"
        return TurbineOrigin(BLADES, f"{text}, with ElastoDyn's structure and {blades}.", of_files)
    if loads == "table":
        kind, text = (
            "table",
            f"In operation, the turbine runs {loop} with the loads of a rotor table.",
        )
    elif loads == MATRICES and (model.closed_loop or model.wind_speeds):
        source = study.turbine.path.name if study.turbine else "the .lin files"
        kind, text = (
            MATRICES,
            f"In operation, the turbine runs {loop} with the matrices of {source}",
        )
        text += f", because {reason}." if reason and not study.turbine else "."
    else:
        kind, text = "none", "The turbine is parked, because no file gives its operation in wind."
    if model.aerodynamics is not None:
        text += f" The wind loads of a parked rotor come from {blades}."
    return TurbineOrigin(kind, text, of_files)


def _enumerated(phrases: Sequence[str]) -> str:
    """Return phrases as a list in a sentence."""
    if len(phrases) < 2:
        return phrases[0] if phrases else "nothing"
    return f"{', '.join(phrases[:-1])}, and {phrases[-1]}"


def why_matrices(
    model: Model,
    study: Study,
    deck: Deck | None,
    files: Sequence[LinFiles],
    pitches: Mapping[LinFiles, float],
    *,
    has_control: bool,
    has_table: bool,
) -> str:
    """Return a clause on why the operating turbine is not the blade model; empty if it is.

    The blade model is the default, because it is the more accurate one
    (docs/validation/accuracy.md). `model` has AeroDyn's blades if the study gives them.
    `pitches` are the blade pitches of the files in wind, or NaN. `has_control` says whether a
    controller or a schedule sets rotor speed and blade pitch, and `has_table` whether there is a
    rotor performance table.

    Raises
    ------
    CaseError
        The study asks for the blade model, but its files do not allow that.
    """
    wanted = study.options.turbine_model
    if wanted == MATRICES:
        return f"TurbineModel is {MATRICES}"
    obstacle = _obstacle(model, study, files, pitches, has_control, has_table)
    if obstacle and wanted == BLADES:
        text = f"TurbineModel is {BLADES}, but {obstacle}. Add what is missing, or remove the line"
        raise CaseError([Problem(text, study.path)])
    # Such a deck describes a floater in calm air, whose AeroDyn file may be of any rotor.
    if wanted != BLADES and not obstacle and deck and not (deck.aerodynamics or has_control):
        return "the deck has AeroDyn switched off"
    return obstacle


def _obstacle(
    model: Model,
    study: Study,
    files: Sequence[LinFiles],
    pitches: Mapping[LinFiles, float],
    has_control: bool,
    has_table: bool,
) -> str:
    """Return a clause on what the blade model lacks; empty if it lacks nothing."""
    in_wind = [row for row in files if row.entry.wind_speed > 0]
    if model.equivalent_structure:
        return "the blade model needs ElastoDyn's file (EDFile)"
    if study.options.wind_inputs == "blades":
        return "WindInputs blades takes the wind loads from the matrices"
    is_parked = bool(files) and not (in_wind or has_control)  # which needs only the structure
    has_rotor = model.aerodynamics or has_table or any(row.gives_rotor_loads for row in files)
    if not (has_rotor or is_parked):
        return (
            "the blade model needs AeroDyn's file (AeroFile), a rotor table, or linearisations of"
            " the turning rotor in wind with surge and pitch free"
        )
    if has_control:
        return ""

    # Without a controller, the files give rotor speed and pitch. A generic rotor finds the pitch.
    if standing := [row for row in in_wind if not row.is_turning]:
        return f"the rotor does not turn in {standing[0].name}"
    is_fitted = model.aerodynamics is None
    for row in in_wind:
        if np.isnan(pitches[row]) and not (is_fitted and row.gives_rotor_loads):
            return f"the blade model needs BldPitch1 among the outputs of {row.name}"
    return ""
