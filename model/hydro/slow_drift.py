"""Mean and slowly varying forces of an irregular sea from its second-order transfer functions.

With the one-sided wave spectrum S, the mean force is 2 ∫ S(ω) T(ω, ω) dω, and the force spectra at
the difference frequency μ are 8 ∫ S(ω + μ) S(ω) T(ω + μ, ω) T*(ω + μ, ω) dω. At the sum frequency μ
they are 4 ∫ S(ω) S(μ - ω) T(ω, μ - ω) T*(ω, μ - ω) dω.

References
----------
Pinkster, "Low frequency second order wave exciting forces on floating structures", 1980.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, fields, replace
from typing import Self

import numpy as np

from model import fourier
from model.dynamics.excitation import Excitation
from model.environment.sea import SeaState, directional_spectrum
from model.hydro.qtf import QTF

_PARTS = 40  # of a step, over which a spectrum with edges is averaged
_MINIMUM_ENERGY = 1e-3  # of all waves; headings with less have no slow drift


@dataclass(frozen=True, eq=False, kw_only=True, repr=False)
class DriftingSea(Excitation):
    """An excitation with slow drift: its QTF, and the wave spectra (..., m, k) on that grid."""

    drift: QTF
    waves: np.ndarray

    def take(self, index: int | slice | np.ndarray | None) -> Self:
        """Return the spectra of one load case of a batch, or of several."""
        return replace(super().take(index), waves=self.waves[index])


def waves_on_grid(
    drift: QTF, seas: SeaState | Sequence[SeaState], headings: np.ndarray
) -> np.ndarray:
    """Return the wave spectra (m, k) [m²/(rad/s)], averaged over each step of a QTF's grid."""
    inside = ((np.arange(_PARTS) + 0.5) / _PARTS - 0.5) * drift.step
    waves = directional_spectrum(seas, (drift.grid[:, None] + inside).ravel(), headings)
    return waves.reshape(len(waves), -1, _PARTS).mean(axis=-1)


def with_drift_of(spectra: Excitation, drift: QTF, waves: np.ndarray) -> Excitation:
    """Return spectra of one load case or of many with the second-order forces of their waves.

    A sea that is narrower than a step of the grid stands for a regular wave, which has no groups:
    its drift is constant.

    Parameters
    ----------
    waves : (..., m, k) array
        Wave spectra at the headings of `spectra` and on `drift.grid` [m²/(rad/s)].

    Returns
    -------
    Excitation
        With `mean_force` and, unless only the mean force is wanted, `added_force`.
    """
    if not np.any(waves):
        return spectra
    mean = np.zeros((*waves.shape[:-2], 6))
    for k, heading in enumerate(spectra.heading):
        kernel = drift.kernel(heading)
        mean[..., kernel.dofs] += 2 * drift.step * waves[..., k, :] @ kernel.mean
    force = _force_spectra(drift, spectra.heading, waves, spectra.omega)
    if drift.sums:
        before = spectra.added_force
        both = force if force is None or before is None else force + before
        return replace(spectra, added_force=before if both is None else both)
    if np.all(np.count_nonzero(waves.sum(axis=-2), axis=-1) <= 2):
        force = None
    spectra = replace(spectra, mean_force=mean, added_force=force)
    if force is None:
        return spectra
    common = {field.name: getattr(spectra, field.name) for field in fields(Excitation)}
    return DriftingSea(**common, drift=drift, waves=waves)


def _force_spectra(
    drift: QTF, headings: np.ndarray, waves: np.ndarray, omega: np.ndarray
) -> np.ndarray | None:
    """Return the cross spectra (..., n, 6, 6) of the forces at frequencies omega (n,)."""
    at_pairs, j = drift.frequencies, len(drift.frequencies)
    if j < 2:
        return None
    at = np.clip(np.searchsorted(at_pairs, omega) - 1, 0, j - 2)
    weight = ((omega - at_pairs[at]) / drift.step)[:, None, None]
    inside = (omega >= max(drift.band[0], at_pairs[0])) & (
        omega <= min(drift.band[1], at_pairs[-1])
    )
    out = np.zeros((*waves.shape[:-2], len(omega), 6, 6), dtype=complex)
    variance = waves.sum(axis=-1, keepdims=True)
    waves = waves * (variance > _MINIMUM_ENERGY * variance.sum(axis=-2, keepdims=True))
    for heading, pairs in _pairs(headings, waves).items():
        kernel = drift.kernel(heading)
        d = len(kernel.dofs)
        if not d:
            continue
        energy = np.asarray(
            sum(drift.pairs(waves[..., a, :]) * waves[..., None, b, :] for a, b in pairs)
        )
        products = kernel.products.reshape(j, -1, d * d).view(float)
        summed = np.moveaxis(energy, -2, 0).reshape(j, -1, waves.shape[-1]) @ products
        summed = np.ascontiguousarray(summed.swapaxes(0, 1)).view(complex)
        summed *= (4 if drift.sums else 8) * drift.step
        summed = summed.reshape(*waves.shape[:-2], j, d, d)
        between = (1 - weight) * summed[..., at, :, :] + weight * summed[..., at + 1, :, :]
        rows = kernel.dofs
        out[..., rows[:, None], rows] += between * inside[:, None, None]
    return out


def _pairs(headings: np.ndarray, waves: np.ndarray) -> dict[float, list[tuple[int, int]]]:
    """Return the pairs of wave directions by the direction between them."""
    kept = np.flatnonzero(waves.any(axis=-1).reshape(-1, len(headings)).any(axis=0))
    out = defaultdict(list)
    for a in kept:
        for b in kept:
            between = headings[b] + np.angle(np.exp(1j * (headings[a] - headings[b]))) / 2
            out[round(float(np.angle(np.exp(1j * between))), 6)].append((int(a), int(b)))
    return out


def force_in_record(drift: QTF, heading: float, elevation: np.ndarray, step: float) -> np.ndarray:
    """Return the second-order force of a wave record with its mean, as HydroDyn has it.

    The sum over all pairs of waves is one over pairs of signals, each of which holds the waves
    around one frequency of the grid.

    Parameters
    ----------
    heading : float
        [rad]
    elevation : (t,) array
        Of a periodic record [m].
    step : float
        [s]

    Returns
    -------
    (t, 6) array
        [N, N m]
    """
    count = len(elevation)
    omega = fourier.harmonics(count, step)
    waves = fourier.amplitudes(elevation)
    waves[(omega < drift.omega[0]) | (omega > drift.omega[-1])] = 0.0
    weight = np.maximum(1 - np.abs(omega - drift.grid[:, None]) / drift.step, 0.0)
    kept = np.flatnonzero(
        (weight * np.abs(waves) ** 2).sum(axis=1) > 1e-9 * np.sum(np.abs(waves) ** 2)
    )
    signals = np.zeros((len(kept), count), dtype=complex)
    signals[:, : len(omega)] = count * weight[kept] * waves
    signals = np.fft.ifft(signals, axis=1)
    transfer = drift.on_grid(heading)[kept[:, None], kept]
    force = np.zeros((count, 6))
    partners = signals if drift.sums else signals.conj()
    for k in drift.kernel(heading).dofs:
        force[:, k] = ((transfer[..., k].T @ signals) * partners).sum(axis=0).real
    outside = (omega > 0) & ((omega < drift.band[0]) | (omega > drift.band[1]))
    return fourier.filtered(force, ~outside[:, None])
