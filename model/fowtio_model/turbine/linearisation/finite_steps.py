"""The stiffness that OpenFAST's way of linearising adds to that of the floating turbine.

OpenFAST takes central differences of each module, with finite steps, at whatever state it is in.
A floater that is then out of balance, or on taut lines, seems to have springs that do not exist.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

import numpy as np

from fowtio_model.conventions import about_axis, point_motion, rotation, skew
from fowtio_model.dynamics.dofs import Dofs, platform_matrix, platform_rotation
from fowtio_model.mooring.system import MooringSystem, mooring_forces
from fowtio_model.turbine.linearisation.turbine import euler_axes

ROTATION_STEP = np.radians(2.0)  # of ElastoDyn's angles [rad] and HydroDyn's rates [rad/s]
MAP_STEP = np.radians(0.2)  # of a fairlead, relative to the water depth
_SMALL_STEP = 1e-3  # m, which gives the tangent
_HEAVE, _ROTATIONS = 2, slice(3, 6)


def weight_slopes(dofs: Dofs, mass: np.ndarray, gravity: float) -> np.ndarray:
    """Return the stiffness (dofs, dofs) of a structure's weight in the rotations of its platform.

    The weight is -g M e, with the unit heave e. A rotation θ changes the mass matrix by S M - M S,
    where S applies the cross product with θ to the platform's motions.
    """
    stiffness = np.zeros_like(mass)
    for column, axis in enumerate(np.eye(3), start=3):
        cross = platform_matrix(dofs, np.kron(np.eye(2), skew(axis)))
        stiffness[:, column] = gravity * (cross @ mass - mass @ cross)[:, _HEAVE]
    return stiffness


def elastodyn_stiffness_error(
    dofs: Dofs,
    mass: np.ndarray,
    acceleration: np.ndarray,
    angles: np.ndarray,
    free: np.ndarray,
    gravity: float,
    *,
    has_euler_angles: bool,
) -> np.ndarray:
    """Return the false stiffness (dofs, dofs) in ElastoDyn's derivatives by the platform's angles.

    ElastoDyn turns the structure by ±2°, holds the loads f of the other modules, and solves
    M (a + g e) = f for the acceleration a. The result has the slope of the weight, but also that of
    the inertia force M a and the error of the step. These two are returned.

    Parameters
    ----------
    dofs : tuple of str
        They begin with the six platform motions, in fixed axes.
    mass : (dofs, dofs) array
        M of platform and turbine at the operating point, without added mass.
    acceleration, angles : (dofs,), (3,) array
        At the operating point [m/s², rad/s²; rad].
    free : (dofs,) array of bool
        The degrees of freedom that were linearised.
    gravity : float
        g [m/s²].
    has_euler_angles : bool
        Whether the states are Euler angles, whose axes turn with the platform.
    """
    fall = gravity * np.eye(len(dofs))[_HEAVE]
    held_load = mass @ (acceleration + fall)
    axes_at = _euler_rotation if has_euler_angles else rotation

    def accelerations(turned: np.ndarray) -> np.ndarray:
        turn = platform_rotation(dofs, axes_at(turned) @ axes_at(angles).T)
        turned_mass = turn @ mass @ turn.T
        load = held_load - turned_mass @ fall
        return np.linalg.solve(turned_mass[np.ix_(free, free)], load[free])

    slopes = np.zeros((len(dofs), 3))
    slopes[free] = _central_differences(accelerations, angles)
    stiffness = -weight_slopes(dofs, mass, gravity)
    per_angle = euler_axes(angles) if has_euler_angles else np.eye(3)
    stiffness[:, _ROTATIONS] -= mass @ slopes @ np.linalg.inv(per_angle)
    return stiffness


def euler_stiffness_error(
    mass: np.ndarray, acceleration: np.ndarray, angles: np.ndarray
) -> np.ndarray:
    """Return the false stiffness (dofs, dofs) of states that are Euler angles, which accelerate.

    The angular acceleration is E q'', with the `euler_axes` E and the angles q. A linearisation
    has the change of q'' alone, although E changes too. `mass` (dofs, dofs) is the whole system's,
    and `acceleration` (dofs,) and `angles` (3,) are those of the operating point.
    """
    to_angles = np.linalg.inv(euler_axes(angles))
    of_angles = to_angles @ acceleration[_ROTATIONS]
    slopes = _central_differences(lambda turned: euler_axes(turned) @ of_angles, angles)
    stiffness = np.zeros_like(mass)
    stiffness[:, _ROTATIONS] = mass[:, _ROTATIONS] @ slopes @ to_angles
    return stiffness


def _central_differences(
    function: Callable[[np.ndarray], np.ndarray], angles: np.ndarray
) -> np.ndarray:
    """Return the slopes (values, 3) of a function of three angles, with ElastoDyn's step."""
    changes = [
        function(angles + step) - function(angles - step) for step in ROTATION_STEP * np.eye(3)
    ]
    return np.transpose(changes) / (2 * ROTATION_STEP)


def _euler_rotation(angles: np.ndarray) -> np.ndarray:
    """Return the axes (3, 3) of a platform that has turned by yaw, pitch and roll in this order."""
    roll, pitch, yaw = angles
    return about_axis(yaw, 2) @ about_axis(pitch, 1) @ about_axis(roll, 0)


def map_stiffness_error(mooring: MooringSystem, offset: np.ndarray) -> np.ndarray:
    """Return the false stiffness (6, 6) in the derivatives of MAP++ at a platform offset (6,).

    MAP++ moves each fairlead alone, by 0.35 % of the water depth. That can slacken a tendon or the
    leg of a bridle, so the secant is softer than the tangent.
    """
    fairleads = np.flatnonzero(np.array(mooring.point_kind) == "vessel")
    # Each step moves one fairlead along one axis, and has the shape (points, 3).
    shape = mooring.position.shape
    unit_steps = np.eye(mooring.position.size).reshape(-1, 3, *shape)[fairleads].reshape(-1, *shape)
    directions = unit_steps.sum(axis=1)
    per_motion = point_motion(mooring.position[fairleads]).reshape(-1, 6)
    at_rest = mooring_forces(mooring, offset).force

    def load_changes(step: float) -> np.ndarray:
        """Return the change (steps, 6) of the load, whose levers stay as they are."""
        moved = replace(mooring, position=mooring.position + step * unit_steps)
        change = mooring_forces(moved, offset).force - at_rest
        change[:, _ROTATIONS] -= np.cross(step * directions, change[:, :3])
        return change

    def secant(step: float) -> np.ndarray:
        return (load_changes(-step) - load_changes(step)).T / (2 * step) @ per_motion

    return secant(MAP_STEP * mooring.depth) - secant(_SMALL_STEP)
