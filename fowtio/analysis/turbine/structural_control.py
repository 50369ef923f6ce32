"""Tuned mass dampers of a deck as degrees of freedom of their own."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.deck.servodyn import StructuralControl
from model.conventions import PLATFORM_DOFS, point_motion
from model.structure.contributions import Contribution
from model.structure.tower import TOWER_MODES, polynomial
from model.structure.turbine import TurbineStructure, tower_top_motion

_RIGID = PLATFORM_DOFS + TOWER_MODES


def damper_contributions(
    controls: Sequence[StructuralControl], structure: TurbineStructure
) -> list[Contribution]:
    """Return what the free masses of structural control add to a model that has them fixed.

    The degree of freedom is the displacement of the mass along its axis, from its place of rest.

    Parameters
    ----------
    structure : TurbineStructure
        With the masses fixed to their parts.

    Returns
    -------
    list of Contribution
        In platform motions, tower modes and `damper1_x`, `damper1_y`, ... of each control.
    """
    return [
        _contribution(control, number, structure)
        for number, control in enumerate(controls, start=1)
        if len(control.axis) and control.part != "blade"
    ]


def _contribution(
    control: StructuralControl, number: int, structure: TurbineStructure
) -> Contribution:
    motion, gravity = _attachment_motion(control, structure), structure.gravity
    rigid, free = len(_RIGID), len(control.axis)
    names = tuple(f"damper{number}_{'xyz'[int(np.argmax(axis))]}" for axis in control.axis)
    mass, damping, stiffness = np.zeros((3, rigid + free, rigid + free))
    weight = control.free_mass * gravity
    for k, axis in enumerate(control.axis):
        i = rigid + k
        mass[i, i], damping[i, i] = control.free_mass[k], control.damping[k]
        mass[i, :rigid] = mass[:rigid, i] = control.free_mass[k] * axis @ motion[:3]
        stiffness[i, i] = control.stiffness[k]
        # a mass displaced along its axis sinks when its support turns
        sinking = axis[1] * motion[3] - axis[0] * motion[4]
        stiffness[i, :rigid] = stiffness[:rigid, i] = weight[k] * sinking
    return Contribution(
        name=f"damper {control.name}",
        source=control.path.name,
        dofs=_RIGID + names,
        mass=mass,
        damping=damping,
        stiffness=stiffness,
        force=np.zeros(rigid + free),
        point=np.zeros(rigid + free),
    )


def _attachment_motion(control: StructuralControl, structure: TurbineStructure) -> np.ndarray:
    """Return translation and rotation (6, 10) of the place of a damper in the rigid motions."""
    if control.part == "nacelle":
        return tower_top_motion(structure, _RIGID, control.position)
    motion = np.zeros((6, len(_RIGID)))
    motion[3:, 3:6] = np.eye(3)
    if control.part == "platform":
        motion[:3, :6] = point_motion(control.position)
        return motion
    tower = structure.tower
    motion[:3, :6] = point_motion(control.position + [0.0, 0.0, tower.base_height])
    x = np.array([control.position[2] / tower.length])
    shape, slope = polynomial(tower.modes, x)[0], polynomial(tower.modes, x, 1)[0] / tower.length
    for k, name in enumerate(TOWER_MODES, start=6):
        fore_aft = name.startswith("tower_fa")
        motion[0 if fore_aft else 1, k] = shape[k - 6]
        motion[4 if fore_aft else 3, k] = slope[k - 6] * (1 if fore_aft else -1)
    return motion
