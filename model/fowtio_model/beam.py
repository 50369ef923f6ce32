"""Shape functions of a beam element in bending, for the tower and for the members of the hull.

Source: Przemieniecki (1968), sections 5.6 and 11.4.

Theory: docs/theory/floater.md#frame
"""

from __future__ import annotations

import numpy as np
from numpy.typing import ArrayLike

_POWERS = np.arange(4)
# Coefficients of 1, ξ, ξ² and ξ³ (columns) for deflection and rotation at both ends (rows)
_CUBIC = np.array([[1, 0, -3, 2], [0, 1, -2, 1], [0, 0, 3, -2], [0, 0, -1, 1]])
_SHEARED = np.array([[1, -1, 0, 0], [0, 0.5, -0.5, 0], [0, 1, 0, 0], [0, -0.5, 0.5, 0]])
SHEAR_STRAIN = np.array([-1, -0.5, 1, -0.5])
"""Slope less rotation in pure shear, per unit of the nodal values; see `bending_shapes`."""


def bending_shapes(
    xi: np.ndarray, length: ArrayLike, shear: ArrayLike = 0.0
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return deflection, rotation of the section and curvature (..., 4) in Timoshenko elements.

    They are given per unit of deflection and rotation at the start, then at the end, and are exact
    for loads on the ends.

    Source: Przemieniecki (1968).

    Parameters
    ----------
    xi : (...) array
        Fractions of the length.
    length : float or (...) array
        Length L of the element [m].
    shear : float or (...) array
        Φ = 12 EI / (G A_s L²). Zero gives the cubic shapes of an Euler-Bernoulli element.
    """
    xi, length, shear = (np.asarray(value)[..., None] for value in (xi, length, shear))

    def derivative(order: int) -> np.ndarray:
        """Return the derivative of the unscaled deflection shapes with respect to ξ."""
        # The n-th derivative of ξ^p is p (p - 1) ... (p - n + 1) ξ^(p - n).
        factors = np.prod([_POWERS - k for k in range(order)], axis=0)
        terms = factors * xi ** np.maximum(_POWERS - order, 0)
        return terms @ _CUBIC.T + shear * (terms @ _SHEARED.T)

    # The exponents 0, 1, 0, 1 give the two shapes of the end rotations their factor L.
    scale = length ** (_POWERS % 2) / (1 + shear)
    # A section rotates by the slope of the deflection less the shear strain.
    rotation = derivative(1) - shear * SHEAR_STRAIN
    return scale * derivative(0), scale * rotation / length, scale * derivative(2) / length**2
