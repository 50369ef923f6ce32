"""The turbine whose rotor is locked, idles, or turns at a fixed speed without power."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import partial

import numpy as np

from fowtio.alerts import WARNING, Alert, note
from fowtio.analysis.load_case import Operation, rotor_label
from fowtio.analysis.model import NAME_ELASTODYN, Model, TurbineKind
from fowtio.analysis.turbine.aeroelastic import Position, aeroelastic_turbine
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import ModelError
from fowtio_model.dynamics.settings import Settings
from fowtio_model.turbine.aero.performance import at_rotor_speed, head_spin_inertia

_HIGHEST_RATIO = 2.0  # tip-speed ratio of an idling rotor, whose induction is neglected
_FEATHERED = np.pi / 4  # blades at a larger pitch stall, and have little induction at any speed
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
    parked = operation.parked or model.standstill
    top_speed = _HIGHEST_RATIO * operation.wind_speed / (model.rotor.diameter / 2)
    is_fast = abs(parked.rotor_speed) > top_speed > 0
    if is_fast and abs(parked.blade_pitch) < _FEATHERED:
        raise ModelError(
            f"a rotor {rotor_label(parked)} with a blade pitch of"
            f" {np.degrees(parked.blade_pitch):.3g}° operates in a wind of"
            f" {operation.wind_speed:g} m/s; a parked one must be slower, or have feathered blades"
        )
    idling_speed = float(np.clip(position.get("rotor_speed", 0.0), -top_speed, top_speed))
    rotor_state = {
        "rotor_speed": parked.rotor_speed or idling_speed,
        "blade_pitch": parked.blade_pitch,
    }
    turbine = aeroelastic_turbine(model, operation, settings, {**position, **rotor_state})
    state = rotor_label(parked) if parked.rotor_speed else "parked"
    remark: str | Alert = (
        f"in calm air, the turbine is {state} and has no aerodynamic loads or damping"
    )
    if turbine.air is not None:
        aerodynamics = turbine.air.aerodynamics
        source = "the generic rotor" if aerodynamics.is_generic else "AeroDyn's polars"
        parts = "blades and tower" if aerodynamics.tower else "the blades, but not on the tower"
        remark = f"the wind loads of the parked turbine come from {source}, and act on {parts}"
    elif operation.wind_speed:
        remark = _NO_WIND_LOADS
    return TurbinePoint(
        matrices=replace(turbine.matrices, wind_speed=operation.wind_speed),
        notes=(remark,),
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
    notes = (*point.notes, _NO_WIND_LOADS) if operation.wind_speed else point.notes
    if operation.parked and operation.parked.rotor_speed:
        matrices = at_rotor_speed(matrices, model.structure, operation.parked.rotor_speed)
        notes = (*notes, _rotor_inertia_alert(model, point))
    return replace(point, matrices=matrices, notes=notes)


def _rotor_inertia_alert(model: Model, point: TurbinePoint) -> Alert:
    """Say where the inertia of a turning rotor comes from; only the roll determines it."""
    inertia = head_spin_inertia(model.structure)
    text = (
        f"The gyroscopic moment is that of a rotor inertia of {inertia:.3g} kg m², as inferred"
        " from the linearised mass matrix"
    )
    if "roll" not in point.locked:
        return note(text, kind="rotor_inertia")
    return Alert(
        severity=WARNING,
        code="missing_motions",
        kind="rotor_inertia",
        message=f"The coupling of pitch and yaw can be wrong. {text}, which lacks the roll.",
        remedy=f"Linearise with a free roll, or {NAME_ELASTODYN}.",
    )
