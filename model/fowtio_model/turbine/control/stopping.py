"""Rotor coefficients beyond the range of power production, up to feather and standstill.

A performance table ends at a tip-speed ratio of about 2 and a blade pitch of about 40°. A shutdown
leaves it within seconds, so the blade elements continue it.

Theory: docs/theory/methods.md#shutdown
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy

from fowtio_model.turbine.aero.blade_element import BladeElementRotor, rotor_loads
from fowtio_model.turbine.aero.performance import RotorPerformance
from fowtio_model.turbine.control.simulation import coefficient_table
from fowtio_model.turbine.control.time_step import CoefficientTable
from fowtio_model.turbine.structure.turbine import TurbineStructure

# A feathered rotor may idle backwards. The ratios are closest where it comes to rest.
_RATIOS = np.r_[-1:1:0.1, 1:4:0.25, 4:8:0.5, 8:31:2]
_PITCHES = np.radians(np.arange(-10.0, 96.0, 2.5))
_SEAM_RATIO, _SEAM_PITCH = 1.0, np.radians(10.0)  # beyond a table, in which its influence ends


@dataclass(frozen=True, eq=False, kw_only=True)
class RigidBlade:
    """What the root moments of a rigid blade on an upright turbine consist of.

    Attributes
    ----------
    moment : CoefficientTable
        Aerodynamic moment out of the rotor plane, scaled like the torque coefficient [-].
    inertia : float
        Moment in the plane per angular acceleration of the rotor [kg m²].
    weight : float
        Moment of the weight of a horizontal blade [N m].
    tilt, cone : float
        Shaft tilt and precone [rad], with the signs of ElastoDyn.
    """

    moment: CoefficientTable
    inertia: float
    weight: float
    tilt: float
    cone: float


class StoppingRotor:
    """The coefficients of blade elements, which refer to the disk of a performance table.

    Attributes
    ----------
    thrust, torque, induction : RectBivariateSpline
        Over tip-speed ratio and blade pitch [rad].
    blade : RigidBlade
    """

    def __init__(
        self, blades: BladeElementRotor, structure: TurbineStructure, performance: RotorPerformance
    ) -> None:
        """Tabulate the loads of the blade elements up to feather and standstill, as coefficients.

        They refer to the radius and the air density of `performance`, whose table they continue.
        """
        # In a wind of 1 m/s, the force to which the coefficients refer is ρ A / 2.
        force = performance.pressure_area
        radius = performance.radius
        speed = _RATIOS[:, None] / radius
        loads = rotor_loads(
            blades,
            wind_speed=1.0,
            rotor_speed=speed,
            pitch=_PITCHES,
            air_density=performance.air_density,
        )
        self.thrust = _spline(loads.thrust / force)
        self.torque = _spline(loads.torque / (force * radius))
        self.induction = _spline(loads.induction)

        # The moments of the aerodynamic load and of the mass about the root of one blade.
        rotor = structure.rotor
        root = structure.root_radius
        lever = blades.blade.radius - root
        moment = loads.normal @ (blades.blade.length * lever) / (force * radius)
        grid = [np.arange(_RATIOS[0], _RATIOS[-1], 0.2), _PITCHES]
        mass_moments = rotor.node_mass * (rotor.node_radius - root)
        self.blade = RigidBlade(
            moment=coefficient_table(grid, _spline(moment)(*grid)),
            inertia=float(mass_moments @ rotor.node_radius * np.cos(rotor.cone)),
            weight=float(mass_moments.sum() * structure.gravity),
            tilt=rotor.tilt,
            cone=rotor.cone,
        )


def _spline(values: np.ndarray) -> scipy.interpolate.RectBivariateSpline:
    return scipy.interpolate.RectBivariateSpline(_RATIOS, _PITCHES, values)


def continued(
    table: CoefficientTable, beyond: scipy.interpolate.RectBivariateSpline
) -> CoefficientTable:
    """Extend the table of one rotor coefficient to feather and standstill, for a shutdown.

    The cells of `table` keep their values. The new cells come from `beyond`, a spline of the same
    coefficient by blade-element theory, plus the difference between table and spline at the edge of
    the table. That difference fades out, so that no load jumps.
    """
    first_ratio, ratio_step, first_pitch, pitch_step, values = table
    old_ratios, old_pitches = values.shape[:2]
    # The grid grows towards lower tip-speed ratios and higher pitches.
    added_ratios = max(int((first_ratio - _RATIOS[0]) / ratio_step), 0)
    added_pitches = max(int((_PITCHES[-1] - first_pitch) / pitch_step) + 1 - old_pitches, 0)
    ratio = first_ratio + ratio_step * np.arange(-added_ratios, old_ratios)
    pitch = first_pitch + pitch_step * np.arange(old_pitches + added_pitches)

    blade_element = beyond(ratio, pitch)
    difference = values[..., 0] - blade_element[added_ratios:, :old_pitches]
    difference = np.pad(difference, [(added_ratios, 0), (0, added_pitches)], mode="edge")
    ratio_fade = np.clip(1 - (first_ratio - ratio) / _SEAM_RATIO, 0.0, 1.0)
    pitch_fade = np.clip(1 - (pitch - pitch[old_pitches - 1]) / _SEAM_PITCH, 0.0, 1.0)
    joined = blade_element + np.outer(ratio_fade, pitch_fade) * difference
    return CoefficientTable(ratio[0], ratio_step, first_pitch, pitch_step, joined[..., None])
