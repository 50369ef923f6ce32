"""The drag of the nacelle.

The drag acts along the relative wind v, and each face of a box counts with its projected area:
F = ½ ρ (Σ Cd_i A_i |v_i|) v, in the axes of the nacelle.

This is AeroDyn's NacelleDrag, as identified from its outputs NcFdx to NcMdz.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy

from fowtio_model.conventions import freeze


@dataclass(frozen=True, eq=False, kw_only=True)
class NacelleDrag:
    """Drag areas Cd A [m²] and their centre from the tower top [m], both (3,) in nacelle axes."""

    area: np.ndarray
    centre: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, area=(3,), centre=(3,))
        if (self.area < 0).any():
            raise ValueError(f"the drag areas are {self.area.tolist()} m², expected 0 or more")

    def force(self, wind: np.ndarray, density: float) -> np.ndarray:
        """Return the drag (..., 3) [N] in a relative wind (..., 3) [m/s], in nacelle axes."""
        return density / 2 * (np.abs(wind) @ self.area)[..., None] * wind

    def linearised(
        self, wind: np.ndarray, covariance: np.ndarray, density: float
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return the expected `force` (..., 3) in Gaussian turbulence, and its slopes (..., 3, 3).

        `wind` (..., 3) is the mean, and `covariance` (..., 3, 3) that of the gusts [m²/s²].
        Stein's lemma gives E[g(v_i) v_j] = E[g] E[v_j] + E[g'] cov(v_i, v_j).
        """
        variance = np.diagonal(covariance, axis1=-2, axis2=-1) + 1e-6  # it rounds off the kink
        sign = scipy.special.erf(wind / np.sqrt(2 * variance))  # E[sign v]
        sign_slope = np.sqrt(2 / (np.pi * variance)) * np.exp(-(wind**2) / (2 * variance))
        magnitude = wind * sign + variance * sign_slope  # E[|v|]

        factor = density / 2 * self.area
        flux = (magnitude @ factor)[..., None]
        mean = flux * wind + np.einsum("...ji,...i->...j", covariance, factor * sign)
        with_sign = wind[..., None] * sign[..., None, :] + covariance * sign_slope[..., None, :]
        return mean, flux[..., None] * np.eye(3) + with_sign * factor
