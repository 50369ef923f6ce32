"""Radiation memory as a passive state space.

The state space is a rational fit of K(i omega) = B(omega) + i omega (A(omega) - A_inf), the
transform of the retardation functions. K(0) = 0 and K falls as 1/s, so K = s G with a G that falls
as s^-2. G is fitted, and the added mass at low frequency follows from it.

Source: Cummins (1962); Perez and Fossen (2009).

Theory: docs/theory/methods.md#radiation
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy
from numpy.typing import ArrayLike
from scipy.linalg import block_diag

from fowtio_model.conventions import PLATFORM_DOFS, freeze
from fowtio_model.frequencies import midpoints
from fowtio_model.froude import frequency_factor
from fowtio_model.hydro.coefficients import HydroCoefficients, infinite_added_mass
from fowtio_model.hydro.radiation import added_mass_of_damping, retardation_transform
from fowtio_model.hydro.scales import largest_of_kind
from fowtio_model.state_space.radiation.passivity import (
    DampingCheck,
    check_grid,
    low_frequency_decay,
    nearest_passive,
    realise,
    symmetric,
)
from fowtio_model.state_space.radiation.refinement import (
    KnownRadiation,
    damping_weight,
    refine_radiation,
)
from fowtio_model.state_space.rational import (
    START_DAMPING,
    RationalBasis,
    RationalFit,
    fit_rational,
    frequency_response,
    reweighted,
    stalled,
    starting_poles,
    weighted_parts,
)
from fowtio_model.state_space.sensitivity import ResponseSensitivity

# A diagonal term below this part of the largest translation or rotation is rounding, for example
# the yaw of a body of revolution.
_ROUNDING = 1e-4
_SIGNIFICANT = 0.01  # of the geometric mean of the two diagonal peaks
_TARGET = 0.005  # largest error, relative to the peak of a pair and to any response
_RESPONSE_WEIGHT = 0.58  # of a relative error of a response beside one of K relative to its peak
_WEIGHT_BETWEEN, _WEIGHT_BEYOND = 0.1, 0.01  # of an error of K between and outside the data
_NOISY = 0.02  # of the peak of K: scatter above the tolerance of a response is not fitted
_NOISE_WIDTH = 0.1  # relative range of frequencies whose largest scatter counts
_MAX_WEIGHT = 1000.0  # of an error of K because of the responses
_AROUND_RESONANCE = (0.985, 1.0, 1.015)  # the half-power points of a mode with 1.5 % of damping
_TOP = 3.3  # rad/s at full scale, up to which responses count
# The search adds one pair at a time. Its limits bound the effort; the tolerance sets the order.
_FIRST_POLES, _POLE_STEP, _MAX_POLES = 8, 2, 30
_RESPONSE_BETWEEN = 0.6  # of `_RESPONSE_WEIGHT` between the data, where K is only interpolated
_PATIENCE = 5  # fits without a tenth of improvement before no more poles are added
_ROUNDS = 6  # of reweighting under the conditions of passivity


@dataclass(frozen=True, eq=False, kw_only=True)
class RadiationFit:
    """Radiation force -(C z) with z' = A z + B v for platform velocities v (6).

    Attributes
    ----------
    a, b, c : (states, states), (states, 6), (6, states) array
    added_mass_change : (6, 6) array
        Change of the infinite-frequency added mass of the data. Panel codes give it to a few parts
        in ten thousand, and no kernel fits added mass and damping that differ by that much.
    error : (6, 6) array
        Largest |K_fit - K| over the data relative to the largest |K| of the pair, NaN where the
        pair is not significant and left out.
    blocks : tuple of tuple of str
        Degrees of freedom that are coupled.
    orders : tuple of int
        Number of poles of each block.
    min_damping : tuple of float
        Lowest eigenvalue of the scaled damping matrix before and after passivity was enforced.
    """

    a: np.ndarray
    b: np.ndarray
    c: np.ndarray
    added_mass_change: np.ndarray
    error: np.ndarray
    blocks: tuple[tuple[str, ...], ...]
    orders: tuple[int, ...]
    min_damping: tuple[float, float]

    def __post_init__(self) -> None:
        freeze(self, a=("r", "r"), b=("r", 6), c=(6, "r"), added_mass_change=(6, 6), error=(6, 6))

    @property
    def largest_error(self) -> float:
        """Largest error of all significant pairs, relative to the peak of the pair."""
        return float(np.nanmax(self.error, initial=0.0))

    def __call__(self, omega: ArrayLike) -> np.ndarray:
        """Return K (frequencies, 6, 6) at omega [rad/s], about A_inf of the data."""
        omega = np.asarray(omega, dtype=float)
        memory = frequency_response(self.a, self.b, self.c, omega)
        return memory + 1j * omega[:, None, None] * self.added_mass_change


def fit_radiation(
    hydro: HydroCoefficients,
    responses: ResponseSensitivity,
    data: np.ndarray,
    time_scale: float = 1.0,
) -> RadiationFit:
    """Return a stable, passive state space of the radiation of a body.

    Source: Perez and Fossen (2009), for the properties of the kernel; Gustavsen and Semlyen (1999).

    Parameters
    ----------
    hydro : HydroCoefficients
        Added mass and radiation damping.
    responses : ResponseSensitivity
        The responses to be reproduced. Poles are placed where errors of K change them much.
    data : (frequencies,) array
        Frequencies at which the coefficients were computed [rad/s].
    time_scale : float
        Froude factor on the times of a basin model.
    """
    data = _beside_singularities(hydro, data)
    omega, floor = _fitting_grid(data, responses.natural, _TOP * frequency_factor(time_scale))

    # The kernel K = B + iω (A - A∞). An error of K has at least the weight `floor`, which the
    # factor `trust` reduces where the data scatter.
    k = retardation_transform(hydro, omega)
    peak = np.maximum(np.abs(k[floor == 1]).max(axis=0), 1e-300)  # at the data's frequencies
    noise = _noise(hydro, omega) / peak
    trust = np.where(noise > _NOISY, _TARGET / np.maximum(noise, _NOISY), 1.0)
    known = KnownRadiation(omega=omega, k=k, floor=floor, trust=trust)

    # Each block of coupled motions is fitted alone, and then all are refined together.
    # The mask `known.nodes` selects the frequencies of the data.
    inertia = omega[known.nodes][-1] * np.abs(np.diag(infinite_added_mass(hydro)))
    significant = _significant(np.abs(k[known.nodes].real).max(axis=0), inertia)
    significant &= responses.compliance.any()  # a locked platform radiates no waves
    blocks = _blocks(significant)
    per_error = responses.to_radiation(omega)
    first_fits = [_fit_block(known, per_error, block) for block in blocks]
    fits, min_damping = refine_radiation([f.fit for f in first_fits], blocks, known, responses)

    # The constant of G = K / (iω) is an added mass.
    change = np.zeros((6, 6))
    same_block = np.zeros((6, 6), dtype=bool)
    for block, fit in zip(blocks, fits, strict=True):
        change[np.ix_(block, block)] = symmetric(fit.constant)
        same_block[np.ix_(block, block)] = True

    # The reported error is that of K at the frequencies of the data, relative to its peak.
    a, b, c = _stack(blocks, fits)
    memory = frequency_response(a, b, c, omega[known.nodes])
    fitted = memory + 1j * omega[known.nodes, None, None] * change
    error = np.abs(fitted - k[known.nodes]).max(axis=0) / peak
    return RadiationFit(
        a=a,
        b=b,
        c=c,
        added_mass_change=change,
        error=np.where(significant & same_block, error, np.nan),
        orders=tuple(f.order for f in fits),
        blocks=tuple(tuple(PLATFORM_DOFS[k] for k in block) for block in blocks),
        min_damping=(min((f.min_damping for f in first_fits), default=0.0), min_damping),
    )


def _fitting_grid(
    data: np.ndarray, natural: np.ndarray, top: float
) -> tuple[np.ndarray, np.ndarray]:
    """Return frequencies [rad/s] for the fit of the radiation, and the minimum weight of each.

    They are those of the data (weight 1) and some between. Those beyond them, from a quarter of the
    lowest to twice the highest, keep the fit from growing where no data constrain it.

    Further points surround the `natural` frequencies of the floater. The grid reaches at least
    `top`, the highest frequency at which responses count.
    """
    low, high = data[0], data[-1]
    resonances = np.outer(natural, _AROUND_RESONANCE).ravel()
    inside = (resonances > low) & (resonances < high)
    between = np.concatenate([midpoints(data), resonances[inside]])
    tail = np.linspace(high, max(1.35 * high, top), 16)[1:]
    beyond = np.concatenate(
        [low / np.array([4, 2]), resonances[~inside], tail, high * np.array([1.5, 2])]
    )
    floor = np.repeat(
        [1.0, _WEIGHT_BETWEEN, _WEIGHT_BEYOND], [len(data), len(between), len(beyond)]
    )
    # A frequency that occurs twice keeps its first weight, which is the larger.
    omega, first = np.unique(np.concatenate([data, between, beyond]), return_index=True)
    return omega, floor[first]


def _beside_singularities(hydro: HydroCoefficients, data: np.ndarray) -> np.ndarray:
    """Return the frequencies of `data` without those at which the radiation kernel K is singular.

    An undamped resonance, as of a moonpool, makes K scatter by more than the peak of the damping.
    Such values would set the peak of K, to which all tolerances refer.
    """
    peak = np.abs(retardation_transform(hydro, data).real).max(axis=0)
    inertia = data[-1] * np.abs(np.diag(infinite_added_mass(hydro)))
    radiates = np.diag(_significant(peak, inertia))
    scatter = np.einsum("nii->ni", _noise(hydro, data))  # of the diagonal of K
    singular = (scatter > np.diag(peak))[:, radiates].any(axis=1)
    if singular.mean() > 0.5:  # this is general noise, not a resonance
        return data
    return data[~singular]


def _noise(hydro: HydroCoefficients, omega: np.ndarray) -> np.ndarray:
    """Return the scatter (frequencies, 6, 6) of the radiation kernel near omega [rad/s].

    It is the second difference of the added mass that the damping does not imply, times omega. No
    causal fit can follow it.
    """
    data_omega = hydro.omega[:, None, None]
    residual = hydro.added_mass - added_mass_of_damping(hydro, hydro.omega)
    scatter = data_omega[1:-1] * np.abs(np.diff(residual, 2, axis=0))
    # Each omega takes the largest scatter among the nearby frequencies of the data.
    near = np.abs(hydro.omega[1:-1] / omega[:, None] - 1) < _NOISE_WIDTH
    return (near[..., None, None] * scatter).max(axis=1, initial=0.0)


def _significant(peak: np.ndarray, inertia: np.ndarray) -> np.ndarray:
    """Return which pairs (6, 6) of motions have a radiation damping that is worth fitting.

    `peak` (6, 6) is the largest damping of each pair. `inertia` (6,) is the highest frequency times
    the added mass A_inf, and has the unit of a damping. Only the damping decides, because an added
    mass that varies without damping is not causal, but numerical noise.
    """
    diagonal = np.diag(peak)
    largest = largest_of_kind(diagonal)
    # A motion radiates unless its damping is a rounding error beside that of the other translations
    # or rotations, or beside its own inertia, as for a hull of Morison strips alone.
    radiates = (diagonal > _ROUNDING * largest) & (diagonal > 1e-12 * inertia)
    coupled = peak > _SIGNIFICANT * np.sqrt(np.outer(diagonal, diagonal))
    return coupled & (peak > 0) & radiates & radiates[:, None]


def _blocks(significant: np.ndarray) -> list[list[int]]:
    """Return the groups of degrees of freedom that significant pairs connect."""
    count, label = scipy.sparse.csgraph.connected_components(
        scipy.sparse.coo_array(significant), directed=False
    )
    groups = [[int(i) for i in np.flatnonzero(label == k)] for k in range(count)]
    return [g for g in groups if significant[np.ix_(g, g)].any()]


@dataclass(frozen=True, eq=False)
class _PassiveFit:
    """Passive fit of G of a block.

    error is the largest error, min_damping the lowest eigenvalue before passivity was enforced.
    """

    fit: RationalFit
    error: float
    min_damping: float


@dataclass(frozen=True, eq=False)
class _BlockProblem:
    """The function G = K / (iω) of one block at omega [rad/s], with the weights of its fit.

    Attributes
    ----------
    g : (frequencies, pairs) complex array
        The upper triangle of G.
    weight : (2, frequencies, pairs) array
        Weights of the real and the imaginary part in the least squares.
    error_weight : (frequencies, pairs) array
        Weights of the error by which a fit is judged.
    scale : (dofs,) array
        Square roots of the diagonal peaks of K.
    peak_omega : float
        See `KnownRadiation.peak_omega`.
    """

    omega: np.ndarray
    g: np.ndarray
    weight: np.ndarray
    error_weight: np.ndarray
    scale: np.ndarray
    peak_omega: float


def _fit_block(known: KnownRadiation, per_error: np.ndarray, block: list[int]) -> _PassiveFit:
    """Fit G = K / (iω), with the radiation kernel K of coupled DOFs, passively with few poles.

    Poles are added where the error is largest. A block of one motion is also fitted afresh with
    every number of poles. Data that are not causal or passive may prevent the target from being
    reached; then the fewest poles within two per cent of the smallest error are taken.

    `per_error` (frequencies, 6, 6) is the largest relative change of a response per error of K.
    """
    problem = _block_problem(known, per_error, block)
    low, high = known.omega[known.nodes][[0, -1]]
    fits: list[_PassiveFit] = []
    for order in range(_FIRST_POLES, _MAX_POLES + 1, _POLE_STEP):
        starts = []
        if not fits or len(block) == 1:
            starts.append(starting_poles(order, 4 * low, high))
        if fits:
            starts.append(_poles_with_added_pair(problem, fits[-1].fit))
        fits.append(min((_fit_from(problem, poles) for poles in starts), key=lambda f: f.error))
        errors = [f.error for f in fits]
        if errors[-1] <= _TARGET or stalled(errors, _PATIENCE):
            break

    enough = max(_TARGET, 1.02 * min(errors))
    return next(f for f in fits if f.error <= enough)


def _poles_with_added_pair(problem: _BlockProblem, fit: RationalFit) -> np.ndarray:
    """Return the poles of a fit, and one more pair at the frequency of its largest error."""
    error = np.abs(fit(problem.omega) - problem.g) * problem.error_weight  # (frequencies, entries)
    worst_omega = problem.omega[error.max(axis=1).argmax()]
    return np.append(fit.poles, (1j - START_DAMPING) * worst_omega)


def _block_problem(known: KnownRadiation, per_error: np.ndarray, block: list[int]) -> _BlockProblem:
    """Return the function G = K / (iω) of one block of motions, and the weights of its fit.

    K = B + iω (A - A∞) is the radiation kernel, and `block` lists coupled platform DOFs.
    `per_error` (frequencies, 6, 6) is the largest relative change of a response per error of K.
    """
    # K is symmetric, so only its upper triangle is fitted, as `k` (frequencies, entries). The mask
    # `known.nodes` marks the frequencies of the data.
    rows, columns = np.take(block, np.triu_indices(len(block)))
    omega = known.omega[:, None]
    k = known.k[:, rows, columns]
    peak = np.maximum(np.abs(k[known.nodes]).max(axis=0), 1e-300)

    # An error of K over its peak is weighted by its effect on the responses. The minimum weight is
    # `floor`, which is 1 at the data and lower elsewhere, times `trust`, below 1 for noisy data.
    factor = _RESPONSE_WEIGHT * np.where(known.nodes, 1.0, _RESPONSE_BETWEEN)[:, None]
    effect = factor * per_error[:, rows, columns] * peak
    minimum = known.floor[:, None] * known.trust[:, rows, columns]
    k_weight = np.clip(effect, minimum, _MAX_WEIGHT) / peak

    # An error of G is one of K over ω, so its weight is ω times that of K. At low frequency, this
    # factor is held at four times the lowest frequency of the data.
    # Re G is an added mass, and Im G is −B / ω. A small damping B has more weight: it occurs at low
    # frequency, where it decides the height of resonances.
    lowest_omega = known.omega[known.nodes][0]
    real_weight = np.maximum(omega, lowest_omega * 4) * k_weight
    imaginary_weight = real_weight * damping_weight(np.abs(k.real) / peak)
    return _BlockProblem(
        omega=known.omega,
        g=k / (1j * omega),
        weight=np.stack([real_weight, imaginary_weight]),
        error_weight=omega * k_weight,
        scale=np.sqrt(peak[rows == columns]),
        peak_omega=known.peak_omega(block),
    )


def _fit_from(problem: _BlockProblem, poles: np.ndarray) -> _PassiveFit:
    """Return the passive fit with the poles that vector fitting finds from starting poles.

    The fitted function is G = K / (iω), with the radiation kernel K of one group of coupled DOFs.
    The coefficients follow by least squares, reweighted where errors are large. Each round moves
    them to the nearest ones without negative damping, and the best round is taken.
    """
    vector_fit, _ = fit_rational(
        problem.omega, problem.g, problem.weight, poles, problem.error_weight
    )
    basis = RationalBasis(vector_fit.poles)
    functions = basis(1j * problem.omega)

    unknowns = functions.shape[1] * problem.g.shape[1]
    checks = [_passivity_check(problem, basis, unknowns)]

    weight = problem.weight
    planes = None  # the active constraints, which each round passes to the next
    fits = []
    min_dampings = []
    for _ in range(_ROUNDS):
        unconstrained, root = _least_squares(functions, problem.g, weight)
        passive, planes, min_damping = nearest_passive(unconstrained, root, checks, planes)
        coefficients = passive.reshape(-1, functions.shape[1]).T
        error = np.abs(functions @ coefficients - problem.g) * problem.error_weight
        fits.append((float(error.max()), coefficients))
        min_dampings.append(min_damping)
        weight = reweighted(weight, error)
    smallest_error, coefficients = min(fits, key=lambda f: f[0])
    return _PassiveFit(basis.combine(coefficients), smallest_error, min_damping=min_dampings[0])


def _passivity_check(problem: _BlockProblem, basis: RationalBasis, unknowns: int) -> DampingCheck:
    """Return the check, on a fine grid, that the damping Re(iω G) of a fit of G is not negative.

    `unknowns` is the number of coefficients of all entries of G in the `basis`.
    """
    grid = check_grid(basis.poles, problem.omega)
    damping = (1j * grid[:, None] * basis(1j * grid)).real
    damping /= low_frequency_decay(grid, problem.peak_omega)
    return DampingCheck(damping, problem.scale, slice(0, unknowns))


def _least_squares(
    basis: np.ndarray, g: np.ndarray, weight: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Fit G (frequencies, pairs) in a basis (frequencies, functions) by QR, without constraints.

    Returns the coefficients, pair after pair, and R⁻¹, the inverse root of the normal matrix.
    """
    coefficients = []
    roots = []
    # A pair is one entry of the matrix G. `weight` (2, frequencies, pairs) applies to its real and
    # its imaginary part.
    for pair in range(g.shape[1]):
        matrix = weighted_parts(basis, weight[..., pair])
        target = weighted_parts(g[:, [pair]], weight[..., pair]).ravel()
        q, r = np.linalg.qr(matrix)
        r_inverse = np.linalg.pinv(r, rcond=1e-10)
        coefficients.append(r_inverse @ (q.T @ target))
        roots.append(r_inverse)
    return np.concatenate(coefficients), block_diag(*roots)


def _stack(
    blocks: list[list[int]], fits: list[RationalFit]
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Join the state spaces of all blocks to a block-diagonal A, B (states, 6), C (6, states)."""
    parts = [realise(fit) for fit in fits]
    order = sum(len(a) for a, _, _ in parts)
    a = np.zeros((order, order))
    b = np.zeros((order, 6))
    c = np.zeros((6, order))

    # The states of a block are driven by its own motions only, and act on these only.
    start = 0
    for dofs, (a_block, b_block, c_block) in zip(blocks, parts, strict=True):
        states = slice(start, start + len(a_block))
        a[states, states] = a_block
        b[states, dofs] = b_block
        c[dofs, states] = c_block
        start = states.stop
    return a, b, c
