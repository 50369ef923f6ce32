"""Mean horizontal drift force from the waves that a body sends out (far-field momentum)."""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from model.environment.airy import group_velocity, wavenumber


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
