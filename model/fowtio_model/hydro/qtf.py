"""Second-order wave forces: mean and slow drift, and forces at sum frequencies.

Two waves of complex amplitudes a and b, frequencies ω and ω' and one heading put the force
Re{T(ω, ω') a b* exp(i(ω - ω')t)} on the platform, and again with both exchanged; at the sum of the
frequencies b and ω + ω' take the place of b* and ω - ω'.

Theory: docs/theory/floater.md#waves
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.lib.stride_tricks import sliding_window_view

from fowtio_model.conventions import turn_about_z
from fowtio_model.describe import brief_repr
from fowtio_model.hydro.interpolation import at_heading, completed_by_symmetry, within_headings
from fowtio_model.hydro.scales import largest_of_kind
from fowtio_model.interpolation import interpolate
from fowtio_model.reuse import cached_property, read_only

RELATIVE_STEP = 1 / 64  # `QTF.step` over the frequency scale of the hull; 0.01 rad/s for OC4
_NOISE = 1e-4  # of the largest force or moment; what is below is zero by symmetry


@dataclass(frozen=True, eq=False, kw_only=True)
class DriftKernel:
    """Transfer functions of one heading on uniform frequencies, ready for integration.

    Attributes
    ----------
    dofs : (dofs,) int array
        Platform motions that have a force.
    transfer : (grid, grid, dofs) complex array
        T(ω, ω') [N/m², N m/m²].
    mean : (grid, dofs) array
        Mean force per amplitude squared [N/m², N m/m²].
    products : (force frequencies, grid, dofs, dofs) complex array
        T T* of each two forces at difference frequencies μ, with T(ω + μ, ω), or at sum
        frequencies μ, with T(ω, μ - ω).
    """

    dofs: np.ndarray
    transfer: np.ndarray
    mean: np.ndarray
    products: np.ndarray


def newman_transfer(mean: np.ndarray) -> np.ndarray:
    """Return Newman's approximation ±√(T(ω, ω) T(ω', ω')) from mean forces (frequencies, dofs).

    Source: Newman (1974).
    """
    positive, negative = np.sqrt(np.maximum(mean, 0.0)), np.sqrt(np.maximum(-mean, 0.0))
    return positive[:, None] * positive - negative[:, None] * negative


@dataclass(frozen=True, eq=False, kw_only=True)
class QTF:
    """Second-order forces of waves on the platform at difference or at sum frequencies.

    Source: Newman (1974); Standing et al. (1987), for both signs of the mean force.

    Attributes
    ----------
    omega : (frequencies,) array
        Wave frequencies [rad/s]; the forces are zero outside them.
    step : float
        Spacing of the uniform frequencies over which force spectra are integrated [rad/s].
    heading : (headings,) array
        Common direction of both waves [rad], ascending.
    mean : (headings, frequencies, 6) array
        Mean force per amplitude squared [N/m², N m/m²]; zero at sum frequencies.
    transfer : (headings, frequencies, frequencies, 6) complex array or None
        T(ω, ω') [N/m², N m/m²]. None: by Newman's approximation.
    band : (float, float)
        Frequencies with a force [rad/s]; up to zero for the mean force alone.
    source : str
        What the forces were read from, and how they are used.
    sums : bool
        Whether the forces act at sum frequencies.
    filled : (frequencies, frequencies) bool array or None
        The pairs that the source lacks, for which `transfer` has Newman's approximation.
    """

    omega: np.ndarray
    step: float
    heading: np.ndarray
    mean: np.ndarray
    transfer: np.ndarray | None
    band: tuple[float, float]
    source: str
    sums: bool = False
    filled: np.ndarray | None = None

    __repr__ = brief_repr

    @cached_property
    def grid(self) -> np.ndarray:
        """Uniform frequencies (grid,) for integration [rad/s]."""
        return (
            np.arange(np.ceil(self.omega[0] / self.step - 1e-9), self.omega[-1] / self.step + 1e-9)
            * self.step
        )

    @cached_property
    def frequencies(self) -> np.ndarray:
        """Uniform frequencies (force frequencies,) at which the forces act [rad/s]."""
        low, high = (2 * self.grid[[0, -1]]) if self.sums else (0.0, self.grid[-1] - self.grid[0])
        _, band_top = self.band
        first, last = round(low / self.step), np.ceil(min(band_top, high) / self.step - 1e-9)
        return np.arange(first, last + 1 if band_top > low else first) * self.step

    def pairs(self, values: np.ndarray) -> np.ndarray:
        """Look up values (..., grid) at the second wave frequency of each pair of waves.

        A wave of the frequency ω causes a force at the frequency μ together with the partner
        ω' = ω + μ, or ω' = μ - ω at sum frequencies. The result (..., force frequencies, grid) has
        the value at ω' for each μ and ω, and zero where ω' lies outside the grid.
        """
        size = values.shape[-1]
        count = len(self.frequencies)
        leading_axes = [(0, 0)] * (values.ndim - 1)
        # On a uniform grid, the next μ shifts all partners by one step.
        if self.sums:
            padded = np.pad(values[..., ::-1], [*leading_axes, (size - 1, size - 1)])
            shifted = sliding_window_view(padded, size, axis=-1)[..., ::-1, :]
        else:
            padded = np.pad(values, [*leading_axes, (0, max(count - 1, 0))])
            shifted = sliding_window_view(padded, size, axis=-1)
        return shifted[..., :count, :]

    @cached_property
    def _kernels(self) -> dict[float, DriftKernel]:
        return {}

    def kernel(self, heading: float) -> DriftKernel:
        """Return the transfer functions of waves of one heading [rad]."""
        heading = round(float(heading), 6)
        if heading not in self._kernels:
            self._kernels[heading] = read_only(self._integrand(heading))
        return self._kernels[heading]

    def covers(self, heading: float) -> bool:
        """Return whether a heading [rad] lies within those of the data or their mirror images."""
        return bool(within_headings(self._completed_headings, np.asarray(heading)))

    @cached_property
    def _completed_headings(self) -> np.ndarray:
        table = self.mean if self.transfer is None else self.transfer
        return completed_by_symmetry(self.heading, table)[0]

    def on_grid(self, heading: float) -> np.ndarray:
        """Return T(ω, ω') (grid, grid, 6) of one heading [rad] on the uniform frequencies."""
        table = self.mean if self.transfer is None else self.transfer
        along_first_axis = interpolate(self.grid, self.omega, self.at_heading(table, heading))
        if self.transfer is None:
            return newman_transfer(along_first_axis)
        return interpolate(self.grid, self.omega, along_first_axis, axis=1)

    def at_heading(self, values: np.ndarray, heading: float) -> np.ndarray:
        """Interpolate forces (headings, ..., 6) to a heading [rad], or rotate the nearest to it."""
        grid, values = completed_by_symmetry(self.heading, values)
        if within_headings(grid, np.asarray(heading)):
            return at_heading(grid, values, np.asarray(heading))
        nearest = int(np.argmax(np.cos(heading - grid)))
        return values[nearest] @ turn_about_z(heading - grid[nearest]).T

    def _integrand(self, heading: float) -> DriftKernel:
        """Return the QTF T of one heading [rad] with the products T Tᴴ that force spectra need."""
        transfer = self.on_grid(heading)
        peak = np.abs(transfer).max(axis=(0, 1))
        # Loads that are mere noise beside the largest force or moment are dropped.
        dofs = np.flatnonzero(peak > _NOISE * largest_of_kind(peak))
        transfer = transfer[..., dofs]

        # Each wave ω and its partner ω' cause a force at their difference or sum frequency. Arrange
        # T(ω', ω) as (force frequencies, waves ω, dofs).
        wave = np.arange(len(self.grid))
        partner = self.pairs(wave + 1) - 1  # `pairs` pads with 0, so this is -1 outside the grid
        paired = np.where(partner[..., None] < 0, 0j, transfer[partner, wave])
        diagonal = np.einsum("kkd->kd", transfer).real
        return DriftKernel(
            dofs=dofs,
            transfer=transfer,
            mean=np.zeros_like(diagonal) if self.sums else diagonal.copy(order="K"),
            products=paired[..., :, None] * paired[..., None, :].conj(),
        )
