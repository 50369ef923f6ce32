"""Mean and slowly varying forces of an irregular sea from its second-order transfer functions.

With the one-sided wave spectrum S, the mean force is 2 ∫ S(ω) T(ω, ω) dω, and the force spectra at
the difference frequency μ are 8 ∫ S(ω + μ) S(ω) T(ω + μ, ω) T*(ω + μ, ω) dω. At the sum frequency μ
they are 4 ∫ S(ω) S(μ - ω) T(ω, μ - ω) T*(ω, μ - ω) dω.

Source: Pinkster (1980).

Theory: docs/theory/floater.md#waves
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, fields, replace
from typing import Self

import numpy as np

from fowtio_model import fourier
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.environment.sea import SeaState, directional_spectrum
from fowtio_model.hydro.qtf import QTF

_PARTS = 40  # of a step, over which a spectrum with edges is averaged
_MINIMUM_ENERGY = 1e-3  # of all waves; headings with less have no slow drift


@dataclass(frozen=True, eq=False, kw_only=True, repr=False)
class DriftingSea(Excitation):
    """An excitation with slow drift: its QTF, and the wave spectra (..., headings, grid)."""

    drift: QTF
    waves: np.ndarray

    def take(self, index: int | slice | np.ndarray | None) -> Self:
        """Return the spectra of one load case of a batch, or of several."""
        return replace(super().take(index), waves=self.waves[index])


def waves_on_grid(
    drift: QTF, seas: SeaState | Sequence[SeaState], headings: np.ndarray
) -> np.ndarray:
    """Return the wave spectra (headings, grid) [m²/(rad/s)], averaged over each step of a QTF."""
    inside = ((np.arange(_PARTS) + 0.5) / _PARTS - 0.5) * drift.step
    waves = directional_spectrum(seas, (drift.grid[:, None] + inside).ravel(), headings)
    return waves.reshape(len(waves), -1, _PARTS).mean(axis=-1)


def with_drift_of(spectra: Excitation, drift: QTF, waves: np.ndarray) -> Excitation:
    """Add the second-order wave forces of a QTF to the excitation of one or many load cases.

    A sea that is narrower than a step of the grid stands for a regular wave, which has no groups:
    its drift is constant.

    Source: Pinkster (1980).

    Parameters
    ----------
    spectra : Excitation
        The excitation without the forces of this QTF.
    drift : QTF
        Second-order forces at difference or at sum frequencies.
    waves : (..., headings, grid) array
        Wave spectra at the headings of `spectra` and on `drift.grid` [m²/(rad/s)].

    Returns
    -------
    Excitation
        A copy with the mean drift in `mean_force`, and the spectra of the varying force in
        `added_force`. With slow drift it is a `DriftingSea`, which also holds QTF and waves.
    """
    if not np.any(waves):
        return spectra

    # The mean force is 2 ∫ S(ω) T(ω, ω) dω, summed over the headings.
    mean = np.zeros((*waves.shape[:-2], 6))
    for k, heading in enumerate(spectra.heading):
        kernel = drift.kernel(heading)
        mean[..., kernel.dofs] += 2 * drift.step * waves[..., k, :] @ kernel.mean

    force = _force_spectra(drift, spectra.heading, waves, spectra.omega)
    if drift.sums:  # these forces have no mean, and add to any at difference frequencies
        if force is None:
            force = spectra.added_force
        elif spectra.added_force is not None:
            force = force + spectra.added_force
        return replace(spectra, added_force=force)

    # A regular wave has energy at no more than two frequencies of the grid.
    is_regular = np.all(np.count_nonzero(waves.sum(axis=-2), axis=-1) <= 2)
    if is_regular or force is None:
        return replace(spectra, mean_force=mean, added_force=None)
    spectra = replace(spectra, mean_force=mean, added_force=force)
    inherited = {field.name: getattr(spectra, field.name) for field in fields(Excitation)}
    return DriftingSea(**inherited, drift=drift, waves=waves)


def _force_spectra(
    drift: QTF, headings: np.ndarray, waves: np.ndarray, omega: np.ndarray
) -> np.ndarray | None:
    """Return the cross spectra (..., frequencies, 6, 6) of second-order forces at `omega` [rad/s].

    They are 8 ∫ S(ω) S(ω') T Tᴴ dω over the pairs of waves with the difference frequency μ, or half
    of that for a sum frequency μ (Pinkster 1980). The wave spectra S are `waves`
    (..., headings, grid). The result is None if the QTF has a mean force only.
    """
    mu = drift.frequencies
    if len(mu) < 2:
        return None
    batch = waves.shape[:-2]

    # The spectra are computed at the uniform μ, and interpolated linearly to `omega`.
    below = np.clip(np.searchsorted(mu, omega) - 1, 0, len(mu) - 2)
    fraction = ((omega - mu[below]) / drift.step)[:, None, None]
    in_band = (omega >= max(drift.band[0], mu[0])) & (omega <= min(drift.band[1], mu[-1]))

    # Headings with almost no energy are left out.
    energy = waves.sum(axis=-1, keepdims=True)
    waves = waves * (energy > _MINIMUM_ENERGY * energy.sum(axis=-2, keepdims=True))
    spectra = np.zeros((*batch, len(omega), 6, 6), dtype=complex)
    for heading, pairs in _heading_pairs(headings, waves).items():
        kernel = drift.kernel(heading)
        dof_count = len(kernel.dofs)
        if not dof_count:
            continue
        # Sum S(ω') S(ω) (..., μ, grid) over the pairs (a, b) of headings that share this QTF.
        # `drift.pairs` gives the spectrum at the frequency ω' that combines with ω to μ.
        wave_products = np.asarray(
            sum(drift.pairs(waves[..., a, :]) * waves[..., None, b, :] for a, b in pairs)
        )

        qtf_products = kernel.products.reshape(len(mu), -1, dof_count**2)  # the elements of T Tᴴ
        integral = _sum_over_grid(wave_products, qtf_products)
        integral *= (4 if drift.sums else 8) * drift.step
        at_mu = integral.reshape(*batch, len(mu), dof_count, dof_count)

        at_omega = (1 - fraction) * at_mu[..., below, :, :] + fraction * at_mu[..., below + 1, :, :]
        spectra[..., kernel.dofs[:, None], kernel.dofs] += at_omega * in_band[:, None, None]
    return spectra


def _sum_over_grid(weights: np.ndarray, values: np.ndarray) -> np.ndarray:
    """Return the sums (cases, μ, n) of real weights (..., μ, grid) times values (μ, grid, n).

    The leading axes of the weights are merged into one of load cases. The complex values are viewed
    as pairs (Re, Im), so that each frequency μ needs only one real matrix product.
    """
    mu_count, grid_size = weights.shape[-2:]
    by_mu = np.moveaxis(weights, -2, 0).reshape(mu_count, -1, grid_size)
    sums = by_mu @ values.view(float)  # (μ, cases, 2 n)
    return np.ascontiguousarray(sums.swapaxes(0, 1)).view(complex)


def _heading_pairs(headings: np.ndarray, waves: np.ndarray) -> dict[float, list[tuple[int, int]]]:
    """Return the index pairs of all headings with waves, grouped by their bisector [rad].

    Two waves of different headings take the QTF of the bisector. `waves` (..., headings, grid)
    holds the wave spectra.
    """
    has_waves = waves.any(axis=-1).reshape(-1, len(headings))  # (load cases, headings)
    with_waves = np.flatnonzero(has_waves.any(axis=0))
    pairs = defaultdict(list)
    for a in with_waves:
        for b in with_waves:
            difference = np.angle(np.exp(1j * (headings[a] - headings[b])))  # within ±π
            bisector = np.angle(np.exp(1j * (headings[b] + difference / 2)))
            pairs[round(float(bisector), 6)].append((int(a), int(b)))
    return pairs


def force_in_record(drift: QTF, heading: float, elevation: np.ndarray, step: float) -> np.ndarray:
    """Return the time series of the second-order force in a wave record, including its mean.

    It is the double sum over all pairs of wave components, as in HydroDyn. To save time, the
    components around each frequency of the QTF's grid are first combined into one signal.

    Source: Pinkster (1980).

    Parameters
    ----------
    drift : QTF
        Second-order forces at difference or at sum frequencies.
    heading : float
        Direction of propagation [rad].
    elevation : (times,) array
        Periodic record of the wave elevation [m].
    step : float
        Time step [s].

    Returns
    -------
    (times, 6) array
        Force and moment on the platform [N, N m].
    """
    count = len(elevation)
    omega = fourier.harmonics(count, step)
    waves = fourier.amplitudes(elevation)
    waves[(omega < drift.omega[0]) | (omega > drift.omega[-1])] = 0.0

    # Triangular windows split the record into analytic signals z_i(t), one for each frequency of
    # the grid. This amounts to a bilinear interpolation of the QTF.
    window = np.maximum(1 - np.abs(omega - drift.grid[:, None]) / drift.step, 0.0)
    energy = np.abs(waves) ** 2
    with_waves = np.flatnonzero((window * energy).sum(axis=1) > 1e-9 * energy.sum())
    signals = np.zeros((len(with_waves), count), dtype=complex)
    signals[:, : len(omega)] = count * window[with_waves] * waves
    signals = np.fft.ifft(signals, axis=1)

    # F(t) = Re Σ T_ij z_i z_j*, without the conjugate at sum frequencies.
    transfer = drift.on_grid(heading)[with_waves[:, None], with_waves]
    partners = signals if drift.sums else signals.conj()
    force = np.zeros((count, 6))
    for dof in drift.kernel(heading).dofs:
        force[:, dof] = ((transfer[..., dof].T @ signals) * partners).sum(axis=0).real

    lowest, highest = drift.band
    outside_band = (omega > 0) & ((omega < lowest) | (omega > highest))  # the mean is kept
    return fourier.filtered(force, ~outside_band[:, None])
