"""Which turbine model applies to an operating condition, and how its matrices are mounted."""

from __future__ import annotations

from dataclasses import replace
from typing import cast

import numpy as np

from fowtio.analysis.load_case import SAME_SPEED, Operation
from fowtio.analysis.model import ALL_DOFS, Model, TurbineKind, TurbineModel
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.parked import ParkedTurbine
from fowtio.analysis.turbine.tabulated import TabulatedTurbine
from fowtio.analysis.turbine.turbulence import in_turbulence, with_gradients, with_yaw_error
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.analysis.wind import turbulent_wind
from fowtio_model.environment.rotor_wind import RotorSensitivity
from fowtio_model.turbine.control.response import mounted_response
from fowtio_model.turbine.structure.channels import YAW_BEARING_FORCES
from fowtio_model.turbine.structure.interface import MatrixTurbine
from fowtio_model.turbine.structure.kinematics import ROTOR_DOFS
from fowtio_model.turbine.structure.tower import TOWER_MODES
from fowtio_model.turbine.structure.turbine import mounted

# In the scorecard's studies with constant matrices, a DEL of each is 24 to 66 % below OpenFAST's.
_NEED_BLADES = (
    *("PtfmRoll", "TTDspSS", "NcIMUTAxs", "NcIMUTAys", "NcIMUTAzs"),
    *("TwrBsFxt", "TwrBsFyt", "TwrBsFzt", "TwrBsMxt", "YawBrMxp"),
)


def turbine_model(model: Model, operation: Operation) -> TurbineModel | None:
    """Return the turbine model that applies to an operating condition; see `Model.turbines`."""
    candidates: tuple[TurbineModel, ...] = (ParkedTurbine(), *model.turbines)
    speed = operation.wind_speed
    covering = [t for t in candidates if t.covers(operation)]
    exact = (t for t in covering if any(abs(s - speed) < SAME_SPEED for s in t.wind_speeds))
    return next(exact, covering[-1]) if covering else None


def turbine_kind(model: Model, operation: Operation) -> TurbineKind | None:
    """Return what the turbine is in an operating condition; None if no turbine model covers it."""
    turbine = turbine_model(model, operation)
    return turbine.kind(model) if turbine else None


def controlled_turbine(model: Model) -> ControlledTurbine | None:
    """Return the turbine model whose loop the controller closes; None in open loop."""
    controlled = (t for t in reversed(model.turbines) if t.kind(model).rotor == "controlled")
    return cast("ControlledTurbine | None", next(controlled, None))


def turbine_table(model: Model, operation: Operation) -> TabulatedTurbine | None:
    """Return the matrices that give the turbine, in open or closed loop; None without any."""
    kind = turbine_kind(model, operation)
    return cast("TabulatedTurbine | None", kind.matrices) if kind else None


def is_aeroelastic(model: Model, operation: Operation) -> bool:
    """Return whether the turbine has blade elements, unlike linearisations and rotor tables."""
    kind = turbine_kind(model, operation)
    return kind is not None and kind.loads == "blades"


def turbine_modes(model: Model, operation: Operation) -> set[str]:
    """Return the elastic degrees of freedom of tower and rotor in an operating condition."""
    if table := turbine_table(model, operation):
        points = table.neighbours(operation.wind_speed)
        available = {dof for point in points for dof in point.matrices.dofs}
    elif is_aeroelastic(model, operation):
        available = {*TOWER_MODES, *model.structure.rotor_dofs}
    else:  # a rotor table has a rigid rotor
        available = set(TOWER_MODES)
    if model.dofs == ALL_DOFS:
        return available & {*TOWER_MODES, *ROTOR_DOFS}
    # The structure supplies any tower mode that the matrices lack.
    return {*model.tower_modes, *(available & set(ROTOR_DOFS) & set(model.dofs))}


def has_given_hub_loads(model: Model, operation: Operation) -> bool:
    """Return whether a table or linearisations give thrust and torque instead of the blades."""
    kind = turbine_kind(model, operation)
    return kind is not None and kind.has_given_hub_loads


def underestimated_channels(model: Model, operation: Operation) -> tuple[str, ...]:
    """Return the channels that vary too little in turbulence without blade elements."""
    turbulent = operation.parked is None and operation.wind_speed > 0 and operation.turbulence
    if not turbulent or is_aeroelastic(model, operation):
        return ()
    # The forces of the yaw bearing lack the same rotor loads as those of the tower base.
    return _NEED_BLADES + (YAW_BEARING_FORCES if model.options.extras.all_components else ())


def mounted_on_floater(model: Model, operation: Operation, point: TurbinePoint) -> TurbinePoint:
    """Transform a turbine with constant matrices from its own frame to that of the platform.

    The matrices of `point` hold at zero heel with the wind along x. They first get the loads of
    turbulence, yaw error and wind gradients.
    """
    structure = model.yawed(operation.parked.yaw_error if operation.parked else 0.0)
    controlled = point.controlled
    turbine = point.matrices
    heading = operation.wind_heading

    # The matrices of an operating rotor hold for a steady wind along its shaft.
    if operation.parked is None and operation.wind_speed > 0:
        wind = turbulent_wind(operation, model.structure, model.options)
        point = in_turbulence(model, point, wind)
        turbine = with_yaw_error(point.matrices, operation.yaw_error)
        heading -= operation.yaw_error

    # The sensitivity describes how the rotor averages and samples the turbulent wind field.
    if operation.wind_speed > 0:
        turbine, sensitivity = with_gradients(turbine, structure, operation.wind_speed)
        if controlled is not None and isinstance(sensitivity, RotorSensitivity):
            sensitivity = replace(sensitivity, speed_std=float(np.std(controlled.speed_levels)))
        turbine = replace(turbine, sampling=sensitivity)

    frame = structure.frame(heading)
    if controlled is not None:
        controlled = replace(controlled, response=mounted_response(controlled.response, frame))
    turbine = mounted(turbine, frame)
    extras = model.options.extras
    linear_turbine = MatrixTurbine(
        turbine,
        structure,
        extras.section_heights,
        tower=not model.equivalent_structure,
        all_components=extras.all_components,
    )
    return replace(point, matrices=turbine, mounted=linear_turbine, controlled=controlled)
