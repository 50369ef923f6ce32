"""Hydrodynamic coefficients of a hull without a free-surface solver.

The flow around the moving hull is solved for still water that acts as a rigid lid (zero frequency)
and as a surface without pressure (infinite frequency). The wave force is the pressure of the
undisturbed wave and, by the Haskind relation, its diffraction with the first of these flows
(heave: the second). Short waves on round columns follow MacCamy and Fuchs. Columns do not reflect
waves towards each other.

References
----------
J. N. Newman, Marine Hydrodynamics, MIT Press, 1977, sections 4.14 and 6.18.
R. C. MacCamy, R. A. Fuchs, Wave forces on piles, Beach Erosion Board TM 69, 1954.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.special import h2vp, j0

from model.conventions import point_motion
from model.environment.airy import wave_kinematics, wavenumber

_NEAR = 4.0  # panel lengths within which a panel is integrated exactly
SHORTEST = 1.8  # wavenumber times radius; J0 of the undisturbed wave vanishes at 2.4


@dataclass(frozen=True, eq=False, kw_only=True)
class HullFlow:
    """Panels of a hull and the flow that its motions make, without waves.

    Attributes
    ----------
    centre : (p, 3) array
        Of the panels [m].
    area : (p, 3) array
        Area vectors towards the water [m²].
    lid, open_surface : (p, 6) array
        Velocity potential per unit velocity of each platform motion, under a rigid lid and under a
        surface without pressure.
    """

    centre: NDArray
    area: NDArray
    lid: NDArray
    open_surface: NDArray

    @property
    def motion(self) -> NDArray:
        """Volume flow (p, 6) through the panels per unit velocity of each platform motion."""
        return np.einsum("pk,pki->pi", self.area, point_motion(self.centre))


def hull_flow(panels: ArrayLike, sunk: ArrayLike | None = None) -> HullFlow:
    """Return the flow around a moving hull in deep water at zero and infinite frequency.

    Parameters
    ----------
    panels : (p, 4, 3) array
        Corners of the wetted panels, counter-clockwise seen from the water [m].
    sunk : (p, 4, 3) array, optional
        The same panels for infinite frequency, where a deck at still water must lie below it [m].
    """
    panels = np.asarray(panels, dtype=float)
    lid, open_surface = _potentials(panels)
    if sunk is not None:
        open_surface = _potentials(np.asarray(sunk, dtype=float))[1]
    return HullFlow(
        centre=panels.mean(axis=1), area=_area(panels), lid=lid, open_surface=open_surface
    )


def _potentials(panels: NDArray) -> tuple[NDArray, NDArray]:
    """Return the potentials (p, 6) under a rigid lid and under a surface without pressure.

    The image of the hull above still water moves with it, or against it.
    """
    centre, area = panels.mean(axis=1), _area(panels)
    normal = area / np.linalg.norm(area, axis=1, keepdims=True)
    velocity = np.einsum("pk,pki->pi", normal, point_motion(centre))
    source, dipole = _influence(centre, panels)
    np.fill_diagonal(dipole, 2 * np.pi)
    image_source, image_dipole = _influence(centre, panels[:, ::-1] * [1.0, 1.0, -1.0])
    return (
        np.linalg.solve(dipole + image_dipole, -(source + image_source) @ velocity),
        np.linalg.solve(dipole - image_dipole, -(source - image_source) @ velocity),
    )


def still_added_mass(flow: HullFlow, density: float) -> tuple[NDArray, NDArray]:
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
) -> NDArray:
    """Return the force of waves on a hull that is held.

    Parameters
    ----------
    omega : (n,) array
        Angular frequencies [rad/s], with waves no shorter than SHORTEST allows.
    heading : (m,) array
        Directions of propagation [rad].
    radius : (p,) array
        Radius at still water of the round column that each panel belongs to [m]; 0 for other
        shapes.
    depth : float
        Of the water [m].
    density : float
        Of the water [kg/m³].
    gravity : float
        [m/s²]

    Returns
    -------
    (m, n, 6) array
        Complex, per metre of wave amplitude [N/m, N m/m].
    """
    omega = np.asarray(omega, dtype=float)
    k = wavenumber(omega, depth, gravity)
    short = column_diffraction(k * np.asarray(radius)[:, None])  # (p, n)
    potential = np.concatenate(
        [flow.lid[:, :2], flow.open_surface[:, 2:3], flow.lid[:, 3:]], axis=1
    )
    across = np.array([1, 1, 0, 1, 1, 1], dtype=bool)
    out = np.empty((len(np.atleast_1d(heading)), len(omega), 6), dtype=complex)
    for row, angle in enumerate(np.atleast_1d(heading)):
        field = wave_kinematics(omega, k, depth, flow.centre, angle)
        head = gravity * field.pressure_head
        flux = np.einsum("pk,pnk->pn", flow.area, field.acceleration)
        for motions, factor in ((across, short), (~across, 1.0)):
            force = (factor * head).T @ flow.motion[:, motions]
            force = force + (factor * flux).T @ potential[:, motions]
            out[row][:, motions] = -density * force
    return out


def column_diffraction(ka: ArrayLike) -> NDArray:
    """Return the wave force across a round column over that without waves of its own.

    Parameters
    ----------
    ka : (...) array
        Wavenumber times radius, up to SHORTEST.

    Returns
    -------
    (...) array
        Complex; 1 for long waves.

    References
    ----------
    MacCamy and Fuchs 1954. Without its own waves the column has twice the force of the undisturbed
    wave's pressure, 2 J0(ka) after integration over its circle.
    """
    ka = np.maximum(np.asarray(ka, dtype=float), 1e-6)
    return -2j / (np.pi * ka**2 * h2vp(1, ka) * j0(ka))


def panel_radius(centre: NDArray, columns: Sequence[tuple[float, float, float]]) -> NDArray:
    """Return the radius of the nearest column for every panel.

    Parameters
    ----------
    centre : (p, 3) array
        Of the panels [m].
    columns : sequence of (float, float, float)
        x and y of the axis, and radius at still water [m].

    Returns
    -------
    (p,) array
        [m]
    """
    x, y, radius = np.array(columns, dtype=float).T
    distance = np.hypot(centre[:, :1] - x, centre[:, 1:2] - y)
    return radius[np.argmin(distance, axis=1)]


def _area(panels: NDArray) -> NDArray:
    """Return the area vectors (p, 3) [m²]."""
    return np.cross(panels[:, 2] - panels[:, 0], panels[:, 3] - panels[:, 1]) / 2


def _influence(points: NDArray, panels: NDArray) -> tuple[NDArray, NDArray]:
    """Return the integrals (i, j) of 1/r and of its normal derivative over panels j from points i.

    Far panels count as points; near ones are integrated exactly.
    """
    centre, area = panels.mean(axis=1), _area(panels)
    size = np.linalg.norm(area, axis=1)
    way = centre - points[:, None]
    distance = np.linalg.norm(way, axis=-1)
    reach = np.max(np.linalg.norm(panels - centre[:, None], axis=-1), axis=1)
    i, j = np.nonzero(distance < 2 * _NEAR * reach)
    distance[i, j] = 1.0
    source = size / distance
    dipole = np.einsum("ijk,jk->ij", way, area) / distance**3
    source[i, j], dipole[i, j] = _exact(points[i], panels[j], area[j] / size[j, None])
    return source, dipole


def _exact(points: NDArray, panels: NDArray, normal: NDArray) -> tuple[NDArray, NDArray]:
    """Return the same integrals for pairs (m) of a point and a plane panel, in closed form."""
    corner = panels - points[:, None]
    r = np.linalg.norm(corner, axis=-1)
    angle = _solid_angle(corner[:, :3], r[:, :3]) + _solid_angle(
        corner[:, [0, 2, 3]], r[:, [0, 2, 3]]
    )
    edge = np.roll(corner, -1, axis=1) - corner
    length = np.linalg.norm(edge, axis=-1)
    outward = np.cross(edge, normal[:, None]) / np.maximum(length, 1e-12)[..., None]
    inside = np.einsum("mek,mek->me", corner, outward)
    both = r + np.roll(r, -1, axis=1)
    stretch = np.log((both + length) / np.maximum(both - length, 1e-12))
    height = np.abs(np.einsum("mk,mk->m", corner.mean(axis=1), normal))
    lines = np.where(length > 1e-9, inside * stretch, 0.0).sum(axis=1)
    return lines - height * np.abs(angle), angle


def _solid_angle(corner: NDArray, r: NDArray) -> NDArray:
    """Return the signed solid angle (m) of triangles (m, 3, 3) seen from the origin.

    r (m, 3) are the distances of the corners.

    References
    ----------
    A. Van Oosterom, J. Strackee, IEEE Trans. Biomed. Eng. 30 (1983) 125.
    """
    a, b, c = np.moveaxis(corner, 1, 0)
    ra, rb, rc = r.T
    volume = np.einsum("mk,mk->m", a, np.cross(b, c))
    ab, ac, bc = (np.einsum("mk,mk->m", u, v) for u, v in ((a, b), (a, c), (b, c)))
    return 2 * np.arctan2(volume, ra * rb * rc + ab * rc + ac * rb + bc * ra)
