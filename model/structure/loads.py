"""Inertial, gravitational and elastic loads of the rotating structure, linearised.

With the coordinates x and the azimuth ψ = Ω t, a point at r(x, ψ) has the acceleration
J x'' + 2 Ω J_ψ x' + Ω² r_ψψ to first order, where J = ∂r/∂x. Mass, gyroscopic, centrifugal and
gravitational terms are the virtual work of these accelerations and of gravity. Derivatives by the
coordinates are central differences of `Pose`, and those by the azimuth are spectral.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np
from numpy.typing import NDArray

from model.structure.kinematics import (
    ACCELERATIONS,
    BLADES,
    COORDINATES,
    DRIVETRAIN,
    GENERATOR,
    PITCH,
    THRUST_ROW,
    TORQUE_ROW,
    TOWER,
    YAW,
    BladePoints,
    Kinematics,
    Pose,
)

_STEP = 1e-4  # m or rad; truncation and rounding errors are both about 1e-8


@dataclass(frozen=True, eq=False)
class MeanState:
    """The state about which the turbine is linearised, with its neighbours for differences.

    Attributes
    ----------
    coordinates : (23,) array
        See `COORDINATES`.
    rotor_speed : float
        [rad/s]
    """

    kinematics: Kinematics
    coordinates: NDArray
    rotor_speed: float = 0.0

    @cached_property
    def columns(self) -> list[int]:
        """Indices of the c coordinates that can vary."""
        varying = (*COORDINATES[:6], *self.kinematics.dofs, *COORDINATES[GENERATOR:])
        return [k for k, name in enumerate(COORDINATES) if name in varying]

    @cached_property
    def pose(self) -> Pose:
        """The mean pose, with b = 1."""
        return Pose(self.kinematics, self.coordinates[None])

    @cached_property
    def varied(self) -> Pose:
        """The poses (b = 2 c) with one coordinate increased, then with one decreased."""
        steps = _STEP * np.eye(len(COORDINATES))[self.columns]
        return Pose(self.kinematics, self.coordinates + np.vstack([steps, -steps]))

    def slope(self, values: NDArray) -> NDArray:
        """Return the derivatives (c, ...) of values (2 c, ...) in the `varied` poses."""
        return (values[: len(self.columns)] - values[len(self.columns) :]) / (2 * _STEP)

    def widened(self, slopes: NDArray) -> NDArray:
        """Return derivatives (c, ...) as (..., 23), zero for the coordinates that are locked."""
        out = np.zeros((*slopes.shape[1:], len(COORDINATES)))
        out[..., self.columns] = np.moveaxis(slopes, 0, -1)
        return out


@dataclass(frozen=True, eq=False, kw_only=True)
class LinearLoads:
    """The p rows f - K δx - B x' - M x'' of c coordinates x, in SI units.

    Attributes
    ----------
    force : (p,) array
    mass, damping, stiffness : (p, c) array
    """

    force: NDArray
    mass: NDArray
    damping: NDArray
    stiffness: NDArray

    def __add__(self, other: LinearLoads) -> LinearLoads:
        return LinearLoads(**{k: value + getattr(other, k) for k, value in vars(self).items()})

    def combined(self, rows: NDArray) -> LinearLoads:
        """Return linear combinations (r, p) of the rows."""
        return LinearLoads(**{key: rows @ value for key, value in vars(self).items()})


def structural_loads(state: MeanState) -> LinearLoads:
    """Return all loads of the structure without air. The acceleration rows are those of the IMU."""
    total = _blades(state) + _tower_and_nacelle(state) + _rotary_inertia(state) + _springs(state)
    rows, position = state.kinematics.rows, state.kinematics.structure.accelerometer
    total = total.combined(np.diag(~np.isin(rows, (THRUST_ROW, TORQUE_ROW))))
    mass, motion = total.mass.copy(), state.slope(state.varied.on_nacelle(position))
    mass[np.isin(rows, ACCELERATIONS)] = -state.widened(motion @ state.pose.shaft[0])
    return replace(total, mass=mass)


def blade_weight(state: MeanState, pose: Pose) -> tuple[BladePoints, NDArray]:
    """Return the mass points of the blade, and the rows (b, a, p) of gravity and rotation."""
    kinematics, rotor = state.kinematics, state.kinematics.structure.rotor
    points = BladePoints(pose, rotor.node_radius)
    acceleration = np.zeros_like(points.position)
    if state.rotor_speed:
        acceleration += state.rotor_speed**2 * kinematics.by_azimuth(
            kinematics.by_azimuth(points.position)
        )
    acceleration[..., 2] += kinematics.structure.gravity
    return points, points.loads(-rotor.node_mass[:, None] * acceleration)


def _blades(state: MeanState) -> LinearLoads:
    points, steady = blade_weight(state, state.pose)
    moved, varied = blade_weight(state, state.varied)
    momentum = state.kinematics.structure.rotor.node_mass[:, None] * state.slope(moved.position)
    coriolis = 2 * state.rotor_speed * state.kinematics.by_azimuth(momentum)
    return LinearLoads(
        force=steady[0].mean(axis=0),
        mass=state.widened(points.loads(momentum).mean(axis=1)),
        damping=state.widened(points.loads(coriolis).mean(axis=1)),
        stiffness=-state.widened(state.slope(varied.mean(axis=1))),
    )


def _tower_and_nacelle(state: MeanState) -> LinearLoads:
    """Return the loads of the point masses of tower, nacelle and hub."""
    structure, pose, varied = state.kinematics.structure, state.pose, state.varied
    rotor, nodes = structure.rotor, state.kinematics.modes.mass[:, None]
    hub = rotor.apex + rotor.hub_offset * np.array([np.cos(rotor.tilt), 0.0, np.sin(rotor.tilt)])
    bodies = (structure.nacelle.mass, structure.nacelle.centre), (rotor.hub_mass, hub)
    gravity = np.array([[0.0, 0.0, -structure.gravity]])

    def weight(at: Pose) -> NDArray:
        above = sum(at.nacelle_loads(at.on_nacelle(centre), m * gravity) for m, centre in bodies)
        return above + at.tower_loads(nodes * gravity)

    mass = pose.tower_loads(nodes * state.slope(varied.tower))
    for m, centre in bodies:
        motion = state.slope(varied.on_nacelle(centre))
        mass = mass + pose.nacelle_loads(pose.on_nacelle(centre), m * motion)
    return LinearLoads(
        force=weight(pose)[0],
        mass=state.widened(mass),
        damping=state.widened(0 * mass),
        stiffness=-state.widened(state.slope(weight(varied))),
    )


def _rotary_inertia(state: MeanState) -> LinearLoads:
    """Return the loads of the inertia of the nacelle, and of hub and generator about the shaft."""
    structure, pose = state.kinematics.structure, state.pose
    axes, shaft, drivetrain = pose.nacelle[0], pose.shaft[0, :, 0], structure.drivetrain
    turn = state.widened((state.slope(state.varied.nacelle) @ axes.T)[:, [2, 0, 1], [1, 2, 0]])
    rows, unit = pose.nacelle_rows[0, :, 3:], np.eye(len(COORDINATES))
    mass = rows @ axes @ structure.nacelle.inertia @ axes.T @ turn
    damping = np.zeros_like(mass)
    for inertia, spin in (
        (structure.rotor.hub_inertia, unit[GENERATOR] + unit[DRIVETRAIN]),
        (drivetrain.generator_inertia, drivetrain.gear_ratio * unit[GENERATOR]),
    ):
        virtual = rows @ shaft + np.pad(spin[:PITCH], (0, len(rows) - PITCH))
        mass += inertia * np.outer(virtual, shaft @ turn + spin)
        momentum = inertia * spin[GENERATOR] * state.rotor_speed * shaft
        damping += rows @ np.cross(turn, momentum, axis=0)
    return LinearLoads(force=np.zeros(len(rows)), mass=mass, damping=damping, stiffness=0 * mass)


def _springs(state: MeanState) -> LinearLoads:
    """Return the elastic loads and the structural damping."""
    kinematics, structure = state.kinematics, state.kinematics.structure
    rotor, mixing = structure.rotor, kinematics.tower_axes[1]
    stiffness, damping = np.zeros((2, len(kinematics.rows), len(COORDINATES)))
    stiffness[TOWER, TOWER] = mixing.T @ kinematics.modes.stiffness @ mixing
    damping[TOWER, TOWER] = mixing.T @ kinematics.modes.damping @ mixing
    for k, spring in ((YAW, structure.yaw_bearing), (DRIVETRAIN, structure.drivetrain)):
        stiffness[k, k], damping[k, k] = spring.stiffness, spring.damping
    if structure.blade is not None:
        elastic, viscous = structure.blade.elastic_matrices(
            rotor.node_radius[:-1], rotor.node_mass[:-1]
        )
        weights = rotor.blades * np.diag([1.0, 0.5, 0.5])
        rate = state.rotor_speed * np.array([[0.0, 0.0, 0.0], [0.0, 0.0, 1.0], [0.0, -1.0, 0.0]])
        stiffness[BLADES, BLADES] = np.kron(elastic, weights) + np.kron(viscous, weights @ rate)
        damping[BLADES, BLADES] = np.kron(viscous, weights)
    force = -stiffness @ state.coordinates
    return LinearLoads(force=force, mass=0 * damping, damping=damping, stiffness=stiffness)
