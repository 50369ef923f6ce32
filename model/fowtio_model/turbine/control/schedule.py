"""The steady operating schedule of a rotor, and a controller that follows it.

The controller is the baseline controller of the NREL 5 MW turbine without its filter and its rate
limits: a static torque curve, and PI control of the blade pitch with scheduled gains.

Source: Jonkman (2007), section 3.3 (gain-scheduled PI control); Larsen and Hanson (2007);
Abbas et al. (2022), for the floating feedback.

Theory: docs/theory/turbine.md#turbines-with-constant-matrices
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.turbine.aero.performance import (
    RotorDerivatives,
    RotorPerformance,
    best_point,
    mean_loads,
    operating_schedule,
    rotor_derivatives,
)
from fowtio_model.turbine.control.controller import (
    PASS,
    MotionFeedback,
    PitchControl,
    RotorController,
    TorqueControl,
)

TORQUE_LAWS = {"optimal": 2, "constant_power": -1, "constant_torque": 0}
"""Powers of the rotor speed to which the generator torque is proportional above rated wind."""
_SLIP = 0.05  # of the speed, over which the torque rises at the minimum and at the rated speed
_SWITCH_PITCH = np.radians(1.0)  # above the fine pitch, from which the torque law applies
# The torque hardly changes with the pitch near its maximum, so its gains would have no bound.
_FIRST_GAINS = np.radians(2.0)


@dataclass(frozen=True, kw_only=True)
class RotorSchedule:
    """Steady operating schedule of a rotor, with the targets of its `controller`.

    Attributes
    ----------
    rated_power, rated_speed, minimum_speed, fine_pitch
        As in `operating_schedule`.
    torque_law : str
        One of `TORQUE_LAWS`, above rated wind.
    loop_frequency, loop_damping : float
        Natural frequency [rad/s] and damping ratio of the speed loop.
    platform_feedback : float
        Blade pitch to feather per downwind velocity of the hub along the shaft [rad per m/s].
        Positive values add damping.
    """

    rated_power: float
    rated_speed: float
    minimum_speed: float = 0.0
    fine_pitch: float | None = None
    torque_law: str = "constant_power"
    loop_frequency: float = 0.2
    loop_damping: float = 0.7
    platform_feedback: float = 0.0

    def point(self, rotor: RotorPerformance, wind_speed: float) -> RotorDerivatives:
        """Return the operating point at a wind speed [m/s]; raise ValueError outside the table."""
        steady = operating_schedule(
            rotor,
            wind_speed,
            rated_power=self.rated_power,
            rated_speed=self.rated_speed,
            minimum_speed=self.minimum_speed,
            fine_pitch=self.fine_pitch,
        )
        return rotor_derivatives(rotor, wind_speed, steady.rotor_speed.item(), steady.pitch.item())

    def controller(
        self, rotor: RotorPerformance, inertia: float, efficiency: float = 1.0
    ) -> RotorController:
        """Return a controller whose speed loop has the wanted poles on a fixed foundation.

        Parameters
        ----------
        rotor : RotorPerformance
            The table of the rotor's coefficients.
        inertia : float
            Inertia of rotor and generator on the low-speed shaft [kg m²].
        efficiency : float
            Efficiency of the gearbox. The generator has no losses.

        Raises
        ------
        ValueError
            The fine pitch lies outside the table, or no blade pitch in it holds the rated power.
        """
        best_ratio, fine = best_point(rotor, self.fine_pitch)
        pitch_control = self._pitch_control(rotor, inertia, fine)
        # In a wind of one radius per second, the rotor speed equals the tip-speed ratio.
        optimum = rotor_derivatives(rotor, rotor.radius, best_ratio, fine)
        return RotorController(
            speed_filter=PASS,
            pitch=pitch_control,
            held_pitch=fine,
            torque=self._torque_curve(optimum, efficiency),
            floating=MotionFeedback(gain=np.array([self.platform_feedback])),
        )

    def _torque_curve(self, best: RotorDerivatives, efficiency: float) -> TorqueControl:
        """Return the static curve of the generator torque over the rotor speed.

        In region 2 it is Q = k Ω², which holds the tip-speed ratio of the point `best`. Steep ramps
        join it to zero below the minimum speed, and to region 3 at 99 % of the rated speed.
        """
        rated = efficiency * self.rated_power / self.rated_speed  # the rated torque
        gain = efficiency * best.torque / best.rotor_speed**2

        region_2_end = (1 - _SLIP) * self.rated_speed
        region_2_speed = np.linspace(min(self.minimum_speed, region_2_end), region_2_end, 40)
        region_2_torque = np.minimum(gain * region_2_speed**2, rated)
        cut_in_speed = (1 - _SLIP) * region_2_speed[0]

        # In region 3, the curve rises as Ω² for the "optimal" law, and is flat for the other two.
        curve_exponent = max(TORQUE_LAWS[self.torque_law], 0)
        speed_over_rated = np.linspace(0.99, 1.5, 52)
        region_3_torque = rated * speed_over_rated**curve_exponent

        # Once the blades have pitched by `switch_pitch`, the controller leaves the curve and holds
        # the torque or the power constant. The optimal law stays on it, as π is never reached.
        switch_pitch = np.pi if self.torque_law == "optimal" else _SWITCH_PITCH
        return TorqueControl(
            mode="curve",
            rated_speed=self.rated_speed,
            minimum_speed=self.minimum_speed,
            rated_torque=rated,
            highest=2 * rated,
            transition=rated,
            optimal_gain=gain,
            switch_pitch=switch_pitch,
            constant_power=self.torque_law == "constant_power",
            rated_power=efficiency * self.rated_power,
            efficiency=1.0,
            curve_speed=np.r_[cut_in_speed, region_2_speed, self.rated_speed * speed_over_rated],
            curve_torque=np.r_[0.0, region_2_torque, region_3_torque],
        )

    def _pitch_control(self, rotor: RotorPerformance, inertia: float, fine: float) -> PitchControl:
        """Return a PI pitch controller whose gains are scheduled on the blade pitch.

        At each pitch of the table that can hold the rated power, the gains give the speed loop its
        wanted frequency and damping. `inertia` is that of rotor and generator [kg m²], and `fine`
        the lowest blade pitch [rad].
        """
        torque = self.rated_power / self.rated_speed
        slope = TORQUE_LAWS[self.torque_law] * torque / self.rated_speed  # dQ/dΩ of the generator
        pitches = rotor.pitch[rotor.pitch >= fine + _FIRST_GAINS]
        points = at_constant_torque(rotor, self.rated_speed, torque, pitches)
        gains = [
            pitch_gains(point, inertia, self.loop_frequency, self.loop_damping, slope=slope)
            for point in points
        ]
        proportional, integral = np.transpose(gains)
        return PitchControl(
            speed=self.rated_speed,
            schedule=np.array([point.pitch for point in points]),
            proportional=-proportional,  # as in ROSCO, they multiply the deficit of the speed
            integral=-integral,
            lowest=fine,
            highest=rotor.pitch[-1],
            fine=fine,
            rate=np.inf,
            minimum_wind=np.zeros(0),
            minimum_pitch=np.zeros(0),
        )


def at_constant_torque(
    rotor: RotorPerformance, speed: float, torque: float, pitches: np.ndarray
) -> list[RotorDerivatives]:
    """Return the operating points in which the rotor has a `speed` [rad/s] and a `torque` [N m].

    For each of the blade `pitches` [rad], the wind speed with this torque is found. Pitches without
    such a wind speed are left out.

    Raises
    ------
    ValueError
        No pitch has such a point.
    """
    ratios = np.linspace(rotor.tip_speed_ratio[-1], rotor.tip_speed_ratio[0], 400)
    winds = speed * rotor.radius / ratios
    points = []
    for pitch in pitches:
        _, torques = mean_loads(rotor, winds, speed, pitch, disk_wind_std=0.0)
        if torques.max() > torque:
            # Stall makes the torque fall again; the running maximum selects the first crossing.
            wind = np.interp(torque, np.maximum.accumulate(torques), winds)
            points.append(rotor_derivatives(rotor, wind, speed, pitch))
    # Pitch control needs a torque that falls towards feather.
    points = [point for point in points if point.torque_pitch < 0]
    if not points:
        raise ValueError(f"no blade pitch of the table holds {torque * speed / 1e6:g} MW")
    return points


def pitch_gains(
    rotor: RotorDerivatives,
    inertia: float,
    frequency: float,
    damping_ratio: float,
    *,
    slope: float = 0.0,
) -> tuple[float, float]:
    """Return the gains that give the rotor speed a natural frequency and damping ratio.

    On a fixed platform, K_P = (2 ζ ω J + ∂Q/∂Ω − slope) / (−∂Q/∂θ) and K_I = ω² J / (−∂Q/∂θ).

    Source: Jonkman (2007), equations 3-8 to 3-12.

    Parameters
    ----------
    rotor : RotorDerivatives
        Derivatives of the aerodynamic torque Q with respect to rotor speed Ω and blade pitch θ.
    inertia : float
        Inertia J of rotor and generator on the low-speed shaft [kg m²].
    frequency, damping_ratio : float
        The wanted natural frequency ω [rad/s] and damping ratio ζ.
    slope : float
        Derivative of the generator torque with respect to the rotor speed [N m per rad/s].

    Returns
    -------
    proportional, integral : float
        K_P [rad per rad/s] and K_I [rad per rad].

    Raises
    ------
    ValueError
        If pitch does not reduce the torque.
    """
    if rotor.torque_pitch >= 0:
        raise ValueError(
            f"torque does not fall with pitch (dQ/dtheta = {rotor.torque_pitch:.4g} N m/rad): "
            "pitch control works above rated wind"
        )
    sensitivity = -rotor.torque_pitch
    missing_damping = 2 * damping_ratio * frequency * inertia + rotor.torque_speed - slope
    return missing_damping / sensitivity, frequency**2 * inertia / sensitivity
