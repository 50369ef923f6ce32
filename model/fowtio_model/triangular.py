"""Frequency responses of a state space by its Schur form, which also exists for repeated poles."""

from __future__ import annotations

import numpy as np
from numpy.typing import ArrayLike
from scipy.linalg import matrix_balance, schur

_CHUNK = 500_000  # complex states that are solved at a time
_FEW_STATES = 16  # more are solved in halves, which one product of matrices couples


class TriangularForm:
    """The response c (iω - a)⁻¹ b, in states in which a is upper triangular."""

    def __init__(self, a: np.ndarray, b: np.ndarray, c: np.ndarray) -> None:
        self.shape = len(c), b.shape[1]
        self.parts: list[tuple[np.ndarray, np.ndarray, np.ndarray, np.ndarray]] = []
        if not b.size:
            return
        balanced, (scale, _) = matrix_balance(a, permute=False, separate=True)
        upper, basis = schur(-balanced, output="complex")
        b, c = basis.conj().T @ (b / scale[:, None]), (c * scale) @ basis

        # An input is solved with the states that it excites, which are few for a fitted filter.
        excited = reachable(upper, b != 0).T if len(a) > _FEW_STATES else np.ones(b.T.shape, bool)
        for states in {mask.tobytes(): mask for mask in excited if mask.any()}.values():
            inputs = (excited == states).all(axis=1)
            part = upper[states][:, states], b[states][:, inputs], c[:, states]
            self.parts.append((inputs, *part))

    def __call__(self, omega: ArrayLike) -> np.ndarray:
        """Return the response (frequencies, outputs, inputs) at omega [rad/s]."""
        s = 1j * np.atleast_1d(omega)
        response = np.zeros((len(s), *self.shape), dtype=complex)
        for inputs, upper, b, c in self.parts:
            size = max(_CHUNK // b.size, 1)
            for chunk in (slice(k, k + size) for k in range(0, len(s), size)):
                states = np.repeat(b, len(s[chunk]), axis=1)
                _substitute(upper, states, np.tile(s[chunk], b.shape[1]))
                outputs = (c @ states).reshape(len(c), b.shape[1], -1)
                response[chunk, :, inputs] = outputs.transpose(2, 0, 1)
        return response


def _substitute(upper: np.ndarray, x: np.ndarray, shifts: np.ndarray) -> None:
    """Replace each column of x (states, shifts) by (upper + shift I)⁻¹ x."""
    if len(upper) <= _FEW_STATES:
        for i in reversed(range(len(upper))):
            x[i] = (x[i] - upper[i, i + 1 :] @ x[i + 1 :]) / (upper[i, i] + shifts)
        return
    half = len(upper) // 2
    _substitute(upper[half:, half:], x[half:], shifts)
    x[:half] -= upper[:half, half:] @ x[half:]
    _substitute(upper[:half, :half], x[:half], shifts)


def reachable(a: np.ndarray, start: ArrayLike) -> np.ndarray:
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
