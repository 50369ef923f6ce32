"""Response of dynamic mooring lines to a platform in waves, with their drag linearised.

Lines are solved on a coarse grid of frequencies, on which their impedance is smooth if drag damps
their resonances; `interpolation_error` tells whether it does. What they add to the quasi-static
moorings is zero at zero frequency.

Where drag governs the tension, its amplitude grows faster than that of the sea. It is taken as a
power of it, from a second solution in a higher sea; see `nonlinear_variance_factor`.
"""

from __future__ import annotations

from dataclasses import dataclass, field

import numpy as np
import scipy

from model.conventions import STANDARD_GRAVITY
from model.describe import brief_repr
from model.dynamics import batch
from model.dynamics.linalg import solve_elementwise
from model.dynamics.motion import as_real
from model.hydro.drag.elements import borgman_coefficients, mean_flow_coefficients
from model.mooring.coupling import FREQUENCIES, Legs, PlatformLines
from model.reuse import shared_results

_ELEMENTWISE = 8  # shapes up to which the equations are solved without pivoting
_TOLERANCE = 0.05  # last change of a drag coefficient over the largest one of the leg
_RELAXATION = (
    0.75  # of new coefficients in geometric means: alternating errors shrink, also in heavy drag
)
_LIMIT = 20
_FIRST_SPEED = 0.0226  # initial drag coefficient over sqrt(g h); 1 m/s in a depth of 200 m
_STILL = 1e-9  # m²/s², minimum variance of a velocity
_HIGHER = 1.6  # amplitude over that of the sea state, of the second solution
_RATIOS = 1 / _HIGHER, _HIGHER**2  # of variances; quadratic drag alone has the latter
_MOMENTS = np.array([0, 2 / 3])  # of a spectrum, whose roots scale as σ and a DEL of exponent 3
_MINOR = 0.01  # of the largest σ: the errors of smaller tensions are relative to this part
# Linear coefficient of |u| u over a cycle of amplitude 1, over that of a Gaussian velocity of
# standard deviation 1.
_SINE = 8 / (3 * np.pi) / np.sqrt(8 / np.pi)

Drag = dict[int, np.ndarray]
"""Coefficients (s, k, 3, n) of linearised drag [m/s] for each entry of `PlatformLines.legs`."""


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
    coefficients : Drag
    error : (...) array
        See `interpolation_error`.
    resolved : bool
        Whether `omega` includes the frequencies of the load case.
    offset : (..., p) array, optional
        Of the platform, about which the lines are linearised.
    """

    omega: np.ndarray = field(metadata=batch.UNBATCHED)
    force: np.ndarray
    tension: np.ndarray
    nonlinearity: np.ndarray
    coefficients: Drag
    error: np.ndarray
    resolved: bool
    offset: np.ndarray | None = None

    __repr__ = brief_repr


def in_bands(lines: PlatformLines, omega: np.ndarray) -> np.ndarray:
    """Return the weights (c, n) that distribute values at omega over the frequencies of drag."""
    return _hats(lines.omega[lines.bands], omega)


def in_probes(lines: PlatformLines, omega: np.ndarray) -> np.ndarray:
    """Return the weights (e, n) that distribute values at omega over the probes."""
    if not len(lines.probes):
        return np.zeros((0, len(omega)))
    grid, probes = lines.omega, lines.probes
    return _hats(np.r_[grid[grid < probes[0]][-1], probes, grid[grid > probes[-1]][0]], omega)[1:-1]


def _hats(nodes: np.ndarray, omega: np.ndarray) -> np.ndarray:
    return np.stack([np.interp(omega, nodes, unit) for unit in np.eye(len(nodes))])


def at_frequencies(grid: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return the weights (c, n) that interpolate from frequencies of the lines (c,) to omega.

    By a spline through forces over frequency, which have a limit at zero.
    """
    return _spline_weights(tuple(grid.tolist()), tuple(omega.tolist()))


@shared_results(4)  # design variants share both sets of frequencies
def _spline_weights(grid: tuple[float, ...], omega: tuple[float, ...]) -> np.ndarray:
    weights = _unit_splines(grid)(np.minimum(omega, grid[-1])).T * omega
    return weights


@shared_results(2)  # all lines in one water depth have the same frequencies
def _unit_splines(grid: tuple[float, ...]) -> scipy.interpolate.CubicSpline:
    return scipy.interpolate.CubicSpline(grid, np.diag(np.reciprocal(grid)))


def line_response(
    lines: PlatformLines, spectra: np.ndarray, start: Drag | None = None
) -> LineResponse:
    """Return the response of lines to a moving platform and to waves.

    Parameters
    ----------
    spectra : (2, s, c, g, g) complex array
        Covariance of what drives the lines, and of its rates, in the bands of `in_bands`.
    start : Drag, optional
        Coefficients to start from.
    """
    coefficients = converged_drag(lines, spectra, start, _TOLERANCE)
    force, tension = _end_loads(lines, coefficients)
    start, at = {key: _HIGHER * value for key, value in coefficients.items()}, lines.bands
    higher = converged_drag(lines, _HIGHER**2 * spectra, start, _TOLERANCE)
    both = tension[..., at, :], _end_loads(lines, higher, at)[1]
    return LineResponse(
        omega=lines.omega,
        force=force,
        tension=tension.mT,
        nonlinearity=_nonlinearity(lines, *both, spectra[0]),
        coefficients=coefficients,
        error=np.zeros(len(force)),
        resolved=not len(lines.probes),
    )


def interpolation_error(
    lines: PlatformLines, response: LineResponse, spectra: np.ndarray, probed: np.ndarray
) -> np.ndarray:
    """Return an estimate (s,) of the largest relative error of σ or the DEL of a tension.

    The lines are solved halfway between their frequencies, where the interpolation errs most. The
    errors of the spectrum there are added without their signs, since they cancel only by chance.

    Parameters
    ----------
    spectra, probed : (s, c, g, g) and (s, e, g, g) complex array
        Covariance of what drives the lines, in the bands of `in_bands` and of `in_probes`.
    """
    tension, at = response.tension, slice(len(lines.omega), None)
    exact = _variances(lines, _end_loads(lines, response.coefficients, at)[1], probed)
    between = (tension @ at_frequencies(lines.omega, lines.probes)).mT
    difference = np.abs(_variances(lines, between, probed) - exact)
    whole = _variances(lines, tension[..., lines.bands].mT, spectra)
    difference = difference @ lines.probes[:, None] ** _MOMENTS
    whole = whole @ lines.omega[lines.bands, None] ** _MOMENTS
    whole = np.maximum(whole, _MINOR**2 * whole.max(axis=(1, 2), keepdims=True))
    # Half of the frequencies have this error, and σ is the root of the variance.
    return (difference / np.maximum(whole, 1e-300)).max(axis=(1, 2, 3)) / 4


def force_on_platform(lines: PlatformLines, coefficients: Drag) -> np.ndarray:
    """Return the forces (s, p, g, c) of the platform on lines with the given drag."""
    return _end_loads(lines, coefficients)[0]


def _end_loads(
    lines: PlatformLines, coefficients: Drag, at: np.ndarray | slice | None = None
) -> tuple[np.ndarray, np.ndarray]:
    """Return forces from the platform (s, p, g, c) and end tensions (s, 2, l, c, g).

    They are evaluated at some of the frequencies and probes, by default at all frequencies, and
    exclude the static part.
    """
    grid, at = np.r_[lines.omega, lines.probes], slice(len(lines.omega)) if at is None else at
    s, c = len(next(iter(coefficients.values()))), len(grid[at])
    _, _, count, _, g = lines.gradient.shape
    force = np.zeros((s, lines.motions, c * g), dtype=complex)
    tension = np.zeros((s, 2, count, c, g), dtype=complex)
    for key, legs in lines.legs.items():
        loads = legs.per_drive(_transfer(legs, coefficients[key], grid, at)[1], at)
        (a, k, f, p), loads = legs.fairleads.shape, loads.swapaxes(2, 3)
        arms = legs.fairleads.reshape(a, k * f, p).mT
        force += arms @ loads[:, :, :f].reshape(s, k * f, c * g)
        tension[:, :, legs.lines] = loads[:, :, f:].reshape(s, k, 2, -1, c, g).swapaxes(1, 2)
    return force.reshape(s, -1, c, g).mT, tension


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
    lines: PlatformLines, spectra: np.ndarray, coefficients: Drag | None, tolerance: float
) -> Drag:
    """Return the drag coefficients after a change below a tolerance.

    The error that is left is a fifth of the last change.
    """
    speed = _FIRST_SPEED * STANDARD_GRAVITY * FREQUENCIES[0] / lines.omega[0]
    out, at = {}, lines.bands
    for key, legs in lines.legs.items():
        imposed = legs.per_drive(
            np.tile(np.eye(legs.motion.shape[-1] - sum(legs.blocks)), (len(at), 1, 1)), at
        )
        rates = (imposed @ spectra[1][:, None] @ imposed.conj().mT).astype(np.complex64)
        drag = (
            np.full((len(rates), *legs.drag.shape[1:]), speed)
            if coefficients is None
            else np.array(coefficients[key])
        )
        legs, left = legs.rounded(), np.arange(len(rates))
        for _ in range(_LIMIT):
            pending, before = batch.take(legs, left), drag[left]
            motion = _transfer(pending, before.astype(np.float32), lines.omega, at, loads=False)[0]
            new = _coefficients(pending, motion, rates[left])
            change = np.abs(new - before).max(axis=(-1, -2)) / new.max(axis=(-1, -2))
            drag[left] = before ** (1 - _RELAXATION) * new**_RELAXATION
            left = left[change.max(axis=-1) >= tolerance]
            if not len(left):
                break
        out[key] = drag
    return out


def _transfer(
    legs: Legs,
    coefficients: np.ndarray,
    grid: np.ndarray,
    at: np.ndarray | slice,
    *,
    loads: bool = True,
) -> tuple[np.ndarray, np.ndarray]:
    """Return amplitudes (s, k, c, r + d, d) and loads (s, k, c, f + 2 l, d) per imposed shape.

    They are evaluated at some frequencies of the grid. The loads exclude the static part, and are
    zero unless they are requested.
    """
    omega, items = grid[at].astype(legs.matrices.dtype), coefficients.shape[:2]
    r, f, (rows, columns) = sum(legs.blocks), legs.fairleads.shape[2], legs.matrices.shape[-2:]
    kind, d = np.result_type(omega, np.complex64), columns - r
    virtual, nodes = (m.reshape(*m.shape[:2], -1, m.shape[-1]) for m in (legs.virtual, legs.motion))
    drag = (virtual.mT * (legs.drag * coefficients).reshape(*items, 1, -1)) @ nodes
    stiffness, damping, mass, *ropes = legs.matrices.transpose(2, 3, 4, 0, 1)[..., None]
    damping = damping + drag.transpose(2, 3, 0, 1)[..., None]

    def dynamic(rows: np.ndarray, columns: np.ndarray) -> np.ndarray:
        block = rows[:, None], columns
        out = np.empty((len(rows), len(columns), *items, len(omega)), dtype=kind)
        out.real = stiffness[block] - omega**2 * mass[block]
        out.imag = omega * damping[block]
        for k, rope in enumerate(ropes):
            out += rope[block] * legs.stiffening[:, :, k, at]
        return out

    motion = np.zeros((*items, len(omega), columns, d), dtype=kind)
    motion[..., r + np.arange(d), np.arange(d)] = 1.0
    force, imposed = np.zeros((*items, len(omega), rows - r, d), dtype=kind), np.arange(d)
    for k, inner in enumerate(np.split(np.arange(r), np.cumsum(legs.blocks)[:-1])):
        own_rows = (len(legs.blocks) == 1) | (
            (np.arange(rows - r) % 3 == 2) & (np.arange(rows - r) < f) == k
        )
        driven, outer = np.r_[np.flatnonzero(own_rows[:f]), imposed[f:]], np.flatnonzero(own_rows)
        follow = -_solve(dynamic(inner, np.r_[inner, r + driven]), len(inner))
        motion[..., inner[:, None], driven] = follow
        if loads:
            both = np.moveaxis(dynamic(r + outer, np.r_[inner, r + driven]), (0, 1), (-2, -1))
            force[..., outer[:, None], driven] = (
                both[..., len(inner) :] + both[..., : len(inner)] @ follow
            )
    return motion, force


def _solve(equations: np.ndarray, size: int) -> np.ndarray:
    """Return the solutions (..., p, r) of equations (p, p + r, ...); see `solve_elementwise`."""
    if size <= _ELEMENTWISE:
        return np.moveaxis(solve_elementwise(equations), (0, 1), (-2, -1))
    both = np.moveaxis(equations, (0, 1), (-2, -1))
    return np.linalg.solve(both[..., :size], both[..., size:])


def _coefficients(legs: Legs, motion: np.ndarray, rates: np.ndarray) -> np.ndarray:
    """Return the drag coefficients (s, k, 3, n) of amplitudes (s, k, c, r + d, d) of all shapes.

    The rates of the imposed shapes have the covariance (s, k, c, d, d). Each direction has the
    coefficient that removes the same power from it.
    """

    def side_by_side(a: np.ndarray) -> np.ndarray:
        turned = np.moveaxis(a, 2, 3)
        return as_real(np.ascontiguousarray(turned).reshape(*turned.shape[:3], -1))

    velocity = side_by_side(motion @ rates) @ side_by_side(motion).mT
    normal, across, along = np.moveaxis(legs.motion, -3, 0)
    covariance = np.empty((*velocity.shape[:2], normal.shape[-2], 2, 2))
    pairs = {(0, 0): (normal, normal), (0, 1): (normal, across), (1, 1): (across, across)}
    for (i, j), (one, other) in pairs.items():
        covariance[..., i, j] = covariance[..., j, i] = ((one @ velocity) * other).sum(axis=-1)
    for k in (0, 1):
        np.maximum(covariance[..., k, k], _STILL, out=covariance[..., k, k])
    flow = np.broadcast_to(legs.flow.mT, (*covariance.shape[:3], 3))
    linear = (
        mean_flow_coefficients(covariance, flow[..., :2])
        if flow.any()
        else borgman_coefficients(covariance)
    )
    out = np.empty((*covariance.shape[:2], 3, covariance.shape[2]))
    for k in (0, 1):
        regression = covariance[..., 0, 1] / covariance[..., k, k]
        out[..., k, :] = np.maximum(
            linear[..., k, k] + linear[..., 0, 1] * regression, linear[..., k, k] / 2
        )
    width = np.sqrt(2 * np.maximum(((along @ velocity) * along).sum(axis=-1), _STILL))
    ratio = flow[..., 2] / width  # twice the mean of a folded normal distribution follows
    out[..., 2, :] = (
        2 * width * (np.exp(-(ratio**2)) / np.sqrt(np.pi) + ratio * scipy.special.erf(ratio))
    )
    return out


def _nonlinearity(
    lines: PlatformLines, now: np.ndarray, higher: np.ndarray, spectra: np.ndarray
) -> np.ndarray:
    """Return the nonlinearity of the tensions (s, 2, l).

    From their dynamic parts (s, 2, l, c, g) in the sea state and in a higher sea.
    """
    low, high = (_variances(lines, tension, spectra).sum(axis=-1) for tension in (now, higher))
    ratio = high / np.maximum(low, 1e-300)
    return 1 + np.log(np.clip(ratio, *_RATIOS)) / (2 * np.log(_HIGHER))


def _variances(lines: PlatformLines, dynamic: np.ndarray, spectra: np.ndarray) -> np.ndarray:
    """Return the variances (s, 2, l, c) of tensions with dynamic parts (s, 2, l, c, g) by band."""
    tension = lines.gradient + dynamic
    rows = (tension[..., None, :] @ spectra[:, None, None])[..., 0, :]
    return (rows * tension.conj()).sum(axis=-1).real
