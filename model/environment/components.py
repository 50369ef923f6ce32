"""Sea states that represent a list of wave components."""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from model.environment.sea import SeaState, regular_wave

_DISCRETE = 8  # components that are kept as regular waves; each adds to the frequency grid
_NEGLIGIBLE = 1e-3  # of the variance
_SECTORS = 24  # at most, of the directions
_STEP = 0.03  # of the mean frequency: about the step of the default frequency grid


def seas_of_components(omega: NDArray, amplitude: NDArray, heading: NDArray) -> list[SeaState]:
    """Return simultaneous seas with the variance of components (k,) [rad/s, m, rad].

    A few components become regular waves, and many become one spectrum for each direction. The
    sea with the most energy is first. Phases are not kept.
    """
    variance = amplitude**2 / 2
    if not variance.any():
        return [SeaState(kind="still")]
    order = np.argsort(-variance)
    count = np.searchsorted(np.cumsum(variance[order]), (1 - _NEGLIGIBLE) * variance.sum()) + 1
    if count <= _DISCRETE:
        return [
            regular_wave(2 * amplitude[k], 2 * np.pi / omega[k], heading[k]) for k in order[:count]
        ]
    vectors, sector = variance * np.exp(1j * heading), heading
    if len(np.unique(heading)) > _SECTORS:
        offset = np.angle(vectors * vectors.sum().conj())
        sector = np.round(offset / (np.ptp(offset) or 1.0) * (_SECTORS - 2))
    spacing = np.median(np.diff(np.unique(omega), prepend=0.0))
    step = spacing * np.ceil(_STEP * np.average(omega, weights=variance) / spacing)
    groups = [sector == value for value in np.unique(sector[variance > 0])]
    groups.sort(key=lambda group: -variance[group].sum())
    return [_table(omega[g], variance[g], step, float(np.angle(vectors[g].sum()))) for g in groups]


def _table(omega: NDArray, variance: NDArray, step: float, heading: float) -> SeaState:
    """Share each variance between the two nearest multiples of a step [rad/s]."""
    above, below = np.modf(np.maximum(omega / step, 1.0))
    level = np.zeros(int(below.max()) + 3)
    np.add.at(level, below.astype(int), (1 - above) * variance / step)
    np.add.at(level, below.astype(int) + 1, above * variance / step)
    return SeaState(
        kind="table", omega=step * np.arange(len(level)), spectrum=level, heading=heading
    )
