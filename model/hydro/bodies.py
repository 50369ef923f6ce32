"""Several potential-flow bodies, each with its own point and axes, as one rigid body."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

import numpy as np
from numpy.typing import NDArray

from model.conventions import point_motion, turn_about_z, weight_stiffness
from model.hydro.coefficients import HydroCoefficients

MATRICES = (
    "added_mass",
    "radiation_damping",
    "added_mass_zero",
    "added_mass_infinite",
    "hydrostatic_stiffness",
)


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroBody:
    """Point and axes to which six rows of hydrodynamic coefficients refer.

    Attributes
    ----------
    position : (3,) array
        Reference point [m].
    rotation : float
        Of the body's axes about z [rad].
    volume : float, optional
        Displaced at rest [m³].
    centre_of_buoyancy : (3,) array, optional
        From the origin, in global axes [m].
    """

    position: NDArray = field(default_factory=lambda: np.zeros(3))
    rotation: float = 0.0
    volume: float | None = None
    centre_of_buoyancy: NDArray | None = None


def body_motions(bodies: Sequence[HydroBody]) -> NDArray:
    """Return the motions of k bodies in their own axes per unit of platform motion (6 k, 6)."""
    return np.vstack(
        [
            turn_about_z(-body.rotation) @ np.vstack([point_motion(body.position), np.eye(6)[3:]])
            for body in bodies
        ]
    )


def displacement(bodies: Sequence[HydroBody | HydroCoefficients]) -> dict[str, Any]:
    """Return `volume` and `centre_of_buoyancy` of all bodies; None unless each of them has it."""
    volumes: list[Any] = [body.volume for body in bodies]
    centres: list[Any] = [body.centre_of_buoyancy for body in bodies]
    volume = None if None in volumes else float(sum(volumes))
    centre = centres[0] if len(bodies) == 1 else None
    if centre is None and volume and all(c is not None for c in centres):
        centre = np.average(centres, axis=0, weights=volumes)
    return {"volume": volume, "centre_of_buoyancy": centre}


def rigid_body(bodies: Sequence[HydroBody], **fields: Any) -> HydroCoefficients:
    """Return the coefficients about the origin of k bodies that move together.

    With the motions T of `body_motions`, a matrix becomes Tᵀ A T and a force Tᵀ X. The stiffness
    also gains the moment of each buoyancy, whose point of action rotates about the origin.

    Parameters
    ----------
    **fields
        Of `HydroCoefficients`, with 6 k rows and columns in place of 6.
    """
    motion = body_motions(bodies)
    for name in fields.keys() & MATRICES:
        fields[name] = motion.T @ fields[name] @ motion
    if "excitation" in fields:
        fields["excitation"] = fields["excitation"] @ motion
    for body in bodies if "hydrostatic_stiffness" in fields else ():
        mass = fields["density"] * (body.volume or 0.0)
        fields["hydrostatic_stiffness"] -= weight_stiffness(mass, body.position, fields["gravity"])
    return HydroCoefficients(**fields, **displacement(bodies))
