"""The wind's drag on tower and nacelle, about the mean state and in time.

It is evaluated at "points": the drag nodes of the tower, followed by the centre of a nacelle that
has drag. At a node the drag is per length, and AeroDyn's interpolation turns it into forces. Loads
are generalised loads, in the rows of `Kinematics`.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import point_motion
from fowtio_model.environment.wind import COMPONENT_RATIOS, MeanWind
from fowtio_model.interpolation import interpolate
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics
from fowtio_model.turbine.aero.tower import cross_flow_drag
from fowtio_model.turbine.structure.kinematics import Pose
from fowtio_model.turbine.structure.loads import LinearLoads, MeanState


@dataclass(frozen=True, eq=False)
class WindDrag:
    """The drag on the tower and the nacelle of a turbine.

    Attributes
    ----------
    density : float
        Density of the air [kg/m³].
    turbulence : float
        Standard deviation of the longitudinal wind speed [m/s].
    """

    state: MeanState
    aerodynamics: Aerodynamics
    wind: MeanWind
    density: float
    turbulence: float

    @property
    def heights(self) -> np.ndarray:
        """Heights of the tower's drag nodes [m]; without drag, those of base and top."""
        drag = self.aerodynamics.tower
        return self.state.kinematics.heights[:2] if drag is None else drag.height

    @cached_property
    def _factor(self) -> np.ndarray:
        """½ ρ D Cd (drag nodes,) [kg/m²]."""
        drag = self.aerodynamics.tower
        if drag is None:
            return 0 * self.heights
        return self.density / 2 * drag.diameter * drag.coefficient

    @cached_property
    def _node_weights(self) -> np.ndarray:
        """They interpolate the drag nodes from the base, the structural nodes and the top."""
        tower = self.state.kinematics.structure.tower
        levels = np.r_[tower.base_height, self.state.kinematics.modes.height, tower.top_height]
        return interpolate(self.heights, levels, np.eye(len(levels)))

    @cached_property
    def _lengths(self) -> np.ndarray:
        """They turn drag per length into forces (structural nodes, drag nodes) [m]."""
        tower = self.state.kinematics.structure.tower
        unit = np.eye(len(self.heights))
        weights = interpolate(self.state.kinematics.modes.height, self.heights, unit)
        return weights * tower.length / tower.nodes

    def points(self, pose: Pose) -> np.ndarray:
        """Return the positions (poses, points, 3) at which the drag is evaluated [m]."""
        axis = np.concatenate([pose.base[:, None], pose.tower, pose.top[:, None]], axis=1)
        nodes = self._node_weights @ axis
        if (nacelle := self.aerodynamics.nacelle) is None:
            return nodes
        return np.concatenate([nodes, pose.on_nacelle(nacelle.centre)[:, None]], axis=1)

    def across_tower(self, pose: Pose, wind: np.ndarray) -> np.ndarray:
        """Return the part (poses, drag nodes, 3) of a wind at the points normal to the tower."""
        up = pose.platform[..., 2:]  # the z axis of the platform, as a column
        at_nodes = wind[:, : len(self.heights)]
        return at_nodes - at_nodes @ up * up.mT

    def in_wind(self, pose: Pose, wind: np.ndarray) -> np.ndarray:
        """Return the drag (poses, points, 3) in a relative wind at the points [m/s]."""
        across = self.across_tower(pose, wind)
        drag = (self._factor * np.linalg.norm(across, axis=-1))[..., None] * across
        if (nacelle := self.aerodynamics.nacelle) is None:
            return drag
        on_nacelle = nacelle.force(wind[:, -1:] @ pose.nacelle, self.density)
        return np.concatenate([drag, on_nacelle @ pose.nacelle.mT], axis=1)

    def _in_turbulence(self, pose: Pose) -> tuple[np.ndarray, np.ndarray]:
        """Return the expected drag (poses, points, 3), and its slopes (..., 3, 3) by the wind."""
        wind = self.wind.velocity(self.points(pose))
        variance = self.turbulence**2 * (2 + COMPONENT_RATIOS[1] ** 2)
        at_nodes = wind[:, : len(self.heights)]
        drag, slopes = cross_flow_drag(self._factor, at_nodes, pose.platform[..., 2], variance)
        if (nacelle := self.aerodynamics.nacelle) is None:
            return drag, slopes

        axes = pose.nacelle[:, None]
        gusts = axes.mT @ (self.wind.axes * self.turbulence * COMPONENT_RATIOS)
        force, slope = nacelle.linearised(
            wind[:, -1:] @ pose.nacelle, gusts @ gusts.mT, self.density
        )
        drag = np.concatenate([drag, force @ pose.nacelle.mT], axis=1)
        return drag, np.concatenate([slopes, axes @ slope @ axes.mT], axis=1)

    def loads(self, pose: Pose, drag: np.ndarray) -> np.ndarray:
        """Return the loads (poses, rows) of a drag (poses, points, 3)."""
        loads = pose.tower_loads(self._lengths @ drag[:, : len(self.heights)])
        if (nacelle := self.aerodynamics.nacelle) is None:
            return loads
        return loads + pose.nacelle_loads(pose.on_nacelle(nacelle.centre), drag[:, -1])

    @cached_property
    def sensitivity(self) -> np.ndarray:
        """The loads (points, rows, 3) per unit of the wind at each point."""
        pose = self.state.pose
        unit_loads = np.tensordot(self._lengths, pose.tower_rows[0], (0, 0))
        if (nacelle := self.aerodynamics.nacelle) is not None:
            motion = point_motion(pose.on_nacelle(nacelle.centre)[0])
            unit_loads = np.concatenate([unit_loads, pose.nacelle_rows @ motion.T])
        _, slopes = self._in_turbulence(pose)
        return unit_loads @ slopes[0]

    @cached_property
    def linear(self) -> LinearLoads:
        """The mean force, damping and stiffness (loads, coordinates).

        The derivatives are central differences over poses in which one coordinate is perturbed.
        """
        state = self.state
        mean_loads, varied_loads = (
            self.loads(pose, self._in_turbulence(pose)[0])
            for pose in (state.pose, state.perturbed_poses)
        )
        # The velocity of a point acts as the opposite wind.
        motion = state.central_difference(self.points(state.perturbed_poses))
        # n: point, p: generalised load (row), i: wind component, c: coordinate
        damping = np.einsum("npi,cni->cp", self.sensitivity, motion)
        return LinearLoads(
            force=mean_loads[0],
            mass=state.padded_with_locked(0 * damping),
            damping=state.padded_with_locked(damping),
            stiffness=-state.jacobian(varied_loads),
        )
