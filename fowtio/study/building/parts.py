"""Each part of a model comes from the study if it is named there, and otherwise from the deck."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from math import isfinite
from pathlib import Path
from typing import Any

from fowtio.errors import FormatError, Problem
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.hydro import deck_hydro, file_hydro
from fowtio.formats.deck.hydrodyn import read_hydrodyn
from fowtio.formats.deck.turbine.elastodyn import read_elastodyn
from fowtio.formats.format import Format
from fowtio.formats.hydro.read import hydro_options, read_hydro
from fowtio.formats.mooring.fast7 import FAST7_PLATFORM, platform_mooring
from fowtio.formats.mooring.feamooring import FEAMOORING, feamooring_mooring
from fowtio.formats.mooring.map import MAP, map_mooring
from fowtio.formats.mooring.moordyn import MOORDYN, moordyn_mooring
from fowtio.study.schemas.schema import Value
from fowtio.study.study_file import STUDY_FILE, Study
from fowtio.study.turbine.lin_files import LinFiles
from fowtio.study.turbine.structure import (
    KnownTurbine,
    identified_structure,
    missing_turbine_inputs,
)
from model.conventions import PLATFORM_DOFS
from model.dynamics.force import ConstantMatrices
from model.dynamics.rigid_body import RigidBody
from model.hydro.coefficients import HydroCoefficients, infinite_added_mass, with_members
from model.hydro.strip.inertia import inertia_elements
from model.hydro.strip.members import Members
from model.mooring.system import MooringSystem

MOORINGS: dict[Format, Callable[..., MooringSystem]] = {
    MAP: map_mooring,
    MOORDYN: moordyn_mooring,
    FEAMOORING: feamooring_mooring,
    FAST7_PLATFORM: platform_mooring,
}


def given(**values: Any) -> dict[str, Any]:
    """Return the keyword arguments that are not None."""
    return {name: value for name, value in values.items() if value is not None}


def missing_inputs(study: Study, files: Sequence[LinFiles]) -> Iterator[Problem]:
    """Yield everything that a study without a deck must add, each as "NAME is missing: ..."."""
    parts = study.parts
    needed: dict[str, object] = {
        "HydroFile": study.hydro,
        "MooringFile": parts.mooring or parts.stiffness,
        "PtfmMass": parts.platform_mass,
        "PtfmCM": parts.platform_centre,
        "PtfmIner": parts.platform_inertia,
    }
    if study.hydro is not None:
        water = {k: v for k, v in study_water(study).items() if k in hydro_options(study.hydro)}
        hydro = read_hydro(study.hydro, **water, **study.hydro_options)
        needed["HydroVolume"] = hydro.volume
        if "stiffness" in (study.hydro_additional or ()):
            del needed["MooringFile"]
        if "depth" in hydro_options(study.hydro) or not isfinite(hydro.depth):
            needed["WtrDpth"] = parts.depth
    for name in (name for name, value in needed.items() if value is None):
        value = STUDY_FILE.items()[name.lower()]
        assert isinstance(value, Value)
        yield Problem(f"{name} is missing: {value.description}", study.path)

    has_structure = parts.elastodyn or any(entry.deck for entry in study.linearisations)
    if parts.aerodyn and not has_structure:
        text = (
            "EDFile is missing: AeroFile needs the structure of blades and tower; name ElastoDyn's"
        )
        text += " file, or the primary file of FAST v7"
        yield Problem(text, study.path)
    yield from missing_turbine_inputs(study, files)


def study_water(study: Study) -> dict[str, Any]:
    """Return those of depth, density and gravity that a study gives."""
    return given(depth=study.parts.depth, density=study.parts.density, gravity=study.parts.gravity)


def study_hydro(study: Study, deck: Deck | None) -> HydroCoefficients:
    """Return the hydrodynamic coefficients."""
    if deck is not None:
        return deck_hydro(deck, study.hydro, **study.hydro_options)
    assert study.hydro is not None  # see missing_inputs
    hydro = file_hydro(study.hydro, study_water(study), study.hydro_options)
    strip_theory = inertia_elements(study_members(study, deck), hydro.density, hydro.gravity)
    return hydro if strip_theory is None else with_members(hydro, strip_theory)


def study_mooring(
    study: Study, deck: Deck | None, hydro: HydroCoefficients
) -> MooringSystem | None:
    """Return the mooring in the study's water."""
    path = study.parts.mooring
    if path is None and deck is not None and study_water(study):
        path = deck.mooring_path  # read again, because the study changes the water
    if path is None:
        return deck.mooring if deck else None
    kind = mooring_format(path)
    water = {name: getattr(deck or hydro, name) for name in ("depth", "density", "gravity")}
    return MOORINGS[kind](kind.read(path), **water | study_water(study))


def mooring_format(path: Path) -> Format:
    """Return the format of a mooring file; FormatError names that of any other file."""
    from fowtio.formats.registry import recognise  # whose readers import pandas and xarray

    if (kind := recognise(path)) not in MOORINGS:
        raise FormatError(path, None, "a MAP++, MoorDyn or FEAMooring file", kind.name)
    return kind


def study_members(study: Study, deck: Deck | None) -> Members:
    """Return the members of the hull; raise FormatError for a MembersFile that cannot be used."""
    if study.parts.members_file is None:
        return study.parts.members or deck_members(deck)
    hydrodyn = read_hydrodyn(study.parts.members_file)
    if any(member.diffracts for member in hydrodyn.members.segments):
        hint = "Their diameter MCFD is an input of SeaState, so name the Deck instead"
        raise FormatError(hydrodyn.path, None, "members without the keyword MCF", "others", hint)
    return hydrodyn.members


def deck_members(deck: Deck | None) -> Members:
    """Return HydroDyn's members; none without a deck."""
    return deck.hydrodyn.members if deck and deck.hydrodyn else Members()


def study_additional(study: Study, of_deck: ConstantMatrices | None) -> ConstantMatrices | None:
    """Return the deck's AddF0, AddCLin and AddBLin, each replaced if the study gives its own."""
    parts = study.parts
    terms = given(force=parts.preload, stiffness=parts.stiffness, damping=parts.damping)
    if not terms:
        return of_deck
    if of_deck is None:
        name, source = "additional linear terms", study.path.name
        return ConstantMatrices(name, PLATFORM_DOFS, source=source, **terms)
    return replace(of_deck, source=f"{study.path.name} and {of_deck.source}", **terms)


def study_turbine(
    study: Study, deck: Deck | None, files: Sequence[LinFiles], hydro: HydroCoefficients
) -> KnownTurbine:
    """Return the structure on the study's platform.

    Its source is the first of Deck, EDFile, a LinDeck and the linearisation files.
    """
    parts, gravity = study.parts, (deck or hydro).gravity
    # The platform properties that the study gives replace those of ElastoDyn.
    body = given(
        mass=parts.platform_mass, centre=parts.platform_centre, inertia=parts.platform_inertia
    )
    if deck is not None:
        elastodyn = deck.elastodyn
    elif parts.elastodyn is not None:
        elastodyn = read_elastodyn(parts.elastodyn, gravity)
    elif decks := [entry.deck for entry in study.linearisations if entry.deck]:
        elastodyn = read_deck(decks[0]).elastodyn
    else:
        added = infinite_added_mass(hydro)
        return identified_structure(study, files, RigidBody(**body), added, gravity)
    structure = replace(
        elastodyn.structure,
        platform=replace(elastodyn.structure.platform, **body),
        gravity=gravity,
        **given(accelerometer=study.geometry.get("accelerometer")),
    )
    source = f"structure of the turbine from {elastodyn.path}"
    notes = () if deck else (source, *map(str, elastodyn.replaced))
    return KnownTurbine(structure=structure, elastodyn=elastodyn, notes=notes)
