"""The tubes of a tower, and its loads at any height from those at a few sections.

Under a uniform load per length, the bending moment is a parabola over the height, and its variance
a quartic. The squares of statistics are therefore interpolated by the polynomial through five
sections.

Theory: docs/how-to/design_loads.md#the-tower
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np
from numpy.polynomial.polynomial import polyvander

from fowtio_model.loads.fatigue import TubeSection
from fowtio_model.loads.resultants import components
from fowtio_model.loads.statistics import Statistics
from fowtio_model.turbine.structure.tower import Tower
from fowtio_model.turbine.structure.tube import material_of, tube_dimensions, tube_of

# Of the length. They crowd towards the top, where the moment is small and changes its cause.
_INNER_SECTIONS = (0.4, 0.7, 0.9)
_WIDEST_GAP = 0.125  # of the length, between two evaluated stations
# EN 10025-2, grade S355: the least yield strength [Pa] up to each thickness [m].
_THICKNESS = (0.016, 0.040, 0.063, 0.080, 0.100, 0.150, 0.200)
_S355 = (355e6, 345e6, 335e6, 325e6, 315e6, 295e6, 285e6, 275e6)


def inner_sections(tower: Tower) -> tuple[float, ...]:
    """Return the heights [m] at which the moments are computed, beside the base and the top."""
    heights = tower.base_height + tower.length * np.array(_INNER_SECTIONS)
    return tuple(float(f"{height:.3g}") for height in heights)


def evaluated_stations(tower: Tower) -> np.ndarray:
    """Return the tower's stations as fractions of its length, and further ones in wide gaps."""
    given = np.union1d(np.clip(tower.station, 0.0, 1.0), [0.0, 1.0])
    counts = np.ceil(np.diff(given) / _WIDEST_GAP).astype(int)
    gaps = zip(given[:-1], given[1:], counts, strict=True)
    return np.concatenate([*(np.linspace(*gap, endpoint=False) for gap in gaps), [1.0]])


def equal_tube(tower: Tower, station: float = 0.0, base: TubeSection | None = None) -> TubeSection:
    """Return the tube with the mass and fore-aft stiffness of a tower at a fraction of its length.

    Its material is that of the tower, or else steel. If the tube at the `base` is known, the
    material has the density and the modulus that make this tube equal to the tower there.
    """
    if base is not None and station == 0:
        return base
    tube = tube_of(tower, material_of(tower, base.diameter, base.thickness) if base else None)
    area = np.interp(station, tower.station, tower.mass_density) / tube.density
    second_moment = np.interp(station, tower.station, tower.stiffness_fa) / tube.modulus
    diameter, wall = tube_dimensions(area, second_moment)
    return TubeSection(diameter=float(diameter), thickness=float(wall))


def interpolated_loads(known: np.ndarray, loads: np.ndarray, wanted: np.ndarray) -> np.ndarray:
    """Interpolate dynamic loads (sections, ...), such as DELs, to other stations (stations, ...).

    `known` and `wanted` are fractions of the tower's length.
    """
    return np.sqrt(np.maximum(_polynomial(known, loads**2, wanted), 0.0))


def largest_moments(
    statistics: Statistics, resultants: Sequence[str], known: np.ndarray, wanted: np.ndarray
) -> np.ndarray:
    """Return the expected maxima (stations, load cases) of the resultant bending moment [N m].

    The `resultants` are the channels at the `known` fractions of the tower's length. Their maxima
    have a kink over the height where the moment of the thrust overtakes that of the overhang. Means
    and dynamic parts of the components are smooth, and are therefore interpolated instead.
    """
    sections = [statistics.select(components(name)) for name in resultants]
    # These have the axes (sections, load cases, 2 components).
    mean, above, below = (
        np.array([getattr(section, name) for section in sections])
        for name in ("mean", "extreme", "extreme_below")
    )

    def of_components(stations: np.ndarray) -> np.ndarray:
        """Return the magnitude if both components had their extremes at the same time."""
        level = _polynomial(known, mean, stations)
        highest = level + interpolated_loads(known, above, stations)
        lowest = level - interpolated_loads(known, below, stations)
        return np.linalg.norm(np.maximum(highest, -lowest), axis=-1)

    coincidence = statistics.select(resultants).maximum.T / np.maximum(of_components(known), 1e-300)
    linear_weights = np.array([np.interp(wanted, known, unit) for unit in np.eye(len(known))])
    return linear_weights.T @ coincidence * of_components(wanted)


def _polynomial(known: np.ndarray, values: np.ndarray, wanted: np.ndarray) -> np.ndarray:
    degree = len(known) - 1
    weights = polyvander(wanted, degree) @ np.linalg.inv(polyvander(known, degree))
    return np.tensordot(weights, values, 1)


def equivalent_stress(
    tube: TubeSection, moment: np.ndarray, axial_force: np.ndarray, torsion: np.ndarray
) -> np.ndarray:
    """Return the von Mises stress [Pa] in the outer fibre for the magnitudes of three loads.

    A shear force causes no stress in the fibre with the largest bending stress.
    """
    normal = moment / tube.modulus + axial_force / tube.area
    shear = torsion / (2 * tube.modulus)
    return np.sqrt(normal**2 + 3 * shear**2)


def yield_strength(thickness: float) -> float:
    """Return the yield strength [Pa] of a plate of the steel S355 with a thickness [m]."""
    return _S355[np.searchsorted(_THICKNESS, thickness)]
