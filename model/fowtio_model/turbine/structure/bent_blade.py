"""Compiled loops over the points of bent blades, of which a time series has millions.

"Blades" are all azimuths of all poses. Local vectors are in the axes that pitch with the blade: x
and y lie across it, and z is the pitch axis. `kinematics.BladePoints` is the interface.

The blade keeps its length, so the modal deflections q pull a point inwards by qᵀ S q / 2. A prebend
is an offset along the x axis of the section, which the slopes (s_x, s_y) tilt to
(1 - s_x² / 2, -s_x s_y / 2, -s_x), to second order.

Source: Jonkman (2003), section 3.2 (deflection and shortening of a blade).
"""

from __future__ import annotations

import numpy as np

from fowtio_model.compiled import kernel, unmanaged


@kernel
def _modal_sum(per_mode: np.ndarray, point: int, row: int, deflection: np.ndarray) -> float:
    """Return one row of a matrix (points, rows, modes) times the deflections (modes,)."""
    return (
        per_mode[point, row, 0] * deflection[0]
        + per_mode[point, row, 1] * deflection[1]
        + per_mode[point, row, 2] * deflection[2]
    )


@unmanaged
def locate_points(
    apex: np.ndarray,
    axes: np.ndarray,
    deflection: np.ndarray,
    unbent: np.ndarray,
    modes: tuple[np.ndarray, np.ndarray, np.ndarray],
    position: np.ndarray,
    slope: np.ndarray,
) -> None:
    """Find the positions of the points, and the slopes of the blade there.

    Source: Jonkman (2003).

    Parameters
    ----------
    apex, axes, deflection : (blades, 3), (blades, 3, 3), (blades, modes) array
        Position of the rotor's apex [m], the pitched axes as columns, and the modal deflections.
    unbent : (points, 2) array
        Distance from the apex, and prebend [m].
    modes : tuple of arrays
        Shape, slope and shortening, as in `BladeModes`.
    position, slope : (blades, points, 3), (blades, points, 2) array
        Take the global positions [m], and the slopes along x and y [-].
    """
    shape, modal_slope, shortening = modes
    for b in range(len(position)):
        q = deflection[b]
        for n in range(len(unbent)):
            radius, prebend = unbent[n, 0], unbent[n, 1]
            slope_x = _modal_sum(modal_slope, n, 0, q)
            slope_y = _modal_sum(modal_slope, n, 1, q)
            x = _modal_sum(shape, n, 0, q) + prebend * (1 - slope_x**2 / 2)
            y = _modal_sum(shape, n, 1, q) - prebend * slope_x * slope_y / 2
            z = radius - prebend * slope_x
            for mode in range(3):
                z -= q[mode] * _modal_sum(shortening, n, mode, q) / 2

            slope[b, n, 0] = slope_x
            slope[b, n, 1] = slope_y
            for i in range(3):
                arm = axes[b, i, 0] * x + axes[b, i, 1] * y + axes[b, i, 2] * z
                position[b, n, i] = apex[b, i] + arm


@unmanaged
def add_resultants(
    force: np.ndarray,
    position: np.ndarray,
    axes: np.ndarray,
    deflection: np.ndarray,
    unbent: np.ndarray,
    modes: tuple[np.ndarray, np.ndarray, np.ndarray],
    wrench: np.ndarray,
    modal: np.ndarray,
) -> None:
    """Add the resultants of the global forces (blades, points, 3) [N] on each blade.

    `wrench` (blades, 6) takes the force and its moment about the global origin. `modal` (blades,
    modes) takes the virtual work in three motions: the deflection, the shortening, and the rotation
    of the prebend. The other arguments are as in `locate_points`.
    """
    shape, modal_slope, shortening = modes
    for b in range(len(force)):
        q = deflection[b]
        for n in range(len(unbent)):
            f_x = f_y = f_z = 0.0  # the local components
            for i in range(3):
                j, k = (i + 1) % 3, (i + 2) % 3
                wrench[b, i] += force[b, n, i]
                wrench[b, 3 + i] += position[b, n, j] * force[b, n, k]
                wrench[b, 3 + i] -= position[b, n, k] * force[b, n, j]
                f_x += axes[b, i, 0] * force[b, n, i]
                f_y += axes[b, i, 1] * force[b, n, i]
                f_z += axes[b, i, 2] * force[b, n, i]

            # The couples are the derivatives of the work on the prebend by the two slopes.
            prebend = unbent[n, 1]
            slope_x = _modal_sum(modal_slope, n, 0, q)
            slope_y = _modal_sum(modal_slope, n, 1, q)
            couple_x = -prebend * (f_x * slope_x + f_y * slope_y / 2 + f_z)
            couple_y = -prebend * f_y * slope_x / 2
            for mode in range(3):
                work = f_x * shape[n, 0, mode] + f_y * shape[n, 1, mode]
                work -= f_z * _modal_sum(shortening, n, mode, q)
                work += couple_x * modal_slope[n, 0, mode] + couple_y * modal_slope[n, 1, mode]
                modal[b, mode] += work
