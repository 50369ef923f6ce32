"""Cumulants of quadratic functions of Gaussian variables."""

from __future__ import annotations

import numpy as np


def quadratic_cumulants(
    slope: np.ndarray, curvature: np.ndarray, covariance: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the third and fourth cumulants (...) of y = pᵀ x + xᵀ Q x / 2.

    They are κ₃ = 3 pᵀ C Q C p + tr (Q C)³ and κ₄ = 12 pᵀ C Q C Q C p + 3 tr (Q C)⁴.

    Source: Isserlis (1918).

    Parameters
    ----------
    slope : (..., n) array
        The vector p.
    curvature, covariance : (..., n, n) array
        The symmetric matrix Q, and the covariance C of the Gaussian x, whose mean is zero.
    """
    cp = covariance @ slope[..., None]
    qcp = curvature @ cp
    qc = curvature @ covariance
    qcqc = qc @ qc
    third = 3 * (cp.mT @ qcp)[..., 0, 0] + _trace(qcqc, qc)
    fourth = 12 * (cp.mT @ (qc @ qcp))[..., 0, 0] + 3 * _trace(qcqc, qcqc)
    return third, fourth


def _trace(one: np.ndarray, other: np.ndarray) -> np.ndarray:
    """Return the real part of the trace (...) of products of matrices."""
    return (one * other.mT).sum(axis=(-2, -1)).real
