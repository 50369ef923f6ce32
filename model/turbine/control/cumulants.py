"""Third and fourth cumulants of the responses to a thrust that is not linear in the wind speed.

At low frequencies the transfer functions from the wind to all channels are combinations of a few
basis functions. The joint cumulants of the basis responses are estimated once from the simulated
records. Those of any channel follow from its coefficients, because cumulants are multilinear.

Theory: docs/theory/operation.md#coupling-with-the-floater
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from model import fourier


@dataclass(frozen=True, eq=False, kw_only=True)
class ThrustCumulants:
    """Joint cumulants of the basis responses in each group of records.

    Attributes
    ----------
    omega : (harmonics,) array
        Harmonics of the records [rad/s].
    amplitude : (harmonics,) array
        Root mean square of the input at each harmonic.
    basis : (basis, harmonics) complex array
        Orthonormal amplitudes of the basis responses.
    third, fourth : (groups, basis², basis) and (groups, basis², basis²) arrays
        The cumulants κ_ijk and κ_ijkl, with pairs of indices flattened.
    """

    omega: NDArray
    amplitude: NDArray
    basis: NDArray
    third: NDArray
    fourth: NDArray

    def of(self, omega: NDArray, to_wind: NDArray) -> tuple[NDArray, NDArray]:
        """Return the third and the fourth cumulant (...) of channels.

        `to_wind` (..., frequencies) are their transfer functions at omega [rad/s]. A channel with
        the coefficients a in the basis has Σ a_i a_j a_k κ_ijk and Σ a_i a_j a_k a_l κ_ijkl.
        """
        # Project the channels' responses at the simulated harmonics on the orthonormal basis.
        responses = _band_means(self.omega, omega, to_wind) * self.amplitude
        a = (responses @ self.basis.conj().T).real  # the coefficients (..., basis)
        pairs = (a[..., None] * a[..., None, :]).reshape(*a.shape[:-1], -1)
        # The cumulants κ have their pairs of indices flattened, and one estimate per record group.
        third = pairs @ self.third.mean(axis=0)
        fourth = pairs @ self.fourth.mean(axis=0)
        return (third * a).sum(axis=-1), (fourth * pairs).sum(axis=-1)

    def transferred(self, omega: NDArray, to_wind: NDArray) -> ThrustCumulants:
        """Return the estimate for a similar floater, with transfer functions (basis, frequencies).

        A shifted resonance leaves the old basis and would lose its cumulants. The new basis takes
        them over, after the rotation that brings it nearest to the old one (orthogonal Procrustes).
        """
        basis = _basis(self.omega, omega, to_wind, self.amplitude)
        left, _, right = np.linalg.svd((self.basis @ basis.conj().T).real)
        return replace(self, basis=left @ right @ basis)

    def weighted(self, weights: NDArray) -> ThrustCumulants:
        """Return the estimate in which the groups have other probabilities (groups,)."""
        factor = len(weights) * weights[:, None, None]
        return replace(self, third=factor * self.third, fourth=factor * self.fourth)


def thrust_cumulants(
    harmonics: NDArray,
    omega: NDArray,
    to_wind: NDArray,
    groups: Iterable[tuple[NDArray, NDArray, NDArray]],
) -> ThrustCumulants:
    """Estimate from simulated records how far a nonlinear thrust makes responses non-Gaussian.

    The input is the thrust expressed as an equivalent wind speed: a linear part, the wind itself,
    plus a residual for the nonlinear thrust. The slow response of any output channel to this input
    is a combination of a few basis responses. Their joint third and fourth cumulants, which are
    estimated here, therefore give the skewness and kurtosis of every channel.

    The linear part is Gaussian, so the cumulants of its records are mere sampling error. They are
    subtracted from those of the whole input, which share that error (a control variate).

    Parameters
    ----------
    harmonics : (harmonics,) array
        The first harmonics of the records [rad/s]. Faster ones count as Gaussian.
    omega : (frequencies,) array
        Frequencies of `to_wind` [rad/s].
    to_wind : (basis, frequencies) complex array
        Transfer functions from the wind to the responses that are orthonormalised into the basis.
    groups : iterable of (linear, residual, probability)
        For each independent group of records, the Fourier amplitudes (harmonics or more, records)
        of both parts of the input, and the probabilities (records,). Each group gets its estimate.
    """
    count = len(harmonics)
    slow = [(linear[:count], residual[:count], weight) for linear, residual, weight in groups]
    # The root mean square of the input at each harmonic, over all records
    rms = np.sqrt(sum(np.abs(linear + residual) ** 2 @ weight for linear, residual, weight in slow))
    rms = np.maximum(rms, 1e-6 * rms.max())
    basis = _basis(harmonics, omega, to_wind, rms)
    transfer = (basis / rms).astype(np.complex64)[:, None]  # from the input to the basis responses

    cumulants = []
    for linear, residual, probability in slow:
        total = _joint_cumulants(transfer * (linear + residual).T, probability)
        gaussian = _joint_cumulants(transfer * linear.T, probability)
        cumulants.append(total - gaussian)
    # `_joint_cumulants` puts the third cumulants in the first columns, one for each basis response.
    third, fourth = np.split(np.array(cumulants), [len(basis)], axis=-1)
    return ThrustCumulants(omega=harmonics, amplitude=rms, basis=basis, third=third, fourth=fourth)


def _basis(harmonics: NDArray, omega: NDArray, to_wind: NDArray, amplitude: NDArray) -> NDArray:
    """Orthonormalise the responses (basis, harmonics) of transfer functions to an input."""
    responses = _band_means(harmonics, omega, to_wind) * amplitude
    # Real and imaginary parts are separate coordinates, because the coefficients must be real.
    vectors = np.ascontiguousarray(responses).view(float)
    vectors /= np.maximum(np.linalg.norm(vectors, axis=1, keepdims=True), 1e-300)
    return np.linalg.svd(vectors, full_matrices=False).Vh.copy().view(complex)


def _band_means(harmonics: NDArray, omega: NDArray, transfer: NDArray) -> NDArray:
    """Average transfer functions (..., frequencies) over the band of each harmonic."""
    widths = fourier.band_integrals(harmonics, omega, np.ones(len(omega)))
    means = fourier.band_integrals(harmonics, omega, transfer.T).T / np.maximum(widths, 1e-300)
    return np.where(harmonics > 0, means, means.real)


def _joint_cumulants(amplitudes: NDArray, probability: NDArray) -> NDArray:
    """Return the third and fourth joint cumulants side by side, (basis², basis + basis²).

    The responses x have the Fourier amplitudes (basis, records, harmonics). The expectations in
    κ_ijk = E[x_i x_j x_k] and κ_ijkl = E[x_i x_j x_k x_l] − 3 E[x_i x_j] E[x_k x_l] are means over
    time and over the records, which have the `probability` (records,).
    """
    size = len(amplitudes)
    steps = 2 * amplitudes.shape[-1]
    x = fourier.series(amplitudes, steps, axis=-1).reshape(size, -1)
    weights = np.repeat(probability / steps, steps).astype(x.dtype)
    x -= (x @ weights)[:, None]

    pairs = (x[:, None] * x).reshape(size * size, -1)
    weighted_pairs = pairs * weights
    covariance = pairs @ weights
    third = weighted_pairs @ x.T
    # A cumulant subtracts E[x_i x_j] E[x_k x_l] for each of the three ways to pair the indices.
    # κ is used only in Σ a_i a_j a_k a_l κ_ijkl, with the coefficients a of an output channel.
    # All three pairings have the same sum there, so one of them is taken three times.
    fourth = weighted_pairs @ pairs.T - 3 * np.outer(covariance, covariance)
    return np.hstack([third, fourth])
