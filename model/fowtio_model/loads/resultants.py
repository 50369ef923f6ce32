"""Statistics of horizontal vectors that do not depend on the choice of the x axis.

The projection x cos θ + y sin θ of a vector is a linear channel. Its mean, spectral moments, and
third and fourth cumulants are homogeneous polynomials of degree 1 to 4 in cos θ and sin θ, so five
directions determine them in all directions.

The extreme of a vector is the expected maximum of the projection in the worst direction. It is a
lower bound of the expected maximum of the magnitude, and close to it when the mean or one direction
of the response dominates.

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.catalogue import CHANNELS, Location, definition, located_at
from fowtio_model.conventions import unit_vector
from fowtio_model.hydro.drag.elements import major_angle
from fowtio_model.loads.channels import LinearOutputs, join_outputs
from fowtio_model.loads.fatigue import damage_equivalent_load, moments_around, range_distribution
from fowtio_model.loads.lifetime import combined
from fowtio_model.reuse import shared_results

OFFSET, HEEL, NACELLE_ACCELERATION = "PtfmOffset", "PtfmHeel", "NcIMUTAxys"
BASE_SHEAR, BASE_MOMENT = "TwrBsFxyt", "TwrBsMxyt"
COMPONENTS = {
    name: CHANNELS[name].components
    for name in (OFFSET, HEEL, NACELLE_ACCELERATION, BASE_SHEAR, BASE_MOMENT)
}
TOP_MOMENT = "YawBrMxyp"
COUNTED_DIRECTIONS = 4  # of rainflow counts, over half a turn
_SAMPLED = (0, 90, 45, 120, 150)  # deg; the first two are the components
_SEARCHED = range(0, 180, 2)  # deg; misses a maximum by at most 1 - cos 1° = 0.015 %


def section_moment(height: float) -> str:
    """Return the name of the resultant bending moment at a height [m] of the tower."""
    return f"TwrMxy@{height:g}m"


def components(name: str) -> tuple[str, ...]:
    """Return the channels of a vector's x and y components; none for any other channel."""
    return definition(name).components


def section_moments(channels: Collection[str]) -> list[str]:
    """Return the fore-aft and side-side bending moments of tower sections among the channels."""
    moments = {name for vector in _section_vectors(channels) for name in components(vector)}
    return [name for name in channels if name in moments]


def _section_vectors(channels: Collection[str]) -> list[str]:
    """Return the resultant moments of the tower sections whose fore-aft moment is a channel."""
    heights = (definition(name).place for name in located_at(channels, Location.TOWER_SECTION))
    return [f"TwrMxy@{z}m" for z in dict.fromkeys(heights) if f"TwrMy@{z}m" in channels]


def vectors_among(channels: Sequence[str]) -> list[str]:
    """Return the names of the vectors that have a component among the channels.

    The bending moments of tower sections are vectors too, and with them that of the yaw bearing.
    """
    vectors = [name for name, pair in COMPONENTS.items() if set(channels).intersection(pair)]
    sections = _section_vectors(channels)
    return [*vectors, *sections, TOP_MOMENT] if sections else vectors


def resultant_names(outputs: LinearOutputs) -> list[str]:
    """Return the vectors whose statistics accompany those of the channels."""
    return vectors_among(outputs.names) if outputs.resultants else []


def with_projections(outputs: LinearOutputs) -> LinearOutputs:
    """Append the projections of each vector to the channels; a missing component is zero.

    The vectors are horizontal, such as the offset or the tower-base moment. Their projections
    x cos θ + y sin θ in five directions θ determine their statistics in all directions.
    """
    parts = [outputs]
    for vector in resultant_names(outputs):
        present = [c for c in components(vector) if c in outputs.names]
        directions = _monomials(_SAMPLED, order=1)  # cos θ and sin θ
        weights = directions[:, np.isin(components(vector), present)]
        parts += [
            combined(outputs, present, row, name)
            for name, row in zip(projection_names(vector), weights, strict=True)
            if name not in present  # a projection on x or y is that component itself
        ]
    return join_outputs(parts)


def projection_matrix(outputs: LinearOutputs) -> np.ndarray:
    """Return the matrix that gives the channels of `with_projections` from the given channels.

    Its rows are the identity, then the projections x cos θ + y sin θ of each horizontal vector,
    such as the tower-base moment, that are not yet channels.
    """
    names = np.array(outputs.names)
    rows = list(np.eye(len(names)))
    for vector in resultant_names(outputs):
        selection = np.array(components(vector))[:, None] == names  # of x and y
        directions = _monomials(_SAMPLED, order=1)  # cos θ and sin θ
        projections = zip(projection_names(vector), directions, strict=True)
        rows += [row @ selection for name, row in projections if name not in outputs.names]
    return np.array(rows)


def projection_cross_moments(moments: np.ndarray) -> np.ndarray:
    """Return a vector's cross-spectral moments (..., 4, 2, 2) from its projections' (..., 5, 4)."""
    xx, yy, diagonal = (moments[..., k, :] for k in range(3))
    xy = diagonal - (xx + yy) / 2
    return np.stack([xx, xy, xy, yy], axis=-1).reshape(*xx.shape, 2, 2)


def directional_dels(
    cross_moments: np.ndarray, exponent: float, factors: np.ndarray, nonlinearity: ArrayLike = 1.0
) -> np.ndarray:
    """Return the DELs (..., directions) at 1 Hz of a vector in the `searched_directions`.

    `cross_moments` (..., 4, 2, 2) are four spectral moments of its x and y components, which give
    Dirlik's DEL for the Wöhler `exponent`. That is corrected by `factors` (..., 4), the ratios of
    the rainflow DEL to Dirlik's in the four `rainflow_directions`.

    Source: Dirlik (1985).
    """
    ranges = range_distribution(directional_moments(cross_moments), nonlinearity=nonlinearity)
    factor = directional_factors(searched_directions(), cross_moments, factors)
    return factor * damage_equivalent_load(ranges, exponent)


def searched_directions() -> np.ndarray:
    """Return the unit vectors (directions, 2) among which the worst direction is found."""
    return _monomials(_SEARCHED, 1)


def rainflow_directions(cross_moments: np.ndarray) -> np.ndarray:
    """Return the unit vectors (..., 4, 2) in which the cycles of a vector are counted.

    They divide half a turn evenly, starting at the principal axis of the first spectral moment m1
    in `cross_moments` (..., 4, 2, 2). That moment weights frequencies about as damage does.
    """
    principal = major_angle(cross_moments[..., 1, :, :])
    angle = principal[..., None] + np.pi * np.arange(COUNTED_DIRECTIONS) / COUNTED_DIRECTIONS
    return unit_vector(angle)


def directional_spectra(directions: np.ndarray, spectra: np.ndarray) -> np.ndarray:
    """Return a vector's PSDs (..., p, n) in directions (..., p, 2) from its projections' PSDs."""
    x, y = np.moveaxis(directions, -1, 0)
    # The first three projections are at 0°, 90° and 45°, and S_xy = S_45 - (S_xx + S_yy) / 2.
    return np.stack([x * (x - y), y * (y - x), 2 * x * y], axis=-1) @ spectra[..., :3, :]


def directional_factors(
    rows: np.ndarray, cross_moments: np.ndarray, factors: np.ndarray
) -> np.ndarray:
    """Return the rainflow DEL over Dirlik's (..., directions) for projections of a load vector.

    These ratios are known as `factors` (..., 4) in the four `rainflow_directions`, and are
    interpolated to the vectors `rows` (directions, 2), of any length. `cross_moments`
    (..., 4, 2, 2) are four spectral moments of the load's x and y components.

    A rainflow direction has the weight m1 / sin² α, with its first spectral moment m1 and its angle
    α to the new direction. A direction with little load therefore has little influence.
    """
    counted = rainflow_directions(cross_moments)
    m1 = np.einsum("...ki,...ij,...kj->...k", counted, cross_moments[..., 1, :, :], counted)
    cosine = rows / np.linalg.norm(rows, axis=-1, keepdims=True) @ counted.mT
    weight = np.maximum(m1, 1e-200)[..., None, :] / np.maximum(1 - cosine**2, 1e-12)
    return (weight * factors[..., None, :]).sum(axis=-1) / weight.sum(axis=-1)


def directional_moments(cross_moments: np.ndarray) -> np.ndarray:
    """Return four spectral moments (..., directions, 4) of a horizontal vector, every 2 degrees.

    `cross_moments` (..., 4, 2, 2) are those of a vector's two components. If the vector oscillates
    along one line, the moments across that line are only rounding errors, and are set to zero.
    """
    moments = moments_around(searched_directions(), cross_moments)
    floor = 1e-5 * moments.max(axis=-2, keepdims=True)
    is_significant = (moments > floor).any(axis=-1)
    is_spectrum = (moments > 0).all(axis=-1)  # a true spectrum has only positive moments
    resolved = is_significant & is_spectrum
    return np.where(resolved[..., None], moments, 0.0)


def projection_names(vector: str) -> list[str]:
    """Return the channel names of a vector's five projections, its components first."""
    return [*components(vector), *(f"{vector} at {angle} deg" for angle in _SAMPLED[2:])]


@shared_results(128)
def _monomials(degrees: tuple[int, ...] | range, order: int) -> np.ndarray:
    """Return cosⁿ⁻ᵏ θ sinᵏ θ (p, n + 1) of the order n at p angles."""
    angle, k = np.radians(degrees)[:, None], np.arange(order + 1)
    return np.cos(angle) ** (order - k) * np.sin(angle) ** k


def directional_cumulants(cumulants: np.ndarray, order: int) -> np.ndarray:
    """Return cumulants (..., p) in the searched directions from the sampled ones (..., 5).

    A cumulant of order n is a polynomial of degree n in cos θ and sin θ, which n + 1 values fix.
    """
    n = order + 1
    weights = _monomials(_SEARCHED, order) @ np.linalg.inv(_monomials(_SAMPLED[:n], order))
    return cumulants[..., :n] @ weights.T
