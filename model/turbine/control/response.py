"""A rotor with its controller in the frequency domain.

Speed, pitch, torque, power and thrust are degrees of freedom without mass. Each follows the
rotor-effective relative wind and the motion that the controller feeds back by frequency responses.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.blocks import Block
from model.conventions import freeze
from model.dynamics.dofs import reindex
from model.environment.rotor_wind import rotor_sensitivity
from model.frequencies import cached_by_grid
from model.interpolation import interpolate
from model.turbine.aero.performance import rotor_frame
from model.turbine.structure.frame import Frame
from model.turbine.structure.turbine import TurbineMatrices, TurbineStructure, padded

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
_SPEED, _CONTROLS, _POWER = 0, slice(1, 3), 3  # among the signals
# Over the Nyquist frequency of the simulation, where its integration of the speed errs by 10 %
_CROSSOVER = 0.16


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
        Its rate is the loss of rotor-effective wind speed.
    facing : (q,) array or None
        Gain of rotor-effective wind speed as the rotor turns into the wind [m/s].
    slip : (2, q) array or None
        Generator speed less `rotor_speed`, per unit displacement and velocity [rad/s].
    plant : callable or None
        Returns the linear thrust, unbalanced torque and power (n, 3, 6) per unit of that wind
        speed and of the `ROTOR_SIGNALS`, at frequencies (n,) [rad/s].
    controller : callable or None
        Likewise blade pitch and generator torque (n, 2, 4) per unit of generator speed, that wind
        speed and the feedback (2).
    """

    dofs: tuple[str, ...]
    along: NDArray
    pitch: NDArray
    blades: NDArray
    facing: NDArray | None = None
    slip: NDArray | None = None
    plant: Callable[[NDArray], NDArray] | None = None
    controller: Callable[[NDArray], NDArray] | None = None

    def __post_init__(self) -> None:
        q = len(self.dofs)
        freeze(self, along=(q,), pitch=(q,), blades=(q,))

    def rows(self, dofs: Sequence[str]) -> NDArray:
        """Return `along`, `pitch` and `blades` (3, r) per unit of other degrees of freedom."""
        values = np.stack([self.along, self.pitch, self.blades], axis=1)
        known = dict(zip(self.dofs, values, strict=True))
        return np.array([known.get(dof, np.zeros(3)) for dof in dofs]).reshape(-1, 3).T

    def transformed(self, dofs: tuple[str, ...], motion: NDArray) -> NacelleMotion:
        """Return it per unit of r other degrees of freedom, which cause the motions (q, r)."""
        rows = {
            name: getattr(self, name) for name in ("along", "pitch", "blades", "facing", "slip")
        }
        moved = {name: row @ motion for name, row in rows.items() if row is not None}
        return replace(self, dofs=dofs, **moved)

    def sensors(self, omega: NDArray, dofs: Sequence[str]) -> NDArray:
        """Return the rates (n, 3, r) of the `rows` per unit displacement, including `facing`."""
        out = 1j * omega[:, None, None] * self.rows(dofs)
        if self.facing is not None:
            out[:, 2] -= reindex(self.facing, self.dofs, tuple(dofs))
        return out

    @cached_by_grid
    def linear_loop(self, omega: NDArray) -> NDArray:
        """Return the signals (n, k, 5) of `RotorResponse.at` with `plant` and `controller`."""
        assert self.plant is not None
        assert self.controller is not None
        return _linear_loop(self.plant(omega), self.controller(omega))

    def axial_wind(self, dofs: Sequence[str], offset: NDArray) -> float:
        """Return the factor on the wind along the shaft at an offset (r,) from the linearisation.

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
    nyquist : float or None
        Of the simulation from which the responses were identified [rad/s].
    mean_change : (k,) array or None
        Mean signals on the moving floater less those of the operating point.
    states : Block or None
        In steady wind, the closed `TangentRotor.loop` from which the responses were computed.
    """

    omega: NDArray
    to_relative_wind: NDArray
    to_wind: NDArray
    to_feedback: NDArray
    nacelle: NacelleMotion
    nyquist: float | None = None
    mean_change: NDArray | None = None
    states: Block | None = None

    def __post_init__(self) -> None:
        k = len(ROTOR_SIGNALS)
        freeze(
            self, omega=("n",), to_relative_wind=(k, "n"), to_wind=(k, "n"), to_feedback=(k, 2, "n")
        )

    def at(self, omega: NDArray) -> NDArray:
        """Return the signals (n, k, 5) per unit of relative wind, feedback (2), wind and slip.

        At frequencies that the simulation does not resolve they are those of the linear loop, which
        also gives the response to the slip.
        """
        parts = self.to_relative_wind[:, None], self.to_feedback, self.to_wind[:, None]
        out = interpolate(omega, self.omega, np.moveaxis(np.concatenate(parts, axis=1), -1, 0))
        if self.nacelle.plant is None or self.nacelle.controller is None:
            return np.pad(out, [(0, 0), (0, 0), (0, 1)])
        linear = self.nacelle.linear_loop(omega).copy()
        linear[..., :4] += self.simulated_share(omega)[:, None, None] * (out - linear[..., :4])
        return linear

    def simulated_share(self, omega: NDArray) -> NDArray:
        """Return the weight (n,) of the simulation against the linear loop, at omega [rad/s]."""
        return 1 / (1 + (omega / (_CROSSOVER * (self.nyquist or np.inf))) ** 4)

    def equations(self, omega: NDArray, dofs: Sequence[str]) -> tuple[NDArray, NDArray]:
        """Return the signals per unit displacement (n, k, q) and per unit of wind (n, k)."""
        gains = self.at(omega)
        nacelle = self.nacelle
        by_motion = (gains[..., [1, 2, 0]] * [1.0, 1.0, -1.0]) @ nacelle.sensors(omega, dofs)
        if nacelle.slip is not None:
            position, velocity = reindex(nacelle.slip, nacelle.dofs, tuple(dofs))
            by_motion += gains[..., 4:] * (position + 1j * omega[:, None, None] * velocity)
        return by_motion, gains[..., 3]


def _linear_loop(plant: NDArray, controller: NDArray) -> NDArray:
    """Return the signals (n, k, 5) of `RotorResponse.at` with a linear plant and controller."""
    rows = np.zeros((len(plant), len(ROTOR_SIGNALS), len(ROTOR_SIGNALS) + 5), dtype=complex)
    signals, inputs = np.split(rows, [len(ROTOR_SIGNALS)], axis=2)
    signals[:, [THRUST, _SPEED, _POWER]], inputs[:, [THRUST, _SPEED, _POWER], 0] = (
        plant[..., 1:],
        plant[..., 0],
    )
    signals[:, _CONTROLS, _SPEED] = inputs[:, _CONTROLS, 4] = controller[..., 0]
    inputs[:, _CONTROLS, :3] = controller[..., 1:]
    inputs[..., 3] = inputs[..., 0]
    return np.linalg.solve(np.diag(np.arange(len(ROTOR_SIGNALS)) != _SPEED) - signals, inputs)


def mounted_response(response: RotorResponse, frame: Frame) -> RotorResponse:
    """Return the response of a rotor, given in the turbine's frame, to the platform's motions."""
    nacelle = response.nacelle
    return replace(response, nacelle=nacelle.transformed(nacelle.dofs, frame.motion(nacelle.dofs)))


def turbine_with_signals(
    structure: TurbineStructure, turbine: TurbineMatrices, means: NDArray, torque_ratio: float
) -> tuple[TurbineMatrices, NacelleMotion]:
    """Return a turbine on whose hub the signals of thrust and torque act, about their means.

    Parameters
    ----------
    turbine : TurbineMatrices
        With a rotor that turns freely, but without its thrust and torque on the hub. Its last
        degrees of freedom are the `ROTOR_SIGNALS`.
    means : (k,) array
        Of `ROTOR_SIGNALS`.
    torque_ratio : float
        Torque of the low-speed shaft over the generator torque.
    """
    rotor = structure.rotor
    speed = means[_SPEED]
    sampling = rotor_sensitivity(rotor.diameter, rotor.blades, speed, turbine.wind_speed)
    hub = rotor_frame(structure, turbine.dofs, turbine.point)
    stiffness = turbine.stiffness.copy()
    stiffness[:, turbine.dofs.index("rotor_thrust")] -= hub.thrust_row
    stiffness[:, turbine.dofs.index("generator_torque")] -= torque_ratio * hub.torque_row
    point = np.append(turbine.point[: -len(means)], means)
    mean = dict(zip(ROTOR_SIGNALS, means, strict=True))
    force = turbine.force - turbine.stiffness @ (point - turbine.point)
    force += mean["rotor_thrust"] * hub.thrust_row
    force += torque_ratio * mean["generator_torque"] * hub.torque_row
    force[-len(means) :] = 0.0
    turbine = replace(
        turbine,
        stiffness=stiffness,
        force=force,
        point=point,
        rotor_speed=speed,
        source=f"{turbine.source}, with its controller",
        sampling=sampling,
    )
    along = hub.thrust_row
    return turbine, NacelleMotion(
        dofs=turbine.dofs, along=along, pitch=hub.rotation[1], blades=along
    )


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
