"""Channels of points: displacement, velocity, acceleration and relative wave elevation.

Theory: docs/reference/channels.md#points
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.catalogue import point_channels, si_units
from fowtio_model.conventions import point_motion
from fowtio_model.dynamics.dofs import of_platform
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.loads.channels import LinearOutputs, join_outputs, make_outputs
from fowtio_model.system.assemble import MeanPosition, System
from fowtio_model.system.points import MovingPoint, Point


def point_outputs(system: System, mean: MeanPosition, point: Point) -> LinearOutputs:
    """Return the `point_channels`, linearised about the mean position.

    With the position r(x) and its slopes J, the displacement is r(x̄) - r(0) + J δx, the velocity
    J x' and the acceleration J x''. They have the global axes, and do not contain gravity.
    """
    moving = MovingPoint(point, system)
    slopes = moving.slopes(mean.offset)
    shift = moving.positions(mean.offset[None])[0] - moving.at_rest
    displacement, velocity, acceleration, elevation = point_channels(point.name)

    def outputs(names: Sequence[str], **terms: Any) -> LinearOutputs:
        return make_outputs(names, list(si_units(*names).values()), system.dofs, **terms)

    return join_outputs(
        [
            outputs(displacement, position=slopes, mean=shift),
            outputs(velocity, velocity=slopes),
            outputs(acceleration, acceleration=slopes),
            _relative_elevation(elevation, system, [moving.at_rest[:2]], slopes[2:], shift[2:]),
        ]
    )


def air_gap_outputs(system: System, mean: MeanPosition, points: np.ndarray) -> LinearOutputs:
    """Return the wave elevation relative to unnamed points (points, 3) of the upright platform."""
    rise = of_platform(system.dofs, point_motion(points)[:, 2])
    names = [f"RelElev{k}" for k in range(1, len(points) + 1)]
    return _relative_elevation(names, system, points[:, :2], rise, rise @ mean.offset)


def _relative_elevation(
    names: Sequence[str], system: System, places: ArrayLike, rise: np.ndarray, mean_rise: np.ndarray
) -> LinearOutputs:
    """Return the undisturbed wave elevation at places (points, 2) [m], less the points' rise.

    `rise` (points, dofs) is per unit motion. The air gap below a point is its height at rest minus
    this relative elevation.
    """
    return make_outputs(
        names,
        ["m"] * len(names),
        system.dofs,
        position=-rise,
        mean=-mean_rise,
        wave_point=places,
        depth=system.hydro.depth,
        gravity=system.hydro.gravity,
    )


def finite_motion(
    system: System, mean: MeanPosition, point: Point, record: PeriodicRecord, motion: np.ndarray
) -> dict[str, np.ndarray]:
    """Return by channel what the `point_outputs` lack in finite motions, as Fourier amplitudes.

    `motion` (harmonics, dofs) counts from the mean position. The residual of the displacement is
    r(x̄ + δx) - r(x̄) - J δx. Its second derivative contains the centripetal acceleration.
    """
    moving = MovingPoint(point, system)
    change = record.series(motion)
    linear = moving.positions(mean.offset[None]) + change @ moving.slopes(mean.offset).T
    displacement = record.amplitudes(moving.positions(mean.offset + change) - linear)
    velocity = record.rate(displacement)
    residuals = np.hstack([displacement, velocity, record.rate(velocity), -displacement[:, 2:]])
    names = [name for quantity in point_channels(point.name) for name in quantity]
    return dict(zip(names, residuals.T, strict=True))
