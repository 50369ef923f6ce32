"""Response of dynamic mooring lines to a platform in waves, with their drag linearised.

Lines are solved on a coarse grid of frequencies, on which their impedance is smooth if drag damps
their resonances; `interpolation_error` tells whether it does. What they add to the quasi-static
moorings is zero at zero frequency.

Where drag governs the tension, its amplitude grows faster than that of the sea. It is taken as a
power of it, from a second solution in a higher sea; see `nonlinear_variance_factor`.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from dataclasses import dataclass, field

import numpy as np
import scipy

from fowtio_model.conventions import STANDARD_GRAVITY
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics import batch
from fowtio_model.dynamics.linalg import solve_elementwise
from fowtio_model.dynamics.motion import as_real
from fowtio_model.hydro.drag.elements import borgman_coefficients, mean_flow_coefficients
from fowtio_model.mooring.coupling import FREQUENCIES, Legs, PlatformLines
from fowtio_model.reuse import shared_results

_ELEMENTWISE = 8  # shapes up to which the equations are solved without pivoting
_TOLERANCE = 0.05  # last change of a drag coefficient over the largest one of the leg
# Weight of new coefficients in geometric means: alternating errors shrink, also in heavy drag.
_RELAXATION = 0.75
_MAX_ITERATIONS = 20
_FIRST_SPEED = 0.0226  # initial drag coefficient over sqrt(g h); 1 m/s in a depth of 200 m
_MIN_VARIANCE = 1e-9  # m²/s², minimum variance of a velocity
_HIGHER = 1.6  # amplitude over that of the sea state, of the second solution
_RATIOS = 1 / _HIGHER, _HIGHER**2  # of variances; quadratic drag alone has the latter
_MOMENTS = np.array([0, 2 / 3])  # of a spectrum, whose roots scale as σ and a DEL of exponent 3
_MINOR = 0.01  # of the largest σ: the errors of smaller tensions are relative to this part
# Linear coefficient of |u| u over a cycle of amplitude 1, over that of a Gaussian velocity of
# standard deviation 1.
_SINE = 8 / (3 * np.pi) / np.sqrt(8 / np.pi)

Drag = dict[int, np.ndarray]
"""Coefficients (cases, legs, 3, nodes) of linearised drag [m/s], by key of `PlatformLines.legs`."""


@dataclass(frozen=True, eq=False, kw_only=True)
class LineResponse:
    """What dynamic mooring lines add to quasi-static ones, for one item or a batch.

    Per unit of each input (the platform motions, then the wave headings), at the frequencies
    `omega` [rad/s].

    Attributes
    ----------
    force : (..., dofs, inputs, frequencies) complex array
        On the lines, from the platform.
    tension : (..., 2, lines, inputs, frequencies) complex array
        At fairleads and anchors.
    nonlinearity : (..., 2, lines) array
        Power of the amplitude of the sea with which that of the tension grows.
    coefficients : Drag
    error : (...) array
        See `interpolation_error`.
    resolved : bool
        Whether `omega` includes the frequencies of the load case.
    offset : (..., dofs) array, optional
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
    """Return the weights (bands, len(omega)) that lump values at the frequencies of the drag."""
    return _hat_functions(lines.omega[lines.bands], omega)


def in_probes(lines: PlatformLines, omega: np.ndarray) -> np.ndarray:
    """Return the weights (probes, len(omega)) that lump values at the probe frequencies.

    The probes lie between the frequencies at which the lines are solved, and test the interpolation
    there. Each value at omega [rad/s] is shared linearly between its two neighbours.
    """
    if not len(lines.probes):
        return np.zeros((0, len(omega)))
    # Two further nodes take what lies outside the range of the probes, and are then dropped.
    below = lines.omega[lines.omega < lines.probes[0]][-1]
    above = lines.omega[lines.omega > lines.probes[-1]][0]
    return _hat_functions(np.r_[below, lines.probes, above], omega)[1:-1]


def _hat_functions(nodes: np.ndarray, omega: np.ndarray) -> np.ndarray:
    return np.stack([np.interp(omega, nodes, unit) for unit in np.eye(len(nodes))])


def at_frequencies(grid: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return the weights (len(grid), len(omega)) that interpolate line forces from a grid.

    A cubic spline passes through force / frequency, which has a limit at zero.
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
    lines : PlatformLines
        The reduced models of the legs.
    spectra : (2, cases, bands, inputs, inputs) complex array
        Covariance of platform motions and waves, and of their rates, in the bands of `in_bands`.
    start : Drag, optional
        Coefficients of the linearised drag from which its iteration starts.
    """
    coefficients = converged_drag(lines, spectra, start, _TOLERANCE)
    force, tension = _end_loads(lines, coefficients)

    # A second solution in a higher sea shows how fast the tensions grow with the amplitude.
    guess = {key: _HIGHER * value for key, value in coefficients.items()}
    higher_drag = converged_drag(lines, _HIGHER**2 * spectra, guess, _TOLERANCE)
    _, higher_tension = _end_loads(lines, higher_drag, lines.bands)
    covariance, _ = spectra
    return LineResponse(
        omega=lines.omega,
        force=force,
        tension=tension.mT,
        nonlinearity=_nonlinearity(lines, tension[..., lines.bands, :], higher_tension, covariance),
        coefficients=coefficients,
        error=np.zeros(len(force)),
        resolved=not len(lines.probes),  # only interpolated lines have probe frequencies
    )


def interpolation_error(
    lines: PlatformLines, response: LineResponse, spectra: np.ndarray, probed: np.ndarray
) -> np.ndarray:
    """Return an estimate (cases,) of the largest relative error of σ or the DEL of a tension.

    The lines are solved halfway between their frequencies, where the interpolation errs most. The
    errors of the spectrum there are added without their signs, since they cancel only by chance.

    Parameters
    ----------
    lines : PlatformLines
        The reduced models of the legs, with probe frequencies.
    response : LineResponse
        Their solution at the coarse frequencies.
    spectra, probed : (cases, bands or probes, inputs, inputs) complex array
        Covariance of platform motions and waves, in the bands of `in_bands` and of `in_probes`.
    """
    # The probes are those halfway frequencies. `error` (cases, 2 ends, lines, probes) is that of
    # the tensions' variance about each probe, and `variance` the variance in each frequency band.
    at_probes = slice(len(lines.omega), None)  # they are indexed after `lines.omega`
    _, exact = _end_loads(lines, response.coefficients, at_probes)
    interpolated = (response.tension @ at_frequencies(lines.omega, lines.probes)).mT
    error = np.abs(_variances(lines, interpolated, probed) - _variances(lines, exact, probed))
    variance = _variances(lines, response.tension[..., lines.bands].mT, spectra)

    # σ and the DEL scale as the roots of the two spectral moments of the orders `_MOMENTS`. So that
    # a tension that hardly varies does not decide, its σ counts as `_MINOR` times the largest one.
    moment_error = error @ lines.probes[:, None] ** _MOMENTS
    moment = variance @ lines.omega[lines.bands, None] ** _MOMENTS
    moment = np.maximum(moment, _MINOR**2 * moment.max(axis=(1, 2), keepdims=True))
    # One factor 1/2 averages the error halfway with none at the solved frequencies. The other turns
    # the relative error of a moment into that of its root.
    return (moment_error / np.maximum(moment, 1e-300)).max(axis=(1, 2, 3)) / 4


def force_on_lines(lines: PlatformLines, coefficients: Drag) -> np.ndarray:
    """Return the forces (cases, dofs, inputs, frequencies) of the platform on the lines."""
    force, _ = _end_loads(lines, coefficients)
    return force


def _end_loads(
    lines: PlatformLines, coefficients: Drag, at: np.ndarray | slice | None = None
) -> tuple[np.ndarray, np.ndarray]:
    """Return the transfer functions of the loads at the ends of all legs, less their static part.

    `coefficients` is the linearised drag. `at` indexes `lines.omega`, followed by the probe
    frequencies that test the interpolation; by default it selects all of `lines.omega`.

    Returns
    -------
    force : (cases, dofs, inputs, frequencies) complex array
        Force of the platform on the lines.
    tension : (cases, 2, lines, frequencies, inputs) complex array
        Tension at fairleads and anchors.
    """
    grid = np.r_[lines.omega, lines.probes]
    if at is None:
        at = slice(len(lines.omega))
    cases = len(next(iter(coefficients.values())))
    frequencies = len(grid[at])
    _, _, line_count, _, inputs = lines.gradient.shape

    force = np.zeros((cases, lines.motions, frequencies * inputs), dtype=complex)
    tension = np.zeros((cases, 2, line_count, frequencies, inputs), dtype=complex)
    for key, legs in lines.legs.items():
        offsets, leg_count, coordinates, dofs = legs.fairleads.shape
        _, per_shape = _transfer(legs, coefficients[key], grid, at)
        loads = legs.per_input(per_shape, at).swapaxes(2, 3)  # (cases, legs, end loads, ...)
        at_fairleads, end_tension = loads[:, :, :coordinates], loads[:, :, coordinates:]

        # By virtual work, the transposed kinematics sum the fairlead forces on the platform.
        to_platform = legs.fairleads.reshape(offsets, leg_count * coordinates, dofs).mT
        force += to_platform @ at_fairleads.reshape(
            cases, leg_count * coordinates, frequencies * inputs
        )
        end_tension = end_tension.reshape(cases, leg_count, 2, -1, frequencies, inputs)
        tension[:, :, legs.lines] = end_tension.swapaxes(1, 2)
    return force.reshape(cases, -1, frequencies, inputs).mT, tension


def nonlinear_variance_factor(nonlinearity: np.ndarray, regular: bool = False) -> np.ndarray:
    """Return the variance of a nonlinear tension over the variance of the linearised tension.

    The tension's amplitude grows as a^p with the amplitude a of the waves, where p is the
    `nonlinearity`. Both tensions agree at a = σ / `_SINE`, where the drag over a cycle equals the
    linearised drag. In a `regular` wave, a = √2 σ, and the ratio is (2 `_SINE`²)^(p - 1). The
    Rayleigh-distributed amplitudes of a sea multiply it by Γ(1 + p), to at least 1.
    """
    in_regular_wave = (2 * _SINE**2) ** (nonlinearity - 1)
    if regular:
        return in_regular_wave
    return np.maximum(in_regular_wave * scipy.special.gamma(1 + nonlinearity), 1.0)


def converged_drag(
    lines: PlatformLines, spectra: np.ndarray, coefficients: Drag | None, tolerance: float
) -> Drag:
    """Return the linearised drag that agrees with the lines' motion, by fixed-point iteration.

    Parameters
    ----------
    lines : PlatformLines
        The reduced models of the legs.
    spectra : (2, cases, bands, inputs, inputs) complex array
        Covariance of platform motions and waves, and of their rates.
    coefficients : Drag or None
        Coefficients to start from.
    tolerance : float
        Last change over the largest coefficient of a leg. The error that is left is a fifth of it.
    """
    # The first guess is a fraction of √(g h) in the water depth h, which is recovered from the
    # lowest frequency, FREQUENCIES[0] √(g / h).
    first_speed = _FIRST_SPEED * STANDARD_GRAVITY * FREQUENCIES[0] / lines.omega[0]
    bands = lines.bands  # indices of the frequencies at which the drag is iterated
    _, rate_covariance = spectra
    converged = {}
    for key, legs in lines.legs.items():
        covariance = _imposed_covariance(legs, rate_covariance, bands).astype(np.complex64)

        if coefficients is None:
            drag = np.full((len(covariance), *legs.drag.shape[1:]), first_speed)
        else:
            drag = np.array(coefficients[key])
        legs = legs.rounded()  # single precision is ample for the tolerance
        pending = np.arange(len(covariance))  # load cases that have not converged
        for _ in range(_MAX_ITERATIONS):
            pending_legs = batch.take(legs, pending)
            old = drag[pending]
            motion, _ = _transfer(
                pending_legs, old.astype(np.float32), lines.omega, bands, loads=False
            )
            new = _linearised_drag(pending_legs, motion, covariance[pending])
            change = np.abs(new - old).max(axis=(-1, -2)) / new.max(axis=(-1, -2))
            # The weighted geometric mean keeps the coefficients from alternating.
            drag[pending] = old ** (1 - _RELAXATION) * new**_RELAXATION
            pending = pending[change.max(axis=-1) >= tolerance]
            if not len(pending):
                break
        converged[key] = drag
    return converged


def _imposed_covariance(legs: Legs, input_covariance: np.ndarray, bands: np.ndarray) -> np.ndarray:
    """Return the covariance H S Hᴴ of the shapes that fairleads and water impose on legs.

    S (cases, bands, inputs, inputs) is the covariance of the platform motions and waves at the
    frequencies with the indices `bands`. H holds the amplitudes of the shapes per unit input. The
    result is (cases, legs, bands, imposed shapes, imposed shapes).
    """
    mode_count = sum(legs.blocks)
    imposed_count = legs.motion.shape[-1] - mode_count
    unit_shapes = np.tile(np.eye(imposed_count), (len(bands), 1, 1))
    per_input = legs.per_input(unit_shapes, bands)
    return per_input @ input_covariance[:, None] @ per_input.conj().mT


def _transfer(
    legs: Legs,
    coefficients: np.ndarray,
    grid: np.ndarray,
    at: np.ndarray | slice,
    *,
    loads: bool = True,
) -> tuple[np.ndarray, np.ndarray]:
    """Solve legs with linear drag for a unit amplitude of each shape of fairleads and water.

    The impedance Z = K + i ω B - ω² M at the frequencies `grid[at]` is partitioned into modes m,
    imposed shapes i and end loads e. The modes respond with q = -Z_mm⁻¹ Z_mi, and the end loads are
    Z_ei + Z_em q.

    Returns
    -------
    motion : (cases, legs, frequencies, shapes, imposed shapes) complex array
        Amplitudes of the modes and of the imposed shapes themselves.
    force : (cases, legs, frequencies, end loads, imposed shapes) complex array
        Fairlead forces and end tensions less their static part; zero unless `loads` is set.
    """
    omega = grid[at].astype(legs.matrices.dtype)
    dtype = np.result_type(omega, np.complex64)
    batch_shape = coefficients.shape[:2]  # (cases, legs)
    mode_count = sum(legs.blocks)
    equation_count, shape_count = legs.matrices.shape[-2:]
    imposed = np.arange(shape_count - mode_count)

    # The drag of the nodes, projected on the shapes, adds to the internal damping.
    virtual, nodes = (m.reshape(*m.shape[:2], -1, m.shape[-1]) for m in (legs.virtual, legs.motion))
    drag = (virtual.mT * (legs.drag * coefficients).reshape(*batch_shape, 1, -1)) @ nodes
    # Each matrix gets the axes (equations, shapes, cases, legs, 1 frequency).
    stiffness, damping, mass, *ropes = legs.matrices.transpose(2, 3, 4, 0, 1)[..., None]
    damping = damping + drag.transpose(2, 3, 0, 1)[..., None]

    def impedance(rows: np.ndarray, columns: np.ndarray) -> np.ndarray:
        """Return a block (rows, columns, cases, legs, frequencies) of K + i ω B - ω² M."""
        block = rows[:, None], columns
        z = np.empty((len(rows), len(columns), *batch_shape, len(omega)), dtype=dtype)
        z.real = stiffness[block] - omega**2 * mass[block]
        z.imag = omega * damping[block]
        for k, rope in enumerate(ropes):
            z += rope[block] * legs.stiffening[:, :, k, at]
        return z

    motion = np.zeros((*batch_shape, len(omega), shape_count, len(imposed)), dtype=dtype)
    motion[..., mode_count + imposed, imposed] = 1.0
    end_count = equation_count - mode_count
    force = np.zeros((*batch_shape, len(omega), end_count, len(imposed)), dtype=dtype)
    fairlead_count = legs.fairleads.shape[2]
    groups = _uncoupled_blocks(legs.blocks, fairlead_count, equation_count, shape_count)
    for modes, driving, ends in groups:
        columns = np.r_[modes, mode_count + driving]
        response = -_solve(impedance(modes, columns), len(modes))
        motion[..., modes[:, None], driving] = response
        if loads:
            z_ends = np.moveaxis(impedance(mode_count + ends, columns), (0, 1), (-2, -1))
            z_em, z_ei = z_ends[..., : len(modes)], z_ends[..., len(modes) :]
            force[..., ends[:, None], driving] = z_ei + z_em @ response
    return motion, force


@shared_results(16)  # the legs of a mooring system have few layouts
def _uncoupled_blocks(
    blocks: tuple[int, ...], fairlead_count: int, equation_count: int, shape_count: int
) -> list[tuple[np.ndarray, np.ndarray, np.ndarray]]:
    """Return the indices of modes, imposed shapes and end loads of each independent group.

    A spatial leg is one group. A plane leg has the motions in its plane, which alone change the
    tensions, and those across it. The water drives both.
    """
    # The columns of the matrices are the modes, the fairlead coordinates and the shapes of the
    # water's motion. The rows are the modes and the end loads. `blocks` counts the modes by group.
    mode_count = sum(blocks)
    water = np.arange(fairlead_count, shape_count - mode_count)
    end_loads = np.arange(equation_count - mode_count)
    # The first end loads are the fairlead forces, of which every third is across the plane.
    across = (end_loads < fairlead_count) & (end_loads % 3 == 2)

    load_groups = [end_loads] if len(blocks) == 1 else [end_loads[~across], end_loads[across]]
    mode_groups = np.split(np.arange(mode_count), np.cumsum(blocks)[:-1])
    groups = []
    for modes, ends in zip(mode_groups, load_groups, strict=True):
        # A fairlead coordinate has the same index as the force on it.
        driving = np.r_[ends[ends < fairlead_count], water]
        groups.append((modes, driving, ends))
    return groups


def _solve(equations: np.ndarray, size: int) -> np.ndarray:
    """Return x (..., size, columns) of A x = b, given [A b] (size, size + columns, ...)."""
    if size <= _ELEMENTWISE:
        return np.moveaxis(solve_elementwise(equations), (0, 1), (-2, -1))
    augmented = np.moveaxis(equations, (0, 1), (-2, -1))
    return np.linalg.solve(augmented[..., :size], augmented[..., size:])


def _linearised_drag(legs: Legs, motion: np.ndarray, rate_covariance: np.ndarray) -> np.ndarray:
    """Return the coefficients c (cases, legs, 3, nodes) [m/s] with which c u replaces |u| u.

    u is the relative velocity of a node in two directions across the line, and along it. It is a
    sum of shapes: the modes of the leg, and the imposed displacements of fairleads and water.

    Parameters
    ----------
    legs : Legs
        The reduced models, with the current at their nodes.
    motion : (cases, legs, bands, shapes, imposed shapes) complex array
        Amplitudes H of all shapes per imposed one.
    rate_covariance : (cases, legs, bands, imposed shapes, imposed shapes) complex array
        Covariance S of the rates of the imposed shapes.
    """

    def bands_side_by_side(values: np.ndarray) -> np.ndarray:
        by_shape = np.moveaxis(values, 2, 3)
        return as_real(np.ascontiguousarray(by_shape).reshape(*by_shape.shape[:3], -1))

    # The rates of all shapes have the covariance Σ Re(H S Hᴴ) over the bands: one real product.
    shape_covariance = bands_side_by_side(motion @ rate_covariance) @ bands_side_by_side(motion).mT

    def at_nodes(one: np.ndarray, other: np.ndarray) -> np.ndarray:
        """Return the covariance (cases, legs, nodes) of two components of the velocity."""
        return ((one @ shape_covariance) * other).sum(axis=-1)

    # The two transverse directions share their speed, so they are linearised together.
    normal, across, along = np.moveaxis(legs.motion, -3, 0)
    covariance = np.empty((*shape_covariance.shape[:2], normal.shape[-2], 2, 2))
    covariance[..., 0, 0] = at_nodes(normal, normal)
    covariance[..., 0, 1] = covariance[..., 1, 0] = at_nodes(normal, across)
    covariance[..., 1, 1] = at_nodes(across, across)
    for k in (0, 1):
        np.maximum(covariance[..., k, k], _MIN_VARIANCE, out=covariance[..., k, k])
    flow = np.broadcast_to(legs.flow.mT, (*covariance.shape[:3], 3))
    transverse_flow, axial_flow = flow[..., :2], flow[..., 2]
    if flow.any():
        coupled = mean_flow_coefficients(covariance, transverse_flow)
    else:
        coupled = borgman_coefficients(covariance)

    coefficients = np.empty((*covariance.shape[:2], 3, covariance.shape[2]))
    for k in (0, 1):
        coefficients[..., k, :] = _uncoupled_coefficient(coupled, covariance, k)
    coefficients[..., 2, :] = _axial_coefficient(axial_flow, variance=at_nodes(along, along))
    return coefficients


def _uncoupled_coefficient(coupled: np.ndarray, covariance: np.ndarray, k: int) -> np.ndarray:
    """Return the drag coefficient (...) of direction k that dissipates as much as a matrix does.

    With the `coupled` coefficients C and the `covariance` of the velocity u, both (..., 2, 2),
    direction k loses the power C_kk var(u_k) + C_01 cov(u_0, u_1). The result is that power over
    var(u_k), but at least half of C_kk.
    """
    regression = covariance[..., 0, 1] / covariance[..., k, k]
    same_power = coupled[..., k, k] + coupled[..., 0, 1] * regression
    return np.maximum(same_power, coupled[..., k, k] / 2)


def _axial_coefficient(mean: np.ndarray, variance: np.ndarray) -> np.ndarray:
    """Return the mean slope 2 E|u| [m/s] of the drag |u| u, for a Gaussian velocity u.

    E|u| is the mean of a folded normal distribution.
    """
    width = np.sqrt(2 * np.maximum(variance, _MIN_VARIANCE))
    ratio = mean / width
    return 2 * width * (np.exp(-(ratio**2)) / np.sqrt(np.pi) + ratio * scipy.special.erf(ratio))


def _nonlinearity(
    lines: PlatformLines, nominal: np.ndarray, higher: np.ndarray, spectra: np.ndarray
) -> np.ndarray:
    """Return the exponents p (cases, 2, lines) of tension ∝ (amplitude of the sea)^p.

    `nominal` and `higher` are the dynamic transfer functions (cases, 2, lines, bands, inputs) with
    the drag of the sea state, and of a sea that is `_HIGHER` times as high. Under the same
    `spectra`, their variances have the ratio `_HIGHER`^(2 p - 2).
    """
    low, high = (_variances(lines, tension, spectra).sum(axis=-1) for tension in (nominal, higher))
    ratio = high / np.maximum(low, 1e-300)
    return 1 + np.log(np.clip(ratio, *_RATIOS)) / (2 * np.log(_HIGHER))


def _variances(lines: PlatformLines, dynamic: np.ndarray, spectra: np.ndarray) -> np.ndarray:
    """Return the variances H S Hᴴ (cases, 2, lines, bands) of the end tensions.

    H is the quasi-static gradient plus the `dynamic` part (cases, 2, lines, bands, inputs), and S
    are the `spectra` (cases, bands, inputs, inputs).
    """
    tension = lines.gradient + dynamic
    cross_spectrum = (tension[..., None, :] @ spectra[:, None, None])[..., 0, :]
    return (cross_spectrum * tension.conj()).sum(axis=-1).real
