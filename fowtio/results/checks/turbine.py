"""Checks of the turbine and of the platform's mass."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.alerts import INFO
from fowtio.analysis.model import ALL_DOFS, Model
from fowtio.results.checks.hull import cube_side, draft
from fowtio.results.checks.registry import Finding, check
from fowtio_model.turbine.structure.blade import BLADE_MODES
from fowtio_model.turbine.structure.turbine import Rotor, TurbineStructure

TOP_MASSES = (10, 60)  # kg per m² of swept area
ROTOR_ANGLE = 15.0  # degrees of tilt or cone
BLADE_MODE_RTOL = 0.1
TOWER_DAMPING = (5e-4, 0.1)  # ratios; measured on towers: 0.2 to 3 %


@check("input", "inertia", "Check PtfmRIner, PtfmPIner and PtfmYIner.")
def _gyration(model: Model) -> Iterator[Finding]:
    """Report impossible moments of inertia of the platform, and unusual radii of gyration.

    No rigid body has an inertia above the sum of the other two.

    Reference floaters have radii of 0.3 to 1.9 (yaw from 0.2) times the cube root of the volume.
    The limits below leave a margin around that range.
    """
    platform, volume = model.platform, model.hydro.volume
    smallest, middle, largest = np.linalg.eigvalsh(platform.inertia)
    if largest > 1.05 * (smallest + middle):
        yield Finding(
            "impossible",
            "The natural periods in roll, pitch or yaw are wrong, because the platform's largest"
            f" moment of inertia, {largest:.4g} kg m², exceeds the sum of the other two. That is"
            " physically impossible.",
        )
    if not volume:
        return
    radii = np.sqrt(np.diag(platform.inertia) / platform.mass)
    minima = (0.2, 0.2, 0.1)  # over the cube root of the volume
    for name, radius, minimum in zip(("roll", "pitch", "yaw"), radii, minima, strict=True):
        if not minimum < radius / volume ** (1 / 3) < 2.5:
            yield Finding(
                name,
                f"The natural period in {name} may be wrong, because the platform's radius of"
                f" gyration of {radius:.3g} m is unusual for its size. Its displacement equals a"
                f" cube of {volume ** (1 / 3):.3g} m.",
            )


@check("input", "centre_of_mass", "Check PtfmCMxt, PtfmCMyt and PtfmCMzt.")
def _centre_of_mass(model: Model) -> Iterator[Finding]:
    """Report a platform's centre of mass below the keel, above the tower base, or far off axis."""
    x, y, z = model.platform.centre
    keel, top = -draft(model), max(model.tower.base_height, 0.0)
    if keel < 0 and not 1.1 * keel <= z <= top:
        yield Finding(
            "height",
            "The stability in roll and pitch may be wrong, because the platform's centre of mass"
            f" at z = {z:.4g} m is outside the hull, which reaches from {keel:.4g} to {top:.3g} m.",
        )
    hull_size = cube_side(model.hydro)  # zero if the displaced volume is unknown
    buoyancy = model.hydro.centre_of_buoyancy
    distance = np.hypot(x, y) if buoyancy is None else np.hypot(x - buoyancy[0], y - buoyancy[1])
    if hull_size and distance > hull_size:
        yield Finding(
            "beside",
            f"The mean heel may be wrong, because the platform's centre of mass is {distance:.3g}"
            " m beside the centre of buoyancy.",
        )


@check("rotor", "rotor_mass", "Check the masses of nacelle, hub and blades.")
def _rotor_mass(model: Model) -> Iterator[Finding]:
    """Report a mass of rotor and nacelle that is unusual for the swept area.

    Reference turbines from 1.5 to 22 MW have 18 to 28 kg per square metre of the rotor.
    """
    structure = model.structure
    rotor = structure.rotor
    mass = structure.nacelle.mass + rotor.hub_mass + rotor.blades * rotor.node_mass.sum()
    area = np.pi / 4 * rotor.diameter**2
    low, high = TOP_MASSES
    if not model.equivalent_structure and not low < mass / area / model.froude_scale < high:
        yield Finding(
            "top_mass",
            "The tower's frequencies and loads may be wrong, because nacelle and rotor weigh"
            f" {mass / 1000.0:.4g} t. That is {mass / area:.3g} kg per square metre of swept area,"
            " and 15 to 30 kg/m² is usual.",
        )


@check("rotor", "rotor_geometry", "Check OverHang, ShftTilt, PreCone, Twr2Shft, HubRad.")
def _rotor_geometry(model: Model) -> Iterator[Finding]:
    """Report unusual angles, dimensions and hub mass of the rotor.

    Reference turbines from 5 to 22 MW reach half of these limits at most.
    """
    structure = model.structure
    rotor = structure.rotor
    blade_mass = rotor.blades * rotor.node_mass.sum()
    if _is_lumped(structure):
        return

    radius = rotor.diameter / 2
    overhang, _, above = rotor.apex
    consequence = "The loads at the tower top may be wrong, because"
    if overhang * rotor.tilt < 0:
        yield Finding(
            "tilt_sign",
            f"{consequence} the rotor tilts towards the tower. OverHang and ShftTilt have"
            " different signs. For an upwind rotor, both must be negative.",
        )
    for name, angle in (("tilt", rotor.tilt), ("cone", rotor.cone)):
        if abs(np.degrees(angle)) > ROTOR_ANGLE:
            text = (
                f"{consequence} the rotor's {name} angle of {np.degrees(angle):.3g}° is unusually"
                " large."
            )
            yield Finding(name, text)

    # The maxima are fractions of the rotor radius.
    nacelle_distance = np.linalg.norm(structure.nacelle.centre)
    for kind, phrase, value, maximum in (
        ("overhang", "rotor centre is {} m from the tower axis", abs(overhang), 0.2),
        ("shaft_height", "rotor centre is {} m above the tower top", above, 0.15),
        ("nacelle", "nacelle's centre of mass is {} m from the tower top", nacelle_distance, 0.2),
        ("hub_radius", "hub has a radius of {} m", rotor.node_radius[0], 0.15),
        ("hub_inertia", "hub has a radius of gyration of {} m", _gyration_radius(rotor), 0.1),
    ):
        if value > maximum * radius:
            yield Finding(
                kind,
                f"{consequence} the {phrase.format(f'{value:.3g}')}. That is much for a rotor of"
                f" {2 * radius:.4g} m diameter.",
            )
    if rotor.hub_mass < 0.15 * blade_mass:  # 0.34 to 1.4 in reference turbines
        yield Finding(
            "hub_mass",
            f"{consequence} the hub weighs only {rotor.hub_mass:.4g} kg, whereas the blades weigh"
            f" {blade_mass:.4g} kg.",
        )


def _is_lumped(structure: TurbineStructure) -> bool:
    """Return whether the rotor's mass is part of the nacelle's, as in decks of model tests."""
    return structure.rotor.node_mass.sum() <= 1e-5 * structure.nacelle.mass


def _gyration_radius(rotor: Rotor) -> float:
    return float(np.sqrt(max(rotor.hub_inertia, 0.0) / max(rotor.hub_mass, 1e-6)))


@check("rotor", "rotor_mass", "Check BMassDen and AdjBlMs of the blade files.")
def _blade_mass(model: Model) -> Iterator[Finding]:
    """Report a blade mass that is unusual for the rotor radius, unless it is part of the nacelle's.

    Mass over radius cubed is 0.03 to 0.1 kg/m³ for 1.5 to 22 MW turbines, and more for small ones.
    """
    rotor = model.rotor
    mass, length = rotor.node_mass.sum(), rotor.diameter / 2
    upper_limit = 0.2 if length > 30 else 1.0  # kg/m³
    if not _is_lumped(model.structure) and not 0.015 < mass / length**3 < upper_limit:
        yield Finding(
            "blade_mass",
            "The blade loads and the rotor's inertia may be wrong, because a mass of"
            f" {mass / 1e3:.3g} t is unusual for a blade of {length:.3g} m.",
        )


@check("rotor", "blade_modes", "Fit the polynomials again, for example to the modes of BModes.")
def _blade_modes(model: Model) -> Iterator[Finding]:
    """Report a polynomial of a free blade mode whose frequency is not that of the blade file.

    The polynomials of the reference turbines are within 10 %. An error of the second flapwise mode
    is a note: one of 200 % changes the DELs of the IEA 22 MW turbine by less than 3 %.
    """
    blade, rotor = model.blade, model.rotor
    if blade is None or blade.modes_with_data != BLADE_MODES or len(blade.twist) < 10:
        return
    assumed, true = blade.clamped_frequencies(rotor.node_radius, rotor.node_mass)
    names = ("BldFl1Sh", "BldFl2Sh", "BldEdgSh")
    for mode, name, omega, exact in zip(BLADE_MODES, names, assumed, true, strict=True):
        is_free = model.dofs == ALL_DOFS or any(dof.startswith(mode) for dof in model.dofs)
        if is_free and (error := abs(omega / exact - 1)) > BLADE_MODE_RTOL:
            yield Finding(
                mode,
                f"The blade's response may be wrong, because the polynomial {name} is not one of"
                f" its modes. The polynomial gives {omega / 2 / np.pi:.3g} Hz, but mass and"
                f" stiffness of the same file give {exact / 2 / np.pi:.3g} Hz.",
                severity=INFO if mode == "flap2" else None,
                effect=None if mode == "flap2" else error,
            )


@check("input", "tower", "Check the tower file: density, stiffness, damping, tuners.")
def _tower(model: Model) -> Iterator[Finding]:
    """Report implausible stiffness, damping and stiffness tuners of the tower.

    The stiffness is judged by the radius r of a thin steel tube with the same ratio to the mass per
    length: EI / m = E r² / (2 ρ), with E = 210 GPa and ρ = 7850 kg/m³.
    """
    if model.equivalent_structure:  # the tower is only estimated from linearisations
        return
    tower = model.tower
    for name, stiffness in (("fore-aft", tower.stiffness_fa), ("side-side", tower.stiffness_ss)):
        radius = np.sqrt(2 * stiffness / np.maximum(tower.mass_density, 1e-9) * 7850 / 2.1e11)
        # Radii of 0.3 to 15 m are plausible. In a basin model of the length scale λ, Froude scaling
        # multiplies EI / m by λ³, and thus the lower limit by λ^1.5.
        if not (radius.max() < 15 and radius.min() > 0.3 * model.froude_scale**1.5):
            yield Finding(
                name,
                f"The tower's frequency may be wrong, because its {name} stiffness is unusual for"
                f" its mass. A steel tube would need a diameter of {2 * radius.min():.2g} to"
                f" {2 * radius.max():.2g} m for this ratio.",
            )
    ratio = float(np.median(tower.stiffness_fa / tower.stiffness_ss))
    if not 0.5 < ratio < 2:
        yield Finding(
            "unequal",
            f"One of the tower's frequencies may be wrong, because it is {ratio:.3g} times as"
            " stiff fore-aft as side-side.",
        )
    for value in np.unique(tower.damping_ratio):
        if not TOWER_DAMPING[0] <= value <= TOWER_DAMPING[1]:
            yield Finding(
                "damping",
                "The tower's fatigue loads may be wrong, because its structural damping is"
                f" {100 * value:g} % of critical. Towers have 0.2 to 3 %.",
                size=value,
            )
    for value in np.unique(tower.stiffness_tuner):
        if not 0.5 < value < 2:
            yield Finding(
                "tuner",
                "The tower's frequency may be wrong, because a tuner multiplies its stiffness by"
                f" {value:g}. Tuners are usually near 1.",
                size=abs(value - 1),
            )


@check("rotor", "rotor_geometry", "Check TowerHt and TipRad.")
def _tip_clearance(model: Model) -> Iterator[Finding]:
    """Report an unusual clearance of the blade tips.

    A blade tip below 10 m above still water meets waves; OC4's is 27 m high.
    """
    tip = model.structure.hub_height - model.rotor.diameter / 2
    if not 10 < tip / model.froude_scale < 80:
        yield Finding(
            "tip_clearance",
            f"Hub height or rotor diameter may be wrong, because the lowest blade tip is {tip:.3g}"
            " m above still water. About 30 m is usual.",
        )


@check("input", "tower", "Check TowerBsHt.")
def _tower_base(model: Model) -> Iterator[Finding]:
    if model.tower.base_height < -0.01:  # m; less is the rounding of .lin files
        yield Finding(
            "base_height",
            "The tower lacks wave loads and buoyancy, although its base is below still water, at"
            f" {model.tower.base_height:g} m.",
        )
