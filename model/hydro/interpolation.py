"""Interpolation of wave forces over headings.

The force on a hull of radius R is periodic in the heading, and its harmonics decay above the order
k R + 1. Equally spaced headings of a full turn are therefore interpolated by a Fourier series,
which resolves them at steps below 180° / (k R + 1). Other headings are joined by a spline.
"""

from __future__ import annotations

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.interpolate import make_interp_spline

from model.conventions import MIRROR_XZ
from model.hydro.scales import largest_of_kind

_SAME = 1e-9  # rad
_ROUNDED = 2e-4  # rad; files have headings of two decimals in degrees
_SYMMETRIC = 2e-3  # of the largest force or moment, for a mesh that is not quite symmetric
_MAX_GAIN = 4.0  # sum of absolute weights, above which a spline oscillates between uneven headings


def wave_phase(point: ArrayLike, heading: ArrayLike, wavenumber: NDArray) -> NDArray:
    """Return the elevation (..., n) at a point [m] of unit waves with their crest at the origin.

    Headings (...) are in rad and wavenumbers (n,) in 1/m.
    """
    x, y = np.asarray(point)[:2]
    return np.exp(-1j * np.multiply.outer(x * np.cos(heading) + y * np.sin(heading), wavenumber))


def _closes(grid: NDArray) -> bool:
    """Whether the gap that is left of a full turn is no wider than the widest step."""
    return len(grid) > 2 and grid[0] + 2 * np.pi - grid[-1] <= np.diff(grid).max() + _ROUNDED


def within_headings(grid: NDArray, heading: NDArray) -> NDArray:
    """Return whether headings (...) lie within a grid of headings (m,) [rad]."""
    return (_into_turn(heading, grid[0]) <= grid[-1] + _SAME) | _closes(grid)


def at_heading(grid: NDArray, values: NDArray, heading: NDArray) -> NDArray:
    """Return forces (m, ..., 6) of a grid of headings (m,) at headings (...) within it [rad]."""
    given = np.abs(_into_turn(heading, grid[0])[..., None] - grid) < _SAME
    if given.any(axis=-1).all():
        return values[given.argmax(axis=-1)]
    grid, values = _completed(grid, values)
    return np.tensordot(_weights(grid, heading)[0], values, 1)


def heading_error(grid: NDArray, values: NDArray, heading: float) -> NDArray:
    """Return an estimate of the error (..., 6) of `at_heading`.

    It is the difference from an interpolation of lower order. It cannot reveal a harmonic whose
    zeros are the given headings, such as the yaw moment of a square hull at steps of 45°.
    """
    grid, values = _completed(grid, values)
    best, lower = _weights(grid, np.asarray(heading))
    return np.abs(np.tensordot(best - lower, values, 1))


def _completed(grid: NDArray, values: NDArray) -> tuple[NDArray, NDArray]:
    """Return each direction once, with the mirror images of a half turn of a symmetric hull."""
    once = grid < grid[0] + 2 * np.pi - _ROUNDED
    if abs(grid[-1] - grid[0] - np.pi) < _ROUNDED and abs(np.sin(grid[0])) < _ROUNDED:
        size = largest_of_kind(np.abs(values).reshape(-1, 6).max(axis=0))
        if np.all(np.abs(values[[0, -1], ..., 1::2]) <= _SYMMETRIC * size[1::2]):
            mirrored = values[-2:0:-1] @ MIRROR_XZ
            return np.append(grid, 2 * grid[-1] - grid[-2:0:-1]), np.concatenate([values, mirrored])
    return grid[once], values[once]


def _weights(grid: NDArray, heading: NDArray) -> tuple[NDArray, NDArray]:
    """Return the weights (..., m) of the best interpolation, and of one of lower order."""
    angle, count = _into_turn(heading, grid[0]), len(grid)
    closed = _closes(grid) or angle.max() > grid[-1] + _SAME
    nodes, unit = grid, np.eye(count)
    if closed:
        nodes = np.concatenate([grid + 2 * np.pi * turn for turn in range(-2, 3)])
        unit = np.tile(unit, (5, 1))
    splines = [make_interp_spline(nodes, unit, k) for k in (5, 3, 1) if k < max(count, 2)]
    middle = (nodes[1:] + nodes[:-1])[2 * count * closed :][:count] / 2
    weights = [s(angle) for s in splines if np.abs(s(middle)).sum(axis=1).max() < _MAX_GAIN]
    weights.append(unit[np.abs(angle[..., None] - nodes).argmin(axis=-1)])
    if not (closed and np.allclose(np.diff(grid), 2 * np.pi / count, atol=_ROUNDED)):
        return weights[0], weights[1]
    harmonics = np.multiply.outer(angle[..., None] - grid, np.fft.fftfreq(count, 1 / count))
    return np.cos(harmonics).mean(axis=-1), weights[count > 5]


def _into_turn(angle: NDArray, start: float) -> NDArray:
    """Return angles shifted by whole turns into [start, start + 2 pi)."""
    return start + np.mod(angle - start + _SAME / 2, 2 * np.pi) - _SAME / 2
