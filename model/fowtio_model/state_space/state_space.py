"""A state space about an operating point, its modal form and its balanced reduction.

Theory: docs/theory/methods.md#inside-the-fmu
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

import numpy as np
from numpy.typing import ArrayLike
from scipy.linalg import cholesky, matrix_balance, solve_continuous_lyapunov, svd

from fowtio_model.conventions import freeze
from fowtio_model.state_space.rational import realisation
from fowtio_model.triangular import TriangularForm

_WORST_CONDITION = 1e9  # of the eigenvectors; 7 of the 16 digits of a response then remain


@dataclass(frozen=True, eq=False, kw_only=True)
class StateSpace:
    """x' = A x + B (u - u0), y = y0 + C x + D (u - u0).

    The state spaces of several operating points have physical states s in common, through which
    one takes over from another: s = `shared_mean` + `shared` x, x = `initial` (s - `shared_mean`).

    Attributes
    ----------
    a, b, c, d : (states, states), (states, inputs), (outputs, states), (outputs, inputs) array
    start, mean : (inputs,), (outputs,) array
        u0, by default zero, and y0.
    inputs, input_units : (inputs,) tuple of str
    outputs, output_units : (outputs,) tuple of str
    initial, shared, shared_mean : (states, shared), (shared, states), (shared,) array
        By default `shared` is the pseudo-inverse of `initial`, and `shared_mean` is zero.
    initial_names, initial_units : tuple of str
        The first physical states, whose initial values can be set.
    time_shift : float
        Delay of the response to the input "elevation" [s].
    """

    a: np.ndarray
    b: np.ndarray
    c: np.ndarray
    d: np.ndarray
    mean: np.ndarray
    inputs: tuple[str, ...]
    input_units: tuple[str, ...]
    outputs: tuple[str, ...]
    output_units: tuple[str, ...]
    initial: np.ndarray
    start: np.ndarray = field(default_factory=lambda: np.zeros(0))
    shared: np.ndarray = field(default_factory=lambda: np.zeros(0))
    shared_mean: np.ndarray = field(default_factory=lambda: np.zeros(0))
    initial_names: tuple[str, ...] = ()
    initial_units: tuple[str, ...] = ()
    time_shift: float = 0.0

    def __post_init__(self) -> None:
        """Fill in the defaults, make the arrays read-only, and check their shapes."""
        inputs = len(self.inputs)
        outputs = len(self.outputs)
        # `initial` gives the states from those that all operating points have in common, and
        # `self.shared` is the reverse map. `start` holds the inputs at the operating point.
        shared = np.shape(self.initial)[1]
        # The defaults depend on these sizes. The class is frozen, so they are set through vars().
        for name, size in (("start", inputs), ("shared_mean", shared)):
            if not np.size(getattr(self, name)):
                vars(self)[name] = np.zeros(size)
        if not np.size(self.shared):
            vars(self)["shared"] = np.linalg.pinv(self.initial)
        freeze(
            self,
            a=("n", "n"),
            b=("n", inputs),
            c=(outputs, "n"),
            d=(outputs, inputs),
            mean=(outputs,),
            start=(inputs,),
            initial=("n", shared),
            shared=(shared, "n"),
            shared_mean=(shared,),
        )

    @property
    def order(self) -> int:
        """Number of states."""
        return len(self.a)

    def fed_back(
        self, inputs: Sequence[str], outputs: Sequence[str], gain: ArrayLike
    ) -> StateSpace:
        """Close the loop u = gain y from outputs y to inputs u that do not act on them directly."""
        columns = [self.inputs.index(name) for name in inputs]
        rows = [self.outputs.index(name) for name in outputs]
        of_states, of_inputs = np.asarray(gain) @ self.c[rows], np.asarray(gain) @ self.d[rows]
        to_rates, to_outputs = self.b[:, columns], self.d[:, columns]
        return replace(
            self,
            a=self.a + to_rates @ of_states,
            b=self.b + to_rates @ of_inputs,
            c=self.c + to_outputs @ of_states,
            d=self.d + to_outputs @ of_inputs,
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class ModalForm:
    """The same system with independent modes.

    For a real pole z' = l z + b u. For a pair l = -s ± i w the two states have the matrix [[-s, w],
    [-w, -s]]. The states of real poles come first.

    Attributes
    ----------
    real : (poles,) array
        Real poles [1/s].
    decay, frequency : (pairs,) array
        s and w of the pairs [rad/s].
    b, c, d, start, mean, initial, shared, shared_mean
        As in `StateSpace`.
    """

    real: np.ndarray
    decay: np.ndarray
    frequency: np.ndarray
    b: np.ndarray
    c: np.ndarray
    d: np.ndarray
    start: np.ndarray
    mean: np.ndarray
    initial: np.ndarray
    shared: np.ndarray
    shared_mean: np.ndarray

    @property
    def a(self) -> np.ndarray:
        """The block-diagonal matrix A (states, states)."""
        return realisation(np.r_[self.real, -self.decay + 1j * self.frequency])[0]

    def state_response(self, omega: np.ndarray) -> np.ndarray:
        """Return C (iω - A)⁻¹ B (frequencies, outputs, inputs), as a sum over the poles."""
        real, first, second = modal_states(len(self.real))
        # The two real states of a pair are equivalent to a complex mode and its conjugate.
        pairs = -self.decay + 1j * self.frequency
        pair_b = (self.b[first] - 1j * self.b[second]) / 2
        pair_c = self.c[:, first] + 1j * self.c[:, second]

        poles = np.r_[self.real, pairs, pairs.conj()]
        b = np.vstack([self.b[real], pair_b, pair_b.conj()])
        c = np.hstack([self.c[:, real], pair_c, pair_c.conj()])
        residues = c.T[:, :, None] * b[:, None]
        return np.tensordot(1 / (1j * omega[:, None] - poles), residues, 1)


def modal_states(real_poles: int) -> tuple[slice, slice, slice]:
    """Return the states of the real poles, and the first and the second states of the pairs."""
    return slice(real_poles), slice(real_poles, None, 2), slice(real_poles + 1, None, 2)


def transfer_functions(system: StateSpace | ModalForm, omega: ArrayLike) -> np.ndarray:
    """Return the transfer functions of a system. The time shift is not removed.

    Parameters
    ----------
    system : StateSpace or ModalForm
        The matrices A, B, C and D.
    omega : (frequencies,) array
        Angular frequency [rad/s].

    Returns
    -------
    (frequencies, outputs, inputs) array
        The complex matrices C (iω − A)⁻¹ B + D.
    """
    return system.d + TriangularForm(system.a, system.b, system.c)(omega)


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
            start=system.start,
            mean=system.mean,
            initial=system.initial,
            shared=system.shared,
            shared_mean=system.shared_mean,
        )

    # Scaling the states improves the accuracy of the eigenvectors. The real poles and the complex
    # pairs are each sorted with the slowest first.
    _, (scale, _) = matrix_balance(system.a, permute=False, separate=True)
    values, vectors = _eigenvectors(system.a / scale[:, None] * scale)
    real = np.flatnonzero(values.imag == 0)
    real = real[np.argsort(-values[real].real)]
    pairs = np.flatnonzero(values.imag > 0)
    pairs = pairs[np.argsort(np.abs(values[pairs]))]

    # In x = basis z, a pair has the real and the imaginary part of its eigenvector.
    single, first, second = modal_states(len(real))
    basis = np.zeros(vectors.shape)
    basis[:, single] = vectors[:, real].real
    basis[:, first] = vectors[:, pairs].real
    basis[:, second] = vectors[:, pairs].imag
    to_modal = np.linalg.inv(basis) / scale
    basis = basis * scale[:, None]

    # Each mode is scaled to a unit effect on the normalised outputs. A pair shares one factor.
    c = system.c @ basis
    output_size = np.maximum(np.abs(system.c).max(axis=1, keepdims=True), 1e-300)
    size = np.maximum(np.linalg.norm(c / output_size, axis=0), 1e-300)
    size[first] = size[second] = np.hypot(size[first], size[second])
    return ModalForm(
        real=values[real].real,
        decay=-values[pairs].real,
        frequency=values[pairs].imag,
        b=(to_modal @ system.b) * size[:, None],
        c=c / size,
        d=system.d,
        start=system.start,
        mean=system.mean,
        initial=(to_modal @ system.initial) * size[:, None],
        shared=system.shared @ basis / size,
        shared_mean=system.shared_mean,
    )


def _eigenvectors(a: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return eigenvalues and well-conditioned eigenvectors of a matrix, changed if necessary.

    A nearly defective matrix gets the smallest random perturbation that separates its eigenvectors.
    """
    noise = np.random.default_rng(0).standard_normal(a.shape) * np.abs(a).max()
    for perturbation in (0.0, 1e-15, 1e-14, 1e-13, 1e-12, 1e-11, 1e-10):
        values, vectors = np.linalg.eig(a + perturbation * noise)
        # The real and imaginary parts of a pair have its singular values, over √2.
        real_basis = np.where(values.imag < 0, vectors.imag, vectors.real)
        condition = np.linalg.cond(real_basis * np.sqrt(1 + (values.imag != 0)))
        if condition < _WORST_CONDITION:
            return values, vectors
    raise ValueError(
        f"the state space cannot be split into modes (condition {condition:.1g}); leave a "
        "degree of freedom out"
    )


def reduce_balanced(system: StateSpace, order: int) -> tuple[StateSpace, np.ndarray, float]:
    """Return a system with fewer states by balanced truncation.

    Inputs and outputs are scaled to the size of their transfer functions. The error bound, twice
    the sum of the neglected Hankel singular values, holds for the largest singular value of the
    scaled error at any frequency.

    Source: Glover (1984).

    Parameters
    ----------
    system : StateSpace
        A stable system.
    order : int
        Largest number of states to keep.

    Returns
    -------
    reduced : StateSpace
    values : (states,) array
        Hankel singular values.
    bound : float

    Raises
    ------
    ValueError
        If the system is not stable.
    """
    if np.linalg.eigvals(system.a).real.max(initial=-1.0) >= 0:
        raise ValueError(
            "balanced reduction needs a stable system; are there moorings, and damping in every "
            "degree of freedom?"
        )

    # Inputs, outputs and states have different units, so all three are scaled.
    in_scale, out_scale = _signal_scales(system)
    _, (state_scale, _) = matrix_balance(system.a, permute=False, separate=True)
    a = system.a / state_scale[:, None] * state_scale
    b = system.b / state_scale[:, None] / in_scale
    c = system.c * state_scale / out_scale[:, None]

    # Square-root method: the Hankel singular values are those of the product of the Gramians'
    # roots, and the leading singular vectors give the projection.
    controllability = _root(solve_continuous_lyapunov(a, -b @ b.T))
    observability = _root(solve_continuous_lyapunov(a.T, -c.T @ c))
    u, values, vt = svd(observability.T @ controllability)
    bound = 2 * (values.sum() - np.cumsum(values))  # for each number of retained states
    keep = min(order, int(np.sum(values > 1e-14 * values[0])))
    root = np.sqrt(values[:keep])
    # The reduced states are z = left x, and approximate the original ones by x = right z.
    right = (controllability @ vt[:keep].T / root) * state_scale[:, None]
    left = (observability @ u[:, :keep] / root).T / state_scale
    reduced = replace(
        system,
        a=left @ system.a @ right,
        b=left @ system.b,
        c=system.c @ right,
        initial=left @ system.initial,
        shared=system.shared @ right,
    )
    return reduced, values, float(bound[keep - 1])


def _signal_scales(system: StateSpace) -> tuple[np.ndarray, np.ndarray]:
    """Return the divisors of B (inputs,) and C (outputs,) that make the peak gain of each 1.

    The gains are those from 0.001 to 10 rad/s, without the feedthrough D.
    """
    omega = np.geomspace(1e-3, 10, 200)
    peak = np.abs(transfer_functions(system, omega) - system.d).max(axis=0)  # (outputs, inputs)
    out_scale = np.maximum(peak.max(axis=1), 1e-300)
    in_scale = np.maximum((peak / out_scale[:, None]).max(axis=0), 1e-300)
    return in_scale, out_scale


def _root(gramian: np.ndarray) -> np.ndarray:
    """Return L (states, states) with L L' = a symmetric, non-negative matrix."""
    symmetric = (gramian + gramian.T) / 2
    try:
        return cholesky(symmetric, lower=True)
    except np.linalg.LinAlgError:  # singular, or slightly indefinite by rounding
        values, vectors = np.linalg.eigh(symmetric)
        return vectors * np.sqrt(np.maximum(values, 0.0))
