"""Checks of the turbine and of the platform's mass."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

import numpy as np

from fowtio.alerts import ERROR, WARNING
from fowtio.analysis.wind import turbulent_wind
from fowtio.checks.hull import cube_side, draft
from fowtio.checks.registry import Finding, check
from fowtio.deck.aerodyn import read_aerodynamics
from fowtio.deck.blade import edge_mode
from fowtio.deck.deck import Deck
from fowtio.errors import FormatError
from model.aero.edgewise import edgewise_damping
from model.environment.wind import standard_deviation
from model.hydro.coefficients import HydroCoefficients
from model.structure.turbine import Rotor, TurbineStructure

if TYPE_CHECKING:
    from fowtio.analysis.assembly import Assembly, OperatingPoint


@check("input", "mass", ERROR, "Correct the masses in ElastoDyn's files.")
def _masses(deck: Deck, hydro: HydroCoefficients) -> Iterator[Finding]:
    structure = deck.elastodyn.structure
    rotor, tower = structure.rotor, structure.tower
    for name, least, total in (
        ("platform", structure.platform.mass, structure.platform.mass),
        ("nacelle", structure.nacelle.mass, structure.nacelle.mass + rotor.hub_mass),
        ("hub", rotor.hub_mass, structure.nacelle.mass + rotor.hub_mass),
        ("blades", np.min(rotor.node_mass, initial=0), np.sum(rotor.node_mass)),
        ("tower", np.min(tower.mass_density, initial=0), np.min(tower.mass_density)),
    ):
        if least < 0 or total <= 0:
            yield f"The mass of the {name} is {min(least, total):g} kg{'/m' * (name == 'tower')}."


@check("input", "inertia", ERROR, "Correct PtfmRIner, PtfmPIner, PtfmYIner and NacYIner.")
def _inertias(deck: Deck, hydro: HydroCoefficients) -> Iterator[Finding]:
    structure = deck.elastodyn.structure
    least = float(np.linalg.eigvalsh(structure.platform.inertia).min())
    if least <= 0:
        yield f"The platform has a moment of inertia of {least:.4g} kg m²."
    if (nacelle := float(np.diag(structure.nacelle.inertia).min())) < 0:
        yield f"The nacelle has a moment of inertia of {nacelle:.4g} kg m²."
    if structure.rotor.hub_inertia < 0:
        yield f"The hub has a moment of inertia of {structure.rotor.hub_inertia:.4g} kg m²."


@check("input", "gyration", WARNING, "Check PtfmRIner, PtfmPIner and PtfmYIner.")
def _gyration(deck: Deck, hydro: HydroCoefficients) -> Iterator[Finding]:
    """No rigid body has an inertia above the sum of the other two.

    Reference floaters have radii of 0.3 to 1.9 (yaw from 0.2) times the cube root of the volume.
    """
    platform, volume = deck.elastodyn.structure.platform, hydro.volume
    values = np.linalg.eigvalsh(platform.inertia)
    if values[0] <= 0 or platform.mass <= 0:
        return
    if values[2] > 1.05 * (values[0] + values[1]):
        yield (
            f"The platform's largest moment of inertia, {values[2]:.4g} kg m², is above the sum of "
            "the other two, which no body has."
        )
    if not volume or volume <= 0:
        return
    radii = np.sqrt(np.diag(platform.inertia) / platform.mass)
    for name, radius, least in zip(("roll", "pitch", "yaw"), radii, (0.2, 0.2, 0.1), strict=True):
        if not least < radius / volume ** (1 / 3) < 2.5:
            yield (
                f"The platform's radius of gyration in {name} is {radius:.3g} m; its displacement "
                f"is that of a cube of {volume ** (1 / 3):.3g} m."
            )


@check("input", "centre_of_mass", WARNING, "Check PtfmCMxt, PtfmCMyt and PtfmCMzt.")
def _centre_of_mass(deck: Deck, hydro: HydroCoefficients) -> Iterator[Finding]:
    """The platform's mass is between its keel and the tower base."""
    x, y, z = deck.elastodyn.structure.platform.centre
    keel, top = -draft(deck, hydro), max(deck.elastodyn.structure.tower.base_height, 0.0)
    if keel < 0 and not 1.1 * keel <= z <= top:
        yield (
            f"The platform's centre of mass, z = {z:.4g} m, is outside the hull, "
            f"{keel:.4g} to {top:.3g} m."
        )
    if np.hypot(x, y) > (cube_side(hydro) or np.inf):
        yield f"The platform's centre of mass is {np.hypot(x, y):.3g} m from the tower axis."


@check("input", "rotor_mass", WARNING, "Check the masses of nacelle, hub and blades.")
def _rotor_mass(deck: Deck, hydro: HydroCoefficients) -> Iterator[Finding]:
    """Reference turbines from 1.5 to 22 MW have 18 to 28 kg per square metre of the rotor."""
    structure = deck.elastodyn.structure
    rotor = structure.rotor
    mass = structure.nacelle.mass + rotor.hub_mass + rotor.blades * float(np.sum(rotor.node_mass))
    area = np.pi / 4 * rotor.diameter**2
    if mass > 0 and not 10 < mass / area < 60:
        yield (
            f"Nacelle and rotor weigh {mass / 1e3:.4g} t, {mass / area:.3g} kg per square metre of "
            "the rotor's disk; turbines have 15 to 30."
        )


@check("input", "rotor_geometry", WARNING, "Check OverHang, ShftTilt, PreCone, Twr2Shft, HubRad.")
def _rotor_geometry(deck: Deck, hydro: HydroCoefficients) -> Iterator[Finding]:
    """Reference turbines from 5 to 22 MW reach half of these limits at most."""
    structure = deck.elastodyn.structure
    rotor = structure.rotor
    blades = rotor.blades * float(np.sum(rotor.node_mass))
    if _is_lumped(structure):
        return
    radius, (forward, _, above) = rotor.diameter / 2, rotor.apex
    if forward * rotor.tilt < 0:
        yield (
            "The rotor leans towards the tower: OverHang and ShftTilt have different signs, but"
            " both are negative for upwind rotors."
        )
    for name, angle in (("shaft's tilt", rotor.tilt), ("cone", rotor.cone)):
        if abs(np.degrees(angle)) > 15:
            yield f"The {name} is {np.degrees(angle):.3g}°."
    for name, value, most in (
        ("rotor's centre lies {} m before the tower's axis", abs(forward), 0.2),
        ("rotor's centre lies {} m above the tower top", above, 0.15),
        (
            "nacelle's centre of mass is {} m from the tower top",
            _length(structure.nacelle.centre),
            0.2,
        ),
        ("hub has a radius of {} m", rotor.node_radius[0], 0.15),
        ("hub has a radius of gyration of {} m", _gyration_radius(rotor), 0.1),
    ):
        if value > most * radius:
            yield f"The {name.format(f'{value:.3g}')} with a rotor of {2 * radius:.4g} m diameter."
    if rotor.hub_mass < 0.15 * blades:  # 0.34 to 1.4 in reference turbines
        yield f"The hub weighs {rotor.hub_mass:.4g} kg, the blades {blades:.4g} kg."


def _is_lumped(structure: TurbineStructure) -> bool:
    """Return whether the rotor's mass is part of the nacelle's, as in decks of model tests."""
    return float(np.sum(structure.rotor.node_mass)) <= 1e-5 * structure.nacelle.mass


def _length(vector: np.ndarray) -> float:
    return float(np.linalg.norm(vector))


def _gyration_radius(rotor: Rotor) -> float:
    return float(np.sqrt(max(rotor.hub_inertia, 0.0) / max(rotor.hub_mass, 1.0)))


@check("input", "blade_masses", WARNING, "Check BMassDen and AdjBlMs of the blade files.")
def _blade_mass(deck: Deck, hydro: HydroCoefficients) -> Iterator[Finding]:
    """Blades of 1.5 to 22 MW turbines weigh 0.03 to 0.1 kg per cubic metre of their length cubed.

    Shorter ones are heavier.
    """
    rotor = deck.elastodyn.structure.rotor
    mass, length = float(np.sum(rotor.node_mass)), rotor.diameter / 2
    if not _is_lumped(deck.elastodyn.structure) and not 0.015 < mass / length**3 < (
        0.2 if length > 30 else 1.0
    ):
        yield f"A blade of {length:.3g} m weighs {mass / 1e3:.3g} t."


@check("input", "tower", WARNING, "Check the tower file: density, stiffness, damping, tuners.")
def _tower(deck: Deck, hydro: HydroCoefficients) -> Iterator[Finding]:
    """Towers are steel or concrete tubes: EI over mass density is E r²/2 over the density."""
    tower = deck.elastodyn.structure.tower
    for name, stiffness in (("fore-aft", tower.stiffness_fa), ("side-side", tower.stiffness_ss)):
        if np.min(stiffness) <= 0:
            yield ERROR, f"The tower's {name} stiffness is {np.min(stiffness):.4g} N m²."
            continue
        radius = np.sqrt(2 * stiffness / np.maximum(tower.mass_density, 1e-9) * 7850 / 2.1e11)
        if not (radius.max() < 15 and radius.min() > 0.3):
            yield (
                f"The tower's {name} stiffness over its mass is that of a steel tube of "
                f"{2 * radius.min():.2g} to {2 * radius.max():.2g} m diameter."
            )
    ratio = float(
        np.median(tower.stiffness_fa / np.where(tower.stiffness_ss, tower.stiffness_ss, 1))
    )
    if ratio > 0 and not 0.5 < ratio < 2:
        yield f"The tower is {ratio:.3g} times as stiff fore-aft as side-side."
    for value in np.unique(tower.damping_ratio):
        if not 5e-4 <= value <= 0.1:  # measured on towers: 0.2 to 3 %
            severity = ERROR if value < 0 else WARNING
            yield severity, f"The tower's structural damping is {100 * value:g} % of critical."
    for value in np.unique(tower.stiffness_tuner):
        if not 0.5 < value < 2:
            yield f"A tuner of the tower's stiffness is {value:g}."


@check("input", "tower_height", WARNING, "Check TowerHt, TowerBsHt and TipRad.")
def _tower_height(deck: Deck, hydro: HydroCoefficients) -> Iterator[Finding]:
    """A blade tip below 10 m above still water meets waves; OC4's is 27 m high."""
    structure = deck.elastodyn.structure
    tip = structure.hub_height - structure.rotor.diameter / 2
    if not 10 < tip < 80:
        yield f"The lowest blade tip is {tip:.3g} m above still water."
    if structure.tower.base_height < 0:
        yield f"The tower stands on {structure.tower.base_height:g} m, below still water."


@check(
    "point",
    "edgewise",
    WARNING,
    "The loads leave this vibration out. Simulate the state, with unsteady aerofoils.",
)
def _edgewise(model: Assembly, point: OperatingPoint) -> Iterator[Finding]:
    """Blades at rest vibrate where the air feeds them more than the structure damps."""
    deck, parked = model.deck, point.operation.parked
    if parked is None:
        return
    structure = deck.elastodyn.structure
    wind = turbulent_wind(point.operation, structure, model.case.options)
    try:
        azimuth, ratio = edgewise_damping(
            structure,
            read_aerodynamics(deck).blade,
            parked,
            edge_mode(deck.elastodyn),
            wind_speed=point.wind_speed,
            turbulence=0.0 if wind is None else standard_deviation(wind),
            air_density=deck.air_density,
        )
    except FormatError:
        return
    k = int(np.argmin(ratio))
    if ratio[k] < 0:
        yield (
            f"A blade at an azimuth of {np.degrees(azimuth[k]) % 360:.0f}° vibrates edgewise in "
            f"stalled flow: its damping is {100 * ratio[k]:.1f} % of critical ({point.label})."
        )
