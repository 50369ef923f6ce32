"""Bending modes of the tower by finite elements, clamped or on a rigid floating platform.

Euler-Bernoulli elements with cubic shapes, consistent mass and the geometric stiffness of the
weight above. The rotor-nacelle assembly is a rigid body on the top. Torsion and stretching are
neglected, as in ElastoDyn. The modes are deflections relative to the moving tower base, which
ElastoDyn's polynomials describe.

Source: Przemieniecki (1968), chapters 5, 11 and 15.

Theory: docs/how-to/new_floaters.md#size-a-tower
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
import scipy
from numpy.typing import ArrayLike
from scipy.linalg import eigh

from fowtio_model.beam import bending_shapes
from fowtio_model.conventions import freeze, move_matrix, point_motion
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.turbine.structure.matrices import rotor_nacelle, structural_matrices
from fowtio_model.turbine.structure.tower import TOWER_MODES, Tower, polynomial
from fowtio_model.turbine.structure.turbine import TurbineStructure, platform_matrices

PLANES = ("fa", "ss")
_IN_PLANE = {"fa": (0, 2, 4), "ss": (1, 3, 5)}  # the platform motions of each plane
_GAUSS_POINTS, _GAUSS_WEIGHTS = np.polynomial.legendre.leggauss(4)


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerMatrices:
    """Finite-element matrices of a tower with its rotor-nacelle assembly.

    The degrees of freedom are the six platform motions about the reference point,
    then deflection [m] and slope [-] of the nodes above the base in the fore-aft plane, then the
    same in the side-side plane. Nodal values are relative to the base. The side-side deflection is
    towards +y and its slope is minus a rotation about x.

    Attributes
    ----------
    height : (elements + 1,) array
        Height of the nodes above still water, base first [m].
    mass, elastic, geometric : (dofs, dofs) array
        Mass, elastic stiffness and stiffness by weight.
    """

    height: np.ndarray
    mass: np.ndarray
    elastic: np.ndarray
    geometric: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, height=(None,), mass=("d", "d"), elastic=("d", "d"), geometric=("d", "d"))

    def plane(self, plane: str) -> np.ndarray:
        """Return the indices of a plane's nodal DOFs, base first, deflection before slope."""
        half = 2 * (len(self.height) - 1)
        return 6 + np.arange(half) + (half if plane == "ss" else 0)


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerShapes:
    """Bending modes of a tower.

    Attributes
    ----------
    names : (modes,) tuple of str
    frequency : (modes,) array
        Natural frequencies [rad/s].
    height : (nodes,) array
        Height of the nodes above still water [m].
    station : (nodes,) array
        Fractions of the flexible length [-].
    shape, slope : (nodes, modes) array
        Relative to the base, 1 at the top [-], [1/m].
    platform : (6, modes) array
        Motion of the platform in the mode, zero when clamped.
    modal_mass : (modes,) array
        Generalised mass [kg]. Like all modal quantities below, it has the base at rest.
    modal_stiffness : (modes,) array
        Elastic [N/m].
    gravity_stiffness : (modes,) array
        Loss by the weight [N/m].
    mass_coupling, gravity_coupling : (6, modes) array
        With the platform motions.
    """

    names: tuple[str, ...]
    frequency: np.ndarray
    height: np.ndarray
    station: np.ndarray
    shape: np.ndarray
    slope: np.ndarray
    platform: np.ndarray
    modal_mass: np.ndarray
    modal_stiffness: np.ndarray
    gravity_stiffness: np.ndarray
    mass_coupling: np.ndarray
    gravity_coupling: np.ndarray
    clamped: bool

    def __post_init__(self) -> None:
        """Make the arrays read-only, and check their shapes for n nodes and k modes."""
        k = len(self.names)
        freeze(
            self,
            frequency=(k,),
            height=("n",),
            station=("n",),
            shape=("n", k),
            slope=("n", k),
            platform=(6, k),
            modal_mass=(k,),
            modal_stiffness=(k,),
            gravity_stiffness=(k,),
            mass_coupling=(6, k),
            gravity_coupling=(6, k),
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class PolynomialFit:
    """Mode shapes as ElastoDyn takes them.

    Attributes
    ----------
    names : (modes,) tuple of str
    coefficients : (modes, 5) array
        Coefficients of x² ... x⁶, with the sum 1.
    residual : (modes,) array
        Largest deviation over the largest deflection of the shape.
    """

    names: tuple[str, ...]
    coefficients: np.ndarray
    residual: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, coefficients=(len(self.names), 5), residual=(len(self.names),))


def tower_matrices(
    tower: Tower, head: RigidBody, gravity: float, elements: int = 60
) -> TowerMatrices:
    """Return the finite-element matrices of a tower that carries a rigid body.

    Source: Przemieniecki (1968).

    Parameters
    ----------
    tower : Tower
        Properties are linear between its stations.
    head : RigidBody
        The rotor-nacelle assembly, from the tower top.
    gravity : float
        Gravitational acceleration [m/s²]. Zero leaves the weight out.
    elements : int
        Number of elements of equal length, two or more.

    Raises
    ------
    ValueError
        If there are fewer than two elements.
    """
    if elements < 2:
        raise ValueError(
            f"{elements} elements are too few for a tower; give two or more, typically 60"
        )
    height = np.linspace(tower.base_height, tower.top_height, elements + 1)
    size = 6 + 4 * elements  # the platform, then deflection and slope of each node in two planes
    mass, elastic, geometric = np.zeros((3, size, size))

    for plane, rigidity in zip(PLANES, (tower.stiffness_fa, tower.stiffness_ss), strict=True):
        inertia, bending, weight = _plane_matrices(tower, rigidity, head.mass, elements)
        motion = _absolute_nodal_motion(height, plane, size)
        mass += motion.T @ inertia @ motion
        elastic += motion.T @ bending @ motion
        geometric -= gravity * motion.T @ weight @ motion

    # The bending planes lack heave, and the sinking of the tower base as the platform tilts.
    heave, roll, pitch = 2, 3, 4
    tower_mass = _tower_mass(tower, elements)
    mass[heave, heave] += tower_mass
    weight_moment = gravity * (tower_mass + head.mass) * tower.base_height
    geometric[roll, roll] -= weight_moment
    geometric[pitch, pitch] -= weight_moment

    # The head adds its inertia, and its centre of mass sinks as the tower top tilts.
    jacobian = _head_jacobian(tower, head, size)
    translation, rotation = jacobian[:3], jacobian[3:]
    mass += head.mass * translation.T @ translation + rotation.T @ head.inertia @ rotation
    head_tilt = rotation[:2]  # about x and y
    geometric -= gravity * head.mass * head.centre[2] * head_tilt.T @ head_tilt
    elastic[:6], elastic[:, :6] = 0.0, 0.0  # rigid motions do not strain the tower: rounding only
    return TowerMatrices(height=height, mass=mass, elastic=elastic, geometric=geometric)


def bending_modes(
    tower: Tower,
    head: RigidBody,
    gravity: float,
    *,
    platform_mass: ArrayLike | None = None,
    platform_stiffness: ArrayLike | None = None,
    count: int = 2,
    elements: int = 60,
) -> TowerShapes:
    """Return the first bending modes in each plane, fore-aft before side-side.

    The base is clamped or stands on a rigid floating platform. Each plane has its own platform
    motions: surge, heave and pitch; sway, roll and yaw. The natural modes of the platform itself
    are left out: a bending mode has most of its potential energy in the tower.

    Parameters
    ----------
    tower, head, gravity, elements
        As in `tower_matrices`.
    platform_mass : (6, 6) array, optional
        With added mass [kg, kg m, kg m²]. None is a clamped base.
    platform_stiffness : (6, 6) array, optional
        Hydrostatics, moorings and the weight of the platform itself [N/m, N, N m].
    count : int
        Modes in each plane.

    Raises
    ------
    ValueError
        If platform mass and stiffness are not given together, or there are fewer modes.
    """
    if (platform_mass is None) != (platform_stiffness is None):
        raise ValueError(
            "a floating base needs platform_mass and platform_stiffness; give both, or neither for "
            "a clamped base"
        )
    parts = tower_matrices(tower, head, gravity, elements)
    floating = platform_mass is not None
    mass = parts.mass.copy()
    stiffness = parts.elastic + parts.geometric
    if floating:
        mass[:6, :6] += np.asarray(platform_mass, dtype=float)
        stiffness[:6, :6] += np.asarray(platform_stiffness, dtype=float)

    planes = [_plane_modes(parts, mass, stiffness, plane, count, floating) for plane in PLANES]
    frequency = np.concatenate([frequencies for frequencies, _ in planes])
    vectors = np.concatenate([modes for _, modes in planes], axis=-1)
    names = tuple(f"tower_{plane}{k + 1}" for plane in PLANES for k in range(count))
    return _shapes(parts, tower, names, frequency, vectors, clamped=not floating)


def fit_polynomials(shapes: TowerShapes) -> PolynomialFit:
    """Return ElastoDyn's polynomials through mode shapes.

    They are fitted by least squares over the tower, with the sum of the coefficients fixed at 1.
    """
    powers = shapes.station[:, None] ** np.arange(2, 7)
    # With c_6 = 1 - Σ c_k, the shape is x⁶ + Σ c_k (x^k - x⁶) for k = 2 to 5.
    basis = powers[:, :4] - powers[:, 4:]
    free = np.linalg.lstsq(basis, shapes.shape - powers[:, 4:], rcond=None)[0]
    coefficients = np.vstack([free, 1 - free.sum(axis=0)]).T
    gap = np.abs(polynomial(coefficients, shapes.station) - shapes.shape).max(axis=0)
    return PolynomialFit(
        names=shapes.names,
        coefficients=coefficients,
        residual=gap / np.abs(shapes.shape).max(axis=0),
    )


def with_modes(tower: Tower, fit: PolynomialFit) -> Tower:
    """Return the tower with fitted polynomials in place of its modes. Modes without a fit stay."""
    modes = np.array(tower.modes)
    for name, row in zip(fit.names, fit.coefficients, strict=True):
        if name in TOWER_MODES:
            modes[TOWER_MODES.index(name)] = row
    return replace(tower, modes=modes)


def tower_on_floater(
    structure: TurbineStructure, added_mass: np.ndarray, stiffness: np.ndarray | None
) -> Tower:
    """Return the tower of a turbine with the mode shapes that it has on its floating platform.

    Parameters
    ----------
    structure : TurbineStructure
        Gives the masses of the platform and of the rotor-nacelle assembly.
    added_mass : (6, 6) array
        At infinite frequency, about the origin [kg, kg m, kg m²].
    stiffness : (6, 6) array or None
        Of buoyancy and moorings, without any weight [N/m, N, N m]. None is a clamped base.
    """
    floater = {}
    if stiffness is not None:
        mass, weight, _ = platform_matrices(structure.platform, structure.gravity)
        axis = structure.reference_point * [1.0, 1.0, 0.0]
        floater["platform_mass"] = move_matrix(mass + added_mass, axis)
        floater["platform_stiffness"] = move_matrix(stiffness + weight, axis)
    head = rotor_nacelle(structure)
    shapes = bending_modes(structure.tower, head, structure.gravity, **floater)  # type: ignore[arg-type]
    return with_modes(structure.tower, fit_polynomials(shapes))


def clamped_frequencies(structure: TurbineStructure, modes: Sequence[str]) -> np.ndarray:
    """Return the natural frequencies [rad/s] of coupled polynomial modes on a clamped base."""
    turbine = structural_matrices(structure, tuple(modes), np.zeros(len(modes)))
    stiffness = (turbine.stiffness + turbine.stiffness.T)[6:, 6:] / 2
    return np.sqrt(eigh(stiffness, turbine.mass[6:, 6:], eigvals_only=True))


def _plane_matrices(
    tower: Tower, rigidity: np.ndarray, head_mass: float, elements: int
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the matrices of one bending plane, in absolute deflection and slope of each node.

    With the shape functions N, they are the mass ∫ μ N Nᵀ dz, the bending stiffness
    ∫ EI N'' N''ᵀ dz, and the softening per unit of gravity ∫ m N' N'ᵀ dz, where m is the mass
    above z. `rigidity` (stations,) is EI [N m²].
    """
    length = tower.length / elements
    fractions = (_GAUSS_POINTS + 1) / 2
    weights = _GAUSS_WEIGHTS / 2 * length
    shape, slope, curvature = bending_shapes(fractions, length)
    station = (np.arange(elements)[:, None] + fractions) / elements
    element_dofs = 2 * np.arange(elements)[:, None] + np.arange(4)

    point_density = tower.point_mass_of(elements)[:, None] / length

    def assembled(factor: np.ndarray, functions: np.ndarray) -> np.ndarray:
        """Return ∫ factor f fᵀ dz, given the factor (elements, points) and f (points, 4)."""
        per_element = np.einsum("eg,g,gi,gj->eij", factor, weights, functions, functions)
        matrix = np.zeros((2 * (elements + 1), 2 * (elements + 1)))
        np.add.at(matrix, (element_dofs[:, :, None], element_dofs[:, None, :]), per_element)
        return matrix

    return (
        assembled(np.interp(station, tower.station, tower.mass_density) + point_density, shape),
        assembled(np.interp(station, tower.station, rigidity), curvature),
        assembled(head_mass + _mass_above(tower, station), slope),
    )


def _mass_above(tower: Tower, station: np.ndarray) -> np.ndarray:
    """Return the mass of the tower [kg] above stations of any shape.

    It is the exact integral of the piecewise linear density.
    """
    knots = tower.station
    density = tower.mass_density
    cumulative = scipy.integrate.cumulative_trapezoid(density, knots, initial=0)
    below = np.clip(np.searchsorted(knots, station, side="right") - 1, 0, len(knots) - 2)
    from_knot = (density[below] + np.interp(station, knots, density)) / 2 * (station - knots[below])
    distributed = tower.length * (cumulative[-1] - cumulative[below] - from_knot)
    return distributed + tower.point_mass_above(station)


def _tower_mass(tower: Tower, elements: int) -> float:
    """Return the mass of the tower [kg] by the same quadrature as its matrices."""
    station = (np.arange(elements)[:, None] + (_GAUSS_POINTS + 1) / 2) / elements
    density = np.interp(station, tower.station, tower.mass_density)
    distributed = np.sum(density @ _GAUSS_WEIGHTS) / 2 * tower.length / elements
    return float(distributed + tower.point_mass.sum())


def _absolute_nodal_motion(height: np.ndarray, plane: str, size: int) -> np.ndarray:
    """Return the absolute deflection and slope (2 × nodes, size) of the tower in one plane.

    The `size` DOFs are the six platform motions, then the nodal DOFs relative to the base in the
    planes "fa" and "ss". `height` (nodes,) begins at the base [m].
    """
    nodal_dofs = 2 * (len(height) - 1)
    motion = np.zeros((nodal_dofs + 2, size))
    first = 6 + (nodal_dofs if plane == "ss" else 0)
    motion[2:, first : first + nodal_dofs] = np.eye(nodal_dofs)  # the base has no DOFs

    # The platform carries the tower along. A positive roll moves it towards -y.
    surge, sway, roll, pitch = 0, 1, 3, 4
    translation, tilt, sign = (surge, pitch, 1.0) if plane == "fa" else (sway, roll, -1.0)
    deflections, slopes = motion[::2], motion[1::2]
    deflections[:, translation] = 1.0
    deflections[:, tilt] = sign * height
    slopes[:, tilt] = sign
    return motion


def _head_jacobian(tower: Tower, head: RigidBody, size: int) -> np.ndarray:
    """Return translation and rotation (6, size) of the rotor-nacelle assembly's centre of mass.

    The `size` DOFs are the six platform motions, then deflection and slope of each node in the
    fore-aft plane, and then in the side-side plane.
    """
    dofs_per_plane = (size - 6) // 2
    motion = np.zeros((6, size))
    motion[:3, :6] = point_motion(head.centre + [0.0, 0.0, tower.top_height])
    motion[3:, 3:6] = np.eye(3)

    # The last two DOFs of each plane belong to the top. They move it along one axis, about another.
    fore_aft = (6 + dofs_per_plane, 0, [0.0, 1.0, 0.0])
    side_side = (size, 1, [-1.0, 0.0, 0.0])
    for end, along, about in (fore_aft, side_side):
        deflection, slope = end - 2, end - 1
        motion[along, deflection] = 1.0
        motion[:3, slope] = np.cross(about, head.centre)
        motion[3:, slope] = about
    return motion


def _plane_modes(
    parts: TowerMatrices,
    mass: np.ndarray,
    stiffness: np.ndarray,
    plane: str,
    count: int,
    floating: bool,
) -> tuple[np.ndarray, np.ndarray]:
    """Return frequencies [rad/s] and vectors (dofs, count) of the first bending modes of a plane.

    `mass` and `stiffness` (dofs, dofs) include the platform, which moves only if it is `floating`.
    """
    nodes = parts.plane(plane)
    index = np.concatenate([_IN_PLANE[plane], nodes]) if floating else nodes
    block = np.ix_(index, index)
    symmetric = (stiffness[block] + stiffness[block].T) / 2
    shift = _rayleigh_quotient(parts, plane)
    candidates = count + 6  # modes of the platform may be among the lowest
    omega_squared, vectors = _lowest_modes(mass[block], symmetric, shift, candidates)
    modes = np.zeros((len(mass), len(omega_squared)))
    modes[index] = vectors
    if not floating and omega_squared[0] <= 0:
        raise ValueError(f"the tower buckles in the {plane} plane under the weight it carries")

    # At unit modal mass, φᵀ K φ = ω². In a bending mode, most of that is strain of the tower.
    strain = np.einsum("dk,de,ek->k", modes, parts.elastic, modes)
    bending = np.flatnonzero((omega_squared > 0) & (strain > 0.5 * omega_squared))[:count]
    if len(bending) < count:
        raise ValueError(
            f"only {len(bending)} bending modes in the {plane} plane; more elements have more"
        )
    return np.sqrt(omega_squared[bending]), modes[:, bending]


def _lowest_modes(
    mass: np.ndarray, stiffness: np.ndarray, shift: float, count: int
) -> tuple[np.ndarray, np.ndarray]:
    """Return the lowest eigenvalues (modes,) and vectors (dofs, modes) of unit modal mass.

    They are computed as the largest eigenvalues of mass against stiffness plus shifted mass. That
    keeps the digits of the low modes, which the highest modes would dominate. The shift has the
    size of the first mode, so that free and slightly unstable motions are allowed.
    """
    size = len(mass)
    try:
        values, vectors = eigh(
            mass, stiffness + shift * mass, subset_by_index=[max(0, size - count), size - 1]
        )
    except np.linalg.LinAlgError:
        raise ValueError(
            "the tower buckles under the weight it carries, or its platform capsizes"
        ) from None
    # The values are 1 / (ω² + shift), and are also the modal masses of the vectors.
    return 1 / values[::-1] - shift, vectors[:, ::-1] / np.sqrt(values[::-1])


def _rayleigh_quotient(parts: TowerMatrices, plane: str) -> float:
    """Return the squared frequency [(rad/s)²] of a tower bent as a parabola, without the weight.

    It has the size of that of the first mode.
    """
    above_base = parts.height[1:] - parts.height[0]
    nodes = parts.plane(plane)
    bent = np.zeros(len(parts.mass))
    bent[nodes[::2]] = above_base**2  # deflections
    bent[nodes[1::2]] = 2 * above_base  # slopes
    return float((bent @ parts.elastic @ bent) / (bent @ parts.mass @ bent))


def _shapes(
    parts: TowerMatrices,
    tower: Tower,
    names: tuple[str, ...],
    frequency: np.ndarray,
    vectors: np.ndarray,
    clamped: bool,
) -> TowerShapes:
    """Return the tower's mode shapes, scaled to 1 at the top, with modal masses and stiffnesses.

    `parts` holds the finite-element matrices, whose DOFs are the six platform motions and then the
    nodal deflections and slopes relative to the base. `vectors` (dofs, modes) are the eigenvectors,
    with their `names` and natural `frequency` [rad/s]. The first half of them is fore-aft, and the
    second half side-side. `clamped` records that they were computed with the platform held fixed.
    """
    count = len(names)
    shape, slope = np.zeros((2, len(parts.height), count))  # both stay zero at the base
    platform = np.zeros((6, count))  # its motion in each mode
    # The columns of `basis` are the six platform motions, then each mode with the platform at rest.
    # The matrices are projected on them below, which gives the modal terms and their coupling.
    basis = np.zeros((len(parts.mass), 6 + count))
    basis[:6, :6] = np.eye(6)
    for k, vector in enumerate(vectors.T):
        plane = PLANES[k // (count // 2)]  # fore-aft for the first half, then side-side
        nodal_dofs = parts.plane(plane)  # deflection and slope alternate
        scaled = vector / _top_deflection(vector[nodal_dofs[::2]], names[k])
        shape[1:, k] = scaled[nodal_dofs[::2]]
        slope[1:, k] = scaled[nodal_dofs[1::2]]
        platform[:, k] = scaled[:6]
        basis[nodal_dofs, 6 + k] = scaled[nodal_dofs]

    mass = basis.T @ parts.mass @ basis
    elastic = basis.T @ parts.elastic @ basis
    gravity = basis.T @ parts.geometric @ basis
    return TowerShapes(
        names=names,
        frequency=frequency,
        height=parts.height,
        station=(parts.height - tower.base_height) / tower.length,
        shape=shape,
        slope=slope,
        platform=platform,
        modal_mass=np.diag(mass)[6:],
        modal_stiffness=np.diag(elastic)[6:],
        gravity_stiffness=np.diag(gravity)[6:],
        mass_coupling=mass[:6, 6:],
        gravity_coupling=gravity[:6, 6:],
        clamped=clamped,
    )


def _top_deflection(deflection: np.ndarray, name: str) -> float:
    """Return the last of a mode's nodal deflections; raise a ValueError if it vanishes."""
    top = deflection[-1]
    if abs(top) < 1e-9 * np.abs(deflection).max():
        raise ValueError(f"{name} has a node at the tower top; it cannot be scaled to 1 there")
    return top
