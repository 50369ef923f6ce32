"""Radiation damping (Haskind's relation) and mean drift from the far field of a body."""

from __future__ import annotations

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.conventions import MIRROR_XZ, turn_about_z
from model.environment.airy import group_velocity, wavenumber

_MIRROR_YZ = np.diag([-1.0, 1, 1, 1, -1, -1])
SYMMETRIES = {
    "none": (2 * np.pi, (np.eye(6),)),
    "xz": (np.pi, (np.eye(6), MIRROR_XZ)),
    "xz yz": (np.pi / 2, (np.eye(6), MIRROR_XZ, _MIRROR_YZ, _MIRROR_YZ @ MIRROR_XZ)),
    "three-fold xz": (
        np.pi / 3,
        tuple(
            turn_about_z(k * 2 * np.pi / 3) @ m for k in range(3) for m in (np.eye(6), MIRROR_XZ)
        ),
    ),
}
"""Sector of headings [rad] that determines all others, and the images that fill the circle."""


def sector_headings(symmetry: str, step: float) -> NDArray:
    """Return headings that divide the sector of a symmetry into equal steps.

    Parameters
    ----------
    symmetry : str
        Of SYMMETRIES.
    step : float
        Approximate step [rad].

    Returns
    -------
    (b,) array
        Headings [rad], both ends of the sector included.
    """
    sector = SYMMETRIES[symmetry][0]
    return np.linspace(0.0, sector, round(sector / step) + 1)


def far_field_damping(
    force: ArrayLike, symmetry: str, omega: float, *, depth: float, density: float, gravity: float
) -> NDArray:
    """Return the radiation damping from the excitation of waves from all directions.

    B = k / (8 pi rho g c_g) times the integral of X X^H over the heading. The result is positive
    semi-definite. The trapezoidal rule is exact once 2 pi over the step exceeds twice the number of
    harmonics of X, which is about k times the radius of the hull.

    Parameters
    ----------
    force : (b, 6) array
        Complex excitation per metre of wave amplitude at `sector_headings` [N/m, N m/m].
    symmetry : str
        Of SYMMETRIES.
    omega : float
        Angular frequency [rad/s].
    depth : float
        Water depth [m], `inf` for deep water.
    density : float
        Of the water [kg/m³].
    gravity : float
        [m/s²]

    Returns
    -------
    (6, 6) array
        [N s/m, N s, N m s]

    References
    ----------
    J. N. Newman, The exciting forces on fixed bodies in waves, J. Ship Research 6 (1962) 10.
    J. N. Newman, Marine Hydrodynamics, MIT Press, 1977, section 6.18.
    """
    force = np.asarray(force)
    weight = np.ones(len(force))
    if symmetry == "none":
        weight[-1] = 0.0  # the first heading again
    else:
        weight[[0, -1]] = 0.5
    mean = np.einsum("b,bi,bj->ij", weight, force, np.conj(force)).real / weight.sum()
    images = SYMMETRIES[symmetry][1]
    mean = np.sum([image @ mean @ image.T for image in images], axis=0) / len(images)
    k = float(wavenumber(omega, depth, gravity))
    return k / (4 * density * gravity * group_velocity(omega, depth, gravity)) * mean


def far_field_drift(
    kochin: NDArray,
    direction: NDArray,
    velocity: NDArray,
    heading: NDArray,
    omega: float,
    *,
    depth: float,
    density: float,
    gravity: float,
) -> NDArray:
    """Return the mean drift force in surge and sway per amplitude squared.

    F = ρ g k² / (16 π ω c_g) ∫ |H(θ)|² (cos β - cos θ) dθ, in deep water ρ k² / 8π times the
    integral, for a body that takes no energy from the waves; sines for sway.

    Parameters
    ----------
    kochin : (t, 6 + m) complex array
        Kochin functions of motions with unit velocity, and of the waves of m headings scattered at
        the fixed body [m³/s].
    direction : (t,) array
        Uniform around the circle [rad].
    velocity : (m, 6) complex array
        Of the body per metre of wave amplitude [1/s]; zero for a fixed one.
    heading : (m,) array
        [rad]
    omega, depth, density, gravity : float
        [rad/s], [m], [kg/m³], [m/s²]

    Returns
    -------
    (m, 2) array
        [N/m²]

    References
    ----------
    H. Maruo, The drift of a body floating on waves, J. Ship Research 4 (1960) 1.
    J. N. Newman, The drift force and moment on ships in waves, J. Ship Research 11 (1967) 51.
    """
    total = kochin[:, 6:] + kochin[:, :6] @ velocity.T
    power = np.abs(total) ** 2 * (2 * np.pi / len(direction))
    outgoing = np.stack([np.cos(direction), np.sin(direction)])
    incoming = np.stack([np.cos(heading), np.sin(heading)], axis=1)
    k = float(wavenumber(omega, depth, gravity))
    factor = density * gravity * k**2 / (16 * np.pi * omega * group_velocity(omega, depth, gravity))
    return factor * (incoming * power.sum(axis=0)[:, None] - (outgoing @ power).T)
