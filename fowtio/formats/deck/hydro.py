"""Hydrodynamic coefficients of a deck, from HydroDyn or from another file for the same water."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.deck.hydrodyn import HydroDyn, PotentialFile
from fowtio.formats.deck.modules import Modules
from fowtio.formats.hydro.read import hydro_options, read_hydro
from fowtio.formats.hydro.wamit import read_wamit
from fowtio_model.hull.elastic import PotentialBody
from fowtio_model.hydro.bodies import superposed
from fowtio_model.hydro.coefficients import (
    EXCITATION_OFF,
    SAME_WATER,
    HydroCoefficients,
    Note,
    infinite_added_mass,
    of_members,
    with_members,
)
from fowtio_model.hydro.strip.inertia import inertia_elements

_UNITS = {"density": "kg/m3", "gravity": "m/s2", "depth": "m"}


def deck_hydro(modules: Modules, path: Path | None = None, **options: Any) -> HydroCoefficients:
    """Return the coefficients that HydroDyn names, or those of another file, folder or stem.

    They include the members outside the potential flow: those with PropPot False, or all of them
    with PotMod 0.

    WAMIT files take density, gravity and depth from the deck, and the length scale WAMITULEN when
    they are the deck's own (1 m otherwise). Any other format carries its water, which must be the
    deck's within 1 %, and must have a hydrostatic stiffness. Displaced volume and centre of
    buoyancy come from the file when it has them, else from HydroDyn (PtfmVol0). Raises FormatError.
    """
    if modules.hydrodyn is None or not (modules.hydrodyn.floats or path):
        raise FormatError(
            modules.path,
            expected=(
                "a deck with HydroDyn, and potential flow (PotMod 1) or members (PropPot False)"
                " in it"
            ),
            found="none",
            hint="Without hydrostatic forces the floater has no equilibrium",
        )
    water = _water(modules)
    members = inertia_elements(modules.hydrodyn.members, modules.density, modules.gravity)
    if members is not None and members.position[:, 2].min(initial=0) < -modules.depth:
        raise FormatError(
            modules.hydrodyn.path,
            expected=f"members above the seabed at {-modules.depth:g} m",
            found=f"one down to {members.position[:, 2].min():g} m",
        )
    if path is None and not modules.hydrodyn.potential_flow:
        assert members is not None  # a hull without wet members was rejected above
        return of_members(members, **water)
    if path is None:
        _require_files(modules.hydrodyn, has_members=members is not None)
    potential = _potential_hydro(modules, path, water, options)
    if members is None:
        return potential
    # Members with more than half the volume of the potential-flow body are taken to be that body.
    if not modules.hydrodyn.potential_flow and members.volume > (potential.volume or 0.0) / 2:
        hint = (
            "With PotMod 0 the members make up the hull, which would count twice. Set PotMod to 1,"
            " and PropPot to True for the members that the HydroFile includes"
        )
        raise modules.hydrodyn.input.error("PotMod", "PotMod 1 beside a HydroFile", "0", hint)
    if potential.excitation is None or potential.hydrostatic_stiffness is None:
        raise FormatError(
            path or modules.hydrodyn.files[0].coefficients,
            expected="excitation (.3) and hydrostatic stiffness (.hst)",
            found="not both",
        )
    return with_members(potential, members)


def _require_files(hydrodyn: HydroDyn, *, has_members: bool) -> None:
    """Raise FormatError at PotFile if one of its WAMIT files is missing.

    A single body needs no excitation in still water, but it cannot be added to other parts then.
    """
    error = hydrodyn.missing_file(".1") or hydrodyn.missing_file(".hst")
    if has_members or len(hydrodyn.files) > 1:
        error = error or hydrodyn.missing_file(".3", ".2")
    if error:
        raise error


def _water(modules: Modules) -> dict[str, float]:
    return {name: getattr(modules, name) for name in _UNITS}


def deck_bodies(modules: Modules, **options: Any) -> tuple[PotentialBody, ...]:
    """Return each potential-flow body with its own coefficients, without coupling terms."""
    hydrodyn = modules.hydrodyn
    assert hydrodyn is not None
    options |= _water(modules)
    files_and_indices = [(file, k) for file in hydrodyn.files for k in range(len(file.bodies))]
    bodies = []
    for file, k in files_and_indices:
        body = file.bodies[k]
        alone = _of_file(replace(file, bodies=(body,)), hydrodyn.yaw, options, body_number=k + 1)
        # The wave phases of the file refer to a crest at `waves.position`. A superposition of this
        # single body refers them to the origin. The headings are then turned into the global axes.
        about_origin = superposed([alone], crests=file.waves.position[None])
        hydro = _headings_turned(about_origin, hydrodyn.yaw)
        hydro = replace(hydro, centre_of_buoyancy=body.centre_of_buoyancy)
        bodies.append(PotentialBody(body.position, _switched(modules, hydrodyn, hydro)))
    return tuple(bodies)


def _potential_hydro(
    modules: Modules, path: Path | None, water: dict[str, float], options: dict[str, Any]
) -> HydroCoefficients:
    """Return the potential-flow coefficients of `path`, or of HydroDyn's PotFile if it is None.

    HydroDyn supplies the displaced volume and the centre of buoyancy if the file lacks them.
    """
    assert modules.hydrodyn is not None
    if path is None:
        hydro = _switched(modules, modules.hydrodyn, _all_bodies(modules.hydrodyn, water | options))
    else:
        # A file in WAMIT's layout has no volume, so that of the deck is the default.
        has_wamit_layout = {"length", "volume"} <= set(hydro_options(path))
        if has_wamit_layout and options.get("body") is None:
            options = {"volume": modules.hydrodyn.volume or None} | options
        hydro = file_hydro(Path(path), water, options)
        contents = replace(hydro.contents, has_deck_centre=hydro.centre_of_buoyancy is None)
        hydro = replace(hydro, contents=contents)
    centre = hydro.centre_of_buoyancy
    if centre is None:
        centre = np.append(modules.hydrodyn.centre_of_buoyancy, 0.0)
    return replace(hydro, volume=hydro.volume or modules.hydrodyn.volume, centre_of_buoyancy=centre)


def _all_bodies(hydrodyn: HydroDyn, options: dict[str, Any]) -> HydroCoefficients:
    """Return the coefficients of all potential-flow bodies about the origin."""
    parts = [_of_file(file, hydrodyn.yaw, options) for file in hydrodyn.files]
    # The wave phases of each file refer to its own position, and are moved to the origin.
    phase_origins = np.array([file.waves.position for file in hydrodyn.files])
    try:
        hydro = (
            superposed(parts, phase_origins) if len(parts) > 1 or phase_origins.any() else parts[0]
        )
    except ValueError as error:
        hint = "Compute the excitation for a full turn"
        raise hydrodyn.input.error("PotFile", "common wave headings", str(error), hint) from None
    # Yaw moves the centre of buoyancy, which gives roll and pitch moments: C46 = -ρ g V x_B and
    # C56 = -ρ g V y_B. As in HydroDyn, they come from PtfmCOBxt and PtfmCOByt, not from the file.
    if hydro.hydrostatic_stiffness is not None:
        stiffness = hydro.hydrostatic_stiffness.copy()
        specific_weight = hydro.density * hydro.gravity
        stiffness[3:5, 5] = -specific_weight * hydrodyn.volume * hydrodyn.centre_of_buoyancy
        hydro = replace(hydro, hydrostatic_stiffness=stiffness)
    return _headings_turned(hydro, hydrodyn.yaw)


def _of_file(
    file: PotentialFile, yaw: float, options: dict[str, Any], body_number: int = 0
) -> HydroCoefficients:
    """Return the coefficients of a set of WAMIT files about the origin.

    `body_number` selects one body, counted from 1; 0 joins all bodies. The platform's `yaw` [rad]
    rotates all loads but the hydrostatics. `options` are passed to `read_wamit`.
    """
    all_numbers = (
        ",".join(str(k + 1) for k in range(len(file.bodies))) if len(file.bodies) > 1 else None
    )

    def read(angle: float) -> HydroCoefficients:
        return read_wamit(
            file.coefficients,
            length=file.length_scale,
            body=str(body_number) if body_number else all_numbers,
            point=[body.position for body in file.bodies],
            rotation=[body.rotation + angle for body in file.bodies],
            volume=[body.volume or 0.0 for body in file.bodies],
            **options,
        )

    hydro = read(0.0)
    if yaw:
        hydro = replace(read(yaw), hydrostatic_stiffness=hydro.hydrostatic_stiffness)
    return _headings_turned(hydro, file.waves.rotation)


def _headings_turned(hydro: HydroCoefficients, angle: float) -> HydroCoefficients:
    return hydro if hydro.heading is None else replace(hydro, heading=hydro.heading + angle)


def _switched(modules: Modules, hydrodyn: HydroDyn, hydro: HydroCoefficients) -> HydroCoefficients:
    """Remove the loads that ExctnMod 0 and RdtnMod 0 switch off, with a note.

    A deck for linearisation keeps them, because OpenFAST forces these values on it.
    """
    has_both_loads = hydrodyn.excitation_model and hydrodyn.radiation_model
    if has_both_loads or modules.is_linearised:
        return hydro
    if hydrodyn.excitation_model == 0 and hydro.excitation is not None:
        note = EXCITATION_OFF
        hydro = replace(hydro, excitation=0 * hydro.excitation, notes=(*hydro.notes, note))
    if hydrodyn.radiation_model == 0:
        note = Note("there is no radiation damping and the added mass is constant (RdtnMod 0)")
        mass = infinite_added_mass(hydro)
        zero = np.zeros_like(hydro.added_mass)  # (frequencies, 6, 6)
        hydro = replace(
            hydro,
            added_mass=zero + mass,
            added_mass_zero=mass,
            radiation_damping=zero,
            notes=(*hydro.notes, note),
        )
    return hydro


def file_hydro(
    path: Path, water: Mapping[str, float | None], options: Mapping[str, Any]
) -> HydroCoefficients:
    """Return the coefficients of a study's HydroFile, with the options of `read_hydro`.

    `water` has density, gravity and depth as far as they are known. They are passed to a format
    that lacks them. Otherwise density and gravity must agree with the file; another depth is
    judged in each load case. The file needs a hydrostatic stiffness. Raises FormatError.
    """
    known_water = {k: v for k, v in water.items() if v is not None}
    accepted = hydro_options(path)
    hydro = read_hydro(path, **{k: v for k, v in known_water.items() if k in accepted}, **options)
    for name, wanted in known_water.items():
        in_file, unit = getattr(hydro, name), _UNITS[name]
        if in_file == wanted or abs(in_file - wanted) <= SAME_WATER * wanted:
            continue
        if name != "depth":
            expected = f"coefficients for the model's {name}, {wanted:g} {unit}"
            hint = "Recompute them for this water, or correct the deck or study"
            raise FormatError(path, None, expected, f"{in_file:g} {unit}", hint)
        hydro = replace(hydro, depth=wanted, contents=replace(hydro.contents, other_depth=in_file))
    if hydro.hydrostatic_stiffness is None:
        hint = (
            "A WAMIT set needs its .hst. A Capytaine file needs hydrostatics with mass properties "
            "(HydroMass, HydroCM). A reference point off the origin needs a volume (HydroVolume)"
        )
        raise FormatError(path, None, "a hydrostatic stiffness", "none", hint)
    return hydro
