"""The response of one iteration, from which forces update their linearisations.

Theory: docs/theory/floater.md#iteration
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.reuse import cached_property


@dataclass(frozen=True, eq=False, kw_only=True)
class Motion:
    """Gaussian motion of some degrees of freedom in a batch of load cases.

    The motion has uncorrelated inputs: the waves of each heading, the wind inputs, and the
    components of the forces that are incoherent with both. During the iteration these components
    may also stand for the wind inputs after the first four.

    Attributes
    ----------
    omega : (frequencies,) array
        Angular frequencies [rad/s].
    mean : (cases, dofs) array
        Mean position [m, rad].
    transfer : (cases, dofs, inputs, frequencies) complex array
        Motion per unit of each input.
    amplitude : (cases, inputs, frequencies) array
        Standard deviation of each input in each frequency band.
    receptance : callable
        Computes the motion (cases, dofs, dofs, frequencies) per unit of force.
    """

    dofs: Dofs
    omega: np.ndarray
    mean: np.ndarray
    transfer: np.ndarray
    amplitude: np.ndarray
    receptance: Callable[[], np.ndarray]

    __repr__ = brief_repr

    @cached_property
    def displacement(self) -> np.ndarray:
        """Complex displacement (b, d, k, n) whose squared modulus is the variance in a band."""
        return np.multiply(self.transfer, self.amplitude[:, None], order="C")

    @cached_property
    def velocity(self) -> np.ndarray:
        """The time derivative (cases, dofs, inputs, frequencies) of `displacement`."""
        return np.multiply(self.transfer, (1j * self.omega * self.amplitude)[:, None], order="C")

    @cached_property
    def covariance(self) -> np.ndarray:
        """Covariance (cases, dofs, dofs) of the displacements."""
        return _covariance(self.displacement)

    @cached_property
    def velocity_covariance(self) -> np.ndarray:
        """Covariance (cases, dofs, dofs) of the velocities."""
        return _covariance(self.velocity)

    def of(self, dofs: Dofs) -> Motion:
        """Return the motion of other degrees of freedom; locked ones are zero."""
        if dofs == self.dofs:
            return self
        return Motion(
            dofs=dofs,
            omega=self.omega,
            mean=reindex(self.mean, self.dofs, dofs),
            transfer=reindex(self.transfer, self.dofs, dofs, 1),
            amplitude=self.amplitude,
            receptance=lambda: reindex(self.receptance(), self.dofs, dofs, 1, 2),
        )


def as_real(numbers: np.ndarray) -> np.ndarray:
    """Return complex numbers (..., n) as (..., 2 n) real and imaginary parts."""
    return numbers.view(numbers.real.dtype)


def real_product(matrix: np.ndarray, numbers: np.ndarray) -> np.ndarray:
    """Return the product of a real matrix and complex ones, at half the usual cost."""
    numbers = np.asarray(numbers, dtype=complex)
    if numbers.strides[-1] != numbers.itemsize:  # `as_real` needs a contiguous last axis
        numbers = np.ascontiguousarray(numbers)
    return (matrix @ as_real(numbers)).view(complex)


def polynomial(matrices: Sequence[np.ndarray], omega: ArrayLike) -> np.ndarray:
    """Return Σ (iω)ᵏ Aₖ (..., n, p, q) of matrices A₀, A₁, ... (..., p, q) at frequencies (n,)."""
    terms = np.stack(np.broadcast_arrays(*(1j**k * a for k, a in enumerate(matrices))), axis=-3)
    *batch, count, p, q = terms.shape
    powers = np.vander(np.asarray(omega, dtype=float), count, increasing=True)
    out = real_product(powers, terms.reshape(*batch, count, p * q))
    return out.reshape(*batch, len(powers), p, q)


def _covariance(amplitudes: np.ndarray) -> np.ndarray:
    """Return Re Σ x xᴴ (cases, dofs, dofs) of amplitudes (cases, dofs, inputs, frequencies)."""
    numbers = as_real(amplitudes.reshape(*amplitudes.shape[:2], -1))
    return numbers @ numbers.swapaxes(1, 2)
