"""Inertia and buoyancy of slender members outside the potential flow (Morison), as in HydroDyn.

Across its axis a strip has the added mass rho Ca A and, in accelerated water, the force rho (Ca +
Cp) A. Along it the terms exist only where the member tapers. A joint has the dynamic pressure on
the net area of the ends that meet there and the added mass of half spheres on them. Each member
floats as a closed body. Waves act up to still water.

References
----------
OpenFAST, HydroDyn theory manual, section on strip theory.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.conventions import freeze, point_motion, weight_stiffness
from model.environment.airy import wave_kinematics, wavenumber

_STRIPS = 6  # per length scale, with two Gauss points each: short waves act near the surface
_CHUNK = 2_000_000  # numbers of a wave field held at once


@dataclass(frozen=True, eq=False, kw_only=True)
class InertiaElements:
    """Members outside the potential flow, s elements.

    Attributes
    ----------
    position : (s, 3) array
        [m]
    added_mass : (s, 3, 3) array
        [kg]
    inertia : (s, 3, 3) array
        Force per acceleration of the water [kg].
    pressure_area : (s, 3) array
        Force per dynamic pressure [m²].
    volume : float
        Displaced [m³].
    centre : (3,) array
        Of the buoyancy [m].
    stiffness : (6, 6) array
        Of the buoyancy, about the origin.
    """

    position: NDArray
    added_mass: NDArray
    inertia: NDArray
    pressure_area: NDArray
    names: tuple[str, ...]
    volume: float
    centre: NDArray
    stiffness: NDArray

    def __post_init__(self) -> None:
        freeze(
            self,
            position=("s", 3),
            added_mass=("s", 3, 3),
            inertia=("s", 3, 3),
            pressure_area=("s", 3),
            centre=(3,),
            stiffness=(6, 6),
        )


def added_mass_of(elements: InertiaElements) -> NDArray:
    """Return the added mass (6, 6) of all elements about the origin."""
    motion = point_motion(elements.position)
    return np.einsum("sai,sab,sbj->ij", motion, elements.added_mass, motion, optimize=True)


def wave_force_on(
    elements: InertiaElements,
    omega: ArrayLike,
    heading: ArrayLike,
    *,
    density: float,
    gravity: float,
    depth: float,
) -> NDArray:
    """Return the wave force on all elements about the origin.

    Parameters
    ----------
    omega : (n,) array
        Angular frequency [rad/s].
    heading : (...) array
        Direction of propagation [rad].
    density : float
        Of the water [kg/m³].
    gravity : float
        [m/s²]
    depth : float
        Water depth [m].

    Returns
    -------
    (..., n, 6) array
        Complex, per metre of wave amplitude [N/m, N m/m].
    """
    omega, heading = np.asarray(omega, dtype=float), np.asarray(heading, dtype=float)
    motion = point_motion(elements.position)
    from_acceleration = np.einsum("sai,sab->isb", motion, elements.inertia).reshape(6, -1)
    from_pressure = np.einsum("sai,sa->is", motion, elements.pressure_area) * density * gravity
    k = wavenumber(omega, depth, gravity)
    out = np.empty((heading.size, len(omega), 6), dtype=complex)
    count = max(1, _CHUNK // max(1, 3 * len(elements.position)))
    for row, angle in enumerate(heading.ravel()):
        for start in range(0, len(omega), count):
            part = slice(start, start + count)
            field = wave_kinematics(omega[part], k[part], depth, elements.position, angle)
            head = field.pressure_head
            acceleration = field.acceleration.swapaxes(-1, -2).reshape(-1, head.shape[-1])
            out[row, part] = (from_acceleration @ acceleration + from_pressure @ head).T
    return out.reshape(*heading.shape, len(omega), 6)


def strips(
    start: ArrayLike,
    end: ArrayLike,
    diameter: ArrayLike,
    *,
    added: ArrayLike,
    pressure: ArrayLike,
    axial_added: ArrayLike,
    axial_pressure: ArrayLike,
    density: float,
    length_scale: float,
) -> tuple[NDArray, NDArray, NDArray, NDArray]:
    """Return the wetted strips of a member.

    Parameters
    ----------
    start, end : (3,) array
        Ends of the axis in any order [m].
    diameter : (2,) array
        At both ends [m].
    added, pressure, axial_added, axial_pressure : (2,) array
        Coefficients Ca, Cp, AxCa and AxCp at both ends [-].
    density : float
        Of the water [kg/m³].
    length_scale : float
        Cube root of the volume of the hull [m], which sets the length of the strips.

    Returns
    -------
    position : (s, 3) array
        [m]
    added_mass, inertia : (s, 3, 3) array
        [kg]
    pressure_area : (s, 3) array
        [m²]
    """
    start, end = np.asarray(start, dtype=float), np.asarray(end, dtype=float)
    full = float(np.linalg.norm(end - start))
    axis = (end - start) / full
    along, length = _wetted_points(start[2], end[2], full, length_scale / _STRIPS)

    def at(ends: ArrayLike) -> NDArray:
        first, last = np.asarray(ends, dtype=float)
        return first + (last - first) * along

    radius, slope = at(diameter) / 2, float(np.diff(np.asarray(diameter))[0]) / (2 * full)
    lengthwise = np.outer(axis, axis)
    across = np.eye(3) - lengthwise
    mass = density * np.pi * radius**2 * length
    axial = (2 * at(axial_added) * abs(slope) * mass)[:, None, None] * lengthwise
    side = (2 * np.pi * radius * slope * length * at(axial_pressure))[:, None] * axis
    return (
        start + along[:, None] * (end - start),
        (at(added) * mass)[:, None, None] * across + axial,
        ((at(added) + at(pressure)) * mass)[:, None, None] * across + axial,
        side,
    )


def joint_end(
    area: ArrayLike, volume: ArrayLike, *, added: float, pressure: float, density: float
) -> tuple[NDArray, NDArray, NDArray]:
    """Return added mass, inertia and pressure area of the member ends that meet in a joint.

    Parameters
    ----------
    area : (3,) array
        Sum of their outward area vectors [m²].
    volume : (3,) array
        Sum of half spheres on them, along the same normals [m³].
    added, pressure : float
        Coefficients AxCa and AxCp [-].
    density : float
        Of the water [kg/m³].

    Returns
    -------
    added_mass, inertia : (3, 3) array
        [kg]
    pressure_area : (3,) array
        [m²]
    """
    volume = np.asarray(volume, dtype=float)
    size = np.linalg.norm(volume)
    mass = added * density * np.outer(volume, volume) / size if size > 1e-9 else np.zeros((3, 3))
    return mass, mass, -pressure * np.asarray(area, dtype=float)


def buoyancy(
    start: ArrayLike, end: ArrayLike, diameter: ArrayLike, *, density: float, gravity: float
) -> tuple[float, NDArray, NDArray]:
    """Return volume, centre and stiffness of the wetted part of a closed member.

    The result is exact for a cylinder that pierces the water at any angle. A cone is cut with its
    diameter at the water line.

    Parameters
    ----------
    start, end : (3,) array
        [m]
    diameter : (2,) array
        At both ends [m].
    density : float
        Of the water [kg/m³].
    gravity : float
        [m/s²]

    Returns
    -------
    volume : float
        [m³]
    centre : (3,) array
        [m]
    stiffness : (6, 6) array
        About the origin.
    """
    low, high = np.asarray(start, dtype=float), np.asarray(end, dtype=float)
    radius = np.asarray(diameter, dtype=float) / 2
    if low[2] > high[2]:
        low, high, radius = high, low, radius[::-1]
    full, rise = np.linalg.norm(high - low), high[2] - low[2]
    wet = 0.0 if low[2] >= 0 else min(1.0, -low[2] / rise) if high[2] > 0 else 1.0
    length, axis = wet * full, (high - low) / full
    r0, r1 = radius[0], radius[0] + wet * (radius[1] - radius[0])
    volume = np.pi * length * (r0**2 + r0 * r1 + r1**2) / 3
    moment = low * volume + axis * np.pi * length**2 * (r0**2 + 2 * r0 * r1 + 3 * r1**2) / 12
    stiffness = np.zeros((6, 6))
    if wet > 0 and high[2] > 0:
        moment = moment + _oblique_cut(axis, r1)
        stiffness = _waterplane(low + length * axis, axis, r1, density * gravity)
    centre = moment / volume if volume > 0 else low
    return volume, centre, stiffness + weight_stiffness(-density * volume, centre, gravity)


def _wetted_points(z0: float, z1: float, full: float, strip: float) -> tuple[NDArray, NDArray]:
    """Return positions along a member (0 to 1) and lengths [m] of its wetted Gauss points."""
    if min(z0, z1) >= 0:
        return np.zeros(0), np.zeros(0)
    cut = z0 / (z0 - z1) if max(z0, z1) > 0 else None
    first, last = (0.0, 1.0) if cut is None else (0.0, cut) if z0 < 0 else (cut, 1.0)
    count = int(np.ceil((last - first) * full / strip))
    x, w = np.polynomial.legendre.leggauss(2)
    step = (last - first) / count
    along = first + step * (np.arange(count)[:, None] + (x + 1) / 2).ravel()
    return along, np.tile(w / 2, count) * step * full


def _oblique_cut(axis: NDArray, radius: float) -> NDArray:
    """Return the difference of the first moment (3) between a level cut and one normal to the axis.

    Both cuts pass through the same point of the axis, which points up. The volume does not change.
    On the side towards which the member tilts the wetted part reaches further.
    """
    tilt = np.hypot(axis[0], axis[1])
    if tilt < 1e-12:
        return np.zeros(3)
    tangent, quarter = tilt / axis[2], np.pi * radius**4 / 4
    # in the section, times the cosine of the tilt
    towards = np.append(axis[:2] / tilt, 0.0) - tilt * axis
    return towards / axis[2] * tangent * quarter + axis * tangent**2 * quarter / 2


def _waterplane(point: NDArray, axis: NDArray, radius: float, weight: float) -> NDArray:
    """Return the stiffness (6, 6) of the ellipse in which a tilted cylinder cuts still water.

    weight is rho g [N/m³].
    """
    area = np.pi * radius**2 / axis[2]
    tilt = np.hypot(axis[0], axis[1])
    e = axis[:2] / tilt if tilt > 1e-12 else np.array([1.0, 0.0])
    long, short = area * (radius / axis[2]) ** 2 / 4, area * radius**2 / 4
    second = (
        short * np.eye(2) + (long - short) * np.outer(e, e) + area * np.outer(point[:2], point[:2])
    )
    x, y = area * point[:2]
    out = np.zeros((6, 6))
    out[2, 2:5] = out[2:5, 2] = area, y, -x
    out[3, 3], out[4, 4] = second[1, 1], second[0, 0]
    out[3, 4] = out[4, 3] = -second[0, 1]
    return weight * out
