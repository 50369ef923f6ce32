"""Blades and tower in the air as AeroDyn's files describe them."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.deck.aerodyn14 import aerodyn14_aerodynamics, is_aerodyn14, keyword
from fowtio.formats.deck.aerofoils import (
    POLAR_ANGLES,
    polar_columns,
    polar_table,
    resampled_polar,
    unsteady_aerofoils,
)
from fowtio.formats.openfast.input import InputFile, read_input
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics
from fowtio_model.turbine.aero.blade_element import PITT_PETERS, BladeSections, WakeModel
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from fowtio_model.turbine.aero.nacelle import NacelleDrag
from fowtio_model.turbine.aero.tower import TowerDrag, TowerInfluence

SOUND_SPEED = 335.0  # m/s


def read_aerodyn(path: Path, elastodyn: Path, sound_speed: float = SOUND_SPEED) -> Aerodynamics:
    """Return the blade sections, wake model and tower drag in a file of AeroDyn 13, 14 or 15.

    ElastoDyn's file gives the hub radius. `sound_speed` [m/s] applies unless AeroDyn has its own.

    Raises
    ------
    FormatError
        AeroDyn's files are missing or cannot be used.
    """
    return aerodynamics_of(read_input(path), read_input(elastodyn).number("HubRad"), sound_speed)


def is_aerodyn(source: InputFile) -> bool:
    """Return whether a file is the primary input of any version of AeroDyn."""
    return is_aerodyn14(source) or source.has("ADBlFile(1)")


def air_density_of(source: InputFile, default: float) -> float:
    """Return the density [kg/m³] in AeroDyn's file. Early files call it Rho."""
    return source.number("AirDens", source.number("Rho", default))


def aerodynamics_of(
    source: InputFile, hub_radius: float, sound_speed: float = SOUND_SPEED
) -> Aerodynamics:
    """Return the aerodynamics of AeroDyn's file, given the hub radius [m]; raise FormatError."""
    if is_aerodyn14(source):
        return aerodyn14_aerodynamics(source, hub_radius, sound_speed)
    blade = _blade(source, hub_radius)
    if not 0 <= hub_radius <= blade.radius[0]:
        radii = f"{hub_radius:g} and {blade.radius[0] - hub_radius:g} m"
        raise FormatError(source.path, expected="HubRad and BlSpn of 0 or more", found=radii)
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
        nacelle=_nacelle(source) if source.flag("NacelleDrag", False) else None,
        tower_influence=_tower_influence(source),
        unsteady=unsteady_aerofoils(source, hub_radius, sound_speed),
    )


def _skew_factor(source: InputFile) -> float:
    """Return Pitt and Peters' factor, or 0. Before OpenFAST 4 their model is SkewMod 2."""
    if source.has("Skew_Mod"):
        skewed = source.integer("Skew_Mod") == 1 and source.integer("SkewRedistr_Mod", 1) == 1
        return skewed * source.number("SkewRedistrFactor", PITT_PETERS)
    return (source.integer("SkewMod", 0) == 2) * source.number("SkewModFactor", PITT_PETERS)


def _tower_influence(source: InputFile) -> TowerInfluence | None:
    """Return potential flow and shadow. TwrShadow was a flag before OpenFAST 2.5."""
    potential = source.integer("TwrPotent", 0)
    shadow = source.has("TwrShadow") and source.text("TwrShadow").lower().lstrip(".")[0] not in "0f"
    if not (potential or shadow):
        return None
    return TowerInfluence(tower=_tower(source), potential=potential, shadow=shadow)


def read_tower_drag(path: Path) -> TowerDrag:
    """Return the tower in a file of AeroDyn 15, whatever TwrAero says; raise FormatError."""
    return _tower(read_input(path))


def _tower(source: InputFile) -> TowerDrag:
    tower = source.table("NumTwrNds")
    return TowerDrag(
        height=tower.numbers("TwrElev"),
        diameter=tower.numbers("TwrDiam"),
        coefficient=tower.numbers("TwrCd"),
    )


def _nacelle(source: InputFile) -> NacelleDrag:
    area, coefficient, centre = (
        source.array(name, 1, 3)[0] for name in ("NacArea", "NacCd", "NacDragAC")
    )
    if min(*area, *coefficient) < 0:
        found = f"{area.tolist()} m² and {coefficient.tolist()}"
        raise FormatError(source.path, expected="NacArea and NacCd of 0 or more", found=found)
    return NacelleDrag(area=area * coefficient, centre=centre)


def dynamic_inflow_of(source: InputFile) -> DynamicInflow | None:
    """Return the delay of the wake in AeroDyn's file; None for a wake in equilibrium.

    AeroDyn up to OpenFAST 3 asks for it with WakeMod 2 or 12, later versions with DBEMT_Mod alone.
    """
    if is_aerodyn14(source):
        return DynamicInflow() if keyword(source, "InfModel") == "DYNIN" else None
    model = source.integer("DBEMT_Mod", 0)
    old_mode_allows = source.integer("WakeMod", 2) % 10 == 2  # 2 or 12
    has_induction = source.integer("Wake_Mod", 1) != 0
    if model <= 0 or not old_mode_allows or not has_induction:
        return None
    # With DBEMT_Mod 2, the time constant follows from the operating point.
    return DynamicInflow(time_constant=None if model == 2 else source.positive("tau1_const"))


def _blade(source: InputFile, hub_radius: float) -> BladeSections:
    """Return the sections of blade 1 in AeroDyn 15, with their polars at `POLAR_ANGLES`."""
    blade = read_input(source.moved_file("ADBlFile(1)")).table("NumBlNds")
    aerofoil_index = blade.integers("BlAFID") - 1
    names = source.files("AFNames", "NumAFfiles")
    if aerofoil_index.min() < 0 or aerofoil_index.max() >= len(names):
        raise blade.error(
            0,
            expected=f"BlAFID from 1 to {len(names)}, the number of airfoil files",
            actual=f"{aerofoil_index.min() + 1} to {aerofoil_index.max() + 1}",
        )
    columns = polar_columns(source)
    # Both are (aerofoils, angles). BlAFID then selects the aerofoil of each section.
    lift, drag = np.stack([resampled_polar(*polar_table(path, columns)) for path in names], axis=1)
    return BladeSections(
        radius=hub_radius + blade.numbers("BlSpn"),
        chord=blade.numbers("BlChord"),
        twist=np.radians(blade.numbers("BlTwist")),
        angle=POLAR_ANGLES,
        lift=lift[aerofoil_index],
        drag=drag[aerofoil_index],
        prebend=blade.numbers("BlCrvAC"),
        curve_angle=np.radians(blade.numbers("BlCrvAng")),
    )
