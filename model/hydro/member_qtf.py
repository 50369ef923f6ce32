"""Second-order forces of waves on slender members, at difference frequencies.

The water around a moving body has the Lagrangian ½ wᵀ m w - V p per element of volume V and added
mass m, with the velocity w of the body relative to the water and the pressure p of the undisturbed
waves. The force on the body follows from it by Lagrange's equations, up to the moving surface of
the water. To second order, with the gradient G of the water's velocity v, the motion x of the
element and the rotation θ of the body, it is

    ρ V (∂G/∂t x + G v) - G m w - d/dt (θ × m w - m (θ × w) - m G x),

and with the relative rise ζ at a member that leaves the water, per horizontal area A,
ρ A ζ ∂v/∂t - d/dt (m' w ζ) and forces upwards. The mean horizontal force of a regular wave is then
k/ω times the power that the body takes from it.

Waves that a column throws back push it on. Their mean force is that on a fixed cylinder of the same
radius, over the depth of the column.

References
----------
R. C. T. Rainey, "A new equation for calculating wave loads on offshore structures", J. Fluid
Mechanics 204 (1989) 295 (forces on slender members from the energy of the water).
R. C. MacCamy and R. A. Fuchs, "Wave forces on piles: a diffraction theory", 1954.
M. S. Longuet-Higgins and R. W. Stewart, "Radiation stress and mass transport in gravity waves", J.
Fluid Mechanics 13 (1962) 481 (long waves that travel with the groups).
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy
from numpy.typing import NDArray

from model.conventions import point_motion, skew
from model.environment.airy import depth_profiles, group_velocity, wave_kinematics, wavenumber
from model.hydro.far_field import far_field_drift

_ORDERS = np.arange(12)  # of the waves around a column, enough up to k a = 5
_AROUND = np.linspace(0, 2 * np.pi, 72, endpoint=False)  # rad
_DEEP = 1e5  # m, deep for any wave
_LONG = 200  # wavenumbers of long waves that forces are interpolated between


@dataclass(frozen=True, eq=False, kw_only=True)
class DriftMembers:
    """Members of a hull in s elements, c of which leave the water.

    Attributes
    ----------
    position : (s, 3) array
        [m]
    volume : (s,) array
        [m³]
    added_mass : (s, 3, 3) array
        [kg]
    radius : (s,) array
        Of upright members, which scatter waves, zero for others [m].
    surface_position : (c, 3) array
        [m]
    surface_area : (c,) array
        Horizontal [m²].
    surface_added_mass : (c, 3, 3) array
        Per metre of rise of the water [kg/m].
    depth, gravity, density : float
        Of the water [m], [m/s²], [kg/m³].
    """

    position: NDArray
    volume: NDArray
    added_mass: NDArray
    radius: NDArray
    surface_position: NDArray
    surface_area: NDArray
    surface_added_mass: NDArray
    depth: float
    gravity: float
    density: float


def member_drift(members: DriftMembers, omega: NDArray, heading: float, motion: NDArray) -> NDArray:
    """Return the transfer functions of members that follow and accelerate the water.

    Without the waves that they scatter, see `scattered_drift`.

    Parameters
    ----------
    omega : (n,) array
        Of the waves [rad/s], above zero.
    heading : float
        Direction of propagation [rad].
    motion : (n, 6) complex array
        Of the platform per metre of wave amplitude.

    Returns
    -------
    (n, n, 6) complex array
        T(ω, ω') about the moving reference point, in fixed axes [N/m², N m/m²].
    """
    change = 1j * np.subtract.outer(omega, omega)[..., None]
    force, momentum = _in_water(members, omega, heading, motion)
    above, above_momentum = _at_surface(members, omega, heading, motion)
    out = force + above - change * (momentum + above_momentum)
    return out + _long_waves(members, omega, heading)


def _pairs(left: NDArray, right: NDArray) -> NDArray:
    """Return the slow part (n, n, d) of left (n, d, m) times right (n, m), summed over m."""
    both = np.einsum("idm,jm->ijd", left, right.conj(), optimize=True) / 4
    return both + both.conj().swapaxes(0, 1)


def _kinematics(
    members: DriftMembers, position: NDArray, omega: NDArray, heading: float
) -> tuple[NDArray, NDArray, NDArray]:
    """Return velocity (n, s, 3), its gradient (n, s, 3, 3) and elevation (n, s) of the waves."""
    k = wavenumber(omega, members.depth, members.gravity)
    waves = wave_kinematics(omega, k, members.depth, position, heading)
    velocity = waves.velocity.swapaxes(0, 1)
    gradient = np.zeros((*velocity.shape, 3), dtype=complex)
    for j, part in enumerate((np.cos(heading), np.sin(heading))):
        gradient[..., j] = -1j * part * k[:, None, None] * velocity
    gradient[..., 2] = gradient[..., 2, :]
    gradient[..., 2, 2] = -gradient[..., 0, 0] - gradient[..., 1, 1]
    return velocity, gradient, waves.pressure_head.T


def _in_water(
    members: DriftMembers, omega: NDArray, heading: float, motion: NDArray
) -> tuple[NDArray, NDArray]:
    """Return forces on the elements and momentum of the water around them (n, n, 6)."""
    velocity, gradient, _ = _kinematics(members, members.position, omega, heading)
    rate, arms = 1j * omega[:, None, None], point_motion(members.position)
    moved = np.einsum("sad,nd->nsa", arms, motion)
    relative = rate * moved - velocity
    water = (members.density * members.volume)[:, None]
    around = np.einsum("sab,nsb->nsa", members.added_mass, relative)
    turned = skew(motion[:, 3:])

    def pairs(left: NDArray, right: NDArray) -> NDArray:
        """Return forces (n, n, 6) of matrices (n, s, 3, 3) times vectors (n, s, 3)."""
        on_platform = np.einsum("sad,nsab->ndsb", arms, left, optimize=True)
        return _pairs(on_platform.reshape(len(omega), 6, -1), right.reshape(len(omega), -1))

    def moments(left: NDArray, right: NDArray) -> NDArray:
        """Return the moments (n, n, 6) of arms times forces (n, s, 3)."""
        crossed = np.moveaxis(skew(left), 2, 1).reshape(len(omega), 3, -1)
        return np.pad(_pairs(crossed, right.reshape(len(omega), -1)), [(0, 0), (0, 0), (3, 0)])

    force = pairs(gradient, water * velocity - around)
    force += pairs(rate[..., None] * gradient, water * moved)
    first = rate * (water * velocity - around)
    force += moments(moved - motion[:, None, :3], first) + moments(around, relative)
    turning = np.broadcast_to(turned[:, None], gradient.shape)
    momentum = pairs(turning, around) - pairs(members.added_mass @ turning, relative)
    return force, momentum - pairs(members.added_mass @ gradient, moved)


def _at_surface(
    members: DriftMembers, omega: NDArray, heading: float, motion: NDArray
) -> tuple[NDArray, NDArray]:
    """Return forces and momentum (n, n, 6) between still water and the waves."""
    velocity, _, elevation = _kinematics(members, members.surface_position, omega, heading)
    rate, arms = 1j * omega[:, None, None], point_motion(members.surface_position)
    moved = np.einsum("sad,nd->nsa", arms, motion)
    relative, rise = rate * moved - velocity, elevation - moved[..., 2]
    around = np.einsum("sab,nsb->nsa", members.surface_added_mass, relative)
    water = members.density * members.surface_area

    def pairs(left: NDArray, right: NDArray) -> NDArray:
        """Return forces (n, n, 6) of vectors (n, s, 3) times numbers (n, s)."""
        return _pairs(np.einsum("sad,nsa->nds", arms, left, optimize=True), right)

    def upwards(left: NDArray, right: NDArray) -> NDArray:
        """Return the same of numbers (n, s) times numbers."""
        return _pairs(np.einsum("sd,ns->nds", arms[:, 2], left), right)

    k = wavenumber(omega, members.depth, members.gravity)[:, None]
    force = pairs(water[:, None] * rate * velocity, rise)
    force -= upwards(water * rate[..., 0] * velocity[..., 2], elevation)
    for j, part in enumerate((np.cos(heading), np.sin(heading), 0.0)):
        slope = -1j * part * k * elevation
        force += upwards(members.gravity * water * slope, moved[..., j])
        force -= upwards(water * velocity[..., j] / 2, velocity[..., j])
        force -= upwards(around[..., j] / 2, relative[..., j])
    return force, pairs(around, rise)


def _long_waves(members: DriftMembers, omega: NDArray, heading: float) -> NDArray:
    """Return the forces (n, n, 6) of the long waves that travel with the groups."""
    change, depth = 1j * np.subtract.outer(omega, omega), members.depth
    number = wavenumber(omega, depth, members.gravity)
    apart = np.subtract.outer(number, number)
    grid = np.linspace(0, max(apart.max(), 1e-6), _LONG)
    inside = _long_wave_force(members, grid, heading)
    out = np.empty((*apart.shape, 6), dtype=complex)
    for d, (real, imag) in enumerate(zip(inside.real.T, inside.imag.T, strict=True)):
        out[..., d] = np.interp(np.abs(apart), grid, real)
        out[..., d] += 1j * np.sign(apart) * np.interp(np.abs(apart), grid, imag)
    potential = long_wave_potential(omega, depth, members.gravity)
    return (change * potential)[..., None] * out


def long_wave_potential(omega: NDArray, depth: float, gravity: float) -> NDArray:
    """Return the velocity potential (n, n) at still water that second order adds to two waves.

    Per product of their amplitudes, at the difference of their frequencies omega (n,).
    """
    k, g = wavenumber(omega, depth, gravity), gravity
    change, apart = np.subtract.outer(omega, omega), np.abs(np.subtract.outer(k, k))

    def product(one: NDArray, other: NDArray) -> NDArray:
        return _pairs(one[:, None, None], other[:, None])[..., 0]

    along, up = k * g / omega, 1j * omega
    steeper = 1j * ((g * k) ** 2 - omega**4) / omega
    forcing = -1j * change * (product(along, along) + product(up, up))
    forcing -= product(np.ones_like(up), steeper)
    inertia = g * apart * np.tanh(apart * min(depth, _DEEP)) - change**2
    same = apart == 0
    return np.where(same, 0.0, forcing / np.where(same, 1.0, inertia))


def _long_wave_force(members: DriftMembers, number: NDArray, heading: float) -> NDArray:
    """Return the force (k, 6) of long waves per rate of their potential at still water."""
    direction = np.array([np.cos(heading), np.sin(heading), 0.0])
    position = np.concatenate([members.position, members.surface_position])
    height, deep = position[:, 2], min(members.depth, _DEEP)
    phase = np.exp(-1j * np.outer(number, position @ direction))
    down = np.exp(np.outer(number, height))
    echo = np.exp(-np.outer(number, height + 2 * deep))
    over = phase / (1 + np.exp(-2 * number * deep))[:, None]
    level, upwards = over * (down + echo), over * (down - echo) * number[:, None]
    gradient = level[..., None] * (-1j * number[:, None, None] * direction)
    gradient[..., 2] += upwards
    size = len(members.position)
    water = members.density * members.volume[:, None, None] * np.eye(3) + members.added_mass
    onto = np.einsum("sad,sab->sdb", point_motion(members.position), water)
    area = members.density * members.surface_area[:, None]
    above = area * point_motion(members.surface_position)[:, 2]
    return np.einsum("sdb,ksb->kd", onto, gradient[:, :size]) - level[:, size:] @ above


def scattered_drift(
    members: DriftMembers, omega: NDArray, heading: float, motion: NDArray
) -> NDArray:
    """Return the mean force of the waves that upright members throw back and send out.

    Each strip scatters like a part of a deep column that moves; the waves of all strips add up.

    Parameters
    ----------
    omega, heading, motion
        As of `member_drift`.

    Returns
    -------
    (n, 2) array
        In surge and sway per amplitude squared [N/m²].
    """
    upright = members.radius > 0
    position, radius = members.position[upright], members.radius[upright]
    depth, g = members.depth, members.gravity
    k = wavenumber(omega, depth, g)
    along, top = depth_profiles(omega, k, depth, position[:, 2])[0], omega / np.tanh(k * depth)
    length = members.volume[upright] / (np.pi * radius**2)
    speed = np.array([group_velocity(float(w), depth, g) for w in omega])
    whole = speed / top  # integral of the squared profile over the depth
    weight = (length[:, None] * along / top / whole).T
    around = np.stack([np.cos(_AROUND), np.sin(_AROUND)])
    ahead = np.array([np.cos(heading), np.sin(heading)])
    from_waves, from_motion = _scattered(k[:, None] * radius, _AROUND - heading)
    body = (
        1j * omega[:, None, None] * np.einsum("sad,nd->nsa", point_motion(position)[:, :2], motion)
    )
    arriving = np.exp(-1j * k[:, None] * (position[:, :2] @ ahead)) * (along / top).T
    waves = arriving[..., None] * from_waves
    waves -= (body / top[:, None, None]) @ around * from_motion[..., None]
    waves *= weight[..., None] * np.exp(1j * k[:, None, None] * (position[:, :2] @ around))
    kochin = 4 * speed[:, None] / k[:, None] * waves.sum(axis=1)
    water = {"depth": depth, "density": members.density, "gravity": g}
    still, headings = np.zeros((1, 6)), np.array([heading])
    return np.array(
        [
            far_field_drift(
                np.pad(h[:, None], [(0, 0), (6, 0)]), _AROUND, still, headings, w, **water
            )[0]
            for h, w in zip(kochin, omega, strict=True)
        ]
    )


def _scattered(x: NDArray, angle: NDArray) -> tuple[NDArray, NDArray]:
    """Return the waves (n, s, t) that columns scatter, and those (n, s) that they radiate.

    For radius times wavenumber x (n, s), at angles (t,) from the heading of the waves.
    """
    slopes = scipy.special.h1vp(_ORDERS, x[..., None]).conj()
    terms = np.where(_ORDERS == 0, 1, 2) * scipy.special.jvp(_ORDERS, x[..., None]) / slopes
    return terms @ np.cos(np.outer(_ORDERS, angle)), 1 / slopes[..., 1]
