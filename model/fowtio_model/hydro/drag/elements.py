"""Quadratic drag of slender members and heave plates, linearised for a Gaussian relative velocity.

Each element resists one projection of the relative velocity u of water and body: F = K |P u| P u,
with P = 1 - a a' across the axis a of a member and P = a a' along it at an end plate.

Source: Borgman (1967); Atalik and Utku (1976).

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import partial

import numpy as np
from scipy.special import erf, erfc

from fowtio_model.conventions import freeze, frozen, lever_stiffness, point_motion
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import PLATFORM, Body

# quadrature over the direction of the velocity
_ANGLES = (np.arange(12) + 0.5) * np.pi / 12
_SQUARES = np.stack([np.cos(_ANGLES) ** 2, np.sin(_ANGLES) ** 2])
_NODES, _WEIGHTS = np.polynomial.legendre.leggauss(24)  # over half a turn, with a mean flow
# times the mean of |cos|^3 over the angles: sqrt(8/pi)
_CUBE_MEAN = 3 * np.sqrt(np.pi / 2)


@dataclass(frozen=True, eq=False, kw_only=True)
class DragMembers:
    """Drag elements of a body.

    Attributes
    ----------
    position : (elements, 3) array
        Centre of each element [m].
    axis : (elements, 3) array
        Unit vector along a strip, or normal to an end plate.
    factor : (elements,) array
        K [kg/m]: 1/2 rho Cd D L of a strip, 1/4 rho AxCd A of an end plate in HydroDyn.
    axial : (elements,) array
        1 for end plates, 0 for strips.
    across : (elements, 3) array, optional
        First of the two directions that a rectangular strip resists; zero for other elements.
    weights : (elements, 2) array, optional
        Factors on K for the force along each of these directions; 1 by default.
    cutoff : (elements,) array, optional
        Cut-off frequency of a high-pass filter on the relative velocity [rad/s]; zero for none.
    one_sided : (elements,) array, optional
        1 for plates with the drag 2 K |u| max(u, 0) = K |u| u + K u² along their axis.
    """

    position: np.ndarray
    axis: np.ndarray
    factor: np.ndarray
    axial: np.ndarray
    across: np.ndarray = field(default_factory=partial(np.array, 0.0))
    weights: np.ndarray = field(default_factory=partial(np.array, 1.0))
    cutoff: np.ndarray = field(default_factory=partial(np.array, 0.0))
    one_sided: np.ndarray = field(default_factory=partial(np.array, 0.0))

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        freeze(self, position=("s", 3), axis=("s", 3), factor=("s",), axial=("s",))
        for name, axes in {"across": [3], "weights": [2], "cutoff": [], "one_sided": []}.items():
            object.__setattr__(self, name, frozen(np.full((len(self), *axes), getattr(self, name))))

    def __len__(self) -> int:
        return len(self.factor)

    @property
    def factors(self) -> np.ndarray:
        """K (elements, 2) along the two resisted directions [kg/m]."""
        return self.factor[:, None] * self.weights

    def take(self, index: np.ndarray) -> DragMembers:
        """Return the elements with some indices, or those of a mask."""
        return DragMembers(**{key: value[index] for key, value in vars(self).items()})

    def in_oscillation(self, omega: float) -> DragMembers:
        """Return unfiltered elements that dissipate the same power at one frequency [rad/s]."""
        gain = np.abs(high_pass(omega, self.cutoff))
        return replace(self, factor=self.factor * gain**3, cutoff=0 * self.cutoff)


def high_pass(omega: np.ndarray | float, cutoff: np.ndarray | float) -> np.ndarray:
    """Return the transfer function iω / (iω + cutoff) at frequencies [rad/s]."""
    return 1 / (1 - 1j * cutoff / np.maximum(omega, 1e-30))


def joined_drag(parts: Sequence[DragMembers]) -> DragMembers:
    """Return several sets of elements as one."""
    arrays = [vars(part) for part in (no_drag(), *parts)]
    return DragMembers(**{key: np.concatenate([a[key] for a in arrays]) for key in arrays[0]})


def no_drag() -> DragMembers:
    """Return a body without drag elements."""
    return DragMembers(
        position=np.zeros((0, 3)), axis=np.zeros((0, 3)), factor=np.zeros(0), axial=np.zeros(0)
    )


def resisted_directions(members: DragMembers) -> np.ndarray:
    """Return the two unit vectors (elements, 2, 3) along which each element has drag.

    A strip has two perpendicular ones across its axis. An end plate has its normal, and zero.
    """
    axis = members.axis
    # A round strip resists any two directions across its axis; a rectangular one names the first.
    not_parallel = np.where(np.abs(axis[:, 2:]) < 0.9, [[0.0, 0.0, 1.0]], [[1.0, 0.0, 0.0]])
    is_rectangular = members.across.any(1, keepdims=True)
    first = np.where(is_rectangular, members.across, np.cross(axis, not_parallel))
    first /= np.maximum(np.linalg.norm(first, axis=1, keepdims=True), 1e-300)
    second = np.cross(axis, first)

    is_plate = members.axial[:, None] > 0
    return np.stack([np.where(is_plate, axis, first), np.where(is_plate, 0.0, second)], axis=1)


def element_motion(members: DragMembers, directions: np.ndarray) -> np.ndarray:
    """Return the motion of the elements along their resisted directions.

    Parameters
    ----------
    members : DragMembers
        The strips and end plates of a rigid platform.
    directions : (elements, 2, 3) array
        Unit vectors from `resisted_directions`.

    Returns
    -------
    (elements, 2, 6) array
        Per unit of platform motion.
    """
    return directions @ point_motion(members.position)


def borgman_coefficients(covariance: np.ndarray) -> np.ndarray:
    """Return the matrix b for which b u is the least-squares fit of |u| u, for a Gaussian u.

    In one dimension b = √(8/π) σ. In two, b = E[|u| u uᵀ] C⁻¹ has the principal axes of the
    covariance C. With the principal variances σ₁² and σ₂², its first principal value is

        b₁ = 3 √(π/2) · mean over θ of cos²θ √(σ₁² cos²θ + σ₂² sin²θ),

    and b₂ has sin²θ in front of the root.

    Source: Borgman (1967), for one dimension.

    Parameters
    ----------
    covariance : (..., 2, 2) array
        Covariance C of the velocity u, whose mean is zero [m²/s²].

    Returns
    -------
    (..., 2, 2) array
        The matrix b [m/s].
    """
    # The eigenvalues of C in closed form, from the centre and the radius of Mohr's circle.
    c11, c22, c12 = covariance[..., 0, 0], covariance[..., 1, 1], covariance[..., 0, 1]
    centre = (c11 + c22) / 2
    half_difference = (c11 - c22) / 2
    radius = np.hypot(half_difference, c12)
    minor_variance = np.maximum(centre - radius, 0.0)[..., None]
    major_variance = np.maximum(centre + radius, 0.0)[..., None]

    cos_squared, sin_squared = _SQUARES
    speed = np.sqrt(minor_variance * cos_squared + major_variance * sin_squared)
    b_minor = _CUBE_MEAN / len(_ANGLES) * (speed @ cos_squared)
    b_major = _CUBE_MEAN / len(_ANGLES) * (speed @ sin_squared)

    # With equal principal axes, b = b_mean I + slope (C - centre I), which needs no eigenvectors.
    b_mean = (b_minor + b_major) / 2
    slope = (b_major - b_minor) / np.where(radius > 0, 2 * radius, 1.0)
    b = np.empty(covariance.shape)
    b[..., 0, 0] = b_mean + slope * half_difference
    b[..., 1, 1] = b_mean - slope * half_difference
    b[..., 0, 1] = b[..., 1, 0] = slope * c12
    return b


def mean_flow_coefficients(covariance: np.ndarray, mean: np.ndarray) -> np.ndarray:
    """Return the linear coefficients of |v| v for a Gaussian velocity u with a mean flow.

    With v = mean + u, the least-squares coefficients of u are the expected Jacobian
    E[|v| I + v v'/|v|], which exists for a singular covariance too. The Jacobian is 3/2 of the
    integral of |n'v| n n' over half a turn of the unit vector n, and E|n'v| is the mean of a folded
    normal distribution.

    Source: Atalik and Utku (1976), for the expected Jacobian.

    Parameters
    ----------
    covariance : (..., 2, 2) array
        Covariance of u [m²/s²].
    mean : (..., 2) array
        Velocity of the mean flow [m/s].

    Returns
    -------
    (..., 2, 2) array
        The expected Jacobian [m/s].
    """
    # n'v has the mean `steady`, and `width` is √2 times its standard deviation.
    n, steady, width = _projections(covariance, mean)
    ratio = steady / np.maximum(width, 1e-100)
    folded_mean = width * np.exp(-(ratio**2)) / np.sqrt(np.pi) + steady * erf(ratio)
    # Gauss quadrature over half a turn has the weights π/2 · _WEIGHTS.
    return 3 * np.pi / 4 * (n * (_WEIGHTS * folded_mean)[..., None, :]) @ n.mT


def mean_drag_increase(covariance: np.ndarray, mean: np.ndarray) -> np.ndarray:
    """Return E[|v| v] - |U| U (..., 2) [m²/s²], by which an oscillation raises the mean drag.

    The Gaussian velocity v has a `covariance` (..., 2, 2) [m²/s²] about its `mean` U (..., 2)
    [m/s]. |v| v is 3/4 of the integral of |x| x n over half a turn of the unit vector n, with
    x = n·v. If x has the mean μ and the width w = √2 σ,

        E[|x| x] - |μ| μ = w²/2 erf(μ/w) - |μ| μ erfc(|μ|/w) + μ w exp(-μ²/w²) / √π.
    """
    n, steady, width = _projections(covariance, mean)
    ratio = steady / np.maximum(width, 1e-100)
    increase = width**2 / 2 * erf(ratio) - steady * np.abs(steady) * erfc(np.abs(ratio))
    increase += steady * width * np.exp(-(ratio**2)) / np.sqrt(np.pi)
    # Gauss quadrature over half a turn has the weights π/2 · _WEIGHTS.
    return 3 * np.pi / 8 * (n * (_WEIGHTS * increase)[..., None, :]).sum(axis=-1)


def major_angle(matrix: np.ndarray) -> np.ndarray:
    """Return the angle [rad] of the major axis of symmetric matrices (..., 2, 2)."""
    return np.arctan2(2 * matrix[..., 0, 1], matrix[..., 0, 0] - matrix[..., 1, 1]) / 2


def _projections(
    covariance: np.ndarray, mean: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Project a plane Gaussian velocity v on the directions of a Gauss rule over half a turn.

    Returns
    -------
    n : (..., 2, directions) array
        The unit vectors.
    steady, width : (..., directions) array
        The mean of n·v, and √2 times its standard deviation [m/s].
    """
    # The callers integrate means such as E|n·v| over the direction n. These have a kink where n·v
    # vanishes, which can only be on the minor axis of E[v v']. The half turn ends on that axis.
    moment = covariance + mean[..., :, None] * mean[..., None, :]
    angle = major_angle(moment)[..., None] + np.pi / 2 * _NODES
    n = np.stack([np.cos(angle), np.sin(angle)], axis=-2)
    width = np.sqrt(2 * np.maximum((covariance @ n * n).sum(axis=-2), 0.0))
    return n, (mean[..., None] * n).sum(axis=-2), width


def steady_drag(members: DragMembers, velocity: np.ndarray, body: Body = PLATFORM) -> np.ndarray:
    """Return the force on a body at rest in a steady flow.

    Parameters
    ----------
    members : DragMembers
        The strips and end plates of the body.
    velocity : (elements, 3) array
        Water velocity at the elements [m/s].
    body : Body
        Defines how the elements move with each degree of freedom.

    Returns
    -------
    (dofs,) array
        On the degrees of freedom of the body [N, N m].
    """
    motion = body.displacement(members.position)
    return np.einsum("ski,sk->i", motion, _steady_forces(members, velocity))


def steady_drag_stiffness(members: DragMembers, velocity: np.ndarray) -> np.ndarray:
    """Return the stiffness (6, 6) of the `steady_drag`, whose levers turn with the platform.

    The moorings hold that drag, and their levers turn too. Without this counterpart, the roll of a
    spar in a current would drive its yaw.
    """
    return lever_stiffness(members.position, _steady_forces(members, velocity))


def _steady_forces(members: DragMembers, velocity: np.ndarray) -> np.ndarray:
    """Return the drag (elements, 3) [N] of elements at rest in a flow (elements, 3) [m/s]."""
    directions = resisted_directions(members)
    unfiltered = members.cutoff == 0  # a high-pass filter removes a steady flow
    flow = np.einsum("sak,sk->sa", directions, velocity) * unfiltered[:, None]

    # F = K |u| u, and K (|u| + u) u on a one-sided plate.
    speed = np.linalg.norm(flow, axis=1) + members.one_sided * flow[:, 0]
    force = members.factors * speed[:, None] * flow
    return np.einsum("sak,sa->sk", directions, force)


def linear_drag(
    members: DragMembers, motion: np.ndarray, coefficients: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the linearised drag damping and the drag force per water velocity.

    Parameters
    ----------
    members : DragMembers
        The elements with their drag factors K.
    motion : (elements, 2, 6) array
        Motion T along the resisted directions per platform motion, from `element_motion`.
    coefficients : (..., elements, 2, 2) array
        Matrices b with |u| u ≈ b u, from `borgman_coefficients` [m/s].

    Returns
    -------
    damping : (..., 6, 6) array
        Σ Tᵀ K b T over the elements [N s/m, N s, N m s].
    force : (..., 6, elements, 2) array
        Tᵀ K b, per unit of water velocity along the resisted directions.
    """
    element_damping = members.factors[..., None] * coefficients
    per_velocity = np.einsum("sai,...sab->...isb", motion, element_damping)
    flat = per_velocity.reshape(*per_velocity.shape[:-2], -1)
    return flat @ motion.reshape(-1, 6), per_velocity
