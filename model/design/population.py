"""Equations of motion of many moored hulls under one turbine."""

from __future__ import annotations

import numpy as np

from model.conventions import PLATFORM_DOFS
from model.design.floating import hydrostatic_stiffness
from model.design.moored import MooredHull
from model.structure.turbine import TurbineMatrices
from model.system.assemble import MeanPosition

balance = moorings_in_motion = MotionMatrices = None  # removed


def platform_mass(population: MooredHull) -> np.ndarray:
    """Return the mass matrices (N, 6, 6) of N platforms about the origin."""
    floating = population.floating
    out = np.zeros((len(population), 6, 6))
    height, mass = floating.centre_of_mass, floating.mass
    translations, rotations = np.arange(3), np.arange(3, 6)
    out[:, translations, translations] = mass[:, None]
    out[:, rotations, rotations] = floating.inertia
    out[:, [3, 4], [3, 4]] += (mass * height**2)[:, None]
    out[:, 0, 4] = out[:, 4, 0] = mass * height
    out[:, 1, 3] = out[:, 3, 1] = -mass * height
    return out


def mean_positions(
    population: MooredHull,
    turbine: TurbineMatrices,
    *,
    density: float = 1025.0,
    gravity: float = 9.80665,
) -> MeanPosition:
    """Return the mean positions of N designs under a turbine at its operating point."""
    floating, count, q = population.floating, len(population), len(turbine.dofs)
    stiffness = np.broadcast_to(turbine.stiffness, (count, q, q)).copy()
    stiffness[:, :6, :6] += hydrostatic_stiffness(floating, density=density, gravity=gravity)
    moment = floating.mass * gravity * floating.centre_of_mass
    stiffness[:, [3, 4], [3, 4]] -= moment[:, None]
    force = np.broadcast_to(turbine.force + turbine.stiffness @ turbine.point, (count, q)).copy()
    force[:, 2] += (density * floating.volume - floating.mass) * gravity
    return balance(turbine.dofs, force, stiffness, population.mooring)


def population_matrices(
    population: MooredHull, turbine: TurbineMatrices, mean: MeanPosition
) -> MotionMatrices:
    """Return the constant matrices of N designs about their mean positions.

    Parameters
    ----------
    mean : MeanPosition
        Of the designs under the turbine.

    Raises
    ------
    ValueError
        When the first six degrees of freedom of the turbine are not the platform motions.
    """
    if turbine.dofs[:6] != PLATFORM_DOFS:
        raise ValueError(
            f"the turbine's degrees of freedom are {turbine.dofs}; the first six must be the "
            "platform's"
        )
    mass = np.repeat(turbine.mass[None], len(population), axis=0)
    mass[:, :6, :6] += platform_mass(population)
    return MotionMatrices(
        dofs=turbine.dofs,
        mass=mass,
        damping=turbine.damping[None],
        stiffness=mean.stiffness,
        wind_inputs=turbine.wind_inputs,
        quadratic_damping=np.zeros((6, 6)),
        moorings=moorings_in_motion(population.mooring, mean, turbine.dofs),
    )
