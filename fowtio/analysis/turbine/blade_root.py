"""The flapwise moment at the blade root as a channel of decks with AeroDyn's files."""

from __future__ import annotations

from dataclasses import replace

from fowtio.analysis.model import Model
from fowtio.analysis.wind import turbulent_wind
from fowtio.study.load_cases import Operation
from model.aero.aerodynamics import Aerodynamics
from model.aero.flap import FLAP_MOTIONS
from model.environment.rotor_wind import ParkedSensitivity
from model.environment.wind import WindState
from model.loads.channels import LinearOutputs, make_outputs
from model.rotor.blade_root import BladeRoot, blade_root, parked_blade_root
from model.structure.frame import with_platform
from model.structure.tower import TOWER_MODES
from model.structure.turbine import TurbineMatrices
from model.system.assemble import MeanPosition, System

BLADE_ROOT = "RootMyb1"


def blade_root_channel(
    system: System, turbine: TurbineMatrices, mean: MeanPosition, model: Model, operation: Operation
) -> tuple[LinearOutputs | None, BladeRoot | None]:
    """The flapwise moment at the root of a blade as a linear channel, and its other parts.

    Returns
    -------
    channel : LinearOutputs or None
    root : BladeRoot or None
        Both None without aerodynamic data, and for an operating rotor in open loop.
    """
    if model.aerodynamics is None or not (model.closed_loop or operation.parked):
        return None, None
    wind = turbulent_wind(operation, model.structure, model.options)
    make = _at_rest if system.rotor is None else _in_operation
    root = make(system, turbine, model, model.aerodynamics, operation, wind)
    point = dict(zip(turbine.dofs, turbine.point, strict=True))
    moved = mean.offset - [point.get(dof, 0.0) for dof in system.dofs]
    channel = make_outputs(
        [BLADE_ROOT],
        ["N m"],
        system.dofs,
        position=root.position[None],
        velocity=root.velocity[None],
        acceleration=root.acceleration[None],
        wind=root.wind[None],
        mean=root.mean + root.position @ moved,
    )
    return channel, root


def _in_operation(
    system: System,
    turbine: TurbineMatrices,
    model: Model,
    air: Aerodynamics,
    operation: Operation,
    wind: WindState | None,
) -> BladeRoot:
    """The moment of a turbine with its controller."""
    assert system.rotor is not None
    means = dict(zip(turbine.dofs, turbine.point, strict=True))
    return blade_root(
        model.structure,
        air.blade_elements(model.rotor),
        system.dofs,
        system.rotor.nacelle,
        wind_speed=operation.wind_speed,
        rotor_speed=means["rotor_speed"],
        pitch=means["blade_pitch"],
        thrust=means["rotor_thrust"],
        air_density=model.air_density,
        wind=wind,
        flap=model.flap_mode,
        deflection=means.get(FLAP_MOTIONS[0], 0.0),
    )


def _at_rest(
    system: System,
    turbine: TurbineMatrices,
    model: Model,
    air: Aerodynamics,
    operation: Operation,
    wind: WindState | None,
) -> BladeRoot:
    """The moment of a parked or idling turbine."""
    root = parked_blade_root(
        model.structure,
        air.blade,
        operation.parked or model.standstill,
        with_platform(system.dofs),
        [x for d, x in zip(turbine.dofs, turbine.point, strict=True) if d in TOWER_MODES],
        wind_speed=operation.wind_speed,
        air_density=model.air_density,
        wind=wind,
        common=turbine.sampling if isinstance(turbine.sampling, ParkedSensitivity) else None,
    )
    motion = turbine.frame.motion(with_platform(system.dofs), system.dofs)
    rows = {name: getattr(root, name) @ motion for name in ("position", "velocity", "acceleration")}
    return replace(root, **rows)
