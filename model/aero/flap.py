"""The first flap mode of the blades of a turning rotor, in multi-blade coordinates.

The collective part bends all blades downwind. The cosine and the sine part tilt the disk that the
blades describe: they carry the moments of the rotor to the hub.

References
----------
G. Bir, "Multiblade coordinate transformation and its application to wind turbine analysis",
AIAA 2008-1300, 2008. https://doi.org/10.2514/6.2008-1300
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from model.aero.performance import RotorDerivatives, RotorFrame
from model.conventions import freeze
from model.environment.rotor_wind import RotorSensitivity
from model.structure.turbine import Rotor, TurbineMatrices, TurbineStructure, padded

FLAP_MOTIONS = ("flap_collective", "flap_cosine", "flap_sine")
"""Deflection of the blade tips [m]; a positive cosine part is that of the blade that points up, a
positive sine part that of the blade a quarter of a turn later.
"""


@dataclass(frozen=True, eq=False, kw_only=True)
class FlapMode:
    """First flap mode of a blade at the nodes of its rotor.

    Attributes
    ----------
    shape : (n, 2) array
        Deflection out of the plane of rotation and in it at zero pitch, per unit at the tip [-].
    shortening : (n,) array
        Integral of the squared slope up to the node, by which the axis shortens [1/m].
    stiffness : float
        Elastic [N/m].
    damping : float
        Structural [N s/m].
    """

    shape: NDArray
    shortening: NDArray
    stiffness: float
    damping: float

    def __post_init__(self) -> None:
        freeze(self, shape=("n", 2), shortening=("n",))

    def on_disk(self, pitch: float) -> NDArray:
        """Return the deflection (2, n) normal to the disk and in it at a blade pitch [rad]."""
        cos, sin = np.cos(pitch), np.sin(pitch)
        return np.array([[cos, -sin], [sin, cos]]) @ self.shape.T


@dataclass(frozen=True, kw_only=True)
class FlappingBlade:
    """Integrals of a blade in operation, w being its deflection normal to the disk in the mode.

    Attributes
    ----------
    mass, lever, inertia : float
        Of the squared deflection [kg], of w [kg] and of w times the radius [kg m], over the mass.
    stiffness, damping : float
        Elastic and centrifugal [N/m], structural [N s/m].
    participation, bent : float
        Mean of w over the sensitivity of the thrust to the wind, and over the thrust [-].
    air, air_lever : float
        Force of the air per velocity of the tip on the mode and, as a moment, on the hub
        [N s/m], [N s].
    """

    mass: float
    lever: float
    inertia: float
    stiffness: float
    damping: float
    participation: float
    bent: float
    air: float
    air_lever: float

    def deflection(self, omega: NDArray) -> NDArray:
        """Return that of the tip (n,) per force on the mode, at frequencies on the blade [m/N]."""
        damping = self.damping + self.air
        return 1 / (self.stiffness - omega**2 * self.mass + 1j * omega * damping)


def flapping_blade(
    parts: Rotor, mode: FlapMode, sampling: RotorSensitivity, *, pitch: float, thrust_wind: float
) -> FlappingBlade:
    """Return the integrals of a blade in operation.

    Parameters
    ----------
    pitch : float
        [rad]
    thrust_wind : float
        Thrust of the rotor per wind [N s/m].
    """
    mass, radius = parts.node_mass, parts.node_radius
    normal, along = mode.on_disk(pitch)
    straightening = mass * radius @ mode.shortening - mass @ along**2
    moved = np.interp(sampling.radius, np.append(0.0, radius), np.append(0.0, normal))
    weight = sampling.weight * sampling.step / (sampling.weight @ sampling.step)
    slope = thrust_wind / parts.blades
    return FlappingBlade(
        mass=mass @ (normal**2 + along**2),
        lever=mass @ normal,
        inertia=mass * radius @ normal,
        stiffness=mode.stiffness + sampling.rotor_speed**2 * straightening,
        damping=mode.damping,
        participation=weight @ moved,
        bent=sampling.load * sampling.step @ moved / (sampling.load @ sampling.step),
        air=slope * weight @ moved**2,
        air_lever=slope * weight @ (moved * sampling.radius),
    )


def with_flapping(
    turbine: TurbineMatrices,
    structure: TurbineStructure,
    mode: FlapMode,
    frame: RotorFrame,
    rotor: RotorDerivatives,
    sampling: RotorSensitivity,
) -> tuple[TurbineMatrices, float]:
    """Return a turbine whose blades flap, and the fraction of the thrust that bends them.

    The thrust experiences the velocity of the blade tips with the same factor. It is a degree of
    freedom of its own and acts here with its mean only.

    Parameters
    ----------
    turbine : TurbineMatrices
        With rigid blades. `FLAP_MOTIONS` follow its degrees of freedom.
    rotor : RotorDerivatives
        At the mean speed and pitch, with the mean thrust.
    """
    parts, speed = structure.rotor, rotor.rotor_speed
    blade = flapping_blade(parts, mode, sampling, pitch=rotor.pitch, thrust_wind=rotor.thrust_wind)
    turbine = padded(turbine, FLAP_MOTIONS, np.zeros(len(FLAP_MOTIONS)))
    count, many = len(turbine.dofs), parts.blades
    hub = np.zeros((3, count))  # along the shaft, about the lateral axis and about the upward one
    upward = np.cross(frame.axis, [0.0, 1.0, 0.0])
    hub[:, : frame.motion.shape[1]] = (frame.thrust_row, frame.rotation[1], upward @ frame.rotation)
    bent, cosine, sine = np.eye(count)[-3:]
    weight = structure.gravity * many * blade.lever
    bends = _both(bent, hub[0]), _both(bent, hub[1])
    mass, damping, stiffness = _tilting(blade, speed, hub[1:], np.stack([cosine, sine]))
    mass = many * (blade.mass * np.outer(bent, bent) + blade.lever * bends[0] + mass / 2)
    damping = many * (blade.damping * np.outer(bent, bent) + damping / 2)
    stiffness = many * (blade.stiffness * np.outer(bent, bent) + stiffness / 2) - weight * bends[1]
    # thrust, weight across the disk, and centrifugal forces, which straighten coned blades
    load = blade.bent * rotor.thrust - weight * frame.axis[2]
    load -= many * speed**2 * np.sin(parts.cone) * blade.inertia
    deflection = load / (many * blade.stiffness)
    gradients = many / 2 * blade.air_lever * np.stack([cosine, -sine])
    flapping = replace(
        turbine,
        mass=turbine.mass + mass,
        damping=turbine.damping + damping,
        stiffness=turbine.stiffness + stiffness,
        force=turbine.force + weight * deflection * hub[1],
        point=turbine.point + deflection * bent,
        gradient_force=turbine.gradient_force + gradients,
    )
    return flapping, blade.participation


def _tilting(
    blade: FlappingBlade, speed: float, hub: NDArray, flap: NDArray
) -> tuple[NDArray, NDArray, NDArray]:
    """Return mass, damping and stiffness (q, q) of the disk that tilts, per half the blades.

    hub (2, q) are the rotations of the hub about the lateral and the upward axis, flap (2, q) the
    cosine and the sine part. What turns with the blades acts a quarter of a turn later.
    """
    own, carried = flap.T @ flap, flap.T @ hub + hub.T @ flap
    quarter = np.array([[0.0, 1.0], [-1.0, 0.0]])
    turned, hub_turned = flap.T @ quarter @ flap, hub.T @ quarter @ flap
    air = blade.damping + blade.air
    return (
        blade.mass * own + blade.inertia * carried,
        air * own
        + blade.air_lever * carried
        + 2 * speed * (blade.mass * turned + blade.inertia * (hub_turned - hub_turned.T)),
        (blade.stiffness - speed**2 * blade.mass) * own
        + speed * (air * turned + blade.air_lever * hub_turned),
    )


def _both(one: NDArray, other: NDArray) -> NDArray:
    """Return the symmetric matrix of the product of two motions."""
    return np.outer(one, other) + np.outer(other, one)
