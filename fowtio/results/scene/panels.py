"""Surfaces for drawings: panels (p, 4, 3) [m] with corners counter-clockwise from outside."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import pairwise

import numpy as np

from fowtio_model.hydro.strip.shape import submerged

MAX_PANELS = 6000  # of a mesh; a browser draws about this many in an animation
_LEVEL = 1e-3  # m within which a corner lies at still water


def joined(surfaces: Iterable[np.ndarray]) -> np.ndarray:
    """Return the panels of any number of surfaces."""
    return np.concatenate([np.zeros((0, 4, 3)), *surfaces])


def level_circle(radius: float, count: int) -> np.ndarray:
    """Return points (count, 3) of a closed circle about the origin in the still-water plane."""
    angle = np.linspace(0, 2 * np.pi, count)
    return radius * np.stack([np.cos(angle), np.sin(angle), 0 * angle], axis=1)


def lofted(sections: np.ndarray) -> np.ndarray:
    """Return the surface through polygons (s, c, 3) that turn right-handed about their sequence."""
    after = np.roll(sections, -1, axis=1)
    return np.stack([sections[:-1], after[:-1], after[1:], sections[1:]], axis=2).reshape(-1, 4, 3)


def normals(panels: np.ndarray) -> np.ndarray:
    """Return the area vectors (p, 3) [m²]."""
    return np.cross(panels[:, 2] - panels[:, 0], panels[:, 3] - panels[:, 1]) / 2


def displaced_volume(panels: np.ndarray) -> float:
    """Return the volume below still water [m³], which is negative if the panels face inwards."""
    triangles = np.concatenate([panels[:, :3], panels[:, [0, 2, 3]]])
    return float(np.linalg.det(submerged(triangles)).sum() / 6)


def refined(panels: np.ndarray, size: float) -> np.ndarray:
    """Cut panels at still water, and halve them until no edge spans more than `size` [m].

    A drawing paints the panels in the order of their distance, which fails for long panels and for
    those that are partly submerged.
    """
    # A cut crosses the two opposite edges from corner 0 to 3 and from 1 to 2. Rolling the corners
    # brings the other two edges there, so each kind of cut takes two passes.
    starts, ends = [0, 1], [3, 2]
    for _ in range(2):
        z_start, z_end = panels[:, starts, 2], panels[:, ends, 2]
        crosses_water = np.all(z_start * z_end < -(_LEVEL**2), axis=1)
        fraction = z_start[crosses_water] / (z_start - z_end)[crosses_water]
        parts = _divided(panels[crosses_water], fraction[..., None])
        panels = np.roll(joined([panels[~crosses_water], parts]), 1, axis=1)

    for _ in range(2):
        while True:
            too_long = np.abs(panels[:, starts] - panels[:, ends]).max(axis=(1, 2)) > size
            if not too_long.any():
                break
            panels = joined([panels[~too_long], _divided(panels[too_long], 0.5)])
        panels = np.roll(panels, 1, axis=1)

    has_area = normals(panels).any(axis=1)
    return panels[has_area]


def _divided(panels: np.ndarray, fraction: np.ndarray | float) -> np.ndarray:
    """Cut panels across, at fractions of the edges that begin at their first two corners."""
    cut = panels[:, :2] + fraction * (panels[:, [3, 2]] - panels[:, :2])
    return joined([np.hstack([panels[:, :2], cut[:, ::-1]]), np.hstack([cut, panels[:, 2:]])])


def coarsened(panels: np.ndarray) -> np.ndarray:
    """Return at most MAX_PANELS panels, by merging the corners in each cell of a grid."""
    points = panels.reshape(-1, 3)
    cell_size = np.ptp(panels, axis=(0, 1)).max() / 200
    while len(panels) > MAX_PANELS:
        grid_position = np.round((points - points.min(axis=0)) / cell_size).astype(int)
        cell_key = grid_position @ [1, 256, 256**2]  # no axis has more than 256 cells
        _, cell = np.unique(cell_key, return_inverse=True)
        centroids = np.stack([np.bincount(cell, x) / np.bincount(cell) for x in points.T], axis=1)

        # Drop duplicate panels, and those that have shrunk to a line or a point.
        corner_cells = np.unique(cell.reshape(-1, 4), axis=0)
        distinct_corners = np.count_nonzero(np.diff(np.sort(corner_cells)), axis=1) + 1
        panels = centroids[corner_cells[distinct_corners >= 3]]
        cell_size = 1.3 * cell_size
    return panels


def is_wetted_only(panels: np.ndarray) -> bool:
    """Return whether a mesh ends at still water, apart from rounding in its file."""
    return bool(abs(panels[..., 2].max()) <= 50 * _LEVEL)


def with_freeboard(panels: np.ndarray, height: float) -> np.ndarray:
    """Return a wetted mesh with vertical walls on its waterline and a deck at a height [m]."""
    level = panels[..., 2] >= panels[..., 2].max() - _LEVEL
    panels, level = panels[~level.all(axis=1)], level[~level.all(axis=1)]  # without its lid
    edges = np.stack([panels, np.roll(panels, -1, axis=1)], axis=2)[level & np.roll(level, -1, 1)]
    top = edges * [1.0, 1.0, 0.0] + [0.0, 0.0, height]
    return joined([panels, np.hstack([edges[:, ::-1], top]), *_deck(top)])


def _deck(edges: np.ndarray) -> Iterable[np.ndarray]:
    """Yield trapezoids that fill closed horizontal curves, given as edges (edges, 2 ends, 3).

    The plane is cut into strips at the x of every corner. Along y, the edges in a strip alternately
    begin and end the deck, which leaves holes open.
    """
    x = edges[..., 0].round(2)
    for left, right in pairwise(np.unique(x)):
        in_strip = (x.min(axis=1) <= left) & (x.max(axis=1) >= right)
        # Clip each edge that spans the strip, so that its two ends lie at x = left and x = right.
        fraction = ([left, right] - x[in_strip, :1]) / np.diff(x[in_strip])
        clipped = edges[in_strip, :1] + fraction[..., None] * np.diff(edges[in_strip], axis=1)
        along_y = clipped[np.argsort(clipped[..., 1].sum(axis=1))]
        if len(along_y) % 2 == 0:  # otherwise a curve is not closed
            # The four corners are the ends of one edge, and those of the next in reverse order.
            yield np.hstack([along_y[::2], along_y[1::2, ::-1]])
