"""A rotor whose speed is prescribed, so that no controller can change it."""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.turbine.aero.performance import RotorDerivatives, RotorPerformance
from fowtio_model.turbine.control.controller import RotorController
from fowtio_model.turbine.control.schedule import RotorSchedule


@dataclass(frozen=True, kw_only=True)
class FixedSpeed(RotorSchedule):
    """The schedule of one rotor speed and one blade pitch, apart from any peak shaving.

    Attributes
    ----------
    minimum_wind, minimum_pitch : tuple of float
        Smallest blade pitch [rad] over the wind speed [m/s]; both are empty without peak shaving.
    """

    minimum_wind: tuple[float, ...] = ()
    minimum_pitch: tuple[float, ...] = ()

    @classmethod
    def at_pitch(cls, speed: float, pitch: float) -> FixedSpeed:
        """Return a rotor with a speed [rad/s] and a blade pitch [rad]."""
        return cls(rated_power=np.inf, rated_speed=speed, minimum_speed=speed, fine_pitch=pitch)

    @classmethod
    def under_control(
        cls,
        speed: float,
        controller: RotorController,
        radius: float,
        initial_pitch: float,
        time: float,
    ) -> FixedSpeed:
        """Return a rotor of a `radius` [m] after its pitch control has acted for a `time` [s].

        The speed error is constant, so the integrator moves the pitch steadily to a limit. Only
        at the reference speed do the blades keep their `initial_pitch` [rad].
        """
        control = controller.pitch
        assert control is not None
        proportional, integral = (
            np.interp(initial_pitch, control.schedule, gains)
            for gains in (control.proportional, control.integral)
        )
        pitch = initial_pitch + (proportional + integral * time) * (control.speed - speed)
        rotor = replace(
            cls.at_pitch(speed, float(np.clip(pitch, control.fine, control.highest))),
            minimum_wind=tuple(control.minimum_wind.tolist()),
            minimum_pitch=tuple(control.minimum_pitch.tolist()),
        )
        estimator, ratio = controller.estimator, controller.torque.tip_speed_ratio
        if estimator is None or estimator.kind == "filter" or not ratio:
            return rotor
        # An observer takes the constant speed for a balance with the generator's torque. In any
        # wind, it therefore estimates the one in which this speed has the optimal tip-speed ratio.
        return cls.at_pitch(speed, rotor.pitch_at(speed * radius / ratio))

    def pitch_at(self, wind_speed: float) -> float:
        """Return the blade pitch [rad] at a wind speed [m/s]."""
        assert self.fine_pitch is not None
        if not self.minimum_wind:
            return self.fine_pitch
        lowest = float(np.interp(wind_speed, self.minimum_wind, self.minimum_pitch))
        return max(self.fine_pitch, lowest)

    def point(self, rotor: RotorPerformance, wind_speed: float) -> RotorDerivatives:
        """Return the operating point at a wind speed [m/s]; raise ValueError outside the table."""
        if self.pitch_at(wind_speed) > rotor.pitch[-1]:
            raise ValueError(
                "the blades feather, because the fixed RotSpeed exceeds the controller's reference"
                " speed. Set GenDOF to true, lower RotSpeed, or hold the pitch with PCMode 0"
            )
        at_wind = replace(self, fine_pitch=self.pitch_at(wind_speed))
        return RotorSchedule.point(at_wind, rotor, wind_speed)
