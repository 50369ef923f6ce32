"""Linear time-invariant blocks with named signals, and their interconnection.

Theory: docs/theory/fmu_model.md#exported-state-space
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.linalg import block_diag, matrix_balance, schur

from model.conventions import freeze
from model.describe import brief_repr
from model.frequencies import cached_by_grid
from model.reuse import cached_property

_CHUNK = 100_000  # complex states that are solved at a time; they fit the processor's cache

Signals = Mapping[str, str]
"""SI units by the name of the signal, in the order of the rows or columns."""


@dataclass(frozen=True, eq=False, kw_only=True)
class Block:
    """The system x' = a x + b u, y = c x + d u with n states, m inputs and p outputs."""

    a: NDArray
    b: NDArray
    c: NDArray
    d: NDArray
    states: Signals
    inputs: Signals
    outputs: Signals

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        n, m, p = len(self.states), len(self.inputs), len(self.outputs)
        freeze(self, a=(n, n), b=(n, m), c=(p, n), d=(p, m))

    @classmethod
    def of(cls, matrix: ArrayLike, states: Signals, inputs: Signals, outputs: Signals) -> Block:
        """Return the block of a system matrix [[a, b], [c, d]]."""
        n = len(states)
        (a, b), (c, d) = (np.hsplit(rows, [n]) for rows in np.vsplit(np.asarray(matrix), [n]))
        return cls(a=a, b=b, c=c, d=d, states=states, inputs=inputs, outputs=outputs)

    def __call__(self, omega: ArrayLike) -> NDArray:
        """Return the frequency response (k, p, m) at frequencies (k,) [rad/s]."""
        return self.d + self._response_of_states(np.atleast_1d(np.asarray(omega, dtype=float)))

    @cached_by_grid  # the fits of an export ask for one grid many times
    def _response_of_states(self, omega: NDArray) -> NDArray:
        return _triangular_response(*self._triangular, omega)

    @cached_property
    def _triangular(self) -> tuple[NDArray, NDArray, NDArray]:
        return _schur_form(self.a, self.b, self.c)


def state_response(a: NDArray, b: NDArray, c: NDArray, omega: ArrayLike) -> NDArray:
    """Return c (iω - a)⁻¹ b (k, p, m), by the Schur form, which also exists for repeated poles."""
    return _triangular_response(*_schur_form(a, b, c), omega)


def _schur_form(a: NDArray, b: NDArray, c: NDArray) -> tuple[NDArray, NDArray, NDArray]:
    """Return -a, b and c in states in which a is upper triangular."""
    if not len(a):
        return a, b, c
    balanced, (scale, _) = matrix_balance(a, permute=False, separate=True)
    upper, basis = schur(-balanced, output="complex")
    return upper, basis.conj().T @ (b / scale[:, None]), (c * scale) @ basis


def _triangular_response(upper: NDArray, b: NDArray, c: NDArray, omega: ArrayLike) -> NDArray:
    """Return the frequency response c (iω + upper)⁻¹ b (frequencies, outputs, inputs).

    `upper` is the negated state matrix in triangular form, so no matrix needs to be factorised.
    """
    omega = np.atleast_1d(omega)
    response = np.zeros((len(omega), len(c), b.shape[1]), dtype=complex)
    if not len(upper):
        return response
    chunk_size = max(_CHUNK // max(b.size, 1), 1)
    for k in range(0, len(omega), chunk_size):
        states = _back_substitution(upper, b, 1j * omega[k : k + chunk_size])
        response[k : k + chunk_size] = np.tensordot(c, states, 1).swapaxes(0, 1)
    return response


def _back_substitution(upper: NDArray, right: NDArray, shifts: NDArray) -> NDArray:
    """Solve (upper + shift I) x = right for all shifts, and return x (states, shifts, inputs).

    `upper` is an upper triangular matrix, and the shifts are the values iω of a frequency response.
    """
    out = np.empty((len(upper), len(shifts), right.shape[1]), dtype=complex)
    flat = out.reshape(len(out), -1)  # a view, so it has the rows that are already solved
    for i in reversed(range(len(upper))):
        end = 1 + max(np.flatnonzero(upper[i])[-1:], default=i)  # a filter's row ends early
        known = (upper[i, i + 1 : end] @ flat[i + 1 : end]).reshape(out.shape[1:])
        out[i] = (right[i] - known) / (upper[i, i] + shifts[:, None])
    return out


def numbered(prefix: str, count: int) -> dict[str, str]:
    """Return the names of states that have no physical meaning."""
    return {f"{prefix}_{k + 1}": "-" for k in range(count)}


def reachable(a: NDArray, start: ArrayLike) -> NDArray:
    """Return which variables (n, ...) depend on the starting ones through a matrix (n, n).

    Variable i depends directly on j if a[i, j] is not zero. `start` is a mask (n, ...).
    """
    linked = (a != 0) + np.eye(len(a))
    reached = np.asarray(start)
    while True:
        one_step_further = linked @ reached > 0
        if np.array_equal(one_step_further, reached):
            return reached
        reached = one_step_further


def connect(blocks: Sequence[Block], inputs: Signals, outputs: Signals) -> Block:
    """Connect blocks by the names of their signals, and keep all their states.

    A signal is the sum of all block outputs and of the external input of that name, or else zero.
    `inputs` and `outputs` name the external signals, which are those of the resulting block.
    """
    # The matrices `to_blocks` and `to_outputs` add up the sources that have a signal's name.
    a, b, c, d = (block_diag(*(getattr(block, key) for block in blocks)) for key in "abcd")
    sinks = [name for block in blocks for name in block.inputs]
    sources = [*(name for block in blocks for name in block.outputs), *inputs]
    to_blocks = np.equal.outer(sinks, sources)
    to_outputs = np.equal.outer(list(outputs), sources)

    # The feedthrough d closes an algebraic loop: sources = loop @ sources + direct.
    loop = np.pad(d @ to_blocks, ((0, len(inputs)), (0, 0)))
    direct = block_diag(c, np.eye(len(inputs)))  # sources per state and external input
    # The signals have very different units, so the equations are scaled before they are solved.
    balanced, (scale, _) = matrix_balance(np.eye(len(loop)) - loop, permute=False, separate=True)
    signals = scale[:, None] * np.linalg.solve(balanced, direct / scale[:, None])
    signals *= reachable(loop, direct != 0)  # keeps structural zeros free of rounding errors

    rates = np.pad(a, ((0, 0), (0, len(inputs)))) + b @ to_blocks @ signals
    states = {name: unit for block in blocks for name, unit in block.states.items()}
    return Block.of(np.vstack([rates, to_outputs @ signals]), states, inputs, outputs)
