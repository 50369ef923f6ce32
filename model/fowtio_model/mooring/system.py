"""Quasi-static mooring systems: forces, tensions and stiffness on a platform at any offset.

The six platform coordinates are surge, sway and heave of the reference point (the origin at rest)
and the rotation vector of `fowtio_model.conventions.rotation`. Forces and moments act on the
platform about its displaced reference point, in inertial axes. With m floaters, offsets and forces
have 6 m coordinates, those of one floater after another, in the axes of its heading.

The network has "free" coordinates: three for each single connect point, then six for each free
body. The rotations of a body are multiplied by its size, so that all of them are lengths.

Stiffness and tension gradients are exact derivatives by these coordinates. At an offset the
stiffness is not symmetric, with or without friction: a moment about fixed axes is not conjugate to
a rotation vector.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import attitude, attitude_rate, rotation, skew
from fowtio_model.describe import brief_repr
from fowtio_model.environment.current import current_velocity
from fowtio_model.mooring.catenary import EndForces, LineState
from fowtio_model.mooring.network import LineDynamics as LineDynamics
from fowtio_model.mooring.network import MooringSystem, named_points, refuse_lines
from fowtio_model.mooring.network import usual_dynamics as usual_dynamics
from fowtio_model.mooring.spans import Spans, cylinder_drag, solve_spans, span_gradient

_MAX_POINT_STEPS = 400
_ROUNDING = 1e-14  # of the largest tension; the force on a connect point cannot become smaller
_CURVE_POINTS = 61
_SPRING_TENSION = 2e7  # N; ten times a usual pretension, and below EA of any chain or rope in use
_MAX_TURN = 0.5  # of a body in one step [rad]


@dataclass(frozen=True, eq=False, kw_only=True)
class MooringForces:
    """Forces and tensions of a mooring system at offsets of the platform.

    "Anchor" is end a of a line and "fairlead" its end b, whatever they are attached to.

    Attributes
    ----------
    offset : (..., dofs) array
        Position of the floaters [m, rad].
    force : (..., dofs) array
        On each floater about its displaced reference point [N, N m].
    fairlead_tension, anchor_tension : (..., lines) array
        Tension at both ends [N].
    fairlead_horizontal, anchor_horizontal : (..., lines) array
        Horizontal part of the tension, towards the other end [N].
    fairlead_vertical : (..., lines) array
        Vertical part, down on the fairlead [N].
    anchor_vertical : (..., lines) array
        Vertical part, up on the anchor (uplift) [N].
    grounded_length : (..., lines) array
        Unstretched length on the seabed [m].
    point_position : (..., points, 3) array
        Position of all points in fixed axes [m].
    """

    offset: np.ndarray
    force: np.ndarray
    fairlead_tension: np.ndarray
    anchor_tension: np.ndarray
    fairlead_horizontal: np.ndarray
    fairlead_vertical: np.ndarray
    anchor_horizontal: np.ndarray
    anchor_vertical: np.ndarray
    grounded_length: np.ndarray
    point_position: np.ndarray

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        for value in vars(self).values():
            value.setflags(write=False)

    @property
    def anchor_uplift_angle(self) -> np.ndarray:
        """Angle of the line above the horizontal at end a (..., lines) [rad]."""
        return np.arctan2(self.anchor_vertical, self.anchor_horizontal)


@dataclass(frozen=True, eq=False, kw_only=True, repr=False)
class MooringState(MooringForces):
    """The `MooringForces` with their derivatives.

    Attributes
    ----------
    stiffness : (..., dofs, dofs) array
        -d(force) / d(offset).
    tension_gradient, anchor_tension_gradient : (..., lines, dofs) array
        d(tension) / d(offset) [N/m, N/rad].
    """

    stiffness: np.ndarray
    tension_gradient: np.ndarray
    anchor_tension_gradient: np.ndarray


def tension_names(count: int, numbers: Iterable[int] = ()) -> tuple[str, ...]:
    """Return T[k] for all fairleads, then T_a[k] for all anchors; by default k counts from 1."""
    numbers = list(numbers) or range(1, count + 1)
    return tuple(f"{end}[{k}]" for end in ("T", "T_a") for k in numbers)


def mooring_state(
    system: MooringSystem,
    offset: ArrayLike,
    start: ArrayLike | None = None,
    near: MooringForces | None = None,
) -> MooringState:
    """Return forces, tensions, stiffness and tension gradients of a mooring system.

    Connect points and free bodies are brought to equilibrium first. Their freedom is in the
    stiffness and the gradients.

    Source: Jonkman (2007), section 2.7 (single lines).

    Parameters
    ----------
    system : MooringSystem
        Points and lines of one or several designs.
    offset : (..., dofs) array
        Surge, sway, heave [m] and rotation vector [rad] of each floater.
    start : (..., points, 3) array, optional
        Point positions to start the search for the equilibrium of connect points from, for example
        those of a state nearby.
    near : MooringForces, optional
        At an offset nearby; the search for the shapes of the lines starts from it.

    Returns
    -------
    MooringState
        With the leading axes of offset and design broadcast together.

    Raises
    ------
    ValueError
        If a line cannot reach or a connect point has no equilibrium.
    """
    return _with_derivatives(system, *_solve_network(system, offset, start, near))


def mooring_forces(
    system: MooringSystem,
    offset: ArrayLike,
    near: MooringForces | None = None,
    imbalance: float = _ROUNDING,
    start: np.ndarray | None = None,
) -> MooringForces:
    """Return forces and tensions at offsets (..., dofs), without the costly derivatives.

    The search for the connect points starts from those of `near`, or else from the positions
    `start`. It ends when the force on them is below `imbalance`, which is relative to the largest
    tension and must be below 1e-6.
    """
    start = near.point_position if near else start
    forces, *_ = _solve_network(system, offset, start, near, imbalance)
    return forces


def _solve_network(
    system: MooringSystem,
    offset: ArrayLike,
    start: ArrayLike | None,
    near: MooringForces | None,
    imbalance: float = _ROUNDING,
) -> tuple[MooringForces, np.ndarray, Spans, np.ndarray | None]:
    """Solve the lines at offsets (..., dofs), with all connect points in equilibrium.

    The search begins at the point positions `start` and at the line forces of `near`. It ends when
    the forces on the points are below `imbalance`, relative to the largest tension.

    Returns
    -------
    forces : MooringForces
    arm : (..., fairleads, 3) array
        Lever arms of the fairleads about the reference points of their floaters [m].
    spans : Spans
    normal : (..., points, 3) array or None
        Normals of the seabed under the connect points that rest on it; None without connect points.
    """
    offset = np.asarray(offset, dtype=float)
    if offset.shape[-1:] != (system.motions,):
        raise ValueError(
            f"offset has shape {offset.shape}, needs (..., {system.motions}): surge, sway, heave "
            "and a rotation vector"
        )
    batch = np.broadcast_shapes(offset.shape[:-1], system.designs)
    arm = _vessel_arms(system, offset)
    position = _positions(system, offset, arm, batch, start)
    guess = None
    if near is not None:
        at_fairlead = near.fairlead_horizontal, near.fairlead_vertical
        guess = EndForces(*at_fairlead, near.anchor_horizontal, near.anchor_vertical)

    if system.points["connect"].size:
        balance = _point_equilibrium(system, position, guess, imbalance)
        _check_converged(system, balance.position, balance.force, balance.scale)
        position = balance.lifted  # points that sank into the seabed lie on its surface
        normal = balance.normal
        spans = balance.spans
    else:
        normal = None
        spans = solve_spans(system, position, guess)
    _check_reach(system, spans)
    return _loads(system, offset, arm, position, spans), arm, spans, normal


def force_offset_curve(
    system: MooringSystem, heading: float, mean_offsets: Sequence[np.ndarray]
) -> tuple[np.ndarray, np.ndarray, MooringState]:
    """Return the restoring force of a mooring system against a horizontal offset.

    The curve reaches 1.5 times the largest mean offset and at least a twentieth of the water depth,
    or as far as the lines can follow.

    Parameters
    ----------
    system : MooringSystem
        The moorings of one floater.
    heading : float
        Direction of the offset [rad].
    mean_offsets : sequence of (6,) array
        Offsets of the platform that the curve shows [m, rad].

    Returns
    -------
    offset : (offsets,) array
        Distance along the heading [m].
    force : (offsets,) array
        Positive against a positive offset [N].
    state : MooringState
        At all offsets.
    """
    direction = np.array([np.cos(heading), np.sin(heading), 0, 0, 0, 0])
    horizontal = slice(2)  # surge and sway
    largest = 1.5 * max(float(np.abs(np.asarray(mean)[horizontal]).max()) for mean in mean_offsets)
    largest = max(largest, 0.05 * system.length_scale)

    # The range is halved while a line has no solution. The last resort is the point at rest.
    for _ in range(6):
        offset = np.linspace(-largest, largest, _CURVE_POINTS)
        with suppress(ValueError):
            state = mooring_state(system, offset[:, None] * direction)
            return offset, -state.force @ direction, state
        largest /= 2
    state = mooring_state(system, np.zeros((1, 6)))
    return np.zeros(1), -state.force @ direction, state


def uplift_angles(system: MooringSystem, state: MooringState) -> np.ndarray:
    """Return the angle (..., lines, 2) [rad] at which each line rises from an anchor at its ends.

    Either end, a ("anchor") or b ("fairlead"), can be anchored. An end that is not has NaN.
    """
    at_end_b = np.arctan2(-state.fairlead_vertical, state.fairlead_horizontal)
    angles = np.stack([state.anchor_uplift_angle, at_end_b], axis=-1)
    # A line that rests on the seabed does not lift its anchor, even if the seabed slopes.
    uplift = np.where(state.grounded_length[..., None] > 0, 0.0, np.maximum(angles, 0.0))
    is_anchor = np.array(system.point_kind)[system.ends] == "fixed"
    return np.where(is_anchor, uplift, np.nan)


def line_profiles(
    system: MooringSystem, state: MooringState, n: int = 101
) -> tuple[np.ndarray, np.ndarray]:
    """Return shape and tension along all lines, equally spaced in unstretched length from end a.

    Returns
    -------
    position : (..., lines, points, 3) array
        Position of `n` points on each line, in fixed axes [m].
    tension : (..., lines, points) array
        Tension at these points [N].
    """
    return solve_spans(system, state.point_position).profile(np.linspace(0, 1, n))


def point_rotations(system: MooringSystem, position: np.ndarray) -> np.ndarray:
    """Return the rotations (..., points, 3, 3) of the points of free bodies.

    Each is the rotation that best maps the body's points from `system.position` to `position`
    (..., points, 3). Points outside free bodies get the identity matrix.
    """
    rotations = np.array(np.broadcast_to(np.eye(3), (*position.shape, 3)))
    for body in system.bodies:
        now, initial = _arms(position, body), _arms(system.position, body)
        left, _, right = np.linalg.svd(now.mT @ initial)  # Kabsch's method
        left[..., 2] *= np.linalg.det(left @ right)[..., None]  # excludes a reflection
        rotations[..., body, :, :] = (left @ right)[..., None, :, :]
    return rotations


def point_axes(system: MooringSystem, position: np.ndarray) -> np.ndarray:
    """Return the axes (..., points, 3) of the points at positions (..., points, 3)."""
    return (point_rotations(system, position) @ system.point_axis[..., None])[..., 0]


def point_loads(system: MooringSystem, position: np.ndarray) -> np.ndarray:
    """Return weight, buoyancy, external force and current drag (..., points, 3) [N] on points."""
    if system.flow is None:
        return system.point_load
    axis = point_axes(system, position)
    velocity = current_velocity(system.flow, position[..., 2])
    normal_factor, axial_factor = 0.5 * system.density * system.point_drag.T  # ½ ρ Cd A
    drag = cylinder_drag(velocity, axis, normal_factor, axial_factor)
    return system.point_load + drag


# --- kinematics -----------------------------------------------------------------------------------


def _floaters(system: MooringSystem) -> np.ndarray:
    """Return the index of the floater of each vessel point."""
    return system.point_floater[system.points["vessel"]]


def _vessel_arms(system: MooringSystem, offset: np.ndarray) -> np.ndarray:
    """Return the lever arms (..., fairleads, 3) about the displaced floaters, in fixed axes."""
    angles = offset.reshape(*offset.shape[:-1], -1, 6)[..., 3:]
    axes = system.vessel_axes @ attitude(angles)[..., _floaters(system), :, :]
    return (axes @ system.position[..., system.points["vessel"], :, None])[..., 0]


def vessel_motion(system: MooringSystem, offset: np.ndarray) -> np.ndarray:
    """Return the displacement (..., fairleads, 3, dofs) of the fairleads per unit of each motion.

    It is the derivative of their position in fixed axes, at the floaters' `offset` (..., dofs).
    """
    angles = offset.reshape(*offset.shape[:-1], -1, 6)[..., 3:]  # (..., floaters, 3)
    floater = _floaters(system)

    # A small rotation θ moves a point at the arm r by θ × r.
    rotation_per_angle = system.vessel_axes @ attitude_rate(angles)[..., floater, :, :]
    d_angles = -skew(_vessel_arms(system, offset)) @ rotation_per_angle
    motion = np.concatenate(np.broadcast_arrays(system.vessel_axes, d_angles), axis=-1)

    # These six columns belong to the point's floater; those of the other floaters are zero.
    on_floater = np.eye(len(system.floater_origin))[floater, None, :, None]
    return (on_floater * motion[..., None, :]).reshape(*motion.shape[:-1], system.motions)


def _positions(
    system: MooringSystem,
    offset: np.ndarray,
    arm: np.ndarray,
    batch: tuple[int, ...],
    start: ArrayLike | None,
) -> np.ndarray:
    """Return the positions (*batch, points, 3) from which the search for equilibrium starts.

    Fairleads lie at their lever `arm` from the displaced floaters. Connect points are taken from
    `start`, if it is given.
    """
    position = np.array(np.broadcast_to(system.position, batch + system.position.shape[-2:]))
    floater = _floaters(system)
    # Surge, sway and heave of each fairlead's floater are given in the axes of its heading.
    translation = offset.reshape(*offset.shape[:-1], -1, 6, 1)[..., floater, :3, :]
    reference_point = system.floater_origin[floater] + (system.vessel_axes @ translation)[..., 0]
    position[..., system.points["vessel"], :] = reference_point + arm
    if start is not None:
        free = system.points["connect"]
        position[..., free, :] = np.asarray(start)[..., free, :]
    return position


def _arms(position: np.ndarray, body: np.ndarray) -> np.ndarray:
    """Return the positions (..., points, 3) of the points of a body, from their centroid."""
    return position[..., body, :] - position[..., body, :].mean(axis=-2, keepdims=True)


def _body_coordinates(system: MooringSystem) -> Iterator[tuple[np.ndarray, slice, slice, float]]:
    """Yield each free body's points, coordinates of translation and of rotation, and size [m]."""
    for k, body in enumerate(system.bodies):
        first = 3 * len(system.points["single"]) + 6 * k
        size = np.linalg.norm(_arms(system.position, body), axis=-1).max()
        yield body, slice(first, first + 3), slice(first + 3, first + 6), size or 1.0


def _free_motion(system: MooringSystem, position: np.ndarray) -> np.ndarray:
    """Return d(position) / d(free coordinates) (..., points, 3, free).

    The free coordinates are three translations for each single connect point, then six motions for
    each free body. A body's rotations are multiplied by its size, so that all are lengths.
    """
    single = system.points["single"]
    jacobian = np.zeros((*position.shape, 3 * len(single) + 6 * len(system.bodies)))
    coordinates = np.arange(3 * len(single)).reshape(-1, 3)  # x, y and z of each single point
    jacobian[..., single[:, None], np.arange(3), coordinates] = 1.0
    for body, translations, rotations, size in _body_coordinates(system):
        jacobian[..., body, :, translations] = np.eye(3)
        jacobian[..., body, :, rotations] = -skew(_arms(position, body)) / size
    return jacobian


def _moved(system: MooringSystem, position: np.ndarray, step: np.ndarray) -> np.ndarray:
    """Return the positions after a step (..., free) of the free coordinates.

    The step has three translations for each single connect point, then six motions for each free
    body. A body's rotations are multiplied by its size, so that all entries are lengths.
    """
    moved = np.array(position)
    single = system.points["single"]
    moved[..., single, :] += step[..., : 3 * len(single)].reshape(*step.shape[:-1], len(single), 3)
    for body, translations, rotations, size in _body_coordinates(system):
        arms = _arms(position, body)
        rotated_arms = arms @ rotation(step[..., rotations] / size).mT
        moved[..., body, :] += step[..., None, translations] + rotated_arms - arms
    return moved


def _on_seabed(
    system: MooringSystem, position: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Lift the connect points that have sunk into the seabed onto it, except those of free bodies.

    Returns
    -------
    lifted : (..., points, 3) array
        New position of all points [m].
    normal : (..., points, 3) array
        Upward normal of the seabed with a vertical component of 1; zero unless the point rests.
    penetration : (..., points) array
        Height by which each point was lifted [m].
    """
    single = system.points["single"]
    z = position[..., single, 2]
    depth = system.depth_at(position[..., single, :]) + system.point_seabed_offset[..., single]
    lifted = np.array(position)
    lifted[..., single, 2] = np.maximum(z, -depth)
    penetration = np.zeros(position.shape[:-1])
    penetration[..., single] = np.maximum(-depth - z, 0.0)

    resting = z <= -depth
    normal = np.zeros(position.shape)
    normal[..., single, 2] = resting
    if system.bathymetry is not None:
        _, slope = system.bathymetry.at(position[..., single, :])
        normal[..., single, :2] = resting[..., None] * slope
    return lifted, normal, penetration


def _sliding(motion: np.ndarray, normal: np.ndarray) -> np.ndarray:
    """Return motions (..., points, 3, free) in which the points on the seabed stay on it."""
    out = np.array(motion)
    out[..., 2, :] -= np.einsum("...i,...if->...f", normal, motion)
    return out


# --- connect points and free bodies ---------------------------------------------------------------


def _point_equilibrium(
    system: MooringSystem,
    position: np.ndarray,
    near: LineState | EndForces | None,
    imbalance: float,
) -> _Balance:
    """Move the connect points to their equilibrium; the caller checks whether it was reached.

    The energy of lines, weights and seabed is convex in the free coordinates, except for friction,
    which is weak. Damped Newton steps therefore converge: the damping grows until a step goes
    downhill and decreases afterwards.

    The search starts at `position` (..., points, 3), with the line forces of `near`. It ends when
    the forces on the points are below the fraction `imbalance` of the line forces.
    """
    longest = system.length.max()
    trial = _Balance(system, position, near)
    if trial.holds(imbalance):
        return trial
    force, stiffness, scale = trial.force, trial.stiffness(), trial.scale
    max_step = np.full(force.shape[-1], 0.3 * longest)
    for _, _, rotations, size in _body_coordinates(system):
        max_step[rotations] = _MAX_TURN * size

    # Each offset and design of the batch has a separate damping, and stops when it has converged.
    damping = np.zeros(force.shape[:-1])
    searching = np.ones(force.shape[:-1], dtype=bool)
    for _ in range(_MAX_POINT_STEPS):
        step = _damped_step(force, stiffness, damping, max_step)
        # The last line forces are a useful first guess only after a small step.
        near = trial.spans.lines if np.abs(step).max() < 0.01 * longest else None
        trial = _Balance(system, _moved(system, position, step), near)
        if trial.holds(imbalance):
            return trial

        new_force, new_stiffness = trial.force, trial.stiffness()
        accepted = searching & _is_improvement(system, step, force, new_force)
        position = np.where(accepted[..., None, None], trial.position, position)
        force = np.where(accepted[..., None], new_force, force)
        stiffness = np.where(accepted[..., None, None], new_stiffness, stiffness)
        scale = np.where(accepted, trial.scale, scale)

        # Below this force, rounding may turn any step uphill.
        near_zero = np.where(damping > 0, 1e-10, 1e-7) * scale
        at_rounding = (_max_norm(step) <= 1e-11 * longest) & (_max_norm(force) <= near_zero)
        searching = searching & ~(at_rounding | (_max_norm(force) <= imbalance * scale))
        if not searching.any():
            break

        damping = _next_damping(damping, accepted, new_stiffness)
    return _Balance(system, position, near=None)


def _is_improvement(
    system: MooringSystem, step: np.ndarray, force: np.ndarray, new_force: np.ndarray
) -> np.ndarray:
    """Return whether a step of the connect points goes downhill in energy or lowers the imbalance.

    `force` and `new_force` (..., coordinates) are the unbalanced forces before and after the step.
    """
    # Force times step is the downhill slope of the energy. A step may overshoot a little.
    slope_before, slope_after = (force * step).sum(-1), (new_force * step).sum(-1)
    downhill = slope_after >= -0.3 * slope_before
    improved = downhill | (_max_norm(new_force) < _max_norm(force))
    if system.bodies:  # their energy is not convex, and an upturned body must not attract
        improved &= slope_before >= 0
    return improved


def _next_damping(damping: np.ndarray, accepted: np.ndarray, stiffness: np.ndarray) -> np.ndarray:
    """Return the damping (...) of the next Newton step: less if the last was accepted, else more.

    A damping that is negligible beside the `stiffness` (..., coordinates, coordinates) falls to
    zero. After a rejected step, it is at least a thousandth of that stiffness.
    """
    typical = _mean_diagonal(stiffness)
    lowered = np.where(damping > 1e-6 * typical, 0.1 * damping, 0.0)
    raised = np.maximum(8 * damping, 1e-3 * typical)
    return np.where(accepted, lowered, raised)


def _max_norm(vector: np.ndarray) -> np.ndarray:
    return np.abs(vector).max(-1)


def _mean_diagonal(matrix: np.ndarray) -> np.ndarray:
    return np.abs(np.diagonal(matrix, axis1=-2, axis2=-1)).mean(axis=-1)


def _damped_step(
    force: np.ndarray, stiffness: np.ndarray, damping: np.ndarray, limit: np.ndarray
) -> np.ndarray:
    """Return the Newton step of the free coordinates, shortened to their limits (free,).

    The free coordinates are those of connect points and free bodies. The step solves
    (stiffness + damping I) step = force, so `damping` (...) [N/m] is numerical, not physical.
    """
    n = force.shape[-1]
    # slack lines leave directions without stiffness
    floor = 1e-10 * _mean_diagonal(stiffness) + 1e-6
    matrix = stiffness + (damping + floor)[..., None, None] * np.eye(n)
    step = np.linalg.solve(matrix, force[..., None])[..., 0]
    return step / np.maximum(_max_norm(step / limit), 1.0)[..., None]


def _seabed_stiffness(system: MooringSystem) -> float:
    """Return the stiffness [N/m] of the seabed under connect points.

    It carries the weight of all lines and points at a penetration of 1 m. The value is not
    critical, because the lines are solved with the points lifted onto the seabed.
    """
    line_weight = np.abs(system.weight_per_length * system.length).sum(axis=-1).max()
    return float(line_weight + np.abs(system.point_load).sum()) or 1.0


class _Balance:
    """The lines between points at trial positions (..., points, 3), solved from lines nearby.

    Attributes
    ----------
    lifted, normal : (..., points, 3) array
        See `_on_seabed`.
    force : (..., free) array
        What remains on the free coordinates [N].
    scale : (...) array
        The size of the forces of which it is the sum [N].
    """

    def __init__(
        self, system: MooringSystem, position: np.ndarray, near: LineState | EndForces | None
    ):
        """Solve the lines, and sum the unbalanced forces on the free coordinates.

        These are the motions of connect points and free bodies, at a trial `position`
        (..., points, 3). `near` is a first guess of the line forces. The imbalance is judged
        against `scale` [N].
        """
        self.system = system
        self.position = position
        self.lifted, self.normal, sunk = _on_seabed(system, position)
        self.spans = solve_spans(system, self.lifted, near)
        self.motion = _free_motion(system, position)

        # Lines, weights and the spring of the seabed load the points, and so the coordinates.
        self.on_points = _line_forces(system, self.spans) + point_loads(system, self.lifted)
        self.on_points += _seabed_stiffness(system) * sunk[..., None] * self.normal
        self.force = np.einsum("...pif,...pi->...f", self.motion, self.on_points)

        lines = self.spans.lines
        weight = np.abs(lines.weight * system.length).max(-1)
        self.scale = lines.tension.max(-1) + weight + np.abs(system.point_load).max()

    def holds(self, imbalance: float) -> bool:
        """Return whether no force exceeds a fraction of its scale."""
        return bool(np.all(_max_norm(self.force) <= imbalance * self.scale))

    def stiffness(self) -> np.ndarray:
        """Return -d(force) / d(free coordinates) (..., free, free)."""
        system, motion, normal = self.system, self.motion, self.normal
        rate = _sum_on_points(
            system, _end_force_jacobian(system, self.spans, _sliding(motion, normal))
        )
        return _free_stiffness(system, self.position, motion, normal, self.on_points, rate)


def _free_stiffness(
    system: MooringSystem,
    position: np.ndarray,
    motion: np.ndarray,
    normal: np.ndarray,
    force: np.ndarray,
    force_jacobian: np.ndarray,
) -> np.ndarray:
    """Return -d(force on the free coordinates) / d(coordinates) (..., free, coordinates).

    The free coordinates are the motions of connect points and free bodies. A body's rotations are
    multiplied by its size, so that all are lengths.

    Parameters
    ----------
    system : MooringSystem
        Moorings with connect points.
    position, normal, force : (..., points, 3) array
        Position of the points, normal of the seabed where they rest, and total force on them.
    motion : (..., points, 3, free) array
        d(position) / d(free coordinates).
    force_jacobian : (..., points, 3, coordinates) array
        d(force of the lines) / d(coordinates), of which the free ones are the last.
    """
    free_count = motion.shape[-1]
    # By virtual work, the transposed motions carry the forces on the points to the coordinates.
    virtual = motion.reshape(*motion.shape[:-3], -1, free_count)
    stiffness = -virtual.mT @ force_jacobian.reshape(*virtual.shape[:-1], -1)

    # The seabed is a spring along its normal. Adding to the view `free_block` changes `stiffness`.
    free_block = stiffness[..., -free_count:]
    normal_motion = np.einsum("...i,...if->...f", normal, motion)
    free_block += _seabed_stiffness(system) * normal_motion.mT @ normal_motion

    for body, _, rotations, size in _body_coordinates(system):
        block = free_block[..., rotations, rotations]
        lever = skew(_arms(position, body)) / size
        # Rotating a rod about its axis moves no point, so an arbitrary spring holds that motion.
        inertia, axes = np.linalg.eigh((lever.mT @ lever).sum(axis=-3))
        idle = axes * (inertia < 1e-9)[..., None, :]
        block += _seabed_stiffness(system) * idle @ idle.mT
        # The geometric stiffness -Σ [F]× [r]× of the mean forces is symmetric in equilibrium.
        geometric = (skew(force[..., body, :]) @ lever).sum(axis=-3) / size
        block -= (geometric + geometric.mT) / 2
    return stiffness


def _check_converged(
    system: MooringSystem, position: np.ndarray, force: np.ndarray, scale: np.ndarray
) -> None:
    """Raise ValueError with the points out of equilibrium, or with bodies below the seabed.

    `force` (..., free) is what remains on the free coordinates, and `scale` (...) the size of the
    line forces [N].
    """

    unbalanced = ~(np.abs(force) <= 1e-6 * scale[..., None])
    if unbalanced.any():
        # The message names the points that an unbalanced coordinate moves.
        affected = unbalanced[..., None, None, :] & (_free_motion(system, position) != 0)
        point_axis = -3  # of (..., points, 3, free)
        which = named_points(system, affected.nonzero()[point_axis])
        raise ValueError(f"{which}: no equilibrium found; check its lines, mass, volume and force")

    sunk = (system.point_body > 0) & (position[..., 2] < -system.depth_at(position))
    if sunk.any():
        which = named_points(system, sunk.nonzero()[-1])
        raise ValueError(
            f"{which}: its free body or rod reaches the seabed, which is not modelled; "
            "replace it by a free point"
        )


# --- lines ----------------------------------------------------------------------------------------


def _check_reach(system: MooringSystem, spans: Spans) -> None:
    """Raise ValueError with the lines whose ends are more than twice their length apart.

    Soft springs, as in a wave basin, may stretch further.
    """
    x, z = spans.span
    is_spring = np.linalg.norm(spans.force, axis=-1).max(axis=-1) < _SPRING_TENSION
    reaches = (x * x + z * z <= 4 * system.length**2) | is_spring
    if not reaches.all():
        first = np.unravel_index(np.argmin(reaches), reaches.shape)
        length = np.broadcast_to(system.length, reaches.shape)[first]
        refuse_lines(
            system,
            ~reaches,
            "the line cannot reach: it would stretch to more than twice its length; lengthen it or "
            f"check both ends (horizontal {x[first]:g} m, vertical {z[first]:g} m, unstretched "
            f"length {length:g} m)",
        )


def _end_force_jacobian(
    system: MooringSystem, spans: Spans, point_jacobian: np.ndarray
) -> np.ndarray:
    """Return the Jacobian (..., lines, 2, 3, coordinates) of the end forces, by the chain rule."""
    ends = point_jacobian[..., system.ends, :, :]
    gradient = span_gradient(system, spans)
    return (gradient @ ends.reshape(*ends.shape[:-3], 6, -1)).reshape(ends.shape)


def _sum_on_points(system: MooringSystem, at_ends: np.ndarray) -> np.ndarray:
    """Sum vectors (..., lines, 2, 3, columns) at line ends to (..., points, 3, columns)."""
    incidence = np.eye(len(system.point_names))[:, system.ends.ravel()]
    sums = incidence @ at_ends.reshape(*at_ends.shape[:-4], system.ends.size, -1)
    return sums.reshape(*sums.shape[:-1], 3, -1)


def _line_forces(system: MooringSystem, spans: Spans) -> np.ndarray:
    """Return the forces (..., points, 3) of the lines on all points."""
    return _sum_on_points(system, spans.force[..., None])[..., 0]


# --- the whole system -----------------------------------------------------------------------------


def _loads(
    system: MooringSystem, offset: np.ndarray, arm: np.ndarray, position: np.ndarray, spans: Spans
) -> MooringForces:
    """Return the end tensions of solved lines, and the resultant on each floater.

    It includes the weight, buoyancy and external force of the points on the floater.
    `arm` (..., fairleads, 3) are the lever arms of the fairleads, and `position` is that of all
    points.
    """
    on_points = _line_forces(system, spans) + system.point_load
    on_vessel = on_points[..., system.points["vessel"], :, None]
    total = _sum_on_floaters(system, on_vessel, skew(arm) @ on_vessel)[..., 0]

    anchor, fairlead = 0, 1  # along the last axis of the next three arrays
    horizontal = np.hypot(spans.force[..., 0], spans.force[..., 1])
    vertical = spans.force[..., 2]
    tension = np.hypot(horizontal, vertical)
    return MooringForces(
        offset=np.array(np.broadcast_to(offset, total.shape)),
        force=total,
        fairlead_tension=tension[..., fairlead],
        anchor_tension=tension[..., anchor],
        fairlead_horizontal=horizontal[..., fairlead],
        fairlead_vertical=-vertical[..., fairlead],
        anchor_horizontal=horizontal[..., anchor],
        anchor_vertical=vertical[..., anchor],
        grounded_length=np.diff(spans.touchdown)[..., 0] * system.length,
        point_position=position,
    )


def _with_derivatives(
    system: MooringSystem,
    loads: MooringForces,
    arm: np.ndarray,
    spans: Spans,
    normal: np.ndarray | None,
) -> MooringState:
    """Add stiffness and tension gradients to the results of `_solve_network`.

    `normal` is that of the seabed under the connect points, and None if there are no such points.
    """
    position = loads.point_position
    vessel = system.points["vessel"]

    # Each d_ is a derivative with respect to the platform's and then the free coordinates.
    # The free coordinates are the motions of connect points and free bodies.
    d_fairleads = vessel_motion(system, loads.offset)
    d_position = np.zeros((*position.shape, system.motions))
    d_position[..., vessel, :, :] = d_fairleads
    if normal is not None:
        free = _free_motion(system, position)
        d_position = np.concatenate([d_position, _sliding(free, normal)], axis=-1)
    d_end_force = _end_force_jacobian(system, spans, d_position)
    force = _line_forces(system, spans)
    d_force = _sum_on_points(system, d_end_force)

    # The connect points stay in equilibrium, which eliminates the free coordinates.
    if normal is not None:
        total_force = force + point_loads(system, position)
        free_stiffness = _free_stiffness(system, position, free, normal, total_force, d_force)
        condensation = _static_condensation(free_stiffness)
        d_force = d_force @ condensation[..., None, :, :]
        d_end_force = d_end_force @ condensation[..., None, None, :, :]

    # -d(r × F) = r × (-dF) + F × dr, where only rotations change the arm r.
    force_stiffness = -d_force[..., vessel, :, :]
    is_rotation = np.arange(system.motions) % 6 >= 3
    d_arm = d_fairleads * is_rotation
    on_vessel = (force + system.point_load)[..., vessel, :]
    moment_stiffness = skew(arm) @ force_stiffness + skew(on_vessel) @ d_arm

    d_tension = _tension_gradient(spans.force, d_end_force)
    anchor, fairlead = 0, 1
    return MooringState(
        **vars(loads),
        stiffness=_sum_on_floaters(system, force_stiffness, moment_stiffness),
        tension_gradient=d_tension[..., fairlead, :],
        anchor_tension_gradient=d_tension[..., anchor, :],
    )


def _tension_gradient(force: np.ndarray, d_force: np.ndarray) -> np.ndarray:
    """Return the gradient (..., dofs) of the tension |F| at the end of a line; zero if it is slack.

    It is the component of `d_force` (..., 3, dofs) along the `force` F (..., 3).
    """
    tension = np.linalg.norm(force, axis=-1, keepdims=True)
    tangent = force / np.where(tension > 0, tension, 1.0)
    return (tangent[..., None, :] @ d_force)[..., 0, :]


def _sum_on_floaters(system: MooringSystem, force: np.ndarray, moment: np.ndarray) -> np.ndarray:
    """Sum global forces and moments (..., fairleads, 3, columns) to loads (..., dofs, columns)."""
    to_floater_axes = system.vessel_axes.mT
    floater = _floaters(system)
    loads = np.concatenate([to_floater_axes @ force, to_floater_axes @ moment], axis=-2)
    by_floater = [
        loads[..., floater == k, :, :].sum(axis=-3) for k in range(len(system.floater_origin))
    ]
    return np.concatenate(by_floater, axis=-2)


def _static_condensation(stiffness: np.ndarray) -> np.ndarray:
    """Return d(platform and free coordinates) / d(platform coordinates) (..., dofs + free, dofs).

    `stiffness` (..., free, dofs + free) is [K_fp, K_ff]. The free coordinates stay in equilibrium,
    so they follow the platform by -K_ff⁻¹ K_fp.
    """
    dofs = stiffness.shape[-1] - stiffness.shape[-2]
    free_block, coupling = stiffness[..., dofs:], stiffness[..., :dofs]
    try:
        free = -np.linalg.solve(free_block, coupling)
    except np.linalg.LinAlgError:  # points held by slack lines only: they stay
        free = -np.linalg.pinv(free_block, rcond=1e-14) @ coupling
    return np.concatenate(
        [np.broadcast_to(np.eye(dofs), free.shape[:-2] + (dofs, dofs)), free], axis=-2
    )


def fairlead_forces(mooring: MooringSystem, state: MooringForces) -> np.ndarray:
    """Return the forces (..., lines, 3) [N] of solved lines on their fairleads.

    They are in fixed axes. The horizontal part points from the fairlead towards the anchor.
    """
    plan = state.point_position[..., :2]
    to_anchor = plan[..., mooring.end_a, :] - plan[..., mooring.end_b, :]
    direction = to_anchor / np.maximum(np.linalg.norm(to_anchor, axis=-1, keepdims=True), 1e-9)
    horizontal = state.fairlead_horizontal[..., None] * direction
    return np.concatenate([horizontal, -state.fairlead_vertical[..., None]], axis=-1)


def line_pull(mooring: MooringSystem, at_rest: MooringState) -> tuple[float, float]:
    """Return the downward pull of the lines on a floater [N], and its mean elevation [m]."""
    pulls = np.zeros(len(mooring.point_kind))
    np.add.at(pulls, mooring.end_b, np.abs(at_rest.fairlead_vertical))
    np.add.at(pulls, mooring.end_a, np.abs(at_rest.anchor_vertical))
    fairleads = mooring.points["vessel"]
    if not pulls[fairleads].any():
        return 0.0, 0.0
    height = np.average(mooring.position[fairleads, 2], weights=pulls[fairleads])
    return -float(at_rest.force[2]), float(height)
