"""Tuned mass dampers as degrees of freedom of their own.

Theory: docs/reference/formats.md#inputs-of-a-deck
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS, freeze, skew, turn_about_z
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.turbine.structure.frame import Frame
from fowtio_model.turbine.structure.kinematics import RIGID_ROTOR_DOFS
from fowtio_model.turbine.structure.matrices import nacelle_motion, tower_motion
from fowtio_model.turbine.structure.tower import TOWER_MODES, tower_modes
from fowtio_model.turbine.structure.turbine import TurbineStructure


@dataclass(frozen=True, eq=False, kw_only=True)
class Damper:
    """A tuned mass damper. The mass of the part that carries it must include the damper at rest.

    Attributes
    ----------
    part : {"platform", "tower", "nacelle"}
    position : (3,) array
        From the origin, the tower base or the tower top [m].
    axis : (axes, 3) array
        Directions in which the mass moves.
    free_mass, stiffness, damping : (axes,) array
        Along each axis [kg], [N/m], [N s/m].
    mass : float
        Total [kg]. A tower carries it on its axis, so only the moment of its weight is added here.
    load, follows : (6,) array, bool
        A steady force and moment at the position [N, N m]. They are in the axes of the part if they
        follow it, and otherwise in global axes.
    """

    name: str
    part: str
    position: np.ndarray
    axis: np.ndarray
    free_mass: np.ndarray
    stiffness: np.ndarray
    damping: np.ndarray
    mass: float = 0.0
    load: np.ndarray = field(default_factory=lambda: np.zeros(6))
    follows: bool = False

    def __post_init__(self) -> None:
        freeze(
            self, position=(3,), axis=("k", 3), free_mass=("k",), stiffness=("k",), damping=("k",)
        )
        freeze(self, load=(6,))
        if self.part not in ("platform", "tower", "nacelle"):
            raise ValueError(f"part is {self.part!r}, expected platform, tower or nacelle")


class DamperTerms(NamedTuple):
    """The terms of a damper, which loads the tower sections up to `height` [m]."""

    matrices: ConstantMatrices
    height: float


def damper_contributions(
    dampers: Sequence[Damper], structure: TurbineStructure, heading: float = 0.0
) -> list[DamperTerms]:
    """Return the terms that dampers add to a structure in which they are fixed.

    The new degrees of freedom `damper1_x`, `damper1_y`, ... are displacements along the axes.
    `heading` [rad] is that of the turbine's frame.
    """
    # A damper on the platform lies below every tower section, and one in the nacelle above all.
    origin = {"platform": -np.inf, "tower": structure.tower.base_height, "nacelle": np.inf}
    frame = structure.frame(heading)
    terms = []
    for number, damper in enumerate(dampers, start=1):
        moving = _contribution(damper, number, structure, frame)
        steady = widen(_steady_load(damper, structure, frame), moving.dofs)
        if len(damper.axis) or steady.force.any():
            stiffness = moving.stiffness + steady.stiffness
            matrices = replace(moving, force=steady.force, stiffness=stiffness)
            terms.append(DamperTerms(matrices, origin[damper.part] + damper.position[2]))
    return terms


def _steady_load(damper: Damper, structure: TurbineStructure, frame: Frame) -> ConstantMatrices:
    """Return the prescribed load of a damper, and the moment of its weight about a tower's axis."""
    motion = _attachment_motion(damper, structure, frame)
    to_platform = turn_about_z(frame.heading + structure.yaw if damper.part == "nacelle" else 0.0)
    motion = to_platform @ motion
    load = to_platform @ damper.load if damper.follows else damper.load

    stiffness = _turning_stiffness(motion, load, follows=damper.follows)
    if not damper.follows and damper.part != "platform":
        # A vertical force stiffens or softens the tower, as the weight does.
        tower = structure.tower
        modes = tower_modes(tower, TOWER_MODES)
        height = tower.base_height + damper.position[2]
        node = np.abs(modes.height - height).argmin()
        shortening = modes.top_shortening if damper.part == "nacelle" else modes.shortening[node]
        stiffness[6:, 6:] += load[2] * shortening

    if damper.part == "tower":
        weight = [0.0, 0.0, -damper.mass * structure.gravity]
        load = load + np.r_[np.zeros(3), np.cross(damper.position, weight)]
    return ConstantMatrices("load", RIGID_ROTOR_DOFS, stiffness=stiffness, force=load @ motion)


def _turning_stiffness(motion: np.ndarray, load: np.ndarray, *, follows: bool) -> np.ndarray:
    """Return the stiffness (10, 10) that a load (6,) has because the turbine moves under it.

    `motion` (6, 10) is that of its point per unit of the `RIGID_ROTOR_DOFS`, in platform axes.
    """
    rotations, modes = slice(3, 6), slice(6, None)
    translation, rotation = np.split(motion, 2)
    force, moment = np.split(load, 2)
    stiffness = np.zeros((len(RIGID_ROTOR_DOFS),) * 2)
    # The moment about the origin changes with the displacement of the point.
    stiffness[rotations, 3:] = skew(force) @ translation[:, 3:]
    # A rotation θ changes a vector v by θ × v = -v × θ.
    turning = np.vstack([skew(force), skew(moment)])
    if follows:
        stiffness[:6] += motion[:, :6].T @ turning @ rotation
        stiffness[modes, modes] += motion[:, modes].T @ turning @ rotation[:, modes]
    else:  # the modes turn with the platform, and so meet the load from another direction
        stiffness[modes, rotations] -= motion[:, modes].T @ turning
    return stiffness


def _contribution(
    damper: Damper, number: int, structure: TurbineStructure, frame: Frame
) -> ConstantMatrices:
    """Return the equations of one damper, in the `RIGID_ROTOR_DOFS` and one DOF for each axis.

    The stroke s follows m (s'' + a) + b s' + k s + m g θ = 0, where a is the acceleration of the
    support along the axis and θ the inclination of the axis. The reactions are symmetric.
    """
    motion = _attachment_motion(damper, structure, frame)
    translation, roll, pitch = motion[:3], motion[3], motion[4]
    rigid = len(RIGID_ROTOR_DOFS)
    free = len(damper.axis)
    names = tuple(f"damper{number}_{'xyz'[int(np.argmax(axis))]}" for axis in damper.axis)

    mass, damping, stiffness = np.zeros((3, rigid + free, rigid + free))
    weight = damper.free_mass * structure.gravity
    for k, axis in enumerate(damper.axis):
        stroke = rigid + k  # the index of the new DOF
        mass[stroke, stroke] = damper.free_mass[k]
        damping[stroke, stroke] = damper.damping[k]
        stiffness[stroke, stroke] = damper.stiffness[k]
        mass[stroke, :rigid] = mass[:rigid, stroke] = damper.free_mass[k] * axis @ translation
        inclination = axis[1] * roll - axis[0] * pitch
        stiffness[stroke, :rigid] = stiffness[:rigid, stroke] = weight[k] * inclination
    return ConstantMatrices(
        name=f"damper {damper.name}",
        source="structural control",
        dofs=RIGID_ROTOR_DOFS + names,
        mass=mass,
        damping=damping,
        stiffness=stiffness,
        force=np.zeros(rigid + free),
        point=np.zeros(rigid + free),
    )


def _attachment_motion(damper: Damper, structure: TurbineStructure, frame: Frame) -> np.ndarray:
    """Return translation and rotation (6, 10) of a damper support, in the axes of its part.

    The columns are the `RIGID_ROTOR_DOFS`: six platform motions and four tower modes. The part that
    carries the damper is the nacelle, the platform or the tower.
    """
    if damper.part == "nacelle":
        return nacelle_motion(structure, frame, RIGID_ROTOR_DOFS, damper.position)
    if damper.part == "platform":
        return Frame(tuple(damper.position)).motion(PLATFORM_DOFS, RIGID_ROTOR_DOFS)
    base = np.add(frame.position, [0.0, 0.0, structure.tower.base_height])
    return tower_motion(structure.tower, frame, RIGID_ROTOR_DOFS, base + damper.position)
