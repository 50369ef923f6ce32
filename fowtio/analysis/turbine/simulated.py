"""What a turbine with blade elements adds to a simulation."""

from __future__ import annotations

import numpy as np

from model.dynamics.force import Force
from model.dynamics.periodic_record import PeriodicRecord
from model.dynamics.rigid_body import RigidBody
from model.environment.wind_field import WindField, random_field
from model.turbine.aeroelastic.large_motion import LargeRotations, StalledBlades
from model.turbine.aeroelastic.sampled_wind import WindOfField
from model.turbine.aeroelastic.turbine import AeroelasticTurbine
from model.turbine.control.in_record import RecordedWind
from model.turbine.structure.interface import LinearTurbine

_LARGE_ROTATION = 0.03  # rad; above this σ, the residual of the rotations is iterated


def sampled_wind(
    turbine: LinearTurbine,
    position: np.ndarray,
    record: PeriodicRecord,
    azimuth: np.ndarray | float,
    field: WindField | None,
    start: float,
    rng: np.random.Generator,
) -> RecordedWind | None:
    """Return a given or random field at a mean position (3,); None if no blades can sample one."""
    if not (isinstance(turbine, AeroelasticTurbine) and turbine.turbulence and turbine.grid):
        return None
    if turbine.locked:
        azimuth = turbine.kinematics.azimuth[0]
    shift = position - turbine.point[:3]
    hub = (turbine.state.pose.apex[0] + shift) @ turbine.aerodynamic.air.wind.axes
    field = field or random_field(turbine.turbulence, turbine.grid, hub, record.period, rng)
    return WindOfField(turbine, record, azimuth, field, start, shift)


def turbine_residuals(wind: RecordedWind, platform: RigidBody, variance: float) -> list[Force]:
    """Return large rotations and stalled blades, for the largest angular variance [rad²]."""
    if not isinstance(wind.turbine, AeroelasticTurbine):
        return []
    rotations = LargeRotations(wind.turbine, platform, wind.record, variance < _LARGE_ROTATION**2)
    if isinstance(wind, WindOfField) and wind.turbine.stalls:
        return [rotations, StalledBlades(wind)]
    return [rotations]
