"""Tuned mass dampers as degrees of freedom of their own."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from model.conventions import PLATFORM_DOFS, freeze, point_motion
from model.dynamics.force import ConstantMatrices
from model.structure.tower import TOWER_MODES, polynomial
from model.structure.turbine import TurbineStructure, tower_top_motion

_RIGID = PLATFORM_DOFS + TOWER_MODES


@dataclass(frozen=True, eq=False, kw_only=True)
class Damper:
    """A tuned mass damper. The mass of the part that carries it must include the damper at rest.

    Attributes
    ----------
    part : {"platform", "tower", "nacelle"}
    position : (3,) array
        From the platform reference point, the tower base or the tower top [m].
    axis : (k, 3) array
        Directions in which the mass moves.
    free_mass, stiffness, damping : (k,) array
        Along each axis [kg], [N/m], [N s/m].
    """

    name: str
    part: str
    position: np.ndarray
    axis: np.ndarray
    free_mass: np.ndarray
    stiffness: np.ndarray
    damping: np.ndarray

    def __post_init__(self) -> None:
        freeze(
            self, position=(3,), axis=("k", 3), free_mass=("k",), stiffness=("k",), damping=("k",)
        )
        if self.part not in ("platform", "tower", "nacelle"):
            raise ValueError(f"part is {self.part!r}, expected platform, tower or nacelle")


def damper_contributions(
    dampers: Sequence[Damper], structure: TurbineStructure
) -> list[ConstantMatrices]:
    """Return the terms that moving dampers add to a structure in which they are fixed.

    The new degrees of freedom `damper1_x`, `damper1_y`, ... are displacements along the axes.
    """
    return [
        _contribution(damper, number, structure)
        for number, damper in enumerate(dampers, start=1)
        if len(damper.axis)
    ]


def _contribution(damper: Damper, number: int, structure: TurbineStructure) -> ConstantMatrices:
    motion, gravity = _attachment_motion(damper, structure), structure.gravity
    rigid, free = len(_RIGID), len(damper.axis)
    names = tuple(f"damper{number}_{'xyz'[int(np.argmax(axis))]}" for axis in damper.axis)
    mass, damping, stiffness = np.zeros((3, rigid + free, rigid + free))
    weight = damper.free_mass * gravity
    for k, axis in enumerate(damper.axis):
        i = rigid + k
        mass[i, i], damping[i, i] = damper.free_mass[k], damper.damping[k]
        mass[i, :rigid] = mass[:rigid, i] = damper.free_mass[k] * axis @ motion[:3]
        stiffness[i, i] = damper.stiffness[k]
        # a mass displaced along its axis sinks when its support turns
        sinking = axis[1] * motion[3] - axis[0] * motion[4]
        stiffness[i, :rigid] = stiffness[:rigid, i] = weight[k] * sinking
    return ConstantMatrices(
        name=f"damper {damper.name}",
        source="structural control",
        dofs=_RIGID + names,
        mass=mass,
        damping=damping,
        stiffness=stiffness,
        force=np.zeros(rigid + free),
        point=np.zeros(rigid + free),
    )


def _attachment_motion(damper: Damper, structure: TurbineStructure) -> np.ndarray:
    """Return translation and rotation (6, 10) of a damper support in the rigid motions."""
    if damper.part == "nacelle":
        return tower_top_motion(structure, _RIGID, damper.position)
    motion = np.zeros((6, len(_RIGID)))
    motion[3:, 3:6] = np.eye(3)
    if damper.part == "platform":
        motion[:3, :6] = point_motion(damper.position)
        return motion
    tower = structure.tower
    motion[:3, :6] = point_motion(damper.position + [0.0, 0.0, tower.base_height])
    x = np.array([damper.position[2] / tower.length])
    shape, slope = polynomial(tower.modes, x)[0], polynomial(tower.modes, x, 1)[0] / tower.length
    for k, name in enumerate(TOWER_MODES, start=6):
        fore_aft = name.startswith("tower_fa")
        motion[0 if fore_aft else 1, k] = shape[k - 6]
        motion[4 if fore_aft else 3, k] = slope[k - 6] * (1 if fore_aft else -1)
    return motion
