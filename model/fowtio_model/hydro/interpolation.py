"""Interpolation of wave forces over headings.

The force on a hull of radius R is periodic in the heading, and its harmonics decay above the order
k R + 1. Equally spaced headings of a full turn are therefore interpolated by a Fourier series,
which resolves them at steps below 180° / (k R + 1). Other headings are joined by a spline.

Theory: docs/reference/formats.md#headings
"""

from __future__ import annotations

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.conventions import MIRROR_XZ, turn_about_z
from fowtio_model.hydro.scales import largest_of_kind

_SAME = 1e-9  # rad
_ROUNDED = 2e-4  # rad; files have headings of two decimals in degrees
_SYMMETRIC = 2e-3  # of the largest force or moment, for a mesh that is not quite symmetric
_MAX_GAIN = 4.0  # sum of absolute weights, above which a spline oscillates between uneven headings


def wave_phase(point: ArrayLike, heading: ArrayLike, wavenumber: np.ndarray) -> np.ndarray:
    """Return the elevation exp(-i k (x cos β + y sin β)) of unit waves at a point (x, y) [m].

    Headings β (...) [rad] and wavenumbers k [rad/m] give the shape (..., wavenumbers).
    """
    x, y = np.asarray(point)[:2]
    return np.exp(-1j * np.multiply.outer(x * np.cos(heading) + y * np.sin(heading), wavenumber))


def is_full_turn(grid: np.ndarray) -> bool:
    """Whether the gap that is left of a full turn is no wider than the widest step."""
    return len(grid) > 2 and grid[0] + 2 * np.pi - grid[-1] <= np.diff(grid).max() + _ROUNDED


def within_headings(grid: np.ndarray, heading: np.ndarray) -> np.ndarray:
    """Return whether headings (...) lie within a grid of headings (grid,) [rad]."""
    return (_into_turn(heading, grid[0]) <= grid[-1] + _SAME) | is_full_turn(grid)


def at_heading(grid: np.ndarray, values: np.ndarray, heading: np.ndarray) -> np.ndarray:
    """Interpolate forces (grid, ..., 6) from a grid of headings to headings within it [rad]."""
    on_node = np.abs(_into_turn(heading, grid[0])[..., None] - grid) < _SAME
    if on_node.any(axis=-1).all():
        return values[on_node.argmax(axis=-1)]
    grid, values = _each_direction_once(grid, values)
    weights, _ = _weights(grid, heading)
    return np.tensordot(weights, values, axes=1)


def heading_error(grid: np.ndarray, values: np.ndarray, heading: float) -> np.ndarray:
    """Return an estimate of the error (..., 6) of `at_heading`.

    It is the difference from an interpolation of lower order. It cannot reveal a harmonic whose
    zeros are the given headings, such as the yaw moment of a square hull at steps of 45°.
    """
    grid, values = _each_direction_once(grid, values)
    weights, lower_order_weights = _weights(grid, np.asarray(heading))
    return np.abs(np.tensordot(weights - lower_order_weights, values, 1))


def completed_by_symmetry(grid: np.ndarray, values: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return headings [rad] and forces (headings, ..., 6) with the mirror images of given ones.

    Waves along a plane of symmetry cause no load across it. If this holds for the first or the last
    heading at all frequencies, the others are mirrored in that plane, until they span a full turn.
    A half turn thus suffices for one plane, a quarter turn for two, and 60° for three columns.
    """
    peak = largest_of_kind(np.abs(values).reshape(-1, 6).max(axis=0, initial=0.0))
    lateral = slice(1, None, 2)  # sway, roll and yaw in the axes of the waves

    def has_lateral_load(k: int) -> bool:
        across = (values[k] @ turn_about_z(grid[k]))[..., lateral]
        return bool(np.any(np.abs(across) > _SYMMETRIC * peak[lateral]))

    def is_plane_of_symmetry(end: int) -> bool:
        # Data without lateral loads at any heading prove nothing. The usual plane is then assumed.
        is_usual = abs(np.sin(grid[end])) < _ROUNDED
        return not has_lateral_load(end) and (
            is_usual or any(map(has_lateral_load, range(len(grid))))
        )

    while len(grid) > 1 and not is_full_turn(grid):
        end = next(filter(is_plane_of_symmetry, (-1, 0)), None)
        if end is None:
            break
        to_plane = turn_about_z(grid[end])
        others = slice(-2, None, -1) if end else slice(None, 0, -1)
        images = values[others] @ (to_plane @ MIRROR_XZ @ to_plane.T)
        both = np.append(grid, 2 * grid[end] - grid[others])
        order = np.argsort(both)
        more = _each_direction_once(both[order], np.concatenate([values, images])[order])
        if len(more[0]) <= len(grid):  # two opposite headings are their own images
            break
        grid, values = more
    return grid, values


def _each_direction_once(grid: np.ndarray, values: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return those headings [rad] and forces (headings, ..., 6) that lie in the first turn."""
    in_first_turn = grid < grid[0] + 2 * np.pi - _ROUNDED
    return grid[in_first_turn], values[in_first_turn]


def _weights(grid: np.ndarray, heading: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the weights (..., grid) of the best interpolation to headings, and of a lower order.

    The weights multiply values at the headings of the `grid`. The difference between the two
    interpolations estimates the error. In descending order, the candidates are a Fourier series,
    splines of the degrees 5, 3 and 1, and the nearest node. All angles are in rad.
    """
    angle = _into_turn(heading, grid[0])
    count = len(grid)
    periodic = is_full_turn(grid) or angle.max() > grid[-1] + _SAME

    candidates = _spline_weights(grid, angle, periodic=bool(periodic))

    # A Fourier series needs equally spaced headings around the whole circle.
    if periodic and np.allclose(np.diff(grid), 2 * np.pi / count, atol=_ROUNDED):
        orders = np.fft.fftfreq(count, 1 / count)
        fourier = np.cos(np.multiply.outer(angle[..., None] - grid, orders)).mean(axis=-1)
        at_most_cubic = candidates[1] if count > 5 else candidates[0]
        return fourier, at_most_cubic
    return candidates[0], candidates[1]


def _spline_weights(grid: np.ndarray, angle: np.ndarray, *, periodic: bool) -> list[np.ndarray]:
    """Return the weights (..., grid) of splines at angles (...) [rad], by descending degree.

    Of the degrees 5, 3 and 1, those are left out that have too few nodes or oscillate between them.
    The last weights select the nearest node.
    """
    count = len(grid)
    # The weights interpolate unit vectors. Two more turns on each side make them periodic.
    nodes = grid
    unit_vectors = np.eye(count)
    first_node = 0
    if periodic:
        nodes = np.concatenate([grid + 2 * np.pi * turn for turn in range(-2, 3)])
        unit_vectors = np.tile(unit_vectors, (5, 1))
        first_node = 2 * count
    midpoints = (nodes[1:] + nodes[:-1])[first_node : first_node + count] / 2

    candidates = []
    for degree in (5, 3, 1):
        if degree < max(count, 2):
            spline = scipy.interpolate.make_interp_spline(nodes, unit_vectors, degree)
            if np.abs(spline(midpoints)).sum(axis=1).max() < _MAX_GAIN:  # it does not oscillate
                candidates.append(spline(angle))
    nearest = np.abs(angle[..., None] - nodes).argmin(axis=-1)
    candidates.append(unit_vectors[nearest])
    return candidates


def _into_turn(angle: np.ndarray, start: float) -> np.ndarray:
    """Return angles shifted by whole turns into [start, start + 2 pi)."""
    return start + np.mod(angle - start + _SAME / 2, 2 * np.pi) - _SAME / 2
