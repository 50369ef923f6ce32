"""A rotor with its controller in the frequency domain.

Speed, pitch, torque, power and thrust are degrees of freedom without mass. Each follows the wind
relative to the hub and the motion that the controller feeds back by frequency responses, and thrust
and torque act on the nacelle. The blades flap in their first mode where the deck gives it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.aero.flap import FLAP_MOTIONS, FlapMode, with_flapping
from model.aero.performance import (
    RotorDerivatives,
    operating_turbine,
    rotor_frame,
    spinning_inertia,
)
from model.conventions import freeze
from model.environment.rotor_wind import RotorSensitivity, rotor_sensitivity
from model.interpolation import interpolate
from model.structure.frame import Frame
from model.structure.turbine import TurbineMatrices, TurbineStructure, padded

ROTOR_SIGNALS = (
    "rotor_speed",
    "blade_pitch",
    "generator_torque",
    "generator_power",
    "rotor_thrust",
)
"""Rotor speed [rad/s], blade pitch [rad], torque [N m] on the generator's shaft, electrical power
[W] and thrust [N].
"""
THRUST = ROTOR_SIGNALS.index("rotor_thrust")
# Of flapping, dynamic over static: near resonance, which the air damps, the thrust does not tell it
_MINIMUM_STIFFNESS = 0.5
ROTOR_DOFS = (*ROTOR_SIGNALS, *FLAP_MOTIONS)
"""Degrees of freedom of a rotor with its controller, behind those of platform and tower."""


@dataclass(frozen=True, eq=False, kw_only=True)
class NacelleMotion:
    """Motion of the nacelle per unit of each degree of freedom.

    Attributes
    ----------
    dofs : (q,) tuple of str
    along : (q,) array
        Translation of the hub along the shaft.
    pitch : (q,) array
        Rotation about the lateral axis.
    blades : (q,) array
        Translation of the blades along the shaft, as their thrust experiences it.
    """

    dofs: tuple[str, ...]
    along: NDArray
    pitch: NDArray
    blades: NDArray

    def __post_init__(self) -> None:
        q = len(self.dofs)
        freeze(self, along=(q,), pitch=(q,), blades=(q,))

    def rows(self, dofs: Sequence[str]) -> NDArray:
        """Return `along`, `pitch` and `blades` (3, r) per unit of other degrees of freedom."""
        values = np.stack([self.along, self.pitch, self.blades], axis=1)
        known = dict(zip(self.dofs, values, strict=True))
        return np.array([known.get(dof, np.zeros(3)) for dof in dofs]).reshape(-1, 3).T

    def facing(self, dofs: Sequence[str], offset: NDArray) -> float:
        """Return the wind along the shaft in a mean position (r,), over that without tilt.

        A platform that pitches downwind adds to the tilt of the shaft.
        """
        shaft = dict(zip(self.dofs, self.along, strict=True))
        level = np.hypot(shaft.get("surge", 0.0), shaft.get("sway", 0.0))
        pitch = float(self.rows(dofs)[1] @ offset)
        return (
            float(np.cos(pitch) + shaft.get("heave", 0.0) / level * np.sin(pitch)) if level else 1.0
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorResponse:
    """Frequency responses of a controlled rotor about an operating point.

    Attributes
    ----------
    omega : (n,) array
        Ascending [rad/s].
    to_relative_wind : (k, n) complex array
        `ROTOR_SIGNALS` per m/s of wind relative to the hub.
    to_wind : (k, n) complex array
        The same per m/s of wind with the hub at rest. It is larger than `to_relative_wind` by the
        part of the signals that does not follow the wind linearly.
    to_feedback : (k, 2, n) complex array
        Per m/s and rad/s of the nacelle's velocity and pitch rate, as far as the controller feeds
        them back.
    """

    omega: NDArray
    to_relative_wind: NDArray
    to_wind: NDArray
    to_feedback: NDArray
    nacelle: NacelleMotion

    def __post_init__(self) -> None:
        k = len(ROTOR_SIGNALS)
        freeze(
            self, omega=("n",), to_relative_wind=(k, "n"), to_wind=(k, "n"), to_feedback=(k, 2, "n")
        )

    def to_wind_at(self, omega: NDArray) -> NDArray:
        """Return `to_wind` (k, m) at other frequencies (m) [rad/s]."""
        return interpolate(omega, self.omega, self.to_wind, axis=-1)

    def to_velocity(self, omega: NDArray, dofs: Sequence[str]) -> NDArray:
        """Return the signals (k, q, m) per unit velocity of degrees of freedom (q)."""
        along, pitch, blades = self.nacelle.rows(dofs)[..., None]
        wind = interpolate(omega, self.omega, self.to_relative_wind, axis=-1)
        back = interpolate(omega, self.omega, self.to_feedback, axis=-1)
        return back[:, :1] * along + back[:, 1:] * pitch - wind[:, None] * blades


def mounted_response(response: RotorResponse, frame: Frame) -> RotorResponse:
    """Return the response of a rotor, given in the turbine's frame, to the platform's motions."""
    nacelle = response.nacelle
    motion = frame.motion(nacelle.dofs)
    rows = {name: getattr(nacelle, name) @ motion for name in ("along", "pitch", "blades")}
    return replace(response, nacelle=replace(nacelle, **rows))


def turbine_with_signals(
    structure: TurbineStructure,
    modes: Sequence[str],
    rotor: RotorDerivatives,
    means: ArrayLike,
    torque_ratio: float = 1.0,
    flap: FlapMode | None = None,
    sampling: RotorSensitivity | None = None,
) -> tuple[TurbineMatrices, NacelleMotion]:
    """Return a turbine whose thrust and torque are degrees of freedom.

    The rotor turns freely about its shaft: its inertia does not roll with the nacelle.

    Parameters
    ----------
    rotor : RotorDerivatives
        At the mean speed and pitch, with the mean thrust.
    means : (k,) array
        Of `ROTOR_SIGNALS`.
    torque_ratio : float
        Torque of the low-speed shaft over the generator torque.
    flap : FlapMode, optional
        Of the blades. They are rigid without it.
    sampling : RotorSensitivity, optional
        Sensitivity of the thrust to the wind at each radius. The default is that of
        `rotor_sensitivity`.
    """
    blades = structure.rotor
    sampling = sampling or rotor_sensitivity(
        blades.diameter, blades.blades, rotor.rotor_speed, rotor.wind_speed
    )
    rigid = operating_turbine(
        structure, modes, rotor, gradient_arm=sampling.gradient_arm, collective=False
    )
    frame, q = rotor_frame(structure, modes, rigid.point[6:]), len(rigid.dofs)
    spinning = spinning_inertia(structure) * np.outer(frame.torque_row, frame.torque_row)
    rigid = replace(rigid, mass=rigid.mass - spinning)
    turbine = with_idle_dofs(rigid, ROTOR_SIGNALS, means)
    participation = 0.0
    if flap is not None:
        turbine, participation = with_flapping(turbine, structure, flap, frame, rotor, sampling)
    along, pitch, pushed = np.zeros((3, len(turbine.dofs)))
    along[:q], pitch[:q], pushed[:q] = frame.thrust_row, frame.rotation[1], frame.thrust_row
    pushed[[dof == FLAP_MOTIONS[0] for dof in turbine.dofs]] = participation
    stiffness = turbine.stiffness.copy()
    stiffness[:, q + THRUST] -= pushed
    stiffness[:q, q + ROTOR_SIGNALS.index("generator_torque")] = -torque_ratio * frame.torque_row
    source = f"{turbine.source}, with its controller"
    motion = NacelleMotion(dofs=turbine.dofs, along=along, pitch=pitch, blades=pushed)
    return replace(turbine, stiffness=stiffness, source=source, sampling=sampling), motion


def with_idle_dofs(
    turbine: TurbineMatrices, dofs: Sequence[str], means: ArrayLike
) -> TurbineMatrices:
    """Return a turbine with more degrees of freedom, which keep their means and act on nothing.

    Parameters
    ----------
    dofs : (k,) sequence of str
    means : (k,) array
    """
    idle = padded(turbine, dofs, means)
    added = np.arange(len(idle.dofs)) >= len(turbine.dofs)
    return replace(idle, stiffness=idle.stiffness + np.diag(added.astype(float)))


def flapping_translation(
    turbine: TurbineMatrices, nacelle: NacelleMotion, omega: NDArray, known: Mapping[str, NDArray]
) -> NDArray:
    """Return the translation of the blades against the hub, as their thrust experiences it.

    Their collective flapping follows from the thrust and the motion of the hub.

    Parameters
    ----------
    omega : (n,) array
        [rad/s]
    known : mapping of str to (n,) complex array
        Fourier amplitudes of the motions of platform and tower, and of rotor_thrust.
    """
    if FLAP_MOTIONS[0] not in turbine.dofs:
        return np.zeros(len(omega), dtype=complex)
    values, s = np.stack(list(known.values())), 1j * omega[:, None]
    row = turbine.dofs.index(FLAP_MOTIONS[0])
    equation = turbine.stiffness[row] + s * turbine.damping[row] + s**2 * turbine.mass[row]
    pushed = np.sum(equation[:, [turbine.dofs.index(dof) for dof in known]] * values.T, axis=1)
    own = equation[:, row]
    own = own * np.maximum(1.0, _MINIMUM_STIFFNESS * turbine.stiffness[row, row] / np.abs(own))
    return -nacelle.rows(FLAP_MOTIONS)[2, 0] * pushed / own
