"""ROSCO's generic tuning of the blade pitch controller and of the floating feedback.

Source: Abbas et al. (2022), sections 4 and 5.5.

Theory: docs/theory/turbine.md#poles-margins-and-tuning
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np
from numpy.polynomial import Polynomial
from numpy.typing import ArrayLike

from fowtio_model.turbine.control.schedule import at_constant_torque, pitch_gains
from fowtio_model.turbine.control.simulation import ControlledRotor

CUT_OUT = 25.0  # m/s at full scale
_FEEDBACK_WIND = 1.05  # of the rated wind speed; the floating feedback is tuned there
_BELOW_PLATFORM = 0.6  # of the pitch frequency; a faster speed loop undamps the platform pitch
_HIGHEST_FREQUENCY = 0.25  # rad/s at full scale
_USUAL_DAMPING = 1.6
_DECAY_RESERVE = 1.64  # ζ ω over `natural_decay`, so that the proportional gain keeps its sign


class GenericTuning:
    """The gains that follow from the rotor table above rated wind speed, on a fixed foundation.

    The table is that of the controller if it has one, as in ROSCO's toolbox.

    Attributes
    ----------
    rated_wind, cut_out : float
        The range of wind speeds [m/s]. By default, it ends at 25 m/s or at the end of the table.

    Raises
    ------
    ValueError
        The controller holds the blade pitch, the rotor cannot reach its rated torque, or the
        cut-out wind speed is out of range.
    """

    def __init__(self, rotor: ControlledRotor, cut_out: float | None = None) -> None:
        """Find the steady operating points from the rated to the `cut_out` wind speed [m/s]."""
        self.rotor = rotor
        pitch = rotor.controller.pitch
        if pitch is None:
            raise ValueError("the controller holds the blade pitch, so there is no loop to tune")
        self._pitch = pitch

        # The steady points above rated wind speed: rated speed and torque at a rising pitch.
        table = rotor.estimator_performance or rotor.performance
        self._torque = rotor.controller.torque.rated_torque / rotor.gearbox_efficiency
        angles = np.linspace(pitch.fine, table.pitch[-1], 120)
        self._points = at_constant_torque(table, pitch.speed, self._torque, angles)

        self.rated_wind = self._points[0].wind_speed
        highest = self._points[-1].wind_speed
        self.cut_out = min(CUT_OUT * rotor.time_scale, highest) if cut_out is None else cut_out
        if not self.rated_wind < self.cut_out <= highest:
            raise ValueError(
                f"the cut-out wind speed is {self.cut_out:g} m/s; expected one between the rated "
                f"wind speed, {self.rated_wind:.1f} m/s, and the end of the rotor table, "
                f"{highest:.1f} m/s"
            )

    def _values(self, name: str) -> list[float]:
        return [getattr(point, name) for point in self._points]

    def _at(self, wind: np.ndarray | float, name: str) -> np.ndarray:
        return np.asarray(np.interp(wind, self._values("wind_speed"), self._values(name)))

    def schedule(self, frequency: float, damping_ratio: ArrayLike) -> np.ndarray:
        """Return the proportional and the integral gains (2, scheduled pitches) of `PitchControl`.

        They give the rotor speed a natural `frequency` [rad/s] and a `damping_ratio`. That may be a
        pair for both ends of the schedule, which is interpolated linearly in the wind speed.

        The derivatives of the torque are fitted as straight lines over the wind speed, because the
        true sensitivity to the blade pitch nearly vanishes at rated wind speed, and would give
        gains without bound.
        """
        fit_winds = np.linspace(self.rated_wind, self.cut_out, 31)[1:]
        d_speed = Polynomial.fit(fit_winds, self._at(fit_winds, "torque_speed"), deg=1)
        d_pitch = Polynomial.fit(fit_winds, self._at(fit_winds, "torque_pitch"), deg=1)
        constant_power = self.rotor.controller.torque.constant_power
        slope = -self._torque / self._pitch.speed if constant_power else 0.0  # generator's dQ/dΩ

        # The gains are scheduled on the blade pitch, so find the steady wind speed of each pitch.
        winds = np.interp(self._pitch.schedule, self._values("pitch"), self._values("wind_speed"))
        winds = np.minimum(winds, self.cut_out)
        ratios = np.interp(winds, winds[[0, -1]], np.broadcast_to(damping_ratio, 2))

        gains = []
        for wind, ratio in zip(winds, ratios, strict=True):
            # `pitch_gains` reads only these two derivatives, so any point can carry them.
            fit = replace(self._points[0], torque_speed=d_speed(wind), torque_pitch=d_pitch(wind))
            gains.append(pitch_gains(fit, self.rotor.inertia, frequency, ratio, slope=slope))
        return -np.transpose(gains)  # as in ROSCO, they multiply the deficit of the speed

    @property
    def natural_decay(self) -> np.ndarray:
        """The decay rate ζ ω (2,) [1/s] of the rotor speed without a proportional gain.

        The values belong to both ends of the gain schedule. For a lower target, the proportional
        gain changes its sign in order to take damping away.
        """
        # With ω = 1 and ζ = 0, the gains are Q_Ω / Q_θ and J / Q_θ, and the decay is -Q_Ω / 2J.
        # J is the inertia; Q_Ω and Q_θ are the derivatives of the torque by speed and blade pitch.
        proportional, integral = self.schedule(frequency=1.0, damping_ratio=0.0)
        return -(proportional / integral)[[0, -1]] / 2

    def usual_frequency(self, platform_pitch: float) -> float:
        """Return ω [rad/s] for a platform with this natural frequency; 0 if it cannot pitch."""
        highest = _HIGHEST_FREQUENCY / self.rotor.time_scale
        return min(_BELOW_PLATFORM * platform_pitch or highest, highest)

    def usual_damping(self, frequency: float) -> np.ndarray:
        """Return ζ (2,) at both ends of the schedule, for this natural frequency [rad/s]."""
        return np.maximum(_USUAL_DAMPING, _DECAY_RESERVE * self.natural_decay / frequency)

    def floating_gain(self, hub_height: float) -> float:
        """Return the gain of `MotionFeedback` that keeps the torque constant as the hub moves."""
        wind = _FEEDBACK_WIND * self.rated_wind
        per_velocity = -self._at(wind, "torque_wind") / self._at(wind, "torque_pitch")
        lever = hub_height if self.rotor.controller.floating.rotational else 1
        return float(per_velocity * lever)
