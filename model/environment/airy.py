"""Linear (Airy) waves in any depth: dispersion, group velocity and kinematics."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike, NDArray

_CIRCLE = np.exp(-2j * np.pi * np.arange(4096) / 4096)


def wavenumber(omega: ArrayLike, depth: float, gravity: float) -> NDArray:
    """Return the wavenumber of linear waves: omega² = g k tanh(k depth).

    Newton's method from Eckart's approximation, which is within 5 %, reaches machine precision.

    Parameters
    ----------
    omega : (...) array
        Angular frequency [rad/s].
    depth : float
        Water depth [m], `inf` for deep water.
    gravity : float
        [m/s²]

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
    a = omega**2 * depth / gravity
    safe = np.where(a > 0, a, 1.0)
    x = safe / np.sqrt(np.tanh(safe))
    for _ in range(4):  # the relative error falls from 5e-2 to 5e-4, 7e-8, 2e-15, rounding
        t = np.tanh(x)
        x = x - (x * t - safe) / (t + x * (1 - t**2))
    return np.where(a > 0, x, 0.0) / depth


def group_velocity(omega: float, depth: float, gravity: float) -> float:
    """Return the group velocity d omega / d k of linear waves [m/s].

    Parameters
    ----------
    omega : float
        Angular frequency [rad/s], above zero.
    depth : float
        Water depth [m], `inf` for deep water.
    gravity : float
        [m/s²]
    """
    k = float(wavenumber(omega, depth, gravity))
    kh = k * depth
    finite_depth = 2 * kh / np.sinh(2 * kh) if kh < 300 else 0.0
    return omega / (2 * k) * (1 + finite_depth)


def intrinsic_frequency(omega: NDArray, speed: float, depth: float, gravity: float) -> NDArray:
    """Return σ = ω - k U [rad/s] for a uniform current U [m/s] along the waves.

    It is NaN where an opposing current exceeds the group velocity and blocks the waves.
    """
    intrinsic = np.geomspace(1e-3, 1e3, 6000)  # interpolation errors are below 1e-6
    absolute = intrinsic + speed * wavenumber(intrinsic, depth, gravity)
    rising = slice(absolute.argmax() + 1)
    return omega * np.interp(omega, absolute[rising], (intrinsic / absolute)[rising], right=np.nan)


def doppler_shifted(
    omega: NDArray, heading: float, current: tuple[float, ...], depth: float, gravity: float
) -> NDArray:
    """Return the frequencies that give the wave kinematics in a current (x, y) [m/s], if any.

    Blocked waves keep σ = 2 ω, which is the limit in deep water.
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
    velocity : (..., n, 3) array
        Water velocity [1/s].
    acceleration : (..., n, 3) array
        Water acceleration [1/s²].
    pressure_head : (..., n) array
        Dynamic pressure over density times gravity [-].
    """

    velocity: NDArray
    acceleration: NDArray
    pressure_head: NDArray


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

    Parameters
    ----------
    omega : (n,) array
        Angular frequency [rad/s].
    wavenumber : (n,) array
        [rad/m], from `wavenumber`.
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
    along, vertical, pressure = _fields(omega, wavenumber, depth, position, heading)
    parts = along * np.cos(heading)[..., None], along * np.sin(heading)[..., None], vertical
    velocity = np.stack(np.broadcast_arrays(*parts), axis=-1)
    return WaveKinematics(velocity, 1j * omega[:, None] * velocity, pressure)


def _fields(omega, wavenumber, depth, position, heading) -> tuple[NDArray, NDArray, NDArray]:
    """Return velocity along the heading, velocity upwards and pressure head (..., n)."""
    k, position = (
        np.atleast_1d(np.asarray(wavenumber, dtype=float)),
        np.asarray(position, dtype=float),
    )
    z = _in_water(position[..., 2], depth)
    along = position[..., 0] * np.cos(heading) + position[..., 1] * np.sin(heading)
    phase = phase_factor(along[..., None] * k)
    horizontal, vertical, head = _depth_profiles(k, z[..., None], depth)
    return phase * (omega * horizontal), phase * (1j * omega * vertical), phase * head


def phase_factor(angle: NDArray) -> NDArray:
    """Return e^{-i angle} (...) of angles (...) [rad].

    From a table and the first terms of its series, five times as fast as sine and cosine.
    """
    step = 2 * np.pi / len(_CIRCLE)
    nearest = np.rint(angle * (1 / step))
    rest = angle - nearest * step
    square = rest * rest
    out = np.empty(angle.shape, dtype=complex)
    np.subtract(1.0, square * (0.5 - square * (1 / 24)), out=out.real)
    np.multiply(rest, square * (1 / 6) - 1.0, out=out.imag)
    out *= _CIRCLE[nearest.astype(int) & (len(_CIRCLE) - 1)]
    return out


def depth_profiles(
    omega: NDArray, wavenumber: NDArray, depth: float, height: NDArray
) -> tuple[NDArray, NDArray]:
    """Return the amplitudes of the velocity along the waves and upwards at points below x = y = 0.

    Per metre of wave amplitude. The velocity upwards is a quarter period ahead.

    Parameters
    ----------
    omega, wavenumber : (n,) array
        [rad/s], [rad/m]
    depth : float
        Water depth [m], `inf` for deep water.
    height : (z,) array
        Of the points above still water [m].

    Returns
    -------
    along, upwards : (z, n) array
        [1/s]
    """
    z = _in_water(height, depth)[:, None]
    along, upwards, _ = _depth_profiles(wavenumber, z, depth)
    return omega * along, omega * upwards


def _in_water(z: NDArray, depth: float) -> NDArray:
    """Return heights within the water; raise ValueError for a point below the seabed."""
    if (z < -depth * (1 + 1e-9)).any():
        raise ValueError(
            f"a point at z = {z.min():g} m lies below the seabed at {-depth:g} m; check depth and "
            "position"
        )
    return np.clip(z, -depth, 0.0)


def _depth_profiles(k, z, depth):
    """Return cosh k(z+h)/sinh kh, sinh k(z+h)/sinh kh and cosh k(z+h)/cosh kh without overflow.

    At k = 0 they are 0, 0 and 1.
    """
    decay = np.exp(k * z)
    if np.isinf(depth):
        still = k > 0
        return decay * still, decay * still, decay
    up, down = np.exp(-2 * k * (z + depth)), np.exp(-2 * k * depth)
    sink = np.where(k > 0, -np.expm1(-2 * k * depth), np.inf)
    both = decay * (1 + up)
    return both / sink, decay * (1 - up) / sink, both / (1 + down)
