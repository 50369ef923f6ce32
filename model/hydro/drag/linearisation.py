"""Quadratic drag linearised for the velocities of a response, for one item or many.

The covariance of the relative velocity at a drag element is that of the water, plus that of the
element, minus their cross-covariances. The first does not change during the iteration.

Items are sea states on one floater, or designs. Arrays with the axis a hold one entry that all
items share, or one for each item; arrays with the axis s always hold one for each item.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from model.dynamics.dofs import PLATFORM, Body
from model.dynamics.motion import as_real
from model.environment.airy import depth_profiles, doppler_shifted, phase_factor, wavenumber
from model.hydro.drag.elements import (
    DragMembers,
    borgman_coefficients,
    mean_drag_increase,
    mean_flow_coefficients,
    resisted_directions,
)

DRAG_MODELS = ("relative", "third_order", "body", "global", "none")
# A harmonic velocity has the coefficient 8 a / (3 π): that of a Gaussian one with less variance.
HARMONIC = 16 / (9 * np.pi)
_LEVEL = 1e-12  # component of a unit vector that counts as zero
_ALIKE = 9  # decimals to which positions and directions are compared
_BLOCK = 128  # elements whose velocities are computed together, in the processor's memory
_DESIGNS = 4  # whose water velocities are squared together, in the processor's memory
_SMALLEST = 1e-13  # of the variance of the water: rounding error where water and body move alike


@dataclass(frozen=True, eq=False, kw_only=True)
class DragElements:
    """Drag elements of one floater (a = 1) or of a designs with e elements each.

    Attributes
    ----------
    factor : (a, e) array
        K of each element [kg/m]; its drag force is K |u| u.
    motion : (a, 2 e, p) array
        Velocity along the two resisted directions per unit of the platform velocities.
    water : (a, w, m, n) complex array
        Distinct water velocities per metre of wave amplitude, at m headings and n frequencies
        [1/s]. Elements on one wave crest share them.
    selection : (w, 2 e) array
        1 or -1 where the water velocity along a resisted direction is one of them or its opposite.
    axial : (a, e) array
        1 for end plates, 0 for strips.
    weights, one_sided : (a, e, 2), (a, e) array
        See `DragMembers`.
    current : (e, 2) array or None
        Steady current along the resisted directions [m/s].
    """

    factor: np.ndarray
    motion: np.ndarray
    water: np.ndarray
    selection: np.ndarray
    axial: np.ndarray
    weights: np.ndarray
    one_sided: np.ndarray
    current: np.ndarray | None = None

    @property
    def factors(self) -> np.ndarray:
        """K (a, e, 2) along the resisted directions [kg/m]."""
        return self.factor[..., None] * self.weights

    @property
    def asymmetric(self) -> bool:
        """Whether the drag of an oscillating velocity has a mean."""
        return self.current is not None or bool(self.one_sided.any())

    def mean_force(self, covariance: np.ndarray) -> np.ndarray:
        """Return the increase (s, e, 2) of the mean drag [N] by velocities (s, e, 2, 2) [m²/s²]."""
        squares = self.one_sided[..., None] * covariance[..., 0]
        if self.current is not None:
            squares = squares + mean_drag_increase(covariance, self.current)
        return self.factors * squares

    @property
    def flat_water(self) -> np.ndarray:
        """Distinct water velocities (a, w, m n)."""
        a, w, m, n = self.water.shape
        return self.water.reshape(a, w, m * n)

    def water_along(self, step: int = 1) -> np.ndarray:
        """Water velocities (a, 2 e, m, k) along the resisted directions, at some frequencies."""
        water = np.ascontiguousarray(self.water[..., ::step])
        a, w, m, n = water.shape
        out = self.selection.T @ as_real(water.reshape(a, w, m * n))
        return out.view(water.dtype).reshape(a, self.selection.shape[1], m, n)

    def rounded(self) -> DragElements:
        """Return the elements with velocities in single precision."""
        return replace(
            self,
            motion=self.motion.astype(np.float32),
            water=self.water.astype(np.complex64),
            selection=self.selection.astype(np.float32),
        )


def elements_in_waves(
    members: DragMembers,
    omega: np.ndarray,
    heading: np.ndarray,
    *,
    depth: float,
    gravity: float,
    designs: int = 1,
    current: np.ndarray | None = None,
    body: Body = PLATFORM,
    doppler: tuple[float, ...] = (),
) -> DragElements:
    """Return drag members with their velocities in unit waves.

    Parameters
    ----------
    members : DragMembers
        Listed design by design, with equally many for each.
    omega : (n,) array
        [rad/s]
    heading : (m,) array
        Directions of wave propagation [rad].
    depth, gravity : float
        [m], [m/s²]
    current : (e, 3) array, optional
        Steady current at the members [m/s].
    doppler : tuple of float
        Surface current (x, y) [m/s] that shifts the wave kinematics; empty for none.
    """
    directions = resisted_directions(members)
    count = len(members) // designs
    flat = directions.reshape(designs, 2 * count, 3)
    position = members.position.reshape(designs, count, 3)
    indices, selection = _distinct_velocities(position.repeat(2, axis=1), flat, heading)
    points, ways = position[:, indices // 2].reshape(-1, 3), flat[:, indices].reshape(-1, 3)
    water = np.empty((len(points), len(heading), len(omega)), dtype=complex)
    for column, angle in enumerate(heading):
        shifted = doppler_shifted(omega, angle, doppler, depth, gravity)
        _unit_waves(water[:, column], points, ways, shifted, depth, gravity, angle)
    return DragElements(
        factor=members.factor.reshape(designs, count),
        motion=(directions @ body.displacement(members.position)).reshape(
            designs, 2 * count, len(body.dofs)
        ),
        water=water.reshape(designs, len(indices), len(heading), len(omega)),
        selection=selection,
        axial=members.axial.reshape(designs, count),
        weights=members.weights.reshape(designs, count, 2),
        one_sided=members.one_sided.reshape(designs, count),
        current=None if current is None else np.einsum("eak,ek->ea", directions, current),
    )


def _distinct_velocities(
    position: np.ndarray, direction: np.ndarray, heading: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the indices (w,) of distinct water velocities among r directions, and the selection.

    Positions and directions (a, r, 3) are those of a designs. Velocities are alike, but for their
    sign, where distance along the waves, depth and direction are the same in all designs.
    """
    across, (designs, count, _) = np.stack([np.cos(heading), np.sin(heading)]), direction.shape
    points = np.concatenate([position[..., :2] @ across, position[..., 2:]], axis=-1)
    ways = np.concatenate([direction[..., :2] @ across, direction[..., 2:]], axis=-1)
    points, ways = (a.swapaxes(0, 1).reshape(count, designs * a.shape[-1]) for a in (points, ways))
    ways[np.abs(ways) < _LEVEL] = 0.0
    moving = np.flatnonzero(ways.any(axis=1))
    sign = np.sign(ways[np.arange(count), (ways != 0).argmax(axis=1)])
    keys = np.round(np.concatenate([points, sign[:, None] * ways], axis=1), _ALIKE) + 0.0
    known: dict[bytes, int] = {}
    index = np.array([known.setdefault(keys[k].tobytes(), len(known)) for k in moving], dtype=int)
    indices = moving[np.unique(index, return_index=True)[1]]
    selection = np.zeros((len(indices), count))
    selection[index, moving] = sign[moving] * sign[indices[index]]
    return indices, selection


def _unit_waves(out, position, direction, omega, depth, gravity, heading) -> None:
    """Write the water velocities (w, n) of unit waves at points (w, 3) along directions (w, 3).

    Points on one wave crest share their phase, and points at one depth the decay with depth.
    """
    k = wavenumber(omega, depth, gravity)
    level = direction[:, 0] * np.cos(heading) + direction[:, 1] * np.sin(heading)
    distance = position[:, 0] * np.cos(heading) + position[:, 1] * np.sin(heading)
    distances, phase_of = np.unique(distance, return_inverse=True)
    heights, depth_of = np.unique(position[:, 2], return_inverse=True)
    along, upward = depth_profiles(omega, k, depth, heights)
    phases = phase_factor(distances[:, None] * k)
    for start in range(0, len(out), _BLOCK):
        part = slice(start, start + _BLOCK)
        velocity = np.empty((len(out[part]), len(k)), dtype=complex)
        np.multiply(level[part, None], along[depth_of[part]], out=velocity.real)
        np.multiply(direction[part, 2:], upward[depth_of[part]], out=velocity.imag)
        np.multiply(velocity, phases[phase_of[part]], out=out[part])


@dataclass(frozen=True, eq=False)
class QuadraticDamping:
    """The force -Tᵀ B (|v| v) of velocities v = T x' at points of a body, as HydroDyn's AddBQuad.

    Attributes
    ----------
    matrix, motion : (r, r), (r, p) array
        B and T.
    """

    matrix: np.ndarray
    motion: np.ndarray

    def linear(self, speed: np.ndarray) -> np.ndarray:
        """Return the damping (..., p, p) when |v| is replaced by constant speeds (..., r)."""
        return self.motion.T @ (self.matrix * speed[..., None, :]) @ self.motion

    def force(self, velocity: np.ndarray) -> np.ndarray:
        """Return the force for velocities (p,) or (p, t) of the body."""
        local = self.motion @ velocity
        return -self.motion.T @ self.matrix @ (np.abs(local) * local)


@dataclass(frozen=True, eq=False, kw_only=True)
class DragProblem:
    """What does not change while the drag of s items is iterated.

    Attributes
    ----------
    model : str
        One of DRAG_MODELS.
    water_covariance : (s, e, 2, 2) array
        Covariance of the water velocity along the resisted directions [m²/s²].
    harmonic : bool
        Whether the velocities are harmonic, as in a regular wave, instead of Gaussian.
    """

    elements: DragElements
    quadratic: QuadraticDamping
    model: str
    water_covariance: np.ndarray
    harmonic: bool = False

    @property
    def waves_drive(self) -> bool:
        """Whether drag depends on the velocity of the water."""
        return follows_water(self.model)


def follows_water(model: str) -> bool:
    """Return whether a drag model takes the relative velocity between water and body."""
    return model in ("relative", "third_order")


def linear_drag_model(model: str) -> str:
    """Return the drag model with constant coefficients that a drag model builds on."""
    return "relative" if model == "third_order" else model


def drag_problem(
    elements: DragElements, quadratic: QuadraticDamping, model: str, variance: np.ndarray
) -> DragProblem:
    """Return the drag problem of items.

    Parameters
    ----------
    variance : (s, m, n) array
        Variance of the wave elevation at every heading and frequency [m²].
    """
    covariance = np.zeros((len(variance), elements.factor.shape[1], 2, 2))
    if follows_water(model):
        energy = variance.reshape(len(variance), -1, 1).repeat(2, axis=1)
        shared = len(elements.factor) == 1
        both, first, second, sign = _moving_both_ways(elements.selection)
        for k in range(0, len(variance), len(variance) if shared else _DESIGNS):
            part = slice(k, None if shared else k + _DESIGNS)
            water = elements.flat_water[slice(None) if shared else part].view(float)
            squares = (water**2 @ energy[part])[..., 0] @ elements.selection**2
            covariance[part, :, 0, 0] = squares[:, ::2]
            covariance[part, :, 1, 1] = squares[:, 1::2]
            cross = (water[:, first] * water[:, second]) @ energy[part]
            covariance[part, both, 0, 1] = covariance[part, both, 1, 0] = sign * cross[..., 0]
    return DragProblem(
        elements=elements, quadratic=quadratic, model=model, water_covariance=covariance
    )


def _moving_both_ways(selection: np.ndarray) -> tuple[np.ndarray, ...]:
    """Return the elements with flow along both directions, their indices and the product's sign."""
    sign, index = selection.sum(axis=0), np.zeros(selection.shape[1], dtype=int)
    moving, index_of = np.nonzero(selection.T)
    index[moving] = index_of
    sign = sign[::2] * sign[1::2]
    both = np.flatnonzero(sign)
    return both, index[::2][both], index[1::2][both], sign[both]


def coefficients_at_rest(problem: DragProblem) -> np.ndarray:
    """Return the coefficients (s, 4 e + r) for a body at rest in the waves."""
    linear = _linear_coefficients(problem, problem.water_covariance)
    speeds = np.zeros((len(linear), len(problem.quadratic.matrix)))
    return np.concatenate([linear.reshape(len(linear), -1), speeds], axis=1)


def damping_and_force(
    problem: DragProblem, coefficients: np.ndarray
) -> tuple[np.ndarray, np.ndarray | None]:
    """Return the drag damping (s, p, p) and the drag force (s, p, m, n) per metre of the waves.

    The force is None when drag does not depend on the velocity of the water.
    """
    elements, s = problem.elements, len(coefficients)
    r, p = problem.quadratic.motion.shape
    linear = coefficients[:, :-r].reshape(s, -1, 2, 2) * elements.factors[..., None, :]
    pairs = elements.motion.reshape(*elements.factor.shape, 2, p)
    force = linear[..., :1] * pairs[..., :1, :] + linear[..., 1:] * pairs[..., 1:, :]
    per_velocity = force.reshape(s, -1, p).mT
    damping = per_velocity @ elements.motion + problem.quadratic.linear(coefficients[:, -r:])
    if not problem.waves_drive:
        return damping, None
    water = as_real(elements.flat_water)
    per_water = per_velocity.astype(water.dtype) @ elements.selection.T
    wave_force = (per_water @ water).view(elements.water.dtype)
    return damping, wave_force.reshape(s, p, *elements.water.shape[2:])


def drag_coefficients(
    problem: DragProblem, rate_covariance: np.ndarray, wave_rate: np.ndarray
) -> np.ndarray:
    """Return the coefficients for the velocities of a response.

    Parameters
    ----------
    rate_covariance : (s, p, p) array
        Covariance of the platform velocities.
    wave_rate : (s, p, m, n) complex array
        Platform velocities per metre of wave amplitude times the variance of the elevation.

    Returns
    -------
    (s, 4 e + r) array
        Linear coefficients (2, 2) of every element [m/s], which multiply K, and the speeds
        [m/s, rad/s] that multiply the columns of the quadratic damping matrix.
    """
    covariance = relative_covariance(problem, rate_covariance, wave_rate)
    linear = _linear_coefficients(problem, covariance).reshape(len(covariance), -1)
    motion = problem.quadratic.motion
    speeds = np.sqrt(8 / np.pi * np.abs((motion @ rate_covariance * motion).sum(axis=-1)))
    speeds *= HARMONIC**0.5 if problem.harmonic else 1.0
    return np.concatenate([linear, speeds], axis=1)


def relative_covariance(
    problem: DragProblem, rate_covariance: np.ndarray, wave_rate: np.ndarray
) -> np.ndarray:
    """Return the covariances (s, e, 2, 2) of the relative velocity; see `drag_coefficients`."""
    elements, still = problem.elements, problem.water_covariance
    moved = elements.motion @ rate_covariance
    if problem.waves_drive:
        water = as_real(elements.flat_water)
        driven = as_real(wave_rate.reshape(*wave_rate.shape[:2], -1))
        if len(water) > 1:
            together = driven @ water.mT @ elements.selection
        else:  # in double precision items do not notice which others are solved with them
            rows = driven.reshape(-1, driven.shape[-1]).astype(float, copy=False)
            together = rows @ water[0].T.astype(float, copy=False) @ elements.selection
            together = together.reshape(*driven.shape[:2], elements.selection.shape[1])
        moved -= 2 * together.mT
    first, second = elements.motion[:, ::2], elements.motion[:, 1::2]
    out = np.empty(still.shape)
    out[..., 0, 0] = (moved[:, ::2] * first).sum(axis=-1)
    out[..., 1, 1] = (moved[:, 1::2] * second).sum(axis=-1)
    cross = (moved[:, ::2] * second + moved[:, 1::2] * first).sum(axis=-1) / 2
    out[..., 0, 1] = out[..., 1, 0] = cross
    out += still
    for k in (0, 1):
        np.maximum(out[..., k, k], _SMALLEST * still[..., k, k], out=out[..., k, k])
    return out


def _linear_coefficients(problem: DragProblem, covariance: np.ndarray) -> np.ndarray:
    """Return the linear coefficients (s, e, 2, 2) for covariances of the relative velocity."""
    elements = problem.elements
    if problem.harmonic:
        covariance = HARMONIC * covariance
    if problem.model == "global":
        return _global_coefficients(elements, covariance)
    if elements.current is not None:
        flow = np.broadcast_to(elements.current, covariance.shape[:-1])
        linear = mean_flow_coefficients(covariance, flow)
        linear[..., 0, 0] += 2 * elements.one_sided * flow[..., 0]
        return linear
    return borgman_coefficients(covariance)


def _global_coefficients(elements: DragElements, covariance: np.ndarray) -> np.ndarray:
    """Return one coefficient for all strips and one for all end plates of each item."""
    out, axial = np.zeros_like(covariance), elements.axial > 0
    square = np.trace(covariance, axis1=2, axis2=3)
    for group, directions in ((axial, 1), (~axial, 2)):
        factor = elements.factor * group
        variance = (factor * square).sum(axis=1) / np.maximum(factor.sum(axis=1), 1e-300)
        speed = np.sqrt(8 / np.pi * variance / directions)[:, None] * group
        out += speed[..., None, None] * np.diag([1.0, directions - 1.0])
    return out
