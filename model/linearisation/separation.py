"""Properties of any turbine that tell it apart from the platform, water and mooring below it.

Those parts change only the 6 x 6 platform block of the matrices. All arrays begin with the six
platform motions, in fixed axes about the reference point of the platform.
"""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from model.conventions import skew
from model.structure.turbine import TurbineMatrices


def rigid_body_stiffness(turbine: TurbineMatrices, gravity: float) -> NDArray:
    """Return the stiffness (q, 6) of a turbine in uniform wind along x to platform motions.

    A translation changes no force. A rotation is equivalent to the opposite rotation of gravity
    and wind, whose effects are in the mass and damping matrices; the mean load rotates with it.
    The weight moment of the heel is not rotated by yaw, because the model omits the opposite terms
    of the platform and its buoyancy.
    """
    out = np.zeros((len(turbine.dofs), 6))
    out[:, 3:] = turbine.mass[:, :3] @ skew(np.array([0.0, 0.0, gravity]))
    out[:, 3:] -= turbine.damping[:, :3] @ skew(np.array([turbine.wind_speed, 0.0, 0.0]))
    out[:6, 3:] += skew(turbine.force[:6].reshape(2, 3)).reshape(6, 3)
    out[3:5, 5] -= gravity * turbine.mass[0, 4] * turbine.point[[4, 3]] * [1, -1]
    return out


def load_from_stiffness(turbine: TurbineMatrices, gravity: float) -> NDArray:
    """Invert `rigid_body_stiffness` for the mean load (6,) of a turbine on uncoupled springs.

    Thrust and torque are approximate, since OpenFAST rotates the rotor against the wind by 2
    degrees. The terms of a rotation about the wind direction are exact.
    """
    rest = turbine.stiffness[:, :6] - rigid_body_stiffness(turbine, gravity)
    return turbine.force[:6] + rest[[1, 2, 1, 5, 5, 4], [5, 3, 3, 4, 3, 3]] * [-1, -1, 1, 1, -1, 1]


def is_turbine_mass(mass: NDArray, top_height: float) -> bool:
    """Return whether a mass matrix can be that of a tower with its rotor-nacelle assembly.

    Added mass differs between surge and heave, and a platform lowers the centre of mass, which
    lies at 0.6 to 0.8 of the tower-top height [m] in the 5 to 22 MW reference turbines.
    """
    total = mass[0, 0]
    if total <= 0 or np.ptp(np.diag(mass)[:3]) > 0.05 * total:
        return False
    height = mass[0, 4] / total / top_height
    return bool(0.4 < height < 1.05 and 0 < mass[4, 4] / total / top_height**2 - height**2 < 0.3)


def elastic_coupling(stiffness: NDArray, weight: NDArray, top_height: float) -> float:
    """Return the platform load of the first tower mode, relative to its modal force.

    Elastic forces are internal. The moment of the displaced `weight` g M is subtracted, and the
    wind leaves less than 1 %. With a wrong M, the stiffness -M A has a coupling of up to 1.
    """
    load = stiffness[:6, 6] + [0.0, 0.0, 0.0, -weight[1, 6], weight[0, 6], 0.0]
    return float(np.abs(load / np.repeat([1.0, top_height], 3)).max() / abs(stiffness[6, 6]))


def mass_correction(mass: NDArray, acceleration: NDArray, force: NDArray) -> NDArray:
    """Return the least symmetric change (q, q) with which M gives a force (q,) its acceleration.

    This is Powell's symmetric update, scaled with the diagonal of M (Dennis and Schnabel, SIAM
    Review 21 (1979) 443-459).
    """
    residual, dual = force - mass @ acceleration, np.diag(mass) * acceleration
    dual /= dual @ acceleration
    half = np.outer(residual - (residual @ acceleration) * dual / 2, dual)
    return half + half.T


def surge_damper(mass: NDArray, by_damper: NDArray, by_tower: NDArray) -> float:
    """Return the damper [N s/m] whose `mass_correction` makes the elastic forces internal.

    The accelerations (q,) are those due to the damper and to a deflection of the tower.
    """
    without, unit = (
        (mass + mass_correction(mass, by_damper, c * np.eye(len(mass))[0]))[0] @ by_tower
        for c in (0.0, 1.0)
    )
    return float(without / (without - unit))


def estimated_rotor_damping(total: NDArray, wind_force: NDArray, radius: float) -> NDArray:
    """Return the rotor's part of a damping matrix (6, 6) with unknown dampers below the tower.

    A surge velocity acts like a change of the wind, whose force (6,) is given. The damping of tilt
    and yaw about the hub is 0.17 to 0.22 R² times that of surge in the 5 to 22 MW reference
    turbines. The small damping in the rotor plane is taken from the sway-roll term if that is
    plausible, and otherwise from the assumption of equal dampers in surge and sway.
    """
    out, slope = np.array(total), wind_force[0]
    height, tilt = wind_force[4] / slope, 0.2 * radius**2 * slope
    in_plane, limit = -total[3, 1] / height, 0.2 * slope  # the 10 MW rotor has 0.13 at cut-out
    if not 0 < in_plane < limit:
        in_plane = np.clip(total[1, 1] - total[0, 0] + slope, 0.0, limit)
    out[np.ix_([0, 4], [0, 4])] = slope * np.outer([1, height], [1, height]) + np.diag([0, tilt])
    out[np.ix_([1, 3], [1, 3])] = in_plane * np.outer([1, -height], [1, -height])
    out[3, 3] += in_plane * radius**2 / 2  # roll also turns the rotor about its shaft
    out[2, 2], out[5, 5] = in_plane + wind_force[2] ** 2 / slope, tilt
    return out


def is_rotor_damping(damping: NDArray, thrust_slope: float, hub_height: float) -> bool:
    """Return whether a damping matrix (6, 6) can be that of a rotor alone.

    A surge velocity acts like a change of the wind, whose force is `thrust_slope` [N s/m]. By the
    symmetry of the rotor, sway resembles heave, and yaw resembles tilt about the hub. Tilt adds
    9 to 13 % to the pitch damping of the 5 and 10 MW reference turbines.
    """
    scale = thrust_slope * np.repeat([1.0, hub_height**2], 3)
    surge, sway, heave, roll, pitch, yaw = np.diag(damping)[:6] / scale
    tilt = pitch - damping[0, 4] * damping[4, 0] / (scale[0] * scale[4])
    translations = abs(surge - 1) < 0.03 and abs(sway - heave) < 0.06 and -0.02 < sway < 0.3
    return bool(translations and -0.02 < roll < 0.4 and 0 < tilt < 0.3 and abs(yaw - tilt) < 0.03)
