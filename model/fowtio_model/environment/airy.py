"""Linear (Airy) waves in any depth: dispersion, group velocity and kinematics.

Theory: docs/theory/floater.md#waves
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike

_CIRCLE = np.exp(-2j * np.pi * np.arange(4096) / 4096)


def wavenumber(omega: ArrayLike, depth: float, gravity: float) -> np.ndarray:
    """Return the wavenumber of linear waves: omega² = g k tanh(k depth).

    Newton's method from Eckart's approximation, which is within 5 %, reaches machine precision.

    Source: DNV-RP-C205, linear wave theory.

    Parameters
    ----------
    omega : (...) array
        Angular frequency [rad/s].
    depth : float
        Water depth [m], `inf` for deep water.
    gravity : float
        Acceleration of gravity [m/s²].

    Returns
    -------
    (...) array
        Wavenumber [rad/m], zero at zero frequency.

    Raises
    ------
    ValueError
        If the depth is not positive.
    """
    if not depth > 0:
        raise ValueError(f"depth is {depth} m; it must be positive (numpy.inf for deep water)")
    omega = np.asarray(omega, dtype=float)
    if np.isinf(depth):
        return omega**2 / gravity

    # Solve kh tanh(kh) = ω² h / g. Zero frequency gets a dummy, which avoids 0 / 0.
    deep_water_kh = omega**2 * depth / gravity
    target = np.where(deep_water_kh > 0, deep_water_kh, 1.0)
    kh = target / np.sqrt(np.tanh(target))
    for _ in range(4):  # the relative error falls from 5e-2 to 5e-4, 7e-8, 2e-15, rounding
        tanh = np.tanh(kh)
        kh = kh - (kh * tanh - target) / (tanh + kh * (1 - tanh**2))
    return np.where(deep_water_kh > 0, kh, 0.0) / depth


def group_velocity(omega: float, depth: float, gravity: float) -> float:
    """Return the group velocity d omega / d k of linear waves [m/s].

    Source: DNV-RP-C205, linear wave theory.

    Parameters
    ----------
    omega : float
        Angular frequency [rad/s], above zero.
    depth : float
        Water depth [m], `inf` for deep water.
    gravity : float
        Acceleration of gravity [m/s²].
    """
    k = float(wavenumber(omega, depth, gravity))
    kh = k * depth
    finite_depth = 2 * kh / np.sinh(2 * kh) if kh < 300 else 0.0  # sinh would overflow
    return omega / (2 * k) * (1 + finite_depth)


def intrinsic_frequency(
    omega: np.ndarray, speed: float, depth: float, gravity: float
) -> np.ndarray:
    """Return σ = ω - k U [rad/s] for a uniform current U [m/s] along the waves.

    It is NaN where an opposing current exceeds the group velocity and blocks the waves.

    Source: DNV-RP-C205, waves in a current.
    """
    # ω(σ) is explicit, so it is tabulated and inverted. Its maximum is the blocking frequency.
    intrinsic = np.geomspace(1e-3, 1e3, 6000)  # interpolation errors are below 1e-6
    absolute = intrinsic + speed * wavenumber(intrinsic, depth, gravity)
    rising = slice(absolute.argmax() + 1)
    return omega * np.interp(omega, absolute[rising], (intrinsic / absolute)[rising], right=np.nan)


def doppler_shifted(
    omega: np.ndarray, heading: float, current: tuple[float, ...], depth: float, gravity: float
) -> np.ndarray:
    """Return the intrinsic frequencies σ = ω - k U [rad/s] of waves in a current (x, y) [m/s].

    U is the current along the `heading` [rad]. σ is the frequency seen from the moving water, and
    determines the wave kinematics. Waves that the current blocks get σ = 2 ω, the value at which
    blocking begins in deep water.

    Source: DNV-RP-C205, waves in a current.
    """
    if not any(current):
        return omega
    speed = current[0] * np.cos(heading) + current[1] * np.sin(heading)
    shifted = intrinsic_frequency(omega, speed, depth, gravity)
    return np.where(np.isnan(shifted), 2 * omega, shifted)


class WaveKinematics(NamedTuple):
    """Complex amplitudes per metre of wave amplitude.

    Attributes
    ----------
    velocity : (..., frequencies, 3) array
        Water velocity [1/s].
    acceleration : (..., frequencies, 3) array
        Water acceleration [1/s²].
    pressure_head : (..., frequencies) array
        Dynamic pressure over density times gravity [-].
    """

    velocity: np.ndarray
    acceleration: np.ndarray
    pressure_head: np.ndarray


def wave_kinematics(
    omega: ArrayLike,
    wavenumber: ArrayLike,
    depth: float,
    position: ArrayLike,
    heading: ArrayLike = 0.0,
) -> WaveKinematics:
    """Return velocity, acceleration and dynamic pressure of linear waves of unit amplitude.

    The elevation is Re{e^{i(omega t - k (x cos b + y sin b))}}. Points above still water take the
    values at z = 0 (no stretching). At zero frequency velocity and acceleration are zero.

    Source: DNV-RP-C205, linear wave theory.

    Parameters
    ----------
    omega : (frequencies,) array
        Angular frequency [rad/s].
    wavenumber : (frequencies,) array
        Wavenumber k at each frequency [rad/m].
    depth : float
        Water depth [m], `inf` for deep water.
    position : (..., 3) array
        Points [m].
    heading : (...) array
        Direction of propagation b [rad]. It broadcasts with the leading axes of `position`.

    Raises
    ------
    ValueError
        If a point lies below the seabed.
    """
    omega = np.atleast_1d(np.asarray(omega, dtype=float))
    heading = np.asarray(heading, dtype=float)
    along, vertical, pressure = _in_wave_plane(omega, wavenumber, depth, position, heading)
    parts = along * np.cos(heading)[..., None], along * np.sin(heading)[..., None], vertical
    velocity = np.stack(np.broadcast_arrays(*parts), axis=-1)
    return WaveKinematics(velocity, 1j * omega[:, None] * velocity, pressure)


def _in_wave_plane(
    omega: np.ndarray, wavenumber: ArrayLike, depth: float, position: ArrayLike, heading: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the velocity along the heading, the upward one and the pressure head of unit waves.

    All three are complex amplitudes (..., frequencies) at the positions (..., 3) [m].
    """
    k = np.atleast_1d(np.asarray(wavenumber, dtype=float))
    position = np.asarray(position, dtype=float)
    z = _in_water(position[..., 2], depth)
    distance = position[..., 0] * np.cos(heading) + position[..., 1] * np.sin(heading)
    phase = phase_factor(distance[..., None] * k)
    horizontal, vertical, head = _depth_profiles(k, z[..., None], depth)
    return phase * (omega * horizontal), phase * (1j * omega * vertical), phase * head


def phase_factor(angle: np.ndarray) -> np.ndarray:
    """Return e^{-i angle} (...) of angles (...) [rad].

    The nearest entry of a table of the unit circle is corrected by a Taylor series. This is five
    times as fast as sine and cosine.
    """
    step = 2 * np.pi / len(_CIRCLE)
    nearest = np.rint(angle * (1 / step))
    rest = angle - nearest * step

    # For the small rest r, exp(-i r) ≈ (1 - r²/2 + r⁴/24) - i (r - r³/6).
    square = rest * rest
    factor = np.empty(angle.shape, dtype=complex)
    np.subtract(1.0, square * (0.5 - square * (1 / 24)), out=factor.real)
    np.multiply(rest, square * (1 / 6) - 1.0, out=factor.imag)
    factor *= _CIRCLE[nearest.astype(int) & (len(_CIRCLE) - 1)]  # modulo a power of two
    return factor


def depth_profiles(
    omega: np.ndarray, wavenumber: np.ndarray, depth: float, height: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the amplitudes of the horizontal and the vertical water velocity at some heights.

    Per metre of wave amplitude. The velocity upwards is a quarter period ahead.

    Source: DNV-RP-C205, linear wave theory.

    Parameters
    ----------
    omega, wavenumber : (frequencies,) array
        Angular frequency [rad/s] and wavenumber [rad/m].
    depth : float
        Water depth [m], `inf` for deep water.
    height : (points,) array
        Coordinate z of the points, negative below still water [m].

    Returns
    -------
    along, upwards : (points, frequencies) array
        Velocity amplitudes [m/s per m].
    """
    z = _in_water(height, depth)[:, None]
    along, upwards, _ = _depth_profiles(wavenumber, z, depth)
    return omega * along, omega * upwards


def _in_water(z: np.ndarray, depth: float) -> np.ndarray:
    """Return heights within the water; raise ValueError for a point below the seabed."""
    if (z < -depth * (1 + 1e-9)).any():
        raise ValueError(
            f"a point at z = {z.min():g} m lies below the seabed at {-depth:g} m; check depth and "
            "position"
        )
    return np.clip(z, -depth, 0.0)


def _depth_profiles(
    k: np.ndarray, z: np.ndarray, depth: float
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return cosh k(z+h)/sinh kh, sinh k(z+h)/sinh kh and cosh k(z+h)/cosh kh in the depth h.

    They are the profiles of horizontal velocity, vertical velocity and pressure in Airy waves. At
    k = 0 they are 0, 0 and 1.
    """
    decay = np.exp(k * z)
    if np.isinf(depth):
        oscillates = k > 0
        return decay * oscillates, decay * oscillates, decay

    # All hyperbolic functions are divided by exp(kh) / 2, so that none overflows.
    seabed_image = np.exp(-2 * k * (z + depth))
    cosh_z = decay * (1 + seabed_image)
    sinh_z = decay * (1 - seabed_image)
    cosh_kh = 1 + np.exp(-2 * k * depth)
    sinh_kh = np.where(k > 0, -np.expm1(-2 * k * depth), np.inf)
    return cosh_z / sinh_kh, sinh_z / sinh_kh, cosh_z / cosh_kh
