"""The aeroelastic turbine of a model in an operating condition."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import numpy as np

from fowtio.analysis.load_case import Operation
from fowtio.analysis.model import ALL_DOFS, Model
from fowtio.analysis.wind import turbulent_wind, wind_grid
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.wind import MeanWind
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from fowtio_model.turbine.aeroelastic.aerodynamics import Airflow
from fowtio_model.turbine.aeroelastic.turbine import AeroelasticTurbine, rotor_azimuths
from fowtio_model.turbine.structure.blade import BLADE_DOFS
from fowtio_model.turbine.structure.kinematics import (
    BLADE_CHANNELS,
    COORDINATES,
    ROOT_CHANNELS,
    ROOT_LOADS,
    Kinematics,
)
from fowtio_model.turbine.structure.loads import MeanState

WIND_FREQUENCIES = 2 * np.pi * np.geomspace(3e-4, 2.0, 400)
"""Of the turbulence [rad/s]; slower changes belong to the hourly mean wind speed."""
Position = Mapping[str, float]
"""Values of degrees of freedom by name; missing ones are zero."""


def aeroelastic_turbine(
    model: Model,
    operation: Operation,
    settings: Settings,
    position: Position,
    *,
    disk_wind_std: float | None = None,
    inflow: DynamicInflow | None = None,
) -> AeroelasticTurbine:
    """Linearise the flexible turbine with its blade elements about a mean position.

    `position` maps the degrees of freedom, including `rotor_speed` and `blade_pitch`, to their mean
    values; missing ones are zero. `disk_wind_std` is the standard deviation of the wind within the
    disk [m/s]; by default the blades meet all of the turbulence. Without `inflow`, the wake is in
    equilibrium.
    """
    has_wind_loads = operation.wind_speed > 0 and model.aerodynamics is not None
    # Without wind loads the rotor cannot operate, so it stands still. None means in operation.
    parked = operation.parked or (None if has_wind_loads else model.standstill)
    idling = has_wind_loads and parked is not None and parked.idling

    # The structure in its mean state.
    structure = model.yawed((parked or operation).yaw_error)
    rotor_dofs = [
        dof for dof in structure.rotor_dofs if model.dofs == ALL_DOFS or dof in model.dofs
    ]
    extras = model.options.extras
    locked_azimuth = None if parked is None or idling or parked.rotor_speed else parked.azimuth
    kinematics = Kinematics(
        structure,
        (*model.tower_modes, *rotor_dofs),
        operation.wind_heading,
        rotor_azimuths(model.rotor.blades, locked_azimuth),
        extras.section_heights,
        blade_channels=_blade_channels(model, rotor_dofs),
    )
    coordinates = np.array([position.get(name, 0.0) for name in COORDINATES])
    state = MeanState(kinematics, coordinates, position.get("rotor_speed", 0.0))
    if not has_wind_loads or model.aerodynamics is None:
        coasting = parked is not None and parked.idling and parked.rotor_speed != 0
        return AeroelasticTurbine(state, all_components=extras.all_components, coasting=coasting)

    # The air that it meets.
    turbulence = turbulent_wind(operation, structure, model.options)
    grid = wind_grid(model, settings)
    wind_std = 0.0 if turbulence is None else np.sqrt(grid.variance(turbulence, WIND_FREQUENCIES))
    air = Airflow(
        aerodynamics=model.aerodynamics,
        wind=MeanWind(
            speed=operation.wind_speed,
            height=structure.hub_height,
            heading=operation.wind_heading,
            upflow=model.upflow,
            shear=model.shear if operation.shear is None else operation.shear,
        ),
        density=model.air_density,
        turbulence=wind_std,
        disk_wind_std=wind_std if disk_wind_std is None else disk_wind_std,
        operating=parked is None,
        inflow=inflow,
    )
    return AeroelasticTurbine(
        state,
        air,
        idling,
        turbulence=turbulence if wind_std else None,
        grid=grid,
        reports_thrust=parked is not None and model.closed_loop,  # as the other load cases do
        all_components=extras.all_components,
    )


def _blade_channels(model: Model, dofs: Sequence[str]) -> tuple[str, ...]:
    """Return the channels of blade 1 that are requested, and that the model determines."""
    if not model.options.extras.all_components:
        return ROOT_CHANNELS
    flexible = any(dof in BLADE_DOFS for dof in dofs)
    return BLADE_CHANNELS if flexible else ROOT_LOADS
