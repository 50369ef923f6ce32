"""Blades and tower in the air as AeroDyn's files describe them."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.deck.aerofoils import polar_columns, polar_table, unsteady_aerofoils
from fowtio.formats.deck.deck import Deck
from fowtio.formats.openfast.input import InputFile, read_input
from model.turbine.aero.aerodynamics import Aerodynamics
from model.turbine.aero.blade_element import BladeSections, WakeModel
from model.turbine.aero.dynamic_inflow import DynamicInflow
from model.turbine.aero.tower import TowerDrag, TowerInfluence

_SOUND_SPEED = 335.0  # m/s
_PITT_PETERS = 15 * np.pi / 32
_ANGLE = np.radians(np.arange(-720, 721) / 4)  # to which all polars are brought


def read_aerodynamics(deck: Deck) -> Aerodynamics:
    """Return the blade sections, wake model and tower drag (if TwrAero is set) of a deck.

    Raises
    ------
    FormatError
        AeroDyn's files are missing or cannot be used.
    """
    hub_radius = read_input(deck.elastodyn.path).number("HubRad")
    sound_speed = read_input(deck.path).number("SpdSound", _SOUND_SPEED)
    return aerodynamics_of(_aerodyn(deck), hub_radius, sound_speed)


def aerodynamics_of(
    source: InputFile, hub_radius: float, sound_speed: float = _SOUND_SPEED
) -> Aerodynamics:
    """Return the aerodynamics of AeroDyn's file, given the hub radius [m]; raise FormatError."""
    blade = _blade(source, hub_radius)
    if not 0 <= hub_radius <= blade.radius[0]:
        found = f"{hub_radius:g} and {blade.radius[0] - hub_radius:g} m"
        raise FormatError(source.path, expected="HubRad and BlSpn of 0 or more", found=found)
    return Aerodynamics(
        blade=blade,
        hub_radius=hub_radius,
        wake=WakeModel(
            tip_loss=source.flag("TipLoss", True),
            hub_loss=source.flag("HubLoss", True),
            rotation=source.flag("TanInd", True),
            drag_axial=source.flag("AIDrag", True),
            drag_tangential=source.flag("TIDrag", True),
            skew_factor=_skew_factor(source),
        ),
        tower=_tower(source) if source.flag("TwrAero", True) else None,
        tower_influence=_tower_influence(source),
        unsteady=unsteady_aerofoils(source, hub_radius, sound_speed),
    )


def _skew_factor(source: InputFile) -> float:
    """Return Pitt and Peters' factor, or 0. Before OpenFAST 4 their model is SkewMod 2."""
    if source.has("Skew_Mod"):
        skewed = source.integer("Skew_Mod") == 1 and source.integer("SkewRedistr_Mod", 1) == 1
        return skewed * source.number("SkewRedistrFactor", _PITT_PETERS)
    return (source.integer("SkewMod", 0) == 2) * source.number("SkewModFactor", _PITT_PETERS)


def _tower_influence(source: InputFile) -> TowerInfluence | None:
    """Return potential flow and shadow. TwrShadow was a flag before OpenFAST 2.5."""
    potential = source.integer("TwrPotent", 0)
    shadow = source.has("TwrShadow") and source.text("TwrShadow").lower().lstrip(".")[0] not in "0f"
    if not (potential or shadow):
        return None
    return TowerInfluence(tower=_tower(source), potential=potential, shadow=shadow)


def _tower(source: InputFile) -> TowerDrag:
    tower = source.table("NumTwrNds")
    return TowerDrag(
        height=tower.numbers("TwrElev"),
        diameter=tower.numbers("TwrDiam"),
        coefficient=tower.numbers("TwrCd"),
    )


def read_dynamic_inflow(deck: Deck) -> DynamicInflow | None:
    """Return the `dynamic_inflow_of` a deck."""
    try:
        source = _aerodyn(deck)
    except FormatError:  # the account reports a missing file
        return None
    return dynamic_inflow_of(source)


def dynamic_inflow_of(source: InputFile) -> DynamicInflow | None:
    """Return the delay of the wake in AeroDyn's file; None for a wake in equilibrium.

    AeroDyn up to OpenFAST 3 asks for it with WakeMod 2 or 12, later versions with DBEMT_Mod alone.
    """
    model = source.integer("DBEMT_Mod", 0)
    old, new = source.integer("WakeMod", 2), source.integer("Wake_Mod", 1)
    if model <= 0 or old % 10 != 2 or new == 0:
        return None
    return DynamicInflow(time_constant=None if model == 2 else source.positive("tau1_const"))


def _aerodyn(deck: Deck) -> InputFile:
    return read_input(read_input(deck.path).file("AeroFile"))


def _blade(source: InputFile, hub: float) -> BladeSections:
    """Sections of the first blade."""
    blade = read_input(source.file("ADBlFile(1)")).table("NumBlNds")
    section = blade.integers("BlAFID") - 1
    names = source.files("AFNames", "NumAFfiles")
    if section.min() < 0 or section.max() >= len(names):
        raise blade.error(
            0,
            expected=f"BlAFID from 1 to {len(names)}, the number of airfoil files",
            found=f"{section.min() + 1} to {section.max() + 1}",
        )
    columns = polar_columns(source)
    lift, drag = np.array([_polar(path, columns) for path in names]).transpose(1, 0, 2)
    return BladeSections(
        radius=hub + blade.numbers("BlSpn"),
        chord=blade.numbers("BlChord"),
        twist=np.radians(blade.numbers("BlTwist")),
        angle=_ANGLE,
        lift=lift[section],
        drag=drag[section],
        prebend=blade.numbers("BlCrvAC"),
        curve_angle=np.radians(blade.numbers("BlCrvAng")),
    )


def _polar(path: Path, columns: tuple[int, ...]) -> np.ndarray:
    """Lift and drag coefficient (2, a) at `_ANGLE`, of the first table of an airfoil file."""
    angle, lift, drag = polar_table(path, columns)
    return np.stack([np.interp(_ANGLE, angle, c) for c in (lift, drag)])
