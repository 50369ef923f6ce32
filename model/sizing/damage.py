"""Moorings with a broken line: what remains, and where the floater comes to rest."""

from __future__ import annotations

from collections.abc import Set
from dataclasses import replace

import numpy as np
from scipy.sparse import coo_array
from scipy.sparse.csgraph import connected_components

from model.conventions import PLATFORM_DOFS, attitude
from model.dynamics.dofs import Dofs, reindex
from model.dynamics.equilibrium import HORIZONTAL, drift
from model.dynamics.force import ConstantMatrices
from model.mooring.network import MooringSystem
from model.mooring.quasi_static import QuasiStaticMooring
from model.mooring.system import mooring_state, point_axes
from model.system.assemble import System

_HORIZONTAL = np.isin(PLATFORM_DOFS, HORIZONTAL)


def power_cables(system: MooringSystem) -> np.ndarray:
    """Return which lines (l,) are power cables, which do not hold a floater.

    They have a bending stiffness, as have all lines in series with them. If that applies to every
    line, the lines are moorings.
    """
    marked = system.cables | np.isin(system.line_names, system.cable_names)
    every = np.arange(len(marked))
    for group in _groups(system, every, _joining(system, every, 2)) if marked.any() else ():
        marked[group] = marked[group].all()
    return marked & ~marked.all()


def line_failures(system: MooringSystem) -> list[tuple[np.ndarray, np.ndarray]]:
    """Return the indices of the broken and of the remaining lines, for each distinct failure.

    Lines in series, such as chain, rope and chain, fail as one. A line remains if it still joins
    the floater to an anchor, or carries ballast that hangs from it. Power cables never remain, and
    no line remains of a floater that drifts free.
    """
    every = np.flatnonzero(~power_cables(system))
    lines = _holding(system, every)
    ballast = np.setdiff1d(_holding(system, every, {"vessel"}), lines)
    loose, failures = _joining(system, lines, 1), []
    for broken in _groups(system, lines, _joining(system, lines, 2)):
        if not loose[_ends(system, broken)].any():  # the pendant of a clump weight is not removed
            left = _holding(system, np.setdiff1d(lines, broken))
            failures.append((broken, np.union1d(left, ballast) if len(left) else left))
    return failures


def steady_load(
    system: System, position: np.ndarray, mooring_force: np.ndarray
) -> ConstantMatrices:
    """Return all loads but the moorings, which balance a mooring force (6,) at a position (6,).

    They are taken at zero yaw and keep their direction, as under a nacelle that tracks the wind.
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
    turn, points = attitude(offset[3:]), mooring_state(system, offset).point_position
    on_floater = np.array(system.point_kind)[:, None] == "vessel"
    position = np.where(on_floater, system.position, (points - offset[:3]) @ turn)
    axis = point_axes(system, points)
    return replace(
        system,
        position=position,
        point_force=system.point_force @ turn,
        point_axis=axis @ turn,
        bathymetry=system.bathymetry and system.bathymetry.seen_from(*offset[[0, 1, 5]]),
    )


def _ends(system: MooringSystem, lines: np.ndarray) -> np.ndarray:
    """Return the points (2, l) at the ends of lines; a free body counts as its first point."""
    return system.owner[system.ends[lines].T]


def _groups(system: MooringSystem, lines: np.ndarray, joins: np.ndarray) -> list[np.ndarray]:
    """Return the groups of lines that are connected through the marked points (p,)."""
    ends, count = _ends(system, lines), len(lines)
    side, line = np.nonzero(joins[ends])
    size = count + len(joins)
    graph = coo_array((np.ones(len(line)), (line, count + ends[side, line])), shape=(size, size))
    labels = connected_components(graph, directed=False)[1][:count]
    return [lines[labels == label] for label in dict.fromkeys(labels)]


def _joining(system: MooringSystem, lines: np.ndarray, count: int) -> np.ndarray:
    """Return which points (p,) are connect points with a number of ends of some lines."""
    degree = np.bincount(_ends(system, lines).ravel(), minlength=len(system.point_names))
    return (np.array(system.point_kind) == "connect") & (degree == count)


def _holding(
    system: MooringSystem, lines: np.ndarray, kinds: Set[str] = frozenset({"fixed", "vessel"})
) -> np.ndarray:
    """Return those of some lines whose legs contain a point of each given kind."""
    kind = np.array(system.point_kind)
    groups = _groups(system, lines, kind == "connect")
    held = [g for g in groups if kinds <= set(kind[_ends(system, g)].ravel())]
    return np.sort(np.concatenate([lines[:0], *held]))
