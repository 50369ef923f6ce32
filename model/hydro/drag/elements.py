"""Quadratic drag of slender members and heave plates, linearised for a Gaussian relative velocity.

Each element resists one projection of the relative velocity u of water and body: F = K |P u| P u,
with P = 1 - a a' across the axis a of a member and P = a a' along it at an end plate.

References
----------
L. E. Borgman, Random hydrodynamic forces on objects, Annals of Mathematical Statistics 38 (1967).
T. S. Atalik and S. Utku, Stochastic linearization of multi-degree-of-freedom non-linear systems,
Earthquake Engineering and Structural Dynamics 4 (1976).
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import partial

import numpy as np
from numpy.typing import NDArray
from scipy.special import erf, erfc

from model.conventions import freeze, frozen, point_motion
from model.describe import brief_repr
from model.dynamics.dofs import PLATFORM, Body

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
    position : (s, 3) array
        [m]
    axis : (s, 3) array
        Unit vectors.
    factor : (s,) array
        K [kg/m]: 1/2 rho Cd D L of a strip, 1/4 rho AxCd A of an end plate in HydroDyn.
    axial : (s,) array
        1 for end plates, 0 for strips.
    across : (s, 3) array, optional
        First of the two directions that a rectangular strip resists; zero for other elements.
    weights : (s, 2) array, optional
        Factors on K for the force along each of these directions; 1 by default.
    cutoff : (s,) array, optional
        Of a high-pass filter on the relative velocity [rad/s]; zero for none.
    one_sided : (s,) array, optional
        1 for plates with the drag 2 K |u| max(u, 0) = K |u| u + K u² along their axis.
    """

    position: NDArray
    axis: NDArray
    factor: NDArray
    axial: NDArray
    across: NDArray = field(default_factory=partial(np.array, 0.0))
    weights: NDArray = field(default_factory=partial(np.array, 1.0))
    cutoff: NDArray = field(default_factory=partial(np.array, 0.0))
    one_sided: NDArray = field(default_factory=partial(np.array, 0.0))

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        freeze(self, position=("s", 3), axis=("s", 3), factor=("s",), axial=("s",))
        for name, axes in {"across": [3], "weights": [2], "cutoff": [], "one_sided": []}.items():
            object.__setattr__(self, name, frozen(np.full((len(self), *axes), getattr(self, name))))

    def __len__(self) -> int:
        return len(self.factor)

    @property
    def factors(self) -> NDArray:
        """K (s, 2) along the two resisted directions [kg/m]."""
        return self.factor[:, None] * self.weights

    def take(self, index: NDArray) -> DragMembers:
        """Return the elements with some indices, or those of a mask."""
        return DragMembers(**{key: value[index] for key, value in vars(self).items()})

    def in_oscillation(self, omega: float) -> DragMembers:
        """Return unfiltered elements that dissipate the same power at one frequency [rad/s]."""
        gain = np.abs(high_pass(omega, self.cutoff))
        return replace(self, factor=self.factor * gain**3, cutoff=0 * self.cutoff)


def high_pass(omega: NDArray | float, cutoff: NDArray | float) -> NDArray:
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


def resisted_directions(members: DragMembers) -> NDArray:
    """Return two orthonormal directions (s, 2, 3) that each element resists.

    The second one of an end plate is zero.
    """
    a = members.axis
    helper = np.where(np.abs(a[:, 2:]) < 0.9, [[0.0, 0.0, 1.0]], [[1.0, 0.0, 0.0]])
    first = np.where(members.across.any(1, keepdims=True), members.across, np.cross(a, helper))
    first /= np.maximum(np.linalg.norm(first, axis=1, keepdims=True), 1e-300)
    second = np.cross(a, first)
    axial = members.axial[:, None] > 0
    return np.stack([np.where(axial, a, first), np.where(axial, 0.0, second)], axis=1)


def element_motion(members: DragMembers, directions: NDArray) -> NDArray:
    """Return the motion of the elements along their resisted directions.

    Parameters
    ----------
    directions : (s, 2, 3) array
        From `resisted_directions`.

    Returns
    -------
    (s, 2, 6) array
        Per unit of platform motion.
    """
    return directions @ point_motion(members.position)


def borgman_coefficients(covariance: NDArray) -> NDArray:
    """Return the coefficients b with |u| u ≈ b u in the mean square, for a Gaussian velocity.

    In one dimension b = sqrt(8/pi) sigma. In two dimensions the expectation E[|u| u u'] over the
    direction is integrated numerically and multiplied by the inverse covariance.

    Parameters
    ----------
    covariance : (..., 2, 2) array
        Of the velocity u [m²/s²].

    Returns
    -------
    (..., 2, 2) array
        [m/s]
    """
    c11, c22, c12 = covariance[..., 0, 0], covariance[..., 1, 1], covariance[..., 0, 1]
    middle, half = (c11 + c22) / 2, (c11 - c22) / 2
    radius = np.hypot(half, c12)
    s1, s2 = (np.maximum(middle + sign * radius, 0.0)[..., None] for sign in (-1, 1))
    size = np.sqrt(s1 * _SQUARES[0] + s2 * _SQUARES[1])
    b1, b2 = (
        _CUBE_MEAN / len(_ANGLES) * (size @ _SQUARES[0]),
        _CUBE_MEAN / len(_ANGLES) * (size @ _SQUARES[1]),
    )
    mean, slope = (b1 + b2) / 2, (b2 - b1) / np.where(radius > 0, 2 * radius, 1.0)
    out = np.empty(covariance.shape)
    out[..., 0, 0], out[..., 1, 1] = mean + slope * half, mean - slope * half
    out[..., 0, 1] = out[..., 1, 0] = slope * c12
    return out


def mean_flow_coefficients(covariance: NDArray, mean: NDArray) -> NDArray:
    """Return the linear coefficients of |v| v for a Gaussian velocity u with a mean flow.

    With v = mean + u, the least-squares coefficients of u are the expected Jacobian
    E[|v| I + v v'/|v|] (Atalik and Utku 1976), which exists for a singular covariance too.
    The Jacobian is 3/2 of the integral of |n'v| n n' over half a turn of the unit vector n,
    and E|n'v| is the mean of a folded normal distribution.

    Parameters
    ----------
    covariance : (..., 2, 2) array
        Of u [m²/s²].
    mean : (..., 2) array
        [m/s]

    Returns
    -------
    (..., 2, 2) array
        [m/s]
    """
    n, steady, width = _projections(covariance, mean)
    ratio = steady / np.maximum(width, 1e-100)
    speed = width * np.exp(-(ratio**2)) / np.sqrt(np.pi) + steady * erf(ratio)
    return 3 * np.pi / 4 * (n * (_WEIGHTS * speed)[..., None, :]) @ n.mT


def mean_drag_increase(covariance: NDArray, mean: NDArray) -> NDArray:
    """Return E[|v| v] - |mean| mean (..., 2) [m²/s²]; see `mean_flow_coefficients`.

    |v| v is 3/4 of the integral of |n'v| (n'v) n over half a turn of n.
    """
    n, steady, width = _projections(covariance, mean)
    ratio = steady / np.maximum(width, 1e-100)
    increase = width**2 / 2 * erf(ratio) - steady * np.abs(steady) * erfc(np.abs(ratio))
    increase += steady * width * np.exp(-(ratio**2)) / np.sqrt(np.pi)
    return 3 * np.pi / 8 * (n * (_WEIGHTS * increase)[..., None, :]).sum(axis=-1)


def major_angle(matrix: NDArray) -> NDArray:
    """Return the angle [rad] of the major axis of symmetric matrices (..., 2, 2)."""
    return np.arctan2(2 * matrix[..., 0, 1], matrix[..., 0, 0] - matrix[..., 1, 1]) / 2


def _projections(covariance: NDArray, mean: NDArray) -> tuple[NDArray, NDArray, NDArray]:
    """Return directions n (..., 2, k) over half a turn, and the mean and √2 σ (..., k) of n'v."""
    # The integrand can have a kink only on the minor axis of E[v v'], so the half turn ends there.
    moment = covariance + mean[..., :, None] * mean[..., None, :]
    angle = major_angle(moment)[..., None] + np.pi / 2 * _NODES
    n = np.stack([np.cos(angle), np.sin(angle)], axis=-2)
    width = np.sqrt(2 * np.maximum((covariance @ n * n).sum(axis=-2), 0.0))
    return n, (mean[..., None] * n).sum(axis=-2), width


def steady_drag(members: DragMembers, velocity: NDArray, body: Body = PLATFORM) -> NDArray:
    """Return the force on a body at rest in a steady flow.

    Parameters
    ----------
    velocity : (s, 3) array
        At the elements [m/s].

    Returns
    -------
    (d,) array
        On the degrees of freedom of the body [N, N m].
    """
    directions = resisted_directions(members)
    along = np.einsum("sak,sk->sa", directions, velocity) * (members.cutoff == 0)[:, None]
    speed = np.linalg.norm(along, axis=1) + members.one_sided * along[:, 0]
    force = members.factors * speed[:, None] * along
    return np.einsum("sai,sa->i", directions @ body.displacement(members.position), force)


def linear_drag(
    members: DragMembers, motion: NDArray, coefficients: NDArray
) -> tuple[NDArray, NDArray]:
    """Return the linearised drag damping and the drag force per water velocity.

    Parameters
    ----------
    motion : (s, 2, 6) array
        From `element_motion`.
    coefficients : (..., s, 2, 2) array
        From `borgman_coefficients` [m/s].

    Returns
    -------
    damping : (..., 6, 6) array
        [N s/m, N s, N m s]
    force : (..., 6, s, 2) array
        Per unit of water velocity along the resisted directions.
    """
    scaled = members.factors[..., None] * coefficients
    per_velocity = np.einsum("sai,...sab->...isb", motion, scaled)
    flat = per_velocity.reshape(*per_velocity.shape[:-2], -1)
    return flat @ motion.reshape(-1, 6), per_velocity
