"""Natural modes of a system whose mass and damping depend on frequency.

Theory: docs/theory/turbine.md#natural-modes
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

import numpy as np
import scipy
from scipy.linalg import eig, eigh

from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import Dofs
from fowtio_model.dynamics.motion import polynomial
from fowtio_model.reuse import cached_property

DRIFT = 2 * np.pi / 3600  # rad/s; a slower motion is unrestrained
FREQUENCY_RTOL = 1e-8  # between a mode and the frequency of its matrices
STANDSTILL = 0.01  # rad/s; a slower rotor has no whirling modes
WHIRLS = ("backward_whirl", "forward_whirl")
_MAX_ITERATIONS = 20
# With lags, the p-k method errs by about the square of the damping ratio. This part of it is added
# to the tolerance.
_SLACK = 0.1

Matrices = tuple[np.ndarray, np.ndarray, np.ndarray]
"""Mass, damping and stiffness."""


@dataclass(frozen=True, eq=False, kw_only=True)
class Modes:
    """Natural modes.

    Attributes
    ----------
    names : tuple of str
        Leading degree of freedom of each of the k modes, or a whirl such as `edge1_forward_whirl`.
    frequency, damping_ratio : (modes,) array
        Undamped natural frequency [rad/s], and damping as a fraction of the critical one.
    shape : (dofs, modes) complex array
        The largest component times its `scale` is 1.
    participation : (dofs, modes) array
        The share of each degree of freedom in the potential energy of a mode.
    without_memory : callable
        Returns the `frequency_infinite`, which can take as long as the modes themselves.
    """

    names: tuple[str, ...]
    frequency: np.ndarray
    damping_ratio: np.ndarray
    shape: np.ndarray
    participation: np.ndarray
    without_memory: Callable[[], np.ndarray]

    __repr__ = brief_repr

    @cached_property
    def frequency_infinite(self) -> np.ndarray:
        """Frequencies (k,) [rad/s] with the infinite-frequency added mass and no radiation memory.

        They are those of a linearisation by OpenFAST without radiation states.
        """
        return self.without_memory()

    def __getstate__(self) -> dict:
        """Pickle the result of `without_memory`, because the function refers to local values."""
        return vars(self) | {"without_memory": partial(np.asarray, self.frequency_infinite)}


def damped_modes(
    dofs: Dofs,
    constant: Matrices,
    impedance: Callable[[np.ndarray], np.ndarray],
    scale: np.ndarray,
    *,
    gyroscopic: bool = False,
    lagged: Dofs = (),
    rotor_speed: float = 0.0,
    feedback: Callable[[np.ndarray], np.ndarray] | None = None,
    constrained: Dofs = (),
    poles: Callable[[float], tuple[np.ndarray, np.ndarray]] | None = None,
    slow: float = 0.0,
) -> Modes:
    """Return the modes, each with the mass and damping of its own frequency (p-k method).

    The modes of the constant matrices are tracked by the modal assurance criterion. An overdamped
    mode has a damping ratio above 1. Unrestrained motions are left out.

    Source: Hassig (1971).

    Parameters
    ----------
    dofs : tuple of str
        The degrees of freedom of all matrices.
    constant : three (dofs, dofs) arrays
        Mass and damping at infinite frequency, and static stiffness.
    impedance : callable
        Gives the whole dynamic stiffness (frequencies, dofs, dofs) at frequencies [rad/s].
    scale : (dofs,) array
        Weights of the components when the shapes are normalised.
    gyroscopic : bool
        Whether the matrices are far from symmetric, as in multi-blade coordinates.
    lagged : tuple of str
        DOFs with lagging aerodynamic loads, whose real part counts as stiffness and not as mass.
    rotor_speed : float
        Gives the direction of whirl [rad/s].
    feedback : callable, optional
        The part of `impedance` that also acts in `Modes.frequency_infinite`, such as a controller.
    constrained : tuple of str
        DOFs that penalty springs hold. The modes of these springs, the highest, are left out.
    poles : callable, optional
        Returns eigenvalues (poles,) and shapes (dofs, poles) with the states of the feedback, and
        with all other matrices at a frequency [rad/s].
    slow : float
        Below this frequency [rad/s], the nearest of the `poles` replaces each mode, because the p-k
        method errs for a well damped mode near a controller's.

    Raises
    ------
    ValueError
        The system is statically unstable, or a degree of freedom has no mass.
    """
    mass, damping, stiffness = constant
    is_lagged = np.isin(dofs, lagged)
    as_stiffness = np.logical_or.outer(is_lagged, is_lagged)

    def split(z: np.ndarray, omega: np.ndarray) -> Matrices:
        """Return real M, B and K with K + iω B - ω² M = z at each frequency.

        The real part of z changes the mass, except for the `lagged` DOFs, where it changes K.
        """
        frequency = omega[:, None, None]
        inertia = np.where(as_stiffness, mass, (stiffness - z.real) / frequency**2)
        restoring = np.where(as_stiffness, z.real + frequency**2 * mass, stiffness)
        return inertia, z.imag / frequency, restoring

    def without_memory(omega: np.ndarray) -> Matrices:
        """Return M, B and K with the feedback, but without the memory of the radiation."""
        assert feedback is not None
        return split(polynomial((stiffness, damping, mass), omega) + feedback(omega), omega)

    massless = [dof for dof, m in zip(dofs, np.diag(mass), strict=True) if not m > 0]
    if massless:
        raise ValueError(f"no force gives {', '.join(massless)} a positive mass")

    # The modes of the constant matrices are the first estimates.
    weight = np.diag(np.diag(mass)) if gyroscopic else mass  # of the modal assurance criterion
    first_values, first_shapes = _first_estimates(dofs, constant, weight, gyroscopic)
    # The highest modes are those of the penalty springs.
    physical = np.argsort(np.abs(first_values))[: len(first_values) - len(constrained)]
    first_values, first_shapes = first_values[physical], first_shapes[:, physical]

    track = partial(_tracked_modes, weight=weight, slack=_SLACK if lagged else 0.0)
    values, shapes = track(lambda w: split(impedance(w), w), first_values, first_shapes)

    # Replace each slow mode by the pole that is most similar in eigenvalue and shape.
    corrected_values = values.copy()
    if poles is not None:
        for k in np.flatnonzero((values.imag > 0) & (np.abs(values) < slow)):
            roots, vectors = poles(abs(values[k]))
            likeness = _mac(shapes[:, [k]], vectors, weight)[0]
            nearest = np.argmin(np.abs(roots / values[k] - 1) - likeness)
            corrected_values[k], shapes[:, k] = roots[nearest], vectors[:, nearest]

    def infinite() -> np.ndarray:
        """Return the eigenvalues with the infinite-frequency added mass."""
        if feedback is None:
            return first_values
        tracked_values, _ = track(without_memory, values, shapes)
        return tracked_values * np.abs(corrected_values / values)  # as corrected by the poles

    return _sorted_modes(
        dofs, constant, corrected_values, shapes, scale, infinite, constrained, rotor_speed
    )


def _first_estimates(
    dofs: Dofs, constant: Matrices, weight: np.ndarray, gyroscopic: bool
) -> tuple[np.ndarray, np.ndarray]:
    """Return eigenvalues (modes,) and shapes (dofs, modes) of constant mass, damping and stiffness.

    Only a `gyroscopic` system is solved with its damping matrix; any other has the undamped
    eigenvalues iω. `weight` is the mass matrix of the modal assurance criterion.
    """
    mass, _, stiffness = constant
    if gyroscopic:
        _require_restoring(dofs, mass, stiffness, *eig(stiffness, mass))
        return _one_per_mode(*_complex_modes(*constant), weight)
    omega, shapes = _undamped_modes(dofs, mass, stiffness)
    return 1j * omega, shapes


def constant_modes(dofs: Dofs, matrices: Matrices, scale: np.ndarray) -> Modes:
    """Return the natural modes of a mass, damping and stiffness that do not depend on frequency.

    `scale` (dofs,) weights the components when the shapes are normalised. A statically unstable
    system raises ValueError.
    """
    mass, _, stiffness = matrices
    squared_frequencies, undamped_shapes = eig(stiffness, mass)
    _require_restoring(dofs, mass, stiffness, squared_frequencies, undamped_shapes)

    # The state matrix has two eigenvalues for each mode. They are paired by their shapes, in which
    # the mass of each degree of freedom makes translations and rotations comparable.
    poles, pole_shapes = _complex_modes(*matrices)
    values, shapes = _one_per_mode(poles, pole_shapes, weight=np.diag(np.diag(mass)))
    return _sorted_modes(
        dofs,
        matrices,
        values,
        shapes,
        scale,
        infinite=lambda: values,  # constant matrices have no radiation memory
        constrained=(),
        rotor_speed=0.0,
    )


def _sorted_modes(
    dofs: Dofs,
    matrices: Matrices,
    values: np.ndarray,
    shapes: np.ndarray,
    scale: np.ndarray,
    infinite: Callable[[], np.ndarray],
    constrained: Dofs,
    rotor_speed: float,
) -> Modes:
    """Return modes with their names and normalised shapes, in ascending order of frequency.

    `values` (modes,) and `shapes` (dofs, modes) are the eigenpairs. `infinite` returns the
    eigenvalues without radiation memory. The other arguments are described in `damped_modes`.
    """
    mass, _, stiffness = matrices
    frequency = _frequency(values)
    order = np.argsort(frequency)
    # Each shape is divided by its largest component, with `scale` making the units comparable.
    scaled = shapes * scale[:, None]
    largest = scaled[np.abs(scaled).argmax(axis=0), np.arange(len(values))]
    shapes = (shapes / largest)[:, order]
    energy = (shapes.conj() * (stiffness @ shapes)).real  # potential energy of each DOF and mode
    return Modes(
        names=_names(dofs, mass, stiffness, frequency[order], shapes, constrained, rotor_speed),
        frequency=frequency[order],
        damping_ratio=(-values.real / frequency)[order],
        shape=shapes,
        participation=energy / np.abs(energy.sum(axis=0)).clip(1e-300),
        without_memory=lambda: _frequency(infinite())[order],
    )


def leading_dof(mode: str) -> str:
    """Return the degree of freedom after which a mode is named; the cosine part for a whirl."""
    return mode.replace(WHIRLS[0], "cosine").replace(WHIRLS[1], "cosine")


def _frequency(values: np.ndarray) -> np.ndarray:
    """Return the natural frequencies of values -ζ ω + i ω √(1 - ζ²) of `_one_per_mode`."""
    return np.sqrt(np.abs(values.real**2 + values.imag * np.abs(values.imag)))


def _tracked_modes(
    matrices: Callable[[np.ndarray], Matrices],
    first_values: np.ndarray,
    first_shapes: np.ndarray,
    weight: np.ndarray,
    slack: float,
) -> tuple[np.ndarray, np.ndarray]:
    """Iterate each mode until its frequency is that of its matrices (p-k method).

    Parameters
    ----------
    matrices : callable
        Returns mass, damping and stiffness (frequencies, dofs, dofs) at frequencies [rad/s].
    first_values, first_shapes : (modes,) and (dofs, modes) array
        Estimates of the eigenpairs. The results have the same form; see `_one_per_mode`.
    weight : (dofs, dofs) array
        Mass matrix of the modal assurance criterion.
    slack : float
        Factor on the squared damping ratio that is added to the tolerance of the frequency.
    """
    value = first_values.copy()
    shape = first_shapes.astype(complex)
    omega = _frequency(first_values)
    pending = np.arange(len(value))
    omega_before, change_before = np.full((2, len(value)), np.nan)
    for _ in range(_MAX_ITERATIONS):
        if not len(pending):
            break

        # A mode that changes little follows by inverse iteration.
        current = matrices(omega[pending])
        eigenvalues, vectors, close = _inverse_iteration(
            current, value[pending], shape[:, pending], weight
        )
        value[pending[close]] = eigenvalues[close]
        shape[:, pending[close]] = vectors[:, close]

        # Any other must be recognised among the solutions of a whole eigenproblem.
        solutions = _complex_modes(*(matrix[~close] for matrix in current))
        for k, roots, shapes in zip(pending[~close], *solutions, strict=True):
            eigenvalues, vectors = _one_per_mode(roots, shapes, weight)
            # All tracked modes (rows) compete for the solutions (columns) with their latest shapes,
            # so that two close modes do not take the same one. Only the match of mode k is used.
            score = _mac(shape, vectors, weight)
            score -= _frequency_penalty(omega, _frequency(eigenvalues))
            nearest = _assignment(score)[k]
            if nearest >= 0:  # otherwise no solution was assigned to this mode
                value[k], shape[:, k] = eigenvalues[nearest], vectors[:, nearest]

        # The secant method finds the frequency at which the change vanishes.
        change = _frequency(value) - omega
        with np.errstate(divide="ignore", invalid="ignore"):
            secant = (omega_before - omega) / (change - change_before)
        relaxation = np.nan_to_num(secant, nan=1.0).clip(0.2, 2.0)  # 1 in the first iteration
        omega_before, change_before = omega, change
        omega = np.maximum(omega + relaxation * change, omega / 3)  # it must stay positive

        # The relative tolerance grows with ζ². An overdamped mode is not iterated further.
        tolerance = FREQUENCY_RTOL + slack * (value.real / np.abs(value)) ** 2
        unconverged = (np.abs(change) > tolerance * omega) & (value.imag > 0)
        pending = pending[unconverged[pending]]
    return value, shape


def _frequency_penalty(tracked: np.ndarray, candidates: np.ndarray) -> np.ndarray:
    """Return a penalty (tracked, candidates) for matching modes of different frequencies [rad/s].

    It is subtracted from the modal assurance criterion. The small quadratic term decides between
    equal shapes. The quartic term excludes distant modes, whose shapes are distorted by matrices
    that are not those of their own frequency.
    """
    distance = np.log(candidates / tracked[:, None])
    return 0.01 * distance**2 + (distance / 2) ** 4


def _inverse_iteration(
    matrices: Matrices, first_values: np.ndarray, first_shapes: np.ndarray, weight: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Refine eigenpairs of Z(s) = K + s B + s² M by three steps of Newton's method.

    Each mode has its own matrices (modes, dofs, dofs). A step solves Z(s) y = Z'(s) x for the new
    shape y and lowers s by (wᴴ x) / (wᴴ y), where w is the first shape times the `weight`.

    Returns
    -------
    values, shapes : (modes,) and (dofs, modes) complex array
        The refined eigenvalues s and shapes x.
    close : (modes,) bool array
        Whether the result has converged, oscillates, and is still the mode that was given.
    """
    mass, damping, stiffness = matrices
    value = first_values
    shape = first_shapes.T[..., None]
    dual = (weight @ first_shapes).conj().T[:, None]
    for _ in range(3):
        s = (value * (1 + 1e-7))[:, None, None]  # the shift keeps the matrix regular
        new_shape = np.linalg.solve(
            stiffness + s * (damping + s * mass), (damping + 2 * s * mass) @ shape
        )
        step = (dual @ shape) / (dual @ new_shape + 1e-300)
        new_value = (s - step)[:, 0, 0]
        change = np.abs(new_value - value)
        value = new_value
        shape = new_shape / np.abs(new_shape).max(axis=1, keepdims=True)

    vectors = shape[..., 0].T
    size = np.abs(first_values)
    converged = change < 1e-4 * size
    oscillates = np.minimum(value.imag, first_values.imag) > 1e-3 * size
    similar_value = np.abs(value - first_values) < 0.2 * size
    similar_shape = np.diag(_mac(first_shapes, vectors, weight)) > 0.95
    return value, vectors, converged & oscillates & similar_value & similar_shape


def _one_per_mode(
    values: np.ndarray, shapes: np.ndarray, weight: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Reduce the eigenpairs of a state matrix to values (modes,) and shapes (dofs, modes).

    Of a complex conjugate pair, the one with a positive imaginary part is taken. The real pair
    -ζ ω ± ω √(ζ² - 1) of an overdamped mode is stored as -ζ ω - i ω √(ζ² - 1), with the shape of
    the slower one. Unrestrained motions are left out.
    """
    chosen = list(np.flatnonzero(values.imag > 0))
    real = np.flatnonzero(values.imag == 0)
    real = real[np.argsort(np.abs(values[real]))]
    values = values.astype(complex)

    # The two real eigenvalues of an overdamped mode are recognised by their similar shapes.
    for pair in _most_similar_pairs(_mac(shapes[:, real], shapes[:, real], weight)):
        slow_index, fast_index = real[pair]
        slow, fast = values[slow_index].real, values[fast_index].real
        values[slow_index] = (slow + fast - 1j * abs(slow - fast)) / 2
        chosen.append(slow_index)

    chosen = [k for k in chosen if _frequency(values[k]) > DRIFT]
    return values[chosen], shapes[:, chosen]


def _most_similar_pairs(likeness: np.ndarray) -> list[list[int]]:
    """Divide items into pairs of indices [i, j] with i < j, the most similar pair first.

    `likeness` (items, items) is symmetric and lies between 0 and 1.
    """
    available = np.triu(likeness + 1, 1)  # adding 1 lets a zero mark an unavailable pair
    pairs = []
    for _ in range(len(likeness) // 2):
        pair = [int(k) for k in np.unravel_index(available.argmax(), available.shape)]
        available[pair] = 0.0  # each item belongs to one pair only
        available[:, pair] = 0.0
        pairs.append(pair)
    return pairs


def _mac(one: np.ndarray, other: np.ndarray, weight: np.ndarray) -> np.ndarray:
    """Return the mass-weighted modal assurance criterion of each pair of shapes (dofs, modes)."""
    size = [(x.conj() * (weight @ x)).real.sum(axis=0) for x in (one, other)]
    return np.abs(one.conj().T @ weight @ other) ** 2 / size[0][:, None] / size[1]


def _complex_modes(
    mass: np.ndarray, damping: np.ndarray, stiffness: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Solve (K + s B + s² M) x = 0 through the state matrix [[0, I], [-M⁻¹ K, -M⁻¹ B]].

    Matrices (..., dofs, dofs) give eigenvalues (..., 2 dofs) and shapes (..., dofs, 2 dofs).
    """
    size = mass.shape[-1]
    state = np.zeros((*mass.shape[:-2], 2 * size, 2 * size))
    state[..., :size, size:] = np.eye(size)
    state[..., size:, :] = -np.linalg.solve(mass, np.concatenate([stiffness, damping], axis=-1))
    values, vectors = np.linalg.eig(state)
    return values, vectors[..., :size, :]


def _assignment(score: np.ndarray) -> np.ndarray:
    """Return the column assigned to each row for the largest total score; -1 for none."""
    rows, columns = scipy.optimize.linear_sum_assignment(score, maximize=True)
    out = np.full(len(score), -1)
    out[rows] = columns
    return out


def _undamped_modes(
    dofs: Dofs, mass: np.ndarray, stiffness: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return frequencies (modes,) and shapes (dofs, modes) without damping.

    The symmetric parts of the matrices give orthogonal shapes, but only a lower bound of the
    eigenvalues. With a strong follower force, such as the lift of parked blades in a storm, that
    bound can be negative in a stable system. The complete stiffness is then used.
    """
    values, shapes = eigh((stiffness + stiffness.T) / 2, (mass + mass.T) / 2)
    unsymmetric_values, vectors = eig(stiffness, mass)
    # The bound is too low if the system is stable and its lowest eigenvalue is over twice as high.
    if unsymmetric_values.real.min() > max(2 * values[0], DRIFT**2):
        order = np.argsort(unsymmetric_values.real)
        # Re + Im turns a complex conjugate pair of vectors into two independent real shapes.
        values, shapes = unsymmetric_values.real[order], (vectors.real + vectors.imag)[:, order]
    _require_restoring(dofs, mass, stiffness, values, shapes)
    restrained = values > DRIFT**2  # natural periods below one hour
    return np.sqrt(values[restrained]), shapes[:, restrained]


def _require_restoring(
    dofs: Dofs, mass: np.ndarray, stiffness: np.ndarray, values: np.ndarray, shapes: np.ndarray
) -> None:
    """Raise ValueError if the system is statically unstable, and name the leading DOF.

    `values` (modes,) and `shapes` (dofs, modes) solve K x = λ M x. A negative λ is unstable.
    """
    lowest = values.real.argmin()
    if values[lowest].real < -(DRIFT**2):
        leading = np.argmax(np.abs(shapes[:, lowest]) * np.sqrt(np.diag(mass)))
        raise ValueError(
            f"the floater is statically unstable in {dofs[leading]} about its mean offset "
            f"(stiffness {stiffness[leading, leading]:.4g}); check the centre of mass, the "
            "hydrostatic stiffness and the moorings"
        )


def _names(
    dofs: Dofs,
    mass: np.ndarray,
    stiffness: np.ndarray,
    omega: np.ndarray,
    shapes: np.ndarray,
    constrained: Dofs,
    rotor_speed: float,
) -> Dofs:
    """Name each mode after a different DOF, by its kinetic energy and its uncoupled frequency.

    The cosine and sine coordinates of a turning rotor are replaced by the two directions of whirl.

    `omega` (modes,) [rad/s] and `shapes` (dofs, modes) are the modes. No mode is named after one of
    the `constrained` DOFs.
    """
    uncoupled = np.sqrt(np.diag(stiffness).clip(1e-12) / np.diag(mass))
    names = list(dofs)
    weighted = np.sqrt(np.diag(mass))[:, None] * shapes  # its square measures kinetic energy

    is_turning = abs(rotor_speed) > STANDSTILL
    # The whirls are (cosine ∓ i sine) / √2, one rotor speed below and above the blade's frequency.
    sign = np.array([-1.0, 1.0])  # of the `WHIRLS`; cos(ωt - ψ) travels with the rotor
    whirling_pairs = _cyclic_pairs(dofs) if is_turning else []
    for cosine, sine in whirling_pairs:
        pair = [cosine, sine]
        quadrature = 1j * np.sign(rotor_speed) * sign[:, None] * weighted[sine]
        weighted[pair] = (weighted[cosine] + quadrature) / np.sqrt(2)
        uncoupled[pair] = np.hypot(uncoupled[cosine], rotor_speed) + sign * abs(rotor_speed)
        names[cosine], names[sine] = (dofs[cosine].replace("cosine", whirl) for whirl in WHIRLS)

    # A DOF suits a mode if it has much of the energy, and alone would have a similar frequency.
    distance = np.abs(np.log(omega / uncoupled.clip(1e-12)[:, None]))
    energy = np.abs(weighted) ** 2
    score = np.log(energy / energy.sum(axis=0) + 1e-6) - distance
    score[np.isin(dofs, constrained)] = -np.inf
    return tuple(names[k] for k in _assignment(score.T))


def _cyclic_pairs(dofs: Dofs) -> list[tuple[int, int]]:
    """Return the indices of each pair of multi-blade coordinates NAME_cosine and NAME_sine."""
    pairs = []
    for index, dof in enumerate(dofs):
        sine_dof = dof.replace("cosine", "sine")
        if dof.endswith("_cosine") and sine_dof in dofs:
            pairs.append((index, dofs.index(sine_dof)))
    return pairs
