"""The result of a turbine model in one operating condition."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass

import numpy as np

from fowtio.alerts import Alert
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.turbine.aero.performance import RotorPerformance, performance_in_turbulence
from fowtio_model.turbine.control.closed_loop import RotorInWind
from fowtio_model.turbine.control.response import RotorResponse
from fowtio_model.turbine.control.simulation import ControlledRotor
from fowtio_model.turbine.structure.elastic_base import BaseModes
from fowtio_model.turbine.structure.interface import LinearTurbine
from fowtio_model.turbine.structure.turbine import TurbineMatrices


@dataclass(frozen=True, eq=False, kw_only=True)
class ControlledPoint:
    """A turbine with its controller at one operating point.

    Attributes
    ----------
    response : RotorResponse
        With the hub at rest.
    wind_std : float
        Standard deviation of the rotor-effective wind speed [m/s].
    speed_levels : tuple of float
        Equally probable deviations of the rotor speed with the hub at rest [rad/s].
    means : (signals,) array
        Mean values of the `ROTOR_SIGNALS` with the hub at rest.
    mean_errors : (groups, signals) array
        Replicates of the sampling error in the mean `ROTOR_SIGNALS` of the equilibrium.
    realisations : int
        Number of records in which the rotor is to be simulated on the floater.
    """

    in_wind: RotorInWind
    response: RotorResponse
    means: np.ndarray
    wind_std: float
    speed_levels: tuple[float, ...]
    mean_errors: np.ndarray
    realisations: int

    @property
    def rotor_and_controller(self) -> ControlledRotor:
        """Rotor, drivetrain and controller."""
        return self.in_wind.rotor

    @property
    def disk_wind_std(self) -> float:
        """Standard deviation of the wind within the disk [m/s]."""
        return self.in_wind.disk_wind_std

    def performance(self, disk_wind_std: float) -> RotorPerformance:
        """Return the coefficients for a standard deviation of the wind within the disk [m/s]."""
        rotor = self.rotor_and_controller.performance
        return performance_in_turbulence(
            rotor, disk_wind_std * rotor.tip_speed_ratio / (self.means[0] * rotor.radius)
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbinePoint:
    """The equations of the turbine in one operating condition.

    Attributes
    ----------
    matrices : TurbineMatrices
        In the platform's frame if they are `mounted`; otherwise upright, with the wind along x.
    mounted : LinearTurbine or None
        The turbine on the floater; None until upright matrices are mounted.
    linearise_at : callable or None
        Returns the turbine linearised about another position, given by degree of freedom.
    notes : tuple of str or Alert
        Assumptions that were made.
    subtracted_parts : tuple of ConstantMatrices
        Terms that were subtracted from a linearisation to leave the turbine alone.
    locked : tuple of str
        Platform motions that the linearisation lacked. Their terms are those of the structure.
    base_modes : BaseModes or None
        The elastic hull below the turbine, if the linearisation has SubDyn's states.
    shear : float
        Exponent of the wind shear in linearisation files, zero if they do not state it.
    controlled : ControlledPoint or None
        None unless the rotor is in closed loop.
    """

    matrices: TurbineMatrices
    notes: tuple[str | Alert, ...] = ()
    subtracted_parts: tuple[ConstantMatrices, ...] = ()
    locked: tuple[str, ...] = ()
    base_modes: BaseModes | None = None
    shear: float = 0.0
    controlled: ControlledPoint | None = None
    mounted: LinearTurbine | None = None
    linearise_at: Callable[[Mapping[str, float]], TurbinePoint] | None = None

    __repr__ = brief_repr

    @property
    def linear_turbine(self) -> LinearTurbine:
        """The turbine, which must be mounted."""
        assert self.mounted is not None
        return self.mounted
