"""The physics that design loads need, where a deck omits it and its data allow it to be added.

A deck is often simplified for another purpose. A choice in the study or in Python is deliberate,
and stays. Whatever the model still lacks is one of the `deficits`.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.alerts import INFO, Alert
from fowtio.analysis.model import ALL_DOFS, Model
from fowtio.errors import FowtioError
from fowtio.formats.deck.qtf import file_forces
from fowtio.formats.text import find_file
from fowtio.study.building.model import QUASI_STATIC_NOTE, with_line_dynamics
from fowtio.study.building.source import Source, source_of
from fowtio.study.hull_file import read_study_hull
from fowtio.study.turbine.blade_data import with_tower_drag
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.member_qtf import DriftMembers
from fowtio_model.hydro.morison import InertiaElements, with_diffraction
from fowtio_model.hydro.strip.inertia import drift_members

ADDED = "design_physics"  # the code of the note
FIRST_TOWER_MODES = ("tower_fa1", "tower_ss1")
_DRIFT_SUFFIXES = (".12d", ".11d", ".10d", ".9", ".8")  # the most complete first
_MINOR_VOLUME = 0.1  # of the displacement
_Added = tuple[Model, str] | None  # the new model, and what it has gained


def with_design_physics(model: Model) -> tuple[Model, tuple[Alert, ...]]:
    """Return a model with the physics that its deck omits, and a note if it adds any."""
    source = source_of(model)
    if source is None:
        return model, ()
    # Each addition is omitted if Python has changed one of these values.
    additions: dict[Callable[[Model, Source], _Added], tuple[str, ...]] = {
        _line_dynamics: ("mooring.dynamics",),
        _wave_drift: ("drift",),
        _elastic_hull: ("hull", "platform"),
        _diffraction: ("hydro.members",),
        _tower_drag: ("aerodynamics.tower",),
        _free_motions: ("dofs",),
    }
    changes, original, texts = model.changes, source.original, []
    for add, values in additions.items():
        is_chosen = any(change.startswith(values) for change in changes)
        if not is_chosen and (added := add(model, source)):
            model, text = added
            original, _ = add(original, source) or (original, "")  # so that it is no `changes`
            texts.append(text)
    if not texts:
        return model, ()
    if model.mooring and model.mooring.dynamics:
        source = replace(source, notes=tuple(n for n in source.notes if n != QUASI_STATIC_NOTE))
    message = f"Unlike the input files, these loads include {'; '.join(texts)}."
    note = Alert(severity=INFO, code=ADDED, message=message)
    return replace(model, source=replace(source, original=original)), (note,)


def omitted_mooring_physics(model: Model) -> dict[str, str]:
    """Return the study's input for each addition of `with_mooring_physics`; no file is read."""
    source, inputs = source_of(model), {}
    if source and _omits_line_dynamics(model, source):
        inputs["line dynamics"] = "'dynamic LineDynamics'"
    if source and (origin := _drift_origin(model, source)):
        inputs["wave drift"] = (
            f"a DriftFile with the wave drift of {origin.name}"
            if isinstance(origin, Path)
            else "'members WaveDrift'"
        )
    return inputs


def with_mooring_physics(model: Model) -> tuple[Model, tuple[str, ...]]:
    """Return a model with line dynamics and wave drift, and the names of what it has gained."""
    source, gained = source_of(model), []
    for name, add in (("line dynamics", _line_dynamics), ("wave drift", _wave_drift)):
        if source and (added := add(model, source)):
            model, _ = added
            gained.append(name)
    return model, tuple(gained)


def has_slow_drift(model: Model) -> bool:
    """Return whether a model has wave drift forces that vary with the wave groups."""
    return model.drift_members is not None or (model.drift is not None and model.drift.band[1] > 0)


def major_strips(hydro: HydroCoefficients) -> InertiaElements | None:
    """Return the elements outside the potential flow, unless they are only braces."""
    strips = hydro.members
    return strips if strips and strips.volume > _MINOR_VOLUME * (hydro.volume or 0.0) else None


def undiffracted_strips(hydro: HydroCoefficients) -> InertiaElements | None:
    """Return the `major_strips` if they have columns, and none of them diffracts waves."""
    strips = major_strips(hydro)
    is_omitted = strips and strips.diffracting is None and np.any(strips.column_radius)
    return strips if is_omitted else None


def locked(model: Model, dofs: tuple[str, ...]) -> tuple[str, ...]:
    """Return those of some degrees of freedom that a model lacks."""
    return () if model.dofs == ALL_DOFS else tuple(dof for dof in dofs if dof not in model.dofs)


def _omits_line_dynamics(model: Model, source: Source) -> bool:
    is_quasi_static = model.mooring is not None and not model.mooring.dynamics
    return is_quasi_static and source.study.options.line_dynamics == "deck"


def _line_dynamics(model: Model, source: Source) -> _Added:
    if not (model.mooring and _omits_line_dynamics(model, source)):
        return None
    mooring, _ = with_line_dynamics(model.mooring, "dynamic")
    text = "line dynamics, with the drag of DNV-OS-E301 for volume-equivalent diameters"
    return replace(model, mooring=mooring), text


def _drift_origin(model: Model, source: Source) -> DriftMembers | Path | None:
    """Return the members, which cover all headings, or else a file that gives the omitted drift."""
    if has_slow_drift(model) or source.study.options.wave_drift in ("none", "mean"):
        return None
    if members := drift_members(source.members, model.hydro):
        return members
    coefficients = {file for file in source.log.parsed if file.suffix == ".1"}
    beside = (find_file(f.parent, f.stem + end) for f in coefficients for end in _DRIFT_SUFFIXES)
    return next(filter(None, beside), None) if len(coefficients) == 1 else None


def _wave_drift(model: Model, source: Source) -> _Added:
    study, origin = source.study, _drift_origin(model, source)
    if origin is None:
        return None
    if not isinstance(origin, Path):
        return replace(model, drift_members=origin), "wave drift, estimated from the members"

    options = study.hydro_options if study.hydro else None
    try:
        drift, _ = file_forces(origin, model.hydro, "full", options, source.modules, study.hydro)
    except FowtioError:  # the deck does not name this file, so it must not stop the analysis
        return None
    return replace(model, drift=drift), f"the wave drift of {origin.name}"


def _elastic_hull(model: Model, source: Source) -> _Added:
    """Build the frame of a hull file that gives members, if the deck's hull is rigid."""
    study = source.study
    if model.hull or model.base_modes or study.options.hull_modes is not None or not study.hull:
        return None
    if not (file := read_study_hull(study.hull, model.structure)).has_members:
        return None
    try:
        return replace(model, hull=file.elastic()), f"the elasticity of {study.hull.name}"
    except ValueError:  # the deck's platform is no longer that of the file
        return None


def _diffraction(model: Model, source: Source) -> _Added:
    strips = undiffracted_strips(model.hydro)
    if strips is None or model.hull is not None:  # an elastic hull has strips of its own
        return None
    hydro = replace(model.hydro, members=with_diffraction(strips))
    return replace(model, hydro=hydro), "the diffraction of MacCamy and Fuchs on the columns"


def _tower_drag(model: Model, source: Source) -> _Added:
    study = source.study
    if not model.aerodynamics or model.aerodynamics.tower or study.options.tower_drag != "deck":
        return None
    wanted = replace(study, options=replace(study.options, tower_drag="yes"))
    try:
        return with_tower_drag(model, wanted, source.deck), "the wind load on AeroDyn's tower"
    except FowtioError:  # AeroDyn's file has no tower
        return None


def _free_motions(model: Model, source: Source) -> _Added:
    """Free platform and tower, unless matrices of the turbine fix its degrees of freedom."""
    study = source.study
    if study.dofs is not None or study.linearisations or study.turbine or not model.mooring:
        return None
    tower = () if model.tower_in_subdyn else FIRST_TOWER_MODES
    if not (freed := locked(model, (*PLATFORM_DOFS, *tower))):
        return None
    dofs = tuple(dict.fromkeys((*PLATFORM_DOFS, *model.dofs, *freed)))
    return replace(model, dofs=dofs), f"the degrees of freedom {', '.join(freed)}"
