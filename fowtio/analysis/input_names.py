"""The values of a model under the names that they have in input files."""

from __future__ import annotations

from dataclasses import replace
from itertools import islice
from typing import NamedTuple

import numpy as np

from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.hull.elastic import ElasticHull
from fowtio_model.mooring.network import MooringSystem


class Input(NamedTuple):
    """The dotted attributes of a value of the model, its SI unit, and what it is."""

    path: str
    unit: str
    meaning: str


def _components(pattern: str, axes: str, path: str, unit: str, meaning: str) -> dict[str, Input]:
    """Return three inputs; the texts have the fields `axis` and its index `k`."""
    return {
        pattern.format(axis=axis): Input(path.format(k=k), unit, meaning.format(axis=axis))
        for k, axis in enumerate(axes)
    }


# A name of the files is offered only where their unit is that of the model.
INPUTS = {
    "PtfmMass": Input("platform.mass", "kg", "mass of the platform"),
    "PtfmCM": Input("platform.centre", "m", "its centre of mass"),
    **_components("PtfmCM{axis}t", "xyz", "platform.centre.{k}", "m", "{axis} of that centre"),
    "PtfmIner": Input("platform.inertia", "kg m^2", "its inertia about that centre"),
    "PtfmRIner": Input("platform.inertia.0.0", "kg m^2", "its inertia in roll"),
    "PtfmPIner": Input("platform.inertia.1.1", "kg m^2", "its inertia in pitch"),
    "PtfmYIner": Input("platform.inertia.2.2", "kg m^2", "its inertia in yaw"),
    "NacMass": Input("nacelle.mass", "kg", "mass of the nacelle"),
    "NacCM": Input("nacelle.centre", "m", "its centre of mass, from the tower top"),
    **_components("NacCM{axis}n", "xyz", "nacelle.centre.{k}", "m", "{axis} of that centre"),
    "HubMass": Input("rotor.hub_mass", "kg", "mass of the hub"),
    "HubIner": Input("rotor.hub_inertia", "kg m^2", "inertia of the hub about the shaft"),
    "GenIner": Input("drivetrain.generator_inertia", "kg m^2", "inertia of the generator"),
    "DTTorSpr": Input("drivetrain.stiffness", "N m/rad", "stiffness of the drivetrain"),
    "DTTorDmp": Input("drivetrain.damping", "N m s/rad", "damping of the drivetrain"),
    "TMassDen": Input("tower.mass_density", "kg/m", "mass of the tower, by station"),
    "TwFAStif": Input("tower.stiffness_fa", "N m^2", "its fore-aft stiffness"),
    "TwSSStif": Input("tower.stiffness_ss", "N m^2", "its side-side stiffness"),
    "FlpStff": Input("blade.stiffness_flap", "N m^2", "flapwise stiffness of the blades"),
    "EdgStff": Input("blade.stiffness_edge", "N m^2", "their edgewise stiffness"),
    "YawSpr": Input("yaw_bearing.stiffness", "N m/rad", "stiffness of the yaw bearing"),
    "YawDamp": Input("yaw_bearing.damping", "N m s/rad", "damping of the yaw bearing"),
    "AddF0": Input("additional.force", "N, N m", "additional force on the platform"),
    "AddCLin": Input("additional.stiffness", "N/m, N, N m", "additional stiffness"),
    "AddBLin": Input("additional.damping", "N s/m, N s, N m s", "additional linear damping"),
    "AddBQuad": Input("quadratic_damping", "N s^2/m^2, N m s^2", "additional quadratic damping"),
    "UnstrLen": Input("mooring.length", "m", "unstretched length, by mooring line"),
    "EA": Input("mooring.axial_stiffness", "N", "axial stiffness, by line"),
    "MassDen": Input("mooring.mass_per_length", "kg/m", "mass in air, by line"),
    "MassDenInAir": Input("mooring.mass_per_length", "kg/m", "the same, as MAP++ calls it"),
    "Diam": Input("mooring.diameter", "m", "diameter of equal volume, by line"),
    "CB": Input("mooring.seabed_friction", "-", "friction on the seabed, by line"),
    "AirDens": Input("air_density", "kg/m^3", "density of the air"),
    "PLExp": Input("shear", "-", "exponent of the wind profile, unless a load case gives one"),
}
INPUT_PATHS = {name: item.path for name, item in INPUTS.items()}
_BY_LOWER_CASE = {name.lower(): path for name, path in INPUT_PATHS.items()}


def input_path(name: str) -> str | None:
    """Return the dotted attributes for the name of an input, which indices may follow."""
    first, dot, indices = name.partition(".")
    path = _BY_LOWER_CASE.get(first.lower())
    return path and path + dot + indices


def exchanged(whole: RigidBody, old: RigidBody, new: RigidBody) -> RigidBody:
    """Return a rigid body in which one part is replaced by another."""
    removed = replace(old, mass=-old.mass, inertia=-old.inertia)
    mass = whole.mass - old.mass + new.mass
    if abs(mass) <= 1e-12 * old.mass:  # nothing remains that would have a centre
        # One more kilogram keeps the centre, and has no inertia about it.
        heavier = replace(whole, mass=whole.mass + 1.0)
        return replace(whole, mass=0.0, inertia=joined([heavier, removed, new]).inertia)
    return joined([whole, removed, new])


def with_yaw_inertia_of(old: RigidBody, new: RigidBody) -> RigidBody:
    """Return a changed nacelle that keeps NacYIner, its inertia about the yaw axis.

    That grows only if the new mass alone has more.
    """
    of_old, of_new = (body.mass * np.sum(body.centre[:2] ** 2) for body in (old, new))
    inertia = np.array(new.inertia)
    inertia[2, 2] = max(inertia[2, 2] + of_old - of_new, 0.0)
    return replace(new, inertia=inertia)


def with_base_mass(hull: ElasticHull, old: RigidBody, new: RigidBody) -> ElasticHull:
    """Return an elastic hull that carries another of ElastoDyn's platforms at the tower base."""
    base = hull.frame.joints[list(hull.frame.base[:1])]
    at_base = (
        k
        for k, (anchor, body) in enumerate(hull.masses)
        if (anchor == base).all(axis=1).any() and np.isclose(body.mass, old.mass, atol=1e-3)
    )
    masses = list(hull.masses)
    for k in islice(at_base, 1):
        masses[k] = masses[k]._replace(body=new)
    return replace(hull, masses=tuple(masses))


def with_damping_ratios(old: MooringSystem, new: MooringSystem) -> MooringSystem:
    """Return changed lines that keep the damping ratios which their file gives.

    MoorDyn's BA is then ζ × segment length × √(m EA). In a viscoelastic rope, it is that of creep.
    """
    if (dynamics := new.dynamics) is None or not dynamics.by_ratio.any():
        return new
    before, after = (x.length * np.sqrt(x.mass_per_length * x.axial_stiffness) for x in (old, new))
    factor = np.where(dynamics.by_ratio > 0, after / before, 1.0)
    damping = dynamics.damping * np.where(dynamics.creep_damping > 0, 1.0, factor)
    creep_damping = dynamics.creep_damping * factor
    return replace(new, dynamics=replace(dynamics, damping=damping, creep_damping=creep_damping))
