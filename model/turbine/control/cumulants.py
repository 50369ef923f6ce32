"""Third and fourth cumulants of the responses to a thrust that is not linear in the wind speed.

At low frequencies the transfer functions from the wind to all channels are combinations of a few
basis functions. The joint cumulants of the basis responses are estimated once from the simulated
records. Those of any channel follow from its coefficients, because cumulants are multilinear.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from model import fourier


@dataclass(frozen=True, eq=False, kw_only=True)
class ThrustCumulants:
    """Joint cumulants of r basis responses in g groups of records.

    Attributes
    ----------
    omega : (f,) array
        Harmonics of the records [rad/s].
    amplitude : (f,) array
        Root mean square of the input at each harmonic.
    basis : (r, f) complex array
        Orthonormal amplitudes of the basis responses.
    third, fourth : (g, r², r) and (g, r², r²) arrays
    """

    omega: NDArray
    amplitude: NDArray
    basis: NDArray
    third: NDArray
    fourth: NDArray

    def of(self, omega: NDArray, to_wind: NDArray) -> tuple[NDArray, NDArray]:
        """Return the cumulants (...) of channels with transfer functions (..., n) at omega (n)."""
        responses = _band_means(self.omega, omega, to_wind) * self.amplitude
        single = (responses @ self.basis.conj().T).real
        pair = (single[..., None] * single[..., None, :]).reshape(*single.shape[:-1], -1)
        third = pair @ self.third.mean(axis=0)
        fourth = pair @ self.fourth.mean(axis=0)
        return (third * single).sum(axis=-1), (fourth * pair).sum(axis=-1)

    def transferred(self, omega: NDArray, to_wind: NDArray) -> ThrustCumulants:
        """Return the estimate for a similar floater, whose functions (r, n) span another basis.

        A shifted resonance leaves the old basis and would lose its cumulants. The new basis takes
        them over, after the rotation that brings it nearest to the old one (orthogonal Procrustes).
        """
        basis = _basis(self.omega, omega, to_wind, self.amplitude)
        left, _, right = np.linalg.svd((self.basis @ basis.conj().T).real)
        return replace(self, basis=left @ right @ basis)

    def weighted(self, weights: NDArray) -> ThrustCumulants:
        """Return the estimate in which the groups have other probabilities (g,)."""
        factor = len(weights) * weights[:, None, None]
        return replace(self, third=factor * self.third, fourth=factor * self.fourth)


def thrust_cumulants(
    lines: NDArray,
    omega: NDArray,
    to_wind: NDArray,
    groups: Iterable[tuple[NDArray, NDArray, NDArray]],
) -> ThrustCumulants:
    """Estimate the cumulants from records.

    The cumulants of the linear part are subtracted as a control variate: it represents a Gaussian
    process.

    Parameters
    ----------
    lines : (f,) array
        The first harmonics of the records [rad/s]. Faster ones count as Gaussian.
    to_wind : (r, n) complex array
        Transfer functions at omega (n) that span the basis.
    groups : iterable of (linear, residual, probability)
        Fourier amplitudes (f or more, c) of both parts of the input, and weights (c,).
    """
    slow = [(linear[: len(lines)], residual[: len(lines)], p) for linear, residual, p in groups]
    size = np.sqrt(sum(np.abs(linear + residual) ** 2 @ p for linear, residual, p in slow))
    size = np.maximum(size, 1e-6 * size.max())
    basis = _basis(lines, omega, to_wind, size)
    transfer = (basis / size).astype(np.complex64)[:, None]
    joint = np.array(
        [
            _joint_cumulants(transfer * (linear + residual).T, p)
            - _joint_cumulants(transfer * linear.T, p)
            for linear, residual, p in slow
        ]
    )
    third, fourth = np.split(joint, [len(basis)], axis=-1)
    return ThrustCumulants(omega=lines, amplitude=size, basis=basis, third=third, fourth=fourth)


def _basis(lines: NDArray, omega: NDArray, to_wind: NDArray, amplitude: NDArray) -> NDArray:
    """Return responses (r, f) that span those of functions (r, n), with real coefficients."""
    rows = np.ascontiguousarray(_band_means(lines, omega, to_wind) * amplitude).view(float)
    rows /= np.maximum(np.linalg.norm(rows, axis=1, keepdims=True), 1e-300)
    return np.linalg.svd(rows, full_matrices=False)[2].copy().view(complex)


def _band_means(lines: NDArray, omega: NDArray, transfer: NDArray) -> NDArray:
    """Average transfer functions (..., n) over the band of each harmonic (f)."""
    widths = fourier.band_integrals(lines, omega, np.ones(len(omega)))
    means = fourier.band_integrals(lines, omega, transfer.T).T / np.maximum(widths, 1e-300)
    return np.where(lines > 0, means, means.real)


def _joint_cumulants(amplitudes: NDArray, probability: NDArray) -> NDArray:
    """Return third and fourth cumulants side by side (r², r + r²), of amplitudes (r, c, f)."""
    r = len(amplitudes)
    count = 2 * amplitudes.shape[-1]
    single = fourier.series(amplitudes, count, axis=-1).reshape(r, -1)
    weights = np.repeat(probability / count, count).astype(single.dtype)
    single -= (single @ weights)[:, None]
    pair = (single[:, None] * single).reshape(r * r, -1)
    weighted = pair * weights
    second = pair @ weights
    # The three Gaussian terms are equal once all four indices belong to one channel.
    return np.hstack([weighted @ single.T, weighted @ pair.T - 3 * np.outer(second, second)])
