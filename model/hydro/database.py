"""Hydrodynamic coefficients of a family of hulls, interpolated between computed ones.

The family has three dimensions (column diameter, platform radius, draft) and three-fold symmetry.
Added mass and damping therefore have five numbers (11 = 22, 33, 55 = 44, 66, 15 = -24), and
headings of 0 to 60 degrees are sufficient.

The values are divided by the square of the column diameter, with which all of them grow, and the
heave damping is replaced by its square root, which is proportional to the amplitude of the radiated
waves. They are interpolated by polynomials through Chebyshev points in the dimensions at equal
scaled frequency, by cubic splines in the scaled frequency and by trigonometric polynomials in the
heading.

The scaled frequency s follows from omega sqrt(radius / g) = s + stretch s² (diameter / radius -
0.47). Without the stretch the phases of the waves between the columns, exp(i k radius), are equal
on all hulls. With it the resonances between the columns, whose frequencies rise with the diameter,
are at equal s too.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.interpolate import BSpline, make_interp_spline

from model.conventions import MIRROR_XZ, frozen, turn_about_z
from model.reuse import cached_property

# row and column, which of the five numbers, and its sign
_INDICES = (
    (0, 0, 0, 1),
    (1, 1, 0, 1),
    (2, 2, 1, 1),
    (3, 3, 2, 1),
    (4, 4, 2, 1),
    (5, 5, 3, 1),
    (0, 4, 4, 1),
    (4, 0, 4, 1),
    (1, 3, 4, -1),
    (3, 1, 4, -1),
)
_MIDDLE_RATIO = 0.47  # of diameter / radius
_HEAVE_DAMPING = 6  # column of the values
_TABLES = 8  # spline tables kept
_DIMENSIONS = ("diameter", "radius", "draft")


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroDatabase:
    """Hydrodynamic coefficients on a tensor grid.

    Attributes
    ----------
    diameter : (a,) array
    radius : (b,) array
    draft : (c,) array
        Chebyshev points [m].
    inverse_depth : (h,) array
        [1/m], 0 is deep water.
    scaled_frequency : (n,) array
        Starting at 0.
    heading : (m,) array
        From 0 to 60 degrees [rad].
    values : (h, a, b, c, n, 10 + 12 m) array
        Five added masses, five dampings, real and imaginary part of the excitation (m, 6).
    infinite : (a, b, c, 5) array
        Infinite-frequency added mass.
    density : float
        Of the water [kg/m³].
    gravity : float
        [m/s²]
    stretch : float
        Of the scaled frequency with diameter / radius.

    Raises
    ------
    ValueError
        If shapes or values are inconsistent.
    """

    diameter: NDArray
    radius: NDArray
    draft: NDArray
    inverse_depth: NDArray
    scaled_frequency: NDArray
    heading: NDArray
    values: NDArray
    infinite: NDArray
    density: float
    gravity: float
    stretch: float = 0.0

    def __post_init__(self) -> None:
        for name in ("diameter", "radius", "draft", "inverse_depth", "scaled_frequency", "heading"):
            object.__setattr__(self, name, frozen(getattr(self, name)))
        grid = (len(self.diameter), len(self.radius), len(self.draft))
        want = (
            len(self.inverse_depth),
            *grid,
            len(self.scaled_frequency),
            10 + 12 * len(self.heading),
        )
        if np.shape(self.values) != want or np.shape(self.infinite) != (*grid, 5):
            raise ValueError(
                f"values have shape {np.shape(self.values)} and infinite "
                f"{np.shape(self.infinite)}, need {want} and {(*grid, 5)}"
            )
        if not (np.all(np.isfinite(self.values)) and np.all(np.isfinite(self.infinite))):
            raise ValueError(
                "the database has a value that is not a finite number; is it complete?"
            )
        if self.scaled_frequency[0] != 0:
            raise ValueError(
                f"the scaled frequency starts at {self.scaled_frequency[0]}, it must start at 0"
            )

    @cached_property
    def tables(self) -> dict[tuple, NDArray]:
        """Spline coefficients by depth and headings, kept for the next request."""
        return {}

    @cached_property
    def knots(self) -> NDArray:
        """Knots of the cubic splines along the scaled frequency."""
        return make_interp_spline(
            self.scaled_frequency, np.zeros(len(self.scaled_frequency)), k=3
        ).t


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroBatch:
    """Coefficients of N hulls about the origin.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    heading : (m,) array
        [rad]
    added_mass, radiation_damping : (N, n, 6, 6) array
    added_mass_zero, added_mass_infinite : (N, 6, 6) array
    excitation : (N, m, n, 6) array
        Per metre of wave amplitude.
    """

    omega: NDArray
    heading: NDArray
    added_mass: NDArray
    radiation_damping: NDArray
    added_mass_zero: NDArray
    added_mass_infinite: NDArray
    excitation: NDArray


def interpolate(
    database: HydroDatabase,
    designs: ArrayLike,
    omega: ArrayLike,
    heading: ArrayLike = (0.0,),
    *,
    depth: float = np.inf,
) -> HydroBatch:
    """Return the coefficients of hulls of the family.

    The damping is made positive semi-definite. Above the highest frequency of the data the
    difference from the infinite-frequency value decreases as omega^-2 for the added mass and the
    excitation and as omega^-4 for the damping.

    Parameters
    ----------
    designs : (N, 3) array
        Column diameter, platform radius and draft [m].
    omega : (n,) array
        Angular frequency [rad/s].
    heading : (m,) array
        Direction of propagation [rad].
    depth : float
        Water depth [m], from the shallowest of the database to infinity.

    Raises
    ------
    ValueError
        If a hull or the depth is outside the database.
    """
    designs, omega, heading = _checked(database, designs, omega, heading)
    table = _table(database, depth, heading)
    weights = _weights(database, designs)
    section = designs[:, :1] ** 2
    values = _at_frequencies(database, _of_hulls(weights, table), designs, omega)
    values[..., _HEAVE_DAMPING] **= 2
    infinite = section * (weights @ _over_section(database, database.infinite).reshape(-1, 5))
    added, damping, excitation = _tails(
        database, values * section[..., None], infinite, designs, omega, len(heading)
    )
    return HydroBatch(
        omega=omega,
        heading=heading,
        added_mass=full_matrix(added),
        radiation_damping=full_matrix(nonnegative_damping(damping, designs[:, 2])),
        added_mass_zero=full_matrix(section * (weights @ table[:, 0, :5])),
        added_mass_infinite=full_matrix(infinite),
        excitation=excitation,
    )


def scaled_frequency(
    omega: NDArray, diameter: NDArray, radius: NDArray, stretch: float, gravity: float
) -> NDArray:
    """Return the scaled frequencies of frequencies on hulls.

    Parameters
    ----------
    omega : (...) array
        Angular frequency [rad/s].
    diameter, radius : (...) array
        [m]

    Returns
    -------
    (...) array
        [-], as the module defines it.
    """
    bare = omega * np.sqrt(radius / gravity)
    return 2 * bare / (1 + np.sqrt(1 + 4 * stretch * (diameter / radius - _MIDDLE_RATIO) * bare))


def hull_frequency(
    s: NDArray, diameter: NDArray, radius: NDArray, stretch: float, gravity: float
) -> NDArray:
    """Return the angular frequencies of scaled frequencies, the inverse of `scaled_frequency`.

    Parameters
    ----------
    s : (...) array
        Scaled frequency.
    diameter, radius : (...) array
        Diameter of the columns and radius of their axes [m].
    gravity : float
        [m/s²]

    Returns
    -------
    (...) array
        Angular frequency [rad/s].
    """
    return (s + stretch * (diameter / radius - _MIDDLE_RATIO) * s**2) * np.sqrt(gravity / radius)


def full_matrix(reduced: NDArray) -> NDArray:
    """Return matrices (..., 6, 6) with three-fold symmetry from their five numbers (..., 5)."""
    out = np.zeros(reduced.shape[:-1] + (6, 6))
    for i, j, k, sign in _INDICES:
        out[..., i, j] = sign * reduced[..., k]
    return out


def nonnegative_damping(damping: NDArray, length: NDArray) -> NDArray:
    """Return the nearest positive semi-definite damping matrices.

    Parameters
    ----------
    damping : (N, n, 5) array
        Five numbers of each matrix.
    length : (N,) array
        By which moments are divided to compare them with forces [m].

    Returns
    -------
    (N, n, 5) array
    """
    out = np.maximum(damping, 0.0)
    scale = np.asarray(length, dtype=float)[:, None]
    a, b, c = damping[..., 0], damping[..., 4] / scale, damping[..., 2] / scale**2
    mean, half = (a + c) / 2, np.hypot((a - c) / 2, b)
    low, high = mean - half, np.maximum(mean + half, 0.0)
    fix = low < 0
    factor = np.where(fix, high / np.where(half > 0, 2 * half, 1.0), 1.0)
    out[..., 0] = np.where(fix, factor * (a - low), a)
    out[..., 2] = np.where(fix, factor * (c - low), c) * scale**2
    out[..., 4] = np.where(fix, factor * b, b) * scale
    return out


def lagrange(nodes: NDArray, x: NDArray) -> NDArray:
    """Return the Lagrange polynomials (N, k) of nodes (k) at x (N)."""
    k = np.arange(len(nodes))
    factors = (x[:, None, None] - nodes) / (nodes[:, None] - nodes + np.eye(len(nodes)))
    factors[:, k, k] = 1.0
    return factors.prod(axis=2)


def heading_map(nodes: NDArray, heading: NDArray) -> NDArray:
    """Return the matrix from the excitation at headings of 0 to 60 degrees to any headings.

    Mirror and three-fold symmetry give the full circle, on which a trigonometric polynomial
    interpolates.

    Parameters
    ----------
    nodes : (k,) array
        Equally spaced headings from 0 to 60 degrees [rad].
    heading : (m,) array
        [rad]

    Returns
    -------
    (m, 6, k, 6) array
    """
    step = nodes[1] - nodes[0]
    count = round(2 * np.pi / step)
    out = np.zeros((len(heading), 6, len(nodes), 6))
    for j in range(count):
        angle = j * step
        third = np.round(angle / (2 * np.pi / 3))
        rest = angle - third * 2 * np.pi / 3
        k = round(abs(rest) / step)
        turn = turn_about_z(third * 2 * np.pi / 3) @ (MIRROR_XZ if rest < -1e-9 else np.eye(6))
        out[:, :, k] += _dirichlet(heading - angle, count)[:, None, None] * turn
    return out


def _dirichlet(x: NDArray, count: int) -> NDArray:
    """Return the cardinal function of trigonometric interpolation on an even number of points."""
    half = np.remainder(x + np.pi, 2 * np.pi) - np.pi
    near = np.abs(half) < 1e-12
    safe = np.where(near, 1.0, half)
    return np.where(near, 1.0, np.sin(count * safe / 2) / np.tan(safe / 2) / count)


def _checked(database: HydroDatabase, designs, omega, heading) -> tuple[NDArray, NDArray, NDArray]:
    designs = np.atleast_2d(np.asarray(designs, dtype=float))
    if designs.shape[1:] != (3,):
        raise ValueError(
            f"designs have shape {designs.shape}; each needs diameter, radius and draft"
        )
    for k, name in enumerate(_DIMENSIONS):
        nodes, x = getattr(database, name), designs[:, k]
        outside = (x < nodes[0] - 1e-9) | (x > nodes[-1] + 1e-9)
        if np.any(outside):
            raise ValueError(
                f"{name} {x[outside][0]:g} m lies outside the database ({nodes[0]:g} to "
                f"{nodes[-1]:g} m); build one that reaches it"
            )
    return (
        designs,
        np.atleast_1d(np.asarray(omega, dtype=float)),
        np.atleast_1d(np.asarray(heading, dtype=float)),
    )


def _table(database: HydroDatabase, depth: float, heading: NDArray) -> NDArray:
    """Return spline coefficients (a b c, n, 10 + 12 m) at one depth and for some headings."""
    inverse = 1.0 / depth
    if not 0 <= inverse <= database.inverse_depth.max() * (1 + 1e-9):
        shallow = 1 / database.inverse_depth.max() if database.inverse_depth.max() > 0 else np.inf
        raise ValueError(
            f"the depth is {depth:g} m, the database holds {shallow:g} m and deeper; build one for "
            "that depth"
        )
    key = (float(depth), heading.tobytes())
    found = database.tables.get(key)
    if found is None:
        if len(database.tables) >= _TABLES:
            database.tables.clear()
        found = database.tables[key] = _fitted(database, inverse, heading)
    return found


def _fitted(database: HydroDatabase, inverse_depth: float, heading: NDArray) -> NDArray:
    factor = lagrange(database.inverse_depth, np.array([inverse_depth]))
    values = np.tensordot(factor[0], np.asarray(database.values, dtype=float), axes=1)
    turn = heading_map(database.heading, heading).reshape(6 * len(heading), -1)
    half = 10 + 6 * len(database.heading)
    values = np.concatenate(
        [values[..., :10], values[..., 10:half] @ turn.T, values[..., half:] @ turn.T], axis=-1
    )
    values = _over_section(database, values)
    values[..., _HEAVE_DAMPING] = np.sqrt(np.maximum(values[..., _HEAVE_DAMPING], 0.0))
    values = values.reshape(-1, *values.shape[3:])
    return np.ascontiguousarray(
        np.moveaxis(make_interp_spline(database.scaled_frequency, values, k=3, axis=1).c, 0, 1)
    )


def _over_section(database: HydroDatabase, values: NDArray) -> NDArray:
    """Return values (a, b, c, ...) over the diameter squared."""
    return values / database.diameter.reshape(-1, *[1] * (values.ndim - 1)) ** 2


def _weights(database: HydroDatabase, designs: NDArray) -> NDArray:
    """Return the weights (N, a b c) of the hulls of the grid."""
    a, b, c = (lagrange(getattr(database, n), designs[:, k]) for k, n in enumerate(_DIMENSIONS))
    product = a[:, :, None, None] * b[:, None, :, None] * c[:, None, None, :]
    return product.reshape(len(designs), -1)


def _of_hulls(weights: NDArray, table: NDArray) -> NDArray:
    return (weights @ table.reshape(len(table), -1)).reshape(len(weights), *table.shape[1:])


def _at_frequencies(
    database: HydroDatabase, table: NDArray, designs: NDArray, omega: NDArray
) -> NDArray:
    """Return values (N, frequencies, quantities) of spline coefficients (N, n, quantities)."""
    s = scaled_frequency(omega, designs[:, :1], designs[:, 1:2], database.stretch, database.gravity)
    s = np.minimum(s, database.scaled_frequency[-1])
    basis = BSpline.design_matrix(s.ravel(), database.knots, 3).toarray()
    return basis.reshape(*s.shape, -1) @ table


def _tails(database: HydroDatabase, values, infinite, designs, omega, m: int):
    """Return added mass, damping (N, n, 5) and excitation (N, m, n, 6), decaying above the data."""
    last = hull_frequency(
        database.scaled_frequency[-1],
        designs[:, :1],
        designs[:, 1:2],
        database.stretch,
        database.gravity,
    )
    ratio = np.minimum(1.0, last / np.maximum(omega, 1e-12))[..., None]
    added = infinite[:, None] + (values[..., :5] - infinite[:, None]) * ratio**2
    damping = values[..., 5:10] * ratio**4
    force = (values[..., 10 : 10 + 6 * m] + 1j * values[..., 10 + 6 * m :]) * ratio**2
    return added, damping, np.moveaxis(force.reshape(*force.shape[:2], m, 6), 2, 1)
