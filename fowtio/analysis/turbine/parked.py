"""The turbine with its rotor parked or idling."""

from __future__ import annotations

from dataclasses import dataclass, replace

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.model import NAME_ELASTODYN, Model
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.analysis.wind import turbulent_wind
from fowtio.errors import ModelError
from fowtio.study.load_cases import Operation
from model.aero.parked import parked_turbine, yawed
from model.dynamics.settings import Settings
from model.environment.wind import standard_deviation
from model.structure.turbine import structural_matrices

_NO_WIND_LOADS = Alert(
    severity=WARNING,
    code="wind",
    message="The parked turbine has no wind loads, because the model has no AeroDyn data.",
    remedy="Name a Deck with AeroDyn's files for load cases with a parked rotor in wind.",
)


@dataclass(frozen=True)
class ParkedTurbine:
    """The structure with rigid blades, and the aerodynamic loads on blades and tower in wind."""

    uses_controller = False
    wind_speeds = ()

    def covers(self, operation: Operation) -> bool:
        """Return whether the air is calm or the rotor is parked."""
        return operation.wind_speed == 0 or operation.parked is not None

    def at(self, model: Model, operation: Operation, settings: Settings) -> TurbinePoint:
        """Return the turbine in an operating condition that this model covers."""
        air, speed = model.aerodynamics, operation.wind_speed
        if model.equivalent_structure:
            return _in_calm_air(model, operation, settings)
        if operation.parked is None or air is None or not speed:
            note: str | Alert = "parked turbine from the structural data; blades rigid, no air"
            if speed:
                note = _NO_WIND_LOADS
            structure = yawed(model.structure, operation.parked or model.standstill)
            matrices = structural_matrices(structure, model.tower_modes)
            return TurbinePoint(matrices=replace(matrices, wind_speed=speed), notes=(note,))
        wind = turbulent_wind(operation, model.structure, model.options)
        matrices = parked_turbine(
            model.structure,
            model.tower_modes,
            air.blade,
            air.tower,
            operation.parked,
            wind_speed=speed,
            turbulence=0.0 if wind is None else standard_deviation(wind),
            air_density=model.air_density,
        )
        note = "parked turbine in wind: loads of AeroDyn's polars on blades and tower"
        return TurbinePoint(matrices=matrices, notes=(note,))


def _in_calm_air(model: Model, operation: Operation, settings: Settings) -> TurbinePoint:
    """Return the linearisation at 0 m/s in place of a structure whose stiffness is unknown."""
    calm = operation._replace(wind_speed=0.0, parked=None)
    table = next((turbine for turbine in model.turbines if turbine.covers(calm)), None)
    if table is None:
        raise ModelError(
            f"the parked turbine needs a linearisation at 0 m/s; add one, or {NAME_ELASTODYN}"
        )
    point = table.at(model, calm, settings)
    matrices = replace(point.matrices, wind_speed=operation.wind_speed)
    return replace(point, matrices=matrices, notes=(*point.notes, _NO_WIND_LOADS))
