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

Theory: docs/theory/floater.md#coefficient-database
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.conventions import MIRROR_XZ, frozen, turn_about_z
from fowtio_model.reuse import cached_property

_SURGE, _HEAVE, _PITCH, _YAW, _SURGE_PITCH = range(5)  # the five numbers of a matrix
# row and column, which of the five numbers, and its sign
_INDICES = (
    (0, 0, _SURGE, 1),
    (1, 1, _SURGE, 1),
    (2, 2, _HEAVE, 1),
    (3, 3, _PITCH, 1),
    (4, 4, _PITCH, 1),
    (5, 5, _YAW, 1),
    (0, 4, _SURGE_PITCH, 1),
    (4, 0, _SURGE_PITCH, 1),
    (1, 3, _SURGE_PITCH, -1),
    (3, 1, _SURGE_PITCH, -1),
)
_MIDDLE_RATIO = 0.47  # of diameter / radius
# The last axis of the values, "quantities", has these columns.
_ADDED_MASS = slice(0, 5)
_DAMPING = slice(5, 10)
_HEAVE_DAMPING = _DAMPING.start + _HEAVE
_EXCITATION = slice(10, None)  # the real parts, then the imaginary parts
_TABLES = 8  # spline tables kept
_DIMENSIONS = ("diameter", "radius", "draft")


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroDatabase:
    """Hydrodynamic coefficients on a tensor grid.

    Attributes
    ----------
    diameter : (diameters,) array
    radius : (radii,) array
    draft : (drafts,) array
        Chebyshev points [m].
    inverse_depth : (depths,) array
        [1/m], 0 is deep water.
    scaled_frequency : (frequencies,) array
        Starting at 0.
    heading : (headings,) array
        From 0 to 60 degrees [rad].
    values : (depths, diameters, radii, drafts, frequencies, 10 + 12 × headings) array
        Five added masses, five dampings, real and imaginary part of the excitation (headings, 6).
    infinite : (diameters, radii, drafts, 5) array
        Infinite-frequency added mass.
    density : float
        Water density [kg/m³].
    gravity : float
        Acceleration of gravity [m/s²].
    stretch : float
        Factor by which diameter / radius changes the `scaled_frequency`.

    Raises
    ------
    ValueError
        If shapes or values are inconsistent.
    """

    diameter: np.ndarray
    radius: np.ndarray
    draft: np.ndarray
    inverse_depth: np.ndarray
    scaled_frequency: np.ndarray
    heading: np.ndarray
    values: np.ndarray
    infinite: np.ndarray
    density: float
    gravity: float
    stretch: float = 0.0

    def __post_init__(self) -> None:
        """Make the axes read-only, and check that the values fit them and are complete."""
        for name in ("diameter", "radius", "draft", "inverse_depth", "scaled_frequency", "heading"):
            object.__setattr__(self, name, frozen(getattr(self, name)))
        grid = (len(self.diameter), len(self.radius), len(self.draft))
        expected = (
            len(self.inverse_depth),
            *grid,
            len(self.scaled_frequency),
            10 + 12 * len(self.heading),  # 5 added masses, 5 dampings, 6 complex forces per heading
        )
        if np.shape(self.values) != expected or np.shape(self.infinite) != (*grid, 5):
            raise ValueError(
                f"values have shape {np.shape(self.values)} and infinite "
                f"{np.shape(self.infinite)}, need {expected} and {(*grid, 5)}"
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
    def tables(self) -> dict[tuple, np.ndarray]:
        """Spline coefficients by depth and headings, kept for the next request."""
        return {}

    @cached_property
    def knots(self) -> np.ndarray:
        """Knots of the cubic splines along the scaled frequency."""
        return scipy.interpolate.make_interp_spline(
            self.scaled_frequency, np.zeros(len(self.scaled_frequency)), k=3
        ).t


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroBatch:
    """Coefficients of several hulls about the origin.

    Attributes
    ----------
    omega : (frequencies,) array
        Angular frequency [rad/s].
    heading : (headings,) array
        Direction of propagation [rad].
    added_mass, radiation_damping : (hulls, frequencies, 6, 6) array
    added_mass_zero, added_mass_infinite : (hulls, 6, 6) array
    excitation : (hulls, headings, frequencies, 6) array
        Per metre of wave amplitude.
    """

    omega: np.ndarray
    heading: np.ndarray
    added_mass: np.ndarray
    radiation_damping: np.ndarray
    added_mass_zero: np.ndarray
    added_mass_infinite: np.ndarray
    excitation: np.ndarray


def interpolate(
    database: HydroDatabase,
    designs: ArrayLike,
    omega: ArrayLike,
    heading: ArrayLike = (0.0,),
    *,
    depth: float = np.inf,
) -> HydroBatch:
    """Interpolate the hydrodynamic coefficients of three-column hulls between the computed hulls.

    The damping is made positive semi-definite. Above the highest frequency of the data, A - A∞ and
    the excitation fall as ω⁻², and the damping as ω⁻⁴.

    Parameters
    ----------
    database : HydroDatabase
        The computed hulls.
    designs : (hulls, 3) array
        Column diameter, platform radius and draft [m].
    omega : (frequencies,) array
        Angular frequency [rad/s].
    heading : (headings,) array
        Direction of propagation [rad].
    depth : float
        Water depth [m], from the shallowest of the database to infinity.

    Raises
    ------
    ValueError
        If a hull or the depth is outside the database.
    """
    designs, omega, heading = _checked(database, designs, omega, heading)

    # Interpolate in depth and heading, then in the hull's dimensions, and then in frequency.
    table = _spline_table(database, depth, heading)
    weights = _grid_weights(database, designs)
    values = _at_frequencies(database, _of_hulls(weights, table), designs, omega)

    # The table is divided by the diameter squared, and holds the root of the heave damping.
    diameter_squared = designs[:, :1] ** 2
    values[..., _HEAVE_DAMPING] **= 2
    values *= diameter_squared[..., None]

    # The first coefficient of a spline is its value at zero frequency.
    added_mass_zero = diameter_squared * (weights @ table[:, 0, _ADDED_MASS])
    infinite_table = _per_diameter_squared(database, database.infinite).reshape(-1, 5)
    infinite = diameter_squared * (weights @ infinite_table)
    added_mass, damping, excitation = _with_decay(database, values, infinite, designs, omega)
    draft = designs[:, 2]
    return HydroBatch(
        omega=omega,
        heading=heading,
        added_mass=full_matrix(added_mass),
        radiation_damping=full_matrix(nonnegative_damping(damping, draft)),
        added_mass_zero=full_matrix(added_mass_zero),
        added_mass_infinite=full_matrix(infinite),
        excitation=excitation,
    )


def scaled_frequency(
    omega: np.ndarray, diameter: np.ndarray, radius: np.ndarray, stretch: float, gravity: float
) -> np.ndarray:
    """Return the scaled frequency s, at which the hulls of the family have similar coefficients.

    It solves ω √(radius / g) = s + stretch (diameter / radius - 0.47) s².

    Parameters
    ----------
    omega : (...) array
        Angular frequency [rad/s].
    diameter, radius : (...) array
        Diameter of the columns and radius of their axes [m].
    stretch : float
        Constant of the database that aligns the resonances between the columns [-].
    gravity : float
        Acceleration of gravity [m/s²].

    Returns
    -------
    (...) array
        The scaled frequency s [-].
    """
    froude = omega * np.sqrt(radius / gravity)
    discriminant = 1 + 4 * stretch * (diameter / radius - _MIDDLE_RATIO) * froude
    return 2 * froude / (1 + np.sqrt(discriminant))  # this form also holds without a stretch


def hull_frequency(
    s: np.ndarray, diameter: np.ndarray, radius: np.ndarray, stretch: float, gravity: float
) -> np.ndarray:
    """Return the angular frequencies of scaled frequencies, the inverse of `scaled_frequency`.

    Parameters
    ----------
    s : (...) array
        Scaled frequency.
    diameter, radius : (...) array
        Diameter of the columns and radius of their axes [m].
    stretch : float
        Constant of the database that aligns the resonances between the columns [-].
    gravity : float
        Acceleration of gravity [m/s²].

    Returns
    -------
    (...) array
        Angular frequency [rad/s].
    """
    return (s + stretch * (diameter / radius - _MIDDLE_RATIO) * s**2) * np.sqrt(gravity / radius)


def full_matrix(reduced: np.ndarray) -> np.ndarray:
    """Return matrices (..., 6, 6) with three-fold symmetry from their five numbers (..., 5)."""
    out = np.zeros(reduced.shape[:-1] + (6, 6))
    for i, j, k, sign in _INDICES:
        out[..., i, j] = sign * reduced[..., k]
    return out


def nonnegative_damping(damping: np.ndarray, length: np.ndarray) -> np.ndarray:
    """Return the nearest positive semi-definite damping matrices.

    Parameters
    ----------
    damping : (hulls, frequencies, 5) array
        Damping in surge, heave, pitch and yaw, and the coupling of surge and pitch.
    length : (hulls,) array
        Length by which moments are divided to compare them with forces [m].

    Returns
    -------
    (hulls, frequencies, 5) array
    """
    passive = np.maximum(damping, 0.0)  # enough for heave and yaw, which are uncoupled

    # Eigenvalues of the block B of surge and pitch, from Mohr's circle.
    scale = np.asarray(length, dtype=float)[:, None]
    surge = damping[..., _SURGE]
    pitch = damping[..., _PITCH] / scale**2
    coupling = damping[..., _SURGE_PITCH] / scale
    centre = (surge + pitch) / 2
    radius = np.hypot((surge - pitch) / 2, coupling)
    lower = centre - radius
    upper = np.maximum(centre + radius, 0.0)

    # Without its lower eigenvalue, the block is upper (B - lower I) / (2 radius).
    negative = lower < 0
    factor = np.where(negative, upper / np.where(radius > 0, 2 * radius, 1.0), 1.0)
    passive[..., _SURGE] = np.where(negative, factor * (surge - lower), surge)
    passive[..., _PITCH] = np.where(negative, factor * (pitch - lower), pitch) * scale**2
    passive[..., _SURGE_PITCH] = np.where(negative, factor * coupling, coupling) * scale
    return passive


def lagrange(nodes: np.ndarray, x: np.ndarray) -> np.ndarray:
    """Return the Lagrange polynomials (points, nodes) of some nodes at the points x."""
    k = np.arange(len(nodes))
    factors = (x[:, None, None] - nodes) / (nodes[:, None] - nodes + np.eye(len(nodes)))
    factors[:, k, k] = 1.0
    return factors.prod(axis=2)


def heading_map(nodes: np.ndarray, heading: np.ndarray) -> np.ndarray:
    """Return the matrix from the excitation at headings of 0 to 60 degrees to any headings.

    The hull's mirror and three-fold symmetry complete these nodes to the full circle, on which a
    trigonometric polynomial interpolates. `_dirichlet` is the weight of one angle in it.

    Parameters
    ----------
    nodes : (nodes,) array
        Equally spaced headings from 0 to 60 degrees [rad].
    heading : (headings,) array
        Directions of propagation at which the excitation is wanted [rad].

    Returns
    -------
    (headings, 6, nodes, 6) array
    """
    step = nodes[1] - nodes[0]
    count = round(2 * np.pi / step)
    matrix = np.zeros((len(heading), 6, len(nodes), 6))
    for j in range(count):
        # Each angle is a multiple of 120° plus a node, or minus a node for a mirror image.
        angle = j * step
        rotation = np.round(angle / (2 * np.pi / 3)) * 2 * np.pi / 3
        offset = angle - rotation
        node = round(abs(offset) / step)
        symmetry = turn_about_z(rotation) @ (MIRROR_XZ if offset < -1e-9 else np.eye(6))
        matrix[:, :, node] += _dirichlet(heading - angle, count)[:, None, None] * symmetry
    return matrix


def _dirichlet(x: np.ndarray, count: int) -> np.ndarray:
    """Return the cardinal function of trigonometric interpolation on an even number of points."""
    angle = np.remainder(x + np.pi, 2 * np.pi) - np.pi
    at_node = np.abs(angle) < 1e-12
    safe = np.where(at_node, 1.0, angle)
    return np.where(at_node, 1.0, np.sin(count * safe / 2) / np.tan(safe / 2) / count)


def _checked(
    database: HydroDatabase, designs: ArrayLike, omega: ArrayLike, heading: ArrayLike
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the arguments as arrays; raise ValueError for a hull outside the database."""
    designs = np.atleast_2d(np.asarray(designs, dtype=float))
    if designs.shape[1:] != (3,):
        raise ValueError(
            f"designs have shape {designs.shape}; each needs diameter, radius and draft"
        )
    for k, name in enumerate(_DIMENSIONS):
        nodes = getattr(database, name)
        x = designs[:, k]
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


def _spline_table(database: HydroDatabase, depth: float, heading: np.ndarray) -> np.ndarray:
    """Return the cached spline coefficients at one depth [m] and some headings [rad].

    They have the shape (grid hulls, frequencies, quantities): one spline in frequency for each
    computed hull and each entry of added mass, damping and excitation. Raises ValueError if the
    water is shallower than any of the database.
    """
    inverse_depth = 1.0 / depth
    if not 0 <= inverse_depth <= database.inverse_depth.max() * (1 + 1e-9):
        shallowest = (
            1 / database.inverse_depth.max() if database.inverse_depth.max() > 0 else np.inf
        )
        raise ValueError(
            f"the depth is {depth:g} m, the database holds {shallowest:g} m and deeper; build one "
            "for that depth"
        )

    key = (float(depth), heading.tobytes())
    table = database.tables.get(key)
    if table is None:
        if len(database.tables) >= _TABLES:
            database.tables.clear()
        table = database.tables[key] = _fit_splines(database, inverse_depth, heading)
    return table


def _fit_splines(database: HydroDatabase, inverse_depth: float, heading: np.ndarray) -> np.ndarray:
    """Return the coefficients (grid hulls, frequencies, quantities) of splines in frequency.

    The database is first interpolated to one inverse depth [1/m] and some headings [rad]. The grid
    hulls are the computed ones. The quantities are five added masses, five dampings, and the real
    and imaginary parts of the excitation.
    """
    depth_weights = lagrange(database.inverse_depth, np.array([inverse_depth]))[0]
    values = np.tensordot(depth_weights, np.asarray(database.values, dtype=float), axes=1)

    to_headings = heading_map(database.heading, heading).reshape(6 * len(heading), -1)
    radiation = values[..., : _EXCITATION.start]
    real, imag = np.split(values[..., _EXCITATION], 2, axis=-1)
    values = np.concatenate([radiation, real @ to_headings.T, imag @ to_headings.T], axis=-1)

    # These scaled values vary more smoothly between the hulls; `interpolate` scales them back.
    values = _per_diameter_squared(database, values)
    values[..., _HEAVE_DAMPING] = np.sqrt(np.maximum(values[..., _HEAVE_DAMPING], 0.0))

    values = values.reshape(-1, *values.shape[3:])  # one axis for diameters, radii and drafts
    spline = scipy.interpolate.make_interp_spline(database.scaled_frequency, values, k=3, axis=1)
    return np.ascontiguousarray(np.moveaxis(spline.c, 0, 1))


def _per_diameter_squared(database: HydroDatabase, values: np.ndarray) -> np.ndarray:
    """Return values (diameters, radii, drafts, ...) over the diameter squared."""
    return values / database.diameter.reshape(-1, *[1] * (values.ndim - 1)) ** 2


def _grid_weights(database: HydroDatabase, designs: np.ndarray) -> np.ndarray:
    """Return the weights (hulls, grid hulls) of Lagrange interpolation in the three dimensions."""
    a, b, c = (lagrange(getattr(database, n), designs[:, k]) for k, n in enumerate(_DIMENSIONS))
    product = a[:, :, None, None] * b[:, None, :, None] * c[:, None, None, :]
    return product.reshape(len(designs), -1)


def _of_hulls(weights: np.ndarray, table: np.ndarray) -> np.ndarray:
    """Interpolate a table (grid hulls, ...) with the weights (hulls, grid hulls)."""
    return (weights @ table.reshape(len(table), -1)).reshape(len(weights), *table.shape[1:])


def _at_frequencies(
    database: HydroDatabase, table: np.ndarray, designs: np.ndarray, omega: np.ndarray
) -> np.ndarray:
    """Evaluate the splines of each hull at frequencies [rad/s], holding their last values.

    `table` (hulls, coefficients, quantities) gives values (hulls, frequencies, quantities).
    """
    diameter, radius, _ = designs.T[..., None]
    s = scaled_frequency(omega, diameter, radius, database.stretch, database.gravity)
    s = np.minimum(s, database.scaled_frequency[-1])
    basis = scipy.interpolate.BSpline.design_matrix(s.ravel(), database.knots, k=3).toarray()
    return basis.reshape(*s.shape, -1) @ table


def _with_decay(
    database: HydroDatabase,
    values: np.ndarray,
    infinite: np.ndarray,
    designs: np.ndarray,
    omega: np.ndarray,
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Split values (hulls, frequencies, quantities), and let them decay above the data.

    Returns
    -------
    added_mass : (hulls, frequencies, 5) array
        It tends to `infinite` (hulls, 5) as ω⁻².
    damping : (hulls, frequencies, 5) array
        It falls as ω⁻⁴.
    excitation : (hulls, headings, frequencies, 6) complex array
        It falls as ω⁻².
    """
    diameter, radius, _ = designs.T[..., None]
    highest = hull_frequency(
        database.scaled_frequency[-1], diameter, radius, database.stretch, database.gravity
    )
    ratio = np.minimum(1.0, highest / np.maximum(omega, 1e-12))[..., None]

    added_mass = infinite[:, None] + (values[..., _ADDED_MASS] - infinite[:, None]) * ratio**2
    damping = values[..., _DAMPING] * ratio**4
    real, imag = np.split(values[..., _EXCITATION], 2, axis=-1)
    force = (real + 1j * imag) * ratio**2
    force = force.reshape(len(designs), len(omega), force.shape[-1] // 6, 6)
    return added_mass, damping, np.moveaxis(force, 2, 1)
