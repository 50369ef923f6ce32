"""A turbine in calm air, moved from the state of its linearisation to its equilibrium.

The mass matrix of a linearisation has the heel and the bent tower of that instant. The lever of the
heavy head is a few decimetres, so either changes the torsion of the tower by tens of per cent.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS, rotation
from fowtio_model.dynamics.dofs import platform_rotation
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.turbine.linearisation.separation import rigid_body_stiffness
from fowtio_model.turbine.structure.tower import TOWER_MODES
from fowtio_model.turbine.structure.turbine import TurbineMatrices

_HEAVE, _ROTATIONS = 2, slice(3, 6)


def in_equilibrium(
    turbine: TurbineMatrices,
    support: ConstantMatrices,
    moves: np.ndarray,
    mass_at: Callable[[np.ndarray], np.ndarray],
    gravity: float,
) -> TurbineMatrices:
    """Return a turbine without wind loads, linearised about its equilibrium on a support.

    Parameters
    ----------
    turbine : TurbineMatrices
        Its degrees of freedom begin with the r platform motions and tower modes.
    support : ConstantMatrices
        The stiffness below the tower, and its load at the point of the `turbine`.
    moves : (dofs,) array of bool
        The degrees of freedom that seek their equilibrium.
    mass_at : callable
        Returns the mass matrix (r, r) of a model of the turbine at a displacement (r,).
    gravity : float
        Gravitational acceleration [m/s²].
    """
    count = len(PLATFORM_DOFS) + sum(dof in TOWER_MODES for dof in turbine.dofs)
    rigid = slice(count)
    support = widen(support, turbine.dofs)
    step = np.zeros(len(turbine.dofs))
    step[moves] = _newton_step(
        (turbine.stiffness + support.stiffness)[np.ix_(moves, moves)],
        (turbine.force + support.force)[moves],
        np.diag(turbine.mass)[moves],
    )
    point = turbine.point + step

    # The matrices turn with the platform, and the model gives the effect of the bending.
    turned = rotation(point[_ROTATIONS]) @ rotation(turbine.point[_ROTATIONS]).T
    turn = platform_rotation(turbine.dofs, turned)
    mass = turn @ turbine.mass @ turn.T
    before = turn[rigid, rigid] @ mass_at(turbine.point[rigid]) @ turn[rigid, rigid].T
    mass[rigid, rigid] += mass_at(point[rigid]) - before
    force = turbine.force - turbine.stiffness @ step
    force[:6] = -gravity * mass[:6, _HEAVE]
    moved = replace(
        turbine, mass=mass, damping=turn @ turbine.damping @ turn.T, force=force, point=point
    )
    stiffness = np.array(turbine.stiffness)
    stiffness[:, :6] = rigid_body_stiffness(moved, gravity)
    return replace(moved, stiffness=stiffness)


def _newton_step(stiffness: np.ndarray, force: np.ndarray, mass: np.ndarray) -> np.ndarray:
    """Return the displacement that balances a force; motions that nothing restores stay."""
    scale = mass**-0.5  # makes translations and rotations comparable
    step, *_ = np.linalg.lstsq(scale[:, None] * stiffness * scale, scale * force, rcond=1e-8)
    return scale * step
