"""Response of dynamic mooring lines to a platform in waves, with their drag linearised.

Lines are solved on a coarse grid of frequencies, on which their impedance is smooth. What they add
to the quasi-static moorings is zero at zero frequency.

Where drag governs the tension, its amplitude grows faster than that of the sea. It is taken as a
power of it, from a second solution in a higher sea; see `nonlinear_variance_factor`.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import partial

import numpy as np
import scipy

from model.conventions import STANDARD_GRAVITY
from model.describe import brief_repr
from model.drag.elements import borgman_coefficients
from model.dynamics import batch
from model.dynamics.linalg import solve_elementwise
from model.dynamics.motion import as_real
from model.mooring.coupling import FREQUENCIES, PlatformLines
from model.mooring.line_model import ACROSS, ENDS, IN_PLANE, LineShapes

_DRAG_GRID = np.r_[0, 2:10, 11:22:2, 25:44:6]  # indices of the frequencies that drag is iterated at
_EVERY = np.arange(len(FREQUENCIES))
_TOLERANCE = 0.05  # last change of a drag coefficient over the largest one of the line
_RELAXATION = (
    0.75  # of new coefficients in geometric means: alternating errors shrink, also in heavy drag
)
_LIMIT = 20
_FIRST_SPEED = 0.0226  # initial drag coefficient over sqrt(g h); 1 m/s in a depth of 200 m
_STILL = 1e-9  # m²/s², minimum variance of a velocity
_HIGHER = 1.6  # amplitude over that of the sea state, of the second solution
_RATIOS = 1 / _HIGHER, _HIGHER**2  # of variances; quadratic drag alone has the latter
# Linear coefficient of |u| u over a cycle of amplitude 1, over that of a Gaussian velocity of
# standard deviation 1.
_SINE = 8 / (3 * np.pi) / np.sqrt(8 / np.pi)


@dataclass(frozen=True, eq=False, kw_only=True)
class LineResponse:
    """What dynamic mooring lines add to quasi-static ones, for one item or a batch.

    Per unit of the g motions that drive the lines, see `PlatformLines`, at the c frequencies
    `omega` [rad/s].

    Attributes
    ----------
    force : (..., p, g, c) complex array
        On the lines, from the platform.
    tension : (..., 2, l, g, c) complex array
        At fairleads and anchors.
    nonlinearity : (..., 2, l) array
        Power of the amplitude of the sea with which that of the tension grows.
    coefficients : (..., l, 3, e) array
        Of linearised drag [m/s].
    """

    omega: np.ndarray = field(metadata=batch.UNBATCHED)
    force: np.ndarray
    tension: np.ndarray
    nonlinearity: np.ndarray
    coefficients: np.ndarray

    __repr__ = brief_repr


def in_bands(grid: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return the weights (c, n) that distribute values at omega over the frequencies of drag.

    The grid is `PlatformLines.omega`.
    """
    return np.stack([np.interp(omega, grid[_DRAG_GRID], unit) for unit in np.eye(len(_DRAG_GRID))])


def at_frequencies(grid: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return the weights (c, n) that interpolate from frequencies of the lines (c,) to omega.

    By a spline through forces over frequency, which have a limit at zero.
    """
    spline = scipy.interpolate.CubicSpline(grid, np.diag(1 / grid))
    return (spline(np.minimum(omega, grid[-1])) * omega[:, None]).T


def line_response(
    lines: PlatformLines, spectra: np.ndarray, start: np.ndarray | None = None
) -> LineResponse:
    """Return the response of lines to a moving platform and to waves.

    Parameters
    ----------
    spectra : (2, s, c, g, g) complex array
        Covariance of what drives the lines, and of its rates, in the bands of `in_bands`.
    start : (s, l, 3, e) array, optional
        Drag coefficients to start from.
    """
    coefficients = converged_drag(lines, spectra, start, _TOLERANCE)
    force = _end_forces(lines, coefficients)
    higher = converged_drag(lines, _HIGHER**2 * spectra, _HIGHER * coefficients, _TOLERANCE)
    nonlinearity = _nonlinearity(
        lines, force[:, :, _DRAG_GRID], _end_forces(lines, higher, _DRAG_GRID), spectra[0]
    )
    tension = (lines.pull @ force[:, None])[..., 0, :]
    return LineResponse(
        omega=lines.omega,
        force=_on_platform(lines, force),
        tension=tension.swapaxes(-1, -2),
        nonlinearity=nonlinearity,
        coefficients=coefficients,
    )


def _end_forces(
    lines: PlatformLines, coefficients: np.ndarray, at: np.ndarray = _EVERY
) -> np.ndarray:
    """Return the forces on the ends (s, l, c, 6, g) at some frequencies of the grid."""
    return _follow_points(lines, _transfer(lines, coefficients, at, ends_only=True)[1], at)[0]


def force_on_platform(lines: PlatformLines, coefficients: np.ndarray) -> np.ndarray:
    """Return the forces (s, p, g, c) of the platform on lines with the given drag (s, l, 3, e)."""
    return _on_platform(lines, _end_forces(lines, coefficients))


def _on_platform(lines: PlatformLines, force: np.ndarray) -> np.ndarray:
    """Return the forces from the platform (s, p, g, c) that act on the ends (s, l, c, 6, g)."""
    moving = np.flatnonzero(lines.indices < ENDS.stop)
    ends = lines.imposed[:, :, :1, moving, : lines.motions].real
    on_ends = force[..., lines.indices[moving] - ENDS.start, :]
    return np.moveaxis((ends.swapaxes(-1, -2) @ on_ends).sum(axis=1), 1, -1)


def element_tension(lines: PlatformLines, coefficients: np.ndarray) -> np.ndarray:
    """Return the tension (s, l, e, g, c) between the nodes per unit of what drives the lines.

    For drag coefficients (s, l, 3, e + 1), at the frequencies of the lines, with the static part.
    """
    motion, force = _transfer(lines, coefficients, _EVERY)
    imposed = _follow_points(lines, force, _EVERY)[1]
    tension = lines.shapes.stretch[:, :, None] @ (motion @ imposed)
    return np.moveaxis(tension, 2, -1)


def nonlinear_variance_factor(nonlinearity: np.ndarray) -> np.ndarray:
    """Return the variance of tension over that of its linear part, for powers of the amplitude.

    The amplitudes of the sea have a Rayleigh distribution, and those of the tension are powers of
    them. They meet the linear response where drag over a cycle has the linear coefficient.
    """
    return np.maximum(
        _SINE ** (2 * nonlinearity - 2)
        * 2 ** (nonlinearity - 1)
        * scipy.special.gamma(1 + nonlinearity),
        1.0,
    )


def converged_drag(
    lines: PlatformLines, spectra: np.ndarray, coefficients: np.ndarray | None, tolerance: float
) -> np.ndarray:
    """Return the drag coefficients (s, l, 3, e) after a change below a tolerance.

    The error that is left is a fifth of the last change.
    """
    lines, rates = lines.rounded(), spectra[1][:, None].astype(np.complex64)
    if coefficients is None:
        speed = _FIRST_SPEED * STANDARD_GRAVITY * FREQUENCIES[0] / lines.omega[0]
        coefficients = np.full((len(rates), *lines.shapes.drag.shape[1:]), speed)
    coefficients, left = np.array(coefficients), np.arange(len(rates))
    for _ in range(_LIMIT):
        pending, before = batch.take(lines, left), coefficients[left]
        motion, force = _transfer(pending, before.astype(np.float32), _DRAG_GRID)
        imposed = _follow_points(pending, force, _DRAG_GRID)[1]
        new = _coefficients(pending.shapes, motion @ imposed, rates[left])
        change = np.abs(new - before).max(axis=(-1, -2)) / new.max(axis=(-1, -2))
        coefficients[left] = before ** (1 - _RELAXATION) * new**_RELAXATION
        left = left[change.max(axis=-1) >= tolerance]
        if not len(left):
            break
    return coefficients


def _transfer(
    lines: PlatformLines, coefficients: np.ndarray, at: np.ndarray, *, ends_only: bool = False
) -> tuple[np.ndarray, np.ndarray]:
    """Return shape amplitudes (s, l, c, r, d) and end forces (s, l, c, 6, d) per imposed shape.

    They are evaluated at some frequencies of the grid. The forces exclude the static part. To save
    memory, the amplitudes are empty if only the forces are requested.
    """
    shapes, omega = lines.shapes, lines.omega[at].astype(lines.shapes.mass.dtype)
    r, d, items = shapes.mass.shape[-1], len(lines.indices), coefficients.shape[:2]
    kind = np.result_type(omega, np.complex64)
    nodes = shapes.motion.reshape(*shapes.motion.shape[:2], -1, r)
    drag = (shapes.drag * coefficients).reshape(*items, 1, -1)
    total = shapes.damping + (nodes.swapaxes(-1, -2) * drag) @ nodes
    mass, damping, stiffness = (
        m.transpose(2, 3, 0, 1)[..., None] for m in (shapes.mass, total, shapes.stiffness)
    )

    def dynamic(rows: np.ndarray, columns: np.ndarray, static: int = 1) -> np.ndarray:
        block = rows[:, None], columns
        out = np.empty((len(rows), len(columns), *items, len(omega)), dtype=kind)
        out.real = static * stiffness[block] - omega**2 * mass[block]
        out.imag = omega * damping[block]
        return out

    motion = np.zeros((0 if ends_only else r, d, *items, len(omega)), dtype=kind)
    if not ends_only:
        motion[lines.indices, np.arange(d)] = 1.0
    force = np.zeros((6, d, *items, len(omega)), dtype=kind)
    for free, ends in (IN_PLANE, ACROSS):
        inner, outer = np.arange(free.start, free.stop), np.arange(ends.start, ends.stop)
        acting = (lines.indices >= ends.start) & (lines.indices < ends.stop)
        columns = np.flatnonzero(acting | (lines.indices >= ENDS.stop))
        driven = lines.indices[columns]
        follow = -solve_elementwise(partial(dynamic, inner, np.concatenate([inner, driven])))
        if not ends_only:
            motion[inner[:, None], columns] = follow
        own, coupling = dynamic(outer, driven, 0), dynamic(outer, inner)
        for k in range(len(inner)):
            own += coupling[:, k, None] * follow[k]
        force[(outer - ENDS.start)[:, None], columns] = own
    return motion.transpose(2, 3, 4, 0, 1).copy(), force.transpose(2, 3, 4, 0, 1).copy()


def _follow_points(
    lines: PlatformLines, force: np.ndarray, at: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return end forces (s, l, c, 6, g) and imposed amplitudes (s, l, c, d, g) per unit input.

    Free points are in equilibrium.
    """
    imposed = lines.imposed if lines.imposed.shape[2] == 1 else lines.imposed[:, :, at]
    if lines.free is None:
        return force @ imposed, imposed
    free, p, f = lines.free, lines.motions, len(lines.free.mass)
    ends = lines.indices < ENDS.stop
    own = free.imposed[:, :, None]
    turned = np.zeros((*own.shape[:3], f, 6))
    turned[..., lines.indices[ends] - ENDS.start] = own[..., ends, :].swapaxes(-1, -2)
    coupling = (turned @ force @ imposed).sum(axis=1)
    coupling[..., :p] += free.stiffness[:, None, :, :p]
    matrix = (turned @ force @ own).sum(axis=1) + free.stiffness[:, None, :, p:]
    matrix -= lines.omega[at, None, None] ** 2 * np.diag(free.mass)
    moved = -np.linalg.solve(matrix, coupling)[:, None]
    beyond = moved.copy()
    beyond[..., :p] -= free.follow[:, None, None]
    static = lines.shapes.stiffness[:, :, None, ENDS, lines.indices]
    imposed = imposed + own @ moved
    return force @ imposed + static @ own @ beyond, imposed


def _coefficients(shapes: LineShapes, motion: np.ndarray, rates: np.ndarray) -> np.ndarray:
    """Return the drag coefficients (s, l, 3, e) of amplitudes (s, l, c, r, g) of all shapes.

    Per unit of what drives the lines, whose rates have the covariance (s, 1, c, g, g). Each
    direction has the coefficient that removes the same power from it.
    """

    def side_by_side(a: np.ndarray) -> np.ndarray:
        turned = np.moveaxis(a, 2, 3)
        return as_real(np.ascontiguousarray(turned).reshape(*turned.shape[:3], -1))

    velocity = side_by_side(motion @ rates) @ side_by_side(motion).swapaxes(-1, -2)
    normal, across, along = np.moveaxis(shapes.motion, -3, 0)
    covariance = np.empty((*velocity.shape[:2], normal.shape[-2], 2, 2))
    pairs = {(0, 0): (normal, normal), (0, 1): (normal, across), (1, 1): (across, across)}
    for (i, j), (one, other) in pairs.items():
        covariance[..., i, j] = covariance[..., j, i] = ((one @ velocity) * other).sum(axis=-1)
    for k in (0, 1):
        np.maximum(covariance[..., k, k], _STILL, out=covariance[..., k, k])
    linear = borgman_coefficients(covariance)
    out = np.empty((*covariance.shape[:2], 3, covariance.shape[2]))
    for k in (0, 1):
        regression = covariance[..., 0, 1] / covariance[..., k, k]
        out[..., k, :] = linear[..., k, k] + linear[..., 0, 1] * regression
    variance = ((along @ velocity) * along).sum(axis=-1)
    out[..., 2, :] = np.sqrt(8 / np.pi * np.maximum(variance, _STILL))
    return out


def _nonlinearity(
    lines: PlatformLines, now: np.ndarray, higher: np.ndarray, spectra: np.ndarray
) -> np.ndarray:
    """Return the nonlinearity of the tensions (s, 2, l).

    From the forces on the ends (s, l, c, 6, g) in the sea state and in a higher sea.
    """

    def variance(force: np.ndarray) -> np.ndarray:
        tension = lines.gradient + (lines.pull @ force[:, None])[..., 0, :]
        rows = (tension[..., None, :] @ spectra[:, None, None])[..., 0, :]
        return (rows * tension.conj()).sum(axis=(-1, -2)).real

    ratio = variance(higher) / np.maximum(variance(now), 1e-300)
    return 1 + np.log(np.clip(ratio, *_RATIOS)) / (2 * np.log(_HIGHER))
