"""The motions of a floating turbine as x' = A x + B u, y = y0 + C x + D u.

The system has a modal form and a balanced reduction.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.linalg import cholesky, matrix_balance, solve_continuous_lyapunov, svd

from model.blocks import connect, state_response
from model.conventions import freeze
from model.reduce.reduction import Reduction

_WORST_CONDITION = 1e9  # of the eigenvectors


@dataclass(frozen=True, eq=False, kw_only=True)
class StateSpace:
    """x' = A x + B u, y = y0 + C x + D u.

    Attributes
    ----------
    a, b, c, d : (n, n), (n, m), (p, n), (p, m) array
    mean : (p,) array
        y0.
    inputs, input_units : (m,) tuple of str
    outputs, output_units : (p,) tuple of str
    initial : (n, k) array
        States for unit initial conditions.
    initial_names, initial_units : (k,) tuple of str
    time_shift : float
        Delay of the response to the input "elevation" [s].
    """

    a: NDArray
    b: NDArray
    c: NDArray
    d: NDArray
    mean: NDArray
    inputs: tuple[str, ...]
    input_units: tuple[str, ...]
    outputs: tuple[str, ...]
    output_units: tuple[str, ...]
    initial: NDArray
    initial_names: tuple[str, ...] = ()
    initial_units: tuple[str, ...] = ()
    time_shift: float = 0.0

    def __post_init__(self) -> None:
        m, p = len(self.inputs), len(self.outputs)
        freeze(
            self,
            a=("n", "n"),
            b=("n", m),
            c=(p, "n"),
            d=(p, m),
            mean=(p,),
            initial=("n", len(self.initial_names)),
        )

    @property
    def order(self) -> int:
        """Number of states."""
        return len(self.a)


@dataclass(frozen=True, eq=False, kw_only=True)
class ModalForm:
    """The same system with independent modes.

    For a real pole z' = l z + b u. For a pair l = -s ± i w the two states have the matrix [[-s, w],
    [-w, -s]]. The states of real poles come first.

    Attributes
    ----------
    real : (r,) array
        Real poles [1/s].
    decay, frequency : (k,) array
        s and w of the pairs [rad/s].
    b, c, d, mean, initial
        As in `StateSpace`.
    condition : float
        Of the scaled eigenvectors.
    perturbation : float
        Relative change of A that makes it diagonalisable, zero unless it is defective.
    """

    real: NDArray
    decay: NDArray
    frequency: NDArray
    b: NDArray
    c: NDArray
    d: NDArray
    mean: NDArray
    initial: NDArray
    condition: float
    perturbation: float

    @property
    def a(self) -> NDArray:
        """The block-diagonal matrix A (n, n)."""
        r, k = len(self.real), len(self.frequency)
        out = np.zeros((r + 2 * k, r + 2 * k))
        out[range(r), range(r)] = self.real
        first = r + 2 * np.arange(k)
        out[first, first] = out[first + 1, first + 1] = -self.decay
        out[first, first + 1], out[first + 1, first] = self.frequency, -self.frequency
        return out


def transfer_functions(system: StateSpace | ModalForm, omega: ArrayLike) -> NDArray:
    """Return the transfer functions of a system. The time shift is not removed.

    Parameters
    ----------
    omega : (n,) array
        Angular frequency [rad/s].

    Returns
    -------
    (n, p, m) array
        Complex.
    """
    return system.d + state_response(system.a, system.b, system.c, omega)


def floater_state_space(reduction: Reduction) -> StateSpace:
    """Return the motions of a floating turbine about its mean position as a state space.

    The states are deviations of the degrees of freedom, their rates, and the states of the fits.
    The inputs are generalised forces on the degrees of freedom, and the wave elevations. The
    outputs are deviations, rates and accelerations.
    """
    blocks = reduction.blocks()
    structure, waves = blocks[0], dict.fromkeys(reduction.excitation, "m")
    whole = connect(blocks, {**structure.inputs, **waves}, structure.outputs)
    return StateSpace(
        a=whole.a,
        b=whole.b,
        c=whole.c,
        d=whole.d,
        mean=np.zeros(len(whole.outputs)),
        inputs=tuple(whole.inputs),
        input_units=tuple(whole.inputs.values()),
        outputs=tuple(whole.outputs),
        output_units=tuple(whole.outputs.values()),
        initial=np.eye(len(whole.states), len(structure.states)),
        initial_names=tuple(structure.states),
        initial_units=tuple(structure.states.values()),
        time_shift=reduction.time_advance,
    )


def modal_form(system: StateSpace) -> ModalForm:
    """Return the modal form of a system, whose response over any time step is exact mode by mode.

    A matrix with nearly equal poles and one eigenvector only is changed in its last digits, as
    little as needed for well-conditioned eigenvectors.

    Raises
    ------
    ValueError
        If no small change makes the matrix diagonalisable.
    """
    if system.order == 0:
        empty = np.zeros(0)
        return ModalForm(
            real=empty,
            decay=empty,
            frequency=empty,
            b=system.b,
            c=system.c,
            d=system.d,
            mean=system.mean,
            initial=system.initial,
            condition=1.0,
            perturbation=0.0,
        )
    _, (scale, _) = matrix_balance(system.a, permute=False, separate=True)
    values, vectors, perturbation, condition = _eigenvectors(system.a / scale[:, None] * scale)
    real = np.flatnonzero(values.imag == 0)
    pairs = np.flatnonzero(values.imag > 0)
    real, pairs = real[np.argsort(-values[real].real)], pairs[np.argsort(np.abs(values[pairs]))]
    basis = np.zeros(vectors.shape)
    r = len(real)
    basis[:, :r] = vectors[:, real].real
    basis[:, r::2], basis[:, r + 1 :: 2] = vectors[:, pairs].real, vectors[:, pairs].imag
    left, basis = np.linalg.inv(basis) / scale, basis * scale[:, None]
    c = system.c @ basis
    size = np.maximum(
        np.linalg.norm(c / np.maximum(np.abs(system.c).max(axis=1, keepdims=True), 1e-300), axis=0),
        1e-300,
    )
    size[r::2] = size[r + 1 :: 2] = np.hypot(size[r::2], size[r + 1 :: 2])
    return ModalForm(
        real=values[real].real,
        decay=-values[pairs].real,
        frequency=values[pairs].imag,
        b=(left @ system.b) * size[:, None],
        c=c / size,
        d=system.d,
        mean=system.mean,
        initial=(left @ system.initial) * size[:, None],
        condition=condition,
        perturbation=perturbation,
    )


def _eigenvectors(a: NDArray) -> tuple[NDArray, NDArray, float, float]:
    """Return eigenvalues, well-conditioned eigenvectors, the change they need and the condition."""
    noise = np.random.default_rng(0).standard_normal(a.shape) * np.abs(a).max()
    for perturbation in (0.0, 1e-15, 1e-14, 1e-13, 1e-12, 1e-11, 1e-10):
        values, vectors = np.linalg.eig(a + perturbation * noise)
        condition = float(np.linalg.cond(vectors))
        if condition < _WORST_CONDITION:
            return values, vectors, perturbation, condition
    raise ValueError(
        f"the state space cannot be split into modes (condition {condition:.1g}); leave a "
        "degree of freedom out"
    )


def reduce_balanced(system: StateSpace, order: int) -> tuple[StateSpace, NDArray, float]:
    """Return a system with fewer states by balanced truncation.

    Inputs and outputs are scaled to the size of their transfer functions. The error bound, twice
    the sum of the neglected Hankel singular values, holds for the largest singular value of the
    scaled error at any frequency.

    Parameters
    ----------
    system : StateSpace
        Stable.

    Returns
    -------
    reduced : StateSpace
    values : (n,) array
        Hankel singular values.
    bound : float

    Raises
    ------
    ValueError
        If the system is not stable.

    References
    ----------
    K. Glover, All optimal Hankel-norm approximations of linear multivariable systems and their
    L∞-error bounds, Int. J. Control 39 (1984).
    """
    if np.linalg.eigvals(system.a).real.max(initial=-1.0) >= 0:
        raise ValueError(
            "balanced reduction needs a stable system; are there moorings, and damping in every "
            "degree of freedom?"
        )
    gain = np.abs(transfer_functions(system, np.geomspace(1e-3, 10, 200)) - system.d).max(axis=0)
    out_scale = np.maximum(gain.max(axis=1), 1e-300)
    in_scale = np.maximum((gain / out_scale[:, None]).max(axis=0), 1e-300)
    _, (states, _) = matrix_balance(system.a, permute=False, separate=True)
    a = system.a / states[:, None] * states
    b, c = system.b / states[:, None] / in_scale, system.c * states / out_scale[:, None]
    controllability, observability = (
        _root(solve_continuous_lyapunov(a, -b @ b.T)),
        _root(solve_continuous_lyapunov(a.T, -c.T @ c)),
    )
    u, values, vt = svd(observability.T @ controllability)
    bound = 2 * (values.sum() - np.cumsum(values))
    keep = min(order, int(np.sum(values > 1e-14 * values[0])))
    root = np.sqrt(values[:keep])
    right = (controllability @ vt[:keep].T / root) * states[:, None]
    left = (observability @ u[:, :keep] / root).T / states
    reduced = replace(
        system,
        a=left @ system.a @ right,
        b=left @ system.b,
        c=system.c @ right,
        initial=left @ system.initial,
    )
    return reduced, values, float(bound[keep - 1])


def _root(gramian: NDArray) -> NDArray:
    """Return L (n, n) with L L' = a symmetric, non-negative matrix."""
    symmetric = (gramian + gramian.T) / 2
    try:
        return cholesky(symmetric, lower=True)
    except np.linalg.LinAlgError:
        values, vectors = np.linalg.eigh(symmetric)
        return vectors * np.sqrt(np.maximum(values, 0.0))
