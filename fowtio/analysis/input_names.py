"""The values of a model under the names that they have in input files."""

from __future__ import annotations

from dataclasses import replace

from model.dynamics.rigid_body import RigidBody, joined

INPUT_PATHS = {
    "PtfmMass": "platform.mass",
    "PtfmCM": "platform.centre",
    **{f"PtfmCM{axis}t": f"platform.centre.{k}" for k, axis in enumerate("xyz")},
    "PtfmIner": "platform.inertia",
    **{f"Ptfm{axis}Iner": f"platform.inertia.{k}.{k}" for k, axis in enumerate("RPY")},
    "NacMass": "nacelle.mass",
    **{f"NacCM{axis}n": f"nacelle.centre.{k}" for k, axis in enumerate("xyz")},
    "HubMass": "rotor.hub_mass",
    "HubIner": "rotor.hub_inertia",
    "GenIner": "drivetrain.generator_inertia",
    "DTTorSpr": "drivetrain.stiffness",
    "DTTorDmp": "drivetrain.damping",
    "TMassDen": "tower.mass_density",
    "TwFAStif": "tower.stiffness_fa",
    "TwSSStif": "tower.stiffness_ss",
    "YawSpr": "yaw_bearing.stiffness",
    "YawDamp": "yaw_bearing.damping",
    "AddF0": "additional.force",
    "AddCLin": "additional.stiffness",
    "AddBLin": "additional.damping",
    "AddBQuad": "quadratic_damping",
    "UnstrLen": "mooring.length",
    "EA": "mooring.axial_stiffness",
    "MassDen": "mooring.mass_per_length",
    "MassDenInAir": "mooring.mass_per_length",
    "Diam": "mooring.diameter",
    "AirDens": "air_density",
    "PLExp": "shear",
}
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
        return replace(whole, mass=0.0)
    return joined([whole, removed, new])
