"""The turbine with its rotor parked or idling."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import partial

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.load_case import Operation
from fowtio.analysis.model import NAME_ELASTODYN, Model, TurbineKind
from fowtio.analysis.turbine.aeroelastic import Position, aeroelastic_turbine
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import ModelError
from model.dynamics.settings import Settings

_HIGHEST_RATIO = 2.0  # tip-speed ratio of an idling rotor, whose induction is neglected
_NO_WIND_LOADS = Alert(
    severity=WARNING,
    code="wind",
    message="The parked turbine has no wind loads, because the model has no blades.",
    remedy="Name ElastoDyn's file (EDFile), and with it AeroDyn's file (AeroFile), linearisations"
    " in wind, or a controller with its rotor table.",
    effect=1.0,
)


@dataclass(frozen=True)
class ParkedTurbine:
    """The flexible structure, and the aerodynamic loads on blades and tower in wind."""

    uses_controller = False
    wind_speeds = ()

    def kind(self, model: Model) -> TurbineKind:
        """Return a parked rotor; without ElastoDyn's file, it has the matrices at 0 m/s."""
        return TurbineKind("parked", "matrices" if model.equivalent_structure else "blades")

    def covers(self, operation: Operation) -> bool:
        """Return whether the air is calm or the rotor is parked."""
        return operation.wind_speed == 0 or operation.parked is not None

    def at(self, model: Model, operation: Operation, settings: Settings) -> TurbinePoint:
        """Return the turbine in an operating condition that this model covers."""
        if model.equivalent_structure:
            return _in_calm_air(model, operation, settings)
        return _at_position(model, operation, settings, {})


def _at_position(
    model: Model, operation: Operation, settings: Settings, position: Position
) -> TurbinePoint:
    """Linearise the parked or idling turbine at a position, with a limited tip-speed ratio.

    `position` holds the mean displacements by DOF and, if the rotor idles, its speed [rad/s].
    """
    top_speed = _HIGHEST_RATIO * operation.wind_speed / (model.rotor.diameter / 2)
    rotor_state = {
        "rotor_speed": float(np.clip(position.get("rotor_speed", 0.0), -top_speed, top_speed)),
        "blade_pitch": (operation.parked or model.standstill).blade_pitch,
    }
    turbine = aeroelastic_turbine(model, operation, settings, {**position, **rotor_state})
    note: str | Alert = "in calm air, the turbine is parked and has no aerodynamic loads or damping"
    if turbine.air is not None:
        aerodynamics = turbine.air.aerodynamics
        source = "the generic rotor" if aerodynamics.is_generic else "AeroDyn's polars"
        parts = "blades and tower" if aerodynamics.tower else "the blades, but not on the tower"
        note = f"the wind loads of the parked turbine come from {source}, and act on {parts}"
    elif operation.wind_speed:
        note = _NO_WIND_LOADS
    return TurbinePoint(
        matrices=replace(turbine.matrices, wind_speed=operation.wind_speed),
        notes=(note,),
        mounted=turbine,
        linearise_at=partial(_at_position, model, operation, settings),
    )


def _in_calm_air(model: Model, operation: Operation, settings: Settings) -> TurbinePoint:
    """Return the parked turbine from the linearisation at 0 m/s, and so without wind loads.

    This serves a model whose structural stiffness is known from linearisations only.
    """
    calm = operation._replace(wind_speed=0.0, parked=None)
    table = next((turbine for turbine in model.turbines if turbine.covers(calm)), None)
    if table is None:
        raise ModelError(
            f"the parked turbine needs a linearisation at 0 m/s; add one, or {NAME_ELASTODYN}"
        )
    point = table.at(model, calm, settings)
    matrices = replace(point.matrices, wind_speed=operation.wind_speed)
    return replace(point, matrices=matrices, notes=(*point.notes, _NO_WIND_LOADS))
