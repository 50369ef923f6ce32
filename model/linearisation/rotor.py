"""A rotor whose thrust and torque follow linearisations about their operating points."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.aero.performance import RotorDerivatives, RotorPerformance
from model.conventions import PLATFORM_DOFS
from model.structure.tower import TOWER_MODES
from model.structure.turbine import TurbineMatrices, condense

_FREE = "generator_azimuth"
_REACH = 1.0, np.radians(5.0)  # tip speed ratio and pitch over which a linearisation counts most
_FINER = 4  # cells of the new table in one of the old


def linearised_rotor_point(
    turbine: TurbineMatrices,
    pitch_force: ArrayLike,
    axis: ArrayLike,
    *,
    pitch: float,
    torque: float,
) -> RotorDerivatives:
    """Return thrust, torque and their derivatives of a linearised turbine with a free generator.

    The generalised forces per unit of wind and pitch hold them. What the linearisation says of the
    rotor speed is not used, because it contains the torque control of its deck: thrust and torque
    grow with the square of wind and speed together.

    Parameters
    ----------
    turbine : TurbineMatrices
        With platform motions, `generator_azimuth` and the force at a steady operating point.
    pitch_force : (q,) array
        Per rad of collective blade pitch.
    axis : (3,) array
        Unit vector along the shaft downwind.
    pitch, torque : float
        Blade pitch [rad] and torque of the rotor [N m] there.
    """
    wind, omega = turbine.wind_speed, turbine.rotor_speed
    keep = [d for d in turbine.dofs if d in (*PLATFORM_DOFS, *TOWER_MODES, _FREE)]
    rigid = condense(turbine, keep)
    by_pitch = condense(replace(turbine, wind_force=np.asarray(pitch_force)), keep).wind_force
    moved = [k for k, d in enumerate(PLATFORM_DOFS[:3]) if d in rigid.dofs]
    indices, along = [rigid.dofs.index(PLATFORM_DOFS[k]) for k in moved], np.asarray(axis)[moved]
    turning = rigid.dofs.index(_FREE)

    def split(force: NDArray) -> tuple[float, float]:
        return float(along @ force[indices] / (along @ along)), float(force[turning])

    thrust = float(rigid.force[rigid.dofs.index("surge")] / np.asarray(axis)[0])
    (thrust_wind, torque_wind), (thrust_pitch, torque_pitch) = map(
        split, (rigid.wind_force, by_pitch)
    )
    return RotorDerivatives(
        wind_speed=wind,
        rotor_speed=omega,
        pitch=pitch,
        thrust=thrust,
        torque=torque,
        thrust_wind=thrust_wind,
        thrust_speed=(2 * thrust - wind * thrust_wind) / omega,
        thrust_pitch=thrust_pitch,
        torque_wind=torque_wind,
        torque_speed=(2 * torque - wind * torque_wind) / omega,
        torque_pitch=torque_pitch,
        source=turbine.source,
    )


def performance_through(
    rotor: RotorPerformance, points: Sequence[RotorDerivatives]
) -> RotorPerformance:
    """Return coefficients that have the thrust, torque and derivatives of given operating points.

    The differences from the coefficients that are there are continued linearly about each point.
    Between the points they are averaged with weights that fall with the fourth power of the
    distance [Shepard 1968].

    References
    ----------
    D. Shepard, A two-dimensional interpolation function for irregularly-spaced data, Proc. 23rd ACM
    National Conference (1968), 517-524.
    """
    ratio, pitch = (
        np.interp(np.arange((len(x) - 1) * _FINER + 1) / _FINER, np.arange(len(x)), x)
        for x in (rotor.tip_speed_ratio, rotor.pitch)
    )
    own = np.array([[p.rotor_speed * rotor.radius / p.wind_speed, p.pitch] for p in points])
    apart = np.stack(np.meshgrid(ratio, pitch, indexing="ij"), axis=-1) - own[:, None, None]
    distance = ((apart / _REACH) ** 2).sum(axis=-1)
    weight = 1 / np.maximum(distance, 1e-9) ** 2
    weight /= weight.sum(axis=0)

    def corrected(name: str, spline, scale: float) -> NDArray:
        out = spline(ratio, pitch)
        for k, point in enumerate(points):
            force = rotor.pressure_area * point.wind_speed**2 * scale
            value = getattr(point, name) / force
            by_wind = getattr(point, f"{name}_wind") * point.wind_speed / force
            slopes = (2 * value - by_wind) / own[k, 0], getattr(point, f"{name}_pitch") / force
            known = [spline.ev(*own[k], *order) for order in ((0, 0), (1, 0), (0, 1))]
            change = apart[k] @ (np.array(slopes) - known[1:]) / (1 + distance[k])
            out = out + weight[k] * (value - known[0] + change)
        return out

    return RotorPerformance(
        pitch=pitch,
        tip_speed_ratio=ratio,
        thrust=corrected("thrust", rotor.thrust_spline, 1.0),
        power=ratio[:, None] * corrected("torque", rotor.torque_spline, rotor.radius),
        radius=rotor.radius,
        air_density=rotor.air_density,
        source=f"{len(points)} linearisations",
    )
