"""Loads of the air on the blade elements and the tower in their instantaneous flow.

These are the models that `aerodynamics` linearises: tower influence, momentum balance, dynamic
inflow, skewed wake, unsteady aerofoils and drag. The time constants of the dynamic inflow,
and the induction in the angle of the skewed wake, keep their mean values.

Theory: docs/theory/turbine.md#blade-loads-in-time
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

import numpy as np

from fowtio_model import fourier
from fowtio_model.conventions import in_single_precision, wrapped
from fowtio_model.storage import Allocate, LargeArray, pieces
from fowtio_model.turbine.aero.blade_element import lift_and_drag, polar_coefficients
from fowtio_model.turbine.aero.unsteady_in_time import unsteady_coefficients
from fowtio_model.turbine.aero.wake_table import WakeTable
from fowtio_model.turbine.aeroelastic.aerodynamics import AXIAL, VELOCITY, BladeElementsInPose
from fowtio_model.turbine.aeroelastic.large_motion import with_each_blade
from fowtio_model.turbine.aeroelastic.turbine import AeroelasticTurbine
from fowtio_model.turbine.structure.kinematics import BladePoints, Pose

_INSTANT = 1e-5  # s, over which the velocity of a point is a difference
_BLOCK = 1500  # instants; with fewer, calling NumPy takes much of the time
_WAKE_BLOCK = 4000  # instants or harmonics of the induced velocity that are computed at a time
# Evaluations of an operating rotor that sample the wind where its parts are. The iteration then
# still moves them by a few hundredths of their σ, which hardly changes the wind that they meet.
_SAMPLINGS = 2
_LEAD_IN = 50  # instants before a block; in them the slowest aerofoil lag decays below 2 %
_LEAD_OUT = 10  # instants after it, from which the aerofoil model interpolates

MapBlocks = Callable[[Callable, list[slice]], Iterable]
"""A function like `map` for independent blocks of instants, which it may evaluate in parallel."""


class AirInTime:
    """The aerodynamic loads of a turbine in any motion.

    Parameters
    ----------
    turbulence : callable
        Returns the wind about its mean (instants, ..., 3) in wind axes, given times and global
        positions (instants, ..., 3).
    """

    def __init__(
        self,
        turbine: AeroelasticTurbine,
        turbulence: Callable[[np.ndarray, np.ndarray], np.ndarray],
        map_blocks: MapBlocks = map,
        allocate: Allocate = np.empty,
    ) -> None:
        """Take over the aerodynamics of the mean state, and set up the table of the induction.

        `turbulence(times, positions)` returns the wind velocity about its mean, in wind axes.
        """
        self.mean = turbine.aerodynamic
        self.air = self.mean.air
        self.state = with_each_blade(turbine)
        self.turbulence = turbulence
        self.map_blocks = map_blocks
        self._allocate = allocate
        self._evaluations = 0  # of an operating rotor
        self._kept_wind: LargeArray | None = None  # (instants, drag points and elements, 3)
        unsteady = self.air.aerodynamics.unsteady
        self._blade = in_single_precision(self.air.aerodynamics.blade)
        self._unsteady = unsteady and in_single_precision(unsteady)
        # The distance of each blade element from the shaft [m], averaged over the azimuths.
        from_shaft = np.linalg.norm(self.mean.elements.radial[0], axis=-1).mean(axis=0)
        self.wake = WakeTable(self.mean.blades, np.maximum(from_shaft, 1e-6))

    def generalised_loads(
        self, time: np.ndarray, coordinates: np.ndarray, rates: np.ndarray
    ) -> np.ndarray:
        """Return the generalised loads (instants, rows) of the air on blades and tower.

        `coordinates` and `rates` (instants, coordinates) give the motion in the `COORDINATES`. For
        an operating rotor, the times [s] must cover one period in even steps, and successive calls
        must be the steps of one iteration; see `_SAMPLINGS`.
        """
        step = float(time[1] - time[0])
        blocks = pieces(len(time), _BLOCK)

        def elements_of(block: slice) -> BladeElementsInPose:
            pose = Pose(self.state.kinematics, coordinates[block])
            return BladeElementsInPose(self.state, self.air, pose)

        def instantaneous_loads(block: slice) -> np.ndarray:
            elements = elements_of(block)
            flow, drag = self._flow_and_drag(time, block, elements, rates)
            return self._total_loads(elements, self._rotor_forces(flow, step), drag)

        if not self.air.operating:  # without wake and unsteady aerofoils, the air has no memory
            return np.concatenate(list(self.map_blocks(instantaneous_loads, blocks)))

        shape = (
            len(time),
            len(self.state.kinematics.azimuth),
            len(self.air.aerodynamics.blade.radius),
        )
        flow = np.empty((*shape, 4), np.float32)
        self._evaluations += 1
        if self._evaluations == _SAMPLINGS:
            point_count = self.mean.drag.points(self.state.pose).shape[1] + shape[1] * shape[2]
            self._kept_wind = self._allocate((len(time), point_count, 3), np.float32)

        def fill_flow(block: slice) -> np.ndarray:
            flow[block], drag = self._flow_and_drag(time, block, elements_of(block), rates)
            return drag

        drag = list(self.map_blocks(fill_flow, blocks))

        # Dynamic inflow is a filter over the whole period, so it cannot work in blocks.
        for blade_flow in flow.swapaxes(0, 1):
            blade_flow[..., VELOCITY] += self._induced_velocity(blade_flow, step)

        def loads(block: slice) -> np.ndarray:
            # The aerofoils have a short memory, for which the blocks overlap.
            lead_in = min(block.start, _LEAD_IN)
            force = self._rotor_forces(flow[block.start - lead_in : block.stop + _LEAD_OUT], step)
            # The poses of an hour would take a gigabyte if they were kept.
            elements = elements_of(block)
            force = force[lead_in : lead_in + _BLOCK]
            return self._total_loads(elements, force, drag[block.start // _BLOCK])

        return np.concatenate(list(self.map_blocks(loads, blocks)))

    @property
    def _samples_wind(self) -> bool:
        return self._evaluations <= _SAMPLINGS

    def _rotor_forces(self, flow: np.ndarray, step: float) -> np.ndarray:
        """Return the `_forces` of all blades, in a flow (instants, blades, elements, 4)."""
        return np.stack([self._forces(of_blade, step) for of_blade in flow.swapaxes(0, 1)], axis=1)

    def _flow_and_drag(
        self, time: np.ndarray, block: slice, elements: BladeElementsInPose, rates: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return the flow at the blades without the wake, and the drag of tower and nacelle.

        The `elements` are those in a `block` of the times and of the `rates` of their coordinates.
        The flow (instants, blades, elements, 4) holds axial and tangential velocity, chord angle
        and skewed-wake correction. The drag (instants, points, 3) is at the points of `WindDrag`.
        """
        blade, body, pose = self.air.aerodynamics.blade, self.mean.drag, elements.pose
        nodes, points = body.points(pose), elements.points.position
        # The velocities of points are finite differences to a slightly later pose.
        later = Pose(self.state.kinematics, pose.coordinates + _INSTANT * rates[block])
        of_nodes = (body.points(later) - nodes) / _INSTANT
        of_points = (BladePoints(later, blade.radius, blade.prebend).position - points) / _INSTANT

        if self._samples_wind:
            at_nodes, at_points = (self._wind_at(time[block], where) for where in (nodes, points))
            across = body.across_tower(pose, at_nodes - of_nodes)
            at_points += self._tower_influence(pose, points, nodes, across)
            if self._kept_wind is not None:
                self._kept_wind[block] = np.hstack([at_nodes, at_points.reshape(len(nodes), -1, 3)])
        else:
            assert self._kept_wind is not None
            at_nodes, at_points = np.split(self._kept_wind[block], [nodes.shape[1]], axis=1)

        wake = self.mean.skew if self.air.operating else None
        flow = elements.flow(at_points.reshape(points.shape) - of_points, wake)
        return flow.astype(np.float32), body.in_wind(pose, at_nodes - of_nodes)

    def _wind_at(self, time: np.ndarray, points: np.ndarray) -> np.ndarray:
        """Return the turbulent wind [m/s] at points (instants, ..., 3), in global axes."""
        wind = self.air.wind
        gusts = np.tensordot(self.turbulence(time, points), wind.axes, (-1, 1))
        return wind.velocity(points) + gusts

    def _tower_influence(
        self, pose: Pose, points: np.ndarray, nodes: np.ndarray, across: np.ndarray
    ) -> np.ndarray:
        """Return the tower's disturbance of the wind [m/s] at the points of the blades.

        Points and result are (instants, blades, elements, 3). `nodes` and `across`
        (instants, nodes, 3) are the positions of the drag nodes and the wind normal to the tower.
        """
        influence = self.air.aerodynamics.tower_influence
        disturbance = np.zeros(points.shape)
        if influence is None:
            return disturbance

        # The influence ends one radius above the tower top.
        up = pose.platform[..., 2]
        height = (points - pose.origin[:, None, None]).reshape(len(up), -1, 3) @ up[..., None]
        highest = influence.tower.height[-1] + influence.tower.diameter[-1] / 2
        beside = np.flatnonzero(height < highest)  # among the points of all instants
        instant = beside // height.shape[1]
        height = height.take(beside)

        # Each point meets the flow around the section of the tower at its height.
        levels = self.mean.drag.heights
        index = np.interp(height, levels, np.arange(len(levels)))
        below = np.minimum(index.astype(int), len(levels) - 2)
        share = (index - below).astype(np.float32)
        sections = [nodes[:, : len(levels)], across, np.cross(up[:, None], across)]
        table = np.array(sections, np.float32).transpose(0, 3, 1, 2).reshape(3, 3, -1)
        lower, upper = (table.take(instant * len(levels) + below + k, axis=2) for k in (0, 1))
        centre, wind, aside = lower + share * (upper - lower)  # each is (3, points)
        arm = points.reshape(-1, 3).take(beside, axis=0).T.astype(np.float32, order="C") - centre
        speed = np.sqrt((wind * wind).sum(axis=0))
        # The disturbance along and across the wind, as fractions of its speed.
        u, v = influence.velocity(
            (arm * wind).sum(axis=0) / speed, (arm * aside).sum(axis=0) / speed, height
        )
        disturbance.reshape(-1, 3)[beside] = (u * wind + v * aside).T
        return disturbance

    def _induced_velocity(self, flow: np.ndarray, step: float) -> np.ndarray:
        """Return the induced velocity (instants, elements, 2) [m/s] in a blade's periodic flow.

        `flow` (instants, elements, 4) has the time `step` [s]. It holds the axial and tangential
        velocity, the angle of the chord to the rotor plane, and the skewed-wake correction.
        """
        axial, tangential, attitude, skew = np.moveaxis(flow, -1, 0)
        induced = np.empty((*axial.shape, 2), np.float32)
        for block in pieces(len(flow), _WAKE_BLOCK):
            induced[block] = self.wake.induced_velocity(
                axial[block], tangential[block], attitude[block]
            )
        if self.air.inflow is not None:  # dynamic inflow delays the equilibrium wake
            amplitudes = fourier.amplitudes(induced)
            omega = fourier.harmonics(len(flow), step)
            for band in pieces(len(omega), _WAKE_BLOCK):
                amplitudes[band] *= self.mean.wake_response(omega[band])
            induced = fourier.series(amplitudes, len(flow))
        induced[..., AXIAL] *= 1 + skew
        return induced

    def _forces(self, flow: np.ndarray, step: float) -> np.ndarray:
        """Return the axial and tangential forces (instants, elements, 2) [N] on one blade.

        `flow` (instants, elements, 4) includes the induced velocity, and has the time `step` [s].
        """
        blade, unsteady = self._blade, self._unsteady
        axial, tangential, attitude, _ = np.moveaxis(flow, -1, 0).astype(np.float32, order="C")
        attack = np.arctan2(axial, tangential) - attitude
        if self.air.operating and unsteady is not None:
            speed = np.sqrt(axial**2 + tangential**2)
            lift, drag = unsteady_coefficients(blade, unsteady, wrapped(attack), speed, step)
        else:
            lift, drag = polar_coefficients(blade, attack)
        per_length = lift_and_drag(blade, axial, tangential, lift, drag, float(self.air.density))
        return per_length * blade.length[:, None]

    def _total_loads(
        self, elements: BladeElementsInPose, force: np.ndarray, drag: np.ndarray
    ) -> np.ndarray:
        """Return the generalised loads (instants, rows) of the blades' forces and the drag."""
        # The loads at each azimuth count all blades, so their mean is that of the rotor.
        return self.mean.drag.loads(elements.pose, drag) + elements.loads(force).mean(axis=1)
