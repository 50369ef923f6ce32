"""Added mass and wave force of members outside the potential flow; `strip` builds them.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.conventions import freeze, point_motion
from fowtio_model.environment.airy import doppler_shifted, wave_kinematics, wavenumber

_CHUNK = 2_000_000  # numbers of a wave field held at once


@dataclass(frozen=True, eq=False, kw_only=True)
class InertiaElements:
    """The strips and joints of the members outside the potential flow.

    Attributes
    ----------
    position : (elements, 3) array
        Centre of each element [m].
    added_mass : (elements, 3, 3) array
        Added mass in translation [kg].
    inertia : (elements, 3, 3) array
        Force per acceleration of the water [kg].
    pressure_area : (elements, 3) array
        Force per dynamic pressure [m²].
    volume : float
        Displaced [m³].
    centre : (3,) array
        Centre of buoyancy [m].
    stiffness : (6, 6) array
        Hydrostatic stiffness of the buoyancy, about the origin.
    diffracting : (elements, 3, 3) array, optional
        Further force per acceleration [kg], to be multiplied by the `diffraction_coefficient`.
    diffraction_radius : float or (elements,) array
        For that coefficient [m].
    column_radius : float or (elements,) array
        The radius of the elements of upright members, and zero for others [m].
    doppler : tuple of float
        Surface current (x, y) [m/s] that shifts the wave kinematics; empty for none.
    """

    position: np.ndarray
    added_mass: np.ndarray
    inertia: np.ndarray
    pressure_area: np.ndarray
    names: tuple[str, ...]
    volume: float
    centre: np.ndarray
    stiffness: np.ndarray
    diffracting: np.ndarray | None = None
    diffraction_radius: float | np.ndarray = 0.0
    column_radius: float | np.ndarray = 0.0
    doppler: tuple[float, ...] = ()

    def __post_init__(self) -> None:
        freeze(
            self,
            position=("s", 3),
            added_mass=("s", 3, 3),
            inertia=("s", 3, 3),
            diffracting=("s", 3, 3),
            pressure_area=("s", 3),
            centre=(3,),
            stiffness=(6, 6),
        )


def added_mass_of(elements: InertiaElements) -> np.ndarray:
    """Return the added mass (6, 6) of all elements about the origin.

    Source: Morison et al. (1950).
    """
    motion = point_motion(elements.position)
    return np.einsum("sai,sab,sbj->ij", motion, elements.added_mass, motion, optimize=True)


def wave_force_on(
    elements: InertiaElements,
    omega: ArrayLike,
    heading: ArrayLike,
    motion: np.ndarray | None = None,
    *,
    density: float,
    gravity: float,
    depth: float,
) -> np.ndarray:
    """Return Morison's inertia force and the pressure force on all elements, about the origin.

    Source: Morison et al. (1950).

    Parameters
    ----------
    elements : InertiaElements
        The strips and joints, held at rest.
    omega : (frequencies,) array
        Angular frequency [rad/s].
    heading : (...) array
        Direction of propagation [rad].
    motion : (elements, 3, dofs) array, optional
        Displacement of the elements per degree of freedom, by default per platform motion.
    density : float
        Water density [kg/m³].
    gravity : float
        Acceleration of gravity [m/s²].
    depth : float
        Water depth [m].

    Returns
    -------
    (..., frequencies, dofs) array
        Complex, per metre of wave amplitude [N/m, N m/m].
    """
    omega = np.asarray(omega, dtype=float)
    heading = np.asarray(heading, dtype=float)
    motion = point_motion(elements.position) if motion is None else motion
    dofs = motion.shape[-1]

    # Generalised forces per water acceleration (dofs, 3 × elements) and per pressure head.
    per_acceleration = np.einsum("sai,sab->isb", motion, elements.inertia).reshape(dofs, -1)
    per_head = np.einsum("sai,sa->is", motion, elements.pressure_area) * density * gravity

    force = np.empty((heading.size, len(omega), dofs), dtype=complex)
    block_size = max(1, _CHUNK // max(1, 3 * len(elements.position)))  # limits the memory
    for row, angle in enumerate(heading.ravel()):
        intrinsic = doppler_shifted(omega, angle, elements.doppler, depth, gravity)
        k = wavenumber(intrinsic, depth, gravity)
        for start in range(0, len(omega), block_size):
            block = slice(start, start + block_size)
            waves = wave_kinematics(intrinsic[block], k[block], depth, elements.position, angle)
            head = waves.pressure_head  # (elements, frequencies)
            acceleration = waves.acceleration.mT.reshape(-1, head.shape[-1])  # 3 rows per element
            force[row, block] = (per_acceleration @ acceleration + per_head @ head).T
            if elements.diffracting is not None:
                # MacCamy and Fuchs: the inertia coefficient of these members varies with k.
                mass = np.einsum("sai,sab->isb", motion, elements.diffracting).reshape(dofs, -1)
                radii, of_element = np.unique(elements.diffraction_radius, return_inverse=True)
                coefficient = diffraction_coefficient(np.outer(radii, k[block]))[of_element.ravel()]
                scaled = coefficient[:, None] * waves.acceleration.mT
                force[row, block] += (mass @ scaled.reshape(acceleration.shape)).T
    return force.reshape(*heading.shape, len(omega), dofs)


def with_diffraction(elements: InertiaElements) -> InertiaElements:
    """Return elements whose columns diffract short waves, and keep their force in long ones."""
    is_column = np.reshape(elements.column_radius, (-1, 1, 1)) > 0
    across = is_column * elements.inertia * [1.0, 1.0, 0.0]
    return replace(
        elements,
        inertia=elements.inertia - across,
        diffracting=across / 2,
        diffraction_radius=elements.column_radius,
    )


def diffraction_coefficient(ka: np.ndarray) -> np.ndarray:
    """Return the inertia coefficient of a cylinder of radius a at wavenumbers k; 2 in long waves.

    The phase lag of the force is omitted, as in OpenFAST.

    Source: MacCamy and Fuchs (1954).
    """
    ka = np.maximum(ka, 1e-9)
    return 4 / (np.pi * ka**2 * np.abs(scipy.special.h1vp(1, ka)))
