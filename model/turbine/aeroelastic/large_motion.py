"""What the linear turbine lacks in large motions: finite rotations, and the stall of its blades."""

from __future__ import annotations

from dataclasses import replace

import numpy as np
from numpy.typing import NDArray
from scipy.spatial.transform import Rotation

from model.conventions import attitude, euler_angles
from model.dynamics.force import Force, NonlinearForce
from model.dynamics.periodic_record import PeriodicRecord
from model.dynamics.rigid_body import RigidBody
from model.turbine.aero.blade_element import section_forces
from model.turbine.aeroelastic.aerodynamics import BladeElementsInPose
from model.turbine.aeroelastic.sampled_wind import WindOfField
from model.turbine.aeroelastic.turbine import AeroelasticTurbine, rotor_azimuths
from model.turbine.structure.kinematics import (
    ACCELERATIONS,
    COORDINATES,
    GENERATOR,
    PITCH,
    THRUST_ROW,
    TORQUE_ROW,
    BladePoints,
    Pose,
)
from model.turbine.structure.loads import MeanState

_STEP = 0.5  # s at full scale; faster motions are small
_BELOW_BLADE_MODES = 3.0  # rad/s at full scale; faster motions keep their linear aerodynamics
_INSTANT = 1e-5  # s, over which the velocity of the blade elements is a difference


def _with_each_blade(turbine: AeroelasticTurbine) -> MeanState:
    """Return the mean state with one azimuth for each blade."""
    kinematics = turbine.kinematics
    azimuths = rotor_azimuths(kinematics.structure.rotor.blades, kinematics.azimuth[0])
    return MeanState(replace(kinematics, azimuth=azimuths), turbine.state.coordinates)


class LargeRotations(Force, NonlinearForce):
    """Inertia and weight of platform and turbine in the instantaneous pose, less their tangent.

    The rotor is at rest here, because its gyroscopic loads are nearly linear.

    Parameters
    ----------
    weak : bool
        Whether the rotations are so small that the residual hardly changes the motion.
    """

    name = "large rotations"

    def __init__(
        self, turbine: AeroelasticTurbine, platform: RigidBody, record: PeriodicRecord, weak: bool
    ):
        self.turbine = turbine
        self.record = record
        self.weak = weak
        self.dofs = turbine.dofs
        self.names = (*turbine.channels.names, "PtfmRoll", "PtfmPitch", "PtfmYaw")
        # Seven point masses have the inertia of the platform: two on each principal axis.
        moments, axes = np.linalg.eigh(
            np.trace(platform.inertia) / 2 * np.eye(3) - platform.inertia
        )
        self.platform_points = platform.centre + np.vstack([np.zeros(3), axes.T, -axes.T])
        self.platform_masses = np.r_[platform.mass - moments.sum(), moments / 2, moments / 2]
        self.state = state = _with_each_blade(turbine)
        varied = self._points(state.varied)
        at_rest = [0 * points for points in varied]
        self.by_position = state.widened(state.slope(self._rows(state.varied, at_rest)))
        self.steady = self._rows(state.pose, [points[:1] for points in at_rest])
        accelerated = self._rows(state.pose, list(map(state.slope, varied)))
        self.by_acceleration = state.widened(accelerated - self.steady)

    def _points(self, pose: Pose) -> list[NDArray]:
        """Return the masses of platform, tower, nacelle, hub and blades, and the accelerometer."""
        structure = pose.kinematics.structure
        platform = pose.origin[:, None] + self.platform_points @ pose.platform.swapaxes(1, 2)
        nacelle, sensor = map(pose.on_nacelle, (structure.nacelle.centre, structure.accelerometer))
        return [platform, pose.tower, nacelle, pose.hub, pose.blade.position, sensor]

    def _rows(self, pose: Pose, accelerations: list[NDArray]) -> NDArray:
        """Return the rows (b, p) of weight and inertia, given the accelerations of `_points`."""
        kinematics, structure = pose.kinematics, pose.kinematics.structure
        points = self._points(pose)
        platform, tower, nacelle, hub, blades, _ = (
            -acceleration - [0.0, 0.0, structure.gravity] for acceleration in accelerations
        )
        rows = pose.tower_loads(kinematics.modes.mass[:, None] * tower)
        rows += pose.nacelle_loads(points[2], structure.nacelle.mass * nacelle)
        rows += pose.nacelle_loads(pose.hub, structure.rotor.hub_mass * hub)
        rows += pose.blade.loads(structure.rotor.node_mass[:, None] * blades).mean(axis=1)
        rows[:, :3] += self.platform_masses @ platform
        rows[:, 3:6] += self.platform_masses @ np.cross(points[0] - pose.origin[:, None], platform)
        sensed = (accelerations[-1][:, None] @ pose.shaft)[:, 0]
        rows[:, np.isin(kinematics.rows, ACCELERATIONS)] = sensed
        return rows * ~np.isin(kinematics.rows, (THRUST_ROW, TORQUE_ROW, COORDINATES[GENERATOR]))

    def _acceleration(self, series: NDArray) -> NDArray:
        record = self.record
        return record.series(record.rate(record.rate(record.amplitudes(series))), _STEP)

    def residual(self, motion: NDArray) -> NDArray:
        """Return the rows (f, q + c) of the turbine, then the terms of OpenFAST's Euler angles."""
        mean = self.state.coordinates
        moved = self.record.series(motion @ self.turbine.columns[0].T, _STEP)
        moved[:, [GENERATOR, PITCH]] = 0.0
        pose = Pose(self.state.kinematics, mean + moved)
        rows = self._rows(pose, list(map(self._acceleration, self._points(pose)))) - self.steady
        rows -= moved @ self.by_position.T + self._acceleration(moved) @ self.by_acceleration.T
        angles = Rotation.from_matrix(attitude(pose.coordinates[:, 3:6])).as_euler("ZYX")[:, ::-1]
        mean_angles, jacobian = euler_angles(mean[3:6])
        angles -= mean_angles + moved[:, 3:6] @ jacobian.T
        return self.record.amplitudes(np.hstack([rows @ self.turbine.row_selection.T, angles]))


class StalledBlades(Force, NonlinearForce):
    """The steady polars at the moving blades of a parked or idling rotor, less the linear loads."""

    name = "parked blades"

    def __init__(self, wind: WindOfField):
        self.wind = wind
        self.dofs = wind.dofs
        self.names = wind.names
        self.state = _with_each_blade(wind.turbine)

    def residual(self, motion: NDArray) -> NDArray:
        """Return the rows (f, q + c) of the turbine."""
        wind, turbine, record = self.wind, self.wind.turbine, self.wind.record
        linear, kinematics = turbine.aerodynamic, self.state.kinematics
        air, blade = linear.air, linear.air.aerodynamics.blade
        slow = (record.omega * record.time_scale < _BELOW_BLADE_MODES)[:, None]
        position, velocity, rates = turbine.columns
        moved = record.series(slow * motion @ position.T, _STEP)
        moving = record.series(slow * (motion @ velocity.T + record.rate(motion) @ rates.T), _STEP)

        time = record.time(_STEP)
        azimuth = np.interp(time, wind.time, wind.azimuth)
        coordinates = self.state.coordinates + moved
        coordinates[:, GENERATOR] = azimuth - kinematics.azimuth[0]
        rate = moving + turbine.state.rotor_speed * np.eye(len(COORDINATES))[GENERATOR]
        elements = BladeElementsInPose(self.state, air, Pose(kinematics, coordinates))
        points = elements.points.position
        later = Pose(kinematics, coordinates + _INSTANT * rate)
        speed = (BladePoints(later, blade.radius, blade.prebend).position - points) / _INSTANT
        relative = elements.relative + wind.at(time, points) @ air.wind.axes.T - speed
        flow = np.einsum("...ij,...j->i...", elements.axes, relative)
        force = section_forces(blade, flow[0], flow[1], elements.attitude, air.density)
        rows = elements.loads(force * blade.length[:, None]).mean(axis=1)

        rows -= turbine.kinematics.shares(azimuth).mean(axis=1) @ linear.undisturbed
        rows += moved @ linear.rotor.stiffness.T + moving @ linear.rotor.damping.T
        return slow * (record.amplitudes(rows) - wind.on_blades) @ turbine.row_selection.T
