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

Every first-order quantity is linear in its causes: the incident wave of each frequency, and the
displacement, velocity and acceleration of the platform. The sums over the elements are therefore
formed once for a heading, for each pair of causes, and then serve any motion.

Source: Rainey (1989), for forces on slender members from the energy of the water;
MacCamy and Fuchs (1954); Longuet-Higgins and Stewart (1962), for long waves that travel with the
groups.

Theory: docs/theory/floater.md#waves
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy

from fowtio_model.conventions import point_motion, skew
from fowtio_model.environment.airy import (
    depth_profiles,
    group_velocity,
    wave_kinematics,
    wavenumber,
)
from fowtio_model.hydro.far_field import far_field_drift
from fowtio_model.reuse import shared_results

_ORDERS = np.arange(12)  # of the waves around a column, enough up to k a = 5
_AROUND = np.linspace(0, 2 * np.pi, 72, endpoint=False)  # rad
_X, _Y, _Z = range(3)
_DEEP = 1e5  # m, deep for any wave
_LONG = 200  # wavenumbers of long waves that forces are interpolated between
_MOTION_CAUSES = 18  # displacement, velocity and acceleration in the six degrees of freedom
_KEPT_HEADINGS = 24  # the sums of one take 3 MB for 95 frequencies


@dataclass(frozen=True, eq=False, kw_only=True)
class DriftMembers:
    """The submerged elements of a hull's members, and the waterlines where they leave the water.

    Attributes
    ----------
    position : (elements, 3) array
        Centre of each element [m].
    volume : (elements,) array
        Displaced volume [m³].
    added_mass : (elements, 3, 3) array
        Added mass in translation [kg].
    radius : (elements,) array
        Radius of upright members, which scatter waves; zero for others [m].
    surface_position : (waterlines, 3) array
        Points at which the axes cross still water [m].
    surface_area : (waterlines,) array
        Waterplane area [m²].
    surface_added_mass : (waterlines, 3, 3) array
        Per metre of rise of the water [kg/m].
    depth, gravity, density : float
        Water depth [m], acceleration of gravity [m/s²] and water density [kg/m³].
    """

    position: np.ndarray
    volume: np.ndarray
    added_mass: np.ndarray
    radius: np.ndarray
    surface_position: np.ndarray
    surface_area: np.ndarray
    surface_added_mass: np.ndarray
    depth: float
    gravity: float
    density: float


def member_drift(
    members: DriftMembers, omega: np.ndarray, heading: float, motion: np.ndarray
) -> np.ndarray:
    """Return the difference-frequency QTF of slender members.

    It omits the waves that they scatter, whose mean force is the `scattered_drift`.

    Source: Rainey (1989).

    Parameters
    ----------
    members : DriftMembers
        The elements of the hull.
    omega : (frequencies,) array
        Wave frequencies [rad/s], above zero.
    heading : float
        Direction of propagation [rad].
    motion : (frequencies, 6) complex array
        RAOs of the platform [m/m, rad/m].

    Returns
    -------
    (frequencies, frequencies, 6) complex array
        T(ω, ω') about the moving reference point, in fixed axes [N/m², N m/m²].
    """
    force, momentum, bound_waves = _summed_terms(members, tuple(omega), heading)
    # The amplitudes (frequencies, causes) of the causes in a regular wave of each frequency
    rate = 1j * omega[:, None]
    causes = np.hstack([np.eye(len(omega)), motion, rate * motion, rate**2 * motion])
    force, momentum = (
        np.einsum("ia,abd,jb->ijd", causes, term, causes.conj(), optimize=True)
        for term in (force, momentum)
    )
    d_dt = 1j * np.subtract.outer(omega, omega)[..., None]  # at the difference frequencies
    return force - d_dt * momentum + bound_waves


@shared_results(_KEPT_HEADINGS)
def _summed_terms(
    members: DriftMembers, frequencies: tuple[float, ...], heading: float
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return force and fluid momentum (causes, causes, 6), and the QTF of the bound waves."""
    omega = np.array(frequencies)
    force, momentum = _submerged_terms(members, omega, heading)
    waterline_force, waterline_momentum = _waterline_terms(members, omega, heading)
    bound_waves = _bound_wave_qtf(members, omega, heading)
    return force + waterline_force, momentum + waterline_momentum, bound_waves


def _unit_motions(omega: np.ndarray) -> np.ndarray:
    """Return the platform's displacement (causes, 6) per unit of each cause."""
    return np.eye(len(omega) + _MOTION_CAUSES, 6, k=-len(omega))


def _due_to_waves(values: np.ndarray) -> np.ndarray:
    """Extend values (frequencies, ...) that only the incident waves cause to (causes, ...)."""
    return np.concatenate([values, np.zeros((_MOTION_CAUSES, *values.shape[1:]))])


def _rate(values: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return the time derivative (causes, ...) of a quantity that does not depend on acceleration.

    What is proportional to the platform's displacement becomes so to its velocity, and so on.
    """
    of_waves, of_motions = np.split(values, [len(omega)])
    return np.concatenate([(1j * omega * of_waves.T).T, np.roll(of_motions, 6, axis=0)])


def _product_qtf(left: np.ndarray, right: np.ndarray) -> np.ndarray:
    """Return the difference-frequency QTF of a sum of products of first-order quantities.

    T(ω, ω') = Σ (a(ω) b*(ω') + a*(ω') b(ω)) / 4, where a is `left` (causes, outputs, terms)
    and b is `right` (causes, terms). T has the shape (causes, causes, outputs).
    """
    first_term = np.einsum("idm,jm->ijd", left, right.conj(), optimize=True) / 4
    return first_term + first_term.conj().swapaxes(0, 1)


def _incident_flow(
    members: DriftMembers, position: np.ndarray, omega: np.ndarray, heading: float
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the flow of Airy waves of unit amplitude at positions (points, 3) [m].

    Returns
    -------
    velocity : (causes, points, 3) complex array
        Water velocity v [m/s per m].
    gradient : (causes, points, 3, 3) complex array
        Entry [i, j] is ∂v_i/∂x_j [1/s per m].
    pressure_head : (causes, points) complex array
        Dynamic pressure over ρ g, which equals the elevation at z = 0 [m per m].
    """
    k = wavenumber(omega, members.depth, members.gravity)
    waves = wave_kinematics(omega, k, members.depth, position, heading)
    velocity = waves.velocity.swapaxes(0, 1)

    # The flow varies as exp(-i k (x cos β + y sin β)) with the heading β.
    gradient = np.zeros((*velocity.shape, 3), dtype=complex)
    gradient[..., _X] = -1j * np.cos(heading) * k[:, None, None] * velocity
    gradient[..., _Y] = -1j * np.sin(heading) * k[:, None, None] * velocity
    # Irrotational flow has a symmetric gradient, and incompressible flow has no divergence.
    gradient[..., :, _Z] = gradient[..., _Z, :]
    gradient[..., _Z, _Z] = -gradient[..., _X, _X] - gradient[..., _Y, _Y]
    return _due_to_waves(velocity), _due_to_waves(gradient), _due_to_waves(waves.pressure_head.T)


def _submerged_terms(
    members: DriftMembers, omega: np.ndarray, heading: float
) -> tuple[np.ndarray, np.ndarray]:
    """Return the QTFs (causes, causes, 6) of force and fluid momentum below still water.

    An element of volume V and added mass m has the displacement x, the rotation θ, and the velocity
    w relative to the water. With the water's velocity v and its gradient G,

        force = G (ρ V v - m w) + ρ V ∂G/∂t x,
        momentum = θ × m w - m (θ × w) - m G x.

    The second-order load on the hull is force - d(momentum)/dt, which `member_drift` forms. Both
    are summed over the elements as forces and moments on the platform. Two pure moments are added
    to the force: that of the first-order force on its rotated lever, and the Munk moment m w × w.
    """
    motion = _unit_motions(omega)
    count = len(motion)
    velocity, gradient, _ = _incident_flow(members, members.position, omega, heading)
    # Indices: cause n, element s, the axes a and b (x, y or z), and platform DOF d.
    per_dof = point_motion(members.position)
    displacement = np.einsum("sad,nd->nsa", per_dof, motion)
    relative_velocity = _rate(displacement, omega) - velocity
    displaced_mass = (members.density * members.volume)[:, None]
    added_momentum = np.einsum("sab,nsb->nsa", members.added_mass, relative_velocity)

    def product(matrix: np.ndarray, vector: np.ndarray) -> np.ndarray:
        """Return the platform's QTF of the forces matrix · vector at the elements."""
        on_platform = np.einsum("sad,nsab->ndsb", per_dof, matrix, optimize=True)
        return _product_qtf(on_platform.reshape(count, 6, -1), vector.reshape(count, -1))

    def cross_moment(left: np.ndarray, right: np.ndarray) -> np.ndarray:
        """Return the platform's QTF of the pure moments left × right at the elements."""
        cross_matrix = np.moveaxis(skew(left), 2, 1).reshape(count, 3, -1)
        moment = _product_qtf(cross_matrix, right.reshape(count, -1))
        return np.pad(moment, [(0, 0), (0, 0), (3, 0)])  # the three forces are zero

    impulse = displaced_mass * velocity - added_momentum  # ρ V v - m w; its rate is a force
    force = product(gradient, impulse)
    force += product(_rate(gradient, omega), displaced_mass * displacement)

    # The rotation of the hull changes the lever of the first-order force.
    first_order_force = _rate(impulse, omega)
    lever_change = displacement - motion[:, None, :3]  # x less the platform's translation
    munk_moment = cross_moment(added_momentum, relative_velocity)
    force += cross_moment(lever_change, first_order_force) + munk_moment

    rotation = np.broadcast_to(skew(motion[:, 3:])[:, None], gradient.shape)  # θ ×
    momentum = (
        product(rotation, added_momentum)
        - product(members.added_mass @ rotation, relative_velocity)
        - product(members.added_mass @ gradient, displacement)
    )
    return force, momentum


def _waterline_terms(
    members: DriftMembers, omega: np.ndarray, heading: float
) -> tuple[np.ndarray, np.ndarray]:
    """Return the QTFs (causes, causes, 6) of force and fluid momentum at the waterlines.

    A member of waterplane area A and added mass m' per metre has the displacement x, and the
    velocity w relative to the water's velocity v. The elevation η immerses it by ζ = η - x_z:

        force = ρ A ζ ∂v/∂t,
        further upward force = ρ A (g x·∇η - η ∂v_z/∂t - v·v / 2) - w·m' w / 2,
        momentum = m' w ζ.
    """
    velocity, _, elevation = _incident_flow(members, members.surface_position, omega, heading)
    acceleration = _rate(velocity, omega)
    per_dof = point_motion(members.surface_position)
    displacement = np.einsum("sad,nd->nsa", per_dof, _unit_motions(omega))
    relative_velocity = _rate(displacement, omega) - velocity
    immersion = elevation - displacement[..., _Z]
    added_momentum = np.einsum("sab,nsb->nsa", members.surface_added_mass, relative_velocity)
    rho_area = members.density * members.surface_area

    def times_immersion(vector: np.ndarray) -> np.ndarray:
        """Return the platform's QTF of a vector (causes, waterlines, 3) times ζ."""
        return _product_qtf(np.einsum("sad,nsa->nds", per_dof, vector, optimize=True), immersion)

    def upward(left: np.ndarray, right: np.ndarray) -> np.ndarray:
        """Return the platform's QTF of upward forces left · right (causes, waterlines)."""
        return _product_qtf(np.einsum("sd,ns->nds", per_dof[:, _Z], left), right)

    k = _due_to_waves(wavenumber(omega, members.depth, members.gravity))[:, None]
    force = times_immersion(rho_area[:, None] * acceleration)
    force -= upward(rho_area * acceleration[..., _Z], elevation)
    # The three dot products of the upward force, axis by axis.
    for axis, cosine in enumerate((np.cos(heading), np.sin(heading), 0.0)):
        wave_slope = -1j * cosine * k * elevation
        force += upward(members.gravity * rho_area * wave_slope, displacement[..., axis])
        force -= upward(rho_area * velocity[..., axis] / 2, velocity[..., axis])
        force -= upward(added_momentum[..., axis] / 2, relative_velocity[..., axis])
    return force, times_immersion(added_momentum)


def _bound_wave_qtf(members: DriftMembers, omega: np.ndarray, heading: float) -> np.ndarray:
    """Return the QTF (frequencies, frequencies, 6) of the long waves bound to the wave groups.

    Two waves bind one of the frequency ω - ω' and the wavenumber k - k' (Longuet-Higgins and
    Stewart 1962). Its force is proportional to the rate ∂φ/∂t of its potential.
    """
    k = wavenumber(omega, members.depth, members.gravity)
    delta_k = np.subtract.outer(k, k)

    # The force per ∂φ/∂t depends on k - k' alone, so a table serves all pairs. A negative
    # wavenumber has the complex conjugate.
    grid = np.linspace(0, max(delta_k.max(), 1e-6), _LONG)
    table = _long_wave_force(members, grid, heading)
    force = np.empty((*delta_k.shape, 6), dtype=complex)
    for dof, column in enumerate(table.T):
        force[..., dof] = np.interp(np.abs(delta_k), grid, column.real)
        force[..., dof] += 1j * np.sign(delta_k) * np.interp(np.abs(delta_k), grid, column.imag)

    d_dt = 1j * np.subtract.outer(omega, omega)
    potential = long_wave_potential(omega, members.depth, members.gravity)
    return (d_dt * potential)[..., None] * force


def long_wave_potential(omega: np.ndarray, depth: float, gravity: float) -> np.ndarray:
    """Return the QTF (frequencies, frequencies) of the second-order potential φ₂ at z = 0 [1/s].

    At the differences of the frequencies `omega` [rad/s], it solves the free-surface condition

        L φ₂ = -∂(u² + w²)/∂t - η ∂(L φ₁)/∂z,   L = ∂²/∂t² + g ∂/∂z,

    where the first-order waves have the potential φ₁, the velocity (u, w) and the elevation η.

    Source: Longuet-Higgins and Stewart (1962).
    """
    k = wavenumber(omega, depth, gravity)
    delta_omega = np.subtract.outer(omega, omega)
    delta_k = np.abs(np.subtract.outer(k, k))

    def product(one: np.ndarray, other: np.ndarray) -> np.ndarray:
        """Return the QTF of the product of two first-order quantities (frequencies,)."""
        return _product_qtf(one[:, None, None], other[:, None])[..., 0]

    # The amplitudes of u, w, η and ∂(L φ₁)/∂z at z = 0, in Airy waves of unit amplitude.
    u = k * gravity / omega
    w = 1j * omega
    elevation = np.ones_like(w)
    dz_l_phi1 = 1j * ((gravity * k) ** 2 - omega**4) / omega
    forcing = -1j * delta_omega * (product(u, u) + product(w, w))
    forcing -= product(elevation, dz_l_phi1)

    # L is a factor for the bound wave. It vanishes on the diagonal, where φ₂ is set to zero.
    operator = gravity * delta_k * np.tanh(delta_k * min(depth, _DEEP)) - delta_omega**2
    diagonal = delta_k == 0
    return np.where(diagonal, 0.0, forcing / np.where(diagonal, 1.0, operator))


def _long_wave_force(members: DriftMembers, k: np.ndarray, heading: float) -> np.ndarray:
    """Return the force (wavenumbers, 6) of waves per ∂φ/∂t of their potential at the origin.

    The waves have the wavenumbers k [rad/m]. An element of volume V and added mass m gets the
    inertia force (ρ V + m) ∂∇φ/∂t, and a waterplane area the pressure -ρ ∂φ/∂t.
    """
    position = np.concatenate([members.position, members.surface_position])
    elements = slice(len(members.position))
    waterlines = slice(len(members.position), None)

    potential, gradient = _unit_potential(position, k, heading, min(members.depth, _DEEP))

    # s: element, a and b: x, y or z, d: platform DOF, k: wavenumber
    mass = members.density * members.volume[:, None, None] * np.eye(3) + members.added_mass
    per_acceleration = np.einsum("sad,sab->sdb", point_motion(members.position), mass)
    inertia_force = np.einsum("sdb,ksb->kd", per_acceleration, gradient[:, elements])
    rho_area = members.density * members.surface_area[:, None]
    per_potential = rho_area * point_motion(members.surface_position)[:, _Z]
    return inertia_force - potential[:, waterlines] @ per_potential


def _unit_potential(
    position: np.ndarray, k: np.ndarray, heading: float, depth: float
) -> tuple[np.ndarray, np.ndarray]:
    """Return the wave potential φ (wavenumbers, points) and its gradient (wavenumbers, points, 3).

    φ = exp(-i k s) cosh k(z + h) / cosh kh in the finite depth h, where s is the distance of a
    `position` (points, 3) along the heading. It is 1 at the origin.
    """
    direction = np.array([np.cos(heading), np.sin(heading), 0.0])
    # The hyperbolic functions are written with decaying exponentials, which cannot overflow.
    decay = np.exp(np.outer(k, position[:, _Z]))
    seabed_image = np.exp(-np.outer(k, position[:, _Z] + 2 * depth))
    phase = np.exp(-1j * np.outer(k, position @ direction))
    scale = phase / (1 + np.exp(-2 * k * depth))[:, None]
    potential = scale * (decay + seabed_image)
    gradient = potential[..., None] * (-1j * k[:, None, None] * direction)
    gradient[..., _Z] += scale * (decay - seabed_image) * k[:, None]
    return potential, gradient


def scattered_drift(
    members: DriftMembers, omega: np.ndarray, heading: float, motion: np.ndarray
) -> np.ndarray:
    """Return the mean drift force of the waves that upright members diffract and radiate.

    Each strip scatters its share of the waves of a moving vertical cylinder that reaches the
    seabed. The far fields of all strips add up to a Kochin function, from which `far_field_drift`
    gives the force.

    Source: MacCamy and Fuchs (1954), for the diffracted waves; Maruo (1960), for their force.

    Parameters
    ----------
    members : DriftMembers
        The elements of the hull.
    omega : (frequencies,) array
        Wave frequencies [rad/s], above zero.
    heading : float
        Direction of propagation [rad].
    motion : (frequencies, 6) complex array
        RAOs of the platform [m/m, rad/m].

    Returns
    -------
    (frequencies, 2) array
        In surge and sway per amplitude squared [N/m²].
    """
    kochin = _kochin_functions(members, tuple(omega), heading)
    velocity = 1j * omega[:, None] * motion
    water = {"depth": members.depth, "density": members.density, "gravity": members.gravity}
    forces = [
        far_field_drift(kochin[n], _AROUND, velocity[[n]], np.array([heading]), frequency, **water)
        for n, frequency in enumerate(omega)
    ]
    return np.concatenate(forces)


@shared_results(_KEPT_HEADINGS)
def _kochin_functions(
    members: DriftMembers, frequencies: tuple[float, ...], heading: float
) -> np.ndarray:
    """Return those (frequencies, directions, 7) of six unit velocities and of the incident wave."""
    omega = np.array(frequencies)
    upright = members.radius > 0
    position = members.position[upright]
    radius = members.radius[upright]
    length = members.volume[upright] / (np.pi * radius**2)
    depth = members.depth
    k = wavenumber(omega, depth, members.gravity)
    group_speed = np.array([group_velocity(float(w), depth, members.gravity) for w in omega])

    # With the depth profile f(z) of the waves, a strip has the share f dz / ∫ f² dz of a column.
    water_speed, _ = depth_profiles(omega, k, depth, position[:, _Z])
    surface_speed = omega / np.tanh(k * depth)
    profile_integral = group_speed / surface_speed
    share = (length[:, None] * water_speed / surface_speed / profile_integral).T

    # The far fields (frequencies, strips, directions) interfere with the phases of the positions.
    outward = np.stack([np.cos(_AROUND), np.sin(_AROUND)])
    weight = share[..., None] * np.exp(1j * k[:, None, None] * (position[:, :2] @ outward))
    weight *= (4 * group_speed / k)[:, None, None]
    distance = position[:, :2] @ np.array([np.cos(heading), np.sin(heading)])
    incident = np.exp(-1j * k[:, None] * distance) * (water_speed / surface_speed).T
    diffracted, radiated = _cylinder_far_field(k[:, None] * radius, _AROUND - heading)
    of_wave = (weight * incident[..., None] * diffracted).sum(axis=1)

    # Indices: frequency n, strip s, direction t, the axis a (x or y), and platform DOF d.
    outward_motion = np.einsum("at,sad->std", outward, point_motion(position)[:, :2])
    per_velocity = -weight * (radiated / surface_speed[:, None])[..., None]
    of_motions = np.einsum("nst,std->ntd", per_velocity, outward_motion, optimize=True)
    return np.concatenate([of_motions, of_wave[..., None]], axis=-1)


def _cylinder_far_field(ka: np.ndarray, angle: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the far-field amplitudes of vertical cylinders (MacCamy and Fuchs 1954).

    `ka` (frequencies, strips) is the wavenumber times the radius, and `angle` θ (directions,) is
    measured from the wave heading [rad]. H is the Hankel function of the second kind.

    Returns
    -------
    diffracted : (frequencies, strips, directions) complex array
        Σ ε_n J_n'(ka) / H_n'(ka) cos nθ, for a fixed cylinder.
    radiated : (frequencies, strips) complex array
        1 / H_1'(ka), for a cylinder that moves horizontally.
    """
    distinct, index = np.unique(ka, return_inverse=True)  # the strips of a column are alike
    d_hankel = scipy.special.h1vp(_ORDERS, distinct[:, None]).conj()[index]
    epsilon = np.where(_ORDERS == 0, 1, 2)
    terms = epsilon * scipy.special.jvp(_ORDERS, distinct[:, None])[index] / d_hankel
    return terms @ np.cos(np.outer(_ORDERS, angle)), 1 / d_hankel[..., 1]
