"""Each part of a model comes from the study if it is named there, and otherwise from the deck."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from math import inf, isfinite
from pathlib import Path
from typing import Any

from fowtio.errors import FormatError, Problem
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.hydro import deck_hydro, file_hydro
from fowtio.formats.deck.hydrodyn import read_hydrodyn
from fowtio.formats.deck.modules import Modules, coupled, read_hydrodynamics
from fowtio.formats.deck.seastate import read_seastate
from fowtio.formats.deck.subdyn import read_subdyn
from fowtio.formats.deck.turbine.elastodyn import read_elastodyn
from fowtio.formats.deck.turbine.servodyn import read_servodyn
from fowtio.formats.format import Format
from fowtio.formats.hydro.read import hydro_options, read_hydro
from fowtio.formats.mooring.fast7 import FAST7_PLATFORM, platform_mooring
from fowtio.formats.mooring.feamooring import FEAMOORING, feamooring_mooring
from fowtio.formats.mooring.map import MAP, map_mooring
from fowtio.formats.mooring.moordyn import MOORDYN, moordyn_mooring
from fowtio.formats.openfast.input import read_input
from fowtio.study.schemas.schema import Value
from fowtio.study.study_file import STUDY_FILE, Study
from fowtio.study.turbine.lin_files import LinFiles
from fowtio.study.turbine.structure import (
    KnownTurbine,
    identified_structure,
    missing_turbine_inputs,
)
from fowtio_model.conventions import PLATFORM_DOFS, STANDARD_GRAVITY
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hydro.coefficients import HydroCoefficients, infinite_added_mass, with_members
from fowtio_model.hydro.strip.inertia import inertia_elements
from fowtio_model.hydro.strip.members import Members
from fowtio_model.mooring.system import MooringSystem

MOORINGS: dict[Format, Callable[..., MooringSystem]] = {
    MAP: map_mooring,
    MOORDYN: moordyn_mooring,
    FEAMOORING: feamooring_mooring,
    FAST7_PLATFORM: platform_mooring,
}
_USUAL_WATER = {"depth": inf, "density": 1025.0, "gravity": STANDARD_GRAVITY}


def given(**values: Any) -> dict[str, Any]:
    """Return the keyword arguments that are not None."""
    return {name: value for name, value in values.items() if value is not None}


def missing_inputs(study: Study, files: Sequence[LinFiles]) -> Iterator[Problem]:
    """Yield everything that a study without a deck must add, each as "NAME is missing: ..."."""
    parts = study.parts
    modules = study_modules(study)
    hydrodyn = modules.hydrodyn
    needed: dict[str, object] = {}
    if hydrodyn is None or hydrodyn.lacks_coefficients or not hydrodyn.floats:
        needed["HydroFile"] = study.hydro
    has_springs = hydrodyn and hydrodyn.stiffness[0, 0]  # a yaw spring is no mooring
    if not (has_springs or "stiffness" in (study.hydro_additional or ())):
        needed["MooringFile"] = parts.mooring or parts.stiffness
    volume = hydrodyn.volume if hydrodyn else None
    if study.hydro is not None and not volume:
        volume = needed["HydroVolume"] = _hydro_as_read(study, study_water(study)).volume
    platform = modules.elastodyn.structure.platform if modules.elastodyn else None
    if platform is None or is_placeholder(platform, volume):
        needed["PtfmMass"] = parts.platform_mass
        needed["PtfmCM"] = parts.platform_centre
        needed["PtfmIner"] = parts.platform_inertia
    if (study.hydro or hydrodyn) and not isfinite(modules.depth):
        needed["WtrDpth"] = None
    for name in (name for name, value in needed.items() if value is None):
        value = STUDY_FILE.items()[name.lower()]
        assert isinstance(value, Value)
        text = f"{name} is missing: {value.description}"
        if name == "HydroFile" and hydrodyn and (error := hydrodyn.missing_file(".1")):
            text += f". It is needed because of {error}"
        yield Problem(text, study.path)

    has_structure = parts.elastodyn or any(entry.deck for entry in study.linearisations)
    if parts.aerodyn and not has_structure:
        text = (
            "EDFile is missing: AeroFile needs the structure of blades and tower; name ElastoDyn's"
        )
        text += " file, or the primary file of FAST v7"
        yield Problem(text, study.path)
    yield from missing_turbine_inputs(study, files)


def is_placeholder(platform: RigidBody, volume: float | None) -> bool:
    """Return whether ElastoDyn's platform is too light for a hull of a displaced volume [m³].

    Such is the platform of a turbine on land, or of one that is linearised alone.
    """
    return platform.mass <= (0.01 * _USUAL_WATER["density"] * volume if volume else 0.0)


def study_water(study: Study) -> dict[str, Any]:
    """Return those of depth, density and gravity that a study gives."""
    return given(depth=study.parts.depth, density=study.parts.density, gravity=study.parts.gravity)


def study_modules(study: Study) -> Modules:
    """Return the modules whose files a study without a deck names, as a deck would have them.

    The water is that of the study, else of the modules, else of the HydroFile. An unknown depth is
    infinite. Raises FormatError.
    """
    parts = study.parts
    hydrodyn, sea = read_hydrodynamics(parts.hydrodyn) if parts.hydrodyn else (None, None)
    if hydrodyn and (stem := parts.potential):
        hydrodyn = hydrodyn.with_coefficients_at(stem.with_suffix("") if stem.is_file() else stem)
    if parts.seastate:
        sea = read_seastate(parts.seastate)

    water = given(depth=sea.depth, density=sea.density) if sea else {}
    if parts.elastodyn:  # before OpenFAST 3
        water |= given(gravity=read_input(parts.elastodyn).positive("Gravity", None))
    water |= study_water(study)
    if study.hydro is not None:
        hydro = _hydro_as_read(study, water)
        water = {name: getattr(hydro, name) for name in _USUAL_WATER} | water
    water = _USUAL_WATER | water

    elastodyn = None
    if parts.elastodyn:
        # A study with a platform of its own may name the file of a turbine on land.
        has_own_platform = parts.platform_mass is not None
        elastodyn = read_elastodyn(
            parts.elastodyn, water["gravity"], free_platform=has_own_platform
        )
    separate = Modules(
        path=study.path,
        is_linearised=bool(study.linearisations),
        elastodyn=elastodyn,
        hydrodyn=hydrodyn,
        sea=sea,
        servodyn=read_servodyn(parts.servodyn) if parts.servodyn else None,
        **water,
    )
    return coupled(separate, read_subdyn(parts.subdyn) if parts.subdyn else None)


def _hydro_as_read(study: Study, water: Mapping[str, float]) -> HydroCoefficients:
    """Return the HydroFile without any checks, with those of the `water` that its format lacks."""
    assert study.hydro is not None
    accepted = {k: v for k, v in water.items() if k in hydro_options(study.hydro)}
    return read_hydro(study.hydro, **accepted, **study.hydro_options)


def _water_of(modules: Modules) -> dict[str, float]:
    return {name: getattr(modules, name) for name in _USUAL_WATER}


def study_hydro(study: Study, modules: Modules) -> HydroCoefficients:
    """Return the hydrodynamic coefficients."""
    if study.deck or modules.hydrodyn:
        return deck_hydro(modules, study.hydro, **study.hydro_options)
    assert study.hydro is not None  # see missing_inputs
    hydro = file_hydro(study.hydro, _water_of(modules), study.hydro_options)
    strip_theory = inertia_elements(study_members(study, modules), hydro.density, hydro.gravity)
    return hydro if strip_theory is None else with_members(hydro, strip_theory)


def study_mooring(study: Study, deck: Deck | None, modules: Modules) -> MooringSystem | None:
    """Return the mooring in the study's water."""
    path = study.parts.mooring
    if path is None and deck is not None and study_water(study):
        path = deck.mooring_path  # read again, because the study changes the water
    if path is None:
        return deck.mooring if deck else None
    kind = mooring_format(path)
    return MOORINGS[kind](kind.read(path), **_water_of(modules))


def mooring_format(path: Path) -> Format:
    """Return the format of a mooring file; FormatError names that of any other file."""
    from fowtio.formats.registry import recognise  # whose readers import pandas and xarray

    if (kind := recognise(path)) not in MOORINGS:
        raise FormatError(path, None, "a MAP++, MoorDyn or FEAMooring file", kind.name)
    return kind


def study_members(study: Study, modules: Modules) -> Members:
    """Return the members of the hull; raise FormatError for a MembersFile that cannot be used."""
    if study.parts.members_file is None:
        return study.parts.members or deck_members(modules)
    hydrodyn = read_hydrodyn(study.parts.members_file)
    if any(member.diffracts for member in hydrodyn.members.segments):
        hint = "Their diameter MCFD is an input of SeaState, so name HydroDynFile and SeaStFile"
        raise FormatError(hydrodyn.path, None, "members without the keyword MCF", "others", hint)
    return hydrodyn.members


def deck_members(modules: Modules) -> Members:
    """Return HydroDyn's members; none without its file."""
    return modules.hydrodyn.members if modules.hydrodyn else Members()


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
    study: Study, modules: Modules, files: Sequence[LinFiles], hydro: HydroCoefficients
) -> KnownTurbine:
    """Return the structure on the study's platform.

    Its source is the first of Deck, EDFile, a LinDeck and the linearisation files.
    """
    parts, gravity = study.parts, modules.gravity
    # The platform properties that the study gives replace those of ElastoDyn.
    body = given(
        mass=parts.platform_mass, centre=parts.platform_centre, inertia=parts.platform_inertia
    )
    if modules.elastodyn is not None:
        elastodyn = modules.elastodyn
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
    notes = () if study.deck else (f"structure of the turbine from {elastodyn.path}",)
    return KnownTurbine(structure=structure, elastodyn=elastodyn, notes=notes)
