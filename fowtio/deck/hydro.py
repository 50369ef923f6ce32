"""Hydrodynamic coefficients of a deck, from HydroDyn or from another file for the same water."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.deck.deck import Deck
from fowtio.deck.hydrodyn import HydroDyn, PotentialBody
from fowtio.errors import FormatError
from fowtio.formats.hydro.read import hydro_options, read_hydro
from fowtio.formats.hydro.wamit import read_wamit
from model.environment.airy import wavenumber
from model.hydro.coefficients import HydroCoefficients, move_coefficients, of_members, with_members
from model.strip.inertia import inertia_elements

_ADDITIVE = (
    "added_mass",
    "radiation_damping",
    "added_mass_zero",
    "added_mass_infinite",
    "excitation",
    "hydrostatic_stiffness",
)
_UNITS = {"density": "kg/m3", "gravity": "m/s2", "depth": "m"}
SAME_WATER = 0.01  # of density, gravity and depth: coefficients are proportional to the first two


def deck_hydro(deck: Deck, path: Path | None = None, **options) -> HydroCoefficients:
    """Return the coefficients that HydroDyn names, or those of another file, folder or stem.

    They include the members outside the potential flow: those with PropPot False, or all of them
    with PotMod 0 and no other file.

    WAMIT files take density, gravity and depth from the deck, and the length scale WAMITULEN when
    they are the deck's own (1 m otherwise). Any other format carries its water, which must be the
    deck's within 1 %, and must have a hydrostatic stiffness. Displaced volume and centre of
    buoyancy come from the file when it has them, else from HydroDyn (PtfmVol0). Raises FormatError.
    """
    if deck.hydrodyn is None or not (deck.hydrodyn.floats or path):
        raise FormatError(
            deck.path,
            expected=(
                "a deck with HydroDyn, and potential flow (PotMod 1) or members (PropPot False)"
                " in it"
            ),
            found="none",
            hint="Without water forces nothing carries the floater",
        )
    water = {"density": deck.density, "gravity": deck.gravity, "depth": deck.depth}
    members = inertia_elements(deck.hydrodyn.members, deck.density, deck.gravity)
    if members is not None and members.position[:, 2].min(initial=0) < -deck.depth:
        raise FormatError(
            deck.hydrodyn.path,
            expected=f"members above the seabed at {-deck.depth:g} m",
            found=f"one down to {members.position[:, 2].min():g} m",
        )
    if path is None and not deck.hydrodyn.potential_flow:
        assert members is not None  # a hull without wet members was rejected above
        return of_members(members, **water)
    potential = _potential_hydro(deck, path, water, options)
    if members is None:
        return potential
    if potential.excitation is None or potential.hydrostatic_stiffness is None:
        raise FormatError(
            path or deck.hydrodyn.bodies[0].coefficients,
            expected="excitation (.3) and hydrostatic stiffness (.hst)",
            found="not both",
        )
    return with_members(potential, members)


def _potential_hydro(
    deck: Deck, path: Path | None, water: dict[str, float], options: dict
) -> HydroCoefficients:
    """Return the coefficients of the potential flow."""
    assert deck.hydrodyn is not None
    if path is None:
        parts = [_about_origin(body, water) for body in deck.hydrodyn.bodies]
        hydro = parts[0] if len(parts) == 1 else _joined(deck.hydrodyn, parts)
    else:
        if {"length", "volume"} <= set(hydro_options(path)) and options.get("body") is None:
            options = {"volume": deck.hydrodyn.volume or None} | options
        hydro = file_hydro(Path(path), water, options)
    centre = hydro.centre_of_buoyancy
    if centre is None:
        centre = np.append(deck.hydrodyn.centre_of_buoyancy, 0.0)
    return replace(hydro, volume=hydro.volume or deck.hydrodyn.volume, centre_of_buoyancy=centre)


def _about_origin(body: PotentialBody, water: dict[str, float]) -> HydroCoefficients:
    """Return the coefficients of a body about the origin."""
    hydro = read_wamit(
        body.coefficients,
        length=body.length_scale,
        density=water["density"],
        gravity=water["gravity"],
        depth=water["depth"],
    )
    if not np.any(body.position):
        return hydro
    if hydro.excitation is not None and hydro.heading is not None:
        phase = body.wave_phase(wavenumber(hydro.omega, hydro.depth, hydro.gravity), hydro.heading)
        hydro = replace(hydro, excitation=hydro.excitation * phase[..., None])
    moved = move_coefficients(replace(hydro, volume=body.volume), -body.position)
    return replace(moved, volume=None)


def _joined(hydrodyn: HydroDyn, parts: Sequence[HydroCoefficients]) -> HydroCoefficients:
    """Return the coefficients of bodies that move as one and do not disturb each other's waves."""
    first = parts[0]
    for name in ("omega", "heading"):
        if any(not np.array_equal(getattr(part, name), getattr(first, name)) for part in parts):
            expected = f"bodies with the same {'frequencies' if name == 'omega' else 'headings'}"
            line = hydrodyn.input.line("PotFile")
            raise FormatError(hydrodyn.path, line, expected, "different ones")
    sums: dict[str, Any] = {}
    for name in _ADDITIVE:
        values = [getattr(part, name) for part in parts]
        sums[name] = None if any(v is None for v in values) else sum(values)
    return replace(first, **sums)


def file_hydro(
    path: Path, water: Mapping[str, float | None], options: Mapping[str, Any]
) -> HydroCoefficients:
    """Return the coefficients of a study's HydroFile, with the options of `read_hydro`.

    `water` has density, gravity and depth as far as they are known. They are passed to a format
    that lacks them, and must otherwise agree with the file. The file needs a hydrostatic stiffness.
    Raises FormatError.
    """
    given, known = {k: v for k, v in water.items() if v is not None}, hydro_options(path)
    hydro = read_hydro(path, **{k: v for k, v in given.items() if k in known}, **options)
    for name, wanted in given.items():
        own, unit = getattr(hydro, name), _UNITS[name]
        if own != wanted and not abs(own - wanted) <= SAME_WATER * wanted:
            expected = f"coefficients for the model's {name}, {wanted:g} {unit}"
            hint = "Recompute them for this water, or correct the deck or study"
            raise FormatError(path, None, expected, f"{own:g} {unit}", hint)
    if hydro.hydrostatic_stiffness is None:
        hint = (
            "A WAMIT set needs its .hst. A Capytaine file needs hydrostatics with mass properties "
            "(HydroMass, HydroCM). A reference point off the origin needs a volume (HydroVolume)"
        )
        raise FormatError(path, None, "a hydrostatic stiffness", "none", hint)
    return hydro
