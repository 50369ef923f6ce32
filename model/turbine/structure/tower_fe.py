"""Bending modes of the tower by finite elements, clamped or on a rigid floating platform.

Euler-Bernoulli elements with cubic shapes, consistent mass and the geometric stiffness of the
weight above. The rotor-nacelle assembly is a rigid body on the top. Torsion and stretching are
neglected, as in ElastoDyn. The modes are deflections relative to the moving tower base, which
ElastoDyn's polynomials describe.

References
----------
J. S. Przemieniecki, Theory of matrix structural analysis, McGraw-Hill, 1968, chapters 5, 11 and 15.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.integrate import cumulative_trapezoid
from scipy.linalg import eigh

from model.beam import bending_shapes
from model.conventions import freeze, point_motion
from model.dynamics.rigid_body import RigidBody
from model.turbine.structure.matrices import structural_matrices
from model.turbine.structure.tower import TOWER_MODES, Tower, polynomial
from model.turbine.structure.turbine import TurbineStructure

PLANES = ("fa", "ss")
_IN_PLANE = {"fa": (0, 2, 4), "ss": (1, 3, 5)}
_GAUSS = np.polynomial.legendre.leggauss(4)


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerMatrices:
    """Finite-element matrices of a tower with its rotor-nacelle assembly.

    The degrees of freedom (d = 6 + 4 n) are the six platform motions about the reference point,
    then deflection [m] and slope [-] of the n nodes above the base in the fore-aft plane, then the
    same in the side-side plane. Nodal values are relative to the base. The side-side deflection is
    towards +y and its slope is minus a rotation about x.

    Attributes
    ----------
    height : (n + 1,) array
        Of the nodes above still water, base first [m].
    mass, elastic, geometric : (d, d) array
        Mass, elastic stiffness and stiffness by weight.
    """

    height: NDArray
    mass: NDArray
    elastic: NDArray
    geometric: NDArray

    def __post_init__(self) -> None:
        freeze(self, height=(None,), mass=("d", "d"), elastic=("d", "d"), geometric=("d", "d"))

    def plane(self, plane: str) -> NDArray:
        """Return the indices of a plane's nodal DOFs, base first, deflection before slope."""
        half = 2 * (len(self.height) - 1)
        return 6 + np.arange(half) + (half if plane == "ss" else 0)


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerShapes:
    """Bending modes (k) of a tower.

    Attributes
    ----------
    names : (k,) tuple of str
    frequency : (k,) array
        [rad/s]
    height : (n,) array
        Of the nodes above still water [m].
    station : (n,) array
        Fractions of the flexible length [-].
    shape, slope : (n, k) array
        Relative to the base, 1 at the top [-], [1/m].
    platform : (6, k) array
        Motion of the platform in the mode, zero when clamped.
    modal_mass : (k,) array
        Of the shape with the base at rest [kg], as all modal quantities below.
    modal_stiffness : (k,) array
        Elastic [N/m].
    gravity_stiffness : (k,) array
        Loss by the weight [N/m].
    mass_coupling, gravity_coupling : (6, k) array
        With the platform motions.
    """

    names: tuple[str, ...]
    frequency: NDArray
    height: NDArray
    station: NDArray
    shape: NDArray
    slope: NDArray
    platform: NDArray
    modal_mass: NDArray
    modal_stiffness: NDArray
    gravity_stiffness: NDArray
    mass_coupling: NDArray
    gravity_coupling: NDArray
    clamped: bool

    def __post_init__(self) -> None:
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
    names : (k,) tuple of str
    coefficients : (k, 5) array
        Of x² ... x⁶, with the sum 1.
    residual : (k,) array
        Largest deviation over the largest deflection of the shape.
    """

    names: tuple[str, ...]
    coefficients: NDArray
    residual: NDArray

    def __post_init__(self) -> None:
        freeze(self, coefficients=(len(self.names), 5), residual=(len(self.names),))


def tower_matrices(
    tower: Tower, head: RigidBody, gravity: float, elements: int = 60
) -> TowerMatrices:
    """Return the finite-element matrices of a tower that carries a rigid body.

    Parameters
    ----------
    tower : Tower
        Properties are linear between its stations.
    head : RigidBody
        The rotor-nacelle assembly, from the tower top.
    gravity : float
        [m/s²]. Zero leaves the weight out.
    elements : int
        Of equal length, two or more.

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
    size = 6 + 4 * elements
    mass, elastic, geometric = np.zeros((3, size, size))
    carried = head.mass
    for plane, rigidity in zip(PLANES, (tower.stiffness_fa, tower.stiffness_ss), strict=True):
        inertia, bending, weight = _plane_matrices(tower, rigidity, carried, elements)
        motion = _absolute(height, plane, size)
        mass += motion.T @ inertia @ motion
        elastic += motion.T @ bending @ motion
        geometric -= gravity * motion.T @ weight @ motion
    tower_mass = _tower_mass(tower, elements)
    mass[2, 2] += tower_mass
    # the weight sinks as the platform turns with the base on its lever
    lever = gravity * (tower_mass + head.mass) * tower.base_height
    geometric[3, 3] -= lever
    geometric[4, 4] -= lever
    jacobian = _head_jacobian(tower, head, size)
    mass += head.mass * jacobian[:3].T @ jacobian[:3] + jacobian[3:].T @ head.inertia @ jacobian[3:]
    turn = jacobian[3:5]
    geometric -= gravity * head.mass * head.centre[2] * turn.T @ turn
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
    mass, stiffness = parts.mass.copy(), parts.elastic + parts.geometric
    if floating:
        mass[:6, :6] += np.asarray(platform_mass, dtype=float)
        stiffness[:6, :6] += np.asarray(platform_stiffness, dtype=float)
    found = [_plane_modes(parts, mass, stiffness, plane, count, floating) for plane in PLANES]
    frequency, vectors = (np.concatenate([f[k] for f in found], axis=-1) for k in (0, 1))
    names = tuple(f"tower_{plane}{k + 1}" for plane in PLANES for k in range(count))
    return _shapes(parts, tower, names, frequency, vectors, clamped=not floating)


def fit_polynomials(shapes: TowerShapes) -> PolynomialFit:
    """Return ElastoDyn's polynomials through mode shapes.

    They are fitted by least squares over the tower, with the sum of the coefficients fixed at 1.
    """
    powers = shapes.station[:, None] ** np.arange(2, 7)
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


def clamped_frequencies(structure: TurbineStructure, modes: Sequence[str]) -> NDArray:
    """Return the natural frequencies (k) [rad/s] of coupled polynomial modes on a clamped base."""
    turbine = structural_matrices(structure, tuple(modes), np.zeros(len(modes)))
    stiffness = (turbine.stiffness + turbine.stiffness.T)[6:, 6:] / 2
    return np.sqrt(eigh(stiffness, turbine.mass[6:, 6:], eigvals_only=True))


def _plane_matrices(
    tower: Tower, rigidity, carried: float, elements: int
) -> tuple[NDArray, NDArray, NDArray]:
    """Return mass, bending stiffness and weight matrices (2 (n + 1) each) in absolute DOFs.

    The third one is the integral of the mass above times the slope squared.
    """
    h = tower.length / elements
    xi, weight = (_GAUSS[0] + 1) / 2, _GAUSS[1] / 2 * h
    shape, slope, curvature = bending_shapes(xi, h)
    station = (np.arange(elements)[:, None] + xi) / elements
    density = np.interp(station, tower.station, tower.mass_density)
    above = carried + _mass_above(tower, station)
    local = [
        np.einsum("eg,g,gi,gj->eij", density, weight, shape, shape),
        np.einsum(
            "eg,g,gi,gj->eij",
            np.interp(station, tower.station, rigidity),
            weight,
            curvature,
            curvature,
        ),
        np.einsum("eg,g,gi,gj->eij", above, weight, slope, slope),
    ]
    out = np.zeros((3, 2 * (elements + 1), 2 * (elements + 1)))
    index = 2 * np.arange(elements)[:, None] + np.arange(4)
    for total, part in zip(out, local, strict=True):
        np.add.at(total, (index[:, :, None], index[:, None, :]), part)
    return out[0], out[1], out[2]


def _mass_above(tower: Tower, station: NDArray) -> NDArray:
    """Return the mass of the tower [kg] above stations of any shape.

    It is the exact integral of the piecewise linear density.
    """
    s, m = tower.station, tower.mass_density
    total = cumulative_trapezoid(m, s, initial=0)
    k = np.clip(np.searchsorted(s, station, side="right") - 1, 0, len(s) - 2)
    here = np.interp(station, s, m)
    return tower.length * (total[-1] - total[k] - (m[k] + here) / 2 * (station - s[k]))


def _tower_mass(tower: Tower, elements: int) -> float:
    """Return the mass of the tower [kg] by the same quadrature as its matrices."""
    station = (np.arange(elements)[:, None] + (_GAUSS[0] + 1) / 2) / elements
    return float(
        np.sum(np.interp(station, tower.station, tower.mass_density) @ _GAUSS[1])
        / 2
        * tower.length
        / elements
    )


def _absolute(height: NDArray, plane: str, size: int) -> NDArray:
    """Return the map (2 (n + 1), size) from all DOFs to absolute values in a plane."""
    n = len(height) - 1
    out = np.zeros((2 * (n + 1), size))
    first = 6 + (2 * n if plane == "ss" else 0)
    out[2:, first : first + 2 * n] = np.eye(2 * n)
    along, turn, sign = (0, 4, 1.0) if plane == "fa" else (1, 3, -1.0)
    out[::2, along], out[::2, turn], out[1::2, turn] = 1.0, sign * height, sign
    return out


def _head_jacobian(tower: Tower, head: RigidBody, size: int) -> NDArray:
    """Return translation and rotation (6, size) of the centre of mass of the tower head."""
    nodes = (size - 6) // 2
    out = np.zeros((6, size))
    out[:3, :6] = point_motion(head.centre + [0.0, 0.0, tower.top_height])
    out[3:, 3:6] = np.eye(3)
    for end, along, turn in ((6 + nodes, 0, [0.0, 1.0, 0.0]), (size, 1, [-1.0, 0.0, 0.0])):
        out[along, end - 2] = 1.0
        out[:3, end - 1] = np.cross(turn, head.centre)
        out[3:, end - 1] = turn
    return out


def _plane_modes(
    parts: TowerMatrices, mass, stiffness, plane: str, count: int, floating: bool
) -> tuple[NDArray, NDArray]:
    """Return frequencies (count) and vectors (d, count) of the bending modes of a plane."""
    nodes = parts.plane(plane)
    index = np.concatenate([_IN_PLANE[plane], nodes]) if floating else nodes
    kept = np.ix_(index, index)
    values, vectors = _lowest(
        mass[kept], (stiffness[kept] + stiffness[kept].T) / 2, _parabola(parts, plane), count + 6
    )
    full = np.zeros((len(mass), len(values)))
    full[index] = vectors
    strain = np.einsum("dk,de,ek->k", full, parts.elastic, full)
    if not floating and values[0] <= 0:
        raise ValueError(f"the tower buckles in the {plane} plane under the weight it carries")
    bending = np.flatnonzero((values > 0) & (strain > 0.5 * values))[:count]
    if len(bending) < count:
        raise ValueError(
            f"only {len(bending)} bending modes in the {plane} plane; more elements have more"
        )
    return np.sqrt(values[bending]), full[:, bending]


def _lowest(mass, stiffness, shift: float, count: int) -> tuple[NDArray, NDArray]:
    """Return the lowest eigenvalues (k) and vectors (d, k) of unit modal mass.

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
    return 1 / values[::-1] - shift, vectors[:, ::-1] / np.sqrt(values[::-1])


def _parabola(parts: TowerMatrices, plane: str) -> float:
    """Return the squared frequency [(rad/s)²] of a tower bent as a parabola, without the weight.

    It has the size of that of the first mode.
    """
    bent, up = np.zeros(len(parts.mass)), parts.height[1:] - parts.height[0]
    nodes = parts.plane(plane)
    bent[nodes[::2]], bent[nodes[1::2]] = up**2, 2 * up
    return float((bent @ parts.elastic @ bent) / (bent @ parts.mass @ bent))


def _shapes(
    parts: TowerMatrices, tower: Tower, names, frequency, vectors, clamped: bool
) -> TowerShapes:
    """Return modes scaled to 1 at the top with their modal quantities."""
    count = len(names) // 2
    columns = []
    for k in range(len(names)):
        own = parts.plane(PLANES[k // count])
        top = vectors[own[-2], k]
        if abs(top) < 1e-9 * np.abs(vectors[own[::2], k]).max():
            raise ValueError(
                f"{names[k]} has a node at the tower top; it cannot be scaled to 1 there"
            )
        columns.append((vectors[own, k] / top, vectors[:6, k] / top))
    nodal = np.array([c[0] for c in columns]).T
    still = np.zeros((1, len(names)))
    blank = TowerShapes(
        names=names,
        frequency=frequency,
        height=parts.height,
        station=(parts.height - tower.base_height) / tower.length,
        shape=np.vstack([still, nodal[::2]]),
        slope=np.vstack([still, nodal[1::2]]),
        platform=np.array([c[1] for c in columns]).T,
        modal_mass=still[0],
        modal_stiffness=still[0],
        gravity_stiffness=still[0],
        mass_coupling=np.zeros((6, len(names))),
        gravity_coupling=np.zeros((6, len(names))),
        clamped=clamped,
    )
    basis = _basis(parts, blank)
    mass, elastic, gravity = (
        basis.T @ m @ basis for m in (parts.mass, parts.elastic, parts.geometric)
    )
    return replace(
        blank,
        modal_mass=np.diag(mass)[6:],
        modal_stiffness=np.diag(elastic)[6:],
        gravity_stiffness=np.diag(gravity)[6:],
        mass_coupling=mass[:6, 6:],
        gravity_coupling=gravity[:6, 6:],
    )


def _basis(parts: TowerMatrices, shapes: TowerShapes) -> NDArray:
    """Return the basis (d, 6 + k) of platform motions and mode shapes."""
    out = np.zeros((len(parts.mass), 6 + len(shapes.names)))
    out[:6, :6] = np.eye(6)
    for k, name in enumerate(shapes.names):
        own = parts.plane(name[6:8])
        out[own[::2], 6 + k], out[own[1::2], 6 + k] = shapes.shape[1:, k], shapes.slope[1:, k]
    return out
