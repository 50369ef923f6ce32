"""All that was linearised at one wind speed, for a comparison with the model of a study."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Literal

import numpy as np

from fowtio.study.turbine.lin_files import has_euler_angles
from fowtio.study.turbine.linearised.turbine import LinearisedTurbine
from fowtio.study.turbine.structure import KnownTurbine
from fowtio_model.conventions import attitude_angles, euler_angles, rotation
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.turbine.linearisation.derivatives import SLOWEST_SUPPORT
from fowtio_model.turbine.linearisation.finite_steps import weight_slopes
from fowtio_model.turbine.linearisation.load_inputs import SAME_POINT
from fowtio_model.turbine.structure.contributions import turbine_contribution
from fowtio_model.turbine.structure.frame import displaced_point
from fowtio_model.turbine.structure.matrices import structural_matrices

Lines = Literal["MAP++", "MoorDyn", "unknown", "none"]
MEMBER_SHARE = 0.01  # of the whole mass; less is that of braces, which change no period
_SURGE, _HEAVE = 0, 2


@dataclass(frozen=True, eq=False, kw_only=True)
class LinearisedSystem:
    """What the files of one wind speed say about all that was linearised.

    The arrays refer to ElastoDyn's reference point. They have all six platform motions, of which
    the locked ones are zero in the `derivatives`.

    Attributes
    ----------
    turbine : ConstantMatrices
        The turbine as the study has it, at the operating point of the files.
    support : ConstantMatrices
        What remains of the files without their own turbine.
    free : (dofs,) array of bool
        What was linearised.
    has_known_load : (6,) array of bool
        The platform motions in which the files tell the turbine's loads from the support's.
    derivatives : (dofs, 2 dofs) array
        Of the accelerations, by the displacements and then by the velocities.
    velocity, acceleration : (dofs,) array
        At the operating point. The acceleration is None if the files lack it.
    bending_inertia : (dofs, dofs) array
        The slopes of the inertia forces at that acceleration, by the tower modes.
    mass, body_mass, body_stiffness, body_damping : (6, 6) array or None
        The whole mass, and the terms of HydroDyn's body about the origin, if the load inputs give
        them.
    has_deck : bool
        Whether the deck that made the files is known, so that the study may have another floater.
    has_floater : bool
        Whether the support is a hull in water, which can be compared with that of a study.
    distorted_by : {"SubDyn", "members", ""}
        What makes the linearised hydrostatics unreliable: SubDyn, or the ballast and buoyancy of
        HydroDyn's members. With filled members, OC4 pitches in 21 instead of 26 s.
    lines : {"MAP++", "MoorDyn", "unknown", "none"}
        What gave the stiffness of the moorings.
    tensions : dict
        The mean fairlead tensions [N] among the outputs, by the index of their line.
    """

    name: str
    wind_speed: float
    reference_point: np.ndarray
    turbine: ConstantMatrices
    support: ConstantMatrices
    free: np.ndarray
    has_known_load: np.ndarray
    derivatives: np.ndarray
    velocity: np.ndarray
    acceleration: np.ndarray | None
    bending_inertia: np.ndarray
    has_euler_angles: bool
    has_few_digits: bool
    mass: np.ndarray | None
    body_mass: np.ndarray | None
    body_stiffness: np.ndarray | None
    body_damping: np.ndarray | None
    has_deck: bool
    has_floater: bool
    distorted_by: Literal["SubDyn", "members", ""]
    lines: Lines
    tensions: dict[int, float]

    @property
    def offset(self) -> np.ndarray:
        """The motions (6,) of the platform's origin at the operating point, with its `attitude`."""
        point = self.turbine.point[:6]
        motions = np.append(point[:3], attitude_angles(rotation(point[3:])))
        return displaced_point(-self.reference_point, motions)[0]

    @property
    def angles(self) -> np.ndarray:
        """The platform's roll, pitch and yaw (3,) as the files have them [rad]."""
        if self.has_euler_angles:
            return euler_angles(self.offset[3:])[0]
        return self.turbine.point[3:6]


def linearised_system(linearised: LinearisedTurbine, known: KnownTurbine) -> LinearisedSystem:
    """Return the system of some files, for a study whose turbine is `known`."""
    files, masses = linearised.files, linearised.masses
    derivatives = masses.derivatives
    size, rigid = len(derivatives.dofs), len(derivatives.rigid_dofs)
    bending_inertia = np.zeros((size, size))
    bending_inertia[:rigid, 6:rigid] = linearised.bending_inertia
    # In wind, only the outputs give the turbine's loads. Their vertical part is small.
    is_calm = derivatives.wind_speed == 0
    has_known_load = masses.separation.measured | (np.arange(6) == _HEAVE) | is_calm
    turbine = turbine_contribution(linearised.about_reference_point)
    if is_calm and known.elastodyn is not None:
        turbine = _with_structure(turbine, derivatives.rigid_dofs, known)
    reference_point = masses.known.structure.reference_point
    body = files.inputs.body_position  # its matrices are of use if it lies at the origin
    has_body = body is not None and np.allclose(body, -reference_point, atol=SAME_POINT)
    body_damping = files.inputs.body_damping if has_body else None
    return LinearisedSystem(
        name=files.name,
        wind_speed=derivatives.wind_speed,
        reference_point=reference_point,
        turbine=turbine,
        support=linearised.support,
        free=derivatives.free,
        has_known_load=has_known_load,
        derivatives=derivatives.accelerations[:, : 2 * size],
        velocity=derivatives.velocity,
        acceleration=derivatives.mean_acceleration,
        bending_inertia=bending_inertia,
        has_euler_angles=has_euler_angles(files.records[0]) and bool(derivatives.free[3:6].all()),
        has_few_digits=files.has_few_digits,
        mass=None if files.mass is None else files.mass[:6, :6],
        body_mass=files.inputs.body_mass if has_body else None,
        body_stiffness=files.inputs.body_stiffness if has_body else None,
        body_damping=np.zeros((6, 6)) if files.inputs.lacks_body_damping else body_damping,
        has_deck=linearised.candidates.certain,
        has_floater=_has_floater(linearised),
        distorted_by="SubDyn"
        if files.links("SubDyn")
        else "members"
        if _has_members(linearised)
        else "",
        lines=_lines(linearised),
        tensions=files.tensions,
    )


def with_shared_damping(systems: Sequence[LinearisedSystem]) -> tuple[LinearisedSystem, ...]:
    """Return the systems of one floater, each with the AddBLin that any of them states.

    It tells the linearised drag from that damping in the files that lack the load inputs.
    """
    stated = (s.body_damping for s in systems if s.has_floater and s.body_damping is not None)
    damping = next(stated, None)
    return tuple(replace(s, body_damping=damping) if s.body_damping is None else s for s in systems)


def _with_structure(
    turbine: ConstantMatrices, rigid_dofs: tuple[str, ...], known: KnownTurbine
) -> ConstantMatrices:
    """Return a turbine in calm air with the mass and the tower that ElastoDyn's file gives."""
    rigid, tower = slice(len(rigid_dofs)), slice(6, len(rigid_dofs))
    point, gravity = turbine.point[rigid], known.structure.gravity
    mass = np.array(turbine.mass)
    mass[rigid, rigid] = known.mass(rigid_dofs, point)
    change = mass - turbine.mass
    stiffness = turbine.stiffness + weight_slopes(turbine.dofs, change, gravity)
    upright = structural_matrices(known.local, rigid_dofs[6:], point[6:])
    stiffness[tower, tower] = upright.stiffness[tower, tower]
    force = turbine.force - gravity * change[:, _HEAVE]
    return replace(turbine, mass=mass, stiffness=stiffness, force=force)


def _has_floater(linearised: LinearisedTurbine) -> bool:
    """Return whether the support is a hull in water, rather than springs that HydroDyn applies.

    The frozen masses of tuned dampers act as springs to the ground, which hide the floater.
    FAST v7 leaves out the springs and dampers that are written into its code.
    """
    files = linearised.files
    if not files.links("HydroDyn") or files.has_dampers:
        return False
    return files.has_mooring_module or linearised.masses.has_study_floater


def _has_members(linearised: LinearisedTurbine) -> bool:
    """Return whether HydroDyn's members have added ballast or buoyancy to the linearised hull."""
    hydrodyn = linearised.candidates.hydrodyn
    if linearised.files.inputs.complete or hydrodyn is None:
        return linearised.files.inputs.member_share > MEMBER_SHARE
    return bool(hydrodyn.fillings or hydrodyn.members.floating)


def _lines(linearised: LinearisedTurbine) -> Lines:
    """Return what has held the floater in surge."""
    files = linearised.files
    if files.has_mooring_module:
        return "MAP++" if files.links("MAP") else "MoorDyn"
    squared_frequency = -linearised.masses.derivatives.accelerations[_SURGE, _SURGE]
    return "unknown" if squared_frequency > SLOWEST_SUPPORT**2 else "none"
