"""Statistics of horizontal vectors that do not depend on the choice of the x axis.

The projection x cos θ + y sin θ of a vector is a linear channel. Its mean, spectral moments, and
third and fourth cumulants are homogeneous polynomials of degree 1 to 4 in cos θ and sin θ, so five
directions determine them in all directions.

The extreme of a vector is the expected maximum of the projection in the worst direction. It is a
lower bound of the expected maximum of the magnitude, and close to it when the mean or one direction
of the response dominates.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from model.loads.channels import LinearOutputs, channel_mean, join_outputs
from model.loads.extremes import upcrossing_rate
from model.loads.fatigue import equivalent_range, moments_around, range_distribution
from model.loads.lifetime import channel_moments, combined
from model.loads.non_gaussian import channel_shape
from model.loads.statistics import expected_deviations
from model.system.response import Response

OFFSET, HEEL, NACELLE_ACCELERATION = "PtfmOffset", "PtfmHeel", "NcIMUTAxys"
BASE_SHEAR, BASE_MOMENT = "TwrBsFxyt", "TwrBsMxyt"
COMPONENTS = {
    OFFSET: ("PtfmSurge", "PtfmSway"),
    HEEL: ("PtfmRoll", "PtfmPitch"),
    NACELLE_ACCELERATION: ("NcIMUTAxs", "NcIMUTAys"),
    BASE_SHEAR: ("TwrBsFxt", "TwrBsFyt"),
    BASE_MOMENT: ("TwrBsMxt", "TwrBsMyt"),
}
_SAMPLED = (0, 90, 45, 120, 150)  # deg; the first two are the components
_SEARCHED = range(0, 180, 2)  # deg; misses a maximum by at most 1 - cos 1° = 0.015 %


@dataclass(frozen=True, eq=False, kw_only=True)
class Resultants:
    """Statistics of v horizontal vectors in SI units; leading axes are load cases.

    Attributes
    ----------
    names, units : tuple of str
        The names are keys of `COMPONENTS`.
    mean : (..., v) array
        Magnitude of the mean vector.
    moments : (..., v, 4) array
        Spectral moments m0, m1, m2 and m4 in Hz, in the direction of the largest variance.
    maximum : (..., v) array
        Expected maximum in the worst direction, mean included.
    cross_moments : (..., v, 4, 2, 2) array
        Real cross-spectral moments of the two components.
    """

    names: tuple[str, ...]
    units: tuple[str, ...]
    mean: np.ndarray
    moments: np.ndarray
    maximum: np.ndarray
    cross_moments: np.ndarray

    @property
    def std(self) -> np.ndarray:
        """Largest standard deviations (..., v) of all directions."""
        return np.sqrt(self.moments[..., 0])


def resultant_units(outputs: LinearOutputs) -> dict[str, str]:
    """Return the units, by name, of the vectors that have a component among the channels."""
    units = dict(zip(outputs.names, outputs.units, strict=True))
    return {name: units[c] for name, pair in COMPONENTS.items() for c in pair if c in units}


def with_projections(outputs: LinearOutputs) -> LinearOutputs:
    """Append the channels that `resultant_statistics` needs; a missing component is zero."""
    parts = [outputs]
    for vector in resultant_units(outputs):
        present = [c for c in COMPONENTS[vector] if c in outputs.names]
        rows = _monomials(_SAMPLED, 1)[:, np.isin(COMPONENTS[vector], present)]
        parts += [
            combined(outputs, present, row, name)
            for name, row in zip(_sampled_names(vector), rows, strict=True)
            if name not in present
        ]
    return join_outputs(parts)


def resultant_statistics(
    outputs: LinearOutputs,
    mean: np.ndarray,
    moments: np.ndarray,
    shape: tuple[np.ndarray, np.ndarray],
    duration: float,
) -> Resultants:
    """Return the statistics of the horizontal vectors from those of their projections.

    Parameters
    ----------
    outputs : LinearOutputs
        The c channels of `with_projections`.
    mean : (..., c) array
    moments : (..., c, 4) array
        Spectral moments m0, m1, m2 and m4 in Hz.
    shape : pair of (..., c) arrays
        Skewness and excess kurtosis.
    duration : float
        Reference period of the maxima [s].
    """
    units = resultant_units(outputs)
    indices = [outputs.names.index(n) for vector in units for n in _sampled_names(vector)]
    sampled = np.array(indices, dtype=int).reshape(len(units), len(_SAMPLED))
    xx, yy, diagonal = (moments[..., sampled[:, k], :] for k in range(3))
    xy = diagonal - (xx + yy) / 2
    cross = np.stack([xx, xy, xy, yy], axis=-1).reshape(*xx.shape, 2, 2)
    around = _directional_moments(cross)
    std, rate = np.sqrt(around[..., 0]), upcrossing_rate(around[..., 0], around[..., 2])
    shape_around = [
        _interpolate(values[..., sampled] * moments[..., sampled, 0] ** (order / 2), order)
        / np.where(std > 0, std, np.inf) ** order
        for order, values in zip((3, 4), shape, strict=True)
    ]
    above, below = expected_deviations(std, rate, duration, shape=shape_around)
    mean_around = _interpolate(mean[..., sampled], 1)
    principal = std.argmax(axis=-1)[..., None, None]
    return Resultants(
        names=tuple(units),
        units=tuple(units.values()),
        mean=np.linalg.norm(mean[..., sampled[:, :2]], axis=-1),
        moments=np.take_along_axis(around, principal, axis=-2)[..., 0, :],
        maximum=np.maximum(mean_around + above, below - mean_around).max(axis=-1),
        cross_moments=cross,
    )


def response_resultants(outputs: LinearOutputs, response: Response, duration: float) -> Resultants:
    """Return the statistics of a response's horizontal vectors, with maxima in a duration [s]."""
    outputs = with_projections(outputs)
    moments = np.maximum(channel_moments(outputs, response), 0.0)
    shape = channel_shape(outputs, response, moments[..., 0])
    return resultant_statistics(outputs, channel_mean(outputs, response), moments, shape, duration)


def directional_ranges(cross_moments: np.ndarray, exponent: float) -> np.ndarray:
    """Return the damage-equivalent loads (..., p) at 1 Hz of a vector in p directions.

    The cross-spectral moments (..., 4, 2, 2) are those of `Resultants`.
    """
    return equivalent_range(range_distribution(_directional_moments(cross_moments)), exponent)


def _directional_moments(cross_moments: np.ndarray) -> np.ndarray:
    """Return the spectral moments (..., p, 4) in the searched directions.

    Across a unidirectional response they are rounding errors of single precision, which describe no
    spectrum. They are set to zero.
    """
    moments = moments_around(_monomials(_SEARCHED, 1), cross_moments)
    floor = 1e-5 * moments.max(axis=-2, keepdims=True)
    resolved = (moments > floor).any(axis=-1) & (moments > 0).all(axis=-1)
    return np.where(resolved[..., None], moments, 0.0)


def _sampled_names(vector: str) -> list[str]:
    return [*COMPONENTS[vector], *(f"{vector} at {angle} deg" for angle in _SAMPLED[2:])]


def _monomials(degrees: Sequence[int], order: int) -> np.ndarray:
    """Return cosⁿ⁻ᵏ θ sinᵏ θ (p, n + 1) of the order n at p angles."""
    angle, k = np.radians(degrees)[:, None], np.arange(order + 1)
    return np.cos(angle) ** (order - k) * np.sin(angle) ** k


def _interpolate(cumulants: np.ndarray, order: int) -> np.ndarray:
    """Return cumulants (..., p) in the searched directions from the sampled ones (..., 5)."""
    n = order + 1
    weights = _monomials(_SEARCHED, order) @ np.linalg.inv(_monomials(_SAMPLED[:n], order))
    return cumulants[..., :n] @ weights.T
