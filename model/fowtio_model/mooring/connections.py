"""Which mooring lines hold each other, and what remains of them when one fails."""

from __future__ import annotations

from collections.abc import Set

import numpy as np
import scipy

from fowtio_model.mooring.network import MooringSystem


def after_failure(system: MooringSystem, lines: np.ndarray, failed: int) -> np.ndarray:
    """Return the indices of the `lines` that still load the floater when one of them has failed.

    Lines in series, such as chain, rope and chain, fail as one. What then only hangs from the
    floater or from an anchor is lost too, unless it was ballast that had no anchor before.
    """
    if failed not in lines:
        return lines
    broken = next(series for series in in_series(system, lines) if failed in series)
    unbroken = np.setdiff1d(lines, broken)
    ballast = np.setdiff1d(unbroken, holding_lines(system, lines))
    hanging = holding_lines(system, ballast, kinds={"vessel"})
    return np.union1d(holding_lines(system, unbroken), hanging)


def end_points(system: MooringSystem, lines: np.ndarray) -> np.ndarray:
    """Return the points (2, lines) at the ends of lines; a free body counts as its first point."""
    return system.owner[system.ends[lines].T]


def in_series(system: MooringSystem, lines: np.ndarray) -> list[np.ndarray]:
    """Return the groups of lines that follow each other without a branch."""
    return _connected_lines(system, lines, connectors_of_degree(system, lines, 2))


def _connected_lines(
    system: MooringSystem, lines: np.ndarray, joins: np.ndarray
) -> list[np.ndarray]:
    """Split the indices `lines` into groups that are connected through certain points.

    The mask `joins` (points,) marks the points that connect the lines which end there.
    """
    # The vertices of the graph are the lines, then the points. An edge ties a line to a marked end.
    ends = end_points(system, lines)
    count = len(lines)
    side, line = np.nonzero(joins[ends])
    size = count + len(joins)
    graph = scipy.sparse.coo_array(
        (np.ones(len(line)), (line, count + ends[side, line])), shape=(size, size)
    )
    _, vertex_labels = scipy.sparse.csgraph.connected_components(graph, directed=False)
    labels = vertex_labels[:count]
    return [lines[labels == label] for label in dict.fromkeys(labels)]


def connectors_of_degree(system: MooringSystem, lines: np.ndarray, count: int) -> np.ndarray:
    """Return which points (points,) are connect points at which `count` of these lines end."""
    degree = np.bincount(end_points(system, lines).ravel(), minlength=len(system.point_names))
    return (np.array(system.point_kind) == "connect") & (degree == count)


def holding_lines(
    system: MooringSystem, lines: np.ndarray, kinds: Set[str] = frozenset({"fixed", "vessel"})
) -> np.ndarray:
    """Return the `lines` that belong to a leg with points of all the `kinds`.

    By default these are the lines that join the floater to an anchor.
    """
    kind = np.array(system.point_kind)
    legs = _connected_lines(system, lines, kind == "connect")
    holding_legs = [leg for leg in legs if kinds <= set(kind[end_points(system, leg)].ravel())]
    return np.sort(np.concatenate([lines[:0], *holding_legs]))


def power_cables(system: MooringSystem) -> np.ndarray:
    """Return which lines (lines,) are power cables, which do not hold a floater.

    A cable has a bending stiffness or is named in `cable_names`, and the same holds for all lines
    in series with it. If that applies to every line, the lines are moorings.
    """
    is_cable = system.cables | np.isin(system.line_names, system.cable_names)
    if is_cable.any():
        for series in in_series(system, np.arange(len(is_cable))):
            is_cable[series] = is_cable[series].all()
    return is_cable & ~is_cable.all()
