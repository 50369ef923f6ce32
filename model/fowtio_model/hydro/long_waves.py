"""Hydrodynamic coefficients of a hull without a free-surface solver.

The flow around the moving hull is solved for still water that acts as a rigid lid (zero frequency)
and as a surface without pressure (infinite frequency). The wave force is the pressure of the
undisturbed wave and, by the Haskind relation, its diffraction with the first of these flows
(heave: the second). Short waves on round columns follow MacCamy and Fuchs. Columns do not reflect
waves towards each other.

Source: Newman (1977), sections 4.14 and 6.18; MacCamy and Fuchs (1954).

Theory: docs/theory/floater.md#long-wave-approximation
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike
from scipy.special import h2vp, j0

from fowtio_model.conventions import point_motion
from fowtio_model.environment.airy import wave_kinematics, wavenumber

_NEAR = 4.0  # panel lengths within which a panel is integrated exactly
SHORTEST = 1.8  # wavenumber times radius; J0 of the undisturbed wave vanishes at 2.4


@dataclass(frozen=True, eq=False, kw_only=True)
class HullFlow:
    """Panels of a hull and the flow that its motions make, without waves.

    Attributes
    ----------
    centre : (panels, 3) array
        Centres of the panels [m].
    area : (panels, 3) array
        Area vectors towards the water [m²].
    lid, open_surface : (panels, 6) array
        Velocity potential per unit velocity of each platform motion, under a rigid lid and under a
        surface without pressure.
    """

    centre: np.ndarray
    area: np.ndarray
    lid: np.ndarray
    open_surface: np.ndarray

    @property
    def motion(self) -> np.ndarray:
        """Volume flow (panels, 6) through the panels per unit velocity of each platform DOF."""
        return np.einsum("pk,pki->pi", self.area, point_motion(self.centre))


def hull_flow(panels: ArrayLike, sunk: ArrayLike | None = None) -> HullFlow:
    """Return the flow around a moving hull in deep water at zero and infinite frequency.

    Parameters
    ----------
    panels : (panels, 4, 3) array
        Corners of the wetted panels, counter-clockwise seen from the water [m].
    sunk : (panels, 4, 3) array, optional
        Other corners for the infinite-frequency flow, with any horizontal panels at still water
        lowered below it [m]. The default is `panels`.
    """
    panels = np.asarray(panels, dtype=float)
    # The free surface acts as a rigid lid at zero frequency, and has φ = 0 at infinite frequency.
    lid, open_surface = _potentials(panels)
    if sunk is not None:
        _, open_surface = _potentials(np.asarray(sunk, dtype=float))
    return HullFlow(
        centre=panels.mean(axis=1), area=_area(panels), lid=lid, open_surface=open_surface
    )


def _potentials(panels: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the potentials (panels, 6) under a rigid lid and under a surface without pressure.

    For a unit velocity of each DOF, they solve Green's identity D φ = -S ∂φ/∂n at the centres of
    the panels, with the influence matrices S of sources and D of dipoles.
    """
    centre = panels.mean(axis=1)
    area = _area(panels)
    normal = area / np.linalg.norm(area, axis=1, keepdims=True)
    normal_velocity = np.einsum("pk,pki->pi", normal, point_motion(centre))
    source, dipole = _influence(centre, panels)
    np.fill_diagonal(dipole, 2 * np.pi)  # the solid angle of a panel at its own centre

    # The hull's mirror image above z = 0 gives ∂φ/∂z = 0 there if added, and φ = 0 if subtracted.
    image_source, image_dipole = _influence(centre, panels[:, ::-1] * [1.0, 1.0, -1.0])
    return (
        np.linalg.solve(dipole + image_dipole, -(source + image_source) @ normal_velocity),
        np.linalg.solve(dipole - image_dipole, -(source - image_source) @ normal_velocity),
    )


def still_added_mass(flow: HullFlow, density: float) -> tuple[np.ndarray, np.ndarray]:
    """Return the added mass (6, 6) at zero and infinite frequency for a water density [kg/m³]."""
    zero, infinite = (
        -density * potential.T @ flow.motion for potential in (flow.lid, flow.open_surface)
    )
    return (zero + zero.T) / 2, (infinite + infinite.T) / 2


def wave_force(
    flow: HullFlow,
    omega: ArrayLike,
    heading: ArrayLike,
    radius: ArrayLike,
    *,
    depth: float,
    density: float,
    gravity: float,
) -> np.ndarray:
    """Return the wave excitation of a fixed hull, by Haskind's relation.

    X_j = -∫ (p n_j + ρ φ_j a·n) dS, where the undisturbed wave has the pressure p and the
    acceleration a, and φ_j is the potential of the hull's unit velocity in the DOF j.

    Source: Newman (1977), chapter 6.

    Parameters
    ----------
    flow : HullFlow
        The panels and their potentials φ, from `hull_flow`.
    omega : (frequencies,) array
        Angular frequencies [rad/s], with waves no shorter than SHORTEST allows.
    heading : (headings,) array
        Directions of propagation [rad].
    radius : (panels,) array
        Radius at still water of the round column that each panel belongs to [m]; 0 for other
        shapes.
    depth : float
        Water depth [m].
    density : float
        Water density [kg/m³].
    gravity : float
        Acceleration of gravity [m/s²].

    Returns
    -------
    (headings, frequencies, 6) array
        Complex, per metre of wave amplitude [N/m, N m/m].
    """
    omega = np.asarray(omega, dtype=float)
    k = wavenumber(omega, depth, gravity)

    # Heave takes the flow at infinite frequency. The other DOFs take that at zero frequency, and
    # the correction (panels, frequencies) of MacCamy and Fuchs.
    is_heave = np.arange(6) == 2
    potential = np.where(is_heave, flow.open_surface, flow.lid)
    correction = column_diffraction(k * np.asarray(radius)[:, None])

    force = np.empty((len(np.atleast_1d(heading)), len(omega), 6), dtype=complex)
    for row, angle in enumerate(np.atleast_1d(heading)):
        waves = wave_kinematics(omega, k, depth, flow.centre, angle)
        pressure_per_density = gravity * waves.pressure_head
        acceleration_flux = np.einsum("pk,pnk->pn", flow.area, waves.acceleration)
        for dofs, factor in ((~is_heave, correction), (is_heave, 1.0)):
            froude_krylov = (factor * pressure_per_density).T @ flow.motion[:, dofs]
            diffraction = (factor * acceleration_flux).T @ potential[:, dofs]
            force[row][:, dofs] = -density * (froude_krylov + diffraction)
    return force


def column_diffraction(ka: ArrayLike) -> np.ndarray:
    """Return the factor by which diffraction changes the long-wave force on a round column.

    It is the force of MacCamy and Fuchs over the long-wave force. The latter is twice the force of
    the undisturbed wave's pressure, and is proportional to J0(ka).

    Source: MacCamy and Fuchs (1954).

    Parameters
    ----------
    ka : (...) array
        Wavenumber times radius, up to SHORTEST.

    Returns
    -------
    (...) array
        Complex; 1 for long waves.
    """
    ka = np.maximum(np.asarray(ka, dtype=float), 1e-6)
    return -2j / (np.pi * ka**2 * h2vp(1, ka) * j0(ka))


def panel_radius(centre: np.ndarray, columns: Sequence[tuple[float, float, float]]) -> np.ndarray:
    """Return the radius of the nearest column for every panel.

    Parameters
    ----------
    centre : (panels, 3) array
        Centres of the panels [m].
    columns : sequence of (float, float, float)
        x and y of the axis, and radius at still water [m].

    Returns
    -------
    (panels,) array
        Radius [m].
    """
    x, y, radius = np.array(columns, dtype=float).T
    distance = np.hypot(centre[:, :1] - x, centre[:, 1:2] - y)
    return radius[np.argmin(distance, axis=1)]


def _area(panels: np.ndarray) -> np.ndarray:
    """Return the area vectors (panels, 3) [m²]."""
    return np.cross(panels[:, 2] - panels[:, 0], panels[:, 3] - panels[:, 1]) / 2


def _influence(points: np.ndarray, panels: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the source and dipole integrals (points, panels): ∫ 1/r dS and -∫ ∂(1/r)/∂n dS.

    r is the distance from one of the `points` (points, 3) [m]. A far panel counts as concentrated
    in its centre, and a near one is integrated exactly.
    """
    centre = panels.mean(axis=1)
    area_vector = _area(panels)
    area = np.linalg.norm(area_vector, axis=1)
    offset = centre - points[:, None]
    distance = np.linalg.norm(offset, axis=-1)
    half_length = np.max(np.linalg.norm(panels - centre[:, None], axis=-1), axis=1)
    near = np.nonzero(distance < 2 * _NEAR * half_length)

    distance[near] = 1.0  # avoids a division by zero in entries that are replaced below
    source = area / distance
    dipole = np.einsum("ijk,jk->ij", offset, area_vector) / distance**3

    point, panel = near
    normal = area_vector[panel] / area[panel, None]
    source[near], dipole[near] = _exact_influence(points[point], panels[panel], normal)
    return source, dipole


def _exact_influence(
    points: np.ndarray, panels: np.ndarray, normal: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the source and dipole integrals (pairs,) for pairs of a point and a plane panel.

    The dipole integral is the solid angle Ω of the panel. For a point at the height h above it,

        ∫ 1/r dS = Σ d ln((r₁ + r₂ + l) / (r₁ + r₂ - l)) - h |Ω|,

    summed over the edges. An edge has the length l, the distances r₁ and r₂ of its ends from the
    point, and the signed distance d from it within the panel's plane.
    """
    corner = panels - points[:, None]  # (pairs, 4, 3)
    r = np.linalg.norm(corner, axis=-1)
    first_triangle = _solid_angle(corner[:, :3], r[:, :3])
    second_triangle = _solid_angle(corner[:, [0, 2, 3]], r[:, [0, 2, 3]])
    solid_angle = first_triangle + second_triangle

    edge = np.roll(corner, -1, axis=1) - corner
    length = np.linalg.norm(edge, axis=-1)
    outward = np.cross(edge, normal[:, None]) / np.maximum(length, 1e-12)[..., None]
    edge_distance = np.einsum("mek,mek->me", corner, outward)
    r_sum = r + np.roll(r, -1, axis=1)
    logarithm = np.log((r_sum + length) / np.maximum(r_sum - length, 1e-12))
    # A triangular panel has one edge without length.
    edge_sum = np.where(length > 1e-9, edge_distance * logarithm, 0.0).sum(axis=1)

    height = np.abs(np.einsum("mk,mk->m", corner.mean(axis=1), normal))
    return edge_sum - height * np.abs(solid_angle), solid_angle


def _solid_angle(corner: np.ndarray, r: np.ndarray) -> np.ndarray:
    """Return the signed solid angle Ω of triangles (triangles, 3, 3) seen from the origin.

    With the corners a, b and c at the distances `r` (triangles, 3),
    tan(Ω/2) = a·(b × c) / (|a| |b| |c| + a·b |c| + a·c |b| + b·c |a|).

    Source: Van Oosterom and Strackee (1983).
    """
    a, b, c = np.moveaxis(corner, 1, 0)
    ra, rb, rc = r.T
    triple_product = np.einsum("mk,mk->m", a, np.cross(b, c))
    ab, ac, bc = (np.einsum("mk,mk->m", u, v) for u, v in ((a, b), (a, c), (b, c)))
    return 2 * np.arctan2(triple_product, ra * rb * rc + ab * rc + ac * rb + bc * ra)
