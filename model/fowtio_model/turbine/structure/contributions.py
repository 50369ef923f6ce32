"""Contributions to the equation of motion as named parts, so that nothing is counted twice.

Theory: docs/theory/floater.md#equation-of-motion
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import (
    PLATFORM_DOFS,
    attitude,
    attitude_rate,
    lever_stiffness,
    move_matrix,
    point_motion,
)
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hydro.coefficients import HydroCoefficients, infinite_added_mass
from fowtio_model.mooring.system import MooringSystem, mooring_state
from fowtio_model.turbine.structure.frame import Frame, displaced_point
from fowtio_model.turbine.structure.turbine import TurbineMatrices, platform_matrices

PENALTY_FREQUENCY = 300.0  # rad/s; the compliance changes a mode at 3 Hz by less than 0.2 %


def platform_contribution(
    platform: RigidBody, gravity: float, source: str, angles: ArrayLike = (0.0, 0.0, 0.0)
) -> ConstantMatrices:
    """Return the platform body: its mass, and stiffness and force of its weight.

    Parameters
    ----------
    platform : RigidBody
        Mass, centre of mass and inertia in the platform's frame.
    gravity : float
        Gravitational acceleration [m/s²].
    source : str
        Where the data come from, for reports.
    angles : (3,) array
        Roll, pitch and yaw about which the body is linearised [rad].
    """
    mass, stiffness, force = platform_matrices(platform, gravity, angles)
    return ConstantMatrices(
        "platform mass and weight",
        PLATFORM_DOFS,
        mass=mass,
        stiffness=stiffness,
        force=force,
        point=np.pad(np.asarray(angles), (3, 0)),
        source=source,
    )


def hydrostatic_contribution(
    hydro: HydroCoefficients, source: str, angles: ArrayLike = (0.0, 0.0, 0.0)
) -> ConstantMatrices:
    """Return the hydrostatic stiffness and the buoyancy, at roll, pitch and yaw (3,) [rad].

    They are linear in the motion of the point at still water above the centre of buoyancy. Its
    lever about the origin turns exactly, as that of the weight does. The result therefore does not
    depend on where the origin lies.
    """
    centre = np.zeros(3)
    if hydro.centre_of_buoyancy is not None:
        centre[:2] = hydro.centre_of_buoyancy[:2]
    lift = hydro.density * hydro.gravity * (hydro.volume or 0.0)
    buoyancy = lift * np.eye(6)[2]
    stiffness = hydro.hydrostatic_stiffness
    stiffness = np.zeros((6, 6)) if stiffness is None else stiffness
    at_centre = move_matrix(stiffness - lever_stiffness(centre[None], buoyancy[None, :3]), centre)

    # The origin's translation is chosen so that the centre stays in place.
    angles = np.asarray(angles, dtype=float)
    arm = attitude(angles) @ centre
    load = buoyancy - at_centre[:, 3:] @ angles
    _, motion = displaced_point(centre, np.r_[np.zeros(3), angles])
    to_origin = Frame(tuple(arm)).motion(PLATFORM_DOFS).T
    turning = lever_stiffness(arm[None], load[None, :3])
    turning[:, 3:] = turning[:, 3:] @ attitude_rate(angles)
    return ConstantMatrices(
        "hydrostatics",
        PLATFORM_DOFS,
        stiffness=to_origin @ at_centre @ motion + turning,
        force=to_origin @ load,
        point=np.r_[centre - arm, angles],
        source=source,
    )


def added_mass_contribution(hydro: HydroCoefficients, source: str) -> ConstantMatrices:
    """Return the infinite-frequency added mass as a constant part."""
    return ConstantMatrices(
        "infinite-frequency added mass",
        PLATFORM_DOFS,
        mass=infinite_added_mass(hydro),
        source=source,
    )


def additional_contribution(
    preload: ArrayLike, stiffness: ArrayLike, damping: ArrayLike, source: str
) -> ConstantMatrices:
    """Return HydroDyn's additional linear terms as a contribution.

    Parameters
    ----------
    preload : (6,) array
        Constant force [N] and moment [N m] (AddF0).
    stiffness, damping : (6, 6) array
        AddCLin and AddBLin.
    source : str
        Where the data come from, for reports.
    """
    return ConstantMatrices(
        "additional linear terms",
        PLATFORM_DOFS,
        damping=damping,
        stiffness=stiffness,
        force=preload,
        source=source,
    )


def mooring_contribution(
    mooring: MooringSystem, offset: ArrayLike, source: str
) -> ConstantMatrices:
    """Return the moorings, linearised about a platform offset.

    Parameters
    ----------
    mooring : MooringSystem
        The lines, whose static equilibrium is solved at the offset.
    offset : (6,) array
        Platform position [m, rad].
    source : str
        Where the data come from, for reports.
    """
    state = mooring_state(mooring, np.asarray(offset, dtype=float))
    return ConstantMatrices(
        "moorings",
        PLATFORM_DOFS,
        stiffness=state.stiffness,
        force=state.force,
        point=offset,
        source=source,
    )


def fairlead_inertia(mooring: MooringSystem) -> ConstantMatrices:
    """Return the inertia of the masses at vessel points, whose weight is a mooring force."""
    vessel = mooring.points["vessel"]
    motion = point_motion(mooring.position[vessel])
    mass = np.einsum("p,pki,pkj->ij", mooring.point_mass[vessel], motion, motion)
    return ConstantMatrices("masses at fairleads", PLATFORM_DOFS, mass=mass, source="mooring file")


def turbine_contribution(turbine: TurbineMatrices) -> ConstantMatrices:
    """Return the turbine's linearised matrices as one term of the floater's equation of motion."""
    return ConstantMatrices(
        name="turbine on its tower",
        source=turbine.source,
        dofs=turbine.dofs,
        mass=turbine.mass,
        damping=turbine.damping,
        stiffness=turbine.stiffness,
        force=turbine.force,
        point=turbine.point,
    )


def constrained_dofs(free: Sequence[str], point: np.ndarray, offset: np.ndarray) -> tuple[str, ...]:
    """Return the locked platform DOFs that must stay in the equations, held by stiff springs.

    The DOFs that are not named in `free` are locked: at the `point` (3,) [m] of the platform, they
    keep their values in `offset` (6,). The equations refer to the origin, so a locked DOF can be
    dropped only if it is zero there too.
    """
    if not free:  # a floater that is held altogether still needs equations for its loads
        return PLATFORM_DOFS
    locked = ~np.isin(PLATFORM_DOFS, free)
    nonzero_at_point = ~locked | (offset != 0)
    # A rotation about the point also translates the origin.
    moves = Frame(tuple(point)).motion(PLATFORM_DOFS)[:, nonzero_at_point].any(axis=1)
    return tuple(PLATFORM_DOFS[k] for k in np.flatnonzero(locked & moves))


def constraint_contribution(
    dofs: Sequence[str], point: np.ndarray, offset: np.ndarray, mass: np.ndarray
) -> ConstantMatrices:
    """Return stiff springs that hold the motions `dofs` of a point (3,) at an offset (6,).

    Each has the stiffness m ω², where ω is `PENALTY_FREQUENCY` and m is the inertia about the point
    that follows from the rigid-body `mass` (6, 6).
    """
    inertia = np.diag(np.diag(move_matrix(mass, point)) * np.isin(PLATFORM_DOFS, dofs))
    springs = ConstantMatrices(
        "locked platform motions",
        PLATFORM_DOFS,
        stiffness=PENALTY_FREQUENCY**2 * inertia,
        point=offset,
    )
    about_origin = Frame(tuple(point)).equations(springs)
    return replace(springs, source="penalty springs", **about_origin)
