"""The state in which ElastoDyn's and ServoDyn's switches leave the turbine.

The analysis is stationary. An event in the first half of the run has happened, and a later one has
not; the input coverage reports both.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from math import radians, remainder, tau

import numpy as np

from fowtio.formats.deck.turbine.servodyn import ServoDyn
from fowtio.formats.openfast.input import InputFile, read_input
from fowtio_model.turbine.aero.aerodynamics import Parked

FEATHERED = np.radians(45.0)  # no turbine produces power at a larger blade pitch


@dataclass(frozen=True, kw_only=True)
class Condition:
    """The state of rotor, generator and nacelle.

    Attributes
    ----------
    fixed_speed : float or None
        Of the rotor [rad/s]; None if it turns freely.
    coasting_speed : float
        The initial speed [rad/s] of a free rotor that neither generator nor brake slows; else zero.
    held_pitch : float or None
        Of the blades [rad]; None under pitch control.
    initial_pitch, initial_speed : float
        Of blades [rad] and rotor [rad/s] at the start of the run.
    generating : bool
        Whether the generator is connected.
    azimuth : float or None
        Of blade 1 from the top [rad]; None unless the rotor is locked from the start.
    nacelle_yaw : float
        Counter-clockwise from +x [rad].
    """

    fixed_speed: float | None
    coasting_speed: float
    held_pitch: float | None
    initial_pitch: float
    initial_speed: float
    generating: bool
    azimuth: float | None
    nacelle_yaw: float

    @property
    def state(self) -> str:
        """One of "parked", "idling", "fixed speed" and "operating".

        `fixed_speed` is None if the rotor turns freely, and `held_pitch` under pitch control.
        """
        if self.fixed_speed == 0:
            return "parked"
        if abs(self.held_pitch or 0.0) > FEATHERED:
            return "idling"
        if self.fixed_speed is not None:
            return "fixed speed"
        return "operating" if self.generating or self.held_pitch is None else "idling"

    @property
    def is_stopped(self) -> bool:
        """Whether the rotor is parked or idles."""
        return self.state in ("parked", "idling")

    def yaw_error(self, wind_heading: float) -> float:
        """Return the angle from the nacelle to a wind direction [rad], between -π and π."""
        # Rounding removes floating-point noise, which would count as a yaw error.
        return round(remainder(wind_heading - self.nacelle_yaw, tau), 15)

    def parked(self, yaw_error: float = 0.0) -> Parked:
        """Return the rotor without power. Blades under pitch control keep their initial pitch."""
        return Parked(
            yaw_error=yaw_error,
            blade_pitch=self.initial_pitch if self.held_pitch is None else self.held_pitch,
            azimuth=self.azimuth,
            idling=self.state == "idling" and self.fixed_speed is None,
            rotor_speed=self.fixed_speed or 0.0,
        )

    def in_calm_air(self, *, aerodynamics: bool) -> Parked:
        """Return the rotor without wind. With `aerodynamics`, the air stops a free one."""
        free_speed = 0.0 if aerodynamics else self.coasting_speed
        speed = free_speed if self.fixed_speed is None else self.fixed_speed
        return replace(self.parked(), idling=self.fixed_speed is None, rotor_speed=speed)


def locked_azimuth(elastodyn: InputFile) -> float | None:
    """Return the azimuth of blade 1 from upright [rad]; None unless the rotor is locked at rest."""
    if elastodyn.flag("GenDOF", True) or elastodyn.number("RotSpeed"):
        return None
    return radians(elastodyn.number("Azimuth", 0.0) - elastodyn.number("AzimB1Up", 0.0))


def read_condition(elastodyn: InputFile, servodyn: ServoDyn | None, duration: float) -> Condition:
    """Return the state of rotor, generator and nacelle that the deck's switches give.

    The analysis is stationary, so timed events such as a pitch manoeuvre or braking count if they
    begin in the first half of the run's `duration` [s]. Raises FormatError.
    """
    time = duration / 2
    initial_speed = elastodyn.number("RotSpeed") * np.pi / 30
    is_free = elastodyn.flag("GenDOF", True)
    fixed_speed = None if is_free else initial_speed
    coasts = is_free
    azimuth = locked_azimuth(elastodyn)
    held_pitch: float | None = elastodyn.number("BlPitch(1)")
    yaw = elastodyn.number("NacYaw", 0.0)
    generating = False

    if servodyn is not None:
        servo = read_input(servodyn.path)
        held_pitch = _pitch(servo, time, held_pitch)
        generating = _generating(servo, time)
        # The yaw spring pulls the nacelle to its neutral angle, or to the end of a manoeuvre.
        if elastodyn.flag("YawDOF", False) and servo.number("YawSpr", 0.0) > 0:
            yaw = servo.number("NacYawF" if _begun(servo, "TYawManS", time) else "YawNeut", yaw)
        braking = servo.integer("HSSBrMode", 0) == 1 and _begun(servo, "THSSBrDp", time)
        if fixed_speed is None and braking and servo.number("HSSBrTqF") > 0:
            fixed_speed = 0.0
        coasts = fixed_speed is None and not generating and not _generating(servo, 0.0)
    return Condition(
        fixed_speed=fixed_speed,
        coasting_speed=initial_speed if coasts else 0.0,
        held_pitch=None if held_pitch is None else radians(held_pitch),
        initial_pitch=radians(elastodyn.number("BlPitch(1)")),
        initial_speed=initial_speed,
        generating=generating,
        azimuth=azimuth,
        nacelle_yaw=radians(yaw),
    )


def _begun(servo: InputFile, event: str, time: float) -> bool:
    return servo.number(event, np.inf) <= time


def _pitch(servo: InputFile, time: float, initial: float | None) -> float | None:
    """Return the held pitch [deg]. OpenFAST 5 holds PitNeut; earlier versions the initial pitch."""
    if _begun(servo, "TPitManS(1)", time):
        return servo.number("BlPitchF(1)")
    if servo.integer("PCMode", 0) and servo.number("TPCOn", 0.0) <= time:
        return None
    return servo.number("PitNeut(1)", initial)


def _generating(servo: InputFile, time: float) -> bool:
    """A generator that starts at a speed (SpdGenOn) is taken to have reached it."""
    started = not servo.flag("GenTiStr", True) or servo.number("TimGenOn", 0.0) <= time
    return started and not (servo.flag("GenTiStp", True) and _begun(servo, "TimGenOf", time))
