"""What a turbine with blade elements adds to a simulation."""

from __future__ import annotations

import numpy as np

from fowtio.analysis.load_case import Operation
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.selection import has_given_hub_loads
from fowtio.parallel import in_threads
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.force import Force
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.environment.wind_field import WindField, random_field
from fowtio_model.turbine.aeroelastic.large_motion import LargeRotations
from fowtio_model.turbine.aeroelastic.nonlinear_blades import NonlinearBlades, SaturatingBlades
from fowtio_model.turbine.aeroelastic.sampled_wind import WindOfField
from fowtio_model.turbine.aeroelastic.turbine import AeroelasticTurbine
from fowtio_model.turbine.control.in_record import RecordedWind
from fowtio_model.turbine.structure.elastic_base import ResidualOnHull, TurbineOnHull
from fowtio_model.turbine.structure.interface import LinearTurbine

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
    """Return the turbulent wind that blades and tower meet in a simulation.

    `position` (dofs,) is the static equilibrium of the turbine, and `azimuth` the rotor's angle
    [rad]. `start` is the time in the `field` at which the record begins [s]; without a field, a
    random one is drawn. The result is None in steady wind or without blade elements.
    """
    # The modes of an elastic hull are left out.
    position = reindex(position, turbine.dofs, _on_rigid_base(turbine).dofs)
    turbine = _on_rigid_base(turbine)
    if not (isinstance(turbine, AeroelasticTurbine) and turbine.turbulence and turbine.grid):
        return None
    if turbine.locked:
        azimuth = turbine.kinematics.azimuth[0]

    # A random field is drawn about the hub. That lies at the rotor apex of the linearised state
    # (`turbine.point`), shifted by the platform's translation from there to the equilibrium.
    offset = position - turbine.point
    translation = offset[:3]
    apex = turbine.state.pose.apex[0]  # the same at every azimuth
    hub = (apex + translation) @ turbine.aerodynamic.air.wind.axes  # in the axes of the wind
    turbulence = field or random_field(
        turbine.turbulence, turbine.grid, hub, record.period, rng, record.allocate
    )
    return WindOfField(turbine, record, azimuth, turbulence, start, offset)


def field_bytes(turbine: LinearTurbine, duration: float) -> float:
    """Return the size of the random field of `sampled_wind` for a duration [s]; 0 without one."""
    turbine = _on_rigid_base(turbine)
    if not (isinstance(turbine, AeroelasticTurbine) and turbine.turbulence and turbine.grid):
        return 0.0
    return duration / turbine.grid.step * turbine.grid.size * 3 * np.float32().itemsize


def turbine_residuals(
    turbine: LinearTurbine,
    wind: RecordedWind,
    model: Model,
    operation: Operation,
    variance: float,
    *,
    linear_vibration: bool = False,
) -> list[Force]:
    """Return the nonlinear forces that a time simulation adds to the linearised turbine.

    These are the loads of the `wind` and the effects of large platform rotations. `variance` is the
    largest variance among roll, pitch and yaw [rad²]. `linear_vibration` selects the
    `SaturatingBlades` of a parked rotor.

    `wind` is itself a force, that of the recorded wind on the linearised turbine. In a wind field,
    `NonlinearBlades` takes its place, unless thrust and torque come from a rotor table or from
    linearisations, which the loads of the blade elements must not override.
    """
    forces: list[Force] = [wind]
    if isinstance(wind, WindOfField) and not has_given_hub_loads(model, operation):
        blades = SaturatingBlades if linear_vibration else NonlinearBlades
        forces = [blades(wind, in_threads)]
    if isinstance(on_base := _on_rigid_base(turbine), AeroelasticTurbine):
        # Small rotations give a correction that hardly changes the motion.
        weak = variance < _LARGE_ROTATION**2
        forces.append(LargeRotations(on_base, model.platform, wind.record, weak))
    if isinstance(turbine, TurbineOnHull):
        # A force that is defined on a rigid base is extended to the modes of the hull.
        return [f if f.dofs == turbine.dofs else ResidualOnHull(f, turbine.base) for f in forces]
    return forces


def _on_rigid_base(turbine: LinearTurbine) -> LinearTurbine:
    return turbine.on_rigid_base if isinstance(turbine, TurbineOnHull) else turbine
