"""The loads of one potential-flow body, shared among the wet joints of an elastic hull.

OpenFAST applies such a body at one node. Small bodies at the joints let it load the frame as the
strips of `fowtio_model.hull.strips` do. Together they have the loads of the rigid hull.

Theory: docs/theory/floater.md#elastic-hull
"""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

import numpy as np
from scipy.linalg import eigh

from fowtio_model.conventions import move_force, move_matrix, point_motion, weight_stiffness
from fowtio_model.hull.elastic import HullModes
from fowtio_model.hull.frame import rigid_motion
from fowtio_model.hydro.coefficients import HydroCoefficients, infinite_added_mass, tabulated
from fowtio_model.hydro.morison import wave_force_on

_TRACE = 1e-4  # of the masses; it gives every motion some added mass, which can then be scaled


class JointBody(NamedTuple):
    """Coefficients, and a constant load (6,) and stiffness (6, 6), all about a `position` (3,)."""

    position: np.ndarray
    hydro: HydroCoefficients
    load: np.ndarray
    stiffness: np.ndarray


def joint_bodies(modes: HullModes, most: int) -> list[JointBody]:
    """Return what remains of the hull's body at the origin, followed by a body at each wet joint.

    The first keeps the radiation memory and the hydrostatic coefficients. Its `load` and
    `stiffness` cancel those of the others, of which there are at `most` so many.
    """
    hydro, strips = tabulated(modes.hydro), modes.in_waves
    assert strips is not None
    weights = np.trace(strips.added_mass, axis1=1, axis2=2)
    joints = _representative(modes.hull.frame.joints, strips.position, weights, most)

    # All of these refer to the origin, and have the joints as their first axis.
    motion = rigid_motion(modes.points)
    mass = _summed(joints, modes.points, motion.mT @ modes.mass @ motion)
    motion = point_motion(strips.position)
    of_strips = _summed(joints, strips.position, motion.mT @ strips.added_mass @ motion)
    total_added_mass = infinite_added_mass(hydro)
    added_mass = _scaled_to(of_strips + _TRACE * mass, total_added_mass)
    excitation = _excitation(modes, hydro, joints, mass)
    load, stiffness = _hydrostatics(modes, joints)

    none = np.zeros_like(hydro.added_mass)
    bodies = []
    for k, joint in enumerate(joints):
        own = move_matrix(added_mass[k], joint)
        coefficients = replace(
            hydro,
            added_mass=none + own,
            added_mass_zero=own,
            added_mass_infinite=own,
            radiation_damping=none,
            excitation=move_force(excitation[k], joint),
            hydrostatic_stiffness=np.zeros((6, 6)),
        )
        about_joint = move_force(load[k], joint), move_matrix(stiffness[k], joint)
        bodies.append(JointBody(joint, coefficients, *about_joint))

    remainder = replace(
        hydro,
        added_mass=hydro.added_mass - total_added_mass,
        added_mass_zero=hydro.added_mass[0] - total_added_mass,
        added_mass_infinite=np.zeros((6, 6)),
        excitation=0 * excitation[0],
    )
    # A lift that moves with its joint has the stiffness of a negative weight.
    of_lifts = sum(weight_stiffness(-load[k, 2], joint, 1.0) for k, joint in enumerate(joints))
    cancelled = -load.sum(axis=0), -stiffness.sum(axis=0) - of_lifts
    return [JointBody(np.zeros(3), remainder, *cancelled), *bodies]


def _representative(
    joints: np.ndarray, points: np.ndarray, weights: np.ndarray, most: int
) -> np.ndarray:
    """Return a few joints that lie near weighted points, by dropping the least useful in turn."""
    joints = joints[np.unique(_nearest(joints, points))]
    while len(joints) > most:
        squares = np.sort(np.square(points[:, None] - joints).sum(axis=2), axis=1)
        loss = _summed(joints, points, weights * (squares[:, 1] - squares[:, 0]))
        joints = np.delete(joints, loss.argmin(), axis=0)
    return joints


def _nearest(joints: np.ndarray, points: np.ndarray) -> np.ndarray:
    """Return the index of the joint that is nearest to each point (points, 3)."""
    return np.linalg.norm(points[:, None] - joints, axis=2).argmin(axis=1)


def _summed(joints: np.ndarray, points: np.ndarray, values: np.ndarray) -> np.ndarray:
    """Return the sums (joints, ...) of the values (points, ...) that are nearest to each joint."""
    sums = np.zeros((len(joints), *values.shape[1:]))
    np.add.at(sums, _nearest(joints, points), values)
    return sums


def _scaled_to(parts: np.ndarray, total: np.ndarray) -> np.ndarray:
    """Return the matrices T A Tᵀ of parts A (n, 6, 6), so that their sum S becomes a `total`.

    T = (total S⁻¹)^1/2 keeps each part positive. A difference at one node could be a negative mass.
    """
    whole = parts.sum(axis=0)
    ratios, shapes = eigh((total + total.T) / 2, whole)
    scale = whole @ shapes * np.sqrt(ratios.clip(0.0)) @ shapes.T
    return scale @ parts @ scale.T


def _excitation(
    modes: HullModes, hydro: HydroCoefficients, joints: np.ndarray, mass: np.ndarray
) -> np.ndarray:
    """Return the wave loads (joints, headings, frequencies, 6) of the strips near each joint.

    What they lack of the coefficients is distributed as the `mass` (joints, 6, 6) is.
    """
    strips = modes.in_waves
    assert strips is not None
    assert hydro.heading is not None
    is_near = _nearest(joints, strips.position)[:, None] == np.arange(len(joints))
    motion = np.einsum("sai,sj->saji", point_motion(strips.position), is_near)
    water = {"density": hydro.density, "gravity": hydro.gravity, "depth": hydro.depth}
    by_column = motion.reshape(len(motion), 3, -1)
    forces = wave_force_on(strips, hydro.omega, hydro.heading, by_column, **water)
    forces = np.moveaxis(forces.reshape(*forces.shape[:2], -1, 6), 2, 0)
    shares = mass @ np.linalg.inv(mass.sum(axis=0))
    return forces + np.einsum("jik,hnk->jhni", shares, hydro.excitation - forces.sum(axis=0))


def _hydrostatics(modes: HullModes, joints: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return load (joints, 6) and stiffness (joints, 6, 6) of the vertical pressure forces."""
    strips, hydro = modes.in_still_water, modes.hydro
    assert strips is not None
    per_head = hydro.density * hydro.gravity * strips.pressure_area[:, 2]
    lift = hydro.gravity * strips.inertia[:, 2, 2] - per_head * strips.position[:, 2]
    rise = point_motion(strips.position)[:, 2]
    stiffness = per_head[:, None, None] * rise[:, :, None] * rise[:, None]
    return (
        _summed(joints, strips.position, lift[:, None] * rise),
        _summed(joints, strips.position, stiffness),
    )
