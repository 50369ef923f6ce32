"""The second-order yaw moment of the lines: changes of their tensions times those of their arms.

On tendons, the tensions of waves times the slow offset excite the natural mode of yaw.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Self

import numpy as np
import scipy
from scipy.fft import irfft, rfft

from fowtio_model.dynamics.dofs import PLATFORM
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import Force, LinearisedForce, LinearTerms
from fowtio_model.dynamics.motion import Motion
from fowtio_model.frequencies import band_edges
from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.mooring.system import fairlead_forces, mooring_state

_BANDS = 2048  # of equal width; several lie below the natural frequency of surge
_STEP = 1e-5  # of the water depth, for the derivatives of the arms


@dataclass(frozen=True, eq=False)
class SecondOrderYaw(Force, LinearisedForce):
    """A perturbation of the linear response, which is evaluated once.

    Its result is the PSD (frequencies,) of the moment [N² m² s/rad].
    """

    mooring: QuasiStaticMooring

    name = "second-order yaw moment"
    dofs = PLATFORM.dofs
    stage = 3

    @classmethod
    def stack(cls, designs: Sequence[Self]) -> Force:
        """Stack the mooring systems."""
        stacked: Any = QuasiStaticMooring.stack([design.mooring for design in designs])
        return cls(stacked)

    def linearise(
        self, position: np.ndarray, excitation: Excitation
    ) -> LinearTerms | LinearisedForce:
        """Return the force, which holds for Gaussian motions."""
        return LinearTerms() if excitation.regular else self

    def terms(self, coefficients: np.ndarray) -> LinearTerms:
        """Return the PSD as that of an incoherent force."""
        return LinearTerms(residual_psd=yaw_spectra(coefficients))

    def update(self, motion: Motion, coefficients: None) -> np.ndarray:
        """Return the PSD (cases, frequencies) of the moment."""
        covariance = np.einsum("bikn,bjkn->bnij", motion.displacement, motion.displacement.conj())
        by_case = zip(self.quadratic_form(motion.mean), covariance, strict=True)
        return np.array([product_spectrum(*one, motion.omega) for one in by_case])

    def residual(self, motion: Motion, coefficients: np.ndarray) -> np.ndarray:
        """Return zeros."""
        return np.zeros(len(motion.mean))

    def quadratic_form(self, mean: np.ndarray) -> np.ndarray:
        """Return Q (cases, 6, 6) of the moment xᵀ Q x of motions x about positions (cases, 6)."""
        system = self.mooring.system
        step = _STEP / self.mooring.scale
        shifts = np.vstack([np.zeros(6), np.eye(6), -np.eye(6)])[:, None] * step
        state = mooring_state(system, mean + shifts)
        fairleads = state.point_position[..., system.end_b, :] - state.offset[..., None, :3]
        moments = np.cross(fairleads, fairlead_forces(system, state))[..., 2]
        on_hull = np.array(system.point_kind)[system.end_b] == "vessel"
        _, ahead, behind = np.split(on_hull * moments / state.fairlead_tension.clip(1e-9), [1, 7])
        arm_gradient = np.moveaxis(ahead - behind, 0, -1) / (2 * step[:, None])
        return state.tension_gradient[0].mT @ arm_gradient


def yaw_spectra(psd: np.ndarray) -> np.ndarray:
    """Return the cross spectra (..., 6, 6) of the platform's loads for the PSD of a yaw moment."""
    return np.multiply.outer(psd, np.diag([0, 0, 0, 0, 0, 1 + 0j]))


def product_spectrum(form: np.ndarray, covariance: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return the one-sided PSD (frequencies,) of xᵀ Q x about its mean, for Gaussian x.

    `form` is Q (d, d), and `covariance` (frequencies, d, d) holds the cross spectra of x integrated
    over the bands of `omega` [rad/s]. By Isserlis's theorem, the autocovariance is 2 tr(Q R Q Rᵀ)
    for a symmetric Q and the covariance function R of x.
    """
    edges = band_edges(omega)
    uniform, width = np.linspace(0, edges[-1], _BANDS, retstep=True)
    below = np.cumsum([np.zeros_like(form), *covariance], axis=0)
    upper_edges = np.clip(uniform + width / 2, edges[0], edges[-1])
    in_bands = np.diff(
        scipy.interpolate.make_interp_spline(edges, below, k=1)(upper_edges), axis=0, prepend=0
    )
    in_bands[1:] /= 2  # the other halves lie at negative frequencies

    in_time = irfft(in_bands, 3 * _BANDS, axis=0, norm="forward")  # so that no sum is aliased
    symmetric = (form + form.T) / 2
    of_product = 2 * ((symmetric @ in_time @ symmetric) * in_time).sum(axis=(1, 2))
    density = 2 * rfft(of_product, norm="forward")[:_BANDS].real / width
    return np.interp(omega, uniform, np.maximum(density, 0.0))
