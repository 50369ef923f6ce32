"""Thrust in turbulence: the effect of the curvature of the thrust curve on its mean and slope.

The linearisation of a turbine belongs to a steady wind. In turbulence every blade section meets a
Gaussian wind with the standard deviation of a point. The slope that fits best in the mean square is
E[T(U + u) u] / E[u²] (statistical linearisation), with the thrust curve at the rotor speed and
blade pitch of the operating point. The wake is in equilibrium with the wind at each section, as in
quasi-steady blade-element momentum theory.

Source: Roberts and Spanos (1990).

Theory: docs/theory/turbine.md#thrust-in-turbulence
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
import scipy

from fowtio_model.turbine.aero.performance import RotorPerformance
from fowtio_model.turbine.structure.turbine import TurbineMatrices

_NODES, _WEIGHTS = np.polynomial.hermite_e.hermegauss(32)
_WEIGHTS = _WEIGHTS / _WEIGHTS.sum()


@dataclass(frozen=True, kw_only=True)
class TurbulentThrust:
    """Thrust in turbulence relative to steady wind.

    Attributes
    ----------
    std : float
        Standard deviation of the wind at a point [m/s].
    gain : float
        Slope of the thrust over that in steady wind [-].
    change : float
        Increase of the mean thrust [N].
    pitch : float
        Blade pitch at which the table was read [rad].
    """

    std: float
    gain: float
    change: float
    pitch: float


def linearise_thrust(
    rotor: RotorPerformance, wind_speed: float, rotor_speed: float, thrust: float, std: float
) -> TurbulentThrust:
    """Return how turbulence changes the mean thrust, and the slope of the thrust over the wind.

    Source: Roberts and Spanos (1990).

    Parameters
    ----------
    rotor : RotorPerformance
        The table of coefficients.
    wind_speed, rotor_speed : float
        The operating point [m/s], [rad/s].
    thrust : float
        In steady wind [N]. It determines the blade pitch at which the table is read.
    std : float
        Standard deviation of the wind at a point [m/s].

    Raises
    ------
    ValueError
        If the operating point is outside the table.
    """
    pitch = _pitch_of_thrust(rotor, wind_speed, rotor_speed, thrust)

    # E[T] and E[T u] / σ² by Gauss-Hermite quadrature
    speeds = wind_speed + std * _NODES
    thrusts = _thrust(rotor, np.maximum(speeds, 1e-3), rotor_speed, pitch)
    mean = float(_WEIGHTS @ thrusts)
    slope = float(_WEIGHTS @ (thrusts * _NODES)) / std

    # The thrust in steady wind, and its slope by a central difference
    step = 0.01 * wind_speed
    low, middle, high = _thrust(
        rotor, wind_speed + step * np.array([-1.0, 0.0, 1.0]), rotor_speed, pitch
    )
    steady_slope = (high - low) / (2 * step)
    return TurbulentThrust(
        std=std, gain=slope / steady_slope, change=mean - float(middle), pitch=pitch
    )


def with_turbulent_thrust(
    turbine: TurbineMatrices, thrust: TurbulentThrust, hub_row: np.ndarray
) -> TurbineMatrices:
    """Return a turbine whose wind forces and aerodynamic damping have the slope in turbulence.

    The mean force stays that of steady wind.

    Parameters
    ----------
    turbine : TurbineMatrices
        The linearisation in steady wind.
    thrust : TurbulentThrust
        It gives the gain on the slope of the thrust.
    hub_row : (dofs,) array
        Translation of the hub downwind per unit of each degree of freedom.
    """
    # A velocity of the hub acts as the opposite wind, so the damping grows with the wind force.
    excess = thrust.gain - 1
    return replace(
        turbine,
        damping=turbine.damping + excess * np.outer(turbine.wind_force, hub_row),
        wind_force=thrust.gain * turbine.wind_force,
        gradient_force=thrust.gain * turbine.gradient_force,
    )


def _thrust(
    rotor: RotorPerformance, speeds: np.ndarray, rotor_speed: float, pitch: float
) -> np.ndarray:
    """Return the thrust [N] at wind speeds [m/s].

    Outside the table's tip speed ratios the coefficient keeps its edge values.
    """
    ratio = np.clip(rotor_speed * rotor.radius / speeds, *rotor.tip_speed_ratio[[0, -1]])
    return rotor.pressure_area * speeds**2 * rotor.thrust_spline.ev(ratio, pitch)


def _pitch_of_thrust(
    rotor: RotorPerformance, wind_speed: float, rotor_speed: float, thrust: float
) -> float:
    """Return the blade pitch [rad] at which the table gives a thrust [N].

    The pitch lies on the feather side of the largest thrust. If even that thrust is too small, its
    pitch is returned.
    """
    ratio = rotor_speed * rotor.radius / wind_speed
    if not rotor.tip_speed_ratio[0] <= ratio <= rotor.tip_speed_ratio[-1]:
        raise ValueError(
            f"tip speed ratio {ratio:.2f} is outside the rotor table ({rotor.tip_speed_ratio[0]:g} "
            f"to {rotor.tip_speed_ratio[-1]:g})"
        )

    # The thrust at each pitch of the table, less the wanted thrust
    coefficient = scipy.interpolate.CubicSpline(rotor.tip_speed_ratio, rotor.thrust)(ratio)
    excess = rotor.pressure_area * wind_speed**2 * coefficient - thrust
    peak = int(np.argmax(excess))
    if excess[peak] <= 0:
        return float(rotor.pitch[peak])
    below = np.flatnonzero(excess[peak:] < 0)
    if not len(below):
        raise ValueError(
            f"the rotor table has no blade pitch with a thrust as small as {thrust / 1e3:.0f} kN "
            f"at {wind_speed:g} m/s"
        )
    crossed = peak + int(below[0])
    return scipy.optimize.brentq(
        scipy.interpolate.CubicSpline(rotor.pitch, excess),
        rotor.pitch[crossed - 1],
        rotor.pitch[crossed],
    )
