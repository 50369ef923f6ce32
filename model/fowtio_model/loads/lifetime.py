"""Spectral moments of the loads of many load cases, and fatigue over a life of them.

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.dynamics.motion import as_real
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.channels import DynamicChannels, LinearOutputs, about_mean, channel_transfer
from fowtio_model.loads.fatigue import (
    ORDERS,
    SECONDS_PER_YEAR,
    damage_equivalent_load,
    damage_rate,
    range_distribution,
)
from fowtio_model.loads.sn_curves import SNCurve
from fowtio_model.system.response import Response

_CHUNK = 8  # load cases whose channels are computed together, in the processor's cache


def channel_moments(outputs: LinearOutputs, response: Response) -> np.ndarray:
    """Return the spectral moments m0, m1, m2 and m4 (..., channels, 4) of channels in Hz.

    Parameters
    ----------
    outputs : LinearOutputs
        The channels.
    response : Response
        The response in one load case, or in many with a leading axis.
    """
    spectra = response.excitation.stacked(response.motion.shape[-2])
    if response.motion.ndim == 3 or outputs.mean.ndim > 1:  # one load case, or designs
        return _moments(outputs, response, spectra)
    # Many load cases are computed a few at a time, which fit the processor's cache.
    parts = []
    for k in range(0, len(response.motion), _CHUNK):
        part = slice(k, k + _CHUNK)
        parts.append(_moments(outputs, response.take(part), spectra[part]))
    return np.concatenate(parts)


def _moments(outputs: LinearOutputs, response: Response, spectra: np.ndarray) -> np.ndarray:
    """Return mₖ = Σ ∫ fᵏ |H|² S dω (..., channels, 4), plus the part of the incoherent motion.

    The sum is over the inputs, which have the PSDs S (..., inputs, frequencies).
    """
    transfer = channel_transfer(outputs, response)
    # With inputs and frequencies on one axis, a single product sums over both.
    squared_gain = (transfer.real**2 + transfer.imag**2).reshape(*transfer.shape[:-2], -1)
    weighted = spectra[..., None, :, :] * _moment_weights(response.excitation.omega)[:, None]
    moments = squared_gain @ weighted.reshape(*weighted.shape[:-2], -1).mT
    if response.has_incoherent_part:
        moments += _incoherent_moments(outputs, response).mT
    return moments


def grouped_moments(outputs: LinearOutputs, response: Response, size: int) -> np.ndarray:
    """Return the cross moments (groups, size, size, 4) among each `size` consecutive channels.

    They give the moments of any combination of these, in one load case. All of the channels must
    be `DynamicChannels`, as section loads are.
    """
    dynamic = DynamicChannels(outputs, response)
    transfer = channel_transfer(outputs, response, dynamic)
    inputs, frequencies = transfer.shape[1:]
    amplitudes = transfer * np.sqrt(response.excitation.stacked(inputs))
    by_frequency = np.moveaxis(amplitudes, -1, 0).copy()
    parts = as_real(by_frequency).reshape(frequencies, -1, size, 2 * inputs)
    spectra = parts @ parts.mT
    if response.has_incoherent_part:
        spectra += dynamic.incoherent_cross(size)
    return np.tensordot(spectra, _moment_weights(response.excitation.omega), (0, 1))


def _moment_weights(omega: np.ndarray) -> np.ndarray:
    """Return the weights (4, frequencies) of frequencies in the moments m0, m1, m2 and m4 in Hz."""
    return integration_weights(omega) * (omega / (2 * np.pi)) ** np.array(ORDERS)[:, None]


def _incoherent_moments(outputs: LinearOutputs, response: Response) -> np.ndarray:
    """Return the spectral moments m0, m1, m2 and m4 (..., 4, channels) due to incoherent motion.

    That is the part of the motion x that waves and wind do not cause linearly. Only its cross
    spectra S are known. Most channels are R₀ x + R₁ x' + R₂ x'' with constant real matrices, so
    their moments follow from those of the motion, Mₚ = ∫ ωᵖ S dω, without forming their spectra:

        mₙ = Σⱼ Σₖ Rⱼ Re{iʲ⁻ᵏ Mₙ₊ⱼ₊ₖ} Rₖᵀ / (2π)ⁿ

    The `DynamicChannels` have coefficients that vary with frequency. Their spectra are integrated.
    """
    omega = response.excitation.omega
    dynamic = DynamicChannels(outputs, response)
    if dynamic.all:
        return _moment_weights(omega) @ dynamic.incoherent()

    highest_order = ORDERS[-1] + 4  # n + j + k, where j and k are at most 2
    motion_moments = _cross_spectral_moments(response.incoherent, omega, highest_order)

    # `output_matrix` is [R₀ R₁ R₂] (..., 1, channels, size), without any Rⱼ that is entirely zero.
    # `derivatives` lists the j that remain.
    outputs = about_mean(outputs, response)
    coefficients = (outputs.position, outputs.velocity, outputs.acceleration)
    derivatives = np.array([j for j, matrix in enumerate(coefficients) if np.any(matrix)] or [0])
    matrices = [np.broadcast_to(coefficients[j], outputs.position.shape) for j in derivatives]
    output_matrix = np.concatenate(matrices, axis=-1)[..., None, :, :]

    # The double sum is a quadratic form in the row of each channel c.
    blocks = _derivative_moments(motion_moments, derivatives)
    moments = np.einsum("...ci,...ci->...c", output_matrix @ blocks, output_matrix)
    moments /= (2 * np.pi) ** np.array(ORDERS)[:, None]  # from rad/s to Hz
    if dynamic.index:
        moments[..., dynamic.index] = _moment_weights(omega) @ dynamic.incoherent()
    return moments


def _cross_spectral_moments(spectra: np.ndarray, omega: np.ndarray, highest: int) -> np.ndarray:
    """Return the moments Mₚ = ∫ ωᵖ S dω (..., orders, dofs, dofs) for p = 0 to `highest`.

    The complex cross spectra S (..., frequencies, dofs, dofs) are viewed as pairs of real numbers,
    so that the integration is one real matrix product in their own precision.
    """
    weights = integration_weights(omega) * omega ** np.arange(highest + 1)[:, None]
    flat = spectra.reshape(*spectra.shape[:-2], -1)
    real_pairs = weights.astype(flat.real.dtype) @ as_real(flat)
    moments = real_pairs.view(flat.dtype).astype(complex)
    return moments.reshape(*flat.shape[:-2], len(weights), *spectra.shape[-2:])


def _derivative_moments(motion_moments: np.ndarray, derivatives: np.ndarray) -> np.ndarray:
    """Return the spectral moments (..., ORDERS, size, size) of stacked derivatives of a motion x.

    For example, the `derivatives` [0, 2] stand for the vector [x, x'']. In its moment of order n,
    the derivatives j and k have the block Re{iʲ⁻ᵏ Mₙ₊ⱼ₊ₖ}, where Mₚ (..., orders p, dofs, dofs) are
    the `motion_moments` of x.
    """
    n = np.array(ORDERS)[:, None, None]
    j, k = derivatives[:, None], derivatives
    phase = 1j ** (j - k)
    blocks = (motion_moments[..., n + j + k, :, :] * phase[..., None, None]).real
    blocks = blocks.swapaxes(-3, -2)  # (..., n, j, dofs, k, dofs)
    size = len(derivatives) * motion_moments.shape[-1]
    return blocks.reshape(*blocks.shape[:-4], size, size)


def combined(
    outputs: LinearOutputs, names: Sequence[str], row: ArrayLike, name: str = "combination"
) -> LinearOutputs:
    """Return one channel that is a linear combination of others, such as a stress or a projection.

    `row` has a factor for each of the channels `names`, and `name` is that of the result. Mooring
    tensions cannot be combined, because a response adds their nonlinear and dynamic terms by name.
    """
    selected = outputs.select(names)
    row = np.asarray(row, dtype=float)[None]
    return replace(
        selected,
        names=(name,),
        units=selected.units[:1],
        position=row @ selected.position,
        velocity=row @ selected.velocity,
        acceleration=row @ selected.acceleration,
        wind=row @ selected.wind,
        turbine_weights=row @ selected.turbine_weights,
        mean=selected.mean @ row[0, :, None],
        wave_point=np.full((*outputs.wave_point.shape[:-2], 1, 2), np.nan),
        curvature=np.einsum("kc,...cij->...kij", row, selected.curvature),
    )


@dataclass(frozen=True, eq=False, kw_only=True)
class Damage:
    """Fatigue of p points over a life of s load cases.

    Attributes
    ----------
    by_case : (cases, points) array
        Damage in each load case's fraction of the life.
    total : (points,) array
    moments : (cases, points, 4) array
        Spectral moments of the stress, in Hz.
    equivalent_range : (points,) array
        DEL of the stress [Pa] at `cycles` cycles in the life.
    power, cycles : float
        Slope and number of cycles of the DEL.
    """

    years: float
    by_case: np.ndarray
    total: np.ndarray
    moments: np.ndarray
    equivalent_range: np.ndarray
    power: float
    cycles: float

    @property
    def life(self) -> np.ndarray:
        """Years (points,) until the damage is one; infinite without damage."""
        with np.errstate(divide="ignore"):
            return self.years / self.total

    def scaled(self, factor: float) -> Damage:
        """Return the damage times a factor, with the DEL that causes it."""
        return replace(
            self,
            by_case=factor * self.by_case,
            total=factor * self.total,
            equivalent_range=factor ** (1 / self.power) * self.equivalent_range,
        )


def lifetime_damage(
    moments: np.ndarray,
    probability: np.ndarray,
    curve: SNCurve,
    *,
    factor: float = 1.0,
    years: float = 25.0,
    method: str = "dirlik",
    cycles: float = 1e7,
    nonlinearity: ArrayLike = 1.0,
    range_factor: ArrayLike = 1.0,
) -> Damage:
    """Return Miner's sum and the DEL of some points over a life that consists of load cases.

    Source: Miner (1945).

    Parameters
    ----------
    moments : (cases, points, 4) array
        Moments m0, m1, m2 and m4 of the stress in Hz.
    probability : (cases,) array
        Fraction of time of each load case.
    curve : SNCurve
        The S-N curve of all points.
    factor : float
        Factor on the stress: concentration times thickness effect.
    years : float
        Length of the life.
    method : str
        Spectral method for the stress ranges, one of `RANGE_METHODS`.
    cycles : float
        Number of cycles of the DEL, whose exponent is the first slope of the curve.
    nonlinearity : float or (cases, points) array
        Power of Gaussian amplitudes with which the stress grows; see `range_distribution`.
    range_factor : float or (cases, points) array
        Rainflow correction of all ranges; see `fowtio_model.loads.synthesis.range_factor`.
    """
    ranges = range_distribution(moments, method, nonlinearity)
    ranges = replace(ranges, scale=ranges.scale * np.asarray(range_factor)[..., None])
    seconds = np.asarray(probability, dtype=float)[:, None] * years * SECONDS_PER_YEAR
    by_case = seconds * damage_rate(ranges, curve, factor)
    power = curve.slope
    # Σ n S^m over the life
    range_power_sum = (seconds * damage_equivalent_load(ranges, power) ** power).sum(axis=0)
    return Damage(
        years=years,
        by_case=by_case,
        total=by_case.sum(axis=0),
        moments=np.asarray(moments),
        equivalent_range=(range_power_sum / cycles) ** (1 / power),
        power=power,
        cycles=cycles,
    )
