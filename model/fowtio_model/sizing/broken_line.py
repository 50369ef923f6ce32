"""Moorings with a broken line: what remains, and where the floater comes to rest.

Theory: docs/how-to/design_loads.md#a-broken-line
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS, attitude
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.equilibrium import HORIZONTAL, drift
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.mooring.connections import (
    connectors_of_degree,
    end_points,
    holding_lines,
    in_series,
    power_cables,
)
from fowtio_model.mooring.network import MooringSystem
from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.mooring.system import mooring_state, point_axes
from fowtio_model.system.assemble import System

_HORIZONTAL = np.isin(PLATFORM_DOFS, HORIZONTAL)


def line_failures(system: MooringSystem) -> list[tuple[np.ndarray, np.ndarray]]:
    """Return the indices of the broken and of the remaining lines, for each distinct failure.

    Lines in series, such as chain, rope and chain, fail as one. A line remains if it still joins
    the floater to an anchor, or carries ballast that hangs from it. Power cables never remain, and
    no line remains of a floater that drifts free.
    """
    moorings = np.flatnonzero(~power_cables(system))
    # `holding` lines join the floater to an anchor. `ballast` lines only hang from the floater.
    holding = holding_lines(system, moorings)
    ballast = np.setdiff1d(holding_lines(system, moorings, kinds={"vessel"}), holding)
    is_dead_end = connectors_of_degree(system, holding, count=1)

    failures = []
    for broken in in_series(system, holding):
        if is_dead_end[
            end_points(system, broken)
        ].any():  # the pendant of a clump weight is not removed
            continue
        remaining = holding_lines(system, np.setdiff1d(holding, broken))
        if len(remaining):
            remaining = np.union1d(remaining, ballast)
        failures.append((broken, remaining))
    return failures


def steady_load(
    system: System, position: np.ndarray, mooring_force: np.ndarray
) -> ConstantMatrices:
    """Return a linear model of all loads on a floater except those of its moorings.

    These are weight, buoyancy and the steady loads of the environment. They follow from a known
    equilibrium, where they balance the `mooring_force` (6,) at the `position` (6,).

    The loads are taken at zero yaw and keep their direction, as under a nacelle that tracks the
    wind. The stiffness is therefore zero in the columns of surge, sway and yaw.
    """
    stiffness = reindex(system.stiffness, system.dofs, PLATFORM_DOFS, 0, 1)
    return ConstantMatrices(
        "weight, buoyancy and steady loads",
        PLATFORM_DOFS,
        stiffness=stiffness * ~_HORIZONTAL,
        force=stiffness @ position - mooring_force,
    )


def rest_position(system: MooringSystem, load: ConstantMatrices, dofs: Dofs) -> np.ndarray:
    """Return the horizontal offset (6,) to which a floater drifts under a `steady_load`.

    Only the platform motions among `dofs` are free. Raises ValueError if it drifts free.
    """
    free = tuple(dof for dof in PLATFORM_DOFS if dof in dofs)
    if set(free).isdisjoint(HORIZONTAL):
        return np.zeros(6)
    position = drift([QuasiStaticMooring(system), load], free, np.zeros((1, len(free))))
    return reindex(position[0], free, PLATFORM_DOFS) * _HORIZONTAL


def seen_from(system: MooringSystem, offset: np.ndarray) -> MooringSystem:
    """Return the moorings in axes that are shifted and turned by a horizontal offset (6,).

    A floater at that offset is at zero offset in the result.
    """
    surge, sway, yaw = offset[[0, 1, 5]]
    axes = attitude(offset[3:])
    points = mooring_state(system, offset).point_position
    on_floater = np.array(system.point_kind)[:, None] == "vessel"
    # Fairleads are given in the floater's axes, so only the other points are transformed.
    position = np.where(on_floater, system.position, (points - offset[:3]) @ axes)
    axis = point_axes(system, points)
    return replace(
        system,
        position=position,
        point_force=system.point_force @ axes,
        point_axis=axis @ axes,
        bathymetry=system.bathymetry and system.bathymetry.seen_from(surge, sway, yaw),
    )
