"""The result of a turbine model in one operating condition."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio.alerts import Alert
from model.aero.performance import RotorPerformance, performance_in_turbulence
from model.describe import brief_repr
from model.dynamics.force import ConstantMatrices
from model.rotor.response import RotorResponse
from model.rotor.simulation import ControlledRotor
from model.structure.turbine import TurbineMatrices


@dataclass(frozen=True, eq=False, kw_only=True)
class ControlledPoint:
    """A turbine with its controller at one operating point.

    Attributes
    ----------
    response : RotorResponse
        With the hub at rest.
    within : float
        Standard deviation of the wind within the disk [m/s].
    wind_std : float
        That of the rotor-effective wind speed [m/s].
    speed_std : float
        Standard deviation of the rotor speed with the hub at rest [rad/s].
    mean_errors : (g, k) array
        Replicates of the sampling error in the mean `ROTOR_SIGNALS` of the equilibrium.
    """

    turbine: TurbineMatrices
    rotor: ControlledRotor
    response: RotorResponse
    within: float
    wind_std: float
    speed_std: float
    mean_errors: np.ndarray
    note: str

    @property
    def performance(self) -> RotorPerformance:
        """Coefficients of the rotor in the turbulence within the disk."""
        rotor = self.rotor.performance
        wind = self.turbine.rotor_speed * rotor.radius / rotor.tip_speed_ratio
        return performance_in_turbulence(rotor, self.within / wind)


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbinePoint:
    """The equations of the turbine in one operating condition, with the wind along x.

    Attributes
    ----------
    notes : tuple of str or Alert
        Assumptions that were made.
    subtracted_parts : tuple of Contribution
        Terms that were subtracted from a linearisation to leave the turbine alone.
    controlled : ControlledPoint or None
        None unless the rotor is in closed loop.
    """

    matrices: TurbineMatrices
    notes: tuple[str | Alert, ...] = ()
    subtracted_parts: tuple[ConstantMatrices, ...] = ()
    controlled: ControlledPoint | None = None

    __repr__ = brief_repr
