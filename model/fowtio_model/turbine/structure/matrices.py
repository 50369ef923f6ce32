"""The mass matrix of the turbine, and the matrices of a turbine at rest with a rigid rotor.

The mass matrix is the sum of m J Jᵀ over all masses, where J holds their virtual displacements in a
`Pose`. These are ElastoDyn's partial velocities, and the discretisation is ElastoDyn's too.

Source: Jonkman (2007), section 2 (Kane's equations).

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import (
    PLATFORM_DOFS,
    even_angles,
    move_force,
    rigid_mass,
    rotation,
    turn_about_z,
)
from fowtio_model.dynamics.dofs import platform_rotation, reindex
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.turbine.structure.blade import BLADE_DOFS, BLADE_MODES
from fowtio_model.turbine.structure.frame import Frame, with_platform
from fowtio_model.turbine.structure.kinematics import (
    BLADES,
    COORDINATES,
    GENERATOR,
    PITCH,
    TOWER,
    YAW_BEARING,
    Pose,
    upright_pose,
)
from fowtio_model.turbine.structure.tower import TOWER_MODES, Tower, polynomial
from fowtio_model.turbine.structure.turbine import Drivetrain, TurbineMatrices, TurbineStructure


def mass_matrix(pose: Pose, velocities: np.ndarray) -> np.ndarray:
    """Return the mass matrix (rows, motions) of the turbine in a single pose.

    It is Σ m δr · v over all masses. Each row is a generalised force or a section load with the
    virtual displacement δr, and v is the velocity in a motion. `velocities` (motions, rows) gives
    each motion as a sum of the virtual displacements.

    Source: Jonkman (2007), for Kane's equations.
    """
    structure = pose.kinematics.structure
    rotor = structure.rotor
    tower = pose.tower_rows[0]  # δr (nodes, rows, 3)
    tower_momentum = pose.kinematics.modes.mass[:, None, None] * (velocities @ tower)
    mass = np.tensordot(tower, tower_momentum, ((0, 2), (0, 2)))  # sums over nodes and directions

    twists = pose.nacelle_rows[0]  # virtual translation and rotation (rows, 6) about the origin
    mass += twists @ _nacelle_and_hub_mass(pose) @ (velocities @ twists).T

    blade = pose.blade
    blade_momentum = rotor.node_mass[:, None] * blade.motion(velocities)
    mass += blade.loads(blade_momentum).mean(axis=1).T  # the mean over the azimuths

    # Hub and generator have inertia about the shaft only, and spin at different rates.
    shaft = pose.shaft[0, :, 0]
    drivetrain = structure.drivetrain
    hub_spin = pose.rotor_rows[0, :, 3:] @ shaft
    generator_spin = twists[:, 3:] @ shaft
    generator_spin[GENERATOR] = drivetrain.gear_ratio
    for inertia, spin in (
        (rotor.hub_inertia, hub_spin),
        (drivetrain.generator_inertia, generator_spin),
    ):
        mass += inertia * np.outer(spin, velocities @ spin)
    return mass


def _nacelle_and_hub_mass(pose: Pose) -> np.ndarray:
    """Return the mass matrix (6, 6) of the nacelle and the hub's point mass, about the origin."""
    structure = pose.kinematics.structure
    nacelle = structure.nacelle
    axes = pose.nacelle[0]  # in the only pose
    centre = pose.on_nacelle(nacelle.centre)[0]
    mass = rigid_mass(nacelle.mass, centre, axes @ nacelle.inertia @ axes.T)
    mass += rigid_mass(structure.rotor.hub_mass, pose.hub[0])
    return mass


def _mass_of(pose: Pose, count: int) -> np.ndarray:
    """Return the mass matrix (rows, count) for the first `count` virtual displacements."""
    return mass_matrix(pose, np.eye(count, len(pose.kinematics.load_names)))


def _without_generator(structure: TurbineStructure) -> TurbineStructure:
    """Return the structure without the inertia of the generator about its own shaft."""
    return replace(structure, drivetrain=Drivetrain())


def elastodyn_mass(
    structure: TurbineStructure,
    dofs: Sequence[str],
    point: np.ndarray,
    azimuth: float = 0.0,
    pitch: float = 0.0,
) -> np.ndarray:
    """Return the mass matrix (dofs, dofs) of the turbine in the DOFs of a linearisation file.

    Such a file holds only the accelerations M⁻¹ K and M⁻¹ B, and each blade has its own DOFs.

    Parameters
    ----------
    structure : TurbineStructure
        Geometry and masses of ElastoDyn's input.
    dofs : (dofs,) sequence of str
        Platform motions, tower modes, nacelle_yaw, generator_azimuth, drivetrain, blade1_flap1 and
        so on.
    point : (dofs,) array
        Their values [m, rad].
    azimuth, pitch : float
        Azimuth of blade 1, zero when it points up, and blade pitch [rad].

    Raises
    ------
    ValueError
        A degree of freedom has no model (teeter, furl).
    """
    dofs = tuple(dofs)
    count = structure.rotor.blades
    blade_dofs = tuple(f"blade{k + 1}_{mode}" for mode in BLADE_MODES for k in range(count))
    shared = tuple(name for name in COORDINATES[:PITCH] if name not in BLADE_DOFS)
    known = shared if structure.blade is None else shared + blade_dofs
    if unknown := [dof for dof in dofs if dof not in known]:
        remedy = "lock it, or use files with a mass matrix (MassMatrix lin)"
        raise ValueError(f"ElastoDyn's input gives no mass for {unknown[0]}; {remedy}")

    # At one azimuth, multi-blade coordinates are only another basis for the modes of the blades.
    azimuths = azimuth + even_angles(count)
    to_blades = np.column_stack([np.ones(count), np.cos(azimuths), np.sin(azimuths)])
    # `basis` gives the model's coordinates, without the last (blade pitch), per DOF of the file.
    basis = reindex(np.eye(PITCH), COORDINATES[:PITCH], dofs)
    basis[BLADES] = reindex(np.kron(np.eye(3), np.linalg.pinv(to_blades)), blade_dofs, dofs)

    # The mass is computed upright, for all coordinates before the blade pitch, and then heeled.
    position = dict(zip(COORDINATES, [*basis @ point, pitch], strict=True))
    pose = upright_pose(_without_generator(structure), position, azimuth)
    mass = _mass_of(pose, count=PITCH)[:PITCH]
    mass[GENERATOR, GENERATOR] += structure.drivetrain.inertia
    heel = platform_rotation(dofs, rotation(reindex(point, dofs, ("roll", "pitch", "yaw"))))
    return heel @ basis.T @ mass @ basis @ heel.T


def rotor_nacelle(structure: TurbineStructure) -> RigidBody:
    """Return nacelle, hub and rigid blades as one body, with its origin at the tower top.

    The inertia of the generator about its own shaft is left out. With three or more blades, the
    result does not depend on the azimuth.
    """
    pose = upright_pose(_without_generator(structure), position={})  # all coordinates are zero
    # The yaw bearing carries this body. Its six loads per unit acceleration of the platform (6, 6)
    # are thus the body's inertia loads about the tower top.
    per_platform_motion = _mass_of(pose, count=len(PLATFORM_DOFS))[YAW_BEARING]
    # Each column is the platform motion that equals a unit translation of, or rotation about, the
    # tower top. The product is the body's mass matrix (6, 6) about that point.
    platform_per_top_motion = pose.nacelle_rows[0, YAW_BEARING].T
    about_top = per_platform_motion @ platform_per_top_motion
    mass = about_top[0, 0]
    centre = _first_moment(about_top) / mass if mass > 0 else np.zeros(3)
    inertia_about_centre = (about_top - rigid_mass(mass, centre))[3:, 3:]
    return RigidBody(mass=mass, centre=centre, inertia=inertia_about_centre)


def _first_moment(mass: np.ndarray) -> np.ndarray:
    """Return the mass times the position of its centre (3,), from a mass matrix (6, 6) or more."""
    return mass[[1, 2, 0], [5, 3, 4]]


def structural_matrices(
    structure: TurbineStructure,
    modes: Sequence[str] = ("tower_fa1",),
    deflection: ArrayLike | None = None,
) -> TurbineMatrices:
    """Return mass, structural damping, stiffness and weight of a turbine with a rigid rotor.

    Parameters
    ----------
    structure : TurbineStructure
        Geometry, masses and tower properties.
    modes : (modes,) sequence of str
        Tower modes beside the six platform motions.
    deflection : (modes,) array, optional
        Modal deflections at which the matrices hold [m]. The default is the static deflection under
        the turbine's weight.
    """
    if deflection is None:
        straight = structural_matrices(structure, modes, np.zeros(len(modes)))
        deflection = np.linalg.solve(straight.stiffness[6:, 6:], straight.force[6:])

    position = dict(zip(modes, np.asarray(deflection), strict=True))
    rigid = replace(_without_generator(structure), blade=None)
    pose = upright_pose(rigid, position)
    tower = pose.kinematics.modes
    dof_count = TOWER.stop  # six platform motions and all four tower modes
    mass = _mass_of(pose, dof_count)[:dof_count]
    point = pose.coordinates[0, :dof_count]
    stiffness = np.pad(tower.stiffness, (6, 0))
    weight = -structure.gravity * mass[2]  # gravity acts as an acceleration in heave does
    turbine = TurbineMatrices(
        dofs=COORDINATES[:dof_count],
        mass=mass,
        damping=np.pad(tower.damping, (6, 0)),
        stiffness=stiffness + structure.gravity * _weight_stiffness(pose, mass),
        force=weight - stiffness @ point,
        point=point,
        wind_force=np.zeros(dof_count),
        source="structural data of the deck",
    )
    return turbine.with_dofs((*PLATFORM_DOFS, *modes))


def _weight_stiffness(pose: Pose, mass: np.ndarray) -> np.ndarray:
    """Return the stiffness (10, 10) of the weight per unit of gravity, given the mass matrix.

    It is the second derivative of the height of all masses, which roll, pitch, the rotation of the
    tower top and the shortening of the bent tower reduce.

    The DOFs are the six platform motions and the four tower modes.
    """
    tower = pose.kinematics.modes
    first_moment = _first_moment(mass)
    surge, sway, roll, pitch, yaw = 0, 1, 3, 4, 5
    tilts = slice(roll, yaw)

    # A rotation of the platform, or a bent tower, moves the centre of mass sideways.
    stiffness = np.zeros_like(mass)
    stiffness[roll, roll] = stiffness[pitch, pitch] = -first_moment[2]
    stiffness[tilts, yaw] = first_moment[:2]
    stiffness[tilts, TOWER] = mass[sway, TOWER], -mass[surge, TOWER]
    stiffness[TOWER, tilts] = stiffness[tilts, TOWER].T

    # Bending lowers all masses, and tips the head (nacelle and rotor) about the tower top.
    # `head_moment` is the mass of the head times the height of its centre above the tower top, and
    # `top_rotation` (modes, 3) is the rotation of the tower top per unit of each mode.
    head_mass = mass[0, 0] - tower.mass.sum()
    top_height = pose.kinematics.structure.tower.top_height
    head_moment = first_moment[2] - tower.mass @ pose.tower[0, :, 2] - head_mass * top_height
    top_rotation = pose.nacelle_rows[0, TOWER, 3:]
    shortening = np.tensordot(tower.mass, tower.shortening, 1) + head_mass * tower.top_shortening
    stiffness[TOWER, TOWER] = -shortening - head_moment * top_rotation @ top_rotation.T
    return stiffness


def tower_top_motion(
    structure: TurbineStructure, dofs: Sequence[str], position: ArrayLike
) -> np.ndarray:
    """Return translation and rotation (6, dofs) of a point fixed to the top of a straight tower.

    Its `position` (3,) is measured from the top [m]. Only platform motions and tower modes move it.
    """
    pose = upright_pose(structure, {})
    return pose.nacelle_motion(pose.top[0] + position, dofs)


def nacelle_motion(
    structure: TurbineStructure, frame: Frame, dofs: Sequence[str], position: ArrayLike
) -> np.ndarray:
    """Return the motion (6, dofs) of a point (3,) of the nacelle of a mounted turbine.

    The point is measured from the tower top. Point and motion are in the axes of the nacelle.
    """
    local_dofs = with_platform(dofs)
    axes = turn_about_z(structure.yaw)
    motion = tower_top_motion(structure, local_dofs, axes[:3, :3] @ position)
    return axes.T @ motion @ frame.motion(local_dofs, dofs)


def tower_bending(
    tower: Tower, frame: Frame, dofs: Sequence[str], heights: ArrayLike
) -> np.ndarray:
    """Return the elastic translations and rotations (heights, 6, dofs) of the tower.

    They are in platform axes. The heights are measured from still water [m].
    """
    x = np.clip((np.asarray(heights, dtype=float) - tower.base_height) / tower.length, 0.0, 1.0)
    shape = polynomial(tower.modes, x)
    slope = polynomial(tower.modes, x, derivative=1) / tower.length
    shape[x == 1] = 1.0  # the coefficients of a file sum to 1 only within their rounding

    # Fore-aft modes deflect along the frame's x axis, and side-side modes along its y axis.
    along = frame.axes[:, [1 if mode.startswith("tower_ss") else 0 for mode in TOWER_MODES]]
    about = np.cross([0.0, 0.0, 1.0], along, axis=0)
    motion = np.concatenate([along * shape[:, None], about * slope[:, None]], axis=1)
    return reindex(motion, TOWER_MODES, tuple(dofs))


def tower_motion(
    tower: Tower, frame: Frame, dofs: Sequence[str], position: np.ndarray
) -> np.ndarray:
    """Return the motion (6, dofs) of a point (3,) on the tower, both in the platform's frame."""
    rigid = Frame(tuple(position)).motion(PLATFORM_DOFS, dofs)
    (bending,) = tower_bending(tower, frame, dofs, position[2:])
    arm = np.append(position[:2] - np.asarray(frame.position)[:2], 0.0)
    return rigid + Frame(tuple(arm)).motion(PLATFORM_DOFS) @ bending


def gradient_forces(
    structure: TurbineStructure, turbine: TurbineMatrices, arm: float
) -> np.ndarray:
    """Return the generalised forces of the gradients of the wind over the rotor.

    A blade element at radius r and azimuth psi lies r cos(psi) above the hub. Its thrust makes a
    tilt moment and, in the same way, a yaw moment. Its tangential force makes a force in the rotor
    plane, which is half the torque of a unit wind.

    Parameters
    ----------
    structure : TurbineStructure
        It gives the position of the hub and the tilt of the shaft.
    turbine : TurbineMatrices
        Its `wind_force` gives the thrust and the torque of a unit wind.
    arm : float
        Moment of a unit gradient over the thrust of a unit wind [m²].

    Returns
    -------
    (2, dofs) array
        Per (m/s)/m of the vertical and the lateral gradient.
    """
    tilt = structure.rotor.tilt
    shaft = np.array([np.cos(tilt), 0.0, np.sin(tilt)])
    gradient_directions = [[-np.sin(tilt), 0.0, np.cos(tilt)], [0.0, 1.0, 0.0]]  # in the disk
    # The force and the moment of each gradient point along the other direction in the disk.
    across = np.cross(shaft, gradient_directions)

    # Thrust and torque of a unit uniform wind follow from its load (6,) on the platform.
    load = reindex(turbine.wind_force, turbine.dofs, PLATFORM_DOFS)
    hub = structure.rotor.apex + [0.0, 0.0, structure.tower.top_height]
    thrust = load[0] / shaft[0]  # from its component in surge
    torque = shaft @ move_force(load, hub)[3:] if "roll" in turbine.dofs else 0.0
    on_hub = np.hstack([torque / 2 * across, -thrust * arm * across])  # force and moment (2, 6)
    return on_hub @ tower_top_motion(structure, turbine.dofs, structure.rotor.apex)
