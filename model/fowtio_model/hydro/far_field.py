"""Radiation damping (Haskind's relation) and mean drift from the far field of a body.

Theory: docs/theory/floater.md#boundary-element-method
"""

from __future__ import annotations

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import MIRROR_XZ, turn_about_z
from fowtio_model.environment.airy import group_velocity, wavenumber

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


def sector_headings(symmetry: str, step: float) -> np.ndarray:
    """Return headings that divide the sector of a symmetry into equal steps.

    Parameters
    ----------
    symmetry : str
        Symmetry of the hull, a key of SYMMETRIES.
    step : float
        Approximate step [rad].

    Returns
    -------
    (headings,) array
        Headings [rad], both ends of the sector included.
    """
    sector, _ = SYMMETRIES[symmetry]
    return np.linspace(0.0, sector, round(sector / step) + 1)


def far_field_damping(
    force: ArrayLike, symmetry: str, omega: float, *, depth: float, density: float, gravity: float
) -> np.ndarray:
    """Return the radiation damping from the excitation of waves from all directions.

    B = k / (8 pi rho g c_g) times the integral of X X^H over the heading. The result is positive
    semi-definite. The trapezoidal rule is exact once 2 pi over the step exceeds twice the number of
    harmonics of X, which is about k times the radius of the hull.

    Source: Newman (1962); Newman (1977), section 6.18.

    Parameters
    ----------
    force : (headings, 6) array
        Complex excitation per metre of wave amplitude at `sector_headings` [N/m, N m/m].
    symmetry : str
        Symmetry of the hull, a key of SYMMETRIES.
    omega : float
        Angular frequency [rad/s].
    depth : float
        Water depth [m], `inf` for deep water.
    density : float
        Water density [kg/m³].
    gravity : float
        Acceleration of gravity [m/s²].

    Returns
    -------
    (6, 6) array
        Damping matrix [N s/m, N s, N m s]
    """
    force = np.asarray(force)
    weight = np.ones(len(force))
    if symmetry == "none":
        weight[-1] = 0.0  # the first heading again
    else:
        weight[[0, -1]] = 0.5
    mean_square = np.einsum("b,bi,bj->ij", weight, force, np.conj(force)).real / weight.sum()

    # The mirror images and rotations of the sector fill the circle.
    _, images = SYMMETRIES[symmetry]
    mean_square = np.sum([image @ mean_square @ image.T for image in images], axis=0) / len(images)
    k = float(wavenumber(omega, depth, gravity))
    return k / (4 * density * gravity * group_velocity(omega, depth, gravity)) * mean_square


def far_field_drift(
    kochin: np.ndarray,
    direction: np.ndarray,
    velocity: np.ndarray,
    heading: np.ndarray,
    omega: float,
    *,
    depth: float,
    density: float,
    gravity: float,
) -> np.ndarray:
    """Return the mean drift force in surge and sway per amplitude squared.

    In surge it is F = ρ g k² / (16 π ω c_g) ∫ |H(θ)|² (cos β - cos θ) dθ, with the wavenumber k and
    the group velocity c_g. Sway has sines instead of cosines. The Kochin function H is the
    far-field amplitude of the outgoing waves. The body must take no energy from the waves.

    Source: Maruo (1960); Newman (1967).

    Parameters
    ----------
    kochin : (directions, 6 + headings) complex array
        Kochin functions of motions with unit velocity, and of the waves of each heading scattered
        at the fixed body [m³/s].
    direction : (directions,) array
        Directions θ of the Kochin functions H, uniform around the circle [rad].
    velocity : (headings, 6) complex array
        Velocity of the body per metre of wave amplitude [1/s]; zero for a fixed one.
    heading : (headings,) array
        Directions of propagation β of the incident waves [rad].
    omega, depth, density, gravity : float
        Wave frequency [rad/s], water depth [m], water density [kg/m³] and gravity [m/s²].

    Returns
    -------
    (headings, 2) array
        Force in surge and sway [N/m²].
    """
    radiated = kochin[:, :6] @ velocity.T
    diffracted = kochin[:, 6:]
    power = np.abs(diffracted + radiated) ** 2 * (2 * np.pi / len(direction))  # |H|² dθ

    # The force is the momentum that this power loses by its change of direction.
    outgoing = np.stack([np.cos(direction), np.sin(direction)])
    incoming = np.stack([np.cos(heading), np.sin(heading)], axis=1)
    k = float(wavenumber(omega, depth, gravity))
    factor = density * gravity * k**2 / (16 * np.pi * omega * group_velocity(omega, depth, gravity))
    return factor * (incoming * power.sum(axis=0)[:, None] - (outgoing @ power).T)
