"""The constant matrices of an operating point, as they are shown and exported.

Theory: docs/theory/floater.md#equation-of-motion
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import ClassVar

import numpy as np

from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import platform_matrix, reindex
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.hydro.coefficients import infinite_added_mass
from fowtio_model.system.assemble import MeanPosition, System, all_parts
from fowtio_model.turbine.control.response import ROTOR_SIGNALS


@dataclass(frozen=True, eq=False, kw_only=True)
class SystemMatrices:
    """M, A∞, B and K (dofs, dofs) about the origin in SI units. `contents` says what each includes.

    The solver also has rotor speed, blade pitch, torque, power and thrust as unknowns without
    mass. They are not among these degrees of freedom.
    """

    dofs: tuple[str, ...]
    mass: np.ndarray
    added_mass: np.ndarray
    damping: np.ndarray
    stiffness: np.ndarray
    parts: tuple[ConstantMatrices, ...]

    __repr__ = brief_repr

    contents: ClassVar[dict[str, str]] = {
        "mass": "mass of platform, ballast, turbine and dampers; without added mass, mooring lines "
        "and forces added in Python",
        "added_mass": "added mass of potential flow and members at infinite frequency",
        "damping": "structural, gyroscopic, additional linear and aerodynamic damping, at constant "
        "rotor speed and blade pitch; without "
        "radiation, drag, mooring lines, the deck's controller and forces added in Python",
        "stiffness": "hydrostatic, gravitational, structural, aerodynamic, additional and static "
        "mooring stiffness at the mean offset in still water",
    }


def system_matrices(
    system: System, mean: MeanPosition, thrust_slope: float = 0.0
) -> SystemMatrices:
    """Return the constant matrices of the mechanical DOFs about the mean position.

    If the thrust of the rotor is a separate unknown, its aerodynamic damping is in no constant
    part. It is then added from `thrust_slope`, which is dT/dV [N s/m].
    """
    parts = all_parts(system, mean)
    # The rotor signals without mass, such as thrust and power, are not mechanical DOFs.
    masses = zip(system.dofs, np.diag(system.mass), strict=True)
    dofs = tuple(dof for dof, mass in masses if mass or dof not in ROTOR_SIGNALS)
    if system.rotor_response is not None:
        _, _, blades = system.rotor_response.nacelle.output_matrix(
            dofs
        )  # their downwind motion per DOF
        damping = thrust_slope * np.outer(blades, blades)
        source = "thrust per wind speed at constant rotor speed and blade pitch"
        parts.append(ConstantMatrices("rotor thrust damping", dofs, damping=damping, source=source))
    parts = [widen(part, dofs) for part in parts]
    return SystemMatrices(
        dofs=dofs,
        mass=reindex(system.mass, system.dofs, dofs, 0, 1),
        added_mass=platform_matrix(dofs, infinite_added_mass(system.hydro)),
        damping=np.sum([part.damping for part in parts], axis=0),
        stiffness=reindex(mean.stiffness, system.dofs, dofs, 0, 1),
        parts=tuple(parts),
    )
