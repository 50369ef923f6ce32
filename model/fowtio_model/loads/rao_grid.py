"""RAOs of load cases with frequency grids of their own, on one grid."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise
from typing import NamedTuple

import numpy as np
import scipy

from fowtio_model.conventions import about_axis
from fowtio_model.interpolation import interpolate

TOLERANCE = 0.01  # of the peak of an RAO, for straight lines between the common frequencies
_DISTINCT = 1e-5  # relative; closer frequencies could become equal in a file of seven digits
_NOISE = 1e-4  # of the largest RAO of the same unit: zero by symmetry


class SolvedRaos(NamedTuple):
    """Complex `values` (headings, frequencies, channels) at ascending frequencies [rad/s].

    `units` has the unit of each channel.
    """

    omega: np.ndarray
    values: np.ndarray
    units: tuple[str, ...]

    def at(self, omega: np.ndarray) -> np.ndarray:
        """Return the RAOs at other frequencies [rad/s] within the solved range.

        A resonance is a circle in the complex plane. Cubics through the real and imaginary parts
        follow it, whereas straight lines cut off its peak. Akima's cubics are local; a spline would
        ring far into the wave band after a sharp resonance on a coarse grid.
        """
        if len(self.omega) == 1:
            return self.values.repeat(len(omega), axis=1)
        # Akima's weights have a threshold relative to the largest value, and the units differ.
        peak = np.abs(self.values).max(axis=1, keepdims=True)
        scaled = self.values / np.where(peak > 0, peak, 1.0)
        parts = np.stack([scaled.real, scaled.imag])
        cubics = scipy.interpolate.Akima1DInterpolator(self.omega, parts, axis=2, method="makima")
        real, imaginary = cubics(np.clip(omega, self.omega[0], self.omega[-1]))
        return peak * (real + 1j * imaginary)

    def lost_on(self, grid: np.ndarray) -> np.ndarray:
        """Return the errors (frequencies, channels) of straight lines between another grid's RAOs.

        They are relative to the peak of each channel within the ascending `grid` [rad/s], and are
        the largest over the headings. They are zero outside the grid, and for numerical noise.
        """
        inside = (self.omega >= grid[0]) & (self.omega <= grid[-1])
        straight = interpolate(self.omega, grid, self.at(grid), axis=1)
        error = np.abs(straight - self.values).max(axis=0) * inside[:, None]
        peak = np.abs(self.values[:, inside]).max(axis=(0, 1), initial=0.0)
        largest_of_unit = (peak * np.equal.outer(self.units, self.units)).max(axis=1)
        return error / np.where(peak > _NOISE * largest_of_unit, peak, np.inf)


def common_frequencies(cases: Sequence[SolvedRaos], low: float, high: float) -> np.ndarray:
    """Return frequencies [rad/s] from `low` to `high` that resolve the RAOs of all load cases.

    They are the solved frequencies of the first load case. Frequencies of the others are added
    where straight lines would miss one of their RAOs by more than `TOLERANCE`. The result is empty
    if the first load case has no frequency in the range.
    """
    first = cases[0].omega
    grid = first[(first >= low) & (first <= high)]
    if not len(grid):
        return grid
    for case in cases[1:]:
        while missed := _worst_of_intervals(case, grid):
            grid = np.union1d(grid, missed)
    return grid[np.diff(grid, prepend=0.0) > _DISTINCT * grid]


def _worst_of_intervals(case: SolvedRaos, grid: np.ndarray) -> list[float]:
    """Return the solved frequency with the largest error in each interval that is too wide."""
    error = case.lost_on(grid).max(axis=1)
    edges = np.searchsorted(case.omega, grid)
    worst = (start + error[start:end].argmax() for start, end in pairwise(edges) if end > start)
    return [case.omega[k] for k in worst if error[k] > TOLERANCE]


def motions_of_origin(
    motions: np.ndarray, point: np.ndarray, mean_angles: np.ndarray
) -> np.ndarray:
    """Return the small motions (..., 6) of a rigid platform's origin from those of a `point` [m].

    The rotations are OpenFAST's Euler angles of R = Rz(yaw) Ry(pitch) Rx(roll), about their
    `mean_angles` (3,) [rad]. With their rotation vector θ, the point moves by x + θ × R r.
    """
    roll, pitch, yaw = (about_axis(angle, axis) for axis, angle in enumerate(mean_angles))
    attitude = yaw @ pitch @ roll
    euler_axes = np.array([attitude[:, 0], yaw[:, 1], [0.0, 0.0, 1.0]])
    angles = motions[..., 3:]
    translations = motions[..., :3] - np.cross(angles @ euler_axes, attitude @ point)
    return np.concatenate([translations, angles], axis=-1)
