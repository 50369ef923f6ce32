"""Spectral moments of the loads of many load cases, and fatigue over a life of them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike

from model.dynamics.motion import as_real
from model.frequencies import integration_weights
from model.loads.channels import DynamicChannels, LinearOutputs, about_mean, channel_transfer
from model.loads.fatigue import (
    ORDERS,
    SECONDS_PER_YEAR,
    damage_equivalent_load,
    damage_rate,
    range_distribution,
)
from model.loads.sn_curves import SNCurve
from model.system.response import Response

_CHUNK = 8  # whose channels are computed together, in the processor's memory


def channel_moments(outputs: LinearOutputs, response: Response) -> np.ndarray:
    """Return the spectral moments m0, m1, m2 and m4 (..., c, 4) of channels in Hz.

    Parameters
    ----------
    response : Response
        Of one load case, or of many with a leading axis.
    """
    spectra, parts = response.excitation.stacked(response.motion.shape[-2]), []
    if response.motion.ndim == 3 or outputs.mean.ndim > 1:  # one load case, or designs
        return _moments(outputs, response, spectra)
    for k in range(0, len(response.motion), _CHUNK):
        part = slice(k, k + _CHUNK)
        parts.append(_moments(outputs, response.take(part), spectra[part]))
    return np.concatenate(parts)


def _moments(outputs: LinearOutputs, response: Response, spectra: np.ndarray) -> np.ndarray:
    """Return the moments (..., c, 4) of channels for the spectra (..., r, n) of all inputs."""
    transfer, omega = channel_transfer(outputs, response), response.excitation.omega
    power = (transfer.real**2 + transfer.imag**2).reshape(*transfer.shape[:-2], -1)
    energy = spectra[..., None, :, :] * _orders(omega)[:, None]
    out = power @ energy.reshape(*energy.shape[:-2], -1).mT
    if np.any(response.incoherent):
        out += _incoherent_moments(outputs, response).mT
    return out


def _orders(omega: np.ndarray) -> np.ndarray:
    """Return the weights (4, n) of frequencies in the moments m0, m1, m2 and m4 in Hz."""
    return integration_weights(omega) * (omega / (2 * np.pi)) ** np.array(ORDERS)[:, None]


def _incoherent_moments(outputs: LinearOutputs, response: Response) -> np.ndarray:
    """Return the moments (..., 4, c) due to motions that no input causes linearly.

    Channels are real combinations of motions and their derivatives, so their moments follow from
    the moments of the motions up to the order 4 + 4. Only tensions of dynamic mooring lines are
    not.
    """
    omega, spectra = response.excitation.omega, response.incoherent
    dynamic = DynamicChannels(outputs, response)
    if dynamic.all:
        return _orders(omega) @ dynamic.incoherent()
    outputs = about_mean(outputs, response)
    powers = integration_weights(omega) * omega ** np.arange(ORDERS[-1] + 5)[:, None]
    flat = spectra.reshape(*spectra.shape[:-2], -1)
    of_motion = (powers.astype(flat.real.dtype) @ as_real(flat)).view(flat.dtype).astype(complex)
    of_motion = of_motion.reshape(*flat.shape[:-2], len(powers), *spectra.shape[-2:])
    given = (outputs.position, outputs.velocity, outputs.acceleration)
    kinds = np.array([k for k, rows in enumerate(given) if np.any(rows)] or [0])  # of derivative
    rows = np.concatenate([np.broadcast_to(given[k], given[0].shape) for k in kinds], axis=-1)
    order = np.array(ORDERS)[:, None, None] + kinds[:, None] + kinds
    turn = 1j ** (kinds[:, None] - kinds)
    of_rates = (of_motion[..., order, :, :] * turn[..., None, None]).real.swapaxes(-3, -2)
    of_rates = of_rates.reshape(*of_rates.shape[:-4], *[rows.shape[-1]] * 2)
    rows = rows[..., None, :, :]
    out = np.einsum("...ci,...ci->...c", rows @ of_rates, rows)
    out /= (2 * np.pi) ** np.array(ORDERS)[:, None]
    if dynamic.index:
        out[..., dynamic.index] = _orders(omega) @ dynamic.incoherent()
    return out


def combined(
    outputs: LinearOutputs, names: Sequence[str], row: ArrayLike, name: str = "combination"
) -> LinearOutputs:
    """Return a linear combination `row` (c,) of load channels (not tensions) as a channel."""
    selected, row = outputs.select(names), np.asarray(row, dtype=float)[None]
    return replace(
        selected,
        names=(name,),
        units=selected.units[:1],
        position=row @ selected.position,
        velocity=row @ selected.velocity,
        acceleration=row @ selected.acceleration,
        wind=row @ selected.wind,
        turbine_rows=row @ selected.turbine_rows,
        mean=selected.mean @ row[0, :, None],
        wave_point=np.full((*outputs.wave_point.shape[:-2], 1, 2), np.nan),
        curvature=np.einsum("kc,...cij->...kij", row, selected.curvature),
    )


@dataclass(frozen=True, eq=False, kw_only=True)
class Damage:
    """Fatigue of p points over a life of s load cases.

    Attributes
    ----------
    by_case : (s, p) array
        Damage in each load case's fraction of the life.
    total : (p,) array
    moments : (s, p, 4) array
        Of the stress, in Hz.
    equivalent : (p,) array
        DEL of the stress [Pa] at `cycles` cycles in the life.
    power, cycles : float
        Slope and number of cycles of the DEL.
    """

    years: float
    by_case: np.ndarray
    total: np.ndarray
    moments: np.ndarray
    equivalent: np.ndarray
    power: float
    cycles: float

    @property
    def life(self) -> np.ndarray:
        """Years (p,) until the damage is one; infinite without damage."""
        with np.errstate(divide="ignore"):
            return self.years / self.total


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
    """Return the fatigue of p points over a life of s load cases.

    Parameters
    ----------
    moments : (s, p, 4) array
        Moments m0, m1, m2 and m4 of the stress in Hz.
    probability : (s,) array
        Fraction of time of each load case.
    factor : float
        On the stress: concentration times thickness effect.
    method : str
        See `range_distribution`.
    cycles : float
        Of the DEL, whose exponent is the first slope of the curve.
    nonlinearity : float or (s, p) array
        As in `range_distribution`.
    range_factor : float or (s, p) array
        On all ranges of the distribution; see `model.loads.synthesis.range_factor`.
    """
    ranges = range_distribution(moments, method, nonlinearity)
    ranges = replace(ranges, scale=ranges.scale * np.asarray(range_factor)[..., None])
    seconds = np.asarray(probability, dtype=float)[:, None] * years * SECONDS_PER_YEAR
    by_case = seconds * damage_rate(ranges, curve, factor)
    power = curve.slope
    sums = (seconds * damage_equivalent_load(ranges, power) ** power).sum(axis=0)
    return Damage(
        years=years,
        by_case=by_case,
        total=by_case.sum(axis=0),
        moments=np.asarray(moments),
        equivalent=(sums / cycles) ** (1 / power),
        power=power,
        cycles=cycles,
    )
