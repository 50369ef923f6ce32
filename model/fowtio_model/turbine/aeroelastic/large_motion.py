"""What the linear turbine lacks in finite rotations.

Theory: docs/theory/methods.md#harmonic-balance
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np
import scipy

from fowtio_model.conventions import euler_angles
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.force import Force, NonlinearForce
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.storage import pieces
from fowtio_model.turbine.aero.performance import spinning_inertia
from fowtio_model.turbine.aeroelastic.turbine import AeroelasticTurbine, rotor_azimuths
from fowtio_model.turbine.structure.kinematics import (
    ACCELERATIONS,
    COORDINATES,
    GENERATOR,
    PITCH,
    THRUST_ROW,
    TORQUE_ROW,
    Pose,
)
from fowtio_model.turbine.structure.loads import MeanState

_STEP = 0.5  # s at full scale; faster motions are small
_BLOCK = 1500  # instants whose poses are evaluated at a time
_COLUMNS = 48  # time series that are differentiated at a time


def with_each_blade(turbine: AeroelasticTurbine) -> MeanState:
    """Return the mean state with one azimuth for each blade."""
    kinematics = turbine.kinematics
    azimuths = rotor_azimuths(kinematics.structure.rotor.blades, kinematics.azimuth[0])
    return MeanState(replace(kinematics, azimuth=azimuths), turbine.state.coordinates)


class LargeRotations(Force, NonlinearForce):
    """Inertia and weight of platform and turbine in the instantaneous pose, less their tangent.

    The masses of the rotor are at rest here, and its spin adds the moment of a rigid gyroscope.

    Parameters
    ----------
    weak : bool
        Whether the rotations are so small that the residual hardly changes the motion.
    """

    name = "large rotations"

    def __init__(
        self, turbine: AeroelasticTurbine, platform: RigidBody, record: PeriodicRecord, weak: bool
    ) -> None:
        """Replace the platform by point masses, and linearise the loads of all masses.

        The loads are the generalised forces and output channels due to weight and inertia. For the
        turbine's coordinates q, their linear form is steady + d_position δq + d_acceleration q''.
        It is later subtracted from the exact loads. `weak` tells that the rotations are so small
        that this difference hardly changes the motion.
        """
        self.turbine = turbine
        self.record = record
        self.weak, self.dominant = weak, not weak
        self.dofs = turbine.dofs
        self.names = (*turbine.channels.names, "PtfmRoll", "PtfmPitch", "PtfmYaw")
        self.platform_points, self.platform_masses = _equivalent_point_masses(platform)

        # The derivatives are central differences over the `perturbed_poses`, in which one free
        # coordinate at a time is moved by a small step. `positions` has an array (poses, ..., 3)
        # for each part of the turbine. The mean pose is a single one, hence `zeros[:1]`.
        self.state = state = with_each_blade(turbine)
        positions = self._points(state.perturbed_poses)
        no_acceleration = [0 * points for points in positions]
        self.d_position = state.jacobian(self._mass_loads(state.perturbed_poses, no_acceleration))
        self.steady = self._mass_loads(state.pose, [zeros[:1] for zeros in no_acceleration])
        # A unit acceleration of a coordinate q gives a point at r the acceleration ∂r/∂q.
        unit_accelerations = list(map(state.central_difference, positions))
        accelerated = self._mass_loads(state.pose, unit_accelerations)
        self.d_acceleration = state.padded_with_locked(accelerated - self.steady)

    def _points(self, pose: Pose) -> list[np.ndarray]:
        """Return the positions of platform, tower, nacelle, hub and blade masses, and the IMU."""
        structure = pose.kinematics.structure
        platform = pose.origin[:, None] + self.platform_points @ pose.platform.swapaxes(1, 2)
        nacelle, sensor = map(pose.on_nacelle, (structure.nacelle.centre, structure.accelerometer))
        return [platform, pose.tower, nacelle, pose.hub, pose.blade.position, sensor]

    def _mass_loads(self, pose: Pose, accelerations: list[np.ndarray]) -> np.ndarray:
        """Return the generalised loads (poses, rows) of weight and inertia.

        Each mass has the force -m (a + g e_z). `accelerations` lists a for the masses of platform,
        tower, nacelle, hub and blades, and then for the nacelle's accelerometer (IMU).
        """
        kinematics = pose.kinematics
        structure = kinematics.structure
        platform_points, _, nacelle_centre, *_ = self._points(pose)
        # Forces per unit mass
        platform, tower, nacelle, hub, blades, _ = (
            -acceleration - [0.0, 0.0, structure.gravity] for acceleration in accelerations
        )
        loads = pose.tower_loads(kinematics.modes.mass[:, None] * tower)
        loads += pose.nacelle_loads(nacelle_centre, structure.nacelle.mass * nacelle)
        loads += pose.nacelle_loads(pose.hub, structure.rotor.hub_mass * hub)
        loads += pose.blade.loads(structure.rotor.node_mass[:, None] * blades).mean(axis=1)

        # The platform lies below every section, so it enters only its own six equations.
        arms = platform_points - pose.origin[:, None]
        loads[:, :3] += self.platform_masses @ platform
        loads[:, 3:6] += self.platform_masses @ np.cross(arms, platform)

        *_, imu_acceleration = accelerations
        sensed = (imu_acceleration[:, None] @ pose.shaft)[:, 0]  # in the axes of the shaft
        loads[:, np.isin(kinematics.load_names, ACCELERATIONS)] = sensed
        # The aerodynamic hub loads and the equation of the generator get none of these loads.
        excluded = np.isin(kinematics.load_names, (THRUST_ROW, TORQUE_ROW, COORDINATES[GENERATOR]))
        return loads * ~excluded

    def _acceleration(self, series: np.ndarray) -> np.ndarray:
        """Return the second time derivative of a periodic series (instants, ...)."""
        record = self.record
        return record.series(record.rate(record.rate(record.amplitudes(series))), _STEP)

    def _exact_loads(self, coordinates: np.ndarray) -> np.ndarray:
        """Return the `_mass_loads` (instants, rows) of periodic `coordinates` (instants, ...)."""
        kinematics = self.state.kinematics
        blocks = pieces(len(coordinates), _BLOCK)
        poses = [Pose(kinematics, coordinates[block]) for block in blocks]
        parts = [
            np.ascontiguousarray(np.concatenate(part))
            for part in zip(*map(self._points, poses), strict=True)
        ]
        # The positions of each part become its accelerations, a few coordinates at a time.
        for part in parts:
            columns = part.reshape(len(part), -1)  # a view
            for some in pieces(columns.shape[1], _COLUMNS):
                columns[:, some] = self._acceleration(columns[:, some])
        # Each pose is dropped after its use, because it keeps the large matrices of its loads.
        loads = [self._mass_loads(poses.pop(0), [part[b] for part in parts]) for b in blocks]
        return np.concatenate(loads)

    def _gyroscopic_residual(
        self, pose: Pose, displacement: np.ndarray, motion: np.ndarray
    ) -> np.ndarray:
        """Return the loads (instants, rows) of the gyroscopic moment, less their linear part.

        The moment is -I d(Ω n)/dt, with the direction n of the shaft. `pose` and `displacement`
        (instants, coordinates) are time series of the `motion` (frequencies, dofs).
        """
        state = self.state
        turbine = self.turbine
        record = self.record
        drivetrain = turbine.structure.drivetrain
        inertia = spinning_inertia(turbine.structure)
        inertia += drivetrain.gear_ratio * drivetrain.generator_inertia

        def loads(nacelle: Pose, spin: np.ndarray) -> np.ndarray:
            # The spin Ω n is differentiated in time through its Fourier amplitudes.
            moment = -inertia * record.series(record.rate(record.amplitudes(spin)), _STEP)
            # Virtual work on the rotation of the nacelle gives each generalised load (row).
            return (nacelle.nacelle_rows[..., 3:] @ moment[..., None])[..., 0]

        # To first order, Ω n changes by Ω δn + n δΩ.
        mean_speed = turbine.state.rotor_speed
        speed_change = record.series(reindex(motion, self.dofs, ("rotor_speed",)), _STEP)
        # δn is the displacement times ∂n/∂coordinates, from central differences.
        shaft_change = displacement @ state.jacobian(state.perturbed_poses.shaft[..., 0]).T
        linear_spin = mean_speed * shaft_change + speed_change * state.pose.shaft[..., 0]
        spin = (mean_speed + speed_change) * pose.shaft[..., 0]
        return loads(pose, spin) - loads(state.pose, linear_spin)

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the exact less the linearised loads of weight and inertia, as Fourier amplitudes.

        `motion` has the shape (frequencies, dofs). The result (frequencies, dofs + channels + 3)
        ends with the same difference for OpenFAST's roll, pitch and yaw.
        """
        mean = self.state.coordinates
        # This matrix maps the DOFs to ElastoDyn's `COORDINATES`. The record transforms between
        # Fourier amplitudes and time series.
        to_coordinates, _, _ = self.turbine.coordinate_matrices
        displacement = self.record.series(motion @ to_coordinates.T, _STEP)
        displacement[:, [GENERATOR, PITCH]] = 0.0  # azimuth and blade pitch keep their means
        pose = Pose(self.state.kinematics, mean + displacement)

        # The exact loads of all point masses, less their mean and their linear terms
        loads = self._exact_loads(pose.coordinates) - self.steady
        acceleration = self._acceleration(displacement)
        loads -= displacement @ self.d_position.T + acceleration @ self.d_acceleration.T
        loads += self._gyroscopic_residual(pose, displacement, motion)

        rotations = slice(3, 6)
        angles = _euler_residual(pose.platform, mean[rotations], displacement[:, rotations])
        # `row_selection` combines the generalised loads into forces on the DOFs and channels.
        return self.record.amplitudes(np.hstack([loads @ self.turbine.row_selection.T, angles]))


def _equivalent_point_masses(body: RigidBody) -> tuple[np.ndarray, np.ndarray]:
    """Return the positions (7, 3) [m] and masses (7,) [kg] of points with the inertia of a body.

    One is at its centre, and two are at ±1 m on each principal axis. The mass at the centre may be
    negative.
    """
    # With the inertia tensor I, ∫ r rᵀ dm = tr(I) / 2 - I. Its eigenvalues are the moments ∫ x² dm
    # along the principal axes. At 1 m, each mass of a pair equals half of that moment.
    moments, axes = np.linalg.eigh(np.trace(body.inertia) / 2 * np.eye(3) - body.inertia)
    positions = body.centre + np.vstack([np.zeros(3), axes.T, -axes.T])
    masses = np.r_[body.mass - moments.sum(), moments / 2, moments / 2]
    return positions, masses


def _euler_residual(orientation: np.ndarray, mean: np.ndarray, change: np.ndarray) -> np.ndarray:
    """Return OpenFAST's roll, pitch and yaw (instants, 3) less their linearisation [rad].

    These Euler angles are not linear in the rotations of this model, which are `mean` (3,) plus
    `change` (instants, 3) and give the rotation matrices `orientation` (instants, 3, 3).
    """
    angles = scipy.spatial.transform.Rotation.from_matrix(orientation).as_euler("ZYX")[:, ::-1]
    mean_angles, jacobian = euler_angles(mean)
    angles -= mean_angles + change @ jacobian.T
    return angles
