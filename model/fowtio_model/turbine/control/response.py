"""A rotor with its controller in the frequency domain.

Speed, pitch, torque, power and thrust are degrees of freedom without mass. Each follows the
rotor-effective relative wind and the motion that the controller feeds back by frequency responses.

Theory: docs/theory/turbine.md#coupling-with-the-floater
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.blocks import Block
from fowtio_model.conventions import freeze
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.environment.rotor_wind import rotor_sensitivity
from fowtio_model.frequencies import cached_by_grid
from fowtio_model.interpolation import interpolate
from fowtio_model.turbine.aero.performance import rotor_frame
from fowtio_model.turbine.structure.frame import Frame
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure, padded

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
NACELLE_VELOCITY, PITCH_RATE, BLADE_VELOCITY = range(3)  # of `NacelleMotion.sensors`
TO_RELATIVE_WIND, TO_VELOCITY, TO_PITCH_RATE, TO_WIND, TO_SLIP = range(5)  # of `RotorResponse.at`
# Over the Nyquist frequency of the simulation, where its integration of the speed errs by 10 %
_CROSSOVER = 0.16


@dataclass(frozen=True, eq=False, kw_only=True)
class NacelleMotion:
    """Motion of the nacelle per unit of each degree of freedom.

    Attributes
    ----------
    hub_along_shaft : (dofs,) array
        Translation of the hub along the shaft.
    pitch : (dofs,) array
        Rotation about the lateral axis.
    blades : (dofs,) array
        Its rate is the loss of rotor-effective wind speed.
    wind_gain : (dofs,) array or None
        Gain of rotor-effective wind speed as the rotor turns into the wind [m/s].
    slip : (2, dofs) array or None
        Generator speed less `rotor_speed`, per unit displacement and velocity [rad/s].
    plant : callable or None
        Returns the linear thrust, unbalanced torque and power (frequencies, 3, 6) per unit of that
        wind speed and of the `ROTOR_SIGNALS`, at frequencies [rad/s].
    controller : callable or None
        Returns blade pitch and generator torque (frequencies, 2, 4) per unit of generator speed,
        that wind speed, nacelle velocity and pitch rate.
    """

    dofs: tuple[str, ...]
    hub_along_shaft: np.ndarray
    pitch: np.ndarray
    blades: np.ndarray
    wind_gain: np.ndarray | None = None
    slip: np.ndarray | None = None
    plant: Callable[[np.ndarray], np.ndarray] | None = None
    controller: Callable[[np.ndarray], np.ndarray] | None = None

    def __post_init__(self) -> None:
        q = len(self.dofs)
        freeze(self, hub_along_shaft=(q,), pitch=(q,), blades=(q,))

    def output_matrix(self, dofs: Sequence[str]) -> np.ndarray:
        """Return `hub_along_shaft`, `pitch` and `blades` (3, dofs) per unit of other DOFs."""
        values = np.stack([self.hub_along_shaft, self.pitch, self.blades], axis=1)
        known = dict(zip(self.dofs, values, strict=True))
        return np.array([known.get(dof, np.zeros(3)) for dof in dofs]).reshape(-1, 3).T

    def transformed(self, dofs: tuple[str, ...], motion: np.ndarray) -> NacelleMotion:
        """Change to new degrees of freedom, given the old ones per unit of the new (old, new)."""
        names = "hub_along_shaft", "pitch", "blades", "wind_gain", "slip"
        old = {name: getattr(self, name) for name in names}
        new = {name: shape @ motion for name, shape in old.items() if shape is not None}
        return replace(self, dofs=dofs, **new)

    def sensors(self, omega: np.ndarray, dofs: Sequence[str]) -> np.ndarray:
        """Return nacelle velocity, pitch rate and blade velocity (frequencies, 3, dofs) per DOF."""
        rates = 1j * omega[:, None, None] * self.output_matrix(dofs)
        if self.wind_gain is not None:  # turning into the wind acts like moving upwind
            rates[:, BLADE_VELOCITY] -= reindex(self.wind_gain, self.dofs, tuple(dofs))
        return rates

    @cached_by_grid
    def linear_loop(self, omega: np.ndarray) -> np.ndarray:
        """Return the closed-loop gains (frequencies, signals, 5) of `plant` and `controller`."""
        assert self.plant is not None
        assert self.controller is not None
        return _linear_loop(self.plant(omega), self.controller(omega))

    def axial_wind(self, dofs: Sequence[str], offset: np.ndarray) -> float:
        """Return the factor on the wind along the shaft at an offset from the linearisation.

        A platform that pitches downwind by θ adds to the tilt τ of the shaft, so the factor is
        cos(τ + θ) / cos τ = cos θ − tan τ sin θ. `offset` has one value for each of the `dofs`.
        """
        # The entries of surge, sway and heave are the direction of the shaft.
        shaft = dict(zip(self.dofs, self.hub_along_shaft, strict=True))
        horizontal = np.hypot(shaft.get("surge", 0.0), shaft.get("sway", 0.0))
        if not horizontal:
            return 1.0
        tan_tilt = -shaft.get("heave", 0.0) / horizontal
        _, pitch_per_dof, _ = self.output_matrix(dofs)
        pitch = float(pitch_per_dof @ offset)
        return float(np.cos(pitch) - tan_tilt * np.sin(pitch))


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorResponse:
    """Frequency responses of a controlled rotor about an operating point.

    Attributes
    ----------
    omega : (frequencies,) array
        Angular frequencies in ascending order [rad/s].
    to_relative_wind : (signals, frequencies) complex array
        `ROTOR_SIGNALS` per m/s of wind relative to the hub.
    to_wind : (signals, frequencies) complex array
        The same per m/s of wind with the hub at rest. It is larger than `to_relative_wind` by the
        part of the signals that does not follow the wind linearly.
    to_feedback : (signals, 2, frequencies) complex array
        Per m/s and rad/s of the nacelle's velocity and pitch rate, as far as the controller feeds
        them back.
    nyquist : float or None
        Nyquist frequency of the simulation from which the responses were identified [rad/s].
    residual_psd : (frequencies, signals, signals) complex array or None
        In steady wind, where `to_wind` cannot carry it, the part of the signals that does not
        follow the motion linearly, as one-sided cross spectra per rad/s.
    mean_change : (signals,) array or None
        Mean signals on the moving floater less those of the operating point.
    states : Block or None
        In steady wind, the closed `TangentRotor.loop` from which the responses were computed.
    """

    omega: np.ndarray
    to_relative_wind: np.ndarray
    to_wind: np.ndarray
    to_feedback: np.ndarray
    nacelle: NacelleMotion
    nyquist: float | None = None
    residual_psd: np.ndarray | None = None
    mean_change: np.ndarray | None = None
    states: Block | None = None

    def __post_init__(self) -> None:
        k = len(ROTOR_SIGNALS)
        freeze(
            self, omega=("n",), to_relative_wind=(k, "n"), to_wind=(k, "n"), to_feedback=(k, 2, "n")
        )

    def at(self, omega: np.ndarray) -> np.ndarray:
        """Return the `ROTOR_SIGNALS` (frequencies, signals, 5) per unit input, at omega [rad/s].

        The five inputs are relative wind, nacelle velocity, pitch rate, wind and generator slip.
        At frequencies that the simulation does not resolve, the gains pass into those of the linear
        loop, which also gives the response to the slip.
        """
        parts = self.to_relative_wind[:, None], self.to_feedback, self.to_wind[:, None]
        tabulated = np.moveaxis(np.concatenate(parts, axis=1), -1, 0)
        simulated = interpolate(omega, self.omega, tabulated)
        if self.nacelle.plant is None or self.nacelle.controller is None:
            return np.pad(simulated, [(0, 0), (0, 0), (0, 1)])  # no response to the slip

        gains = self.nacelle.linear_loop(omega).copy()
        share = self.simulated_share(omega)[:, None, None]
        gains[..., :TO_SLIP] += share * (simulated - gains[..., :TO_SLIP])
        return gains

    def residual_at(self, omega: np.ndarray) -> np.ndarray | None:
        """Return the `residual_psd` (frequencies, signals, signals) at omega [rad/s]."""
        if self.residual_psd is None:
            return None
        return interpolate(omega, self.omega, self.residual_psd)

    def simulated_share(self, omega: np.ndarray) -> np.ndarray:
        """Return the weight of the simulation against the linear loop at each omega [rad/s]."""
        return 1 / (1 + (omega / (_CROSSOVER * (self.nyquist or np.inf))) ** 4)

    def equations(self, omega: np.ndarray, dofs: Sequence[str]) -> tuple[np.ndarray, np.ndarray]:
        """Return the `ROTOR_SIGNALS` per unit displacement and wind speed, at omega [rad/s].

        Their shapes are (frequencies, signals, dofs) and (frequencies, signals).
        """
        gains = self.at(omega)
        nacelle = self.nacelle
        # The third sensor is the velocity of the blades, which reduces the relative wind.
        per_sensor = gains[..., [TO_VELOCITY, TO_PITCH_RATE, TO_RELATIVE_WIND]] * [1.0, 1.0, -1.0]
        per_motion = per_sensor @ nacelle.sensors(omega, dofs)
        # The slip is the generator speed, which the controller measures, less the rotor speed.
        if nacelle.slip is not None:
            per_position, per_velocity = reindex(nacelle.slip, nacelle.dofs, tuple(dofs))
            slip = per_position + 1j * omega[:, None, None] * per_velocity
            per_motion += gains[..., TO_SLIP, None] * slip
        return per_motion, gains[..., TO_WIND]


def _linear_loop(plant: np.ndarray, controller: np.ndarray) -> np.ndarray:
    """Return the closed-loop response (frequencies, signals, inputs) of a rotor and its controller.

    The `ROTOR_SIGNALS` y are rotor speed, blade pitch, generator torque, power and thrust. The
    inputs u are the wind relative to the hub, nacelle velocity, nacelle pitch rate, the wind with
    the hub at rest, and the slip (generator speed less rotor speed).

    Each signal has one equation, a row of E y = A y + B u, so the result is (E − A)⁻¹ B. The plant
    gives the rows of thrust and power, and the controller those of blade pitch and generator
    torque; there E is the identity. The rotor speed follows from the balance of all torques on the
    rotor, 0 = A y + B u, so its row of E is zero.

    `plant` (frequencies, 3, 6) gives thrust, unbalanced torque and power per unit of relative wind
    and of the `ROTOR_SIGNALS`. `controller` (frequencies, 2, 4) gives blade pitch and generator
    torque per unit of generator speed, relative wind, nacelle velocity and nacelle pitch rate.
    """
    count = len(ROTOR_SIGNALS)
    e = np.diag(np.arange(count) != _SPEED)
    a = np.zeros((len(plant), count, count), dtype=complex)
    b = np.zeros((len(plant), count, TO_SLIP + 1), dtype=complex)

    plant_equations = [THRUST, _SPEED, _POWER]
    b[:, plant_equations, TO_RELATIVE_WIND] = plant[..., 0]
    a[:, plant_equations] = plant[..., 1:]

    # The controller measures the generator speed, which is the rotor speed plus the slip.
    per_generator_speed = controller[..., 0]
    a[:, _CONTROLS, _SPEED] = per_generator_speed
    b[:, _CONTROLS, TO_SLIP] = per_generator_speed
    b[:, _CONTROLS, [TO_RELATIVE_WIND, TO_VELOCITY, TO_PITCH_RATE]] = controller[..., 1:]

    # A linear rotor responds to the wind exactly as to the relative wind.
    b[..., TO_WIND] = b[..., TO_RELATIVE_WIND]
    return np.linalg.solve(e - a, b)


def mounted_response(response: RotorResponse, frame: Frame) -> RotorResponse:
    """Return the response of a rotor, given in the turbine's frame, to the platform's motions."""
    nacelle = response.nacelle
    return replace(response, nacelle=nacelle.transformed(nacelle.dofs, frame.motion(nacelle.dofs)))


def turbine_with_signals(
    structure: TurbineStructure, turbine: TurbineMatrices, means: np.ndarray, torque_ratio: float
) -> tuple[TurbineMatrices, NacelleMotion]:
    """Apply the signals of thrust and torque to the hub; return the turbine and its nacelle motion.

    Parameters
    ----------
    structure : TurbineStructure
        The geometry of rotor and hub.
    turbine : TurbineMatrices
        The equations with a freely turning rotor, but without its thrust and torque on the hub. The
        last degrees of freedom are the `ROTOR_SIGNALS`: speed, pitch, torque, power and thrust.
    means : (signals,) array
        Mean values of the `ROTOR_SIGNALS`.
    torque_ratio : float
        Torque of the low-speed shaft over the generator torque.
    """
    rotor = structure.rotor
    speed = means[_SPEED]
    sampling = rotor_sensitivity(rotor.diameter, rotor.blades, speed, turbine.wind_speed)
    hub = rotor_frame(structure, turbine.dofs, turbine.point)

    # Thrust and torque are degrees of freedom, so their loads are columns of the stiffness.
    stiffness = turbine.stiffness.copy()
    stiffness[:, turbine.dofs.index("rotor_thrust")] -= hub.thrust_row
    stiffness[:, turbine.dofs.index("generator_torque")] -= torque_ratio * hub.torque_row

    # Move the point of linearisation to the mean signals, where their own equations are in balance.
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
    _, about_y, _ = hub.rotation
    return turbine, NacelleMotion(
        dofs=turbine.dofs, hub_along_shaft=along, pitch=about_y, blades=along
    )


def with_idle_dofs(
    turbine: TurbineMatrices, dofs: Sequence[str], means: ArrayLike
) -> TurbineMatrices:
    """Return a turbine with more degrees of freedom, which keep their means and act on nothing.

    Each of the new `dofs` has a unit stiffness, which holds it at its value in `means`.
    """
    idle = padded(turbine, dofs, means)
    added = np.arange(len(idle.dofs)) >= len(turbine.dofs)
    return replace(idle, stiffness=idle.stiffness + np.diag(added.astype(float)))
