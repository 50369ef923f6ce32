"""Inertial, gravitational and elastic loads of the rotating structure, linearised.

With the coordinates x and the azimuth ψ = Ω t, a point at r(x, ψ) has the acceleration
J x'' + 2 Ω J_ψ x' + Ω² r_ψψ to first order, where J = ∂r/∂x. Mass, gyroscopic, centrifugal and
gravitational terms are the virtual work of these accelerations and of gravity. The stiffness is a
central difference of `Pose`, and derivatives by the azimuth are spectral.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import attitude_rate, point_motion, rotation, rotation_rate
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.structure.kinematics import (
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
    YAW_BEARING,
    Kinematics,
    Pose,
)
from fowtio_model.turbine.structure.matrices import mass_matrix

_STEP = 1e-4  # m or rad; truncation and rounding errors are both about 1e-8
# The derivative of collective + cosine cos ψ + sine sin ψ by the azimuth ψ, in the same three parts
_BY_AZIMUTH = np.array([[0.0, 0.0, 0.0], [0.0, 0.0, 1.0], [0.0, -1.0, 0.0]])


@dataclass(frozen=True, eq=False)
class MeanState:
    """The state about which the turbine is linearised, with its neighbours for differences.

    Attributes
    ----------
    coordinates : (23,) array
        See `COORDINATES`.
    rotor_speed : float
        Mean speed of the rotor [rad/s].
    """

    kinematics: Kinematics
    coordinates: np.ndarray
    rotor_speed: float = 0.0

    @cached_property
    def free_coordinates(self) -> list[int]:
        """Indices of the coordinates that can vary."""
        varying = (*COORDINATES[:6], *self.kinematics.dofs, *COORDINATES[GENERATOR:])
        return [k for k, name in enumerate(COORDINATES) if name in varying]

    @cached_property
    def velocities(self) -> np.ndarray:
        """The motion per unit rate of each varying coordinate, in virtual displacements.

        Each generalised force or section load in `Kinematics.load_names` is the work on one virtual
        displacement. The matrix (varying coordinates, rows) combines these into the true motion. It
        is the identity, except for the blade pitch and for the effects of the mean deflection.
        """
        kinematics = self.kinematics
        position = self.coordinates
        velocities = np.eye(len(COORDINATES), len(kinematics.load_names))
        velocities[PITCH] = 0.0  # the inertia loads of the pitching blade are neglected
        velocities[3:6, 3:6] = attitude_rate(position[3:6]).T  # angular velocity per angle rate

        # Multi-blade coordinates stay fixed in space, so a blade that turns changes its deflection.
        # This is d/dψ of collective + cosine cos ψ + sine sin ψ, for each of the three blade modes.
        bending = np.kron(np.eye(3), _BY_AZIMUTH) @ position[BLADES]
        velocities[[DRIVETRAIN, GENERATOR], BLADES] = bending

        # The three moment rows of the yaw bearing rotate everything above the tower.
        velocities[TOWER, YAW_BEARING[3:]] = self._top_rotation_correction().T
        return velocities[self.free_coordinates]

    def _top_rotation_correction(self) -> np.ndarray:
        """Return the true less the virtual rotation (3, tower modes) of the top, in its own axes.

        The virtual displacement of a tower mode rotates the top by the mode's slope. If the top is
        already tilted, the true angular velocity is J slope, with J of `rotation_rate`.
        """
        _, _, slopes, _ = self.kinematics.tower_points
        top = self.kinematics.structure.tower.nodes + 1  # it follows the nodes and the base
        slope = slopes[top]
        tilt = slope @ self.coordinates[TOWER]
        return rotation(tilt).T @ (rotation_rate(tilt) - np.eye(3)) @ slope

    @cached_property
    def pose(self) -> Pose:
        """The single pose of the mean coordinates."""
        return Pose(self.kinematics, self.coordinates[None])

    @cached_property
    def perturbed_poses(self) -> Pose:
        """The poses with each free coordinate increased by a step, then with each decreased."""
        steps = _STEP * np.eye(len(COORDINATES))[self.free_coordinates]
        return Pose(self.kinematics, self.coordinates + np.vstack([steps, -steps]))

    def central_difference(self, values: np.ndarray) -> np.ndarray:
        """Return the derivatives (free coordinates, ...) of values in the `perturbed_poses`."""
        count = len(self.free_coordinates)
        return (values[:count] - values[count:]) / (2 * _STEP)

    def jacobian(self, values: np.ndarray) -> np.ndarray:
        """Return the derivatives (..., coordinates) of values in the `perturbed_poses`."""
        return self.padded_with_locked(self.central_difference(values))

    def padded_with_locked(self, slopes: np.ndarray) -> np.ndarray:
        """Return derivatives (free coordinates, ...) as (..., coordinates), zero where locked."""
        out = np.zeros((*slopes.shape[1:], len(COORDINATES)))
        out[..., self.free_coordinates] = np.moveaxis(slopes, 0, -1)
        return out


@dataclass(frozen=True, eq=False, kw_only=True)
class LinearLoads:
    """Generalised loads f - K δx - B x' - M x'' that are linear in coordinates x, in SI units.

    Attributes
    ----------
    force : (rows,) array
    mass, damping, stiffness : (rows, columns) array
    """

    force: np.ndarray
    mass: np.ndarray
    damping: np.ndarray
    stiffness: np.ndarray

    def __add__(self, other: LinearLoads) -> LinearLoads:
        return LinearLoads(**{k: value + getattr(other, k) for k, value in vars(self).items()})

    def combined(self, rows: np.ndarray) -> LinearLoads:
        """Return linear combinations of the loads, given their weights (combinations, rows)."""
        return LinearLoads(**{key: rows @ value for key, value in vars(self).items()})


def structural_loads(state: MeanState) -> LinearLoads:
    """Return inertia, weight and elastic loads (rows, coordinates), linearised about a state.

    The rows are the generalised forces and output channels, the nacelle's accelerometer included.
    The rows of thrust and torque are zero, because they hold aerodynamic loads only.
    """
    kinematics = state.kinematics
    elastic, viscous = _springs(kinematics, state.rotor_speed)
    loads = LinearLoads(
        force=_steady_loads(state, state.pose)[0] - elastic @ state.coordinates,
        mass=_mass(state),
        damping=viscous + _gyroscopic(state),
        stiffness=elastic - state.jacobian(_steady_loads(state, state.perturbed_poses)),
    )
    aerodynamic = np.isin(kinematics.load_names, (THRUST_ROW, TORQUE_ROW))
    return loads.combined(np.diag(~aerodynamic))


def blade_weight(state: MeanState, pose: Pose) -> np.ndarray:
    """Return the loads (poses, azimuths, rows) of the blades' weight and centrifugal forces.

    A mass m at the position r has the force -m (Ω² ∂²r/∂ψ² + g e_z), with the rotor speed Ω and the
    azimuth ψ. A pose is one deflected state of the turbine, and the rows are its generalised forces
    and section loads.
    """
    kinematics = state.kinematics
    rotor = state.kinematics.structure.rotor
    points = pose.blade
    acceleration = np.zeros_like(points.position)
    if state.rotor_speed:
        acceleration += state.rotor_speed**2 * kinematics.azimuth_derivative(
            kinematics.azimuth_derivative(points.position)
        )
    acceleration[..., 2] += kinematics.structure.gravity
    return points.loads(-rotor.node_mass[:, None] * acceleration)


def _steady_loads(state: MeanState, pose: Pose) -> np.ndarray:
    """Return the loads (poses, rows) of weights and centrifugal forces, and the tip deflections.

    A pose is one deflected state of the turbine. The rows are its generalised forces and output
    channels. The tip deflections have rows of their own, so the sum mixes no units.
    """
    structure = state.kinematics.structure
    gravity = np.array([[0.0, 0.0, -structure.gravity]])
    nacelle = pose.on_nacelle(structure.nacelle.centre)
    return (
        blade_weight(state, pose).mean(axis=1)
        + pose.nacelle_loads(pose.hub, structure.rotor.hub_mass * gravity)
        + pose.nacelle_loads(nacelle, structure.nacelle.mass * gravity)
        + pose.tower_loads(state.kinematics.modes.mass[:, None] * gravity)
        + pose.tip_deflections()
    )


def _mass(state: MeanState) -> np.ndarray:
    """Return the matrix M (rows, coordinates) with which accelerations x'' give the rows -M x''.

    The rows are the generalised forces and the output channels of `Kinematics.load_names`. For the
    loads among them, M is a mass matrix. Three channels are the readings of the accelerometer on
    the nacelle, which are also linear in x''. The columns of locked coordinates are zero.
    """
    kinematics = state.kinematics
    pose = state.pose
    mass = mass_matrix(pose, state.velocities)  # (rows, free coordinates)

    # The position of the accelerometer. The index 0 selects the only pose, the mean one.
    sensor = pose.on_nacelle(kinematics.structure.accelerometer)[0]
    # Translation and rotation (6, free coordinates) of the nacelle per unit of each coordinate
    nacelle_motion = (state.velocities @ pose.nacelle_rows[0]).T
    sensor_motion = point_motion(sensor) @ nacelle_motion
    # The sensor has the axes of the shaft. The sign is negative because a row stands for -M x''.
    mass[np.isin(kinematics.load_names, ACCELERATIONS)] = -pose.shaft[0].T @ sensor_motion
    return state.padded_with_locked(mass.T)


def _gyroscopic(state: MeanState) -> np.ndarray:
    """Return the gyroscopic damping (rows, coordinates) of blades, hub and generator.

    The rows are the generalised forces and section loads. `state.velocities` is the motion per unit
    rate of each free coordinate.
    """
    kinematics = state.kinematics
    pose = state.pose
    rotor = kinematics.structure.rotor
    drivetrain = kinematics.structure.drivetrain
    blade = pose.blade

    # A blade mass with the motion J x has the Coriolis acceleration 2 Ω (∂J/∂ψ) x'.
    coriolis = (
        2 * rotor.node_mass[:, None] * kinematics.azimuth_derivative(blade.motion(state.velocities))
    )

    # A rotation rate ω of the nacelle changes the angular momentum H of the shafts by ω × H.
    inertia = rotor.hub_inertia + drivetrain.gear_ratio * drivetrain.generator_inertia
    nacelle_rotation = pose.nacelle_rows[0, :, 3:]  # (rows, 3), in each row's virtual displacement
    shaft_axis = pose.shaft[0, :, 0]
    angular_velocity = state.velocities @ nacelle_rotation  # (free coordinates, 3)
    spinning = np.cross(angular_velocity, inertia * shaft_axis) @ nacelle_rotation.T

    # Both terms (free coordinates, rows) are per unit Ω, and the blade loads are averaged over the
    # azimuth. The padding transposes their sum, and adds zero columns for the locked coordinates.
    return state.rotor_speed * state.padded_with_locked(
        blade.loads(coriolis).mean(axis=1) + spinning
    )


def _springs(kinematics: Kinematics, rotor_speed: float) -> tuple[np.ndarray, np.ndarray]:
    """Return the elastic stiffness and the structural damping, both (loads, coordinates).

    They comprise tower, yaw bearing, drivetrain and blades. The blades are in multi-blade
    coordinates, which makes their stiffness depend on the rotor speed [rad/s].
    """
    structure = kinematics.structure
    rotor = structure.rotor
    _, mixing = kinematics.tower_axes  # amplitudes of the tower modes per coordinate
    stiffness, damping = np.zeros((2, len(kinematics.load_names), len(COORDINATES)))
    stiffness[TOWER, TOWER] = mixing.T @ kinematics.modes.stiffness @ mixing
    damping[TOWER, TOWER] = mixing.T @ kinematics.modes.damping @ mixing
    for k, spring in ((YAW, structure.yaw_bearing), (DRIVETRAIN, structure.drivetrain)):
        stiffness[k, k] = spring.stiffness
        damping[k, k] = spring.damping

    if structure.blade is not None:
        # The last node is the tip mass, which ElastoDyn's damping leaves out.
        elastic, viscous = structure.blade.elastic_matrices(
            rotor.node_radius[:-1], rotor.node_mass[:-1]
        )
        # Each blade mode has three coordinates: q = collective + cosine cos ψ + sine sin ψ at the
        # azimuth ψ. `np.kron` expands a matrix of the modes to them, mode by mode.
        weights = rotor.blades * np.diag([1.0, 0.5, 0.5])  # Σ 1, Σ cos² ψ, Σ sin² ψ over the blades
        # Constant cosine and sine coordinates are a vibration of the blade at the rate Ω ∂q/∂ψ.
        # Its damping resists that, and so appears in the stiffness.
        rate = rotor_speed * _BY_AZIMUTH
        stiffness[BLADES, BLADES] = np.kron(elastic, weights) + np.kron(viscous, weights @ rate)
        damping[BLADES, BLADES] = np.kron(viscous, weights)
    return stiffness, damping
