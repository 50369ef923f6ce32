"""The turbine on a base whose motion is prescribed, and the loads that it exerts on the hull.

Theory: docs/theory/methods.md#moving-base
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
import scipy

from fowtio_model.blocks import Block
from fowtio_model.catalogue import Location, located_at
from fowtio_model.conventions import PLATFORM_DOFS, about_axis, attitude, attitude_rate, skew
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.loads.channels import LinearOutputs
from fowtio_model.state_space.equations import (
    BASE_CHANNELS,
    BASE_INPUTS,
    LinearEquations,
    channel_signals,
    motion_signals,
)
from fowtio_model.turbine.structure.total_mass import tower_and_top_mass
from fowtio_model.turbine.structure.turbine import TurbineStructure

HULL_LOADS = {f"turbine_force_{axis}": "N" for axis in "xyz"} | {
    f"turbine_force_{axis * 2}": "N m" for axis in "xyz"
}
"""Outputs: the force and the moment about the platform's reference point, in global axes."""
TOWER_BASE = tuple(f"TwrBs{load}{axis}t" for load in "FM" for axis in "xyz")
_ROTATIONS = PLATFORM_DOFS[3:]
_OF_FLOATER = (
    Location.MEMBER,
    Location.HYDRODYNAMICS,
    Location.FAIRLEAD,
    Location.ANCHOR,
    Location.AIR_GAP,
)


def turbine_outputs(outputs: LinearOutputs) -> LinearOutputs:
    """Return the channels that need neither the hull, nor its moorings, nor the waves."""
    of_floater = located_at(outputs.names, *_OF_FLOATER)
    has_waves = np.isfinite(outputs.wave_point).any(axis=1)
    names = zip(outputs.names, has_waves, strict=True)
    return outputs.select([name for name, waves in names if not (waves or name in of_floater)])


class BaseHeights(NamedTuple):
    """Heights of a turbine's parts above the platform's reference point [m]."""

    tower_base: float
    centre_of_mass: float
    hub: float

    @classmethod
    def of(cls, structure: TurbineStructure) -> BaseHeights:
        """Return the heights of a structure."""
        centre = tower_and_top_mass(structure).height
        heights = structure.tower.base_height, centre, structure.hub_height
        return cls(*(float(height - structure.reference_point[2]) for height in heights))


def felt_accelerations(motion: np.ndarray, mean: np.ndarray, heights: BaseHeights) -> np.ndarray:
    """Return the accelerations (6, times) that give a linear turbine the loads of an exact motion.

    `motion` (3, 6, times) has the positions and their two derivatives, with OpenFAST's Euler
    angles. The turbine takes its axes for those of the `mean` position (6,). The result is
    therefore the exact accelerations in the moving axes, referred to the mean ones. It includes the
    centripetal acceleration: that of the hub across the tower, which bends it, and that of the
    centre of mass along it.

    These products of the motions are small, but they meet the resonance of a tower on a fixed base.
    """
    angles, rates, angular = motion[:, 3:].mT
    turn, mean_turn = (
        scipy.spatial.transform.Rotation.from_euler("xyz", x) for x in (angles, mean[3:])
    )
    axes = _euler_axes(angles)
    of_roll, of_pitch, of_yaw = np.moveaxis(axes * rates[:, None], -1, 0)
    spin = of_roll + of_pitch + of_yaw
    # Each rotation turns the axes of those that follow it.
    spin_rate = np.matvec(axes, angular) + np.cross(of_yaw, of_pitch) + np.cross(spin, of_roll)
    arms = heights.hub, heights.hub, heights.centre_of_mass
    centripetal = np.cross(spin, np.cross(spin, [0.0, 0.0, 1.0])) * arms
    linear = mean_turn.apply(turn.inv().apply(motion[2, :3].T) + centripetal)
    return np.vstack([linear.T, np.linalg.solve(_euler_axes(mean[3:]), spin_rate.T)])


def exact_hull_loads(
    at_base: np.ndarray, angles: np.ndarray, mean: np.ndarray, height: float
) -> np.ndarray:
    """Return the `HULL_LOADS` (times, 6) for the `TOWER_BASE` loads (times, 6) at a height [m].

    They are turned by the Euler `angles` (times, 3) themselves, and not to first order. The axial
    force of a linear turbine lacks the cosine of the tilt from the `mean` angles (3,).
    """
    force, moment = np.hsplit(at_base.copy(), 2)
    moment += np.cross([0.0, 0.0, height], force)
    force[:, 2] *= np.cos(angles - mean)[:, :2].prod(axis=1)
    turn = scipy.spatial.transform.Rotation.from_euler("xyz", angles)
    return np.hstack([turn.apply(force), turn.apply(moment)])


def _euler_axes(angles: np.ndarray) -> np.ndarray:
    """Return the axes of roll, pitch and yaw as columns (..., 3, 3), in those of the platform."""
    about_x, about_y = about_axis(angles[..., 0], 0), about_axis(angles[..., 1], 1)
    roll_axis = np.broadcast_to([1.0, 0.0, 0.0], angles.shape)
    return np.stack([roll_axis, about_x[..., 1, :], (about_y @ about_x)[..., 2, :]], axis=-1)


def per_motion(responses: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Join the last columns of responses (frequencies, outputs, inputs), the `BASE_INPUTS`, to six.

    These are the responses to a harmonic motion at omega [rad/s], with both of its derivatives.
    """
    others, base = np.split(responses, [-len(BASE_INPUTS)], axis=2)
    position, velocity, acceleration = np.split(base, 3, axis=2)
    s = 1j * omega[:, None, None]
    return np.dstack([others, position + s * velocity + s**2 * acceleration])


def base_means(equations: LinearEquations) -> dict[str, float]:
    """Return the `BASE_INPUTS` and the `HULL_LOADS` at the operating point."""
    position = equations.outputs.select(BASE_CHANNELS).mean
    inputs = np.pad(position, (0, len(BASE_INPUTS) - len(position)))
    at_tower_base = equations.outputs.select(TOWER_BASE).mean
    loads = hull_loads(equations).d @ np.append(at_tower_base, _further_heel(equations))
    return dict(zip(BASE_INPUTS | HULL_LOADS, np.append(inputs, loads).tolist(), strict=True))


def hull_loads(equations: LinearEquations) -> Block:
    """Return the block from the tower-base loads and the platform's rotations to `HULL_LOADS`.

    The loads at the tower base have the axes of the platform. A small rotation δ of these turns the
    mean force or moment L, which adds δ × L and so keeps the weight vertical. Axes and L are those
    of the heel at which the turbine was linearised.
    """
    structure = equations.system.linear_turbine.structure
    arm = (structure.tower.base_height - structure.reference_point[2]) * np.eye(3)[2]
    to_reference = np.eye(len(HULL_LOADS))
    to_reference[3:, :3] = skew(arm)
    heel = _linearised_heel(equations)
    to_hull = np.kron(np.eye(2), attitude(heel)) @ to_reference

    channels = equations.outputs.select(TOWER_BASE)
    per_rotation = reindex(channels.position, equations.dofs, _ROTATIONS)
    force_and_moment = to_hull @ (channels.mean - per_rotation @ _further_heel(equations))
    turning = np.vstack(list(-skew(force_and_moment.reshape(2, 3)))) @ attitude_rate(heel)
    inputs = channel_signals(channels) | motion_signals(_ROTATIONS, 0)
    return Block.of(np.hstack([to_hull, turning]), states={}, inputs=inputs, outputs=HULL_LOADS)


def _linearised_heel(equations: LinearEquations) -> np.ndarray:
    turbine = equations.system.turbine
    return reindex(turbine.point, turbine.dofs, _ROTATIONS)


def _further_heel(equations: LinearEquations) -> np.ndarray:
    """Return the mean roll, pitch and yaw [rad], from those of the turbine's linearisation."""
    return equations.outputs.select(BASE_CHANNELS[3:]).mean - _linearised_heel(equations)
