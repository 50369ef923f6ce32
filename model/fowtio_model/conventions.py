"""Frames, signs, degrees of freedom and rigid-body transforms. No other module defines them.

SI units, radians and rad/s. Harmonic quantities are Re{X e^{+i omega t}}. The origin is
OpenFAST's, at still water; x points downwind, z up. The degrees of freedom are surge, sway, heave,
roll, pitch and yaw, then structural modes. A heading is the direction of propagation, 0 towards +x,
counter-clockwise seen from above. At phase 0 a wave crest is at the origin.

Theory: docs/reference/channels.md#conventions
"""

from __future__ import annotations

from copy import copy
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.reuse import shared_results

PLATFORM_DOFS = ("surge", "sway", "heave", "roll", "pitch", "yaw")
TOWER_FORE_AFT = "tower_fa1"
DOF_UNITS = (
    dict.fromkeys(PLATFORM_DOFS[:3], "m")
    | dict.fromkeys(PLATFORM_DOFS[3:], "rad")
    | {TOWER_FORE_AFT: "m", "rotor_speed": "rad/s", "blade_pitch": "rad", "rotor_thrust": "N"}
    | {"generator_torque": "N m", "generator_power": "W"}
    | dict.fromkeys(("generator_azimuth", "drivetrain", "nacelle_yaw", "teeter"), "rad")
)
MIRROR_XZ = np.diag([1.0, -1, 1, -1, 1, -1])
"""Reflection of platform motions and forces in the vertical plane through the x axis."""
HOURS_PER_YEAR = 365.25 * 24
STANDARD_GRAVITY = 9.80665  # m/s²


def dof_unit(dof: str) -> str:
    """Return the SI unit of a degree of freedom of any body; modal amplitudes are in m."""
    return DOF_UNITS.get(dof.rpartition(".")[2], "m")


def frozen(array: ArrayLike, dtype: type = float) -> np.ndarray:
    """Return a read-only copy of an array."""
    out: np.ndarray = np.array(array, dtype=dtype)
    out.setflags(write=False)
    return out


def in_single_precision[T](instance: T) -> T:
    """Return a copy of a dataclass whose real arrays do not raise the precision of long series."""
    single = copy(instance)
    for name, value in vars(instance).items():
        if isinstance(value, np.ndarray) and value.dtype == float:
            object.__setattr__(single, name, frozen(value, dtype=np.float32))
    return single


def freeze(instance: object, **shapes: tuple[int | str | None, ...]) -> None:
    """Make array fields of a frozen dataclass read-only and check their shapes.

    Parameters
    ----------
    instance : dataclass instance
        Fields that are None stay None.
    **shapes : tuple
        Lengths of the axes by field name. A string stands for one length wherever it occurs, None
        for any length.

    Raises
    ------
    ValueError
        If a shape differs.
    """
    sizes: dict[str, int] = {}
    for name, shape in shapes.items():
        value = getattr(instance, name)
        if value is None:
            continue
        array = np.asarray(value)
        array = frozen(array, dtype=complex if np.iscomplexobj(array) else float)
        if array.ndim != len(shape):
            raise ValueError(f"{name} needs {len(shape)} axes, has {array.ndim}")
        for length, expected in zip(array.shape, shape, strict=True):
            if isinstance(expected, str):
                expected = sizes.setdefault(expected, length)
            if expected is not None and expected != length:
                raise ValueError(f"{name} has shape {array.shape}, needs {shape}")
        object.__setattr__(instance, name, array)


def skew(vector: ArrayLike) -> np.ndarray:
    """Return the matrix S(v) with S(v) u = v x u.

    Parameters
    ----------
    vector : (..., 3) array
        The vectors v.

    Returns
    -------
    (..., 3, 3) array
    """
    v = np.asarray(vector)
    out = np.zeros(v.shape + (3,), dtype=np.result_type(v, float))
    out[..., 0, 1], out[..., 0, 2] = -v[..., 2], v[..., 1]
    out[..., 1, 0], out[..., 1, 2] = v[..., 2], -v[..., 0]
    out[..., 2, 0], out[..., 2, 1] = -v[..., 1], v[..., 0]
    return out


def unit_vector(angle: ArrayLike) -> np.ndarray:
    """Return cosine and sine (..., 2) of angles (...) [rad]."""
    return np.stack([np.cos(angle), np.sin(angle)], axis=-1)


def wrapped(angle: Any) -> Any:
    """Return angles (...) [rad] from -π to π."""
    return angle - 2 * np.pi * np.floor(angle / (2 * np.pi) + 0.5)  # a remainder is far slower


def even_angles(count: int) -> np.ndarray:
    """Return the angles (count,) [rad] from zero that divide a revolution into equal parts."""
    return 2 * np.pi * np.arange(count) / count


def about_axis(angle: ArrayLike, axis: int) -> np.ndarray:
    """Return the rotation matrices (..., 3, 3) of angles (...) [rad] about a coordinate axis."""
    angle = np.asarray(angle)
    i, j = (axis + 1) % 3, (axis + 2) % 3
    out = np.zeros((*angle.shape, 3, 3))
    out[..., axis, axis] = 1.0
    out[..., i, i] = out[..., j, j] = np.cos(angle)
    out[..., j, i], out[..., i, j] = np.sin(angle), -np.sin(angle)
    return out


def rotation(vector: ArrayLike) -> np.ndarray:
    """Return the rotation matrix of a rotation vector.

    To second order in the angles it equals OpenFAST's small-angle transformation (the orthogonal
    matrix nearest to 1 + S(v)). The three angles are treated alike.

    Parameters
    ----------
    vector : (..., 3) array
        Roll, pitch and yaw [rad].

    Returns
    -------
    (..., 3, 3) array
    """
    v = np.asarray(vector, dtype=float)
    square = np.einsum("...i,...i->...", v, v)[..., None]
    half_turns = np.sqrt(square) / np.pi
    # Rodrigues's formula cos a I + sin(a) / a S(v) + (1 - cos a) / a² v vᵀ, finite at a = 0
    second = np.sinc(half_turns / 2) ** 2 / 2
    matrix = skew(np.sinc(half_turns) * v)
    matrix += (second * v)[..., :, None] * v[..., None, :]
    np.einsum("...ii->...i", matrix)[...] += 1 - second * square
    return matrix


def rotation_rate(vector: ArrayLike) -> np.ndarray:
    """Return the left Jacobian J of the rotation vector: d(rotation) = S(J d(vector)) rotation.

    J = I + (1 - cos a) / a² S + (a - sin a) / a³ S², with the angle a = |v| and S = `skew`(v).

    Parameters
    ----------
    vector : (..., 3) array
        Roll, pitch and yaw [rad].

    Returns
    -------
    (..., 3, 3) array
    """
    v = np.asarray(vector, dtype=float)
    angle = np.linalg.norm(v, axis=-1)[..., None, None]
    s = skew(v)
    # For tiny angles, (a - sin a) / a³ is replaced by its limit 1/6.
    safe = np.where(angle > 1e-4, angle, 1.0)
    first = np.sinc(angle / np.pi / 2) ** 2 / 2  # (1 - cos a) / a²
    second = np.where(angle > 1e-4, (safe - np.sin(safe)) / safe**3, 1 / 6)
    return np.eye(3) + first * s + second * (s @ s)


def attitude(angles: ArrayLike) -> np.ndarray:
    """Return the axes (..., 3, 3) of the platform at roll, pitch and yaw (..., 3) [rad].

    The platform yaws about its own axis and is then tilted by the rotation vector (roll, pitch, 0).
    The direction of its heel is thus measured in fixed axes, as the hydrostatic stiffness needs it.
    """
    angles = np.asarray(angles, dtype=float)
    return rotation(angles * [1.0, 1.0, 0.0]) @ about_axis(angles[..., 2], 2)


def attitude_rate(angles: ArrayLike) -> np.ndarray:
    """Return the angular velocity (..., 3, 3) per unit rate of the angles of `attitude`."""
    tilt = np.asarray(angles, dtype=float) * [1.0, 1.0, 0.0]
    rate = rotation_rate(tilt)
    rate[..., 2] = rotation(tilt)[..., 2]
    return rate


def lever_stiffness(arms: np.ndarray, forces: np.ndarray) -> np.ndarray:
    """Return the stiffness (6, 6) of constant forces (points, 3) whose arms turn with a body.

    A rotation θ changes the moment of a force F [N] with the arm r [m] by (θ × r) × F, so the
    stiffness is Σ (r · F) I − r Fᵀ.
    """
    outer_products = arms.T @ forces
    stiffness = np.zeros((6, 6))
    stiffness[3:, 3:] = np.trace(outer_products) * np.eye(3) - outer_products
    return stiffness


def attitude_angles(axes: np.ndarray) -> np.ndarray:
    """Return the roll, pitch and yaw (3,) [rad] of which the axes (3, 3) are the `attitude`."""
    normal = np.cross([0.0, 0.0, 1.0], axes[:, 2])
    heel = np.arctan2(np.linalg.norm(normal), axes[2, 2])
    tilt = normal / np.sinc(heel / np.pi)
    upright = rotation(tilt).T @ axes
    return np.array([*tilt[:2], np.arctan2(upright[1, 0], upright[0, 0])])


def euler_angles(angles: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return OpenFAST's roll, pitch and yaw (3,) at an `attitude` (3,), and their Jacobian (3, 3).

    These angles define the rotation Rz(yaw) Ry(pitch) Rx(roll).
    """
    axes = attitude(angles)
    roll = np.arctan2(axes[2, 1], axes[2, 2])
    pitch = -np.arcsin(axes[2, 0])
    # Of all equivalent yaw angles, this is the one nearest to the given yaw.
    yaw = angles[2] + np.angle((axes[0, 0] + 1j * axes[1, 0]) * np.exp(-1j * angles[2]))

    # The rates of both sets of angles give the same angular velocity.
    euler_axes = np.column_stack([axes[:, 0], [-np.sin(yaw), np.cos(yaw), 0.0], [0.0, 0.0, 1.0]])
    return np.array([roll, pitch, yaw]), np.linalg.solve(euler_axes, attitude_rate(angles))


def turn_about_z(angle: float) -> np.ndarray:
    """Return the matrix (6, 6) that turns forces and moments about the z axis by an angle [rad]."""
    return np.kron(np.eye(2), about_axis(angle, 2))


def point_motion(position: ArrayLike) -> np.ndarray:
    """Return the translation of body-fixed points per unit of each platform motion.

    Parameters
    ----------
    position : (..., 3) array
        Points [m] from the origin.

    Returns
    -------
    (..., 3, 6) array
    """
    r = np.asarray(position, dtype=float)
    eye = np.broadcast_to(np.eye(3), r.shape[:-1] + (3, 3))
    return np.concatenate([eye, -skew(r)], axis=-1)


def rigid_mass(mass: float, centre: ArrayLike, inertia: ArrayLike | None = None) -> np.ndarray:
    """Return the mass matrix (6, 6) of a rigid body about the origin.

    Parameters
    ----------
    mass : float
        Mass of the body [kg].
    centre : (3,) array
        Centre of mass [m].
    inertia : (3, 3) array, optional
        Inertia about the centre of mass [kg m²]. None is a point mass.

    Returns
    -------
    (6, 6) array
    """
    centre_motion = point_motion(centre)
    out = mass * centre_motion.T @ centre_motion
    if inertia is not None:
        out[3:, 3:] += np.asarray(inertia, dtype=float)
    return out


def tilt_stiffness(stiffness: np.ndarray) -> np.ndarray:
    """Return the stiffness (2, 2) in roll and pitch of a floater (6, 6) that is free to heave.

    The floater then tilts about the centre of its waterplane.
    """
    tilt, heave = stiffness[3:5, 3:5], stiffness[2, 2]
    if heave <= 0:
        return tilt
    return tilt - np.outer(stiffness[2, 3:5], stiffness[2, 3:5]) / heave


def weight_stiffness(mass: float, centre: ArrayLike, gravity: float) -> np.ndarray:
    """Return the stiffness of a weight about the moving origin.

    A small rotation moves the centre of mass (x, y, z), which changes the moment of the weight.
    The terms are -m g z in roll and pitch, and m g x and m g y from yaw to roll and pitch.

    Parameters
    ----------
    mass : float
        Mass m of the body [kg].
    centre : (3,) array
        Centre of mass [m].
    gravity : float
        Acceleration of gravity g [m/s²].

    Returns
    -------
    (6, 6) array
    """
    x, y, z = np.asarray(centre, dtype=float) * mass * gravity
    out = np.zeros((6, 6))
    roll, pitch, yaw = 3, 4, 5
    out[roll, roll] = out[pitch, pitch] = -z
    out[roll, yaw] = x
    out[pitch, yaw] = y
    return out


def move_matrix(matrix: ArrayLike, offset: ArrayLike) -> np.ndarray:
    """Return mass, damping or stiffness matrices about another reference point, Tᵀ A T.

    T gives the motion of the old reference point per unit motion of the new one.

    Parameters
    ----------
    matrix : (..., 6, 6) array
        Matrices about the old reference point.
    offset : (3,) array
        New reference point from the old one [m].

    Returns
    -------
    (..., 6, 6) array
    """
    old_from_new = np.eye(6)
    old_from_new[:3, 3:] = skew(np.asarray(offset, dtype=float))
    return old_from_new.T @ np.asarray(matrix) @ old_from_new


def move_force(force: ArrayLike, offset: ArrayLike) -> np.ndarray:
    """Return forces and moments about another reference point.

    Parameters
    ----------
    force : (..., 6) array
        Forces and moments about the old reference point [N, N m].
    offset : (3,) array
        New reference point from the old one [m].

    Returns
    -------
    (..., 6) array
    """
    f = np.array(force)
    f[..., 3:] = f[..., 3:] - np.cross(np.asarray(offset, dtype=float), f[..., :3])
    return f


@shared_results(128)
def platform_indices(dofs: tuple[str, ...]) -> tuple[np.ndarray, np.ndarray]:
    """Return the indices of the free platform motions in `dofs`, and in `PLATFORM_DOFS`."""
    free = np.flatnonzero(np.isin(PLATFORM_DOFS, dofs))
    return np.array([dofs.index(PLATFORM_DOFS[k]) for k in free], dtype=int), free
