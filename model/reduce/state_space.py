"""The motions of a floating turbine as x' = A x + B u, y = y0 + C x + D u.

The system has a modal form and a balanced reduction.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.linalg import cholesky, matrix_balance, solve_continuous_lyapunov, svd

from model.conventions import PLATFORM_DOFS, freeze, platform_indices
from model.dynamics.dofs import platform_matrix
from model.hydro.coefficients import infinite_added_mass
from model.reduce.excitation import ExcitationFit
from model.reduce.radiation import RadiationFit
from model.rotor.response import ROTOR_DOFS
from model.system.assemble import MeanPosition, System

_RATE = {"m": "m/s", "rad": "rad/s", "m/s": "m/s^2", "rad/s": "rad/s^2"}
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
    iw = 1j * np.asarray(omega, dtype=float)[:, None, None]
    return system.d + system.c @ np.linalg.solve(
        iw * np.eye(len(system.a)) - system.a, system.b + 0j
    )


def floater_state_space(
    system: System,
    mean: MeanPosition,
    drag_damping: NDArray,
    radiation: RadiationFit,
    excitation: Mapping[str, ExcitationFit] | None = None,
) -> StateSpace:
    """Return the motions of a floating turbine about its mean position as a state space.

    The states are deviations of the degrees of freedom, their rates, and the states of radiation
    and excitation. The inputs are generalised forces on the degrees of freedom and, with a fit of
    the excitation, the wave elevation. The outputs are deviations, rates and accelerations.

    Parameters
    ----------
    drag_damping : (6, 6) array
        Of the solved response.
    excitation : mapping of str to ExcitationFit, optional
        Of every wave input by its name.
    """
    dofs = mechanical_dofs(system.dofs)
    q, (indices, rows) = len(dofs), platform_indices(dofs)
    added_mass = infinite_added_mass(system.hydro) + radiation.added_mass_change
    mass = system.mass[:q, :q] + platform_matrix(dofs, added_mass)
    damping = system.damping[:q, :q] + platform_matrix(dofs, drag_damping)
    live = _reachable(radiation.a, np.any(radiation.b[:, rows] != 0, axis=1))
    waves = dict(excitation or {})
    ends = np.cumsum([0, q, q, int(live.sum()), *(len(fit.a) for fit in waves.values())])
    position, rate, memory, *filters = (slice(a, b) for a, b in pairwise(ends))
    inverse, a = np.linalg.inv(mass), np.zeros((ends[-1], ends[-1]))
    a[position, rate] = np.eye(q)
    a[rate, position] = -inverse @ mean.stiffness[:q, :q]
    a[rate, rate] = -inverse @ damping
    a[rate, memory] = -inverse[:, indices] @ radiation.c[rows][:, live]
    a[memory, q + indices] = radiation.b[live][:, rows]
    a[memory, memory] = radiation.a[live][:, live]
    b, d = np.zeros((ends[-1], q + len(waves))), np.zeros((3 * q, q + len(waves)))
    b[rate, :q] = d[2 * q :, :q] = inverse
    for k, (states, fit) in enumerate(zip(filters, waves.values(), strict=True)):
        a[rate, states] = inverse[:, indices] @ fit.c[rows]
        a[states, states] = fit.a
        b[states, q + k] = fit.b
    units = tuple("rad" if dof in PLATFORM_DOFS[3:] else "m" for dof in dofs)
    rates = tuple(_RATE[u] for u in units)
    names = (*dofs, *(f"{dof}_velocity" for dof in dofs))
    return StateSpace(
        a=a,
        b=b,
        c=np.vstack([np.eye(ends[-1])[: 2 * q], a[rate]]),
        d=d,
        mean=np.zeros(3 * q),
        inputs=(*(f"force_{dof}" for dof in dofs), *waves),
        input_units=(*("N m" if u == "rad" else "N" for u in units), *("m" for _ in waves)),
        outputs=(*names, *(f"{dof}_acceleration" for dof in dofs)),
        output_units=(*units, *rates, *(_RATE[u] for u in rates)),
        initial=np.eye(ends[-1])[:, : 2 * q],
        initial_names=names,
        initial_units=(*units, *rates),
        time_shift=max((fit.shift for fit in waves.values()), default=0.0),
    )


def mechanical_dofs(dofs: Sequence[str]) -> tuple[str, ...]:
    """Return the degrees of freedom that have a mass; the signals of a rotor follow them."""
    return tuple(dof for dof in dofs if dof not in ROTOR_DOFS)


def _reachable(a: NDArray, start: NDArray) -> NDArray:
    """Return which states (n) are driven by starting states (n), directly or through others."""
    linked = (a != 0) | np.eye(len(a), dtype=bool)
    while True:
        more = linked @ start
        if np.array_equal(more, start):
            return start
        start = more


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
