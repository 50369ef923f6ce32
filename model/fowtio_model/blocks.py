"""Linear time-invariant blocks with named signals, and their interconnection.

Theory: docs/theory/methods.md#exported-state-space
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike
from scipy.linalg import block_diag, matrix_balance

from fowtio_model.conventions import freeze
from fowtio_model.describe import brief_repr
from fowtio_model.frequencies import cached_by_grid
from fowtio_model.reuse import cached_property
from fowtio_model.triangular import TriangularForm, reachable

Signals = Mapping[str, str]
"""SI units by the name of the signal, in the order of the rows or columns."""


@dataclass(frozen=True, eq=False, kw_only=True)
class Block:
    """The system x' = a x + b u, y = c x + d u with n states, m inputs and p outputs."""

    a: np.ndarray
    b: np.ndarray
    c: np.ndarray
    d: np.ndarray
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

    def __call__(self, omega: ArrayLike) -> np.ndarray:
        """Return the frequency response (k, p, m) at frequencies (k,) [rad/s]."""
        return self.d + self._response_of_states(np.atleast_1d(np.asarray(omega, dtype=float)))

    @cached_by_grid  # the fits of an export ask for one grid many times
    def _response_of_states(self, omega: np.ndarray) -> np.ndarray:
        return self._triangular(omega)

    @cached_property
    def _triangular(self) -> TriangularForm:
        return TriangularForm(self.a, self.b, self.c)


def numbered(prefix: str, count: int) -> dict[str, str]:
    """Return the names of states that have no physical meaning."""
    return {f"{prefix}_{k + 1}": "-" for k in range(count)}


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
