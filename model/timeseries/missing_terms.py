"""Damping and stiffness that a linear model lacks, fitted to a reference."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from scipy.optimize import least_squares


@dataclass(frozen=True, eq=False, kw_only=True)
class MissingTerms:
    """Linear damping and stiffness to add to p degrees of freedom.

    Attributes
    ----------
    damping, stiffness : (p,) array
        In SI units.
    damping_error, stiffness_error : (p,) array
        Their standard errors.
    error_before, error_after : (p,) array
        Relative errors of the amplitude spectra without and with these terms.
    """

    dofs: tuple[str, ...]
    damping: np.ndarray
    stiffness: np.ndarray
    damping_error: np.ndarray
    stiffness_error: np.ndarray
    error_before: np.ndarray
    error_after: np.ndarray


def missing_terms(
    dofs, indices, omega, dynamic, transfer, spectra, smoothing, reference, critical, restoring
) -> MissingTerms:
    """Return the damping and stiffness that bring the spectra of motions closest to a reference.

    Least squares of sqrt(S) - sqrt(S_ref), each motion weighted by one over its reference energy.

    Parameters
    ----------
    dofs, indices : sequence of str, sequence of int
        The p degrees of freedom to fit, each by its own terms, and their indices among all q.
    omega : (n,) array
        [rad/s]
    dynamic : (n, q, q) complex array
        Dynamic stiffness, drag included.
    transfer : (n, q, r) complex array
        Motions per unit of each input.
    spectra : (n, r) array
        Of the inputs.
    smoothing : (m, n) array
        Weights that bring spectra to the frequencies and resolution of the reference.
    reference : (m, p) array
        Reference spectra of the motions, in the unit of `smoothing` @ model.
    critical, restoring : (p,) array
        Critical damping and stiffness, used as scales.

    Notes
    -----
    With the dynamic stiffness Z, the motions X = Z⁻¹ F and D = diag(dC + iω dB), the motions with D
    added are (1 + G D)⁻¹ X, where G holds the fitted rows and columns of Z⁻¹.
    """
    indices, count = np.asarray(indices), len(indices)
    unit = np.zeros((*dynamic.shape[:2], count), dtype=complex)
    unit[:, indices, np.arange(count)] = 1.0
    receptance = np.linalg.solve(dynamic, unit)[:, indices]
    motion = transfer[:, indices]
    target = np.sqrt(reference)
    scale = np.sqrt((target**2).sum(axis=0))
    eye = np.eye(count)

    def amplitudes(x):
        added = x[count:] * restoring + 1j * omega[:, None] * x[:count] * critical
        changed = np.linalg.solve(eye + receptance * added[:, None, :], motion)
        return np.sqrt(smoothing @ np.einsum("npr,nr->np", np.abs(changed) ** 2, spectra))

    def residual(x):
        return ((amplitudes(x) - target) / scale).ravel()

    found = least_squares(
        residual, np.zeros(2 * count), x_scale=np.r_[np.full(count, 0.01), np.full(count, 0.01)]
    )
    spread = _standard_errors(found.jac, found.fun)
    before, after = (
        np.linalg.norm((amplitudes(x) - target) / scale, axis=0)
        for x in (np.zeros(2 * count), found.x)
    )
    return MissingTerms(
        dofs=tuple(dofs),
        damping=found.x[:count] * critical,
        stiffness=found.x[count:] * restoring,
        damping_error=spread[:count] * critical,
        stiffness_error=spread[count:] * restoring,
        error_before=before,
        error_after=after,
    )


def _standard_errors(jacobian: np.ndarray, residual: np.ndarray) -> np.ndarray:
    """Return the standard errors of least-squares parameters from the size of the residual."""
    freedom = max(len(residual) - jacobian.shape[1], 1)
    covariance = np.linalg.pinv(jacobian.T @ jacobian) * (residual @ residual) / freedom
    return np.sqrt(np.diag(covariance))
