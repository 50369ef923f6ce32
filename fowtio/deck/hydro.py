"""Hydrodynamic coefficients of a deck, from HydroDyn or from another file for the same water."""

from __future__ import annotations

from collections.abc import Sequence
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
SAME_WATER = 0.01  # of density, gravity and depth: coefficients are proportional to the first two


def deck_hydro(deck: Deck, path: Path | None = None) -> HydroCoefficients:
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
    potential = _potential_hydro(deck, path, water)
    if members is None:
        return potential
    if potential.excitation is None or potential.hydrostatic_stiffness is None:
        raise FormatError(
            path or deck.hydrodyn.bodies[0].coefficients,
            expected="excitation (.3) and hydrostatic stiffness (.hst)",
            found="not both",
        )
    return with_members(potential, members)


def _potential_hydro(deck: Deck, path: Path | None, water: dict[str, float]) -> HydroCoefficients:
    """Return the coefficients of the potential flow."""
    assert deck.hydrodyn is not None
    if path is None:
        parts = [_about_origin(body, water) for body in deck.hydrodyn.bodies]
        hydro = parts[0] if len(parts) == 1 else _joined(deck.hydrodyn, parts)
    else:
        hydro = _other_hydro(deck, Path(path), water)
    if hydro.volume is not None and hydro.centre_of_buoyancy is not None:
        return hydro
    cob = np.append(deck.hydrodyn.centre_of_buoyancy, 0.0)
    return replace(hydro, volume=deck.hydrodyn.volume, centre_of_buoyancy=cob)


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


def _other_hydro(deck: Deck, path: Path, water: dict[str, float]) -> HydroCoefficients:
    """Return the coefficients of a file of any format, which must fit the deck."""
    known = hydro_options(path)
    hydro = read_hydro(path, **{name: value for name, value in water.items() if name in known})
    for name, unit in (("density", "kg/m3"), ("gravity", "m/s2"), ("depth", "m")):
        own, wanted = getattr(hydro, name), water[name]
        if own != wanted and not abs(own - wanted) <= SAME_WATER * wanted:
            raise FormatError(
                path,
                expected=f"coefficients for the deck's {name}, {wanted:g} {unit}",
                found=f"{own:g} {unit}",
                hint=(
                    f"The deck is {deck.path}; repeat the run of the coefficients with its water,"
                    " or name the other deck"
                ),
            )
    if hydro.hydrostatic_stiffness is None:
        raise FormatError(
            path,
            expected="a hydrostatic stiffness",
            found="none",
            hint=(
                "A WAMIT set needs its .hst; a Capytaine file needs hydrostatics with the centre of"
                " mass; fowtio convert with --mass and --centre gives a file that has it"
            ),
        )
    return hydro
