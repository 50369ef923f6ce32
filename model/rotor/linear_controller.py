"""Rotor speed as a degree of freedom, with a linear torque and pitch controller.

The azimuth of the rotor relative to the nacelle is the degree of freedom `generator_azimuth` [rad,
about the shaft, positive as the rotor turns]. Its rate is the deviation of the rotor speed, and the
integral term of a pitch controller is a spring on it. The closed loop thereby keeps second-order
form.

References
----------
J. M. Jonkman, NREL/TP-500-41958, 2007, section 3.3 (gain-scheduled PI control).
T. J. Larsen and T. D. Hanson, A method to avoid negative damped low frequent tower vibrations for a
floating, pitch controlled wind turbine, J. Phys. Conf. Ser. 75 (2007).
N. J. Abbas et al., A reference open-source controller for fixed and floating offshore wind
turbines, Wind Energy Science 7 (2022) (floating feedback).
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np

from model.aero.performance import (
    RotorDerivatives,
    RotorFrame,
    operating_turbine,
    rotor_frame,
    spinning_inertia,
)
from model.structure.turbine import ControlInputs, TurbineMatrices, TurbineStructure

ROTOR_AZIMUTH = "generator_azimuth"
TORQUE_LAWS = ("optimal", "constant_power", "constant_torque")
_SOFT_FREQUENCY = 1e-4  # rad/s, of the azimuth without an integral gain


@dataclass(frozen=True, kw_only=True)
class RotorSchedule:
    """Steady operating schedule of a rotor, with a linear speed loop if its azimuth is free.

    Attributes
    ----------
    rated_power, rated_speed, minimum_speed, fine_pitch
        As in `operating_schedule`.
    torque_law : str
        One of `TORQUE_LAWS`, above rated wind.
    loop_frequency, loop_damping : float
        Natural frequency [rad/s] and damping ratio of the speed loop.
    platform_feedback : float
        As in `Controller`.
    """

    rated_power: float
    rated_speed: float
    minimum_speed: float = 0.0
    fine_pitch: float | None = None
    torque_law: str = "constant_power"
    loop_frequency: float = 0.2
    loop_damping: float = 0.7
    platform_feedback: float = 0.0


@dataclass(frozen=True, kw_only=True)
class Controller:
    """A linear controller on the low-speed shaft about an operating point.

    Attributes
    ----------
    pitch_proportional : float
        Blade pitch per deviation of the rotor speed [rad per rad/s].
    pitch_integral : float
        Blade pitch per integral of it [rad per rad].
    platform_feedback : float
        Blade pitch to feather per downwind velocity of the hub along the shaft [rad per m/s].
        Positive values add damping.
    torque_slope : float
        Generator torque on the low-speed shaft per rotor speed [N m per rad/s].
    """

    pitch_proportional: float = 0.0
    pitch_integral: float = 0.0
    platform_feedback: float = 0.0
    torque_slope: float = 0.0


def torque_slope(law: str, rotor: RotorDerivatives) -> float:
    """Return the slope of the generator torque by the rotor speed at an operating point.

    The generator torque equals the aerodynamic torque there.

    Parameters
    ----------
    law : {"optimal", "constant_power", "constant_torque"}
        Torque proportional to the square of the speed, to its inverse, or constant.

    Returns
    -------
    float
        On the low-speed shaft [N m per rad/s].

    Raises
    ------
    ValueError
        If the law is unknown.
    """
    if law not in TORQUE_LAWS:
        raise ValueError(f"torque law {law!r} is none of {', '.join(TORQUE_LAWS)}")
    order = {"optimal": 2.0, "constant_power": -1.0, "constant_torque": 0.0}[law]
    return order * rotor.torque / rotor.rotor_speed


def pitch_gains(
    rotor: RotorDerivatives,
    inertia: float,
    frequency: float,
    damping_ratio: float,
    *,
    slope: float = 0.0,
) -> tuple[float, float]:
    """Return the gains that give the rotor speed a natural frequency and damping ratio.

    The platform is taken as fixed.

    Parameters
    ----------
    inertia : float
        Of rotor and generator on the low-speed shaft [kg m²].
    frequency : float
        [rad/s]
    damping_ratio : float
        [-]
    slope : float
        Of the generator torque [N m per rad/s].

    Returns
    -------
    proportional, integral : float
        [rad per rad/s], [rad per rad]

    Raises
    ------
    ValueError
        If pitch does not reduce the torque.

    References
    ----------
    J. M. Jonkman, NREL/TP-500-41958, 2007, equations 3-8 to 3-12.
    """
    if rotor.torque_pitch >= 0:
        raise ValueError(
            f"torque does not fall with pitch (dQ/dtheta = {rotor.torque_pitch:.4g} N m/rad): "
            "pitch control works above rated wind"
        )
    power = -rotor.torque_pitch
    return (
        2 * damping_ratio * frequency * inertia + rotor.torque_speed - slope
    ) / power, frequency**2 * inertia / power


def _close_loop(
    turbine: TurbineMatrices,
    frame: RotorFrame,
    rotor: RotorDerivatives,
    controller: Controller,
    inertia: float,
    generator_inertia: float = 0.0,
) -> TurbineMatrices:
    """Return a turbine with the rotor azimuth as last degree of freedom and a closed speed loop.

    The turbine and its frame hold at the operating point with fixed speed and pitch. inertia [kg
    m²] is that of hub and blades about the shaft, which the mass of the turbine holds as if locked.
    The generator turns against the nacelle. Without an integral gain the azimuth has a very soft
    spring, so that a mean offset exists.
    """
    t, r = frame.thrust_row, frame.torque_row
    q = len(r)
    if len(turbine.dofs) != q:
        raise ValueError(
            f"the rotor frame has {q} degrees of freedom, the turbine {len(turbine.dofs)}: use the "
            "same tower modes"
        )
    extended = turbine.with_dofs((*turbine.dofs, ROTOR_AZIMUTH))
    azimuth = np.eye(q + 1)[q]
    spin = np.append(r, 1.0)
    wide_t = np.append(t, 0.0)
    load_pitch = rotor.thrust_pitch * wide_t + rotor.torque_pitch * spin
    pitch_rate = controller.pitch_proportional * azimuth + controller.platform_feedback * wide_t
    mass, damping, stiffness = np.array([extended.mass, extended.damping, extended.stiffness])
    mass[:q, q] = mass[q, :q] = inertia * r
    mass[q, q] = inertia + generator_inertia
    by_motion = rotor.torque_wind * t / frame.axis[0] - rotor.torque_speed * r
    damping[q, :q] = by_motion
    damping[:q, q] = -(rotor.thrust_speed * t + rotor.torque_speed * r)
    damping[q, q] = controller.torque_slope - rotor.torque_speed
    damping -= np.outer(load_pitch, pitch_rate)
    if controller.pitch_integral:
        tilting = np.cross(frame.axis, [1.0, 0.0, 0.0]) @ frame.rotation
        stiffness[q, :q] = -rotor.wind_speed / frame.axis[0] * rotor.torque_wind * tilting
        stiffness -= np.outer(load_pitch, controller.pitch_integral * azimuth)
    else:
        stiffness[q, q] = mass[q, q] * _SOFT_FREQUENCY**2
    per_displacement = np.outer([controller.pitch_integral, 0.0], azimuth)
    controls = ControlInputs(
        point=np.array([rotor.pitch, rotor.torque]),
        force=np.array([load_pitch, -azimuth]),
        gain=np.array([per_displacement, [pitch_rate, controller.torque_slope * azimuth]]),
    )
    return replace(
        extended,
        controls=controls,
        mass=mass,
        damping=damping,
        stiffness=stiffness,
        wind_force=np.append(turbine.wind_force, rotor.torque_wind),
        source=f"{turbine.source}, rotor speed free",
    )


def controlled_turbine(
    structure: TurbineStructure,
    modes: Sequence[str],
    rotor: RotorDerivatives,
    controller: Controller,
    *,
    generator_inertia: float = 0.0,
    gradient_arm: float | None = None,
) -> TurbineMatrices:
    """Return the turbine at an operating point with free rotor speed and its controller.

    Parameters
    ----------
    structure, modes, rotor, gradient_arm
        As in `operating_turbine`.
    generator_inertia : float
        On the low-speed shaft: gear ratio squared times that of the generator [kg m²].

    Returns
    -------
    TurbineMatrices
        With `generator_azimuth` as the last degree of freedom.
    """
    turbine = operating_turbine(structure, modes, rotor, gradient_arm=gradient_arm)
    frame = rotor_frame(structure, turbine.dofs, turbine.point)
    return _close_loop(
        turbine, frame, rotor, controller, spinning_inertia(structure), generator_inertia
    )
