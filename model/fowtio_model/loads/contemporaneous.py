"""Contemporaneous loads: the expected values of channels at the instant of another's extreme.

For jointly Gaussian channels, E[y | x] = μ_y + cov(x, y) / var(x) · (x − μ_x). The periodic loads
of a rotor are not Gaussian. They enter with the probability of each azimuth at the extreme.

Theory: docs/theory/floater.md#contemporaneous-loads
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np
from scipy.special import erf, softmax

from fowtio_model.conventions import even_angles, unit_vector
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.channels import LinearOutputs, channel_output_matrix, channel_transfer
from fowtio_model.loads.periodic import MIN_AZIMUTHS, Harmonics
from fowtio_model.loads.resultants import components
from fowtio_model.loads.statistics import Statistics
from fowtio_model.system.response import Response

MAXIMUM, MINIMUM = 0, 1
_SIGNS = np.array([[1.0], [-1.0]])
AZIMUTHS = even_angles(MIN_AZIMUTHS)
_DIRECTIONS = 360  # among which that of the extreme of a resultant is found
_TINY = 1e-30  # variance of a channel at rest
_NEGLIGIBLE = 1e-4  # standard deviation over the largest one of the same unit: zero by symmetry


@dataclass(frozen=True, eq=False, kw_only=True)
class Contemporaneous:
    """The values of c channels at the extremes of each, in SI units.

    Attributes
    ----------
    values : (2, channels, channels) array
        Element [side, i, j] is channel j at the `MAXIMUM` or the `MINIMUM` of channel i.
    slope : (channels, channels) array
        Change of channel j per unit of channel i, for extremes of a longer return period.
    """

    names: tuple[str, ...]
    values: np.ndarray
    slope: np.ndarray

    def at(self, name: str, side: int, level: float) -> dict[str, float]:
        """Return all channels when one of them has a level near or beyond its extreme.

        `name` is that channel, and `side` is `MAXIMUM` or `MINIMUM`.
        """
        k = self.names.index(name)
        # Start from the values at the extreme of channel k, and follow their regression on it.
        values = self.values[side, k] + self.slope[k] * (level - self.values[side, k, k])
        by_name = dict(zip(self.names, values.tolist(), strict=True))

        # A resultant has no slope. Off the extreme, it is at least the magnitude of its components.
        for vector in filter(components, self.names):
            x, y = (by_name.get(component, 0.0) for component in components(vector))
            if not np.isclose(level, self.values[side, k, k]):
                by_name[vector] = max(by_name[vector], float(np.hypot(x, y)))
        return by_name

    def envelope_with(self, other: Contemporaneous) -> Contemporaneous:
        """Return the envelope with another table, which has some of these channels.

        Where `other` has the more severe extreme, its contemporaneous values replace these.
        """
        shared = [self.names.index(name) for name in other.names]
        block = np.ix_([MAXIMUM, MINIMUM], shared, shared)
        values = self.values.copy()
        # The extremes are on the diagonal. A maximum exceeds upwards, and a minimum downwards.
        exceeds = _SIGNS * (other.values - values[block]).diagonal(axis1=1, axis2=2) > 0
        values[block] = np.where(exceeds[..., None], other.values, values[block])
        return replace(self, values=values)


def channel_covariance(outputs: LinearOutputs, response: Response) -> np.ndarray:
    """Return the covariance (channels, channels) of channels in the response to one load case."""
    weights = integration_weights(response.excitation.omega)
    transfer = channel_transfer(outputs, response)
    input_std = np.sqrt(response.excitation.stacked(transfer.shape[1]) * weights)
    # The covariance is Σ H S Hᴴ Δω. With inputs and frequencies on one axis, it is one product.
    amplitudes = (transfer * input_std).reshape(len(transfer), -1)
    covariance = amplitudes @ amplitudes.conj().T
    # Slow drift and the remainder of the drag move the floater independently of these inputs.
    output_matrix = channel_output_matrix(outputs, response)
    weighted = weights[:, None, None] * (output_matrix @ response.incoherent)
    frequency_and_dof = [0, 2]  # the axes that are summed
    incoherent = np.tensordot(
        weighted, output_matrix.conj(), axes=(frequency_and_dof, frequency_and_dof)
    )
    return (covariance + incoherent).real


def expected_contemporaneous(
    statistics: Statistics, covariance: np.ndarray, periodic: Harmonics | None = None
) -> Contemporaneous:
    """Return the expected values of all channels at the expected extremes of each.

    Parameters
    ----------
    statistics : Statistics
        One load case, with its channels followed by resultants of them.
    covariance : (channels, channels) or (azimuths, channels, channels) array
        Covariance of the random parts of the channels, which may differ between the `AZIMUTHS`.
    periodic : Harmonics, optional
        The periodic parts of the channels, without the resultants.
    """
    names = statistics.names
    count = covariance.shape[-1]  # of the channels, without the resultants
    covariance = np.broadcast_to(covariance, (len(AZIMUTHS), count, count))
    mean_covariance = covariance.mean(axis=0)
    mean = statistics.mean[:count]
    by_azimuth = np.tile(mean, (len(AZIMUTHS), 1))
    if periodic is not None:
        by_azimuth += periodic.revolution(len(AZIMUTHS)).T
    levels = np.array([statistics.maximum, statistics.minimum])

    # Each extreme is that of a combination x = a · y: one channel, or the projection of a vector.
    combinations = np.eye(len(names), count)
    component_pairs = {
        k: list(map(names.index, components(names[k]))) for k in range(count, len(names))
    }
    for k, pair in component_pairs.items():
        pair_covariance = mean_covariance[np.ix_(pair, pair)]
        combinations[k, pair] = _likeliest_direction(
            mean[pair], pair_covariance, levels[MAXIMUM, k]
        )
    cross = combinations @ covariance  # (azimuths, extremes, channels)
    variance = (cross * combinations).sum(axis=-1)
    # A load that symmetry keeps at rest tells nothing about the others, although its rounding
    # errors are correlated with them.
    floor = _negligible_variance(statistics)
    cross = cross * (variance > floor)[..., None]
    variance = np.maximum(variance, floor)

    random_part = levels[:, None] - by_azimuth @ combinations.T
    values = np.zeros((2, len(names), len(names)))  # (maximum and minimum, extremes, channels)
    values[..., :count] = _conditional_means(by_azimuth, cross, variance, random_part)

    # A resultant also grows with the scatter of its components that the extreme does not explain.
    slope = cross.mean(axis=0) / variance.mean(axis=0)[:, None]
    for k, pair in component_pairs.items():
        explained = slope[:, pair, None] * cross.mean(axis=0)[:, None, pair]
        scatter = mean_covariance[np.ix_(pair, pair)] - explained
        values[..., k] = _expected_magnitude(values[..., pair], scatter)
    slope = np.pad(slope, [(0, 0), (0, len(component_pairs))])
    return Contemporaneous(names=names, values=_within(values, levels), slope=slope)


def _negligible_variance(statistics: Statistics) -> np.ndarray:
    """Return the variance (channels,) up to which each channel counts as being at rest."""
    same_unit = np.equal.outer(statistics.units, statistics.units)
    largest_std = (statistics.std * same_unit).max(axis=-1)
    return np.maximum((_NEGLIGIBLE * largest_std) ** 2, _TINY)


def _conditional_means(
    mean: np.ndarray, cross: np.ndarray, variance: np.ndarray, deviation: np.ndarray
) -> np.ndarray:
    """Return the expected channels y (2, extremes, channels) while loads x are at their extremes.

    At each azimuth of the rotor, E[y | x] = μ_y + cov(x, y) / var(x) (x - μ_x). The azimuths are
    weighted by the probability that the extreme occurs there.

    Parameters
    ----------
    mean : (azimuths, channels) array
        The means μ_y.
    cross, variance : (azimuths, extremes, channels) and (azimuths, extremes) array
        The covariances cov(x, y) and the variances var(x).
    deviation : (2, azimuths, extremes) array
        The deviations x - μ_x at the maxima and at the minima.
    """
    # By Rice's formula, a level of z standard deviations is crossed in proportion to exp(-z²/2).
    probability = softmax(-(deviation**2) / (2 * variance), axis=1)
    conditional = mean[:, None] + cross * (deviation / variance)[..., None]
    return (probability[..., None] * conditional).sum(axis=1)


def _expected_magnitude(mean: np.ndarray, covariance: np.ndarray) -> np.ndarray:
    """Return E|v| of Gaussian vectors in a plane, with means (..., 2) and covariances (..., 2, 2).

    |v| is π/2 times the average of |n · v| over all directions n. Each n · v is Gaussian, so the
    mean of its magnitude is that of a folded normal distribution.
    """
    directions = unit_vector(even_angles(_DIRECTIONS))
    along = mean @ directions.T
    std = np.sqrt(np.maximum((directions @ covariance * directions).sum(axis=-1), _TINY))
    ratio = along / (np.sqrt(2) * std)
    folded = std * np.sqrt(2 / np.pi) * np.exp(-(ratio**2)) + along * erf(ratio)
    return np.pi / 2 * folded.mean(axis=-1)


def _likeliest_direction(mean: np.ndarray, covariance: np.ndarray, magnitude: float) -> np.ndarray:
    """Return the direction (2,) in which a Gaussian vector needs the fewest σ for a magnitude."""
    directions = unit_vector(even_angles(_DIRECTIONS))
    variance = np.maximum((directions @ covariance * directions).sum(axis=1), _TINY)
    return directions[np.argmin((magnitude - directions @ mean) / np.sqrt(variance))]


def at_extremes(records: Sequence[Mapping[str, np.ndarray]], names: Sequence[str]) -> np.ndarray:
    """Return the values of all named channels and resultants at the extremes of each.

    A record holds the time series of the channels. Element [record, side, i, j] of the result is
    channel j at the maximum (side 0) or the minimum (side 1) of channel i.
    """
    samples = []
    for record in records:
        series = np.transpose([_series(record, name) for name in names])
        samples.append([series[series.argmax(axis=0)], series[series.argmin(axis=0)]])
    return np.array(samples)


def sampled_contemporaneous(
    samples: np.ndarray, names: Sequence[str], most_severe: int
) -> Contemporaneous:
    """Return the contemporaneous loads of several records, whose `samples` are from `at_extremes`.

    Each extreme is the mean over a number `most_severe` of the worst records. The other channels
    are those of the record whose extreme is nearest to that mean. An average over a few records
    would mix different phases of a transient.

    `samples[record, side, i, j]` is channel j at the maximum (side 0) or minimum (1) of channel i.
    """
    extremes = samples.diagonal(axis1=-2, axis2=-1)  # (records, maximum and minimum, channels)
    levels = _SIGNS * np.sort(_SIGNS * extremes, axis=0)[-most_severe:].mean(axis=0)
    nearest = np.abs(extremes - levels).argmin(axis=0, keepdims=True)
    values = np.take_along_axis(samples, nearest[..., None], axis=0)[0]
    return Contemporaneous(
        names=tuple(names), values=_within(values, levels), slope=np.eye(len(names))
    )


def _within(values: np.ndarray, levels: np.ndarray) -> np.ndarray:
    """Clip `Contemporaneous.values` to the extremes (2, channels); put these on the diagonal."""
    values = np.clip(values, levels[MINIMUM], levels[MAXIMUM])
    diagonal = np.arange(levels.shape[1])
    values[:, diagonal, diagonal] = levels
    return values


def _series(record: Mapping[str, np.ndarray], name: str) -> np.ndarray:
    if not components(name):
        return record[name]
    x, y = (record.get(component, 0.0) for component in components(name))
    return np.hypot(x, y)
