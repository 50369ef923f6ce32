"""The turbine on a base whose motion is prescribed, and the loads that it exerts on the hull.

Theory: docs/theory/fmu_model.md#moving-base
"""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from model.blocks import Block
from model.catalogue import Location, located_at
from model.conventions import PLATFORM_DOFS, attitude, attitude_rate, skew
from model.loads.channels import LinearOutputs
from model.state_space.equations import BASE_CHANNELS, BASE_INPUTS, LinearEquations, channel_signals

HULL_LOADS = {f"turbine_force_{axis}": "N" for axis in "xyz"} | {
    f"turbine_force_{axis * 2}": "N m" for axis in "xyz"
}
"""Outputs: the force and the moment about the platform's reference point, in global axes."""
_TOWER_BASE = tuple(f"TwrBs{load}{axis}t" for load in "FM" for axis in "xyz")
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


def base_means(equations: LinearEquations) -> dict[str, float]:
    """Return the `BASE_INPUTS` and the `HULL_LOADS` at the operating point."""
    position = equations.outputs.select(BASE_CHANNELS).mean
    inputs = np.pad(position, (0, len(BASE_INPUTS) - len(position)))
    loads = _to_hull(equations) @ equations.outputs.select(_TOWER_BASE).mean
    return dict(zip(BASE_INPUTS | HULL_LOADS, np.append(inputs, loads).tolist(), strict=True))


def hull_loads(equations: LinearEquations) -> Block:
    """Return the block from the channels to the `HULL_LOADS`.

    The loads at the tower base have the axes of the platform. A small rotation δ of these turns the
    mean force or moment L, which adds δ × L. This part holds the weight vertical.
    """
    channels = equations.outputs.select((*_TOWER_BASE, *BASE_CHANNELS[3:]))
    mean_loads, angles = np.split(channels.mean, [len(_TOWER_BASE)])
    to_hull = _to_hull(equations)
    force_and_moment = (to_hull @ mean_loads).reshape(2, 3)
    turning = np.vstack(list(-skew(force_and_moment))) @ attitude_rate(angles)
    matrix = np.hstack([to_hull, turning])
    return Block.of(matrix, states={}, inputs=channel_signals(channels), outputs=HULL_LOADS)


def _to_hull(equations: LinearEquations) -> NDArray:
    """Return the `HULL_LOADS` (6, 6) per unit of the loads at the tower base, at the mean heel."""
    structure = equations.system.linear_turbine.structure
    arm = (structure.tower.base_height - structure.reference_point[2]) * np.eye(3)[2]
    to_reference = np.eye(len(PLATFORM_DOFS))
    to_reference[3:, :3] = skew(arm)
    heel = attitude(equations.outputs.select(BASE_CHANNELS[3:]).mean)
    return np.kron(np.eye(2), heel) @ to_reference
